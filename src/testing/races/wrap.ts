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
  stubResult,
  breakConnection,
  closeWithTask,
  isPool,
  noteCall,
  untilKilled,
} from './wrapped-connections.ts';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/**
 * How a function delivers its result: synchronously, through a promise, or through a Node-style
 * callback.
 */
type CallStyle = 'sync' | 'async' | 'callback';

/**
 * The call style learned for each function. The key is its source text, because a test recreates
 * its fakes for each schedule.
 */
const callStyles = new Map<string, CallStyle>();
const callStyleKeys = new WeakMap<object, string>();

const originals = new WeakMap<object, object>();

/**
 * The symbol-named methods that `using` and `for await` call. Other symbol-named methods only
 * describe or convert an object.
 */
const implicitMethods = new Set<PropertyKey>([
  Symbol.dispose,
  Symbol.asyncDispose,
  Symbol.asyncIterator,
]);

let searchCount = 0;

/** Matches the names of methods that register or remove an event listener. */
const listens = /^(?:on|once|off|subscribe|watch\w*|(?:add|prepend|remove)\w*Listener)$/;

const removes = /^(?:off|remove\w*Listener)$/;

/**
 * Turns the asynchronous calls of a client without a socket, such as PGlite or a fake, into steps.
 * Only calls made while tasks run are steps. Calls that the client makes internally run at once.
 */
export class ClientWrapper {
  /**
   * Whether a call turned out to be misclassified, as a step or as not a step, after it had begun.
   * The schedule must then be repeated.
   */
  hasLearned = false;
  /** Whether any wrapped client is PGlite, which has only one connection. */
  hasOneConnection = false;
  /** The calls that the test made outside of any task, and that are still pending. */
  readonly earlyCalls = new Set<{ readonly name: string }>();
  readonly #proxies = new WeakMap<object, object>();
  readonly #intercepted = new Map<object, () => void>();
  readonly #socketClients = new SocketClients();
  /** The functions that have written to a socket, by their {@link callStyleKey}. */
  readonly #socketFunctions = new Set<string>();
  /**
   * For each callback and task, the wrapper that is passed to the client instead. It is cached so
   * that `on` and `off` get the same function.
   */
  readonly #callbacks = new WeakMap<object, WeakMap<Task, AnyFunction>>();
  readonly #lastCallbacks = new WeakMap<object, AnyFunction>();
  /**
   * The path by which the test reached each client. For example, `1 2.users.find` is the first
   * search, its second call of `wrap`, and then two keys.
   */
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
    // Wrap any plain object, even if it doesn't look like a client: a container may expose its
    // clients through getters, which `hasPart` doesn't call.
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

  /** Patches an object in place so that its calls are steps, for code that imports its client. */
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
   * Wraps any clients within a value that a client has returned. Plain data is returned unchanged.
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

