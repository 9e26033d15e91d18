import {
  OUTSIDE_COUNT,
  SEGMENTS,
  STATE_BITS,
  STORED,
  STORE_PACKING,
  TABLE,
  TABLE_LENGTH,
} from './kernel/fields.ts';
import type { KernelMemory } from './kernel/memory.ts';
import type { RecentStates } from './recent-states.ts';
import type { Pausable } from './pausable.ts';
import { behavesDifferently, type SavedSearch, type SnapshotList } from './saved-search.ts';
import type {
  Expansion,
  StateLayout,
  Successors,
  TransitionSystem,
  Recurrence,
} from './transition-system.ts';

/**
 * The initial sizes of the store, and when it starts to cache the results of checks. Only
 * Faultline's own tests change these.
 */
export interface StoreShape {
  /** The number of tests to run before their results are cached: see `TestTable`. */
  readonly testsMin?: number;
  /** The number of states in a segment is 2^stateBits. */
  readonly stateBits: number;
  /** The first hash table has 2^tableBits entries, at least 16. */
  readonly tableBits: number;
}

const defaultShape: StoreShape = { stateBits: 16, tableBits: 14 };

/** The maximum load of the table. It then grows to twice its size. */
const loadMax = 0.75;

/**
 * The visited states with their parents, in the order in which they were found. The search expands
 * them in this order, so the store is also its queue.
 *
 * An open-addressing hash table finds a state by its hash. An entry is 0 if it is free. Otherwise
 * its low bits are the index of the state plus one, and its high bits are those of the hash, so
 * that a probe rarely reads the wrong state. The whole state is compared, so different states are
 * never confused.
 *
 * The low bits of a hash select a group of 16 entries, and a full group overflows into the next
 * one. So the table grows in one pass, without reading the states: an entry has the next bit of its
 * hash.
 *
 * The code that probes the table is in `kernel/kernel.ts`.
 *
 * Cost: 4 bytes per word, 4 bytes for the parent, and 5 to 11 bytes in the table for each state.
 * About two cache misses per probe, which overlap within a batch. Source: Knuth, TAOCP vol. 3,
 * §6.4, algorithm L.
 */
export class StateStore {
  layout: StateLayout;
  /** Increases whenever stored states or parents change. */
  #version = 0;
  readonly #memory: KernelMemory;
  readonly hasParents: boolean;
  readonly #stateBits: number;
  readonly #stateMask: number;
  readonly #states: Int32Array[] = [];
  readonly #parents: Int32Array[] = [];
  /**
   * For each unexpanded state, its hash and its *origin*: a summary of the move that first reached
   * it. See `SOURCE_MASK`.
   */
  readonly #origins: (Int32Array | undefined)[] = [];
  #table: Int32Array;
  /** The number of states at which the table grows. */
  #countMax = 0;
  readonly #fields: Int32Array;
  /** The address of the store's header, which the kernel reads. */
  readonly address: number;
  /** For each segment, pointers to its states, their parents and their origins. */
  #segments: Int32Array;
  /** A copy of the state that was looked up last. */
  #wanted: Int32Array;

