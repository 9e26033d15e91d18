/** The dangers of real servers that a role has with its default options: late requests and lost writes. */
import {
  checkSync,
  defineProtocol,
  replayTrace,
  role,
  send,
  traceToJson,
  type Faults,
  type Protocol,
  type Time,
} from 'faultline';
import { etcd, reads, unguarded } from 'faultline/specs/etcd';
import { redis } from 'faultline/specs/redis';
import { table } from 'faultline/specs/table';
import { ensemble } from 'faultline/specs/zookeeper';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import type { EventData, Role } from '#faultline/internal';
import {
  earlierServerNotes,
  withServerVersion,
} from '../../../src/traces/files/earlier-servers.ts';
import { linkIn } from '../../../src/traces/files/link.ts';
import { linkTextTo, traceOfLink } from '../../../src/traces/files/trace-link.ts';
import { amongPrograms, expectHiddenBug, verdictOfZones, verdictOn } from './every-interpreter.ts';
import { restartOf, twoLives, twoRequests, withClient } from './restarting-clients.ts';

const command = (...args: (string | number)[]) => ({ type: 'command', args });
const timed = { timeouts: 'timed', tick: 1000, delayMax: 1 } as const;
const earlier = (protocol: Protocol) => withServerVersion(protocol, 'beforeLateRequests');

/**
 * A client that writes in its first life. Its second life reads twice, and must not see the write
 * only the second time.
 */
function readingTwice(
  server: Role,
  [write, read]: readonly [object, object],
  sees: (one: EventData) => boolean,
  time?: Time,
) {
  const { states, ...chart } = twoLives([write], [read], () => false);
  const { entry } = states.second;
  const seen = ({ event }: { event: EventData }) => sees(event);
  const isReply = ({ event }: { event: EventData }) => event.type !== 'sessionExpired';
  const second = {
    entry,
    on: {
      '*': [
        { guard: seen, target: 'done' },
        { guard: isReply, target: 'again' },
      ],
    },
  };
  const again = { entry, on: { '*': { guard: seen, target: 'wrong' } } };
  const client = { ...chart, states: { ...states, second, again, done: {} } };
  return withClient(server, client, restartOf('client'), time);
}

