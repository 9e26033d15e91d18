import { FaultlineError } from '../../base/errors.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { none, unit } from './diagrams.ts';
import { SetProduct, type Visit } from './set-product.ts';
import type { StateSpace } from './state-space.ts';
import { ValueGraph } from './value-graph.ts';

/**
 * The position of the automaton's state in a diagram of product states: above the system's first
 * variable, which is at position 0.
 */
const locationLevel = -1;

/**
 * Finds shortest paths from the initial states, after a search.
 *
 * Saturation doesn't know distances, and breadth-first layers are many times larger than the
 * diagram of all reachable states. So this is an A* search on sets, backward from the goal. Each
 * step is attributed to one diagram variable, such as that of the process that acts. So a state is
 * at least as far from the start as the sum of the steps that each variable needs to get its value.
 * Only the states that can lie on a shortest path according to this bound are expanded.
 *
 * Source: Edelkamp & Reffel, "OBDDs in Heuristic Search", 1998.
 */
export class ShortestPaths {
  readonly #space: StateSpace;
  /**
   * For each diagram variable and value, the fewest steps attributed to that variable (such as a
   * process's own steps) that lead from an initial value to this one. The sum over all variables is
   * the heuristic of the A* search.
   */
  readonly #distances: readonly (readonly number[])[];
  readonly #key: number;

  constructor(space: StateSpace) {
    const { diagrams, encoding } = space.manager;
    const { moves } = space.steps;
    const graphs = ValueGraph.ofAll(moves);
    this.#space = space;
    this.#distances = encoding.variables.map((variable) => {
      const starts: number[] = [];
      diagrams.forEach(diagrams.valuesAt(space.initial, variable.level), (one) => starts.push(one));
      return (graphs.get(variable) ?? new ValueGraph()).distancesFrom(starts);
    });
    this.#key = diagrams.newKeys(2);
  }

  /**
   * A shortest path from an initial state to a state in `goal`, as a list of states in array form.
   * It may collect garbage.
   */
  *to(goal: number): Pausable<Int32Array[]> {
    const product = new SetProduct(this.#space);
    const within = product.pairs(() => this.#space.reached);
    const path = yield* this.inProduct(
      product,
      within,
      product.pairs(() => goal),
    );
    return path.map(({ slots }) => slots);
  }

  /**
   * A shortest path in the product from an initial state to a state in `goal`. It may collect
   * garbage.
   *
   * @param within - The product states that behaviors reach.
   */
  *inProduct(product: SetProduct, within: number, goal: number): Pausable<Visit[]> {
    const space = this.#space;
    const { diagrams } = space.manager;
    const before = (pairs: number) => product.predecessors(within, space.steps, pairs);
    // `open` and `layers` hold the unexpanded and the expanded states, by their number of steps to
    // the goal.
    const open = [goal];
    const layers: number[] = [];
    let closed = none;
    for (
      let length = this.#least(goal, locationLevel);
      open.some((set) => set !== none);
      length += 1
    ) {
      for (let steps = 0; steps < open.length; steps += 1) {
        const near = this.#within(open[steps]!, locationLevel, length - steps);
        open[steps] = diagrams.minus(open[steps]!, near);
        const fresh = diagrams.minus(near, closed);
        if (fresh === none) continue;
        const rest = this.#dive(fresh, length - steps, { initial: product.initial, before });
        if (rest !== undefined) return pathThrough(product, [...layers.slice(0, steps), ...rest]);
        closed = diagrams.union(closed, fresh);
        layers[steps] = diagrams.union(layers[steps] ?? none, fresh);
        open[steps + 1] = diagrams.union(open[steps + 1] ?? none, before(fresh));
        space.collectGarbage(within, closed, ...open, ...layers);
        yield;
      }
    }
    throw disagreement();
  }

  /**
   * Greedily follows one path from `set` back to an initial state, in at most `stepsMax` steps. All
   * shorter paths are ruled out by now, so a success ends the search without trying other orders of
   * the same steps.
   *
   * @returns The states of the path, each as a set, or undefined at a dead end.
   */
  #dive(
    set: number,
    stepsMax: number,
    { initial, before }: { initial: number; before: (pairs: number) => number },
  ): readonly number[] | undefined {
    const { diagrams } = this.#space.manager;
    const path: number[] = [];
    for (let choices = set; choices !== none;) {
      const starts = diagrams.intersection(initial, choices);
      path.push(diagrams.single(diagrams.first(starts === none ? choices : starts)));
      if (starts !== none) return path;
      choices = this.#within(before(path.at(-1)!), locationLevel, stepsMax - path.length);
    }
    return undefined;
  }

  #distance(level: number, value: number): number {
    return level === locationLevel ? 0 : this.#distances[level]![value]!;
  }

  /**
   * A lower bound on the steps from an initial state to any state in the diagram `node`. It only
   * counts the steps that the variables from `level` down need to get their values.
   */
  #least(node: number, level: number): number {
    if (node === unit) return 0;
    const { diagrams } = this.#space.manager;
    let least = diagrams.cached(this.#key, node, 0);
    if (least >= 0) return least;
    least = Infinity;
    diagrams.forEach(node, (value, child) => {
      least = Math.min(least, this.#distance(level, value) + this.#least(child, level + 1));
    });
    return diagrams.store(this.#key, node, 0, least);
  }

  /**
   * The states in the diagram `node` that may be at most `steps` steps from an initial state,
   * judged by the steps that the variables from `level` down need to get their values.
   */
  #within(node: number, level: number, steps: number): number {
    if (node === none || steps < this.#least(node, level)) return none;
    if (node === unit) return unit;
    const { diagrams } = this.#space.manager;
    const known = diagrams.cached(this.#key + 1, node, steps);
    if (known >= 0) return known;
    const result = diagrams.mapped(node, (value, child) =>
      this.#within(child, level + 1, steps - this.#distance(level, value)),
    );
    return diagrams.store(this.#key + 1, node, steps, result);
  }
}

/**
 * Builds a real path that visits one state of each set in `layers`. The sets come from a backward
 * search, so the path starts in the last one, which holds an initial state, and ends in the first.
 */
function pathThrough(product: SetProduct, layers: readonly number[]): Visit[] {
  const path = [product.first(layers.at(-1)!)];
  for (const layer of layers.slice(0, -1).reverse()) {
    const next = product.stepInto(layer, path.at(-1)!);
    if (next === undefined) throw disagreement();
    path.push(next);
  }
  return path;
}

/** The error for a path or a finding of the symbolic search that the plain one doesn't confirm. */
export function disagreement(): FaultlineError {
  return new FaultlineError(
    'FL901',
    'The symbolic search has found a path that the explicit search rejects.',
    'please report this.',
  );
}
