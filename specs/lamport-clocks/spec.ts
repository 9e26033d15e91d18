import {
  broadcast,
  defineProtocol,
  integer,
  monitor,
  observer,
  processIds,
  reply,
  role,
  weak,
  withEvent,
  type Envelope,
  type ProcessId,
  type Received,
  type Sent,
  type ValuesOf,
  type ViewOf,
} from '#faultline';
import { and, assign, emit, setup } from 'xstate';
import { looks, printer, sentences } from './lab/looks.ts';
import { mutations } from './mutations/mutations.ts';
import { survivors } from './mutations/survivors.ts';

/** To all other processes: I want to enter. They put the request into their queues. (rule 1) */
type Request = { readonly type: 'request'; readonly clock: number };

/** The reply: your request is in my queue. (rule 2) */
type Acknowledgement = { readonly type: 'acknowledgement'; readonly clock: number };

/** To all other processes: I have left, so remove my request from your queues. (rules 3 and 4) */
type Release = { readonly type: 'release'; readonly clock: number };

/** All messages of Lamport's mutual exclusion algorithm; `clock` is the timestamp. */
type Message = Request | Acknowledgement | Release;

/** Observed: an event of a process, with its clock value. */
type Happened = {
  readonly type: 'happened';
  readonly at: number;
  /** The timestamp of the message, if the event is its receipt. */
  readonly sentAt?: number;
};

/** The context of a process. */
export interface ProcessContext {
  readonly self: ProcessId;
  /** All processes, including `self`. If two timestamps are equal, the process that comes first has the smaller one. */
  readonly processes: readonly ProcessId[];
  /** How many more times the process will enter. The protocol sets no limit, but a check needs one. */
  readonly rounds: number;
  /** The logical clock: the number of the latest event. */
  readonly clock: number;
  /** The request queue: the timestamp of each process's request; `null` if it has none. */
  readonly queue: Readonly<Record<ProcessId, number | null>>;
  /** The processes that have acknowledged its request, in the order of `processes`. It is a set. */
  readonly acknowledged: readonly ProcessId[];
}

/**
 * A process with a logical clock that repeatedly enters the critical section.
 *
 * Source: Lamport 1978, the implementation rules IR1 and IR2, and rules 1 to 5 of the algorithm. Receiving a request and
 * acknowledging it are one event.
 * Differs: rule 5(ii) accepts any later message from each other process. Here, only an acknowledgment counts, as in
 * Merz, LamportMutex.tla. It is always later than the request.
 */
const process = setup({
  types: {
    input: {} as Pick<ProcessContext, 'self' | 'processes' | 'rounds'>,
    context: {} as ProcessContext,
    events: {} as { type: 'want' | 'exit' } | Received<Message>,
    emitted: {} as Sent<Message> | Happened,
  },
  guards: {
    hasMoreRounds: ({ context }) => context.rounds > 0,
    // Rule 5(i): its own request comes before all others in the queue.
    isFirstInQueue: ({ context }) =>
      othersOf(context).every((other) => isBefore(context, context.self, other)),
    // Rule 5(ii).
    isAcknowledgedByAll: ({ context }) =>
      context.acknowledged.length === context.processes.length - 1,
  },
  actions: {
    // IR1: the clock is incremented between any two events.
    advanceClock: assign({ clock: ({ context }) => context.clock + 1 }),
    // IR2: the receipt of a message is later than its timestamp, and later than all earlier events of the process.
    advanceClockPast: assign({
      clock: ({ context }, { clock }: Message) => Math.max(context.clock, clock) + 1,
    }),
    observe: emit(({ context }) => ({ type: 'happened', at: context.clock })),
    observeReceipt: emit(({ context }, { clock }: Message) => ({
      type: 'happened',
      at: context.clock,
      sentAt: clock,
    })),
    countRound: assign({ rounds: ({ context }) => context.rounds - 1 }),
    queueOwnRequest: assign({
      queue: ({ context }) => ({ ...context.queue, [context.self]: context.clock }),
      acknowledged: [],
    }),
    removeOwnRequest: assign({
      queue: ({ context }) => ({ ...context.queue, [context.self]: null }),
      acknowledged: [],
    }),
    queueRequest: assign({
      queue: ({ context }, { from, clock }: Received<Message>) => ({
        ...context.queue,
        [from]: clock,
      }),
    }),
    removeRequest: assign({
      queue: ({ context }, { from }: Received<Message>) => ({ ...context.queue, [from]: null }),
    }),
    recordAcknowledgement: assign({
      acknowledged: ({ context }, { from }: Received<Message>) =>
        context.processes.filter((id) => id === from || context.acknowledged.includes(id)),
    }),
    sendRequest: broadcast(
      ({ context }) => othersOf(context),
      ({ context }) => ({ type: 'request', clock: context.clock }),
    ),
    acknowledge: reply(({ context }) => ({ type: 'acknowledgement', clock: context.clock })),
    sendRelease: broadcast(
      ({ context }) => othersOf(context),
      ({ context }) => ({ type: 'release', clock: context.clock }),
    ),
  },
}).createMachine({
  id: 'process',
  meta: { faultline: { mainPath: ['requesting', 'critical'] } },
  context: ({ input }) => ({
    ...input,
    clock: 0,
    queue: Object.fromEntries(input.processes.map((id) => [id, null])),
    acknowledged: [],
  }),
  initial: 'idle',
  on: {
    request: {
      actions: [
        withEvent('advanceClockPast'),
        withEvent('observeReceipt'),
        withEvent('queueRequest'),
        'acknowledge',
      ],
    },
    acknowledgement: {
      actions: [
        withEvent('advanceClockPast'),
        withEvent('observeReceipt'),
        withEvent('recordAcknowledgement'),
      ],
    },
    release: {
      actions: [
        withEvent('advanceClockPast'),
        withEvent('observeReceipt'),
        withEvent('removeRequest'),
      ],
    },
  },
  states: {
    idle: {
      on: {
        want: {
          guard: 'hasMoreRounds',
          target: 'requesting',
          actions: ['countRound', 'advanceClock', 'observe', 'queueOwnRequest', 'sendRequest'],
        },
      },
    },
    // Rule 5: a process decides on its own whether it can enter.
    requesting: {
      always: { guard: and(['isFirstInQueue', 'isAcknowledgedByAll']), target: 'critical' },
    },
    critical: {
      on: {
        exit: {
          target: 'idle',
          actions: ['advanceClock', 'observe', 'removeOwnRequest', 'sendRelease'],
        },
      },
    },
  },
});

