// Compares the search with a bare Promise.all and with all orders, on seeded random programs of two
// tasks.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import pg from 'pg';
import { DATABASE_URL, resultOf } from './expectations.js';

const names = ['ada', 'eve'];
const newPool = () => new pg.Pool({ connectionString: DATABASE_URL, max: 1, idleTimeoutMillis: 0 });
const pools = names.map(newPool);
const admin = newPool();
const listener = new pg.Client({ connectionString: DATABASE_URL });
await listener.connect();
await listener.query('listen random_programs');
after(() => Promise.all([...pools, admin, listener].map((client) => client.end())));

await admin.query(`drop table if exists tally, claims, filler;
  create table tally (n int); create table claims (name text); create table filler (n int);
  create or replace procedure claim(who text) language plpgsql as $$ begin
    if not exists (select from claims) then perform pg_sleep(0.002); insert into claims values (who); end if;
  end $$`);

const valueOf = async (db, sql) => Object.values((await db.query(sql)).rows[0])[0];

/** Delivers the notifications of the running program. */
let onNotification;
listener.on('notification', ({ payload }) => onNotification(payload));

/**
 * For each operation: its code, and its model. That is a list of atomic actions, which change a
 * state and the task's own part of it. `me.seen` lists what a task has observed.
 */
const operations = {
  read: {
    run: async (db, me) => me.seen.push((me.n = await valueOf(db, 'select n from tally'))),
    model: [(state, me) => me.seen.push((me.n = state.n))],
  },
  write: {
    run: (db, me) => db.query('update tally set n = $1', [me.n + 1]),
    model: [(state, me) => (state.n = me.n + 1)],
  },
  set: {
    run: (db, me) => db.query(`set app.tenant = '${me.name}'`),
    model: [(state, me) => (state.tenants[me.connection] = me.name)],
  },
  get: {
    run: async (db, me) => me.seen.push(await valueOf(db, "select current_setting('app.tenant')")),
    model: [(state, me) => me.seen.push(state.tenants[me.connection])],
  },
  procedure: {
    run: (db, me) => db.query('call claim($1)', [me.name]),
    model: [
      (state, me) => (me.mayClaim = state.claims.length === 0),
      (state, me) => me.mayClaim && state.claims.push(me.name),
    ],
  },
  notify: {
    run: async (db, me) => {
      await db.query(`notify random_programs, '${me.name}'`);
      me.hasReply = true;
    },
    model: [(_, me) => (me.heard = 'after the reply')],
  },
  equalStatements: {
    run: async (db) => {
      for (let round = 0; round < 14; round += 1) await db.query('insert into filler values (0)');
    },
    model: [],
  },
  transactions: {
    run: async (db) => {
      const client = await db.connect();
      for (let round = 0; round < 13; round += 1) {
        for (const sql of ['begin', `insert into filler values (${round})`, 'commit']) {
          await client.query(sql);
        }
      }
      client.release();
    },
    model: [],
  },
};

/** Every second program shares a connection, and every fourth begins with a long loop. */
function programFor(seed) {
  let state = seed * 7919 + 1;
  const pick = (list) => list[(state = (state * 48_271) % 2_147_483_647) % list.length];
  const isShared = seed % 2 === 1;
  const parts = [['read', 'write'], ['procedure'], ['notify'], ['set', 'get']];
  const common = parts[Math.floor(seed / 2) % parts.length];
  const loop = { 0: seed % 16 === 0 ? 'equalStatements' : 'transactions', 3: 'equalStatements' }[
    seed % 8
  ];
  const tasks = names.map(() => {
    if (loop !== undefined) return [...common];
    const other = pick([[], ...parts.filter((part) => part !== common)]);
    return pick([true, false]) ? [...common, ...other] : [...other, ...common];
  });
  if (loop !== undefined) tasks[0].unshift(loop);
  return { isShared, tasks };
}

const newTasks = ({ isShared }) =>
  names.map((name, index) => ({ name, connection: isShared ? 0 : index, n: 0, seen: [] }));

const outcomeOf = (n, claims, tasks) =>
  JSON.stringify([n, claims.toSorted(), ...tasks.map(({ seen, heard }) => [...seen, heard])]);

