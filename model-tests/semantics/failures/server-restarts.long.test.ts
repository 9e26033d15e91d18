import {
  alterChart,
  checkSync,
  modelOf,
  program,
  replayTrace,
  reply,
  role,
  send,
  traceToJson,
  type Protocol,
} from 'faultline';
import { etcd, reads, unguarded } from 'faultline/specs/etcd';
import { redis } from 'faultline/specs/redis';
import { table } from 'faultline/specs/table';
import { ensemble } from 'faultline/specs/zookeeper';
import { expectNoViolation } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { createMachine, type AnyStateMachine } from 'xstate';
import type { EventData } from '#faultline/internal';
import {
  earlierServerNotes,
  withServerVersion,
} from '../../../src/traces/files/earlier-servers.ts';
import type { View } from '../../../src/protocol/view.ts';
import { ZoneRun } from '../../../src/searches/zones/zone-run.ts';
import { findingsOf } from '../../compared-with/naive-checker/comparison.ts';
import { naiveSearch } from '../../compared-with/naive-checker/naive-search.ts';
import { withDiagrams } from '../../searches/symbolic/comparison.ts';
import { restartOf, twoLives, twoRequests, withClient } from './restarting-clients.ts';

const command = (...args: (string | number)[]) => ({ type: 'command', args });
const put = (call: number) => unguarded(call, [{ kind: 'put', key: ['a'], value: 1 }]);
const persistent = () => redis({ persistent: true });
const zooKeeper = () => ensemble({ clients: ['client'] });
const inSession = { session: 1 };
const path = { directory: '', name: 'a', sequence: null };
const create = { type: 'create', ...inSession, directory: '', name: 'a' };
const is = (type: string) => (event: EventData) => event.type === type;
const timed = { timeouts: 'timed', tick: 1000, delayMax: 1 } as const;

/** The verdict of the plain search, which must find what the reference interpreter finds. */
function verdictOn(protocol: Protocol) {
  const result = checkSync(protocol, { search: 'breadth-first', keepGoing: true });
  expect(findingsOf(result)).toEqual(naiveSearch(protocol, Infinity));
  return result.properties[0]!.verdict === 'violated' ? 'violated' : 'holds';
}

function zonesOf(protocol: Protocol): ZoneRun {
  const run = new ZoneRun(modelOf(protocol), ['exact']);
  while (run.advance(Infinity));
  return run;
}

/** The protocol under the rules of the versions in which a restart closed no connection. */
const earlier = (protocol: Protocol) => withServerVersion(protocol, 'beforeRestarts');

/** Expects a protocol to hold, although it had a counterexample, which must still replay. */
function expectMended(protocol: Protocol) {
  expect(verdictOn(protocol)).toBe('holds');
  const [old] = checkSync(earlier(protocol)).properties;
  const file = traceToJson(old!.trace!, { spec: protocol.id, property: old! });
  expect(earlierServerNotes(replayTrace(protocol, file).model)).toHaveLength(1);
}

describe('A server commits before it replies:', () => {
  const cut = restartOf('server', true);
  const isEmpty = (event: EventData) => (event.found as unknown[]).flat().length === 0;

  it.each([
    ['etcd', etcd(), put(1), reads(2, ['a']), isEmpty],
    [
      'etcd, for a revoked lease',
      etcd({ leases: ['client'] }),
      { type: 'leaseRevoke', lease: 'client' },
      { type: 'leaseKeepAlive', lease: 'client' },
      is('leaseKeptAlive'),
    ],
    [
      'ZooKeeper',
      zooKeeper(),
      { type: 'multi', ...inSession, operations: [{ type: 'create', directory: '', name: 'a' }] },
      { type: 'exists', ...inSession, path },
      is('noNode'),
    ],
  ])('%s', (...[, server, write, read, isWrong]) => {
    const client = twoRequests(write, read, isWrong);
    // The expiry of a session is no reply.
    const on = { sessionExpired: {}, '*': 'waiting' };
    const patient = {
      ...client,
      states: { ...client.states, writing: { ...client.states.writing, on } },
    };
    return expectMended(withClient(server, patient, cut));
  });

  it.each([
    [
      'Redis',
      persistent(),
      command('SET', 'a', 1),
      command('GET', 'a'),
      (event: EventData) => event.value === null,
    ],
    [
      'the table',
      table(),
      { type: 'insert', row: 'a', fields: {} },
      { type: 'insert', row: 'a', fields: {} },
      is('inserted'),
    ],
  ])('%s', (...[, server, write, read, isWrong]) => {
    expect(verdictOn(withClient(server, twoRequests(write, read, isWrong), cut))).toBe('holds');
  });
});

