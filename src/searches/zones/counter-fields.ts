/**
 * Decides which numbers in a model's data zones treat as counters, with a variable for each, and
 * which stay ordinary numbers. It also notices lists that keep growing.
 */
import { startTime } from '../../protocol/clock-time.ts';
import { Unsupported, type ZoneVariable } from './cases.ts';
import { timeMin, type Term } from './terms.ts';
import { listBudgets } from '../../protocol/budgets.ts';
import type { Model } from '../../protocol/model.ts';

/**
 * A place in the data of a role or a message, such as `api.resourceVersion`. All items of a list
 * share one.
 */
interface Field {
  /**
   * The highest and the lowest concrete number that the field has held, and how often it has
   * reached a new high (`rises`) or a new low (`falls`).
   */
  readonly records: { high: number; low: number; rises: number; falls: number };
  /** The field becomes a counter after its highest value has risen this often. */
  risesMax: number;
  isCounter: boolean;
  /**
   * Whether the field counts up or down, as in `version + 1`. False if it only gets unchanged
   * copies of counters.
   */
  counts: boolean;
  /**
   * The names of the fields whose values are assigned to this field, each with the lowest constant
   * that is added on the way. For `next = version + 1`, the field `next` has the source `version`
   * with the constant 1.
   */
  readonly sources: Map<string, number>;
  /**
   * The fields whose values are related to this field's: itself, and all that it is copied from,
   * copied to or compared with, directly or through other fields.
   */
  family: Set<Field>;
}

/**
 * A field is treated as a counter after its maximum has risen `few` times. If the code does
 * something with the field that zones can't represent, such as `%`, the maximum may rise `many`
 * times first, because the field may turn out to be bounded.
 */
const rises = { few: 3, many: 40 };
/**
 * A field that is compared with a constant of at most this size, such as a limit on retries,
 * probably stops at that constant. So the search waits longer before it treats the field as an
 * unbounded counter.
 */
const smallLimitMax = 16;
/** A list that has grown this often probably grows forever. */
const growthsMax = 12;
/**
 * A list counts as growing forever once it has grown too often. That limit rises by this much for
 * each stimulus or timeout that the budgets allow, because one stimulus may add a request, its
 * retry and its result, for example.
 */
const growthsPerWork = 3;

/**
 * Chooses which numeric fields are treated as counters, with a variable in the zones. Every choice
 * is sound, and only affects the cost and the precision: an ordinary number makes one discrete
 * state for each of its values, whereas for a counter, zones forget how its value relates to the
 * time.
 */
export class Fields {
  /**
   * Rises whenever the search has to start again, for example because another field has become a
   * counter.
   */
  version = 0;
  /**
   * Whether {@link demote} has asked to turn counters back into ordinary numbers, and {@link reset}
   * has yet to do it.
   */
  isResetDue = false;
  /**
   * Whether {@link areRelated} is true for any two stored times, so that zones keep track of their
   * order. Liveness needs this if a timestamp serves as a token.
   */
  ordersTimes = false;
  /** The total number of items in all lists and objects that were passed to {@link noteSize}. */
  itemCount = 0;
  readonly #fields = new Map<string, Field>();
  readonly #growthsMax: number;

  constructor({ budgets, processes }: Model) {
    const countOf = (role: string) => processes.filter((one) => one.role === role).length;
    const work = listBudgets(budgets).reduce((sum, { role, max }) => sum + max * countOf(role), 0);
    this.#growthsMax = growthsMax + growthsPerWork * work;
  }

  #field(name: string): Field {
    return this.#fields.getOrInsertComputed(name, () => {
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

  /**
   * Notes a concrete number that a field holds, and returns whether the field is treated as a
   * counter, so that a variable should replace the number.
   */
  isCounter(name: string, value: number, isInContext: boolean): boolean {
    const field = this.#noted(name, value);
    // Most numbers in messages are copied from a context, or are arguments such as the lifetime of
    // a lease. So a field of a message must reach a new maximum more often than a field of a
    // context before it is treated as a counter.
    const risesMax = isInContext ? field.risesMax : rises.many;
    if (field.records.rises >= risesMax || field.records.falls >= rises.many) this.#promote(field);
    return field.isCounter;
  }

  /**
   * Notes the number of items in the list or the object in a field.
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
   * Notes that a field is assigned an unknown time or counter plus a constant. A field of a context
   * that is assigned a counter becomes a counter itself.
   */
  noteCopy(name: string, { plus, offset }: Term, isInContext: boolean): void {
    const field = this.#field(name);
    field.sources.set(plus.field, Math.min(offset, field.sources.get(plus.field) ?? Infinity));
    if (plus.kind === 'time') return;
    if (isInContext) this.#promote(field);
    // Mark the field as counting up or down, so that reports name it. If the field is no counter
    // itself, as in the message `{ args: [attempt + 1] }`, mark the field that the value comes from
    // (`attempt`) instead.
    if (offset !== 0) (field.isCounter ? field : this.#field(plus.field)).counts = true;
    this.#join(name, plus.field);
  }

  /**
   * Notes a comparison of counters. If two fields are compared, their order matters from now on:
   * see {@link areRelated}. If a field is compared with a small constant, as in `retries < 5`, it
   * stays an ordinary number for longer.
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

  /**
   * Whether the order of two variables may matter to the code, such as two counters that are
   * compared or copied.
   */
  areRelated(one: ZoneVariable, other: ZoneVariable): boolean {
    if (one.field === '' || other.field === '' || one.kind !== other.kind) return false;
    if (one.kind === 'time') return this.ordersTimes;
    return this.#field(one.field).family === this.#field(other.field).family;
  }

  /**
   * Makes the search treat some counters, and the fields that they are copied from, as ordinary
   * numbers until their maximum has risen `risesMax` times.
   */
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
   * If {@link demote} has asked for it, turns all counters back into ordinary numbers. The fields
   * that `demote` didn't name soon become counters again.
   */
  reset(): void {
    if (!this.isResetDue) return;
    for (const field of this.#fields.values()) {
      field.isCounter = false;
      field.counts = false;
    }
    this.isResetDue = false;
  }

  /**
   * The short names of the fields that count up or down, for reports: `resourceVersion` for
   * `api.resourceVersion`.
   */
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
   * Verifies that no chain of assignments, such as a repeated `at = at - 1000`, can move a stored
   * time before `timeMin`.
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

/**
 * Thrown if the model seems to have infinitely many discrete states, so that the zone search
 * wouldn't end.
 */
export class UnboundedGrowth extends Unsupported {}

/** Thrown if a list keeps growing, or an object keeps gaining keys. */
export class GrowingList extends UnboundedGrowth {
  readonly list: string;
  readonly size: number;

  constructor(list: string, size: number) {
    super(`${list} keeps growing`);
    this.list = list;
    this.size = size;
  }
}
