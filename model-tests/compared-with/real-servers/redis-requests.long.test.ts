import type { EventData } from '#faultline';
import fc from 'fast-check';
import { redis, type RedisContext, type RedisScript } from 'faultline/specs/redis';
import { expect, it, vi } from 'vitest';
import { redisSyntax } from '../../../specs/redis-lock/commands.ts';
import { redisKeyOf, RedisService, redisTtlMs } from './redis-service.ts';
import { outcomeOf, RoleRunner } from './role-runner.ts';
import { isInstalled } from './server-process.ts';

/** `REDIS_RUNS=2000` compares more. */
const numRuns = Number(process.env.REDIS_RUNS ?? 20);

const scripts: Readonly<Record<string, RedisScript>> = {
  unlock: (call, id) => (call('GET', 'a') === id ? call('DEL', 'a') : 0),
  hand: (call, id) => call('RPUSH', call.keys[1]!, id, call.keys[0]!),
  take: (call, id) => (call('SET', 'a', id, 'NX', 'EX', 9000) === null ? null : call('INCR', 'n')),
};
const lua = {
  unlock: "if redis.call('GET', 'a') == ARGV[1] then return redis.call('DEL', 'a') end return 0",
  hand: "return redis.call('RPUSH', KEYS[2], ARGV[1], KEYS[1])",
  take: "if redis.call('SET', 'a', ARGV[1], 'NX', 'EX', 9000) then return redis.call('INCR', 'n') end",
};

const value = fc.constantFrom<string | number>('ada', 'bob', 7, '7', '');
const px = fc.constantFrom(5_000_000, 7_000_000);
const seconds = fc.constantFrom(5000, 7000);

/** Most commands get a key of their own type, because an error ends the run. */
function argumentFor(command: string, name: string): fc.Arbitrary<string | number> {
  const [texts, lists] = [
    ['a', 'b'],
    ['jobs', 'taken'],
  ];
  const isAboutAny = ['DEL', 'EXISTS', 'EXPIRE', 'PEXPIRE', 'PERSIST', 'WATCH'].includes(command);
  const own = /^B?[LR]/.test(command)
    ? lists
    : command.startsWith('H')
      ? ['h']
      : command.includes('CR')
        ? ['n']
        : texts;
  const anyKey = fc.constantFrom(...texts, ...lists, 'h', 'n');
  const key = isAboutAny
    ? anyKey
    : fc.oneof({ weight: 40, arbitrary: fc.constantFrom(...own) }, anyKey);
  const byName: Readonly<Record<string, fc.Arbitrary<string | number>>> = {
    key,
    source: key,
    destination: key,
    value: command === 'HSET' ? fc.nat(3) : value,
    field: fc.constantFrom('f', 'g'),
    side: fc.constantFrom('LEFT', 'right'),
    seconds,
    milliseconds: px,
    timeout: fc.constantFrom(0, 5000, '5000.5'),
  };
  return byName[name] ?? fc.integer({ min: -3, max: 3 });
}

function commandFor([command, takes]: readonly [string, string]): fc.Arbitrary<readonly unknown[]> {
  const parts = takes
    .split(' ')
    .filter(Boolean)
    .map((name) =>
      fc.array(argumentFor(command, name.replace('…', '')), {
        minLength: 1,
        maxLength: name.endsWith('…') ? 2 : 1,
      }),
    );
  return fc
    .tuple(fc.constantFrom(command, command.toLowerCase()), ...parts)
    .map((all) => all.flat());
}

const setWithOptions = fc
  .tuple(
    commandFor(['SET', 'key value']),
    fc.constantFrom([], ['NX'], ['xx']),
    fc.constantFrom([], ['GET']),
    fc.constantFrom<unknown[]>([], ['KEEPTTL'], ['EX', 5000], ['px', 7_000_000]),
  )
  .map((all) => all.flat());
const dataCommand = fc.oneof(
  { weight: 5, arbitrary: setWithOptions },
  ...Object.entries(redisSyntax).map(commandFor),
);
const isBlocking = ([name]: readonly unknown[]) => /^B[LR]POP$/i.test(String(name));
const token = fc.record({ client: fc.constantFrom('ada', 'bob'), attempt: fc.constant(1) });
const is = fc.constant;

const request = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.record(
      {
        type: is('command'),
        args: dataCommand.filter((args) => !isBlocking(args)),
        call: fc.nat(3),
      },
      { requiredKeys: ['type', 'args'] },
    ),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      type: is('command'),
      args: fc.oneof({ weight: 5, arbitrary: commandFor(['WATCH', 'key…']) }, is(['UNWATCH'])),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ type: is('exec'), commands: fc.array(dataCommand, { maxLength: 2 }) }),
  },
  fc.record({ type: is('eval'), script: fc.constantFrom('unlock', 'take'), args: fc.tuple(value) }),
  {
    weight: 2,
    arbitrary: fc.record(
      { type: fc.constantFrom('set', 'compareAndExpire'), token, px },
      { requiredKeys: ['type', 'token'] },
    ),
  },
  fc.record({ type: is('compareAndDelete'), token }),
  fc.record({ type: is('timeout'), index: fc.nat(1) }),
) as fc.Arbitrary<EventData>;

