import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { expectEveryInterleaving } from '../../../dist/testing.js';

export { expectEveryInterleaving };

/** Where `run.ts` has started the servers. MongoDB may be missing. */
export const { DATABASE_URL, REDIS_URL, REDIS_SOCKETS, MYSQL_URL, MONGO_URL } = process.env;

/** No search here should end because the machine is slow. */
const timeMaxMs = 300_000;

/** Options for a test that is about the systematic schedules alone. */
export const brief = { runs: 0, freeRuns: 0 };

/**
 * Resolves to the error of a test that fails in some schedule, after checking that the schedule
 * repeats it.
 */
export async function expectRace(test, says, options = {}) {
  const failure = (more) =>
    expectEveryInterleaving(test, { timeMaxMs, ...options, ...more }).then(
      () => assert.fail('no race was found'),
      (error) => error,
    );
  const error = await failure({ report: () => undefined });
  assert.match(error.message, says);
  assert.match(error.message, /To repeat it/);
  assert.match((await failure({ schedule: error.schedule })).message, says);
  return error;
}

/** Resolves to the result of a search that passes. */
export async function resultOf(test, options = {}) {
  let result;
  const report = (reported) => (result = reported);
  await expectEveryInterleaving(test, { timeMaxMs, runs: 5, report, ...options });
  return result;
}

/** Resolves to the result of a search that passes and is complete. */
export function expectNoRace(test, options = {}) {
  return resultOf(test, { complete: true, ...options });
}

/** Runs a job as two tasks. */
export function twice(run, job) {
  return Promise.all(['ada', 'eve'].map((name) => run(name, () => job(name))));
}

/**
 * Checks that two `racy` increments lose an update, and that two `safe` ones don't, also if a task
 * is killed.
 */
export async function expectLostUpdate({ reset, read, racy, safe }) {
  const test = (increment) => async (world) => {
    await reset();
    const ends = await twice(world.run, async (name) => (await increment(name), true));
    const count = await read();
    assert.ok(count >= ends.filter(Boolean).length && count <= 2, `the count is ${count}`);
  };
  const { message } = await expectRace(test(racy), /the count is 1/);
  assert.match(message, /● .*\.test\.js:\d+/, 'the diagram names a line of the test');
  await expectNoRace(test(safe));
  await expectNoRace(test(safe), { kills: 1, preemptionsMax: 1, runs: 0 });
  return message;
}

/**
 * Resolves to the result of a search with one task, which sleeps for an hour between `before` and
 * `after`.
 */
export function resultAfterJump(before, after) {
  const task = async () => {
    await before();
    await sleep(3_600_000);
    await after();
  };
  return resultOf(({ run }) => run('ada', task), brief);
}

/** Checks that a search is not complete, and that its last line names a request. */
export function expectNamed({ isComplete, text }, request) {
  assert.equal(isComplete, false);
  assert.ok(text.split('\n').at(-1).includes(`clock stayed behind for "${request}`), text);
}
