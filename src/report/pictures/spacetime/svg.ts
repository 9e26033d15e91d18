import type { Trace } from '../../../engine/verdict/trace.ts';
import { baseline } from '../geometry.ts';
import {
  arrowHead,
  element,
  numberText,
  pictureText,
  pointsText,
  roundedPath,
  textElement,
  type Picture,
  type PictureOptions,
  type StyleRules,
  type SvgElement,
} from '../svg.ts';
import {
  fontSize,
  type MessageArrow,
  type Band,
  type Chip,
  type Cut,
  type Happening,
  type Lane,
  type StepRow,
  type Spacetime,
  type TimerLine,
} from './diagram.ts';
import { spacetimePages, type PagesOptions } from './pages.ts';
import { arrowElement, labelElements, markElement } from './shapes.ts';

/** How to draw a space-time diagram. */
export interface SpacetimeSvgOptions extends PictureOptions, PagesOptions {}

/**
 * Draws a trace as a space-time diagram: a lane for each process, time running down, and an arrow
 * for each message. Long traces continue in further diagrams below the first.
 *
 * @returns An SVG document that ends with a line break.
 */
export function spacetimeSvg(trace: Trace, options: SpacetimeSvgOptions = {}): string {
  return diagramsSvg(spacetimePages(trace, options), options);
}

/**
 * Draws diagrams below each other as an SVG document that ends with a line break.
 *
 * @param pages - At least one.
 */
function diagramsSvg(pages: readonly Spacetime[], options: PictureOptions = {}): string {
  let height = 0;
  const content = pages.map((page) => {
    const group = element('g', { transform: `translate(0 ${height})` }, contentOf(page));
    height += page.height;
    return group;
  });
  const picture = { width: (pages[0] as Spacetime).width, height, content };
  return pictureText({ ...wordsOf(pages), ...picture }, options);
}

/**
 * Like {@link spacetimeSvg}, with a separate document for each page, such as for print. Returns at
 * least one.
 */
export function spacetimeSvgPages(
  trace: Trace,
  options: SpacetimeSvgOptions = {},
): readonly string[] {
  const pages = spacetimePages(trace, options);
  return pages.map((page, index) => {
    const id = pages.length === 1 ? options.id : `${options.id ?? 'spacetime'}-${index + 1}`;
    return pictureText(diagramPicture(page), { ...options, ...(id !== undefined && { id }) });
  });
}

/** Draws one diagram. */
export function diagramPicture(page: Spacetime): Picture {
  const { width, height } = page;
  return { ...wordsOf([page]), width, height, content: contentOf(page) };
}

/** The title and description of a page, for screen readers. */
function wordsOf(pages: readonly Spacetime[]) {
  const happenings = pages.flatMap((page) => page.happenings);
  const heading = pages[0]?.heading ?? [];
  const shown = happenings.length === 0 ? ['No step is taken'] : happenings.map(({ says }) => says);
  return {
    kind: 'spacetime',
    title: heading.map(({ label }) => label.lines.join(' ')).join('. '),
    description: `${shown.join('. ')}.`,
    rules: spacetimeRules,
  };
}

function contentOf(diagram: Spacetime): readonly SvgElement[] {
  const { bands, cuts, lanes, timers, rows, arrows, happenings, heading, legend } = diagram;
  const steps = [
    ...bands.flatMap(bandElements),
    ...rows.flatMap((row) => rowElements(row, diagram)),
    ...cuts.map(cutElement),
    ...lanes.flatMap(stretchElements),
    ...timers.map(timerElement),
    ...arrows.map(messageElement),
    ...bands.flatMap(({ kind, label }) => labelElements(label, `halo tab ${kind}`)),
    ...happenings.map((one) => happeningElement(one, diagram)),
    ...arrows.flatMap(({ label, end }) => (label ? labelElements(label, `halo ${end}`) : [])),
  ];
  return [
    ...(diagram.isPage === true ? [windowOnto(steps, diagram)] : steps),
    ...lanes.flatMap(headElements),
    ...heading.flatMap(({ kind, label, isMistake }) => [
      ...(isMistake ? [mistakeSign(label.x - 9, label.y + 8)] : []),
      ...(kind === 'violated' ? [markElement('lost', { x: label.x - 9, y: label.y + 8 })] : []),
      ...(kind === 'witnessed' ? [markElement('restart', { x: label.x - 9, y: label.y + 8 })] : []),
      ...labelElements(label, isMistake ? 'mistake' : kind),
    ]),
    ...legend.flatMap(({ mark, at, label }) => [
      markElement(mark, at),
      ...labelElements(label, 'muted'),
    ]),
  ];
}

