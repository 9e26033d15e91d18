import {
  element,
  escaped,
  pictureElement,
  svgLine,
  svgText,
  themes,
  type Picture,
  type SvgElement,
} from '../svg.ts';

/** One step of a run, as a page tells it. */
export interface PlayedStep {
  /** What happened, as a sentence. */
  readonly says: string;
  /** The same without details, for the caption of the picture. By default, `says`. */
  readonly caption?: string;
  /** Its effects, or the line of code that did it. */
  readonly details: readonly string[];
  /** The column in which the step is listed; undefined for one that concerns all columns. */
  readonly lane?: string | undefined;
  /** The pictures of the step, in order. The last one stays until the next step. */
  readonly moments: readonly (readonly SvgElement[])[];
}

/** A run to play. */
export interface PlayerPage {
  readonly title: string;
  /** What is wrong at the end, or what the run shows. */
  readonly outcome: string;
  readonly isBad: boolean;
  /** Below the outcome: the model, or the message of a failed test. */
  readonly about: string;
  /** What is said about the initial state. */
  readonly start: string;
  /** The picture of the initial state. Undefined for a run without pictures, whose list has all details. */
  readonly picture: Picture | undefined;
  /** The names of the columns of the list. Empty for a list with one column. */
  readonly lanes: readonly string[];
  readonly steps: readonly PlayedStep[];
  /** How to repeat the run, as a command or an option. */
  readonly repeat: string | undefined;
  /** For a story: what to do after it. Its list of steps is closed, and the outcome is only told at its end. */
  readonly next?: { readonly title: string; readonly link: string };
}

/** The largest size of a page in bytes. Chats and issue trackers take larger files, but nobody waits for them. */
const bytesMax = 95_000;

/**
 * Writes a run as one HTML file that plays it. It needs no network, no other file and no Faultline, and the list of steps
 * can be read without scripts.
 *
 * Of a long run, only the last steps have pictures, so that the file stays below 100 kB.
 */
export function playerHtml(page: PlayerPage): string {
  const list = listHtml(page);
  const sign = page.isBad ? '✗' : '✓';
  const { title, outcome, isBad, about, picture, repeat, next } = page;
  const drawn = picture && pictureElement(withMoment(picture), { id: 'run' });
  const [before, after] = [
    `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escaped(next === undefined ? `${title}: ${outcome}` : title)}</title>
<style>
${style}</style>
</head>
<body>
<header>
<h1>${escaped(title)}</h1>
${next === undefined ? `<p class="outcome${isBad ? ' bad' : ''}">${sign} ${escaped(outcome)}</p>\n` : ''}${about === '' ? '' : `<pre>${escaped(about)}</pre>\n`}</header>
<main>
<section>
${drawn === undefined ? '' : `<figure>\n${svgText(drawn)}</figure>\n`}<div role="status"><p id="caption"></p>
<p id="end" class="outcome${isBad ? ' bad' : ''}" hidden>${sign} ${escaped(outcome)}</p></div>
<p id="controls" hidden><button id="back">← Back</button> <button id="play">▶ Play</button> <button id="next">Next →</button></p>
</section>
${next === undefined ? list : `<p><a href="${escaped(next.link)}">${escaped(next.title)}</a></p>\n<details><summary>All sentences</summary>\n${list}</details>\n`}</main>
${repeat === undefined ? '' : `<footer>To repeat it: <code>${escaped(repeat)}</code></footer>\n`}`,
    `<script>
${program}</script>
</body>
</html>
`,
  ];
  const room = bytesMax - bytesOf(before) - bytesOf(after);
  const says = [page.start, ...page.steps.map((step) => step.caption ?? step.says)];
  const first = picture === undefined ? [] : [picture.content];
  const data = packed([first, ...page.steps.map(({ moments }) => moments)], says, room);
  return `${before}<script type="application/json" id="data">${data}</script>\n${after}`;
}

/** The content of the picture gets an element of its own, which the program replaces. */
function withMoment(picture: Picture): Picture {
  return { ...picture, content: [element('g', { id: 'moment' }, picture.content)] };
}

