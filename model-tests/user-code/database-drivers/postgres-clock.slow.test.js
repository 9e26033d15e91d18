import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { brief, DATABASE_URL, expectNoRace, resultOf } from './expectations.js';

const [db, other] = [0, 1].map(
  () => new pg.Client({ connectionString: DATABASE_URL, options: '-c search_path=clocks' }),
);
await Promise.all([db.connect(), other.connect()]);
after(() =>
  db.query('drop schema clocks cascade').finally(() => Promise.all([db.end(), other.end()])),
);
await db.query(`create schema clocks; create extension pgcrypto;
  create table terms (id int primary key, until timestamptz); insert into terms values (1, 'epoch'), (2, 'infinity');
  create table posts (id serial, title text, created_at timestamptz default now(), updated_at timestamptz);
  create function touch() returns trigger language plpgsql as 'begin new.updated_at = now(); return new; end';
  create trigger touch before update on posts for each row execute function touch();
  create function inner_time() returns timestamptz language sql immutable return current_timestamp;
  create function outer_time() returns timestamptz language plpgsql as 'begin return inner_time(); end';
  create function dynamic(code text) returns void language plpgsql as 'begin execute code; end';
  create function given(at timestamptz default now()) returns timestamptz language sql as 'select at';
  create function doubled(n int) returns int language plpgsql as 'begin /* not now() */ return 2 * n; end';
  create view "Due terms" as select * from terms where until < outer_time();
  create view newest as select max(created_at) as latest from posts;
  create table holds (at timestamp default now(), until timestamp generated always as (at + '1s') stored);
  create view nested as select * from "Due terms";
  create view late_cast as select 'now'::text::timestamptz;
  create view plain as select doubled(id), current_user from terms;
  create table checked (at timestamptz check (at < now()));
  create domain past as date check (value < current_date); create table births (day past);
  create table bonuses (day date default current_date unique);
  create table secrets (until timestamptz); alter table secrets enable row level security;
  create policy fresh on secrets using (until > outer_time());
  create table parents (id int primary key); create table children (id int references parents on delete cascade);
  create function guard() returns trigger language plpgsql as 'begin perform outer_time(); return old; end';
  create trigger guard before delete on children for each row execute function guard()`);
await db.query('prepare timed as select now()');
await db.query('prepare timeless as select 1');

const afterTwoDays =
  (work) =>
  ({ run }) =>
    run('ada', () => sleep(2 * 864e5).then(work));
const sendLate = (queries) =>
  afterTwoDays(async () => {
    for (const query of [queries].flat()) await db.query(query);
  });
const bound = (text, ...values) => ({ text, values });
const post = "insert into posts (title) values ('one')";

for (const queries of [
  bound('select from terms where until < $1', 'now'),
  bound('select from terms where until = any($1)', ['epoch', 'Tomorrow 10:00 UTC']),
  bound('select $1::tstzrange', '[yesterday,)'),
  "select from terms where until < 'now()'",
  'select date $$today$$',
  'select age(least(until, null)) from terms where id = 1',
  'select timeofday()',
  'select max(xact_start) from pg_stat_activity',
  'select pg_postmaster_start_time()',
  'execute timed',
  'do $$ begin perform outer_time(); end $$',
  "select dynamic('select 1')",
  'select given()',
  'table nested',
  'table late_cast',
  'table secrets',
  "insert into checked values ('epoch')",
  "insert into births values ('epoch')",
  'insert into bonuses default values on conflict do nothing',
  'delete from parents',
  `${post} returning id, created_at`,
  [post, 'select * from posts'],
  [post, 'select id from posts order by created_at'],
  [post, 'select latest from newest'],
  'insert into holds default values',
  [post, 'select created_at from posts'],
  [post, 'select from posts where created_at::date = current_date'],
  ["update posts set title = ''", 'select max(updated_at) from posts'],
  [
    'select 1',
    "create or replace function made() returns date language sql as 'select current_date'",
    'select made()',
  ],
]) {
  test(`named: ${JSON.stringify(queries)}`, async () => {
    assert.match(
      (await resultOf(sendLate(queries), brief)).text,
      /not complete, because the server's clock/,
    );
  });
}

