import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { InterleavingError, InterleavingOptions, InterleavingResult } from './index.ts';
import { expectEveryInterleaving, type Store, type World } from './index.ts';

type Test = (world: World) => Promise<void>;

const quiet = { report: () => undefined };

async function failureOf(
  test: Test,
  options: InterleavingOptions = {},
): Promise<InterleavingError> {
  return expectEveryInterleaving(test, { ...quiet, ...options }).then(
    () => expect.unreachable('no failure was found'),
    (error: unknown) => error as InterleavingError,
  );
}

async function resultOf(
  test: Test,
  options: InterleavingOptions = {},
): Promise<InterleavingResult> {
  let result: InterleavingResult | undefined;
  await expectEveryInterleaving(test, {
    ...options,
    report: (reported) => {
      result = reported;
    },
  });
  return result ?? expect.unreachable('no result was reported');
}

/** The diagram in a message, without the lines of code. */
function diagramIn(message: string): readonly string[] {
  const diagram = message.split('\n\n').find((part) => part.includes('●')) ?? '';
  const lines = diagram.split('\n').filter((line) => line !== '');
  return lines.map((line) => line.replace(/ +(after )?\S+\.ts:\d+$/, ''));
}

/** A counter in a database that has no atomic increment. */
function counterClient() {
  let value = 0;
  return {
    get: async () => value,
    set: async (next: number) => {
      value = next;
    },
  };
}

type Counter = ReturnType<typeof counterClient>;

async function increment(db: Counter, between: () => Promise<unknown> = async () => undefined) {
  const value = await db.get();
  await between();
  await db.set(value + 1);
}

const incrementTwice =
  (between?: () => Promise<unknown>): Test =>
  async ({ run, wrap }) => {
    const counter = counterClient();
    const db = wrap(counter);
    await Promise.all([
      run('ada', () => increment(db, between)),
      run('eve', () => increment(db, between)),
    ]);
    expect(await counter.get(), 'count').toBe(2);
  };

describe('expectEveryInterleaving', () => {
  it('finds a lost update, and draws it', async () => {
    const { message, schedule } = await failureOf(incrementTwice());
    expect(message).toContain('count: expected 1 to be 2');
    expect(diagramIn(message)).toEqual([
      '     ada              eve',
      '  1  ● get → 0        │',
      '  2  │                ● get → 0',
      '  3  │                ● set 1',
      '  4  ◄ result of get  │',
      '  5  ● set 1          │',
    ]);
    expect(message).toMatch(
      /1 {2}● get .* src\/testing\/expect-every-interleaving\.long\.test\.ts:\d+/,
    );
    expect(message).toContain(`{ schedule: [${schedule.join(', ')}] }`);
    expect((await failureOf(incrementTwice(), { schedule })).message).toBe(message);
  });

  it('waits for what is no step, and controls timers', async () => {
    for (const between of [() => readFile('package.json'), () => sleep(10_000)]) {
      const { message } = await failureOf(incrementTwice(between));
      expect(message).toContain('count: expected 1 to be 2');
    }
  });

  it('tries all schedules of a right program, and says so', async () => {
    const test: Test = async ({ run, wrap }) => {
      let value = 0;
      const db = wrap({ increment: async () => (value += 1) });
      await Promise.all(['ada', 'eve'].map((name) => run(name, () => db.increment())));
      expect(value).toBe(2);
    };
    const { text, ...result } = await resultOf(test, { preemptionsMax: 5 });
    // Each begins, calls and gets its result. Two times three steps in order: 6! / (3! 3!).
    expect(result).toEqual({ schedules: 20, isComplete: true, endedBy: 'all schedules' });
    expect(text).toMatch(
      /^Tried 20 schedules in \d+\.\d s: complete, all with up to 5 preemptions\.$/,
    );
    const bounded = await resultOf(test, { preemptionsMax: 0, runs: 5 });
    expect(bounded).toMatchObject({ schedules: 7, isComplete: true });
    const cut = await resultOf(test, { schedulesMax: 3 });
    expect(cut).toMatchObject({ schedules: 3, isComplete: false, endedBy: 'schedulesMax' });
  });

  it('lets a task wait for another one', async () => {
    const result = await resultOf(async ({ run, wrap }) => {
      const counter = counterClient();
      const db = wrap(counter);
      let last: Promise<unknown> = Promise.resolve();
      const locked = (): Promise<unknown> => (last = last.then(() => increment(db)));
      await Promise.all([run('ada', locked), run('eve', locked)]);
      expect(await counter.get()).toBe(2);
    });
    expect(result.isComplete).toBe(true);
  });

  it('wraps the clients that a client returns or passes to a callback', async () => {
    const { message } = await failureOf(async ({ run, wrap }) => {
      const counter = counterClient();
      const pool = wrap({
        connect: async () => ({ ...counter, release: () => undefined }),
        transaction: async (work: (tx: Counter) => Promise<void>) => work(counter),
      });
      await Promise.all([
        run('ada', async () => {
          const client = await pool.connect();
          await increment(client);
          client.release();
        }),
        run('eve', () => pool.transaction((tx) => increment(tx))),
      ]);
      expect(await counter.get()).toBe(2);
    });
    expect(diagramIn(message).join('\n')).toMatch(
      /● connect[^]*● transaction[^]*● set 1[^]*● set 1/,
    );
  });

  it('makes steps of an object that the code imports, until the search ends', async () => {
    const imported = counterClient();
    const { get } = imported;
    await failureOf(async ({ run, intercept }) => {
      await imported.set(0);
      intercept(imported);
      await Promise.all([
        run('ada', () => increment(imported)),
        run('eve', () => increment(imported)),
      ]);
      expect(await imported.get()).toBe(2);
    });
    expect(imported.get).toBe(get);
  });

  it('kills a task: neither catch nor finally runs, and a fake stays open', async () => {
    const closed: unknown[] = [];
    const after: string[] = [];
    const { message } = await failureOf(
      async ({ run, wrap }) => {
        const done: string[] = [];
        const pool = wrap({
          connect: async () => ({
            save: async (what: string) => void done.push(what),
            release: (isBroken?: boolean) => closed.push(isBroken),
          }),
        });
        await run('ada', async () => {
          const client = await pool.connect();
          try {
            await client.save('order');
            await client.save('payment');
          } finally {
            after.push('finally');
            client.release();
          }
        });
        expect(done.length === 1 ? done : []).toEqual([]);
      },
      { kills: 1 },
    );
    expect(diagramIn(message).slice(1)).toEqual([
      '  1  ● connect',
      '  2  ● save order',
      '  3  ✗ killed',
    ]);
    expect(closed).not.toContain(true);
    // Only the schedules without a kill came to it.
    expect(after).toHaveLength(closed.length);
  });

  it('restarts a killed task, loses replies and delivers twice', async () => {
    const sendOnce: Test = async ({ run, wrap }) => {
      const sent: string[] = [];
      const mail = wrap({ send: async (to: string) => void sent.push(to) });
      const task = async () => {
        await mail.send('ada').catch(() => mail.send('ada'));
      };
      await run('worker', task, { restart: true });
      expect(sent).toEqual(['ada']);
    };
    await resultOf(sendOnce);
    for (const [failure, sign] of [
      [{ kills: 1 }, '✗ killed'],
      [{ lostReplies: 1 }, '✗ reply lost: ECONNRESET'],
      [{ redeliveries: 1 }, '↻ will be delivered twice'],
    ] as const) {
      const { message } = await failureOf(sendOnce, failure);
      expect(message).toContain(sign);
      expect(message).toContain(`{ ${Object.keys(failure).join('')}: 1, schedule:`);
    }
  });

  it('lets a lease expire during a pause', async () => {
    const test: Test = async ({ run, wrap }) => {
      let lease = { owner: '', until: 0 };
      let writers = 0;
      const db = wrap({
        lock: async (owner: string) => {
          if (lease.until > Date.now()) return false;
          lease = { owner, until: Date.now() + 5000 };
          return true;
        },
        write: async () => undefined,
      });
      const work = async (owner: string) => {
        if (!(await db.lock(owner))) return;
        writers += 1;
        expect(writers, 'writers').toBe(1);
        await db.write();
        writers -= 1;
      };
      await Promise.all([run('ada', () => work('ada')), run('eve', () => work('eve'))]);
    };
    await resultOf(test, { runs: 0 });
    const { message } = await failureOf(test, { pauses: [10_000] });
    expect(message).toContain('══ 10 s pass');
  });

  it('explains a test that can’t find anything', async () => {
    const noStep = await failureOf(({ run }) => run('ada', () => Promise.resolve()));
    expect(noStep.message).toContain('made no step');
    const notAwaited = await failureOf(async ({ run, wrap }) => {
      void run('ada', wrap(counterClient()).get);
      await Promise.resolve();
    });
    expect(notAwaited.message).toContain('these tasks still run: ada');
    const outside = await failureOf(async ({ run }) => {
      await run('ada', () => new Promise(() => undefined));
    });
    expect(outside.message).toMatch(
      /They wait here: ada at src\/testing\/expect-every-interleaving\.long\.test\.ts:\d+\./,
    );
  });
});