function listHtml({ lanes, steps }: PlayerPage): string {
  const items = steps.map(({ says, details, lane }, index) => {
    const column = lane === undefined ? '' : ` style="--lane: ${lanes.indexOf(lane) + 1}"`;
    const more = details.map((text) => `<small>${escaped(text)}</small>`).join('');
    return `<li${column}><button data-step="${index + 1}"><b>${index + 1}</b> <span>${escaped(says)}${more}</span></button></li>\n`;
  });
  const head = lanes.map((name, index) => {
    return `<li class="lane" style="--lane: ${index + 1}">${escaped(name)}</li>\n`;
  });
  const columns = lanes.length === 0 ? '' : ` class="lanes" style="--lanes: ${lanes.length}"`;
  return `<ol${columns}>\n${[...head, ...items].join('')}</ol>\n`;
}

/**
 * Packs the pictures of all steps. A part that several pictures share is stored once: most steps change one process and
 * one message.
 *
 * @param moments - The pictures of each step, with the initial state first.
 * @param room - The maximum number of bytes.
 */
function packed(
  moments: readonly (readonly (readonly SvgElement[])[])[],
  says: readonly string[],
  room: number,
): string {
  const numbers = new Map<string, number>();
  let size = bytesOf(JSON.stringify(says));
  const numberOf = (part: string) => {
    const known = numbers.get(part);
    if (known !== undefined) return known;
    size += bytesOf(scriptJson(part)) + 1;
    numbers.set(part, numbers.size);
    return numbers.size - 1;
  };
  const pictures: number[][][] = moments.map(() => []);
  for (const step of [...moments.keys()].reverse()) {
    const known = numbers.size;
    const drawn = (moments[step] ?? []).map((content) => content.flatMap(partsOf).map(numberOf));
    size += JSON.stringify(drawn).length + 1;
    if (size > room) {
      // Nothing refers to the parts of this step.
      for (const part of [...numbers.keys()].slice(known)) numbers.delete(part);
      break;
    }
    pictures[step] = drawn;
  }
  return scriptJson({ parts: [...numbers.keys()], pictures, says });
}

/** The text of an element, divided where pictures differ. */
function partsOf(one: SvgElement): readonly string[] {
  if (one.name !== 'g') return [svgLine(one)];
  const [start = '', end = ''] = svgLine({ ...one, children: ['\n'] }).split('\n');
  return [start, ...one.children.map(svgLine), end];
}

/** A value as JSON within a script element, which a text can't end. */
function scriptJson(value: unknown): string {
  return JSON.stringify(value).replaceAll('<', '\\u003c');
}

function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}

const colors = (theme: keyof typeof themes) =>
  Object.entries(themes[theme])
    .map(([name, value]) => `--${name}: ${value};`)
    .join(' ');

