import { closeSync, createReadStream, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream';
import { createBrotliDecompress, createGunzip } from 'node:zlib';
import { FaultlineError } from '../base/errors.ts';
import { isMisreadUtf16 } from '../report/decode-text.ts';
import { shellWord } from '../report/text-layout.ts';
import type { LoggedEvent } from '../traces/logs/logged-event.ts';
import { arrayElements, eventLengthMax, startsArray, type EventText } from './log-array.ts';
import { splitLogLine } from './log-lines.ts';

/** Logs, and the files beside them that aren't read. */
export interface LogFiles {
  readonly files: readonly string[];
  readonly leftOut: readonly string[];
}

/**
 * A log, perhaps rotated by number or date, and compressed: `app.log.2.gz`, `app-2026-12-21.log`,
 * `app.log-20261221`.
 */
const logName =
  /\.(?:ndjson|jsonl|log)(?:[-._](?:old|\d[-\d._:tz]*))?(?:\.(?:gz|br|zstd?|xz|bz2|zip|lz4))?$/i;

/**
 * Matches the name of a log service's JSON export. If there are other logs, such a file is more
 * likely a configuration or a copy.
 */
const exportName = /\.json(?:\.(?:gz|br|zstd?|xz|bz2|zip|lz4))?$/i;

/** The end of the name of a log that has to be decompressed first. */
const unreadableEnd = /\.(?:zstd?|xz|bz2|zip|lz4)$/i;

/**
 * A log file, or all logs of a folder.
 *
 * @throws FaultlineError `FL604` if there is none.
 */
export function logFilesAt(path: string): LogFiles {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) {
    throw new FaultlineError('FL604', `There is no log "${path}".`, 'check the path.');
  }
  if (stats.isFile()) {
    const own = basename(path);
    const isOlder = (name: string) => name.startsWith(own) && name !== own && logName.test(name);
    return { files: [path], leftOut: readdirSync(dirname(path)).filter(isOlder).sort() };
  }
  if (!stats.isDirectory()) {
    // Logs are read twice, and a pipe gives its text only once.
    throw new FaultlineError('FL604', `"${path}" isn't a file.`, 'save the log to a file first.');
  }
  const names = readdirSync(path).sort();
  const hasPlainCopy = (name: string) =>
    unreadableEnd.test(name) && names.includes(name.replace(unreadableEnd, ''));
  for (const pattern of [logName, exportName]) {
    const logs = names.filter(
      (name) => pattern.test(name) && !hasPlainCopy(name) && statSync(join(path, name)).isFile(),
    );
    if (logs.length === 0) continue;
    return {
      files: logs.map((name) => join(path, name)),
      leftOut: names.filter((name) => !logs.includes(name)),
    };
  }
  throw new FaultlineError(
    'FL604',
    `The folder "${path}" has no files named *.ndjson, *.jsonl, *.log or *.json.`,
    'give your log files one of these extensions.',
  );
}

/** An event, and where it is. */
export interface LogEntry {
  readonly event: LoggedEvent;
  readonly place: EventText['place'];
}

/** What a first reading of the logs finds. */
export interface LogOverview {
  /**
   * The log files, grouped into series that continue each other, such as rotated logs. Each series
   * has its oldest file first.
   */
  readonly series: readonly (readonly string[])[];
  readonly kinds: ReadonlySet<LoggedEvent['kind']>;
  readonly processes: ReadonlySet<string>;
  /** The places of lines that a crash has cut off. */
  readonly cutLines: readonly string[];
  /**
   * The compressed files that end early, or have more data after the end of the compressed part.
   */
  readonly cutFiles: readonly string[];
  readonly emptyFiles: readonly string[];
}

/**
 * Callbacks for truncated input: `line` gets the place of a truncated line, and `file` is called
 * for truncated compressed data.
 */
interface OnCut {
  readonly line?: (place: string) => void;
  readonly file?: () => void;
}