/**
 * Draws the symbol for the step in which a mutation first departs from the correct protocol, so
 * that color isn't the only cue.
 */
function mistakeSign(x: number, y: number): SvgElement {
  return textElement('!', { x, y: y + 5, kind: 'mistake', anchor: 'middle', size: 15, bold: true });
}

/** Clips the arrows and lines that lead to other pages. */
function windowOnto(steps: readonly SvgElement[], { width, body }: Spacetime): SvgElement {
  const { top: y, bottom } = body;
  const viewBox = [0, y, width, bottom - y].map(numberText).join(' ');
  return element('svg', { x: 0, y, width, height: bottom - y, viewBox }, steps);
}

/** Draws a partition as a hatched strip. */
function cutElement({ x, y, width, height, says }: Cut): SvgElement {
  const slants = Array.from({ length: Math.max(0, Math.floor(height / width)) }, (_, index) => {
    const low = y + (index + 1) * width;
    return `M${numberText(x)} ${numberText(low)}l${numberText(width)} ${numberText(-width)}`;
  });
  return element('g', { class: 'cut' }, [
    element('title', {}, [says]),
    element('rect', { x, y, width, height }),
    element('path', { d: slants.join('') }),
  ]);
}

function bandElements({ kind, x, y, width, height, back }: Band): readonly SvgElement[] {
  const [beforeLast, last] = back.slice(-2);
  return [
    element('rect', { class: `band ${kind}`, x, y, width, height }),
    ...(back.length === 0 ? [] : [element('path', { class: 'back', d: roundedPath(back, 6) })]),
    ...(last === undefined || beforeLast === undefined
      ? []
      : [
          element('polygon', {
            class: 'back-head',
            points: pointsText(arrowHead(beforeLast, last, 8)),
          }),
        ]),
  ];
}

function rowElements(row: StepRow, diagram: Spacetime): readonly SvgElement[] {
  const { numbersRight, width, isWitness = false } = diagram;
  const { step, until, top, bottom, y, isShown, isInCycle, isMistake } = row;
  if (step === undefined) return [];
  const box = { x: 8, y: top, width: width - 16, height: bottom - top };
  return [
    ...(diagram.isIllustration
      ? [element('path', { class: 'rule', d: `M8 ${top}h${box.width}` })]
      : []),
    ...(diagram.isIllustration && until ? [element('rect', { class: 'fold', ...box })] : []),
    ...(isMistake ? [element('rect', { class: 'mistaken', ...box }), mistakeSign(14, y)] : []),
    ...(isShown ? [element('rect', { class: isWitness ? 'shown good' : 'shown', ...box })] : []),
    ...(isInCycle
      ? [element('circle', { class: 'round', cx: numbersRight - 9, cy: y, r: 10 })]
      : []),
    textElement(until === undefined ? String(step) : `${step}-${until}`, {
      x: numbersRight - 9,
      y: y + 4,
      kind: 'number',
      anchor: 'middle',
      size: fontSize,
    }),
  ];
}

function stretchElements({ x, stretches, process }: Lane, index: number): readonly SvgElement[] {
  return stretches.map(({ is, top, bottom }) => {
    const title = element('title', {}, [`${process} is ${is}`]);
    if (is === 'up') {
      return element(
        'line',
        { class: `lane process-${(index % 8) + 1}`, x1: x, y1: top, x2: x, y2: bottom },
        [title],
      );
    }
    return element(
      'rect',
      { class: `stretch ${is}`, x: x - 5, y: top, width: 10, height: bottom - top },
      [title],
    );
  });
}

