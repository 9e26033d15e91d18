/**
 * A zone doesn't know where a second begins, so some comparisons of whole seconds are guessed. This file finds real
 * times at which the guesses are right.
 */
import { startTime } from '../../protocol/clock-time.ts';
import type { AnsweredTest, ZoneVariable } from './cases.ts';
import { startOfSecond, type Terms } from './terms.ts';
import { nowIndex, type Update, type Zone } from './zone.ts';

/** A position in a run through zones: the points of a zone at which the run takes its next step, or ends. */
export interface GuessedWaypoint {
  readonly node: { readonly discrete: { readonly variables: readonly ZoneVariable[] } };
  readonly zone: Zone;
  readonly guesses?: readonly AnsweredTest[] | undefined;
  /** How long the run waits after the previous step. Only set if guessed comparisons need an exact time. */
  readonly waitMs?: number;
  readonly next?: { readonly edge: Update; readonly waypoint: GuessedWaypoint };
}

/**
 * The time at which a run reaches a waypoint. It is moved later until all bounds and guessed comparisons are satisfied.
 */
interface Moment {
  time: number;
}

/** The value of a variable during a run: the time of some waypoint, plus a constant. */
interface Reading {
  readonly moment: Moment;
  readonly offset: number;
}

/** The most passes over a run to fit its times. Guesses that contradict each other would postpone its steps forever. */
const sweepsMax = 12;

/**
 * Fixes the waits of a run, so that each step happens at the earliest time at which all guessed comparisons are right.
 * Undefined if no such times were found.
 *
 * @param unit - Each wait is a multiple of this many milliseconds.
 *
 * Cost: O(n²) for each waypoint and sweep, as in the Bellman-Ford algorithm.
 */
export function withFittingWaits<Waypoint extends GuessedWaypoint>(
  terms: Terms,
  first: Waypoint,
  unit: number,
): Waypoint | undefined {
  const waypoints: GuessedWaypoint[] = [first];
  // This loop also visits the waypoints that it appends.
  for (const { next } of waypoints) if (next !== undefined) waypoints.push(next.waypoint);
  if (waypoints.every(({ guesses = [] }) => guesses.length === 0)) return first;
  const moments = waypoints.map(() => ({ time: startTime }));
  const readings: Reading[][] = [
    [{ time: 0 }, moments[0]!].map((moment) => ({ moment, offset: 0 })),
  ];
  for (const [at, { next }] of waypoints.slice(0, -1).entries()) {
    const after = next!.edge.sources.map((source, index) => {
      const { moment, offset } = readings[at]![source]!;
      return { moment, offset: offset + next!.edge.offsets[index]! };
    });
    readings.push(after.with(nowIndex, { moment: moments[at + 1]!, offset: 0 }));
  }
  const waitAt = (at: number) => moments[at]!.time - (moments[at - 1]?.time ?? startTime);
  const order = [...waypoints.keys()];
  let hasChanged = true;
  for (let sweep = 0; hasChanged; sweep += 1) {
    if (sweep === sweepsMax || waitAt(0) > 0) return undefined;
    hasChanged = false;
    const postpone = (moment: Moment, ms: number) => {
      if (ms > 0) {
        moment.time += Math.ceil(ms / unit) * unit;
        hasChanged = true;
      }
    };
    for (const at of order) {
      postpone(moments[at]!, -waitAt(at));
      fitWaypoint(terms, waypoints[at]!, readings[at]!, postpone);
    }
    order.reverse();
  }
  return waypoints
    .map((waypoint, at) => ({ ...waypoint, waitMs: waitAt(at) }))
    .reduceRight((later, waypoint) => ({
      ...waypoint,
      next: { ...waypoint.next!, waypoint: later },
    })) as GuessedWaypoint as Waypoint;
}

/** Postpones each time that is too early for the zone of a waypoint, or for its guessed comparisons. */
function fitWaypoint(
  terms: Terms,
  { node, zone, guesses = [] }: GuessedWaypoint,
  readings: readonly Reading[],
  postpone: (moment: Moment, ms: number) => void,
): void {
  const { variables } = node.discrete;
  const valueAt = (at: number) => readings[at]!.moment.time + readings[at]!.offset;
  const valueOf = (symbol: number) =>
    terms.evaluate(symbol, (one) => valueAt(variables.indexOf(one)));
  for (const [at, most] of zone.entries()) {
    const i = Math.floor(at / variables.length);
    const j = at % variables.length;
    if (variables[j]!.kind === 'time')
      postpone(readings[j]!.moment, valueAt(i) - valueAt(j) - most);
  }
  for (const { plus, minus, most, isTrue } of guesses) {
    const excess = valueOf(plus.symbol) - valueOf(minus.symbol) - most;
    if (excess <= 0 === isTrue) continue;
    let early = isTrue ? minus : plus;
    let ms = isTrue ? excess : 1 - excess;
    for (; early.rounds !== undefined; early = terms.termOf(early.rounds).plus)
      ms = startOfSecond(valueOf(early.symbol) + ms + 999) - valueOf(early.rounds);
    postpone(readings[variables.indexOf(early)]!.moment, ms);
  }
}

/**
 * Adds the same 0 to 999 ms to all times of a point, so that the guessed comparisons of the running call are right.
 * Undefined if no such shift exists.
 */
export function movedToFitGuesses(
  terms: Terms,
  point: readonly number[],
): readonly number[] | undefined {
  const { decider } = terms;
  for (let ms = 0; ms < 1000; ms += 1) {
    const moved = point.map((value, at) =>
      decider.variables[at]!.kind === 'time' ? value + ms : value,
    );
    if (fitsGuesses(terms, decider, moved)) return moved;
  }
  return undefined;
}

/** Whether the guessed answers to comparisons of rounded times are right for the real values of a point. */
export function fitsGuesses(
  terms: Terms,
  { variables, guesses }: Pick<Terms['decider'], 'variables' | 'guesses'>,
  point: readonly number[],
): boolean {
  const valueOf = ({ symbol }: ZoneVariable) =>
    terms.evaluate(symbol, (one) => point[variables.indexOf(one)]!);
  return guesses.every(
    ({ plus, minus, most, isTrue }) => valueOf(plus) - valueOf(minus) <= most === isTrue,
  );
}
