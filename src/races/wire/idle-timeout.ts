import { idleTransaction } from './wire-notes.ts';
import type { ServerLink, Session } from './wire-protocol.ts';

/** A server's timeout for idle transactions. It can't follow the tasks' clock, so the search says when it would have expired. */
export class IdleTimeout {
  /** 0 or Infinity if there is none. */
  ms = 0;
  #passedAtReplyMs = 0;

  /** The session is idle from now on. */
  start({ passedMs }: ServerLink): void {
    this.#passedAtReplyMs = passedMs();
  }

  /** The session's next request has come. */
  check({ passedMs, note }: ServerLink, { isInTransaction }: Session, label: string): void {
    if (isInTransaction !== true) return;
    const hasExpired = this.ms > 0 && passedMs() - this.#passedAtReplyMs >= this.ms;
    if (hasExpired) note(idleTransaction(label, this.ms));
  }
}
