import { EventEmitter } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { types } from 'node:util';
import {
  codeOf,
  isClass,
  isClient,
  isSpy,
  hasUserFields,
  hasAsyncMethods,
  hasMethods,
  hasPart,
  hasProperties,
  methodsOf,
} from './client-shapes.ts';
import { describeCall } from './labels.ts';
import { poolTransaction, unscheduledCallback, wrappedData } from './notes.ts';
import { callers, currentCallSite, isLibrary } from './call-sites.ts';
import { currentFormat } from './schedule-format.ts';
import { callingTask, currentContext, currentHost, isOutside, ownTask, runIn } from './task.ts';
import type { ClientCall, Task } from './task.ts';
import { SocketClients } from './transparency.ts';
import {
  blankResult,
  breakConnection,
  closeWithTask,
  isPool,
  noteCall,
  untilKilled,
} from './wrapped-connections.ts';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** How a function returns: at once, with a promise, or by calling back once with an error or a result. */
type Pace = 'sync' | 'async' | 'callback';

/** By source text: a test makes the functions of its fakes anew for each schedule. */
const paces = new Map<string, Pace>();
const paceKeys = new WeakMap<object, string>();

const originals = new WeakMap<object, object>();

/** The methods that `using` and `for await` call. Those of other symbols only describe or convert an object. */
const implicitMethods = new Set<PropertyKey>([
  Symbol.dispose,
  Symbol.asyncDispose,
  Symbol.asyncIterator,
]);

let searchCount = 0;

/** Methods that keep their callback for later events. */
const listens = /^(?:on|once|off|subscribe|watch\w*|(?:add|prepend|remove)\w*Listener)$/;

const removes = /^(?:off|remove\w*Listener)$/;

/**
 * Makes steps of the asynchronous calls of a client that has no socket, such as PGlite or a fake.
 *
 * Only calls that are made while tasks run are steps. Those that the client makes inside happen at once.
 */
export class ClientWrapper {
  /** Whether a call turned out to be a step, or none, when it had begun already. The schedule has to run again then. */
  hasLearned = false;
  /** Whether a client is PGlite. */
  hasOneConnection = false;
  /** The calls that the test itself has made, and that haven't answered. */
  readonly earlyCalls = new Set<{ readonly name: string }>();
  readonly #proxies = new WeakMap<object, object>();
  readonly #intercepted = new Map<object, () => void>();
  readonly #socketClients = new SocketClients();
  /** The functions that have written to a socket, by their pace keys. */
  readonly #socketFunctions = new Set<string>();
  /** For each task, the function that a client gets for a callback. It must be the same for `on` and `off`. */
  readonly #callbacks = new WeakMap<object, WeakMap<Task, AnyFunction>>();
  readonly #lastCallbacks = new WeakMap<object, AnyFunction>();
  /** How the test has reached each client, such as `1 2.users.find`: the search, the call of `wrap`, and the keys. */
  readonly #paths = new WeakMap<object, string>();
  readonly #search = (searchCount += 1);
  #rootCount = 0;

  beginSchedule(): void {
    this.hasLearned = false;
    this.earlyCalls.clear();
    this.#rootCount = 0;
  }

  wrap<Client>(client: Client): Client {
    if (types.isMap(client) || types.isSet(client)) currentHost()?.note(wrappedData);
    this.hasOneConnection ||= hasProperties(client) && 'execProtocolRaw' in client;
    const path = this.#nextRoot();
    // A container may hand out its clients through getters, which no search calls.
    if (hasUserFields(client) && currentFormat().wrapsIndirectCalls)
      return this.#proxy(client, path) as Client;
    return this.#wrapped(client, path, isClient) as Client;
  }

