import { FaultlineError } from '../base/errors.ts';
import type { LoggedEvent } from '../traces/logs/logged-event.ts';
import type { ReliableDelivery } from './reliable-delivery.ts';
import { requireStorable } from './storable.ts';
import type { Storage } from './storage.ts';
import {
  changesIn,
  splitRecord,
  Recovery,
  type Deadlines,
  type Owner,
  type StoredStep,
} from './stored-step.ts';

type Context = Readonly<Record<string, unknown>>;

/** The results of a batch of steps, as they are to be stored. */
export interface StepResult {
  /** The events to report at the next start, if a crash keeps them out of the run's log. */
  readonly events: readonly LoggedEvent[];
  readonly durable: Context;
  /** The state of reliable delivery. Undefined if the protocol's network may lose messages. */
  readonly delivery: ReliableDelivery | undefined;
  /** When each long timer is over. Undefined if that hasn't changed. */
  readonly deadlines: Deadlines | undefined;
}

/** The maximum number of records before a storage without `large` is compacted into one record. */
const recordsMax = 10_000;
/** A log is compacted when its size exceeds twice its data by this many bytes. */
const historyBytesMax = 16 * 1024 * 1024;

/**
 * Writes the changes of a process's steps to its storage, and compacts the storage before it grows
 * large.
 */
export class StepLog {
  readonly #owner: Owner;
  readonly #storage: Storage;
  /** The durable data in the storage. */
  #stored: Context | undefined;
  /** Whether the process has written a record since it last started. */
  #hasBegun = false;
  #deadlines: Deadlines = {};
  /** The number of records in the storage. */
  #count = 0;
  /** The number of the last record, counted from the first start of the process. */
  #record = 0;
  /** The number of bytes that this process has written, if the storage has no `large` methods. */
  #writtenBytes = 0;
  #bytesMax = historyBytesMax;

  constructor(owner: Owner, storage: Storage) {
    this.#owner = owner;
    this.#storage = storage;
  }

  /**
   * Reads all stored records, and restores the unacknowledged messages into `delivery`.
   *
   * @throws FaultlineError `FL702` if the log is that of another process or protocol.
   */
  async open(delivery: ReliableDelivery): Promise<Recovery> {
    const recovery = new Recovery();
    const take = (record: unknown) => {
      const step = record as StoredStep;
      this.#requireOwn(step);
      recovery.take(step);
      if (step.delivery) delivery.restore(step.delivery);
    };
    if (this.#storage.large === undefined) {
      for (const record of await this.#storage.read()) take(record);
    } else await this.#storage.large.each(take);
    this.#stored = recovery.finish().durable;
    this.#deadlines = recovery.deadlines;
    this.#count = recovery.count;
    this.#record = recovery.record;
    return recovery;
  }

  /**
   * Stores what has changed. Returns the number of the record, if there is one.
   *
   * @throws FaultlineError `FL202` if a disk wouldn't return the durable data; `FL604` if it can't
   *   be written.
   */
  async store(result: StepResult): Promise<number | undefined> {
    const { durable, delivery, deadlines } = result;
    const before = this.#stored ?? {};
    const changed = changesIn(before, durable, (field, value) => {
      if (value !== undefined) this.#requireStorable(field, value, durable);
    });
    const sent = delivery?.change;
    // Always write a first record, so that the next start knows that it is a restart.
    const isFirst = !this.#hasBegun;
    if (!isFirst && changed === undefined && !sent && !deadlines) return undefined;
    this.#hasBegun = true;
    this.#record += 1;
    const record = this.#record;
    const events = result.events.map((event): LoggedEvent =>
      event.kind === 'started'
        ? { kind: 'started', process: this.#owner.process, record }
        : { ...event, record },
    );
    this.#deadlines = deadlines ?? this.#deadlines;
    if (this.#isLong) {
      const whole = delivery && { delivery: delivery.whole };
      await this.#replace({
        record,
        owner: this.#owner,
        events,
        durable,
        ...whole,
        deadlines: this.#deadlines,
      });
    } else {
      this.#count += 1;
      const data = this.#stored === undefined ? { durable } : changed && { changed };
      await this.#append({
        record,
        ...(isFirst && { owner: this.#owner }),
        events,
        ...data,
        ...(sent && { delivery: sent }),
        ...(deadlines && { deadlines }),
      });
    }
    this.#stored = durable;
    delivery?.markStored();
    return record;
  }

  close(): Promise<void> {
    return this.#storage.close();
  }

  /**
   * Rejects a log that belongs to another process or protocol. If the record has no `owner`, only
   * the process in its events is compared.
   */
  #requireOwn({ owner, events: [event] }: StoredStep): void {
    const own = this.#owner;
    const { protocol = own.protocol, process = event?.process ?? own.process } = { ...owner };
    if (protocol === own.protocol && process === own.process) return;
    throw new FaultlineError(
      'FL702',
      `The process "${own.process}" of "${own.protocol}" was given the log of "${process}"${owner === undefined ? '' : ` of "${protocol}"`}.`,
      `give each process a storage of its own, such as fileStorage('${own.protocol}-${own.process}.log').`,
    );
  }

  get #isLong(): boolean {
    const { large } = this.#storage;
    if (large !== undefined) return large.bytes() > this.#bytesMax;
    return this.#count >= recordsMax || this.#writtenBytes > this.#bytesMax;
  }

  async #append(step: StoredStep): Promise<void> {
    if (this.#storage.large === undefined) this.#writtenBytes += JSON.stringify(step).length;
    await this.#storage.append(step);
  }

  async #replace(whole: StoredStep): Promise<void> {
    const { large } = this.#storage;
    this.#count = 1;
    if (large === undefined) {
      this.#writtenBytes = JSON.stringify(whole).length;
      await this.#storage.replace(whole);
    } else await large.replace(splitRecord(whole));
    this.#bytesMax = 2 * (large?.bytes() ?? this.#writtenBytes) + historyBytesMax;
  }

  /**
   * Throws if a changed field of the durable data can't be stored. The error comes from checking
   * all the data, so that it names the full path.
   */
  #requireStorable(field: string, value: unknown, durable: Context): void {
    const where = `the durable context of ${this.#owner.process}`;
    try {
      requireStorable({ [field]: value }, where);
    } catch (error) {
      requireStorable(durable, where);
      throw error;
    }
  }
}
