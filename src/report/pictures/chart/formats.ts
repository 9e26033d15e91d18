import type { ChartOutline, OutlineState } from '../../../engine/statechart/chart-outline.ts';
import { matchesType } from '../../../engine/statechart/chart.ts';
import { dotText, mermaidStateText } from '../../text-layout.ts';
import {
  arrowTexts,
  isContainer,
  isHistory,
  noNotes,
  stateTexts,
  type NotedOutline,
} from './labels.ts';
import type { ChartOverlay } from './picture.ts';
import { drawnOutline } from './simplify.ts';

/**
 * A statechart in the DOT language, for Graphviz. Line break at the end.
 *
 * States that hold others are clusters. Graphviz draws arrows between nodes: one from or to a
 * cluster is tied to a point in it and cut at its border.
 *
 * @param overlay - What was counted. Arrows that are never taken are dashed.
 *
 * Source: Graphviz, "The DOT Language", "compound" and "lhead".
 */
export function chartDot(
  chart: ChartOutline,
  { notes, marks: { never } }: Pick<ChartOverlay, 'notes' | 'marks'> = nothingCounted,
): string {
  const outline = { ...drawnOutline(chart), notes };
  const ids = new Map(outline.states.map(({ path }, index) => [path, String(index)]));
  const names: Names = (path) => ids.get(path) as string;
  const lines = [
    'compound=true',
    'fontname="Helvetica"',
    'node [shape=box style=rounded fontname="Helvetica" fontsize=11]',
    'edge [fontname="Helvetica" fontsize=10 arrowsize=0.7]',
    ...outline.states
      .filter(({ parent }) => parent === null)
      .flatMap((state) => stateLines(state, outline, names)),
    ...outline.states.flatMap((state) => startLines(state, outline, names)),
    ...outline.arrows.flatMap((arrow) =>
      arrow.targets.map((target) => {
        const label = quoted(arrowTexts(arrow, outline), '\\n');
        const ends = { from: arrow.source, to: target };
        const style = never?.has(arrow.name) === true ? ['style=dashed'] : [];
        return edgeLine(ends, [`label=${label}`, ...style], { outline, names });
      }),
    ),
  ];
  return [
    `digraph ${quoted([outline.id], '')} {`,
    ...lines.map((line) => `  ${line}`),
    '}',
    '',
  ].join('\n');
}

/** The empty overlay, for a chart that is drawn without counts or marks. */
const nothingCounted = { notes: noNotes, marks: {} };

type Names = (path: string) => string;

function stateLines(state: OutlineState, outline: NotedOutline, names: Names): readonly string[] {
  const id = names(state.path);
  if (isHistory(state)) {
    return [`s${id} [shape=circle label="${state.kind === 'deep history' ? 'H*' : 'H'}"]`];
  }
  const label = quoted([state.key, ...stateTexts(state, outline)], '\\l');
  if (!isContainer(state)) {
    const twice = state.kind === 'final' ? ' peripheries=2' : '';
    return [`s${id} [label=${label}${twice}]`];
  }
  const around = outline.states.find(({ path }) => path === state.parent);
  const style = around?.kind === 'parallel' ? 'rounded,dashed' : 'rounded';
  return [
    `subgraph cluster${id} {`,
    ...[`label=${label}`, 'labeljust=l', `style="${style}"`].map((line) => `  ${line}`),
    `  s${id} [shape=point${state.kind === 'compound' ? '' : ' style=invis'}]`,
    ...outline.states
      .filter(({ parent }) => parent === state.path)
      .flatMap((child) => stateLines(child, outline, names))
      .map((line) => `  ${line}`),
    '}',
  ];
}

/**
 * The DOT lines for the arrow to a state's initial child, or from a history state to its default.
 */
function startLines(state: OutlineState, outline: ChartOutline, names: Names): readonly string[] {
  if (state.initial === null) return [];
  const ends = { from: state.path, to: state.initial };
  return [edgeLine(ends, [], { outline, names, isStart: true })];
}

interface Ends {
  readonly from: string;
  readonly to: string;
}

function edgeLine(
  { from, to }: Ends,
  attributes: readonly string[],
  {
    outline,
    names,
    isStart = false,
  }: { readonly outline: ChartOutline; readonly names: Names; readonly isStart?: boolean },
): string {
  const isCluster = (path: string) =>
    outline.states.some((state) => state.path === path && isContainer(state));
  const isWithin = (inner: string, outer: string) => outer === '' || inner.startsWith(`${outer}.`);
  // Graphviz can't clip an arrow at the border of a cluster that the arrow never leaves.
  const tail = !isStart && isCluster(from) && !isWithin(to, from) && to !== from;
  const head = isCluster(to) && !isWithin(from, to) && to !== from;
  const all = [
    ...attributes,
    ...(tail ? [`ltail=cluster${names(from)}`] : []),
    ...(head ? [`lhead=cluster${names(to)}`] : []),
  ];
  return `s${names(from)} -> s${names(to)}${all.length === 0 ? '' : ` [${all.join(' ')}]`}`;
}

