import { checkSync, defineProtocol, processIds, role } from '#faultline';
import type { CheckOptions, Protocol } from '#faultline';
import type { EventData } from '#faultline/internal';
import { ensemble, type EnsembleOptions, type Path } from 'faultline/specs/zookeeper';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, type AnyStateMachine } from 'xstate';
import { parsePath } from '../../../specs/zookeeper/tree.ts';
import { countsOf, verdictsOf } from '../published-models/counts.ts';
import { ask, create, faults, locking, times } from './zookeeper-clients.ts';

/** A client that sends each request after the reply to the last one, and keeps the replies. */
function scripted(...requests: readonly EventData[]): AnyStateMachine {
  const keep = assign({
    replies: ({ context, event: { from: _, ...reply } }) => [
      ...(context.replies as object[]),
      reply,
    ],
  });
  const states = requests.map((request, index) => {
    const entry = request.type === 'open' ? emit({ ...request, to: 'zk' }) : ask(request);
    return [`s${index}`, { entry, on: { '*': { target: `s${index + 1}`, actions: keep } } }];
  });
  return createMachine({
    context: { session: 1, replies: [] },
    initial: 's0',
    states: { ...Object.fromEntries(states), [`s${requests.length}`]: { type: 'final' } },
  } as never);
}

/** The replies to some requests while no session expires, and the steps that lead to them. */
function runScript(options: Partial<EnsembleOptions>, ...requests: readonly EventData[]) {
  const protocol = defineProtocol({
    id: 'script',
    roles: () => ({
      zk: ensemble({ clients: ['client'], ...options }),
      client: role(scripted(...requests)),
    }),
    time: { timeouts: 'accurate' },
    properties: ({ reachable }) => ({
      ends: reachable('it ends', (view) => view.process('client').done),
    }),
  });
  const { steps } = checkSync(protocol).properties[0]!.trace!;
  return { steps, replies: steps.at(-1)!.state.processes[1]!.context.replies };
}

const all = (verdict: string) => ({ finishes: verdict, strongly: verdict, noHang: verdict });
const verdictsFor = (protocol: Protocol, options: CheckOptions = {}) =>
  verdictsOf(checkSync(protocol, { keepGoing: true, ...options }));

describe.each(Object.entries(times))('A ZooKeeper session, with %s timeouts,', (_, time) => {
  it('does not end a deadlock of healthy clients', () => {
    expect(verdictsFor(locking(['l/a', 'l/b'], ['l/b', 'l/a'], { time }))).toEqual(all('violated'));
  });

  it.each(Object.entries(faults))('expires if its client %s', (_, fault) => {
    const protocol = locking(['l/a'], ['l/a'], { time, faults: fault });
    expect(verdictsFor(protocol)).toEqual(all('holds'));
  });
});

