import { brief, type WireRequest } from './wire-protocol.ts';
import { anyData, type Access } from '../access.ts';

/** The SQL dialects, which differ in how strings and comments are written. */
export type SqlDialect = 'postgres' | 'mysql';

/** The SQL of a request. */
export interface SqlStatement {
  /**
   * The SQL as the client wrote it. Undefined for a prepared statement whose text the scheduler
   * never saw.
   */
  readonly text: string | undefined;
  /** The individual statements, without comments, repeated spaces and the contents of strings. */
  readonly parts: readonly string[];
  readonly values: readonly string[];
}

type Description = Omit<WireRequest, 'length' | 'isLast'> & { readonly sql: SqlStatement };

const begins = /^(?:begin|start transaction)\b/i;
/** Statements that begin or end a transaction, or a part of one. */
export const controlsTransaction =
  /^(?:begin|start transaction|commit|end|rollback|abort|savepoint|release|prepare transaction|xa)\b/i;
const upkeep = /^(?:$|(?:savepoint|release|deallocate)\b)/i;
/**
 * Matches statements that set or show a setting, and the queries that drivers send when they
 * connect.
 */
const settings =
  /^(?:(?:set|show|use)\b(?!.*\bselect\b)|select version\(\)|(?:select|with)\b.*\bpg_type\b)/i;
/**
 * Matches statements that look like session settings but affect other connections, such as SET
 * GLOBAL.
 */
