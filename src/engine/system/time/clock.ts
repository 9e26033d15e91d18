/**
 * The part of a process's state that measures time: the ticks left on its timers, and how far its
 * clock has drifted.
 */
import { FaultlineError } from '../../../base/errors.ts';
import { capDelayFix } from '../../statechart/timers.ts';
import { budgetOf, canFail, isCounted, limitOf, type Time } from '../../../protocol/faults.ts';
import { hasClocks, type Model } from '../../../protocol/model.ts';
import { timerNameEnd } from '../../statechart/chart.ts';
import type { Timer } from '../../statechart/local-state.ts';
import type { LocalStep } from '../../statechart/local-step.ts';
import { choicesFrom } from '../any-order.ts';

/**
 * The clock of a process: its running timers, and how far it may be off true time.
 *
 * With each tick of true time, a clock moves by one tick. If it drifts, it moves by none or by two.
 * It is never further off than the bound. How far it is off at the start isn't known, and doesn't
 * matter until a timer measures it. So the clock has a range of possible offsets. Drift while a
 * timer runs shifts the range, and the bound truncates it. While no timer runs, each tick widens
 * the range by one at both ends.
 *
 * In a model with clocks, a chart can read the clock at any moment, so it has an exact
 * {@link ClockReading} instead.
 */
export interface Clock {
  /**
   * The ticks until each running timer is due, in the order of the timer IDs. Empty when untimed. A
   * timer is due at 0. Overdue timers have negative numbers, which only record the order in which
   * they became due.
   */
  readonly remaining: readonly number[];
  /**
   * For each running timer, how many others of the same delay are due at the same time and were
   * started before it. Empty if there are none.
   */
  readonly turns: readonly number[];
  /** How far the clock's lowest possible offset is above the lower drift bound, in ticks. */
  readonly gained: number;
  /** How far the clock's highest possible offset is below the upper drift bound, in ticks. */
  readonly lost: number;
  /** The exact time on the clock. Undefined if no code of the model reads a clock. */
  readonly reading: ClockReading | undefined;
  /**
   * For each running session timer, the ticks until it must fire: see `heartbeats.ts`. Undefined if
   * no timer has such a limit.
   */
  readonly limits?: readonly (number | undefined)[] | undefined;
  /**
   * Whether a key in a server has expired while the server was down or paused. The server must
   * remove the key before it handles a request.
   */
  readonly isOverdue?: boolean;
}

/** What a clock shows. */
export interface ClockReading {
  /** The ticks of true time since the start. It is the same for all clocks in a state. */
  readonly time: number;
  /** The ticks by which the clock is ahead of true time; negative when it is behind. */
  readonly offset: number;
  /**
   * Whether a step at the last explored tick has depended on the clock. If so, the process might do
   * something else at a later time.
   */
  readonly isWatched: boolean;
}

/** The ticks since the start, as a clock shows them. */
export function ticksShown({ time, offset }: ClockReading): number {
  return time + offset;
}

/** The maximum number of ways in which the clocks can be off at the start. */
const startOffsetsMax = 100_000;

/**
 * Every combination of initial clock offsets within the fault budgets, beginning with all offsets
 * 0. A model without clocks has only that combination, because each `Clock` then holds a range of
 * offsets.
 *
 * @throws FaultlineError `FL109` for too many combinations.
 */
export function allStartOffsets(model: Model): readonly (readonly number[])[] {
  const sizes = Array.from({ length: model.faults.drift?.ticks ?? 0 }, (_, at) => at + 1);
  const lists = model.processes.map((process): readonly [0, ...number[]] =>
    hasClocks(model) && canFail(model, 'drift', process)
      ? [0, ...sizes.flatMap((size) => [size, -size])]
      : [0],
  );
  if (lists.reduce((count, { length }) => count * length, 1) > startOffsetsMax) {
    throw new FaultlineError(
      'FL109',
      `Clock drift allows more than ${startOffsetsMax} combinations of clocks at the start, which is too many to check.`,
      'name fewer processes in faults.drift.processes, or lower faults.drift.ticks.',
    );
  }
  const { ticksPerError = 1, faults } = model;
  const errorsMax = Math.min(
    limitOf(budgetOf(model, 'drift')) / ticksPerError,
    faults.total ?? Infinity,
  );
  const countErrors = (offsets: readonly number[]) =>
    startDrift(model, offsets).reduce((sum, ticks) => sum + Math.ceil(ticks / ticksPerError), 0);
  return choicesFrom<number>(lists, Infinity).filter((each) => countErrors(each) <= errorsMax);
}

