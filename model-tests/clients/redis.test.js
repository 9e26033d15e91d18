import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { expectLostUpdate, expectNoRace, expectRace, REDIS_URL, twice } from './expectations.js';

const redis = new Redis(REDIS_URL);
const own = { ada: new Redis(REDIS_URL), eve: new Redis(REDIS_URL), bob: new Redis(REDIS_URL) };
// A lost reply is an error of the connection, which ioredis would print.
own.ada.on('error', () => undefined);
after(() => [redis, ...Object.values(own)].forEach((client) => client.disconnect()));

const counter = { reset: () => redis.set('n', 0), read: async () => Number(await redis.get('n')) };

test('ioredis', async () => {
  const message = await expectLostUpdate({
    ...counter,
    racy: async () => redis.set('n', Number(await redis.get('n')) + 1),
    safe: async (name) => {
      for (let isDone = false; !isDone;) {
        await own[name].watch('n');
        const next = Number(await own[name].get('n')) + 1;
        isDone = (await own[name].multi().set('n', next).exec()) !== null;
      }
    },
  });
  assert.match(message, /● get n → 0[^]*● set n 1 → OK/);
});

for (const RESP of [2, 3]) {
  test(`node-redis with RESP${RESP}`, async (t) => {
    const client = await createClient({ url: REDIS_URL, RESP }).connect();
    t.after(() => client.destroy());
    await expectLostUpdate({
      ...counter,
      racy: async () => client.set('n', Number(await client.get('n')) + 1),
      safe: () => client.multi().incr('n').expire('n', 60).exec(),
    });
  });
}

test('one connection keeps its order, also if it is wrapped', async () => {
  const { text } = await expectNoRace(async ({ run, wrap }) => {
    await redis.del('hits');
    const db = wrap(redis);
    await twice(run, async () => {
      await Promise.all([db.incr('hits'), db.expire('hits', 60)]);
      assert.ok((await db.multi().ttl('hits').exec())[0][1] > 0);
    });
  });
  assert.match(text, /share a Redis connection/);
});

for (const [name, pause] of Object.entries({ sleeps: () => sleep(200), spins: () => undefined })) {
  test(`a task that ${name} for a lock lets its holder go on`, () =>
    expectNoRace(async ({ run }) => {
      await redis.del('lock', 'n');
      await twice(run, async (task) => {
        const db = own[task];
        while ((await db.set('lock', task, 'NX')) === null) await pause();
        await db.set('n', Number(await db.get('n')) + 1);
        await db.del('lock');
      });
      assert.equal(await redis.get('n'), '2');
    }));
}

test('keys expire during sleeps and pauses', async () => {
  const hold =
    (work) =>
    async ({ run }) => {
      await redis.del('lock');
      let holders = 0;
      await twice(run, async (name) => {
        if (name === 'eve') await sleep(100);
        if ((await own[name].set('lock', name, 'PX', 300_000, 'NX')) === null) return;
        assert.equal((holders += 1), 1, 'two holders');
        await work(own[name]);
        holders -= 1;
      });
    };
  const step = (db) => db.incr('n');
  await expectNoRace(hold(step));
  await expectRace(hold(step), /two holders[^]*600 s pass/, { pauses: [600_000] });
  await expectNoRace(async ({ run }) => {
    await redis.eval("redis.call('set', KEYS[1] .. ':1', 1, 'EX', 300)", 1, 'lease');
    await run('ada', () => sleep(200_000).then(() => own.ada.get('other')));
    assert.equal(await redis.exists('lease:1'), 1);
    await run('ada', () => sleep(200_000));
    assert.equal(await redis.exists('lease:1'), 0);
  });
});

test('a timeout that is never cleared lets no key expire before the assertions', () =>
  expectNoRace(async ({ run }) => {
    await run('ada', () => Promise.race([redis.set('session', 1, 'EX', 300), sleep(600_000)]));
    assert.equal(await redis.exists('session'), 1);
  }));

test('a lost reply makes ioredis send its command again', () =>
  expectRace(
    async ({ run }) => {
      await counter.reset();
      await run('ada', () => own.ada.incr('n'));
      assert.equal(await counter.read(), 1, 'twice');
    },
    /twice[^]*reply lost/,
    { lostReplies: 1 },
  ));

test('a blocking pop waits for its push', () =>
  expectNoRace(async ({ run }) => {
    const [job] = await Promise.all([
      run('worker', () => own.eve.blpop('jobs', 0)),
      run('app', () => redis.rpush('jobs', 'mail')),
    ]);
    assert.deepEqual(job, ['jobs', 'mail']);
  }));

test('a worker from outside of the tasks stays blocked from one schedule to the next', async (t) => {
  const worker = new Redis(REDIS_URL);
  t.after(() => worker.disconnect());
  let done = 0;
  const work = async () => {
    while (await worker.blpop('chores', 0)) done += 1;
  };
  let working;
  await expectNoRace(
    async ({ run }) => {
      working ??= work().catch(() => undefined);
      done = 0;
      await twice(run, (name) => own[name].rpush('chores', name));
      assert.equal(done, 2);
    },
    { complete: false },
  );
});

test('a message to a listener from before the search is a step', async (t) => {
  const listener = new Redis(REDIS_URL);
  t.after(() => listener.disconnect());
  await listener.subscribe('changes');
  listener.on('message', async () => own.bob.set('n', Number(await own.bob.get('n')) + 1));
  await expectRace(async ({ run }) => {
    await counter.reset();
    await twice(run, (name) => own[name].publish('changes', name));
    assert.equal(await counter.read(), 2, 'lost');
  }, /lost[^]*◄ message changes/);
});

test('among three tasks of ten calls, a race of two preemptions shows within 200 schedules', async () => {
  let schedules = 0;
  const test = async ({ run }) => {
    schedules += 1;
    await redis.mset('a', 0, 'b', 0);
    const padded = (name, first, second) =>
      run(name, async () => {
        const results = [];
        for (let call = 0; call < 10; call += 1) {
          const command = { 4: first, 7: second }[call] ?? ['incr', `${name} ${call}`];
          results.push(await own[name].call(...command));
        }
        return `${results[4]} ${results[7]}`;
      });
    const [, seen] = await Promise.all([
      padded('ada', ['set', 'a', 1], ['set', 'a', 2]),
      padded('eve', ['get', 'a'], ['get', 'a']),
      padded('bob'),
    ]);
    assert.ok(seen !== '1 2', `seen after ${schedules} schedules`);
  };
  const { message } = await expectRace(test, /seen after/);
  assert.ok(Number(/after (\d+)/.exec(message)[1]) <= 200, message);
});
