import { setTimeout } from 'node:timers';
import { endsBefore, realTime, type Activity } from './activity.ts';
import { connectionReset, type PendingRequest } from './connection.ts';
import type { ConnectionUse } from './connection-use.ts';
import type { FreeRun } from './free-run.ts';
import { earlyRequests, overdueCheckouts, overdueRequests, unsentParts } from './held-up.ts';
import { resultText } from './labels.ts';
import { LeftoverWork } from './leftover-work.ts';
import type { MockedHttp } from './mocked-http.ts';
import { killedTheWrongTask, SetupError, sharedConnection, type SearchNote } from './notes.ts';
import { actingTask, listCandidates, startLabel } from './choices.ts';
import type { Decision, Failures, Candidate, ScheduleAction, Situation } from './choices.ts';
import type { OutsideRequest } from './outsiders.ts';
import type { CallSite } from './call-sites.ts';
import type { ScheduleFormat } from './schedule-format.ts';
import { settle } from './settle.ts';
import type { Sockets } from './sockets.ts';
import { killedMessage, runIn, Task, type PendingCall, type TaskHost } from './task.ts';
import { VirtualTime, type TaskTimer } from './timers.ts';
import { Turns } from './turns.ts';

/** What the search gives to each of its schedules. */
export interface ScheduleSettings {
  readonly activity: Activity;
  readonly sockets: Sockets;
  readonly mocks: MockedHttp;
  readonly connectionUse: ConnectionUse;
  readonly failures: Failures;
  /** How many preemptions it costs to delay a reply or a commit. */
  readonly lateCost: number;
  readonly format: ScheduleFormat;
  /** Whether the tasks of an earlier schedule have used a socket. */
  readonly usesSockets: boolean;
  /**
   * The grace period for a task that isn't waiting at a step, in case it waits for something that
   * the hooks can't see: its length, and how often a schedule grants it.
   */
  readonly grace: { readonly ms: number; readonly countMax: number };
  /** How long to wait when no step is possible, before reporting a hang. */
  readonly hangMs: number;
  readonly choose: Choose | FreeRun;
}

/** Chooses a candidate by its index. */
export type Choose = (candidates: readonly Candidate[], choice: number) => number;

/** How {@link Schedule.run} runs a task. */
export interface RunSettings {
  /** Whether the task starts again after it was killed. */
  readonly restarts: boolean;
  /** The line at which the test started the task. */
  readonly place: CallSite | undefined;
  /** Whether this is the task's second run, which simulates a redelivery. */
  readonly isAgain?: boolean;
}

/**
 * An entry in a schedule's log: an action, or a kill or lost reply that hit a request in flight.
 */
export type ScheduleEvent =
  ScheduleAction | { readonly kind: 'killed' | 'replyLost'; readonly task: Task };

/** The error for tasks that wait forever, because no step is possible. */
export class HangError extends Error {
  readonly tasks: readonly Task[];

  constructor(tasks: readonly Task[]) {
    super(`These tasks wait forever: ${tasks.map(({ name }) => name).join(', ')}.`);
    this.tasks = tasks;
  }
}

/**
 * How early a timer may fire, to simulate that the other tasks are slow. The timers of one schedule
 * may fire early by twice this in total. A longer injected pause raises both limits.
 */
const slownessMs = 1000;
/** A schedule with this many choices fails, on the assumption that its tasks never end. */
const choicesMax = 10_000;
const idleTimersMax = 2000;
/**
 * The most times that a schedule wakes killed tasks from a sleep. Beyond that, they are assumed to
 * retry forever.
 */
const killedSleepsMax = 100;
/**
 * If a test makes no request for this long after its tasks have ended, it may be waiting for a
 * connection that a killed task holds.
 */
const stuckTestMs = 250;
/** How long a server may hold a request that has a timeout of its own, such as BLPOP. */
const serverTimeoutMs = 10_000;

/**
 * Runs the tasks of a test once: one step at a time, or as a free run.
 *
 * The same choices must lead to the same steps, or the search would miss orders and a saved
 * schedule would not repeat. Three invariants ensure this. While `isRunning`, every step and timer
 * of a task waits until it is chosen. Candidates are listed only after `#settle`, when nothing can
 * happen by itself, so they don't depend on the machine's speed. And only choices move the tasks'
 * clock. A task that continues without being chosen is recorded in `unscheduledProgress`. A free
 * run gives up the last two invariants, and so can't be repeated.
 */