for (const queries of [
  [`${post} returning id`, 'select count(*) from posts'],
  'select * from posts',
  [post, "update posts set title = ''", 'select p.id, p.title, p.updated_at is null from posts p'],
  ['insert into posts (created_at) values (now())', 'select from posts where created_at < now()'],
  bound('insert into posts (title) values ($1)', 'today'),
  bound('update posts set title = $1, created_at = now()', 'buy now'),
  "select nextval('posts_id_seq'), pg_advisory_xact_lock(1), gen_random_uuid(), gen_salt('bf'), (select count(*) from pg_locks)",
  [post, 'update "posts" set "created_at" = current_timestamp'],
  ['table plain', 'table checked', 'select from children for update', 'execute timeless'],
  "select age(now(), 'epoch')",
]) {
  test(`complete: ${JSON.stringify(queries)}`, () => expectNoRace(sendLate(queries), brief));
}

const rewritten = [
  'select now(), now()::date, current_date, localtime(0), current_time, localtimestamp(2), "now"(), "pg_catalog" . now ( )',
  'select until < now(), count(*) from terms group by until < now() having (until < now()) is not null order by until < now()',
  'select distinct on (until < now()) now(), id from terms order by until < now()',
  'select distinct until < now() from terms order by until < now()',
  'select 1 as /**/ current_date, t. current_date, 2 "now()" from (select current_date) t',
  'select extract(day from now()) > 0, until is distinct from now() from terms',
  'select a.id from terms a join terms b on (now() > b.until) order by 1',
  "select count(*) from generate_series(now(), now() + '1 day', '1 hour')",
  "select clock_timestamp(), (select count(distinct clock_timestamp() + '0') > 1 from generate_series(1, 9999))",
  'insert into terms values (1, now()) on conflict (id) do update set id = 1 where terms.until < now() returning now()',
];
const leftAlone = [
  'select * from now()',
  'select * from terms, current_date d',
  'select * from terms a join terms b on true, (now() n cross join lateral now() m)',
  'select * from rows from (now(), now())',
  'with gone as (delete from terms using now() n where false) select 1',
  'select 1 current_date',
  'select clock_timestamp()::date',
  'select now() is null from terms group by rollup (now())',
  'insert into terms values (1) on conflict (id) where until < now() do nothing',
];
for (const text of [...rewritten, ...leftAlone]) {
  test(`keeps its meaning: ${text}`, async () => {
    const ask = async () => {
      const { fields, rows } = await db.query({ text, rowMode: 'array' });
      const columns = fields.map((one) => [one.name, one.dataTypeID, one.dataTypeModifier]);
      return [columns, rows.map((row) => row.filter((value) => !/\d:\d/.test(value)))];
    };
    const expected = await ask();
    const { isComplete } = await resultOf(
      afterTwoDays(async () => assert.deepEqual(await ask(), expected)),
      brief,
    );
    assert.equal(isComplete, rewritten.includes(text));
  });
}

test('now() follows behind a nested comment, and in a chained transaction', () =>
  expectNoRace(
    ({ run }) =>
      run('ada', async () => {
        await db.query('begin');
        await sleep(864e5);
        await db.query('commit and chain');
        const { rows } = await db.query("select /* a /* b */ it's */ now()");
        await db.query('commit');
        assert.ok(Math.abs(rows[0].now - Date.now()) < 600_000);
      }),
    brief,
  ));

test('the question about the schema waits for no lock', async (t) => {
  await other.query('begin; lock terms, posts, checked, secrets, nested');
  t.after(() => other.query('rollback'));
  await expectNoRace(sendLate('select 1'), brief);
});

test("the question about the schema leaves a transaction's settings alone", () =>
  expectNoRace(
    afterTwoDays(async () => {
      await db.query("begin isolation level serializable; set local statement_timeout = '1h'");
      const { rows } = await db.query("select current_setting('statement_timeout') as value");
      await db.query('commit');
      assert.equal(rows[0].value, '1h');
    }),
    brief,
  ));

test('a session that was idle for too long is named', async (t) => {
  await db.query("set idle_session_timeout = '1h'");
  t.after(() => db.query('reset idle_session_timeout'));
  assert.match((await resultOf(sendLate('select 1'), brief)).text, /idle for 3600000 ms/);
});
