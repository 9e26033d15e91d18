import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fileStorage, memoryStorage, type Storage } from './index.ts';
import { ReliableDelivery } from './reliable-delivery.ts';
import { StepLog } from './step-log.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'faultline-log-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function opened(storage: Storage) {
  const delivery = new ReliableDelivery('office');
  const log = new StepLog({ protocol: 'shop', process: 'office' }, storage);
  const recovery = await log.open(delivery);
  const store = (durable: Readonly<Record<string, unknown>>) =>
    log.store({ durable, delivery, events: [], deadlines: undefined });
  return { log, delivery, recovery, store };
}

describe('StepLog', () => {
  it('replaces a log once its history is long, and opens it with everything that it held', async () => {
    const path = join(folder, 'long');
    const { log, delivery, store } = await opened(fileStorage(path));
    const lines = Array.from({ length: 120 }, (_, number) => ({ number }));
    let largest = 0;
    for (let count = 1; count <= 20; count += 1) {
      delivery.send('office', 'printer', { type: 'document', count, text: 'x'.repeat(2000) });
      await store({ lines: lines.slice(0, 100 + count), last: `${count}`.padEnd(1_000_000) });
      largest = Math.max(largest, (await stat(path)).size);
    }
    await log.close();
    expect(largest).toBeLessThan(18_000_000);
    expect((await stat(path)).size).toBeLessThan(6_000_000);
    const { recovery, delivery: restored } = await opened(fileStorage(path));
    expect(recovery.durable).toEqual({ lines, last: '20'.padEnd(1_000_000) });
    expect(recovery.record).toBe(20);
    expect(restored.unacknowledged('office').map(({ message }) => message?.count)).toEqual(
      Array.from({ length: 20 }, (_, index) => index + 1),
    );
  });

  it('replaces the records of any other storage as early', async () => {
    const storage = memoryStorage();
    const { store } = await opened(storage);
    for (let count = 1; count <= 20; count += 1)
      await store({ last: `${count}`.padEnd(1_000_000) });
    expect(await storage.read()).toHaveLength(3);
    expect((await opened(storage)).recovery.durable).toEqual({ last: '20'.padEnd(1_000_000) });
  });

  it.each([
    ['a date', { orders: [{ at: new Date(0) }] }, /FL202.*orders\[0\]\.at.*Date/],
    ['undefined', { orders: [{ note: undefined }] }, /FL202.*orders\[0\]\.note.*undefined/],
    ['a number that JSON lacks', { total: NaN }, /FL202.*total.*NaN/],
  ])('refuses %s, which a disk would not return', async (_, durable, message) => {
    const { store } = await opened(memoryStorage());
    await store({ orders: [], total: 0 });
    await expect(store(durable)).rejects.toThrow(message);
  });

  it('stores only what has changed, and nothing if nothing has', async () => {
    const storage = memoryStorage();
    const { store } = await opened(storage);
    const orders = [{ id: 1 }];
    await store({ orders, open: true });
    expect(await store({ orders: [...orders], open: true })).toBeUndefined();
    await store({ orders: [...orders, { id: 2 }], open: true });
    await store({ orders: [] });
    const changes = (await storage.read()).map(
      (record) => (record as { changed?: object }).changed,
    );
    expect(changes).toEqual([
      undefined,
      { orders: { kept: 1, items: [{ id: 2 }] } },
      { orders: { value: [] }, open: {} },
    ]);
    expect((await opened(storage)).recovery.durable).toEqual({ orders: [] });
  });
});

it.each([
  ['process', { owner: { protocol: 'shop', process: 'till' }, events: [] }, '"till" of "shop"'],
  [
    'protocol',
    { owner: { protocol: 'bank', process: 'office' }, events: [] },
    '"office" of "bank"',
  ],
  [
    'process, from an earlier version',
    { events: [{ kind: 'started', process: 'till' }] },
    '"till".',
  ],
])('refuses the log of another %s', async (_, record, whose) => {
  const storage = memoryStorage();
  await storage.append({ record: 1, ...record });
  await expect(opened(storage)).rejects.toThrow(`was given the log of ${whose}`);
});

it('takes over a log of an earlier version that names no owner', async () => {
  const storage = memoryStorage();
  await storage.append({ record: 1, events: [], durable: { sold: 1 } });
  await (await opened(storage)).store({ sold: 1 });
  const owner = { protocol: 'shop', process: 'office' };
  expect(await storage.read()).toMatchObject([{ durable: { sold: 1 } }, { owner }]);
});
