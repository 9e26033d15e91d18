import type { Trace } from '../../engine/verdict/trace.ts';
import { onOneLine } from '../text-layout.ts';
import { explainTrace, type TraceProperty } from '../../traces/simulation/explain-trace.ts';
import { toldRun } from '../../traces/simulation/told-run.ts';
import {
  baseline,
  fontFamily,
  largest,
  textWidth,
  wrapped,
  type Box,
  type Face,
  type Point,
} from './geometry.ts';
import { arrowElements, arrowLegend, arrowsWidth, nameLength } from './storyboard-arrows.ts';
import { clockDiagram, clockLegend, namedClockRun } from './storyboard-clocks.ts';
import type { ClockRun } from './spacetime/clock-events.ts';
import { boardOf, type Board, type BoardScene, type Card, type Word } from './storyboard-scenes.ts';
import {
  element,
  numberText,
  pictureText,
  textElement,
  themes,
  type Picture,
  type PictureOptions,
  type StyleRules,
  type SvgElement,
} from './svg.ts';

const width = 1280;
const height = 720;
const margin = 28;

/** The font sizes to try. The smallest can still be read from the back of a room. */
const fontSizes = [28, 26, 24, 22, 20, 19, 18];

/** How the text of the cards is set. */
interface Setting {
  readonly size: number;
  /** Whether a state shares its line with the data after it, to save height. */
  readonly isPacked: boolean;
}

const settings: readonly Setting[] = [false, true].flatMap((isPacked) =>
  fontSizes.map((size) => ({ size, isPacked })),
);

const titleFace = { size: 36, bold: true };
const headingFace = { size: 18, bold: true };
const footFace = { size: 18 };

/**
 * Draws a textbook run as a slide in the format 16:9, like figure 8 of the Raft paper: a column for
 * each scene, and a row for each process with its data after the scene. A run of logical clocks
 * is a space-time diagram instead, above its scenes.
 *
 * @returns An SVG document. Undefined for any other trace, and for a run whose text would be cut
 *   off or too small.
 */
export function storyboardSvg(
  trace: Trace,
  property: TraceProperty | undefined,
  options?: PictureOptions,
): string | undefined {
  if (property === undefined || toldRun(trace, property.name) === undefined) return undefined;
  const board = boardOf(trace, explainTrace(trace, property));
  const clocks = namedClockRun(trace);
  const claim = violationText(trace, property);
  const picture = (clocks && clockSlide(board, clocks, claim)) ?? gridSlide(board, claim);
  return picture && pictureText(picture, options);
}

function gridSlide(board: Board, claim: string): Picture | undefined {
  const { scenes, leftOut, notes } = board;
  const legend = [
    ...arrowLegend(scenes.flatMap(({ arrows }) => arrows)),
    ...notes,
    ...(leftOut.length > 0 ? [`Nothing happens to ${leftOut.join(', ')}.`] : []),
  ];
  const { top, bottom, around } = slideFrame(board, [claim, legend.join(' ')]);
  for (const setting of settings) {
    const grid = gridElements(board, { top, bottom }, setting);
    if (grid !== undefined) return around(grid);
  }
  return undefined;
}

function clockSlide(board: Board, run: ClockRun, claim: string): Picture | undefined {
  const { top, bottom, around } = slideFrame(board, [claim, clockLegend(run)]);
  const pitch = (width - 2 * margin + 6) / board.scenes.length;
  const face = { size: 22 };
  const captions = board.scenes.map(({ says }) => wrapped(says, pitch - 26, face));
  const lineCount = largest(captions.map(({ length }) => length));
  const y = bottom - 16 - leading(headingFace) - lineCount * leading(face);
  const diagram = clockDiagram(run, {
    x: margin,
    y: top,
    width: width - 2 * margin,
    height: y - top,
  });
  const fits = ({ heading }: BoardScene) => textWidth(heading, headingFace) <= pitch - 26;
  if (diagram === undefined || !board.scenes.every(fits)) return undefined;
  const scenes = board.scenes.flatMap(({ kind, heading }, index) => {
    const x = margin + index * pitch;
    const box = { x, y, width: pitch - 6, height: bottom - y, rx: 10 };
    const below = y + 8 + leading(headingFace);
    return [
      element('rect', { class: `scene ${kind}`, ...box }),
      ...lineElements([heading], { x: x + 10, y: y + 6 }, headingFace, `heading ${kind}`),
      ...lineElements(captions[index]!, { x: x + 10, y: below }, face, 'caption'),
    ];
  });
  const { light, dark } = diagram.colors ?? themes;
  return {
    ...around([...diagram.content, ...scenes]),
    // The two kinds of slides use some classes differently, and a page may have both.
    kind: 'storyboard-clocks',
    rules: {
      ...diagram.rules,
      text: `font-family: ${fontFamily}; fill: var(--ink)`,
      ...sceneRules,
    },
    colors: { light: { ...light, ...themes.light }, dark: { ...dark, ...themes.dark } },
  };
}

