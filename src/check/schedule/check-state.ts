/** The state of a running check, from which the schedule decides what to do next. */
import type { FaultlineError } from '../../base/errors.ts';
import type { SharedSteps } from '../../engine/system/shared-steps.ts';
import { endsSearch, type PropertyResult, type Scope } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import { isLiveness } from '../../protocol/property.ts';
import type { FoundRun, Ledger, LedgerEntry } from '../../searches/ledger-entry.ts';
import type { FactOf, ModelFact } from '../../searches/model-facts.ts';
import { modesIn, namesSearch } from '../../searches/modes.ts';
import type { AsyncCheckOptions } from '../../searches/options.ts';
import type { EarlyEnding } from '../../searches/outcome.ts';
import { Reached } from '../../searches/reached.ts';
import { workOf } from '../../searches/work.ts';
import { declaredScope, isDeclared } from '../declared-bounds.ts';
import { missesMoments } from '../outcome-entries.ts';
import { isWhole, ofKind, resultsFrom, undismissedViolationsIn, wrongProofsIn } from '../ledger.ts';
import { entriesOfSearches, type ScheduledSearch } from './scheduled-search.ts';
import type { SchedulerSettings, Starts } from './scheduler-settings.ts';
import { workLimits } from './table.ts';
import type { GridDirection, Timing, Variant } from './variant.ts';

/**
 * All that a running check knows: its versions of the model (variants), its searches, their
 * findings, and what follows from these findings.
 */
export class CheckState {
  readonly model: Model;
  readonly options: AsyncCheckOptions;
  readonly settings: SchedulerSettings;
  /** The entry with the bounds that the user has declared. */
  readonly declaration: LedgerEntry & { readonly kind: 'declared' };
  readonly variants: Variant[] = [];
  /** Every search that has been due, in the order in which they became due. */
  readonly searches: ScheduledSearch[] = [];
  /**
   * The transitions that any search has taken, and the longest delay, such as a timeout, that any
   * search has met.
   */
  readonly reached: Reached;
  /** The searches that the caller can run. Undefined until they are loaded. */
  starts: Starts | undefined;
  /**
   * The local steps that the searches share, so that each is computed once. Undefined while no
   * search needs that.
   */
  steps: SharedSteps | undefined;
  /** The limit or the interrupt by which the caller has stopped the whole check. */
  stop: EarlyEnding | undefined;
  /**
   * An error in the spec that a search other than the check's first search has met. The check
   * throws it at the end, unless the first search stops at a violation before it reaches the error.
   */
  error: FaultlineError | undefined;
  /**
   * The error that a chart has used a delay that isn't a multiple of the tick. Once it is set, only
   * the searches that need no ticks, such as zones, go on.
   */
  oddDelay: FaultlineError | undefined;

  constructor(model: Model, options: AsyncCheckOptions, settings: SchedulerSettings) {
    this.model = model;
    this.options = options;
    this.settings = settings;
    this.declaration = { kind: 'declared', bounds: declaredScope(model, options) };
    this.reached = new Reached(model);
    this.steps = settings.steps;
    this.starts = typeof settings.starts === 'function' ? undefined : settings.starts;
  }

  /**
   * Whether an option has named the search whose counts the user wants, as `symbolic` and
   * `search: 'breadth-first'` do.
   */
  get hasNamedSearch(): boolean {
    if (this.options.eventsMax !== undefined) return false;
    return this.settings.named !== undefined || namesSearch(modesIn(this.options));
  }

  /** The newest variant that treats time in one of the given ways, such as `'aging'`. */
  last(...timings: readonly Timing[]): Variant | undefined {
    return this.variants.findLast(({ timing }) => timings.includes(timing));
  }

  /**
   * The version of the model (variant) that the check's options describe. If the code reads the
   * clock, this variant has a time limit (a horizon) that Faultline has chosen.
   */
  get primary(): Variant {
    return this.last('declared', 'horizon')!;
  }

  /** The variant in ticks that covers the most time: the one with aging, if it can be searched. */
  get main(): Variant {
    const aged = this.last('aging');
    return aged === undefined || aged.whyUnsearchable !== undefined ? this.primary : aged;
  }

