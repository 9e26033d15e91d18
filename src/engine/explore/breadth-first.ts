import { FaultlineError } from '../../base/errors.ts';
import { DeadlockChecks } from './border.ts';
import { CheapestFirst, type CostOrder } from './cheapest-first.ts';
import type { Check, Finding, StateTest } from './checks.ts';
import { batchSuccessorsMin, Expander, type ExpanderOptions } from './expander.ts';
import type { Explored } from './explored.ts';
import { Levels } from './levels.ts';
import { storedPathTo, type SearchedLevels } from './paths.ts';
import { finish, type Pausable } from './pausable.ts';
import type { RemainingStates } from './remaining-states.ts';
import type { SavedSearch, SearchSnapshot } from './saved-search.ts';
import { SearchRounds } from './search-rounds.ts';
import { Snapshots, type BatchStart } from './snapshots.ts';
import type { StateStore } from './state-store.ts';
import { nothingInside, StoredChecks } from './stored-checks.ts';
import type { Questions } from './test-table.ts';
import { slotsAt } from './transition-system.ts';
import type { Workers } from './workers.ts';

/** The limits that can end a search early. */
export interface Limits {
  readonly statesMax: number;
  /** The maximum number of states on a path, including the initial state. */
  readonly depthMax: number;
  /** The memory for states, parents and hash table, and for the tables of the system. */
  readonly bytesMax: number;
  /**
   * The number of successors in a batch. The search can only stop between batches. The default of
   * 2048 is chosen for speed.
   */
  readonly batchMin?: number | undefined;
}

/**
 * Why a search ended. `complete` means that every reachable state within the depth and the
 * constraint was found.
 */
export type Ending = 'complete' | 'stopped' | 'statesMax' | 'bytesMax';

/** The progress of a search. */
export interface Progress {
  readonly distinct: number;
  readonly generated: number;
  /** The number of states found but not yet expanded. */
  readonly frontier: number;
  /**
   * The number of states on the longest of all shortest paths, including the initial state, as in
   * TLC.
   */
  readonly depth: number;
  readonly bytes: number;
  /** How many states are probably still to be found. Undefined if unknown. */
  readonly remaining?: RemainingStates | undefined;
}

/**
 * Visits every reachable state in breadth-first order, so that each finding has a shortest path.
 *
 * The search expands a batch of states into a buffer, removes recently visited states, and inserts
 * the rest in order. The loops are short, so that the processor can overlap waits for memory. The
 * result is the same as when states are expanded one by one.
 *
 * The store is also the queue. It numbers states in the order in which they are found, so a state
 * is never nearer to the start than one with a smaller index. Between batches, the states before
 * `#next` are expanded, and the states before `#checked` have been tested. A batch never spans two
 * levels, so the first finding of each check has the least depth. A limit can end the search inside
 * a batch; a saved search then repeats that batch from `#beforeBatch`.
 *
 * With a `CostOrder`, the search is breadth-first only within each bound, and its paths may be
 * longer: see `CheapestFirst`.
 *
 * Cost: one probe of the store for each generated state, and `StateStore` bytes for each distinct
 * state.
 * Source: Holzmann, "Explicit-State Model Checking", Handbook of Model Checking, 2018, ch. 5.
 */
export class BreadthFirst {
  readonly store: StateStore;
  readonly findings: Finding[] = [];
  /** How often a state was rejected by the constraint. */
  constrained = 0;
  /** Whether states at the maximum depth were not expanded. */
  depthCut = false;
  ending: Ending | undefined;
  /**
   * Present if the search visits states in order of cost, such as the number of faults that they
   * need.
   */
  readonly cheapest: CheapestFirst | undefined;

