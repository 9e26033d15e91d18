import { once } from 'node:events';
import * as fs from 'node:fs';
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { FaultlineError } from '../base/errors.ts';
import { readTextFile } from './load/read-text-file.ts';
import type { Theme } from '../report/pictures/svg.ts';
import { grouped, jsonText, shellWord, type Text } from '../report/text-layout.ts';
import {
  isExchangeFormat,
  traceFormatNames,
  traceFormats,
  type TraceFormat,
  type TraceFormatDeclaration,
} from '../report/pictures/trace-formats.ts';
import { backUpJson, firstFreeName, makeFolders, replaceFile } from '../report/write-files.ts';
import { replayTrace, traceFromJson } from '../traces/files/replay.ts';
import { isEarlierTrace, traceToJson } from '../traces/files/trace-file.ts';
import type { Trace } from '../engine/verdict/trace.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { worstViolation, type PropertyResult } from '../engine/verdict/verdict.ts';
import { labHint } from './lab/link.ts';
import { flagFor, type CommandInput } from './options/options.ts';
import { onCommandFiles, writing } from './load/guard.ts';
import { isSpecName } from './load/specs.ts';
import { writeOut } from './terminal.ts';
import type { CheckResult } from '../check/result.ts';

/** The result of a check or of random walks. */
type Established = Pick<CheckResult, 'model' | 'properties'>;

/**
 * Creates the folder for traces before a long check, so that the check isn't wasted if this fails.
 *
 * @throws FaultlineError `FL604` if it can't be created or written to.
 */
export function makeFolder(folder: string | undefined): void {
  if (folder === undefined) return;
  writing(folder, () => {
    makeFolders(folder, { dirname, existsSync, mkdirSync, statSync });
    accessSync(folder, constants.W_OK);
  });
}

/** Where to save traces, and how they refer to their spec. */
export interface Saving {
  /** Made by {@link makeFolder}. Undefined if no traces are saved. */
  readonly folder: string | undefined;
  /** An additional format for another program. */
  readonly format?: TraceFormat | undefined;
  /** The theme of pictures. */
  readonly theme?: Theme | undefined;
  readonly spec: string;
}

/**
 * Saves each counterexample and witness of a check as a file. Traces that are too long for another
 * program's format are saved only as JSON.
 *
 * @throws FaultlineError `FL604` if a file can't be written.
 */
export async function saveTraces(
  result: Established,
  { folder, format = 'json', theme, spec }: Saving,
): Promise<void> {
  if (folder === undefined) return;
  for (const property of result.properties) {
    const { trace } = property;
    if (trace === undefined) continue;
    const about = { spec, property };
    const path = firstFreeName(tracePath(folder, spec, result, property), (name) => {
      const present = textToReplace(`${name}.json`);
      return present === undefined || isEarlierTrace(present, traceToJson(trace, about));
    });
    writing(`${path}.json`, () => {
      const copy = backUpJson(
        `${path}.json`,
        () => [...jsonText(traceToJson(trace, about))].join(''),
        fs,
      );
      if (copy !== undefined)
        writeOut(`The previous trace is kept as "${copy}".\n`, process.stderr);
    });
    writeText(`${path}.json`, await traceFormats.json.write(trace, about));
    savedAt.set(trace, `${path}.json`);
    if (!isExchangeFormat(format) || tooLong(format, trace.steps.length) !== undefined) continue;
    const { extension, write } = traceFormats[format];
    await saveExport(path, extension, await write(trace, about, { theme }));
  }
}

/** The file in which each trace has been saved. */
const savedAt = new WeakMap<Trace, string>();

/** The text that writing to a path would replace. Undefined if there is no such file. */
function textToReplace(path: string): string | undefined {
  return existsSync(path) && statSync(path).isFile() ? readFileSync(path, 'utf8') : undefined;
}

/**
 * Saves a picture or a page beside its trace. Users may edit such files, so an existing file is
 * only replaced if its hash shows that Faultline wrote it and it is unchanged.
 */
async function saveExport(path: string, extension: string, content: Text): Promise<void> {
  const { filesManifest, Manifest } = await import('../docgen/manifest.ts');
  const { textHash } = await import('../docgen/text-files.ts');
  const manifest = new Manifest(dirname(path), filesManifest);
  const text = [...chunksOf(content)].join('');
  const hashesFor = (name: string) => [
    textHash(text),
    ...(manifest.hashes.get(`${basename(name)}.${extension}`) ?? []),
  ];
  const free = firstFreeName(path, (name) => {
    const present = textToReplace(`${name}.${extension}`);
    return present === undefined || hashesFor(name).includes(textHash(present));
  });
  const file = `${free}.${extension}`;
  writeText(file, text);
  manifest.hashes.set(basename(file), [textHash(text)]);
  onCommandFiles(() => manifest.save());
  if (free === path) return;
  const note = `"${path}.${extension}" may contain your own work, so the new trace is in "${file}".\n`;
  writeOut(note, process.stderr);
}