  /**
   * The versions of the model (variants) that were added in one direction, such as with ever
   * shorter ticks. Variants that another has replaced are left out.
   */
  gridsOf(direction: GridDirection): readonly Variant[] {
    const { variants } = this;
    const isReplaced = (variant: Variant) => variants.some(({ replaces }) => replaces === variant);
    return variants.filter((variant) => variant.timing === direction && !isReplaced(variant));
  }

  /**
   * Whether the code has read the clock in a model without a declared horizon, so that Faultline
   * has chosen one.
   */
  get readsClock(): boolean {
    return this.primary.timing === 'horizon';
  }

  /**
   * The fact of one kind about the model, from the newest search that has found out such a fact.
   */
  fact<Kind extends ModelFact['kind']>(kind: Kind): FactOf<Kind> | undefined {
    return this.searches.findLast((search) => search.knows(kind))?.fact(kind);
  }

  /** Whether any search has found out a fact of one kind. */
  knows(kind: ModelFact['kind']): boolean {
    return this.searches.some((search) => search.knows(kind));
  }

  /**
   * The work done on the variants that treat time as `timing` says, or else the work of the whole
   * check.
   */
  work(timing?: Timing): number {
    const some = this.searches.filter(({ variant }) => !timing || variant.timing === timing);
    return some.reduce((sum, { work }) => sum + work, 0);
  }

  /**
   * The work of all grids of a direction, or of the grid `only`. It includes an estimate for the
   * search for cycles, which runs on all states at the end.
   */
  costOfGrids(direction: Timing, only?: Variant): number {
    return this.searches
      .filter(({ variant }) => (only ? variant === only : variant.timing === direction))
      .reduce((sum, { work, status, variant: { model } }) => {
        const passes = 1 + Object.values(model.properties).filter(isLiveness).length;
        return sum + work + passes * workOf.livenessState * status.states;
      }, 0);
  }

  /** Whether a running search is on trial, and so gets nearly all the work. */
  get hasTrial(): boolean {
    return this.searches.some(({ state, share }) => state === 'running' && share?.isTrial);
  }

  /** Whether the check is looking for budgets to offer, or raising them. */
  get triesBudgets(): boolean {
    return this.last('budgets')?.running.some(({ share }) => share?.isAwaited) === true;
  }

  /**
   * Whether the budgets that the check has chosen suffice for a pass: within them, every unproved
   * property is decided and has no counterexample.
   */
  get isCoveredInBudgets(): boolean {
    return this.fact('completed budgets')?.coversAll === true;
  }

  /**
   * The entries from which the verdicts are derived: those of the searches, and a `stopped` entry
   * for each variant that a limit has cut short.
   */
  get ledger(): Ledger {
    const entries = entriesOfSearches(this.searches);
    const scopes = ofKind(entries, 'no run');
    const hasChosenLimit = scopes.some(
      ({ within }) => !isDeclared(within, this.declaration.bounds),
    );
    const restsOnBudgets =
      this.stop === undefined && this.isCoveredInBudgets && this.last('budgets')!.scopes.length > 0;
    const stops = this.variants.flatMap((variant): Ledger => {
      const { timing, limit } = variant;
      if (limit === undefined || variant.isOver) return [];
      // If the verdicts hold within chosen budgets, it doesn't matter that a limit such as
      // `bytesMax` has ended a search without budgets. That search has infinitely many states, so
      // it may well reach a limit while the check waits for its random runs (the climb).
      if (restsOnBudgets && (variant.isPrimary || timing === 'aging')) return [];
      // If Faultline has chosen no bound or budgets, and time is treated as the protocol declares,
      // this variant is the whole check. The result's `ending` then names the limit, so no
      // `stopped` entry is needed.
      if (timing === 'declared' && !hasChosenLimit) return [];
      // If all time is covered, a search up to a horizon can't change a verdict.
      if (timing === 'horizon' && this.isDecidedByAging) return [];
      return [{ kind: 'stopped', by: limit }];
    });
    return [this.declaration, ...entries, ...stops];
  }