function othersOf({ processes, self }: ProcessContext): readonly ProcessId[] {
  return processes.filter((id) => id !== self);
}

/**
 * The total order ⇒ of requests: by timestamp, and then by process.
 *
 * @returns Whether the request of `first` comes before any request of `second`.
 */
function isBefore(
  { queue, processes }: Pick<ProcessContext, 'queue' | 'processes'>,
  first: ProcessId,
  second: ProcessId,
): boolean {
  const earlier = queue[first] ?? null;
  const later = queue[second] ?? null;
  if (earlier === null || later === null) return earlier !== null;
  return (
    earlier < later || (earlier === later && processes.indexOf(first) < processes.indexOf(second))
  );
}

/**
 * The clock condition, checked by an observer of all events: a → b ⇒ C(a) < C(b).
 *
 * The happened-before relation consists of two kinds of links, and each has a condition. C1: an event is later than the
 * previous one of the same process. C2: receiving a message is later than sending it.
 *
 * Source: Lamport 1978, C1 and C2.
 */
const clockCondition = observer<{
  /** The clock value of the latest event of each process. */
  readonly latest: Readonly<Record<ProcessId, number>>;
}>(
  { latest: {} },
  {
    happened: ({ latest }, { from, at, sentAt = 0 }: Received<Happened>) =>
      at > Math.max(latest[from] ?? 0, sentAt) && { latest: { ...latest, [from]: at } },
  },
  ['kept', 'broken'],
);

/** The size of the model. */
const parameters = {
  processes: integer({ min: 2, max: 4, says: 'how many processes' }),
  rounds: integer({ min: 1, max: 4, says: 'how often each process requests the critical section' }),
  clocks: integer({ min: 0, max: 99, says: 'the highest clock value explored; 0 means no bound' }),
};

/** The processes. They are not symmetric, because the first one wins if timestamps are equal. */
export const roles = ({ processes, rounds }: ValuesOf<typeof parameters>) => ({
  process: role(process, {
    count: processes,
    input: ({ id }) => ({ self: id, processes: processIds('process', processes), rounds }),
    stimuli: ['want', 'exit'],
  }),
});

type View = ViewOf<typeof roles>;

type Process = ReturnType<typeof processesOf>[number];

const kinds = ['request', 'acknowledgement', 'release'] as const;

function processesOf(view: View) {
  return view.all('process');
}

function isInside(process: Process): boolean {
  return process.matches('critical');
}

function waitingIn(view: View): readonly Process[] {
  return processesOf(view).filter((process) => process.matches('requesting'));
}

/** The timestamp of its own request; 0 if it has none. */
function stampOf({ id, context }: Process): number {
  return context.queue[id] ?? 0;
}

function hasAskedBefore(one: Process, other: Process): boolean {
  const { processes } = one.context;
  const isFirst = processes.indexOf(one.id) < processes.indexOf(other.id);
  return stampOf(one) < stampOf(other) || (stampOf(one) === stampOf(other) && isFirst);
}

/** The processes whose request no other process has received yet. Such requests are concurrent. */
function unheardOf(view: View): readonly Process[] {
  const requests = view.inFlight('request');
  return waitingIn(view).filter(
    ({ id, context }) =>
      requests.filter(({ from }) => from === id).length === context.processes.length - 1,
  );
}

function haveOwnChannels(messages: readonly Envelope[]): boolean {
  return new Set(messages.map(({ from, to }) => `${from} ${to}`)).size === messages.length;
}

