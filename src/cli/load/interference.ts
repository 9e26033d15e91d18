import { setImmediate } from 'node:timers/promises';
import { ownFolder, watchingModules } from '../../base/package-files.ts';
import { FaultlineError } from '../../base/errors.ts';
import { refusal, refuseInSteps, refuseTakenClocks } from '../../protocol/without-clock.ts';
import { stackFrames } from '../../base/portable.ts';
import { near, reportFailure } from '../failure.ts';
import { endAtOnce, isEnding } from '../exit.ts';
import { guard } from './guard.ts';

/**
 * The time limit for loading a spec. A slower one probably waits for an event that never happens.
 */
const loadingMaxMs = 60_000;

interface WatchedSpec {
  /** The path as the user typed it. */
  readonly path: string;
  isLoading: boolean;
  /** The first uncaught error during loading. */
  error?: unknown;
  /** Restores printing and exiting. */
  restore?: () => void;
  /**
   * Whether the file is an application that keeps running during the check, so that its uncaught
   * errors are ignored.
   */
  isProgram: boolean;
}

/** The spec file that was loaded last. */
let spec: WatchedSpec | undefined;

/** The path of the spec file that was loaded last, as the user typed it. */
export function loadedPath(): string {
  return spec?.path ?? '';
}

/** Whether the top level of a spec file is running. */
export function isLoading(): boolean {
  return spec?.isLoading === true;
}

/**
 * The spec files for which the sandbox has refused a connection, a process or an addon. File writes
 * don't count, because they seem to succeed.
 */
const refused = new Set<string>();

/**
 * Records that the sandbox has refused something for the spec file loaded last, so that this file
 * may fail or hang.
 */
export function noteFailedAttempt(): void {
  refused.add(loadedPath());
}

/**
 * Whether the sandbox has refused something for the spec file loaded last, so that this file may
 * fail or hang.
 */
export function hasFailedAttempts(): boolean {
  return refused.has(loadedPath());
}

/**
 * Loads a spec file, and from then on reports anything in it that prevents a correct result:
 * exiting the process, never finishing to load, or leaving an error uncaught.
 *
 * @param path - The path as the user typed it.
 */
export async function whileWatching<Value>(
  path: string,
  load: () => Promise<Value>,
): Promise<Value> {
  if (spec === undefined) watchProcess();
  else spec.restore?.();
  const loading: WatchedSpec = { path, isLoading: true, isProgram: false };
  spec = loading;
  // This timer alone doesn't keep the process alive. If nothing else does, the process exits, which
  // is detected too.
  const giveUp = () => endAtOnce(reportFailure(neverLoaded(path)));
  const limit = setTimeout(giveUp, loadingMaxMs).unref();
  // If the process ended by itself, Node would warn of an unsettled `await` in Faultline's own
  // code.
  const giveUpIfIdle = () => hasFailedAttempts() || giveUp();
  process.on('beforeExit', giveUpIfIdle);
  try {
    const loaded = await load();
    // Keep the loaded file from exiting or printing before the next `await`, because one of its
    // timers may already be due.
    loading.restore = detach(loading);
    // Node reports a rejected promise only now.
    await setImmediate();
    return loaded;
  } catch (error) {
    // Ignore later errors from what the file has started. The first error is the most informative.
    loading.isProgram = true;
    throw error;
  } finally {
    clearTimeout(limit);
    process.off('beforeExit', giveUpIfIdle);
    loading.isLoading = false;
  }
}

/**
 * How long a file may stay idle while loading, after the sandbox has refused one of its side
 * effects.
 */
const idleMaxMs = 1000;

/**
 * Awaits a value, but fails if the process stays idle after the sandbox has refused a side effect:
 * some clients retry a connection forever. Only idle time counts, so a busy machine doesn't change
 * the result.
 */
export async function unlessBlocked<Value>(awaited: Value): Promise<Awaited<Value>> {
  if (!guard.isOn) return await awaited;
  const idleMs = () => performance.eventLoopUtilization().idle;
  let sinceMs = idleMs();
  let timer: NodeJS.Timeout | undefined;
  const givenUp = new Promise<never>((_, fail) => {
    timer = setInterval(() => {
      if (!hasFailedAttempts()) sinceMs = idleMs();
      else if (idleMs() - sinceMs > idleMaxMs)
        fail(new Error('It waits for a connection or a process that Faultline has blocked.'));
    }, idleMaxMs / 4).unref();
  });
  // Keep the process alive only if the sandbox has refused something. Otherwise, a file that awaits
  // a promise that can't settle ends the process, and that is reported.
  const keepAlive = () => hasFailedAttempts() && timer?.ref();
  process.on('beforeExit', keepAlive);
  try {
    return await Promise.race([awaited, givenUp]);
  } finally {
    clearInterval(timer);
    process.off('beforeExit', keepAlive);
  }
}

/**
 * Decides how to treat the uncaught errors of a spec. A file with a machine can be a complete
 * program that starts an actor, calls a server and exits, none of which affects the machine. A
 * protocol must not leave errors.
 *
 * @param isProgram - Whether the file exports a machine rather than a protocol.
 * @throws The first error of a protocol.
 */
export function settleErrors(isProgram: boolean): void {
  if (spec === undefined) return;
  const { error, restore } = spec;
  if (isProgram) {
    spec.isProgram = true;
    return;
  }
  restore?.();
  if (error !== undefined) throw error as Error;
}

