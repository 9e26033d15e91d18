import { getOrMake } from '../../../base/maps.ts';
import type { ProcessDeclaration } from '../../../protocol/model.ts';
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
} from './clock.ts';
import type { TimedModel } from './clock-reads.ts';
import { awaitingName } from '../declared-names.ts';
import {
  areSilent,
  failureTicks,
  isFailureTimer,
  silenceAfter,
  withoutFailures,
  type SessionTimer,
  type SilenceChange,
} from '../failures.ts';
import { abandonedBy, sessionsIn, sortedSessions } from '../sessions.ts';

type Context = Readonly<Record<string, unknown>>;

/** The part of a `ProcessTable` that its timers need. */
interface TimedProcess {
  readonly declaration: ProcessDeclaration;
  readonly vocabulary: Vocabulary;
  local(id: number): ProcessState;
  with(local: number, change: Partial<ProcessCondition>): number;
}

/** The timers in the local states of one process: when they are due, which processes they await, and how ticks change them. */
export class TimerTable {
  readonly #process: TimedProcess;
  readonly #model: TimedModel;
  /** For each local state, which timers are failures. */
  readonly #failures = new Map<number, readonly boolean[]>();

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
    const failures = this.#failuresAt(local);
    if (failures[at] === true) return (from.clock.remaining[at] ?? 0) <= 0;
    return isNext(withoutFailures(from.clock, failures), at);
  }

  /** Whether a step on a stimulus or a running timer is one of the role's `failures` in a local state. */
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
    return getOrMake(this.#failures, local, () => this.#failuresIn(this.#process.local(local)));
  }

  /** For each running timer, whether it is a failure now. */
  #failuresIn({ state, silence }: Pick<ProcessState, 'state' | 'silence'>): readonly boolean[] {
    return state.timers.map(
      (timer) => this.mayFail(timer) && !areSilent(silence, timer.id, this.awaitedIn(state, timer)),
    );
  }

  /** The local state after heartbeats have stopped or resumed. The timers that wait for them start anew. */
  noticing(local: number, change: SilenceChange): number {
    const from = this.#process.local(local);
    const { state, clock } = from;
    const orphans =
      change.kind === 'restart'
        ? this.#orphansAtRestart(local, change.process)
        : from.silence.orphans;
    const silence = { ...silenceAfter(from.silence, change), orphans };
    if (clock.remaining.length === 0) return this.#process.with(local, { silence });
    const before = this.#failuresAt(local);
    const after = this.#failuresIn({ state, silence });
    const remaining = clock.remaining.map((left, at) =>
      before[at] === after[at] ? left : ticksOf(state.timers[at]!, this.#model.time),
    );
    return this.#process.with(local, { silence, clock: { ...clock, remaining } });
  }

  /** The orphans after the restart of a client. */
  #orphansAtRestart(local: number, client: ProcessId): readonly SessionTimer[] {
    const { declaration } = this.#process;
    const { state, alive, silence } = this.#process.local(local);
    const all = sessionsIn(declaration, state);
    const own = abandonedBy(declaration, state, client);
    if (!declaration.revivesSessions) return sortedSessions([...silence.orphans, ...own]);
    const silent = state.timers.filter((_, at) => alive && !this.#failuresAt(local)[at]);
    const isAbandoned = ({ id }: SessionTimer) =>
      [silent, own].every((list) => list.some((one) => one.id === id));
    return sortedSessions([...silence.orphans, ...all.filter(isAbandoned)]);
  }

  /** The name by which the role declares the processes that a timer awaits, if any. */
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

  /** The local state after these processes have crashed, or the network has lost a message of theirs. */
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
   * The local state `count` ticks later, or -1 if a timer is due earlier, or if the clock can't move like this.
   *
   * @param move - By how many ticks the clock moves with each tick.
   */
  ticked(local: number, move: ClockMove, count = 1): number {
    const from = this.#process.local(local);
    const { alive, paused, clock, state } = from;
    if (clock === freeClock) return move === 1 ? local : -1;
    const failures = this.#process.declaration.failures && this.#failuresAt(local);
    const running = failures === undefined ? clock : withoutFailures(clock, failures);
    if (alive && !paused && hasDueTimer(running, count)) return -1;
    const moved = tickLater(running, move, this.#model.faults.drift?.ticks ?? 0, count);
    if (moved === undefined) return -1;
    const isMissed = (!alive || paused) && this.hasExpired(state, clock, move * count);
    const later = isMissed ? { ...moved, isOverdue: true } : moved;
    if (failures === undefined) return this.#process.with(local, { clock: later });
    const remaining = later.remaining.map((left, at) => {
      if (failures[at] !== true) return left;
      const timer = state.timers[at]!;
      const isAwaiting = this.awaitsOf(timer) !== undefined;
      return failureTicks(timer, clock.remaining[at]! - move * count, this.#model.time, isAwaiting);
    });
    return this.#process.with(local, { clock: { ...later, remaining } });
  }

  /** Whether a lifetime that requests test has fewer ticks left than these: see `ServerTraits.expiresOnRequest`. */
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
