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
  /** The highest and the lowest ordinary number so far, and how often each of these records was broken. */
  readonly records: { high: number; low: number; rises: number; falls: number };
  /** The field becomes a counter after its highest value has risen this often. */
  risesMax: number;
  isCounter: boolean;
  /** Whether the field is assigned a counter plus a constant, and not only copies of counters. */
  counts: boolean;
  /** The fields that are copied into this field, each with the lowest constant that is added. */
  readonly sources: Map<string, number>;
  /** This field, and all that are linked to it by copies and comparisons. */
  family: Set<Field>;
}

/**
 * A number becomes a counter after `few` rises. If symbols don't suit its code, it gets `many`, because it may turn out
 * to be bounded.
 */
const rises = { few: 3, many: 40 };
/** A number that is compared with a constant up to this, such as a limit on retries, may stop there. */
const smallLimitMax = 16;
/** A list that has grown this often probably grows forever. */
const growthsMax = 12;
/** Each step that a budget for work allows may add this many items to a list, such as a request, its retry and its result. */
const growthsPerWork = 3;

/**
 * Chooses the numbers that become counters. Every choice is sound: an ordinary number makes one shape for each of its values,
 * and a counter loses its relation to time.
 */
export class Fields {
  /** Changes whenever the choice of counters does. A search then starts again. */
  version = 0;
  /** Whether some counters are to become ordinary numbers again. */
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
    // Most numbers in messages are copies, or arguments such as a lifetime.
    const risesMax = isInContext ? field.risesMax : rises.many;
    if (field.records.rises >= risesMax || field.records.falls >= rises.many) this.#promote(field);
    return field.isCounter;
  }

  /** @throws Unsupported if a list or a record keeps growing. */
  noteSize(name: string, size: number): void {
    const { records } = this.#noted(`${name} size`, size);
    this.itemCount += size;
    if (records.rises >= this.#growthsMax && size === records.high)
      throw new GrowingList(name, size);
  }

  #noted(name: string, value: number): Field {
    const field = this.#field(name);
    const { records } = field;
    if (value > records.high) [records.high, records.rises] = [value, records.rises + 1];
    if (value < records.low) [records.low, records.falls] = [value, records.falls + 1];
    return field;
  }

  #promote(field: Field): void {
    if (!field.isCounter) this.version += 1;
    field.isCounter = true;
  }

  /** Notes that a field gets a variable plus a constant. */
  noteCopy(name: string, { plus, offset }: Term, isInContext: boolean): void {
    const field = this.#field(name);
    field.sources.set(plus.field, Math.min(offset, field.sources.get(plus.field) ?? Infinity));
    if (plus.kind === 'time') return;
    if (isInContext) this.#promote(field);
    // A message such as `{ args: [attempt + 1] }` is named after its source.
    if (offset !== 0) (field.isCounter ? field : this.#field(plus.field)).counts = true;
    this.#join(name, plus.field);
  }

  /** Notes a comparison of counters. */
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

  /** Whether the order of two variables may matter. */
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
    // The set grows during the loop.
    for (const name of names) {
      const field = this.#field(name);
      for (const source of field.sources.keys()) names.add(source);
      const { rises: count } = field.records;
      if (field.isCounter && count >= field.risesMax && count < risesMax)
        [this.isResetDue, this.version] = [true, this.version + 1];
      field.risesMax = Math.max(field.risesMax, risesMax);
    }
  }

  /**
   * Carries out {@link demote}: makes all fields ordinary numbers. Those that weren't demoted soon become counters
   * again.
   */
  reset(): void {
    if (this.isResetDue)
      for (const field of this.#fields.values()) field.isCounter = field.counts = false;
    this.isResetDue = false;
  }

  /** The last keys of the fields that count up or down. */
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

/** Thrown if there seem to be infinitely many shapes. */
export class Endless extends Unsupported {}

/** Thrown if a list or a record keeps growing. */
export class GrowingList extends Endless {
  readonly list: string;
  readonly size: number;

  constructor(list: string, size: number) {
    super(`${list} keeps growing`);
    this.list = list;
    this.size = size;
  }
}
