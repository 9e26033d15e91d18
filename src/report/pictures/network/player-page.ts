import { playerScript } from '../../../base/embedded-scripts.ts';
import { headerHtml, type HeaderPlace } from '../header.ts';
import type { TimelineMark } from '../marks.ts';
import { element, escaped, pictureElement, svgLine, svgText } from '../svg.ts';
import type { Picture, SvgChild } from '../svg.ts';
import { faviconUrl, iconHtml } from '../theme.ts';
import { splitAtNames, type NameHues } from './colored-names.ts';
import { playerStyle } from './player-style.ts';

/** One step of a run, as a page tells it. */
export interface PlayedStep {
  /** What happened, as a sentence. */
  readonly says: string;
  /** A shorter form of `says`, for the caption of the picture. By default, `says`. */
  readonly caption?: string;
  /** Its effects, or the line of code that did it. */
  readonly details: readonly string[];
  /** The column in which the step is listed; undefined for one that concerns all columns. */
  readonly lane?: string | undefined;
  /** Whether something goes wrong in this step, such as a violation. Playback stops there. */
  readonly isHarm?: boolean;
}

/**
 * The pictures of the initial state and of each step, in order. The last one of a step stays until
 * the next step.
 */
type Film = readonly (readonly Picture[])[];

interface LaneHead {
  readonly name: string;
  readonly x: number;
}

/** A run to play. */
export interface PlayerPage {
  readonly title: string;
  /** What is wrong at the end, or what the run shows. */
  readonly outcome: string;
  readonly isBad: boolean;
  /** Below the outcome: the model, or the message of a failed test. */
  readonly about: string;
  /** The calls of clients as intervals, in HTML. */
  readonly calls?: string;
  /** The caption of the initial state. */
  readonly start: string;
  /**
   * The pictures for a wide screen, and those for a phone. Absent for a run without pictures, whose
   * list has all details.
   */
  readonly films?: readonly Film[];
  /** The space-time diagram, with the name and the place of each lane. */
  readonly diagram?: { readonly picture: Picture; readonly lanes: readonly LaneHead[] } | undefined;
  readonly marks?: readonly TimelineMark[];
  /** The hues in which the caption shows names. */
  readonly hues?: NameHues;
  /** The names of the columns of the list. Empty for a list with one column. */
  readonly lanes: readonly string[];
  readonly steps: readonly PlayedStep[];
  /** How to repeat the run, as a command or an option. */
  readonly repeat: string | undefined;
  /**
   * Present if the page tells a lesson's story. It then plays by itself, and shows the outcome as
   * its last headline.
   */
  readonly course?: {
    readonly title: string;
    /** The place of the story in the course, from 1, and the length of the course. */
    readonly number: number;
    readonly count: number;
    /** Where the main button leads at the end. */
    readonly next: { readonly title: string; readonly link: string };
    /** The same story in the lab. */
    readonly lab: string;
  };
}

/**
 * The maximum size of a page in bytes. Chats and issue trackers accept larger files, but those load
 * too slowly.
 */
const bytesMax = 89_000;

/**
 * Writes a run as one HTML file that plays it. It needs no network, no other file and no Faultline,
 * and the list of steps can be read without scripts.
 *
 * To stay below 90 kB, a long run has no pictures of its own for phones. A longer one has one
 * picture for each step, and a very long one only its last pictures. A story has all of its
 * pictures.
 */
export function playerHtml(page: PlayerPage): string {
  const { title, outcome, course, films = [], steps } = page;
  const before = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escaped(course === undefined ? `${title}: ${outcome}` : `${title} · Faultline`)}</title>
