// It needs Redis 7.4, whose hash fields have lifetimes.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import {
  brief,
  expectNamed,
  expectNoRace,
  REDIS_URL,
  resultAfterJump,
  resultOf,
} from './expectations.js';

const redis = new Redis(REDIS_URL);
after(() => redis.disconnect());
await redis.ping();

/** Sends commands, whose words are separated by spaces, to an empty database. */
const prepare =
  (...commands) =>
  async () => {
    for (const command of ['flushall', ...commands]) await redis.call(...command.split(' '));
  };
const pending = prepare(
  'xgroup create jobs workers 0 mkstream',
  'xadd jobs 1-1 to ada',
  'xreadgroup group workers ada streams jobs >',
);

for (const command of [
  'xautoclaim jobs workers eve 60000 0',
  'xclaim jobs workers eve 60000 1-1',
  'xpending jobs workers - + 10',
  'xinfo consumers jobs workers',
  'xadd jobs * to eve',
  'object idletime jobs',
  'pexpiretime jobs',
  'time',
  'info server',
  "eval return(redis.call('ti'..'me')) 0",
]) {
  test(`${command} is named after a jump`, async () => {
    const words = command.split(' ');
    expectNamed(
      await resultAfterJump(pending, () => redis.call(...words)),
      words[0].replace('eval', 'script'),
    );
  });
}

for (const [name, setup, read] of [
  ['a key', ['set lock ada ex 60'], 'get lock'],
  ['a hash field', ['hset locks a ada b eve', 'hexpire locks 60 fields 1 a'], 'hget locks a'],
  [
    'a key that a script gets',
    ['set lock ada ex 60'],
    "eval return(redis.call('get',KEYS[1])) 1 lock",
  ],
]) {
  test(`${name} ages`, async () => {
    const { isComplete, text } = await resultAfterJump(prepare(...setup), async () =>
      assert.equal(await redis.call(...read.split(' ')), null),
    );
    assert.ok(isComplete, text);
  });
}

test('a key that a script builds is named only if it would have expired', async () => {
  const search = (lifetime) => {
    const command = `eval return(redis.call('set','lock:'..ARGV[1],1,'nx'${lifetime})) 0 report`;
    return resultAfterJump(prepare(command), () => redis.call(...command.split(' ')));
  };
  expectNamed(await search(",'ex',60"), 'script');
  assert.equal((await search(",'ex',9999")).isComplete, true);
});

test('a key that a script builds is named if its lifetime is read, or its end is announced', async (t) => {
  const build = (seconds) => prepare(`eval redis.call('setex','a'..'b',${seconds},1) 0`);
  expectNamed(
    await resultAfterJump(build(9999), () => redis.eval("return redis.call('ttl','a'..'b')", 0)),
    'script',
  );
  await redis.config('set', 'notify-keyspace-events', 'Ex');
  t.after(() => redis.config('set', 'notify-keyspace-events', ''));
  expectNamed(await resultAfterJump(build(60), () => redis.get('other')), 'expired ab');
});

test('a key of any bytes ages', async () => {
  for (const key of [Buffer.from('ff80aa01', 'hex'), 'schlüssel']) {
    await resultAfterJump(
      () => redis.setex(key, 60, 1),
      async () => assert.equal(await redis.get(key), null),
    );
  }
});

test('one free run sleeps for real, so a pending entry gets idle', async () => {
  const claim = async () => {
    await sleep(1300);
    assert.deepEqual(await redis.xclaim('jobs', 'workers', 'eve', 1200, '1-1'), [], 'it is stolen');
  };
  await assert.rejects(
    resultOf(({ run }) => pending().then(() => run('eve', claim))),
    /it is stolen/,
  );
});

for (const command of ['blpop jobs 0', 'blmove jobs active left left 0']) {
  test(`a closed connection ends its ${command}`, async () => {
    const deploy = async () => {
      const worker = new Redis(REDIS_URL);
      await worker.ping();
      worker.call(...command.split(' ')).catch(() => undefined);
      await sleep(60_000);
      worker.disconnect();
      await sleep(60_000);
      await redis.rpush('jobs', 'mail');
    };
    await resultOf(
      async ({ run }) => {
        await redis.flushall();
        await run('deploy', deploy);
        assert.equal(await redis.llen('jobs'), 1);
      },
      { freeRuns: 3 },
    );
  });
}

test('data may look like a notification, or like an option', async (t) => {
  const client = await createClient({ url: REDIS_URL, RESP: 3 }).connect();
  t.after(() => client.destroy());
  await prepare('rpush words message a b', 'xadd block 5-1 to ada')();
  const read = async () => {
    await client.subscribe('news', () => undefined);
    assert.deepEqual(await client.lRange('words', 0, -1), ['message', 'a', 'b']);
    await client.unsubscribe('news');
    assert.equal(await redis.xread('streams', 'block', '7'), null);
  };
  await expectNoRace(({ run }) => run('ada', read), brief);
});