/**
 * Discards the console output of a machine during its thousands of steps, even from a logger that
 * has saved a reference to the console or a stream.
 */
export function discardLogs(): void {
  globalThis.console = new Proxy(globalThis.console, { get: () => () => undefined });
  if (spec === undefined) return;
  const { stderr } = process;
  const { restore } = spec;
  const write = stderr.write.bind(stderr);
  const print = write as (...given: readonly unknown[]) => boolean;
  stderr.write = (...given: readonly unknown[]) => isOfProgram() || print(...given);
  spec.restore = () => {
    stderr.write = write;
    restore?.();
  };
}

/**
 * Keeps a program that is still running from exiting the process or printing between the results.
 */
function detach(loaded: WatchedSpec): () => void {
  const { stdout } = process;
  const exit = process.exit.bind(process);
  const write = stdout.write.bind(stdout);
  process.exit = (code) => {
    const { isOwn, place } = originOf(new Error().stack ?? '');
    if (isOwn) return exit(code);
    loaded.error ??= endsProcess(loaded.path, place);
    return undefined as never;
  };
  const print = write as (...given: readonly unknown[]) => boolean;
  stdout.write = (...given: readonly unknown[]) => isOfProgram() || print(...given);
  return () => {
    process.exit = exit;
    stdout.write = write;
  };
}

function watchProcess(): void {
  refuseTakenClocks();
  refuseInSteps(process, 'exit', () =>
    refusal(`process.exit()${originOf(new Error().stack ?? '').place}`, 'exit')(),
  );
  process.on('exit', () => {
    const early = isEnding() ? undefined : earlyEnd(new Error().stack ?? '');
    if (early !== undefined) process.exitCode = reportFailure(early);
  });
  const fail = (what: string, fix: string) => (error: unknown) => {
    // Ignore errors after the result is printed, errors that only a second copy of the spec causes,
    // and errors of an application that runs beside the check.
    if (isEnding() || isOfCopy(error) || spec!.isProgram) return;
    // If the guard has blocked a connection, ignore the errors with which a client library reports
    // that.
    if (hasFailedAttempts() && !(error instanceof Error && originOf(error.stack ?? '').isOwn))
      return;
    const left = leftError(error, what, fix);
    if (spec!.isLoading) spec!.error ??= left;
    else endAtOnce(reportFailure(left));
  };
  process.on(
    'unhandledRejection',
    fail('leaves a rejected promise', 'await it, or catch its error.'),
  );
  process.on('uncaughtException', fail('throws an error that nothing catches', 'catch it.'));
}

/**
 * The reason why the process exits before the command has a result. Undefined if Faultline exits
 * it.
 */
function earlyEnd(stack: string): unknown {
  const { path } = spec!;
  if (!stack.includes('process.exit')) return isLoading() ? neverLoaded(path) : undefined;
  const { isOwn, place } = originOf(stack);
  if (isOwn) return undefined;
  return endsProcess(path, place);
}

function endsProcess(path: string, place: string): FaultlineError {
  return new FaultlineError(
    'FL607',
    `The spec "${path}" ends the process with process.exit()${place}.`,
    'remove the call; to reject something, throw an error.',
  );
}

function neverLoaded(path: string): unknown {
  if (spec?.error !== undefined) return spec.error;
  return new FaultlineError(
    'FL607',
    `The spec "${path}" never finishes loading: it awaits a promise that never settles.`,
    'remove the `await` at the top level of the file, or of one that it imports.',
  );
}

function leftError(error: unknown, what: string, fix: string): unknown {
  const { message, stack = '' } = error instanceof Error ? error : { message: String(error) };
  const { isOwn, place } = originOf(stack);
  if (isOwn) return error;
  const problem = `The spec "${spec!.path}" ${what}${place}: ${message}`;
  return new FaultlineError('FL607', problem, fix, { cause: error });
}

/** The prefix of the folder for additional copies of a spec. */
export const copyFolder = 'faultline-copy-';

/**
 * Whether only an additional copy of the spec's modules causes an error, for example by opening the
 * same port.
 */
function isOfCopy(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { code, stack = '' } = error as NodeJS.ErrnoException;
  return code === 'EADDRINUSE' || stack.includes(copyFolder);
}

/** Whether the caller is the user's code or a package. Node itself echoes terminal input. */
function isOfProgram(): boolean {
  const { stack = '' } = new Error();
  const { isOwn, place } = originOf(stack);
  return !isOwn && (place !== '' || /[\\/]node_modules[\\/]/.test(stack));
}

interface Origin {
  /** Whether the stack starts in Faultline itself. */
  readonly isOwn: boolean;
  /** The innermost line in the user's files, as ` (spec.ts:3:5)`. Empty if there is none. */
  readonly place: string;
}

/** The owner of the code that created a stack, ignoring packages. */
function originOf(stack: string): Origin {
  for (const { file, line, column, isAsync } of stackFrames(stack)) {
    // Skip asynchronous frames: Faultline awaits the loading of every spec, so such a frame doesn't
    // show whose code failed.
    if (isAsync) continue;
    if (file.startsWith(ownFolder)) {
      if (watchingModules.test(file)) continue;
      return { isOwn: true, place: '' };
    }
    if (/[\\/]node_modules[\\/]/.test(file)) continue;
    return { isOwn: false, place: ` (${near(file)}:${line}:${column})` };
  }
  return { isOwn: false, place: '' };
}
