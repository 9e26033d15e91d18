import {
  alterChart,
  boolean,
  defineProtocol,
  integer,
  processIds,
  reply,
  role,
  send,
  withEvent,
  type ProcessId,
  type Received,
  type Sent,
  type ValuesOf,
} from '#faultline';
import { assign, emit, setup, type InputFrom } from 'xstate';
import { nothingPresumed } from '../two-phase-commit/extensions/base.ts';
import {
  coordinator as twoPhaseCoordinator,
  type Abort,
  type Commit,
  type DecisionRequest,
  type Log,
  type No,
  type Prepare,
  type Yes,
} from '../two-phase-commit/spec.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { monitors, properties } from './properties.ts';

/**
 * A version of the data is named after the transaction that wrote it. The first version has no
 * name.
 */
export type Version = ProcessId | null;

/** What the log of a shard contains about one transaction. */
export interface Branch extends Log {
  /** The version that the transaction has read here; `null` also if it has read nothing. */
  readonly read: Version;
}

/** Reader to shard: what is the newest version? */
type Read = { readonly type: 'read' };

/** The reply to a read: all versions up to the newest one. */
type Value = { readonly type: 'value'; readonly versions: readonly ProcessId[] };

/**
 * Observed: the client of a coordinator has requested the transaction, or is told that it has
 * committed.
 */
export interface TransactionObserved {
  readonly type: 'began' | 'committed';
}

function observe(type: TransactionObserved['type']) {
  return emit<never, never, undefined, never, TransactionObserved>({ type });
}

/** Shards don't acknowledge a decision. */
const neverForgotten = { on: { ack: undefined }, always: undefined };

/**
 * The leader of the group that coordinates a transaction. It is the coordinator of two-phase commit
 * with a replicated log. A decision counts once a majority of the group has stored it, which takes
 * time.
 *
 * If a shard asks before there is a decision, the coordinator decides to abort, and replies only
 * when this decision is replicated.
 *
 * Source: Gray & Lamport 2006, §4; Corbett et al. 2012, §4.2.1.
 */
const coordinator = alterChart(twoPhaseCoordinator, {
  // Without a decision, a new leader starts again when the client retries, and aborts when a shard
  // asks.
  context: ({
    input: { participants, recovered },
  }: {
    readonly input: InputFrom<typeof twoPhaseCoordinator>;
  }) => ({
    participants,
    yes: [],
    acknowledged: [],
    decision: recovered?.decision ?? null,
    ...nothingPresumed,
  }),
  states: {
    // The record of a transaction is never deleted.
    starting: {
      always: [
        { guard: 'hasLoggedCommit', target: 'committed' },
        { guard: 'hasLoggedAbort', target: 'aborted' },
        { target: 'init' },
      ],
    },
    // The leader has no record of the transaction. A shard that asks still holds a lock, so the
    // coordinator aborts.
    init: {
      on: {
        begin: { actions: [observe('began'), 'requestVotes'] },
        decisionRequest: 'aborting',
      },
    },
    waiting: {
      on: { no: 'aborting', decisionRequest: 'aborting' },
      always: { guard: 'allVotedYes', target: 'committing' },
      after: { voteTimeout: 'aborting' },
    },
    // The entry is being replicated. If the leader is lost now, there is no decision.
    committing: { after: { logging: 'committed' } },
    aborting: { after: { logging: 'aborted' } },
    committed: {
      entry: ['logCommit', 'sendCommit', observe('committed')],
      ...neverForgotten,
    },
    aborted: neverForgotten,
    done: undefined,
  },
});

/** The replicated log of a shard. */
interface Replicated {
  /** All transactions that the shard knows, by coordinator. */
  readonly branches: Readonly<Record<ProcessId, Branch>>;
  /** The transactions that have written the data, in order. */
  readonly versions: readonly ProcessId[];
}

