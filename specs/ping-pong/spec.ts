import {
  boolean,
  broadcast,
  defineProtocol,
  integer,
  processIds,
  propertiesFor,
  reply,
  role,
  strong,
  weak,
  withEvent,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';

/** Pinger to ponger: are you up? */
type Ping = { readonly type: 'ping'; readonly round: number };

/** The reply, with the round of the ping. */
type Pong = { readonly type: 'pong'; readonly round: number };

/**
 * The pinger. In each round, it sends a ping to all pongers, and sends it again to those that have
 * not replied in time.
 */
const pinger = setup({
  types: {
    input: {} as {
      readonly pongers: readonly ProcessId[];
      /** How many rounds there are. */
      readonly rounds: number;
      /**
       * How many times it sends its pings in a round before it gives up; `null` if it never does.
       */
      readonly tries: number | null;
    },
    context: {} as {
      readonly pongers: readonly ProcessId[];
      readonly rounds: number;
      readonly tries: number | null;
      /** How many rounds are completed. */
      readonly over: number;
      /** The pongers that have replied in this round, in the order of `pongers`. It is a set. */
      readonly heard: readonly ProcessId[];
      /** How many times it has sent its pings in this round. Not counted if it never gives up. */
      readonly asked: number;
    },
    events: {} as Received<Pong> | { type: 'play' },
    emitted: {} as Sent<Ping>,
    tags: {} as 'end',
  },
  guards: {
    isCurrentRound: ({ context }, { round }: { readonly round: number }) =>
      round === context.over + 1,
    isLast: ({ context }) => context.heard.length === context.pongers.length,
    hasPlayedAll: ({ context }) => context.over === context.rounds,
    hasTriesLeft: ({ context: { tries, asked } }) => tries === null || asked < tries,
  },
  actions: {
    recordPong: assign({
      heard: ({ context }, { from }: Received<Pong>) =>
        context.pongers.filter((id) => id === from || context.heard.includes(id)),
    }),
    countRound: assign({ over: ({ context }) => context.over + 1, heard: [], asked: 0 }),
    countTry: assign({
      asked: ({ context: { tries, asked } }) => (tries === null ? 0 : asked + 1),
    }),
    sendPings: broadcast(
      ({ context }) => context.pongers.filter((id) => !context.heard.includes(id)),
      ({ context }) => ({ type: 'ping', round: context.over + 1 }),
    ),
  },
  delays: { pongTimeout: 1000 },
}).createMachine({
  id: 'pinger',
  meta: { faultline: { mainPath: ['waiting'] } },
  context: ({ input }) => ({ ...input, over: 0, heard: [], asked: 0 }),
  initial: 'ready',
  states: {
    ready: {
      always: { guard: 'hasPlayedAll', target: 'finished' },
      on: { play: { target: 'waiting', actions: ['countTry', 'sendPings'] } },
    },
    waiting: {
      always: { guard: 'isLast', target: 'ready', actions: 'countRound' },
      on: {
        // Ignores replies to earlier rounds.
        pong: { guard: withEvent('isCurrentRound'), actions: withEvent('recordPong') },
      },
      after: {
        pongTimeout: [
          {
            guard: 'hasTriesLeft',
            target: 'waiting',
            reenter: true,
            actions: ['countTry', 'sendPings'],
          },
          { target: 'suspecting' },
        ],
      },
    },
    finished: { tags: 'end' },
    // It assumes that the pongers without a reply have crashed. This may be wrong.
    suspecting: { tags: 'end' },
  },
});

/** A ponger. It replies to every ping, including duplicates. */
const ponger = setup({
  types: {
    // oxlint-disable-next-line typescript/no-unnecessary-type-assertion -- XState infers the input from it.
    input: {} as { readonly recovered?: { readonly last: number } } | undefined,
    context: {} as {
      /** The latest round it has received a ping for; 0 before the first. */
      readonly last: number;
    },
    events: {} as Received<Ping>,
    emitted: {} as Sent<Pong>,
  },
  actions: {
    recordRound: assign({
      last: ({ context }, { round }: { readonly round: number }) => Math.max(context.last, round),
    }),
    sendPong: reply((_, { round }: { readonly round: number }) => ({ type: 'pong', round })),
  },
}).createMachine({
  id: 'ponger',
  context: ({ input }) => ({ last: input?.recovered?.last ?? 0 }),
  initial: 'listening',
  states: {
    listening: {
      on: {
        ping: { actions: [withEvent('recordRound'), withEvent('sendPong')] },
      },
    },
  },
});

/** The size of the model, and its faults. */
const parameters = {
  pongers: integer({ min: 1, max: 4, says: 'how many pongers' }),
  rounds: integer({ min: 1, max: 3, says: 'how many rounds are played' }),
  tries: integer({ min: 1, max: 3, says: 'how many pings the pinger sends in a round' }),
  losses: integer({ min: 0, max: 3, says: 'how many messages may be lost' }),
  crashes: integer({ min: 0, max: 2, says: 'how many pongers may crash' }),
  patient: boolean({
    says: 'whether the pinger retries forever, in a network that may lose any message',
  }),
  accurate: boolean({ says: 'whether a timer fires only when a ponger has crashed' }),
};

/** One pinger, and the pongers. */
export const roles = ({ pongers, rounds, tries, patient }: ValuesOf<typeof parameters>) => {
  const ids = processIds('ponger', pongers);
  return {
    pinger: role(pinger, {
      input: { pongers: ids, rounds, tries: patient ? null : tries },
      stimuli: ['play'],
      awaits: {
        pongTimeout: ({ context }) => ids.filter((id) => !context.heard.includes(id)),
      },
    }),
    ponger: role(ponger, { count: pongers, durable: ['last'], symmetric: true }),
  };
};

type View = ViewOf<typeof roles>;

const { invariant, deadlockFree, leadsTo, reachable } = propertiesFor<typeof roles>();

const roundEnds = { whenever: isWaiting, eventually: (view: View) => !isWaiting(view) };
const roundNotes = { harm: 'a round never ends', source: 'Lamport 1994, §5' };

function isWaiting(view: View): boolean {
  return view.process('pinger').matches('waiting');
}

/**
 * A process checks whether others are up: the smallest protocol that shows the problems of
 * distributed systems.
 */
export const pingPong = defineProtocol({
  id: 'ping-pong',
  title: 'Ping-pong',
  about:
    "Ping-pong checks whether other processes are up: a pinger sends them a ping, and each ponger replies with a pong. That is enough to show what is hard about distributed systems. Messages are lost, replies are late, and the pinger can't tell a crashed process from a slow network. The first lessons of the lab use it.",
  parameters,
  sizes: {
    tiny: { pongers: 1, rounds: 2, tries: 2, losses: 1 },
    small: { pongers: 2, rounds: 2, tries: 2, losses: 2, crashes: 1 },
    medium: { pongers: 3, rounds: 2, tries: 2, losses: 1, crashes: 1 },
    large: { pongers: 3, rounds: 2, tries: 2, losses: 2, crashes: 1 },
    together: { pongers: 3, rounds: 1, tries: 1 },
    suspicious: { pongers: 1, rounds: 1, tries: 1, crashes: 1 },
    accurate: { pongers: 1, rounds: 1, tries: 1, crashes: 1, accurate: true },
    patient: { pongers: 1, rounds: 1, patient: true },
  },
  sizeDescriptions: {
    together: 'three pongers answer one ping each',
    suspicious: 'the pinger can mistake a slow ponger for a crashed one',
    accurate: 'a timer fires only if a ponger has crashed',
    patient: 'the pinger retries forever, and any message can be lost',
  },
  roles,
  // A pinger that retries forever would fill an unordered network with identical pings.
  network: ({ losses, patient }) =>
    patient
      ? { order: 'set', loss: { max: 'unbounded' } }
      : { order: 'unordered', ...(losses > 0 && { loss: { max: losses } }) },
  faults: ({ crashes }) => (crashes > 0 ? { crash: { roles: ['ponger'], max: crashes } } : {}),
  time: ({ accurate }) => ({ timeouts: accurate ? 'accurate' : 'nondeterministic' }),
  properties: {
    answered: invariant(
      'every ponger has received a ping of each completed round',
      (view) =>
        view
          .all('ponger')
          .every(({ context }) => context.last >= view.process('pinger').context.over),
      // A ponger that has lost its disk can't tell what it has received.
      { harm: 'a round skips a ponger', unlessFault: ['amnesia'] },
    ),

    neverStuck: deadlockFree(
      'the protocol stops only when the pinger has finished, given up or crashed',
      {
        harm: 'the pinger is stuck',
        ends: (view) => view.process('pinger').hasTag('end') || !view.process('pinger').alive,
      },
    ),

    suspectsOnlyCrashed: invariant(
      'the pinger gives up only when a ponger has crashed',
      (view) => (view.process('pinger').matches('suspecting') ? view.faults.crashes > 0 : true),
      { harm: 'the pinger gives up too early', asked: (_, counted) => counted.crashes },
    ),

    // Twice the same property, with different assumptions about the network.
    endsWeakly: leadsTo(
      'a round that has started eventually ends (weak fairness: a message that stays deliverable is eventually delivered)',
      roundEnds,
      { ...roundNotes, fairness: [weak('deliver'), weak('timeout'), weak('resume')] },
    ),

    endsStrongly: leadsTo(
      'a round that has started eventually ends (strong fairness: a message that is deliverable infinitely often is eventually delivered)',
      roundEnds,
      {
        ...roundNotes,
        fairness: [
          strong({ kind: 'deliver', message: 'ping' }),
          strong({ kind: 'deliver', message: 'pong' }),
          weak('timeout'),
          weak('resume'),
        ],
      },
    ),

    canFinish: reachable('every round is over', (view) =>
      view.process('pinger').matches('finished'),
    ),

    canFinishDespiteLoss: reachable(
      'every round is over although a message was lost',
      (view) =>
        view.process('pinger').matches('finished') &&
        // A patient pinger loses any number of messages, which aren't counted.
        view.parameters.patient !== true &&
        view.faults.drops > 0,
      { needs: ['drop'], asked: ({ patient }, counted) => patient || counted.drops },
    ),

    canSuspectCrashed: reachable(
      'the pinger has given up, and a ponger has crashed',
      (view) => view.process('pinger').matches('suspecting') && view.faults.crashes > 0,
      { needs: ['crash'], asked: (_, counted) => counted.crashes },
    ),

    canSuspectSlow: reachable(
      'the pinger has given up although every ponger is up and has answered',
      (view) =>
        view.process('pinger').matches('suspecting') &&
        (view.parameters.patient === true || view.faults.drops === 0) &&
        view.faults.crashes === 0 &&
        view
          .all('ponger')
          .every(({ context }) => context.last > view.process('pinger').context.over),
      { asked: ({ patient }, counted) => (patient || counted.drops) && counted.crashes },
    ),
  },
  expectations: ({ tries, losses, crashes, patient, accurate }) => {
    const asksAgain = !patient && tries > 1;
    return {
      ...(patient && { endsWeakly: 'violated' }),
      // A pinger that retries forever also retries a crashed ponger.
      ...(patient && crashes > 0 && { endsStrongly: 'violated' }),
      ...((!asksAgain || losses === 0) && { canFinishDespiteLoss: 'violated' }),
      ...((patient || crashes === 0) && { canSuspectCrashed: 'violated' }),
      ...((patient || accurate) && { canSuspectSlow: 'violated' }),
      // An accurate timer also fires if every ping or its answer is lost.
      ...(!patient && (!accurate || losses >= tries) && { suspectsOnlyCrashed: 'violated' }),
    };
  },
  promises: [
    { properties: ['answered', 'neverStuck'] },
    {
      asLongAs: 'timeouts are accurate, and not every try is lost',
      properties: ['suspectsOnlyCrashed'],
    },
    { asLongAs: 'the pinger gives up after some tries', properties: ['endsWeakly'] },
    {
      asLongAs: 'the pinger gives up after some tries, or no ponger crashes',
      properties: ['endsStrongly'],
    },
  ],
  mutations,
  looks,
  sentences,
  situations: { 'Drop the ping': ['stimulus play *', 'drop ping*'] },
});
