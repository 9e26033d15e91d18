import { FaultlineError } from '../../base/errors.ts';
import { EventLoop, type ProgramTimer } from '../programs/event-loop.ts';
import { ProgramWork } from '../programs/real-work.ts';
import type { SandboxedCode, Supervisor } from '../programs/sandboxed-code.ts';
import { countOpenSteps } from '../programs/watchdog.ts';
import { Random } from '../../base/random.ts';

/** Times in milliseconds since 1970. */
interface HostClock {
  /** The time in a model without clocks. It advances when a timer fires. */
  ms: number;
  readonly readModel: () => number | undefined;
}

/**
 * A class that `adapt` runs on the event loop of programs, from a start of its process to the next
 * crash.
 */
export class HostedCode implements SandboxedCode {
  readonly setup: SandboxedCode['setup'];
  readonly loop = new EventLoop(this);
  readonly work = new ProgramWork(this);
  readonly random: Random;
  readonly cleanups: (() => unknown)[] = [];
  readonly mayLog = true;
  readonly datagrams = {
    open: () => {
      throw this.refuse('opens a real socket');
    },
  };
  isStopped = false;
  error: FaultlineError | undefined;
  /** Whether the function that creates the object has not returned it yet. */
  isStarting = false;
  readonly #clock: HostClock;
  readonly #startMs: number;
  #thrown: Error | undefined;

  constructor(live: Supervisor, clock: HostClock, seed: number) {
    this.setup = { live, isInterleaved: false };
    this.#clock = clock;
    this.#startMs = this.clockMs;
    this.random = new Random(seed);
    live.running = [...live.running, this];
  }

  get clockMs(): number {
    return this.#clock.readModel() ?? this.#clock.ms;
  }

  advanceTo(ms: number): void {
    this.#clock.ms = Math.max(this.#clock.ms, ms);
  }

  /** Runs the code until its first `await`. */
  run(callback: () => unknown): void {
    countOpenSteps(1);
    this.loop.run(callback);
    countOpenSteps(-1);
    this.#rethrow();
  }

  /** Fires a timer that the code has started with `setTimeout` or the like. */
  fire(timer: ProgramTimer): void {
    this.run(() => this.loop.fireTimer(timer));
  }

  /** Waits until the code can't continue without a timer or a message. */
  async drain(): Promise<void> {
    countOpenSteps(1);
    await this.loop.drain();
    countOpenSteps(-1);
    this.#rethrow();
  }

  #rethrow(): void {
    if (this.error !== undefined) throw this.error;
    if (this.#thrown !== undefined) throw this.#thrown;
  }

  stop(): void {
    this.isStopped = true;
    this.loop.stop();
    this.work.stop();
    for (const cleanUp of this.cleanups.splice(0)) cleanUp();
    const { live } = this.setup;
    live.running = live.running.filter((other) => other !== this);
  }

  get hasFailed(): boolean {
    return this.#thrown !== undefined || this.error !== undefined;
  }

  isLoading(): boolean {
    return this.isStarting && !this.hasFailed && this.loop.timers.length === 0;
  }

  noteThrown(cause: unknown, isRejection = false): void {
    const how = isRejection ? 'A promise of your code is rejected with' : 'Your code throws';
    this.#thrown ??= new Error(`${how} ${String(cause)}`, { cause });
  }

  readDate(): number {
    return this.clockMs;
  }

  readUptime(): number {
    return this.clockMs - this.#startMs;
  }

  refuse(what: string): FaultlineError {
    const fix =
      'give the class a transport that calls `host.send`, and a disk that calls `host.save`.';
    return (this.error ??= new FaultlineError('FL221', `Your class ${what}.`, fix));
  }

  stall(why: string): FaultlineError {
    const fix = 'make the code wait with a timer of the chart: during a step, no message arrives.';
    const problem = `A step of your class never ends, because ${why}.`;
    return (this.error ??= new FaultlineError('FL222', problem, fix));
  }
}
