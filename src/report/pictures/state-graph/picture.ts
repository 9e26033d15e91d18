import type { ExploredSteps } from '../../../check/coverage/explored-steps.ts';
import type { GraphState, StateGraph } from '../../../traces/simulation/state-graph.ts';
import type { Trace } from '../../../engine/verdict/trace.ts';
import { between, largest, overlaps, withMargin, type Box, type Point } from '../geometry.ts';
import { chosenParametersText } from '../../text/model-text.ts';
import { placeLabel, fontSize, lineHeight } from '../spacetime/diagram.ts';
import {
  headingBottom,
  pictureMargin,
  placeHeading,
  placeLegend,
  traceTitle,
  type HeadingText,
} from '../spacetime/frame.ts';
import { counted } from '../../text-layout.ts';
import {
  nodeDepths,
  orderLayers,
  layerNeighbors,
  nodePositions,
  nodeSizes,
  type NodeSizes,
} from './layers.ts';
import {
  findKinds,
  isCustomView,
  longestPath,
  markPath,
  mergeStates,
  type DepthBar,
  type GraphPictureEdge,
  type GraphPicture,
  type GraphView,
  type UnplacedEdge,
  type UnplacedGraph,
  type LegendEntry,
  type GraphPictureNode,
  type GraphPath,
} from './merge-states.ts';

/** How to lay out a state graph. */
export interface GraphPictureOptions {
  /**
   * The states to merge. By default, the first of `all`, `charts` and `counts` that gives at most
   * 300 nodes.
   */
  readonly view?: GraphView | undefined;
  /** A trace of the same model to highlight. */
  readonly trace?: Trace | undefined;
  /** A path to highlight instead of a trace. */
  readonly way?: GraphPath | undefined;
  /** The number of the selected state. */
  readonly here?: number | undefined;
  /** Returns the kind of a state. Kinds differ in color and letter. */
  readonly kindOf?: ((state: GraphState) => string) | undefined;
  /** The depth of the first layer, 0 by default. */
  readonly depthMin?: number | undefined;
}

/** The maximum number of nodes to draw. Larger graphs are unreadable. */
const nodesMax = 300;
/** The states of a graph with more states than this are merged only on request. */
export const statesToMergeMax = 3000;
/** The width of the layer labels. */
const depthsWidth = 62;
const widthMin = 460;

/**
 * Lays out a state graph in layers by depth: every edge of a shortest path leads one layer down.
 *
 * Graphs with more than 300 states are merged. The size of a node then shows how many states it
 * represents. If there are still too many nodes, the picture shows the number of states at each
 * depth.
 */
export function graphPicture(graph: StateGraph, options: GraphPictureOptions = {}): GraphPicture {
  const { view, unplaced } = chosen(graph, options.view);
  if (unplaced === undefined)
    return barsOf(layersIn(graph), headingTexts(graph, { view, count: undefined }));
  const layers = orderLayers(unplaced);
  const depths = nodeDepths(unplaced);
  const { kinds, kindOf } =
    options.kindOf === undefined
      ? { kinds: [], kindOf: [] }
      : findKinds(unplaced, graph.states, options.kindOf);
  const sizes = nodeSizes(unplaced, layers, kindOf);
  const { widths } = sizes;
  const neighbors = layerNeighbors(unplaced, depths);
  const places = nodePositions({ layers, neighbors, widths, between: sizes.between });
  const right = Math.max(...places.map((x, node) => x + (widths[node] as number) / 2));
  const width = Math.ceil(
    Math.max(widthMin, pictureMargin + depthsWidth + right + 30 + pictureMargin),
  );
  const texts = headingTexts(graph, { view, count: unplaced.nodes.length });
  const heading = placeHeading(texts, width);
  const top = headingBottom(heading) + 26;
  const { trace, way = trace === undefined ? { states: [] } : longestPath(graph, trace) } = options;
  const passes = markPath(unplaced, way);
  // Narrow graphs are centered.
  const left =
    pictureMargin + depthsWidth + (width - 2 * pictureMargin - depthsWidth - 30 - right) / 2;
  const nodes = nodesOf(unplaced, { sizes, depths, left, top, places }).map((node, index) => ({
    ...node,
    onPath: passes.node(index),
    kind: kindOf[index],
    isHere: options.here !== undefined && node.states.includes(options.here),
  }));
  const marked = [
    ...unplaced.edges.map((edge) => ({ ...edge, onPath: passes.edge(edge) })),
    ...stillEnd(unplaced, way),
  ];
  const edges = edgesOf(marked, nodes, sizes);
  const bottom = Math.max(...nodes.map(({ y, height }) => y + height)) + 40;
  // Edge labels can extend beyond the nodes.
  const ends = edges.map(({ label }) =>
    label === undefined ? 0 : label.x + label.width + pictureMargin,
  );
  const legend = placeLegend(
    [...signsOf(nodes), ...kinds.map((kind): Sign => ({ sign: 'kind', kind, says: kind.says }))],
    { y: bottom, width, signCenter: 9, signWidth: 26, gap: 20, rowHeight: 22 },
  );
  return {
    width: Math.ceil(Math.max(width, ...ends)),
    heading,
    nodes,
    edges,
    depths: depthLabels(nodes, options.depthMin ?? 0),
    bars: [],
    legend,
    height: (legend.at(-1)?.at.y ?? bottom) + lineHeight(fontSize) / 2 + pictureMargin,
  };
}

