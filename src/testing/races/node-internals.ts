// Everything that the scheduler uses of Node and that Node doesn't document. Any version of Node
// may change it.
import * as asyncHooks from 'node:async_hooks';
import { Socket } from 'node:net';
import { clearTimeout, setTimeout } from 'node:timers';
import { runInThisContext } from 'node:vm';

type Done = (error?: Error | null) => void;
type Chunk = { readonly chunk: Buffer | string; readonly encoding: BufferEncoding };
type Method<Args extends unknown[], Result = void> = (this: Socket, ...args: Args) => Result;

interface SocketMethods {
  _write: Method<[Buffer | string, BufferEncoding, Done]>;
  _writev: Method<[readonly Chunk[], Done]>;
  _final: Method<[Done]>;
  push: Method<[Buffer | null, BufferEncoding?], boolean>;
  connect: Method<unknown[], Socket>;
  emit: Method<[string, ...unknown[]], boolean>;
}

const prototype = Socket.prototype as unknown as SocketMethods;
const { _write, _writev, _final, push } = prototype;

/** Where a socket connects to. */
export interface Destination {
  readonly port: number | undefined;
  /** The path of a Unix socket or a named pipe. */
  readonly path: string | undefined;
}

/**
 * Callbacks for the traffic of all sockets, in plain text even with TLS. A handler returns true to
 * intercept the operation, so that Node doesn't perform it.
 */
export interface SocketHandlers {
  readonly connect: (socket: Socket, destination: Destination) => void;
  /**
   * Called when a socket closes. Unlike an event listener, this callback can't be removed by a
   * driver.
   */
  readonly close: (socket: Socket) => void;
  readonly write: (socket: Socket, bytes: Buffer) => boolean;
  /** @param finish - Closes the writing side. */
  readonly end: (socket: Socket, finish: () => void) => boolean;
  /** @param bytes - Null at the end of the stream. */
  readonly read: (socket: Socket, bytes: Buffer | null) => boolean;
}

/**
 * Routes the traffic of all sockets, including those already open, through the handlers. Returns a
 * function that removes the hooks.
 */
export function hookSockets(handlers: SocketHandlers): () => void {
  // Read `connect` now, because a mock may have replaced it. Bypassing the mock would send its
  // requests to the real server.
  const { connect } = prototype;
  let isHooked = true;
  const hooks: SocketMethods = {
    _write(chunk, encoding, done) {
      if (handlers.write(this, bytesOf({ chunk, encoding }))) done();
      else _write.call(this, chunk, encoding, done);
    },
    _writev(chunks, done) {
      if (handlers.write(this, Buffer.concat(chunks.map(bytesOf)))) done();
      else _writev.call(this, chunks, done);
    },
    _final(done) {
      const finish = () => _final.call(this, done);
      if (!handlers.end(this, finish)) finish();
    },
    push(bytes, encoding) {
      // Node pushes only buffers and null. Any other value comes from a mock.
      const isInput = bytes === null || Buffer.isBuffer(bytes);
      return (isInput && handlers.read(this, bytes)) || push.call(this, bytes, encoding);
    },
    connect(...args) {
      // `net.connect` passes its arguments as a list.
      const [first] = args.flat();
      const given: unknown = typeof first === 'object' ? first : { port: first };
      const options = given as Partial<Destination> | null;
      const port = Number(options?.port) || undefined;
      const path = typeof first === 'string' && port === undefined ? first : options?.path;
      if (isHooked) handlers.connect(this, { port, path: path ?? undefined });
      return connect.apply(this, args);
    },
    emit(...args) {
      if (args[0] === 'close') handlers.close(this);
      return (Object.getPrototypeOf(prototype) as SocketMethods).emit.apply(this, args);
    },
  };
  Object.assign(prototype, hooks);
  return () => {
    isHooked = false;
    Object.assign(prototype, { _write, _writev, _final });
    if (prototype.connect === hooks.connect) prototype.connect = connect;
    Reflect.deleteProperty(prototype, 'push');
    Reflect.deleteProperty(prototype, 'emit');
  };
}

function bytesOf({ chunk, encoding }: Chunk): Buffer {
  return typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk;
}

/** Direct access to a socket's output and input, bypassing the hooks of {@link hookSockets}. */
export interface RawSocket {
  /**
   * Sends bytes to the server. Wait for one write before the next: TLS aborts the process
   * otherwise.
   */
  readonly send: (bytes: Buffer) => Promise<void>;
  /** Hands bytes to the driver, or the end of the stream. */
  readonly give: (bytes: Buffer | null) => void;
  readonly restore: () => void;
}

