import { contextAt } from '../audit/found-values.ts';
import { hasActors } from '../engine/statechart/chart.ts';
import type { StateSlots } from '../engine/system/state-slots.ts';
import { latestTimeIn } from '../protocol/clock-time.ts';
import { hasClocks } from '../protocol/model.ts';
import { isCollection, isPlain, membersOf } from '../protocol/plain-data.ts';

/** A part of a state that could grow, such as `request of form` or `messages to api`. */
export interface SizedPart {
  readonly what: string;
  readonly size: number;
}

/** Whether a part is the number of messages in flight to a role. */
export function isMessageCount(what: string): boolean {
  return what.startsWith('messages to ');
}

/** In a model with clocks, a number from here on is a time, in seconds or milliseconds. */
const timeMin = 1e9;
/** With more items, a value has an infinite size. A list that doubles would fill the memory before it has risen often. */
const itemsMax = 50_000;

/**
 * Measures the parts of states. The size of a value is the sum of its numbers, of the lengths of its texts, and of its items.
 * So a part with ever new values gets ever larger. Times don't count, because they age or end at a horizon.
 */
export class StateSizes {
  /** The number of values that it has looked at. */
  visited = 0;
  readonly #stateSlots: StateSlots;
  readonly #hasClocks: boolean;
  /** By slot and value, by process and local state, and by message. */
  readonly #ofSlots: (readonly SizedPart[])[][] = [];
  readonly #ofLocals: (readonly SizedPart[])[][] = [];
  readonly #ofMessages: SizedPart[] = [];

  constructor(stateSlots: StateSlots) {
    this.#stateSlots = stateSlots;
    this.#hasClocks = hasClocks(stateSlots.model);
  }

  /** The parts of a state. A part of a role is there once for each process. */
  partsOf(slots: Int32Array): readonly SizedPart[] {
    const parts: SizedPart[] = [];
    for (let slot = 0; slot < slots.length; slot += 1) {
      const value = slots[slot]!;
      parts.push(...((this.#ofSlots[slot] ??= [])[value] ??= this.#measure(slot, value)));
    }
    return parts;
  }

  /** The largest size of a part in a state. */
  sizeIn(slots: Int32Array, what: string): number {
    return this.partsOf(slots).reduce(
      (most, part) => (part.what === what ? Math.max(most, part.size) : most),
      0,
    );
  }

  /** The name of the value inside a part of a context that makes up most of it: `rows.doc.version of db`. */
  innerName(slots: Int32Array, what: string): string {
    const size = this.sizeIn(slots, what);
    // Messages usually carry a copy.
    const source = this.partsOf(slots).find(
      (part) =>
        !part.what.includes(' messages') && !isMessageCount(part.what) && part.size > size / 4,
    );
    if (source !== undefined && what.endsWith(' messages'))
      return this.innerName(slots, source.what);
    const slot = slots.findIndex((value, at) =>
      this.#ofSlots[at]![value]!.some((part) => part.what === what && part.size === size),
    );
    const owner = this.#ownerOf(slot);
    if (owner === undefined || !what.endsWith(` of ${owner}`)) return what;
    let path = what.slice(0, -` of ${owner}`.length);
    let value = contextAt(this.#stateSlots, slot, slots[slot]!)[path];
    while (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      const inner = Object.entries(value).find(([, part]) => this.#sizeOf(part) > 0.4 * size);
      if (inner === undefined) break;
      [path, value] = [`${path}.${inner[0]}`, inner[1] as unknown];
    }
    return `${path} of ${owner}`;
  }

  #ownerOf(slot: number): string | undefined {
    const { model } = this.#stateSlots;
    return (
      model.processes[slot]?.role ?? model.monitors[slot - this.#stateSlots.monitorSlot(0)]?.id
    );
  }

  #measure(slot: number, value: number): readonly SizedPart[] {
    const stateSlots = this.#stateSlots;
    const isProcess = slot < stateSlots.processes.length;
    const local = isProcess ? stateSlots.pair(slot, value).local : value;
    const data = ((this.#ofLocals[slot] ??= [])[local] ??= this.#dataAt(slot, value, local));
    const items = stateSlots.itemsAt(slot, value);
    if (items.length === 0) return data;
    const { messageTable, model } = stateSlots;
    const messages = items.map((item) => messageTable.messageOf(item));
    const largest = messages
      .map((number) => (this.#ofMessages[number] ??= this.#contentOf(number)))
      .reduce((one, other) => (other.size > one.size ? other : one));
    const { role } = model.processes[messageTable.message(messages[0]!).to]!;
    return [...data, largest, { what: `messages to ${role}`, size: items.length }];
  }

  #contentOf(message: number): SizedPart {
    const { event } = this.#stateSlots.messageTable.message(message);
    return { what: `the content of ${event.type} messages`, size: this.#sizeOf(event) };
  }

  #dataAt(slot: number, value: number, local: number): readonly SizedPart[] {
    const owner = this.#ownerOf(slot);
    if (owner === undefined) return [];
    const fields = Object.entries(contextAt(this.#stateSlots, slot, value));
    const process = this.#stateSlots.processes[slot];
    if (process !== undefined) {
      const { timers, actors } = process.local(local).state;
      fields.push(['the list of timers', timers.map(({ event }) => ({ ...event, type: '' }))]);
      if (hasActors(process.declaration.chart))
        fields.push(['the data in the actors', actors?.actors.slice(1).map(({ data }) => data)]);
    }
    return fields.map(([key, data]) => {
      const before = this.visited;
      const size = this.#sizeOf(data);
      return {
        what: `${key} of ${owner}`,
        size: this.visited - before > itemsMax ? Infinity : size,
      };
    });
  }

  #sizeOf(value: unknown): number {
    this.visited += 1;
    if (typeof value === 'number' || typeof value === 'bigint') {
      const size = Math.abs(Number(value));
      // The largest numbers stand for "no limit", and would hide the others in a sum.
      const isSkipped = this.#hasClocks ? size >= timeMin : size === Number.MAX_SAFE_INTEGER;
      return size < Number.MAX_VALUE && !isSkipped ? size : 0;
    }
    if (typeof value === 'string') {
      if (this.#hasClocks && latestTimeIn(value) !== undefined) return 0;
      this.visited += value.length >> 4;
      return value.length + this.#sumOf(value.match(/\d{1,13}/g)?.map(Number) ?? []);
    }
    if (typeof value !== 'object' || value === null) return 0;
    if (!isPlain(value) && !isCollection(value)) return 0;
    const members = membersOf(value);
    return members.length + this.#sumOf(members);
  }

  #sumOf(values: readonly unknown[]): number {
    return values.reduce((sum: number, value) => sum + this.#sizeOf(value), 0);
  }
}
