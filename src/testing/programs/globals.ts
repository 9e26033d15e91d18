// Wraps clocks, random functions and I/O so that each program gets its own. This file loads before
// the user's libraries and without XState, so it must not import any package, even indirectly.
import { executionAsyncResource } from 'node:async_hooks';
import crypto from 'node:crypto';
import dgram from 'node:dgram';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { performance as nodePerformance } from 'node:perf_hooks';
import { types } from 'node:util';
import zlib from 'node:zlib';
import {
  controlDate,
  replaceFunction,
  wrapInvisibly,
  type DateClock,
} from '../../base/global-wrappers.ts';
import { listTemporalClocks } from '../../base/temporal-clock.ts';
import { wrapDateNow } from '../../protocol/without-clock.ts';
import {
  originalKey,
  readRealClock,
  scheduleClock,
  type ScheduleClock,
} from '../races/schedule-clock.ts';
import type { SandboxedCode } from './sandboxed-code.ts';

/**
 * The key under which a promise or another asynchronous resource keeps the program that has made
 * it.
 */
export const ownerKey = Symbol('program');

/** A promise or another asynchronous resource, tagged with the program that created it. */
export interface OwnedResource {
  [ownerKey]?: SandboxedCode;
}

/** The number of open sandboxes. Without one, no program runs. */
export const sandboxes = { count: 0 };

/**
 * The program that {@link runAs} has entered. Null while code runs with the real globals, even if a
 * program called it.
 */
let entered: SandboxedCode | null | undefined;

/**
 * The program whose code runs now. Undefined for the test runner's code, even in the middle of a
 * step.
 */
export function runningProgram(): SandboxedCode | undefined {
  if (sandboxes.count === 0 || entered === null) return undefined;
  const program = entered ?? (executionAsyncResource() as OwnedResource)[ownerKey];
  return program?.isStopped === false ? program : undefined;
}

/**
 * Runs code, and later its promises and callbacks, as a program. With null, the code gets the real
 * globals.
 */
export function runAs<Result>(program: SandboxedCode | null, code: () => Result): Result {
  const outer = entered;
  entered = program;
  try {
    return code();
  } finally {
    entered = outer;
  }
}

/**
 * Resets the current program after the watchdog has terminated a call of {@link runAs}, which skips
 * its `finally` block.
 */
export function leaveProgram(): void {
  entered = undefined;
}

/**
 * A function of Node, given by its holder and name, and the replacement that programs call instead.
 */
export type Override = readonly [
  holder: object,
  name: string,
  virtual: (
    program: SandboxedCode,
    given: unknown[],
    real: (...given: unknown[]) => unknown,
    self: unknown,
  ) => unknown,
  /**
   * The replacement inside `expectEveryInterleaving`, which applies the schedule's clock. `real`
   * calls the original function, by default with the caller's arguments.
   */
  inSchedule?: (
    clock: ScheduleClock,
    real: (...given: unknown[]) => never,
    given: unknown[],
  ) => unknown,
];

const wrappers = new WeakSet<object>();

/**
 * Wraps functions, which still work as before outside of programs. Returns a function that unwraps
 * them.
 */
export function wrapFunctions(overrides: readonly Override[]): () => void {
  const undo = overrides.map(wrapFunction);
  syncBuiltinESMExports();
  return () => {
    for (const unwrap of undo.toReversed()) unwrap?.();
    syncBuiltinESMExports();
  };
}

/**
 * Wraps one function without updating the exports of Node's ES modules. Returns a function that
 * unwraps it, or undefined if the function is missing or already wrapped.
 */
export function wrapFunction([holder, name, virtual, inSchedule]: Override):
  (() => void) | undefined {
  const present: unknown = Reflect.get(holder, name);
  if (typeof present !== 'function' || wrappers.has(present)) return undefined;
  const original = (Reflect.get(present, originalKey) ?? present) as () => unknown;
  const wrapper: typeof original = wrapInvisibly(original, {
    get: (key, receiver) => (key === originalKey && receiver === wrapper ? original : undefined),
    apply: (_, self, given): unknown => {
      const program = runningProgram();
      if (program !== undefined)
        return virtual(program, given, (...own) => Reflect.apply(original, self, own), self);
      const clock = scheduleClock();
      if (clock === undefined || inSchedule === undefined)
        return Reflect.apply(original, self, given);
      const real = (...own: unknown[]) =>
        readRealClock(() => Reflect.apply(original, self, own.length > 0 ? own : given) as never);
      return inSchedule(clock, real, given);
    },
  });
  wrappers.add(wrapper);
  return replaceFunction(holder, name, wrapper);
}

