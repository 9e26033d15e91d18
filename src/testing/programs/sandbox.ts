import { createHook } from 'node:async_hooks';
import childProcess, { ChildProcess } from 'node:child_process';
import dgram from 'node:dgram';
import { Server, Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import timers from 'node:timers';
import { setFlagsFromString } from 'node:v8';
import { runInThisContext } from 'node:vm';
import { FaultlineError } from '../../base/errors.ts';
import { controlDate } from '../../base/global-wrappers.ts';
import { socketSide } from '../races/node-internals.ts';
import {
  ownerKey,
  programClock,
  runAs,
  runningProgram,
  sandboxes,
  wrapFunctions,
  wrapSources,
  type OwnedResource,
  type Override,
} from './globals.ts';
import { startWatchdog } from './watchdog.ts';

/** Node's timers, even if the test has faked them since. */
export const realTimers = { ...timers };

/** The real `Date`, even if the test has faked it since. */
const RealDate = Date;

let undo: readonly (() => void)[] = [];

/**
 * Gives programs their own timers, clocks, random numbers and uncaught errors while `work` runs.
 * All other code, such as the test runner or a concurrent test, keeps the real ones.
 *
 * @throws FaultlineError `FL221` if the real timers are out of reach.
 */
export async function inSandbox<Result>(work: () => Promise<Result>): Promise<Result> {
  const close = openSandbox();
  // Otherwise V8 soon allocates some objects of runs in the old generation. Even as garbage, those
  // objects keep their whole run from being freed by minor collections.
  setFlagsFromString('--no-allocation-site-pretenuring');
  try {
    return await work();
  } finally {
    close();
  }
}

/** Like {@link inSandbox}, until you call the function that it returns. */
export function openSandbox(): () => void {
  if (sandboxes.count === 0) {
    requireRealTimers();
    undo = [
      wrapSources(),
      wrapFunctions([...timerOverrides(), ...consoleOverrides(), ...outsideOverrides]),
      controlDate(programClock, RealDate),
      controlTimeOrigin(),
      followResources(),
      catchErrors(),
      startWatchdog(),
    ];
  }
  sandboxes.count += 1;
  return () => {
    sandboxes.count -= 1;
    if (sandboxes.count === 0) for (const restore of undo.toReversed()) restore();
  };
}

function requireRealTimers(): void {
  const timer = realTimers.setTimeout(() => undefined);
  realTimers.clearTimeout(timer);
  if ('_idleTimeout' in Object(timer)) return;
  throw new FaultlineError(
    'FL221',
    'Fake timers were already turned on when Faultline was loaded.',
    'turn off fake timers for this test file: each program has virtual timers of its own.',
  );
}

/** Keeps `performance.timeOrigin + performance.now()` equal to the date. */
function controlTimeOrigin(): () => void {
  const { timeOrigin } = performance;
  const get = () => {
    const program = runningProgram();
    return program === undefined ? timeOrigin : program.readDate() - program.readUptime();
  };
  Object.defineProperty(performance, 'timeOrigin', { get, configurable: true });
  return () => Reflect.deleteProperty(performance, 'timeOrigin');
}

/** Hands each new promise, timer or other resource to the program that makes it. */
function followResources(): () => void {
  const hook = createHook({
    init(id, type, _trigger, resource: OwnedResource) {
      const program = runningProgram();
      if (program === undefined) return;
      resource[ownerKey] = program;
      program.loop.adopt(id, type, resource);
    },
  }).enable();
  return () => hook.disable();
}

/**
 * Keeps the uncaught errors of programs from the listeners of the test runner, which would fail the
 * whole file.
 */
function catchErrors(): () => void {
  // Jest gives tests a copy of `process`.
  const real = runInThisContext('process') as { emit?: (...given: unknown[]) => boolean };
  const { emit } = real;
  const isOwn = Object.hasOwn(real, 'emit');
  real.emit = (...given) => {
    const [name, error, promise] = given as [string, unknown, OwnedResource | undefined];
    if (name === 'rejectionHandled' && ownerKey in Object(error)) return true;
    const thrower = name === 'uncaughtException' ? runningProgram() : undefined;
    const program = name === 'unhandledRejection' ? promise?.[ownerKey] : thrower;
    if (program === undefined) return emit!.apply(real, given);
    program.noteThrown(error, thrower === undefined);
    return true;
  };
  return () => {
    if (isOwn) real.emit = emit!;
    else delete real.emit;
  };
}

const { nextTick } = process as { readonly nextTick: (...given: never[]) => void };

/**
 * Overrides that give programs Node's real timers, even if the test has faked the globals. The
 * program's event loop then decides when they fire.
 */
function timerOverrides(): readonly Override[] {
  const names = (['Timeout', 'Interval', 'Immediate'] as const).flatMap(
    (kind) => [`set${kind}`, `clear${kind}`] as const,
  );
  const use =
    (real: (...given: never[]) => unknown): Override[2] =>
    (_, given) =>
      real(...(given as never[]));
  return [
    ...[globalThis, timers].flatMap((holder) =>
      names.map((name): Override => [holder, name, use(realTimers[name])]),
    ),
    [process, 'nextTick', use(nextTick)],
    [AbortSignal, 'timeout', (program, given, real) => program.loop.keepSignal(real(...given))],
  ];
}

/**
 * Overrides that silence a program's console, because thousands of runs would bury the result. When
 * it may print, it does so outside the sandbox, because a test runner's console needs real timers.
 */
function consoleOverrides(): readonly Override[] {
  return ['log', 'info', 'debug', 'warn', 'error', 'trace', 'dir', 'table'].map((name) => [
    console,
    name,
    (program, given, real) => (program.mayLog ? runAs(null, () => real(...given)) : undefined),
  ]);
}

const refusing =
  (what: string): Override[2] =>
  (program) => {
    throw program.refuse(what);
  };

const outsideOverrides: readonly Override[] = [
  [Socket.prototype, 'connect', refusing('opens a real socket')],
  [Server.prototype, 'listen', refusing('listens on a real socket')],
  [dgram.Socket.prototype, 'bind', refusing('listens on a real socket')],
  [dgram.Socket.prototype, 'send', refusing('writes to a real socket')],
  [globalThis, 'fetch', refusing('calls fetch(), which opens a real socket')],
  [ChildProcess.prototype, 'spawn', refusing('starts a real process')],
  ...['execSync', 'execFileSync', 'spawnSync'].map((name): Override => [
    childProcess,
    name,
    refusing('starts a real process'),
  ]),
  // Listeners for signals or for the exit would pile up, and keep each run in memory.
  ...['on', 'addListener', 'prependListener'].map((name): Override => [
    process,
    name,
    () => process,
  ]),
  [
    Socket.prototype,
    'write',
    (program, given, real, socket) => {
      if (socketSide(socket as Socket) !== 'stdio') throw program.refuse('writes to a real socket');
      return runAs(null, () => real(...given));
    },
  ],
  [
    process,
    'exit',
    (program, given) => {
      const error = new Error(`The program has called process.exit(${given.join()}).`);
      program.noteThrown(error);
      throw error;
    },
  ],
];
