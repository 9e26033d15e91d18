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
  /** The statement or call, with its arguments as they were when it was made. */
  readonly label: string;
  readonly access: Access | undefined;
  readonly place: CallSite | undefined;
  /**
   * The operation's result as text. Empty until it is answered, and if there is nothing to show.
   */
  result: string;
  /** Whether the operation had to wait for another task, for example for a lock. */
  wasBlocked: boolean;
}

/**
 * A task's call of a wrapped client. The schedule decides when the call takes effect and when it
 * returns.
 */
export interface Call {
  readonly label: string;
  readonly access?: Access;
  readonly place: CallSite | undefined;
  /**
   * Performs the call, and returns its result or a promise of it. If absent, the caller only waits
   * for its turn.
   */
  readonly begin?: () => unknown;
  /** Whether the call can take effect now. Default: always. */
  readonly isEnabled?: () => boolean;
  /**
   * Closes the connection on which the call was made, to simulate a network failure that loses the
   * reply.
   */
  readonly disconnect?: () => Promise<void>;
}

/**
 * A call in progress. Its state goes from `made` to `begun` to `answered`, and then the schedule
 * returns the result to the caller.
 */
export interface PendingCall extends TaskOperation {
  readonly call: Call;
  /** Settles the caller's promise with the given result. */
  readonly settle: (answer: Promise<unknown>) => void;
  state: 'made' | 'begun' | 'answered';
  /** The call's result. It has settled once the state is `answered`. */
  answer: Promise<unknown>;
  hasFailed: boolean;
}

/** What tasks, and the hooks that watch them, need of their schedule. */
export interface TaskHost {
  /**
   * Whether operations are being scheduled. Before the tasks start and after they end, operations
   * run at once.
   */
  readonly isRunning: boolean;
  /** Whether the test has ended, so that the schedule only stops the tasks that still run. */
  readonly isOver: boolean;
  /**
   * The rules for numbering candidates: the latest format, unless a saved schedule is being
   * repeated.
   */
  readonly format: ScheduleFormat;
  /**
   * Whether any task has used a socket. If so, a killed task must keep running to return its
   * connections.
   */
  usesSockets: boolean;
  /** The number of choices so far. */
  readonly stepCount: number;
  /** The task to attribute an operation to if its asynchronous context has no task. */
  fallbackTask(): Task;
  /**
   * Tells the schedule that a task has started an operation, received an answer, set a timer or
   * ended.
   */
  noteChange(task: Task): void;
  /** Records a request from background code that no task started. See {@link isOutside}. */
  noteOutsider(label: string): void;
  /**
   * Simulates a server's timeout as a timer of a task. Returns a function that clears the timer.
   */
  setTimer(task: Task, delayMs: number, callback: () => void): () => void;
  /** Adds a note to the search's result, unless it already has a note on that topic. */
  note(note: SearchNote): void;
  /** Ends the schedule with an error. */
  fail(error: unknown): void;
}

/** The message of the error with which the operations of a killed task fail. */
export const killedMessage = 'Faultline has killed this task.';

/** One of the activities that run at the same time, such as a request, a job or a process. */
export class Task {
  readonly name: string;
  /** The task's index in its schedule, in the order of starting. */
  readonly index: number;
  readonly host: TaskHost;
  /**
   * `ended` means that the task's function has returned. Work that it didn't await may still be
   * running.
   */
  state: 'running' | 'ended' | 'killed' = 'running';
  /**
   * Whether the task's function has returned or thrown. A killed task's function may still be
   * running its `finally` blocks.
   */
  hasReturned = false;
  /** The last known source line of the task. */
  place: CallSite | undefined;
  /** Whether the task seems to be polling, so that the other tasks go first. */
  isPolling = false;
  /** The number of the choice in which the task last took a step. */
  steppedAt = 0;
  /**
   * Whether the task didn't continue during a grace period, so the scheduler needn't wait for it
   * again.
   */
  isWaiting = false;
  readonly calls: PendingCall[] = [];
  readonly loops: LoopFinder;
  /**
   * The real connections that the task has taken from pools and not returned, each with a function
   * that closes it.
   */
  readonly checkouts = new Map<object, () => void>();
  /**
   * Cleanup calls that a kill has skipped, and that may close real connections. They run after the
   * test has ended.
   */
  readonly postponed: (() => unknown)[] = [];
  readonly #atKill = new Set<() => void | Promise<void>>();