/**
 * Reads all logs, and groups them into series. Files with events of the same process belong to one
 * series.
 *
 * @throws FaultlineError `FL705` for an invalid line or a file that is cut off before its first
 *   event, `FL604` for a file that can't be read.
 */
export async function overviewOf(files: readonly string[]): Promise<LogOverview> {
  const kinds = new Set<LoggedEvent['kind']>();
  const processes = new Set<string>();
  const cutLines: string[] = [];
  const cutFiles: string[] = [];
  const emptyFiles: string[] = [];
  let series: { readonly files: readonly DatedFile[]; readonly of: ReadonlySet<string> }[] = [];
  for (const file of files) {
    const of = new Set<string>();
    let time: number | undefined;
    let isEmpty = true;
    const cutCount = cutLines.length + cutFiles.length;
    const onCut: OnCut = { line: (place) => cutLines.push(place), file: () => cutFiles.push(file) };
    for await (const { event } of entriesOf(file, onCut)) {
      isEmpty = false;
      kinds.add(event.kind);
      processes.add(event.process);
      // A `crashed` event doesn't show which process wrote this file, because another program may
      // have logged it.
      if (event.kind !== 'crashed') of.add(event.process);
      time ??= timeOf(event);
    }
    if (isEmpty && cutLines.length + cutFiles.length > cutCount) {
      throw new FaultlineError(
        'FL705',
        `The log "${file}" is cut off before the end of its first event.`,
        'copy the whole file again, or remove it to check the other logs.',
      );
    }
    if (isEmpty) {
      emptyFiles.push(file);
      continue;
    }
    const continued = series.filter((one) => [...of].some((process) => one.of.has(process)));
    series = [
      ...series.filter((one) => !continued.includes(one)),
      {
        files: [...continued.flatMap((one) => one.files), { file, time }],
        of: new Set([...of, ...continued.flatMap((one) => [...one.of])]),
      },
    ];
  }
  const ordered = series.map((one) => inOrder(one.files));
  return { series: ordered, kinds, processes, cutLines, cutFiles, emptyFiles };
}

interface DatedFile {
  readonly file: string;
  /** The time of the file's first event, if its events have times. */
  readonly time: number | undefined;
}

/** Puts files that continue each other in order: by the time of their events, or by their names. */
function inOrder(files: readonly DatedFile[]): readonly string[] {
  const hasTimes = files.every(({ time }) => time !== undefined);
  return files
    .toSorted((one, other) =>
      hasTimes ? one.time! - other.time! : compareNames(basename(one.file), basename(other.file)),
    )
    .map(({ file }) => file);
}

/**
 * Orders the names of rotated logs, oldest first: by date, and then by descending number. A name
 * with neither is the newest.
 */
function compareNames(one: string, other: string): number {
  const left = rotationOf(one);
  const right = rotationOf(other);
  if (left.date !== right.date) return left.date < right.date ? -1 : 1;
  if (left.number !== right.number) return right.number - left.number;
  return one < other ? -1 : 1;
}

function rotationOf(name: string): { readonly date: string; readonly number: number } {
  const date = /\d{4}-?\d\d-?\d\d(?:[-_t.]?\d\d[-:.]?\d\d(?:[-:.]?\d\d)?)?/i.exec(name)?.[0];
  const rest = date === undefined ? name : name.replace(date, '');
  const number = /\.(?:ndjson|jsonl|log)[-._](\d+)/i.exec(rest)?.[1];
  const isOld = /\.old(?:\.\w+)?$/i.test(name);
  return {
    date: date?.replaceAll(/\D/g, '').padEnd(14, '0') ?? 'the newest',
    number: number === undefined ? Number(isOld) : Number(number) + 1,
  };
}

/** The usual names for the time of an event. */
const timeFields = ['at', 'time', 'timestamp', 'ts', '@timestamp'];

function timeOf(event: object): number | undefined {
  const fields = event as Readonly<Record<string, unknown>>;
  const value = timeFields.map((name) => fields[name]).find((one) => one !== undefined);
  const time = typeof value === 'string' ? Date.parse(value) : value;
  return typeof time === 'number' && Number.isFinite(time) ? time : undefined;
}

