/**
 * Spreads the plain search over several threads (`--workers`). The states get the same numbers as
 * with one thread, so counts and traces don't change.
 */
import { roundScript } from '../../base/embedded-scripts.ts';
import { kernelCode } from '../../engine/explore/kernel/code.ts';
import { ARRIVAL_BYTES, LAST } from '../../engine/explore/kernel/fields.ts';
import type { MemoryPart } from '../../engine/explore/kernel/memory.ts';
import { roundWorker } from './round-worker.ts';
import {
  chunkFields,
  noteLength,
  phases,
  phasesPerRound,
  type Round,
  type RoundBuffers,
  type RoundMessage,
  type RoundWorker,
} from './round.ts';
import type { StateStore } from '../../engine/explore/state-store.ts';
import type { StateLayout, TransitionSystem } from '../../engine/explore/transition-system.ts';
import {
  newStatesMax,
  type OwnPart,
  type RoundResult,
  type Rounds,
  type RoundShape,
  type SharedTests,
  type Workers,
  type WorkerThread,
} from '../../engine/explore/workers.ts';

/**
 * The default sizes of a round, in which the threads expand one stretch of the queue. They are
 * tuned for searches that take seconds.
 */
const defaultShape: RoundShape = {
  chunkStates: 16_384,
  chunksMax: 16,
  statesMin: 32_768,
  workPerStateMax: 1 / 50,
  waitMaxMs: 60_000,
};

/**
 * Lets a breadth-first search use several threads of Node, even more than there are cores. Usually,
 * `workers: 2` is enough.
 *
 * @param Worker - The class from `node:worker_threads`.
 * @param count - The number of threads, including the one that searches: 1 or more.
 *
 * @example
 * import { Worker } from 'node:worker_threads';
 * checkSync(twoPhaseCommit, { workers: searchWorkers(Worker, 2) });
 */
export function searchWorkers(Worker: NodeWorker, count: number): Workers {
  return {
    count,
    shape: defaultShape,
    open: (system, store, workers) => new ParallelRounds(system, store, workers),
    start: () => {
      const worker = new Worker(withKernel(roundScript()), { eval: true, execArgv: [], env: {} });
      // A thread that is still running must not keep the process alive, and one that fails must not
      // end it.
      worker.unref();
      worker.on('error', () => undefined);
      return worker;
    },
  };
}

type NodeWorker = new (
  source: string,
  options: { eval: true; execArgv: string[]; env: Record<string, string> },
) => WorkerThread & { unref: () => void; on: (event: 'error', listener: () => void) => unknown };

/**
 * Prepends the compiled WebAssembly kernel to the source of a worker thread. Without it, the thread
 * is so slow that the others mostly wait for it.
 */
function withKernel(program: string): string {
  const integers = kernelCode === undefined ? 0 : `[${kernelCode.join()}]`;
  return `'use strict'; const kernelIntegers = ${integers};\n${program}`;
}

/**
 * The log in which a thread records the new states of one chunk of the queue has room for this many
 * per expanded state. In the first chunk of a breadth-first level, almost every successor is new.
 */
const notesPerState = 16;
/**
 * A thread records the new states that it finds from one chunk of the queue in a log. The log has
 * room for this many extra entries, because successors are inserted in batches, and a whole batch
 * must fit.
 */
const notesMore = 2 ** 14;
/**
 * An upper bound on the number of new states in one round. It lets the index of a new state and
 * that of its parent be packed into one number.
 */
const arrivalsLimit = 2 ** 22;

/**
 * The memory for the private buffers of a thread, in integers: `partLength`, plus
 * `partLengthPerWord` for each word of a state.
 */
const partLength = 2 ** 20;
const partLengthPerWord = 2 ** 17;

/**
 * Expands the states of a level with several threads, in rounds.
 *
 * Each thread takes chunks of the queue, expands them and inserts the new states into the shared
 * hash table. A new state keeps its first parent in the order of the queue. So once all are
 * expanded, the new states get the same numbers as in a search by one thread. A worker leaves a
 * state to the main thread if a table entry is missing, a deadlock is possible, or a property may
 * be violated.
 *
 * A round that finds something, or runs out of room, is discarded. The main thread then expands
 * those states alone.
 *
 * Cost: 28 bytes for each new state of a round, and one more write to the table.
 */
