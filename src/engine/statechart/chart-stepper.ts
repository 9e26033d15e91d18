import * as xstate from 'xstate';
import type { AnyStateMachine } from 'xstate';
import { getOrMake } from '../../maps.ts';
import { FaultlineError } from '../../errors.ts';
import { checkRestrictions, nodesOf, noticesAllWrites, readyToExplore } from './chart.ts';
import { neverFailing, requireActors, type DeclaredEnvironment } from './environment.ts';
import { noteConstants } from '../../protocol/values/notes.ts';
import { ValueTable } from '../../protocol/values/value-table.ts';
import { atTime } from '../../protocol/without-clock.ts';
import { AssignSteps } from './assign-steps.ts';
import { frozenState, objectsOfState, type LocalState } from './local-state.ts';
import type { Trigger } from './trigger.ts';
import { reportParts } from './parts.ts';
import { assumedIn } from './plain-actions.ts';
import { WritableCopies } from './repeated-step.ts';
import { explain, placeText, selfOf, type Place } from './sandbox.ts';
import { changingVariables } from '../functions/outer-variables.ts';
import { hidesWrites } from '../functions/side-effects.ts';
import { steadied } from '../../machine/steady-data.ts';
import { requireXStateInside, splitTransition } from '../xstate.ts';
import { stillStep, type LocalStep } from './local-step.ts';
import {
  aloneOrWithActors,
  idleStep,
  selectedBy,
  stepAlone,
  stepInput,
  type Runner,
  type SelectedTransitions,
  type StepInput,
} from './compute-step.ts';

/**
 * Computes what a process does on a trigger.
 *
 * @param from - Undefined for a start.
 */
export type TakeStep = (from: LocalState | undefined, trigger: Trigger) => LocalStep;

/** A chart prepared for computing local steps. */
export interface Stepper {
  /** The table of the states that follow from its starts. */
  readonly values: ValueTable;
  readonly step: TakeStep;
  /** The same steps without rechecks. Use it when the caller compares the steps with others anyway. */
  readonly once: TakeStep;
  /**
   * Makes the result of a step rebuildable, if it can. Only a second computation shows which of its objects are constants.
   *
   * @returns The same step. It is computed anew if the form of its result has lacked a constant.
   */
  settle(from: LocalState, trigger: Trigger, step: LocalStep): LocalStep;
  /** A step in which the chart reads copies of its data. Undefined if it throws an error, which may be due to the copies. */
  onCopies(from: LocalState, trigger: Trigger, copies: WritableCopies): LocalStep | undefined;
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
   * @param surroundings - The declared actions of the process's environment.
   */
  as(process: string, surroundings?: DeclaredEnvironment): Stepper;
}

/** Options of {@link stepperOf}. */
export interface StepperOptions extends RecheckOptions {
  /** The name that errors use for a chart without an id: its role. */
  readonly name?: string;
  /** Numbers the states. Default: a new table. */
  readonly values?: ValueTable;
  /** Whether the caller freezes the states that it keeps, with `frozenState`. */
  readonly freezesLater?: boolean;
}

/** Selects the local steps that are computed twice and compared. */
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
 * Cost: 5-15 µs per step, and less if it only assigns: see {@link AssignSteps}. Steps are not cached here; the caller caches them.
 */
