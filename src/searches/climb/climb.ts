/**
 * The main loop of the climb, which divides the work among tasks such as raising numbers and
 * looking for livelocks. See `docs/how-it-works/12-choosing-searches.md`.
 */
import type { Pausable } from '../../engine/explore/pausable.ts';
import { comesBeforeTick } from '../../engine/verdict/time.ts';
import { System } from '../../engine/system/system.ts';
import { goalSearchOf } from '../../engine/verdict/always-reachable.ts';
import type { GoalSearch } from '../../engine/verdict/goal-search.ts';
import type { CutOff, PropertyResult } from '../../engine/verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { CeilingSearch } from './ceiling.ts';
import { Climber } from './climber.ts';
import { HighestRecords } from './highest-records.ts';
import { cheapestOf, type MeasureHistory } from './record-histories.ts';
import { LivelockSearch } from './livelock.ts';
import { otherStimuli, probe, searchQuietly } from './quiet-search.ts';
import type { Region } from './regions.ts';
import { CheckedRuns, type LinkedRun } from './checked-runs.ts';
import { SampledStimuli } from './sampled-stimuli.ts';
import { Streaks } from './streaks.ts';
import { justAfterFault, released, type RunStrategy } from './run-strategies.ts';
import type { ConfirmedGrowth } from '../growth.ts';
import { once } from '../outcome.ts';
import { sourcesOf } from './growth-sources.ts';

/** Options that restrict what a climb looks for, and how far it goes. */
export interface ClimbOptions {
  /**
   * Limits the climb to one purpose. By default, a climb looks for growth, livelocks and all other
   * violations.
   */
  readonly only?: 'growth' | 'livelocks' | undefined;
  /** If set, the climb only tries to make this field of a context grow, such as `log of server`. */
  readonly field?: string;
  /** The maximum number of timeouts and stimuli in a run. */
  readonly eventsMax?: number | undefined;
  /**
   * Whether the model has few states at each depth, so that a search could finish even if a number
   * counts into the thousands.
   */
  readonly isNarrow?: boolean;
}

/** Limits on the work of a climb, in estimated microseconds. */
const workFor = {
  whole: 6_000_000,
  /**
   * The work after which a climb that only looks for livelocks ends. Any climb reports that nothing
   * grows (`isFlat`) if no number has risen far after this much work.
   */
  flat: 300_000,
  /**
   * Extra work after the limit `whole`, to explore the states in which a number is at a low
   * maximum, such as the last of 12 retries.
   */
  lowCeilings: 1_000_000,
};
/**
 * A task of the climb is urgent if it may be near an answer, such as one that raises a number that
 * keeps rising. Only this fraction of its work counts toward the task's share and the climb's
 * limit.
 */
const urgentFactor = 0.2;

/**
 * A threshold is a value at which a chart starts to act differently, such as a full batch of 100
 * requests. For each threshold, `#overtake` makes this many attempts to reach it while a message
 * from the start of the run is still in flight.
 */
const overtakingsMax = 6;

/** The climb lets at most this many ticks pass to raise a duration that a process stores. */
const durationTicksMax = 4096;

/**
 * When the climb lets time pass, it allows this many steps per tick, for the steps that must come
 * before a tick.
 */
const stepsPerTickMax = 4;

/**
 * The work charged each time a task of the climb is run, so that a task that finds nothing to do
 * isn't chosen forever.
 */
const workPerTurn = 20;
/**
 * The climb explores the states after each threshold (a region) in turn. A region that has no state
 * to continue from is charged this much work, so that other regions get their turn.
 */
const emptyRegionWork = 1000;
/**
 * The chance that a run holds some steps back, such as the delivery of one message. `nearStart`
 * applies to random runs that haven't crossed any threshold, such as a full batch, and `onApproach`
 * to runs that repeat the steps to a threshold.
 */
const holdChance = { nearStart: 0.4, onApproach: 0.3 };
/**
 * `#tryFaultsFromRecord` injects faults into runs that have raised a number far. Runs that already
 * have a fault or held-back steps get this many times less of that work.
 */
const disturbedFaultRunCost = 6;
/**
 * Every second run of `#tryFaultsFromRecord` starts from a state in which a number has one of its
 * highest values so far. This is how many of the highest values it picks from.
 */
