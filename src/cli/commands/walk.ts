import { randomInt } from 'node:crypto';
import type { WalkProgress } from '../../check/walk/random-walk.ts';
import { walkJson } from '../../report/formats/check-json.ts';
import { counted, grouped } from '../../report/text-layout.ts';
import { walkText } from '../../report/text/walk-text.ts';
import { walk, type WalkOptions } from '../../check/walk/walk.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import {
  choiceOption,
  countOption,
  exitCodeOf,
  flagFor,
  refuse,
  switchOption,
  textOption,
  type CommandInput,
  type CommandRun,
} from '../options/options.ts';
import { progressLine, withProgress } from '../progress.ts';
import { textOptions } from '../terminal.ts';
import { makeFolder, saveAndPrint } from '../trace-files.ts';

/** `faultline walk`. */
export const walkCommand: CommandRun = async (typed) => {
  const open = await openSpec(typed);
  const { found, given } = open;
  const plan = planOf(given);
  const isJson = switchOption(given, 'json') === true;
  const folder = textOption(given, 'save');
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
    argv: given.options.seed === undefined ? [...given.argv, ...seed] : given.argv,
  });
  return exitCodeOf(result);
};

/** Short seeds are easy to type. */
const seedEnd = 1_000_000;

function planOf(given: CommandInput): WalkOptions {
  return {
    seed: countOption(given, 'seed', 0) ?? randomInt(1, seedEnd),
    walks: countOption(given, 'walks'),
    depth: countOption(given, 'depth'),
    faultWeight: weightOption(given, 'faultWeight'),
    guided: choiceOption<'half' | 'all' | 'none'>(given, 'guided', ['half', 'all', 'none']),
    keepGoing: switchOption(given, 'keepGoing'),
    shorten: switchOption(given, 'shorten'),
  };
}

function weightOption({ options }: CommandInput, name: string): number | undefined {
  const value = options[name];
  if (value === undefined) return undefined;
  if (typeof value === 'number' && value >= 0 && Number.isFinite(value)) return value;
  return refuse(name, value, 'give a number, 0 or more.');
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
