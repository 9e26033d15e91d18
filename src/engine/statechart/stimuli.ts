import type { EventObject } from 'xstate';
import { memoize } from '../../base/maps.ts';
import { FaultlineError } from '../../base/errors.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import { transportedCopy } from '../../protocol/values/copies.ts';
import {
  declaredEvent,
  NamedStimuli,
  noteStimulusConstants,
} from '../../protocol/stimulus-objects.ts';
import { isObject } from '../../protocol/records.ts';
import { hasUnknownField, isConstant, noteOf, sharingCopy } from '../../protocol/values/notes.ts';
import { withContext } from '../xstate.ts';
import { vocabularyOf, type ChartRun, type Vocabulary } from './chart.ts';
import type { LocalState } from './local-state.ts';
import type { WritableCopies } from './repeated-step.ts';
import { attempt, placeText, type Place } from './sandbox.ts';

type Snapshot = LocalState['snapshot'];

/** An event that the environment sends to a process. */
export type StimulusEvent = EventObject;

/**
 * The events that the environment can send to a process in a local state, as plain copies. The
 * chart may ignore them.
 *
 * @throws FaultlineError of {@link callStimuli}.
 */
export function stimuliIn(process: ProcessDeclaration, snapshot: Snapshot): readonly EventObject[] {
  if (process.chooseStimuli === undefined) return process.stimuli;
  return chosenIn(process, snapshot).all.map(({ name }) => transportedCopy(name));
}

/**
 * Caches the stimuli of the last state. The steps from one state are computed in a row, and each
 * needs its event.
 */
let last:
  | {
      readonly process: ProcessDeclaration;
      readonly snapshot: Snapshot;
      readonly stimuli: NamedStimuli;
    }
  | undefined;

/**
 * Calls the `stimuli` function of a role. It may call it a second time, to find the constants in
 * the events: objects that live outside the state, and so are the same in both calls.
 *
 * @param areEventsKnown - Whether the caller has seen these events before, so that only their
 * fields can contain new constants.
 */
export function chosenIn(
  process: ProcessDeclaration,
  snapshot: Snapshot,
  areEventsKnown = false,
): NamedStimuli {
  const events = callStimuli(process, snapshot);
  const isUnknown = areEventsKnown ? hasUnknownField : lacksNote;
  if (process.policy.lent !== undefined && events.some(isUnknown)) {
    // Give the second call a copy of the context. A `stimuli` function that caches by object
    // identity would otherwise return the same objects twice, and they would be mistaken for
    // constants of its module.
    const context = sharingCopy({ ...(snapshot.context as object) }, isConstant);
    noteStimulusConstants(events, callStimuli(process, withContext(snapshot, context)));
  }
  last = { process, snapshot, stimuli: new NamedStimuli(events) };
  return last.stimuli;
}

const lacksNote = (event: EventObject) => noteOf(event) === undefined;

/**
 * The original event that a role's `stimuli` function returns in a state, given its plain copy
 * `name`. Undefined if a copy would do as well.
 */
export function chosenEvent(
  process: ProcessDeclaration,
  snapshot: Snapshot,
  name: EventObject,
): EventObject | undefined {
  if (last?.snapshot === snapshot && last.process === process) return last.stimuli.eventOf(name);
  try {
    return chosenIn(process, snapshot).eventOf(name);
  } catch {
    // Ignore an error of the role's `stimuli` function here. The search reports it when it lists
    // the stimuli of this state.
    return undefined;
  }
}

/** The original event to send to a live actor, given its plain copy `name`. */
export function liveEvent(
  process: ProcessDeclaration,
  snapshot: Snapshot,
  name: EventObject,
): EventObject {
  if (process.chooseStimuli === undefined)
    return declaredEvent(declaredName(process, name)) ?? name;
  return new NamedStimuli(callStimuli(process, snapshot), true).eventOf(name) ?? name;
}

/**
 * The stimulus in a role's list that equals an event, such as one read from a file. Any other event
 * is returned as it is.
 */
export function declaredName<Event extends EventObject>(
  { stimuli }: ProcessDeclaration,
  event: Event,
): Event {
  return (stimuli.find((one) => isAlike(one, event)) as Event | undefined) ?? event;
}

/**
 * Calls the function `stimuli` of a role, under the same restrictions as a guard.
 *
 * @param copies - If given, the function reads a writable copy of the context, and must not change
 *   it.
 * @throws FaultlineError `FL108` unless it returns a list of events, `FL301` if it asks for a state
 *   or tag that the chart doesn't have, and the errors of `attempt`.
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

/**
 * Throws if a `stimuli` function asks for a state that the chart doesn't have. With a misspelled
 * state, the search would silently skip some stimuli.
 */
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

/** Describes a call of a role's `stimuli` function, for error messages. */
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
    `${placeText(place)} returns ${kind} in place of ${expected}.`,
    "return a flat list of events, such as [{ type: 'vote', term: 1 }], and [] if none is possible.",
  );
}