  /** @param hasParents - Whether to store the parents. True by default. */
  constructor(
    { layout, memory }: Pick<TransitionSystem, 'layout' | 'memory'>,
    shape: StoreShape = defaultShape,
    hasParents = true,
  ) {
    this.layout = layout;
    this.#memory = memory;
    this.hasParents = hasParents;
    this.#stateBits = shape.stateBits;
    this.#stateMask = 2 ** shape.stateBits - 1;
    this.#fields = memory.allocate(16);
    this.address = memory.addressOf(this.#fields);
    this.#fields[STATE_BITS / 4] = shape.stateBits;
    this.#segments = memory.allocate(64);
    this.#table = memory.allocate(2 ** shape.tableBits);
    this.#useTable();
    this.#useSegments(this.#segments);
    this.#wanted = memory.allocate(layout.wordCount);
    this.#useLayout();
  }

  /** The number of states. */
  get count(): number {
    return this.#fields[STORED / 4]!;
  }

  set count(count: number) {
    this.#fields[STORED / 4] = count;
  }

  /** The memory for the states, their parents and the hash table. */
  get bytes(): number {
    const perState = this.layout.wordCount + Number(this.hasParents);
    const segments = Math.ceil(this.count / (this.#stateMask + 1));
    return 4 * (segments * perState * (this.#stateMask + 1) + this.#table.length);
  }

  /** The memory once this many more states are stored. The table may have to double for them. */
  bytesAfter(more: number): number {
    const grows = this.count + more > this.#countMax;
    return this.bytes + (grows ? this.#table.byteLength : 0);
  }

  /** An upper bound for the memory once this many more states are stored. */
  bytesWith(more: number): number {
    const perState = this.layout.wordCount + Number(this.hasParents);
    return this.bytesAfter(more) + 4 * perState * (more + this.#stateMask + 1);
  }

  /** The segment that contains a state. The state's words start at `offsetOf` the same index. */
  segmentOf(index: number): Int32Array {
    return this.#states[index >>> this.#stateBits]!;
  }

  /** The position of a state in its segment. */
  offsetOf(index: number): number {
    return (index & this.#stateMask) * this.layout.wordCount;
  }

  /** The state from which this one was first found, or -1 for an initial state. */
  parentOf(index: number): number {
    return this.#parents[index >>> this.#stateBits]![index & this.#stateMask]!;
  }

  /** Changes the path to a state. The state must be a successor of its new parent. */
  setParent(index: number, parent: number): void {
    this.#parents[index >>> this.#stateBits]![index & this.#stateMask] = parent;
    this.#version += 1;
  }

  /**
   * Writes the successors of a range of stored states.
   *
   * @returns The first state that wasn't expanded. It may need a missing table entry, or be
   * deadlocked.
   */
  expandAll(sink: Successors, expansion: Expansion): number {
    const { wordCount } = this.layout;
    this.#freeOrigins(expansion.first >>> this.#stateBits);
    return sink.expandAll({ address: this.address, wordCount }, expansion);
  }

  /**
   * Whether cached results show that no test matches any step from a stored state to its successors
   * in a buffer, from `item` on.
   *
   * @param tests - The address of the `TestTable`.
   */
  areQuiet(state: number, sink: Successors, item: number, tests: number): boolean {
    const { kernel } = this.#memory;
    const before = kernel.stateAt(this.address, state);
    return Boolean(kernel.areQuiet(sink.address, tests, before, item, sink.count));
  }

  /** Frees the `#origins` of all segments before `end`, whose states have been expanded. */
  #freeOrigins(end: number): void {
    for (let segment = end - 1; ; segment -= 1) {
      const origins = this.#origins[segment];
      if (origins === undefined) return;
      this.#memory.free(origins);
      this.#origins[segment] = undefined;
      this.#segments[4 * segment + 2] = 0;
    }
  }

  /** Adds the new states of a batch with their parents, in order. */
  addAll(batch: Successors): void {
    this.reserve(batch.count);
    this.readAhead(batch);
    this.#memory.kernel.insert(batch.address, this.address, 0, batch.count, true, 0, 0);
  }

  /**
   * Adds the new states of a batch from `item` on, except for those outside the constraint.
   *
   * @param tests - The address of the `TestTable`. Adding stops at a state that has no cached
   * result.
   * @param recent - The cache of recent states, which gets the stored states.
   * @returns The position at which adding stopped, and how many states are outside the constraint.
   */
  addInside(
    batch: Successors,
    item: number,
    tests: number,
    recent: RecentStates,
  ): readonly [item: number, outside: number] {
    this.#reserveSegments(batch.count - item);
    const { kernel } = this.#memory;
    const next = kernel.insert(
      ...([batch.address, this.address, item, batch.count, true, tests, recent.address] as const),
    );
    return [next, batch.fields[OUTSIDE_COUNT / 4]!];
  }

  /** Whether the table doesn't have to grow for this many more states. */
  hasRoomFor(more: number): boolean {
    return this.count + more < this.#countMax;
  }

  /**
   * The first stored state from `index` on that the tests may match, according to their cached
   * results. The number of states if there is none.
   */
  nextOpen(index: number, tests: number): number {
    return this.#memory.kernel.nextOpen(this.address, tests, index, this.count);
  }

  /**
   * Prefetches the hash table entries for a batch into the processor's cache. This only affects
   * speed.
   */
  readAhead(batch: Successors): void {
    this.#memory.kernel.readAhead(batch.address, this.address, batch.count);
  }

  /**
   * The position of the first state in a batch, from `item` on, that isn't stored yet. The batch's
   * length if there is none. Call `addNew` to add the state.
   */
  nextNew(batch: Successors, item: number): number {
    return this.#memory.kernel.insert(
      ...([batch.address, this.address, item, batch.count, false, 0, 0] as const),
    );
  }

  /** Adds the state of a batch that `nextNew` has found. */
  addNew(batch: Successors, item: number): void {
    const address = this.#memory.addressOf(batch.words) + 4 * item * this.layout.wordCount;
    this.#add(address, batch.hashes[item]!, batch.parents[item]!, batch.origins[item]!);
  }

  /**
   * For each state of a batch, writes its index into `indices`, or -1 if it hasn't been visited.
   */
  indicesOf(batch: Successors): void {
    this.readAhead(batch);
    this.#memory.kernel.findAll(batch.address, this.address, batch.count);
  }

  /**
   * For each step in a buffer, writes the index of the state after it into `indices`, or -1 if no
   * cycle contains the step.
   */
  findRecurring(steps: Successors, recurrence?: Recurrence): void {
    const memory = this.#memory;
    const [actions, components] = recurrence
      ? [memory.addressOf(recurrence.actions), memory.addressOf(recurrence.components)]
      : [0, 0];
    memory.kernel.findRecurring(steps.address, this.address, steps.count, actions, components);
  }

  /** The index of a state, or -1 if it hasn't been visited. */
  indexOf(words: Int32Array, offset: number, hash: number): number {
    const wanted = this.#wanted;
    for (let word = 0; word < wanted.length; word += 1) wanted[word] = words[offset + word]!;
    return this.#memory.kernel.find(this.address, this.#memory.addressOf(wanted), hash);
  }

  /** Whether a state has been visited. */
  has(words: Int32Array, offset: number, hash: number): boolean {
    return this.indexOf(words, offset, hash) >= 0;
  }

  /** Adds the state for which `has` was called last. */
  addHere(hash: number, parent: number): void {
    this.#add(this.#memory.addressOf(this.#wanted), hash, parent, 0);
  }

  #add(address: number, hash: number, parent: number, origin: number): void {
    this.#reserveSegments(1);
    this.#memory.kernel.add(this.address, address, hash, parent, origin);
    if (this.count >= this.#countMax) this.#grow();
  }

  /** Makes room for this many more states. */
  reserve(more: number): void {
    while (this.count + more > this.#countMax) this.#grow();
    this.#reserveSegments(more);
  }

  #reserveSegments(more: number): void {
    while (this.#states.length << this.#stateBits < this.count + more) {
      const length = this.#stateMask + 1;
      this.#states.push(this.#memory.allocate(this.layout.wordCount * length, false));
      if (this.hasParents) this.#parents.push(this.#memory.allocate(length, false));
      this.#origins.push(this.#memory.allocate(2 * length));
      this.#pointToSegment(this.#states.length - 1);
    }
  }

  /** Tells the kernel where a segment is. */
  #pointToSegment(segment: number): void {
    const memory = this.#memory;
    if (4 * segment === this.#segments.length) {
      const longer = memory.allocate(2 * this.#segments.length);
      longer.set(this.#segments);
      memory.free(this.#segments);
      this.#useSegments(longer);
    }
    const lists = [this.#states[segment], this.#parents[segment], this.#origins[segment]];
    const pointers = lists.map((list) => (list === undefined ? 0 : memory.pointerTo(list)));
    this.#segments.set(pointers, 4 * segment);
  }

  #useSegments(segments: Int32Array): void {
    this.#segments = segments;
    this.#memory.point(this.address + SEGMENTS, segments);
  }

  /** Doubles the hash table. */
  #grow(): void {
    const old = this.#table;
    this.#table = this.#memory.allocate(2 * old.length);
    this.#useTable();
    this.#memory.kernel.moveTable(this.address, this.#memory.addressOf(old), old.length);
    this.#memory.free(old);
  }

  #useTable(): void {
    this.#countMax = Math.floor(loadMax * this.#table.length);
    this.#fields[TABLE_LENGTH / 4] = this.#table.length;
    this.#memory.point(this.address + TABLE, this.#table);
  }

  #useLayout(): void {
    this.#memory.point(this.address + STORE_PACKING, this.#memory.packing(this.layout));
  }

  /** The states and the parents, for a snapshot. */
  get lists(): { readonly states: SnapshotList; readonly parents: SnapshotList } {
    const listOf = (segments: readonly Int32Array[], perState: number): SnapshotList => {
      const length = perState * this.count;
      const segmentLength = perState * (this.#stateMask + 1);
      return {
        version: this.#version,
        length,
        *from(index) {
          for (let at = index; at < length;) {
            const segment = Math.floor(at / segmentLength);
            const end = Math.min(length, (segment + 1) * segmentLength);
            const start = segment * segmentLength;
            yield segments[segment]!.subarray(at - start, end - start);
            at = end;
          }
        },
      };
    };
    return {
      states: listOf(this.#states, this.layout.wordCount),
      parents: listOf(this.#parents, 1),
    };
  }

  /** The sum of the hashes of the states from an index to another, modulo 2^32. */
  hashesFrom(index: number, end = this.count): number {
    return this.#memory.kernel.sumOfHashes(this.address, index, end);
  }

  /**
   * Fills an empty store with saved states. They must be packed in the present layout.
   *
   * @throws FaultlineError `FL406` if they aren't.
   */
  *restore({ counters, read }: SavedSearch): Pausable<void> {
    const { count, wordCount, hashes } = counters;
    if (wordCount !== this.layout.wordCount) throw behavesDifferently();
    const perSegment = this.#stateMask + 1;
    this.#version = 0;
    this.reserve(count);
    let sum = 0;
    for (let first = 0; first < count; first += perSegment) {
      const states = Math.min(perSegment, count - first);
      const segment = first >>> this.#stateBits;
      read('states', first * wordCount, this.#states[segment]!.subarray(0, states * wordCount));
      read('parents', first, this.#parents[segment]!.subarray(0, states));
      this.count = first + states;
      sum = (sum + this.hashesFrom(first)) | 0;
      this.#memory.kernel.index(this.address, first);
      yield;
    }
    if (sum !== hashes) throw behavesDifferently();
  }

  /** Rebuilds the hash table from the stored states. */
  reindex(): void {
    this.#table.fill(0);
    this.#memory.kernel.index(this.address, 0);
  }

  /**
   * Repacks all states in a new layout, one segment at a time. Their hashes don't depend on the
   * layout.
   */
  relayout(layout: StateLayout): void {
    const old = this.layout;
    const perSegment = this.#stateMask + 1;
    for (const [segmentIndex, segment] of this.#states.entries()) {
      const packed = this.#memory.allocate(layout.wordCount * perSegment, false);
      const states = Math.min(perSegment, this.count - segmentIndex * perSegment);
      repack(segment.subarray(0, Math.max(0, states) * old.wordCount), old, packed, layout);
      this.#memory.free(segment);
      this.#states[segmentIndex] = packed;
      this.#pointToSegment(segmentIndex);
    }
    this.layout = layout;
    this.#memory.free(this.#wanted);
    this.#wanted = this.#memory.allocate(layout.wordCount);
    this.#useLayout();
    this.#version += 1;
  }
}

/**
 * Writes packed states in another layout, which may have more slots. It moves one slot of all
 * states at a time.
 */
function repack(from: Int32Array, old: StateLayout, to: Int32Array, layout: StateLayout): void {
  const { wordCount } = layout;
  const end = (from.length / old.wordCount) * wordCount;
  layout.pack(new Int32Array(layout.slotCount), to, 0);
  for (let done = wordCount; done < end; done *= 2)
    to.copyWithin(done, 0, Math.min(done, end - done));
  for (let slot = 0; slot < old.slotCount; slot += 1) {
    const oldShift = old.shiftOf[slot]!;
    const mask = old.maskOf[slot]!;
    const shift = layout.shiftOf[slot]!;
    for (
      let at = layout.wordOf[slot]!, source = old.wordOf[slot]!;
      at < end;
      at += wordCount, source += old.wordCount
    )
      to[at]! |= ((from[source]! >>> oldShift) & mask) << shift;
  }
}
