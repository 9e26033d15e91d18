import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import knex from 'knex';
import pg from 'pg';
import postgres from 'postgres';
import { brief, DATABASE_URL, expectNoRace, expectRace, resultOf, twice } from './expectations.js';

const newPool = (options) => new pg.Pool({ connectionString: DATABASE_URL, ...options });
const pool = newPool();
await pool.query(`drop table if exists doctors, leaders;
  create table doctors (name text, is_on_call boolean); create table leaders (name text)`);
after(() => pool.end());

const count = async (from) =>
  Number((await pool.query(`select count(*) from ${from}`)).rows[0].count);
const resetDoctors = () =>
  pool.query("delete from doctors; insert into doctors values ('ada', true), ('eve', true)");

async function inTransaction(db, begin, work) {
  const client = await db.connect();
  try {
    await client.query(begin);
    await work(client);
    await client.query('commit');
  } catch (error) {
    await client.query('rollback');
    throw error;
  } finally {
    client.release();
  }
}

test('two statements that check and insert can overlap', async () => {
  const claim =
    (suffix) =>
    async ({ run }) => {
      await pool.query('delete from leaders');
      const sql = `insert into leaders select $1 where not exists (select from leaders) ${suffix}`;
      await twice(run, (name) => pool.query(sql, [name]));
      assert.equal(await count('leaders'), 1, 'two leaders');
    };
  await expectRace(claim(''), /two leaders[^]*not yet committed[^]*● commits/);
  await pool.query('delete from leaders; create unique index one on leaders ((true))');
  await expectNoRace(claim('on conflict do nothing'));
  await pool.query('drop index one');
});

test('write skew needs serializable transactions', async () => {
  const leave =
    'update doctors set is_on_call = false where name = $1 and (select count(*) from doctors where is_on_call) > 1';
  const both =
    (work) =>
    async ({ run }) => {
      await resetDoctors();
      await twice(run, work);
      assert.ok((await count('doctors where is_on_call')) > 0, 'no doctor');
    };
  const at = (level) => (name) =>
    inTransaction(pool, `begin isolation level ${level}`, (tx) => tx.query(leave, [name])).catch(
      (error) => assert.equal(error.code, '40001'),
    );
  await expectRace(
    both((name) => pool.query(leave, [name])),
    /no doctor/,
  );
  await expectRace(both(at('repeatable read')), /no doctor/);
  await expectNoRace(both(at('serializable')));
});

test('a deadlock ends with the error of the server', async () => {
  await expectRace(async ({ run }) => {
    await resetDoctors();
    await twice(run, (name) =>
      inTransaction(pool, "begin; set local deadlock_timeout = '50ms'", async (tx) => {
        for (const row of name === 'ada' ? ['ada', 'eve'] : ['eve', 'ada']) {
          await tx.query('select from doctors where name = $1 for update', [row]);
        }
      }),
    );
  }, /deadlock detected[^]*waits for a lock/);
});

test('a late reply fills a cache with an old value', async () => {
  await expectRace(async ({ run }) => {
    await pool.query('delete from leaders');
    let cached;
    const write = async () => {
      await pool.query("insert into leaders values ('eve')");
      cached = undefined;
    };
    await Promise.all([
      run('reader', async () => (cached = await count('leaders'))),
      run('writer', write),
    ]);
    assert.notEqual(cached, 0, 'stale');
  }, /stale[^]*◄ result of select/);
});

test('a worker that looks before it listens sleeps forever', async (t) => {
  const listener = new pg.Client({ connectionString: DATABASE_URL });
  await listener.connect();
  t.after(() => listener.end());
  const wait =
    (listensFirst) =>
    async ({ run }) => {
      await pool.query('delete from leaders');
      await listener.removeAllListeners('notification').query('unlisten *');
      const worker = async () => {
        const woken = new Promise((resolve) => listener.once('notification', resolve));
        if (listensFirst) await listener.query('listen news');
        if ((await count('leaders')) > 0) return;
        if (!listensFirst) await listener.query('listen news');
        await woken;
      };
      const app = () => pool.query("insert into leaders values ('eve'); notify news");
      await Promise.all([run('worker', worker), run('app', app)]);
    };
  await expectRace(wait(false), /wait forever: worker[^]*● listen news/);
  await expectNoRace(wait(true));
});

