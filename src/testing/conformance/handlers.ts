import type { EventData } from '../../engine/system/action.ts';
import { runningProgram } from '../programs/globals.ts';
import { realTimers } from '../programs/sandbox.ts';
import { countOpenSteps, isDebugged } from '../programs/watchdog.ts';
import { realTime } from '../races/activity.ts';
import { isAtWork, NodeTimer, resourceKind } from '../races/node-internals.ts';
import type { ServiceAnswer } from './implementation.ts';
import type { ExpectedStep } from './local-steps.ts';
import { currentHandler, Races, runHandler, type TestScope } from './test-scope.ts';

/** A call of the implementation. */
export interface Handler {
  readonly name: string;
  readonly owner: Handlers;
}

interface Question {
  readonly asked: string;
  readonly by: Handler | undefined;
  readonly resolve: (answer: ServiceAnswer) => void;
  /** Whether a timer has fired since, so that the code may have given up on it. */
  isOverdue?: boolean;
}

/** A call that shows no sign of work for this long waits for a later step. It costs this time once in a test. */
const graceMs = 1000;
/** A call that hasn't returned after this long gets a warning. If nothing else would end the test, the call fails. */
const stallMs = 10_000;
/** How often to look at work that doesn't report its end. */
const pollMs = 10;
/** Work that no call awaits, and that outlasts so many turns of the event loop, is a loop in the background. */
const turnsMax = 300;

/**
 * Runs the functions of an implementation, and tells when a step is over: when only a later step can make the code go on.
 *
 * This only watches the code, which may use real sockets or the fake timers of the test. `adapt` also takes over its timers.
 */
export class Handlers {
  readonly scope: TestScope;
  readonly races = new Races();
  /** The processes whose answers the code has ever awaited. */
  readonly asked = new Set<string>();
  /** Whether the code has ever used a promise or a callback. If not, its steps needn't wait for Node's event loop. */
  isAsync = false;
  /** The present step. */
  step: ExpectedStep | undefined;
  /** Set by `adapt`: whether the code has done nothing yet in a step in which the chart sends something or changes its timers. */
  isBehind: ((step: ExpectedStep) => Promise<boolean>) | undefined;
  readonly #running = new Set<Handler>();
  /** The running calls that wait for a later step without `answerFrom`. */
  readonly #suspended = new Set<Handler>();
  /** The work that will soon end by itself, each with a test of whether it is still under way. */
  readonly #work = new Map<object, () => boolean>();
  /** The real timers that the code has started since the process has. */
  #timers: NodeTimer[] = [];
  #questions: Question[] = [];
  /** The process whose message an `answerFrom` has taken in the present step, although the code may have given up on it. */
  #answeredBy: string | undefined;
  /** Whether the code talks to something outside, which takes any time without a sign of work. */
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
      this.#questions.push({ asked, by: currentHandler(), resolve });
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

  /** Returns whether the call is still running. */
  #start(name: string, call: () => unknown): boolean {
    const handler = { name, owner: this };
    const returned = runHandler(handler, call);
    if (typeof (returned as Partial<Promise<void>> | undefined)?.then !== 'function') return false;
    const end = (failure?: { readonly error: unknown }) => {
      // A call from before a crash is no part of the process that runs now.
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
    return this.#questions.some(({ asked }) => asked === from);
  }

  /**
   * Passes a message to the oldest `answerFrom` that waits for it.
   *
   * @param accepted - The step, if the chart reacts to the message. A call that the code has given up then passes it on.
   * @returns False if all calls were given up, and the message has had no effect.
   */
  async answer(message: EventData, accepted: ExpectedStep | undefined): Promise<boolean> {
    const open = this.#questions.filter(({ asked }) => asked === message.from);
    let isBehind = false;
    for (const question of open) {
      const won = this.races.won;
      const isLoser = this.races.watch();
      const { asked, isOverdue = false, resolve } = question;
      this.#questions = this.#questions.filter((one) => one !== question);
      resolve(message);
      await this.#settle(true);
      const hasLost = isLoser();
      const isDoubtful =
        hasLost || (this.races.won === won && (isOverdue || question !== open.at(-1)));
      this.#answeredBy = accepted && isDoubtful ? asked : undefined;
      if (accepted === undefined || !isDoubtful) return true;
      isBehind = (isOverdue || hasLost) && (await this.isBehind?.(accepted)) === true;
      if (!hasLost && !isBehind) return true;
    }
    return !isBehind;
  }

  /** Notes that a timer is about to fire. */
  noteTimeout(): void {
    for (const question of this.#questions) question.isOverdue = true;
  }

  /** Forgets everything that runs: the process has crashed. */
  forget(): void {
    this.#running.clear();
    this.#suspended.clear();
    this.#timers = [];
    this.#questions = [];
    this.#failure = undefined;
  }

  /** Notes a new resource of the code. An async hook calls this, so it must not throw. */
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
      (one) => !this.#suspended.has(one) && this.#questions.every(({ by }) => by !== one),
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
    while (!this.scope.isClosed && this.#failure === undefined && this.#goesOn(wait)) {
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
  #goesOn(wait: Wait): boolean {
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
    const isLikely = started.length + this.#questions.length > 0;
    if (this.#isConnected || !(isLikely || Object.keys(state?.timers ?? {}).length > 0))
      return false;
    return idleMs >= (this.scope.hasWaitingCalls ? 0 : graceMs * (isLikely ? 1 : 4));
  }

  /** Sentences about asynchronous code that may explain why the present step fails, or takes so long. */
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
  /** Infinity unless a call hasn't returned, and shows no sign of work. */
  idleSince: number;
  turnCount: number;
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => realTimers.setImmediate(resolve));
}
