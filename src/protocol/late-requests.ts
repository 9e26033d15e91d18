/**
 * Models the requests of a crashed client that run after the requests of its restart: see ADR 39.
 *
 * A client's queue to a ready-made server holds its old requests, `connectionClosed`, and then its
 * new requests. A new request can overtake the old ones. These then get a mark, and the server
 * doesn't answer them.
 */
import { strictPolicy } from './policy.ts';
import type { Envelope, ProcessId, Role } from './role.ts';
import type { TypedEvent } from './server-crashes.ts';
import { connectionClosed } from './server.ts';

/** How a server treats the requests of a connection that has closed. */
export interface LateRequestTraits {
  /**
   * The types of the requests that have an effect without their connection. The others end with it.
   */
  readonly types: readonly string[];
  /**
   * The types of the messages that such a request can cause on the client's new connection, such as
   * the events of watches.
   */
  readonly events: readonly string[];
}

/**
 * The field that marks a message whose sender has restarted. It names that sender, because a chart
 * may pass the message on.
 */
export function markOf(sender: ProcessId): { readonly fromEarlierLife: ProcessId } {
  return { fromEarlierLife: sender };
}

/** Whether a message has the mark of this sender. */
export function isMarkedBy(message: object, sender: ProcessId | undefined): boolean {
  return 'fromEarlierLife' in message && message.fromEarlierLife === sender;
}

/** Whether a request to a ready-made server comes from a connection that has closed. */
export function runsLate(request: object): boolean {
  return 'fromEarlierLife' in request;
}

/** The extra field of a request that runs after its connection has closed. */
export interface LateRequest {
  /** Tells the closed connections of one client apart; 0 by default. */
  readonly lateConnection?: number;
}

/** The message `connectionClosed`, if requests of the client's earlier lives follow it. */
export interface LateClosing {
  /**
   * For each new value of `lateConnection`, the number that this connection had so far, or
   * {@link openConnection} for the connection that closes now. A lower number stands for a
   * connection of which the server has seen nothing.
   */
  readonly lateConnections?: readonly number[];
}

/** The connection that a server has with a client, in {@link LateClosing}. */
export const openConnection = -1;

/**
 * A message in the queue after an overtaking: the index that it had before, and the fields that it
 * gains.
 */
export interface Requeued {
  readonly at: number;
  readonly fields?: object;
}

/**
 * A client's queue after the request at an index has overtaken those of the client's earlier lives.
 * Undefined unless it is directly behind them, and one of them has an effect.
 */
export function overtaking(
  { types }: LateRequestTraits,
  client: ProcessId,
  queue: readonly TypedEvent[],
  at: number,
): readonly Requeued[] | undefined {
  const isClosing = ({ type }: TypedEvent) => type === connectionClosed.type;
  if (at === 0 || isClosing(queue[0]!) || isClosing(queue[at]!) || runsLate(queue[at]!))
    return undefined;
  const ahead = queue.slice(0, at);
  const closedAt = ahead.findLastIndex(isClosing);
  const late = [...ahead.keys()].filter((index) => types.includes(ahead[index]!.type));
  if (late.length === 0 || !ahead.slice(closedAt + 1).every(runsLate)) return undefined;
  const behind = [...queue.keys()].slice(at + 1).map((index) => ({ at: index }));
  if (closedAt < 0) return [{ at }, ...late.map((index) => ({ at: index })), ...behind];
  const connectionOf = (index: number) =>
    runsLate(ahead[index]!)
      ? ((ahead[index] as LateRequest).lateConnection ?? 0)
      : openConnection - ahead.slice(0, index).filter(isClosing).length;
  const lateConnections = [...new Set(late.map(connectionOf))];
  const marked = late.map((index) => {
    const lateConnection = lateConnections.indexOf(connectionOf(index));
    const isNumbered = lateConnection > 0 || 'lateConnection' in ahead[index]!;
    return { at: index, fields: { ...markOf(client), ...(isNumbered && { lateConnection }) } };
  });
  return [{ at: closedAt, fields: { lateConnections } }, { at }, ...marked, ...behind];
}

/** The role of a server that doesn't answer late requests. */
export function withoutLateReplies(role: Role, { events }: LateRequestTraits): Role {
  const makePolicy = () => {
    const policy = role.makePolicy?.() ?? strictPolicy();
    const asSent: typeof policy.asSent = (event, cause, context) => {
      const isReply = isMarkedBy(cause, (event as Envelope).to) && !events.includes(event.type);
      if (isReply) return undefined;
      return policy.asSent === undefined ? event : policy.asSent(event, cause, context);
    };
    return { ...policy, asSent };
  };
  return { ...role, makePolicy };
}