/** The result of a command that prints text or JSON, in both forms. */
export interface Report {
  readonly spec: string;
  /** Undefined for text. */
  readonly json: (() => unknown) | undefined;
  readonly text: () => string;
  /** The command line that gives the same result again. By default, the one that was typed. */
  readonly argv?: readonly string[];
}

/**
 * Saves the traces that `--save` asks for, and prints a result with the commands that repeat its
 * violation.
 */
export async function saveAndPrint(
  result: Established,
  given: CommandInput<{ save: string }>,
  { spec, json, text, argv = given.argv }: Report,
): Promise<void> {
  const folder = given.options.save;
  // Print the verdict even if saving the traces fails, and save the traces first in case printing
  // fails.
  try {
    await saveTraces(result, { folder, spec });
  } finally {
    const hint = () => replayHint(result, { argv, folder, spec: given.argument }) ?? [];
    await printText(json ? jsonText(json()) : `${[text()].concat(hint()).join('\n\n')}\n`);
  }
}

/**
 * Lists the commands that reproduce a violation, and the link to it. Each command is one line,
 * however long, because people paste it into any shell.
 *
 * @param given - The command line, the folder with the saved traces, if any, and the spec as the
 *   user typed it.
 * @returns Undefined if nothing is violated.
 */
export function replayHint(
  result: Established,
  given: {
    readonly argv: readonly string[];
    readonly folder: string | undefined;
    readonly spec: string;
    /** Whether to offer the same command with `--format html`. */
    readonly offersPage?: boolean;
  },
): string | undefined {
  const property = worstViolation(result);
  if (property?.trace === undefined) return undefined;
  const { argv, folder, spec } = given;
  const { parameters } = result.model.protocol;
  const violated = result.properties.filter(
    ({ verdict, trace }) => verdict === 'violated' && trace !== undefined,
  );
  const inLab = labHint(violated, spec);
  const commands =
    folder === undefined
      ? [
          'To replay or share it, save it:',
          `  ${inShell([...argv, flagFor('save', parameters), 'traces'])}`,
          ...(given.offersPage === true
            ? [
                'Or write one file that plays it:',
                `  ${inShell([...argv, flagFor('format', parameters), 'html'])} > bug.html`,
              ]
            : []),
        ]
      : replayCommands(
          savedAt.get(property.trace) ?? `${tracePath(folder, spec, result, property)}.json`,
        );
  return [...commands, ...(inLab === undefined ? [] : [inLab])].join('\n');
}

function replayCommands(trace: string): readonly string[] {
  const replay = inShell(['replay', trace]);
  return [
    'To replay it:',
    `  ${replay}`,
    'To share it, write a page that plays it:',
    `  ${replay} --format html > bug.html`,
  ];
}

/** A command of Faultline, to be pasted into a shell. */
export function inShell(argv: readonly string[]): string {
  return ['npx', 'faultline', ...argv].map(shellWord).join(' ');
}

/**
 * The path of a saved trace, without an extension. If another spec with the same protocol id
 * already has a trace there, the name of this spec's file is added.
 */
