import { defineProtocol, integer, role } from '#faultline';
import { assign, setup } from 'xstate';
import { indices } from './lists.ts';
import {
  changed,
  initialState,
  observing,
  replicaOf,
  sending,
  sentIn,
  type Accept,
  type Command,
  type Instance,
  type MultiPaxosState,
  type Replica,
  type Vote,
} from './multi-paxos-state.ts';

interface Context extends MultiPaxosState {
  readonly commands: readonly Command[];
  readonly quorum: number;
}

type Action =
  | { readonly type: 'enterBallot'; readonly r: number; readonly ballot: number }
  | {
      readonly type: 'takeNewRequest';
      readonly r: number;
      /** An empty slot. TLC finds the action enabled once for each, whichever slot it fills. */
      readonly empty: number;
    }
  | {
      readonly type: 'handleAccept';
      readonly r: number;
      readonly ballot: number;
      readonly slot: number;
    }
  | { readonly type: 'proceed'; readonly r: number }
  | { readonly type: 'terminating' };

/**
 * All of MultiPaxos in one chart, because a leader counts the replies in the network.
 *
 * States that differ only by a permutation of replicas are merged.
 *
 * Source: MultiPaxos.tla. Every event is tried in every state, so one event stands for several
 * macros of the source if at most one of them can be enabled.
 */
const system = setup({
  types: {
    input: {} as Context,
    context: {} as Context,
    events: {} as Action,
  },
}).createMachine({
  id: 'multiPaxos',
  context: ({ input }) => input,
  on: {
    enterBallot: [
      // BecomeLeader
      {
        guard: ({ context, event: { r, ballot } }) =>
          ballot > replicaOf(context, r).ballot &&
          !isLeader(replicaOf(context, r)) &&
          !isPrepared(context, ballot) &&
          !isTerminated(context),
        actions: assign(({ context, event: { r, ballot } }) => {
          const next = promising({ ...replicaOf(context, r), prepared: 0 }, ballot);
          return changed(context, r, sending(next, ballot, { prepare: true }));
        }),
      },
      // HandlePrepare
      {
        guard: ({ context, event: { r, ballot } }) =>
          ballot > replicaOf(context, r).ballot &&
          isPrepared(context, ballot) &&
          !isTerminated(context),
        actions: assign(({ context, event: { r, ballot } }) =>
          changed(context, r, promising(replicaOf(context, r), ballot)),
        ),
      },
    ],
    takeNewRequest: {
      guard: ({ context, event: { r, empty } }) =>
        isPreparedLeader(context, r) &&
        replicaOf(context, r).instances[empty]?.status === 'empty' &&
        unseen(context, r).length > 0,
      actions: assign(({ context, event: { r } }) => {
        const replica = replicaOf(context, r);
        const { prepared: ballot, instances } = replica;
        const slot = instances.findIndex(({ status }) => status === 'empty');
        const [command = null] = unseen(context, r);
        const accepts = sentIn(replica, ballot).accepts.with(slot, { command });
        const leader = sending(replica, ballot, { accepts });
        const next = changed(context, r, accepting(leader, { ballot, slot, command }));
        return command === null ? next : observing(next, { type: 'request', command, value: null });
      }),
    },
    handleAccept: {
      guard: ({ context, event: { r, ballot, slot } }) =>
        ballot >= replicaOf(context, r).ballot &&
        ballot > (replicaOf(context, r).instances[slot]?.voted.ballot ?? 0) &&
        acceptOf(context, ballot, slot) !== undefined &&
        !isTerminated(context),
      actions: assign(({ context, event: { r, ballot, slot } }) => {
        const { command = null } = acceptOf(context, ballot, slot) ?? {};
        const next = { ...replicaOf(context, r), ballot };
        return changed(context, r, accepting(next, { ballot, slot, command }));
      }),
    },
    proceed: [
      // HandlePrepareReplies
      {
        guard: ({ context, event: { r } }) => {
          const replica = replicaOf(context, r);
          const isWaiting = isLeader(replica) && replica.prepared === 0 && !isTerminated(context);
          return isWaiting && promisesOf(context, replica.ballot).length >= majorityOf(context);
        },
        actions: assign(({ context, event: { r } }) => {
          const replica = replicaOf(context, r);
          const { ballot } = replica;
          const instances = replica.instances.map((instance, slot): Instance => {
            const command = peakVotedCommand(context, ballot, slot);
            const { status } = instance;
            const isGoing = status === 'preparing' || (status === 'empty' && command !== null);
            return { ...instance, command, status: isGoing ? 'accepting' : status };
          });
          const accepts = instances.map(({ status, command }) =>
            status === 'accepting' ? { command } : null,
          );
          const next = { ...replica, prepared: ballot, instances };
          return changed(context, r, sending(next, ballot, { accepts }));
        }),
      },
      // HandleAcceptReplies
      {
        guard: ({ context, event: { r } }) => {
          const { committedUpTo: slot, prepared: ballot } = replicaOf(context, r);
          if (!isPreparedLeader(context, r) || !canCommit(context, r)) return false;
          const replies = context.replicas.filter((one) => sentIn(one, ballot).accepted[slot]);
          return replies.length >= context.quorum;
        },
        actions: assign(({ context, event: { r } }) => {
          const { committedUpTo: slot, value, instances } = replicaOf(context, r);
          const command = instances[slot]?.command ?? null;
          const next = committed(context, r);
          const pending = next.pending.filter((other) => other !== command);
          const notices = [...new Set([...next.notices, slot + 1])].sort();
          const after = { ...next, pending, notices };
          return command === null ? after : observing(after, { type: 'answer', command, value });
        }),
      },
      // HandleCommitNotice
      {
        guard: ({ context, event: { r } }) =>
          context.notices.includes(replicaOf(context, r).committedUpTo + 1) &&
          !isLeader(replicaOf(context, r)) &&
          canCommit(context, r) &&
          !isTerminated(context),
        actions: assign(({ context, event: { r } }) => committed(context, r)),
      },
      // The process ends.
      {
        guard: ({ context, event: { r } }) =>
          !replicaOf(context, r).isDone && isTerminated(context),
        actions: assign(({ context, event: { r } }) =>
          changed(context, r, { ...replicaOf(context, r), isDone: true }),
        ),
      },
    ],
    // Always enabled at the end, so that the final state is not a deadlock.
    terminating: {
      guard: ({ context }) => context.replicas.every(({ isDone }) => isDone),
      actions: assign({}),
    },
  },
});

