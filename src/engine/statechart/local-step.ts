import * as xstate from 'xstate';
import type {
  AnyActor,
  AnyActorScope,
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyTransitionDefinition,
  EventObject,
} from 'xstate';
import { FaultlineError } from '../../errors.ts';
import {
  checkRestrictions,
  hearsIn,
  inMachine,
  isActorEffect,
  nodesOf,
  noticesAllWrites,
  readyToExplore,
} from './chart.ts';
import { neverFailing, requireActors, type DeclaredEnvironment } from './environment.ts';
import { noteConstants } from '../../protocol/exact-texts.ts';
import { deepFreeze, frozenCopy, requireJson } from '../../protocol/plain-data.ts';
import { requireNoReplacedField } from '../../protocol/send.ts';
import { KnownStates } from './known-states.ts';
import { localState, sortedById, type LocalState, type Timer } from './local-state.ts';
import { answerText } from './answer.ts';
import type { Trigger } from './trigger.ts';
import { reactWithActors, type ActorRunner } from './actor-step.ts';
import { madeUpIdsOf } from './actor-tree.ts';
import { hasOutsideMark } from './outside-actor.ts';
import { PassedParts, reportParts, type ChartPart } from './parts.ts';
import { assumedIn, assumeInert, type PlainAction } from './plain-actions.ts';
import { withContextIn, WritableCopies, type Executable, type Reaction } from './repeated-step.ts';
import {
  attempt,
  explain,
  implementing,
  needsActors,
  placeText,
  selfOf,
  type Place,
  type ProcessSelf,
} from './sandbox.ts';
import { hidesWrites } from './side-effects.ts';
import { steadied } from './steady-data.ts';
import { withTimer, type RaiseParams } from './timers.ts';
import {
  actionTypes,
  isOwnType,
  requireXStateInside,
  splitTransition,
  startType,
  transitionsIn,
  type SplitTransition,
} from './xstate.ts';

/** The result of one process handling one event. */
export interface LocalStep {
  readonly next: LocalState;
  /** The messages, which have a receiver `to`, and the observations, in the order in which the chart emits them. */
  readonly emissions: readonly Emission[];
  /** For each timer of `next`, its id before the step. Undefined if the step starts it. */
  readonly timersBefore: readonly (string | undefined)[];
  /** The ids of the timers that the step starts, in this order. */
  readonly timersStarted: readonly string[];
  /** The names of the actors that the step starts and that still exist after it. */
  readonly actorsStarted: readonly string[];
  /** The states that the step enters and the transitions that it takes, in order. */
  readonly visited: readonly ChartPart[];
  /** False when the chart ignores the event in this state. */
  readonly taken: boolean;
}

/**
 * Computes what a process does on a trigger.
 *
 * @param from - Undefined for a start.
 */
export type TakeStep = (from: LocalState | undefined, trigger: Trigger) => LocalStep;

