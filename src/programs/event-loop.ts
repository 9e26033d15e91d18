import { createHook } from 'node:async_hooks';
import { realTime } from '../races/activity.ts';
import { callers } from '../races/call-sites.ts';
import {
  cancelCallback,
  catchInMicrotask,
  isAtWork,
  isPendingImmediate,
  NodeTimer,
  resourceKind,
  startsWebCrypto,
} from '../races/node-internals.ts';
import type { ProgramInstance } from './program-instance.ts';
import { realTimers } from './sandbox.ts';
import { isDebugged } from './watchdog.ts';
import { stepMaxMs } from './watchdog-state.ts';

/** More callbacks of `setImmediate` and `process.nextTick` in one step are an endless loop. */
const callbacksMax = 100_000;

/** The timers, callbacks and real work of one program. */
export class EventLoop {
  /** Whether the program has ever made a promise or a callback. If not, its steps needn't wait for Node's event loop. */
  isAsync = false;
  readonly #program: ProgramInstance;
  /** When each running timer is due, in the order in which they were started. */
  readonly #dueMs = new Map<NodeTimer, number>();
  /** They stay parked, because `refresh` can start them again. */
  readonly #fired: NodeTimer[] = [];
  readonly #retained: unknown[] = [];
  #immediates: object[] = [];
  #callbackCount = 0;
  #turn: NodeJS.Immediate | undefined;
  /** Work that ends by itself, such as hashing or reading a file, by its async id. */
  readonly #work = new Map<number, { readonly isStream: boolean; isBusy(): boolean }>();
  /** This hook slows down every promise, so it is enabled only once there is such work. */
  readonly #workEnds = createHook({
    after: (id) => void (this.#work.get(id)?.isStream === false && this.#work.delete(id)),
  });

  constructor(program: ProgramInstance) {
    this.#program = program;
  }

  /** Takes over a new resource of the program. An async hook calls this, so it must not throw. */
  adopt(id: number, type: string, resource: object): void {
    if (type === 'Timeout') return this.#park(NodeTimer.of(resource));
    this.isAsync = true;
    if (type === 'PROMISE') return;
    const kind = resourceKind(type, resource);
    if (kind === 'immediate' || kind === 'promise') {
      if (kind === 'immediate') this.#immediates.push(resource);
      if (type === 'Microtask')
        catchInMicrotask(resource, (error) => this.#program.noteThrown(error));
      this.#callbackCount += 1;
      if (this.#callbackCount === callbacksMax) this.#program.stall('it keeps adding callbacks');
      if (this.#program.error !== undefined) cancelCallback(resource);
    } else if (kind === 'file' || kind === 'crypto' || kind === 'zlib') {
      const isPromised =
        kind === 'crypto' && callers().some(({ file, name }) => startsWebCrypto(file, name));
      const isBusy = () => isPromised || isAtWork(kind, resource);
      this.#work.set(id, { isStream: kind === 'zlib', isBusy });
      this.#workEnds.enable();
    } else if (kind === 'worker thread' || type === 'MESSAGEPORT') {
      this.#program.refuse('uses a real thread or message channel');
    } else if (kind === 'lookup' || kind.endsWith('addon')) {
      this.#program.refuse(kind === 'lookup' ? 'looks up a real host' : 'waits for a native addon');
    }
  }

  #park(timer: NodeTimer | undefined): void {
    if (timer === undefined) return;
    timer.park(() => this.#restart(timer));
    this.#restart(timer);
  }

  #restart(timer: NodeTimer): void {
    this.#dueMs.delete(timer);
    this.#dueMs.set(timer, this.#program.clockMs + Math.trunc(timer.delayMs));
  }

  /** Keeps a value from the garbage collector for as long as the program runs. */
  retain(value: unknown): unknown {
    this.#retained.push(value);
    return value;
  }

  /** The timer that is due first. Only that one can fire. */
  nextTimer(): { readonly timer: NodeTimer; readonly dueMs: number } | undefined {
    let next: { timer: NodeTimer; dueMs: number } | undefined;
    this.#dueMs.forEach((dueMs, timer) => {
      if (!timer.isSet) this.#dueMs.delete(timer);
      else if (next === undefined || dueMs < next.dueMs) next = { timer, dueMs };
    });
    return next;
  }

  /** The longest delay among the running timers. */
  delayMaxMs(): number {
    return [...this.#dueMs.keys()].reduce(
      (ms, one) => Math.max(ms, one.isSet ? one.delayMs : 0),
      0,
    );
  }

  fireTimer(): void {
    const { timer } = this.nextTimer() ?? {};
    if (timer === undefined) throw this.#program.differ('another process has cleared its timer');
    this.#dueMs.delete(timer);
    if (timer.repeats) this.#restart(timer);
    else this.#fired.push(timer);
    timer.fire();
  }

  /** Resolves when the program's promises, ticks, immediates and real work have run. */
  drain(): Promise<void> {
    const program = this.#program;
    let endsAt: number | undefined;
    return new Promise((resolve) => {
      const look = () => {
        if (program.error === undefined && (this.#isBusy() || program.isLoading())) {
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

  #isBusy(): boolean {
    if (this.#immediates.length > 0) this.#immediates = this.#immediates.filter(isPendingImmediate);
    for (const work of this.#work.values()) if (work.isBusy()) return true;
    return this.#immediates.length > 0;
  }

  /** Cancels everything, so that nothing of the program runs any more or keeps Node alive. */
  stop(): void {
    for (const timer of [...this.#dueMs.keys(), ...this.#fired]) timer.stop();
    for (const immediate of [...this.#immediates, this.#turn]) {
      realTimers.clearImmediate(immediate as NodeJS.Immediate | undefined);
    }
    this.#workEnds.disable();
  }
}
