import { broadcast, reply, send, withEvent } from 'faultline';
import type { ProcessId, Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

/**
 * The coordinator. It requests votes, commits if all are yes, and aborts otherwise.
 *
 * Source: Bernstein, Hadzilacos & Goodman 1987, §7.4: the coordinator's algorithm.
 * Differs: it has no vote of its own, aborts at the first no, and sends an abort to all
 * participants. The acknowledgments are those of Mohan, Lindsay & Obermarck 1986.
 */
export const coordinator = setup({
  types: {
    input: {} as {
      readonly participants: readonly ProcessId[];
      /** The log that a restarted coordinator finds. */
      readonly recovered?: { readonly decision: Decision };
    },
    context: {} as {
      readonly participants: readonly ProcessId[];
      /**
       * The participants that have voted yes, in the order of `participants`. It is a set, and
       * empty after the decision.
       */
      readonly yes: readonly ProcessId[];
      /** The participants that have acknowledged the decision, in the order of `participants`. */
      readonly acknowledged: readonly ProcessId[];
      /** Logged: its decision. */
      readonly decision: Decision;
    },
    events: {} as { type: 'begin' } | Received<Yes | No | DecisionRequest | Ack>,
    emitted: {} as Sent<Prepare | Commit | Abort>,
    tags: {} as 'decided',
  },
  guards: {
    hasLoggedCommit: ({ context }) => context.decision === 'commit',
    hasLoggedAbort: ({ context }) => context.decision === 'abort',
    allVotedYes: ({ context }) => context.yes.length === context.participants.length,
    isSettled: ({ context }) => context.acknowledged.length === context.participants.length,
  },
  actions: {
    requestVotes: broadcast(({ context }) => context.participants, { type: 'prepare' }),
    recordYes: assign({
      yes: ({ context }, { from }: Received<Yes>) =>
        context.participants.filter((id) => id === from || context.yes.includes(id)),
    }),
    recordAck: assign({
      acknowledged: ({ context }, { from }: Received<Ack>) =>
        context.participants.filter((id) => id === from || context.acknowledged.includes(id)),
    }),
    logCommit: assign({ decision: 'commit', yes: [] }),
    logAbort: assign({ decision: 'abort', yes: [] }),
    sendCommit: broadcast(({ context }) => context.participants, { type: 'commit' }),
    sendAbort: broadcast(({ context }) => context.participants, { type: 'abort' }),
    answerCommit: reply({ type: 'commit' }),
    answerAbort: reply({ type: 'abort' }),
  },
  delays: { voteTimeout: 1000 },
}).createMachine({
  id: 'coordinator',
  meta: { faultline: { mainPath: ['init', 'waiting', 'committed', 'done'] } },
  context: ({ input: { participants, recovered } }) => ({
    participants,
    yes: [],
    acknowledged: [],
    // A coordinator that restarts without a decision can't have sent one, so it aborts.
    decision: recovered === undefined ? null : (recovered.decision ?? 'abort'),
  }),
  initial: 'starting',
  states: {
    // A coordinator that restarts with a decision announces it again, since a participant may not
    // have received it.
    starting: {
      always: [
        { guard: 'hasLoggedCommit', target: 'committed' },
        { guard: 'hasLoggedAbort', target: 'aborted' },
        { target: 'init' },
      ],
    },
    // The client requests the commit of a transaction.
    init: { on: { begin: { target: 'waiting', actions: 'requestVotes' } } },
    // One no vote is enough to abort, and so is one late vote.
    waiting: {
      on: { yes: { actions: withEvent('recordYes') }, no: 'aborted' },
      always: { guard: 'allVotedYes', target: 'committed' },
      after: { voteTimeout: 'aborted' },
    },
    // All have voted yes. It logs the decision before it sends it.
    committed: {
      tags: 'decided',
      entry: ['logCommit', 'sendCommit'],
      on: {
        decisionRequest: { actions: 'answerCommit' },
        ack: { actions: withEvent('recordAck') },
      },
      always: { description: 'all have acknowledged', guard: 'isSettled', target: 'done' },
    },
    // It has decided to abort. It logs this decision first, too.
    aborted: {
      tags: 'decided',
      entry: ['logAbort', 'sendAbort'],
      on: {
        decisionRequest: { actions: 'answerAbort' },
        ack: { actions: withEvent('recordAck') },
      },
      always: { description: 'all have acknowledged', guard: 'isSettled', target: 'done' },
    },
    // Every participant has logged the decision, so a late question needs no reply.
    done: { tags: 'decided', on: { decisionRequest: {} } },
  },
});

/**
 * A participant. It votes. After a yes, it waits for the decision, and asks for it after a timeout.
 *
 * Source: Bernstein, Hadzilacos & Goodman 1987, §7.4: the participant's algorithm and the
 * cooperative termination protocol.
 */
export const participant = setup({
  types: {
    input: {} as {
      readonly coordinator: ProcessId;
      /** The participants that it asks for the decision, besides the coordinator. */
      readonly peers: readonly ProcessId[];
      /** The log that a restarted participant finds. */
      readonly recovered?: Log;
    },
    context: {} as Log & {
      readonly coordinator: ProcessId;
      readonly peers: readonly ProcessId[];
    },
    events: {} as
      | Received<Prepare | Commit | Abort | DecisionRequest>
      | { type: 'chooseYes' }
      | { type: 'chooseNo' },
    emitted: {} as Sent<Yes | No | Commit | Abort | DecisionRequest | Ack>,
    tags: {} as 'decided' | 'uncertain',
  },
  guards: {
    hasLoggedCommit: ({ context }) => context.decision === 'commit',
    hasLoggedAbort: ({ context }) => context.decision === 'abort',
    hasLoggedYes: ({ context }) => context.vote === 'yes',
  },
  actions: {
    logYes: assign({ vote: 'yes' }),
    logNo: assign({ vote: 'no' }),
    logCommit: assign({ decision: 'commit' }),
    logAbort: assign({ decision: 'abort' }),
    voteYes: send(({ context }) => context.coordinator, { type: 'yes' }),
    voteNo: send(({ context }) => context.coordinator, { type: 'no' }),
    requestDecision: broadcast(({ context }) => [context.coordinator, ...context.peers], {
      type: 'decisionRequest',
    }),
    answerCommit: reply({ type: 'commit' }),
    answerAbort: reply({ type: 'abort' }),
    acknowledge: send(({ context }) => context.coordinator, { type: 'ack' }),
  },
  delays: { prepareTimeout: 1000, decisionTimeout: 1000 },
}).createMachine({
  id: 'participant',
  meta: { faultline: { mainPath: ['working.voting', 'prepared', 'committed'] } },
  context: ({ input: { coordinator, peers, recovered } }) => ({
    coordinator,
    peers,
    vote: recovered?.vote ?? null,
    decision: recovered === undefined ? null : decisionAfterCrash(recovered),
  }),
  initial: 'starting',
  states: {
    // A restarted participant continues where its log ends.
    starting: {
      always: [
        { guard: 'hasLoggedCommit', target: 'committed' },
        { guard: 'hasLoggedAbort', target: 'aborted' },
        { guard: 'hasLoggedYes', target: 'prepared' },
        { target: 'working' },
      ],
    },
    // Before its vote, a participant can abort on its own. It does so when a peer asks for the
    // decision.
    working: {
      initial: 'waiting',
      on: {
        abort: { target: 'aborted', actions: 'acknowledge' },
        decisionRequest: { target: 'aborted', actions: 'answerAbort' },
      },
      states: {
        // It waits for the request to vote, and aborts if none arrives in time.
        waiting: {
          on: { prepare: 'voting' },
          after: { prepareTimeout: '#participant.aborted' },
        },
        // It checks whether it can commit. The result is nondeterministic.
        voting: {
          on: {
            chooseYes: { target: '#participant.prepared', actions: ['logYes', 'voteYes'] },
            chooseNo: { target: '#participant.aborted', actions: ['logNo', 'voteNo'] },
          },
        },
      },
    },
    // The uncertainty period: after a yes vote, it can neither commit nor abort on its own. It
    // can't help a peer either, so it ignores a decisionRequest.
    prepared: {
      tags: 'uncertain',
      // It logs the decision first, because an acknowledgment lets the coordinator forget the
      // transaction.
      on: {
        commit: { target: 'committed', actions: ['logCommit', 'acknowledge'] },
        abort: { target: 'aborted', actions: ['logAbort', 'acknowledge'] },
      },
      // Reentering the state restarts the timer, so the participant repeats its request until it
      // gets a reply.
      after: { decisionTimeout: { target: 'prepared', reenter: true, actions: 'requestDecision' } },
    },
    // It has committed. If the decision arrives again, the coordinator has not received the
    // acknowledgment.
    committed: {
      tags: 'decided',
      entry: 'logCommit',
      on: {
        commit: { actions: 'acknowledge' },
        decisionRequest: { actions: 'answerCommit' },
      },
    },
    // It has aborted, and tells every process that asks.
    aborted: {
      tags: 'decided',
      entry: 'logAbort',
      on: {
        abort: { actions: 'acknowledge' },
        decisionRequest: { actions: 'answerAbort' },
      },
    },
  },
});

/** Without a logged vote, no other process can rely on this participant, so it aborts. */
function decisionAfterCrash({ vote, decision }: Log): Decision {
  return decision ?? (vote === 'yes' ? null : 'abort');
}

/** The log of a participant. It survives a crash. */
export interface Log {
  readonly vote: 'yes' | 'no' | null;
  readonly decision: Decision;
}

/** The decision of a process; `null` before there is one. */
export type Decision = 'commit' | 'abort' | null;

/** Coordinator to participants: how do you vote? (VOTE-REQ) The reply is yes or no. */
export type Prepare = { readonly type: 'prepare' };
/** A vote for commit. It is a promise to commit if the coordinator decides so. */
export type Yes = { readonly type: 'yes' };
/** A vote against commit. */
export type No = { readonly type: 'no' };
/** The decision to commit, from any process that knows it. */
export type Commit = { readonly type: 'commit' };
/** The decision to abort, from any process that knows it. */
export type Abort = { readonly type: 'abort' };
/** A participant has received the decision and logged it. */
export type Ack = { readonly type: 'ack' };
/** Uncertain participant to all other processes: what was decided? (DECISION-REQ) */
export type DecisionRequest = { readonly type: 'decisionRequest' };
