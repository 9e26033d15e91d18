// PostgreSQL's clock can't be set. So once the tasks' clock has jumped ahead, each statement is
// either rewritten to use the tasks' time, known not to read the clock, or reported in a note.
import { isAgeFromToday, isClockCall, isRelativeTime } from './postgres-now.ts';
import { locateWords, shiftClockCalls, type ClockOffsets } from './postgres-now.ts';
import { parseSchema, schemaQuery } from './postgres-schema.ts';
import type { PostgresDefinition, PostgresSchema } from './postgres-schema.ts';
import { codeAt, reachDefinitions, sqlWords, type SqlWord } from './sql-schema.ts';
import { controlsTransaction, type SqlStatement } from './sql.ts';

/** Resolves to the first value of a query's result. */
type AskValue = (query: string) => Promise<string | undefined>;

/**
 * Matches statements that evaluate no expression. The scheduler sends no query before them, because
 * it could take the transaction's snapshot too early.
 */
const evaluatesNothing =
  /^(?:$|(?:lock|set|reset|show|listen|unlisten|notify|drop|discard|close)\b)/i;
const temporalWords =
  /^(?:date(?:_trunc|_part|_bin)?|time(?:stamp)?(?:tz)?|timezone|interval|age|overlaps|to_(?:date|timestamp)|make_\w+|jsonb?_populate_\w+|execute)$/;
const passTime = 'Pass the time as a parameter: new Date().';

/**
 * Tracks where a PostgreSQL server reads its own clock, and rewrites statements to use the tasks'
 * clock. All sessions with the server share one instance.
 */
export class PostgresClock {
  #schema: PostgresSchema | undefined;
  /**
   * The columns that a default or a trigger may have filled with the server's time since the tasks'
   * clock jumped, by table. To the tasks, those values look too old.
   */
  readonly #staleColumns = new Map<string, Set<string>>();

  /** Discards the cached schema, because a statement may have changed it. */
  forgetSchema(): void {
    this.#schema = undefined;
  }

  /**
   * Rewrites a statement to read the tasks' clock. Resolves to the new text, and to advice for the
   * user if the statement may still depend on the server's clock.
   */
  async follow(
    sql: SqlStatement,
    session: ClockOffsets & { readonly isInTransaction: boolean },
    ask: AskValue,
  ): Promise<{ readonly text: string | undefined; readonly advice?: string | undefined }> {
    const { text, parts } = sql;
    if (session.now === 0) {
      this.#staleColumns.clear();
      return { text };
    }
    if (text === undefined) return { text, advice: 'Its text is unknown.' };
    const isInert = (part: string) => controlsTransaction.test(part) || evaluatesNothing.test(part);
    if (parts.every(isInert)) return { text };
    // Inside a transaction, send no query before SET TRANSACTION, which would then fail, or before
    // LOCK, which would then come after the snapshot.
    const mayAsk = !session.isInTransaction || !isInert(parts[0] ?? '');
    const schema =
      this.#schema ?? (mayAsk ? await this.#readSchema(ask, session.isInTransaction) : undefined);
    const words = sqlWords(text, 'postgres');
    const shifted = shiftClockCalls(text, words, session);
    if (shifted === undefined) return { text, advice: passTime };
    if (schema === undefined) return { text: shifted, advice: "The schema couldn't be read." };
    const inner = await readInnerCode(words, mayAsk ? ask : undefined);
    if (inner === undefined || readsClock(inner)) return { text: shifted, advice: passTime };
    return { text: shifted, advice: this.#findDependence([...words, ...inner], sql, schema) };
  }

  /**
   * Queries the schema and rolls back, so that neither the query's settings nor an error affect the
   * session's transaction.
   */
  async #readSchema(ask: AskValue, isInTransaction: boolean): Promise<PostgresSchema | undefined> {
    await ask(isInTransaction ? 'savepoint faultline' : 'begin isolation level read committed');
    await ask("select set_config('statement_timeout', '0', true), set_config('jit', 'off', true)");
    const json = await ask(schemaQuery);
    await ask(isInTransaction ? 'rollback to faultline' : 'rollback');
    if (isInTransaction) await ask('release faultline');
    return (this.#schema = json === undefined ? undefined : parseSchema(json));
  }

  #findDependence(
    words: readonly SqlWord[],
    sql: SqlStatement,
    schema: PostgresSchema,
  ): string | undefined {
    if (words.some((_, at) => isAgeFromToday(words, at)))
      return 'Pass now() to age() as its first argument.';
    const hasRelativeTime = sql.values.some(isRelativeTime) || words.some(isRelativeLiteral);
    if (hasRelativeTime && mayConvertToTime(words, sql, schema)) {
      return `The server reads values such as 'now' and 'today' by its own clock. ${passTime}`;
    }
    const routines = schema.definitions.filter(({ column }) => column === undefined);
    const reader = reachDefinitions(words, routines).definitions.find((one) =>
      readsClock(one.words),
    );
    if (reader !== undefined)
      return `It uses "${reader.name}", whose definition may read that clock. ${passTime}`;
    const { definitions, names } = reachDefinitions(words, schema.definitions);
    for (const definition of definitions) {
      const { name, column, words: value = [] } = definition;
      if (column === undefined || !mayFill(definition, sql, names)) continue;
      const used = [definition, ...reachDefinitions(value, routines).definitions];
      if (!used.some((one) => readsClock(one.words))) continue;
      this.#staleColumns.set(name, (this.#staleColumns.get(name) ?? new Set<string>()).add(column));
    }
    const codes = [words, ...definitions.map((one) => one.words ?? [])];
    for (const [table, columns] of this.#staleColumns) {
      if (!names.has(table)) continue;
      // It isn't known which columns a view uses, so assume that a view of this table uses them
      // all.
      const isInView = definitions.some(
        ({ name, verbs, words: code }) =>
          verbs === '' &&
          name !== table &&
          schema.relations.has(name) &&
          code?.some(({ text }) => text === table),
      );
      const used = [...columns].find(
        (column) => isInView || codes.some((code) => usesValue(code, column)),
      );
      if (used !== undefined)
        return `A default or a trigger gave "${used}" the server's time. Write now() or new Date() into it instead.`;
    }
    return undefined;
  }
}

