import type { Protocol } from '../../protocol/protocol.ts';
import { formatCheck, type CheckJson, type LevelsJson } from '../../report/formats/check-json.ts';
import { checkSummary } from '../../report/text/check-summary.ts';
import { wordCheck } from '../../report/text/check-text.ts';
import { profileSections } from '../../report/text/profile-text.ts';
import type { Theme } from '../../report/pictures/svg.ts';
import { jsonText, onOneLine, wrap, type TextOptions } from '../../report/text-layout.ts';
import {
  isExchangeFormat,
  traceFormats,
  type TraceFormat,
} from '../../report/pictures/trace-formats.ts';
import type { ExplainedCheck, Shown } from '../../check/explain.ts';
import { failureText } from '../failure.ts';
import { flagFor, withoutPassword } from '../options/options.ts';
import { modeFlag, type SearchChoice } from '../options/search-flags.ts';
import type { FoundSpec } from '../load/specs.ts';
import { textOptions, writeOut } from '../terminal.ts';
import { inShell, printText, replayHint, tooLong } from '../trace-files.ts';
import type { CheckInput } from './check-options.ts';

/** What a command line asks to check, and in which form it wants the result. */
export interface CheckRequest {
  readonly given: CheckInput;
  readonly found: FoundSpec;
  /** The protocol of the spec, with the properties that `--only` names. */
  readonly protocol: Protocol;
  /** The properties that `--only` leaves out. */
  readonly skipped: readonly string[];
  readonly output: Output;
}

interface Output {
  readonly format: TraceFormat;
  readonly theme: Theme;
  readonly folder: string | undefined;
}

/** A check that has ended. */
export interface FinishedCheck {
  readonly result: ExplainedCheck;
  /** False in a cluster, if another process prints the result. */
  readonly isPrinted: boolean;
  readonly seconds: number;
  readonly chosen: SearchChoice;
  /** Where the check's progress is saved, so that it can be continued. */
  readonly saves: 'checkpoint' | 'cluster' | 'none';
}

/** The parts of a result that the requested output needs, such as traces or coverage. */
export function shownFor(request: CheckRequest): Shown {
  if (request.output.format === 'json') return { traces: 'files', coverage: 'all' };
  return isBrief(request.protocol, request.given)
    ? { traces: 'worst', coverage: 'unexplained' }
    : { traces: 'violations', coverage: 'unexercised' };
}

/**
 * Prints the result of a check, and what to do next.
 *
 * @param saving - Rejects if the traces couldn't be saved. The verdict is printed anyway.
 */
export async function printCheck(
  request: CheckRequest,
  finished: FinishedCheck,
  saving: Promise<void>,
): Promise<void> {
  const { given, output } = request;
  const { result, isPrinted, chosen, saves } = finished;
  const stream = reportStream(output);
  if (isPrinted) {
    let hint: string | undefined;
    try {
      await saving;
      hint = nextStepText(result, given, output);
    } finally {
      await printResult(request, finished, hint);
    }
    if (hint !== undefined) writeLine(stream, hint);
  }
  if (output.format !== 'json' || saves === 'cluster') sayHowToContinue(result, saves, stream);
  if (output.format !== 'json') sayWhatElseMayFinish(result, chosen, stream);
}

/**
 * Whether to print the summary instead of the full result. The check of a single machine has no
 * summary.
 */
function isBrief({ machine }: Protocol, given: CheckInput): boolean {
  return machine === undefined && given.options.verbose !== true;
}

/** @param hint - What is printed afterward. */
async function printResult(
  { given, found: { spec, machineImport }, output, skipped }: CheckRequest,
  { result, seconds }: FinishedCheck,
  hint: string | undefined,
): Promise<void> {
  if (output.format === 'json') {
    const json: PrintedCheckJson = withSkipped(formatCheck(result, { seconds, spec }), skipped);
    await printText(jsonText(json));
    return;
  }
  const stream = reportStream(output);
  const { worst } = result;
  const linesAfter = hint?.split('\n').length ?? 0;
  const options = {
    ...textOptions(given, stream),
    seconds,
    machineImport,
    linesAfter,
    commandFor: (property: string) => weaknessCommand(result, given, property),
    isBrief: given.options.verbose !== true,
  };
  const text = isBrief(result.model.protocol, given)
    ? checkSummary(result, options)
    : wordCheck(result, options);
  writeLine(stream, [text, ...skippedLines(skipped, options)].join('\n'));
  for (const lines of profileSections(result, options)) writeLine(stream, `\n${lines.join('\n')}`);
  const { format, theme } = output;
  if (!isExchangeFormat(format) || worst?.trace === undefined) return;
  const error = tooLong(format, worst.trace.steps.length);
  if (error === undefined) {
    const about = { spec, property: worst };
    await printText(await traceFormats[format].write(worst.trace, about, { theme }));
  } else {
    // If a trace can't be printed, the verdict and its exit code still apply.
    writeLine(stream, `\n${failureText(error, textOptions(given, stream))}`);
  }
}

/** The field that the command adds to the JSON result that the library produces. */
interface Skipped {
  /** The names of the properties that `--only` leaves out. Present only if there are some. */
  readonly skipped?: readonly string[];
}

/** The result for a protocol or a single machine. Only a single machine has the field `machine`. */
interface PrintedCheckJson extends CheckJson, Skipped {}

/** The result of checks with more and more faults. */
export interface PrintedLevelsJson extends LevelsJson, Skipped {}

/** Adds the properties that `--only` leaves out to a result in JSON. */
export function withSkipped<Json extends object>(
  json: Json,
  skipped: readonly string[],
): Json & Skipped {
  return skipped.length === 0 ? json : { ...json, skipped };
}

