import { isSameData } from '../protocol/plain-data.ts';
import { withoutTimes } from '../protocol/stored-times.ts';
import { stateText } from '../engine/statechart/chart.ts';
import { driftText, stretchMs, tickText, type Action } from '../engine/system/action.ts';
import type { StateRecord } from '../engine/system/state-record.ts';
import { withoutWords, type Trace } from '../engine/verdict/trace.ts';
import { stepsOf, type TakenStep } from '../traces/simulation/step.ts';
import { countingFolds } from './counting-rounds.ts';
import type { Reasons } from './reasons.ts';
import { describeStep } from './step-description.ts';
import { counted, onOneLine } from './text-layout.ts';
import { valueText } from './value-text.ts';
import { exactDurationText } from '../protocol/clock-time.ts';

/** Consecutive steps that a diagram shows as one row. */
export interface Fold {
  /** The number of the first step, from 1. */
  readonly from: number;
  /** The number of the last step. */
  readonly until: number;
  readonly text: string;
}

/**
 * The minimum number of steps in a fold. Fewer steps are easier to read than a sentence about them.
 */
const foldedMin = 4;

/**
 * Finds the repeated stretches of a trace that can be folded into one row: those without effect,
 * and those that differ only in numbers. The first occurrence of a step is never folded.
 *
 * @returns Nothing for a trace without a property, in which any step may matter, and for a run of
 *   programs, whose variables are not in the trace.
 *
 * Cost: linear in the size of the trace.
 */
export function foldsOf(trace: Trace, reasons: Reasons): readonly Fold[] {
  if (!reasons.hasProperty || trace.recording !== undefined) return [];
  const idle = idleFolds(trace, reasons);
  const counting = countingFolds(trace, reasons.roundStart, idle);
  const isApart = (one: Fold) =>
    counting.every(({ from, until }) => one.until < from || one.from > until);
  return [...counting, ...[...idle, ...driftFolds(trace)].filter(isApart)].sort(
    (one, other) => one.from - other.from,
  );
}

/** Folds the runs of identical ticks in which clocks drift. */
function driftFolds({ steps, model, cycle }: Trace): readonly Fold[] {
  const folds: Fold[] = [];
  let first = 0;
  for (let end = 1; end < steps.length; end += 1) {
    const { action, label } = steps[first]!;
    if (steps[end]!.label === label && end !== cycle?.start) continue;
    if (action.kind === 'tick' && action.drift !== undefined && end - first >= foldedMin) {
      const whole = { ...action, ms: (end - first) * (model.time.tick ?? 1) };
      folds.push({
        from: first + 1,
        until: end,
        text: `${tickText(whole)}, clock ${driftText(whole)}`,
      });
    }
    first = end;
  }
  return folds;
}

/**
 * Finds the loops of a trace that return to their first state except for the time, such as polls
 * that find nothing.
 */
function idleFolds(trace: Trace, reasons: Reasons): readonly Fold[] {
  const seen = new Set<string>();
  const stretches: TakenStep[][] = [[]];
  for (const step of stepsOf(trace).slice(0, reasons.roundStart ?? -1)) {
    const startsCycle = step.depth - 1 === trace.cycle?.start;
    if (startsCycle) seen.clear();
    const key = stepKey(step);
    if (
      !startsCycle &&
      (isWait(step.taken.action) || (seen.has(key) && isRoutine(step, reasons)))
    ) {
      stretches.at(-1)!.push(step);
    } else stretches.push([]);
    seen.add(key);
  }
  return stretches
    .filter((steps) => steps.length >= foldedMin)
    .flatMap((steps) => foldsIn(steps, reasons));
}

/** Maps each step number to the fold or other run of steps that contains it. */
export function runsByStep<Run extends Pick<Fold, 'from' | 'until'>>(
  runs: readonly Run[],
): ReadonlyMap<number, Run> {
  return new Map(
    runs.flatMap((run) => {
      const count = run.until - run.from + 1;
      return Array.from({ length: count }, (_, index) => [run.from + index, run] as const);
    }),
  );
}

/** Whether one tick passes, and no clock drifts. */
export function isPlainTick(action: Action | undefined): boolean {
  return action?.kind === 'tick' && action.drift === undefined && action.ms === undefined;
}

