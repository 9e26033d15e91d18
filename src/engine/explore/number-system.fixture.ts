import { SLOT_BASE, ZOBRIST } from './kernel/fields.ts';
import { KernelMemory } from './kernel/memory.ts';
import type { ActionRole, StateLayout, Successors, TransitionSystem } from './transition-system.ts';
import { mixBits } from '../../base/random.ts';

/** The definition of a number system. */
export interface NumberSystemOptions {
  readonly starts: readonly number[];
  /**
   * The successors of a number, in order. The number itself stands for a step that changes nothing.
   */
  readonly next: (state: number) => readonly number[];
  /** Whether the layout grows from one word to two when a state reaches 16. False by default. */
  readonly grows?: boolean;
  /** The role of the action that leads to a state. By default, every action makes progress. */
  readonly roleOf?: (to: number) => ActionRole;
  /** The hash of a state. By default, a well-mixed one. */
  readonly hash?: (state: number) => number;
  readonly memory?: KernelMemory;
}

/** A transition system whose states are whole numbers, for tests. */
export class NumberSystem implements TransitionSystem {
  layout: StateLayout;
  readonly #options: NumberSystemOptions;
  readonly #hash: (state: number) => number;
  readonly memory: KernelMemory;
  /** The hash of each number so far. */
  #hashes: Int32Array;

  constructor(options: NumberSystemOptions) {
    this.#options = options;
    this.#hash = options.hash ?? mixed;
    this.layout = options.grows === true ? numberLayout(1) : numberLayout(2);
    this.memory = options.memory ?? new KernelMemory();
    this.#hashes = this.memory.allocate(16);
    this.memory.point(SLOT_BASE, this.memory.allocate(1));
    this.memory.point(ZOBRIST, this.#hashes);
  }

  hashOf(words: Int32Array, offset: number): number {
    return this.#hash(numberAt(this.layout, words, offset));
  }

  roleOf(action: number): ActionRole {
    return this.#options.roleOf?.(action) ?? 'progress';
  }

  initial(sink: Successors): void {
    this.#write(this.#options.starts, sink);
  }

  expand(words: Int32Array, offset: number, sink: Successors): void {
    const found = this.#options.next(numberAt(this.layout, words, offset));
    if (this.layout.wordCount === 1 && found.some((state) => state >= 16)) {
      this.layout = numberLayout(2);
      return;
    }
    this.#write(found, sink);
  }

  /** The hash of a number. Also enters it in the table that the kernel reads. */
  hashFor(state: number): number {
    if (state >= this.#hashes.length) {
      const longer = this.memory.allocate(2 * state);
      longer.set(this.#hashes);
      this.memory.free(this.#hashes);
      this.#hashes = longer;
      this.memory.point(ZOBRIST, longer);
    }
    return (this.#hashes[state] = this.#hash(state));
  }

  #write(states: readonly number[], sink: Successors): void {
    const { wordCount } = this.layout;
    sink.reserve(states.length, wordCount);
    for (const [action, state] of states.entries()) {
      this.layout.pack(Int32Array.of(state), sink.words, sink.count * wordCount);
      sink.hashes[sink.count] = this.hashFor(state);
      // If roles are defined, an action is identified by the state that it leads to.
      sink.actions[sink.count] = this.#options.roleOf === undefined ? action : state;
      sink.count += 1;
      sink.generated += 1;
    }
  }
}

/** Packs a number into two words, or into one if it is below 16. */
export function numberLayout(wordCount: 1 | 2): StateLayout {
  const isShort = wordCount === 1;
  return {
    wordCount,
    slotCount: 1,
    // The kernel only reads these fields to compute a hash.
    wordOf: [wordCount - 1],
    shiftOf: [0],
    maskOf: [isShort ? 15 : 2 ** 31 - 1],
    unpack: (words, offset, slots) => {
      slots[0] = words[offset + wordCount - 1]! & (isShort ? 15 : -1);
    },
    pack: (slots, words, offset) => {
      words[offset] = (1 << 31) | (isShort ? slots[0]! : 0);
      if (!isShort) words[offset + 1] = slots[0]!;
    },
  };
}

/** The number that is packed at an offset. */
export function numberAt(layout: StateLayout, words: Int32Array, offset: number): number {
  const slots = new Int32Array(1);
  layout.unpack(words, offset, slots);
  return slots[0]!;
}

/** Mixes the bits of a number, like the finalizer of MurmurHash3. */
export function mixed(state: number): number {
  return mixBits(Math.imul(state + 1, 0x9e3779b1)) | 0;
}