export function stepperOf(
  chart: AnyStateMachine,
  {
    recheckFirst = 1000,
    recheckEvery = 16,
    name,
    values = new ValueTable(),
    freezesLater,
  }: StepperOptions = {},
): Stepper {
  requireXStateInside(xstate);
  const machine = readyToExplore(chart, name);
  checkRestrictions(machine);
  reportParts(machine);
  const hasAlways = nodesOf(machine).some(({ always }) => (always?.length ?? 0) > 0);
  const assumed = assumedIn(machine);
  const unfailing = neverFailing(machine);
  const isHiding = hidesWrites([chart.config, chart.implementations]);
  // A chart that stores its objects outside of its state would notice new ones.
  const mayRebuild = changingVariables([chart]).length === 0;
  const assignSteps = new AssignSteps(machine);
  const transition = splitTransition(machine);
  let steps = 0;
  const stepsOnType = new Map<string, { steps: number }>();
  const recheckFor = (type: string): Recheck | undefined => {
    steps += 1;
    let counter = stepsOnType.get(type);
    if (counter === undefined) stepsOnType.set(type, (counter = { steps: 0 }));
    const onType = (counter.steps += 1);
    if (onType <= recheckFirst / 64 || isHiding || noticesAllWrites()) return 'on copies';
    if (steps > recheckFirst && steps % recheckEvery !== 0) return undefined;
    return onType % 16 === 0 ? 'on copies' : 'on originals';
  };
  const stepperAs = (process: string, surroundings: DeclaredEnvironment = {}): Stepper => {
    requireActors(machine, surroundings.actors);
    const self = selfOf(machine, process);
    const { isSingle } = surroundings;
    const runner: Runner = { machine, self, hasAlways, isSingle, values, transition };
    const inProcess = { ...surroundings, id: process, values };
    const asWriter = { chart: machine, isSingle };
    const computedOnce = (given: StepInput, selected?: SelectedTransitions): LocalStep =>
      aloneOrWithActors(machine, inProcess, given, () => stepAlone(runner, given, selected));
    const computedAlone = (given: StepInput, mayAssign: boolean): LocalStep => {
      const selected = selectedBy(runner, given);
      if (selected?.transitions.length === 0) return stillStep(given.from!);
      const assigned = mayAssign
        ? selected && assignSteps.step(self, given.from!, selected)
        : undefined;
      return assigned ?? computedOnce(given, selected);
    };
    /** @param mayAssign - If false, XState takes the whole step. */
    const computed = (given: StepInput, mayAssign = true): LocalStep =>
      isSingle === true
        ? allowingWrites(asWriter, given, (own) => computedAlone(own, mayAssign))
        : computedAlone(given, mayAssign);
    const onCopies = (given: StepInput, copies: WritableCopies): LocalStep | undefined => {
      try {
        return computed(withCopies(given, copies));
      } catch {
        return undefined;
      }
    };
    /** @throws FaultlineError `FL207` when the chart writes to what it reads, even if nothing says so. */
    const requireNoWrites = (given: StepInput): void => {
      const copies = new WritableCopies();
      onCopies(given, copies);
      try {
        copies.requireUnchanged();
      } catch (error) {
        throw explain({ chart: machine, ...given }, error);
      }
    };
    /** Whether a single machine generates something anew in each step. */
    let isUnsteady = false;
    const checked = (given: StepInput): LocalStep => {
      const idle = idleStep(runner, given);
      if (idle !== undefined) return idle;
      const step = computed(given);
      const sampled = isUnsteady ? undefined : recheckFor(given.event.type);
      const recheck =
        isUnsteady || given.from === undefined ? (sampled ?? 'on originals') : sampled;
      if (recheck === undefined) return step;
      frozenState(step.next);
      const second = computed(given, recheck === 'on originals' && steps > recheckFirst);
      if (recheck === 'on copies') {
        try {
          requireNoWrites(given);
        } catch (error) {
          if (isSingle !== true || !isWrite(error)) throw error;
          return written(machine, given, computedOnce);
        }
      }
      if (isSingle === true && step.next.form !== second.next.form) {
        isUnsteady = true;
        const steady = { ...step, next: steadied(machine, step.next, second.next) };
        const again = { ...second, next: steadied(machine, second.next, step.next) };
        requireSame({ chart: machine, ...given }, steady, again);
        return steady;
      }
      requireSame({ chart: machine, from: given.from, event: given.event }, step, second);
      return settled(given, step, objectsOfState(second.next));
    };
    /** @param again - The objects of the next state when the step is computed again. */
    const settled = (given: StepInput, step: LocalStep, again: readonly unknown[]): LocalStep => {
      const { from, event, input } = given;
      if (step.next === from) return step;
      const before = [...(from === undefined ? [] : objectsOfState(from)), event, input];
      const hasNew = noteConstants(before, objectsOfState(step.next), again);
      // The form of a state includes constants only once they are known, so compute the step again.
      const result = hasNew ? computed(given) : step;
      result.next.isRebuildable = (from?.isRebuildable ?? mayRebuild) && result.next.isPlain;
      return result;
    };
    const settle = (given: StepInput, step: LocalStep): LocalStep => {
      const { isRebuildable, isPlain } = step.next;
      if (isRebuildable || isUnsteady || !given.from!.isRebuildable || !isPlain) return step;
      const selected = selectedBy(runner, given);
      const context = selected && assignSteps.contextAfter(self, given.from!, selected);
      return settled(given, step, context ? [context] : objectsOfState(computed(given).next));
    };
    const finished = (step: LocalStep, from: LocalState | undefined): LocalStep => {
      if (freezesLater !== true || from === undefined) frozenState(step.next);
      return step;
    };
    const once = (given: StepInput): LocalStep =>
      isUnsteady ? checked(given) : (idleStep(runner, given) ?? computed(given));
    return {
      values,
      step: atTimeOfTrigger((given) => finished(checked(given), given.from)),
      once: atTimeOfTrigger((given) => finished(once(given), given.from)),
      settle: (from, trigger, step) =>
        atTime(trigger.now, () => finished(settle(stepInput(from, trigger), step), from)),
      onCopies: (from, trigger, copies) =>
        atTime(trigger.now, () => onCopies(stepInput(from, trigger), copies)),
      as: stepperAs,
      assumed,
      unfailing,
    };
  };
  return stepperAs(chart.id);
}

