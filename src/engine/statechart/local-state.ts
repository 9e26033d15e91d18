import type {
  AnyActorLogic,
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  EventObject,
} from 'xstate';
import { memoize, getOrMake } from '../../maps.ts';
import type { Answer } from './answer.ts';
import { ExactTexts, type Named } from '../../protocol/exact-texts.ts';
import { ignoresEntryOrder } from './entry-order.ts';
import { clocksRead } from './sandbox.ts';
import { placesIn } from '../xstate.ts';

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
   * The state as data: active states, history, status, context and running timers. A chart may
   * still distinguish two states with the same key, for example by the order of keys in the
   * context.
   */
  readonly key: string;
  /**
   * Everything that a chart can observe of the state. No chart can distinguish two states with the
   * same form.
   */
  readonly form: string;
  readonly snapshot: AnyMachineSnapshot;
  /** The running timers, sorted by id. Those of other actors than the root name their actor. */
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

/** An actor between two steps. */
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
  /** The id with which its source can cancel it. */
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
 * Computes the key and the form of a snapshot, and freezes its context.
 *
 * The form lists XState's active states in XState's order if the chart can depend on it, because that decides the order
 * in which parallel regions are searched for transitions. It lists all of them, not only the leaves:
 * entering a history state can leave a parent out.
 *
 * @param options - `isChecked` says that the data is known to be frozen arrays, records and simple values.
 * @throws FaultlineError `FL202` when the context or the event of a timer is not plain data.
 */
export function localState(
  chart: AnyStateMachine,
  snapshot: AnyMachineSnapshot,
  timers: readonly Timer[],
  { texts = textsFor(chart), isChecked = false } = {},
): LocalState {
  const { active, history } = placesIn(snapshot);
  const running = sortedById(timers);
  const data: readonly Named[] = [
    [snapshot.context, `the context of chart "${chart.id}"`],
    ...running.map(({ id, event }): Named => [
      event,
      `the event of timer "${id}" of chart "${chart.id}"`,
    ]),
  ];
  const { exact, canonical } = texts.ofAll(data, isChecked);
  const { entered, sorted } = placesOf(active);
  let [form, key] = [`=${ignoresEntryOrder(chart) ? sorted : entered}`, sorted];
  for (const id of Object.keys(history).sort()) {
    const left = placesOf(history[id] ?? []);
    form += `${JSON.stringify(id)}${left.entered}`;
    key += `${JSON.stringify(id)}${left.sorted}`;
  }
  const delays =
    running.length === 0 ? '[]' : JSON.stringify(running.map(({ id, delay }) => [id, delay]));
  const rest = `${snapshot.status}${delays}`;
  // The `=` keeps forms distinct from keys, in which the same numbers stand for other texts.
  form += rest + exact;
  key += rest + canonical;
  return { key, form, snapshot, timers: running, answers: noAnswers };
}

const noAnswers: readonly Answer[] = [];

/** Timers in the order in which a state lists them. */
export function sortedById(timers: readonly Timer[]): readonly Timer[] {
  return timers.length < 2
    ? timers
    : timers.toSorted((left, right) => (left.id < right.id ? -1 : 1));
}

/**
 * The texts of each chart's data, by its configuration. All copies of a chart share it, so their
 * keys are comparable.
 */
const textsOfCharts = new WeakMap<object, ExactTexts>();

/** The texts of a chart's data, shared by all its copies. */
export function textsFor(chart: AnyStateMachine): ExactTexts {
  // Only a single machine, whose clocks stand still, may keep objects of classes in its context.
  return getOrMake(textsOfCharts, chart.config, () => new ExactTexts(clocksRead(chart)));
}

/** Active states as text, in XState's order and in document order. */
interface PlacesText {
  readonly entered: string;
  readonly sorted: string;
}

/** XState keeps the list of active states when a step doesn't change it. */
const placesOf = memoize((nodes: readonly AnyStateNode[]): PlacesText => ({
  entered: `[${positionsOf(nodes).join()}]`,
  sorted: `[${sortedPositionsOf(nodes).join()}]`,
}));

/** The positions of the nodes in document order, which are unique within a chart. */
export function positionsOf(nodes: readonly AnyStateNode[]): readonly number[] {
  return nodes.map(({ order }) => order);
}

/** The positions of the nodes, ascending, whatever the order in which they were entered. */
export function sortedPositionsOf(nodes: readonly AnyStateNode[]): readonly number[] {
  return positionsOf(nodes).toSorted((left, right) => left - right);
}
