import { ARRIVAL, ARRIVALS, LAST, LOG, LOGGED } from '../../engine/explore/kernel/fields.ts';
import { KernelMemory } from '../../engine/explore/kernel/memory.ts';
import { RecentStates } from '../../engine/explore/recent-states.ts';
import {
  chunkFields,
  noteLength,
  type Round,
  type RoundBuffers,
  type RoundMessage,
  type RoundWorker,
} from './round.ts';
import { longer, Successors } from '../../engine/explore/transition-system.ts';

/** The number of successors after which they are inserted. */
const successorsMin = 2048;
/** The maximum number of arrivals for which a thread takes room at once. */
const arrivalsPerBlock = 256;
/** A thread that waits a minute for its turn assumes that another one has ended. */
const turnWaitMs = 100;
const turnWaitsMax = 600;

/**
 * Creates a worker. Each thread of a search has one.
 *
 * @param memory - The memory of the search, in its own thread.
 */
export function roundWorker(memory?: KernelMemory): RoundWorker {
  return new Thread(memory);
}

/** The buffers of a thread. */
class OwnBuffers {
  readonly memory: KernelMemory;
  readonly sink: Successors;
  readonly recent: RecentStates;
  /** What the kernel knows about the part of this thread in a round: see `arrive`. */
  readonly part: Int32Array;

  constructor(memory: KernelMemory) {
    this.memory = memory;
    this.sink = new Successors(memory);
    this.recent = new RecentStates(memory);
    this.part = memory.allocate(16);
  }
}

class Thread implements RoundWorker {
  #own: OwnBuffers | undefined;
  #buffers: RoundBuffers | undefined;
  #round: Round | undefined;
  #chunkCount = 0;
  /** The end of the block of arrivals that this thread has taken. */
  #arrivalsEnd = 0;
  #left = new Int32Array(1024);
  #leftCount = 0;
  #doubtful: number[] = [];
  #outside = 0;

  constructor(memory: KernelMemory | undefined) {
    this.#own = memory && new OwnBuffers(memory);
  }

  readonly run = (message: RoundMessage): void => {
    this.#receive(message);
    const { phase } = this.#buffers!.counters;
    const start = 4 * message.round.number;
    if (!this.#workIn(start, () => this.#expandChunks(message.round))) return;
    for (;;) {
      const now = Atomics.load(phase, 0);
      if (now > start + 1) break;
      Atomics.wait(phase, 0, now);
    }
    this.#workIn(start + 2, this.number);
  };

  readonly expand = (message: RoundMessage): void => {
    this.#receive(message);
    this.#expandChunks(message.round);
  };

  readonly add = (batch: Successors, parent: number, noted: number): number => {
    const { leftLog } = this.#buffers!;
    this.#beginLog(leftLog, noted);
    batch.parents.fill(parent, 0, batch.count);
    return this.#insert(batch, leftLog.length / noteLength - this.#chunkCount);
  };

  readonly number = (): void => {
    const { memory } = this.#own!;
    const { chunks, counters, arrivals, log, leftLog, notesPerChunk } = this.#buffers!;
    const { kernel } = memory;
    const states = memory.addressOf(arrivals);
    const others = memory.addressOf(leftLog);
    for (;;) {
      const chunk = Atomics.add(counters.numbered, 0, 1);
      if (chunk >= this.#chunkCount) return;
      const [noted = 0, left = 0, leftNoted = 0] = chunks.subarray(chunkFields * chunk);
      const notes = memory.addressOf(log) + 4 * noteLength * chunk * (notesPerChunk + 1);
      const other = others + 4 * noteLength * left;
      const { store } = this.#round!;
      const count =
        kernel.countNew(store, states, notes, noted) +
        kernel.countNew(store, states, other, leftNoted);
      const first = this.#takeIndices(chunk, count);
      if (first === undefined) return;
      kernel.numberNew(store, states, notes, other, first);
    }
  };

  /** Takes the indices for the new states of a chunk, after the chunks before it. Returns the first, unless a thread has failed. */
  #takeIndices(chunk: number, count: number): number | undefined {
    const { counted, nextIndex, failed } = this.#buffers!.counters;
    for (let waits = 0, done; (done = Atomics.load(counted, 0)) < chunk; waits += 1) {
      if (waits === turnWaitsMax) this.#fail();
      if (Atomics.load(failed, 0) === 1) return undefined;
      Atomics.wait(counted, 0, done, turnWaitMs);
    }
    const first = Atomics.add(nextIndex, 0, count);
    Atomics.add(counted, 0, 1);
    Atomics.notify(counted, 0);
    return first;
  }

  #receive({ memory, buffer, buffers, forgets, round }: RoundMessage): void {
    if (memory !== undefined) this.#own = new OwnBuffers(new KernelMemory(memory));
    if (buffer !== undefined) this.#own!.memory.buffer = buffer;
    this.#buffers = buffers ?? this.#buffers!;
    this.#round = round;
    if (forgets === true) this.#own!.recent.clear(this.#buffers);
  }