class ParallelRounds implements Rounds {
  isClosed = false;
  readonly #system: TransitionSystem;
  readonly #store: StateStore;
  readonly #shape: RoundShape;
  readonly #threads: readonly WorkerThread[];
  readonly #own: RoundWorker;
  #layout: StateLayout | undefined;
  #buffers: RoundBuffers | undefined;
  /** For each worker thread, the memory for its private buffers. */
  readonly #parts: Int32Array[] = [];
  #arrays: readonly Int32Array[] = [];
  #round = 0;
  #isForgetful = true;

  constructor(system: TransitionSystem, store: StateStore, { count, start, shape }: Workers) {
    this.#system = system;
    this.#store = store;
    this.#shape = shape;
    this.#threads = Array.from({ length: count - 1 }, start);
    this.#own = roundWorker(system.memory);
  }

  get statesMax(): number {
    return this.#shape.chunkStates * this.#shape.chunksMax;
  }

  run(first: number, levelEnd: number, tests: SharedTests, own: OwnPart): RoundResult | undefined {
    const end = Math.min(levelEnd, first + this.statesMax);
    const message = this.#prepare(first, end, tests);
    const parts = this.#threads.map((_, thread) => this.#newPart(thread));
    const { memory } = this.#system;
    if (!memory.isShared) {
      this.close();
      return undefined;
    }
    const { counters } = this.#buffers!;
    this.#begin(phases.expanding);
    for (const [at, thread] of this.#threads.entries()) {
      thread.postMessage({ ...message, memory: parts[at], buffer: memory.buffer });
    }
    this.#own.expand(message);
    this.#begin(phases.mainThreadOnly);
    const isExpanded = this.#wait();
    const isDone = isExpanded && this.#expandLeft(message.round, own);
    if (isDone) {
      counters.nextIndex[0] = this.#store.count;
      this.#begin(phases.numbering);
      this.#own.number();
    }
    this.#begin(phases.ended);
    const isNumbered = this.#wait();
    if (!isDone || !isNumbered) return undefined;
    this.#store.count = counters.nextIndex[0]!;
    return {
      end,
      generated: counters.generated[0]!,
      outside: counters.outside[0]!,
    };
  }

