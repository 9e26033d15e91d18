import { setImmediate } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { FaultlineError } from '../../base/errors.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import { modelOf } from '../../protocol/model.ts';
import { withProperties } from '../../protocol/protocol.ts';
import { searchShard, type FromShardThread, type ShardTask } from './cluster.ts';
import { connectCluster } from './nats-link.ts';
import { findSpec } from '../load/specs.ts';

// This thread stays connected until the main thread ends it.
const { spec, properties, options, cluster } = workerData as ShardTask;
const tell = (message: FromShardThread) => parentPort?.postMessage(message);
try {
  const protocol = withProperties((await findSpec(spec)).protocol, properties);
  // Leave shard 0 to a main thread, because the process with that shard prints the result.
  const link = await connectCluster(cluster, 1);
  tell({ shard: link?.shard });
  if (link !== undefined)
    await searchShard(modelOf(protocol, options), options, link, () => setImmediate());
} catch (error) {
  if (!(error instanceof FaultlineError)) throw error;
  const { code, problem, fix } = error;
  // Don't report an error in the spec: every process finds the same one, including the main thread.
  if (!(error instanceof SpecError)) tell({ error: { code, problem, fix } });
}