function tracePath(
  folder: string,
  spec: string,
  { model: { protocol, mutation } }: Established,
  { name }: PropertyResult,
): string {
  const parts = [protocol.id, mutation, name].filter((part) => part !== undefined);
  const path = join(folder, parts.join('.'));
  const other = specOfTrace(`${path}.json`);
  const isFree = other === undefined || resolve(other) === resolve(spec) || !isSpecName(other);
  if (isFree) return path;
  const variant = basename(spec)
    .replace(/\.\w+(?=#|$)/, '')
    .replace('#', '-');
  return join(folder, [variant, ...parts].join('.'));
}

/** The `spec` field of an existing trace file. That field comes early in the file. */
function specOfTrace(path: string): string | undefined {
  if (!existsSync(path) || !statSync(path).isFile()) return undefined;
  const [, text] = /^ {2}"spec": (".*"),$/m.exec(startOf(path)) ?? [];
  return text === undefined ? undefined : (JSON.parse(text) as string);
}

function startOf(path: string): string {
  const start = Buffer.alloc(4096);
  const file = openSync(path, 'r');
  try {
    return start.toString('utf8', 0, readSync(file, start));
  } finally {
    closeSync(file);
  }
}

/**
 * The requested format: `--format`, or one of its short forms `--json` and `--mermaid`.
 *
 * @throws FaultlineError `FL601` for two different formats.
 */
export function traceFormatOf(
  given: CommandInput<{ format: TraceFormat; json: boolean; mermaid: boolean }>,
): TraceFormat {
  const chosen = (['json', 'mermaid'] as const).filter((name) => given.options[name] === true);
  const format = given.options.format;
  const asked = new Map<TraceFormat, string>(chosen.map((name) => [name, `--${name}`]));
  if (format !== undefined && !asked.has(format)) {
    asked.set(format, `--format ${format}`);
  }
  const [only = 'text', ...more] = asked.keys();
  if (more.length === 0) return only;
  throw new FaultlineError(
    'FL601',
    `${[...asked.values()].join(' and ')} cannot be combined.`,
    'choose one of them.',
  );
}

/**
 * Explains why a trace is too long for a format.
 *
 * @returns Undefined if it isn't.
 */
export function tooLong(format: TraceFormat, steps: number): FaultlineError | undefined {
  const { stepsMax = Infinity }: TraceFormatDeclaration = traceFormats[format];
  if (steps <= stepsMax) return undefined;
  const others = traceFormatNames.filter((name) => !('stepsMax' in traceFormats[name]));
  return new FaultlineError(
    'FL601',
    `The trace has ${grouped(steps)} steps, but --format ${format} allows at most ${grouped(stepsMax)}.`,
    `use one of the formats without a limit: ${others.join(', ')}.`,
  );
}

/**
 * The theme of a picture. By default, it follows the reader's system.
 *
 * @param format - The requested format. Only svg has a theme.
 * @throws FaultlineError `FL601` for an unknown theme, or for a theme with another format.
 */
export function themeOf(given: CommandInput<{ theme: Theme }>, format: string): Theme {
  const theme = given.options.theme ?? 'auto';
  if (given.written.theme === undefined || format === 'svg') return theme;
  throw new FaultlineError(
    'FL601',
    `--theme is only for pictures, but the format is ${format}.`,
    'add --format svg, or leave it out.',
  );
}

/**
 * Reads a trace file, and replays it.
 *
 * @throws FaultlineError `FL604` if it can't be read, `FL501` to `FL503` if it isn't a trace of
 *   this protocol.
 */
export function savedTrace(path: string, protocol: Protocol): Promise<Trace> {
  return aboutFile(path, async () => replayTrace(protocol, await traceFromJson(readText(path))));
}

/** Adds the file name to an error. */
export async function aboutFile<Value>(
  path: string,
  read: () => Value | Promise<Value>,
): Promise<Value> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof FaultlineError) || !error.code.startsWith('FL5')) throw error;
    const { code, problem, fix } = error;
    throw new FaultlineError(code, `${path}: ${problem}`, fix, { cause: error });
  }
}

/**
 * Reads the text of a trace file.
 *
 * @throws FaultlineError `FL604` if it can't be read.
 */
export function readText(path: string): string {
  try {
    return readTextFile(path);
  } catch (error) {
    const { message } = error as Error;
    throw new FaultlineError(
      'FL604',
      `The trace file "${path}" cannot be read: ${message}.`,
      'check the path; `npx faultline check <spec> --save <folder>` writes traces.',
      { cause: error },
    );
  }
}

/**
 * The number of characters per write. Writing each line separately would take longer than
 * everything else.
 */
const chunkLength = 2 ** 16;

/**
 * Prints a text. It waits for a slow reader, so that memory doesn't grow with the output.
 *
 * @param stream - Default: standard output.
 */
export async function printText(
  text: Text,
  stream: NodeJS.WritableStream = process.stdout,
): Promise<void> {
  for (const chunk of chunksOf(text)) if (!writeOut(chunk, stream)) await once(stream, 'drain');
}

/**
 * Writes a text to a file atomically.
 *
 * @throws FaultlineError `FL604` if the file can't be written.
 */
export function writeText(path: string, text: Text): void {
  writing(path, () => replaceFile(path, chunksOf(text), fs));
}

function* chunksOf(text: Text): Iterable<string> {
  let chunk = '';
  for (const part of typeof text === 'string' ? [text] : text) {
    chunk += part;
    if (chunk.length < chunkLength) continue;
    yield chunk;
    chunk = '';
  }
  if (chunk !== '') yield chunk;
}
