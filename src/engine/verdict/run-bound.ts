import type { Model } from '../../protocol/model.ts';
import type { ActionKind } from '../system/action.ts';

/**
 * A bound on the length of runs, up to which a search has checked all runs of a model that also has
 * longer ones.
 */
export interface RunBound {
  /**
   * The kinds of steps that count toward the bound. A timed model counts ticks instead of timeouts.
   * All steps count if the state space grows through messages or faults alone.
   */
  readonly counts: 'timeouts and stimuli' | 'ticks and stimuli' | 'steps';
  /** Every run with at most this many counted steps was checked. */
  readonly max: number;
  /** The number of distinct states in the runs within the bound. */
  readonly states: number;
  /** True if Faultline chose the bound, false if `eventsMax` set it. */
  readonly isChosen: boolean;
}

/** What `eventsMax` counts in a model. */
export function countedEventsOf({ time }: Pick<Model, 'time'>): RunBound['counts'] {
  return time.timeouts === 'timed' ? 'ticks and stimuli' : 'timeouts and stimuli';
}

/** Whether a step of some kind counts toward a bound. */
export function countsToward(counts: RunBound['counts'], kind: ActionKind): boolean {
  const ofTime = counts === 'ticks and stimuli' ? 'tick' : 'timeout';
  return counts === 'steps' || kind === 'stimulus' || kind === ofTime;
}
