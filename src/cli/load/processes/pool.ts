/**
 * Spreads the jobs of a command over the cores. This process runs jobs, too, so a short command
 * starts no worker.
 *
 * A job that fails in a worker, or whose worker dies, runs again in this process. So errors need
 * not be sent between processes, and are the same as with one worker.
 */
import { channel } from 'node:diagnostics_channel';
import { setImmediate } from 'node:timers/promises';
import type { Job, JobPool, Stop } from '../../../base/jobs.ts';

/** Another process that takes one task at a time. */
export interface PoolWorker<Task> {
  /**
   * Runs a task. Resolves to what the worker has sent back, or to undefined if the task has failed.
   * Never rejects.
   */
  run(task: Task): Promise<{ readonly sent: unknown } | undefined>;
  /** Asks the worker to give up its task. */
  cancel(): void;
  /** Kills the worker. */
  end(): void;
  /**
   * `starting` until the worker can take a task without delay, and `dead` once it can't take any.
   */
  readonly state: 'starting' | 'ready' | 'dead';
  /** The memory of its process. */
  readonly bytes: number;
  /** The progress of the worker's current task, such as `1 200 states`. */
  readonly progress: string;
}

/** The settings of a {@link Pool}. */
export interface PoolOptions<Task> {
  /** The most jobs that run at once, including the one in this process. */
  readonly workersMax: number;
  /** The most bytes of this process and its workers together. One job alone may take more. */
  readonly residentMax?: number;
  readonly signal?: Stop | undefined;
  /** @param onChange - To be called when the worker's state changes. */
  readonly startWorker: (onChange: () => void) => PoolWorker<Task>;
  /** Called several times a second, until the pool is closed. */
  readonly onTick?: () => void;
}

/**
 * What the benchmarks and the tests learn about a job, on the diagnostics channel `faultline:job`.
 */
export interface FinishedJob {
  readonly name: string;
  readonly ms: number;
  /** Whether a worker could have run it, and whether one did. */
  readonly canMove: boolean;
  readonly isInWorker: boolean;
}

const finishedJobs = channel('faultline:job');

/**
 * How long a command runs before it starts workers. Starting one takes half a second of CPU time,
 * which a shorter command wouldn't win back.
 */
const aloneMs = 600;
const tickMs = 50;
/** The memory that a worker needs before its search has any states. */
const workerBytesMin = 150 * 2 ** 20;

/** A job that has no result yet. */
interface Entry<Task> {
  job: Job<Task, unknown, never>;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
  /** When the job was last started, and how long it took once it has a result. */
  startedMs?: number | undefined;
  ms?: number;
}

/** A worker of the pool, with its current job. */
interface Lane<Task> {
  readonly worker: PoolWorker<Task>;
  /** The last task from {@link Pool.prepare} that the worker has started. */
  prepared?: Task | undefined;
  doing?: Entry<Task> | 'preparing' | undefined;
}

/** Runs jobs in this process and in worker processes. Call {@link close} when done. */
export class Pool<Task> implements JobPool<Task> {
  readonly #options: PoolOptions<Task>;
  readonly #timer = setInterval(() => this.#tick(), tickMs);
  readonly #startedMs = performance.now();
  /** The waiting jobs, the longest first. */
  #queue: Entry<Task>[] = [];
  #lanes: Lane<Task>[] = [];
  #own: Entry<Task> | undefined;
  /** The current limit on parallel jobs. It falls when memory is short, and when workers die. */
  #workersMax: number;
  #preparation: Task | undefined;
  #isClosed = false;

  constructor(options: PoolOptions<Task>) {
    const { workersMax, residentMax = Infinity } = options;
    this.#options = options;
    this.#workersMax = Math.max(1, Math.min(workersMax, Math.floor(residentMax / workerBytesMin)));
  }

  run<Result, Sent = Result>(job: Job<Task, Result, Sent>): Promise<Result | undefined> {
    return new Promise((resolve, reject) => {
      const ending = (settle: (value: never) => void) => (value: unknown) => {
        entry.ms ??= performance.now() - (entry.startedMs ?? performance.now());
        settle(value as never);
      };
      const entry: Entry<Task> = { job, resolve: ending(resolve), reject: ending(reject) };
      this.#enqueue(entry);
      // Dispatch later, because the caller may still add longer jobs, which should start first.
      queueMicrotask(() => this.#dispatch());
    });
  }

  prepare(task: Task): void {
    this.#preparation = task;
    for (const { worker, doing } of this.#lanes) if (doing === 'preparing') worker.cancel();
    this.#dispatch();
  }

  /** A line for each job in a worker. */
  progressLines(): readonly string[] {
    return this.#lanes.flatMap(({ worker, doing }) =>
      typeof doing === 'object' ? `${doing.job.name}  ${worker.progress}`.trimEnd() : [],
    );
  }

  /** Kills the workers. The jobs that are left have no result. */
  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const lane of this.#lanes) this.#retire(lane);
    this.#dispatch();
  }

