import { CAPACITY, COUNT, GENERATED, ORIGINS, DROPPED, WORDS } from './kernel/fields.ts';
import type { KernelMemory, Packing } from './kernel/memory.ts';

/** The buffer for the successors of states. */
export class Successors {
  /** The packed states, `wordCount` words each. */
  words: Int32Array;
  hashes: Int32Array;
  /** The number of the action that leads to each state. */
  actions: Int32Array;
  /** For each successor, the index of its parent in the store. */
  parents: Int32Array;
  /** For each successor, its index in the store. Filled by `StateStore.indicesOf`. */
  indices: Int32Array;
  /**
   * For each successor, a summary of the move that leads to it: see `SOURCE_MASK`. Only set when
   * the kernel expands states from tables.
   */
  origins: Int32Array;
  /** The number of successors in the buffer. */
  count = 0;
  /**
   * The number of successors that were left out because they had been visited recently. See
   * `RecentStates`.
   */
  droppedCount = 0;
  /** The number of enabled actions seen so far, including those that change nothing. */
  generated = 0;
  /** The memory that holds the buffer. A system writes fastest into a buffer in its own memory. */
  readonly memory: KernelMemory | undefined;
  /** The buffer's header, which the kernel reads. */
  readonly fields: Int32Array;
  readonly address: number;

  constructor(memory?: KernelMemory) {
    this.memory = memory;
    this.fields = this.#allocate(16);
    this.address = memory?.addressOf(this.fields) ?? 0;
    this.words = this.#allocate(4096);
    this.hashes = this.#allocate(1024);
    this.actions = this.#allocate(1024);
    this.parents = this.#allocate(1024);
    this.indices = this.#allocate(1024);
    this.origins = this.#allocate(1024);
    this.#point();
  }

  /** Empties the buffer. `generated` keeps its value. */
  clear(): void {
    this.count = this.droppedCount = 0;
  }

  /** Removes one successor and closes the gap. */
  remove(item: number, wordCount: number): void {
    this.words.copyWithin(item * wordCount, (item + 1) * wordCount, this.count * wordCount);
    this.hashes.copyWithin(item, item + 1, this.count);
    this.actions.copyWithin(item, item + 1, this.count);
    this.parents.copyWithin(item, item + 1, this.count);
    this.origins.copyWithin(item, item + 1, this.count);
    this.count -= 1;
  }

  /** Makes room for more successors of `wordCount` words each. */
  reserve(more: number, wordCount: number): void {
    const states = this.count + more;
    if (states <= this.capacity(wordCount)) return;
    if (states > this.hashes.length) {
      this.hashes = this.#lengthen(this.hashes, states);
      this.actions = this.#lengthen(this.actions, states);
      this.parents = this.#lengthen(this.parents, states);
      this.indices = this.#lengthen(this.indices, states);
      this.origins = this.#lengthen(this.origins, states);
    }
    if (states * wordCount > this.words.length) {
      this.words = this.#lengthen(this.words, states * wordCount);
    }
    this.#point();
  }

  /**
   * Appends the successors of the state at an address to the buffer.
   *
   * @returns The new `count`, which the caller has to set, or a negative error code: see `expand`
   * in `kernel/expand.ts`.
   */
  expand(state: number, wordCount: number): number {
    this.fields[CAPACITY / 4] = this.capacity(wordCount);
    return this.memory!.kernel.expand(this.address, state, this.count, 0, 0, 0);
  }

  /** Writes the successors of stored states: see `StateStore.expandAll`. */
  expandAll(store: StoreAddress, expansion: Expansion): number {
    const { first, end, enough, recent, steps = 0, storesAll = true } = expansion;
    const { fields } = this;
    fields[CAPACITY / 4] = this.capacity(store.wordCount);
    fields[COUNT / 4] = this.count;
    const { kernel } = this.memory!;
    const known = recent?.address ?? 0;
    const { address } = this;
    const next = kernel.expandAll(
      ...([address, store.address, first, end, enough, known, steps, storesAll] as const),
    );
    this.count = fields[COUNT / 4]!;
    this.droppedCount += fields[DROPPED / 4]!;
    this.generated += fields[GENERATED / 4]!;
    return next;
  }

