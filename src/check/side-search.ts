import { confirmedGrowth } from '../coverage/growth.ts';
import { judges } from '../engine/refinement.ts';
import { AgesTooCoarse, CannotAge } from '../engine/system/time/ages.ts';
import type { Wait } from '../engine/system/time/clock-reads.ts';
import { premisesOf } from '../engine/verdict/property-kinds.ts';
import { inRealTime } from '../engine/verdict/real-time.ts';
import { waitsIn } from '../engine/verdict/search-result.ts';
import { SpecError } from '../engine/verdict/trace.ts';
import { FaultlineError } from '../errors.ts';
import type { Ages, Model } from '../protocol/model.ts';
import { hasTrait } from '../protocol/property-scopes.ts';
import { CheckRun } from './check-run.ts';
import type { AsyncCheckOptions } from './check.ts';
import { isCutShort, type EarlyEnding, type SearchOutcome } from './search.ts';
import { wait, type Waiting } from './waiting.ts';
import { workOfRun } from './work.ts';

const statesPerSlice = 100;

/**
 * A plain search of a model that reads the clock, beside the search that the options choose. It ends after a given amount of
 * work, and can go on later. Either its times age, or its model has a horizon.
 */
export class SideSearch {
  /** Its ages so far. Undefined if it has a horizon. */
  ages: Ages | undefined;
  /** Why it can't go on, as a clause. */
  why: string | undefined;
  /** The number of ticks after which it has met an error in the spec, if it has. */
  errorTicks: number | undefined;
  /** The first step or property that gives another result half a tick later. */
  betweenTicks: string | undefined;
  /** The limit of the caller that has ended it, if one has. */
  cutBy: EarlyEnding | undefined;
  /** The longest wait that it has met, also before a restart. */
  longestWait: Wait | undefined;
  readonly #model: Model;
  readonly #options: AsyncCheckOptions;
  #run: CheckRun | undefined;
  #outcome: SearchOutcome | undefined;
  /** The work before the last restart. */
  #earlierWork = 0;
  /** The work after which it next looks for growing data. */
  #growthWork = 300_000;

  constructor(model: Model, options: AsyncCheckOptions, ages?: Ages) {
    this.#model = model;
    this.#options = options;
    this.ages = ages;
  }

  /** Its work so far: about microseconds. */
  get work(): number {
    return this.#earlierWork + (this.#run === undefined ? 0 : workOfRun(this.#run));
  }

  /** The outcome, if the search has visited every state or stopped at a violation. */
  get decided(): SearchOutcome | undefined {
    const ending = this.#outcome?.ending;
    return ending === 'complete' || ending === 'stopped' ? this.#outcome : undefined;
  }

  /** Whether more work may decide it. */
  get isOpen(): boolean {
    return this.#outcome === undefined && this.why === undefined && this.cutBy === undefined;
  }

  /** The number of states so far. */
  get states(): number {
    return this.#outcome?.distinctStates ?? this.#run?.search.store.count ?? 0;
  }

  /** Searches until its work reaches a limit, or the caller has used a share of its time. */
  *searchUntil(workMax: number, timeShare = Infinity): Waiting<void> {
    const { signal, timeUsed, isOutOfTime, isShortOfMemory, onProgress, pause } = this.#options;
    while (this.isOpen && this.work < workMax && (timeUsed?.() ?? 0) <= timeShare) {
      if (signal?.aborted === true) this.cutBy = 'interrupted';
      else if (isOutOfTime?.() === true) this.cutBy = 'statesMax';
      else if (this.ages !== undefined && this.work > this.#growthWork) this.#lookForGrowth();
      if (!this.isOpen) break;
      this.#guarded(() => {
        const run = (this.#run ??= this.#newRun());
        if (isShortOfMemory?.() === true) run.stop('bytesMax');
        else if (run.advance(statesPerSlice)) return onProgress?.(run.progress());
        const { ending } = (this.#outcome = this.#outcomeOf(run));
        if (isCutShort(ending)) this.cutBy = ending;
      });
      yield* wait(pause?.());
    }
  }

  /** Gives up if some data keeps growing, so that the search would never end. */
  #lookForGrowth(): void {
    this.#growthWork = 3 * this.work;
    this.#guarded(() => {
      const growth = this.#run && confirmedGrowth(this.#run.system.stateSlots);
      if (growth === undefined) return;
      this.#outcome = this.#outcomeOf(this.#run!);
      this.why = `the search for all time has no end in sight (${growth.what} reached ${growth.most})`;
    });
  }

  /** What it has found so far, with real times in its traces. Undefined if it had to give up or start again. */
  outcome(): SearchOutcome | undefined {
    this.#guarded(() => (this.#outcome ??= this.#run && this.#outcomeOf(this.#run)));
    return this.#outcome;
  }

  #newRun(): CheckRun {
    const { statesMax, depthMax, bytesMax, keepGoing, compareAll, ignored, isPauseDue } =
      this.#options;
    const onBetweenTicks = (what: string) => void (this.betweenTicks ??= what);
    const model = { ...this.#model, clocks: { ages: this.ages, onBetweenTicks } };
    const isRounded = (this.ages?.unitMs ?? 0) > (model.time.tick ?? 1);
    // The clock then moves within each second, so time never stands still.
    if (isRounded && Object.values(model.properties).some((one) => hasTrait(one, 'readsDeadlocks')))
      throw new CannotAge(
        'a chart rounds the time to seconds, and a deadlock needs ticks of whole seconds',
      );
    return new CheckRun(model, {
      statesMax,
      depthMax,
      bytesMax,
      keepGoing,
      compareAll,
      ignored,
      isPauseDue,
    });
  }

  #outcomeOf(run: CheckRun): SearchOutcome {
    const outcome = run.outcome();
    if (this.ages === undefined) return outcome;
    const properties = outcome.properties.map((property) =>
      inRealTime(run.system, property, judges),
    );
    // The premises may need more exact ages than their properties.
    const hasPremises = Object.values(run.model.properties).some(
      (one) => premisesOf(one).length > 0,
    );
    if (hasPremises && outcome.isExplored) outcome.measureCoverage();
    run.system.stateSlots.probes!.isOn = false;
    return { ...outcome, model: this.#model, properties };
  }

  #noteWaits(): void {
    if (this.#run === undefined) return;
    const { system } = this.#run;
    for (const wait of [waitsIn(system).longest, system.stateSlots.probes!.tests.longest])
      if (wait !== undefined && wait.ticks > (this.longestWait?.ticks ?? 0))
        this.longestWait = wait;
  }

  /** Runs a part of the search. Starts again if it needs more exact ages, and gives up if none would do. */
  #guarded(part: () => unknown): void {
    try {
      part();
      this.#noteWaits();
    } catch (error) {
      this.#noteWaits();
      this.#earlierWork = this.work;
      this.#run = undefined;
      if (error instanceof AgesTooCoarse) this.ages = error.ages;
      else if (error instanceof CannotAge) this.why = error.message;
      else if (error instanceof FaultlineError && this.ages !== undefined) {
        const steps = error instanceof SpecError ? error.trace.steps : [];
        this.errorTicks = steps.filter(({ action }) => action.kind === 'tick').length;
        this.why = `the search for all time has met an error (${error.problem.replace(/\.$/, '')})`;
      } else throw error;
    }
  }
}
