import type { Pausable } from '../engine/explore/pausable.ts';
import { jsonKey } from '../engine/system/steps.ts';
import { goalSearchOf } from '../engine/verdict/always-reachable.ts';
import { longestWaitIn } from '../engine/verdict/time.ts';
import type { CutOff, PropertyResult, Way } from '../engine/verdict/verdict.ts';
import type { Model } from '../protocol/model.ts';
import { hasTrait } from '../protocol/property-scopes.ts';
import { withoutTimes } from '../protocol/stored-times.ts';
import { Random } from '../random.ts';
import type { Goal } from './goals.ts';
import { Ladder, Ladders, type MeasureLadder } from './ladders.ts';
import { checkForCycle, hangOf, livelockOf } from './livelock.ts';
import { Regions, type Region } from './regions.ts';
import { Runs, sizeMax, type Run } from './runs.ts';
import { released, Tactics, type Tactic } from './tactics.ts';

/** A part of the state whose ladder keeps rising. */
export interface ConfirmedGrowth {
  /** `request of form`, or `messages to worker`. */
  readonly what: string;
  /** Its value at the top of the ladder. */
  readonly most: number;
  /** True if only the number of messages in flight is known to grow. */
  readonly isOfMessages: boolean;
}

/** What a climb is for. */
export interface ClimbOptions {
  /** By default, it looks for growth, livelocks and all other violations. */
  readonly only?: 'growth' | 'livelocks' | undefined;
  /** The only field to raise, such as `log of server`. */
  readonly field?: string;
  /** Limits the timeouts and stimuli of its runs. */
  readonly eventsMax?: number | undefined;
  /** Whether the model has few states at each depth, so that a search could finish even with a high ceiling. */
  readonly isNarrow?: boolean;
}

const workFor = {
  whole: 5_000_000,
  /** A climb in which no ladder gets high, or that only follows waits. */
  flat: 300_000,
  /** One wait, before it counts as endless. */
  wait: 3_000_000,
  /** The waits that a search has cut off. */
  suspects: 1_000_000,
};
/** A ladder is high from `high` rungs on. It shows growth at `certain` rungs, or at `likely` ones if these have taken `work`. */
const heights = { high: 10, likely: 64, certain: 1024, work: 150_000 };
/** One ladder is followed in search of a ceiling: for `workMin`, and beyond 2^12 or 2^16 rungs if `workMax` is enough for that. */
const followed = {
  wide: { workMin: 500_000, rungs: 5100, workMax: 2_500_000 },
  narrow: { workMin: 500_000, rungs: 66_000, workMax: 14_000_000 },
};
const followedBytesMax = 2 ** 27;
/** A number that multiplies is about to overflow at this size. */
const hugeValue = 1e300;

/** One way to spend work. */
interface Task {
  readonly share: number;
  readonly rest: Pausable<never>;
  readonly isDue: () => boolean;
  work: number;
  /** The part of its work that counts toward its share. */
  sharedWork: number;
  /** Whether it raises a ladder that may have no ceiling. Only a fifth of that work counts. */
  isUrgent: boolean;
}

/**
 * Looks beyond the bound of a search, with short random runs that go on from the states that have set a record. It finds
 * growth, bugs behind thresholds, and livelocks in which no state repeats. It proves nothing.
 *
 * The result is the same each time, and doesn't depend on when the caller pauses.
 *
 * Source: Ecoffet et al., "Go-Explore", 2019; Aschermann et al., "IJON", IEEE Symposium on Security and Privacy 2020.
 */
export class Climb {
  readonly runs: Runs;
  /** For each property whose wait had no ceiling, one round of that wait. */
  readonly livelocks = new Map<string, CutOff>();
  /** About the microseconds that it has taken. */
  work = 0;
  readonly #options: ClimbOptions;
  readonly #random = new Random(Number((globalThis as any).process.env.SEED ?? 0));
  readonly #tactics: Tactics;
  readonly #ladders: Ladders;
  readonly #regions: Regions;
  readonly #starts: readonly (Run | undefined)[];
  readonly #tasks: readonly Task[];
  /** The task at work. */
  #task: Task;
  /** The ladder whose ceiling it looks for, with the work for that. */
  #leader: { readonly ladder: MeasureLadder; work: number } | undefined;
  /** Whether the tables are small enough to follow the leader further. */
  #hasRoom = true;
  #growing: MeasureLadder | undefined;
  /** The goals for which it is following a wait, and the waits that it still has to follow. */
  readonly #waits = new Set<Goal>();
  readonly #suspects: { readonly name: string; readonly way: Way }[] = [];
  #suspectsEnd = 0;
  /** The most rungs of a wait that has met its ceiling. */
  #waitRungsMax = heights.likely;
  /** The work without that for a very high ladder, which must not starve the other tasks. */
  #sharedWork = 0;
  readonly #propertyCount: number;

