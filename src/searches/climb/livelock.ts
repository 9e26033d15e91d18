/**
 * Looks for livelocks in which no state repeats, by keeping a fair run away from its goal for as
 * long as possible.
 */
import { pathTo } from '../../engine/explore/graph-search.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { jsonKey, slotKey } from '../../engine/system/steps.ts';
import { longestWaitIn } from '../../engine/verdict/time.ts';
import type { CutOff, Livelock, ActionPath } from '../../engine/verdict/verdict.ts';
import { withoutTimes } from '../../protocol/stored-times.ts';
import type { Climber } from './climber.ts';
import type { GoalWait, RunGoal } from './goal-waits.ts';
import { RecordHistory } from './record-histories.ts';
import type { Measure } from './measures.ts';
import { sizeMax, type CheckedRuns, type LinkedRun } from './checked-runs.ts';
import { released } from './run-strategies.ts';

/**
 * Limits on work. If a run can still be kept from the liveness goal after the work `wait`, it
 * counts as a livelock. All queued runs together, such as those that the bound of a search has cut
 * off, get the work `suspects`.
 */
const workFor = { wait: 2_500_000, suspects: 1_000_000 };

/**
 * A fair round is a stretch of a run in which each action that fairness demands is taken or
 * disabled. A run that needs up to this many rounds to reach a liveness goal doesn't count as
 * unusually slow, even if all earlier runs were faster.
 */
const usualRounds = 64;
/**
 * A run that is kept from the liveness goal is first checked for a repeated state after this many
 * fair rounds, and again whenever that number has doubled.
 */
const firstCycleCheck = 10;
/**
 * A randomly chosen state is only used as the start of a search for a livelock if it is smaller
 * than this, which leaves the state room to grow.
 */
const startSizeMax = sizeMax / 8;

/**
 * Looks for a livelock of one liveness property, by keeping fair runs away from the goal. The fair
 * rounds are counted separately for each starting state, so that a long but finite job doesn't hide
 * a livelock elsewhere.
 */
export class LivelockSearch {
  readonly goal: RunGoal;
  /**
   * The runs that were still waiting for the liveness goal when the bound of a search cut them off.
   * They are continued first.
   */
  readonly suspects: ActionPath[] = [];
  /** The apparent livelock, once one is found: a trace that ends with one typical repetition. */
  found: CutOff | undefined;
  readonly #climber: Climber;
  /**
   * The runs after which `searchQuietly` hit its limit on states without reaching the liveness
   * goal. They are continued after the `suspects`.
   */
  readonly #starts: LinkedRun[] = [];
  #history: RecordHistory | undefined;
  #suspectsWork = 0;
  /**
   * The most fair rounds for which any earlier run was kept from the liveness goal, and at least
   * `usualRounds`.
   */
  #roundsMax = usualRounds;

  constructor(climber: Climber, goal: RunGoal) {
    this.#climber = climber;
    this.goal = goal;
  }

  get isOpen(): boolean {
    return this.found === undefined && !this.#climber.runs.hasFound(this.goal.name);
  }

