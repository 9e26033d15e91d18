import type { EventData } from '#faultline/internal';
import { redis, type RedisScript } from 'faultline/specs/redis';
import { describe, expect, it } from 'vitest';
import { RoleRunner } from './role-runner.ts';

const command = (...args: readonly unknown[]) => ({ type: 'command', args });
const valuesOf = (replies: readonly EventData[]) =>
  Object.fromEntries(replies.map(({ to, value }) => [String(to), value]));

describe('A blocked client of Redis', () => {
  it('is served in the order of the keys in its call', () => {
    const server = new RoleRunner(redis());
    server.request('worker', command('BLPOP', 'urgent', 'normal', 0));
    const commands = [
      ['RPUSH', 'normal', 'n1'],
      ['RPUSH', 'urgent', 'u1'],
    ];
    const replies = server.request('producer', { type: 'exec', commands });
    expect(valuesOf(replies).worker).toEqual(['urgent', 'u1']);
  });

  it('can take the value that an earlier client waits for, if another list wakes it first', () => {
    const fill: RedisScript = (call) => [call('RPUSH', 'low', 1), call('RPUSH', 'high', 2)];
    const server = new RoleRunner(redis({ scripts: { fill } }));
    server.request('first', command('BRPOP', 'high', 0));
    server.request('second', command('BRPOP', 'high', 'low', 0));
    server.request('third', command('BRPOP', 'low', 0));
    expect(valuesOf(server.request('producer', { type: 'eval', script: 'fill' }))).toEqual({
      producer: [1, 1],
      second: ['high', '2'],
      third: ['low', '1'],
    });
  });
});

describe('A script of Redis', () => {
  const run = (refill: (...given: Parameters<RedisScript>) => unknown) =>
    new RoleRunner(redis({ scripts: { refill: refill as RedisScript } })).request('client', {
      type: 'eval',
      script: 'refill',
    })[0]?.value;

  it.each<[unknown, unknown]>([
    [0.5, 0],
    [-0.5, 0],
    [-2.9, -2],
    [true, 1],
    [false, null],
    [undefined, null],
    ['0.5', '0.5'],
    [{ ok: 'DONE' }, 'DONE'],
    [
      [1.5, [true, false, 2], 'a'],
      [1, [1, null, 2], 'a'],
    ],
    [
      [1, [2, undefined, 3], undefined, 4],
      [1, [2]],
    ],
  ])('that returns %j replies with %j', (result, reply) => {
    expect(run(() => result)).toEqual(reply);
  });

  it('keeps the values after a missing key, which Lua sees as false', () => {
    expect(run((call) => [call('GET', 'missing'), 1])).toEqual([null, 1]);
  });

  it.each<[unknown, string]>([
    [NaN, 'NaN, which is not a 64-bit integer'],
    [[1e19], '10000000000000000000, which is not a 64-bit integer'],
    [{ tokens: 1 }, 'an object, whose fields Redis would drop'],
    [{ err: 'empty' }, 'the error "empty"'],
    [Promise.resolve(1), 'a promise'],
  ])('is named if it returns %o', (result, text) => {
    expect(() => run(() => result)).toThrow(`The script "refill" returns ${text}.`);
  });

  it.each([true, null, NaN])('is named if it passes %o to a command', (value) => {
    expect(() => run((call) => call('SET', 'k', value as number))).toThrow(
      `The script "refill" calls Redis with ${value}`,
    );
  });

  it.each([
    [0.1, '0.1'],
    [12_345.5, '12345.5'],
    [-956_146 / 3, '-3.187153333333333e+5'],
    [0.000_123_456, '1.23456e-4'],
  ])('stores %d as %s', (value, text) => {
    expect(run((call) => [call('SET', 'k', value), call('GET', 'k')])).toEqual(['OK', text]);
  });

  it('cannot count with a fraction', () => {
    expect(() => run((call) => call('INCRBY', 'k', 0.5))).toThrow('"0.5" as the increment');
  });
});

describe('A counter of Redis', () => {
  it('is exact beyond 53 bits', () => {
    const commands = [
      ['SET', 'n', '9007199254740992'],
      ['INCR', 'n'],
      ['GET', 'n'],
    ];
    const [reply] = new RoleRunner(redis()).request('client', { type: 'exec', commands });
    expect(reply?.value).toContain('9007199254740993');
  });

  it('does not overflow', () => {
    const server = new RoleRunner(redis());
    server.request('client', command('HSET', 'h', 'n', '-9223372036854775808'));
    expect(() => server.request('client', command('HINCRBY', 'h', 'n', -1))).toThrow('64 bits');
  });
});
