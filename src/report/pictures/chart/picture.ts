import { stateText } from '../../../engine/statechart/chart.ts';
import type { ExploredSteps, PartAlong } from '../../../check/coverage/explored-steps.ts';
import type { Trace } from '../../../engine/verdict/trace.ts';
import { apart, around, textWidth, toward, withMargin, wrapped, type Point } from '../geometry.ts';
import {
  arrowHead,
  element,
  numberText,
  pointsText,
  roundedPath,
  runsElement,
  textElement,
  type Picture,
  type StyleRules,
  type SvgElement,
} from '../svg.ts';
import { counted, grouped, onOneLine } from '../../text-layout.ts';
import { fonts, palette } from '../theme.ts';
import { namesOfArrow } from './brief.ts';
import { dotRadius } from './graph.ts';
import { rimWidth, tagText, type Content, type PlacedLine } from './contents.ts';
import { faces, isHistory, isWithin, type Notes, type Subchart } from './labels.ts';
import type { ChartLayout, PlacedArrow, PlacedStart, PlacedState } from './layout.ts';

/**
 * The highlighted parts of a chart. Marks don't affect positions, so one layout serves for all
 * marks.
 */
export interface ChartMarks {
  /** The paths of the states that are active. */
  readonly active?: ReadonlySet<string>;
  /** The names of the arrows that were taken, and the paths of the states that were entered. */
  readonly taken?: ReadonlySet<string>;
  /**
   * The names of the arrows that were never taken, and the paths of the states that were never
   * entered.
   */
  readonly never?: ReadonlySet<string>;
  /** The names of the arrows and the paths of the states on the main path. */
  readonly main?: ReadonlySet<string>;
  /** The paths and names of the parts that get further classes, by class. */
  readonly classes?: Readonly<Record<string, Pick<ReadonlySet<string>, 'has'>>>;
}

/** Results to draw on top of a chart, such as a trace or coverage counts. */
export interface ChartOverlay {
  /** Annotations for arrows and states. Pass them to `chartLayout`, which makes room for them. */
  readonly notes: Notes;
  readonly marks: ChartMarks;
  /** What the notes are about, as a line below the picture. */
  readonly caption: string;
}

/** The address of the picture of a subchart; undefined if it has none. */
export type SubchartLinks = (subchart: Subchart) => string | undefined;

/**
 * Draws a chart in its layout.
 *
 * @param given - The parts to highlight. Unless these marks show a run, the picture also gets the
 *   main path and a legend.
 * @param caption - A line below the chart.
 */
export function chartPicture(
  layout: ChartLayout,
  given: ChartMarks = {},
  caption?: string,
  links: SubchartLinks = () => undefined,
): Picture {
  const { id, width, states, starts, arrows } = layout;
  const marks = given.active === undefined ? { main: new Set(layout.main), ...given } : given;
  const legend = legendOf(layout, marks);
  const height = layout.height + legend.height;
  const hasLinks = subchartsIn(layout).some((subchart) => links(subchart) !== undefined);
  const captions = [
    ...(layout.isShortened ? ['Actions and descriptions are left out.'] : []),
    ...(caption === undefined ? [] : [caption]),
  ].flatMap((text) => wrapped(text, Math.max(0, width - 24), faces.note));
  const containers = new Set(
    states.flatMap(({ path, header }) => (header === undefined ? [] : path)),
  );
  const isMainStart = ({ path }: PlacedStart) =>
    containers.has(path) &&
    states.some((state) => marks.main?.has(state.path) === true && isWithin(state.path, path));
  return {
    kind: 'chart',
    title: onOneLine(`Statechart ${id}`),
    description: onOneLine(
      [descriptionOf(layout), ...(caption === undefined ? [] : [caption])].join(' '),
    ),
    width,
    height: height + captionHeight * captions.length,
    rules: hasLinks ? rulesWithLinks : rules,
    hasLinks,
    content: [
      ...states.map((state) => stateBox(state, marks, links)),
      ...starts.map((one) => start(one, isMainStart(one))),
      // All lines are drawn below all labels. If arrows share a line, the arrow with the most
      // important mark is on top.
      ...arrows
        .toSorted((one, other) => rankOf(one, marks) - rankOf(other, marks))
        .map((arrow) => arrowLine(arrow, marks, containers.has(arrow.source))),
      ...arrows.map((arrow) => arrowLabel(arrow, marks)),
      ...states.flatMap((state) => innerArrows(state, marks)),
      ...legend.content,
      ...captions.map((text, index) =>
        textElement(text, {
          x: 12,
          y: height + 8 + captionHeight * index,
          kind: 'note',
          ...faces.note,
        }),
      ),
    ],
  };
}