/** Replicas that agree on a log with Paxos. The network is the set of all messages ever sent. */
export const multiPaxos = defineProtocol({
  id: 'published-multi-paxos',
  title: 'MultiPaxos (MultiPaxos.tla)',
  source: 'Hu, MultiPaxos.tla, with MultiPaxos_MC_small.cfg',
  parameters: {
    replicas: integer({ min: 1, max: 3, default: 3 }),
    reads: integer({ min: 0, max: 1, default: 1 }),
    ballotMax: integer({ min: 1, max: 2, default: 2, says: 'the largest ballot; the first is 1' }),
    missing: integer({ min: 0, max: 1, default: 0, says: 'replies less than a majority' }),
  },
  roles: ({ replicas, reads, ballotMax, missing }) => {
    const commands: readonly Command[] = reads === 0 ? ['w1'] : ['w1', 'r1'];
    const quorum = Math.floor(replicas / 2) + 1 - missing;
    return {
      multiPaxos: role(system, {
        input: { ...initialState(replicas, ballotMax, commands), commands, quorum },
        stimuli: actionsOf(replicas, ballotMax, commands.length),
      }),
    };
  },
  properties: ({ invariant, reachable }) => ({
    linearizability: invariant(
      'a read returns the write if it is requested after the write is answered, and not if it is answered before the write is requested',
      (view) => seesWhatWasWritten(view.process('multiPaxos').context),
      { source: 'Hu, MultiPaxos_MC.tla, Linearizability' },
    ),
    canTerminate: reachable('every command is answered and every replica is done', (view) =>
      view.process('multiPaxos').context.replicas.every(({ isDone }) => isDone),
    ),
    // A CommitNotice does not name its ballot, so a replica that has accepted another command in an
    // earlier ballot commits that one. The source does not check this.
    canDisagree: reachable('replicas have committed different commands in a slot', (view) => {
      const { replicas, commands } = view.process('multiPaxos').context;
      return commands.some((_, slot) => {
        const chosen = replicas.flatMap(({ instances }) =>
          instances[slot]?.status === 'committed' ? [instances[slot].command] : [],
        );
        return new Set(chosen).size > 1;
      });
    }),
  }),
});

