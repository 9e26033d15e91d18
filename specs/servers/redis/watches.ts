/**
 * The keys that clients watch. A transaction that runs after its connection has closed is still
 * guarded by its `WATCH`.
 */
import { openConnection } from '#faultline/internal';
import type { ProcessId } from '#faultline';
import type { RedisWatches } from './commands.ts';
import type { RedisContext } from './datasets.ts';

/** The watches after some keys have changed. */
export function withFailed(
  watches: RedisWatches,
  isChanged: (key: string) => boolean,
): RedisWatches {
  return Object.fromEntries(
    Object.entries(watches).map(([client, keys]): [ProcessId, readonly string[] | null] => [
      client,
      keys?.some(isChanged) === false ? keys : null,
    ]),
  );
}

/** The part of a context with these watches of closed connections. */
export function lateWatchesIn(
  context: RedisContext,
  all: readonly RedisWatches[] = [],
): Partial<RedisContext> {
  const lateWatches = all.slice(0, all.findLastIndex((one) => Object.keys(one).length > 0) + 1);
  return lateWatches.length > 0 || context.lateWatches ? { lateWatches } : {};
}

/**
 * The part of a context that changes if a client's connection closes, and late requests follow: see
 * `LateClosing`.
 */
export function afterLateClosing(
  context: RedisContext,
  client: ProcessId,
  lateConnections: readonly number[],
): Partial<RedisContext> {
  const { watches = {}, lateWatches = [] } = context;
  const length = Math.max(lateWatches.length, lateConnections.length);
  const renumbered = Array.from({ length }, (_, number) => {
    const { [client]: _replaced, ...others } = lateWatches[number] ?? {};
    const old = lateConnections[number] ?? NaN;
    const kept = (old === openConnection ? watches : lateWatches[old])?.[client];
    return kept === undefined ? others : { ...others, [client]: kept };
  });
  return lateWatchesIn(context, renumbered);
}
