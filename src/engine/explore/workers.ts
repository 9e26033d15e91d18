import type { StateStore } from './state-store.ts';
import type { Successors, TransitionSystem } from './transition-system.ts';

/** The threads that a breadth-first search may use. The result is the same for any number. */
export interface Workers {
  /** The number of threads, including the one that searches. */
  readonly count: number;
  /**
   * Starts a worker thread. The thread must pass the messages that it receives to `roundWorker`.
   */
  readonly start: () => WorkerThread;
  /** How work is divided. Only tests change it. */
  readonly shape: RoundShape;
  /**
   * Creates the object that expands states with these threads. This function is passed in, so that
   * the lab, which has no threads, doesn't bundle that code.
   */
  readonly open: (system: TransitionSystem, store: StateStore, workers: Workers) => Rounds;
}

/** A running thread. */
export interface WorkerThread {
  readonly postMessage: (message: object) => void;
  readonly terminate: () => unknown;
}

/** When threads start, and how work is divided among them. */
export interface RoundShape {
  /**
   * The number of states that a thread takes at once. Neighbors share successors, so larger chunks
   * find fewer duplicates.
   */
  readonly chunkStates: number;
  /** The maximum number of chunks in a round. */
  readonly chunksMax: number;
  /** Threads are only used if a level has at least this many states left to expand. */
  readonly statesMin: number;
  /**
   * Threads are only used while the number of new table entries and uncached tests per state is at
   * most this value.
   */
  readonly workPerStateMax: number;
  /** The time after which the search gives up on a thread that doesn't finish. */
  readonly waitMaxMs: number;
  /**
   * The number of tests to run before their results are cached for the threads: see `TestTable`.
   */
  readonly testsMin?: number;
}

/** Expands ranges of states with several threads, one round at a time: see `ParallelRounds`. */
export interface Rounds {
  /** Whether the threads have ended. From then on, the search has to expand all states itself. */
  readonly isClosed: boolean;
  /** The maximum number of states in a round. */
  readonly statesMax: number;
  /**
   * Expands states from `first` on.
   *
   * @param levelEnd - The index after the last state of the level.
   * @returns Undefined if the round's results must be discarded. Then call `undo`.
   */
  readonly run: (
    first: number,
    levelEnd: number,
    tests: SharedTests,
    own: OwnPart,
  ) => RoundResult | undefined;
  /** Removes the states of a discarded round. The store must have the system's current layout. */
  readonly undo: () => void;
  /** Ends the threads. */
  readonly close: () => void;
}

/** The results of tests that all threads read: addresses of a `TestTable`, or 0 without tests. */
export interface SharedTests {
  readonly states: number;
  readonly steps: number;
  /** Whether `states` also has the results of a constraint. */
  readonly isConstrained: boolean;
}

/**
 * The work that the main thread does in a round. Each function returns false if a check finds
 * something or throws.
 */
export interface OwnPart {
  /** The buffer into which `expand` writes. */
  readonly successors: () => Successors;
  /**
   * Expands a state, and checks it for a deadlock and its steps for violations. It doesn't check
   * the successor states.
   */
  readonly expand: (state: number) => boolean;
  /** Checks a new state. */
  readonly checkState: (words: Int32Array, offset: number) => boolean;
}

/** The result of a completed round, whose new states are now stored. */
export interface RoundResult {
  /** The index after the last expanded state. */
  readonly end: number;
  readonly generated: number;
  readonly outside: number;
}

/** The number of new states for which a round reserves room, for each state that it expands. */
const arrivalsPerState = 4;
/** The maximum number of new states in a round. */
export function newStatesMax({ chunkStates, chunksMax }: RoundShape): number {
  return arrivalsPerState * chunkStates * chunksMax;
}