/** Names the properties that `--only` leaves out. */
export function skippedLines(skipped: readonly string[], { columns, palette }: TextOptions) {
  if (skipped.length === 0) return [];
  return wrap(onOneLine(`Left out by --only: ${skipped.join(', ')}.`), columns).map(palette.warn);
}

/**
 * The stream for the verdict. With a trace format for another program, the trace gets stdout and
 * the verdict goes to stderr.
 */
function reportStream({ format }: Output): NodeJS.WriteStream {
  return isExchangeFormat(format) ? process.stderr : process.stdout;
}

/** Suggests a command to run next. */
function nextStepText(
  result: ExplainedCheck,
  given: CheckInput,
  output: Output,
): string | undefined {
  if (output.format === 'json') return undefined;
  const { columns } = textOptions(given, reportStream(output));
  const isShort = isBrief(result.model.protocol, given);
  if (isShort && result.verdict !== 'violated') {
    const next = howToBreak(result, given);
    if (next === undefined) return undefined;
    // The command stays on one line, to be pasted.
    const line = `Now break it: ${next}`;
    return line.length <= columns ? line : `Now break it:\n  ${next}`;
  }
  const { worst } = result;
  const shown = isShort && worst !== undefined ? { ...result, properties: [worst] } : result;
  const { format, folder } = output;
  // Drop `--format` and `--theme`, because the suggested commands print a different kind of output.
  const argv = argvWithout(given, result.model.protocol, ['format', 'theme']);
  const hint = replayHint(shown, {
    argv,
    folder,
    spec: given.argument,
    offersPage: format === 'text',
  });
  return hint && `\n${hint}`;
}

/**
 * The command that checks the protocol's first mutation. Undefined unless the protocol holds and
 * has a mutation.
 */
function howToBreak({ verdict, model }: ExplainedCheck, given: CheckInput): string | undefined {
  const [mutation] = Object.keys(model.protocol.mutations);
  const isWhole = verdict === 'holds' && model.mutation === undefined;
  if (!isWhole || mutation === undefined) return undefined;
  const command = isNpmStart(given) ? 'npm start --' : `npx faultline check ${given.argument}`;
  return `${command} --mutation ${mutation}`;
}

function isNpmStart({ argv }: CheckInput): boolean {
  return process.env.npm_lifecycle_event === 'start' && argv.length <= 2;
}

/** The command line that repeats this check for a single property. */
function weaknessCommand({ model }: ExplainedCheck, given: CheckInput, property: string): string {
  const only = flagFor('only', model.protocol.parameters);
  if (isNpmStart(given)) return `npm start -- ${only} ${property}`;
  // These options only make sense for a check of all properties.
  const left = [
    'only',
    'checkpoint',
    'resume',
    'cluster',
    'job',
    'shards',
    'clusterShards',
  ] as const;
  const names = left.filter((name) => given.written[name] !== undefined);
  return inShell([...argvWithout(given, model.protocol, names), only, property]);
}

/** The words of the command line without some options and their values. */
function argvWithout(
  { argv }: CheckInput,
  { parameters }: Protocol,
  names: readonly string[],
): readonly string[] {
  const flags = names.map((name) => flagFor(name, parameters));
  const withValue = flags.filter((_, at) => names[at] !== 'resume');
  return argv
    .filter(
      (word, at) => !flags.includes(word.split('=')[0]!) && !withValue.includes(argv[at - 1]!),
    )
    .map(withoutPassword);
}

/** Prints how to continue a check that has ended early. */
function sayHowToContinue(
  result: ExplainedCheck,
  saves: FinishedCheck['saves'],
  stream: NodeJS.WriteStream,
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
    result.growth.length === 0 &&
    !result.doubts.some(({ kind }) => kind === 'large data') &&
    result.bound === undefined &&
    search === 'breadth-first' &&
    symmetry === 1 &&
    result.symbolic === undefined &&
    !(obsolete?.kind === 'dropped' && obsolete.isInferred === true)
  ) {
    writeLine(stream, '\nWith --checkpoint <folder>, a check can continue on a larger machine.');
  }
}

/**
 * Other searches are only suggested after this many states. A smaller search was cut short on
 * purpose.
 */
const largeStatesMin = 10_000;

/**
 * After an unfinished search, prints the flags that have ruled out other search strategies, one of
 * which might have finished.
 */
function sayWhatElseMayFinish(
  { isExplored, ending, distinctStates, model }: ExplainedCheck,
  { alone }: SearchChoice,
  stream: NodeJS.WriteStream,
): void {
  const isCutShort = !isExplored && ending !== 'stopped' && distinctStates >= largeStatesMin;
  if (!isCutShort || alone.length === 0 || model.processes.length < 2) return;
  const flags = alone.map((mode) =>
    mode === 'statesMax' ? 'this limit' : modeFlag(mode, model.protocol.parameters),
  );
  const text = `Without ${flags.join(' and ')}, several searches take turns, and one of them may finish.`;
  writeLine(stream, `\n${wrap(text, textOptions(undefined, stream).columns).join('\n')}`);
}

/** How to continue a check from its checkpoint. Undefined if it is decided. */
function continuation({ ending, frontier, aging, isExplored }: ExplainedCheck): string | undefined {
  // Only the search with the default limit on ticks is checkpointed, and that search has finished.
  // The later search over all time can't be resumed.
  if (aging !== undefined && isExplored && frontier === 0) return undefined;
  const repeat = 'run the same command with --resume';
  if (ending === 'statesMax') return `${repeat} and a higher --states-max`;
  if (ending === 'complete' && frontier > 0) return `${repeat} and a higher --depth-max`;
  return ending === 'complete' || ending === 'stopped' ? undefined : repeat;
}

/** Prints a line. */
export function writeLine(stream: NodeJS.WriteStream, text: string): void {
  writeOut(`${text}\n`, stream);
}