/** A chart prepared for computing local steps. */
export interface Stepper {
  readonly step: TakeStep;
  /** The same steps without rechecks. Use it when the caller compares the steps with others anyway. */
  readonly once: TakeStep;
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
 * Cost: 5-15 µs per step. Steps are not cached here; the caller caches them.
 */
export function stepperOf(
  chart: AnyStateMachine,
  { recheckFirst = 1000, recheckEvery = 16, name }: StepperOptions = {},
): Stepper {
  requireXStateInside(xstate);
  const machine = readyToExplore(chart, name);
  checkRestrictions(machine);
  reportParts(machine);
  const hasAlways = nodesOf(machine).some(({ always }) => (always?.length ?? 0) > 0);
  const assumed = assumedIn(machine);
  const unfailing = neverFailing(machine);
  const isHiding = hidesWrites([chart.config, chart.implementations]);
  const known = new KnownStates(machine);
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
    const runner: Runner = { machine, self, hasAlways, isSingle, known, transition };
    const inProcess = { ...surroundings, id: process };
    const asWriter = { chart: machine, isSingle };
    const computedOnce = (given: StepInput, selected?: Selected): LocalStep =>
      aloneOrWithActors(machine, inProcess, given, () => stepAlone(runner, given, selected));
    const computed = (given: StepInput): LocalStep => {
      if (isSingle === true) return allowingWrites(asWriter, given, computedOnce);
      const selected = selectedBy(runner, given);
      const isIgnored = selected?.transitions.length === 0;
      return isIgnored ? stillStep(given.from!) : computedOnce(given, selected);
    };
    /** @throws FaultlineError `FL207` when the chart writes to what it reads, even if nothing says so. */
    const requireNoWrites = (given: StepInput): void => {
      const copies = new WritableCopies();
      try {
        computed(withCopies(given, copies));
      } catch {
        // The error may be due to the copies: without them, the step has succeeded.
      }
      try {
        copies.requireUnchanged();
      } catch (error) {
        throw explain({ chart: machine, ...given }, error);
      }
    };
    /** Whether a single machine makes up something anew in each step. */
    let isUnsteady = false;
    const checked = (given: StepInput): LocalStep => {
      const idle = idleStep(runner, given);
      if (idle !== undefined) return idle;
      const step = computed(given);
      const recheck = isUnsteady ? 'on originals' : recheckFor(given.event.type);
      if (recheck === undefined) return step;
      const second = computed(given);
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
      // The form of a state includes constants only once they are known, so compute the step again.
      return notesConstants(given, step.next, second.next) ? computed(given) : step;
    };
    const once = (given: StepInput): LocalStep =>
      isUnsteady ? checked(given) : (idleStep(runner, given) ?? computed(given));
    return {
      step: (from, trigger) => checked(stepInput(from, trigger)),
      once: (from, trigger) => once(stepInput(from, trigger)),
      as: stepperAs,
      assumed,
      unfailing,
    };
  };
  return stepperAs(chart.id);
}

/** The events on which single machines change their data in place, by the configuration of the machine. */
const writers = new WeakMap<object, Set<string>>();

/** The events on which a single machine has changed its data in place. XState's observers don't notice that. */
export function writersIn({ config }: AnyStateMachine): ReadonlySet<string> {
  const known = writers.get(config) ?? new Set<string>();
  writers.set(config, known);
  return known;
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

/** What XState needs for a step. */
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
      const { key, form, snapshot, timers, answers, actors } = from!;
      given.event = timers.find(({ id }) => id === trigger.id)!.event;
      if (actors !== undefined) return given;
      // The chart alone receives its event.
      const others = timers.filter(({ id }) => id !== trigger.id);
      given.from = { key, form, snapshot, timers: others, answers };
      given.trigger = { kind: 'event', event: given.event };
      return given;
    }
    case 'answer':
      given.event = { type: answerText(trigger.answer) };
      return given;
  }
}

const startEvent: EventObject = Object.freeze({ type: startType });

/** The step of a process with several actors. */
function stepWithActors(runner: ActorRunner, given: StepInput): LocalStep {
  const { from, isFromOutside, copies } = given;
  const event = isFromOutside ? frozenCopy(given.event) : given.event;
  const read = copies?.read({ event }).event ?? event;
  const trigger: Trigger = isFromOutside ? { kind: 'event', event: read } : given.trigger;
  const place = { chart: runner.machine, from, event };
  const { next, executed, parts, ...started } = attempt(place, () =>
    reactWithActors(runner, place, trigger, copies),
  );
  const { isSingle } = runner.surroundings;
  const { emissions } = applyEffects({ ...place, isSingle }, executed);
  const taken = parts.hasActed || next.key !== from?.key || executed.length > 0;
  if (!taken && next.form === from?.form) return stillStep(from, parts);
  return { next, emissions, ...started, visited: parts.all, taken };
}

/**
 * The step of a process in a final state, which ignores every event like a stopped actor. Undefined
 * while the process is active.
 */
export function restingStep(state: LocalState): LocalStep | undefined {
  return state.snapshot.status === 'active' ? undefined : stillStep(state);
}

