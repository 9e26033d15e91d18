import { alterChart, type Protocol } from '#faultline';
import { etcd } from 'faultline/specs/etcd';
import { describe, expect, it } from 'vitest';
import { etcdElection } from '../../../specs/etcd-election/spec.ts';
import { etcdKv } from '../../../specs/etcd-kv/spec.ts';
import { etcdLock } from '../../../specs/etcd-lock/spec.ts';
import { etcdWatch } from '../../../specs/etcd-watch/spec.ts';
import { EtcdService } from './etcd-service.ts';
import { walkInLockstep } from './lockstep.ts';
import { isInstalled } from './server-process.ts';

interface Case {
  readonly protocol: Protocol;
  readonly parameters: Readonly<Record<string, unknown>>;
  /** The leases that exist at the start. */
  readonly leases: readonly string[];
  readonly restartEvery?: number;
  /** Whether a client's earlier watches stay open. */
  readonly hasManyWatches?: boolean;
  /** Chosen so that together, the runs do everything below. */
  readonly seeds: readonly number[];
  /** What etcd has to do at least once. */
  readonly does: readonly string[];
}

/** A test can't make a real watch fall behind at a chosen moment. */
function withoutLags(server: ReturnType<typeof etcd>): ReturnType<typeof etcd> {
  const patch = { states: { serving: { on: { fallBehind: { guard: () => false } } } } };
  return { ...server, chart: alterChart(server.chart, patch) };
}

const cases: readonly Case[] = [
  {
    protocol: etcdLock,
    parameters: { clients: 3, rounds: 3, expiries: 1, retries: 2, compactions: 1 },
    leases: ['client1', 'client2', 'client3'],
    restartEvery: 20,
    seeds: [1, 2],
    does: ['txn', 'watch', 'expire', 'compact', 'crash'],
  },
  {
    protocol: etcdElection,
    parameters: { candidates: 3, rounds: 3, expiries: 1, retries: 2, observes: true },
    leases: ['candidate1', 'candidate2', 'candidate3'],
    restartEvery: 20,
    seeds: [1, 2],
    does: ['txn', 'watch', 'expire', 'crash'],
  },
  {
    // Its writer creates two keys at once, which only the role lists in etcd's order.
    protocol: {
      ...etcdWatch,
      rolesFor: (given) => ({
        ...etcdWatch.rolesFor(given),
        server: withoutLags(etcd({ compactions: 3 })),
      }),
    },
    hasManyWatches: true,
    parameters: { watchers: 2, writes: 8, disconnects: 3, compactions: 3, bookmarks: 0 },
    leases: [],
    restartEvery: 20,
    seeds: [1, 2],
    does: ['txn', 'watch', 'compact', 'crash'],
  },
  {
    protocol: etcdKv,
    parameters: { clients: 3, requests: 4, crashes: 1 },
    leases: [],
    seeds: [22, 44],
    does: ['txn', 'leaseGrant', 'leaseKeepAlive', 'leaseRevoke', 'lease keeper', 'crash'],
  },
];

describe('etcd', () => {
  it.for(cases)('does what $protocol.id says', async ({ protocol, does, ...rest }, { skip }) => {
    skip(!isInstalled('etcd'), 'etcd is not installed');
    const taken = new Set<string>();
    for (const seed of rest.seeds) {
      const service = await EtcdService.start(rest.leases, rest.hasManyWatches !== true);
      try {
        const walk = { services: { server: service }, seed, stepsMax: 120, ...rest };
        const choices = { parameters: rest.parameters };
        for (const name of await walkInLockstep(protocol, { ...walk, choices })) taken.add(name);
      } finally {
        await service.stop();
      }
    }
    expect([...taken]).toEqual(expect.arrayContaining([...does]));
  });
});
