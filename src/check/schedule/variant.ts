/**
 * A variant is the model of a check with one treatment of time, such as a shorter tick. Each search
 * runs on one variant. If a model reads no clock, most of its searches share one variant.
 */
import { newInference, type Inference } from '../../engine/system/live-messages.ts';
import { endsSearch } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import type { Property } from '../../protocol/property.ts';
import type { NoRun, Undecided } from '../../searches/ledger-entry.ts';
import { modesIn, takesTurns } from '../../searches/modes.ts';
import type { AsyncCheckOptions } from '../../searches/options.ts';
import type { EarlyEnding, SearchOutcome } from '../../searches/outcome.ts';
import { ofKind } from '../ledger.ts';
import type { CheckState } from './check-state.ts';
import { entriesOfSearches, type ScheduledSearch } from './scheduled-search.ts';

/** How a variant treats time. */
export type Timing =
  /** Time is treated as the protocol declares it. */
  | 'declared'
  /** Time runs up to a horizon that Faultline has chosen, because the code reads the clock. */
  | 'horizon'
  /** The clock stands still, and the stored times move into the past. */
  | 'aging'
  | GridDirection
  /**
   * Time runs without any limit. Only the climb, which raises numbers in random runs, searches this
   * variant.
   */
  | 'endless'
  /**
   * The variant stands for the checks with budgets that Faultline has chosen. Each of those has
   * variants of its own.
   */
  | 'budgets'
  /** Time is measured in ranges of milliseconds instead of ticks, for the zone search. */
  | 'zones';

/**
 * How a further grid improves on the last one: its horizon is longer, its tick is shorter, or aging
 * keeps stored times exact further into the past.
 */
export type GridDirection = 'longer grid' | 'finer grid' | 'older grid';

/** The model of a check with one treatment of time, and what its searches have found. */
export class Variant {
  readonly check: CheckState;
  readonly timing: Timing;
  readonly model: Model;
  readonly options: AsyncCheckOptions;
  /**
   * The earlier variant that this one replaces, for example because its horizon was too short. The
   * scopes of the earlier variant are removed from the ledger, but its counterexamples and facts
   * remain.
   */
  readonly replaces: Variant | undefined;
  /** What the searches of this variant have learned together about obsolete messages. */
  readonly inference: Inference;
  /** Why no search can handle this variant, as a clause for the result. */
  whyUnsearchable: string | undefined;
  /**
   * Whether a step or a property has given another result when it was repeated half a tick later.
   */
  tellsHalfTicks = false;

  constructor(
    check: CheckState,
    parts: Pick<Variant, 'timing' | 'model' | 'options'> & Partial<Pick<Variant, 'replaces'>>,
  ) {
    this.check = check;
    this.timing = parts.timing;
    this.model = parts.model;
    this.options = parts.options;
    this.replaces = parts.replaces;
    this.inference = newInference(parts.model.processes.length);
  }

  /** The searches of this variant, in the order in which they became due. */
  get searches(): readonly ScheduledSearch[] {
    return this.check.searches.filter(({ variant }) => variant === this);
  }

  /**
   * The search with which this variant began. For a variant in ticks, it is the plain search unless
   * an option names another.
   */
  get first(): ScheduledSearch | undefined {
    return this.check.searches.find(({ variant }) => variant === this);
  }

  get running(): readonly ScheduledSearch[] {
    return this.searches.filter(({ state }) => state === 'running');
  }

  get outcomes(): readonly SearchOutcome[] {
    return this.searches.flatMap(({ outcome }) => outcome ?? []);
  }

  /**
   * The work done on this variant and on all others with the same timing, such as those that it
   * replaces.
   */
  get work(): number {
    return this.check.work(this.timing);
  }

  /**
   * The caller's limit, such as `statesMax`, that has most recently ended a search of this variant.
   */
  get limit(): EarlyEnding | undefined {
    return this.searches.findLast(({ limit }) => limit)?.limit;
  }

  /**
   * Whether this is the variant that the options describe, and not a further one that the schedule
   * has added.
   */
  get isPrimary(): boolean {
    return this.timing === 'declared' || this.timing === 'horizon';
  }