/**
 * Gives direct access to a socket, bypassing the hooks.
 *
 * @param read - Gets the input of a socket with the option `onread`, which bypasses
 *   {@link SocketHandlers.read}.
 */
export function rawSocket(socket: Socket, read: (bytes: Buffer) => void): RawSocket {
  type OnRead = (length: number, bytes: Buffer) => unknown;
  const key = onreadKey(socket) as symbol;
  const onread = Reflect.get(socket, key) as OnRead | null;
  const divert: OnRead = (length, bytes) => read(Buffer.from(bytes.subarray(0, length)));
  if (onread) Reflect.set(socket, key, divert);
  return {
    send: (bytes) =>
      new Promise((resolve) =>
        _write.call(socket, bytes, 'buffer' as BufferEncoding, () => resolve()),
      ),
    give: (bytes) => {
      if (bytes !== null && onread) onread.call(socket, bytes.length, bytes);
      else push.call(socket, bytes);
      if (bytes === null) socket.read(0);
    },
    restore: () => void Reflect.set(socket, key, onread),
  };
}

function onreadKey(socket: Socket): symbol | undefined {
  return Object.getOwnPropertySymbols(socket).find((key) => key.description === 'kBufferCb');
}

/** Which end of a connection a socket is. */
export function socketSide(socket: Socket): 'client' | 'server' | 'stdio' {
  const { server, _isStdio, fd } = socket as { server?: unknown; _isStdio?: boolean; fd?: number };
  if (_isStdio === true || fd === 0) return 'stdio';
  return server ? 'server' : 'client';
}

/** The TCP socket under a socket that was upgraded to TLS, or else the socket itself. */
export function transportSocket(socket: Socket): Socket {
  const parent: unknown = Reflect.get(socket, '_parent');
  return parent instanceof Socket ? parent : socket;
}

/** Whether a socket waits for TCP's or TLS's handshake. */
export function isShakingHands(socket: Socket): boolean {
  return socket.connecting || Reflect.get(socket, 'secureConnecting') === true;
}

/** What an asynchronous resource means to the scheduler. */
export type ResourceKind =
  | 'promise'
  | 'timer'
  | 'immediate'
  | 'file'
  | 'lookup'
  | 'crypto'
  | 'zlib'
  | 'child process'
  | 'addon'
  | 'computing addon'
  | 'worker thread'
  | 'HTTP/2'
  | 'UDP'
  | 'other';

const kindsByType: readonly (readonly [RegExp, ResourceKind])[] = [
  [/^(?:PROMISE|TickObject|Microtask)$/, 'promise'],
  [/^Timeout$/, 'timer'],
  [/^Immediate$/, 'immediate'],
  [/^(?:FSREQ|FILEHANDLECLOSEREQ)/, 'file'],
  [/^(?:GET\w+REQWRAP|QUERYWRAP)$/, 'lookup'],
  [/^(?!HTTP)[A-Z0-9]+REQUEST$/, 'crypto'],
  [/^ZLIB$/, 'zlib'],
  [/^PROCESSWRAP$/, 'child process'],
  [/^WORKER$/, 'worker thread'],
  [/^HTTP2STREAM$/, 'HTTP/2'],
  [/^UDPSENDWRAP$/, 'UDP'],
];
const knownKinds = new Map<string, ResourceKind>();
const providers = Reflect.get(asyncHooks, 'asyncWrapProviders') as object | undefined;

/** Classifies a resource by the type that an async hook gets. */
export function resourceKind(type: string, resource: object): ResourceKind {
  let kind = knownKinds.get(type);
  if (kind === undefined) {
    const isNodes = type in (providers ?? {}) || resource instanceof asyncHooks.AsyncResource;
    const addon = /crypt|argon|hash|sharp|napi_rs_async_work/i.test(type)
      ? 'computing addon'
      : 'addon';
    kind = kindsByType.find(([types]) => types.test(type))?.[1] ?? (isNodes ? 'other' : addon);
    knownKinds.set(type, kind);
  }
  return kind;
}

/**
 * Whether an async resource whose callback hasn't run is really doing work. A synchronous crypto
 * job has no callback, and a zlib stream may be idle.
 */
export function isAtWork(kind: ResourceKind, resource: object): boolean {
  const { ondone, buffer } = resource as { ondone?: unknown; buffer?: unknown };
  if (kind === 'crypto') return ondone !== undefined;
  return kind !== 'zlib' || Boolean(buffer);
}

/**
 * Whether a file is one of Node's timer modules, which appear on the stack between a new timer and
 * the code that set it.
 */