/** Joins lines of text into a quoted DOT label. */
function quoted(texts: readonly string[], ending: string): string {
  const lines = texts.map(dotText);
  const isLeft = ending === '\\l' && lines.length > 1;
  return `"${isLeft ? lines.map((line) => line + ending).join('') : lines.join('\\n')}"`;
}

const columns = 40;

/**
 * A statechart as a Mermaid state diagram, which GitHub draws. Line break at the end.
 *
 * Mermaid knows no history states and no effects of states: these are written into the boxes. The
 * chart itself has no frame, so its own transitions belong to a dashed box that says "in any
 * state".
 *
 * @param overlay - What was counted.
 *
 * Source: Mermaid 11, "State diagrams".
 */
export function chartMermaid(
  chart: ChartOutline,
  { notes }: Pick<ChartOverlay, 'notes'> = nothingCounted,
): string {
  const outline = { ...drawnOutline(chart), notes };
  const ids = new Map(outline.states.map(({ path }, index) => [path, `s${index}`]));
  const idOf = (path: string) => ids.get(path) as string;
  const [root, ...rest] = outline.states;
  if (root === undefined) return 'stateDiagram-v2\n';
  const isUsed = outline.arrows.some(
    ({ source, targets }) => targets.length > 0 && [source, ...targets].includes(root.path),
  );
  const own = stateTexts(root, outline);
  const lines = [
    ...(isUsed || own.length > 0 ? rootLines(root, outline, idOf) : []),
    ...insideLines(root, outline, idOf),
    ...outline.arrows.flatMap((arrow) =>
      arrow.targets.map((target) => {
        const text = mermaidStateText(arrowTexts(arrow, outline), columns);
        return `${idOf(arrow.source)} --> ${idOf(target)} : ${text}`;
      }),
    ),
    ...rest
      .filter(({ kind, initial }) => kind.endsWith('history') && initial !== null)
      .map(({ path, initial }) => `${idOf(path)} --> ${idOf(initial as string)}`),
  ];
  return ['stateDiagram-v2', ...lines.map((line) => `  ${line}`), ''].join('\n');
}

type IdOf = (path: string) => string;

/** The box for what belongs to the whole chart. It must not look like one of the chart's states. */
function rootLines(root: OutlineState, outline: NotedOutline, idOf: IdOf): readonly string[] {
  if (!isContainer(root)) return [boxLine(root, outline, idOf)];
  const effects = stateTexts(root, { ...outline, arrows: [] });
  const reactions = stateTexts(root, outline).filter((text) => !effects.includes(text));
  const own = outline.arrows.filter(({ source }) => source === root.path);
  const isTarget = outline.arrows.some(({ targets }) => targets.includes(root.path));
  const events = own.filter(({ kind }) => kind === 'event').map(({ trigger }) => trigger);
  const isOverridden = outline.arrows.some(
    ({ kind, source, trigger }) =>
      kind === 'event' &&
      source !== root.path &&
      events.some((event) => matchesType(event, trigger) || matchesType(trigger, event)),
  );
  const exception = isOverridden ? ['(unless the state takes the event)'] : [];
  const texts = [
    ...(effects.length > 0 || isTarget ? ['the whole chart', ...effects] : []),
    ...(own.length > 0 ? ['in any state', ...exception, ...reactions] : []),
  ];
  return [
    `${idOf(root.path)} : ${mermaidStateText(texts, columns)}`,
    'classDef anyState fill:none,stroke-dasharray:4',
    `class ${idOf(root.path)} anyState`,
  ];
}

/** The Mermaid lines for the descendants of a state. */
function insideLines(state: OutlineState, outline: NotedOutline, idOf: IdOf): readonly string[] {
  const inside = outline.states.filter(({ parent }) => parent === state.path);
  const blocks = inside.map((child) => mermaidStateLines(child, outline, idOf));
  if (state.kind === 'parallel') {
    return blocks.flatMap((block, index) => (index === 0 ? block : ['--', ...block]));
  }
  const start = state.initial === null ? [] : [`[*] --> ${idOf(state.initial)}`];
  return [...start, ...blocks.flat()];
}

function mermaidStateLines(
  state: OutlineState,
  outline: NotedOutline,
  idOf: IdOf,
): readonly string[] {
  const id = idOf(state.path);
  if (state.kind === 'final') return [boxLine(state, outline, idOf), `${id} --> [*]`];
  if (state.kind !== 'compound' && state.kind !== 'parallel') {
    return [boxLine(state, outline, idOf)];
  }
  const texts = [state.key, ...stateTexts(state, outline)];
  return [
    `state "${mermaidStateText(texts, columns)}" as ${id} {`,
    ...insideLines(state, outline, idOf).map((line) => `  ${line}`),
    '}',
  ];
}

function boxLine(state: OutlineState, outline: NotedOutline, idOf: IdOf): string {
  const { key, kind } = state;
  const name = { 'shallow history': `${key} (H)`, 'deep history': `${key} (H*)` }[kind as string];
  const texts = [name ?? key, ...stateTexts(state, outline)];
  return `${idOf(state.path)} : ${mermaidStateText(texts, columns)}`;
}
