import type { WalkResult } from '../check/run-walks.ts';
import { LiveWalk } from './programs/live-walk.ts';
import { isDebugged } from './programs/watchdog.ts';
import type { Model } from '../protocol/model.ts';
import { realTime } from './races/activity.ts';
import { counted } from '../report/text-layout.ts';
import { checkProperty, endlessStream, needed } from './check-property.ts';
import type { RunsOptions } from './expect-no-violation.ts';
import { currentTimeout } from './test-timeout.ts';

/**
 * Without `runs`, the runs take this share of the test's time. The rest is for explaining a
 * failure.
 */
const searchShare = 0.5;
/** Shrinking a failure takes at most this fraction of the test's time. */
const shrinkingShare = 0.2;
/**
 * Runs and shrinking must end after this fraction of the test's time, which leaves time to draw the
 * diagram.
 */
const workShare = 0.85;
/**
 * The default duration of the runs in a test without a timeout. `searchMaxMs` caps it in a test
 * with a timeout.
 */
const searchDefaultMs = 5000;
const searchMaxMs = 60_000;

/**
 * Runs a model with programs or connections, with the seeds and choices of fast-check.
 *
 * @throws Error if the test's time is over before `runs` runs are.
 */
export async function runLive(model: Model, options: RunsOptions): Promise<WalkResult> {
  const { runs, path, stepsMax, faultWeight } = options;
  const timeout = isDebugged() ? undefined : currentTimeout();
  const begunAt = realTime();
  const fc = await needed('fast-check', () => import('fast-check'));
  const workMs = workShare * (timeout?.leftMs ?? Infinity);
  const fittingMs = timeout ? Math.min(searchMaxMs, searchShare * timeout.leftMs) : searchDefaultMs;
  const searchMs = runs === undefined ? fittingMs : workMs;
  let { seed } = options;
  const hasTime = () => realTime() - begunAt < workMs;
  const repeatText = (found: string) => `{ seed: ${seed ?? 0}, path: '${found}' }`;
  const shrinkingMs = timeout && shrinkingShare * timeout.leftMs;
  const rules = { stepsMax, faultWeight, hasTime, shrinkingMs, repeatText };
  return LiveWalk.with(model, rules, async (walk) => {
    if (path !== undefined) {
      await walk.runPath(path);
      return walk.finish({ seed: seed ?? 0, ending: 'complete' });
    }
    let lastRun = Promise.resolve();
    const number = fc.noBias(fc.integer({ min: 0, max: 2 ** 30 - 1 }));
    // Shrinking is off: fast-check could only remove choices, which would change the meaning of all
    // later choices.
    const details = await checkProperty(
      fc,
      fc.asyncProperty(number, endlessStream(fc, number), async (runSeed, choices) => {
        await (lastRun = walk.runRandomly(
          runSeed,
          () => (choices.next().value as number) / 2 ** 30,
        ));
        return !walk.isViolated && realTime() - begunAt < searchMs;
      }),
      { numRuns: runs ?? 2 ** 31, endOnFailure: true, ...(seed !== undefined && { seed }) },
    );
    // If the last run threw, fast-check has swallowed the error. Rethrow it.
    await lastRun;
    seed = details.seed;
    const { walks } = walk.progress();
    if (walk.isViolated || walks >= (runs ?? 1)) {
      return walk.finish({ seed, ending: walk.isViolated ? 'stopped' : 'complete' });
    }
    const more = hasTime()
      ? 'raise the time limit that is configured for fast-check'
      : timeout!.fix;
    throw new Error(
      `It is not known whether runs of "${model.protocol.id}" violate a property: time ran out after ${walks} of ${counted(runs ?? 1, 'run')}.\n  Fix: leave out "runs", or ${more}.`,
    );
  });
}