/**
 * The step of a process that ignores an event.
 *
 * Each state has one such object: most events are ignored in most states, and every step is cached.
 */
export function stillStep(state: LocalState, parts?: Reaction['parts']): LocalStep {
  // A transition that only forbids an event is passed, although nothing happens.
  const visited = parts?.all ?? nothing;
  if (visited.length > 0) return { ...stillStep(state), visited, taken: parts!.hasActed };
  if (lastStillStep?.next === state) return lastStillStep;
  const cached = stillSteps.get(state);
  if (cached !== undefined) return (lastStillStep = cached);
  const step = {
    next: state,
    emissions: nothing,
    timersBefore: state.timers.length === 0 ? nothing : state.timers.map(({ id }) => id),
    timersStarted: nothing,
    actorsStarted: nothing,
    visited,
    taken: false,
  };
  stillSteps.set(state, step);
  return step;
}

/** The empty list of all steps. A search keeps millions of steps. */
const nothing: readonly never[] = [];

const stillSteps = new WeakMap<LocalState, LocalStep>();
/** A search tries all events in one state before it goes on. */
let lastStillStep: LocalStep | undefined;

/**
 * Converts XState's result to a local step.
 *
 * @param known - The states that the step may lead to again.
 * @throws FaultlineError for an effect that cannot be explored.
 */
export function stepOf(
  place: StepPlace,
  { snapshot, executed, parts }: Reaction,
  known?: KnownStates,
): LocalStep {
  const { chart, from } = place;
  // XState stores an error of the first step in the snapshot instead of throwing it.
  if (snapshot.status === 'error') throw explain(place, snapshot.error);
  const { timers, emissions } = applyEffects(place, executed);
  const running = snapshot.status === 'active' ? sortedById(timers) : nothing;
  const next =
    known === undefined || from === undefined
      ? localState(chart, snapshot, running)
      : known.stateOf(snapshot, running, from);
  const isOld = (timer: Timer) => from?.timers.includes(timer) === true;
  const timersBefore =
    running.length === 0 ? nothing : running.map((timer) => (isOld(timer) ? timer.id : undefined));
  // These are in the order in which they were started.
  const timersStarted = timers.every(isOld)
    ? nothing
    : timers.filter((timer) => !isOld(timer)).map(({ id }) => id);
  return {
    next,
    emissions,
    timersBefore,
    timersStarted,
    actorsStarted: nothing,
    visited: parts.all,
    // An `always` may react to an event for which the chart has no transition.
    taken: parts.hasActed || executed.length > 0 || next.key !== from?.key,
  };
}

/** A step of a process, for errors. */
type StepPlace = Place & Pick<StepInput, 'from'> & Pick<DeclaredEnvironment, 'isSingle'>;

/** What a step is computed from. */
export interface StepInput {
  readonly from: LocalState | undefined;
  readonly event: EventObject;
  /**
   * Whether the event comes from outside the process. A timer's event may share objects with the context, and `from` lacks
   * that timer, so its key isn't valid.
   */
  readonly isFromOutside: boolean;
  readonly input?: unknown;
  readonly trigger: Trigger;
  /** If given, the chart reads writable copies of its data. */
  readonly copies?: WritableCopies | undefined;
}

/** A chart and the process that runs it. */
interface Runner extends Pick<DeclaredEnvironment, 'isSingle'> {
  readonly machine: AnyStateMachine;
  readonly self: ProcessSelf;
  readonly hasAlways: boolean;
  readonly known: KnownStates;
  readonly transition: SplitTransition;
}

/**
 * The step on an event that cannot call any of the author's functions; undefined when it may call
 * one.
 */
function idleStep(
  { hasAlways }: Runner,
  { from, isFromOutside, event }: StepInput,
): LocalStep | undefined {
  if (from === undefined) return undefined;
  const isIdle = isFromOutside && !hasAlways && !hearsIn(from.snapshot, event.type);
  return isIdle ? stillStep(from) : restingStep(from);
}

/** A delivery of an event, and the transitions whose guards accept it. */
interface Selected {
  readonly event: EventObject;
  readonly transitions: readonly AnyTransitionDefinition[];
}

