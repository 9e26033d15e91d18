import { AsyncResource } from 'node:async_hooks';
import { realTime } from '../races/activity.ts';
import {
  catchInMicrotask,
  NodeTimer,
  resourceKind,
  takeImmediate,
  takeTick,
} from '../races/node-internals.ts';
import { runAs } from './globals.ts';
import type { SandboxedCode } from './sandboxed-code.ts';
import { realTimers } from './sandbox.ts';
import { isDebugged } from './watchdog.ts';
import { stepMaxMs } from './watchdog-state.ts';

/**
 * An operation that a program waits for, such as a file read. Finishing it is a separate step of
 * the run.
 */
export interface Pending {
  readonly label: string;
  readonly finish: () => void;
  /** For real I/O: the number of a poll phase in which the operation can't finish yet. */
  readonly notIn?: number | undefined;
}

/**
 * The phases that Node's event loop repeats in this order. Messages and results of work arrive in
 * `poll`, and immediates run in `check`.
 *
 * Source: "The Node.js Event Loop", nodejs.org.
 */
type Phase = 'timers' | 'poll' | 'check';

/** A timer that the program has started. */
export interface ProgramTimer {
  readonly timer: NodeTimer;
  readonly fire: () => void;
  dueMs: number;
  /** The number of the event-loop phase in which the timer was last started. */
  startedIn: number;
  /**
   * For the timer of `AbortSignal.timeout`: its signal. Holding the signal keeps the garbage
   * collector from canceling the timer at a random moment.
   */
  signal?: unknown;
}

/**
 * A step that queues this many callbacks with `setImmediate` or `process.nextTick` counts as an
 * endless loop.
 */
const callbacksMax = 100_000;

const scopeType = 'FaultlineScope';

/**
 * The timers, ticks and immediates of one program. They run in the orders that Node's event loop
 * allows.
 */
export class EventLoop {
  /**
   * Whether the program has ever made a promise or a callback. If not, its steps needn't wait for
   * Node's event loop.
   */
  isAsync = false;
  readonly #program: SandboxedCode;
  /** The running timers, in the order in which they were started. */
  readonly #timers = new Set<ProgramTimer>();
  /**
   * Timers that have fired. They stay under this loop's control, because `refresh` can start them
   * again.
   */
  readonly #fired: NodeTimer[] = [];
  /**
   * The `process.nextTick` callbacks that the running callback has queued. Undefined outside
   * {@link run}, where Node itself runs them at the right time.
   */
  #ticks: (() => void)[] | undefined;
  #immediates: { readonly run: () => void; readonly isCleared: () => boolean }[] = [];
  /** The callbacks that the current step still has to run. */
  readonly #due: (() => void)[] = [];
  /** The current phase. A program starts in `check`, so that `timers` comes next. */
  #phase: Phase = 'check';
  #phaseCount = 0;
  /** Whether the last callback received the result of real I/O. */
  #isResult = false;
  #callbackCount = 0;
  #turn: NodeJS.Immediate | undefined;

  constructor(program: SandboxedCode) {
    this.#program = program;
  }

  /** Takes over a new resource of the program. An async hook calls this, so it must not throw. */
  adopt(id: number, type: string, resource: object): void {
    if (type === scopeType) return;
    if (type === 'Timeout') return this.#park(NodeTimer.of(resource));
    const program = this.#program;
    this.isAsync = true;
    if (type === 'PROMISE') return program.work.notePromise(resource as Promise<unknown>);
    const kind = resourceKind(type, resource);
    if (kind === 'immediate' || kind === 'promise') {
      this.#adoptCallback(type, resource);
    } else if (kind === 'file' || kind === 'crypto' || kind === 'zlib') {
      program.work.adopt(id, kind, resource);
    } else if (kind === 'worker thread' || type === 'MESSAGEPORT') {
      program.refuse('uses a real thread or message channel');
    } else if (kind === 'lookup' || kind.endsWith('addon')) {
      program.refuse(kind === 'lookup' ? 'looks up a real host' : 'waits for a native addon');
    }
  }

  #adoptCallback(type: string, resource: object): void {
    const program = this.#program;
    this.#callbackCount += 1;
    if (this.#callbackCount === callbacksMax) program.stall('it keeps adding callbacks');
    if (type === 'Microtask') {
      catchInMicrotask(resource, (error) => program.noteThrown(error));
    } else if (type === 'Immediate') {
      const { run, isCleared } = takeImmediate(resource);
      this.#immediates.push({ run: this.keepStores(run), isCleared });
    } else if (this.#ticks !== undefined || program.error !== undefined) {
      const tick = takeTick(resource);
      this.#ticks?.push(this.keepStores(tick));
    }
  }

  /**
   * Binds a callback to the current stores of `AsyncLocalStorage`, because Faultline will run it in
   * place of Node.
   */
  keepStores(callback: () => void): () => void {
    const scope = new AsyncResource(scopeType, { requireManualDestroy: true });
    return () => scope.runInAsyncScope(callback);
  }

