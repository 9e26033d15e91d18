import { realTime } from './races/activity.ts';
import { interleavingResult, raceText } from './races/explain.ts';
import { fewFreeRuns, noSteps, notRepeatable, TimeOver } from './races/notes.ts';
import { actingTask, type Decision, type Failures } from './races/choices.ts';
import { hideOwnFrames } from './races/call-sites.ts';
import { beginningWith, ScheduleRunner, takenIn, type ScheduleOutcome } from './races/runner.ts';
import { HangError, type Choose } from './races/schedule.ts';
import { decodeSchedule, encodeSchedule, latestFormat } from './races/schedule-format.ts';
import { SystematicSearch, randomChoice } from './races/search.ts';
import type { InterleavingResult, World } from './races/public-types.ts';
import { shareText } from './share-text.ts';
import { currentTimeout, longerTime, withinTimeout, type TestTimeout } from './test-timeout.ts';

/**
 * The options of {@link expectEveryInterleaving}. Each failure is tried at every step, in every
 * schedule.
 */
export interface InterleavingOptions {
  /**
   * How many tasks are killed, as by `kill -9`: their real connections close, and nothing that they
   * do afterwards reaches a server or a wrapped client. A fake stays as it is, unless it uses
   * `onKill`. Default: 0.
   */
  readonly kills?: number;
  /** How many requests or calls take effect and then fail with `ECONNRESET`. Default: 0. */
  readonly lostReplies?: number;
  /** How many tasks run twice, as a webhook that is delivered again. Default: 0. */
  readonly redeliveries?: number;
  /**
   * The durations of pauses, in milliseconds. A pause suspends all tasks while time passes, so that
   * leases expire. `Date`, timers and the lifetimes of Redis keys follow, and so does `now()` in
   * SQL. If a request reads a clock that can't be advanced, the result names the request. Default:
   * none.
   */
  readonly pauses?: readonly number[];
  /** How often a systematic schedule may interrupt a task that could continue. Default: 2. */
  readonly preemptionsMax?: number;
  /** The maximum number of systematic schedules. Default: as many as there is time for. */
  readonly schedulesMax?: number;
  /**
   * When the search ends, even in the middle of a schedule, in milliseconds. The first schedule
   * gets at least a second.
   * Default: four fifths of the test's timeout; 10 seconds if it has none.
   */
  readonly timeMaxMs?: number;
  /** The number of random schedules after the systematic ones. Default: 100. */
  readonly runs?: number;
  /**
   * The number of runs in which requests overlap, as in a bare `Promise.all`, for races inside a
   * server. Default: 50.
   */
  readonly freeRuns?: number;
  /** The seed of the random schedules. Default: 1. */
  readonly seed?: number;
  /** Repeats one schedule, as the error of a failure shows it. */
  readonly schedule?: readonly number[];
  /** Whether the test fails if the search is incomplete. Default: false. */
  readonly complete?: boolean;
  /** Ports whose traffic is not scheduled, such as that of a log collector. Default: none. */
  readonly ignorePorts?: readonly number[];
  /** Receives the result of the search. Default: prints it to the console. */
  readonly report?: (result: InterleavingResult) => void;
}

/**
 * The error that fails a test of interleavings. Its message has a diagram of the failing schedule.
 */
export class InterleavingError extends Error {
  override readonly name = 'InterleavingError';
  /**
   * Pass this as the option `schedule` to repeat the failure. Empty if the test failed in a free
   * run, where requests overlap without a schedule.
   */
  readonly schedule: readonly number[];

  constructor(message: string, schedule: readonly number[], cause: unknown) {
    super(message, { cause });
    this.schedule = schedule;
    hideOwnFrames(this);
  }
}

