import { growthUntil } from '../../coverage/growth.ts';
import { largestParts } from '../../coverage/value-counts.ts';
import { SharedSteps } from '../../engine/system/shared-steps.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { AgesTooCoarse } from '../../engine/system/time/ages.ts';
import { savedHorizon } from '../../engine/verdict/checkpoint.ts';
import { isOddDelay } from '../../engine/system/time/clock.ts';
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import { FaultlineError } from '../../errors.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import type { AsyncCheckOptions } from '../check.ts';
import { isCutShort, type EarlyEnding, type SearchOutcome } from '../search.ts';
import { eventsMaxOf } from '../search-modes.ts';
import { finishClimb, lookForGrowth } from '../climbing.ts';
import { Reached } from '../searches/reached.ts';
import { workOf } from '../searches/work.ts';
import { perform, wait, type Waiting } from '../waiting.ts';
import type { LedgerEntry } from '../ledger.ts';
import { outcomeOf } from './counts.ts';
import { reportOn } from './reports.ts';
import type { SearchKind } from './search-kinds.ts';
import {
  runBoundOf,
  choosesBound,
  endsAtBound,
  needsBound,
  withBeyondBound,
  withChosenBound,
} from './chosen-bound.ts';
import {
  isAsked,
  isAwaited,
  mayFindMutation,
  isFavored,
  needsHelp,
  plainSearch,
  standsAlone,
} from './plain-search.ts';
import {
  deepestOf,
  isAhead,
  isDoomed,
  isEndInSight,
  longWork,
  isOnTrial,
  shares,
} from './shares.ts';
import {
  finishedInTime,
  isAboutTime,
  newPortfolio,
  noteWaits,
  timings,
  portfolioAfter,
} from './timings.ts';
import { portfolioOf, type Member, type Portfolio } from './portfolio.ts';
import { agesAfterZones, allowsZones, endsWithZones, zoneTiming } from './zone-timing.ts';

/** The abilities of a caller, and the limits that only Faultline itself sets. */
export interface SchedulerSettings {
  /** Loads the table of searches. It is called only if the plain search needs help. */
  readonly kinds: () => readonly SearchKind[] | Promise<readonly SearchKind[]>;
  /** The search that an option names, such as `symbolic`. It takes the place of the plain search, and gets no help. */
  readonly named?: Pick<SearchKind, 'name' | 'start'> | undefined;
  /** The search over zones. Without it, time only passes in ticks. */
  readonly zones?: SearchKind | undefined;
  /** For a mutant of a model that zones have proved: zones start at once, and look beyond any bound on runs. */
  readonly prefersZones?: boolean | undefined;
  /** The default horizon to begin with, if the model is known to read the clock. */
  readonly horizon?: number | undefined;
  /** Ends the check as `statesMax` does, after this much work. A search that was asked for and can finish is exempt. */
  readonly workMax?: number | undefined;
  /** Ends a search as `statesMax` does. It is asked before each slice. */
  readonly isOutgrown?: ((tables: StateSlots) => boolean) | undefined;
  /** The local steps that the caller shares between several checks. */
  readonly steps?: SharedSteps | undefined;
  /** For tests: shortens all turns by this factor, so that small models need several searches, too. */
  readonly scale?: number | undefined;
}

/**
 * Lets searches take turns until every property is decided, or until a limit or the caller stops them.
 *
 * @returns A promise only if it has had to wait, for `options.pause` or for the table.
 * @throws SpecError for an error in a chart or a property.
 */
export function runPortfolios(
  model: Model,
  options: AsyncCheckOptions,
  settings: SchedulerSettings,
): SearchOutcome | Promise<SearchOutcome> {
  return perform(new Scheduler(model, options, settings).run());
}

/** The work of a turn. Shorter ones would lose time to the processor's caches. */
const turnWork = 100_000;
/** Several searches may use this share of the memory together. The rest is for a table that doubles. */
const sharedBytesShare = 0.7;
/** The number of states after which the caller first hears what grows. */
const growthAfter = 10_000;

