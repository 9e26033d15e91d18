import { broadcast, reply, withEvent } from '#faultline';
import type { ProcessId, Received, Sent } from '#faultline';
import { and, assign, emit, setup } from 'xstate';
import { isMajority } from '../helpers/majority.ts';
import { hasAccepted, isChosen, withVote } from './votes.ts';
import type { Ballot, Proposal, Votes } from './votes.ts';

/**
 * A proposer. It requests promises from a majority, and then proposes the value they allow, in its
 * own ballots.
 *
 * Source: Lamport 2001, §2.2, phases 1(a) and 2(a), and §2.5.
 * Left out: an acceptor doesn't tell a proposer about a higher promise. A proposer can give up and
 * retry at any time, so this would only save time.
 */
export const proposer = setup({
  types: {
    input: {} as Situation & { readonly recovered?: { readonly ballot: Ballot } },
    context: {} as Situation & {
      /** The ballot it uses now, or has used last; 0 before the first. It survives a crash. */
      readonly ballot: Ballot;
      /**
       * The acceptors that have promised, in the order of `acceptors`. Empty once they are a
       * majority.
       */
      readonly promised: readonly ProcessId[];
      /** The proposal with the highest ballot among all promises. */
      readonly adopted: Proposal | null;
    },
    events: {} as { type: 'propose' | 'retry' } | Received<Promise>,
    emitted: {} as Sent<Prepare | Accept> | Observed,
  },
  guards: {
    hasBallot: ({ context: { ballots, ballot } }) => ballots.some((other) => other > ballot),
    isUnseen: ({ context: { ballot, promised } }, promise: Received<Promise>) =>
      promise.ballot === ballot && !promised.includes(promise.from),
    hasMajority: ({ context: { promised, acceptors } }) =>
      isMajority(promised.length, acceptors.length),
  },
  actions: {
    startBallot: assign(({ context: { ballots, ballot } }) => ({
      ballot: ballots.find((other) => other > ballot) ?? ballot,
      promised: [],
      adopted: null,
    })),
    prepare: broadcast(
      ({ context }) => context.acceptors,
      ({ context: { ballot } }) => ({ type: 'prepare', ballot }),
    ),
    recordPromise: assign({
      promised: ({ context: { acceptors, promised } }, { from }: Received<Promise>) =>
        acceptors.filter((id) => id === from || promised.includes(id)),
    }),
    // Every accepted proposal may have been chosen. The one with the highest ballot has the value
    // that can be chosen.
    adoptHighest: assign({
      adopted: ({ context: { adopted } }, { accepted }: Received<Promise>) =>
        accepted !== null && accepted.ballot > (adopted?.ballot ?? 0) ? accepted : adopted,
    }),
    clearPromises: assign({ promised: [] }),
    propose: broadcast(
      ({ context }) => context.acceptors,
      ({ context: { ballot, value, adopted } }) => {
        return { type: 'accept', ballot, value: adopted?.value ?? value };
      },
    ),
    observeProposal: emit(({ context: { ballot, value, adopted } }) => {
      return { type: 'proposed', ballot, value: adopted?.value ?? value };
    }),
  },
}).createMachine({
  id: 'proposer',
  meta: { faultline: { mainPath: ['preparing', 'proposing'] } },
  context: ({ input: { recovered, ...situation } }) => ({
    ...situation,
    ballot: recovered?.ballot ?? 0,
    promised: [],
    adopted: null,
  }),
  initial: 'idle',
  states: {
    // After a crash, it only knows which ballots it must not use again.
    idle: { on: { propose: { guard: 'hasBallot', target: 'preparing' } } },
    preparing: {
      entry: ['startBallot', 'prepare'],
      on: {
        promise: {
          description: 'adopt the value with the highest ballot',
          guard: withEvent('isUnseen'),
          actions: [withEvent('recordPromise'), withEvent('adoptHighest')],
        },
        retry: { guard: 'hasBallot', target: 'preparing', reenter: true },
      },
      always: { guard: 'hasMajority', target: 'proposing' },
    },
    proposing: {
      entry: ['clearPromises', 'propose', 'observeProposal'],
      on: { retry: { guard: 'hasBallot', target: 'preparing' } },
    },
  },
});

/**
 * An acceptor. It promises to accept nothing below a ballot, and accepts every proposal that its
 * promise allows.
 *
 * Source: Lamport 2001, §2.2, phases 1(b) and 2(b).
 */
