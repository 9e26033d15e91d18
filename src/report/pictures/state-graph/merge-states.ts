import { memoize } from '../../../base/maps.ts';
import { stateText } from '../../../engine/statechart/chart.ts';
import { canonical } from '../../../protocol/plain-data.ts';
import type { ProcessRecord, StateRecord } from '../../../engine/system/state-record.ts';
import type { GraphEdge, GraphState, StateGraph } from '../../../traces/simulation/state-graph.ts';
import type { Trace } from '../../../engine/verdict/trace.ts';
import type { Box, Point } from '../geometry.ts';
import type { Heading, Label } from '../spacetime/diagram.ts';
import { onOneLine } from '../../text-layout.ts';

/**
 * Decides which states are merged into one node.
 *
 * - `all`: none.
 * - `charts`: those in which every process is in the same chart state.
 * - `counts`: those with the same number of processes of each role in each chart state.
 * - names of processes or roles: those in which these are in the same chart states.
 * - a {@link CustomView}.
 */
export type GraphView = 'all' | 'charts' | 'counts' | readonly string[] | CustomView;

/** A custom rule for merging states. */
export interface CustomView {
  /** What merged states have in common: `the same faults have occurred`. */
  readonly same: string;
  /** States with the same key are merged. */
  readonly keyOf: (state: GraphState) => string;
  /** The text of a node, for its first state. */
  readonly linesOf: (state: GraphState) => readonly string[];
}

/** A node without a position. */
export type UnplacedNode = Pick<
  GraphPictureNode,
  'states' | 'lines' | 'says' | 'isInitial' | 'isEnd' | 'violates' | 'isFrontier'
>;

/** All transitions between two nodes, without positions. */
export interface UnplacedEdge {
  readonly from: number;
  readonly to: number;
  readonly actions: readonly string[];
}

/** A graph without a layout. */
export interface UnplacedGraph {
  readonly nodes: readonly UnplacedNode[];
  readonly edges: readonly UnplacedEdge[];
  /** The node of each state. */
  readonly nodeOf: readonly number[];
}

/**
 * Merges the states that a view does not distinguish, and the transitions between the same nodes.
 */
export function mergeStates({ states, edges }: StateGraph, view: GraphView): UnplacedGraph {
  const nodeOf: number[] = [];
  const members: GraphState[][] = [];
  const known = new Map<string, number>();
  for (const state of states) {
    const text = keyIn(state, view);
    const node = known.get(text) ?? members.push([]) - 1;
    known.set(text, node);
    members[node]?.push(state);
    nodeOf.push(node);
  }
  const leads = new Set(edges.map(({ from }) => from));
  const together = new Map<string, { from: number; to: number; actions: Set<string> }>();
  for (const edge of edges) {
    const from = nodeOf[edge.from] as number;
    const to = nodeOf[edge.to] as number;
    const key = `${from} ${to}`;
    const known = together.get(key) ?? { from, to, actions: new Set() };
    known.actions.add(onOneLine(edge.label));
    together.set(key, known);
  }
  return {
    nodes: members.map((some) => nodeFor(some, view, leads)),
    edges: [...together.values()].map((edge) => ({ ...edge, actions: [...edge.actions] })),
    nodeOf,
  };
}

function nodeFor(
  states: readonly GraphState[],
  view: GraphView,
  leads: ReadonlySet<number>,
): UnplacedNode {
  const lines = linesIn(states[0] as GraphState, view);
  const numbers = states.map(({ id }) => id);
  const which = states.length === 1 ? `state ${numbers[0]}` : `${states.length} states`;
  return {
    states: numbers,
    lines,
    says: `${which}: ${lines.join('; ')}`,
    isInitial: states.some(({ initial }) => initial),
    isEnd: states.some(({ id, isFrontier }) => isFrontier !== true && !leads.has(id)),
    violates: [...new Set(states.flatMap(({ violates }) => violates ?? []))],
    isFrontier: states.some(({ isFrontier }) => isFrontier === true),
  };
}

function keyIn(state: GraphState, view: GraphView): string {
  if (view === 'all') return String(state.id);
  return isCustomView(view) ? view.keyOf(state) : linesIn(state, view).join('\n');
}

/** Whether a view is a custom one. */
export function isCustomView(view: GraphView): view is CustomView {
  return typeof view === 'object' && 'same' in view;
}

/** The text of a state in a view. */
function linesIn(state: GraphState, view: GraphView): readonly string[] {
  const { record, label } = state;
  const { processes } = record;
  if (isCustomView(view)) return view.linesOf(state).map(onOneLine);
  if (view === 'all') return label.split('\n').map(onOneLine);
  if (view === 'counts') return countLines(processes);
  const shown =
    view === 'charts'
      ? processes
      : processes.filter(({ id, role }) => view.includes(id) || view.includes(role));
  return shown.map(({ id, state }) => onOneLine(`${id}: ${stateText(state)}`));
}

