import {
  alterChart,
  boolean,
  defineProtocol,
  integer,
  processIds,
  role,
  weak,
  withTag,
  type ProcessId,
  type ValuesOf,
} from '#faultline';
import { emit } from 'xstate';
import { isAllowed } from '../helpers/possible-faults.ts';
import { candidate, store } from '../leader-lease/spec.ts';
import { logMonitors } from '../consensus/log-monitors.ts';
import { leaderInterface } from '../replicated-service/leader-interface.ts';
import {
  areFenced,
  areWithin,
  asElected,
  hasCarriedOver,
  haveRecovered,
  leadersAmong,
  mayHaveLostLeader,
} from '../replicated-service/properties.ts';
import { replicaRole, stuckLeaderNote } from '../replicated-service/spec.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';

/** The part of a candidate's context that is needed here: its lease, and its replica. */
interface Leased {
  readonly resource: ProcessId;
  readonly epoch: number;
}

const tellReplica = emit(({ context: { resource, epoch } }: { readonly context: Leased }) => ({
  type: 'becomeLeader',
  to: resource,
  epoch,
}));

/**
 * A candidate that acquires the lease on behalf of a replica. When it gets the lease, it tells the
 * replica to lead under the number of the lease. When it loses the lease, it doesn't tell the
 * replica, which would learn about it too late anyway.
 *
 * Source: Gray & Cheriton 1989, §2; Kleppmann 2016, "Making the lock safe with fencing".
 */
const candidateOfReplica = alterChart(candidate, {
  states: { leader: { entry: tellReplica } },
});

/**
 * The highest epoch explored: one for each term, and one for a duplicate request. The interface has
 * at most 6.
 */
const epochsMax = ({ candidates, terms }: ValuesOf<typeof parameters>) =>
  Math.min(candidates * terms + 1, 6);

/** The size of the model, its timing and its faults. */
const parameters = {
  replicas: integer({ min: 2, max: 5, says: 'how many replicas' }),
  candidates: integer({
    min: 1,
    max: 3,
    default: 2,
    says: 'how many replicas have a candidate for the lease',
  }),
  terms: integer({ min: 1, max: 2, says: 'how often each candidate may be granted the lease' }),
  entries: integer({ min: 1, max: 3, says: 'the maximum length of the log' }),
  timed: boolean({ says: 'whether all clocks run at the same rate' }),
  crashes: integer({ min: 0, max: 2, says: 'how many crashes of replicas in total' }),
};

/**
 * The store that grants the lease, the replicas, and a candidate for each replica that can lead.
 */
export const roles = ({ replicas, candidates, terms }: ValuesOf<typeof parameters>) => {
  const ids = processIds('replica', replicas);
  return {
    store: role(store),
    candidate: role(candidateOfReplica, {
      count: candidates,
      input: ({ index }) => ({
        store: 'store',
        resource: ids[index % replicas] ?? 'replica1',
        terms,
        diligent: false,
      }),
      stimuli: ['stand'],
    }),
    replica: replicaRole(ids),
  };
};

/**
 * The replicated service, with leaders elected by the leader lease. It combines the charts of both
 * specs.
 */
