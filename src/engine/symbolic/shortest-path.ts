import { FaultlineError } from '../../errors.ts';
import { successorsOf } from '../verdict/trace.ts';
import { none, unit } from './diagrams.ts';
import type { SymbolicMove, VariableOperator } from './move.ts';
import type { Relation } from './relation.ts';
import type { StateSpace } from './state-space.ts';
import type { Pausable } from './universe.ts';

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
    const operators = [...new Set(moves.flatMap((move) => move.operators))];
    this.#space = space;
    this.#backward = relations.reversed(moves);
    this.#distances = encoding.variables.map((variable) => {
      const starts: number[] = [];
      diagrams.forEach(diagrams.valuesAt(space.initial, variable.level), (one) => starts.push(one));
      return distancesFrom(
        starts,
        moves.filter(({ owner }) => owner === variable),
        operators.filter((operator) => operator.variable === variable),
      );
    });
    this.#key = diagrams.newKeys(2);
  }

  /** The slots of the states on a shortest path to a set of checked states. It may collect garbage. */
  *to(goal: number): Pausable<Int32Array[]> {
    const space = this.#space;
    const { diagrams, relations } = space.universe;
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
        const starts = diagrams.intersection(space.initial, fresh);
        if (starts !== none) return this.#pathThrough(starts, layers.slice(0, steps));
        closed = diagrams.union(closed, fresh);
        layers[steps] = diagrams.union(layers[steps] ?? none, fresh);
        const before = relations.predecessors(fresh, this.#backward);
        const reached = diagrams.intersection(before, space.reached);
        open[steps + 1] = diagrams.union(open[steps + 1] ?? none, reached);
        space.tidy(closed, ...open, ...layers);
        yield;
      }
    }
    throw disagreement();
  }

  /** Follows the steps of the explicit search from an initial state, through each layer from the last to the first. */
  #pathThrough(starts: number, layers: readonly number[]): Int32Array[] {
    const { diagrams, encoding } = this.#space.universe;
    const path = [encoding.slotsOf(diagrams.first(starts))];
    for (const layer of layers.toReversed()) {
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

/** The distance of each value of a variable, if its own moves count 1, and the operators of other moves count 0. */
function distancesFrom(
  starts: readonly number[],
  moves: readonly SymbolicMove[],
  operators: readonly VariableOperator[],
): readonly number[] {
  const own: number[][] = [];
  const free: number[][] = [];
  for (const { from, to } of moves) (own[from] ??= []).push(to);
  for (const { sources } of operators) {
    sources.forEach((values, to) => values?.forEach((from) => (free[from] ??= []).push(to)));
  }
  const distances: number[] = [];
  for (let [layer, distance] = [[...starts], 0]; layer.length > 0; distance += 1) {
    const next: number[] = [];
    for (const value of layer) {
      if (distances[value] !== undefined) continue;
      distances[value] = distance;
      for (const to of free[value] ?? []) layer.push(to);
      for (const to of own[value] ?? []) next.push(to);
    }
    layer = next;
  }
  return distances;
}

/** The error for a path or a finding of the symbolic search that the explicit one doesn't confirm. */
export function disagreement(): FaultlineError {
  return new FaultlineError(
    'FL901',
    'The symbolic search has found a path that the explicit search rejects.',
    'please report this.',
  );
}
