import { separates } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { vocabularyOf } from '../statechart/chart.ts';
import type { Timer } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import { awaitingName } from '../system/declared-names.ts';
import { isFailureTimer, isOrphan, type SessionTimer } from '../system/failures.ts';
import {
  abandonedBy,
  earlierSenderOf,
  hasSessions,
  orphansAfter,
  type HandledMessage,
  serversBehindRelays,
  withAbandoned,
  withRelay,
  type Sessions,
} from '../system/sessions.ts';
import { sessionsIn } from '../system/session-lives.ts';
import type { Context, ReferenceProcess, ReferenceState } from './reference-state.ts';

/**
 * The IDs of a process's timers whose firing counts as a failure in a state: see the option
 * `failures` of roles.
 */
export function failingTimers(state: ReferenceState, process: ReferenceProcess): readonly string[] {
  return process.state.timers
    .filter((timer) => mayFail(process, timer))
    .filter((timer) => {
      const awaited = awaitedFor(process, timer);
      const isAlive = (client: string) =>
        isHeard(state, process, client) && !isOrphan(process.orphans, { id: timer.id, client });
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

/**
 * The state after a client's restart has orphaned its sessions, so that they get no more
 * heartbeats.
 */
export function withOrphans(state: ReferenceState, client: string): ReferenceState {
  const processes = state.processes.map((process) => {
    const { id, failures } = process.declaration;
    if (id === client || failures === undefined) return process;
    const abandoned = sessionsOf(process, client, failingTimers(state, process));
    return { ...process, orphans: withAbandoned(process.orphans, client, abandoned) };
  });
  return { ...state, processes };
}

/**
 * The state after servers have recorded that the receiver of a message may now forward requests for
 * a restarted client.
 */
export function withRelays(
  model: Model,
  state: ReferenceState,
  from: string,
  to: string,
): ReferenceState {
  const servers = serversBehindRelays(model).filter(({ id }) => id !== from && id !== to);
  if (servers.length === 0) return state;
  const processes = state.processes.map((process) =>
    servers.some(({ id }) => id === process.declaration.id)
      ? { ...process, orphans: withRelay(process.orphans, from, to) }
      : process,
  );
  return { ...state, processes };
}

/**
 * The sessions that get no more heartbeats after the restart of a client.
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

/** All sessions of a process, and those whose client has restarted. */
export function sessionsAt({ declaration, state, orphans, wake }: ReferenceProcess): Sessions {
  return { all: sessionsIn(declaration, state), orphans, state: wake ? undefined : state };
}

/**
 * The sessions of a process whose client has restarted, after a step of the process.
 */
export function orphansAfterStep(
  process: ReferenceProcess,
  step: LocalStep,
  handled: HandledMessage | undefined,
): readonly SessionTimer[] {
  const { declaration, orphans } = process;
  const isEarlier =
    hasSessions(declaration) && earlierSenderOf(declaration, handled?.message) !== undefined;
  if (orphans.length === 0 && !isEarlier) return orphans;
  return orphansAfter(declaration, sessionsAt(process), step, handled);
}

/** The other processes that a running timer awaits. */
export function awaitedFor(
  { declaration, state }: ReferenceProcess,
  running: Timer,
): readonly string[] {
  const timer = vocabularyOf(declaration.chart).timerName(running);
  const name = awaitingName(declaration, timer);
  if (name === undefined) return [];
  const context = state.snapshot.context as Context;
  const awaited = declaration.awaits[name]!({ ...declaration, context, timer });
  return [...awaited].filter((id) => id !== declaration.id);
}

/** Whether a process gets the heartbeats of `other`, and `other` gets the replies. */
function isHeard(
  { processes, partition }: ReferenceState,
  { declaration: { id, suspectsPaused } }: ReferenceProcess,
  other: string,
): boolean {
  const { wake, paused } = processes.find(({ declaration }) => declaration.id === other) ?? {};
  if (wake !== undefined || (paused === true && suspectsPaused === true)) return false;
  return !partition || !(separates(partition, id, other) || separates(partition, other, id));
}