/**
 * Reads the events of several series of log files. It alternates between the series line by line,
 * because their clocks may differ.
 */
export async function* readLogEvents(
  series: readonly (readonly string[])[],
): AsyncGenerator<LogEntry> {
  let open = series.map((files) => inTurn(files));
  while (open.length > 0) {
    const left: typeof open = [];
    for (const entries of open) {
      const next = await entries.next();
      if (next.done === true) continue;
      yield next.value;
      left.push(entries);
    }
    open = left;
  }
}

async function* inTurn(files: readonly string[]): AsyncGenerator<LogEntry> {
  for (const file of files) yield* entriesOf(file, {});
}

async function* entriesOf(file: string, onCut: OnCut): AsyncGenerator<LogEntry> {
  const rest = chunksOf(file, onCut);
  let head = '';
  for (let signCount = 0; signCount < 3;) {
    const next = await rest.next();
    if (next.done === true) break;
    head += next.value;
    signCount += next.value.replaceAll(/\s/g, '').length;
  }
  async function* chunks() {
    yield head;
    yield* rest;
  }
  const texts = startsArray(head)
    ? arrayElements(file, chunks())
    : lineValues(file, chunks(), onCut);
  try {
    if (isMisreadUtf16(head)) {
      throw new FaultlineError(
        'FL604',
        `The log "${file}" is in UTF-16.`,
        'save the file as UTF-8.',
      );
    }
    for await (const { json, place } of texts) yield { event: eventIn(json, place), place };
  } finally {
    // Close the file, which an error in its first chunks would otherwise leave open.
    await rest.return(undefined);
  }
}

async function* lineValues(
  file: string,
  chunks: AsyncIterable<string>,
  onCut: OnCut,
): AsyncGenerator<EventText> {
  let line = 0;
  for await (const { text, isEnded } of linesOf(file, chunks)) {
    line += 1;
    const place = `${file}:${line}`;
    // After a power failure, some file systems leave zeros.
    const plain = text.replaceAll('\0', '').trim();
    if (plain === '') continue;
    const { values, cut, hasText } = splitLogLine(plain);
    if (hasText || (cut === 'end' && isEnded)) throw notJson(plain, file, place);
    if (cut !== undefined) onCut.line?.(place);
    for (const json of values) yield { json, place };
  }
}

function notJson(line: string, file: string, place: string): FaultlineError {
  const start = line.indexOf('{');
  if (start <= 0 || splitLogLine(line.slice(start)).values.length === 0) {
    return invalidLine(place, 'this is not JSON');
  }
  const read = /\.gz$/i.test(file) ? 'gunzip -c' : /\.br$/i.test(file) ? 'brotli -dc' : 'cat';
  return new FaultlineError(
    'FL705',
    `${place}: there is text before the event: ${JSON.stringify(line.slice(0, start).slice(0, 60))}.`,
    `remove it from each line, and validate the copy:\n    ${read} ${shellWord(file)} | sed 's/^[^{]*//' > events.ndjson`,
  );
}

interface Line {
  readonly text: string;
  /** False for a last line without a line end, which may be incomplete. */
  readonly isEnded: boolean;
}

/** The lines of a file. `readline` would also end them at U+2028, which JSON may contain. */
async function* linesOf(file: string, chunks: AsyncIterable<string>): AsyncGenerator<Line> {
  let rest = '';
  for await (const text of chunks) {
    // Only the new text is searched: a log without line ends is one long line.
    const lines = text.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    if (rest.length > eventLengthMax) throw tooLong(file);
    for (const line of lines) yield { text: line, isEnded: true };
  }
  yield { text: rest, isEnded: false };
}

async function* chunksOf(file: string, onCut: OnCut): AsyncGenerator<string> {
  try {
    const decoder = new TextDecoder();
    for await (const bytes of bytesOf(file, onCut)) yield decoder.decode(bytes, { stream: true });
    yield decoder.decode();
  } catch (error) {
    throw unreadable(file, error);
  }
}

