import { existsSync } from 'node:fs';
import { FaultlineError } from '../../base/errors.ts';
import { nearest } from '../../protocol/nearest.ts';
import { counted, jsonText, onOneLine, wrap } from '../../report/text-layout.ts';
import { traceFormats, type TraceFormat } from '../../report/pictures/trace-formats.ts';
import { earlierServerNotes } from '../../traces/files/earlier-servers.ts';
import { linkIn, unreadStep, type Link } from '../../traces/files/link.ts';
import { replayItf } from '../../traces/files/replay-itf.ts';
import { anyTraceFromJson, replayTrace } from '../../traces/files/replay.ts';
import { isTrapUnproven, upToViolation } from '../../traces/files/passed-violation.ts';
import {
  traceToJson,
  type AboutTrace,
  type ItfTrace,
  type TraceFile,
} from '../../traces/files/trace-file.ts';
import { traceOfLink } from '../../traces/files/trace-link.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import { findSpec, type FoundSpec } from '../load/specs.ts';
import { findOtherOption, writtenOption, type CommandRun } from '../options/options.ts';
import { exitCodes } from '../exit.ts';
import { textOptions, writeOut } from '../terminal.ts';
import { aboutFile, printText, readText, themeOf, tooLong, traceFormatOf } from '../trace-files.ts';
import type { ReplayInput } from './replay-options.ts';

/** A replayed trace, and the property that it violates or witnesses. */
interface Replayed {
  readonly trace: Trace;
  readonly about: AboutTrace;
  /** What the replay has covered and left out, as sentences. */
  readonly notes: readonly string[];
  /**
   * Whether the replay has compared nothing, because the trace's states differ only in variables
   * that the model lacks.
   */
  readonly isEmpty?: boolean;
  /**
   * For a trace of another tool: the number of its states, and its variables that name nothing in
   * the model.
   */
  readonly matched?: ReplayJson['matched'];
}

/** The replayed trace, as a trace file. */
interface ReplayJson extends TraceFile {
  /** What was compared with the spec. Present only for a trace that another tool has written. */
  readonly matched?: {
    /** The number of states in the other tool's trace. */
    readonly states: number;
    /** The variables of that trace that weren't compared. */
    readonly notCompared: readonly string[];
  };
}

/** `faultline replay`. */
export const replayCommand: CommandRun<ReplayInput> = async (given) => {
  const format = traceFormatOf(given);
  const theme = themeOf(given, format);
  const link = linkOf(given.argument);
  requireFits(format, link?.choices.length ?? 0);
  const replayed =
    link === undefined ? await replayFile(given, format) : await replayLink(given, link);
  const { trace, about, isEmpty = false, matched } = replayed;
  const notes = [...replayed.notes, ...earlierServerNotes(trace.model)];
  const text = textOptions(given);
  if (format === 'json' && matched !== undefined) {
    const json: ReplayJson = { ...traceToJson(trace, about), matched };
    await printText(jsonText(json));
  } else {
    await printText(await traceFormats[format].write(trace, about, { theme, text }));
    const lines = notes.flatMap((note) => wrap(onOneLine(note), text.columns)).join('\n');
    // With another format, stdout is for a file or another program, so the notes don't go there.
    if (lines !== '' && format === 'text') writeOut(`\n${lines}\n`);
    else if (lines !== '') writeOut(`${lines}\n`, process.stderr);
  }
  if (about.property?.verdict === 'violated') return exitCodes.violated;
  return isEmpty ? exitCodes.unknown : exitCodes.holds;
};

/**
 * Replays a run that names no property. If the run passes through a violation, it is cut off there.
 */
function checkedRun(whole: Trace, spec: string): Replayed {
  const passed = upToViolation(whole);
  if (passed === undefined) return { trace: whole, about: { spec }, notes: [] };
  const { trace, violated } = passed;
  const rest = whole.steps.length - trace.steps.length;
  return {
    trace,
    about: { spec, property: { ...violated, verdict: 'violated' } },
    notes: rest === 0 ? [] : [`The run goes on for ${counted(rest, 'step')} after the violation.`],
  };
}

/** Rejects a trace that is too long for a format, before replaying it. */
function requireFits(format: TraceFormat, steps: number): void {
  const error = tooLong(format, steps);
  if (error !== undefined) throw error;
}

/** Whether an argument is a link to the lab: it contains `#` and isn't an existing file. */
function linkOf(argument: string): Link | undefined {
  const at = argument.indexOf('#');
  return at < 0 || existsSync(argument) ? undefined : linkIn(argument.slice(at));
}

async function replayLink(given: ReplayInput, link: Link): Promise<Replayed> {
  await refuseChoices(given);
  requireWhole(given.argument);
  const found = await specOf(link.settings.spec, given.options.spec);
  const { spec } = found;
  const { trace, violated } = await replayIn(found, (protocol) => traceOfLink(protocol, link));
  const property = violated && { ...violated, verdict: 'violated' as const };
  const run = property ? { trace, about: { spec, property }, notes: [] } : checkedRun(trace, spec);
  const isEmpty = link.choices.length === 0 && run.about.property === undefined;
  if (!isEmpty && (link.choices.length === 0 || link.check !== undefined)) return run;
  const note = isEmpty
    ? 'Nothing was checked: the link has no steps. If it was cut off, copy the whole link.'
    : 'The link does not end in check digits (k=…). If it was cut off, steps are missing; copy the whole link.';
  return { ...run, notes: [...run.notes, note], isEmpty };
}

