import { alterChart, checkSync, propertiesFor, weak, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, type AnyStateMachine } from 'xstate';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import { naiveSearch } from '../../../model-tests/compared-with/published-models/naive-search.ts';
import { caughtBy } from '../../../model-tests/support/caught.ts';
import type { Entry, Ledger } from '../../saga/spec.ts';
import { microservices, type roles } from '../spec.ts';

/** The protocol with a mutation that changes these charts. */
function altered(patches: Readonly<Record<string, Parameters<typeof alterChart>[1]>>): Protocol {
  const charts = Object.fromEntries(
    Object.entries(patches).map(([role, patch]) => [
      role,
      (chart: AnyStateMachine) => alterChart(chart, patch),
    ]),
  );
  const mutation = { says: 'a chart is altered', violates: 'oneAtWork', charts };
  return { ...microservices, mutations: { altered: mutation } };
}

type Charts = Readonly<Record<string, ((chart: AnyStateMachine) => AnyStateMachine) | undefined>>;

const chartsOf = (name: string): Charts => microservices.mutations[name]?.charts ?? {};

/** The verdict on a property with several mutations at once, and the steps of its trace. */
function verdictOn(violates: string, wrong: readonly Charts[], options: object = {}) {
  const altered = (role: string) => (chart: AnyStateMachine) =>
    wrong.reduce((before, charts) => charts[role]?.(before) ?? before, chart);
  const charts = Object.fromEntries(
    wrong.flatMap((one) => Object.keys(one)).map((role) => [role, altered(role)]),
  );
  const together = { says: 'several things are wrong', violates, charts };
  const protocol = { ...microservices, mutations: { together } };
  const { properties } = checkSync(protocol, { mutation: 'together', ...options });
  const found = properties.find(({ name }) => name === violates);
  return [found?.verdict, found?.trace?.steps.length];
}

interface Recorded {
  readonly context: { readonly ledger: Ledger };
  readonly event: { readonly saga: string };
}
describe('Microservices with a lock and a saga', () => {
  it('let only one worker act if the lock never expires', () => {
    const patient = altered({ lock: { states: { held: { after: undefined } } } });
    expect(verdictsOf(checkSync(patient, { mutation: 'altered', size: 'tiny' }))).toMatchObject({
      oneAtWork: 'holds',
      sagaAtomicity: 'holds',
    });
  });
});

describe('A mutation of the microservices', () => {
  it.each([
    { name: 'unfenced-steps', parameters: { fences: 1 }, why: 'there is one holder' },
    { name: 'log-without-cas', parameters: { fences: 1 }, why: 'there is one holder' },
    { name: 'restart-from-zero', parameters: { fences: 1 }, why: 'there is one holder' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(microservices, name, parameters)?.verdict).toBe('holds in bounds');
  });
});

it('waits forever if a worker crashes with a lock that does not expire, but violates nothing else', () => {
  const parameters = { sagas: 2, expires: false, crashes: 1 };
  const result = checkSync(microservices, { parameters });
  const violated = Object.entries(verdictsOf(result)).filter(
    ([, verdict]) => verdict === 'violated',
  );
  expect(violated.map(([name]) => name)).toEqual(['finishes']);
});

it('exercises all charts, messages and faults to depth 24, if processes crash', () => {
  const parameters = { services: 2, crashes: 1 };
  const { coverage } = checkSync(microservices, { parameters, depthMax: 24 });
  const parts = coverage.items.filter(({ kind }) => kind !== 'premise');
  expect(parts.filter(({ exercised }) => !exercised)).toEqual([]);
});

it('is atomic without fencing at the services, because of tombstones', () => {
  const result = checkSync(microservices, {
    mutation: 'unfenced-steps',
    size: 'small',
    keepGoing: true,
  });
  expect(verdictsOf(result)).toMatchObject({
    fencingSafety: 'violated',
    sagaAtomicity: 'holds in bounds',
    exactlyOnceEffect: 'holds in bounds',
  });
});