function countLines(processes: readonly ProcessRecord[]): readonly string[] {
  return [...Map.groupBy(processes, ({ role }) => role)].map(([role, members]) => {
    const states = members.map(({ state }) => stateText(state));
    const counts = [...new Set(states)].sort().map((state) => {
      const count = states.filter((other) => other === state).length;
      return states.length === 1 ? state : `${count} ${state}`;
    });
    return onOneLine(`${role}: ${counts.join(', ')}`);
  });
}

/** A state of the graph, or several merged ones. */
export interface GraphPictureNode extends Box {
  /** The numbers of its states. */
  readonly states: readonly number[];
  /** The length of the shortest path from an initial state. */
  readonly depth: number;
  /** The text in the node. Empty if the node is too small. */
  readonly lines: readonly string[];
  /** A description of the state, for a tooltip. */
  readonly says: string;
  readonly isInitial: boolean;
  /** Whether it contains a state without transitions. */
  readonly isEnd: boolean;
  /** The properties that its states violate. */
  readonly violates: readonly string[];
  /** Whether transitions are missing because the search stopped. */
  readonly isFrontier: boolean;
  /** Whether the highlighted trace, or its cycle, visits it. */
  readonly onPath: 'no' | 'stem' | 'cycle';
  /** The kind of its states. Undefined if they differ, or if kinds are not shown. */
  readonly kind: StateKind | undefined;
  /** Whether it contains the selected state. */
  readonly isHere: boolean;
}

/** A category of states, which the graph shows with its own color and letter. */
export interface StateKind {
  readonly says: string;
  readonly letter: string;
  /** The number of a process color, counted from 1. */
  readonly colour: number;
  /** The number of states of this kind. */
  readonly count: number;
}

/** All transitions from one node to another. */
export interface GraphPictureEdge {
  /** The index of the source node. `to` is that of the target. */
  readonly from: number;
  readonly to: number;
  /** The two ends of a straight line, or the four points of a Bézier curve. */
  readonly way: readonly Point[];
  /** The distinct actions. */
  readonly actions: readonly string[];
  /** The text beside the edge. Undefined if it does not fit. */
  readonly label: Label | undefined;
  readonly onPath: 'no' | 'stem' | 'cycle';
}

/** The number of states at one depth, as a bar. */
export interface DepthBar extends Box {
  readonly depth: number;
  readonly count: number;
  /** The width of the part for states that violate a property. */
  readonly violatingWidth: number;
  readonly says: string;
  readonly label: Label;
}

/** A symbol in the legend with its meaning. */
export interface LegendEntry {
  readonly sign:
    'initial' | 'end' | 'violating' | 'frontier' | 'merged' | 'path' | 'cycle' | 'here' | 'kind';
  /** The kind of states that this entry explains. Present if `sign` is `'kind'`. */
  readonly kind?: StateKind;
  readonly at: Point;
  readonly label: Label;
}

/** The complete layout of a state graph. */
export interface GraphPicture {
  readonly width: number;
  readonly height: number;
  readonly heading: readonly Heading[];
  /** The nodes. Empty if there are too many states to draw. */
  readonly nodes: readonly GraphPictureNode[];
  readonly edges: readonly GraphPictureEdge[];
  /** The labels of the layers. */
  readonly depths: readonly Label[];
  /** The number of states at each depth, if there are too many to draw. */
  readonly bars: readonly DepthBar[];
  readonly legend: readonly LegendEntry[];
}

/** The states of a graph that a behavior visits. */
export interface GraphPath {
  /** The numbers of the states. */
  readonly states: readonly number[];
  /** The number of steps before the cycle. Undefined without a cycle. */
  readonly cycleStart?: number | undefined;
}

/**
 * Finds the states of a graph that a trace of the same model visits.
 *
 * @returns The numbers of the states. Undefined if the graph is incomplete and lacks some of them.
 */
export function findPath(graph: StateGraph, trace: Trace): readonly number[] | undefined {
  const paths = furthest(graph, trace);
  if (paths[0]?.length !== trace.steps.length + 1) return undefined;
  const { cycle } = trace;
  // A cycle must return to exactly the state in which it began.
  return cycle === undefined ? paths[0] : paths.find((path) => path[cycle.start] === path.at(-1));
}

/** Like {@link findPath}, but returns as much of the trace as the graph contains. */
export function longestPath(graph: StateGraph, trace: Trace): GraphPath {
  const whole = findPath(graph, trace);
  if (whole !== undefined) return { states: whole, cycleStart: trace.cycle?.start };
  return { states: furthest(graph, trace)[0] ?? [] };
}

