/**
 * The loop of every check: it lets the searches take turns until the verdicts are final. It only
 * gives out work and memory. `table.ts` says which searches run, and `shares.ts` for how long.
 */
import { FaultlineError } from '../../base/errors.ts';
import { SharedSteps } from '../../engine/system/shared-steps.ts';
import { withBudgets } from '../../engine/system/sources.ts';
import { fixHorizon } from '../../engine/system/time/horizon.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import type { AsyncCheckOptions } from '../../searches/options.ts';
import { isCutShort, type SearchOutcome } from '../../searches/outcome.ts';
import type { SlicedSearch } from '../../searches/sliced-search.ts';
import { workOf } from '../../searches/work.ts';
import { withDeclaredBounds } from '../declared-bounds.ts';
import type { CheckOutcome } from '../result.ts';
import { perform, wait, type Waiting } from '../maybe-async.ts';
import { CheckState } from './check-state.ts';
import { outcomeOf } from './check-outcome.ts';
import { firstVariant, ownVariant, sharedVariants, variantsAfter } from './create-variants.ts';
import { bytesOfSearches, ProgressReporter } from './progress-reporter.ts';
import {
  addOutcome,
  addTraces,
  freeStates,
  isLastSourceOfCounts,
  mayBeReported,
} from './record-findings.ts';
import { isBackgroundSampling, mayProve, ScheduledSearch } from './scheduled-search.ts';
import type { SchedulerSettings, StartSearch } from './scheduler-settings.ts';
import { exceedsCallersWork, isDue, isUsefulOn, shareOf } from './shares.ts';
import { startPlain } from './start-plain.ts';
import { rowIds, searchTable, workLimits, type RowId } from './table.ts';
import type { Variant } from './variant.ts';

/**
 * Lets the searches take turns until the verdicts are final, or until a limit or the caller stops
 * them.
 *
 * @returns A promise only if it has had to wait, for `options.pause` or for `settings.starts`.
 * @throws SpecError for an error in a chart or a property.
 */
export function runSchedule(
  model: Model,
  options: AsyncCheckOptions,
  settings: SchedulerSettings,
): CheckOutcome | Promise<CheckOutcome> {
  return perform(new Scheduler(model, options, settings).run());
}

/**
 * All searches together may use this fraction of `bytesMax`. The rest leaves room for a hash table
 * to double in size.
 */
const sharedBytesFraction = 0.7;

/**
 * Runs the searches of one check. Turns are counted in work, so the result doesn't depend on the
 * load of the machine.
 */
export class Scheduler {
  readonly check: CheckState;
  /** The running searches that have had a turn, each with the object that does its work. */
  readonly #started = new Map<ScheduledSearch, SlicedSearch>();
  /**
   * For each running search, the work that its share has earned minus the work that it has done.
   */
  readonly #credits = new Map<ScheduledSearch, number>();
  readonly #reporter: ProgressReporter;

  constructor(model: Model, given: AsyncCheckOptions, settings: SchedulerSettings) {
    const options = withDeclaredBounds(model, given);
    this.check = new CheckState(withBudgets(model, options.budgets), options, settings);
    this.check.variants.push(firstVariant(this.check));
    this.#reporter = new ProgressReporter(this.check, this.#started);
  }

  /**
   * Whether a search has paused in the middle of a slice. If this check runs inside another, as a
   * check with budgets does, the outer check must not end its turn there.
   */
  get isInSlice(): boolean {
    return [...this.#started.values()].some((sliced) => sliced.isInSlice === true);
  }

  /** Runs the check, with a pause after each slice. */
  *run(): Waiting<CheckOutcome> {
    const { check } = this;
    try {
      for (;;) {
        this.#noteInterrupt();
        const hasBegun = check.searches.length > 0 || check.readsClock;
        if (hasBegun && !check.isFinal) yield* this.#loadSearches();
        this.#consultTable();
        if (this.#running.length === 0) break;
        // End the searches one at a time, because the outcome of one search may give another search
        // new work.
        const ending = this.#nextToEnd();
        const search = ending ?? this.#nextToWork();
        try {
          if (ending !== undefined) this.#stop(search);
          else if (search.state === 'running') yield* this.#takeTurn(search);
        } catch (error) {
          yield* this.#loadSearches();
          this.#fail(search, error);
        }
      }
      // The searches may raise the model's time limit (the horizon). Fix it now, so that the code
      // that explains the result can't raise it any further.
      fixHorizon(check.primary.model);
      return outcomeOf(check);
    } finally {
      for (const sliced of this.#started.values()) sliced.run?.close();
      if (check.steps !== check.settings.steps) check.steps?.release();
    }
  }

  *#loadSearches(): Waiting<void> {
    const { starts } = this.check.settings;
    if (typeof starts === 'function') this.check.starts ??= yield* wait(starts());
  }

  /** How to start the search of a row. Undefined if the caller can't run it. */
  #startOf(id: RowId): StartSearch | undefined {
    const { starts, settings } = this.check;
    if (id !== 'plain' && id !== 'horizon') return starts?.[id];
    return settings.named?.start ?? starts?.[id] ?? startPlain;
  }

  /** The running searches, in the order of the table. */
  get #running(): readonly ScheduledSearch[] {
    const running = this.check.searches.filter(({ state }) => state === 'running');
    return running.toSorted((one, other) => rowIds.indexOf(one.id) - rowIds.indexOf(other.id));
  }