/**
 * Permanently wraps the globals that libraries save in variables when they load, as in
 * `const { now } = Date`, `promisify(gzip)` or `new Map([[Date, encodeDate]])`. Call this before
 * any library loads.
 */
export function wrapBeforeLibraries(): void {
  wrapDateNow();
  wrapSources();
  // Decorators may have recorded the real `Date` as the type of a field, which an ORM later
  // compares with the global one.
  if ('getMetadata' in Reflect) return;
  const original = Date;
  const { constructor } = original.prototype;
  const property = Object.getOwnPropertyDescriptor(globalThis, 'Date');
  controlDate(programClock, original);
  // In a context of `node:vm`, as under Jest, the first assignment makes a global enumerable.
  if (property?.writable === true)
    Object.defineProperty(globalThis, 'Date', { ...property, value: Date });
  // A fake `Date` may share its prototype with the real `Date`, which outlives the fake. In that
  // case, undo the change to `constructor`.
  if (constructor !== original) original.prototype.constructor = constructor;
  else if (Date !== original) adaptFakeTimers(original, Date);
}

interface RunnerGlobals {
  readonly __vitest_index__?: RunnerGlobals & {
    readonly vi: Record<'useRealTimers' | 'useFakeTimers', (...given: unknown[]) => unknown>;
  };
  readonly expect?: { readonly addEqualityTesters?: (testers: readonly unknown[]) => void };
}

/**
 * Makes the fake timers of Vitest and Jest work with the wrapped `Date`. They saved the original
 * `Date` before any test could import Faultline.
 */
function adaptFakeTimers(original: DateConstructor, standIn: DateConstructor): void {
  const { __vitest_index__: vitest, expect = vitest?.expect } = globalThis as RunnerGlobals;
  if (vitest !== undefined) {
    // After `setSystemTime`, Vitest puts the original back, which isn't the `constructor` of dates
    // anymore.
    for (const name of ['useRealTimers', 'useFakeTimers'] as const) {
      const switchTimers = vitest.vi[name];
      vitest.vi[name] = (...given) => {
        const result = switchTimers(...given);
        if (Date === original) globalThis.Date = standIn;
        return result;
      };
    }
  }
  // Fake dates may have the original as their `constructor`, which `toStrictEqual` compares.
  const compareDates = (one: unknown, other: unknown) => {
    if (!types.isDate(one) || !types.isDate(other)) return undefined;
    const classes = [one.constructor, other.constructor];
    const isMixed = classes.includes(original) && classes.includes(standIn);
    return isMixed ? one.getTime() === other.getTime() : undefined;
  };
  expect?.addEqualityTesters?.([compareDates]);
}

/** Gives each program its own date. */
export const programClock: DateClock = {
  isOn: () => runningProgram() !== undefined,
  now: () => runningProgram()?.readDate() ?? Date.now(),
};

/**
 * Wraps the clocks, the sources of randomness, real work and `dgram.createSocket`. Returns a
 * function that unwraps them.
 */
