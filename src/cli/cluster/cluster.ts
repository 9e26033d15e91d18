import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { modulePath } from '../../base/package-files.ts';
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { searchTogether } from '../../check/cluster-check.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import type { CheckInput } from '../commands/check-options.ts';
import { heapTest } from '../../check/memory.ts';
import { flagOf, refuse, refuseOption } from '../options/options.ts';
import { connectCluster, urlOf, type Cluster, type ClusterLink } from './nats-link.ts';
import { progressLine, progressText, withProgress } from '../progress.ts';
import { fill } from '../../report/text-layout.ts';
import { textOptions, versionText, writeOut } from '../terminal.ts';
import type { AsyncCheckOptions, CheckOptions } from '../../searches/options.ts';
import type { CheckOutcome } from '../../check/result.ts';

/**
 * A check that runs on several machines (a job), and the share of it that this process searches.
 */
export interface ClusterShare extends Cluster {
  /** The number of shards that this process searches, each in a thread. */
  readonly workers: number;
}

/** The options about findings, which a check on several machines doesn't support. */
const excluded = ['stuck', 'ignored', 'restore'] as const;

/** The job that `--cluster`, `--job`, `--shards` and `--workers` describe. */
export function clusterOf(given: CheckInput, protocol: Protocol): ClusterShare | undefined {
  const url = given.options.cluster;
  const job = given.options.job;
  // If the spec has a parameter named `shards`, this option is called `--cluster-shards`.
  const countName = Object.hasOwn(protocol.parameters, 'shards') ? 'clusterShards' : 'shards';
  const shardCount = given.options.clusterShards ?? given.options.shards;
  if (url === undefined) {
    if (job === undefined && shardCount === undefined) return undefined;
    throw new FaultlineError(
      'FL601',
      `The option "${job === undefined ? flagOf(countName) : '--job'}" is for a check on several machines.`,
      'name the server as well: --cluster nats://<host>:4222.',
    );
  }
  if (job === undefined || !/^[\w-]+$/.test(job)) {
    throw new FaultlineError(
      'FL601',
      job === undefined ? 'The job has no name.' : `"${job}" can't be the name of a job.`,
      'add --job <name>, with letters, digits, "-" and "_", the same on every machine.',
    );
  }
  const [option] = excluded.flatMap((name) => given.written[name] ?? []);
  if (option !== undefined) refuseOption(option, 'leave it out, or leave out --cluster.');
  urlOf(url);
  const total = `add ${flagOf(countName)} <n>, the number of workers on all machines together.`;
  const share = {
    url,
    job,
    shardCount: shardCount ?? 2,
    workers: given.options.workers ?? 1,
  };
  return share.workers > share.shardCount ? refuse('workers', share.workers, total) : share;
}

/**
 * Searches a model together with other processes. All have the same outcome, so only one of them
 * prints the result.
 *
 * @throws FaultlineError `FL408` if the server can't be used or every shard has a process, and
 *   whatever `searchTogether` throws.
 */
export async function searchInCluster(
  spec: string,
  model: Model,
  options: CheckOptions,
  cluster: ClusterShare,
): Promise<{ readonly outcome: CheckOutcome; readonly isPrinted: boolean }> {
  const link = await connectCluster(cluster);
  if (link === undefined) throw noShard(cluster);
  const task = {
    ...taskOf(spec, options, cluster),
    properties: Object.keys(model.protocol.properties),
  };
  const threads = new ShardThreads(task, cluster.workers - 1);
  const line = progressLine(process.stderr, progressText);
  const say = (text: string) => {
    line.erase();
    const { columns } = textOptions(undefined, process.stderr);
    writeOut(`${fill(text.split(' '), columns).join('\n')}\n`, process.stderr);
  };
  const isPrinted = link.shard === 0;
  let shards: readonly number[] = [];
  let reminder: NodeJS.Timeout | undefined;
  let isDecided = false;
  try {
    shards = [link.shard, ...(await threads.shards())];
    const printer = isPrinted ? 'this process' : 'the process with shard 1';
    say(`Searching ${shardsText(shards)} of ${cluster.shardCount}; ${printer} prints the result.`);
    reminder = remind(link, say);
    const outcome = await withProgress(line, ({ signal, onProgress, pause }) => {
      const shown = { ...task.options, signal, onProgress: isPrinted ? onProgress : undefined };
      return searchShard(model, shown, link, async () => {
        threads.requireWorking();
        await pause();
      });
    });
    isDecided = outcome.ending !== 'interrupted';
    return { outcome, isPrinted };
  } catch (error) {
    // An error in the spec is a final result, because every process finds the same one.
    isDecided = error instanceof SpecError;
    throw error;
  } finally {
    clearInterval(reminder);
    threads.stop();
    await (isDecided ? link.finish(shards) : link.leave());
  }
}

