// Finds and rewrites the places where SQL text reads PostgreSQL's clock.
// Source: PostgreSQL's manual, "Current Date/Time" and "Date/Time Input".
import { codeAt, type SqlWord } from './sql-schema.ts';

/** How far the tasks' clock is ahead of the server's, in milliseconds. */
export interface ClockOffsets {
  readonly now: number;
  /**
   * The offset when the current transaction began, because `now()` stands still during a
   * transaction.
   */
  readonly atBegin: number;
}

/** Where a word is in its statement. */
interface Place {
  /** The first keyword of the statement. */
  readonly verb: string;
  /**
   * The keyword of the innermost clause, such as `where`. It is `(` inside a function's arguments
   * or a nested expression.
   */
  readonly clause: string;
  /** The keyword of the innermost clause, ignoring any parentheses around the word. */
  readonly outerClause: string;
}

const clockFunctions = /^(?:now|(?:clock|statement|transaction)_timestamp)$/;
const keywordTypes = new Map([
  ['current_timestamp', 'timestamptz'],
  ['localtimestamp', 'timestamp'],
  ['current_date', 'date'],
  ['current_time', 'timetz'],
  ['localtime', 'time'],
]);
const clauses =
  /^(?:select|from|where|group|having|order|limit|returning|set|values|into|using|conflict|do)$/;
/**
 * The kinds of statement in which a clock call can be rewritten. Other statements store the
 * expression, or allow no subquery.
 */
