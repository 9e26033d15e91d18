/**
 * Checks a model that keeps growing with ever higher budgets. A model with budgets is an ordinary
 * model, so each of these checks has a schedule of its own, with the usual provers.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import type { CheckProgress, CutOff, PropertyResult } from '../../engine/verdict/verdict.ts';
import { endsSearch } from '../../engine/verdict/verdict.ts';
import { budgetsFrom, listBudgets } from '../../protocol/budgets.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { ConfirmedGrowth, GrowthSource } from '../../searches/growth.ts';
import type { FoundRun, Ledger, NoRun } from '../../searches/ledger-entry.ts';
import { once, type SearchOutcome } from '../../searches/outcome.ts';
import { exercisedTransitions } from '../../searches/reached.ts';
import {
  askingOnly,
  noProgress,
  type SlicedSearch,
  type SearchStatus,
} from '../../searches/sliced-search.ts';
import { judge, ofKind } from '../ledger.ts';
import type { CheckOutcome } from '../result.ts';
import { Scheduler } from './schedule.ts';
import { SourceChoice } from './source-choice.ts';
import type { CompletedBudgets, ModelFact } from '../../searches/model-facts.ts';
import type { CheckState } from './check-state.ts';
import { needsBound } from './prospects.ts';
import { searchTable, workLimits, type RowId } from './table.ts';

/**
 * A timed model gets one extra check, which has this many times the budget but visits only short
 * runs. A bug may need one process to repeat a stimulus more often than a complete check can
 * afford. If that bug also lies between two ticks, no other search would find it.
 */
const shortRunsFactor = 4;
/** The work that a check needs apart from its searches, such as for its tables and its result. */
const setupWork = 30_000;
/**
 * The check with the next higher budget is expected to take at least this many times the work of
 * the last check.
 */
const growthFactorMin = 1.5;
/**
 * The budget keeps doubling while that multiplies the work of the searches by at most this factor.
 */
const cheapFactor = 4;

/** How a check with budgets has ended. */
type Ending =
  | { readonly kind: 'checked'; readonly outcome: CheckOutcome }
  | { readonly kind: 'grows'; readonly growth: ConfirmedGrowth }
  | { readonly kind: 'too large' };

/** The highest budgets whose check has come to its end. */
interface Completed extends CompletedBudgets {
  readonly outcome: CheckOutcome;
  readonly scopes: readonly NoRun[];
  /** The work that all checks are expected to have done once the next budget is checked, too. */
  readonly nextWork: number;
}

/**
 * Looks for stimuli and timers ("sources") whose budgets make an infinite model finite. It tries
 * sets of sources with a budget of 1. With the first set that stops the growth, it raises the
 * budget for as long as it gets turns.
 */
export class BudgetedChecks implements SlicedSearch {
  work = 0;
  readonly localSteps = 0;
  isAtMilestone = false;
  isInSlice = false;
  readonly #check: CheckState;
  readonly #mayOffer: () => boolean;
  readonly #rest: Pausable<void>;
  /**
   * The counterexamples and witnesses that the checks with budgets have found, and their
   * unconfirmed violations.
   */
  #findings: Ledger = [];
  #completed: Completed | undefined;
  #running: CheckState | undefined;
  #progress = noProgress;
  /**
   * The work of the extra check with a much higher budget. It doesn't count toward the limits for
   * raising the budget.
   */
  #shortRunsWork = 0;
  #shortRunsStart: number | undefined;

  /**
   * @param mayOffer - Whether the model still seems infinite, so that the best possible result is
   *   to suggest budgets to the user.
   */
  constructor(check: CheckState, mayOffer: () => boolean) {
    this.#check = check;
    this.#mayOffer = mayOffer;
    this.#rest = this.#chooseSources();
  }

  advance(): boolean {
    const completed = this.#completed;
    const work = this.#roundedWork;
    const hasMore = this.#rest.next().done !== true;
    this.isAtMilestone = this.#completed !== completed || this.#roundedWork !== work;
    return hasMore;
  }

