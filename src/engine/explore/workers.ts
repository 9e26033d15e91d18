import type { StateStore } from './state-store.ts';
import type { Successors, TransitionSystem } from './transition-system.ts';

/** The threads that a breadth-first search may use. The result is the same for any number. */
export interface Workers {
  /** The number of threads, including the one that searches. */
  readonly count: number;
  /** Starts a thread that passes its messages to a `roundWorker`. */
  readonly start: () => WorkerThread;
  /** How work is divided. Only tests change it. */
  readonly shape: RoundShape;
  /** Prepares rounds. It comes with the threads, because the lab has none and needs no code for them. */
  readonly open: (system: TransitionSystem, store: StateStore, workers: Workers) => Rounds;
}

/** A running thread. */
export interface WorkerThread {
  readonly postMessage: (message: object) => void;
  readonly terminate: () => unknown;
}

/** When threads start, and how work is divided among them. */
export interface RoundShape {
  /** The number of states that a thread takes at once. Neighbors share successors, so larger chunks find fewer duplicates. */
  readonly chunkStates: number;
  /** The maximum number of chunks in a round. */
  readonly chunksMax: number;
  /** The number of states to expand in a level for which threads are used. */
  readonly statesMin: number;
  /** Threads are used only while the table entries to compute and the tests to run, for each state, are at most this. */
  readonly workPerStateMax: number;
  /** The time after which the search gives up on a thread that doesn't finish. */
  readonly waitMaxMs: number;
  /** The number of tests before threads can do without them, see `TestTable`. */
  readonly testsMin?: number;
}

/** See `ParallelRounds`. */
export interface Rounds {
  /** Whether the threads have ended. From then on, the search has to expand all states itself. */
  readonly isClosed: boolean;
  /** The maximum number of states in a round. */
  readonly statesMax: number;
  /**
   * Expands states from `first` on.
   *
   * @param levelEnd - The index after the last state of the level.
   * @returns Undefined if the round is void. Then call `undo`.
   */
  readonly run: (
    first: number,
    levelEnd: number,
    tests: SharedTests,
    own: OwnPart,
  ) => RoundResult | undefined;
  /** Forgets the states of a void round. The store must have the layout of the system. */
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

/** What a search does itself in a round. Each function returns false if a check finds something or fails. */
export interface OwnPart {
  /** The buffer into which `expand` writes. */
  readonly successors: () => Successors;
  /** Expands a state and checks everything about it but its successors. */
  readonly expand: (state: number) => boolean;
  /** Checks a new state. */
  readonly checkState: (words: Int32Array, offset: number) => boolean;
}

/** A round whose new states are stored. */
export interface RoundResult {
  /** The index after the last expanded state. */
  readonly end: number;
  readonly generated: number;
  readonly outside: number;
}

/** The room for new states in a round, for each state to expand. */
const arrivalsPerState = 4;
/** The maximum number of new states in a round. */
export function newStatesMax({ chunkStates, chunksMax }: RoundShape): number {
  return arrivalsPerState * chunkStates * chunksMax;
}
