/**
 * The loop of every check: it lets the searches take turns until the verdicts are final. It only gives out work and
 * memory. When a search is due, and which share it gets, is in its row of `attempts.ts`.
 */
import { growthUntil } from '../../searches/growth.ts';
import { largestParts } from '../../searches/value-counts.ts';
import { SharedSteps } from '../../engine/system/shared-steps.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { fixHorizon } from '../../engine/system/time/horizon.ts';
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import { FaultlineError } from '../../base/errors.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import { eventsMaxOf } from '../../searches/modes.ts';
import { isCutShort, type SearchOutcome } from '../../searches/outcome.ts';
import { noProgress, type SlicedSearch } from '../../searches/sliced-search.ts';
import { workOf } from '../../searches/work.ts';
import { perform, wait, type Waiting } from '../maybe-async.ts';
import { CheckLedger, mayProve, type Account, type Attempt, type Variant } from './accounts.ts';
import { outcomeOf } from './counts.ts';
import { isSettled } from './outlook.ts';
import { plainAttempt } from './plain.ts';
import { addOutcome, addTraces, addWaits, freeStates, needsCounts } from './posting.ts';
import { deepestOf } from './race.ts';
import { firstVariant, variantsAfter } from './variants.ts';
import type { AsyncCheckOptions } from '../../searches/options.ts';
import type { CheckOutcome } from '../result.ts';
import { aids } from '../aids.ts';
import { withBudgets } from '../../engine/system/sources.ts';

/** The abilities of a caller, and the limits that only Faultline itself sets. */
export interface SchedulerSettings {
  /** Loads the table of attempts. It is called unless the first turn decides the check. */
  readonly attempts: () => readonly Attempt[] | Promise<readonly Attempt[]>;
  /** Takes the place of the plain search, such as the search that `symbolic` names. */
  readonly first?: Attempt | undefined;
  /** For a mutant of a model that zones have proved: zones start at once, and look beyond any bound on runs. */
  readonly prefersZones?: boolean | undefined;
  /** Whether another check has chosen the budgets of the model. That check looks beyond them, and needs no counts. */
  readonly hasChosenBudgets?: boolean | undefined;
  /** The default horizon to begin with, if the model is known to read the clock. */
  readonly horizon?: number | undefined;
  /** Ends the check as `statesMax` does, after this much work. A search that was asked for and can finish is exempt. */
  readonly workMax?: number | undefined;
  /**
   * Whether a search's tables have grown too large. It is called before each slice, and true ends the search as
   * `statesMax` does.
   */
  readonly isOutgrown?: ((tables: StateSlots) => boolean) | undefined;
  /** The local steps that the caller shares between several checks. */
  readonly steps?: SharedSteps | undefined;
  /** For tests: shortens all turns by this factor, so that small models need several searches, too. */
  readonly scale?: number | undefined;
}

/**
 * Lets the attempts take turns until the verdicts are final, or until a limit or the caller stops them.
 *
 * @returns A promise only if it has had to wait, for `options.pause` or for the table.
 * @throws SpecError for an error in a chart or a property.
 */
export function runSchedule(
  model: Model,
  options: AsyncCheckOptions,
  settings: SchedulerSettings,
): CheckOutcome | Promise<CheckOutcome> {
  return perform(new Scheduler(model, options, settings).run());
}

/** The work of a turn. Shorter ones would lose time to the processor's caches. */
const usualTurnWork = 100_000;
/** Several searches may use this share of the memory together. The rest is for a table that doubles. */
const sharedBytesShare = 0.7;
/** The number of states at which `onGrowth` is first called. */
const growthAfter = 10_000;

/** Runs the attempts of one check. Turns are counted in work, so the result doesn't depend on the load of the machine. */
export class Scheduler {
  readonly ledger: CheckLedger;
  #table: readonly Attempt[];
  #isLoaded = false;
  /** The running attempts that have had a turn. */
  readonly #searches = new Map<Account, SlicedSearch>();
  /** For each attempt, the work that its share has earned minus the work that it has done. */
  readonly #credits = new Map<Account, number>();
  #growthAt = growthAfter;
  #shown: CheckProgress | undefined;

  constructor(model: Model, given: AsyncCheckOptions, settings: SchedulerSettings) {
    const eventsMax = eventsMaxOf(model, given);
    const options = eventsMax === undefined ? given : { ...given, eventsMax, agesFirst: true };
    this.ledger = new CheckLedger(withBudgets(model, options.budgets), options, settings);
    this.ledger.variants.push(firstVariant(this.ledger));
    this.#table = [settings.first ?? plainAttempt];
  }

