import { ARRIVAL, ARRIVALS, LAST, LOG, LOGGED } from '../../engine/explore/kernel/fields.ts';
import { KernelMemory } from '../../engine/explore/kernel/memory.ts';
import { RecentStates } from '../../engine/explore/recent-states.ts';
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
import { longer, Successors } from '../../engine/explore/transition-system.ts';

/**
 * A thread collects at least this many successors before it inserts them into the shared hash
 * table.
 */
const successorsMin = 2048;
/** A thread reserves room for this many new states at a time in the shared list `arrivals`. */
const arrivalsPerBlock = 256;
/**
 * A thread that waits to number its new states checks for failures at this interval. After
 * `turnWaitsMax` checks, a minute, it assumes that another thread has died.
 */
const turnWaitMs = 100;
const turnWaitsMax = 600;

/**
 * Creates the object that expands states in one thread of a parallel search.
 *
 * @param memory - The memory of the search. Only the main thread passes it; the others get theirs
 *   in a message.
 */
export function roundWorker(memory?: KernelMemory): RoundWorker {
  return new Thread(memory);
}

/** The buffers that only one thread of a parallel search uses. */
class OwnBuffers {
  readonly memory: KernelMemory;
  readonly sink: Successors;
  readonly recent: RecentStates;
  /**
   * Where this thread records new states: the addresses of the shared array of new states and of a
   * log, and the next free position in each. The WebAssembly function `arrive` reads all four, and
   * advances the positions.
   */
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
  /** The end of the block that this thread has reserved in the shared list of new states. */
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
    const start = phasesPerRound * message.round.number;
    if (!this.#workIn(start, () => this.#expandChunks(message.round))) return;
    for (;;) {
      const now = Atomics.load(phase, 0);
      if (now > start + phases.mainThreadOnly) break;
      Atomics.wait(phase, 0, now);
    }
    this.#workIn(start + phases.numbering, this.number);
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

  /**
   * Reserves `count` state numbers for the new states of a chunk, once all earlier chunks have
   * theirs. Returns the first number, or undefined if a thread has failed.
   */
  #takeIndices(chunk: number, count: number): number | undefined {
    const { counted, nextIndex, failed } = this.#buffers!.counters;
    for (let waits = 0; ; waits += 1) {
      const done = Atomics.load(counted, 0);
      if (done >= chunk) break;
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

  /**
   * Calls `work` if the round is still in the given phase, and counts this thread as busy
   * meanwhile. Returns whether it has called `work`.
   */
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
    this.#arrivalsEnd = 0;
    part[ARRIVAL / 4] = 0;
    sink.generated = 0;
    this.#outside = 0;
    this.#leftCount = 0;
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
      // Reserve enough room, because a state whose successors don't fit would be left to the main
      // thread.
      sink.reserve(2 * successorsMin, this.#buffers!.wordCount);
      while (state < chunkEnd && sink.count < successorsMin) state = this.#expand(state, chunkEnd);
      noted = this.#insert(sink, start + notesPerChunk);
    }
    log[noteLength * noted + 2] = LAST;
    chunks[chunkFields * chunk] = noted - start;
  }

  /**
   * Computes the successors of one or more stored states, from the index `state` on, into this
   * thread's buffer. If it can't expand `state`, it leaves that state to the main thread. Returns
   * the index of the next state to expand.
   */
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

  /**
   * Removes the successors that violate the spec's `constraint` from this thread's buffer, from the
   * index `first` on. Returns false if the constraint's value isn't known yet for one of them.
   */
  #removeOutside(first: number): boolean {
    const { sink, memory } = this.#own!;
    const { states } = this.#round!.tests;
    const kept = memory.kernel.removeOutside(sink.address, states, first, sink.count);
    if (kept < 0) return false;
    this.#outside += sink.count - kept;
    sink.count = kept;
    return true;
  }

  /**
   * Makes the WebAssembly kernel record this thread's new states in `log`, starting at the entry
   * with the index `note`.
   */
  #beginLog(log: Int32Array, note: number): void {
    const { memory, part } = this.#own!;
    memory.point(memory.addressOf(part) + LOG, log);
    part[LOGGED / 4] = note;
  }

  /**
   * Inserts a batch of successors into the shared hash table, and records the new ones that may
   * violate a property.
   *
   * @param notesMax - The number of entries that fit into the log.
   * @returns The number of entries in the log afterwards.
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

  /**
   * Records which of the new states from `first` up to `end` may violate a property, so that the
   * main thread checks them.
   */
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

  /**
   * The index in `arrivals` for the next new state. Reserves another block if needed. The result
   * equals `#arrivalsEnd` if no room is left.
   */
  #nextArrival(): number {
    const { part } = this.#own!;
    const { counters, arrivals, arrivalLength } = this.#buffers!;
    const next = part[ARRIVAL / 4]!;
    if (next < this.#arrivalsEnd) return next;
    const block = Atomics.add(counters.arrivals, 0, arrivalsPerBlock);
    const end = Math.min(block + arrivalsPerBlock, Math.floor(arrivals.length / arrivalLength));
    this.#arrivalsEnd = end;
    const first = Math.min(block, end);
    part[ARRIVAL / 4] = first;
    return first;
  }

  /** Appends items to a list that all threads share. The round fails if they don't fit. */
  #share(list: 'left' | 'doubtful', items: ArrayLike<number>): void {
    const buffers = this.#buffers!;
    const to = Atomics.add(buffers.counters[list], 0, items.length);
    if (to + items.length > buffers[list].length) this.#fail();
    else buffers[list].set(items, to);
  }
}