export const acceptor = setup({
  types: {
    input: {} as { readonly learners: readonly ProcessId[]; readonly recovered?: Memory },
    context: {} as Memory & { readonly learners: readonly ProcessId[] },
    events: {} as Received<Prepare | Accept>,
    emitted: {} as Sent<Promise | Accepted> | Observed,
  },
  guards: {
    isAbovePromise: ({ context }, { ballot }: Prepare) => ballot > context.promised,
    keepsPromise: ({ context }, { ballot }: Accept) => ballot >= context.promised,
  },
  actions: {
    recordPromise: assign({ promised: (_, { ballot }: Prepare) => ballot }),
    promise: reply(({ context: { promised, accepted } }) => {
      return { type: 'promise', ballot: promised, accepted };
    }),
    recordProposal: assign((_, { ballot, value }: Accept) => {
      return { promised: ballot, accepted: { ballot, value } };
    }),
    observeVote: emit((_, { ballot, value }: Accept) => ({ type: 'voted', ballot, value })),
    notifyLearners: broadcast(
      ({ context }) => context.learners,
      (_, { ballot, value }: Accept) => ({ type: 'accepted', ballot, value }),
    ),
  },
}).createMachine({
  id: 'acceptor',
  context: ({ input: { learners, recovered } }) => {
    return { learners, promised: recovered?.promised ?? 0, accepted: recovered?.accepted ?? null };
  },
  initial: 'listening',
  states: {
    // A request of an old ballot gets no reply.
    listening: {
      on: {
        prepare: {
          description: 'look up the last accepted proposal',
          guard: withEvent('isAbovePromise'),
          actions: [withEvent('recordPromise'), 'promise'],
        },
        accept: {
          guard: withEvent('keepsPromise'),
          actions: [
            withEvent('recordProposal'),
            withEvent('observeVote'),
            withEvent('notifyLearners'),
          ],
        },
      },
    },
  },
});

/**
 * A learner. It learns a value when a majority has accepted it in the same ballot.
 *
 * Source: Lamport 2001, §2.3.
 */
export const learner = setup({
  types: {
    input: {} as { readonly acceptors: readonly ProcessId[] },
    context: {} as {
      readonly acceptors: readonly ProcessId[];
      /** The votes it has received. */
      readonly votes: Votes;
      /** All values it has learned. There should be at most one. */
      readonly learned: readonly string[];
    },
    events: {} as Received<Accepted>,
  },
  guards: {
    isUnseen: ({ context: { votes }, event }) => !hasAccepted(votes, event.from, event),
    completesMajority: ({ context: { votes, acceptors }, event }) =>
      isChosen(withVote(votes, event.from, event), acceptors, event),
  },
  actions: {
    recordVote: assign({
      votes: ({ context: { votes }, event }) => withVote(votes, event.from, event),
    }),
    learn: assign({
      learned: ({ context: { learned }, event: { value } }) =>
        learned.includes(value) ? learned : [...learned, value],
    }),
  },
}).createMachine({
  id: 'learner',
  context: ({ input: { acceptors } }) => ({ acceptors, votes: {}, learned: [] }),
  initial: 'listening',
  states: {
    listening: {
      on: {
        accepted: [
          {
            description: 'a majority has accepted this ballot',
            guard: and(['isUnseen', 'completesMajority']),
            actions: ['recordVote', 'learn'],
          },
          { guard: 'isUnseen', actions: 'recordVote' },
        ],
      },
    },
  },
});

/** Proposer to acceptors: don't accept anything below this ballot. (1a) */
type Prepare = { readonly type: 'prepare'; readonly ballot: Ballot };
/**
 * The reply of an acceptor: I promise, and this is the last proposal I have accepted, if any. (1b)
 */
type Promise = {
  readonly type: 'promise';
  readonly ballot: Ballot;
  readonly accepted: Proposal | null;
};
/** Proposer to acceptors: accept this proposal. (2a) */
type Accept = Proposal & { readonly type: 'accept' };
/** Acceptor to learners: I have accepted this proposal. (2b) */
type Accepted = Proposal & { readonly type: 'accepted' };

/** What monitors observe: a proposer has proposed this, or an acceptor has accepted it. */
export type Observed = Proposal & { readonly type: 'proposed' | 'voted' };

/** The constant part of a proposer's context. */
export interface Situation {
  readonly acceptors: readonly ProcessId[];
  /** The value it proposes, unless it has to adopt another one. */
  readonly value: string;
  /** The ballots it can use, in ascending order. No other proposer uses them. */
  readonly ballots: readonly Ballot[];
}

/** The durable data of an acceptor. */
export interface Memory {
  /** Below this ballot it accepts nothing; 0 before its first promise. */
  readonly promised: Ballot;
  /** The last accepted proposal. */
  readonly accepted: Proposal | null;
}
