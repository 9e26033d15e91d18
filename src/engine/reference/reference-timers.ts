/**
 * The timers of the reference interpreter: which are running after a step, and when each may fire.
 */
import { misleadingFaults, silentTags } from '../../protocol/silent-tags.ts';
import type { Model } from '../../protocol/model.ts';
import { vocabularyOf } from '../statechart/chart.ts';
import { networkBetween } from '../../protocol/server.ts';
import { publicStep } from './public-step.ts';
import { awaitingName } from '../system/declared-names.ts';
import type { TimerChanges } from '../system/time/clock.ts';
import { isAbandoned } from '../system/sessions.ts';
import { mayFail } from './reference-failures.ts';
import { isRenewed, unorderedTimers } from './reference-heartbeats.ts';
import { isClosing } from './reference-servers.ts';
import { withStoredTimers } from '../system/server-restarts.ts';
import {
  channelOf,
  isCut,
  replaced,
  type Context,
  type ReferenceModel,
  type ReferenceProcess,
  type ReferenceState,
} from './reference-state.ts';

/**
 * Whether two timers have the same delay and are due at the same time, and the first one was
 * started first.
 */
export function isStartedBefore(process: ReferenceProcess, one: string, other: string): boolean {
  const { ticks, order } = process;
  const { timers } = process.state;
  if (timers.some((timer) => mayFail(process, timer))) return false;
  const delayOf = (timer: string) => timers.find(({ id }) => id === timer)?.delay;
  const areAlike = ticks[one] === ticks[other] && delayOf(one) === delayOf(other);
  return areAlike && order.indexOf(one) < order.indexOf(other);
}

/**
 * Whether a timer is the next to fire. Timers fire in the order in which they are due, and those of
 * the same delay in the order in which they were started.
 */
export function firesNext(
  model: ReferenceModel,
  state: ReferenceState,
  process: ReferenceProcess,
  id: string,
): boolean {
  const { symbols } = model;
  const failures = unorderedTimers(model, state, process);
  if (failures.includes(id) && isRenewed(model, process, id)) return false;
  if (symbols !== undefined) return symbols.isNext(process, id, failures);
  const { ticks, order } = process;
  const left = ticks[id] ?? Infinity;
  const isBefore = (other: string) =>
    !failures.includes(other) &&
    ((ticks[other] as number) < left || isStartedBefore(process, other, id));
  return left <= 0 && (failures.includes(id) || !order.some(isBefore));
}

/**
 * The `ticks` of every process in an untimed model. They share one object, so that its text is
 * computed only once.
 */
const noTicks: ReferenceProcess['ticks'] = {};

/** The running timers of a process after a step. */
export function timersAfter(
  model: Model,
  process: ReferenceProcess,
  step: TimerChanges,
): Pick<ReferenceProcess, 'ticks' | 'order'> {
  const isTimed = model.time.timeouts === 'timed';
  const { tick = 1 } = model.time;
  const { timers } = step.next;
  const { timersBefore, timersStarted } = process.wake
    ? withStoredTimers(step, process.order)
    : step;
  // A timer that keeps running may have another ID after the step.
  const kept = process.order.flatMap((id) => timers[timersBefore.indexOf(id)]?.id ?? []);
  // A final state also stops the timers that the step into it starts.
  const started = timers.length === 0 ? [] : timersStarted;
  const order = isTimed ? [...kept, ...started] : process.order;
  const ticks = isTimed
    ? Object.fromEntries(
        step.next.timers.map(({ id, delay }, at) => {
          const before = timersBefore[at];
          return [id, before === undefined ? delay / tick : (process.ticks[before] as number)];
        }),
      )
    : noTicks;
  return { ticks, order };
}

/**
 * The state after a message between two processes was lost, or could have been. Their accurate
 * timers may then give up waiting for each other.
 */
export function withLoss(
  model: Model,
  state: ReferenceState,
  one: string,
  other: string,
): ReferenceState {
  return suspecting(model, suspecting(model, state, one, other), other, one);
}

/**
 * The state after a fault that may keep `other` from answering. The accurate timers of `waiting`
 * then *suspect* `other`, which lets them fire.
 */
