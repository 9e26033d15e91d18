import {
  broadcast,
  defineProtocol,
  integer,
  monitor,
  observer,
  processIds,
  role,
  weak,
  withEvent,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, emit, setup } from 'xstate';
import { possibleCrashes } from '../helpers/possible-faults.ts';
import type { VectorClock } from '../vector-clocks/spec.ts';
import { counted, countOf, firstDeliverable, isCausallyNext, numberOf } from './delivery.ts';
import type { Buffered } from './delivery.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';

/** A broadcast message. Only its clock matters here, not its content. */
type Message = {
  readonly type: 'message';
  /** The number of messages of each process that the sender had delivered, including this one. */
  readonly clock: VectorClock;
};

/** Identifies a message by its sender and the sender's sequence number, which starts at 1. */
export interface MessageName {
  readonly sender: ProcessId;
  readonly number: number;
}

/** Observed: a process has broadcast its message with this number, and delivered it to itself. */
type Broadcasted = { readonly type: 'broadcasted'; readonly number: number };

/** Observed: a process has delivered a message of another process. */
type Delivered = { readonly type: 'delivered' } & MessageName;

/** The context of a process. */
export interface ProcessContext {
  readonly self: ProcessId;
  readonly processes: readonly ProcessId[];
  /** How many broadcasts are left. The protocol sets no limit, but a check needs one. */
  readonly broadcasts: number;
  /** How many messages of each process have been delivered, including its own. */
  readonly clock: VectorClock;
  /** The buffered messages, in the order of `processes`, and then in the order of sending. */
  readonly held: readonly Buffered[];
  /** The buffered message to deliver next; `null` between steps. */
  readonly ready: Buffered | null;
}

/**
 * A process that broadcasts messages, and buffers those that arrive too early.
 *
 * Source: Birman, Schiper & Stephenson 1991, §5.1, rules 1 to 3.
 * Left out: changes of the group, and retransmission of lost messages.
 */
export const process = setup({
  types: {
    input: {} as Pick<ProcessContext, 'self' | 'processes' | 'broadcasts'>,
    context: {} as ProcessContext,
    events: {} as { type: 'broadcast' } | Received<Message>,
    emitted: {} as Sent<Message> | Broadcasted | Delivered,
  },
  guards: {
    hasMessagesLeft: ({ context }) => context.broadcasts > 0,
    // The network can duplicate messages.
    isNew: ({ context: { clock, held } }, message: Buffered) =>
      numberOf(message) > countOf(clock, message.from) &&
      !held.some((other) => isSame(other, message)),
    hasReady: ({ context }) => context.ready !== null,
    hasEmptyBuffer: ({ context }) => context.held.length === 0,
  },
  actions: {
    // Rule 1: a message carries the clock that already counts it.
    incrementOwn: assign({
      broadcasts: ({ context }) => context.broadcasts - 1,
      clock: ({ context: { clock, self } }) => counted(clock, self),
    }),
    observeBroadcast: emit(({ context: { clock, self } }) => ({
      type: 'broadcasted',
      number: countOf(clock, self),
    })),
    sendToOthers: broadcast(
      ({ context: { processes, self } }) => processes.filter((id) => id !== self),
      ({ context }) => ({ type: 'message', clock: context.clock }),
    ),
    // Rule 2: a message is buffered until the delivery condition is true.
    buffer: assign({
      held: ({ context: { processes, held } }, { from, clock }: Buffered) =>
        processes.flatMap((id) =>
          [...held, { from, clock }]
            .filter((message) => message.from === id)
            .sort((one, other) => numberOf(one) - numberOf(other)),
        ),
    }),
    findReady: assign({ ready: ({ context }) => firstDeliverable(context, isCausallyNext) }),
    observeDelivery: emit(({ context: { ready } }) => ({
      type: 'delivered',
      sender: ready?.from ?? '',
      number: ready === null ? 0 : numberOf(ready),
    })),
    // Rule 3.
    deliver: assign({
      held: ({ context: { held, ready } }) => held.filter((message) => message !== ready),
      clock: ({ context: { clock, ready } }) => (ready ? counted(clock, ready.from) : clock),
      ready: null,
    }),
  },
}).createMachine({
  id: 'process',
  context: ({ input }) => ({
    ...input,
    clock: Object.fromEntries(input.processes.map((id) => [id, 0])),
    held: [],
    ready: null,
  }),
  initial: 'clear',
  on: {
    broadcast: {
      guard: 'hasMessagesLeft',
      actions: ['incrementOwn', 'observeBroadcast', 'sendToOthers'],
    },
    message: {
      guard: withEvent('isNew'),
      target: '.holding',
      actions: [withEvent('buffer'), 'findReady'],
    },
  },
  states: {
    clear: {},
    // One delivery can make other buffered messages deliverable.
    holding: {
      always: [
        { guard: 'hasReady', actions: ['observeDelivery', 'deliver', 'findReady'] },
        { guard: 'hasEmptyBuffer', target: 'clear' },
      ],
    },
  },
});

