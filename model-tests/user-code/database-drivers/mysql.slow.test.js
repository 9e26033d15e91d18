import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import mysql from 'mysql2/promise';
import {
  brief,
  expectLostUpdate,
  expectNoRace,
  expectRace,
  MYSQL_URL,
  resultOf,
  twice,
} from './expectations.js';

const pool = mysql.createPool(MYSQL_URL);
const isMariadb = /MariaDB/.test((await pool.query('select version() as v'))[0][0].v);
await pool.query('create table counter (id int primary key, n int)');
await pool.query('create table leaders (name text)');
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

async function connect(t) {
  const own = {
    ada: await mysql.createConnection(MYSQL_URL),
    eve: await mysql.createConnection(MYSQL_URL),
  };
  t.after(() => Promise.all(Object.values(own).map((db) => db.end())));
  return own;
}

const valueOf = async (db, expression) =>
  (await db.query(`select ${expression} as value`))[0][0].value;

test('a procedure commits late, unless that would change what it does', async (t) => {
  const own = await connect(t);
  const claim = 'insert into leaders select 1 where not exists (select 1 from leaders)';
  await pool.query(`create procedure claim() begin ${claim}; end`);
  await pool.query(`create procedure claim_locked()
    begin do get_lock('leaders', 60); ${claim}; do release_lock('leaders'); end`);
  for (const db of Object.values(own))
    await db.query('set session transaction isolation level read committed');
  const callTwice =
    (procedure) =>
    async ({ run }) => {
      await pool.query('delete from leaders');
      await twice(run, (name) => own[name].query(`call ${procedure}()`));
      assert.equal(await valueOf(pool, '(select count(*) from leaders)'), 1, 'two leaders');
    };
  await expectRace(callTwice('claim'), /two leaders[^]*not yet committed/);
  assert.match(
    (await resultOf(callTwice('claim_locked'), brief)).text,
    /releases a lock[^]*not complete/,
  );
});

test('statements from before the search keep their locks and transactions', async (t) => {
  const own = await connect(t);
  // MySQL can't prepare these.
  const method = isMariadb ? 'execute' : 'query';
  const increments = {
    'lock tables counter write': 'unlock tables',
    'start transaction': 'commit',
  };
  for (const [first, last] of Object.entries(increments)) {
    const increment = async (db) => {
      await db[method](first);
      const [[{ n }]] = await db.execute('select n from counter for update');
      await db.execute('update counter set n = ?', [n + 1]);
      await db[method](last);
    };
    await counter.reset();
    for (const db of Object.values(own)) await increment(db);
    await resultOf(async ({ run }) => {
      await counter.reset();
      await twice(run, (name) => increment(own[name]));
      assert.equal(await counter.read(), 2);
    }, brief);
  }
});

test('ROW_COUNT() sees no statement of the search', async (t) => {
  const own = await connect(t);
  const { text } = await resultOf(async ({ run }) => {
    await twice(run, async (name) => {
      await own[name].query("insert into leaders values ('one'), ('two')");
      assert.equal(await valueOf(own[name], 'row_count()'), 2);
    });
  }, brief);
  assert.match(text, /would change ROW_COUNT\(\)[^]*not complete/);
});

test("a kill undoes the task's changes to its session, and keeps the test's", async (t) => {
  const { ada: db } = await connect(t);
  await db.query("set time_zone = '+01:00'");
  const state =
    "concat_ws(' ', @@time_zone, @@foreign_key_checks, cast(@owner as char), database())";
  const work = async () => {
    await db.query('create temporary table scratch (n int)');
    await db.query("set time_zone = '+02:00', foreign_key_checks = 0, @owner = 'ada'");
    await db.query('use information_schema');
    await db.query('drop temporary table test.scratch');
    await db.query('use test');
    await db.query("set time_zone = '+01:00', foreign_key_checks = 1, @owner = null");
  };
  const before = await valueOf(db, state);
  await expectNoRace(
    async ({ run }) => {
      await run('ada', work);
      assert.equal(await valueOf(db, state), before);
    },
    { kills: 1 },
  );
});