/**
 * The code of DO blocks, and of the statements that EXECUTE runs. Undefined if some of it is
 * unknown.
 */
async function readInnerCode(
  words: readonly SqlWord[],
  ask: AskValue | undefined,
): Promise<readonly SqlWord[] | undefined> {
  const sources: (string | undefined)[] = [];
  const places = locateWords(words);
  for (const [at, { kind, text }] of words.entries()) {
    const { verb = '' } = places[at] ?? {};
    if (verb === 'do' && kind === 'string') sources.push(text);
    const isExecuted =
      codeAt(words, at - 1) === 'execute' && !/^(?:function|procedure|on)$/.test(text);
    if (!isExecuted || !/^(?:execute|explain|create)$/.test(verb)) continue;
    const question = `select statement from pg_prepared_statements where lower(name) = $faultline$${text}$faultline$`;
    sources.push(await ask?.(question));
  }
  if (sources.includes(undefined)) return undefined;
  return sqlWords(['', ...sources].join('\n;'), 'postgres');
}

/** Whether code in the server may read the clock by itself. EXECUTE may run anything. */
function readsClock(words: readonly SqlWord[] | undefined): boolean {
  return (
    words?.some(
      (word, at) =>
        isClockCall(words, at) ||
        isAgeFromToday(words, at) ||
        isRelativeLiteral(word) ||
        codeAt(words, at) === 'execute',
    ) ?? true
  );
}

function isRelativeLiteral({ kind, text }: SqlWord): boolean {
  return kind === 'string' && isRelativeTime(text);
}

/**
 * Whether a statement may convert a string such as 'today' to a time. If the statement involves no
 * time type, the string is just text.
 */
function mayConvertToTime(
  words: readonly SqlWord[],
  { parts }: SqlStatement,
  schema: PostgresSchema,
): boolean {
  const hasUnnamedColumns =
    /\binsert (?!into [^ (]+ ?\((?!select))|(?:select |\.)\*.*\b(?:union|except|intersect)\b|\(select \*/i;
  const isTemporal = ({ kind, text }: SqlWord, at: number) =>
    kind !== 'string' &&
    (temporalWords.test(text) || schema.temporalNames.has(text) || isClockCall(words, at));
  return parts.some((part) => hasUnnamedColumns.test(part)) || words.some(isTemporal);
}

/**
 * Whether a statement may fill a column from its default or trigger. A plain UPDATE doesn't use a
 * default, nor does an INSERT that lists the column.
 */
function mayFill(
  { name, column = '', isDefault }: PostgresDefinition,
  { parts }: SqlStatement,
  names: ReadonlySet<string>,
): boolean {
  if (isDefault !== true || names.has('default') || names.has('copy')) return true;
  const code = parts.join(';').toLowerCase().replaceAll('"', '');
  const [, table, listed = ''] =
    /^insert into (?:\w+\.)?(\w+) ?\(([\w, ]*)\)[^;]*$/.exec(code) ?? [];
  return names.has('insert') && !(table === name && listed.split(/[, ]/).includes(column));
}

/**
 * Whether SQL code may read the value of a column, either by name or as part of whole rows, as with
 * `select *`.
 */
function usesValue(words: readonly SqlWord[], column: string): boolean {
  return locateWords(words).some(({ clause, outerClause }, at) => {
    const before = codeAt(words, at - 1);
    const word = codeAt(words, at);
    const after = codeAt(words, at + 1);
    if (word === '*')
      return /^(?:select|distinct|all|returning|[.,])$/.test(before) || after === 'from';
    if (/^(?:table|stdout|(?:row_)?to_jsonb?|(?:jsonb?|array)_agg)$/.test(word)) return true;
    if (words[at]?.text !== column || words[at].kind === 'string') return false;
    const isNullTest = after === 'is' && [2, 3].some((by) => codeAt(words, at + by) === 'null');
    const isAssigned = clause === 'set' && /^(?:set|,)$/.test(before) && after === '=';
    return before !== 'as' && outerClause !== 'into' && !isNullTest && !isAssigned;
  });
}
