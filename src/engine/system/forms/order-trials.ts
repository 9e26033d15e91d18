import type { Pausable } from '../../explore/pausable.ts';
import { IntList } from '../../explore/int-list.ts';
import { shownNumber, type FoundOrders } from './found-orders.ts';
import type { Comparison } from './merging.ts';
import { Reordering, type ReorderingOptions } from './reordering.ts';

/**
 * The maximum number of evaluations with other orders of keys, in addition to one for each
 * evaluation that saw an order.
 */
const runsMax = 50_000;
/** The comparison pauses after this many evaluations of the property. */
const runsPerSlice = 200;

/** The property that {@link OrderTrials} evaluates with other orders of keys. */
export interface OrderedProperty {
  /** The property's result for some states, or undefined if it throws. */
  readonly resultOf: (states: readonly Int32Array[], order: Reordering) => unknown;
  /** Whether the last evaluation has read a Set or a Map from a merged state. */
  readonly readsMergedEntries: () => boolean;
  /** Called if another order of a Set or a Map has changed the result of the last evaluation. */
  readonly onEntryOrder: () => void;
}

/**
 * Runs a property again with the orders in which charts have written its data.
 *
 * All states with equal data share one result. That is right if the property gives the same result
 * for every combination of the orders that were found for the records, Sets and Maps that it lists.
 * The combinations are enumerated depth first, by replaying a prefix of choices, as in stateless
 * model checking (Godefroid, "Model Checking for Programming Languages using VeriSoft", 1997).
 *
 * Cost: nothing if each listed value was found in one order. Otherwise one run for each
 * combination, up to a limit.
 */
export class OrderTrials {
  /** How many combinations of orders there are, and how many were tried. */
  comparison: Comparison = { made: 0, needed: 0 };
  /** Whether the property has listed the keys of a record. */
  listsKeys = false;
  /**
   * Whether the property gets plain copies of records instead of proxies: see
   * `ReorderingOptions.isEager`.
   */
  isEager = false;
  readonly #property: OrderedProperty;
  /** The numbers of the records, Sets and Maps that the property has listed. */
  readonly #listed = new Set<number>();
  /** The states of the evaluations in which the property listed keys or entries. */
  readonly #runs = new Runs();
  /**
   * The numbers of evaluations and of found values at the last comparison. If they are unchanged,
   * there is nothing new to compare.
   */
  #compared = '';

  constructor(property: OrderedProperty) {
    this.#property = property;
  }

  /**
   * Keeps the states of an evaluation in which the property has listed the keys or entries of these
   * values.
   */
  add(states: readonly Int32Array[], listed: ReadonlySet<object>): void {
    for (const value of listed) {
      this.#listed.add(shownNumber(value));
      this.listsKeys ||= !hasEntries(value);
    }
    this.#runs.add(states);
  }

