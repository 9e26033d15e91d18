/**
 * The gRPC streams between etcd and a client. Each stream keeps its order, but messages of
 * different streams don't.
 */

/** The messages on the stream of a watch. */
export const watchEvents = ['watchResponse', 'watchCanceled', 'watchProgress'];

/** The messages on the stream that renews a client's leases. */
export const leaseEvents = ['leaseKeptAlive', 'leaseExpired'];

/**
 * A real client can't go on before these have run: it needs the ID of its lease, or the start or
 * end of its watch.
 */
const awaitedRequests = ['leaseGrant', 'watch', 'watchCancel', 'restoreWatches'];

interface StreamedMessage {
  readonly type: string;
  readonly watch?: number;
}

/**
 * Whether a message can arrive before an earlier one. Each call has a stream of its own, and so
 * does each watch.
 */
export function overtakes(later: StreamedMessage, earlier: StreamedMessage): boolean {
  if (watchEvents.includes(earlier.type)) return later.watch !== earlier.watch;
  return !awaitedRequests.includes(earlier.type) && !leaseEvents.includes(earlier.type);
}
