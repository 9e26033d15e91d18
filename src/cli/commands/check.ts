import { Worker } from 'node:worker_threads';
import { FaultlineError } from '../../errors.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { checkJson, levelsJson } from '../../report/formats/check-json.ts';
import { checkSummary } from '../../report/text/check-summary.ts';
import { checkText, levelsText } from '../../report/text/check-text.ts';
import { growingLines } from '../../report/text/growth-text.ts';
import { mostValuesLines, profileSections } from '../../report/text/profile-text.ts';
import type { Theme } from '../../report/svg.ts';
import { jsonText, onOneLine, wrap, type TextOptions } from '../../report/text-layout.ts';
import {
  isExchangeFormat,
  traceFormats,
  type TraceFormat,
} from '../../report/formats/trace-formats.ts';
import {
  check,
  type AsyncCheckOptions,
  type CheckOptions,
  type CheckResult,
} from '../../check/check.ts';
import { worstViolation, type CheckProgress } from '../../engine/verdict/verdict.ts';
import type { FaultLevelOptions } from '../../check/fault-levels.ts';
import { failureText } from '../failure.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import {
  choiceOption,
  countOption,
  exitCodeOf,
  flagFor,
  heapTest,
  memoryLimit,
  refuse,
  switchOption,
  textOption,
  withoutPassword,
  type CommandInput,
  type ExitCode,
  type CommandRun,
} from '../options/options.ts';
import { chooseSearch, modeFlag, type SearchChoice } from '../options/search-flags.ts';
import { growthHint, largestHint } from '../growth-hint.ts';
import { progressLine, progressText, withProgress } from '../progress.ts';
import { withMissingAnswers } from '../../check/missing-answers.ts';
import { didYouMean } from '../../protocol/nearest.ts';
import { processorLimit } from '../load/processor-limit.ts';
import { bundledNames, type FoundSpec } from '../load/specs.ts';
import { isProject } from '../project/source-files.ts';
import { textOptions, writeOut } from '../terminal.ts';
import {
  makeFolder,
  printText,
  replayHint,
  saveAndPrint,
  saveTraces,
  themeOf,
  tooLong,
  traceFormatOf,
} from '../trace-files.ts';

/** `faultline check`. */
export const checkCommand: CommandRun = async (typed) => {
  if (typed.options.watch !== undefined) {
    const { asksToWatch, watchChecks } = await import('../watch.ts');
    if (await asksToWatch(typed)) return watchChecks(typed);
  }
  if (isProject(typed, bundledNames())) {
    return (await import('../project/check-project.ts')).checkProject(typed);
  }
  const open = await openSpec(typed);
  const { given } = open;
  const found = { ...open.found, protocol: withAskedOnly(open.found.protocol, given) };
  const skipped = Object.keys(open.found.protocol.properties).filter(
    (name) => !Object.hasOwn(found.protocol.properties, name),
  );
  const output = outputOf(given);
  const chosen = chooseSearch(given, found.protocol, output.format === 'json');
  const limits = { ...(await limitsOf(given)), search: chosen.search };
  requireMachine(found, limits);
  for (const note of chosen.notes) writeLine(process.stderr, note);
  const choices = await modelChoices(open);
  const profile = switchOption(given, 'profile');
  makeFolder(output.folder);
  // What few checks need is loaded for them only: the others start faster.
  const has = (...names: readonly string[]) =>
    names.some((name) => given.options[name] !== undefined);
  const shared = has('cluster', 'job', 'shards', 'clusterShards')
    ? await import('../cluster/cluster.ts')
    : undefined;
  const cluster = shared?.clusterOf(given, found.protocol);
  const faultsMax = countOption(given, 'faultsUpTo', 0);
  const checkpoint = has('checkpoint', 'resume')
    ? (await import('../checkpoint.ts')).checkpointOf(given, await codeToSave(given))
    : undefined;
  if (faultsMax !== undefined) {
    return checkLevels(found, given, { ...choices, ...limits, faultsMax }, skipped);
  }
  const started = performance.now();
  const options = { ...choices, ...limits, checkpoint, profile };
  const { result: checked, isPrinted } =
    shared === undefined || cluster === undefined
      ? { result: await checkVisibly(found.protocol, options), isPrinted: true }
      : await shared.checkInCluster(found, options, cluster);
  const result =
    found.protocol.machine === undefined
      ? checked
      : await withMissingAnswers(checked, found.notes, (again) => checkVisibly(again, options));
  await found.moduleState?.requireNoneAfter(choices, checked);
  if (isPrinted) {
    const seconds = Math.round(performance.now() - started) / 1000;
    let hint: string | undefined;
    // Neither the traces nor the verdict may be lost because the other cannot be written.
    try {
      await saveTraces(result, { ...output, spec: found.spec });
      hint = nextStepText(result, given, output);
    } finally {
      const { spec, machineImport } = found;
      await print(result, { given, output, seconds, spec, machineImport, hint, skipped });
    }
    if (hint !== undefined) writeLine(reportStream(output), hint);
  }
  const saves = savedBy(checkpoint, cluster);
  if (output.format !== 'json' || saves === 'cluster')
    sayHowToContinue(result, saves, reportStream(output));
  if (output.format !== 'json') sayWhatElseMayFinish(result, chosen, reportStream(output));
  return exitCodeOf(result);
};

