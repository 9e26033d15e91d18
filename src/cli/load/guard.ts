// Decides when the user's code is kept from changing anything, and collects what it tried. The functions of Node that ask
// here are in guarded-files.ts and guarded-system.ts.
import { AsyncLocalStorage } from 'node:async_hooks';
import { cannotWrite } from '../../base/errors.ts';

/** Something that guarded code tried to do. */
export interface BlockedAttempt {
  /** The file and line that tried, such as `src/seed.ts:5`, or only the file that was being loaded. */
  readonly place: string;
  /** The file that was being loaded, if it is another one. */
  readonly loaded?: string;
  /** What the code tried to use. */
  readonly kind: 'file' | 'process' | 'network' | 'addon';
  /** Completes "tried to", such as `write "orders.json"`. */
  readonly action: string;
}

const context = new AsyncLocalStorage<true>();
const state = { isEverywhere: false, isLifted: false, isInCall: false };
const attempts = new Map<string, BlockedAttempt>();
let listener: ((attempt: BlockedAttempt) => void) | undefined;

/** Calls a function that must not change a file, start a process or use the network, and neither must its timers and promises. */
export function guarded<Result>(call: () => Result): Result {
  return withFlag('isInCall', () => context.run(true, call));
}

/** Guards all code of this process from now on, except inside {@link unguarded}. */
export function guardProcess(): void {
  state.isEverywhere = true;
}

/** Lets Faultline itself write or start something. It ends when the function returns, also an async one. */
export function unguarded<Result>(call: () => Result): Result {
  return withFlag('isLifted', call);
}

function withFlag<Result>(flag: keyof typeof state, call: () => Result): Result {
  const before = state[flag];
  state[flag] = true;
  try {
    return call();
  } finally {
    state[flag] = before;
  }
}

/** Whether the running code is guarded. */
export function isGuarded(): boolean {
  return !state.isLifted && (state.isEverywhere || context.getStore() === true);
}

/** Whether a call of {@link guarded} is on the stack. */
export function isInGuardedCall(): boolean {
  return state.isInCall;
}

/** Records an attempt. Only the first of each kind at a place is kept. */
export function addAttempt(attempt: BlockedAttempt): void {
  const key = `${attempt.kind} ${attempt.place}`;
  if (attempts.has(key)) return;
  attempts.set(key, attempt);
  if (listener !== undefined) unguarded(() => listener!(attempt));
}

/** The attempts so far, also those of the processes that this one has started. */
export function blockedAttempts(): readonly BlockedAttempt[] {
  // Several processes report at once.
  return [...attempts.values()].sort((first, second) =>
    first.place.localeCompare(second.place, 'en', { numeric: true }),
  );
}

/** Passes the attempts so far to a function, and each later one, unless another function gets them already. */
export function reportAttempts(report: (attempt: BlockedAttempt) => void): void {
  if (listener !== undefined) return;
  listener = report;
  for (const attempt of blockedAttempts()) report(attempt);
}

/** An attempt as a line of a result. */
export function attemptText({ place, loaded, action }: BlockedAttempt): string {
  const through = loaded === undefined ? '' : `, used by ${loaded},`;
  return `Blocked: ${place}${through} tried to ${action}.\n`;
}

/** Writes a file, and converts a failure to a single error. */
export function writing<Result>(path: string, write: () => Result): Result {
  try {
    return unguarded(write);
  } catch (error) {
    throw cannotWrite(path, error);
  }
}
