import {
  checkSync,
  defineProtocol,
  modelOf,
  program,
  replayTrace,
  role,
  send,
  traceFromJson,
  traceToJson,
  walkSync,
  type Faults,
  type Protocol,
} from 'faultline';
import { etcd, reads, unguarded } from 'faultline/specs/etcd';
import { redis } from 'faultline/specs/redis';
import { table } from 'faultline/specs/table';
import { ensemble } from 'faultline/specs/zookeeper';
import { expectNoViolation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import type { EventData, Role } from '#faultline/internal';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import {
  earlierServerNotes,
  withServerVersion,
} from '../../../src/traces/files/earlier-servers.ts';
import { findingsOf } from '../../compared-with/naive-checker/comparison.ts';
import { naiveSearch } from '../../compared-with/naive-checker/naive-search.ts';
import { withDiagrams } from '../../searches/symbolic/comparison.ts';
import { restartOf, twoLives, twoRequests, withClient } from './restarting-clients.ts';

const command = (...args: (string | number)[]) => ({ type: 'command', args });
const exec = { type: 'exec', commands: [['INCR', 'n']] };
const put = (value: number) => unguarded(value, [{ kind: 'put', key: ['a'], value }]);
const watch = { type: 'watch', key: ['a'] };
const path = { directory: '', name: 'a', sequence: null };
const create = (session: number) => ({ type: 'create', session, directory: '', name: 'a' });
const zooKeeper = () => ensemble({ clients: ['client', 'other'] });
const timed = { timeouts: 'timed', tick: 1000, delayMax: 1 } as const;
const crash = restartOf('server');

const earlier = (protocol: Protocol) => withServerVersion(protocol, 'beforeCrashes');

/**
 * The verdict on which the plain search, the reference interpreter, decision diagrams and zones
 * agree.
 */
async function verdictOn(protocol: Protocol) {
  const result = checkSync(protocol, { search: 'breadth-first', keepGoing: true });
  expect(findingsOf(result)).toEqual(naiveSearch(protocol, Infinity));
  const symbolic = await withDiagrams(protocol, { keepGoing: true });
  expect(symbolic.distinctStates).toBe(result.distinctStates);
  const [property] = result.properties;
  const zones = new ZoneRun(modelOf(protocol), ['exact']);
  while (zones.advance(Infinity));
  const { trace } = property!;
  expect(zones.obstacle).toBeUndefined();
  expect([...(trace ? zones.traces.keys() : zones.proved)]).toEqual(['right']);
  if (trace === undefined) return 'holds';
  const file = JSON.stringify(traceToJson(trace, { spec: protocol.id, property }));
  expect(replayTrace(protocol, await traceFromJson(file)).steps).toHaveLength(trace.steps.length);
  return 'violated';
}

type Test = (got: readonly EventData[]) => boolean;

/** A role that sends some requests at once, and keeps all that it gets. */
function collecting(requests: readonly object[]) {
  const keep = assign({
    got: ({ context, event }: { context: { got: EventData[] }; event: EventData }) => [
      ...context.got,
      event,
    ],
  });
  const entry = requests.map((one) => send('server', one as EventData));
  return role(
    createMachine({ context: { got: [] }, entry, on: { '*': { actions: keep } } } as never),
  );
}

/**
 * A protocol that is violated if the client has got certain messages while the server is up and
 * nothing is in flight.
 */
function ending(
  server: Role,
  [own, others = []]: readonly (readonly object[])[],
  isWrong: Test,
  faults: Faults = crash,
): Protocol {
  return defineProtocol({
    id: 'crashes',
    roles: () => ({ server, client: collecting(own!), other: collecting(others) }),
    faults,
    properties: ({ invariant }) => ({
      right: invariant('the client is right', (view) => {
        const isQuiet = view.process('server').alive && view.messages.length === 0;
        return !isQuiet || !isWrong((view.process('client').context as { got: [] }).got);
      }),
    }),
  });
}

/**
 * The same as {@link verdictOn}, for a property that zones can't read because it counts messages.
 */
function plainVerdictOn(protocol: Protocol) {
  const result = checkSync(protocol, { search: 'breadth-first', keepGoing: true });
  expect(findingsOf(result)).toEqual(naiveSearch(protocol, Infinity));
  return result.verdict;
}

const types = (got: readonly EventData[]) => got.map(({ type }) => type).join();

describe.each([false, true])('With cutsBroadcast %s, the crash of a server', (cutsBroadcast) => {
  const faults = restartOf('server', cutsBroadcast);
  const add = { type: 'update', row: 'a', add: { n: 1 }, returning: true };
  const serversWith = (options: { resends?: boolean }) =>
    [
      ['Redis', redis(options), command('INCR', 'n'), ({ value }: EventData) => value === 2],
      ['etcd', etcd(options), put(1), ({ revision }: EventData) => revision === 3],
      [
        'ZooKeeper',
        ensemble({ clients: ['client', 'other'], ...options }),
        create(1),
        ({ type }: EventData) => type === 'nodeExists',
      ],
      [
        'the table',
        table({ a: { n: 0 } }, options),
        add,
        ({ fields }: EventData) => (fields as { n: number }).n === 2,
      ],
    ] as const;
  const servers = serversWith({ resends: true });

  it.each([
    [{}, ['Redis', 'etcd']],
    [{ resends: false }, []],
  ])('with the options %o, lets only %o execute a request twice', (options, names) => {
    const repeating = serversWith(options).filter(
      ([, server, request, isTwice]) =>
        plainVerdictOn(ending(server, [[request]], (got) => got.some(isTwice), faults)) ===
        'violated',
    );
    expect(repeating.map(([name]) => name)).toEqual(names);
  });

  it.each(servers)('can leave a request to %s unanswered', (_name, server, request) => {
    const protocol = ending(server, [[request]], (got) => got.length === 0, faults);
    expect(plainVerdictOn(protocol)).toBe('violated');
  });

  it.each(servers)(
    'can let %s execute a request twice',
    async (_name, server, request, isTwice) => {
      const base = ending(server, [[request]], () => false, faults);
      const protocol = defineProtocol({
        id: 'twice',
        roles: base.rolesFor,
        faults,
        properties: ({ invariant }) => ({
          right: invariant(
            'it runs once',
            (view) => !(view.process('client').context as { got: [] }).got.some(isTwice),
          ),
        }),
      });
      expect(await verdictOn(protocol)).toBe('violated');
      expect(checkSync(earlier(protocol)).verdict).toBe('holds');
      expect(walkSync(protocol, { walks: 5000, seed: 1 }).verdict).toBe('violated');
    },
  );

  it.each(servers)('never lets %s answer twice', (_name, server, request) => {
    const isTwice: Test = (got) => got.filter(({ type }) => type !== 'sessionExpired').length > 1;
    expect(plainVerdictOn(ending(server, [[request]], isTwice, faults))).toBe('holds');
  });

  it('keeps the order of the requests that are sent again', () => {
    const requests = [1, 2, 3].map((call) => ({ ...command('INCR', 'n'), call }));
    const isReordered: Test = (got) =>
      got.some(({ call }, at) => at > 0 && Number(call) <= Number(got[at - 1]!.call));
    expect(plainVerdictOn(ending(redis(), [requests], isReordered, faults))).toBe('holds');
  });

  it('leaves no gap in the events of a watch of etcd', () => {
    const hasGap: Test = (got) =>
      got.some(({ revision }, at) => at > 0 && revision !== Number(got[at - 1]!.revision) + 1);
    const protocol = ending(
      etcd({ ordered: true }),
      [[watch], [put(1), put(2), put(3)]],
      hasGap,
      faults,
    );
    expect(plainVerdictOn(protocol)).toBe('holds');
  });
});

describe('After the crash of a server, a watch', () => {
  /**
   * The client watches, and then writes. The reply to the write shows that the watch was set before
   * it.
   */
  const watching = (requests: readonly object[], isEvent: (type: string) => boolean) => {
    const [first, second] = requests;
    const chart = {
      context: { hasRun: true },
      initial: 'watching',
      states: {
        watching: { entry: send('server', first as EventData), on: { '*': 'ready' } },
        ready: { on: { go: { target: 'writing', actions: send('server', second as EventData) } } },
        writing: {
          on: {
            '*': [
              { guard: ({ event }: { event: EventData }) => isEvent(event.type), target: 'told' },
              {
                guard: ({ event }: { event: EventData }) => event.type === 'created',
                target: 'wrong',
              },
            ],
          },
        },
        told: {},
        wrong: {},
      },
    };
    return role(createMachine(chart as never), { stimuli: ['go'] } as never);
  };

  it.each([
    ['on a node', { type: 'exists', session: 1, path, watch: true }, 'nodeCreated'],
    [
      'on children',
      { type: 'getChildren', session: 1, directory: '', watch: true },
      'nodeChildrenChanged',
    ],
  ])('of ZooKeeper %s may end, or may go on', async (_kind, request, event) => {
    const client = watching([request, create(1)], (type) => type === event);
    const base = withClient(zooKeeper(), {}, crash);
    const server = ensemble({ clients: ['client'] });
    const protocol = { ...base, rolesFor: () => ({ server, client }) };
    expect(await verdictOn(protocol)).toBe('violated');
    expect(checkSync(earlier(protocol)).verdict).toBe('holds');
  });

  it.each([
    ['etcd', etcd(), watch, put(1)],
    ['a node', zooKeeper(), { type: 'exists', session: 1, path, watch: true }, create(2)],
    [
      'children',
      zooKeeper(),
      { type: 'getChildren', session: 1, directory: '', watch: true },
      create(2),
    ],
  ])('on %s that is restored reports a change that it has missed', (_name, server, own, other) => {
    const base = ending(server, [[own], [other]], () => false);
    const isEvent = ({ type }: EventData) => /^(?:watchResponse|node[CD])/.test(type);
    const protocol = defineProtocol({
      id: 'restored',
      roles: base.rolesFor,
      faults: crash,
      properties: ({ stepInvariant }) => ({
        right: stepInvariant('restoring sends no event', (before, after) => {
          const isRestored = before.inFlight('restoreWatches' as never).length > 0;
          const countIn = (view: typeof before) => view.messages.filter(isEvent as never).length;
          return !isRestored || countIn(before) >= countIn(after);
        }),
      }),
    });
    expect(checkSync(protocol).verdict).toBe('violated');
  });

  it('of ZooKeeper fires at most once', () => {
    const exists = { type: 'exists', session: 1, path, watch: true };
    const changes = [create(2), { type: 'delete', session: 2, path }];
    const hasTwo: Test = (got) => got.filter(({ type }) => type.startsWith('node')).length > 1;
    const protocol = ending(zooKeeper(), [[exists], changes], hasTwo);
    expect(checkSync(protocol).verdict).toBe('holds');
  });

  const transaction = (...requests: readonly object[]) => [
    [command('WATCH', 'n'), ...requests, exec],
  ];
  const isLast = (value: unknown) => (got: readonly EventData[]) =>
    JSON.stringify(got.at(-1)?.value) === JSON.stringify(value);

  it('of Redis may let a transaction through unguarded', () => {
    const isUnguarded: Test = (got) => got.length === 3 && Array.isArray(got[2]!.value);
    const requests = transaction(command('INCR', 'n'));
    expect(plainVerdictOn(ending(redis(), requests, isUnguarded))).toBe('violated');
    expect(plainVerdictOn(ending(redis({ ordered: false }), requests, isUnguarded))).toBe(
      'violated',
    );
    expect(checkSync(earlier(ending(redis(), requests, isUnguarded))).verdict).toBe('holds');
  });

  it('of Redis may let a transaction fail without a change', () => {
    expect(plainVerdictOn(ending(redis(), transaction(), isLast(null)))).toBe('violated');
  });
});

describe('A blocked pop', () => {
  const requests = [[command('BLPOP', 'q', 0)], [command('RPUSH', 'q', 'a', 'b')]];

  it('may be sent again after its reply is lost, and then takes a second value', () => {
    const hasSecond: Test = (got) => got.some(({ value }) => String(value) === 'q,b');
    expect(plainVerdictOn(ending(redis(), requests, hasSecond))).toBe('violated');
  });

  it('is answered at most once', () => {
    expect(plainVerdictOn(ending(redis(), requests, (got) => got.length > 1))).toBe('holds');
  });
});

it('A dead client sends no request again', () => {
  const faults = { crash: { max: 2, maxEach: 1, restart: true } };
  const protocol = defineProtocol({
    id: 'dead',
    roles: () => ({ server: redis(), client: collecting([command('INCR', 'n')]) }),
    faults,
    properties: ({ stepInvariant }) => ({
      right: stepInvariant('its requests get no more', (before, after) => {
        const isDead = !before.process('client').alive && !after.process('client').alive;
        return (
          !isDead ||
          after.inFlight('command' as never).length <= before.inFlight('command' as never).length
        );
      }),
    }),
  });
  expect(plainVerdictOn(protocol)).toBe('holds');
});

it('A reply can be lost even if the server never restarts', () => {
  const protocol = defineProtocol({
    id: 'gone',
    roles: () => ({ server: redis(), client: collecting([command('INCR', 'n')]) }),
    faults: { crash: { max: 1, roles: ['server'] } },
    properties: ({ leadsTo }) => ({
      right: leadsTo('a write is answered', {
        whenever: (view) => view.process('server').context.data?.n !== undefined,
        eventually: (view) => (view.process('client').context as { got: [] }).got.length > 0,
      }),
    }),
  });
  expect(checkSync(protocol).verdict).toBe('violated');
  expect(checkSync(earlier(protocol)).verdict).toBe('holds');
});

it('A crash loses no news of an expired session', () => {
  const hasMissed: Test = (got) => types(got) === 'synced';
  const server = ensemble({ clients: ['client'] });
  const base = ending(server, [[{ type: 'sync', session: 1 }]], hasMissed);
  const protocol = defineProtocol({
    id: 'news',
    roles: base.rolesFor,
    faults: crash,
    properties: ({ leadsTo }) => ({
      right: leadsTo('the client learns of the expiry', {
        whenever: (view) =>
          (view.process('server').context as { sessions: [] }).sessions.length === 0,
        eventually: (view) =>
          types((view.process('client').context as { got: [] }).got).includes('sessionExpired'),
      }),
    }),
  });
  expect(checkSync(protocol).verdict).toBe('holds');
});

describe('Redis shows no overdue key', () => {
  const token = { client: 'client', attempt: 1 };
  const key = [
    command('SET', 'a', 1, 'PX', 2000),
    command('GET', 'a'),
    ({ value }: EventData) => value !== null,
  ] as const;
  const lock = [
    { type: 'set', token, px: 2000 },
    { type: 'compareAndExpire', token },
    ({ type }: EventData) => type === 'extended',
  ] as const;
  const pause = { pause: { max: 1, roles: ['server'] } };

  it.each([
    ['after a restart', redis(), key, crash],
    ['after a pause', redis(), key, pause],
    ['after a pause and a crash', redis(), key, { ...pause, ...restartOf('server', true) }],
    ['without connections', redis({ ordered: false }), key, pause],
    ['and no overdue lock', redis(), lock, crash],
  ])('%s', async (_title, server, [write, read, isThere], faults) => {
    const protocol = withClient(server, twoRequests(write, read, isThere, 3000), faults, timed);
    expect(await verdictOn(protocol)).toBe('holds');
    const [old] = checkSync(earlier(protocol)).properties;
    const file = traceToJson(old!.trace!, { spec: protocol.id, property: old! });
    expect(earlierServerNotes(replayTrace(protocol, file).model)).toHaveLength(1);
  });

  it('but it may show a key in the instant in which that expires', async () => {
    const client = twoRequests(...key, 2000);
    expect(await verdictOn(withClient(redis(), client, pause, timed))).toBe('violated');
  });
});

describe('The session of a restarted client expires', () => {
  /** A server with two states in which the same delay runs. */
  const session = { after: { session: 'free' } };
  const ownServer = (initial: string) =>
    role(
      createMachine(
        {
          initial,
          states: {
            idle: { on: { open: 'held', enqueue: 'queued' } },
            queued: { after: { 1000: 'held' } },
            recovering: { after: { 1000: 'held' } },
            held: { ...session, on: { write: 'written' } },
            written: { after: { session: 'grace' } },
            grace: { after: { grace: 'free' } },
            free: {},
          },
        },
        { delays: { session: 3000, grace: 2000 } },
      ),
      {
        failures: ['session', 'grace'],
        awaits: { session: () => ['client'], grace: () => ['client'] },
      },
    );
  const isFree = (server: { matches: (state: never) => boolean }) =>
    server.matches('free' as never) || server.matches('idle' as never);
  const hasNone = ({ context }: { context: { sessions: [] } }) => context.sessions.length === 0;
  const both = { crash: { max: 2, maxEach: 1, restart: true, cutsBroadcast: true } } as const;

  describe.each(['unordered', 'fifo', 'set'] as const)(
    'in a network with the order %s',
    (order) => {
      it.each([
        [
          'if another timer follows',
          ownServer('held'),
          [{ type: 'write' }],
          isFree,
          restartOf('client'),
        ],
        [
          'if it starts after a wait in a queue',
          ownServer('idle'),
          [{ type: 'enqueue' }],
          isFree,
          restartOf('client'),
        ],
        ['if the server needs a step to recover', ownServer('recovering'), [], isFree, both],
        [
          'if it opens after the restart',
          ownServer('idle'),
          [{ type: 'open' }],
          isFree,
          restartOf('client'),
        ],
        ['in ZooKeeper, which restarts too', ensemble({ clients: ['client'] }), [], hasNone, both],
        [
          'in ZooKeeper, if it opens late',
          ensemble({ clients: [] }),
          [{ type: 'open' }],
          hasNone,
          both,
        ],
      ])('%s', async (...[, server, first, isOver, faults]) => {
        const base = withClient(
          server,
          twoLives(first, [], () => false),
          faults,
        );
        const protocol = defineProtocol({
          id: 'expiry',
          roles: base.rolesFor,
          network: { order },
          faults,
          properties: ({ eventuallyAlways }) => ({
            right: eventuallyAlways(
              'no session outlives its client',
              (view) =>
                !view.process('client').matches('second') ||
                isOver(view.process('server') as never),
              { assumes: ['restart'] },
            ),
          }),
        });
        const result = checkSync(protocol, { search: 'breadth-first' });
        expect(result.verdict).toBe('holds');
        expect(result.distinctStates).toBe(naiveSearch(protocol, Infinity).distinct);
        expect((await withDiagrams(protocol)).distinctStates).toBe(result.distinctStates);
        const [old] = checkSync(earlier(protocol)).properties;
        const file = traceToJson(old!.trace!, { spec: protocol.id, property: old! });
        expect(earlierServerNotes(replayTrace(protocol, file).model)).toHaveLength(1);
      });
    },
  );

  it('but not the session of a relay that passes its request on', () => {
    const backup = ownServer('idle');
    const relay = createMachine(
      {
        on: { open: { actions: send('server', ({ event }) => ({ ...event, from: 'relay' })) } },
        after: { session: {} },
      } as never,
      { delays: { session: 3000 } },
    );
    const client = createMachine({ entry: send('relay', { type: 'open' }) } as never);
    const awaiting = (id: string) => ({ failures: ['session'], awaits: { session: () => [id] } });
    const protocol = defineProtocol({
      id: 'relay',
      roles: () => ({
        server: { ...backup, ...awaiting('relay') },
        relay: role(relay, awaiting('client') as never),
        client: role(client),
      }),
      time: timed,
      faults: restartOf('client'),
      properties: ({ invariant }) => ({
        right: invariant('it lasts', (view) => !view.process('server').matches('free')),
      }),
    });
    expect(plainVerdictOn(protocol)).toBe('holds');
  });

  it('but not the session that its next life opens', async () => {
    const open = { type: 'open', timeoutMs: 2000 };
    const client = twoLives([open], [open], ({ type }) => type === 'sessionExpired');
    const protocol = withClient(ensemble({ clients: [] }), client, restartOf('client'), timed);
    expect(checkSync(protocol, { search: 'breadth-first' }).verdict).not.toBe('violated');
  });
});

it('A trace replays if an option has let the server crash', () => {
  const client = twoRequests(put(1), reads(2, ['a']), ({ revision }) => revision === 3);
  const protocol = withClient(etcd(), client, {});
  const [property] = checkSync(protocol, { faults: crash }).properties;
  const file = traceToJson(property!.trace!, { spec: protocol.id, property: property! });
  expect(earlierServerNotes(replayTrace(protocol, file).model)).toEqual([]);
});

describe('Among programs,', () => {
  const runs = (protocol: Protocol) => {
    const rolesFor: Protocol['rolesFor'] = (given) => ({
      ...protocol.rolesFor(given),
      idle: program(() => ({})),
    });
    return expectNoViolation({ ...protocol, rolesFor }, { seed: 1, runs: 300, stepsMax: 60 });
  };

  it('a request can run twice', async () => {
    const client = twoRequests(
      command('INCR', 'n'),
      command('GET', 'n'),
      ({ value }) => value === '2',
    );
    const protocol = withClient(redis(), client, crash);
    await expect(runs(protocol)).rejects.toThrow('(right)');
    await expect(runs(earlier(protocol))).resolves.toBeUndefined();
  });

  it('Redis shows no overdue key', async () => {
    const set = command('SET', 'a', 1, 'PX', 2000);
    const get = command('GET', 'a');
    const client = twoRequests(set, get, ({ value }) => value !== null, 3000);
    const protocol = withClient(redis(), client, crash, timed);
    await expect(runs(protocol)).resolves.toBeUndefined();
    await expect(runs(earlier(protocol))).rejects.toThrow('(right)');
  });

  it('a keep-alive does not revive the session of an earlier life', async () => {
    const touch = { type: 'leaseKeepAlive', lease: 'client' };
    const later = twoRequests(touch, touch, ({ type }) => type === 'leaseKeptAlive', 9000);
    const chart = twoLives([], [], () => false);
    const states = { ...chart.states, ...later.states, second: { always: 'writing' } };
    const server = etcd({ sessions: ['client'], ttl: 3000 });
    const protocol = withClient(server, { ...chart, states }, restartOf('client'), timed);
    await expect(runs(protocol)).resolves.toBeUndefined();
    await expect(runs(earlier(protocol))).rejects.toThrow('(right)');
  });
});
