import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';
import timersPromises from 'node:timers/promises';
import type { VirtualClock } from './clock.ts';
import { currentTask, callSite, runAs, type Task, type TaskTimer } from './task.ts';

const RealDate = Date;
const realNow = Date.now.bind(Date);
const { setTimeout, clearTimeout, setInterval, clearInterval } = globalThis;
const realSleep = timersPromises.setTimeout;
const realAbortTimeout = AbortSignal.timeout.bind(AbortSignal);

/** A timer that no schedule controls. */
export const realTimeout: (done: () => void, ms: number) => NodeJS.Timeout = setTimeout;
/** Ends a {@link realTimeout}. */
export const clearRealTimeout = clearTimeout;
/** The real time, in milliseconds since some moment. */
export const realTime: () => number = performance.now.bind(performance);

/** How many searches use the controlled timers. */
let userCount = 0;
/** The clock of the schedule that runs. */
let clock: VirtualClock | undefined;

/**
 * Puts the timers of tasks, and everyone's `Date`, under the control of schedules. Timers that clients and the test start
 * stay real.
 *
 * @returns Ends this.
 */
export function controlTimers(): () => void {
  if (userCount === 0) installTimers();
  userCount += 1;
  return () => {
    userCount -= 1;
    if (userCount > 0) return;
    clock = undefined;
    restoreTimers();
  };
}

/** Makes `Date` follow the clock of the next schedule. */
export function useClock(next: VirtualClock): void {
  clock = next;
}

/** Lets a timer fire in its task. */
export function fireTimer(timer: TaskTimer): void {
  const { task } = timer;
  task.clock.advanceTo(timer.dueAt);
  if (timer.repeats) timer.dueAt = task.clock.now() + timer.delayMs;
  else task.timers.delete(timer);
  runAs(task, timer.fire);
}

function now(): number {
  return (currentTask()?.clock ?? clock)?.now() ?? realNow();
}

const ControlledDate = new Proxy(RealDate, {
  construct: (date, args, target) =>
    Reflect.construct(date, args.length === 0 ? [now()] : args, target) as Date,
  apply: () => new RealDate(now()).toString(),
  get: (date, name) => (name === 'now' ? now : (Reflect.get(date, name) as unknown)),
});

type Callback = (...args: unknown[]) => void;

const controlledTimers = {
  setTimeout: (callback: Callback, delayMs?: number, ...args: unknown[]) => {
    const task = currentTask();
    if (task === undefined) return setTimeout(callback, delayMs, ...args);
    return new ControlledTimer(task, delayMs, () => callback(...args));
  },
  setInterval: (callback: Callback, delayMs?: number, ...args: unknown[]) => {
    const task = currentTask();
    if (task === undefined) return setInterval(callback, delayMs, ...args);
    return new ControlledTimer(task, delayMs, () => callback(...args), true);
  },
  clearTimeout: stopTimer,
  clearInterval: stopTimer,
};

function installTimers(): void {
  Object.assign(globalThis, controlledTimers, { Date: ControlledDate });
  Object.assign(timers, controlledTimers);
  Object.assign(timersPromises, { setTimeout: controlledSleep });
  AbortSignal.timeout = controlledAbortTimeout;
  syncBuiltinESMExports();
}

function restoreTimers(): void {
  const realTimers = { setTimeout, clearTimeout, setInterval, clearInterval };
  Object.assign(globalThis, realTimers, { Date: RealDate });
  Object.assign(timers, realTimers);
  Object.assign(timersPromises, { setTimeout: realSleep });
  AbortSignal.timeout = realAbortTimeout;
  syncBuiltinESMExports();
}

function stopTimer(timer?: ControlledTimer | NodeJS.Timeout): void {
  if (timer instanceof ControlledTimer) timer.close();
  else clearTimeout(timer);
}

function controlledSleep(
  delayMs?: number,
  value?: unknown,
  options?: { readonly signal?: AbortSignal },
): Promise<unknown> {
  const task = currentTask();
  if (task === undefined) return realSleep(delayMs, value, options);
  return new Promise((resolve, reject) => {
    const timer = new ControlledTimer(task, delayMs, () => resolve(value));
    options?.signal?.addEventListener('abort', () => {
      timer.close();
      reject(options.signal?.reason as Error);
    });
  });
}

function controlledAbortTimeout(delayMs: number): AbortSignal {
  const task = currentTask();
  if (task === undefined) return realAbortTimeout(delayMs);
  const controller = new AbortController();
  const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
  new ControlledTimer(task, delayMs, () => controller.abort(reason));
  return controller.signal;
}

/** What `setTimeout` returns to a task. */
class ControlledTimer {
  readonly #timer: TaskTimer;

  constructor(task: Task, delay: number | undefined, fire: () => void, repeats = false) {
    const delayMs = Math.max(1, Number(delay) || 1);
    const place = callSite();
    this.#timer = { task, delayMs, repeats, place, fire, dueAt: task.clock.now() + delayMs };
    task.startTimer(this.#timer);
  }

  close(): this {
    this.#timer.task.timers.delete(this.#timer);
    return this;
  }

  refresh(): this {
    const { task, delayMs } = this.#timer;
    this.#timer.dueAt = task.clock.now() + delayMs;
    task.startTimer(this.#timer);
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  hasRef(): boolean {
    return true;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
