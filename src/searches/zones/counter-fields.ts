/**
 * Decides which numbers in a model's data zones treat as counters, with a variable for each, and which stay ordinary
 * numbers. It also notices lists that keep growing.
 */
import { getOrMake } from '../../base/maps.ts';
import { startTime } from '../../protocol/clock-time.ts';
import { Unsupported, type ZoneVariable } from './cases.ts';
import { timeMin, type Term } from './terms.ts';
import { listBudgets } from '../../protocol/budgets.ts';
import type { Model } from '../../protocol/model.ts';

/** A place in the data of a role or a message, such as `api.resourceVersion`. All items of a list share one. */
interface Field {
  /**
   * The highest and the lowest ordinary number that the field has held, and how often each of them has been exceeded.
   */
  readonly records: { high: number; low: number; rises: number; falls: number };
  /** The field becomes a counter after its highest value has risen this often. */
  risesMax: number;
  isCounter: boolean;
  /** Whether the field counts up or down: it is assigned a counter plus a constant, and not only copies of counters. */
  counts: boolean;
  /** The fields that are copied into this field, each with the lowest constant that is added. */
  readonly sources: Map<string, number>;
  /** This field, and all that are linked to it by copies and comparisons. */
  family: Set<Field>;
}

/**
 * A number becomes a counter after its maximum has risen `few` times. If its code can't run on symbols, it may rise
 * `many` times first, because it may turn out to be bounded.
 */
const rises = { few: 3, many: 40 };
/**
 * A number that is compared with a constant of at most this size, such as a limit on retries, probably stops there. It
 * then stays an ordinary number for longer.
 */
const smallLimitMax = 16;
/** A list that has grown this often probably grows forever. */
const growthsMax = 12;
/**
 * Each step that a budget for work allows may add this many items to a list, such as a request, its retry and its
 * result.
 */
const growthsPerWork = 3;

/**
 * Chooses which numbers become counters, with a variable in the zones. Every choice is sound, and only affects the cost
 * and the precision: an ordinary number makes one discrete state for each of its values, and a counter loses its
 * relation to time.
 */
export class Fields {
  /** Rises whenever the search has to start again, for example because another field has become a counter. */
  version = 0;
  /**
   * Whether {@link demote} has asked to turn counters back into ordinary numbers, and {@link reset} has yet to do it.
   */
  isResetDue = false;
  /** Whether the order of stored times matters to `areRelated`. Liveness needs this if a time serves as a token. */
  ordersTimes = false;
  /** The total number of items in all lists and records that were noted so far. */
  itemCount = 0;
  readonly #fields = new Map<string, Field>();
  readonly #growthsMax: number;

  constructor({ budgets, processes }: Model) {
    const countOf = (role: string) => processes.filter((one) => one.role === role).length;
    const work = listBudgets(budgets).reduce((sum, { role, max }) => sum + max * countOf(role), 0);
    this.#growthsMax = growthsMax + growthsPerWork * work;
  }

