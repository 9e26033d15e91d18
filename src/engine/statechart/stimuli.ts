import type { EventObject } from 'xstate';
import { memoize } from '../../maps.ts';
import { FaultlineError } from '../../errors.ts';
import type { ProcessDeclaration } from '../../protocol/model.ts';
import { areSameItems, isAlike, membersOf, transportedCopy } from '../../protocol/plain-data.ts';
import { isObject } from '../../protocol/records.ts';
import { noteConstants, noteOf } from '../../protocol/values/notes.ts';
import { vocabularyOf, type ChartRun, type Vocabulary } from './chart.ts';
import type { LocalState } from './local-state.ts';
import type { WritableCopies } from './repeated-step.ts';
import { attempt, placeText, type Place } from './sandbox.ts';

type Snapshot = LocalState['snapshot'];

/** An event that the environment sends to a process. */
export type StimulusEvent = EventObject;

/** The field that tells apart the stimuli with equal data that offer different objects: 2 for the second, and so on. No chart gets it. */
const twinKey = '#';

/** A stimulus in a state. */
export interface OfferedStimulus {
  /** As the function `stimuli` has returned it. */
  readonly event: EventObject;
  /** The data that names it in actions and traces. */
  readonly name: EventObject;
  /** The first offer with equal data, if that has other objects. */
  readonly twinOf?: OfferedStimulus;
}

/**
 * The events that the environment can send to a process in a local state, as data. The chart may ignore them.
 *
 * @throws FaultlineError of {@link callStimuli}.
 */
export function stimuliIn(process: ProcessDeclaration, snapshot: Snapshot): readonly EventObject[] {
  if (process.chooseStimuli === undefined) return process.stimuli;
  return offersIn(process, snapshot).map(({ name }) => transportedCopy(name));
}

/** The events with objects in the last state. The steps from a state follow each other, and each needs its offer. */
let last:
  | {
      readonly process: ProcessDeclaration;
      readonly snapshot: Snapshot;
      readonly withObjects: readonly EventObject[];
    }
  | undefined;

/**
 * Calls the function `stimuli` of a role, and finds the constants and the twins among its events.
 *
 * Cost: a second call if an event has a field with an unknown object.
 */
export function offersIn(
  process: ProcessDeclaration,
  snapshot: Snapshot,
): readonly OfferedStimulus[] {
  const events = callStimuli(process, snapshot);
  const withObjects: OfferedStimulus[] = [];
  let areConstantsKnown = false;
  const offers = events.map((event): OfferedStimulus => {
    if (!hasObjects(event)) return { event, name: event };
    if (!areConstantsKnown && hasUnknownObject(event)) {
      const fieldsOf = (all: readonly EventObject[]) => all.flatMap((one) => membersOf(one));
      noteConstants([snapshot.context], fieldsOf(events), fieldsOf(callStimuli(process, snapshot)));
      areConstantsKnown = true;
    }
    const offer = offerAfter(withObjects, event);
    withObjects.push(offer);
    return offer;
  });
  last = { process, snapshot, withObjects: withObjects.map(({ event }) => event) };
  return offers;
}

/** The offer of an event that follows some others. */
function offerAfter(earlier: readonly OfferedStimulus[], event: EventObject): OfferedStimulus {
  const equal = earlier.filter(
    (other) => other.event.type === event.type && isAlike(other.event, event),
  );
  if (equal.length === 0) return { event, name: event };
  const same = equal.find((other) =>
    areSameItems(knownObjectsIn(other.event), knownObjectsIn(event)),
  );
  return (
    same ?? {
      event,
      name: { ...event, [twinKey]: equal.length + 1 } as EventObject,
      twinOf: equal[0]!,
    }
  );
}

/** Whether an event is a part of a state, or has an object in a field. */
function hasObjects(event: EventObject): boolean {
  for (const key in event) if (isObject(event[key as keyof EventObject])) return true;
  return noteOf(event) !== undefined;
}

/** Whether a field has an object that is neither in a state, nor known to be a constant. */
export function hasUnknownObject(event: EventObject): boolean {
  for (const key in event) {
    const field: unknown = event[key as keyof EventObject];
    if (isObject(field) && noteOf(field) === undefined) return true;
  }
  return false;
}

/** The outermost objects in a value that belong to a state, or are constants. */
function knownObjectsIn(value: unknown): readonly object[] {
  if (!isObject(value)) return [];
  return noteOf(value) === undefined ? membersOf(value).flatMap(knownObjectsIn) : [value];
}

