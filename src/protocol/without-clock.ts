/**
 * Keeps steps and properties repeatable. While they run, the clock, random numbers and timers are
 * replaced by functions that throw, or that give a fixed value.
 */
import {
  controlDate,
  replaceFunction,
  wrapInvisibly,
  type DateClock,
} from '../base/global-wrappers.ts';
import { memoize } from '../base/maps.ts';
import { nodeSources } from './node-sources.ts';

/**
 * Runs a function without access to the clock, randomness and everything else outside the model.
 *
 * A chart that reads them behaves differently each time, so its states could not be explored. Each
 * use throws. XState or the author's code may catch that error, so the first use is also reported
 * in the result.
 *
 * @param run - Must not be asynchronous.
 * @param stopped - If given, the clocks stand still instead of throwing, and this set notes the
 *   uses.
 * @returns The value that `run` returned or the error that it threw, and the first forbidden use,
 * if any.
 *
 * Cost: about 1 µs, compared with 5-15 µs for a step of XState.
 */
export function withoutClock<Value>(run: () => Value, stopped?: Set<string>): Outcome<Value> {
  if (!areRareClocksWrapped) wrapRareClocks();
  if (standIns !== undefined && stopped === undefined && depth === 0) removeStandIns();
  const outerFirstUse = firstUse;
  const outerStopped = stoppedNow;
  firstUse = undefined;
  stoppedNow = stopped;
  const outerDraws = draws;
  draws = 0;
  depth += 1;
  const { random } = Math;
  const isWrapped =
    (random === taken?.random && Date === taken.Date) || (depth > 1 && random === refuseRandom);
  const restore = isWrapped ? undefined : replaceClocks();
  try {
    return { value: run(), failure: undefined, used: firstUse };
  } catch (error) {
    return { value: undefined, failure: { error }, used: firstUse };
  } finally {
    restore?.();
    depth -= 1;
    draws = outerDraws;
    firstUse = outerFirstUse;
    stoppedNow = outerStopped;
  }
}

/**
 * Runs a function that takes many steps. Replacing the clocks for each of them would take as long
 * as most guards.
 */
export function withClocksReplaced<Value>(run: () => Value): Value {
  const { value, failure } = withoutClock(run);
  if (failure !== undefined) throw failure.error;
  return value;
}

/**
 * Replaces the clocks and sources of randomness that charts use most. Returns a function that
 * restores the old ones, even if those were replacements too.
 */
function replaceClocks(): () => void {
  const restoreDate = controlDate(stepClock);
  // Assigning a function costs a tenth of defining and deleting it, and a name in the code less
  // than a computed one.
  const { random } = Math;
  Math.random = refuseRandom;
  const clock = holderOf(performance, 'now') ?? { now: undefined };
  const { now } = clock;
  clock.now = refuseNow;
  const { crypto } = globalThis;
  const uuids = holderOf(crypto, 'randomUUID') ?? { randomUUID: undefined };
  const { randomUUID } = uuids;
  uuids.randomUUID = refuseUuid;
  const values = holderOf(crypto, 'getRandomValues') ?? { getRandomValues: undefined };
  const { getRandomValues } = values;
  values.getRandomValues = refuseValues;
  const restoreTimers = replaceTimers();
  return () => {
    restoreTimers();
    values.getRandomValues = getRandomValues;
    uuids.randomUUID = randomUUID;
    clock.now = now;
    Math.random = random;
    restoreDate();
  };
}

/**
 * Like {@link replaceClocks}, for timers. They are restored afterward, because a test may fake them
 * between two checks, or compare them with those of `node:timers`.
 */
function replaceTimers(): () => void {
  const runtime = globalThis as unknown as Runtime;
  const { setTimeout, setInterval, setImmediate } = runtime;
  if (setTimeout) runtime.setTimeout = guardTimeout(setTimeout);
  if (setInterval) runtime.setInterval = guardInterval(setInterval);
  if (setImmediate) runtime.setImmediate = guardImmediate(setImmediate);
  return () => {
    if (setTimeout) runtime.setTimeout = setTimeout;
    if (setInterval) runtime.setInterval = setInterval;
    if (setImmediate) runtime.setImmediate = setImmediate;
  };
}

const guardTimeout = makeTimerGuard('setTimeout()');
const guardInterval = makeTimerGuard('setInterval()');
const guardImmediate = makeTimerGuard('setImmediate()');

