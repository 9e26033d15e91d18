/** The dangers of a failover of Redis, of a compaction of etcd, and of ties in sorted replies. */
import {
  checkSync,
  defaultFairness,
  defineProtocol,
  role,
  send,
  weak,
  type Protocol,
} from 'faultline';
import { etcd, reads, unguarded } from 'faultline/specs/etcd';
import { redis } from 'faultline/specs/redis';
import { table } from 'faultline/specs/table';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import type { EventData, Role } from '#faultline/internal';
import { linkIn } from '../../../src/traces/files/link.ts';
import { traceOfLink } from '../../../src/traces/files/trace-link.ts';
import { naiveSearch } from '../../compared-with/naive-checker/naive-search.ts';
import { restartOf, twoRequests, withClient } from './restarting-clients.ts';

/**
 * A request, a pause in milliseconds, the name of a client that must finish first, or null to await
 * one more message.
 */
type Step = object | number | string | null;
type Heard = { readonly heard: readonly string[] };

const command = (...args: (string | number)[]) => ({ type: 'command', args });
const timed = { time: { timeouts: 'timed', delayMax: 0 } };

function textOf({ type, value, fence, rows, found }: EventData): string {
  if (type === 'rows') return (rows as { row: string }[]).map(({ row }) => row).join('');
  if (type === 'txnResponse')
    return (found as { key: string[] }[][])
      .flat()
      .map(({ key }) => key[1])
      .join('');
  return String(type === 'reply' ? value : (fence ?? type));
}

/** A client that takes these steps one after another, and lists its replies. */
function client(steps: readonly Step[], followers: readonly string[]) {
  const note = assign(({ context, event }: { context: Heard; event: EventData }) => ({
    heard: [...context.heard, textOf(event)],
  }));
  const states = steps.map((step, index) => {
    const target = `step${index + 1}`;
    if (typeof step === 'number') return { after: { [step]: target } };
    if (typeof step === 'string') return { on: { finished: target } };
    return {
      entry: step ? send('server', step as EventData) : [],
      on: { '*': { target, actions: note } },
    };
  });
  const last = { tags: 'done', entry: followers.map((id) => send(id, { type: 'finished' })) };
  const named = [...states, last].map((state, index) => [`step${index}`, state]);
  return role(
    createMachine({
      context: { heard: [] },
      initial: 'step0',
      states: Object.fromEntries(named) as object,
    } as never),
  );
}

/**
 * Every list of replies with which the clients can finish. The reference interpreter must have the
 * same states.
 */
function outcomesOf(
  server: Role,
  clients: Record<string, readonly Step[]>,
  more: object = {},
): readonly string[] {
  const ids = Object.keys(clients);
  const roles = ids.map(
    (id) =>
      [
        id,
        client(
          clients[id]!,
          ids.filter((other) => clients[other]!.includes(id)),
        ),
      ] as const,
  );
  const seen = new Set<string>();
  const protocol: Protocol = defineProtocol({
    id: 'outcomes',
    roles: () => ({ server, ...(Object.fromEntries(roles) as Record<string, Role>) }),
    ...more,
    properties: ({ invariant }) => ({
      noted: invariant('the outcome is noted', (view) => {
        const processes = ids.map((id) => view.process(id as never));
        if (!processes.every((one) => one.hasTag('done' as never))) return true;
        seen.add(processes.map(({ context }) => (context as Heard).heard.join(' ')).join(' | '));
        return true;
      }),
    }),
  });
  const { distinctStates } = checkSync(protocol, { search: 'breadth-first' });
  expect(naiveSearch(protocol, Infinity).distinct).toBe(distinctStates);
  return [...seen].sort();
}