/** The subcharts that the picture of a chart names but doesn't draw. */
export function subchartsIn({ states }: Pick<ChartLayout, 'states'>): readonly Subchart[] {
  return states.flatMap(({ content }) => content.lines.flatMap(({ subchart }) => subchart ?? []));
}

/**
 * Explains the signs that a chart has, in rows below it. The picture of a run has a caption
 * instead.
 */
function legendOf({ width, height, states, starts, arrows }: ChartLayout, { main }: ChartMarks) {
  if (main === undefined || arrows.length === 0) return { height: 0, content: [] };
  const runs = arrows.flatMap(({ content }) => content.lines.flatMap((one) => one.runs));
  const box = (name: string, inset: number, rx: number) =>
    element('rect', {
      class: name,
      ...withMargin({ x: 0, y: -9, width: 32, height: 18 }, -inset),
      rx,
    });
  const arrow = line(
    [0, 36].map((x) => ({ x, y: 0 })),
    true,
  );
  const dot = element('circle', { class: 'dot', cx: 6, r: 6 });
  const entries = [
    [
      'main path',
      'word',
      44,
      states.slice(1).some(({ path }) => main.has(path)),
      [element('g', { class: 'main' }, arrow)],
    ],
    ['initial', 'word', 20, starts.length > 0, [dot]],
    ['state', 'word', 40, true, [box('box', 0, 5)]],
    [
      'final',
      'word',
      40,
      states.some(({ kind }) => kind === 'final'),
      [box('box', -1, 10), box('box', 3, 6)],
    ],
    [
      'several states',
      'word',
      40,
      states.some(({ isList }) => isList),
      [element('g', { class: 'list' }, [box('box', 0, 5)])],
    ],
    ['event', 'trigger', 0, true, []],
    ['[guard]', 'guard', 0, runs.some(({ face }) => face === 'guard'), []],
    ['/ action', 'effect', 0, runs.some(({ text }) => text.startsWith('/ ')), []],
  ] as const;
  let x = 20;
  let y = height + 24;
  const content = entries.flatMap(([text, kind, indent, isUsed, sign]) => {
    if (!isUsed) return [];
    const face = { ...faces[kind], size: 13 };
    const size = indent + textWidth(text, face);
    if (x > 20 && x + size > width - 12) [x, y] = [20, y + 28];
    const transform = `translate(${Math.round(x)} ${y})`;
    x += size + 26;
    const word = textElement(text, { x: indent, y: 4.5, kind, ...face });
    return element('g', { class: 'legend', transform }, [...sign, word]);
  });
  const rule = element('line', {
    class: 'rule',
    x1: 20,
    x2: width - 20,
    y1: height + 2,
    y2: height + 2,
  });
  return { height: y + 22 - height, content: [rule, ...content] };
}

function rankOf({ name }: Pick<PlacedArrow, 'name'>, marks: ChartMarks): number {
  const marked = markOf(name, marks);
  if (marked.includes('never')) return 0;
  return marked.includes('taken') || marked.includes('main') ? 2 : 1;
}

const captionHeight = 16;

const onHue = palette['on-hue'][0];
const hue = palette['hue-1'][0];

