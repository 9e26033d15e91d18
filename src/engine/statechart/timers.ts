import type { EventObject } from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import type { Timer } from './local-state.ts';
import { placeText, type Place } from './sandbox.ts';
import { isAfter } from '../xstate.ts';

/** What XState's `raise` and `after` give to a timer. */
export interface RaiseParams {
  readonly event: EventObject;
  readonly id?: string;
  readonly delay: unknown;
}

/**
 * The running timers, plus the one that a `raise` starts. A `raise` without a delay starts none.
 *
 * @throws FaultlineError `FL212` when the delay isn't a valid duration, or the timer is already
 * running.
 */
export function withTimer(
  place: Place,
  timers: readonly Timer[],
  raised: RaiseParams,
): readonly Timer[] {
  const { event, delay } = raised;
  // XState has already handled an event raised without a delay. An `after` without a delay is a
  // mistake, refused below.
  if (delay === undefined && !isAfter(event.type)) return timers;
  if (typeof delay !== 'number' || !Number.isFinite(delay) || delay < 0) {
    throw new FaultlineError(
      'FL212',
      `${placeText(place)} starts a timer with the invalid delay ${String(delay)}.`,
      delay === Infinity ? capDelayFix : 'use a number of 0 or more as the delay.',
    );
  }
  const id = timerId(raised);
  if (timers.some((other) => other.id === id)) throw duplicateTimer(place, event.type);
  return [...timers, { id, event, delay }];
}

/**
 * The key of a timer: its id, or else one derived from its event type. XState would give a timer
 * without an id a random one, which nothing can cancel.
 */
export function timerId({ id, event }: RaiseParams): string {
  return id ?? `${anonymousPrefix}${event.type}`;
}

/**
 * The type of the event of a timer that has no id, given the timer's name. Undefined for any other
 * timer.
 */
export function anonymousEventOf(timer: string): string | undefined {
  return timer.startsWith(anonymousPrefix) ? timer.slice(anonymousPrefix.length) : undefined;
}

const anonymousPrefix = 'anonymous ';

function duplicateTimer(place: Place, type: string): FaultlineError {
  if (isAfter(type)) {
    // XState starts a running `after` timer again when a transition re-enters its source state
    // through a history state.
    return new FaultlineError(
      'FL212',
      `${placeText(place)} starts the timer "${type}" again without leaving its state, and XState would let both fire.`,
      'add "reenter: true" to the transition, so that it leaves the state first.',
    );
  }
  return new FaultlineError(
    'FL212',
    `${placeText(place)} raises "${type}" with a delay while an earlier such event is still pending. XState would deliver both.`,
    `give it an id, and cancel it first: [cancel('${type}'), raise({ type: '${type}' }, { delay, id: '${type}' })].`,
  );
}

/** The fix for a delay that is too long to check. */
export const capDelayFix =
  'cap the delay where it grows, as in Math.min(2 * delay, 30_000). To wait forever, start no timer.';
