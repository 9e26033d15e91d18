/**
 * The state of a running check, from which each row of the table of attempts decides whether it is due.
 *
 * An attempt is a way to search, such as the covering search. A variant is the model with one treatment of time, such
 * as a shorter tick. An account records what one attempt has done on one variant. Effort is counted in work, of which
 * one unit takes about a microsecond. `docs/how-it-works/12-choosing-searches.md` gives an overview.
 */
import { newInference, type Inference } from '../../engine/system/live-messages.ts';
import { endsSearch, type CheckProgress } from '../../engine/verdict/verdict.ts';
import type { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import type { Property } from '../../protocol/property.ts';
import { missesMoments } from '../entries.ts';
import { isWhole, ofKind, resultsFrom, wrongProofsIn } from '../ledger.ts';
import type { EarlyEnding, SearchName, SearchOutcome } from '../../searches/outcome.ts';
import { Reached } from '../../searches/reached.ts';
import type { SlicedSearch, Standing } from '../../searches/sliced-search.ts';
import type { SchedulerSettings } from './schedule.ts';
import type { AsyncCheckOptions } from '../../searches/options.ts';
import type { Ledger } from '../../searches/ledger-entry.ts';
import type { SharedSteps } from '../../engine/system/shared-steps.ts';

/** One row of the table of attempts. Work is about microseconds: see `workOf`. */
export interface Attempt {
  /** `budgets` is no search of its own: it lets the others check the model with budgets. */
  readonly name: SearchName | 'budgets';
  readonly proves: 'all states' | 'within a bound' | 'nothing';
  readonly decides: (property: Property) => boolean;
  /**
   * What the search stores instead of single states: sets of states, or states that stand for any number of equal
   * messages.
   */
  readonly stores?: 'sets' | 'piles';
  /**
   * The cost of a state, relative to the plain search. Only the breadth-first searches that try to visit all states
   * have it.
   */
  readonly stateCost?: number;
  /**
   * Whether the search drops obsolete messages. Its trace to a deadlock must still deliver them, so it may not be the
   * shortest.
   */
  readonly dropsObsolete?: true;
  /** Whether an option such as `symbolic` has asked for this search. No other search then joins it. */
  readonly isNamed?: true;
  /** The variants on which the attempt should run now. It starts once on each. `own` are the attempt's accounts so far. */
  readonly dueOn: (ledger: CheckLedger, own: readonly Account[]) => readonly Variant[];
  /** The share of the next turns that a running attempt asks for. Undefined ends the attempt. */
  readonly claim: (own: Account) => WorkClaim | undefined;
  /** Returns the search, or the reason why it doesn't suit the model. */
  readonly start: (variant: Variant) => SlicedSearch | string;
}

/** An attempt's share of the work, relative to the other shares. The check ends once no running attempt is awaited. */
export interface WorkClaim {
  readonly share: number;
  readonly isAwaited: boolean;
}

/**
 * The usual claims. While one attempt leads, no helper starts. An attempt that is behind keeps a small share, because
 * it may overtake.
 */
export const claims = {
  lead: { share: 40, isAwaited: true },
  favorite: { share: 1, isAwaited: true },
  behind: { share: 0.05, isAwaited: true },
  beside: { share: 0.05, isAwaited: false },
  resting: { share: 0, isAwaited: false },
} satisfies Record<string, WorkClaim>;

/** The work from which a search counts as long: about 15 seconds. */
export const longWork = 15_000_000;

/** What one attempt has done on one variant. */
export interface Account {
  readonly attempt: Attempt;
  readonly name: Attempt['name'];
  readonly variant: Variant;
  /** A postponed attempt has given its memory to a more promising one, and starts again if all others fail. */
  state: 'running' | 'postponed' | 'finished' | 'left';
  claim?: WorkClaim | undefined;
  work: number;
  /** How far the search had come after its last turn. */
  standing: Standing;
  progress: CheckProgress;
  entries: Ledger;
  outcome?: SearchOutcome | undefined;
  /** The caller's limit that has ended the search, such as `statesMax`. */
  limit?: EarlyEnding | undefined;
  /** Why the search doesn't suit the model, if an error has shown that. */
  refusal?: string;
}

/** Whether an attempt can still prove something. */
export function mayProve({ attempt, state }: Account): boolean {
  return attempt.proves !== 'nothing' && (state === 'running' || state === 'postponed');
}

/** All that a running check knows: its variants, its accounts, and what follows from their entries. */
export class CheckLedger {
  readonly model: Model;
  readonly options: AsyncCheckOptions;
  readonly settings: SchedulerSettings;
  readonly variants: Variant[] = [];
  readonly accounts: Account[] = [];
  readonly reached: Reached;
  /** The table of attempts, once it is loaded. */
  attempts: readonly Attempt[] = [];
  /** The local steps that the searches share, once a second search has started. */
  steps: SharedSteps | undefined;
  /** How the caller has stopped the check. */
  stop: EarlyEnding | undefined;
  /**
   * An error in the spec that a helper has met. It is thrown at the end, unless the plain search stops at a violation
   * first.
   */
  error: FaultlineError | undefined;
  /** The error about a delay that isn't a multiple of the tick. From then on, only zones run. */
  oddDelay: FaultlineError | undefined;

  constructor(model: Model, options: AsyncCheckOptions, settings: SchedulerSettings) {
    [this.model, this.options, this.settings] = [model, options, settings];
    this.reached = new Reached(model);
    this.steps = settings.steps;
  }

  /** Whether the table of attempts includes zones. The lab's table doesn't, because zones need Node. */
  get hasZones(): boolean {
    return this.attempts.some(({ name }) => name === 'zones');
  }

  /** The newest variant that has one of these timings. */
  last(...timings: readonly Timing[]): Variant | undefined {
    return this.variants.findLast(({ timing }) => timings.includes(timing));
  }

  /** The variant that the options describe. If the code reads the clock, it has a default horizon. */
  get ticks(): Variant {
    return this.last('declared', 'horizon')!;
  }

  get readsClock(): boolean {
    return this.ticks.timing === 'horizon';
  }

  /** A field of the newest `Standing` that has it: what any search has found out about the model, such as `growth`. */
  fact<Key extends keyof Standing>(key: Key): Standing[Key] | undefined {
    return this.accounts.findLast(({ standing }) => standing[key] !== undefined)?.standing[key];
  }

  /** The work done on all variants with a timing. Without a timing, the work of the whole check. */
  work(timing?: Timing): number {
    const some = this.accounts.filter(({ variant }) => !timing || variant.timing === timing);
    return some.reduce((sum, { work }) => sum + work, 0);
  }

  /** Whether a running attempt claims the lead, and so gets nearly all the work. */
  get hasLeader(): boolean {
    return this.accounts.some(({ state, claim }) => state === 'running' && claim === claims.lead);
  }

  /** The entries that decide the verdicts. */
  get entries(): Ledger {
    const entries = entriesOf(this.accounts);
    const hasChosen = ofKind(entries, 'no run').some(({ chosen = [] }) => chosen.length > 0);
    const passesInBudgets =
      this.stop === undefined &&
      this.fact('budgeted')?.isPassing === true &&
      ofKind(entries, 'no run').some(({ budget }) => budget);
    const stops = this.variants.flatMap((variant): Ledger => {
      const { timing, limit: by } = variant;
      // A search without budgets has no end, so it may well reach a limit before the climb has ended.
      if (passesInBudgets && (variant.isTicks || timing === 'aging')) return [];
      // A limit needs no entry if the variant is the whole check, whose ending then shows the limit, or only runs for
      // its counts.
      const isExempt = timing === 'declared' ? !hasChosen : timing === 'horizon' && this.isAged;
      return by === undefined || isExempt || variant.isOver ? [] : [{ kind: 'stopped', by }];
    });
    return [...entries, ...stops];
  }

  /** The properties that have neither a run nor a proof. */
  get unproved(): readonly string[] {
    const entries = entriesOf(this.accounts);
    const wrong = wrongProofsIn(entries).map(({ by }) => by);
    const proofs = ofKind(entries, 'no run').filter(
      (one) => isWhole(one) && !wrong.includes(one.by),
    );
    const closed = new Set([...ofKind(entries, 'run'), ...proofs].map(({ property }) => property));
    return Object.keys(this.model.properties).filter((name) => !closed.has(name));
  }

  /** The scopes within which the unproved properties hold in bounds. Undefined unless all of these properties do. */
  get passingScopes() {
    if (!this.accounts.some(({ outcome }) => outcome?.isExplored)) return undefined;
    const { unproved } = this;
    const results = resultsFrom(this.entries, this.model).filter(({ name }) =>
      unproved.includes(name),
    );
    const passes =
      results.length > 0 && results.every(({ verdict }) => verdict === 'holds in bounds');
    return passes ? results.map(({ scope }) => scope!) : undefined;
  }

  /** The counterexamples at which a check stops, unless `keepGoing` is set. */
  get violations() {
    const runs = ofKind(entriesOf(this.accounts), 'run');
    return runs.filter(({ property }) => endsSearch(this.model, property));
  }

  /** Whether no attempt can change a verdict that the caller waits for. */
  get isFinal(): boolean {
    const isRefuted = this.violations.length > 0;
    if (this.error !== undefined || (isRefuted && this.options.keepGoing !== true)) return true;
    if (this.unproved.length > 0) return false;
    // Until some search has covered all runs, a chart may still have an error. In an endless model that is already
    // refuted, such an error isn't worth a long wait.
    const hasNoEnd = !!(this.fact('growth') ?? this.ticks.first?.standing.hasRepeats);
    // Only a search in ticks finds ignored messages.
    const isCovered = this.hasAllRuns && this.options.ignored !== 'error';
    return isCovered || (isRefuted && hasNoEnd && this.work() > longWork / 3);
  }

  /** Whether a search has covered all runs, at every moment. */
  get hasAllRuns(): boolean {
    return this.fact('isProved') === true || (this.hasAllStates && !missesMoments(this.model));
  }

  /** Whether a search has visited every state of a model that reads no clock. */
  get hasAllStates(): boolean {
    const { ticks } = this;
    const hasAll = ticks.outcomes.some(({ isExplored, isBounded }) => isExplored && !isBounded);
    return hasAll && !this.readsClock && !ticks.hasCopyBound && ticks.isOver;
  }

  /**
   * Whether aging has decided the model. A pass with a bound on copies doesn't count, because a search up to a horizon
   * can go beyond that bound.
   */
  get isAged(): boolean {
    const aged = this.last('aging');
    return aged?.isDecided === true && (!aged.hasCopyBound || aged.isViolated);
  }
}

/** How a variant treats time. See `docs/how-it-works/12-choosing-searches.md`. */
export type Timing =
  | 'declared'
  | 'horizon'
  | 'aging'
  | `${'longer' | 'finer' | 'older'} grid`
  | 'sampled'
  | 'endless'
  | 'budgets'
  | 'zones';

/** The model of a check with one treatment of time, such as a shorter tick, and what its searches have found. */
export class Variant {
  readonly ledger: CheckLedger;
  readonly timing: Timing;
  readonly model: Model;
  readonly options: AsyncCheckOptions;
  /**
   * An earlier variant that has turned out too coarse. Its scopes are removed from the ledger, but its runs and facts
   * remain.
   */
  readonly replaces: Variant | undefined;
  /** What the searches of this variant have learned about obsolete messages. They share it. */
  readonly inference: Inference;
  /** Why no search can handle this variant, as a clause for the result. */
  why: string | undefined;
  /** Whether a step or property gives another result half a tick later. */
  tellsHalfTicks = false;

  constructor(
    ledger: CheckLedger,
    own: Pick<Variant, 'timing' | 'model' | 'options'> & Partial<Pick<Variant, 'replaces'>>,
  ) {
    this.ledger = ledger;
    ({ timing: this.timing, model: this.model, options: this.options } = own);
    this.replaces = own.replaces;
    this.inference = newInference(own.model.processes.length);
  }

  /** The accounts of this variant, in the order in which they were opened. */
  get accounts(): readonly Account[] {
    return this.ledger.accounts.filter(({ variant }) => variant === this);
  }

  get first(): Account | undefined {
    return this.ledger.accounts.find(({ variant }) => variant === this);
  }

  get running(): readonly Account[] {
    return this.accounts.filter(({ state }) => state === 'running');
  }

  get outcomes(): readonly SearchOutcome[] {
    return this.accounts.flatMap(({ outcome }) => outcome ?? []);
  }

  /** The work done on this variant and on all others with the same timing, such as those that it replaces. */
  get work(): number {
    return this.ledger.work(this.timing);
  }

  /** The caller's limit that has most recently ended a search of this variant. */
  get limit(): EarlyEnding | undefined {
    return this.accounts.findLast(({ limit }) => limit)?.limit;
  }

  /** Whether this is the variant that the options describe, and not a further one that the schedule has added. */
  get isTicks(): boolean {
    return this.timing === 'declared' || this.timing === 'horizon';
  }

  get isRung(): boolean {
    return this.timing.endsWith(' grid');
  }

  /** Whether the caller wants the result of the plain search. A limit on states is about the states of that search. */
  get isAsked(): boolean {
    return this.options.search !== 'auto' || this.options.statesMax !== undefined;
  }

  /** The properties that the searches of this variant have yet to decide. */
  get open(): readonly string[] {
    const claimed = entriesOf(this.accounts).flatMap((one) =>
      'property' in one ? one.property : [],
    );
    return this.ledger.unproved.filter(
      (name) => Object.hasOwn(this.model.properties, name) && !claimed.includes(name),
    );
  }

  /** Whether an open property passes a test. */
  needs(test: Attempt['decides']): boolean {
    return this.open.some((name) => test(this.model.properties[name]!));
  }

  /** The entries for the scopes that its searches have covered, whether or not they could decide the property there. */
  get scopes() {
    const entries = entriesOf(this.accounts);
    return [...ofKind(entries, 'no run'), ...ofKind(entries, 'undecided')];
  }

  get hasCopyBound(): boolean {
    return this.scopes.some(({ within }) => within.copies !== undefined);
  }

  /** Whether this variant has a violation at which a search stops. A finer grid may still dismiss that violation. */
  get isViolated(): boolean {
    const entries = entriesOf(this.accounts);
    const suspected = ofKind(entries, 'suspicion').filter(({ violation }) => violation);
    return [...ofKind(entries, 'run'), ...suspected].some(({ property }) =>
      endsSearch(this.ledger.model, property),
    );
  }

  /**
   * Whether a search has visited all states of this variant, or all within a bound if it can decide every open
   * property.
   */
  get isExplored(): boolean {
    return this.accounts.some(
      ({ outcome, attempt: { proves, decides } }) =>
        outcome?.isExplored === true &&
        outcome.ending === 'complete' &&
        (proves === 'all states' || !this.needs((property) => !decides(property))),
    );
  }

  /** Whether the searches have decided all properties of this variant, or have stopped at a violation. */
  get isOver(): boolean {
    if (this.options.keepGoing !== true && this.isViolated) return true;
    return this.isExplored && this.open.length === 0;
  }

  /** Whether this variant is over, and no bound that Faultline has chosen has kept it from a decision. */
  get isDecided(): boolean {
    const isBound = this.outcomes.some(({ bound }) => bound?.isChosen);
    const lacksCopies = ofKind(this.scopes, 'undecided').some(({ within }) => within.copies);
    return this.isOver && (this.isViolated || !(isBound || lacksCopies));
  }
}

function entriesOf(accounts: readonly Account[]): Ledger {
  return accounts.flatMap(({ entries }) => entries);
}
