import { currentHost } from '../task.ts';
import { idleTransaction, readsServerClock } from './wire-notes.ts';
import type { ServerLink, Session } from './wire-protocol.ts';

/**
 * A server's timeouts for idle sessions. They can't follow the tasks' clock, so the search only
 * adds a note if one would have expired.
 */
export class IdleTimeout {
  /**
   * The timeout for a session that is idle inside a transaction. 0 or Infinity if there is none.
   */
  ms = 0;
  /** The timeout for any idle session. 0 or Infinity if there is none. */
  sessionMs = 0;
  #lastReply = { schedule: currentHost(), passedMs: 0 };

  /** Records that the session is idle from now on. */
  start({ passedMs }: ServerLink): void {
    this.#lastReply = { schedule: currentHost(), passedMs: passedMs() };
  }

  /**
   * Adds a note if the session has been idle for longer than a timeout. Call this when its next
   * request arrives.
   */
  check({ passedMs, note }: ServerLink, { isInTransaction }: Session, label: string): void {
    // Each schedule starts its clock at 0.
    const sinceMs = this.#lastReply.schedule === currentHost() ? this.#lastReply.passedMs : 0;
    const hasExpired = (ms: number) => ms > 0 && passedMs() - sinceMs >= ms;
    if (isInTransaction === true && hasExpired(this.ms)) note(idleTransaction(label, this.ms));
    if (!hasExpired(this.sessionMs)) return;
    note(
      readsServerClock(label, `The server closes a session that is idle for ${this.sessionMs} ms.`),
    );
  }
}