export class Schedule implements TaskHost {
  readonly choices: Decision[] = [];
  readonly events: ScheduleEvent[] = [];
  readonly notes: SearchNote[] = [];
  readonly outsiders: OutsideRequest[] = [];
  readonly time: VirtualTime;
  /** The time that sleeps and pauses have skipped while tasks ran. */
  skippedMs = 0;
  /** A promise that rejects if the schedule fails, for example because its tasks hang. */
  readonly failure: Promise<never>;
  readonly format: ScheduleFormat;
  isRunning = false;
  isOver = false;
  usesSockets: boolean;
  /**
   * Set if a task continued without being chosen while the process seemed idle. The same choices
   * may then lead to different steps.
   */
  unscheduledProgress:
    { readonly task: Task; readonly afterMs: number; readonly isInCall: boolean } | undefined;
  fail!: (error: unknown) => void;
  readonly #settings: ScheduleSettings;
  readonly #freeRun: FreeRun | undefined;
  readonly #tasks: Task[] = [];
  readonly #repeat = new Map<Task, () => void>();
  /**
   * The requests for which a kill or a lost reply will be injected once the server has answered.
   */
  readonly #pendingFailures = new Map<
    PendingRequest,
    Extract<ScheduleAction, { variant: unknown }>
  >();
  /**
   * Callbacks that resolve the promises of `run`, and so let the test continue with the results of
   * its tasks.
   */
  readonly #answers: (() => void)[] = [];
  readonly #turns = new Turns();
  readonly #leftover = new LeftoverWork(slownessMs, (note) => this.note(note));
  #failures: Failures;
  #isPassingTime = false;
  #changed: Task | undefined;
  #graceCount = 0;
  /** The number of choices in which the only candidates were timers. */
  #idleCount = 0;
  /** The total time by which timers have fired early. */
  #earlyMs = 0;
  #driving: Promise<void> | undefined;
  #wakeCount = 0;

  constructor(settings: ScheduleSettings) {
    this.#settings = settings;
    this.#freeRun = typeof settings.choose === 'function' ? undefined : settings.choose;
    this.time = new VirtualTime(this.#freeRun !== undefined);
    this.#failures = settings.failures;
    this.format = settings.format;
    this.usesSockets = settings.usesSockets;
    this.failure = new Promise((_, reject) => {
      this.fail = reject;
    });
    this.failure.catch(() => undefined);
  }

  get stepCount(): number {
    return this.choices.length;
  }

  /** The tasks that haven't ended. */
  get running(): readonly Task[] {
    return this.#tasks.filter(({ state }) => state === 'running');
  }

  fallbackTask(): Task {
    const { last } = this.#turns;
    if (last !== undefined && last.state !== 'killed') return last;
    const alive = this.#tasks.find(({ state }) => state !== 'killed');
    return alive ?? this.addEndedTask('test');
  }

  /** Adds a task without a function, to own calls and timers that belong to no other task. */
  addEndedTask(name: string): Task {
    return Object.assign(this.#newTask(name, undefined), { state: 'ended' });
  }

  noteChange(task: Task): void {
    task.isWaiting = false;
    this.#changed = task;
    this.#settings.activity.wake();
  }

  noteOutsider(label: string): void {
    this.outsiders.push({ label, at: this.isRunning ? this.stepCount : undefined });
  }

  setTimer(task: Task, delayMs: number, callback: () => void): () => void {
    return this.time.add(task, delayMs, callback);
  }

  note(note: SearchNote): void {
    if (!this.notes.some(({ topic }) => topic === note.topic)) this.notes.push(note);
  }

  /**
   * Starts a task. The schedule decides when it begins.
   *
   * @returns Its result, for the last task only when the work that was left behind is done.
   *   Undefined if it was killed and doesn't restart.
   */
  async run<Value>(
    name: string,
    job: () => PromiseLike<Value>,
    { restarts, place, isAgain = false }: RunSettings,
  ): Promise<Value | undefined> {
    if (this.isOver) return undefined;
    const task = this.#newTask(name, place);
    let again: Promise<unknown> | undefined;
    if (!isAgain) {
      this.#repeat.set(task, () => {
        const how = { restarts: false, isAgain: true, place };
        // Ignore the outcome of the second run, as the sender of a duplicate message would.
        again = this.run(`${name} again`, job, how).catch(() => undefined);
      });
    }
    const outcome = new Promise<Value | undefined>((resolve) => {
      const restart = () => (restarts ? this.run(name, job, { restarts, place }) : undefined);
      const spare = task.atKill(() => {
        const next = restart();
        next?.catch(() => undefined);
        this.#answers.push(() => resolve(next));
      });
      const result = runIn({ task }, async () => {
        await task.call({ label: startLabel, place });
        return job();
      });
      const end = (error?: unknown) => {
        task.hasReturned = true;
        if (task.state === 'killed') return;
        spare();
        if (isKillError(error)) this.fail(killedTheWrongTask(name));
        this.#end(task, () => resolve(result));
      };
      result.then(() => end(), end);
    });
    this.#drive();
    try {
      return await outcome;
    } finally {
      await again;
    }
  }

