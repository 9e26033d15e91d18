import { stepperOf, type TakeStep } from '../statechart/chart-stepper.ts';
import { stepInput } from '../statechart/compute-step.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import { stimuliIn } from '../statechart/stimuli.ts';
import type { Trigger } from '../statechart/trigger.ts';
import type { StateSlots } from '../system/state-slots.ts';
import { FaultlineError } from '../../base/errors.ts';
import { startTime } from '../../protocol/clock-time.ts';
import type { Model } from '../../protocol/model.ts';
import { canonical, isAlike } from '../../protocol/plain-data.ts';
import { ValueTable } from '../../protocol/values/value-table.ts';
import { knownCalls, type ChartTable } from './known-calls.ts';

/**
 * A step of the search that was repeated, with its result as text. A chart that depends only on its
 * context and the event gives that result at any time, and in any copy of its modules.
 */
export interface RetakenStep {
  /** The id of the process, or `monitor <id>`. */
  readonly owner: string;
  /** The chart's state before the step. Undefined for a start or a restart. */
  readonly from: LocalState | undefined;
  /** The cause of the step. Undefined for a call of the role's `stimuli` function. */
  readonly trigger: Trigger | undefined;
  readonly result: string;
  /** Takes the step again, and returns the result. */
  readonly repeat: () => string;
  /** The steps from the next state, if this step is the first to reach it. */
  readonly then: readonly RetakenStep[];
}

/**
 * Repeats the known steps of each process and then of each monitor, beginning with their starts.
 *
 * @returns For each process and monitor, its initial steps. All other steps are reachable from
 * these through `then`.
 */
export function followSteps(stateSlots: StateSlots): readonly (readonly RetakenStep[])[] {
  const { model, processes, monitors } = stateSlots;
  return [...processes, ...monitors].map((table, index) => follow(model, index, table));
}

function follow(model: Model, index: number, table: ChartTable): readonly RetakenStep[] {
  const { states, steps } = table;
  const call = callerIn(model, index, states.values);
  const owner = ownerOf(table);
  // Also repeat the stimuli that a guard has rejected, except in the check of a single machine,
  // which has too many of them.
  const calls = [...knownCalls(table)].filter(
    ({ state, trigger }) =>
      model.protocol.machine === undefined || !trigger || steps.get(state, trigger)!.taken,
  );
  const unreached = new Map(Map.groupBy(calls, ({ state }) => states.keyAt(state)));
  const first: RetakenStep[] = [];
  const waiting: (Pick<RetakenStep, 'from' | 'trigger'> & { to: RetakenStep[] })[] = startInputs(
    table,
  ).map((input) => ({ from: undefined, trigger: { kind: 'start', input }, to: first }));
  for (const { from, trigger, to } of waiting) {
    const called = call(from, trigger);
    const { result } = called;
    const next = called.step?.next;
    const then: RetakenStep[] = [];
    to.push({
      owner,
      from,
      trigger,
      result,
      repeat: () => call(from, trigger, called).result,
      then,
    });
    if (next === undefined) continue;
    for (const later of unreached.get(next.key) ?? [])
      waiting.push({ from: next, trigger: later.trigger, to: then });
    unreached.delete(next.key);
  }
  return first;
}

/** The inputs of the starts, and of the restarts after the crashes so far. */
function startInputs(table: ChartTable): readonly unknown[] {
  if (!('locals' in table)) return [table.declaration.input];
  const { inputs } = table.declaration;
  const disks = new Set([...table.locals.allDown].map(({ wake }) => wake!.recovered));
  return [...inputs, ...[...disks].map((recovered) => ({ ...(inputs[0] as object), recovered }))];
}

/** The given steps and all that follow from them, in breadth-first order. */
export function allSteps(first: readonly RetakenStep[]): readonly RetakenStep[] {
  const all = [...first];
  for (const { then } of all) all.push(...then);
  return all;
}

/** Whether a step has another result when it is taken now. */
export function isDifferentNow({ repeat, result }: RetakenStep): boolean {
  return repeat() !== result;
}