const latestRecordsCount = 3;
/**
 * After a run has repeated the steps that lead to a threshold, such as the 25th retry, this many
 * short random runs start from its end.
 */
const runsAfterApproach = 3;
/**
 * `#overtake` starts from a run with fewer steps than this, in which a message is in flight or a
 * fault has occurred.
 */
const earlyStepsMax = 10;
/**
 * A threshold, such as a full batch, counts as reached by stimuli alone if more than this share of
 * the steps that lead to it are stimuli or timeouts.
 */
const eventShareMin = 0.9;
/**
 * After more than this many runs in a row have failed to raise a number, the number is taken to be
 * at its maximum.
 */
const failuresAtCeiling = 3;

/**
 * One activity of the climb, such as raising a number or looking for a livelock. The tasks that are
 * due get work in proportion to their shares.
 */
interface Task {
  readonly share: number;
  readonly once: () => Pausable<unknown>;
  readonly isDue: () => boolean;
  readonly isUrgent?: () => boolean;
}

/**
 * Looks beyond the bound of a search, with short random runs that go on from the states in which a
 * number, such as the length of a log, was higher than ever before. It finds values that keep
 * growing, bugs that need a high value (a threshold), and livelocks in which no state repeats. It
 * proves nothing: see ADR 33.
 *
 * The result is the same each time, and doesn't depend on when the caller pauses.
 */
