import {
  boolean,
  broadcast,
  defineProtocol,
  integer,
  processIds,
  reply,
  role,
  send,
  withEvent,
  type Faults,
  type Network,
  type ProcessId,
  type Received,
  type Sent,
  type ValuesOf,
} from '#faultline';
import { assign, emit, raise, setup } from 'xstate';
import { isMajority } from '../helpers/majority.ts';
import { isAllowed } from '../helpers/possible-faults.ts';
import type { FullLog, Observed } from '../raft/extensions/state.ts';
import { logMonitors } from '../consensus/log-monitors.ts';
import { fencing, isFresh } from '../redis-lock/fencing.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { areWithin, properties } from './properties.ts';

/** Election to replica: you are the leader of this epoch. */
type BecomeLeader = { readonly type: 'becomeLeader'; readonly epoch: number };

/** A replica's copy of the log, and the epoch of the leader that wrote it last. */
export interface Copy {
  readonly epoch: number;
  readonly log: FullLog;
}

/** New leader to replica: ignore leaders of older epochs, and send me your copy. */
type Join = { readonly type: 'join'; readonly epoch: number };

/** Here is my copy. */
type Joined = { readonly type: 'joined'; readonly epoch: number; readonly copy: Copy };

/** Leader to replica: store this log. */
type Append = { readonly type: 'append'; readonly epoch: number; readonly log: FullLog };

/** I have stored a log of this length from you, or a longer one. */
type Appended = {
  readonly type: 'appended';
  readonly epoch: number;
  readonly length: number;
};

/** The message was ignored, because I know a newer epoch. */
type Refused = { readonly type: 'refused'; readonly epoch: number };

/** A client asks the leader to write. */
export type Request = { readonly type: 'request'; readonly command: string };

/** The durable data of a replica. */
export interface Stored {
  /** The greatest epoch it has seen; 0 before the first. It ignores leaders of older epochs. */
  readonly epoch: number;
  readonly copy: Copy;
}

const [refuseLate, acceptNewer] = fencing;

/**
 * A replica. It stores a copy of the log for the leader, and leads when it is told to. A new leader
 * first waits until a majority has joined. Then it continues with the copy that comes from the
 * newest leader.
 *
 * Source: Kleppmann 2016, "Making the lock safe with fencing", for each copy; Lamport 2001, §2.2,
 * for how a new leader starts.
 * Left out: sending only part of a log, telling followers what is committed, and reads.
 */
