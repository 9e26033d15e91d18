/** Turns the traces of a search in which times age into traces with clocks that advance. */
import { FaultlineError } from '../../errors.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../../protocol/property.ts';
import { initialStates, successorsOf } from '../system/steps.ts';
import { System } from '../system/system.ts';
import { judgeLasso } from './liveness.ts';
import { compileLiveness, testPathEnd, type Judges, type PathEndTest } from './property-kinds.ts';
import { readsTime } from './time.ts';
import {
  plainTick,
  TimelessRuns,
  type SlotPath,
  type TimelessStep,
  type Way,
} from './timeless-runs.ts';
import { retraceActions, traceAlong, verifyTrace, type Trace } from './trace.ts';
import type { PropertyResult } from './verdict.ts';

/** The attempts to remove waiting from one counterexample take at most this many steps together. */
const shorteningStepsMax = 20_000;

/**
 * The result for a property with real times in its traces. The reference has replayed them.
 *
 * @param aged - The system in which they were found.
 */
export function inRealTime(aged: System, result: PropertyResult, judges: Judges): PropertyResult {
  const { name, trace, cutOff } = result;
  const runs = new TimelessRuns(aged);
  const property = aged.stateSlots.model.properties[name]!;
  const isEndless = trace?.cycle !== undefined || hasTrait(property, 'readsDeadlocks');
  const endTest = (system: System) =>
    isLiveness(property) ? () => true : testPathEnd(system, name, property, judges);
  const real =
    trace &&
    (isEndless
      ? withoutWaiting(runs, [name, property], trace, judges)
      : realTrace(runs, wayOf(runs, trace), { endTest }));
  return {
    ...result,
    trace: real,
    ...(cutOff?.trace && {
      cutOff: { ...cutOff, trace: realTrace(runs, wayOf(runs, cutOff.trace)) },
    }),
  };
}

function wayOf(runs: TimelessRuns, trace: Trace): Way {
  const steps = retraceActions(runs.system, trace);
  const path = [initialStates(runs.system)[trace.initial]!, ...steps.map(({ slots }) => slots)];
  return runs.wayOf({ path, actions: steps.map(({ action }) => action) });
}

/** How a trace ends: with a cycle, or in a state that passes a test. A check of steps has found the state before that one. */
interface TraceEnd {
  readonly cycle?: Trace['cycle'] | undefined;
  readonly endTest?: (system: System) => PathEndTest;
}

function realTrace(aged: TimelessRuns, way: Way, { cycle, endTest }: TraceEnd = {}): Trace {
  const model = { ...aged.system.stateSlots.model, clocks: {} };
  const system = new System(model);
  const taken = new TimelessRuns(system).take(way);
  const isEnd = endTest?.(system) ?? (() => true);
  const whole =
    taken &&
    (isEnd(taken.path) ? taken : withOneMore(system, taken).find(({ path }) => isEnd(path)));
  if (whole === undefined) {
    throw new FaultlineError(
      'FL901',
      'A trace with aged times is not possible in real time.',
      'please report this.',
    );
  }
  const trace = {
    ...traceAlong(model, system, whole.path, whole.actions),
    ...(cycle && { cycle }),
  };
  verifyTrace(trace);
  return trace;
}

function withOneMore(system: System, { path, actions }: SlotPath): readonly SlotPath[] {
  return successorsOf(system, path.at(-1)!).map(({ action, slots }) => ({
    path: [...path, slots],
    actions: [...actions, action],
  }));
}

/**
 * A search reaches a cycle or a deadlock only after all times have stopped aging. This removes the ticks and the rounds that
 * only wait for that. Where they can't be removed, ticks move to the end of the stem.
 */
function withoutWaiting(
  runs: TimelessRuns,
  named: readonly [string, Property],
  trace: Trace,
  judges: Judges,
): Trace {
  const { initial, steps } = wayOf(runs, trace);
  const start = trace.cycle?.start ?? steps.length;
  const cycle = steps.slice(start);
  const reasonsFor = endlessTest(runs, named, cycle, judges);
  let best = {
    stem: steps.slice(0, start) as Way['steps'],
    fairBecause: trace.cycle?.fairBecause ?? [],
  };
  for (let isImproved = true; isImproved;) {
    isImproved = false;
    for (const stem of withLessWaiting(runs, { initial, steps: best.stem })) {
      if (runs.stepCount > shorteningStepsMax) break;
      const fairBecause = reasonsFor({ initial, steps: stem });
      isImproved = fairBecause !== undefined;
      if (fairBecause === undefined) continue;
      best = { stem, fairBecause };
      break;
    }
  }
  const { stem, fairBecause } = best;
  return realTrace(
    runs,
    { initial, steps: [...stem, ...cycle] },
    { cycle: trace.cycle && { start: stem.length, fairBecause } },
  );
}

/** Makes the test whether a stem and then a cycle violate a property. It returns why the cycle is fair, or nothing for a deadlock. */
function endlessTest(
  runs: TimelessRuns,
  [name, property]: readonly [string, Property],
  cycle: readonly TimelessStep[],
  judges: Judges,
): (stem: Way) => readonly string[] | undefined {
  const { system } = runs;
  // A reader has to see the times at which such a property is false.
  const mustShowAll = readsTime(system, name);
  const lassosOf = (stem: Way) =>
    runs
      .lassos(stem, cycle)
      .filter(({ cycleStart }) => !mustShowAll || cycleStart <= stem.steps.length);
  if (!isLiveness(property)) {
    const isDeadlock = testPathEnd(system, name, property, judges);
    return (stem) => (lassosOf(stem).some(({ path }) => isDeadlock(path)) ? [] : undefined);
  }
  const compiled = compileLiveness(system, name, property);
  return (stem) =>
    lassosOf(stem)
      .map((lasso) => judgeLasso(system, compiled, lasso))
      .find((judged) => judged.kind === 'violated')?.because;
}

/** The stems without a part in which only times change, longest part first. Then those with one tick less, or one tick later. */
function* withLessWaiting(runs: TimelessRuns, way: Way): Generator<readonly TimelessStep[]> {
  const { steps } = way;
  const isTick = ({ key }: TimelessStep) => key === plainTick.key;
  const texts = runs.take(way)!.path.map((slots) => runs.textOf(slots));
  const places = [...steps.keys()];
  const loops = places.map((from) => ({ from, length: texts.lastIndexOf(texts[from]!) - from }));
  for (const { from, length } of loops.sort((one, other) => other.length - one.length)) {
    if (steps.slice(from, from + length).some(isTick)) yield steps.toSpliced(from, length);
  }
  const ticks = places.filter((at) => isTick(steps[at]!) && steps[at - 1]?.key !== plainTick.key);
  for (const at of ticks) yield steps.toSpliced(at, 1);
  for (const at of ticks)
    if (!steps.slice(at).every(isTick)) yield [...steps.toSpliced(at, 1), plainTick];
}
