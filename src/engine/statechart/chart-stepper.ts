import * as xstate from 'xstate';
import type { AnyStateMachine, EventObject } from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import { checkRestrictions, noticesAllWrites, readyToExplore } from './chart.ts';
import {
  environmentOf,
  neverFailing,
  requireActors,
  type DeclaredEnvironment,
} from './environment.ts';
import { isObject } from '../../protocol/records.ts';
import { hasUnknownField, isConstant, noteConstants } from '../../protocol/values/notes.ts';
import { ValueTable } from '../../protocol/values/value-table.ts';
import { atTime, restoreTime, showTime } from '../../protocol/without-clock.ts';
import { firstRechecks, isRechecked } from './rechecks.ts';
import { AssignSteps } from './assign-steps.ts';
import { frozenState, objectsOfState, type LocalState } from './local-state.ts';
import { Microsteps } from './microsteps.ts';
import type { Trigger } from './trigger.ts';
import { reportParts } from './parts.ts';
import { assumedIn } from './plain-actions.ts';
import { WritableCopies } from './repeated-step.ts';
import { explain, placeText, selfOf, type Place } from './sandbox.ts';
import { changingVariables } from '../functions/outer-variables.ts';
import { hasChangedCollection } from '../../protocol/values/freezing.ts';
import { hidesWrites } from '../functions/side-effects.ts';
import { requireXStateInside, splitTransition } from '../xstate.ts';
import { stillStep, type LocalStep } from './local-step.ts';
import {
  aloneOrWithActors,
  idleStep,
  inputAfterWrite,
  selectedBy,
  stepAlone,
  stepInput,
  type Runner,
  type SelectedTransitions,
  type StepInput,
} from './compute-step.ts';
import { withData } from './actor-step.ts';
import { guardsTestedBy, type TestedGuard } from './tested-guards.ts';

/**
 * Computes what a process does on a trigger.
 *
 * @param from - Undefined for a start.
 */
export type TakeStep = (from: LocalState | undefined, trigger: Trigger) => LocalStep;

/** A chart prepared for computing local steps. */
export interface Stepper {
  /** The table in which the stepper's states are numbered. */
  readonly values: ValueTable;
  readonly step: TakeStep;
  /**
   * Like `step`, but never repeats a step to test that it is deterministic. Use it when the caller
   * compares the result with others anyway.
   */
  readonly once: TakeStep;
  /** Whether a step can't call any of the author's functions. */
  isIdle(from: LocalState, trigger: Trigger): boolean;
  /**
   * Computes a step a second time to find the constants in its result: the objects that both
   * computations share, and that therefore live outside the state. If possible, marks the next
   * state as one that can be rebuilt from its number.
   *
   * @returns The same step, recomputed if a new constant was found.
   */
  settle(from: LocalState, trigger: Trigger, step: LocalStep): LocalStep;
  /**
   * A step in which the chart reads copies of its data. Undefined if it throws an error, which may
   * be due to the copies.
   */
  onCopies(from: LocalState, trigger: Trigger, copies: WritableCopies): LocalStep | undefined;
  /**
   * A step in which the chart gets this very event, and nothing else reads it, so that its getters
   * show which fields the step depends on. Undefined after an error, which may be due to the getters.
   */
  watched(from: LocalState, event: EventObject): LocalStep | undefined;
  /** Computes a step again to list the guards that it tests. */
  testedGuards(from: LocalState | undefined, trigger: Trigger): readonly TestedGuard[];
  /**
   * The plain functions that steps so far would have run as actions, such as `track`. They are not
   * called: the checker assumes that they do nothing to the protocol. Each process that runs the
   * chart adds to the same list.
   */
  readonly assumed: ReadonlySet<string>;
  /** The invoked actors whose failure was not explored: see `neverFailing`. */
  readonly unfailing: ReadonlySet<string>;
  /**
   * The same chart, run by the process with this id. The chart reads the id as `self.id`.
   *
   * @param surroundings - The declared actions of the process's environment, and its policy.
   * Default: the strict policy.
   */
  as(process: string, surroundings?: Partial<DeclaredEnvironment>): Stepper;
}