/**
 * The loop of every check. It gives out work and memory, and leaves all that is special about a search to the tables
 * `searchKinds` and `timings`. Turns are counted in work, so the result doesn't depend on the load of the machine.
 */
export class Scheduler {
  readonly model: Model;
  readonly options: AsyncCheckOptions;
  readonly settings: SchedulerSettings;
  readonly portfolios: Portfolio[] = [];
  readonly reached: Reached;
  /** The entries of the ledger that come from no portfolio: see `ledgerSoFar`. */
  readonly entries: LedgerEntry[] = [];
  /** Whether zones have ended the check before the searches in ticks could. */
  isDecidedByZones = false;
  #kinds: readonly SearchKind[] | undefined;
  #steps: SharedSteps | undefined;
  /** Once the caller has stopped the check, each portfolio ends like this, also one that only opens then. */
  stop: EarlyEnding | undefined;
  /** The error about a delay that isn't a multiple of the tick. From then on, only zones run. */
  oddDelay: FaultlineError | undefined;
  /** What `waitsLong` has found out. */
  runsLongTimer: boolean | undefined;
  #growthAt = growthAfter;

  constructor(model: Model, options: AsyncCheckOptions, settings: SchedulerSettings) {
    this.model = model;
    const eventsMax = eventsMaxOf(model, options);
    this.options = eventsMax === undefined ? options : { ...options, eventsMax, agesFirst: true };
    this.reached = new Reached();
    this.settings = settings;
    this.#steps = settings.steps;
  }

  /** Runs the check, with a pause after each slice. */
  *run(): Waiting<SearchOutcome> {
    try {
      for (;;) {
        if (this.options.signal?.aborted === true) this.stop ??= 'interrupted';
        this.#openDuePortfolios();
        this.isDecidedByZones = endsWithZones(this);
        if (this.isDecidedByZones) this.portfolios.forEach(cutOff);
        const open = this.portfolios.filter(({ isOpen }) => isOpen);
        if (open.length === 0) break;
        for (const portfolio of open)
          if (portfolio.isOpen) yield* this.#guarded(portfolio, this.#review(portfolio));
        // The end of one portfolio may open or end another.
        const member = open.every(({ isOpen }) => isOpen) ? this.#chooseNext() : undefined;
        if (member !== undefined) yield* this.#guarded(member.portfolio, this.#takeTurn(member));
      }
      for (const portfolio of this.portfolios)
        portfolio.outcome &&= withBeyondBound(portfolio, portfolio.outcome);
      const wait = this.reached.longestWait;
      if (wait) this.entries.push({ kind: 'fact', fact: { kind: 'longest wait', wait } });
      return outcomeOf(this, yield* finishClimb(this, outcomeOf(this)));
    } finally {
      for (const member of this.#running) leave(member);
      if (this.#steps !== this.settings.steps) this.#steps?.release();
    }
  }

  /** The default horizon to begin with. Undefined unless the model is known to need one. A saved search continues with its own. */
  get firstHorizon(): number | undefined {
    const [{ time }, { checkpoint }] = [this.model, this.options];
    if (time.timeouts !== 'timed' || time.horizon !== undefined) return undefined;
    return (
      this.settings.horizon ??
      (checkpoint?.saved && savedHorizon(checkpoint.saved)) ??
      this.portfolios[0]?.notes.horizon
    );
  }

  #openDuePortfolios(): void {
    const ages = agesAfterZones(this);
    if (ages !== undefined) this.#restart(portfolioOf(this, 'aging')!, new AgesTooCoarse(ages));
    for (const timing of this.oddDelay ? [zoneTiming] : timings) {
      const model = timing.modelIfDue(this);
      if (model !== undefined) this.portfolios.push(newPortfolio(this, timing, model));
    }
  }

  get #running(): readonly Member[] {
    return this.portfolios.flatMap(({ running }) => running);
  }

