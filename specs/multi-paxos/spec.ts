import {
  boolean,
  broadcast,
  defineProtocol,
  integer,
  processIds,
  reply,
  role,
  withEvent,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf } from '#faultline';
import { assign, emit, enqueueActions, setup } from 'xstate';
import { isMajority } from '../helpers/majority.ts';
import { isAllowed } from '../helpers/possible-faults.ts';
import { valueNames } from '../consensus/spec.ts';
import type { Ballot, Proposal } from '../paxos/spec.ts';
import { answerFor, callOf, type Client, type Served } from './clients.ts';
import { looks, outage, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { executedOf, lastFilled, monitors, properties } from './properties.ts';

/** The last accepted proposal of each slot; `null` if there is none. */
type Entries = readonly (Proposal | null)[];

/** To all other replicas: don't accept anything below this ballot, in any slot. */
type Prepare = { readonly type: 'prepare'; readonly ballot: Ballot };
/** The reply: I promise, and these are the last proposals I have accepted, slot by slot. */
type Promise = { readonly type: 'promise'; readonly ballot: Ballot; readonly accepted: Entries };
/** Leader to all other replicas: accept this proposal for this slot. The first slot is 1. */
type Accept = Proposal & { readonly type: 'accept'; readonly slot: number };
/** The reply: I have accepted it. */
type Accepted = { readonly type: 'accepted'; readonly ballot: Ballot; readonly slot: number };
/** Leader to all other replicas: this value is chosen for this slot. */
type Chosen = { readonly type: 'chosen'; readonly slot: number; readonly value: string };

type Message = Prepare | Promise | Accept | Accepted | Chosen;

/** Observed: a replica has accepted this proposal. */
export type Voted = Proposal & { readonly type: 'voted'; readonly slot: number };

/** The durable data of a replica. */
export interface Memory {
  /** It accepts nothing below this ballot, in any slot; 0 before its first promise. */
  readonly promised: Ballot;
  /** The last accepted proposal of each slot. */
  readonly accepted: Entries;
}

/** The constant part of a replica's context. */
export interface Situation extends Client {
  readonly self: ProcessId;
  readonly replicas: readonly ProcessId[];
  /** Whether it replies to its client, and accepts its command only once. */
  readonly serves: boolean;
  /** The command that fills gaps. */
  readonly noOp: string;
  /** The ballots it can use, in ascending order. No other replica uses them. */
  readonly ballots: readonly Ballot[];
  /** The length of the log. */
  readonly slots: number;
}

const emptySlots = (count: number) => Array.from({ length: count }, () => null);

/** The proposal with the higher ballot. */
const higherOf = (one: Proposal | null, other: Proposal | null) =>
  (other?.ballot ?? 0) > (one?.ballot ?? 0) ? other : one;

/**
 * A replica. It is an acceptor for every slot, a learner of the whole log, and the leader if a
 * majority promises.
 *
 * Source: Lamport 2001, §3.
 * Differs: a leader handles its own messages immediately, without the network. A promise covers all
 * slots, not only those the new leader doesn't know.
 */
export const replica = setup({
  types: {
    input: {} as Situation & { readonly recovered?: Memory },
    context: {} as Situation &
      Memory & {
        /** The ballot in which it leads or tries to lead; 0 if it doesn't. */
        readonly ballot: Ballot;
        /**
         * The replicas that have promised, in the order of `replicas`. Empty once they are a
         * majority.
         */
        readonly granted: readonly ProcessId[];
        /** For each slot, the proposal with the highest ballot among all promises. */
        readonly adopted: Entries;
        /** The first slot for which it has not proposed anything. */
        readonly next: number;
        /** The replicas that have accepted its proposal, slot by slot. */
        readonly votes: readonly (readonly ProcessId[] | null)[];
        /** The values that it knows to be chosen, slot by slot. */
        readonly log: readonly (string | null)[];
      },
    events: {} as { type: 'lead' | 'command' } | Received<Message>,
    emitted: {} as Sent<Message> | Voted | Served,
  },
  guards: {
    hasBallot: ({ context: { ballots, promised } }) => ballots.some((other) => other > promised),
    isAbovePromise: ({ context }, { ballot }: Prepare) => ballot > context.promised,
    keepsPromise: ({ context: { promised, accepted } }, { ballot, slot }: Accept) =>
      ballot >= promised && accepted[slot - 1]?.ballot !== ballot,
    isUnseen: ({ context: { log } }, { slot }: Chosen) => log[slot - 1] === null,
    isGrant: ({ context: { ballot, granted } }, promise: Received<Promise>) =>
      promise.ballot === ballot && !granted.includes(promise.from),
    hasMajority: ({ context: { granted, replicas } }) =>
      isMajority(granted.length, replicas.length),
    mayPropose: ({ context: { next, slots, serves, accepted, command } }) =>
      next <= slots && !(serves && accepted.some((entry) => entry?.value === command)),
    isVote: ({ context: { ballot, votes } }, accepted: Received<Accepted>) =>
      accepted.ballot === ballot && !votes[accepted.slot - 1]?.includes(accepted.from),
  },
  actions: {
    recordPromise: assign({ promised: (_, { ballot }: Prepare) => ballot }),
    promise: reply(({ context: { promised, accepted } }) => {
      return { type: 'promise', ballot: promised, accepted };
    }),
    recordProposal: assign(({ context: { accepted } }, { ballot, slot, value }: Accept) => {
      return { promised: ballot, accepted: accepted.with(slot - 1, { ballot, value }) };
    }),
    observeVote: emit((_, { ballot, slot, value }: Accept) => {
      return { type: 'voted', ballot, slot, value };
    }),
    answer: reply((_, { ballot, slot }: Accept) => ({ type: 'accepted', ballot, slot })),
    recordChosen: assign({
      log: ({ context: { log } }, { slot, value }: Chosen) => log.with(slot - 1, value),
    }),
    startBallot: assign(({ context: { ballots, promised, self, accepted } }) => {
      const ballot = ballots.find((other) => other > promised) ?? promised;
      return { ballot, promised: ballot, granted: [self], adopted: accepted };
    }),
    prepare: broadcast(
      ({ context: { replicas, self } }) => replicas.filter((id) => id !== self),
      ({ context: { ballot } }) => ({ type: 'prepare', ballot }),
    ),
    recordGrant: assign({
      granted: ({ context: { replicas, granted } }, { from }: Received<Promise>) =>
        replicas.filter((id) => id === from || granted.includes(id)),
      adopted: ({ context: { adopted } }, { accepted }: Received<Promise>) =>
        adopted.map((entry, index) => higherOf(entry, accepted[index] ?? null)),
    }),
    // Proposes again every value that may be chosen, and fills the gaps before them with no-ops.
    proposeAccepted: assign(({ context: { accepted, adopted, ballot, noOp, self } }) => {
      const last = lastFilled(adopted);
      const isOld = (index: number) => index < last;
      return {
        accepted: accepted.map((entry, index) =>
          isOld(index) ? { ballot, value: adopted[index]?.value ?? noOp } : entry,
        ),
        votes: adopted.map((_, index) => (isOld(index) ? [self] : null)),
        next: last + 1,
      };
    }),
    proposeCommand: assign(({ context: { accepted, votes, next, ballot, command, self } }) => ({
      accepted: accepted.with(next - 1, { ballot, value: command }),
      votes: votes.with(next - 1, [self]),
      next: next + 1,
    })),
    // The leader has already accepted these proposals itself.
    sendProposals: enqueueActions(({ context, enqueue }, { first }: { readonly first: number }) => {
      const { accepted, ballot, self, replicas } = context;
      for (const [index, entry] of accepted.entries()) {
        const slot = index + 1;
        if (slot < first || entry?.ballot !== ballot) continue;
        enqueue.emit({ type: 'voted', slot, ...entry });
        for (const to of replicas.filter((id) => id !== self)) {
          enqueue.emit({ type: 'accept', slot, ...entry, to });
        }
      }
    }),
    clearPromises: assign({ granted: [], adopted: ({ context: { slots } }) => emptySlots(slots) }),
    recordVote: assign({
      votes: ({ context: { replicas, votes } }, { from, slot }: Received<Accepted>) => {
        const voters = votes[slot - 1] ?? [];
        return votes.with(
          slot - 1,
          replicas.filter((id) => id === from || voters.includes(id)),
        );
      },
    }),
    decide: enqueueActions(({ context, enqueue }, { slot }: Received<Accepted>) => {
      const { self, replicas, votes, accepted, log } = context;
      const value = accepted[slot - 1]?.value;
      if (log[slot - 1] !== null || value === undefined) return;
      if (!isMajority(votes[slot - 1]?.length ?? 0, replicas.length)) return;
      enqueue.assign({ log: log.with(slot - 1, value) });
      for (const to of replicas) {
        if (to !== self) enqueue.emit({ type: 'chosen', slot, value, to });
      }
    }),
    observeCall: enqueueActions(({ context, enqueue }) => {
      if (context.serves) enqueue.emit({ type: 'called', call: callOf(context) });
    }),
    // Commands are executed in the order of the log, so the reply has to wait for all earlier
    // commands.
    answerClient: enqueueActions(({ context, enqueue }) => {
      const answer = answerFor(context, executedOf(context.log));
      if (context.serves && answer !== undefined) enqueue.emit({ type: 'answered', answer });
    }),
    stopLeading: assign(({ context: { slots } }) => ({
      ballot: 0,
      granted: [],
      adopted: emptySlots(slots),
      votes: emptySlots(slots),
      next: 1,
    })),
  },
}).createMachine({
  id: 'replica',
  meta: { faultline: { mainPath: ['preparing', 'leader'] } },
  context: ({ input: { recovered, ...situation } }) => ({
    ...situation,
    promised: recovered?.promised ?? 0,
    accepted: recovered?.accepted ?? emptySlots(situation.slots),
    ballot: 0,
    granted: [],
    adopted: emptySlots(situation.slots),
    next: 1,
    votes: emptySlots(situation.slots),
    log: emptySlots(situation.slots),
  }),
  initial: 'follower',
  // A higher ballot deposes a leader, and stops a replica that tries to lead.
  on: {
    prepare: {
      guard: withEvent('isAbovePromise'),
      target: '.follower',
      actions: ['stopLeading', withEvent('recordPromise'), 'promise'],
    },
    accept: {
      guard: withEvent('keepsPromise'),
      target: '.follower',
      actions: [
        'stopLeading',
        withEvent('recordProposal'),
        withEvent('observeVote'),
        withEvent('answer'),
      ],
    },
    chosen: { guard: withEvent('isUnseen'), actions: withEvent('recordChosen') },
  },
  states: {
    follower: { on: { lead: { guard: 'hasBallot', target: 'preparing' } } },
    preparing: {
      entry: ['startBallot', 'prepare'],
      on: {
        promise: { guard: withEvent('isGrant'), actions: withEvent('recordGrant') },
        lead: { guard: 'hasBallot', target: 'preparing', reenter: true },
      },
      always: { guard: 'hasMajority', target: 'leader' },
    },
    // One phase 1 covers all slots. After that, a command takes only one round of messages.
    leader: {
      entry: ['proposeAccepted', { type: 'sendProposals', params: { first: 1 } }, 'clearPromises'],
      on: {
        command: {
          guard: 'mayPropose',
          actions: [
            'observeCall',
            'proposeCommand',
            { type: 'sendProposals', params: ({ context: { next } }) => ({ first: next - 1 }) },
          ],
        },
        accepted: {
          guard: withEvent('isVote'),
          actions: [withEvent('recordVote'), withEvent('decide'), 'answerClient'],
        },
      },
    },
  },
});

const parameters = {
  replicas: integer({ min: 2, max: 3, default: 3, says: 'how many replicas' }),
  slots: integer({ min: 1, max: 3, default: 2, says: 'how many slots the log has' }),
  ballots: integer({
    min: 1,
    max: 4,
    default: 2,
    says: 'how many ballots; they are assigned to the first replicas in turn',
  }),
  clients: boolean({
    says: 'whether each replica has a client that sends one request and gets a reply',
  }),
  crashes: integer({ min: 0, max: 2, says: 'how many crashes in total' }),
};

/** The replicas, each with its own command and ballots. */
export const roles = ({ replicas, slots, ballots, clients }: ValuesOf<typeof parameters>) => {
  const values = valueNames(replicas + 1);
  return {
    replica: role(replica, {
      count: replicas,
      input: ({ id, index }) => ({
        self: id,
        replicas: processIds('replica', replicas),
        command: values[index] ?? '',
        noOp: values[replicas] ?? '',
        serves: clients,
        written: values[0] ?? '',
        ballots: Array.from({ length: ballots }, (_, turn) => turn + 1).filter(
          // The first two replicas take turns. The others only follow.
          (ballot) => (ballot - 1) % Math.min(replicas, 2) === index,
        ),
        slots,
      }),
      durable: ['promised', 'accepted'],
      stimuli: ['lead', 'command'],
    }),
  };
};

/** Multi-Paxos: a replicated log in which each slot is decided by Paxos, with a stable leader. */
export const multiPaxos = defineProtocol({
  id: 'multi-paxos',
  title: 'Multi-Paxos',
  about:
    'Multi-Paxos keeps the same log of commands on several replicas, even while some of them are down. It runs Paxos for each slot of the log, with one promise for all slots. A replica becomes the leader when a majority has sent it promises. The leader can then skip the first phase of Paxos, so each command needs only one round trip. It leads until another replica asks for promises in a higher ballot. Any value that the promises report may already be chosen, so a new leader proposes these values again. It fills the gaps before them with commands that do nothing.',
  source: 'Lamport 2001, §3',
  parameters,
  sizes: {
    tiny: { slots: 1, crashes: 1 },
    small: { slots: 2 },
    medium: { slots: 2, crashes: 1 },
    large: { slots: 2, crashes: 2 },
    clients: { slots: 2, clients: true },
    choosing: { slots: 1, ballots: 3, clients: true },
  },
  sizeDescriptions: {
    clients: 'each replica has a client that gets a reply',
    choosing: 'the leader of a third ballot must choose between two accepted values',
  },
  roles,
  // Messages can be lost, duplicated and delayed: each one can be received now, later, repeatedly
  // or never.
  network: { order: 'set', delivery: 'keeps' },
  faults: ({ crashes }) => ({ crash: { max: crashes, restart: true } }),
  properties,
  monitors,
  expectations: ({ replicas, slots, ballots, clients }, { faults }) => ({
    // This needs a second slot, or a second leader.
    ...(slots === 1 && { canPipeline: 'violated' }),
    ...((slots === 1 || ballots === 1) && { canShare: 'violated', canFillGap: 'violated' }),
    ...(ballots === 1 && { canTakeOver: 'violated' }),
    // With two replicas, both are needed for a majority, so the new leader learns about every
    // proposal, and there is no gap.
    ...(replicas === 2 && { canFillGap: 'violated' }),
    // Each client sends one request. So only the second leader has a command for the second slot,
    // and it takes a third leader to find a gap.
    ...(clients && ballots === 1 && { canPipeline: 'violated' }),
    ...(clients && ballots === 2 && { canFillGap: 'violated' }),
    // Two replicas take turns to lead, so no replica has a command for a third slot.
    ...(clients && slots > Math.min(ballots, 2) && { canFill: 'violated', canRecover: 'violated' }),
    // A read takes a slot, too.
    ...(clients && (slots === 1 || ballots === 1) && { canRead: 'violated' }),
    ...(!isAllowed(faults.crash) && { canRecover: 'violated' }),
  }),
  faultNote: (_, { faults }) =>
    faults.crash?.cutsBroadcast === true
      ? 'A reply that a crash cuts off is never resent, so such crashes of a majority can stop the last ballot.'
      : undefined,
  promises: [
    {
      asLongAs: 'replicas keep their disks',
      properties: ['agreement', 'prefixes', 'linearizable', 'logsChosen', 'refinesConsensus'],
    },
    {
      asLongAs: 'a majority is up and connected, and replicas stop starting new ballots',
      properties: ['termination'],
    },
  ],
  mutations,
  looks,
  outage,
  sentences,
});