function makeTimerGuard(name: string): (original: () => unknown) => () => unknown {
  const refuse = refusal(name, 'clock', () => 0);
  return memoize((original) => guard(original, refuse));
}

/**
 * The replacements for globals that {@link refuseTakenClocks} has installed permanently. While they
 * are still in place, a step needn't install its own.
 */
let taken: { readonly random: unknown; readonly Date: unknown } | undefined;

/** The result of {@link withoutClock}. */
export type Outcome<Value> =
  | { readonly value: Value; readonly failure: undefined; readonly used: Use | undefined }
  | {
      readonly value: undefined;
      readonly failure: { readonly error: unknown };
      readonly used: Use | undefined;
    };

/** A use of something outside the model. */
export interface Use {
  /**
   * `clock`: the time, a timer, randomness or the network; `session`: the id that XState gives an
   * actor; `exit`: the end of the program; `promise`: an asynchronous guard; `listener`: a method
   * of an actor with which a chart would leave its steps; `actor`: any other use of an actor, which
   * the step may need; `missing`: a value that could not be loaded; `storage`: `localStorage` or
   * `sessionStorage`.
   */
  readonly kind:
    'clock' | 'session' | 'exit' | 'promise' | 'listener' | 'actor' | 'missing' | 'storage';
  /** The use as the author wrote it: `Date.now()`. */
  readonly name: string;
}

/** The first forbidden use in the current run. */
let firstUse: Use | undefined;

/**
 * The set in which the current step records the clocks that it reads. Undefined if it must not read
 * any.
 */
let stoppedNow: Set<string> | undefined;

/** Whether the current run has clocks that stand still: see {@link withoutClock}. */
export function clocksStandStill(): boolean {
  return stoppedNow !== undefined;
}

/**
 * Records that the current step has read a clock or another outside source, and got a fixed value.
 */
export function noteFixedSource(name: string): void {
  stoppedNow?.add(name);
}

type Globals = Readonly<Record<string, unknown>>;

/**
 * The globals that {@link standInForGlobals} has defined: their values, and the functions that
 * remove them.
 */
let standIns: { readonly values: Globals; readonly removers: (() => void)[] } | undefined;

/**
 * Defines missing globals for runs in which clocks stand still. Outside these runs the globals stay
 * missing, so that other code doesn't mistake Node for a browser. Node's own `localStorage`,
 * `sessionStorage` and `navigator` count as missing, because they differ from those of a browser.
 *
 * Defining them would take longer than a step. So they stay until the program next waits, or a run
 * refuses the clocks.
 */
export function standInForGlobals(values: Globals): void {
  if (standIns?.values === values) return;
  removeStandIns();
  if (!areRareClocksWrapped) wrapRareClocks();
  standIns = { values, removers: [] };
  void Promise.resolve().then(removeStandIns);
  const hasPage = 'document' in globalThis;
  for (const [name, value] of Object.entries(values)) {
    const own = Object.getOwnPropertyDescriptor(globalThis, name);
    if (name in globalThis && (hasPage || own?.get === undefined)) continue;
    const get = (): unknown => {
      noteFixedSource(name);
      return clocksStandStill() ? value : own?.get?.call(globalThis);
    };
    const set = (assigned: unknown) => {
      const writable = { writable: true, configurable: true, enumerable: true };
      Object.defineProperty(globalThis, name, { ...writable, value: assigned });
    };
    standIns.removers.push(replaceGlobal(name, { set, ...own, get }));
  }
}

function removeStandIns(): void {
  for (const remove of standIns?.removers ?? []) remove();
  standIns = undefined;
}

/**
 * Defines a global with a getter. Returns a function that restores the old one, unless other code
 * has replaced it since.
 */
function replaceGlobal(name: string, property: PropertyDescriptor): () => void {
  const old = Object.getOwnPropertyDescriptor(globalThis, name);
  Reflect.defineProperty(globalThis, name, { ...property, configurable: true });
  return () => {
    if (Object.getOwnPropertyDescriptor(globalThis, name)?.get !== property.get) return;
    if (old === undefined) Reflect.deleteProperty(globalThis, name);
    else Object.defineProperty(globalThis, name, old);
  };
}

/** The time that a stopped clock shows: the start of 2026. */
const start = 1_767_225_600_000;

/** How many random numbers the present step has drawn. */
let draws = 0;

/**
 * How many calls of `Math.random()` in one step return the same number. A step that calls it more
 * often is probably retrying until it gets a different one, for example to find a free square on a
 * board.
 */
const equalDraws = 100;

