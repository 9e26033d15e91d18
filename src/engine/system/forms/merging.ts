/** A message, an observation or a durable context, identified in two ways. */
export interface Form {
  /** The value as data. Values with the same key are equal, but a chart may still distinguish them. */
  readonly key: string;
  /** Everything a chart can observe of the value. Nothing distinguishes two values of the same form. */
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
 * A search merges those with equal data. Otherwise, a record that collects four votes would count as 24 records, one for
 * each order of arrival. `MergedForms` checks afterwards that no chart distinguishes them. If one does, the search is
 * repeated, and the states of its role and the messages to it are merged no longer.
 */
export class Merging {
  /** Whether all merged forms are compared, however many there are. */
  readonly comparesAll: boolean;
  readonly #apart: Set<string> | undefined;

  private constructor(apart: Set<string> | undefined, comparesAll: boolean) {
    this.#apart = apart;
    this.comparesAll = comparesAll;
  }

  /** Merges nothing, as is right for code that follows a single path. */
  static readonly none = new Merging(undefined, false);

  /** Merges equal data. */
  static ofData(comparesAll = false): Merging {
    return new Merging(new Set(), comparesAll);
  }

  /** The roles and monitors that distinguish forms, by name. */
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

/** The forms in which a search has found the messages to a role or a monitor, or its durable contexts. For states, see `ChartStates`. */
export class Forms<Value extends Form> {
  readonly owner: string;
  readonly #merging: Merging;
  readonly #isMerged: boolean;
  /** The number of each value, by each of its forms and by the text that identifies it. Keys differ from forms. */
  readonly #numbers = new Map<string, number>();
  readonly #values: Value[][] = [];
  /** A step asks for the number of its result several times. */
  #last: string | undefined;
  #lastNumber = 0;
  /** Whether all data was found in a single form, so that nothing was merged. */
  areSingle = true;

  constructor(owner: string, merging: Merging) {
    this.owner = owner;
    this.#merging = merging;
    this.#isMerged = merging.merges(owner);
  }

  /** The text that identifies a value in this search. Registers its form. */
  meet(value: Value): string {
    this.numberOf(value);
    return this.#isMerged ? value.key : value.form;
  }

  /** The number of a value, counted from 0. Merged values have the same number. Registers its form. */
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

  /** The text that would identify a value in a new search. Registers its form. */
  textNow(value: Value): string {
    this.meet(value);
    return this.#merging.merges(this.owner) ? value.key : value.form;
  }

  /** The forms of each value. */
  get all(): Iterable<readonly Value[]> {
    return this.#values;
  }

  /** All forms merged with a value, including its own. The list grows when more are found. */
  like(value: Value): readonly Value[] {
    const text = this.#isMerged ? value.key : value.form;
    const number = value.form === this.#last ? this.#lastNumber : this.#numbers.get(text);
    return number === undefined ? [value] : this.#values[number]!;
  }
}

/** A step that the search has taken once for several merged forms of a state, of an event, or of both. */
export interface Trial {
  /** The number of forms of each. They can grow. */
  readonly stateCount: () => number;
  readonly eventCount: () => number;
  /** The number of steps that it takes from each form. Default: 1. */
  readonly stepCount?: number;
  /** For each form of the state, the number of forms of the event that were compared. */
  readonly counts: number[];
  /** Takes the step from one form with another, and gives its result as text. */
  readonly take: (state: number, event: number) => string;
}
