/**
 * A message, an observation or a durable context, identified both by its data and by its exact
 * representation ("form").
 */
export interface Form {
  /**
   * Identifies the value's data. Values with the same key are equal, but a chart may still
   * distinguish them, for example by the order of keys.
   */
  readonly key: string;
  /** Identifies everything that a chart can observe of the value, including the order of keys. */
  readonly form: string;
}

/** How many steps must be compared to justify merging, and how many have been. */
export interface Comparison {
  /** The number of comparisons that were made. */
  readonly made: number;
  /** The number of comparisons that would cover all merged states. */
  readonly needed: number;
}

/**
 * Decides which states and messages count as one.
 *
 * A search merges those with equal data. Otherwise, a record that collects four votes would count
 * as 24 records, one for each order of arrival. `MergedForms` checks afterwards that no chart
 * distinguishes them. If one does, the search is repeated, and the states of its role and the
 * messages to it are merged no longer.
 */
export class Merging {
  /** Whether all representations of merged states are compared, however many there are. */
  readonly comparesAll: boolean;
  readonly #apart: Set<string> | undefined;

  private constructor(apart: Set<string> | undefined, comparesAll: boolean) {
    this.#apart = apart;
    this.comparesAll = comparesAll;
  }

  /** Merges nothing. Use it for code that follows a single path. */
  static readonly none = new Merging(undefined, false);

  /** Merges states and messages that have equal data. */
  static ofData(comparesAll = false): Merging {
    return new Merging(new Set(), comparesAll);
  }

  /**
   * The names of the roles and monitors whose states aren't merged, because some code distinguishes
   * equal ones.
   */
  get apart(): readonly string[] {
    return [...(this.#apart ?? [])];
  }

  /** Whether equal states of this role or monitor count as one, and equal messages to it. */
  merges(owner: string): boolean {
    return this.#apart?.has(owner) === false;
  }

  /** Stops merging the states of a role or a monitor. */
  separate(owner: string): void {
    this.#apart?.add(owner);
  }
}

/**
 * The representations ("forms") in which a search has found the messages to a role or a monitor, or
 * its durable contexts. Forms of one value have equal data, but may differ in the order of keys.
 * For states, see `ChartStates`.
 */
export class Forms<Value extends Form> {
  readonly owner: string;
  readonly #merging: Merging;
  readonly #isMerged: boolean;
  /**
   * The number of each value, keyed by each of its `form` texts and, if values are merged, by its
   * `key`. No key equals a form.
   */
  readonly #numbers = new Map<string, number>();
  readonly #values: Value[][] = [];
  /** Caches the last lookup, because a step looks up its result several times. */
  #last: string | undefined;
  #lastNumber = 0;
  /** Whether each value was found in only one representation, so that nothing was merged. */
  areSingle = true;

  constructor(owner: string, merging: Merging) {
    this.owner = owner;
    this.#merging = merging;
    this.#isMerged = merging.merges(owner);
  }

  /** Registers a value, and returns the text that identifies it in this search. */
  meet(value: Value): string {
    this.numberOf(value);
    return this.#isMerged ? value.key : value.form;
  }

  /**
   * Registers a value, and returns its number, counted from 0. Merged values have the same number.
   */
  numberOf(value: Value): number {
    if (value.form !== this.#last) {
      this.#lastNumber = this.#numbers.get(value.form) ?? this.#add(value);
      this.#last = value.form;
    }
    return this.#lastNumber;
  }

  #add(value: Value): number {
    let number = this.#isMerged ? this.#numbers.get(value.key) : undefined;
    if (number === undefined) {
      number = this.#values.push([value]) - 1;
      if (this.#isMerged) this.#numbers.set(value.key, number);
    } else {
      this.#values[number]!.push(value);
      this.areSingle = false;
    }
    this.#numbers.set(value.form, number);
    return number;
  }

  /**
   * Registers a value, and returns the text that would identify it if the search started again.
   * That differs from the result of {@link meet} once the role's or monitor's values are no longer
   * merged.
   */
  textNow(value: Value): string {
    this.meet(value);
    return this.#merging.merges(this.owner) ? value.key : value.form;
  }

  /** For each value, the representations in which it was found. */
  get all(): Iterable<readonly Value[]> {
    return this.#values;
  }

  /**
   * All representations that are merged with a value, including its own. The list grows when more
   * are found.
   */
  like(value: Value): readonly Value[] {
    const text = this.#isMerged ? value.key : value.form;
    const number = value.form === this.#last ? this.#lastNumber : this.#numbers.get(text);
    return number === undefined ? [value] : this.#values[number]!;
  }
}

/**
 * A step that the search has computed once, although its state or its event has several merged
 * representations. It must have the same result for all of them.
 */
export interface Trial {
  /** The numbers of representations of the state and of the event. Both can grow. */
  readonly stateCount: () => number;
  readonly eventCount: () => number;
  /** The number of steps that one comparison computes. Default: 1. */
  readonly stepCount?: number;
  /** For each representation of the state, how many representations of the event were compared. */
  readonly counts: number[];
  /**
   * Computes the step for the representations of the state and of the event at these indices, and
   * returns its result as text.
   */
  readonly take: (state: number, event: number) => string;
}