describe('A failover of Redis', () => {
  const server = redis({ failovers: 1 });
  const token = { client: 'one', attempt: 1 };
  const get = command('GET', 'k');

  it('can run an increment twice, unless a script remembers it or the library resends nothing', () => {
    const one = [command('INCR', 'n')];
    expect(outcomesOf(server, { one })).toEqual(['1', '2']);
    expect(outcomesOf(redis({ failovers: 2 }), { one })).toEqual(['1', '2', '3']);
    expect(outcomesOf(redis({ failovers: 1, resends: false }), { one })).toEqual(['1']);
    const once = redis({
      failovers: 1,
      scripts: {
        once: (call) => (call('SETNX', 'done', 1) === 1 ? call('INCR', 'n') : call('GET', 'n')),
      },
    });
    expect(outcomesOf(once, { one: [{ type: 'eval', script: 'once' }] })).toEqual(['1']);
  });

  it('can refuse a lock to its holder, unless the client reads the owner', () => {
    // The fencing token is 2 if the outage outlasts the first lock.
    expect(outcomesOf(server, { one: [{ type: 'set', token }] }, timed)).toEqual(['1', '2', 'nil']);
    expect(outcomesOf(server, { one: [command('SET', 'k', 'one', 'NX', 'GET')] })).toEqual([
      'null',
      'one',
    ]);
  });

  it('can resend a write after another client has overwritten it', () => {
    const clients = { one: [command('SET', 'k', 1)], two: [command('GETSET', 'k', 2), get] };
    expect(outcomesOf(server, clients)).toContain('OK | 1 1');
  });

  it('can lose the value of a pop that has been blocked for a while', () => {
    const clients = { one: [command('BLPOP', 'q', 0)], two: [2, command('RPUSH', 'q', 'a', 'b')] };
    expect(outcomesOf(server, clients, timed)).toContain('q,b | 2');
  });

  it('answers every request if the library resends', () => {
    const protocol: Protocol = defineProtocol({
      id: 'answers',
      roles: () => ({ server, one: client([command('INCR', 'n'), { type: 'set', token }], []) }),
      properties: ({ leadsTo }) => ({
        ends: leadsTo('ends', {
          whenever: () => true,
          eventually: (view) => view.process('one').hasTag('done'),
        }),
      }),
    });
    expect(checkSync(protocol).verdict).toBe('holds');
  });

  it('can run a watched transaction unguarded', () => {
    const one = [
      command('WATCH', 'k'),
      command('SET', 'k', 1),
      { type: 'exec', commands: [['GET', 'k']] },
    ];
    const alone = redis({ failovers: 1, resends: false, splitBrain: false });
    expect(outcomesOf(alone, { one })).toEqual(['OK OK ', 'OK OK 1', 'OK OK null']);
    expect(outcomesOf(redis(), { one })).toEqual(['OK OK null']);
  });

  it('can also resend across a crash of either side', () => {
    const one = [command('INCR', 'n')];
    const durable = redis({ failovers: 1, persistent: true });
    expect(outcomesOf(durable, { one }, { faults: restartOf('server') })).toEqual(['1', '2', '3']);
    expect(outcomesOf(durable, { one }, { faults: restartOf('one') })).toEqual(['1', '2', '3']);
  });

  describe('leaves an old primary, unless splitBrain is false, which', () => {
    const split = redis({ failovers: 1, resends: false });
    const stopped = redis({ failovers: 1, resends: false, splitBrain: false });

    it('has stale data', () => {
      const clients = { one: [command('SET', 'k', 1)], two: ['one', get], three: ['two', get] };
      expect(outcomesOf(split, clients)).toEqual([
        'OK | 1 | 1',
        'OK | 1 | null',
        'OK | null | 1',
        'OK | null | null',
      ]);
      expect(outcomesOf(stopped, clients)).not.toContain('OK | null | 1');
    });

    it('grants a lock a second time, while both holders can extend it', () => {
      const other = { client: 'two', attempt: 1 };
      const clients = {
        one: [
          { type: 'set', token, px: 3 },
          2,
          { type: 'compareAndExpire', token },
          2,
          { type: 'compareAndExpire', token },
        ],
        two: [1, { type: 'set', token: other, px: 9 }],
      };
      expect(outcomesOf(split, clients, timed)).toContain('1 extended extended | 1');
      expect(outcomesOf(stopped, clients, timed)).not.toContain('1 extended extended | 1');
    });

    it('lets its keys expire, and never gets a client back', () => {
      const one = [command('SET', 'k', 1, 'PX', 3), get, get, 4, get];
      expect(outcomesOf(split, { one }, timed)).toEqual([
        'OK 1 1 null',
        'OK 1 null null',
        'OK null null null',
      ]);
    });
  });
});

describe('A compaction of etcd', () => {
  const put = (name: string) => ({ kind: 'put', key: ['k', name], value: 1 }) as const;
  const watchFrom = (startRevision: number) => ({ type: 'watch', under: ['k'], startRevision });

  /**
   * A client that watches, then writes twice, and must learn of both keys. Its watch is open before
   * the first write.
   */
  function verdictOn(onCanceled: object, more: object = {}, server = etcd({ compactions: 1 })) {
    const learn = (namesIn: (event: EventData) => readonly string[]) =>
      assign(({ context, event }: { context: Heard; event: EventData }) => ({
        heard: [...new Set([...context.heard, ...namesIn(event)])].sort(),
      }));
    const chart = {
      context: { heard: [] },
      entry: [watchFrom(0), unguarded(1, [put('a')]), unguarded(2, [put('b')])].map((one) =>
        send('server', one as EventData),
      ),
      on: {
        watchResponse: {
          actions: learn(({ changes }) =>
            (changes as { keyValue: { key: string[] } }[]).map(({ keyValue }) => keyValue.key[1]!),
          ),
        },
        txnResponse: { actions: learn((event) => textOf(event).split('')) },
        watchCanceled: onCanceled,
      },
    };
    const protocol: Protocol = defineProtocol({
      id: 'compaction',
      roles: () => ({ server, one: role(createMachine(chart as never)) }),
      ...more,
      properties: ({ leadsTo }) => ({
        learns: leadsTo(
          'learns',
          {
            whenever: () => true,
            eventually: (view) => (view.process('one').context as Heard).heard.length === 2,
          },
          { fairness: [...defaultFairness, weak('restart')] },
        ),
      }),
    });
    return checkSync(protocol).verdict;
  }

  const resuming = send('server', ({ event }: { event: EventData }) =>
    watchFrom(Number(event.compactRevision)),
  );

  it.each([{}, timed])('can cancel an open watch, so a client has to read again: %j', (time) => {
    expect(verdictOn({}, time, etcd())).toBe('holds');
    expect(verdictOn({}, time)).toBe('violated');
    expect(verdictOn({ actions: resuming }, time)).toBe('violated');
    expect(verdictOn({ actions: send('server', reads(3, ['k'])) }, time)).toBe('holds');
  });

  it('loses no event of a slow watch in a crash', () => {
    const server = etcd({ compactions: 1, ordered: false });
    const more = { faults: restartOf('server'), network: { order: 'fifo' } };
    expect(verdictOn({ actions: send('server', reads(3, ['k'])) }, more, server)).toBe('holds');
  });

  it('cancels a watch that has already had an event', () => {
    const writes = ['a', 'b', 'c'].map((name) => unguarded(1, [put(name)]));
    const clients = { one: [watchFrom(2), null], two: writes };
    const outcomesWith = (compactions: number) =>
      outcomesOf(etcd({ compactions }), clients).map((one) => one.split(' |')[0]);
    expect(outcomesWith(0)).toEqual(['watchResponse watchResponse']);
    expect(outcomesWith(1)).toEqual(['watchResponse watchCanceled', 'watchResponse watchResponse']);
  });
});