/** What keeps the progress of a check. */
function savedBy(checkpoint: unknown, cluster: unknown): 'checkpoint' | 'cluster' | 'none' {
  if (checkpoint !== undefined) return 'checkpoint';
  return cluster === undefined ? 'none' : 'cluster';
}

/** Tells how a check that has ended early goes on. */
function sayHowToContinue(
  result: CheckResult,
  saves: 'checkpoint' | 'cluster' | 'none',
  stream: ReturnType<typeof reportStream>,
): void {
  const { ending, search, symmetry, obsolete } = result;
  const howToContinue = saves === 'checkpoint' ? continuation(result) : undefined;
  if (howToContinue !== undefined) {
    writeLine(stream, `\nTo continue this check, ${howToContinue}.`);
  } else if (saves === 'cluster' && ending === 'interrupted') {
    writeLine(process.stderr, '\nTo continue this check, run the same command again.');
  } else if (
    saves === 'none' &&
    ending === 'bytesMax' &&
    search === 'breadth-first' &&
    symmetry === 1 &&
    result.symbolic === undefined &&
    !(obsolete?.kind === 'dropped' && obsolete.isInferred === true)
  ) {
    writeLine(stream, '\nWith --checkpoint <folder>, a check can continue on a larger machine.');
  }
}

/** A search with fewer states was cut short on purpose. */
const largeStatesMin = 10_000;

/** Names the flags that have kept other searches from helping one that didn't finish. */
function sayWhatElseMayFinish(
  { isExplored, ending, distinctStates, model }: CheckResult,
  { alone }: SearchChoice,
  stream: ReturnType<typeof reportStream>,
): void {
  const isCutShort = !isExplored && ending !== 'stopped' && distinctStates >= largeStatesMin;
  if (!isCutShort || alone.length === 0 || model.processes.length < 2) return;
  const flags = alone.map((mode) =>
    mode === 'statesMax' ? 'this limit' : modeFlag(mode, model.protocol.parameters),
  );
  const text = `Without ${flags.join(' and ')}, several searches take turns, and one of them may finish.`;
  writeLine(stream, `\n${wrap(text, textOptions(undefined, stream).columns).join('\n')}`);
}

/** @throws FaultlineError `FL601` if a protocol is to be restored like a machine. */
function requireMachine({ protocol, spec }: FoundSpec, { restore }: CheckOptions): void {
  if (restore !== true || protocol.machine !== undefined) return;
  throw new FaultlineError(
    'FL601',
    `The option "--restore" is for a single machine, and "${spec}" is a protocol.`,
    'leave it out.',
  );
}

/** The protocol with the properties that `--only` names, or with all. */
function withAskedOnly(protocol: Protocol, given: CommandInput): Protocol {
  const text = textOption(given, 'only');
  if (text === undefined) return protocol;
  const names = text.split(',').map((name) => name.trim());
  const known = Object.keys(protocol.properties);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    refuse('only', unknown, didYouMean(unknown, known, `the properties are ${known.join(', ')}.`));
  }
  const asked = <Value>(all: Readonly<Record<string, Value>>) =>
    Object.fromEntries(Object.entries(all).filter(([name]) => names.includes(name)));
  return {
    ...protocol,
    properties: asked(protocol.properties),
    expectationsFor: (parameters) => asked(protocol.expectationsFor(parameters)),
  };
}

/** How to continue a check from its checkpoint. Undefined if it is decided. */
function continuation({ ending, frontier }: CheckResult): string | undefined {
  const repeat = 'run the same command with --resume';
  if (ending === 'statesMax') return `${repeat} and a higher --states-max`;
  if (ending === 'complete' && frontier > 0) return `${repeat} and a higher --depth-max`;
  return ending === 'complete' || ending === 'stopped' ? undefined : repeat;
}