  /** A proxy for an array that wraps each item when it is read. Writes go to the original array. */
  #list(list: unknown[], path: string, isInner: (part: object) => boolean): unknown[] {
    if (originals.has(list)) return list;
    // Copy a frozen array, because a proxy must return the exact items of a frozen target.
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
    // A proxy must return the exact values of a frozen target, so proxy an object that inherits
    // from the client instead.
    const target = Object.isFrozen(client) ? (Object.create(client) as object) : client;
    return new Proxy(target, {
      get: (_, name) => {
        const value: unknown = Reflect.get(client, name, client);
        if (typeof value !== 'function') {
          // Inside an object with methods, wrap only obvious clients, because its fields are mostly
          // data. Inside a container, wrap anything with methods.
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
      const key = callStyleKey(then, []);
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
    const key = callStyleKey(run, args);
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
    const callStyle = callStyles.get(key) ?? declaredCallStyle(run);
    if (callStyle === 'async') return this.#step(task, made, () => begin(args));
    if (callStyle === 'callback' && task.host.format.schedulesCallbacks)
      return this.#callbackStep(task, made, begin);
    call.kind = 'synchronous';
    const value = this.#probe(task, made, call, begin);
    const isAsync = types.isPromise(value) && !isLazy(value);
    if (isAsync) this.#learn(key, 'async');
    return this.#result(task, made, value);
  }

  /**
   * Gives a spy or a bound method a {@link callStyleKey} of its own, because all such functions
   * have the same source text.
   */
  #nameOpaque({ run, self, name }: MadeCall): void {
    // A test may change the implementation of a spy between two calls.
    const implementation = isSpy(run) ? run.getMockImplementation?.() : undefined;
    const isNative = currentFormat().schedulesSpies && codeOf(run).endsWith('[native code] }');
    if (implementation !== undefined) callStyleKeys.set(run, `${name} ${codeOf(implementation)}`);
    else if (isSpy(run) || isNative) callStyleKeys.set(run, this.#pathOf(self ?? run, name));
  }

  /**
   * Skips a killed task's call. The task keeps running so that it closes its real connections, but
   * its calls must not reach a fake.
   */
  #skip(task: Task, made: MadeCall): unknown {
    const { run, self, args, name } = made;
    const key = callStyleKey(run, args);
    const isRequest = this.#socketFunctions.has(key);
    if (isRequest || (hasProperties(self) && this.#usesSocket(self))) {
      if (hasProperties(self)) noteCall(self, name);
      task.postponed.push(() => run.apply(self, args.map(original)));
    }
    const callStyle = callStyles.get(key) ?? declaredCallStyle(run);
    if (callStyle === 'callback') return this.#callbackStep(task, made, () => undefined);
    return callStyle === 'async' ? this.#step(task, made, () => undefined) : stubResult(task);
  }

  #callAtOnce(task: Task | undefined, made: MadeCall): unknown {
    const { run, self, args, name } = made;
    const given = args.map(
      (arg) => (removes.test(name) ? this.#knownCallback(arg) : undefined) ?? original(arg),
    );
    const value = run.apply(self, given);
    noteIfOutside(name, value);
    // Treat a thenable result as a socket client: a knex transaction begins before it is awaited,
    // and may not hold its socket yet.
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

  #learn(key: string, callStyle: CallStyle): void {
    this.hasLearned ||= callStyles.get(key) !== callStyle;
    callStyles.set(key, callStyle);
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

  /** Schedules a call whose last argument is a Node-style callback, `(error, ...results) => …`. */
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
        if (isUsual && returned.value === undefined)
          this.#learn(callStyleKey(run, args), 'callback');
        else if (!this.#socketFunctions.has(callStyleKey(run, args)))
          task.host.note(unscheduledCallback(name));
      }
      return inTask(...results);
    };
    // Pass a placeholder that unwraps to `watched`, so that `watched` runs in the client's context.
    // That distinguishes this call's answer from an event that another call causes.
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

  /**
   * Wraps the result of a call. If an asynchronous call returns a connection, that connection is
   * closed when the task is killed.
   */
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
      this.#socketFunctions.has(callStyleKey(Reflect.get(client, name) as AnyFunction, [])),
    );
  }

  /**
   * Converts an argument before it is passed to a client: unwraps a wrapped object, and binds a
   * callback to the task's context.
   */
  #argument(task: Task, arg: unknown): unknown {
    if (typeof arg !== 'function' || originals.has(arg) || isClass(arg)) return original(arg);
    const known = this.#callbacks.get(arg) ?? new WeakMap<Task, AnyFunction>();
    this.#callbacks.set(arg, known);
    const inTask: AnyFunction = (...args) => {
      if (task.state === 'killed' && !task.host.format.closesFakes) {
        // Skip a killed task's callback. If the task's own call awaits it, that call must fail or
        // hang. For another task's event, it is like a removed listener.
        if (ownTask() === task) return untilKilled(task, Promise.resolve());
        return types.isAsyncFunction(arg) ? Promise.resolve() : undefined;
      }
      const given = () =>
        args.map((one, index) =>
          this.#wrapped(one, `${callStyleKey(arg as AnyFunction, [])}.${index}`),
        );
      const result = runIn({ task }, () => (arg as AnyFunction)(...given()));
      if (types.isPromise(result)) return untilKilled(task, result);
      return task.host.format.wrapsIndirectCalls ? awaitedInTask(task, result) : result;
    };
    if (!known.has(task)) known.set(task, inTask);
    this.#lastCallbacks.set(arg, known.get(task) ?? inTask);
    return known.get(task);
  }

  /**
   * The wrapper that the client last received for a callback, so that the test can remove a
   * listener that a task has added.
   */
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

/**
 * Reports an asynchronous call of code that no task has started. The test runner may use an
 * intercepted module, too.
 */
function noteIfOutside(name: string, result: unknown): void {
  if (!types.isPromise(result) || !isOutside()) return;
  const file = callers()[0]?.file ?? 'node:';
  if (!file.startsWith('node:') && !isLibrary(file)) currentHost()?.noteOutsider(name);
}

/**
 * If a callback returns a wrapped lazy query, makes that query a step of the task, although the
 * client is what awaits it.
 */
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

/**
 * Whether an object comes from `fs.promises.open`. Node doesn't export the class `FileHandle`, so
 * this checks its name.
 */
function isFileHandle(client: object): boolean {
  return client instanceof EventEmitter && client.constructor.name === 'FileHandle';
}

/**
 * Whether a promise is probably a lazy query, which starts only when awaited: a subclass of
 * `Promise` with extra methods.
 */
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

/**
 * The key under which a function's call style is remembered. Calls with a callback get a separate
 * key, because the same function may return a promise without one.
 */
function callStyleKey(run: AnyFunction, args: readonly unknown[]): string {
  let text = callStyleKeys.get(run);
  if (text === undefined) {
    text = `${run.name} ${codeOf(run)}`;
    callStyleKeys.set(run, text);
  }
  return typeof args.at(-1) === 'function' ? `callback ${text}` : text;
}

function declaredCallStyle(run: AnyFunction): CallStyle {
  if (types.isGeneratorFunction(run) && currentFormat().wrapsIndirectCalls) return 'sync';
  return types.isAsyncFunction(run) || run.name === 'fetch' ? 'async' : 'sync';
}

/**
 * Unwraps a wrapped client, or the wrapped clients in an array. Other values are returned
 * unchanged.
 */
function original(value: unknown): unknown {
  if (Array.isArray(value) && value.some((item) => hasProperties(item) && originals.has(item))) {
    return value.map(original);
  }
  return hasProperties(value) ? (originals.get(value) ?? value) : value;
}
