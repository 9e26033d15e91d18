import { FaultlineError } from '../../base/errors.ts';
import type { Ending, Limits, Progress } from '../../engine/explore/breadth-first.ts';
import type { Check, StateTest } from '../../engine/explore/checks.ts';
import { RecentStates } from '../../engine/explore/recent-states.ts';
import { ShardChecks } from './shard-checks.ts';
import { ShardFrames } from './shard-frames.ts';
import {
  ShardLog,
  type ShardError,
  type Inputs,
  type LevelResult,
  type ShardLink,
  type StateFound,
  type ShardTally,
} from './shard-log.ts';
import { ownersFor, type OwnerOf } from './shard-owners.ts';
import { SharedTables } from './shared-tables.ts';
import { StateStore } from '../../engine/explore/state-store.ts';
import {
  Deadlocks,
  NotComputed,
  sameSlots,
  slotsAt,
  Successors,
  type TransitionSystem,
} from '../../engine/explore/transition-system.ts';

/**
 * The maximum number of states in one `ask` entry of the shared log. Such an entry asks all
 * processes to compute the local steps that these states need.
 */
const askedStatesMax = 256;
const statesPerSlice = 1000;

/** The path to a violation, a witness or an error that a distributed search has found. */
export interface PathFound {
  /** The states on the path, from an initial state on, each in array form. */
  readonly path: readonly Int32Array[];
  /**
   * The successor of the path's last state, if the finding is about a step or about a state outside
   * the constraint.
   */
  readonly last: Int32Array | undefined;
}

/** What a distributed search is given. */
export interface ShardSearchOptions {
  readonly system: TransitionSystem;
  readonly link: ShardLink;
  /** How often the search has been restarted over the same connection. */
  readonly round: number;
  /**
   * Hashes of the spec and the options that the result depends on, by name. They must be the same
   * for all processes.
   */
  readonly about: Inputs;
  readonly checks: readonly Check[];
  readonly limits: Limits;
  /** States outside the constraint are checked, but neither counted nor expanded. */
  readonly constraint?: StateTest | undefined;
  /**
   * Whether the search can stop after this violation or witness, once the current depth is
   * finished.
   */
  readonly stopAfter: (finding: { readonly check: number }) => boolean;
  /**
   * Whether the process is running out of memory for other things than stored states, such as the
   * JavaScript heap.
   */
  readonly isShortOfMemory?: (() => boolean) | undefined;
  /**
   * Called at the end of the search, which has merged local states with equal data, such as objects
   * with keys in another order. Names the roles and monitors for which this process finds that
   * merged states behave differently.
   */
  readonly compare: () => readonly string[];
  /** Called regularly during the search. Rejecting the promise stops the search. */
  readonly pause: () => Promise<void>;
  /**
   * The number of states that every process of the cluster explores on its own, to decide how to
   * divide the states. Only tests change it.
   */
  readonly sampledStates?: number | undefined;
}

/**
 * One process's part of a breadth-first search that a cluster shares. The process stores and
 * expands its share of the states, its *shard*, and sends other states to the processes that store
 * them.
 *
 * All processes give the same ids to local states and messages, so a state means the same to all:
 * see `SharedTables`. The search goes on to the next depth once every shard has stored its states.
 * All decisions depend only on a shared log, so every process makes the same ones.
 *
 * A process that replaces a failed one reads the log and all states that were sent to its shard
 * from the beginning. It expands the states of finished depths again, but sends nothing about them.
 *
 * Cost: as for `BreadthFirst`, and for each step to another shard 4 bytes per word of the state, 4
 * for its predecessor, and one lookup in a hash table.
 */
export class ShardSearch {
  ending: Ending | undefined;
  readonly findings: (PathFound & { readonly check: number })[] = [];
  /** The error that ended the search, and the path to the state in which it occurred. */
  failure: (PathFound & { readonly error: FaultlineError }) | undefined;
  /**
   * The roles and monitors whose local states were merged because they have equal data, but turned
   * out to behave differently. If there are any, the search has to be repeated without merging
   * their states.
   */
  separated: readonly string[] = [];
  /** Whether states at the maximum depth were not expanded. */
  depthCut = false;

