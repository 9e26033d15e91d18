import type { ProcessDeclaration } from '../../../protocol/process-declarations.ts';
import type { ProcessId } from '../../../protocol/role.ts';
import type { Vocabulary } from '../../statechart/chart.ts';
import type { ProcessCondition, ProcessState } from '../process-states.ts';
import type { LocalState, Timer } from '../../statechart/local-state.ts';
import type { Trigger } from '../../statechart/trigger.ts';
import {
  freeClock,
  hasDueTimer,
  isNext,
  tickLater,
  ticksOf,
  type Clock,
  type ClockMove,
  type TimerChanges,
} from './clock.ts';
import type { TimedModel } from './clock-reads.ts';
import { awaitingName } from '../declared-names.ts';
import {
  areSilent,
  isFailureTimer,
  isUncertainTimer,
  silenceAfter,
  withoutFailures,
  type SessionTimer,
  type SilenceChange,
} from '../failures.ts';
import { sessionsIn } from '../session-lives.ts';
import { abandonedBy, sortedSessions, withAbandoned } from '../sessions.ts';
import {
  causeOfStep,
  heartbeatsOf,
  limitAfter,
  type HeartbeatModel,
  type Heartbeats,
  type SessionChange,
} from './heartbeats.ts';

type Context = Readonly<Record<string, unknown>>;

/** The part of a `ProcessTable` that its timers need. */
interface TimedProcess {
  readonly declaration: ProcessDeclaration;
  readonly vocabulary: Vocabulary;
  local(id: number): ProcessState;
  with(local: number, change: Partial<ProcessCondition>): number;
}

/**
 * The timers in the local states of one process: when they are due, which processes they await, and
 * how ticks change them.
 */
export class TimerTable {
  readonly #process: TimedProcess;
  readonly #model: TimedModel;
  /** For each local state and running timer, whether the timer's firing counts as a failure. */
  readonly #failures = new Map<number, readonly boolean[]>();
  /** The timing of a session's heartbeats, keyed by the delay of its timer. */
  readonly #heartbeats = new Map<number, Heartbeats>();

  constructor(process: TimedProcess, model: TimedModel) {
    this.#process = process;
    this.#model = model;
  }

  /**
   * Whether the clock allows a running timer to fire now. Always true when timeouts are untimed.
   */
  isDue(local: number, timer: Timer): boolean {
    const from = this.#process.local(local);
    const at = from.state.timers.findIndex(({ id }) => id === timer.id);
    if (this.#process.declaration.failures === undefined) return isNext(from.clock, at);
    const unordered = this.#unorderedAt(local);
    if (unordered[at] !== true) return isNext(withoutFailures(from.clock, unordered), at);
    const isRenewed = this.#hasLimit(timer) && from.clock.limits?.[at] === undefined;
    return !isRenewed && (from.clock.remaining[at] ?? 0) <= 0;
  }

  /**
   * For each running timer, whether it may fire later than it is due, and so doesn't hold up the
   * others.
   */
  #unorderedAt(local: number): readonly boolean[] {
    const { timers } = this.#process.local(local).state;
    return this.#failuresAt(local).map((isFailure, at) => isFailure || this.#hasLimit(timers[at]!));
  }

  /**
   * The timing of the heartbeats that renew a timer. Undefined unless the model is timed and the
   * timer belongs to a session.
   */
  #heartbeatsFor(timer: Timer): Heartbeats | undefined {
    if (this.#model.time.timeouts !== 'timed' || !this.mayFail(timer)) return undefined;
    if (this.awaitsOf(timer) === undefined) return undefined;
    return this.#heartbeats.getOrInsertComputed(timer.delay, () =>
      heartbeatsOf(this.#model as HeartbeatModel, this.#process.declaration, timer.delay),
    );
  }

