import type { LocalState } from '../statechart/local-state.ts';
import { isCollection, isDate, membersOf } from '../../protocol/plain-data.ts';
import type { StateSlots } from '../system/state-slots.ts';
import type { Exchange, Exchanges } from './process-exchange.ts';

/**
 * Puts interchangeable processes into a canonical order: all states that differ only by a permutation are
 * arranged into the same state.
 *
 * Each process gets a color: a hash of its own state and of every place where another part of the state
 * names it. Sorting by color decides the order, except between processes of equal color. If exchanging them
 * changes the state, the colors of the processes that they refer to are added. If that doesn't separate them
 * either, every choice is tried and the smallest result is taken.
 *
 * Cost: a few table reads per process and slot.
 * Source: McKay & Piperno, "Practical Graph Isomorphism, II", 2014: refinement and individualization.
 */
export class CanonicalOrder {
  readonly #exchanges: Exchanges;
  readonly #marks: Marks;

  constructor(stateSlots: StateSlots, exchanges: Exchanges) {
    this.#exchanges = exchanges;
    this.#marks = new Marks(stateSlots, exchanges.groups);
  }

  /**
   * Replaces a state by its canonical arrangement.
   *
   * @param taken - Receives the exchanges that lead to it.
   */
  arrange(slots: Int32Array, taken?: Exchange[]): void {
    const colors = this.#marks.colorsOf(slots);
    this.#sort(slots, colors, taken);
    if (this.#findTie(slots, colors) !== undefined) this.#refine(slots, colors, taken);
  }

  #refine(slots: Int32Array, before: Int32Array, taken?: Exchange[]): void {
    const colors = this.#marks.refined(slots, before);
    this.#sort(slots, colors, taken);
    const tie = this.#findTie(slots, colors);
    if (tie === undefined) return;
    let least: Int32Array | undefined;
    let toLeast: readonly Exchange[] = [];
    for (const process of this.#choices(slots, tie)) {
      const chosen = colors.slice();
      chosen[process] = mix(colors[process]!, 1);
      const found = slots.slice();
      const exchanges: Exchange[] = [];
      this.#refine(found, chosen, exchanges);
      if (least !== undefined && !isLess(found, least)) continue;
      least = found;
      toLeast = exchanges;
    }
    slots.set(least!);
    taken?.push(...toLeast);
  }

  /** Sorts the processes of each group by color. Rearranges the colors, too. */
  #sort(slots: Int32Array, colors: Int32Array, taken: Exchange[] | undefined): void {
    for (const group of this.#exchanges.groups) {
      for (let place = 0; place < group.length - 1; place += 1) {
        const here = group[place]!;
        let least = here;
        for (let at = place + 1; at < group.length; at += 1) {
          // Take the last of equal minima: it needs fewer swaps.
          const color = colors[group[at]!]!;
          if (color <= colors[least]! && color < colors[here]!) least = group[at]!;
        }
        if (least === here) continue;
        const exchange = this.#exchanges.between(here, least);
        exchange.apply(slots);
        taken?.push(exchange);
        const color = colors[here]!;
        colors[here] = colors[least]!;
        colors[least] = color;
      }
    }
  }

  /** Processes of equal color whose order matters. Undefined if there are none. */
  #findTie(slots: Int32Array, colors: Int32Array): readonly number[] | undefined {
    for (const group of this.#exchanges.groups) {
      for (let at = 1; at < group.length; at += 1) {
        const [one, other] = [group[at - 1]!, group[at]!];
        if (colors[one] !== colors[other]) continue;
        if (this.#exchanges.between(one, other).keeps(slots)) continue;
        return group.filter((process) => colors[process] === colors[one]);
      }
    }
    return undefined;
  }

  /** One process of each set whose members can be exchanged without changing the state. */
  #choices(slots: Int32Array, tie: readonly number[]): readonly number[] {
    const choices: number[] = [];
    for (const process of tie) {
      const isNew = choices.every((one) => !this.#exchanges.between(one, process).keeps(slots));
      if (isNew) choices.push(process);
    }
    return choices;
  }
}

function isLess(left: Int32Array, right: Int32Array): boolean {
  for (let slot = 0; slot < left.length; slot += 1) {
    const difference = left[slot]! - right[slot]!;
    if (difference !== 0) return difference < 0;
  }
  return false;
}

/** How a process occurs in data: as itself, or as another process of its group. */
const itself = 1;
const another = 2;

/**
 * Describes how each process occurs in each slot value, by a hash that doesn't depend on the names of
 * interchangeable processes. Two processes with equal hashes may still differ.
 */
class Marks {
  readonly #stateSlots: StateSlots;
  /** The group of each interchangeable process, by name. */
  readonly #groupOf: ReadonlyMap<string, number>;
  readonly #ids: ReadonlySet<unknown>;
  readonly #members: readonly { readonly index: number; readonly id: string }[];
  /** For each slot and value, the hash for each process. */
  readonly #known: Int32Array[][] = [];
  /** The same for the local states of each process, and for items in flight. */
  readonly #locals: Int32Array[][] = [];
  readonly #items: Int32Array[] = [];
  readonly #colors: Int32Array;