/** Options of {@link stepperOf}. */
export interface StepperOptions extends RecheckOptions {
  /** The name that errors use for a chart without an id: its role. */
  readonly name?: string;
  /** Numbers the states. Default: a new table. */
  readonly values?: ValueTable;
  /**
   * Whether the caller freezes the data of the states that it keeps, with `frozenState`, so that
   * the stepper needn't.
   */
  readonly freezesLater?: boolean;
}

/**
 * Selects the local steps that are computed twice and compared, to test that a chart is
 * deterministic.
 */
export interface RecheckOptions {
  /**
   * The number of first steps to recheck, which covers a small model completely. For each event
   * type, the first 1/64 of this number is rechecked too, however late the type first occurs.
   */
  readonly recheckFirst?: number;
  /** After the first steps, one step in this many is rechecked. */
  readonly recheckEvery?: number;
}

/**
 * Prepares a chart for computing local steps. XState computes them through one reused actor scope,
 * 3-4 times faster than its public `transition`, which builds an actor on each call.
 *
 * @param chart - Must be plain XState: `docs/guide` lists what a role may not do.
 * @throws FaultlineError `FL204`, `FL210` or `FL211` when the chart contains something that cannot
 * be explored. The steps can throw any `FL2xx`.
 *
 * Cost: 5-15 µs per step, and less for {@link Microsteps} and {@link AssignSteps}. Steps are not
 * cached here; the caller caches them.
 */
export function stepperOf(
  chart: AnyStateMachine,
  { name, values = new ValueTable(), freezesLater, ...rechecks }: StepperOptions = {},
): Stepper {
  requireXStateInside(xstate);
  const machine = readyToExplore(chart, name);
  checkRestrictions(machine);
  reportParts(machine);
  const transition = splitTransition(machine);
  const prepared: PreparedChart = {
    // States can't be rebuilt if the chart stores objects in outer variables, because it would
    // notice that the rebuilt objects are new.
    mayRebuild: changingVariables([chart]).length === 0,
    freezesLater: freezesLater === true,
    microsteps: new Microsteps(machine, transition),
    assignSteps: new AssignSteps(machine),
    recheckFor: recheckSampler(hidesWrites([chart.config, chart.implementations]), rechecks),
  };
  const stepperAs: Stepper['as'] = (process, declared = {}) => {
    const surroundings = environmentOf(declared);
    requireActors(machine, surroundings.actors);
    const self = selfOf(machine, process, { policy: surroundings.policy });
    const runner = { machine, process, surroundings, values, self, transition };
    const steps = new StepComputer(runner, prepared);
    return {
      values,
      step: (from, trigger) => steps.take(from, trigger, 'checked'),
      once: (from, trigger) => steps.take(from, trigger, 'once'),
      isIdle: (from, trigger) => idleStep(stepInput(from, trigger)) !== undefined,
      settle: (from, trigger, step) => steps.settle(from, trigger, step),
      onCopies: (from, trigger, copies) =>
        atTime(trigger.now, () => steps.onCopies(stepInput(from, trigger), copies)),
      watched: (from, event) =>
        steps.watched(stepInput(from, { kind: 'event', event, isLive: true })),
      testedGuards: (from, trigger) =>
        atTime(trigger.now, () => steps.testedGuards(stepInput(from, trigger))),
      as: stepperAs,
      assumed: assumedIn(machine),
      unfailing: neverFailing(machine),
    };
  };
  return stepperAs(chart.id);
}

/** What all processes that run a chart share. */
interface PreparedChart {
  readonly mayRebuild: boolean;
  readonly freezesLater: boolean;
  readonly microsteps: Microsteps;
  readonly assignSteps: AssignSteps;
  /**
   * Counts a step on an event of this type, and returns how to repeat it. Undefined if it isn't
   * repeated.
   */
  readonly recheckFor: (type: string) => Recheck | undefined;
}

/** Computes the steps of one process. See {@link Stepper} for its methods. */
class StepComputer {
  readonly #runner: Runner;
  readonly #prepared: PreparedChart;
  /**
   * Whether two computations of a step have differed, and the policy has accepted that. Every later
   * step is then computed twice.
   */
  #isUnsteady = false;
  #lastSettled: LocalStep | undefined;

