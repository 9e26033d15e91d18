import { FaultlineError } from '../../base/errors.ts';
import type { Pausable } from './pausable.ts';
import type { Deadlocks, Successors, TransitionSystem } from './transition-system.ts';

/** The lists of integers that a saved search consists of. */
export type SavedList = 'states' | 'parents' | 'steps';

/**
 * The counters and findings of a saved search: everything but its long lists. It can be written as
 * JSON.
 */
export interface SavedCounters {
  readonly wordCount: number;
  readonly count: number;
  readonly next: number;
  /**
   * The first state of the current batch. Present if threads have already expanded a part of the
   * batch.
   */
  readonly batchStart?: number | undefined;
  readonly generated: number;
  readonly depth: number;
  readonly levels: readonly number[];
  readonly levelEnd: number;
  readonly constrained: number;
  readonly stuck: number;
  /** The sum of the hashes of all states, modulo 2^32. */
  readonly hashes: number;
  readonly findings: readonly {
    readonly check: number;
    readonly from: number;
    readonly slots: readonly number[] | undefined;
  }[];
}

/** A search at a moment from which it can continue. */
export interface SearchSnapshot {
  readonly counters: SavedCounters;
  readonly lists: Readonly<Record<SavedList, SnapshotList>>;
}

/** A list of integers that is only appended to, as long as its `version` stays the same. */
export interface SnapshotList {
  readonly version: number;
  readonly length: number;
  /** The integers from an index on, in parts. They are valid until the search continues. */
  readonly from: (index: number) => Iterable<Int32Array>;
}

/** A saved search, as it is read back to be resumed. */
export interface SavedSearch {
  readonly counters: SavedCounters;
  readonly lengths: Readonly<Record<SavedList, number>>;
  /** Fills an array with the integers from an index on. */
  readonly read: (list: SavedList, index: number, into: Int32Array) => void;
}

/** Why the system computed something in a state: to expand it, or to test it for a deadlock. */
export type StepKind = 'expansion' | 'deadlock';

/**
 * The number of integers before the slots in each log entry: the slot count, the kind, the system's
 * `computed` count and a checksum of the successors.
 */
const headLength = 4;
const partLength = 2 ** 16;

/**
 * Records the expansions in which a system computed something for the first time.
 *
 * The numbers in a stored state mean nothing to another operating system process, because a system
 * assigns them in the order of its computations. Repeating these expansions in the same order
 * assigns the same numbers. Their successors are compared with a checksum. Every table entry is
 * used in one of the expansions, so any change in the system's behavior is noticed.
 *
 * Cost: 16 bytes and 4 per slot for each of these states.
 */
export class ComputedSteps {
  readonly #system: TransitionSystem;
  #integers = new Int32Array(partLength);
  #length = 0;

  constructor(system: TransitionSystem) {
    this.#system = system;
  }

  get list(): SnapshotList {
    return {
      version: 0,
      length: this.#length,
      from: (index) => [this.#integers.subarray(index, this.#length)],
    };
  }

  /** Records a step. `sink` has the successors from `first` on, unless the layout has changed. */
  add(kind: StepKind, slots: Int32Array, sink: Successors, first: number): void {
    const end = this.#length + headLength + slots.length;
    if (end > this.#integers.length) {
      const longer = new Int32Array(Math.max(end, 2 * this.#integers.length));
      longer.set(this.#integers);
      this.#integers = longer;
    }
    const head = [slots.length, Number(kind === 'deadlock'), this.#system.computed!];
    this.#integers.set([...head, sumOf(sink, first)], this.#length);
    this.#integers.set(slots, this.#length + headLength);
    this.#length = end;
  }

  /**
   * Repeats the logged expansions of a saved search.
   *
   * @throws FaultlineError `FL406` if an expansion has other successors now.
   */
  *repeat(saved: SavedSearch, sink: Successors, deadlocks: Deadlocks): Pausable<void> {
    const system = this.#system;
    this.#integers = new Int32Array(saved.lengths.steps);
    saved.read('steps', 0, this.#integers);
    while (this.#length < this.#integers.length) {
      const [slotCount, kind, computed, sum] = this.#integers.subarray(this.#length);
      const start = this.#length + headLength;
      const slots = this.#integers.slice(start, start + slotCount!);
      const { layout } = system;
      if (layout.slotCount !== slotCount) throw behavesDifferently();
      sink.clear();
      if (kind === 0) {
        const words = new Int32Array(layout.wordCount);
        layout.pack(slots, words, 0);
        system.expand(words, 0, sink);
        const isWhole = system.layout === layout;
        if (isWhole && !deadlocks.hasProgress(sink, 0)) deadlocks.isDeadlocked(slots);
      } else deadlocks.isDeadlocked(slots);
      const first = system.layout === layout ? 0 : sink.count;
      if (system.computed !== computed || sumOf(sink, first) !== sum) throw behavesDifferently();
      this.#length = start + slotCount;
      yield;
    }
    sink.clear();
  }
}

/** A checksum of the successors from `first` on, including their actions and their order. */
export function sumOf({ hashes, actions, count }: Successors, first: number): number {
  let sum = count - first;
  for (let item = first; item < count; item += 1) {
    sum = Math.imul(sum, 31) + (hashes[item]! ^ Math.imul(actions[item]! + 1, 0x9e3779b1));
  }
  return sum | 0;
}

/**
 * Thrown if a saved search can't be resumed, because the spec or Faultline now computes something
 * else than when it was saved.
 */
export class OutdatedSearch extends FaultlineError {
  constructor(difference: string) {
    super(
      'FL406',
      `The checkpoint can't be continued: ${difference}.`,
      'restore the spec and the version of Faultline, or start again with another folder.',
    );
  }
}

/** The error for a saved search of a system or of checks that no longer behave as they did. */
export function behavesDifferently(change = 'the protocol takes other steps'): OutdatedSearch {
  return new OutdatedSearch(`${change} than it did then`);
}
