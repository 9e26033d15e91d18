/**
 * A zone doesn't know where a second begins, so some comparisons of whole seconds are guessed. This file finds real times at
 * which the guesses are right.
 */
import { startTime } from '../../protocol/clock-time.ts';
import type { AnsweredTest, ZoneVariable } from './cases.ts';
import { startOfSecond, type Terms } from './terms.ts';
import { nowIndex, type Update, type Zone } from './zone.ts';

/** The points at which a run takes its next step, or ends. */
export interface GuessingStage {
  readonly node: { readonly shape: { readonly variables: readonly ZoneVariable[] } };
  readonly zone: Zone;
  readonly guesses?: readonly AnsweredTest[] | undefined;
  /** The wait after the step before, if guesses have fixed it. */
  readonly waitMs?: number;
  readonly next?: { readonly edge: Update; readonly stage: GuessingStage };
}

/** The time of a stage, which is put off until everything fits. */
interface Moment {
  time: number;
}

/** The value of a variable: the time of some stage, plus a constant. */
interface Reading {
  readonly moment: Moment;
  readonly offset: number;
}

/** Guesses that contradict each other would put a run off forever. */
const sweepsMax = 12;

/**
 * The same run with the earliest times at which all its guesses are right. Undefined if none were found.
 *
 * @param unit - Each wait is a multiple of this many milliseconds.
 *
 * Cost: O(n²) for each stage and sweep, as in the Bellman-Ford algorithm.
 */
export function withFittingWaits<Stage extends GuessingStage>(
  terms: Terms,
  first: Stage,
  unit: number,
): Stage | undefined {
  const stages: GuessingStage[] = [first];
  // The list grows during the loop.
  for (const { next } of stages) if (next !== undefined) stages.push(next.stage);
  if (stages.every(({ guesses = [] }) => guesses.length === 0)) return first;
  const moments = stages.map(() => ({ time: startTime }));
  const readings: Reading[][] = [
    [{ time: 0 }, moments[0]!].map((moment) => ({ moment, offset: 0 })),
  ];
  for (const [at, { next }] of stages.slice(0, -1).entries()) {
    const after = next!.edge.sources.map((source, index) => {
      const { moment, offset } = readings[at]![source]!;
      return { moment, offset: offset + next!.edge.offsets[index]! };
    });
    readings.push(after.with(nowIndex, { moment: moments[at + 1]!, offset: 0 }));
  }
  const waitAt = (at: number) => moments[at]!.time - (moments[at - 1]?.time ?? startTime);
  const order = [...stages.keys()];
  let hasChanged = true;
  for (let sweep = 0; hasChanged; sweep += 1) {
    if (sweep === sweepsMax || waitAt(0) > 0) return undefined;
    hasChanged = false;
    const putOff = (moment: Moment, ms: number) => {
      if (ms > 0) [moment.time, hasChanged] = [moment.time + Math.ceil(ms / unit) * unit, true];
    };
    for (const at of order) {
      putOff(moments[at]!, -waitAt(at));
      fitStage(terms, stages[at]!, readings[at]!, putOff);
    }
    order.reverse();
  }
  return stages
    .map((stage, at) => ({ ...stage, waitMs: waitAt(at) }))
    .reduceRight((later, stage) => ({
      ...stage,
      next: { ...stage.next!, stage: later },
    })) as GuessingStage as Stage;
}

/** Puts off each time that is too early for the zone or the guesses of a stage. */
function fitStage(
  terms: Terms,
  { node, zone, guesses = [] }: GuessingStage,
  readings: readonly Reading[],
  putOff: (moment: Moment, ms: number) => void,
): void {
  const { variables } = node.shape;
  const valueAt = (at: number) => readings[at]!.moment.time + readings[at]!.offset;
  const valueOf = (symbol: number) =>
    terms.evaluate(symbol, (one) => valueAt(variables.indexOf(one)));
  for (const [at, most] of zone.entries()) {
    const i = Math.floor(at / variables.length);
    const j = at % variables.length;
    if (variables[j]!.kind === 'time') putOff(readings[j]!.moment, valueAt(i) - valueAt(j) - most);
  }
  for (const { plus, minus, most, isTrue } of guesses) {
    const excess = valueOf(plus.symbol) - valueOf(minus.symbol) - most;
    if (excess <= 0 === isTrue) continue;
    let [early, ms] = isTrue ? [minus, excess] : [plus, 1 - excess];
    for (; early.rounds !== undefined; early = terms.termOf(early.rounds).plus)
      ms = startOfSecond(valueOf(early.symbol) + ms + 999) - valueOf(early.rounds);
    putOff(readings[variables.indexOf(early)]!.moment, ms);
  }
}

/** Moves all times of a point alike, until the guesses of the running call are right. Undefined if they never are. */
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

/** Whether some guesses are right at a point. */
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