export function suspecting(
  model: Model,
  state: ReferenceState,
  waiting: string,
  other: string,
): ReferenceState {
  const process = state.processes.find(({ declaration }) => declaration.id === waiting);
  const isIdle = process === undefined || process.wake !== undefined || waiting === other;
  if (model.time.timeouts !== 'accurate' || isIdle) return state;
  const vocabulary = vocabularyOf(process.declaration.chart);
  const awaiting = process.state.timers.filter((timer) =>
    awaitsOf(process, vocabulary.timerName(timer)),
  );
  const suspects = Object.fromEntries(
    awaiting.map(({ id }) => [id, [...new Set([...(process.suspects[id] ?? []), other])]]),
  );
  return { ...state, processes: replaced(state.processes, process, { ...process, suspects }) };
}

function awaitsOf({ declaration }: ReferenceProcess, timer: string) {
  const name = awaitingName(declaration, timer);
  return name === undefined ? undefined : declaration.awaits[name];
}

/**
 * Whether a timer may fire. Always true unless timeouts are accurate and the timer awaits
 * processes. It may then only fire if none of them can still answer, and no message from them is on
 * its way.
 */
export function mayTimeOut(
  model: Model,
  state: ReferenceState,
  process: ReferenceProcess,
  timer: { readonly id: string; readonly name: string },
): boolean {
  const awaits = awaitsOf(process, timer.name);
  if (model.time.timeouts !== 'accurate' || awaits === undefined) return true;
  const { id } = process.declaration;
  const context = process.state.snapshot.context as Context;
  const awaited = [...awaits({ ...process.declaration, context, timer: timer.name })].filter(
    (other) => other !== id,
  );
  const isFinal = model.faults.partition?.heal === false;
  const isMisled = misleadingFaults(model).some((kind) =>
    Object.keys(state.used).some((name) => name.startsWith(kind)),
  );
  const tags = isMisled
    ? silentTags(process.declaration, awaitingName(process.declaration, timer.name)!)
    : [];
  const canAnswer = (other: string): boolean => {
    const isDown = state.processes.some(
      ({ declaration, wake, paused }) =>
        declaration.id === other &&
        (wake !== undefined || (paused && process.declaration.suspectsPaused === true)),
    );
    const isCutOff = isCut(state, other, id);
    const isHeld = isCut(state, id, other) && isInFlight(model, state, id, other);
    if (isDown || ((isCutOff || isHeld) && isFinal)) return false;
    const hasMovedOn = state.processes.some(
      (one) => one.declaration.id === other && tags.some((tag) => one.state.snapshot.hasTag(tag)),
    );
    const isSuspect =
      isCutOff ||
      hasMovedOn ||
      process.suspects[timer.id]?.includes(other) === true ||
      isAbandoned(process.declaration, process.orphans, { id: timer.id, client: other });
    return !isSuspect || isOnItsWay(model, state, id, other);
  };
  return (
    awaited.length > 0 &&
    !awaited.some((other) => canAnswer(other) || isOnItsWay(model, state, other, id))
  );
}

/** Whether a message between two processes can still arrive. */
function isOnItsWay(model: Model, state: ReferenceState, from: string, to: string): boolean {
  if (isCut(state, from, to) && model.faults.partition?.heal === false) return false;
  return isInFlight(model, state, from, to);
}

/** Whether a message between two processes would arrive if no partition held it. */
function isInFlight(model: Model, state: ReferenceState, from: string, to: string): boolean {
  const { delivery, ignored } = networkBetween(model, { from, to });
  const receiver = state.processes.find(({ declaration }) => declaration.id === to);
  return channelOf(state, from, to).some(({ message, isReceived }) => {
    if (isReceived || receiver === undefined || isClosing(model, { to, message })) return false;
    if (delivery !== 'keeps' && ignored !== 'deferred') return true;
    const { chart } = receiver.declaration;
    const event = { ...message, from };
    return (
      receiver.wake === undefined &&
      publicStep(chart, receiver.state, { kind: 'event', event }, receiver.declaration).taken
    );
  });
}