function nextRandom(): number {
  draws += 1;
  return draws <= equalDraws ? standing.random : Math.abs(Math.sin(draws) * 10_000) % 1;
}

/** The values that stopped clocks and `Math.random()` return. */
let standing = { time: start, random: 0.5 };

/**
 * Runs a part of a step with a chosen value for the stopped clock or for `Math.random()`.
 *
 * @returns The value, and what the part has read.
 */
export function standingAt<Value>(
  at: unknown,
  run: () => Value,
): { readonly value: Value; readonly used: ReadonlySet<string> } {
  const outer = stoppedNow;
  const before = standing;
  const used = new Set<string>();
  stoppedNow = used;
  if (typeof at === 'number') standing = { ...standing, random: at };
  if (typeof at === 'string') standing = { ...standing, time: Date.parse(at) };
  try {
    return { value: run(), used };
  } catch (error) {
    // The error may be caused by a clock or random number that was read, so pass these reads on.
    for (const name of used) outer?.add(name);
    throw error;
  } finally {
    stoppedNow = outer;
    standing = before;
  }
}

/** The number of nested {@link withoutClock} calls in progress. */
let depth = 0;

/** Whether the running code is part of a step or of a property. */
export function isInStep(): boolean {
  return depth > 0;
}

/**
 * Makes a function that throws, and that reports the use to {@link withoutClock}.
 *
 * @param valueIfStopped - Returns the value for a run whose clocks stand still.
 */
export function refusal(
  name: string,
  kind: Use['kind'] = 'clock',
  valueIfStopped?: (...given: never[]) => unknown,
): () => never {
  return (...given: never[]) => {
    if (stoppedNow !== undefined && valueIfStopped !== undefined) {
      stoppedNow.add(name);
      return valueIfStopped(...given) as never;
    }
    noteUse({ kind, name });
    throw new Error(`${name} is out of reach.`);
  };
}

/** Reports a use to {@link withoutClock}, unless there was an earlier one. */
export function noteUse(use: Use): void {
  firstUse ??= use;
}

/**
 * Permanently wraps a function so that it throws within {@link withoutClock} and works as before
 * elsewhere.
 *
 * Use it for functions that charts call too rarely to replace them in each step. Use it also to
 * detect a function that a module has saved, as in `const { now } = Date`: then call this before
 * the module is loaded.
 *
 * @param isRefused - Whether a call with these arguments is refused. By default, every call is.
 */
export function refuseInSteps<Key extends PropertyKey>(
  owner: Partial<Record<Key, unknown>> | undefined,
  key: Key,
  refuse: () => unknown,
  isRefused?: (given: readonly unknown[]) => boolean,
): void {
  const original = owner?.[key];
  if (owner === undefined || typeof original !== 'function') return;
  const wrapper = guard(original as () => unknown, refuse, isRefused);
  // A function that silently stayed unwrapped would let a chart read the clock unnoticed.
  const restore = replaceFunction(owner, key, wrapper, { isRequired: true });
  if (!areRareClocksWrapped) unwrapRareClocks.push(restore);
}

function guard(
  original: () => unknown,
  refuse: () => unknown,
  isRefused: (given: readonly unknown[]) => boolean = () => true,
): () => unknown {
  return wrapInvisibly(original, {
    apply: (_, self, given): unknown =>
      depth > 0 && isRefused(given)
        ? Reflect.apply(refuse, undefined, given)
        : Reflect.apply(original, self, given),
  });
}

/**
 * Permanently wraps the functions that {@link withoutClock} replaces in each step, so that calls
 * through a saved reference are detected too. Only for programs that own their globals, such as the
 * command line.
 */
export function refuseTakenClocks(): void {
  wrapDateNow();
  controlDate(stepClock);
  refuseInSteps(Math, 'random', refuseRandom);
  refuseInSteps(holderOf(performance, 'now'), 'now', refuseNow);
  refuseInSteps(holderOf(crypto, 'randomUUID'), 'randomUUID', refuseUuid);
  refuseInSteps(holderOf(crypto, 'getRandomValues'), 'getRandomValues', refuseValues);
  if (areRareClocksWrapped) replaceTimers();
  else refuseNodeSources();
  taken = { random: Math.random, Date };
}

/**
 * Permanently wraps `Date.now`, so that a copy which is saved from now on shows the time of a step.
 */
export function wrapDateNow(): void {
  refuseInSteps(Date, 'now', refuseDateNow);
}