function headElements(
  { name, state, timers, final, data = [] }: Lane,
  index: number,
): readonly SvgElement[] {
  return [
    ...labelElements(name, `name process-${(index % 8) + 1}`),
    ...[state, timers, final, ...data].flatMap(chipElements),
  ];
}

/**
 * Draws a timer as a dotted line, with a bar if it is stopped. If it fires, its step has a symbol.
 */
function timerElement({ x, top, bottom, ends, says }: TimerLine): SvgElement {
  return element('g', {}, [
    element('title', {}, [says]),
    element('line', { class: 'timer-line', x1: x, y1: top, x2: x, y2: bottom }),
    ...(ends === 'stopped' ? [markElement('timerStopped', { x, y: bottom })] : []),
  ]);
}

function chipElements(chip: Chip | undefined): readonly SvgElement[] {
  if (chip?.entry !== undefined) return [entryElement(chip, chip.entry)];
  // A chart without states has an empty state text.
  if (chip === undefined || chip.text === '') return [];
  const { kind, text, full, x, y, width, height } = chip;
  const size = fontSize;
  return [
    element('g', { class: `chip ${kind}` }, [
      element('title', {}, [full]),
      element('rect', { x, y, width, height, rx: kind === 'state' ? 4 : 9 }),
      textElement(text, {
        x: x + width / 2,
        y: y + baseline(height, { size }),
        anchor: 'middle',
        size,
      }),
    ]),
  ];
}

/**
 * Draws an entry of a log as in figure 6 of the Raft paper: a box in the hue of its term, with the
 * term above the command.
 */
function entryElement({ text, x, y, width, height }: Chip, entry: NonNullable<Chip['entry']>) {
  const { note, hue, isSettled } = entry;
  const line = { x: x + width / 2, anchor: 'middle', size: fontSize } as const;
  return element('g', { class: isSettled ? 'entry settled' : 'entry' }, [
    element('rect', { class: `process-${hue || 8}`, x, y, width, height }),
    ...(note === '' ? [] : [textElement(note, { ...line, y: y + 12 })]),
    textElement(text, { ...line, y: y + height - 5, bold: true }),
  ]);
}

function messageElement(arrow: MessageArrow): SvgElement {
  const { end, sender, isCopy, says } = arrow;
  const kind = `${end === 'inFlight' ? 'in-flight' : end}${isCopy ? ' copy' : ''} process-${(sender % 8) + 1}`;
  return arrowElement(arrow, { kind, says, headLength: 9, isOpenInFlight: true });
}

function happeningElement(happening: Happening, diagram: Spacetime): SvgElement {
  const { step, mark, label, chips, remarks = [], says, x, y } = happening;
  const sign =
    mark === 'everywhere' ? acrossElements(happening, diagram) : [markElement(mark, { x, y })];
  const kind = `${diagram.isIllustration ? 'caption' : 'halo'}${['lost', 'crash', 'pause'].includes(mark) ? ' bad' : ''}`;
  return element('g', { class: 'step', 'data-step': step }, [
    element('title', {}, [says]),
    ...sign,
    ...labelElements(label, kind),
    ...remarks.flatMap((remark) => labelElements(remark.label, remark.kind)),
    ...chips.flatMap(chipElements),
  ]);
}

/**
 * Draws a line across all lanes, with a background for the label. In an illustration, the row does
 * that.
 */
function acrossElements(
  { label, y }: Happening,
  { lanes, isIllustration }: Spacetime,
): readonly SvgElement[] {
  if (isIllustration) return [];
  const first = lanes[0]?.x ?? 0;
  const last = lanes.at(-1)?.x ?? 0;
  const box = { x: label.x - 8, y: label.y - 2, width: label.width + 16, height: label.height + 4 };
  return [
    element('line', { class: 'across', x1: first - 12, y1: y, x2: last + 12, y2: y }),
    element('rect', { class: 'pill', ...box, rx: 8 }),
  ];
}

const processes = Array.from({ length: 8 }, (_, index) => index + 1);