describe('The request of a dead client', () => {
  const path = { directory: '', name: 'a', sequence: null };
  const isOne = ({ value }: EventData) => value === '1';

  describe.each<[string, Role, object, object, (one: EventData) => boolean]>([
    ['Redis', redis(), command('INCR', 'n'), command('GET', 'n'), isOne],
    [
      'etcd',
      etcd(),
      unguarded(1, [{ kind: 'put', key: ['a'], value: 1 }]),
      reads(2, ['a']),
      ({ found }) => (found as unknown[]).flat().length > 0,
    ],
    [
      'ZooKeeper',
      ensemble({ clients: ['client', 'client'], sessionTimeoutMs: 6000 }),
      { type: 'create', session: 1, directory: '', name: 'a' },
      { type: 'exists', session: 2, path },
      ({ type }) => type === 'stat',
    ],
    [
      'the table',
      table(),
      { type: 'insert', row: 'a', fields: {} },
      { type: 'read', row: 'a' },
      ({ fields }) => fields !== null,
    ],
  ])('to %s', (...[name, server, write, read, sees]) => {
    const protocol = readingTwice(server, [write, read], sees);

    it('can run after those of its next life', async () => {
      expect(await verdictOn(protocol)).toBe('violated');
      expect(verdictOfZones(readingTwice(server, [write, read], sees, timed))).toBe('violated');
      expect(checkSync(earlier(protocol)).verdict).toBe('holds');
    });

    // In most random runs, the sessions of ZooKeeper expire first.
    if (name !== 'ZooKeeper')
      it('can do so among programs', () =>
        expect(amongPrograms(protocol)).rejects.toThrow('(right)'));
  });

  it('keeps its place among the requests of its life', async () => {
    const writes = [command('SET', 'a', 1), command('SET', 'a', 2), command('GETSET', 'b', 1)];
    const both = {
      type: 'exec',
      commands: [
        ['GET', 'a'],
        ['GET', 'b'],
      ],
    };
    const isWrong = ({ value }: EventData) => String(value) === '1,1';
    const protocol = withClient(
      redis(),
      twoLives(writes, [both, both], isWrong),
      restartOf('client'),
    );
    expect(await verdictOn(protocol)).toBe('holds');
  });

  it('is still guarded by the WATCH of its connection', async () => {
    const guarded = [command('WATCH', 'n'), { type: 'exec', commands: [['SET', 'n', 1]] }];
    const verdictWith = (writes: object[]) => {
      const client = twoLives(writes, [command('SET', 'n', 2), command('GET', 'n')], isOne);
      // The first life waits for the reply to WATCH, or else that could be late, too.
      const [first, ...rest] = client.states.first.entry;
      const states = {
        ...client.states,
        first: { entry: first, on: { reply: 'sent' } },
        sent: { entry: rest },
      };
      return verdictOn(withClient(redis(), { ...client, states }, restartOf('client')));
    };
    expect(await verdictWith(guarded)).toBe('holds');
    expect(await verdictWith([command('GET', 'n'), guarded[1]!])).toBe('violated');
  });

  it.each([
    ['WATCH', 'holds'],
    ['GET', 'violated'],
  ])(
    'has the guard of its own life after two restarts, with %s first: %s',
    async (first, verdict) => {
      const isUnset = ({ event }: { event: EventData }) => event.value === null;
      const charge = { type: 'exec', commands: [['INCR', 'n']] };
      const client = createMachine({
        initial: 'watching',
        states: {
          watching: { entry: send('server', command(first, 'n')), on: { reply: 'reading' } },
          reading: {
            entry: send('server', command('GET', 'n')),
            on: { reply: [{ guard: isUnset, target: 'charging' }, 'done'] },
          },
          charging: { entry: send('server', charge), on: { reply: 'done' } },
          done: {},
        },
      });
      const protocol = defineProtocol({
        id: 'charging',
        roles: () => ({ server: redis(), client: role(client) }),
        faults: { crash: { max: 2, restart: true, roles: ['client'] } },
        properties: ({ invariant }) => ({
          once: invariant(
            'it charges once',
            (view) => Number(view.process('server').context.data?.n?.value ?? 0) <= 1,
          ),
        }),
      });
      expect(await verdictOn(protocol)).toBe(verdict);
    },
  );

  it('still reaches the watches and the blocked pop of its next life', async () => {
    const put = unguarded(1, [{ kind: 'put', key: ['a'], value: 1 }]);
    const watching = twoLives(
      [put],
      [{ type: 'watch', key: ['a'] }],
      ({ type }) => type === 'watchResponse',
    );
    expect(await verdictOn(withClient(etcd(), watching, restartOf('client')))).toBe('violated');
    const popping = twoLives([command('RPUSH', 'q', 1)], [command('BLPOP', 'q', 0)], () => false);
    const { properties } = checkSync(
      defineProtocol({
        id: 'pop',
        roles: withClient(redis(), popping, {}).rolesFor,
        faults: restartOf('client'),
        properties: ({ invariant }) => ({
          served: invariant('no client waits beside a value', (view) => {
            const { blocked = [], data = {} } = view.process('server').context as never;
            return (blocked as []).length === 0 || !('q' in data);
          }),
        }),
      }),
    );
    expect(properties[0]!.verdict).toBe('holds');
  });
});

