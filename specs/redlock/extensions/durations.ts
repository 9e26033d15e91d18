import { alterChart } from '#faultline';
import type { server } from '../../redis-lock/spec.ts';
import type { client } from './base.ts';

const ttlMs = 10_000;

/** What redlock-rb, the reference client, subtracts for drift. */
const marginMs = ttlMs * 0.01 + 2;

/**
 * A client with real durations and unlimited attempts.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", sections "The Redlock Algorithm" (step 2) and "Retry on Failure".
 * Differs: the random delay before the next attempt is at least 50 ms, and also follows a release. Otherwise any number
 * of messages could be in flight.
 */
export const realClient = (chart: typeof client) =>
  alterChart(
    chart.provide({
      guards: { hasAttemptsLeft: () => true },
      delays: { nodeTimeout: 50, validity: ttlMs - marginMs },
    }),
    {
      states: {
        idle: {
          initial: 'ready',
          states: { ready: {}, waiting: { on: { acquire: {} }, after: { 50: 'ready' } } },
        },
        releasing: { always: { target: 'idle.waiting' } },
      },
    },
  );

/** A server whose key lives for 10 s. */
export const realServer = (chart: typeof server) => chart.provide({ delays: { ttl: ttlMs } });

/** A tick is a millisecond. A request and its reply together take less than the client's timeout. */
export const realTime = { timeouts: 'timed', tick: 1, delayMax: 24 } as const;

/** The most that the margin covers. A clock that goes from 50 ms behind to 50 ms ahead takes 100 ms from a key. */
export const realDrift = { roles: ['node'], ticks: 50 } as const;
