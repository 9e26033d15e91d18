import type { FaultlineError } from '../../base/errors.ts';
import type { Random } from '../../base/random.ts';
import type { EventLoop } from './event-loop.ts';
import type { ProgramWork } from './real-work.ts';
import { realTimers } from './sandbox.ts';

/**
 * A user's code with its own timers, clock and random numbers: a program, or a class in a
 * conformance test.
 */
export interface SandboxedCode {
  readonly setup: {
    readonly live: Supervisor;
    /**
     * Whether immediates and the results of real I/O are separate steps. If not, they run within
     * the step that causes them.
     */
    readonly isInterleaved: boolean;
  };
  readonly loop: EventLoop;
  readonly work: ProgramWork;
  readonly random: Random;
  readonly datagrams: { open(listener: unknown): unknown };
  /** Functions to run when the code is stopped. */
  readonly cleanups: (() => unknown)[];
  /** Whether the code's console output is printed. */
  readonly mayLog: boolean;
  readonly clockMs: number;
  readonly isStopped: boolean;
  /**
   * Why the test can't go on. The code may have caught this error, so it is thrown again after the
   * step.
   */
  readonly error: FaultlineError | undefined;
  /** Whether the code has ended with an uncaught error or an error in the test's setup. */
  readonly hasFailed: boolean;
  /**
   * Whether an asynchronous start waits for something that no step will bring, such as an
   * `import()`.
   */
  isLoading(): boolean;
  noteThrown(error: unknown, isRejection?: boolean): void;
  /** The value of `Date.now()` inside the sandbox. */
  readDate(): number;
  /** The milliseconds since the code last started. */
  readUptime(): number;
  /** Creates the error for code that uses a real resource, such as a socket. */
  refuse(what: string): FaultlineError;
  /** Makes the error for a step that never ends. */
  stall(why: string): FaultlineError;
  stop(): void;
}

/** What all sandboxed code of one test shares. */
export class Supervisor {
  /**
   * The sandboxed code that hasn't been stopped. This is an array because a Set's old hash tables
   * would keep whole runs alive until a full garbage collection.
   */
  running: readonly SandboxedCode[] = [];
  /**
   * The names of the Node functions, such as `fs.readFile`, with which the code has started real
   * I/O.
   */
  readonly workLabels = new Set<string>();
  /**
   * The kinds of real work that couldn't be interleaved with other steps. Each maps to a source
   * line that starts such work, or to ''.
   */
  readonly atomicWork = new Map<string, string>();
  /**
   * How many promises the code has created, and the count at which the next promise's stack is
   * checked for an `import()`.
   */
  readonly promises = { count: 0, nextSample: 0 };
  #reject: (error: Error) => void = () => undefined;

  /**
   * Awaits `work`, and then stops all sandboxed code. Rejects if the watchdog terminates a step, in
   * which case `work` never settles.
   */
  async supervise<Result>(work: () => Promise<Result>): Promise<Result> {
    try {
      return await new Promise((resolve, reject) => {
        this.#reject = reject;
        // Start the work in a new turn of the event loop, so that the watchdog doesn't also
        // terminate the callers on this stack.
        realTimers.setImmediate(() => void Promise.resolve().then(work).then(resolve, reject));
      });
    } finally {
      for (const instance of this.running) instance.stop();
    }
  }

  /**
   * Makes {@link supervise} reject. It uses a timer, because terminating the running code discards
   * all microtasks.
   */
  abandon(error: Error, onEnded: () => void): void {
    realTimers.setTimeout(() => {
      onEnded();
      this.#reject(error);
    });
  }
}
