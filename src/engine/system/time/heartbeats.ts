/**
 * When the timer of a session can fire in a timed model. Its client sends a heartbeat at a fixed
 * interval, and each one restarts the timer when it arrives. Heartbeats aren't steps of the model,
 * so the timer has two counts instead: the ticks until it may fire, and its *limit*, the ticks
 * until it must. See ADR 39.
 *
 * The limit is undefined while heartbeats are certain to come in time, and `Infinity` if they may
 * be late.
 */
import { canFail, limitOf } from '../../../protocol/faults.ts';
import {
  hasEarlierRules,
  type ProcessDeclaration,
} from '../../../protocol/process-declarations.ts';
import type { Model } from '../../../protocol/model.ts';
import type { TimerChanges } from './clock.ts';

/** What the heartbeats of a session guarantee. All durations are in ticks. */
export interface Heartbeats {
  /** Whether the session lasts as long as its client runs and can reach the server. */
  readonly areInTime: boolean;
  /**
   * Whether a fault can stop the heartbeats. If none can, the timer needs no deadline by which it
   * must fire.
   */
  readonly mayStop: boolean;
  /** The full delay of the session's timer. */
  readonly whole: number;
  /** The most time until a timer that has just started fires. A server can notice an expiry late. */
  readonly latest: number;
  /**
   * The least time that the session has left when heartbeats stop. The last heartbeat can be a
   * whole interval old.
   */
  readonly least: number;
  /**
   * The most time that the session has left when heartbeats stop. One heartbeat can still be in
   * flight.
   */
  readonly most: number;
  /** The longest time until the first heartbeat arrives after heartbeats resume. */
  readonly resumption: number;
}

/** What the timing of heartbeats depends on. */
export type HeartbeatModel = Pick<
  Model,
  'protocol' | 'parameters' | 'mutation' | 'processes' | 'network' | 'faults' | 'time'
>;

/** The clients of etcd and ZooKeeper send a heartbeat after a third of the session's time. */
const heartbeatsPerSession = 3;

/**
 * The heartbeats for a timer of a server.
 *
 * @param tick - The unit of the result, in milliseconds.
 */
export function heartbeatsOf(
  model: HeartbeatModel,
  server: ProcessDeclaration,
  sessionMs: number,
  tick = model.time.tick ?? 1,
): Heartbeats {
  const { faults, time } = model;
  const whole = sessionMs / tick;
  const delayMs = (time.delayMax ?? Infinity) * (time.tick ?? 1);
  if (hasEarlierRules(server)) {
    const areInTime = delayMs < sessionMs;
    return {
      areInTime,
      mayStop: false,
      whole,
      latest: whole,
      least: whole,
      most: whole,
      resumption: 0,
    };
  }
  const isPossible = (budget: Parameters<typeof limitOf>[0]) =>
    Math.min(limitOf(budget), faults.total ?? Infinity);
  const errorMs = (isServer: boolean) =>
    model.processes.some(
      (one) => (one.id === server.id) === isServer && canFail(model, 'drift', one),
    )
      ? 2 * faults.drift!.ticks * (time.tick ?? 1)
      : 0;
  const intervalMs = server.heartbeatMs ?? sessionMs / heartbeatsPerSession;
  // Each loss that the budget allows can hit a heartbeat. Older traces lose none.
  const mayLose = server.rules === undefined && intervalMs > 0 && canFail(model, 'drop', server);
  const { loss } = model.network;
  const lostMs = mayLose ? intervalMs * Math.min(isPossible(loss), loss?.maxEach ?? Infinity) : 0;
  const gapMs = intervalMs + lostMs + errorMs(false);
  // Round to the protocol's declared tick, so that searches with shorter ticks get the same
  // durations.
  const { tick: grainMs = 1 } = declaredTimeOf(model);
  const rounded = (ms: number) => Math.ceil((Math.ceil(ms / grainMs) * grainMs) / tick);
  const latest = whole + rounded(expiryLagMsOf(server, sessionMs));
  const mayPart = isPossible(faults.partition) > 0;
  const mayDrop = mayPart && faults.partition!.messages === 'dropped';
  const delay = delayMs / tick;
  const areInTime = gapMs + delayMs + errorMs(true) < sessionMs;
  const mayStop = mayPart || isPossible(faults.crash) + isPossible(faults.pause) > 0;
  return {
    areInTime,
    mayStop,
    whole,
    latest,
    // A partition also holds up the heartbeat that is in flight.
    least: mayStop ? Math.max(0, whole - rounded(gapMs) - (mayPart ? delay : 0)) : whole,
    most: latest + delay,
    resumption: delay + rounded(mayDrop ? gapMs : lostMs),
  };
}

