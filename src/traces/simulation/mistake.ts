import { memoize } from '../../base/maps.ts';
import { withoutMutation, type Model } from '../../protocol/model.ts';
import { isSameData, jsonData } from '../../protocol/plain-data.ts';
import { queueIndex } from '../../protocol/server.ts';
import type { Envelope } from '../../protocol/role.ts';
import { actionType, isFault, type Action, type EventData } from '../../engine/system/action.ts';
import type { ProcessRecord } from '../../engine/system/state-record.ts';
import { stepWith } from '../../engine/system/steps.ts';
import { withoutEach } from '../../engine/verdict/trace.ts';
import { withDeclaredTick, withTick } from '../../engine/system/time/tick-length.ts';
import { statePaths } from './chart-now.ts';
import { Step, type Effects, type StateLooks, type TakenStep } from './step.ts';
import { ModelStepper } from './stepper.ts';
import { messagesIn } from './traffic.ts';

/**
 * The first step of a mutation's run in which the correct protocol would have acted differently.
 * Step 0 is the start.
 */
export type Mistake = { readonly step: number } & (
  | { readonly kind: 'differs'; readonly actual: Conduct; readonly correct: Conduct }
  /** The correct chart doesn't have the step. */
  | { readonly kind: 'impossible'; readonly action: Action }
  /**
   * The protocol's own network, faults or timing rule the step out. `overtaken` is the type of a
   * message that is due first.
   */
  | { readonly kind: 'excluded'; readonly action: Action; readonly overtaken?: string }
  /** After the step, only the correct chart can take `next`. */
  | { readonly kind: 'omitted'; readonly next: Pick<Effects, 'action' | 'says' | 'command'> }
);

/** What a process does in a step, in one of the two protocols. */
export interface Conduct {
  /** The process after the step. */
  readonly process: ProcessRecord;
  /**
   * The messages and observations of the process, as far as they differ between the mutation and
   * the correct protocol.
   */
  readonly emitted: readonly EventData[];
  readonly looks: StateLooks;
}

/**
 * Replays a run on the protocol without its mutation, and finds the first difference. That
 * difference is a consequence of the bug, but a later one may be what causes the violation.
 *
 * Cost: a few expansions for each step up to the mistake. Steps of earlier calls aren't replayed
 * again.
 *
 * @param stuckFrom - For a deadlock or a cycle, the number of steps before it. From there on, a
 *   step that only the correct protocol can take also counts as a difference.
 * @returns Undefined if there is no mutation or no difference, or if a chart throws an error.
 */
export function firstMistake(end: Step, stuckFrom = Infinity): Mistake | undefined {
  if (end.model.mutation === undefined) return undefined;
  try {
    const { path } = end;
    const last = path.find((step) => !(twinOf(step) instanceof Step));
    const found = last && (twinOf(last) as Mistake | undefined);
    if (!hasBrokenChart(end.model)) return found && (lostDisk(found, path) ?? found);
    const shared = path.slice(0, last?.depth);
    return (
      timerMistake(shared, found) ?? found ?? shared.slice(stuckFrom).flatMap(omissionsAfter)[0]
    );
  } catch {
    // The comparison with the correct protocol has failed, but the run can be shown without it.
    return undefined;
  }
}

/**
 * Finds a step in which the mutated chart lacks a timer or uses another delay. That step is blamed
 * for the bug only if the run has no other difference from the correct protocol, or if the first
 * other difference is in timing.
 */
