import { realTime } from './activity.ts';
import { timeoutOnServerClock } from './wire/wire-notes.ts';
import type { ServerTimeout } from './wire/wire-protocol.ts';
import { currentHost, type Task } from './task.ts';

/**
 * If a blocked request can't be interrupted, the scheduler really waits at most this long for the
 * server's own timeout.
 */
const realWaitMaxMs = 2000;

/**
 * Makes a server's timeout for a blocked request, such as a lock timeout, expire by the tasks'
 * clock instead of the real clock.
 */
export class RequestTimeout {
  /**
   * Whether the timeout has expired by the tasks' clock, so that the server's reply is expected
   * soon.
   */
  hasExpired = false;
  readonly #task: Task;
  readonly #label: string;
  readonly #sentAt = realTime();
  #timeout: ServerTimeout | undefined;
  #clearTimer: (() => void) | undefined;

  constructor(task: Task, label: string) {
    this.#task = task;
    this.#label = label;
  }

  /**
   * Starts the timeout as a timer of the task. Only the first call has an effect.
   *
   * @param interrupt - Makes the server give up. It resolves to false if that isn't possible.
   */
  start(timeout: ServerTimeout, interrupt: () => Promise<boolean>): void {
    if (this.#timeout !== undefined) return;
    this.#timeout = timeout;
    if (Number.isNaN(timeout.ms)) return this.#noteGap();
    const expire = async () => {
      this.hasExpired = true;
      if (timeout.isInterruptible && (await interrupt())) return;
      const leftMs = timeout.renewedAfterMs ?? this.#sentAt + timeout.ms - realTime();
      if (leftMs <= realWaitMaxMs) return;
      this.hasExpired = false;
      this.#noteGap();
    };
    this.#clearTimer = this.#task.host.setTimer(this.#task, timeout.ms, () => void expire());
  }

  /**
   * Whether to resend the request if the server times it out now, before the tasks' clock has
   * reached the timeout. Once the tasks have ended, the real clock decides.
   */
  keepsWaiting(timeoutMs: number): boolean {
    const { host, state } = this.#task;
    if (this.hasExpired || state === 'killed') return false;
    return (host === currentHost() && host.isRunning) || realTime() < this.#sentAt + timeoutMs;
  }

  /** Cancels the timeout, because the reply has arrived. */
  end(): void {
    this.#clearTimer?.();
    const { ms = Infinity, renewedAfterMs } = this.#timeout ?? {};
    const isEarly = !this.hasExpired && realTime() >= this.#sentAt + ms;
    if (isEarly && renewedAfterMs === undefined) this.#noteGap();
  }

  #noteGap(): void {
    this.#task.host.note(timeoutOnServerClock(this.#label));
  }
}
