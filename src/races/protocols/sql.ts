import type { Access } from '../task.ts';
import { brief, type WireRequest } from './wire-protocol.ts';

type Statement = Omit<WireRequest, 'length' | 'isLast'>;

const begins = /^(?:begin|start transaction)\b/i;
/** Settings, and what drivers ask when they connect. */
const upkeep =
  /^(?:$|(?:set|show|use|savepoint|release|deallocate)\b(?!.*\bselect\b)|select version\(\)|(?:select|with)\b.*\bpg_type\b)/i;
const writes =
  /^(?:(?:insert|update|delete|merge|replace)\b|with\b.*\b(?:insert|update|delete)\b|select\b.*\bfor (?:no key )?update\b)/i;
/** A function may write. */
const callsFunction =
  /^select (?:\* from )?(?!(?:count|sum|min|max|exists|coalesce)\b)[\w."]+ ?\(/i;
const readsClock =
  /\b(?:now|sysdate|curtime|(?:clock|statement|transaction|unix|utc)_timestamp) ?\(|\b(?:current_timestamp|localtimestamp)\b/i;

/** What the scheduler needs to know about SQL text, which may hold several statements. */
export function describeSql(text: string, values: readonly string[] = []): Statement {
  const sql = text
    .replace(/('(?:[^']|'')*')|\/\*.*?\*\/|--[^\n]*/gs, (_, string?: string) => string ?? ' ')
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/ ?;$/, '');
  const parts = sql.replace(/'(?:[^']|'')*'/g, "''").split(/ ?; ?/);
  const [first = ''] = parts;
  const isFree = parts.every((part) => begins.test(part) || upkeep.test(part));
  const freeKind = parts.some((part) => begins.test(part)) ? 'begin' : 'upkeep';
  const short = withoutQualifiers(sql);
  const shown = values.length > 0 ? ` [${values.map((value) => brief(value)).join(', ')}]` : '';
  return {
    label: `${brief(short.replace(/^(select) .{50,}? (from) /i, '$1 … $2 '), 400)}${shown}`,
    kind: isFree ? freeKind : 'step',
    access: sqlAccess(short, values),
    isRollback: /^rollback$/i.test(sql),
    mayCommitLate: parts.length === 1 && (writes.test(first) || callsFunction.test(first)),
    waitsFor: 'lock',
    ...(readsClock.test(sql) && { clock: /[<>]|\bbetween\b/i.test(sql) ? 'compares' : 'stores' }),
  };
}

/** ORMs write `"public"."orders"."id"` for `id`. */
function withoutQualifiers(sql: string): string {
  return sql.replace(/('(?:[^']|'')*')|(?:["`]\w+["`]\.)*["`](\w+)["`]/g, '$1$2');
}

/** The table of a statement, and the values by which it selects rows. */
export function sqlAccess(sql: string, values: readonly string[]): Access {
  const table = /\b(?:from|into|update) (?:\w+\.)?(\w+)/i.exec(sql)?.[1];
  const condition = /\bwhere\b.*/i.exec(sql)?.[0] ?? '';
  const rows = [...condition.matchAll(/= ?(?:\$(\d+)|'([^']*)'|(\d+))/g)].map(
    ([, parameter, string, number]) => string ?? number ?? values[Number(parameter) - 1] ?? '',
  );
  const isRead = /^select\b/i.test(sql) && !writes.test(sql) && !callsFunction.test(sql);
  return { target: table?.toLowerCase() ?? '', rows, isRead };
}

/** The first rows of a result, in a few words. */
export function rowsText(rows: readonly (readonly string[])[], count: number): string {
  if (count === 0) return 'no rows';
  const texts = rows.map((row) => {
    const cells = row.map((cell) => brief(cell, 24)).join(', ');
    return row.length === 1 ? cells : `(${cells})`;
  });
  return brief(`${count > 1 ? `${count} rows: ` : ''}${texts.join(', ')}`, 60);
}

/** The result of a statement that changes rows. */
export function changedText(count: number): string {
  return count === 1 ? '1 row' : `${count} rows`;
}
