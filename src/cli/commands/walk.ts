import { randomInt } from 'node:crypto';
import type { WalkProgress } from '../../check/walk/random-walk.ts';
import { walkJson } from '../../report/formats/check-json.ts';
import { counted, grouped } from '../../report/text-layout.ts';
import { walkText } from '../../report/text/walk-text.ts';
import { walk, type WalkOptions } from '../../check/walk/walk.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import { exitCodeOf, flagFor, type CommandRun } from '../options/options.ts';
import { progressLine, withProgress } from '../progress.ts';
import { textOptions } from '../terminal.ts';
import { makeFolder, saveAndPrint } from '../trace-files.ts';
import type { WalkInput } from './walk-options.ts';

/** `faultline walk`. */
export const walkCommand: CommandRun<WalkInput> = async (typed) => {
  const open = await openSpec(typed);
  const { found, given } = open;
  const plan = planOf(given);
  const isJson = given.options.json === true;
  const folder = given.options.save;
  const choices = await modelChoices(open);
  makeFolder(folder);
  const started = performance.now();
  const result = await withProgress(progressLine(process.stderr, progressText), (visible) =>
    walk(found.protocol, { ...choices, ...plan, ...visible }),
  );
  const seconds = Math.round(performance.now() - started) / 1000;
  const { spec, protocol } = found;
  const seed = [flagFor('seed', protocol.parameters), String(result.seed)];
  await saveAndPrint(result, given, {
    spec,
    json: isJson ? () => walkJson(result, { seconds, spec }) : undefined,
    text: () => walkText(result, { ...textOptions(given), seconds }),
    argv: given.written.seed === undefined ? [...given.argv, ...seed] : given.argv,
  });
  return exitCodeOf(result);
};

/** Short seeds are easy to type. */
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
