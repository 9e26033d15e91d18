/**
 * What the crash of a ready-made server does to its connections: see ADR 39.
 *
 * While the server is down, each request and each reply in flight can be lost. A client library may
 * hide that: it sends an unanswered request again, and it registers its watches again. These
 * requests can be lost too, so a search sees both kinds of library.
 */
import type { AnyStateMachine, EventObject } from 'xstate';
import { strictPolicy, type ProcessPolicy } from './policy.ts';
import type { Envelope, ProcessId, Role } from './role.ts';

/** What a server keeps for each connection. */
export interface ConnectionTraits {
  /** The keys of the context that a crash empties, such as the watches. */
  readonly keys?: readonly string[];
  /**
   * Given the server's context at a crash, the requests that client libraries then send again:
   * first {@link restoreWatches}, and then any request that the server has not answered yet.
   */
  readonly resends?: (context: never) => readonly Resend[];
  /** Whether client libraries send a request again that has got no reply. */
  readonly repeatsRequests: boolean;
  /** Adds the transition for {@link restoreWatches} to the chart. */
  readonly withRestoring?: (chart: AnyStateMachine) => AnyStateMachine;
  /**
   * Whether, after a server crash, a client library might send its queued requests first and
   * register its watches again afterward.
   */
  readonly mayRestoreLate?: boolean;
  /**
   * Whether a request both sets a watch and gets a reply. After a crash, a client library either
   * restores that watch or resends the request, never both.
   */
  readonly setsWatch?: (request: never) => boolean;
  /**
   * The types of the messages that watches send. A client library that restores its watches misses
   * none of these messages.
   */
  readonly watchEvents?: readonly string[];
  /**
   * The types of the messages that report an expiry to a client. A server crash never loses these,
   * because the client's next heartbeat would get the same report.
   */
  readonly expiryEvents?: readonly string[];
  /**
   * The type of the message with which a client library reports that a crash has lost a request or
   * its reply: see {@link lossReport}.
   */
  readonly lossEvent?: string | undefined;
  /** Whether the library also reports what the network loses: see `loss-reports.ts`. */
  readonly reportsNetworkLosses?: boolean;
  /**
   * The types of the requests that can still take effect after their connection has broken. The server
   * gets such a request as a {@link pendingWrite}.
   */
  readonly pendingTypes?: readonly string[];
}

/** A message or another event, of which the rules for server crashes read only the type. */
export type TypedEvent = EventObject;

/** A request, with its client. */
export type Resend = EventObject & { readonly from: ProcessId };

/** The type of the request in which a client library registers all its watches again. */
export const restoreWatches = 'restoreWatches';

/** The type of the message that holds a `request` whose client has given up on it. */
export const pendingWrite = 'pendingWrite';

/**
 * The field in which a reply holds its request, if the server has {@link ConnectionTraits}. Labels
 * and texts leave it out.
 */
export const requestField = '$request';

/**
 * What a client library does about a message that a crash has lost: nothing, or it sends the
 * request again. With `cutOff`, it reports a message that a partition holds as lost.
 */
export type CrashLoss = 'lost' | 'resent' | 'cutOff';

/**
 * Adapts the role of a ready-made server to a model in which the server can lose its connections.
 */
export function withEndingConnections(role: Role, connection: ConnectionTraits): Role {
  const { keys = [], withRestoring, resends, repeatsRequests } = connection;
  const restores = (context: never) =>
    resends!(context).filter(({ type }) => type === restoreWatches);
  return {
    ...role,
    ...(resends &&
      !repeatsRequests && {
        server: { ...role.server!, connection: { ...connection, resends: restores } },
      }),
    chart: withRestoring?.(role.chart) ?? role.chart,
    durable: role.durable.filter((key) => !keys.includes(key)),
    ghostFields: [...(role.ghostFields ?? []), requestField],
    makePolicy: () => ({ ...strictPolicy(), asSent: addingRequests(connection) }),
  };
}

/**
 * Makes the function that stores in each reply the request that it answers. That is usually the
 * request being handled; only Redis answers in a later step, for a blocking pop.
 */
