/**
 * Preserves the identity of the objects in stimuli. Tables and traces identify a stimulus by a copy
 * of its data, called its *name*. But the chart gets the original objects that the role has put
 * into the event, if they are constants or parts of the context.
 */
import type { EventObject } from 'xstate';
import { areSameItems, isAlike } from './plain-data.ts';
import { frozenCopy } from './values/copies.ts';
import { leftWritable } from './values/freezing.ts';
import { isPlain, membersOf, objectsIn } from './values/object-kinds.ts';
import { isObject } from './records.ts';
import { noteConstants, noteOf } from './values/notes.ts';

/**
 * The field that distinguishes stimuli with equal data but different objects: 2 for the second, and
 * so on. No chart receives it.
 */
const twinKey = '#twin';

/** A stimulus, with the copy of its data (`name`) by which tables and traces identify it. */
export interface NamedStimulus {
  /** The event as the role has listed it, with its original objects. */
  readonly event: EventObject;
  readonly name: EventObject;
  /** The first stimulus with equal data, if that stimulus holds objects of a different identity. */
  readonly twinOf?: NamedStimulus;
}

/**
 * The stimuli of one state, with a lookup from their names, which are their data, to the original
 * events.
 */
export class NamedStimuli {
  readonly all: readonly NamedStimulus[];
  /**
   * The stimuli by a hash of their data. Undefined if no event has an object whose identity a copy
   * would lose.
   */
  #byHash: Map<number, NamedStimulus[]> | undefined;

  /**
   * @param areLive - Whether any object may be a part of the context. Otherwise, only objects with
   *   a `ValueNote` keep their identity.
   */
  constructor(events: readonly EventObject[], areLive = false) {
    const isKept = areLive || events.some(hasKnownObject);
    this.all = isKept ? events.map((event) => this.#add(event)) : events.map(namedByItself);
  }

  /**
   * The original event for the copy that identifies a stimulus. Undefined if there is none, or if a
   * chart couldn't tell the copy from the original.
   */
  eventOf(name: EventObject): EventObject | undefined {
    if (this.#byHash === undefined) return undefined;
    if (!(twinKey in name)) return this.#equalTo(name)[0]?.event;
    const { [twinKey]: place, ...data } = name;
    return this.#equalTo(data)[(place as number) - 1]?.event;
  }

  #equalTo(data: EventObject, hash = hashOf(data)): readonly NamedStimulus[] {
    return this.#byHash?.get(hash)?.filter(({ event }) => isAlike(event, data)) ?? [];
  }

  #add(event: EventObject): NamedStimulus {
    const hash = hashOf(event);
    const equal = this.#equalTo(event, hash);
    const same = equal.find((other) =>
      areSameItems(knownObjectsIn(other.event), knownObjectsIn(event)),
    );
    const [twinOf] = equal;
    const named =
      same ??
      (twinOf
        ? { event, name: { ...event, [twinKey]: equal.length + 1 }, twinOf }
        : { event, name: event });
    (this.#byHash ??= new Map<number, NamedStimulus[]>())
      .getOrInsertComputed(hash, () => [])
      .push(same === undefined ? named : { ...same, event });
    return named;
  }
}

const namedByItself = (event: EventObject): NamedStimulus => ({ event, name: event });

/**
 * Whether a value contains an object that belongs to a state or is a constant. Only such objects
 * have a `ValueNote`.
 */
function hasKnownObject(value: unknown): boolean {
  if (!isObject(value)) return false;
  if (noteOf(value) !== undefined) return true;
  if (value instanceof Set || value instanceof Map) return membersOf(value).some(hasKnownObject);
  for (const key in value) if (hasKnownObject(value[key])) return true;
  return false;
}

/**
 * The outermost objects in a value that belong to a state or are constants, with `undefined` in the
 * place of each other object.
 */
function knownObjectsIn(value: unknown): readonly unknown[] {
  if (!isObject(value)) return [];
  return noteOf(value) === undefined
    ? [undefined, ...membersOf(value).flatMap(knownObjectsIn)]
    : [value];
}

/** A number that is the same for equal data, whatever its order. */
function hashOf(value: unknown): number {
  if (typeof value === 'number') return Math.imul(value, 0x9e3779b1);
  if (typeof value === 'string')
    return Math.imul(31 * value.length + (value.charCodeAt(value.length - 1) | 0), 0x85ebca6b);
  let hash = 1;
  if (!isObject(value)) return hash;
  if (Array.isArray(value))
    return value.reduce((sum: number, item) => (Math.imul(sum, 31) + hashOf(item)) | 0, hash);
  for (const key in value)
    hash = (hash + Math.imul(hashOf(value[key]), 2 * key.charCodeAt(0) + 1)) | 0;
  return hash;
}

/**
 * Compares two listings of the same stimuli, and marks the objects that both share as constants.
 * These objects belong to the user, who may change them after a check.
 */
export function noteStimulusConstants(
  one: readonly EventObject[],
  other: readonly EventObject[],
): void {
  for (const constant of noteConstants([], one, other))
    for (const object of objectsIn(constant))
      if (!Object.isFrozen(object)) leftWritable.add(object);
}

const originals = new WeakMap<EventObject, EventObject>();

/**
 * Frozen copies of the stimuli that a role lists, by which tables and traces name them.
 *
 * @param again - Lists the stimuli again, to find out which of their objects are constants.
 */
export function declaredNames(
  events: readonly EventObject[],
  again: () => readonly EventObject[],
): readonly EventObject[] {
  noteStimulusConstants(events, again());
  const names = events.map((event, at) => {
    // Equal events without objects in their fields are the same stimulus.
    const isTwin =
      membersOf(event).some(isObject) && events.slice(0, at).some((other) => isAlike(other, event));
    const name = frozenCopy(
      isTwin
        ? {
            ...event,
            [twinKey]: events.slice(0, at + 1).filter((other) => isAlike(other, event)).length,
          }
        : event,
    );
    if (isTwin || hasKnownObject(event)) originals.set(name, event);
    return name;
  });
  return Object.freeze(names);
}

/**
 * The original event that a role lists, given its copy from {@link declaredNames}. Undefined if a
 * chart couldn't tell the copy from the original.
 */
export function declaredEvent(name: EventObject): EventObject | undefined {
  return originals.get(name);
}

/**
 * Tracks the constant objects that a chart has received in stimuli. They aren't frozen, so a write
 * is only detected by comparing them with a copy.
 */
export class LentObjects {
  readonly #loans = new Map<object, Loan>();
  /** The objects that a chart has received since the last comparison. */
  readonly #recent: Loan[] = [];