it('The role of Redis answers random requests like Redis', async ({ skip }) => {
  skip(!isInstalled('redis-server'), 'redis-server is not installed');
  const service = await RedisService.start(lua);
  const run = fc.array(fc.tuple(fc.constantFrom('ada', 'bob'), request), {
    maxLength: 80,
    size: 'max',
  });
  const process = 'redis';
  const isAlike = fc.asyncProperty(run, async (requests) => {
    await service.clear();
    service.sent.length = 0;
    const model = new RoleRunner(redis({ scripts, ttl: redisTtlMs }));
    for (const [from, message] of requests) {
      const timer = [...model.timers.keys()][Number(message.index)];
      if (timer !== undefined) {
        await service.take({ kind: 'timeout', process, timer });
        model.fire(timer);
      }
      if (message.type === 'timeout') continue;
      const expected = await outcomeOf(() => model.request(from, message));
      const real = await outcomeOf(() => service.take({ kind: 'deliver', process, from, message }));
      expect(real ?? service.sent.splice(0)).toEqual(expected);
      if (real === 'error') return;
    }
    // The lifetimes are far longer than a run, and a thousand seconds apart.
    const lifetimes = new Map([...model.timers].map(([id, { delay }]) => [redisKeyOf(id), delay]));
    for (const key of ['lock', 'a', 'b', 'n', 'h', 'jobs', 'taken']) {
      const leftMs = await service.leftMs(key);
      expect(leftMs < 0 ? undefined : Math.ceil(leftMs / 600_000), key).toBe(
        lifetimes.has(key) ? Math.ceil(lifetimes.get(key)! / 600_000) : undefined,
      );
    }
  });
  try {
    await fc.assert(isAlike, { seed: 20_261_228, numRuns, unbiased: true });
  } finally {
    await service.stop();
  }
});

const listCommand = fc
  .oneof(
    ...['LPUSH', 'RPUSH', 'LPOP', 'LMOVE', 'BLPOP', 'BRPOP', 'DEL'].map((name) =>
      commandFor([name, redisSyntax[name]!]),
    ),
  )
  .filter((args) => !args.some((word) => ['a', 'b', 'h', 'n'].includes(String(word))));

const queueRequest = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      type: is('command'),
      args: listCommand.filter(isBlocking),
      call: fc.nat(3),
    }),
  },
  { weight: 2, arbitrary: fc.record({ type: is('command'), args: listCommand }) },
  fc.record({ type: is('exec'), commands: fc.array(listCommand, { maxLength: 4 }) }),
  fc.record({
    type: is('eval'),
    script: is('hand'),
    keys: fc.constantFrom(['jobs', 'taken'], [7, 'jobs']),
    args: fc.tuple(value),
  }),
) as fc.Arbitrary<EventData>;

it('The role of Redis serves blocked clients like Redis', async ({ skip }) => {
  skip(!isInstalled('redis-server'), 'redis-server is not installed');
  const service = await RedisService.start(lua);
  const run = fc.array(fc.tuple(fc.constantFrom('ada', 'bob', 'cy', 'di'), queueRequest), {
    maxLength: 40,
    size: 'max',
  });
  const byClient = (replies: readonly EventData[]) =>
    replies.toSorted((one, other) => String(one.to).localeCompare(String(other.to)));
  const isAlike = fc.asyncProperty(run, async (requests) => {
    await service.clear();
    const model = new RoleRunner(redis({ scripts }));
    const blocked = () => (model.context as RedisContext).blocked ?? [];
    const expectReplies = async (expected: readonly EventData[]) => {
      await vi.waitFor(
        async () => {
          expect(await service.blockedCount()).toBe(blocked().length);
          expect(byClient(service.sent)).toEqual(byClient(expected));
        },
        { interval: 1, timeout: 5000 },
      );
      service.sent.length = 0;
    };
    for (const [from, message] of requests) {
      const own = blocked().find((pop) => pop.from === from);
      if (own === undefined) {
        void service.take({ kind: 'deliver', process: 'redis', from, message });
        await expectReplies(model.request(from, message));
      } else if (own.timer !== undefined) {
        await service.timeOut(from);
        await expectReplies(model.fire(own.timer));
      }
    }
    expect([...model.timers.keys()]).toEqual(blocked().flatMap(({ timer }) => timer ?? []));
    for (const { from } of blocked()) await service.timeOut(from);
    await vi.waitUntil(() => service.sent.length === blocked().length, { interval: 1 });
    service.sent.length = 0;
  });
  try {
    await fc.assert(isAlike, { seed: 20_261_228, numRuns, unbiased: true, endOnFailure: true });
  } finally {
    await service.stop();
  }
});
