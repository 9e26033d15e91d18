import { stateText } from '../../engine/statechart/chart.ts';
import type { ExploredSteps, PartAlong } from '../../coverage/explored-steps.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { wrapped, type Point } from '../geometry.ts';
import {
  arrowHead,
  element,
  pointsText,
  roundedPath,
  runsElement,
  textElement,
  type Picture,
  type StyleRules,
  type SvgElement,
} from '../svg.ts';
import { counted, grouped, onOneLine } from '../text-layout.ts';
import { dotRadius } from './graph.ts';
import {
  faces,
  isHistory,
  tagText,
  type Content,
  type Notes,
  type PlacedLine,
  type Subchart,
} from './labels.ts';
import type { ChartLayout, PlacedArrow, PlacedStart, PlacedState } from './layout.ts';

/** What is marked in a chart. Nothing of it moves anything: the same layout serves all. */
export interface ChartMarks {
  /** The paths of the states that are active. */
  readonly active?: ReadonlySet<string>;
  /** The names of the arrows, and the paths of the states, that were gone through. */
  readonly taken?: ReadonlySet<string>;
  /** Those that were never gone through. */
  readonly never?: ReadonlySet<string>;
}

/** What is known of a chart besides what its author wrote. */
export interface ChartOverlay {
  /** Words beside arrows and in states; for `chartLayout`, which makes room for them. */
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
 * @param caption - A line below the chart.
 */
export function chartPicture(
  layout: ChartLayout,
  marks: ChartMarks = {},
  caption?: string,
  links: SubchartLinks = () => undefined,
): Picture {
  const { id, width, height, states, starts, arrows } = layout;
  const hasLinks = subchartsIn(layout).some((subchart) => links(subchart) !== undefined);
  const captions =
    caption === undefined ? [] : wrapped(caption, Math.max(0, width - 24), faces.note);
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
      ...starts.map(start),
      // All lines lie below all labels. Of arrows that share a line, the one that says most is on top.
      ...arrows
        .toSorted((one, other) => rankOf(one, marks) - rankOf(other, marks))
        .map((arrow) => arrowLine(arrow, marks)),
      ...arrows.map((arrow) => arrowLabel(arrow, marks)),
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

/** What the picture of a chart only names. */
export function subchartsIn({ states }: Pick<ChartLayout, 'states'>): readonly Subchart[] {
  return states.flatMap(({ content }) => content.lines.flatMap(({ subchart }) => subchart ?? []));
}

function rankOf({ name }: PlacedArrow, { taken, never }: ChartMarks): number {
  if (never?.has(name) === true) return 0;
  return taken?.has(name) === true ? 2 : 1;
}

const captionHeight = 16;

const rules: StyleRules = {
  '.box': 'fill: var(--panel); stroke: var(--line); stroke-width: 1.5',
  '.container > .box': 'fill: var(--surface)',
  '.region > .box': 'stroke-dasharray: 6 4',
  '.inner': 'fill: none; stroke: var(--line)',
  '.rule': 'stroke: var(--grid)',
  '.dot': 'fill: var(--ink)',
  '.line': 'fill: none; stroke: var(--line); stroke-width: 1.5',
  '.head': 'fill: var(--line)',
  '.label': 'fill: var(--surface); stroke: var(--line)',
  '.word, .note': 'fill: var(--muted)',
  '.tag': 'fill: var(--accent-soft); stroke: var(--accent)',
  '.active > .box': 'fill: var(--accent-soft); stroke: var(--accent); stroke-width: 3',
  '.taken > .box, .taken > .line': 'stroke: var(--accent); stroke-width: 3',
  '.taken > .head': 'fill: var(--accent)',
  '.taken > .label': 'stroke: var(--accent); stroke-width: 2',
  '.never > .box, .never > .line, .never > .label': 'stroke: var(--warn); stroke-dasharray: 3 3',
  '.never > .head': 'fill: var(--warn)',
};

const rulesWithLinks: StyleRules = {
  ...rules,
  '.link text, .link tspan': 'fill: var(--accent); text-decoration: underline',
};

function stateBox(state: PlacedState, marks: ChartMarks, links: SubchartLinks): SvgElement {
  const { path, kind, box, content, isRegion, header } = state;
  const classes = [
    'state',
    ...(header === undefined ? [] : ['container']),
    ...(isRegion ? ['region'] : []),
    ...markOf(path, marks),
  ];
  const children = isHistory(state)
    ? history(state)
    : [
        element('rect', { class: 'box', ...box, rx: 8 }),
        ...(kind === 'final' ? [element('rect', { class: 'inner', ...inner(state), rx: 5 })] : []),
        ...[...content.rules, ...(header === undefined ? [] : [header])].map((y) =>
          element('line', {
            class: 'rule',
            x1: box.x + 1,
            x2: box.x + box.width - 1,
            y1: y,
            y2: y,
          }),
        ),
        ...words(content, links),
      ];
  return element('g', { class: classes.join(' '), 'data-state': path }, children);
}

function inner({ box: { x, y, width, height } }: PlacedState) {
  return { x: x + 3, y: y + 3, width: width - 6, height: height - 6 };
}

function history({ box, kind }: PlacedState): readonly SvgElement[] {
  const radius = box.width / 2;
  const x = box.x + radius;
  const y = box.y + radius;
  return [
    element('circle', { class: 'box', cx: x, cy: y, r: radius }),
    textElement(kind === 'deep history' ? 'H*' : 'H', {
      x,
      y: y + 4.5,
      anchor: 'middle',
      ...faces.name,
    }),
  ];
}

function start({ dot, points }: PlacedStart): SvgElement {
  return element('g', { class: 'start' }, [
    ...(dot === undefined
      ? []
      : [element('circle', { class: 'dot', cx: dot.x, cy: dot.y, r: dotRadius })]),
    ...line(points),
  ]);
}

function arrowLine({ name, points }: PlacedArrow, marks: ChartMarks): SvgElement {
  const classes = ['arrow', ...markOf(name, marks)].join(' ');
  return element('g', { class: classes, 'data-arrow': name }, line(points));
}

function arrowLabel({ name, label, content }: PlacedArrow, marks: ChartMarks): SvgElement {
  const classes = ['pill', ...markOf(name, marks)].join(' ');
  return element('g', { class: classes, 'data-arrow': name }, [
    element('rect', { class: 'label', ...label, rx: 6 }),
    ...words(content),
  ]);
}

const headLength = 8;

function line(points: readonly Point[]): readonly SvgElement[] {
  const tip = points.at(-1);
  const before = points.at(-2);
  if (tip === undefined || before === undefined) return [];
  return [
    element('path', { class: 'line', d: roundedPath(points, 6) }),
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

function markOf(part: string, { active, taken, never }: ChartMarks): readonly string[] {
  return [
    ...(active?.has(part) ? ['active'] : []),
    ...(taken?.has(part) ? ['taken'] : []),
    ...(never?.has(part) ? ['never'] : []),
  ];
}

/** What the picture shows, for those who cannot see it. */
function descriptionOf({ states, arrows }: ChartLayout): string {
  const names = states.slice(1).map(({ path }) => path);
  const ways = arrows.map(
    ({ source, target, name }) => `${source || 'anywhere'} to ${target || 'itself'} (${name})`,
  );
  return `States: ${names.join(', ')}. Arrows: ${ways.join('; ')}.`;
}

/** Which of a trace is shown in a chart. */
export interface TraceInChart {
  readonly trace: Trace;
  readonly parts: readonly PartAlong[];
  readonly role: string;
  /** One process of the role; left out, all of them. */
  readonly process?: string | undefined;
  /** After how many steps; by default after all. */
  readonly step?: number | undefined;
}

/** Where the processes of a role are after some steps of a trace, and the way that led them there. */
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

/** Who takes an arrow, and in which steps; of a single process it need not be said whose they are. */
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

/** In a picture there is no room for many. */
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
