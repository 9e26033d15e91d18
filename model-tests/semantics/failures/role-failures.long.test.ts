import {
  check,
  checkSync,
  defineProtocol,
  LogFollower,
  modelForLogs,
  modelOf,
  processIds,
  role,
  weak,
} from '#faultline';
import { isExplained } from '#faultline/internal';
import type { Fairness, Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { only } from '../../../src/check/schedule/some-searches.fixture.ts';
import { runSchedule } from '../../../src/check/schedule/schedule.ts';
import { naiveSearch } from '../../compared-with/naive-checker/naive-search.ts';
import { countsOf, verdictsOf } from '../../compared-with/published-models/counts.ts';
import { withDiagrams } from '../../searches/symbolic/comparison.ts';
import { runCheck } from '../../../src/check/plan.ts';

/** A lease that only the stimulus `expire` ends. */
function stuckLease(failures: readonly string[], fairness: readonly Fairness[]): Protocol {
  const lease = createMachine({
    initial: 'held',
    states: { held: { on: { expire: 'free' } }, free: { type: 'final' } },
  });
  return defineProtocol({
    id: 'lease',
    roles: () => ({ lease: role(lease, { stimuli: ['expire'], failures }) }),
    properties: ({ eventually, deadlockFree, reachable }) => ({
      ends: eventually('it ends', (view) => view.process('lease').done, { fairness }),
      noHang: deadlockFree('it is not stuck'),
      canEnd: reachable('it can end', (view) => view.process('lease').done),
    }),
  });
}

/** A monitor that ends when it misses the heartbeats of both workers. */
function watched(declared: object): Protocol {
  const monitor = createMachine({
    initial: 'watching',
    states: { watching: { after: { 2: 'alarmed' } }, alarmed: { type: 'final' } },
  });
  const workers = processIds('worker', 2);
  return defineProtocol({
    id: 'heartbeats',
    roles: () => ({
      monitor: role(monitor, {
        failures: ['2'],
        awaits: { 2: () => workers },
        suspectsPaused: true,
      }),
      worker: role(createMachine({}), { count: 2, symmetric: true }),
    }),
    ...declared,
    properties: ({ leadsTo, eventually }) => ({
      notices: leadsTo('it notices when all are down', {
        whenever: (view) => view.all('worker').every(({ alive }) => !alive),
        eventually: (view) => view.process('monitor').done,
      }),
      alarms: eventually('it raises the alarm', (view) => view.process('monitor').done),
    }),
  });
}

const searches = [
  ['plain', check],
  ['symbolic', withDiagrams],
] as const;

describe.each(searches)('The failures of a role, in a %s search,', (_, search) => {
  const verdictsFor = async (protocol: Protocol) =>
    verdictsOf(await search(protocol, { keepGoing: true }));

  it('can occur, but are not fair and do not end a deadlock', async () => {
    const fairness = [weak('stimulus')];
    expect(await verdictsFor(stuckLease([], fairness))).toEqual({
      ends: 'holds',
      noHang: 'holds',
      canEnd: 'holds',
    });
    expect(await verdictsFor(stuckLease(['expire'], fairness))).toEqual({
      ends: 'violated',
      noHang: 'violated',
      canEnd: 'holds',
    });
  });

  it('are fair if they are stimuli that an assumption names', async () => {
    const fairness = [weak({ kind: 'stimulus', event: 'expire' })];
    expect((await verdictsFor(stuckLease(['expire'], fairness))).ends).toBe('holds');
  });

  it.each([
    { timeouts: 'nondeterministic' },
    { timeouts: 'accurate' },
    { timeouts: 'timed' },
    { timeouts: 'timed', delayMax: 1 },
  ])('are ordinary timers once all heartbeats have stopped: %j', async (time) => {
    const crash = { roles: ['worker'], max: 2, restart: true };
    const protocol = watched({
      time,
      faults: {
        crash,
        pause: { roles: ['worker'], max: 1 },
        partition: { max: 1, shapes: ['oneWay'] },
      },
    });
    const result = await search(protocol, { keepGoing: true });
    expect(verdictsOf(result)).toEqual({ notices: 'holds', alarms: 'violated' });
    expect(result.distinctStates).toBe(naiveSearch(protocol, Infinity).distinct);
  });
});

describe('The option "failures"', () => {
  it('allows symmetry', () => {
    const protocol = watched({ faults: { crash: { roles: ['worker'], max: 2, restart: true } } });
    const counts = [false, true].map(
      (symmetry) => checkSync({ ...protocol, properties: {} }, { symmetry }).distinctStates,
    );
    // 13 states of the workers, counting which have restarted (8 up to symmetry), each with 2 of
    // the monitor.
    expect(counts).toEqual([13 * 2, 8 * 2]);
  });

  it('refuses a name that the chart lacks', () => {
    expect(() => checkSync(stuckLease(['expier'], []))).toThrow(/FL104.*did you mean "expire"/s);
  });
});

describe('A list that arrives in any order', () => {
  /** The reader takes only the reversed list, and only after a stimulus. */
  function listing(network: object, field = 'items'): Protocol {
    const store = createMachine({
      on: { list: { actions: emit({ type: 'listed', items: [1, 2, 3], to: 'reader' }) } },
    });
    const reader = createMachine({
      context: { first: 0 },
      entry: emit({ type: 'list', to: 'store' }),
      initial: 'busy',
      states: {
        busy: { on: { ready: 'ready' } },
        ready: {
          on: {
            listed: {
              guard: ({ event }) => String(event.items) === '3,2,1',
              actions: assign({ first: 3 }),
            },
          },
        },
      },
    });
    return defineProtocol({
      id: 'listing',
      roles: () => ({
        store: role(store, { anyOrder: { listed: field } }),
        reader: role(reader, { stimuli: ['ready'] }),
      }),
      network,
      properties: ({ reachable }) => ({
        reversed: reachable(
          'it arrives reversed',
          (view) => view.process('reader').context.first === 3,
        ),
      }),
    });
  }

  it.each([
    {},
    { order: 'fifo' },
    { ignored: 'deferred' },
    { order: 'set', delivery: 'keeps' },
    { order: 'set', duplication: { max: 1 } },
  ])('does so in every search, on the network %j', async (network) => {
    const protocol = listing(network);
    const { distinct, generated, depth } = naiveSearch(protocol, Infinity);
    expect(countsOf(checkSync(protocol))).toEqual([distinct, generated, depth]);
    const reduced = runCheck(
      modelOf(protocol),
      {},
      {
        search: (model) =>
          runSchedule(model, { search: 'auto' }, { scale: 1e-4, ...only(['reduced']) }),
      },
    ) as ReturnType<typeof checkSync>;
    for (const result of [checkSync(protocol), await withDiagrams(protocol), reduced]) {
      expect(verdictsOf(result)).toEqual({ reversed: 'holds' });
    }
  });

  it.each([
    [[2, 3, 1], true],
    [[2, 3, 3], false],
  ])('can be %j in a log: %s', (items, isPossible) => {
    const follower = new LogFollower(modelForLogs(listing({})), { unlogged: ['sent'] });
    follower.take({
      kind: 'received',
      process: 'store',
      message: { type: 'list', from: 'reader' },
    });
    const message = { type: 'listed', items, from: 'store' };
    expect(isExplained(follower.take({ kind: 'received', process: 'reader', message }))).toBe(
      isPossible,
    );
  });

  it('must be a list', () => {
    expect(() => checkSync(listing({}, 'itmes'))).toThrow(/FL104.*"itmes"/);
  });
});
