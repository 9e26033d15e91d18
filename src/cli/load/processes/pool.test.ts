import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Pool, type PoolOptions, type PoolWorker } from './pool.ts';

beforeEach(
  () =>
    void vi.useFakeTimers({
      toFake: ['setInterval', 'clearInterval', 'setTimeout', 'performance'],
    }),
);
afterEach(() => void vi.useRealTimers());

/** A task takes this many milliseconds. A negative one fails. */
type Task = number;

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, Math.abs(ms)));

function poolWith(options: Partial<PoolOptions<Task>>, bytes = 0) {
  const workers: { tasks: Task[]; isEnded: boolean }[] = [];
  const startWorker = (): PoolWorker<Task> => {
    const own = { tasks: [] as Task[], isEnded: false };
    workers.push(own);
    const run = async (task: Task) => {
      own.tasks.push(task);
      await sleep(task);
      return task < 0 ? undefined : { sent: `worker ${task}` };
    };
    return {
      state: 'ready',
      bytes,
      progress: '',
      run,
      cancel: () => undefined,
      end: () => (own.isEnded = true),
    };
  };
  const pool = new Pool<Task>({ workersMax: 3, startWorker, ...options });
  const runAll = async (tasks: readonly Task[], hasHere = true) => {
    const results = Promise.all(
      tasks.map((task) => {
        const here = () => sleep(task).then(() => `here ${task}`);
        return pool.run({
          name: `${task}`,
          task,
          length: Math.abs(task),
          ...(hasHere && { here }),
        });
      }),
    );
    const isDone = results.then(() => true);
    while (!(await Promise.race([isDone, vi.advanceTimersByTimeAsync(50).then(() => false)])));
    pool.close();
    return results;
  };
  return { pool, workers, runAll };
}

it('starts no worker for short jobs', async () => {
  const { workers, runAll } = poolWith({});
  expect(await runAll([10, 20, 30])).toEqual(['here 10', 'here 20', 'here 30']);
  expect(workers).toEqual([]);
});

it('starts the longest jobs first, and counts this process as a worker', async () => {
  const { workers, runAll } = poolWith({});
  expect(await runAll([100, 2000, 5000, 3000])).toEqual([
    'worker 100',
    'worker 2000',
    'here 5000',
    'worker 3000',
  ]);
  expect(workers).toEqual([
    { tasks: [3000], isEnded: true },
    { tasks: [2000, 100], isEnded: true },
  ]);
});

it('repeats a failed job in this process', async () => {
  expect(await poolWith({}).runAll([3000, -100])).toEqual(['here 3000', 'here -100']);
});

it.each([true, false])(
  'runs fewer jobs if the workers are large, and loses none (%s)',
  async (hasHere) => {
    const gibibyte = 2 ** 30;
    const { workers, runAll } = poolWith(
      { workersMax: 4, residentMax: 190 * gibibyte },
      100 * gibibyte,
    );
    const results = await runAll([4000, 3000, 2000, 1000], hasHere);
    expect(results.map((text) => String(text).split(' ')[1])).toEqual([
      '4000',
      '3000',
      '2000',
      '1000',
    ]);
    expect(workers.filter(({ tasks }) => tasks.length > 1)).toHaveLength(1);
  },
);

it('gives up the jobs of its workers after a signal', async () => {
  const signal = { aborted: false };
  setTimeout(() => (signal.aborted = true), 1000);
  expect(await poolWith({ signal }).runAll([1500, 1400, 1300, 1200])).toEqual([
    'here 1500',
    undefined,
    undefined,
    undefined,
  ]);
});