  get #bytes(): number {
    return this.#running.reduce((sum, { search }) => sum + search!.progress().bytes, 0);
  }

  /** Does some work of a portfolio. If that shows its timing to be too coarse, the portfolio starts again or gives up. */
  *#guarded(portfolio: Portfolio, work: Waiting<void>): Waiting<void> {
    try {
      yield* work;
    } catch (error) {
      if (isAboutTime(portfolio, error)) return this.#restart(portfolio, error);
      if (!isOddDelay(error) || !allowsZones(this) || portfolio.timing === zoneTiming) throw error;
      this.oddDelay = error;
      this.portfolios.filter(({ timing }) => timing !== zoneTiming).forEach(cutOff);
    }
  }

  #restart(portfolio: Portfolio, error: Error): void {
    abandon(portfolio);
    this.portfolios[this.portfolios.indexOf(portfolio)] = portfolioAfter(this, portfolio, error);
  }

  /** Lets searches enter and leave a portfolio, and closes the portfolio if it is over. */
  *#review(portfolio: Portfolio): Waiting<void> {
    const { ended, timing, options } = portfolio;
    if (portfolio.members.length === 0) this.#enter(portfolio, yield* this.#firstKind(portfolio));
    portfolio.isShared ||= !this.stop && needsHelp(portfolio);
    portfolio.running.forEach(takeTraces);
    const verdicts = endingByVerdicts(portfolio);
    if (
      (this.stop ?? verdicts) === undefined &&
      endsAtBound(portfolio) &&
      !mayFindMutation(portfolio)
    )
      return closeAtBound(portfolio);
    const isSettled = (verdicts ?? portfolio.error) !== undefined || this.#isSpent(portfolio);
    if (this.stop ?? (isSettled && !isAwaited(portfolio)))
      return closePortfolio(portfolio, verdicts ?? this.stop ?? 'statesMax');
    if (portfolio.isShared) yield* this.#changeMembers(portfolio, isSettled);
    if (isLost(portfolio)) closePortfolio(portfolio, verdicts ?? portfolio.limit ?? 'bytesMax');
    else if (timing.givesUp(portfolio, this)) closePortfolio(portfolio, verdicts);
    else ended.freeStates(options.ignored === 'error');
  }

  /** The plain search, unless the timing or the options name another search. */
  *#firstKind({ timing, options }: Portfolio): Waiting<SearchKind> {
    if (timing === zoneTiming) return this.settings.zones!;
    const wanted = timing.only ?? (options.eventsMax === undefined ? undefined : 'cheapest');
    const kinds = wanted === undefined ? [] : yield* wait(this.settings.kinds());
    const named =
      kinds.find(({ name }) => name === wanted) ??
      (timing.isFurther ? undefined : this.settings.named);
    return named ? { ...plainSearch, name: named.name, start: named.start } : plainSearch;
  }

  #isSpent({ isShared, limitedWork }: Portfolio): boolean {
    return isShared && limitedWork >= (this.settings.workMax ?? Infinity);
  }

  /** @param isSettled - Whether the portfolio only waits for its plain search. */
  *#changeMembers(portfolio: Portfolio, isSettled: boolean): Waiting<void> {
    const { ended, first, members, model } = portfolio;
    if (this.#isSpent(portfolio)) return members.slice(1).forEach(leave);
    const kinds = (this.#kinds ??= yield* wait(this.settings.kinds()));
    const isUseful = (kind: SearchKind) =>
      isSettled
        ? kind.countsStates && isAsked(portfolio)
        : !ended.explored || portfolio.needs(kind.decides);
    const stays = (one: Member) =>
      one === first ? isAsked(portfolio) || !isFutile(one) : isUseful(one.kind) && !isFutile(one);
    members.filter((one) => !stays(one)).forEach(leave);
    // A table without the first kind lets the other searches decide whatever they can.
    if (members.length === 1 && first.search && !kinds.includes(first.kind)) postpone(first);
    const isEndless = portfolio.growth?.isOfMessages === false && choosesBound(portfolio);
    for (const kind of kinds) {
      if (portfolio.running.some(isOnTrial)) return;
      if (kind.proves === 'all states' && isEndless) continue;
      const isSound = kind.ages || model.clocks?.ages === undefined;
      const isNew = members.every((member) => member.kind !== kind);
      if (isNew && isSound && isUseful(kind) && kind.isDue(portfolio)) this.#enter(portfolio, kind);
    }
  }

  #enter(portfolio: Portfolio, kind: SearchKind, at = portfolio.members.length): void {
    const { model, members } = portfolio;
    // Sharing costs time, and a step that reads the clock is never shared.
    if ((at > 0 || !isAsked(portfolio)) && model.processes.length > 1 && !hasClocks(model))
      this.#steps ??= new SharedSteps(model.processes);
    const member: Member = {
      kind,
      portfolio,
      standing: { states: 0 },
      work: 0,
      share: 0,
      credit: 0,
    };
    members[at] = member;
    try {
      const started = kind.start(portfolio, this.settings.scale ?? 1);
      if (typeof started === 'string') member.standing = { states: 0, unsuited: started };
      else member.search = started;
    } catch (error) {
      fail(member, error);
    }
  }

  /** Sets the shares, and returns a member on trial, or else the one that has waited longest for its share. */
  #chooseNext(): Member | undefined {
    const hasProver = this.#running.some(canProve);
    for (const portfolio of this.portfolios) {
      for (const [at, { isPostponed, kind }] of portfolio.members.entries())
        if (isPostponed && !hasProver) this.#enter(portfolio, kind, at);
      const { running, timing } = portfolio;
      for (const member of running) member.share = shareOf(member);
      const part = (timing.share?.(this) ?? shares.favorite) / (totalShare(running) || 1);
      for (const member of running) member.share *= part;
    }
    this.#freeMemory();
    const claim = ({ credit, share }: Member) =>
      share === 0 ? -Number.MAX_SAFE_INTEGER : credit + share * turnWork;
    return (
      this.#running.find(isOnTrial) ??
      this.#running.toSorted((one, other) => claim(other) - claim(one))[0]
    );
  }

  /** Postpones the least promising searches, until the others fit into the memory. */
  #freeMemory(kept?: Member): void {
    const bytesMax = sharedBytesShare * (this.options.bytesMax ?? Infinity);
    const byShare = this.#running.filter(canProve).sort((one, other) => one.share - other.share);
    const favorite = byShare.at(-1);
    // A search that was asked for never gives way to one that has all its states.
    const stays =
      kept === undefined || (favorite === kept.portfolio.first && isAsked(kept.portfolio));
    for (const member of byShare)
      if (member !== kept && !(stays && member === favorite) && this.#bytes > bytesMax)
        postpone(member);
  }

  *#takeTurn(member: Member): Waiting<void> {
    const { portfolio, work: workBefore } = member;
    const search = member.search!;
    const { isOutgrown, scale = 1 } = this.settings;
    const count = () =>
      search.work +
      search.localSteps * workOf.computedStep -
      (this.#steps?.reused ?? 0) * (workOf.computedStep - workOf.reusedStep);
    const counted = count();
    const progress = () => ({ ...search.progress(), search: member.kind.name });
    try {
      for (let isOver = false; !isOver;) {
        const isCut = search.tables !== undefined && isOutgrown?.(search.tables) === true;
        const hasMore = !isCut && search.advance();
        member.work = workBefore + Math.max(0, count() - counted) / scale;
        if (!hasMore) return finish(member, isCut ? 'statesMax' : undefined);
        // A search that has all its states keeps the turn. What is left is bounded by what it has done.
        const isFinishing = search.run?.search.ending !== undefined;
        if (isFinishing) this.#freeMemory(member);
        yield* this.pause(portfolio, progress);
        // Each caller gets the same bound, wherever its turns end.
        if (member.kind.isDone !== undefined) member.standing = search.standing();
        const isDue =
          isResting(member) ||
          member.work >= workBefore + turnWork ||
          (!portfolio.isShared && search.run?.isEndless() === true);
        isOver = this.stop !== undefined || (isDue && !isFinishing && search.isInSlice !== true);
      }
      noteStanding(member);
      yield* lookForGrowth(portfolio, progress);
    } catch (error) {
      fail(member, error);
    } finally {
      this.#charge(member, member.work - workBefore);
    }
  }

  #charge(member: Member, work: number): void {
    const { portfolio, standing, kind } = member;
    const { first, timing, members } = portfolio;
    const isWanted = member === first && (isAsked(portfolio) || timing.isFurther);
    portfolio.work += work;
    if ((!isWanted || standing.hasRepeats) && kind.name !== 'climb') portfolio.limitedWork += work;
    const able = members.filter((one) => one === member || (one.search ?? one.isPostponed));
    if (able.some(canProve)) portfolio.workAtLast.prover = portfolio.work;
    if (deepestOf(able) !== undefined) portfolio.workAtLast.explicit = portfolio.work;
    if (member.share === 0 || member.search === undefined) return;
    const total = totalShare(this.#running);
    for (const other of this.#running) other.credit += (work * other.share) / total;
    member.credit -= work;
  }

  /** Tells the caller the progress, lets other tasks run, and notes whether the caller stops the check. */
  *pause(portfolio: Portfolio, progress: () => CheckProgress): Waiting<void> {
    const { signal, pause, isShortOfMemory, isOutOfTime, onProgress } = this.options;
    if (isShortOfMemory?.() === true) this.stop ??= 'bytesMax';
    else if (isOutOfTime?.() === true) this.stop ??= 'statesMax';
    onProgress?.({
      ...progress(),
      ...(portfolio.growth && { remaining: undefined }),
      bytes: this.#bytes,
      timing: portfolio.timing.name,
    });
    this.#offerHints(portfolio);
    yield* wait(pause?.());
    if (signal?.aborted === true) this.stop ??= 'interrupted';
  }

  #offerHints(portfolio: Portfolio): void {
    const { onGrowth, onLargest } = this.options;
    const run = portfolio.timing.isFurther ? undefined : deepestOf(portfolio.running)?.search?.run;
    if (run !== undefined) {
      const [{ stateSlots }, { store, ending }] = [run.system, run.search];
      if ((ending ?? portfolio.growth) === undefined) onLargest?.(() => largestParts(stateSlots));
      if (store.count >= this.#growthAt) {
        this.#growthAt = 1.5 * store.count;
        onGrowth?.(() => growthUntil('interrupted', stateSlots));
      }
    }
  }
}

