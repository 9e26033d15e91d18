import { setImmediate } from 'node:timers/promises';
import type { VirtualClock } from './clock.ts';
import { clearRealTimeout, fireTimer, realTime, realTimeout } from './timers.ts';
import type { BlockingThreshold } from './blocking-threshold.ts';
import { runAs, Task, type PendingCall, type TaskTimer } from './task.ts';

/** What may go wrong in a schedule, and how often. */
export interface Failures {
  readonly kills: number;
  readonly lostReplies: number;
  readonly redeliveries: number;
  /** In milliseconds. Each happens at most once. */
  readonly pauses: readonly number[];
}

/** What a choice of the schedule does. */
export type ScheduleAction =
  | { readonly kind: 'begin' | 'return' | 'kill' | 'loseReply'; readonly call: PendingCall }
  | { readonly kind: 'redeliver'; readonly call: PendingCall }
  | { readonly kind: 'pause'; readonly call: PendingCall; readonly pause: number }
  | { readonly kind: 'fire'; readonly timer: TaskTimer };

/** Something that can happen next. */
export interface Option {
  readonly action: ScheduleAction;
  /** A preemption takes the turn from a task that could go on. */
  readonly cost: 'none' | 'preemption' | 'failure';
}

/** A choice that was made. */
export interface Decision {
  readonly options: readonly Option[];
  readonly taken: number;
}

/** What the search gives to each of its schedules. */
export interface ScheduleSettings {
  readonly failures: Failures;
  readonly clock: VirtualClock;
  readonly patience: BlockingThreshold;
  /** Chooses an option by its index. Option 0 continues the running task, if possible. */
  readonly choose: (options: readonly Option[], choice: number) => number;
}

/** How {@link Schedule.run} runs a task. */
export interface RunSettings {
  /** Whether it begins again after it was killed. */
  readonly restarts: boolean;
  /** Where the test has started it. */
  readonly place: Error | undefined;
  /** Whether this is its second delivery. */
  readonly isAgain?: boolean;
}

/** The tasks of a test can't go on. */
export class StuckError extends Error {
  /** Those that wait for something that is no step. */
  readonly outside: readonly Task[];

  constructor(message: string, outside: readonly Task[] = []) {
    super(message);
    this.outside = outside;
  }
}

/** Names the first step of each task, which does nothing. */
export const startLabel = (): string => 'start';
/** How long a task may wait for something that is no step while nothing else can go on. */
const outsideMs = 1000;
/** The same for a call of a client. Databases take a second to find a deadlock. */
const answerMs = 10_000;
/** After a step, calls that wait for a lock may get it. Their answers take about as long. */
const releaseMs = 3;
/** How much time may pass while a task is between two steps, without a pause. */
const slownessMs = 1000;
/** More choices than a test needs: its tasks never end. */
const choicesMax = 10_000;

/** Runs the tasks of a test once, one step at a time. */
export class Schedule {
  readonly choices: Decision[] = [];
  /** Rejects if the tasks can't go on. */
  readonly failure: Promise<never>;
  /** Whether a task went on at an unexpected moment, so that the same choices needn't lead to the same steps. */
  isUnplanned = false;
  readonly #settings: ScheduleSettings;
  readonly #tasks: Task[] = [];
  readonly #repeat = new Map<Task, () => void>();
  readonly #used = { kill: 0, loseReply: 0, redeliver: 0, pauses: new Set<number>() };
  #last: Task | undefined;
  readonly #mayFail: boolean;
  #stepCount = 0;
  #isDriven = false;
  #isOver = false;
  /** Whether tasks go on because of the last choice. Otherwise, something outside has let them. */
  #isSettling = false;
  /** Whether the last choice may have let go of a lock. */
  #mayRelease = false;
  #wake: (() => void) | undefined;
  #fail!: (error: unknown) => void;

  constructor(settings: ScheduleSettings) {
    this.#settings = settings;
    const { kills, lostReplies, redeliveries, pauses } = settings.failures;
    this.#mayFail = kills + lostReplies + redeliveries + pauses.length > 0;
    this.failure = new Promise((_, reject) => {
      this.#fail = reject;
    });
    this.failure.catch(() => undefined);
  }

