import type { AnyActorLogic, AnyMachineSnapshot, EventObject } from 'xstate';
import type { Answer } from './answer.ts';
import { Kind } from '../../protocol/values/tuples.ts';
import type { Source, ValueTable } from '../../protocol/values/value-table.ts';
import { omitsEntryOrder } from './entry-order.ts';
import { placeTexts } from './configurations.ts';
import { withContext } from '../xstate.ts';
import type { ChartRun } from './chart.ts';

/** A running timer: XState's `after`, or a `raise` with a delay. */
export interface Timer {
  readonly id: string;
  /** The event that the chart receives when the timer fires. */
  readonly event: EventObject;
  /** The duration, in the chart's own unit. */
  readonly delay: number;
}

/** A message as a chart emitted it. */
export interface SentMessage extends EventObject {
  readonly to: string;
}

/** The state of one process. */
export interface LocalState {
  /**
   * The table that defines the numbers `key` and `form`. They are only comparable between states of
   * the same table and chart.
   */
  readonly values: ValueTable;
  /**
   * The state as data: active states, history, status, context and running timers. A chart may
   * still distinguish two states with the same key, for example by the order of keys in the
   * context.
   */
  readonly key: number;
  /**
   * A number for the exact representation of the state: everything that a chart can observe,
   * including the order of keys and the identity of objects.
   */
  readonly form: number;
  /**
   * Whether `form` describes the state completely, so that {@link rebuiltState} can recreate it. A
   * stepper sets this once it knows which objects in the state are constants: see `Stepper.settle`.
   */
  isRebuildable: boolean;
  /** Whether the state consists only of its active states, history, status and plain data. */
  readonly isPlain: boolean;
  readonly snapshot: AnyMachineSnapshot;
  /**
   * The running timers, sorted by id. The id of a child actor's timer contains that actor's name.
   */
  readonly timers: readonly Timer[];
  /** The possible next actions of the running promises, observables and callbacks. */
  readonly answers: readonly Answer[];
  /** All actors of the process. Undefined when the chart alone is the whole state. */
  readonly actors?: ActorTree;
}

/** A reference to an actor in data. XState writes references in the same way. */
export interface ActorMark {
  readonly xstate$$type: 1;
  /** The index of the actor in its tree. */
  readonly index: number;
}

/** An actor as it is stored between two steps. */
export interface RestingActor {
  readonly id: string;
  /** The actor's logic in the chart: a name, or the logic itself. */
  readonly src: unknown;
  readonly logic: AnyActorLogic;
  /** The index of the parent, or -1. */
  readonly parent: number;
  readonly systemId: string | undefined;
  /** Whether the parent receives each of its snapshots: `onSnapshot`. */
  readonly isSynced: boolean;
  readonly isRunning: boolean;
  /** The snapshot of a machine without its context and its children; undefined for other logic. */
  readonly machineSnapshot: AnyMachineSnapshot | undefined;
  /** The context, and the actor's answers so far. An {@link ActorMark} replaces each reference. */
  readonly data: Readonly<Record<string, unknown>>;
  /** The indices of the children, by the name under which the machine knows them. */
  readonly children: readonly (readonly [name: string, index: number])[];
}

/** A running timer of any actor. */
export interface RestingTimer {
  readonly source: number;
  readonly target: number;
  /** The id with which the actor that started the timer can cancel it. */
  readonly sendId: string;
  readonly event: unknown;
  readonly delay: number;
}

/** All actors of a process between two steps, the root first. */
export interface ActorTree {
  readonly actors: readonly RestingActor[];
  readonly timers: readonly RestingTimer[];
}

/**
 * Turns a snapshot into a `LocalState`, and freezes its context. It computes two numbers: `key` for
 * the state's data, and `form` for its exact representation.
 *
 * The form lists XState's active states in XState's order if the chart can depend on it, because
 * that decides the order in which parallel regions are searched for transitions. It lists all of
 * them, not only the leaves: entering a history state can leave a parent out.
 *
 * @throws FaultlineError `FL202` when the context or the event of a timer is not plain data.
 */
export function localState(
  values: ValueTable,
  run: ChartRun,
  snapshot: AnyMachineSnapshot,
  timers: readonly Timer[],
): LocalState {
  return frozenState(passingState(values, run, snapshot, timers));
}

/** Freezes the data of a state. Call this before any step starts from the state. */
export function frozenState(state: LocalState): LocalState {
  if (state.actors !== undefined) return state;
  for (const object of objectsOfState(state)) state.values.numberOf(object, checked);
  return state;
}

const checked: Source = { where: () => 'a state', classes: new Set() };

/**
 * Like {@link localState}, but doesn't freeze the data. That saves time, because a search keeps
 * only the identifying number of most results.
 */