/** How a portfolio ends if it has all the verdicts that it needs. Without an end, `keepGoing` only waits for open properties. */
function endingByVerdicts(portfolio: Portfolio): SearchOutcome['ending'] | undefined {
  const { options, growth, first, work, isShared, limit, ended } = portfolio;
  // A single search keeps its limit as its ending, even if it has found a cycle afterward.
  if (!isShared && limit !== undefined) return limit;
  if (ended.final !== undefined) return ended.final.ending;
  const [isDecided, isRefuted] = [
    portfolio.open.length === 0,
    portfolio.finalViolations.length > 0,
  ];
  if (isRefuted && options.keepGoing !== true) return 'stopped';
  if (isDecided && ended.explored?.ending === 'complete') return 'complete';
  const hasNoEnd = (growth ?? first.standing.hasRepeats) && work > longWork / 3;
  return isRefuted && isDecided && hasNoEnd ? 'stopped' : undefined;
}

function shareOf(member: Member): number {
  const { kind, portfolio, standing } = member;
  if (isOnTrial(member) || isResting(member)) return 0;
  if (standing.hasFinding || (kind.name === 'climb' && portfolio.climb!.isRising))
    return shares.favorite;
  if (needsBound(portfolio)) return shares[kind.isDone ? 'favorite' : 'rest'];
  if (isFavored(portfolio)) return shares[member === portfolio.first ? 'favorite' : 'rest'];
  if (kind.name === 'walks' && !isEndInSight(portfolio)) return shares.walks;
  return shares[isAhead(member) ? 'favorite' : 'rest'];
}