/**
 * Whether {@link refuseTakenClocks} was called, so that a saved reference to `Date.now` is
 * intercepted like a direct call.
 */
export function areClocksTaken(): boolean {
  return taken !== undefined;
}

/** What the clock of the process shows in the current step. Undefined if it can't be read. */
let shownTime: number | undefined;

/**
 * Runs a step in which `Date.now()` and `new Date()` return this time. If `time` is undefined, they
 * throw.
 */
export function atTime<Value>(time: number | undefined, run: () => Value): Value {
  const outer = showTime(time);
  try {
    return run();
  } finally {
    restoreTime(outer);
  }
}

/**
 * The first half of {@link atTime}, for a caller that can't afford a closure: sets the time that
 * the step reads. Pass the result to {@link restoreTime}.
 */
export function showTime(time: number | undefined): number | undefined {
  const outer = shownTime;
  shownTime = time ?? outer;
  return outer;
}

/** Restores the time that was set before {@link showTime}. */
export function restoreTime(outer: number | undefined): void {
  shownTime = outer;
}

/**
 * Whether an intercepted call is `Date.now()` or `new Date()`, whose result {@link atTime} can set.
 */
export function readsDate({ name }: Use): boolean {
  return name === 'Date.now()' || name === 'new Date()';
}

const refuseUnsetDate = refusal('new Date()', 'clock', () => standing.time);
const refuseUnsetNow = refusal('Date.now()', 'clock', () => standing.time);
const refuseDateNow = () => shownTime ?? refuseUnsetNow();
/** Within a step, `Date` accepts given times, but refuses to read the current time. */
const stepClock: DateClock = {
  isOn: () => depth > 0,
  now: refuseDateNow,
  newDate: () => shownTime ?? refuseUnsetDate(),
};
const refuseRandom = refusal('Math.random()', 'clock', nextRandom);
const refuseNow = refusal('performance.now()', 'clock', () => standing.time - start);
const refuseUuid = refusal(
  'crypto.randomUUID()',
  'clock',
  () => '00000000-0000-4000-8000-000000000000',
);
const refuseValues = refusal('crypto.getRandomValues()', 'clock', (values: unknown) => values);

let areRareClocksWrapped = false;

/** The functions that restore the globals that {@link wrapRareClocks} has wrapped. */
let unwrapRareClocks: (() => void)[] = [];

/**
 * The number of running calls of {@link keepingGlobals}, and whether the clocks were unwrapped when
 * the first began.
 */
const keepers = { count: 0, mustUnwrap: false };

/**
 * Runs some work, and then unwraps the globals that {@link withoutClock} has wrapped for it. They
 * are wrapped again on demand.
 */
export async function keepingGlobals(work: () => Promise<void>): Promise<void> {
  if (keepers.count === 0) keepers.mustUnwrap = !areRareClocksWrapped;
  keepers.count += 1;
  try {
    await work();
  } finally {
    keepers.count -= 1;
    if (keepers.count === 0 && keepers.mustUnwrap) {
      for (const unwrap of unwrapRareClocks.splice(0).reverse()) unwrap();
      updateImports();
      areRareClocksWrapped = false;
    }
  }
}

/** Globals that only some runtimes have. */
interface Runtime {
  readonly process?: Partial<Record<'hrtime' | 'uptime', unknown>> & {
    readonly getBuiltinModule?: (name: string) => Record<string, unknown>;
  };
  readonly Temporal?: { readonly Now?: Partial<Record<string, unknown>> };
  readonly Storage?: (new () => object) & { readonly prototype: Record<string, unknown> };
  setTimeout?: () => unknown;
  setInterval?: () => unknown;
  setImmediate?: () => unknown;
  fetch?: unknown;
}

/**
 * Permanently wraps the functions that charts rarely use: replacing them in each step would cost
 * more than the step.
 */
