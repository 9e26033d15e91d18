/**
 * The rules of the reference interpreter for the timers of sessions in a timed model: see
 * `heartbeats.ts`.
 */
import { separates } from '../../protocol/faults.ts';
import { vocabularyOf } from '../statechart/chart.ts';
import type { Timer } from '../statechart/local-state.ts';
import type { Action } from '../system/action.ts';
import { awaitingName } from '../system/declared-names.ts';
import { isUncertainTimer } from '../system/failures.ts';
import type { TimerChanges } from '../system/time/clock.ts';
import {
  causeOfStep,
  heartbeatsOf,
  limitAfter,
  type Heartbeats,
  type SessionChange,
} from '../system/time/heartbeats.ts';
import { awaitedFor, failingTimers, mayFail } from './reference-failures.ts';
import type { ReferenceModel, ReferenceProcess, ReferenceState } from './reference-state.ts';

/**
 * The timing of the heartbeats that renew a running timer. Undefined unless the model is timed and
 * the timer belongs to a session.
 */
function heartbeatsFor(
  model: ReferenceModel,
  process: ReferenceProcess,
  id: string,
): Heartbeats | undefined {
  const { declaration, state } = process;
  const timer = state.timers.find((one) => one.id === id)!;
  if (model.time.timeouts !== 'timed' || !mayFail(process, timer)) return undefined;
  const name = vocabularyOf(declaration.chart).timerName(timer);
  if (awaitingName(declaration, name) === undefined) return undefined;
  return heartbeatsOf(model.symbols?.declared ?? model, declaration, timer.delay, model.time.tick);
}

/** The IDs of the timers that may fire later than they are due, and so don't hold up the others. */
export function unorderedTimers(
  model: ReferenceModel,
  state: ReferenceState,
  process: ReferenceProcess,
): readonly string[] {
  const failing = failingTimers(state, process);
  return process.state.timers
    .map(({ id }) => id)
    .filter((id) => failing.includes(id) || heartbeatsFor(model, process, id)?.mayStop);
}

/** Whether heartbeats are certain to restart a session timer before it is due. */
export function isRenewed(model: ReferenceModel, process: ReferenceProcess, id: string): boolean {
  return (
    heartbeatsFor(model, process, id)?.areInTime === true && process.limits?.[id] === undefined
  );
}

/**
 * Whether a session timer never counts down, because its heartbeats always arrive in time and no
 * fault can stop them.
 */
export function isPinned(model: ReferenceModel, process: ReferenceProcess, id: string): boolean {
  const heartbeats = heartbeatsFor(model, process, id);
  return heartbeats?.areInTime === true && !heartbeats.mayStop;
}

/**
 * The ticks that a session timer has left after a tick. Such a timer may fire late: see
 * {@link unorderedTimers}.
 *
 * @param left - The ticks that an ordinary timer would have left.
 */
export function ticksOfUnordered(
  model: ReferenceModel,
  process: ReferenceProcess,
  id: string,
  left: number,
): number {
  return Math.max(
    left,
    isRenewed(model, process, id) ? heartbeatsFor(model, process, id)!.least : 0,
  );
}

/**
 * Updates `limits`, the ticks until each session timer must fire, for a process that has just taken
 * a step.
 */
export function withLimitsAfterStep(
  model: ReferenceModel,
  state: ReferenceState,
  process: ReferenceProcess,
  { timersBefore, isRestart = false }: TimerChanges,
): ReferenceProcess {
  return withLimits(model, state, process, ({ id }, at) => ({
    before: timersBefore[at] ?? id,
    cause: causeOfStep(timersBefore[at], isRestart),
  }));
}

/**
 * The state after an action, once the processes that wait for heartbeats have noticed that some
 * stop or resume.
 */
