/**
 * Tracks the *orphans*: sessions whose client has restarted, and which will never get another
 * heartbeat. A session is a timer that a role lists among its `failures` and that awaits a process,
 * its client.
 *
 * If a session could belong to either life of a restarted client, it is listed as an *uncertain*
 * orphan. Such a session may expire, but need not.
 */
import { isMarkedBy } from '../../protocol/late-requests.ts';
import { hasEarlierRules, type ProcessDeclaration } from '../../protocol/process-declarations.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessId } from '../../protocol/role.ts';
import type { TypedEvent } from '../../protocol/server-crashes.ts';
import { connectionClosed, noticesRestarts } from '../../protocol/server.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { isTimerCalled } from './action.ts';
import { awaitingName } from './declared-names.ts';
import { introduces, onlyRenews, sessionsIn, timerName } from './session-lives.ts';
import { isOrphan, type SessionTimer } from './failures.ts';

/** The sessions of a process, and those among them whose client has restarted. */
export interface Sessions {
  readonly all: readonly SessionTimer[];
  readonly orphans: readonly SessionTimer[];
  /** The state of the process's chart. Undefined while the process is down. */
  readonly state: LocalState | undefined;
}

/**
 * A placeholder for all sessions that a server may still start for a client's requests from before
 * its restart, for example when a lock passes to a waiter. It becomes uncertain when the server
 * handles a message that the client has sent since the restart, or a message from a process that
 * has got one: see {@link withRelay}.
 */
export function laterSessionsOf(client: ProcessId, isUncertain = false): SessionTimer {
  return { id: '', client, ...(isUncertain && { isUncertain }) };
}

/**
 * The servers that need to know which processes could pass on the requests of a restarted client.
 */
export function serversBehindRelays({ processes, faults }: Model): readonly ProcessDeclaration[] {
  if (faults.crash?.restart !== true || processes.length < 3) return [];
  return processes.filter((one) => needsMarks(one) && !hasEarlierRules(one));
}

/**
 * Updates a server's orphaned sessions when `from` sends a message to `to`. If `from` is a
 * restarted client or has heard from one, `to` may now forward requests for that client.
 */
export function withRelay(
  orphans: readonly SessionTimer[],
  from: ProcessId,
  to: ProcessId,
): readonly SessionTimer[] {
  const relays = orphans
    .filter(({ isUncertain }) => !isUncertain)
    .filter(({ id, client, relay = client }) => id === '' && relay === from && client !== to)
    .map((one) => ({ ...one, relay: to }));
  return relays.length === 0 ? orphans : sortedSessions([...orphans, ...relays]);
}

/**
 * Adds the sessions that a client's restart has orphaned. It forgets which processes had heard from
 * the client before this restart, and which of its sessions were uncertain.
 */
export function withAbandoned(
  orphans: readonly SessionTimer[],
  client: ProcessId,
  abandoned: readonly SessionTimer[],
): readonly SessionTimer[] {
  const kept = orphans.filter(
    (one) => one.client !== client || (one.relay === undefined && !one.isUncertain),
  );
  return sortedSessions([...kept, ...abandoned]);
}

/** Whether a role has a timer in both `failures` and `awaits`. */
export function hasSessions({ failures = [], awaits }: ProcessDeclaration): boolean {
  return Object.keys(awaits).some((name) =>
    failures.some((failure) => isTimerCalled(name, failure) || isTimerCalled(failure, name)),
  );
}

/**
 * Whether a server needs a mark on messages whose sender has restarted since sending them: see
 * `markOf`. A connection needs no marks, because `connectionClosed` follows such messages.
 */
export function needsMarks(server: ProcessDeclaration): boolean {
  return hasSessions(server) && !noticesRestarts(server.server) && !server.revivesSessions;
}

/** The sender of a message, if the sender has restarted since sending it. Otherwise undefined. */
export function earlierSenderOf(
  server: ProcessDeclaration,
  message: TypedEvent | undefined,
): ProcessId | undefined {
  if (message === undefined || server.revivesSessions) return undefined;
  const from = senderOf(message);
  return isMarkedBy(message, from) || closes(server, message) ? from : undefined;
}

function senderOf(message: TypedEvent | undefined): ProcessId | undefined {
  return (message as { readonly from?: ProcessId } | undefined)?.from;
}

function closes({ server }: ProcessDeclaration, message: TypedEvent | undefined): boolean {
  return message?.type === connectionClosed.type && noticesRestarts(server);
}

/** The message that a step handles. */
export interface HandledMessage {
  readonly message: TypedEvent;
  /** Computes another step from the same state, or a start, without keeping it. */
  readonly take: (trigger: Trigger) => LocalStep;
}

/**
 * The orphaned sessions (those of restarted clients) after a server's step. A timer that replaces
 * an orphan's timer is an orphan too, for example after a keep-alive or a restart of the server. So
 * is a session that a client requested before its restart. Once the server has heard from both
 * lives of a client, a timer that starts is uncertain, unless the step shows its life.
 */
