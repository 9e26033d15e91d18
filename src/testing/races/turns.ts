import { longLoop } from './notes.ts';
import { actingTask, type Candidate, type ScheduleAction } from './choices.ts';
import type { Task } from './task.ts';

/**
 * A task that takes this many steps in a row must yield to the others. It may not be polling, so
 * the search is then incomplete.
 */
const streakMax = 500;

/**
 * Tracks which task ran last in a schedule, and which tasks must yield because they seem to be
 * polling.
 */
export class Turns {
  /** The task that took the last step. */
  last: Task | undefined;
  /** Whether the reply or commit of the last step is being delayed. */
  isLastLate = false;
  #streak = 0;

  /**
   * Makes the last task yield if it has taken too many steps in a row. Call this before the
   * candidates are listed.
   */
  limit(): void {
    const { last } = this;
    if (last?.host.format.limitsTurns !== true || last.loops.loop !== undefined) return;
    if (this.#streak >= streakMax) last.isPolling = true;
  }

  /**
   * Records that the last task has yielded, if it seems to be polling and another candidate comes
   * before its next step.
   */
  noteCandidates(candidates: readonly Candidate[]): void {
    const { last } = this;
    if (last?.isPolling !== true) return;
    const at = candidates.findIndex(
      ({ action }) => action.kind !== 'fire' && actingTask(action) === last,
    );
    if (at <= 0) return;
    const { loop } = last.loops;
    if (loop === undefined) last.host.note(longLoop(last.name));
    else loop.hasYielded = true;
  }

  /** Gives the turn to the task of an action. */
  take(action: ScheduleAction, tasks: readonly Task[]): void {
    const task = actingTask(action);
    const isSame = task === this.last;
    this.#streak = isSame && task.loops.loop === undefined ? this.#streak + 1 : 0;
    if (this.#streak >= streakMax) task.isPolling = true;
    const mayEndWaits = task.host.format.mayEndWaits(task, this.last);
    for (const other of mayEndWaits && !task.isPolling ? tasks : []) {
      other.isPolling = false;
      if (other !== task) other.loops.disturb();
    }
    this.last = task;
    this.isLastLate = action.kind === 'send' && action.variant.startsWith('late');
    task.steppedAt = task.host.stepCount;
  }
}