  /** Adds the searches that are due, and updates the share of each running search. */
  #consultTable(): void {
    if (!this.#running.some(mayProve)) this.#restartPostponed();
    this.#updateShares();
    for (const id of rowIds.filter((one) => this.#startOf(one)))
      for (const variant of this.#variantsDueFor(id)) this.#add(id, variant);
  }

  /**
   * The variants on which the search of a row should start now. It starts once on each. A search
   * with a variant of its own is added even if the check was stopped: it might have refuted a pass,
   * so the ledger must record that it was cut short.
   */
  #variantsDueFor(id: RowId): readonly Variant[] {
    const { check } = this;
    const { on, phase } = searchTable[id];
    const shared = sharedVariants(check, on);
    if (shared === undefined)
      return isDue(id, check.main) ? [ownVariant(check, on) ?? []].flat() : [];
    return shared.filter((variant) => {
      const { first, searches } = variant;
      if (searches.some((search) => search.id === id)) return false;
      if (phase === 'look') return first === undefined && isDue(id, variant);
      const mayJoin = first !== undefined && (variant.whyUnsearchable ?? check.stop) === undefined;
      return mayJoin && isDue(id, variant) && isUsefulOn(id, variant);
    });
  }

  #restartPostponed(): void {
    for (const search of this.check.searches.filter(({ state }) => state === 'postponed')) {
      const { variant } = search;
      if (this.check.isFinal || variant.isOver || exceedsCallersWork(variant))
        search.state = 'abandoned';
      else search.restart();
    }
  }

  #updateShares(): void {
    for (const search of this.#running) search.share = shareOf(search);
  }

  #add(id: RowId, variant: Variant): void {
    this.#addVariant(variant);
    const search = new ScheduledSearch(id, variant);
    this.check.searches.push(search);
    // The variant's first search has kept its traces to itself while it ran alone. Record them now,
    // so that the new search doesn't look for them again.
    const first = this.#started.get(variant.first!);
    if (first !== undefined) addTraces(variant.first!, first);
    // A new search changes which of the other searches is ahead.
    this.#updateShares();
  }