  constructor(model: Model, options: ClimbOptions = {}) {
    const { only, eventsMax } = (this.#options = options);
    const asked = Object.entries(model.properties).filter(
      ([, property]) =>
        only === undefined || (only === 'livelocks' && hasTrait(property, 'hasLasso')),
    );
    this.#propertyCount = asked.length;
    // A single run needs no ages.
    const clocks = model.clocks && { clocks: {} };
    this.runs = new Runs({ ...model, ...clocks, properties: Object.fromEntries(asked) }, eventsMax);
    this.#tactics = new Tactics(this.runs, this.#random);
    this.#ladders = new Ladders(this.runs);
    this.#regions = new Regions(this.runs);
    this.#starts = this.runs.starts();
    for (const run of this.#starts)
      if (run?.isOutside === false) this.#regions.start.add(run, this.#random.next());
    this.#tasks = this.#listTasks();
    this.#task = this.#tasks[0]!;
  }

  #listTasks(): readonly Task[] {
    const { goals, system } = this.runs;
    const hasWork = () => this.#hasWork;
    const isWhole = () => this.#options.only === undefined && this.#hasWork;
    const task = (share: number, isDue: () => boolean, once: () => Pausable<unknown>): Task => {
      return { share, isDue, work: 0, sharedWork: 0, isUrgent: false, rest: forever(once) };
    };
    const traps = Object.entries(system.stateSlots.model.properties).flatMap(([name, property]) =>
      hasTrait(property, 'needsGoalSearch')
        ? { name, search: goalSearchOf(system, name, property) }
        : [],
    );
    return [
      task(1, hasWork, () => this.#explore(this.#regions.start)),
      task(
        3,
        () => this.#isFollowing,
        () => this.#follow(),
      ),
      task(2, hasWork, () => this.#raiseCheapest(false)),
      task(3, hasWork, () => this.#raiseCheapest(true)),
      task(1, isWhole, () => this.#takeSideTrip()),
      task(2, isWhole, () => this.#explore(this.#nextRegion())),
      ...goals.map((goal) =>
        task(
          3 / goals.length,
          () => this.#isOpen(goal),
          () => this.#prolongWait(goal),
        ),
      ),
      ...traps.map((trap) => task(1 / traps.length, isWhole, () => this.#lookForTrap(trap))),
    ];
  }

  /** Goes on for about this many microseconds. */
  advance(work: number): void {
    for (const end = this.work + work; this.work < end;) {
      const due = this.#tasks.filter(({ isDue }) => isDue());
      if (due.length === 0) return;
      const task = (this.#task = cheapestOf(due, (one) => one.sharedWork / one.share)!);
      const before = this.runs.work;
      task.rest.next();
      // A task that finds nothing to do must not keep its turn.
      const done = this.runs.work - before + 20;
      task.work += done;
      this.work += done;
      const shared = task.isUrgent ? done / 5 : done;
      task.sharedWork += shared;
      this.#sharedWork += shared;
    }
  }

  /** Whether it has had its whole work. */
  get isDone(): boolean {
    return !this.#tasks.some(({ isDue }) => isDue());
  }

  /** What keeps growing. A ceiling takes this back. */
  get growth(): ConfirmedGrowth | undefined {
    const ladder = this.#growing;
    return ladder && { ...this.#reachOf(ladder), isOfMessages: ladder.measure.source === 'count' };
  }

  /** Whether a ladder is high and rising, but has yet to show growth. An answer is then near. */
  get isRising(): boolean {
    return this.#leader !== undefined && this.#leader.ladder !== this.#growing;
  }

  /** How far it has raised the numbers and lengths that have got high, one for each field. */
  get reach(): readonly Pick<ConfirmedGrowth, 'what' | 'most'>[] {
    const high = this.#ladders.all
      .filter((one) => one === this.#growing || (one.measure.source === 'data' && isHigh(one)))
      .sort((one, other) => other.rungs.length - one.rungs.length);
    return high
      .filter((one) => one === high.find(({ measure }) => measure.what === one.measure.what))
      .map((one) => this.#reachOf(one));
  }

  #reachOf({ measure, top }: MeasureLadder) {
    return { what: measure.what, most: this.runs.measures.valueIn(top.run.slots, measure) };
  }

  /** Has it also follow the waits that the bound of a search has cut off. */
  addSuspects(results: readonly PropertyResult[]): void {
    for (const { name, cutOff } of results)
      for (const way of cutOff?.suspects ?? []) this.#suspects.push({ name, way });
    this.#suspectsEnd = this.#sharedWork + workFor.suspects;
  }

  get #hasWork(): boolean {
    const { only } = this.#options;
    const isAnswered =
      only === 'growth' || (this.livelocks.size > 0 && this.livelocks.size === this.#propertyCount);
    if (isAnswered && this.#growing !== undefined) return false;
    return this.#sharedWork < workFor[only === 'livelocks' ? 'flat' : 'whole'];
  }

  /** Whether it has looked around, and nothing has risen far. */
  get isFlat(): boolean {
    return (
      this.work >= workFor.flat &&
      this.#suspects.length === 0 &&
      this.#waits.size === 0 &&
      !this.#ladders.all.some(isHigh)
    );
  }

  /** The number of steps in which a rising number should rise. */
  get #patience(): number {
    const { stateSlots } = this.runs.system;
    const ticks = Math.min(longestWaitIn(stateSlots)?.ticks ?? 0, 1000);
    return 12 + 4 * stateSlots.processes.length + 4 * ticks;
  }

  /** Extends a run for as long as `goesOn` says, and notes its records and its new kinds of states. */
  *#walk(
    start: Run,
    tactic: Tactic,
    { region = this.#regions.start, maySpend = true },
    goesOn: (run: Run) => boolean,
  ): Pausable<number> {
    const { runs } = this;
    const task = this.#task;
    const workBefore = task.work;
    for (let run: Run | undefined = start; ;) {
      const steps = runs.stepsFrom(run);
      if (this.#options.only === undefined && !run.isOutside) this.#regions.note(run, steps);
      if (run.isOutside && run.wait?.goal.mayStayWithout(run.wait.places, run.slots, steps))
        this.livelocks.set(run.wait.goal.name, hangOf(runs, run));
      run = this.#tactics.step(run, steps, tactic, maySpend);
      if (run === undefined) break;
      if (!run.isOutside) {
        this.#ladders.note(run);
        if (run.handicap?.isHeld === undefined) region.add(run, runs.kindOf(run));
      }
      if (!goesOn(run)) break;
      if (run.length % 16 === 0) yield;
    }
    yield;
    return task.work - workBefore;
  }

  /** Takes a short run, perhaps with faults, that is long enough to deliver the messages in flight. Returns its work. */
  #wander(start: Run, region?: Region): Pausable<number> {
    const tactic = this.#tactics.random([0, 0.05, 0.2][this.#random.next() % 3]!);
    const end =
      start.length + this.#patience + this.#random.fraction() ** 4 * 2 * this.runs.inFlight(start);
    const how = { maySpend: start.handicap?.isHeld === undefined, ...(region && { region }) };
    return this.#walk(start, tactic, how, ({ length }) => length < end);
  }

  /** Goes on from a rare kind of state. Some runs begin to hold steps back. */
  *#explore(region: Region): Pausable<void> {
    const drawn = region.draw(this.#random);
    const holds = region === this.#regions.start && this.#random.fraction() < 0.4;
    const start = drawn && (holds ? this.#tactics.holding(released(drawn)) : released(drawn));
    const work = start === undefined ? 1000 : yield* this.#wander(start, region);
    region.work += work;
    this.#chooseLeader();
  }

  /** A step that needs a long run is more likely a threshold than a rare order. */
  #nextRegion(): Region {
    const { behindThresholds, start } = this.#regions;
    return (
      cheapestOf(behindThresholds, ({ work, depth }) => work / Math.min(depth, 50) ** 2) ?? start
    );
  }

  /** Releases what a rung holds back, and tries the faults there: in turn from the lowest rung up, and near the top. */
  *#takeSideTrip(): Pausable<void> {
    const ladder = cheapestOf(
      this.#ladders.all.filter(isHigh),
      ({ trips, hasHandicap }) => trips.work * (hasHandicap ? 4 : 1),
    );
    if (ladder === undefined) return yield* this.#explore(this.#regions.start);
    const { rungs, trips } = ladder;
    trips.count += 1;
    const at =
      trips.count % 2 === 0 ? (trips.count / 2) % rungs.length : -1 - (this.#random.next() % 3);
    trips.work += yield* this.#wander(released(rungs.at(at)!.run));
  }

  /** Work is shared by its cost, and low ladders get more. Otherwise, one long list would take all of it. */
  *#raiseCheapest(hasHandicap: boolean): Pausable<void> {
    const ladder = cheapestOf(
      this.#ladders.all.filter((one) => one.hasHandicap === hasHandicap && this.#isAsked(one)),
      ({ work, rungs, failures, measure }) =>
        work *
        (Math.sqrt(rungs.length) + failures ** 2 / rungs.length) *
        (measure.source === 'data' ? 1 : 8),
    );
    if (ladder === undefined) return yield* this.#explore(this.#regions.start);
    yield* this.#raise(ladder);
    this.#chooseLeader();
  }

  #isAsked({ measure }: MeasureLadder): boolean {
    return measure.field === (this.#options.field ?? measure.field);
  }

  /** Tries once to add some rungs. The top may be a dead end: the more often it has failed, the lower a try starts. */
  *#raise(ladder: Ladder, isWait = false): Pausable<number> {
    const random = this.#random;
    const { rungs, failures, best } = ladder;
    const height = rungs.length;
    const back = Math.floor(2 ** (random.fraction() * Math.min(failures / 2, 8))) - 1;
    let { run: last, value } = rungs[Math.max(0, height - 1 - back)]!;
    const patience = this.#patience * (1 + (random.fraction() * Math.min(failures, 32)) / 8);
    const tactic = best && random.fraction() < 0.75 ? best.tactic : this.#newTactic(last, patience);
    const maySpend = isWait || (last.handicap !== undefined && last.handicap.isHeld === undefined);
    const raised = new Set([ladder]);
    this.#ladders.raised.clear();
    const work = yield* this.#walk(
      isWait ? last : { ...last, wait: undefined },
      tactic,
      { maySpend },
      (run) => {
        for (const one of this.#ladders.raised) raised.add(one);
        if (ladder.valueOf(run) > value) {
          [last, value] = [run, ladder.valueOf(run)];
          if (isWait) ladder.offer(run, this.runs);
        }
        const isPatient =
          run.length - last.length < patience + (isWait ? 2 * this.runs.inFlight(last) : 0);
        return isPatient && rungs.length < height + Math.min(8 + height / 4, 64);
      },
    );
    // Numbers that rise together, such as the copies of an id, must not get a share each.
    for (const one of raised) one.work += one === ladder ? work : work / 2;
    const rate = (rungs.length - height) / work;
    if (rate === 0) ladder.failures += 1;
    if (tactic === best?.tactic || rate > (best?.rate ?? 0))
      ladder.best = rate > 0 ? { tactic, rate } : undefined;
    return work;
  }

  #newTactic(run: Run, patience: number): Tactic {
    const chance = this.#random.fraction();
    return chance < 0.5
      ? this.#tactics.repeating(run, 2 * patience)
      : this.#tactics.random(chance < 0.9 ? 0 : 0.4);
  }

  /** Messages often grow because data does, and they carry copies of it. So the data of a chart is preferred. */
  #chooseLeader(): void {
    if (this.#options.only === 'livelocks') return;
    const isOpen = (one: MeasureLadder) => !one.isStuck || this.#overflows(one);
    if (this.#growing && !isOpen(this.#growing)) this.#growing = undefined;
    const leader = this.#leader && isOpen(this.#leader.ladder) ? this.#leader : undefined;
    const rankOf = ({ measure }: MeasureLadder) =>
      ['data', 'content', 'count'].indexOf(measure.source);
    if (leader !== undefined && rankOf(leader.ladder) === 0) return;
    const candidates = this.#ladders.all.filter(
      (one) => (isHigh(one) || this.#overflows(one)) && isOpen(one) && this.#isAsked(one),
    );
    const ladder = cheapestOf(
      candidates,
      (one) => 2 * rankOf(one) + Number(one.hasHandicap) + 1 / one.rungs.length,
    );
    const stays = leader !== undefined && rankOf(leader.ladder) <= rankOf(ladder!);
    this.#leader = stays ? leader : ladder && { ladder, work: 0 };
  }

  #overflows({ top, rungs }: Ladder): boolean {
    return rungs.length > 3 && (top.value > hugeValue || this.runs.sizeOf(top.run) > sizeMax);
  }

  get #isFollowing(): boolean {
    if (this.#leader === undefined) return false;
    const { ladder, work } = this.#leader;
    if (ladder !== this.#growing) return this.#growing === undefined || this.#hasWork;
    if (ladder.isStuck) return false;
    const { workMin, rungs, workMax } = followed[this.#options.isNarrow ? 'narrow' : 'wide'];
    const height = ladder.rungs.length;
    const isCheap = height < rungs && work / height < workMax / rungs && this.#hasRoom;
    return ladder.failures > 0 || work < workMin || isCheap;
  }

  /** Raises the leader, which either meets a ceiling or shows growth. */
  *#follow(): Pausable<void> {
    const leader = this.#leader!;
    const { ladder } = leader;
    this.#task.isUrgent = this.#growing === undefined || leader.work > followed.wide.workMin;
    leader.work += yield* this.#raise(ladder);
    this.#hasRoom &&= this.runs.system.bytes < followedBytesMax;
    const needed =
      leader.work < heights.work ? 'certain' : leader.work < 10 * heights.work ? 'likely' : 'high';
    if (
      (ladder.failures === 0 && ladder.rungs.length >= heights[needed]) ||
      this.#overflows(ladder)
    )
      this.#growing = ladder;
    this.#chooseLeader();
  }

  /** A wait that still rises when the other work ends is followed to its end, too. */
  #isOpen(goal: Goal): boolean {
    if (this.runs.hasFound(goal.name) || this.livelocks.has(goal.name)) return false;
    const hasSuspect =
      this.#sharedWork < this.#suspectsEnd && this.#suspects.some(({ name }) => name === goal.name);
    return this.#hasWork || this.#waits.has(goal) || hasSuspect;
  }

  /** Keeps one run waiting for as many fair rounds as it can. Each wait has its own ladder, so that a long job hides no livelock. */
  *#prolongWait(goal: Goal): Pausable<void> {
    const waitIn = ({ places }: Run) => goal.waitAt(places[this.runs.goals.indexOf(goal)]!);
    const at = this.#suspects.findIndex(({ name }) => name === goal.name);
    const start =
      at < 0
        ? this.#anyRegion().draw(this.#random, (run) => waitIn(run) !== undefined)
        : this.#replay(this.#suspects.splice(at, 1)[0]!.way);
    const wait = start && waitIn(start);
    if (wait === undefined) return;
    const ladder = new Ladder((run) => run.wait!.rounds);
    ladder.offer({ ...released(start!), wait }, this.runs);
    this.#waits.add(goal);
    let checkedHeight = heights.high;
    while (!ladder.isStuck && (ladder.work < workFor.wait || ladder.failures > 0)) {
      this.#task.isUrgent = ladder.rungs.length > 2 * this.#waitRungsMax;
      yield* this.#raise(ladder, true);
      if (ladder.rungs.length < checkedHeight) continue;
      checkForCycle(this.runs, ladder.top.run);
      checkedHeight *= 2;
    }
    if (!ladder.isStuck) this.livelocks.set(goal.name, livelockOf(this.runs, ladder.top.run));
    else this.#waitRungsMax = Math.max(this.#waitRungsMax, ladder.rungs.length);
    this.#task.isUrgent = false;
    this.#waits.delete(goal);
  }

  #anyRegion(): Region {
    const { behindThresholds: regions, start } = this.#regions;
    return regions[Math.floor(this.#random.fraction() * 2 * regions.length)] ?? start;
  }

  /** The path may be from a search in which times age. */
  #replay({ initial, actions }: Way): Run | undefined {
    return actions.reduce((run, action) => {
      const key = jsonKey(withoutTimes(action));
      const steps = run === undefined ? [] : this.runs.stepsFrom(run);
      const step = steps.find((one) => jsonKey(withoutTimes(one.action)) === key);
      return step && this.#tactics.take(run!, step);
    }, this.#starts[initial]);
  }

  /** Looks for a state from which the goal of `alwaysReachable` can't be reached. */
  *#lookForTrap({
    name,
    search,
  }: {
    name: string;
    search: ReturnType<typeof goalSearchOf>;
  }): Pausable<void> {
    const run = this.#anyRegion().draw(this.#random);
    if (run === undefined) return;
    const rest = search.from(run.slots);
    for (let part = rest.next(); ; part = rest.next()) {
      if (part.value === 'never') this.runs.report(name, run);
      if (part.done === true) return;
      yield;
    }
  }
}

function isHigh({ rungs }: Ladder): boolean {
  return rungs.length >= heights.high;
}

function cheapestOf<Item>(
  items: readonly Item[],
  costOf: (item: Item) => number,
): Item | undefined {
  let cheapest: Item | undefined;
  let least = Infinity;
  for (const item of items) {
    const cost = costOf(item);
    if (cost < least) [cheapest, least] = [item, cost];
  }
  return cheapest;
}

function* forever(once: () => Pausable<unknown>): Pausable<never> {
  for (;;) {
    yield* once();
    yield;
  }
}
