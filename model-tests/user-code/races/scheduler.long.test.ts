import { EventEmitter } from 'node:events';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import {
  expectEveryInterleaving,
  type InterleavingOptions,
  type InterleavingResult,
  type World,
} from '../../../src/testing/index.ts';

type Test = (world: World) => Promise<unknown>;

async function search(test: Test, options: InterleavingOptions = {}): Promise<InterleavingResult> {
  const results: InterleavingResult[] = [];
  const report = (result: InterleavingResult) => void results.push(result);
  await expectEveryInterleaving(async (world) => void (await test(world)), {
    runs: 10,
    report,
    ...options,
  });
  return results[0] as InterleavingResult;
}

async function passes(test: Test, options?: InterleavingOptions): Promise<void> {
  const { isComplete } = await search(test, { complete: true, ...options });
  expect(isComplete).toBe(true);
}

function twice<Value>({ run }: World, job: (name: string) => Promise<Value>) {
  return Promise.all(['ada', 'eve'].map((name) => run(name, () => job(name))));
}

function counter({ wrap }: World) {
  const state = { count: 0 };
  const db = wrap({
    get: async () => state.count,
    set: async (count: number) => void (state.count = count),
  });
  return { state, db, increment: async () => db.set((await db.get()) + 1) };
}

describe('Work that a task leaves behind', () => {
  it.each<[string, (work: () => void) => unknown]>([
    ['a call that is not awaited', (work) => work()],
    ['a timer', (work) => setTimeout(work, 60_000)],
    ['a short timer without a reference', (work) => setTimeout(work, 50).unref()],
    ['an interval', (work) => setInterval(work, 60_000)],
  ])('is scheduled: %s', async (_, leave) => {
    const test: Test = async (world) => {
      const { state, increment } = counter(world);
      await twice(world, async () => void leave(() => void increment()));
      expect(state.count).toBe(2);
    };
    await expect(search(test)).rejects.toThrow('expected 1 to be 2');
  });

  it('is named if it never ends', async () => {
    let polls = 0;
    const loop: Test = ({ run, call }) => {
      const poll = (): void =>
        void call('poll', () => (polls += 1)).then(() => setTimeout(poll, 5));
      return run('worker', async () => poll());
    };
    const { text, isComplete } = await search(loop);
    expect(isComplete).toBe(false);
    expect(text).toMatch(/not complete, because the work that worker leaves behind doesn't end\.$/);
    expect(text).not.toMatch(/\ball\b/);
    await expect(passes(loop)).rejects.toThrow('not complete');
    const pollsAtEnd = polls;
    await sleep(20);
    expect(polls).toBe(pollsAtEnd);
  });
});

describe('Tasks that wait', () => {
  it('pass through a queue whose jobs start each other', () =>
    passes(async (world) => {
      const { state, increment } = counter(world);
      const jobs: (() => void)[] = [];
      const enqueue = () =>
        new Promise<void>((resolve) => {
          const next = () => (jobs.shift(), jobs[0]?.(), resolve());
          if (jobs.push(() => void increment().then(next)) === 1) jobs[0]?.();
        });
      await twice(world, enqueue);
      expect(state.count).toBe(2);
    }));

  it.each([
    ['sleeps', () => sleep(20)],
    ['spins', () => Promise.resolve()],
  ])('let the holder of a lock go on while another one %s', (_, pause) =>
    passes(
      async (world) => {
        const { state, increment } = counter(world);
        let isLocked = false;
        await twice(world, async () => {
          while (!(await world.call('lock', () => !isLocked && (isLocked = true)))) await pause();
          await increment();
          isLocked = false;
        });
        expect(state.count).toBe(2);
      },
      { preemptionsMax: 1 },
    ),
  );

  it('may spin on the event loop', () =>
    passes(async (world) => {
      const { state, increment } = counter(world);
      await twice(world, async (name) => {
        if (name === 'ada') while (state.count === 0) await setImmediate();
        await increment();
      });
      expect(state.count).toBe(2);
    }));

  it('are a finding if they miss their wake-up', async () => {
    const test: Test = async (world) => {
      const { db } = counter(world);
      const events = new EventEmitter();
      await twice(world, async (name) => {
        if (name === 'eve') return db.set(1).then(() => events.emit('set'));
        return (await db.get()) === 0 && new Promise((wake) => events.once('set', wake));
      });
    };
    await expect(search(test)).rejects.toThrow(
      /wait forever: ada\.\nThey wait here: ada at \S*scheduler\.long\.test\.ts[^]*◄ result of get[^]*schedule: \[-/,
    );
  });

  it('are named if they wait for a timer from outside of the tasks', async () => {
    const { text } = await search(async ({ run, call }) => {
      const events = new EventEmitter();
      const timer = setInterval(() => events.emit('tick'), 30);
      const tick = () => new Promise((resolve) => events.once('tick', resolve));
      await run('ada', () =>
        tick()
          .then(tick)
          .then(() => call('save', () => 0)),
      );
      clearInterval(timer);
    });
    expect(text).toMatch(/not complete, because ada waits for something that is not a step\.$/);
  });
});

describe('A wrapped client', () => {
  it.each(['slow', 'quick'])('may take effect first with its %s call', async (first) => {
    const test: Test = async ({ run, wrap }) => {
      const effects: string[] = [];
      const db = wrap({
        write: async (name: string, ms: number) => effects.push(await sleep(ms, name)),
      });
      await run('ada', () => Promise.all([db.write('slow', 100), db.write('quick', 1)]));
      expect(effects[0], 'first').not.toBe(first);
    };
    await expect(search(test)).rejects.toThrow('first: expected');
  });

  it('has steps for calls with a callback, and names other callbacks', async () => {
    type Done = (error: null, count?: number) => void;
    const test: Test = async (world) => {
      let count = 0;
      const db = world.wrap({
        read: (done: Done) => process.nextTick(done, null, count),
        write: (next: number, done: Done) => process.nextTick(done, null, (count = next)),
      });
      await twice(
        world,
        () => new Promise((end) => db.read((_, old = 0) => db.write(old + 1, end))),
      );
      expect(count).toBe(2);
    };
    await expect(search(test)).rejects.toThrow('● read → 0');
    const { text } = await search(({ run, wrap }) => {
      const db = wrap({
        exists: (done: (is: boolean) => void) => process.nextTick(done, true),
        save: async () => 0,
      });
      return run('ada', () => new Promise((end) => db.exists(end)).then(db.save));
    });
    expect(text).toMatch(/not complete, because "exists" was not scheduled\.$/);
  });

  it('is named if a call starts before the tasks, or if it is a Map', async () => {
    const after =
      (prepare: (world: World, get: () => Promise<number>) => unknown): Test =>
      async (world) => {
        const { db } = counter(world);
        await prepare(world, db.get);
        await world.run('ada', db.get);
      };
    await passes(after((_, get) => get()));
    const early = await search((world) => {
      const { db } = counter(world);
      void db.get();
      return world.run('ada', db.get);
    });
    expect(early.text).toMatch(/not complete, because "get" was not scheduled\.$/);
    const map = await search(after(({ wrap }) => wrap(new Map())));
    expect(map.text).toMatch(/not complete, because a wrapped Map/);
  });

  it('hands a lost reply to the catch of a lazy query', () =>
    passes(
      ({ run, wrap }) => {
        const query = () => Promise.resolve(1);
        const db = wrap({
          select: () => ({
            then: (...handlers: Parameters<Promise<number>['then']>) => query().then(...handlers),
            catch: (handler: () => void) => query().catch(handler),
          }),
        });
        return run('ada', () => db.select().catch(() => undefined));
      },
      { lostReplies: 1 },
    ));

  it('removes a listener, in a task or after it', () =>
    passes(async ({ run, wrap }) => {
      const events = new EventEmitter();
      const db = wrap(Object.assign(events, { ping: async () => 0 }));
      const one = () => 1;
      const other = () => 2;
      await run('ada', () => db.on('a', one).on('b', other).off('a', one).ping());
      db.off('b', other);
      expect(events.eventNames()).toEqual([]);
    }));

  it('is drawn with its arguments and results as they were', async () => {
    const test: Test = async ({ run, wrap }) => {
      const db = wrap({ save: async (row: { n: number }) => Object.assign(row, { n: row.n + 1 }) });
      await run('ada', async () => db.save(await db.save({ n: 1 })));
      throw new Error('drawn');
    };
    await expect(search(test)).rejects.toThrow('● save {"n":1} → {"n":2}');
  });
});

describe('The search', () => {
  it('tries conflicts first', async () => {
    let schedules = 0;
    const test: Test = async ({ run, store }) => {
      schedules += 1;
      const data = store<number>();
      const task = (name: string, shared?: (call: number) => Promise<unknown>) =>
        run(name, async () => {
          const seen: unknown[] = [];
          for (let call = 0; call < 10; call += 1) {
            if (shared && (call === 4 || call === 7)) seen.push(await shared(call));
            else await data.set(`${name} ${call}`, 0);
          }
          return seen.join();
        });
      const [, seen] = await Promise.all([
        task('ada', (call) => data.set('x', call)),
        task('eve', () => data.get('x')),
        task('bob'),
      ]);
      if (seen === '4,7') throw new Error(`after ${schedules} schedules`);
    };
    await expect(search(test)).rejects.toThrow(/^after (?:1?\d)?\d schedules/);
  });

  it('turns to random schedules when its time is over', async () => {
    const { text, endedBy } = await search((world) => twice(world, counter(world).increment), {
      timeMaxMs: 0.000_001,
    });
    expect(endedBy).toBe('time');
    expect(text).toMatch(/: not complete, because time ran out/);
  });

  it('says when a test does not repeat itself', async () => {
    let calls = 0;
    const fails: Test = async (world) => {
      await twice(world, counter(world).db.get);
      expect((calls += 1)).not.toBe(3);
    };
    await expect(search(fails)).rejects.toThrow('passed when this schedule was repeated');
    let isCached = false;
    const { text } = await search(async (world) => {
      const { db } = counter(world);
      await twice(world, async () => (isCached ? 0 : db.get()));
      isCached = true;
    });
    expect(text).toMatch(/not complete, because the test doesn't repeat its steps\.$/);
  });

  it('repeats a schedule that names each choice', async () => {
    const order = async (schedule: readonly number[]) => {
      const log: string[] = [];
      await search(
        (world) =>
          twice(world, async (name) => {
            if (name === 'ada') await sleep(100);
            await world.call('first', () => log.push(`${name} 1`));
            await world.call('second', () => log.push(`${name} 2`));
          }),
        { schedule },
      );
      return log.join();
    };
    // In these lists, a timer comes before the other tasks.
    expect(await order([0, 0, 0])).toBe('ada 1,ada 2,eve 1,eve 2');
    expect(await order([0, 1, 0, 1])).toBe('eve 1,ada 1,ada 2,eve 2');
    expect(await order([-1, 0])).toBe('eve 1,eve 2,ada 1,ada 2');
  });

  it('lets concurrent searches take turns', async () => {
    const test: Test = (world) => twice(world, counter(world).db.get);
    const [one, other] = await Promise.all([search(test), search(test)]);
    expect(one.schedules).toBe(other.schedules);
  });
});
