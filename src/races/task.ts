import { AsyncLocalStorage } from 'node:async_hooks';
import type { VirtualClock } from './clock.ts';

/** A call that a task makes, and that its schedule lets happen. */
export interface Call {
  /** Names it in the chart of a failure. Read only then. */
  readonly label: () => string;
  /** Holds the stack of its caller, if places are recorded. */
  readonly place: Error | undefined;
  /** Lets it take effect. It may return a promise of its result. Without it, the caller only waits for its turn. */
  readonly begin?: () => unknown;
  /** Whether it can take effect now. By default, always. */
  readonly isEnabled?: () => boolean;
  /** Names calls that take about the same time. */
  readonly pace?: string;
  /** Closes the connection on which it was made, as a network does that loses the reply. */
  readonly disconnect?: () => Promise<void>;
}

/** A call on its way: `made`, then `begun`, then `answered`. Then the schedule hands the result to the caller. */
export interface PendingCall extends Call {
  readonly task: Task;
  /** Lets the caller continue with this. */
  readonly settle: (answer: Promise<unknown>) => void;
  state: 'made' | 'begun' | 'answered';
  /** Resolved or rejected once it is answered. */
  answer: Promise<unknown>;
  hasFailed: boolean;
  /** Whether it waited for something that another task had to do, such as to release a lock. */
  isBlocked: boolean;
  /** When it began, by the real clock. Undefined once it is known how long it takes to show a result. */
  begunAt: number | undefined;
}

/** A timer of a task. Times are those of the controlled clock, in milliseconds. */
export interface TaskTimer {
  readonly task: Task;
  readonly delayMs: number;
  readonly repeats: boolean;
  readonly place: Error | undefined;
  readonly fire: () => void;
  dueAt: number;
}

/** One of the activities that run at the same time, such as a request, a job or a process. */
export class Task {
  readonly name: string;
  /** Counts the tasks of a schedule from 0. */
  readonly index: number;
  /** Where the test has started it. */
  readonly place: Error | undefined;
  readonly clock: VirtualClock;
  state: 'running' | 'ended' | 'killed' = 'running';
  /** Whether it waits for something that only another task can do, such as to release a lock. */
  isWaiting = false;
  readonly calls: PendingCall[] = [];
  readonly timers = new Set<TaskTimer>();
  readonly #noteChange: (task: Task) => void;
  readonly #atKill = new Set<() => void | Promise<void>>();

  /** @param noteChange - Called when it has made a call, started a timer, or ended. */
  constructor(
    { name, index, place, clock }: Pick<Task, 'name' | 'index' | 'place' | 'clock'>,
    noteChange: (task: Task) => void,
  ) {
    this.name = name;
    this.index = index;
    this.place = place;
    this.clock = clock;
    this.#noteChange = noteChange;
  }

  /** Makes a call. Its promise never settles if the task is killed. */
  call(call: Call): Promise<unknown> {
    return new Promise((resolve) => {
      if (this.state === 'killed') return;
      this.calls.push({
        ...call,
        task: this,
        settle: resolve,
        state: call.begin === undefined ? 'answered' : 'made',
        answer: Promise.resolve(),
        hasFailed: false,
        isBlocked: false,
        begunAt: undefined,
      });
      this.#noteChange(this);
    });
  }

  startTimer(timer: TaskTimer): void {
    if (this.state === 'killed') return;
    this.timers.add(timer);
    this.#noteChange(this);
  }

  end(): void {
    if (this.state !== 'running') return;
    this.state = 'ended';
    this.#noteChange(this);
  }

  /** Stops it for good, as `kill -9` does: neither `catch` nor `finally` runs, and its connections close. */
  async kill(): Promise<void> {
    this.state = 'killed';
    this.timers.clear();
    const begun = this.calls.filter(({ state }) => state === 'begun').map(({ answer }) => answer);
    await Promise.all([...this.#atKill].map(async (close) => close()));
    await Promise.allSettled(begun);
  }

  /** Has something done when the task is killed. Returns a function that takes this back. */
  atKill(close: () => void | Promise<void>): () => void {
    this.#atKill.add(close);
    return () => void this.#atKill.delete(close);
  }
}

/** What runs: a task, or a client on behalf of one. Nothing means the test itself. */
type Running = Task | 'client' | undefined;

// There is one for all schedules: each that was ever used makes every later promise slower.
const running = new AsyncLocalStorage<Running>();

/** The task whose code is running. Undefined in the test itself, and inside clients. */
export function currentTask(): Task | undefined {
  const current = running.getStore();
  return current === 'client' ? undefined : current;
}

/** Whether the running code belongs to a client that a task has called. */
export function isInClient(): boolean {
  return running.getStore() === 'client';
}

/** Runs code as a task, as a client, or as the test. */
export function runAs<Value>(current: Running, work: () => Value): Value {
  return running.run(current, work);
}

let stackTraceLimit: number | undefined;

/** Records where calls are made. This takes longer than most calls of fakes, so only a repeated failure does it. */
export function recordPlaces(isOn: boolean): void {
  if (isOn) {
    stackTraceLimit = Error.stackTraceLimit;
    // There may be an ORM between the code and its database.
    Error.stackTraceLimit = 50;
  } else {
    Error.stackTraceLimit = stackTraceLimit ?? Error.stackTraceLimit;
    stackTraceLimit = undefined;
  }
}

/** The stack of the running code, if places are recorded. */
export function callSite(): Error | undefined {
  return stackTraceLimit === undefined ? undefined : new Error();
}
