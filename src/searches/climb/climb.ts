/** The main loop of the climb, which divides the work among its tasks. See `docs/how-it-works/12-choosing-searches.md`. */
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
import { LadderTops } from './ladder-tops.ts';
import { cheapestOf, type MeasureLadder } from './ladders.ts';
import { LivelockSearch } from './livelock.ts';
import { otherStimuli, probe, searchQuietly } from './quiet.ts';
import type { Region } from './regions.ts';
import { CheckedRuns, type LinkedRun } from './runs.ts';
import { SampledStimuli } from './sampled-stimuli.ts';
import { Streaks } from './streaks.ts';
import { justAfterFault, released, type Tactic } from './tactics.ts';
import type { ConfirmedGrowth } from '../growth.ts';
import { once } from '../outcome.ts';
import { sourcesOf } from './sources.ts';

/** What a climb is for. */
export interface ClimbOptions {
  /** Limits the climb to one purpose. By default, a climb looks for growth, livelocks and all other violations. */
  readonly only?: 'growth' | 'livelocks' | undefined;
  /** The only field to raise, such as `log of server`. */
  readonly field?: string;
  /** The maximum number of timeouts and stimuli in a run. */
  readonly eventsMax?: number | undefined;
  /** Whether the model has few states at each depth, so that a search could finish even with a high ceiling. */
  readonly isNarrow?: boolean;
}

const workFor = {
  whole: 6_000_000,
  /** A climb that only follows waits, or in which no ladder gets high. */
  flat: 300_000,
  /** After the whole climb, for the ladders that have stayed low. */
  lowTops: 1_000_000,
};
/**
 * Only this part of an urgent task's work counts toward the task's share and the climb's limit. Such a task may be near
 * an answer.
 */
const urgentFactor = 0.2;

/** How often the climb repeats the run to a far threshold while an early message is still in flight. */
const racesMax = 6;

/** The climb follows a stored duration for this many ticks. */
const durationTicksMax = 4096;

/** One activity of the climb. The tasks that are due get work in proportion to their shares. */
interface Task {
  readonly share: number;
  readonly once: () => Pausable<unknown>;
  readonly isDue: () => boolean;
  readonly isUrgent?: () => boolean;
}

