import { removeSteps } from '../../searches/walks/shrink-run.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { Random } from '../../base/random.ts';
import { runCalmly } from './calm-end.ts';
import { driveLike, driveRandomly, type RandomRules } from './drivers.ts';
import { errorProperty } from './live-model.ts';
import type { LiveRun, LiveStep } from './live-run.ts';
import { thrownText } from './repeat.ts';

/** The maximum number of steps in all attempts to shrink a run. */
const shrinkingStepsMax = 200_000;
/**
 * Converts the work of a `linearizable` monitor to steps, for the limit on shrinking: one step
 * takes about as long as this much work.
 */
const workPerStep = 50;
/**
 * If a shrunk run is still longer than this, fresh random runs are tried in search of a shorter
 * failure.
 */
const longRunSteps = 50;
/**
 * Shrinking also removes steps in pairs. This is the largest distance within a pair, counted in
 * timeouts, stimuli and faults.
 */
const pairDistanceMax = 8;

/**
 * The steps that lead to a run's violation. For a liveness property, the final fault-free phase is
 * left out.
 */
export function listCauses({ steps, calm, judge, live }: LiveRun): readonly LiveStep[] {
  const isLiveness = hasTrait(live.model.properties[judge.violated!], 'hasLasso');
  return isLiveness ? steps.slice(0, calm!.stepCount) : steps;
}

/**
 * Whether two runs violate the same property. Uncaught errors must also be equal, except for their
 * numbers.
 */
export function failsAlike(one: LiveRun, other: LiveRun): boolean {
  const describe = ({ judge: { violated }, errors }: LiveRun) =>
    violated === errorProperty ? thrownText(errors.at(-1)!.error).replaceAll(/\d+/g, '') : violated;
  return describe(one) === describe(other);
}

/**
 * Finds a short run with the same violation.
 *
 * Removing steps soon gets stuck: in Raft, for example, even a pointless election can't be removed,
 * because later messages carry its term. So random runs also branch off from the best run, and the
 * first shorter failure among them is shrunk in turn.
 *
 * @param mayGoOn - Asked before each attempt.
 */
export async function shrinkLiveRun(
  failed: LiveRun,
  { faultWeight }: Pick<RandomRules, 'faultWeight'>,
  mayGoOn: () => Promise<boolean>,
): Promise<LiveRun> {
  const sought = [failed.judge.violated!];
  let best = failed;
  let stepsLeft = shrinkingStepsMax;
  const listBest = () => listCauses(best);
  const attempt = async (
    drive: (run: LiveRun) => Promise<void>,
    extra = 0,
    seed = best.options.seed,
  ): Promise<boolean> => {
    if (stepsLeft <= 0 || !(await mayGoOn())) return false;
    const run = await runCalmly(failed.live, { ...failed.options, seed, sought }, drive);
    stepsLeft -=
      run.steps.length + run.programs.length + run.judge.historyLimits.spent / workPerStep;
    if (!failsAlike(run, failed) || listCauses(run).length >= listBest().length + extra)
      return false;
    best = run;
    return true;
  };
  const remove = async (isRemoved: (step: LiveStep, at: number) => boolean) => {
    const steps = listBest().filter((step, at) => !isRemoved(step, at));
    if (steps.length === listBest().length) return;
    let hasSkipped = false;
    const isShorter = await attempt(async (run) => {
      await driveLike(run, steps, false);
      hasSkipped = run.steps.length < steps.length;
    });
    if (!isShorter && hasSkipped) await attempt((run) => driveLike(run, steps, true));
  };
  const removeGroups = async () => {
    for (const kind of new Set(listBest().map((step) => step.kind))) {
      await remove((step) => step.kind === kind);
    }
    for (const id of failed.live.ids) await remove(({ offer }) => offer.process === id);
  };
  const removeAll = async (): Promise<void> => {
    await removeSteps(() => listBest().length, remove, removeGroups);
    const { length } = listBest();
    // Steps often balance each other, such as two timeouts that lead to the same term.
    const roots = listBest().filter(({ kind }) => kind !== 'deliver' && kind !== 'answer');
    for (const [at, one] of roots.entries()) {
      for (const other of roots.slice(at + 1, at + pairDistanceMax)) {
        await remove(({ key }) => key === one.key || key === other.key);
      }
    }
    if (listBest().length < length) await removeAll();
  };
  const simplify = (change: (step: LiveStep) => LiveStep) =>
    attempt((run) => driveLike(run, listBest().map(change), false), 1);
  const simplifyFaults = async () => {
    for (const { key } of listBest().filter(({ kind }) => kind === 'drop')) {
      await simplify((step) => (step.key === key ? { ...step, kind: 'deliver' } : step));
    }
    for (const step of listBest().filter(({ cut }) => cut !== undefined)) {
      const { id: process, index: channel } = failed.findProcess(step.offer.process);
      const whole = { ...step, cut: undefined };
      const crash = { ...whole, kind: 'crash', offer: { process, channel, type: '' } } as const;
      const replace = (other: LiveStep) => simplify((one) => (one.key === step.key ? other : one));
      if (!(await replace(whole))) await replace(crash);
    }
  };

  await simplifyFaults();
  await removeAll();
  const random = new Random(failed.options.seed);
  const fraction = () => random.fraction();
  for (let misses = 0; misses < listBest().length ** 2; misses += 1) {
    if (stepsLeft <= 0) break;
    const steps = listBest();
    const isShorter = await attempt(async (run) => {
      await driveLike(run, steps.slice(0, fraction() * steps.length), false);
      await driveRandomly(run, { fraction, faultWeight, stepsMax: steps.length - 1 });
    });
    if (isShorter) await removeAll();
  }
  // The random numbers of programs, such as the lengths of their timers, may allow no short run.
  for (
    stepsLeft = shrinkingStepsMax;
    listBest().length > longRunSteps && stepsLeft > 0;
    stepsLeft -= 1
  ) {
    const rules = { fraction, faultWeight, stepsMax: listBest().length - 1 };
    await attempt((run) => driveRandomly(run, rules), 0, random.next());
  }
  stepsLeft = shrinkingStepsMax / 5;
  await simplifyFaults();
  await removeSteps(() => listBest().length, remove, removeGroups);
  stepsLeft = 1;
  await simplify((step) => (step.kind === 'timeout' ? { ...step, amount: 1 } : step));
  return best;
}
