const unknownCallMs = 150;

/**
 * How long a schedule waits before it concludes that a task can't go on alone.
 *
 * A task that waits for a lock can't be told from one with a slow call, except by time. So this follows how long calls
 * take, and a wrong conclusion makes it more patient.
 */
export class BlockingThreshold {
  /** For an await that is no call of a client, such as of a promise that another task resolves. */
  idleMs = 20;
  /** The same, if the task also waits for a timer: then it seldom waits for anything else. */
  timerMs = 2;
  /** Whether a task went on by itself although it seemed to wait for another one. */
  isWary = false;
  readonly #averagesMs = new Map<string, number>();

  /** For a call that hasn't answered. */
  forCall(pace: string): number {
    const averageMs = this.#averagesMs.get(pace);
    return averageMs === undefined ? unknownCallMs : Math.min(1000, 5 + 10 * averageMs);
  }

  noteCall(pace: string, ms: number): void {
    const averageMs = this.#averagesMs.get(pace) ?? ms;
    this.#averagesMs.set(pace, averageMs + (ms - averageMs) / 8);
  }

  /** A task that seemed to wait for another one went on by itself. */
  grow(): void {
    this.isWary = true;
    this.idleMs = Math.min(1000, 4 * this.idleMs);
    this.timerMs = Math.min(1000, 4 * this.timerMs);
  }
}
