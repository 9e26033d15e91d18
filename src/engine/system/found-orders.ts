import { getOrMake } from '../../maps.ts';
import { objectsIn } from '../../protocol/plain-data.ts';
import type { Pausable } from '../explore/pausable.ts';
import { longer } from '../explore/transition-system.ts';
import type { Comparison } from './merging.ts';
import type { PropertyValues } from './property-values.ts';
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
 * One result stands for all states with equal data. That is right if the property gives the same result for every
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
  readonly #listed = new Set<object>();
  /** For each run that saw an order: the number of states, and for each its length and its slots. */
  #runs = new Int32Array(0);
  #length = 0;
  #runCount = 0;
  /** What the last comparison was based on. */
  #compared = '';

  constructor(property: OrderedProperty) {
    this.#property = property;
  }

  /** Keeps a run in which the property has listed these values. */
  add(states: readonly Int32Array[], listed: ReadonlySet<object>): void {
    for (const value of listed) {
      this.#listed.add(value);
      this.listsKeys ||= !hasEntries(value);
    }
    const end = states.reduce((sum, { length }) => sum + 1 + length, this.#length + 1);
    if (end > this.#runs.length) this.#runs = longer(this.#runs, end);
    this.#runs[this.#length++] = states.length;
    for (const slots of states) {
      this.#runs[this.#length++] = slots.length;
      this.#runs.set(slots, this.#length);
      this.#length += slots.length;
    }
    this.#runCount += 1;
  }

  /** Tries the combinations, with pauses. Returns whether the order of keys in a record changes a result. */
  *compare(found: FoundOrders, comparesAll: boolean): Pausable<boolean> {
    if (this.#runCount === 0) return false;
    const basis = `${this.#runCount} ${found.formCount}`;
    const isWhole = this.comparison.made >= this.comparison.needed;
    if (basis === this.#compared && (isWhole || !comparesAll)) return false;
    this.comparison = { made: 0, needed: 0 };
    const hasOthers = [...this.#listed].some((value) => found.ordersOf(value).length > 1);
    const limit = comparesAll ? Infinity : runsMax + this.#runCount;
    let dependsOnKeys = false;
    let count = 0;
    for (const states of hasOthers ? this.#allRuns() : []) {
      // One run with very many combinations must leave some of the limit to the others.
      const share = Math.max(1, (limit - this.comparison.made) / 2);
      dependsOnKeys = yield* this.#compareRun({ states, found, share, isSeparate: false });
      if (dependsOnKeys) break;
      if ((count += 1) % runsPerSlice === 0) yield;
    }
    this.#compared = basis;
    return dependsOnKeys;
  }

  *#allRuns(): Generator<readonly Int32Array[]> {
    for (let at = 0; at < this.#length;) {
      const states: Int32Array[] = [];
      for (let left = this.#runs[at++]!; left > 0; left -= 1) {
        const length = this.#runs[at++]!;
        states.push(this.#runs.slice(at, (at += length)));
      }
      yield states;
    }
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
    const orders = isOfEntries && !this.#variesEntries ? [] : found.ordersOf(value);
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

/** The orders in which charts have written each record, Set and Map. Nothing is indexed until it is asked for. */
export class FoundOrders {
  readonly #values: PropertyValues;
  readonly #findData: () => readonly unknown[];
  #data: readonly unknown[] | undefined;
  /** The values with the same keys, by the order of these keys. */
  #byKeys: Map<string, Map<string, object[]>> | undefined;
  /** For each set of keys that occurs in several orders, one value for each data and order. */
  readonly #byData = new Map<string, Map<string, object[]>>();
  readonly #orders = new Map<object, readonly (readonly number[])[]>();

  /** @param findData - The contexts and messages in each form in which they were found. */
  constructor(values: PropertyValues, findData: () => readonly unknown[]) {
    this.#values = values;
    this.#findData = findData;
  }

  /** The number of forms that were found. */
  get formCount(): number {
    return (this.#data ??= this.#findData()).length;
  }

  /** The orders of the values that are equal to this one, as indices into its own keys or entries. Its own comes first. */
  ordersOf(value: object): readonly (readonly number[])[] {
    return getOrMake(this.#orders, value, () => {
      const own = this.#keysOf(value);
      const orders = [value, ...this.#equalTo(value, own)].map((other) => {
        const left: (string | undefined)[] = [...own];
        // A Set can have equal members.
        return this.#keysOf(other).map((key) => {
          const index = left.indexOf(key);
          left[index] = undefined;
          return index;
        });
      });
      return [...new Map(orders.map((order) => [order.join(), order])).values()];
    });
  }

  #equalTo(value: object, keys: readonly string[]): readonly object[] {
    const signature = JSON.stringify(keys.toSorted());
    const groups = [...((this.#byKeys ??= this.#indexByKeys()).get(signature)?.values() ?? [])];
    if (groups.length < 2) return [];
    const byData = getOrMake(this.#byData, signature, () => {
      const found = new Map<string, object[]>();
      for (const group of groups) {
        const different = new Map(group.map((other) => [this.#values.dataOf(other), other]));
        for (const [data, other] of different) getOrMake(found, data, () => []).push(other);
      }
      return found;
    });
    return byData.get(this.#values.dataOf(value)) ?? [];
  }

  #indexByKeys(): Map<string, Map<string, object[]>> {
    const byOrder = new Map<string, object[]>();
    for (const value of objectsIn((this.#data ??= this.#findData()))) {
      const keys = Array.isArray(value) ? [] : this.#keysOf(value);
      if (keys.length > 1) getOrMake(byOrder, JSON.stringify(keys), () => []).push(value);
    }
    const index = new Map<string, Map<string, object[]>>();
    for (const [order, values] of byOrder) {
      const signature = JSON.stringify(this.#keysOf(values[0]!).toSorted());
      getOrMake(index, signature, () => new Map<string, object[]>()).set(order, values);
    }
    return index;
  }

  /** The keys of a record, or the entries of a Set or a Map as texts. */
  #keysOf(value: object): readonly string[] {
    return hasEntries(value)
      ? [...value].map((entry) => this.#values.dataOf(entry))
      : Object.keys(value);
  }
}

function hasEntries(value: object): value is Set<unknown> | Map<unknown, unknown> {
  return value instanceof Set || value instanceof Map;
}
