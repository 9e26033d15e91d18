// The one stand-in for the global `Date`. It imports nothing, so that it can load before the user's libraries.

/** A source of the current time for `Date`. */
export interface DateClock {
  /** Whether it applies to the running code. If not, the clock that was set before it applies, or else the real one. */
  readonly isOn: () => boolean;
  /** What `Date.now()` gives. */
  readonly now: () => number;
  /** The time of `new Date()` and `Date()`. By default, that of `now`. */
  readonly newDate?: () => number;
}

interface StandIn {
  readonly Date: DateConstructor;
  /** The last one that is on applies. */
  readonly clocks: DateClock[];
}

/** By the `Date` that it stands for, and by its own. */
const standIns = new WeakMap<DateConstructor, StandIn>();
/** Jest loads this module again for each test file. By this key, all copies find the same stand-in. */
const standInKey = Symbol.for('faultline.date');

/**
 * Makes `Date` follow a clock. Returns a function that ends this.
 *
 * Code tells a date by `value.constructor === Date`, or by a table whose key is `Date`. So the stand-in is also the
 * `constructor` of all dates, and nested calls share one stand-in.
 *
 * @param original - The `Date` to stand in for.
 */
export function controlDate(clock: DateClock, original: DateConstructor = Date): () => void {
  const { Date: standIn, clocks } = standIns.get(original) ?? addStandIn(original);
  const previous = globalThis.Date;
  const { prototype } = original;
  const { constructor } = prototype;
  clocks.push(clock);
  globalThis.Date = prototype.constructor = standIn;
  return () => {
    const at = clocks.lastIndexOf(clock);
    if (at >= 0) clocks.splice(at, 1);
    prototype.constructor = constructor;
    globalThis.Date = previous;
  };
}

/** Like {@link controlDate}, without an end. If a test runner puts its saved `Date` back, that is the `constructor` of dates again. */
export function controlDateForGood(clock: DateClock): void {
  const { prototype } = Date;
  const original: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  controlDate(clock);
  if (original === undefined) return;
  const standIn = Date;
  Object.defineProperty(prototype, 'constructor', {
    configurable: true,
    get: () => (globalThis.Date === original ? original : standIn),
    set(this: object, value: unknown) {
      if (this !== prototype)
        Object.defineProperty(this, 'constructor', {
          value,
          writable: true,
          configurable: true,
          enumerable: true,
        });
    },
  });
}

function addStandIn(original: DateConstructor): StandIn {
  const standIn = (Reflect.get(original, standInKey) as StandIn | undefined) ?? wrapDate(original);
  standIns.set(original, standIn).set(standIn.Date, standIn);
  return standIn;
}

function wrapDate(original: DateConstructor): StandIn {
  const clocks: DateClock[] = [];
  const findClock = () => clocks.findLast(({ isOn }) => isOn());
  const listTime = (): [] | [number] => {
    const clock = findClock();
    return clock === undefined ? [] : [(clock.newDate ?? clock.now)()];
  };
  const wrapper: DateConstructor = new Proxy(original, {
    construct: (target, given, type: () => void) =>
      Reflect.construct(
        target,
        given.length === 0 ? listTime() : given,
        type === wrapper ? target : type,
      ) as object,
    apply: (target) => String(Reflect.construct(target, listTime())),
    get: (target, key, receiver): unknown => {
      if (key === standInKey && receiver === wrapper) return standIn;
      return (key === 'now' ? findClock()?.now : undefined) ?? Reflect.get(target, key);
    },
  });
  const standIn = { Date: wrapper, clocks };
  return standIn;
}
