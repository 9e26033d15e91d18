import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { expectEveryInterleaving, type World } from '../../src/testing/index.ts';

// Users keep schedules in their tests, so the order that a schedule gives must never change. Each
// program meets a rule in which the formats differ.
type Program = (world: World, note: (event: string) => void) => Promise<unknown>;

/**
 * The same choices in each format, from the oldest: at the choice with this index, the second
 * candidate.
 */
function inEachFormat(index: number): readonly (readonly number[])[] {
  const pair = [-1 - index, 1];
  return [[...Array<number>(index).fill(0), 1], pair, [...pair, 2]];
}

async function ordersOf(program: Program, index: number): Promise<readonly string[]> {
  const orders: string[] = [];
  for (const schedule of inEachFormat(index)) {
    const events: string[] = [];
    const test = async (world: World) => {
      events.length = 0;
      await program(world, (event) => void events.push(event));
    };
    await expectEveryInterleaving(test, { schedule, report: () => undefined });
    orders.push(events.join(' '));
  }
  return orders;
}

/** Ada's task, and Eve's, which takes two steps. */
function withEve(world: World, note: (event: string) => void, ada: () => Promise<unknown>) {
  const eve = async () => {
    await world.call('first', () => note('eve1'));
    await world.call('second', () => note('eve2'));
  };
  return Promise.all([world.run('ada', ada), world.run('eve', eve)]);
}

it('keeps the place of a task that polls', async () => {
  const program: Program = (world, note) => {
    let isReady = false;
    let polls = 0;
    const ada = async () => {
      // The reply of the second call changes, so there is no cycle, but the first call's reply
      // repeats.
      while (polls < 20 && !(await world.call('ready', () => isReady))) {
        await world.call('count', () => (polls += 1));
      }
      note(`ada${polls}`);
    };
    const eve = () => world.call('set', () => (isReady = true));
    return Promise.all([world.run('ada', ada), world.run('eve', eve)]);
  };
  expect(await ordersOf(program, 200)).toEqual(['ada20', 'ada12', 'ada20']);
});

it('keeps whether a call with a callback is a step', async () => {
  const program: Program = (world, note) => {
    const client = world.wrap({
      save(name: string, callback: () => void) {
        note(name);
        queueMicrotask(callback);
      },
    });
    const save = (name: string) => new Promise<void>((resolve) => client.save(name, resolve));
    return withEve(world, note, () => save('ada1').then(() => save('ada2')));
  };
  expect(await ordersOf(program, 1)).toEqual([
    'ada1 ada2 eve1 eve2',
    'eve1 eve2 ada1 ada2',
    'eve1 eve2 ada1 ada2',
  ]);
});

it('keeps whether the calls that a task leaves behind are steps', async () => {
  const program: Program = (world, note) =>
    withEve(world, note, async () => {
      void world
        .call('left', () => note('ada1'))
        .then(() => world.call('last', () => note('ada2')));
    });
  expect(await ordersOf(program, 2)).toEqual([
    'eve1 eve2',
    'ada1 eve1 eve2 ada2',
    'ada1 eve1 eve2 ada2',
  ]);
});

it('keeps whether a stopwatch follows a sleep', async () => {
  const hourMs = 3_600_000;
  const program: Program = (world, note) =>
    world.run('ada', async () => {
      const start = performance.now();
      await sleep(hourMs);
      note(performance.now() - start > hourMs / 2 ? 'late' : 'early');
    });
  expect(await ordersOf(program, 200)).toEqual(['early', 'early', 'late']);
});

it('keeps whether a mocked fetch is a step', async () => {
  let noteRequest = (): void => undefined;
  const mock = vi.spyOn(globalThis, 'fetch').mockImplementation(async () => {
    noteRequest();
    return new Response('ok');
  });
  const program: Program = (world, note) => {
    noteRequest = () => note('ada');
    return withEve(world, note, () => fetch('http://127.0.0.1/orders'));
  };
  const orders = await ordersOf(program, 1).finally(() => mock.mockRestore());
  expect(orders).toEqual(['ada eve1 eve2', 'ada eve1 eve2', 'eve1 eve2 ada']);
});