function totalShare(members: readonly Member[]): number {
  return members.reduce((sum, { share }) => sum + share, 0);
}

function isResting(member: Member): boolean {
  return member.standing.hasFinding !== true && member.kind.isDone?.(member) === true;
}

function noteStanding(member: Member): void {
  const { search, portfolio } = member;
  const { tables } = search!;
  member.standing = search!.standing();
  // A wrong inference has tried deliveries that may be impossible.
  if (tables !== undefined && tables.obsolete?.wrong === undefined)
    portfolio.reached.addSteps(tables);
}

function isFutile(member: Member): boolean {
  return !isOnTrial(member) && (member.kind.isFutile?.(member) === true || isDoomed(member));
}

function canProve({ kind }: Member): boolean {
  return kind.proves !== 'nothing';
}

/** Whether limits have ended the best searches. Walks never end, and diagrams in little memory may take arbitrarily long. */
function isLost(portfolio: Portfolio): boolean {
  const { members, work, growth, limit, check } = portfolio;
  const { prover, explicit } = portfolio.workAtLast;
  // A caller that limits the work has chosen the limit on states itself.
  if (needsBound(portfolio) && limit === 'statesMax' && !check.settings.workMax) return true;
  if (choosesBound(portfolio) && portfolio.member('cheapest')) return false;
  const able = members.filter(({ search, isPostponed }) => search ?? isPostponed);
  if (able.length === 0 || (!able.some(canProve) && work > 1.1 * prover)) return true;
  const workMax =
    growth?.isOfMessages === false ? 1.1 * explicit : 10 * Math.max(explicit, longWork);
  return deepestOf(able) === undefined && work > workMax;
}

