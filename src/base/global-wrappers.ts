// Wrappers of `Date` and other global functions. This module loads before the user's libraries, and
// without XState.
import { memoize } from './maps.ts';

/** A source of the current time for `Date`. */
export interface DateClock {
  /**
   * Whether this clock applies to the code that is running now. If not, `Date` uses the previously
   * installed clock, or else the real one.
   */
  readonly isOn: () => boolean;
  /** What `Date.now()` gives. */
  readonly now: () => number;
  /** The time of `new Date()` and `Date()`. By default, that of `now`. */
  readonly newDate?: () => number;
}

interface StandIn {
  readonly Date: DateConstructor;
  /** The installed clocks, oldest first. `Date` follows the last one that is on. */
  readonly controls: Control[];
}

/** A call of {@link controlDate} that hasn't ended. */
interface Control {
  readonly clock: DateClock;
  restore: () => void;
}

/**
 * The wrappers that replace `Date`. Each is stored under both the original `Date` and the wrapper
 * itself.
 */
const standIns = new WeakMap<DateConstructor, StandIn>();
/**
 * The key by which all copies of this module find the same `Date` wrapper. Jest loads a new copy
 * for each test file.
 */
const standInKey = Symbol.for('faultline.dateStandIn');

/**
 * Makes `Date` follow a clock, and returns a function that removes the clock. Clocks may be removed
 * in any order.
 *
 * Some code recognizes a date by `value.constructor === Date`, or by a table whose key is `Date`.
 * So the wrapper that replaces `Date` also becomes the `constructor` of all dates, and nested calls
 * share one wrapper. `constructor` can't be a getter, because Node would then print dates as `{}`.
 *
 * @param original - The `Date` to wrap. The default skips a fake that shares the prototype of real
 *   dates.
 */
export function controlDate(
  clock: DateClock,
  original = Date.prototype.constructor as DateConstructor,
): () => void {
  const { Date: standIn, controls } = standIns.get(original) ?? addStandIn(original);
  const previous = globalThis.Date;
  const { prototype } = original;
  const { constructor } = prototype;
  const control: Control = {
    clock,
    restore: () => {
      prototype.constructor = constructor;
      // Restore `Date` only if the test hasn't replaced it again, as fake timers do.
      if (globalThis.Date === standIn) globalThis.Date = previous;
    },
  };
  controls.push(control);
  globalThis.Date = prototype.constructor = standIn;
  return () => {
    const at = controls.lastIndexOf(control);
    if (at < 0) return;
    controls.splice(at, 1);
    const later = controls[at];
    if (later === undefined) control.restore();
    else later.restore = control.restore;
  };
}

function addStandIn(original: DateConstructor): StandIn {
  const standIn = (Reflect.get(original, standInKey) as StandIn | undefined) ?? wrapDate(original);
  standIns.set(original, standIn).set(standIn.Date, standIn);
  return standIn;
}

function wrapDate(original: DateConstructor): StandIn {
  const controls: Control[] = [];
  const findClock = () => controls.findLast(({ clock }) => clock.isOn())?.clock;
  const readTime = (clock: DateClock) => (clock.newDate ?? clock.now)();
  // A library that loads during a run may save `Date.now`, and call it after the run.
  const wrapNow = memoize((now: () => number) =>
    wrapInvisibly(now, { apply: () => findClock()?.now() ?? now.call(original) }),
  );
  const wrapper: DateConstructor = wrapInvisibly(original, {
    construct: (given, type) => {
      const clock = given.length === 0 ? findClock() : undefined;
      return Reflect.construct(original, clock ? [readTime(clock)] : given, type) as object;
    },
    apply: () => {
      const clock = findClock();
      return clock === undefined ? original() : String(new original(readTime(clock)));
    },
    get: (key, receiver) => {
      if (key === standInKey && receiver === wrapper) return standIn;
      return key === 'now' && findClock() !== undefined ? wrapNow(original.now) : undefined;
    },
  });
  const standIn = { Date: wrapper, controls };
  return standIn;
}

