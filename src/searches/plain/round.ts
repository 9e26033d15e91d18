/**
 * The data that the threads of a parallel search share. In a *round*, they expand a stretch of the
 * breadth-first queue, which is divided into chunks.
 */
import type { MemoryPart } from '../../engine/explore/kernel/memory.ts';
import type { Successors } from '../../engine/explore/transition-system.ts';
import type { SharedTests } from '../../engine/explore/workers.ts';

/** The shared arrays into which the threads of a parallel search write the results of one round. */
export interface RoundBuffers {
  readonly wordCount: number;
  /**
   * The new states that this round has found, in any order. Each entry has the state's words, its
   * first parent and its hash.
   */
  readonly arrivals: Int32Array;
  /**
   * The number of integers that one state takes in `arrivals`, the list of the new states of a
   * round.
   */
  readonly arrivalLength: number;
  /**
   * For each chunk of the queue, a log of the new states found from it, with room for
   * `notesPerChunk` entries and an end marker. See `arrive` in `kernel.ts`.
   */
  readonly log: Int32Array;
  readonly notesPerChunk: number;
  /**
   * Workers leave some states for the main thread to expand. This records the new states that the
   * main thread finds from them: one log for each chunk of the queue, each with an end marker.
   */
  readonly leftLog: Int32Array;
  /**
   * For each chunk of the queue, `chunkFields` integers that locate its entries in `log` and
   * `leftLog`.
   */
  readonly chunks: Int32Array;
  /** The states that the workers couldn't expand and have left to the main thread, in any order. */
  readonly left: Int32Array;
  /** The indices in `arrivals` of the new states that may violate a property, in any order. */
  readonly doubtful: Int32Array;
  /** The shared counters, each an array with a single integer for use with `Atomics`. */
  readonly counters: Readonly<Record<RoundCounter, Int32Array>>;
}

/**
 * The number of integers per chunk in `RoundBuffers.chunks`: the number of its entries in `log`,
 * and the start and number of its entries in `leftLog`.
 */
export const chunkFields = 3;

/**
 * The threads of a parallel search log the new states that they find. One entry takes this many
 * integers, and records a new state, its place in the hash table, and a state that leads to it.
 */
export const noteLength = 4;

/**
 * The phases of a round, in order. In `mainThreadOnly`, the main thread expands the states that the
 * workers have left.
 */
export const phases = { expanding: 0, mainThreadOnly: 1, numbering: 2, ended: 3 } as const;
/**
 * The shared counter `phase` advances by this much in each round, so that it identifies both the
 * round and its phase.
 */
export const phasesPerRound = 4;

/**
 * The names of the counters that the threads of a parallel round share.
 *
 * - `phase`: `phasesPerRound` times the number of the latest round, plus one of `phases`
 * - `busy`: the number of threads that may be working
 * - `failed`: 1 if there was no room or a thread has failed, so that the round is void
 * - `counted`, `nextIndex`: the number of chunks whose new states have indices, and the index after
 *   these states
 * - the others: how much has been taken of the chunks, arrivals and so on, and the sums of
 *   `generated` and `outside`
 */
export type RoundCounter =
  | 'phase'
  | 'busy'
  | 'failed'
  | 'chunk'
  | 'numbered'
  | 'counted'
  | 'nextIndex'
  | 'arrivals'
  | 'left'
  | 'doubtful'
  | 'generated'
  | 'outside';

/**
 * One round of a parallel search: the stored states from `first` up to `end`, which the threads
 * expand in chunks.
 */
export interface Round {
  /** The address of the state store in the shared memory. */
  readonly store: number;
  readonly tests: SharedTests;
  readonly number: number;
  readonly first: number;
  readonly end: number;
  readonly chunkStates: number;
}

/**
 * The message that starts a round in a worker thread. If an optional field is absent, its previous
 * value stays valid.
 */
export interface RoundMessage {
  /**
   * The memory for the receiving thread's private buffers. It is only sent if the thread needs more
   * than it has.
   */
  readonly memory?: MemoryPart | undefined;
  /**
   * A view of the whole shared memory of the search. It is sent again in each round, because the
   * memory may have grown.
   */
  readonly buffer?: Int32Array;
  readonly buffers?: RoundBuffers | undefined;
  /**
   * Whether the thread must clear its cache of recently seen states, because a round was undone or
   * states are now packed differently.
   */
  readonly forgets?: boolean | undefined;
  readonly round: Round;
}

/** What one thread does in the rounds of a parallel search. */
export interface RoundWorker {
  /**
   * Does a worker thread's part of one round: expands states, and then gives the new states their
   * numbers.
   */
  readonly run: (message: RoundMessage) => void;
  /** Takes chunks of the round's states from the queue and expands them, until no chunk is left. */
  readonly expand: (message: RoundMessage) => void;
  /**
   * For the main thread: inserts the successors of a state that the workers have left to it.
   *
   * @param parent - The state whose successors these are.
   * @param noted - The number of entries in `leftLog` before the call.
   * @returns The number of entries in `leftLog` after the call.
   */
  readonly add: (successors: Successors, parent: number, noted: number) => number;
  /**
   * Gives the new states of a round their final numbers and stores them, chunk by chunk, until no
   * chunk is left.
   */
  readonly number: () => void;
}
