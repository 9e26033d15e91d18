import { isCollection, isDate, membersOf } from '../../protocol/values/object-kinds.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { Exchanges } from './process-exchange.ts';
import { SlotLists } from './slot-lists.ts';
import { combinedHash } from '../../base/random.ts';

/**
 * When data is hashed from the viewpoint of one process, `itself` replaces that process's name, and
 * `another` replaces the name of any other interchangeable process.
 */
const itself = 1;
const another = 2;

/**
 * These numbers go into the hash of a plain object and of a Set or Map, so that the two kinds get
 * different hashes.
 */
const hashTags = { record: 3, collection: 5 };

/**
 * Computes the *color* of each interchangeable process in a state: a hash of the process's own data
 * and of all places where the state mentions the process. A color doesn't depend on the names of
 * these processes, so it can be used to sort them. Two processes with equal colors may still
 * differ.
 */
export class ProcessColors {
  readonly #stateSlots: StateSlots;
  /**
   * For the name of each interchangeable process, the index of the group of processes with which it
   * can be swapped.
   */
  readonly #groupOf: ReadonlyMap<string, number>;
  readonly #ids: ReadonlySet<unknown>;
  readonly #groups: Exchanges['groups'];
  /** The indices of all interchangeable processes. */
  readonly #indices: Int32Array;
  /**
   * The cached hashes. For each slot of a state (such as a process or a channel) and each value of
   * that slot, this holds 1 if the hashes are computed, followed by one hash for each
   * interchangeable process.
   */
  readonly known: SlotLists;
  /**
   * The cached hashes of each local state, by process and by local state. `#items` holds those of
   * messages in flight.
   */
  readonly #locals: Int32Array[][] = [];
  readonly #items: Int32Array[] = [];
  readonly #colors: Int32Array;

  constructor(stateSlots: StateSlots, groups: Exchanges['groups']) {
    const idOf = (index: number) => stateSlots.processes[index]!.declaration.id;
    this.#stateSlots = stateSlots;
    this.#ids = new Set(stateSlots.processes.map((_, index) => idOf(index)));
    this.#colors = new Int32Array(stateSlots.processes.length);
    this.#groups = groups;
    this.#indices = Int32Array.from(groups.flat());
    this.known = new SlotLists(stateSlots.tables.memory, this.#indices.length + 1);
    this.#groupOf = new Map(
      groups.flatMap((group, at) => group.map((index) => [idOf(index), at] as const)),
    );
  }

  /**
   * For each interchangeable process, a hash of how it occurs in a state. The next call reuses the
   * array.
   */
  colorsOf(slots: Int32Array): Int32Array {
    const colors = this.#colors;
    const indices = this.#indices;
    const count = indices.length;
    this.known.addSlots(slots.length);
    for (let at = 0; at < count; at += 1) colors[indices[at]!] = 0;
    for (let slot = 0; slot < slots.length; slot += 1) {
      const start = this.#startOf(slot, slots[slot]!);
      const marks = this.known.lists[slot]!;
      for (let at = 0; at < count; at += 1) colors[indices[at]!]! += marks[start + at]!;
    }
    return colors;
  }

  /**
   * Makes the hashes ("colors") of processes more distinctive: mixes into each the hashes of the
   * processes that occur in the same parts of the state, until that separates no more processes.
   * This is known as color refinement.
   */
  refined(slots: Int32Array, before: Int32Array): Int32Array {
    let colors = before;
    for (let count = 0, next = this.#countOf(colors); next > count;) {
      count = next;
      colors = this.#refinedOnce(slots, colors);
      next = this.#countOf(colors);
    }
    return colors;
  }

