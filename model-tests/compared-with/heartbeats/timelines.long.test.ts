/**
 * When a session can expire. The judge is a client whose chart sends heartbeats at a real interval,
 * with real delays.
 */
import { checkSync, type Protocol } from 'faultline';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { withServerVersion } from '../../../src/traces/files/earlier-servers.ts';
import { findingsOf } from '../naive-checker/comparison.ts';
import { naiveSearch } from '../naive-checker/naive-search.ts';
import { fatesOf, holdingProtocol, ticks, type Moment, type SessionTerms } from './timelines.ts';

/** `SESSION_TIMELINES=2000` compares more. */
const numRuns = Number(process.env.SESSION_TIMELINES ?? 120);

const anyTerms: fc.Arbitrary<SessionTerms> = fc.record(
  {
    server: fc.constantFrom('own', 'etcd'),
    sessionTicks: fc.constantFrom(3, 6),
    heartbeatTicks: fc.integer({ min: 1, max: 3 }),
    delayMax: fc.nat(2),
    partition: fc.constantFrom(undefined, undefined, 'held', 'dropped'),
  },
  { requiredKeys: ['server', 'sessionTicks', 'delayMax'] },
);

const repairs = {
  'pause client': 'resume client',
  'pause server': 'resume server',
  'crash client': 'restart client',
  partition: 'heal',
} as const;

/** Each choice starts a fault, or repairs it if it has begun. */
function timelineOf(terms: SessionTerms, choices: readonly [keyof typeof repairs, number][]) {
  const active = new Set<string>();
  let hasCrashed = false;
  return choices.flatMap(([fault, wait]): readonly Moment[] => {
    if (active.delete(fault)) return [...ticks(wait), repairs[fault]];
    if (fault === 'partition' && !terms.partition) return ticks(wait);
    if (fault.endsWith('client') && hasCrashed) return ticks(wait);
    if (fault === 'crash client') active.delete('pause client');
    hasCrashed ||= fault === 'crash client';
    active.add(fault);
    return [...ticks(wait), fault];
  });
}

const faults = Object.keys(repairs) as (keyof typeof repairs)[];
const choice = fc.tuple(fc.constantFrom(...faults, 'pause client'), fc.nat(4));
const samples = (
  await fc.sample(fc.tuple(anyTerms, fc.array(choice, { minLength: 1, maxLength: 3 })), {
    seed: 20_270_109,
    numRuns,
  })
).map(([terms, choices]) => ({ terms, timeline: [...timelineOf(terms, choices), ...ticks(9)] }));

const earlier = (protocol: Protocol) => withServerVersion(protocol, 'beforeLateRequests');

/** The first moment at which explicit heartbeats allow a fate that a protocol lacks, or -1. */
function firstMissed(protocol: Protocol, { terms, timeline }: (typeof samples)[number]): number {
  const own = fatesOf(protocol, timeline);
  const real = fatesOf(holdingProtocol(terms, 'explicit'), timeline);
  expect(real).not.toContain('');
  return real.findIndex((fates, at) => !own[at]!.includes(fates));
}

describe('A session with implicit heartbeats', () => {
  it('has every fate that explicit ones allow, for random faults at random times', () => {
    for (const sample of samples) {
      const missed = firstMissed(holdingProtocol(sample.terms, 'implicit'), sample);
      expect.soft(missed, JSON.stringify(sample)).toBe(-1);
    }
  });

  it('lacked some of them under the earlier rules', () => {
    const lacks = (sample: (typeof samples)[number]) =>
      firstMissed(earlier(holdingProtocol(sample.terms, 'implicit')), sample) >= 0;
    expect(samples.slice(0, 20).some(lacks)).toBe(true);
  });

  describe.each(['own', 'etcd'] as const)('of the server "%s"', (server) => {
    /** The ticks after a fault at which the session can first be gone, and can last be open. */
    function rangeAfter(protocol: Protocol, fault: Moment, ages: readonly number[]) {
      const fates = ages.map((age) =>
        fatesOf(protocol, [...ticks(age), fault, ...ticks(9)]).slice(age),
      );
      return [
        Math.min(...fates.map((one) => one.findIndex((fate) => fate.includes('gone')))),
        Math.max(...fates.map((one) => one.findLastIndex((fate) => fate.includes('open')))),
      ];
    }

    it.each<[Partial<SessionTerms>, Moment, number, number]>([
      [{}, 'pause client', 4, 7],
      [{ delayMax: 2 }, 'crash client', 4, 8],
      [{ heartbeatTicks: 1, delayMax: 0 }, 'crash client', 5, 6],
      [{ heartbeatTicks: 3 }, 'pause client', 3, 7],
    ])(
      'with %o, ends after "%s" in %d to %d ticks, as with explicit ones',
      (given, fault, ...range) => {
        const terms = { server, sessionTicks: 6, delayMax: 1, ...given };
        for (const heartbeats of ['implicit', 'explicit'] as const)
          expect(rangeAfter(holdingProtocol(terms, heartbeats), fault, [4, 5, 6])).toEqual(range);
      },
    );

    it('can get a heartbeat of a dead client after a restart of the server', () => {
      const terms = { server, sessionTicks: 6, delayMax: 1, mayServerCrash: true };
      const faults = ['crash client', 'crash server', 'restart server'] as const;
      const lastOpen = (heartbeats: 'implicit' | 'explicit') =>
        fatesOf(holdingProtocol(terms, heartbeats), [...ticks(4), ...faults, ...ticks(9)])
          .slice(6)
          .findLastIndex((fate) => fate.includes('open'));
      expect([lastOpen('implicit'), lastOpen('explicit')]).toEqual([7, 7]);
    });

    it('lasts its whole time after its start', () => {
      const protocol = holdingProtocol({ server, sessionTicks: 6, delayMax: 1 }, 'implicit');
      expect(rangeAfter(protocol, 'pause client', [0])[0]).toBe(6);
    });

    it('outlasts a pause that ends in time for the next heartbeat', () => {
      const protocol = holdingProtocol({ server, sessionTicks: 6, delayMax: 1 }, 'implicit');
      const fateAfter = (pause: number) =>
        fatesOf(protocol, [
          ...ticks(4),
          'pause client',
          ...ticks(pause),
          'resume client',
          ...ticks(9),
        ]).at(-1);
      expect([2, 3].map(fateAfter)).toEqual(['open', 'gone open']);
    });
  });

  it('has the same states in the reference interpreter', () => {
    for (const { terms } of samples.slice(0, 8)) {
      const protocol = holdingProtocol(terms, 'implicit');
      const depthMax = 9;
      const result = checkSync(protocol, { search: 'breadth-first', depthMax, keepGoing: true });
      expect(findingsOf(result), JSON.stringify(terms)).toEqual(naiveSearch(protocol, depthMax));
    }
  });
});
