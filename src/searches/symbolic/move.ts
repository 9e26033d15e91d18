import { longer } from '../../engine/explore/transition-system.ts';
import type { Variable } from './variables.ts';

/**
 * A move of the symbolic search: it changes its owner from one value to another, and applies operators to other
 * variables.
 */
export interface SymbolicMove {
  readonly owner: Variable;
  readonly from: number;
  readonly to: number;
  /** The changes to variables other than the owner, with at most one operator for each variable. */
  readonly operators: readonly VariableOperator[];
  /** The number under which the system knows the move's action. */
  readonly action: number;
}

/**
 * Roughly how many bytes one result of an operator takes in `sources`: a short array, and its entry in a sparse one.
 */
const sourceBytes = 220;

/** The memory that all operators of a search use. With many different messages, it exceeds that of the diagrams. */
export interface OperatorCosts {
  bytes: number;
  /** Called whenever an operator has computed a result for a new value, so that the search can count the work. */
  onResult?: () => void;
}

/** A function on the values of one variable. A negative result disables the move that applies it. */
export class VariableOperator {
  readonly variable: Variable;
  /**
   * Whether the operator passes an event to a monitor. Such an operator disables nothing. It is only applied once the
   * rest of its move is known to be enabled, so that a monitor never gets an impossible event.
   */
  readonly isForMonitor: boolean;
  /** The inverse of the operator, as far as it has been applied: for each result, the values that lead to it. */
  readonly sources: (number[] | undefined)[] = [];
  /**
   * Whether the operator has disabled its move for some value. It stays false for a precondition, because such a move
   * is only learned in a state that satisfies it.
   */
  mayDisable = false;
  readonly #costs: OperatorCosts;
  readonly #isPrecondition: boolean;
  readonly #compute: (value: number) => number;
  /**
   * The cached result for each value: 0 if it is unknown, 1 if the move is disabled, and otherwise the result plus 2.
   */
  #results = new Int32Array(16);

  constructor(
    costs: OperatorCosts,
    variable: Variable,
    compute: (value: number) => number,
    kind?: 'monitor' | 'precondition',
  ) {
    this.#costs = costs;
    this.variable = variable;
    this.isForMonitor = kind === 'monitor';
    this.#isPrecondition = kind === 'precondition';
    this.#compute = compute;
  }

  /** The variable's new value, or -1 if this value disables the move. Each result is computed once. */
  apply(value: number): number {
    const known = value < this.#results.length ? this.#results[value]! : 0;
    return known === 0 ? this.#learn(value) : known - 2;
  }

  #learn(value: number): number {
    const { byteLength, length } = this.#results;
    if (value >= length) this.#results = longer(this.#results, value + 1);
    const result = Math.max(-1, this.#compute(value));
    this.#results[value] = result + 2;
    if (result >= 0) {
      this.sources[result] ??= [];
      this.sources[result].push(value);
    } else this.mayDisable = !this.#isPrecondition;
    this.#costs.bytes += this.#results.byteLength - byteLength + (result < 0 ? 0 : sourceBytes);
    this.#costs.onResult?.();
    return result;
  }

  /**
   * Like {@link apply}, but never runs the chart of a monitor. A monitor's value without a cached result stays as it
   * is.
   */
  applyKnown(value: number): number {
    return this.isForMonitor && (this.#results[value] ?? 0) === 0 ? value : this.apply(value);
  }
}
