import { FaultlineError } from '../base/errors.ts';
import type { Deadlines } from './stored-step.ts';

/** The longest delay that `setTimeout` keeps. After a longer one, it fires at once. */
export const timeoutMsMax = 2 ** 31 - 1;
/**
 * A timer that has run for this many milliseconds has its deadline stored, so that it survives a
 * restart.
 */
const longMs = 1000;

/** A timer of a chart. */
interface RunningTimer {
  /**
   * The key under which the timer's deadline is stored. The id isn't enough, because the timers of
   * two actors can share it.
   */
  readonly key: string;
  /**
   * When the timer expires: `overAt` in milliseconds since the program started, and `deadline` in
   * milliseconds since 1970.
   */
  readonly overAt: number;
  readonly deadline: number;
  timeout: NodeJS.Timeout | undefined;
  /** Whether the timer's deadline is to be stored. */
  isLong: boolean;
  /** Whether the timer has expired, and its step hasn't been taken yet. */
  isOver: boolean;
}

/**
 * The real timers of one process, by the names that its chart gives them. Unlike `setTimeout`, they
 * support delays of any length.
 */
export class ProcessTimers {
  readonly #timers = new Map<string, RunningTimer>();
  readonly #onOver: (name: string) => void;
  readonly #onLong: (() => void) | undefined;
  #before: Deadlines = {};
  #areDeadlinesNew = false;

  /**
   * @param onOver - Called when a timer is over. {@link stop} then removes it.
   * @param onLong - Called when {@link takeDeadlines} has a new deadline. Undefined if timers begin
   *   anew after a restart.
   */
  constructor(onOver: (name: string) => void, onLong: (() => void) | undefined) {
    this.#onOver = onOver;
    this.#onLong = onLong;
  }

  /**
   * Sets the deadlines from before a crash. Timers that start before {@link endRecovery} resume
   * with these deadlines.
   */
  recover(deadlines: Deadlines): void {
    if (this.#onLong !== undefined) this.#before = deadlines;
    this.#areDeadlinesNew = Object.keys(deadlines).length > 0;
  }

  endRecovery(): void {
    this.#before = {};
  }

  /**
   * Starts a timer, or starts it again.
   *
   * @param id - The same after a restart if the chart waits in the same state.
   * @param delayMs - Any number. An infinite delay never ends.
   * @throws FaultlineError `FL212` if it isn't a number.
   */
  start(name: string, id: string, delayMs: number): void {
    if (typeof delayMs !== 'number' || Number.isNaN(delayMs)) {
      throw new FaultlineError(
        'FL212',
        `The timer "${name}" starts with the invalid delay ${String(delayMs)}.`,
        'use a number of 0 or more as the delay.',
      );
    }
    this.stop(name);
    const key = `${name} ${id}`;
    // A stored deadline may also have the id alone as its key.
    const before = this.#before[key] ?? this.#before[id];
    const leftMs = Math.max(0, Math.min(delayMs, (before ?? Infinity) - Date.now()));
    const timer: RunningTimer = {
      key,
      overAt: performance.now() + leftMs,
      deadline: Date.now() + leftMs,
      timeout: undefined,
      isLong: before !== undefined,
      isOver: false,
    };
    this.#timers.set(name, timer);
    this.#wait(name, timer, longMs);
  }

  /** Stops all timers whose names aren't keys of `names`. */
  keepOnly(names: Readonly<Record<string, unknown>>): void {
    for (const name of this.#timers.keys()) if (!Object.hasOwn(names, name)) this.stop(name);
  }

  stop(name: string): void {
    const timer = this.#timers.get(name);
    clearTimeout(timer?.timeout);
    this.#timers.delete(name);
    if (timer?.isLong === true) this.#areDeadlinesNew = true;
  }

  /** Whether a timer is still expired. A step may have stopped or restarted it since it fired. */
  isOver(name: string): boolean {
    return this.#timers.get(name)?.isOver === true;
  }

  /** Makes an expired timer fire again after a delay. */
  postpone(name: string, delayMs: number): void {
    const timer = this.#timers.get(name);
    if (timer?.isOver !== true) return;
    timer.isOver = false;
    timer.timeout = setTimeout(() => this.#end(name, timer), delayMs);
  }

  /** The deadlines of all long timers, if they have changed since the last call. */
  takeDeadlines(): Deadlines | undefined {
    if (!this.#areDeadlinesNew) return undefined;
    this.#areDeadlinesNew = false;
    const long = [...this.#timers.values()].filter(({ isLong }) => isLong);
    return Object.fromEntries(long.map(({ key, deadline }) => [key, deadline]));
  }

  /** Waits until a timer expires, in parts that are short enough for `setTimeout`. */
  #wait(name: string, timer: RunningTimer, partMs = timeoutMsMax): void {
    const leftMs = timer.overAt - performance.now();
    const end = () => {
      // Node's timers can fire a millisecond early, and a chart may compare its clock with a
      // deadline.
      if (leftMs <= partMs) {
        const isEarly = performance.now() < timer.overAt && Date.now() < timer.deadline;
        return isEarly ? this.#wait(name, timer) : this.#end(name, timer);
      }
      if (!timer.isLong && this.#onLong !== undefined && Number.isFinite(timer.deadline)) {
        timer.isLong = true;
        this.#areDeadlinesNew = true;
        this.#onLong();
      }
      this.#wait(name, timer);
    };
    timer.timeout = setTimeout(end, Math.max(0, Math.min(leftMs, partMs)));
  }

  #end(name: string, timer: RunningTimer): void {
    timer.isOver = true;
    this.#onOver(name);
  }
}