/** For each event, a copy that only guards have seen. No chart holds it, so it is as good as a new one. */
const unusedCopies = new WeakMap<EventObject, { event: EventObject | undefined }>();

/** Evaluates the guards for an event from outside, which most often reject it. Undefined if the whole step has to tell. */
function selectedBy(
  { machine, hasAlways, transition }: Runner,
  given: StepInput,
): Selected | undefined {
  const { from, event } = given;
  const isPlain = given.isFromOutside && given.copies === undefined && from?.actors === undefined;
  if (!isPlain || !canSelect(hasAlways, event)) return undefined;
  let unused = unusedCopies.get(event);
  if (unused === undefined) unusedCopies.set(event, (unused = { event: undefined }));
  const copy = (unused.event ??= frozenCopy(event));
  const before = inMachine(from!.snapshot, machine);
  try {
    const place = { chart: machine, from, event };
    const transitions = attempt(place, () => transition.select(before, copy));
    if (transitions.length > 0) unused.event = undefined;
    return { event: copy, transitions };
  } catch (error) {
    if (error === needsActors) return undefined;
    throw error;
  }
}

/** XState treats some of its own events differently, such as an error that no transition handles. */
function canSelect(hasAlways: boolean, { type }: EventObject): boolean {
  return !hasAlways && !isOwnType(type);
}

/**
 * Lets XState take a step with the chart alone.
 *
 * @param selected - The result of {@link selectedBy}.
 */
function stepAlone(runner: Runner, given: StepInput, selected?: Selected): LocalStep {
  const { machine, self, hasAlways, isSingle } = runner;
  const { from, isFromOutside, copies } = given;
  // Each delivery creates new objects, which the chart cannot hold yet.
  const sent = selected?.event ?? (isFromOutside ? frozenCopy(given.event) : given.event);
  const originals = { context: from?.snapshot.context as unknown, event: sent, input: given.input };
  const { context, event, input } = copies?.read(originals) ?? originals;
  // Another copy of the chart may have made the state.
  const before =
    from && inMachine(copies ? ({ ...from.snapshot, context } as never) : from.snapshot, machine);
  const place = { chart: machine, from, event, isSingle };
  const executed: Executable[] = [];
  const parts = new PassedParts();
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
      selected?.transitions ?? (canSelect(hasAlways, event) ? select(before, event) : undefined);
    return transitions?.length === 0 ? before : take(before, event, scope(), transitions);
  }) as AnyMachineSnapshot;
  // XState returns the identical snapshot when the chart has no transition, so its key is known.
  if (from !== undefined && isFromOutside && snapshot === from.snapshot && executed.length === 0) {
    return stillStep(from, parts);
  }
  return stepOf(place, { snapshot, executed, parts }, runner.known);
}

/**
 * How a step is computed again. Copies also reveal writes that have no effect because the originals are frozen (see
 * {@link WritableCopies}), but take a third computation.
 */
type Recheck = 'on copies' | 'on originals';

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

function notesConstants({ from, event, input }: StepInput, one: LocalState, other: LocalState) {
  const dataOf = ({ snapshot, timers }: LocalState): unknown[] => [snapshot.context, timers];
  const before = [...(from === undefined ? [undefined, undefined] : dataOf(from)), event, input];
  return one !== other && noteConstants(before, dataOf(one), dataOf(other));
}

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

type Context = Readonly<Record<string, unknown>>;

/** A message or observation that a chart emits in a step. */
export interface Emission {
  readonly event: EventObject;
  /** The context at the time of the emission. */
  readonly context: Context;
  /** The state whose action emits it. Undefined for the root, and for a state that the step leaves first. */
  readonly state: string | undefined;
}

/** The effects of one step, by kind. */
interface Effects {
  readonly timers: readonly Timer[];
  readonly emissions: readonly Emission[];
}

