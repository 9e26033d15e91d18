/*
 * The thread that waits for signals. SIGINT interrupts its script, and from then on exits the
 * process.
 *
 * A thread can't receive SIGTERM and SIGHUP. If the main thread is blocked for ten seconds, they
 * exit the process again: its listeners are removed through the inspector, which can reach a busy
 * thread. This thread never waits with an open session.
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
 * Waits for SIGINT, for the command's end, or until the main thread is silent for so long. Returns
 * whether it was silent.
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
