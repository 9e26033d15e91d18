import type { EventData } from '#faultline/internal';
import * as fc from 'fast-check';
import {
  redis,
  type RedisContext,
  type RedisScript,
  type RedisScriptResult,
} from 'faultline/specs/redis';
import { expect, it, vi } from 'vitest';
import { redisSyntax } from '../../../specs/servers/redis/commands.ts';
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

const value = fc.constantFrom<string | number>('ada', 'bob', 7, '7', '', 0.5, -1, 'a b', 'é');
/**
 * Values for a counter: some are no integers for Redis, and some are at the limits of 53 and 64
 * bits.
 */
const counterValue = fc.constantFrom<string | number>(
  ...[0, -1, '-0', '007', '+1', ' 1', 1.5, '1e3'],
  ...['9007199254740993', '9223372036854775807', '-9223372036854775808', '9223372036854775808'],
);
const px = fc.constantFrom(5_000_000, 7_000_000);
const seconds = fc.constantFrom(5000, 7000);

/** Most commands get a key of their own type, because an error ends the run. */
function argumentFor(command: string, name: string): fc.Arbitrary<string | number> {
  const texts = ['a', 'b'];
  const lists = ['jobs', 'taken'];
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
    field: fc.constantFrom('f', 'g', '__proto__', 1),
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

/** Sends a request to both. Returns `'error'` if both refuse it. */
async function expectSameReplies(
  service: RedisService,
  model: RoleRunner,
  from: string,
  message: EventData,
) {
  const expected = await outcomeOf(() => model.request(from, message));
  const real = await outcomeOf(() =>
    service.take({ kind: 'deliver', process: 'redis', from, message }),
  );
  expect(real ?? service.sent.splice(0)).toEqual(expected);
  return real;
}

const allKeys = ['a', 'b', 'n', 'h', 'jobs', 'taken'];

/** The lifetimes are far longer than a run, and a thousand seconds apart. */
async function expectSameLifetimes(service: RedisService, model: RoleRunner): Promise<void> {
  const lifetimes = new Map([...model.timers].map(([id, { delay }]) => [redisKeyOf(id), delay]));
  expect(lifetimes.size).toBe(model.timers.size);
  for (const key of ['lock', ...allKeys]) {
    const leftMs = await service.leftMs(key);
    expect(leftMs < 0 ? undefined : Math.ceil(leftMs / 600_000), key).toBe(
      lifetimes.has(key) ? Math.ceil(lifetimes.get(key)! / 600_000) : undefined,
    );
  }
}

it('The role of Redis answers random requests like Redis', async ({ skip }) => {
  skip(!isInstalled('redis-server'), 'redis-server is not installed');
  const service = await RedisService.start(lua);
  const run = fc.array(fc.tuple(fc.constantFrom('ada', 'bob'), request), {
    maxLength: 80,
    size: 'max',
  });
  const process = 'redis';
  const isAlike = fc.property(run, async (requests) => {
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
      if ((await expectSameReplies(service, model, from, message)) === 'error') return;
    }
    await expectSameLifetimes(service, model);
  });
  try {
    await fc.assert(isAlike, { seed: 20_261_228, numRuns, plugins: [fc.unbiased()] });
  } finally {
    await service.stop();
  }
});

it('The role of Redis loses writes like a replica that is promoted', async ({ skip }) => {
  skip(!isInstalled('redis-server'), 'redis-server is not installed');
  const primary = await RedisService.start(lua);
  const replica = await RedisService.start(lua);
  // A real connection loses its watches, and the role fails the transaction instead.
  const unwatched = request.filter(
    ({ type, args }) => type !== 'timeout' && !/^watch/i.test(String(args)),
  );
  const phase = fc.array(unwatched, { maxLength: 12, size: 'max' });
  const isAlike = fc.property(phase, phase, phase, async (kept, lost, later) => {
    for (const service of [primary, replica]) await service.clear();
    await replica.follow(primary);
    const model = new RoleRunner(redis({ scripts, ttl: redisTtlMs, failovers: 1 }));
    const isRefused = async (service: RedisService, requests: readonly EventData[]) => {
      for (const message of requests) {
        if ((await expectSameReplies(service, model, 'ada', message)) === 'error') return true;
      }
      return false;
    };
    const hasFailed = await isRefused(primary, kept);
    await replica.leave(primary);
    model.take({ type: 'catchUp', count: 1, popsBehind: 0 });
    if (hasFailed || (await isRefused(primary, lost))) return;
    model.take({ type: 'failover' });
    await expectSameLifetimes(replica, model);
    await isRefused(replica, [
      ...allKeys.map((key) => ({ type: 'command', args: ['EXISTS', key] })),
      ...later,
    ]);
  });
  try {
    await fc.assert(isAlike, {
      seed: 20_261_228,
      numRuns,
      plugins: [fc.unbiased()],
      endOnFailure: true,
    });
  } finally {
    await Promise.all([primary.stop(), replica.stop()]);
  }
});