function addingRequests(connection: ConnectionTraits): NonNullable<ProcessPolicy['asSent']> {
  const { watchEvents = [], expiryEvents = [], resends } = connection;
  return (event, cause, context) => {
    const { to, type } = event as Envelope;
    if (to === undefined || watchEvents.includes(type) || expiryEvents.includes(type)) return event;
    const isAsker = (cause as Partial<Resend>).from === to && !('fromEarlierLife' in cause);
    // With a pool, a client can have several requests waiting, which only their numbers tell apart.
    const isAnswered = (one: object) => callOf(one) === callOf(event);
    const waiting = isAsker && isAnswered(cause) ? [] : (resends?.(context as never) ?? []);
    const own = waiting.filter(({ from }) => from === to);
    const answered = own.findLast((one) => one.type !== restoreWatches && isAnswered(one));
    const asked = answered ?? (isAsker ? (cause as Resend) : own.at(-1));
    if (asked === undefined || asked.type === restoreWatches) return event;
    const { from: _from, ...request } = asked;
    return { ...event, [requestField]: request };
  };
}

function callOf(message: object): unknown {
  return (message as { readonly call?: unknown }).call;
}

/**
 * The request that a message answers. Undefined unless it is the reply of a server that can crash.
 */
export function requestOf(message: EventObject): EventObject | undefined {
  return (message as { readonly [requestField]?: EventObject })[requestField];
}

/**
 * The message that a client gets if a crash loses this request or its reply. Only a chart that
 * names the message gets one. For any other chart, it would only add states.
 */
export function lossReport(
  { lossEvent: type }: ConnectionTraits,
  client: { readonly id: ProcessId; readonly chart: AnyStateMachine },
  lost: EventObject | undefined,
): (EventObject & { readonly to: ProcessId; readonly request: EventObject }) | undefined {
  if (type === undefined || lost === undefined || !client.chart.events.includes(type))
    return undefined;
  if (lost.type === restoreWatches || lost.type === pendingWrite || 'fromEarlierLife' in lost)
    return undefined;
  const { from: _from, to: _to, ...request } = lost as Envelope;
  return { type, to: client.id, request };
}

/** A message in a queue from a crashed server that can be lost now. */
export interface LostReply {
  /** The index of the message in the queue. */
  readonly at: number;
  readonly loss: CrashLoss;
  /**
   * Whether this loss is possible only if the client's {@link restoreWatches} request is lost
   * first. That is the case for losing a watch event.
   */
  readonly endsWatches: boolean;
}

/**
 * The losses that are possible in a queue from a crashed server. A connection loses its last
 * messages, so a search takes them from the end, one by one.
 *
 * @param mayResend - Whether the client is up, and the server can restart.
 */
export function lostReplies(
  { watchEvents = [], setsWatch, repeatsRequests }: ConnectionTraits,
  queue: readonly EventObject[],
  mayResend: boolean,
): readonly LostReply[] {
  const reply = queue.findLastIndex((message) => requestOf(message) !== undefined);
  const event = queue.findLastIndex(({ type }) => watchEvents.includes(type));
  const losses: LostReply[] = [];
  if (event > reply) losses.push({ at: event, loss: 'lost', endsWatches: true });
  if (reply < 0) return losses;
  losses.push({ at: reply, loss: 'lost', endsWatches: false });
  // If the lost reply is to a request that sets a watch, resending the request replaces that watch.
  // This is possible only if no watch event follows the reply.
  const endsWatches = setsWatch?.(requestOf(queue[reply]!) as never) === true;
  if (mayResend && repeatsRequests && !(endsWatches && event > reply))
    losses.push({ at: reply, loss: 'resent', endsWatches });
  return losses;
}

/**
 * The losses that are possible for a request to a crashed server, given its index in the queue.
 * Only {@link restoreWatches} can be `resent`, and then goes to the end of the queue.
 */
export function requestLosses(
  { mayRestoreLate }: ConnectionTraits,
  queue: readonly EventObject[],
  at: number,
): readonly CrashLoss[] {
  const isRestore = queue[at]!.type === restoreWatches;
  // If the queue has a `connectionClosed`, the request can't move behind it, where the watches
  // would belong to the restarted client.
  const mayWait = at < queue.length - 1 && queue.every(({ type }) => type !== 'connectionClosed');
  return mayRestoreLate === true && isRestore && mayWait ? ['lost', 'resent'] : ['lost'];
}

/**
 * The index in a client's queue at which a resent request goes: ahead of all others, except
 * {@link restoreWatches}.
 */
export function resendIndex([head]: readonly EventObject[]): number {
  return head?.type === restoreWatches ? 1 : 0;
}

/**
 * A role without the rules for losing and resending messages in a server crash. `faultline run` and
 * its logs don't use these rules.
 */
export function withoutConnections(role: Role): Role {
  const { server } = role;
  return {
    ...role,
    revivesSessions: true,
    ...(server && { server: { ...server, connection: undefined } }),
  };
}
