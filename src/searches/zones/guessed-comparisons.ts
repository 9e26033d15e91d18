/**
 * A zone doesn't know where a second begins, so the search guesses the answers to some comparisons
 * of times in whole seconds, such as `Math.floor(Date.now() / 1000) > expiresAt`. This file finds
 * concrete times at which the guesses are right.
 */
import { startTime } from '../../protocol/clock-time.ts';
import type { AnsweredTest, ZoneVariable } from './cases.ts';
import { startOfSecond, type Terms } from './terms.ts';
import { nowIndex, type Update, type Zone } from './zone.ts';

/**
 * A stop on a path through zones, with the values of times and counters at which the run may take
 * its next step, or end.
 */
export interface GuessedWaypoint {
  readonly node: { readonly discrete: { readonly variables: readonly ZoneVariable[] } };
  readonly zone: Zone;
  readonly guesses?: readonly AnsweredTest[] | undefined;
  /**
   * How many milliseconds pass after the previous step. Only set if the run compares times in whole
   * seconds, and so needs exact times.
   */
  readonly waitMs?: number;
  readonly next?: { readonly edge: Update; readonly waypoint: GuessedWaypoint };
}

/**
 * The time at which a run takes one of its steps. It is moved later until it fits the bounds of all
 * zones, and until each comparison like `Math.floor(Date.now() / 1000) > expiresAt` has the result
 * that the search has assumed for it.
 */
interface Moment {
  time: number;
}

/** The value of a variable during a run: the time of one of the run's steps, plus a constant. */
interface Reading {
  readonly moment: Moment;
  readonly offset: number;
}

/**
 * How often at most all steps of a run are gone through to adjust their times. Without a limit,
 * contradictory guesses about comparisons of whole seconds would postpone the steps forever.
 */
const sweepsMax = 12;

/**
 * Chooses when each step of a run happens: at the earliest time at which the answers that were
 * guessed for comparisons of whole seconds are right. Undefined if no such times were found.
 *
 * @param unit - The time between two steps is a multiple of this many milliseconds.
 *
 * Cost: O(n²) for each step in each of up to `sweepsMax` rounds, as in the Bellman-Ford algorithm.
 */
export function withFittingWaits<Waypoint extends GuessedWaypoint>(
  terms: Terms,
  first: Waypoint,
  unit: number,
): Waypoint | undefined {
  const waypoints: GuessedWaypoint[] = [first];
  // This loop also handles the entries that it appends.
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

/**
 * For one step of a run, postpones each time that is too early for the bounds of the step's zone,
 * or for the answers that were guessed for its comparisons of whole seconds.
 */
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
 * Adds the same 0 to 999 ms to all times in `point`, so that the running code's comparisons of
 * whole seconds really have the answers that were guessed for them. Undefined if no such shift
 * exists.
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

/**
 * Whether the answers that were guessed for comparisons of whole seconds are right for the concrete
 * values in `point`.
 */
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
