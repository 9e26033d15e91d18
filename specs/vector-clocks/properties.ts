import { propertiesFor, type ProcessId, type ViewOf } from 'faultline';
import type { EventName, LoggedEvent, VectorClock } from './chart.ts';
import type { roles } from './model.ts';

const { invariant, stepInvariant, reachable } = propertiesFor<typeof roles>();

/**
 * What vector clocks guarantee, and situations that can occur. The properties compare all pairs of
 * events, in both orders.
 */
export const properties = {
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
    (view) =>
      ofAnyTwo(
        view,
        (logs, a, b) => !isLess(clockOf(logs, a), clockOf(logs, b)) || happenedBefore(logs, a, b),
      ),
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

  // The other properties compare the events in the logs, so they say nothing about one that is
  // missing there.
  countsEvents: invariant(
    "a process's own component is at most the number of its events, unless a log is lost",
    (view) =>
      view
        .all('process')
        .every(({ id, context: { clock, log } }) => (clock[id] ?? 0) <= log.length),
    { unlessFault: ['amnesia'] },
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
                    event.sentBy?.process === sentBy.process && event.sentBy.number > sentBy.number,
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
        .every(({ alive, context }) => alive && context.log.some(({ sentBy }) => sentBy !== null)),
    { needs: ['restart'], asked: (_, counted) => counted.crashes },
  ),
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
 * This is the case if `first` is linked to `second`, or happened before an event that is. An event
 * is linked to the previous one of its process, and a receipt to the event that sent the message.
 *
 * Source: Lamport 1978, the definition of "happened before".
 */
function happenedBefore(logs: Logs, first: EventName, second: EventName): boolean {
  const earlier = [...linkedTo(logs, second)];
  for (const event of earlier) {
    if (isSame(event, first)) return true;
    // A process that has lost its log reuses the names of events, so the links can form a cycle.
    earlier.push(
      ...linkedTo(logs, event).filter((link) => !earlier.some((known) => isSame(known, link))),
    );
  }
  return false;
}

/**
 * Whether one clock is smaller than another: no component is greater, and at least one is smaller.
 */
export function isLess(first: VectorClock, second: VectorClock): boolean {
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
  const one = clockOf(logs, first);
  const other = clockOf(logs, second);
  return (
    !happenedBefore(logs, first, second) &&
    !happenedBefore(logs, second, first) &&
    !isLess(one, other) &&
    !isLess(other, one)
  );
}