  constructor(stateSlots: StateSlots, groups: Exchanges['groups']) {
    const idOf = (index: number) => stateSlots.processes[index]!.declaration.id;
    this.#stateSlots = stateSlots;
    this.#ids = new Set(stateSlots.processes.map((_, index) => idOf(index)));
    this.#colors = new Int32Array(stateSlots.processes.length);
    this.#members = groups.flat().map((index) => ({ index, id: idOf(index) }));
    this.#groupOf = new Map(
      groups.flatMap((group, at) => group.map((index) => [idOf(index), at] as const)),
    );
  }

  /** The color of each process, in an array that the next call reuses. */
  colorsOf(slots: Int32Array): Int32Array {
    const colors = this.#colors.fill(0);
    for (let slot = 0; slot < slots.length; slot += 1) {
      const marks = this.#of(slot, slots[slot]!);
      for (let at = 0; at < colors.length; at += 1) colors[at] = colors[at]! + marks[at]!;
    }
    return colors;
  }

  /** Adds to each color the colors of related processes, until that separates no more processes. */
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
    for (let slot = 0; slot < slots.length; slot += 1) {
      const marks = this.#of(slot, slots[slot]!);
      let related = 0;
      for (const { index } of this.#members) {
        related = (related + mix(marks[index]!, before[index]!)) | 0;
      }
      for (const { index } of this.#members) {
        colors[index] = colors[index]! + mix(marks[index]!, related);
      }
    }
    return colors;
  }

  #countOf(colors: Int32Array): number {
    return new Set(
      this.#members.map(({ index, id }) => `${this.#groupOf.get(id)} ${colors[index]}`),
    ).size;
  }

  #of(slot: number, value: number): Int32Array {
    const known = (this.#known[slot] ??= []);
    return (known[value] ??= this.#compute(slot, value));
  }

  /** Adds up the hashes of the parts, because many values share them. */
  #compute(slot: number, value: number): Int32Array {
    const { processes, monitors, channels, inboxes, environmentSlot } = this.#stateSlots;
    const marks = new Int32Array(processes.length);
    const add = (part: Int32Array) => {
      for (let at = 0; at < marks.length; at += 1) marks[at] = marks[at]! + part[at]!;
    };
    if (slot < processes.length) {
      const { local, inbox } = this.#stateSlots.pair(slot, value);
      add(((this.#locals[slot] ??= [])[local] ??= this.#hashAll(this.#processData(slot, local))));
      for (const item of inboxes.items(inbox)) add(this.#ofItem(item));
      return marks;
    }
    const channel = channels.find((each) => each.slot === slot);
    if (channel !== undefined) {
      const { from, to } = channel;
      const items = channel.channel.items(value);
      if (value !== 0) add(this.#hashAll({ from: this.#idOf(from), to: this.#idOf(to) }));
      let place = 0;
      for (const item of items) {
        place += 1;
        add(this.#ofItem(item).map((mark) => mix(mark, place)));
      }
      return marks;
    }
    // Fault budgets are left out: processes that differ only in these are separated by trying every order.
    if (slot === environmentSlot) return marks;
    const index = monitors.findIndex((_, at) => this.#stateSlots.monitorSlot(at) === slot);
    return this.#hashAll([`monitor ${index}`, dataOf(monitors[index]!.state(value))]);
  }

  #ofItem(item: number): Int32Array {
    const { messageTable } = this.#stateSlots;
    const dataOfItem = () => {
      const { event, to } = messageTable.message(messageTable.messageOf(item));
      return { event, to: this.#idOf(to), due: messageTable.ticksLeft(item) };
    };
    return (this.#items[item] ??= this.#hashAll(dataOfItem()));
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
    const marks = new Int32Array(this.#stateSlots.processes.length);
    for (const { index, id } of this.#members) marks[index] = this.#hash(data, id);
    return marks;
  }

  /** The hash of plain data, as one process sees it. */
  #hash(data: unknown, self: string): number {
    if (typeof data === 'string') {
      const group = this.#groupOf.get(data);
      if (group === undefined) return hashText(data);
      return mix(data === self ? itself : another, group);
    }
    if (typeof data !== 'object' || data === null) return hashText(String(data));
    let hash = 0;
    if (Array.isArray(data)) {
      // A list of processes can be a set, and then its order depends on their names.
      const isSet = data.every((one) => this.#ids.has(one));
      for (const part of data) {
        hash = isSet ? (hash + this.#hash(part, self)) | 0 : mix(hash, this.#hash(part, self));
      }
      return mix(hash, data.length);
    }
    if (isCollection(data)) {
      if (isDate(data)) return hashText(String(data.getTime()));
      for (const part of membersOf(data)) hash = (hash + this.#hash(part, self)) | 0;
      return mix(hash, 5);
    }
    for (const [key, part] of Object.entries(data)) {
      hash = (hash + mix(this.#hash(key, self), this.#hash(part, self))) | 0;
    }
    return mix(hash, 3);
  }
}

function dataOf({ snapshot, timers }: LocalState): unknown {
  const { value, context } = snapshot as { readonly value: unknown; readonly context: unknown };
  return [value, context, timers.map(({ id }) => id)];
}

const textHashes = new Map<string, number>();
/** Texts can be data, and then their number is unbounded. */
const textHashesMax = 100_000;

function hashText(text: string): number {
  const known = textHashes.get(text);
  if (known !== undefined) return known;
  let hash = text.length;
  for (let at = 0; at < text.length; at += 1) hash = mix(hash, text.charCodeAt(at));
  if (textHashes.size < textHashesMax) textHashes.set(text, hash);
  return hash;
}

function mix(one: number, other: number): number {
  let hash = Math.imul(one ^ 0x9e37_79b9, 0x85eb_ca6b) + other;
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b_3c6d);
  return hash ^ (hash >>> 13);
}
