import { clearTimeout, setTimeout } from 'node:timers';
import { realTime, type Activity } from './activity.ts';
import { actingTask, listCandidates } from './choices.ts';
import type { Candidate, ScheduleAction, Situation } from './choices.ts';
import { effectOf, mayConflict } from './search.ts';
import { randomInteger } from '../../base/random.ts';
import { runIn, type TaskOperation } from './task.ts';

/** What a free run needs of its schedule. */
export interface FreeRunHost {
  readonly activity: Activity;
  /** The rows of its diagram. */
  readonly events: { push(action: ScheduleAction): void };
  /** Undefined while nothing may go on. */
  readonly situation: () => Situation | undefined;
  /** Lets something happen, without waiting for anything. */
  readonly take: (action: ScheduleAction) => void;
}

/** A task takes some steps alone. Then all tasks take their steps at the same time. */
export interface HeadStart {
  readonly taskIndex: number;
  readonly stepCount: number;
}

/**
 * The head starts that bring each step of a task together with each step of another, the shortest first. The code after
 * these steps then overlaps, and so races across an `await` that is no step.
 */
export function listHeadStarts(actions: readonly ScheduleAction[]): readonly HeadStart[] {
  const byTask = Map.groupBy(actions, (action) => actingTask(action).index);
  if (byTask.size < 2) return [];
  return [...byTask]
    .flatMap(([taskIndex, own]) => own.map((_, stepCount) => ({ taskIndex, stepCount })).slice(1))
    .sort((one, other) => one.stepCount - other.stepCount);
}

/** How early the timers of a run with a head start may fire in all, as if the other tasks were slow. */
const earlyMaxMs = 1000;
/** One in so many free runs releases conflicting requests together. The others hold nothing, like a bare `Promise.all`. */
const togetherEvery = 5;
/** After so many steps, a task may be spinning, which hides that the others wait for their timers. */
const unheldStepsMax = 2000;

/**
 * Lets the requests of tasks overlap, so that they race inside their servers. No schedule repeats such a run.
 *
 * Real time passes for the tasks. When all of them wait, their clock also jumps to the next timer, unless the run sleeps for real.
 */
export class FreeRun {
  /** Otherwise, it releases conflicting requests together. */
  readonly #holdsNothing: boolean;
  readonly #known: readonly TaskOperation[];
  readonly #sleepsUntil: number;
  /** The requests that have been sent, and whose replies have no row yet. */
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
   * @param index - Counts the free runs of a search.
   * @param known - The operations of an earlier schedule, which tell what conflicts with what.
   * @param sleepsUntil - Until when it sleeps for real, by the real clock.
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

  /** Waits for real if a timer is next, until it is due or something happens. False if there is no need or no time. */
  async sleepBefore([first]: readonly Candidate[]): Promise<boolean> {
    if (first?.action.kind !== 'fire') return false;
    const ms = first.action.timer.dueAt - (this.#host?.situation()?.now ?? Infinity);
    if (ms <= 0 || realTime() + ms > this.#sleepsUntil) return false;
    await this.#host?.activity.wait(ms);
    return true;
  }

  /** Takes several steps at the same time, when nothing goes on by itself. */
  goOn(candidates: readonly Candidate[]): void {
    for (const step of this.#chosen(candidates)) this.#take(step);
  }

  /** Something has happened. Whatever can go on then does so before the next turn of the event loop. */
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
    // A request that goes ahead alone brings other pairs together.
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
    // A server's data must age before the next request, so with servers no timer fires beside a step.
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
      // It would keep the event loop from turning, or the clock from jumping to the next timer.
      const mustWait = step.kind === 'begin' || (step.kind === 'send' && situation.timers[0]);
      if (mustWait && actingTask(step).isPolling) continue;
      this.#stepCount += 1;
      this.#take(step);
    }
    this.#setAlarm(situation);
  }

  #take(action: ScheduleAction): void {
    // Another task may have taken the message that this one could have received.
    if (action.kind === 'begin' && action.operation.call.isEnabled?.() === false) return;
    this.#host?.take(action);
    if (action.kind === 'send') this.#inFlight.add(action);
    this.#host?.activity.note();
  }

  /** A reply that isn't late reaches its task without a step. */
  #noteReplies(): void {
    for (const sent of this.#inFlight) {
      if (sent.connection.queue.includes(sent.request)) continue;
      this.#inFlight.delete(sent);
      if (!sent.request.isLate) this.#host?.events.push({ ...sent, kind: 'reply' });
    }
  }

  /** Fires the next timer when it is due, even if requests are on their way. */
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
      // As in a schedule, no timeout expires because a hash or a file takes long.
      if (isDue && this.#host?.activity.pendingWork() === undefined)
        this.#take({ kind: 'fire', timer });
      this.#onActivity();
    };
    this.#alarm = { at, timeout: setTimeout(ring, Math.max(1, at - realTime())) };
  }
}

/** The steps that can be taken as they are: no timers, and nothing late. The task that has waited longest comes first. */
function plainSteps(candidates: readonly Candidate[]): readonly ScheduleAction[] {
  const steps = candidates.flatMap(({ action, loop }) => {
    const isVariant = 'variant' in action && action.variant !== 'plain';
    return action.kind === 'fire' || isVariant || loop !== undefined ? [] : action;
  });
  return steps.sort((first, second) => actingTask(first).steppedAt - actingTask(second).steppedAt);
}
