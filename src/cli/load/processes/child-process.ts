/** Runs modules of Faultline in other processes, which end with this one. Such a module imports `guarded-child.ts` first. */
import { fork, type ChildProcess, type ForkOptions } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { modulePath, type AddressedModule } from '../../../base/package-files.ts';
import { endAtOnce, endingSignals, exitCodes } from '../../exit.ts';
import { addAttempt, unguarded, type BlockedAttempt } from '../guard.ts';
import { reportsFd } from './reports-fd.ts';

/** What a parent learns about a running process. */
interface Listeners {
  /** Gets the bytes of its memory, several times a second. */
  readonly onMemory?: ((bytes: number) => void) | undefined;
  /** Gets what its guard has blocked. By default, this process records it. */
  readonly onAttempt?: ((attempt: BlockedAttempt) => void) | undefined;
}

/** The processes that are running. */
const children = new Set<ChildProcess>();

function killChildren(): void {
  for (const child of children) child.kill('SIGKILL');
}

/** Starts a module. The three `streams` are its input, its output and its errors. */
export function startModule(
  module: AddressedModule,
  argv: readonly string[],
  options: Pick<ForkOptions, 'timeout' | 'serialization' | 'env'> &
    Listeners & { readonly streams: readonly ('pipe' | 'ignore')[] },
): ChildProcess {
  const { streams, onMemory, onAttempt = addAttempt, ...forking } = options;
  const child = unguarded(() =>
    fork(modulePath(module), argv, {
      ...forking,
      stdio: [...streams, 'ipc', 'pipe'],
      killSignal: 'SIGKILL',
    }),
  );
  if (children.size === 0) process.on('exit', killChildren);
  children.add(child);
  child.on('close', () => {
    children.delete(child);
    if (children.size === 0) process.off('exit', killChildren);
  });
  // A process that couldn't be started has no streams.
  const reports = (child.stdio as ChildProcess['stdio'] | undefined)?.[reportsFd] as
    Readable | undefined;
  if (!reports) return child;
  createInterface(reports)
    .on('error', () => undefined)
    .on('line', (line) => {
      const report = JSON.parse(line) as number | BlockedAttempt;
      if (typeof report === 'number') onMemory?.(report);
      else onAttempt(report);
    });
  return child;
}

/** What another process has said. */
export interface ProcessOutput {
  /** Null if a signal has ended it. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The last message that it has sent. */
  readonly message: unknown;
}

/** How to run another process. */
export interface ProcessOptions extends Pick<Listeners, 'onMemory'> {
  /** In milliseconds. */
  readonly timeout?: number;
  /** Its standard input. Use it for lists: a command line of Windows has at most 32,767 characters. */
  readonly input?: string;
  /** Asks the process for its results so far. The caller then handles Ctrl-C, which otherwise ends the command at once. */
  readonly signal?: AbortSignal | undefined;
  /** Kills the process. */
  readonly kill?: AbortSignal;
}

/** An interrupted process is killed after this time. It needs less than a second, unless it is stuck or the machine is busy. */
const reportingMaxMs = 2000;

/** Runs a module to its end. */
export async function runModule(
  module: AddressedModule,
  argv: readonly string[],
  { timeout, input, signal, kill, onMemory }: ProcessOptions = {},
): Promise<ProcessOutput> {
  const output = { stdout: '', stderr: '', message: undefined as unknown };
  if (signal?.aborted === true) return { ...output, code: null };
  const streams = [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'] as const;
  const child = startModule(module, argv, { streams, timeout, onMemory });
  // A child may end without reading it.
  child.stdin?.on('error', () => undefined).end(input);
  const stop = () => child.kill('SIGKILL');
  kill?.addEventListener('abort', stop);
  // Each running process adds a listener.
  setMaxListeners(0, signal ?? process);
  const interrupt = () => endAtOnce(exitCodes.interrupted);
  if (signal === undefined) for (const name of endingSignals) process.on(name, interrupt);
  // A terminal sends Ctrl-C to the child, too, and a second signal would end it without results. So it gets a message.
  const askToEnd = () => {
    child.send('interrupt', () => undefined);
    setTimeout(stop, reportingMaxMs).unref();
  };
  signal?.addEventListener('abort', askToEnd);
  for (const name of ['stdout', 'stderr'] as const) {
    child[name]!.setEncoding('utf8').on('data', (text: string) => (output[name] += text));
  }
  child.on('message', (message) => (output.message = message));
  return new Promise((done, fail) => {
    child.on('error', fail).on('close', (code) => {
      for (const name of endingSignals) process.off(name, interrupt);
      signal?.removeEventListener('abort', askToEnd);
      kill?.removeEventListener('abort', stop);
      done({ ...output, code });
    });
  });
}
