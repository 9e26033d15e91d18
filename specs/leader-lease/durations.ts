import { alterChart } from '#faultline';
import { assign } from 'xstate';
import type { candidate, store } from './spec.ts';

/** Source: Burrows 2006, §2.8. The paper gives no figures for the other durations in this file. */
const ttlMs = 12_000;

/** A leader stops 1% early, to allow for drift. */
const marginMs = 120;

/**
 * A candidate with real durations and unlimited terms. It waits for the reply to each write,
 * because otherwise any number of writes could be in flight.
 */
export const realCandidate = (chart: typeof candidate) =>
  alterChart(
    chart.provide({
      actions: { countTerm: assign({}) },
      delays: { validity: ttlMs - marginMs, renewalPeriod: ttlMs / 2, retryPeriod: 1000 },
    }),
    {
      states: {
        leader: { on: { act: undefined } },
        'leader.resting': {
          on: { act: { target: 'writing', actions: 'write' }, stale: undefined },
        },
        'leader.renewing': { on: { stale: undefined } },
        'leader.writing': {
          on: { ack: 'resting', stale: '#candidate.follower.deposed', deadline: '#candidate.late' },
        },
        late: { on: { ack: 'follower.deposed', stale: 'follower.deposed' } },
      },
    },
  );

/** A store whose lease lasts for 12 s. */
export const realStore = (chart: typeof store) => chart.provide({ delays: { ttl: ttlMs } });

/** A tick is a millisecond. */
export const realTime = { tick: 1, delayMax: 50 };

/**
 * The most that the margin covers. The store's clock can gain twice as much, while the leader's
 * loses twice as much.
 */
export const realDrift = { ticks: 29 };
