import { Activity, endsBefore, realTime } from './activity.ts';
import { ConnectionUse } from './connection-use.ts';
import { FreeRun, listHeadStarts, type HeadStart } from './free-run.ts';
import { MockedHttp } from './mocked-http.ts';
import { missingInternals } from './node-internals.ts';
import {
  killedTheWrongTask,
  notAwaited,
  oneConnection,
  SetupError,
  type SearchNote,
} from './notes.ts';
import { TimeOver, unseenWork, unsupportedNode } from './notes.ts';
import type { Decision, Failures, ScheduleAction } from './choices.ts';
import { Outsiders } from './outsiders.ts';
import { withCallSites } from './call-sites.ts';
import { isKillError, HangError, Schedule, type Choose, type ScheduleEvent } from './schedule.ts';
import type { ScheduleFormat } from './schedule-format.ts';
import { effectOf } from './search.ts';
import { SlowRequests } from './slow-requests.ts';
import { Sockets } from './sockets.ts';
import { runIn, setHost, type TaskOperation } from './task.ts';
import { controlClocks } from './timers.ts';
import { watchEarlyClocks, watchSynchronousEffects } from './unscheduled-calls.ts';
import type { World } from './public-types.ts';
import { withoutValues } from './wire/wire-notes.ts';
import { ScheduledWorld } from './world.ts';
import { beginsTransaction, ClientWrapper } from './wrap.ts';
import { watchCheckouts } from './wrapped-connections.ts';

/** What happened in one schedule. */
export interface ScheduleOutcome {
  readonly choices: readonly Decision[];
  readonly events: readonly ScheduleEvent[];
  readonly failure: { readonly error: unknown } | undefined;
}

/** What all schedules of a search have in common. */
export interface RunnerSettings {
  readonly failures: Failures;
  readonly preemptionsMax: number;
  readonly ignorePorts: readonly number[];
  readonly format: ScheduleFormat;
}

/**
 * Longer waits for the first schedule, in which code is loaded and compiled. The async hooks can't
 * see that work.
 */
const firstWaits = { grace: { ms: 50, countMax: 4 }, hangMs: 2000 };
const hangMs = { first: 1000, repeated: 100 };
/**
 * The most reruns of one schedule. A schedule is rerun if the scheduler learned something in it,
 * such as that a call is a step.
 */
const repeatsMax = 20;
/**
 * The most schedules to rerun in search of calls to a saved clock, and likewise for a saved
 * `fetch`. Each rerun takes about 50 ms.
 */
const watchesMax = 4;
/**
 * The time reserved for stopping the tasks if the search runs out of time in the middle of a
 * schedule.
 */
const cleanupMs = 200;
const noFailures: Failures = { kills: 0, lostReplies: 0, redeliveries: 0, pauses: [] };

/**
 * Runs a test in one schedule after another, with the hooks in place. Only one runner may exist at
 * a time, because the hooks are global.
 */
export class ScheduleRunner {
  /** The real time by which the search, including its cleanup, must have ended. */
  endsAt = Infinity;
  /** Whether the test has passed at least once, counting warm-up runs. */
  hasPassed = false;
  /** Whether a task has used a socket. */
  usesSockets = false;
  /** Whether a task has made a call or a request, or waited for a timer. */
  hasSteps = false;
  /** The total time that the tasks slept in the first schedule, which has no injected pauses. */
  sleptMs: number | undefined;
  /** The head starts to try in free runs, derived from the longest schedule so far. */
  headStarts: readonly HeadStart[] = [];
  readonly #test: (world: World) => Promise<void>;
  readonly #settings: RunnerSettings;
  /** The notes for the search's result, at most one for each topic. */
  readonly #notes = new Map<string, SearchNote>();
  readonly #connectionUse: ConnectionUse;
  readonly #mocks: MockedHttp;
  /**
   * For each check for saved functions (clocks, `fetch`): how many schedules it has rerun, and the
   * kinds of steps that they had.
   */
  readonly #watched = new Map<object, { count: number; readonly steps: Set<string> }>();
  readonly #slowRequests = new SlowRequests();
  readonly #outsiders = new Outsiders();
  readonly #clients = new ClientWrapper();
  readonly #activity: Activity;
  readonly #sockets: Sockets;
  readonly #restoreClocks: () => void;
  readonly #endCheckoutsWatch: (() => void) | undefined;
  #endEffectsWatch: (() => void) | undefined;
  #schedule: Schedule | undefined;
  #isFirst = true;
  /** The operations of the last schedule. */
  #operations: readonly TaskOperation[] = [];
  #hasHung = false;
  /** How long each schedule waits for work that the async hooks can't see. */
  #graceMs = 0;
  #isClosed = false;

