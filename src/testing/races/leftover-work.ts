import { actingTask, type Candidate, type ScheduleAction } from './choices.ts';
import { endlessLeftover, type SearchNote } from './notes.ts';
import type { Task } from './task.ts';
import type { TaskTimer } from './timers.ts';

/**
 * The most steps and timers to schedule for background work that is still going after all tasks
 * have returned.
 */
const leftoverMax = { steps: 300, timers: 20 };

/**
 * Decides how much background work a schedule runs after all its tasks have returned, such as a
 * write that a task didn't await.
 */
export class LeftoverWork {
  /** The tasks whose work exceeded `leftoverMax`. They are killed when the schedule ends. */
  readonly endlessTasks = new Set<Task>();
  /** The time that timers have skipped since the last step that wasn't a timer. */
  idleMs = 0;
  readonly #longTimerMs: number;
  readonly #note: (note: SearchNote) => void;
  #stepCount = 0;
  #firedTimers: TaskTimer[] = [];

  /** @param longTimerMs - The delay from which a library's timer no longer fires. */
  constructor(longTimerMs: number, note: (note: SearchNote) => void) {
    this.#longTimerMs = longTimerMs;
    this.#note = note;
  }

  /** Whether to take another step. If the work exceeds its limits, notes its task as endless. */
  shouldContinue([first]: readonly Candidate[]): boolean {
    if (first === undefined) return false;
    if (this.#stepCount < leftoverMax.steps && this.#firedTimers.length < leftoverMax.timers)
      return true;
    const task = actingTask(first.action);
    this.endlessTasks.add(task);
    this.#note(endlessLeftover(task.name));
    return false;
  }

  /**
   * Whether a timer should still fire after all tasks have ended. A library's long timers don't,
   * because they only handle expiry and housekeeping.
   */
  includesTimer(timer: TaskTimer): boolean {
    const { owner, node, client, isSignal } = timer;
    if (isSignal || (node.repeats && this.#firedTimers.includes(timer))) return false;
    if (owner === 'user' && client === undefined && node.hasRef) return true;
    return !node.repeats && node.delayMs < this.#longTimerMs && (owner !== 'driver' || node.hasRef);
  }

  /** Counts an action of the background work against the limits. */
  count(action: ScheduleAction): void {
    this.#stepCount += 1;
    if (action.kind === 'fire') this.#firedTimers.push(action.timer);
    else this.idleMs = 0;
  }

  /** Starts the counts again, for the tasks that the test runs next. */
  reset(): void {
    this.#stepCount = 0;
    this.#firedTimers = [];
    this.idleMs = 0;
  }
}