/**
 * For each process, the ticks of drift that its start takes from the fault budgets. A clock that
 * starts two ticks off costs as much as a clock that drifts that far later. Empty if no budget
 * counts them.
 */
export function startDrift(model: Model, offsets: readonly number[]): readonly number[] {
  return model.hasFreeOffsets === true || !isCounted(model, 'drift') ? [] : offsets.map(Math.abs);
}

/** The clock of a process at the start. */
export function startClock(model: Pick<Model, 'time' | 'clocks'>, offset: number): Clock {
  if (!hasClocks(model)) return freeClock;
  return { ...freeClock, reading: { time: 0, offset, isWatched: false } };
}

/** By how many ticks a clock moves while one tick passes. */
export type ClockMove = 0 | 1 | 2;

const noTurns: readonly number[] = [];

/**
 * The clock of a process without running timers, whose offset can be anything within the drift
 * bound.
 */
export const freeClock: Clock = {
  remaining: [],
  turns: noTurns,
  gained: 0,
  lost: 0,
  reading: undefined,
};

/** The clock of a process whose timers have stopped. */
export function withoutTimers({ gained, lost, reading }: Clock): Clock {
  const isFree = gained === 0 && lost === 0 && reading === undefined;
  return isFree ? freeClock : { ...freeClock, gained, lost, reading };
}

/** What a step does to the timers of its process. */
export type TimerChanges = Pick<LocalStep, 'next' | 'timersBefore' | 'timersStarted'> & {
  /** Whether the step is the restart of a crashed process. */
  readonly isRestart?: boolean;
};

/**
 * The clock after a step of its process.
 *
 * @param before - The timers that ran before the step.
 * @throws FaultlineError `FL213` when a delay is not a whole number of ticks.
 */
export function clockAfterStep(
  clock: Clock,
  before: readonly Timer[],
  { next, timersBefore, timersStarted }: TimerChanges,
  time: Time,
): Clock {
  if (next.timers.length === 0 || time.timeouts !== 'timed') return withoutTimers(clock);
  const running = next.timers.map((timer, index) => {
    const at = before.findIndex(({ id }) => id === timersBefore[index]);
    const isNew = at < 0;
    return {
      delay: timer.delay,
      left: isNew ? ticksOf(timer, time) : (clock.remaining[at] as number),
      order: isNew ? before.length + timersStarted.indexOf(timer.id) : (clock.turns[at] ?? 0),
    };
  });
  const turns = running.map(
    (one) =>
      running.filter(
        ({ delay, left, order }) => delay === one.delay && left === one.left && order < one.order,
      ).length,
  );
  return {
    ...clock,
    remaining: ranked(running.map(({ left }) => left)),
    turns: turns.some((turn) => turn > 0) ? turns : noTurns,
  };
}

/** A text key for a clock: equal exactly for equal clocks, and empty for {@link freeClock}. */
export function clockText(clock: Clock): string {
  const { remaining, turns, gained, lost, reading } = clock;
  if (clock.isOverdue === true) return `overdue ${clockText({ ...clock, isOverdue: false })}`;
  if (clock.limits)
    return `${clock.limits.join()} until ${clockText({ ...clock, limits: undefined })}`;
  if (reading !== undefined) {
    const { time, offset, isWatched } = reading;
    return `${remaining.join()} ${turns.join()} ${time} ${offset} ${isWatched}`;
  }
  if (remaining.length === 0 && gained === 0 && lost === 0) return '';
  return `${remaining.join()} ${turns.join()} ${gained} ${lost}`;
}

