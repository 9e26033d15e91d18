/**
 * The search `cheapest`, for a model that keeps growing. A timeout or a stimulus costs 1, other
 * steps cost 0, and the cheapest states come first. A timed model counts ticks instead of timeouts.
 * If steps that cost 0 drive the growth, and the user has set no bound, every step costs 1.
 *
 * Proves: that no run within the last completed bound on the cost violates a property. If the
 * search runs out of states, the bound has cut off nothing, and it proves the same as the plain
 * search.
 * Rests on: the plain search, and its inference of obsolete messages.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import { newInference } from '../../engine/system/live-messages.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { goalStatesMax } from '../../engine/verdict/goal-search.ts';
import { countedEventsOf, countsToward, type RunBound } from '../../engine/verdict/run-bound.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { endsSearch, verdictOn, type CheckProgress } from '../../engine/verdict/verdict.ts';
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { isCutShort, type SearchOutcome } from '../outcome.ts';
import { shortenInSlices } from '../walks/shorten.ts';
import type { EarlyTrace, SlicedSearch, SearchStatus } from '../sliced-search.ts';
import type { CompletedBound, ModelFact } from '../model-facts.ts';
import { ExplicitSearch } from './adapter.ts';
import { Reached } from '../reached.ts';
import { ownWorkOf, workOf } from '../work.ts';
import type { ConfirmedGrowth, GrowthProbe } from '../growth.ts';
import type { AidedOptions } from '../options.ts';

/**
 * The search raises its bound, such as the number of timeouts in a run, one by one. Up to
 * `boundMax`, it decides the properties at each bound. Beyond that, it waits until the number of
 * states has grown by `factor`, because deciding liveness is costly.
 */
const decided = { boundMax: 10, factor: 1.5 };
/**
 * A bound, such as 3 timeouts in a run, may still allow infinitely many states. So once the search
 * has spent the work `workMin` on one bound, random runs get the fraction `share` of the work to
 * look for a value that keeps growing.
 */
const doubted = { workMin: 200_000, share: 0.08 };
/**
 * The search reports its work rounded down to a multiple of this amount. That way, the highest
 * bound (such as 3 timeouts) that it gets to complete doesn't depend on where exactly it was paused
 * for other searches.
 */
const milestoneWork = 50_000;

/**
 * Checks every run with at most k timeouts and stimuli, for k = 0, 1, 2 … In a timed model, it
 * counts ticks instead of timeouts. It goes on up to k = `eventsMax`, or for as long as the check
 * lets it run.
 */
export class CheapestSearch implements SlicedSearch {
  work = 0;
  localSteps = 0;
  isAtMilestone = false;
  readonly #mayOffer: () => boolean;
  readonly #model: Model;
  readonly #options: AidedOptions;
  readonly #rest = this.#raiseBound();
  /**
   * The shortened trace of each property. `#newTraces` has those that `newTraces` hasn't returned
   * yet.
   */
  readonly #traces = new Map<string, Trace>();
  readonly #newTraces: EarlyTrace[] = [];
  #search!: ExplicitSearch;
  #counts!: RunBound['counts'];
  /**
   * For coverage: the transitions of charts that the current search has taken without exceeding its
   * bound (such as 3 timeouts), and the longest delay of a timer that it has met.
   */
  #within!: Reached;
  #completed: CompletedBound | undefined;
  /** Assumes that the next bound multiplies the states by the same factor as the last one. */
  #workAtNextBound = 0;
  /**
   * The outcome at the current bound. Undefined while the search is on its way to the next bound.
   */
  #outcome: SearchOutcome | undefined;
  #isShortening = false;
  /** Whether the shortening of a trace has paused in the middle of replaying it. */
  #isInRun = false;
  /**
   * A value in the states, such as a counter, that keeps growing even in runs within the user's
   * bound `eventsMax`. The search can then never cover all those runs.
   */
  #growth: ConfirmedGrowth | undefined;

  /**
   * @param mayOffer - Whether the check may offer the user a bound that this search has chosen.
   *   That is allowed if no better result is expected.
   */
  constructor(model: Model, options: AidedOptions, mayOffer = () => false) {
    this.#mayOffer = mayOffer;
    this.#model = model;
    this.#options = options;
    this.#begin(countedEventsOf(model));
  }

  get tables(): StateSlots {
    return this.#search.tables;
  }

  get isInSlice(): boolean {
    return this.#search.isInSlice || this.#isInRun;
  }