/** Whether a tick or a stretch of time passes, and no clock drifts. */
function isWait(action: Action): boolean {
  return action.kind === 'tick' && action.drift === undefined;
}

function isRoutine(step: TakenStep, reasons: Reasons): boolean {
  if (!['deliver', 'timeout', 'stimulus', 'drop'].includes(step.taken.action.kind)) return false;
  return !describeStep(step, { reasons }).effects.some(
    ({ kind }) => kind === 'read' || kind === 'memory' || kind === 'monitor',
  );
}

/**
 * Finds the longest stretches of these steps in which a loop repeats. The last iteration may be
 * incomplete.
 */
function foldsIn(steps: readonly TakenStep[], reasons: Reasons): readonly Fold[] {
  const keys = [steps[0]!.before, ...steps].map(({ state }) => stateKey(state));
  const lastVisits = new Map(keys.map((key, at) => [key, at]));
  const folds: Fold[] = [];
  for (let first = 0; first < steps.length; first += 1) {
    let end = lastVisits.get(keys[first]!)!;
    if (end - first < foldedMin) continue;
    const inRound = new Set(steps.slice(first, end).map(stepKey));
    const goesOn = (step?: TakenStep) =>
      step && inRound.has(stepKey(step)) && !mayMatter(step, reasons);
    while (goesOn(steps[end])) end += 1;
    folds.push({
      from: steps[first]!.depth,
      until: steps[end - 1]!.depth,
      text: foldText(steps.slice(first, end)),
    });
    first = end - 1;
  }
  return folds;
}

/**
 * Whether a step may matter to the property: it changes a context, or the property read the chart
 * state or messages of the step's process.
 */
function mayMatter(
  { taken: { action, changes } }: TakenStep,
  { readsOnlyDataOf }: Reasons,
): boolean {
  if ('process' in action && !readsOnlyDataOf(action.process)) return true;
  return changes.some((change) => change.kind === 'process' && change.field.startsWith('context.'));
}

/** A key that is equal for steps that differ only in their times. */
function stepKey({ taken: { action, changes } }: TakenStep): string {
  if (isWait(action)) return 'tick';
  const effects = changes.filter((change) => change.kind !== 'process' || change.field !== 'ticks');
  return JSON.stringify(withoutTimes([action, effects.map(withoutWords)]));
}

/**
 * A key for comparing states. It includes the times that processes store, but not times in messages
 * or the time left on timers.
 */
function stateKey({ processes, messages, monitors }: StateRecord): string {
  const inFlight = messages.map((message) => JSON.stringify(withoutTimes(message)));
  return JSON.stringify([processes.map(({ ticks, ...rest }) => rest), inFlight.sort(), monitors]);
}

/** `89 steps of worker2, db repeat without effect until T+230000; worker2 is then sleeping`. */
function foldText(steps: readonly TakenStep[]): string {
  const actors = steps.flatMap(({ taken: { action } }) =>
    'process' in action ? action.process : [],
  );
  const waits = steps.map(({ taken }) => taken.action).filter(isWait);
  const { tick = 1 } = steps[0]!.model.time;
  const ticks = waits.every(isPlainTick)
    ? counted(waits.length, 'tick')
    : exactDurationText(waits.reduce((sum, wait) => sum + (stretchMs(wait) ?? tick), 0));
  if (actors.length === 0) return ticks;
  const before = steps[0]!.before.state;
  const { now, processes } = steps.at(-1)!.state;
  const time = now === undefined ? ` for ${ticks}` : ` until ${valueText(now)}`;
  const moved = processes
    .filter(({ state }, index) => !isSameData(state, before.processes[index]!.state))
    .map(({ id, state }) => `; ${id} is then ${stateText(state)}`);
  const lostCount = steps.flatMap(({ traffic }) => traffic.lost).length;
  const effect =
    lostCount === 0 ? 'without effect' : `and lose ${counted(lostCount, 'more message')}`;
  const what = `${counted(steps.length, 'step')} of ${[...new Set(actors)].join(', ')} repeat ${effect}`;
  return onOneLine(`${what}${actors.length < steps.length ? time : ''}${moved.join('')}`);
}
