/**
 * Clients whose bugs need a lost connection: a dead client's pop, the outage of a failover, and
 * ZooKeeper's `ConnectionLoss`. Each bug was hidden under version 7 or 8 of the rules.
 */
import {
  checkSync,
  checkText,
  defaultFairness,
  defineProtocol,
  replayTrace,
  role,
  send,
  traceToJson,
  weak,
  type Faults,
  type Network,
  type Protocol,
  type Time,
} from 'faultline';
import { redis } from 'faultline/specs/redis';
import { ensemble } from 'faultline/specs/zookeeper';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import type { EventData, Role } from '#faultline/internal';
import type { ServerVersion } from '../../../src/protocol/server.ts';
import { plainPalette } from '../../../src/report/text-layout.ts';
import { withServerVersion } from '../../../src/traces/files/earlier-servers.ts';
import { linkIn } from '../../../src/traces/files/link.ts';
import { linkTextTo, traceOfLink } from '../../../src/traces/files/trace-link.ts';
import { amongPrograms, verdictOfZones, verdictOn } from './every-interpreter.ts';
import { restartOf, withClient } from './restarting-clients.ts';

const timed = { timeouts: 'timed', tick: 1000, delayMax: 0 } as const;
const earlier = (protocol: Protocol) => withServerVersion(protocol, 'beforeOutages');
const command = (...args: (string | number)[]) => send('server', { type: 'command', args });
const crashOf = (id: string): Faults => ({ crash: { max: 1, roles: [id] } });
const when = (test: (event: EventData) => boolean, target: string) => ({
  guard: ({ event }: { event: EventData }) => test(event),
  target,
});

/** A chart that starts in its first state. */
const chartOf = (states: Record<string, object>) => ({
  context: { hasRun: true },
  initial: Object.keys(states)[0],
  states: { ...states, done: {}, wrong: {} },
});

/** The protocol of `withClient`, with more processes. */
function withOthers(protocol: Protocol, charts: Record<string, object>): Protocol {
  const others = Object.entries(charts).map(
    ([id, chart]) => [id, role(createMachine(chart))] as const,
  );
  return {
    ...protocol,
    rolesFor: (given) => ({ ...protocol.rolesFor(given), ...Object.fromEntries(others) }),
  };
}

/** All interpreters find the bug, which the earlier rules have hidden, and its trace replays. */
async function expectNewBug(protocol: Protocol, rules: ServerVersion = 'beforeOutages') {
  expect(checkSync(withServerVersion(protocol, rules)).verdict).toBe('holds');
  expect(await verdictOn(protocol)).toBe('violated');
  const [found] = checkSync(protocol).properties;
  const file = traceToJson(found!.trace!, { spec: protocol.id, property: found! });
  expect(replayTrace(protocol, file).steps).toHaveLength(file.steps.length);
  await expect(amongPrograms(protocol)).rejects.toThrow('(right)');
}

/** Whether the client reaches `done`, if processes restart. */
function verdictOnFinishing(
  server: Role,
  client: object,
  { loss, ...faults }: Faults & Pick<Network, 'loss'>,
  time: Time,
) {
  const protocol: Protocol = defineProtocol({
    id: 'finishing',
    roles: () => ({ server, client: role(createMachine(client)) }),
    network: { order: 'fifo', ...(loss && { loss }) },
    faults,
    time,
    properties: ({ leadsTo }) => ({
      ends: leadsTo(
        'the client finishes',
        { whenever: () => true, eventually: (view) => view.process('client').matches('done') },
        { fairness: [...defaultFairness, weak('restart')] },
      ),
    }),
  });
  return checkSync(protocol).verdict;
}