export function withHeartbeats(
  model: ReferenceModel,
  before: ReferenceState,
  action: Action,
  after: ReferenceState,
): ReferenceState {
  const mayChange = ['crash', 'restart', 'pause', 'resume', 'partition', 'heal'];
  if (model.time.timeouts !== 'timed' || !mayChange.includes(action.kind)) return after;
  const processes = after.processes.map((process, index) => {
    const { id, failures } = process.declaration;
    if (failures === undefined || process.wake !== undefined) return process;
    const isActing = 'process' in action && action.process === id;
    if (isActing && action.kind === 'restart') return process;
    const healed = action.kind === 'heal' ? before.partition : undefined;
    const wasBlocked = (client: string) =>
      healed !== undefined && (separates(healed, id, client) || separates(healed, client, id));
    const isUnblocked = (timer: Timer) =>
      (isActing && action.kind === 'resume') || awaitedFor(process, timer).some(wasBlocked);
    const failed = failingTimers(before, before.processes[index]!);
    return withLimits(model, after, restartedIfChanged(model, after, process, failed), (timer) => ({
      before: timer.id,
      cause: isUnblocked(timer) ? 'unblocked' : 'fault',
    }));
  });
  return { ...after, processes };
}

/**
 * Restarts the session timers whose heartbeats have stopped or resumed. This is the rule for older
 * traces, in which these timers have no deadline.
 */
function restartedIfChanged(
  model: ReferenceModel,
  state: ReferenceState,
  process: ReferenceProcess,
  failed: readonly string[],
): ReferenceProcess {
  const failing = failingTimers(state, process);
  const restarted = process.state.timers
    .filter(({ id }) => failed.includes(id) !== failing.includes(id))
    .filter(({ id }) => heartbeatsFor(model, process, id)?.mayStop !== true)
    .map(({ id, delay }) => [id, delay / (model.time.tick ?? 1)] as const);
  return { ...process, ticks: { ...process.ticks, ...Object.fromEntries(restarted) } };
}

/**
 * Updates `limits`, the ticks until each session timer of a process must fire.
 *
 * @param changeOf - Says what has happened to a timer, and which ID it had before.
 */
function withLimits(
  model: ReferenceModel,
  state: ReferenceState,
  process: ReferenceProcess,
  changeOf: (timer: Timer, at: number) => { before: string; cause: SessionChange['cause'] },
): ReferenceProcess {
  if (model.time.timeouts !== 'timed' || process.declaration.failures === undefined) return process;
  const { symbols } = model;
  const isBeyond = (deadline: number, ticks: number) =>
    symbols?.isBeyond(process, deadline, ticks) ?? deadline > ticks;
  const failing = failingTimers(state, process);
  const ticks = { ...process.ticks };
  const limits: Record<string, number> = {};
  const resumed: Record<string, number> = {};
  for (const [at, timer] of process.state.timers.entries()) {
    const { id } = timer;
    const heartbeats = heartbeatsFor(model, process, id);
    if (heartbeats?.mayStop !== true) continue;
    const { before, cause } = changeOf(timer, at);
    const old = process.limits?.[before];
    const limit = limitAfter(heartbeats, {
      limit: old,
      cause,
      isSilent: process.paused || !failing.includes(id),
      isUncertain: isUncertainTimer(process.orphans, id),
      outlasts: (count) => isBeyond(ticks[id]!, count),
      isLimitBeyond: (count) => isBeyond(old!, count),
    });
    if (limit !== undefined) limits[id] = limit;
    if (symbols === undefined || ['started', 'recovered'].includes(cause)) continue;
    // The zone search (which treats time symbolically) has no ticks that could renew the timer, so
    // the timer is renewed when the heartbeats stop. If they have only just resumed, none has been
    // sent yet.
    const since = old === undefined ? process.resumed?.[before] : 0;
    if (limit === undefined && since !== undefined) resumed[id] = since;
    const stops = old === undefined && limit !== undefined;
    if (stops && (since === undefined || !isBeyond(since, -1)))
      ticks[id] = isBeyond(ticks[id]!, heartbeats.least) ? ticks[id]! : heartbeats.least;
  }
  return { ...process, ticks, limits, resumed };
}
