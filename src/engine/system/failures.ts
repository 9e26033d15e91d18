import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { timersCalled } from '../statechart/names.ts';
import { isTimerCalled } from './action.ts';
import type { Clock } from './time/clock.ts';

/**
 * The processes whose heartbeats a process doesn't get. A session timer, which a role lists among
 * its `failures`, counts as a failure as long as a process that it awaits sends heartbeats.
 * Otherwise it is an ordinary timer.
 *
 * `stopped` and `cutOff` follow from the rest of the global state, so only restarts add states.
 */
export interface Silence {
  /** The processes that are down, or paused if the role has `suspectsPaused`. Sorted. */
  readonly stopped: readonly ProcessId[];
  /** The processes that a partition separates from this one, in either direction. Sorted. */
  readonly cutOff: readonly ProcessId[];
  /**
   * The sessions whose client has restarted. A restarted client sends no heartbeats for its old
   * sessions. See `sessions.ts`.
   */
  readonly orphans: readonly SessionTimer[];
}

/**
 * A session: a running timer that a role lists among its `failures`, and one process that the timer
 * awaits.
 */
export interface SessionTimer {
  /** The ID of the timer. */
  readonly id: string;
  readonly client: ProcessId;
  /**
   * Only for `laterSessionsOf`: a process that has got a message from the client since its restart,
   * directly or through other processes.
   */
  readonly relay?: ProcessId;
  /** Only for an orphan: whether the session may instead belong to the client's current life. */
  readonly isUncertain?: true;
}

/** The value of {@link Silence} while all heartbeats arrive. */
export const noSilence: Silence = { stopped: [], cutOff: [], orphans: [] };

/** A fault or a repair that stops or resumes heartbeats. */
export type SilenceChange =
  | { readonly kind: 'crash' | 'restart' | 'pause' | 'resume'; readonly process: ProcessId }
  /** A partition begins. With an empty `cutOff`, it heals. */
  | { readonly kind: 'partition'; readonly cutOff: readonly ProcessId[] };

/** Whether the timers of a process can be affected when these heartbeats stop or resume. */
export function noticesSilence(
  { id, failures, awaits, suspectsPaused }: ProcessDeclaration,
  change: SilenceChange,
): boolean {
  if (failures === undefined || Object.keys(awaits).length === 0) return false;
  if (change.kind === 'partition') return true;
  const isPause = change.kind === 'pause' || change.kind === 'resume';
  return change.process !== id && (!isPause || suspectsPaused === true);
}

/** Whether a role lists the timer with this name among its `failures`. */
export function isFailureTimer(
  { failures = [], chart }: ProcessDeclaration,
  timer: string,
): boolean {
  return failures.some((name) =>
    timersCalled(chart, name).some((one) => isTimerCalled(timer, one)),
  );
}

/** Whether the timer with this ID awaits processes, and none of them sends heartbeats. */
export function areSilent(
  { stopped, cutOff, orphans }: Silence,
  timer: string,
  awaited: readonly ProcessId[],
): boolean {
  const isSilent = (client: ProcessId) =>
    stopped.includes(client) || cutOff.includes(client) || isOrphan(orphans, { id: timer, client });
  return awaited.length > 0 && awaited.every(isSilent);
}

/** Whether a session is certain to belong to an earlier life of its client. */
export function isOrphan(orphans: readonly SessionTimer[], { id, client }: SessionTimer): boolean {
  return orphans.some((one) => one.id === id && one.client === client && !one.isUncertain);
}

/** Whether the timer with this ID may or may not get the heartbeats of a restarted client. */
export function isUncertainTimer(orphans: readonly SessionTimer[], timer: string): boolean {
  return orphans.some((one) => one.id === timer && one.isUncertain);
}

/**
 * Updates the processes whose heartbeats are missing, after a fault or a repair. The caller updates
 * `orphans`.
 */
export function silenceAfter(silence: Silence, change: SilenceChange): Silence {
  if (change.kind === 'partition') return { ...silence, cutOff: change.cutOff.toSorted() };
  const { kind, process } = change;
  const others = silence.stopped.filter((id) => id !== process);
  const isStopped = kind === 'crash' || kind === 'pause';
  return { ...silence, stopped: isStopped ? [...others, process].sort() : others };
}

/** A text key for the missing heartbeats of a process. Empty if all heartbeats arrive. */
export function silenceText({ stopped, cutOff, orphans }: Silence): string {
  const count = stopped.length + cutOff.length + orphans.length;
  return count === 0 ? '' : JSON.stringify([stopped, cutOff, orphans]);
}

/**
 * A copy of a clock in which the timers that count as failures are never due, so that they don't
 * hold up the other timers. `isFailure` is indexed like the timers.
 */
export function withoutFailures(clock: Clock, isFailure: readonly boolean[]): Clock {
  return {
    ...clock,
    remaining: clock.remaining.map((left, at) => (isFailure[at] === true ? Infinity : left)),
  };
}