  /** Appends all successors of another buffer. */
  addAll({ words, hashes, actions, count }: Successors, wordCount: number): void {
    this.reserve(count, wordCount);
    const start = this.count * wordCount;
    for (let at = 0; at < count * wordCount; at += 1) this.words[start + at] = words[at]!;
    for (let item = 0; item < count; item += 1) {
      this.hashes[this.count + item] = hashes[item]!;
      this.actions[this.count + item] = actions[item]!;
    }
    this.origins.fill(0, this.count, this.count + count);
    this.count += count;
  }

  /** The number of states of `wordCount` words for which there is room. */
  capacity(wordCount: number): number {
    return Math.min(this.hashes.length, Math.floor(this.words.length / wordCount));
  }

  #allocate(length: number): Int32Array {
    return this.memory?.allocate(length) ?? new Int32Array(length);
  }

  #lengthen(array: Int32Array, needed: number): Int32Array {
    const copy = this.#allocate(Math.max(needed, array.length * 2));
    copy.set(array);
    this.memory?.free(array);
    return copy;
  }

  #point(): void {
    const { words, hashes, actions, parents, indices, origins } = this;
    this.memory?.point(this.address + WORDS, words, hashes, actions, parents, indices);
    this.memory?.point(this.address + ORIGINS, origins);
  }
}

/** Which stored states to expand: from `first` on, until they have `enough` successors. */
export interface Expansion {
  readonly first: number;
  readonly end: number;
  readonly enough: number;
  /**
   * If given, the successors that are in this cache of recent states are left out. The caller must
   * store the others.
   */
  readonly recent?: { readonly address: number } | undefined;
  /**
   * The address of the cached results for tests of steps. Expansion stops at a state that has a
   * step without a cached result.
   */
  readonly steps?: number | undefined;
  /** Whether the caller will store all successors. True by default. */
  readonly storesAll?: boolean | undefined;
}

/** Where a store is in memory, and the number of words of a state. */
export interface StoreAddress {
  readonly address: number;
  readonly wordCount: number;
}

/** How the slots of a state are packed into words. The first word of a packed state is never 0. */
export interface StateLayout extends Packing {
  unpack(words: Int32Array, offset: number, slots: Int32Array): void;
  pack(slots: ArrayLike<number>, words: Int32Array, offset: number): void;
}

/**
 * A transition system whose states are a few 32-bit words. This is all that a search knows about a
 * protocol.
 */
