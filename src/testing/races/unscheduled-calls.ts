/**
 * Detects calls of tasks that the async hooks can't see, such as synchronous file writes, so that
 * the search is reported as incomplete.
 */
import childProcess from 'node:child_process';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { replaceFunction, wrapInvisibly } from '../../base/global-wrappers.ts';
import { scheduleClock, unwrappedClocks } from './schedule-clock.ts';
import { callers, inspectorId, isLibrary } from './call-sites.ts';
import { isClass, methodsOf } from './client-shapes.ts';
import { fileChangers } from './node-internals.ts';
import { earlyClock, synchronousCall, type SearchNote } from './notes.ts';
import { currentContext, ownTask } from './task.ts';

/**
 * A synchronous function to watch. `what` names the resource that a call accesses, or returns
 * undefined if the call is harmless.
 */
type Effect = readonly [
  holder: object,
  name: string,
  what: (given: readonly unknown[]) => string | undefined,
];

/**
 * Watches the synchronous calls that reach data outside the process. Tasks can't be interrupted
 * between such calls, although real processes can. Returns a function that ends the watch.
 */
export function watchSynchronousEffects(): () => void {
  const undo = listEffects().map(([holder, name, what]) => {
    const original = Reflect.get(holder, name) as () => unknown;
    const wrapper = wrapInvisibly(original, {
      apply: (_, self, given): unknown => {
        const context = currentContext();
        const { task, client } = typeof context === 'object' ? context : {};
        const isInStep = client !== undefined && client.kind !== 'synchronous';
        const reached = task?.host.isRunning && !isInStep ? what(given) : undefined;
        if (reached !== undefined) task?.host.note(synchronousCall(task.name, reached));
        return Reflect.apply(original, self, given);
      },
    });
    return replaceFunction(holder, name, wrapper);
  });
  syncBuiltinESMExports();
  return () => {
    for (const restore of undo) restore();
    syncBuiltinESMExports();
  };
}

function listEffects(): readonly Effect[] {
  const synchronous = (module: object) => Object.keys(module).filter((one) => one.endsWith('Sync'));
  const { DatabaseSync, StatementSync } = process.getBuiltinModule('node:sqlite');
  // Node doesn't export the class of SQL tag stores, so get its prototype from an instance.
  const database = new DatabaseSync(':memory:');
  const tagStore = { prototype: Object.getPrototypeOf(database.createTagStore()) as object };
  database.close();
  return [
    ...fileChangers().map(([binding, name, changes]): Effect => [
      binding,
      name,
      (given) => (changes(given) ? synchronousFileCall() : undefined),
    ]),
    ...synchronous(childProcess).map((name): Effect => [childProcess, name, () => name]),
    ...[DatabaseSync, StatementSync, tagStore].flatMap((type) =>
      effectsOfClass(type, 'node:sqlite'),
    ),
    ...addonClasses().flatMap((type) => effectsOfClass(type, 'a native addon')),
  ];
}

/**
 * The synchronous function of `node:fs` that is running, if any. The asynchronous ones use the same
 * binding.
 */
function synchronousFileCall(): string | undefined {
  const stack = callers();
  const end = stack.findIndex(({ file }) => !/^node:(?:internal\/)?fs/.test(file));
  const call = stack
    .slice(0, end < 0 ? undefined : end)
    .findLast(({ name }) => name.endsWith('Sync'));
  return call && `fs.${call.name}`;
}

function effectsOfClass({ prototype }: { readonly prototype: object }, what: string) {
  return [...new Set(methodsOf(prototype))].map((name): Effect => [prototype, name, () => what]);
}

/**
 * The classes that loaded native addons export, such as that of `better-sqlite3`. Plain functions,
 * such as hashes, are skipped because they hold no database.
 */
function addonClasses(): readonly { readonly prototype: object }[] {
  const { cache } = createRequire(process.execPath);
  return Object.keys(cache)
    .filter((file) => file.endsWith('.node'))
    .flatMap((file) => Object.values(cache[file]!.exports as object) as unknown[])
    .filter((one): one is () => void => typeof one === 'function' && isClass(one));
}

/**
 * Watches whether the user's code calls a clock that it saved before Faultline could wrap it.
 * Returns a function that ends the watch.
 */
export function watchEarlyClocks(note: (note: SearchNote) => void): () => void {
  const noteCall = () => {
    const task = ownTask();
    if (task === undefined || scheduleClock() === undefined) return;
    const stack = callers();
    const [top, below] = stack.slice(
      stack.findLastIndex(({ file }) => file === 'node:inspector') + 1,
    );
    // Node's monotonic clocks are written in JavaScript, so skip their own stack frame.
    const isClock =
      top?.file.startsWith('node:') && unwrappedClocks.some(({ name }) => name === top.name);
    const { file = 'node:' } = (isClock ? below : top) ?? {};
    if (file.startsWith('node:') || isLibrary(file)) return;
    note(earlyClock(task.name));
  };
  return watchCalls(unwrappedClocks, noteCall);
}

/**
 * Calls `onCall` whenever one of the functions is called. It uses breakpoints, so it also works for
 * built-in functions. Returns a function that stops watching.
 */
export function watchCalls(functions: readonly object[], onCall: () => void): () => void {
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  session.connect();
  session.on('Debugger.paused', () => {
    onCall();
    session.post('Debugger.resume');
  });
  session.post('Debugger.enable');
  for (const code of functions)
    session.post('Debugger.setBreakpointOnFunctionCall', { objectId: inspectorId(session, code) });
  return () => session.disconnect();
}