describe('A key of Redis ages while the server is down:', () => {
  const token = { client: 'client', attempt: 1 };
  const key = [
    command('SET', 'a', 1, 'PX', 5000),
    command('GET', 'a'),
    (event: EventData) => event.value === null,
  ] as const;
  const lock = [
    { type: 'set', token, px: 5000 },
    { type: 'compareAndExpire', token },
    is('notExtended'),
  ] as const;

  it.each([
    ['a key', persistent(), key, false],
    ['a key, with crashes inside steps', persistent(), key, true],
    ['the built-in lock', persistent(), lock, false],
    ['the built-in lock, with crashes inside steps', persistent(), lock, true],
  ])('%s', (_title, server, [write, read, isGone], cuts) => {
    const client = twoRequests(write, read, isGone, 1000);
    const protocol = withClient(server, client, restartOf('server', cuts), timed);
    expect(verdictOn(protocol)).toBe('violated');
    expect(verdictOn(earlier(protocol))).toBe('holds');
    expect([...zonesOf(protocol).traces.keys()]).toEqual(['right']);
  });

  it('a key at a replica', () => {
    const client = twoRequests(...key, 1000);
    const protocol = withClient(redis({ failovers: 1 }), client, restartOf('server'), timed);
    expect(checkSync(protocol).verdict).toBe('violated');
    // A broken connection adds keys to the context in varying order. The engine tells these orders
    // apart and the reference doesn't, so their counts only agree without broken connections.
    expect(verdictOn(withServerVersion(protocol, 'beforeLag'))).toBe('violated');
  });
});

describe('A restarted client has a new connection:', () => {
  const faults = restartOf('client');
  const first = (event: EventData) => event.call === 1;
  const watch = { type: 'watch', watch: 1, under: ['a'], startRevision: 0 };
  const grant = { type: 'leaseGrant', lease: 'old', ttl: 30, keepAlive: true };

  it.each([
    [
      'a reply of Redis',
      redis(),
      [{ ...command('INCR', 'n'), call: 1 }],
      [command('GET', 'n')],
      first,
    ],
    [
      'a watched key',
      redis(),
      [command('WATCH', 'a')],
      [command('SET', 'a', 1), { type: 'exec', commands: [['GET', 'a']] }],
      (event: EventData) => event.value === null,
    ],
    [
      'a reply of the table',
      table(),
      [{ type: 'insert', row: 'a', fields: {}, call: 1 }],
      [],
      first,
    ],
    ['a reply of etcd', etcd(), [put(1)], [put(2)], first],
    ['a watch of etcd', etcd(), [watch], [put(2)], is('watchResponse')],
    ['the end of a lease', etcd(), [grant], [], is('leaseExpired')],
    ['a reply of ZooKeeper', zooKeeper(), [create], [], is('created')],
    [
      'a watch of ZooKeeper',
      zooKeeper(),
      [{ type: 'exists', ...inSession, path, watch: true }],
      [create],
      is('nodeCreated'),
    ],
    ['the end of a session', zooKeeper(), [], [], is('sessionExpired')],
  ])('%s', (...[, server, before, after, isWrong]) =>
    expectMended(withClient(server, twoLives(before, after, isWrong), faults)),
  );

  it('a blocked pop ends', () => {
    const after = [command('RPUSH', 'q', 1), command('LPOP', 'q')];
    const client = twoLives([command('BLPOP', 'q', 5)], after, ({ value }) => value === null);
    const protocol = withClient(redis(), client, faults);
    // Otherwise the pop could still be in flight, and run late.
    const isBlocked = (view: View) => view.inFlight('command').length === 0;
    const constraint = (view: View) => view.process('client').alive || isBlocked(view);
    expect(checkSync({ ...protocol, constraint }).verdict).toBe('holds in bounds');
    expect(verdictOn(protocol)).toBe('violated');
  });

  it('its earlier requests are still executed', () => {
    const client = twoLives(
      [command('INCR', 'n')],
      [command('GET', 'n')],
      ({ value }) => value === '1',
    );
    expect(verdictOn(withClient(redis(), client, faults))).toBe('violated');
  });

  it('a request in an expired session gets the news', () => {
    const client = twoLives([], [create], is('sessionExpired'));
    expect(verdictOn(withClient(zooKeeper(), client, faults))).toBe('violated');
  });

  const numbered = twoLives([{ ...command('INCR', 'n'), call: 1 }], [command('GET', 'n')], first);

  it.each([
    [
      'two crashes of anything',
      { crash: { max: 2, restart: true, cutsBroadcast: true } },
      undefined,
    ],
    [
      'a partition that drops messages',
      { ...faults, partition: { max: 1, messages: 'dropped' } },
      undefined,
    ],
    ['delays', { crash: { max: 2, restart: true, roles: ['client'] } }, timed],
  ] as const)('with %s, in every search', async (_title, more, time) => {
    const base = withClient(redis(), numbered, more, time);
    const networkFor = () =>
      ({ order: 'unordered', loss: { max: 1 }, duplication: { max: 1 } }) as const;
    const protocol = { ...base, networkFor };
    expect(verdictOn(protocol)).toBe('holds');
    const { distinctStates } = checkSync(protocol, { search: 'breadth-first' });
    expect((await withDiagrams(protocol)).distinctStates).toBe(distinctStates);
    expect([...zonesOf(protocol).proved]).toEqual(['right']);
  });

  it('a request in one old session brings no news of another', () => {
    const isWrong = ({ type, session }: EventData) => type === 'sessionExpired' && session === 2;
    const client = twoLives([{ type: 'open' }], [{ type: 'sync', ...inSession }], isWrong);
    expect(verdictOn(withClient(zooKeeper(), client, faults))).toBe('holds');
  });

  it.each([
    ['a lost reply', [command('INCR', 'n')], [], faults],
    ['no loss', [], [command('BLPOP', 'q', 0)], faults],
    [
      'a request that a partition drops',
      [],
      [command('INCR', 'n')],
      { ...faults, partition: { max: 1, messages: 'dropped' } },
    ],
  ] as const)('an accurate timer notices %s', (title, before, after, all) => {
    const chart = twoLives(before, after, () => false);
    const second = {
      entry: chart.states.second.entry,
      on: { reply: 'first' },
      after: { 1000: 'wrong' },
    };
    const client = role(
      createMachine({ ...chart, states: { ...chart.states, second } } as object),
      {
        durable: ['hasRun'],
        awaits: { 1000: () => ['server'] },
      },
    );
    const base = withClient(redis(), chart, all, { timeouts: 'accurate' });
    const verdict = verdictOn({ ...base, rolesFor: () => ({ server: redis(), client }) });
    expect(verdict).toBe(title === 'no loss' ? 'holds' : 'violated');
  });

  const refuse = send('client', { type: 'refused' });

  it.each([
    [
      'an action',
      (chart: AnyStateMachine) => chart.provide({ actions: { notifySessionEnd: refuse } }),
    ],
    [
      'a transition',
      (chart: AnyStateMachine) =>
        alterChart(chart, { states: { serving: { on: { expire: { actions: refuse } } } } }),
    ],
  ])('%s that the user has changed in ZooKeeper is kept', (_title, change) => {
    const server = zooKeeper();
    const client = {
      context: { hasRun: true },
      initial: 'idle',
      states: { idle: { on: { refused: 'wrong' } }, wrong: {} },
    };
    const protocol = withClient({ ...server, chart: change(server.chart) }, client, faults);
    expect(checkSync(protocol).verdict).toBe('violated');
  });

  it('closing an earlier session brings no news of an expiry', () => {
    const chart = twoLives([], [{ type: 'close', ...inSession }], () => false);
    const second = { entry: chart.states.second.entry, on: { closed: 'closed' } };
    const states = { ...chart.states, second, closed: { on: { sessionExpired: 'wrong' } } };
    expect(verdictOn(withClient(zooKeeper(), { ...chart, states }, faults))).toBe('holds');
  });

  it('a changed chart of the server is kept', () => {
    const server = redis();
    const chart = alterChart(server.chart, {
      on: { command: { actions: reply({ type: 'refused' }) } },
    });
    const client = twoLives([], [command('GET', 'n')], is('refused'));
    expect(verdictOn(withClient({ ...server, chart }, client, faults))).toBe('violated');
  });

  it('endless restarts without requests have finitely many states', () => {
    const endless = { crash: { max: 'unbounded', restart: true, roles: ['client'] } } as const;
    expect(verdictOn(withClient(table(), twoLives([], [], first), endless))).toBe('holds');
  });
});