describe('A crash of Redis', () => {
  const token = { client: 'client', attempt: 1 };
  const crash = restartOf('server');
  const pairs: [string, object, object, (one: EventData) => boolean][] = [
    ['a key', command('SET', 'a', 1), command('GET', 'a'), ({ value }) => value === null],
    [
      'the lock',
      { type: 'set', token, px: 9000 },
      { type: 'set', token },
      ({ fence }) => fence === 1,
    ],
  ];

  it.each(pairs)('can lose %s, unless it is persistent', async (_, write, read, isLost) => {
    const client = twoRequests(write, read, isLost);
    const sends = { resends: false };
    expect(await verdictOn(withClient(redis(sends), client, crash))).toBe('violated');
    expect(checkSync(withClient(redis({ ...sends, failovers: 1 }), client, crash)).verdict).toBe(
      'violated',
    );
    expect(await verdictOn(withClient(redis({ ...sends, persistent: true }), client, crash))).toBe(
      'holds',
    );
    await expect(amongPrograms(withClient(redis(), client, crash))).rejects.toThrow('(right)');
  });

  it('loses a suffix of the writes, and brings a deleted key back', async () => {
    const contents = new Set<string>();
    const writes = [command('SET', 'a', 1), command('SET', 'b', 1), command('DEL', 'a')];
    const client = createMachine({ entry: writes.map((one) => send('server', one)) });
    const protocol = defineProtocol({
      id: 'suffix',
      roles: () => ({ server: redis(), client: role(client) }),
      faults: { crash: { max: 1, roles: ['server'], restart: true } },
      properties: ({ invariant }) => ({
        noted: invariant('all is noted', (view) => {
          const { alive, context } = view.process('server');
          if (!alive && view.messages.every(({ to }) => to !== 'server'))
            contents.add(
              Object.keys(context.data ?? {})
                .sort()
                .join(),
            );
          return true;
        }),
      }),
    });
    expect(await verdictOn(protocol)).toBe('holds');
    expect([...contents].sort()).toEqual(['', 'a', 'a,b', 'b']);
  });

  it('brings no key back whose time is over', async () => {
    const client = twoRequests(
      command('SET', 'a', 1, 'PX', 2000),
      command('GET', 'a'),
      ({ value }) => value === '1',
      3000,
    );
    const protocol = withClient(redis({ resends: false }), client, crash, timed);
    expect([await verdictOn(protocol), verdictOfZones(protocol)]).toEqual(['holds', 'holds']);
  });
});

it('etcd sorts a range by key', async () => {
  const put = (name: string) => unguarded(1, [{ kind: 'put', key: ['jobs', name], value: 1 }]);
  const entry = [put('b'), put('a'), reads(2, ['jobs'])].map((one) => send('server', one));
  const startsWithA = ({ event }: { event: EventData }) =>
    event.call === 2 && String((event.found as [[{ key: string[] }]])[0][0].key) === 'jobs,a';
  const states = {
    asking: { entry, on: { '*': { guard: startsWithA, target: 'wrong' } } },
    wrong: {},
  };
  const protocol = withClient(
    etcd({ ordered: true }),
    { context: { hasRun: true }, initial: 'asking', states },
    {},
  );
  expect([await verdictOn(protocol), await verdictOn(earlier(protocol))]).toEqual([
    'violated',
    'holds',
  ]);
});

describe('An accurate timer notices that a failover has lost a reply', () => {
  function timingOut(args: (string | number)[], resends: boolean): Protocol {
    const asking = { entry: send('server', command(...args)), after: { patience: 'wrong' } };
    const client = createMachine(
      {
        initial: 'asking',
        states: { asking: { ...asking, on: { reply: 'done' } }, done: {}, wrong: {} },
      },
      { delays: { patience: 1000 } },
    );
    const protocol = withClient(redis(), {}, {}, { timeouts: 'accurate' });
    const rolesFor = () => ({
      server: redis({ failovers: 1, resends }),
      client: role(client, { awaits: { patience: () => ['server'] } }),
    });
    return { ...protocol, rolesFor };
  }

  it.each([
    ['a write', ['INCR', 'n']],
    ['a blocked pop', ['BLPOP', 'jobs', 1]],
  ])('to %s, unless the library resends', async (_, args) => {
    await expectHiddenBug(timingOut(args, false), 3);
    expect(await verdictOn(timingOut(args, true))).toBe('holds');
  });
});