describe('Ties come in any order', () => {
  const jobs = table({ a: { due: 2 }, b: { due: 1 }, c: { due: 1 }, d: { due: 2 } });
  const select = (fields: object) => ({ one: [{ type: 'select', ...fields }] });

  it('in the table, unless the order ends with the id', () => {
    expect(outcomesOf(jobs, select({ orderBy: 'due' }))).toEqual(['bcad', 'bcda', 'cbad', 'cbda']);
    expect(outcomesOf(jobs, select({ orderBy: 'due', descending: true, limit: 1 }))).toEqual([
      'a',
      'd',
    ]);
    expect(outcomesOf(jobs, select({ orderBy: ['due', 'id'], limit: 3 }))).toEqual(['bca']);
  });

  it('up to a limit, whose fix works', () => {
    const many = table(Object.fromEntries('abcdefghi'.split('').map((id) => [id, { due: 1 }])));
    expect(outcomesOf(many, select({ orderBy: 'due', limit: 1 }))).toHaveLength(9);
    expect(() => outcomesOf(many, select({ orderBy: 'due' }))).toThrow("orderBy: ['due', 'id']");
    expect(outcomesOf(many, select({ orderBy: ['due', 'id'] }))).toEqual(['abcdefghi']);
  });

  it('in etcd, unless the keys have different revisions or are sorted by name', () => {
    const puts = (...names: string[]) =>
      unguarded(
        1,
        names.map((name) => ({ kind: 'put', key: ['k', name], value: 1 })),
      );
    const after = (writes: readonly object[], filters: Parameters<typeof reads>[2]) =>
      outcomesOf(etcd(), { one: [...writes, reads(2, ['k'], filters)] }).map((one) => one.trim());
    expect(after([puts('a', 'b')], { only: 'first' })).toEqual(['a', 'b']);
    expect(after([puts('a'), puts('b')], { only: 'first' })).toEqual(['a']);
    expect(after([puts('a'), puts('b')], { sortBy: 'value' })).toEqual(['ab', 'ba']);
    expect(after([puts('a', 'b')], { sortBy: 'key', limit: 1 })).toEqual(['a']);
  });
});

describe('A link of version 6 still opens', () => {
  const puts = ['a', 'b'].map((name) => ({ kind: 'put', key: ['k', name], value: 1 }) as const);
  const select = { type: 'select', orderBy: 'd' };

  it.each<[string, Role, object, number]>([
    [
      't=0.1.0.1.1.1&k=57c3fc',
      redis({ failovers: 2 }),
      twoRequests(
        command('WATCH', 'a'),
        { type: 'exec', commands: [] },
        ({ value }) => value === null,
      ),
      5,
    ],
    [
      't=0.1.1.1.1&k=c6eee9',
      etcd({ compactions: 1 }),
      twoRequests(
        unguarded(1, puts.slice(0, 1)),
        { type: 'watch', under: ['k'], startRevision: 2 },
        ({ type }) => type === 'watchResponse',
      ),
      4,
    ],
    [
      't=0.0.0.0.0&k=c879d6',
      table({ a: { d: 1 }, b: { d: 1 } }),
      twoRequests(select, { ...select, limit: 1 }, () => true),
      4,
    ],
  ])('%s', (steps, server, chart, length) => {
    const { trace } = traceOfLink(withClient(server, chart, {}), linkIn(`#x/-?r=6&${steps}`)!);
    expect(trace.steps).toHaveLength(length);
  });
});
