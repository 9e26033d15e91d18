import type { Pausable } from './pausable.ts';

/** A graph whose nodes are ordinary values, and what to look for in it. */
export interface GraphSearch<Node> {
  readonly starts: Iterable<Node>;
  /** Called once for each kept node, in breadth-first order. */
  readonly successors: (node: Node) => Iterable<Node>;
  /** Of several nodes with the same key, only the first one is kept. */
  readonly key: (node: Node) => string | number;
  /**
   * Whether the search ends at a node. It is also called for nodes whose key was seen before,
   * because the goal may be the step that leads to the node.
   */
  readonly isGoal?: (node: Node, isNew: boolean) => boolean;
  /**
   * Whether to keep a new node, given the number of kept ones. A rejected node can be found again.
   * Default: true.
   */
  readonly isKept?: (node: Node, count: number) => boolean;
  /**
   * Whether to give up, given the number of kept nodes. Called after each expansion. Default:
   * never.
   */
  readonly isOverLimit?: (count: number) => boolean;
}

/** The result of {@link searchGraph}. */
export interface SearchedGraph<Node> {
  /** The kept nodes, in breadth-first order. */
  readonly nodes: readonly Node[];
  /** A nearest goal, if one was found. */
  readonly goal?: Node;
  /** Whether the search gave up at its limit. */
  readonly isCutOff: boolean;
}

const nodesPerSlice = 200;

/**
 * Searches a small graph breadth first. For the state space of a check, use `BreadthFirst`, which
 * packs its states.
 *
 * Cost: one key per edge, and memory for every kept node.
 */
export function* searchGraph<Node>(search: GraphSearch<Node>): Pausable<SearchedGraph<Node>> {
  const nodes: Node[] = [];
  const seen = new Set<string | number>();
  const visit = (found: Iterable<Node>): Node | undefined => {
    for (const node of found) {
      const key = search.key(node);
      const isNew = !seen.has(key);
      if (search.isGoal?.(node, isNew) === true) return node;
      if (!isNew || search.isKept?.(node, nodes.length) === false) continue;
      seen.add(key);
      nodes.push(node);
    }
    return undefined;
  };
  const start = visit(search.starts);
  if (start !== undefined) return { nodes, goal: start, isCutOff: false };
  // The list grows during the loop.
  for (const [index, node] of nodes.entries()) {
    const goal = visit(search.successors(node));
    if (goal !== undefined) return { nodes, goal, isCutOff: false };
    if (search.isOverLimit?.(nodes.length) === true) return { nodes, isCutOff: true };
    if (index % nodesPerSlice === 0) yield;
  }
  return { nodes, isCutOff: false };
}

/** The path from a start node to `end`, following the `before` links backward. */
export function pathTo<Node extends { readonly before?: Node | undefined }>(
  end: Node,
): readonly Node[] {
  const path: Node[] = [];
  for (let node: Node | undefined = end; node !== undefined; node = node.before) path.push(node);
  return path.reverse();
}
