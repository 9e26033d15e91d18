import {
  mutateWith,
  unexpectedIn,
  type MutateProgress,
  type MutateResult,
} from '../../check/mutate/mutate.ts';
import type { MutantTask } from '../../check/mutate/mutant-jobs.ts';
import { mutateJson } from '../../report/formats/mutate-json.ts';
import { counted, jsonText, shellWord, wrap } from '../../report/text-layout.ts';
import { mutateText } from '../../api/reports.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import { flagFor, memoryOptions, type CommandRun } from '../options/options.ts';
import { exitCodes, type ExitCode } from '../exit.ts';
import { withPool } from '../pool/command-pool.ts';
import type { JobPool } from '../../base/jobs.ts';
import { specAddressOf } from '../pool/worker-messages.ts';
import { textOptions } from '../terminal.ts';
import { printText } from '../trace-files.ts';
import type { MutateInput } from './mutate-options.ts';

const retrySecondsDefault = 10;

/** `faultline mutate`. */
export const mutateCommand: CommandRun<MutateInput> = async (typed) => {
  const open = await openSpec(typed);
  const { found, given } = open;
  const isJson = given.options.json === true;
  const isVerbose = given.options.verbose;
  const layout = textOptions(given);
  // A unit of work takes about a microsecond.
  const retryWork = 1e6 * (given.options.retrySeconds ?? retrySecondsDefault);
  const { mutation: _, ...choices } = await modelChoices(open);
  const shared = { ...choices, statesMax: given.options.statesMax };
  const options = { ...shared, mutants: given.options.mutant, ...memoryOptions(given) };
  const service = { command: 'mutate', ...(await specAddressOf(found)), options: shared } as const;
  const started = performance.now();
  const result = await withPool(
    { given, service, textOf: progressText },
    (visible, pool: JobPool<MutantTask> | undefined) =>
      mutateWith(found.protocol, { ...options, ...visible, retryWork }, pool),
  );
  const seconds = Math.round(performance.now() - started) / 1000;
  if (isJson) await printText(jsonText(mutateJson(result, { spec: found.spec, seconds })));
  else {
    const hasEntries = options.mutants !== undefined;
    const text = mutateText(result, { ...layout, isVerbose, hasEntries });
    const hint = hasEntries ? [] : hintLines(result, given, layout.columns);
    await printText(`${[text, ...hint.map(layout.palette.dim)].join('\n')}\n`);
  }
  return exitCodeFor(result);
};

function firstUnnoticed({ mutants }: MutateResult) {
  const open = mutants.filter(({ outcome, allowed }) => outcome.kind === 'unnoticed' && !allowed);
  return open.find(({ outcome }) => !('unreached' in outcome)) ?? open[0];
}

/** Advice on what to do about a mutant that no property has caught. */
function hintLines(result: MutateResult, given: MutateInput, columns: number): readonly string[] {
  const survivor = firstUnnoticed(result);
  if (survivor === undefined) return [];
  const flag = flagFor('mutant', result.model.protocol.parameters);
  const argv = [...given.argv, flag, survivor.name].map(shellWord);
  const advice =
    'Add a property that such a run violates, or explain in "survivors" why the run is acceptable. This command checks one mutant, and prints it as an entry for "mutations":';
  return ['', ...wrap(advice, columns), `  npx faultline ${argv.join(' ')}`];
}

function exitCodeFor(result: MutateResult): ExitCode {
  if (result.ending === 'interrupted') return exitCodes.interrupted;
  if (firstUnnoticed(result) || unexpectedIn(result).length > 0) return exitCodes.violated;
  const isOpen =
    result.original?.ending !== 'complete' ||
    result.mutants.some(({ outcome }) => outcome.kind === 'cut off');
  return isOpen ? exitCodes.unknown : exitCodes.holds;
}

/** The progress line, without colors. */
function progressText({ task, size, done, total, caught, states }: MutateProgress): string {
  const doing = {
    original: 'the protocol itself',
    mutants: `mutant ${done + 1} of ${total}`,
    properties: `properties without a catch: mutant ${done + 1} of ${total}`,
  }[task];
  const parts = [doing, counted(states, 'state'), `${caught} caught`];
  return [...(size === undefined ? [] : [size]), ...parts].join('  ');
}