async function replayFile(given: ReplayInput, format: TraceFormat): Promise<Replayed> {
  const path = given.argument;
  const file = await aboutFile(path, () => anyTraceFromJson(readText(path)));
  requireFits(format, 'states' in file ? file.states.length - 1 : file.steps.length);
  return 'states' in file ? await replayForeign(given, file) : await replayOwn(given, file);
}

/** Rejects a link that cannot be read completely, because the rest may not show the violation. */
function requireWhole(argument: string): void {
  const unread = unreadStep(argument.slice(argument.indexOf('#')));
  if (unread !== undefined) throw new FaultlineError('FL503', unread, 'copy the whole link again.');
}

/** Replays a trace written by Faultline, which contains its model. */
async function replayOwn(given: ReplayInput, file: TraceFile): Promise<Replayed> {
  await refuseChoices(given);
  const found = await specOf(file.spec, given.options.spec);
  const { spec } = found;
  const trace = await replayIn(found, (protocol) =>
    aboutFile(given.argument, () => replayTrace(protocol, file)),
  );
  const { property, verdict } = file;
  if (property === null || verdict === null) return checkedRun(trace, spec);
  if (isTrapUnproven(trace, property.name)) {
    const note = `Unknown. A limited search from the last state doesn't find the goal of ${property.name}, but it may be farther away.`;
    return { trace, about: { spec }, notes: [note], isEmpty: true };
  }
  return { trace, about: { spec, property: { ...property, verdict } }, notes: [] };
}

/** Replays a trace from another tool by finding the steps between its states. */
async function replayForeign(typed: ReplayInput, itf: ItfTrace): Promise<Replayed> {
  const named = typed.options.spec;
  if (named === undefined) {
    throw new FaultlineError(
      'FL601',
      `The trace "${typed.argument}" was not written by Faultline and does not name its spec.`,
      'add --spec <spec>, and choose size, parameters and faults as for `check`.',
    );
  }
  const open = await openSpec(typed, named);
  const { found, given } = open;
  const hiddenSteps = given.options.hiddenSteps;
  const choices = await modelChoices(open);
  const { trace, violated, notCompared, comparable } = await aboutFile(given.argument, () =>
    replayItf(found.protocol, itf, { ...choices, hiddenSteps }),
  );
  const property = violated && { ...violated, verdict: 'violated' as const };
  const { length } = itf.states;
  // The trace's states differ only in variables that weren't compared with the model, so the replay
  // shows nothing.
  const isEmpty = violated === undefined && trace.steps.length === 0 && !isConstant(itf);
  const ignored = notCompared.map((name) => {
    const meant = nearest(name.slice(name.lastIndexOf(':') + 1), comparable);
    return meant === undefined ? name : `${name} (did you mean "${meant}"?)`;
  });
  const steps = violated === undefined ? ` in ${counted(trace.steps.length, 'step')}` : '';
  const notes = [
    `Matched ${counted(length, 'state')} of the trace${steps}.`,
    ...(ignored.length === 0 ? [] : [`Not compared: ${ignored.join(', ')}.`]),
    ...(isEmpty ? ['Nothing was checked: none of the compared variables ever changes.'] : []),
  ];
  const matched = { states: length, notCompared };
  return { trace, about: { spec: found.spec, property }, notes, isEmpty, matched };
}

function isConstant({ states }: ItfTrace): boolean {
  return new Set(states.map(({ '#meta': _meta, ...given }) => JSON.stringify(given))).size <= 1;
}

/** Rejects options that the trace already determines. */
async function refuseChoices(given: ReplayInput): Promise<void> {
  const plain = given.withParameters([]);
  const { parameters, argv } = plain;
  const [unknown] = Object.keys(parameters);
  if (unknown !== undefined) {
    const { unknownOption } = await import('../options/unknown-option.ts');
    throw unknownOption(plain, unknown);
  }
  const chosen = findOtherOption(plain, ownOptions);
  if (chosen === undefined) return;
  throw new FaultlineError(
    'FL601',
    `The option "${writtenOption(argv, chosen.name)}" is only for traces from other tools. This trace already defines its model.`,
    'remove it, or run `faultline check` with it.',
  );
}

const ownOptions = ['spec', 'format', 'theme', 'json', 'mermaid', 'ascii', 'color'] as const;

/**
 * Replays a trace, and on failure tries again without the machine's TypeScript types. A trace that
 * was saved without a compiler may have generated values that don't fit these types.
 */
async function replayIn<Result>(
  { protocol, spec, notes }: FoundSpec,
  replay: (protocol: FoundSpec['protocol']) => Result | Promise<Result>,
): Promise<Result> {
  try {
    return await replay(protocol);
  } catch (error) {
    if (notes?.types === undefined) throw error;
    return replay((await findSpec(spec, { types: {} })).protocol);
  }
}

async function specOf(known: string, named: string | undefined): Promise<FoundSpec> {
  try {
    return await findSpec(named ?? known);
  } catch (error) {
    const isMissing = error instanceof FaultlineError && error.code === 'FL602';
    if (!isMissing || named !== undefined) throw error;
    throw new FaultlineError(
      'FL602',
      `The spec of the trace, "${known}", cannot be found.`,
      'go to the folder where the trace was saved, or add --spec <spec>.',
      { cause: error },
    );
  }
}
