// The guard is a sandbox that keeps the user's code from changing anything, and records what the
// code tried. Node's permission model enforces it: see processes/permissions.ts. The stubs in
// guarded-files.ts and guarded-system.ts only let the code continue where Node would throw.
import { cannotWrite } from '../../base/errors.ts';
import { dropSystemPermissions } from './processes/permissions.ts';

/** A side effect that the user's code tried, and that the sandbox blocked. */
export interface BlockedAttempt {
  /**
   * The file and line that tried, such as `src/seed.ts:5`, or only the file that was being loaded.
   */
  readonly place: string;
  /** The file that was being loaded, if it isn't the file in `place`. */
  readonly loaded?: string;
  /** What the code tried to use. */
  readonly kind: 'file' | 'process' | 'network' | 'addon';
  /** Completes "tried to", such as `write "orders.json"`. */
  readonly action: string;
}

/** The state of the guard in this process. */
export const guard = {
  /** Whether the process runs under the permission model. */
  isOn: false,
  /**
   * Whether the process is sandboxed in order to call a function that makes a single file's
   * machine. That file's top level may then start processes and use the network, which it can't in
   * a worker.
   */
  isForFactory: false,
  /**
   * Whether only files are guarded so far. The top level of a single file may start processes and
   * use the network, because its machine may depend on their answers. That ends before Faultline
   * calls a function of the file.
   */
  guardsOnlyFiles: false,
  /**
   * Whether the file's top level has started a process or used the network. A second load with
   * these blocked might then give another result.
   */
  hasUsedSystem: false,
  /**
   * Whether the parent process has already run the top level of the user's file, and has shown its
   * output.
   */
  isSecondRun: false,
};

const running = { withoutStubs: false, commandFiles: false, factory: false };
const attempts = new Map<string, BlockedAttempt>();
let listener: ((attempt: BlockedAttempt) => void) | undefined;

/** Whether calls of Node's functions currently go to the sandbox's stubs. */
export function isStubbed(): boolean {
  return guard.isOn && !running.withoutStubs;
}

/** Lets Faultline call Node's own functions. The permission model still applies. */
export function withoutStubs<Result>(call: () => Result): Result {
  return withFlag('withoutStubs', call);
}

/**
 * Lets a command read and write its own files synchronously, such as pages or traces, even in a
 * guarded process.
 */
export function onCommandFiles<Result>(access: () => Result): Result {
  return withFlag('commandFiles', () => withoutStubs(access));
}

/** Whether a call of {@link onCommandFiles} is on the stack. */
export function isOnCommandFiles(): boolean {
  return running.commandFiles;
}

/** Like {@link onCommandFiles}, but converts a failure to a single error about the path. */
export function writing<Result>(path: string, write: () => Result): Result {
  try {
    return onCommandFiles(write);
  } catch (error) {
    throw cannotWrite(path, error);
  }
}

/**
 * Calls a function of the user's that makes a machine. From then on, all side effects are blocked.
 */
export function callFactory<Result>(call: () => Result): Result {
  if (guard.guardsOnlyFiles) dropSystemPermissions();
  guard.guardsOnlyFiles = false;
  return withFlag('factory', call);
}

/** Whether a call of {@link callFactory} is on the stack. */
export function isInFactory(): boolean {
  return running.factory;
}

function withFlag<Result>(flag: keyof typeof running, call: () => Result): Result {
  const before = running[flag];
  running[flag] = true;
  try {
    return call();
  } finally {
    running[flag] = before;
  }
}

/** Records an attempt. Only the first of each kind at a place is kept. */
export function addAttempt(attempt: BlockedAttempt): void {
  const key = `${attempt.kind} ${attempt.place}`;
  if (attempts.has(key)) return;
  attempts.set(key, attempt);
  listener?.(attempt);
}

/** The attempts so far, also those of the processes that this one has started. */
export function blockedAttempts(): readonly BlockedAttempt[] {
  // Sort the attempts, because several processes report them in no fixed order.
  return [...attempts.values()].sort((first, second) =>
    first.place.localeCompare(second.place, 'en', { numeric: true }),
  );
}

/**
 * Passes the blocked side effects so far, and each later one, to `report`. Does nothing if a
 * reporter is already set.
 */
export function reportAttempts(report: (attempt: BlockedAttempt) => void): void {
  if (listener !== undefined) return;
  listener = report;
  for (const attempt of blockedAttempts()) report(attempt);
}

/** Describes a blocked side effect in one line of a result. */
export function attemptText({ place, loaded, action }: BlockedAttempt): string {
  const through = loaded === undefined ? '' : `, used by ${loaded},`;
  return `Blocked: ${place}${through} tried to ${action}.\n`;
}