  /** Whether the last pause was one that depends on the clock: see `SlicedSearch.isInSlice`. */
  get isInSlice(): boolean {
    return [...this.#searches.values()].some((search) => search.isInSlice === true);
  }

  /** Runs the check, with a pause after each slice. */
  *run(): Waiting<CheckOutcome> {
    const { ledger } = this;
    try {
      for (;;) {
        this.#noteInterrupt();
        const hasBegun = ledger.accounts.length > 0 || ledger.readsClock;
        if (hasBegun && !ledger.isFinal) yield* this.#loadTable();
        this.#askTable();
        const running = this.#running;
        if (running.length === 0) break;
        // Attempts end one by one, because the entries of one attempt may give work to another.
        const isIdle = ledger.stop !== undefined || !running.some(({ claim }) => claim?.isAwaited);
        const leaving = running.findLast(({ claim }) => !claim) ?? (isIdle && running.at(-1)!);
        const account = leaving || this.#chooseNext();
        try {
          if (leaving) this.#end(account);
          else if (account.state === 'running') yield* this.#takeTurn(account);
        } catch (error) {
          yield* this.#loadTable();
          this.#fail(account, error);
        }
      }
      // The code that explains the result must not raise the horizon any more.
      fixHorizon(ledger.ticks.model);
      return outcomeOf(ledger);
    } finally {
      for (const search of this.#searches.values()) search.run?.close();
      if (ledger.steps !== ledger.settings.steps) ledger.steps?.release();
    }
  }

  *#loadTable(): Waiting<void> {
    if (this.#isLoaded) return;
    const [first] = this.#table;
    const rows = yield* wait(this.ledger.settings.attempts());
    this.#table = rows.map((row) => (row === plainAttempt ? first! : row));
    this.#isLoaded = true;
    this.ledger.attempts = rows;
  }

  /** The running accounts, in the order of the table of attempts. */
  get #running(): readonly Account[] {
    const running = this.ledger.accounts.filter(({ state }) => state === 'running');
    return this.#table.flatMap((row) => running.filter(({ attempt }) => attempt === row));
  }

  /** Opens the attempts that are due, and notes what each running one claims. */
  #askTable(): void {
    const { ledger } = this;
    const ask = (account: Account) => {
      const mayRun = ['zones', 'budgets'].includes(account.variant.timing);
      const isBlocked = ledger.oddDelay !== undefined && !mayRun;
      account.claim = isBlocked ? undefined : account.attempt.claim(account);
    };
    if (!this.#running.some(mayProve))
      for (const account of ledger.accounts.filter(({ state }) => state === 'postponed'))
        if (isSettled(account.variant)) account.state = 'left';
        else Object.assign(account, { state: 'running', work: 0, standing: { states: 0 } });
    this.#running.forEach(ask);
    const { length } = ledger.accounts;
    for (const attempt of this.#table) {
      const own = ledger.accounts.filter((one) => one.attempt === attempt);
      for (const variant of attempt.dueOn(ledger, own))
        if (own.every((one) => one.variant !== variant)) ask(this.#open(attempt, variant));
    }
    if (ledger.accounts.length > length) this.#running.forEach(ask);
  }

  #open(attempt: Attempt, variant: Variant): Account {
    this.#addVariant(variant);
    const isBounded = attempt.name === 'plain' && variant.options.eventsMax !== undefined;
    const account: Account = {
      attempt,
      name: isBounded ? 'cheapest' : attempt.name,
      variant,
      state: 'running',
      work: 0,
      standing: { states: 0 },
      progress: noProgress,
      entries: [],
    };
    this.ledger.accounts.push(account);
    // A search that is alone posts no traces. The new one must not look for them again.
    const first = this.#searches.get(variant.first!);
    if (first !== undefined) addTraces(variant.first!, first);
    return account;
  }

  #addVariant(variant: Variant): void {
    if (this.ledger.variants.includes(variant)) return;
    this.ledger.variants.push(variant);
    if (variant.replaces !== undefined) this.#discard(variant.replaces);
  }