  readonly #options: ShardSearchOptions;
  readonly #system: TransitionSystem;
  readonly #link: ShardLink;
  readonly #log: ShardLog;
  readonly #frames: ShardFrames;
  readonly #checks: ShardChecks;
  readonly #ownerOf: OwnerOf;
  /**
   * The states of this shard. For each one's predecessor, it holds a hash instead of an index,
   * because the predecessor may be in another shard.
   */
  readonly #store: StateStore;
  readonly #tables: SharedTables;
  readonly #sink: Successors;
  readonly #recent: RecentStates;
  readonly #deadlocks: Deadlocks;

  /**
   * For each depth of the search, including the current one, the index in `#store` of its first
   * state.
   */
  readonly #levels: number[] = [0];
  /** The counts of states of all shards, summed over the finished depths of the search. */
  #total: ShardTally = { distinct: 0, generated: 0, constrained: 0, stuck: 0 };
  #bytes = 0;
  #depth = 0;
  /** The number of states of all shards at the last finished depth. */
  #frontier = 0;
  /** The counts of states of this shard at the current depth. */
  #tally = { generated: 0, constrained: 0, stuck: 0 };
  /** The number of stored states that have been checked. */
  #checkedCount = 0;
  #hasToldFull = false;

  constructor(options: ShardSearchOptions) {
    const { system, link, round } = options;
    this.#options = options;
    this.#system = system;
    this.#link = link;
    this.#sink = new Successors(system.memory);
    this.#recent = new RecentStates(system.memory);
    this.#ownerOf = ownersFor(options);
    system.initial(this.#sink);
    // Every process of the cluster generates the initial states. Only the first process counts
    // them, so that they aren't counted several times.
    if (link.shard === 0) this.#tally.generated = this.#sink.generated;
    this.#deadlocks = new Deadlocks(system);
    this.#tables = new SharedTables(system);
    this.#store = new StateStore(system);
    this.#recent.clear(system.layout);
    this.#log = new ShardLog(link, round, options.about);
    this.#frames = new ShardFrames(link, this.#log, round, this.#tables);
    this.#checks = new ShardChecks(options.checks, this.#log);
  }

  get constrained(): number {
    return this.#total.constrained;
  }

  /** The number of deadlocked states. See `Deadlocks`. */
  get stuck(): number {
    return this.#total.stuck;
  }

  /** The counts and the memory of all shards, up to the last finished depth of the search. */
  progress(): Progress {
    return {
      distinct: this.#total.distinct,
      generated: this.#total.generated,
      frontier: this.ending === 'complete' && !this.depthCut ? 0 : this.#frontier,
      depth: this.#depth,
      bytes: this.#bytes,
    };
  }

  /**
   * Searches until the processes have decided how the search ends.
   *
   * @throws FaultlineError `FL407` if the processes can't work together.
   */
  async run(): Promise<void> {
    // Store the initial states before reading the shared log, because its entries can change how
    // states are packed.
    this.#keepSuccessors(undefined);
    await this.#until(() => this.#log.isCurrent);
    let ending = await this.#findLevel();
    while (ending === undefined && !this.#isOver) ending = await this.#findLevel();
    const { failure } = this.#log;
    if (ending === undefined && failure !== undefined) {
      this.failure = { error: failure.error, ...(await this.#pathTo(failure.at, -1)) };
    } else {
      ending ??= 'bytesMax';
      for (const [index, found] of this.#checks.accepted.entries()) {
        this.findings.push({ check: found.check, ...(await this.#pathTo(found, index)) });
      }
    }
    this.separated = await this.#compareAll();
    this.ending = ending;
  }

  get #level(): number {
    return this.#levels.length - 1;
  }

  /**
   * Whether the search ends at the current depth, with an error or because a process has no more
   * memory.
   */
  get #isOver(): boolean {
    return this.#log.endsIn(this.#level);
  }

  /**
   * Finds the states at the next depth of the search: the initial states, or the successors of the
   * states at the last depth.
   */
  async #findLevel(): Promise<Ending | undefined> {
    const level = this.#level;
    const log = this.#log;
    if (level > 0) await this.#expandStates(this.#levels[level - 1]!, this.#levels[level]!);
    if (!this.#isOver) this.#frames.endLevel();
    await this.#until(() => this.#isOver || this.#frames.areComplete);
    if (!this.#isOver && log.noteOf('stored', level) === undefined) log.tell(this.#resultOf(level));
    await this.#until(() => this.#isOver || log.notesOfAll('stored', level) !== undefined);
    return this.#isOver ? undefined : this.#endLevel(log.notesOfAll('stored', level)!);
  }

  async #expandStates(from: number, end: number): Promise<void> {
    for (let state = from; state < end && !this.#isOver;) {
      const sliceEnd = Math.min(end, state + statesPerSlice);
      for (; state < sliceEnd; state += 1) this.#expand(state);
      this.#ask();
      this.#requireMemory();
      await this.#options.pause();
      this.#read();
      for (const ready of this.#tables.takeReady()) this.#expand(ready);
    }
    while (this.#tables.areWaiting && !this.#isOver) {
      this.#ask();
      await this.#until(() => this.#isOver || this.#tables.areReady);
      for (const ready of this.#tables.takeReady()) this.#expand(ready);
    }
  }

  /** Ends the search of all processes if this one has no more memory. */
  #requireMemory(): void {
    if (this.#hasToldFull) return;
    const { limits, isShortOfMemory } = this.#options;
    this.#hasToldFull =
      this.#store.bytesAfter(statesPerSlice) + (this.#system.bytes ?? 0) > limits.bytesMax ||
      isShortOfMemory?.() === true;
    if (this.#hasToldFull) this.#log.tell({ kind: 'full' });
  }

  /**
   * Asks all processes to compute the missing local steps that keep states of this shard from being
   * expanded.
   */
  #ask(): void {
    const states = this.#tables.takeAsks().map((state) => this.#describe(state));
    for (let from = 0; from < states.length; from += askedStatesMax) {
      this.#log.tell({ kind: 'ask', states: states.slice(from, from + askedStatesMax) });
    }
  }

  /**
   * Expands a state. If a local step that it needs hasn't been computed, the state waits until all
   * processes have computed that step.
   */
  #expand(state: number): void {
    const { layout } = this.#store;
    const words = this.#store.segmentOf(state);
    const offset = this.#store.offsetOf(state);
    const sink = this.#sink;
    sink.clear();
    sink.generated = 0;
    let isDeadlocked: boolean;
    try {
      this.#system.expand(words, offset, sink);
      isDeadlocked =
        sink.generated === 0 ||
        (!this.#deadlocks.hasProgress(sink, 0) &&
          this.#deadlocks.isDeadlocked(slotsAt(layout, words, offset)));
    } catch (error) {
      if (!(error instanceof NotComputed)) throw error;
      this.#tables.wait(state, error.missing);
      return;
    }
    this.#tally.generated += sink.generated;
    if (isDeadlocked) {
      this.#tally.stuck += 1;
      this.#checks.run('deadlock', words, offset, () => this.#describe(state));
    }
    if (this.#checks.checker.open.step.length > 0) this.#checkSteps(state);
    this.#system.represent?.(sink, 0);
    this.#keepSuccessors(state);
  }

  /**
   * Checks the step properties on the steps from a state. The successors of the state must be in
   * `#sink`.
   */
  #checkSteps(state: number): void {
    const { layout } = this.#store;
    const sink = this.#sink;
    const checks = this.#checks;
    const after = { sink, first: 0, wordCount: layout.wordCount };
    const describe = () => {
      const last = slotsAt(layout, sink.words, checks.checker.item * layout.wordCount);
      return { ...this.#describe(state), last: [...last] };
    };
    checks.test(describe, () => {
      const before = this.#store.segmentOf(state);
      const start = this.#store.offsetOf(state);
      checks.checker.findSteps(before, start, after, (found) => {
        for (const check of found) checks.add({ ...describe(), check });
      });
      return true;
    });
  }

  /**
   * Stores the successors that belong to this shard, and sends the others.
   *
   * @param state - The state whose successors are in `#sink`. Undefined for the initial states,
   *   which all processes have.
   */
  #keepSuccessors(state: number | undefined): void {
    const { constraint } = this.#options;
    const { layout } = this.#store;
    const store = this.#store;
    const sink = this.#sink;
    const parent = state === undefined ? 0 : this.#hashOf(state);
    // Skip recently seen successors only if there is no constraint. A state outside the constraint
    // isn't stored, and has to be counted each time it occurs.
    if (constraint === undefined) this.#recent.dropRecent(sink);
    const slots = new Int32Array(layout.slotCount);
    for (let item = 0; item < sink.count; item += 1) {
      const offset = item * layout.wordCount;
      const hash = sink.hashes[item]!;
      layout.unpack(sink.words, offset, slots);
      const owner = this.#ownerOf(slots);
      const isOwn = owner === this.#link.shard;
      if (state === undefined && !isOwn) continue;
      if (isOwn && store.has(sink.words, offset, hash)) continue;
      if (constraint !== undefined && !this.#isInside(constraint, offset, state)) continue;
      if (isOwn) store.addHere(hash, parent);
      else this.#frames.add(owner, sink.words, offset, parent);
    }
    this.#checkNew();
  }

  /** Whether a successor satisfies the constraint. If not, it is checked but not stored. */
  #isInside(constraint: StateTest, offset: number, state: number | undefined): boolean {
    const { words } = this.#sink;
    const describe = () => {
      const slots = [...slotsAt(this.#store.layout, words, offset)];
      if (state === undefined) return { check: -1, level: 0, slots, parent: 0 };
      return { ...this.#describe(state), last: slots };
    };
    const isInside = this.#checks.test(describe, () => constraint(words, offset));
    if (isInside !== false) return true;
    this.#tally.constrained += 1;
    this.#checks.run('state', words, offset, describe);
    return false;
  }

  /** Checks the states that were stored since the last call. */
  #checkNew(): void {
    const store = this.#store;
    for (let state = this.#checkedCount; state < store.count; state += 1) {
      this.#checks.run('state', store.segmentOf(state), store.offsetOf(state), () =>
        this.#describe(state),
      );
    }
    this.#checkedCount = store.count;
  }

  #resultOf(level: number): LevelResult {
    const distinct = this.#store.count - this.#levels[level]!;
    return {
      kind: 'stored',
      level,
      tally: { distinct, ...this.#tally },
      bytes: this.#store.bytes + (this.#system.bytes ?? 0),
      found: this.#checks.takeFound(),
      position: this.#tables.position,
      digest: this.#tables.digestAt(this.#tables.position),
    };
  }

  /**
   * Ends a breadth-first level by adding up the results of all shards. Returns why the search ends,
   * if it does.
   */
  #endLevel(results: readonly LevelResult[]): Ending | undefined {
    const { statesMax, depthMax } = this.#options.limits;
    for (const { tally, position, digest } of results) {
      if (this.#tables.digestAt(position) !== digest) throw differentTables();
      this.#total = sumOfTallies(this.#total, tally);
    }
    this.#bytes = results.reduce((sum, { bytes }) => sum + bytes, 0);
    const states = results.reduce((sum, { tally }) => sum + tally.distinct, 0);
    if (states > 0) {
      this.#depth += 1;
      this.#frontier = states;
    }
    this.#levels.push(this.#store.count);
    this.#tally = { generated: 0, constrained: 0, stuck: 0 };
    this.#frames.beginLevel(this.#level);
    const found = this.#checks.accept(results.flatMap((result) => result.found));
    if (found.some(this.#options.stopAfter)) return 'stopped';
    if (states === 0) return 'complete';
    if (this.#total.distinct > statesMax) return 'statesMax';
    this.depthCut = this.#depth >= depthMax;
    return this.depthCut ? 'complete' : undefined;
  }

  /**
   * The states on the path to a finding. Going backward, the process that stores each predecessor
   * announces it to the others.
   *
   * @param finding - Identifies the finding.
   */
  async #pathTo(found: StateFound, finding: number): Promise<PathFound> {
    const path: Int32Array[] = [];
    const last = found.last && Int32Array.from(found.last);
    for (let state = found; ;) {
      path.unshift(Int32Array.from(state.slots));
      if (state.level === 0) return { path, last };
      const known = () => this.#log.parentOf(finding, state);
      const own = known() === undefined ? this.#parentOf(state) : undefined;
      if (own !== undefined) this.#log.tell({ kind: 'parent', finding, state: own });
      await this.#until(() => known() !== undefined);
      state = known()!;
    }
  }

  /**
   * Looks for the predecessor of a state among this shard's states. Undefined if another shard
   * stores that predecessor.
   */
  #parentOf({ level, slots, parent }: StateFound): StateFound | undefined {
    const wanted = Int32Array.from(slots);
    const sink = this.#sink;
    for (let state = this.#levels[level - 1]!; state < this.#levels[level]!; state += 1) {
      if (this.#hashOf(state) !== parent) continue;
      sink.clear();
      this.#system.expand(this.#store.segmentOf(state), this.#store.offsetOf(state), sink);
      this.#system.represent?.(sink, 0);
      const { layout } = this.#store;
      for (let item = 0; item < sink.count; item += 1) {
        const next = slotsAt(layout, sink.words, item * layout.wordCount);
        if (sameSlots(next, wanted)) return this.#describe(state);
      }
    }
    return undefined;
  }

  async #compareAll(): Promise<readonly string[]> {
    const log = this.#log;
    if (log.noteOf('separated', 0) === undefined) {
      log.tell({ kind: 'separated', names: this.#options.compare() });
    }
    await this.#until(() => log.notesOfAll('separated', 0) !== undefined);
    return [...new Set(log.notesOfAll('separated', 0)!.flatMap(({ names }) => names))].sort();
  }

  /**
   * Processes the log entries and states that arrive from other processes, until a condition is
   * true.
   */
  async #until(condition: () => boolean): Promise<void> {
    this.#read();
    while (!condition()) {
      await this.#link.arrival();
      await this.#options.pause();
      this.#read();
    }
  }

  #read(): void {
    const compute = (states: readonly StateFound[]) => this.#compute(states);
    const store = (state: Int32Array, parent: number) => {
      const hash = this.#system.hashOf(state, 0);
      if (!this.#store.has(state, 0, hash)) this.#store.addHere(hash, parent);
    };
    // Read log entries first, because a batch of states may refer to local states that a log entry
    // introduces.
    while (this.#log.read(compute) || this.#frames.read(store)) this.#checkNew();
  }

  /**
   * Computes the local steps that the states in an `ask` entry of the log need. Returns the error
   * if the spec throws one.
   */
  #compute(states: readonly StateFound[]): ShardError | undefined {
    const { position } = this.#tables;
    let at = states[0]!;
    let failure: ShardError | undefined;
    try {
      this.#tables.compute(states, (state) => {
        at = state;
      });
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      failure = { at, error };
    }
    const { layout } = this.#tables;
    if (layout !== this.#store.layout) {
      this.#frames.sendAll(position);
      this.#store.relayout(layout);
      this.#recent.clear(layout);
    }
    return failure;
  }

  #hashOf(state: number): number {
    return this.#system.hashOf(this.#store.segmentOf(state), this.#store.offsetOf(state));
  }

  #describe(state: number): StateFound {
    const store = this.#store;
    return {
      check: -1,
      level: this.#levels.findLastIndex((first) => first <= state),
      slots: [...slotsAt(store.layout, store.segmentOf(state), store.offsetOf(state))],
      parent: store.parentOf(state),
    };
  }
}

function sumOfTallies(one: ShardTally, other: ShardTally): ShardTally {
  return {
    distinct: one.distinct + other.distinct,
    generated: one.generated + other.generated,
    constrained: one.constrained + other.constrained,
    stuck: one.stuck + other.stuck,
  };
}

function differentTables(): FaultlineError {
  return new FaultlineError(
    'FL407',
    'The processes of this job computed different steps of the protocol.',
    'install the same versions of Node and of all packages on every machine.',
  );
}