/** The room between the title and the texts at the foot, and a function that makes the slide. */
function slideFrame({ title, scenes }: Board, footTexts: readonly string[]) {
  const head = wrapped(title, width - 2 * margin, titleFace);
  const foot = footTexts
    .filter(Boolean)
    .flatMap((text) => wrapped(text, width - 2 * margin, footFace));
  const footTop = height - 16 - foot.length * leading(footFace);
  const around = (body: readonly SvgElement[]): Picture => ({
    kind: 'storyboard',
    title,
    description: scenes.map(({ says }) => says).join(' '),
    width,
    height,
    rules,
    content: [
      ...lineElements(head, { x: margin, y: margin }, titleFace, 'title'),
      ...body,
      ...lineElements(foot, { x: margin, y: footTop }, footFace, 'muted'),
    ],
  });
  return { top: margin + head.length * leading(titleFace) + 14, bottom: footTop - 10, around };
}

function violationText({ model }: Trace, { says }: TraceProperty): string {
  const { protocol, mutation = '' } = model;
  const change = protocol.mutations[mutation]?.says.replace(/\.$/, '');
  const condition = change === undefined ? '' : ` if ${change}`;
  return onOneLine(`${protocol.title}: the property "${says}" is violated${condition}.`);
}

/** The space inside a card. */
const padding = 7;

