import { setTimeout as sleep } from 'node:timers/promises';
import type { History } from '#faultline';
import { withAnswer, withCall, linearization, Random } from '#faultline/internal';
import { afterEach, expect, it, vi } from 'vitest';
import { callLengthMax, invoke, noData } from '../../specs/replicated-store/data.ts';
import type { Answer, Call } from '../../specs/replicated-store/data.ts';
import { StoreCluster, storeServers, type StoreClient } from './store-cluster.ts';

let cluster: StoreCluster;
afterEach(() => cluster.stop());

const timing = { electionMs: 500, patienceMs: 400 };
const oddKeys = [
  'constructor',
  '__proto__',
  'toString',
  '',
  '7',
  'snapshot 1 {}',
  'ä\u2028"\ud800',
];

async function leader(): Promise<string> {
  return vi.waitFor(async () => {
    const reports = await Promise.all(storeServers.map((id) => cluster.ask(id)));
    const id = storeServers[reports.findIndex(({ isLeader }) => isLeader)];
    if (id === undefined) throw new Error('There is no leader.');
    return id;
  }, 120_000);
}

it('is linearizable with random clients, kill -9, partitions and lost logs', async () => {
  cluster = await StoreCluster.start({
    ...timing,
    parameters: { clients: 3, kept: 5, partSize: 2000 },
  });
  const random = new Random(51);
  const pick = <Item>(items: readonly Item[]) =>
    items[Math.floor(random.fraction() * items.length)]!;
  // A history is linearizable if that of each key is (Herlihy & Wing 1990, theorem 1).
  const histories = new Map(oddKeys.map((key): [string, History<Call, Answer>] => [key, {}]));
  const short = (value: string) => `${value.slice(0, 12)} ${value.length}`;
  let count = 0;
  const over = new AbortController();
  const work = async (client: StoreClient, at: number) => {
    while (!over.signal.aborted) {
      const key = pick(oddKeys);
      const value = pick([
        undefined,
        `${at} ${count}`,
        `${at} ${count} `.padEnd(pick([300, 100_000]), '"'),
      ]);
      const call = { key, ...(value !== undefined && { value: short(value) }) };
      histories.set(key, withCall(histories.get(key)!, `client${at}`, call));
      const answer = (await client({ key, ...(value !== undefined && { value }) })) as Answer;
      const seen = { value: answer.value && short(answer.value), version: answer.version };
      histories.set(key, withAnswer(histories.get(key)!, `client${at}`, seen));
      count += 1;
      await sleep(20);
    }
  };
  const progress = async () => {
    const before = count;
    await vi.waitFor(() => expect(count).toBeGreaterThan(before + 30), 300_000);
  };
  const working = Promise.all(cluster.clients.map(work));
  for (const fault of ['partition', 'loss', 'kill', 'partition', 'loss']) {
    await progress();
    const victim = await leader();
    await (fault === 'partition'
      ? cluster.ask(victim, { cutOff: storeServers })
      : cluster.kill(victim));
    await progress();
    if (fault === 'partition') await cluster.ask(victim, { cutOff: [] });
    else await (fault === 'kill' ? cluster.startServer(victim) : cluster.replaceLog(victim));
  }
  await progress();
  over.abort();
  await working;
  expect(cluster.ended).toEqual([]);
  const orders = [...histories.values()].map((one) =>
    linearization(one, { initial: noData.keys, invoke }),
  );
  expect(orders.reduce((sum, order) => sum + (order?.length ?? NaN), 0)).toBe(count);
});

it('lets a server that was down catch up with 100 MB, and refuses a value past the limit', async () => {
  cluster = await StoreCluster.start({
    ...timing,
    electionMs: 2000,
    patienceMs: 1500,
    parameters: { clients: 1, kept: 10 },
  });
  const [client] = cluster.clients as [StoreClient];
  const valueOf = (page: number) => String(page).padEnd(callLengthMax - 100, 'x');
  await cluster.kill('server3');
  expect(await client({ key: 'page', value: 'x'.repeat(2_000_000) })).toContain(
    'the limit is 250000',
  );
  for (let page = 0; page < 400; page += 1)
    await client({ key: `page${page}`, value: valueOf(page) });
  // From here on, nothing is committed without server3.
  await cluster.startServer('server3');
  await cluster.kill('server2');
  await client({ key: 'last', value: 'write' });
  // server2 lacks that write, so only server3 can lead.
  await cluster.kill('server1');
  await cluster.startServer('server2');
  for (const page of [0, 1, 200, 399]) {
    const { value, version } = (await client({ key: `page${page}` })) as Answer;
    expect([value === valueOf(page), version]).toEqual([true, 1]);
  }
  expect(cluster.ended).toEqual([]);
});
