import { AwaitedLines } from '../races/awaited-line.ts';
import { hideOwnFrames } from '../races/diagram.ts';
import { VirtualClock } from '../races/clock.ts';
import {
  raceText,
  interleavingResult,
  noSteps,
  notAwaited,
  oneConnection,
  outsideAwait,
  outsideCall,
  poolTransaction,
  serverClock,
  SetupError,
  type InterleavingResult,
} from '../races/explain.ts';
import { shareText } from './shared-page.ts';
import { BlockingThreshold } from '../races/blocking-threshold.ts';
import { onClientWrite } from '../races/real-server.ts';
import {
  Schedule,
  StuckError,
  type Decision,
  type Failures,
  type Option,
} from '../races/schedule.ts';
import { randomChoice, searchSchedules } from '../races/search.ts';
import { controlTimers, realTime, useClock } from '../races/timers.ts';
import { recordPlaces } from '../races/task.ts';
import { ScheduledWorld, type World } from '../races/world.ts';
import { ClientWrapper } from '../races/wrap.ts';
import { currentTimeoutMs, withinTimeout } from './test-timeout.ts';

/** The options of {@link expectEveryInterleaving}. Each failure is tried at every step, in every schedule. */
export interface InterleavingOptions {
  /**
   * How many tasks are killed, as by `kill -9`: neither `catch` nor `finally` runs, and their transactions roll back.
   * Default: 0.
   */
  readonly kills?: number;
  /** How many calls take effect and then reject with `ECONNRESET`. Default: 0. */
  readonly lostReplies?: number;
  /** How many tasks run twice, as a webhook that is delivered again. Default: 0. */
  readonly redeliveries?: number;
  /**
   * Times for which everything stands still between two steps, in milliseconds, so that leases expire. Only for clients that
   * follow `Date`, such as PGlite and ioredis-mock. Default: none.
   */
  readonly pauses?: readonly number[];
  /** How often a schedule may interrupt a task that could go on, in the systematic part. Default: 2. */
  readonly preemptionsMax?: number;
  /** The maximum number of systematic schedules. Default: no limit but the time. */
  readonly schedulesMax?: number;
  /** When to stop trying, in milliseconds. Default: four fifths of the test's timeout; 10 seconds if it has none. */
  readonly timeMaxMs?: number;
  /** The number of random schedules after the systematic ones. Default: 100. */
  readonly runs?: number;
  /** The seed of the random schedules. Default: 1. */
  readonly seed?: number;
  /** Repeats one schedule, as the error of a failure shows it. */
  readonly schedule?: readonly number[];
  /** Gets the result, instead of the console. */
  readonly report?: (result: InterleavingResult) => void;
}

/** The error by which a test fails, with a chart of what happened. */
export class InterleavingError extends Error {
  override readonly name = 'InterleavingError';
  /** Repeats the failure as the option `schedule`. */
  readonly schedule: readonly number[];

  constructor(message: string, schedule: readonly number[], cause: unknown) {
    super(message, { cause });
    this.schedule = schedule;
    hideOwnFrames(this);
  }
}

/**
 * Runs a test in every order in which its tasks can make their calls, with up to two preemptions, and then in random ones.
 *
 * Most races need one or two preemptions. The search ends before the test's timeout, and prints how far it came.
 *
 * @param test - Called once for each schedule. It must set up everything from scratch.
 * @returns The number of schedules.
 * @throws InterleavingError with the failure that has the fewest preemptions and failures.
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
  const search = new InterleavingSearch(test, options);
  try {
    return await withinTimeout(
      () => search.progress,
      () => search.run(),
    );
  } finally {
    search.close();
  }
}

/** The time after which a search ends, as a share of the test's timeout: the last schedule needs the rest. */
const timeShare = 0.8;
/** The same for a test without a timeout, in milliseconds. */
const timeDefaultMs = 10_000;
/** How many schedules are repeated because a task went on at an unexpected moment. */
const repeatsMax = 10;

/** What happened in one schedule. */
interface Outcome {
  readonly choices: readonly Decision[];
  readonly failure: { readonly error: unknown } | undefined;
}

type Choose = (options: readonly Option[], choice: number) => number;

class InterleavingSearch {
  readonly #test: (world: World) => Promise<void>;
  readonly #options: InterleavingOptions;
  readonly #failures: Failures;
  readonly #patience = new BlockingThreshold();
  readonly #notes = new Set<string>();
  readonly #clients: ClientWrapper;
  readonly #unwatch: () => void;
  readonly #restoreTimers = controlTimers();
  #schedule: Schedule | undefined;
  #stepCount = 0;
  #repeats = 0;
  /** Whether a call turned out to be asynchronous, and so a step, when it had begun already. */
  #hasLearned = false;
  /** Whether a client is PGlite. */
  #hasOneConnection = false;

  constructor(test: (world: World) => Promise<void>, options: InterleavingOptions) {
    this.#test = test;
    this.#options = options;
    const { kills = 0, lostReplies = 0, redeliveries = 0, pauses = [] } = options;
    this.#failures = { kills, lostReplies, redeliveries, pauses };
    this.#clients = new ClientWrapper({
      wrapped: (client) => {
        this.#hasOneConnection ||= 'execProtocolRaw' in client;
      },
      learned: () => {
        this.#hasLearned = true;
      },
      poolTransaction: () => this.#schedule?.fail(poolTransaction()),
      outsideCall: (label) => {
        if (this.#schedule?.isRunning === true) this.#notes.add(outsideCall(label()));
      },
    });
    this.#unwatch =
      pauses.length > 0
        ? onClientWrite(() => this.#schedule?.fail(serverClock()))
        : () => undefined;
  }