it('The role of Redis counts like Redis', async ({ skip }) => {
  skip(!isInstalled('redis-server'), 'redis-server is not installed');
  // A client rounds a large integer, so the scripts return the stored text.
  const service = await RedisService.start({
    text: "redis.call('SET', 'n', ARGV[1]) redis.call('INCRBY', 'n', ARGV[2]) return redis.call('GET', 'n')",
    hash: "redis.call('HSET', 'h', 'f', ARGV[1]) redis.call('HINCRBY', 'h', 'f', ARGV[2]) return redis.call('HGET', 'h', 'f')",
  });
  const counters: Readonly<Record<string, RedisScript>> = {
    text: (call, start, by) =>
      [call('SET', 'n', start), call('INCRBY', 'n', by), call('GET', 'n')][2],
    hash: (call, start, by) =>
      [call('HSET', 'h', 'f', start), call('HINCRBY', 'h', 'f', by), call('HGET', 'h', 'f')][2],
  };
  const model = new RoleRunner(redis({ scripts: counters }));
  const counting = fc.record({
    type: is('eval'),
    script: fc.constantFrom('text', 'hash'),
    args: fc.tuple(counterValue, counterValue),
  });
  const isAlike = fc.property(counting, async (message) => {
    await expectSameReplies(service, model, 'ada', message);
  });
  try {
    await fc.assert(isAlike, { seed: 20_261_228, numRuns: 20 * numRuns, plugins: [fc.unbiased()] });
  } finally {
    await service.stop();
  }
});

const { result: scriptResult } = fc.letrec<{ result: RedisScriptResult }>((tie) => ({
  result: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(true, false, null, undefined, '', 'ada', '1.5', { ok: 'DONE' }),
    fc.integer({ min: -40, max: 40 }).map((quarters) => quarters / 4),
    fc.array(tie('result'), { maxLength: 4 }),
  ),
}));

/** `null` is what `call` returns for a missing key. */
function luaOf(result: RedisScriptResult): string {
  if (result === undefined) return 'nil';
  if (result === null) return "redis.call('GET', 'missing')";
  if (Array.isArray(result)) return `{${result.map(luaOf).join(', ')}}`;
  return typeof result === 'object' ? "{ok = 'DONE'}" : JSON.stringify(result);
}

it('The role of Redis converts the values of scripts like Redis', async ({ skip }) => {
  skip(!isInstalled('redis-server'), 'redis-server is not installed');
  const sources: Record<string, string> = {};
  const service = await RedisService.start(sources);
  const compare = async (script: RedisScript, source: string) => {
    sources.script = source;
    const model = new RoleRunner(redis({ scripts: { script } }));
    await expectSameReplies(service, model, 'ada', { type: 'eval', script: 'script' });
  };
  const returnsAlike = fc.property(scriptResult, (result) =>
    compare(() => result, `return ${luaOf(result)}`),
  );
  // Before 7.2, Redis stores 0.1 as 0.10000000000000001. All versions agree on quarters.
  const divisor = fc.constantFrom(1, 4, ...((await service.isAtLeast72()) ? [3, 10, 1e12] : []));
  const argument = fc.oneof(
    fc.tuple(fc.integer(), divisor).map(([one, other]) => one / other),
    fc.constantFrom(true, false, null, 'ada', [1]),
  );
  const passesAlike = fc.property(argument, (given) =>
    compare(
      (call) => [call('SET', 'a', given as number), call('GET', 'a')],
      `return {redis.call('SET', 'a', ${luaOf(given)}), redis.call('GET', 'a')}`,
    ),
  );
  try {
    const parameters = { seed: 20_261_228, numRuns: 10 * numRuns, plugins: [fc.unbiased()] };
    await fc.assert(returnsAlike, parameters);
    await fc.assert(passesAlike, parameters);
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

const lists = fc.shuffledSubarray(['jobs', 'taken', 'urgent'], { minLength: 2 });

const queueRequest = fc.oneof(
  // Clients wait for several lists, and one transaction fills several lists, each in any order.
  {
    weight: 3,
    arbitrary: fc
      .tuple(fc.constantFrom('BLPOP', 'BRPOP'), lists)
      .map(([name, keys]) => ({ type: 'command', args: [name, ...keys, 5000] })),
  },
  {
    weight: 2,
    arbitrary: lists.map((keys) => ({
      type: 'exec',
      commands: keys.map((key) => ['RPUSH', key, `for ${key}`]),
    })),
  },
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

/**
 * Whether a transaction pushes to two lists of one blocked client, in another order than the client
 * lists them.
 */
function dependsOnVersion({ commands = [] }: EventData, blocked: RedisContext['blocked'] = []) {
  const pushed = (commands as readonly string[][]).flatMap(([name = '', key = '', target = '']) =>
    /PUSH/i.test(name) ? [key] : /MOVE/i.test(name) ? [target] : [],
  );
  return blocked.some(({ args }) => {
    const ranks = pushed.map((key) => args.indexOf(key)).filter((rank) => rank >= 0);
    return ranks.some((rank, index) => rank < (ranks[index - 1] ?? 0));
  });
}

it('The role of Redis serves blocked clients like Redis', async ({ skip }) => {
  skip(!isInstalled('redis-server'), 'redis-server is not installed');
  const service = await RedisService.start(lua);
  const run = fc.array(fc.tuple(fc.constantFrom('ada', 'bob', 'cy', 'di'), queueRequest), {
    maxLength: 40,
    size: 'max',
  });
  const isRecent = await service.isAtLeast72();
  const byClient = (replies: readonly EventData[]) =>
    replies.toSorted((one, other) => String(one.to).localeCompare(String(other.to)));
  const isAlike = fc.property(run, async (requests) => {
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
      // The role follows Redis 7.2 and later. `redis-role.long.test.ts` has fixed cases for these
      // requests.
      if (!isRecent && dependsOnVersion(message, blocked())) continue;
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
    await fc.assert(isAlike, {
      seed: 20_261_228,
      numRuns,
      plugins: [fc.unbiased()],
      endOnFailure: true,
    });
  } finally {
    await service.stop();
  }
});
