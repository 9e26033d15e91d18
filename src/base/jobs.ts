/**
 * Lets a long computation run its independent parts as jobs on other cores. Only the command line
 * has a pool of workers; the library runs the jobs one after another.
 */

/**
 * A cancellation signal for long work. The work polls it regularly, so it can also implement a time
 * limit.
 */
export interface Stop {
  readonly aborted: boolean;
}

/** A part of a computation whose result doesn't depend on when or where it runs. */
export interface Job<Task, Result, Sent = Result> {
  /** The name of the job in progress reports. */
  readonly name: string;
  /** Tells a worker what to do, as plain data. Without it, the job runs only in this process. */
  readonly task?: Task | undefined;
  /**
   * Runs the job in this process, and returns undefined if it was stopped. Without this function,
   * the job runs only in a worker.
   */
  readonly here?: () => Promise<Result | undefined>;
  /** Converts a worker's reply to the job's result. By default, the reply is used unchanged. */
  readonly receive?: (sent: Sent) => Result;
  /** The estimated duration of the job, in any unit. The longest jobs start first. */
  readonly length?: number | undefined;
  readonly stop?: Stop | undefined;
}

/** Runs jobs side by side. */
export interface JobPool<Task> {
  /**
   * Runs a job. Resolves to undefined if the job was stopped, and rejects if the job's `here`
   * function throws.
   */
  run<Result, Sent = Result>(job: Job<Task, Result, Sent>): Promise<Result | undefined>;
  /** Gives every worker a setup task to run before its next job. */
  prepare(task: Task): void;
}

/**
 * A function to call once for the result of a job. Without a pool, the job runs only when this
 * function is called.
 */
export type PendingResult<Result> = () => Promise<Result>;

/**
 * Starts a job in the pool at once. Without a pool, the job runs when the returned function is
 * called.
 */
export function startJob<Task, Result, Sent = Result>(
  pool: JobPool<Task> | undefined,
  job: Job<Task, Result, Sent> & Required<Pick<Job<Task, Result, Sent>, 'here'>>,
): PendingResult<Result | undefined> {
  return pool === undefined ? job.here : startNow(() => pool.run(job));
}

/** Starts some work at once, and returns a function that gives its result or throws its error. */
export function startNow<Result>(work: PendingResult<Result>): PendingResult<Result> {
  const result = work();
  // Avoid an unhandled rejection, because the caller may never ask for this result.
  result.catch(() => undefined);
  return () => result;
}

/**
 * Makes a {@link Stop} that stops the work once `isOver` returns true or one of `others` says to
 * stop.
 */
export function stopWhen(isOver: () => boolean, ...others: readonly (Stop | undefined)[]): Stop {
  return {
    get aborted() {
      return others.some((other) => other?.aborted === true) || isOver();
    },
  };
}