/** Searches one shard, and returns the outcome of the whole cluster's search. */
export async function searchShard(
  model: Model,
  options: AsyncCheckOptions,
  link: ClusterLink,
  pause: () => Promise<void>,
): Promise<CheckOutcome> {
  const { importedCode } = await import('../load/import-file.ts');
  return searchTogether(model, {
    ...options,
    isShortOfMemory: heapTest(),
    pause: async () => {
      await pause();
      while (link.isBusy() && options.signal?.aborted !== true) {
        await delay(1);
        await pause();
      }
    },
    link,
    inputs: { 'the version of Faultline': versionText(), 'the code of the spec': importedCode() },
    digest: (text) => createHash('sha256').update(text).digest('base64url').slice(0, 16),
  });
}

function noShard({ shardCount, job }: Cluster): FaultlineError {
  return new FaultlineError(
    'FL408',
    `The job "${job}" needs no more processes: each of its ${shardCount} shards (parts of the search) already has one.`,
    'wait for the result of the others, or name another job.',
  );
}

const lookEveryMs = 3000;
const remindEveryMs = 60_000;

/** Periodically tells the user which shards the distributed check is waiting for. */
function remind(link: ClusterLink, say: (text: string) => void): NodeJS.Timeout {
  let before = '';
  let said = '';
  let saidMs = 0;
  const look = async () => {
    const vacant = await link.vacantShards();
    const text = waitingText(vacant, link.shardCount);
    // Only report what two polls in a row have shown, because processes may just be reconnecting.
    const isNew = text !== said || performance.now() - saidMs >= remindEveryMs;
    if (text === before && isNew) {
      if (text !== '') say(text);
      [said, saidMs] = [text, performance.now()];
    }
    before = text;
  };
  return setInterval(() => void look(), lookEveryMs);
}

function waitingText(vacant: readonly number[] | undefined, shardCount: number): string {
  if (vacant === undefined) return "The server doesn't answer. The search continues when it does.";
  if (vacant.length === 0) return '';
  const joined = shardCount - vacant.length;
  return `${joined} of ${shardCount} shards ${joined === 1 ? 'has' : 'have'} a process. Run the same command again for ${shardsText(vacant)}, here or on another machine.`;
}

/** Names shards for a message, counting from 1: `shard 1`, or `shards 1, 3 and 4`. */
function shardsText(shards: readonly number[]): string {
  const numbers = shards.map((shard) => shard + 1);
  if (numbers.length === 1) return `shard ${numbers[0]}`;
  return `shards ${numbers.slice(0, -1).join(', ')} and ${numbers.at(-1)}`;
}

/** What a thread needs to search a shard. */
export interface ShardTask {
  readonly spec: string;
  /** The names of the properties to check: `--only` may leave out some. */
  readonly properties: readonly string[];
  readonly options: CheckOptions;
  readonly cluster: Cluster;
}

/**
 * A message from a shard's thread: the shard that it has claimed, if any was free, or the error
 * that has stopped it.
 */
export type FromShardThread =
  | { readonly shard: number | undefined }
  | { readonly error: Pick<FaultlineError, 'code' | 'problem' | 'fix'> };

/**
 * The task to send to each shard thread: the options that can be serialized, with an equal share of
 * the memory limit.
 */
function taskOf(
  spec: string,
  options: AsyncCheckOptions,
  { workers, ...cluster }: ClusterShare,
): Omit<ShardTask, 'properties'> {
  const {
    checkpoint: _,
    workers: __,
    isShortOfMemory: ___,
    bytesMax = Infinity,
    ...others
  } = options;
  return { spec, cluster, options: { ...others, bytesMax: bytesMax / workers } };
}

/** The threads of this process that search further shards. Each has tables of its own. */
class ShardThreads {
  readonly #workers: readonly Worker[];
  readonly #shards: Promise<readonly (number | undefined)[]>;
  #error: Error | undefined;

  constructor(task: ShardTask, count: number) {
    const options = { workerData: task, stdout: true, stderr: true };
    this.#workers = Array.from(
      { length: count },
      // The threads' output is discarded, because this thread already prints whatever the spec
      // prints.
      () => new Worker(modulePath('cli/cluster/shard-thread'), options),
    );
    this.#shards = Promise.all(this.#workers.map((worker) => this.#shardOf(worker)));
  }

  /**
   * The shards that the threads have claimed, once all have joined the job. A thread may find no
   * free shard.
   */
  async shards(): Promise<readonly number[]> {
    const shards = await this.#shards;
    return shards.filter((shard) => shard !== undefined).sort((one, other) => one - other);
  }

  /** @throws The error that has ended a thread. */
  requireWorking(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  stop(): void {
    for (const worker of this.#workers) void worker.terminate();
  }

  #shardOf(worker: Worker): Promise<number | undefined> {
    return new Promise((resolve, reject) => {
      const fail = (error: Error) => {
        this.#error ??= error;
        reject(error);
      };
      worker.on('message', (message: FromShardThread) => {
        if ('shard' in message) return resolve(message.shard);
        const { code, problem, fix } = message.error;
        fail(new FaultlineError(code, problem, fix));
      });
      worker.on('error', fail);
      worker.stdout.resume();
      worker.stderr.resume();
    });
  }
}