export function passingState(
  values: ValueTable,
  run: ChartRun,
  snapshot: AnyMachineSnapshot,
  timers: readonly Timer[],
): LocalState {
  const { tuples } = values;
  const { chart, policy } = run;
  const running = sortedById(timers);
  const { entered, visible, sorted } = placeTexts(snapshot);
  const data: unknown[] = [sorted, snapshot.context];
  for (const { id, delay, event } of running) data.push(id, delay, event);
  const where = (index: number) =>
    index === contextAt
      ? `the context of chart "${chart.id}"`
      : `the event of timer "${String(data[index - 2])}" of chart "${chart.id}"`;
  let form = values.formOf(data, { where, classes: policy.classes });
  const isPlain = values.wasRebuildable && snapshot.output === undefined;
  const shown = entered === sorted || omitsEntryOrder(run) ? visible : entered;
  if (shown !== sorted) form = tuples.of(Kind.variant, [form, tuples.simple(shown)]);
  const key = tuples.canonicalOf(form);
  return {
    values,
    key,
    form,
    isRebuildable: false,
    isPlain,
    snapshot,
    timers: running,
    answers: noAnswers,
  };
}

/**
 * A copy of a state without actors, with changed data, for trying a single step. Its identifying
 * numbers `key` and `form` are computed on demand, because that takes about as long as the step.
 */
export class TrialState implements LocalState {
  readonly values: ValueTable;
  isRebuildable = false;
  readonly isPlain: boolean;
  readonly snapshot: AnyMachineSnapshot;
  readonly timers: readonly Timer[];
  readonly answers = noAnswers;
  readonly #run: ChartRun;
  #numbered: LocalState | undefined;

  /** @param change - Gets the context and the event of each timer, and returns frozen data. */
  constructor(
    { values, isPlain, snapshot, timers }: LocalState,
    run: ChartRun,
    change: (data: unknown) => unknown,
  ) {
    this.values = values;
    this.isPlain = isPlain;
    this.timers = timers.map(({ id, event, delay }) => ({
      id,
      event: change(event) as EventObject,
      delay,
    }));
    this.snapshot = withContext(snapshot, change(snapshot.context));
    this.#run = run;
  }

  /** This state as an ordinary `LocalState`, with its `key` and `form` computed. */
  get numbered(): LocalState {
    return (this.#numbered ??= localState(this.values, this.#run, this.snapshot, this.timers));
  }

  get key(): number {
    return this.numbered.key;
  }

  get form(): number {
    return this.numbered.form;
  }
}

/**
 * The index of the context in the list of values that represents a state. The list has the active
 * states, the context, and then the id, delay and event of each timer.
 */
const contextAt = 1;

/**
 * The number of a state's context in the `ValueTable`, given the number of the whole state
 * (`LocalState.form`). Only for states without actors.
 */
export function contextInForm(values: ValueTable, form: number): number {
  return values.tuples.partOf(values.listOf(form), contextAt);
}

/**
 * A number for a state's active states, history and status, given the number of the whole state
 * (`LocalState.form`). Only for states without actors.
 */
export function placesInForm({ tuples }: ValueTable, form: number): number {
  if (tuples.kindOf(form) === Kind.variant) return tuples.partOf(form, 1);
  return tuples.partOf(tuples.kindOf(form) === Kind.sharing ? tuples.partOf(form, 0) : form, 0);
}

/**
 * Rebuilds a state from the number that identifies it (`LocalState.form`), with the same order of
 * keys, shared objects and constants.
 *
 * @param example - The snapshot of any state with the same {@link placesInForm}.
 */
export function rebuiltState(
  values: ValueTable,
  form: number,
  example: AnyMachineSnapshot,
): LocalState {
  const data = values.rebuild(form);
  const timers: Timer[] = [];
  for (let at = contextAt + 1; at < data.length; at += 3) {
    timers.push({ id: data[at], event: data[at + 2], delay: data[at + 1] } as Timer);
  }
  const snapshot = withContext(example, data[contextAt]);
  const key = values.tuples.canonicalOf(form);
  return {
    values,
    key,
    form,
    isRebuildable: true,
    isPlain: true,
    snapshot,
    timers,
    answers: noAnswers,
  };
}

/** The objects of a state without actors: its context, and the events of its timers. */
export function objectsOfState({ snapshot, timers }: LocalState): readonly unknown[] {
  const objects: unknown[] = [snapshot.context];
  for (const { event } of timers) objects.push(event);
  return objects;
}

const noAnswers: readonly Answer[] = [];

/** Timers in the order in which a state lists them. */
export function sortedById(timers: readonly Timer[]): readonly Timer[] {
  return timers.length < 2
    ? timers
    : timers.toSorted((left, right) => (left.id < right.id ? -1 : 1));
}