const style = `:root { color-scheme: light dark; ${colors('light')} }
@media (prefers-color-scheme: dark) { :root { ${colors('dark')} } }
body { max-width: 100rem; margin: auto; padding: 1rem; color: var(--ink); background: var(--surface); font: 1rem/1.45 system-ui, sans-serif }
h1 { margin: 0; font-size: 1.3rem }
.outcome { margin: .2rem 0; font-weight: 600; color: var(--good) }
.outcome.bad { color: var(--bad) }
pre { max-height: 14rem; overflow: auto; margin: .4rem 0; color: var(--muted); font-size: .85rem; white-space: pre-wrap }
main { display: grid; gap: 1rem }
@media (min-width: 60rem) { main:has(figure):not(:has(details)) { grid-template-columns: 3fr 2fr; align-items: start } section { position: sticky; top: 1rem } }
figure { margin: 0 }
figure svg { width: 100%; height: auto; max-height: 70vh }
[role=status] { min-height: 5.5em }
#caption { margin: .5rem 0; font-size: 1.15rem; font-weight: 600 }
body:has(details) { max-width: 56em; font-size: clamp(1rem, 2vmin, 1.5rem) }
body:has(details) :is(h1, #caption) { font-size: 1.3em }
body:has(details) svg { max-height: 58vh }
ol { margin: 0; padding: 0; list-style: none }
ol.lanes { display: grid; grid-template-columns: repeat(var(--lanes), minmax(0, 1fr)); column-gap: .6rem }
.lanes li { grid-column: 1 / -1 }
.lanes li[style] { grid-column: var(--lane) }
.lane { grid-row: 1; font-weight: 700 }
button { padding: .4rem .7rem; border: 1px solid var(--line); border-radius: 5px; color: inherit; background: var(--surface); font: inherit; cursor: pointer }
li button { display: flex; gap: .6em; width: 100%; margin: 0 0 2px; border-color: transparent; text-align: start; overflow-wrap: anywhere }
li b { flex: none }
li button:hover { border-color: var(--line) }
[aria-current] { border-color: var(--accent); background: var(--accent-soft) }
li.later button { opacity: .55 }
small { display: block; color: var(--muted) }
main:has(figure) .played :not([aria-current]) > span > small { display: none }
footer { margin-top: 1rem; color: var(--muted); overflow-wrap: anywhere }
@media (prefers-reduced-motion: no-preference) {
  .traveler, .sent { animation: travel .7s ease-in-out both }
  @keyframes travel { from { transform: translate(var(--x), var(--y)) } }
}
@media print { #controls { display: none } }
`;

/**
 * Plays the run. It opens at the step in the address, such as `#7`, or at the beginning.
 *
 * It is text because it runs in the page only, without the modules of this package.
 */
const program = `const { parts, pictures, says } = JSON.parse(document.getElementById('data').textContent);
const byId = (id) => document.getElementById(id);
const steps = [...document.querySelectorAll('[data-step]')];
const isStory = document.querySelector('details') !== null;
let now = 0, timer;
const draw = (step, moment) => {
  const picture = pictures[step][moment];
  if (picture) byId('moment').innerHTML = picture.map((part) => parts[part]).join('');
  if (moment + 1 < pictures[step].length) timer = setTimeout(draw, 800, step, moment + 1);
};
const show = (step, isPlayed) => {
  clearTimeout(timer);
  now = Math.max(0, Math.min(steps.length, step));
  byId('caption').textContent = (now === 0 || isStory ? '' : now + '. ') + says[now];
  for (const [index, button] of steps.entries()) {
    if (index + 1 === now) button.setAttribute('aria-current', 'step');
    else button.removeAttribute('aria-current');
    button.parentElement.classList.toggle('later', index + 1 > now);
  }
  byId('end').hidden = now < steps.length;
  byId('back').disabled = now === 0;
  byId('next').disabled = now === steps.length;
  draw(now, isPlayed ? 0 : Math.max(0, pictures[now].length - 1));
  history.replaceState(null, '', '#' + now);
};
let playing = 0;
const stop = () => {
  clearTimeout(playing);
  playing = 0;
  byId('play').textContent = '▶ Play';
};
const go = (step, isPlayed) => { stop(); show(step, isPlayed); };
const playFrom = (step) => {
  show(step, true);
  const readingMs = 1000 + 240 * says[now].split(' ').length;
  const stayMs = Math.max(readingMs, 1000 + 800 * pictures[now].length);
  playing = setTimeout(() => now === steps.length ? stop() : playFrom(now + 1), stayMs);
};
const play = () => {
  if (playing) return stop();
  byId('play').textContent = '‖ Stop';
  playFrom(now === steps.length ? 0 : now + 1);
};
byId('back').onclick = () => go(now - 1);
byId('next').onclick = () => go(now + 1, true);
byId('play').onclick = play;
for (const [index, button] of steps.entries()) button.onclick = () => go(index + 1, true);
addEventListener('keydown', (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  const keys = { ArrowLeft: now - 1, ArrowRight: now + 1, Home: 0, End: steps.length };
  if (!(event.key in keys)) return;
  event.preventDefault();
  go(keys[event.key], event.key === 'ArrowRight');
});
byId('controls').hidden = false;
document.querySelector('ol').classList.add('played');
show(Number(location.hash.slice(1)) || 0);
`;