<link rel="icon" href="${faviconUrl}">
<style>
${playerStyle}</style>
</head>
<body>
${course === undefined ? traceBody(page) : storyBody(page, course)}`;
  const after = `<script>\n${playerScript()}</script>\n</body>\n</html>\n`;
  const says = captionsOf(page);
  const stops = steps.flatMap(({ isHarm }, index) => (isHarm === true ? index + 1 : []));
  const told = JSON.stringify({ says, stops }).replaceAll('<', '\\u003c');
  const room = course === undefined ? bytesMax - bytesOf(before + told + after) - 100 : Infinity;
  const wide = films.slice(0, 1);
  const stills = wide.map((film) => film.map((pictures) => pictures.slice(-1)));
  const drawn =
    [films, wide].map((some) => packed(some, Infinity)).find((json) => bytesOf(json) <= room) ??
    packed(stills, room);
  const data = `${told.slice(0, -1)},${drawn.slice(1)}`;
  return `${before}<script type="application/json" id="data">${data}</script>\n${after}`;
}

function traceBody(page: PlayerPage): string {
  const { title, about, calls = '', repeat } = page;
  return `<header class="top">${headerHtml()}</header>
<main>
<h1 class="crumb"><b>${escaped(title)}</b></h1>
<p class="headline">${outcomeHtml(page)}</p>
${about === '' ? '' : `<pre tabindex="0">${escaped(about)}</pre>\n`}${calls}<div class="columns">
<section>
${figureHtml(page)}${transportHtml(page)}<div role="status"><p id="caption"></p>
<p id="end" hidden>${outcomeHtml(page)}</p></div>
</section>
<div>
${diagramHtml(page)}${listHtml(page)}</div>
</div>
</main>
${repeat === undefined ? '' : `<footer>To repeat it: <code>${escaped(repeat)}</code></footer>\n`}`;
}

/** The links for the header of a story's page, unless the lab is part of the site. */
export const storyPlace: HeaderPlace = { lab: '../index.html', current: 'Learn' };

function storyBody(page: PlayerPage, course: NonNullable<PlayerPage['course']>): string {
  const { number, count, next } = course;
  const bars = Array.from({ length: count }, (_, at) =>
    at < number ? '<i></i>' : '<i class="todo"></i>',
  );
  return `<header class="top">${headerHtml(storyPlace)}</header>
<main class="story">
<div class="crumb"><span>${escaped(course.title)} /</span><h1>${escaped(page.title)}</h1><span class="bars">${bars.join('')}</span><span>${number} of ${count}</span></div>
<div role="status"><p id="caption" class="headline"></p></div>
${figureHtml(page)}${transportHtml(page)}<p class="onward"><button id="more" class="btn main big" hidden>Next${iconHtml('next')}</button><a id="onward" class="btn main big" href="${escaped(next.link)}">${escaped(next.title)}${iconHtml('next')}</a></p>
<details><summary>All sentences</summary>
${listHtml(page)}<p><a href="${escaped(course.lab)}">Open this story in the lab</a></p>
</details>
</main>
`;
}

/**
 * The captions of the initial state and of each step. A story ends on its outcome, above its last
 * sentence.
 */
function captionsOf({
  start,
  steps,
  outcome,
  course,
  hues = new Map(),
}: PlayerPage): readonly string[] {
  const texts = [start, ...steps.map((step) => step.caption ?? step.says)];
  return texts.map((text, index) =>
    course === undefined || index < steps.length
      ? captionHtml(text, hues)
      : `<span class="conclusion">${captionHtml(`${outcome}\n${text}`, hues)}</span>`,
  );
}

/** A text with its code and its colored names. A second line is an explanation, in smaller type. */
function captionHtml(sentence: string, hues: NameHues): string {
  const pieces = sentence.split('`').flatMap((part, at) => {
    if (at % 2) return `<code>${escaped(part)}</code>`;
    return splitAtNames(part, hues).map(({ text, hue }) =>
      hue === undefined ? escaped(text) : `<span class="who h${hue}">${escaped(text)}</span>`,
    );
  });
  return pieces.join('').replace(/\n(.*)/s, ' <small>$1</small>');
}

/** The outcome as HTML. Only a bad outcome is colored, because a single good run proves nothing. */
function outcomeHtml({ outcome, isBad }: PlayerPage): string {
  return isBad
    ? `<span class="wrong">${iconHtml('cross')}${escaped(outcome)}</span>`
    : escaped(outcome);
}

/**
 * The first picture as HTML. Its content is in a separate element, which the page's script redraws.
 */