  /**
   * Whether a run is being kept from the liveness goal, or such runs are queued and their limit on
   * work isn't reached. This search then goes on even if the rest of the climb has ended.
   */
  get isBusy(): boolean {
    return (
      this.#history !== undefined ||
      (this.suspects.length + this.#starts.length > 0 && this.#suspectsWork < workFor.suspects)
    );
  }

  /**
   * Whether the current run has stayed away from the liveness goal more than twice as long as any
   * earlier run.
   */
  get isUnusual(): boolean {
    return (this.#history?.records.length ?? 0) > 2 * this.#roundsMax;
  }

  /**
   * Starts counting how long a run waits for the liveness goal. Undefined if the run isn't waiting
   * in its last state.
   */
  waitIn({ automatonStates }: LinkedRun): GoalWait | undefined {
    return this.goal.waitAt(automatonStates[this.#climber.runs.goals.indexOf(this.goal)]!);
  }

  /**
   * Queues a run that is waiting for the liveness goal, so that it is continued before any randomly
   * chosen run.
   */
  follow(run: LinkedRun): void {
    if (this.#suspectsWork < workFor.suspects) this.#starts.push(run);
  }

  /**
   * Picks a run that waits for the liveness goal, and keeps it from the goal until that fails or
   * looks like a livelock.
   */
  *prolongOne(): Pausable<void> {
    const { runs, regions, random } = this.#climber;
    const isStart = (run: LinkedRun) => !!this.waitIn(run) && runs.sizeOf(run) < startSizeMax;
    const path = this.suspects.shift();
    const suspect = path ? this.#replay(path) : this.#starts.pop();
    const start = path || suspect ? suspect : regions.any().draw(random, isStart);
    const wait = start && this.waitIn(start);
    if (wait === undefined) return;
    const history = new RecordHistory((run) => run.wait!.rounds);
    this.#history = history;
    history.offer({ ...released(start!), wait }, runs);
    let checkedHeight = firstCycleCheck;
    while (
      !history.isStuck &&
      !runs.unfinished.has(this.goal) &&
      (history.work < workFor.wait || history.failures > 0)
    ) {
      yield* this.#climber.raise(history, 'wait');
      yield;
      if (history.records.length < checkedHeight) continue;
      checkForCycle(runs, history.top.run);
      checkedHeight *= 2;
    }
    const end = runs.unfinished.get(this.goal) ?? (history.isStuck ? undefined : history.top.run);
    const round = end && oneRoundOf(runs, end);
    // A run that a bound had cut off may have filled a long list, and emptying that list takes many
    // steps. So if no state has repeated and the run may yet end, don't report a livelock.
    this.found = suspect && !path && round?.livelock!.mayEnd ? undefined : round;
    if (suspect) this.#suspectsWork += history.work;
    this.#roundsMax = Math.max(this.#roundsMax, history.records.length);
    this.#history = undefined;
  }

  /**
   * Replays the actions of a path. Timestamps in the actions are ignored, because the path may come
   * from the aging search, which shifts them.
   */
  #replay({ initial, actions }: ActionPath): LinkedRun | undefined {
    const { runs, strategies, starts } = this.#climber;
    return actions.reduce((run, action) => {
      const key = jsonKey(withoutTimes(action));
      const step =
        run && runs.stepsFrom(run).find((one) => jsonKey(withoutTimes(one.action)) === key);
      return step && strategies.take(run, step);
    }, starts[initial]);
  }
}

/** The prefixes of a run that end where a fair round ends, shortest first. */
function roundEnds(end: LinkedRun): readonly LinkedRun[] {
  return pathTo(end).filter(({ wait, before }) => wait && wait.rounds !== before?.wait?.rounds);
}

/**
 * Reports a counterexample if a run has returned to an earlier state while waiting for the liveness
 * goal, because the run can repeat that cycle forever.
 */
function checkForCycle(runs: CheckedRuns, end: LinkedRun): void {
  const firstVisits = new Map<string, number>();
  let cycle: readonly [end: LinkedRun, start: number] | undefined;
  for (const run of roundEnds(end).filter(({ isOutside }) => !isOutside)) {
    const start = firstVisits.get(slotKey(run.slots));
    if (start === undefined) firstVisits.set(slotKey(run.slots), run.length);
    else cycle = [run, start];
  }
  if (cycle !== undefined) runs.checkCycle(end.wait!.goal, ...cycle);
}

/**
 * To show a livelock, the climb picks a typical stretch of the run from at most this many fair
 * rounds.
 */
const roundsMax = 200;
/**
 * An apparent livelock with fewer fair rounds than this is shown in full, instead of only one
 * typical repetition.
 */
const roundsMin = 30;

/**
 * Describes an apparent livelock: its trace up to the first fair round that resembles the last
 * ones, and the numbers that keep changing.
 */
function oneRoundOf(runs: CheckedRuns, end: LinkedRun): CutOff {
  const path = pathTo(end);
  const ends = roundEnds(end);
  if (ends.length < roundsMin) {
    const livelock = { start: end.length, steps: end.length, mayEnd: false, rising: [] };
    return { trace: runs.traceOf(end), stepsToBounds: undefined, livelock };
  }
  const middle = ends[ends.length >> 1]!;
  const typeOf = ({ action }: LinkedRun) => runs.hashesOf(action).type;
  const lateTypes = new Set(path.slice(middle.length + 1).map(typeOf));
  const settled = path.findLast((run) => run.length === 0 || !lateTypes.has(typeOf(run)))!;
  const changeOf = (measure: Measure, from: LinkedRun, to: LinkedRun) =>
    runs.measures.valueIn(to.slots, measure) - runs.measures.valueIn(from.slots, measure);
  const late = ends[(3 * ends.length) >> 2]!;
  const drifting = [...end.slots.keys()]
    .flatMap((slot) => [...runs.measures.dataIn(end.slots, slot).values.keys()])
    .filter((measure) => changeOf(measure, middle, late) * changeOf(measure, late, end) > 0);
  const early = ends.filter(({ length }) => length >= settled.length).slice(0, roundsMax);
  const rounds = early
    .flatMap((to, at) =>
      early
        .slice(0, at)
        .map((from) => [from, to] as const)
        .reverse(),
    )
    .filter(([from, to]) => drifting.every((measure) => changeOf(measure, from, to) !== 0));
  const [from, to] = rounds.find(([one, other]) => runs.kindOf(one) === runs.kindOf(other)) ??
    rounds[0] ?? [early[0] ?? middle, early[1] ?? end];
  const countsDown = (measure: Measure) =>
    changeOf(measure, late, end) < 0 && runs.measures.valueIn(end.slots, measure) > 0;
  const rising = drifting.map((measure): Livelock['rising'][number] => ({
    what: measure.what,
    most: runs.measures.valueIn(end.slots, measure),
  }));
  return {
    trace: runs.traceOf(to),
    stepsToBounds: undefined,
    livelock: {
      start: from.length,
      steps: end.length,
      mayEnd:
        drifting.some(countsDown) ||
        (longestWaitIn(runs.system.stateSlots)?.ticks ?? 0) > ends.length,
      rising: rising.filter(({ what }, at) => rising.findIndex((one) => one.what === what) === at),
    },
  };
}
