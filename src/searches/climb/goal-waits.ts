/**
 * Follows a liveness property along a single run, and counts how long the run has waited for the
 * goal of the property.
 */
import { acceptsLasso, sureStates, type Lasso } from '../../engine/explore/liveness/find-lasso.ts';
import { AutomatonMoves } from '../../engine/explore/liveness/product.ts';
import { listedGraph } from '../../engine/explore/liveness/stored-graph.ts';
import { finish } from '../../engine/explore/pausable.ts';
import { packedState, slotKey, type SystemStep } from '../../engine/system/steps.ts';
import type { System } from '../../engine/system/system.ts';
import { ActionClasses } from '../../engine/verdict/fairness.ts';
import type { CompiledLiveness } from '../../engine/verdict/liveness.ts';
import { compileLiveness } from '../../engine/verdict/property-kinds.ts';
import { lassoInTime } from '../../engine/verdict/time.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import type { QuietState } from './quiet-search.ts';

/**
 * How long a run has waited for the goal of a liveness property, in fair rounds. A *fair round*
 * ends once every action that fairness demanded at its start has been taken or disabled.
 */
export interface GoalWait {
  readonly goal: RunGoal;
  readonly rounds: number;
  /**
   * The states that the property's automaton can be in, counting only its paths that haven't seen
   * the goal since the run began to wait for it.
   */
  readonly automatonStates: readonly number[];
  /**
   * The states that the property's automaton can be in after passing an accepting state in the
   * current fair round. The round only counts as spent waiting for the goal once there is such a
   * state.
   */
  readonly accepted: readonly number[];
  /**
   * The fairness classes (groups of actions that fairness treats as one) that the current fair
   * round still has to take.
   */
  readonly owed: readonly number[];
  /** The number of steps in the current fair round. */
  readonly age: number;
  /**
   * The number of steps since the run last took an action that the current fair round still had to
   * take.
   */
  readonly stalled: number;
  /** The number of messages in flight when the current fair round began. */
  readonly backlog: number;
  /**
   * For each group of actions with strong fairness, how often it was enabled since it was last
   * taken. Later fair rounds count more: see `passWeight`.
   */
  readonly passedOver: ReadonlyMap<number, number>;
}

/** The liveness properties of a system that a single run can violate. */
export function goalsOf(system: System): readonly RunGoal[] {
  return Object.entries(system.stateSlots.model.properties).flatMap(([name, property]) =>
    hasTrait(property, 'hasLasso')
      ? new RunGoal(system, name, compileLiveness(system, name, property))
      : [],
  );
}

/**
 * A run that looks for a livelock tracks at most this many groups of strongly fair actions that
 * were enabled but not taken. Older groups are mostly deliveries of messages that no longer exist.
 */
const passedOverMax = 64;
/**
 * A run must take an action with strong fairness once that action was enabled but not taken this
 * often. Until then, a fair run may still disable the action for good.
 */
const passesMax = 64;

/**
 * Skipping an enabled, strongly fair action counts more toward `passesMax` the longer a run has
 * waited for its goal: 1 at first, 1 more for every `rounds` fair rounds, and at most `max`.
 */
const passWeight = { rounds: 50, max: 16 };

/**
 * Follows the automaton of a liveness property along runs. The automaton accepts the violating
 * behaviors, so a run is still waiting for the goal as long as the automaton keeps passing
 * accepting states.
 */
export class RunGoal {
  readonly name: string;
  readonly fair: ActionClasses;
  readonly #system: System;
  readonly #property: CompiledLiveness;
  readonly #moves: AutomatonMoves;
  readonly #isSure: readonly boolean[];
  readonly #acceptsStay = new Map<string, boolean>();

  constructor(system: System, name: string, property: CompiledLiveness) {
    this.name = name;
    this.fair = new ActionClasses(system, property.fairness);
    this.#system = system;
    this.#property = property;
    this.#moves = new AutomatonMoves(property.violations);
    this.#isSure = sureStates(property.violations);
  }

  /**
   * The states of the automaton after it has read the system state `words`. Pass undefined for the
   * first state of a run.
   */
  automatonStatesAfter(
    automatonStates: readonly number[] | undefined,
    words: Int32Array,
  ): readonly number[] {
    const before = automatonStates ?? this.#property.violations.initial;
    if (before.length === 0) return before;
    const moves = this.#moves.after(this.#property.read(words, 0));
    if (before.length === 1) return moves[before[0]!]!;
    return [...new Set(before.flatMap((automatonState) => moves[automatonState]!))];
  }

