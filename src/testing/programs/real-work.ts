import { createHook } from 'node:async_hooks';
import { closeSync, type Dir } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { isPromise } from 'node:util/types';
import { callers, callSiteText } from '../races/call-sites.ts';
import {
  callsHooks,
  isAtWork,
  isImporter,
  isModuleLoader,
  startsWebCrypto,
} from '../races/node-internals.ts';
import type { Pending } from './event-loop.ts';
import { overrideWork, runAs, wrapFunction } from './globals.ts';
import type { SandboxedCode } from './sandboxed-code.ts';

type NodeFunction = (...given: unknown[]) => unknown;

/**
 * Asynchronous work that can't be interleaved with other steps, because Node runs its callback as
 * soon as it ends.
 */
interface AtomicWork {
  readonly kind: keyof typeof atomicNames;
  readonly site: Error;
  readonly isBusy: () => boolean;
}

/** The name of each kind of {@link AtomicWork} in the test's report. */
const atomicNames = {
  file: 'a file operation',
  crypto: 'a function of crypto',
  zlib: 'a zlib stream',
  import: 'import()',
};

/** The methods of a `FileHandle` that return a promise. Its streams use them, too. */
const handleMethods = [
  ...['read', 'readv', 'readFile', 'write', 'writev', 'writeFile', 'appendFile', 'truncate'],
  ...['sync', 'datasync', 'stat', 'chmod', 'chown', 'utimes', 'close'],
];

/**
 * Promises are sampled to detect `import()`. The gap between samples grows by one after this many
 * promises. A sample takes about 10 µs.
 */
const promisesPerGap = 100;
/**
 * How many stack frames to read when looking for an `import()`. Most of them belong to the async
 * hook.
 */
const importFramesMax = 9;

/**
 * The real work of one program, such as hashing or reading a file.
 *
 * Real work takes a different time in each run. So it ends within the step that starts it, and the
 * program gets the result in a step that the run chooses. That needs a wrapper around the function
 * that starts the work. All other work stays atomic: its callback runs in the same step, and the
 * result of the test says so.
 */
export class ProgramWork {
  /**
   * The results that the program hasn't received yet, in the order in which their work was started.
   */
  results: readonly Pending[] = [];
  readonly #program: SandboxedCode;
  #runningCount = 0;
  /** The running work that can't be interleaved with other steps, by async id. */
  readonly #atomic = new Map<number, AtomicWork>();
  /**
   * The work of the current step that couldn't be interleaved, to be named in the report. Work
   * inside a `call` is left out.
   */
  #unreported: Pick<AtomicWork, 'kind' | 'site'>[] = [];
  #openCallCount = 0;
  /** Whether the current step has been seen to call `import()`. */
  #isImporting = false;
  /**
   * The promises of the detected `import()` calls. The async hook sees them before they are fully
   * constructed, so {@link awaitsImport} subscribes to them later.
   */
  readonly #imports: Promise<unknown>[] = [];
  #openImportCount = 0;
  readonly #openFiles = new Set<number | FileHandle | Dir>();
  /**
   * Detects the end of work that can't be interleaved. The hook slows down every promise, so it is
   * enabled only when such work starts.
   */
  readonly #atomicEnds = createHook({ after: (id) => this.#endAtomic(id) });

  constructor(program: SandboxedCode) {
    this.#program = program;
  }