function timerMistake(shared: readonly Step[], later: Mistake | undefined): Mistake | undefined {
  const action = later?.kind === 'impossible' ? later.action : undefined;
  if (later !== undefined && action?.kind !== 'tick' && action?.kind !== 'timeout')
    return undefined;
  const hasTimers = (actual: ProcessRecord, { id, timers, ticks }: ProcessRecord) =>
    (action?.kind === 'timeout' && action.process !== id) ||
    timers.every((name) => actual.timers.includes(name) && actual.ticks?.[name] === ticks?.[name]);
  for (const step of shared) {
    const difference = differenceOf(step, twinOf(step) as Step, hasTimers);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

/**
 * Blames the later restart with amnesia for the bug, instead of the crash before it. A mutation
 * that erases durable data needs a crash first, but that crash isn't the bug.
 */
function lostDisk(found: Mistake, path: readonly Step[]): Mistake | undefined {
  if (found.kind !== 'excluded' || found.action.kind !== 'crash') return undefined;
  const restart = path.slice(found.step).find(({ taken }) => taken && 'amnesia' in taken.action);
  return restart && { kind: 'excluded', step: restart.depth, action: restart.taken!.action };
}

/**
 * The same step in the correct protocol, or the mistake by which it differs. The previous step must
 * exist in the correct protocol too.
 */
const twinOf = memoize((step: Step): Step | Mistake | undefined => {
  if (!step.isTaken()) return twinOfStart(step);
  const before = twinOf(step.before) as Step;
  const { action } = step.taken;
  const twin = stepAfter(before, action) ?? equalVariant(before, step);
  if (!hasBrokenChart(step.model)) return twin ?? exclusionAfter(before, action);
  if (twin !== undefined) return differenceOf(step, twin) ?? twin;
  // A crash can interrupt a step at a point that the correct step doesn't have.
  const whole = action.kind === 'crash' ? action.during?.action : undefined;
  const [actual, correct] = [step.before, before].map((one) => whole && stepAfter(one, whole));
  return (
    (actual && correct && differenceOf(actual, correct)) ?? {
      kind: 'impossible',
      step: step.depth,
      action: whole !== undefined && correct === undefined ? whole : action,
    }
  );
});

/**
 * Describes an action that the correct protocol's network, faults or timing don't allow after a
 * step.
 */
function exclusionAfter({ depth, model, state }: Step, action: Action): Mistake {
  const mistake = { kind: 'excluded', step: depth + 1, action } as const;
  if (action.kind !== 'deliver' || model.network.order !== 'fifo') return mistake;
  const { from, process: to, message } = action;
  const first = state.messages.find((one) => one.from === from && one.to === to);
  const isOvertaken = first !== undefined && !isSameData(first, { ...message, from, to });
  return isOvertaken ? { ...mistake, overtaken: first.type } : mistake;
}

/**
 * Whether the mutation changes a chart. If so, its faults only serve to show the bug. Otherwise,
 * its faults are the bug.
 */
function hasBrokenChart({ protocol, mutation = '' }: Model): boolean {
  const { charts, durable } = protocol.mutations[mutation] ?? {};
  return Object.keys({ ...charts, ...durable }).length > 0;
}

/**
 * A stepper for the model without its mutation. Undefined if the mutation counts time differently,
 * so that the steps of the two don't correspond.
 */
const correctStepper = memoize((model: Model) => {
  if (hasBrokenChart(model)) return new ModelStepper(withoutMutation(model, 'charts'));
  const mutated = withDeclaredTick(model);
  const correct = withoutMutation(mutated, 'environment');
  const tickOf = ({ time }: Model) => time.timeouts === 'timed' && (time.tick ?? 1);
  if (tickOf(correct) !== tickOf(mutated)) return undefined;
  return new ModelStepper(mutated === model ? correct : withTick(correct, model.time.tick!));
});

function twinOfStart(start: Step): Step | Mistake | undefined {
  const stepper = correctStepper(start.model);
  if (stepper === undefined) return undefined;
  const all = stepper.starts.map((slots, choice) => new Step({ stepper, slots, choice }));
  const same = all[start.choice];
  const difference = same && differenceOf(start, same);
  if (same && !(difference && hasBrokenChart(start.model))) return same;
  // The initial states for the choices of inputs come first, with the same numbers in both models.
  // Only later ones, such as those with early crashes, depend on the charts.
  const isNumberedAlike =
    start.choice < start.model.starts.length || all.length === start.stepper.starts.length;
  return isNumberedAlike ? difference : all.find((one) => !differenceOf(start, one));
}

function stepAfter(before: Step, action: Action): Step | undefined {
  const found = before.stepper.find(before.slots, action);
  return found && before.after(found.choice, found.taken);
}

/**
 * Finds an action of the correct protocol with the same result as a step. A model lists only one of
 * several crash points, or orders of a list, that have the same result.
 */
function equalVariant(before: Step, step: TakenStep): Step | undefined {
  const { action } = step.taken;
  if (action.kind !== 'crash' && !('received' in action)) return undefined;
  return before.enabled
    .flatMap((taken, choice) =>
      actionType(taken.action) === actionType(action) ? before.after(choice, taken) : [],
    )
    .find(
      (twin) =>
        withoutEach(twin.state.messages, step.state.messages).length === 0 &&
        differenceOf(step, twin) === undefined,
    );
}

function differenceOf(step: Step, twin: Step, agrees = hasStateAndData): Mistake | undefined {
  for (const [index, actual] of step.state.processes.entries()) {
    const correct = twin.state.processes[index]!;
    const [extra, missing] = unshared(
      step.model,
      emitted(step, actual.id),
      emitted(twin, actual.id),
    );
    if (extra.length + missing.length === 0 && agrees(actual, correct)) continue;
    return {
      kind: 'differs',
      step: step.depth,
      actual: { process: actual, emitted: extra, looks: step.looks },
      correct: { process: correct, emitted: missing, looks: twin.looks },
    };
  }
  return undefined;
}

/**
 * Whether a process has the state and context that it has in the correct protocol. An extra field
 * or region in the mutated chart is ignored, because the step that uses it is the one to blame.
 */
function hasStateAndData(actual: ProcessRecord, { state, context }: ProcessRecord): boolean {
  return (
    withoutEach(statePaths(state), statePaths(actual.state)).length === 0 &&
    Object.entries(context).every(([key, value]) => isSameData(actual.context[key], value))
  );
}

/**
 * The messages and observations of a process in a step, even those that never enter the network.
 */
function emitted(step: Step, process: string): readonly EventData[] {
  const ofProcess = (messages: readonly Envelope[]) =>
    messages.filter(({ from }) => from === process).map((message) => ({ ...message }));
  if (!step.isTaken()) return ofProcess(step.state.messages);
  const { action, changes } = step.taken;
  if (!('process' in action) || action.process !== process) return [];
  if (action.kind === 'crash') return ofProcess(messagesIn(changes, 'sent'));
  const { emissions = [] } = step.stepper.localStep(step.before.slots, action) ?? {};
  return emissions.map(({ event }) => jsonData({ ...event, from: process }) as EventData);
}

/**
 * The events in which two lists differ, compared by type and receiver. If the lists differ only in
 * order, returns the messages of a queue whose order differs.
 */
function unshared(model: Model, one: readonly EventData[], other: readonly EventData[]) {
  const odd = [...withoutEach(one, other), ...withoutEach(other, one)];
  const isOdd = (event: EventData) =>
    odd.some(({ type, to }) => type === event.type && to === event.to);
  const rests = [one.filter(isOdd), other.filter(isOdd)] as const;
  if (odd.length > 0) return rests;
  const queueOf = (event: EventData) => {
    const index = 'to' in event ? queueIndex(model, event as unknown as Envelope) : undefined;
    return index === undefined ? undefined : `${String(event.to)} ${index}`;
  };
  const queues = one.flatMap((event) => queueOf(event) ?? []);
  const orders = queues.map((queue) => {
    const isIn = (event: EventData) => queueOf(event) === queue;
    return [one.filter(isIn), other.filter(isIn)] as const;
  });
  return orders.find(([first, second]) => !isSameData(first, second)) ?? rests;
}

/**
 * The steps that the correct protocol can take after a step, and that the mutation lacks or
 * ignores.
 */
function omissionsAfter(step: Step): readonly Mistake[] {
  return (twinOf(step) as Step).enabled
    .filter(({ action, isIdle }) => !isIdle && 'process' in action && !isFault(action))
    .filter(({ action }) => stepWith(step.enabled, action)?.isIdle ?? true)
    .map((next) => ({ kind: 'omitted', step: step.depth, next }));
}