export interface TransitionSystem {
  /** Contains the tables from which states get their hashes, and the stored states. */
  readonly memory: KernelMemory;
  /**
   * Whether `expand` only reads tables in the system's memory. The kernel can then expand many
   * states at once.
   */
  readonly isTable?: boolean;
  /**
   * Whether the kernel can currently expand states from tables, provided that `represent` is then
   * called on the successors.
   */
  readonly isTableNow?: boolean;
  /**
   * An estimate of the memory for what the system has computed, such as local states and their
   * steps.
   */
  readonly bytes?: number;
  /**
   * The number of values that a slot has had so far. Values count from 0. Only a system with tables
   * has this function.
   */
  readonly valueCount?: (slot: number) => number;
  /** Replaced by a new object whenever the packing of states changes. */
  readonly layout: StateLayout;
  /**
   * Increases whenever the system computes something for the first time. The system must assign the
   * same numbers if it computes the same things in the same order. A search can only be saved if
   * this field is defined.
   */
  readonly computed?: number;
  /**
   * Whether `expand` throws {@link NotComputed} instead of computing something for the first time.
   * The processes of a distributed search compute everything in the same order, so that all assign
   * the same numbers.
   */
  isFrozen?: boolean;
  /** Whether a table entry has been computed. */
  isComputed?(missing: Missing): boolean;
  /**
   * Precomputes everything that `represent` and the checks may need later. Called just before
   * `isFrozen` is set, which forbids computing new table entries.
   */
  settle?(): void;
  /** The hash of the state at `offset`. It doesn't depend on the layout. */
  hashOf(words: Int32Array, offset: number): number;
  /** Writes the initial states. */
  initial(sink: Successors): void;
  /**
   * Writes the successors of the state at `offset`, always in the same order. If `layout` has
   * changed on return, the result is invalid and you must call it again.
   */
  expand(words: Int32Array, offset: number, sink: Successors): void;
  /**
   * Replaces the successors from `first` on by the representatives of their symmetry classes.
   * Called after the steps have been checked. The layout can only change if the kernel has written
   * the successors, and they are then invalid.
   */
  represent?(sink: Successors, first: number): void;
  /** The numbers of the enabled actions that change nothing. `expand` doesn't write them. */
  stutterNumbers?(slots: Int32Array): readonly number[];
  /**
   * Whether the steps computed so far show that a state enables progress. It computes no new steps,
   * so false means unknown.
   */
  hasKnownProgress?(slots: Int32Array): boolean;
  /** The role of an action in deadlock detection. By default, every action makes progress. */
  roleOf?(action: number): ActionRole;
}

/**
 * A table entry that an expansion needs: the list of moves (`run`) of a slot value, or the result
 * of an operator for that value.
 */
export interface Missing {
  readonly kind: 'run' | 'operator';
  /** The index of the slot or of the operator. */
  readonly of: number;
  readonly value: number;
}

/**
 * Thrown when an expansion needs a new table entry while `isFrozen` forbids the system to compute
 * any.
 */
export class NotComputed extends Error {
  readonly missing: Missing;

  constructor(missing: Missing) {
    super('A frozen system computes nothing.');
    this.missing = missing;
  }
}

/**
 * Whether an action makes progress, repairs a fault or is a fault. Only progress prevents a
 * deadlock.
 */
export type ActionRole = 'progress' | 'repair' | 'fault';

/** Whether two states are equal. A slot that one of them doesn't have yet counts as 0. */
export function sameSlots(left: ArrayLike<number>, right: ArrayLike<number>): boolean {
  const count = Math.max(left.length, right.length);
  for (let slot = 0; slot < count; slot += 1) {
    if ((left[slot] ?? 0) !== (right[slot] ?? 0)) return false;
  }
  return true;
}

/** The slots of the packed state at an offset. */
export function slotsAt(layout: StateLayout, words: Int32Array, offset: number): Int32Array {
  const slots = new Int32Array(layout.slotCount);
  layout.unpack(words, offset, slots);
  return slots;
}

/**
 * Replaces the contents of a buffer by the successors of the state with these slots, in the layout
 * of the system.
 *
 * @returns The state, packed.
 */
export function expandSlots(
  system: Pick<TransitionSystem, 'layout' | 'expand'>,
  slots: Int32Array,
  sink: Successors,
): Int32Array {
  for (;;) {
    const { layout } = system;
    const words = new Int32Array(layout.wordCount);
    layout.pack(slots, words, 0);
    sink.clear();
    sink.generated = 0;
    system.expand(words, 0, sink);
    if (system.layout === layout) return words;
  }
}

/** A path with its actions. */
export interface Walked {
  /** The slots of the states, from the initial state on. */
  readonly path: readonly Int32Array[];
  /** The numbers of the actions between them. */
  readonly actions: readonly number[];
}

/** A copy of an array with room for at least `needed` integers, and for twice as many as before. */
export function longer(array: Int32Array<ArrayBuffer>, needed: number): Int32Array<ArrayBuffer> {
  const copy = new Int32Array(Math.max(needed, array.length * 2));
  copy.set(array);
  return copy;
}

