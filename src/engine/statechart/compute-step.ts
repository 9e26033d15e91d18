import type {
  AnyActor,
  AnyActorScope,
  AnyMachineSnapshot,
  AnyTransitionDefinition,
  EventObject,
} from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import { configurationOf } from './configurations.ts';
import { hasGuardFor, hearsIn, inMachine } from './chart.ts';
import { deepFreeze } from '../../protocol/values/freezing.ts';
import type { LocalState } from './local-state.ts';
import { answerText } from './answer.ts';
import type { Trigger } from './trigger.ts';
import { reactWithActors, type ActorRunner } from './actor-step.ts';
import { hasOutsideMark } from './outside-actor.ts';
import { offeredCopy, receivedEvent } from './received-event.ts';
import { acts, PassedParts } from './parts.ts';
import { withContextIn, WritableCopies, type Executable } from './repeated-step.ts';
import { attempt, needsActors, type ProcessSelf } from './sandbox.ts';
import type { Microsteps } from './microsteps.ts';
import {
  isAfter,
  isOwnType,
  placesIn,
  startType,
  transitionsIn,
  type SplitTransition,
} from '../xstate.ts';
import { applyEffects, restingStep, stepOf, stillStep, type LocalStep } from './local-step.ts';
import type { ProcessPolicy } from '../../protocol/policy.ts';

/** What a step is computed from. */
export interface StepInput {
  readonly from: LocalState | undefined;
  readonly event: EventObject;
  /**
   * Whether the event comes from outside the process, and not from a timer. A timer's event may
   * share objects with the context. For a timer, `from` also lacks that timer, so `from.key` isn't
   * valid.
   */
  readonly isFromOutside: boolean;
  readonly input?: unknown;
  readonly trigger: Trigger;
  /** If given, the chart reads writable copies of its data. */
  readonly copies?: WritableCopies | undefined;
}

/** Converts a trigger into the event and other arguments that XState needs for a step. */
export function stepInput(from: LocalState | undefined, trigger: Trigger): StepInput {
  const given = {
    from,
    event: startEvent,
    isFromOutside: false,
    input: undefined as unknown,
    trigger,
    copies: undefined,
  };
  switch (trigger.kind) {
    case 'start':
      deepFreeze(trigger.input);
      given.input = trigger.input;
      return given;
    case 'event':
      given.event = trigger.event;
      given.isFromOutside = true;
      return given;
    case 'timer': {
      const { timers, actors } = from!;
      given.event = timers.find(({ id }) => id === trigger.id)!.event;
      if (actors !== undefined) return given;
      // In a process without child actors, the timer's event goes directly to the chart.
      const others = timers.filter(({ id }) => id !== trigger.id);
      const { values, key, form, isRebuildable, isPlain, snapshot, answers } = from!;
      given.from = { values, key, form, isRebuildable, isPlain, snapshot, timers: others, answers };
      given.trigger = { kind: 'event', event: given.event };
      return given;
    }
    case 'answer':
      given.event = { type: answerText(trigger.answer) };
      return given;
  }
}

/** The event of a step as the chart gets it. */
export function eventFor(
  surroundings: ActorRunner['surroundings'],
  { from, event, trigger, isFromOutside }: StepInput,
): EventObject {
  const isOwn = !isFromOutside || (trigger.kind === 'event' && trigger.isLive === true);
  return isOwn ? event : receivedEvent(surroundings, from!, event);
}

const startEvent: EventObject = Object.freeze({ type: startType });

/**
 * The input with which to retry a step after an error. If the chart has written to frozen data and
 * its policy accepts that, the retry gets writable copies.
 *
 * @throws The error in any other case.
 */
export function inputAfterWrite(
  policy: ProcessPolicy,
  given: StepInput,
  error: unknown,
): StepInput {
  const isWrite = error instanceof FaultlineError && error.code === 'FL207';
  if (!isWrite || given.copies !== undefined) throw error;
  policy.onWrite(error, given.event);
  return { ...given, copies: new WritableCopies() };
}

