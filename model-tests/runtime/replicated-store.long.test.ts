import { copyFile, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { historyIn, LogFollower, modelForLogs } from '#faultline';
import { isExplained, linearization, type EventData } from '#faultline/internal';
import {
  fileStorage,
  memoryNetwork,
  memoryStorage,
  runProcess,
  type LoggedEvent,
  type RunningProcess,
  type RunOptions,
} from 'faultline/runtime';
import { dataAfter, invoke, noData } from '../../specs/replicated-store/data.ts';
import { replicatedStore } from '../../specs/replicated-store/spec.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'faultline-store-'));
});
afterAll(() => rm(folder, { recursive: true }));

const running = new Map<string, RunningProcess>();
afterEach(async () => {
  await Promise.all([...running.values()].map((process) => process.stop()));
  running.clear();
});

async function start(options: Omit<RunOptions, 'protocol'>): Promise<RunningProcess> {
  const process = await runProcess({ protocol: replicatedStore, ...options });
  running.set(options.process, process);
  return process;
}

const dataOf = ({ state }: RunningProcess) => {
  const { log } = state.context as { readonly log: Parameters<typeof dataAfter>[0] };
  return dataAfter(log).keys;
};

it('opens a store that version 1 has written', async () => {
  const path = join(folder, 'server1.log');
  await copyFile(join(import.meta.dirname, 'store-version-1.txt'), path);
  const open = async () => {
    const transport = memoryNetwork().transport();
    const server = await start({ process: 'server1', transport, storage: fileStorage(path) });
    const data = dataOf(server);
    await server.stop();
    return data;
  };
  const data = { color: { value: 'blue', version: 2 }, fruit: { value: 'pear', version: 1 } };
  expect(await open()).toEqual(data);
  expect(await readFile(path, 'utf8')).toMatch(/^faultline log 2\n/);
  expect(await open()).toEqual(data);
});

it('answers clients while servers crash and messages are lost, as one store would', async () => {
  const parameters = { clients: 2, kept: 3 };
  const network = memoryNetwork();
  // A generator with a fixed seed loses a tenth of the messages.
  let random = 1;
  network.passes = () => (random = (random * 48_271) % 2_147_483_647) % 10 !== 0;
  const model = modelForLogs(replicatedStore, { parameters });
  const follower = new LogFollower(model);
  const events: LoggedEvent[] = [];
  const answers: EventData[] = [];
  const onEvent = (event: LoggedEvent) => {
    events.push(event);
    if (event.kind === 'observed' && event.event.type === 'answered') answers.push(event.event);
  };
  const storages = new Map(model.processes.map(({ id }) => [id, memoryStorage()]));
  const delays = { heartbeat: 10, retry: 60, patience: 30 };
  const startAgain = (process: string) =>
    start({
      process,
      parameters,
      transport: network.transport(),
      storage: storages.get(process) ?? memoryStorage(),
      // Servers that wait equally long would keep splitting the vote.
      delays: { ...delays, electionTimeout: () => 40 + 20 * Number(process.slice(-1)) },
      onEvent,
    });
  for (const { id } of model.processes) await startAgain(id);
  for (let round = 1; round <= 6; round += 1) {
    for (const client of ['client1', 'client2']) {
      const call = { key: 'x', ...(round % 3 > 0 && { value: client }) };
      await running.get(client)?.send({ type: 'call', call });
    }
    if (round % 2 === 0) {
      const server = `server${round / 2}`;
      await running.get(server)?.stop();
      await startAgain(server);
    }
    await vi.waitFor(() => {
      expect(answers).toHaveLength(2 * round);
    }, 60_000);
  }
  // Following takes time. During the run, it would cause timeouts, and so ever more events to
  // follow.
  const wrong = events.flatMap((event) => {
    const taken = follower.take(event);
    return [...(isExplained(taken) ? [] : [taken]), ...follower.violations()];
  });
  expect(wrong).toEqual([]);
  expect(answers.at(-1)).toMatchObject({ answer: { version: 8 } });
  const monitor = follower.state.monitors[0];
  const history = historyIn({ context: monitor?.snapshot.context } as never);
  expect(linearization(history, { initial: noData.keys, invoke } as never)).toHaveLength(12);
});

it('starts a new term although a candidate retries many times within its election timeout', async () => {
  const network = memoryNetwork();
  const timers: string[] = [];
  const onEvent = (event: LoggedEvent) => {
    if (event.kind !== 'timer') return;
    timers.push(event.timer);
    // The first election gets no votes, as if they were split.
    const elections = timers.filter((timer) => timer.startsWith('electionTimeout')).length;
    network.passes = () => elections > 1;
  };
  const startWith = (process: string, electionTimeout: number) =>
    start({
      process,
      transport: network.transport(),
      storage: memoryStorage(),
      nonce: false,
      delays: { retry: 10, electionTimeout },
      onEvent,
    });
  network.passes = () => false;
  await startWith('server2', 1e6);
  const server = await startWith('server1', 200);
  await expect.poll(() => server.state.value).toBe('leader');
  expect(timers.slice(0, 2)).toEqual(['electionTimeout', 'retry']);
});

it('needs a few messages for each write, however many there were', async () => {
  const parameters = { clients: 4 };
  const network = memoryNetwork();
  let messages = 0;
  let writes = 0;
  network.passes = () => (messages += 1) > 0;
  const startOne = (process: string, onEvent?: RunOptions['onEvent']) =>
    start({
      process,
      parameters,
      transport: network.transport(),
      storage: memoryStorage(),
      // Without heartbeats and retries, the count doesn't depend on time.
      delays: {
        electionTimeout: process === 'server1' ? 100 : 1e6,
        retry: 1e6,
        heartbeat: 1e6,
        patience: 1e6,
      },
      ...(onEvent && { onEvent }),
    });
  for (const id of ['server3', 'server2', 'server1']) await startOne(id);
  await expect.poll(() => running.get('server1')?.state.value).toBe('leader');
  messages = 0;
  for (const id of ['client1', 'client2', 'client3', 'client4']) {
    const write = () => running.get(id)?.send({ type: 'call', call: { key: id, value: 'v' } });
    await startOne(id, (event) => {
      const isAnswer = event.kind === 'observed' && event.event.type === 'answered';
      if (isAnswer && (writes += 1) <= 296) void write();
    });
    await write();
  }
  await expect.poll(() => writes).toBe(300);
  // A request, its reply, and at most one exchange with each follower.
  expect(messages / writes).toBeLessThan(6.1);
});