  /** Ends the attempts on a variant that was replaced or can't be searched, and removes their scopes from the ledger. */
  #discard(variant: Variant): void {
    for (const account of variant.accounts) {
      this.#leave(account, 'left');
      account.entries = account.entries.filter(({ kind }) =>
        ['run', 'fact', 'stopped'].includes(kind),
      );
      account.outcome = account.limit = undefined;
    }
  }

  /** The search of an attempt, which starts in its first turn. Undefined if it doesn't suit the model. */
  #searchOf(account: Account): SlicedSearch | undefined {
    const { attempt, variant } = account;
    if (this.#searches.has(account)) return this.#searches.get(account);
    // Sharing local steps between searches costs time, and a step that reads the clock is never shared.
    const isFirst = account === this.ledger.accounts[0] || variant.timing !== 'declared';
    const { processes } = variant.model;
    if (!(isFirst && variant.isAsked) && processes.length > 1 && !hasClocks(variant.model))
      this.ledger.steps ??= new SharedSteps(processes);
    const started = attempt.start(variant);
    if (typeof started !== 'string') return this.#searches.set(account, started).get(account);
    account.standing = { states: 0, unsuited: started };
    return void this.#leave(account, 'finished');
  }

  /** Chooses the attempt that will be the first to have earned the work of its next turn. */
  #chooseNext(): Account {
    this.#freeMemory();
    const delayOf = (one: Account) =>
      (turnWorkOf(one) - (this.#credits.get(one) ?? 0)) / (one.claim!.share || Number.EPSILON);
    return this.#running.reduce((best, one) => (delayOf(one) < delayOf(best) ? one : best));
  }

  get #bytes(): number {
    return [...this.#searches.values()].reduce((sum, one) => sum + one.progress().bytes, 0);
  }

  /** Postpones the least promising searches, until the others fit into the memory. */
  #freeMemory(kept?: Account): void {
    const bytesMax = sharedBytesShare * (this.ledger.options.bytesMax ?? Infinity);
    const byShare = [...this.#searches.keys()]
      .filter(mayProve)
      .sort((one, other) => one.claim!.share - other.claim!.share);
    const favorite = byShare.at(-1);
    // A plain search that was asked for keeps its memory, even if `kept`, which has found all its states, needs more.
    const stays = !kept || (favorite?.name === 'plain' && favorite.variant.isAsked);
    for (const account of byShare) {
      if (account === kept || (stays && account === favorite) || this.#bytes <= bytesMax) continue;
      const search = this.#searches.get(account)!;
      if (account.variant.timing === 'zones') this.#finish(account, search.giveUp!(), 'left');
      else if (account.name === 'budgets') this.#finish(account, search.outcome(), 'left');
      // The check needs some counts, even if it ends before this search starts again.
      else if (account.name !== 'plain') this.#leave(account, 'postponed');
      else this.#finish(account, search.outcome('bytesMax'), 'postponed');
    }
  }

  *#takeTurn(account: Account): Waiting<void> {
    const { ledger } = this;
    const { work: workBefore } = account;
    const search = this.#searchOf(account);
    if (search === undefined) return;
    const { isOutgrown, scale = 1 } = ledger.settings;
    const count = () =>
      search.work +
      search.localSteps * workOf.computedStep -
      (ledger.steps?.reused ?? 0) * (workOf.computedStep - workOf.reusedStep);
    const counted = count();
    const isAlone = account.variant.accounts.length === 1;
    try {
      for (let isOver = false; !isOver;) {
        const isCut = search.tables !== undefined && isOutgrown?.(search.tables) === true;
        const hasMore = !isCut && search.advance();
        account.work = workBefore + Math.max(0, count() - counted) / scale;
        if (!hasMore)
          return this.#finish(account, search.outcome(isCut ? 'statesMax' : undefined), 'finished');
        // A search that has found all its states keeps the turn, because its remaining work is bounded by its work so
        // far.
        const isFinishing = search.run?.search.ending !== undefined;
        if (isFinishing) this.#freeMemory(account);
        yield* this.#pause(account, search);
        const isDue =
          account.work >= workBefore + turnWorkOf(account) ||
          search.isAtMilestone === true ||
          (isAlone && search.run?.isEndless() === true && !account.standing.hasRepeats);
        isOver = ledger.stop !== undefined || (isDue && !isFinishing && search.isInSlice !== true);
      }
      this.#noteStanding(account, search);
      addTraces(account, search);
    } finally {
      this.#charge(account, account.work - workBefore);
    }
  }

  #noteStanding(account: Account, search: SlicedSearch): void {
    const { tables } = search;
    const { model, reached } = this.ledger;
    account.standing = search.standing();
    account.progress = search.progress();
    // A search that has wrongly dropped a message as obsolete has tried deliveries that may be impossible.
    const isSure = tables !== undefined && tables.obsolete?.wrong === undefined;
    if (isSure && tables.model.time.tick === model.time.tick) reached.addSteps(tables);
  }

  #charge(account: Account, work: number): void {
    const running = this.#running;
    const credits = this.#credits;
    const total = running.reduce((sum, { claim }) => sum + claim!.share, 0);
    if (total === 0 || account.state !== 'running') return;
    for (const one of running) {
      const earned = (work * one.claim!.share) / total - (one === account ? work : 0);
      credits.set(one, (credits.get(one) ?? 0) + earned);
    }
  }

  /** Tells the caller the progress, lets other tasks run, and notes whether the caller stops the check. */
  *#pause(account: Account, search: SlicedSearch): Waiting<void> {
    const { ledger } = this;
    const { name, variant } = account;
    const { pause, isShortOfMemory, isOutOfTime, reportsWholeSlices } = ledger.options;
    const onProgress =
      reportsWholeSlices && search.isInSlice ? undefined : ledger.options.onProgress;
    if (isShortOfMemory?.() === true) ledger.stop ??= 'bytesMax';
    else if (isOutOfTime?.() === true) ledger.stop ??= 'statesMax';
    if (onProgress !== undefined && !(isSideline(account) && this.#shown)) {
      const growing = (ledger.fact('growth') ?? ledger.fact('budgeted')) && {
        remaining: undefined,
      };
      const own = { search: name, timing: variant.timing };
      this.#shown = { ...own, ...search.progress(), ...growing, bytes: this.#bytes };
    }
    onProgress?.(this.#shown!);
    if (variant === ledger.ticks) this.#offerHints(variant);
    yield* wait(pause?.());
    this.#noteInterrupt();
  }

  #noteInterrupt(): void {
    const { signal, isTimeUp } = this.ledger.options;
    if (signal?.aborted === true || isTimeUp?.() === true) this.ledger.stop ??= 'interrupted';
  }

  #offerHints(variant: Variant): void {
    const { onGrowth, onLargest } = this.ledger.options;
    const deepest = (onGrowth ?? onLargest) && deepestOf(variant.running);
    const run = deepest && this.#searches.get(deepest)?.run;
    if (run === undefined) return;
    const { stateSlots } = run.system;
    const { store, ending } = run.search;
    if ((ending ?? this.ledger.fact('growth')) === undefined)
      onLargest?.(() => largestParts(stateSlots));
    if (store.count < this.#growthAt) return;
    this.#growthAt = 1.5 * store.count;
    onGrowth?.(() => growthUntil('running', stateSlots, aids.probeGrowth));
  }

  /** Ends an attempt before its search has finished, and posts what the search has found so far. */
  #end(account: Account): void {
    const { ledger } = this;
    const isCounted = needsCounts(account);
    const lacksCounts = isCounted && ledger.accounts.every(({ outcome }) => outcome === undefined);
    const isLast = !this.#running.some((one) => one !== account && one.name === 'plain');
    const search = lacksCounts && isLast ? this.#searchOf(account) : this.#searches.get(account);
    const ending = ledger.isFinal || account.variant.isOver ? 'stopped' : ledger.stop;
    if (search === undefined || !(isCounted || account.standing.hasVerdicts === true))
      this.#leave(account, 'left');
    else if (ending !== undefined) this.#finish(account, search.outcome(ending), 'left');
    else this.#finish(account, search.giveUp ? search.giveUp() : search.outcome('stopped'), 'left');
    if (account.claim?.isAwaited === true) account.limit ??= ledger.stop;
  }

  #finish(account: Account, outcome: SearchOutcome | undefined, state: Account['state']): void {
    const search = this.#searches.get(account)!;
    addTraces(account, search);
    if (state === 'finished') this.#noteStanding(account, search);
    const limit = account.standing.limit ?? outcome?.ending;
    if (state === 'finished' && limit !== undefined && isCutShort(limit)) account.limit = limit;
    if (outcome !== undefined) addOutcome(account, outcome);
    account.entries = [...account.entries, ...(search.lastEntries?.() ?? [])];
    this.#leave(account, state);
    freeStates(account.variant);
  }

  #leave(account: Account, state: Account['state']): void {
    const search = this.#searches.get(account);
    if (search?.tables !== undefined) addWaits(account, search.tables);
    search?.run?.close();
    this.#searches.delete(account);
    this.#credits.delete(account);
    account.state = state;
  }

  #fail(account: Account, error: unknown): void {
    const { ledger } = this;
    const { variant } = account;
    this.#leave(account, 'left');
    const variants = variantsAfter(account, error);
    for (const one of variants ?? []) this.#addVariant(one);
    if (variant.why !== undefined) this.#discard(variant);
    if (variants !== undefined) return;
    if (!(error instanceof FaultlineError) || account === ledger.ticks.first) throw error;
    // These errors only show that a search doesn't suit the model, such as symmetry for processes that aren't alike.
    if (['FL403', 'FL404'].includes(error.code)) account.refusal = error.problem;
    else ledger.error ??= error;
  }
}

/**
 * Whether an attempt takes random runs that the check doesn't wait for. Random runs need no warm caches, so they get
 * short turns. They show no progress.
 */
function isSideline({ attempt, claim }: Account): boolean {
  return attempt.proves === 'nothing' && claim?.isAwaited !== true;
}

function turnWorkOf(account: Account): number {
  return isSideline(account) ? workOf.slice : usualTurnWork;
}
