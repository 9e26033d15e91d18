import type { EventObject } from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import { isActorEffect, type ChartRun } from './chart.ts';
import { requireJson } from '../../protocol/plain-data.ts';
import { freezeIfJson } from '../../protocol/values/freezing.ts';
import { requireNoReplacedField } from '../../protocol/send.ts';
import type { ValueTable } from '../../protocol/values/value-table.ts';
import { passingState, sortedById, type LocalState, type Timer } from './local-state.ts';
import type { ChartPart } from './parts.ts';
import { assumeInert, type PlainAction } from './plain-actions.ts';
import type { Executable, Reaction } from './repeated-step.ts';
import { explain, implementing, needsActors, placeText, type Place } from './sandbox.ts';
import { withTimer, type RaiseParams } from './timers.ts';
import { actionTypes } from '../xstate.ts';
import {
  dataSizeMax,
  dataTooDeep,
  DataTooLarge,
  sizeOfData,
} from '../../protocol/values/data-size.ts';

/** The result of one process handling one event. */
export interface LocalStep {
  readonly next: LocalState;
  /**
   * The messages, which have a receiver `to`, and the observations, in the order in which the chart
   * emits them.
   */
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

type Context = Readonly<Record<string, unknown>>;

/** A message or observation that a chart emits in a step. */
export interface Emission {
  readonly event: EventObject;
  /** The context at the time of the emission. */
  readonly context: Context;
  /**
   * The state whose action emits the event. Undefined if that is the root, or if the step has
   * already exited the state.
   */
  readonly state: string | undefined;
}

/**
 * Converts XState's result to a local step. Its next state isn't frozen yet: see `frozenState`.
 *
 * @param values - The table in which the next state is numbered.
 * @throws FaultlineError for an effect that cannot be explored.
 */
export function stepOf(
  place: StepPlace,
  { snapshot, executed, parts }: Reaction,
  values: ValueTable,
): LocalStep {
  const { from } = place;
  // XState stores an error of the first step in the snapshot instead of throwing it.
  if (snapshot.status === 'error') throw explain(place, snapshot.error);
  const { timers, emissions } = applyEffects(place, executed);
  const running = snapshot.status === 'active' ? sortedById(timers) : nothing;
  const next = passingState(values, place, snapshot, running);
  const isOld = (timer: Timer) => from?.timers.includes(timer) === true;
  const timersBefore =
    running.length === 0 ? nothing : running.map((timer) => (isOld(timer) ? timer.id : undefined));
  // Use `timers`, not the sorted list, because it has the order in which the timers were started.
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

/** A step of a process. */
export type StepPlace = Place & ChartRun & { readonly from: LocalState | undefined };

/**
 * The step of a process in a final state, which ignores every event like a stopped actor. Undefined
 * while the process is active.
 */
export function restingStep(state: LocalState): LocalStep | undefined {
  return state.snapshot.status === 'active' ? undefined : stillStep(state);
}

/** The step of a process that ignores an event. */
export function stillStep(state: LocalState, parts?: Reaction['parts']): LocalStep {
  // A transition that only forbids an event counts as visited, although nothing happens.
  const visited = parts?.all ?? nothing;
  if (visited.length > 0) return { ...stillStep(state), visited, taken: parts!.hasActed };
  if (lastStillStep?.next !== state) lastStillStep = silentStep(state, nothing, false);
  return lastStillStep;
}

/** A step that emits nothing, and neither starts nor stops anything. */
export function silentStep(
  next: LocalState,
  visited: LocalStep['visited'],
  taken: boolean,
): LocalStep {
  return {
    next,
    emissions: nothing,
    timersBefore: next.timers.length === 0 ? nothing : next.timers.map(({ id }) => id),
    timersStarted: nothing,
    actorsStarted: nothing,
    visited,
    taken,
  };
}

const nothing: readonly never[] = [];

/**
 * Caches the last step that ignored an event. A search tries all events in one state before it
 * moves on, so the object is often reused.
 */
let lastStillStep: LocalStep | undefined;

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
export function applyEffects(place: StepPlace, executed: readonly Executable[]): Effects {
  const emissions: Emission[] = [];
  let timers = place.from?.timers ?? nothing;
  for (const { type, params, exec, info, chart, state } of executed) {
    switch (type) {
      case actionTypes.emit: {
        if (place.policy.emissions === 'dropped') break;
        const emitted = emittedEvent(place, (params as { event: unknown }).event);
        const { asSent } = place.policy;
        const event = asSent
          ? asSent(emitted, place.event, place.from?.snapshot.context ?? {})
          : emitted;
        if (event === undefined) break;
        emissions.push({ event, context: info.context, state });
        freezeEmitted(place, event);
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
  // Copy the list, because an array that has grown by `push` has unused capacity.
  return { timers, emissions: emissions.length === 0 ? nothing : emissions.slice() };
}

/**
 * Freezes an emitted event.
 *
 * @throws FaultlineError `FL202` if JSON would change the event, `FL224` if it is too large.
 */
function freezeEmitted(place: StepPlace, event: EventObject): void {
  const size = sizeOfData(event);
  if (size <= dataSizeMax && place.policy.madeUpIds.size === 0 && freezeIfJson(event)) return;
  const cause = place.from === undefined ? '' : ` on event "${place.event.type}"`;
  const where = `the event "${event.type}" that chart "${place.chart.id}" emits${cause}`;
  if (size === Infinity) throw dataTooDeep(event, where);
  if (size > dataSizeMax) throw new DataTooLarge(where, 'size');
  requireLastingIds(place, requireJson(event, where));
}

/**
 * Checks that an emitted event contains no id that XState has generated: the checker gives such an
 * id to another actor later, and a receiver would confuse the two.
 *
 * @throws FaultlineError `FL214`.
 */
function requireLastingIds(place: StepPlace, event: string): void {
  const { madeUpIds } = place.policy;
  if (madeUpIds.size === 0) return;
  // The lookbehind keeps the end of a word, as in `index:1`, from matching as an id.
  const id = event.match(/(?<![\p{L}\d])x:\d+/gu)?.find((one) => madeUpIds.has(one));
  if (id === undefined) return;
  throw new FaultlineError(
    'FL214',
    `${placeText(place)} emits the generated actor id "${id}". XState generates a new id each time, so the step is not repeatable.`,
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
