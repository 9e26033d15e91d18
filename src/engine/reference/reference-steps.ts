/**
 * The steps of the reference interpreter in which a chart runs: deliveries, timeouts, stimuli,
 * answers of actors and restarts.
 */
import type { Model } from '../../protocol/model.ts';
import { emptyDisk, nonceType, restartInput } from '../../protocol/role.ts';
import { canonical, isSameData } from '../../protocol/plain-data.ts';
import { deadClientOf, networkBetween, unansweredClientsOf } from '../../protocol/server.ts';
import type { LocalState } from '../statechart/local-state.ts';
import { publicStart, publicStep, stepReading } from './public-step.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { Action, EventData } from '../system/action.ts';
import { passedStates } from '../statechart/passed-states.ts';
import { declaredName, stimuliIn } from '../statechart/stimuli.ts';
import { isTakenLater } from '../system/time/clock-reads.ts';
import { withRenewal } from '../system/time/heartbeats.ts';
import { timeAfter } from '../system/time/horizon.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { atTime } from '../../protocol/without-clock.ts';
import { isLossReport } from '../../protocol/loss-reports.ts';
import { orphansAfterStep, withOrphans, withRelays } from './reference-failures.ts';
import { withLimitsAfterStep } from './reference-heartbeats.ts';
import {
  isOverdue,
  stillOverdue,
  withClosedConnections,
  withMarkedMessages,
} from './reference-servers.ts';
import type { HandledMessage } from '../system/sessions.ts';
import { requireSilent } from '../system/monitor-table.ts';
import {
  awake,
  isCut,
  nowOf,
  replaced,
  type Context,
  type ReferenceModel,
  type ReferenceProcess,
  type ReferenceState,
} from './reference-state.ts';
import { firesNext, mayTimeOut, suspecting, timersAfter } from './reference-timers.ts';
import type { TimerNames } from './reference-records.ts';
import { isSpared, spendBudget, withWorkSpent } from './reference-budgets.ts';
import {
  canArriveNext,
  duplicated,
  newMessage,
  ordersFrom,
  queuedMessageOf,
  withMessageSent,
  type ActionOnMessage,
} from './reference-network.ts';

/** A step of a chart, and whether it depends on the clock. */
export interface ChartStep {
  readonly step: LocalStep;
  readonly readsClock: boolean;
  /**
   * Whether the step is at the last explored tick (the horizon), and might have another result at a
   * later time.
   */
  readonly dependsOnTime: boolean;
}

/** The step of a process on a trigger, at the time that its clock shows. */
export function chartStep(
  model: ReferenceModel,
  state: Pick<ReferenceState, 'time' | 'loggedNow'>,
  process: Pick<ReferenceProcess, 'declaration' | 'offsets'> & { readonly state?: LocalState },
  trigger: Trigger,
): ChartStep {
  const { declaration } = process;
  const known = model.symbols?.step(declaration, process.state, trigger);
  if (known !== undefined) return { step: known, readsClock: false, dependsOnTime: false };
  const take = () =>
    trigger.kind === 'start'
      ? publicStart(declaration.chart, trigger.input, declaration)
      : publicStep(declaration.chart, process.state!, trigger, declaration);
  const { step, readsClock } = stepReading(nowOf(model, state, process), take);
  const stepAt = (ticks: number) => atTime(timeAfter(ticks, model.time), take);
  const { time } = state;
  const dependsOnTime =
    readsClock &&
    time !== undefined &&
    time === model.time.horizon &&
    (trigger.kind === 'start' || step.taken || isTakenLater(stepAt, time + process.offsets[0]!));
  return { step, readsClock, dependsOnTime };
}

/** A step that a process is about to take. None of its effects are in `state` yet. */
export interface Emitted {
  readonly state: ReferenceState;
  readonly process: ReferenceProcess;
  readonly step: LocalStep;
  /** The stimulus that the step handles, or the message with its sender. */
  readonly message?: EventData;
}

/**
 * The state after a complete step: the process is in its next state, its timers run, and its
 * messages are in flight.
 */