  #enqueue(entry: Entry<Task>, isAgain = false): void {
    entry.startedMs = undefined;
    const length = entry.job.length ?? 0;
    const at = isAgain ? 0 : this.#queue.findIndex(({ job }) => (job.length ?? 0) < length);
    this.#queue.splice(at < 0 ? this.#queue.length : at, 0, entry);
  }

  #isStopped({ job }: Entry<Task>): boolean {
    return this.#isClosed || this.#options.signal?.aborted === true || job.stop?.aborted === true;
  }

  #runningCount(): number {
    const lanes = this.#lanes.filter(({ doing }) => typeof doing === 'object');
    return lanes.length + Number(this.#own !== undefined);
  }

  #tick(): void {
    this.#options.onTick?.();
    for (const lane of this.#lanes) {
      const { worker, doing } = lane;
      if (typeof doing !== 'object' || !this.#isStopped(doing)) continue;
      worker.cancel();
      // If a job can only run in a worker, keep waiting, so that the worker can report its partial
      // results.
      if (doing.job.here === undefined) continue;
      doing.resolve(undefined);
      if (this.#options.signal?.aborted === true) this.#retire(lane);
    }
    this.#freeMemory();
    this.#dispatch();
  }

  /**
   * Kills the worker that uses the least memory if all processes together exceed the limit. Its job
   * is queued again, and fewer jobs run at once from now on.
   */
  #freeMemory(): void {
    const { residentMax = Infinity } = this.#options;
    const isAlone = this.#lanes.length === 1 && this.#runningCount() === 1 && !this.#own;
    if (this.#lanes.length === 0 || isAlone) return;
    const bytes = this.#lanes.reduce((sum, { worker }) => sum + worker.bytes, 0);
    if (bytes + process.memoryUsage.rss() <= residentMax) return;
    const [smallest] = this.#lanes.toSorted((one, other) => one.worker.bytes - other.worker.bytes);
    const isHelping = typeof smallest!.doing !== 'object' || smallest!.doing.job.here !== undefined;
    this.#workersMax = Math.max(1, this.#lanes.length - Number(!isHelping));
    this.#retire(smallest!);
  }

  #retire(lane: Lane<Task>): void {
    this.#lanes = this.#lanes.filter((other) => other !== lane);
    if (typeof lane.doing === 'object') this.#enqueue(lane.doing, true);
    lane.doing = undefined;
    lane.worker.end();
  }

  #dispatch(): void {
    this.#queue = this.#queue.filter((entry) => {
      const isStopped = this.#isStopped(entry);
      if (isStopped) entry.resolve(undefined);
      return !isStopped;
    });
    if (this.#own === undefined) {
      const own = this.#take(({ task }) => task === undefined) ?? this.#take(({ here }) => !!here);
      if (own !== undefined) void this.#runHere(own);
    }
    for (const lane of this.#lanes.filter(({ doing }) => doing === undefined)) this.#employ(lane);
    this.#startWorkers();
  }

  #take(isWanted: (job: Entry<Task>['job']) => boolean): Entry<Task> | undefined {
    const at = this.#queue.findIndex(({ job }) => isWanted(job));
    return at < 0 ? undefined : this.#queue.splice(at, 1)[0];
  }

  #startWorkers(): void {
    const waiting = this.#queue.filter(({ job }) => job.task !== undefined);
    const helps = waiting.every(({ job }) => job.here !== undefined);
    if (helps && performance.now() - this.#startedMs < aloneMs) return;
    const coming = this.#lanes.filter(({ doing }) => typeof doing !== 'object').length;
    const room = this.#workersMax - Number(helps) - this.#lanes.length;
    for (let count = Math.min(room, waiting.length - coming); count > 0; count -= 1) {
      const lane = { worker: this.#options.startWorker(() => this.#dispatch()) };
      this.#lanes.push(lane);
      this.#employ(lane);
    }
  }

  /** Gives an idle worker something to do. */
  #employ(lane: Lane<Task>): void {
    const { state } = lane.worker;
    if (state === 'dead') {
      // Don't replace a dead worker, because the next one would probably die too.
      this.#workersMax -= 1;
      this.#retire(lane);
    }
    if (state !== 'ready') return;
    if (lane.prepared !== this.#preparation) {
      void this.#prepareIn(lane);
      return;
    }
    const entry = this.#take(({ task }) => task !== undefined);
    if (entry !== undefined) void this.#runIn(lane, entry);
  }

  async #runHere(entry: Entry<Task>): Promise<void> {
    this.#own = entry;
    entry.startedMs = performance.now();
    await entry.job.here!().then(entry.resolve, entry.reject);
    publish(entry, false);
    // Yield, so that the caller sees this result, and can stop the next jobs before they start.
    await setImmediate();
    this.#own = undefined;
    this.#dispatch();
  }

  async #prepareIn(lane: Lane<Task>): Promise<void> {
    lane.doing = 'preparing';
    lane.prepared = this.#preparation;
    await lane.worker.run(this.#preparation!);
    lane.doing = undefined;
    this.#dispatch();
  }

  async #runIn(lane: Lane<Task>, entry: Entry<Task>): Promise<void> {
    lane.doing = entry;
    const { job } = entry;
    entry.startedMs = performance.now();
    const reply = await lane.worker.run(job.task!);
    // Ignore the reply if the worker was killed in the meantime: its job is back in the queue.
    if (lane.doing !== entry) return;
    lane.doing = undefined;
    if (reply !== undefined) {
      const { receive = (sent: unknown) => sent } = job;
      entry.resolve(Promise.resolve(reply.sent as never).then(receive));
      publish(entry, true);
    } else if (job.here === undefined) entry.resolve(undefined);
    else {
      entry.job = { ...job, task: undefined };
      this.#enqueue(entry, true);
    }
    this.#dispatch();
  }
}

function publish<Task>({ job: { name, task }, ms = 0 }: Entry<Task>, isInWorker: boolean): void {
  finishedJobs.publish({ name, ms, canMove: task !== undefined, isInWorker } satisfies FinishedJob);
}