/**
 * Computes a step with the chart alone, and falls back to running all actors of the process if the
 * step needs them.
 *
 * @param runner - Its `values` table numbers an initial state. Any other state is numbered in the
 * table of its predecessor.
 */
export function aloneOrWithActors(
  runner: ActorRunner,
  given: StepInput,
  alone: () => LocalStep,
): LocalStep {
  const acceptsOutside = runner.surroundings.policy.outsideActor !== undefined;
  if (given.from?.actors === undefined && !(acceptsOutside && hasOutsideMark(given.input))) {
    try {
      return alone();
    } catch (error) {
      if (error !== needsActors && !(acceptsOutside && holdsActor(error))) throw error;
    }
  }
  const { machine, process, surroundings } = runner;
  const values = given.from?.values ?? runner.values;
  return stepWithActors({ machine, process, surroundings, values }, given);
}

/** Whether data was refused because it contains an actor, which a step with actors can store. */
function holdsActor(error: unknown): boolean {
  return error instanceof FaultlineError && /\ban instance of Actor\b/.test(error.problem);
}

/** A chart and the process that runs it. */
export interface Runner extends ActorRunner {
  readonly self: ProcessSelf;
  readonly transition: SplitTransition;
}

/**
 * The step on an event that cannot call any of the author's functions; undefined when it may call
 * one.
 */
export function idleStep({ from, isFromOutside, event }: StepInput): LocalStep | undefined {
  if (from === undefined) return undefined;
  const isIdle = isFromOutside && !hearsIn(from.snapshot, event.type) && !hasAlways(from);
  return isIdle ? stillStep(from) : restingStep(from);
}

/** A delivery of an event, and the transitions whose guards accept it. */
export interface SelectedTransitions {
  readonly event: EventObject;
  readonly transitions: readonly AnyTransitionDefinition[];
}

/**
 * For each event, a cached copy that only guards have seen. No chart has stored it, so it can be
 * used in place of a new copy.
 */
const unusedCopies = new WeakMap<EventObject, { event: EventObject | undefined }>();

/**
 * Evaluates only the guards for an event from outside, as a fast path, because guards usually
 * reject the event. Undefined if the whole step has to be computed.
 */
export function selectedBy(
  { machine, surroundings, transition }: Runner,
  given: StepInput,
): SelectedTransitions | undefined {
  const { from, event } = given;
  const isPlain = given.isFromOutside && given.copies === undefined && from?.actors === undefined;
  if (!isPlain || !canSelect(from!, event)) return undefined;
  const before = inMachine(from!.snapshot, machine);
  const fixed = (configurationOf(placesIn(before).active).selections ??= new Map<
    string,
    SelectedTransitions['transitions'] | null
  >());
  const known = fixed.get(event.type);
  if (known) return { event: eventFor(surroundings, given), transitions: known };
  let unused = unusedCopies.get(event);
  if (unused === undefined) unusedCopies.set(event, (unused = { event: undefined }));
  const copy =
    offeredCopy(surroundings, from!, event) ?? (unused.event ??= eventFor(surroundings, given));
  try {
    const place = { chart: machine, policy: surroundings.policy, from, event };
    const transitions = attempt(place, transition.select.bind(undefined, before, copy));
    if (known === undefined)
      fixed.set(event.type, hasGuardFor(before, event.type) ? null : transitions);
    if (transitions.length > 0) unused.event = undefined;
    return { event: copy, transitions };
  } catch (error) {
    if (error === needsActors) return undefined;
    throw error;
  }
}

/**
 * Whether the guards alone decide if a chart ignores an event. They don't if a state has `always`,
 * or for XState's internal events, such as an error that no transition handles.
 */
function canSelect(from: LocalState, { type }: EventObject): boolean {
  return !hasAlways(from) && (!isOwnType(type) || isAfter(type));
}

