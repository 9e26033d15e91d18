import { broadcast, defineProtocol, integer, processIds, reply, role, withEvent } from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf } from '#faultline';
import { and, assign, emit, setup } from 'xstate';
import { isMajority } from '../consensus/majority.ts';
import { valueNames } from '../consensus/spec.ts';
import { ballotTable, looks, sentences } from './lab/looks.ts';
import { logs } from './logs.ts';
import { mutations } from './mutations/mutations.ts';
import { chosenIn, hasAccepted, isChosen, monitors, properties, withVote } from './properties.ts';
import type { Votes } from './properties.ts';
import { survivors } from './mutations/survivors.ts';

/** The number of a proposal, starting with 1. No two proposers use the same one. */
export type Ballot = number;

/** A value with the ballot in which it was proposed. */
export interface Proposal {
  readonly ballot: Ballot;
  readonly value: string;
}

/** Proposer to acceptors: don't accept anything below this ballot. (1a) */
type Prepare = { readonly type: 'prepare'; readonly ballot: Ballot };
/** The reply of an acceptor: I promise, and this is the last proposal I have accepted, if any. (1b) */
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

/**
 * A proposer. It requests promises from a majority, and then proposes the value they allow, in its own ballots.
 *
 * Source: Lamport 2001, §2.2, phases 1(a) and 2(a), and §2.5.
 * Left out: an acceptor doesn't tell a proposer about a higher promise. A proposer can give up and retry at any time,
 * so this would only save time.
 */