/** Finds the paths that match the longest possible prefix of a trace. */
function furthest(graph: StateGraph, trace: Trace): readonly (readonly number[])[] {
  const { starts, edgesFrom } = indexOf(graph);
  // A state's record omits the faults used so far, so it can match several states of the graph.
  let reached: ReadonlyMap<number, readonly number[]> = new Map(
    (starts.get(stateKey(trace.start)) ?? []).map((id) => [id, [id]]),
  );
  for (const { label, state } of trace.steps) {
    const wanted = stateKey(state);
    const next = new Map<number, readonly number[]>();
    const fitting = [...reached.keys()].flatMap((id) =>
      (edgesFrom.get(id) ?? []).filter(
        ({ to }) => stateKey((graph.states[to] as { record: StateRecord }).record) === wanted,
      ),
    );
    // Prefer edges with the same label, but accept others, because labels can differ in the order
    // of message fields.
    const same = fitting.filter((edge) => edge.label === label);
    for (const { from, to } of same.length > 0 ? same : fitting) {
      if (!next.has(to)) next.set(to, [...(reached.get(from) ?? []), to]);
    }
    if (next.size === 0) break;
    reached = next;
  }
  return [...reached.values()];
}

interface Index {
  /** The initial states by their canonical texts. */
  readonly starts: ReadonlyMap<string, readonly number[]>;
  readonly edgesFrom: ReadonlyMap<number, readonly GraphEdge[]>;
}

const indexOf = memoize((graph: StateGraph): Index => {
  const starts = new Map<string, number[]>();
  for (const { id, initial, record } of graph.states) {
    // A graph of the states near a selected one starts at state 0.
    if (initial || id === 0) starts.getOrInsertComputed(stateKey(record), () => []).push(id);
  }
  return { starts, edgesFrom: Map.groupBy(graph.edges, ({ from }) => from) };
});

function stateKey(record: StateRecord): string {
  return canonical(record, 'a state');
}

/** The number of kinds with their own color. All others share one. */
const ownMax = 7;

/** The kinds of states in a graph. */
export interface NodeKinds {
  /** All kinds, most frequent first. */
  readonly kinds: readonly StateKind[];
  /** The kind of each node. Undefined if its states are of several kinds. */
  readonly kindOf: readonly (StateKind | undefined)[];
}

/**
 * Assigns a color and a letter to each kind of states.
 *
 * @param says - Returns the name of a state's kind.
 */
export function findKinds(
  { nodes }: UnplacedGraph,
  states: readonly GraphState[],
  says: (state: GraphState) => string,
): NodeKinds {
  const texts = states.map(says);
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  const frequent = [...counts].sort(([, one], [, other]) => other - one);
  const own = frequent.length <= ownMax + 1 ? frequent : frequent.slice(0, ownMax);
  const named = own.map(([text, count], index): StateKind => ({
    says: text,
    count,
    colour: index + 1,
    letter: String.fromCharCode('A'.charCodeAt(0) + index),
  }));
  const rest = frequent.slice(own.length);
  const others: StateKind = {
    says: `${rest.length} others`,
    letter: '…',
    colour: ownMax + 1,
    count: rest.reduce((sum, [, count]) => sum + count, 0),
  };
  const kindOfText = new Map(named.map((kind) => [kind.says, kind]));
  return {
    kinds: rest.length === 0 ? named : [...named, others],
    kindOf: nodes.map(({ states: some }) => {
      const those = new Set(some.map((id) => kindOfText.get(texts[id] as string) ?? others));
      return those.size === 1 ? [...those][0] : undefined;
    }),
  };
}

/** The nodes and edges that a behavior visits. */
export interface PathMarks {
  readonly node: (index: number) => GraphPictureNode['onPath'];
  readonly edge: (edge: Pick<UnplacedEdge, 'from' | 'to'>) => GraphPictureNode['onPath'];
}

/** Marks the nodes and edges that a behavior visits. */
export function markPath(
  { nodeOf }: UnplacedGraph,
  { states, cycleStart = Infinity }: GraphPath,
): PathMarks {
  const nodes = new Map<number, GraphPictureNode['onPath']>();
  const edges = new Map<string, GraphPictureNode['onPath']>();
  for (const [index, state] of states.entries()) {
    const node = nodeOf[state] as number;
    // A node that is on both the stem and the cycle is marked as part of the cycle.
    const is = index >= cycleStart ? 'cycle' : 'stem';
    nodes.set(node, nodes.get(node) === 'cycle' ? 'cycle' : is);
    if (index === 0) continue;
    const key = `${nodeOf[states[index - 1] as number]} ${node}`;
    const edgeIs = index > cycleStart ? 'cycle' : 'stem';
    edges.set(key, edges.get(key) === 'cycle' ? 'cycle' : edgeIs);
  }
  return {
    node: (index) => nodes.get(index) ?? 'no',
    edge: ({ from, to }) => edges.get(`${from} ${to}`) ?? 'no',
  };
}
