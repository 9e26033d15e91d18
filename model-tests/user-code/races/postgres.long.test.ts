import { drizzle } from 'drizzle-orm/node-postgres';
import { sql } from 'drizzle-orm';
import { Pool } from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { expectEveryInterleaving, type World } from '../../../src/testing/index.ts';
import { postgres, startPostgres } from './postgres-server.ts';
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
