import { createHook } from 'node:async_hooks';
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { readRealClock } from './schedule-clock.ts';
import {
  changesFiles,
  isAtWork,
  startsWebCrypto,
  resourceKind,
  type ResourceKind,
} from './node-internals.ts';
import { TimeOver, unscheduledFiles, unscheduledTraffic } from './notes.ts';
import { callers } from './call-sites.ts';
import { currentContext, runIn, type TaskContext } from './task.ts';

const performanceNow = performance.now.bind(performance);

/** The real time, in milliseconds since some moment. */
export function realTime(): number {
  return readRealClock(performanceNow);
}

/** Waits for a promise until the {@link realTime} `at`. Returns false if the time ran out first. */
export async function endsBefore(work: Promise<unknown>, at: number): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<boolean>((resolve) => {
    const ms = Math.min(Math.max(1, at - realTime()), 2 ** 31 - 1);
    if (at < Infinity) timer = runIn('scheduler', () => setTimeout(resolve, ms, false));
  });
  try {
    return await Promise.race([work.then(() => true), late]);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Asynchronous work that ends without the scheduler's help, such as reading a file or opening a
 * connection.
 */
export interface RealWork {
  readonly name: string;
  /** `idle` work may become busy again. */
  readonly state: () => 'busy' | 'idle' | 'done';
}

/**
 * A task that loops on `setImmediate` for this many turns is assumed to be waiting for another
 * task.
 */
const spinsMax = 200;
/**
 * How long to wait for the work of a native addon, which may hold a resource for callbacks that
 * never come.
 */
const addonMs = 2000;

/**
 * Watches the asynchronous activity in this process, to detect when every task is waiting for the
 * scheduler.
 */
export class Activity {
  /** The {@link realTime} at which to stop waiting for the process to become idle. */
  endsAt = Infinity;
  /** Called after each event that may have enabled a step. */
  listener: (() => void) | undefined;
  readonly #work = new Map<number | object, RealWork>();
  #eventCount = 0;
  #immediateCount = 0;
  #wake: (() => void) | undefined;
  readonly #starts;
  // Detects the end of real work. The hook slows down every promise, so it is enabled only while
  // such work is running.
  readonly #ends = createHook({
    after: (id) => {
      const work = this.#work.get(id);
      if (work === undefined) return;
      if (work.name !== 'zlib') this.#work.delete(id);
      this.note();
    },
  });

  /** @param onTimer - Called with each new timer. */
  constructor(onTimer: (resource: object) => void) {
    this.#starts = createHook({
      init: (id, type, _, resource: object) => {
        if (type === 'PROMISE') return;
        const kind = resourceKind(type, resource);
        const context = currentContext();
        if (kind === 'promise' || context === 'scheduler') return;
        if (kind === 'timer') onTimer(resource);
        else if (kind === 'immediate') this.#immediateCount += 1;
        else this.#noteResource(id, kind, resource, context);
      },
    }).enable();
  }

  close(): void {
    this.#starts.disable();
    this.#ends.disable();
  }

  /** Records an event that may cause further activity, so the process isn't idle yet. */
  note(): void {
    this.#eventCount += 1;
    this.wake();
  }

  /** Resolves a pending {@link Activity.wait}, and calls the listener. */
  wake(): void {
    this.listener?.();
    this.#wake?.();
  }

  /** Registers work that the async hooks can't see. It replaces earlier work with the same key. */
  expect(key: object, work: RealWork): void {
    this.#work.set(key, work);
  }

  /**
   * Resolves after a turn of the event loop in which nothing happened.
   *
   * @throws TimeOver after {@link Activity.endsAt}.
   */
  async quietTurn(): Promise<void> {
    for (let spins = 0; spins < spinsMax; spins += 1) {
      if (realTime() > this.endsAt) throw new TimeOver();
      const events = this.#eventCount;
      const immediates = this.#immediateCount;
      await new Promise((resolve) => setImmediate(resolve));
      if (events !== this.#eventCount) spins = 0;
      else if (immediates === this.#immediateCount) return;
    }
  }

  /** The name of any real work that is still running, or undefined. */
  pendingWork(): string | undefined {
    if (this.#work.size === 0) return undefined;
    for (const [key, work] of this.#work) {
      const state = work.state();
      if (state === 'busy') return work.name;
      if (state === 'done') this.#work.delete(key);
    }
    return undefined;
  }

  /** Resolves to true when something happens, or to false after this time. */
  wait(ms: number): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (hasHappened: boolean) => {
        clearTimeout(timer);
        this.#wake = undefined;
        resolve(hasHappened);
      };
      const timer = setTimeout(end, Math.max(0, ms), false);
      this.#wake = () => end(true);
    });
  }

  /** Forgets idle work, such as zlib streams, that a finished schedule has left behind. */
  forgetIdleWork(): void {
    for (const [key, work] of this.#work) if (work.state() !== 'busy') this.#work.delete(key);
    if (this.#work.size === 0) this.#ends.disable();
  }

  #noteResource(id: number, kind: ResourceKind, resource: object, context: TaskContext): void {
    this.#eventCount += 1;
    const own = typeof context === 'object' && context.task.host.isRunning ? context : undefined;
    if (own !== undefined && own.client === undefined) {
      const { host, name } = own.task;
      if (kind === 'file' && callers().some(({ file, name }) => changesFiles(file, name))) {
        host.note(unscheduledFiles(name));
      }
      if (['child process', 'worker thread', 'HTTP/2', 'UDP', 'addon'].includes(kind)) {
        host.note(unscheduledTraffic(name, kind));
      }
    }
    // A process that the test starts, such as a server, may run for as long as the test.
    const isAwaited = own !== undefined && (kind === 'child process' || kind.endsWith('addon'));
    if (!isAwaited && !['file', 'lookup', 'crypto', 'zlib'].includes(kind)) return;
    const endsAt = kind === 'addon' ? realTime() + addonMs : Infinity;
    const rest = kind === 'zlib' ? 'idle' : 'done';
    const isPromised =
      kind === 'crypto' && callers().some(({ file, name }) => startsWebCrypto(file, name));
    const state = () =>
      (isPromised || isAtWork(kind, resource)) && realTime() < endsAt ? 'busy' : rest;
    this.#work.set(id, { name: kind, state });
    this.#ends.enable();
  }
}