/**
 * Separates what a step emits from the timers that run after it.
 *
 * @param place - The step. Its timers are those that ran before it.
 * @throws FaultlineError `FL201`, `FL202`, `FL204`, `FL205`, `FL210` or `FL212` for an effect that
 * cannot be explored.
 */
function applyEffects(place: StepPlace, executed: readonly Executable[]): Effects {
  const emissions: Emission[] = [];
  let timers = place.from?.timers ?? nothing;
  for (const { type, params, exec, info, chart, state } of executed) {
    switch (type) {
      case actionTypes.emit: {
        if (place.isSingle === true) break;
        const event = emittedEvent(place, (params as { event: unknown }).event);
        emissions.push({ event, context: info.context, state });
        const where = `the event "${event.type}" that chart "${place.chart.id}" emits`;
        requireLastingIds(place, requireJson(event, where));
        break;
      }
      case actionTypes.raise:
        timers = withTimer(place, timers, params as RaiseParams);
        break;
      case actionTypes.cancel:
        timers = timers.filter(({ id }) => id !== (params as { sendId: string }).sendId);
        break;
      case actionTypes.log:
        break;
      default:
        if (isActorEffect(type)) throw needsActors;
        if (typeof exec !== 'function') throw unimplemented(place, type);
        assumeInert(place, { type, exec: exec as PlainAction, info, params }, chart);
    }
  }
  // A list that has grown has spare room.
  return { timers, emissions: emissions.length === 0 ? nothing : emissions.slice() };
}

/**
 * Checks that an emitted event contains no id that XState has made up: the checker gives such an id to another
 * actor later, and a receiver would confuse the two.
 *
 * @throws FaultlineError `FL214`.
 */
function requireLastingIds(place: Place, event: string): void {
  const [id] = madeUpIdsOf(place.chart, event);
  if (id === undefined) return;
  throw new FaultlineError(
    'FL214',
    `${placeText(place)} emits "${id}", which XState makes up anew for each actor without an id.`,
    "give the actor an id where it starts: spawn(…, { id: '…' }).",
  );
}

function emittedEvent(place: Place, given: unknown): EventObject {
  const event = given as EventObject & { readonly to?: unknown };
  if (typeof (event as Partial<EventObject> | null | undefined)?.type !== 'string') {
    throw new FaultlineError(
      'FL202',
      `Chart "${place.chart.id}" emits ${JSON.stringify(given) ?? String(given)}, which is not an event.`,
      'give emit() or send() an object with a type: { type: "voteYes" }.',
    );
  }
  requireNoReplacedField(event);
  if (!('to' in event) || typeof event.to === 'string') return event;
  throw new FaultlineError(
    'FL201',
    `${placeText(place)} sends "${event.type}" to ${JSON.stringify(event.to) ?? 'undefined'}, which is not a process.`,
    'give the name of a process, such as "participant1".',
  );
}

function unimplemented(place: Place, type: string): FaultlineError {
  return new FaultlineError(
    'FL210',
    `${placeText(place)} uses the action "${type}", which is not implemented.`,
    implementing('actions', type),
  );
}

/** Whether data was refused because it contains an actor, which a step with actors can store. */
function holdsActor(error: unknown): boolean {
  return error instanceof FaultlineError && /\ban instance of Actor\b/.test(error.problem);
}

/** The process that takes a step, with its environment. */
export interface StepRunner extends DeclaredEnvironment {
  /** The id that the chart reads as `self.id`. By default, that of the chart. */
  readonly id?: string;
}

/** Computes a step with the chart alone, unless it needs the other actors of the process. */
export function aloneOrWithActors(
  machine: AnyStateMachine,
  runner: StepRunner,
  given: StepInput,
  alone: () => LocalStep,
): LocalStep {
  const usesOutside = runner.isSingle === true && hasOutsideMark(given.input);
  if (given.from?.actors === undefined && !usesOutside) {
    try {
      return alone();
    } catch (error) {
      if (error !== needsActors && !(runner.isSingle === true && holdsActor(error))) throw error;
    }
  }
  return stepWithActors({ machine, process: runner.id ?? machine.id, surroundings: runner }, given);
}
