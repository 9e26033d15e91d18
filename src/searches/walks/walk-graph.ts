import type { Lasso } from '../../engine/explore/liveness/find-lasso.ts';
import type { LassoQuestion } from '../../engine/explore/liveness/product.ts';
import { listedGraph } from '../../engine/explore/liveness/stored-graph.ts';
import { sameSlots } from '../../engine/explore/transition-system.ts';

/**
 * A liveness property, as a random walk checks it: on the infinite behaviors in the graph of the
 * states that the walk has visited.
 */
export interface BehaviorCheck {
  /**
   * Evaluates the propositions of the liveness property in a packed state, and returns one bit for
   * each.
   */
  readonly labelOf: (words: Int32Array, offset: number) => number;
  /** Looks for a fair behavior in the graph of a walk. */
  readonly search: (walked: WalkedPart) => BehaviorResult;
}

/**
 * The graph of the states that one walk has visited. `labels` has, for each state, the propositions
 * of one liveness property.
 */
export interface WalkedPart extends Pick<LassoQuestion, 'graph' | 'cycles' | 'labels'> {
  /**
   * The visited states by id, each as an array with one value for each process, monitor and
   * channel.
   */
  readonly states: readonly Int32Array[];
}

/**
 * Whether the graph of a walk contains any fair behavior, and a fair lasso that violates the
 * property, if there is one.
 */
export interface BehaviorResult {
  readonly isFair: boolean;
  readonly found: Lasso | undefined;
}

/**
 * The states that a walk has visited, the steps that it has taken between them, and the other
 * enabled actions. Infinite behaviors are found in it as in the graph of a complete search.
 */
export class WalkGraph {
  /**
   * The visited states by id, each as an array with one value for each process, monitor and
   * channel.
   */
  readonly states: Int32Array[] = [];
  /**
   * The id of each state, by its hash. A different state with the same hash counts as new at each
   * visit.
   */
  readonly #numbers = new Map<number, number>();
  /**
   * For each state, its steps as a flat list: the id of the next state, then the id of the action.
   * For an enabled action that the walk didn't take, the next state is -1.
   */
  readonly #steps: number[][] = [];
  #expandedCount = 0;
  #last = -1;

  /**
   * Adds the next state of the walk.
   *
   * @param action - The number of the action that led to it. Ignored for the first state.
   * @returns Whether the state is new.
   */
  arrive(slots: Int32Array, hash: number, action: number): boolean {
    const known = this.#numbers.get(hash);
    const isNew = known === undefined || !sameSlots(this.states[known]!, slots);
    const state = isNew ? this.states.push(slots) - 1 : known;
    if (isNew) this.#steps.push([]);
    if (known === undefined) this.#numbers.set(hash, state);
    if (this.#last >= 0) this.#steps[this.#last]!.push(state, action);
    this.#last = state;
    return isNew;
  }

  /**
   * Records the actions that are enabled in the walk's last state: `moves`, whose next states
   * aren't known yet, and `stutters`, which change nothing and so loop back to that state.
   */
  expand(moves: Int32Array, stutters: readonly number[]): void {
    if (this.#last < this.#expandedCount) return;
    this.#expandedCount += 1;
    const steps = this.#steps[this.#last]!;
    for (const action of moves) steps.push(-1, action);
    for (const action of stutters) steps.push(this.#last, action);
  }

  /**
   * The graph of the walk so far, in the form that the search for fair cycles needs, with the given
   * label for each state.
   */
  part(labels: readonly number[]): WalkedPart {
    const offsets = new Int32Array(this.states.length + 1);
    for (const [state, steps] of this.#steps.entries()) {
      offsets[state + 1] = offsets[state]! + steps.length / 2;
    }
    const steps = this.#steps.flat();
    const transitions = {
      offsets,
      targets: Int32Array.from(steps.filter((_, at) => at % 2 === 0)),
      actions: Int32Array.from(steps.filter((_, at) => at % 2 === 1)),
    };
    const counts = { expandedCount: this.#expandedCount, initialCount: 1 };
    return {
      states: this.states,
      graph: listedGraph(transitions, counts),
      cycles: { ...transitions, states: Int32Array.from(this.states.keys()) },
      labels: Int32Array.from(labels),
    };
  }
}
