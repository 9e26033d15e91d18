import { send, withEvent } from 'faultline';
import type { ProcessId, Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

/**
 * A process with a vector clock. It has internal events, and sends and receives messages.
 *
 * Source: Mattern 1989; Fidge 1988.
 */
export const process = setup({
  types: {
    input: {} as {
      readonly self: ProcessId;
      readonly processes: readonly ProcessId[];
      readonly rounds: number;
      /** The durable data that a restarted process finds. */
      readonly recovered?: Durable;
    },
    context: {} as Durable & { readonly self: ProcessId },
    events: {} as { type: 'act' } | { type: 'send'; readonly to: ProcessId } | Received<Message>,
    emitted: {} as Sent<Message>,
  },
  guards: {
    hasMoreRounds: ({ context }) => context.rounds > 0,
  },
  actions: {
    countRound: assign({ rounds: ({ context }) => context.rounds - 1 }),
    // Every event increments the component of its own process.
    countEvent: assign({
      clock: ({ context: { clock, self } }) => ({ ...clock, [self]: (clock[self] ?? 0) + 1 }),
    }),
    // Takes the maximum of each component.
    merge: assign({
      clock: ({ context: { clock } }, message: Received<Message>) =>
        Object.fromEntries(
          Object.entries(clock).map(([id, known]) => [id, Math.max(known, message.clock[id] ?? 0)]),
        ),
    }),
    logEvent: assign({
      log: ({ context: { log, clock } }, { sentBy }: { sentBy: EventName | null }) => [
        ...log,
        { clock, sentBy },
      ],
    }),
    sendMessage: send(
      (_, { to }: { to: ProcessId }) => to,
      ({ context: { self, clock, log } }) => ({
        type: 'message',
        clock,
        sentBy: { process: self, number: log.length },
      }),
    ),
  },
}).createMachine({
  id: 'process',
  context: ({ input: { self, processes, rounds, recovered } }) => ({
    self,
    clock: recovered?.clock ?? Object.fromEntries(processes.map((id) => [id, 0])),
    log: recovered?.log ?? [],
    rounds: recovered?.rounds ?? rounds,
  }),
  on: {
    act: {
      description: 'add 1 to its own component of the clock',
      guard: 'hasMoreRounds',
      actions: ['countRound', 'countEvent', { type: 'logEvent', params: { sentBy: null } }],
    },
    send: {
      description: 'add 1 to its own component of the clock',
      guard: 'hasMoreRounds',
      actions: [
        'countRound',
        'countEvent',
        { type: 'logEvent', params: { sentBy: null } },
        withEvent('sendMessage'),
      ],
    },
    message: {
      description: 'take the maximum of both clocks in each component, then add 1 to its own',
      actions: [withEvent('merge'), 'countEvent', withEvent('logEvent')],
    },
  },
});

/** A vector clock: the number of known events of each process. */
export type VectorClock = Readonly<Record<ProcessId, number>>;

/** Identifies an event by its process and its sequence number, which starts at 1. */
export interface EventName {
  readonly process: ProcessId;
  readonly number: number;
}

/** Any message between two processes. Only its timestamp matters here. */
type Message = {
  readonly type: 'message';
  readonly clock: VectorClock;
  /** Ghost variable: the event that sends the message. No process reads it. */
  readonly sentBy: EventName;
};

/** An event as the properties see it: its clock, and the event it is linked to. */
export interface LoggedEvent {
  readonly clock: VectorClock;
  /** For a receipt, the event that sent the message; otherwise `null`. */
  readonly sentBy: EventName | null;
}

/** The durable data of a process. */
export interface Durable {
  readonly clock: VectorClock;
  /** Ghost variable: all events so far. No guard reads it. */
  readonly log: readonly LoggedEvent[];
  /**
   * How many more times the process will act or send. Vector clocks need no limit, but a check
   * does.
   */
  readonly rounds: number;
}
