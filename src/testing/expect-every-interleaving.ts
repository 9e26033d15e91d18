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

/** The options of {@link expectEveryInterleaving}. Each failure is tried at every step, in every schedule. */
export interface InterleavingOptions {
  /**
   * How many tasks are killed, as by `kill -9`: their real connections close, and nothing that they do afterwards reaches a
   * server or a wrapped client. A fake stays as it is, unless it uses `onKill`. Default: 0.
   */
  readonly kills?: number;
  /** How many requests or calls take effect and then fail with `ECONNRESET`. Default: 0. */
  readonly lostReplies?: number;
  /** How many tasks run twice, as a webhook that is delivered again. Default: 0. */
  readonly redeliveries?: number;
  /**
   * Times that pass while all tasks are suspended, in milliseconds, so that leases expire. `Date`, timers and the lifetimes of
   * Redis keys follow, and so does `now()` in SQL. The result names a request whose clock can't. Default: none.
   */
  readonly pauses?: readonly number[];
  /** How often a schedule may interrupt a task that could go on, in the systematic part. Default: 2. */
  readonly preemptionsMax?: number;
  /** The maximum number of systematic schedules. Default: no limit but the time. */
  readonly schedulesMax?: number;
  /**
   * When the search ends, even in the middle of a schedule, in milliseconds. The first schedule gets at least a second.
   * Default: four fifths of the test's timeout; 10 seconds if it has none.
   */
  readonly timeMaxMs?: number;
  /** The number of random schedules after the systematic ones. Default: 100. */
  readonly runs?: number;
  /** The number of runs in which requests overlap, as in a bare `Promise.all`, for races inside a server. Default: 50. */
  readonly freeRuns?: number;
  /** The seed of the random schedules. Default: 1. */
  readonly seed?: number;
  /** Repeats one schedule, as the error of a failure shows it. */
  readonly schedule?: readonly number[];
  /** Whether a search that is not complete fails. Default: false. */
  readonly complete?: boolean;
  /** Ports whose traffic is not scheduled, such as that of a log collector. Default: none. */
  readonly ignorePorts?: readonly number[];
  /** Gets the result, instead of the console. */
  readonly report?: (result: InterleavingResult) => void;
}

/** The error by which a test fails, with a diagram of what happened. */
export class InterleavingError extends Error {
  override readonly name = 'InterleavingError';
  /** Repeats the failure as the option `schedule`. Empty if it happened in a free run. */
  readonly schedule: readonly number[];

  constructor(message: string, schedule: readonly number[], cause: unknown) {
    super(message, { cause });
    this.schedule = schedule;
    hideOwnFrames(this);
  }
}

/**
 * Runs a test once for each order of its tasks' steps that has up to two preemptions, then in random orders, and then
 * with requests that overlap.
 *
 * A step is a request to PostgreSQL, MySQL, Redis, MongoDB or an HTTP server, or a call of a wrapped client. The search ends
 * before the test's timeout, and prints whether it was complete.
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

/** The time after which a search ends, as a share of the test's timeout. */
const timeShare = 0.8;
/** The same for a test without a timeout, in milliseconds. */
const timeDefaultMs = 10_000;
/** A search with less time couldn't tell whether the test passes at all. */
const timeMinMs = 1200;
/** The share of its time in which a search begins schedules: the last one needs the rest. */
const beginningShare = 0.9;
/** The share of the schedules' time that goes to random ones if the systematic ones won't finish. */
const randomShare = 0.25;
/** The most that free runs take from the schedules' time. */
const freeShareMax = 0.4;
/** A search with time for fewer free runs is not complete. */
const freeRunsMin = 10;
/** Without sockets, free runs end when so many have had the same order. */
const equalRunsMax = 5;
/** The longest real sleep, however much time a test has. Without sockets, hardly any other clock is left to find. */
const realSleepMaxMs = { withSockets: 30_000, without: 3000 };

/** The time of a search. */
interface SearchTime {
  /** By the real clock. */
  readonly begunAt: number;
  readonly ms: number;
  /** How to get more. */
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
  /** The last moment at which a schedule may begin, and the end of the search, by the real clock. */
  readonly #lastBeginAt: number;
  readonly #endsAt: number;
  /** The schedules that have ended, and the time that those after the first, which is slow, have taken. */
  readonly #tried = { count: 0, laterMs: 0 };
  #randomCount = 0;
  #freeCount = 0;
  #freeWanted: number;
  /** A failure that is still being explained. */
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
    // By default, the first schedule may take all of the test's time: it loads code and opens connections.
    if (options.timeMaxMs !== undefined) this.#runner.endsAt = this.#endsAt;
  }

  close(): void {
    this.#runner.close();
  }

  /** How far it is, or what it has found, if the test's timeout ends it. */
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
      // One task that makes one call after the other has nothing to overlap.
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

  /** A schedule that the end of the time interrupts is just one that wasn't tried, unless it is the only one, or stuck. */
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

  /** When the schedules have to leave the rest of the time to the free runs. */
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

  /** Until when the first free run sleeps for real, so that every server's clock keeps up. 0 if its sleeps don't fit. */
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

  /** Throws if the test fails in a free run. */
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

  /** Further free runs, for races in memory. Throws if the test fails in one. */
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
    // The tasks of a hang know their lines only in the repetition. Other errors have better stacks without it.
    const isHang = again.failure?.error instanceof HangError;
    const error = (isHang ? again : shortest).failure?.error;
    const repeats = again.failure !== undefined;
    throw this.#errorOf(repeats ? again : shortest, error, repeats)();
  }

  /** Makes the error only on demand, because that saves a page. */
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