export class Climb {
  readonly runs: CheckedRuns;
  /** The work of the climb so far, in about microseconds. It is counted, not timed. */
  work = 0;
  #countedWork = 0;
  readonly #options: ClimbOptions;
  readonly #climber: Climber;
  readonly #ceiling: CeilingSearch;
  readonly #waits: readonly LivelockSearch[];
  readonly #hasOnlyGoals: boolean;
  /** The numbers that the climb has already tried to raise by letting time pass. */
  readonly #delayed = new Set<MeasureHistory>();
  readonly #probed = new WeakSet();
  readonly #tasks: readonly (Task & {
    countedWork: number;
    rest?: Pausable<unknown> | undefined;
  })[];

  constructor(model: Model, options: ClimbOptions = {}) {
    this.#options = options;
    const { only, eventsMax, isNarrow } = options;
    const properties = only === 'growth' ? {} : model.properties;
    // Turn off aging, which shifts stored times so that more states become equal. Aging helps a
    // search that stores all states, but the climb only takes single runs.
    const ageless = { ...model, ...(model.clocks && { clocks: {} }), properties };
    const stimuli = new SampledStimuli(ageless);
    // The main search already computes the first local steps twice to check that the charts are
    // pure, so the climb skips that check.
    const system = new System(stimuli.model, { recheckFirst: 0 });
    this.runs = new CheckedRuns(system, { eventsMax, stimuli });
    this.#climber = new Climber(this.runs);
    this.#ceiling = new CeilingSearch(this.#climber, isNarrow);
    this.#waits = this.runs.goals.map((goal) => new LivelockSearch(this.#climber, goal));
    this.#hasOnlyGoals =
      this.#waits.length > 0 && this.#waits.length === Object.keys(properties).length;
    const tasks = [...this.#commonTasks(), ...(only === undefined ? this.#tasksForBugs() : [])];
    this.#tasks = tasks.map((task) => ({ ...task, countedWork: 0 }));
  }

  #commonTasks(): readonly Task[] {
    const isDue = () => this.#hasWork;
    const ceiling = this.#ceiling;
    return [
      { share: 1, isDue, once: () => this.#explore(this.#climber.regions.start) },
      { share: 3, isDue, once: () => this.#raiseCheapest(false) },
      { share: 3, isDue, once: () => this.#raiseCheapest(true) },
      {
        share: 2,
        once: () => ceiling.raiseLeader(),
        isDue: () =>
          (ceiling.isFollowing && !this.#isFocusedOnWait && !this.#hasOnlyLivelocks) ||
          (ceiling.isRising && (!ceiling.growing || isDue())),
        isUrgent: () => true,
      },
      ...this.#waits.map((wait) => ({
        share: 3 / this.#waits.length,
        once: () => wait.prolongOne(),
        isDue: () => wait.isOpen && (wait.isBusy || isDue()),
        isUrgent: () => wait.isUnusual,
      })),
    ];
  }

  #tasksForBugs(): readonly Task[] {
    const isDue = () => this.#hasWork;
    const { system } = this.runs;
    const traps = Object.entries(system.stateSlots.model.properties).flatMap(([name, property]) =>
      hasTrait(property, 'needsGoalSearch')
        ? { name, search: goalSearchOf(system, name, property) }
        : [],
    );
    const tops = new HighestRecords(this.#climber);
    const lowTop = () => tops.leastExploredLow(this.#histories);
    const streaks = new Streaks(this.#climber, this.#waits);
    return [
      { share: 2, isDue, once: () => streaks.extendOne(), isUrgent: () => streaks.isGrowing },
      { share: 1, isDue, once: () => this.#searchQuietlyFarOut() },
      { share: 3, isDue: () => isDue() && !!this.#unprobed, once: () => this.#probeNext() },
      { share: 1, isDue, once: () => this.#tryFaultsFromRecord() },
      { share: 2, isDue, once: () => this.#explore() },
      { share: 2, isDue, once: () => this.#approachAgain() },
      {
        share: 2,
        isDue: () => isDue() && this.#regionsToOvertake.length > 0,
        once: () => this.#overtake(),
        isUrgent: () => true,
      },
      { share: 2, isDue, once: () => this.#stayAtCeiling(tops) },
      {
        share: 2,
        isDue: () => !isDue() && this.#isBelow(workFor.whole + workFor.lowCeilings) && !!lowTop(),
        once: () => tops.revisit(lowTop()!),
      },
      { share: 2, isDue: () => !!this.#undelayed, once: () => this.#delay(this.#undelayed!) },
      ...traps.map(({ name, search }) => ({
        share: 1 / traps.length,
        isDue,
        once: () => this.#lookForTrap(name, search),
      })),
    ];
  }

  /**
   * Runs the tasks of the climb until they have done about `work` more work, in estimated
   * microseconds.
   */
  advance(work: number): void {
    const end = this.work + work;
    while (this.work < end) {
      const task = cheapestOf(this.#tasks, (one) =>
        one.isDue() ? one.countedWork / one.share : Infinity,
      );
      if (task === undefined) return;
      const before = this.runs.work;
      task.rest ??= task.once();
      if (task.rest.next().done === true) {
        task.rest = undefined;
        if (this.#options.only !== 'livelocks') this.#ceiling.chooseLeader(this.#histories);
      }
      const done = this.runs.work - before + workPerTurn;
      const counted = task.isUrgent?.() === true ? urgentFactor * done : done;
      this.work += done;
      this.#countedWork += counted;
      task.countedWork += counted;
    }
  }

  /** Whether no task of the climb has work left. */
  get isDone(): boolean {
    return !this.#tasks.some(({ isDue }) => isDue());
  }

  /**
   * Whether nothing seems to grow: after the work `workFor.flat`, no number has risen far, and no
   * run is being kept from a liveness goal.
   */
  get isFlat(): boolean {
    const isWaiting = this.#waits.some(({ isOpen, isBusy }) => isOpen && isBusy);
    if (this.work < workFor.flat || isWaiting || this.#undelayed) return false;
    return !this.#histories.some(({ isHigh }) => isHigh);
  }

  /**
   * The number or length that keeps growing. Undefined again if the climb later finds that it stops
   * at a maximum.
   */
  get growth(): ConfirmedGrowth | undefined {
    return this.#growthOf(this.#ceiling.growing);
  }

  /** The number or length that keeps growing, or has risen so often that it probably does. */
  get risen(): ConfirmedGrowth | undefined {
    return this.#growthOf(this.#ceiling.risen);
  }

  #growthOf(history: MeasureHistory | undefined): ConfirmedGrowth | undefined {
    if (history === undefined) return undefined;
    const isOfMessages = history.measure.source === 'count';
    return {
      ...this.#reachOf(history),
      isOfMessages,
      sources: once(() => sourcesOf(history, this.runs)),
    };
  }

  /**
   * Whether the climb is raising a number and will soon know if it keeps growing or stops at a
   * maximum.
   */
  get isRising(): boolean {
    return this.#ceiling.isRising;
  }

  /**
   * The highest values of the numbers and lengths that have risen far, the most often raised first.
   */
  get reach(): readonly Pick<ConfirmedGrowth, 'what' | 'most'>[] {
    const high = this.#histories
      .filter(
        (one) => one === this.#ceiling.growing || (one.measure.source === 'data' && one.isHigh),
      )
      .sort((one, other) => other.records.length - one.records.length);
    return high
      .filter((one) => one === high.find(({ measure }) => measure.what === one.measure.what))
      .map((one) => this.#reachOf(one));
  }

  #reachOf({ measure, top }: MeasureHistory) {
    return { what: measure.what, most: this.runs.measures.valueIn(top.run.slots, measure) };
  }

  /**
   * If a long fair run has never reached the goal of this liveness property, a trace that ends with
   * one typical repetition of that apparent livelock.
   */
  livelockOf(name: string): CutOff | undefined {
    return this.#waits.find(({ goal }) => goal.name === name)?.found;
  }

  /**
   * Makes the climb also continue the runs that were still waiting for a liveness goal when they
   * reached the bound of a search.
   */
  addSuspects(results: readonly PropertyResult[]): void {
    for (const { goal, suspects } of this.#waits)
      for (const { name, cutOff } of results)
        if (name === goal.name) suspects.push(...(cutOff?.suspects ?? []));
  }

  /**
   * Also looks for growth in numbers that rise only once in hundreds of steps. Such a number may be
   * reported as growing although it has a maximum, because the climb can't get that far.
   */
  admitSlowGrowth(): void {
    if (this.#ceiling.growing === undefined) this.#ceiling.admitSlow();
  }

  /**
   * Whether all properties are liveness properties with an apparent livelock, so that none of them
   * can pass.
   */
  get #hasOnlyLivelocks(): boolean {
    return this.#hasOnlyGoals && this.#waits.every(({ found }) => found);
  }

  /**
   * Whether most tasks of the climb are suspended, so that the work goes to a run that has stayed
   * away from a liveness goal for unusually long. That only happens once a growing number has been
   * found.
   */
  get #isFocusedOnWait(): boolean {
    return (
      this.#ceiling.growing !== undefined && this.#waits.some((one) => one.isUnusual && one.isOpen)
    );
  }

  get #hasWork(): boolean {
    return this.#isBelow(workFor[this.#options.only === 'livelocks' ? 'flat' : 'whole']);
  }

  /**
   * Whether the climb's usual tasks may go on, given a limit on work. They also stop while all work
   * goes to one suspected livelock, or once a number is known to grow and nothing else is left to
   * find.
   */
  #isBelow(work: number): boolean {
    const isAnswered = this.#options.only === 'growth' || this.#hasOnlyLivelocks;
    if (this.#isFocusedOnWait || (isAnswered && this.#ceiling.growing !== undefined)) return false;
    return this.#countedWork < work;
  }

  get #histories(): readonly MeasureHistory[] {
    const { all } = this.#climber.histories;
    const { field } = this.#options;
    return field === undefined ? all : all.filter(({ measure }) => measure.field === field);
  }

  /**
   * Takes a short random run from a state that is unlike those visited often. In the region before
   * any threshold, some runs hold steps back, such as the delivery of one message.
   */
  *#explore(region: Region = this.#climber.regions.leastExplored()): Pausable<void> {
    const { random, regions, strategies } = this.#climber;
    const drawn = region.draw(random);
    const holds = region === regions.start && random.fraction() < holdChance.nearStart;
    const start = drawn && (holds ? strategies.holding(released(drawn)) : released(drawn));
    const work =
      start === undefined ? emptyRegionWork : yield* this.#climber.wander(start, { region });
    region.work += work;
  }

  #raiseCheapest(isDisturbed: boolean): Pausable<unknown> {
    const { histories, regions } = this.#climber;
    const history = cheapestOf(this.#histories, (one) =>
      one.isDisturbed === isDisturbed ? histories.costOf(one) : Infinity,
    );
    return history === undefined ? this.#explore(regions.start) : this.#climber.raise(history);
  }

  /**
   * Takes a random run with faults, from a state in which a number that has risen far reached a new
   * highest value. Calls alternate between going through all such states from the lowest value up,
   * and picking one of the highest.
   */
  *#tryFaultsFromRecord(): Pausable<void> {
    const high = this.#histories.filter(
      ({ isHigh, measure }) => isHigh && measure.source !== 'content',
    );
    const history = cheapestOf(
      high,
      ({ faultRuns, isDisturbed }) => faultRuns.work * (isDisturbed ? disturbedFaultRunCost : 1),
    );
    if (history === undefined) return yield* this.#explore();
    const { records, faultRuns } = history;
    faultRuns.count += 1;
    const at =
      faultRuns.count % 2 === 0
        ? (faultRuns.count / 2) % records.length
        : -1 - (faultRuns.count % latestRecordsCount);
    faultRuns.work += yield* this.#climber.wander(released(records.at(at)!.run));
  }

  /**
   * Searches what happens if no more stimuli and faults occur. The search starts from a state after
   * a threshold, such as a full batch, or from the state in which a number is highest.
   */
  *#searchQuietlyFarOut(): Pausable<unknown> {
    const { random, regions } = this.#climber;
    const far = [
      ...regions.behindThresholds.map((region) => () => region.draw(random)),
      ...this.#histories.flatMap(({ isHigh, top }) => (isHigh ? () => top.run : [])),
    ];
    const run = far[Math.floor(random.fraction() * far.length)]?.();
    return yield* run ? searchQuietly(this.#climber, this.#waits, run) : this.#explore();
  }

  /**
   * Repeats the steps that led to a threshold, but starts from a different state, such as one after
   * an early fault or after another threshold.
   */
  *#approachAgain(): Pausable<unknown> {
    const climber = this.#climber;
    const { random, regions, strategies } = climber;
    const region = cheapestOf(this.#farRegions, ({ approachWork }) => approachWork);
    const drawn = regions.any().draw(random);
    if (region === undefined || drawn === undefined) return yield* this.#raiseCheapest(false);
    const start = released(drawn);
    const held = random.fraction() < holdChance.onApproach ? strategies.holding(start) : undefined;
    const strategy = strategies.imitating(region.approach!);
    const last = yield* this.#approach(region, held ?? start, strategy, 1 + random.fraction() / 2);
    for (let count = 0; count < runsAfterApproach; count += 1)
      yield* climber.wander(released(last), { region });
    return undefined;
  }

  /**
   * Repeats the stimulus that led to a threshold while a message from the start of the run is still
   * in flight, or lost. This finds bugs in which a later message, such as a full batch, overtakes
   * that message.
   */
  *#overtake(): Pausable<unknown> {
    const climber = this.#climber;
    const { random, regions, runs } = climber;
    const region = cheapestOf(
      this.#regionsToOvertake,
      ({ overtakings, depth }) => (overtakings + 1) * depth,
    )!;
    region.overtakings += 1;
    const drawEarly = (isWanted: (run: LinkedRun) => boolean) =>
      regions.start.draw(random, (run) => run.length < earlyStepsMax && isWanted(run));
    const faulty =
      region.overtakings % 2 === 0
        ? drawEarly(({ disturbance }) => !!disturbance?.fault)
        : undefined;
    const drawn = faulty ?? drawEarly((run) => runs.inFlight(run) > 0);
    if (drawn === undefined) return undefined;
    let start = justAfterFault(released(drawn));
    for (const step of otherStimuli(climber, start)) {
      const same = runs.stepsFrom(start).find(({ id }) => id === step.id);
      start = (same && runs.extend(start, same)) ?? start;
    }
    const strategy = climber.strategies.imitating(region.approach!, true);
    const last = yield* this.#approach(region, start, strategy, 1);
    return yield* searchQuietly(climber, this.#waits, last);
  }

  /**
   * Extends the run `start` by repeating the steps that led to the region's threshold, until it has
   * added `factor` times as many steps as the threshold first took. Returns the extended run.
   */
  *#approach(
    region: Region,
    start: LinkedRun,
    strategy: RunStrategy,
    factor: number,
  ): Pausable<LinkedRun> {
    let last = start;
    const goesOn = (run: LinkedRun) => {
      last = run;
      return run.length <= start.length + factor * region.depth;
    };
    region.approachWork += yield* this.#climber.walk(start, strategy, { goesOn });
    return last;
  }

  /**
   * The thresholds, such as a batch of 100 requests, that are far from the start and that a run
   * reaches almost by stimuli and timeouts alone. Each is given by its region, the states that
   * follow it. Those that `#overtake` has tried `overtakingsMax` times are left out.
   */
  get #regionsToOvertake(): readonly Region[] {
    return this.#farRegions.filter(
      ({ overtakings, approach, depth }) =>
        overtakings < overtakingsMax && approach!.events > eventShareMin * depth,
    );
  }

  /**
   * The groups of states (regions) that follow a threshold, such as the 25th retry, which is so
   * many steps from the start that no short run reaches it by chance.
   */
  get #farRegions(): readonly Region[] {
    const { regions, patience } = this.#climber;
    return regions.behindThresholds.filter(({ depth }) => depth > 2 * patience);
  }

  /**
   * The next run from whose end `probe` should search for bugs: one that has just crossed a
   * threshold, or has filled a list to its maximum of `items` items.
   */
  get #unprobed(): readonly [key: object, run: LinkedRun, items?: number] | undefined {
    const isNew = (one: object) => !this.#probed.has(one);
    const region = this.#climber.regions.behindThresholds.findLast(
      (one) => isNew(one) && one.entry,
    );
    if (region !== undefined) return [region, region.entry!];
    const full = this.#histories.find(
      ({ measure, isHigh, failures, top }) =>
        measure.source === 'data' &&
        measure.isLength &&
        isHigh &&
        failures > failuresAtCeiling &&
        isNew(top.run),
    );
    return full && [full.top.run, full.top.run, full.top.value];
  }

  #probeNext(): Pausable<unknown> {
    const [key, run, items] = this.#unprobed!;
    this.#probed.add(key);
    return probe(this.#climber, this.#waits, run, items);
  }

  /**
   * Explores what else can happen while a number stays at its maximum, such as while a client is on
   * the last retry that it allows, or while a sender's window of unacknowledged messages is full.
   */
  #stayAtCeiling(tops: HighestRecords): Pausable<void> {
    const history = tops.leastExplored(
      this.#histories.filter(({ failures }) => failures > failuresAtCeiling),
    );
    return history === undefined ? this.#tryFaultsFromRecord() : tops.stayAt(history);
  }

  /**
   * A number that may be a stored duration, and that the climb hasn't yet tried to raise by letting
   * time pass. It comes with the runs that have raised it so far.
   */
  get #undelayed(): MeasureHistory | undefined {
    const { clocks } = this.runs.system.stateSlots.model;
    if (this.#options.only !== undefined || !clocks || !this.#hasWork) return undefined;
    return this.#histories.find(
      (one) =>
        one.measure.source === 'data' &&
        !one.isDisturbed &&
        one.records.length > 1 &&
        !this.#delayed.has(one),
    );
  }

  /**
   * Lets more and more time pass before the step that gave a number its highest value, for as long
   * as the delay makes that value higher. Nothing else in the climb raises a duration that a
   * process stores only once, such as `Date.now() - startedAt` at the end of a job.
   */
  *#delay(history: MeasureHistory): Pausable<void> {
    const { runs } = this;
    let { run: top, value } = history.top;
    const { shape } = runs.hashesOf(top.action);
    let run = top.before;
    const start = top.ticks;
    while (
      run?.isOutside === false &&
      run.length < top.length + stepsPerTickMax * durationTicksMax
    ) {
      const steps = runs.stepsFrom(run);
      const waited = run.ticks - start;
      if (run.ticks >= 2 * top.ticks + 2 || waited >= durationTicksMax) {
        const again = steps.find(({ id }) => runs.hashesOf(id).shape === shape);
        const raised = again && runs.extend(run, again);
        if (!raised || history.valueOf(raised) <= value || waited >= durationTicksMax) break;
        top = raised;
        value = history.valueOf(raised);
      }
      const others = steps.filter(({ id }) => runs.hashesOf(id).shape !== shape);
      const next =
        others.find(({ action }) => action.kind === 'tick' && !action.drift) ??
        others.find(({ action }) => comesBeforeTick(action));
      run = next && runs.extend(run, next);
      yield;
    }
    this.#delayed.add(history);
  }

  /** Looks for a state from which the goal of `alwaysReachable` can't be reached. */
  *#lookForTrap(name: string, search: GoalSearch): Pausable<void> {
    const run = this.#climber.regions.any().draw(this.#climber.random);
    if (run === undefined) return;
    const rest = search.from(run.slots);
    let part = rest.next();
    while (part.done !== true) {
      yield;
      part = rest.next();
    }
    if (part.value === 'never') this.runs.report(name, run);
  }
}
