/* oxlint-disable faultline/no-concurrent-test -- Concurrent tests are the subject here, and each uses its own `expect`. */
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  aroundEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  it,
  vi,
  type TestContext,
} from 'vitest';
import { currentTimeout } from './test-timeout.ts';

// The module follows the tests of a file from its import on, or else from its first call. An
// earlier file may have imported it.
currentTimeout();

/** Reads the timeout at the start, in a callback, and after other tests have started or ended. */
const expectOwn = (ms: number, sleepMs: number) => async (test: TestContext) => {
  const seen = [currentTimeout()];
  seen.push(await new Promise((resolve) => setImmediate(() => resolve(currentTimeout()))));
  await sleep(sleepMs);
  seen.push(currentTimeout());
  const own = ms === 0 ? undefined : { ms, isCertain: true };
  test.expect(seen).toMatchObject([own, own, own]);
};

describe('concurrent tests', () => {
  it.concurrent('a long one before a short one', expectOwn(900_000, 30), 900_000);
  it.concurrent('the short one', expectOwn(100_000, 1), 100_000);
  it.concurrent('a long one after it', expectOwn(800_000, 10), 800_000);
  it.concurrent('one without a timeout', expectOwn(0, 5), 0);
  it('a sequential test after them', expectOwn(700_000, 1), 700_000);
});

describe.concurrent.each([200_000, 300_000])('a concurrent suite around %i ms', (ms) => {
  beforeAll(() => expect(currentTimeout()).toBeUndefined());
  // More than Vitest starts at once.
  for (let index = 1; index <= 7; index += 1)
    it(`test ${index}`, expectOwn(ms + index, 8 - index), ms + index);
  it('a sequential test in it', { concurrent: false, timeout: ms }, expectOwn(ms, 5));
});

it('tells the concurrent tests of node:test apart', () => {
  const script = `
    import assert from 'node:assert';
    import { describe, it } from 'node:test';
    import { setTimeout as sleep } from 'node:timers/promises';
    import { currentTimeout } from '${new URL('test-timeout.ts', import.meta.url).href}';
    describe('suite', { concurrency: true }, () => {
      for (const timeout of [900_000, 100_000, 800_000]) {
        it('test', { timeout }, () => sleep(5).then(() => assert.equal(currentTimeout().ms, timeout)));
      }
    });`;
  const argv = ['--input-type=module', '--eval', script];
  expect(spawnSync(process.execPath, argv, { encoding: 'utf8' }).stdout).toContain('pass 3');
});

describe('the time that is left', () => {
  const timeout = 100_000;
  let seconds = 0;
  const spend = () => void (seconds += 3);
  const expectSetupCounts = (test: TestContext) => {
    spend();
    test.expect(currentTimeout()?.leftMs).toBe(97_000);
  };
  beforeAll(() => {
    const clock = vi.spyOn(process, 'uptime').mockImplementation(() => seconds);
    return () => clock.mockRestore();
  });

  describe.each([false, true])('with slow hooks: %s', (hasHooks) => {
    if (hasHooks) {
      beforeEach(spend);
      aroundEach((run) => {
        spend();
        return run();
      });
    }
    it('excludes the setup in each repetition', { timeout, repeats: 1 }, expectSetupCounts);
    it('starts again in a retry', { timeout, retry: 1 }, (test) => {
      expectSetupCounts(test);
      expect(test.task.result?.retryCount).toBe(1);
    });
    it('passes under fake timers, for a new copy of the module', { timeout }, async (test) => {
      vi.useFakeTimers().resetModules();
      test.onTestFinished(() => void vi.useRealTimers());
      spend();
      vi.advanceTimersByTime(50_000);
      expect((await import('./test-timeout.ts')).currentTimeout()?.leftMs).toBe(97_000);
    });
    it.concurrent('excludes the setup of a concurrent test', { timeout }, expectSetupCounts);
    it.concurrent('ignores the wait for another test', { timeout }, expectSetupCounts);
  });
});
