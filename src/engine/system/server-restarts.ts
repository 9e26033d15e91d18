/** What a crash does to the writes and the timers of a ready-made server: see ADR 39. */
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { TimerChanges } from './time/clock.ts';

type Server = Pick<ProcessDeclaration, 'server'>;

/**
 * Whether a crash can interrupt the steps of a process. A server with connections needs no such
 * crashes: its steps are atomic, and a crash after one can lose its messages.
 */
export function cutsSteps({ faults }: Pick<Model, 'faults'>, { server }: Server): boolean {
  return faults.crash?.cutsBroadcast === true && server?.connection === undefined;
}

/**
 * Whether each step of a server commits all its writes at once, before it emits anything, whatever
 * the order of the chart's actions.
 */
export function commitsFirst({ server }: Server): boolean {
  return server !== undefined && server.repliesEarly !== true;
}

/** Whether the timers of a process keep running while it is down. */
export function storesTimers({ server }: Server): boolean {
  return server?.storesTimers === true;
}

/**
 * Whether a step starts a timer that the server stores. That counts as a write, even if the durable
 * context stays the same.
 */
export function writesTimer(process: Server, { timersStarted }: LocalStep): boolean {
  return storesTimers(process) && timersStarted.length > 0;
}

/**
 * Adjusts the timer changes of a restart: the timers whose IDs are in `stored` have kept running,
 * so the restart doesn't start them.
 */
export function withStoredTimers(
  { next, timersStarted }: TimerChanges,
  stored: readonly string[],
): TimerChanges {
  return {
    next,
    timersBefore: next.timers.map(({ id }) => (stored.includes(id) ? id : undefined)),
    timersStarted: timersStarted.filter((id) => !stored.includes(id)),
  };
}
