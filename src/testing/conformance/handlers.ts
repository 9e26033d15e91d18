import type { EventData } from '../../engine/system/action.ts';
import { runningProgram } from '../programs/globals.ts';
import { realTimers } from '../programs/sandbox.ts';
import { countOpenSteps, isDebugged } from '../programs/watchdog.ts';
import { realTime } from '../races/activity.ts';
import { isAtWork, NodeTimer, resourceKind } from '../races/node-internals.ts';
import type { ServiceAnswer } from './implementation.ts';
import type { ExpectedStep } from './local-steps.ts';
import { currentHandler, Races, runHandler, type TestScope } from './test-scope.ts';

/** One call of an implementation's function, such as `receive`. */
export interface Handler {
  readonly name: string;
  readonly owner: Handlers;
}

interface PendingAnswer {
  readonly asked: string;
  readonly by: Handler | undefined;
  readonly resolve: (answer: ServiceAnswer) => void;
  /**
   * Whether a timer has fired since `answerFrom` was called, so the code may have stopped waiting
   * for the answer.
   */
  isOverdue?: boolean;
}

/**
 * A call that is idle for this long is assumed to wait for a later step. A test spends this time
 * only once.
 */
const graceMs = 1000;
/**
 * A call that hasn't returned after this long gets a warning. If nothing else would end the test,
 * the call fails.
 */
const stallMs = 10_000;
/** How often to poll asynchronous work that has no completion callback. */
const pollMs = 10;
/**
 * Unawaited work that lasts more than this many turns of the event loop is treated as a background
 * loop.
 */
const turnsMax = 300;

/**
 * Runs the functions of an implementation, and detects the end of each step: the moment when the
 * code can't continue without another step. This class only observes the code, which may use real
 * sockets or the test's fake timers. In contrast, `adapt` takes control of the code's timers.
 */
export class Handlers {
  readonly scope: TestScope;
  readonly races = new Races();
  /** The processes whose answers the code has ever awaited. */
  readonly asked = new Set<string>();
  /**
   * Whether the code has ever used a promise or a callback. If not, its steps needn't wait for
   * Node's event loop.
   */
  isAsync = false;
  /** The step that is being taken. */
  step: ExpectedStep | undefined;
  /**
   * Set by `adapt`: whether the code has done nothing yet in a step in which the chart sends
   * something or changes its timers.
   */
  isBehind: ((step: ExpectedStep) => Promise<boolean>) | undefined;
  readonly #running = new Set<Handler>();
  /** The running calls that wait for a later step without `answerFrom`. */
  readonly #suspended = new Set<Handler>();
  /**
   * Asynchronous work that will soon end by itself, such as a file read. Each maps to a function
   * that says whether it is still running.
   */
  readonly #work = new Map<object, () => boolean>();
  /** The real timers that the code has started since the process last started. */
  #timers: NodeTimer[] = [];
  #pendingAnswers: PendingAnswer[] = [];
  /**
   * The sender of a message that an `answerFrom` call consumed in this step, although the code may
   * have stopped waiting for it.
   */
  #answeredBy: string | undefined;
  /**
   * Whether the code has external I/O, such as a socket. An external reply can take any time while
   * the code looks idle.
   */
  #isConnected = false;
  #hasBackgroundLoop = false;
  #failure: { readonly error: unknown } | undefined;
  #notify: () => void = () => undefined;

  constructor(scope: TestScope) {
    this.scope = scope;
  }

  /** Waits for the next message from a process. */
  readonly answerFrom = (asked: string): Promise<ServiceAnswer> =>
    new Promise((resolve) => {
      this.asked.add(asked);
      this.#pendingAnswers.push({ asked, by: currentHandler(), resolve });
      this.#notify();
    });

  /**
   * Takes a step. Returns undefined if the step is over already.
   *
   * @param name - Names the call in errors.
   * @throws The error of any call that fails meanwhile.
   */
  run(name: string, call: () => unknown): Promise<void> | undefined {
    this.#answeredBy = undefined;
    this.#start(name, call);
    return this.isAsync ? this.#settle(true) : undefined;
  }

