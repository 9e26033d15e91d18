import { callers } from './call-sites.ts';
import type { ScheduleAction } from './choices.ts';
import { slowRequest, type SearchNote } from './notes.ts';
import { ownTask } from './task.ts';
import { ownerOf } from './timers.ts';
import { withoutValues } from './wire/wire-notes.ts';

/**
 * A request counts as slow if it took at least `each` every time, and `all` in total. A busy
 * machine delays requests only occasionally.
 */
const slowMs = { each: 50, all: 200 };
/**
 * Several requests of one task count as slow together if each always took at least `each`, and they
 * add up to `sum`.
 */
const seriesMs = { each: 20, sum: 100 };

interface Sample {
  readonly label: string;
  /** The task that sent the request. Undefined if the sample covers all tasks. */
  readonly task: string | undefined;
  readonly count: number;
  readonly minMs: number;
}

/**
 * Finds requests that are slow in real time. A schedule's clock stands still during a request, so
 * it misses the leases and timers that would expire meanwhile.
 */
export class SlowRequests {
  /**
   * The durations of requests. The key is the task, the request without its values, and how many
   * such requests came before. A request that seems slow also has a sample keyed by its exact text.
   */
  readonly #samples = new Map<string, Sample>();
  #hasSuspects = false;
  /** Whether code other than a driver has read the clock or set a timer in a task. */
  #usesTime = false;

  get notes(): readonly SearchNote[] {
    const suspects = [...this.#samples.values()].filter(
      ({ count, minMs }) => count > 1 && minMs >= seriesMs.each && count * minMs >= slowMs.all,
    );
    const sumMs = (task: string) =>
      suspects.reduce((sum, one) => sum + (one.task === task ? one.minMs : 0), 0);
    const slow = suspects.find(
      ({ task, minMs }) =>
        minMs >= slowMs.each || (task !== undefined && sumMs(task) >= seriesMs.sum),
    );
    return slow !== undefined && this.#usesTime ? [slowRequest(slow.label, slow.minMs)] : [];
  }

  /**
   * Records that the running code reads the clock. Identifying that code costs a stack trace, so
   * this does nothing until a request has seemed slow.
   */
  noteClockRead(): void {
    if (this.#usesTime || !this.#hasSuspects || ownTask() === undefined) return;
    const file = callers()[0]?.file ?? 'node:';
    this.#usesTime = !file.startsWith('node:') && ownerOf(file) !== 'driver';
  }

  /**
   * Records the durations of a finished schedule's requests. A free run only updates existing
   * samples, because its requests may have waited for locks.
   */
  noteActions(actions: readonly ScheduleAction[], hasOwnTimers: boolean, isFree: boolean): void {
    this.#usesTime ||= hasOwnTimers;
    const counts = new Map<string, number>();
    const lastResults = new Map<object, string>();
    for (const action of actions) {
      if (action.kind !== 'send') continue;
      const { operation, request, connection } = action;
      const { task, label, wasBlocked } = operation;
      // Skip HTTP servers in this process: their handlers use the tasks' clock, and have steps of
      // their own.
      if (request.durationMs === undefined || wasBlocked || connection.server.isOwn) continue;
      const kind = `${task.name} ${withoutValues(label)}`;
      counts.set(kind, (counts.get(kind) ?? 0) + 1);
      const { durationMs } = request;
      const key = `${kind} ${counts.get(kind)}`;
      if (!isFree || this.#samples.has(key)) this.#add(key, { label, task: task.name }, durationMs);
      // Also sample by the exact request and the previous result: a request may be slow only for
      // the task that has won a lease.
      const exact = `${label} ${lastResults.get(task) ?? ''}`;
      if ((!isFree && durationMs >= slowMs.each) || this.#samples.has(exact))
        this.#add(exact, { label, task: undefined }, durationMs);
      lastResults.set(task, operation.result);
      this.#hasSuspects ||= durationMs >= seriesMs.each;
    }
  }

  #add(key: string, about: Pick<Sample, 'label' | 'task'>, ms: number): void {
    const { count = 0, minMs = Infinity } = this.#samples.get(key) ?? {};
    this.#samples.set(key, { ...about, count: count + 1, minMs: Math.min(minMs, ms) });
  }
}
