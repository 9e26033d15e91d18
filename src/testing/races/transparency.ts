import { Socket } from 'node:net';
import { definingFileOf, isLibrary } from './call-sites.ts';
import { codeOf } from './client-shapes.ts';
import { socketSide } from './node-internals.ts';
import { currentFormat } from './schedule-format.ts';

/** How far to look for a socket in a client. Prisma's is eight objects deep. */
const searchMax = { depth: 10, objects: 3000 };

/** Knows which wrapped clients use sockets. Their requests are steps already, so wrapping them adds nothing. */
export class SocketClients {
  /** Prototypes and functions. */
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

  /** A client has written to a socket. */
  add(client: object): void {
    if (looksLikeDriver(client)) this.#kinds.add(kindOf(client));
  }
}

/** Other objects, such as the user's repositories, may have methods with a socket and methods without. */
function looksLikeDriver(client: object): boolean {
  if (typeof client === 'function') return true;
  const prototype: unknown = Object.getPrototypeOf(client);
  const isLiteral = prototype === null || Object.getPrototypeOf(prototype) === null;
  return (
    '$transaction' in client ||
    (!isLiteral && ['on', 'query', 'transaction'].some((name) => name in client))
  );
}

/** By source text, because a test may declare its classes anew for each schedule. */
const libraryClasses = new Map<string, boolean>();

/** Whether no library has made a client, although it holds a socket. Its other methods may be those of a fake. */
function isUsersOwn(client: object): boolean {
  if (!currentFormat().locatesDrivers || kindOf(client) === client) return false;
  const { constructor } = client;
  return !libraryClasses.getOrInsertComputed(codeOf(constructor), () => {
    const file = definingFileOf(constructor);
    return file === undefined || isLibrary(file);
  });
}

/** A test may make a new client for each schedule. */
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
