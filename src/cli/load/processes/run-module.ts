/** Runs a module of Faultline to its end, in a guarded process. */
import { setMaxListeners } from 'node:events';
import type { AddressedModule } from '../../../base/package-files.ts';
import { endAtOnce, endingSignals, exitCodes, type ExitCode } from '../../exit.ts';
import { addAttempt } from '../guard.ts';
import { startModule, type ModuleEnd, type ModuleRequest } from './start-module.ts';

/** The output of a child process, and how it has ended. */
export interface ProcessOutput extends ModuleEnd {
  /** The last message that the process has sent. */
  readonly message: unknown;
}

/** How to run another process. */
export interface ProcessOptions extends Pick<ModuleRequest, 'timeout' | 'input'> {
  /** Called with the process's memory use in bytes, several times a second. */
  readonly onMemory?: ((bytes: number) => void) | undefined;
  /**
   * Asks the process for its results so far. The caller then handles Ctrl-C, which otherwise ends
   * the command at once.
   */
  readonly signal?: AbortSignal | undefined;
  /** Kills the process. */
  readonly kill?: AbortSignal;
}

/**
 * An interrupted process is killed after this time. It needs less than a second, unless it is stuck
 * or the machine is busy.
 */
const reportingMaxMs = 2000;

/** Runs a module, and collects its output. */
export async function runModule(
  module: AddressedModule,
  argv: readonly string[],
  { timeout, input, signal, kill, onMemory }: ProcessOptions = {},
): Promise<ProcessOutput> {
  let message: unknown;
  if (signal?.aborted === true) return { kind: 'end', code: null, stdout: '', stderr: '', message };
  const ending = Promise.withResolvers<ModuleEnd>();
  const child = startModule({ module, argv, input, timeout, output: 'collected' }, (event) => {
    if (event.kind === 'message') message = event.message;
    if (event.kind === 'memory') onMemory?.(event.bytes);
    if (event.kind === 'attempt') addAttempt(event.attempt);
    if (event.kind === 'end') ending.resolve(event);
  });
  kill?.addEventListener('abort', child.kill);
  // Each running process adds a listener.
  setMaxListeners(0, signal ?? process);
  const interrupt = () => endAtOnce(exitCodes.interrupted);
  if (signal === undefined) for (const name of endingSignals) process.on(name, interrupt);
  // Ask the child to stop with a message, not a signal. The terminal has already sent it Ctrl-C,
  // and a second signal would end it without results.
  const askToEnd = () => {
    child.send('interrupt');
    setTimeout(child.kill, reportingMaxMs).unref();
  };
  signal?.addEventListener('abort', askToEnd);
  const end = await ending.promise;
  for (const name of endingSignals) process.off(name, interrupt);
  signal?.removeEventListener('abort', askToEnd);
  kill?.removeEventListener('abort', child.kill);
  if (end.error !== undefined) throw end.error;
  return { ...end, message };
}

/**
 * Why a command runs in a guarded process. `project`: it loads the files of a folder. `factory`: it
 * may call a function that makes a machine. `second run`: it found that it needs such a function
 * only after it had already run the file's top level.
 */
export type GuardReason = 'project' | 'factory' | 'second run';

/**
 * Runs a command line in a guarded child process that shares this process's terminal. This process
 * then only starts processes and writes files on the child's behalf.
 */
export async function runGuardedCommand(
  argv: readonly string[],
  reason: GuardReason,
): Promise<ExitCode> {
  const ending = Promise.withResolvers<ModuleEnd>();
  let hasStarted = false;
  let killing: NodeJS.Timeout | undefined;
  const child = startModule(
    {
      module: 'cli/guarded-command',
      argv: [reason, ...argv],
      output: 'command',
      guardsOnlyFiles: reason !== 'project',
      serialization: 'advanced',
    },
    (event) => {
      if (event.kind === 'message' && event.message === 'started') hasStarted = true;
      if (event.kind === 'message' && event.message === 'ending') clearTimeout(killing);
      if (event.kind === 'attempt') addAttempt(event.attempt);
      if (event.kind === 'end') ending.resolve(event);
    },
  );
  const interrupt = () => {
    if (killing !== undefined) child.kill();
    // A child that is stuck in the user's code can't answer.
    killing = setTimeout(child.kill, reportingMaxMs).unref();
    child.send('signal');
  };
  for (const name of endingSignals) process.on(name, interrupt);
  const { code, error } = await ending.promise;
  if (error !== undefined) throw error;
  // If Node itself fails, as for an error in a module of `NODE_OPTIONS`, its exit code 1 would mean
  // "violated".
  if (code !== null && hasStarted) return code as ExitCode;
  return killing === undefined ? exitCodes.refused : exitCodes.interrupted;
}