describe('Among programs,', () => {
  const runs = (protocol: Protocol) => {
    const rolesFor: Protocol['rolesFor'] = (given) => ({
      ...protocol.rolesFor(given),
      idle: program(() => ({})),
    });
    return expectNoViolation({ ...protocol, rolesFor }, { seed: 1, runs: 400, stepsMax: 60 });
  };

  it('a restarted client gets no earlier reply', async () => {
    const client = twoLives([{ ...command('INCR', 'n'), call: 1 }], [], ({ call }) => call === 1);
    const protocol = withClient(redis(), client, restartOf('client'));
    await expect(runs(protocol)).resolves.toBeUndefined();
    await expect(runs(earlier(protocol))).rejects.toThrow('(right)');
  });

  it('a broken connection leaves no watch behind', async () => {
    const watch = { type: 'watch', watch: 1, under: ['a'], startRevision: 0 };
    const client = twoLives([watch], [put(2)], is('watchResponse'));
    const { second } = client.states;
    const again = { ...second, on: { ...second.on, connected: { actions: second.entry } } };
    const faults = { ...restartOf('client'), partition: { max: 1 } };
    const base = withClient(
      etcd(),
      { ...client, states: { ...client.states, second: again } },
      faults,
    );
    const networkFor = () => ({ order: 'connections', loss: { max: 1 } }) as const;
    await expect(runs({ ...base, networkFor })).resolves.toBeUndefined();
  });

  it('a key ages while Redis is down', async () => {
    const isGone = ({ value }: EventData) => value === 0;
    const set = command('SET', 'a', 1, 'PX', 5000);
    const renew = command('PEXPIRE', 'a', 5000);
    const once = twoRequests(set, renew, isGone, 1000);
    const reading = {
      ...once.states.reading,
      on: { '*': [once.states.reading.on['*'], 'waiting'] },
    };
    const client = { ...once, states: { ...once.states, reading } };
    const protocol = withClient(persistent(), client, restartOf('server'), timed);
    await expect(runs(protocol)).rejects.toThrow('(right)');
    await expect(runs(earlier(protocol))).resolves.toBeUndefined();
  });
});
