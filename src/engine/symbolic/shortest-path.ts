import { FaultlineError } from '../../errors.ts';
import { successorsOf } from '../verdict/trace.ts';
import { none, unit } from './diagrams.ts';
import type { Relation } from './relation.ts';
import type { StateSpace } from './state-space.ts';
import type { Pausable } from './universe.ts';
import { ValueGraph } from './value-graph.ts';

/**
 * Finds shortest paths from the initial states, after a search.
 *
 * Saturation doesn't know distances, and breadth-first layers are many times larger than its diagram. So this is an A*
 * search on sets, backward from the goal. Each move has one owner, so a state is at least as far from the start as the sum
 * of the moves that each variable needs to get its value. Only the states for which this bound leaves room are expanded.
 *
 * Source: Edelkamp & Reffel, "OBDDs in Heuristic Search", 1998.
 */
export class ShortestPaths {
  readonly #space: StateSpace;
  readonly #backward: Relation;
  /** For each level and value, the fewest moves that the variable has to own to get it. */
  readonly #distances: readonly (readonly number[])[];
  readonly #key: number;

  constructor(space: StateSpace) {
    const { diagrams, relations, encoding } = space.universe;
    const { moves } = space;
    const graphs = ValueGraph.ofAll(moves);
    this.#space = space;
    this.#backward = relations.reversed(moves);
    this.#distances = encoding.variables.map((variable) => {
      const starts: number[] = [];
      diagrams.forEach(diagrams.valuesAt(space.initial, variable.level), (one) => starts.push(one));
      return (graphs.get(variable) ?? new ValueGraph()).distancesFrom(starts);
    });
    this.#key = diagrams.newKeys(2);
  }

  /** The slots of the states on a shortest path to a set of checked states. It may collect garbage. */
  *to(goal: number): Pausable<Int32Array[]> {
    const space = this.#space;
    const { diagrams } = space.universe;
    // Both are indexed by the number of steps to the goal.
    const open = [goal];
    const layers: number[] = [];
    let closed = none;
    for (let length = this.#least(goal, 0); open.some((set) => set !== none); length += 1) {
      for (let steps = 0; steps < open.length; steps += 1) {
        const near = this.#within(open[steps]!, 0, length - steps);
        open[steps] = diagrams.minus(open[steps]!, near);
        const fresh = diagrams.minus(near, closed);
        if (fresh === none) continue;
        const rest = this.#dive(fresh, length - steps);
        if (rest !== undefined) return this.#pathThrough([...layers.slice(0, steps), ...rest]);
        closed = diagrams.union(closed, fresh);
        layers[steps] = diagrams.union(layers[steps] ?? none, fresh);
        open[steps + 1] = diagrams.union(open[steps + 1] ?? none, this.#before(fresh));
        space.tidy(closed, ...open, ...layers);
        yield;
      }
    }
    throw disagreement();
  }

  /**
   * Tries one path from a set back to an initial state. No shorter path to the goal is left, so the first success ends the
   * search, without the other orders of the same steps.
   *
   * @returns Its states, each as a set.
   */
  #dive(set: number, stepsMax: number): readonly number[] | undefined {
    const { universe, initial } = this.#space;
    const { diagrams } = universe;
    const path: number[] = [];
    for (let choices = set; choices !== none;) {
      const starts = diagrams.intersection(initial, choices);
      path.push(diagrams.single(diagrams.first(starts === none ? choices : starts)));
      if (starts !== none) return path;
      choices = this.#within(this.#before(path.at(-1)!), 0, stepsMax - path.length);
    }
    return undefined;
  }

  #before(set: number): number {
    const { universe, reached } = this.#space;
    return universe.relations.predecessors(set, this.#backward, reached);
  }

  /** Follows the steps of the explicit search through some sets, from the last, which has an initial state, to the first. */
  #pathThrough(layers: readonly number[]): Int32Array[] {
    const { diagrams, encoding } = this.#space.universe;
    const path = [encoding.slotsOf(diagrams.first(layers.at(-1)!))];
    for (const layer of layers.slice(0, -1).reverse()) {
      const step = successorsOf(encoding.system, path.at(-1)!).find(({ slots }) =>
        diagrams.has(layer, encoding.stateOf(slots)),
      );
      if (step === undefined) throw disagreement();
      path.push(step.slots);
    }
    return path;
  }

  /** The least bound of the states in a node. */
  #least(node: number, level: number): number {
    if (node === unit) return 0;
    const { diagrams } = this.#space.universe;
    let least = diagrams.cached(this.#key, node, 0);
    if (least >= 0) return least;
    least = Infinity;
    diagrams.forEach(node, (value, child) => {
      least = Math.min(least, this.#distances[level]![value]! + this.#least(child, level + 1));
    });
    return diagrams.store(this.#key, node, 0, least);
  }

  /** The states of a node whose bound is at most `steps`. */
  #within(node: number, level: number, steps: number): number {
    if (node === none || steps < this.#least(node, level)) return none;
    if (node === unit) return unit;
    const { diagrams } = this.#space.universe;
    const known = diagrams.cached(this.#key + 1, node, steps);
    if (known >= 0) return known;
    const result = diagrams.mapped(node, (value, child) =>
      this.#within(child, level + 1, steps - this.#distances[level]![value]!),
    );
    return diagrams.store(this.#key + 1, node, steps, result);
  }
}

/** The error for a path or a finding of the symbolic search that the explicit one doesn't confirm. */
export function disagreement(): FaultlineError {
  return new FaultlineError(
    'FL901',
    'The symbolic search has found a path that the explicit search rejects.',
    'please report this.',
  );
}