export function wrapSources(): () => void {
  const webCrypto = Object.getPrototypeOf(crypto.webcrypto) as object;
  return wrapFunctions([
    [Date, 'now', (program) => program.readDate(), ({ now }) => now()],
    ...listTemporalClocks().map(([name, readAt]): Override => [
      Temporal.Now,
      name,
      (program, given) => readAt(program.readDate(), given),
      // Call the real function first: during a chart's step, it throws to forbid reading the clock.
      ({ now }, real, given) => (real(), readAt(now(), given)),
    ]),
    stopwatch(Object.getPrototypeOf(nodePerformance) as object, 'now', 1),
    // Wrap the global `performance` too, because fake timers replace it with another object.
    stopwatch(performance, 'now', 1),
    stopwatch(process, 'uptime', 1000),
    stopwatch(os, 'uptime', 1000),
    [
      process.hrtime,
      'bigint',
      (program) => BigInt(Math.round(program.readUptime() * 1e6)),
      ({ aheadMs }, real: () => bigint) => real() + BigInt(Math.round(aheadMs() * 1e6)),
    ],
    [
      process,
      'hrtime',
      (program, [since = [0, 0]]) =>
        hrtimeOf(program.readUptime() * 1e6 - nanosOf(since as Hrtime)),
      ({ aheadMs }, real: () => Hrtime) => {
        const [seconds, nanos] = real();
        const [moreSeconds, allNanos] = hrtimeOf(nanos + aheadMs() * 1e6);
        return [seconds + moreSeconds, allNanos];
      },
    ],
    [
      Object.getPrototypeOf(nodePerformance) as object,
      'mark',
      (program, given, real) => real(...markedAt(program.readUptime(), given)),
      (_, real, given) => real(...markedAt(nodePerformance.now(), given)),
    ],
    [
      Object.getPrototypeOf(nodePerformance) as object,
      'measure',
      (program, given, real) => real(...measuredUntil(program.readUptime(), given)),
      (_, real, given) => real(...measuredUntil(nodePerformance.now(), given)),
    ],
    ...listFormatOverrides(),
    [Math, 'random', (program) => program.random.fraction()],
    [webCrypto, 'getRandomValues', fillRandomly],
    [webCrypto, 'randomUUID', drawUuid],
    [crypto, 'randomUUID', drawUuid],
    [
      crypto,
      'randomUUIDv7',
      (program) => toUuidV7(program.readDate(), drawUuid(program)),
      ({ now }, real) => toUuidV7(now(), real()),
    ],
    [crypto, 'randomFillSync', fillRandomly],
    drawingLater('randomFill', fillRandomly),
    drawingLater('randomBytes', drawBytes),
    drawingLater('randomInt', drawInteger),
    [dgram, 'createSocket', (program, [, listener]) => program.datagrams.open(listener)],
    ...listWorkOverrides(),
  ]);
}

/** The arguments of `performance.mark`, with `startTime` filled in if the caller gave none. */
function markedAt(startTime: number, [name, options]: unknown[]): unknown[] {
  return [name, { startTime, ...(options as object | undefined) }];
}

/** The arguments of `performance.measure`, with `end` filled in if the caller gave none. */
function measuredUntil(end: number, given: unknown[]): unknown[] {
  const [name, from, endMark] = given;
  const options: { start?: unknown; end?: unknown; duration?: unknown } =
    typeof from === 'object' ? { ...from } : { start: from };
  const hasEnd = (endMark ?? options.end ?? options.duration) !== undefined;
  return hasEnd ? given : [name, { ...options, end }];
}

/** Overrides for `Intl.DateTimeFormat`, which reads the clock if it is given no date. */
function listFormatOverrides(): readonly Override[] {
  const { prototype } = Intl.DateTimeFormat;
  // `format` isn't a method, but a getter that returns a function.
  const accessor = {
    get get(): unknown {
      // The `DateTimeFormat` of fake timers has no such getter.
      return Reflect.get(Object.getOwnPropertyDescriptor(prototype, 'format') ?? {}, 'get');
    },
    set get(get: () => unknown) {
      Object.defineProperty(prototype, 'format', { get });
    },
  };
  const dated =
    (format: unknown) =>
    (date: unknown = Date.now()) =>
      (format as (date: unknown) => string)(date);
  return [
    [accessor, 'get', (_, __, real) => dated(real()), (_, real) => dated(real())],
    [
      prototype,
      'formatToParts',
      (program, [date = program.readDate()], real) => real(date),
      ({ now }, real, [date = now()]) => real(date),
    ],
  ];
}

/**
 * Overrides for Node's asynchronous functions that finish on their own, such as file I/O,
 * compression and cryptography.
 */