function tooLong(file: string): FaultlineError {
  return new FaultlineError(
    'FL705',
    `The log "${file}" has a line of more than 128 million characters.`,
    'write each event on a line of its own, and leave out large fields that the protocol does not have.',
  );
}

/**
 * The first bytes of compressed files that can't be read here, and the commands that decompress
 * them.
 */
const compressed = [
  { start: '28b52ffd', command: 'unzstd' },
  { start: 'fd377a58', command: 'unxz' },
  { start: '425a68', command: 'bunzip2' },
  { start: '504b0304', command: 'unzip' },
  { start: '04224d18', command: 'unlz4' },
];

async function* bytesOf(file: string, onCut: OnCut): AsyncGenerator<Uint8Array> {
  const start = startOf(file);
  const other = compressed.find((one) => start.startsWith(one.start));
  if (other !== undefined) {
    throw new FaultlineError(
      'FL604',
      `The log "${file}" is compressed in a way that Faultline can't read.`,
      `decompress it: ${other.command} ${file}.`,
    );
  }
  const isGzip = start.startsWith('1f8b');
  if (!isGzip && !/\.br$/i.test(file)) {
    yield* createReadStream(file);
    return;
  }
  const decompressor = isGzip ? createGunzip() : createBrotliDecompress();
  try {
    yield* pipeline(createReadStream(file), decompressor, () => undefined);
  } catch (error) {
    // `Z_BUF_ERROR` only means that the file ends early, because the program that compressed it was
    // stopped.
    if ((error as NodeJS.ErrnoException).code !== 'Z_BUF_ERROR') throw error;
    return onCut.file?.();
  }
  // Node stops without an error at zeros after a gzip stream, and at anything after a Brotli
  // stream.
  for await (const rest of createReadStream(file, { start: decompressor.bytesWritten })) {
    if ((rest as Buffer).some((byte) => byte !== 0)) return onCut.file?.();
  }
}

function startOf(file: string): string {
  const bytes = Buffer.alloc(4);
  try {
    const opened = openSync(file, 'r');
    try {
      return bytes.toString('hex', 0, readSync(opened, bytes));
    } finally {
      closeSync(opened);
    }
  } catch (error) {
    throw unreadable(file, error);
  }
}

function unreadable(file: string, error: unknown): FaultlineError {
  if (error instanceof FaultlineError) return error;
  return new FaultlineError(
    'FL604',
    `The log "${file}" cannot be read: ${(error as Error).message}.`,
    'check the file, and whether you may read it.',
    { cause: error },
  );
}

const fields = {
  started: undefined,
  crashed: undefined,
  received: 'message',
  sent: 'message',
  stimulus: 'event',
  observed: 'event',
  timer: 'timer',
} as const satisfies Record<LoggedEvent['kind'], string | undefined>;

function invalidLine(place: string, why: string): FaultlineError {
  return new FaultlineError(
    'FL705',
    `${place}: ${why}.`,
    'write each event as JSON on a line: {"kind":"received","process":"server1","message":{"type":"vote","from":"server2"}}.',
  );
}

/** Reads an event from valid JSON. Unknown fields are ignored. */
function eventIn(text: string, place: string): LoggedEvent {
  const refuseLine = (why: string): never => {
    throw invalidLine(place, why);
  };
  const value: unknown = JSON.parse(text);
  const { kind, process, ...rest } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof kind !== 'string' || !Object.hasOwn(fields, kind)) {
    return refuseLine(
      `the kind ${JSON.stringify(kind)} is none of ${Object.keys(fields).join(', ')}`,
    );
  }
  if (typeof process !== 'string') return refuseLine('the event has no "process"');
  const field = fields[kind as LoggedEvent['kind']];
  const data = field === undefined ? undefined : rest[field];
  const isData =
    field === 'timer'
      ? typeof data === 'string'
      : typeof (data as { type?: unknown } | undefined)?.type === 'string';
  if (field !== undefined && !isData) return refuseLine(`the event has no "${field}"`);
  return value as LoggedEvent;
}
