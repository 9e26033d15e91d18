// Browsers load no modules from a disk, so the page uses one classic script there.
if (location.protocol === 'file:') {
  const whole = document.createElement('script');
  whole.src = 'whole.js';
  document.body.append(whole);
}
