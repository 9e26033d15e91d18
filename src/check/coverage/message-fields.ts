import type { ExploredSteps } from './explored-steps.ts';
import { isRecord } from '../../protocol/records.ts';

/** The values that a field had in the messages of one type. */
export interface MessageField extends SeenField {
  readonly message: string;
}

/**
 * Describes the values that each field of each type of message had in a search. These may be fewer
 * than the declared types allow.
 *
 * @returns No entry for a message without fields.
 *
 * @example
 * const fields = messageFields(exploredSteps(twoPhaseCommit, { size: 'tiny' }));
 */
export function messageFields({
  contents,
  model,
}: Pick<ExploredSteps, 'contents' | 'model'>): readonly MessageField[] {
  const roles = new Map(model.processes.map(({ id, role }) => [id, role]));
  return Object.entries(contents).flatMap(([message, all]) =>
    seenFields(all, (id) => roles.get(id)).map((field) => ({ message, ...field })),
  );
}

/** The maximum number of distinct values that are listed one by one. */
const namedMax = 4;

/**
 * Describes a set of observed values like a type: `1 | 2 | 3`, `'yes' | 'no'`, `id of participant`,
 * `{ term: 1…9 }[]`.
 *
 * @param values - At least one.
 * @param roleOf - Returns the role of a process by its name, and undefined for any other text.
 */
export function seenValues(
  values: readonly unknown[],
  roleOf: (text: string) => string | undefined,
): string {
  const texts = values.filter((value) => typeof value === 'string');
  const roles = [...new Set(texts.map(roleOf).filter((role) => role !== undefined))];
  const lists = values.filter((value) => Array.isArray(value)) as (readonly unknown[])[];
  const records = values.filter((value) => isRecord(value));
  return [
    ...roles.sort().map((role) => `id of ${role}`),
    ...literals(
      texts.filter((text) => roleOf(text) === undefined).map((text) => `'${text}'`),
      'text',
    ),
    ...numbers(values.filter((value) => typeof value === 'number')),
    ...literals(values.filter((value) => typeof value === 'boolean').map(String), 'boolean'),
    ...(lists.length === 0 ? [] : [listText(lists.flat(), roleOf)]),
    ...(records.length === 0 ? [] : [recordText(records, roleOf)]),
    ...(values.includes(null) ? ['null'] : []),
  ].join(' | ');
}

function literals(texts: readonly string[], many: string): readonly string[] {
  const distinct = [...new Set(texts)].sort();
  return distinct.length > namedMax ? [many] : distinct;
}

function numbers(values: readonly number[]): readonly string[] {
  const distinct = [...new Set(values)].sort((left, right) => left - right);
  return distinct.length > namedMax ? [`${distinct[0]}…${distinct.at(-1)}`] : distinct.map(String);
}

function listText(items: readonly unknown[], roleOf: (text: string) => string | undefined): string {
  if (items.length === 0) return '[]';
  const inside = seenValues(items, roleOf);
  return inside.includes(' | ') && !isBraced(inside) ? `(${inside})[]` : `${inside}[]`;
}

function isBraced(text: string): boolean {
  return text.startsWith('{') && text.indexOf('}') === text.length - 1;
}

function recordText(
  records: readonly Readonly<Record<string, unknown>>[],
  roleOf: (text: string) => string | undefined,
): string {
  const fields = seenFields(records, roleOf);
  // A record with one key per process is described as a whole, not key by key.
  const roles = new Set(fields.map(({ name }) => roleOf(name)));
  const [role] = roles;
  if (roles.size === 1 && role !== undefined) {
    const inside = records.flatMap((record) => Object.values(record));
    return `{ [${role}]: ${seenValues(inside, roleOf)} }`;
  }
  const texts = fields.map(
    ({ name, isOptional, seen }) => `${name}${isOptional ? '?' : ''}: ${seen}`,
  );
  return texts.length === 0 ? '{}' : `{ ${texts.join('; ')} }`;
}

/**
 * A field that occurs in a set of objects, with a description of its observed values, such as
 * `1 | 2 | 3`.
 */
export interface SeenField {
  readonly name: string;
  /** Whether some of the observed objects lack the field. */
  readonly isOptional: boolean;
  readonly seen: string;
}

/**
 * Describes each field that occurs in some objects, with its observed values, in the order of first
 * occurrence.
 */
export function seenFields(
  records: readonly Readonly<Record<string, unknown>>[],
  roleOf: (text: string) => string | undefined,
): readonly SeenField[] {
  const names = [...new Set(records.flatMap((record) => Object.keys(record)))];
  return names.map((name) => {
    const values = records.map((record) => record[name]).filter((value) => value !== undefined);
    return { name, isOptional: values.length < records.length, seen: seenValues(values, roleOf) };
  });
}
