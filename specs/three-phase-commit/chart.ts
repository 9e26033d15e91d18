import { broadcast, reply, send, withEvent } from 'faultline';
import type { ProcessId, Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

/**
 * The coordinator. It requests votes. If all are yes, it tells all participants so, and commits
 * when they have acknowledged this.
 *
 * Source: Skeen 1981; Bernstein, Hadzilacos & Goodman 1987, §7.5: the coordinator's algorithm.
 * Differs: it has no vote of its own, while the one in the book votes, too. A crash is permanent.
 */
export const coordinator = setup({
  types: {
    input: {} as { readonly participants: readonly ProcessId[] },
    context: {} as {
      readonly participants: readonly ProcessId[];
      /** The participants without a reply, in the order of `participants`. */
      readonly missing: readonly ProcessId[];
      /** The log. */
      readonly phase: Phase;
    },
    events: {} as { type: 'begin' } | Received<Yes | No | Ack>,
    emitted: {} as Sent<CanCommit | PreCommit | Commit | Abort>,
    tags: {} as 'decided' | 'announced',
  },
  guards: {
    allAnswered: ({ context }) => context.missing.length === 0,
  },
  actions: {
    log: assign({ phase: (_, phase: Phase) => phase }),
    expectAll: assign({ missing: ({ context }) => context.participants }),
    recordReply: assign({
      missing: ({ context }, { from }: Received<Yes | Ack>) =>
        context.missing.filter((id) => id !== from),
    }),
    suspectFirst: assign({ missing: ({ context }) => context.missing.slice(1) }),
    suspectAll: assign({ missing: [] }),
    requestVotes: broadcast(({ context }) => context.participants, { type: 'canCommit' }),
    sendPreCommit: broadcast(({ context }) => context.participants, { type: 'preCommit' }),
    sendCommit: broadcast(({ context }) => context.participants, { type: 'commit' }),
    sendAbort: broadcast(({ context }) => context.participants, { type: 'abort' }),
  },
  delays: { voteTimeout: 1000, ackTimeout: 1000 },
}).createMachine({
  id: 'coordinator',
  meta: { faultline: { mainPath: ['initial', 'waiting', 'preCommitted', 'committed'] } },
  context: ({ input: { participants } }) => ({ participants, missing: [], phase: 'initial' }),
  initial: 'initial',
  states: {
    // The client requests the commit of a transaction.
    initial: { on: { begin: { target: 'waiting', actions: 'requestVotes' } } },
    // One no vote is enough to abort, or one missing vote.
    waiting: {
      entry: [{ type: 'log', params: 'waiting' }, 'expectAll'],
      on: {
        yes: { actions: withEvent('recordReply') },
        no: 'aborted',
      },
      always: { description: 'all voted yes', guard: 'allAnswered', target: 'preCommitted' },
      after: { voteTimeout: 'aborted' },
    },
    // All votes are yes, but no process commits before all participants that are up know this. The
    // timer waits for the first participant whose reply is missing.
    preCommitted: {
      entry: [{ type: 'log', params: 'preCommitted' }, 'expectAll', 'sendPreCommit'],
      initial: 'counting',
      states: {
        counting: {
          on: { ack: { actions: withEvent('recordReply') } },
          always: {
            description: 'all acked or are down',
            guard: 'allAnswered',
            target: '#coordinator.committed',
          },
          after: { ackTimeout: { target: 'counting', reenter: true, actions: 'suspectFirst' } },
        },
      },
    },
    // In these two states, the decision is logged before it is sent.
    committed: {
      tags: ['decided', 'announced'],
      entry: [{ type: 'log', params: 'committed' }, 'sendCommit'],
    },
    aborted: {
      tags: ['decided', 'announced'],
      entry: [{ type: 'log', params: 'aborted' }, 'suspectAll', 'sendAbort'],
    },
  },
});

/** The phases, in the order in which a backup coordinator lists those that it has seen. */
const phases = ['initial', 'waiting', 'preCommitted', 'committed', 'aborted'] as const;

// The data, guards and actions of a participant. Its states follow, and `participant` puts them
// together.
const { createMachine, createStateConfig } = setup({
  types: {
    input: {} as {
      readonly coordinator: ProcessId;
      /** The participants that would coordinate before it. */
      readonly before: readonly ProcessId[];
      /** The participants that would coordinate after it. */
      readonly after: readonly ProcessId[];
    },
    context: {} as {
      readonly coordinator: ProcessId;
      /** The participants that can still coordinate before it. It follows the first one. */
      readonly leaders: readonly ProcessId[];
      readonly after: readonly ProcessId[];
      /** The backup coordinator that waits for its phase; `null` if there is none. */
      readonly asker: ProcessId | null;
      /** When it coordinates: the participants without a reply. */
      readonly missing: readonly ProcessId[];
      /**
       * When it coordinates: the phases of itself and of those that have replied, in the order of
       * `phases`. It is a set.
       */
      readonly seen: readonly Phase[];
      /** The log. */
      readonly phase: Phase;
      readonly vote: 'yes' | 'no' | null;
    },
    events: {} as
      | Received<CanCommit | Command | StateReport | Ack>
      | { type: 'chooseYes' }
      | { type: 'chooseNo' },
    emitted: {} as Sent<Yes | No | Ack | StateReport | Command>,
    tags: {} as 'decided' | 'announced' | 'follower' | 'backup',
  },
  guards: {
    isAsked: ({ context }) => context.asker !== null,
    isAskedByLeader: ({ context }) => context.asker === context.leaders[0],
    isFirst: ({ context }) => context.leaders.length === 0,
    isPreCommitted: ({ context }) => context.phase === 'preCommitted',
    allAnswered: ({ context }) => context.missing.length === 0,
    hasSeen: ({ context }, phase: Phase) => context.seen.includes(phase),
  },
  actions: {
    log: assign({ phase: (_, phase: Phase) => phase }),
    logYes: assign({ vote: 'yes', phase: 'waiting' }),
    logNo: assign({ vote: 'no', phase: 'aborted' }),
    voteYes: send(({ context }) => context.coordinator, { type: 'yes' }),
    voteNo: send(({ context }) => context.coordinator, { type: 'no' }),
    acknowledge: reply({ type: 'ack' }),
    // If a second backup coordinator asks, the first one has crashed.
    recordRequester: assign({
      asker: ({ context }, { from }: Received<StateRequest>) =>
        context.leaders.filter((id) => id === from || id === context.asker).at(-1) ?? from,
    }),
    reportState: send(
      ({ context }) => context.asker ?? context.coordinator,
      ({ context }) => ({ type: 'stateReport', phase: context.phase }),
    ),
    clearRequester: assign({ asker: null }),
    suspectLeader: assign({ leaders: ({ context }) => context.leaders.slice(1) }),
    expectAll: assign({ missing: ({ context }) => context.after }),
    recordReply: assign({
      missing: ({ context }, { from }: Received<StateReport | Ack>) =>
        context.missing.filter((id) => id !== from),
    }),
    suspectFirst: assign({ missing: ({ context }) => context.missing.slice(1) }),
    recordState: assign({
      seen: ({ context }, seen: Phase) =>
        phases.filter((phase) => phase === seen || context.seen.includes(phase)),
    }),
    requestStates: broadcast(({ context }) => context.after, { type: 'stateRequest' }),
    sendPreCommit: broadcast(({ context }) => context.after, { type: 'preCommit' }),
    sendCommit: broadcast(({ context }) => context.after, { type: 'commit' }),
    sendAbort: broadcast(({ context }) => context.after, { type: 'abort' }),
  },
  delays: { canCommitTimeout: 1000, leaderTimeout: 1000, answerTimeout: 1000 },
});

/**
 * Before its vote, a participant can abort on its own. It does so when a backup coordinator asks.
 */
const initial = createStateConfig({
  initial: 'idle',
  on: {
    abort: 'aborted',
    stateRequest: { target: 'aborted', actions: withEvent('recordRequester') },
  },
  states: {
    idle: {
      on: { canCommit: 'voting' },
      after: { canCommitTimeout: '#participant.aborted.leaderless' },
    },
    // It checks whether it can commit. The result is nondeterministic.
    voting: {
      on: {
        chooseYes: { target: '#participant.following.waiting', actions: ['logYes', 'voteYes'] },
        chooseNo: { target: '#participant.aborted', actions: ['logNo', 'voteNo'] },
      },
    },
  },
});

/**
 * It follows the coordinator. It replies to a backup coordinator only after it has given up on all
 * earlier ones, because a message of theirs could still change its phase.
 */
const following = createStateConfig({
  tags: 'follower',
  initial: 'waiting',
  on: {
    commit: 'committed',
    abort: 'aborted',
    stateRequest: { actions: withEvent('recordRequester') },
  },
  always: { guard: 'isAskedByLeader', actions: ['reportState', 'clearRequester'] },
  states: {
    // It has voted yes, but doesn't know the other votes. Both commit and abort are possible.
    waiting: {
      on: {
        preCommit: {
          target: 'preCommitted',
          actions: [{ type: 'log', params: 'preCommitted' }, 'acknowledge'],
        },
      },
      after: { leaderTimeout: 'leaderless' },
    },
    // It knows that all votes are yes.
    preCommitted: {
      on: { preCommit: { actions: 'acknowledge' } },
      after: { leaderTimeout: 'leaderless' },
    },
    leaderless: {
      entry: 'suspectLeader',
      always: [
        { description: 'all before it are down', guard: 'isFirst', target: '#participant.leading' },
        { guard: 'isPreCommitted', target: 'preCommitted' },
        { target: 'waiting' },
      ],
    },
  },
});

/** The backup coordinator. Its timers wait for the first participant whose reply is missing. */
const leading = createStateConfig({
  tags: 'backup',
  initial: 'asking',
  states: {
    asking: {
      entry: [
        'expectAll',
        { type: 'recordState', params: ({ context }) => context.phase },
        'requestStates',
      ],
      always: 'collecting',
    },
    collecting: {
      on: {
        stateReport: {
          actions: [
            withEvent('recordReply'),
            { type: 'recordState', params: ({ event }) => event.phase },
          ],
        },
      },
      always: { guard: 'allAnswered', target: 'terminating' },
      after: { answerTimeout: { target: 'collecting', reenter: true, actions: 'suspectFirst' } },
    },
    // The rules TR1, TR2, TR4 and TR3 of the termination protocol, in this order.
    terminating: {
      always: [
        {
          description: 'one has aborted',
          guard: { type: 'hasSeen', params: 'aborted' },
          target: '#participant.aborted.leading',
        },
        {
          description: 'one has committed',
          guard: { type: 'hasSeen', params: 'committed' },
          target: '#participant.committed.leading',
        },
        { guard: { type: 'hasSeen', params: 'preCommitted' }, target: 'preCommitting' },
        { description: 'all are uncertain', target: '#participant.aborted.leading' },
      ],
    },
    preCommitting: {
      entry: [{ type: 'log', params: 'preCommitted' }, 'expectAll', 'sendPreCommit'],
      always: 'counting',
    },
    counting: {
      on: { ack: { actions: withEvent('recordReply') } },
      always: {
        description: 'all acked or are down',
        guard: 'allAnswered',
        target: '#participant.committed.leading',
      },
      after: { answerTimeout: { target: 'counting', reenter: true, actions: 'suspectFirst' } },
    },
  },
});

/**
 * The end. The decision is logged before it is sent. If another process waits for this participant
 * to coordinate, it sends the decision when its turn comes.
 */
const decided = (phase: 'committed' | 'aborted', tell: 'sendCommit' | 'sendAbort') =>
  createStateConfig({
    tags: 'decided',
    entry: { type: 'log', params: phase },
    initial: 'following',
    on: { stateRequest: { actions: withEvent('recordRequester') } },
    always: { guard: 'isAsked', actions: ['reportState', 'clearRequester'] },
    states: {
      following: { after: { leaderTimeout: 'leaderless' } },
      leaderless: {
        entry: 'suspectLeader',
        always: [{ guard: 'isFirst', target: 'leading' }, { target: 'following' }],
      },
      leading: { tags: 'announced', entry: tell },
    },
  });

/**
 * A participant. It votes, and then follows the current coordinator. When all processes before it
 * are down, it becomes the coordinator: it collects the phases of the others, and ends the
 * transaction with them.
 *
 * Source: Skeen 1981; Bernstein, Hadzilacos & Goodman 1987, §7.5: the participant's algorithm, and
 * the termination protocol with its rules TR1 to TR4.
 * Differs: the backup coordinator is the first participant that is up, while the sources leave the
 * election open. A crash is permanent. The backup collects the phases as in the book, while Skeen's
 * decides from its own phase alone.
 */
export const participant = createMachine({
  id: 'participant',
  meta: {
    faultline: {
      mainPath: ['initial.voting', 'following.preCommitted', 'committed.following'],
      subprotocols: {
        'termination protocol': [
          'leaderTimeout',
          'stateRequest',
          'stateReport',
          'ack',
          'answerTimeout',
        ],
      },
    },
  },
  context: ({ input: { coordinator, before, after } }) => ({
    coordinator,
    leaders: [coordinator, ...before],
    after,
    asker: null,
    missing: [],
    seen: [],
    phase: 'initial',
    vote: null,
  }),
  initial: 'initial',
  states: {
    initial,
    following,
    leading,
    committed: decided('committed', 'sendCommit'),
    aborted: decided('aborted', 'sendAbort'),
  },
});

/** Coordinator to participants: can you commit? */
export type CanCommit = { readonly type: 'canCommit' };
/** The votes. A yes is a promise to commit if the coordinator decides so. */
type Yes = { readonly type: 'yes' };
type No = { readonly type: 'no' };
/**
 * From the current coordinator: all have voted yes. The reply is an ack. It is not a decision: if
 * every process that knows of it crashes, a backup coordinator aborts.
 */
type PreCommit = { readonly type: 'preCommit' };
type Ack = { readonly type: 'ack' };
/** The decisions. */
type Commit = { readonly type: 'commit' };
type Abort = { readonly type: 'abort' };
/** Backup coordinator to the participants after it: which phase are you in? (STATE-REQ) */
type StateRequest = { readonly type: 'stateRequest' };
/** The reply to a stateRequest. */
export type StateReport = { readonly type: 'stateReport'; readonly phase: Phase };
/** All messages that a coordinator sends after the votes. */
export type Command = PreCommit | Commit | Abort | StateRequest;
/** The phase of a process: q, w, p, c and a in the sources. */
export type Phase = 'initial' | 'waiting' | 'preCommitted' | 'committed' | 'aborted';