/**
 * Repeats steps in a fresh copy of the modules, last step first. Returns a step that has a
 * different result there.
 *
 * @param index - The index of the process or monitor in the result of {@link followSteps}.
 */
export function findDifferentIn(
  copy: Model,
  index: number,
  first: readonly RetakenStep[],
): RetakenStep | undefined {
  const call = callerIn(copy, index, new ValueTable());
  const waiting = first.map((step) => ({ step, from: undefined as LocalState | undefined }));
  for (let last = waiting.pop(); last !== undefined; last = waiting.pop()) {
    const { result, step: taken } = call(last.from, last.step.trigger);
    if (result !== last.step.result) return last.step;
    for (const step of last.step.then) waiting.push({ step, from: taken?.next });
  }
  return undefined;
}

/**
 * The number of steps that are repeated after each search, divided equally among the processes and
 * monitors.
 */
const retakenMax = 64;

/**
 * Repeats the first steps of a search, to detect a dependence on variables outside the charts. The
 * search has cached each step, so it wouldn't notice a later write to such a variable. This test
 * needs no fresh copy of the modules, and also covers the variables of packages.
 *
 * @throws FaultlineError `FL214` if a step has another result now.
 */
export function requireSameFirstSteps({ processes, monitors }: StateSlots): void {
  const tables = [...processes, ...monitors];
  const share = Math.ceil(retakenMax / tables.length);
  for (const table of tables) {
    for (const { state, trigger } of knownCalls(table).take(share)) {
      if (trigger === undefined) continue;
      const from = table.states.stateAt(state);
      const known = table.steps.get(state, trigger)!;
      const again = stepIfAny(table, from, trigger) ?? known;
      if (!isSameStep(known, again) && resultText(known) !== resultText(again))
        throw dependsOn([], { owner: ownerOf(table), from, trigger }, 'after the check');
    }
  }
}

function stepIfAny({ stepper }: ChartTable, from: LocalState, trigger: Trigger) {
  try {
    return stepper.once(from, trigger);
  } catch {
    // Skip a step that needs a clock or invoked actors, because only the search can supply those.
    return undefined;
  }
}

function ownerOf(table: ChartTable): string {
  return 'locals' in table ? table.declaration.id : table.owner;
}

/**
 * The approximate number of steps to run when interleaving the steps of different processes. That
 * covers every pair in a small model.
 */
const interleavedMax = 400;

/**
 * Finds a step of one process that changes the result of another process's step. It runs the other
 * processes' steps after each single step, because a later step may undo a write.
 */
export function findInterference(
  firsts: readonly (readonly RetakenStep[])[],
): { readonly writer: RetakenStep; readonly reader: RetakenStep } | undefined {
  const steps = firsts.map(allSteps);
  const share = Math.ceil(interleavedMax / steps.flat().length);
  for (const own of steps) {
    const others = steps.filter((some) => some !== own).flat();
    let next = 0;
    for (const writer of own.slice(0, interleavedMax)) {
      writer.repeat();
      for (let count = Math.min(share, others.length); count > 0; count -= 1) {
        const reader = others[next++ % others.length]!;
        if (isDifferentNow(reader)) return { writer, reader };
      }
    }
  }
  return undefined;
}

/** The error for a step that has given two results. */
export function dependsOn(
  changed: readonly string[],
  step: Pick<RetakenStep, 'owner' | 'from' | 'trigger'>,
  when: string,
): FaultlineError {
  const { owner, from, trigger } = step;
  const state = from && JSON.stringify(from.snapshot.value).replaceAll('"', '');
  const onEvent = trigger === undefined ? '' : ` on event "${eventTypeOf(step)}"`;
  const place = from === undefined ? 'while starting' : `in state "${state}"${onEvent}`;
  const subject = trigger === undefined ? 'The function "stimuli"' : 'The chart';
  const names = changed.map((name) => `"${name}"`).join(' or ');
  return new FaultlineError(
    'FL214',
    `${subject} of ${owner}, ${place}, depends on ${names === '' ? 'a variable' : `the variable ${names}`} of a module: ${when} it gives a different result.`,
    'keep the value in the context. If another process needs the value, send it in a message.',
  );
}