export function orphansAfter(
  server: ProcessDeclaration,
  { all, orphans, state }: Sessions,
  { next, timersBefore, taken }: Pick<LocalStep, 'next' | 'timersBefore' | 'taken'>,
  handled?: HandledMessage,
): readonly SessionTimer[] {
  const message = handled?.message;
  const earlier = earlierSenderOf(server, message);
  const stopped = server.revivesSessions ? [] : all.filter(({ id }) => !timersBefore.includes(id));
  const sender = taken && earlier === undefined ? senderOf(message) : undefined;
  const later = laterSessionsAfter(server, { all, orphans }, sender);
  const entriesFor = (session: SessionTimer): readonly SessionTimer[] => {
    const { client } = session;
    if (client === earlier && closes(server, message)) return [session];
    const id = timersBefore[next.timers.findIndex((timer) => timer.id === session.id)];
    const before =
      id === undefined
        ? replacedBy(server, session, stopped)
        : all.filter((one) => one.id === id && one.client === client);
    const uncertain = [{ ...session, isUncertain: true } as const];
    const hasTwoLives = later.some((one) => one.client === client && one.isUncertain);
    const step = state && { server, before: state, next, message };
    if (before.length === 0) {
      if (hasTwoLives && !(step && handled && introduces({ ...step, ...handled }, session)))
        return uncertain;
      return client === earlier || isOrphan(later, laterSessionsOf(client)) ? [session] : [];
    }
    const wasOrphan = before.some((one) => isOrphan(orphans, one));
    const isReplaced = id === undefined && step !== undefined;
    if (hasTwoLives && isReplaced && !onlyRenews(step, session, wasOrphan)) return uncertain;
    if (wasOrphan) return [session];
    return before.some((one) => includesSession(orphans, one)) ? uncertain : [];
  };
  return sortedSessions([...later, ...sessionsIn(server, next).flatMap(entriesFor)]);
}

/**
 * The placeholders for later sessions (see {@link laterSessionsOf}), after a server has handled a
 * message from the current life of `sender`.
 */
function laterSessionsAfter(
  server: ProcessDeclaration,
  { all, orphans }: Omit<Sessions, 'state'>,
  sender: ProcessId | undefined,
): readonly SessionTimer[] {
  // In older traces, a sender that has its own session never forwards another client's request.
  const mayForward = hasUncertainSessions(server) || all.every(({ client }) => client !== sender);
  const heard = orphans.filter(
    ({ client, relay }) =>
      client === sender || (relay !== undefined && relay === sender && mayForward),
  );
  return orphans
    .filter(({ id }) => id === '')
    .flatMap((placeholder) => {
      if (heard.every(({ client }) => client !== placeholder.client)) return placeholder;
      return hasUncertainSessions(server) ? laterSessionsOf(placeholder.client, true) : [];
    });
}

/** Whether a server's sessions can be uncertain. A connection shows the life of each request. */
export function hasUncertainSessions(server: ProcessDeclaration): boolean {
  return needsMarks(server) && server.rules === undefined;
}

/** The sessions of a server that lose their heartbeats forever when a client restarts. */
export function abandonedBy(
  server: ProcessDeclaration,
  state: LocalState,
  client: ProcessId,
): readonly SessionTimer[] {
  const own = sessionsIn(server, state).filter((one) => one.client === client);
  return needsMarks(server) ? [...own, laterSessionsOf(client)] : own;
}

/**
 * The orphaned sessions (those of restarted clients) of a server that has crashed, given the state
 * in which it would restart.
 */
export function orphansAfterCrash(
  server: ProcessDeclaration,
  before: Sessions,
  next: LocalState,
): readonly SessionTimer[] {
  return orphansAfter(
    server,
    { ...before, state: undefined },
    { next, timersBefore: [], taken: true },
  );
}

/**
 * The stopped sessions that a newly started timer continues. Two timers that only match the same
 * `*` pattern are different sessions.
 */
function replacedBy(
  server: ProcessDeclaration,
  session: SessionTimer,
  stopped: readonly SessionTimer[],
): readonly SessionTimer[] {
  if (includesSession(stopped, session)) return [session];
  const declared = ({ id }: SessionTimer) => awaitingName(server, timerName(server, id))!;
  const name = declared(session);
  const isOther = (one: SessionTimer) => name.endsWith('*') && declared(one) === name;
  return stopped.filter((one) => one.client === session.client && !isOther(one));
}

/**
 * Whether an accurate timer suspects a client because the client has restarted since the session
 * began, or may have.
 */
export function isAbandoned(
  server: ProcessDeclaration,
  orphans: readonly SessionTimer[],
  session: SessionTimer,
): boolean {
  return !hasEarlierRules(server) && includesSession(orphans, session);
}

/** Whether a list contains a session with the same timer ID and client. */
function includesSession(sessions: readonly SessionTimer[], { id, client }: SessionTimer): boolean {
  return sessions.some((one) => one.id === id && one.client === client);
}

/** Sorts sessions and removes duplicates, so that equal sets of sessions give equal states. */
export function sortedSessions(sessions: readonly SessionTimer[]): readonly SessionTimer[] {
  const byText = new Map(
    sessions.map((one) => [JSON.stringify([one.id, one.client, one.relay, one.isUncertain]), one]),
  );
  return [...byText.keys()].sort().map((text) => byText.get(text)!);
}
