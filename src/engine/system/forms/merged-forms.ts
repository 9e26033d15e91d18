import { finish, type Pausable } from '../../explore/pausable.ts';
import type { SentMessage } from '../../statechart/local-state.ts';
import type { LocalStep } from '../../statechart/local-step.ts';
import { IntList } from '../../explore/int-list.ts';
import { FoundOrders } from './found-orders.ts';
import type { Comparison, Trial } from './merging.ts';
import type { MonitorTable } from '../monitor-table.ts';
import type { ProcessTable } from '../process-table.ts';
import type { StateSlots } from '../state-slots.ts';

/** The comparison pauses after this many steps. */
const stepsPerSlice = 1_000;

/**
 * Checks that a search was right to merge states and messages with equal data. They can still
 * differ in their representation ("form"), such as the order of keys. From each form of a state,
 * every event that the search has found must have the same result, and lead to states that are
 * merged again.
 *
 * No step is needed if the forms differ only in the order of keys, and no chart can read that
 * order: see `ignoresKeyOrder`. If there are too many forms, each step is compared with at least
 * one other form, and then with more in turn.
 *
 * Source: Moore, "Gedanken-experiments on Sequential Machines", 1956. Cost: nothing when all data
 * was found in a single form; otherwise one local step for each form of a state and form of an
 * event, but at most as many as the search took, plus the `extraStepsMax` of the policies.
 */
export class MergedForms {
  readonly #stateSlots: StateSlots;
  /**
   * Whether a chart or a property distinguishes states that the search has merged. If so, repeat
   * the search with the same `Merging` object, which now keeps them apart.
   */
  isRefuted = false;
  #made = 0;
  #needed = 0;
  /** The number of steps that the search had computed at the last comparison. */
  #searched = -1;
  #isWhole = false;
  #earlyAt = 3000;
  #isPauseDue: (() => boolean) | undefined;
  /**
   * Whether merging was justified by analyzing the code instead of comparing steps. Some
   * representations of states then haven't been found.
   */
  #isProved = false;

  constructor(stateSlots: StateSlots) {
    this.#stateSlots = stateSlots;
  }

  /**
   * How many comparisons were made and how many are needed. If all were made, merging is verified
   * instead of assumed.
   */
  get comparison(): Comparison {
    let made = this.#made;
    let needed = this.#needed;
    for (const { comparison } of this.#stateSlots.queries) {
      made += comparison.made;
      needed += comparison.needed;
    }
    return { made, needed };
  }

  /** Whether the search has taken no steps since the last comparison. */
  get isCurrent(): boolean {
    return this.#searched === this.#stepsTaken && !(this.#isProved && this.#needsAllForms);
  }

