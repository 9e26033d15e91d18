import { Socket } from 'node:net';
import { definingFileOf, isLibrary } from './call-sites.ts';
import { codeOf } from './client-shapes.ts';
import { socketSide } from './node-internals.ts';
import { currentFormat } from './schedule-format.ts';

/** Limits for searching a client's fields for a socket. Prisma's socket is eight objects deep. */
const searchMax = { depth: 10, objects: 3000 };

/**
 * Knows which wrapped clients use sockets. Their requests are steps already, so wrapping them adds
 * nothing.
 */
export class SocketClients {
  /**
   * The kinds of clients that are known to use a socket: the prototype of an instance, or the
   * client itself if it is a function.
   */
  readonly #kinds = new WeakSet<object>();
  readonly #searched = new WeakSet<object>();

  /** Whether a client is a driver, or an ORM on top of one, that talks to a server. */
  has(client: object): boolean {
    if (!looksLikeDriver(client)) return false;
    const kind = kindOf(client);
    if (!this.#searched.has(kind) && holdsSocket(client)) this.#kinds.add(kind);
    this.#searched.add(kind);
    return this.#kinds.has(kind) && !isUsersOwn(client);
  }

  /** Records that a client has written to a socket. */
  add(client: object): void {
    if (looksLikeDriver(client)) this.#kinds.add(kindOf(client));
  }
}

/**
 * Whether an object has the shape of a database driver. Other objects, such as the user's
 * repositories, may use a socket in only some of their methods.
 */
function looksLikeDriver(client: object): boolean {
  if (typeof client === 'function') return true;
  const prototype: unknown = Object.getPrototypeOf(client);
  const isLiteral = prototype === null || Object.getPrototypeOf(prototype) === null;
  return (
    '$transaction' in client ||
    (!isLiteral && ['on', 'query', 'transaction'].some((name) => name in client))
  );
}

/**
 * Whether each class comes from a library. The key is its source text, because a test may redeclare
 * its classes for each schedule.
 */
const libraryClasses = new Map<string, boolean>();

/**
 * Whether a client's class is the user's own. Even if such a client holds a socket, some of its
 * methods may be fakes.
 */
function isUsersOwn(client: object): boolean {
  if (!currentFormat().locatesDrivers || kindOf(client) === client) return false;
  const { constructor } = client;
  return !libraryClasses.getOrInsertComputed(codeOf(constructor), () => {
    const file = definingFileOf(constructor);
    return file === undefined || isLibrary(file);
  });
}

/**
 * The key under which to remember a client. For an instance, that is its prototype, because a test
 * may create a new client for each schedule.
 */
function kindOf(client: object): object {
  const isInstance = typeof client !== 'function' && !('$transaction' in client);
  return isInstance ? (Object.getPrototypeOf(client) as object) : client;
}

function holdsSocket(client: object): boolean {
  const seen = new Set<unknown>([client, process, globalThis]);
  let level = [client];
  for (let depth = 0; depth < searchMax.depth && seen.size < searchMax.objects; depth += 1) {
    level = level.flatMap(partsOf).filter((part) => !seen.has(part) && seen.add(part));
    if (level.some((part) => part instanceof Socket && socketSide(part) === 'client')) return true;
  }
  return false;
}

function partsOf(value: object): readonly object[] {
  if (ArrayBuffer.isView(value) || value instanceof Socket) return [];
  const parts: unknown[] =
    value instanceof Map || value instanceof Set
      ? [...(value.values() as Iterable<unknown>)]
      : Object.values(Object.getOwnPropertyDescriptors(value)).map(
          (field) => field.value as unknown,
        );
  return parts.filter((part) => typeof part === 'object' && part !== null);
}