  /**
   * Evaluates the property with the combinations of orders, pausing regularly. Returns whether the
   * order of keys in a record changes a result.
   */
  *compare(found: FoundOrders, comparesAll: boolean): Pausable<boolean> {
    if (this.#runs.count === 0) return false;
    const basis = `${this.#runs.count} ${found.formCount}`;
    const isWhole = this.comparison.made >= this.comparison.needed;
    if (basis === this.#compared && (isWhole || !comparesAll)) return false;
    this.comparison = { made: 0, needed: 0 };
    const hasOthers = [...this.#listed].some((value) => found.ordersOf(value).length > 1);
    const limit = comparesAll ? Infinity : runsMax + this.#runs.count;
    let dependsOnKeys = false;
    let count = 0;
    for (const states of hasOthers ? this.#runs : []) {
      // One evaluation gets at most half of the remaining limit, so that one with very many
      // combinations leaves room for the others.
      const share = Math.max(1, (limit - this.comparison.made) / 2);
      dependsOnKeys = yield* this.#compareRun({ states, found, share, isSeparate: false });
      if (dependsOnKeys) break;
      if ((count += 1) % runsPerSlice === 0) yield;
    }
    this.#compared = basis;
    return dependsOnKeys;
  }

  /** Returns whether the order of keys changes the result for these states. */
  *#compareRun(run: RepeatedRun): Pausable<boolean> {
    const { states, found, share, isSeparate } = run;
    const property = this.#property;
    const attempt = (choices: Choices) => {
      const orderOf: ReorderingOptions['orderOf'] = (value) => choices.among(value, found);
      const order = new Reordering({ orderOf, isSeparate, isEager: this.isEager });
      return { result: property.resultOf(states, order), isAliased: order.isAliased };
    };
    let choices = new Choices(true);
    let first = attempt(choices);
    // If the states aren't merged, the search has already visited each order of their Sets and
    // Maps. So only the keys of records are varied.
    if (choices.count > 1 && !property.readsMergedEntries()) {
      first = attempt((choices = new Choices(false)));
    }
    const estimate = choices.count - 1;
    let made = 0;
    let hasMore = choices.advance();
    for (; hasMore && made < share; hasMore = choices.advance()) {
      made += 1;
      if (attempt(choices).result !== first.result) {
        if (!choices.movesEntries) return true;
        property.onEntryOrder();
        return false;
      }
      if (made % runsPerSlice === 0) yield;
    }
    const needed = hasMore ? Math.max(made + 1, Math.min(estimate, 2 ** 32)) : made;
    this.comparison = {
      made: this.comparison.made + made,
      needed: this.comparison.needed + needed,
    };
    // The property gets one object for equal values, but charts may have written each of them in a
    // different order. So try them separately, too.
    return needed > 0 && first.isAliased && (yield* this.#compareRun({ ...run, isSeparate: true }));
  }
}

/** A compact list of the states or steps on which a property was evaluated. */
export class Runs {
  count = 0;
  /**
   * For each evaluation: the number of states (1 or 2), and then the slot count and the slots of
   * each state.
   */
  readonly #cells = new IntList();

  add(states: readonly Int32Array[]): void {
    const cells = this.#cells;
    const isStep = states.length > 1 && states[0] !== states[1];
    cells.push(isStep ? 2 : 1);
    for (let side = 0; side <= Number(isStep); side += 1) {
      const slots = states[side]!;
      cells.push(slots.length);
      for (let slot = 0; slot < slots.length; slot += 1) cells.push(slots[slot]!);
    }
    this.count += 1;
  }

  *[Symbol.iterator](): Generator<readonly Int32Array[]> {
    const cells = this.#cells;
    let at = 0;
    const next = () => cells.at(at++);
    while (at < cells.length) {
      const isStep = next() === 2;
      const first = new Int32Array(next()).map(next);
      yield [first, isStep ? new Int32Array(next()).map(next) : first];
    }
  }
}

interface RepeatedRun {
  readonly states: readonly Int32Array[];
  readonly found: FoundOrders;
  /** The maximum number of combinations to try. */
  readonly share: number;
  readonly isSeparate: boolean;
}

/**
 * Enumerates combinations of orders by backtracking. It holds one choice for each value that the
 * property lists in an evaluation.
 */
class Choices {
  readonly #variesEntries: boolean;
  readonly #made: { index: number; readonly count: number; readonly isOfEntries: boolean }[] = [];
  #position = 0;

  constructor(variesEntries: boolean) {
    this.#variesEntries = variesEntries;
  }

  /** The number of combinations of orders for the values that the last evaluation has listed. */
  get count(): number {
    return this.#made.reduce((product, { count }) => product * count, 1);
  }

  /** Whether the last evaluation used another order for a Set or a Map. */
  get movesEntries(): boolean {
    return this.#made.some(({ index, isOfEntries }) => isOfEntries && index > 0);
  }

  /** The order for the next value that the property lists. */
  among(value: object, found: FoundOrders): readonly number[] | undefined {
    const isOfEntries = hasEntries(value);
    const orders = isOfEntries && !this.#variesEntries ? [] : found.ordersOf(shownNumber(value));
    if (orders.length < 2) return undefined;
    const choice = (this.#made[this.#position++] ??= {
      index: 0,
      count: orders.length,
      isOfEntries,
    });
    return orders[choice.index];
  }

  /** Prepares the next combination. Returns whether there is one. */
  advance(): boolean {
    const made = this.#made;
    this.#position = 0;
    made.length = made.findLastIndex(({ index, count }) => index + 1 < count) + 1;
    if (made.length > 0) made.at(-1)!.index += 1;
    return made.length > 0;
  }
}

function hasEntries(value: object): value is Set<unknown> | Map<unknown, unknown> {
  return value instanceof Set || value instanceof Map;
}
