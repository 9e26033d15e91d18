/**
 * The random runs with which the climb tries to raise numbers in the states: how they are stored,
 * extended and checked, and how much work that takes.
 */
import type { Check, StateTest } from '../../engine/explore/checks.ts';
import { finish, type Pausable } from '../../engine/explore/pausable.ts';
import { pathTo } from '../../engine/explore/graph-search.ts';
import { publicStep } from '../../engine/reference/public-step.ts';
import { judges } from '../../engine/refinement.ts';
import { stimuliIn } from '../../engine/statechart/stimuli.ts';
import { actionShape, stretchMs, type Action } from '../../engine/system/action.ts';
import { DataWork } from '../../engine/system/data-work.ts';
import { initialStates, packedState, stepFor, type SystemStep } from '../../engine/system/steps.ts';
import type { System } from '../../engine/system/system.ts';
import { timeAfter } from '../../engine/system/time/horizon.ts';
import {
  checkOf,
  safetyOf,
  testPathEnd,
  violatingCycle,
} from '../../engine/verdict/property-kinds.ts';
import { countedEventsOf, countsToward } from '../../engine/verdict/run-bound.ts';
import { countsSteps } from '../../engine/verdict/obsolete-reduction.ts';
import { readsTime } from '../../engine/verdict/time.ts';
import { traceInSlices, type Trace, type TraceCycle } from '../../engine/verdict/trace.ts';
import { FaultlineError } from '../../base/errors.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import { combinedHash } from '../../base/random.ts';
import { compileConstraint, RunStepper } from '../walks/run-stepper.ts';
import { hashAction } from '../walks/weights.ts';
import { goalsOf, type RunGoal, type GoalWait } from './goal-waits.ts';
import { Measures, Words, type Measure } from './measures.ts';
import type { Focus, SampledStimuli } from './sampled-stimuli.ts';
import { isDataTooLarge } from '../../protocol/values/data-size.ts';

/**
 * A run as a linked list: its last state, and the run `before` its last step. Runs share their
 * common prefixes.
 */
export interface LinkedRun {
  readonly slots: Int32Array;
  readonly before: LinkedRun | undefined;
  /** The id of the run's last action, or -1 if the run has no step. */
  readonly action: number;
  readonly length: number;
  /** The number of timeouts and stimuli in the run. */
  readonly events: number;
  readonly ticks: number;
  /**
   * Whether the run has left the constraint or the user's bound. Beyond those, a run only goes on
   * to see whether it ever reaches a liveness goal.
   */
  readonly isOutside: boolean;
  /**
   * For each liveness property in `CheckedRuns.goals`, the states that its automaton can be in
   * after this run.
   */
  readonly automatonStates: readonly (readonly number[])[];
  readonly disturbance: Disturbance | undefined;
  /**
   * For each number in the data, how often it has fallen since it last rose. This reveals
   * countdowns.
   */
  falls: ReadonlyMap<Measure, number>;
  wait: GoalWait | undefined;
}

/**
 * How a run departs from normal operation: it has taken a fault that has a budget, or it holds some
 * steps back.
 */
export interface Disturbance {
  /**
   * Describes the disturbance, such as `crash server`. Whether a run has raised a number to a new
   * highest value is judged only among the runs whose disturbance has the same name.
   */
  readonly name: string;
  /**
   * The state in which the fault occurred or the holding back began. For this run, only the rise of
   * a number since that state counts, and not its absolute value.
   */
  readonly since: Int32Array;
  readonly fault?: Action['kind'];
  readonly isHeld?: (step: SystemStep) => boolean;
  /**
   * The fault, if any, that had already disturbed this run before it began to hold steps back. It
   * becomes the run's disturbance again once the steps are released.
   */
  readonly released?: Disturbance | undefined;
}

/** A run of the climb that violates or witnesses a property, or that meets an error in the spec. */
export interface ClimbFinding {
  readonly about: string | FaultlineError;
  readonly end: LinkedRun;
  /** Builds the trace. That takes time, because the run may have many thousand steps. */
  readonly trace: () => Pausable<Trace>;
}

/** The hashes by which the climb groups actions. */
export interface ActionHashes {
  /** A hash that is equal for actions that differ only in their payloads. */
  readonly type: number;
  /** A hash that is equal for actions that differ only in the numbers and ids in their payloads. */
  readonly shape: number;
}

