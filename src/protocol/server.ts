/**
 * The rules for ready-made servers, such as etcd: which requests they accept, and how their
 * connections order messages and close.
 */
import type { EventObject, MachineContext, StateMachine } from 'xstate';
import { withTimeTexts } from './clock-time.ts';
import { FaultlineError } from '../base/errors.ts';
import type { Network, Time } from './faults.ts';
import type { LateRequestTraits } from './late-requests.ts';
import type { Envelope, ProcessId, Role } from './role.ts';
import { restoreWatches, type ConnectionTraits } from './server-crashes.ts';
import { requireShape, shape, type Shape } from './shape.ts';

/**
 * What sets a ready-made server, such as etcd, apart from other roles. Its functions get events of
 * its own types.
 */
export interface ServerTraits {
  /**
   * A list in the context that only grows. The zone search keeps only its last items, and the chart
   * calls `readForgotten` to read an older item.
   */
  readonly history?: {
    readonly path: readonly [string, string];
    readonly readForgotten: () => unknown;
  };
  /**
   * Whether the messages between the server and each other process keep their order, whatever the
   * network does.
   */
  readonly isOrdered: boolean;
  /**
   * Groups of types of messages that the server sends on a stream of their own, such as watch
   * events. A stream keeps its order, but is not ordered relative to other streams. All other types
   * share one stream.
   */
  readonly streams?: readonly (readonly string[])[];
  /**
   * Whether a request or a reply can arrive before an earlier one of its stream, as concurrent
   * calls can. By default, it can't.
   */
  readonly overtakes?: ((later: never, earlier: never) => boolean) | undefined;
  /**
   * Changes the role if processes can restart: its chart then handles `connectionClosed`. Without
   * this, a restarted client continues its earlier connection.
   */
  readonly withRestarts?: ((role: Role) => Pick<Partial<Role>, 'chart' | 'durable'>) | undefined;
  /**
   * Which requests of a client's earlier life can run after its new ones. In a model, only a server
   * whose clients can restart has this field.
   */
  readonly lateRequests?: LateRequestTraits | undefined;
  /**
   * Changes the role if the server can crash and restart, so that it loses what isn't on its disk.
   */
  readonly withCrashes?: ((role: never) => Partial<Role>) | undefined;
  /**
   * Changes the role so that its replicas can lag. Older traces, `faultline run` and its logs have
   * no lag.
   */
  readonly withLag?: ((role: Role) => Partial<Role>) | undefined;
  /**
   * Changes the role so that it promises no more than a real server, such as consecutive numbers.
   * Older traces, `faultline run` and its logs keep these promises.
   *
   * @param time - The model's time, with a tick that is no finer than the declared one.
   */
  readonly withoutIdealizations?: ((role: Role, time: Time) => Partial<Role>) | undefined;
  /** Changes the role in a timed model, so that its failovers take time. */
  readonly withOutages?: ((role: Role) => Partial<Role>) | undefined;
  /** Changes the role if a client can crash, so that the server can notice the closed socket. */
  readonly withDeadClients?: ((role: Role) => Partial<Role>) | undefined;
  /** The type of a stimulus that is only possible while the process in its `client` is down. */
  readonly deadClientStimulus?: string;
  /**
   * Given the server's context, the clients whose connection has broken, so that their requests
   * will never get a reply. Their accurate timers then suspect the server, as after a lost message.
   */
  readonly unansweredIn?: (context: never) => readonly ProcessId[];
  /** The hidden timers that end a failure, such as a failover. They fire under any fairness. */
  readonly recoveryTimers?: readonly string[];
  /**
   * What a crash of the server does to its connections. In a model, only a server that can crash,
   * or whose clients hear of the network's losses, has this field.
   */
  readonly connection?: ConnectionTraits | undefined;
  /**
   * Whether the timer with this ID ends a lifetime that each request tests, so that no request sees
   * an overdue key.
   */
  readonly expiresOnRequest?: ((timer: string) => boolean) | undefined;
  /** How much later than its delay the timer of a session can fire, in milliseconds. */
  readonly expiryLagMs?: (sessionMs: number) => number;
  /** The ID of the timer of a session that a request renews, as a heartbeat would. */
  readonly renewedBy?: (request: never) => string;
  /**
   * Whether the server stores when its timers are due, so that they keep running while it is down.
   */
  readonly storesTimers?: boolean;
  /** Whether the server can reply before it has written, as earlier versions did. */
  readonly repliesEarly?: boolean;
  /**
   * The requests that it implements, by type, each without `type`, `from` and `to`. Sending any
   * other is an error.
   */
  readonly requests: Readonly<Record<string, Shape>>;
  /**
   * How a request or a reply reads in a trace: `put waiters/client1`. Undefined shows its fields.
   *
   * @param replies - For a request that is being executed, the messages that the step sends back.
   *   Otherwise empty.
   */
  readonly messageText?: (message: never, replies: readonly never[]) => string | undefined;
  /**
   * How the change of a context key reads in a trace. An empty list hides the change, and undefined
   * shows its data.
   */
  readonly changeTexts?: (
    key: string,
    before: never,
    after: never,
  ) => readonly string[] | undefined;
  /** Whether a sequence chart leaves out the state of its chart, which would mislead the reader. */
  readonly hidesState?: boolean;
  /** How its timers and stimuli read, unless the protocol has its own `sentences` for them. */
  readonly sentences?: Readonly<Record<string, (step: never) => string>>;
  /**
   * The options as the user has written them, so that a refusal of symmetry can name one. By
   * default, the fields of its input.
   */
  readonly options?: object;
  /**
   * The options that rule out symmetry if they name a symmetric process, even if they name all of
   * them.
   */
  readonly asymmetricOptions?: Readonly<Record<string, Asymmetry>>;
  /** The reason why a request can rule out symmetry, by its type. */
  readonly asymmetricRequests?: Readonly<Record<string, Asymmetry>>;
  /**
   * How the role differed in earlier versions of Faultline, so that their traces and links still
   * replay. Leave a version out if the user's options choose a behavior that it didn't offer.
   */
  readonly earlier?: Readonly<Partial<Record<ServerVersion, Partial<Role>>>>;
  /**
   * Removes the transitions that were added to the chart after the version `beforeLag`. A link
   * stores indices of enabled steps, so it needs the same steps.
   */
  readonly chartBeforeLag?: (chart: never) => Role['chart'];
  /**
   * Changes the chart back to the one that all `earlier` versions build on. It keeps the user's
   * changes.
   */
  readonly earlierChart?: (chart: never) => Role['chart'];
}

