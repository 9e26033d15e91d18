/**
 * Turns the traces of aging, in which the clock stands still, into traces with clocks that advance.
 */
import { FaultlineError } from '../../base/errors.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../../protocol/property.ts';
import { initialStates, successorsOf } from '../../engine/system/steps.ts';
import { System } from '../../engine/system/system.ts';
import { judgeLasso } from '../../engine/verdict/liveness.ts';
import {
  compileLiveness,
  testPathEnd,
  type Judges,
  type PathEndTest,
} from '../../engine/verdict/property-kinds.ts';
import { readsTime } from '../../engine/verdict/time.ts';
import {
  plainTick,
  TimelessRuns,
  type SlotPath,
  type TimelessStep,
  type TimelessWay,
} from '../../engine/verdict/timeless-runs.ts';
import { retraceActions, traceAlong, verifyTrace, type Trace } from '../../engine/verdict/trace.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';

/**
 * All attempts to remove needless ticks from one counterexample may take at most this many steps
 * together.
 */
const shorteningStepsMax = 20_000;

/**
 * Converts the traces in a property's result from aging into traces with real clock times. Each is
 * verified by a replay.
 *
 * @param aged - The compiled model with aging in which the traces were found.
 */
export function inRealTime(aged: System, result: PropertyResult, judges: Judges): PropertyResult {
  const { name, trace, cutOff } = result;
  // A trace that wasn't found with the clock standing still (aging), such as one from a random run,
  // has real times already.
  if (trace !== undefined && trace.model.clocks?.ages === undefined) return result;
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

/**
 * Converts a trace of aging that leads to an error into one with clocks that advance. Undefined if
 * its steps can't be taken with such clocks.
 */
export function withRealTimes(trace: Trace): Trace | undefined {
  try {
    const runs = new TimelessRuns(new System(trace.model));
    return realTrace(runs, wayOf(runs, trace));
  } catch (error) {
    if (error instanceof FaultlineError) return undefined;
    throw error;
  }
}

function wayOf(runs: TimelessRuns, trace: Trace): TimelessWay {
  const steps = retraceActions(runs.system, trace);
  const path = [initialStates(runs.system)[trace.initial]!, ...steps.map(({ slots }) => slots)];
  return runs.wayOf({ path, actions: steps.map(({ action }) => action) });
}

/**
 * How a trace must end: with a `cycle`, or in a state that passes `endTest`. For a step invariant,
 * the search's path may lack the last step, which is then added.
 */
interface TraceEnd {
  readonly cycle?: Trace['cycle'] | undefined;
  readonly endTest?: (system: System) => PathEndTest;
}

function realTrace(aged: TimelessRuns, way: TimelessWay, { cycle, endTest }: TraceEnd = {}): Trace {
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
      'The search found a trace that cannot be replayed with real clock times.',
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
 * Shortens a trace that ends in a cycle or a deadlock. With aging, a state only repeats once all
 * stored times are too old to be told apart, so the trace has ticks and repeated steps that merely
 * wait for that. This removes them. Ticks that can't be removed move to the end of the steps before
 * the cycle.
 */
function withoutWaiting(
  runs: TimelessRuns,
  named: readonly [string, Property],
  trace: Trace,
  judges: Judges,
): Trace {
  const { initial, steps } = wayOf(runs, trace);
  const reasonsFor = endlessTest(runs, named, judges);
  const stepsMax = runs.stepCount + shorteningStepsMax;
  const start = trace.cycle?.start ?? steps.length;
  let best: EndlessWay = { initial, steps: steps.slice(0, start), cycle: steps.slice(start) };
  let fairBecause = trace.cycle?.fairBecause ?? [];
  const improve = (): boolean => {
    for (const way of withLessWaiting(runs, best)) {
      if (runs.stepCount > stepsMax) break;
      const reasons = reasonsFor(way);
      if (reasons === undefined) continue;
      best = way;
      fairBecause = reasons;
      return true;
    }
    return false;
  };
  while (improve());
  const cycle = trace.cycle && { start: best.steps.length, fairBecause };
  return realTrace(runs, { initial, steps: [...best.steps, ...best.cycle] }, { cycle });
}

/**
 * A lasso without times: the inherited `steps` lead to the cycle, and the steps in `cycle` repeat
 * forever.
 */
interface EndlessWay extends TimelessWay {
  readonly cycle: readonly TimelessStep[];
}

/**
 * Makes a test of whether some steps, followed by a cycle that repeats forever, violate a property.
 * The test returns why the cycle is fair, an empty list for a deadlock, and undefined if there is
 * no violation.
 */
function endlessTest(
  runs: TimelessRuns,
  [name, property]: readonly [string, Property],
  judges: Judges,
): (stem: EndlessWay) => readonly string[] | undefined {
  const { system } = runs;
  // If the property reads the time, the steps before the cycle must keep their ticks, so that a
  // reader sees the times at which the property is false.
  const mustShowAll = readsTime(system, name);
  const lassosOf = (stem: EndlessWay) =>
    runs
      .lassos(stem, stem.cycle)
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

/**
 * Candidates for a run with fewer ticks before or in its cycle. First come the runs that omit a
 * stretch in which only times change, the longest stretch first. Then come those with one tick
 * less, or with one tick moved later.
 */
function* withLessWaiting(runs: TimelessRuns, way: EndlessWay): Generator<EndlessWay> {
  const { steps, cycle } = way;
  const texts = runs.take(way)!.path.map((slots) => runs.textOf(slots));
  const loops = steps.map((_, from) => ({ from, length: texts.lastIndexOf(texts[from]!) - from }));
  for (const { from, length } of loops.sort((one, other) => other.length - one.length)) {
    if (steps.slice(from, from + length).some(isTick))
      yield { ...way, steps: steps.toSpliced(from, length) };
  }
  for (const at of firstTicks(steps)) yield { ...way, steps: steps.toSpliced(at, 1) };
  for (const at of firstTicks(cycle))
    if (cycle.length > 1) yield { ...way, cycle: cycle.toSpliced(at, 1) };
  if (isTick(steps.at(-1)) && isTick(cycle.at(-1)))
    yield { ...way, steps: steps.slice(0, -1), cycle: [plainTick, ...cycle.slice(0, -1)] };
  for (const at of firstTicks(steps)) {
    if (!steps.slice(at).every(isTick))
      yield { ...way, steps: [...steps.toSpliced(at, 1), plainTick] };
  }
}

/** The index of the first tick in each sequence of consecutive ticks. */
function firstTicks(steps: readonly TimelessStep[]): readonly number[] {
  return [...steps.keys()].filter((at) => isTick(steps[at]) && !isTick(steps[at - 1]));
}

function isTick(step: TimelessStep | undefined): boolean {
  return step?.key === plainTick.key;
}
