import { separates } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { vocabularyOf } from '../statechart/chart.ts';
import type { Timer } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { Action, EventData } from '../system/action.ts';
import { awaitingName } from '../system/declared-names.ts';
import { isFailureTimer, type SessionTimer } from '../system/failures.ts';
import {
  abandonedBy,
  earlierSenderOf,
  hasSessions,
  includesSession,
  orphansAfter,
  sessionsIn,
  sortedSessions,
  type Sessions,
} from '../system/sessions.ts';
import type { Context, ReferenceProcess, ReferenceState } from './reference-steps.ts';

/** The IDs of the timers of a process that are failures in a state: see the option `failures` of roles. */
export function failingTimers(state: ReferenceState, process: ReferenceProcess): readonly string[] {
  return process.state.timers
    .filter((timer) => mayFail(process, timer))
    .filter((timer) => {
      const awaited = awaitedFor(process, timer);
      const isAlive = (client: string) =>
        isHeard(state, process, client) &&
        !includesSession(process.orphans, { id: timer.id, client });
      return awaited.length === 0 || awaited.some(isAlive);
    })
    .map(({ id }) => id);
}

/** Whether the role of a process lists a timer among its `failures`. */
export function mayFail(
  { declaration }: Pick<ReferenceProcess, 'declaration'>,
  timer: Timer,
): boolean {
  if (declaration.failures === undefined) return false;
  return isFailureTimer(declaration, vocabularyOf(declaration.chart).timerName(timer));
}

/** The state after an action, once the processes that wait for heartbeats have noticed that some stop or resume. */
export function withHeartbeats(
  { time, processes: declarations }: Model,
  before: ReferenceState,
  action: Action,
  after: ReferenceState,
): ReferenceState {
  const mayChange = ['crash', 'restart', 'pause', 'resume', 'partition', 'heal'];
  if (!mayChange.includes(action.kind) || !declarations.some(({ failures }) => failures))
    return after;
  const begun = action.kind === 'crash' ? (action.during?.action ?? action) : action;
  const processes = after.processes.map((process, index) => {
    const isActing = 'process' in action && action.process === process.declaration.id;
    if (isActing || process.declaration.failures === undefined) return process;
    const { timers } = process.state;
    const failed = failingTimers(before, before.processes[index]!);
    const abandoned = begun.kind === 'restart' ? sessionsOf(process, begun.process, failed) : [];
    const next = { ...process, orphans: sortedSessions([...process.orphans, ...abandoned]) };
    if (time.timeouts !== 'timed' || process.wake !== undefined) return next;
    const failing = failingTimers(after, next);
    const restarted = timers
      .filter(({ id }) => failed.includes(id) !== failing.includes(id))
      .map(({ id, delay }) => [id, delay / (time.tick ?? 1)] as const);
    return { ...next, ticks: { ...next.ticks, ...Object.fromEntries(restarted) } };
  });
  return { ...after, processes };
}

/**
 * The sessions that the restart of a client turns into orphans.
 *
 * @param failed - The IDs of the timers that still got heartbeats before the restart.
 */
function sessionsOf(
  { declaration, state, wake }: ReferenceProcess,
  client: string,
  failed: readonly string[],
): readonly SessionTimer[] {
  const all = sessionsIn(declaration, state);
  const own = abandonedBy(declaration, state, client);
  if (!declaration.revivesSessions) return own;
  const isAbandoned = ({ id }: SessionTimer) =>
    !failed.includes(id) && own.some((one) => one.id === id);
  return wake === undefined ? all.filter(isAbandoned) : [];
}

/** The sessions of a process, and its orphans. */
export function sessionsAt({ declaration, state, orphans }: ReferenceProcess): Sessions {
  return { all: sessionsIn(declaration, state), orphans };
}

/** The orphans of a process after its step, which may handle a message. */
export function orphansAfterStep(
  process: ReferenceProcess,
  step: LocalStep,
  message: EventData | undefined,
): readonly SessionTimer[] {
  const { declaration, orphans } = process;
  const isEarlier = hasSessions(declaration) && earlierSenderOf(declaration, message) !== undefined;
  if (orphans.length === 0 && !isEarlier) return orphans;
  return orphansAfter(declaration, sessionsAt(process), step, message);
}

/**
 * The ticks that a timer has left after a tick, while it is a failure.
 *
 * @param left - Those that an ordinary timer would have left.
 */
export function ticksOfFailure(
  model: Model,
  process: ReferenceProcess,
  id: string,
  left: number,
): number {
  const { delay } = process.state.timers.find((one) => one.id === id)!;
  return isRenewed(model, process, id) ? delay / (model.time.tick ?? 1) : Math.max(0, left);
}

/** Whether heartbeats always restart a timer in time, while it is a failure. */
export function isRenewed(
  { time: { tick = 1, delayMax = Infinity } }: Model,
  { declaration, state }: ReferenceProcess,
  id: string,
): boolean {
  const timer = state.timers.find((one) => one.id === id)!;
  const name = vocabularyOf(declaration.chart).timerName(timer);
  return awaitingName(declaration, name) !== undefined && delayMax < timer.delay / tick;
}

function awaitedFor({ declaration, state }: ReferenceProcess, running: Timer): readonly string[] {
  const timer = vocabularyOf(declaration.chart).timerName(running);
  const name = awaitingName(declaration, timer);
  if (name === undefined) return [];
  const context = state.snapshot.context as Context;
  const awaited = declaration.awaits[name]!({ ...declaration, context, timer });
  return [...awaited].filter((id) => id !== declaration.id);
}

/** Whether the heartbeats of another process arrive, and their answers too. */
function isHeard(
  { processes, partition }: ReferenceState,
  { declaration: { id, suspectsPaused } }: ReferenceProcess,
  other: string,
): boolean {
  const { wake, paused } = processes.find(({ declaration }) => declaration.id === other) ?? {};
  if (wake !== undefined || (paused === true && suspectsPaused === true)) return false;
  return !partition || !(separates(partition, id, other) || separates(partition, other, id));
}