describe('The blocked pop of a dead client', () => {
  const producer = chartOf({
    idle: { after: { 2000: 'pushing' } },
    pushing: { entry: command('RPUSH', 'jobs', 'a') },
  });
  const queue = (client: object, faults: Faults, timeout = 0) => {
    const worker = chartOf({ waiting: { entry: command('BLPOP', 'jobs', timeout) } });
    return withOthers(withClient(redis(), client, faults, timed), { worker, producer });
  };
  const standby = (onJob: string) =>
    chartOf({
      idle: { after: { 1000: 'waiting' } },
      waiting: { entry: command('BLPOP', 'jobs', 0), on: { reply: onJob } },
    });

  it('can end, so that a standby with a faulty handler gets the job', async () => {
    const protocol = queue(standby('wrong'), crashOf('worker'));
    await expectNewBug(protocol);
    expect(verdictOfZones(protocol)).toBe('violated');
    expect(await verdictOn(queue(standby('done'), crashOf('worker')))).toBe('holds');
  });

  /** A client that looks at the list after the push. */
  const inspector = (isWrong: (length: unknown) => boolean) =>
    chartOf({
      idle: { after: { 3000: 'asking' } },
      asking: {
        entry: command('LLEN', 'jobs'),
        on: { reply: when(({ value }) => isWrong(value), 'wrong') },
      },
    });

  it('can leave the job in a list that a client takes for drained', () =>
    expectNewBug(queue(inspector(Boolean), crashOf('worker'), 5)));

  it('can still take the job', async () => {
    const protocol = queue(
      inspector((length) => length === 0),
      crashOf('worker'),
    );
    const { trace } = checkSync(protocol).properties[0]!;
    expect(trace!.steps.some(({ action }) => action.kind === 'stimulus')).toBe(false);
  });

  it('never ends while only other processes are down', async () => {
    const protocol = queue(standby('wrong'), crashOf('producer'));
    expect(await verdictOn(protocol)).toBe('holds');
    expect(verdictOfZones(protocol)).toBe('holds');
    await amongPrograms(protocol);
  });

  it('is found by zones, whichever process has crashed first', () => {
    const faults = { crash: { max: 1, roles: ['client', 'worker', 'producer'] } };
    expect(verdictOfZones(queue(standby('wrong'), faults))).toBe('violated');
  });
});

