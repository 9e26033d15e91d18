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
   * The types of the requests that can still take effect after their connection has closed.
   * Requests of other types are discarded.
   */
  readonly types: readonly string[];
  /**
   * The types of the messages that a late request can cause on the client's new connection, such as
   * watch events.
   */
  readonly events: readonly string[];
}

/**
 * The field that marks a message as sent before its sender restarted. The field names the sender,
 * because a chart may forward the message.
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

/**
 * The extra field of the message `connectionClosed`, if requests that the client sent before a
 * restart are queued behind it.
 */
export interface LateClosing {
  /**
   * Renumbers the client's closed connections. The index is the new value of `lateConnection`, and
   * the item is the old value, or {@link openConnection} for the connection that closes now. An
   * item below that stands for a connection that the server has never seen.
   */
  readonly lateConnections?: readonly number[];
}

/** The number that stands for the client's open connection in {@link LateClosing}. */
export const openConnection = -1;

/**
 * A message in a queue that a request has reordered by overtaking: the message's earlier index, and
 * the fields to add to it.
 */
export interface Requeued {
  readonly at: number;
  readonly fields?: object;
}

/**
 * The new order of a client's queue after the request at index `at` has overtaken the requests from
 * before the client's restart. Undefined unless the request is directly behind the old requests,
 * and one of those can still take effect.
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

/** Changes a server's role so that it sends no replies to requests from closed connections. */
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