  /**
   * Whether an object is an unfrozen constant of a stimulus. If so, records that a chart receives
   * it.
   */
  lends(object: object): boolean {
    let loan = this.#loans.get(object);
    if (loan === undefined) {
      if (!leftWritable.has(object)) return false;
      const keys = isPlain(object) ? Object.keys(object) : undefined;
      this.#loans.set(object, (loan = { object, copy: frozenCopy(object), keys } as Loan));
    }
    this.#recent.push(loan);
    return true;
  }

  /**
   * Whether any tracked object has changed: among those received since the last call, or among all.
   */
  hasChanged(among: 'recent' | 'all'): boolean {
    let isSame = among === 'recent' || [...this.#loans.values()].every(isUnchanged);
    for (let loan; (loan = this.#recent.pop());) isSame &&= isUnchanged(loan);
    return !isSame;
  }
}

interface Loan {
  readonly object: Readonly<Record<string, unknown>>;
  readonly copy: Readonly<Record<string, unknown>>;
  /** The keys of the object. Undefined for a Set, a Map or a Date. */
  readonly keys: readonly string[] | undefined;
}

/**
 * Whether a tracked object still equals its copy. This runs after each step on a listed stimulus,
 * so it allocates nothing for a record.
 */
function isUnchanged({ object, copy, keys }: Loan): boolean {
  if (keys === undefined || Array.isArray(object)) return isAlike(object, copy);
  let at = 0;
  for (const key in object) {
    if (key !== keys[at] || (object[key] !== copy[key] && !isAlike(object[key], copy[key])))
      return false;
    at += 1;
  }
  return at === keys.length;
}