  /**
   * Runs the comparisons for the steps and evaluations since the last call. It pauses regularly,
   * and you may abandon it.
   *
   * @param comparesAll - Whether to compare more than a sample. Default: what the `Merging` says.
   */
  *compare(
    comparesAll = this.#stateSlots.merging.comparesAll,
    isPauseDue?: () => boolean,
  ): Pausable<void> {
    this.#isPauseDue = isPauseDue;
    const { queries, merging } = this.#stateSlots;
    for (const query of queries) query.askAgain();
    // This comes first: if a property lists the keys of a record, all representations of the states
    // must be found.
    yield* this.#watchRuns(this.#foundOrders());
    if (!this.isCurrent || (comparesAll && !this.#isWhole)) yield* this.#compareSteps(comparesAll);
    // Collect the orders again, because comparing steps finds more representations.
    const found = this.#foundOrders();
    if (!this.isRefuted) yield* this.#watchRuns(found);
    for (const query of this.isRefuted ? [] : queries)
      yield* query.compareForms(found, comparesAll);
    for (const owner of queries.flatMap((query) => query.ownersToldApart())) {
      this.isRefuted ||= merging.merges(owner);
      merging.separate(owner);
    }
  }

  /**
   * Makes a few of the comparisons of steps while the search is still running, each time that its
   * states have tripled. A search that has to be repeated then needn't finish first.
   */
  *compareEarly(stateCount: number): Pausable<void> {
    if (stateCount < this.#earlyAt) return;
    this.#earlyAt = 3 * stateCount;
    // If most states need new steps, going through all steps costs more than an early restart would
    // save.
    if (!this.#isMerged || 4 * this.#stepsTaken > stateCount) return;
    const limit = Math.min(this.#stepsTaken, this.#extraStepsMax / 4);
    if (this.#made >= limit || this.#tables.every(({ isMergeProved }) => isMergeProved)) return;
    yield* this.#compareUpTo(limit);
  }

  /**
   * Finds out of which records, Sets and Maps the properties list the keys or entries. Skipped if
   * all data was found in a single order.
   */
  *#watchRuns(found: FoundOrders): Pausable<void> {
    const queries = this.#stateSlots.queries.filter(({ hasUnwatchedRuns }) => hasUnwatchedRuns);
    if (queries.length === 0 || !found.hasVariants) return;
    for (const query of queries) yield* query.watchRuns();
  }

  #foundOrders(): FoundOrders {
    const stateSlots = this.#stateSlots;
    const { propertyValues, processes, messageTable, values } = stateSlots;
    return new FoundOrders(values.tuples, () => {
      const numbers = new IntList();
      const add = (data: unknown) => numbers.push(propertyValues.numberOf(data));
      for (const table of this.#tables) {
        for (let index = 0; index < table.states.count; index += 1) {
          const context = stateSlots.contextOf(table, index);
          if (context === undefined) add(table.states.stateAt(index).snapshot.context);
          else numbers.push(context);
        }
      }
      [...processes.flatMap(({ recovered }) => recovered), ...messageTable.data].forEach(add);
      return numbers.all;
    });
  }

  *#compareSteps(comparesAll: boolean): Pausable<void> {
    const searched = this.#stepsTaken;
    const tables = this.#tables;
    const isMerged = this.#isMerged;
    // A record can be sent from any chart to any other, so all charts must be proved to ignore the
    // order of keys.
    this.#isProved =
      isMerged &&
      !comparesAll &&
      this.#needed === 0 &&
      !this.#needsAllForms &&
      tables.every(({ isMergeProved }) => isMergeProved);
    if (tables.some(({ isOutdated }) => isOutdated)) this.isRefuted = true;
    else if (isMerged && !this.#isProved)
      yield* this.#compareUpTo(comparesAll ? Infinity : searched + this.#extraStepsMax);
    this.#searched = searched;
    this.#isWhole = comparesAll;
  }

  /** Compares without pauses: see {@link compare}. */
  finish(comparesAll?: boolean): void {
    finish(this.compare(comparesAll));
  }

  /** Counts the steps that are left to compare, without computing any. */
  count(): void {
    if (this.#tables.some(({ isOutdated }) => isOutdated)) this.isRefuted = true;
    else if (this.#isMerged) finish(this.#compareUpTo(this.#made));
  }

  /** Compares without pauses. Returns whether the search must be repeated. */
  isMistaken(): boolean {
    this.finish();
    return this.isRefuted;
  }

  get #tables(): readonly (ProcessTable | MonitorTable)[] {
    const { processes, monitors } = this.#stateSlots;
    return [...processes, ...monitors];
  }

  get #isMerged(): boolean {
    return ![...this.#tables, this.#stateSlots.messageTable].every(({ areSingle }) => areSingle);
  }

  /**
   * Whether a property lists the keys of a record, so that every order in which values can occur
   * must be found.
   */
  get #needsAllForms(): boolean {
    return this.#stateSlots.queries.some(({ listsKeys }) => listsKeys);
  }

  get #extraStepsMax(): number {
    const { processes, monitors } = this.#stateSlots.model;
    return Math.min(
      ...[...processes, ...monitors].map(({ policy }) => policy.comparison.extraStepsMax),
    );
  }

  get #stepsTaken(): number {
    return this.#tables.reduce((sum, { stepsComputed }) => sum + stepsComputed, 0);
  }

  *#compareUpTo(limit: number): Pausable<void> {
    let pauseAt = this.#made + stepsPerSlice;
    // Each round can find new representations, and makes twice as many comparisons for each trial
    // as the round before.
    for (let tries = 1, before = -1; before < this.#made; tries *= 2) {
      before = this.#made;
      this.#needed = 0;
      for (const [trial, owner] of this.#trials()) {
        const { stepCount = 1 } = trial;
        this.#needed += stepCount * (trial.stateCount() * trial.eventCount() - 1);
        const made = this.#made;
        if (made < limit)
          this.#try(trial, owner, Math.min(tries, Math.ceil((limit - made) / stepCount)));
        const isDue = this.#made >= pauseAt || (this.#made > made && this.#isPauseDue?.() === true);
        if (!isDue) continue;
        pauseAt = this.#made + stepsPerSlice;
        yield;
      }
      if (this.#made >= limit) return;
    }
  }

  /** The steps to compare, for each role and monitor whose states are still merged. */
  *#trials(): Generator<readonly [trial: Trial, owner: string]> {
    const { merging, messageTable } = this.#stateSlots;
    const emitted = (from: ProcessTable, step: LocalStep) =>
      emittedText(this.#stateSlots, from, step);
    for (const table of this.#tables) {
      const { owner } = table;
      if (!merging.merges(owner)) continue;
      for (const trial of table.trials({ messageTable, emitted })) {
        yield [trial, owner];
        if (!merging.merges(owner)) break;
      }
    }
  }

  #try(trial: Trial, owner: string, tries: number): void {
    const { stateCount, eventCount, stepCount = 1, counts } = trial;
    let first: string | undefined;
    let left = tries;
    for (let state = 0; state < stateCount(); state += 1) {
      // Skip the first representation of the state with the first representation of the event. That
      // pair gives the result that all others are compared with.
      for (let event = counts[state] ?? Number(state === 0); event < eventCount(); event += 1) {
        if (left === 0) return;
        left -= 1;
        first ??= resultOf(trial, 0, 0);
        counts[state] = event + 1;
        this.#made += stepCount;
        if (resultOf(trial, state, event) === first) continue;
        this.#stateSlots.merging.separate(owner);
        this.isRefuted = true;
        return;
      }
    }
  }
}

function resultOf({ take }: Trial, state: number, event: number): string {
  try {
    return take(state, event);
  } catch (error) {
    // The search hasn't seen this error yet. The error counts as a different result, so the
    // repeated search reaches this state and reports it.
    return String(error);
  }
}

/**
 * The step's emissions as text. Emissions that a new search would merge have the same text.
 *
 * Messages to different processes can be sent in any order, unless a crash can interrupt the step.
 */
function emittedText(
  { model, messageTable, monitors, processes }: StateSlots,
  process: ProcessTable,
  { emissions }: LocalStep,
): string {
  if (emissions.length === 0) return '';
  const from = processes.indexOf(process);
  const { id } = process.declaration;
  const texts = emissions.map(({ event }) => {
    if ('to' in event) {
      const message = event as SentMessage;
      return { to: message.to, text: messageTable.textNow(from, message) };
    }
    const heard = monitors.map((monitor) => monitor.textNow({ ...event, from: id }));
    return { to: '', text: heard.join() };
  });
  if (model.faults.crash?.cutsBroadcast !== true) {
    texts.sort((one, other) => (one.to < other.to ? -1 : Number(one.to > other.to)));
  }
  return texts.map(({ text }) => text).join();
}