/** The input of a shard leader. */
export interface ShardInput {
  /** The coordinators of the transactions that write here. The others only read. */
  readonly writers: readonly ProcessId[];
  /** The log that a new leader finds. */
  readonly recovered?: Replicated;
}

/** The context of a shard leader. */
export interface Shard extends Replicated {
  readonly writers: readonly ProcessId[];
  /** The transaction whose vote is being replicated. */
  readonly proposed: ProcessId | null;
  /** What the previous leader knew. Only a mutation uses it. */
  readonly formerly?: readonly ProcessId[];
}

/**
 * The leader of the group that stores a shard. It is a participant of two-phase commit in several
 * transactions. A lock isolates them: a transaction holds it from its prepare to the decision.
 *
 * Its log is replicated, and has a record for each transaction. A vote counts once a majority of
 * the group has stored it. If the leader is lost before that, the vote was never sent.
 *
 * Source: Gray & Lamport 2006, §4; Corbett et al. 2012, §4.2.1; Gray 1978 (two-phase locking).
 * Left out: more than one lock. There is one lock per shard, and shards don't communicate.
 */
const shard = setup({
  types: {
    input: {} as ShardInput,
    context: {} as Shard,
    events: {} as Received<Prepare | Commit | Abort | Read>,
    emitted: {} as Sent<Yes | No | DecisionRequest | Value>,
    tags: {} as 'uncertain',
  },
  guards: {
    isLocked: ({ context }) => holderOf(context) !== undefined,
    isUnknown: ({ context, event }) => !(event.from in context.branches),
    // The lock is taken even while it is still being replicated.
    isRival: ({ context, event }) =>
      !(event.from in context.branches) && context.proposed !== event.from,
    isPrepared: ({ context, event }) => isPrepared(context.branches[event.from]),
    isOnlyRead: ({ context }) =>
      context.proposed !== null && !context.writers.includes(context.proposed),
    isProposed: ({ context, event }) => context.proposed === event.from,
  },
  actions: {
    propose: assign({ proposed: ({ event }) => event.from }),
    clearProposal: assign({ proposed: null }),
    // One log entry contains the lock and the version that was read under it.
    logYes: assign({
      branches: ({ context: { branches, proposed, versions } }) =>
        proposed === null
          ? branches
          : {
              ...branches,
              [proposed]: { vote: 'yes', decision: null, read: versions.at(-1) ?? null },
            },
    }),
    logNo: assign({
      branches: ({ context: { branches }, event }) => ({
        ...branches,
        [event.from]: { vote: 'no', decision: 'abort', read: null },
      }),
    }),
    // One log entry contains the decision and the new version.
    logCommit: assign({
      branches: ({ context, event }) => decided(context, event.from, 'commit'),
      versions: ({ context: { versions, writers }, event }) =>
        writers.includes(event.from) ? [...versions, event.from] : versions,
    }),
    logAbort: assign({
      branches: ({ context, event }) => decided(context, event.from, 'abort'),
    }),
    voteYes: send(({ context }) => context.proposed ?? '', { type: 'yes' }),
    answerYes: reply({ type: 'yes' }),
    answerNo: reply({ type: 'no' }),
    requestDecision: send(({ context }) => holderOf(context) ?? '', { type: 'decisionRequest' }),
    answerRead: reply(({ context }) => ({ type: 'value', versions: context.versions })),
  },
  delays: { logging: 10, decisionTimeout: 1000 },
}).createMachine({
  id: 'shard',
  meta: { faultline: { mainPath: ['free', 'replicating', 'prepared'] } },
  context: ({ input: { writers, recovered } }) => ({
    writers,
    branches: recovered?.branches ?? {},
    versions: recovered?.versions ?? [],
    proposed: null,
  }),
  initial: 'starting',
  // If another transaction holds the lock, the request is refused. No transaction waits for a lock,
  // so there is no deadlock. If a new leader of the coordinator repeats a request, it gets the same
  // reply.
  on: {
    prepare: [
      { guard: 'isPrepared', actions: 'answerYes' },
      { guard: 'isRival', actions: ['logNo', 'answerNo'] },
    ],
    commit: { guard: 'isPrepared', target: '.free', actions: 'logCommit' },
    abort: [
      { guard: 'isPrepared', target: '.free', actions: 'logAbort' },
      { guard: 'isProposed', target: '.free', actions: ['clearProposal', 'logAbort'] },
      // The prepare may still be in flight. The shard must not take a lock for it later.
      { guard: 'isUnknown', actions: 'logAbort' },
    ],
  },
  states: {
    // A new leader continues where the log ends.
    starting: { always: [{ guard: 'isLocked', target: 'prepared' }, { target: 'free' }] },
    free: {
      on: {
        prepare: { guard: 'isUnknown', target: 'replicating', actions: 'propose' },
        read: { actions: 'answerRead' },
      },
    },
    replicating: {
      after: {
        logging: { target: 'prepared', actions: ['logYes', 'voteYes', 'clearProposal'] },
      },
    },
    // A read could return old data here: the transaction may have committed already, with the
    // decision still in flight.
    prepared: {
      tags: 'uncertain',
      after: { decisionTimeout: { target: 'prepared', reenter: true, actions: 'requestDecision' } },
    },
  },
});

