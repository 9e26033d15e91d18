import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { constantsNoted, sharingText } from '../../protocol/exact-texts.ts';
import { hasHiddenKeys } from '../../protocol/plain-data.ts';
import { isObject } from '../../protocol/records.ts';
import { ignoresEntryOrder } from './entry-order.ts';
import { localState, textsFor, type LocalState, type Timer } from './local-state.ts';
import { placesIn, type Places } from '../xstate.ts';

/** A state that a step has led to. */
interface Known {
  readonly state: LocalState;
  /** The context of the state. Each further object on the way to it is a wait for memory. */
  readonly context: unknown;
  /** Which of its objects are the same: see `sharingText`. */
  readonly sharing: string;
  /** The next state with the same hash. */
  readonly other: Known | undefined;
}

/**
 * Recognizes the states of a chart that earlier steps have led to.
 *
 * Most steps lead to a known state. Hashing its data and comparing it with that state takes a fraction of the time that
 * writing its texts takes. The data is checked and frozen as by
 * {@link localState}, which also handles everything but arrays, records and simple values.
 *
 * The technique is known as hash consing.
 */
export class KnownStates {
  readonly #chart: AnyStateMachine;
  readonly #byHash = new Map<number, Known>();
  /** What the forms of the known states depend on, apart from the states. */
  #constants = 0;
  #ignoresOrder = true;

  constructor(chart: AnyStateMachine) {
    this.#chart = chart;
  }

  /**
   * The same as `localState`.
   *
   * @param timers - Sorted by id.
   * @param from - The state before the step. The parts that the step has kept aren't checked again.
   */
  stateOf(snapshot: AnyMachineSnapshot, timers: readonly Timer[], from: LocalState): LocalState {
    const scan = new Scan();
    const places = placesIn(snapshot);
    for (const { order } of places.active) scan.add(order);
    let isPlain = snapshot.status === 'active';
    isPlain &&= scan.value(snapshot.context, from.snapshot.context, 0);
    for (const timer of timers) {
      scan.add(timer.delay);
      isPlain &&= scan.value(timer.event, from.timers.includes(timer) && timer.event, 0);
    }
    if (!isPlain) return localState(this.#chart, snapshot, timers);
    this.#forgetIfOutdated();
    const sharing = sharingText(scan.objects);
    // Larger numbers aren't small integers on every platform.
    const hash = scan.hash >> 1;
    const first = this.#byHash.get(hash);
    let tried = 0;
    for (let known = first; known !== undefined; known = known.other) {
      const { state } = known;
      const isSame =
        known.sharing === sharing &&
        isSameValue(known.context, snapshot.context) &&
        areSamePlaces(placesIn(state.snapshot), places) &&
        areSameTimers(state.timers, timers);
      if (isSame)
        return { key: state.key, form: state.form, snapshot, timers, answers: state.answers };
      tried += 1;
    }
    const texts = textsFor(this.#chart);
    const state = localState(this.#chart, snapshot, timers, {
      texts,
      isChecked: texts.classes === undefined,
    });
    if (tried < sameHashMax)
      this.#byHash.set(hash, { state, context: snapshot.context, sharing, other: first });
    return state;
  }

  #forgetIfOutdated(): void {
    const constants = constantsNoted();
    const ignoresOrder = ignoresEntryOrder(this.#chart);
    if (constants === this.#constants && ignoresOrder === this.#ignoresOrder) return;
    this.#constants = constants;
    this.#ignoresOrder = ignoresOrder;
    this.#byHash.clear();
  }
}

/** The hash leaves out the history and which objects are the same. If many states differ only in these, few are kept. */
const sameHashMax = 16;

/** Deeper data may contain itself. */
const depthMax = 32;

/** One pass over the data of a state. */
class Scan {
  hash = 0;
  /** The arrays and records, in the order of the exact text. */
  readonly objects: object[] = [];

  add(number: number): void {
    const mixed = Math.imul(this.hash ^ number, 0x9e3779b1);
    this.hash = mixed ^ (mixed >>> 15);
  }

  /**
   * Hashes and freezes a value.
   *
   * @param before - What was in its place before the step.
   * @returns Whether it consists of arrays, records and simple values only.
   */
  value(value: unknown, before: unknown, depth: number): boolean {
    switch (typeof value) {
      case 'number':
        this.add(Number.isInteger(value) ? value + 4 : value * 4096);
        return true;
      case 'string':
        this.#text(value);
        return true;
      case 'boolean':
        this.add(value ? 1 : 2);
        return true;
      case 'undefined':
        return true;
      case 'object':
        if (value === null) {
          this.add(3);
          return true;
        }
        this.objects.push(value);
        if (depth === depthMax) return false;
        return Array.isArray(value)
          ? this.#array(value, before, depth + 1)
          : this.#record(value as Fields, before, depth + 1);
      default:
        return false;
    }
  }

  #text(text: string): void {
    let hash = text.length;
    for (let at = 0; at < text.length; at += 1)
      hash = (Math.imul(hash, 31) + text.charCodeAt(at)) | 0;
    this.add(hash);
  }

  #array(array: readonly unknown[], before: unknown, depth: number): boolean {
    if (Object.getPrototypeOf(array) !== Array.prototype) return false;
    // A single machine may keep a list with holes or other keys, which isn't frozen.
    if (array !== before || !Object.isFrozen(array)) {
      const keys = Reflect.ownKeys(array);
      if (keys.length !== array.length + 1 || keys[array.length] !== 'length') return false;
      Object.freeze(array);
    }
    this.add(~array.length);
    const old: readonly unknown[] = Array.isArray(before) ? before : none;
    for (let at = 0; at < array.length; at += 1) {
      if (!this.value(array[at], at < old.length ? old[at] : undefined, depth)) return false;
    }
    return true;
  }

