/** The rules of the reference interpreter for restarts that involve a ready-made server: see ADR 39. */
import type { Model } from '../../protocol/model.ts';
import { closesConnection, connectionClosed, serversOf } from '../../protocol/server.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { storesTimers } from '../system/server-restarts.ts';
import type { ReferenceMessage, ReferenceProcess, ReferenceState } from './reference-steps.ts';

/** Whether a message is `connectionClosed`. */
export function isClosing(
  model: Model,
  { to, message: { type } }: Pick<ReferenceMessage, 'to' | 'message'>,
): boolean {
  return closesConnection(model, { type, to });
}

/** Whether a server that sends a message to a client would still send it on a closed connection. */
export function isClosed(model: Model, state: ReferenceState, server: string, client: string) {
  return state.letters.some(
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
    const last = state.letters.findLast(({ from, to }) => from === client && to === server);
    return last && isClosing(model, last) ? [] : sent({ ...connectionClosed, to: server });
  });
  const kept = state.letters.filter(({ from, to }) => to !== client || !servers.includes(from));
  return { ...state, letters: [...kept, ...closings] };
}

/** The timers that keep running after a crash, given the state in which the process would restart. */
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
