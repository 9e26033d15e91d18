import { fitted, textWidth } from '../geometry.ts';
import type { StateKind, UnplacedGraph } from './merge-states.ts';

/** The nodes of each depth, from left to right. */
export type Layers = readonly (readonly number[])[];

/** The neighbors of a node in the layers above and below, once per edge. */
interface Neighbors {
  readonly above: number[];
  readonly below: number[];
}

const sweeps = 4;

/**
 * Assigns each node to the layer of its depth, and orders the layers so that few edges cross. Each
 * sweep moves nodes to the mean position of their neighbors, alternately downward and upward.
 *
 * Cost: quadratic in the number of edges between two layers.
 * Source: Sugiyama, Tagawa & Toda, "Methods for Visual Understanding of Hierarchical System
 * Structures", 1981, §IV.
 */
export function orderLayers(graph: UnplacedGraph): Layers {
  const depths = nodeDepths(graph);
  const neighbors = layerNeighbors(graph, depths);
  let layers = byDepth(depths);
  let best = layers;
  let fewest = countCrossings(layers, neighbors);
  for (let sweep = 0; sweep < sweeps && fewest > 0; sweep += 1) {
    layers = swept(layers, neighbors, sweep % 2 === 0 ? 'above' : 'below');
    const count = countCrossings(layers, neighbors);
    if (count < fewest) [best, fewest] = [layers, count];
  }
  return best;
}

/** The distance of each node from the nearest initial node, or from the first node. */
export function nodeDepths({ nodes, edges }: UnplacedGraph): readonly number[] {
  const next = nodes.map((): number[] => []);
  for (const { from, to } of edges) next[from]?.push(to);
  const depths = nodes.map(({ isInitial }, node): number => (isInitial || node === 0 ? 0 : -1));
  let layer = [...nodes.keys()].filter((node) => depths[node] === 0);
  for (let depth = 1; layer.length > 0; depth += 1) {
    const found = new Set(layer.flatMap((node) => next[node] ?? []));
    layer = [...found].filter((node) => depths[node] === -1);
    for (const node of layer) depths[node] = depth;
  }
  return depths;
}

/** Finds the neighbors of every node in the adjacent layers. */
export function layerNeighbors(
  { nodes, edges }: UnplacedGraph,
  depths: readonly number[],
): readonly Neighbors[] {
  const neighbors = nodes.map((): Neighbors => ({ above: [], below: [] }));
  for (const { from, to } of edges) {
    const down = (depths[to] as number) - (depths[from] as number);
    if (Math.abs(down) !== 1) continue;
    const [upper, lower] = down === 1 ? [from, to] : [to, from];
    neighbors[upper]?.below.push(lower);
    neighbors[lower]?.above.push(upper);
  }
  return neighbors;
}

/** Counts the crossings of edges between adjacent layers. */
export function countCrossings(layers: Layers, neighbors: readonly Neighbors[]): number {
  const place = placesIn(layers);
  return layers.reduce((sum, layer) => {
    const ends = layer.flatMap((node) =>
      (neighbors[node]?.below ?? [])
        .map((below) => place.get(below) as number)
        .sort((left, right) => left - right),
    );
    // Two edges cross if their upper and lower ends are in opposite order.
    return ends.reduce(
      (count, end, index) => count + ends.slice(0, index).filter((other) => other > end).length,
      sum,
    );
  }, 0);
}

function byDepth(depths: readonly number[]): Layers {
  const layers: number[][] = [];
  for (const [node, depth] of depths.entries()) {
    while (layers.length <= depth) layers.push([]);
    layers[depth]?.push(node);
  }
  return layers;
}

function swept(
  layers: Layers,
  neighbors: readonly Neighbors[],
  towards: 'above' | 'below',
): Layers {
  const done = layers.map((layer) => [...layer]);
  const order = [...layers.keys()];
  if (towards === 'below') order.reverse();
  for (const index of order) {
    const beside = done[index + (towards === 'above' ? -1 : 1)];
    const layer = done[index] as number[];
    if (beside === undefined) continue;
    const place = placesIn([beside]);
    const wanted = new Map(
      layer.map((node, at) => {
        const near = neighbors[node]?.[towards] ?? [];
        const own = ((at + 0.5) / layer.length) * beside.length - 0.5;
        const sum = near.reduce((total, one) => total + (place.get(one) as number), 0);
        return [node, near.length === 0 ? own : sum / near.length] as const;
      }),
    );
    done[index] = layer.sort((left, right) => (wanted.get(left) ?? 0) - (wanted.get(right) ?? 0));
  }
  return done;
}

function placesIn(layers: Layers): ReadonlyMap<number, number> {
  return new Map(layers.flatMap((layer) => layer.map((node, place) => [node, place] as const)));
}

/** Ordered layers of nodes with their widths. */
export interface LayeredNodes {
  readonly layers: Layers;
  /** The neighbors of every node in the layers above and below. */
  readonly neighbors: readonly {
    readonly above: readonly number[];
    readonly below: readonly number[];
  }[];
  readonly widths: readonly number[];
  /** The minimum distance between two nodes. */
  readonly between: number;
}

const passes = 8;

/**
 * Computes the horizontal center of every node: as close to the mean of its neighbors as the order
 * of its layer and the widths allow. The leftmost node starts at 0.
 */