/** Which steps the runs may take, and what they check. */
interface RunRules {
  /**
   * Present if processes offer only a sample of their stimuli, such as edits of 3 out of 300 rows.
   */
  readonly stimuli?: SampledStimuli;
  /**
   * The most timeouts and stimuli, taken together, that a run may have. A run with more counts as
   * outside the bounds.
   */
  readonly eventsMax?: number | undefined;
  /** Whether runs take and check the faults of the model. Default: true. */
  readonly hasFaults?: boolean;
  /** The only properties to check, by name. Default: all, including liveness. */
  readonly checks?: ReadonlyMap<string, Check>;
}

/**
 * No run goes on from a state with more than this many values. A list that doubles would fill the
 * memory.
 */
export const sizeMax = 50_000;

/**
 * The cached results of local steps are dropped when the table that indexes them exceeds this many
 * bytes. That table grows with the messages times the local states, and a long run passes each
 * state only once.
 */
const directoryBytesMax = 2 ** 24;

/**
 * The work charged for each operation of the climb's runs, such as computing a local step, in
 * estimated microseconds.
 */
const workPer = {
  localStep: 50,
  queryCall: 20,
  computed: 10,
  expansion: 6,
  measuredValue: 0.5,
  excessItem: 0.2,
  queueFault: 3,
};
/**
 * A message in flight adds this much to the size of a state, because each message is a step to
 * check.
 */
const messageSize = 20;
/**
 * A run that avoids a liveness goal ends when its state gets too large. That only suggests a
 * livelock if the run has lasted at least this many fair rounds. In a fair round, each action that
 * fairness demands is taken or disabled.
 */
const unfinishedRoundsMin = 3;
/**
 * When `kindOf` groups similar states, all stored deadlines that are at least this many ticks away
 * count as equal.
 */
const nearTicksMax = 8;

/** Extends runs by single steps, and checks the properties in every step that they could take. */
export class CheckedRuns {
  readonly system: System;
  readonly measures: Measures;
  readonly goals: readonly RunGoal[];
  /** The first finding about each property, and the first error. */
  readonly findings: ClimbFinding[] = [];
  /**
   * For each liveness property, a run that hasn't reached the goal but can't be continued: it may
   * stay forever outside the user's bounds, meets an error, or has too large a state.
   */
  readonly unfinished = new Map<RunGoal, LinkedRun>();
  stepCount = 0;
  #successorCount = 0;
  readonly #model: Model;
  readonly #stimuli: SampledStimuli | undefined;
  /** The event type of each stimulus seen so far, by its `ActionHashes.shape`. */
  readonly #types = new Map<number, string>();
  readonly #eventsMax: number;
  readonly #hasFaults: boolean;
  readonly #names: readonly string[];
  readonly #stepper: RunStepper;
  readonly #data: DataWork;
  /** Whether a run has left the constraint or the user's bound. */
  hasLeftBounds = false;
  readonly #isInside: StateTest | undefined;
  readonly #hashes: ActionHashes[] = [];
  readonly #shapes = new Map<number, Words>();
  readonly #found = new Set<string | typeof FaultlineError>();
  /**
   * Hashes of the states without a pending timer or message that `#isNewlyQuiet` has seen. States
   * that differ only in their numbers have the same hash, so only one of them gets the costly test.
   */
  readonly #quietKinds = new Set<number>();

  constructor(system: System, rules: RunRules) {
    const { stimuli, eventsMax = Infinity, checks, hasFaults = true } = rules;
    const model = stimuli?.whole ?? system.stateSlots.model;
    this.#stimuli = stimuli;
    this.system = system;
    this.#model = model;
    this.#data = new DataWork(system);
    this.#eventsMax = eventsMax;
    this.#hasFaults = hasFaults;
    this.measures = new Measures(system.stateSlots);
    this.goals = checks ? [] : goalsOf(system);
    const safety =
      checks ?? new Map(safetyOf(model).map((entry) => [entry[0], checkOf(system, entry, judges)]));
    this.#names = [...safety.keys()];
    this.#stepper = new RunStepper(system, [...safety.values()]);
    this.#isInside = compileConstraint(system);
  }

  /** The work of all runs so far, in estimated microseconds. It is counted, not timed. */
  get work(): number {
    const { localSteps, computed, stateSlots } = this.system;
    const { excessItems, queueFaults } = stateSlots.inboxes.sizes;
    const calls = stateSlots.queries.reduce((sum, { runCount }) => sum + runCount, 0);
    return (
      workPer.localStep * localSteps +
      workPer.queryCall * calls +
      workPer.computed * computed +
      this.#data.work +
      workPer.expansion * this.stepCount +
      this.#successorCount +
      workPer.measuredValue * this.measures.visited +
      workPer.excessItem * excessItems +
      workPer.queueFault * queueFaults
    );
  }

