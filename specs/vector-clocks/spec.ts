import {
  boolean,
  choice,
  defineProtocol,
  integer,
  processIds,
  role,
  send,
  withEvent,
} from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import { assign, setup } from 'xstate';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations/mutations.ts';
import { survivors } from './mutations/survivors.ts';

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
interface LoggedEvent {
  readonly clock: VectorClock;
  /** For a receipt, the event that sent the message; otherwise `null`. */
  readonly sentBy: EventName | null;
}

/** The durable data of a process. */
export interface Durable {
  readonly clock: VectorClock;
  /** Ghost variable: all events so far. No guard reads it. */
  readonly log: readonly LoggedEvent[];
  /** How many more times the process will act or send. Vector clocks need no limit, but a check does. */
  readonly rounds: number;
}

/**
 * A process with a vector clock. It has internal events, and sends and receives messages.
 *
 * Source: Mattern 1989; Fidge 1988.
 */
const process = setup({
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
      guard: 'hasMoreRounds',
      actions: ['countRound', 'countEvent', { type: 'logEvent', params: { sentBy: null } }],
    },
    send: {
      guard: 'hasMoreRounds',
      actions: [
        'countRound',
        'countEvent',
        { type: 'logEvent', params: { sentBy: null } },
        withEvent('sendMessage'),
      ],
    },
    message: { actions: [withEvent('merge'), 'countEvent', withEvent('logEvent')] },
  },
});

/** The size of the model, and its events. */
const parameters = {
  processes: integer({ min: 2, max: 4, says: 'how many processes' }),
  rounds: integer({ min: 1, max: 4, default: 2, says: 'how often each process acts or sends' }),
  crashes: integer({ min: 0, max: 2, says: 'how many crashes in total' }),
  addressed: boolean({ says: 'whether the label of a send names its receiver, as lessons need' }),
  smaller: choice(['strictly', 'or-equal'], {
    says: 'whether the strong clock condition takes an equal clock for a smaller one',
    legacy: 'or-equal',
  }),
};

/** The processes, which are all alike. */
export const roles = ({ processes, rounds, addressed }: ValuesOf<typeof parameters>) => {
  const ids = processIds('process', processes);
  return {
    process: role(process, {
      count: processes,
      input: ({ id }) => ({ self: id, processes: ids, rounds }),
      durable: ['clock', 'log', 'rounds'],
      symmetric: true,
      stimuli: ({ id }) => [
        'act',
        ...ids
          .filter((to) => to !== id)
          .map((to) => ({ type: 'send' as const, to, ...(addressed && { receiver: to }) })),
      ],
    }),
  };
};

/** The logs of all processes. */
type Logs = Readonly<Record<ProcessId, readonly LoggedEvent[]>>;

/** All events in the logs. */
function eventsIn(logs: Logs): readonly EventName[] {
  return Object.entries(logs).flatMap(([process, log]) =>
    log.map((_, index) => ({ process, number: index + 1 })),
  );
}

/**
 * Whether one event happened before another: a → b. It doesn't use the clocks.
 *
 * This is the case if `first` is linked to `second`, or happened before an event that is. An event is linked to the
 * previous one of its process, and a receipt to the event that sent the message.
 *
 * Source: Lamport 1978, the definition of "happened before".
 */
function happenedBefore(logs: Logs, first: EventName, second: EventName): boolean {
  return linkedTo(logs, second).some(
    (link) => isSame(link, first) || happenedBefore(logs, first, link),
  );
}

/** Whether one clock is smaller than another: no component is greater, and at least one is smaller. */
function isLess(first: VectorClock, second: VectorClock): boolean {
  return isAtMost(first, second) && !isAtMost(second, first);
}

function isEqual(first: VectorClock, second: VectorClock): boolean {
  return isAtMost(first, second) && isAtMost(second, first);
}

/** Whether no component of one clock is greater than in another. */
function isAtMost(first: VectorClock, second: VectorClock): boolean {
  return Object.entries(first).every(([id, known]) => known <= (second[id] ?? 0));
}

/** The clock of an event in the logs. */
function clockOf(logs: Logs, { process, number }: EventName): VectorClock {
  return logs[process]?.[number - 1]?.clock ?? {};
}

/** Whether two names identify the same event. */
function isSame(first: EventName, second: EventName): boolean {
  return first.process === second.process && first.number === second.number;
}

function linkedTo(logs: Logs, { process, number }: EventName): readonly EventName[] {
  const sentBy = logs[process]?.[number - 1]?.sentBy ?? null;
  return [
    ...(number > 1 ? [{ process, number: number - 1 }] : []),
    ...(sentBy === null ? [] : [sentBy]),
  ];
}

type View = ViewOf<typeof roles>;

function logsOf(view: View): Logs {
  return Object.fromEntries(view.all('process').map(({ id, context }) => [id, context.log]));
}

/** Whether a condition holds for all pairs of different events, in both orders. */
function ofAnyTwo(
  view: View,
  isTrue: (logs: Logs, first: EventName, second: EventName) => boolean,
): boolean {
  const logs = logsOf(view);
  const events = eventsIn(logs);
  return events.every((first) =>
    events.every((second) => isSame(first, second) || isTrue(logs, first, second)),
  );
}

function isConcurrent(logs: Logs, first: EventName, second: EventName): boolean {
  const [one, other] = [clockOf(logs, first), clockOf(logs, second)];
  return (
    !happenedBefore(logs, first, second) &&
    !happenedBefore(logs, second, first) &&
    !isLess(one, other) &&
    !isLess(other, one)
  );
}

