import { longer } from '../../engine/explore/transition-system.ts';
import type { Variable } from './variables.ts';

/**
 * A *move*: a transition rule of the symbolic search. It applies to all states in which one diagram
 * variable, the `owner`, has the value `from`. It sets that variable to `to`, and may update
 * others. For example, a participant goes from `waiting` to `prepared`, and adds its vote to the
 * coordinator's inbox.
 */
export interface SymbolicMove {
  readonly owner: Variable;
  readonly from: number;
  readonly to: number;
  /**
   * The updates to variables other than `owner`, such as adding a message to an inbox. At most one
   * for each variable.
   */
  readonly operators: readonly VariableOperator[];
  /** The id of the move's action in the compiled system. */
  readonly action: number;
}

/**
 * Roughly how many bytes one entry of `VariableOperator.sources` takes: a short array, and its
 * place in a sparse array.
 */
const sourceBytes = 220;

/**
 * The memory for the cached results of all `VariableOperator`s of a search. With many different
 * messages, it exceeds that of the diagrams.
 */
export interface OperatorCosts {
  bytes: number;
  /**
   * Called whenever a `VariableOperator` has computed a result that wasn't cached, so that the
   * search can count the work.
   */
  onResult?: () => void;
}

/**
 * An update that a step makes to one diagram variable, such as adding a message to an inbox, as a
 * function from the old value to the new one. A negative result means that the step is disabled for
 * that value.
 */
export class VariableOperator {
  readonly variable: Variable;
  /**
   * Whether this update passes an event to a monitor. Such an update never disables a step. It is
   * only applied once the rest of the step is known to be enabled, so that a monitor never gets an
   * impossible event.
   */
  readonly isForMonitor: boolean;
  /**
   * The inverse of this update, for the values to which it has been applied: for each new value,
   * the old values that lead to it.
   */
  readonly sources: (number[] | undefined)[] = [];
  /**
   * Whether this operator has met a value of its diagram variable at which the model's step is
   * disabled. It stays false for a precondition such as "this message is in the channel", because
   * the step is only discovered in a state that satisfies that precondition.
   */
  mayDisable = false;
  readonly #costs: OperatorCosts;
  readonly #isPrecondition: boolean;
  readonly #compute: (value: number) => number;
  /**
   * The cached result for each value: 0 if it is unknown, 1 if the value disables the step, and
   * otherwise the result plus 2.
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

  /**
   * The variable's new value, or -1 if this value disables the step. Each result is computed once.
   */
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
   * Like {@link apply}, but never runs the chart of a monitor. If the result for a monitor's state
   * isn't cached, that state is returned unchanged.
   */
  applyKnown(value: number): number {
    return this.isForMonitor && (this.#results[value] ?? 0) === 0 ? value : this.apply(value);
  }
}