describe('A failover of Redis takes time', () => {
  /** A client whose timeout is longer than any round trip. */
  const limiter = (onTimeout: string) =>
    chartOf({
      asking: {
        entry: command('INCR', 'calls'),
        on: { reply: 'done' },
        after: { 1000: onTimeout },
      },
    });
  const server = redis({ failovers: 1 });

  it('so a rate limiter that admits a call after a timeout is wrong', async () => {
    const protocol = withClient(server, limiter('wrong'), {}, timed);
    await expectNewBug(protocol);
    expect(verdictOfZones(protocol)).toBe('violated');
    expect(await verdictOn(withClient(server, limiter('done'), {}, timed))).toBe('holds');
  });

  it('so a reply can come after the end of a lease, even without resends', async () => {
    const holder = (onLateReply: string) =>
      chartOf({
        asking: {
          entry: command('SET', 'lock', 'me', 'NX', 'PX', 2000),
          on: { reply: 'done' },
          after: { 2000: 'overdue' },
        },
        overdue: { on: { reply: onLateReply } },
      });
    const plain = redis({ failovers: 1, resends: false, splitBrain: false });
    await expectNewBug(withClient(plain, holder('wrong'), {}, timed));
    expect(await verdictOn(withClient(plain, holder('done'), {}, timed))).toBe('holds');
  });

  it('for each client by itself', async () => {
    const late = chartOf({
      idle: { after: { 1000: 'asking' } },
      asking: {
        entry: command('SETNX', 'owner', 'late'),
        on: { reply: when(({ value }) => value === 1, 'holding') },
      },
      holding: { after: { 1000: 'telling' } },
      telling: { entry: send('client', { type: 'won' }) },
    });
    const early = chartOf({
      asking: { entry: command('SETNX', 'owner', 'early'), on: { reply: 'done', won: 'wrong' } },
    });
    const protocol = withOthers(withClient(server, early, {}, timed), { late });
    expect(checkSync(earlier(protocol)).verdict).toBe('holds');
    expect(await verdictOn(protocol)).toBe('violated');
  });

  const pipelining = chartOf({
    first: {
      entry: [command('GET', 'k'), command('LLEN', 'l')],
      on: { reply: [when(({ value }) => value === null, 'second'), { target: 'wrong' }] },
    },
    second: { on: { reply: [when(({ value }) => value === 0, 'done'), { target: 'wrong' }] } },
  });

  it('but answers every request, in order', async () => {
    const twice = redis({ failovers: 2 });
    expect(checkSync(withClient(twice, pipelining, {}, timed)).verdict).toBe('holds');
    expect(verdictOnFinishing(twice, pipelining, {}, timed)).toBe('holds');
  });

  it('and ends after a crash of the server', async () => {
    const retrying = chartOf({
      asking: { entry: command('GET', 'k'), on: { reply: 'done' }, after: { 1000: 'again' } },
      again: { entry: command('GET', 'k'), on: { reply: 'done' } },
    });
    const protocol = withClient(server, retrying, restartOf('server'), timed);
    expect(await verdictOn(protocol)).toBe('holds');
    // The crash can lose a request for good, so only the server's state shows the end.
    const ending: Protocol = defineProtocol({
      id: 'ending',
      roles: () => ({ server, client: role(createMachine(retrying)) }),
      faults: restartOf('server'),
      time: timed,
      properties: ({ leadsTo }) => ({
        ends: leadsTo(
          'the outage ends',
          {
            whenever: () => true,
            eventually: (view) => view.process('server').context.reconnected === undefined,
          },
          { fairness: [...defaultFairness, weak('restart')] },
        ),
      }),
    });
    expect(checkSync(ending).verdict).toBe('holds');
  });

  it('except in a link of version 7', () => {
    const counting = chartOf({
      asking: {
        entry: command('INCR', 'n'),
        on: { reply: when(({ value }) => value === 2, 'wrong') },
      },
    });
    const protocol = withClient(server, counting, {}, timed);
    const { trace } = checkSync(earlier(protocol)).properties[0]!;
    const text = linkTextTo(trace!, protocol.id)!;
    expect(text).toContain('r=7');
    expect(traceOfLink(protocol, linkIn(text)!).trace.steps).toHaveLength(trace!.steps.length);
  });
});