  /** Calls a function of Node whose last argument may be a callback. */
  callBack(label: string, given: unknown[], real: NodeFunction): unknown {
    const callback = given.at(-1) as NodeFunction;
    if (label === 'fs.close') this.noteClosed(given[0]);
    if (typeof callback !== 'function') return real(...given);
    return this.#start(label, (end) =>
      real(...given.slice(0, -1), (...results: unknown[]) => {
        if (label.startsWith('fs.open')) this.#noteOpened(results[1]);
        end(() => callback(...results));
      }),
    );
  }

  /** Calls a function of Node that returns a promise. */
  promise(label: string, given: unknown[], real: NodeFunction): unknown {
    // A stream or a promise among the arguments may need later steps of the program.
    if (given.some((one) => Symbol.asyncIterator in Object(one))) return real(...given);
    const [source] = given;
    if (label.endsWith('Streaming') && isPromise(source)) {
      return source.then((response) => this.promise(label, given.with(0, response), real));
    }
    return new Promise((resolve, reject) => {
      this.#start(label, (end) =>
        Promise.resolve(real(...given)).then(
          (value) => {
            if (label.startsWith('fs.open')) this.#noteOpened(value);
            if (label === 'fs.open') wrapHandle(value as FileHandle);
            end(() => resolve(value));
          },
          (error: Error) => end(() => reject(error)),
        ),
      );
    });
  }

  /**
   * @param begin - Starts the work outside the program. When the work ends, it calls `end` with a
   *   function that delivers the result.
   */
  #start(label: string, begin: (end: (deliver: () => void) => void) => unknown): unknown {
    const { loop } = this.#program;
    // Work for loading a module gets no step: a module loads only once for all runs, so that step
    // couldn't be replayed.
    const isOnce = callers().some(({ file }) => isModuleLoader(file));
    let deliver: () => void;
    const run = loop.keepStores(() => deliver());
    const returned = runAs(null, () =>
      begin((given) => {
        deliver = given;
        this.#runningCount -= 1;
        if (isOnce) loop.addDue(run);
      }),
    );
    this.#runningCount += 1;
    loop.isAsync = true;
    if (!isOnce) this.addResult(label, run);
    return returned;
  }

  /** Lets the run choose when `deliver` runs. */
  addResult(label: string, deliver: () => void): void {
    const { loop } = this.#program;
    const run = loop.keepStores(deliver);
    const finish = () => {
      this.results = this.results.filter((other) => other.finish !== finish);
      loop.enterPhase('poll', true);
      run();
    };
    // `readFile`, `writeFile` and `appendFile` also open and close the file, so they need more than
    // one request to the thread pool.
    const notIn = loop.pollPhaseBefore(/^fs\.(?:read|write|append)File$/.test(label) ? 2 : 1);
    this.results = [...this.results, { label, finish, notIn }];
    this.#program.setup.live.workLabels.add(label);
    loop.isAsync = true;
  }

  /** Whether real work is still running, so that the current step can't end yet. */
  isBusy(): boolean {
    for (const work of this.#atomic.values()) if (work.isBusy()) return true;
    return this.#runningCount > 0;
  }

  /**
   * Whether an `import()` is under way. Unlike other work, it may need the program's due callbacks
   * to go on.
   */
  awaitsImport(): boolean {
    for (const promise of this.#imports.splice(0)) {
      const end = () => (this.#openImportCount -= 1);
      this.#openImportCount += 1;
      promise.then(end, end);
    }
    return this.#openImportCount > 0;
  }

  /**
   * Tracks work that was started without a wrapped function. An async hook calls this, so it must
   * not throw.
   */
  adopt(id: number, kind: 'file' | 'crypto' | 'zlib', resource: object): void {
    const isPromised =
      kind === 'crypto' && callers().some(({ file, name }) => startsWebCrypto(file, name));
    const isBusy = () => isPromised || isAtWork(kind, resource);
    this.#atomic.set(id, { kind, site: captureSite(), isBusy });
    this.#atomicEnds.enable();
  }

  /**
   * Records that the callback of unwrapped work has run. Synchronous work, such as `gzipSync`, has
   * no callback and is never recorded.
   */
  #endAtomic(id: number): void {
    const work = this.#atomic.get(id);
    if (work === undefined) return;
    if (work.kind !== 'zlib') this.#atomic.delete(id);
    if (this.#openCallCount === 0) this.#unreported.push(work);
  }

  /**
   * Notes a new promise of the program. An `import()` can't be wrapped, and shows only in the
   * stacks of its promises. So this samples the promises' stacks, and after a hit checks every
   * promise until the step ends.
   */
  notePromise(promise: Promise<unknown>): void {
    const { promises } = this.#program.setup.live;
    promises.count += 1;
    if (promises.count < promises.nextSample && !this.#isImporting) return;
    promises.nextSample = promises.count + promises.count / promisesPerGap;
    const files = callers(importFramesMax).map(({ file }) => file);
    if (!isImporter(files[files.findLastIndex(callsHooks) + 1] ?? '')) return;
    this.#isImporting = true;
    this.#imports.push(promise);
    if (this.#openCallCount === 0) this.#unreported.push({ kind: 'import', site: captureSite() });
  }

  /**
   * Runs the work of a `call`. Other steps could already happen before the call finished, so its
   * I/O needs no interleaving or warning.
   */
  runInCall(work: () => unknown): unknown {
    const close = () => void (this.#openCallCount -= 1);
    let result: unknown;
    this.#openCallCount += 1;
    try {
      result = work();
      return isPromise(result) ? result.finally(close) : result;
    } finally {
      if (!isPromise(result)) close();
    }
  }

  /** Ends a step, and adds the work that couldn't be interleaved to the test's report. */
  endStep(listUserFrames: (site: Error) => readonly string[]): void {
    this.#isImporting = false;
    if (this.#unreported.length === 0) return;
    const { live } = this.#program.setup;
    for (const { kind, site } of this.#unreported.splice(0)) {
      const what = atomicNames[kind];
      if (live.atomicWork.get(what)) continue;
      const frames = listUserFrames(site);
      const place = callSiteText({ ...site, stack: frames.join('\n') });
      live.atomicWork.set(what, place || (frames[0]?.replace(/^\s+at /, '') ?? ''));
    }
  }

  /**
   * Keeps the current step's work so far out of the report on work that couldn't be interleaved.
   */
  forgetAtomic(): void {
    this.#unreported = [];
  }

  /** Notes a file descriptor or a handle. */
  #noteOpened(file: unknown): void {
    if (file !== undefined) this.#openFiles.add(file as number);
  }

  noteClosed(descriptor: unknown): void {
    this.#openFiles.delete(descriptor as number);
  }

  /** Closes the files that a program leaves open if it stops in the middle of its work. */
  stop(): void {
    this.#atomicEnds.disable();
    if (this.#program.loop.listPending().length === 0) return;
    for (const file of this.#openFiles) {
      try {
        if (typeof file === 'number') closeSync(file);
        else file.close().catch(() => undefined);
      } catch {
        // The file is already closed.
      }
    }
    this.#openFiles.clear();
  }
}

function wrapHandle(handle: FileHandle): void {
  for (const override of overrideWork(handle, 'file', handleMethods, 'promise')) {
    wrapFunction(override);
  }
}

/** The current stack. It is formatted only if it is read. */
function captureSite(): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 40;
  const site = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return site;
}
