/**
 * Closes the real connections of a killed task, as the operating system does for a killed process.
 * A fake is never closed, because its `close` or `release` may do work that a killed task can't.
 */
import { EventEmitter } from 'node:events';
import { replaceFunction } from '../../base/global-wrappers.ts';
import { awaiters, callers, isLibrary, type Caller } from './call-sites.ts';
import { hasProperties } from './client-shapes.ts';
import { killedMessage, ownTask, runIn, type Task } from './task.ts';

type Method = (this: unknown, ...args: unknown[]) => unknown;

/**
 * The names of methods that close a connection or end a transaction object, the most thorough
 * first.
 */
const closers = ['destroy', 'release', 'rollback', 'disconnect', 'end', 'close'];
/**
 * The names of methods that abort a transaction, for sessions that would keep it open when closed.
 */
const aborters = ['rollbackTransaction', 'abortTransaction'];

/**
 * The connections that tasks have opened. `forget` cancels closing the connection when its task is
 * killed.
 */
const opened = new WeakMap<object, { readonly forget: () => void; readonly isDriver: boolean }>();

/**
 * Closes a connection when the task is killed: its transaction rolls back.
 *
 * @param isDriver - False for the user's own wrapper around a connection, which is closed only
 *   after the test.
 */
export function closeWithTask(task: Task, client: object, isDriver: boolean): void {
  if (opened.has(client) || methodOf(client, closers) === undefined) return;
  const closeAll = () => close(client, [...aborters, ...closers]);
  const forget = task.atKill(async () => {
    opened.delete(client);
    if (isDriver) await runIn('scheduler', closeAll);
    else task.postponed.push(closeAll);
  });
  opened.set(client, { forget, isDriver });
}

/**
 * Tells each task which connections it has taken from the pools of `pg` and `mysql2`, and so of the
 * ORMs on top of them. A killed task may never return them, and closing the socket doesn't free its
 * slot in the pool. Returns a function that ends the watch.
 */
export function watchCheckouts(isDriver: (client: object) => boolean): () => void {
  const holders = new WeakMap<object, Task>();
  const note = (event: unknown, client: object) => {
    holders.get(client)?.checkouts.delete(client);
    const task = ownTask();
    if (event === 'release' || task === undefined || task.host.format.closesFakes) return;
    holders.set(client, task);
    task.checkouts.set(client, () => {
      if (!isDriver(client)) return;
      void runIn('scheduler', () => close(client, closers));
      // Closing may interrupt a query, which then releases the connection a second time. `pg` would
      // throw for that.
      Reflect.set(client, 'release', () => undefined);
    });
  };
  const { prototype } = EventEmitter;
  const original = Reflect.get(prototype, 'emit') as Method;
  function emit(this: object, ...args: unknown[]): unknown {
    const [event] = args;
    const client = args.at(-1);
    if ((event === 'acquire' || event === 'release') && hasProperties(client) && isPool(this))
      note(event, client);
    return original.apply(this, args);
  }
  return replaceFunction(prototype, 'emit', emit);
}

/** Whether a client is a connection pool, where each query may use a different connection. */
export function isPool(client: object): boolean {
  return ['totalCount', 'getConnection'].some((name) => name in client) && 'query' in client;
}

/** Forgets a connection that the task closes, because another task may use it next. */
export function noteCall(client: object, method: string): void {
  if (!closers.includes(method)) return;
  opened.get(client)?.forget();
  opened.delete(client);
}

/**
 * Wraps the result of a task's callback for the client that awaits it. If the task is killed, a
 * real transaction gets an error, so that it rolls back. A fake waits until the test is over,
 * because its `finally` blocks would otherwise clean up after the killed task.
 */
export function untilKilled(task: Task, result: PromiseLike<unknown>): Promise<unknown> {
  const rollsBack = task.host.format.closesFakes || callers().some(isTransaction);
  const wait = async () => {
    const end = Promise.withResolvers<void>();
    const forget = task.atKill(end.resolve);
    if (task.state === 'killed') end.resolve();
    result.then(
      () => end.resolve(),
      () => end.resolve(),
    );
    await end.promise;
    forget();
    if (task.state !== 'killed') return result;
    // The transaction that has called back may be gone from the stack, but it still awaits the
    // result.
    if (!rollsBack && !task.host.isOver && !awaiters().some(isTransaction))
      await new Promise<void>((resolve) => task.postponed.push(resolve));
    // Avoid an unhandled rejection: a client may ignore the result of a listener.
    outcome.catch(() => undefined);
    throw new Error(`${task.name} was killed.`);
  };
  const outcome = wait();
  return outcome;
}

/**
 * Whether a function belongs to a transaction of PGlite or of a database library, which ends only
 * with its callback.
 */
function isTransaction({ file, name }: Caller): boolean {
  return isLibrary(file) && /pglite|transaction/i.test(file + name);
}

/**
 * A killed task that uses the stub results of skipped calls this often is assumed to be in an
 * endless loop.
 */
const stubUsesMax = 1000;
const stubUses = new WeakMap<Task, number>();

/**
 * A stub for the result of a synchronous call that a killed task has skipped. It allows any use, so
 * that `metrics.counter('done').add()` doesn't keep a `finally` block from closing a connection.
 */
export function stubResult(task: Task): unknown {
  const count = (stubUses.get(task) ?? 0) + 1;
  stubUses.set(task, count);
  if (count > stubUsesMax) throw new Error(killedMessage);
  return new Proxy(() => undefined, {
    apply: () => stubResult(task),
    get: (_, key) => {
      if (key === Symbol.toPrimitive) return () => '';
      if (key === Symbol.iterator) return () => [].values();
      return key === 'then' ? undefined : stubResult(task);
    },
  });
}

/**
 * Ends a driver's connection that a task has opened, as a broken network does. The task may still
 * release it.
 */
export async function breakConnection(client: object): Promise<void> {
  if (opened.get(client)?.isDriver)
    await runIn('scheduler', () => close(client, [...aborters, 'destroy', 'end', 'close']));
}

async function close(client: object, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const method = methodOf(client, [name]);
    if (method === undefined) continue;
    try {
      // A pool destroys a connection that is released with `true`.
      await method.call(client, ...(name === 'release' ? [true] : []));
    } catch {
      // The connection was already closed, or has no transaction.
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