describe('A ZooKeeper session', () => {
  it('need not expire after a partition has healed, even if it has lost a message', () => {
    const partition = { max: 1, shapes: [[['bob'], ['zk']]], messages: 'dropped' } as const;
    const protocol = locking(['l/a'], ['l/b'], { time: times.accurate, faults: { partition } });
    expect(verdictsFor(protocol)).toEqual(all('violated'));
  });

  /** A client opens a session, and may crash. A clock runs from then on. */
  function expiresBefore(timeMs: number, options: Partial<EnsembleOptions>, open?: EventData) {
    const clock = createMachine({
      initial: 'early',
      states: { early: { after: { [timeMs]: 'late' } }, late: {} },
    });
    const session = open === undefined ? 1 : 2;
    const protocol = defineProtocol({
      id: 'lifetime',
      roles: () => ({
        zk: ensemble({ clients: ['client'], ...options }),
        client: role(open === undefined ? scripted() : scripted(open)),
        clock: role(clock),
      }),
      time: { timeouts: 'timed', tick: 50, delayMax: 0 },
      faults: { crash: { roles: ['client'], max: 1 } },
      properties: ({ reachable }) => ({
        expires: reachable('the session expires early', (view) => {
          const { opened, sessions } = view.process('zk').context;
          const isOver = opened === session && !sessions.some(({ id }) => id === session);
          return isOver && view.process('clock').matches('early');
        }),
      }),
    });
    return verdictsFor(protocol).expires === 'holds';
  }

  it.each([
    ['the role', { sessionTimeoutMs: 150 }, undefined],
    ['the role for one client', { sessionTimeoutMs: { client: 150 } }, undefined],
    ['the role for new sessions', { sessionTimeoutMs: 150 }, { type: 'open' }],
    ['its client', { sessionTimeoutMs: 50 }, { type: 'open', timeoutMs: 150 }],
  ])('has the timeout chosen by %s', (_, options, open) => {
    expect([100, 150].map((timeMs) => expiresBefore(timeMs, options, open))).toEqual([false, true]);
  });

  it('is refused after "sessionsMax"', () => {
    const { replies } = runScript({ sessionsMax: 2 }, { type: 'open' }, { type: 'open' });
    expect(replies).toEqual([{ type: 'opened', session: 2 }, { type: 'connectionRefused' }]);
  });

  it('survives a restart of ZooKeeper, and so do its nodes', () => {
    const crash = { roles: ['zk'], max: 1, restart: true };
    const protocol = defineProtocol({
      id: 'restart',
      roles: () => ({
        zk: ensemble({ clients: ['client'] }),
        client: role(scripted(create('l/a', { ephemeral: true }))),
      }),
      time: times.accurate,
      faults: { crash } as object,
      properties: ({ invariant }) => ({
        stays: invariant(
          'the node stays',
          (view) => !view.process('client').done || view.process('zk').context.nodes.length === 1,
        ),
      }),
    });
    expect(verdictsFor(protocol)).toEqual({ stays: 'holds' });
  });
});

describe('The children of a ZooKeeper node', () => {
  const nodes = ['q/n0000000000', 'q/n0000000001', 'q/n0000000002'].map((text) => ({
    path: parsePath(text),
  }));
  const list = { type: 'getChildren', directory: 'q' };
  const listing = (options: Partial<EnsembleOptions>) =>
    defineProtocol({
      id: 'lists',
      roles: () => ({
        zk: ensemble({ clients: ['client'], nodes, ...options }),
        client: role(scripted(list, list)),
      }),
      time: times.accurate,
    });

  it('come in any order, each time', () => {
    // The first request and its reply; 6 orders, each with the second request and its reply; 6
    // times 6 orders.
    expect(checkSync(listing({})).distinctStates).toBe(2 + 6 * 2 + 6 * 6);
    expect(checkSync(listing({ shuffled: false })).distinctStates).toBe(2 + 2 + 1);
  });

  function election(first: (paths: readonly Path[]) => Path | undefined) {
    const candidate = createMachine({
      context: ({ input }: { input: object }) => input,
      initial: 'joining',
      states: {
        joining: {
          entry: ask(create('election/n-', { ephemeral: true, sequential: true })),
          on: {
            created: {
              target: 'listing',
              actions: assign({ own: ({ event }) => (event.path as Path).sequence }),
            },
          },
        },
        listing: {
          entry: ask({ type: 'getChildren', directory: 'election' }),
          on: {
            children: [
              {
                guard: ({ context, event }: Record<'context' | 'event', EventData>) =>
                  first(event.paths as Path[])?.sequence === context.own,
                target: 'leading',
              },
              { target: 'following' },
            ],
          },
        },
        leading: {},
        following: {},
      },
    } as never) as AnyStateMachine;
    return defineProtocol({
      id: 'election',
      roles: () => ({
        zk: ensemble({ clients: processIds('candidate', 3) }),
        candidate: role(candidate, { count: 3, input: ({ index }) => ({ session: index + 1 }) }),
      }),
      time: times.accurate,
      properties: ({ invariant }) => ({
        oneLeader: invariant(
          'one leads',
          (view) => view.count('candidate', (one) => one.matches('leading')) <= 1,
        ),
      }),
    });
  }

  it('break an election that forgets to sort them, in a trace that reads like commands', () => {
    const { trace } = checkSync(election((paths) => paths[0])).properties[0]!;
    expect(trace?.steps.map(({ command }) => command).sort()).toEqual([
      'children n-0000000000',
      'children n-0000000001, n-0000000000',
      'create /election/n-',
      'create /election/n-',
      'created /election/n-0000000000',
      'created /election/n-0000000001',
      'getChildren /election: 1 child',
      'getChildren /election: 2 children',
    ]);
  });

  it('add no states or steps to an election that sorts them', () => {
    const protocol = election(
      (paths) => paths.toSorted((left, right) => left.sequence! - right.sequence!)[0],
    );
    const zk = ensemble({ clients: processIds('candidate', 3), shuffled: false });
    const rolesFor: Protocol['rolesFor'] = (given) => ({ ...protocol.rolesFor(given), zk });
    expect(verdictsFor(protocol)).toEqual({ oneLeader: 'holds' });
    expect(countsOf(checkSync(protocol))).toEqual(countsOf(checkSync({ ...protocol, rolesFor })));
  });

  it('get numbers after those of the nodes at the start', () => {
    const { replies } = runScript({ nodes }, create('q/n', { sequential: true }));
    expect(replies).toEqual([{ type: 'created', path: parsePath('q/n0000000003') }]);
  });

  it('can be too many to try in every order', () => {
    const many = processIds('q/n', 9).map((text) => ({ path: parsePath(text) }));
    expect(() => runScript({ nodes: many }, list)).toThrow(
      /FL109.*9 items in "paths".*shuffled: false/s,
    );
    expect(runScript({ nodes: many, shuffled: false }, list).replies).toHaveLength(1);
  });
});

