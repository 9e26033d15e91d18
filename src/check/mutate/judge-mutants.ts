/**
 * Judges the mutants of `faultline mutate`. The unchanged model, the original, is checked once.
 * Each mutant is then searched for a violation, and the runs of a surviving mutant are compared
 * with those of the original.
 */
import { verdictsOf } from '../conclude.ts';
import { drifts } from '../outcome-entries.ts';
import { allStarts } from '../schedule/all-starts.ts';
import type { CheckState } from '../schedule/check-state.ts';
import { heapTest } from '../memory.ts';
import { Scheduler } from '../schedule/schedule.ts';
import type { SchedulerSettings } from '../schedule/scheduler-settings.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { nodesOf } from '../../engine/statechart/chart.ts';
import { partsOf } from '../../engine/statechart/parts.ts';
import { SharedSteps } from '../../engine/system/shared-steps.ts';
import { System } from '../../engine/system/system.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';
import { isOddDelay } from '../../engine/system/time/clock.ts';
import { countedEventsOf } from '../../engine/verdict/run-bound.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import type { PropertyResult, SearchOptions, SearchResult } from '../../engine/verdict/verdict.ts';
import { FaultlineError } from '../../base/errors.ts';
import { isInScope, limitOf } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { DataMeter } from './data-meter.ts';
import { firstDifference, type ComparedBounds, type Difference } from './difference.ts';
import { mutatedProcesses, type Mutant } from './mutants.ts';
import { progressOf, unreachedBy, type Milestone, type ChartProgress } from './milestones.ts';
import type { AsyncCheckOptions } from '../../searches/options.ts';
import type { CheckOutcome } from '../result.ts';
import { withoutBudgets } from '../../protocol/budgets.ts';

/** What the check of a mutant has shown. */
export type MutantOutcome =
  /**
   * A property catches the mutant. `trace` is undefined for a `reachable` property that has lost
   * its witness.
   */
  | { readonly kind: 'caught'; readonly property: string; readonly trace: Trace | undefined }
  /** The mutant survives, because no step exercises the part that it changes. */
  | { readonly kind: 'unexercised' }
  /** The mutant survives, and has the same runs as the original. */
  | { readonly kind: 'unchanged' }
  /** The mutant survives, although its runs differ from those of the original. */
  | {
      readonly kind: 'unnoticed';
      readonly difference: Difference;
      /**
       * Present if the mutant only gets stuck early: its processes take no step that the original's
       * don't, but never reach these chart states or context values. Always absent if the protocol
       * lists this mutant in `survivors`.
       */
      readonly unreached?: readonly Milestone[];
    }
  /**
   * A limit or the constraint has left a property undecided, so the mutant is neither caught nor a
   * survivor.
   */
  | { readonly kind: 'cut off'; readonly why: string }
  /** A step or a property throws an error, or the changed chart can't be checked at all. */
  | { readonly kind: 'throws' | 'refused'; readonly error: FaultlineError }
  /** The command ended before it got to this mutant. */
  | { readonly kind: 'unchecked' };

/** The limits on states and memory for the search of the original and of each mutant. */
export interface SearchLimits extends Pick<SearchOptions, 'statesMax' | 'bytesMax' | 'isPauseDue'> {
  /** Called regularly. If it returns true, the current search stops as it does at `bytesMax`. */
  readonly isShortOfMemory?: (() => boolean) | undefined;
}

/**
 * The number of states that a search has found when it pauses. Undefined if something other than a
 * search has paused.
 */
export type StatesFound = number | undefined;

/** The outcome of a mutant, with what its search has found out about each property. */
export interface Judged {
  readonly outcome: MutantOutcome;
  /**
   * The number of distinct states of the mutant. 0 if no search was needed, or the search has
   * thrown.
   */
  readonly states: number;
  readonly violated: readonly string[];
  /** The properties that the search has left undecided. */
  readonly open: readonly string[];
  /** The number of local steps that the search has reused instead of computing them. */
  readonly stepsReused: number;
  /**
   * The work of the search and of the comparison, which is the same in any process and under any
   * load.
   */
  readonly work: number;
}

/** Counts the work of a check, in the unit of `workOf`. */
interface WorkMeter {
  work: number;
}

