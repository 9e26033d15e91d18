/**
 * Lets `check` and `checkSync` share their code: it is written as generators, which become
 * asynchronous only if they meet a promise.
 */

/**
 * A generator that may have to wait for promises. Where an async function has `await value`, it has
 * `yield* wait(value)`.
 */
export type Waiting<Result> = Generator<unknown, Result, unknown>;

/**
 * The counterpart of `await`: returns a plain value as it is, and the value of a promise once that
 * has settled.
 */
export function* wait<Value>(value: Value | Promise<Value>): Waiting<Value> {
  return (yield value) as Value;
}

/**
 * Runs a {@link Waiting} generator to its end, and returns its result. That is a promise only if it
 * has had to wait for one.
 */
export function perform<Result>(work: Waiting<Result>): Result | Promise<Result> {
  let step = work.next();
  while (step.done !== true && !(step.value instanceof Promise)) step = work.next(step.value);
  return step.done === true ? step.value : performLater(work, step.value);
}

async function performLater<Result>(work: Waiting<Result>, first: unknown): Promise<Result> {
  for (let awaited = first; ;) {
    const step = await Promise.resolve(awaited).then(
      (value) => work.next(value),
      (error: unknown) => work.throw(error),
    );
    if (step.done === true) return step.value;
    awaited = step.value;
  }
}