  #nextRoot(): string {
    this.#rootCount += 1;
    return `${this.#search} ${this.#rootCount}`;
  }

  #pathOf(owner: unknown, name: PropertyKey): string {
    return `${hasProperties(owner) ? this.#paths.get(owner) : ''}.${String(name)}`;
  }

  /** Makes steps of the calls of this very object, for code that imports its client. */
  intercept(client: object): void {
    this.#paths.getOrInsert(client, this.#nextRoot());
    if (this.#intercepted.has(client) || this.#isTransparent(client)) return;
    this.hasOneConnection ||= 'execProtocolRaw' in client;
    const replaced: string[] = [];
    for (const name of new Set(methodsOf(client))) {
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
    // The client may be a module of Node, whose functions are imported by name.
    syncBuiltinESMExports();
  }

  /** Gives intercepted clients their own methods back. */
  restore(): void {
    for (const restore of this.#intercepted.values()) restore();
    this.#intercepted.clear();
    syncBuiltinESMExports();
  }

  /**
   * What a client returns, with the clients in it wrapped. Data stays as it is.
   *
   * @param isInner - Recognizes a client deep inside the value.
   */
  #wrapped(
    value: unknown,
    path: string,
    isInner: (part: object) => boolean = hasAsyncMethods,
  ): unknown {
    if (isClient(value)) return this.#proxy(value, path);
    const holdsClient =
      currentFormat().wrapsIndirectCalls &&
      hasPart(value, (part) => !originals.has(part) && isInner(part));
    if (Array.isArray(value)) {
      const isData = !holdsClient && !value.some((item) => isClient(item));
      return isData ? value : this.#list(value, path, isInner);
    }
    if (!holdsClient) return value;
    if (hasUserFields(value)) return this.#proxy(value, path);
    currentHost()?.note(wrappedData);
    return value;
  }

  /** A list whose items come wrapped. Changes reach the list itself. */
  #list(list: unknown[], path: string, isInner: (part: object) => boolean): unknown[] {
    if (originals.has(list)) return list;
    // A proxy may not replace what a frozen list holds.
    const proxy = new Proxy(Object.isFrozen(list) ? [...list] : list, {
      get: (target, key) => {
        const value: unknown = Reflect.get(target, key);
        const isItem = typeof key === 'string' && Object.hasOwn(target, key);
        return isItem ? this.#wrapped(value, `${path}.${key}`, isInner) : value;
      },
      set: (_, key, value) => Reflect.set(list, key, original(value)),
    });
    originals.set(proxy, list);
    return proxy;
  }

  #isTransparent(client: object): boolean {
    return currentFormat().schedulesRequests && this.#socketClients.has(client);
  }

  #proxy(client: object, path: string): object {
    if (originals.has(client) || this.#isTransparent(client)) return client;
    let proxy = this.#proxies.get(client);
    if (proxy === undefined) {
      proxy =
        typeof client === 'function' ? this.#function(client as AnyFunction) : this.#object(client);
      this.#paths.getOrInsert(client, path);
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
        if (typeof value !== 'function') {
          // The fields of a client are its data, but those of a container are clients.
          const isInner = hasProperties(value) && hasMethods(client) ? hasAsyncMethods : isClient;
          return this.#wrapped(value, this.#pathOf(client, name), isInner);
        }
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
    if (typeof name === 'symbol') {
      const isCall = implicitMethods.has(name) && currentFormat().wrapsIndirectCalls;
      return isCall ? this.#function(method, client, name.description) : method.bind(client);
    }
    if (name === 'then') return this.#lazyResult(client, method);
    const then: unknown = name === 'catch' || name === 'finally' ? Reflect.get(client, 'then') : 0;
    if (typeof then === 'function') {
      const start = this.#lazyResult(client, then as AnyFunction);
      return (handler) => (start() as Promise<unknown>)[name as 'catch'](handler as () => void);
    }
    return isClass(method) ? method : this.#function(method, client, name);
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
          : this.#wrapped(value, this.#pathOf(run, key));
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
      const task = callingTask();
      const key = paceKey(then, []);
      const result =
        task === undefined || this.#socketFunctions.has(key)
          ? begin()
          : task.call({
              ...describeCall('', [queryName(query)]),
              label: queryName(query),
              place: currentCallSite(),
              begin: () => runIn({ task, client: this.#clientCall(key, query) }, begin),
            });
      return result
        .then((value) => this.#wrapped(value, this.#pathOf(query, 'then')))
        .then(resolve as (value: unknown) => unknown, reject as (error: unknown) => unknown);
    };
    return wrapper;
  }

  #call(made: MadeCall): unknown {
    const { run, self, args, name } = made;
    const task = callingTask();
    this.#nameOpaque(made);
    const key = paceKey(run, args);
    if (task?.state === 'killed' && !task.host.format.closesFakes && !this.isDriver(self))
      return this.#skip(task, made);
    if (task === undefined || this.#socketFunctions.has(key)) return this.#callAtOnce(task, made);
    const client = hasProperties(self) ? self : undefined;
    if (
      client !== undefined &&
      isPool(client) &&
      name !== 'transaction' &&
      beginsTransaction(describeCall(name, args).label)
    ) {
      task.host.fail(poolTransaction());
    }
    const call = this.#clientCall(key, client ?? run);
    const begin = (given: readonly unknown[]) => {
      if (client !== undefined) noteCall(client, name);
      const own = given.map((arg) => this.#argument(task, arg));
      return runIn({ task, client: call }, () => run.apply(self, own));
    };
    const pace = paces.get(key) ?? declaredPace(run);
    if (pace === 'async') return this.#step(task, made, () => begin(args));
    if (pace === 'callback' && task.host.format.schedulesCallbacks)
      return this.#callbackStep(task, made, begin);
    call.kind = 'synchronous';
    const value = this.#probe(task, made, call, begin);
    const isAsync = types.isPromise(value) && !isLazy(value);
    if (isAsync) this.#learn(key, 'async');
    return this.#result(task, made, value);
  }

  /** Gives a function whose code says nothing about it, such as a spy or a bound method, a pace key of its own. */
  #nameOpaque({ run, self, name }: MadeCall): void {
    // A test may change the implementation of a spy between two calls.
    const implementation = isSpy(run) ? run.getMockImplementation?.() : undefined;
    const isNative = currentFormat().schedulesSpies && codeOf(run).endsWith('[native code] }');
    if (implementation !== undefined) paceKeys.set(run, `${name} ${codeOf(implementation)}`);
    else if (isSpy(run) || isNative) paceKeys.set(run, this.#pathOf(self ?? run, name));
  }

  /** If the tasks use sockets, a killed one unwinds to close its connections. Its calls must not reach a fake. */
  #skip(task: Task, made: MadeCall): unknown {
    const { run, self, args, name } = made;
    const key = paceKey(run, args);
    const isRequest = this.#socketFunctions.has(key);
    if (isRequest || (hasProperties(self) && this.#usesSocket(self))) {
      if (hasProperties(self)) noteCall(self, name);
      task.postponed.push(() => run.apply(self, args.map(original)));
    }
    const pace = paces.get(key) ?? declaredPace(run);
    if (pace === 'callback') return this.#callbackStep(task, made, () => undefined);
    return pace === 'async' ? this.#step(task, made, () => undefined) : blankResult(task);
  }

  #callAtOnce(task: Task | undefined, made: MadeCall): unknown {
    const { run, self, args, name } = made;
    const given = args.map(
      (arg) => (removes.test(name) ? this.#knownCallback(arg) : undefined) ?? original(arg),
    );
    const value = run.apply(self, given);
    noteIfOutside(name, value);
    // A transaction of knex has begun before it is awaited, and may not hold its socket yet.
    const isRequest = task?.host.format.locatesDrivers && hasUserFields(value) && 'then' in value;
    if (isRequest) this.#socketClients.add(value);
    const isOfTest = task === undefined && currentContext() === undefined;
    if (!isOfTest || !types.isPromise(value) || isLazy(value))
      return this.#result(undefined, made, value);
    this.earlyCalls.add(made);
    return this.#result(
      undefined,
      made,
      value.finally(() => this.earlyCalls.delete(made)),
    );
  }

  #learn(key: string, pace: Pace): void {
    this.hasLearned ||= paces.get(key) !== pace;
    paces.set(key, pace);
  }

  #clientCall(key: string, client: object): ClientCall {
    const noteRequest = () => {
      if (currentHost()?.format.schedulesRequests !== true || this.#socketFunctions.has(key))
        return;
      this.#socketFunctions.add(key);
      this.#socketClients.add(client);
      this.hasLearned = true;
    };
    return { noteRequest, timerCount: 0 };
  }

  #step(task: Task, made: MadeCall, begin: () => unknown): Promise<unknown> {
    const { self, args, name } = made;
    const client = hasProperties(self) ? self : undefined;
    const { label, access } = describeCall(name, args);
    return task.call({
      label,
      access,
      place: currentCallSite(),
      disconnect: async () => client && breakConnection(client),
      begin: async () => {
        const value = await begin();
        if (name === 'connect' && client !== undefined && !isClient(value)) {
          this.#closeWithTask(task, client);
        }
        return this.#received(task, made, value);
      },
    });
  }

  /** A call whose last argument gets an error or its results. */
  #callbackStep(task: Task, made: MadeCall, begin: (args: readonly unknown[]) => unknown): void {
    const callback = made.args.at(-1) as AnyFunction;
    let results: readonly unknown[] | undefined;
    const start = () =>
      new Promise((resolve, reject) => {
        const done = (error?: Error | null, ...values: unknown[]) => {
          if (results !== undefined) return void callback(error, ...values);
          results = values;
          if (error) reject(error);
          else resolve(original(values[0]));
        };
        begin(made.args.with(-1, done));
      });
    this.#step(task, made, start)
      .then(
        () => callback(null, ...(results ?? [])),
        (error: unknown) => callback(error),
      )
      .catch((error: unknown) => task.host.fail(error));
  }

  /** Makes a call that isn't known to be a step, and watches how it uses its callback. */
  #probe(
    task: Task,
    made: MadeCall,
    call: ClientCall,
    begin: (args: readonly unknown[]) => unknown,
  ): unknown {
    const { run, args, name } = made;
    const callback = args.at(-1);
    const isWatched =
      typeof callback === 'function' && !originals.has(callback) && !isClass(callback);
    if (!isWatched || listens.test(name) || !task.host.format.schedulesCallbacks)
      return begin(args);
    const returned = { isDone: false, value: undefined as unknown };
    const inTask = this.#argument(task, callback) as AnyFunction;
    const watched: AnyFunction = (...results) => {
      const context = currentContext();
      const isOwnAnswer = typeof context === 'object' && context.client === call;
      if (isOwnAnswer && returned.isDone && !types.isPromise(returned.value)) {
        const isUsual =
          results[0] === undefined || results[0] === null || types.isNativeError(results[0]);
        if (isUsual && returned.value === undefined) this.#learn(paceKey(run, args), 'callback');
        else if (!this.#socketFunctions.has(paceKey(run, args)))
          task.host.note(unscheduledCallback(name));
      }
      return inTask(...results);
    };
    // It must run in the client's context, to tell an answer from an event that another call causes.
    const bare = () => undefined;
    originals.set(bare, watched);
    returned.value = begin(args.with(-1, bare));
    returned.isDone = true;
    return returned.value;
  }

  #result(task: Task | undefined, made: MadeCall, value: unknown): unknown {
    if (!types.isPromise(value) || isLazy(value)) return this.#received(undefined, made, value);
    return value.then((result) => this.#received(task, made, result));
  }

  /** The result of a call. A task owns the connection that an asynchronous call gives it. */
  #received(task: Task | undefined, { run, self, name }: MadeCall, value: unknown): unknown {
    if (task !== undefined && isClient(value)) this.#closeWithTask(task, value);
    return this.#wrapped(value, this.#pathOf(self ?? run, name));
  }

  #closeWithTask(task: Task, client: object): void {
    const isDriver = task.host.format.closesFakes || this.isDriver(client);
    if (isDriver || this.#usesSocket(client)) closeWithTask(task, client, isDriver);
  }

  /** Whether closing a client only frees a socket or a file descriptor. */
  isDriver(client: unknown): boolean {
    return hasProperties(client) && (this.#socketClients.has(client) || isFileHandle(client));
  }

  /** Whether a method of a client has written to a socket. */
  #usesSocket(client: object): boolean {
    return methodsOf(client).some((name) =>
      this.#socketFunctions.has(paceKey(Reflect.get(client, name) as AnyFunction, [])),
    );
  }

  /** What a client gets: itself instead of its wrapper, and callbacks that run in the task. */
  #argument(task: Task, arg: unknown): unknown {
    if (typeof arg !== 'function' || originals.has(arg) || isClass(arg)) return original(arg);
    const known = this.#callbacks.get(arg) ?? new WeakMap<Task, AnyFunction>();
    this.#callbacks.set(arg, known);
    const inTask: AnyFunction = (...args) => {
      if (task.state === 'killed' && !task.host.format.closesFakes) {
        // The task's own call waits for its callback. An event of another task just has one listener less.
        if (ownTask() === task) return untilKilled(task, Promise.resolve());
        return types.isAsyncFunction(arg) ? Promise.resolve() : undefined;
      }
      const given = () =>
        args.map((one, index) => this.#wrapped(one, `${paceKey(arg as AnyFunction, [])}.${index}`));
      const result = runIn({ task }, () => (arg as AnyFunction)(...given()));
      if (types.isPromise(result)) return untilKilled(task, result);
      return task.host.format.wrapsIndirectCalls ? awaitedInTask(task, result) : result;
    };
    if (!known.has(task)) known.set(task, inTask);
    this.#lastCallbacks.set(arg, known.get(task) ?? inTask);
    return known.get(task);
  }

  /** What a client has got for a callback, so that the test can remove a listener that a task has added. */
  #knownCallback(arg: unknown): AnyFunction | undefined {
    return typeof arg === 'function' ? this.#lastCallbacks.get(arg) : undefined;
  }
}

