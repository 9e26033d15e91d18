import * as xstate from 'xstate';
import type {
  AnyActor,
  AnyMachineSnapshot,
  AnyStateMachine,
  EventObject,
  InspectionEvent,
} from 'xstate';
import { vocabularyOf, type Vocabulary } from '../statechart/chart.ts';
import {
  actionTypes,
  creatorOf,
  scheduledIn,
  snapshotOf,
  systemOf,
  type ScheduledEvent,
} from '../xstate.ts';
import { timerId } from '../statechart/timers.ts';
import { nameChild } from '../statechart/environment.ts';

/** The observable state of a running chart. */
export interface ChartState<Context = unknown> {
  /** XState's state value. */
  readonly value: unknown;
  readonly context: Context;
  readonly status: string;
  /** The durations of the running timers by name, in the chart's own unit. */
  readonly timers: Readonly<Record<string, number>>;
}

/** Receives XState's inspection events. */
export type Inspector = (event: InspectionEvent) => void;

/**
 * Runs a chart as a live XState actor, made by `createActor`. Timers fire only when
 * {@link LiveChart.fire} is called, not as time passes.
 */
export class LiveChart {
  readonly #chart: AnyStateMachine;
  readonly #inspect: Inspector | undefined;
  readonly #id: string | undefined;
  readonly #vocabulary: Vocabulary;
  #actor: AnyActor | undefined;
  #emitted: EventObject[] = [];
  /** The pending timers, by handle. */
  #timers = new Map<number, PendingTimer>();
  #handles = 0;
  /**
   * The id that the chart has given to the timer that XState is starting. It is kept here because
   * XState records a random id for a timer without one.
   */
  #givenId: string | undefined;
  #error: unknown;

  /**
   * @param inspect - Receives XState's inspection events.
   * @param id - The id of the process, which the chart reads as `self.id`.
   */
  constructor(chart: AnyStateMachine, inspect?: Inspector, id?: string) {
    this.#id = id;
    this.#chart = chart;
    this.#inspect = inspect;
    this.#vocabulary = vocabularyOf(chart);
  }

  /** Starts the chart with this input. A running actor is stopped first. */
  start(input: unknown): void {
    this.crash();
    const clock = {
      setTimeout: (callback: () => void) => this.#registerTimer(callback),
      clearTimeout: (handle: number) => void this.#timers.delete(handle),
    };
    this.#actor = xstate.createActor(this.#chart, {
      input,
      clock,
      ...(this.#id !== undefined && { id: this.#id }),
      ...(this.#inspect && { inspect: this.#inspect }),
    });
    this.#noteGivenIds(this.#actor);
    this.#actor.on('*', (event: EventObject) => void this.#emitted.push(event));
    this.#actor.subscribe({ error: (error) => (this.#error = error) });
    this.#actor.start();
    this.#throwErrors();
  }

  /** Delivers a message or a stimulus. A chart in a final state ignores it. */
  receive(event: EventObject): void {
    if (this.state.status !== 'active') return;
    this.actor.send(event);
    this.#throwErrors();
  }

