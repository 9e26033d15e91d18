/** Random walks through a transition system, which check each state and step on the way. */
import { FaultlineError } from '../../base/errors.ts';
import type { Check, StateTest } from '../../engine/explore/checks.ts';
import { nothingInside } from '../../engine/explore/stored-checks.ts';
import { Deadlocks, slotsAt, type Walked } from '../../engine/explore/transition-system.ts';
import { WalkGraph, type BehaviorCheck } from './walk-graph.ts';
import { Random } from '../../base/random.ts';
import type { Chooser } from './choosers.ts';
import { RunStepper, type SteppedSystem } from './run-stepper.ts';
import type { TimedPace } from './timed-pace.ts';
import { pickByWeight } from './weights.ts';
import { isDataTooLarge } from '../../protocol/values/data-size.ts';

/** A condition that a random walk checks: on a state, a step or a whole behavior. */
export type WalkCheck = Check | ({ readonly kind: 'behavior' } & BehaviorCheck);

/** A walk that violates or witnesses a property. */
export interface WalkFinding extends Walked {
  /** The index of the property's check in `RandomWalkOptions.checks`. */
  readonly check: number;
  /** For a violation of liveness, the index in `path` at which the cycle starts. */
  readonly cycleStart?: number;
}

/** The settings of random walks. */
export interface WalkPlan {
  /** The same seed produces the same walks. */
  readonly seed: number;
  /** The number of walks. */
  readonly walks: number;
  /** The maximum number of states on a walk, including the initial state. */
  readonly depth: number;
  /** Which walks prefer actions that have rarely been taken. */
  readonly guided: 'all' | 'half' | 'none';
}

/**
 * The inputs of a series of random walks: the system, the checks to run, and how to choose steps.
 */
export interface RandomWalkOptions {
  readonly system: SteppedSystem;
  readonly checks: readonly WalkCheck[];
  readonly plan: WalkPlan;
  /**
   * If the walk chooses a state outside the constraint, it checks that state and then chooses
   * another one.
   */
  readonly constraint?: StateTest | undefined;
  /** The relative probability of an action, 1 by default. Actions with 0 are never taken. */
  readonly weightOf?: (action: number) => number;
  /**
   * For a timed model: lets walks go on beyond `plan.depth`, and favors ticks, so that long
   * timeouts can fire.
   */
  readonly pace?: TimedPace | undefined;
  /**
   * Replaces the random choice. The function gets the ids of the enabled actions. No action leads
   * to an initial state, so the first call gets a list with one -1 for each initial state.
   */
  readonly pick?: Chooser<number>;
  /** Whether all walks should stop after this finding. */
  readonly stopAfter?: (finding: WalkFinding) => boolean;
}

/** The progress of random walks. */
export interface WalkProgress {
  /** The number of walks started. */
  readonly walks: number;
  readonly steps: number;
  /** The number of distinct actions taken. */
  readonly actions: number;
  /** The number of states on the longest walk. */
  readonly depth: number;
}

/**
 * Takes random steps from an initial state and checks every state and step on the way. It also
 * checks the infinite behaviors that each walk shows. It stores no states, so it can reach parts
 * that an exhaustive search can't, but it never knows whether it has seen everything.
 *
 * Steps that change nothing aren't taken. `WalkGraph` has them for fairness.
 *
 * Cost: one expansion per step, and memory for one walk.
 * Source: West, "Protocol Validation by Random State Exploration", Protocol Specification, Testing
 * and Verification VI, 1986.
 */
