import {
  COLORS,
  EXCHANGES,
  GROUP_ENDS,
  MARKS,
  MEMBER_COUNT,
  VALUES,
} from '../../engine/explore/kernel/fields.ts';
import type { KernelMemory } from '../../engine/explore/kernel/memory.ts';
import type { StateLayout, Successors } from '../../engine/explore/transition-system.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { ProcessColors } from './process-colors.ts';
import { combinedHash } from '../../base/random.ts';
import type { Exchange, Exchanges } from './process-exchange.ts';

/**
 * Puts interchangeable processes into a canonical order: all states that differ only by a
 * permutation are arranged into the same state.
 *
 * Each process gets a color: a hash of its own state and of every place where another part of the
 * state names it. Sorting by color decides the order, except between processes of equal color. If
 * exchanging them changes the state, the colors of the processes that they refer to are added. If
 * that doesn't separate them either, every choice is tried and the smallest result is taken.
 *
 * Cost: a few table reads for each process and slot of a state (such as a process or a channel).
 * Source: McKay & Piperno, "Practical Graph Isomorphism, II", 2014: refinement and
 * individualization.
 */
export class CanonicalOrder {
  readonly #exchanges: Exchanges;
  readonly #processColors: ProcessColors;
  readonly #memory: KernelMemory;
  /**
   * The struct in WebAssembly memory from which the WebAssembly code reads the groups of
   * interchangeable processes, and the addresses of the other arrays.
   */
  readonly #fields: Int32Array;
  readonly #pairs: Int32Array;
  #values: Int32Array;
  /**
   * The number of parts of a state, and `Exchanges.changeCount`, when the WebAssembly code was last
   * given the addresses of its tables. If either has changed since, these addresses are outdated.
   */
  #told = { slotCount: 0, changeCount: 0 };

  constructor(stateSlots: StateSlots, exchanges: Exchanges) {
    this.#exchanges = exchanges;
    this.#processColors = new ProcessColors(stateSlots, exchanges.groups);
    const { memory } = stateSlots.tables;
    const { groups } = exchanges;
    const ends = groups.flatMap((group, at) =>
      group.map(() => groups.slice(0, at + 1).flat().length),
    );
    const groupEnds = memory.allocate(ends.length);
    groupEnds.set(ends);
    this.#memory = memory;
    this.#fields = memory.allocate(8);
    this.#pairs = memory.allocate(ends.length ** 2);
    this.#values = memory.allocate(0);
    this.#fields[MEMBER_COUNT / 4] = ends.length;
    this.#point(GROUP_ENDS, groupEnds);
    this.#point(EXCHANGES, this.#pairs);
    this.#point(COLORS, memory.allocate(ends.length));
  }

  /**
   * Lets WebAssembly code put the processes of the states in a buffer into canonical order,
   * starting at the index `first`. It stops at a state for which sorting the processes by their
   * cached hashes isn't enough.
   *
   * @param writes - Whether to replace each state by its result.
   * @returns The index of the first state that needs {@link arrange}, or the number of states.
   */
  arrangeAll(sink: Successors, first: number, layout: StateLayout, writes: boolean): number {
    const memory = this.#memory;
    if (sink.memory !== memory || first === sink.count) return first;
    const { slotCount } = layout;
    if (
      this.#told.slotCount !== slotCount ||
      this.#told.changeCount !== this.#exchanges.changeCount
    ) {
      this.#tellKernel(slotCount);
    }
    this.#point(MARKS, this.#processColors.known.directory);
    const packing = memory.addressOf(memory.packing(layout));
    const order = memory.addressOf(this.#fields);
    return memory.kernel.arrangeAll(order, packing, sink.address, first, sink.count, writes);
  }

  #tellKernel(slotCount: number): void {
    const memory = this.#memory;
    const members = this.#exchanges.groups.flat();
    this.#told = { slotCount, changeCount: this.#exchanges.changeCount };
    this.#processColors.known.addSlots(slotCount);
    memory.free(this.#values);
    this.#values = memory.allocate(3 * slotCount);
    this.#point(VALUES, this.#values);
    for (const [low, one] of members.entries()) {
      for (const [high, other] of members.entries()) {
        const images = this.#exchanges.known(one, other)?.images;
        const isReady = images !== undefined && images.lists.length >= slotCount;
        this.#pairs[low * members.length + high] = isReady ? memory.pointerTo(images.directory) : 0;
      }
    }
  }

  #point(field: number, array: Int32Array): void {
    this.#fields[field / 4] = this.#memory.pointerTo(array);
  }

  /**
   * Permutes the processes of a state in place into their canonical order.
   *
   * @param taken - Receives the swaps of two processes that were applied.
   */
  arrange(slots: Int32Array, taken?: Exchange[]): void {
    const colors = this.#processColors.colorsOf(slots);
    this.#sort(slots, colors, taken);
    if (this.#findTie(slots, colors) !== undefined) this.#refine(slots, colors, taken);
  }

  #refine(slots: Int32Array, before: Int32Array, taken?: Exchange[]): void {
    const colors = this.#processColors.refined(slots, before);
    this.#sort(slots, colors, taken);
    const tie = this.#findTie(slots, colors);
    if (tie === undefined) return;
    let least: Int32Array | undefined;
    let toLeast: readonly Exchange[] = [];
    for (const process of this.#choices(slots, tie)) {
      const chosen = colors.slice();
      chosen[process] = combinedHash(colors[process]!, 1);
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

  /**
   * Sorts each group of interchangeable processes in a state by their hashes in `colors`.
   * Rearranges `colors`, too.
   */
  #sort(slots: Int32Array, colors: Int32Array, taken: Exchange[] | undefined): void {
    for (const group of this.#exchanges.groups) {
      for (let place = 0; place < group.length - 1; place += 1) {
        const here = group[place]!;
        let least = here;
        for (let at = place + 1; at < group.length; at += 1) {
          // Find the process with the lowest hash for this position. If several have that hash,
          // take the last one, because the sort then needs fewer swaps.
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

  /**
   * Finds processes that have the same hash in `colors`, although swapping two of them changes the
   * state. Undefined if there are none.
   */
  #findTie(slots: Int32Array, colors: Int32Array): readonly number[] | undefined {
    for (const group of this.#exchanges.groups) {
      for (let at = 1; at < group.length; at += 1) {
        const one = group[at - 1]!;
        const other = group[at]!;
        if (colors[one] !== colors[other]) continue;
        if (this.#exchanges.between(one, other).keeps(slots)) continue;
        return withColor(group, colors, colors[one]!);
      }
    }
    return undefined;
  }

  /**
   * Of some processes with equal hashes, those that are worth trying in the first position. If
   * swapping two processes doesn't change the state, one of the two is enough.
   */
  #choices(slots: Int32Array, tie: readonly number[]): readonly number[] {
    const choices: number[] = [];
    for (const process of tie) {
      const isNew = choices.every((one) => !this.#exchanges.between(one, process).keeps(slots));
      if (isNew) choices.push(process);
    }
    return choices;
  }
}

function withColor(group: readonly number[], colors: Int32Array, color: number): readonly number[] {
  return group.filter((process) => colors[process] === color);
}

function isLess(left: Int32Array, right: Int32Array): boolean {
  for (let slot = 0; slot < left.length; slot += 1) {
    const difference = left[slot]! - right[slot]!;
    if (difference !== 0) return difference < 0;
  }
  return false;
}