/**
 * Runs a test once for each order of its tasks' steps that has up to two preemptions, then in
 * random orders, and then with requests that overlap.
 *
 * A step is a request to PostgreSQL, MySQL, Redis, MongoDB or an HTTP server, or a call of a
 * wrapped client. The search ends before the test's timeout, and prints whether it was complete.
 *
 * @param test - Called once for each schedule. It must set up everything from scratch.
 * @returns The number of schedules.
 * @throws InterleavingError with the first failure, without the interruptions that it doesn't need.
 *
 * @example
 * // Checks and writes in two steps: two buyers can do both at once.
 * async function buy(db: { isSold(): Promise<boolean>; sell(): Promise<void> }) {
 *   if (!(await db.isSold())) await db.sell();
 * }
 *
 * it('sells the last ticket once', async () => {
 *   const test = expectEveryInterleaving(async ({ run, wrap }) => {
 *     let sold = 0;
 *     const db = wrap({ isSold: async () => sold > 0, sell: async () => void (sold += 1) });
 *     await Promise.all([run('ada', () => buy(db)), run('eve', () => buy(db))]);
 *     expect(sold).toBe(1);
 *   });
 *   await expect(test).rejects.toThrow('result of isSold');
 * });
 */
export async function expectEveryInterleaving(
  test: (world: World) => Promise<void>,
  options: InterleavingOptions = {},
): Promise<number> {
  const begunAt = realTime();
  const timeout = currentTimeout();
  // The hooks are global, so the searches of concurrent tests take turns.
  const earlier = latestSearch;
  let done = () => {};
  latestSearch = new Promise((resolve) => (done = resolve));
  await earlier;
  let search: InterleavingSearch | undefined;
  try {
    const time = searchTime(options, timeout, begunAt);
    const own = (search = new InterleavingSearch(test, options, time));
    return await withinTimeout(
      () => own.progress,
      () => own.run(),
      timeout && { ...timeout, leftMs: timeout.leftMs - (realTime() - begunAt) },
    );
  } finally {
    search?.close();
    done();
  }
}

let latestSearch = Promise.resolve();

/** A search ends after this fraction of the test's timeout. */
const timeShare = 0.8;
/** How long a search runs in a test without a timeout. */
const timeDefaultMs = 10_000;
/** The minimum duration of a search. With less time, even the first schedule might not finish. */
const timeMinMs = 1200;
/**
 * A search starts new schedules only during this fraction of its time, so that the last schedule
 * can finish.
 */
const beginningShare = 0.9;
/**
 * The fraction of the time for schedules that goes to random schedules if the systematic search
 * won't finish.
 */
const randomShare = 0.25;
/**
 * The largest fraction of a search's time that is reserved for free runs, in which requests
 * overlap.
 */
const freeShareMax = 0.4;
/**
 * A search counts as incomplete if it has time for fewer than this many free runs (runs in which
 * requests overlap).
 */
const freeRunsMin = 10;
/**
 * In a test without sockets, free runs stop once this many of them have ordered the tasks in the
 * same way.
 */
const equalRunsMax = 5;
/**
 * The longest time that a free run really sleeps, however much time the test has. Real sleeps let
 * the clocks of servers advance, so a test without sockets needs less.
 */
const realSleepMaxMs = { withSockets: 30_000, without: 3000 };

/** The time limit of a search. */
interface SearchTime {
  /** When the search began, by the real clock. */
  readonly begunAt: number;
  readonly ms: number;
  /** Tells the user how to give the search more time. */
  readonly fix: string;
}

function searchTime(
  { timeMaxMs }: InterleavingOptions,
  timeout: TestTimeout | undefined,
  calledAt: number,
): SearchTime {
  if (timeMaxMs === undefined && timeout !== undefined) {
    return { begunAt: calledAt, ms: timeShare * timeout.leftMs, fix: timeout.fix };
  }
  const ms = timeMaxMs ?? timeDefaultMs;
  const longer = longerTime(ms);
  const fits =
    timeout === undefined || timeShare * timeout.leftMs > Number(longer.replace('_', ''));
  const fix = fits ? `pass { timeMaxMs: ${longer} }` : `leave out timeMaxMs, and ${timeout.fix}`;
  return { begunAt: realTime(), ms, fix };
}