test('kills and lost replies leak no connection and no lock', async (t) => {
  const small = newPool({ max: 2 });
  t.after(() => small.end());
  const work = async ({ run, wrap }) => {
    await resetDoctors();
    const mail = wrap({ send: async () => undefined });
    const job = () =>
      inTransaction(small, 'begin', async (tx) => {
        await tx.query('update doctors set is_on_call = false');
        await mail.send();
      }).catch(() => undefined);
    await twice(run, job);
  };
  await expectNoRace(work, { kills: 1, preemptionsMax: 1 });
  const { text } = await expectNoRace(work, { lostReplies: 1, preemptionsMax: 1 });
  assert.match(text, /no listener for 'error'/);
  assert.equal(small.idleCount, small.totalCount);
});

test('a kill ends a transaction of a cold knex behind a wrapped function', async (t) => {
  const db = knex({ client: 'pg', connection: DATABASE_URL, pool: { min: 0, max: 3 } });
  t.after(() => db.destroy());
  const work = ({ run, wrap }) => {
    const doctors = wrap({ atomically: (body) => db.transaction(body) });
    return twice(run, () => doctors.atomically(async (tx) => void (await tx('doctors').first())));
  };
  await expectNoRace(work, { kills: 1, preemptionsMax: 1, runs: 0 });
});

test('a kill between two writes separates them', async () => {
  await expectRace(
    async ({ run }) => {
      await pool.query('delete from leaders');
      await run('ada', async () => {
        try {
          await pool.query("insert into leaders values ('first')");
        } finally {
          await pool.query("insert into leaders values ('second')");
        }
      });
      assert.equal(await count('leaders'), 2, 'half');
    },
    /half[^]*✗ killed/,
    { kills: 1 },
  );
});

test('wrap and intercept add nothing to a client with a socket, even a cold one', async (t) => {
  const count = async (prepare) => {
    const db = knex({ client: 'pg', connection: DATABASE_URL, log: { warn: () => undefined } });
    t.after(() => db.destroy());
    const test = (world) => {
      const client = prepare(world, db);
      return twice(world.run, () =>
        client('doctors')
          .first()
          .catch(() => 'handled'),
      );
    };
    return (await expectNoRace(test, { runs: 0, lostReplies: 1 })).schedules;
  };
  const plain = await count((_, db) => db);
  assert.equal(await count(({ wrap }, db) => wrap(db)), plain);
  assert.equal(await count(({ intercept }, db) => (intercept(db), db)), plain);
});

test('a wrapped method that makes two queries has two steps', async () => {
  const leaders = {
    async claim(name) {
      if ((await count('leaders')) === 0)
        await pool.query('insert into leaders values ($1)', [name]);
    },
  };
  await expectRace(async ({ run, wrap }) => {
    await pool.query('delete from leaders');
    await twice(run, (name) => wrap(leaders).claim(name));
    assert.equal(await count('leaders'), 1, 'two leaders');
  }, /two leaders/);
});

const claims = {
  'a block': 'do $$ begin perform claim(); end $$',
  'a procedure': 'call claim_and_commit(false)',
  'a function in a later column': 'select 1, claim()',
  'a view': 'select * from claiming',
  'two statements': 'select 1; select claim()',
};

