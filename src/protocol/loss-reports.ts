/**
 * How a client library reports that the network has lost a request or its reply, as ZooKeeper's
 * does with `connectionLoss`: see ADR 39.
 *
 * The fault `loss` replaces such a message with its report. A partition holds the message, even if
 * it drops others, and the library can give up on it in a step of its own. A report arises at the
 * client, so no fault of the network affects it. Neither does `delayMax`, because the library may
 * only notice the loss by its own timeout.
 */
import type { Model } from './model.ts';
import { isAlike } from './plain-data.ts';
import type { Envelope, ProcessId } from './role.ts';
import {
  lossReport,
  pendingWrite,
  requestOf,
  type ConnectionTraits,
  type TypedEvent,
} from './server-crashes.ts';
import { serverTraits } from './server.ts';

type Wiring = Pick<Model, 'network' | 'faults' | 'processes'>;

/**
 * A lost write leaves nothing if this many equal ones are pending ahead of it. That keeps the
 * retries during one outage finite, and hides no real run: such a retry can't reach the leader, and
 * the writes that were in flight together all stay pending if the last one is lost first.
 */
const copiesAheadMax = 2;

/** The message that tells a client that the network has lost this one, if the client gets any. */
export function networkLossReport(model: Wiring, message: Envelope): Envelope | undefined {
  const { from, to } = message;
  const isReply = reportingConnection(model, from) !== undefined;
  const [server, client] = isReply ? [from, to] : [to, from];
  const connection = reportingConnection(model, server);
  if (connection === undefined || message.type === 'connectionClosed') return undefined;
  const receiver = model.processes.find(({ id }) => id === client)!;
  const report = lossReport(connection, receiver, isReply ? requestOf(message) : message);
  return report && { ...report, from: server };
}

/**
 * The message that takes the place of a lost request, if the server may have begun to run that
 * request.
 *
 * @param ahead - The messages ahead of the request in its queue.
 */
export function remainderOf(
  model: Wiring,
  lost: Envelope,
  ahead: readonly (TypedEvent & { readonly request?: unknown })[],
): (TypedEvent & { readonly to: ProcessId }) | undefined {
  const { pendingTypes = [] } = reportingConnection(model, lost.to) ?? {};
  if (!pendingTypes.includes(lost.type) || 'fromEarlierLife' in lost) return undefined;
  const { from: _from, to, ...request } = lost;
  const remainder = { type: pendingWrite, to, request };
  const copies = ahead.filter((one) => one.type === pendingWrite && isAlike(one.request, request));
  return copies.length < copiesAheadMax ? remainder : undefined;
}

/**
 * The message that takes the place of a request which is in flight when a partition begins to drop
 * messages. A permanent partition leaves none, since the client can't read afterward.
 */
export function remainderInPartition(
  model: Wiring,
  lost: Envelope,
): ReturnType<typeof remainderOf> {
  return model.faults.partition?.heal === false ? undefined : remainderOf(model, lost, []);
}

/** Whether a message is a report, which passes a partition, and is never lost or duplicated. */
export function isLossReport(model: Wiring, { from, type }: Omit<Envelope, 'to'>): boolean {
  return type === reportingConnection(model, from)?.lossEvent;
}

/** Whether a message is a report, or gets one if it is lost. A partition drops neither kind. */
export function isNeverLostSilently(model: Wiring, message: Envelope): boolean {
  return isLossReport(model, message) || networkLossReport(model, message) !== undefined;
}

/**
 * The index at which a report joins the server's messages to a client. It follows the earlier
 * replies and reports. It overtakes the events behind those, which need a new connection.
 *
 * @param ahead - The messages ahead of the lost reply. For a lost request, all messages.
 */
export function reportIndex(report: TypedEvent, ahead: readonly TypedEvent[]): number {
  return 1 + ahead.findLastIndex((one) => one.type === report.type || requestOf(one) !== undefined);
}

function reportingConnection(model: Wiring, server: ProcessId): ConnectionTraits | undefined {
  const connection = serverTraits(model, server)?.connection;
  return connection?.reportsNetworkLosses === true ? connection : undefined;
}
