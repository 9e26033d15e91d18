import type { Pausable } from '../../explore/pausable.ts';
import { IntList } from '../../explore/int-list.ts';
import { shownNumber, type FoundOrders } from './found-orders.ts';
import type { Comparison } from './merging.ts';
import { Reordering, type ReorderingOptions } from './reordering.ts';

/** The maximum number of runs with other orders, besides one for each run of the property that saw an order. */
const runsMax = 50_000;
/** The comparison pauses after this many runs. */
const runsPerSlice = 200;

/** The property whose runs {@link OrderTrials} repeats. */
export interface OrderedProperty {
  /** The result for some states, or undefined for an error. */
  readonly resultOf: (states: readonly Int32Array[], order: Reordering) => unknown;
  /** Whether the last run has read a Set or a Map from states that are merged. */
  readonly readsMergedEntries: () => boolean;
  /** Called if the order of a Set or a Map in the last run has changed the result. */
  readonly onEntryOrder: () => void;
}

/**
 * Runs a property again with the orders in which charts have written its data.
 *
 * All states with equal data share one result. That is right if the property gives the same result for every
 * combination of the orders that were found for the records, Sets and Maps that it lists. The combinations are enumerated
 * depth first, by replaying a prefix of choices, as in stateless model checking (Godefroid, "Model Checking for Programming
 * Languages using VeriSoft", 1997).
 *
 * Cost: nothing if each listed value was found in one order. Otherwise one run for each combination, up to a limit.
 */
export class OrderTrials {
  /** How many combinations there are, and how many were tried. */
  comparison: Comparison = { made: 0, needed: 0 };
  /** Whether the property has listed the keys of a record. */
  listsKeys = false;
  /** See `ReorderingOptions`. */
  isEager = false;
  readonly #property: OrderedProperty;
  /** The numbers of the values that it has listed. */
  readonly #listed = new Set<number>();
  /** The runs that saw an order. */
  readonly #runs = new Runs();
  /** What the last comparison was based on. */
  #compared = '';

  constructor(property: OrderedProperty) {
    this.#property = property;
  }

  /** Keeps a run in which the property has listed these values. */
  add(states: readonly Int32Array[], listed: ReadonlySet<object>): void {
    for (const value of listed) {
      this.#listed.add(shownNumber(value));
      this.listsKeys ||= !hasEntries(value);
    }
    this.#runs.add(states);
  }

  /** Tries the combinations, with pauses. Returns whether the order of keys in a record changes a result. */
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
      // One run with very many combinations must leave some of the limit to the others.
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
    // The search has seen each order of a Set or a Map whose states it keeps apart.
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
    // Equal values are one object for a property, but charts may have written each in another order.
    return needed > 0 && first.isAliased && (yield* this.#compareRun({ ...run, isSeparate: true }));
  }
}

/** The states or steps that a property was asked about. */
export class Runs {
  count = 0;
  /** For each run: the number of states, and for each its length and its slots. */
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

/** The orders that one run chooses, in the sequence in which the property lists values. */
class Choices {
  readonly #variesEntries: boolean;
  readonly #made: { index: number; readonly count: number; readonly isOfEntries: boolean }[] = [];
  #position = 0;

  constructor(variesEntries: boolean) {
    this.#variesEntries = variesEntries;
  }

  /** The number of combinations of the values that the last run has listed. */
  get count(): number {
    return this.#made.reduce((product, { count }) => product * count, 1);
  }

  /** Whether the last run has changed the order of a Set or a Map. */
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