it.each([
  { workers: 1, sagas: 1, expires: true },
  { workers: 2, sagas: 2, expires: false },
])('finds the same number of states one local step at a time: $sagas of $workers', (row) => {
  const parameters = { ...row, services: 1, fences: 2, crashes: 0, pauses: 0, partitions: 0 };
  const { counts } = naiveSearch(microservices, parameters);
  expect(counts).toEqual(countsOf(checkSync(microservices, { parameters })));
});

it('does not violate atomicity with a single step: log-after-send', () => {
  expect(caughtBy(microservices, 'log-after-send', { services: 1 })?.verdict).toBe(
    'holds in bounds',
  );
});

it('does not violate the property with a single saga: without-lock', () => {
  expect(caughtBy(microservices, 'without-lock', { sagas: 1 })?.verdict).toBe('holds in bounds');
});

// Services that store what they have done, and which steps to reject, hide many bugs of workers.
describe('A bug of workers, with services that store less', () => {
  const withoutTombstones: Charts = {
    service: (chart) =>
      chart.provide({
        actions: {
          record: assign({
            ledger: ({ context: { ledger }, event }: Recorded, entry: Entry) =>
              entry === 'tombstone' ? ledger : { ...ledger, [event.saga]: entry },
          }),
        },
      }),
  };

  it('violates atomicity if a service accepts late requests: unfenced-steps', () => {
    // Messages from one worker arrive in order, so only another worker can be late.
    const ordered = { network: { order: 'fifo' } };
    const unfenced = chartsOf('unfenced-steps');
    expect(verdictOn('sagaAtomicity', [withoutTombstones], ordered)[0]).toBe('holds in bounds');
    expect(verdictOn('sagaAtomicity', [unfenced, withoutTombstones], ordered)).toEqual([
      'violated',
      21,
    ]);
  });

  it('lets a step take effect twice if a worker starts again: restart-from-zero', () => {
    // A lock that does not expire passes to the next worker only after the saga, when no step is
    // left.
    const lasting = { parameters: { expires: false } };
    const twice = chartsOf('exec-not-idempotent');
    expect(verdictOn('exactlyOnceEffect', [twice], lasting)[0]).toBe('holds');
    const again = chartsOf('restart-from-zero');
    expect(verdictOn('exactlyOnceEffect', [again, twice], lasting)).toEqual(['violated', 20]);
  });

  it('violates atomicity at any service if the log accepts late writes: log-without-cas', () => {
    const late = chartsOf('log-without-cas');
    expect(verdictOn('sagaAtomicity', [late])).toEqual(['violated', 22]);
  });
});

describe('A worker that keeps its first fencing token', () => {
  const { leadsTo } = propertiesFor<typeof roles>();

  const finishes = leadsTo(
    'a worker that keeps the lock finishes and releases it',
    {
      whenever: (view) => view.process('lock').context.fence === 3,
      eventually: (view) => view.process('lock').matches('free'),
    },
    {
      fairness: [
        weak('deliver'),
        weak({ kind: 'deliver', message: 'release' }),
        weak('timeout'),
        weak({ kind: 'stimulus', event: 'job' }),
      ],
    },
  );

  // Otherwise the worker would get the lock and be refused repeatedly, and fencing tokens would
  // grow without bound.
  const lasting: Charts = {
    lock: (chart) =>
      alterChart(chart, {
        states: {
          held: {
            after: {
              expiry: {
                guard: ({ context }: { context: { fence: number } }) => context.fence < 3,
              },
            },
          },
        },
      }),
  };

  it.each([
    { renews: true, charts: lasting, verdict: 'holds in bounds' },
    {
      renews: false,
      charts: { ...lasting, ...chartsOf('fence-not-renewed') },
      verdict: 'violated',
    },
  ])(
    'is refused forever, unlike one that renews its token: renews $renews',
    ({ charts, verdict }) => {
      const last = { says: 'the lock lasts from the third time on', violates: 'finishes', charts };
      const protocol = {
        ...microservices,
        properties: { finishes },
        expectationsFor: () => ({}),
        mutations: { last },
      };
      const result = checkSync(protocol, { mutation: 'last', parameters: { fences: 3 } });
      expect(verdictsOf(result).finishes).toBe(verdict);
    },
  );
});