/** A search that is alone keeps its traces until its end. */
function takeTraces({ search, kind, portfolio }: Member): void {
  if (portfolio.isShared || portfolio.timing.only)
    for (const trace of search!.newTraces?.() ?? []) portfolio.addTrace(trace, kind);
}

/** Takes the outcome of a member. With an ending, the member stops first. */
function finish(member: Member, ending?: SearchOutcome['ending']): void {
  const { search, kind, portfolio } = member;
  takeTraces(member);
  const outcome = search!.outcome(ending);
  if (portfolio.isOpen) noteStanding(member);
  const limit = member.standing.limit ?? outcome?.ending ?? ending;
  if (portfolio.isOpen && limit !== undefined && isCutShort(limit)) {
    member.standing = { ...member.standing, limit };
    portfolio.limit = limit;
  }
  leave(member);
  if (outcome === undefined) return;
  if (portfolio.timing === zoneTiming) return seal(portfolio, outcome);
  portfolio.addOutcome(outcome, kind);
  const hasFinished = portfolio.isOpen && member === portfolio.first && !isCutShort(outcome.ending);
  if (hasFinished && standsAlone(portfolio)) seal(portfolio, outcome);
}

/** Ends a member after an error, unless the error ends its whole portfolio. */
function fail(member: Member, error: unknown): void {
  const { portfolio } = member;
  if (member === portfolio.first || !(error instanceof FaultlineError)) throw error;
  // These errors only show that a search doesn't suit the model, such as symmetry for processes that aren't alike.
  if (['FL403', 'FL404'].includes(error.code)) member.refusal = error.problem;
  else if (isAsked(portfolio) && !isAboutTime(portfolio, error)) portfolio.error ??= error;
  else throw error;
  leave(member);
}

function leave(member: Member): void {
  if (member.search?.tables !== undefined) noteWaits(member.portfolio, member.search.tables);
  member.search?.run?.close();
  member.search = undefined;
  member.isPostponed = false;
}

function abandon(portfolio: Portfolio): void {
  portfolio.running.forEach(leave);
  portfolio.isOpen = false;
}

/** Ends a portfolio without an outcome. Its traces still count, if they need no other timing. */
function cutOff(portfolio: Portfolio): void {
  if (!portfolio.isOpen) return;
  abandon(portfolio);
  if (portfolio.model.clocks?.ages === undefined) portfolio.report = reportOn(portfolio);
}