  get #roundedWork(): number {
    return workLimits.turn * Math.floor(this.work / workLimits.turn);
  }

  *#chooseSources(): Pausable<void> {
    const check = this.#check;
    const choice = new SourceChoice(check.model);
    choice.addRun((check.fact('growth') ?? check.fact('growing list'))!.growth.sources());
    for (let sources = choice.next(); sources !== undefined; sources = choice.next()) {
      const ending = yield* this.#raiseBudget(sources);
      if (ending.kind === 'checked' || this.#completed?.coversAll === true) return;
      if (ending.kind === 'grows') {
        // The model still grows although these stimuli and timers have budgets, so discard the last
        // completed check with them. Its result would advise a higher budget, which no check can
        // finish.
        this.#completed = undefined;
        choice.addRun(ending.growth.sources(), sources);
      }
    }
  }

  /**
   * Checks the model again and again, with a budget for some stimuli and timers that rises from 1.
   * It doubles while that is cheap, and then rises by a quarter. Returns how the last check has
   * ended.
   */
  *#raiseBudget(sources: readonly GrowthSource[]): Pausable<Ending> {
    let lastWork: number | undefined;
    let needsShortRuns = this.#check.model.time.timeouts === 'timed';
    let isDoubling = true;
    for (let max = 1; ;) {
      const workBefore = this.work;
      const ending = yield* this.#checkWithin(
        sources,
        max,
        max === 1 ? workLimits.attempt : Infinity,
      );
      if (ending.kind !== 'checked') return ending;
      const { outcome } = ending;
      const scopes = scopesIn(outcome);
      const isRefuted = this.#noteFindings(outcome);
      if (isRefuted && this.#check.options.keepGoing !== true) return ending;
      if (outcome.ending !== 'complete' || !outcome.isExplored) return { kind: 'too large' };
      if (this.#completed?.coversAll === true && isWeaker(scopes, this.#completed.scopes))
        return ending;
      const work = this.work - workBefore;
      const coversAll = outcome.properties.every((one) => one.verdict !== 'unknown' || one.scope);
      if (coversAll && max > 1 && needsShortRuns && outcome.constrainedStates > 0) {
        needsShortRuns = false;
        if (yield* this.#isRefutedInShortRuns(sources, max)) return ending;
      }
      const nextWork = work * Math.max(growthFactorMin, work / (lastWork ?? work));
      this.#completed = {
        kind: 'completed budgets',
        outcome,
        scopes,
        max,
        coversAll,
        reached: once(() => exercisedTransitions(outcome)),
        nextWork: this.work - this.#shortRunsWork + nextWork,
      };
      isDoubling &&= isCheapRise(lastWork, work);
      max += isDoubling ? max : Math.ceil(max / 4);
      lastWork = work;
      if (outcome.constrainedStates === 0) return ending;
      yield;
    }
  }

  *#isRefutedInShortRuns(sources: readonly GrowthSource[], max: number): Pausable<boolean> {
    const { model, options } = this.#check;
    this.#shortRunsStart = this.work;
    yield* this.#checkWithin(sources, shortRunsFactor * max, workLimits.widen);
    this.#shortRunsWork += this.work - this.#shortRunsStart;
    this.#shortRunsStart = undefined;
    const runs = ofKind(this.#findings, 'run');
    return options.keepGoing !== true && runs.some(({ property }) => endsSearch(model, property));
  }

  *#checkWithin(sources: readonly GrowthSource[], max: number, workMax: number): Pausable<Ending> {
    const scheduler = this.#schedulerFor(sources, max);
    const { check } = scheduler;
    const steps = scheduler.run();
    const workBefore = this.work + setupWork;
    this.#running = check;
    try {
      for (let step = steps.next(); ; step = steps.next(step.value)) {
        this.work = workBefore + check.work();
        if (step.done === true) return { kind: 'checked', outcome: step.value };
        const growth = growthOf(check);
        if (growth !== undefined) return { kind: 'grows', growth };
        if (check.work() > workMax) return { kind: 'too large' };
        this.isInSlice = scheduler.isInSlice;
        yield;
      }
    } finally {
      this.#findings = [...this.#findings, ...runsIn(check.ledger)];
      this.#running = undefined;
      this.isInSlice = false;
      steps.return(undefined as never);
    }
  }

  #schedulerFor(sources: readonly GrowthSource[], max: number): Scheduler {
    const { model, options, starts, unproved, steps } = this.#check;
    const { statesMax, bytesMax, keepGoing, compareAll, ignored, isPauseDue } = options;
    const found = ofKind(this.#findings, 'run').map(({ property }) => property);
    const open = unproved.filter((name) => !found.includes(name));
    const budgets = budgetsFrom([
      ...listBudgets(model.budgets),
      ...sources.map(({ role, name }) => ({ role, name, max })),
    ]);
    // The outer check takes the random walks and chooses the bounds. With a budget of 1, further
    // grids would only delay choosing the stimuli and timers to limit.
    const isUsed = (id: RowId) => {
      const { phase, name } = searchTable[id];
      return phase === 'bound' ? name === 'plain' && max > 1 : name !== 'walks';
    };
    const used = Object.fromEntries(Object.entries(starts!).filter(([id]) => isUsed(id as RowId)));
    // If the zone search has decided the model with the last budget, it starts at once with the
    // next budget. It doesn't if the protocol has a constraint, because zones would look beyond
    // that constraint.
    const byZones = this.#completed?.scopes.every(({ by }) => by === 'zones') === true;
    const prefersZones = byZones && open.length > 0 && model.protocol.constraint === undefined;
    return new Scheduler(
      { ...askingOnly(model, open), budgets },
      {
        ...{ statesMax, bytesMax, keepGoing, compareAll, ignored, isPauseDue },
        copiesMax: options.copiesMax,
        roundsMax: options.roundsMax,
        sampledAfterMs: options.sampledAfterMs,
        onProgress: (progress) => (this.#progress = { ...progress, budget: max }),
      },
      { starts: used, hasChosenBudgets: true, steps, prefersZones },
    );
  }

  /**
   * Keeps the traces that one check with budgets has found. Returns whether one is a violation that
   * ends the outer check.
   */
  #noteFindings({ ledger = [], properties, model }: CheckOutcome): boolean {
    const entries = properties.flatMap(
      ({ name, kind }) => judge(ledger, name, showsWitness(kind)).entry ?? [],
    );
    const unconfirmed = ofKind(entries, 'suspicion').filter(({ violation }) => violation?.trace);
    const findings = [...runsIn(entries), ...unconfirmed];
    this.#findings = [...this.#findings, ...findings];
    return findings.some(({ property }) => endsSearch(model, property));
  }

  progress(): CheckProgress {
    return this.#progress;
  }

  status(): SearchStatus {
    return {
      states: this.#progress.distinct,
      hasVerdicts: true,
      ownWork: (this.#shortRunsStart ?? this.#roundedWork) - this.#shortRunsWork,
      workAtNextBound: this.#completed?.nextWork ?? 0,
    };
  }

  facts(): readonly ModelFact[] {
    return this.#completed === undefined ? [] : [this.#completed];
  }

  outcome(): SearchOutcome | undefined {
    // Closing the generator makes the running check hand over its counterexamples, and free its
    // states.
    if (this.#running !== undefined) this.#rest.return();
    if (this.#completed === undefined || !this.#mayOffer()) return undefined;
    const { outcome, scopes } = this.#completed;
    const properties = outcome.properties.map((one) => withSuspects(one));
    return { ...(outcome as SearchOutcome), properties, ledger: scopes, run: undefined };
  }

  lastEntries(): Ledger {
    return this.#findings;
  }
}

function isCheapRise(lastWork: number | undefined, work: number): boolean {
  if (lastWork === undefined) return true;
  return work - setupWork <= cheapFactor * (lastWork - setupWork);
}

/** What keeps growing in spite of the budgets, unless a search may still prove the model. */
function growthOf(check: CheckState): ConfirmedGrowth | undefined {
  if (check.hasTrial || check.isFinal) return undefined;
  const isEndless = needsBound(check.last('aging') ?? check.primary);
  return check.fact(isEndless ? 'growth' : 'growing list')?.growth;
}

/**
 * The counterexamples and witnesses among some entries. None counts as shortest, since higher
 * budgets may allow a shorter one.
 */
function runsIn(entries: Ledger): readonly FoundRun[] {
  return ofKind(entries, 'run').map((run) => ({ ...run, isShortest: false }));
}

/** The entries for the properties that have no counterexample in a check with budgets. */
function scopesIn({ ledger = [], properties }: CheckOutcome): readonly NoRun[] {
  return properties.flatMap((result) => {
    const { entry } = judge(ledger, result.name, showsWitness(result.kind));
    if (entry?.kind !== 'no run') return [];
    const { cutOff } = withSuspects(result);
    return { ...entry, notes: { ...entry.notes, ...(cutOff && { cutOff }) } };
  });
}

/**
 * Whether the result with a higher budget (`scopes`) is weaker than the `earlier` one: some
 * property no longer holds, or only holds with a further limit, such as a grid.
 */
function isWeaker(scopes: readonly NoRun[], earlier: readonly NoRun[]): boolean {
  return earlier.some(({ property, within }) => {
    const later = scopes.find((one) => one.property === property)?.within;
    return later === undefined || Object.keys(later).some((limit) => !(limit in within));
  });
}

/**
 * The budgets may cut off a run before it reaches its liveness goal. This function marks such a run
 * in the result, so that a search of random runs (the climb) continues it without budgets and looks
 * for a livelock.
 */
function withSuspects(result: PropertyResult): PropertyResult {
  if (result.cutOff === undefined || result.scope === undefined) return result;
  const { trace } = result.cutOff;
  const suspects = trace
    ? [{ initial: trace.initial, actions: trace.steps.map(({ action }) => action) }]
    : [];
  const cutOff: CutOff = { trace: undefined, stepsToBounds: undefined, suspects };
  return { ...result, cutOff };
}
