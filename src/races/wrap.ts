import { types } from 'node:util';
import { callLabel } from './diagram.ts';
import { breakConnection, closeWithTask, isOpened, noteCall } from './connections.ts';
import { currentTask, isInClient, callSite, runAs, type Task } from './task.ts';

/** What wrapped clients report to the search. */
export interface ClientEvents {
  readonly wrapped: (client: object) => void;
  /** A call began before the schedule could decide when, because it wasn't known to be asynchronous. */
  readonly learned: () => void;
  /** A task began a transaction, but its next query may use another connection. */
  readonly poolTransaction: () => void;
  /** Neither a task nor a client made a call. */
  readonly outsideCall: (label: () => string) => void;
}

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** How a function returns: at once, or with a promise. */
type Pace = 'sync' | 'async';

/** By source text: a test makes the functions of its fakes anew for each schedule. */
const paces = new Map<string, Pace>();
const paceKeys = new WeakMap<object, string>();

const originals = new WeakMap<object, object>();

/**
 * Makes steps of the asynchronous calls of a client.
 *
 * Only calls that a task makes are steps. Those of the test itself and those that the client makes inside happen at once.
 */
export class ClientWrapper {
  readonly #events: ClientEvents;
  readonly #proxies = new WeakMap<object, object>();
  readonly #intercepted = new Map<object, () => void>();

  constructor(events: ClientEvents) {
    this.#events = events;
  }

  wrap<Client>(client: Client): Client {
    if (isObject(client)) this.#events.wrapped(client);
    return this.#wrapped(client) as Client;
  }