/** The code that a checkpoint depends on. */
async function codeToSave(given: CommandInput): Promise<string | undefined> {
  if (textOption(given, 'checkpoint') === undefined) return undefined;
  const { importedCode } = await import('../load/import-file.ts');
  return importedCode();
}

async function limitsOf(given: CommandInput): Promise<AsyncCheckOptions> {
  const workers = countOption(given, 'workers') ?? 1;
  return {
    statesMax: countOption(given, 'statesMax'),
    depthMax: countOption(given, 'depthMax'),
    bytesMax: memoryLimit(given),
    keepGoing: switchOption(given, 'keepGoing'),
    shorten: switchOption(given, 'shorten'),
    symmetry: switchOption(given, 'symmetry'),
    symbolic: switchOption(given, 'symbolic'),
    compareAll: switchOption(given, 'compareAll'),
    workers:
      workers === 1
        ? undefined
        : (await import('../../engine/threads/parallel-rounds.ts')).searchWorkers(Worker, workers),
    stuck: choiceOption<'warning' | 'error'>(given, 'stuck', ['warning', 'error']),
    ignored: choiceOption<'note' | 'error'>(given, 'ignored', ['note', 'error']),
    restore: switchOption(given, 'restore'),
  };
}

interface Output {
  readonly format: TraceFormat;
  readonly theme: Theme;
  readonly folder: string | undefined;
}

function outputOf(given: CommandInput): Output {
  const format = traceFormatOf(given);
  return { format, theme: themeOf(given, format), folder: textOption(given, 'save') };
}

/** Checks with a line of progress, until the end or Ctrl-C. */
function checkVisibly(protocol: Protocol, options: AsyncCheckOptions): Promise<CheckResult> {
  const afterMs = protocol.constraint === undefined ? growthAfterMs : boundedGrowthAfterMs;
  const hint = growthHint((growth) => {
    line.erase();
    const { columns } = textOptions(undefined, process.stderr);
    writeLine(process.stderr, `${growingLines(growth, protocol, columns).join('\n')}\n`);
  }, afterMs);
  // Where something grows, the search may never end, so an estimate of what is left would mislead.
  const line = progressLine(process.stderr, (progress: CheckProgress, seconds) =>
    progressText(hint.isGrowing() ? { ...progress, remaining: undefined } : progress, seconds),
  );
  const onGrowth = protocol.machine === undefined ? hint.look : undefined;
  const onLargest = largestHint((largest) => {
    if (protocol.machine !== undefined || options.profile === true) return;
    line.erase();
    const { columns } = textOptions(undefined, process.stderr);
    for (const text of mostValuesLines(largest, protocol, columns)) writeLine(process.stderr, text);
  }, processorLimit(largestAfterMs));
  return withProgress(line, (visible) =>
    check(protocol, {
      ...options,
      ...visible,
      onGrowth,
      onLargest,
      isShortOfMemory: heapTest(),
    }),
  );
}

/** Most checks end within this processor time, which doesn't depend on how busy the machine is. */
const growthAfterMs = 5000;
/** With a constraint, much that grows comes to an end, but not all. */
const boundedGrowthAfterMs = 12_000;
/** A search that has taken this much processor time names the parts of the state with the most values. */
const largestAfterMs = 10_000;

interface Printed {
  readonly given: CommandInput;
  readonly output: Output;
  readonly seconds: number;
  readonly spec: string;
  readonly machineImport: string | undefined;
  /** What is printed afterward. */
  readonly hint: string | undefined;
  /** The properties that `--only` leaves out. */
  readonly skipped: readonly string[];
}

/** Whether to print a summary. For a machine, there is only one text. */
function isBrief({ machine }: CheckResult, given: CommandInput): boolean {
  return machine === undefined && switchOption(given, 'verbose') !== true;
}

async function print(
  result: CheckResult,
  { given, output, seconds, spec, machineImport, hint, skipped }: Printed,
): Promise<void> {
  if (output.format === 'json') {
    await printText(jsonText(withSkipped(checkJson(result, { seconds, spec }), skipped)));
    return;
  }
  const stream = reportStream(output);
  const worst = worstViolation(result);
  const linesAfter = hint?.split('\n').length ?? 0;
  const options = {
    ...textOptions(given, stream),
    seconds,
    worst,
    machineImport,
    linesAfter,
    isBrief: switchOption(given, 'verbose') !== true,
  };
  const text = isBrief(result, given) ? checkSummary(result, options) : checkText(result, options);
  writeLine(stream, [text, ...skippedLines(skipped, options)].join('\n'));
  for (const lines of profileSections(result, options)) writeLine(stream, `\n${lines.join('\n')}`);
  const { format, theme } = output;
  if (!isExchangeFormat(format) || worst?.trace === undefined) return;
  const error = tooLong(format, worst.trace.steps.length);
  if (error === undefined) {
    const about = { spec, property: worst };
    await printText(await traceFormats[format].write(worst.trace, about, { theme }));
  } else {
    // The verdict stands, and so does its exit code.
    writeLine(stream, `\n${failureText(error, textOptions(given, stream))}`);
  }
}

