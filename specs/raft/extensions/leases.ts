import { alterChart, boolean, type MutationsOf } from '#faultline';
import { and, assign, cancel, raise } from 'xstate';
import { alsoDoing } from '../../helpers/transitions.ts';
import type { Given, Sizes, View } from '../parameters.ts';
import type { roles } from '../spec.ts';
import type { FullChart } from './server.ts';
import { fullTypes, withoutStates } from './state.ts';

/**
 * A leader that answers reads without any message while it has a lease. The lease begins when the
 * leader asks for the confirmation of a read, and is valid once a majority has confirmed. It builds
 * on `reads.ts`, `noop.ts` and `stickiness.ts`.
 *
 * Source: Ongaro 2014, §6.4.1.
 * Differs: only the confirmations of a read renew the lease, not every heartbeat.
 */
function withLeases(chart: FullChart): FullChart {
  const { follower, leader } = chart.config.states ?? {};
  const renew = ['startLease', 'stopLeaseTimer', 'startLeaseTimer'];
  return alterChart(chart, {
    states: {
      follower: { entry: [follower?.entry, 'expireLease', 'stopLeaseTimer'].flat() },
      leader: {
        on: {
          readRequest: [
            {
              guard: and(['mayRead', 'isLeaseRunning']),
              actions: ['observeReadRequest', 'observeRead'],
            },
            ...alsoDoing(leader?.on?.readRequest, renew),
          ],
          leaseEnd: { guard: 'isLeaseRunning', actions: 'expireLease' },
        },
      },
    },
  });
}

/**
 * A server with the shortest timeouts that leave room for a lease. Each further tick of a timer
 * multiplies the states.
 */
function withShortTimeouts(chart: FullChart): FullChart {
  return chart.provide({
    delays: { heartbeat: 100, retry: 100, lease: 100, electionMin: 200, electionTimeout: 200 },
  });
}

/** The new guard, actions and delay. */
export const rules = fullTypes
  .extend({
    guards: {
      isLeaseRunning: ({ context }) => context.lease === 'running',
    },
    actions: {
      startLease: assign(({ context }) =>
        context.lease === 'revoked' ? {} : { lease: 'running' },
      ),
      expireLease: assign({ lease: 'expired' }),
      revokeLease: assign(({ context }) => (context.lease ? { lease: 'revoked' } : {})),
      startLeaseTimer: raise({ type: 'leaseEnd' }, { id: 'leaseEnd', delay: 'lease' }),
      stopLeaseTimer: cancel('leaseEnd'),
    },
    delays: { lease: 200 },
  })
  .createMachine(withoutStates);

/** The new field of a server's context. */
export interface LeaseState {
  /**
   * For a leader: whether the time of its lease is running. A `revoked` lease stays so until the
   * end of the term.
   */
  readonly lease?: 'expired' | 'running' | 'revoked';
}

/** The option. */
export const parameters = {
  leases: boolean({
    says: 'whether a leader with a lease answers reads alone; includes noop',
    group: 'Leases',
  }),
};

/** The changes of the chart. */
export const changesFor = ({ leases }: Given) => [
  leases && withLeases,
  leases && withShortTimeouts,
];

/** The rules of the thesis that a model changes. */
export const differencesFor = ({ leases }: Given) => [
  leases && 'only the confirmations of a read renew a lease',
];

/** The named models. */
export const sizes = {
  leasing: { candidates: 2, entries: 0, noop: true, leases: true, transfers: true },
} satisfies Sizes;

/** What each size is for. */
export const sizeDescriptions = {
  leasing: 'lease reads and transfers, with any delay of messages',
} satisfies Record<keyof typeof sizes, string>;

/**
 * Only a leader of a later term can break a lease, so the last leader gets none. With `reads`, the
 * last leader reads, too.
 */
export function isWithinBounds(view: View): boolean {
  const { reads, terms } = view.parameters;
  const isBeforeLast = (term: number) => term < Math.max(terms, 2);
  return view
    .all('server')
    .every(
      ({ context }) =>
        reads > 0 || context.lease !== 'running' || isBeforeLast(context.currentTerm),
    );
}

/** Bugs with which a lease outlives its leader's term. */
export const mutations = {
  // Source: tikv/raft-rs#234.
  'lease-after-transfer': {
    says: 'a leader that has given up a transfer takes a new lease, although its timeoutNow can still arrive',
    group: 'Leases',
    violates: 'freshReads',
    steps: 24,
    parameters: { candidates: 2, entries: 0, leases: true, noop: true, transfers: true },
    charts: {
      server: {
        states: {
          leader: { on: { transferTimeout: { actions: ['endTransfer', 'expireLease'] } } },
        },
      },
    },
  },
  // Source: tikv/tikv#1593.
  'lease-during-transfer': {
    says: 'a leader keeps its lease when it tells another server to start an election',
    group: 'Leases',
    violates: 'freshReads',
    steps: 20,
    parameters: { candidates: 2, entries: 0, leases: true, noop: true, transfers: true },
    charts: { server: { actions: { revokeLease: assign({}) } } },
  },
  'votes-during-lease': {
    says: 'a follower votes although it has just confirmed the lease of its leader',
    group: 'Leases',
    violates: 'freshReads',
    steps: 22,
    parameters: { candidates: 2, entries: 0, leases: true, noop: true },
    charts: { server: { guards: { hearsLeader: () => false } } },
  },
} as const satisfies MutationsOf<typeof roles>;