  constructor(test: (world: World) => Promise<void>, settings: RunnerSettings) {
    const missing = missingInternals();
    if (missing.length > 0) throw unsupportedNode(missing);
    this.#test = test;
    this.#settings = settings;
    this.#activity = new Activity((timer) => this.#schedule?.time.adopt(timer));
    this.#sockets = new Sockets(this.#activity, settings.ignorePorts);
    this.#mocks = new MockedHttp(this.#sockets, settings.ignorePorts);
    this.#connectionUse = new ConnectionUse();
    if (settings.failures.kills > 0)
      this.#endCheckoutsWatch = watchCheckouts((client) => this.#clients.isDriver(client));
    this.#restoreClocks = controlClocks({
      now: () => {
        this.#slowRequests.noteClockRead();
        return this.#schedule?.time.now;
      },
      aheadMs: () => (settings.format.controlsStopwatches ? this.#sockets.passedMs : 0),
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#schedule?.fail(new SetupError('The search has ended.'));
    this.#endEffectsWatch?.();
    this.#endCheckoutsWatch?.();
    this.#restoreClocks();
    this.#clients.restore();
    this.#mocks.close();
    this.#connectionUse.close();
    this.#sockets.close();
    this.#activity.close();
    setHost(undefined);
  }

  /** What could have hidden a race in the schedules so far. */
  get notes(): readonly SearchNote[] {
    const ofConnections = this.#connectionUse.notes.filter(({ topic }) => !this.#notes.has(topic));
    return [
      ...this.#notes.values(),
      ...this.#outsiders.notes,
      ...ofConnections,
      ...this.#slowRequests.notes,
    ];
  }

  /** What the running schedule waits for, as a sentence. */
  get progress(): string {
    const tasks = this.#schedule?.running.map(({ name }) => name).join(', ') ?? '';
    if (tasks === '') return 'The test itself waits for something.';
    const request = this.#sockets.waiting[0]?.queue[0]?.wire.label;
    const waits = request === undefined ? '' : ` They wait for "${request}".`;
    return `These tasks still run: ${tasks}.${waits}`;
  }

  /**
   * Runs one schedule. The schedule is repeated if the first attempt was only a warm-up: it opened
   * connections and prepared statements, or revealed which calls are steps.
   *
   * @throws SetupError if the test can't work; TimeOver after {@link ScheduleRunner.endsAt}.
   */
  async run(choose: Choose): Promise<ScheduleOutcome> {
    for (let repeats = 0, unscheduledCount = 0; ; repeats += 1) {
      const isFirst = this.#isFirst;
      const { schedule, world, failure } = await this.#runOnce(
        choose,
        isFirst || unscheduledCount > 0,
      );
      // Ignore background requests in the first schedule: a client that was still connecting sends
      // its first requests from its own callbacks.
      if (!isFirst) this.#outsiders.add(schedule.outsiders, false);
      const { unscheduledProgress, events, choices } = schedule;
      const hasTimedOut = isFirst && events.some(({ kind }) => kind === 'fire');
      const isWarmUp = failure === undefined ? isFirst && schedule.usesSockets : hasTimedOut;
      const needsLongerGrace =
        unscheduledProgress !== undefined && this.#graceMs < 2 * unscheduledProgress.afterMs;
      if (needsLongerGrace && (unscheduledCount += 1) > 1) {
        this.#graceMs = Math.min(1000, Math.max(20, 4 * unscheduledProgress.afterMs));
        if (!unscheduledProgress.isInCall) this.#keep(unseenWork(unscheduledProgress.task.name));
      }
      const hasLearned = this.#clients.hasLearned || this.#mocks.hasLearned;
      const isTrialRun = isWarmUp || hasLearned || (needsLongerGrace && unscheduledCount <= 2);
      const isInDoubt = this.#outsiders.needsRepetition;
      if ((isTrialRun || isInDoubt) && repeats < repeatsMax) continue;
      this.#keepNotes(schedule, world);
      this.#learnFrom(schedule);
      return { choices, events, failure };
    }
  }