/** Draws the scenes between `top` and `bottom`. Undefined if they don't fit with this font size. */
function gridElements(
  { names, scenes }: Board,
  { top, bottom }: { readonly top: number; readonly bottom: number },
  setting: Setting,
): readonly SvgElement[] | undefined {
  const { size } = setting;
  const face = { size };
  const nameFace = { size, bold: true };
  const left = margin + largest(names.map((name) => textWidth(name, nameFace))) + 10;
  const { cardWidth, gutters } = columnWidths(scenes, width - margin - left);
  const room = cardWidth - 2 * padding;
  const words = scenes.flatMap(({ cards }) => cards.flatMap((card) => card.words));
  const fits = (word: Word) => wordWidth(word, size) <= room;
  if (room <= 0 || !words.every(fits)) return undefined;
  const columns = scenes.map((scene, index) => {
    const own = gutters[index]! + cardWidth + 12;
    const x = left + sum(gutters.slice(0, index)) + index * (cardWidth + 12);
    return { scene, x, width: own, caption: wrapped(scene.says, own - 24, face) };
  });
  const captionTop = top + 8 + leading(headingFace);
  const rowsTop =
    captionTop + largest(columns.map(({ caption }) => caption.length)) * leading(face) + 6;
  const heights = names.map((_, row) =>
    largest(scenes.map(({ cards }) => cardHeight(inLines(cards[row]!, room, setting), size))),
  );
  const gap = (bottom - rowsTop - sum(heights)) / names.length;
  const nameLengths = scenes.flatMap(({ arrows }) => arrows.map(nameLength));
  if (gap < 10 || nameLengths.some((length) => length > bottom - rowsTop - 6)) return undefined;
  const lanes = heights.map(
    (own, row) => rowsTop + sum(heights.slice(0, row)) + (row + 0.5) * gap + own / 2,
  );
  const cutsOf = ({ cuts }: BoardScene) =>
    cuts.map((row) => lanes[row]! + heights[row]! / 2 + gap / 2);
  return [
    ...columns.map(({ scene, x, width: own }) =>
      element('rect', {
        class: `scene ${scene.kind}`,
        x,
        y: top,
        width: own - 6,
        height: bottom - top,
        rx: 10,
      }),
    ),
    ...lanes.flatMap((y, row) => [
      element('path', { class: 'lane', d: `M${left} ${numberText(y)}H${width - margin - 6}` }),
      ...lineElements([names[row]!], { x: margin, y: y - leading(face) / 2 }, nameFace, 'name'),
    ]),
    ...columns.map(({ scene, x, width: own, caption }, index) =>
      element('g', { 'data-scene': index + 1, class: `in-${scene.kind}` }, [
        ...lineElements(
          [scene.heading],
          { x: x + 10, y: top + 6 },
          headingFace,
          `heading ${scene.kind}`,
        ),
        ...lineElements(caption, { x: x + 10, y: captionTop }, face, 'caption'),
        ...cutsOf(scene).map((y) => {
          // Start the partition's line after the arrows, so that it doesn't cover the crosses of
          // dropped messages.
          const start = x + gutters[index]!;
          return element('path', {
            class: 'cut',
            d: `M${numberText(start)} ${numberText(y)}H${numberText(x + own - 6)}`,
          });
        }),
        ...arrowElements(scene.arrows, {
          left: x + 5,
          top: rowsTop,
          bottom: bottom - 6,
          lanes,
          cuts: cutsOf(scene),
        }),
        ...scene.cards.flatMap((card, row) => {
          const lines = inLines(card, room, setting);
          const high = cardHeight(lines, size);
          const box = {
            x: x + gutters[index]!,
            y: lanes[row]! - high / 2,
            width: cardWidth,
            height: high,
          };
          return lines.length === 0 ? [] : cardElement(card, lines, box, size);
        }),
      ]),
    ),
  ];
}

/**
 * The width of all cards, and the width before the cards of each scene, which has room for its
 * arrows and its heading.
 */
function columnWidths(scenes: readonly BoardScene[], total: number) {
  const guttersFor = (cardWidth: number) =>
    scenes.map(({ arrows, heading }) =>
      Math.max(8 + arrowsWidth(arrows), textWidth(heading, headingFace) + 12 - cardWidth),
    );
  const fits = (cardWidth: number) =>
    sum(guttersFor(cardWidth)) + scenes.length * (cardWidth + 12) <= total;
  let cardWidth = Math.floor(total / scenes.length);
  while (cardWidth > 0 && !fits(cardWidth)) cardWidth -= 1;
  return { cardWidth, gutters: guttersFor(cardWidth) };
}

/**
 * Each piece of data has a line, except that the entries of a log share theirs as far as they fit.
 */
function inLines(
  { words }: Card,
  room: number,
  { size, isPacked }: Setting,
): readonly (readonly Word[])[] {
  const lines: Word[][] = [];
  for (const word of words) {
    const last = lines.at(-1) ?? [];
    const followsState = isPacked && last.length === 1 && last[0]!.bold && !last[0]!.isBox;
    const mayGoOn = word.isBox ? last[0]?.isBox : followsState;
    if (mayGoOn && lineWidth([...last, word], size) <= room) last.push(word);
    else lines.push([word]);
  }
  return lines;
}

function cardElement(
  { kind, isOld }: Card,
  lines: readonly (readonly Word[])[],
  box: Box,
  size: number,
) {
  const pieces = lines.flatMap((line, index) => {
    const y = box.y + cardHeight(lines.slice(0, index), size) - padding;
    const high = lineHeight(line, size);
    let x = box.x + (box.width - lineWidth(line, size)) / 2;
    return line.map((word) => {
      const place = { x, y, width: wordWidth(word, size), height: high };
      x += place.width + gapAfter(word);
      return wordElement(word, place, size);
    });
  });
  return element('g', { class: isOld ? 'old' : undefined }, [
    element('rect', { class: `card ${kind}`, ...box, rx: 8 }),
    ...pieces,
  ]);
}