  constructor(runner: Runner, prepared: PreparedChart) {
    this.#runner = runner;
    this.#prepared = prepared;
  }

  take(from: LocalState | undefined, trigger: Trigger, way: 'checked' | 'once'): LocalStep {
    const given = stepInput(from, trigger);
    const outer = showTime(trigger.now);
    try {
      return this.#finished(way === 'once' ? this.#once(given) : this.#checked(given), from);
    } finally {
      restoreTime(outer);
    }
  }

  #finished(step: LocalStep, from: LocalState | undefined): LocalStep {
    if (!this.#prepared.freezesLater || from === undefined) frozenState(step.next);
    return step;
  }

  #checked(given: StepInput): LocalStep {
    const idle = idleStep(given);
    if (idle !== undefined) return idle;
    const step = this.#computed(given);
    const recheck = this.#recheckOf(given, step);
    this.#requireNoWrite(given, recheck === undefined ? 'recent' : 'all');
    if (recheck === undefined) return step;
    frozenState(step.next);
    const second = this.#computed(given, recheck === 'as before');
    const written = recheck === 'on copies' ? this.#afterSilentWrite(given) : undefined;
    if (written !== undefined) return written;
    const { machine, surroundings } = this.#runner;
    const place = { chart: machine, from: given.from, event: given.event };
    if (step.next.form === second.next.form || surroundings.policy.steadyValue === undefined) {
      requireSame(place, step, second);
      return this.#settled(given, step, objectsAfter(second));
    }
    this.#isUnsteady = true;
    const steady = this.#steadied(step, second);
    requireSame(place, steady, this.#steadied(second, step));
    return steady;
  }