  /**
   * Runs the test with requests that overlap, and without failures.
   *
   * @param index - Counts the free runs from 0.
   * @param sleepsUntil - Until when the run sleeps for real, by the real clock.
   * @throws As {@link ScheduleRunner.run}.
   */
  async runFreely(
    index: number,
    sleepsUntil: number,
    headStart?: HeadStart,
  ): Promise<ScheduleOutcome> {
    const { schedule, failure } = await this.#runOnce(
      new FreeRun(index, this.#operations, sleepsUntil, headStart),
      false,
    );
    this.#outsiders.add(schedule.outsiders, true);
    return { choices: schedule.choices, events: schedule.events, failure };
  }

  /**
   * Repeats the last schedule to see whether its tasks call a clock or a mocked `fetch` that they
   * saved before it was wrapped. That takes breakpoints, which are slow, so only a few schedules
   * are repeated: those with a kind of step that hasn't been checked yet.
   */
  async findSavedFunctions(choose: Choose): Promise<void> {
    const schedule = this.#schedule!;
    const watches = [
      ...(schedule.skippedMs > 0 ? [watchEarlyClocks] : []),
      ...(this.#mocks.isReplaced ? [this.#mocks.watchSavedFetch] : []),
    ];
    for (const watch of watches) {
      const seen = this.#watched.getOrInsert(watch, { count: 0, steps: new Set() });
      if (seen.count === watchesMax) continue;
      const { size } = seen.steps;
      for (const action of actionsIn(schedule)) seen.steps.add(kindOfStep(action));
      if (seen.steps.size === size) continue;
      seen.count += 1;
      const endWatch = watch((note) => this.#keep(note));
      await this.#runOnce(choose, false).finally(endWatch);
    }
  }

  /**
   * Shrinks a failing schedule by removing the interruptions that it doesn't need. Stops at the
   * real time `endsAt`.
   */
  async shortened(failed: ScheduleOutcome, endsAt: number): Promise<ScheduleOutcome> {
    let shortest = failed;
    for (let index = failed.choices.length - 1; index >= 0 && realTime() < endsAt; index -= 1) {
      const taken = takenIn(shortest);
      if ((taken[index] ?? 0) === 0) continue;
      const other = await this.run(beginningWith(taken.with(index, 0)));
      if (other.failure !== undefined) shortest = other;
    }
    return shortest;
  }

  /** Reruns a schedule while recording the source line of each step, for the diagram. */
  withCallSites(outcome: ScheduleOutcome): Promise<ScheduleOutcome> {
    return withCallSites(() => this.run(beginningWith(takenIn(outcome))));
  }

  async #runOnce(choose: Choose | FreeRun, usesGrace: boolean) {
    if (this.#isClosed) throw new SetupError('The search has ended.');
    const { failures, preemptionsMax, format } = this.#settings;
    const graceMs = this.#graceMs;
    const usual = { ms: graceMs, countMax: graceMs > 0 ? Infinity : 0 };
    const usualHangMs = this.#hasHung ? hangMs.repeated + graceMs : hangMs.first;
    const schedule = new Schedule({
      activity: this.#activity,
      sockets: this.#sockets,
      mocks: this.#mocks,
      connectionUse: this.#connectionUse,
      failures: choose instanceof FreeRun ? noFailures : failures,
      lateCost: preemptionsMax < 2 ? 1 : 2,
      format,
      usesSockets: this.usesSockets,
      grace: usesGrace && graceMs === 0 ? firstWaits.grace : usual,
      hangMs: this.#isFirst ? firstWaits.hangMs : usualHangMs,
      choose,
    });
    const world = new ScheduledWorld(schedule, this.#clients);
    this.#schedule = schedule;
    this.#sockets.checksPools = this.#isFirst;
    this.#mocks.hasLearned = false;
    this.#clients.beginSchedule();
    setHost(schedule);
    const failure = await this.#failureOf(schedule, world);
    const error = failure?.error;
    this.#hasHung ||= error instanceof HangError;
    await schedule.end(this.endsAt);
    this.#isFirst = false;
    this.usesSockets = schedule.usesSockets;
    // Remove the interceptions, because an intercepted client may have turned out to use a socket.
    if (this.#clients.hasLearned) this.#clients.restore();
    if (error instanceof SetupError || error instanceof TimeOver) throw error;
    this.hasPassed ||= failure === undefined;
    this.hasSteps ||= schedule.events.some(({ kind }) => ['begin', 'send', 'fire'].includes(kind));
    this.#connectionUse.noteActions(actionsIn(schedule));
    this.#slowRequests.noteActions(
      actionsIn(schedule),
      schedule.time.hasOwnTimers,
      choose instanceof FreeRun,
    );
    return { schedule, world, failure };
  }

  async #failureOf(schedule: Schedule, world: World): Promise<ScheduleOutcome['failure']> {
    const test = this.#test;
    const begunAt = realTime();
    const cutAt = this.endsAt - cleanupMs;
    this.#activity.endsAt = cutAt;
    try {
      if (begunAt >= cutAt) throw new TimeOver();
      const ended = Promise.race([runIn(undefined, () => test(world)), schedule.failure]);
      if (!(await endsBefore(ended, cutAt))) throw new TimeOver();
      if (schedule.running.length > 0) throw notAwaited(schedule.running.map(({ name }) => name));
      return undefined;
    } catch (error) {
      if (error instanceof TimeOver) {
        error.progress = this.progress;
        error.durationMs = realTime() - begunAt;
      }
      return { error: isKillError(error) ? killedTheWrongTask('The test') : error };
    }
  }

  /**
   * Keeps what later schedules and free runs need to know from a finished schedule: its operations
   * and its sleeps.
   */
  #learnFrom(schedule: Schedule): void {
    // Start this watch only after the first schedule, in which loaders write their caches and
    // addons are loaded.
    this.#endEffectsWatch ??= watchSynchronousEffects();
    this.sleptMs ??= schedule.skippedMs;
    this.#operations = actionsIn(schedule).flatMap((action) => effectOf(action) ?? []);
    const headStarts = listHeadStarts(actionsIn(schedule));
    if (headStarts.length > this.headStarts.length) this.headStarts = headStarts;
  }

  #keepNotes({ notes, events }: Schedule, { hasOwnSteps }: ScheduledWorld): void {
    const refused = hasOwnSteps ? undefined : notes.find(({ kind }) => kind === 'traffic');
    if (refused !== undefined) throw new SetupError(refused.text);
    for (const note of notes) this.#keep(note);
    const isTransaction = (event: ScheduleEvent) =>
      event.kind === 'begin' && beginsTransaction(event.operation.label);
    if (this.#clients.hasOneConnection && events.some(isTransaction)) this.#keep(oneConnection);
  }

  #keep(note: SearchNote): void {
    if (!this.#notes.has(note.topic)) this.#notes.set(note.topic, note);
  }
}

function actionsIn({ events }: Schedule): readonly ScheduleAction[] {
  return events.flatMap((event) => ('task' in event ? [] : event));
}

function kindOfStep(action: ScheduleAction): string {
  return action.kind === 'fire' ? 'timer' : withoutValues(action.operation.label);
}

/** A strategy that makes the given choices first, and then always takes the first candidate. */
export function beginningWith(choices: readonly number[]): Choose {
  return (_, choice) => choices[choice] ?? 0;
}

/** The index of the candidate that each choice took. */
export function takenIn({ choices }: ScheduleOutcome): number[] {
  return choices.map(({ taken }) => taken);
}
