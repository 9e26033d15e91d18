// Loads before the user's libraries, and without XState. It must import nothing else of Faultline.
import { executionAsyncResource } from 'node:async_hooks';
import crypto from 'node:crypto';
import dgram from 'node:dgram';
import { syncBuiltinESMExports } from 'node:module';
import { performance as nodePerformance } from 'node:perf_hooks';
import type { ProgramInstance } from './program-instance.ts';

/** The key under which a promise or another asynchronous resource keeps the program that has made it. */
export const ownerKey = Symbol('program');

/** A promise or another asynchronous resource. */
export interface OwnedResource {
  [ownerKey]?: ProgramInstance;
}

/** The number of open sandboxes. Without one, no program runs. */
export const sandboxes = { count: 0 };

/** Null inside code that belongs to no program, although a program has called it. */
let entered: ProgramInstance | null | undefined;

/** The program whose code runs now. Undefined for the test runner's code, even in the middle of a step. */
export function runningProgram(): ProgramInstance | undefined {
  if (sandboxes.count === 0 || entered === null) return undefined;
  const program = entered ?? (executionAsyncResource() as OwnedResource)[ownerKey];
  return program?.isStopped === false ? program : undefined;
}

/** Runs code, and later its promises and callbacks, as a program. With null, the code gets the real globals. */
export function runAs<Result>(program: ProgramInstance | null, code: () => Result): Result {
  const outer = entered;
  entered = program;
  try {
    return code();
  } finally {
    entered = outer;
  }
}

/** Leaves a call of {@link runAs} that will never return. */
export function leaveProgram(): void {
  entered = undefined;
}

/** A function of Node, and what a program gets instead. */
export type Override = readonly [
  holder: object,
  name: string,
  virtual: (
    program: ProgramInstance,
    given: unknown[],
    real: (...given: unknown[]) => unknown,
    self: unknown,
  ) => unknown,
];

const wrappers = new WeakSet<object>();
/** Jest loads this module again for each test file. By this key, a new wrapper replaces the old one. */
const originalKey = Symbol.for('faultline.original');

/** Wraps functions, which still work as before outside of programs. Returns a function that unwraps them. */
export function wrapFunctions(overrides: readonly Override[]): () => void {
  const undo = overrides.map(([holder, name, virtual]) => {
    const present: unknown = Reflect.get(holder, name);
    if (typeof present !== 'function' || wrappers.has(present)) return undefined;
    const isOwn = Object.hasOwn(holder, name);
    const original = (Reflect.get(present, originalKey) ?? present) as () => unknown;
    const wrapper: typeof original = new Proxy(original, {
      get: (target, key, receiver): unknown =>
        key === originalKey && receiver === wrapper ? target : Reflect.get(target, key),
      apply: (target, self, given: unknown[]): unknown => {
        const program = runningProgram();
        if (program === undefined) return Reflect.apply(target, self, given);
        return virtual(program, given, (...own) => Reflect.apply(target, self, own), self);
      },
    });
    wrappers.add(wrapper);
    Reflect.set(holder, name, wrapper);
    return () => {
      if (Reflect.get(holder, name) !== wrapper) return;
      if (isOwn) Reflect.set(holder, name, present);
      else Reflect.deleteProperty(holder, name);
    };
  });
  syncBuiltinESMExports();
  return () => {
    for (const unwrap of undo.toReversed()) unwrap?.();
    syncBuiltinESMExports();
  };
}

/**
 * Wraps the clocks, the sources of randomness and `dgram.createSocket`. Libraries often keep these functions in variables,
 * as in `const { now } = Date`, so call this before they load. Returns a function that unwraps them.
 */
export function wrapSources(): () => void {
  const webCrypto = Object.getPrototypeOf(crypto.webcrypto) as object;
  return wrapFunctions([
    [Date, 'now', (program) => program.readDate()],
    [Object.getPrototypeOf(nodePerformance) as object, 'now', (program) => program.readUptime()],
    // Fake timers replace the global object.
    [performance, 'now', (program) => program.readUptime()],
    [process, 'uptime', (program) => program.readUptime() / 1000],
    [process.hrtime, 'bigint', (program) => BigInt(Math.round(program.readUptime() * 1e6))],
    [process, 'hrtime', readHrtime],
    [Math, 'random', (program) => program.random.fraction()],
    [webCrypto, 'getRandomValues', fillRandomly],
    [webCrypto, 'randomUUID', drawUuid],
    [crypto, 'randomUUID', drawUuid],
    [crypto, 'randomFillSync', fillRandomly],
    [crypto, 'randomFill', withCallback(fillRandomly)],
    [crypto, 'randomBytes', withCallback(drawBytes)],
    [crypto, 'randomInt', withCallback(drawInteger)],
    [dgram, 'createSocket', (program, [, listener]) => program.datagrams.open(listener)],
  ]);
}

function readHrtime(program: ProgramInstance, [since = [0, 0]]: unknown[]) {
  const [seconds, nanos] = since as readonly [number, number];
  const passed = Math.round(program.readUptime() * 1e6) - seconds * 1e9 - nanos;
  return [Math.floor(passed / 1e9), passed % 1e9];
}

function fillRandomly({ random }: ProgramInstance, given: unknown[]) {
  const [target, offset = 0, size = Infinity] = given as [Uint8Array | ArrayBuffer, ...number[]];
  const view = ArrayBuffer.isView(target) ? target : new Uint8Array(target);
  const unit = view.BYTES_PER_ELEMENT ?? 1;
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  const end = Math.min(bytes.length, (offset + size) * unit);
  for (let at = offset * unit; at < end; at += 1) bytes[at] = random.next() >>> 24;
  return target;
}

function drawBytes(program: ProgramInstance, [size]: unknown[]): Buffer {
  return fillRandomly(program, [Buffer.alloc(size as number)]) as Buffer;
}

function drawUuid(program: ProgramInstance): string {
  const digits = drawBytes(program, [16]).toString('hex');
  return digits.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-a$4-');
}

function drawInteger({ random }: ProgramInstance, range: unknown[]): number {
  const [min, max] = (range.length === 1 ? [0, ...range] : range) as [number, number];
  return min + Math.floor(random.fraction() * (max - min));
}

/** Passes the result to the last argument, if that is a callback. */
function withCallback(draw: (program: ProgramInstance, given: unknown[]) => unknown): Override[2] {
  return (program, given) => {
    const callback = given.at(-1);
    if (typeof callback !== 'function') return draw(program, given);
    return process.nextTick(callback, null, draw(program, given.slice(0, -1)));
  };
}