  #field(name: string): Field {
    return getOrMake(this.#fields, name, () => {
      const records = { high: -Infinity, low: Infinity, rises: -1, falls: -1 };
      const field: Field = {
        records,
        risesMax: rises.few,
        isCounter: false,
        counts: false,
        sources: new Map(),
        family: new Set(),
      };
      field.family.add(field);
      return field;
    });
  }

  /** Notes an ordinary number in a field, and returns whether a counter should replace it. */
  isCounter(name: string, value: number, isInContext: boolean): boolean {
    const field = this.#noted(name, value);
    // Most numbers in messages are copies, or arguments such as a lifetime, so they need more rises to become counters.
    const risesMax = isInContext ? field.risesMax : rises.many;
    if (field.records.rises >= risesMax || field.records.falls >= rises.many) this.#promote(field);
    return field.isCounter;
  }

  /**
   * Records the size of the list or the record in a field.
   *
   * @throws GrowingList if that size keeps rising.
   */
  noteSize(name: string, size: number): void {
    const { records } = this.#noted(`${name} size`, size);
    this.itemCount += size;
    if (records.rises >= this.#growthsMax && size === records.high)
      throw new GrowingList(name, size);
  }

  #noted(name: string, value: number): Field {
    const field = this.#field(name);
    const { records } = field;
    if (value > records.high) {
      records.high = value;
      records.rises += 1;
    }
    if (value < records.low) {
      records.low = value;
      records.falls += 1;
    }
    return field;
  }

  #promote(field: Field): void {
    if (!field.isCounter) this.version += 1;
    field.isCounter = true;
  }

  /**
   * Records that a field is assigned a variable plus a constant. A field of a context that gets a counter becomes one.
   */
  noteCopy(name: string, { plus, offset }: Term, isInContext: boolean): void {
    const field = this.#field(name);
    field.sources.set(plus.field, Math.min(offset, field.sources.get(plus.field) ?? Infinity));
    if (plus.kind === 'time') return;
    if (isInContext) this.#promote(field);
    // If the field is no counter itself, as in the message `{ args: [attempt + 1] }`, reports name its source.
    if (offset !== 0) (field.isCounter ? field : this.#field(plus.field)).counts = true;
    this.#join(name, plus.field);
  }

  /**
   * Records a comparison of counters. Two compared fields become related, and a field that is compared with a small
   * constant stays an ordinary number for longer.
   */
  noteTest({ plus, minus, offset }: Term): void {
    const limit = Math.abs(offset);
    if (plus.field !== '' && minus.field !== '') this.#join(plus.field, minus.field);
    else if (
      limit >= rises.few &&
      limit <= smallLimitMax &&
      this.#field(plus.field || minus.field).risesMax === rises.few
    )
      this.demote([plus, minus], limit + rises.few);
  }

  #join(one: string, other: string): void {
    const { family } = this.#field(one);
    if (family.has(this.#field(other))) return;
    for (const member of this.#field(other).family) member.family = family.add(member);
  }

  /** Whether the order of two variables may matter to the code, such as two counters that are compared or copied. */
  areRelated(one: ZoneVariable, other: ZoneVariable): boolean {
    if (one.field === '' || other.field === '' || one.kind !== other.kind) return false;
    if (one.kind === 'time') return this.ordersTimes;
    return this.#field(one.field).family === this.#field(other.field).family;
  }

  /** Lets some counters, and the fields that they are copied from, stay ordinary numbers for up to `risesMax` rises. */
  demote(variables: readonly ZoneVariable[], risesMax = rises.many): void {
    const names = new Set(
      variables.flatMap(({ kind, field }) => (kind === 'counter' && field !== '' ? field : [])),
    );
    // This loop also visits the sources that it adds to `names`.
    for (const name of names) {
      const field = this.#field(name);
      for (const source of field.sources.keys()) names.add(source);
      const { rises: count } = field.records;
      if (field.isCounter && count >= field.risesMax && count < risesMax) {
        this.isResetDue = true;
        this.version += 1;
      }
      field.risesMax = Math.max(field.risesMax, risesMax);
    }
  }

  /**
   * Carries out {@link demote}: makes all fields ordinary numbers. Those that weren't demoted soon become counters
   * again.
   */
  reset(): void {
    if (!this.isResetDue) return;
    for (const field of this.#fields.values()) {
      field.isCounter = false;
      field.counts = false;
    }
    this.isResetDue = false;
  }

  /** The short names of the fields that count up or down, for reports: `resourceVersion` for `api.resourceVersion`. */
  get counterNames(): readonly string[] {
    const counting = [...this.#fields].filter(([, { counts }]) => counts);
    return [
      ...new Set(
        counting.map(([name]) =>
          name
            .replace(/(?<=\..*)\.value$/, '')
            .split('.')
            .at(-1)!,
        ),
      ),
    ];
  }

  /**
   * Verifies that no chain of copies can move a time before `timeMin`.
   *
   * Cost: that of the Bellman-Ford algorithm on the fields.
   */
  requireRecentTimes(): void {
    const earliest = new Map([['', startTime]]);
    let hasChanged = true;
    for (let round = 0; hasChanged; round += 1) {
      hasChanged = false;
      for (const [name, { sources }] of this.#fields) {
        const time = Math.min(
          ...[...sources].map(([source, offset]) => (earliest.get(source) ?? Infinity) + offset),
        );
        if (time >= (earliest.get(name) ?? Infinity)) continue;
        if (time <= timeMin || round > this.#fields.size)
          throw new Unsupported(`${name} may move ever further into the past`);
        earliest.set(name, time);
        hasChanged = true;
      }
    }
  }
}

/** Thrown if the model seems to have infinitely many discrete states, so that the zone search wouldn't end. */
export class UnboundedGrowth extends Unsupported {}

/** Thrown if a list or a record keeps growing. */
export class GrowingList extends UnboundedGrowth {
  readonly list: string;
  readonly size: number;

  constructor(list: string, size: number) {
    super(`${list} keeps growing`);
    this.list = list;
    this.size = size;
  }
}