function withSkipped(json: object, skipped: readonly string[]): object {
  return skipped.length === 0 ? json : { ...json, skipped };
}

function skippedLines(skipped: readonly string[], { columns, palette }: TextOptions) {
  if (skipped.length === 0) return [];
  return wrap(onOneLine(`Left out by --only: ${skipped.join(', ')}.`), columns).map(palette.warn);
}

/** A trace in a format is for a file or the next program, the verdict for people. */
function reportStream({ format }: Output): NodeJS.WriteStream {
  return isExchangeFormat(format) ? process.stderr : process.stdout;
}

/** What the reader may want to do next. */
function nextStepText(
  result: CheckResult,
  given: CommandInput,
  output: Output,
): string | undefined {
  if (output.format === 'json') return undefined;
  const { columns } = textOptions(given, reportStream(output));
  const isShort = isBrief(result, given);
  if (isShort && result.verdict !== 'violated') {
    const next = howToBreak(result, given);
    if (next === undefined) return undefined;
    // The command stays on one line, to be pasted.
    const line = `Now break it: ${next}`;
    return line.length <= columns ? line : `Now break it:\n  ${next}`;
  }
  const worst = worstViolation(result);
  const shown = isShort && worst !== undefined ? { ...result, properties: [worst] } : result;
  const { format, folder } = output;
  const flags = (['format', 'theme'] as const).map((name) =>
    flagFor(name, result.model.protocol.parameters),
  );
  // The suggested commands write something else.
  const argv = given.argv
    .filter(
      (word, at, all) => !flags.some((flag) => [word.split('=')[0], all[at - 1]].includes(flag)),
    )
    .map(withoutPassword);
  const hint = replayHint(shown, {
    argv,
    folder,
    spec: given.argument,
    offersPage: format === 'text',
  });
  return hint && `\n${hint}`;
}

/** The command for the first mutation, if the protocol holds and has one. */
function howToBreak({ verdict, model }: CheckResult, given: CommandInput): string | undefined {
  const [mutation] = Object.keys(model.protocol.mutations);
  const isWhole = verdict === 'holds' && model.mutation === undefined;
  if (!isWhole || mutation === undefined) return undefined;
  const isStart = process.env.npm_lifecycle_event === 'start' && given.argv.length <= 2;
  const command = isStart ? 'npm start --' : `npx faultline check ${given.argument}`;
  return `${command} --mutation ${mutation}`;
}

function writeLine(stream: NodeJS.WriteStream, text: string): void {
  writeOut(`${text}\n`, stream);
}

/** `faultline check --faults-up-to`. */
async function checkLevels(
  { protocol, spec, moduleState }: FoundSpec,
  given: CommandInput,
  options: CheckOptions & Pick<FaultLevelOptions, 'faultsMax'>,
  skipped: readonly string[],
): Promise<ExitCode> {
  const format = traceFormatOf(given);
  themeOf(given, format);
  if (isExchangeFormat(format)) {
    return refuse('format', format, 'use text or json with --faults-up-to.');
  }
  const { checkFaultLevels } = await import('../../check/fault-levels.ts');
  const started = performance.now();
  const levels = await withProgress(progressLine(process.stderr, progressText), (visible) =>
    checkFaultLevels(protocol, { ...options, ...visible, isShortOfMemory: heapTest() }),
  );
  const last = levels.levels.at(-1);
  if (last !== undefined) await moduleState?.requireNoneAfter(options, last);
  const seconds = Math.round(performance.now() - started) / 1000;
  const layout = { ...textOptions(given), seconds };
  await saveAndPrint(levels, given, {
    spec,
    json:
      format === 'json'
        ? () => withSkipped(levelsJson(levels, { spec, seconds }), skipped)
        : undefined,
    text: () => [levelsText(levels, layout), ...skippedLines(skipped, layout)].join('\n'),
  });
  return exitCodeOf({ verdict: levels.verdict, ending: last?.ending ?? 'complete' });
}