export const replicatedServiceByLease = defineProtocol({
  id: 'replicated-service-by-lease',
  title: 'Replicated service whose leaders have leases',
  about:
    "This service keeps a log on several machines, and a lease decides which of them leads. It combines two specs: the replicated service, which doesn't say how its leaders are elected, and the leader lease, which elects them. Each replica that can lead has a candidate for the lease, which tells its replica to lead under the epoch of the lease. A replica may still act as leader after its lease has expired. The spec checks that the epoch keeps it from doing harm: nothing that was committed is lost.",
  source: 'Gray & Cheriton 1989; Kleppmann 2016; Lamport 2001',
  parameters,
  sizes: {
    tiny: { replicas: 2 },
    timed: { replicas: 2, timed: true },
    small: { replicas: 2, crashes: 1 },
    medium: { replicas: 2, entries: 2 },
    large: { replicas: 2, entries: 2, crashes: 1 },
    three: { replicas: 3 },
  },
  sizeDescriptions: {
    timed: 'all clocks run at the same rate',
    three: 'a new leader can lack a committed entry',
  },
  roles,
  network: { order: 'set' },
  faults: ({ crashes }) => ({ crash: { roles: ['replica'], max: crashes, restart: true } }),
  time: ({ timed }) => (timed ? { timeouts: 'timed', tick: 10 } : { timeouts: 'nondeterministic' }),
  constraint: (view) =>
    view.process('store').context.epoch <= epochsMax(view.parameters) &&
    areWithin(view, view.parameters.entries),
  // What the service guarantees, and what the lease adds to it. The monitors of Raft check its log.
  properties: ({ invariant, stepInvariant, reachable, refines, leadsTo }) => ({
    refinesLeadership: refines(
      'replicas become leaders and step down, with at most one leader per epoch',
      leaderInterface,
      (view) =>
        asElected(view, {
          epochs: epochsMax(view.parameters),
          elected: view.monitor('electionSafety').context.leaders,
        }),
      {
        harm: 'leadership changes wrongly',
        parameters: (given) => ({ candidates: given.replicas, epochs: epochsMax(given) }),
        source: 'Ongaro & Ousterhout 2014, fig. 3',
      },
    ),

    // Holds only if all clocks run at the same rate.
    oneLease: invariant(
      'at most one candidate believes that it has the lease',
      (view) => withTag(view, 'candidate', 'leading').length <= 1,
      { harm: 'two candidates hold the lease', source: 'Gray & Cheriton 1989, §5' },
    ),

    // Not guaranteed, even if leases are kept in time: a replica learns late that it leads, and
    // doesn't learn that its lease has expired.
    singleLeader: invariant(
      'at most one replica believes that it leads',
      (view) => leadersAmong(view).length <= 1,
      { harm: 'two replicas act as leader', source: 'against Gray & Cheriton 1989' },
    ),

    fencingSafety: stepInvariant(
      'no replica accepts a write of an older leader after one of a newer leader, or loses its copy',
      areFenced,
      {
        harm: 'a former leader writes',
        source: 'Kleppmann 2016, "Making the lock safe with fencing"',
      },
    ),

    newLeader: leadsTo(
      'after a candidate gets the lease, a replica eventually leads, unless it crashes',
      {
        whenever: (view) => view.all('candidate').some((one) => one.hasTag('leading')),
        eventually: (view) =>
          leadersAmong(view).length > 0 ||
          mayHaveLostLeader(view, view.process('store').context.epoch),
      },
      {
        harm: 'no leader takes over',
        fairness: [weak('deliver'), weak('restart'), weak('resume')],
        asked: (_, counted) => counted.crashes,
      },
    ),

    canCarryOver: reachable(
      'a leader has committed a request that an older leader received',
      hasCarriedOver,
      { asked: ({ candidates, terms }) => candidates * terms > 1 },
    ),

    canLeadWithoutLease: reachable(
      'a replica accepts requests under an expired lease, before another candidate has one',
      (view) =>
        view.process('store').matches('free') &&
        view.all('candidate').every((one) => !one.hasTag('leading')) &&
        leadersAmong(view).some(({ context: { epoch, copy } }) => copy.log[0]?.term === epoch),
    ),

    canFollowWithLease: reachable(
      'a replica follows a newer leader while its candidate believes that it has the lease',
      (view) =>
        view
          .all('candidate')
          .some(
            (one) =>
              one.hasTag('leading') &&
              view
                .all('replica')
                .some(
                  ({ id, context }) =>
                    id === one.context.resource && context.epoch > one.context.epoch,
                ),
          ),
      {
        source: 'Kleppmann 2016, "Protecting a resource with a lock"',
        asked: ({ timed }) => !timed,
      },
    ),

    canRecover: reachable(
      'all replicas are up again after a crash, and a leader has committed an entry',
      haveRecovered,
      { needs: ['restart'], asked: ({ crashes }, counted) => crashes > 0 && counted.crashes },
    ),
  }),
  monitors: logMonitors,
  expectations: ({ replicas, candidates, timed }) => ({
    ...(!timed && candidates > 1 && { oneLease: 'violated' }),
    // With two replicas, both have to join, so the old leader learns about the new one in time.
    ...(replicas > 2 && candidates > 1 && { singleLeader: 'violated' }),
    ...(candidates === 1 && { canFollowWithLease: 'violated' }),
  }),
  faultNote: ({ replicas }, allowed) =>
    isAllowed(allowed.network.duplication)
      ? 'The lease assumes one reply for each request, as on a TCP connection: after a duplicate, a candidate can take an old grant for a new one.'
      : stuckLeaderNote(replicas, allowed),
  promises: [
    {
      asLongAs: 'replicas keep their disks',
      properties: ['stateMachineSafety', 'leaderCompleteness', 'fencingSafety', 'electionSafety'],
    },
    {
      asLongAs: 'no candidate is paused, and clocks run at the same rate',
      properties: ['oneLease'],
    },
  ],
  tradeOffs: ['oneLease', 'singleLeader'],
  mutations,
  looks,
  sentences,
});
