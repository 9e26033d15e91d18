import { clearTimeout, setTimeout } from 'node:timers';
import { realTime, type Activity } from './activity.ts';
import { actingTask, listCandidates } from './choices.ts';
import type { Candidate, ScheduleAction, Situation } from './choices.ts';
import { effectOf, mayConflict } from './search.ts';
import { randomInteger } from '../../base/random.ts';
import { runIn, type TaskOperation } from './task.ts';

/** What a {@link FreeRun} needs from the `Schedule` that hosts it. */
export interface FreeRunHost {
  readonly activity: Activity;
  /** Collects the events for the run's diagram. */
  readonly events: { push(action: ScheduleAction): void };
  /**
   * The current state of the schedule. Undefined while no step may be taken, as after the tasks
   * have ended.
   */
  readonly situation: () => Situation | undefined;
  /** Starts an action without waiting for it to finish. */
  readonly take: (action: ScheduleAction) => void;
}

/**
 * A plan for a free run: one task takes `stepCount` steps alone, and then all tasks take their
 * steps together.
 */
export interface HeadStart {
  readonly taskIndex: number;
  readonly stepCount: number;
}

/**
 * Lists the head starts that line up each step of one task with each step of another, shortest
 * first. The code after those steps then overlaps, which exposes races across an `await` that isn't
 * a step.
 */
export function listHeadStarts(actions: readonly ScheduleAction[]): readonly HeadStart[] {
  const byTask = Map.groupBy(actions, (action) => actingTask(action).index);
  if (byTask.size < 2) return [];
  return [...byTask]
    .flatMap(([taskIndex, own]) => own.map((_, stepCount) => ({ taskIndex, stepCount })).slice(1))
    .sort((one, other) => one.stepCount - other.stepCount);
}

/**
 * The total time by which timers may fire early in a run with a head start, which simulates that
 * the other tasks are slow.
 */
const earlyMaxMs = 1000;
/**
 * One in this many free runs holds conflicting requests back and releases them together. The other
 * runs delay nothing, like a bare `Promise.all`.
 */
const togetherEvery = 5;
/**
 * After this many steps, a free run stops releasing steps at once: a task may be spinning, which
 * keeps the other tasks' timers from firing.
 */
const unheldStepsMax = 2000;

/**
 * Lets the requests of tasks overlap, so that they race inside their servers. No schedule repeats
 * such a run.
 *
 * Real time passes for the tasks. When all of them wait, their clock also jumps to the next timer,
 * unless the run sleeps for real.
 */
export class FreeRun {
  /**
   * If true, each step is released as soon as it is possible. If false, conflicting requests are
   * held back and released together.
   */
  readonly #holdsNothing: boolean;
  readonly #known: readonly TaskOperation[];
  readonly #sleepsUntil: number;
  /** The requests that have been sent, and whose replies aren't in the diagram yet. */
  readonly #inFlight = new Set<Extract<ScheduleAction, { variant: unknown }>>();
  readonly #headStart: HeadStart | undefined;
  #roundCount = 0;
  #earlyMs = 0;
  #seed: number;
  #host: FreeRunHost | undefined;
  #isReleasing = false;
  #stepCount = 0;
  #alarm: { readonly at: number; readonly timeout: NodeJS.Timeout } | undefined;