  #hasLimit(timer: Timer): boolean {
    return this.#heartbeatsFor(timer)?.mayStop === true;
  }

  /** A clock with updated `limits`: the ticks until each session timer must fire. */
  #withLimits(
    { state, silence, paused, clock }: Pick<ProcessState, 'state' | 'silence' | 'paused' | 'clock'>,
    changeOf: (timer: Timer, at: number) => Pick<SessionChange, 'limit' | 'cause'>,
  ): Clock {
    const limits = state.timers.map((timer, at) => {
      if (!this.#hasLimit(timer)) return undefined;
      const change = changeOf(timer, at);
      return limitAfter(this.#heartbeatsFor(timer)!, {
        ...change,
        isSilent: paused || areSilent(silence, timer.id, this.awaitedIn(state, timer)),
        isUncertain: isUncertainTimer(silence.orphans, timer.id),
        outlasts: (ticks) => clock.remaining[at]! > ticks,
        isLimitBeyond: (ticks) => change.limit! > ticks,
      });
    });
    const hasLimits = limits.some((limit) => limit !== undefined);
    return hasLimits || clock.limits ? { ...clock, limits: hasLimits ? limits : undefined } : clock;
  }

  /**
   * Updates the clock's `limits` after a step: the ticks until each session timer must fire.
   *
   * @param before - The timers that ran before the step. The given clock still has their limits.
   */
  afterStep(
    { clock, silence }: Pick<ProcessCondition, 'clock' | 'silence'>,
    before: readonly Timer[],
    { next: state, timersBefore, isRestart = false }: TimerChanges,
  ): Clock {
    if (clock.remaining.length === 0 || this.#process.declaration.failures === undefined)
      return clock;
    return this.#withLimits({ state, silence, paused: false, clock }, (timer, at) => ({
      limit: clock.limits?.[before.findIndex(({ id }) => id === (timersBefore[at] ?? timer.id))],
      cause: causeOfStep(timersBefore[at], isRestart),
    }));
  }

  /**
   * The local state after the process has paused or resumed. It handles no heartbeats while it is
   * paused.
   */
  pausing(local: number, paused: boolean): number {
    const { state, silence, clock: before } = this.#process.local(local);
    const clock = this.#withLimits({ state, silence, paused, clock: before }, (_, at) => ({
      limit: before.limits?.[at],
      cause: paused ? 'fault' : 'unblocked',
    }));
    return this.#process.with(local, { paused, clock });
  }

  /**
   * Whether a step on a stimulus or a running timer is one of the role's `failures` in a local
   * state.
   */
  isFailure(local: number, trigger: Trigger): boolean {
    const { failures } = this.#process.declaration;
    if (failures === undefined) return false;
    if (trigger.kind === 'event') return failures.includes(trigger.event.type);
    if (trigger.kind !== 'timer') return false;
    const from = this.#process.local(local);
    return this.#failuresAt(local)[from.state.timers.findIndex(({ id }) => id === trigger.id)]!;
  }

  /** Whether the role lists a timer among its `failures`. */
  mayFail(timer: Timer): boolean {
    return isFailureTimer(this.#process.declaration, this.#process.vocabulary.timerName(timer));
  }

  #failuresAt(local: number): readonly boolean[] {
    return this.#failures.getOrInsertComputed(local, () =>
      this.#failuresIn(this.#process.local(local)),
    );
  }

  /**
   * For each running timer, whether firing now counts as a failure: the role lists the timer in
   * `failures`, and its heartbeats haven't stopped.
   */
  #failuresIn({ state, silence }: Pick<ProcessState, 'state' | 'silence'>): readonly boolean[] {
    return state.timers.map(
      (timer) => this.mayFail(timer) && !areSilent(silence, timer.id, this.awaitedIn(state, timer)),
    );
  }

  /** The local state after heartbeats have stopped or resumed. */
  noticing(local: number, change: SilenceChange): number {
    const from = this.#process.local(local);
    const { state, clock, paused } = from;
    const orphans =
      change.kind === 'restart'
        ? this.#orphansAtRestart(local, change.process)
        : from.silence.orphans;
    const silence = { ...silenceAfter(from.silence, change), orphans };
    if (clock.remaining.length === 0) return this.#process.with(local, { silence });
    const before = this.#failuresAt(local);
    const after = this.#failuresIn({ state, silence });
    // Under the rules that older traces use, a session timer has no limit. It restarts when
    // heartbeats stop or resume.
    const remaining = state.timers.map((timer, at) =>
      before[at] === after[at] || this.#hasLimit(timer)
        ? clock.remaining[at]!
        : ticksOf(timer, this.#model.time),
    );
    const healed = from.silence.cutOff.filter((id) => !silence.cutOff.includes(id));
    const changed = { state, silence, paused, clock: { ...clock, remaining } };
    const limited = this.#withLimits(changed, (timer, at) => ({
      limit: clock.limits?.[at],
      cause: this.awaitedIn(state, timer).some((id) => healed.includes(id)) ? 'unblocked' : 'fault',
    }));
    return this.#process.with(local, { silence, clock: limited });
  }

  /** The sessions that get no more heartbeats, after the restart of a client. */
  #orphansAtRestart(local: number, client: ProcessId): readonly SessionTimer[] {
    const { declaration } = this.#process;
    const { state, alive, silence } = this.#process.local(local);
    const all = sessionsIn(declaration, state);
    const own = abandonedBy(declaration, state, client);
    if (!declaration.revivesSessions) return withAbandoned(silence.orphans, client, own);
    const silent = state.timers.filter((_, at) => alive && !this.#failuresAt(local)[at]);
    const isAbandoned = ({ id }: SessionTimer) =>
      [silent, own].every((list) => list.some((one) => one.id === id));
    return sortedSessions([...silence.orphans, ...all.filter(isAbandoned)]);
  }

  /** The key in the role's `awaits` that refers to a timer, if any. */
  awaitsOf(timer: Timer): string | undefined {
    return awaitingName(this.#process.declaration, this.#process.vocabulary.timerName(timer));
  }

  /** The other processes that a running timer awaits in a state of the chart. */
  awaitedIn({ snapshot }: LocalState, timer: Timer): readonly ProcessId[] {
    const { declaration } = this.#process;
    const name = this.awaitsOf(timer);
    if (name === undefined) return [];
    const context = snapshot.context as Context;
    const waiting = { ...declaration, context, timer: this.#process.vocabulary.timerName(timer) };
    return [...new Set(declaration.awaits[name]?.(waiting))].filter((id) => id !== declaration.id);
  }

  /**
   * The local state after `others` have crashed or lost a message, so that the process's accurate
   * timers may stop waiting for them.
   */
  suspecting(local: number, others: readonly number[]): number {
    const { state, wake, suspects } = this.#process.local(local);
    if (wake !== undefined || others.length === 0) return local;
    const next = state.timers.map((timer, at) => {
      const before = suspects[at] ?? [];
      if (this.awaitsOf(timer) === undefined) return before;
      return [...new Set([...before, ...others])].sort((one, other) => one - other);
    });
    return next.some((each) => each.length > 0)
      ? this.#process.with(local, { suspects: next })
      : local;
  }

  /**
   * The local state `count` ticks later, or -1 if a timer is due earlier, or if the clock can't
   * move like this.
   *
   * @param move - By how many ticks the clock moves with each tick.
   */
  ticked(local: number, move: ClockMove, count = 1): number {
    const from = this.#process.local(local);
    const { alive, paused, clock, state } = from;
    if (clock === freeClock) return move === 1 ? local : -1;
    const failures = this.#process.declaration.failures && this.#unorderedAt(local);
    const running = failures === undefined ? clock : withoutFailures(clock, failures);
    const isDue = hasDueTimer(running, count) || clock.limits?.some((left = count) => left < count);
    if (alive && !paused && isDue === true) return -1;
    const moved = tickLater(running, move, this.#model.faults.drift?.ticks ?? 0, count);
    if (moved === undefined) return -1;
    const isMissed = (!alive || paused) && this.hasExpired(state, clock, move * count);
    const later = isMissed ? { ...moved, isOverdue: true } : moved;
    if (failures === undefined) return this.#process.with(local, { clock: later });
    const remaining = later.remaining.map((left, at) => {
      if (failures[at] !== true) return left;
      const heartbeats = this.#heartbeatsFor(state.timers[at]!);
      const isRenewed = heartbeats?.areInTime === true && clock.limits?.[at] === undefined;
      return Math.max(isRenewed ? heartbeats.least : 0, clock.remaining[at]! - move * count);
    });
    const limits = clock.limits?.map((left) => left && Math.max(0, left - move * count));
    return this.#process.with(local, { clock: { ...later, remaining, limits } });
  }

  /**
   * Whether the timer of an expiring key has fewer than `ticks` ticks left: see
   * `ServerTraits.expiresOnRequest`.
   */
  hasExpired({ timers }: LocalState, { remaining }: Clock, ticks: number): boolean {
    const isLifetime = this.#process.declaration.server?.expiresOnRequest;
    return timers.some(({ id }, at) => isLifetime?.(id) === true && remaining[at]! < ticks);
  }
}

/** The ticks until a timer fires: 0 when it may fire now, undefined when it is not running. */
export function ticksUntil(
  { state, clock }: Pick<ProcessState, 'state' | 'clock'>,
  { id }: Pick<Timer, 'id'>,
): number | undefined {
  const at = state.timers.findIndex((timer) => timer.id === id);
  return at < 0 ? undefined : Math.max(0, clock.remaining[at] ?? 0);
}
