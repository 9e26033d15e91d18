import { deepFreeze } from '../protocol/values/freezing.ts';
import type { LoggedEvent } from '../traces/logs/logged-event.ts';
import type { DeliveryChange } from './reliable-delivery.ts';

type Context = Readonly<Record<string, unknown>>;

/** One record in the storage of a process: what its last steps have changed. */
export interface StoredStep {
  /** Counts the records of this process from 1. */
  readonly record: number;
  /**
   * The process and protocol that the log belongs to. The first record of each start has it, except
   * in logs of earlier versions.
   */
  readonly owner?: Owner;
  /**
   * The events of these steps. They are stored because a crash right after the write can keep them
   * out of the run's log.
   */
  readonly events: readonly LoggedEvent[];
  /** All durable data. */
  readonly durable?: Context;
  /** The durable fields that have changed since the record before. */
  readonly changed?: Readonly<Record<string, FieldChange>>;
  readonly delivery?: DeliveryChange;
  /**
   * The deadline of each long timer, in milliseconds since 1970. Present only if such a timer has
   * started or stopped.
   */
  readonly deadlines?: Deadlines;
}

/** A process, and the id of its protocol. */
export interface Owner {
  readonly protocol: string;
  readonly process: string;
}

/** The times at which timers expire, by their name and id. */
export type Deadlines = Readonly<Record<string, number>>;

/**
 * A change to a durable field: its new `value` or, for an array, the number of leading items that
 * are `kept` and the `items` that follow them.
 */
interface FieldChange {
  /** Absent if the field is gone or undefined, because JSON has no such value. */
  readonly value?: unknown;
  readonly kept?: number;
  readonly items?: readonly unknown[];
}

/**
 * The fields that differ between two contexts, so that a log with a million entries isn't stored
 * again for each new one.
 *
 * Cost: compares the items of changed arrays by identity.
 *
 * @param requireStorable - Called with each new value, and throws if a disk wouldn't return it.
 */
export function changesIn(
  before: Context,
  after: Context,
  requireStorable: (field: string, value: unknown) => void,
): Readonly<Record<string, FieldChange>> | undefined {
  const fields = new Set([...Object.keys(before), ...Object.keys(after)]);
  const changes = [...fields].flatMap((field) => {
    if (before[field] === after[field]) return [];
    const change = changeOf(before[field], after[field]);
    requireStorable(field, change.items ?? change.value);
    // The kept items are frozen already.
    Object.freeze(after[field]);
    return isChange(before[field], change) ? [[field, change] as const] : [];
  });
  return changes.length === 0 ? undefined : Object.fromEntries(changes);
}

function changeOf(before: unknown, after: unknown): FieldChange {
  if (!Array.isArray(before) || !Array.isArray(after)) return { value: after };
  const first = after.findIndex((item, index) => item !== before[index]);
  const kept = first < 0 ? after.length : first;
  return kept === 0 ? { value: after } : { kept, items: after.slice(kept) };
}

function isChange(before: unknown, { kept, items, value }: FieldChange): boolean {
  if (kept !== undefined) return items?.length !== 0 || kept !== (before as unknown[]).length;
  return JSON.stringify(before) !== JSON.stringify(value);
}

/**
 * The maximum number of array items in one record when all data is written at once, because a
 * string can't exceed 512 MB.
 */
const itemsMax = 50;

/** Splits a record that holds all durable data into several, so that each fits into a string. */
export function* splitRecord({ record, events, ...whole }: StoredStep): Generator<StoredStep> {
  const { owner, durable = {}, delivery, deadlines } = whole;
  const isLong = (value: unknown): value is readonly unknown[] =>
    Array.isArray(value) && value.length > itemsMax;
  yield {
    record,
    ...(owner && { owner }),
    events: [],
    durable: Object.fromEntries(
      Object.entries(durable).map(([field, value]) => [field, isLong(value) ? [] : value]),
    ),
    ...(delivery && { delivery: { ...delivery, sent: {} } }),
    ...(deadlines && { deadlines }),
  };
  for (const [field, value] of Object.entries(durable)) {
    if (!isLong(value)) continue;
    for (let kept = 0; kept < value.length; kept += itemsMax) {
      const items = value.slice(kept, kept + itemsMax);
      yield { record, events: [], changed: { [field]: { kept, items } } };
    }
  }
  for (const [to, { number, messages }] of Object.entries(delivery?.sent ?? {})) {
    for (let at = 0; at < messages.length; at += itemsMax) {
      const sent = { [to]: { number: number + at, messages: messages.slice(at, at + itemsMax) } };
      const outbox = delivery?.outbox ?? '';
      yield { record, events: [], delivery: { outbox, sent, first: {}, received: {} } };
    }
  }
  // The events go last, because a restart reports only those of the last record.
  yield { record, events };
}

/**
 * Rebuilds the state of a process by applying its stored records in order. It keeps only the
 * current data in memory, not the records.
 */
export class Recovery {
  /** The durable data. Undefined if there is none. */
  durable: Context | undefined;
  /** The events of the last record. */
  events: readonly LoggedEvent[] | undefined;
  deadlines: Deadlines = {};
  /** The number of the last record. */
  record = 0;
  /** The number of records read. */
  count = 0;
  /**
   * The arrays that the recovery has made itself, and so may change in place. Other arrays belong
   * to a record.
   */
  readonly #own = new WeakSet<object>();

  take({ record, events, durable, changed = {}, deadlines }: StoredStep): void {
    this.record = record;
    this.count += 1;
    this.events = events;
    if (deadlines !== undefined) this.deadlines = deadlines;
    if (durable !== undefined) this.durable = { ...durable };
    const recovered = (this.durable ?? {}) as Record<string, unknown>;
    for (const [field, { value, kept, items = [] }] of Object.entries(changed)) {
      if (kept === undefined && value === undefined) delete recovered[field];
      else if (kept === undefined) recovered[field] = value;
      else recovered[field] = this.#changed(recovered[field] as unknown[], kept, items);
    }
  }

  #changed(before: unknown[], kept: number, items: readonly unknown[]): unknown[] {
    const array = this.#own.has(before) ? before : [...before];
    this.#own.add(array);
    array.length = kept;
    for (const item of items) array.push(item);
    return array;
  }

  /** Ends the recovery: the data can't be changed in place any more. */
  finish(): this {
    deepFreeze(this.durable);
    return this;
  }
}