describe('A pool of connections to Redis', () => {
  const pool = redis({ ordered: 'pool', persistent: true });
  const unconnected = redis({ ordered: false, persistent: true });
  const verdictsOn = async (client: object, faults: Faults) => [
    await verdictOn(withClient(pool, client, faults)),
    await verdictOn(withClient(unconnected, client, faults)),
  ];
  const sending = (requests: object[], isWrong: (event: EventData) => boolean) => {
    const { states, ...chart } = twoLives([], requests, isWrong);
    return { ...chart, initial: 'second', states };
  };
  const pop = (call: number) => ({ ...command('BLPOP', 'jobs', 0), call });

  it('lets a request overtake another', async () => {
    const client = sending([command('INCR', 'n'), command('GET', 'n')], (one) => !one.value);
    expect(await verdictsOn(client, {})).toEqual(['violated', 'violated']);
    expect(await verdictOn(withClient(redis(), client, {}))).toBe('holds');
  });

  it('can run a request twice after a crash', async () => {
    const client = sending([command('INCR', 'n')], ({ value }) => value === 2);
    expect(await verdictsOn(client, restartOf('server'))).toEqual(['violated', 'holds']);
  });

  it('resends the pop whose reply is lost, and so can skip a job', async () => {
    const push = { ...command('RPUSH', 'jobs', 'a', 'b'), call: 2 };
    const client = sending([pop(1), push], ({ value }) => String(value) === 'jobs,b');
    expect(await verdictsOn(client, restartOf('server'))).toEqual(['violated', 'holds']);
  });

  it('ends all blocked pops of a restarted client', async () => {
    const push = { ...command('RPUSH', 'jobs', 'a', 'b'), call: 3 };
    const client = twoLives([pop(1), pop(2)], [push], ({ call }) => call !== 3);
    expect(await verdictsOn(client, restartOf('client'))).toEqual(['holds', 'violated']);
  });

  it('resends a blocked pop if a failover breaks the connection of another request', async () => {
    const server = redis({ ordered: 'pool', failovers: 1, splitBrain: false });
    const entry = [pop(1), command('GET', 'n')].map((one) => send('server', one));
    const protocol: Protocol = defineProtocol({
      id: 'waiting',
      roles: () => ({ server, client: role(createMachine({ entry })) }),
      properties: ({ invariant }) => ({
        waits: invariant('the pop is not forgotten', (view) => {
          const { blocked = [], unanswered = [] } = view.process('server').context as never;
          return [view.messages, blocked, unanswered].flat().length > 0;
        }),
      }),
    });
    expect(await verdictOn(protocol)).toBe('holds');
  });
});

describe('The stamp of the rules', () => {
  const twice = twoRequests(
    { type: 'update', row: 'a', add: { n: 1 }, returning: true },
    { type: 'read', row: 'a' },
    ({ fields }) => (fields as { n: number }).n === 2,
  );
  const protocol = withClient(table({ a: { n: 0 } }), twice, restartOf('server'));
  const [old] = checkSync(earlier(protocol)).properties;
  const file = traceToJson(old!.trace!, { spec: protocol.id, property: old! });

  it('chooses the rules of a trace, which are only tried without it', () => {
    expect(file.serverRules).toBe(5);
    for (const serverRules of [5, undefined])
      expect(
        earlierServerNotes(replayTrace(protocol, { ...file, serverRules }).model),
      ).toHaveLength(1);
    expect(() => replayTrace(protocol, { ...file, serverRules: 6 })).toThrow('FL503');
    expect(() => replayTrace(protocol, { ...file, serverRules: 10 })).toThrow(
      'only knows versions 1 to 9',
    );
  });

  it('chooses the rules of a link', () => {
    const text = linkTextTo(old!.trace!, protocol.id)!;
    const stepsOf = (link: string) => traceOfLink(protocol, linkIn(link)!).trace.steps.length;
    expect([text, text.replace('r=5&', '')].map(stepsOf)).toEqual([
      file.steps.length,
      file.steps.length,
    ]);
    expect(() => stepsOf(text.replace('r=5', 'r=6'))).toThrow('FL503');
  });

  it('is in new traces', () => {
    const resending = withClient(
      table({ a: { n: 0 } }, { resends: true }),
      twice,
      restartOf('server'),
    );
    const [found] = checkSync(resending).properties;
    expect(traceToJson(found!.trace!, { spec: 'a', property: found! }).serverRules).toBe(9);
  });
});