export function emitAll(model: Model, emitted: Emitted): ReferenceState {
  const { state, process, step, message } = emitted;
  const { timers } = step.next;
  const renewing = withRenewal(model, process.declaration, step, message);
  const { ticks, order } = timersAfter(model, process, renewing);
  const suspects = Object.fromEntries(
    timers.map((timer, at) => [timer.id, process.suspects[step.timersBefore[at] ?? ''] ?? []]),
  );
  const isRestart = process.wake !== undefined;
  const orphans = orphansAfterStep(process, step, handledIn(model, emitted));
  const about = { ticks, order, suspects, orphans, ...stillOverdue(process, ticks) };
  const stepped = { ...process, state: step.next, wake: undefined, paused: false, ...about };
  const next = withLimitsAfterStep(model, state, stepped, { ...renewing, isRestart });
  const moved = { ...state, processes: replaced(state.processes, process, next) };
  const { id } = process.declaration;
  const unanswered = unansweredClientsOf(process.declaration, step.next.snapshot.context);
  const passed = [unanswered.reduce((before, one) => suspecting(model, before, one, id), moved)];
  for (const { event } of step.emissions) pass(model, passed, id, event);
  return afterStep(passed);
}

/** The message that a step handles, if any. */
export function handledIn(
  model: Model,
  { state, process, message }: Emitted,
): HandledMessage | undefined {
  return message && { message, take: (other) => chartStep(model, state, process, other).step };
}

/**
 * Applies one event that a process emits: sends a message, or passes an observation to the
 * monitors. `passed` collects the states that the step goes through.
 */
export function pass(
  model: ReferenceModel,
  passed: ReferenceState[],
  from: string,
  event: EventData,
): void {
  if ('to' in event) {
    const sent = withMessageSent(model, passed.pop()!, from, event);
    passed.push(withRelays(model, sent, from, event.to as string));
    return;
  }
  for (const [index, monitor] of model.monitors.entries()) {
    const state = passed.at(-1)!;
    const before = state.monitors[index]!;
    const trigger: Trigger = { kind: 'event', event: { ...event, from } as EventData };
    const step =
      model.symbols?.step(monitor, before, trigger) ?? publicStep(monitor.chart, before, trigger);
    requireSilent(monitor.id, step);
    for (const heard of passedStates(before, step)) {
      passed.push({ ...state, monitors: state.monitors.with(index, heard) });
    }
  }
}

/**
 * The state after a step, given all states that it went through. A monitor that went through a
 * violation stays there, and its phase flips if it left the states tagged `hot` and returned.
 */
export function afterStep(passed: readonly ReferenceState[]): ReferenceState {
  const last = passed.at(-1) as ReferenceState;
  const pathOf = (index: number) => passed.map(({ monitors }) => monitors[index] as LocalState);
  const isIn = (tag: string) => (state: LocalState) => state.snapshot.hasTag(tag);
  const monitors = last.monitors.map((state, index) => {
    if (isIn('violation')(state)) return state;
    return pathOf(index).slice(1).find(isIn('violation')) ?? state;
  });
  const phases = monitors.map((state, index) => {
    if (!isIn('hot')(state)) return false;
    const path = pathOf(index);
    const cools = isIn('hot')(path[0] as LocalState) && !path.every(isIn('hot'));
    return (last.phases?.[index] === true) !== cools;
  });
  return { ...last, monitors, phases };
}

/**
 * A step that a process is about to take, with the context that a crash before its first write
 * would preserve.
 */
export interface StartedStep extends Emitted {
  readonly durable: Context;
  readonly readsClock?: boolean;
}

/**
 * Prepares the step that an action starts: the message is removed and budgets are spent, but the
 * step has no effects yet.
 *
 * @returns Undefined when the action is not enabled or starts no step.
 */
export function startedStep(
  model: Model,
  names: TimerNames,
  state: ReferenceState,
  action: Action,
): StartedStep | undefined {
  switch (action.kind) {
    case 'deliver':
    case 'duplicate':
      return received(model, state, action);
    case 'timeout': {
      const process = awake(state, action.process);
      const timer = process?.state.timers.find(
        (running) => names.nameOf(process, running) === action.timer,
      );
      if (process === undefined || timer === undefined) return undefined;
      const isEarly =
        model.time.timeouts === 'timed' && !firesNext(model, state, process, timer.id);
      if (isEarly || !mayTimeOut(model, state, process, { id: timer.id, name: action.timer }))
        return undefined;
      const next = chartStep(model, state, process, { kind: 'timer', id: timer.id });
      return stepOf(withWorkSpent(model, state, process, action), process, next);
    }
    case 'stimulus': {
      const process = awake(state, action.process);
      if (process === undefined || !isStimulus(state, process, action.event)) return undefined;
      const event = declaredName(process.declaration, action.event);
      const next = chartStep(model, state, process, { kind: 'event', event });
      if (!next.step.taken) return undefined;
      const spent = withWorkSpent(model, state, process, action);
      return { ...stepOf(spent, process, next), message: event };
    }
    case 'answer': {
      const process = awake(state, action.process);
      const { kind, process: id, ...answer } = action;
      const isPossible = process?.state.answers.some((one) => isSameData({ ...one }, answer));
      if (process === undefined || isPossible !== true) return undefined;
      const next = chartStep(model, state, process, { kind: 'answer', answer });
      return next.step.taken ? stepOf(state, process, next) : undefined;
    }
    case 'restart':
      return restarted(model, state, action);
    default:
      return withoutStep[action.kind];
  }
}

