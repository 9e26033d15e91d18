import { alterChart, checkSync, propertiesFor, weak, type Protocol, type ViewOf } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, type AnyStateMachine } from 'xstate';
import { verdictsOf } from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy, labelsOf, withOnly } from '../../../model-tests/support/caught.ts';
import { redisLock, type roles, type Token } from '../spec.ts';

type View = ViewOf<typeof roles>;

type Mutation = Protocol['mutations'][string];

const instant = { timeouts: 'timed', tick: 10, delayMax: 0 } as const;

/**
 * Clients that retry forever, with keys that never expire. Only another client can keep a client
 * from the lock.
 *
 * @param waits - Whether a request waits while the key exists, instead of being refused.
 */
function endless(waits: boolean): Mutation {
  return {
    says: 'clients retry forever',
    violates: 'weakly',
    network: { order: 'unordered', ignored: waits ? 'deferred' : 'consumed' },
    charts: {
      client: (chart: AnyStateMachine) =>
        alterChart(
          chart.provide({
            guards: { hasAttemptsLeft: () => true },
            actions: {
              startAttempt: assign(
                ({ context: { token } }: { readonly context: { token: Token } }) => ({
                  token: { ...token, attempt: 1 },
                }),
              ),
            },
          }),
          {
            states: {
              trying: {
                after: undefined,
                states: { holding: { states: { resting: { on: { work: undefined } } } } },
              },
            },
          },
        ),
      server: (chart: AnyStateMachine) =>
        alterChart(
          chart.provide({
            actions: {
              setKey: assign({ key: (_, { token }: { readonly token: Token }) => token }),
            },
          }),
          { states: { present: { after: undefined, ...(waits && { on: { set: undefined } }) } } },
        ),
    },
  };
}

type Patch = Parameters<typeof alterChart>[1];

/** The protocol with additional changes to the charts of one mutation. */
function altered(name: string, patches: Readonly<Record<string, Patch>>): Protocol {
  const mutation = redisLock.mutations[name];
  if (mutation === undefined) throw new Error(`There is no mutation "${name}".`);
  const { charts = {} } = mutation;
  const patched = Object.entries(patches).map(([role, patch]) => {
    const before = charts[role] ?? ((chart: AnyStateMachine) => chart);
    return [role, (chart: AnyStateMachine) => alterChart(before(chart), patch)];
  });
  const changed = { ...mutation, charts: { ...charts, ...Object.fromEntries(patched) } };
  return { ...redisLock, mutations: { [name]: changed } };
}
describe('Mutual exclusion by a Redis lock', () => {
  /** The verdict on mutual exclusion, and the steps of a shortest counterexample. */
  function exclusionIn(options: Parameters<typeof checkSync>[1]) {
    const { properties } = checkSync(redisLock, { ...options, keepGoing: true });
    const property = properties.find(({ name }) => name === 'mutualExclusion');
    return [property?.verdict, property?.trace?.steps.length];
  }

  it('is never guaranteed if a key may expire at any time', () => {
    // Acquire, set, ok; the key expires; acquire, set, ok.
    expect(exclusionIn({ parameters: { timed: false } })).toEqual(['violated', 7]);
  });

  it('is violated by a single pause of a client, even with instant messages', () => {
    // The same, with a pause and three ticks before the key expires.
    expect(exclusionIn({ parameters: { pauses: 1 } })).toEqual(['violated', 11]);
    expect(exclusionIn({ parameters: { pauses: 1 }, time: instant })).toEqual(['violated', 11]);
  });

  it.each([{ parameters: { extensions: 1 } }, { parameters: { extensions: 2 }, time: instant }])(
    'is violated if a failover loses an extension: %j',
    (options) => {
      const { properties } = checkSync(withOnly(['mutualExclusion'], redisLock), {
        size: 'replicated',
        ...options,
      });
      expect(labelsOf(properties[0])).toEqual(
        expect.arrayContaining(['crash server', 'timeout ttl at replica']),
      );
    },
  );

  it('survives crashes of a server that has flushed its writes', () => {
    expect(exclusionIn({ parameters: { crashes: 1 } })).toEqual(['holds', undefined]);
  });

  it.each([
    { validity: 30, drifts: 0, verdict: 'violated' },
    { validity: 20, drifts: 0, verdict: 'holds' },
    { validity: 20, drifts: 1, verdict: 'violated' },
    { validity: 10, drifts: 1, verdict: 'holds in bounds' },
    { validity: 10, drifts: 2, verdict: 'violated' },
  ])(
    'needs a margin of one tick more than the clock drift: $validity of 30, $drifts drifts',
    (row) => {
      const { validity, drifts, verdict } = row;
      const careful = {
        says: 'a client uses the lock for this long',
        violates: 'mutualExclusion',
        charts: { client: (chart: AnyStateMachine) => chart.provide({ delays: { validity } }) },
      };
      const protocol = { ...redisLock, mutations: { careful } };
      const faults = { drift: { ticks: 1, max: drifts } };
      const { properties } = checkSync(protocol, { mutation: 'careful', faults, keepGoing: true });
      const exclusion = properties.find(({ name }) => name === 'mutualExclusion');
      expect(exclusion?.verdict).toBe(verdict);
    },
  );
});

