/** What a line of a log contains. */
export interface LineContent {
  /**
   * The texts of its whole JSON values, in order. A logger may have left out the line ends between
   * them.
   */
  readonly values: readonly string[];
  /**
   * Where an object breaks off: before another event, or at the end of the line. Undefined if none
   * does.
   */
  readonly cut: 'inside' | 'end' | undefined;
  /** Whether the line also has text that doesn't begin a JSON object. */
  readonly hasText: boolean;
}

/**
 * Splits a line of a log into JSON objects. A process that a crash has cut off continues on the
 * same line when it restarts.
 *
 * Cost: one pass over the line, and one more for each cut, up to {@link passesMax}. What is left
 * then counts as text.
 */
export function splitLogLine(line: string): LineContent {
  if (parsed(line) !== undefined) return { values: [line], cut: undefined, hasText: false };
  const values: string[] = [];
  let cut: LineContent['cut'];
  let charactersLeft = passesMax * Math.max(line.length, shortLength);
  const endOf = (start: number) => {
    const end = charactersLeft < 0 ? undefined : objectEnd(line, start);
    charactersLeft -= (end ?? line.length) - start;
    return end;
  };
  for (let at = 0; at < line.length; at = afterSpace(line, at)) {
    if (!/^\{\s*(?:["}{]|$)/.test(line.slice(at, at + 100))) return { values, cut, hasText: true };
    const end = endOf(at);
    if (end !== undefined && parsed(line.slice(at, end)) !== undefined) {
      values.push(line.slice(at, end));
      at = end;
      continue;
    }
    const next = nextEvent(line, at, endOf);
    if (charactersLeft < 0) return { values, cut, hasText: true };
    if (next === undefined) return { values, cut: 'end', hasText: false };
    [cut, at] = ['inside', next];
  }
  return { values, cut, hasText: false };
}

/**
 * The maximum number of passes over a line. Each unclosed brace costs one pass. Lines up to
 * `shortLength` may take more.
 */
const passesMax = 16;
const shortLength = 1_000_000;

/** The start of the first event after a position that is not a value inside another one. */
function nextEvent(
  line: string,
  from: number,
  endOf: (start: number) => number | undefined,
): number | undefined {
  for (let at = line.indexOf('{', from + 1); at > 0; at = line.indexOf('{', at + 1)) {
    const end = endOf(at);
    if (end === undefined || (line[afterSpace(line, end)] ?? '{') !== '{') continue;
    const { kind, process } = (parsed(line.slice(at, end)) ?? {}) as Record<string, unknown>;
    if (typeof kind === 'string' && typeof process === 'string') return at;
  }
  return undefined;
}

/** The position after the brace that closes an object. Undefined if there is none. */
function objectEnd(line: string, start: number): number | undefined {
  let depth = 0;
  let isInString = false;
  for (let at = start; at < line.length; at += 1) {
    const character = line[at];
    if (character === '\\') at += 1;
    else if (character === '"') isInString = !isInString;
    else if (!isInString && character === '{') depth += 1;
    else if (!isInString && character === '}') depth -= 1;
    if (depth === 0) return at + 1;
  }
  return undefined;
}

function afterSpace(line: string, from: number): number {
  let at = from;
  while (/\s/.test(line[at] ?? '')) at += 1;
  return at;
}

/** Parses a text as JSON. Undefined if it isn't JSON. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