function wordElement({ text, kind, bold = false, isBox }: Word, box: Box, size: number) {
  const { x, y, width: wide, height: high } = box;
  const place = { x: x + wide / 2, y: y + baseline(high, { size }), anchor: 'middle' as const };
  return element('g', { class: kind || undefined }, [
    ...(isBox ? [element('rect', { ...box, y: y + 2, height: high - 4, rx: 3 })] : []),
    textElement(text, { ...place, size, bold }),
    ...(kind.includes('struck')
      ? [element('line', { x1: x, y1: y + high - 6, x2: x + wide, y2: y + 6 })]
      : []),
  ]);
}

function lineElements(lines: readonly string[], { x, y }: Point, face: Face, kind: string) {
  const first = y + baseline(leading(face), face);
  return lines.map((line, index) =>
    textElement(line, { x, y: first + index * leading(face), kind, ...face }),
  );
}

function gapAfter({ isBox }: Word): number {
  return isBox ? 4 : 8;
}

function wordWidth({ text, bold = false, isBox }: Word, size: number): number {
  return textWidth(text, { size, bold }) + (isBox ? 14 : 0);
}

function lineWidth(line: readonly Word[], size: number): number {
  return sum(line.map((word) => wordWidth(word, size))) + sum(line.slice(0, -1).map(gapAfter));
}

function lineHeight(line: readonly Word[], size: number): number {
  return leading({ size }) + (line[0]?.isBox ? 9 : 0);
}

function cardHeight(lines: readonly (readonly Word[])[], size: number): number {
  return sum(lines.map((line) => lineHeight(line, size))) + 2 * padding;
}

function leading({ size }: Face): number {
  return Math.round(size * 1.2);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}

const sceneRules: StyleRules = {
  '.muted, .heading, .old text': 'fill: var(--muted)',
  '.heading.mistake': 'fill: var(--warn)',
  '.heading.harm, .bad text': 'fill: var(--bad)',
  '.ice text': 'fill: var(--process-7)',
  '.scene, .plate': 'fill: var(--panel)',
  '.scene.mistake, .in-mistake .plate': 'fill: var(--warn-soft)',
  '.scene.harm': 'fill: var(--bad-soft); stroke: var(--bad); stroke-width: 2',
  '.in-harm .plate': 'fill: var(--bad-soft)',
};

const rules: StyleRules = {
  ...sceneRules,
  '.lane': 'stroke: var(--line); stroke-width: 1.5; opacity: 0.5',
  '.cut': 'stroke: var(--bad); stroke-width: 5; stroke-dasharray: 14 7',
  '.arrow polyline': 'fill: none; stroke: var(--ink); stroke-width: 2',
  '.arrow polygon, .arrow circle': 'fill: var(--ink)',
  '.arrow:not(.received) polyline': 'stroke-dasharray: 4 4',
  '.arrow.lost polyline': 'stroke: var(--bad)',
  '.arrow .ring': 'fill: var(--surface); stroke: var(--ink); stroke-width: 2',
  '.mark, .struck line': 'fill: none; stroke: var(--bad); stroke-width: 3; stroke-linecap: round',
  '.hue-0': 'color: var(--line)',
  ...Object.fromEntries(
    [1, 2, 3, 4, 5, 6].map((hue) => [`.hue-${hue}`, `color: var(--process-${hue})`]),
  ),
  '.card': 'fill: var(--surface); stroke: currentColor; stroke-width: 1.5',
  '.old .card': 'stroke-opacity: 0.35',
  '.card.filled': 'stroke-width: 5',
  '.card.down': 'stroke: var(--bad); stroke-width: 2.5; stroke-dasharray: 7 5',
  '.card.frozen': 'stroke: var(--process-7); stroke-width: 5; stroke-dasharray: 3 3',
  '.entry rect': 'fill: none; stroke: currentColor; stroke-width: 2',
  '.entry.settled rect': 'fill: currentColor',
  '.entry.settled text': 'fill: var(--surface)',
  '.entry.struck rect': 'stroke: var(--bad); stroke-width: 1',
};
