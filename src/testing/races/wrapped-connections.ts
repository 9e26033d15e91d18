/**
 * Closes the real connections that a task has got from a wrapped client, as the operating system does for a killed
 * process. A fake is never closed, because its `close` or `release` may do work that a killed task can't.
 */
import { callers, isLibrary } from './call-sites.ts';
import { runIn, type Task, type TaskContext } from './task.ts';

type Method = (this: unknown, ...args: unknown[]) => unknown;

/** Methods that close a connection, or end a transaction that is an object, the most thorough first. */
const closers = ['destroy', 'release', 'rollback', 'disconnect', 'end', 'close'];
/** Methods of sessions that keep their transaction when they are closed. */
const aborters = ['rollbackTransaction', 'abortTransaction'];

/** The connections that tasks have opened, each with a function that forgets it. */
const opened = new WeakMap<object, { readonly forget: () => void; readonly isDriver: boolean }>();

/**
 * Closes a connection when the task is killed: its transaction rolls back.
 *
 * @param isDriver - If not, it is the user's own layer around a connection. Its requests fail like those of the task.
 */
export function closeWithTask(task: Task, client: object, isDriver: boolean): void {
  if (opened.has(client) || methodOf(client, closers) === undefined) return;
  const forget = task.atKill(async () => {
    opened.delete(client);
    const context = isDriver ? 'scheduler' : { task, client: { timerCount: 0 } };
    await close(client, [...aborters, ...closers], context);
  });
  opened.set(client, { forget, isDriver });
}

/** Forgets a connection that the task closes, because another task may use it next. */
export function noteCall(client: object, method: string): void {
  if (!closers.includes(method)) return;
  opened.get(client)?.forget();
  opened.delete(client);
}

/**
 * Whether the running callback is the body of a transaction of PGlite or of a database library. Such a transaction
 * rolls back only if its callback rejects.
 */
export function isInRealTransaction(): boolean {
  return callers().some(
    ({ file, name }) => isLibrary(file) && /pglite|transaction/i.test(file + name),
  );
}

/** Ends a driver's connection that a task has opened, as a broken network does. The task may still release it. */
export async function breakConnection(client: object): Promise<void> {
  if (opened.get(client)?.isDriver)
    await close(client, [...aborters, 'destroy', 'end', 'close'], 'scheduler');
}

async function close(
  client: object,
  names: readonly string[],
  context: TaskContext,
): Promise<void> {
  for (const name of names) {
    const method = methodOf(client, [name]);
    if (method === undefined) continue;
    try {
      // A pool destroys a connection that is released with `true`.
      await runIn(context, () => method.call(client, ...(name === 'release' ? [true] : [])));
    } catch {
      // It was closed already, or has no transaction.
    }
    if (!aborters.includes(name)) return;
  }
}

function methodOf(client: object, names: readonly string[]): Method | undefined {
  for (const name of names) {
    const method: unknown = Reflect.get(client, name);
    if (typeof method === 'function') return method as Method;
  }
  return undefined;
}
