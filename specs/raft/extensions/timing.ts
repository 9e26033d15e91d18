import type { Time } from '#faultline';
import type { Given } from '../parameters.ts';
import type { FullChart } from './server.ts';

/** What a model assumes about time. Progress needs timely messages. A lease needs only clocks that run at the same rate. */
export function timeFor({ timed, leases, latency }: Given): Time {
  if (timed) return { timeouts: 'timed', tick: 100, delayMax: latency };
  return leases ? { timeouts: 'timed', tick: 100 } : { timeouts: 'nondeterministic' };
}

/**
 * A server with the timeouts that progress needs. A heartbeat and its reply take less than the minimum election timeout.
 *
 * Real servers draw their election timeouts at random, so that they eventually differ. Here, followers can have equal timeouts,
 * so that an election can begin with a split vote. The timeouts of candidates differ by more than a message takes, and are
 * longer than those of all followers.
 *
 * Source: Ongaro & Ousterhout 2014, §5.2 and §5.6.
 */
export function withTimeouts(chart: FullChart): FullChart {
  const [electionMin, gap] = [400, 200];
  return chart.provide({
    delays: {
      heartbeat: 200,
      retry: 500,
      lease: 300,
      electionMin,
      electionTimeout: ({ context: { id, servers, votesGranted, isPatient } }) => {
        const isCandidate = votesGranted.length > 0;
        if (isCandidate) return electionMin + gap * (servers.indexOf(id) + 2);
        return isPatient ? electionMin + gap : electionMin;
      },
    },
  });
}

/** A server with the shortest timeouts that leave room for a lease. Each further tick of a timer multiplies the states. */
export function withShortTimeouts(chart: FullChart): FullChart {
  return chart.provide({
    delays: { heartbeat: 100, retry: 100, lease: 100, electionMin: 200, electionTimeout: 200 },
  });
}