  /**
   * Stops the tasks that still run, so that nothing of them reaches the next schedule.
   *
   * @param endsAt - When to stop waiting for their connections, by the real clock.
   */
  async end(endsAt: number): Promise<void> {
    const { activity } = this.#settings;
    this.isOver = true;
    activity.wake();
    const stopping = runIn('scheduler', () => this.#stopTasks(endsAt));
    if (!(await endsBefore(stopping, endsAt))) {
      for (const task of this.running) task.kill().catch(() => undefined);
      runIn('scheduler', () => this.#stopRunning());
    }
    this.time.end();
    activity.forgetIdleWork();
  }

  async #stopTasks(endsAt: number): Promise<void> {
    const { activity, sockets } = this.#settings;
    await this.#driving;
    activity.endsAt = endsAt;
    const stopped = [...this.running, ...this.#leftover.endlessTasks];
    for (const task of stopped) await this.#kill(task).catch(() => undefined);
    this.#stopRunning();
    // Settle repeatedly, because a connection that was busy can only be reset after its reply.
    for (let round = 0; round <= stopped.length; round += 1) {
      if (sockets.all.length > 0 || stopped.length > 0) await this.#settle().catch(() => undefined);
    }
    // A killed task may hold a connection while it sleeps. Wake it only now, when the test can no
    // longer see what it does next.
    while (this.#wakeKilled()) await this.#settle().catch(() => undefined);
  }

  /**
   * Takes one step toward freeing the real connections of killed tasks. False if there is nothing
   * left to try.
   */
  #wakeKilled(): boolean {
    if (!this.usesSockets) return false;
    if (this.#wakeCount < killedSleepsMax && this.time.wakeKilled(this.isOver)) {
      this.#wakeCount += 1;
      return true;
    }
    for (const task of this.#tasks.filter(({ state }) => state === 'killed')) {
      const cleanUp = this.isOver ? task.postponed.shift() : undefined;
      if (cleanUp !== undefined) {
        Promise.try(() => runIn({ task, client: { timerCount: 0 } }, cleanUp)).catch(
          () => undefined,
        );
        return true;
      }
      if (task.checkouts.size === 0) continue;
      for (const close of task.checkouts.values()) close();
      task.checkouts.clear();
      return true;
    }
    return false;
  }

  /**
   * Frees the connections of killed tasks after a delay, in case the test itself is waiting for one
   * of those connections.
   */
  #wakeKilledLater(): void {
    const wake = () => {
      if (this.isOver || this.isRunning) return;
      if (this.#settings.sockets.waiting.length > 0 || this.#wakeKilled()) this.#wakeKilledLater();
    };
    const mayHoldConnection = ({ state, hasReturned, checkouts }: Task) =>
      state === 'killed' && (!hasReturned || checkouts.size > 0);
    if (this.#tasks.some(mayHoldConnection)) setTimeout(wake, stuckTestMs).unref();
  }

  #newTask(name: string, place: CallSite | undefined): Task {
    const task = new Task({ name, index: this.#tasks.length, place, host: this });
    this.#tasks.push(task);
    return task;
  }

  #end(task: Task, answer: () => void): void {
    task.state = 'ended';
    task.loops.leave();
    this.noteChange(task);
    if (this.running.length > 0) answer();
    else this.#answers.push(answer);
  }

  #drive(): void {
    if (this.isRunning) return;
    this.isRunning = true;
    this.time.useVirtualClock();
    for (const note of earlyRequests(this.#settings.sockets.all)) this.note(note);
    if (this.format.watchesMocks) this.#settings.mocks.watchFetch();
    this.#freeRun?.begin({
      activity: this.#settings.activity,
      events: this.events,
      situation: () => {
        const isHeld = this.isOver || this.#isPassingTime || this.running.length === 0;
        return isHeld ? undefined : this.#situation();
      },
      take: (action) => this.#takeAtOnce(action),
    });
    this.#driving = runIn('scheduler', async () => {
      try {
        while (await this.#step());
        if (!this.isOver) this.#stopRunning();
        this.#wakeKilledLater();
      } catch (error) {
        this.fail(error);
      }
    });
  }

  /** Stops scheduling: releases all held operations, and lets later operations run at once. */
  #stopRunning(): void {
    if (this.isRunning) this.time.useRealClock();
    this.isRunning = false;
    this.#freeRun?.end();
    this.#settings.mocks.restoreFetch();
    // Take back the time that leftover timers skipped without any effect, so that data doesn't
    // expire before the test's assertions.
    this.time.advance(-this.#leftover.idleMs);
    this.#leftover.reset();
    const callers = this.format.schedulesLeftovers ? this.#tasks : [];
    for (const call of callers.flatMap(({ calls }) => [...calls])) {
      if (call.state === 'made' && call.call.isEnabled?.() === false) continue;
      if (call.state === 'made') this.#begin(call);
      this.#return(call, call.answer);
    }
    this.#settings.sockets.releaseRequests();
    for (const answer of this.#answers.splice(0)) answer();
  }

  /** Chooses and takes one action. Returns false if there is nothing left to do. */
  async #step(): Promise<boolean> {
    await this.#settle();
    if (this.isOver) return false;
    const { running } = this;
    if (running.length > 0 && this.#answers.length > 0) {
      for (const answer of this.#answers.splice(0)) answer();
      return true;
    }
    this.#turns.limit();
    const situation = this.#situation();
    const candidates = listCandidates(situation);
    if (running.length === 0 && !this.#leftover.shouldContinue(candidates)) return false;
    const unsent = unsentParts(situation.connections);
    for (const note of unsent) this.note(note);
    if (candidates.length === 0) {
      if (this.#wakeKilled()) return true;
      const isHeld = this.#settings.sockets.awaitsServer;
      if (await this.#awaitChange(isHeld ? serverTimeoutMs : this.#settings.hangMs)) return true;
      throw unsent[0] === undefined ? new HangError(running) : new SetupError(unsent[0].text);
    }
    if (this.#freeRun && (await this.#freeRun.sleepBefore(candidates))) return true;
    const hasGrace = this.#graceCount < this.#settings.grace.countMax;
    if (hasGrace && (await this.#giveGrace(candidates))) return true;
    if (this.choices.length >= choicesMax) throw endless(running, `${choicesMax} steps`);
    // Without this limit, a worker's periodic timers would hide that it waits forever.
    if (this.#idleCount === idleTimersMax) throw endless(running, `${idleTimersMax} timers`);
    if (candidates.every(({ action }) => action.kind === 'fire')) this.#idleCount += 1;
    this.#settings.connectionUse.noteChoice(situation, candidates);
    await this.#choose(candidates);
    return true;
  }

  async #choose(candidates: readonly Candidate[]): Promise<void> {
    const { choose } = this.#settings;
    const first = (candidates[0] as Candidate).action;
    if (typeof choose !== 'function' && first.kind !== 'fire') return choose.goOn(candidates);
    const chosen = typeof choose === 'function' ? choose(candidates, this.choices.length) : 0;
    const taken = chosen < candidates.length ? chosen : 0;
    const { action, loop } = candidates[taken] as Candidate;
    this.choices.push({ candidates, taken });
    this.#turns.noteCandidates(candidates);
    if (loop === undefined) {
      if (this.#freeRun === undefined) this.time.advance(1);
      await this.#take(action);
    } else {
      loop.state = 'continues';
      actingTask(action).isPolling = false;
    }
  }

  /** Takes an action in a free run, without waiting for other steps in flight. */
  #takeAtOnce(action: ScheduleAction): void {
    this.choices.push({ candidates: [{ action, preemptions: 0, isFailure: false }], taken: 0 });
    this.#take(action).catch(this.fail);
  }

  async #settle(): Promise<void> {
    const { activity, sockets } = this.#settings;
    do await settle(activity, sockets);
    while (
      (this.#pendingFailures.size > 0 && (await this.#injectFailures())) ||
      sockets.resetKilled() ||
      (this.isRunning && this.time.fireIncidental())
    );
  }

  /**
   * Applies the kills and lost replies whose requests have taken effect. False if there is nothing
   * to do.
   */
  async #injectFailures(): Promise<boolean> {
    for (const [request, { operation, connection, variant }] of this.#pendingFailures) {
      if (request.state !== 'answered') continue;
      const { task } = operation;
      this.#pendingFailures.delete(request);
      this.events.push({ kind: variant === 'kill' ? 'killed' : 'replyLost', task });
      if (variant === 'kill') await this.#kill(task);
      else connection.break(task);
      return true;
    }
    return false;
  }

  async #kill(task: Task): Promise<void> {
    const killed = task.kill();
    this.#settings.sockets.resetKilled();
    for (const other of this.#settings.sockets.all) other.pump();
    await Promise.race([killed, this.#settle()]);
  }

  #situation(): Situation {
    const { sockets, lateCost, failures } = this.#settings;
    const isScheduled = ({ state }: Task) => state === 'running' || this.format.schedulesLeftovers;
    const isOver = this.running.length === 0;
    return {
      tasks: this.#tasks.filter((task) => task.state !== 'killed' && isScheduled(task)),
      connections: sockets.all,
      timers: this.time.pending.filter(
        (timer) => isScheduled(timer.task) && (!isOver || this.#leftover.includesTimer(timer)),
      ),
      now: this.time.now,
      earlyMaxMs: this.format.earlyMaxMs(Math.max(slownessMs, ...failures.pauses), this.#earlyMs),
      last: this.#turns.last,
      isLastLate: this.#turns.isLastLate,
      failures: this.#failures,
      mayRedeliver: (task) => this.#repeat.has(task),
      lateCost,
      format: this.format,
    };
  }

  /**
   * Waits briefly for running tasks that have no pending step, in case they await something that
   * the hooks can't see. Returns true if a task continued.
   */
  async #giveGrace(candidates: readonly Candidate[]): Promise<boolean> {
    const ready = candidates.flatMap(({ action }) =>
      action.kind === 'fire' ? [] : actingTask(action),
    );
    const queued = this.#settings.sockets.all.flatMap(({ queue }) =>
      queue.map(({ step }) => step?.task),
    );
    const stepless = this.running.filter(
      (task) => !task.isWaiting && !ready.includes(task) && !queued.includes(task),
    );
    if (stepless.length === 0) return false;
    if (await this.#awaitChange(this.#settings.grace.ms)) return true;
    this.#graceCount += 1;
    for (const task of stepless) task.isWaiting = true;
    return false;
  }

  /**
   * Waits up to `ms` for a task or a server to act without being chosen, and returns whether that
   * happened.
   */
  async #awaitChange(ms: number): Promise<boolean> {
    const { activity, sockets } = this.#settings;
    const begunAt = realTime();
    const traffic = () => sockets.all.filter((one) => one.ready ?? one.notifications[0]).length;
    const trafficBefore = traffic();
    const eventCount = this.events.length;
    const callers = this.#tasks.filter(({ calls }) => calls.some(({ state }) => state === 'begun'));
    this.#changed = undefined;
    for (let leftMs = ms; leftMs > 0 && !this.isOver; leftMs = begunAt + ms - realTime()) {
      await activity.wait(leftMs);
      await this.#settle();
      const task = this.#changed as Task | undefined;
      if (task !== undefined) {
        this.unscheduledProgress = {
          task,
          afterMs: realTime() - begunAt,
          isInCall: callers.includes(task),
        };
      }
      const hasTraffic = traffic() !== trafficBefore || this.events.length > eventCount;
      if (task !== undefined || hasTraffic) return true;
    }
    return this.isOver;
  }

  async #take(action: ScheduleAction): Promise<void> {
    this.#noteTurn(action);
    switch (action.kind) {
      case 'begin':
        return this.#begin(action.operation);
      case 'return':
        action.operation.task.noteResult(action.operation);
        return this.#return(action.operation, action.operation.answer);
      case 'kill':
        this.#spend('kills');
        return this.#kill(action.operation.task);
      case 'loseReply':
        this.#spend('lostReplies');
        await action.operation.call.disconnect?.();
        return this.#return(action.operation, Promise.reject(connectionReset()));
      case 'redeliver':
        this.#spend('redeliveries');
        this.#repeat.get(action.operation.task)?.();
        return void this.#repeat.delete(action.operation.task);
      case 'send':
        return this.#send(action);
      case 'commit':
      case 'reply':
        return action.connection.advance();
      case 'notify':
        return action.connection.notify();
      case 'pause': {
        const { pauses } = this.#failures;
        this.#failures = {
          ...this.#failures,
          pauses: pauses.toSpliced(pauses.indexOf(action.ms), 1),
        };
        this.#turns.last = undefined;
        return this.#passTime(action.ms);
      }
      case 'fire':
        return this.#fire(action.timer);
    }
  }

  #noteTurn(action: ScheduleAction): void {
    const task = actingTask(action);
    const previous = this.#freeRun === undefined ? this.events.at(-1) : undefined;
    // The diagram marks a call as blocked if another task takes a step before the call is answered.
    if (previous?.kind === 'begin' && previous.operation.state === 'begun') {
      const { operation } = previous;
      operation.wasBlocked =
        operation.task.calls.every(({ state }) => state === 'begun') && task !== operation.task;
    }
    this.events.push(action);
    this.#turns.take(action, this.#tasks);
    if (this.running.length === 0) this.#leftover.count(action);
  }

  #spend(failure: 'kills' | 'lostReplies' | 'redeliveries'): void {
    this.#failures = { ...this.#failures, [failure]: this.#failures[failure] - 1 };
  }

  #begin(call: PendingCall): void {
    call.state = 'begun';
    call.answer = new Promise((resolve) => resolve(call.call.begin?.()));
    const answered = (hasFailed: boolean) => (value: unknown) => {
      call.state = 'answered';
      call.hasFailed = hasFailed;
      call.result = resultText(value, hasFailed);
      this.noteChange(call.task);
    };
    call.answer.then(answered(false), answered(true));
  }

  #return(call: PendingCall, answer: Promise<unknown>): void {
    call.task.calls.splice(call.task.calls.indexOf(call), 1);
    call.settle(answer);
  }

  #send(action: Extract<ScheduleAction, { variant: unknown }>): void {
    const { connection, request, variant, operation } = action;
    if (connection.queue.some(({ step }) => step !== undefined && step.task !== operation.task)) {
      this.note(sharedConnection(connection.protocol.name));
    }
    if (variant === 'kill' || variant === 'loseReply') {
      this.#spend(variant === 'kill' ? 'kills' : 'lostReplies');
      this.#pendingFailures.set(request, action);
    }
    request.isLate = variant !== 'plain';
    connection.advance({ commitsLate: variant === 'lateCommit' });
  }

  async #fire(timer: TaskTimer): Promise<void> {
    const ms = Math.max(0, Math.ceil(timer.dueAt - this.time.now));
    const isEarly = this.choices.at(-1)?.candidates.some(({ action }) => action.kind !== 'fire');
    if (isEarly === true && ms <= slownessMs) this.#earlyMs += ms;
    // Keep a free run from releasing steps until the servers' data has been aged.
    this.#isPassingTime = true;
    if (ms > 0) await this.#passTime(ms);
    this.#isPassingTime = false;
    for (const note of overdueRequests(this.#settings.sockets.all, this.time)) this.note(note);
    this.time.fire(timer);
    this.#settings.activity.wake();
  }

  async #passTime(ms: number): Promise<void> {
    if (ms === 0) return;
    const { sockets } = this.#settings;
    const isLeftover = this.running.length === 0;
    this.time.advance(ms);
    for (const note of overdueCheckouts(this.time)) this.note(note);
    if (isLeftover) this.#leftover.idleMs += ms;
    else this.skippedMs += ms;
    sockets.passTime(ms, isLeftover ? 'before the next step' : 'now');
    if (sockets.waiting.length > 0) await settle(this.#settings.activity, sockets);
  }
}

/** Whether an error is the one that a killed task gets for its requests. */
export function isKillError(error: unknown): boolean {
  const { message, cause } = (error ?? {}) as Partial<Error>;
  return [message, (cause as Partial<Error> | undefined)?.message].some((text) =>
    text?.includes(killedMessage),
  );
}

function endless(tasks: readonly Task[], after: string): Error {
  const names = tasks.map(({ name }) => name).join(', ');
  return new Error(
    `After ${after}, these tasks still go on: ${names}.\n  Fix: let loops end, such as the polling of a worker.`,
  );
}
