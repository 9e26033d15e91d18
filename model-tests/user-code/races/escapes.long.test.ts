// What a killed task must not do, and the calls and clocks that could escape the schedules.
import { PGlite } from '@electric-sql/pglite';
import { execFileSync } from 'node:child_process';
import crypto from 'node:crypto';
import fs, { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { EventEmitter, once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { expectEveryInterleaving } from '../../../src/testing/index.ts';
import type { World } from '../../../src/testing/index.ts';
import { top } from '../../interfaces/cli/support/built.ts';
import { scratchProject } from '../../interfaces/cli/support/scratch-project.ts';
import { search, type Test } from './search.ts';

describe('A killed task', () => {
  const acknowledgesFirst: Test = async ({ run, wrap }) => {
    const done = { isStored: false, isAcknowledged: false };
    const queue = wrap({
      open: async () => ({ write: async () => {}, close: async () => void (done.isStored = true) }),
      acknowledge: async () => void (done.isAcknowledged = true),
    });
    await run('worker', async () => {
      const file = await queue.open();
      await file.write();
      await queue.acknowledge();
      await file.close();
    });
    expect(done).not.toEqual({ isStored: false, isAcknowledged: true });
  };

  it("doesn't flush its buffer", async () => {
    await expect(search(acknowledgesFirst, { kills: 1 })).rejects.toThrow('killed');
  });

  it('closes its fakes only in a schedule of edition 2', async () => {
    const error = await search(acknowledgesFirst, { kills: 1 }).catch((error: unknown) => error);
    const { schedule } = error as { schedule: number[] };
    await expect(search(acknowledgesFirst, { kills: 1, schedule })).rejects.toThrow('killed');
    const older = { kills: 1, schedule: schedule.with(-1, 2) };
    expect(await expectEveryInterleaving(acknowledgesFirst, older)).toBe(1);
  });

  function locking(endsSession: boolean): Test {
    return async ({ run, wrap, onKill }) => {
      let isLocked = false;
      const locks = wrap({
        work: async () => {},
        async withLock(job: () => Promise<void>) {
          isLocked = true;
          const cancel = endsSession ? onKill(() => void (isLocked = false)) : undefined;
          try {
            await job();
          } finally {
            cancel?.();
            isLocked = false;
          }
        },
      });
      await run('worker', () => locks.withLock(() => locks.work()));
      expect(isLocked).toBe(false);
    };
  }

  it("keeps a fake's lock, unless the fake says otherwise", async () => {
    await expect(search(locking(false), { kills: 1 })).rejects.toThrow('killed');
    expect((await search(locking(true), { kills: 1 })).isComplete).toBe(true);
  });

  it('reaches no fake while it unwinds from a real request', async () => {
    const server = createServer((_, response) => response.end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    const test: Test = async ({ run, wrap }) => {
      let isLocked = false;
      const lock = wrap({
        take: async () => void (isLocked = true),
        free: () => void (isLocked = false),
      });
      await run('worker', async () => {
        await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/first`);
        try {
          await lock.take();
          await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/second`);
        } finally {
          lock.free();
        }
      });
      expect(isLocked).toBe(false);
    };
    await expect(search(test, { kills: 1 })).rejects.toThrow('killed');
  });

  it("rolls back PGlite's transaction behind the user's own function", async () => {
    const database = new PGlite();
    onTestFinished(() => database.close());
    await database.exec('create table items (n int)');
    const transactions: readonly PGlite['transaction'][] = [
      database.transaction.bind(database),
      (work) => database.transaction(async (inner) => (await inner.query('select 1'), work(inner))),
      (work) => database.transaction((inner) => inner.query('select 1').then(() => work(inner))),
    ];
    for (const atomically of transactions) {
      const test: Test = async ({ run, wrap }) => {
        await database.exec('delete from items');
        const items = wrap({ atomically });
        await run('worker', () =>
          items.atomically(async (transaction) => {
            await transaction.query('insert into items values (1)');
            await transaction.query('insert into items values (2)');
          }),
        );
        expect((await database.query('select * from items')).rows).not.toHaveLength(1);
      };
      expect((await search(test, { kills: 1 })).endedBy).toBe('all schedules');
    }
  });

  it.each(['subscribe', 'on'] as const)('hears no event after %s', async (method) => {
    class Bus extends EventEmitter {
      async subscribe(event: string, listener: () => void) {
        this.on(event, listener);
      }
      async publish(event: string) {
        await Promise.all(this.listeners(event).map(async (listener) => listener()));
      }
    }
    const test: Test = async ({ run, wrap, onKill }) => {
      const bus = wrap(new Bus());
      let isDead = false;
      const consume = async () => {
        onKill(() => void (isDead = true));
        await bus[method]('order', () => expect(isDead).toBe(false));
        await bus.publish('ready');
      };
      const produce = () => sleep(2000).then(() => bus.publish('order'));
      await Promise.all([run('consumer', consume), run('producer', produce)]);
    };
    expect((await search(test, { kills: 1 })).isComplete).toBe(true);
  });

  it.each<[string, (expire: () => void) => void | Promise<void>]>([
    ['setTimeout', (expire) => void setTimeout(expire, 30_000)],
    ['a sleep', (expire) => sleep(30_000).then(expire)],
  ])('loses its session on the virtual clock, after %s', async (_, later) => {
    const test: Test = async ({ run, wrap, onKill }) => {
      let isLocked = false;
      const locks = wrap({
        async take() {
          if (isLocked) return undefined;
          isLocked = true;
          const cancel = onKill(() => later(() => void (isLocked = false)));
          return { free: async () => (cancel(), void (isLocked = false)) };
        },
      });
      const worker = async () => {
        const lock = (await locks.take()) ?? (await sleep(40_000).then(() => locks.take()));
        await lock!.free();
      };
      await run('worker', worker, { restart: true });
    };
    expect((await search(test, { kills: 1 })).isComplete).toBe(true);
  });

  it.each(['at once', 'in a callback'])(
    'keeps its lock in a lazy query that it returns %s',
    async (how) => {
      const test: Test = async ({ run, wrap }) => {
        let isLocked = false;
        const locks = wrap({
          async withLock(work: () => PromiseLike<unknown>) {
            isLocked = true;
            await (how === 'at once' ? work() : Promise.resolve().then(work));
            isLocked = false;
          },
        });
        const query = { then: (resolve: () => void) => resolve() } as PromiseLike<void>;
        const database = wrap({ update: () => query });
        await run('worker', () => locks.withLock(() => database.update()));
        expect(isLocked).toBe(false);
      };
      await expect(search(test, { kills: 1, runs: 0 })).rejects.toThrow('killed');
    },
  );
});

describe('A wrapped client', () => {
  class Counter {
    count = 0;
    async add() {
      this.count += 1;
    }
  }

  it.each<
    [string, (wrap: World['wrap'], counter: Counter) => Pick<Counter, 'add'> | Promise<Counter>]
  >([
    ['a field', (wrap, counter) => wrap({ counter }).counter],
    [
      'a getter',
      (wrap, counter) =>
        wrap({
          get counter() {
            return counter;
          },
        }).counter,
    ],
    ['a list', (wrap, counter) => wrap({ shards: [{ counter }] }).shards[0]!.counter],
    ['three levels', (wrap, counter) => wrap({ v1: { own: { add: () => counter.add() } } }).v1.own],
    [
      'a result',
      async (wrap, counter) => (await wrap({ open: async () => ({ counter }) }).open()).counter,
    ],
  ])('has steps behind %s', async (_, reach) => {
    const test: Test = async ({ run, wrap }) => {
      const real = new Counter();
      const counter = await reach(wrap, real);
      await run('worker', () => counter.add().then(() => counter.add()));
      expect(real.count).not.toBe(1);
    };
    await expect(search(test, { kills: 1 })).rejects.toThrow('killed');
  });

  it('makes the search incomplete if it keeps clients in a Map', async () => {
    const test: Test = async ({ run, wrap, call }) => {
      const { shards } = wrap({ shards: new Map([['eu', new Counter()]]) });
      await run('worker', () => call('start', () => {}).then(() => shards.get('eu')!.add()));
    };
    expect((await search(test)).text).toContain('not complete, because a wrapped Map');
  });

  it('has a step for each item of an asynchronous generator', async () => {
    const test: Test = async ({ run, wrap }) => {
      const table = wrap({
        async *scan() {
          yield* [1, 2];
        },
      });
      const rows: number[] = [];
      await run('worker', async () => {
        for await (const row of table.scan()) rows.push(row);
      });
      expect(rows).not.toEqual([1]);
    };
    await expect(search(test, { kills: 1 })).rejects.toThrow('killed');
  });

  it.each<[string, (client: { get(): unknown }) => unknown]>([
    ['spies', (client) => vi.spyOn(client, 'get')],
    ['bound methods', (client) => (client.get = client.get.bind(client))],
  ])('tells %s of the same name apart', async (_, disguise) => {
    const test: Test = async ({ run, wrap }) => {
      const real = [{ get: () => Promise.resolve(1) }, { get: () => 5 }] as const;
      real.forEach(disguise);
      const database = wrap(real[0]);
      const settings = wrap(real[1]);
      await run('worker', async () => expect((await database.get()) + settings.get()).toBe(6));
    };
    expect((await search(test)).isComplete).toBe(true);
  });
});

describe('A saved clock', () => {
  const { now } = Date;
  const { hrtime, uptime } = process;
  const { instant } = Temporal.Now;
  const dates = new Intl.DateTimeFormat('sv', {
    dateStyle: 'short',
    timeStyle: 'medium',
    timeZone: 'UTC',
  });
  const clocks = {
    'Intl format': () => Date.parse(`${dates.format()}Z`),
    'Intl formatToParts': () =>
      Date.parse(
        `${dates
          .formatToParts()
          .map(({ value }) => value)
          .join('')}Z`,
      ),
    'performance.mark': () => performance.mark('step').startTime,
    randomUUIDv7: () => parseInt(crypto.randomUUIDv7().replace('-', '').slice(0, 12), 16),
    'Date.now': now,
    'performance.now': performance.now.bind(performance),
    'process.hrtime': () => 1000 * hrtime()[0],
    'process.hrtime.bigint': () => Number(hrtime.bigint()) / 1e6,
    'process.uptime': () => 1000 * uptime(),
    'Temporal.Now.instant': () => instant().epochMilliseconds,
  };

  it.each(Object.entries(clocks))('follows a pause: %s', async (_, read) => {
    const test: Test = async ({ run, call }) => {
      await run('worker', async () => {
        const startMs = read();
        await call('work', () => {});
        expect(read() - startMs).toBeLessThan(500_000);
      });
    };
    await expect(search(test, { pauses: [1_000_000] })).rejects.toThrow('to be less than');
  });

  /** The output of a test whose module has saved a clock, as `now`, before the import. */
  function outputWith(clock: string, body: string): string {
    const project = scratchProject({
      'lease.js': `export const now = ${clock};`,
      'test.js': `import { now } from './lease.js';
        import { expectEveryInterleaving } from ${JSON.stringify(pathToFileURL(join(top, 'dist/testing.js')))};
        const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
        await expectEveryInterleaving(async ({ run, call }) => { ${body} });`,
    });
    return String(execFileSync(process.execPath, ['test.js'], { cwd: project.at('.') }));
  }

  it.each(['Date.now', 'performance.now.bind(performance)', 'process.hrtime.bigint'])(
    'is named if it was saved before the import: %s',
    (clock) => {
      const body = "await run('worker', async () => now() && sleep(10_000));";
      expect(outputWith(clock, body)).toContain(
        'not complete, because worker reads the real clock',
      );
    },
  );

  it('is named if only the loser of a race reads it', () => {
    const body = `let isLocked = false;
      const job = async () => {
        if (await call('test', () => isLocked)) return now() && sleep(10_000);
        await call('lock', () => (isLocked = true));
        await call('free', () => (isLocked = false));
      };
      await Promise.all([run('ada', job), run('eve', job)]);`;
    expect(outputWith('Date.now', body)).toContain('reads the real clock');
  });

  it('is followed or named if the CommonJS copy runs the test, as it does without XState', () => {
    const project = scratchProject({
      'early.js': 'export const { now } = Date;',
      'test.js': `import { now as early } from './early.js';
        import ${JSON.stringify(pathToFileURL(join(top, 'dist/testing.js')))};
        const { now: late } = Date;
        const { default: testing } = await import(${JSON.stringify(pathToFileURL(join(top, 'dist/testing.cjs')))});
        await testing.expectEveryInterleaving(({ run }) => run('worker', async () => {
          const startMs = early() && late();
          await new Promise((resolve) => setTimeout(resolve, 60_000));
          if (late() - startMs < 60_000) throw new Error('The clock stood still.');
        }));`,
    });
    const output = execFileSync(process.execPath, ['test.js'], { cwd: project.at('.') });
    expect(String(output)).toContain('not complete, because worker reads the real clock');
  });

  it('is not named if it is controlled', () => {
    const clock =
      '() => (console.time(), console.timeEnd(), Date.now() + performance.now() + process.hrtime()[0])';
    const body = "await run('worker', async () => now() && sleep(10_000));";
    expect(outputWith(clock, body)).toContain(': complete');
  });
});

describe('A synchronous call', () => {
  function twice(effect: (world: World) => () => unknown): Test {
    return async (world) => {
      const act = effect(world);
      const job = async () => {
        await world.call('authorize', () => {});
        await act();
      };
      await Promise.all([world.run('first', job), world.run('second', job)]);
    };
  }
  const inserting = () => {
    const database = new DatabaseSync(':memory:');
    database.exec('create table orders (n int)');
    const insert = database.prepare('insert into orders values (1)');
    return () => insert.run();
  };

  it('of node:sqlite makes the search incomplete, unless it is a step', async () => {
    expect((await search(twice(inserting))).text).toContain(
      'not complete, because the synchronous calls of node:sqlite were not scheduled',
    );
    const asStep = twice(({ call }) => {
      const insert = inserting();
      return () => call('insert', insert);
    });
    expect((await search(asStep)).isComplete).toBe(true);
  });

  it("of node:sqlite's tag store makes the search incomplete", async () => {
    const tagging = () => {
      const sql = new DatabaseSync(':memory:').createTagStore();
      return () => sql.get`select 1`;
    };
    expect((await search(twice(tagging))).text).toContain('node:sqlite were not scheduled');
  });

  it.each<[string, (world: World, insert: () => unknown) => Promise<unknown>]>([
    [
      'in the callback of a step',
      ({ wrap }, insert) => wrap({ span: async (work: () => unknown) => work() }).span(insert),
    ],
    [
      'beside a pending step',
      ({ call }, insert) =>
        Promise.all([call('wait', () => sleep(5000)), sleep(2000).then(insert)]),
    ],
  ])('of node:sqlite is noticed %s', async (_, act) => {
    const test = twice((world) => () => act(world, insert));
    const insert = inserting();
    expect((await search(test)).text).toContain('node:sqlite were not scheduled');
  });

  const { writeFileSync: saved } = fs;
  it.each<[string, (file: string, descriptor: number) => unknown]>([
    ['writeFileSync', (file) => writeFileSync(file, `${readFileSync(file).length}`)],
    ['writeFileSync', (file) => saved(file, Buffer.from('1'))],
    ['openSync', (file) => fs.closeSync(fs.openSync(file, 'w'))],
    ['writeSync', (_, descriptor) => fs.writeSync(descriptor, '1', 0)],
    ['', (file, descriptor) => fs.writeSync(descriptor, readFileSync(file).subarray(0, 1))],
  ])(
    'makes the search incomplete only if it changes a file and is no log: %s',
    async (name, act) => {
      const folder = mkdtempSync(join(tmpdir(), 'faultline-'));
      const file = join(folder, 'count');
      const descriptor = fs.openSync(file, 'w');
      onTestFinished(() => (fs.closeSync(descriptor), fs.rmSync(folder, { recursive: true })));
      const { text } = await search(twice(() => () => act(file, descriptor)));
      expect(text).toContain(
        name ? `the synchronous calls of fs.${name} were not scheduled` : ': complete',
      );
    },
  );
});

describe('A right test passes', () => {
  it('if a fake chains the promise of a killed listener', () =>
    expectEveryInterleaving(
      async ({ run, wrap }) => {
        const listeners: (() => Promise<void>)[] = [];
        const bus = wrap({
          subscribe: (listener: () => Promise<void>) => void listeners.push(listener),
          async ping() {},
          publish: async () => Promise.all(listeners.map((one) => one().then(() => 'heard'))),
        });
        const listening = run('listener', async () => {
          bus.subscribe(async () => {});
          await bus.ping();
        });
        await Promise.all([listening, run('publisher', () => bus.publish())]);
        expect(listeners.length).toBeLessThanOrEqual(1);
      },
      { kills: 1 },
    ));

  it('if it changes a wrapped list of clients', () =>
    expectEveryInterleaving(async ({ run, wrap }) => {
      const client = () => ({ async query() {} });
      const fake = { idle: [client()], groups: [{ own: client() }], async ping() {} };
      const pool = wrap(fake);
      await run('a', async () => {
        await pool.idle.shift()!.query();
        pool.groups.push({ own: client() });
      });
      expect([fake.idle.length, fake.groups.length]).toEqual([0, 2]);
    }));

  it('if it measures the time since a mark', () =>
    expectEveryInterleaving(({ run }) =>
      run('a', async () => {
        await sleep(60_000);
        performance.mark('start');
        await sleep(5000);
        const measures = [
          performance.measure('took', 'start'),
          performance.measure('took', { start: 'start' }),
        ];
        for (const { duration } of measures) expect(duration).toBeGreaterThanOrEqual(4999);
      }),
    ));
});
