import { Successors, sameSlots } from '../../engine/explore/transition-system.ts';
import type { Model } from '../../protocol/model.ts';
import { hasTrait, showsWitness } from '../../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../../protocol/property.ts';
import type { ProcessId } from '../../protocol/role.ts';
import type { View } from '../../protocol/view.ts';
import type { RecheckOptions } from '../../engine/statechart/chart-stepper.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import { stretchMs, type Action } from '../../engine/system/action.ts';
import { compileStatePredicate } from '../../engine/system/predicate.ts';
import { System } from '../../engine/system/system.ts';
import { stateRecord, type StateRecord } from '../../engine/system/state-record.ts';
import { viewOf } from '../../engine/system/view.ts';
import { judges } from '../../engine/refinement.ts';
import {
  judgeLasso,
  type CompiledLiveness,
  type LassoJudgement,
  type SlotLasso,
} from '../../engine/verdict/liveness.ts';
import {
  compileLiveness,
  judgeForever,
  testPathEnd,
  violatedBy,
  type PathEndTest,
} from '../../engine/verdict/property-kinds.ts';
import {
  initialStates,
  packedState,
  slotsNow,
  stepsFrom,
  stepWith,
  stepAt,
  type SystemStep,
} from '../../engine/system/steps.ts';
import {
  wordedChanges,
  textsOf,
  traceAlong,
  type Change,
  type Trace,
  type TraceStep,
} from '../../engine/verdict/trace.ts';
import { clocksAdvance } from '../../engine/verdict/timeless-runs.ts';
import { constraintOf } from '../../engine/system/time/horizon.ts';
import { withProbedHorizon } from '../../engine/system/time/clock-probe.ts';
import { hasFineTicks, tickDivisor } from '../../engine/system/time/tick-length.ts';
import { judgeShifting, shiftOf } from '../../engine/verdict/shifting-cycle.ts';

/** An enabled action. */
export interface Choice extends Omit<TraceStep, 'state'> {
  /**
   * Whether it leaves the whole state unchanged. A partition changes the state although it changes
   * no process.
   */
  readonly isIdle: boolean;
}

/** The result of a property at the end of a run. */
export interface Judgement {
  readonly name: string;
  readonly property: Property;
  /**
   * - `true`, `false`: the value in the current state or, for a step invariant, for the last step.
   *   `false` for a `deadlockFree` property means a deadlock.
   * - `no step`: a step invariant, and the last step changed nothing.
   * - `not judged`: a liveness property, which needs a whole behavior.
   */
  readonly is: boolean | 'no step' | 'not judged';
}

/** The names of the properties that these results show to be violated. */
export function violatedNames(judged: readonly Judgement[]): readonly string[] {
  return judged
    .filter(({ property, is }) => is === false && !showsWitness(property.kind))
    .map(({ name }) => name);
}

/** An enabled action with the next state. */
export interface Enabled extends Choice, TraceStep {
  readonly slots: Int32Array;
}

/** A step to take, with the index of its action. */
export interface StepToTake {
  readonly choice: number;
  readonly taken: Enabled;
}

/** A part of a chart that a step uses. */
export interface PartTaken {
  readonly process: ProcessId;
  readonly kind: 'state' | 'transition';
  /** The path of a state, or the position of a transition such as `prepared.on.commit[1]`. */
  readonly name: string;
}

/**
 * Computes the steps of a model and evaluates its properties. It stores no run, so the caller keeps
 * the states, each encoded as an array of integers (its slots).
 *
 * Cost: one expansion for each list of enabled actions.
 */
export class ModelStepper {
  readonly model: Model;
  /** The initial states in order, each encoded as an array of integers. */
  readonly starts: readonly Int32Array[];
  /**
   * Whether a state meets the constraint of the protocol. It throws `FL302` if the constraint
   * throws an error.
   */
  readonly isWithinBounds: (slots: Int32Array) => boolean;
  readonly #system: System;
  readonly #sink = new Successors();
  readonly #tests: ReadonlyMap<string, PathEndTest>;
  /** The liveness properties by name, compiled on first use. */
  readonly #liveness = new Map<string, CompiledLiveness>();

