// Requests that last or overlap: cursors, slow queries and pipelines.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import Cursor from 'pg-cursor';
import postgres from 'postgres';
import { brief, DATABASE_URL, expectRace, resultOf, twice } from './expectations.js';

const uses = {
  'a cursor': async (client) => {
    const cursor = client.query(new Cursor('select generate_series(1, 2)'));
    try {
      while ((await cursor.read(1)).length > 0);
    } finally {
      await cursor.close();
    }
  },
  'the pause before a retry': (client) => client.query('select 1').catch(() => sleep(60_000)),
  'an interval': async (client) => {
    await client.query('select 1').catch(() => undefined);
    let timer;
    await new Promise((resolve) => (timer = setInterval(resolve, 60_000)));
    clearInterval(timer);
  },
  'a long sleep': async (client) => {
    await client.query('select 1');
    await sleep(3_600_000);
    await client.query('select 2');
  },
};

for (const [name, use] of Object.entries(uses)) {
  test(`a task that is killed in ${name} gives back its connection`, async () => {
    const pool = new pg.Pool({ connectionString: DATABASE_URL, max: 1 });
    pool.on('connect', (client) => client.on('error', () => undefined));
    const work = async () => {
      const client = await pool.connect();
      await use(client).finally(() => client.release());
    };
    await resultOf(
      ({ run }) =>
        twice(run, work)
          .then(() => pool.connect())
          .then((client) => client.release()),
      {
        ...brief,
        kills: 1,
      },
    );
    assert.equal(pool.idleCount, pool.totalCount);
    await pool.end();
  });
}

test('a slow query is named if the tasks read the clock, and takes its time in a free run', async (t) => {
  const pool = new pg.Pool({ connectionString: DATABASE_URL });
  t.after(() => pool.end());
  const query = () => pool.query('select pg_sleep(0.25)');
  const leased = async () => {
    const until = Date.now() + 200;
    await query();
    assert.ok(Date.now() < until, 'the lease has ended');
  };
  const search = (task, options) => resultOf(({ run }) => run('ada', task), options);
  assert.match((await search(leased, brief)).text, /not complete.*pg_sleep/);
  assert.equal((await search(query, brief)).isComplete, true);
  const series = async () => {
    for (let count = 0; count < 4; count += 1)
      await pool.query('select pg_sleep(0.03), $1::bigint', [Date.now()]);
  };
  assert.match((await search(series, { freeRuns: 10 })).text, /not complete.*pg_sleep/);
  await assert.rejects(search(leased), /the lease has ended/);
});

test('with postgres.js, a row has its own line of code, or none', async (t) => {
  const sql = postgres(DATABASE_URL);
  t.after(() => sql.end());
  const helper = async () => await sql`select 'two', ${1}::int`;
  const work = async () => {
    await sql`select 'one'`;
    await helper();
    const third = sql`select 'three'`.execute();
    await sql`select 'four'`;
    await third;
    await sql.begin(async (transaction) => {
      await transaction`select 'five'`;
      const sixth = transaction`select 'six'`.execute();
      await transaction`select 'seven'`;
      await sixth;
    });
  };
  await work();
  const { message } = await expectRace(
    ({ run }) => run('ada', work).then(() => assert.fail('drawn')),
    /drawn/,
  );
  const lines = readFileSync(new URL(import.meta.url), 'utf8').split('\n');
  const rows = [...message.matchAll(/● (select '\w+').*\.js:(\d+)/g)];
  assert.ok(rows.length >= 3, message);
  for (const [, query, line] of rows) assert.ok(lines[line - 1].includes(query), message);
});
