import { drizzle } from 'drizzle-orm/node-postgres';
import { sql } from 'drizzle-orm';
import { EventEmitter } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Pool } from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { expectEveryInterleaving, type World } from '../../../src/testing/index.ts';
import { postgres, startPostgres } from './postgres-server.ts';
import { search, type Test } from './search.ts';
import * as seats from './seats.ts';

describe.runIf(postgres)('A service with a real PostgreSQL', () => {
  let pool: Pool;
  let stop = () => Promise.resolve();

  beforeAll(async () => {
    const server = await startPostgres(postgres ?? '');
    pool = new Pool(server.address);
    stop = async () => {
      await pool.end();
      await server.stop();
    };
    await pool.query(seats.schema);
  });
  afterAll(() => stop());

  const reserveTwice =
    (reserve: typeof seats.reserve) =>
    async ({ run, wrap }: World): Promise<void> => {
      await pool.query('delete from seats');
      await pool.query('insert into seats values (1, null)');
      const db = wrap(pool);
      const answers = await Promise.all([
        run('ada', () => reserve(db, 1, 'ada')),
        run('eve', () => reserve(db, 1, 'eve')),
      ]);
      expect(answers.filter(Boolean), 'reservations').toHaveLength(1);
    };

  it('refuses a transaction on several connections', async () => {
    await expect(expectEveryInterleaving(reserveTwice(seats.reserve))).rejects.toThrow(
      'begun through a pool',
    );
  });

  it.each(['select * from seats', 'delete from seats'])(
    'names a request that the test has not awaited: %s',
    async (statement) => {
      const client = new Client(pool.options);
      await client.connect();
      onTestFinished(() => client.end());
      const test: Test = async ({ run }) => {
        const early = client.query(statement);
        await run('worker', () => pool.query('select 1'));
        await early;
      };
      expect((await search(test)).text).toContain(`because "${statement}" was not scheduled`);
    },
  );

  it("names a pool's timeout that would have expired, but not that of an idle connection", async () => {
    const small = new Pool({ ...pool.options, max: 1, connectionTimeoutMillis: 5000 });
    onTestFinished(() => small.end());
    const twice =
      (job: () => Promise<unknown>): Test =>
      async ({ run }) =>
        void (await Promise.all([run('ada', job), run('eve', job)]));
    const holding = (ms: number) => async () => {
      const client = await small.connect();
      await client.query('select 1');
      await sleep(ms);
      client.release();
    };
    const overdue = 'blocked for longer than a timeout of 5000 ms';
    const quick = { preemptionsMax: 1, freeRuns: 0 };
    expect((await search(twice(holding(6000)), quick)).text).toContain(overdue);
    expect((await search(twice(holding(0)), { ...quick, pauses: [6000] })).text).toContain(overdue);
    const idling = () => small.query('select 1').then(() => sleep(60_000));
    expect((await search(twice(idling), quick)).isComplete).toBe(true);
  });

  const killing = { kills: 1, preemptionsMax: 1, freeRuns: 0, timeMaxMs: 20_000 };

  it.each<[string, (wrap: World['wrap'], small: Pool) => Promise<void>]>([
    [
      'a fake comes first in its cleanup',
      async (wrap, small) => {
        const metrics = wrap({ flush: async () => {} });
        const client = await small.connect();
        try {
          await client.query('select 1');
        } finally {
          await metrics.flush();
          client.release();
        }
      },
    ],
    [
      'it has no cleanup',
      async (_, small) => {
        const client = await small.connect();
        await client.query('select 1');
        client.release();
      },
    ],
    [
      'a wrapped layer holds it',
      async (wrap, small) => {
        const begin = async () => {
          const client = await small.connect();
          return { add: () => client.query('select 1'), dispose: async () => client.release() };
        };
        const unit = await wrap({ begin }).begin();
        await unit.add().finally(() => unit.dispose());
      },
    ],
  ])("frees a killed task's place in the pool although %s", async (_, job) => {
    const small = new Pool({ ...pool.options, max: 1 });
    onTestFinished(() => small.end());
    const test: Test = async ({ run, wrap }) => {
      await run('worker', () => job(wrap, small), { restart: true });
      await small.query('select 1');
    };
    expect((await search(test, killing)).endedBy).toBe('all schedules');
  });

  it.each(['a chain of calls', 'a wrapped layer'])(
    "closes a killed task's own connection behind %s",
    async (how) => {
      let openCount = 0;
      const test: Test = async ({ run, wrap }) => {
        expect(openCount).toBe(0);
        const metrics = wrap({ counter: () => ({ add() {} }) });
        await run('worker', async () => {
          const client = new Client(pool.options);
          const own = {
            add: () => client.query('select 1'),
            dispose: async () => ((openCount -= 1), client.end()),
          };
          const unit = how === 'a wrapped layer' ? wrap(own) : own;
          await client.connect();
          openCount += 1;
          try {
            await unit.add();
          } finally {
            metrics.counter().add();
            await unit.dispose();
          }
        });
      };
      expect((await search(test, killing)).endedBy).toBe('all schedules');
    },
  );

  class Writer extends EventEmitter {
    readonly pool = pool;
    isFlushed = false;
    query = (text: string) => this.pool.query(text);
    close = async () => void (this.isFlushed = true);
    [Symbol.dispose] = () => void this.close();
    [Symbol.asyncDispose] = this.close;
  }

  it.each<[string, (writer: Writer) => Promise<unknown>]>([
    ['close', (writer) => writer.query('delete from seats').then(() => writer.close())],
    ['finally', (writer) => pool.query('delete from seats').finally(() => writer.close())],
    [
      'using',
      async (writer) => {
        using own = writer;
        await own.query('delete from seats');
      },
    ],
    [
      'await using',
      async (writer) => {
        await using own = writer;
        await own.query('delete from seats');
      },
    ],
  ])("doesn't flush a killed task's fake that holds the pool: %s", async (_, job) => {
    const test: Test = async ({ run, wrap }) => {
      await pool.query('delete from seats; insert into seats values (1, null)');
      const writer = new Writer();
      const files = wrap({ open: async () => writer });
      await run('worker', async () => job(await files.open()));
      const { rowCount } = await pool.query('select * from seats');
      expect(rowCount === 1 || writer.isFlushed, 'is flushed').toBe(true);
    };
    await expect(search(test, killing)).rejects.toThrow('is flushed');
  });

  it('lets a task wait for a lock', async () => {
    const schedules = await expectEveryInterleaving(reserveTwice(seats.reserveSafely), {
      preemptionsMax: 1,
      runs: 0,
      timeMaxMs: 60_000,
    });
    expect(schedules).toBeGreaterThan(10);
  });

  it('finds a lost update between transactions of an ORM', async () => {
    const withdraw = async (db: ReturnType<typeof drizzle>, amount: number) =>
      db.transaction(async (tx) => {
        const { rows } = await tx.execute<{ total: number }>(sql`select total from stock`);
        await tx.execute(sql`update stock set total = ${(rows[0]?.total ?? 0) - amount}`);
      });
    await pool.query('create table stock (total int)');
    const test = expectEveryInterleaving(async ({ run, wrap }) => {
      await pool.query('delete from stock');
      await pool.query('insert into stock values (10)');
      const db = drizzle(wrap(pool));
      await Promise.all([run('ada', () => withdraw(db, 1)), run('eve', () => withdraw(db, 2))]);
      const { rows } = await pool.query('select total from stock');
      expect(rows).toEqual([{ total: 7 }]);
    });
    await expect(test).rejects.toThrow('select total from stock');
  });
});
