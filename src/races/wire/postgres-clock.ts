// PostgreSQL's clock can't be set, so the statements that read it are rewritten.
import { sqlTokens, type SqlStatement } from './sql.ts';

/** What reads the clock where no rewriting reaches. */
export interface HiddenClocks {
  /** Columns that a default or a trigger fills with the time. */
  readonly columns: ReadonlySet<string>;
  /** Views, functions, and tables whose policies or triggers compare with the time. */
  readonly routines: ReadonlySet<string>;
}

/** The time that has passed for the tasks, in milliseconds. */
export interface ClockOffsets {
  readonly now: number;
  /** `now()` stands still during a transaction. */
  readonly atBegin: number;
}

const calls =
  /(?<![\w.$]|\bas\s+)(?:pg_catalog\.)?(?:(now|(?:clock|statement|transaction)_timestamp)\s*\(\s*\)|(current_timestamp|localtimestamp|current_date)\b(\s*\(\s*\d\s*\))?)/gi;
const otherReads = /\b(?:timeofday|current_time|localtime)\b|\bage\s*\([^,()]*\)|'(?:now|today)'/i;
/** Only these statements may have a subquery wherever they have a function. */
const rewritable = /^(?:select|with|values|insert|update|delete|merge)\b/i;

const inSource = `~* '\\m(now\\s*\\(|(clock|statement|transaction|current)_timestamp|localtimestamp|current_date)'`;
const ofUser = `not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)`;

/** Asks for the columns and the routines of {@link HiddenClocks}, as two lists in JSON. */
export const hiddenClocksQuery = `select
  to_json(array(
    select attname::text from pg_attrdef join pg_attribute on attrelid = adrelid and attnum = adnum
    where pg_get_expr(adbin, adrelid) ${inSource}
    union select (regexp_matches(prosrc, 'new\\."?(\\w+)', 'gi'))[1] from pg_proc
    where pronamespace ${ofUser} and prosrc ${inSource})),
  to_json(array(
    select proname::text from pg_proc where pronamespace ${ofUser} and prosrc ${inSource}
    union select relname::text from pg_class where oid in (
      select polrelid from pg_policy where pg_get_expr(polqual, polrelid) ${inSource}
      union select tgrelid from pg_trigger join pg_proc on pg_proc.oid = tgfoid
      where prosrc ${inSource} and prosrc ~* '[<>]|between')
    union select relname::text from pg_class
    where case when relkind = 'v' and relnamespace ${ofUser} then pg_get_viewdef(oid) ${inSource} end))`;

/**
 * Makes a statement read the tasks' clock.
 *
 * @returns The same text if it reads no clock. Undefined if it reads one that can't follow.
 */
export function withTasksClock(
  { text, parts }: SqlStatement,
  hidden: HiddenClocks,
  offsets: ClockOffsets,
): string | undefined {
  if (text === undefined || otherReads.test(text)) return undefined;
  const readsClock = (part: string) => part.search(calls) >= 0;
  for (const part of parts) {
    if (mentions(part, hidden.routines) || (readsClock(part) && !rewritable.test(part))) return;
    // A row that got the server's time would look older than it is.
    const comparisons = part.split(/\b(?:and|or|where|from|order by|returning|set)\b/i);
    const isCompared = (one: string) => /[<>]|\bbetween\b/i.test(one) || one.includes('-');
    if (comparisons.some((one) => isCompared(one) && mentions(one, hidden.columns))) return;
  }
  if (/^do\b/i.test(parts[0] ?? '') && readsClock(text)) return undefined;
  if (!parts.some(readsClock)) return text;
  const tokens = sqlTokens(text, 'postgres');
  return tokens
    .map((one) => (one.kind === 'code' ? shifted(one.text, offsets) : one.text))
    .join('');
}

/** Whether one of these names, which are in lower case, is a word of the code. */
export function mentions(code: string, names: ReadonlySet<string>): boolean {
  return names.size > 0 && code.split(/\W+/).some((word) => names.has(word.toLowerCase()));
}

/** A subquery keeps the name that the function gives to its column. */
function shifted(code: string, offsets: ClockOffsets): string {
  return code.replace(calls, (call, name: string | undefined, keyword: string | undefined) => {
    const column = (name ?? keyword ?? '').toLowerCase();
    const ms = /^(?:clock|statement)/.test(column) ? offsets.now : offsets.atBegin;
    const offset = `interval '${Math.round(ms)} milliseconds'`;
    const value = column === 'current_date' ? `(now() + ${offset})::date` : `${call} + ${offset}`;
    return `(select ${value} as "${column}")`;
  });
}