/**
 * The transaction that holds the lock. If a mutation lets several hold it, this is the first one by
 * name.
 */
function holderOf({ branches }: Replicated): ProcessId | undefined {
  return Object.keys(branches)
    .sort()
    .find((id) => isPrepared(branches[id]));
}

function isPrepared(branch: Branch | undefined): boolean {
  return branch?.vote === 'yes' && branch.decision === null;
}

function decided({ branches }: Replicated, id: ProcessId, decision: 'commit' | 'abort') {
  const { vote, read } = branches[id] ?? unknown;
  return { ...branches, [id]: { vote, read, decision } };
}

const unknown: Branch = { vote: null, decision: null, read: null };

/**
 * Observed: a reader starts to read data that these transactions write, or has read these versions.
 */
export type Reading =
  | { readonly type: 'reading'; readonly writers: readonly ProcessId[] }
  | { readonly type: 'seen'; readonly versions: readonly ProcessId[] };

/** Where a reader reads, and who writes there. */
interface ReaderContext {
  readonly shard: ProcessId;
  /** The transactions that write to this shard. */
  readonly writers: readonly ProcessId[];
}

/** A client that reads from one shard once, and retries until it gets a reply. */
const reader = setup({
  types: {
    input: {} as ReaderContext,
    context: {} as ReaderContext,
    events: {} as { type: 'begin' } | Received<Value>,
    emitted: {} as Sent<Read> | Reading,
  },
  actions: {
    observeReading: emit(({ context }) => ({ type: 'reading', writers: context.writers })),
    sendRead: send(({ context }) => context.shard, { type: 'read' }),
    observeSeen: emit((_, { versions }: Value) => ({ type: 'seen', versions })),
  },
  delays: { retryTimeout: 1000 },
}).createMachine({
  id: 'reader',
  meta: { faultline: { mainPath: ['waiting', 'done'] } },
  context: ({ input }) => input,
  initial: 'idle',
  states: {
    idle: { on: { begin: { target: 'waiting', actions: ['observeReading', 'sendRead'] } } },
    waiting: {
      on: {
        value: { target: 'done', actions: withEvent('observeSeen') },
      },
      after: { retryTimeout: { target: 'waiting', reenter: true, actions: 'sendRead' } },
    },
    done: {},
  },
});

/** The size of the model, and how often groups lose their leaders. */
const parameters = {
  transactions: integer({ min: 1, max: 3, says: 'how many transactions' }),
  shards: integer({ min: 1, max: 4, default: 2, says: 'how many shards each of them needs' }),
  leaderChanges: integer({
    min: 0,
    max: 4,
    default: 1,
    says: 'how many leaders are lost in total',
  }),
  skew: boolean({ says: 'whether a transaction reads at every shard, and writes at one' }),
  reader: boolean({ says: 'whether a client reads from the first shard, without a transaction' }),
};