  /**
   * @param index - The index of this run among the search's free runs.
   * @param known - The operations of an earlier schedule, used to predict which requests conflict.
   * @param sleepsUntil - Until this real time, the run really waits for timers instead of skipping
   *   ahead.
   */
  constructor(
    index: number,
    known: readonly TaskOperation[],
    sleepsUntil: number,
    headStart?: HeadStart,
  ) {
    this.#headStart = headStart;
    this.#sleepsUntil = sleepsUntil;
    this.#known = known;
    this.#seed = index << 16;
    this.#holdsNothing =
      headStart === undefined &&
      (index % togetherEvery !== 1 || !known.some((operation) => this.#conflicts(operation)));
  }

  begin(host: FreeRunHost): void {
    this.#host = host;
    host.activity.listener = this.#onActivity;
    this.#onActivity();
  }

  end(): void {
    this.#noteReplies();
    if (this.#host !== undefined) this.#host.activity.listener = undefined;
    this.#host = undefined;
    clearTimeout(this.#alarm?.timeout);
    this.#alarm = undefined;
  }

  /**
   * If the next action is a timer, really sleeps until it is due or something else happens. Returns
   * false if there is no need or no time to sleep.
   */
  async sleepBefore([first]: readonly Candidate[]): Promise<boolean> {
    if (first?.action.kind !== 'fire') return false;
    const ms = first.action.timer.dueAt - (this.#host?.situation()?.now ?? Infinity);
    if (ms <= 0 || realTime() + ms > this.#sleepsUntil) return false;
    await this.#host?.activity.wait(ms);
    return true;
  }

  /** Releases several steps together. Called when all tasks are waiting for the scheduler. */
  goOn(candidates: readonly Candidate[]): void {
    for (const step of this.#chosen(candidates)) this.#take(step);
  }

  /**
   * Reacts to any activity by releasing the steps that it has enabled, before the next turn of the
   * event loop.
   */
  readonly #onActivity = (): void => {
    if (this.#isReleasing) return;
    this.#isReleasing = true;
    runIn('scheduler', () => void Promise.resolve().then(() => this.#release()));
  };

  #chosen(candidates: readonly Candidate[]): readonly ScheduleAction[] {
    const steps = plainSteps(candidates);
    if (this.#holdsNothing) return steps;
    if (this.#headStart !== undefined) return this.#round(this.#headStart, steps, candidates);
    const eager = steps.filter((step) => !actingTask(step).isPolling);
    const harmless = eager.filter((step) => !this.#conflicts(effectOf(step)));
    if (harmless.length > 0) return harmless;
    // Sometimes send only one request ahead, so that different pairs of requests overlap afterward.
    const random = randomInteger((this.#seed += 1));
    const at = (random >>> 2) % steps.length;
    return random % 4 === 0 ? steps.slice(at, at + 1) : [...steps.slice(at), ...steps.slice(0, at)];
  }

  /** The steps of the leading task during its head start, and later those of all tasks. */
  #round(
    { taskIndex, stepCount }: HeadStart,
    steps: readonly ScheduleAction[],
    candidates: readonly Candidate[],
  ): readonly ScheduleAction[] {
    const { now = 0, connections = [] } = this.#host?.situation() ?? {};
    const earlyMs = (action: ScheduleAction) =>
      action.kind === 'fire' ? Math.max(0, action.timer.dueAt - now) : 0;
    const waking = candidates.find(
      ({ action }) =>
        action.kind === 'fire' &&
        this.#earlyMs + earlyMs(action) <= earlyMaxMs &&
        !steps.some((step) => actingTask(step) === action.timer.task),
    );
    // With servers, don't fire a timer together with a step: a server's data must be aged before
    // the next request.
    const all = waking === undefined || connections.length > 0 ? steps : [waking.action, ...steps];
    const own = all.filter((step) => actingTask(step).index === taskIndex);
    const chosen = this.#roundCount < stepCount && own.length > 0 ? own : all;
    this.#roundCount += 1;
    for (const step of chosen) this.#earlyMs += earlyMs(step);
    return chosen;
  }

  #conflicts(operation: TaskOperation | undefined): boolean {
    if (operation === undefined) return false;
    return this.#known.some(
      ({ task, access }) =>
        task.index !== operation.task.index && mayConflict(access, operation.access),
    );
  }

  #release(): void {
    this.#isReleasing = false;
    this.#noteReplies();
    if (!this.#holdsNothing || this.#stepCount > unheldStepsMax) return;
    const situation = this.#host?.situation();
    if (situation === undefined) return;
    for (const step of plainSteps(listCandidates(situation))) {
      // Hold back a polling task. It would block the event loop, or keep the clock from jumping to
      // the next timer.
      const mustWait = step.kind === 'begin' || (step.kind === 'send' && situation.timers[0]);
      if (mustWait && actingTask(step).isPolling) continue;
      this.#stepCount += 1;
      this.#take(step);
    }
    this.#setAlarm(situation);
  }

  #take(action: ScheduleAction): void {
    // The call may have become disabled: another task may have taken the message that it was to
    // receive.
    if (action.kind === 'begin' && action.operation.call.isEnabled?.() === false) return;
    this.#host?.take(action);
    if (action.kind === 'send') this.#inFlight.add(action);
    this.#host?.activity.note();
  }

  /** Adds diagram rows for the replies that reached their tasks without a step of their own. */
  #noteReplies(): void {
    for (const sent of this.#inFlight) {
      if (sent.connection.queue.includes(sent.request)) continue;
      this.#inFlight.delete(sent);
      if (!sent.request.isLate) this.#host?.events.push({ ...sent, kind: 'reply' });
    }
  }

  /**
   * Sets a real timeout that fires the tasks' next timer when it is due, even if requests are in
   * flight.
   */
  #setAlarm({ timers, now }: Situation): void {
    const timer = timers.find(({ owner }) => owner !== 'driver');
    const at = timer && realTime() + timer.dueAt - now;
    if (Math.abs((at ?? Infinity) - (this.#alarm?.at ?? 0)) < 1) return;
    clearTimeout(this.#alarm?.timeout);
    this.#alarm = undefined;
    if (timer === undefined || at === undefined) return;
    const ring = () => {
      this.#alarm = undefined;
      const later = this.#host?.situation();
      const isDue = later?.timers.includes(timer) === true && timer.dueAt <= later.now;
      // As in a schedule, don't fire a timer while real work such as hashing or file I/O is
      // running.
      if (isDue && this.#host?.activity.pendingWork() === undefined)
        this.#take({ kind: 'fire', timer });
      this.#onActivity();
    };
    this.#alarm = { at, timeout: setTimeout(ring, Math.max(1, at - realTime())) };
  }
}

/**
 * The candidates that aren't timers, failures or late variants. The task that has waited longest
 * comes first.
 */
function plainSteps(candidates: readonly Candidate[]): readonly ScheduleAction[] {
  const steps = candidates.flatMap(({ action, loop }) => {
    const isVariant = 'variant' in action && action.variant !== 'plain';
    return action.kind === 'fire' || isVariant || loop !== undefined ? [] : action;
  });
  return steps.sort((first, second) => actingTask(first).steppedAt - actingTask(second).steppedAt);
}