/** The work between two pauses of a comparison. */
const comparisonSliceWork = 4000;

/**
 * A mutant can have infinitely many states. By default, its search ends at this multiple of the
 * original's states or work.
 */
const growthMax = 5;
/**
 * A mutant's search may always visit at least this many states by default, however small the
 * original is.
 */
const statesMaxLeast = 10_000;
/**
 * Limits the search of a mutant whose data keeps growing. Each local state or channel content that
 * is larger than the original's largest adds the difference, in values, to a sum. The search ends
 * when that sum exceeds this many times `statesMax`.
 */
const excessPerState = 50;
/**
 * The comparison of a mutant with the original may visit this many pairs of states for each state
 * that `statesMax` allows. Timers that run in only one of the two systems multiply the pairs.
 */
const pairsPerState = 10;
/** If messages pile up, runs are compared with at most this many copies of each message. */
const comparedCopiesMax = 3;
/**
 * If something keeps growing, a mutant is compared with the original only in runs with at most this
 * many steps of the kind that the check counts, such as 6 timeouts and stimuli.
 */
const comparedRunsMax = { 'timeouts and stimuli': 6, 'ticks and stimuli': 12, steps: 24 } as const;

/**
 * Matches the codes of errors about a declaration, a whole chart or the search, for which a mutant
 * is `refused`. All other errors come from a step or a property.
 */
const refusals = /^FL(?:1|21[01]|4)/;

/**
 * The unchanged model with the result of its check, against which mutants are judged. Call
 * {@link release} when done.
 */
export class Original {
  /**
   * The original model. It has a horizon if it reads the clock, because runs are compared in real
   * time.
   */
  readonly model: Model;
  readonly result: ReturnType<typeof verdictsOf>;
  /** The properties that can catch a mutant: those that the original satisfies, as it should. */
  readonly holding: readonly string[];
  /** The work that the check of the original model has taken, in the unit of `workOf`. */
  readonly work: number;
  /** The work for the mutant that is being judged. */
  #meter: WorkMeter = { work: 0 };
  readonly #declared: Model;
  readonly #system: System;
  /**
   * The limit on a mutant's work. It replaces the limit on states if the original was searched
   * symbolically.
   */
  readonly #workMax: number | undefined;
  readonly #steps: SharedSteps;
  readonly #limits: SearchLimits & { readonly statesMax: number };
  /** For each role, the states and transitions that no step of the original exercises. */
  readonly #unexercised = new Map<string, ReadonlySet<string>>();
  /**
   * Whether `#unexercised` is certain. False if the original may exercise further parts between two
   * ticks, or beyond budgets that the check has chosen.
   */
  readonly #knowsAllSteps: boolean;
  /**
   * The most values that one process, monitor or channel of the original holds in any state: see
   * {@link DataMeter}.
   */
  readonly #largest: number;
  readonly #texts = new Map<string, number>();
  /**
   * All steps of the original's charts, and the chart states and context values that they reach, to
   * tell whether a surviving mutant only gets stuck early. Computed on first use. `found` is
   * undefined if that took too many states or too much memory.
   */
  #progress: { readonly found: ChartProgress | undefined } | undefined;