/** The self-loop at the last state of an infinite run in which nothing more happens. */
function stillEnd(
  { nodeOf }: UnplacedGraph,
  { states, cycleStart }: GraphPath,
): readonly (UnplacedEdge & Pick<GraphPictureEdge, 'onPath'>)[] {
  const end = nodeOf[states.at(-1) ?? -1];
  if (end === undefined || cycleStart !== states.length - 1) return [];
  return [{ from: end, to: end, actions: ['nothing happens, forever'], onPath: 'cycle' }];
}

/** Chooses the first view with few enough nodes, if there is one. */
function chosen(
  graph: StateGraph,
  wanted: GraphView | undefined,
): { readonly view: GraphView; readonly unplaced: UnplacedGraph | undefined } {
  const count = graph.states.length;
  const mayMerge = count <= statesToMergeMax;
  const views = wanted === undefined ? (['all', 'charts', 'counts'] as const) : [wanted];
  for (const view of views) {
    if (wanted === undefined && (view === 'all' ? count > nodesMax : !mayMerge)) continue;
    const unplaced = mergeStates(graph, view);
    if (unplaced.nodes.length <= nodesMax) return { view, unplaced };
  }
  return { view: wanted ?? 'all', unplaced: undefined };
}

interface Drawn {
  readonly view: GraphView;
  /** The number of nodes. Undefined if none are drawn. */
  readonly count: number | undefined;
}

function headingTexts(graph: StateGraph, { view, count }: Drawn): readonly HeadingText[] {
  const { model, states, edges, complete } = graph;
  const still = edges.filter(({ from, to }) => from === to).length;
  const stills =
    still === 0 ? '' : `, ${counted(still, 'of them changes', 'of them change')} nothing`;
  const size = `${counted(states.length, 'state')}, ${counted(edges.length, 'transition')}${stills}`;
  return [
    { kind: 'title', text: `${traceTitle(graph)}: the graph of its states` },
    { kind: 'model', text: chosenParametersText(model) },
    { kind: 'model', text: size },
    { kind: 'note', text: viewText(view, count, states.length) },
    { kind: 'note', text: complete ? '' : notComplete },
  ];
}

function viewText(view: GraphView, count: number | undefined, states: number): string {
  if (count === undefined) return tooMany;
  if (view === 'all' || count === states) return '';
  const same =
    view === 'charts'
      ? 'the charts of all processes are in the same states'
      : view === 'counts'
        ? 'as many processes of each role are in each state'
        : isCustomView(view)
          ? view.same
          : `${view.join(', ')} ${view.length === 1 ? 'is' : 'are'} in the same states`;
  return `Drawn as ${counted(count, 'node')}: one for all states in which ${same}.`;
}

interface Frame {
  readonly sizes: NodeSizes;
  readonly depths: readonly number[];
  readonly left: number;
  readonly top: number;
  readonly places: readonly number[];
}

function nodesOf(
  { nodes }: UnplacedGraph,
  { sizes, depths, left, top, places }: Frame,
): readonly Omit<GraphPictureNode, 'onPath' | 'kind' | 'isHere'>[] {
  const { widths, heights, lines, rowGap } = sizes;
  const layerHeights = nodes.reduce<number[]>((tallest, _, node) => {
    const depth = depths[node] as number;
    tallest[depth] = Math.max(tallest[depth] ?? 0, heights[node] as number);
    return tallest;
  }, []);
  const middles: number[] = [];
  let y = top;
  for (const height of layerHeights) {
    middles.push(y + height / 2);
    y += height + rowGap;
  }
  return nodes.map((node, index) => {
    const width = widths[index] as number;
    const height = heights[index] as number;
    const depth = depths[index] as number;
    return {
      ...node,
      lines: lines[index] ?? [],
      depth,
      x: left + (places[index] as number) - width / 2,
      y: (middles[depth] as number) - height / 2,
      width,
      height,
    };
  });
}

