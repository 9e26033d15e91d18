import {
  boolean,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  type ProcessId,
  type Sent,
  type ValuesOf,
} from '#faultline';
import { assign, setup } from 'xstate';
import { logMonitors } from '../consensus/log-monitors.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { areWithin, properties } from './properties.ts';
import { replicaRole, stuckLeaderNote, type BecomeLeader } from './replica.ts';

export { replica, type Copy, type Request, type Stored } from './replica.ts';

/**
 * An election as the replicas see it. From time to time, it tells a replica to lead, with a greater
 * epoch each time. The old leader may still be up, and may not know about the new one.
 *
 * Source: Gray & Cheriton 1989; Hunt et al. 2010; Ongaro & Ousterhout 2014, §5.2.
 * Left out: how a leader is elected. Leases, ZooKeeper and Raft have their own specs.
 */
const election = setup({
  types: {
    context: {} as {
      /** The last epoch; 0 before the first. */
      readonly epoch: number;
    },
    events: {} as { type: 'elect'; readonly replica: ProcessId },
    emitted: {} as Sent<BecomeLeader>,
  },
  actions: {
    nextEpoch: assign({ epoch: ({ context }) => context.epoch + 1 }),
    notifyLeader: send(
      ({ event }) => event.replica,
      ({ context: { epoch } }) => ({ type: 'becomeLeader', epoch }),
    ),
  },
}).createMachine({
  id: 'election',
  context: { epoch: 0 },
  initial: 'open',
  states: { open: { on: { elect: { actions: ['nextEpoch', 'notifyLeader'] } } } },
});

/** The size of the model, and its faults. */
const parameters = {
  replicas: integer({ min: 2, max: 5, default: 3, says: 'how many replicas' }),
  candidates: integer({ min: 1, max: 5, default: 2, says: 'how many replicas can be elected' }),
  epochs: integer({ min: 1, max: 5, default: 2, says: 'how many elections there are' }),
  entries: integer({ min: 1, max: 3, says: 'the maximum length of the log' }),
  ordered: boolean({ default: true, says: 'whether the network delivers messages in order' }),
  crashes: integer({ min: 0, max: 3, says: 'how many crashes in total' }),
};

/** The replicas, and an election that tells them who leads. */
export const roles = ({ replicas, candidates }: ValuesOf<typeof parameters>) => {
  const ids = processIds('replica', replicas);
  return {
    election: role(election, {
      stimuli: ids.slice(0, candidates).map((id) => ({ type: 'elect' as const, replica: id })),
    }),
    replica: replicaRole(ids),
  };
};

/**
 * A replicated log with an external leader election. Epochs exclude leaders that don't know yet
 * that they were replaced.
 */
export const replicatedService = defineProtocol({
  id: 'replicated-service',
  title: 'Replicated service with leader election',
  about:
    'This service keeps a log on several machines, so that no confirmed request is lost when one of them fails. One machine leads: it takes requests from clients and has the others store them. The leader is elected elsewhere, by a lease, ZooKeeper or Raft. None of these can guarantee one leader at a time, since an old leader may be slow and not know that it was replaced. But they can give each leader a unique number, its epoch. With the epoch, replicas reject outdated leaders, and a new leader asks a majority for the log before it writes.',
  source: 'Kleppmann 2016; Lamport 2001; Ongaro & Ousterhout 2014',
  parameters,
  sizes: {
    tiny: { replicas: 2, epochs: 2, entries: 2 },
    small: { replicas: 3, epochs: 2, entries: 1 },
    medium: { replicas: 3, epochs: 2, entries: 1, crashes: 1 },
    large: { replicas: 3, epochs: 2, entries: 2 },
    unordered: { replicas: 2, epochs: 2, entries: 2, ordered: false, crashes: 1 },
  },
  sizeDescriptions: {
    unordered: 'messages overtake each other, and a majority needs the replica that restarts',
  },
  roles,
  // Retries are not needed, because messages are only delayed, never lost.
  network: ({ ordered }) => ({ order: ordered ? 'fifo' : 'set' }),
  faults: ({ crashes }) => ({ crash: { roles: ['replica'], max: crashes, restart: true } }),
  constraint: (view) =>
    view.process('election').context.epoch <= view.parameters.epochs &&
    areWithin(view, view.parameters.entries),
  properties,
  monitors: logMonitors,
  // With two replicas, both have to join, so the old leader learns about the new one in time.
  expectations: ({ replicas, candidates, epochs }) =>
    replicas > 2 && candidates > 1 && epochs > 1 ? { singleLeader: 'violated' } : {},
  faultNote: ({ replicas }, allowed) => stuckLeaderNote(replicas, allowed),
  promises: [
    {
      asLongAs:
        'replicas keep their disks, and the election service gives out each epoch only once',
      properties: ['stateMachineSafety', 'leaderCompleteness', 'fencingSafety', 'electionSafety'],
    },
  ],
  tradeOffs: ['singleLeader'],
  mutations,
  looks,
  sentences,
});