/**
 * Looks beyond the bound of a search, with short random runs that go on from the states that have set a record. It finds
 * growth, bugs behind thresholds, and livelocks in which no state repeats. It proves nothing: see ADR 33.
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
  /** The ladders that it has tried to raise by waiting. */
  readonly #delayed = new Set<MeasureLadder>();
  readonly #probed = new WeakSet();
  readonly #tasks: readonly (Task & {
    countedWork: number;
    rest?: Pausable<unknown> | undefined;
  })[];

  constructor(model: Model, options: ClimbOptions = {}) {
    const { only, eventsMax, isNarrow } = (this.#options = options);
    const properties = only === 'growth' ? {} : model.properties;
    // A single run needs no ages.
    const ageless = { ...model, ...(model.clocks && { clocks: {} }), properties };
    const stimuli = new SampledStimuli(ageless);
    // The search repeats the first steps to see that they are pure. A run only adds its sample.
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
          (ceiling.isFollowing && !this.#isAbsorbed && !this.hasOnlyLivelocks) ||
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
    const tops = new LadderTops(this.#climber);
    const lowTop = () => tops.neediestLow(this.#ladders);
    const streaks = new Streaks(this.#climber, this.#waits);
    return [
      { share: 2, isDue, once: () => streaks.extendOne(), isUrgent: () => streaks.isGrowing },
      { share: 1, isDue, once: () => this.#keepStill() },
      { share: 3, isDue: () => isDue() && !!this.#unprobed, once: () => this.#probeNext() },
      { share: 1, isDue, once: () => this.#takeSideTrip() },
      { share: 2, isDue, once: () => this.#explore() },
      { share: 2, isDue, once: () => this.#approachAgain() },
      {
        share: 2,
        isDue: () => isDue() && this.#unraced.length > 0,
        once: () => this.#overtake(),
        isUrgent: () => true,
      },
      { share: 2, isDue, once: () => this.#stayAtCeiling(tops) },
      {
        share: 2,
        isDue: () => !isDue() && this.#isBelow(workFor.whole + workFor.lowTops) && !!lowTop(),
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

  /** Goes on for about this many microseconds. */
  advance(work: number): void {
    for (const end = this.work + work; this.work < end;) {
      const task = cheapestOf(this.#tasks, (one) =>
        one.isDue() ? one.countedWork / one.share : Infinity,
      );
      if (task === undefined) return;
      const before = this.runs.work;
      if ((task.rest ??= task.once()).next().done === true) {
        task.rest = undefined;
        if (this.#options.only !== 'livelocks') this.#ceiling.chooseLeader(this.#ladders);
      }
      // A task that finds nothing to do must not keep its turn.
      const done = this.runs.work - before + 20;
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

  /** Whether the climb has done its first work, and no number has risen far. */
  get isFlat(): boolean {
    const isWaiting = this.#waits.some(({ isOpen, isBusy }) => isOpen && isBusy);
    if (this.work < workFor.flat || isWaiting || this.#undelayed) return false;
    return !this.#ladders.some(({ isHigh }) => isHigh);
  }

  /** The number or length that keeps growing. Undefined again if the climb finds its ceiling later. */
  get growth(): ConfirmedGrowth | undefined {
    return this.#growthOf(this.#ceiling.growing);
  }

  /** The number or length that keeps growing, or has risen so often that it probably does. */
  get risen(): ConfirmedGrowth | undefined {
    return this.#growthOf(this.#ceiling.risen);
  }

  #growthOf(ladder: MeasureLadder | undefined): ConfirmedGrowth | undefined {
    if (ladder === undefined) return undefined;
    const isOfMessages = ladder.measure.source === 'count';
    return {
      ...this.#reachOf(ladder),
      isOfMessages,
      sources: once(() => sourcesOf(ladder, this.runs)),
    };
  }

  /** Whether a ladder is high and rising, but has yet to show growth. An answer is then near. */
  get isRising(): boolean {
    return this.#ceiling.isRising;
  }

  /** Whether the climb still looks for a ceiling of the number that keeps growing. */
  get followsGrowth(): boolean {
    return this.#ceiling.isFollowing;
  }

  /** The highest values of the numbers and lengths that have risen far, the most often raised first. */
  get reach(): readonly Pick<ConfirmedGrowth, 'what' | 'most'>[] {
    const high = this.#ladders
      .filter(
        (one) => one === this.#ceiling.growing || (one.measure.source === 'data' && one.isHigh),
      )
      .sort((one, other) => other.rungs.length - one.rungs.length);
    return high
      .filter((one) => one === high.find(({ measure }) => measure.what === one.measure.what))
      .map((one) => this.#reachOf(one));
  }

  #reachOf({ measure, top }: MeasureLadder) {
    return { what: measure.what, most: this.runs.measures.valueIn(top.run.slots, measure) };
  }

  /** One round of a seemingly endless wait for the goal of this property, if the climb has found such a wait. */
  livelockOf(name: string): CutOff | undefined {
    return this.#waits.find(({ goal }) => goal.name === name)?.found;
  }

  /** Makes the climb also follow the waits that the bound of a search has cut off. */
  addSuspects(results: readonly PropertyResult[]): void {
    for (const { goal, suspects } of this.#waits)
      for (const { name, cutOff } of results)
        if (name === goal.name) suspects.push(...(cutOff?.suspects ?? []));
  }

  /**
   * Also looks for growth in numbers that rise only once in hundreds of steps. The climb may not reach the ceiling of such
   * a number.
   */
  admitSlowGrowth(): void {
    if (this.#ceiling.growing === undefined) this.#ceiling.admitSlow();
  }

  /** Whether every property looks like a livelock, so that nothing can pass. */
  get hasOnlyLivelocks(): boolean {
    return this.#hasOnlyGoals && this.#waits.every(({ found }) => found);
  }

  /** Whether the other tasks rest until an unusually long wait is judged. */
  get #isAbsorbed(): boolean {
    return (
      this.#ceiling.growing !== undefined && this.#waits.some((one) => one.isUnusual && one.isOpen)
    );
  }

  get #hasWork(): boolean {
    return this.#isBelow(workFor[this.#options.only === 'livelocks' ? 'flat' : 'whole']);
  }

  /** Whether the climb has open questions, and has done less than this much work. */
  #isBelow(work: number): boolean {
    const isAnswered = this.#options.only === 'growth' || this.hasOnlyLivelocks;
    if (this.#isAbsorbed || (isAnswered && this.#ceiling.growing !== undefined)) return false;
    return this.#countedWork < work;
  }

  get #ladders(): readonly MeasureLadder[] {
    const { all } = this.#climber.ladders;
    const { field } = this.#options;
    return field === undefined ? all : all.filter(({ measure }) => measure.field === field);
  }

  /** Goes on from a rare kind of state. Near the start, some runs begin to hold steps back. */
  *#explore(region: Region = this.#climber.regions.neediest()): Pausable<void> {
    const { random, regions, tactics } = this.#climber;
    const drawn = region.draw(random);
    const holds = region === regions.start && random.fraction() < 0.4;
    const start = drawn && (holds ? tactics.holding(released(drawn)) : released(drawn));
    const work = start === undefined ? 1000 : yield* this.#climber.wander(start, { region });
    region.work += work;
  }

  #raiseCheapest(hasHandicap: boolean): Pausable<unknown> {
    const { ladders, regions } = this.#climber;
    const ladder = cheapestOf(this.#ladders, (one) =>
      one.hasHandicap === hasHandicap ? ladders.costOf(one) : Infinity,
    );
    return ladder === undefined ? this.#explore(regions.start) : this.#climber.raise(ladder);
  }

  /**
   * Tries faults from a rung of a high ladder, with no step held back. The rung is by turns the next from the bottom, and
   * one near the top.
   */
  *#takeSideTrip(): Pausable<void> {
    const high = this.#ladders.filter(
      ({ isHigh, measure }) => isHigh && measure.source !== 'content',
    );
    const ladder = cheapestOf(high, ({ trips, hasHandicap }) => trips.work * (hasHandicap ? 6 : 1));
    if (ladder === undefined) return yield* this.#explore();
    const { rungs, trips } = ladder;
    trips.count += 1;
    const at = trips.count % 2 === 0 ? (trips.count / 2) % rungs.length : -1 - (trips.count % 3);
    trips.work += yield* this.#climber.wander(released(rungs.at(at)!.run));
  }

  /** Starts a quiet search, without stimuli and faults, behind a threshold or at the top of a ladder. */
  *#keepStill(): Pausable<unknown> {
    const { random, regions } = this.#climber;
    const far = [
      ...regions.behindThresholds.map((region) => () => region.draw(random)),
      ...this.#ladders.flatMap(({ isHigh, top }) => (isHigh ? () => top.run : [])),
    ];
    const run = far[Math.floor(random.fraction() * far.length)]?.();
    return yield* run ? searchQuietly(this.#climber, this.#waits, run) : this.#explore();
  }

  /** Takes the way to a threshold from another state, for example after an early fault, or behind another threshold. */
  *#approachAgain(): Pausable<unknown> {
    const climber = this.#climber;
    const { random, regions, tactics } = climber;
    const region = cheapestOf(this.#farRegions, ({ approachWork }) => approachWork);
    const drawn = regions.any().draw(random);
    if (region === undefined || drawn === undefined) return yield* this.#raiseCheapest(false);
    const start = released(drawn);
    const held = random.fraction() < 0.3 ? tactics.holding(start) : undefined;
    const tactic = tactics.imitating(region.approach!);
    const last = yield* this.#approach(region, held ?? start, tactic, 1 + random.fraction() / 2);
    for (let trips = 0; trips < 3; trips += 1) yield* climber.wander(released(last), { region });
    return undefined;
  }

  /** Takes the way to a threshold while a message from the start is still in flight, or lost. A full batch may overtake that message. */
  *#overtake(): Pausable<unknown> {
    const climber = this.#climber;
    const { random, regions, runs } = climber;
    const region = cheapestOf(this.#unraced, ({ races, depth }) => (races + 1) * depth)!;
    region.races += 1;
    const drawEarly = (isWanted: (run: LinkedRun) => boolean) =>
      regions.start.draw(random, (run) => run.length < 10 && isWanted(run));
    const faulty =
      region.races % 2 === 0 ? drawEarly(({ handicap }) => !!handicap?.fault) : undefined;
    const drawn = faulty ?? drawEarly((run) => runs.inFlight(run) > 0);
    if (drawn === undefined) return undefined;
    let start = justAfterFault(released(drawn));
    for (const step of otherStimuli(climber, start)) {
      const same = runs.stepsFrom(start).find(({ id }) => id === step.id);
      start = (same && runs.extend(start, same)) ?? start;
    }
    const tactic = climber.tactics.imitating(region.approach!, true);
    const last = yield* this.#approach(region, start, tactic, 1);
    return yield* searchQuietly(climber, this.#waits, last);
  }

  /** Extends a run by the steps that led to a threshold, for `factor` times as many steps. Returns the new run. */
  *#approach(
    region: Region,
    start: LinkedRun,
    tactic: Tactic,
    factor: number,
  ): Pausable<LinkedRun> {
    let last = start;
    const goesOn = (run: LinkedRun) => (last = run).length <= start.length + factor * region.depth;
    region.approachWork += yield* this.#climber.walk(start, tactic, { goesOn });
    return last;
  }

  /** The far regions to which a run gets by stimuli alone, and that have had few races. */
  get #unraced(): readonly Region[] {
    return this.#farRegions.filter(
      ({ races, approach, depth }) => races < racesMax && approach!.events > 0.9 * depth,
    );
  }

  /** The regions that no short run reaches by chance. */
  get #farRegions(): readonly Region[] {
    const { regions, patience } = this.#climber;
    return regions.behindThresholds.filter(({ depth }) => depth > 2 * patience);
  }

  /** A threshold that a run has crossed, or a list that has got full, if it hasn't been probed. */
  get #unprobed(): readonly [key: object, run: LinkedRun, items?: number] | undefined {
    const isNew = (one: object) => !this.#probed.has(one);
    const region = this.#climber.regions.behindThresholds.findLast(
      (one) => isNew(one) && one.entry,
    );
    if (region !== undefined) return [region, region.entry!];
    const full = this.#ladders.find(
      ({ measure, isHigh, failures, top }) =>
        measure.source === 'data' && measure.isLength && isHigh && failures > 3 && isNew(top.run),
    );
    return full && [full.top.run, full.top.run, full.top.value];
  }

  #probeNext(): Pausable<unknown> {
    const [key, run, items] = this.#unprobed!;
    this.#probed.add(key);
    return probe(this.#climber, this.#waits, run, items);
  }

  /** Explores what else can happen while a number stays at its ceiling: during the last attempt, or while a window is full. */
  #stayAtCeiling(tops: LadderTops): Pausable<void> {
    const ladder = tops.neediest(this.#ladders.filter(({ failures }) => failures > 3));
    return ladder === undefined ? this.#takeSideTrip() : tops.stayAt(ladder);
  }

  /** The ladder of a number that may be a stored duration, and that the climb hasn't yet tried to raise by waiting. */
  get #undelayed(): MeasureLadder | undefined {
    const { clocks } = this.runs.system.stateSlots.model;
    if (this.#options.only !== undefined || !clocks || !this.#hasWork) return undefined;
    return this.#ladders.find(
      (one) =>
        one.measure.source === 'data' &&
        !one.hasHandicap &&
        one.rungs.length > 1 &&
        !this.#delayed.has(one),
    );
  }

  /**
   * Lets more and more time pass before the step that has set a record, for as long as that raises the record. No other try
   * raises a duration that a process stores once, at the end of a job.
   */
  *#delay(ladder: MeasureLadder): Pausable<void> {
    const { runs } = this;
    let { run: top, value } = ladder.top;
    const { shape } = runs.hashesOf(top.action);
    let run = top.before;
    for (
      const start = top.ticks;
      run?.isOutside === false && run.length < top.length + 4 * durationTicksMax;
      yield
    ) {
      const steps = runs.stepsFrom(run);
      const waited = run.ticks - start;
      if (run.ticks >= 2 * top.ticks + 2 || waited >= durationTicksMax) {
        const again = steps.find(({ id }) => runs.hashesOf(id).shape === shape);
        const raised = again && runs.extend(run, again);
        if (!raised || ladder.valueOf(raised) <= value || waited >= durationTicksMax) break;
        [top, value] = [raised, ladder.valueOf(raised)];
      }
      const others = steps.filter(({ id }) => runs.hashesOf(id).shape !== shape);
      const next =
        others.find(({ action }) => action.kind === 'tick' && !action.drift) ??
        others.find(({ action }) => comesBeforeTick(action));
      run = next && runs.extend(run, next);
    }
    this.#delayed.add(ladder);
  }

  /** Looks for a state from which the goal of `alwaysReachable` can't be reached. */
  *#lookForTrap(name: string, search: GoalSearch): Pausable<void> {
    const run = this.#climber.regions.any().draw(this.#climber.random);
    if (run === undefined) return;
    const rest = search.from(run.slots);
    let part = rest.next();
    for (; part.done !== true; part = rest.next()) yield;
    if (part.value === 'never') this.runs.report(name, run);
  }
}