  #requireNoWrite({ from, event }: StepInput, among: 'recent' | 'all'): void {
    const { machine, surroundings } = this.#runner;
    if (hasChangedCollection(from?.snapshot.context) || hasChangedCollection(event)) {
      const error = new FaultlineError(
        'FL207',
        `${placeText({ chart: machine, from, event })} changes a Map, a Set or a Date in place.`,
        'make a new one instead, as in new Map(context.map).set(key, value).',
      );
      surroundings.policy.onWrite(error, event);
    }
    if (surroundings.policy.lent?.hasChanged(among) !== true) return;
    throw new FaultlineError(
      'FL207',
      `An object in a stimulus was changed in place. ${placeText({ chart: machine, from, event })} made the change, or an earlier step did.`,
      'make a new object instead, as in { ...job, isDone: true }.',
    );
  }

  #recheckOf({ from, event }: StepInput, step: LocalStep): Recheck | undefined {
    if (this.#isUnsteady) return 'as before';
    const sampled = this.#prepared.recheckFor(event.type) ?? (from ? undefined : 'by XState');
    if (sampled !== undefined || step.emissions.length === 0) return sampled;
    // A monitor must receive an object from outside the state (a constant) itself, not a copy. Only
    // a second computation of the step shows which objects are constants.
    const hasUnknown = step.emissions.some(
      (one) => !('to' in one.event) && hasUnknownField(one.event),
    );
    return hasUnknown ? 'as before' : undefined;
  }

  #once(given: StepInput): LocalStep {
    if (this.#isUnsteady) return this.#checked(given);
    const step = idleStep(given) ?? this.#computed(given);
    this.#requireNoWrite(given, 'recent');
    return step;
  }

  settle(from: LocalState, trigger: Trigger, step: LocalStep): LocalStep {
    const outer = showTime(trigger.now);
    try {
      return this.#finished(this.#withConstants(stepInput(from, trigger), step), from);
    } finally {
      restoreTime(outer);
    }
  }

  #withConstants(given: StepInput, step: LocalStep): LocalStep {
    if (step.next.isRebuildable || this.#isUnsteady || step === this.#lastSettled) return step;
    const mayRebuild = given.from!.isRebuildable && step.next.isPlain;
    if (!hasNewObject(step.next, given.from!) && !(mayRebuild && hasNewEvent(step, given.from!))) {
      step.next.isRebuildable = mayRebuild;
      return step;
    }
    const selected = selectedBy(this.#runner, given);
    const context =
      selected && this.#prepared.assignSteps.contextAfter(this.#runner, given.from!, selected);
    const again = context ? [context] : objectsAfter(this.#computed(given));
    return this.#settled(given, step, again);
  }

  watched(given: StepInput): LocalStep | undefined {
    // Actors keep the events that they have got, and compare them later.
    if (given.from!.actors !== undefined) return undefined;
    try {
      return idleStep(given) ?? this.#computed(given);
    } catch {
      return undefined;
    }
  }

  testedGuards(given: StepInput): readonly TestedGuard[] {
    const start = { context: given.from?.snapshot.context as unknown, event: given.event };
    const compute = () => idleStep(given) ?? this.#computed(given, false);
    return guardsTestedBy(this.#runner.machine, start, compute);
  }

  onCopies(given: StepInput, copies: WritableCopies): LocalStep | undefined {
    try {
      return this.#computed({ ...given, copies });
    } catch {
      return undefined;
    }
  }

  /**
   * Computes a step once.
   *
   * @param mayReplay - Whether the fast paths may be used. If false, XState takes the whole step.
   */
  #computed(given: StepInput, mayReplay = true): LocalStep {
    const runner = this.#runner;
    const { machine, surroundings } = runner;
    try {
      const selected = selectedBy(runner, given);
      if (selected?.transitions.length === 0) return stillStep(given.from!);
      if (!mayReplay) return this.#taken(given, selected, undefined);
      const { assignSteps, microsteps } = this.#prepared;
      const step = selected && assignSteps.step(runner, given.from!, selected);
      return step ?? this.#taken(given, selected, microsteps);
    } catch (error) {
      if (error instanceof FaultlineError && error.code === 'FL209') {
        // Many states may lead to the same infinite loop. Lower the limit on microsteps, so that
        // each later case is detected five times as fast.
        machine.options = { ...machine.options, maxIterations: 1000 };
      }
      return this.#computed(inputAfterWrite(surroundings.policy, given, error), mayReplay);
    }
  }

  #taken(
    given: StepInput,
    selected: SelectedTransitions | undefined,
    microsteps: Microsteps | undefined,
  ): LocalStep {
    return aloneOrWithActors(this.#runner, given, () =>
      stepAlone(this.#runner, given, selected, microsteps),
    );
  }

  /**
   * Detects a write to frozen data that threw no error, by repeating the step on writable copies.
   * Returns the step on copies if the chart writes, and otherwise undefined.
   */
  #afterSilentWrite(given: StepInput): LocalStep | undefined {
    const { machine, surroundings } = this.#runner;
    const copies = new WritableCopies();
    this.onCopies(given, copies);
    try {
      copies.requireUnchanged();
      return undefined;
    } catch (error) {
      surroundings.policy.onWrite(explain({ chart: machine, ...given }, error), given.event);
      return this.#computed({ ...given, copies: new WritableCopies() });
    }
  }

  /**
   * A step in which each value that differs from a second computation, such as a random id, is
   * replaced by a fixed value.
   */
  #steadied(step: LocalStep, other: LocalStep): LocalStep {
    const { machine, surroundings } = this.#runner;
    const again: unknown[] = [];
    const collect = (data: unknown) => {
      again.push(data);
      return data;
    };
    withData(machine, other.next, collect, surroundings);
    const steady = (data: unknown) => surroundings.policy.steadyValue!(data, again.shift());
    return { ...step, next: withData(machine, step.next, steady, surroundings) };
  }

  /**
   * Records which objects in a step's result live outside the state (constants). If possible, marks
   * the next state as one that can be rebuilt from its number.
   *
   * @param again - The objects that a second computation of the step has produced.
   */
  #settled(given: StepInput, step: LocalStep, again: readonly unknown[]): LocalStep {
    const { from, event, input } = given;
    if (step.next === from && step.emissions.length === 0) return step;
    const before = [...(from === undefined ? [] : objectsOfState(from)), event, input];
    const hasNew = noteConstants(before, objectsAfter(step), again).length > 0;
    // The number that identifies the next state only reflects the constants known when it was
    // computed. So compute the step again after finding new ones.
    const result = hasNew ? this.#computed(given) : step;
    result.next.isRebuildable =
      (from?.isRebuildable ?? this.#prepared.mayRebuild) && result.next.isPlain;
    return (this.#lastSettled = result);
  }
}