type AnyFunction = (...given: never[]) => unknown;

/**
 * Replaces a function of an object, such as `Math.random`. Returns a function that puts the
 * previous function back, unless other code, such as fake timers, has replaced it again since.
 *
 * @param options - `isRequired`: whether a read-only property throws a TypeError. By default, it
 *   stays as it is.
 */
export function replaceFunction(
  holder: object,
  key: PropertyKey,
  replacement: AnyFunction,
  { isRequired = false } = {},
): () => void {
  const previous: unknown = Reflect.get(holder, key);
  const isOwn = Object.hasOwn(holder, key);
  if (isRequired) (holder as Record<PropertyKey, unknown>)[key] = replacement;
  else Reflect.set(holder, key, replacement);
  return () => {
    if (Reflect.get(holder, key) !== replacement) return;
    if (isOwn) Reflect.set(holder, key, previous);
    else Reflect.deleteProperty(holder, key);
  };
}

/** How a wrapper differs from its original. */
interface Changes {
  /**
   * Handles a call. It is used directly as the proxy's `apply` trap, so that this module adds no
   * frame to stack traces.
   */
  readonly apply: (target: unknown, self: unknown, given: unknown[]) => unknown;
  readonly construct?: (given: unknown[], type: AnyFunction) => object;
  /** Returns undefined to keep a property of the original. */
  readonly get?: (key: PropertyKey, receiver: unknown) => unknown;
}

const inspectKey = Symbol.for('nodejs.util.inspect.custom');

/**
 * Wraps a function. The wrapper prints like the original and shares its properties, such as
 * `process.hrtime.bigint` or a spy.
 */
export function wrapInvisibly<Original extends AnyFunction>(
  original: Original,
  { apply, construct, get }: Changes,
): Original {
  // Node 26 prints a proxy as `Proxy(…)`, unless its target says how to print it. So the target
  // can't be the original.
  const target = Function.prototype.bind.call(original, undefined) as Original;
  Object.defineProperty(target, inspectKey, { value: () => original, configurable: true });
  // A proxy may only report a property as non-configurable if its target has the same property.
  const copy = (key: PropertyKey) => {
    const property = Reflect.getOwnPropertyDescriptor(original, key);
    if (property !== undefined) Reflect.defineProperty(target, key, property);
    return property;
  };
  function toString(this: unknown): string {
    return this === wrapper ? original.toString() : original.toString.call(this);
  }
  const wrapper: Original = new Proxy<Original>(target, {
    apply,
    construct: (_, given: unknown[], called) => {
      const type = called === wrapper ? original : (called as AnyFunction);
      return construct?.(given, type) ?? (Reflect.construct(original, given, type) as object);
    },
    get: (_, key, receiver): unknown => {
      const value: unknown = get?.(key, receiver) ?? Reflect.get(original, key);
      // Forward `toString` to the original, because a proxy's own shows neither name nor source
      // code.
      return key === 'toString' && !Object.hasOwn(original, key) ? toString : value;
    },
    set: (_, key, value, receiver) => Reflect.set(original, key, value, receiver),
    has: (_, key) => key in original,
    ownKeys: () => Reflect.ownKeys(original),
    getOwnPropertyDescriptor: (_, key) => copy(key),
    defineProperty: (_, key, property) =>
      Reflect.defineProperty(original, key, property) && copy(key) !== undefined,
    deleteProperty: (_, key) => [original, target].every((one) => Reflect.deleteProperty(one, key)),
    setPrototypeOf: (_, to) => [original, target].every((one) => Reflect.setPrototypeOf(one, to)),
    preventExtensions: () => {
      Reflect.deleteProperty(target, inspectKey);
      for (const key of Reflect.ownKeys(original)) copy(key);
      return [original, target].every(Reflect.preventExtensions);
    },
  });
  return wrapper;
}