  /** Like {@link run}, for a call that must return without a further step. */
  finish(name: string, call: () => unknown): Promise<void> | undefined {
    return this.#start(name, call) ? this.#settle(false) : undefined;
  }

  /** Starts a call of the implementation. Returns whether the call is still running. */
  #start(name: string, call: () => unknown): boolean {
    const handler = { name, owner: this };
    const returned = runHandler(handler, call);
    if (typeof (returned as Partial<Promise<void>> | undefined)?.then !== 'function') return false;
    const end = (failure?: { readonly error: unknown }) => {
      // Ignore the failure of a call that began before a crash: it isn't part of the restarted
      // process.
      if (this.#running.delete(handler)) this.#failure ??= failure;
      this.#suspended.delete(handler);
      this.#notify();
    };
    this.#running.add(handler);
    Promise.resolve(returned).then(
      () => end(),
      (error: unknown) => end({ error }),
    );
    this.isAsync = true;
    return true;
  }

  /** Whether an `answerFrom` waits for a message. */
  awaits({ from }: EventData): boolean {
    return this.#pendingAnswers.some(({ asked }) => asked === from);
  }

  /**
   * Passes a message to the oldest `answerFrom` that waits for it.
   *
   * @param accepted - The chart's step, if the chart reacts to the message. If the code has stopped
   *   waiting for one call, the message then goes to the next call.
   * @returns False if the code had stopped waiting for all calls, so the message had no effect.
   */
  async answer(message: EventData, accepted: ExpectedStep | undefined): Promise<boolean> {
    const open = this.#pendingAnswers.filter(({ asked }) => asked === message.from);
    let isBehind = false;
    for (const pending of open) {
      const won = this.races.won;
      const isLoser = this.races.watch();
      const { asked, isOverdue = false, resolve } = pending;
      this.#pendingAnswers = this.#pendingAnswers.filter((one) => one !== pending);
      resolve(message);
      await this.#settle(true);
      const hasLost = isLoser();
      const isDoubtful =
        hasLost || (this.races.won === won && (isOverdue || pending !== open.at(-1)));
      this.#answeredBy = accepted && isDoubtful ? asked : undefined;
      if (accepted === undefined || !isDoubtful) return true;
      isBehind = (isOverdue || hasLost) && (await this.isBehind?.(accepted)) === true;
      if (!hasLost && !isBehind) return true;
    }
    return !isBehind;
  }

  /** Marks all pending `answerFrom` calls as overdue, because a timer is about to fire. */
  noteTimeout(): void {
    for (const pending of this.#pendingAnswers) pending.isOverdue = true;
  }

  /** Forgets all running calls, timers and pending requests, after a crash. */
  forget(): void {
    this.#running.clear();
    this.#suspended.clear();
    this.#timers = [];
    this.#pendingAnswers = [];
    this.#failure = undefined;
  }

  /**
   * Tracks an async resource, such as a timer or a socket, that the implementation has created. An
   * async hook calls this, so it must not throw.
   */
  adopt(type: string, resource: object): void {
    this.isAsync = true;
    if (type === 'PROMISE' || runningProgram() !== undefined) return;
    const kind = resourceKind(type, resource);
    const timer = kind === 'timer' ? NodeTimer.of(resource) : undefined;
    if (timer?.repeats === false) {
      if (timer.delayMs <= 1) this.#work.set(resource, () => timer.isSet);
      else this.#timers.push(timer);
    } else if (kind === 'immediate') {
      this.#work.set(resource, () => (resource as NodeJS.Immediate).hasRef());
    } else if (kind === 'file' || kind === 'crypto' || kind === 'zlib') {
      this.#work.set(resource, () => isAtWork(kind, resource));
    } else if (/TCP|UDP|PIPE|HTTP|PROCESS|WORKER/.test(type)) this.#isConnected = true;
  }

  /** Notes that the callback of a resource has run. */
  release(resource: object): void {
    if (this.#work.size > 0 && this.#work.delete(resource)) this.#notify();
  }

  /** The calls that haven't returned, and aren't known to wait for a later step. */
  #listBusy(): readonly Handler[] {
    return [...this.#running].filter(
      (one) => !this.#suspended.has(one) && this.#pendingAnswers.every(({ by }) => by !== one),
    );
  }

  #hasWork(): boolean {
    for (const [resource, isBusy] of this.#work) if (!isBusy()) this.#work.delete(resource);
    return this.#work.size > 0 && !this.#hasBackgroundLoop;
  }

  async #settle(maySuspend: boolean): Promise<void> {
    const wait = { maySuspend, since: realTime(), idleSince: Infinity, turnCount: 0 };
    // The watchdog also ends an endless loop of promises, but only in the code that `adapt` hosts.
    const isHosted = this.isBehind !== undefined;
    if (isHosted) countOpenSteps(1);
    // Let every function continue until its next await.
    await nextTurn();
    if (isHosted) countOpenSteps(-1);
    while (!this.scope.isClosed && this.#failure === undefined && this.#shouldKeepWaiting(wait)) {
      let timer: NodeJS.Timeout | undefined;
      await new Promise<void>((resolve) => {
        this.#notify = resolve;
        timer = realTimers.setTimeout(resolve, pollMs);
      });
      realTimers.clearTimeout(timer);
      await nextTurn();
    }
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure.error;
  }

