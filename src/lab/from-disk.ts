// A browser loads no ES modules from `file:` URLs, so there the page loads the whole lab as one
// classic script.
if (location.protocol === 'file:') {
  const whole = document.createElement('script');
  whole.src = 'whole.js';
  document.body.append(whole);
}
