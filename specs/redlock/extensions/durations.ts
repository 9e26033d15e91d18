import { alterChart, boolean, integer } from '#faultline';
import type { server } from '../../redis-lock/spec.ts';
import type { Client } from './base.ts';

const ttlMs = 10_000;

/** What redlock-rb, the reference client, subtracts for drift. */
const marginMs = ttlMs * 0.01 + 2;

/**
 * A client with real durations and unlimited attempts.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", sections "The Redlock Algorithm" (step 2) and
 * "Retry on Failure".
 * Differs: the random delay before the next attempt is at least 50 ms, and also follows a release.
 * Otherwise any number of messages could be in flight.
 */
export const realClient = (chart: Client) =>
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

/**
 * A tick is a millisecond. A request and its reply together take less than the client's timeout.
 */
export const realTime = { timeouts: 'timed', tick: 1, delayMax: 24 } as const;

/**
 * The most that the margin covers. A clock that goes from 50 ms behind to 50 ms ahead takes 100 ms
 * from a key.
 */
export const realDrift = { roles: ['node'], ticks: 50 } as const;

/** A client that stops two ticks before its first key can expire, instead of one. */
export const withWideMargin = (chart: Client) => chart.provide({ delays: { validity: 10 } });

/** The options. */
export const parameters = {
  margin: integer({
    min: 1,
    max: 2,
    says: 'how many ticks clients stop before their first key can expire',
  }),
  real: boolean({
    says: 'whether keys live for 10 s and attempts are unlimited; replaces attempts, delay, drifts and margin',
    group: 'Real durations',
  }),
};

/** The named models. */
export const sizes = {
  real: { nodes: 3, fenced: true, real: true },
} as const;

/** What each size is for. */
export const sizeDescriptions = {
  real: 'a 10 s lock with unlimited attempts, and server clocks that are off by up to 50 ms',
} satisfies Record<keyof typeof sizes, string>;

/**
 * With real durations, clients never stop. Only zones can check that model, and they can't follow
 * `ticksUntil`.
 */
export const isBounded = ({ real }: { readonly real?: unknown }) => real !== true;