export function isTimerModule(file: string): boolean {
  return /^node:(?:internal\/)?(?:timers|async_hooks|abort_controller)/.test(file);
}

/**
 * Whether a stack frame is the function of Node that starts a job of `crypto.subtle`. Such a job
 * has a promise instead of a callback.
 */
export function startsWebCrypto(file: string, name: string): boolean {
  return file === 'node:internal/crypto/util' && name === 'jobPromise';
}

/** Whether a file is the module of Node that implements `AbortSignal.timeout`. */
export function isSignalModule(file: string): boolean {
  return file === 'node:internal/abort_controller';
}

/** Whether a function of Node changes files. */
export function changesFiles(file: string, name: string): boolean {
  const changes = /^(?:write|append|rename|unlink|rm|mkdir|link|symlink|copy|f?truncate)/;
  return /^node:(?:internal\/)?fs/.test(file) && changes.test(name);
}

/**
 * The native functions through which `node:fs` changes files, each with a test of its arguments.
 * Node looks them up for each call, so a wrapper also sees the calls of a function that a module
 * has saved.
 */
export function fileChangers(): readonly (readonly [
  binding: object,
  name: string,
  changes: (given: readonly unknown[]) => boolean,
])[] {
  const binding = (process as unknown as { binding: (name: string) => object }).binding('fs');
  const { O_WRONLY, O_RDWR } = process.getBuiltinModule('node:fs').constants;
  const tests: Record<string, (given: readonly unknown[]) => boolean> = {
    open: ([, flags]) => (Number(flags) & (O_WRONLY | O_RDWR)) !== 0,
    // A write without a position goes to a log or a pipe, unless the task has opened the file
    // itself.
    writeBuffer: (given) => typeof given[4] === 'number',
    writeBuffers: (given) => typeof given[2] === 'number',
    writeString: (given) => typeof given[2] === 'number',
  };
  return Object.keys(binding)
    .filter((name) => name in tests || name.startsWith('cpSync') || changesFiles('node:fs', name))
    .map((name) => [binding, name, tests[name] ?? (() => true)]);
}

/** Whether a file implements `import()`, in Node or in Vitest. */
export function isImporter(file: string): boolean {
  return (
    file.startsWith('node:internal/modules/esm/') ||
    /[\\/]vite(?:st|-node)?[\\/]dist[\\/].*(?:module-?runner|client)/i.test(file)
  );
}

/**
 * Whether a file runs only while a module loads, or belongs to a package that Node loads on demand.
 */
export function isModuleLoader(file: string): boolean {
  return isImporter(file) || /^node:internal\/(?:modules|deps)\//.test(file);
}

/** Whether Node calls async hooks from this file. */
export function callsHooks(file: string): boolean {
  return /^node:.*(?:async|promise)_hooks/.test(file);
}

/** Keeps Node from running a new `process.nextTick` callback, and returns that callback. */
export function takeTick(resource: object): () => void {
  const tick = resource as { callback: (...args: unknown[]) => void; args?: unknown[] };
  const { callback, args = [] } = tick;
  tick.callback = () => undefined;
  return () => callback(...args);
}

/**
 * Keeps Node from running a new immediate. Returns its callback, and a function that says whether
 * `clearImmediate` has since been called on it.
 */
export function takeImmediate(resource: object): {
  readonly run: () => void;
  readonly isCleared: () => boolean;
} {
  const immediate = resource as {
    _onImmediate: (...args: unknown[]) => void;
    _argv?: unknown[];
    _destroyed: boolean;
  };
  const { _onImmediate: callback, _argv: args = [] } = immediate;
  let isCleared: boolean | undefined;
  immediate._onImmediate = () => {
    // Node now considers the immediate done. From here on, only `clearImmediate` reads
    // `_destroyed`, so a read means that it was cleared.
    isCleared = false;
    const get = () => (isCleared = true);
    Object.defineProperty(immediate, '_destroyed', { get, set() {}, enumerable: false });
    // Node would now drop the callback, and `clearImmediate` ignores an immediate without one.
    Object.defineProperty(immediate, '_onImmediate', { get: () => callback, set() {} });
  };
  return {
    run: () => callback.apply(immediate, args),
    isCleared: () => isCleared ?? immediate._destroyed,
  };
}

/**
 * Catches the error of a callback of `queueMicrotask`. Node would report it only after it has left
 * the callback's context.
 */
export function catchInMicrotask(resource: object, onError: (error: unknown) => void): void {
  Reflect.set(resource, 'runInAsyncScope', (callback: () => void) => {
    try {
      asyncHooks.AsyncResource.prototype.runInAsyncScope.call(resource, callback);
    } catch (error) {
      onError(error);
    }
  });
}