  readonly #limits: Limits;
  readonly #stopAfter: (finding: Finding) => boolean;
  readonly #checks: StoredChecks;
  /** The memory of the system's tables after the last batch. */
  #systemBytes = 0;
  #measuredAt = -1;
  readonly #expander: Expander;
  readonly #deadlocks: DeadlockChecks;
  /** Expands states with several threads. Undefined without workers. */
  readonly #rounds: SearchRounds | undefined;
  readonly #levels = new Levels();
  /** The first state that isn't expanded. */
  #next = 0;
  /**
   * The first state of the current batch. It is before `#next` if threads have expanded a part of
   * the batch.
   */
  #batchStart = 0;
  /** The first state that isn't checked. */
  #checked = 0;
  /**
   * The stored state that is being expanded or checked. While a successor in the buffer is checked,
   * its parent: see `Checker.item`.
   */
  #indexInHand = -1;
  readonly #chosenParents = new Map<number, number>();
  /** The number of states on the path to the finding that ended the search. */
  #depthFound = 0;
  /** False before the first call of `advance`, and after one that threw an error. */
  #isBetweenBatches = false;
  /** The rest of a batch that has paused. */
  #batch: Pausable<void> | undefined;
  #isPauseDue: (() => boolean) | undefined;
  readonly #snapshots = new Snapshots();
  /**
   * The counters before the current batch. If a limit ends the search during the batch, a resumed
   * search starts from these counters.
   */
  #beforeBatch: BatchStart | undefined;

