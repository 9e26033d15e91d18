import { monitor, observer, type ProcessId } from '#faultline';
import { shape } from '#faultline/internal';
import { fieldChecker } from '../helpers/observations.ts';
import { causesOf, linked, type Links, type Stamped } from '../lamport-clocks/monitors.ts';
import type { VectorClock } from './chart.ts';
import { isLess } from './properties.ts';

/** An event with the clock that the implementation has given it. */
interface Event {
  readonly process: ProcessId;
  readonly clock: VectorClock;
  /** How many events of each process are this one or happened before it. */
  readonly past: VectorClock;
}

const isVector = (clock: unknown) =>
  /Array|Object/.test(Object.prototype.toString.call(clock)) &&
  Object.values(clock ?? {}).every(Number.isFinite);

const checkClock = fieldChecker({ clock: shape.where('a record or a list of numbers', isVector) });

/**
 * A monitor that compares each new event with all earlier ones. Cost: quadratic in the number of
 * events.
 */
const comparing = (fits: (earlier: Event, later: Event, isCause: boolean) => boolean) =>
  observer<Links<Event> & { readonly events: readonly Event[] }>(
    { latest: {}, sent: {}, events: [] },
    {
      stamped: (memory, observation: Stamped<VectorClock>) => {
        checkClock(observation);
        const { from: process, clock } = observation;
        const past: Record<ProcessId, number> = {};
        for (const cause of causesOf(memory, observation)) {
          for (const [id, count] of Object.entries(cause.past))
            past[id] = Math.max(past[id] ?? 0, count);
        }
        past[process] = (past[process] ?? 0) + 1;
        const event = { process, clock, past };
        const isCause = (one: Event) => (one.past[one.process] ?? 0) <= (past[one.process] ?? 0);
        return (
          memory.events.every((one) => fits(one, event, isCause(one))) && {
            ...linked(memory, observation, event),
            events: [...memory.events, event],
          }
        );
      },
    },
  );

/**
 * The clock conditions, for any implementation of a vector clock. Its processes observe what they
 * observe for `clockMonitors` of Lamport clocks, but `clock` is a record or a list of numbers. A
 * missing entry counts as 0.
 */
export const vectorClockMonitors = {
  clockCondition: monitor(
    'if one event happened before another, its clock is smaller',
    comparing((earlier, later, isCause) => !isCause || isLess(earlier.clock, later.clock)),
    { harm: 'a clock contradicts causality', source: 'Mattern 1989; Fidge 1988' },
  ),
  strongClockCondition: monitor(
    'if the clock of one event is smaller than that of another, it happened before it',
    comparing(
      (earlier, later, isCause) =>
        !isLess(later.clock, earlier.clock) && (isCause || !isLess(earlier.clock, later.clock)),
    ),
    { harm: 'clocks order unrelated events', source: 'Mattern 1989; Fidge 1988' },
  ),
};