/** The event that a role's function offers in a state under a name, if it has objects that a copy would lose. */
export function offeredObjects(
  process: ProcessDeclaration,
  snapshot: Snapshot,
  name: EventObject,
): EventObject | undefined {
  try {
    if (last?.snapshot !== snapshot || last.process !== process) offersIn(process, snapshot);
  } catch {
    // Whoever lists the stimuli of this state reports the error.
    return undefined;
  }
  return last!.withObjects.length === 0 ? undefined : named(last!.withObjects, name);
}

/** The event that the environment offers to a live actor under a name. Undefined if there is none. */
export function offeredEvent(
  process: ProcessDeclaration,
  snapshot: Snapshot,
  name: EventObject,
): EventObject | undefined {
  return named(
    process.chooseStimuli === undefined ? process.stimuli : callStimuli(process, snapshot),
    name,
  );
}

function named(events: readonly EventObject[], name: EventObject): EventObject | undefined {
  if (!(twinKey in name))
    return events.find((event) => event.type === name.type && isAlike(event, name));
  const { [twinKey]: place, ...data } = name;
  return events.filter((event) => isAlike(event, data))[(place as number) - 1];
}

/**
 * Calls the function `stimuli` of a role, under the same restrictions as a guard.
 *
 * @param copies - If given, the function reads a writable copy of the context, and must not change it.
 * @throws FaultlineError `FL108` unless it returns a list of events, `FL301` if it asks for a state or tag that the chart
 * doesn't have, and the errors of `attempt`.
 */
export function callStimuli(
  process: ProcessDeclaration,
  snapshot: Snapshot,
  copies?: WritableCopies,
): readonly EventObject[] {
  // A process in a final state ignores every event.
  if (snapshot.status !== 'active') return [];
  const place = placeOfStimuli(process, snapshot);
  const own = snapshot.context as Readonly<Record<string, unknown>>;
  const given = attempt(place, () => {
    const events = process.chooseStimuli!({
      id: process.id,
      index: process.index,
      context: copies === undefined ? own : copies.read({ context: own }).context,
      matches: (state) => snapshot.matches(state) || requireState(process, state),
      hasTag: (tag) => snapshot.hasTag(tag) || requireTag(process, tag),
    });
    copies?.requireUnchanged();
    return events;
  });
  if (!Array.isArray(given)) throw notEvents(place, given, 'a list of events');
  const events: EventObject[] = [];
  for (const event of given as readonly unknown[]) {
    if (typeof event === 'string') events.push({ type: event });
    else if (isObject(event) && typeof event.type === 'string') events.push(event as never);
    else throw notEvents(place, event, 'an event');
  }
  return events;
}

const vocabularyFor = memoize((process: ProcessDeclaration): Vocabulary =>
  vocabularyOf(process.chart, process.role),
);

/** A misspelled state would never offer its choices, and the search would skip them. */
function requireState(process: ProcessDeclaration, state: unknown): false {
  vocabularyFor(process).requireState(state, `The function "stimuli" of role "${process.role}"`);
  return false;
}

function requireTag(process: ProcessDeclaration, tag: string): false {
  const { tags } = vocabularyFor(process);
  if (tags.has(tag)) return false;
  throw new FaultlineError(
    'FL301',
    `The function "stimuli" of role "${process.role}" asks for the tag "${tag}", which no state has.`,
    tags.size === 0 ? `add tags: '${tag}' to a state.` : `use ${[...tags].join(', ')}.`,
  );
}

/** A call of a role's function `stimuli`, for errors. */
export function placeOfStimuli(
  { chart, policy, role }: ProcessDeclaration,
  snapshot: Snapshot,
): Place & ChartRun {
  return { chart, policy, from: { snapshot }, event: noEvent, stimuliOfRole: role };
}

const noEvent: EventObject = { type: '' };

function notEvents(place: Place, given: unknown, expected: string): FaultlineError {
  const type = isObject(given) ? Object.prototype.toString.call(given).slice(8, -1) : undefined;
  const named = type === 'Object' ? 'an object' : `an object of the type ${type}`;
  const kind = Array.isArray(given) ? 'a list' : isObject(given) ? named : String(given);
  return new FaultlineError(
    'FL108',
    `${placeText(place)} gives ${kind} in place of ${expected}.`,
    "return a flat list of events, such as [{ type: 'vote', term: 1 }], and [] if none is possible.",
  );
}