const rules: StyleRules = {
  '.box, .inner': 'fill: var(--surface); stroke: var(--muted); stroke-width: 1.5',
  '.container > .box':
    'fill: var(--line); fill-opacity: 0.04; stroke: var(--line); stroke-width: 1',
  '.region > .box': 'stroke-dasharray: 6 4',
  '.bare > .box': 'fill: none; stroke: none',
  '.closed > .box': 'fill: var(--line); fill-opacity: 0.13',
  '.list > .box': 'fill: none; stroke: var(--line); stroke-width: 1; stroke-dasharray: 2 3',
  '.band': 'fill: var(--line); fill-opacity: 0.11',
  '.rule': 'stroke: var(--grid)',
  '.dot': 'fill: var(--ink)',
  '.line': 'fill: none; stroke: var(--line); stroke-width: 1.5',
  '.head': 'fill: var(--line)',
  '.label': 'fill: none; pointer-events: all',
  '.word, .note, .effect, .bare > .name': 'fill: var(--muted)',
  '.trigger, .guard, .effect': `font-family: ${fonts.mono}`,
  '.trigger': 'font-weight: 600',
  '.guard': 'fill: var(--process-3); font-style: italic',
  '.tag': 'fill: var(--accent-soft); stroke: var(--accent)',
  '.main > .box, .main > .inner': 'stroke: var(--accent)',
  '.filled > .box, .main > .inner, .filled .tag': `fill: ${hue}`,
  '.filled.final > .box': 'fill: var(--surface)',
  '.filled text, .filled tspan': `fill: ${onHue}`,
  '.filled .tag, .filled > .rule': `stroke: ${onHue}; stroke-opacity: 0.35`,
  '.main.container > .box, .main.closed > .box': `fill: ${hue}; fill-opacity: 0.11`,
  '.main > .band': `fill: ${hue}; fill-opacity: 0.25`,
  '.main > .line, .taken > .line': 'stroke: var(--accent); stroke-width: 3.5',
  '.main > .head, .taken > .head, .taken > .note': 'fill: var(--accent)',
  '.active > .box, .taken > .box, .inner-arrow.taken > .label':
    'stroke: var(--accent); stroke-width: 3',
  '.active.container > .box': 'stroke-width: 2',
  '.never > .box, .never > .line, .inner-arrow.never > .label':
    'stroke: var(--warn); stroke-dasharray: 3 3',
  '.never > .head, .never > .note': 'fill: var(--warn)',
};

const rulesWithLinks: StyleRules = {
  ...rules,
  '.link text, .link tspan': 'fill: var(--accent); text-decoration: underline',
};

function stateBox(state: PlacedState, marks: ChartMarks, links: SubchartLinks): SvgElement {
  const { path, kind, box, content, isRegion, isBare, header } = state;
  const marked = markOf(path, marks);
  const isMarked = marked.includes('main') || marked.includes('active');
  const flags = {
    container: header !== undefined,
    region: isRegion,
    bare: isBare,
    closed: state.isClosed === true,
    list: state.isList === true,
    final: kind === 'final',
    filled: isMarked && header === undefined && !state.isClosed && !marked.includes('never'),
  };
  const classes = Object.entries(flags).flatMap(([name, is]) => (is ? name : []));
  const rx = flags.final ? Math.min(box.height / 2, 30) : flags.container ? frameRadius : 10;
  const x1 = box.x + 1;
  const x2 = box.x + box.width - 1;
  const inner = { class: 'inner', ...withMargin(box, -rimWidth), rx: rx - rimWidth };
  const children = isHistory(state)
    ? history(state)
    : [
        element('rect', { class: 'box', ...box, rx }),
        ...(flags.final ? [element('rect', inner)] : []),
        ...(header === undefined || isBare ? [] : [band(state, header)]),
        ...content.rules.map((y) => element('line', { class: 'rule', x1, x2, y1: y, y2: y })),
        ...words(content, links),
      ];
  const all = ['state', ...classes, ...marked].join(' ');
  return element('g', { class: all, 'data-state': path }, children);
}

/** The corner radius of a compound state. */
const frameRadius = 16;

/** The background of the text at the top of a compound state. */
function band({ box: { x, y, width } }: PlacedState, bottom: number): SvgElement {
  const corner = `a${frameRadius} ${frameRadius} 0 0 1 ${frameRadius}`;
  const top = `${corner} ${-frameRadius} h${numberText(width - 2 * frameRadius)} ${corner} ${frameRadius}`;
  const [left, low, high] = [x, bottom, y + frameRadius].map(numberText);
  return element('path', { class: 'band', d: `M${left} ${low} V${high} ${top} V${low}` });
}

/** Frames around the transitions that are only lines of text in a state. Only a run marks them. */
function innerArrows({ content: { lines } }: PlacedState, marks: ChartMarks): SvgElement[] {
  const names = marks.active === undefined ? [] : lines.flatMap(({ arrow }) => arrow ?? []);
  return [...new Set(names)].map((name) => {
    const own = lines.filter(({ arrow }) => arrow === name);
    const frame = around(
      own.map(({ x, y, width }) => ({ x: x - 4, y: y - 13, width: width + 8, height: 17 })),
    );
    const classes = ['inner-arrow', ...markOf(name, marks)].join(' ');
    return element('g', { class: classes, 'data-arrow': name }, [
      element('rect', { class: 'label', ...frame, rx: 4 }),
    ]);
  });
}