  constructor(given: Model, recheck?: RecheckOptions) {
    const model = withProbedHorizon(given);
    this.model = model;
    const system = new System(model, recheck);
    this.#system = system;
    this.starts = initialStates(system);
    const constraint = constraintOf(model);
    this.isWithinBounds = constraint ? this.compile('constraint', constraint) : () => true;
    this.#tests = new Map(
      Object.entries(model.properties).map(([name, property]) => [
        name,
        testPathEnd(system, name, property, judges),
      ]),
    );
  }

  /**
   * The enabled actions of a state, in an order that never changes for this stepper. Those that
   * change nothing come last. If ticks are very short, the list ends with an action that lets many
   * ticks pass, so that you needn't wait one millisecond at a time.
   *
   * @throws FaultlineError `FL2xx` if a chart throws an error in one of the steps.
   */
  enabled(slots: Int32Array): readonly Enabled[] {
    const steps = this.successors(slots).map((step) => this.#described(slots, step));
    if (!hasFineTicks(this.model)) return steps;
    const { processes, due = [] } = this.record(slots);
    const deadlines = [...due, ...processes.flatMap(({ ticks = {} }) => Object.values(ticks))];
    const count = Math.min(tickDivisor(this.model), ...deadlines.filter((left) => left > 0));
    const stretch = count > 1 && this.enabledAt(slots, -count);
    return stretch ? [...steps, stretch] : steps;
  }

  /**
   * The negative index by which {@link enabledAt} finds an action that lets several ticks pass.
   * Undefined for other actions.
   */
  stretchChoice(action: Action): number | undefined {
    const ms = stretchMs(action);
    return ms ? -ms / (this.model.time.tick ?? 1) : undefined;
  }

  /**
   * The step that takes an action, which may let several ticks pass at once. Undefined if the
   * action isn't enabled.
   */
  find(slots: Int32Array, action: Action): StepToTake | undefined {
    const choice = this.stretchChoice(action);
    const enabled = choice === undefined ? this.enabled(slots) : [];
    const taken = choice === undefined ? stepWith(enabled, action) : this.enabledAt(slots, choice);
    return taken && { choice: choice ?? enabled.indexOf(taken), taken };
  }

  /**
   * The enabled action with this index, if there is one. A negative index -n lets n ticks pass:
   * see {@link stepAt}.
   */
  enabledAt(slots: Int32Array, place: number): Enabled | undefined {
    const step = stepAt(this.#system, slots, place, this.#sink);
    return step && this.#described(slots, step);
  }

  /** A state as plain data. */
  record(slots: Int32Array): StateRecord {
    return stateRecord(this.#system, slots);
  }

  /**
   * The states that a step enters and the transitions that it takes, in the chart of the acting
   * process.
   *
   * Cost: one expansion.
   *
   * @param slots - The state in which the action is enabled.
   */
  partsTaken(slots: Int32Array, action: Action): readonly PartTaken[] {
    if (!('process' in action)) return [];
    const { process } = action;
    return [...new Set(this.localStep(slots, action)?.visited)].map(({ kind, name }) => {
      return { process, kind, name };
    });
  }

  /**
   * What the acting process does in a step, including its sends of messages that were already in
   * flight. Undefined if no process acts.
   *
   * Cost: one expansion.
   */
  localStep(slots: Int32Array, action: Action): LocalStep | undefined {
    const id = stepWith(this.successors(slots), action)?.id;
    return id === undefined ? undefined : this.#system.stepIn(id, slots);
  }

  /** A state as properties see it. */
  view(slots: Int32Array): View {
    const now = slotsNow(this.#system, slots);
    return viewOf({
      stateSlots: this.#system.stateSlots,
      slots: now,
      side: 0,
      constants: this.#system.stateSlots.propertyValues.constants.asKnown,
      ask: () => undefined,
    });
  }

  /** Makes a predicate fast for many states: see {@link compileStatePredicate}. */
  compile(name: string, predicate: (view: View) => boolean): (slots: Int32Array) => boolean {
    const test = compileStatePredicate(this.#system, name, predicate);
    return (slots) => test(packedState(this.#system, slots), 0);
  }

  /**
   * Evaluates all properties at the end of a path.
   *
   * @param path - The slots of its states, from an initial state on.
   */
  judge(path: readonly Int32Array[]): readonly Judgement[] {
    return Object.entries(this.model.properties).map(([name, property]) => ({
      name,
      property,
      is: this.#judge(name, property, path),
    }));
  }

  /**
   * Evaluates a liveness property on an infinite behavior.
   *
   * @param lasso - Its last state must equal the first state of its cycle.
   * @returns Undefined if the model has no liveness property with this name.
   */
  judgeForEver(name: string, lasso: SlotLasso): LassoJudgement | undefined {
    const property = this.model.properties[name];
    if (property === undefined || !isLiveness(property)) return undefined;
    const system = this.#system;
    const compiled = this.#liveness.get(name) ?? compileLiveness(system, name, property);
    this.#liveness.set(name, compiled);
    const judged = shiftOf(system, lasso)
      ? judgeShifting(system, compiled, lasso)
      : clocksAdvance(system)
        ? judgeForever(system, name, property, lasso)
        : undefined;
    return judged ?? judgeLasso(system, compiled, lasso);
  }

  /** See {@link violatedBy}. */
  violatedBy(path: Parameters<typeof violatedBy>[1]): ReturnType<typeof violatedBy> {
    return violatedBy(this.#system, path, judges);
  }

  /** Turns a path into a trace. */
  trace(path: readonly Int32Array[], actions: readonly Action[]): Trace {
    return traceAlong(this.model, this.#system, path, actions);
  }

  /** The same actions as {@link enabled}, without their descriptions. */
  successors(slots: Int32Array): readonly SystemStep[] {
    return stepsFrom(this.#system, slots, this.#sink);
  }

  /**
   * Describes a step. Its state and changes are computed on first access, because most steps of a
   * long run are never displayed.
   */
  #described(from: Int32Array, { action, slots }: SystemStep): Enabled {
    let known: readonly Change[] | undefined;
    let state: StateRecord | undefined;
    const stateAfter = () => (state ??= this.record(slots));
    const changes = () => (known ??= wordedChanges(this.model, this.record(from), stateAfter()));
    return {
      action,
      slots,
      ...textsOf(this.model, action, changes),
      isIdle: sameSlots(from, slots),
      get changes() {
        return changes();
      },
      get state() {
        return stateAfter();
      },
    };
  }

  #judge(name: string, property: Property, path: readonly Int32Array[]): Judgement['is'] {
    if (isLiveness(property)) return 'not judged';
    const shows = (this.#tests.get(name) as PathEndTest)(path);
    if (showsWitness(property.kind)) return shows;
    const before = path.at(-2);
    const here = path.at(-1) as Int32Array;
    const isStill = before === undefined || sameSlots(before, here);
    return hasTrait(property, 'readsStep') && isStill ? 'no step' : !shows;
  }
}