function hasAlways({ snapshot }: LocalState): boolean {
  return configurationOf(placesIn(snapshot).active).hasAlways;
}

/**
 * Takes a step with the chart alone, without other actors.
 *
 * @param selected - The result of {@link selectedBy}.
 * @param microsteps - The fast path for single transitions. If undefined, XState takes the whole
 * step.
 */
export function stepAlone(
  runner: Runner,
  given: StepInput,
  selected: SelectedTransitions | undefined,
  microsteps: Microsteps | undefined,
): LocalStep {
  const { machine, self, surroundings } = runner;
  const { from, isFromOutside, copies } = given;
  const sent = selected?.event ?? eventFor(surroundings, given);
  const originals = { context: from?.snapshot.context as unknown, event: sent, input: given.input };
  const { context, event, input } = copies?.read(originals) ?? originals;
  // The snapshot may come from another copy of the chart, so move it to this one.
  const before =
    from && inMachine(copies ? ({ ...from.snapshot, context } as never) : from.snapshot, machine);
  const place = { chart: machine, policy: surroundings.policy, from, event };
  let executed: Executable[] = [];
  let parts = new PassedParts();
  const scope = () =>
    scopeFor(
      (action) => {
        if (parts.pass(action)) return;
        const { type, params, exec, info } = action;
        executed.push({ type, params, exec, info, state: parts.state });
      },
      self.in(before, (step) => {
        parts.take(transitionsIn(step));
      }),
    );
  const snapshot = attempt(place, () => {
    if (before === undefined) {
      return (copies ? withContextIn(machine, copies) : machine).getInitialSnapshot(scope(), input);
    }
    const { select, take } = runner.transition;
    const transitions =
      selected?.transitions ?? (canSelect(from!, event) ? select(before, event) : undefined);
    if (transitions?.length === 0) return before;
    // Skip the fast path with writable copies. If it gave up halfway, it might already have written
    // to them.
    if (transitions?.length === 1 && microsteps !== undefined && !copies && acts(transitions[0]!)) {
      parts.take(transitions);
      const replayed = microsteps.replay(before, event, scope(), transitions[0]!);
      if (replayed !== undefined) return replayed;
      executed = [];
      parts = new PassedParts();
    }
    return take(before, event, scope(), transitions);
  }) as AnyMachineSnapshot;
  // XState returns the identical snapshot when the chart has no transition, so its key is known.
  if (from !== undefined && isFromOutside && snapshot === from.snapshot && executed.length === 0) {
    return stillStep(from, parts);
  }
  return stepOf(place, { snapshot, executed, parts }, from?.values ?? runner.values);
}

/** The scope in which XState computes a step: it passes every effect to `execute` and runs none. */
export function scopeFor(execute: (action: Executable) => void, self: AnyActor): AnyActorScope {
  return {
    self,
    system: self.system,
    id: self.id,
    sessionId: '',
    logger: noop,
    defer: noop,
    emit: noop,
    stopChild: noop,
    actionExecutor: execute,
  };
}

function noop(): void {}

/** The step of a process with several actors. */
function stepWithActors(runner: ActorRunner, given: StepInput): LocalStep {
  const { from, isFromOutside, copies } = given;
  const event = eventFor(runner.surroundings, given);
  const read = copies?.read({ event }).event ?? event;
  const trigger: Trigger = isFromOutside ? { kind: 'event', event: read } : given.trigger;
  const place = { chart: runner.machine, policy: runner.surroundings.policy, from, event };
  const { next, executed, parts, ...started } = attempt(place, () =>
    reactWithActors(runner, place, trigger, copies),
  );
  const { emissions } = applyEffects(place, executed);
  const taken = parts.hasActed || next.key !== from?.key || executed.length > 0;
  if (!taken && next.form === from?.form) return stillStep(from, parts);
  return { next, emissions, ...started, visited: parts.all, taken };
}