  /** Makes steps of the calls of this very object, for code that imports its client. */
  intercept(client: object): void {
    if (this.#intercepted.has(client)) return;
    this.#events.wrapped(client);
    const replaced: string[] = [];
    for (const name of methodNames(client)) {
      const own = Object.getOwnPropertyDescriptor(client, name);
      if (own?.configurable === false) continue;
      const method = Reflect.get(client, name) as AnyFunction;
      const value = this.#method(client, method, name);
      Object.defineProperty(client, name, {
        value,
        configurable: true,
        writable: true,
        enumerable: own?.enumerable ?? false,
      });
      if (own === undefined) replaced.push(name);
      else this.#intercepted.set(value, () => Object.defineProperty(client, name, own));
    }
    this.#intercepted.set(client, () => {
      for (const name of replaced) Reflect.deleteProperty(client, name);
    });
  }

  /** Gives intercepted clients their own methods back. */
  restore(): void {
    for (const restore of this.#intercepted.values()) restore();
    this.#intercepted.clear();
  }

  /** What a client returns, with the clients in it wrapped. Data stays as it is. */
  #wrapped(value: unknown): unknown {
    if (Array.isArray(value)) {
      return value.some((item) => isClient(item))
        ? value.map((item) => this.#wrapped(item))
        : value;
    }
    return isClient(value) ? this.#proxy(value) : value;
  }

  #proxy(client: object): object {
    if (originals.has(client)) return client;
    let proxy = this.#proxies.get(client);
    if (proxy === undefined) {
      proxy =
        typeof client === 'function' ? this.#function(client as AnyFunction) : this.#object(client);
      this.#proxies.set(client, proxy);
      originals.set(proxy, client);
    }
    return proxy;
  }

  #object(client: object): object {
    const methods = new Map<PropertyKey, { readonly from: unknown; readonly method: object }>();
    // A proxy may not replace what a frozen object holds; an object that inherits from it may.
    const target = Object.isFrozen(client) ? (Object.create(client) as object) : client;
    return new Proxy(target, {
      get: (_, name) => {
        const value: unknown = Reflect.get(client, name, client);
        if (typeof value !== 'function') return this.#wrapped(value);
        if (name === 'constructor') return value;
        const known = methods.get(name);
        if (known?.from === value) return known.method;
        const method = this.#method(client, value as AnyFunction, name);
        methods.set(name, { from: value, method });
        return method;
      },
      set: (_, name, value) => Reflect.set(client, name, original(value), client),
    });
  }

  #method(client: object, method: AnyFunction, name: PropertyKey): AnyFunction {
    if (typeof name === 'symbol') return method.bind(client);
    if (name === 'then') return this.#lazyResult(client, method);
    return this.#function(method, client, name);
  }

  #function(run: AnyFunction, client?: object, name: PropertyKey = run.name): AnyFunction {
    return new Proxy(run, {
      apply: (_, self, args: unknown[]) =>
        this.#call({ run, self: client ?? original(self), args, name: String(name) }),
      get: (_, key) => {
        const value: unknown = Reflect.get(run, key, run);
        const isOwn = Object.hasOwn(run, key) && key !== 'prototype';
        if (!isOwn || typeof key === 'symbol') return value;
        return typeof value === 'function'
          ? this.#method(run, value as AnyFunction, key)
          : this.#wrapped(value);
      },
    });
  }

  /** The `then` of a query that begins when it is awaited, as query builders and ORMs make them. */
  #lazyResult(query: object, then: AnyFunction): AnyFunction {
    const begin = () =>
      new Promise((resolve, reject) => {
        then.call(query, resolve, reject);
      });
    const wrapper: AnyFunction = (resolve, reject) => {
      const task = currentTask();
      const label = () => callLabel(queryName(query), []);
      const place = callSite();
      const result =
        task === undefined
          ? begin()
          : task.call({ label, place, begin: () => runAs('client', begin) });
      return result
        .then((value) => this.#wrapped(value))
        .then(resolve as (value: unknown) => unknown, reject as (error: unknown) => unknown);
    };
    return wrapper;
  }

  #call({ run, self, args, name }: MadeCall): unknown {
    const task = currentTask();
    const label = () => callLabel(name, args);
    if (task === undefined) {
      if (!isInClient()) this.#events.outsideCall(label);
      return this.#result(undefined, run.apply(self, args.map(original)));
    }
    const client = isObject(self) ? self : undefined;
    if (
      client !== undefined &&
      isPool(client) &&
      /^(?:query |execute )?(?:begin|start transaction)\b/i.test(label())
    ) {
      this.#events.poolTransaction();
    }
    const begin = () => {
      if (client !== undefined) noteCall(client, name);
      const own = args.map((arg) => this.#argument(task, arg));
      return runAs('client', () => run.apply(self, own));
    };
    const pace = paceKey(run, args);
    if ((paces.get(pace) ?? declaredPace(run)) === 'async') {
      const disconnect =
        client !== undefined && isOpened(client) ? () => breakConnection(client) : undefined;
      return task.call({
        label,
        place: callSite(),
        pace,
        ...(disconnect && { disconnect }),
        begin: async () => {
          const value = await begin();
          if (name === 'connect' && client !== undefined && !isClient(value)) {
            closeWithTask(task, client);
          }
          return this.#received(task, value);
        },
      });
    }
    const value = begin();
    const isAsync = types.isPromise(value) && !isLazy(value);
    paces.set(pace, isAsync ? 'async' : 'sync');
    if (isAsync) this.#events.learned();
    return this.#result(task, value);
  }

  #result(task: Task | undefined, value: unknown): unknown {
    if (!types.isPromise(value) || isLazy(value)) return this.#wrapped(value);
    return value.then((result) => this.#received(task, result));
  }

  /** The result of an asynchronous call. A connection closes when the task that has opened it is killed. */
  #received(task: Task | undefined, value: unknown): unknown {
    if (task !== undefined && isClient(value)) closeWithTask(task, value);
    return this.#wrapped(value);
  }

  /** What a client gets: itself instead of its wrapper, and callbacks that run in the task. */
  #argument(task: Task, arg: unknown): unknown {
    if (typeof arg !== 'function' || originals.has(arg) || isClass(arg)) return original(arg);
    return (...args: unknown[]) => {
      const work = () => (arg as AnyFunction)(...args.map((one) => this.#wrapped(one)));
      const result = runAs(task, work);
      return types.isPromise(result) ? untilKilled(task, result) : result;
    };
  }
}

interface MadeCall {
  readonly run: AnyFunction;
  readonly self: unknown;
  readonly args: unknown[];
  readonly name: string;
}

