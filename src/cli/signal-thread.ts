/*
 * The thread that waits for signals. SIGINT interrupts this thread's script, and a second SIGINT
 * exits the process.
 *
 * A thread can't receive SIGTERM and SIGHUP. If the main thread is blocked for ten seconds, this
 * thread removes the main thread's listeners for them, so that these signals exit the process
 * again. It does so through the inspector, which can reach a busy thread, and never waits with an
 * open session.
 */
import { runInThisContext } from 'node:vm';
import { workerData } from 'node:worker_threads';
import { signalFields, signalStages } from './signal-state.ts';

const state = workerData as Int32Array;
const isRunning = () => Atomics.load(state, signalFields.stage) === signalStages.running;

if (watchFor(10_000)) {
  Atomics.store(state, signalFields.hasInspected, 1);
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  session.connectToMainThread();
  const expression = "for (const name of ['SIGTERM', 'SIGHUP']) process.removeAllListeners(name)";
  session.post('Runtime.evaluate', { expression }, () => {
    session.disconnect();
    watchFor(Infinity);
  });
}

/**
 * Waits for SIGINT, for the end of the command, or until the main thread has shown no sign of life
 * for `silenceMs`. Returns true in the last case.
 */
function watchFor(silenceMs: number): boolean {
  // Only a script of `node:vm` can be interrupted.
  Object.assign(globalThis, { wait: () => waitForSilence(silenceMs) });
  try {
    runInThisContext('wait()', { breakOnSigint: true });
  } catch {
    Atomics.compareExchange(state, signalFields.stage, signalStages.running, signalStages.aborted);
  }
  return isRunning();
}

function waitForSilence(silenceMs: number): void {
  let before: number | undefined;
  while (isRunning()) {
    const heartbeats = Atomics.load(state, signalFields.heartbeats);
    if (heartbeats === before) return;
    before = heartbeats;
    Atomics.wait(state, signalFields.stage, signalStages.running, silenceMs);
  }
}
