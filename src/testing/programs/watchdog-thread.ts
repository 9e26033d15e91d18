// The thread that ends a step with an endless loop. Only the inspector can reach a main thread that
// is busy.
import { Session } from 'node:inspector';
import { workerData } from 'node:worker_threads';
import { stallHandler, stepMaxMs, watchdogFields } from './watchdog-state.ts';

const state = workerData as Int32Array;
const pollMs = 50;
/**
 * Reads the wall-clock time and the CPU time. A step counts as stalled only if both exceed the
 * limit: a busy machine inflates the first, and other threads inflate the second.
 */
const readTimes = () => [performance.now(), process.cpuUsage().user / 1000];
let last = { heartbeats: 0, times: readTimes() };
let isInspecting = false;

const timer = setInterval(() => {
  if (isInspecting) return;
  if (Atomics.load(state, watchdogFields.isOver) === 1) return clearInterval(timer);
  const heartbeats = Atomics.load(state, watchdogFields.heartbeats);
  const times = readTimes();
  const isIdle = Atomics.load(state, watchdogFields.openSteps) === 0;
  if (isIdle || heartbeats !== last.heartbeats) last = { heartbeats, times };
  else if (times.every((time, at) => time - last.times[at]! > stepMaxMs)) interrupt();
}, pollMs);

function interrupt(): void {
  isInspecting = true;
  const session = new Session();
  session.connectToMainThread();
  session.once('Debugger.paused', () => {
    const expression = `${stallHandler}(${last.heartbeats})`;
    session.post('Runtime.evaluate', { expression }, (_error, answer) => {
      session.post('Debugger.resume', { terminateOnResume: answer?.result.value === true }, () => {
        session.disconnect();
        isInspecting = false;
      });
    });
  });
  session.post('Debugger.enable');
  session.post('Debugger.pause');
}
