// Races across an `await` that is no step, and functions that were saved before the scheduler could
// wrap them.
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { World } from '../../../src/testing/index.ts';
import { search, type Test } from './search.ts';

describe('A race in memory', () => {
  /**
   * The tasks reach their updates after different numbers of steps, so a bare `Promise.all` never
   * overlaps them.
   */
  function updating(makeUpdate: (counter: { n: number }) => () => Promise<void>): Test {
    return async ({ run, call }) => {
      const counter = { n: 0 };
      const update = makeUpdate(counter);
      await Promise.all([
        run('quick', async () => {
          await call('log in', () => {});
          await update();
        }),
        run('slow', async () => {
          await sleep(50);
          for (const step of ['log in', 'authorize', 'load']) await call(step, () => {});
          await update();
        }),
      ]);
      expect(counter.n).toBe(2);
    };
  }

  it.each([
    ['a fake that is not wrapped', async () => {}],
    ['real work', () => readFile(import.meta.filename)],
  ])('is found across %s', async (_, wait) => {
    const test = updating((counter) => async () => {
      const { n } = counter;
      await wait();
      counter.n = n + 1;
    });
    await expect(search(test, { freeRuns: 50 })).rejects.toThrow('expected 1 to be 2');
  });

  it('is not reported behind a mutex', async () => {
    const test = updating((counter) => {
      let last = Promise.resolve();
      const update = async () => {
        const { n } = counter;
        await readFile(import.meta.filename);
        counter.n = n + 1;
      };
      return () => (last = last.then(update));
    });
    expect((await search(test, { freeRuns: 50 })).isComplete).toBe(true);
  });
});

describe('A mock of fetch', () => {
  afterEach(() => void vi.unstubAllGlobals());
  const answer = async () => Response.json({});

  function paying(mock: () => unknown, pick: (world: World) => typeof fetch): Test {
    return async (world) => {
      vi.stubGlobal('fetch', mock());
      const send = pick(world);
      const log = vi.fn();
      await world.run('worker', async () => {
        await world.call('load', () => {});
        log('paying');
        await send('http://payments.test/charges', { method: 'POST' });
      });
    };
  }

  describe.each([
    ['a function', () => answer],
    ['a spy', () => vi.fn(answer)],
  ])('that is %s', (_, mock) => {
    it('makes the search incomplete if a client has saved it', async () => {
      expect((await search(paying(mock, () => fetch))).text).toContain(
        'not complete, because the calls of a mocked fetch were not scheduled',
      );
    });

    it('is scheduled if it is wrapped, or called as the global', async () => {
      expect((await search(paying(mock, ({ wrap }) => wrap(fetch)))).isComplete).toBe(true);
      expect((await search(paying(mock, () => (url, init) => fetch(url, init)))).isComplete).toBe(
        true,
      );
    });
  });
});

describe('A wrapped spy', () => {
  it('is a step if it is asynchronous, and otherwise answers at once', async () => {
    const test: Test = async ({ run, wrap }) => {
      const fake = { isOpen: vi.fn(() => true), charge: vi.fn().mockResolvedValue('paid') };
      const shop = wrap(fake);
      await run(
        'worker',
        async () => {
          expect(await shop.charge()).toBe('paid');
          expect(shop.isOpen()).toBe(true);
        },
        { restart: true },
      );
      expect(fake.charge).toHaveBeenCalledOnce();
    };
    expect((await search(test)).isComplete).toBe(true);
    await expect(search(test, { kills: 1 })).rejects.toThrow('killed');
  });

  it('is a step by itself, except in a schedule of edition 2', async () => {
    const test: Test = async ({ run, wrap }) => {
      const order: string[] = [];
      const send = wrap(vi.fn(async (name: string) => void order.push(name)));
      await Promise.all(
        ['a', 'b'].map((name) => run(name, () => send(name).then(() => send(name)))),
      );
      expect(order.join('')).toMatch(/aabb|bbaa/);
    };
    const error = await search(test, { freeRuns: 0 }).catch((error: unknown) => error);
    const { schedule } = error as { schedule: number[] };
    await expect(search(test, { schedule })).rejects.toThrow('to match');
    await expect(search(test, { schedule: schedule.with(-1, 2) })).resolves.toBeUndefined();
  });
});