  private constructor(check: CheckState, outcome: CheckOutcome, limits: SearchLimits) {
    const steps = check.settings.steps!;
    this.#steps = steps;
    this.work = check.work();
    const { distinctStates, searches = [], aging, symbolic, knownSteps } = outcome;
    this.#declared = check.model;
    this.model = withProbedHorizon(withoutBudgets(check.model));
    this.result = verdictsOf(outcome);
    this.holding = this.result.properties.filter(isHolding).map(({ name }) => name);
    this.#system = systemOf(outcome, this.model);
    const deciders = searches.filter(({ decided }) => decided.length > 0);
    const states = Math.max(
      distinctStates,
      aging?.states ?? 0,
      ...deciders.map((one) => one.states),
    );
    const statesMax = Math.max(statesMaxLeast, symbolic ? 0 : growthMax * states);
    this.#limits = {
      ...limits,
      isShortOfMemory: limits.isShortOfMemory ?? heapTest(),
      statesMax: limits.statesMax ?? statesMax,
    };
    this.#workMax = symbolic && growthMax * check.work();
    this.#largest = Math.max(
      0,
      ...knownSteps.map(({ tables }) => new DataMeter().measure(tables).largest),
    );
    const zones = check.knows('all runs covered') ? check.last('zones')!.outcomes[0] : undefined;
    const ofZones = zones?.isExplored === true ? zones.measureCoverage().items : [];
    this.#knowsAllSteps =
      zones?.isExplored === true ||
      !(check.readsClock || drifts(check.model) || outcome.model.budgets !== check.model.budgets);
    for (const { role, chart } of this.model.processes) {
      const passed = new Set([
        ...steps.partsPassed(role),
        ...ofZones.flatMap((item) => (item.exercised && item.role === role ? item.name : [])),
      ]);
      const names = partsOf(chart).map(({ name }) => name);
      this.#unexercised.set(role, new Set(names.filter((name) => !passed.has(name))));
    }
  }

  /**
   * Decides all properties of a model.
   *
   * @returns Undefined if that takes more work than `workMax`.
   * @throws SpecError for an error in a chart or a property.
   */
  static *check(
    model: Model,
    limits: SearchLimits,
    workMax = Infinity,
  ): Pausable<Original | undefined, StatesFound> {
    const steps = new SharedSteps(model.processes);
    let original: Original | undefined;
    try {
      const meter = { work: 0 };
      const searching = search(model, limits, { keepGoing: true }, { steps, meter });
      const found = yield* withinWork(searching, meter, workMax);
      original = found && new Original(found.check, found.outcome, limits);
      return original;
    } finally {
      if (original === undefined) steps.release();
    }
  }

  /**
   * Frees the cache of local steps that the searches of the mutants share with that of the
   * original.
   */
  release(): void {
    this.#steps.release();
  }

  /**
   * Checks a mutant until its first violation.
   *
   * @param properties - The properties to check, from {@link holding}.
   * @param survives - The outcome to return if the mutant survives, for callers that need no
   *   comparison with the original.
   * @param workMax - A mutant that takes more work stays `unchecked`.
   */
  *judge(
    mutant: Mutant & { readonly allowed?: string | undefined },
    properties = this.holding,
    survives?: MutantOutcome,
    workMax = Infinity,
  ): Pausable<Judged, StatesFound> {
    const meter = (this.#meter = { work: 0 });
    const judged = yield* withinWork(this.#judge(mutant, properties, survives), meter, workMax);
    return { ...(judged ?? { ...unsearched, outcome: { kind: 'unchecked' } }), work: meter.work };
  }

  *#judge(
    mutant: Mutant & { readonly allowed?: string | undefined },
    properties: readonly string[],
    survives: MutantOutcome | undefined,
  ): Pausable<Omit<Judged, 'work'>, StatesFound> {
    const isExercised = this.#isExercised(mutant);
    if (!isExercised && this.#knowsAllSteps && this.#onlyMattersIfExercised(mutant)) {
      return { ...unsearched, outcome: survives ?? { kind: 'unexercised' } };
    }
    const forgetSteps = this.#steps.mark();
    const { reused } = this.#steps;
    try {
      const model = {
        ...this.#declared,
        processes: mutatedProcesses(this.model, mutant),
        properties: Object.fromEntries(
          properties.map((name) => [name, this.model.properties[name]!]),
        ),
      };
      const { outcome, isOutgrown } = yield* this.#search(model, mutant.name);
      const stepsReused = this.#steps.reused - reused;
      const found = verdictsOf(outcome);
      const result = {
        ...found,
        properties: found.properties.map((one) => this.#withDoubt(one, found)),
      };
      const namesOf = (verdict: PropertyResult['verdict']) =>
        result.properties.filter((one) => one.verdict === verdict).map(({ name }) => name);
      return {
        outcome:
          decided(result, isOutgrown) ??
          survives ??
          (yield* this.#compare(outcome, isExercised, mutant.allowed === undefined)),
        states: result.distinctStates,
        violated: namesOf('violated'),
        open: namesOf('unknown'),
        stepsReused,
      };
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      if (isOddDelay(error) && this.result.zones !== undefined) {
        const why =
          'no violation was found, and further searches need a time.tick that divides all delays';
        return { ...unsearched, outcome: { kind: 'cut off', why } };
      }
      return {
        ...unsearched,
        outcome: { kind: refusals.test(error.code) ? 'refused' : 'throws', error },
      };
    } finally {
      forgetSteps();
    }
  }

  /**
   * Searches a mutant until the search ends, or reaches its limit on states or on the growth of
   * data.
   */
  *#search(
    model: Model,
    name: string,
  ): Pausable<{ outcome: CheckOutcome; isOutgrown: boolean }, StatesFound> {
    const limits = this.#limits;
    const workMax = this.#workMax;
    const { bound } = this.result;
    const meters = new WeakMap<StateSlots, DataMeter>();
    let current = undefined as StateSlots | undefined;
    let hasOutgrown = false;
    const isOutgrown = (tables: StateSlots) => {
      current = tables;
      const meter = meters.getOrInsertComputed(tables, () => new DataMeter(this.#largest));
      const isOver = meter.measure(tables).excess > excessPerState * limits.statesMax;
      hasOutgrown ||= isOver;
      return isOver;
    };
    const options: AsyncCheckOptions = {
      mutant: name,
      budgets: this.result.model.budgets,
      ...(bound &&
        (bound.counts === 'steps' ? { depthMax: bound.max + 1 } : { eventsMax: bound.max })),
      // Pause as soon as the mutant's data is too large, so that its search can be ended. Data that
      // doubles with each step would otherwise fill the memory within one slice.
      isPauseDue: () =>
        (current !== undefined && isOutgrown(current)) || limits.isPauseDue?.() === true,
      ...(workMax !== undefined && { statesMax: undefined }),
    };
    const { outcome } = yield* search(model, limits, options, {
      steps: this.#steps,
      workMax,
      isOutgrown,
      prefersZones: decidedByZones(this.result).some((property) => property in model.properties),
      meter: this.#meter,
    });
    return { outcome, isOutgrown: hasOutgrown };
  }

  /**
   * Turns a mutant's `holds in bounds` into `unknown` if it is weaker than the original's verdict,
   * for example because the constraint cuts off more of the mutant's runs.
   */
  #withDoubt(property: PropertyResult, { zones }: SearchResult): PropertyResult {
    if (property.verdict !== 'holds in bounds') return property;
    const { scope, cutOff } = this.result.properties.find(({ name }) => name === property.name)!;
    if (zones?.why !== undefined && decidedByZones(this.result).includes(property.name))
      return {
        ...property,
        verdict: 'unknown',
        why: `zones can't decide the mutant, because ${zones.why}`,
      };
    const trapOf = (cut: PropertyResult['cutOff']) => cut?.trace?.steps.length ?? Infinity;
    const waitsMore =
      property.cutOff !== undefined &&
      (cutOff === undefined || trapOf(property.cutOff) < trapOf(cutOff));
    const leavesAlone =
      property.scope?.constraint === true && scope?.constraint === undefined && !property.copiesMax;
    if (!waitsMore && !leavesAlone) return property;
    const why = waitsMore
      ? 'the constraint cuts off behaviors that still wait for its goal, which may be a livelock'
      : 'only the mutant leaves the constraint';
    return { ...property, verdict: 'unknown', why };
  }

  /**
   * Compares the runs of a surviving mutant with those of the original.
   *
   * @param isOpen - True unless the protocol lists this mutant in `survivors`. Only then does this
   *   also look for chart states and values that the original reaches and the mutant doesn't.
   */
  *#compare(
    outcome: CheckOutcome,
    isExercised: boolean,
    isOpen: boolean,
  ): Pausable<MutantOutcome, StatesFound> {
    const searched = systemOf(outcome, { ...this.model, processes: outcome.model.processes });
    // If only one search has dropped obsolete messages, the states would differ for that reason
    // alone. Then compare two new systems that drop nothing.
    const drops = ({ stateSlots }: System) => stateSlots.obsolete !== undefined;
    const dropAlike = drops(this.#system) === drops(searched);
    const original = dropAlike ? this.#system : new System(this.model);
    const mutant = dropAlike ? searched : new System(searched.stateSlots.model);
    const pairsMax = pairsPerState * this.#limits.statesMax;
    const difference = yield* this.#withinMemory(
      firstDifference(original, mutant, pairsMax, {
        copiesMax: this.copiesMax,
        runs: this.comparedRuns,
      }),
    );
    if (difference === 'same') return { kind: isExercised ? 'unchanged' : 'unexercised' };
    if (difference === undefined || difference === 'cut off') {
      const limit = difference === undefined ? 'memory' : 'states';
      const why = `it violates no property, but the limit on ${limit} was reached while it was compared with the original`;
      return { kind: 'cut off', why };
    }
    const unreached = isOpen && !this.comparedRuns ? yield* this.#unreachedBy(searched) : [];
    return { kind: 'unnoticed', difference, ...(unreached.length > 0 && { unreached }) };
  }

  /** The bound on the copies of each message when runs are compared, if they need one. */
  get copiesMax(): number | undefined {
    return hasRepeats(this.result) && !this.result.bound ? comparedCopiesMax : undefined;
  }

  /**
   * The bound on the length of the runs in which a mutant is compared with the original. Undefined
   * unless the original was checked with a bound on runs or with budgets, or has counters that grow
   * without end.
   */
  get comparedRuns(): ComparedBounds['runs'] {
    const { bound, zones } = this.result;
    const hasCounters = zones !== undefined && zones.proved.length * zones.counters.length > 0;
    if (bound === undefined && !hasCounters && !hasWorkLeftOut(this.result)) return undefined;
    const { counts = countedEventsOf(this.model), max = Infinity } = bound ?? {};
    return { counts, max: Math.min(max, comparedRunsMax[counts]) };
  }

  /**
   * The chart states and context values that the original reaches and a mutant never does. Empty
   * unless the mutant is known to only get stuck early: it takes no step that the original doesn't.
   */
  *#unreachedBy(mutant: System): Pausable<readonly Milestone[], StatesFound> {
    const options = {
      texts: this.#texts,
      statesMax: this.#limits.statesMax,
      copiesMax: this.copiesMax,
    };
    // Compute what the original reaches, once per operating-system process. This work is charged to
    // no mutant, because any mutant might be the first to need it.
    this.#progress ??= { found: yield* this.#withinMemory(progressOf(this.#system, options), 0) };
    const within = this.#progress.found;
    const own = within && (yield* this.#withinMemory(progressOf(mutant, { ...options, within })));
    return within === undefined || own === undefined ? [] : unreachedBy(own, within);
  }

  /** Runs a pausable computation to its end. Returns undefined if memory runs short before that. */
  *#withinMemory<Result>(
    work: Pausable<Result>,
    sliceWork = comparisonSliceWork,
  ): Pausable<Result | undefined, StatesFound> {
    for (let step = work.next(); ; step = work.next()) {
      if (step.done === true) return step.value;
      if (this.#limits.isShortOfMemory?.() === true) return undefined;
      this.#meter.work += sliceWork;
      yield;
    }
  }

  /**
   * Whether the original may exercise the part of the chart that a mutant changes. False only if it
   * certainly never does.
   */
  #isExercised({ kind, role, part }: Mutant): boolean {
    if (kind !== 'durable') return part === undefined || !this.#unexercised.get(role)!.has(part);
    const { crash } = this.model.faults;
    const mayCrash = this.model.processes.some(
      (process) => process.role === role && isInScope(crash ?? {}, process),
    );
    return limitOf(crash) > 0 && mayCrash;
  }

  /**
   * Whether a mutant can only differ from the original in a step that exercises the changed part.
   * If the original has no such step, the mutant needs no search.
   */
  #onlyMattersIfExercised({ kind, role }: Mutant): boolean {
    if (kind === 'action' || kind === 'durable') return true;
    if (kind !== 'transition' && kind !== 'guard false') return false;
    // In a parallel state, a transition may never be taken because it conflicts with one in another
    // region. It still hides the later transitions for the same event, so removing it can change
    // the behavior.
    const { chart } = this.model.processes.find((process) => process.role === role)!;
    return !nodesOf(chart).some(({ type }) => type === 'parallel');
  }
}