function history({ box, kind }: PlacedState): readonly SvgElement[] {
  const radius = box.width / 2;
  const x = box.x + radius;
  const y = box.y + radius;
  return [
    element('circle', { class: 'box', cx: x, cy: y, r: radius }),
    textElement(kind === 'deep history' ? 'H*' : 'H', {
      x,
      y: y + 5.5,
      anchor: 'middle',
      ...faces.name,
    }),
  ];
}

function start({ dot, points }: PlacedStart, isMain: boolean): SvgElement {
  return element('g', { class: isMain ? 'start main' : 'start' }, [
    ...line(points, isMain),
    ...(dot === undefined
      ? []
      : [element('circle', { class: 'dot', cx: dot.x, cy: dot.y, r: dotRadius })]),
  ]);
}

/**
 * @param hasFoot - Whether to mark the arrow's start, because it begins at a border that other
 *   lines only cross.
 */
function arrowLine({ name, points }: PlacedArrow, marks: ChartMarks, hasFoot: boolean): SvgElement {
  const classes = ['arrow', ...markOf(name, marks)].join(' ');
  const isThick = rankOf({ name }, marks) === 2;
  const feet = points
    .slice(0, hasFoot ? 1 : 0)
    .map(({ x, y }) => element('circle', { class: 'head', cx: x, cy: y, r: 4 }));
  return element('g', { class: classes, 'data-arrow': name }, [...line(points, isThick), ...feet]);
}

function arrowLabel({ name, label, content }: PlacedArrow, marks: ChartMarks): SvgElement {
  const classes = ['pill', ...markOf(name, marks)].join(' ');
  return element('g', { class: classes, 'data-arrow': name }, [
    element('rect', { class: 'label', ...label, rx: 6 }),
    ...words(content),
  ]);
}

function line(points: readonly Point[], isThick: boolean): readonly SvgElement[] {
  const headLength = isThick ? 12 : 9;
  const tip = points.at(-1);
  const before = points.at(-2);
  if (tip === undefined || before === undefined) return [];
  // A thick line would blunt the tip.
  const end = apart(tip, before) > headLength ? toward(tip, before, headLength - 2) : tip;
  return [
    element('path', { class: 'line', d: roundedPath([...points.slice(0, -1), end], 14) }),
    element('polygon', { class: 'head', points: pointsText(arrowHead(before, tip, headLength)) }),
  ];
}

function words({ lines, tags }: Content, links?: SubchartLinks): readonly SvgElement[] {
  return [
    ...tags.map((tag) => {
      const { x, y, width, height } = tag.box;
      return element('g', {}, [
        element('rect', { class: 'tag', x, y, width, height, rx: height / 2 }),
        textElement(tag.text, { ...tagText(tag), ...faces.tag }),
      ]);
    }),
    ...lines.map((line) => {
      const href = line.subchart && links?.(line.subchart);
      return href === undefined
        ? lineText(line)
        : element('a', { class: 'link', href }, [lineText(line)]);
    }),
  ];
}

function lineText({ x, y, runs }: PlacedLine): SvgElement {
  const [only, ...more] = runs;
  if (only !== undefined && more.length === 0)
    return textElement(only.text, { x, y, kind: only.face, ...faces[only.face] });
  return runsElement(
    runs.map(({ text, face }) => ({ text, kind: face, ...faces[face] })),
    { x, y },
  );
}

/**
 * The CSS classes of a state or arrow. An arrow that stands for several transitions is marked as
 * never taken only if none of them is taken.
 */
function markOf(part: string, marks: ChartMarks): readonly string[] {
  const { main, active, taken, never, classes } = marks;
  const names = namesOfArrow(part);
  return Object.entries({ main, active, taken, never, ...classes }).flatMap(([mark, parts]) => {
    const has = (name: string) => parts?.has(name) === true;
    return has(part) || (mark === 'never' ? names.every(has) : names.some(has)) ? mark : [];
  });
}

/** Describes the picture of a chart for screen readers. */
function descriptionOf({ states, arrows }: ChartLayout): string {
  const names = states.slice(1).map(({ path }) => path);
  const ways = arrows.map(
    ({ source, target, name }) => `${source || 'anywhere'} to ${target || 'itself'} (${name})`,
  );
  return `States: ${names.join(', ')}. Arrows: ${ways.join('; ')}.`;
}