  #record(record: Fields, before: unknown, depth: number): boolean {
    if (Object.getPrototypeOf(record) !== Object.prototype) return false;
    if (record !== before) {
      const keys = Object.keys(record);
      if (hasHiddenKeys(record, keys)) return false;
      for (const key of keys) {
        if (Object.getOwnPropertyDescriptor(record, key)?.get !== undefined) return false;
      }
      Object.freeze(record);
    }
    this.add(1 << 16);
    const old = isObject(before) && Object.getPrototypeOf(before) === Object.prototype;
    // V8 reads the fields in such a loop without looking up their keys.
    for (const key in record) {
      if (!hasOwnProperty.call(record, key)) continue;
      this.#text(key);
      const part = record[key];
      const was = old && isObject(part) ? (record === before ? part : before[key]) : undefined;
      if (!this.value(part, was, depth)) return false;
    }
    return true;
  }
}

// eslint-disable-next-line @typescript-eslint/unbound-method -- V8 removes this call from a `for … in`, but not `Object.hasOwn`.
const { hasOwnProperty } = Object.prototype;

type Fields = Readonly<Record<string, unknown>>;

const none: readonly unknown[] = [];

/** Whether two values that a {@link Scan} has accepted are equal, with their keys in the same order. */
function isSameValue(one: unknown, other: unknown): boolean {
  if (!isObject(one) || !isObject(other)) return Object.is(one, other);
  if (one === other) return true;
  if (Array.isArray(one)) {
    if (!Array.isArray(other) || one.length !== other.length) return false;
    for (let at = 0; at < one.length; at += 1) if (!isSameValue(one[at], other[at])) return false;
    return true;
  }
  if (Array.isArray(other)) return false;
  const keys = Object.keys(other);
  let count = 0;
  for (const key in one) {
    if (!hasOwnProperty.call(one, key)) continue;
    if (key !== keys[count++] || !isSameValue(one[key], other[key])) return false;
  }
  return count === keys.length;
}

function areSamePlaces(one: Places, other: Places): boolean {
  if (!areSameItems(one.active, other.active)) return false;
  if (one.history === other.history) return true;
  const ids = Object.keys(one.history);
  return (
    areSameItems(ids, Object.keys(other.history)) &&
    ids.every((id) => areSameItems(one.history[id] ?? none, other.history[id] ?? none))
  );
}

function areSameTimers(timers: readonly Timer[], others: readonly Timer[]): boolean {
  return (
    timers.length === others.length &&
    timers.every(({ id, delay, event }, at) => {
      const other = others[at]!;
      return id === other.id && delay === other.delay && isSameValue(event, other.event);
    })
  );
}

/** Whether two lists have the identical items in the same order. */
export function areSameItems(one: readonly unknown[], other: readonly unknown[]): boolean {
  if (one === other) return true;
  if (one.length !== other.length) return false;
  for (let at = 0; at < one.length; at += 1) if (one[at] !== other[at]) return false;
  return true;
}