/** The ticks that a clock is certainly ahead of true time; negative when it is behind. */
export function aheadOf({ gained, lost, reading }: Clock): number {
  return reading?.offset ?? gained - lost;
}

/**
 * The duration of a timer in ticks.
 *
 * @throws FaultlineError `FL213` when the delay is not a whole number of ticks, `FL212` when it is
 *   2^53 ticks or more.
 */
export function ticksOf({ id, delay }: Timer, { tick = 1 }: Time): number {
  const ticks = delay / tick;
  const subject = () => `The timer "${id.split(timerNameEnd, 1)[0]!}" has the delay ${delay}`;
  // Subtracting a tick wouldn't change such a large number, so the timer would never fire.
  if (ticks > Number.MAX_SAFE_INTEGER) {
    throw new FaultlineError(
      'FL212',
      `${subject()}, which is too long to count in ticks of ${tick}.`,
      capDelayFix,
    );
  }
  if (Number.isInteger(ticks)) return ticks;
  throw new FaultlineError(
    'FL213',
    `${subject()}, which is not a whole number of ticks of ${tick}.`,
    'choose a time.tick that divides the delays of all charts.',
  );
}

/** Whether an error is about a delay that isn't a multiple of the tick. */
export function isOddDelay(error: unknown): error is FaultlineError & { readonly code: 'FL213' } {
  return error instanceof FaultlineError && error.code === 'FL213';
}

/**
 * Whether a running timer is the next to fire, given its index. Timers fire in the order in which
 * they are due, and those of the same delay in the order in which they were started. Always true
 * when untimed.
 */
export function isNext({ remaining, turns }: Clock, at: number): boolean {
  const left = remaining[at] ?? 0;
  return left <= 0 && (turns[at] ?? 0) === 0 && remaining.every((other) => other >= left);
}

/** Whether `count` ticks can't pass for a running process, because a timer has to fire first. */
export function hasDueTimer({ remaining }: Clock, count = 1): boolean {
  return remaining.some((left) => left < count);
}

/**
 * The clock `count` ticks of true time later. Undefined if the clock would drift beyond the bound,
 * or if it drifts while no timer is running to notice.
 *
 * @param move - By how many ticks the clock moves with each tick. Must be 1 if several ticks pass.
 * @param driftMax - The largest offset from true time, in ticks.
 */
export function tickLater(
  clock: Clock,
  move: ClockMove,
  driftMax: number,
  count = 1,
): Clock | undefined {
  const { remaining, gained, lost, reading } = clock;
  if (reading !== undefined) {
    const offset = reading.offset + move - 1;
    if (Math.abs(offset) > driftMax) return undefined;
    return {
      ...clock,
      remaining: ranked(remaining.map((left) => left - move * count)),
      reading: { time: reading.time + count, offset, isWatched: false },
    };
  }
  if (remaining.length === 0) {
    if (move !== 1) return undefined;
    return withoutTimers({
      ...clock,
      gained: Math.max(0, gained - count),
      lost: Math.max(0, lost - count),
    });
  }
  const drift = move - 1;
  const next = { gained: Math.max(0, gained + drift), lost: Math.max(0, lost - drift) };
  if (next.gained + next.lost > 2 * driftMax) return undefined;
  return { ...clock, ...next, remaining: ranked(remaining.map((left) => left - move * count)) };
}

/**
 * Normalizes the remaining ticks. Among the timers that are due, only the order matters, so they
 * get 0, -1, -2 …, with 0 for the last one.
 */
function ranked(remaining: readonly number[]): readonly number[] {
  if (remaining.every((left) => left >= 0)) return remaining;
  const due = [...new Set(remaining.filter((left) => left <= 0))].sort((one, other) => other - one);
  return remaining.map((left) => (left > 0 ? left : 0 - due.indexOf(left)));
}