const unsearched = { states: 0, violated: [], open: [], stepsReused: 0 };

/**
 * Runs a computation to its end. Returns undefined if its work exceeds `workMax`, however often it
 * pauses.
 */
function* withinWork<Result>(
  computation: Pausable<Result, StatesFound>,
  meter: WorkMeter,
  workMax: number,
): Pausable<Result | undefined, StatesFound> {
  try {
    for (let step = computation.next(); meter.work <= workMax; step = computation.next()) {
      if (step.done === true) return step.value;
      yield step.value;
    }
    return undefined;
  } finally {
    computation.return(undefined as never);
  }
}

function hasWorkLeftOut({ properties }: SearchResult): boolean {
  return properties.some(({ scope }) => scope?.budgets !== undefined);
}

/** The properties that the search with zones has decided, for all runs or within budgets. */
function decidedByZones({ zones, properties }: SearchResult): readonly string[] {
  if (zones === undefined || zones.why !== undefined) return zones?.proved ?? [];
  const inBudgets = properties.filter(({ scope }) => scope?.budgets && !scope.grid);
  return [...zones.proved, ...inBudgets.map(({ name }) => name)];
}

function isHolding({ verdict, expected }: PropertyResult): boolean {
  return expected === 'holds' && (verdict === 'holds' || verdict === 'holds in bounds');
}