/**
 * An earlier version of the ready-made servers. From the newest, these are the versions before:
 *
 * - a session could belong to either life of a client, heartbeats could be lost, accurate timers
 *   noticed a failover, zxids had gaps, timeouts had limits, expiries came late, and the network's
 *   losses were reported
 * - a failover took time, a dead client's pop could end, and clients heard of lost connections
 * - replicas and watches could lag, calls could overtake each other, and ties came in any order
 * - requests could run late, and heartbeats had an interval
 * - a server's crash ended its connections
 * - a client's restart ended its connections
 * - the option `remembersWatches`
 * - the option `ordered`
 */
export type ServerVersion =
  | 'beforeUncertainSessions'
  | 'beforeOutages'
  | 'beforeLag'
  | 'beforeLateRequests'
  | 'beforeCrashes'
  | 'beforeRestarts'
  | 'beforeRestoredWatches'
  | 'beforeConnections';

/**
 * Why symmetric processes are not interchangeable, and what to write instead. Both are parts of an
 * error, without a period.
 */
export interface Asymmetry {
  readonly because: string;
  readonly fix: string;
}

/**
 * The type of a server's chart, with the context and the emitted events that properties see for the
 * user's data.
 */
export type ServerChart<
  Chart,
  Context extends MachineContext,
  Emitted extends EventObject,
  MoreEvents extends EventObject = never,
