// Test runners don't tell libraries the timeout of a test, so this file reads the runners'
// internals. If those internals are missing, the test counts as having no timeout.
import { AsyncLocalStorage, createHook, executionAsyncResource } from 'node:async_hooks';
import { clearTimeout, setTimeout } from 'node:timers';

/** How long before the runner's timeout a matcher fails, in milliseconds. */
export const marginMs = 50;

/** The timeout of a running test. */
export interface TestTimeout {
  readonly ms: number;
  /** The time that remains until the timeout. */
  readonly leftMs: number;
  /** False if this timeout may belong to another test that runs concurrently. */
  readonly isCertain: boolean;
  /**
   * Whether the runner also fails a test that has blocked the thread for too long. Otherwise such a
   * test passes.
   */
  readonly isStrict?: boolean;
  /** Tells the user how to raise the timeout: "give the test more time, as …". */
  readonly fix: string;
}

/**
 * Fails with an explanation shortly before the running test would time out without one.
 *
 * @param progress - Describes how far the work is, as a sentence; or the error to fail with.
 * @throws Error with the timeout and a fix.
 */
export async function withinTimeout<Value>(
  progress: () => string | Error,
  work: () => Promise<Value>,
  timeout = currentTimeout(),
): Promise<Value> {
  if (timeout?.isCertain !== true) return work();
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => {
        const reached = progress();
        reject(reached instanceof Error ? reached : timeoutError(reached, timeout));
      },
      Math.max(0, timeout.leftMs - marginMs),
    );
  });
  try {
    return await Promise.race([work(), late]);
  } finally {
    clearTimeout(timer);
  }
}

function timeoutError(reached: string, { ms, fix }: TestTimeout): Error {
  return new Error(`${reached} The timeout of this test is ${ms} ms.\n  Fix: ${fix}.`);
}

/**
 * How long before the test's timeout blocking work ends: a fraction of the remaining time, clamped
 * to a range of milliseconds.
 */
const blockingMargin = { share: 0.1, minMs: 2 * marginMs, maxMs: 1000 };

/**
 * A deadline shortly before the running test's timeout, for synchronous work that no timer can
 * interrupt.
 */
export class TestDeadline {
  /** Whether {@link isOver} has returned true, so that some work is missing. */
  hasCut = false;
  readonly #timeout: TestTimeout | undefined;
  readonly #endsAt: number = Infinity;

  constructor(timeout: TestTimeout | undefined) {
    this.#timeout = timeout;
    if (timeout?.isCertain !== true && timeout?.isStrict !== true) return;
    const { share, minMs, maxMs } = blockingMargin;
    const { leftMs } = timeout;
    this.#endsAt = realNow() + leftMs - Math.min(maxMs, Math.max(minMs, share * leftMs));
  }