function wrapRareClocks(): void {
  unwrapRareClocks = [];
  const runtime = globalThis as unknown as Runtime;
  const { process, Temporal } = runtime;
  const isWithoutDate = ([date]: readonly unknown[]) => date === undefined;
  const formats = Intl.DateTimeFormat.prototype;
  refuseInSteps(formats, 'formatToParts', refusal(`${formatter}.formatToParts()`), isWithoutDate);
  wrapFormatGetter(formats);
  // After `refuseTakenClocks`, steps don't replace the timers themselves, so they are replaced here
  // for good.
  if (taken !== undefined) replaceTimers();
  else refuseNodeSources();
  // If clocks stand still, `fetch` returns a promise that never settles.
  refuseInSteps(
    runtime,
    'fetch',
    refusal('fetch()', 'clock', () => new Promise(() => undefined)),
  );
  if (typeof process?.hrtime === 'function') {
    const hrtime = process.hrtime as unknown as Record<'bigint', unknown>;
    refuseInSteps(hrtime, 'bigint', refusal('process.hrtime.bigint()'));
  }
  refuseInSteps(process, 'hrtime', refusal('process.hrtime()'));
  refuseInSteps(process, 'uptime', refusal('process.uptime()'));
  for (const key of ['mark', 'measure'] as const)
    refuseInSteps(holderOf(performance, key), key, refusal(`performance.${key}()`));
  const now = Temporal?.Now;
  for (const key of now === undefined ? [] : Object.getOwnPropertyNames(now)) {
    refuseInSteps(now, key, refusal(`Temporal.Now.${key}()`));
  }
  wrapStorages();
  areRareClocksWrapped = true;
}

/**
 * Refuses the functions of Node's modules that read a clock or draw random values. A browser has
 * none.
 */
function refuseNodeSources(): void {
  const { process } = globalThis as unknown as Runtime;
  for (const [module, sources] of Object.entries(nodeSources)) {
    const exports = process?.getBuiltinModule?.(`node:${module}`);
    for (const [name, fixed] of Object.entries(sources))
      refuseInSteps(exports, name, refusal(`${module}.${name}()`, 'clock', fixed));
  }
  updateImports();
}

/**
 * Updates the named imports of Node's modules, so that `import { randomBytes }` sees the replaced
 * function.
 */
function updateImports(): void {
  const { process } = globalThis as unknown as Runtime;
  const modules = process?.getBuiltinModule?.('node:module');
  (modules?.syncBuiltinESMExports as (() => void) | undefined)?.();
}

/**
 * Refuses `localStorage` and `sessionStorage` in steps, because their values would outlast a step
 * and be in no state.
 */
function wrapStorages(): void {
  const { Storage } = globalThis as unknown as Runtime;
  if (Storage === undefined) return;
  // A module may have saved a storage in a variable.
  for (const key of ['getItem', 'setItem', 'removeItem', 'clear', 'key']) {
    refuseInSteps(Storage.prototype, key, refusal(`Storage.${key}()`, 'storage'));
  }
  for (const name of ['localStorage', 'sessionStorage']) {
    const own = Object.getOwnPropertyDescriptor(globalThis, name);
    if (own?.get === undefined) continue;
    const refuse = refusal(name, 'storage');
    // The handler answers every trap with the refusal.
    const traps = new Proxy({}, { get: () => refuse });
    const get = (): unknown => {
      const storage: unknown = own.get!.call(globalThis);
      return depth > 0 && storage instanceof Storage ? new Proxy({}, traps) : storage;
    };
    unwrapRareClocks.push(replaceGlobal(name, { ...own, get }));
  }
}

const formatter = 'Intl.DateTimeFormat()';

/**
 * Wraps `format`, which is a getter and not a method: it returns a function bound to the formatter.
 */
function wrapFormatGetter(formats: Intl.DateTimeFormat): void {
  const original = Object.getOwnPropertyDescriptor(formats, 'format');
  if (original?.get === undefined) return;
  const { get } = original;
  unwrapRareClocks.push(() => Object.defineProperty(formats, 'format', original));
  const refuse = refusal(`${formatter}.format()`);
  const guarded = new WeakMap<object, unknown>();
  Object.defineProperty(formats, 'format', {
    ...original,
    get(this: Intl.DateTimeFormat) {
      const format = Reflect.apply(get, this, []) as Intl.DateTimeFormat['format'];
      const known = guarded.get(format);
      if (known !== undefined) return known;
      const made: typeof format = (date) =>
        depth > 0 && date === undefined ? refuse() : format(date);
      guarded.set(format, made);
      return made;
    },
  });
}

/** The object that defines a property: `owner` or one of its prototypes. */
function holderOf<Key extends string>(
  owner: Record<Key, unknown> | undefined,
  key: Key,
): Record<Key, unknown> | undefined {
  let holder = owner;
  while (holder !== undefined && !Object.hasOwn(holder, key)) holder = prototypeOf(holder);
  return holder;
}

function prototypeOf<Type extends object>(value: Type): Type | undefined {
  return (Object.getPrototypeOf(value) as Type | null) ?? undefined;
}
