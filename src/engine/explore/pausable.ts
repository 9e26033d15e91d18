/**
 * A computation that pauses regularly, so that its caller can report progress or abandon it.
 *
 * @typeParam Report - What it yields at each pause.
 */
export type Pausable<Result, Report = undefined> = Generator<Report, Result, undefined>;

/** The memory use of a paused computation, including its next allocation. */
export type Bytes = number;

/** Runs a computation to its end. */
export function finish<Result>(work: Pausable<Result, unknown>): Result {
  for (;;) {
    const part = work.next();
    if (part.done === true) return part.value;
  }
}

/** Adds a fixed number of bytes to the memory use of a computation. */
export function* besides<Result>(
  bytes: Bytes,
  work: Pausable<Result, Bytes>,
): Pausable<Result, Bytes> {
  for (;;) {
    const part = work.next();
    if (part.done === true) return part.value;
    yield bytes + part.value;
  }
}