/** Lamport's logical clocks, and the mutual exclusion algorithm that he builds with them. */
export const lamportClocks = defineProtocol({
  id: 'lamport-clocks',
  title: 'Lamport clocks and mutual exclusion',
  about:
    "Lamport clocks order events in a system without a common clock. Each process counts its own events. Every message carries the count of its sender, and the receiver sets its own count past it. So an event has a greater number than every event that could have caused it. The converse is false: two events that don't know of each other can have any order.",
  source: 'Lamport 1978',
  parameters,
  sizes: {
    tiny: { processes: 2, rounds: 2 },
    small: { processes: 3, rounds: 1 },
    medium: { processes: 3, rounds: 2, clocks: 8 },
    large: { processes: 3, rounds: 2, clocks: 9 },
  },
  roles,
  // No message is lost, and messages between two processes arrive in order.
  network: { order: 'fifo' },
  // Three processes with two rounds have too many states to explore them all. The bound covers all states up to this
  // clock value.
  constraint: (view) => {
    const { clocks } = view.parameters;
    return clocks === 0 || view.all('process').every(({ context }) => context.clock <= clocks);
  },
  // What mutual exclusion with logical clocks guarantees, and situations that can occur. A monitor checks the clocks.
  properties: ({ invariant, reachable, deadlockFree, leadsTo }) => ({
    mutex: invariant(
      'at most one process is in the critical section',
      (view) => processesOf(view).filter(isInside).length <= 1,
      { harm: 'two processes enter at once', source: 'Lamport 1978, condition I' },
    ),

    // This compares timestamps. Since the clock condition holds, it also respects the happened-before relation.
    inOrder: invariant(
      'a process in the critical section requested it before every waiting process',
      (view) =>
        processesOf(view)
          .filter(isInside)
          .every((inside) => waitingIn(view).every((waiting) => hasAskedBefore(inside, waiting))),
      { harm: 'a process jumps the queue', source: 'Lamport 1978, condition II' },
    ),

    // Differs: the source allows three messages in a channel, one of each kind. This property is the reason.
    boundedNetwork: invariant(
      'at most one message of each kind is in flight from one process to another',
      (view) => kinds.every((kind) => haveOwnChannels(view.inFlight(kind))),
      { harm: 'messages pile up', source: 'Merz, LamportMutex.tla, BoundedNetwork' },
    ),

    neverStuck: deadlockFree('the protocol stops only when no process waits', {
      harm: 'a process waits forever',
      ends: (view) => waitingIn(view).length === 0,
    }),

    // It is enough to check that at some point no process is waiting: then all of them have entered.
    noStarvation: leadsTo(
      'every waiting process eventually enters, provided that every process that enters also leaves',
      {
        whenever: (view) => waitingIn(view).length > 0,
        eventually: (view) => waitingIn(view).length === 0,
      },
      {
        harm: 'a process waits forever',
        source: 'Lamport 1978, condition III',
        fairness: [weak('deliver'), weak({ kind: 'stimulus', event: 'exit' })],
      },
    ),

    // The clock condition says nothing about an event that its monitor doesn't see.
    allObserved: invariant('the clock condition is checked for every event', (view) => {
      const observer = view.monitor('clockCondition');
      const latest = new Map(Object.entries(observer.context.latest ?? {}));
      return (
        observer.matches('broken') ||
        processesOf(view).every(({ id, context }) => context.clock <= Number(latest.get(id) ?? 0))
      );
    }),

    canFinish: reachable(
      'every process has completed all its rounds',
      (view) =>
        processesOf(view).every(
          (process) => process.matches('idle') && process.context.rounds === 0,
        ),
      { asked: ({ clocks }) => clocks === 0 },
    ),

    canQueue: reachable(
      'one process is in the critical section, and all others wait behind it',
      (view) =>
        processesOf(view).some(isInside) &&
        waitingIn(view).length === view.parameters.processes - 1,
    ),

    canTie: reachable('two processes send requests with the same timestamp', (view) =>
      unheardOf(view).some((one) =>
        unheardOf(view).some((other) => one.id !== other.id && stampOf(one) === stampOf(other)),
      ),
    ),

    // The converse of the clock condition is false: C(a) < C(b) doesn't mean that a happened before b.
    canDifferUnrelated: reachable(
      'two concurrent requests have different timestamps',
      (view) =>
        unheardOf(view).some((one) =>
          unheardOf(view).some((other) => stampOf(one) !== stampOf(other)),
        ),
      { source: 'Lamport 1978, after the clock condition' },
    ),
  }),
  monitors: {
    clockCondition: monitor(
      'an event has a greater clock value than all events that happened before it',
      clockCondition,
      { harm: 'a clock contradicts causality', source: 'Lamport 1978, C1 and C2' },
    ),
  },
  // With two processes and one round, a process that has not received a request sends its own with the same timestamp.
  expectations: ({ processes, rounds }) =>
    processes === 2 && rounds === 1 ? { canDifferUnrelated: 'violated' } : {},
  promises: [
    { properties: ['clockCondition'] },
    { asLongAs: 'channels deliver in order', properties: ['mutex', 'inOrder'] },
    {
      asLongAs: 'no process crashes and no message is lost',
      properties: ['noStarvation', 'neverStuck'],
    },
  ],
  mutations,
  survivors,
  looks,
  sentences,
  resource: printer,
});
