/**
 * Lets the schedule run the breadth-first search in short slices, and counts its work. `plain`,
 * `reduced` and `symmetric` are this search with different options. `plain-run.ts` states what it
 * proves.
 */
import { growthOfLargeData, mayGrow } from '../growth.ts';
import { DataWork } from '../../engine/system/data-work.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import type { SearchOutcome } from '../outcome.ts';
import type { SlicedSearch, EarlyTrace, SearchStatus } from '../sliced-search.ts';
import type { ModelFact } from '../model-facts.ts';
import { ownWorkOf, workOfSearch } from '../work.ts';
import type { AidedOptions } from '../options.ts';
import { PlainRun, type PlainRunOptions } from './plain-run.ts';

/**
 * The search aims at this much work between two pauses, and adapts the number of states that it
 * expands at a time.
 */
const sliceWork = 30_000;
const firstSliceStates = 20;
const sliceStatesMax = 1000;
/**
 * If the caller has set `isOutOfTime`, the search pauses after this many states, because one state
 * with many events can take a tenth of a second.
 */
const timedSliceStates = 5;
/**
 * A search that gives up first looks for a liveness violation among its states, but only if it has
 * done this much work.
 */
const cyclesWorkMin = 15_000_000;

/**
 * The search tests its states for signs of a growing value whenever its work has risen by this
 * factor.
 */
const growthTestFactor = 1.5;

/** The breadth-first search, with or without reductions. */
export class ExplicitSearch implements SlicedSearch {
  readonly run: PlainRun;
  work = 0;
  localSteps = 0;
  readonly #options: AidedOptions & PlainRunOptions;
  /**
   * For each breadth-first depth, the number of states at all smaller depths. If the search starts
   * again, the old numbers stay until the new search reaches their depth.
   */
  readonly #statesBefore: number[] = [];
  /**
   * The breadth-first search that `run` is using, which is replaced if `run` starts again. `levels`
   * and `findings` say how many of that search's depths and traces this class has already read.
   */
  #seen: Pick<PlainRun, 'system' | 'search'> & { levels: number; findings: number };
  /**
   * The properties for which the method `newTraces` has already returned a trace, so that none is
   * reported twice.
   */
  readonly #told = new Set<string>();
  #beforeRestart = { work: 0, localSteps: 0 };
  #data: DataWork;
  #slice = firstSliceStates;
  #isCutByStates = false;
  /** Whether `facts` has reported that the messages in flight are unbounded. */
  #isKnownEndless = false;
  /**
   * The amount of work at which `facts` next tests the states for a growing value. Infinity once it
   * has found one.
   */
  #growthAt = 0;

  constructor(model: Model, options: AidedOptions & PlainRunOptions) {
    this.#options = options;
    this.run = new PlainRun(model, options);
    this.#data = new DataWork(this.run.system);
    this.#seen = { system: this.run.system, search: this.run.search, levels: 0, findings: 0 };
  }

  get tables(): StateSlots {
    return this.run.system.stateSlots;
  }

  get isInSlice(): boolean {
    return this.run.isInSlice;
  }

  get isAtMilestone(): boolean {
    return !this.#isKnownEndless && this.run.isEndless();
  }

  advance(): boolean {
    const { run, work: before } = this;
    const { isOutOfTime, checkpoint, symmetry, aids } = this.#options;
    const hasMore = run.advance(isOutOfTime === undefined ? this.#slice : timedSliceStates);
    if (hasMore && checkpoint?.isDue() === true) this.#save();
    if (run.isInSlice) return hasMore;
    const { system, search } = this.#seen;
    const ofSymmetry = symmetry === true ? aids.workOfSymmetry(system, search.generated) : 0;
    this.#data.charge();
    this.work = this.#beforeRestart.work + workOfSearch(this.#seen) + ofSymmetry + this.#data.work;
    this.localSteps = this.#beforeRestart.localSteps + system.localSteps;
    const statesMax = Math.max(sliceStatesMax, run.search.store.count >> 9);
    const isLong = this.work - before > sliceWork;
    this.#slice = isLong ? Math.ceil(this.#slice / 2) : Math.min(2 * this.#slice, statesMax);
    if (run.system !== this.#seen.system) {
      this.#seen = { system: run.system, search: run.search, levels: 0, findings: 0 };
      this.#beforeRestart = { work: this.work, localSteps: this.localSteps };
      this.#data = new DataWork(run.system);
      this.#slice = firstSliceStates;
    }
    return hasMore;
  }

  /**
   * Saves a checkpoint. If the search has run out of memory, it has no snapshot to save, and the
   * last checkpoint stays.
   */
  #save(): void {
    const { checkpoint } = this.#options;
    const snapshot = checkpoint && this.run.snapshot();
    if (snapshot !== undefined) checkpoint?.save(snapshot);
  }

  progress(): CheckProgress {
    return this.run.progress();
  }

  status(): SearchStatus {
    const { store, ending } = this.#seen.search;
    const { isInferred, noticedBy } = this.run.reduction;
    const hinderedBy = isInferred ? noticedBy : undefined;
    return { states: store.count, hasVerdicts: ending !== undefined, hinderedBy };
  }

  facts(): readonly ModelFact[] {
    const { tables } = this;
    const seen = this.#seen;
    const { levelStarts } = seen.search;
    for (; seen.levels < levelStarts.length; seen.levels += 1)
      this.#statesBefore[seen.levels] = levelStarts[seen.levels]!;
    if (this.work >= this.#growthAt)
      this.#growthAt = mayGrow(tables) ? Infinity : growthTestFactor * this.work;
    const facts: ModelFact[] = [{ kind: 'levels', statesBefore: this.#statesBefore }];
    if (this.#growthAt === Infinity) facts.push({ kind: 'possible growth' });
    const growth = growthOfLargeData(this.run);
    if (growth !== undefined) facts.push({ kind: 'growth', growth });
    if (tables.messageTable.isEmpty) facts.push({ kind: 'no messages' });
    this.#isKnownEndless = this.run.isEndless(this.#isCutByStates);
    if (this.#isKnownEndless) facts.push({ kind: 'unbounded messages' });
    if (this.#options.inference !== undefined && tables.obsolete === undefined)
      facts.push({ kind: 'no obsolete messages' });
    return facts;
  }

  newTraces(): readonly EarlyTrace[] {
    const seen = this.#seen;
    if (seen.search.findings.length === seen.findings) return [];
    seen.findings = seen.search.findings.length;
    const hasMissed = seen.system.stateSlots.obsolete?.wrong !== undefined;
    const traces = [...this.run.tracesSoFar(this.#told)];
    if (!hasMissed) for (const [name] of traces) this.#told.add(name);
    return traces.map(([name, trace]) => ({ name, trace, isShortest: !hasMissed }));
  }

  /**
   * Stops the search. After a long search, it first looks for a liveness violation among the states
   * so far.
   */
  giveUp(): SearchOutcome {
    if (ownWorkOf(this) >= cyclesWorkMin) this.run.findCyclesSoFar();
    return this.outcome('stopped');
  }

  outcome(ending?: SearchOutcome['ending']): SearchOutcome {
    const { run } = this;
    if (ending !== undefined && ending !== 'interrupted') run.stop(ending);
    run.close();
    if (ending !== undefined) run.findCyclesSoFar();
    if (run.isDecided) this.#options.checkpoint?.remove();
    else this.#save();
    const outcome = run.outcome();
    this.#isCutByStates = outcome.ending === 'statesMax';
    return outcome;
  }
}