test("the timeouts of locks follow the tasks' clock", async (t) => {
  const own = await connect(t);
  const wait =
    (holdMs, lock, expected) =>
    async ({ run }) => {
      await counter.reset();
      const [, outcome] = await twice(run, async (name) => {
        if (name === 'eve') await sleep(5000);
        await own[name].query('begin');
        const result = await own[name].query(lock).then(
          ([rows]) => rows[0],
          ({ errno }) => errno,
        );
        if (name === 'ada') await sleep(holdMs);
        await own[name].query('do release_all_locks()');
        await own[name].query('commit');
        return result;
      });
      assert.deepEqual(outcome, expected);
    };
  const named = "get_lock('counter', 30)";
  await expectNoRace(wait(600_000, `select ${named}`, { [named]: 0 }), brief);
  await expectNoRace(wait(20_000, `select ${named} as got`, { got: 1 }), brief);
  await expectNoRace(wait(600_000, 'select n from counter for update', 1205), brief);
  const { text } = await resultOf(wait(600_000, `select ${named} + 1 as got`, { got: 2 }), brief);
  assert.match(text, /not complete, because a server's timeout/);
});

test("now() follows the tasks' clock, also in a default", async (t) => {
  const { ada: db } = await connect(t);
  await db.query('create table visits (at timestamp default now())');
  const age = '(select timestampdiff(hour, at, now() + interval 1 minute) from visits)';
  await expectNoRace(async ({ run }) => {
    await db.query('delete from visits');
    await run('ada', async () => {
      await sleep(3_600_000);
      await db.query('insert into visits values ()');
      await sleep(7_200_000);
      assert.equal(await valueOf(db, age), 2);
    });
  }, brief);
  assert.equal(await valueOf(db, 'abs(timestampdiff(minute, now(), sysdate()))'), 0);
});

test('a killed task without cleanup frees its place in the pool', async (t) => {
  const small = mysql.createPool({ uri: MYSQL_URL, connectionLimit: 1 });
  t.after(() => small.end());
  const job = async () => {
    const connection = await small.getConnection();
    await connection.query('select 1');
    connection.release();
  };
  const work = ({ run }) => run('ada', job, { restart: true });
  assert.equal((await resultOf(work, { kills: 1 })).endedBy, 'all schedules');
});

test('a file is loaded, also if its task may be killed', async (t) => {
  const { ada: db } = await connect(t);
  await db.query('set global local_infile = 1');
  const sql = "load data local infile 'names' into table leaders";
  // The numbers of its packets start again at 0.
  const infileStreamFactory = () =>
    Readable.from(Array.from({ length: 300 }, () => Buffer.from('ada\n')));
  await expectNoRace(
    async ({ run }) => {
      await db.query('delete from leaders');
      const result = await run('ada', () => db.query({ sql, infileStreamFactory }));
      assert.ok(
        [300, result ? 300 : 0].includes(await valueOf(db, '(select count(*) from leaders)')),
      );
    },
    { kills: 1 },
  );
});

test('a transaction that was idle for too long is named', async (t) => {
  const connection = await mysql.createConnection(MYSQL_URL);
  t.after(() => connection.end());
  await connection.query(`set ${isMariadb ? 'idle_transaction_timeout' : 'wait_timeout'} = 60`);
  const idle =
    (ms) =>
    ({ run }) =>
      run('ada', async () => {
        await connection.query('begin');
        await connection.query('select * from leaders');
        await sleep(ms);
        await connection.query('commit');
      });
  const { text } = await resultOf(idle(120_000), brief);
  assert.match(text, /"commit".* idle for[^]*not complete/);
  await expectNoRace(idle(30_000), brief);
});

const afterAnHour =
  (work) =>
  ({ run }) =>
    run('ada', () => sleep(3_600_000).then(work));

test("a request is named unless it is known to follow the tasks' clock", async (t) => {
  const db = await mysql.createConnection({ uri: MYSQL_URL, multipleStatements: true });
  t.after(() => db.query('drop event sweep').finally(() => db.end()));
  await db.query(`create function real_time() returns datetime no sql return sysdate();
    create function session_time() returns datetime no sql return now();
    create view real_times as select real_time() as at;
    create table stamps (at datetime); create table sessions (n int); create table logins (at datetime default (sysdate()));
    create trigger stamp before insert on stamps for each row set new.at = real_time();
    create procedure clear_sessions() delete from sessions;
    create event sweep on schedule every 1 day do call clear_sessions()`);
  for (const sql of [
    'select * from real_times',
    'insert into stamps values ()',
    'insert into logins values ()',
    'select * from sessions',
    'set @at = sysdate()',
    "show global status like 'uptime'",
    'select max(time) from information_schema.processlist',
    "prepare one from 'select sysdate()'; execute one",
  ]) {
    const { text } = await resultOf(
      afterAnHour(() => db.query(sql)),
      brief,
    );
    assert.match(text, /may depend on the server's clock[^]*not complete/, sql);
  }
  for (const sql of [
    "select session_time(), uuid(), 'sysdate()'",
    'delete from stamps',
    "prepare two from 'select now()'",
    'execute two',
  ]) {
    await expectNoRace(
      afterAnHour(() => db.query(sql)),
      brief,
    );
  }
  // The second search doesn't see the statement being prepared.
  const prepared = afterAnHour(() => db.execute('select ?', [1]));
  await expectNoRace(prepared, brief);
  await expectNoRace(prepared, brief);
  await expectNoRace(
    afterAnHour(() => db.query('set @at = now()')),
    brief,
  );
  assert.equal(await valueOf(db, 'timestampdiff(hour, now() - interval 10 minute, @at)'), 1);
  const createLate = async () => {
    await db.query('create or replace view late as select sysdate() as at');
    await db.query('select * from late');
  };
  assert.match((await resultOf(afterAnHour(createLate), brief)).text, /It uses "late"/);
});

test("the questions about the schema leave a transaction's snapshot and settings alone", async (t) => {
  const { ada: db, eve: other } = await connect(t);
  await expectNoRace(
    afterAnHour(async () => {
      await db.query('set transaction read only');
      await other.query('drop view if exists missing');
      await db.query('begin');
      await assert.rejects(db.query('delete from leaders'), /READ ONLY/);
      await db.query('rollback');
    }),
    brief,
  );
  await db.query('set autocommit = 0');
  await expectNoRace(
    afterAnHour(async () => {
      await db.query('select 1');
      await other.query('update counter set n = n + 1');
      assert.equal(await valueOf(db, '(select n from counter)'), await counter.read());
      await db.query('commit');
    }),
    brief,
  );
});

test('a first read waits for a shared lock', async (t) => {
  const { ada, eve } = await connect(t);
  const inTransaction = async (db, sql) => {
    for (const one of ['begin', sql, 'commit']) await db.query(one);
  };
  await eve.query('set session transaction isolation level serializable');
  for (const read of [
    () => eve.query('select n from counter lock in share mode'),
    () => inTransaction(eve, 'select n from counter'),
  ]) {
    const write = () => inTransaction(ada, 'update counter set n = n + 1');
    await expectNoRace(({ run }) => Promise.all([run('ada', write), run('eve', read)]), brief);
  }
});

test('a compressed connection is refused, and can be closed', async () => {
  for (const [isOpen, sql] of [
    [false, 'select 1'],
    [true, 'select 1'],
    [true, `select '${'x'.repeat(500)}'`],
  ]) {
    const compressed = mysql.createPool({ uri: MYSQL_URL, compress: true });
    if (isOpen) await compressed.query(sql);
    const search = resultOf(({ run }) => run('ada', () => compressed.query(sql)));
    await assert.rejects(search, /uses compression[^]*compress: false/);
    await compressed.end();
  }
});

test('a diagram shows large numbers, and no query attributes', async (t) => {
  const { ada: db } = await connect(t);
  const attributes = { trace: 'abc', depth: 2, parent: null };
  const sql = 'select ? as a, -9007199254740993 as b, ~0 as c';
  await expectRace(async ({ run }) => {
    await run('ada', async () => {
      await db.query({ sql: 'select 1', attributes });
      await db.execute({ sql, attributes }, ['x']);
      db.unprepare({ sql });
    });
    assert.fail('shown');
  }, /● select 1[^]*\[x\][^]*b=-9007199254740993,\s+c=18446744073709551615/);
});

test('a prepared statement waits for a named lock', async (t) => {
  const own = await connect(t);
  const hold = async (name) => {
    await own[name].execute('select get_lock(?, ?)', ['prepared', 60]);
    await sleep(1000);
    await own[name].query('do release_all_locks()');
  };
  await expectNoRace(({ run }) => twice(run, hold), brief);
});