  constructor(
    options: ExpanderOptions & {
      readonly checks: readonly Check[];
      readonly limits: Limits;
      /** States outside the constraint are checked, but neither counted nor expanded. */
      readonly constraint?: StateTest | undefined;
      /** What the constraint reads from states. Its result must depend on nothing else. */
      readonly constraintQuestions?: Questions | undefined;
      /** Whether the search can stop at this finding. */
      readonly stopAfter?: (finding: Finding) => boolean;
      /** Other threads to use. They change nothing but the time that the search takes. */
      readonly workers?: Workers | undefined;
      /**
       * Visits states in order of cost. This needs `hasParents`, and can't be combined with
       * threads, a maximum depth or saving.
       */
      readonly order?: CostOrder | undefined;
    },
  ) {
    const { system, checks, limits, workers, shape } = options;
    const { constraint: includes, constraintQuestions: questions } = options;
    this.#limits = limits;
    this.cheapest = options.order && new CheapestFirst(options.order);
    this.#stopAfter = options.stopAfter ?? (() => false);
    const constraint = includes && { includes, questions };
    const testsMin = shape?.testsMin ?? workers?.shape.testsMin;
    this.#checks = new StoredChecks(system, checks, constraint, testsMin);
    this.#expander = new Expander(options);
    this.store = this.#expander.store;
    this.#deadlocks = new DeadlockChecks(this.#expander, this.#checks, {
      findings: this.findings,
      report: (finding) => this.#found(finding),
      visit: (state) => (this.#indexInHand = state),
      hasRejected: () => this.constrained > 0,
      levels: () => this.#searchedLevels(),
    });
    this.#rounds = workers && new SearchRounds(workers, this.#expander, this.#checks, limits);
  }

  /**
   * Continues until about this many more states have been expanded, or the search ends.
   *
   * @param isPauseDue - Called after slow work on a state. If it returns true, the search returns
   *   at once, and the next call continues the batch. Pauses don't change the result.
   * @returns Whether there is more to do.
   */
  advance(states: number, isPauseDue?: () => boolean): boolean {
    this.#isPauseDue = isPauseDue;
    // After an error, the cache of recent states can contain successors that were never stored.
    if (!this.#isBetweenBatches && this.#levels.depth > 0) {
      this.#expander.recent.clear(this.store.layout);
    }
    this.#isBetweenBatches = false;
    if (this.#levels.depth === 0) this.#begin();
    const until = this.#next + states;
    const goesOn = () =>
      this.ending === undefined && !this.#deadlocks.isAtBorder && this.#next < until;
    while (this.#batch !== undefined || goesOn()) {
      const batch = this.#batch ?? (this.#expandRound() ? undefined : this.#expandBatch());
      this.#batch = undefined;
      if (batch?.next().done === false) {
        this.#batch = batch;
        this.#isBetweenBatches = true;
        return true;
      }
      this.#endLevel();
      if (isPauseDue?.() === true) break;
    }
    if (this.ending === undefined && this.#deadlocks.advanceBorder()) this.ending ??= 'complete';
    if (this.cheapest === undefined) this.#deadlocks.preferSimplest();
    this.#isBetweenBatches = true;
    if (this.ending !== undefined) this.close();
    return this.ending === undefined;
  }

  /**
   * Continues a search by cost with the next higher bound, once it has found all states within the
   * current one.
   */
  raiseBound(): void {
    this.ending = undefined;
    this.#deadlocks.closeBorder();
    this.#next = this.#batchStart = this.cheapest!.raise(this.store);
  }

  /** Whether the constraint, the maximum depth or the bound has excluded states. */
  get isBounded(): boolean {
    return this.depthCut || this.constrained > 0 || this.cheapest?.isCut === true;
  }

  /** The number of successors so far. */
  get generated(): number {
    return this.#expander.sink.generated;
  }

  /** The number of deadlocked states. See `Deadlocks`. */
  get stuck(): number {
    return this.#deadlocks.count;
  }

  /**
   * Whether states beyond the bounds were tested for deadlocks. The tables then have steps that the
   * search hasn't taken.
   */
  get hasProbedBorder(): boolean {
    return this.#deadlocks.hasProbedBorder;
  }

  /** The index of the first state in each level. */
  get levelStarts(): readonly number[] {
    return this.#levels.starts;
  }

  /** Whether the search has paused in the middle of a batch. */
  get isInBatch(): boolean {
    return this.#batch !== undefined;
  }

  /** Ends the worker threads. The search can still continue in the calling thread. */
  close(): void {
    this.#rounds?.close();
  }

  /** Stores and checks the initial states. */
  #begin(): void {
    const { sink } = this.#expander;
    if (sink.count === 0) {
      throw new FaultlineError('FL401', 'There is no initial state.', 'give each role an input.');
    }
    this.#levels.depth = 1;
    sink.parents.fill(-1, 0, sink.count);
    finish(this.#insertAll(0));
    if (this.store.count === 0 && this.constrained > 0) {
      // Attribute the error to the first initial state.
      this.#checks.item = 0;
      throw nothingInside();
    }
    sink.clear();
    this.#levels.end = this.store.count;
    finish(this.#checkNew());
    this.#cutAtDepth();
  }

  /**
   * Expands many states at once with several threads. Returns false if the calling thread has to
   * expand the next states alone.
   */
  #expandRound(): boolean {
    const isInBatch = this.#batchStart < this.#next;
    const round = this.#rounds?.run(this.#next, this.#levels.end, isInBatch);
    if (round === undefined) return false;
    this.#next = round.next;
    this.#deadlocks.skipTo(round.next, round.stuck);
    this.constrained += round.constrained;
    // The threads have checked the new states.
    this.#checked = this.store.count;
    return true;
  }

  /** Expands the next states into the buffer, stores the new successors, and checks them. */
  *#expandBatch(): Pausable<void> {
    this.#beforeBatch = this.#batchNow();
    const { store } = this;
    const { sink } = this.#expander;
    const end = yield* this.#fillBatch(this.#expander.batchCount(this.#batchStart, this.#next));
    // These states are being expanded a second time, and their steps were counted the first time.
    if (this.cheapest?.isRaising === true) sink.generated = this.#beforeBatch.generated;
    if (this.ending === undefined) {
      if (
        this.#checks.constraint === undefined &&
        store.count + sink.count <= this.#limits.statesMax
      ) {
        store.addAll(sink);
        this.#next = end;
      } else this.#next = yield* this.#insertAll(end);
    }
    sink.clear();
    yield* this.#checkNew();
    this.#checks.closeUselessTables(store.count);
    this.#batchStart = this.#next;
  }

  /**
   * Expands states of the current level until the buffer is nearly full. Returns the index of the
   * first unexpanded state.
   *
   * @param known - The number of successors that the batch already has.
   */
  *#fillBatch(known: number): Pausable<number> {
    const expander = this.#expander;
    const { sink, system, recent } = expander;
    const start = sink.generated;
    const enough = Math.max(1, (this.#limits.batchMin ?? batchSuccessorsMin) - known);
    const { end } = this.#levels;
    // A state outside the constraint isn't stored, and must be counted each time it occurs. So with
    // a constraint, not every successor may enter the cache of recent states.
    const storesAll = this.#checks.constraint === undefined;
    // A search by cost skips some steps, but with the cache of recent states the kernel assumes
    // that every successor gets stored.
    const cache = this.cheapest === undefined ? recent : undefined;
    let index = this.#next;
    while (index < end && this.ending === undefined) {
      const more = enough - sink.droppedCount;
      if (sink.count >= more) break;
      const { steps } = this.#checks.results;
      const isKernelEnough =
        expander.isTable && (steps !== 0 || this.#checks.open.step.length === 0);
      const { count, generated } = sink;
      const { computed } = system;
      const next = isKernelEnough
        ? expander.expandAll({ first: index, end, enough: more, recent: cache, steps, storesAll })
        : index;
      let isDeadlocked = false;
      if (next === index) {
        if (this.#pauses()) yield;
        this.#indexInHand = index;
        isDeadlocked = expander.expand(index);
      }
      if (expander.isOutgrown) {
        expander.relayout();
        sink.generated = start;
        index = this.#next;
        continue;
      }
      if (next > index) {
        this.#filter(count);
        index = next;
        continue;
      }
      // The tables now have all entries for this state, so let the kernel expand it again and
      // continue.
      if (isKernelEnough && computed !== system.computed && !isDeadlocked) {
        sink.count = count;
        sink.generated = generated;
        continue;
      }
      if (isDeadlocked) this.#deadlocks.check(index);
      this.#filter(count);
      this.#checkSteps(index, count);
      system.represent?.(sink, count);
      sink.parents.fill(index, count, sink.count);
      recent.dropRecent(sink, count, storesAll);
      index += 1;
    }
    return index;
  }

  #filter(first: number): void {
    this.cheapest?.filter(this.#expander.sink, first, this.store.layout.wordCount);
  }

  /** Checks the steps from a state. Its successors start at `first` in the buffer. */
  #checkSteps(index: number, first: number): void {
    const { store } = this;
    const { sink } = this.#expander;
    this.#checks.findInSteps(store, index, { sink, first }, (check, offset) => {
      this.#found({ check, from: index, slots: this.#slotsOf(offset) });
    });
    for (const { index: check, findsFrom } of this.#checks.open.step) {
      if (findsFrom?.(store.segmentOf(index), store.offsetOf(index)) === true)
        this.#found({ check, from: index, slots: undefined });
    }
  }

  #pauses(): boolean {
    return this.ending === undefined && this.#isPauseDue?.() === true;
  }

  /**
   * Ends a search that has found every state. If a deadlock check is open, the unexpanded states at
   * the bounds are tested first.
   */
  #complete(): void {
    const isBounded = this.depthCut || this.constrained > 0;
    if (isBounded && this.#checks.open.deadlock.length > 0) this.#deadlocks.openBorder(this.#next);
    else this.ending = 'complete';
  }

  /**
   * Stores the new states of a batch that satisfy the constraint, up to the limit on states.
   *
   * @param end - The index after the last expanded state.
   * @returns `end`, or the state that was being expanded when the search ended.
   */
  *#insertAll(end: number): Pausable<number> {
    const { store } = this;
    const { sink } = this.#expander;
    let last = end;
    store.readAhead(sink);
    for (let item = this.#nextNew(0); item < sink.count; item = this.#nextNew(item)) {
      const parent = sink.parents[item]!;
      // Stop only between two parents, so that the successors of a state are stored together.
      if (this.ending !== undefined && parent !== last) return last;
      last = parent;
      if (this.#checks.constraint === undefined || this.#isInside(item)) {
        if (store.count >= this.#limits.statesMax) {
          this.ending ??= 'statesMax';
          return parent;
        }
        store.addNew(sink, item);
      }
      item += 1;
      if (item < sink.count && this.#pauses()) yield;
    }
    return this.ending === undefined ? end : last;
  }

  /**
   * Finds the next new state in the batch, from `item` on, for which the constraint has to be
   * evaluated. New states before it that are known to satisfy the constraint are stored.
   */
  #nextNew(item: number): number {
    const { store } = this;
    const { sink } = this.#expander;
    const { states: tests, isConstrained } = this.#checks.results;
    const more = sink.count - item;
    const isAllowed = store.hasRoomFor(more) && store.count + more <= this.#limits.statesMax;
    if (!isConstrained || tests === 0 || !isAllowed || this.ending !== undefined) {
      return store.nextNew(sink, item);
    }
    const [next, outside] = store.addInside(sink, item, tests, this.#expander.recent);
    this.constrained += outside;
    return next;
  }

  /** Whether a new state satisfies the constraint. If not, it is checked but not stored. */
  #isInside(item: number): boolean {
    const { words, parents } = this.#expander.sink;
    const offset = item * this.store.layout.wordCount;
    this.#indexInHand = parents[item]!;
    this.#checks.item = item;
    const inside = this.#checks.includes(words, offset);
    if (!inside) {
      this.constrained += 1;
      this.#checkState(words, offset, false);
    }
    this.#checks.item = -1;
    return inside;
  }

  /** Checks the states that were added since the last call. */
  *#checkNew(): Pausable<void> {
    const { store } = this;
    for (let index = this.#checked; ; index += 1) {
      if (this.#checks.open.state.length === 0 || this.ending === 'stopped') break;
      const { states: tests } = this.#checks.results;
      if (tests !== 0) index = store.nextOpen(index, tests);
      if (index >= store.count) break;
      this.#indexInHand = index;
      this.#checkState(store.segmentOf(index), store.offsetOf(index), true);
      if (index + 1 < store.count && this.#pauses()) yield;
    }
    this.#checked = store.count;
  }

  #checkState(words: Int32Array, offset: number, isInside: boolean): void {
    for (const check of this.#checks.findInState(words, offset, isInside)) {
      this.#found({ check, ...this.current });
    }
  }

  /** The slots of a state in the buffer. */
  #slotsOf(offset: number): Int32Array {
    return slotsAt(this.store.layout, this.#expander.sink.words, offset);
  }

  #found(finding: Finding): void {
    this.findings.push(finding);
    this.#checks.close(finding.check);
    if (!this.#stopAfter(finding)) return;
    this.ending = 'stopped';
    const isInNextLevel =
      finding.from >= this.#levels.end || (finding.from >= 0 && finding.slots !== undefined);
    this.#depthFound = Math.max(this.#depthFound, this.#levels.depth + Number(isInNextLevel));
  }

  /** Starts the next level if the current one is finished and the limits allow it. */
  #endLevel(): void {
    this.#measureSystem();
    if (this.ending !== undefined) return;
    // The next batch may double the hash table, which can take a third of the memory.
    if (this.store.bytesAfter(2 * batchSuccessorsMin) + this.#systemBytes > this.#limits.bytesMax) {
      this.ending = 'bytesMax';
    }
    if (this.#next < this.#levels.end) return;
    if (this.cheapest !== undefined) this.cheapest.isRaising = false;
    if (this.store.count === this.#levels.end) {
      // All states have been found, so the memory limit no longer matters.
      this.ending = undefined;
      if (this.cheapest?.endsAt(this.explored) === false) this.raiseBound();
      else this.#complete();
      return;
    }
    this.#levels.next(this.store.count);
    this.#batchStart = this.#next;
    this.#cutAtDepth();
  }

  /**
   * Updates the estimate of the system's memory, but only if the system has computed something new.
   * Most batches of a large search only read its tables.
   */
  #measureSystem(): void {
    const { system } = this.#expander;
    const changes = (system.computed ?? 0) + this.#checks.testCount;
    if (system.isTable === true && changes === this.#measuredAt) return;
    this.#measuredAt = changes;
    this.#systemBytes = system.bytes ?? 0;
  }

  /** States at the maximum depth are checked but not expanded. */
  #cutAtDepth(): void {
    if (this.#levels.depth < this.#limits.depthMax) return;
    this.depthCut = true;
    if (this.ending === undefined) this.#complete();
  }

  /** The current progress and results. */
  progress(): Progress {
    const { cheapest, store, ending } = this;
    const { count, bytes } = store;
    return {
      distinct: count,
      generated: this.#expander.sink.generated,
      frontier: count - this.#next,
      depth: cheapest?.depthIn(store) ?? Math.max(this.#levels.depth, this.#depthFound),
      bytes: bytes + this.#systemBytes,
      remaining: (ending ?? cheapest) === undefined ? this.#levels.remaining(count) : undefined,
    };
  }

  /** The states found so far. */
  get explored(): Explored {
    const { system, store } = this.#expander;
    const expandedCount = this.cheapest?.isRaising === true ? this.#levels.end : this.#next;
    return { system, store, expandedCount, initialCount: this.#levels.initialCount };
  }

  /** The stored states on a shortest path to one of them, from an initial state on. */
  pathTo(state: number): readonly number[] {
    // The caller may have computed more steps since the search.
    if (!this.store.hasParents && this.#expander.isOutgrown) this.#expander.relayout();
    return storedPathTo(this.#searchedLevels(), state);
  }

  #searchedLevels(): SearchedLevels {
    const { starts, end } = this.#levels;
    const levels = [...starts, end, this.store.count];
    return { ...this.explored, levels, chosenParents: this.#chosenParents };
  }

  /** The state that is being expanded or checked. If a check throws, it was for this state. */
  get current(): Omit<Finding, 'check'> {
    const { item } = this.#checks;
    const slots = item < 0 ? undefined : this.#slotsOf(item * this.store.layout.wordCount);
    return { from: this.#indexInHand, slots };
  }

  /**
   * A snapshot from which the search can be resumed. Undefined if it can't be resumed from here,
   * for example because a finding has stopped it.
   */
  snapshot(): SearchSnapshot | undefined {
    const { steps } = this.#expander;
    if (steps === undefined || !this.#isBetweenBatches) return undefined;
    if (this.#deadlocks.isAtBorder && this.ending === undefined) return undefined;
    const isInBatch = this.ending === 'statesMax' || this.#batch !== undefined;
    const at = isInBatch ? this.#beforeBatch : this.#batchNow();
    if (at === undefined || this.ending === 'stopped') return undefined;
    return this.#snapshots.take(at, {
      store: this.store,
      steps,
      levels: this.#levels,
      findings: this.findings,
    });
  }

  #batchNow(): BatchStart {
    return {
      count: this.store.count,
      next: this.#next,
      batchStart: this.#batchStart,
      generated: this.#expander.sink.generated,
      constrained: this.constrained,
      stuck: this.stuck,
      findingCount: this.findings.length,
    };
  }

  /**
   * Resumes a saved search of the same system and checks. Requires the option `isSaved`. No
   * snapshot can be taken until restoring has finished.
   */
  *restore(saved: SavedSearch): Pausable<void> {
    const { counters } = saved;
    yield* this.#expander.restore(saved);
    this.#next = counters.next;
    this.#batchStart = counters.batchStart ?? counters.next;
    this.#checked = counters.count;
    this.#levels.depth = counters.depth;
    this.#levels.starts.splice(0, 1, ...counters.levels);
    this.#levels.end = counters.levelEnd;
    this.#expander.sink.generated = counters.generated;
    this.constrained = counters.constrained;
    this.#deadlocks.skipTo(counters.next, counters.stuck);
    yield* this.#checks.repeat(this.store, new Set(counters.findings.map(({ check }) => check)));
    for (const { slots, ...finding } of counters.findings) {
      this.findings.push({ ...finding, slots: slots && Int32Array.from(slots) });
      this.#checks.close(finding.check);
    }
    this.#cutAtDepth();
    this.#isBetweenBatches = true;
  }
}