/** Checks whether a name is free, then inserts it: two requests can do both at once. */
async function register(users: Store<string>, by: string): Promise<number> {
  if ((await users.get('x')) !== undefined) return 0;
  await users.set('x', by);
  return 1;
}

describe('the stores and queues of a test', () => {
  it('find a check and an insert separated by an await', async () => {
    const { message } = await failureOf(async (world) => {
      const users = world.store<string>('users');
      let registered = 0;
      for (const name of ['first', 'second']) {
        world.start(name, async () => {
          registered += await register(users, name);
        });
      }
      await world.finish();
      expect(registered).toBe(1);
    });
    expect(message).toContain('users.get x');
  });

  it('deliver messages in both orders, and let timers fire early', async () => {
    const seen = new Set<string>();
    await resultOf(
      async (world) => {
        const queue = world.queue<string>();
        const order: string[] = [];
        world.start('receiver', async () => {
          for (let count = 0; count < 2; count += 1) order.push(await queue.receive());
        });
        world.start('sender', () => queue.send('message'));
        world.start('timer', async () => {
          await world.sleep(1000);
          await queue.send('timeout');
        });
        await world.finish();
        seen.add(order.join());
      },
      { preemptionsMax: 1, runs: 10 },
    );
    expect([...seen].sort()).toEqual(['message,timeout', 'timeout,message']);
  });

  it('name tasks that wait forever, and pass on errors of tasks', async () => {
    const { message } = await failureOf(async (world) => {
      world.start('receiver', () => world.queue('inbox').receive());
      await world.finish();
    });
    expect(message).toContain('These tasks wait forever: receiver.');
    const { cause } = await failureOf(async (world) => {
      world.start('task', () => Promise.reject(new TypeError('broken')));
      await world.finish();
    });
    expect(cause).toBeInstanceOf(TypeError);
  });

  it('accept a rejection that the task handles', async () => {
    const answers: string[] = [];
    await resultOf(async (world) => {
      world.start('ada', async () => {
        const declined = () => Promise.reject(new Error('declined'));
        await world.call('charge', declined).catch(({ message }: Error) => answers.push(message));
      });
      await world.finish();
    });
    expect(answers).toEqual(['declined']);
  });
});
