// These types have their own file because public declarations must compile without Node's types.
import type { ProcessId } from '../../protocol/role.ts';

/** What random runs have covered. They prove nothing about other runs. */
export interface RunsConformance {
  /** The seed of the runs. Pass it as the option `seed` to repeat them. */
  readonly seed: number;
  /**
   * The number of runs in the chosen size. Runs in larger sizes and local walks don't count here,
   * or in `steps` and `restarts`.
   */
  readonly runs: number;
  /** The steps that implementations took in all runs. Each was compared with the chart. */
  readonly steps: number;
  /** How many of the steps were restarts after a crash. */
  readonly restarts: number;
  /**
   * For each implemented role, the transitions of its chart that no run or local walk took, such as
   * `prepared.on.commit`.
   */
  readonly untaken: Readonly<Record<string, readonly string[]>>;
  /**
   * The liveness properties that no run could judge, and the refinements of abstract protocols that
   * are too large.
   */
  readonly unjudged: readonly string[];
  /** False if an implementation has no `runningTimers`. */
  readonly timersCompared: boolean;
}

/**
 * The error that fails a test if an implementation differs from its chart. Its `cause` is what the
 * implementation threw.
 */
export class ConformanceError extends Error {
  override readonly name = 'ConformanceError';
  /** The process that differs. */
  readonly process: ProcessId;
  /**
   * The labels of the steps of the shrunk run. The last one differs. Empty if the start differs.
   */
  readonly steps: readonly string[];

  constructor(message: string, shown: Pick<ConformanceError, 'process' | 'steps' | 'cause'>) {
    super(message, { cause: shown.cause });
    this.process = shown.process;
    this.steps = shown.steps;
  }
}