  /** Whether to keep waiting for the end of a step. */
  #shouldKeepWaiting(wait: Wait): boolean {
    const busy = this.#listBusy();
    const hasWork = this.#hasWork();
    if (busy.length === 0) {
      this.#isConnected ||= wait.idleSince < Infinity && wait.maySuspend;
      this.#hasBackgroundLoop ||= (wait.turnCount += 1) > turnsMax;
      return hasWork;
    }
    const now = realTime();
    const isIdle = !hasWork && !this.#timers.some(({ isSet }) => isSet);
    wait.idleSince = isIdle ? Math.min(wait.idleSince, now) : Infinity;
    if (wait.maySuspend && this.#awaitsLaterStep(now - wait.idleSince)) {
      this.scope.hasWaitingCalls = true;
      for (const handler of busy) this.#suspended.add(handler);
      return false;
    }
    if (now - wait.since < (this.scope.hasStalled ? pollMs : stallMs) || isDebugged()) return true;
    if (!this.#isConnected && !this.scope.hasTimeout) {
      this.scope.hasStalled = true;
      throw new Error(`A call has not returned within ${stallMs / 1000} seconds.`);
    }
    console.warn(this.notes.join(' '));
    wait.since = Infinity;
    return true;
  }

  #awaitsLaterStep(idleMs: number): boolean {
    const { started = [], state } = this.step ?? {};
    const isLikely = started.length + this.#pendingAnswers.length > 0;
    if (this.#isConnected || !(isLikely || Object.keys(state?.timers ?? {}).length > 0))
      return false;
    return idleMs >= (this.scope.hasWaitingCalls ? 0 : graceMs * (isLikely ? 1 : 4));
  }

  /**
   * Hints about the implementation's asynchronous code that may explain why the current step fails
   * or is slow.
   */
  get notes(): readonly string[] {
    const [busy] = this.#listBusy();
    const [suspended] = this.#suspended;
    const timer = this.#timers.at(-1);
    const from = this.#answeredBy;
    return [
      busy &&
        `"${busy.name}" has not returned yet: if it waits for another process, let it await answerFrom(…).`,
      suspended &&
        `"${suspended.name}" has not returned: the test assumes that it waits for a timer, or for another call.`,
      timer &&
        `Your code has started a real timer of ${timer.delayMs} ms. To let the test fire real timers, wrap your class in adapt(…) from "faultline/testing".`,
      from &&
        `An earlier call of answerFrom('${from}') has taken the message. If your code has given up on that call, keep your own map of open requests instead, and resolve them in receive.`,
    ].filter((note) => note !== undefined);
  }
}

/** The wait for the end of one step. Times are those of `realTime`. */
interface Wait {
  readonly maySuspend: boolean;
  since: number;
  /** Since when an unfinished call has been idle. Infinity if no call is idle. */
  idleSince: number;
  turnCount: number;
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => realTimers.setImmediate(resolve));
}