/** Whether each query may use another connection. */
function isPool(client: object): boolean {
  return ['totalCount', 'getConnection'].some((name) => name in client) && 'query' in client;
}

/** Rejects when the task is killed, so that the client rolls back the transaction that waits for this promise. */
function untilKilled(task: Task, result: Promise<unknown>): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const forget = task.atKill(() => reject(new Error(`${task.name} was killed.`)));
    result.then(resolve, reject).finally(forget);
  });
}

/** A promise that begins its work only when it is awaited, and can do more than that. */
function isLazy(promise: object): boolean {
  const { constructor } = promise;
  return (
    constructor.name !== 'Promise' &&
    methodNames(promise).some((name) => !(name in Promise.prototype))
  );
}

/** The statement that a query builder has made. */
function queryName(query: object): string {
  const statement = 'sql' in query ? query.sql : (query as { toString: () => unknown }).toString();
  return typeof statement === 'string' && !statement.startsWith('[object') ? statement : 'query';
}

/** A function that takes a callback may return at once, and with a promise without one. */
function paceKey(run: AnyFunction, args: readonly unknown[]): string {
  let text = paceKeys.get(run);
  if (text === undefined) {
    text = `${run.name} ${Function.prototype.toString.call(run)}`;
    paceKeys.set(run, text);
  }
  return typeof args.at(-1) === 'function' ? `callback ${text}` : text;
}

function declaredPace(run: AnyFunction): Pace {
  return types.isAsyncFunction(run) || run.name === 'fetch' ? 'async' : 'sync';
}

/** Data with methods, which no client is. Found by tag, because Jest gives tests globals of their own. */
const dataTags = new Set(
  [
    ...[
      'Date',
      'RegExp',
      'Map',
      'Set',
      'WeakMap',
      'WeakSet',
      'ArrayBuffer',
      'SharedArrayBuffer',
      'DataView',
      'Error',
    ],
    ...[
      'URL',
      'URLSearchParams',
      'Headers',
      'Request',
      'Response',
      'Blob',
      'File',
      'FormData',
      'ReadableStream',
    ],
    ...['AbortSignal', 'Generator', 'Array Iterator', 'Map Iterator', 'Set Iterator'],
  ].map((name) => `[object ${name}]`),
);

/** Whether a value has methods that could be steps. */
function isClient(value: unknown): value is object {
  if (typeof value === 'function') return !isClass(value);
  if (!isObject(value) || Array.isArray(value) || ArrayBuffer.isView(value)) return false;
  if (types.isNativeError(value) || dataTags.has(Object.prototype.toString.call(value)))
    return false;
  return methodNames(value).length > 0 || (isPlain(value) && hasNestedMethods(value));
}

/** Such as `{ users: { find() { … } } }`. */
function hasNestedMethods(value: object): boolean {
  return Object.values(value).some(
    (part) => isObject(part) && isPlain(part) && methodNames(part).length > 0,
  );
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function methodNames(value: object): readonly string[] {
  const names = new Set<string>();
  for (
    let part: object | null = value;
    part !== null;
    part = Object.getPrototypeOf(part) as object | null
  ) {
    // The last prototype belongs to every object.
    if (part !== value && Object.getPrototypeOf(part) === null) break;
    for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(part))) {
      if (name !== 'constructor' && typeof property.value === 'function') names.add(name);
    }
  }
  return [...names];
}

function isClass(value: object): boolean {
  if (!Object.hasOwn(value, 'prototype')) return false;
  const { prototype, name } = value as { prototype?: object; name: string };
  if (/^class\b/.test(Function.prototype.toString.call(value))) return true;
  const isEmpty = prototype === undefined || Object.getOwnPropertyNames(prototype).length < 2;
  return !isEmpty || /^[A-Z]/.test(name);
}

function isObject(value: unknown): value is object {
  return (typeof value === 'object' && value !== null) || typeof value === 'function';
}

/** The client of a wrapper, also in a list. */
function original(value: unknown): unknown {
  if (Array.isArray(value) && value.some((item) => isObject(item) && originals.has(item))) {
    return value.map(original);
  }
  return isObject(value) ? (originals.get(value) ?? value) : value;
}