  /** How many calls of tasks were steps. */
  get stepCount(): number {
    return this.#stepCount;
  }

  /** Whether a task has begun and not all have ended. */
  get isRunning(): boolean {
    return this.choices.length > 0 && this.running.length > 0;
  }

  /** Ends the schedule with an error. */
  fail(error: unknown): void {
    this.#fail(error);
  }

  /** The tasks that haven't ended. */
  get running(): readonly Task[] {
    return this.#tasks.filter(({ state }) => state === 'running');
  }

  /**
   * Starts a task. The schedule decides when it begins.
   *
   * @returns Its result. Undefined if it was killed and doesn't restart.
   */
  async run<Value>(
    name: string,
    job: () => Promise<Value>,
    { restarts, place, isAgain = false }: RunSettings,
  ): Promise<Value | undefined> {
    const { clock } = this.#settings;
    const index = this.#tasks.length;
    const task = new Task({ name, index, place, clock }, (changed) => this.#noteChange(changed));
    this.#tasks.push(task);
    let again: Promise<unknown> | undefined;
    if (!isAgain) {
      this.#repeat.set(task, () => {
        const how = { restarts: false, isAgain: true, place };
        // Whoever delivers a message twice doesn't care about the second answer.
        again = this.run(`${name} again`, job, how).catch(() => undefined);
      });
    }
    const killed = new Promise<'killed'>((resolve) => task.atKill(() => resolve('killed')));
    const ended = runAs(task, async () => {
      try {
        await task.call({ label: startLabel, place });
        return { value: await job() };
      } finally {
        task.end();
      }
    });
    this.#drive();
    try {
      const outcome = await Promise.race([ended, killed]);
      if (outcome !== 'killed') return outcome.value;
      return restarts && !this.#isOver ? await this.run(name, job, { restarts, place }) : undefined;
    } finally {
      await again;
    }
  }

  /** Stops the tasks that still run, so that nothing of them reaches the next schedule. */
  async end(): Promise<void> {
    this.#isOver = true;
    this.#wake?.();
    const stopped = Promise.all(this.running.map((task) => task.kill()));
    if (this.running.length > 0 || this.#tasks.some(({ calls }) => calls.length > 0)) {
      await Promise.race([
        stopped,
        new Promise<void>((resolve) => realTimeout(resolve, outsideMs).unref()),
      ]);
    }
  }

  #drive(): void {
    if (this.#isDriven) return;
    this.#isDriven = true;
    void runAs(undefined, async () => {
      try {
        while (await this.#step());
      } catch (error) {
        this.#fail(error);
      }
      this.#isDriven = false;
    });
  }

  /** Lets one thing happen. False if there is nothing left to do. */
  async #step(): Promise<boolean> {
    await this.#settled();
    if (this.#isOver || this.running.length === 0) return false;
    const options = this.#options();
    if (options.length === 0) throw stuck(this.running);
    if (this.choices.length === choicesMax) throw endless(this.running);
    const chosen = this.#settings.choose(options, this.choices.length);
    const taken = chosen < options.length ? chosen : 0;
    this.choices.push({ options, taken });
    this.#settings.clock.tick();
    this.#isSettling = true;
    // A task that another one lets go on may do something slow first.
    if (this.#settings.patience.isWary) for (const task of this.#tasks) task.isWaiting = false;
    await this.#take((options[taken] as Option).action);
    return true;
  }

  async #take(action: ScheduleAction): Promise<void> {
    const { clock, failures } = this.#settings;
    if (action.kind === 'fire') {
      this.#last = action.timer.task;
      this.#last.isWaiting = false;
      fireTimer(action.timer);
      return;
    }
    const { call } = action;
    this.#last = call.task;
    switch (action.kind) {
      case 'begin':
        this.#stepCount += 1;
        this.#begin(call);
        this.#mayRelease = true;
        return;
      case 'return':
        this.#settle(call, call.answer);
        return;
      case 'kill':
        this.#used.kill += 1;
        await call.task.kill();
        this.#mayRelease = true;
        return;
      case 'loseReply':
        this.#used.loseReply += 1;
        await call.disconnect?.();
        this.#settle(call, Promise.reject(connectionReset()));
        return;
      case 'redeliver':
        this.#used.redeliver += 1;
        this.#repeat.get(call.task)?.();
        this.#repeat.delete(call.task);
        return;
      case 'pause':
        this.#used.pauses.add(action.pause);
        this.#last = undefined;
        clock.advanceTo(clock.now() + (failures.pauses[action.pause] as number));
    }
  }

  #begin(call: PendingCall): void {
    call.state = 'begun';
    call.begunAt = realTime();
    call.answer = new Promise((resolve) => resolve(call.begin?.()));
    const answered = (hasFailed: boolean) => {
      call.state = 'answered';
      call.hasFailed = hasFailed;
      this.#notePace(call);
      call.task.isWaiting = false;
      this.#wake?.();
    };
    call.answer.then(
      () => answered(false),
      () => answered(true),
    );
  }

  /** Learns how long a call takes until it is answered, or lets the task go on in a callback. */
  #notePace(call: PendingCall): void {
    const { begunAt, isBlocked, pace = '' } = call;
    call.begunAt = undefined;
    if (begunAt === undefined || isBlocked) return;
    this.#settings.patience.noteCall(pace, realTime() - begunAt);
  }

  #settle(call: PendingCall, answer: Promise<unknown>): void {
    call.task.calls.splice(call.task.calls.indexOf(call), 1);
    call.settle(answer);
  }

  #noteChange(task: Task): void {
    if (task.isWaiting && !this.#isSettling) {
      this.isUnplanned = true;
      this.#settings.patience.grow();
    }
    task.isWaiting = false;
    for (const call of task.calls) this.#notePace(call);
    this.#wake?.();
  }

  /** Waits until every task is at a step, waits for another task, or has ended. */
  async #settled(): Promise<void> {
    let since = realTime();
    for (;;) {
      // Whatever needs nothing from outside goes on in this turn of the event loop.
      await setImmediate();
      this.#isSettling = false;
      if (this.#isOver) return;
      const away = this.running.filter((task) => !isAtStep(task));
      if (away.length === 0) return;
      const canGoOn = this.#options().length > 0;
      const busy = away.filter((task) => !canGoOn || !task.isWaiting);
      if (busy.length === 0) {
        if (!this.#mayRelease || !away.some(({ calls }) => calls.length > 0)) return;
        this.#mayRelease = false;
        if (await this.#changed(releaseMs)) continue;
        return;
      }
      const waitMs = Math.max(...busy.map((task) => this.#patienceFor(task, canGoOn)));
      const leftMs = since + waitMs - realTime();
      if (leftMs > 0) {
        if (await this.#changed(leftMs)) since = realTime();
        continue;
      }
      if (!canGoOn) throw stuck(busy);
      for (const task of busy) {
        task.isWaiting = true;
        for (const call of task.calls) call.isBlocked = true;
      }
    }
  }

  #patienceFor(task: Task, canGoOn: boolean): number {
    const { patience } = this.#settings;
    const call = task.calls.find(({ state }) => state === 'begun');
    if (call !== undefined) return canGoOn ? patience.forCall(call.pace ?? '') : answerMs;
    if ([...task.timers].some(({ repeats }) => !repeats)) return patience.timerMs;
    return canGoOn ? patience.idleMs : outsideMs;
  }

  /** Whether a task did something within this time. */
  async #changed(ms: number): Promise<boolean> {
    const isChanged = await new Promise<boolean>((resolve) => {
      const timer = realTimeout(() => resolve(false), ms);
      this.#wake = () => {
        clearRealTimeout(timer);
        resolve(true);
      };
    });
    this.#wake = undefined;
    return isChanged;
  }

  /** What can happen next. The first option continues the running task, if possible. */
  #options(): readonly Option[] {
    const tasks = this.running;
    const last = this.#last?.state === 'running' ? this.#last : undefined;
    const own = last === undefined ? [] : readyCalls(last);
    const cost = own.length > 0 ? 'preemption' : 'none';
    const options = own.map((call, index) => option(call, index === 0 ? 'none' : 'preemption'));
    const others: Option[] = [];
    for (const task of tasks) {
      if (task === last) continue;
      // Calls that one task makes at the same time seldom depend on each other.
      readyCalls(task).forEach((call, index) =>
        others.push(option(call, index === 0 ? cost : 'preemption')),
      );
    }
    const ready = [...options, ...others];
    if (tasks.some(({ timers }) => timers.size > 0)) {
      options.push(...this.#timers(tasks, ready.length > 0, cost));
    }
    options.push(...others);
    if (this.#mayFail) {
      const calls = ready.flatMap(({ action }) => ('call' in action ? action.call : []));
      options.push(...this.#failures(calls));
    }
    return options;
  }

  /** Timers that are due, and the next one if nothing else can go on or if the others are slow. */
  #timers(tasks: readonly Task[], canGoOn: boolean, cost: Option['cost']): readonly Option[] {
    const { clock, failures } = this.#settings;
    const now = clock.now();
    const timers = tasks.flatMap((task) => [...task.timers]).sort((a, b) => a.dueAt - b.dueAt);
    const due = timers.filter(({ dueAt }) => dueAt <= now);
    if (due.length > 0) return due.map((timer) => ({ action: { kind: 'fire', timer }, cost }));
    const [timer] = timers;
    if (timer === undefined) return [];
    const isSoon = timer.dueAt - now <= Math.max(slownessMs, ...failures.pauses);
    if (canGoOn && !isSoon) return [];
    return [{ action: { kind: 'fire', timer }, cost: canGoOn ? 'preemption' : 'none' }];
  }

  #failures(ready: readonly PendingCall[]): readonly Option[] {
    const { kills, lostReplies, redeliveries, pauses } = this.#settings.failures;
    const actions: ScheduleAction[] = [];
    const [first] = ready;
    for (const call of ready) {
      const isStart = call.label === startLabel;
      const isAnswered = call.state === 'answered' && !isStart;
      if (isAnswered && this.#used.kill < kills) actions.push({ kind: 'kill', call });
      if (isAnswered && this.#used.loseReply < lostReplies && !call.hasFailed) {
        actions.push({ kind: 'loseReply', call });
      }
      if (isStart && this.#repeat.has(call.task) && this.#used.redeliver < redeliveries) {
        actions.push({ kind: 'redeliver', call });
      }
    }
    if (first !== undefined) {
      pauses.forEach((_, pause) => {
        if (!this.#used.pauses.has(pause)) actions.push({ kind: 'pause', call: first, pause });
      });
    }
    return actions.map((action) => ({ action, cost: 'failure' }));
  }
}

function option(call: PendingCall, cost: Option['cost']): Option {
  return { action: { kind: call.state === 'answered' ? 'return' : 'begin', call }, cost };
}

/** Calls that can begin or return. */
function readyCalls({ calls }: Task): readonly PendingCall[] {
  return calls.filter(
    ({ state, isEnabled }) => state === 'answered' || (state === 'made' && (isEnabled?.() ?? true)),
  );
}

function isAtStep({ calls }: Task): boolean {
  return calls.some(({ state }) => state !== 'begun');
}

function connectionReset(): Error {
  return Object.assign(new Error('read ECONNRESET'), {
    code: 'ECONNRESET',
    errno: -104,
    syscall: 'read',
  });
}

function namesOf(tasks: readonly Task[]): string {
  return tasks.map(({ name }) => name).join(', ');
}

function stuck(tasks: readonly Task[]): StuckError {
  const outside = tasks.filter(({ calls }) => calls.length === 0);
  const begun = tasks.flatMap(({ calls }) => calls.filter(({ state }) => state === 'begun'));
  if (outside.length > 0) {
    return new StuckError(`${namesOf(outside)}: waits for something that is no step.`, outside);
  }
  const [call] = begun;
  if (call !== undefined) {
    return new StuckError(
      `"${call.label()}" of ${call.task.name} hasn't answered for ${answerMs / 1000} seconds.`,
    );
  }
  return new StuckError(
    `These tasks wait forever: ${namesOf(tasks)}. Every await must go through the world.`,
  );
}

function endless(tasks: readonly Task[]): Error {
  return new Error(
    `After ${choicesMax} steps, these tasks still go on: ${namesOf(tasks)}.\n  Fix: let loops end, such as the polling of a worker.`,
  );
}
