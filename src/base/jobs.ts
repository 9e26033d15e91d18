/**
 * How a long computation offers its independent parts to other cores. Only the command line has a
 * pool; the library runs them in turn.
 */

/**
 * Tells whether some work is no longer wanted. It is asked regularly, so a limit on time can be
 * one.
 */
export interface Stop {
  readonly aborted: boolean;
}

/** A part of a computation whose result doesn't depend on when or where it runs. */
export interface Job<Task, Result, Sent = Result> {
  /** Names it in the progress. */
  readonly name: string;
  /** Tells a worker what to do, as plain data. Without it, the job runs only in this process. */
  readonly task?: Task | undefined;
  /**
   * Runs it in this process, and returns undefined if it was stopped. Without it, the job runs only
   * in a worker.
   */
  readonly here?: () => Promise<Result | undefined>;
  /** Makes the result from what a worker has sent. By default, that is the result. */
  readonly receive?: (sent: Sent) => Result;
  /** An estimate of its length, in any unit. The longest jobs start first. */
  readonly length?: number | undefined;
  readonly stop?: Stop | undefined;
}

/** Runs jobs side by side. */
export interface JobPool<Task> {
  /** Resolves to undefined if the job was stopped. Rejects with the error of its `here`. */
  run<Result, Sent = Result>(job: Job<Task, Result, Sent>): Promise<Result | undefined>;
  /** Lets each worker do a task before its next job, because that job would begin with it. */
  prepare(task: Task): void;
}

/** A result that is asked for once. Without a pool, it is computed only then. */
export type PendingResult<Result> = () => Promise<Result>;

/** Starts a job if there is a pool. */
export function startJob<Task, Result, Sent = Result>(
  pool: JobPool<Task> | undefined,
  job: Job<Task, Result, Sent> & Required<Pick<Job<Task, Result, Sent>, 'here'>>,
): PendingResult<Result | undefined> {
  return pool === undefined ? job.here : startNow(() => pool.run(job));
}

/** Starts some work. Its error is thrown when the result is asked for. */
export function startNow<Result>(work: PendingResult<Result>): PendingResult<Result> {
  const result = work();
  // The caller may stop before it gets to this result.
  result.catch(() => undefined);
  return () => result;
}

/** A {@link Stop} for any of several reasons. */
export function stopWhen(isOver: () => boolean, ...others: readonly (Stop | undefined)[]): Stop {
  return {
    get aborted() {
      return others.some((other) => other?.aborted === true) || isOver();
    },
  };
}