  /** Works if the round is in this phase. */
  #workIn(phase: number, work: () => void): boolean {
    const { counters } = this.#buffers!;
    Atomics.add(counters.busy, 0, 1);
    const isInPhase = Atomics.load(counters.phase, 0) === phase;
    try {
      if (isInPhase) work();
    } catch {
      this.#fail();
    }
    Atomics.sub(counters.busy, 0, 1);
    Atomics.notify(counters.busy, 0);
    return isInPhase;
  }

  #fail(): void {
    Atomics.store(this.#buffers!.counters.failed, 0, 1);
  }

  #expandChunks(round: Round): void {
    const { memory, sink, part } = this.#own!;
    const { counters, arrivals } = this.#buffers!;
    memory.point(memory.addressOf(part) + ARRIVALS, arrivals);
    this.#chunkCount = Math.ceil((round.end - round.first) / round.chunkStates);
    part[ARRIVAL / 4] = this.#arrivalsEnd = 0;
    this.#leftCount = this.#outside = sink.generated = 0;
    this.#doubtful = [];
    while (Atomics.load(counters.failed, 0) === 0) {
      const chunk = Atomics.add(counters.chunk, 0, 1);
      if (chunk >= this.#chunkCount) break;
      this.#expandChunk(chunk, round);
    }
    this.#share('left', this.#left.subarray(0, this.#leftCount));
    this.#share('doubtful', this.#doubtful);
    Atomics.add(counters.generated, 0, sink.generated);
    Atomics.add(counters.outside, 0, this.#outside);
  }

  #expandChunk(chunk: number, { first, end, chunkStates }: Round): void {
    const { sink } = this.#own!;
    const { chunks, log, notesPerChunk } = this.#buffers!;
    const chunkEnd = Math.min(end, first + (chunk + 1) * chunkStates);
    const start = chunk * (notesPerChunk + 1);
    this.#beginLog(log, start);
    let state = first + chunk * chunkStates;
    let noted = start;
    while (state < chunkEnd) {
      sink.clear();
      // A state for which there is no room would be left to the search.
      sink.reserve(2 * successorsMin, this.#buffers!.wordCount);
      while (state < chunkEnd && sink.count < successorsMin) state = this.#expand(state, chunkEnd);
      noted = this.#insert(sink, start + notesPerChunk);
    }
    log[noteLength * noted + 2] = LAST;
    chunks[chunkFields * chunk] = noted - start;
  }

  /** Expands states into the buffer, or leaves the first one to the search. Returns the state after them. */
  #expand(state: number, end: number): number {
    const { sink, recent } = this.#own!;
    const { store, tests } = this.#round!;
    const { steps, isConstrained } = tests;
    const { count, generated } = sink;
    const from = { address: store, wordCount: this.#buffers!.wordCount };
    const next = isConstrained
      ? sink.expandAll(from, { first: state, end: state + 1, enough: LAST, steps })
      : sink.expandAll(from, { first: state, end, enough: successorsMin, recent, steps });
    const isExpanded = next > state && (!isConstrained || this.#removeOutside(count));
    if (isExpanded && isConstrained) recent.dropRecent(sink, count);
    if (isExpanded) return next;
    sink.count = count;
    sink.generated = generated;
    if (this.#leftCount === this.#left.length) {
      this.#left = longer(this.#left, this.#leftCount + 1);
    }
    this.#left[this.#leftCount] = state;
    this.#leftCount += 1;
    return state + 1;
  }

  /** Removes the successors from `first` on that are outside the constraint. Returns false if a result is unknown. */
  #removeOutside(first: number): boolean {
    const { sink, memory } = this.#own!;
    const { states } = this.#round!.tests;
    const kept = memory.kernel.removeOutside(sink.address, states, first, sink.count);
    if (kept < 0) return false;
    this.#outside += sink.count - kept;
    sink.count = kept;
    return true;
  }

  /** Lets this thread write its notes into a log, from a note on. */
  #beginLog(log: Int32Array, note: number): void {
    const { memory, part } = this.#own!;
    memory.point(memory.addressOf(part) + LOG, log);
    part[LOGGED / 4] = note;
  }

  /**
   * Inserts the states of a buffer, and looks for new ones in which a test may find something.
   *
   * @param notesMax - The room in the log.
   * @returns The number of notes in the log.
   */
  #insert(batch: Successors, notesMax: number): number {
    const { memory, part } = this.#own!;
    const { store, tests } = this.#round!;
    memory.kernel.readAhead(batch.address, store, batch.count);
    for (let item = 0; item < batch.count;) {
      const first = this.#nextArrival();
      const end = Math.min(batch.count, item + this.#arrivalsEnd - first);
      if (end === item || part[LOGGED / 4]! + end - item > notesMax) {
        this.#fail();
        break;
      }
      memory.kernel.arrive(batch.address, store, memory.addressOf(part), item, end);
      if (tests.states !== 0) this.#doubt(first, part[ARRIVAL / 4]!);
      item = end;
    }
    return part[LOGGED / 4]!;
  }

  /** Notes the arrivals from one to another in which a test may find something. */
  #doubt(first: number, end: number): void {
    const { memory } = this.#own!;
    const { kernel } = memory;
    const { arrivals, arrivalLength } = this.#buffers!;
    const { states: tests } = this.#round!.tests;
    const list = memory.addressOf(arrivals);
    const size = 4 * arrivalLength;
    const next = (arrival: number) => kernel.nextOpenIn(list, size, tests, arrival, end);
    for (let arrival = next(first); arrival < end; arrival = next(arrival + 1)) {
      this.#doubtful.push(arrival);
    }
  }

  /** The place for the next new state. There is room for it and others, unless it is the end of the block. */
  #nextArrival(): number {
    const { part } = this.#own!;
    const { counters, arrivals, arrivalLength } = this.#buffers!;
    const next = part[ARRIVAL / 4]!;
    if (next < this.#arrivalsEnd) return next;
    const block = Atomics.add(counters.arrivals, 0, arrivalsPerBlock);
    const end = Math.min(block + arrivalsPerBlock, Math.floor(arrivals.length / arrivalLength));
    this.#arrivalsEnd = end;
    return (part[ARRIVAL / 4] = Math.min(block, end));
  }

  /** Takes room in a shared list and writes there. */
  #share(list: 'left' | 'doubtful', items: ArrayLike<number>): void {
    const buffers = this.#buffers!;
    const to = Atomics.add(buffers.counters[list], 0, items.length);
    if (to + items.length > buffers[list].length) this.#fail();
    else buffers[list].set(items, to);
  }
}