/**
 * Whether a model was decided without visiting every number of copies of its messages in flight, as
 * by a covering search. The copies may then pile up without limit.
 */
function hasRepeats({ covering, obsolete, model }: SearchResult): boolean {
  const isInferred = obsolete?.kind === 'dropped' && obsolete.isInferred === true;
  return model.network.order === 'unordered' && (covering !== undefined || isInferred);
}

/** Runs the searches of a check, and yields the number of states found at each pause. */
function* search(
  model: Model,
  { statesMax, bytesMax, isPauseDue, isShortOfMemory = heapTest() }: SearchLimits,
  own: AsyncCheckOptions,
  { meter, ...settings }: Omit<SchedulerSettings, 'starts'> & { readonly meter: WorkMeter },
): Pausable<{ check: CheckState; outcome: CheckOutcome }, StatesFound> {
  let states = 0;
  const options: AsyncCheckOptions = {
    statesMax,
    bytesMax,
    isPauseDue,
    isShortOfMemory,
    onProgress: ({ distinct }) => {
      states = distinct;
    },
    ...own,
  };
  const schedule = new Scheduler(model, options, { ...settings, starts: allStarts });
  const work = schedule.run();
  for (let step = work.next(); ; step = work.next(step.value)) {
    meter.work = schedule.check.work();
    if (step.done === true) return { check: schedule.check, outcome: step.value };
    yield states;
  }
}