/** The styles of a space-time diagram. */
const spacetimeRules: StyleRules = {
  '.model, .muted, .note, .number': 'fill: var(--muted)',
  '.violated, .harm, .caption.bad': 'fill: var(--bad)',
  '.mistake': 'fill: var(--warn)',
  '.mistaken': 'fill: var(--warn-soft); fill-opacity: 0.5; stroke: var(--warn); stroke-width: 1.5',
  '.fold': 'fill: var(--panel)',
  '.rule': 'stroke: var(--grid); stroke-width: 0.5',
  '.entry:not(.settled) rect': 'fill: var(--surface); stroke-width: 1.5',
  '.entry.settled text': 'fill: var(--surface)',
  '.witnessed': 'fill: var(--good)',
  '.halo': 'paint-order: stroke; stroke: var(--surface); stroke-width: 5px; stroke-linejoin: round',
  '.halo.bad, .halo.lost': 'fill: var(--bad)',
  '.halo.inFlight': 'fill: var(--muted); font-style: italic',
  '.lane': 'stroke-width: 1.5',
  '.stretch.down': 'fill: var(--bad-soft); stroke: var(--bad); stroke-dasharray: 2 3',
  '.stretch.paused': 'fill: var(--warn-soft); stroke: var(--warn); stroke-dasharray: 6 3',
  '.cut rect': 'fill: var(--bad-soft); stroke: var(--bad); stroke-dasharray: 3 3',
  '.cut path': 'fill: none; stroke: var(--bad); stroke-width: 1',
  '.chip rect': 'fill: var(--panel); stroke: var(--line)',
  '.chip.state rect': 'fill: var(--accent-soft); stroke: var(--accent)',
  '.chip.timer rect': 'fill: var(--surface); stroke: var(--warn); stroke-dasharray: 1.5 2.5',
  '.timer-line': 'fill: none; stroke: var(--warn); stroke-width: 1.5; stroke-dasharray: 1.5 2.5',
  '.timer-end': 'fill: none; stroke: var(--warn); stroke-width: 2',
  '.chip.read rect': 'stroke: var(--ink)',
  '.chip.monitor rect, .chip.observation rect, .chip.memory rect':
    'fill: var(--warn-soft); stroke: var(--warn)',
  '.arrow polyline': 'fill: none; stroke-width: 1.5',
  '.arrow.in-flight polyline': 'stroke-dasharray: 5 4; stroke-width: 1; opacity: 0.6',
  '.arrow.copy polyline': 'stroke-dasharray: 9 3',
  '.arrow .open': 'fill: var(--surface)',
  ...Object.fromEntries(
    processes.flatMap((number) => [
      [`.process-${number}`, `stroke: var(--process-${number}); fill: var(--process-${number})`],
      [`.name.process-${number}`, `stroke: none; fill: var(--process-${number})`],
    ]),
  ),
  '.mark': 'fill: var(--ink); stroke: var(--ink); stroke-width: 1.5',
  '.mark.local': 'fill: var(--surface); stroke-width: 2',
  '.mark.timer, .mark.resume': 'fill: var(--warn); stroke: var(--surface)',
  '.mark.restart': 'fill: var(--good); stroke: var(--surface)',
  '.mark.crash, .mark.lost':
    'fill: none; stroke: var(--bad); stroke-width: 2.5; stroke-linecap: round',
  '.mark.pause': 'fill: none; stroke: var(--warn); stroke-width: 3',
  '.mark.forked, .mark.overtakes': 'fill: none; stroke: var(--warn); stroke-width: 2.5',
  '.across': 'stroke: var(--muted); stroke-width: 1.5',
  '.pill': 'fill: var(--surface); stroke: var(--muted)',
  '.shown': 'fill: none; stroke: var(--bad); stroke-width: 1.5',
  '.shown.good': 'stroke: var(--good)',
  '.band.stem': 'fill: none; stroke: var(--grid)',
  '.band.cycle': 'fill: var(--panel); stroke: var(--accent); stroke-width: 1.5',
  '.tab.stem': 'fill: var(--muted)',
  '.tab.cycle': 'fill: var(--accent); stroke: var(--panel)',
  '.round': 'fill: var(--surface); stroke: var(--accent); stroke-width: 1.5',
  '.back': 'fill: none; stroke: var(--accent); stroke-width: 2',
  '.back-head': 'fill: var(--accent)',
};
