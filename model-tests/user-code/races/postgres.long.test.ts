import { drizzle } from 'drizzle-orm/node-postgres';
import { sql } from 'drizzle-orm';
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