/**
 * The system in which the runs of a model are compared. Reuses that of a plain search, whose steps
 * are already computed.
 */
function systemOf({ run, searches }: CheckOutcome, model: Model): System {
  const isPlain = searches === undefined && (run?.model.clocks ?? run?.model.budgets) === undefined;
  return run && isPlain && run.model.time.horizon === model.time.horizon
    ? run.system
    : new System(model);
}

/** The outcome of a mutant that is caught or undecided. Undefined if the mutant survives. */
function decided(
  { properties, ending, distinctStates }: SearchResult,
  isOutgrown: boolean,
): MutantOutcome | undefined {
  const lengthOf = ({ trace }: PropertyResult) => trace?.steps.length ?? Number.MAX_SAFE_INTEGER;
  const [first] = properties
    .filter(({ verdict }) => verdict === 'violated')
    .sort((one, other) => lengthOf(one) - lengthOf(other));
  if (first !== undefined) return { kind: 'caught', property: first.name, trace: first.trace };
  if (ending !== 'complete') {
    const limit = ending === 'bytesMax' ? 'memory' : isOutgrown ? 'growing data' : 'states';
    return {
      kind: 'cut off',
      why: `the limit on ${limit} was reached at ${distinctStates} states`,
    };
  }
  const open = properties.find(({ verdict }) => verdict === 'unknown');
  if (open === undefined) return undefined;
  const why = open.why ?? 'it has no witness within the constraint';
  return { kind: 'cut off', why: `${open.name} is undecided: ${why}` };
}