  #addVariant(variant: Variant): void {
    if (this.check.variants.includes(variant)) return;
    this.check.variants.push(variant);
    if (variant.replaces !== undefined) this.#discard(variant.replaces);
  }

  /**
   * Ends the searches of a variant that was replaced or can't be searched, and removes their scopes
   * from the ledger.
   */
  #discard(variant: Variant): void {
    for (const search of variant.searches) {
      this.#release(search, 'abandoned');
      search.entries = search.entries.filter(({ kind }) =>
        ['run', 'fact', 'stopped'].includes(kind),
      );
      search.outcome = undefined;
      search.limit = undefined;
    }
  }

  /**
   * The next search to end, if any: one that has no share. Once the check is stopped, or waits for
   * none of the running searches, all of them end, in the reverse order of the table.
   */
  #nextToEnd(): ScheduledSearch | undefined {
    const running = this.#running;
    const ended = running.findLast(({ share }) => share === undefined);
    if (ended !== undefined) return ended;
    const isOver = this.check.stop !== undefined || !running.some(({ share }) => share?.isAwaited);
    return isOver ? running.at(-1) : undefined;
  }

  /**
   * The search that will be the first to have earned the work of its next turn, as in weighted fair
   * queuing.
   */
  #nextToWork(): ScheduledSearch {
    this.#freeMemory();
    const delayOf = (search: ScheduledSearch) => {
      const lacking = turnWorkOf(search) - (this.#credits.get(search) ?? 0);
      return lacking / Math.max(search.share!.weight, Number.EPSILON);
    };
    return this.#running.reduce((best, search) =>
      delayOf(search) < delayOf(best) ? search : best,
    );
  }

  /**
   * Takes the memory from the provers with the lowest shares, until the remaining searches fit into
   * the memory.
   *
   * @param finishing - A search that has found all its states. It keeps its memory, even at the cost
   *   of the prover with the highest share.
   */
  #freeMemory(finishing?: ScheduledSearch): void {
    const bytesMax = sharedBytesFraction * (this.check.options.bytesMax ?? Infinity);
    const byShare = [...this.#started.keys()]
      .filter(mayProve)
      .sort((one, other) => one.share!.weight - other.share!.weight);
    const spared = finishing ?? byShare.at(-1);
    for (const search of byShare)
      if (search !== spared && bytesOfSearches(this.#started) > bytesMax) this.#evict(search);
  }

  /**
   * Frees the memory of a search. A search in ticks starts again if all others fail, and the plain
   * search first reports its states, because the result needs a number. Any other search gives up.
   */
  #evict(search: ScheduledSearch): void {
    const sliced = this.#started.get(search)!;
    if (search.row.needsNoTick === true) this.#conclude(search, sliced.outcome(), 'abandoned');
    else if (search.name !== 'plain') this.#release(search, 'postponed');
    else this.#conclude(search, sliced.outcome('bytesMax'), 'postponed');
  }

  /**
   * Starts a search, unless it has started already, and returns it. Undefined if the search doesn't
   * suit the model.
   */
  #start(search: ScheduledSearch): SlicedSearch | undefined {
    const { id, variant } = search;
    if (this.#started.has(search)) return this.#started.get(search);
    // Sharing the computed steps of charts costs time. So it stays off if no search can join, for a
    // single process, and for a model with clocks, whose steps are never shared.
    const { processes } = variant.model;
    if (this.check.primary.allowsHelpers && processes.length > 1 && !hasClocks(variant.model))
      this.check.steps ??= new SharedSteps(processes);
    const sliced = this.#startOf(id)!(variant, search.model);
    if (typeof sliced === 'string') {
      search.status = { states: 0, unsuited: sliced };
      this.#release(search, 'finished');
      return undefined;
    }
    this.#started.set(search, sliced);
    return sliced;
  }

  *#takeTurn(search: ScheduledSearch): Waiting<void> {
    const { check } = this;
    const workBefore = search.work;
    const sliced = this.#start(search);
    if (sliced === undefined) return;
    const { isOutgrown, scale = 1 } = check.settings;
    const countedBefore = this.#countedWork(sliced);
    try {
      for (let isOver = false; !isOver;) {
        const isCut = sliced.tables !== undefined && isOutgrown?.(sliced.tables) === true;
        const hasMore = !isCut && sliced.advance();
        search.work = workBefore + Math.max(0, this.#countedWork(sliced) - countedBefore) / scale;
        if (!hasMore) {
          this.#conclude(search, sliced.outcome(isCut ? 'statesMax' : undefined), 'finished');
          return;
        }
        // A search that has found all its states isn't interrupted for other searches. It only has
        // to decide the properties, which takes work in proportion to what it has done already.
        const isFinishing = sliced.run?.search.ending !== undefined;
        if (isFinishing) this.#freeMemory(search);
        yield* this.#pause(search, sliced);
        const isUp =
          search.work >= workBefore + turnWorkOf(search) || sliced.isAtMilestone === true;
        isOver = check.stop !== undefined || (isUp && !isFinishing && sliced.isInSlice !== true);
      }
      this.#noteReport(search, sliced);
      addTraces(search, sliced);
      this.#restartIfHindered(search);
    } finally {
      this.#charge(search, search.work - workBefore);
    }
  }

  /** Starts a search again without a property that hinders it, as if the others were checked alone. */
  #restartIfHindered(search: ScheduledSearch): void {
    const { hindrance } = search;
    if (hindrance === undefined) return;
    this.#release(search, 'postponed');
    search.leaveOut(hindrance);
    search.restart();
  }

  /**
   * A running total whose rise during a turn is the work of that turn. A local step counts less if
   * it was reused from another search.
   */
  #countedWork({ work, localSteps }: SlicedSearch): number {
    const reusedCount = this.check.steps?.reused ?? 0;
    const saved = reusedCount * (workOf.computedStep - workOf.reusedStep);
    return work + localSteps * workOf.computedStep - saved;
  }

  /** Records how far a search has come, and what it has found out about the model. */
  #noteReport(search: ScheduledSearch, sliced: SlicedSearch): void {
    const { model, reached } = this.check;
    const { tables } = sliced;
    search.status = sliced.status();
    for (const name of search.status.givenUp ?? []) search.leaveOut(name);
    search.facts = sliced.facts?.() ?? [];
    search.progress = sliced.progress();
    // Record which transitions the search has taken, unless it has wrongly dropped a message as
    // obsolete. In that case, it has tried deliveries that may be impossible.
    const isSure = tables !== undefined && tables.obsolete?.wrong === undefined;
    if (isSure && tables.model.time.tick === model.time.tick) reached.addSteps(tables);
  }

  /**
   * Takes the work of a turn from the credit of its search, and divides it among all running
   * searches by their shares.
   */
  #charge(search: ScheduledSearch, work: number): void {
    const running = this.#running;
    const totalWeight = running.reduce((sum, { share }) => sum + share!.weight, 0);
    if (totalWeight === 0 || search.state !== 'running') return;
    for (const one of running) {
      const earned = (work * one.share!.weight) / totalWeight - (one === search ? work : 0);
      this.#credits.set(one, (this.#credits.get(one) ?? 0) + earned);
    }
  }

  /**
   * Tells the caller the progress, lets other tasks run, and notes whether the caller stops the
   * check.
   */
  *#pause(search: ScheduledSearch, sliced: SlicedSearch): Waiting<void> {
    const { check } = this;
    const { pause, isShortOfMemory, isOutOfTime } = check.options;
    if (isShortOfMemory?.() === true) check.stop ??= 'bytesMax';
    else if (isOutOfTime?.() === true) check.stop ??= 'statesMax';
    this.#reporter.report(search, sliced);
    yield* wait(pause?.());
    this.#noteInterrupt();
  }

  #noteInterrupt(): void {
    const { signal, isTimeUp } = this.check.options;
    if (signal?.aborted === true || isTimeUp?.() === true) this.check.stop ??= 'interrupted';
  }

  /**
   * Stops a search that hasn't finished, and records what it has found so far if the result may
   * need that.
   */
  #stop(search: ScheduledSearch): void {
    const { check } = this;
    const isCounted = mayBeReported(search);
    // If a delay fits no tick, only zones can report a result.
    const isOnlySource = check.oddDelay !== undefined && search.name === 'zones';
    const mustStart = isOnlySource || (isCounted && isLastSourceOfCounts(search));
    const sliced = mustStart ? this.#start(search) : this.#started.get(search);
    const ending = check.isFinal || search.variant.isOver ? 'stopped' : check.stop;
    if (sliced === undefined || !(isCounted || isOnlySource || search.status.hasVerdicts === true))
      this.#release(search, 'abandoned');
    else if (ending === undefined && sliced.giveUp !== undefined)
      this.#conclude(search, sliced.giveUp(), 'abandoned');
    else this.#conclude(search, sliced.outcome(ending ?? 'stopped'), 'abandoned');
    if (search.share?.isAwaited === true) search.limit ??= check.stop;
  }

  /** Records the last traces and the outcome of a search, and releases it. */
  #conclude(
    search: ScheduledSearch,
    outcome: SearchOutcome | undefined,
    state: ScheduledSearch['state'],
  ): void {
    const sliced = this.#started.get(search)!;
    addTraces(search, sliced);
    if (state === 'finished') this.#noteReport(search, sliced);
    const limit = search.status.limit ?? outcome?.ending;
    if (state === 'finished' && limit !== undefined && isCutShort(limit)) search.limit = limit;
    if (outcome !== undefined) addOutcome(search, outcome);
    search.entries = [...search.entries, ...(sliced.lastEntries?.() ?? [])];
    this.#release(search, state);
    freeStates(search.variant);
  }

  /** Takes a search out of the turns, and lets go of its threads and its states. */
  #release(search: ScheduledSearch, state: ScheduledSearch['state']): void {
    const sliced = this.#started.get(search);
    sliced?.run?.close();
    this.#started.delete(search);
    this.#credits.delete(search);
    search.state = state;
  }

  /**
   * Handles an error that a search has thrown. Depending on the error, the check goes on with
   * another variant, goes on without that search, or ends.
   */
  #fail(search: ScheduledSearch, error: unknown): void {
    const { check } = this;
    const { variant } = search;
    this.#release(search, 'abandoned');
    const variants = variantsAfter(search, error);
    for (const next of variants ?? []) this.#addVariant(next);
    if (variant.whyUnsearchable !== undefined) this.#discard(variant);
    if (variants !== undefined) return;
    if (!(error instanceof FaultlineError) || search === check.primary.first) throw error;
    // These errors only show that a search doesn't suit the model, such as symmetry for processes
    // that aren't alike.
    if (['FL403', 'FL404'].includes(error.code)) search.refusal = error.problem;
    else check.error ??= error;
  }
}

/**
 * The work of a search's next turn. Random runs in the background get short turns, because they
 * gain nothing from keeping the processor's caches warm.
 */
function turnWorkOf(search: ScheduledSearch): number {
  return isBackgroundSampling(search) ? workOf.slice : workLimits.turn;
}
