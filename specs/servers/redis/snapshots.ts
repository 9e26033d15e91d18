import { alterChart } from '#faultline';
import { changeDatasets, datasetOf, redisAction, type RedisContext } from './datasets.ts';
import { differs } from './failover.ts';
import type { server } from '../../redis-lock/spec.ts';

/** The server writes all its data to the disk. */
export interface RedisSave {
  readonly type: 'save';
}

/**
 * A server with Redis's default persistence. It saves a snapshot now and then, so a crash loses any
 * suffix of the writes.
 *
 * Source: Redis 2025, "Redis persistence".
 */
export function withSnapshots(chart: typeof server): typeof server {
  const save = redisAction((step) => changeDatasets(step, { saved: datasetOf(step.context) }));
  return alterChart(chart, { on: { save: { actions: save } } });
}

/** A snapshot is possible if it would change the disk. */
export function snapshotStimuli(context: RedisContext): readonly RedisSave[] {
  return context.saved && differs(context, context.saved) ? [{ type: 'save' }] : [];
}
