import { check, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { slow } from '../../support/slow.ts';
import { abp } from './designs/abp.ts';
import { watchedElection } from './designs/election.ts';
import { recurringJob } from './designs/jobs.ts';
import { retriedReadIndex } from './designs/read-index.ts';
import { ricartAgrawala } from './designs/ricart-agrawala.ts';
import { selectiveRepeat } from './designs/selective-repeat.ts';
import { shortPollLongLease } from './designs/short-poll-long-lease.ts';
import { stalePromise } from './designs/stale-promise.ts';
import { calendarSync } from './designs/sync.ts';
import { walletTopup } from './designs/topup.ts';

interface Design {
  readonly protocol: Protocol;
  /** The fewest timeouts and stimuli in a counterexample. */
  readonly bugEvents?: number;
  /** The bound that a check of the fixed design must reach by itself. Without one, "unknown" is allowed. */
  readonly boundMin?: number;
}

const designs: readonly Design[] = [
  { protocol: abp, bugEvents: 5, boundMin: 10 },
  { protocol: selectiveRepeat, bugEvents: 4, boundMin: 7 },
  { protocol: ricartAgrawala, bugEvents: 2, boundMin: 10 },
  { protocol: retriedReadIndex, boundMin: 4 },
  { protocol: walletTopup, bugEvents: 4, boundMin: 10 },
  { protocol: calendarSync, bugEvents: 3, boundMin: 10 },
  { protocol: stalePromise, bugEvents: 1 },
  { protocol: watchedElection, bugEvents: 1 },
  { protocol: recurringJob },
];

const parameters = { fixed: true };

describe('a check with eventsMax', () => {
  for (const { protocol, bugEvents: eventsMax } of designs) {
    if (eventsMax === undefined) continue;

    it(`needs a bound of ${eventsMax} for the bug of ${protocol.id}`, async () => {
      expect((await check(protocol, { eventsMax })).verdict).toBe('violated');
      const { verdict, bound } = await check(protocol, { eventsMax: eventsMax - 1 });
      expect(verdict).toBe('holds in bounds');
      expect(bound).toMatchObject({ max: eventsMax - 1, isChosen: false });
    });

    it(`passes the fixed ${protocol.id} with a bound of ${eventsMax}`, async () => {
      const { verdict, bound } = await check(protocol, { parameters, eventsMax });
      expect(verdict).toBe('holds in bounds');
      expect(bound).toMatchObject({ max: eventsMax, isChosen: false });
    });
  }
});

describe('a check without eventsMax', slow, () => {
  for (const protocol of [...designs.map((design) => design.protocol), shortPollLongLease]) {
    it(`finds the bug of ${protocol.id}`, async () => {
      expect((await check(protocol, { search: 'auto' })).verdict).toBe('violated');
    });
  }

  for (const { protocol, boundMin } of designs) {
    it(`ends without a violation for the fixed ${protocol.id}`, async () => {
      const { verdict, bound, zones } = await check(protocol, { parameters, search: 'auto' });
      if (zones !== undefined && zones.why === undefined && bound === undefined) {
        expect(verdict).toMatch(/^holds/);
        return;
      }
      if (boundMin === undefined) {
        expect(verdict).not.toBe('violated');
        return;
      }
      expect(verdict).toBe('holds in bounds');
      expect(bound?.isChosen).toBe(true);
      expect(bound?.max).toBeGreaterThanOrEqual(boundMin);
    });
  }
});
