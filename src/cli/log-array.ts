import { FaultlineError } from '../base/errors.ts';

/** The JSON of an event in a log. */
export interface EventText {
  readonly json: string;
  /** `app.log:7`, or `export.json:31, event 7` in an array. */
  readonly place: string;
}

/**
 * The limit for a line or an event, in characters. Parsing it takes several times its size in
 * memory.
 */
export const eventLengthMax = 128_000_000;

/**
 * The elements of a log that is one JSON array. Only one of them is in memory at a time.
 *
 * @param chunks - The text of the file, for which {@link startsArray} is true.
 * @throws FaultlineError `FL705` if the array is cut off, is followed by more text, or has an
 *   element that is not JSON.
 */
export async function* arrayElements(
  file: string,
  chunks: AsyncIterable<string>,
): AsyncGenerator<EventText> {
  const cursor: Cursor = { line: 1, depth: 0, isInString: false, isEscaped: false };
  let count = 0;
  let isClosed = false;
  /** The element that is being read, with its text from earlier chunks. */
  let open: { json: string; readonly place: string } | undefined;
  for await (const chunk of chunks) {
    let start = 0;
    for (let at = 0; at < chunk.length; at += 1) {
      const character = chunk[at]!;
      const isTopLevel = cursor.depth === 1 && !cursor.isInString;
      advance(cursor, character);
      if (!isTopLevel || character <= ' ') continue;
      if (isClosed) throw textAfterArray(`${file}:${cursor.line}`);
      isClosed = character === ']';
      const isEmptyArray = isClosed && count === 0;
      if (open === undefined && !isEmptyArray) {
        count += 1;
        [open, start] = [{ json: '', place: `${file}:${cursor.line}, event ${count}` }, at];
      }
      if (open === undefined || !(isClosed || character === ',')) continue;
      yield validElement(open.json + chunk.slice(start, at), open.place);
      open = undefined;
    }
    if (open === undefined) continue;
    open.json += chunk.slice(start);
    if (open.json.length > eventLengthMax) throw eventTooLong(open.place);
  }
  if (!isClosed) throw cutOff(open?.place ?? `${file}:${cursor.line}`);
}

/** A position in the text of an array. */
interface Cursor {
  line: number;
  /** The number of open brackets and braces. It stays 1 after the end of the array. */
  depth: number;
  isInString: boolean;
  isEscaped: boolean;
}

function advance(cursor: Cursor, character: string): void {
  if (character === '\n') cursor.line += 1;
  if (cursor.isInString) {
    cursor.isInString = cursor.isEscaped || character !== '"';
    cursor.isEscaped = !cursor.isEscaped && character === '\\';
  } else if (character === '"') cursor.isInString = true;
  else if (character === '{' || character === '[') cursor.depth += 1;
  else if (cursor.depth > 1 && (character === '}' || character === ']')) cursor.depth -= 1;
}

/**
 * Whether a log is a JSON array. A log of lines can also start with a bracket: `[info] {"kind":…}`.
 *
 * @param head - The start of the log: all of it, or at least three characters besides spaces.
 */
export function startsArray(head: string): boolean {
  return /^\s*\[(?:[ \t\r]*\n|\s*(?:\{\s*(?:["}]|$)|\]\s*$|$))/.test(head);
}

function validElement(json: string, place: string): EventText {
  try {
    JSON.parse(json);
    return { json, place };
  } catch {
    throw new FaultlineError(
      'FL705',
      `${place}: this element of the array is ${json === '' ? 'empty' : 'not JSON'}.`,
      'write each event as a JSON object, with one comma between two events and none after the last.',
    );
  }
}

function textAfterArray(place: string): FaultlineError {
  return new FaultlineError(
    'FL705',
    `${place}: there is more text after the array of events.`,
    'put all events of a file into one array, or write one event on each line without an array.',
  );
}

function eventTooLong(place: string): FaultlineError {
  return new FaultlineError(
    'FL705',
    `${place}: the event has more than 128 million characters.`,
    'leave out large fields that the protocol does not have.',
  );
}

function cutOff(place: string): FaultlineError {
  return new FaultlineError(
    'FL705',
    `${place}: the array of events is cut off. The file ends before its closing "]".`,
    'export or copy the whole log again.',
  );
}