  /** For each initial state, the run that consists of only that state. */
  starts(): readonly (LinkedRun | undefined)[] {
    return initialStates(this.system).map((slots) => this.extend(undefined, { id: -1, slots }));
  }

  /** A run with one more step. Undefined if a property throws an error there. */
  extend(
    before: LinkedRun | undefined,
    { id, slots }: Pick<SystemStep, 'id' | 'slots'>,
    disturbance = before?.disturbance,
  ): LinkedRun | undefined {
    const words = packedState(this.system, slots);
    const events = before === undefined ? 0 : before.events + Number(this.#isEvent(id));
    try {
      const isOutside =
        before?.isOutside === true ||
        events > this.#eventsMax ||
        this.#isInside?.(words, 0) === false;
      this.hasLeftBounds ||= isOutside;
      return {
        slots,
        before,
        action: id,
        length: (before?.length ?? -1) + 1,
        events,
        ticks: before ? before.ticks + this.#ticksOf(id) : 0,
        isOutside,
        automatonStates: this.goals.map((goal, at) =>
          goal.automatonStatesAfter(before?.automatonStates[at], words),
        ),
        disturbance,
        falls: before?.falls ?? new Map(),
        wait: undefined,
      };
    } catch (error) {
      this.#reportError(error, before && { ...before, before, action: id, slots });
      return undefined;
    }
  }

  /**
   * Lists the steps that a run can take, including stuttering steps, and checks the properties on
   * them. Returns no steps after an error, or if the state is too large.
   */
  stepsFrom(run: LinkedRun): readonly SystemStep[] {
    const system = this.system;
    const stepper = this.#stepper;
    this.stepCount += 1;
    if (this.sizeOf(run) > sizeMax) return this.#endAtLargeState(run);
    const { tables } = system.stateSlots;
    if (tables.directory.byteLength > directoryBytesMax) tables.forgetResults();
    let tested: SystemStep | undefined;
    const end = () =>
      tested ? { ...run, before: run, action: tested.id, slots: tested.slots } : run;
    const report = (check: number) => this.report(this.#names[check]!, end());
    try {
      const listed = stepper.stepsFrom(run.slots);
      const steps = [] as SystemStep[];
      this.#successorCount += listed.length;
      for (let item = 0; item < listed.length; item += 1) {
        tested = listed[item]!;
        if (!this.#hasFaults && system.roleOf(tested.id) === 'fault') continue;
        steps.push(tested);
        if (tested.slots !== run.slots && !run.isOutside) stepper.check(item, report);
      }
      tested = undefined;
      for (const step of stepper.idleSteps()) steps.push(step);
      if (!run.isOutside) this.#checkEnd(run, steps);
      else if (run.wait?.goal.mayStayWithout(run.wait.automatonStates, run.slots, steps))
        this.#giveUp(run);
      return steps;
    } catch (error) {
      if (isDataTooLarge(error)) return this.#endAtLargeState(run);
      this.#reportError(error, end());
      return this.#giveUp(run);
    } finally {
      this.#data.charge(this.dataSizeOf(run));
    }
  }

  /**
   * Ends a run whose state has become too large. Early in a run, that is no sign of a livelock,
   * because a run can pile up data just by putting off an action that fairness demands.
   */
  #endAtLargeState(run: LinkedRun): readonly SystemStep[] {
    return (run.wait?.rounds ?? 0) < unfinishedRoundsMin ? [] : this.#giveUp(run);
  }

  /**
   * The event type of the stimuli whose `ActionHashes.shape` is `shape`. Undefined for other
   * actions.
   */
  stimulusTypeOf(shape: number): string | undefined {
    return this.#types.get(shape);
  }

  /**
   * Like {@link stepsFrom}, but if a process offers many stimuli in a local state that is new, only
   * the stimulus that `focus` selects is listed. That choice is cached, so later runs through the
   * same local state lack the other stimuli too.
   */
  focusedSteps(run: LinkedRun, focus: Focus | undefined): readonly SystemStep[] {
    const stimuli = this.#stimuli;
    if (stimuli === undefined) return this.stepsFrom(run);
    stimuli.focus = focus;
    try {
      return this.stepsFrom(run);
    } finally {
      stimuli.focus = undefined;
    }
  }

  /**
   * Whether a run may let many ticks pass in one step, because no bound and no liveness property
   * notices the ticks in between.
   */
  get mayStretch(): boolean {
    const { system, goals } = this;
    const { isTimed, isTimerRead } = system.stateSlots;
    const notices = ({ name }: RunGoal) =>
      readsTime(system, name) || countsSteps(this.#model.properties[name]!);
    const isBounded = this.#eventsMax < Infinity || this.#isInside !== undefined;
    return isTimed && !isBounded && !isTimerRead && !goals.some(notices);
  }

  /**
   * A single step that skips to the last tick before the next timeout. Undefined if that skips
   * fewer than `ticksMin` ticks, or if the model doesn't allow skipping.
   */
  stretchFrom({ slots }: LinkedRun, ticksMin = 2): SystemStep | undefined {
    const { stateSlots } = this.system;
    const left = stateSlots.processes.flatMap((table, slot) => [
      ...table.local(stateSlots.pair(slot, slots[slot]!).local).clock.remaining,
    ]);
    const ticks = Math.min(...left) - 1;
    if (ticks < ticksMin || ticks === Infinity || !this.mayStretch) return undefined;
    return stepFor(this.system, slots, { kind: 'tick', ms: ticks * (this.#model.time.tick ?? 1) });
  }

  #ticksOf(id: number): number {
    const action = this.system.action(id);
    const { tick = 1 } = this.#model.time;
    return action.kind === 'tick' ? (stretchMs(action) ?? tick) / tick : 0;
  }

  #giveUp(run: LinkedRun): [] {
    if (run.wait !== undefined) this.unfinished.set(run.wait.goal, run);
    return [];
  }

  /**
   * Reports a run whose last state is a deadlock, or in which the run may stay forever without
   * reaching a liveness goal.
   */
  #checkEnd(run: LinkedRun, all: readonly SystemStep[]): void {
    const { system } = this;
    const steps = this.#isNewlyQuiet(run, all)
      ? all.filter(({ action }) => action.kind !== 'tick')
      : all;
    for (const [at, goal] of this.goals.entries()) {
      if (this.hasFound(goal.name)) continue;
      if (goal.isLost(run.automatonStates[at]!)) this.report(goal.name, run);
      else if (goal.mayStayWithout(run.automatonStates[at]!, run.slots, steps))
        this.#checkStay(goal, run, steps);
    }
    if (steps.some(({ id }) => system.roleOf(id) === 'progress')) return;
    const isShown = (check: number) => {
      const name = this.#names[check]!;
      const showsDeadlock = testPathEnd(system, name, this.#model.properties[name]!, judges);
      const path = hasClocks(this.#model) ? pathTo(run) : [run];
      return showsDeadlock(path.map(({ slots }) => slots)) && !this.#missesStimulus(run);
    };
    this.#stepper.checkDeadlock((check) => this.report(this.#names[check]!, run), isShown);
  }

  /**
   * Whether a process would take a stimulus that sampling has left out, now or once it resumes or
   * restarts. The run is then not in a real deadlock. Stimuli that are declared as failures don't
   * count.
   */
  #missesStimulus({ slots }: LinkedRun): boolean {
    const { stateSlots } = this.system;
    return stateSlots.processes.some((table, slot) => {
      const { declaration } = table;
      const { alive, state } = table.local(stateSlots.pair(slot, slots[slot]!).local);
      const staysDown = !alive && this.#model.faults.crash?.restart !== true;
      if (declaration.sampleStimuli === undefined || staysDown) return false;
      return stimuliIn(declaration, state.snapshot).some(
        (event) =>
          declaration.failures?.includes(event.type) !== true &&
          publicStep(declaration.chart, state, { kind: 'event', event }, declaration).taken,
      );
    });
  }

  #checkStay(goal: RunGoal, run: LinkedRun, steps: readonly SystemStep[]): void {
    const loops = goal.loopsToStay(run.slots, steps);
    const end = loops.reduce<LinkedRun | undefined>(
      (last, one) => last && this.extend(last, one),
      run,
    );
    if (end !== undefined) this.checkCycle(goal, end, run.length);
  }

  /**
   * Whether a run in a model with clocks has reached a new kind of quiet state: one with no pending
   * timer or delivery, and unlike the quiet states seen so far. Such a state may be a deadlock. But
   * every tick changes its time, so only a costly test can tell whether anything else will ever
   * happen.
   */
  #isNewlyQuiet(run: LinkedRun, steps: readonly SystemStep[]): boolean {
    if (!hasClocks(this.#model) || steps.some(({ action }) => action.kind === 'deliver'))
      return false;
    const { stateSlots } = this.system;
    const hasTimer = stateSlots.processes.some((process, slot) => {
      const { alive, state } = process.local(stateSlots.pair(slot, run.slots[slot]!).local);
      return alive && state.timers.length > 0;
    });
    const kind = steps.reduce(
      (sum, { id }) => combinedHash(sum, this.hashesOf(id).type),
      this.kindOf(run),
    );
    if (hasTimer || this.#quietKinds.has(kind)) return false;
    this.#quietKinds.add(kind);
    return true;
  }

  /**
   * Reports a counterexample if repeating the run's steps from `cycleStart` on forever violates the
   * liveness property.
   */
  checkCycle({ name }: RunGoal, run: LinkedRun, cycleStart: number): void {
    const lasso = { ...this.#pathOf(run), cycleStart };
    const cycle = violatingCycle(this.system, name, this.#model.properties[name]!, lasso);
    this.#successorCount += run.length;
    this.#data.charge(this.sizeOf(run) / 2);
    if (cycle !== undefined) this.report(name, run, cycle);
  }

  #reportError(error: unknown, end: LinkedRun | undefined): void {
    if (!(error instanceof FaultlineError)) throw error;
    if (end?.isOutside === false) this.report(error, end);
  }

  report(about: ClimbFinding['about'], end: LinkedRun, cycle?: TraceCycle): void {
    const key = typeof about === 'string' ? about : FaultlineError;
    if (this.#found.has(key)) return;
    this.#found.add(key);
    this.findings.push({
      about,
      end,
      trace: () => this.#traceInSlices(end, cycle),
    });
  }

  hasFound(name: string): boolean {
    return this.#found.has(name);
  }

  traceOf(run: LinkedRun): Trace {
    return finish(this.#traceInSlices(run));
  }

  *#traceInSlices(run: LinkedRun, cycle?: TraceCycle): Pausable<Trace> {
    const { path, actions } = this.#pathOf(run);
    const trace = yield* traceInSlices(this.#model, this.system, path, actions);
    return { ...trace, ...(cycle && { cycle }) };
  }

  #pathOf(run: LinkedRun): { path: readonly Int32Array[]; actions: readonly Action[] } {
    const runs = pathTo(run);
    return {
      path: runs.map(({ slots }) => slots),
      actions: runs.slice(1).map(({ action }) => this.system.action(action)),
    };
  }

  #isEvent(id: number): boolean {
    return countsToward(countedEventsOf(this.#model), this.system.action(id).kind);
  }

  hashesOf(id: number): ActionHashes {
    const known = this.#hashes[id];
    if (known !== undefined) return known;
    const action = this.system.action(id);
    const type = hashAction.type({ action });
    const words = this.#shapes.getOrInsertComputed(type, () => new Words());
    const hadIds = words.areIds;
    const shape = combinedHash(type, words.numberOf(actionShape(action)));
    if (action.kind === 'stimulus') this.#types.set(shape, action.event.type);
    // The payloads of this type of action have turned out to contain ids. `shape` ignores ids, so
    // the cached hashes are outdated.
    if (words.areIds && !hadIds) this.#hashes.length = 0;
    const hashes = { type, shape };
    this.#hashes[id] = hashes;
    return hashes;
  }

  /**
   * A hash that groups similar states. It is equal for states that differ only in their numbers,
   * and in deadlines that are at least `nearTicksMax` ticks away.
   */
  kindOf({ slots, automatonStates, ticks }: LinkedRun): number {
    const { time } = this.#model;
    let kind = 0;
    for (let slot = 0; slot < slots.length; slot += 1) {
      const data = this.measures.dataIn(slots, slot);
      const ticksLeft = Math.min(
        nearTicksMax,
        Math.max(0, (data.time - timeAfter(ticks, time)) / (time.tick ?? 1)),
      );
      const own = (data.kind + ticksLeft) ^ this.measures.messagesIn(slots, slot).kind;
      if (own !== 0) kind = combinedHash(kind + slot, own);
    }
    for (const some of automatonStates)
      for (const automatonState of some) kind = combinedHash(kind, automatonState);
    return kind;
  }

  /**
   * The size of a run's last state: the number of values in its charts, plus `messageSize` for each
   * message in flight.
   */
  sizeOf(run: LinkedRun): number {
    return this.dataSizeOf(run) + messageSize * this.inFlight(run);
  }

  /** The number of values in the contexts of all charts, in a run's last state. */
  dataSizeOf({ slots }: LinkedRun): number {
    let size = 0;
    for (let slot = 0; slot < slots.length; slot += 1)
      size += this.measures.dataIn(slots, slot).size;
    return size;
  }

  /** The number of messages in flight in a run's last state. */
  inFlight({ slots }: LinkedRun): number {
    let count = 0;
    for (let slot = 0; slot < slots.length; slot += 1)
      count += this.measures.messagesIn(slots, slot).size;
    return count;
  }
}
