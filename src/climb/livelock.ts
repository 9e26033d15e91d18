import { pathTo } from '../engine/explore/graph-search.ts';
import { slotKey } from '../engine/system/steps.ts';
import { longestWaitIn } from '../engine/verdict/time.ts';
import type { CutOff, Livelock } from '../engine/verdict/verdict.ts';
import type { Measure } from './measures.ts';
import type { Run, Runs } from './runs.ts';

/** The runs at which the fair rounds of a wait end, in order. */
function roundEnds(end: Run): readonly Run[] {
  return pathTo(end).filter(({ wait, before }) => wait && wait.rounds !== before?.wait?.rounds);
}

/** Reports a wait that has returned to one of its states, because that proves it endless. */
export function checkForCycle(runs: Runs, end: Run): void {
  const firstVisits = new Map<string, number>();
  let cycle: readonly [end: Run, start: number] | undefined;
  for (const run of roundEnds(end).filter(({ isOutside }) => !isOutside)) {
    const start = firstVisits.get(slotKey(run.slots));
    if (start === undefined) firstVisits.set(slotKey(run.slots), run.length);
    else cycle = [run, start];
  }
  if (cycle !== undefined) runs.checkCycle(end.wait!.goal, ...cycle);
}

/** A wait beyond the user's bounds in which nothing more has to happen. */
export function hangOf(runs: Runs, end: Run): CutOff {
  const livelock = { start: end.length, steps: end.length, mayEnd: false, rising: [] };
  return { trace: runs.traceOf(end), stepsToBounds: undefined, livelock };
}

/** The round to show is looked for among this many fair rounds. */
const roundsMax = 200;

/** Cuts a long wait off after the first round that is like its last ones, and names the numbers that keep changing. */
export function livelockOf(runs: Runs, end: Run): CutOff {
  const path = pathTo(end);
  const ends = roundEnds(end);
  const middle = ends[ends.length >> 1]!;
  const typeOf = ({ action }: Run) => runs.hashesOf(action).type;
  const lateTypes = new Set(path.slice(middle.length + 1).map(typeOf));
  const settled = path.findLast((run) => run.length === 0 || !lateTypes.has(typeOf(run)))!;
  const changeOf = (measure: Measure, from: Run, to: Run) =>
    runs.measures.valueIn(to.slots, measure) - runs.measures.valueIn(from.slots, measure);
  const late = ends[(3 * ends.length) >> 2]!;
  const drifting = [...end.slots.keys()]
    .flatMap((slot) => [...runs.measures.dataIn(end.slots, slot).values.keys()])
    .filter((measure) => changeOf(measure, middle, late) * changeOf(measure, late, end) > 0);
  const early = ends.filter(({ length }) => length >= settled.length).slice(0, roundsMax);
  const rounds = early
    .flatMap((to, at) =>
      early
        .slice(0, at)
        .map((from) => [from, to] as const)
        .reverse(),
    )
    .filter(([from, to]) => drifting.every((measure) => changeOf(measure, from, to) !== 0));
  const [from, to] = rounds.find(([one, other]) => runs.kindOf(one) === runs.kindOf(other)) ??
    rounds[0] ?? [early[0]!, early[1] ?? end];
  const countsDown = (measure: Measure) =>
    changeOf(measure, late, end) < 0 && runs.measures.valueIn(end.slots, measure) > 0;
  const rising = drifting.map((measure): Livelock['rising'][number] => ({
    what: measure.what,
    most: runs.measures.valueIn(end.slots, measure),
  }));
  return {
    trace: runs.traceOf(to),
    stepsToBounds: undefined,
    livelock: {
      start: from.length,
      steps: end.length,
      mayEnd:
        drifting.some(countsDown) ||
        (longestWaitIn(runs.system.stateSlots)?.ticks ?? 0) > ends.length,
      rising: rising.filter(({ what }, at) => rising.findIndex((one) => one.what === what) === at),
    },
  };
}
