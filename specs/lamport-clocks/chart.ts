import { broadcast, reply, withEvent } from 'faultline';
import type { ProcessId, Received, Sent } from 'faultline';
import { and, assign, emit, setup } from 'xstate';

/**
 * A process with a logical clock that repeatedly enters the critical section.
 *
 * Source: Lamport 1978, the implementation rules IR1 and IR2, and rules 1 to 5 of the algorithm.
 * Receiving a request and acknowledging it are one event.
 * Differs: rule 5(ii) accepts any later message from each other process. Here, only an
 * acknowledgment counts, as in Merz, LamportMutex.tla.
 */
export const process = setup({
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
    // IR2: the receipt of a message is later than its timestamp, and later than all earlier events
    // of the process.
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
    // Rule 5(ii): only a message that is later than the request counts. A duplicate can be earlier.
    recordAcknowledgement: assign({
      acknowledged: ({ context }, { from, clock }: Received<Message>) =>
        clock > (context.queue[context.self] ?? 0)
          ? acknowledgedWith(context, from)
          : context.acknowledged,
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
      description: 'max(clock, stamp) + 1, enqueue the request',
      actions: [
        withEvent('advanceClockPast'),
        withEvent('observeReceipt'),
        withEvent('queueRequest'),
        'acknowledge',
      ],
    },
    acknowledgement: {
      description: 'max(clock, stamp) + 1',
      actions: [
        withEvent('advanceClockPast'),
        withEvent('observeReceipt'),
        withEvent('recordAcknowledgement'),
      ],
    },
    release: {
      description: 'max(clock, stamp) + 1, dequeue',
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
          description: 'clock + 1, enqueue',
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
          description: 'clock + 1, dequeue',
          target: 'idle',
          actions: ['advanceClock', 'observe', 'removeOwnRequest', 'sendRelease'],
        },
      },
    },
  },
});

/** The processes that have acknowledged a request, with one more. */
export function acknowledgedWith(
  { processes, acknowledged }: ProcessContext,
  sender: ProcessId,
): readonly ProcessId[] {
  return processes.filter((id) => id === sender || acknowledged.includes(id));
}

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

/** To all other processes: I want to enter. They put the request into their queues. (rule 1) */
type Request = { readonly type: 'request'; readonly clock: number };

/** The reply: your request is in my queue. (rule 2) */
type Acknowledgement = { readonly type: 'acknowledgement'; readonly clock: number };

/** To all other processes: I have left, so remove my request from your queues. (rules 3 and 4) */
type Release = { readonly type: 'release'; readonly clock: number };

/** All messages of Lamport's mutual exclusion algorithm; `clock` is the timestamp. */
type Message = Request | Acknowledgement | Release;

/** Observed: an event of a process, with its clock value. */
export type Happened = {
  readonly type: 'happened';
  readonly at: number;
  /** The timestamp of the message, if the event is its receipt. */
  readonly sentAt?: number;
};

/** The context of a process. */
export interface ProcessContext {
  readonly self: ProcessId;
  /**
   * All processes, including `self`. If two timestamps are equal, the process that comes first has
   * the smaller one.
   */
  readonly processes: readonly ProcessId[];
  /**
   * How many more times the process will enter. The protocol sets no limit, but a check needs one.
   */
  readonly rounds: number;
  /** The logical clock: the number of the latest event. */
  readonly clock: number;
  /** The request queue: the timestamp of each process's request; `null` if it has none. */
  readonly queue: Readonly<Record<ProcessId, number | null>>;
  /** The processes that have acknowledged its request, in the order of `processes`. It is a set. */
  readonly acknowledged: readonly ProcessId[];
}