test('whatever may write can commit late', async (t) => {
  await pool.query(`create or replace function claim() returns int language sql as
      'insert into leaders select 1 where not exists (select from leaders) returning 1';
    create or replace view claiming as select claim();
    create or replace procedure claim_and_commit(commits boolean) language plpgsql as
      'begin insert into leaders select 1 where not exists (select from leaders); if commits then commit; end if; end'`);
  t.after(() => pool.query('drop view claiming'));
  const claimTwice =
    (sql, countMax) =>
    async ({ run }) => {
      await pool.query('delete from leaders');
      await twice(run, () => pool.query(sql));
      assert.ok((await count('leaders')) <= countMax, 'two leaders');
    };
  for (const sql of Object.values(claims)) {
    await expectRace(claimTwice(sql, 1), /two leaders[^]*not yet committed/);
  }
  // Inside a BEGIN, these would be errors.
  await expectNoRace(claimTwice('call claim_and_commit(true)', 2), brief);
  await expectNoRace(claimTwice('vacuum leaders', 0), brief);
  const { text } = await resultOf(claimTwice('begin; select claim(); commit', 2), brief);
  assert.match(text, /a COMMIT of its own[^]*not complete/);
});

test('a setting on a shared connection is a step, but not one that opens a connection', async () => {
  await expectRace(async ({ run }) => {
    const client = new pg.Client({ connectionString: DATABASE_URL });
    await client.connect();
    const seen = await twice(run, async (name) => {
      await client.query(`set app.owner = '${name}'`);
      return (await client.query("select current_setting('app.owner') as name")).rows[0].name;
    }).finally(() => client.end());
    assert.deepEqual(seen, ['ada', 'eve'], 'mixed up');
  }, /mixed up[^]*● set app.owner = 'eve'/);
  const countSchedules = async (setUp) => {
    const own = newPool().on('connect', setUp);
    const test = ({ run }) => twice(run, () => own.query('select 1'));
    return (await expectNoRace(test, brief).finally(() => own.end())).schedules;
  };
  assert.equal(
    await countSchedules((client) => client.query("set time zone 'UTC'")),
    await countSchedules(() => 0),
  );
});

test("a kill undoes the task's changes to its session, and keeps the test's", async (t) => {
  const client = new pg.Client({ connectionString: DATABASE_URL });
  await client.connect();
  t.after(() => client.end());
  await client.query("set app.owner = 'test'; set work_mem = '5MB'; create temp table kept ()");
  const state = `select current_setting('app.owner') as owner, current_setting('work_mem') as memory,
    (select count(*) from pg_listening_channels()) as channels, (select count(*) from kept) as kept`;
  const before = (await client.query(state)).rows;
  const work = async () => {
    await client.query("select set_config($1, 'ada', false)", ['app.owner']);
    await client.query("set work_mem = '7MB'; listen news; create temp view scratch as select 1");
    await client.query(
      "set app.owner = 'test'; set work_mem = '5MB'; unlisten news; drop view scratch",
    );
  };
  await expectNoRace(
    async ({ run }) => {
      await run('ada', work);
      assert.deepEqual((await client.query(state)).rows, before);
    },
    { kills: 1 },
  );
});

test('a kill during a cursor commits nothing, and leaves the connection usable', async (t) => {
  const sql = postgres(DATABASE_URL, { max: 1 });
  t.after(() => sql.end());
  await expectNoRace(
    async ({ run }) => {
      await sql`delete from leaders`;
      let seen = 0;
      await run('ada', async () => {
        const rows = sql`insert into leaders select generate_series(1, 3) returning name`;
        for await (const _ of rows.cursor(1)) seen += 1;
      });
      const stored = await count('leaders');
      assert.ok(stored === 0 || seen === 3, `${stored} rows are stored after ${seen}`);
    },
    { kills: 1 },
  );
});

test("lock_timeout follows the tasks' clock", async () => {
  const wait =
    (holdMs, expected) =>
    async ({ run }) => {
      await resetDoctors();
      const lock = (tx) => tx.query('select from doctors for update');
      const [, outcome] = await Promise.all([
        run('ada', () => inTransaction(pool, 'begin', (tx) => lock(tx).then(() => sleep(holdMs)))),
        run('eve', async () => {
          await sleep(5000);
          const begin = "begin; set local lock_timeout = '1min'";
          return inTransaction(pool, begin, lock).catch(({ code }) => code);
        }),
      ]);
      assert.equal(outcome, expected);
    };
  await expectNoRace(wait(600_000, '55P03'), brief);
  await expectNoRace(wait(30_000, undefined), brief);
});