function edgesOf(
  edges: readonly (UnplacedEdge & Pick<GraphPictureEdge, 'onPath'>)[],
  nodes: readonly GraphPictureNode[],
  { hasWords }: NodeSizes,
): readonly GraphPictureEdge[] {
  // With small nodes, loops would only add clutter.
  const drawn = edges.filter(({ from, to, onPath }) => hasWords || from !== to || onPath !== 'no');
  const ways = drawn.map((edge) => ({ ...edge, way: wayOf(edge, nodes) }));
  const labels = hasWords ? placeEdgeLabels(ways, nodes) : [];
  return ways.map((edge, index) => ({ ...edge, label: labels[index] }));
}

function depthLabels(nodes: readonly GraphPictureNode[], depthMin: number): GraphPicture['depths'] {
  const middles = new Map(
    nodes.map(({ depth, y, height }) => [depthMin + depth, y + height / 2] as const),
  );
  return [...middles].map(([depth, y]) => depthLabel(depth, { x: pictureMargin, y }, 'left'));
}

function depthLabel(depth: number, place: Point, align: 'left' | 'right') {
  const room = { widthMax: align === 'left' ? depthsWidth : barsLeft, linesMax: 1, size: 11 };
  const text = depth === 0 ? 'start' : counted(depth, 'step');
  return placeLabel(text, { ...place, align, at: 'middle', ...room });
}

/** The actions of an edge in short: the first, and how many more there are. */
export function actionsText([first = '', ...others]: readonly string[]): string {
  return others.length === 0 ? first : `${first} and ${others.length} more`;
}

/** The distance of loops and backward edges from the straight line. */
const bow = 26;
const labelSize = 11;

/** Routes an edge: straight if it leads down, otherwise as a curve. */
function wayOf({ from, to }: UnplacedEdge, nodes: readonly GraphPictureNode[]): readonly Point[] {
  const start = nodes[from] as GraphPictureNode;
  const end = nodes[to] as GraphPictureNode;
  if (from === to) return loopOf(start);
  const down = end.depth - start.depth;
  if (down > 0) return [under(start), over(end)];
  if (down === 0) {
    const a = under(start);
    const b = under(end);
    const y = Math.max(a.y, b.y) + bow;
    return [a, { x: a.x, y }, { x: b.x, y }, b];
  }
  // The curve runs to the right of the downward edge between the same nodes.
  const aside = bow - down * 10;
  const a = over(start, 0.5);
  const b = under(end, 0.5);
  const high = (2 * a.y + b.y) / 3;
  const low = (a.y + 2 * b.y) / 3;
  return [a, { x: a.x + aside, y: high }, { x: b.x + aside, y: low }, b];
}

/**
 * Places the labels of the edges where they cover nothing.
 *
 * @returns The label of each edge. Undefined if it does not fit.
 */
export function placeEdgeLabels(
  edges: readonly (UnplacedEdge & Pick<GraphPictureEdge, 'way'>)[],
  nodes: readonly GraphPictureNode[],
): readonly GraphPictureEdge['label'][] {
  const taken: Box[] = nodes.map((node) => withMargin(node, 4));
  return edges.map(({ actions, way, from, to }) => {
    if (from === to) return undefined;
    const text = actionsText(actions);
    for (const part of [0.5, 0.4, 0.6, 0.32, 0.68]) {
      const { x, y } = pointOn(way, part);
      const room = { widthMax: 150, linesMax: 4, size: labelSize };
      const label = placeLabel(text, { x, y, align: 'middle', at: 'middle', ...room });
      if (taken.some((box) => overlaps(box, label))) continue;
      taken.push(withMargin(label, 2));
      return label;
    }
    return undefined;
  });
}

/** A point on a line or a Bézier curve. */
function pointOn(way: readonly Point[], part: number): Point {
  if (way.length === 1) return way[0]!;
  return pointOn(
    way.slice(1).map((to, at) => between(way[at]!, to, part)),
    part,
  );
}

function loopOf({ x, y, width, height }: Box): readonly Point[] {
  const right = x + width;
  const middle = y + height / 2;
  return [
    { x: right, y: middle - 6 },
    { x: right + bow, y: middle - 14 },
    { x: right + bow, y: middle + 14 },
    { x: right, y: middle + 6 },
  ];
}

function under({ x, y, width, height }: Box, aside = 0): Point {
  return { x: x + (width / 2) * (1 + aside), y: y + height };
}

function over({ x, y, width }: Box, aside = 0): Point {
  return { x: x + (width / 2) * (1 + aside), y };
}

