import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate } from 'node:timers';
import type { CallSite } from './call-sites.ts';
import { longLoop, type SearchNote } from './notes.ts';
import { LoopFinder, type RoundTrip } from './polling.ts';
import type { ScheduleFormat } from './schedule-format.ts';
import type { Access } from './access.ts';

/** A request on a socket, or a call of a wrapped client: a row of a diagram. */
export interface TaskOperation {
  readonly task: Task;
  /** The statement or call, with its arguments as they were. */
  readonly label: string;
  readonly access: Access | undefined;
  readonly place: CallSite | undefined;
  /** Its result as text. Empty until it is answered, and if there is nothing to show. */
  result: string;
  /** Whether it had to wait for another task, as for a lock. */
  wasBlocked: boolean;
}

/** A call that a task makes, and that its schedule lets happen. */
export interface Call {
  readonly label: string;
  readonly access?: Access;
  readonly place: CallSite | undefined;
  /** Lets it take effect. It may return a promise of its result. Without it, the caller only waits for its turn. */
  readonly begin?: () => unknown;
  /** Whether it can take effect now. By default, always. */
  readonly isEnabled?: () => boolean;
  /** Closes the connection on which it was made, as a network does that loses the reply. */
  readonly disconnect?: () => Promise<void>;
}

/** A call on its way: `made`, then `begun`, then `answered`. Then the schedule hands the result to the caller. */
export interface PendingCall extends TaskOperation {
  readonly call: Call;
  /** Lets the caller continue with this. */
  readonly settle: (answer: Promise<unknown>) => void;
  state: 'made' | 'begun' | 'answered';
  /** Resolved or rejected once it is answered. */
  answer: Promise<unknown>;
  hasFailed: boolean;
}

/** What tasks, and the hooks that watch them, need of their schedule. */
export interface TaskHost {
  /** Whether operations wait for their turn. Before and after the tasks, they happen at once. */
  readonly isRunning: boolean;
  /** Whether the test has ended, so that the schedule only stops the tasks that still run. */
  readonly isOver: boolean;
  /** The latest format, unless a saved schedule is repeated. */
  readonly format: ScheduleFormat;
  /** Whether a task has used a socket, so that a killed one must unwind and return its connections. */
  usesSockets: boolean;
  /** The number of choices so far. */
  readonly stepCount: number;
  /** The task to which an operation belongs if its context names none. */
  fallbackTask(): Task;
  /** A task has made an operation, got an answer, set a timer, or ended. */
  noteChange(task: Task): void;
  /** Code that no task has started makes this request. See {@link isOutside}. */
  noteOutsider(label: string): void;
  /** Sets a timer of a task for a timeout that a server keeps. Returns a function that clears it. */
  setTimer(task: Task, delayMs: number, callback: () => void): () => void;
  /** Names something in the result, once for each topic. */
  note(note: SearchNote): void;
  /** Ends the schedule with an error. */
  fail(error: unknown): void;
}

/** The message of the error with which the operations of a killed task fail. */
export const killedMessage = 'Faultline has killed this task.';

/** One of the activities that run at the same time, such as a request, a job or a process. */
export class Task {
  readonly name: string;
  /** Counts the tasks of a schedule from 0. */
  readonly index: number;
  readonly host: TaskHost;
  /** A task that has ended may have left work behind. */
  state: 'running' | 'ended' | 'killed' = 'running';
  /** Whether its function has returned or thrown. That of a killed task still runs its `finally` blocks. */
  hasReturned = false;
  /** The last known line of its code. */
  place: CallSite | undefined;
  /** Whether it only repeats itself, and so lets the others go first. */
  isPolling = false;
  /** The number of the choice that last let it go on. */
  steppedAt = 0;
  /** Whether it was given time to go on by itself, and didn't. */
  isWaiting = false;
  readonly calls: PendingCall[] = [];
  readonly loops: LoopFinder;
  /** The real connections that it has taken from pools and not returned, each with a function that closes it. */
  readonly checkouts = new Map<object, () => void>();
  /** Cleanup that a kill has skipped, and that may close a real connection. It runs when the test no longer looks. */
  readonly postponed: (() => unknown)[] = [];
  readonly #atKill = new Set<() => void | Promise<void>>();

  constructor({ name, index, place, host }: Pick<Task, 'name' | 'index' | 'place' | 'host'>) {
    this.name = name;
    this.index = index;
    this.place = place;
    this.host = host;
    this.loops = new LoopFinder(name, () => host.note(longLoop(name)));
  }

