// The settings that vary between random runs: whether real I/O is interleaved with other steps, and
// whether clocks disagree.
import type { Model } from '../../protocol/model.ts';
import { drawFraction, Random } from '../../base/random.ts';
import { grouped } from '../../report/text-layout.ts';
import { runCalmly } from './calm-end.ts';
import { driveLike, driveRandomly, type RandomRules } from './drivers.ts';
import type { LiveRun, LiveStep, RunConditions } from './live-run.ts';
import { everywhere } from './offers.ts';
import { failsAlike, listCauses } from './shrink.ts';

/** A program's clock is at most 10 to this power milliseconds ahead, which is about a day. */
const offsetDigitsMax = 8;
/** The most runs and steps to spend on reproducing a failure with synchronized clocks. */
const agreeingRunsMax = 200;
const agreeingStepsMax = 20_000;

/**
 * The conditions of a random run. Half of all runs aren't interleaved, so that their steps take the
 * protocol further.
 *
 * @param isFirst - The first run is never interleaved. It fills the caches that all processes
 *   share, such as the promise of a compiled WebAssembly module. Such a promise would never settle
 *   if its run ended before the step that settles it.
 */
export function drawConditions(model: Model, seed: number, isFirst: boolean): RunConditions {
  const draw = (purpose: number) => drawFraction(seed, -1 - purpose);
  const isInterleaved = !isFirst && draw(0) < 0.5;
  const programCount = model.processes.filter(({ program }) => program).length;
  if (model.time.timeouts === 'timed' || programCount < 2 || draw(1) < 0.5) {
    return { seed, isInterleaved };
  }
  const dateOffsetsMs = model.processes.map(({ program }, at) =>
    program ? Math.floor(10 ** (offsetDigitsMax * draw(2 + at))) - 1 : 0,
  );
  return { seed, isInterleaved, dateOffsetsMs };
}

/**
 * Looks for the same violation with synchronized clocks. A clock offset may only have spared the
 * run a wait, and blaming the clocks would then hide a bug that doesn't depend on them.
 *
 * @param mayGoOn - Asked before each random run.
 * @returns The given run, with simpler conditions, if there is no such violation.
 */
export async function findAgreeingRun(
  failed: LiveRun,
  rules: Omit<RandomRules, 'fraction'>,
  mayGoOn: () => Promise<boolean>,
): Promise<LiveRun> {
  const simpler = await dropConditions(failed);
  if (simpler.options.dateOffsetsMs === undefined) return simpler;
  const random = new Random(failed.options.seed);
  const fraction = () => random.fraction();
  let count = 0;
  let steps = 0;
  for (; count < agreeingRunsMax && steps < agreeingStepsMax && (await mayGoOn()); count += 1) {
    const changed = { seed: random.next(), dateOffsetsMs: undefined };
    const run = await rerun(simpler, changed, (own) => driveRandomly(own, { ...rules, fraction }));
    if (failsAlike(run, failed)) return run;
    steps += run.steps.length;
  }
  return simpler;
}

/**
 * Repeats a failure with only the conditions that it needs, and with the smallest offsets that are
 * powers of ten.
 */
export async function simplifyConditions(failed: LiveRun): Promise<LiveRun> {
  let best = await dropConditions(failed);
  if (best.options.dateOffsetsMs === undefined) return best;
  best = (await repeatWith(best, {}, tickEverywhere)) ?? best;
  const lower = async (at: number, ms: number): Promise<void> => {
    const offsetsMs = best.options.dateOffsetsMs!;
    if (ms >= offsetsMs[at]!) return;
    const run = await repeatWith(best, { dateOffsetsMs: offsetsMs.with(at, ms) });
    if (run === undefined) return lower(at, Math.max(1, 10 * ms));
    best = run;
  };
  // Repeat until nothing changes: lowering one clock offset may allow another to be lowered.
  for (let before; before !== best;) {
    before = best;
    for (const { index } of failed.processes) await lower(index, 0);
  }
  return best;
}

async function dropConditions(failed: LiveRun): Promise<LiveRun> {
  const { isInterleaved, dateOffsetsMs } = failed.options;
  let best = failed;
  if (isInterleaved === true) best = (await repeatWith(best, { isInterleaved: false })) ?? best;
  if (dateOffsetsMs === undefined) return best;
  return (await repeatWith(best, { dateOffsetsMs: undefined }, tickEverywhere)) ?? best;
}

/**
 * Replays a failing run under other conditions. Undefined if the replay doesn't fail in the same
 * way.
 */
async function repeatWith(
  failed: LiveRun,
  changed: Partial<RunConditions>,
  changeStep = (step: LiveStep) => step,
): Promise<LiveRun | undefined> {
  const steps = listCauses(failed).map(changeStep);
  const run = await rerun(failed, changed, (own) => driveLike(own, steps, false));
  return failsAlike(run, failed) ? run : undefined;
}

function rerun(
  { live, options, judge }: LiveRun,
  changed: Partial<RunConditions>,
  drive: (run: LiveRun) => Promise<void>,
): Promise<LiveRun> {
  return runCalmly(live, { ...options, ...changed, sought: [judge.violated!] }, drive);
}

function tickEverywhere(step: LiveStep): LiveStep {
  return step.kind === 'tick' ? { ...step, offer: everywhere } : step;
}

/**
 * A note that lists the clock differences that a failure needs, after {@link simplifyConditions}.
 * Empty if the clocks agree.
 */
export function describeClocks(run: LiveRun): readonly string[] {
  const { dateOffsetsMs = [] } = run.options;
  const offsets = run.processes.flatMap(({ id, index }) => {
    const ms = dateOffsetsMs[index] ?? 0;
    return ms > 0 ? `the clock of ${id} is ${grouped(ms)} ms ahead from the start` : [];
  });
  const stops = listCauses(run).flatMap(({ kind, offer, amount }, at) =>
    kind === 'tick' && offer.process !== ''
      ? `in step ${at + 1}, the clock of ${offer.process} falls ${grouped(amount)} ms behind`
      : [],
  );
  const facts = [...offsets, ...stops];
  if (facts.length === 0) return [];
  return [
    `This run needs clocks that differ: ${facts.join('; ')}. If your code may assume that clocks agree, set time: { timeouts: 'timed' }. The fault \`drift\` then bounds how far they differ.`,
  ];
}