describe('A client of ZooKeeper gets connectionLoss', () => {
  const server = ensemble({ clients: ['client'], sessionTimeoutMs: 6000 });
  const path = { directory: '', name: 'leader', sequence: null };
  const ask = (request: EventData) => send('server', { session: 1, ...request });
  const create = ask({ type: 'create', directory: '', name: 'leader', ephemeral: true });
  const candidate = (onExists: string) =>
    chartOf({
      creating: { entry: create, on: { created: 'done', connectionLoss: 'retrying' } },
      retrying: { entry: create, on: { created: 'done', nodeExists: onExists } },
    });
  const assuming = chartOf({
    creating: { entry: create, on: { created: 'done', connectionLoss: 'reading' } },
    reading: { entry: ask({ type: 'getData', path }), on: { noNode: 'wrong' } },
  });
  const once = chartOf({
    creating: {
      entry: create,
      on: { created: 'answered', nodeExists: 'answered', connectionLoss: 'answered' },
    },
    answered: { on: { created: 'wrong', nodeExists: 'wrong', connectionLoss: 'wrong' } },
  });
  const syncing = (on: object) =>
    chartOf({ syncing: { entry: ask({ type: 'sync' }), on: { synced: 'done', ...on } } });

  /** After a lost `create`, the client trusts that a node which it doesn't find will never exist. */
  const looking = (barriers: readonly EventData[]) => {
    const exists = ask({ type: 'exists', path });
    const first = barriers.length > 0 ? 'syncing' : 'looking';
    return chartOf({
      creating: { entry: create, on: { created: 'done', connectionLoss: first } },
      syncing: { entry: barriers.map(ask), on: { synced: 'looking' } },
      looking: { entry: exists, on: { noNode: 'sure', '*': 'done' } },
      sure: { entry: exists, on: { stat: 'wrong' } },
    });
  };

  it('in a crash, for a write that commits after the next read', async () => {
    const under = (client: object, time?: Time) =>
      withClient(server, client, restartOf('server'), time);
    const old = withServerVersion(under(looking([])), 'beforeUncertainSessions');
    expect([checkSync(old).verdict, await verdictOn(under(looking([])))]).toEqual([
      'holds',
      'violated',
    ]);
    expect(verdictOfZones(under(looking([]), timed))).toBe('violated');
    expect(await verdictOn(under(looking([{ type: 'sync' }])))).toBe('holds');
  });

  it('for a lost reply, so a retry can find its own node', async () => {
    await expectNewBug(withClient(server, candidate('wrong'), restartOf('server')));
    const inTime = withClient(server, candidate('wrong'), restartOf('server'), timed);
    expect(await verdictOn(inTime)).toBe('violated');
    expect(verdictOfZones(inTime)).toBe('violated');
    expect(await verdictOn(withClient(server, candidate('done'), restartOf('server')))).toBe(
      'holds',
    );
  });

  it('for a lost request, so a client must not assume that it has run', async () => {
    const protocol = withClient(server, assuming, restartOf('server'));
    expect(checkSync(earlier(protocol)).verdict).toBe('holds');
    expect(await verdictOn(protocol)).toBe('violated');
  });

  it('with its request, even if the server never restarts', async () => {
    const onLoss = when(({ request }) => (request as EventData).name === 'leader', 'wrong');
    const client = chartOf({ creating: { entry: create, on: { connectionLoss: onLoss } } });
    await expectNewBug(withClient(server, client, crashOf('server')));
  });

  it('never together with the reply, nor for a request of its earlier life', async () => {
    const protocol = withClient(server, once, { crash: { max: 2, restart: true } });
    expect(await verdictOn(protocol)).toBe('holds');
  });

  it('for every lost request, so it needs no timeout', () => {
    const verdictWith = (on: object) =>
      verdictOnFinishing(server, syncing({ sessionExpired: 'done', ...on }), restartOf('server'), {
        timeouts: 'nondeterministic',
      });
    expect(verdictWith({})).toBe('violated');
    expect(verdictWith({ connectionLoss: { target: 'syncing', reenter: true } })).toBe('holds');
  });

  const loss = { max: 2 };
  const lossy = (client: object, time?: Time): Protocol => ({
    ...withClient(server, client, {}, time),
    networkFor: () => ({ order: 'fifo', loss }),
  });
  const parted = (partition: Faults['partition'] & {}) => (client: object, time?: Time) =>
    withClient(
      server,
      client,
      { partition: { ...partition, processes: ['server', 'client'] } },
      time,
    );
  const healing = [
    ['loss', lossy],
    ['a partition that holds messages', parted({ max: 1 })],
    ['a partition that drops messages', parted({ max: 1, messages: 'dropped' })],
    ['a one-way partition', parted({ max: 1, messages: 'dropped', shapes: ['oneWay'] })],
  ] as const;

  describe.each(healing)('after %s', (_, under) => {
    it('for a reply, so a retry can find its own node', async () => {
      await expectNewBug(under(candidate('wrong')), 'beforeUncertainSessions');
      expect(verdictOfZones(under(candidate('wrong'), timed))).toBe('violated');
      expect(await verdictOn(under(candidate('done'), timed))).toBe('holds');
    });

    it('for a request, so a client must not assume that it has run', async () => {
      const protocol = under(assuming);
      const old = withServerVersion(protocol, 'beforeUncertainSessions');
      expect([checkSync(old).verdict, await verdictOn(protocol)]).toEqual(['holds', 'violated']);
    });

    it('for a write that commits after the next read, but not after a sync', async () => {
      const old = withServerVersion(under(looking([])), 'beforeUncertainSessions');
      expect([checkSync(old).verdict, await verdictOn(under(looking([])))]).toEqual([
        'holds',
        'violated',
      ]);
      expect(await verdictOn(under(looking([{ type: 'sync' }])))).toBe('holds');
    });

    it('never together with the reply', async () => {
      expect(await verdictOn(under(once, { timeouts: 'accurate' }))).toBe('holds');
    });
  });

  it.each(['held', 'dropped'] as const)(
    'in a permanent partition, messages: %s',
    async (messages) => {
      const under = parted({ max: 1, messages, heal: false });
      const client = chartOf({
        idle: { after: { 1000: 'creating' } },
        creating: { entry: create, on: { connectionLoss: 'wrong' } },
      });
      await expectNewBug(under(client), 'beforeUncertainSessions');
      expect(verdictOfZones(under(client, timed))).toBe('violated');
    },
  );

  it('ahead of a watch event that the partition holds', async () => {
    const client = chartOf({
      watching: { entry: ask({ type: 'exists', path, watch: true }), on: { noNode: 'creating' } },
      creating: { entry: create, on: { nodeCreated: 'done', connectionLoss: 'unsure' } },
      unsure: { on: { nodeCreated: 'wrong' } },
    });
    await expectNewBug(parted({ max: 1 })(client), 'beforeUncertainSessions');
  });

  it('for every loss, and that report is never lost', () => {
    const verdictWith = (on: object) =>
      verdictOnFinishing(server, syncing(on), { loss }, { timeouts: 'accurate' });
    expect(verdictWith({})).toBe('violated');
    expect(verdictWith({ connectionLoss: { target: 'syncing', reenter: true } })).toBe('holds');
  });

  it.each([
    ['loss', lossy],
    [
      'a crash',
      (client: object, time: Time) => withClient(server, client, restartOf('server'), time),
    ],
  ])('at no certain time after %s, so its own timeout can come first', async (_, under) => {
    const client = chartOf({
      creating: { entry: create, after: { 2000: 'unsure' }, on: { '*': 'done' } },
      unsure: { on: { created: 'done', connectionLoss: 'reading' } },
      reading: { entry: ask({ type: 'exists', path }), on: { stat: 'wrong' } },
    });
    const protocol = under(client, timed);
    expect([await verdictOn(protocol), verdictOfZones(protocol)]).toEqual(['violated', 'violated']);
  });

  it.each([
    ['loss', lossy],
    ['a partition', parted({ max: 1, messages: 'dropped' })],
    [
      'a crash',
      (client: object, time?: Time) => withClient(server, client, restartOf('server'), time),
    ],
  ])('or only its own timeout after %s, and its write can still commit', async (_, under) => {
    const exists = ask({ type: 'exists', path });
    const client = chartOf({
      creating: { entry: create, after: { 2000: 'looking' }, on: { created: 'done' } },
      looking: { entry: exists, on: { noNode: 'sure' } },
      sure: { entry: exists, on: { stat: 'wrong' } },
    });
    const old = withServerVersion(under(client), 'beforeUncertainSessions');
    expect([checkSync(old).verdict, await verdictOn(under(client))]).toEqual(['holds', 'violated']);
    expect(verdictOfZones(under(client, timed))).toBe('violated');
    expect(
      checkText(checkSync(under(client)), {
        columns: 1000,
        unicode: true,
        palette: plainPalette,
        seconds: 0,
      }),
    ).toContain('pending create /leader');
  });

  it.each([
    ['loss', lossy],
    ['a partition', parted({ max: 1, messages: 'dropped' })],
  ])('or repeats its write forever after %s, with finitely many states', (_, under) => {
    const again = { target: 'creating', reenter: true };
    const client = chartOf({
      creating: { entry: create, after: { 3000: again }, on: { '*': 'done' } },
    });
    const result = checkSync(under(client, timed), { search: 'breadth-first', statesMax: 20_000 });
    expect(result.verdict).toBe('holds');
  });

  it.each([
    ['a one-way partition', parted({ max: 1, shapes: ['oneWay'] }), {}],
    ['any number of losses', lossy, { loss: { max: 'unbounded' } } as const],
  ])(
    'or repeats its write on each report of %s, with finitely many states',
    (_, under, network) => {
      const again = { target: 'creating', reenter: true };
      const client = chartOf({
        creating: { entry: create, on: { connectionLoss: again, '*': 'done' } },
      });
      const options = { network, search: 'breadth-first', statesMax: 20_000 } as const;
      expect(checkSync(under(client), options).verdict).toBe('holds');
    },
  );

  it.each([
    ['a crash', (client: object) => withClient(server, client, restartOf('server'))],
    ['a partition', parted({ max: 1, messages: 'dropped' })],
  ])('or loses three equal writes in %s, which can all commit', (_, under) => {
    const client = chartOf({ creating: { entry: [create, create, create] } });
    const { rolesFor, faultsFor } = under(client);
    const protocol: Protocol = defineProtocol({
      id: 'pending',
      roles: rolesFor,
      faults: faultsFor,
      properties: ({ reachable }) => ({
        three: reachable('more than two writes are pending', (view) => {
          const [session] = view.process('server').context.sessions as {
            repeatsProposals?: true;
          }[];
          return session?.repeatsProposals === true;
        }),
      }),
    });
    expect(checkSync(protocol).verdict).toBe('holds');
  });

  it('or loses three sequential nodes, with finitely many states', () => {
    const queue = ask({ type: 'create', directory: '', name: 'job', sequential: true });
    const protocol = withClient(
      server,
      chartOf({ creating: { entry: [queue, queue, queue] } }),
      restartOf('server'),
    );
    expect(checkSync(protocol, { search: 'breadth-first', statesMax: 20_000 }).verdict).toBe(
      'holds',
    );
  });

  it('or loses its write twice, and zones still prove it right', () => {
    const client = chartOf({
      creating: { entry: create, after: { 1000: 'repeating' } },
      repeating: { entry: create },
    });
    expect(verdictOfZones(lossy(client, timed))).toBe('holds');
  });

  it('in a trace whose loss an option has added', () => {
    const protocol = withClient(server, candidate('wrong'), {});
    const [found] = checkSync(protocol, { network: { loss } }).properties;
    const file = traceToJson(found!.trace!, { spec: protocol.id, property: found! });
    expect(replayTrace(protocol, file).steps).toHaveLength(5);
  });
});

