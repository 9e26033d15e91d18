import { createHook, executionAsyncResource } from 'node:async_hooks';
import { replaceFunction, wrapInvisibly } from '../../base/global-wrappers.ts';
import { openSandbox } from '../programs/sandbox.ts';
import { Supervisor } from '../programs/sandboxed-code.ts';
import { stopDateAt } from '../../protocol/clock-time.ts';
import type { Handler } from './handlers.ts';

/**
 * Owns the hooks and patched globals of one conformance test. `close` removes them, however the
 * test ends.
 */
export class TestScope extends Supervisor {
  /** Whether a call of an implementation has been seen to wait for a later step. */
  hasWaitingCalls = false;
  /**
   * Whether a call of an implementation has hung. Shrinking then doesn't wait the full time for
   * each further hang.
   */
  hasStalled = false;
  /**
   * When `adapt` fires a timer that has lost a `Promise.race`. If true, it fires at once, so that
   * later steps reveal its effect. If false, it fires when the chart next starts the same timer.
   * Continuations and local walks set this to true, and covering paths and random runs to false.
   */
  firesStaleAtOnce = false;
  isClosed = false;
  /** Whether a test runner ends the test if it takes too long. */
  readonly hasTimeout: boolean;
  /**
   * What the test has skipped, apart from transitions and faults. A passing test prints this list.
   */
  readonly omissions = new Set<string>();
  /** Functions that restore the real `Date`. They are kept here in case a step never ends. */
  readonly #restores = new Set<() => void>();
  #closeSandbox: (() => void) | undefined;

  constructor(hasTimeout = false) {
    super();
    this.hasTimeout = hasTimeout;
    if (openCount === 0) stopFollowing = followHandlers();
    openCount += 1;
  }

  /** Opens the sandbox of programs for the rest of the test. */
  useSandbox(): void {
    this.#closeSandbox ??= runHandler(null, openSandbox);
  }

  /** Freezes `Date` at the given time. Returns a function that restores it. */
  stopDate(now: number): () => void {
    const restore = stopDateAt(now);
    this.#restores.add(restore);
    return () => this.#restores.delete(restore) && restore();
  }

  close(): void {
    this.isClosed = true;
    for (const code of this.running) code.stop();
    for (const restore of this.#restores) restore();
    this.#closeSandbox?.();
    // Reset this here, because the watchdog terminates code without running its `finally` blocks.
    entered = undefined;
    openCount -= 1;
    if (openCount === 0) stopFollowing();
  }
}

let openCount = 0;
let stopFollowing: () => void;
let entered: Handler | null | undefined;

const handlerKey = Symbol('handler');

interface HandlerResource {
  [handlerKey]?: Handler;
}

/** The call of an implementation that has led to the running code, however many `await`s ago. */
export function currentHandler(): Handler | undefined {
  if (openCount === 0 || entered === null) return undefined;
  return entered ?? (executionAsyncResource() as HandlerResource)[handlerKey];
}

/**
 * Runs code, and later its promises and callbacks, on behalf of a call of an implementation. With
 * null, the code belongs to the test itself.
 */
export function runHandler<Result>(handler: Handler | null, code: () => Result): Result {
  const outer = entered;
  entered = handler;
  try {
    return code();
  } finally {
    entered = outer;
  }
}

/**
 * Installs an async hook that attributes each new promise, timer or socket to the implementation
 * call that created it. Returns a function that removes the hook, which slows down every promise.
 */
function followHandlers(): () => void {
  const hook = createHook({
    init(_id, type, _trigger, resource: HandlerResource) {
      const handler = currentHandler();
      if (handler === undefined) return;
      resource[handlerKey] = handler;
      handler.owner.adopt(type, resource);
    },
    promiseResolve() {
      if (entered) entered.owner.isAsync = true;
    },
    after() {
      const resource: HandlerResource = executionAsyncResource();
      resource[handlerKey]?.owner.release(resource);
    },
  }).enable();
  const unwrap = (['race', 'any'] as const).map(countRaces);
  return () => {
    hook.disable();
    for (const restore of unwrap) restore();
  };
}

/**
 * The calls of `Promise.race` and `Promise.any` in one process. Nothing else shows that code has
 * stopped waiting for a promise.
 */
export class Races {
  /** How many of the races have a winner. */
  won = 0;
  /**
   * The number of the race that the most recently settled promise took part in, counted in the
   * order in which races were won. Of nested races, the outermost is recorded last.
   */
  #last = Infinity;

  follow(promises: readonly Promise<unknown>[], canRejectionWin: boolean): void {
    let decided: number | undefined;
    const finish = () => (this.#last = decided ??= this.won += 1);
    for (const promise of promises)
      promise.then(finish, () => (canRejectionWin || decided !== undefined) && finish());
  }

  /**
   * Starts watching. The returned function says whether a promise has since settled as the loser of
   * a race that was already won.
   */
  watch(): () => boolean {
    const { won } = this;
    this.#last = Infinity;
    return () => this.#last <= won;
  }
}

function countRaces(name: 'race' | 'any'): () => void {
  const original = Reflect.get(Promise, name) as (promises: unknown) => unknown;
  const wrapper = wrapInvisibly(original, {
    apply: (_, self, [given]) => {
      const races = currentHandler()?.owner.races;
      if (races === undefined || !Array.isArray(given)) return original.call(self, given);
      const promises = given.map((promise: unknown) => Promise.resolve(promise));
      races.follow(promises, name === 'race');
      return original.call(self, promises);
    },
  });
  return replaceFunction(Promise, name, wrapper);
}