class InterleavingSearch {
  readonly #options: InterleavingOptions;
  readonly #time: SearchTime;
  readonly #failures: Failures;
  readonly #runner: ScheduleRunner;
  readonly #repeated: ReturnType<typeof decodeSchedule> | undefined;
  /**
   * The last moment at which a schedule may begin, and the end of the search, by the real clock.
   */
  readonly #lastBeginAt: number;
  readonly #endsAt: number;
  /**
   * The number of finished schedules, and their total duration without the first schedule, which is
   * unusually slow.
   */
  readonly #tried = { count: 0, laterMs: 0 };
  #randomCount = 0;
  #freeCount = 0;
  #freeWanted: number;
  /** Creates the error for a failure that has been found and is still being shrunk. */
  #found: (() => InterleavingError) | undefined;

  constructor(
    test: (world: World) => Promise<void>,
    options: InterleavingOptions,
    time: SearchTime,
  ) {
    const { kills = 0, lostReplies = 0, redeliveries = 0, pauses = [] } = options;
    const { preemptionsMax = 2, ignorePorts = [], freeRuns = 50, schedule } = options;
    this.#options = options;
    this.#time = time;
    this.#lastBeginAt = time.begunAt + beginningShare * time.ms;
    this.#endsAt = time.begunAt + Math.max(time.ms, timeMinMs);
    this.#freeWanted = freeRuns;
    this.#failures = { kills, lostReplies, redeliveries, pauses };
    this.#repeated = schedule && decodeSchedule(schedule);
    this.#runner = new ScheduleRunner(test, {
      failures: this.#failures,
      preemptionsMax,
      ignorePorts,
      format: this.#repeated?.format ?? latestFormat,
    });
    // By default, the first schedule may take all of the test's time: it loads code and opens
    // connections.
    if (options.timeMaxMs !== undefined) this.#runner.endsAt = this.#endsAt;
  }

  close(): void {
    this.#runner.close();
  }

  /**
   * What to report if the test times out now: the failure found so far, or else a sentence on the
   * search's progress.
   */
  get progress(): string | Error {
    return this.#found?.() ?? this.#runner.progress;
  }

  async run(): Promise<number> {
    const { preemptionsMax = 2, report = ({ text }) => console.info(text) } = this.#options;
    const runner = this.#runner;
    const search = new SystematicSearch((start) => this.#try(beginningWith(start)), preemptionsMax);
    let endedBy: InterleavingResult['endedBy'] = 'time';
    try {
      if (this.#repeated !== undefined) {
        await this.#try(beginningWith(this.#repeated.choices));
        return 1;
      }
      endedBy = await this.#runSystematic(search);
      if (!runner.hasSteps) throw noSteps(runner.notes);
      // A single task that makes its calls in sequence has no requests that could overlap.
      if (
        search.count === 1 &&
        endedBy === 'all schedules' &&
        !search.isBounded &&
        !runner.usesSockets
      )
        this.#freeWanted = 0;
      await this.#runRandom(search, endedBy);
      await this.#runFreely();
      await this.#runHeadStarts();
    } catch (error) {
      if (!(error instanceof TimeOver)) throw error;
      this.#throwUnlessPassed(error);
    }
    const result = this.#resultOf(search, endedBy);
    if (this.#options.complete === true && !result.isComplete) throw new Error(result.text);
    report(result);
    return result.schedules;
  }

  /**
   * Handles a schedule that ran out of time. The test only fails if a failure was already found, no
   * schedule has passed, or the schedule seems stuck.
   */
  #throwUnlessPassed({ progress, durationMs }: TimeOver): void {
    if (this.#found !== undefined) throw this.#found();
    const { begunAt, fix } = this.#time;
    const isStuck = durationMs > Math.max((this.#endsAt - begunAt) / 2, 2 * timeMinMs);
    if (this.#runner.hasPassed && this.#repeated === undefined && !isStuck) return;
    throw new Error(
      `Time ran out after one schedule had run for ${(durationMs / 1000).toFixed(1)} s. ${progress}\n  Fix: if it is only slow, ${fix}.`,
    );
  }

  #resultOf(search: SystematicSearch, endedBy: InterleavingResult['endedBy']): InterleavingResult {
    const { usesSockets, notes } = this.#runner;
    const { begunAt, fix } = this.#time;
    const freeRuns = { count: this.#freeCount, wanted: this.#freeWanted };
    const lacksFreeRuns = usesSockets && freeRuns.count < Math.min(freeRuns.wanted, freeRunsMin);
    return interleavingResult({
      schedules: Math.max(1, search.count + this.#randomCount),
      randomCount: this.#randomCount,
      freeRuns: usesSockets ? freeRuns : undefined,
      timeFix: fix,
      seconds: (realTime() - begunAt) / 1000,
      endedBy,
      preemptionsMax: this.#options.preemptionsMax ?? 2,
      failures: this.#failures,
      notes: [
        ...notes,
        ...(search.isRepeatable ? [] : [notRepeatable]),
        ...(lacksFreeRuns && endedBy !== 'time' && search.isRepeatable
          ? [fewFreeRuns(freeRuns.count, fix)]
          : []),
      ],
    });
  }

  /** The mean time of a schedule, in milliseconds. */
  get #scheduleMs(): number {
    const { count, laterMs } = this.#tried;
    return laterMs / Math.max(1, count - 1);
  }

  /** The time at which to stop running schedules, so that enough time is left for free runs. */
  get #schedulesEndAt(): number {
    // A free run may take longer than a schedule, because its short timers follow the real clock.
    const count = Math.min(this.#freeWanted, this.#runner.usesSockets ? Infinity : equalRunsMax);
    const neededMs = 1.5 * count * this.#scheduleMs;
    const shareMs = freeShareMax * this.#time.ms;
    const { sleptMs = 0 } = this.#runner;
    const isSlept = count > 0 && sleptMs <= Math.min(shareMs, this.#realSleepMaxMs);
    return this.#lastBeginAt - Math.min(neededMs + (isSlept ? 1.2 * sleptMs : 0), shareMs);
  }

  get #realSleepMaxMs(): number {
    return realSleepMaxMs[this.#runner.usesSockets ? 'withSockets' : 'without'];
  }

  /**
   * Until when the first free run really sleeps, so that the clocks of servers advance too. 0 if
   * there is no time for its sleeps.
   */
  get #sleepsUntil(): number {
    const othersMs = 1.5 * Math.min(this.#freeWanted, freeRunsMin) * this.#scheduleMs;
    const leftMs = Math.min(this.#lastBeginAt - othersMs - realTime(), this.#realSleepMaxMs);
    return this.#freeCount === 0 && (this.#runner.sleptMs ?? 0) < leftMs ? realTime() + leftMs : 0;
  }

  async #runSystematic(search: SystematicSearch): Promise<InterleavingResult['endedBy']> {
    const { schedulesMax = Infinity, runs } = this.#options;
    const { begunAt } = this.#time;
    while (search.pendingCount > 0) {
      if (search.count === schedulesMax) return 'schedulesMax';
      const usedMs = realTime() - begunAt;
      const allowedMs = this.#schedulesEndAt - begunAt;
      const yields = runs !== 0 && usedMs > (1 - randomShare) * allowedMs;
      const neededMs = yields ? this.#scheduleMs * search.pendingCount : 0;
      if (search.count > 0 && usedMs + neededMs >= allowedMs) return 'time';
      await search.runNext();
    }
    return 'all schedules';
  }

  async #runRandom(
    { isBounded }: SystematicSearch,
    endedBy: InterleavingResult['endedBy'],
  ): Promise<void> {
    const { runs = 100, seed = 1 } = this.#options;
    const countMax = endedBy === 'time' && runs > 0 ? Infinity : isBounded ? runs : 0;
    while (this.#randomCount < countMax && realTime() < this.#schedulesEndAt) {
      await this.#try(randomChoice(seed + this.#randomCount));
      this.#randomCount += 1;
    }
  }

  /**
   * Runs the test repeatedly with overlapping requests instead of a schedule. Throws if the test
   * fails.
   */
  async #runFreely(): Promise<void> {
    const runner = this.#runner;
    const orders = new Map<string, number>();
    while (this.#freeCount < this.#freeWanted && realTime() < this.#lastBeginAt) {
      const { choices } = this.#requirePassed(
        await runner.runFreely(this.#freeCount, this.#sleepsUntil),
      );
      this.#freeCount += 1;
      if (runner.usesSockets) continue;
      const order = choices
        .flatMap(({ candidates }) => candidates.map(({ action }) => actingTask(action).index))
        .join();
      orders.set(order, (orders.get(order) ?? 0) + 1);
      if (orders.get(order) === equalRunsMax && orders.size <= 2) return;
    }
  }

  /**
   * Looks for races in memory with further free runs, each of which gives a task a head start.
   * Throws if the test fails.
   */
  async #runHeadStarts(): Promise<void> {
    for (const headStart of this.#runner.headStarts.slice(0, this.#freeWanted)) {
      if (realTime() >= this.#lastBeginAt) return;
      this.#requirePassed(await this.#runner.runFreely(0, 0, headStart));
    }
  }

  #requirePassed(freeRun: ScheduleOutcome): ScheduleOutcome {
    const { failure, events } = freeRun;
    if (failure === undefined) return freeRun;
    const { error } = failure;
    const race = { error, events, failures: this.#failures, notes: this.#runner.notes };
    hideOwnFrames(error);
    throw new InterleavingError(raceText({ ...race, schedule: 'free run' }, shareText), [], error);
  }

  /** Runs one schedule. Throws if the test fails in it. */
  async #try(choose: Choose): Promise<readonly Decision[]> {
    const runner = this.#runner;
    const begunAt = realTime();
    const outcome = await runner.run(choose);
    if (outcome.failure === undefined) {
      if (this.#tried.count > 0) this.#tried.laterMs += realTime() - begunAt;
      this.#tried.count += 1;
      runner.endsAt = this.#endsAt;
      if (this.#repeated === undefined) await runner.findSavedFunctions(choose);
      return outcome.choices;
    }
    this.#found = this.#errorOf(outcome, outcome.failure.error, true);
    const isRepeated = this.#repeated !== undefined;
    const shortest = isRepeated ? outcome : await runner.shortened(outcome, this.#lastBeginAt);
    const again = await runner.withCallSites(shortest);
    // A hang's error has the source lines of its tasks only in the rerun with call sites. Other
    // errors have better stacks in the original run.
    const isHang = again.failure?.error instanceof HangError;
    const error = (isHang ? again : shortest).failure?.error;
    const repeats = again.failure !== undefined;
    throw this.#errorOf(repeats ? again : shortest, error, repeats)();
  }

  /**
   * Returns a function that creates the error. Creating the error writes an HTML file, so it is
   * deferred until needed.
   */
  #errorOf(outcome: ScheduleOutcome, error: unknown, repeats: boolean): () => InterleavingError {
    return () => {
      const schedule = this.#options.schedule ?? encodeSchedule(takenIn(outcome));
      const notes = this.#runner.notes;
      const race = { error, events: outcome.events, failures: this.#failures, notes };
      const text = raceText({ ...race, schedule: repeats ? schedule : undefined }, shareText);
      hideOwnFrames(error);
      return new InterleavingError(text, schedule, error);
    };
  }
}