function figureHtml({ films }: PlayerPage): string {
  const picture = films?.[0]?.[0]?.[0];
  if (picture === undefined) return '';
  const content = [element('g', { id: 'moment' }, picture.content)];
  const description = 'The processes and their messages. The caption tells each step.';
  const drawn = pictureElement({ ...picture, content, description }, { id: 'run' });
  return `<figure>\n${svgText(drawn).replace(/>\n +</g, '><')}</figure>\n`;
}

function diagramHtml({ diagram }: PlayerPage): string {
  if (diagram === undefined) return '';
  const { picture, lanes } = diagram;
  // With more than four lanes, their names alternate between two lines.
  const lines = lanes.length > 4 ? 2 : 1;
  const heads = lanes.map(({ name, x }, index) => {
    const place = `left: ${Math.round((100 * x) / picture.width)}%; grid-row: ${1 + (index % lines)}`;
    return `<b style="${place}">${escaped(name)}</b>`;
  });
  // The diagram's tooltips are removed, because the list of steps has the same sentences.
  const drawn = svgText(pictureElement(picture, { id: 'spacetime' }))
    .replace(/>\n +</g, '><')
    .replace(/<title>[^<]*<\/title>/g, '');
  const share = Math.floor((94 * lines) / lanes.length);
  return `<div id="diagram"><p style="--share: ${share}%">${heads.join('')}</p>\n${drawn}</div>\n`;
}

function transportHtml({ steps, marks = [], course }: PlayerPage): string {
  const named = marks.map(({ step, icon, text, isBad, rank }) => {
    const at = (step / steps.length).toFixed(3);
    return `<span class="moment${isBad ? ' wrong' : ''}" style="--at: ${at}" data-rank="${rank}"><small>${escaped(text)}</small>${iconHtml(icon)}</span>`;
  });
  const button = (id: string, label: string, icon: 'back' | 'next') =>
    `<button id="${id}" class="btn quiet" aria-label="${label}">${iconHtml(icon)}</button>`;
  return `<div id="controls" hidden><button id="play" class="btn play main" aria-label="Play">${iconHtml('play')}${iconHtml('pause')}</button>
<div class="strip"><div aria-hidden="true">${named.join('')}</div><input id="place" type="range" min="0" max="${steps.length}" value="0" aria-label="Step"></div>
${course ? '' : button('back', 'Back', 'back') + button('next', 'Next', 'next')}</div>\n`;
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
 * Packs the pictures of a run as JSON. A part is a piece of markup, or a list of the numbers of
 * other parts. Each is stored once: most steps change one process and one message.
 *
 * @param room - The maximum number of bytes. The first steps get no pictures if it isn't enough.
 */
function packed(films: readonly Film[], room: number): string {
  const numbers = new Map<string, number>();
  let size = 0;
  const numberOf = (part: string | readonly number[]) => {
    // Markup has escaped all quotes and angle brackets in its texts, so it can't end the script.
    const json = JSON.stringify(typeof part === 'string' ? part.replaceAll('"', "'") : part);
    if (!numbers.has(json)) size += bytesOf(json) + 1;
    return numbers.get(json) ?? numbers.set(json, numbers.size).size - 1;
  };
  const partOf = (one: SvgChild): number => {
    if (typeof one === 'string' || one.name !== 'g') return numberOf(svgLine(one));
    const [start = '', end = ''] = svgLine({ ...one, children: ['\n'] }).split('\n');
    return numberOf([numberOf(start), ...one.children.map(partOf), numberOf(end)]);
  };
  const reels = films.map((film) => {
    const pictures: number[][] = film.map(() => []);
    size += 4 * film.length + 50;
    for (const step of [...film.keys()].reverse()) {
      const known = numbers.size;
      const drawn = (film[step] ?? []).map(({ content }) => numberOf(content.map(partOf)));
      size += 5 * drawn.length;
      if (size > room) {
        // This step doesn't fit, so remove the pieces of markup that only it uses.
        for (const part of [...numbers.keys()].slice(known)) numbers.delete(part);
        break;
      }
      pictures[step] = drawn;
    }
    const { width = 0, height = 0 } = film[0]?.[0] ?? {};
    return { size: [width, height].map(Math.round), pictures };
  });
  return `{"films":${JSON.stringify(reels)},"parts":[${[...numbers.keys()].join(',')}]}`;
}

function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}