/** Runs a program on the server. `start` starts a task. */
async function runProgram(program, start) {
  await admin.query('delete from claims; delete from tally; insert into tally values (0)');
  for (const pool of pools) await pool.query("set app.tenant = 'none'");
  const tasks = newTasks(program);
  const wake = {};
  const heard = tasks
    .filter((_, index) => program.tasks[index].includes('notify'))
    .map(({ name }) => new Promise((resolve) => (wake[name] = resolve)));
  onNotification = (name) => {
    const me = tasks[names.indexOf(name)];
    me.heard = me.hasReply ? 'after the reply' : 'before the reply';
    wake[name]();
  };
  const job = (me, index) => async () => {
    for (const name of program.tasks[index]) await operations[name].run(pools[me.connection], me);
  };
  await Promise.all([...tasks.map((me, index) => start(me.name, job(me, index))), ...heard]);
  const { rows } = await admin.query('select n, array(select name from claims) claims from tally');
  return outcomeOf(rows[0].n, rows[0].claims, tasks);
}

/**
 * The outcomes of the model with up to this many preemptions. One inside an operation, or a slow
 * reply, counts as two.
 */
function modelOutcomes(program, preemptionsMax) {
  const actions = program.tasks.map((task) =>
    task.flatMap((name) =>
      operations[name].model.map((act, index) => ({ act, name, cost: index === 0 ? 1 : 2 })),
    ),
  );
  const outcomes = new Set();
  const visit = (state, last, left) => {
    const next = actions.map((own, index) => own[state.done[index]]);
    if (next.every((action) => action === undefined)) {
      outcomes.add(outcomeOf(state.n, state.claims, state.tasks));
    }
    next.forEach((action, index) => {
      const rest = left - (index === last ? 0 : (next[last]?.cost ?? 0));
      if (action === undefined || rest < 0) return;
      const changed = structuredClone(state);
      action.act(changed, changed.tasks[index]);
      changed.done[index] += 1;
      visit(changed, index, rest);
      if (action.name !== 'notify' || rest < 2) return;
      changed.tasks[index].heard = 'before the reply';
      visit(changed, index, rest - 2);
    });
  };
  const start = { n: 0, claims: [], tenants: ['none', 'none'], done: [0, 0] };
  visit({ ...start, tasks: newTasks(program) }, undefined, preemptionsMax);
  return outcomes;
}

/** The outcomes that a bare Promise.all has in at least one of ten runs. */
async function frequentOutcomes(program, runs) {
  const outcomes = [];
  while (outcomes.length < runs) outcomes.push(await runProgram(program, (_, job) => job()));
  const isFrequent = (outcome) => 10 * outcomes.filter((other) => other === outcome).length >= runs;
  return [...new Set(outcomes)].filter(isFrequent);
}

for (let seed = 0; seed < 10; seed += 1) {
  const program = programFor(seed);
  const title = program.tasks.map((task) => task.join(' ')).join(' || ');
  test(`${title}${program.isShared ? ', on one connection' : ''}`, async () => {
    const seen = new Set();
    const search = () => resultOf(async ({ run }) => void seen.add(await runProgram(program, run)));
    const unseen = (outcomes) => [...outcomes].filter((outcome) => !seen.has(outcome));
    const { isComplete, text } = await search();
    assert.ok(isComplete, text);
    if (program.isShared) assert.match(text, /share .*PostgreSQL connection\.$/);

    // One connection keeps its order, so only the runs of one task after the other are certain.
    assert.deepEqual(unseen(modelOutcomes(program, program.isShared ? 0 : 2)), [], 'missed');

    // Both sides are samples. An outcome of one run in ten escapes four searches once in ten
    // million times.
    let missed = unseen(await frequentOutcomes(program, 30));
    for (let again = 0; again < 3 && missed.length > 0; again += 1) {
      await search();
      const frequent = await frequentOutcomes(program, 100);
      missed = unseen(missed).filter((outcome) => frequent.includes(outcome));
    }
    assert.deepEqual(missed, [], 'only a bare Promise.all finds these');

    const possible = modelOutcomes(program, Infinity);
    const impossible = [...seen].filter((outcome) => !possible.has(outcome));
    assert.deepEqual(impossible, [], 'no order has these');
  });
}
