/**
 * Tells the caller of a check how far it has come, and offers hints about what makes the model
 * large.
 */
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import { growthUntil } from '../../searches/growth.ts';
import type { SlicedSearch } from '../../searches/sliced-search.ts';
import { largestParts } from '../../searches/value-counts.ts';
import { aids } from '../aids.ts';
import type { CheckState } from './check-state.ts';
import { deepestOf } from './estimates.ts';
import { isBackgroundSampling, type ScheduledSearch } from './scheduled-search.ts';

/**
 * `onGrowth` is first called at `firstStates` states, and again whenever their number has grown by
 * `factor`.
 */
const growthHints = { firstStates: 10_000, factor: 1.5 };

/** Calls `onProgress`, `onLargest` and `onGrowth` of a check's options. */
export class ProgressReporter {
  readonly #check: CheckState;
  readonly #started: ReadonlyMap<ScheduledSearch, SlicedSearch>;
  #nextHintStates = growthHints.firstStates;
  #shown: CheckProgress | undefined;

  /**
   * @param started - The searches that have states in memory. The schedule keeps this map up to
   *   date.
   */
  constructor(check: CheckState, started: ReadonlyMap<ScheduledSearch, SlicedSearch>) {
    this.#check = check;
    this.#started = started;
  }

  /**
   * Tells the caller's callbacks the progress of the check, after `search` has worked for one
   * slice.
   */
  report(search: ScheduledSearch, sliced: SlicedSearch): void {
    const { options, primary } = this.#check;
    const { onProgress } = options;
    const isSkipped = options.reportsWholeSlices === true && sliced.isInSlice === true;
    if (onProgress !== undefined && !isSkipped) {
      // Random runs in the background repeat the last progress, so that the display doesn't jump
      // between searches.
      if (this.#shown === undefined || !isBackgroundSampling(search))
        this.#shown = this.#progressOf(search, sliced);
      onProgress(this.#shown);
    }
    if (search.variant === primary) this.#offerHints();
  }

  #progressOf({ name, variant }: ScheduledSearch, sliced: SlicedSearch): CheckProgress {
    const isInfinite = this.#check.knows('growth') || this.#check.knows('completed budgets');
    const source = { search: name, timing: variant.timing };
    return {
      ...source,
      ...sliced.progress(),
      ...(isInfinite && { remaining: undefined }),
      bytes: bytesOfSearches(this.#started),
    };
  }

  #offerHints(): void {
    const check = this.#check;
    const { onGrowth, onLargest } = check.options;
    if (onGrowth === undefined && onLargest === undefined) return;
    const deepest = deepestOf(check.primary.running);
    const run = deepest && this.#started.get(deepest)?.run;
    if (run === undefined) return;
    const { stateSlots } = run.system;
    const { store, ending } = run.search;
    if (ending === undefined && !check.knows('growth')) onLargest?.(() => largestParts(stateSlots));
    if (store.count < this.#nextHintStates) return;
    this.#nextHintStates = growthHints.factor * store.count;
    onGrowth?.(() => growthUntil('running', stateSlots, aids.probeGrowth));
  }
}

/** The memory that some searches use together. */
export function bytesOfSearches(started: ReadonlyMap<ScheduledSearch, SlicedSearch>): number {
  return [...started.values()].reduce((sum, sliced) => sum + sliced.progress().bytes, 0);
}