/** The type of the event that the chart receives in a step. */
export function eventTypeOf({ from, trigger }: Pick<RetakenStep, 'from' | 'trigger'>): string {
  return trigger === undefined ? 'stimuli' : stepInput(from, trigger).event.type;
}

/** The result of a call as text, and its step if it has one. */
interface Called {
  readonly result: string;
  readonly step?: LocalStep;
}

/**
 * Returns a function that runs the steps of a process or a monitor in one copy of the modules. A
 * thrown error counts as a result.
 */
function callerIn(model: Model, index: number, values: ValueTable) {
  const take = stepsIn(model, index, values);
  return (from: LocalState | undefined, trigger: Trigger | undefined, earlier?: Called): Called => {
    try {
      if (trigger === undefined)
        return { result: steadyText(stimuliIn(model.processes[index]!, from!.snapshot)) };
      const step = take(from, trigger);
      return earlier?.step && isSameStep(earlier.step, step)
        ? earlier
        : { result: resultText(step), step };
    } catch (error) {
      return { result: String(error) };
    }
  };
}

function stepsIn(model: Model, index: number, values: ValueTable): TakeStep {
  const { processes, monitors, protocol, time } = model;
  const process = processes[index];
  if (process === undefined)
    return stepperOf(monitors[index - processes.length]!.chart, { values }).once;
  const { once, step } = stepperOf(process.chart, { values }).as(process.id, process);
  // For a single machine, use `step`. Only that function replaces generated values, such as random
  // ids, by constants.
  if (protocol.machine !== undefined) return step;
  if (time.timeouts !== 'timed') return once;
  return (from, trigger) => once(from, { ...trigger, now: trigger.now ?? startTime });
}

/**
 * Whether two steps that share a `ValueTable` would have the same result text. This is a shortcut,
 * because building the text takes longer than most steps.
 */
function isSameStep(one: LocalStep, other: LocalStep): boolean {
  return (
    one.taken === other.taken &&
    one.next.form === other.next.form &&
    one.next.actors === undefined &&
    one.emissions.length === other.emissions.length &&
    one.emissions.every(({ event }, at) => isAlike(event, other.emissions[at]!.event))
  );
}

function resultText({ next, emissions, taken: isTaken }: LocalStep): string {
  let state = stateTexts.get(next);
  if (state === undefined) stateTexts.set(next, (state = steadyText(dataOf(next))));
  const events = emissions.length === 0 ? '' : steadyText(emissions.map(({ event }) => event));
  return `${isTaken}${events}${state}`;
}

/**
 * Caches the text of each state, because most steps stay in their state. The key is the object,
 * because equal states may list their actors in different orders.
 */
const stateTexts = new WeakMap<LocalState, string>();

function dataOf({ snapshot, actors, timers }: LocalState): readonly unknown[] {
  const { value, context, status } = snapshot as unknown as Readonly<
    Record<'value' | 'context' | 'status', unknown>
  >;
  const ofActors = actors?.actors.map(({ id, isRunning, machineSnapshot, data }) => {
    return [id, isRunning, machineSnapshot?.value as unknown, data];
  });
  return [value, context, status, timers, ofActors];
}

function steadyText(data: unknown): string {
  return canonical(data, 'a step', 'any')
    .replaceAll(timesAndIds, '#')
    .replaceAll(randomFractions, '#');
}

/** Matches the results of `Math.random()`. */
export const randomFractions = /\b0\.\d{9,}/g;

/**
 * Matches times and random ids. A context may contain some, or a random number, from when its
 * module was loaded.
 */
export const timesAndIds =
  /\b(?:\d{12,}|[\da-f]{8}-(?:[\da-f]{4}-){3}[\da-f]{12}|\d{4}-\d\d-\d\dT[\d:.]+Z)|(?<=")[\w-]{21}(?=")/g;