export function nodePositions(placing: LayeredNodes): readonly number[] {
  const { layers, neighbors, widths } = placing;
  const places = widths.map(() => 0);
  const put = (layer: readonly number[], wanted: readonly number[]) => {
    const spread = spreadNodes(layer, wanted, placing);
    for (const [index, node] of layer.entries()) places[node] = spread[index] as number;
  };
  for (const layer of layers)
    put(
      layer,
      layer.map(() => 0),
    );
  for (let pass = 0; pass < passes; pass += 1) {
    const isDown = pass % 2 === 0;
    for (const layer of isDown ? layers : layers.toReversed()) {
      put(
        layer,
        layer.map((node) => {
          const { above = [], below = [] } = neighbors[node] ?? {};
          const near = pass > 3 ? [...above, ...below] : isDown ? above : below;
          if (near.length === 0) return places[node] as number;
          return near.reduce((sum, one) => sum + (places[one] as number), 0) / near.length;
        }),
      );
    }
  }
  const left = Math.min(...places.map((place, node) => place - (widths[node] as number) / 2));
  return places.map((place) => place - left);
}

/**
 * Finds the positions closest to the preferred ones, by least squares, that keep the order and do
 * not overlap.
 *
 * Source: Barlow, Bartholomew, Bremner & Brunk, "Statistical Inference under Order Restrictions",
 * 1972, §1.2: pool adjacent violators.
 */
export function spreadNodes(
  layer: readonly number[],
  wanted: readonly number[],
  { widths, between }: Pick<LayeredNodes, 'widths' | 'between'>,
): readonly number[] {
  let reach = 0;
  const offsets = layer.map((node, index) => {
    const before = layer[index - 1];
    if (before !== undefined) {
      reach += ((widths[before] as number) + (widths[node] as number)) / 2 + between;
    }
    return reach;
  });
  const blocks: { sum: number; count: number }[] = [];
  for (const [index, place] of wanted.entries()) {
    let block = { sum: place - (offsets[index] as number), count: 1 };
    for (;;) {
      const last = blocks.at(-1);
      if (last === undefined || last.sum / last.count <= block.sum / block.count) break;
      block = { sum: block.sum + last.sum, count: block.count + last.count };
      blocks.pop();
    }
    blocks.push(block);
  }
  const levels = blocks.flatMap(({ sum, count }) =>
    Array.from({ length: count }, () => sum / count),
  );
  return levels.map((level, index) => level + (offsets[index] as number));
}

/** The sizes of the nodes of a graph. */
export interface NodeSizes {
  /** Whether nodes and edges have text. */
  readonly hasWords: boolean;
  readonly widths: readonly number[];
  readonly heights: readonly number[];
  /** The text in each node. */
  readonly lines: readonly (readonly string[])[];
  /** The space between two nodes of a layer. `rowGap` is the space between layers. */
  readonly between: number;
  readonly rowGap: number;
}

/** The font size, line height and padding of the text in a node. */
export const nodeText = { size: 11, line: 14, padding: 8 };
const face = { size: nodeText.size };
const wordsMax = 40;
const widthWithWordsMax = 1800;
const lineWidthMax = 230;
const linesMax = 9;
/** The space in a node for the letter that shows its kind of state. */
const letterRoom = 14;

/**
 * Chooses the sizes of the nodes: boxes with text for small graphs, otherwise circles that grow
 * with the number of states.
 *
 * @param kinds - The kinds of the nodes, whose letters need space. None by default.
 */
export function nodeSizes(
  graph: UnplacedGraph,
  layers: Layers,
  kinds: readonly (StateKind | undefined)[] = [],
): NodeSizes {
  const words = withWords(graph, kinds.length > 0 ? letterRoom : 0);
  const widest = layers.map((layer) =>
    layer.reduce((sum, node) => sum + (words.widths[node] as number) + words.between, 0),
  );
  const fits = graph.nodes.length <= wordsMax && Math.max(...widest) <= widthWithWordsMax;
  return fits ? words : withoutWords(graph, layers, kinds);
}

function withWords({ nodes }: UnplacedGraph, room: number): NodeSizes {
  const lines = nodes.map(({ lines: all, states }) => {
    const shown = all.length <= linesMax ? all : [...all.slice(0, linesMax - 1), '…'];
    const count = states.length === 1 ? [] : [`${states.length} states`];
    return [...shown, ...count].map((line) => fitted(line, lineWidthMax, face));
  });
  const { padding, line } = nodeText;
  return {
    hasWords: true,
    lines,
    widths: lines.map((some) =>
      Math.ceil(Math.max(...some.map((text) => textWidth(text, face))) + 2 * padding + room),
    ),
    heights: lines.map((some) => some.length * line + padding),
    between: 26,
    rowGap: 84,
  };
}

function withoutWords(
  { nodes }: UnplacedGraph,
  layers: Layers,
  kinds: readonly (StateKind | undefined)[],
): NodeSizes {
  const isMerged = nodes.some(({ states }) => states.length > 1);
  const diameters = nodes.map(({ states }) =>
    isMerged ? Math.min(64, 12 + 3.2 * Math.sqrt(states.length)) : 15,
  );
  const widest = layers.map((layer) =>
    layer.reduce((sum, node) => sum + (diameters[node] as number) + 12, 0),
  );
  return {
    hasWords: false,
    lines: nodes.map(({ states }, node) => {
      const letter = kinds[node]?.letter;
      const count = states.length > 1 ? [String(states.length)] : [];
      const texts = [[letter, ...count].filter((word) => word !== undefined).join(' '), letter];
      const fitting = texts.find(
        (text = '') => text !== '' && textWidth(text, face) + 4 <= (diameters[node] as number),
      );
      return fitting === undefined ? [] : [fitting];
    }),
    widths: diameters,
    heights: diameters,
    between: 12,
    // Wider layers need more height, or their edges would be too flat.
    rowGap: Math.max(34, Math.min(120, Math.max(...widest) / 14)),
  };
}