const proposer = setup({
  types: {
    input: {} as Situation & { readonly recovered?: { readonly ballot: Ballot } },
    context: {} as Situation & {
      /** The ballot it uses now, or has used last; 0 before the first. It survives a crash. */
      readonly ballot: Ballot;
      /** The acceptors that have promised, in the order of `acceptors`. Empty once they are a majority. */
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
    // Every accepted proposal may have been chosen. The one with the highest ballot has the value that can be chosen.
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

/** The durable data of an acceptor. */
export interface Memory {
  /** Below this ballot it accepts nothing; 0 before its first promise. */
  readonly promised: Ballot;
  /** The last accepted proposal. */
  readonly accepted: Proposal | null;
}

/**
 * An acceptor. It promises to accept nothing below a ballot, and accepts every proposal that its promise allows.
 *
 * Source: Lamport 2001, §2.2, phases 1(b) and 2(b).
 */
const acceptor = setup({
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
const learner = setup({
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
          { guard: and(['isUnseen', 'completesMajority']), actions: ['recordVote', 'learn'] },
          { guard: 'isUnseen', actions: 'recordVote' },
        ],
      },
    },
  },
});

const parameters = {
  proposers: integer({ min: 1, max: 3, default: 2, says: 'how many proposers' }),
  acceptors: integer({ min: 1, max: 5, default: 3, says: 'how many acceptors' }),
  learners: integer({ min: 1, max: 2, says: 'how many learners' }),
  ballots: integer({
    min: 1,
    max: 6,
    default: 2,
    says: 'how many ballots; they are assigned to the proposers in turn',
  }),
  crashes: integer({ min: 0, max: 2, says: 'how many crashes in total' }),
  amnesias: integer({ min: 0, max: 2, says: 'how many restarts lose the data on stable storage' }),
};

/** The processes. Each proposer has its own value and ballots. */
export const roles = (given: ValuesOf<typeof parameters>) => {
  const { proposers, acceptors, learners, ballots, amnesias } = given;
  // Smaller models keep every message, as the TLA+ specification does. After amnesia, old messages matter again.
  const dropsOld = acceptors >= 5 && amnesias === 0;
  const acceptorIds = processIds('acceptor', acceptors);
  return {
    proposer: role(proposer, {
      count: proposers,
      input: ({ index }) => ({
        acceptors: acceptorIds,
        value: valueNames(proposers)[index] ?? '',
        ballots: Array.from({ length: ballots }, (_, turn) => turn + 1).filter(
          (ballot) => (ballot - 1) % proposers === index,
        ),
      }),
      durable: ['ballot'],
      stimuli: ['propose', 'retry'],
      obsolete: dropsOld
        ? ({ ballot, promised }, promise, state) =>
            promise.ballot < ballot ||
            !state.matches('preparing') ||
            promised.includes(promise.from)
        : undefined,
    }),
    acceptor: role(acceptor, {
      count: acceptors,
      input: { learners: processIds('learner', learners) },
      durable: ['promised', 'accepted'],
      symmetric: true,
      obsolete: dropsOld
        ? ({ promised }, { type, ballot }) =>
            type === 'prepare' ? ballot <= promised : ballot < promised
        : undefined,
    }),
    learner: role(learner, {
      count: learners,
      input: { acceptors: acceptorIds },
      obsolete: dropsOld ? ({ votes }, vote) => hasAccepted(votes, vote.from, vote) : undefined,
    }),
  };
};

/** Paxos for a single decision, with crashes and recovery. */
export const paxos = defineProtocol({
  id: 'paxos',
  title: 'Paxos',
  about:
    'Paxos lets several processes agree on one value, although messages are lost and processes crash. A proposer first asks a majority of the acceptors to promise that they accept nothing from an earlier ballot. Each of them reports what it has accepted last. Then the proposer proposes the latest value that was reported, or its own if there is none. A value is chosen when a majority has accepted it in one ballot. Two majorities always share an acceptor, which tells every later proposer what may have been chosen.',
  source: 'Lamport 2001',
  parameters,
  sizes: {
    tiny: { ballots: 2 },
    small: { ballots: 2, crashes: 1 },
    medium: { ballots: 2, crashes: 2 },
    large: { ballots: 3 },
    amnesic: { ballots: 2, crashes: 1, amnesias: 1 },
    five: { acceptors: 5, ballots: 2 },
  },
  sizeDescriptions: {
    amnesic: 'a process restarts with an empty disk',
    five: 'five acceptors',
  },
  roles,
  // Messages can be lost, duplicated and delayed: each one can be received now, later, repeatedly or never.
  network: { order: 'set', delivery: 'keeps' },
  faults: ({ crashes, amnesias }) => ({
    crash: {
      // The mutation `ballot-reuse` shows a proposer that forgets its ballots.
      roles: amnesias === 0 ? ['proposer', 'acceptor'] : ['acceptor'],
      max: crashes,
      restart: true,
      amnesia: amnesias,
    },
  }),
  properties,
  monitors,
  expectations: ({ proposers, acceptors, ballots, crashes, amnesias }) => {
    const isOneValue = proposers === 1 || ballots === 1;
    const forgetful = Math.min(crashes, amnesias);
    // The minimum number of acceptors that two majorities share.
    const common = acceptors % 2 === 0 ? 2 : 1;
    return {
      // With only one value, there is nothing to disagree about.
      ...(isOneValue && { canAdopt: 'violated', canSplit: 'violated' }),
      // With two acceptors, both have to promise, so the proposer always learns about an accepted value.
      ...(acceptors <= (forgetful > 0 ? 1 : 2) && { canSplit: 'violated' }),
      // A proposer without a ballot can't preempt another one.
      ...(ballots < proposers && { canDuel: 'violated' }),
      ...(crashes === 0 && { canRecover: 'violated' }),
      // An acceptor that has lost its data breaks its promises.
      ...(!isOneValue && forgetful > 0 && { safeProposals: 'violated' }),
      ...(!isOneValue &&
        forgetful >= common && {
          agreement: 'violated',
          learnsOnce: 'violated',
          refinesConsensus: 'violated',
        }),
    };
  },
  promises: [
    {
      asLongAs: 'acceptors keep their disks',
      properties: [
        'agreement',
        'learnsOnce',
        'validity',
        'learnsChosen',
        'safeProposals',
        'refinesConsensus',
      ],
    },
    {
      asLongAs:
        'a majority of the acceptors is up and connected to the proposers and learners, and proposers stop starting new ballots',
      properties: ['termination'],
    },
  ],
  mutations,
  survivors,
  logs,

  // The chosen values, derived from all votes.
  aliases: { chosen: chosenIn },
  scene: ballotTable,
  looks,
  sentences,
  situations: {
    'A second proposer overtakes the first': [
      'stimulus propose* at proposer1',
      'deliver prepare* proposer1 → acceptor1',
      'deliver prepare* proposer1 → acceptor2',
      'deliver promise* acceptor1 → proposer1',
      'deliver promise* acceptor2 → proposer1',
      'stimulus propose* at proposer2',
      'deliver prepare* proposer2 → acceptor2',
      'deliver prepare* proposer2 → acceptor3',
    ],
  },
});
