/**
 * The rules of the reference interpreter for restarts that involve a ready-made server: see ADR 39.
 */
import { isMarkedBy, markOf } from '../../protocol/late-requests.ts';
import type { Model } from '../../protocol/model.ts';
import { closesConnection, connectionClosed, serversOf } from '../../protocol/server.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { EventData } from '../system/action.ts';
import { storesTimers } from '../system/server-restarts.ts';
import { needsMarks } from '../system/sessions.ts';
import type {
  ReferenceMessage,
  ReferenceModel,
  ReferenceProcess,
  ReferenceState,
} from './reference-state.ts';

/** Whether a message is `connectionClosed`. */
export function isClosing(
  model: Model,
  { to, message: { type } }: Pick<ReferenceMessage, 'to' | 'message'>,
): boolean {
  return closesConnection(model, { type, to });
}

/**
 * Whether a server's reply to a client would go to a closed connection, because the client's
 * `connectionClosed` is still in flight.
 */
export function isClosed(model: Model, state: ReferenceState, server: string, client: string) {
  return state.inFlight.some(
    (one) => one.from === client && one.to === server && isClosing(model, one),
  );
}

/**
 * The state after the restart of a client has closed its connections.
 *
 * @param sent - Makes a message that is newly in flight.
 */
export function withClosedConnections(
  model: Model,
  state: ReferenceState,
  client: string,
  sent: (event: typeof connectionClosed & { readonly to: string }) => ReferenceMessage,
): ReferenceState {
  const servers = serversOf(model, client);
  if (servers.length === 0) return state;
  const closings = servers.flatMap((server) => {
    const last = state.inFlight.findLast(({ from, to }) => from === client && to === server);
    return last && isClosing(model, last) ? [] : sent({ ...connectionClosed, to: server });
  });
  const kept = state.inFlight.filter(({ from, to }) => to !== client || !servers.includes(from));
  return { ...state, inFlight: [...kept, ...closings] };
}

/**
 * The state after marking a restarted client's messages in flight as sent before the restart. Only
 * messages to roles with sessions are marked: see `needsMarks`.
 *
 * @param sent - Makes a message that is newly in flight.
 */
export function withMarkedMessages(
  model: Model,
  state: ReferenceState,
  client: string,
  sent: (event: EventData) => ReferenceMessage,
): ReferenceState {
  const servers = model.processes.filter((one) => one.id !== client && needsMarks(one));
  if (servers.length === 0) return state;
  const isOld = ({ from, to, message }: ReferenceMessage) =>
    from === client && servers.some(({ id }) => id === to) && !isMarkedBy(message, from);
  const inFlight = state.inFlight.map((one) => {
    if (!isOld(one)) return one;
    const { message, key } = sent({ ...one.message, ...markOf(client), to: one.to });
    return { ...one, message, key };
  });
  // A `set` network may already hold the marked message, and then keeps the older copy.
  const isFirst = ({ key }: ReferenceMessage, at: number) =>
    model.network.order !== 'set' ||
    inFlight[at] === state.inFlight[at] ||
    inFlight.findIndex((other) => other.key === key) === at;
  return { ...state, inFlight: inFlight.filter(isFirst) };
}

/** Whether requests have to wait until a key has expired: see `ServerTraits.expiresOnRequest`. */
export function isOverdue({ symbols }: ReferenceModel, process: ReferenceProcess): boolean {
  if (symbols === undefined) return process.isOverdue === true;
  return lifetimesIn(process, process.ticks).some(([id]) => symbols.isOverdue(process, id));
}

/**
 * The remaining ticks of a server's expiring keys, by the IDs of their timers: see
 * `ServerTraits.expiresOnRequest`.
 */
export function lifetimesIn({ declaration }: ReferenceProcess, ticks: ReferenceProcess['ticks']) {
  const isLifetime = declaration.server?.expiresOnRequest;
  return isLifetime === undefined ? [] : Object.entries(ticks).filter(([id]) => isLifetime(id));
}

/**
 * The field `isOverdue` of a process whose timers have these ticks left. It stays true as long as
 * an expired key hasn't been removed.
 */
export function stillOverdue(process: ReferenceProcess, ticks: ReferenceProcess['ticks']) {
  if (process.isOverdue !== true) return {};
  return { isOverdue: lifetimesIn(process, ticks).some(([, left]) => left <= 0) };
}

/**
 * The timers that keep running after a crash, given the state in which the process would restart.
 */
export function timersWhileDown(
  { time: { tick = 1 } }: Model,
  process: ReferenceProcess,
  { timers }: LocalState,
): Pick<ReferenceProcess, 'ticks' | 'order'> {
  if (!storesTimers(process.declaration) || process.order.length === 0)
    return { ticks: {}, order: [] };
  const ticks = Object.fromEntries(
    timers.map(({ id, delay }) => [id, process.ticks[id] ?? delay / tick]),
  );
  const order = new Set([...process.order, ...timers.map(({ id }) => id)]);
  return { ticks, order: [...order].filter((id) => Object.hasOwn(ticks, id)) };
}
