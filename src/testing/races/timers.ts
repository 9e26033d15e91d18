import { createHook } from 'node:async_hooks';
import { controlDate } from '../../base/global-wrappers.ts';
import { followSchedule, readRealClock } from './schedule-clock.ts';
import { realTime } from './activity.ts';
import { isSignalModule, isTimerModule, NodeTimer } from './node-internals.ts';
import { callers, currentCallSite, isLibrary, type Caller, type CallSite } from './call-sites.ts';
import {
  currentContext,
  currentHost,
  isOutside,
  runIn,
  runOutside,
  type ClientCall,
  type Task,
} from './task.ts';

const RealDate = Date;
const dateNow = Date.now.bind(Date);
const realNow = () => readRealClock(dateNow);

/** A timer that a task has set. Times are those of the schedule's clock, in milliseconds. */
export interface TaskTimer {
  readonly task: Task;
  /** The wrapped call inside which the timer was set, if any. */
  readonly client: ClientCall | undefined;
  readonly owner: 'user' | 'library' | 'driver';
  /** Whether the timer belongs to `AbortSignal.timeout`. */
  readonly isSignal: boolean;
  readonly node: NodeTimer;
  readonly place: CallSite | undefined;
  /** When the timer is due. Infinity once it has fired. */
  dueAt: number;
}

/** A timer of a driver that stays on the real clock. */
interface DriverTimeout extends Pick<TaskTimer, 'task' | 'node' | 'dueAt'> {
  /** The number of choices that the schedule had made when the timer was set. */
  readonly setAt: number;
  /**
   * Whether the timer limits the wait for a connection from a pool. Other timers, such as idle
   * timeouts, can't fail a task.
   */
  readonly isCheckout: boolean;
}

/**
 * Matches the files of database drivers, HTTP clients and pools. Their timeouts guard against a
 * slow server, which schedules don't simulate.
 */
const drivers =
  /[\\/](?:pg|pg-pool|postgres|mysql2?|mariadb|ioredis|iovalkey|@redis|mongodb|undici|tarn|sequelize-pool|generic-pool|@prisma)[\\/]|[\\/]runtime[\\/](?:client|library)\.m?js$/;
/**
 * A driver's timers above this delay, such as idle timeouts, stay on the real clock. Shorter timers
 * are scheduled, because they may reconnect.
 */
const driverDelayMaxMs = 1000;
/** A driver's timer of up to this delay only defers work, or is the random pause before a retry. */
const deferralMaxMs = 20;
/**
 * Inside a wrapped call, a timer of up to this delay counts as a fake's simulated latency and fires
 * within the step, at most `latencyCountMax` times.
 */
const latencyMaxMs = 150;
const latencyCountMax = 10;

/**
 * The clock and the timers of a schedule. The clock starts at the real time, and then only steps,
 * timers and pauses move it, so that the same choices lead to the same times. In a free run, real
 * time moves it, too.
 */
export class VirtualTime {
  /** Whether code other than a driver has set a timer in a task. */
  hasOwnTimers = false;
  #now = realNow();
  #timers: TaskTimer[] = [];
  readonly #unfollowed: DriverTimeout[] = [];
  /**
   * In a free run, the real time from which this clock also advances on its own. Undefined in a
   * schedule.
   */
  readonly #flowsSince: number | undefined;
  #isInDriverTimer = false;
  readonly #wrappers = timerWrappers();

  constructor(followsRealTime: boolean) {
    this.#flowsSince = followsRealTime ? realTime() : undefined;
  }

  /** The time that `Date` shows. */
  get now(): number {
    return this.#now + (this.#flowsSince === undefined ? 0 : realTime() - this.#flowsSince);
  }

  advance(ms: number): void {
    this.#now += ms;
  }

  /** The timeouts of drivers that haven't fired although they are due. */
  get overdue(): readonly DriverTimeout[] {
    return this.#unfollowed.filter(({ dueAt, node }) => dueAt <= this.now && node.isSet);
  }

