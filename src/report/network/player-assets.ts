import { headerCss, themeKey } from '../header.ts';
import { buttonsCss, tokensCss } from '../theme.ts';

/** The style sheet of a page that plays a run. */
export const playerStyle = `${tokensCss}${buttonsCss}${headerCss}body { margin: 0; color: var(--ink); background: var(--bg); font: var(--body)/1.45 var(--sans) }
main, footer { box-sizing: border-box; max-width: 1600px; margin: auto; padding: 24px 32px 16px }
h1, p, figure { margin: 0; font: inherit }
a { color: inherit }
[hidden] { display: none !important }
.crumb { display: flex; align-items: center; gap: 8px; color: var(--ink-2); font-size: var(--small) }
.crumb h1, .crumb b { color: var(--ink); font-weight: 650 }
.bars { display: flex; gap: 4px; margin-left: 6px }
.bars i { width: 26px; height: 4px; border-radius: 2px; background: var(--ink) }
.bars .todo { background: none; box-shadow: inset 0 0 0 1px var(--edge) }
.headline { margin: 8px 0 16px; font-size: min(24px, var(--large)); font-weight: 650; line-height: 1.25; letter-spacing: -.018em; overflow-wrap: anywhere }
.who { white-space: nowrap; padding: 0 .22em; border-radius: .25em; color: var(--on-hue); background: var(--h) }
.wrong { color: var(--fault) }
p .wrong .i { width: .9em; height: .9em; margin-right: .3em; vertical-align: -.1em }
pre { max-height: 14rem; overflow: auto; margin: -8px 0 16px; color: var(--ink-2); font: var(--small)/1.45 var(--mono); white-space: pre-wrap }
.columns { display: grid; grid-template-columns: minmax(0, 1fr); gap: 16px }
figure svg { display: block; width: 100%; max-height: max(20rem, 100vh - 300px) }
figure .backdrop { display: none }
#controls { display: flex; align-items: center; gap: 4px; height: 84px }
#play[aria-label=Play] > :last-child, #play[aria-label=Pause] > :first-child { display: none }
.strip { position: relative; flex: 1; height: 44px; margin: 0 4px 0 12px; background: linear-gradient(90deg, var(--ink) calc(var(--done) * 100%), var(--line) 0) center / calc(100% - 18px) 3px no-repeat }
#place { position: absolute; inset: 0; width: 100%; height: 100%; margin: 0; appearance: none; background: none; cursor: pointer }
#place::-webkit-slider-thumb { appearance: none; width: 18px; height: 18px; border: 3px solid var(--ink); border-radius: 50%; background: var(--bg) }
#place::-moz-range-thumb { width: 12px; height: 12px; border: 3px solid var(--ink); border-radius: 50%; background: var(--bg) }
.moment { position: absolute; top: 13px; left: calc(9px + var(--at) * (100% - 18px)); translate: -50%; padding: 0 2px; background: var(--bg); line-height: 0 }
.moment small { position: absolute; bottom: 24px; left: 50%; translate: calc(-50% - max(0, var(--at) - .9) * 400%); font: var(--small) var(--sans); white-space: nowrap }
.moment.wrong small { color: inherit; font-weight: 650 }
section [role=status] { min-height: 4.5em; font-weight: 600 }
#end { font-weight: 600 }
.story { display: grid; grid-template-columns: minmax(0, 1fr) auto; column-gap: 32px }
.story .headline { font-size: var(--large) }
.headline small { margin-top: 4px; font: var(--body)/1.45 var(--sans); letter-spacing: 0 }
.story > * { grid-column: 1 / -1 }
.story > div[role=status] { grid-area: 2 / 1 }
.onward { grid-area: 2 / 2; display: flex; justify-content: end; align-items: start; width: 300px; margin-top: 8px }
.onward .btn { flex: 0 1 auto }
details { margin-top: 12px; color: var(--ink-2) }
summary { width: fit-content; padding: 4px 0; font-size: var(--small); cursor: pointer }
ol { margin: 0; padding: 8px; border: 1px solid var(--line); border-radius: var(--radius-plate); color: var(--ink); background: var(--plate); list-style: none }
ol.lanes { display: grid; grid-template-columns: repeat(var(--lanes), minmax(0, 1fr)); column-gap: .6rem }
.lanes li { grid-column: 1 / -1 }
.lanes li[style] { grid-column: var(--lane) }
.lane { grid-row: 1; padding: 6px 10px; font-weight: 700 }
li button { display: flex; gap: .6em; width: 100%; padding: 6px 10px; border: 1px solid transparent; border-radius: var(--radius); color: inherit; background: none; font: inherit; text-align: start; overflow-wrap: anywhere; cursor: pointer }
li b { flex: none; min-width: 1.3em }
li button:hover { border-color: var(--line) }
li button[aria-current] { border-color: var(--ink) }
.later, small, footer { color: var(--ink-2) }
small { display: block; font-size: var(--small) }
main:has(figure) .played :not([aria-current]) > span > small { display: none }
footer { padding-top: 0; overflow-wrap: anywhere }
code { font: .9em var(--mono) }
@media (min-width: 60rem) { .columns:has(figure) { grid-template-columns: minmax(0, 16fr) minmax(0, 9fr); align-items: start } section { position: sticky; top: 1rem } }
@media (max-width: 640px) {
  main, footer { padding: 16px }
  .crumb > span:first-child { display: none }
  .crumb > span:last-child { flex: none }
  .bars { margin-left: auto }
  .bars i { width: 14px }
  .headline { margin-bottom: 12px; font-size: 17px }
  figure svg { max-height: none }
  .story { display: block }
  .onward { position: sticky; bottom: 12px; width: auto }
  .onward .btn { flex: 1 }
}
@media print { #controls, .onward { display: none } }
`;