test('a deferrable transaction waits for a safe snapshot', () =>
  expectNoRace(async ({ run }) => {
    await twice(run, (name) => {
      const mode = name === 'ada' ? '' : 'read only deferrable';
      return inTransaction(pool, `begin isolation level serializable ${mode}`, (tx) =>
        tx.query('table doctors'),
      );
    });
  }, brief));

test("now() follows the tasks' clock, or the statement is named", async (t) => {
  await pool.query(`drop table if exists leases;
    create table leases (expires_at timestamptz, taken_at timestamptz default now())`);
  const sql = postgres(DATABASE_URL, { max: 1 });
  t.after(() => sql.end());
  const prepared = (seconds) =>
    sql`select now(), count(*)::int from leases where expires_at > now() + ${seconds}::int * interval '1 s'`;
  await prepared(0);
  await expectNoRace(async ({ run }) => {
    await pool.query("delete from leases; insert into leases values (now() + interval '1 hour')");
    await run('ada', async () => {
      assert.equal((await prepared(0))[0].count, 1);
      await sleep(7_200_000);
      const [{ now, count: valid }] = await prepared(0);
      assert.deepEqual([valid, Math.round((now - Date.now()) / 600_000) + 1], [0, 1]);
      assert.equal(
        await count("leases where expires_at > current_timestamp and 'a now()' = 'a no' || 'w()'"),
        0,
      );
    });
  }, brief);
  assert.equal((await prepared(0))[0].count, 1);
  const old = "leases where taken_at < now() - interval '1 min'";
  await expectNoRace(
    ({ run }) =>
      run('ada', () => sleep(120_000).then(async () => assert.equal(await count(old), 1))),
    brief,
  );
  // A default gets the server's time.
  const insertLate = async () => {
    await sleep(500);
    await pool.query('insert into leases default values');
    await count(old);
  };
  const { text } = await resultOf(({ run }) => run('ada', insertLate), brief);
  assert.match(
    text,
    /"select count\(\*\) from leases where taken_at <[^]*not complete, because the server's clock/,
  );
});

test('a diagram keeps the condition of a long statement, and names columns', () =>
  expectRace(async ({ run }) => {
    await resetDoctors();
    const name = Array.from({ length: 60 }, () => 'name').join(" || '' || ");
    await twice(run, (own) =>
      pool.query(`update doctors set name = left(${name}, 3) where name = $1 returning *`, [own]),
    );
    assert.fail('shown');
  }, /…[^]*where name = \$1 returning \* \[ada\][^]*name=ada, is_on_call=t/));

/** Ada holds the rows of the doctors while she sleeps, and then Eve does something. */
const whileLocked =
  (holdMs, work) =>
  async ({ run }) => {
    await resetDoctors();
    const hold = (tx) => tx.query('select from doctors for update').then(() => sleep(holdMs));
    const tasks = [
      run('ada', () => inTransaction(pool, 'begin', hold)),
      run('eve', () => sleep(5000).then(work)),
    ];
    // If the test ended with Eve's error, Ada would keep her connection.
    await Promise.allSettled(tasks);
    await Promise.all(tasks);
  };
const leave = 'update doctors set is_on_call = false';

test("statement_timeout follows the tasks' clock", async () => {
  const begin = "begin; set local statement_timeout = '1min'";
  const work = () => inTransaction(pool, begin, (tx) => tx.query(leave));
  await expectRace(whileLocked(600_000, work), /due to statement timeout/, brief);
  await expectNoRace(whileLocked(30_000, work), brief);
});