/** Frees the memory of a member. Its work is lost, and so doesn't count against the limit of its timing. */
function postpone(member: Member): void {
  const { search, kind, portfolio } = member;
  if (portfolio.timing === zoneTiming) return finish(member);
  // The portfolio needs some counts, even if it ends before this member starts again.
  if (member === portfolio.first) portfolio.addOutcome(search!.outcome('bytesMax')!, kind);
  if (portfolio.timing.isFurther) portfolio.work -= member.work;
  leave(member);
  member.isPostponed = true;
}

/** Ends a portfolio that keeps growing at the bound that it has completed. If a limit has ended that search, nothing passes. */
function closeAtBound(portfolio: Portfolio): void {
  const { kind, search, standing } = runBoundOf(portfolio)!;
  if (portfolio.error !== undefined) throw portfolio.error;
  if (search === undefined) return closePortfolio(portfolio, standing.limit ?? 'bytesMax');
  if (standing.completed === undefined) return closePortfolio(portfolio, undefined);
  portfolio.limit = undefined;
  portfolio.addOutcome(standing.completed.outcome, kind);
  seal(portfolio, withChosenBound(portfolio, portfolio.ended.outcome('complete')));
}

/** Gives a portfolio its outcome. Without an ending, its timing has given up, and no limit of the caller is to blame. */
function closePortfolio(portfolio: Portfolio, ending: SearchOutcome['ending'] | undefined): void {
  const { ended, running } = portfolio;
  if (portfolio.error !== undefined) throw portfolio.error;
  if (portfolio.timing === zoneTiming) running.forEach((one) => finish(one));
  // Walks have no outcome, only traces.
  if (portfolio.timing.only) return cutOff(portfolio);
  portfolio.isOpen = false;
  if (ending === 'complete' || ended.final) return seal(portfolio, ended.outcome(ending!));
  if (ending !== undefined && isCutShort(ending)) portfolio.limit = ending;
  const growth = stopMembers(portfolio, ending);
  const outcome = { ...earlyOutcome(portfolio, ending), ...growth };
  const hasBound = isCutShort(outcome.ending) && choosesBound(portfolio);
  seal(portfolio, hasBound ? withChosenBound(portfolio, outcome) : outcome);
}

/** Takes the outcomes of the members that have verdicts or counts, and returns the growth that these outcomes lack. */
function stopMembers(portfolio: Portfolio, ending: SearchOutcome['ending'] | undefined) {
  const { ended, running, first } = portfolio;
  const counting = isAsked(portfolio) && first.search ? first : deepestOf(running);
  // A long search that its timing gives up may have a cycle among its states.
  if (!ending && portfolio.timing.isFurther && counting && counting.work >= longWork)
    counting.search!.run?.findCyclesSoFar();
  // The covering search has the counts, but only a search of single states can tell what grows.
  const tables = ended.covered && counting?.search?.tables;
  const growth = tables && { growth: growthUntil(ending ?? 'stopped', tables) };
  for (const one of running)
    if (one.standing.hasVerdicts === true || (one === counting && !ended.explored))
      finish(one, ending ?? 'stopped');
  return growth;
}

function earlyOutcome(
  portfolio: Portfolio,
  ending: SearchOutcome['ending'] | undefined,
): SearchOutcome {
  const { ended, options, isShared } = portfolio;
  // A search may only now have told its counterexample.
  if (isShared && !options.keepGoing && portfolio.finalViolations.length > 0)
    return ended.outcome('stopped');
  const outcome = ended.outcome(ending ?? 'statesMax');
  return ending === undefined ? { ...outcome, hasGivenUp: true } : outcome;
}

function seal(portfolio: Portfolio, outcome: SearchOutcome): void {
  portfolio.isOpen = false;
  portfolio.members.forEach(leave);
  portfolio.outcome = finishedInTime(portfolio, outcome);
  portfolio.report = reportOn(portfolio);
}
