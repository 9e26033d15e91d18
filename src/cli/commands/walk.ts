import { randomInt } from 'node:crypto';
import type { WalkProgress } from '../../searches/walks/random-walk.ts';
import { counted, grouped, jsonText } from '../../report/text-layout.ts';
import { walkJson, walkText } from '../../api/reports.ts';
import type { JobPool } from '../../base/jobs.ts';
import { walkInBatches } from '../../check/walk-batches.ts';
import type { AsyncWalkOptions, WalkOptions, WalkResult } from '../../check/run-walks.ts';
import { betweenSlices } from '../../searches/slices.ts';
import { wrapBeforeLibraries } from '../../testing/programs/globals.ts';
import { modelForRuns, needsLiveRuns, type Model } from '../../protocol/model.ts';
import { Random } from '../../base/random.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import { exitCodeOf, flagFor, type CommandRun } from '../options/options.ts';
import { withPool } from '../pool/command-pool.ts';
import { specAddressOf } from '../pool/worker-messages.ts';
import { textOptions } from '../terminal.ts';
import { inShell, makeFolder, printText, saveAndPrint } from '../trace-files.ts';
import type { WalkInput } from './walk-options.ts';

/** `faultline walk`. */
export const walkCommand: CommandRun<WalkInput> = async (typed) => {
  // Wrap the clock functions before the spec is loaded, because a library may save a reference to
  // them while it loads.
  wrapBeforeLibraries();
  const open = await openSpec(typed);
  const { found, given } = open;
  const plan = planOf(given);
  const isJson = given.options.json === true;
  const folder = given.options.save;
  const choices = await modelChoices(open, modelForRuns);
  const { spec, protocol } = found;
  const model = modelForRuns(protocol, choices);
  const seed = [flagFor('seed', protocol.parameters), String(plan.seed)];
  const argv = given.written.seed === undefined ? [...given.argv, ...seed] : given.argv;
  makeFolder(folder);
  const started = performance.now();
  const isLive = needsLiveRuns(model);
  // Use no workers for `program` roles, which may share a real server, or for a single machine,
  // whose generated payloads depend on a time limit.
  const service =
    isLive || protocol.machine !== undefined
      ? undefined
      : ({ command: 'walk', ...(await specAddressOf(found)), choices } as const);
  const walked = await withPool(
    { given, service, textOf: progressText },
    (visible, pool: JobPool<WalkOptions> | undefined) =>
      isLive
        ? walkLive(model, { ...plan, ...visible }, inShell(argv))
        : walkInBatches(model, { ...plan, ...visible }, found, pool),
  );
  const result = walked.ending === 'interrupted' ? asUnfinished(walked) : walked;
  const seconds = Math.round(performance.now() - started) / 1000;
  const json = isJson ? () => walkJson(result, { seconds, spec }) : undefined;
  const text = () => walkText(result, { ...textOptions(given), seconds });
  if (result.live === undefined) await saveAndPrint(result, given, { spec, json, text, argv });
  else {
    const { saveRecordedPage } = await import('../../testing/shared-page.ts');
    const hints = result.properties.flatMap((one) =>
      one.trace ? saveRecordedPage(one, folder).hint : [],
    );
    const repeat = hints.length === 0 ? [] : [`To repeat it:\n  ${inShell(argv)}`];
    await printText(json ? jsonText(json()) : `${[text(), ...repeat, ...hints].join('\n\n')}\n`);
  }
  return exitCodeOf(result);
};

/** Marks the result of walks that Ctrl-C has ended. Violations stay, but no property passes. */
function asUnfinished(result: WalkResult): WalkResult {
  const unlessPassed = <Judged extends { readonly verdict: string }>(one: Judged): Judged =>
    one.verdict === 'no violation found' ? { ...one, verdict: 'unknown' } : one;
  return { ...unlessPassed(result), properties: result.properties.map(unlessPassed) };
}

/** Walks through a model with programs or connections. */
async function walkLive(model: Model, options: AsyncWalkOptions, command: string) {
  const { LiveWalk } = await import('../../testing/programs/live-walk.ts');
  const { seed = 1, walks = 1000, depth, faultWeight, shorten, keepGoing, signal } = options;
  const random = new Random(seed);
  const settings = {
    stepsMax: depth && depth - 1,
    faultWeight,
    shorten,
    hasTime: () => signal?.aborted !== true,
    repeatText: () => command,
  };
  return LiveWalk.with(model, settings, async (runs) => {
    for (let count = 0; count < walks; count += 1) {
      await runs.runRandomly(random.next(), () => random.fraction());
      const goesOn = await betweenSlices(runs.progress(), options);
      if (runs.isViolated && keepGoing !== true) return runs.finish({ seed, ending: 'stopped' });
      if (!goesOn) return runs.finish({ seed, ending: 'interrupted' });
    }
    return runs.finish({ seed, ending: 'complete' });
  });
}

/** The upper limit of a random seed. Short seeds are easy to type. */
const seedEnd = 1_000_000;

function planOf(given: WalkInput): WalkOptions {
  return {
    seed: given.options.seed ?? randomInt(1, seedEnd),
    walks: given.options.walks,
    depth: given.options.depth,
    faultWeight: given.options.faultWeight,
    guided: given.options.guided ?? 'half',
    keepGoing: given.options.keepGoing,
    shorten: given.options.shorten,
  };
}

/** The progress line, without colors. */
function progressText({ walks, steps, actions, depth }: WalkProgress, seconds: number): string {
  return [
    counted(walks, 'walk'),
    counted(steps, 'step'),
    counted(actions, 'different action'),
    `depth ${grouped(depth)}`,
    `${grouped(steps / seconds)} steps/s`,
  ].join('  ');
}