  /** Whether the property is violated however the run goes on. */
  isLost(automatonStates: readonly number[]): boolean {
    return automatonStates.some((automatonState) => this.#isSure[automatonState]);
  }

  /**
   * Whether a run may stay in the state `slots` forever, because fairness demands no step from
   * there, and doing so violates the liveness property.
   */
  mayStayWithout(
    automatonStates: readonly number[],
    slots: Int32Array,
    steps: readonly SystemStep[],
  ): boolean {
    if (automatonStates.length === 0 || this.#demanded(slots, steps).size > 0) return false;
    const { violations, read } = this.#property;
    const label = read(packedState(this.#system, slots), 0);
    return this.#acceptsStay.getOrInsertComputed(`${label} ${automatonStates.join()}`, () =>
      acceptsLasso({ ...violations, initial: automatonStates }, [label], 0),
    );
  }

  /**
   * Looks among some states for a fair cycle that violates the property. Returns the cycle with a
   * path to it from the first of these states.
   *
   * @param automatonStates - The states of the automaton before it reads the first state.
   */
  lassoAmong(
    states: readonly QuietState[],
    automatonStates: readonly number[] | undefined,
  ): Lasso | undefined {
    const { violations, read } = this.#property;
    const numbers = new Map(states.map(({ run }, at) => [slotKey(run.slots), at]));
    const steps = states.flatMap((one) => one.steps);
    const offsets = new Int32Array(states.length + 1);
    for (const [at, one] of states.entries()) offsets[at + 1] = offsets[at]! + one.steps.length;
    const transitions = {
      offsets,
      targets: Int32Array.from(steps, ({ slots }) => numbers.get(slotKey(slots)) ?? -1),
      actions: Int32Array.from(steps, ({ id }) => id),
    };
    const question = {
      graph: listedGraph(transitions, { expandedCount: states.length, initialCount: 1 }),
      cycles: { ...transitions, states: Int32Array.from(states.keys()) },
      automaton: { ...violations, initial: automatonStates ?? violations.initial },
      labels: Int32Array.from(states, ({ run }) => read(packedState(this.#system, run.slots), 0)),
      fair: this.fair,
    };
    return finish(lassoInTime(this.#system, question, (state) => states[state]!.run.slots));
  }

  /** The stuttering steps that a run has to repeat so that staying in its state forever is fair. */
  loopsToStay(slots: Int32Array, steps: readonly SystemStep[]): readonly SystemStep[] {
    const enabled = new Set(steps.flatMap(({ id }) => [...this.fair.of(id)]));
    return steps.filter(
      (step) =>
        step.slots === slots &&
        this.fair.served(step.id).filter((one) => enabled.delete(one)).length > 0,
    );
  }

  /**
   * Starts counting the fair rounds for which a run waits for the goal, given all current states of
   * the automaton. Undefined if none of them is accepting, which means that the run isn't waiting.
   */
  waitAt(all: readonly number[]): GoalWait | undefined {
    const automatonStates = this.#accepting(all);
    if (automatonStates.length === 0) return undefined;
    return {
      goal: this,
      rounds: 0,
      automatonStates,
      accepted: [],
      owed: [],
      age: 0,
      stalled: 0,
      backlog: 0,
      passedOver: new Map(),
    };
  }

  /**
   * Updates which actions the current fair round still has to take, given the steps that are
   * enabled in a state. A new fair round has to take all enabled fair actions. An action that is
   * disabled is dropped, unless it has strong fairness and was skipped too often.
   */
  waitAmong(wait: GoalWait, slots: Int32Array, steps: readonly SystemStep[]): GoalWait {
    const { isStrong } = this.fair;
    const enabled = this.#demanded(slots, steps);
    const passedOver = new Map([...wait.passedOver].slice(-passedOverMax));
    const owed = new Set(wait.owed.length === 0 ? enabled : wait.owed);
    const isOverdue = (one: number) => (passedOver.get(one) ?? 0) > passesMax;
    // Skipping a strongly fair action counts more in later fair rounds, so that the run has to take
    // even a rarely enabled action before the climb's work is used up.
    const passes = Math.min(passWeight.max, 1 + wait.rounds / passWeight.rounds);
    for (const one of enabled) {
      if (isStrong[one]!) passedOver.set(one, (passedOver.get(one) ?? 0) + passes);
      if (isOverdue(one)) owed.add(one);
    }
    const isOwed = (one: number) => enabled.has(one) || isOverdue(one);
    return { ...wait, owed: [...owed].filter(isOwed), passedOver };
  }

  /**
   * Updates the count of fair rounds, and what the current one still has to take, for one more step
   * of the run. Pass the result of {@link waitAmong}. Undefined if the step reaches the goal.
   */
  waitAfter(wait: GoalWait, { id, slots }: SystemStep): GoalWait | undefined {
    const words = packedState(this.#system, slots);
    const automatonStates = this.automatonStatesAfter(wait.automatonStates, words);
    if (automatonStates.length === 0) return undefined;
    const accepted = [
      ...new Set([
        ...this.automatonStatesAfter(wait.accepted, words),
        ...this.#accepting(automatonStates),
      ]),
    ];
    const served = this.fair.served(id);
    const owed = wait.owed.filter((one) => !served.includes(one));
    const passedOver = new Map([...wait.passedOver].filter(([one]) => !served.includes(one)));
    const age = owed.length === 0 ? 0 : wait.age + 1;
    const stalled = owed.length > 0 && owed.length === wait.owed.length ? wait.stalled + 1 : 0;
    const next = { ...wait, automatonStates, accepted, owed, age, stalled, passedOver };
    if (owed.length > 0 || accepted.length === 0) return next;
    return { ...next, rounds: wait.rounds + 1, automatonStates: accepted, accepted: [] };
  }

  #accepting(automatonStates: readonly number[]): readonly number[] {
    return automatonStates.filter(
      (automatonState) => this.#property.violations.accepting[automatonState],
    );
  }

  /**
   * The ids of the groups of fair actions that force a run to leave a state: those that are
   * enabled, unless a stuttering step already satisfies their fairness.
   */
  #demanded(slots: Int32Array, steps: readonly SystemStep[]): ReadonlySet<number> {
    const classes = new Set<number>();
    for (const { id } of steps) for (const one of this.fair.of(id)) classes.add(one);
    for (const step of steps)
      if (step.slots === slots) for (const one of this.fair.served(step.id)) classes.delete(one);
    return classes;
  }
}