export const replica = setup({
  types: {
    input: {} as {
      readonly id: ProcessId;
      readonly replicas: readonly ProcessId[];
      readonly recovered?: Stored;
    },
    context: {} as Stored & {
      readonly id: ProcessId;
      readonly replicas: readonly ProcessId[];
      /** For a leader: the replicas that have replied to its last message, including itself. */
      readonly answered: readonly ProcessId[];
      /** For a leader: the length of the log that a majority has stored. */
      readonly committed: number;
    },
    events: {} as Received<BecomeLeader | Join | Joined | Append | Appended | Refused> | Request,
    emitted: {} as Sent<Join | Joined | Append | Appended | Refused> | Observed,
  },
  guards: {
    isLate: ({ context, event }) => 'epoch' in event && !isFresh(context.epoch, event.epoch),
    isAhead: ({ context, event }) => 'epoch' in event && event.epoch > context.epoch,
    isMine: ({ context }, epoch: number) => epoch === context.epoch,
    // Messages of the same leader can be reordered.
    isUnseen: ({ context: { copy } }, { epoch, log }: Append) =>
      epoch > copy.epoch || log.length > copy.log.length,
    isComplete: ({ context }, { epoch, length }: Appended) =>
      epoch === context.epoch && length === context.copy.log.length,
    hasJoined: ({ context: { replicas, answered } }) =>
      isMajority(answered.length, replicas.length),
    canCommit: ({ context: { replicas, answered, committed, copy } }) =>
      committed < copy.log.length && isMajority(answered.length, replicas.length),
  },
  actions: {
    storeFence: assign({
      epoch: ({ context, event }) => ('epoch' in event ? event.epoch : context.epoch),
    }),
    reprocess: raise(({ event }) => event),
    refuse: reply(({ event }) => ({ type: 'refused', epoch: 'epoch' in event ? event.epoch : 0 })),
    requestJoin: broadcast(
      ({ context }) => othersOf(context),
      ({ context: { epoch } }) => ({ type: 'join', epoch }),
    ),
    answerJoined: reply(({ context: { epoch, copy } }) => ({ type: 'joined', epoch, copy })),
    resetReplies: assign({ answered: ({ context }) => [context.id] }),
    countReply: assign({
      answered: ({ context: { replicas, answered } }, from: ProcessId) =>
        replicas.filter((id) => id === from || answered.includes(id)),
    }),
    storeNewer: assign({
      copy: ({ context }, copy: Copy) => (isNewer(copy, context.copy) ? copy : context.copy),
    }),
    stampEpoch: assign({ copy: ({ context: { epoch, copy } }) => ({ epoch, log: copy.log }) }),
    appendRequest: assign({
      copy: ({ context: { epoch, copy } }, { command }: Request) => ({
        epoch,
        log: [...copy.log, { term: epoch, command }],
      }),
    }),
    replicate: broadcast(
      ({ context }) => othersOf(context),
      ({ context: { epoch, copy } }) => ({ type: 'append', epoch, log: copy.log }),
    ),
    storeCopy: assign({ copy: (_, { epoch, log }: Append) => ({ epoch, log }) }),
    answerAppended: reply((_, { epoch, log }: Append) => ({
      type: 'appended',
      epoch,
      length: log.length,
    })),
    commit: assign({ committed: ({ context }) => context.copy.log.length }),
    observeElected: emit(({ context: { epoch, copy } }) => ({
      type: 'elected',
      term: epoch,
      log: copy.log,
    })),
    observeApplied: emit(({ context: { epoch, copy } }) => ({
      type: 'applied',
      term: epoch,
      entries: copy.log,
    })),
    stepDown: assign({ answered: [], committed: 0 }),
  },
}).createMachine({
  id: 'replica',
  context: ({ input: { id, replicas, recovered } }) => ({
    id,
    replicas,
    epoch: recovered?.epoch ?? 0,
    copy: recovered?.copy ?? { epoch: 0, log: [] },
    answered: [],
    committed: 0,
  }),
  initial: 'follower',
  on: {
    becomeLeader: { guard: 'isAhead', target: '.recovering', actions: 'storeFence' },
    // A replica that learns about a newer epoch becomes a follower.
    join: [refuseLate, { ...acceptNewer, target: '.follower' }, { actions: 'answerJoined' }],
    append: [
      refuseLate,
      { ...acceptNewer, target: '.follower' },
      {
        guard: withEvent('isUnseen'),
        actions: [withEvent('storeCopy'), withEvent('answerAppended')],
      },
      { actions: withEvent('answerAppended') },
    ],
    refused: { guard: { type: 'isMine', params: ({ event }) => event.epoch }, target: '.follower' },
  },
  states: {
    follower: { entry: 'stepDown' },
    // A new leader must know all earlier writes before it writes anything.
    recovering: {
      entry: ['stepDown', 'resetReplies', 'requestJoin'],
      on: {
        joined: {
          guard: { type: 'isMine', params: ({ event }) => event.epoch },
          actions: [
            { type: 'countReply', params: ({ event }) => event.from },
            { type: 'storeNewer', params: ({ event }) => event.copy },
          ],
        },
      },
      always: { guard: 'hasJoined', target: 'leading', actions: ['stampEpoch', 'observeElected'] },
    },
    leading: {
      entry: ['resetReplies', 'replicate'],
      on: {
        request: { actions: [withEvent('appendRequest'), 'resetReplies', 'replicate'] },
        appended: {
          guard: withEvent('isComplete'),
          actions: { type: 'countReply', params: ({ event }) => event.from },
        },
      },
      always: { guard: 'canCommit', actions: ['commit', 'observeApplied'] },
    },
  },
});

function othersOf({
  id,
  replicas,
}: {
  readonly id: ProcessId;
  readonly replicas: readonly ProcessId[];
}) {
  return replicas.filter((other) => other !== id);
}

/** Whether a copy comes from a newer leader, or is a longer one of the same leader. */
function isNewer(copy: Copy, than: { readonly epoch: number; readonly log: FullLog }): boolean {
  return (
    copy.epoch > than.epoch || (copy.epoch === than.epoch && copy.log.length > than.log.length)
  );
}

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

/** Creates replicas with these IDs. Each one can receive its own request repeatedly. */
export function replicaRole(ids: readonly ProcessId[]) {
  return role(replica, {
    count: ids.length,
    input: ({ id }) => ({ id, replicas: ids }),
    durable: ['epoch', 'copy'],
    stimuli: ({ index }) => [{ type: 'request', command: `v${index + 1}` }],
  });
}

/**
 * Explains why a new leader can get stuck, if these faults lose messages or a majority of the
 * replicas.
 */
export function stuckLeaderNote(
  replicas: number,
  { network, faults: { crash, partition } }: { readonly network: Network; readonly faults: Faults },
): string | undefined {
  if (replicas === 2 && isAllowed(crash) && crash?.restart !== true) {
    return 'A majority of two replicas needs both: to tolerate a crash for good, add --replicas 3.';
  }
  return isAllowed(network.loss) ||
    partition?.messages === 'dropped' ||
    crash?.cutsBroadcast === true
    ? 'The model resends nothing, so a lost message can stop a new leader until the next election.'
    : undefined;
}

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