/**
 * Makes Node forget the callbacks that are running, as it does after an uncaught error. Otherwise,
 * it aborts when they end without their async hooks. The caller must handle the event
 * `uncaughtException`.
 */
export function unwindAsyncStack(): void {
  runInThisContext("process._fatalException(new Error('The running code is ended.'))");
}

interface Timeout extends Omit<NodeJS.Timeout, '_onTimeout'> {
  _idleTimeout: number;
  _idleStart: number | null;
  _repeat: number | null;
  _onTimeout: ((...args: unknown[]) => void) | null;
  _timerArgs: readonly unknown[] | undefined;
}

/** The longest delay that Node accepts: 24 days. */
const parkedMs = 2 ** 31 - 1;

/**
 * A timer of Node that fires only on command. It remains the same object, so `clearTimeout` and
 * `unref` work.
 */
export class NodeTimer {
  readonly delayMs: number;
  readonly repeats: boolean;
  readonly #timeout: Timeout;

  /**
   * Wraps the `Timeout` resource that an async hook received. Undefined if the timer is being
   * refreshed, not created.
   */
  static of(resource: object): NodeTimer | undefined {
    const timeout = resource as Timeout;
    return timeout._idleStart === null ? new NodeTimer(timeout) : undefined;
  }

  /** Starts a timer that doesn't keep the process alive. */
  static start(delayMs: number, callback: () => void): NodeTimer {
    return new NodeTimer(
      setTimeout(callback, Math.min(delayMs, parkedMs)).unref() as unknown as Timeout,
    );
  }

  private constructor(timeout: Timeout) {
    this.#timeout = timeout;
    this.delayMs = timeout._idleTimeout;
    this.repeats = timeout._repeat !== null;
  }

  /**
   * Whether the timer is still pending: it hasn't been cleared, and hasn't fired by the real clock.
   */
  get isSet(): boolean {
    return this.#timeout._onTimeout !== null && Reflect.get(this.#timeout, '_destroyed') !== true;
  }

  get hasRef(): boolean {
    return this.#timeout.hasRef();
  }

  /**
   * Keeps the timer from firing by the real clock. From now on, its `refresh` only calls
   * `onRefresh`.
   */
  park(onRefresh: () => void): void {
    const timeout = this.#timeout;
    timeout._idleTimeout = parkedMs;
    if (timeout._idleStart !== null) timeout.refresh();
    timeout.refresh = () => {
      onRefresh();
      return timeout as NodeJS.Timeout;
    };
  }

  /** Restarts the timer on the real clock, with its original delay. */
  unpark(): void {
    Reflect.deleteProperty(this.#timeout, 'refresh');
    if (!this.isSet) return;
    this.#timeout._idleTimeout = this.delayMs;
    this.#timeout.refresh();
  }

  /** Routes the timer's callback through `run`, for example to change its asynchronous context. */
  wrapCallback(run: (callback: () => void) => void): void {
    const timeout = this.#timeout;
    const callback = timeout._onTimeout;
    timeout._onTimeout = (...args) => run(() => callback?.apply(timeout, args));
  }

  fire(): void {
    this.#timeout._onTimeout?.(...(this.#timeout._timerArgs ?? []));
  }

  /** Stops the timer as if it had fired, so that `refresh` can still restart it. */
  stop(): void {
    const timeout = this.#timeout;
    const { _onTimeout } = timeout;
    Reflect.deleteProperty(timeout, 'refresh');
    if (!this.isSet) return;
    timeout.close();
    Object.assign(timeout, { _onTimeout, _idleTimeout: this.delayMs });
  }
}

/** The internals that this version of Node lacks, by name. */
export function missingInternals(): readonly string[] {
  const timeout = setTimeout(() => undefined, 1);
  const timerFields = ['_idleTimeout', '_idleStart', '_repeat', '_onTimeout', '_destroyed'];
  const present = {
    'Socket.prototype._write': typeof _write === 'function',
    'Socket.prototype._writev': typeof _writev === 'function',
    'Socket.prototype._final': typeof _final === 'function',
    "a socket's kBufferCb": onreadKey(new Socket()) !== undefined,
    'async_hooks.asyncWrapProviders': providers !== undefined,
    ...Object.fromEntries(timerFields.map((name) => [`Timeout.${name}`, name in timeout])),
  };
  clearTimeout(timeout);
  return Object.entries(present).flatMap(([name, isPresent]) => (isPresent ? [] : name));
}