  advance(): boolean {
    const completed = this.#completed;
    const work = this.#roundedWork;
    const { done, value } = this.#rest.next();
    this.#isInRun = value === 'in slice';
    this.isAtMilestone = this.#completed !== completed || this.#roundedWork !== work;
    return done !== true;
  }

  get #roundedWork(): number {
    return milestoneWork * Math.floor(ownWorkOf(this) / milestoneWork);
  }

  #begin(counts: RunBound['counts']): void {
    const { processes } = this.#model;
    const infers =
      this.#options.search !== 'breadth-first' && processes.every(({ obsolete }) => !obsolete);
    this.#counts = counts;
    this.#completed = undefined;
    this.#workAtNextBound = 0;
    this.#within = new Reached(this.#model);
    this.#search = new ExplicitSearch(this.#model, {
      ...this.#options,
      // This search finds out by itself which messages are obsolete, and ignores what other
      // searches have learned. So a bound such as 3 timeouts gives the same number of states,
      // whether the user or Faultline has chosen it.
      inference: infers ? newInference(processes.length) : undefined,
      order: { counts, isEnough: (max, states) => this.#isEnough(max, states) },
    });
  }

  /**
   * Whether the search should pause at the bound `max`, such as 3 timeouts in a run, to decide the
   * properties. After a restart, it doesn't pause again at the bounds that it has already
   * completed.
   */
  #isEnough(max: number, states: number): boolean {
    const last = this.#completed?.bound ?? { max: -1, states: 0 };
    const isDue = max <= decided.boundMax || states >= decided.factor * last.states;
    if (max === this.#options.eventsMax || (max > last.max && isDue)) return true;
    if (max > last.max) this.#within.addSteps(this.tables);
    return false;
  }

  *#raiseBound(): Pausable<void> {
    const { eventsMax, keepGoing } = this.#options;
    for (;;) {
      const growth = yield* this.#completeBound();
      if (growth !== undefined && eventsMax !== undefined) {
        this.#growth = growth;
        return;
      }
      if (growth !== undefined) {
        this.#begin('steps');
        continue;
      }
      const outcome = this.#search.outcome();
      this.#outcome = outcome;
      const { properties, bound, ending } = outcome;
      for (const { name, trace } of properties) if (trace) yield* this.#shorten(name, trace);
      const isRefuted = properties.some(
        ({ name, verdict }) => verdict === 'violated' && endsSearch(this.#model, name),
      );
      if (bound === undefined || ending !== 'complete') return;
      this.#complete(outcome, bound);
      if (bound.max === eventsMax || (isRefuted && keepGoing !== true)) return;
      yield;
      this.#outcome = undefined;
      this.#within.addSteps(this.tables);
      this.#search.run.raiseBound();
    }
  }

  /**
   * Runs the search until its bound is complete. If a value keeps growing within the bound, it
   * returns that value early.
   */
  *#completeBound(): Pausable<ConfirmedGrowth | undefined> {
    const search = this.#search;
    let doubt: { max: number; since: number; climb?: GrowthProbe } | undefined;
    for (let hasMore = true; hasMore;) {
      const { work, localSteps } = search;
      hasMore = search.advance();
      this.work += search.work - work;
      this.localSteps += search.localSteps - localSteps;
      yield;
      if (search.isInSlice) continue;
      for (const { name, trace } of search.newTraces()) yield* this.#shorten(name, trace);
      const { cheapest, ending } = search.run.search;
      if (this.#counts === 'steps' || ending !== undefined) continue;
      const done = ownWorkOf(search);
      if (cheapest!.max > (doubt?.max ?? -1)) doubt = { max: cheapest!.max, since: done };
      const { max: eventsMax, since } = doubt!;
      if (done - since < doubted.workMin) continue;
      doubt!.climb ??= this.#options.aids.probeGrowth(this.#model, { eventsMax });
      const climb = doubt!.climb;
      while (
        !climb.isDone &&
        (climb.isRising || climb.growth || climb.work < doubted.share * (done - since))
      ) {
        climb.advance(workOf.slice);
        this.work += workOf.slice;
        // If the user has set no `eventsMax`, stop as soon as some value is confirmed to keep
        // growing. The check has a separate search of random runs (the climb) to find out whether
        // that value has a maximum.
        if (climb.growth !== undefined && this.#options.eventsMax === undefined) break;
        yield;
      }
      if (climb.growth !== undefined) return climb.growth;
    }
    return undefined;
  }

  #complete(outcome: SearchOutcome, bound: RunBound): void {
    // Record the cached steps as reached within the bound. Leave out the kinds that count toward
    // the bound, such as timeouts, because the cache also has such steps that would exceed it.
    this.#within.addSteps(this.tables, (kind) => !countsToward(bound.counts, kind));
    this.work +=
      outcome.properties.filter(({ cutOff }) => cutOff).length *
      bound.states *
      workOf.livenessState;
    // For a property that is still `unknown`, an extra search has looked for its goal beyond the
    // bound and has given up after `goalStatesMax` states. Add that to the work, because it happens
    // again at every bound.
    const unreached = outcome.properties.filter(
      ({ name, verdict }) =>
        verdict === 'unknown' && hasTrait(this.#model.properties[name], 'needsGoalSearch'),
    );
    this.work += unreached.length * goalStatesMax * workOf.computedStep;
    this.#workAtNextBound = (ownWorkOf(this) * bound.states) / (this.#completed?.bound.states ?? 1);
    this.#completed = {
      kind: 'completed bound',
      bound,
      outcome: this.#withFindings(outcome),
      reached: new Set(this.#within.transitions),
    };
  }

  /**
   * Removes needless steps from a trace: the search only minimizes the steps that count toward its
   * bound, such as timeouts. A trace in which the clock stands still (aging) is shortened later
   * instead, when it gets real clock times.
   */
  *#shorten(name: string, found: Trace): Pausable<void> {
    if (this.#traces.has(name)) return;
    const { clocks, properties } = this.#model;
    const isFinal = clocks?.ages !== undefined || hasTrait(properties[name], 'needsGoalSearch');
    this.#traces.set(name, found);
    this.#isShortening = true;
    let trace = found;
    try {
      if (!isFinal) trace = yield* shortenInSlices(found, name);
    } catch (error) {
      // If the trace can't be replayed for shortening (`FL503`), keep it as found. It is still
      // valid: its cycle may only return to its first state if equal data counts as the same, as it
      // does in the search but not in shortening.
      if (!(error instanceof FaultlineError) || error.code !== 'FL503') throw error;
    }
    this.#isShortening = false;
    this.#traces.set(name, trace);
    this.#newTraces.push({ name, trace, isShortest: false });
  }

  #withFindings(outcome: SearchOutcome): SearchOutcome {
    const properties = outcome.properties.map((own) => {
      const trace = this.#traces.get(own.name) ?? own.trace;
      if (trace === undefined) return own;
      const property = this.#model.properties[own.name]!;
      const verdict = verdictOn(property, true, { complete: false, bounded: true });
      return { ...own, trace, verdict };
    });
    return { ...outcome, properties };
  }

  newTraces(): readonly EarlyTrace[] {
    return this.#newTraces.splice(0);
  }

  progress(): CheckProgress {
    return this.#search.progress();
  }

  status(): SearchStatus {
    return {
      states: this.#search.run.search.store.count,
      hasFinding: this.#isShortening,
      hasVerdicts: this.#isShortening || this.#completed !== undefined,
      ownWork: this.#roundedWork,
      workAtNextBound: this.#workAtNextBound,
    };
  }

  facts(): readonly ModelFact[] {
    return this.#completed === undefined ? [] : [this.#completed];
  }

  giveUp(): SearchOutcome | undefined {
    if (this.#options.eventsMax !== undefined) return this.outcome('stopped');
    const { outcome, bound } = (this.#mayOffer() ? this.#completed : undefined) ?? {};
    return outcome && { ...outcome, bound: { ...bound!, isChosen: true } };
  }

  /**
   * The outcome of the search. If the search was cut short, no property passes, but the outcome
   * names the highest completed bound.
   */
  outcome(ending?: SearchOutcome['ending']): SearchOutcome | undefined {
    const isChosen = this.#options.eventsMax === undefined;
    if (isChosen && ending !== undefined && !this.#isShortening) return undefined;
    // Data that is too large only rules out this bound. A lower one can still be offered.
    if (isChosen && ending === undefined && this.#search.run.tooLarge) return this.giveUp();
    const cut = this.#growth === undefined ? ending : 'statesMax';
    const found = this.#withFindings(this.#outcome ?? this.#search.outcome(cut));
    if (cut === undefined && !isCutShort(found.ending) && !(isChosen && found.bound)) return found;
    const bound = this.#completed?.bound;
    return {
      ...found,
      properties: found.properties.map((one) => (one.trace ? one : { ...one, verdict: 'unknown' })),
      ending: cut ?? (isCutShort(found.ending) ? found.ending : 'stopped'),
      isExplored: false,
      bound: bound && { ...bound, isChosen },
      ...(this.#growth && {
        hasGivenUp: true,
        doubts: [{ kind: 'endless bound', what: this.#growth.what, counts: this.#counts }],
      }),
    };
  }
}