/**
 * Whether a field of the context holds a different object than before the step. Such an object may
 * come from outside the state, such as a module's constant.
 */
function hasNewObject({ snapshot }: LocalState, from: LocalState): boolean {
  const before = from.snapshot.context as Readonly<Record<string, unknown>> | undefined;
  const context: unknown = snapshot.context;
  if (!isObject(context)) return false;
  for (const key in context)
    if (isObject(context[key]) && context[key] !== before?.[key]) return true;
  return false;
}

/**
 * Whether a step emits an observation, or starts a timer, whose event may be an object from outside
 * the state, such as a module's constant.
 */
function hasNewEvent({ next, emissions }: LocalStep, from: LocalState): boolean {
  return (
    emissions.some(({ event }) => !('to' in event)) ||
    next.timers.some((timer) => !from.timers.includes(timer) && !isConstant(timer.event))
  );
}

/** The objects that outlive a step: those of the next state, and those that monitors get. */
function objectsAfter(step: LocalStep): readonly unknown[] {
  const own = objectsOfState(step.next);
  return step.emissions.length === 0 ? own : [...own, ...observedBy(step)];
}

/** The observations of a step. */
function observedBy({ emissions }: LocalStep): readonly unknown[] {
  return emissions.map(({ event }) => event).filter((event) => !('to' in event));
}

/**
 * How a step is computed again:
 *
 * - `as before`: in the same way.
 * - `by XState`: without the shortcuts of {@link Microsteps} and {@link AssignSteps}.
 * - `on copies`: by XState, and a third time on {@link WritableCopies}. These reveal writes that
 *   have no effect because the originals are frozen.
 */
type Recheck = 'as before' | 'by XState' | 'on copies';

/**
 * Returns a function that chooses which steps are computed again, and how.
 *
 * @param isHiding - Whether the chart's code may catch the error of a write to frozen data. Every
 * step is then repeated on copies.
 */
function recheckSampler(
  isHiding: boolean,
  { recheckFirst = firstRechecks, recheckEvery }: RecheckOptions,
): PreparedChart['recheckFor'] {
  let steps = 0;
  const stepsOnType = new Map<string, { steps: number }>();
  return (type) => {
    steps += 1;
    let counter = stepsOnType.get(type);
    if (counter === undefined) stepsOnType.set(type, (counter = { steps: 0 }));
    const onType = (counter.steps += 1);
    if (onType <= recheckFirst / 64 || isHiding || noticesAllWrites()) return 'on copies';
    if (!isRechecked(steps, recheckFirst, recheckEvery)) return undefined;
    if (onType % 16 === 0) return 'on copies';
    return steps > recheckFirst ? 'as before' : 'by XState';
  };
}

function requireSame(place: Place, first: LocalStep, second: LocalStep): void {
  if (first === second) return;
  const { chart, event } = place;
  // Compare as JSON, so that the order of keys counts. Emitted events are known to be plain data
  // here.
  const text = ({ emissions }: LocalStep) =>
    emissions.length > 0 && JSON.stringify(emissions.map((each) => each.event));
  const isSame = text(first) === text(second) && first.taken === second.taken;
  if (isSame && first.next.form === second.next.form) return;
  const logicOf = ({ next }: LocalStep) => next.actors?.actors.map((actor) => actor.logic) ?? [];
  const known = logicOf(first);
  const again = logicOf(second);
  if (known.length === again.length && known.some((logic, index) => logic !== again[index])) {
    throw new FaultlineError(
      'FL208',
      `${placeText(place)} creates new actor logic each time that it spawns an actor.`,
      'create the logic once, outside the chart, and pass that variable to spawn: const worker = createMachine({ … }).',
    );
  }
  throw new FaultlineError(
    'FL208',
    `Chart "${chart.id}" is not deterministic: it answered event "${event.type}" in two ways when the same step was computed twice.`,
    'make guards and actions depend only on the context and the event: no counters or caches outside the chart, and no regular expression with the flag g.',
  );
}