export class RandomWalk {
  readonly findings: WalkFinding[] = [];
  ending: 'complete' | 'stopped' | undefined;
  readonly #options: RandomWalkOptions;
  readonly #stepper: RunStepper;
  readonly #random: Random;
  readonly #deadlocks: Deadlocks;
  readonly #behaviors: readonly {
    readonly index: number;
    readonly check: BehaviorCheck;
    /**
     * For each distinct state of the current walk, which propositions of this liveness property are
     * true, as bits.
     */
    labels: number[];
    judged: number;
  }[];
  #path: Int32Array[] = [];
  #pathActions: number[] = [];
  #graph = new WalkGraph();
  /** How often each action was taken, by the action's id. */
  readonly #taken: number[] = [];
  #weights = new Float64Array(64);
  #walks = 0;
  #steps = 0;
  #actions = 0;
  #depth = 0;

  constructor(options: RandomWalkOptions) {
    this.#options = options;
    this.#stepper = new RunStepper(options.system, options.checks);
    this.#random = new Random(options.plan.seed);
    this.#deadlocks = new Deadlocks(options.system);
    this.#behaviors = options.checks.flatMap((check, index) =>
      check.kind === 'behavior' ? [{ index, check, labels: [], judged: 0 }] : [],
    );
  }

  /**
   * The current walk. If a check has thrown an error, the walk ends in the state that was being
   * checked.
   */
  get walked(): Walked {
    return { path: [...this.#path], actions: [...this.#pathActions] };
  }

  /**
   * The numbers of walks, steps and distinct actions so far, and the length of the longest walk.
   */
  progress(): WalkProgress {
    return {
      walks: this.#walks,
      steps: this.#steps,
      actions: this.#actions,
      depth: this.#depth,
    };
  }

  /** The number of steps so far whose actions pass a test. */
  stepsWith(isWanted: (action: number) => boolean): number {
    return this.#taken.reduce((sum, times, action) => sum + (isWanted(action) ? times : 0), 0);
  }

  /** The ids of the actions that some walk has taken. */
  takenActions(): readonly number[] {
    return this.#taken.flatMap((_, action) => action);
  }

  /**
   * How many walks contained a fair infinite behavior, and so have really tested the liveness check
   * with this index.
   */
  judgedFor(check: number): number {
    return this.#behaviors.find(({ index }) => index === check)?.judged ?? 0;
  }

  /**
   * Takes more steps, until the last walk ends.
   *
   * @returns Whether there is more to do.
   */
  advance(steps: number): boolean {
    for (let step = 0; step < steps && this.ending === undefined; step += 1) {
      if (this.#path.length === 0) this.#begin();
      else this.#go();
    }
    return this.ending === undefined;
  }

  #begin(): void {
    if (this.#walks === this.#options.plan.walks) {
      this.ending = 'complete';
      return;
    }
    this.#walks += 1;
    this.#options.pace?.begin();
    this.#stepper.begin();
    const starts = this.#stepper.successors;
    if (starts.count === 0) {
      throw new FaultlineError('FL401', 'There is no initial state.', 'give each role an input.');
    }
    while (starts.count > 0) {
      const item = this.#askChooser() ?? Math.floor(this.#random.fraction() * starts.count);
      if (item < 0 || this.#arrive(item)) return;
    }
    throw nothingInside();
  }

  #go(): void {
    const stepper = this.#stepper;
    const { successors } = stepper;
    const slots = this.#path.at(-1)!;
    try {
      stepper.expand(slots);
      if (this.#isDeadlocked(slots)) stepper.checkDeadlock(this.#report);
    } catch (error) {
      if (!isDataTooLarge(error)) throw error;
      this.#end();
      return;
    }
    if (this.#behaviors.length > 0) {
      const idle = stepper.idleSteps().map(({ id }) => id);
      this.#graph.expand(successors.actions.subarray(0, successors.count), idle);
    }
    // If the deadlock that was just found stops all walks, still check the liveness properties on
    // this last walk, because the deadlock may violate one of them, too.
    if (this.ending !== undefined) this.#end();
    while (this.ending === undefined) {
      const item = this.#askChooser() ?? this.#drawItem();
      if (item < 0) {
        this.#end();
        return;
      }
      const action = successors.actions[item]!;
      const times = this.#taken[action] ?? 0;
      if (times === 0) this.#actions += 1;
      this.#taken[action] = times + 1;
      this.#steps += 1;
      if (this.#arrive(item)) return;
    }
  }

  /** Whether the state that the stepper has just expanded is deadlocked. */
  #isDeadlocked(slots: Int32Array): boolean {
    const { successors } = this.#stepper;
    if (successors.generated === 0) return true;
    if (this.#deadlocks.hasProgress(successors, 0)) return false;
    const { layout } = this.#options.system;
    const isDeadlocked = this.#deadlocks.isDeadlocked(slots);
    if (this.#options.system.layout !== layout) this.#stepper.expand(slots);
    return isDeadlocked;
  }

  /**
   * Ends the walk, and checks the liveness properties on the infinite behaviors that can be built
   * from its states and steps.
   */
  #end(): void {
    for (const behavior of this.#behaviors) {
      const { index, check, labels } = behavior;
      const isDecided = this.findings.some((finding) => finding.check === index);
      if (!isDecided) {
        const { isFair, found } = check.search(this.#graph.part(labels));
        if (isFair) behavior.judged += 1;
        if (found !== undefined) {
          const path = found.states.map((state) => this.#graph.states[state]!);
          const { actions, cycleStart } = found;
          this.#found({ check: index, path, actions, cycleStart });
        }
      }
      behavior.labels = [];
    }
    this.#path = [];
    this.#pathActions = [];
    this.#graph = new WalkGraph();
  }

  /**
   * The index of the successor that the option `pick` chooses, or -1 to end the walk. Undefined if
   * there is no `pick`.
   */
  #askChooser(): number | undefined {
    const { pick } = this.#options;
    const { actions, count } = this.#stepper.successors;
    return pick && (pick([...actions.subarray(0, count)]) ?? -1);
  }

  /** Draws a successor by weight, or returns -1 if there is none. */
  #drawItem(): number {
    const { plan, pace, weightOf } = this.#options;
    const { actions, count } = this.#stepper.successors;
    if (count > this.#weights.length) this.#weights = new Float64Array(2 * count);
    const weights = this.#weights;
    const isGuided = plan.guided === 'all' || (plan.guided === 'half' && this.#walks % 2 === 0);
    const paced = pace?.weigh(actions.subarray(0, count));
    for (let item = 0; item < count; item += 1) {
      const action = actions[item]!;
      const times = isGuided ? 1 + (this.#taken[action] ?? 0) : 1;
      const weight = weightOf?.(action) ?? 1;
      weights[item] = paced ? weight * paced[item]! : weight / times;
    }
    return pickByWeight(weights, this.#random.fraction(), count);
  }

  /**
   * Goes to a successor and checks it. If the successor is outside the constraint, the walk returns
   * to the previous state, and the stepper no longer offers that successor.
   *
   * @returns Whether the successor satisfies the constraint.
   */
  #arrive(item: number): boolean {
    const { system, plan, pace, constraint } = this.#options;
    const { layout } = system;
    const { successors } = this.#stepper;
    const { words } = successors;
    const offset = item * layout.wordCount;
    const slots = slotsAt(layout, words, offset);
    const isFirst = this.#path.length === 0;
    const action = isFirst ? -1 : successors.actions[item]!;
    this.#path.push(slots);
    if (!isFirst) this.#pathActions.push(action);
    this.#depth = Math.max(this.#depth, this.#path.length);
    this.#stepper.check(item, this.#report);
    if (constraint?.(words, offset) === false) {
      this.#path.pop();
      this.#pathActions.pop();
      successors.remove(item, layout.wordCount);
      return false;
    }
    if (this.#behaviors.length > 0) {
      const isNew = this.#graph.arrive(slots, system.hashOf(words, offset), action);
      if (isNew)
        for (const { check, labels } of this.#behaviors) labels.push(check.labelOf(words, offset));
    }
    if (!isFirst) pace?.note(action);
    if (this.#path.length >= plan.depth && pace?.goesOn !== true) this.#end();
    return true;
  }

  readonly #report = (check: number) => this.#found({ check, ...this.walked });

  #found(finding: WalkFinding): void {
    this.findings.push(finding);
    if (this.#options.stopAfter?.(finding) === true) this.ending = 'stopped';
  }
}
