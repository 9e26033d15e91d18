import type { MutationsOf } from '#faultline';
import { mutations as ofLease } from '../leader-lease/mutations.ts';
import { mutations as ofService } from '../replicated-service/mutations.ts';
import type { roles } from './spec.ts';

/**
 * Bugs in the lease, and in how the service uses it. Most of them are bugs of the two specs it
 * consists of.
 *
 * The parameters are the smallest that show each bug. A stimulus, a delivery, a tick and a timeout
 * are one step each.
 */
export const mutations = {
  'epoch-not-incremented': {
    says: ofLease['epoch-not-incremented'].says,
    violates: 'electionSafety',
    steps: 13,
    charts: { store: ofLease['epoch-not-incremented'].charts.store },
  },
  'no-margin': {
    says: ofLease['no-margin'].says,
    violates: 'oneLease',
    steps: 11,
    parameters: { timed: true },
    charts: { candidate: ofLease['no-margin'].charts.candidate },
  },
  'no-fence': {
    says: ofService['no-fence'].says,
    violates: 'fencingSafety',
    steps: 14,
    charts: { replica: ofService['no-fence'].charts.replica },
  },
  'acts-before-joined': {
    says: ofService['acts-before-joined'].says,
    violates: 'leaderCompleteness',
    steps: 12,
    parameters: { replicas: 3 },
    charts: { replica: ofService['acts-before-joined'].charts.replica },
  },
  'deaf-replica': {
    says: 'a replica that is told to lead remains a follower',
    violates: 'newLeader',
    steps: 4,
    charts: {
      replica: { on: { becomeLeader: { target: '.follower' } } },
    },
  },
} as const satisfies MutationsOf<typeof roles>;