/** The symbols with their meanings, and the nodes that have them. */
const signs: readonly {
  readonly sign: LegendEntry['sign'];
  readonly says: string;
  /** The meaning if some nodes represent several states. */
  readonly saysOfSome?: string;
  readonly has: (node: Omit<GraphPictureNode, 'x' | 'y'>) => boolean;
}[] = [
  { sign: 'initial', says: 'initial', has: ({ isInitial }) => isInitial },
  {
    sign: 'end',
    says: 'no step is possible',
    saysOfSome: 'no step is possible in some of its states',
    has: ({ isEnd }) => isEnd,
  },
  {
    sign: 'violating',
    says: 'violates a property',
    saysOfSome: 'some of its states violate a property',
    has: ({ violates }) => violates.length > 0,
  },
  { sign: 'frontier', says: 'not explored further', has: ({ isFrontier }) => isFrontier },
  {
    sign: 'merged',
    says: 'several states, with their number',
    has: ({ states, lines }) => states.length > 1 && lines.length < 2,
  },
  { sign: 'path', says: 'the path of the trace', has: ({ onPath }) => onPath !== 'no' },
  { sign: 'cycle', says: 'the steps that repeat forever', has: ({ onPath }) => onPath === 'cycle' },
  { sign: 'here', says: 'the selected state', has: ({ isHere }) => isHere },
];

type Sign = Pick<LegendEntry, 'sign' | 'kind'> & { readonly says: string };

function signsOf(nodes: readonly GraphPictureNode[]): readonly Sign[] {
  return signs.flatMap(({ sign, says, saysOfSome = says, has }) => {
    const meant = nodes.filter(has);
    if (meant.length === 0) return [];
    return [{ sign, says: meant.some(({ states }) => states.length > 1) ? saysOfSome : says }];
  });
}

const width = 760;
const barsLeft = 86;
const barWidthMax = 440;
const pitch = 22;

/** The number of states at one depth. */
interface Layer {
  readonly count: number;
  readonly violating: number;
}

/**
 * Draws the number of states at each depth, for state spaces that are too large for a graph.
 */
export function layersPicture({
  model,
  layers,
  distinctStates,
  complete,
}: Pick<ExploredSteps, 'model' | 'layers' | 'distinctStates' | 'complete'>): GraphPicture {
  return barsOf(
    layers.map((count) => ({ count, violating: 0 })),
    [
      { kind: 'title', text: `${model.protocol.title}: the graph of its states` },
      { kind: 'model', text: chosenParametersText(model) },
      { kind: 'model', text: counted(distinctStates, 'state') },
      { kind: 'note', text: tooMany },
      { kind: 'note', text: complete ? '' : notComplete },
    ],
  );
}

/** The note for pictures with bars. */
const tooMany =
  'There are too many states to draw. The bars show the number of states at each depth.';
/** The note for incomplete graphs. */
const notComplete = 'The graph is not complete: more states are reachable.';

function barsOf(layers: readonly Layer[], texts: readonly HeadingText[]): GraphPicture {
  const heading = placeHeading(texts, width);
  const top = headingBottom(heading) + 18;
  const most = largest(layers.map(({ count }) => count));
  const bars = layers.map(({ count, violating }, depth): DepthBar => {
    const y = top + depth * pitch;
    const box = { x: barsLeft, y, width: (count / most) * barWidthMax, height: pitch - 6 };
    const bad =
      violating === 0
        ? ''
        : `, ${counted(violating, 'of them violates', 'of them violate')} a property`;
    const room = { align: 'left', at: 'middle', widthMax: 300, linesMax: 1 } as const;
    const place = { x: box.x + box.width + 8, y: y + box.height / 2 };
    return {
      ...box,
      depth,
      count,
      violatingWidth: (violating / most) * barWidthMax,
      says: `depth ${depth}: ${counted(count, 'state')}${bad}`,
      label: placeLabel(`${counted(count, 'state')}${bad}`, { ...place, ...room }),
    };
  });
  return {
    width,
    height: top + layers.length * pitch + pictureMargin,
    heading,
    nodes: [],
    edges: [],
    depths: bars.map(({ depth, y, height }) =>
      depthLabel(depth, { x: barsLeft - 10, y: y + height / 2 }, 'right'),
    ),
    bars,
    legend: [],
  };
}

function layersIn(graph: StateGraph): readonly Layer[] {
  const layers: { count: number; violating: number }[] = [];
  for (const [id, depth] of nodeDepths(mergeStates(graph, 'all')).entries()) {
    const layer = (layers[depth] ??= { count: 0, violating: 0 });
    layer.count += 1;
    if ((graph.states[id]?.violates ?? []).length > 0) layer.violating += 1;
  }
  return layers;
}