/** One stimulus for each way in which TLC can find an action enabled. */
function actionsOf(replicas: number, ballotMax: number, slots: number): readonly Action[] {
  const ballots = indices(ballotMax).map((ballot) => ballot + 1);
  const byReplica = indices(replicas).flatMap((r): Action[] => [
    ...ballots.map((ballot): Action => ({ type: 'enterBallot', r, ballot })),
    ...indices(slots).map((empty): Action => ({ type: 'takeNewRequest', r, empty })),
    ...ballots.flatMap((ballot) =>
      indices(slots).map((slot): Action => ({ type: 'handleAccept', r, ballot, slot })),
    ),
    { type: 'proceed', r },
  ]);
  return [...byReplica, { type: 'terminating' }];
}

function majorityOf({ replicas }: Context): number {
  return Math.floor(replicas.length / 2) + 1;
}

function isTerminated({ pending, observed, commands }: Context): boolean {
  const isSeen = (type: string, command: Command) =>
    observed.some((event) => event.type === type && event.command === command);
  return (
    pending.length === 0 &&
    commands.every((command) => isSeen('request', command) && isSeen('answer', command))
  );
}

/** Whether a replica considers itself the leader. */
function isLeader(replica: Replica): boolean {
  return replica.ballot > 0 && sentIn(replica, replica.ballot).prepare;
}

function isPreparedLeader(context: Context, r: number): boolean {
  const replica = replicaOf(context, r);
  return isLeader(replica) && replica.prepared === replica.ballot && !isTerminated(context);
}

/** Whether a ballot has a leader. */
function isPrepared({ replicas }: Context, ballot: number): boolean {
  return replicas.some((replica) => sentIn(replica, ballot).prepare);
}

function promisesOf({ replicas }: Context, ballot: number): readonly (readonly Vote[])[] {
  return replicas.flatMap((replica) => {
    const { promise } = sentIn(replica, ballot);
    return promise === null ? [] : [promise];
  });
}

function acceptOf({ replicas }: Context, ballot: number, slot: number): Accept | undefined {
  const leader = replicas.find((replica) => sentIn(replica, ballot).prepare);
  return (leader && sentIn(leader, ballot).accepts[slot]) ?? undefined;
}

function canCommit(context: Context, r: number): boolean {
  const { committedUpTo, instances } = replicaOf(context, r);
  return instances[committedUpTo]?.status === 'accepting';
}

/** The pending commands that are not in the replica's log. */
function unseen(context: Context, r: number): readonly Command[] {
  const { instances } = replicaOf(context, r);
  return context.pending.filter((command) => instances.every((one) => one.command !== command));
}

/** The replica after it enters a new ballot and reports its votes. */
function promising(replica: Replica, ballot: number): Replica {
  const instances = replica.instances.map((instance): Instance =>
    instance.status === 'accepting' ? { ...instance, status: 'preparing' } : instance,
  );
  const promise = instances.map(({ voted }) => voted);
  return sending({ ...replica, ballot, instances }, ballot, { promise });
}

interface Proposal extends Vote {
  readonly slot: number;
}

/** The replica after it votes. */
function accepting(replica: Replica, { slot, ...voted }: Proposal): Replica {
  const accepted = sentIn(replica, voted.ballot).accepted.with(slot, true);
  const instance = { status: 'accepting', command: voted.command, voted } as const;
  const next = { ...replica, instances: replica.instances.with(slot, instance) };
  return sending(next, voted.ballot, { accepted });
}

/** The command with the highest vote for a slot in the replies of a ballot, or null. */
function peakVotedCommand(context: Context, ballot: number, slot: number): Command | null {
  const votes = promisesOf(context, ballot).map((promise) => promise[slot] as Vote);
  const highest = votes.reduce((best, vote) => (vote.ballot > best.ballot ? vote : best));
  return highest.command;
}

/** The state after a replica commits its next slot. */
function committed(context: Context, r: number): MultiPaxosState {
  const replica = replicaOf(context, r);
  const { committedUpTo: slot, value, instances } = replica;
  const instance = instances[slot] as Instance;
  return changed(context, r, {
    ...replica,
    instances: instances.with(slot, { ...instance, status: 'committed' }),
    committedUpTo: slot + 1,
    value: instance.command === 'w1' ? 'w1' : value,
  });
}

function seesWhatWasWritten({ observed }: MultiPaxosState): boolean {
  const at = (type: string, command: Command) =>
    observed.findIndex((event) => event.type === type && event.command === command);
  const answers = observed.filter(({ type, command }) => type === 'answer' && command === 'r1');
  const mustSee = at('answer', 'w1') >= 0 && at('answer', 'w1') < at('request', 'r1');
  const asked = at('request', 'w1');
  return answers.every(({ value }) => {
    const maySee = asked >= 0 && asked < at('answer', 'r1');
    return value === 'w1' ? maySee : !mustSee;
  });
}
