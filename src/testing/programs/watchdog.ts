import { url } from 'node:inspector';
import { runInThisContext } from 'node:vm';
import { isMainThread, Worker } from 'node:worker_threads';
import { watchdogScript } from '../../base/embedded-scripts.ts';
import { callers } from '../races/call-sites.ts';
import { callsHooks, unwindAsyncStack } from '../races/node-internals.ts';
import { leaveProgram, runAs, runningProgram } from './globals.ts';
import { stallHandler, stepMaxMs, watchdogFields } from './watchdog-state.ts';

let state: Int32Array = new Int32Array(3);
/**
 * The program whose step the watchdog has terminated. Cleared in the next turn of the event loop.
 */
let abandoned: ReturnType<typeof runningProgram>;

/** Whether a debugger may be attached, which can pause a step indefinitely. */
export function isDebugged(): boolean {
  return url() !== undefined;
}

/** Tells the watchdog that a step begins (1) or ends (-1). */
export function countOpenSteps(change: 1 | -1): void {
  state[watchdogFields.heartbeats]! += 1;
  state[watchdogFields.openSteps]! += change;
}

/**
 * Starts a thread that ends a step if it computes for too long. Returns a function that stops the
 * thread. The inspector reaches only the main thread, so code in a worker isn't watched.
 *
 * Cost: about 30 ms of processor time. A timeout of `node:vm` would start a thread for each step,
 * and miss promises.
 */
export function startWatchdog(): () => void {
  if (!isMainThread || isDebugged()) return () => undefined;
  const own = (state = new Int32Array(new SharedArrayBuffer(state.byteLength)));
  // The inspector sees the main context, and Jest runs tests in another one.
  const globals = runInThisContext('globalThis') as object;
  Reflect.set(globals, stallHandler, abandonStep);
  new Worker(watchdogScript(), { eval: true, workerData: own, execArgv: [], env: {} }).unref();
  return () => {
    Atomics.store(own, watchdogFields.isOver, 1);
    Reflect.deleteProperty(globals, stallHandler);
  };
}

/**
 * Prepares to terminate a stalled step, and returns whether to go ahead. Termination skips all
 * `finally` blocks, including Node's, so this cleans up in their place.
 */
function abandonStep(heartbeats: number): boolean {
  const program = abandoned ?? runningProgram();
  if (program === undefined || heartbeats !== state[watchdogFields.heartbeats]) return false;
  // Terminating inside an async hook would corrupt Node's own counters. The watchdog tries again
  // later.
  if (callers().some(({ file }) => callsHooks(file))) return false;
  if (abandoned === undefined) {
    abandoned = program;
    // A loop of promises can survive the inspector's attempt. So the step stays open, and watched,
    // until a timer runs.
    const why = `it has computed for ${stepMaxMs / 1000} seconds`;
    runAs(null, () => program.setup.live.abandon(program.stall(why), closeAbandonedStep));
  }
  runAs(program, unwindAsyncStack);
  leaveProgram();
  state[watchdogFields.heartbeats]! += 1;
  return true;
}

function closeAbandonedStep(): void {
  abandoned = undefined;
  countOpenSteps(-1);
}
