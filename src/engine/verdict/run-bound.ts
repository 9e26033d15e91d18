import type { Model } from '../../protocol/model.ts';
import type { ActionKind } from '../system/action.ts';

/** The runs that a search has checked completely, in a model that has longer ones. */
export interface RunBound {
  /** What is limited. A timed model counts ticks instead of timeouts. All steps count if messages or faults alone drive the growth. */
  readonly counts: 'timeouts and stimuli' | 'ticks and stimuli' | 'steps';
  /** Every run with at most this many was checked. */
  readonly max: number;
  /** The number of distinct states in these runs. */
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