describe('A deposed leader of ZooKeeper', () => {
  const path = { directory: '', name: 'config', sequence: null };
  const writer = chartOf({
    writing: {
      entry: send('server', { type: 'setData', session: 2, path, data: 'new' }),
      on: { dataSet: { actions: send('client', { type: 'written' }) } },
    },
  });

  /** A client that hears of a write, and sends `barrier` before it reads. */
  function reading(barrier: EventData, deposedLeader: boolean) {
    const client = chartOf({
      idle: { on: { written: 'reading' } },
      reading: {
        entry: [barrier, { type: 'getData', path }].map((one) =>
          send('server', { ...one, session: 1 }),
        ),
        on: { data: when(({ data }) => data !== 'new', 'wrong') },
      },
    });
    const server = ensemble({ clients: ['client', 'writer'], nodes: [{ path }], deposedLeader });
    return withOthers(withClient(server, client, {}), { writer });
  }

  it('answers sync, but commits no write', async () => {
    expect(await verdictOn(reading({ type: 'sync' }, false))).toBe('holds');
    expect(await verdictOn(reading({ type: 'sync' }, true))).toBe('violated');
    const write = { type: 'create', directory: '', name: 'barrier' };
    expect(await verdictOn(reading(write, true))).toBe('holds');
  });

  it('needs stale reads', () => {
    expect(() => ensemble({ clients: [], deposedLeader: true, staleReads: false })).toThrow(
      'FL108',
    );
  });
});