  /** The timers that may fire, the next one first. */
  get pending(): readonly TaskTimer[] {
    if (this.#timers.length === 0) return this.#timers;
    this.#timers = this.#timers.filter(({ node }) => node.isSet);
    return this.#timers
      .filter(({ dueAt, task, owner }) => {
        return dueAt < Infinity && (task.state !== 'killed' || owner === 'driver');
      })
      .sort((one, other) => one.dueAt - other.dueAt);
  }

  /** Takes over a new timer of Node, if a task has set it. */
  adopt(resource: object): void {
    const context = currentContext();
    const node = NodeTimer.of(resource);
    const stack = node === undefined ? [] : callers();
    const files = stack.map(({ file }) => file);
    const file = files.find((one) => !isTimerModule(one) && !this.#wrappers.has(one));
    if (node === undefined || file?.startsWith('node:') === true) return;
    const owner = ownerOf(file ?? '');
    if (typeof context !== 'object') return owner === 'user' ? watchTestTimer(node) : undefined;
    const isUpkeep = node.repeats || node.delayMs > driverDelayMaxMs || this.#isInDriverTimer;
    const { task } = context;
    // The timer of a kill effect belongs to no step, so it fires even after the tasks have ended.
    const client = context.client?.kind === 'kill effect' ? undefined : context.client;
    const dueAt = this.now + node.delayMs;
    if (owner === 'driver' && isUpkeep) {
      const setAt = task.host.stepCount;
      const isCheckout = stack.some(checksOut);
      if (!node.repeats) this.#unfollowed.push({ task, node, dueAt, setAt, isCheckout });
      return;
    }
    const isSignal = files.some(isSignalModule);
    const timer = { task, client, owner, isSignal, node, place: currentCallSite(), dueAt };
    this.#timers.push(timer);
    this.hasOwnTimers ||= owner !== 'driver';
    if (!task.host.isRunning) return;
    this.#park(timer);
    task.host.noteChange(task);
  }

  /**
   * Sets a timer on behalf of a task, and returns a function that clears it. Call it only in the
   * scheduler's context.
   */
  add(task: Task, delayMs: number, callback: () => void): () => void {
    const node = NodeTimer.start(delayMs, callback);
    const dueAt = this.now + node.delayMs;
    const timer: TaskTimer = {
      task,
      client: undefined,
      owner: 'user',
      isSignal: false,
      node,
      place: task.place,
      dueAt,
    };
    this.#timers.push(timer);
    if (task.host.isRunning) this.#park(timer);
    return () => node.stop();
  }

  /** Runs a timer's callback in the context of its task. */
  fire(timer: TaskTimer): void {
    const { task, client, node } = timer;
    timer.dueAt = node.repeats ? this.now + node.delayMs : Infinity;
    this.#isInDriverTimer = timer.owner === 'driver';
    try {
      runIn(client === undefined ? { task } : { task, client }, () => node.fire());
    } finally {
      this.#isInDriverTimer = false;
    }
  }

  /**
   * Fires one timer that is too short to be a step of its own, such as a driver's deferral or a
   * fake's latency. Returns false if there is none.
   */
  fireIncidental(): boolean {
    const timer = this.pending.find(({ owner, client, node, task }) => {
      if (owner === 'driver') return node.delayMs <= deferralMaxMs;
      if (client === undefined || node.repeats || node.delayMs > latencyMaxMs) return false;
      const isAwaited = task.calls.some(({ state }) => state === 'begun');
      return isAwaited && client.timerCount < latencyCountMax;
    });
    if (timer === undefined) return false;
    if (timer.client !== undefined) timer.client.timerCount += 1;
    this.fire(timer);
    return true;
  }

  /**
   * Fires the latest pending timer of a killed task whose function hasn't returned. Returns false
   * if there is none.
   */
  wakeKilled(movesClock: boolean): boolean {
    const sleeps = this.#timers.filter((one) => isKilledSleep(one) && !one.task.hasReturned);
    const timer = sleeps.findLast(({ node }) => !node.repeats) ?? sleeps.at(-1);
    if (timer === undefined) return false;
    if (movesClock) this.advance(Math.max(0, timer.dueAt - this.now));
    this.fire(timer);
    if (!timer.node.repeats) timer.node.stop();
    return true;
  }

  /**
   * Puts the timers back on the real clock while no task runs, because the test may await one of
   * them.
   */
  useRealClock(): void {
    const pending = new Set(this.pending);
    for (const timer of this.#timers) {
      if (pending.has(timer)) timer.node.unpark();
      else if (!isKilledSleep(timer)) timer.node.stop();
    }
  }

  /** Takes the timers off the real clock again when further tasks start. */
  useVirtualClock(): void {
    for (const timer of this.pending) this.#park(timer);
  }

  /**
   * Stops the user's timers at the end of a schedule. The timers of libraries keep running, because
   * a library's state may outlive the schedule.
   */
  end(): void {
    for (const timer of this.#timers.splice(0)) {
      const { node, owner, client } = timer;
      if ((owner === 'user' && client === undefined) || isKilledSleep(timer)) node.stop();
    }
  }

  #park(timer: TaskTimer): void {
    timer.node.park(() => {
      timer.dueAt = this.now + timer.node.delayMs;
    });
  }
}

/** Whether a function takes a connection from a driver's pool. */
function checksOut({ file, name }: Caller): boolean {
  return (
    /^(?:connect|acquire|checkOut)$/.test(name) &&
    /pool|tarn/i.test(file) &&
    ownerOf(file) === 'driver'
  );
}

function isKilledSleep({ task, owner, node, dueAt }: TaskTimer): boolean {
  return task.state === 'killed' && owner !== 'driver' && node.isSet && dueAt < Infinity;
}

/**
 * Watches a timer that the test itself set, which stays on the real clock. If tasks run before it
 * fires, its callback races with them and counts as background code.
 */
function watchTestTimer(node: NodeTimer): void {
  const host = currentHost();
  const stepCount = host?.isRunning === true ? -1 : host?.stepCount;
  node.wrapCallback((callback) => {
    const hasOverlapped = host?.stepCount !== stepCount && (node.repeats || host === currentHost());
    if (hasOverlapped) runOutside(callback, node.repeats);
    else callback();
  });
}

const wrappersOf = new WeakMap<object, ReadonlySet<string>>();

/**
 * The files that have wrapped `setTimeout`, as protocol checks and monitoring tools do. They are
 * skipped when finding the code that set a timer.
 */
function timerWrappers(): ReadonlySet<string> {
  const known = wrappersOf.get(setTimeout);
  if (known !== undefined) return known;
  const wrappers = new Set<string>();
  const probe = createHook({
    init: () => {
      for (const { file } of callers()) wrappers.add(file);
    },
  }).enable();
  clearTimeout(setTimeout(() => undefined));
  probe.disable();
  for (const { file } of callers()) wrappers.delete(file);
  wrappersOf.set(setTimeout, wrappers);
  return wrappers;
}

/** Classifies a source file as the user's code, a database driver or another library. */
export function ownerOf(file: string): TaskTimer['owner'] {
  if (!isLibrary(file)) return 'user';
  return drivers.test(file.slice(file.lastIndexOf('node_modules') + 1)) ? 'driver' : 'library';
}

/**
 * Makes `Date` and the other global clocks follow a schedule's clock. Returns a function that
 * restores them.
 */
export function controlClocks(clock: {
  readonly now: () => number | undefined;
  readonly aheadMs: () => number;
}): () => void {
  const now = () => Math.floor(clock.now() ?? realNow());
  followSchedule({
    now,
    aheadMs: () => (isOutside() ? 0 : clock.aheadMs()),
  });
  const restoreDate = controlDate({ isOn: () => true, now }, RealDate);
  return () => {
    restoreDate();
    followSchedule(undefined);
  };
}