> =
  Chart extends StateMachine<
    // oxlint-disable-next-line no-unused-vars -- It is replaced.
    infer _Context,
    infer Event,
    infer Children,
    infer Actor,
    infer Action,
    infer Guard,
    infer Delay,
    infer State,
    infer Tag,
    infer Input,
    infer Output,
    // oxlint-disable-next-line no-unused-vars -- It is replaced.
    infer _Emitted,
    infer Meta,
    infer Schema
  >
    ? StateMachine<
        Context,
        Event | MoreEvents,
        Children,
        Actor,
        Action,
        Guard,
        Delay,
        State,
        Tag,
        Input,
        Output,
        Emitted,
        Meta,
        Schema
      >
    : never;

/**
 * Turns a role into a ready-made server.
 *
 * @example
 * const chart = createMachine({ on: { get: {} } });
 * asServer(role(chart), { isOrdered: true, requests: { get: shape.record({ key: shape.text }) } });
 */
export function asServer<Given extends Role>(role: Given, server: ServerTraits): Given {
  return { ...role, server };
}

/** The part of a model that says how messages travel. */
interface Wiring {
  readonly network: Network;
  readonly processes: readonly { readonly id: ProcessId; readonly server?: ServerTraits }[];
}

/** The two ends of a message. */
type Ends = Pick<Envelope, 'from' | 'to'>;

/** The traits of a process, if it is a ready-made server. */
export function serverTraits({ processes }: Wiring, id: ProcessId): ServerTraits | undefined {
  return processes.find((process) => process.id === id)?.server;
}

/** Whether some process of a model has connections that keep their order. */
export function hasConnections({ processes }: Pick<Wiring, 'processes'>): boolean {
  return processes.some(({ server }) => server?.isOrdered === true);
}

/** Whether two processes talk over a connection that keeps its order. */
export function isConnection(model: Wiring, { from, to }: Ends): boolean {
  return model.processes.some(
    ({ id, server }) => server?.isOrdered === true && (id === from || id === to),
  );
}

/**
 * The last message on the connection of a client that has restarted. Until it arrives, the server
 * is still talking to the earlier connection, so its messages to that client are lost. No fault
 * affects this message.
 */
export const connectionClosed = { type: 'connectionClosed' } as const;

/** The client that must be down for a stimulus of this process. Undefined for most stimuli. */
export function deadClientOf(
  { server }: { readonly server?: ServerTraits },
  stimulus: EventObject & { readonly client?: unknown },
): ProcessId | undefined {
  return stimulus.type === server?.deadClientStimulus ? (stimulus.client as ProcessId) : undefined;
}

/** The clients whose replies are lost in this context of a process: see `ServerTraits`. */
export function unansweredClientsOf(
  { server, rules }: { readonly server?: ServerTraits; readonly rules?: ServerVersion | undefined },
  context: unknown,
): readonly ProcessId[] {
  return rules === undefined ? (server?.unansweredIn?.(context as never) ?? []) : [];
}

/** The servers at which a restart of this process closes a connection. */
export function serversOf(model: Wiring, client: ProcessId): readonly ProcessId[] {
  if (serverTraits(model, client) !== undefined) return [];
  return model.processes.flatMap(({ id, server }) => (noticesRestarts(server) ? id : []));
}

/** Whether a server gets {@link connectionClosed}. */
export function noticesRestarts(server: ServerTraits | undefined): boolean {
  return server?.isOrdered === true && server.withRestarts !== undefined;
}

/**
 * Whether a message is {@link connectionClosed}. Other roles may use its type for their own
 * messages.
 */
export function closesConnection(model: Wiring, { type, to }: Omit<Envelope, 'from'>): boolean {
  return type === connectionClosed.type && noticesRestarts(serverTraits(model, to));
}

/**
 * The network between two processes. A connection is a fifo network of its own. It shares only the
 * budgets for loss and duplication with the protocol's network.
 */
export function networkBetween(model: Wiring, ends: Ends): Network {
  if (!isConnection(model, ends)) return model.network;
  const { loss, duplication } = model.network;
  return { order: 'fifo', ...(loss && { loss }), ...(duplication && { duplication }) };
}

/**
 * Whether the duplicate of a message to `process` is delivered at once. A set can't hold a message
 * twice.
 */
