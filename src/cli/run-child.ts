import { readFileSync } from 'node:fs';
import { isTimerCalled } from '../engine/system/action.ts';
import { runChildProcess } from '../runtime/child-process.ts';
import { fileStorage } from '../runtime/storage.ts';
import type { MachineNotes } from '../protocol/machine.ts';
import { modelOf, type ModelChoices } from '../protocol/model.ts';
import { nonceType, type NonceEvent } from '../protocol/role.ts';
import { findSpec } from './load/specs.ts';

/** The settings that `faultline run` passes to each process, in a JSON file. */
export interface ChildTask {
  readonly spec: string;
  readonly notes: MachineNotes;
  readonly process: string;
  readonly choices: Pick<ModelChoices, 'size' | 'parameters' | 'mutation'>;
  /** The file for its durable data. */
  readonly storage: string;
  /** The factor by which timers run faster than their declared delays. */
  readonly speed: number;
  /**
   * Whether timers should meet the protocol's assumptions about time. That is only possible without
   * faults.
   */
  readonly isOnTime: boolean;
  /**
   * When the run began, in milliseconds since 1970. From then on, `Date.now()` is sped up by the
   * same factor as the timers.
   */
  readonly startedAt: number;
}

/**
 * The shortest real duration of a tick, for a protocol with discrete time. It leaves time for
 * messages to arrive and be answered within one tick, as the protocol assumes.
 */
const tickMsMin = 250;
/** Longer than any run, and the longest delay of a timer in JavaScript. */
const neverMs = 2 ** 31 - 1;

// The program that started this one may have ended already.
if (!process.connected) process.exit();
const task = JSON.parse(readFileSync(process.argv[2] as string, 'utf8')) as ChildTask;
const { protocol } = await findSpec(task.spec, task.notes);
const { processes, time } = modelOf(protocol, task.choices);
const { awaits = {}, stimuli = [] } = processes.find(({ id }) => id === task.process) ?? {};
const declared = stimuli.find((event): event is NonceEvent => event.type === nonceType);
const { tick = 1 } = time;
const pace = task.isOnTime ? (task.speed * tick) / Math.max(tick, tickMsMin) : task.speed;
const isAwaiting = (timer: string) =>
  Object.keys(awaits).some((name) => isTimerCalled(timer, name));
await runChildProcess({
  ...task.choices,
  protocol,
  process: task.process,
  storage: fileStorage(task.storage),
  // Use the nonce that the protocol declares, because a counterexample can't be replayed with a
  // random one. Reusing it is safe, because no process of a run loses its log.
  nonce: declared?.nonce ?? false,
  now: () => task.startedAt + Math.floor((Date.now() - task.startedAt) * pace),
  delayOf: (timer, delayMs) => {
    if (task.isOnTime && time.timeouts === 'timed') return delayMs / pace;
    // Without crashes, an accurate timer that awaits another process never fires.
    if (task.isOnTime && time.timeouts === 'accurate' && isAwaiting(timer)) return neverMs;
    // Randomize the delay, which the model allows. With equal delays, candidates in an election
    // would keep interrupting each other.
    return ((1 + Math.random()) * delayMs) / task.speed;
  },
});
