import assert from 'node:assert/strict';
import { delimiter } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import {
  brief,
  expectLostUpdate,
  expectNoRace,
  expectRace,
  REDIS_SOCKETS,
  REDIS_URL,
  resultOf,
  twice,
} from './expectations.js';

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

test('a key that ages breaks a WATCH only if it expires or changes', async () => {
  const watch =
    (sleepMs, isChanged, expected) =>
    async ({ run }) => {
      await redis.set('session', 1, 'EX', 3600);
      await run('ada', async () => {
        await own.ada.watch('missing', 'session');
        if (isChanged) await own.eve.incr('session');
        await own.ada.multi({ pipeline: false });
        await own.ada.ttl('session');
        await sleep(sleepMs);
        const [[, ttl] = []] = (await own.ada.exec()) ?? [];
        assert.equal(ttl && Math.round(ttl / 600), expected);
      });
    };
  await expectNoRace(watch(600_000, false, 5));
  await expectNoRace(watch(600_000, true, undefined));
  await expectNoRace(watch(7_200_000, false, undefined));
});

test("the timeout of a blocking command follows the tasks' clock, in both directions", async () => {
  const pop =
    (seconds, work, expected) =>
    async ({ run }) => {
      await redis.del('jobs', 'taken');
      const [job] = await Promise.all([
        run('worker', () => own.eve.blmove('jobs', 'taken', 'LEFT', 'LEFT', seconds)),
        run('app', () => work().then(() => redis.rpush('jobs', 'mail'))),
      ]);
      assert.equal(job, expected);
    };
  await expectNoRace(
    pop(60, () => sleep(600_000), null),
    brief,
  );
  await expectNoRace(
    pop(600, () => sleep(60_000), 'mail'),
    brief,
  );
  // Real work takes no time on that clock.
  const stall = async () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1300);
  const slowly = () => redis.get('n').then(stall);
  await expectNoRace(pop(1.1, slowly, 'mail'), { ...brief, preemptionsMax: 0 });
  await expectNoRace(
    ({ run }) => run('alone', async () => assert.equal(await own.eve.blpop('none', 3600), null)),
    brief,
  );
});

test("EXPIREAT follows the tasks' clock, and a script that reads the server's is named", async () => {
  await expectNoRace(async ({ run }) => {
    await run('ada', async () => {
      await sleep(7_200_000);
      await redis.set('lease', 1, 'PXAT', Date.now() + 3_600_000);
      await redis
        .multi()
        .set('other', 1)
        .expireat('other', Math.floor(Date.now() / 1000) + 3600)
        .exec();
      for (const key of ['lease', 'other'])
        assert.equal(Math.round((await redis.ttl(key)) / 3600), 1);
    });
  }, brief);
  const afterSleep = async (lua) => {
    await redis.flushall();
    const hash = await redis.script('LOAD', lua);
    return (
      await resultOf(
        ({ run }) => run('ada', () => sleep(500).then(() => redis.evalsha(hash, 0))),
        brief,
      )
    ).text;
  };
  assert.match(
    await afterSleep("return redis.call('ti' .. 'me')"),
    /not complete, because the server's clock/,
  );
  assert.match(await afterSleep("return redis.call('get', 'time')"), /: complete/);
});

test('SELECT on a shared connection is a step, which a kill undoes', async (t) => {
  const shared = new Redis(REDIS_URL);
  t.after(() => shared.disconnect());
  const visit = async (database) => {
    await shared.select(database);
    const info = await shared.client('INFO').finally(() => shared.get('n'));
    await shared.select(0);
    assert.match(info, new RegExp(` db=${database} `), 'another database');
  };
  await expectNoRace(
    async ({ run }) => {
      await run('ada', () => visit(1));
      assert.match(await shared.client('INFO'), / db=0 /);
    },
    { kills: 1 },
  );
  await expectRace(
    ({ run }) => twice(run, (name) => visit(name === 'ada' ? 1 : 2)),
    /another database/,
  );
});

test('each Unix socket is the server that it leads to', async (t) => {
  const [one, two] = REDIS_SOCKETS.split(delimiter).map((path) => new Redis(path));
  t.after(() => [one, two].forEach((client) => client.disconnect()));
  await Promise.all([one.ping(), two.ping()]);
  await expectNoRace(async ({ run }) => {
    await run('ada', async () => {
      // The first socket leads to the server that also has the port.
      for (const client of [one, two, redis]) await client.set('lease', 1, 'EX', 3 * 3600);
      await sleep(3_600_000);
      for (const client of [one, two])
        assert.equal(Math.round((await client.ttl('lease')) / 3600), 2);
    });
  }, brief);
});

test("a killed task's blocking pop takes nothing", () =>
  expectNoRace(
    async ({ run }) => {
      await redis.del('jobs');
      await run('worker', async () => {
        const popped = own.eve.blpop('jobs', 0).catch(() => undefined);
        await own.ada.get('n');
        await own.ada.rpush('jobs', 'own');
        await popped;
      });
      await redis.rpush('jobs', 'next');
      assert.equal(await redis.lindex('jobs', -1), 'next');
    },
    { ...brief, kills: 1 },
  ));

test('quick requests can have the same timestamp in a free run', async (t) => {
  const client = new Redis(REDIS_URL);
  t.after(() => client.disconnect());
  const log = async ({ run }) => {
    await client.del('log');
    await run('ada', async () => {
      for (let entry = 0; entry < 20; entry += 1) await client.sadd('log', Date.now());
    });
    assert.equal(await client.scard('log'), 20, 'an entry is lost');
  };
  await assert.rejects(resultOf(log, { freeRuns: 1000 }), /an entry is lost[^]*in a free run/);
});