/**
 * The kinds of actions in which no chart takes a step. The compiler reports a new kind that is
 * neither listed here nor handled in `startedStep`.
 */
const withoutStep = {
  drop: undefined,
  reorder: undefined,
  crash: undefined,
  pause: undefined,
  resume: undefined,
  partition: undefined,
  heal: undefined,
  tick: undefined,
};

function received(
  model: Model,
  state: ReferenceState,
  action: ActionOnMessage,
): StartedStep | undefined {
  const { from, process: to, message, kind } = action;
  const { order, delivery, ignored } = networkBetween(model, { from, to });
  const queued = queuedMessageOf(model, state, action);
  const process = awake(state, to);
  if (queued === undefined || process === undefined) return undefined;
  if (isCut(state, from, to) && !isLossReport(model, { type: message.type, from }))
    return undefined;
  if (order === 'fifo' && !canArriveNext(model, state, queued)) return undefined;
  if (isOverdue(model, process)) return undefined;
  // Check the budget first: a step costs far more, and most models have no duplicates.
  const used = kind === 'duplicate' ? duplicated(model, state, to) : state;
  if (used === undefined) return undefined;
  const arrived = action.received ?? message;
  const isPossible = (order: EventData) => isSameData(order, arrived);
  if (arrived !== message && !ordersFrom(model, from, message).some(isPossible)) return undefined;
  const event: EventData = { ...arrived, from };
  const step = chartStep(model, state, process, { kind: 'event', event });
  if ((delivery === 'keeps' || ignored === 'deferred') && !step.step.taken) return undefined;
  const handled = (after: ReferenceState) => ({ ...stepOf(after, process, step), message: event });
  if (kind === 'duplicate') return handled(used);
  if (delivery === 'keeps') {
    const isReceived = model.time.timeouts === 'accurate';
    const kept = replaced(state.inFlight, queued, { ...queued, isReceived });
    return handled({ ...state, inFlight: kept });
  }
  const inFlight = state.inFlight.filter((other) => other !== queued);
  return handled({ ...state, inFlight });
}

function restarted(
  model: Model,
  state: ReferenceState,
  { process: id, amnesia }: Action & { readonly kind: 'restart' },
): StartedStep | undefined {
  const process = state.processes.find(({ declaration }) => declaration.id === id);
  if (process?.wake === undefined || model.faults.crash?.restart !== true) return undefined;
  const isLost = amnesia === true;
  if (isLost && isSpared(model, 'amnesia', id)) return undefined;
  const used = isLost ? spendBudget(model, state, 'amnesia', id) : state;
  if (used === undefined) return undefined;
  const { recovered } = process.wake;
  const given = process.declaration.inputs[process.input];
  const input = isLost ? given : restartInput(given, recovered);
  const step = chartStep(model, state, process, { kind: 'start', input });
  const closed = withClosedConnections(model, withOrphans(used, id), id, (event) =>
    newMessage(model, id, event),
  );
  const marked = withMarkedMessages(model, closed, id, (event) => newMessage(model, id, event));
  return { ...stepOf(marked, process, step), durable: isLost ? emptyDisk : recovered };
}

function stepOf(
  state: ReferenceState,
  process: ReferenceProcess,
  { step, readsClock, dependsOnTime }: ChartStep,
): StartedStep {
  const durable = process.state.snapshot.context as Context;
  if (!dependsOnTime) return { state, process, step, durable, readsClock };
  const watching = { ...process, isWatched: true };
  const processes = replaced(state.processes, process, watching);
  return { state: { ...state, processes }, process: watching, step, durable, readsClock };
}

function isStimulus(
  { processes }: ReferenceState,
  { declaration, state }: ReferenceProcess,
  event: EventData,
): boolean {
  const dead = deadClientOf(declaration, event);
  if (processes.some((one) => one.declaration.id === dead && one.wake === undefined)) return false;
  // The nonces of a real process are random, so no model declares them.
  if (event.type === nonceType) return true;
  // A model doesn't declare the values that real clients send, so any stimulus in a log is
  // accepted.
  if (declaration.logRules !== undefined) return true;
  if (declaration.stimuli.includes(event)) return true;
  const text = canonical(event, 'a stimulus');
  return stimuliIn(declaration, state.snapshot).some(
    (stimulus) => canonical(stimulus, 'a stimulus') === text,
  );
}