const rewritableVerbs = /^(?:select|with|values|insert|update|delete|merge|\()$/;
const precedesExpression =
  /^(?:[-+*/<>=~!@#%^&|?]+|[(,[]|:=|select|distinct|all|returning|where|having|on|by|and|or|not|between|symmetric|case|when|then|else|from)$/;
const precedesTable = /^(?:from|using|join|lateral|[(,])$/;

/**
 * Rewrites the calls of `now()` and similar functions to read the tasks' clock. Undefined if that
 * might change the statement's meaning in another way.
 */
export function shiftClockCalls(
  text: string,
  words: readonly SqlWord[],
  offsets: ClockOffsets,
): string | undefined {
  const calls = [...words.keys()].filter((at) => isClockCall(words, at));
  if (calls.length === 0) return text;
  // Give up if the text may be misparsed: it is in another encoding, or a server setting decides
  // whether a backslash escapes a quote.
  const isUnclear = text.includes('\ufffd') || words.some((word) => word.text === '\\');
  // Give up on grouping sets too: they would treat two rewritten calls as different expressions.
  if (isUnclear || /\b(?:rollup|cube|grouping(?:\s+sets)?)\s*\(/i.test(text)) return undefined;
  const places = locateWords(words);
  const endAt = places.findIndex(({ verb }) => /^(?:commit|end|rollback|abort)$/.test(verb));
  let shifted = '';
  let copiedTo = 0;
  for (const at of calls) {
    const { first, last } = delimitCall(words, at);
    const place = places[at];
    const word = words[at];
    if (place === undefined || word === undefined) return undefined;
    const start = words[first]?.start;
    const end = words[last]?.end ?? text.length;
    const mayBeNewTransaction = endAt >= 0 && endAt < at && offsets.atBegin !== offsets.now;
    if (mayBeNewTransaction || !startsExpression(words, first, place)) return undefined;
    const value = shiftCall(word.text, text.slice(start, end), offsets);
    // A subquery keeps the column's name, but is evaluated only once, which would be wrong for
    // `clock_timestamp()`.
    const named =
      word.text === 'clock_timestamp'
        ? keepColumnName(value, place, codeAt(words, first - 1), codeAt(words, last + 1))
        : `(select ${value} as "${word.text}")`;
    if (named === undefined) return undefined;
    shifted += text.slice(copiedTo, start) + named;
    copiedTo = end;
  }
  return shifted + text.slice(copiedTo);
}

/** The indexes of a call's first and last word, as in `pg_catalog.now()` and `localtime(0)`. */
function delimitCall(words: readonly SqlWord[], at: number): { first: number; last: number } {
  const isQualified = words[at - 2]?.text === 'pg_catalog' && codeAt(words, at - 1) === '.';
  const closeAt = at + (codeAt(words, at + 2) === ')' ? 2 : 3);
  return { first: isQualified ? at - 2 : at, last: codeAt(words, at + 1) === '(' ? closeAt : at };
}

/** Whether a word reads the clock, as `now()` and `current_timestamp` do. */
export function isClockCall(words: readonly SqlWord[], at: number): boolean {
  if (keywordTypes.has(codeAt(words, at))) return !/^(?:as|\.)$/.test(codeAt(words, at - 1));
  const isCall = codeAt(words, at + 1) === '(' && codeAt(words, at + 2) === ')';
  return isCall && clockFunctions.test(words[at]?.text ?? '');
}

/** For each word, the statement and the clause that it is in. */
export function locateWords(words: readonly SqlWord[]): readonly Place[] {
  const outer: Place[] = [];
  let place: Place = { verb: '', clause: '', outerClause: '' };
  return words.map((_, at) => {
    const before = codeAt(words, at - 1);
    const word = codeAt(words, at);
    if (before === ';') place = { verb: word, clause: '', outerClause: '' };
    if (word === '(' || word === '[') {
      outer.push(place);
      const holdsTables = place.clause === 'from' && precedesTable.test(before);
      if (!holdsTables && place.clause !== 'conflict') place = { ...place, clause: '(' };
    } else if (word === ')' || word === ']') {
      place = outer.pop() ?? place;
    } else if (startsClause(word, before, place)) {
      const clause = word === 'using' ? 'from' : word;
      place = { verb: place.verb, clause, outerClause: clause };
    }
    return place;
  });
}

function startsClause(word: string, before: string, { verb, clause }: Place): boolean {
  if (!clauses.test(word) || /^(?:as|within|\.)$/.test(before)) return false;
  if (clause === 'conflict') return word === 'do';
  if (word === 'conflict') return before === 'on';
  if (word === 'set') return verb !== 'select';
  // Neither `extract(day from …)` nor `is distinct from` names a table.
  return word !== 'from' || before === 'delete' || (clause !== '(' && before !== 'distinct');
}

/**
 * Whether a clock call is used as a value. It may also be a table, an alias, or part of the index
 * that ON CONFLICT names.
 */
function startsExpression(words: readonly SqlWord[], at: number, { verb, clause }: Place): boolean {
  const before = codeAt(words, at - 1);
  if (!rewritableVerbs.test(verb) || clause === 'conflict') return false;
  // A function call right after `)` in a select list can't be an alias, so it must be the first
  // column after DISTINCT ON (…).
  if (before === ')') return clause === 'select' && codeAt(words, at + 1) === '(';
  return precedesExpression.test(before) && !(clause === 'from' && precedesTable.test(before));
}

function shiftCall(name: string, call: string, offsets: ClockOffsets): string {
  const ms = /^(?:clock|statement)/.test(name) ? offsets.now : offsets.atBegin;
  const offset = `interval '${Math.round(ms)} milliseconds'`;
  const type = keywordTypes.get(name);
  if (type === undefined) return `(${call} + ${offset})`;
  return `(current_timestamp + ${offset})::${type}${call.slice(name.length)}`;
}

/**
 * Adds an alias to a rewritten `clock_timestamp()` if it names a result column, which it does even
 * through parentheses, a cast or an ELSE. Undefined if the name can't be preserved.
 */
function keepColumnName(
  value: string,
  place: Place,
  before: string,
  after: string,
): string | undefined {
  const mayName = /^(?:select|distinct|all|returning|else|[(),])$/.test(before);
  if (!mayName || !/^(?:select|returning)$/.test(place.outerClause)) return value;
  if (/^[-+<>=]/.test(after)) return value;
  if (place.clause === '(') return before === ',' || after === ',' ? value : undefined;
  if (after === 'as') return value;
  return /^(?:from|[,;)])$/.test(after) ? `${value} as "clock_timestamp" ` : undefined;
}

/** Whether a word calls `age` with one argument, which it subtracts from today. */
export function isAgeFromToday(words: readonly SqlWord[], at: number): boolean {
  if (words[at]?.text !== 'age' || codeAt(words, at + 1) !== '(') return false;
  for (let next = at + 2, depth = 1; depth > 0 && next < words.length; next += 1) {
    const word = codeAt(words, next);
    if (word === ',' && depth === 1) return false;
    depth += Number('(['.includes(word)) - Number(')]'.includes(word));
  }
  return true;
}

const relativeTime = /(?<![a-z])(?:now|today|tomorrow|yesterday)(?![a-z])/i;
const timeOfDay = /^(?:[ap]m|on|allballs|z|zulu|utc|[a-z]{0,4}t|\w+\/.+)$/i;

/**
 * Whether a value such as `tomorrow 10:00` depends on the clock if it is read as a time, also in an
 * array, a range or JSON.
 */
export function isRelativeTime(value: string): boolean {
  const isTime = (element: string) =>
    relativeTime.test(element) &&
    (element.match(/[a-z][a-z_/]*/gi) ?? []).every(
      (word) => relativeTime.test(word) || timeOfDay.test(word),
    );
  return relativeTime.test(value) && value.split(/[,"\p{Cc}]/u).some(isTime);
}