function listWorkOverrides(): readonly Override[] {
  // The asynchronous functions are those with a `…Sync` counterpart. Skip `glob`, because
  // `fs.promises.glob` returns an iterator.
  const listAsyncFunctions = (holder: object) =>
    Object.keys(holder).filter((name) => `${name}Sync` in holder && name !== 'glob');
  const subtle = Object.getPrototypeOf(crypto.webcrypto.subtle) as object;
  const subtleNames = Object.keys(subtle);
  const cryptoNames = ['sign', 'verify', 'diffieHellman', 'encapsulate', 'decapsulate'];
  const wasm = (Reflect.get(globalThis, 'WebAssembly') ?? {}) as object;
  const wasmNames = ['compile', 'instantiate', 'compileStreaming', 'instantiateStreaming'];
  return [
    ...overrideWork(fs, 'fs', listAsyncFunctions(fs), 'callBack'),
    ...overrideWork(fs.promises, 'fs', listAsyncFunctions(fs), 'promise'),
    ...overrideWork(zlib, 'zlib', listAsyncFunctions(zlib), 'callBack'),
    ...overrideWork(crypto, 'crypto', [...listAsyncFunctions(crypto), ...cryptoNames], 'callBack'),
    ...overrideWork(subtle, 'subtle', subtleNames, 'promise'),
    ...overrideWork(wasm, 'WebAssembly', wasmNames, 'promise'),
    [fs, 'closeSync', ({ work }, given, real) => (work.noteClosed(given[0]), real(...given))],
  ];
}

/**
 * Passes the calls of some functions to the `ProgramWork` of the program. Steps name them as
 * `label.name`.
 */
export function overrideWork(
  holder: object,
  label: string,
  names: readonly string[],
  style: 'callBack' | 'promise',
): readonly Override[] {
  return names.map((name) => [
    holder,
    name,
    ({ work }, given, real) => work[style](`${label}.${name}`, given, real),
  ]);
}

/**
 * An override for a monotonic clock such as `process.uptime`, whose unit is `unitMs` milliseconds.
 */
function stopwatch(holder: object, name: string, unitMs: number): Override {
  return [
    holder,
    name,
    (program) => program.readUptime() / unitMs,
    ({ aheadMs }, real: () => number) => real() + aheadMs() / unitMs,
  ];
}

type Hrtime = readonly [seconds: number, nanos: number];

function nanosOf([seconds, nanos]: Hrtime): number {
  return seconds * 1e9 + nanos;
}

function hrtimeOf(allNanos: number): Hrtime {
  const nanos = Math.round(allNanos);
  return [Math.floor(nanos / 1e9), nanos % 1e9];
}

function fillRandomly({ random }: SandboxedCode, given: unknown[]) {
  const [target, offset = 0, size = Infinity] = given as [Uint8Array | ArrayBuffer, ...number[]];
  const view = ArrayBuffer.isView(target) ? target : new Uint8Array(target);
  const unit = view.BYTES_PER_ELEMENT ?? 1;
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  const end = Math.min(bytes.length, (offset + size) * unit);
  for (let at = offset * unit; at < end; at += 1) bytes[at] = random.next() >>> 24;
  return target;
}

function drawBytes(program: SandboxedCode, [size]: unknown[]): Buffer {
  return fillRandomly(program, [Buffer.alloc(size as number)]) as Buffer;
}

function drawUuid(program: SandboxedCode): string {
  const digits = drawBytes(program, [16]).toString('hex');
  return digits.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-a$4-');
}

/**
 * Turns a random UUID into a version 7 UUID, which starts with a timestamp. See RFC 9562, section
 * 5.7.
 */
function toUuidV7(dateMs: number, uuid: string): string {
  const date = Math.floor(dateMs).toString(16).padStart(12, '0');
  return `${date.slice(0, 8)}-${date.slice(8)}-7${uuid.slice(15)}`;
}

function drawInteger({ random }: SandboxedCode, range: unknown[]): number {
  const [min, max] = (range.length === 1 ? [0, ...range] : range) as [number, number];
  return min + Math.floor(random.fraction() * (max - min));
}

/**
 * An override for a random function of `crypto` that either returns its result or passes it to a
 * callback.
 */
function drawingLater(
  name: string,
  draw: (program: SandboxedCode, given: unknown[]) => unknown,
): Override {
  const virtual: Override[2] = (program, given) => {
    const callback = given.at(-1);
    if (typeof callback !== 'function') return draw(program, given);
    const result = draw(program, given.slice(0, -1));
    return program.work.addResult(
      `crypto.${name}`,
      () => void Reflect.apply(callback, undefined, [null, result]),
    );
  };
  return [crypto, name, virtual];
}