  /**
   * Fires a timer.
   *
   * @param name - The timer's name in the chart: `prepareTimeout`, or `1000`.
   * @throws Error when the timer is not running.
   */
  fire(name: string): void {
    const found = [...this.#timers].find(([, timer]) => timer.name === name);
    if (found === undefined) throw new Error(`The timer "${name}" does not run.`);
    const [handle, { callback }] = found;
    this.#timers.delete(handle);
    callback();
    this.#throwErrors();
  }

  /**
   * The events that the chart would emit for an event, without taking the step. Events that its
   * actors cause later aren't included.
   *
   * Cost: 15-55 µs, as XState builds an actor.
   */
  emissionsOn(event: EventObject): readonly EventObject[] {
    if (this.state.status !== 'active') return [];
    const [, actions] = xstate.transition(this.#chart, this.snapshot as never, event);
    return actions.flatMap(
      ({ type, params }: { readonly type: string; readonly params: unknown }) =>
        type === actionTypes.emit ? [(params as { readonly event: EventObject }).event] : [],
    );
  }

  /**
   * The event that a running timer sends, and an id that stays the same after a restart. The id of
   * an `after` timer names its state.
   */
  timer(name: string): { readonly id: string; readonly event: EventObject } | undefined {
    const found = [...this.#timers.values()].find((timer) => timer.name === name);
    return found && { id: found.id, event: found.event.event };
  }

  /** Stops the actor immediately, and discards its timers and emitted events. */
  crash(): void {
    this.#actor?.stop();
    this.#actor = undefined;
    this.#emitted = [];
    this.#timers = new Map();
    this.#error = undefined;
  }

  /** XState's snapshot of the chart. */
  get snapshot(): AnyMachineSnapshot {
    return this.actor.getSnapshot() as AnyMachineSnapshot;
  }

  /** The current observable state. */
  get state(): ChartState {
    const { value, context, status } = this.actor.getSnapshot() as ChartState;
    const timers = [...this.#timers.values()].map(({ name, event }) => [name, event.delay]);
    return { value, context, status, timers: Object.fromEntries(timers) as ChartState['timers'] };
  }

  /** The events emitted since the last call, in order. */
  takeEmitted(): readonly EventObject[] {
    const emitted = this.#emitted;
    this.#emitted = [];
    return emitted;
  }

  /**
   * The names of the timers that were started since the last call and are still running, sorted.
   */
  takeStarted(): readonly string[] {
    const timers = [...this.#timers.values()].filter(({ isNew }) => isNew);
    for (const timer of timers) timer.isNew = false;
    return timers.map(({ name }) => name).sort();
  }

  /**
   * The running actor.
   *
   * @throws Error when the chart is not running.
   */
  get actor(): AnyActor {
    if (this.#actor === undefined) throw new Error(`The chart "${this.#chart.id}" does not run.`);
    return this.#actor;
  }

  #noteGivenIds(root: AnyActor): void {
    const { scheduler } = systemOf(root);
    const { schedule } = scheduler;
    scheduler.schedule = (...given) => {
      this.#givenId = given[4];
      schedule(...given);
    };
  }

  /**
   * Registers a timer that XState starts. XState passes only a callback and a delay to the clock,
   * but it has just recorded the timer's event.
   */
  #registerTimer(callback: () => void): number {
    const known = new Set<object>([...this.#timers.values()].map(({ event }) => event));
    const event = scheduledIn(this.actor).find((one) => !known.has(one));
    if (event === undefined) throw new Error('XState has started a timer and does not know it.');
    const id = timerId({
      event: event.event,
      delay: event.delay,
      ...(this.#givenId !== undefined && { id: this.#givenId }),
    });
    this.#handles += 1;
    this.#timers.set(this.#handles, {
      event,
      id,
      name: this.#nameTimer(event.source, id),
      callback,
      isNew: true,
    });
    return this.#handles;
  }

  /**
   * Names a timer as a check does. A check refuses two timers with the same name, but here the
   * second one gets a number appended.
   */
  #nameTimer(source: AnyActor, id: string): string {
    const name =
      source === this.actor ? this.#vocabulary.timerName({ id }) : nameTimerOfChild(source, id);
    const taken = new Set([...this.#timers.values()].map((timer) => timer.name));
    let unique = name;
    for (let number = 2; taken.has(unique); number += 1) unique = `${name} #${number}`;
    return unique;
  }

  #throwErrors(): void {
    const error = this.#error;
    this.#error = undefined;
    if (error !== undefined) throw error as Error;
  }
}

/** The name of a timer of an invoked or spawned actor: `1000 in session.retrier`. */
function nameTimerOfChild(child: AnyActor, id: string): string {
  const machineOf = (actor: AnyActor) => snapshotOf(actor)?.machine as AnyStateMachine | undefined;
  const path: string[] = [];
  for (let actor = child, parent; (parent = creatorOf(actor)) !== undefined; actor = parent) {
    path.unshift(nameChild(actor, machineOf(parent)));
  }
  const machine = machineOf(child);
  return `${machine === undefined ? id : vocabularyOf(machine).timerName({ id })} in ${path.join('.')}`;
}

/** Loads XState's `TestModel` class, which runs the paths of a model-based test. */
export async function xstateTestModel() {
  return (await import('xstate/graph')).TestModel;
}

interface PendingTimer {
  /** XState's record of the timer. */
  readonly event: ScheduledEvent;
  /** The id that the timer has in a check. */
  readonly id: string;
  readonly name: string;
  readonly callback: () => void;
  /** Whether the timer was started after the last call of `takeStarted`. */
  isNew: boolean;
}