  /** Makes a call. If the task is killed, its promise never settles, or rejects if the tasks use sockets. */
  call(call: Call): Promise<unknown> {
    return new Promise((settle) => {
      const pending: PendingCall = {
        task: this,
        label: call.label,
        access: call.access,
        place: call.place,
        result: '',
        wasBlocked: false,
        call,
        settle,
        state: call.begin === undefined ? 'answered' : 'made',
        answer: Promise.resolve(),
        hasFailed: false,
      };
      if (this.state === 'killed') return this.#refuse(pending);
      this.calls.push(pending);
      this.host.noteChange(this);
    });
  }

  /**
   * Counts an operation whose result the task gets.
   *
   * @param content - The bytes of a request and its reply. A call has only its label and result.
   */
  noteResult({ label, result }: TaskOperation, content?: Omit<RoundTrip, 'text'>): void {
    const roundTrip = { text: `${label}\n${result}`, request: label, reply: result, ...content };
    this.isPolling = this.host.format.detectPolling(this, roundTrip);
  }

  /** Whether it goes on to poll, unless another task changes something. */
  get isInYieldingLoop(): boolean {
    return (this.loops.loop?.state ?? 'insists') !== 'insists';
  }

  /** Stops its calls for good, and closes the real connections that wrapped clients have given it. */
  async kill(): Promise<void> {
    this.state = 'killed';
    const calls = this.calls.splice(0);
    for (const call of calls) this.#refuse(call);
    await Promise.all([...this.#atKill].map(async (close) => close()));
  }

  /** Has something done when the task is killed. Returns a function that takes this back. */
  atKill(close: () => void | Promise<void>): () => void {
    this.#atKill.add(close);
    return () => void this.#atKill.delete(close);
  }

  #refuse(call: PendingCall): void {
    if (this.host.usesSockets) call.settle(Promise.reject(new Error(killedMessage)));
  }
}

/** A call of a wrapped client, while the client's own code runs. */
export interface ClientCall {
  /** The client has written to a socket whose requests are steps. */
  readonly noteRequest?: () => void;
  /** Set if the call is no step: it has returned without waiting for its turn, or it is an effect of `onKill`. */
  kind?: 'synchronous' | 'kill effect';
  /** How many of its timers have fired as part of its step. */
  timerCount: number;
}

/** Whose code runs: a task's, that of a client on behalf of a task, or the scheduler's. Undefined in the test itself. */
export type TaskContext =
  { readonly task: Task; readonly client?: ClientCall } | 'scheduler' | undefined;

// There is one for all schedules: each that was ever used makes every later promise slower.
// Code that was started before the search has no store.
const contexts = new AsyncLocalStorage<TaskContext | 'test'>();
let host: TaskHost | undefined;
/** The number of timers that have just woken the test's own code, after running beside the tasks. */
let strayTimerCount = 0;

/** Makes a schedule the one to which the hooks report. */
export function setHost(next: TaskHost | undefined): void {
  host = next;
}

/** The schedule that the test runs in. */
export function currentHost(): TaskHost | undefined {
  return host;
}

/** The context of the running code. A library's own loops may have kept that of an earlier schedule, which counts as none. */
export function currentContext(): TaskContext {
  const context = contexts.getStore();
  if (context === 'test') return undefined;
  return typeof context === 'object' && context.task.host !== host ? undefined : context;
}

/** The task that the context of the running code names, also inside a client. */
export function ownTask(): Task | undefined {
  const context = currentContext();
  return typeof context === 'object' ? context.task : undefined;
}

/** The task whose step a call is. Undefined if it happens at once: before and after the tasks, and inside clients. */
export function callingTask(): Task | undefined {
  const context = currentContext();
  if (host === undefined || context === 'scheduler' || context?.client) return undefined;
  if (context?.task.state === 'killed') return context.task;
  if (!host.isRunning) return undefined;
  return context?.task ?? (host.format.schedulesStrayCalls ? host.fallbackTask() : undefined);
}

/** Runs code in a context. */
export function runIn<Value>(context: TaskContext, work: () => Value): Value {
  return contexts.run(context ?? 'test', work);
}

/** Continues the running code in a context. */
export function enterContext(context: TaskContext): void {
  contexts.enterWith(context ?? 'test');
}

/** Whether the running code goes on by itself, as a poller does that was started before the tasks. */
export function isOutside(): boolean {
  const context = contexts.getStore();
  return context === undefined || (context === 'test' && strayTimerCount > 0);
}

/** Runs the callback of a timer that the test has set, but that was pending while tasks ran. */
export function runOutside(callback: () => void, repeats: boolean): void {
  if (repeats) return contexts.run(undefined, callback);
  // A loop that sleeps continues in the test's context. Some drivers write a turn later.
  strayTimerCount += 1;
  runIn('scheduler', () => setImmediate(() => setImmediate(() => (strayTimerCount -= 1))));
  callback();
}