  /** The properties that have neither a counterexample or witness, nor a proof. */
  get unproved(): readonly string[] {
    const entries = entriesOfSearches(this.searches);
    const distrusted = wrongProofsIn(entries).map(({ by }) => by);
    const proofs = ofKind(entries, 'no run').filter(
      (entry) => isWhole([this.declaration], entry) && !distrusted.includes(entry.by),
    );
    const closed = new Set([...ofKind(entries, 'run'), ...proofs].map(({ property }) => property));
    return Object.keys(this.model.properties).filter((name) => !closed.has(name));
  }

  /**
   * The scopes within which the unproved properties have no counterexample. Undefined unless each
   * of them has one.
   */
  get coveredScopes(): readonly Scope[] | undefined {
    if (!this.searches.some(({ outcome }) => outcome?.isExplored)) return undefined;
    const { unproved } = this;
    const results = resultsFrom(this.ledger, this.model).filter(({ name }) =>
      unproved.includes(name),
    );
    const isCovered = results.length > 0 && results.every(({ scope }) => scope !== undefined);
    return isCovered ? results.map(({ scope }) => scope!) : undefined;
  }

  /** Whether every unproved property has a scope without a counterexample that covers all moments. */
  get isCoveredAtAllMoments(): boolean {
    return this.coveredScopes?.every(({ grid }) => grid === undefined) === true;
  }

  /**
   * The properties that are violated at the user's time limit (the horizon), or whose goal can no
   * longer be reached before that limit. A livelock that stores the time never repeats a state, so
   * only the zone search can tell it from a long wait that the horizon has cut off.
   */
  get doubtfulAtHorizon(): readonly string[] {
    const { ledger } = this;
    const outOfReach = ofKind(ledger, 'no run').filter(({ notes }) => notes?.cutOff?.trace);
    return [...undismissedViolationsIn(ledger), ...outOfReach].map(({ property }) => property);
  }

  /** The results of the liveness properties for which a bound has cut off runs before their goal. */
  get cutOffWaits(): readonly PropertyResult[] {
    return this.searches
      .flatMap(({ outcome }) => outcome?.properties ?? [])
      .filter(({ cutOff }) => cutOff?.suspects !== undefined);
  }

  /** The counterexamples at which a check stops, unless `keepGoing` is set. */
  get violations(): readonly FoundRun[] {
    const runs = ofKind(entriesOfSearches(this.searches), 'run');
    return runs.filter(({ property }) => endsSearch(this.model, property));
  }

  /** Whether no search can change a verdict that the caller waits for. */
  get isFinal(): boolean {
    const isRefuted = this.violations.length > 0;
    if (this.error !== undefined || (isRefuted && this.options.keepGoing !== true)) return true;
    if (this.unproved.length > 0) return false;
    // All properties are decided, but the check goes on until some search has covered all runs,
    // because a chart may still have an error. With `ignored: 'error'`, even that isn't enough: a
    // proof by zones finds no ignored messages.
    if (this.hasAllRuns && this.options.ignored !== 'error') return true;
    const isInfinite = this.knows('growth') || this.primary.first?.knows('unbounded messages');
    return isRefuted && isInfinite === true && this.work() > workLimits.shorten;
  }

  /** Whether a search has covered all runs, at every moment. */
  get hasAllRuns(): boolean {
    return this.knows('all runs covered') || (this.hasAllStates && !missesMoments(this.model));
  }

  /** Whether a search has visited every state of a model that reads no clock. */
  get hasAllStates(): boolean {
    const { primary } = this;
    const hasAll = primary.outcomes.some(({ isExplored, isBounded }) => isExplored && !isBounded);
    return hasAll && !this.readsClock && !primary.hasCopyBound && primary.isOver;
  }

  /**
   * Whether the search that covers all time by merging old timestamps (aging) has decided the
   * model. A pass with a bound on the copies of a message doesn't count, because a search with a
   * time limit can go beyond that bound.
   */
  get isDecidedByAging(): boolean {
    const aged = this.last('aging');
    return aged?.isDecided === true && (!aged.hasCopyBound || aged.isViolated);
  }

  /**
   * Whether some delay of the model, such as a timeout, is at least as long as the horizon that
   * Faultline has chosen.
   */
  get outlastsHorizon(): boolean {
    const waitTicks = this.reached.longestWait?.ticks ?? 0;
    return this.readsClock && waitTicks >= this.primary.model.time.horizon!;
  }
}