test('a transaction that was idle for too long is named', async (t) => {
  const strict = newPool({ idle_in_transaction_session_timeout: 60_000 });
  t.after(() => strict.end());
  const local = "begin; set local idle_in_transaction_session_timeout = '1min'";
  for (const [db, begin] of [
    [strict, 'begin'],
    [pool, local],
  ]) {
    const idle =
      (ms) =>
      ({ run }) =>
        run('ada', () => inTransaction(db, begin, () => sleep(ms)));
    const { text } = await resultOf(idle(120_000), brief);
    assert.match(text, /Before "commit", a transaction was idle[^]*not complete/);
    await expectNoRace(idle(30_000), brief);
  }
});

test('the lock_timeout of a function is named, also behind a caller or a trigger', async (t) => {
  await pool.query(`create function hurry() returns void language sql set lock_timeout = '1min' as '${leave}';
    create function relay() returns trigger language plpgsql as 'begin perform hurry(); return new; end';
    create table shifts (); create trigger relay before insert on shifts for each row execute function relay()`);
  t.after(() => pool.query('drop table shifts; drop function hurry, relay'));
  for (const sql of ['select hurry()', 'insert into shifts default values']) {
    const { text } = await resultOf(
      whileLocked(600_000, () => pool.query(sql)),
      brief,
    );
    assert.match(text, /waits with a timeout that runs on the server's clock[^]*not complete/);
  }
  await expectNoRace(
    whileLocked(600_000, () => pool.query(leave)),
    brief,
  );
});

test("a driver's long timeout is named if a request is blocked for longer", async (t) => {
  const impatient = newPool({ query_timeout: 60_000 });
  t.after(() => impatient.end());
  const work = () => impatient.query(leave);
  const { text } = await resultOf(whileLocked(600_000, work), brief);
  assert.match(text, /blocked for longer than a timeout of 60000 ms[^]*not complete/);
  await expectNoRace(whileLocked(30_000, work), brief);
});

test('a diagram warns of the lanes of requests that waited for a full pool', async (t) => {
  const single = newPool({ max: 1 });
  t.after(() => single.end());
  await expectRace(async ({ run }) => {
    await single.query('delete from leaders');
    await twice(run, async (name) => {
      const { rowCount } = await single.query('table leaders');
      if (rowCount === 0)
        await single.query('insert into leaders values ($1)', [name]).catch(() => undefined);
    });
    assert.equal(await count('leaders'), 1, 'two leaders');
  }, /two leaders/).then(({ message }) => assert.match(message, /lane of the task that freed/));
});

test("the server's answer tells the protocol of a request that fits two", async (t) => {
  const client = new pg.Client(DATABASE_URL);
  await client.connect();
  t.after(() => client.end());
  // Read as MySQL, these 84 bytes prepare a statement.
  const submit = (connection) => {
    connection.stream.cork();
    connection.parse({ text: 'select 1000000' });
    connection.bind();
    connection.execute();
    connection.close({ type: 'S', name: 'x'.repeat(24) });
    connection.sync();
    connection.stream.uncork();
  };
  const query = { submit, handleDataRow() {}, handleCommandComplete() {} };
  const select = () =>
    new Promise((handleReadyForQuery) => client.query({ ...query, handleReadyForQuery }));
  const shown = ({ run }) =>
    run('ada', () =>
      select()
        .then(select)
        .then(() => assert.fail('shown')),
    );
  await expectRace(shown, /● select 1000000/);
});

test('a diagram shows binary results', () =>
  expectRace(async ({ run }) => {
    const text =
      "select $1::int as n, true as b, -5000000000 as big, 'é' as t, date '2020-02-03' as d";
    await run('ada', () => pool.query({ text, values: [7], binary: true }));
    assert.fail('shown');
  }, /n=7,\s+b=t,\s+big=-5000000000,\s+t=é,\s+d=2020-02-03/));

test('a connection for replication is refused', async () => {
  const client = new pg.Client({ connectionString: DATABASE_URL, replication: 'database' });
  const search = resultOf(({ run }) => run('ada', () => client.connect()));
  await assert.rejects(search, /Fix: remove the setting `replication`/);
  await client.end();
});