  /**
   * Runs a callback of the program, and then the `process.nextTick` callbacks that it queues. Steps
   * begin inside a promise callback, so Node would run those only after the program's promises.
   */
  run(callback: () => void): void {
    const program = this.#program;
    const ticks = (this.#ticks = [callback]);
    try {
      runAs(program, () => {
        for (let at = 0; at < ticks.length && !program.hasFailed; at += 1) ticks[at]!();
      });
    } catch (error) {
      program.noteThrown(error);
    }
    this.#ticks = undefined;
  }

  /**
   * The number of the current phase, if I/O that starts now can't finish in it. A poll phase
   * collects results only once, so a follow-up request to Node's thread pool finishes in a later
   * phase.
   */
  pollPhaseBefore(requestCount: 1 | 2): number | undefined {
    const isLate = this.#phase === 'poll' && (this.#isResult || requestCount > 1);
    return isLate ? this.#phaseCount : undefined;
  }

  /**
   * Sets the phase in which the next callback runs. Unless an immediate is waiting, a whole
   * iteration of the loop may have passed, so the phase gets a new number.
   */
  enterPhase(phase: Phase, isResult = false): void {
    this.#isResult = isResult;
    if (phase !== this.#phase || !this.#hasImmediates()) this.#phaseCount += 1;
    this.#phase = phase;
  }

  #park(timer: NodeTimer | undefined): void {
    if (timer === undefined) return;
    const own = { timer, fire: this.keepStores(() => timer.fire()), dueMs: 0, startedIn: 0 };
    timer.park(() => this.#restart(own));
    this.#restart(own);
  }

  #restart(own: ProgramTimer): void {
    own.dueMs = this.#program.clockMs + Math.trunc(own.timer.delayMs);
    own.startedIn = this.#phaseCount;
    this.#timers.delete(own);
    this.#timers.add(own);
  }

  /** Attaches the signal of `AbortSignal.timeout` to the newest timer. Returns the signal. */
  keepSignal(signal: unknown): unknown {
    const own = this.timers.at(-1);
    if (own !== undefined) own.signal = signal;
    return signal;
  }

  /** The running timers, in the order in which they were started. */
  get timers(): readonly ProgramTimer[] {
    return [...this.#timers].filter(({ timer }) => timer.isSet);
  }

  /**
   * The timer that can fire next: the one that is due first, unless Node would run the waiting
   * immediates before it.
   */
  nextTimer(): Readonly<ProgramTimer> | undefined {
    let next: ProgramTimer | undefined;
    for (const own of this.#timers) {
      if (!own.timer.isSet) this.#timers.delete(own);
      else if (next === undefined || own.dueMs < next.dueMs) next = own;
    }
    if (!this.#hasImmediates() || this.#phase === 'check') return next;
    return this.#phase === 'timers' && next?.startedIn !== this.#phaseCount ? next : undefined;
  }

  /** The longest delay among the running timers. */
  delayMaxMs(): number {
    return this.timers.reduce((ms, { timer }) => Math.max(ms, timer.delayMs), 0);
  }

  fireTimer(own: ProgramTimer): void {
    const { timer, fire } = own;
    this.enterPhase('timers');
    if (!timer.repeats) {
      this.#timers.delete(own);
      this.#fired.push(timer);
    }
    fire();
    // As in Node, an interval starts again after the timers that its callback has set.
    if (timer.repeats) this.#restart(own);
  }

  /**
   * The operations that can finish next: all waiting immediates as one operation, and each result
   * of real I/O.
   */
  listPending(): readonly Pending[] {
    const { results } = this.#program.work;
    if (!this.#hasImmediates()) return results;
    const ended = results.filter(({ notIn }) => notIn !== this.#phaseCount);
    return [{ label: 'setImmediate', finish: () => this.#beginImmediates() }, ...ended];
  }

  #hasImmediates(): boolean {
    return this.#immediates.length > 0 && this.#immediates.some(({ isCleared }) => !isCleared());
  }

  #beginImmediates(): void {
    this.enterPhase('check');
    for (const { run, isCleared } of this.#immediates) this.#due.push(() => isCleared() || run());
    this.#immediates = [];
  }

  /**
   * Resolves at the end of the step: when the program's promises and due callbacks have run, and
   * its real work has ended.
   */
  drain(): Promise<void> {
    const program = this.#program;
    let endsAt: number | undefined;
    return new Promise((resolve) => {
      const look = () => {
        const goesOn =
          program.error === undefined &&
          (program.work.isBusy() ||
            this.#runNextDue() ||
            program.work.awaitsImport() ||
            program.isLoading());
        if (goesOn) {
          endsAt ??= isDebugged() ? Infinity : realTime() + 2 * stepMaxMs;
          if (realTime() > endsAt) program.stall('it keeps waiting for something real');
          this.#turn = realTimers.setImmediate(look);
          return;
        }
        this.#callbackCount = 0;
        resolve();
      };
      this.#turn = realTimers.setImmediate(look);
    });
  }

  /**
   * Runs the next due callback, or returns false if there is none. It runs only one, because that
   * callback's promises must settle before the next callback.
   */
  #runNextDue(): boolean {
    const program = this.#program;
    if (this.#due.length === 0 && !program.setup.isInterleaved) {
      if (this.#hasImmediates()) this.#beginImmediates();
      for (const { finish } of program.work.results) this.#due.push(finish);
    }
    const callback = this.#due.shift();
    if (callback === undefined || program.hasFailed) return false;
    this.run(callback);
    return true;
  }

  /** Adds a callback to the current step. */
  addDue(callback: () => void): void {
    this.#due.push(callback);
  }

  /**
   * Cancels all timers and the pending turn, so that the program neither runs nor keeps Node alive.
   */
  stop(): void {
    for (const { timer } of this.#timers) timer.stop();
    for (const timer of this.#fired) timer.stop();
    realTimers.clearImmediate(this.#turn);
  }
}
