/**
 * A variant is the model of a check with one treatment of time, such as a shorter tick. Each search runs on one variant.
 * A model that reads no clock usually has a single one, apart from those of the climb and of the budgets.
 */
import { newInference, type Inference } from '../../engine/system/live-messages.ts';
import { endsSearch } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import type { NoRun, Undecided } from '../../searches/ledger-entry.ts';
import { modesIn, takesTurns } from '../../searches/modes.ts';
import type { AsyncCheckOptions } from '../../searches/options.ts';
import type { EarlyEnding, SearchOutcome } from '../../searches/outcome.ts';
import { ofKind } from '../ledger.ts';
import type { CheckLedger } from './check-ledger.ts';
import { entriesOfSearches, type ScheduledSearch, type SearchPolicy } from './search-policy.ts';

/** How a variant treats time. */
export type Timing =
  /** As the protocol declares it. */
  | 'declared'
  /** Up to a horizon that Faultline has chosen, because the code reads the clock. */
  | 'horizon'
  /** The clock stands still, and the stored times move into the past. */
  | 'aging'
  | GridDirection
  /** Up to a horizon beyond the longest wait, for random walks. */
  | 'sampled'
  /** Without any horizon, for the climb. */
  | 'endless'
  /** As the checks with chosen budgets treat it, each with variants of its own. */
  | 'budgets'
  /** In ranges of milliseconds instead of ticks. */
  | 'zones';

/** How a further grid improves on the last one: by a longer horizon, a shorter tick, or higher ages that stay exact. */
export type GridDirection = 'longer grid' | 'finer grid' | 'older grid';

/** The model of a check with one treatment of time, and what its searches have found. */
export class Variant {
  readonly ledger: CheckLedger;
  readonly timing: Timing;
  readonly model: Model;
  readonly options: AsyncCheckOptions;
  /**
   * An earlier variant that has turned out too coarse. Its scopes are removed from the ledger, but its counterexamples
   * and facts remain.
   */
  readonly replaces: Variant | undefined;
  /** What the searches of this variant have learned together about obsolete messages. */
  readonly inference: Inference;
  /** Why no search can handle this variant, as a clause for the result. */
  whyUnsearchable: string | undefined;
  /** Whether a step or a property has given another result when it was repeated half a tick later. */
  tellsHalfTicks = false;

  constructor(
    ledger: CheckLedger,
    parts: Pick<Variant, 'timing' | 'model' | 'options'> & Partial<Pick<Variant, 'replaces'>>,
  ) {
    this.ledger = ledger;
    this.timing = parts.timing;
    this.model = parts.model;
    this.options = parts.options;
    this.replaces = parts.replaces;
    this.inference = newInference(parts.model.processes.length);
  }

  /** The searches of this variant, in the order in which they became due. */
  get searches(): readonly ScheduledSearch[] {
    return this.ledger.searches.filter(({ variant }) => variant === this);
  }

  /** The search with which this variant began. In ticks, that is the plain search unless an option names another. */
  get first(): ScheduledSearch | undefined {
    return this.ledger.searches.find(({ variant }) => variant === this);
  }

  get running(): readonly ScheduledSearch[] {
    return this.searches.filter(({ state }) => state === 'running');
  }

  get outcomes(): readonly SearchOutcome[] {
    return this.searches.flatMap(({ outcome }) => outcome ?? []);
  }

  /** The work done on this variant and on all others with the same timing, such as those that it replaces. */
  get work(): number {
    return this.ledger.work(this.timing);
  }

  /** The caller's limit, such as `statesMax`, that has most recently ended a search of this variant. */
  get limit(): EarlyEnding | undefined {
    return this.searches.findLast(({ limit }) => limit)?.limit;
  }

  /** Whether this is the variant that the options describe, and not a further one that the schedule has added. */
  get isPrimary(): boolean {
    return this.timing === 'declared' || this.timing === 'horizon';
  }

  /** Whether this variant is a further grid, which the check tries after the other provers have ended. */
  get isFurtherGrid(): boolean {
    return this.timing.endsWith(' grid');
  }

  /**
   * Whether the caller wants the counts and the shortest traces of the plain search, as the library and `--json` do by
   * default. A caller that limits the states does, too, because that limit is about the states of the plain search.
   */
  get wantsPlainResult(): boolean {
    return this.options.search !== 'auto' || this.options.statesMax !== undefined;
  }

  /** Whether the options allow other searches to join the first search of this variant. */
  get allowsHelpers(): boolean {
    const { options, model } = this;
    if (this.isPrimary && this.ledger.settings.first?.runsAlone === true) return false;
    // Of the further variants, only those in which stored times age can be shared.
    if (!this.isPrimary && model.clocks?.ages === undefined) return false;
    const modes = ['auto', ...modesIn(options)] as const;
    return options.search !== 'breadth-first' && takesTurns(modes, model.protocol);
  }

  /** The properties that the searches of this variant have yet to decide. */
  get open(): readonly string[] {
    const reported = entriesOfSearches(this.searches).flatMap((entry) =>
      'property' in entry ? entry.property : [],
    );
    return this.ledger.unproved.filter(
      (name) => Object.hasOwn(this.model.properties, name) && !reported.includes(name),
    );
  }

  /** Whether some open property passes a test, such as whether a given search decides it. */
  hasOpen(test: SearchPolicy['decides']): boolean {
    return this.open.some((name) => test(this.model.properties[name]!));
  }

  /** The entries for the scopes that the searches of this variant have covered, whether or not they could decide the property there. */
  get scopes(): readonly (NoRun | Undecided)[] {
    const entries = entriesOfSearches(this.searches);
    return [...ofKind(entries, 'no run'), ...ofKind(entries, 'undecided')];
  }

  /** Whether some search of this variant has only covered the runs with a limited number of copies of each message. */
  get hasCopyBound(): boolean {
    return this.scopes.some(({ within }) => within.copies !== undefined);
  }

  /** Whether a search of this variant has visited all its states, without a bound on the length of runs. */
  get hasUncutRuns(): boolean {
    return this.outcomes.some(
      ({ ending, bound, frontier }) => ending === 'complete' && !bound && frontier === 0,
    );
  }

  /** Whether this variant has a violation at which a search stops. A finer grid may still dismiss that violation. */
  get isViolated(): boolean {
    const entries = entriesOfSearches(this.searches);
    const suspected = ofKind(entries, 'suspicion').filter(({ violation }) => violation);
    return [...ofKind(entries, 'run'), ...suspected].some(({ property }) =>
      endsSearch(this.ledger.model, property),
    );
  }

  /**
   * Whether a search has visited all states of this variant. All states within a bound suffice if that search can
   * decide every open property.
   */
  get isExplored(): boolean {
    return this.searches.some(
      ({ outcome, policy: { proves, decides } }) =>
        outcome?.isExplored === true &&
        outcome.ending === 'complete' &&
        (proves === 'all states' || !this.hasOpen((property) => !decides(property))),
    );
  }

  /** Whether the searches have decided all properties of this variant, or have stopped at a violation. */
  get isOver(): boolean {
    if (this.options.keepGoing !== true && this.isViolated) return true;
    return this.isExplored && this.open.length === 0;
  }

  /** Whether this variant is over, and no bound that Faultline has chosen has kept it from a decision. */
  get isDecided(): boolean {
    const hasChosenBound = this.outcomes.some(({ bound }) => bound?.isChosen);
    const lacksCopies = ofKind(this.scopes, 'undecided').some(({ within }) => within.copies);
    return this.isOver && (this.isViolated || !(hasChosenBound || lacksCopies));
  }
}