  close(): void {
    this.#restoreTimers();
    this.#clients.restore();
    this.#unwatch();
  }

  /** How far it is, if the test's timeout ends it. */
  get progress(): string {
    const tasks = this.#schedule?.running.map(({ name }) => name).join(', ') ?? '';
    return tasks === ''
      ? 'The test itself waits for something.'
      : `These tasks still run: ${tasks}.`;
  }

  async run(): Promise<number> {
    const { preemptionsMax = 2, schedulesMax = Infinity, runs = 100, seed = 1 } = this.#options;
    const { schedule, report = ({ text }) => console.info(text) } = this.#options;
    if (schedule !== undefined) {
      await this.#try(beginningWith(schedule));
      return 1;
    }
    const timeoutMs = await currentTimeoutMs();
    const { timeMaxMs = timeoutMs === undefined ? timeDefaultMs : timeShare * timeoutMs } =
      this.#options;
    const begunAt = realTime();
    const endsAt = begunAt + timeMaxMs;
    const coverage = await searchSchedules((choices) => this.#try(beginningWith(choices)), {
      preemptionsMax,
      schedulesMax,
      endsAt,
    });
    if (this.#stepCount === 0) throw noSteps();
    let randomCount = 0;
    while (coverage.isBounded && randomCount < runs && realTime() < endsAt) {
      await this.#try(randomChoice(seed + randomCount));
      randomCount += 1;
    }
    const seconds = (realTime() - begunAt) / 1000;
    const bounds = { ...this.#failures, preemptionsMax };
    report(interleavingResult(coverage, { randomCount, seconds, bounds, notes: [...this.#notes] }));
    return coverage.schedules + randomCount;
  }

  /** Runs one schedule. Throws if the test fails in it. */
  async #try(choose: Choose): Promise<readonly Decision[]> {
    const outcome = await this.#runOnce(choose);
    const { failure } = outcome;
    if (failure === undefined) return outcome.choices;
    if (failure.error instanceof SetupError) throw failure.error;
    const { choices, error } = await this.#explained(await this.#shortened(outcome));
    const schedule = takenIn(choices);
    while (schedule.at(-1) === 0) schedule.pop();
    const text = raceText(error, choices, { ...this.#failures, schedule }, shareText);
    hideOwnFrames(error);
    throw new InterleavingError(text, schedule, error);
  }

  async #runOnce(choose: Choose): Promise<Outcome> {
    const clock = new VirtualClock();
    useClock(clock);
    const schedule = new Schedule({
      failures: this.#failures,
      clock,
      patience: this.#patience,
      choose,
    });
    this.#schedule = schedule;
    this.#hasLearned = false;
    let failure: Outcome['failure'];
    try {
      await Promise.race([
        this.#test(new ScheduledWorld(schedule, this.#clients)),
        schedule.failure,
      ]);
      if (schedule.running.length > 0) throw notAwaited(schedule.running);
    } catch (error) {
      failure = { error };
    } finally {
      await schedule.end();
    }
    const { choices, isUnplanned } = schedule;
    if (isUnplanned) this.#repeats += 1;
    if (this.#hasLearned || (isUnplanned && this.#repeats <= repeatsMax)) {
      return this.#runOnce(choose);
    }
    this.#stepCount += schedule.stepCount;
    if (this.#hasOneConnection && choices.some(beginsTransaction)) this.#notes.add(oneConnection);
    return { choices, failure };
  }

  /** Leaves out the interruptions that a failure doesn't need. */
  async #shortened(failed: Outcome): Promise<Outcome> {
    let shortest = failed;
    for (let index = failed.choices.length - 1; index >= 0; index -= 1) {
      const taken = takenIn(shortest.choices);
      if ((taken[index] ?? 0) === 0) continue;
      const other = await this.#runOnce(beginningWith(taken.with(index, 0)));
      if (other.failure !== undefined) shortest = other;
    }
    return shortest;
  }

  /** Repeats a failure to find the lines of code. */
  async #explained(failed: Outcome): Promise<{ choices: readonly Decision[]; error: unknown }> {
    const { choices, failure } = failed;
    const error = failure?.error;
    const lines = new AwaitedLines();
    const isOutside = error instanceof StuckError && error.outside.length > 0;
    recordPlaces(true);
    if (isOutside) lines.start();
    try {
      const again = await this.#runOnce(beginningWith(takenIn(choices)));
      if (isOutside)
        throw outsideAwait(error.outside.map(({ name }) => ({ name, line: lines.of(name) })));
      return again.failure === undefined ? { choices, error } : { choices: again.choices, error };
    } finally {
      lines.stop();
      recordPlaces(false);
    }
  }
}

function beginningWith(choices: readonly number[]): Choose {
  return (_, choice) => choices[choice] ?? 0;
}

function takenIn(choices: readonly Decision[]): number[] {
  return choices.map(({ taken }) => taken);
}

function beginsTransaction({ options, taken }: Decision): boolean {
  const action = options[taken]?.action;
  return (
    action?.kind === 'begin' &&
    /^(?:query |exec )?(?:begin|transaction)\b/i.test(action.call.label())
  );
}