  constructor({ name, index, place, host }: Pick<Task, 'name' | 'index' | 'place' | 'host'>) {
    this.name = name;
    this.index = index;
    this.place = place;
    this.host = host;
    this.loops = new LoopFinder(name, () => host.note(longLoop(name)));
  }

  /**
   * Makes a call. If the task is killed, its promise never settles, or rejects if the tasks use
   * sockets.
   */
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
   * Records the result of one of the task's operations, to detect polling.
   * @param content - The bytes of a request and its reply. For a wrapped call, its label and result
   *   are used instead.
   */
  noteResult({ label, result }: TaskOperation, content?: Omit<RoundTrip, 'text'>): void {
    const roundTrip = { text: `${label}\n${result}`, request: label, reply: result, ...content };
    this.isPolling = this.host.format.detectPolling(this, roundTrip);
  }

  /**
   * Whether the task is in a loop that is treated as polling, so it will repeat itself until
   * another task changes something.
   */
  get isInYieldingLoop(): boolean {
    return (this.loops.loop?.state ?? 'continues') !== 'continues';
  }

  /**
   * Kills the task: its pending calls never complete, and its {@link atKill} callbacks run, which
   * close its real connections.
   */
  async kill(): Promise<void> {
    this.state = 'killed';
    const calls = this.calls.splice(0);
    for (const call of calls) this.#refuse(call);
    await Promise.all([...this.#atKill].map(async (close) => close()));
  }

  /**
   * Registers a callback to run when the task is killed. Returns a function that unregisters it.
   */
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
  /** Called when the client writes to a socket whose requests are already steps. */
  readonly noteRequest?: () => void;
  /**
   * Set if the call isn't a step: either it returned synchronously, or it is an effect of `onKill`.
   */
  kind?: 'synchronous' | 'kill effect';
  /** How many timers the call has set that fired as part of its step, as simulated latency. */
  timerCount: number;
}

/**
 * The owner of the running code: a task, a wrapped client on behalf of a task, or the scheduler.
 * Undefined for the test's own code.
 */
export type TaskContext =
  { readonly task: Task; readonly client?: ClientCall } | 'scheduler' | undefined;

// Holds the context of the running code. All schedules share one storage, because each
// `AsyncLocalStorage` ever used slows down later promises. Code that was started before the search
// has no store.
const contexts = new AsyncLocalStorage<TaskContext | 'test'>();
let host: TaskHost | undefined;
/** The number of the test's own timers that have just fired after overlapping with the tasks. */
let strayTimerCount = 0;

/** Sets the schedule to which the hooks report. */
export function setHost(next: TaskHost | undefined): void {
  host = next;
}

/** The schedule that the test runs in. */
export function currentHost(): TaskHost | undefined {
  return host;
}

/**
 * The context of the running code. A library's long-lived loop may still carry the context of an
 * earlier schedule, which counts as no context.
 */
export function currentContext(): TaskContext {
  const context = contexts.getStore();
  if (context === 'test') return undefined;
  return typeof context === 'object' && context.task.host !== host ? undefined : context;
}

/** The task in whose context the code is running, even inside a wrapped client. */
export function ownTask(): Task | undefined {
  const context = currentContext();
  return typeof context === 'object' ? context.task : undefined;
}

/**
 * The task that a call made now would be a step of. Undefined if the call should run at once:
 * before and after the tasks, and inside wrapped clients.
 */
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

/**
 * Whether the running code is background code that belongs to no task, such as a poller that was
 * started before the tasks.
 */
export function isOutside(): boolean {
  const context = contexts.getStore();
  return context === undefined || (context === 'test' && strayTimerCount > 0);
}

/**
 * Runs a timer's callback as background code. Used for a timer that the test set, and that was
 * pending while tasks ran.
 */
export function runOutside(callback: () => void, repeats: boolean): void {
  if (repeats) return contexts.run(undefined, callback);
  // A polling loop that awaits this timer resumes in the test's context. Count it as background
  // code for two turns, because some drivers write a turn later.
  strayTimerCount += 1;
  runIn('scheduler', () => setImmediate(() => setImmediate(() => (strayTimerCount -= 1))));
  callback();
}
