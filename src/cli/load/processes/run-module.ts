/** Runs a module of Faultline to its end, in a guarded process. */
import { setMaxListeners } from 'node:events';
import type { AddressedModule } from '../../../base/package-files.ts';
import { endAtOnce, endingSignals, exitCodes, type ExitCode } from '../../exit.ts';
import { addAttempt } from '../guard.ts';
import { startModule, type ModuleEnd, type ModuleRequest } from './start-module.ts';

/** What another process has said. */
export interface ProcessOutput extends ModuleEnd {
  /** The last message that it has sent. */
  readonly message: unknown;
}

/** How to run another process. */
export interface ProcessOptions extends Pick<ModuleRequest, 'timeout' | 'input'> {
  /** Gets the bytes of its memory, several times a second. */
  readonly onMemory?: ((bytes: number) => void) | undefined;
  /** Asks the process for its results so far. The caller then handles Ctrl-C, which otherwise ends the command at once. */
  readonly signal?: AbortSignal | undefined;
  /** Kills the process. */
  readonly kill?: AbortSignal;
}

/** An interrupted process is killed after this time. It needs less than a second, unless it is stuck or the machine is busy. */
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
  // A terminal sends Ctrl-C to the child, too, and a second signal would end it without results. So it gets a message.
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

/** An interrupted command is killed after this time. It may have to save a checkpoint first. */
const commandEndMaxMs = 10_000;

/**
 * Runs a command line in a guarded process, which uses this one's terminal. This process then only starts processes and
 * writes files for it.
 *
 * @param isSecondRun - Whether this process has already run the top level of the user's file.
 */
export async function runGuardedCommand(
  argv: readonly string[],
  isSecondRun: boolean,
): Promise<ExitCode> {
  const ending = Promise.withResolvers<ModuleEnd>();
  const child = startModule(
    {
      module: 'cli/guarded-command',
      argv: [isSecondRun ? 'second-run' : 'first-run', ...argv],
      output: 'command',
      serialization: 'advanced',
    },
    (event) => {
      if (event.kind === 'attempt') addAttempt(event.attempt);
      if (event.kind === 'end') ending.resolve(event);
    },
  );
  let isInterrupted = false;
  const interrupt = () => {
    if (isInterrupted) child.kill();
    isInterrupted = true;
    child.send('signal');
    setTimeout(child.kill, commandEndMaxMs).unref();
  };
  for (const name of endingSignals) process.on(name, interrupt);
  const { code, error } = await ending.promise;
  if (error !== undefined) throw error;
  return (code as ExitCode | null) ?? (isInterrupted ? exitCodes.interrupted : exitCodes.refused);
}