/** The numbers of a vector clock, in the order of the processes: `[2, 0]`. */
export function clockText(clock: VectorClock): string {
  return `[${Object.values(clock).join(', ')}]`;
}

/** Vector clocks: timestamps that show exactly which events happened before which. */
export const vectorClocks = defineProtocol({
  id: 'vector-clocks',
  title: 'Vector clocks',
  about:
    'Vector clocks tell whether one event could have caused another. Each process counts its own events, and remembers what it knows of the counts of all others: one number per process. Every message carries these numbers, and the receiver takes the maximum of each. One event happened before another if and only if its clock is smaller. If neither clock is smaller, the events are concurrent. A single number, as in Lamport clocks, gives only half of this.',
  source: 'Mattern 1989; Fidge 1988',
  parameters,
  sizes: {
    tiny: { processes: 2, rounds: 2, crashes: 1 },
    small: { processes: 3, rounds: 1, crashes: 1 },
    medium: { processes: 2, rounds: 3, crashes: 1 },
    large: { processes: 2, rounds: 3, crashes: 2 },
  },
  roles,
  network: { order: 'unordered' },
  faults: ({ crashes }) => ({ crash: { max: crashes, restart: true } }),
  // What vector clocks guarantee, and situations that can occur. The properties compare all pairs of events, in both
  // orders.
  properties: ({ invariant, stepInvariant, reachable }) => ({
    clockCondition: invariant(
      'if one event happened before another, its clock is smaller',
      (view) =>
        ofAnyTwo(
          view,
          (logs, a, b) => !happenedBefore(logs, a, b) || isLess(clockOf(logs, a), clockOf(logs, b)),
        ),
      {
        harm: 'a clock contradicts causality',
        source: 'Mattern 1989; Fidge 1988: a → b implies V(a) < V(b)',
      },
    ),

    // The converse, which Lamport clocks don't satisfy.
    strongClockCondition: invariant(
      'if the clock of one event is smaller than that of another, it happened before it',
      (view) => {
        const isSmaller = view.parameters.smaller === 'strictly' ? isLess : isAtMost;
        return ofAnyTwo(
          view,
          (logs, a, b) =>
            !isSmaller(clockOf(logs, a), clockOf(logs, b)) || happenedBefore(logs, a, b),
        );
      },
      {
        harm: 'clocks order unrelated events',
        source: 'Mattern 1989; Fidge 1988: V(a) < V(b) implies a → b',
      },
    ),

    distinctClocks: invariant(
      'no two events have the same clock',
      (view) => ofAnyTwo(view, (logs, a, b) => !isEqual(clockOf(logs, a), clockOf(logs, b))),
      { harm: 'two events share a clock' },
    ),

    neverBack: stepInvariant(
      'no clock decreases, even if a process restarts',
      (before, after) => {
        const later = after.all('process');
        return before.all('process').every(({ context }, index) => {
          const clock = later[index]?.context.clock ?? {};
          return Object.entries(context.clock).every(([id, known]) => known <= (clock[id] ?? 0));
        });
      },
      { harm: 'a clock goes back', source: 'Mattern 1989' },
    ),

    // The other properties compare the events in the logs, so they say nothing about one that is missing there.
    countsEvents: invariant(
      "a process's own component is at most the number of its events",
      (view) =>
        view
          .all('process')
          .every(({ id, context: { clock, log } }) => (clock[id] ?? 0) <= log.length),
    ),

    canBeConcurrent: reachable(
      'two events are concurrent: neither clock is smaller than the other',
      (view) => !ofAnyTwo(view, (logs, a, b) => !isConcurrent(logs, a, b)),
    ),

    canRelay: reachable(
      'a process knows of an event at another process that never sent it a message',
      (view) =>
        view.all('process').some(({ id, context }) => {
          const heardFrom = context.log.map(({ sentBy }) => sentBy?.process);
          return Object.entries(context.clock).some(
            ([other, known]) => other !== id && known > 0 && !heardFrom.includes(other),
          );
        }),
    ),

    canOvertake: reachable(
      'a process receives two messages of the same sender in the wrong order',
      (view) =>
        view
          .all('process')
          .some(({ id, context }) =>
            view
              .inFlight('message')
              .some(
                ({ to, sentBy }) =>
                  to === id &&
                  context.log.some(
                    (event) =>
                      event.sentBy?.process === sentBy.process &&
                      event.sentBy.number > sentBy.number,
                  ),
              ),
          ),
    ),

    canGoOn: reachable(
      'after a crash every process is up again, and has received a message',
      (view) =>
        view.faults.crashes > 0 &&
        view
          .all('process')
          .every(
            ({ alive, context }) => alive && context.log.some(({ sentBy }) => sentBy !== null),
          ),
      { asked: (_, counted) => counted.crashes },
    ),
  }),
  expectations: ({ processes, rounds, crashes }) => ({
    // This needs a third process that relays a message.
    ...(processes === 2 && { canRelay: 'violated' }),
    ...(crashes === 0 && { canGoOn: 'violated' }),
    ...(rounds === 1 && { canOvertake: 'violated' }),
  }),
  promises: [
    {
      asLongAs: 'processes keep their clocks through a crash',
      properties: ['clockCondition', 'strongClockCondition', 'distinctClocks', 'neverBack'],
    },
  ],
  mutations,
  survivors,
  looks,
  sentences,
});
