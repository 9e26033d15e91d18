/**
 * The pool of `mutate`, `docs` and `walk`. Its workers load a spec once, and take one job after
 * another.
 */
import { availableParallelism } from 'node:os';
import { residentLimit, type CommandInput } from '../options/options.ts';
import { addAttempt, guard } from '../load/guard.ts';
import { progressLine, withProgress, type Visible } from '../progress.ts';
import { startModule } from '../load/processes/start-module.ts';
import { Pool, type PoolWorker } from '../load/processes/pool.ts';
import type { WorkerReply, WorkerRequest, WorkerSetup } from './worker-messages.ts';

/** What a command gives to {@link withPool}. */
export interface PoolRequest<Progress> {
  readonly given: CommandInput<{ workers: number; memoryMax?: number }>;
  /** What the workers are for. Undefined if they can't help. */
  readonly service: WorkerSetup['service'] | undefined;
  /** Formats the progress of this process after this many seconds. */
  readonly textOf: (progress: Progress, seconds: number) => string;
}

/**
 * Runs a function with a pool and with lines of progress, until it ends or a signal arrives.
 *
 * @param act - Gets no pool if there is only one worker.
 */
export function withPool<Progress, Task, Result>(
  { given, service, textOf }: PoolRequest<Progress>,
  act: (
    visible: Visible<Progress>,
    pool: Pool<Task> | undefined,
    erase: () => void,
  ) => Promise<Result>,
): Promise<Result> {
  const workersMax = given.options.workers ?? availableParallelism();
  let pool: Pool<Task> | undefined;
  let last: Progress | undefined;
  const line = progressLine<Progress>(process.stderr, (progress, seconds) =>
    [textOf(progress, seconds), ...(pool?.progressLines() ?? [])].join('\n'),
  );
  const update = (progress: Progress) => line.update((last = progress));
  return withProgress({ ...line, update }, async (visible) => {
    if (workersMax === 1 || service === undefined) return act(visible, undefined, line.erase);
    const setup = {
      service,
      memoryMax: given.options.memoryMax,
      isGuarded: guard.isOn && !guard.isForFactory,
      startedMs: performance.timeOrigin,
    };
    const exits: Promise<void>[] = [];
    pool = new Pool<Task>({
      workersMax,
      residentMax: residentLimit(given),
      signal: visible.signal,
      startWorker: (onChange) => {
        const worker = startWorker<Task>(setup, onChange);
        exits.push(worker.exit);
        return worker;
      },
      onTick: () => {
        // Calling `pause` also tells the signal thread that this process is responsive while it
        // waits for its workers.
        void visible.pause();
        if (last !== undefined) update(last);
      },
    });
    try {
      return await act(visible, pool, line.erase);
    } finally {
      pool.close();
      await Promise.all(exits);
    }
  });
}

function startWorker<Task>(
  setup: WorkerSetup,
  onChange: () => void,
): PoolWorker<Task> & { readonly exit: Promise<void> } {
  const exit = Promise.withResolvers<void>();
  let answer: ((reply: { readonly sent: unknown } | undefined) => void) | undefined;
  const onReply = (reply: WorkerReply) => {
    if (reply.kind === 'progress') worker.progress = reply.text;
    if (reply.kind === 'done') answer?.({ sent: reply.result });
    if (reply.kind === 'failed') answer?.(undefined);
    if (reply.kind !== 'ready') return;
    worker.state = 'ready';
    onChange();
  };
  const child = startModule(
    { module: 'cli/pool/worker', argv: [], output: 'ignored', serialization: 'advanced' },
    (event) => {
      if (event.kind === 'message') onReply(event.message as WorkerReply);
      if (event.kind === 'memory') worker.bytes = event.bytes;
      // Report a worker's blocked side effects only if this process is sandboxed too. Otherwise,
      // they have already happened here without being blocked.
      if (event.kind === 'attempt' && setup.isGuarded) addAttempt(event.attempt);
      if (event.kind !== 'end') return;
      worker.state = 'dead';
      answer?.(undefined);
      onChange();
      exit.resolve();
    },
  );
  const send: (request: WorkerRequest) => void = child.send;
  const worker = {
    state: 'starting' as PoolWorker<Task>['state'],
    bytes: 0,
    progress: '',
    exit: exit.promise,
    run: (task: Task) =>
      new Promise<{ readonly sent: unknown } | undefined>((resolve) => {
        answer = resolve;
        worker.progress = '';
        try {
          send({ kind: 'task', task });
        } catch {
          // The task can't be serialized, so treat it as failed in the worker.
          resolve(undefined);
        }
      }),
    cancel: () => send({ kind: 'cancel' }),
    end: child.kill,
  };
  send({ kind: 'setup', setup });
  return worker;
}