function isSame(one: Buffered, other: Buffered): boolean {
  return one.from === other.from && numberOf(one) === numberOf(other);
}

/** A set of messages: their sequence numbers by sender, in ascending order. */
type Messages = Readonly<Record<ProcessId, readonly number[]>>;

/** The messages that each process has broadcast or delivered. */
type Known = Readonly<Record<ProcessId, Messages>>;

/**
 * Detects a message that is delivered before one that happened before it. It doesn't use the
 * clocks.
 *
 * One message happened before another if the sender of the second had broadcast or delivered the
 * first one.
 *
 * Source: Birman, Schiper & Stephenson 1991, the definition of causal delivery; Cachin, Guerraoui &
 * Rodrigues 2011, §3.9.
 */
const causalDelivery = observer<{
  readonly known: Known;
  /** For each message, by sender and sequence number: the messages that happened before it. */
  readonly before: Readonly<Record<ProcessId, readonly Messages[]>>;
}>(
  { known: {}, before: {} },
  {
    broadcasted: ({ known, before }, { from, number }: Received<Broadcasted>) => ({
      known: withName(known, from, { sender: from, number }),
      before: { ...before, [from]: [...(before[from] ?? []), known[from] ?? {}] },
    }),
    delivered: ({ known, before }, { from, sender, number }: Received<Delivered>) => {
      const earlier = Object.entries(before[sender]?.[number - 1] ?? {});
      const hasAll = earlier.every(([id, numbers]) =>
        numbers.every((one) => has(known, from, { sender: id, number: one })),
      );
      return hasAll && { known: withName(known, from, { sender, number }) };
    },
  },
  ['kept', 'broken'],
);

/** Detects a message that is delivered twice, or was never broadcast. */
const deliveredOnce = observer<{ readonly known: Known }>(
  { known: {} },
  {
    broadcasted: ({ known }, { from, number }: Received<Broadcasted>) => {
      return { known: withName(known, from, { sender: from, number }) };
    },
    delivered: ({ known }, { from, ...name }: Received<Delivered>) =>
      has(known, name.sender, name) &&
      !has(known, from, name) && { known: withName(known, from, name) },
  },
  ['kept', 'broken'],
);

/** Properties of each single delivery. */
const monitors = {
  causalDelivery: monitor(
    'a message is delivered after all messages that its sender had broadcast or delivered before it',
    causalDelivery,
    {
      harm: 'a message overtakes its cause',
      source: 'Birman, Schiper & Stephenson 1991; Cachin, Guerraoui & Rodrigues 2011, §3.9',
    },
  ),
  deliveredOnce: monitor(
    'a message is delivered once to each process, and only if it was broadcast',
    deliveredOnce,
    {
      harm: 'a message is delivered twice',
      source: 'Cachin, Guerraoui & Rodrigues 2011, §3.3, RB2 and RB3',
    },
  ),
};

function has(known: Known, process: ProcessId, { sender, number }: MessageName): boolean {
  return (known[process]?.[sender] ?? []).includes(number);
}

function withName(known: Known, process: ProcessId, { sender, number }: MessageName): Known {
  const messages = known[process] ?? {};
  const numbers = [...(messages[sender] ?? []), number].sort((one, other) => one - other);
  return { ...known, [process]: { ...messages, [sender]: numbers } };
}

/** The size of the model, and its faults. */
const parameters = {
  processes: integer({ min: 2, max: 4, default: 3, says: 'how many processes' }),
  broadcasts: integer({ min: 1, max: 4, says: 'how often each process broadcasts' }),
  duplicates: integer({ min: 0, max: 2, says: 'how many messages are duplicated in total' }),
  crashes: integer({ min: 0, max: 2, says: 'how many processes crash in total' }),
};

/** The processes, which are all alike. */
export const roles = ({ processes, broadcasts }: ValuesOf<typeof parameters>) => ({
  process: role(process, {
    count: processes,
    input: ({ id }) => ({ self: id, processes: processIds('process', processes), broadcasts }),
    stimuli: ['broadcast'],
    symmetric: true,
  }),
});

type View = ViewOf<typeof roles>;

type Process = ReturnType<typeof processesUp>[number];

function processesUp(view: View) {
  return view.all('process').filter(({ alive }) => alive);
}

function haveDeliveredTheSame(view: View): boolean {
  const up = processesUp(view);
  return up.every(({ context: { clock } }) =>
    up.every((other) =>
      Object.entries(clock).every(([id, count]) => other.context.clock[id] === count),
    ),
  );
}

