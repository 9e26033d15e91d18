import { callers } from './call-sites.ts';
import type { ScheduleAction } from './choices.ts';
import { slowRequest } from './notes.ts';
import { ownTask, type SearchNote } from './task.ts';
import { ownerOf } from './timers.ts';
import { withoutValues } from './wire/wire-notes.ts';

/** A request is slow if it has taken this long each time, and this long in all. A busy machine delays requests only now and then. */
const slowMs = { each: 50, all: 200 };

/** Finds requests that really take long. In a schedule they take no time, so no lease or timer of the tasks ends meanwhile. */
export class SlowRequests {
  /** By the task, the request without its values, and how many such requests came before it. */
  readonly #samples = new Map<string, { label: string; count: number; minMs: number }>();
  #hasSuspects = false;
  /** Whether code other than a driver has read the clock or set a timer in a task. */
  #usesTime = false;

  get notes(): readonly SearchNote[] {
    const slow = [...this.#samples.values()].find(
      ({ count, minMs }) => count > 1 && minMs >= slowMs.each && count * minMs >= slowMs.all,
    );
    return slow !== undefined && this.#usesTime ? [slowRequest(slow.label, slow.minMs)] : [];
  }

  /** The running code reads `Date`. Finding out whose code it is costs a stack trace, so that waits for a suspect. */
  noteClockRead(): void {
    if (this.#usesTime || !this.#hasSuspects || ownTask() === undefined) return;
    const file = callers()[0]?.file ?? 'node:';
    this.#usesTime = !file.startsWith('node:') && ownerOf(file) !== 'driver';
  }

  /** Looks at a schedule that has ended. */
  noteActions(actions: readonly ScheduleAction[], hasOwnTimers: boolean): void {
    this.#usesTime ||= hasOwnTimers;
    const counts = new Map<string, number>();
    for (const action of actions) {
      if (action.kind !== 'send') continue;
      const { operation, request, connection } = action;
      const { task, label, wasBlocked } = operation;
      // The handlers of this process have the tasks' clock, and steps of their own.
      if (request.durationMs === undefined || wasBlocked || connection.server.isOwn) continue;
      const kind = `${task.name} ${withoutValues(label)}`;
      counts.set(kind, (counts.get(kind) ?? 0) + 1);
      const key = `${kind} ${counts.get(kind)}`;
      const { count = 0, minMs = Infinity } = this.#samples.get(key) ?? {};
      this.#samples.set(key, {
        label,
        count: count + 1,
        minMs: Math.min(minMs, request.durationMs),
      });
      this.#hasSuspects ||= request.durationMs >= slowMs.each;
    }
  }
}