  /**
   * Allocates memory for the private buffers of a thread. Undefined if the thread already has
   * enough. Unused memory costs nothing.
   */
  #newPart(thread: number): MemoryPart | undefined {
    const length = partLength + partLengthPerWord * this.#store.layout.wordCount;
    const { memory } = this.#system;
    const known = this.#parts[thread];
    if (known !== undefined && known.length >= length) return undefined;
    if (known !== undefined) memory.free(known);
    const part = memory.allocate(2 * length, false);
    this.#parts[thread] = part;
    return memory.partOf(part);
  }

  #begin(phase: (typeof phases)[keyof typeof phases]): void {
    const { counters } = this.#buffers!;
    Atomics.store(counters.phase, 0, phasesPerRound * this.#round + phase);
    Atomics.notify(counters.phase, 0);
  }

  /**
   * Resets the shared counters for a new round, and builds the message that tells the threads what
   * has changed since the last one.
   */
  #prepare(first: number, end: number, tests: SharedTests): RoundMessage {
    const store = this.#store;
    const isPacked = store.layout === this.#layout;
    const buffers = isPacked ? undefined : this.#newBuffers(store.layout.wordCount);
    this.#buffers = buffers ?? this.#buffers!;
    const { phase, busy, ...sums } = this.#buffers.counters;
    for (const sum of Object.values(sums)) sum[0] = 0;
    this.#layout = store.layout;
    store.reserve(newStatesMax(this.#shape));
    this.#round += 1;
    const forgets = this.#isForgetful || !isPacked;
    this.#isForgetful = false;
    return {
      buffers,
      forgets,
      round: {
        number: this.#round,
        store: store.address,
        tests,
        first,
        end,
        chunkStates: this.#shape.chunkStates,
      },
    };
  }

  #newBuffers(wordCount: number): RoundBuffers {
    const { chunkStates, chunksMax } = this.#shape;
    const arrivalsMax = newStatesMax(this.#shape);
    const arrivalLength = wordCount + ARRIVAL_BYTES / 4;
    const notesPerChunk = notesPerState * chunkStates + notesMore;
    const { memory } = this.#system;
    for (const array of this.#arrays) memory.free(array);
    const make = (length: number) => memory.allocate(length, false);
    const counter = () => shared(1);
    const buffers = {
      wordCount,
      notesPerChunk,
      arrivals: make(arrivalsMax * arrivalLength),
      arrivalLength,
      log: make(noteLength * (notesPerChunk + 1) * chunksMax),
      leftLog: make(noteLength * (arrivalsMax + (notesMore + 1) * chunksMax)),
      chunks: make(chunkFields * chunksMax),
      left: make(this.statesMax),
      doubtful: make(arrivalsMax),
      counters: {
        phase: counter(),
        busy: counter(),
        failed: counter(),
        chunk: counter(),
        numbered: counter(),
        counted: counter(),
        nextIndex: counter(),
        arrivals: counter(),
        left: counter(),
        doubtful: counter(),
        generated: counter(),
        outside: counter(),
      },
    };
    const { arrivals, log, leftLog, chunks, left, doubtful } = buffers;
    this.#arrays = [arrivals, log, leftLog, chunks, left, doubtful];
    return buffers;
  }

  /**
   * Waits until no other thread is working. Returns false if a thread has failed or timed out,
   * probably for lack of memory.
   */
  #wait(): boolean {
    const { busy, failed } = this.#buffers!.counters;
    for (;;) {
      const count = Atomics.load(busy, 0);
      if (count === 0) return failed[0] === 0;
      if (Atomics.wait(busy, 0, count, this.#shape.waitMaxMs) === 'timed-out') {
        // Another thread hasn't finished in time, so end all workers. The main thread can do all
        // the work alone.
        this.close();
        return false;
      }
    }
  }

  /**
   * In the main thread, expands the states that the workers have skipped, and checks the new states
   * that may violate a property. It follows the order of the queue, so nothing is computed after a
   * finding that could end the search.
   */
  #expandLeft({ first, end, chunkStates }: Round, own: OwnPart): boolean {
    const { left, leftLog, chunks, counters, arrivals, arrivalLength: size } = this.#buffers!;
    const states = left.slice(0, counters.left[0]).sort();
    const doubtful = this.#doubtful();
    let doubt = 0;
    const areQuietBefore = (state: number) => {
      for (; doubt < doubtful.length; doubt += 1) {
        const arrival = doubtful[doubt]! % arrivalsLimit;
        if (Math.floor(doubtful[doubt]! / arrivalsLimit) >= state) return true;
        if (!own.checkState(arrivals, arrival * size)) return false;
      }
      return true;
    };
    let at = 0;
    let noted = 0;
    for (let chunk = 0; first + chunk * chunkStates < end; chunk += 1) {
      const chunkEnd = first + (chunk + 1) * chunkStates;
      chunks[chunkFields * chunk + 1] = noted;
      for (; at < states.length && states[at]! < chunkEnd; at += 1) {
        const state = states[at]!;
        if (!areQuietBefore(state) || !own.expand(state)) return false;
        const before = noted;
        noted = this.#own.add(own.successors(), state, before);
        if (counters.failed[0] === 1) return false;
        for (let note = before; note < noted; note += 1) {
          if (!own.checkState(arrivals, leftLog[noteLength * note]! * size)) return false;
        }
      }
      chunks[chunkFields * chunk + 2] = noted - chunks[chunkFields * chunk + 1]!;
      leftLog[noteLength * noted + 2] = LAST;
      noted += 1;
    }
    return areQuietBefore(end);
  }

  /**
   * The new states that may violate a property, sorted by parent. Each is encoded as
   * `parent * arrivalsLimit + arrival`.
   */
  #doubtful(): Float64Array {
    const { doubtful, counters, arrivals, arrivalLength } = this.#buffers!;
    const { wordCount } = this.#store.layout;
    return Float64Array.from(
      doubtful.subarray(0, counters.doubtful[0]),
      (arrival) => arrivals[arrival * arrivalLength + wordCount]! * arrivalsLimit + arrival,
    ).sort();
  }

  undo(): void {
    this.#store.reindex();
    this.#isForgetful = true;
  }

  close(): void {
    for (const thread of this.#threads) void thread.terminate();
    this.isClosed = true;
  }
}

function shared(length: number): Int32Array {
  return new Int32Array(new SharedArrayBuffer(4 * length));
}