function isAhead(one: Process, other: Process): boolean {
  return Object.entries(one.context.clock).some(
    ([id, count]) => count > (other.context.clock[id] ?? 0),
  );
}

/**
 * Causal broadcast: no process delivers a reply before the message it replies to. Vector clocks
 * show which messages are missing.
 */
export const causalBroadcast = defineProtocol({
  id: 'causal-broadcast',
  title: 'Causal broadcast',
  about:
    'Causal broadcast delivers every message before the replies to it, at every process. The network may reorder messages, so a process buffers a message until it has delivered everything that the sender had delivered or broadcast before it. Each message carries a vector clock, which counts these earlier broadcasts. A process compares that clock with its own to see whether the message has arrived too early.',
  source: 'Birman, Schiper & Stephenson 1991',
  parameters,
  sizes: {
    tiny: { processes: 3, broadcasts: 1 },
    small: { processes: 3, broadcasts: 1, duplicates: 1, crashes: 1 },
    medium: { processes: 3, broadcasts: 1, duplicates: 2, crashes: 1 },
    large: { processes: 3, broadcasts: 1, duplicates: 2, crashes: 2 },
    twice: { processes: 2, broadcasts: 2 },
  },
  sizeDescriptions: { twice: 'each process broadcasts twice' },
  roles,
  network: ({ duplicates }) => ({ order: 'unordered', duplication: { max: duplicates } }),
  // A process can crash during a broadcast, so that only some processes get the message.
  faults: ({ crashes }) => ({ crash: { max: crashes, cutsBroadcast: true } }),
  // Liveness properties of causal broadcast, and situations that can occur. Monitors check each
  // delivery.
  properties: ({ reachable, deadlockFree, leadsTo }) => ({
    allDeliver: leadsTo(
      'every message broadcast or delivered by one process is eventually delivered by all processes that are up',
      {
        whenever: (view) => !haveDeliveredTheSame(view),
        eventually: haveDeliveredTheSame,
      },
      {
        harm: 'a message is never delivered',
        source: 'Cachin, Guerraoui & Rodrigues 2011, §3.3, RB1 and RB4',
        fairness: [weak('deliver'), weak('resume')],
      },
    ),

    endsClear: deadlockFree('the protocol stops only when no message is buffered', {
      harm: 'a message stays buffered',
      ends: (view) => processesUp(view).every(({ context }) => context.held.length === 0),
    }),

    canHoldForSender: reachable(
      'a process buffers a message until an earlier one of the same sender arrives',
      (view) =>
        processesUp(view).some(({ context: { clock, held } }) =>
          held.some((message) => numberOf(message) > (clock[message.from] ?? 0) + 1),
        ),
    ),

    canHoldForOther: reachable(
      'a process buffers a reply until the message it replies to arrives',
      (view) =>
        processesUp(view).some(({ context: { clock, held } }) =>
          held.some((message) => numberOf(message) === (clock[message.from] ?? 0) + 1),
        ),
      { source: 'Birman, Schiper & Stephenson 1991, §5.1' },
    ),

    // Causal order is not a total order: each process delivers its own message first.
    canDifferInOrder: reachable(
      'two processes have each delivered a message that the other has not',
      (view) =>
        processesUp(view).some((one) =>
          processesUp(view).some((other) => isAhead(one, other) && isAhead(other, one)),
        ),
      { source: 'Birman, Schiper & Stephenson 1991' },
    ),

    canFinish: reachable(
      'every process has sent all its broadcasts and delivered every message',
      (view) =>
        view.messages.length === 0 &&
        haveDeliveredTheSame(view) &&
        processesUp(view).every(({ context }) => context.broadcasts === 0),
    ),
  }),
  monitors,
  expectations: ({ processes, broadcasts, crashes }, { faults }) => ({
    // No process forwards a message whose sender crashed during the broadcast.
    ...(possibleCrashes({ crashes }, faults).crashes > 0 &&
      faults.crash?.cutsBroadcast === true &&
      processes > 2 && { allDeliver: 'violated', endsClear: 'violated' }),
    ...(broadcasts === 1 && { canHoldForSender: 'violated' }),
    ...(processes === 2 && { canHoldForOther: 'violated' }),
  }),
  faultNote: (_, { faults }) =>
    faults.crash?.restart === true
      ? 'The protocol assumes that crashes are permanent: a restarted process has lost its clock, and would have to join as a new member.'
      : undefined,
  promises: [
    { properties: ['causalDelivery', 'deliveredOnce'] },
    {
      asLongAs: 'no process crashes and no message is lost',
      properties: ['allDeliver', 'endsClear'],
    },
  ],
  mutations,
  looks,
  sentences,
});
