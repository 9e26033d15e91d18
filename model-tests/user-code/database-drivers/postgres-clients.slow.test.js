import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { PrismaPg } from '@prisma/adapter-pg';
import { eq } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { integer, pgTable } from 'drizzle-orm/pg-core';
import knex from 'knex';
import { Kysely, PostgresDialect } from 'kysely';
import pg from 'pg';
import postgres from 'postgres';
import { DataTypes, Sequelize } from 'sequelize';
import { DataSource, EntitySchema } from 'typeorm';
import { DATABASE_URL, expectLostUpdate, expectRace, twice } from './expectations.js';
import { PrismaClient } from './node_modules/.generated/prisma/index.js';

const pool = new pg.Pool({ connectionString: DATABASE_URL });
await pool.query('drop table if exists counter; create table counter (id int primary key, n int)');
after(() => pool.end());

const reset = () => pool.query('delete from counter; insert into counter values (1, 0)');
const read = async () => (await pool.query('select n from counter')).rows[0].n;

/** @param increment - Reads and writes in a transaction, with or without a row lock. */
function expectLockNeeded(increment) {
  return expectLostUpdate({
    reset,
    read,
    racy: () => increment(false),
    safe: () => increment(true),
  });
}

test('pg', async () => {
  const message = await expectLockNeeded(async (locks) => {
    const client = await pool.connect();
    try {
      await client.query('begin');
      const { rows } = await client.query(`select n from counter ${locks ? 'for update' : ''}`);
      await client.query('update counter set n = $1', [rows[0].n + 1]);
      await client.query('commit');
    } finally {
      client.release();
    }
  });
  assert.match(
    message,
    /● select n from counter → n=0[^]*● update counter set n = \$1 \[1\] → 1 row/,
  );
  assert.equal(pool.idleCount, pool.totalCount);
});

test('postgres.js', async (t) => {
  // The server declines TLS, so the same socket goes on without it.
  const sql = postgres(DATABASE_URL, { ssl: 'prefer' });
  t.after(() => sql.end());
  await expectLockNeeded((locks) =>
    sql.begin(async (tx) => {
      const [{ n }] = await tx`select n from counter ${locks ? tx`for update` : tx``}`;
      await tx`update counter set n = ${n + 1}`;
    }),
  );
});

test('Prisma', async (t) => {
  const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: DATABASE_URL }) });
  t.after(() => prisma.$disconnect());
  const increment = (db, locks) =>
    db.$transaction(async (tx) => {
      if (locks) await tx.$queryRaw`select id from counter for update`;
      const { n } = await tx.counter.findUniqueOrThrow({ where: { id: 1 } });
      await tx.counter.update({ where: { id: 1 }, data: { n: n + 1 } });
    });
  await expectLockNeeded((locks) => increment(prisma, locks));
  await expectRace(async ({ run, wrap }) => {
    await reset();
    await twice(run, () => increment(wrap(prisma), false));
    assert.equal(await read(), 2, 'lost');
  }, /lost/);
});

test('Drizzle', async () => {
  const db = drizzle(pool);
  const counter = pgTable('counter', { id: integer(), n: integer() });
  await expectLockNeeded((locks) =>
    db.transaction(async (tx) => {
      const query = tx.select().from(counter).where(eq(counter.id, 1));
      const [{ n }] = await (locks ? query.for('update') : query);
      await tx.update(counter).set({ n: n + 1 });
    }),
  );
});

test('Kysely', async () => {
  const db = new Kysely({ dialect: new PostgresDialect({ pool }) });
  await expectLockNeeded((locks) =>
    db.transaction().execute(async (tx) => {
      const query = tx.selectFrom('counter').select('n');
      const { n } = await (locks ? query.forUpdate() : query).executeTakeFirstOrThrow();
      await tx
        .updateTable('counter')
        .set({ n: n + 1 })
        .execute();
    }),
  );
});

test('knex', async (t) => {
  const db = knex({ client: 'pg', connection: DATABASE_URL });
  t.after(() => db.destroy());
  await expectLockNeeded((locks) =>
    db.transaction(async (tx) => {
      const { n } = await (locks ? tx('counter').forUpdate() : tx('counter')).first();
      await tx('counter').update({ n: n + 1 });
    }),
  );
});

test('TypeORM', async (t) => {
  const columns = { id: { type: 'int', primary: true }, n: { type: 'int' } };
  const Counter = new EntitySchema({ name: 'counter', columns });
  const db = new DataSource({ type: 'postgres', url: DATABASE_URL, entities: [Counter] });
  await db.initialize();
  t.after(() => db.destroy());
  await expectLockNeeded((locks) =>
    db.transaction(async (tx) => {
      const lock = locks ? { mode: 'pessimistic_write' } : undefined;
      const { n } = await tx.findOneOrFail(Counter, { where: { id: 1 }, lock });
      await tx.update(Counter, 1, { n: n + 1 });
    }),
  );
});

test('Sequelize', async (t) => {
  const db = new Sequelize(DATABASE_URL, { logging: false });
  const options = { tableName: 'counter', timestamps: false };
  const Counter = db.define('counter', { n: DataTypes.INTEGER }, options);
  // It warns of each commit that a kill prevents.
  t.mock.method(console, 'warn', () => undefined);
  t.after(() => db.close());
  await expectLockNeeded((lock) =>
    db.transaction(async (transaction) => {
      const row = await Counter.findByPk(1, { transaction, lock });
      await row.update({ n: row.n + 1 }, { transaction });
    }),
  );
});
