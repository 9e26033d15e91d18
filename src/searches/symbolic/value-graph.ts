import { strongComponents } from '../../engine/explore/liveness/strong-components.ts';
import { finish } from '../../engine/explore/pausable.ts';
import type { SymbolicMove, VariableOperator } from './move.ts';
import type { Variable } from './variables.ts';

/**
 * The graph of how steps change the value of one diagram variable, ignoring all other variables. It
 * has an edge for every real step, and possibly more.
 */
export class ValueGraph {
  /**
   * For each value, the values to which the variable's own steps lead, such as a process's
   * timeouts. `#applied` holds the same for the side effects of other variables' steps, such as a
   * message that is added to an inbox.
   */
  readonly #owned: number[][] = [];
  readonly #applied: number[][] = [];
  #count = 0;

  /** Builds the graph of each diagram variable that the moves (transition rules) change or read. */
  static ofAll(moves: readonly SymbolicMove[]): ReadonlyMap<Variable, ValueGraph> {
    const graphs = new Map<Variable, ValueGraph>();
    const graphOf = (variable: Variable) =>
      graphs.getOrInsertComputed(variable, () => new ValueGraph());
    for (const { owner, from, to } of moves) graphOf(owner).#add('owned', from, to);
    for (const { variable, sources } of operatorsOf(moves)) {
      const graph = graphOf(variable);
      sources.forEach((values, to) => values?.forEach((from) => graph.#add('applied', from, to)));
    }
    return graphs;
  }

  #add(kind: 'owned' | 'applied', from: number, to: number): void {
    const targets = kind === 'owned' ? this.#owned : this.#applied;
    targets[from] ??= [];
    targets[from].push(to);
    this.#count = Math.max(this.#count, from + 1, to + 1);
  }

  /**
   * For each value, the fewest of the variable's own steps that lead to it from one of `starts`.
   * Side effects of other variables' steps, such as a message that is added to an inbox, cost
   * nothing.
   */
  distancesFrom(starts: readonly number[]): readonly number[] {
    const distances: number[] = [];
    let layer = [...starts];
    for (let distance = 0; layer.length > 0; distance += 1) {
      const next: number[] = [];
      for (const value of layer) {
        if (distances[value] !== undefined) continue;
        distances[value] = distance;
        for (const to of this.#applied[value] ?? []) layer.push(to);
        for (const to of this.#owned[value] ?? []) next.push(to);
      }
      layer = next;
    }
    return distances;
  }

  /** For each value of the variable, the id of its strongly connected component in this graph. */
  components(): Int32Array {
    const offsets = new Int32Array(this.#count + 1);
    const targets: number[] = [];
    for (let value = 0; value < this.#count; value += 1) {
      for (const to of this.#owned[value] ?? []) targets.push(to);
      for (const to of this.#applied[value] ?? []) targets.push(to);
      offsets[value + 1] = targets.length;
    }
    return finish(strongComponents({ offsets, targets: Int32Array.from(targets) }));
  }
}

/**
 * Filters out the moves (transition rules) that can't lie on a cycle of states. A move can only do
 * so if it lies on a cycle in the graph of values of each diagram variable that it changes.
 */
export function movesOnCycles(moves: readonly SymbolicMove[]): readonly SymbolicMove[] {
  const components = new Map(
    [...ValueGraph.ofAll(moves)].map(([variable, graph]) => [variable, graph.components()]),
  );
  const returns = (variable: Variable, from: number, to: number) =>
    components.get(variable)![from] === components.get(variable)![to];
  const returning = new Set(
    operatorsOf(moves).filter(({ variable, sources }) =>
      sources.some((values, to) => values?.some((from) => returns(variable, from, to))),
    ),
  );
  const left = moves.filter(
    ({ owner, from, to, operators }) =>
      returns(owner, from, to) && operators.every((one) => returning.has(one)),
  );
  return left.length === moves.length ? left : movesOnCycles(left);
}

function operatorsOf(moves: readonly SymbolicMove[]): readonly VariableOperator[] {
  const operators = new Set<VariableOperator>();
  for (const move of moves) for (const operator of move.operators) operators.add(operator);
  return [...operators];
}
