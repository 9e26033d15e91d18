import { strongComponents } from '../../engine/explore/liveness/strong-components.ts';
import { finish } from '../../engine/explore/pausable.ts';

/** An edge between two nodes, both given by number. */
export interface GraphStep {
  readonly from: number;
  readonly to: number;
}

/**
 * Finds paths that cover every reachable edge, most of them once.
 *
 * A path continues with an uncovered edge or, if there is none, takes the shortest path to one.
 *
 * @param start - The start of every path.
 * @param lengthMax - A path ends at this length, to stay readable. It may exceed it to reach its
 *   first uncovered edge.
 * @param onPath - Called before each path. It can end the work by throwing.
 * @returns Paths, each as a list of edge indices.
 *
 * Cost: a breadth-first search each time a path has no uncovered edge to continue with.
 */
export function coverSteps(
  edges: readonly GraphStep[],
  start: number,
  lengthMax: number,
  onPath: () => void = () => undefined,
): readonly (readonly number[])[] {
  const leaving = edgesByStart(edges);
  const open = new Set(edges.keys());
  const pathFrom = (node: number) => pathTo(edges, leaving, node, (edge) => open.has(edge));
  const paths: number[][] = [];
  for (let way = pathFrom(start); way !== undefined; way = pathFrom(start)) {
    onPath();
    const path: number[] = [];
    while (way !== undefined && (path.length === 0 || path.length + way.length <= lengthMax)) {
      way.forEach((edge) => open.delete(edge));
      path.push(...way);
      way = pathFrom(edges[path.at(-1)!]!.to);
    }
    paths.push(path);
  }
  return paths;
}

/**
 * Lengthens paths so that each edge on a cycle is taken at least twice. An implementation may
 * remember more than its chart, and go wrong only the second time.
 *
 * @param paths - From {@link coverSteps}.
 * @param options - `isKept`: whether an implementation keeps its memory across an edge, which a
 *   crash doesn't. `loops`: the index of the first self-loop that isn't on the paths yet. Each such
 *   loop is taken twice when a path first reaches its node.
 */
export function repeatSteps(
  edges: readonly GraphStep[],
  paths: readonly (readonly number[])[],
  { isKept, loops }: { readonly isKept: (edge: number) => boolean; readonly loops: number },
): readonly (readonly number[])[] {
  const components = componentsOf(edges, isKept);
  const isInCycle = (edge: number): boolean => {
    const { from, to } = edges[edge]!;
    return components[from] === components[to] && isKept(edge);
  };
  const cycles = edgesByStart(edges, isInCycle);
  const loopsAt = edgesByStart(edges, (edge) => edge >= loops);
  const repeated = new Set<number>();
  /**
   * The edges that close a cycle through the edges in `run`, and then take those edges a second
   * time.
   */
  const again = (run: readonly number[]): readonly number[] => {
    run.forEach((edge, at) => run.indexOf(edge) < at && repeated.add(edge));
    const first = run.findIndex((edge) => !repeated.has(edge));
    if (first < 0) return [];
    const part = run.slice(first);
    for (const edge of part) repeated.add(edge);
    const begin = part[0]!;
    const end = edges[part.at(-1)!]!.to;
    return [...pathTo(edges, cycles, end, (edge) => edge === begin)!, ...part.slice(1)];
  };
  return paths.map((path) => {
    const longer: number[] = [];
    let run: number[] = [];
    const take = (edge: number) => {
      longer.push(edge);
      const { to } = edges[edge]!;
      const here = loopsAt.get(to) ?? [];
      loopsAt.delete(to);
      longer.push(...here, ...here);
    };
    for (const edge of path) {
      if (!isInCycle(edge)) {
        again(run).forEach(take);
        run = [];
      } else run.push(edge);
      take(edge);
    }
    again(run).forEach(take);
    return longer;
  });
}

/** For each node, the number of its strongly connected component. */
function componentsOf(edges: readonly GraphStep[], isKept: (edge: number) => boolean): Int32Array {
  const leaving = edgesByStart(edges, isKept);
  const count = edges.reduce((max, { from, to }) => Math.max(max, from + 1, to + 1), 0);
  const offsets = new Int32Array(count + 1);
  const targets: number[] = [];
  for (let node = 0; node < count; node += 1) {
    for (const edge of leaving.get(node) ?? []) targets.push(edges[edge]!.to);
    offsets[node + 1] = targets.length;
  }
  return finish(strongComponents({ offsets, targets: Int32Array.from(targets) }));
}

/**
 * Shorter paths from node 0 that end like `path`: with its last edge, then its last two, four,
 * eight and so on.
 */
export function* shortcuts(
  edges: readonly GraphStep[],
  path: readonly number[],
): Generator<readonly number[]> {
  const leaving = edgesByStart(edges);
  for (let kept = 1; kept < path.length; kept *= 2) {
    const next = path.at(-kept)!;
    const way = pathTo(edges, leaving, 0, (edge) => edge === next) ?? path;
    const shorter = [...way, ...path.slice(path.length - kept + 1)];
    if (shorter.length >= path.length) return;
    yield shorter;
  }
}

function edgesByStart(
  edges: readonly GraphStep[],
  isWanted: (edge: number) => boolean = () => true,
): Map<number, number[]> {
  const leaving = new Map<number, number[]>();
  edges.forEach(({ from }, index) => {
    if (!isWanted(index)) return;
    const known = leaving.get(from);
    if (known === undefined) leaving.set(from, [index]);
    else known.push(index);
  });
  return leaving;
}

/** The shortest path from a node that ends with an edge that satisfies `isWanted`. */
function pathTo(
  edges: readonly GraphStep[],
  leaving: ReadonlyMap<number, readonly number[]>,
  node: number,
  isWanted: (edge: number) => boolean,
): readonly number[] | undefined {
  /** The edge by which each node was found. */
  const found = new Map<number, number>([[node, -1]]);
  for (const here of found.keys()) {
    const next = leaving.get(here) ?? [];
    const last = next.find(isWanted);
    if (last !== undefined) {
      const way = [last];
      for (let at = found.get(here)!; at >= 0; at = found.get(edges[at]!.from)!) way.push(at);
      return way.reverse();
    }
    for (const edge of next) {
      const { to } = edges[edge]!;
      if (!found.has(to)) found.set(to, edge);
    }
  }
  return undefined;
}
