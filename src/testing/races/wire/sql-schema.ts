// Follows a statement into the views, routines and triggers that it may run. Names are compared
// without their schema and their case, so this may find too much.
import { sqlTokens, type SqlDialect } from './sql.ts';

/** A keyword, name, operator or string. Names are in lower case, and nothing has quotes. */
export interface SqlWord {
  readonly kind: 'code' | 'name' | 'string';
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/**
 * Code that a server runs when a statement mentions `name`, such as a view, a function or a table's
 * trigger.
 */
export interface SqlDefinition {
  readonly name: string;
  /** The kinds of statement that run the code, such as `insert update`. Empty if all kinds do. */
  readonly verbs: string;
  /** The code, split into words. Undefined if it can't be read. */
  readonly words: readonly SqlWord[] | undefined;
}

const writingVerbs = new Map([
  ...['insert', 'update', 'delete', 'truncate', 'refresh'].map((verb) => [verb, verb] as const),
  ['copy', 'insert'],
  ['load', 'insert'],
  ['replace', 'insert delete'],
]);

/**
 * The definitions that a statement may run, directly or through others. Each level of nesting is
 * one pass over the schema.
 */
export function reachDefinitions<Definition extends SqlDefinition>(
  statement: readonly SqlWord[],
  schema: readonly Definition[],
): { readonly definitions: readonly Definition[]; readonly names: ReadonlySet<string> } {
  const names = new Set<string>();
  const verbs = new Set(['']);
  const reached = new Set<Definition>();
  for (let words = statement; words.length > 0;) {
    for (const [at, { kind, text }] of words.entries()) {
      if (kind !== 'string') names.add(text);
      // FOR UPDATE and replace() write nothing.
      if (codeAt(words, at - 1) === 'for' || codeAt(words, at + 1) === '(') continue;
      for (const verb of writingVerbs.get(codeAt(words, at))?.split(' ') ?? []) verbs.add(verb);
    }
    const found = schema
      .filter((one) => names.has(one.name) && !reached.has(one))
      .filter((one) => one.verbs.split(' ').some((verb) => verbs.has(verb)));
    for (const definition of found) reached.add(definition);
    words = found.flatMap((definition) => definition.words ?? []);
  }
  return { definitions: [...reached], names };
}

/** Splits SQL text into words, without its comments. */
export function sqlWords(sql: string, dialect: SqlDialect): readonly SqlWord[] {
  let end = 0;
  return sqlTokens(sql, dialect).flatMap(({ kind, text }): SqlWord | SqlWord[] => {
    const start = end;
    end += text.length;
    if (kind === 'comment') return [];
    if (kind === 'name') return { kind, text: unquote(text).toLowerCase(), start, end };
    if (kind === 'string') return { kind, text: unquote(text), start, end };
    const words = text.matchAll(/[\w$\u0080-\uffff]+|:[:=]|[-+*/<>=~!@#%^&|?]+|\S/g);
    return [...words].map(({ 0: word, index }) => ({
      kind,
      text: word.toLowerCase(),
      start: start + index,
      end: start + index + word.length,
    }));
  });
}

function unquote(text: string): string {
  const tag = /^\$\w*\$/.exec(text)?.[0];
  if (tag !== undefined) return text.slice(tag.length, -tag.length);
  const quote = text.slice(-1);
  return text.slice(text.indexOf(quote) + 1, -1).replaceAll(quote + quote, quote);
}

/**
 * The word at an index, for comparing with keywords. A string or a quoted name gives `"`, and an
 * index out of range gives `;`.
 */
export function codeAt(words: readonly SqlWord[], index: number): string {
  const { kind = 'code', text = ';' } = words[index] ?? {};
  return kind === 'code' ? text : '"';
}