/** The part of a trace to show in a chart. */
export interface TraceInChart {
  readonly trace: Trace;
  readonly parts: readonly PartAlong[];
  readonly role: string;
  /** One process of the role; left out, all of them. */
  readonly process?: string | undefined;
  /** The number of steps to show. By default, all. */
  readonly step?: number | undefined;
}

/**
 * Makes the overlay that shows a trace in a role's chart: the current states of its processes, and
 * the transitions that led there.
 */
export function traceInChart(shown: TraceInChart): ChartOverlay {
  const { trace, parts, role, process } = shown;
  const step = shown.step ?? trace.steps.length;
  const { processes } = trace.steps[step - 1]?.state ?? trace.start;
  const own = processes.filter(
    (one) => one.role === role && (process === undefined || one.id === process),
  );
  const ids = own.map(({ id }) => id);
  const gone = parts.filter((part) => part.step <= step && ids.includes(part.process));
  const here = own.flatMap(({ id, state }) =>
    state === null ? [] : leavesOf(state).map((path) => ({ id, path })),
  );
  return {
    notes: new Map([...arrowNotes(gone, ids), ...stateNotes(here)]),
    marks: {
      active: new Set(here.flatMap(({ path }) => withAncestors(path))),
      taken: new Set(gone.map(({ name }) => name)),
    },
    caption: captionOf(own, step, trace.steps.length),
  };
}

/**
 * Notes that say which processes take each arrow, and in which steps. A single process isn't named.
 */
function arrowNotes(gone: readonly PartAlong[], ids: readonly string[]): Notes {
  const notes = new Map<string, readonly string[]>();
  for (const { kind, name, process, step } of gone) {
    if (kind !== 'transition') continue;
    const who = ids.length === 1 ? '' : `${process} `;
    const way = `${who}${step === 0 ? 'at first' : `in step ${step}`}`;
    notes.set(name, [...(notes.get(name) ?? []), way]);
  }
  return new Map([...notes].map(([name, ways]) => [name, fewOf(ways)]));
}

/** The maximum number of items to list in a note of the picture. The rest is counted. */
const shownMax = 3;

function fewOf(ways: readonly string[]): string {
  const more = ways.length - shownMax;
  return `${ways.slice(0, shownMax).join(', ')}${more > 0 ? `, and ${more} more` : ''}`;
}

function stateNotes(here: readonly { readonly id: string; readonly path: string }[]): Notes {
  const notes = new Map<string, readonly string[]>();
  for (const { id, path } of here) notes.set(path, [...(notes.get(path) ?? []), id]);
  return new Map([...notes].map(([path, names]) => [path, `here: ${names.join(', ')}`]));
}

function captionOf(
  own: readonly { readonly id: string; readonly state: unknown }[],
  step: number,
  steps: number,
): string {
  const names = own.map(({ id }) => id).join(', ');
  const when =
    step === 0
      ? 'at first'
      : `after ${step === steps ? '' : `${step} of `}${counted(steps, 'step')}`;
  const down = own.filter(({ state }) => state === null).map(({ id }) => id);
  const missing = down.length === 0 ? '' : `; down: ${down.join(', ')}`;
  return `Thick: the way of ${names} in the trace, and where it has led ${when}${missing}`;
}

function leavesOf(state: unknown): readonly string[] {
  return stateText(state).split(', ');
}

function withAncestors(path: string): readonly string[] {
  const keys = path.split('.');
  return keys.map((_, index) => keys.slice(0, index + 1).join('.'));
}

/** How often the steps between all reachable states take each arrow of a role's chart. */
export function coverageOf(explored: ExploredSteps, role: string): ChartOverlay {
  const { parts, distinctStates, complete, model } = explored;
  const own = parts.filter((part) => part.role === role);
  const never = own.filter(({ count }) => count === 0);
  const notes = own.map(({ kind, name, count, size }): readonly [string, string] | undefined => {
    if (kind === 'state') return count === 0 ? [name, 'never entered'] : undefined;
    const where = size === undefined ? '' : ` in ${size}`;
    return [name, count === 0 ? 'never taken' : `${grouped(count)} ×${where}`];
  });
  const size = model.size === undefined ? '' : `, size ${model.size}`;
  const states = `${complete ? 'all' : 'the first'} ${grouped(distinctStates)} states`;
  return {
    notes: new Map(notes.filter((note) => note !== undefined)),
    marks: { never: new Set(never.map(({ name }) => name)) },
    caption: `How many of the steps between ${states} take each arrow (${model.protocol.id}${size})`,
  };
}