/**
 * Plays the run. It opens at the step in the address, such as `#7`, or at the beginning.
 *
 * It is text because it runs in the page only, without the modules of this package. A process stays the same element from
 * picture to picture, so that its fill and its bar change smoothly.
 */
export const playerProgram = `const byId = (id) => document.getElementById(id);
const all = (selector) => [...document.querySelectorAll(selector)];
const { parts, films, says, stops } = JSON.parse(byId('data').textContent);
const steps = all('[data-step]'), isStory = byId('onward') !== null, moment = byId('moment');
const isCalm = matchMedia('(prefers-reduced-motion: reduce)').matches;
let now = 0, timer, playing = 0, film;
const { dataset } = document.documentElement;
const systemTheme = () => matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
try {
  dataset.theme = localStorage.getItem('${themeKey}');
} catch {}
byId('theme').onclick = () => {
  const shown = /light|dark/.test(dataset.theme) ? dataset.theme : systemTheme();
  dataset.theme = shown === 'dark' ? 'light' : 'dark';
  try {
    localStorage.setItem('${themeKey}', dataset.theme === systemTheme() ? 'auto' : dataset.theme);
  } catch {}
};
const textOf = (part) => parts[part].map?.(textOf).join('') ?? parts[part];
const morph = (old, fresh) => {
  if (old.nodeName !== fresh.nodeName || !old.attributes) return old.replaceWith(fresh);
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) old.setAttribute(name, value);
  const [was, is] = [[...old.childNodes], [...fresh.childNodes]];
  is.forEach((child, at) => was[at] ? morph(was[at], child) : old.append(child));
  for (const child of was.slice(is.length)) child.remove();
};
const draw = (index) => {
  const pictures = film?.pictures[now] ?? [], fresh = moment?.cloneNode();
  if (index + 1 < pictures.length) timer = setTimeout(draw, 750, index + 1);
  if (!fresh) return;
  fresh.innerHTML = pictures.length ? textOf(pictures.at(index)) : '<text x="20" y="30">Only later steps have pictures.</text>';
  const things = [...moment.children].filter((old) => old.dataset.thing || old.remove());
  for (const part of [...fresh.children]) {
    if (part.dataset.thing && things.length) morph(things.shift(), part);
    else moment.insertBefore(part, things[0] ?? null);
  }
  for (const old of things) old.remove();
};
const show = (step, isPlayed) => {
  clearTimeout(timer);
  now = Math.max(0, Math.min(steps.length, step));
  const isOver = now === steps.length;
  byId('caption').innerHTML = (now === 0 || isStory ? '' : now + '. ') + says[now];
  for (const [index, button] of steps.entries()) {
    if (index + 1 === now) button.setAttribute('aria-current', 'step');
    else button.removeAttribute('aria-current');
    button.parentElement.classList.toggle('later', index + 1 > now);
  }
  byId('end').hidden = !isOver;
  byId('place').value = now;
  byId('place').parentElement.style.setProperty('--done', now / steps.length);
  if (isStory) {
    const hadFocus = document.activeElement === byId('more');
    [byId('more').hidden, byId('onward').hidden] = [isOver, !isOver];
    if (hadFocus && isOver) byId('onward').focus();
  } else [byId('back').disabled, byId('next').disabled] = [now === 0, isOver];
  draw(isPlayed && !isCalm ? 0 : Math.max(0, (film?.pictures[now].length ?? 0) - 1));
  history.replaceState(null, '', '#' + now);
};
const stop = () => {
  clearTimeout(playing);
  playing = 0;
  byId('play').ariaLabel = 'Play';
};
const go = (step, isPlayed) => { stop(); show(step, isPlayed); };
const playFrom = (step) => {
  byId('play').ariaLabel = 'Pause';
  show(step, true);
  const readingMs = (now ? 1000 : 0) + 240 * byId('caption').textContent.split(' ').length;
  const stayMs = Math.max(readingMs, 1000 + 750 * (film?.pictures[now].length ?? 0));
  if (now === steps.length || stops.includes(now)) stop();
  else playing = setTimeout(playFrom, stayMs, now + 1);
};
const fit = () => {
  film = films.at(innerWidth <= 640 ? -1 : 0);
  const [width, height] = film?.size ?? [];
  for (const pair of Object.entries({ width, height, viewBox: '0 0 ' + width + ' ' + height })) moment?.parentElement.setAttribute(...pair);
  const caption = byId('caption'), taken = [];
  if (isStory) {
    caption.style.minHeight = '';
    caption.style.minHeight = Math.max(...says.map((text) => (caption.innerHTML = text, caption.offsetHeight))) + 'px';
  }
  for (const { firstChild: name } of all('.moment').sort((one, other) => one.dataset.rank - other.dataset.rank)) {
    name.hidden = false;
    const box = name.getBoundingClientRect();
    name.hidden = box.right > innerWidth || taken.some(({ left, right }) => box.left < right + 8 && left < box.right + 8);
    if (!name.hidden) taken.push(box);
  }
  show(now);
};
byId('play').onclick = () => playing ? stop() : playFrom(now === steps.length ? 0 : now + 1);
byId('place').oninput = ({ target }) => go(Number(target.value));
byId(isStory ? 'more' : 'next').onclick = () => go(now + 1, true);
if (!isStory) byId('back').onclick = () => go(now - 1);
for (const [index, button] of steps.entries()) button.onclick = () => go(index + 1, true);
addEventListener('keydown', (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  const keys = { ArrowLeft: now - 1, ArrowRight: now + 1, Home: 0, End: steps.length };
  if (!(event.key in keys)) return;
  event.preventDefault();
  go(keys[event.key], event.key === 'ArrowRight');
});
addEventListener('resize', fit);
byId('controls').hidden = false;
all('ol')[0].classList.add('played');
now = Number(location.hash.slice(1)) || 0;
fit();
if (isStory && !isCalm && now === 0) playFrom(0);
`;