/** In older traces, a session expires on time. */
function expiryLagMsOf({ server, rules }: ProcessDeclaration, sessionMs: number): number {
  return rules === undefined ? (server?.expiryLagMs?.(sessionMs) ?? 0) : 0;
}

function declaredTimeOf({ protocol, parameters, mutation = '' }: HeartbeatModel) {
  return protocol.mutations[mutation]?.time ?? protocol.timeFor(parameters);
}

/**
 * What a step does to the timers, if the request that it handles counts as a heartbeat: see
 * `ServerTraits.renewedBy`.
 */
export function withRenewal(
  { time }: Pick<Model, 'time'>,
  server: ProcessDeclaration,
  changes: TimerChanges,
  request: object | undefined,
): TimerChanges {
  const renewedBy = server.server?.renewedBy;
  if (!renewedBy || !request || time.timeouts !== 'timed' || hasEarlierRules(server))
    return changes;
  const { next, timersBefore, timersStarted } = changes;
  const id = renewedBy(request as never);
  if (!timersBefore.includes(id)) return changes;
  return {
    next,
    timersBefore: timersBefore.map((one) => (one === id ? undefined : one)),
    timersStarted: [...timersStarted, id],
  };
}

/** What a step has done to a timer that runs after it, given the timer's ID before the step. */
export function causeOfStep(
  idBefore: string | undefined,
  isRestart: boolean,
): SessionChange['cause'] {
  if (idBefore !== undefined) return 'kept';
  return isRestart ? 'recovered' : 'started';
}

/** A session's timer, just after a step, a fault or a repair has affected it. */
export interface SessionChange {
  /**
   * The ticks until the timer had to fire, before the change. For a timer that a step has started,
   * the value is from the timer that it replaces.
   */
  readonly limit: number | undefined;
  /**
   * `started`: a step has started the timer. `recovered`: a restart of the server has started it,
   * and a heartbeat can still be in flight. `kept`: a step has left it running. `fault`: a fault or
   * a repair has occurred. `unblocked`: a repair lets delayed heartbeats through.
   */
  readonly cause: 'started' | 'recovered' | 'kept' | 'fault' | 'unblocked';
  /** Whether no heartbeats arrive now. */
  readonly isSilent: boolean;
  /** Whether the session may belong to an earlier life of its client: see `sessions.ts`. */
  readonly isUncertain: boolean;
  /** Whether the timer can't fire within the given number of ticks. */
  readonly outlasts: (ticks: number) => boolean;
  /** Whether `limit` is more than the given number of ticks away. */
  readonly isLimitBeyond: (ticks: number) => boolean;
}

/**
 * The ticks until a session's timer must fire, after a change. Undefined while heartbeats are
 * certain to come in time, and `Infinity` if they may be late.
 */
export function limitAfter(heartbeats: Heartbeats, change: SessionChange): number | undefined {
  const { areInTime, latest, most, resumption } = heartbeats;
  const { limit, cause, isSilent } = change;
  const wasSilent = limit !== undefined && limit !== Infinity;
  if (!isSilent) {
    if (!areInTime || change.isUncertain) return Infinity;
    if (cause === 'started' || cause === 'recovered') return undefined;
    if (!wasSilent) return limit;
    return change.outlasts(resumption) ? undefined : Infinity;
  }
  if (most === Infinity || cause === 'unblocked' || cause === 'recovered') return most;
  if (!wasSilent) return cause === 'fault' ? most : latest;
  return cause === 'started' && !change.isLimitBeyond(latest) ? latest : limit;
}