export function deliversDuplicate(
  model: Wiring,
  { from, process }: { readonly from: ProcessId; readonly process: ProcessId },
): boolean {
  return networkBetween(model, { from, to: process }).order === 'set';
}

/** The number of queues from one process to another; 0 if their messages are unordered. */
export function queueCount(model: Wiring, ends: Ends): number {
  if (networkBetween(model, ends).order !== 'fifo') return 0;
  return 1 + streamsFrom(model, ends.from).length;
}

/**
 * The index of a message's queue among those from its sender to its receiver. Undefined if it is
 * unordered.
 */
export function queueIndex(model: Wiring, message: Envelope): number | undefined {
  if (networkBetween(model, message).order !== 'fifo') return undefined;
  return 1 + streamsFrom(model, message.from).findIndex((types) => types.includes(message.type));
}

function streamsFrom(model: Wiring, from: ProcessId): readonly (readonly string[])[] {
  const server = serverTraits(model, from);
  return server?.isOrdered === true ? (server.streams ?? []) : [];
}

/** Whether two messages are in the same queue. */
export function shareQueue(model: Wiring, one: Envelope, other: Envelope): boolean {
  if (one.from !== other.from || one.to !== other.to) return false;
  const index = queueIndex(model, one);
  return index !== undefined && index === queueIndex(model, other);
}

/** Whether a message from one process to another may arrive before an earlier one of its queue. */
export function hasConcurrentCalls(model: Wiring, ends: Ends): boolean {
  return overtakingRule(model, ends) !== undefined;
}

/** Whether a message can arrive before all messages that are ahead of it in its queue. */
export function overtakesAll(model: Wiring, later: Envelope, ahead: readonly Envelope[]): boolean {
  const overtakes = overtakingRule(model, later);
  return ahead.every(
    (earlier) =>
      later.type !== connectionClosed.type &&
      earlier.type !== connectionClosed.type &&
      overtakes?.(later as never, earlier as never) === true,
  );
}

function overtakingRule(model: Wiring, { from, to }: Ends): ServerTraits['overtakes'] {
  const server = serverTraits(model, to) ?? serverTraits(model, from);
  return server?.isOrdered === true ? server.overtakes : undefined;
}

/**
 * Checks a message that is being sent, if its receiver is a ready-made server.
 *
 * @throws FaultlineError `FL108` for a request or a field that the server doesn't implement.
 */
export function requireRequest(model: Wiring, { from, to, ...request }: Envelope): void {
  const server = serverTraits(model, to);
  if (server === undefined) return;
  const what = Object.hasOwn(server.requests, request.type) ? `"${request.type}"` : 'a request';
  requireShape(`${from} sends ${to} ${what}`, request, shape.tagged('type', server.requests));
}

/**
 * Checks the lifetimes of a server's keys, leases or sessions. The user hasn't written its timers,
 * and a finer tick would check another lifetime than they mean.
 *
 * @throws FaultlineError `FL213` for one that is no whole number of ticks.
 */
export function requireLifetimes(
  server: ProcessId,
  timers: readonly { readonly delay: number }[],
  { tick = 1 }: Time,
): void {
  const odd = timers.find(({ delay }) => !Number.isInteger(delay / tick));
  if (odd === undefined) return;
  throw new FaultlineError(
    'FL213',
    `${server} has a key, lease or session that lasts ${odd.delay} ms, which is not a whole number of ticks of ${tick}.`,
    `choose a multiple of ${tick} as its lifetime, in the request or in the options of the role.`,
  );
}

/**
 * A message to or from a ready-made server as a command: `put waiters/client1`. Undefined for other
 * messages.
 */
export function commandText(
  model: Wiring,
  message: Envelope,
  replies: readonly Envelope[] = [],
): string | undefined {
  if (closesConnection(model, message)) return 'connection closed';
  const server = serverTraits(model, message.to) ?? serverTraits(model, message.from);
  if (server?.connection && message.type === restoreWatches) return 'restore watches';
  const text = server?.messageText?.(message as never, replies as readonly never[]);
  return text && withTimeTexts('fromEarlierLife' in message ? `late ${text}` : text);
}