  #refinedOnce(slots: Int32Array, before: Int32Array): Int32Array {
    const colors = before.slice();
    const indices = this.#indices;
    for (let slot = 0; slot < slots.length; slot += 1) {
      const start = this.#startOf(slot, slots[slot]!);
      const marks = this.known.lists[slot]!;
      let related = 0;
      for (let at = 0; at < indices.length; at += 1) {
        related = (related + combinedHash(marks[start + at]!, before[indices[at]!]!)) | 0;
      }
      for (let at = 0; at < indices.length; at += 1) {
        colors[indices[at]!]! += combinedHash(marks[start + at]!, related);
      }
    }
    return colors;
  }

  /**
   * The number of different hashes in each group of interchangeable processes, added up over the
   * groups.
   */
  #countOf(colors: Int32Array): number {
    let count = 0;
    for (const group of this.#groups) {
      for (let at = 0; at < group.length; at += 1) {
        let first = 0;
        while (colors[group[first]!] !== colors[group[at]!]) first += 1;
        if (first === at) count += 1;
      }
    }
    return count;
  }

  /**
   * The position in the cache `known.lists[slot]` at which the hashes for a value begin, one for
   * each interchangeable process. They are computed if the value is new.
   */
  #startOf(slot: number, value: number): number {
    const start = value * (this.#indices.length + 1) + 1;
    const marks = this.known.lists[slot]!;
    if (start > marks.length || marks[start - 1] === 0) this.#add(slot, value, start);
    return start;
  }

  #add(slot: number, value: number, start: number): void {
    const marks = this.known.withRoom(slot, value);
    this.#compute(slot, value, (part) => {
      for (let at = 0; at < part.length; at += 1) marks[start + at]! += part[at]!;
    });
    marks[start - 1] = 1;
  }

  /**
   * Hashes the value of a slot of a state (such as a process or a channel) piece by piece, and
   * passes the hashes of each piece to `add`. A piece is a local state or a message, for example.
   * Pieces are hashed separately because many values share them.
   */
  #compute(slot: number, value: number, add: (part: Int32Array) => void): void {
    const { processes, monitors, channels, inboxes, environmentSlot } = this.#stateSlots;
    if (slot < processes.length) {
      const { local, inbox } = this.#stateSlots.pair(slot, value);
      this.#locals[slot] ??= [];
      const byLocal = this.#locals[slot];
      byLocal[local] ??= this.#hashAll(this.#processData(slot, local));
      add(byLocal[local]);
      for (const item of inboxes.items(inbox)) add(this.#ofItem(item));
      return;
    }
    const channel = channels.find((each) => each.slot === slot);
    if (channel !== undefined) {
      const { from, to } = channel;
      const items = channel.channel.items(value);
      if (value !== 0) add(this.#hashAll({ from: this.#idOf(from), to: this.#idOf(to) }));
      let place = 0;
      for (const item of items) {
        place += 1;
        add(this.#ofItem(item).map((mark) => combinedHash(mark, place)));
      }
      return;
    }
    // The counts of faults aren't hashed. If processes differ only in these counts,
    // `CanonicalOrder` tries every order of them.
    if (slot === environmentSlot) return;
    const index = monitors.findIndex((_, at) => this.#stateSlots.monitorSlot(at) === slot);
    add(this.#hashAll([`monitor ${index}`, dataOf(monitors[index]!.state(value))]));
  }

  #ofItem(item: number): Int32Array {
    const { messageTable } = this.#stateSlots;
    const dataOfItem = () => {
      const { event, to } = messageTable.message(messageTable.messageOf(item));
      return { event, to: this.#idOf(to), due: messageTable.ticksLeft(item) };
    };
    this.#items[item] ??= this.#hashAll(dataOfItem());
    return this.#items[item];
  }

  #processData(index: number, local: number): unknown {
    const { alive, paused, state, wake, clock, blockedSenders } =
      this.#stateSlots.processes[index]!.local(local);
    return {
      id: this.#idOf(index),
      data: dataOf(state),
      recovered: wake?.recovered,
      condition: [alive, paused, clock.remaining, clock.turns, clock.gained, clock.lost],
      blocked: blockedSenders.map((sender) => this.#idOf(sender)),
    };
  }

  #idOf(index: number): string {
    return this.#stateSlots.processes[index]!.declaration.id;
  }

  #hashAll(data: unknown): Int32Array {
    return this.#indices.map((index) => this.#hash(data, this.#idOf(index)));
  }

  /**
   * Hashes data from the viewpoint of the process `self`: the names of other interchangeable
   * processes only count by their group.
   */
  #hash(data: unknown, self: string): number {
    if (typeof data === 'string') {
      const group = this.#groupOf.get(data);
      if (group === undefined) return hashText(data);
      return combinedHash(data === self ? itself : another, group);
    }
    if (typeof data !== 'object' || data === null) return hashText(String(data));
    let hash = 0;
    if (Array.isArray(data)) {
      // A list of process names may stand for a set. Its order then depends on the names, so the
      // hash must ignore the order.
      const isSet = data.every((one) => this.#ids.has(one));
      for (const part of data) {
        hash = isSet
          ? (hash + this.#hash(part, self)) | 0
          : combinedHash(hash, this.#hash(part, self));
      }
      return combinedHash(hash, data.length);
    }
    if (isCollection(data)) {
      if (isDate(data)) return hashText(String(data.getTime()));
      for (const part of membersOf(data)) hash = (hash + this.#hash(part, self)) | 0;
      return combinedHash(hash, hashTags.collection);
    }
    for (const [key, part] of Object.entries(data)) {
      hash = (hash + combinedHash(this.#hash(key, self), this.#hash(part, self))) | 0;
    }
    return combinedHash(hash, hashTags.record);
  }
}

function dataOf({ snapshot, timers }: LocalState): unknown {
  const { value, context } = snapshot as { readonly value: unknown; readonly context: unknown };
  return [value, context, timers.map(({ id }) => id)];
}

const textHashes = new Map<string, number>();
/**
 * The most strings whose hashes are cached. Strings can come from the model's data, so there can
 * be any number of them.
 */
const textHashesMax = 100_000;

function hashText(text: string): number {
  const known = textHashes.get(text);
  if (known !== undefined) return known;
  let hash = text.length;
  for (let at = 0; at < text.length; at += 1) hash = combinedHash(hash, text.charCodeAt(at));
  if (textHashes.size < textHashesMax) textHashes.set(text, hash);
  return hash;
}