  readonly isOver = (): boolean => (this.hasCut ||= realNow() > this.#endsAt);

  /**
   * Creates the error that fails the test at the deadline.
   * @param reached - A sentence that says how far the work got.
   */
  error(reached: string): Error {
    return timeoutError(reached, this.#timeout!);
  }
}

/** The timeout of the calling test of Vitest, Jest or `node:test`. Undefined if it has none. */
export function currentTimeout(): TestTimeout | undefined {
  const timeouts = [vitestTimeout(), jestTimeout(), ...nodeTimeouts()];
  return timeouts
    .filter((timeout) => timeout !== undefined)
    .filter(({ ms }) => ms > 0 && ms < Infinity)
    .sort((first, second) => first.leftMs - second.leftMs)[0];
}

/**
 * A timeout to suggest instead of `ms`: at least four times as long, written as source code, such
 * as `60_000`.
 */
export function longerTime(ms: number): string {
  return `${60 * Math.ceil((4 * ms) / 60_000)}_000`;
}

function lastArgumentFix(ms: number): string {
  return `give the test more time, as the last argument of \`it\`: it('…', async () => { … }, ${longerTime(ms)})`;
}

/** The time in milliseconds, even while a test fakes its timers. */
export const realNow = (): number => 1000 * process.uptime();
/** The global key under which all copies of this module share the start times of tests. */
const startsKey = Symbol.for('faultline.testStarts');
/**
 * When the current attempt of each test started. If the runner doesn't reveal that, when the test
 * first asked for its timeout.
 */
const starts = ((globalThis as { [startsKey]?: WeakMap<object, Start> })[startsKey] ??= new WeakMap<
  object,
  Start
>());

interface Start {
  readonly attempt: unknown;
  readonly at: number;
}

/**
 * The time left in an attempt of a test. It counts from the attempt's start, because a test may run
 * several searches.
 */
function timeLeft(test: object, attempt: unknown, ms: number): number {
  const known = starts.get(test);
  if (known !== undefined && known.attempt === attempt) return ms - (realNow() - known.at);
  starts.set(test, { attempt, at: realNow() });
  return ms;
}

/**
 * The test with the longest timeout. Used if the caller could be any of several tests, where a
 * shorter timeout could end a search too early.
 */
function findLongest<Test>(
  tests: readonly Test[],
  msOf: (test: Test) => number | undefined,
): Test | undefined {
  const limitOf = (test: Test) => (msOf(test) === 0 ? Infinity : (msOf(test) ?? 0));
  return tests.toSorted((one, other) => limitOf(other) - limitOf(one))[0];
}

/** A test, a suite or a file. */
interface VitestTask {
  readonly type: string;
  readonly timeout?: number;
  readonly concurrent?: boolean;
  readonly suite?: VitestTask;
  readonly file?: VitestTask;
  readonly tasks?: readonly VitestTask[];
  readonly context?: { readonly signal?: AbortSignal };
  readonly result?: {
    readonly hooks?: { readonly beforeEach?: string; readonly afterEach?: string };
    readonly retryCount?: number;
    readonly repeatCount?: number;
    /** Set after the last attempt and its hooks. */
    readonly duration?: number;
  };
}

/** With this key, all copies of this module share one storage, as after `vi.resetModules()`. */
const storageKey = Symbol.for('faultline.concurrentTask');

interface VitestWorker {
  readonly config?: { readonly testTimeout?: number };
  /** The task that has started last, or the suite of the one that has ended last. */
  readonly current?: VitestTask;
  [storageKey]?: AsyncLocalStorage<VitestTask | undefined>;
}

const concurrentTask = new AsyncLocalStorage<VitestTask | undefined>();

/**
 * Tracks which Vitest test the running code belongs to. Vitest assigns `current` in the
 * asynchronous context in which it then runs the test, so a setter can label that context.
 */
function followVitest(): VitestWorker | undefined {
  // Importing Vitest would fail in the CommonJS module, which a project without XState gets.
  const worker = Reflect.get(globalThis, '__vitest_worker__') as VitestWorker | undefined;
  if (worker === undefined || worker[storageKey] !== undefined) return worker;
  worker[storageKey] = concurrentTask;
  onAssignment(worker, 'current', (task) => {
    if (task?.type === 'test' && task.result === undefined) followTimer(task);
    if (isConcurrent(task)) concurrentTask.enterWith(task);
    // A sequential test is identified by `current` alone, so it needs no asynchronous context.
    else if (task?.type === 'test') concurrentTask.disable();
  });
  return worker;
}

/**
 * Notes when Vitest starts the timer of a test: in each attempt, after the `beforeEach` hooks.
 * Hooks have their own timers.
 *
 * Source: `runTest`, `withTimeout` and `withCancel` in @vitest/runner 4.1.
 */
function followTimer(test: VitestTask): void {
  const start = () => timeLeft(test, attemptOf(test), 0);
  const restart = () => {
    starts.delete(test);
    if (!isConcurrent(test)) start();
  };
  onAssignment(test, 'result', (result) => {
    onAssignment(result, 'repeatCount', restart);
    onAssignment(result, 'hooks', (hooks) => {
      onAssignment(hooks, 'beforeEach', restart);
      onAssignment(hooks, 'afterEach', restart);
    });
  });
  // A concurrent test may still wait for other tests after its hooks. Vitest adds a listener to the
  // test's signal when it starts the timer.
  const signal = test.context?.signal;
  if (signal === undefined || !isConcurrent(test)) return;
  const listen = signal.addEventListener.bind(signal);
  signal.addEventListener = (...given: Parameters<typeof listen>) => {
    start();
    listen(...given);
  };
}

function attemptOf({ result }: VitestTask): string {
  return `${result?.retryCount} ${result?.repeatCount}`;
}

/**
 * Calls a function after each assignment to a property. A missing property stays hidden until it is
 * first assigned.
 */
function onAssignment<Owner extends object, Key extends keyof Owner>(
  owner: Owner | undefined,
  key: Key,
  notify: (value: Owner[Key]) => void,
): void {
  if (owner === undefined) return;
  let value = owner[key];
  Object.defineProperty(owner, key, {
    configurable: true,
    get: () => value,
    set: (next: Owner[Key]) => {
      value = next;
      Object.defineProperty(owner, key, { enumerable: true });
      notify(next);
    },
  });
}

followVitest();

function isConcurrent(task: VitestTask | undefined): boolean {
  return task !== undefined && (task.concurrent === true || isConcurrent(task.suite));
}

function listRunningTests(task: VitestTask): readonly VitestTask[] {
  const { tasks, result } = task;
  if (tasks !== undefined) return tasks.flatMap(listRunningTests);
  return result !== undefined && result.duration === undefined ? [task] : [];
}

/**
 * The tests that the running code may belong to. There are several only if they started before this
 * module was loaded.
 */
function listVitestCallers({
  current,
  [storageKey]: storage,
}: VitestWorker): readonly VitestTask[] {
  if (current === undefined) return [];
  if (current.type === 'test' && !isConcurrent(current)) return [current];
  const running = listRunningTests(current.file ?? current);
  const own = storage?.getStore();
  if (own?.type === 'suite') return [];
  return own !== undefined && running.includes(own) ? [own] : running;
}

function vitestTimeout(): TestTimeout | undefined {
  const worker = followVitest();
  const callers = worker === undefined ? [] : listVitestCallers(worker);
  const test = findLongest(callers, ({ timeout }) => timeout);
  const ms = test?.timeout ?? worker?.config?.testTimeout;
  if (test === undefined || ms === undefined) return undefined;
  // Vitest versions that don't expose a test's timeout also let a synchronous test exceed it.
  const isStrict = test.timeout !== undefined;
  return {
    ms,
    leftMs: timeLeft(test, attemptOf(test), ms),
    isCertain: callers.length === 1,
    isStrict,
    fix: lastArgumentFix(ms),
  };
}

/** A test or a `describe` block. */
interface JestTest {
  readonly name: string;
  readonly children?: readonly JestTest[];
  readonly timeout?: number;
  readonly invocations?: number;
  readonly concurrent?: boolean;
}

interface JestState {
  readonly testTimeout: number;
  readonly rootDescribeBlock: JestTest;
  /** The test that has started last, unless any test has ended since. */
  readonly currentlyRunningTest?: JestTest | null;
}

/**
 * Jest's functions that identify the running test by its asynchronous context. Older versions give
 * only the test's name.
 */
interface JestMatchers {
  readonly state?: {
    readonly currentTestIdentity?: () => JestTest | undefined;
    readonly currentConcurrentTestName?: () => string | undefined;
  };
}

/** The tests that the running code may belong to. */
function listJestCallers(state: JestState, matchers?: JestMatchers): readonly JestTest[] {
  const own = matchers?.state?.currentTestIdentity?.();
  if (own !== undefined) return [own];
  const name = matchers?.state?.currentConcurrentTestName?.();
  const listNamed = ({ children = [] }: JestTest, prefix: string): readonly JestTest[] =>
    children.flatMap((child) => {
      if (child.children !== undefined) return listNamed(child, `${prefix}${child.name} `);
      return child.concurrent === true && prefix + child.name === name ? [child] : [];
    });
  const named = listNamed(state.rootDescribeBlock, '');
  return named.length === 0 && state.currentlyRunningTest ? [state.currentlyRunningTest] : named;
}

function jestTimeout(): TestTimeout | undefined {
  const globalNamed = (name: string): unknown => {
    const key = Object.getOwnPropertySymbols(globalThis).find((own) => own.description === name);
    return key && Reflect.get(globalThis, key);
  };
  const state = globalNamed('JEST_STATE_SYMBOL') as JestState | undefined;
  if (state === undefined) return undefined;
  const matchers = globalNamed('$$jest-matchers-object') as JestMatchers | undefined;
  const ofFile = globalNamed('TEST_TIMEOUT_SYMBOL') as number | undefined;
  const msOf = (test?: JestTest) => test?.timeout ?? ofFile ?? state.testTimeout;
  const test = findLongest(listJestCallers(state, matchers), msOf);
  const ms = msOf(test);
  const leftMs = test ? timeLeft(test, test.invocations, ms) : ms;
  return { ms, leftMs, isCertain: test?.concurrent === false, fix: lastArgumentFix(ms) };
}

interface NodeTest {
  readonly parent?: NodeTest | null;
  readonly timeout?: number | null;
  /** In nanoseconds, as from `process.hrtime.bigint()`. */
  readonly startTime?: bigint | null;
  readonly endTime?: bigint | null;
}

/** The tests and suites of `node:test`, which are asynchronous resources. */
const nodeTests = new Set<NodeTest>();
/** The test that has created each promise, timer or other resource. */
const nodeOwners = new WeakMap<object, NodeTest>();
const loadedModules = Reflect.get(process, 'moduleLoadList') as readonly string[] | undefined;
if (process.env.NODE_TEST_CONTEXT ?? loadedModules?.includes('NativeModule test')) {
  // `node:test` already has an async hook, so a second hook barely slows promises down.
  createHook({
    init: (_id, type, _trigger, resource: object) => {
      if (type === 'Test') nodeTests.add(resource);
      const owner = type === 'Test' ? resource : nodeOwners.get(executionAsyncResource());
      if (owner !== undefined) nodeOwners.set(resource, owner);
    },
  }).enable();
}

function nodeTimeouts(): readonly TestTimeout[] {
  const withParents = (test?: NodeTest | null): NodeTest[] =>
    test ? [test, ...withParents(test.parent)] : [];
  const own = nodeOwners.get(executionAsyncResource());
  // A callback may belong to a server that an earlier test has started.
  const isCertain = own !== undefined && !own.endTime;
  const tests = isCertain ? withParents(own) : [...nodeTests];
  return tests.flatMap(({ timeout: ms, startTime, endTime }) => {
    if (typeof ms !== 'number' || typeof startTime !== 'bigint' || endTime) return [];
    const leftMs = ms - Number(process.hrtime.bigint() - startTime) / 1e6;
    const fix = `give the test, and any suite around it, more time: test('…', { timeout: ${longerTime(ms)} }, async () => { … })`;
    return leftMs > 0 ? { ms, leftMs, isCertain, fix } : [];
  });
}
