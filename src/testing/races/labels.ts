import { types } from 'node:util';
import { changedText, rowsText, sqlAccess } from './wire/sql.ts';
import { brief } from './wire/wire-protocol.ts';
import type { Access } from './access.ts';

/**
 * Names a call by what a reader recognizes: the statement of a query, or the method and its
 * arguments.
 */
export function describeCall(
  name: string,
  args: readonly unknown[],
): { readonly label: string; readonly access: Access } {
  const [first, second] = args;
  const { text, sql, values = second } = hasFields(first) ? first : ({} as Fields);
  const template = Array.isArray(first) && 'raw' in first ? first.join('?') : undefined;
  const statement = [template, first, text, sql].find(
    (one): one is string => typeof one === 'string' && /\s/.test(one),
  );
  if (statement !== undefined) {
    const given = Array.isArray(values) && template === undefined ? values.map(valueText) : [];
    const short = statement.replace(/\s+/g, ' ').trim();
    const label = given.length > 0 ? `${short} [${given.join(', ')}]` : short;
    return { label, access: sqlAccess(short, given) };
  }
  const shown = args.filter((arg) => typeof arg !== 'function').map(valueText);
  const isRead = /(?:^|\.)(?:[hm]?get|find|read|load|look|list|count|has|is|exists|size)/.test(
    name,
  );
  const target = typeof first === 'string' ? first : '';
  return { label: [name, ...shown].join(' '), access: { target, isRead } };
}

/** A short text for the result of a call. Empty if the result is undefined or a client. */
export function resultText(value: unknown, hasFailed: boolean): string {
  if (hasFailed) return `error: ${types.isNativeError(value) ? value.message : valueText(value)}`;
  if (value === undefined || typeof value === 'function') return '';
  if (!hasFields(value)) return brief(valueText(value), 60);
  const { rows, fields, affectedRows } = value;
  if (Array.isArray(rows) && Array.isArray(fields)) {
    if (fields.length === 0)
      return typeof affectedRows === 'number' ? changedText(affectedRows) : '';
    const first = rows.slice(0, 3).map((row: Fields) => Object.values(row).map(valueText));
    return rowsText(Object.keys((rows[0] ?? {}) as Fields), first, rows.length);
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  const isPlain = Array.isArray(value) || !prototype || !Object.getPrototypeOf(prototype);
  const isData = isPlain && !Object.values(value).some((part) => typeof part === 'function');
  return isData ? brief(valueText(value), 60) : '';
}

type Fields = Readonly<Record<string, unknown>>;

function hasFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}

function valueText(value: unknown): string {
  if (!hasFields(value)) return brief(String(value), 200);
  try {
    return brief(JSON.stringify(value) ?? '', 200);
  } catch {
    return '{…}';
  }
}