/** The maximum number of deadlocked states to cache. */
const knownMax = 2 ** 16;

/**
 * Decides whether a state is deadlocked: neither it nor any state that repairs alone can reach
 * enables an action that makes progress. An enabled fault doesn't prevent a deadlock, whatever it
 * would enable in turn.
 *
 * If the system doesn't define the roles of its actions, a state is deadlocked if no action is
 * enabled.
 *
 * Cost: one lookup for most states. Otherwise one expansion of each state that repairs can reach.
 */
export class Deadlocks {
  readonly #system: TransitionSystem;
  readonly #sink = new Successors();
  /**
   * A cache of each action's role, by number. A search looks up at least one role for each state.
   */
  readonly #roles: ActionRole[] = [];
  /**
   * The slots of known deadlocked states, as text. Searches usually reach the repaired states
   * first.
   */
  readonly #known = new Set<string>();

  constructor(system: TransitionSystem) {
    this.#system = system;
  }

  /**
   * Whether an action that makes progress leads to one of the successors from `first` on. If not,
   * the state may still enable a stuttering step that counts as progress.
   */
  hasProgress({ actions, count }: Successors, first: number): boolean {
    for (let item = first; item < count; item += 1) {
      if (this.roleOf(actions[item]!) === 'progress') return true;
    }
    return false;
  }

  /** Whether the state with these slots is deadlocked. This can change the system's layout. */
  isDeadlocked(slots: Int32Array): boolean {
    const seen = new Set([slots.join()]);
    const open = [slots];
    for (let state = open.pop(); state !== undefined; state = open.pop()) {
      const repaired = this.#repairsOf(state);
      if (repaired === undefined) return false;
      for (const next of repaired) {
        const text = next.join();
        if (seen.has(text) || this.#known.has(text)) continue;
        seen.add(text);
        open.push(next);
      }
    }
    this.#remember(seen);
    return true;
  }

  /** The states that one repair can reach. Undefined if progress is enabled. */
  #repairsOf(state: Int32Array): readonly Int32Array[] | undefined {
    const sink = this.#sink;
    expandSlots(this.#system, state, sink);
    const { layout } = this.#system;
    if (this.hasProgress(sink, 0)) return undefined;
    const slots = new Int32Array(layout.slotCount);
    slots.set(state);
    if (sink.generated > sink.count && this.#hasIdleProgress(slots)) return undefined;
    const repaired: Int32Array[] = [];
    for (let item = 0; item < sink.count; item += 1) {
      if (this.roleOf(sink.actions[item]!) !== 'repair') continue;
      repaired.push(slotsAt(layout, sink.words, item * layout.wordCount));
    }
    return repaired;
  }

  #hasIdleProgress(slots: Int32Array): boolean {
    const idle = this.#system.stutterNumbers?.(slots);
    return idle === undefined || idle.some((action) => this.roleOf(action) === 'progress');
  }

  /** The role of the action with this number, from a cache. */
  roleOf(action: number): ActionRole {
    return (this.#roles[action] ??= this.#system.roleOf?.(action) ?? 'progress');
  }

  #remember(states: ReadonlySet<string>): void {
    // Don't cache a state without repairs. Checking it again is as fast as a lookup.
    if (states.size === 1) return;
    if (this.#known.size + states.size > knownMax) this.#known.clear();
    for (const state of states) this.#known.add(state);
  }
}

/**
 * Tells which steps between different states may be on a cycle. The arrays are in the system's
 * memory.
 */
export interface Recurrence {
  /** For each action, 1 if a step with it may be on a cycle. */
  readonly actions: Int32Array;
  /**
   * For each value of each slot, its strongly connected component in the graph of that slot's
   * changes. A step that leaves a component isn't on a cycle. `SlotTables.slotBase` says where each
   * slot's values start.
   */
  readonly components: Int32Array;
}
