import type { Bytes, Pausable } from '../pausable.ts';

/**
 * A graph as compressed sparse rows: the edges of node `n` are `targets[offsets[n]]` to
 * `targets[offsets[n + 1] - 1]`.
 */
export interface Edges {
  readonly offsets: Int32Array;
  /** The target of each edge, or -1 for none. */
  readonly targets: Int32Array;
}

const nodesPerPart = 65_536;

/**
 * Finds the strongly connected components of a graph.
 *
 * Cost: 20 bytes per node, and one visit of each edge.
 * Source: Tarjan, "Depth-first search and linear graph algorithms", SIAM J. Comput. 1(2), 1972.
 *
 * @returns For each node, the number of its component.
 */
export function* strongComponents({ offsets, targets }: Edges): Pausable<Int32Array, Bytes> {
  const count = offsets.length - 1;
  yield 20 * count;
  const components = new Int32Array(count).fill(-1);
  /**
   * For each node, its depth-first number (0 if unvisited), and its lowlink: the smallest such
   * number that it reaches on Tarjan's stack.
   */
  const visits = new Int32Array(count);
  const lows = new Int32Array(count);
  const next = offsets.slice();
  const path: number[] = [];
  const open: number[] = [];
  let visitCount = 0;
  let componentCount = 0;
  for (let root = 0; root < count; root += 1) {
    if (visits[root] === 0) path.push(root);
    while (path.length > 0) {
      const node = path.at(-1)!;
      if (visits[node] === 0) {
        visits[node] = lows[node] = visitCount += 1;
        open.push(node);
        if (visitCount % nodesPerPart === 0) yield 20 * count;
      }
      const end = offsets[node + 1]!;
      let edge = next[node]!;
      for (; edge < end; edge += 1) {
        const target = targets[edge]!;
        if (target < 0 || components[target] !== -1) continue;
        // Visit the target first. This edge is read again afterwards.
        if (visits[target] === 0) break;
        if (lows[target]! < lows[node]!) lows[node] = lows[target]!;
      }
      next[node] = edge;
      if (edge < end) {
        path.push(targets[edge]!);
        continue;
      }
      path.pop();
      if (lows[node] !== visits[node]) continue;
      while (components[node] === -1) components[open.pop()!] = componentCount;
      componentCount += 1;
    }
  }
  return components;
}
