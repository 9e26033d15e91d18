/**
 * A computation that pauses regularly, so that its caller can report progress or abandon it.
 *
 * @typeParam Report - What it yields at each pause.
 */
export type Pausable<Result, Report = Pause> = Generator<Report, Result, undefined>;

/**
 * The kind of a pause. After `'in slice'`, the caller may end the search, but must not switch to
 * another search: see `SlicedSearch`.
 */
export type Pause = 'in slice' | undefined;

/**
 * Whether a loop over steps or states pauses after this one. 64 steps take 2 to 20 milliseconds.
 */
export function pausesAfter(index: number): boolean {
  return index % 64 === 63;
}

/** `items.map(convert)` with pauses, for the steps of a run. */
export function* mapInSlices<Item, Result>(
  items: readonly Item[],
  convert: (item: Item, index: number) => Result,
): Pausable<Result[]> {
  const results: Result[] = [];
  for (const [index, item] of items.entries()) {
    results.push(convert(item, index));
    if (pausesAfter(index)) yield 'in slice';
  }
  return results;
}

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
