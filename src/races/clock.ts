// Other modules replace `Date.now` while a test runs.
const realNow = Date.now.bind(Date);

/**
 * The clock of a schedule, in milliseconds. It starts at the real time, and then only steps, timers and pauses move it, so
 * that the same choices lead to the same times.
 */
export class VirtualClock {
  #now = realNow();

  now(): number {
    return this.#now;
  }

  /** A step takes a millisecond. */
  tick(): void {
    this.#now += 1;
  }

  /** Moves forward to a time, unless it has passed. */
  advanceTo(time: number): void {
    this.#now = Math.max(this.#now, time);
  }
}