describe('A client of a Redis lock that retries forever', () => {
  const { leadsTo, ltl } = propertiesFor<typeof roles>();

  const asks = (view: View) => view.process('client1').matches({ trying: 'acquiring' });

  const has = (view: View) => view.process('client1').hasTag('holding');

  const could = (view: View) =>
    view.process('server').context.key === null &&
    view.inFlight('set').some(({ from }) => from === 'client1');

  const fairness = [
    weak('deliver'),
    weak({ kind: 'stimulus', event: 'acquire' }),
    weak({ kind: 'stimulus', event: 'release' }),
  ];

  const says = 'a client that asks for the lock gets it';

  const properties = {
    weakly: leadsTo(says, { whenever: asks, eventually: has }, { fairness }),
    // Strong fairness: a client that can get the lock infinitely often gets it infinitely often.
    strongly: ltl(
      says,
      { formula: '([]<>could -> []<>has) -> [](asks -> <>has)', where: { asks, has, could } },
      { fairness },
    ),
  };

  it.each([
    { waits: false, strongly: 'violated', why: 'another client may have the lock at each request' },
    { waits: true, strongly: 'holds', why: 'its request is pending when the lock is released' },
  ])('gets it with strong fairness, $strongly: $why', ({ waits, strongly }) => {
    const protocol = {
      ...redisLock,
      properties,
      expectationsFor: () => ({}),
      mutations: { endless: endless(waits) },
    };
    const result = checkSync(protocol, { mutation: 'endless', keepGoing: true });
    expect(verdictsOf(result)).toEqual({ weakly: 'violated', strongly });
    const starves = result.properties.filter(({ verdict }) => verdict === 'violated').at(-1);
    const cycle = labelsOf(starves)?.slice(starves?.trace?.cycle?.start) ?? [];
    expect(cycle).toContain('stimulus release at client2');
    expect(cycle.includes('stimulus acquire at client1')).toBe(!waits);
  });
});

describe('A mutation of a Redis lock', () => {
  // A client that times out deletes the key as well. If none does, the other client has to get the
  // lock first.
  it('needs 8 steps if no client times out: del-without-token', () => {
    const patient = altered('del-without-token', {
      client: { states: { trying: { after: undefined } } },
    });
    const labels = labelsOf(caughtBy(patient, 'del-without-token')) ?? [];
    expect(labels).toHaveLength(8);
    expect(labels).toContain('timeout ttl at server');
  });

  it.each([
    { parameters: { timed: true, clients: 2, attempts: 1 }, verdict: 'holds' },
    { parameters: { timed: true, clients: 3, attempts: 1 }, verdict: 'violated' },
  ])(
    'lets two clients hold the lock if a third one gets it: del-without-token, $parameters',
    (row) => {
      const { properties } = checkSync(redisLock, {
        mutation: 'del-without-token',
        parameters: row.parameters,
        keepGoing: true,
      });
      const exclusion = properties.find(({ name }) => name === 'mutualExclusion');
      expect(exclusion?.verdict).toBe(row.verdict);
    },
  );

  it.each([
    { name: 'failover-async-replica', parameters: { crashes: 0 }, why: 'no server fails' },
    { name: 'no-fence-under-pause', parameters: { pauses: 0 }, why: 'no client pauses' },
    { name: 'no-fence', parameters: { clients: 1 }, why: 'there is one client' },
    { name: 'no-client-deadline', parameters: { clients: 1 }, why: 'there is one client' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(redisLock, name, parameters)?.verdict).toBe('holds');
  });

  it('is not caught if clients never release the lock while they write: async-write', () => {
    const waiting = altered('async-write', {
      client: {
        states: {
          trying: { states: { holding: { states: { writing: { on: { release: undefined } } } } } },
        },
      },
    });
    expect(caughtBy(waiting, 'async-write')?.verdict).toBe('holds');
  });
});

describe('A Redis lock', () => {
  it('survives the failover to a synchronous replica', () => {
    expect(checkSync(redisLock, { parameters: { replicated: true } }).verdict).toBe('holds');
  });

  it('guarantees exclusion and progress under a drift of one tick, with a margin of two', () => {
    const mutations = {
      careful: {
        says: 'a client uses the lock for this long',
        violates: 'mutualExclusion',
        charts: { client: (chart: AnyStateMachine) => chart.provide({ delays: { validity: 10 } }) },
      },
    };
    const { properties } = checkSync(
      { ...redisLock, mutations },
      {
        mutation: 'careful',
        parameters: { extensions: 1 },
        faults: { drift: { ticks: 1, max: 1 } },
        keepGoing: true,
      },
    );
    const exclusion = properties.find(({ name }) => name === 'mutualExclusion');
    expect(exclusion?.verdict).toBe('holds in bounds');
  });
});