const changesServer = /^set (?:global|persist|password|statement|@@global)|\b\w+_lock ?\(/i;
const writes =
  /^(?:(?:insert|update|delete|merge|replace)\b|with\b.*\b(?:insert|update|delete)\b|select\b.*\bfor (?:no key )?update\b)/i;
const selectsFunction =
  /^select (?:\* from )?(?!(?:count|sum|min|max|exists|coalesce)\b)[\w."]+ ?\(/i;
const queries = /^(?:\( ?)*(?:select|with|values|table)\b/i;
/** Statements that have nothing to commit. */
const changesNoData =
  /^(?:set|reset|show|use|discard|listen|unlisten|lock|unlock|prepare|close|describe|desc)\b/i;
/**
 * Keywords that precede a parenthesis, and built-in functions that change nothing. Any other
 * function may write.
 */
const harmlessCalls = new Set(
  `select from where and or not in as on by join using values exists any all some over filter when then else case union lateral
  having limit offset between like is distinct array row cast count sum min max avg coalesce nullif ifnull if greatest least
  lower upper length concat abs round floor extract date_trunc now numeric decimal varchar char row_number array_agg json_agg
  jsonb_agg json_build_object jsonb_build_object json_build_array row_to_json to_json to_jsonb`.split(
    /\s+/,
  ),
);
const labelMax = { statement: 400, string: 200 };

/**
 * What the scheduler needs to know about SQL text, which may hold several statements. Linear in its
 * length.
 */
export function describeSql(
  text: string,
  dialect: SqlDialect,
  values: readonly string[] = [],
): Description {
  const tokens = sqlTokens(text, dialect);
  const code = joined(tokens, () => "''");
  const parts = code.split(/ ?; ?/);
  const [first = ''] = parts;
  const short = joined(tokens, shortString, withoutQualifiers);
  const shown = values.length > 0 ? ` [${values.map((value) => brief(value)).join(', ')}]` : '';
  const isFree = parts.every((part) => [begins, upkeep, settings].some((kind) => kind.test(part)));
  const freeKind = parts.some((part) => begins.test(part)) ? 'begin' : 'upkeep';
  const setting = parts.find((part) => settings.test(part));
  const isStep = !isFree || parts.some((part) => changesServer.test(part) || writes.test(part));
  const leavesOpen = begins.test(parts.findLast((part) => controlsTransaction.test(part)) ?? '');
  const wasLate = parts.length === 1 && (writes.test(first) || selectsFunction.test(first));
  return {
    label: `${statementLabel(short)}${shown}`,
    kind: isStep ? 'step' : setting === undefined ? freeKind : 'setting',
    ...(setting !== undefined && { setting: settingName(setting) }),
    access: parts.length === 1 && !runsCode(first) ? sqlAccess(short, values) : anyData,
    sql: { text, parts, values },
    isRollback: /^rollback$/i.test(code),
    mayCommitLate: wasLate || (!leavesOpen && parts.some(mayWrite)),
    waitsFor: 'lock',
    beforeEditions: { kind: isFree ? freeKind : 'step', mayCommitLate: wasLate },
  };
}

/**
 * Describes a statement whose text is unknown, on the assumption that it may read or write
 * anything.
 */
export function describeUnknownSql(label: string, values: readonly string[] = []): Description {
  return {
    label,
    kind: 'step',
    access: anyData,
    sql: { text: undefined, parts: [], values },
    mayCommitLate: true,
    waitsFor: 'lock',
    beforeEditions: { mayCommitLate: false },
  };
}

function mayWrite(part: string): boolean {
  if (!queries.test(part)) {
    return ![controlsTransaction, upkeep, changesNoData].some((kind) => kind.test(part));
  }
  const locksOrStores = /\b(?:into|for (?:key )?share)\b/i.test(part);
  return writes.test(part) || locksOrStores || calledFunctions(part).length > 0;
}

/**
 * Whether a statement may run code such as a function, so that its text doesn't show which data it
 * uses.
 */
function runsCode(part: string): boolean {
  if (queries.test(part)) return calledFunctions(part).length > 0;
  return !writes.test(part) && !controlsTransaction.test(part);
}

/** The functions that a query calls, except those that are known to change nothing. */
export function calledFunctions(part: string): readonly string[] {
  const names = [...part.matchAll(/\b(\w+)["`]? ?\(/g)].map(([, name = '']) => name.toLowerCase());
  return names.filter((name) => !harmlessCalls.has(name));
}

function settingName(part: string): string {
  const name = /^(?:use|(?:set|show) (?:session |local )?[\w.@]+)/i.exec(part)?.[0];
  return (name ?? part).toLowerCase();
}

/** A piece of SQL text. A `name` is a quoted identifier. */
export interface SqlToken {
  readonly kind: 'code' | 'string' | 'name' | 'comment';
  readonly text: string;
}

const openers = {
  postgres: /(?<![\w$])(?:[eE]'|\$(?:[A-Za-z_]\w*)?\$)|['"]|--|\/\*/g,
  // MySQL runs what is between `/*!` and `*/`.
  mysql: /['"`#]|--(?=\s|$)|\/\*(?!M?!)/g,
} satisfies Record<SqlDialect, RegExp>;

/**
 * Separates strings, quoted names and comments from the code. A regular expression for a whole
 * string would overflow the stack.
 */
export function sqlTokens(text: string, dialect: SqlDialect): readonly SqlToken[] {
  const tokens: SqlToken[] = [];
  const opener = openers[dialect];
  for (let at = 0; ;) {
    opener.lastIndex = at;
    const { 0: open, index = text.length } = opener.exec(text) ?? {};
    tokens.push({ kind: 'code', text: text.slice(at, index) });
    if (open === undefined) return tokens;
    const isName = open === (dialect === 'mysql' ? '`' : '"');
    const kind = isName ? 'name' : /^[-#/]/.test(open) ? 'comment' : 'string';
    const from = index + open.length;
    if (open === '/*' && dialect === 'postgres') at = afterNestedComment(text, from);
    else if (kind === 'comment') at = after(text, open === '/*' ? '*/' : '\n', from);
    else if (open.startsWith('$')) at = after(text, open, from);
    else at = afterQuote(text, from, !isName && (dialect === 'mysql' || open.length === 2));
    tokens.push({ kind, text: text.slice(index, at) });
  }
}

function after(text: string, close: string, from: number): number {
  const index = text.indexOf(close, from);
  return index < 0 ? text.length : index + close.length;
}

function afterNestedComment(text: string, from: number): number {
  let depth = 1;
  for (const { 0: mark, index } of text.slice(from).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return from + index + 2;
  }
  return text.length;
}

function afterQuote(text: string, from: number, hasBackslashes: boolean): number {
  const quote = text[from - 1];
  for (let at = from; at < text.length; at += 1) {
    if (text[at] === quote && text[at + 1] !== quote) return at + 1;
    if (text[at] === quote || (hasBackslashes && text[at] === '\\')) at += 1;
  }
  return text.length;
}

function joined(
  tokens: readonly SqlToken[],
  stringText: (text: string) => string,
  tidy = (text: string) => text,
): string {
  const texts = tokens.map(({ kind, text }) =>
    kind === 'comment' ? ' ' : kind === 'string' ? stringText(text) : text,
  );
  return tidy(texts.join('').replace(/\s+/g, ' ').trim().replace(/ ?;$/, ''));
}

function shortString(text: string): string {
  return text.length > labelMax.string ? `${text.slice(0, 40)}…${text.slice(-1)}` : text;
}

/** Shortens qualified names for a label: ORMs write `"public"."orders"."id"` for `id`. */
function withoutQualifiers(sql: string): string {
  return sql.replace(/('[^']*')|(?:["`]\w+["`]\.){0,2}["`](\w+)["`]/g, '$1$2');
}

/**
 * Shortens a statement for a label. It cuts the columns and values first, to keep the WHERE clause.
 */
function statementLabel(sql: string): string {
  const short = sql.replace(/^(select) .{50,}? (from) /i, '$1 … $2 ');
  const [head, condition] = splitAtWhere(short);
  if (short.length <= labelMax.statement || condition === '')
    return brief(short, labelMax.statement);
  return `${brief(head, labelMax.statement / 2)} ${brief(condition, labelMax.statement / 2)}`;
}

/**
 * Splits a statement before its outermost `where`. The second part is empty if it has no `where`.
 */
export function splitAtWhere(sql: string): readonly [string, string] {
  let found = { depth: Infinity, index: sql.length };
  let depth = 0;
  for (const { 0: word, index } of sql.matchAll(/'[^']*'|[()]| where /gi)) {
    if (word === '(' || word === ')') depth += word === '(' ? 1 : -1;
    else if (word.startsWith(' ') && depth < found.depth) found = { depth, index };
  }
  return [sql.slice(0, found.index), sql.slice(found.index + 1)];
}

/** The table of a statement, and the values by which it selects rows. */
export function sqlAccess(sql: string, values: readonly string[]): Access {
  const table = /\b(?:from|into|update) (?:\w+\.)?(\w+)/i.exec(sql)?.[1];
  const condition = /\bwhere\b.*/i.exec(sql)?.[0] ?? '';
  const rows = [...condition.matchAll(/= ?(?:\$(\d+)|'([^']*)'|(\d+))/g)].map(
    ([, parameter, string, number]) => string ?? number ?? values[Number(parameter) - 1] ?? '',
  );
  const isRead = /^select\b/i.test(sql) && !writes.test(sql) && !selectsFunction.test(sql);
  return { target: table?.toLowerCase() ?? '', rows, isRead };
}

/**
 * A short text for the first rows of a result. Only the first row shows the names of the columns.
 */
export function rowsText(
  columns: readonly string[],
  rows: readonly (readonly string[])[],
  count: number,
): string {
  if (count === 0) return 'no rows';
  const texts = rows.map((row, index) => {
    const cells = row.map((cell, at) => {
      // A server names an unnamed column by its expression, or `?column?`.
      const name = index === 0 && /^[\p{L}_][\p{L}\w.]*$/u.test(columns[at] ?? '') && columns[at];
      return `${name ? `${brief(name, 24)}=` : ''}${brief(cell, 24)}`;
    });
    return row.length === 1 ? cells.join('') : `(${cells.join(', ')})`;
  });
  return brief(`${count > 1 ? `${count} rows: ` : ''}${texts.join(', ')}`, 96);
}

/** The result of a statement that changes rows. */
export function changedText(count: number): string {
  return count === 1 ? '1 row' : `${count} rows`;
}

/** Whether the wait-for graph has a cycle. The server will end such a deadlock with an error. */
export function hasDeadlock<Id>(blockers: ReadonlyMap<Id, readonly Id[]>): boolean {
  const left = new Map(blockers);
  for (let round = 0; round < blockers.size; round += 1) {
    for (const [id, own] of left) {
      if (!own.some((blocker) => left.has(blocker))) left.delete(id);
    }
  }
  return left.size > 0;
}