/** Whether the label of a call begins a transaction. */
export function beginsTransaction(label: string): boolean {
  return /^(?:query |exec |execute )?(?:begin|(?:start )?transaction)\b/i.test(label);
}

interface MadeCall {
  readonly run: AnyFunction;
  readonly self: unknown;
  readonly args: unknown[];
  readonly name: string;
}

/** Reports an asynchronous call of code that no task has started. The test runner may use an intercepted module, too. */
function noteIfOutside(name: string, result: unknown): void {
  if (!types.isPromise(result) || !isOutside()) return;
  const file = callers()[0]?.file ?? 'node:';
  if (!file.startsWith('node:') && !isLibrary(file)) currentHost()?.noteOutsider(name);
}

/** Makes a wrapped lazy query that a callback returns a step of the task, although the client is the one to await it. */
function awaitedInTask(task: Task, query: unknown): unknown {
  if (!hasProperties(query) || !originals.has(query) || !('then' in query)) return query;
  const then: PromiseLike<unknown>['then'] = (resolve, reject) =>
    untilKilled(
      task,
      runIn({ task }, () => Promise.resolve(query)),
    ).then(resolve, reject);
  return new Proxy(query, {
    get: (_, key): unknown => (key === 'then' ? then : Reflect.get(query, key)),
  });
}

/** Node doesn't export the class of what `fs.promises.open` returns. */
function isFileHandle(client: object): boolean {
  return client instanceof EventEmitter && client.constructor.name === 'FileHandle';
}

/** A promise that begins its work only when it is awaited, and can do more than that. */
function isLazy(promise: object): boolean {
  const { constructor } = promise;
  return (
    constructor.name !== 'Promise' &&
    [...methodsOf(promise)].some((name) => !(name in Promise.prototype))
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
    text = `${run.name} ${codeOf(run)}`;
    paceKeys.set(run, text);
  }
  return typeof args.at(-1) === 'function' ? `callback ${text}` : text;
}

function declaredPace(run: AnyFunction): Pace {
  if (types.isGeneratorFunction(run) && currentFormat().wrapsIndirectCalls) return 'sync';
  return types.isAsyncFunction(run) || run.name === 'fetch' ? 'async' : 'sync';
}

/** The client of a wrapper, also in a list. */
function original(value: unknown): unknown {
  if (Array.isArray(value) && value.some((item) => hasProperties(item) && originals.has(item))) {
    return value.map(original);
  }
  return hasProperties(value) ? (originals.get(value) ?? value) : value;
}