  /**
   * Whether this variant is a grid with a shorter tick or more time, which the check tries after
   * the other provers have ended.
   */
  get isFurtherGrid(): boolean {
    return this.timing.endsWith(' grid');
  }

  /** Whether the options allow other searches to join the first search of this variant. */
  get allowsHelpers(): boolean {
    const { options, model } = this;
    if (this.isPrimary && this.check.settings.named !== undefined) return false;
    // Helpers, such as the covering search, only join the variant that the options describe, or a
    // variant with aging.
    if (!this.isPrimary && model.clocks?.ages === undefined) return false;
    return takesTurns(modesIn(options), model.protocol);
  }

  /** The properties that the searches of this variant have yet to decide. */
  get open(): readonly string[] {
    const reported = entriesOfSearches(this.searches).flatMap((entry) =>
      'property' in entry ? entry.property : [],
    );
    return this.check.unproved.filter(
      (name) => Object.hasOwn(this.model.properties, name) && !reported.includes(name),
    );
  }

  /** Whether `test` is true for some property that this variant has yet to decide. */
  hasOpen(test: (property: Property) => boolean): boolean {
    return this.open.some((name) => test(this.model.properties[name]!));
  }

  /**
   * The entries for the scopes that the searches of this variant have covered, whether or not they
   * could decide the property there.
   */
  get scopes(): readonly (NoRun | Undecided)[] {
    const entries = entriesOfSearches(this.searches);
    return [...ofKind(entries, 'no run'), ...ofKind(entries, 'undecided')];
  }

  /**
   * Whether some search of this variant has only covered the runs with a limited number of copies
   * of each message.
   */
  get hasCopyBound(): boolean {
    return this.scopes.some(({ within }) => within.copies !== undefined);
  }

  /**
   * Whether a search of this variant has visited all its states, without a bound on the length of
   * runs.
   */
  get hasUncutRuns(): boolean {
    return this.outcomes.some(
      ({ ending, bound, frontier }) => ending === 'complete' && !bound && frontier === 0,
    );
  }

  /**
   * Whether this variant has a violation at which a search stops. A finer grid may still dismiss
   * that violation.
   */
  get isViolated(): boolean {
    const entries = entriesOfSearches(this.searches);
    const suspected = ofKind(entries, 'suspicion').filter(({ violation }) => violation);
    return [...ofKind(entries, 'run'), ...suspected].some(({ property }) =>
      endsSearch(this.check.model, property),
    );
  }

  /**
   * Whether some search has visited all states of this variant. A search with a bound, such as on
   * the copies of a message, counts only if it can decide every property that is still open.
   */
  get isExplored(): boolean {
    return this.searches.some(
      (search) =>
        search.outcome?.isExplored === true &&
        search.outcome.ending === 'complete' &&
        (search.row.proves === 'all states' || !this.hasOpen((one) => !search.decides(one))),
    );
  }

  /**
   * Whether the searches have decided all properties of this variant, or have stopped at a
   * violation.
   */
  get isOver(): boolean {
    if (this.options.keepGoing !== true && this.isViolated) return true;
    return this.isExplored && this.open.length === 0;
  }

  /**
   * Whether this variant is decided: it has a violation, or its searches have finished. A search
   * that only finished within a bound on runs that Faultline has chosen doesn't count. Nor does one
   * that has left a property undecided because it limited the copies of each message.
   */
  get isDecided(): boolean {
    const hasChosenBound = this.outcomes.some(({ bound }) => bound?.isChosen);
    const lacksCopies = ofKind(this.scopes, 'undecided').some(({ within }) => within.copies);
    const isPartial = hasChosenBound || lacksCopies || this.hasChosenRounds;
    return this.isOver && (this.isViolated || !isPartial);
  }

  /** Whether some search of this variant has only covered the rounds that it could afford. */
  get hasChosenRounds(): boolean {
    const isBounded = this.scopes.some(({ within }) => within.rounds !== undefined);
    return isBounded && this.options.roundsMax === undefined;
  }
}
