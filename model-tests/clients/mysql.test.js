import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import mysql from 'mysql2/promise';
import { expectLostUpdate, expectNoRace, expectRace, MYSQL_URL, twice } from './expectations.js';

const pool = mysql.createPool(MYSQL_URL);
await pool.query('create or replace table counter (id int primary key, n int)');
await pool.query('create or replace table leaders (name text)');
after(() => pool.end());

const counter = {
  reset: () => pool.query('replace into counter values (1, 0)'),
  read: async () => (await pool.query('select n from counter'))[0][0].n,
};

async function withConnection(work) {
  const connection = await pool.getConnection();
  try {
    await work(connection);
  } finally {
    connection.release();
  }
}

for (const method of ['query', 'execute']) {
  test(`mysql2 with ${method}`, async () => {
    const increment = (lock) => () =>
      withConnection(async (db) => {
        await db.beginTransaction();
        const [[{ n }]] = await db[method](`select n from counter where id = ? ${lock}`, [1]);
        await db[method]('update counter set n = ?', [n + 1]);
        await db.commit();
      });
    const safe = increment('for update');
    const message = await expectLostUpdate({ ...counter, racy: increment(''), safe });
    assert.match(message, /● select n from counter where id = (1|\? \[1\])/);
  });
}

test('a task waits for a named lock', () =>
  expectNoRace(
    async ({ run }) => {
      await counter.reset();
      const ends = await twice(run, async () => {
        await withConnection(async (db) => {
          await db.query("select get_lock('counter', 60)");
          await db.query('update counter set n = ?', [(await counter.read()) + 1]);
          await db.query("select release_lock('counter')");
        });
        return true;
      });
      assert.ok((await counter.read()) >= ends.filter(Boolean).length);
    },
    { kills: 1, preemptionsMax: 1 },
  ));

test('two statements that check and insert overlap under READ COMMITTED', () =>
  expectRace(async ({ run }) => {
    await pool.query('delete from leaders');
    await twice(run, (name) =>
      withConnection(async (db) => {
        await db.query('set session transaction isolation level read committed');
        await db.query('insert into leaders select ? where not exists (select 1 from leaders)', [
          name,
        ]);
      }),
    );
    assert.equal((await pool.query('select * from leaders'))[0].length, 1, 'two leaders');
  }, /two leaders/));