function atTimeOfTrigger(compute: (given: StepInput) => LocalStep): TakeStep {
  return (from, trigger) =>
    trigger.now === undefined
      ? compute(stepInput(from, trigger))
      : atTime(trigger.now, () => compute(stepInput(from, trigger)));
}

/**
 * How a step is computed again. Copies also reveal writes that have no effect because the originals are frozen (see
 * {@link WritableCopies}), but take a third computation.
 */
type Recheck = 'on copies' | 'on originals';

function requireSame(place: Place, first: LocalStep, second: LocalStep): void {
  if (first === second) return;
  const { chart, event } = place;
  // The order of keys counts. Emitted events are known to be plain data here.
  const text = ({ emissions }: LocalStep) => JSON.stringify(emissions.map((each) => each.event));
  const isSame = text(first) === text(second) && first.taken === second.taken;
  if (isSame && first.next.form === second.next.form) return;
  const logicOf = ({ next }: LocalStep) => next.actors?.actors.map((actor) => actor.logic) ?? [];
  const [known, again] = [logicOf(first), logicOf(second)];
  if (known.length === again.length && known.some((logic, index) => logic !== again[index])) {
    throw new FaultlineError(
      'FL208',
      `${placeText(place)} makes new logic for each actor that it spawns.`,
      'make it once, in a variable outside the chart, and spawn that: const worker = createMachine({ … }).',
    );
  }
  throw new FaultlineError(
    'FL208',
    `Chart "${chart.id}" answered event "${event.type}" in two ways when the same step was computed twice.`,
    'let guards and effects depend on context and event only: no counters or caches outside the chart, and no regular expression with the flag g.',
  );
}

/** The events on which single machines change their data in place, by the configuration of the machine. */
const writers = new WeakMap<object, Set<string>>();

/** The events on which a single machine has changed its data in place. XState's observers don't notice that. */
export function writersIn({ config }: AnyStateMachine): ReadonlySet<string> {
  return getOrMake(writers, config, () => new Set<string>());
}

/**
 * Computes a step. A single machine may change its data in place, as it does in production: it then gets copies of its
 * own.
 *
 * @param compute - Throws `FL207` if the machine writes to what it reads.
 */
export function allowingWrites(
  { chart, isSingle }: { readonly chart: AnyStateMachine } & Pick<DeclaredEnvironment, 'isSingle'>,
  given: StepInput,
  compute: (given: StepInput) => LocalStep,
): LocalStep {
  if (isSingle !== true || given.copies !== undefined) return compute(given);
  try {
    return compute(given);
  } catch (error) {
    if (!isWrite(error)) throw error;
    return written(chart, given, compute);
  }
}

function written(
  chart: AnyStateMachine,
  given: StepInput,
  compute: (given: StepInput) => LocalStep,
): LocalStep {
  (writersIn(chart) as Set<string>).add(given.event.type);
  return compute(withCopies(given, new WritableCopies()));
}

function withCopies(given: StepInput, copies: WritableCopies): StepInput {
  const { from, event, isFromOutside, input, trigger } = given;
  return { from, event, isFromOutside, input, trigger, copies };
}

function isWrite(error: unknown): boolean {
  return error instanceof FaultlineError && error.code === 'FL207';
}