/** One group for each transaction and each shard. Only its leader is modeled. */
export const roles = ({
  transactions,
  shards,
  skew,
  reader: reads,
}: ValuesOf<typeof parameters>) => {
  const coordinators = processIds('coordinator', transactions);
  const ids = processIds('shard', shards);
  const writersAt = (index: number) => (skew ? coordinators.slice(index, index + 1) : coordinators);
  return {
    coordinator: role(coordinator, {
      count: transactions,
      input: { participants: ids },
      durable: ['begun', 'decision'],
      stimuli: ['begin'],
    }),
    shard: role(shard, {
      count: shards,
      input: ({ index }) => ({ writers: writersAt(index) }),
      durable: ['branches', 'versions'],
      symmetric: !skew && !reads,
    }),
    reader: role(reader, {
      count: reads ? 1 : 0,
      input: { shard: 'shard1', writers: writersAt(0) },
      stimuli: ['begin'],
    }),
  };
};

/**
 * A distributed database: two-phase commit in which each process is a group with a replicated log.
 */
export const databaseTransaction = defineProtocol({
  id: 'database-transaction',
  title: 'Distributed transaction',
  about:
    'A distributed database splits its data into shards, and a transaction reads and writes at several of them. The shards commit it with two-phase commit, which blocks if the coordinator fails. Here the coordinator and every shard are groups of servers that replicate their logs. A group that loses its leader elects another one with the same log, so the transaction is blocked only until there is a new leader.',
  source: 'Gray & Lamport 2006; Corbett et al. 2012',
  parameters,
  sizes: {
    tiny: { transactions: 1, leaderChanges: 1 },
    small: { transactions: 2, leaderChanges: 0 },
    reading: { transactions: 1, leaderChanges: 1, reader: true },
    medium: { transactions: 1, leaderChanges: 2, reader: true },
    contending: { transactions: 2, leaderChanges: 1 },
    large: { transactions: 1, shards: 3, leaderChanges: 1, reader: true },
    skew: { transactions: 2, leaderChanges: 0, skew: true },
  },
  sizeDescriptions: {
    reading: 'a client reads without a transaction',
    contending: 'two transactions compete, and a leader is lost',
    skew: 'each transaction reads at a shard where the other one writes',
  },
  roles,
  network: { order: 'set' },
  // When a leader is lost, its group elects another one with the same log. A leader can be lost in
  // the middle of a step: what it has logged stays, even if its messages were not sent.
  faults: ({ leaderChanges }) => ({
    crash: {
      roles: ['coordinator', 'shard'],
      max: leaderChanges,
      restart: true,
      cutsBroadcast: true,
    },
  }),
  properties,
  monitors,
  // A single transaction never waits for another one. It can only wait for a lost leader, and
  // forever if none follows.
  expectations: ({ transactions, leaderChanges }) => ({
    ...(transactions === 1 && { canConflict: 'violated', canFollow: 'violated' }),
    ...(leaderChanges === 0
      ? { canWaitForLeader: 'violated', canCommitAfterLoss: 'violated' }
      : { neverBlocksWithoutMajority: 'violated' }),
  }),
  promises: [
    {
      asLongAs: 'no group loses its log',
      properties: [
        'agreement',
        'strictSerializability',
        'freshReads',
        'commitValidity',
        'stability',
        'voteStability',
        'refinesAtomicCommit',
      ],
    },
    {
      asLongAs: 'a majority of each group is up and connected',
      properties: ['neverBlocks', 'termination'],
    },
  ],
  tradeOffs: ['neverBlocksWithoutMajority'],
  mutations,
  looks,
  sentences,
});