describe('The role of ZooKeeper', () => {
  const path = parsePath('d/n');
  const nodes = [{ path }];

  it.each([
    [{}, { type: 'addWatch', path }, /FL108.*"addWatch", which is not supported/],
    [{}, create('d/m', { container: true }), /FL108.*"container", which is not supported/],
    [{}, { type: 'exists', path: '/d/n' }, /FL108.*"\/d\/n" as "path"/],
    [{}, { type: 'multi', operations: [{ type: 'getData', path }] }, /FL108.*"getData"/],
    [{}, { type: 'delete', path, version: 0 }, /FL108.*"version".*versions: true/s],
    [{}, { type: 'setData', path, version: undefined }, /FL202.*version/],
    [{}, { type: 'sync', session: 2 }, /session 2, which was never opened/],
    [{ clients: ['zk'] }, { type: 'sync' }, /session 1, which belongs to zk/],
    [{}, { type: 'delete', path: parsePath('d') }, /directory \/d needs the option "directories"/],
    [{ expiries: 1 }, { type: 'sync' }, /FL108.*"expiries", which is not supported/],
    [{ sessionTimeoutMs: { cleint: 5 } }, { type: 'sync' }, /FL108.*"cleint"/],
  ])('with the options %j refuses %j', (options, request, error) => {
    expect(() => runScript({ nodes, ...options }, request)).toThrow(error);
  });

  it('names a client that does not exist', () => {
    const protocol = defineProtocol({
      id: 'typo',
      roles: () => ({ zk: ensemble({ clients: ['cleint'] }) }),
    });
    expect(() => checkSync(protocol)).toThrow(/FL104.*"cleint"/);
  });

  it('sets no watch unless it is asked to', () => {
    const { steps } = runScript({ nodes }, { type: 'getData', path });
    expect(steps.at(-1)?.state.processes[0]?.context.watches).toEqual([]);
  });

  it('shows requests and replies as commands', () => {
    const write = { type: 'setData', path, data: 'x', version: 0 };
    const requests = [
      write,
      write,
      {
        type: 'multi',
        operations: [
          { type: 'delete', path },
          { type: 'delete', path: parsePath('d') },
        ],
      },
      create('d/m'),
    ];
    const { steps } = runScript({ nodes, versions: true, directories: [] }, ...requests);
    expect(steps.map(({ command }) => command)).toEqual([
      'setData /d/n "x" v0',
      'dataSet /d/n v1',
      'setData /d/n "x" v0: badVersion',
      'badVersion /d/n',
      'multi delete /d/n, delete /d',
      'multiDone',
      'create /d/m: noNode',
      'noNode /d/m',
    ]);
  });
});
