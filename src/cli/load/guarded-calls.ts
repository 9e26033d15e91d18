import { resolve } from 'node:path';
import { errorPlace, near } from '../failure.ts';
import { addAttempt, guard, isStubbed, type BlockedAttempt } from './guard.ts';
import { copyFolder, isLoading, loadedPath, noteFailedAttempt } from './interference.ts';

/**
 * A stub that sandboxed code gets instead of a function of Node. `original` is that function, bound
 * to the call's `this`.
 */
export type Replacement = (
  given: unknown[],
  original: (...given: unknown[]) => unknown,
  self: never,
) => unknown;

type Callable = (...given: unknown[]) => unknown;

/** Replaces a function or a class for guarded code. Does nothing if the owner lacks it. */
export function intercept(owner: object, name: string, replacement: Replacement): void {
  const original: unknown = Reflect.get(owner, name);
  if (typeof original !== 'function') return;
  const handler: ProxyHandler<Callable> = {
    apply: (target, self, given: unknown[]) =>
      isStubbed()
        ? replacement(given, (...other) => target.apply(self, other), self as never)
        : target.apply(self, given),
    construct: (target, given: unknown[], subclass) => {
      const make = (...other: unknown[]) => Reflect.construct(target, other, subclass) as object;
      return isStubbed()
        ? (replacement(given, make, undefined as never) as object)
        : make(...given);
    },
  };
  Reflect.set(owner, name, new Proxy(original as Callable, handler));
}

/** Records a side effect that the running code tried, with its line in the user's files. */
export function noteAttempt(kind: BlockedAttempt['kind'], action: string): void {
  if (kind !== 'file') noteFailedAttempt();
  const [, file, line] = /^ \((.*):(\d+):\d+\)$/.exec(errorPlace(new Error())) ?? [];
  // Ignore a second copy of the user's file, which only repeats what the first has tried.
  if (file?.includes(copyFolder) === true) return;
  if (guard.isSecondRun && kind === 'file' && isLoading()) return;
  const loaded = near(resolve(loadedPath()));
  const place = file === undefined ? loaded : `${file}:${line}`;
  addAttempt({ place, kind, action, ...(file !== undefined && file !== loaded && { loaded }) });
}

/** Calls the last argument later, if it is a callback. */
export function callBack(given: readonly unknown[], ...results: unknown[]): void {
  const last = given.at(-1);
  if (typeof last === 'function') setImmediate(last as Callable, ...results);
}
