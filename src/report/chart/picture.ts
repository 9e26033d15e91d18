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
import { palette } from '../theme.ts';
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
  /** Those of the main path. */
  readonly main?: ReadonlySet<string>;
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
 * @param marks - By default, the main path.
 * @param caption - A line below the chart.
 */
export function chartPicture(
  layout: ChartLayout,
  marks: ChartMarks = { main: new Set(layout.main) },
  caption?: string,
  links: SubchartLinks = () => undefined,
): Picture {
  const { id, width, height, states, starts, arrows } = layout;
  const hasLinks = subchartsIn(layout).some((subchart) => links(subchart) !== undefined);
  const captions = [
    ...(layout.isShortened ? ['Actions and descriptions are left out.'] : []),
    ...(caption === undefined ? [] : [caption]),
  ].flatMap((text) => wrapped(text, Math.max(0, width - 24), faces.note));
  const containers = new Set(
    states.flatMap(({ path, header }) => (header === undefined ? [] : path)),
  );
  const isBare = isBareChart(layout);
  const isMainStart = ({ path }: PlacedStart) =>
    (marks.main?.size ?? 0) > 0 && (path === states[0]?.path || marks.main?.has(path) === true);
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
      ...states.map((state, index) => stateBox(state, marks, links, isBare && index === 0)),
      ...starts.map((one) => start(one, isMainStart(one))),
      // All lines lie below all labels. Of arrows that share a line, the one that says most is on top.
      ...arrows
        .toSorted((one, other) => rankOf(one, marks) - rankOf(other, marks))
        .map((arrow) => arrowLine(arrow, marks, containers.has(arrow.source))),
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

/** Whether the chart as a whole needs no frame, because nothing belongs to it but its name. */
function isBareChart({ states: [root], arrows }: ChartLayout): boolean {
  if (root?.kind !== 'compound' || root.content.lines.length > 1) return false;
  return !arrows.some(({ source, target }) => source === root.path || target === root.path);
}

function rankOf({ name }: PlacedArrow, { taken, never, main }: ChartMarks): number {
  if (never?.has(name) === true) return 0;
  return (taken ?? main)?.has(name) === true ? 2 : 1;
}

const captionHeight = 16;

const monoFamily = "Menlo, Consolas, 'DejaVu Sans Mono', 'Liberation Mono', monospace";

const rules: StyleRules = {
  '.box': 'fill: var(--surface); stroke: var(--line); stroke-width: 1.5',
  '.container > .box': 'stroke-width: 1',
  '.region > .box': 'stroke-dasharray: 6 4',
  '.bare > .box': 'stroke: none',
  '.band': 'fill: var(--line); fill-opacity: 0.09',
  '.inner': 'fill: none; stroke: var(--line)',
  '.rule': 'stroke: var(--grid)',
  '.dot': 'fill: var(--ink)',
  '.line': 'fill: none; stroke: var(--line); stroke-width: 1.3',
  '.head': 'fill: var(--line)',
  '.label': 'fill: none; pointer-events: all',
  '.word, .note, .effect': 'fill: var(--muted)',
  '.trigger, .guard, .effect': `font-family: ${monoFamily}`,
  '.guard': 'fill: var(--process-3); font-style: italic',
  '.main > .box': 'fill: var(--accent-soft); stroke: var(--accent)',
  '.main:not(.container) > .box, .main:not(.container) .tag': `fill: ${palette['hue-1'][0]}`,
  '.main.state:not(.container) text, .main.state:not(.container) tspan': `fill: ${palette['on-hue'][0]}`,
  '.main.container > .box': 'fill-opacity: 0.5',
  '.main > .band': 'fill: var(--accent-soft); fill-opacity: 1',
  '.main > .inner': `stroke: ${palette['hue-1-line'][0]}`,
  '.main > .line': 'stroke: var(--accent); stroke-width: 3',
  '.main > .head': 'fill: var(--accent)',
  '.tag': 'fill: var(--accent-soft); stroke: var(--accent)',
  '.active > .box': 'fill: var(--accent-soft); stroke: var(--accent); stroke-width: 3',
  '.taken > .box, .taken > .line': 'stroke: var(--accent); stroke-width: 3',
  '.taken > .head': 'fill: var(--accent)',
  '.never > .box, .never > .line': 'stroke: var(--warn); stroke-dasharray: 3 3',
  '.never > .head, .never > .note': 'fill: var(--warn)',
  '.taken > .note': 'fill: var(--accent)',
};

const rulesWithLinks: StyleRules = {
  ...rules,
  '.link text, .link tspan': 'fill: var(--accent); text-decoration: underline',
};

function stateBox(
  state: PlacedState,
  marks: ChartMarks,
  links: SubchartLinks,
  isBare: boolean,
): SvgElement {
  const { path, kind, box, content, isRegion, header } = state;
  const classes = [
    'state',
    ...(header === undefined ? [] : ['container']),
    ...(isRegion ? ['region'] : []),
    ...(isBare ? ['bare'] : []),
    ...markOf(path, marks),
  ];
  const children = isHistory(state)
    ? history(state)
    : [
        element('rect', { class: 'box', ...box, rx: kind === 'final' ? 18 : cornerRadius }),
        ...(kind === 'final' ? [element('rect', { class: 'inner', ...inner(state), rx: 15 })] : []),
        ...(header === undefined || isBare ? [] : [band(state, header)]),
        ...content.rules.map((y) =>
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

const cornerRadius = 9;

/** The ground of the words of a state that has others inside. */
function band({ box }: PlacedState, bottom: number): SvgElement {
  const [left, right, top] = [box.x + 1, box.x + box.width - 1, box.y + 1];
  const corners = [
    { x: left, y: bottom },
    { x: left, y: top },
    { x: right, y: top },
    { x: right, y: bottom },
  ];
  return element('path', { class: 'band', d: roundedPath(corners, cornerRadius) });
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

function start({ dot, points }: PlacedStart, isMain: boolean): SvgElement {
  return element('g', { class: isMain ? 'start main' : 'start' }, [
    ...(dot === undefined
      ? []
      : [element('circle', { class: 'dot', cx: dot.x, cy: dot.y, r: dotRadius })]),
    ...line(points),
  ]);
}

/** @param hasFoot - Whether to mark its start: it begins at a border that other lines only cross. */
function arrowLine({ name, points }: PlacedArrow, marks: ChartMarks, hasFoot: boolean): SvgElement {
  const classes = ['arrow', ...markOf(name, marks)].join(' ');
  const feet = points
    .slice(0, hasFoot ? 1 : 0)
    .map(({ x, y }) => element('circle', { class: 'head', cx: x, cy: y, r: 3.5 }));
  return element('g', { class: classes, 'data-arrow': name }, [...line(points), ...feet]);
}

function arrowLabel({ name, label, content }: PlacedArrow, marks: ChartMarks): SvgElement {
  const classes = ['pill', ...markOf(name, marks)].join(' ');
  return element('g', { class: classes, 'data-arrow': name }, [
    element('rect', { class: 'label', ...label, rx: 6 }),
    ...words(content),
  ]);
}

const headLength = 9;

function line(points: readonly Point[]): readonly SvgElement[] {
  const tip = points.at(-1);
  const before = points.at(-2);
  if (tip === undefined || before === undefined) return [];
  // A thick line would blunt the tip.
  const far = Math.hypot(tip.x - before.x, tip.y - before.y);
  const back = far > headLength ? (headLength - 2) / far : 0;
  const end = { x: tip.x + (before.x - tip.x) * back, y: tip.y + (before.y - tip.y) * back };
  return [
    element('path', { class: 'line', d: roundedPath([...points.slice(0, -1), end], 8) }),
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

function markOf(part: string, { active, taken, never, main }: ChartMarks): readonly string[] {
  return [
    ...(main?.has(part) ? ['main'] : []),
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
