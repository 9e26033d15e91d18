// Makes MySQL and MariaDB follow the tasks' clock. A session's variable `timestamp` is what now()
// returns, also in defaults, triggers and views. This file sets that variable, and reports the
// requests that depend on the clock in another way. Source: MySQL's manual, "Date and Time
// Functions".
import type { AskRows } from './mysql-packets.ts';
import { codeAt, reachDefinitions, sqlWords } from './sql-schema.ts';
import type { SqlDefinition, SqlWord } from './sql-schema.ts';
import { controlsTransaction, type SqlStatement } from './sql.ts';

/**
 * A server's routines, views and triggers, and the tables that its enabled scheduled events use.
 */
export interface MysqlSchema {
  readonly definitions: readonly SqlDefinition[];
  readonly eventTables: readonly string[];
}

/** Statements after which the schema has to be read again. */
export const changesStoredCode =
  /^(?:create|alter|drop|set)\b.*\b(?:view|function|procedure|package|trigger|event|event_scheduler|sysdate)\b|\brename\b/i;

const ofUser = "not in ('sys', 'mysql', 'information_schema', 'performance_schema')";
/** A LIMIT overrides the session's `sql_select_limit`. */
const all = 'limit 1000000';
const definitionQueries = [
  `select routine_name, '', if(routine_body = 'SQL', routine_definition, '') from information_schema.routines where routine_schema ${ofUser}`,
  `select table_name, '', view_definition from information_schema.views where table_schema ${ofUser}`,
  `select event_object_table, event_manipulation, action_statement from information_schema.triggers where trigger_schema ${ofUser}`,
  `select table_name, 'insert update', column_default from information_schema.columns where table_schema ${ofUser} and lower(column_default) like '%sysdate%'`,
];
const eventsQuery = `select event_definition from information_schema.events where status = 'ENABLED' and @@event_scheduler = 'ON' ${all}`;
const tablesQuery = `select lower(table_name) from information_schema.tables where table_schema ${ofUser} ${all}`;

/**
 * Reads the schema. Undefined if the server refuses. Don't call it inside a transaction, where it
 * would take that transaction's snapshot.
 */
export async function readMysqlSchema(ask: AskRows): Promise<MysqlSchema | undefined> {
  const definitions: SqlDefinition[] = [];
  for (const query of definitionQueries) {
    const rows = await ask(`${query} ${all}`);
    if (rows === undefined) return undefined;
    for (const [name = '', verbs = '', source = ''] of rows) {
      const words = source === '' || source === 'null' ? undefined : sqlWords(source, 'mysql');
      definitions.push({ name: name.toLowerCase(), verbs: verbs.toLowerCase(), words });
    }
  }
  // MariaDB refuses this query if its event scheduler is disabled.
  const events = (await ask(eventsQuery)) ?? [];
  const used = reachDefinitions(sqlWords(events.join('\n;'), 'mysql'), definitions);
  const mayUseAll = used.names.has('execute') || used.definitions.some(({ words }) => !words);
  const tables = events.length === 0 ? [] : await ask(tablesQuery);
  const eventTables = tables?.flat().filter((table) => mayUseAll || used.names.has(table));
  return eventTables && { definitions, eventTables };
}

/**
 * The texts of prepared statements, by connection and then by number or name. They are kept here
 * because MariaDB doesn't report them, and a pool keeps its statements from one search to the next.
 */
const preparedTexts = new Map<string, Map<string, string | undefined>>();
const connectionsMax = 1000;

/** Makes one session follow the tasks' clock. */
export class MysqlClock {
  readonly #ask: AskRows;
  #prepared = new Map<string, string | undefined>();
  #isShifted = false;
  /** Whether the application has set the timestamp itself. */
  #isFixed = false;

  constructor(ask: AskRows) {
    this.#ask = ask;
  }

  /** Finds the statements that were prepared before the search. */
  async introduce(connection: string): Promise<void> {
    this.#prepared = preparedTexts.get(connection) ?? this.#prepared;
    preparedTexts.set(connection, this.#prepared);
    const [oldest = ''] = preparedTexts.keys();
    if (preparedTexts.size > connectionsMax) preparedTexts.delete(oldest);
    // The server cuts a text off after 1024 bytes.
    const rows = await this.#ask(
      `select coalesce(statement_name, statement_id), sql_text from performance_schema.prepared_statements_instances
      join performance_schema.threads on thread_id = owner_thread_id where processlist_id = connection_id() and length(sql_text) < 1020`,
    );
    for (const [name = '', text] of rows ?? []) this.notePrepared(name, text);
  }

  notePrepared(name: string, text: string | undefined): void {
    this.#prepared.set(name.toLowerCase(), text);
  }

  /** Tracks the statements PREPARE and SET TIMESTAMP. */
  noteStatement({ text = '', parts }: SqlStatement): void {
    for (const part of parts) {
      const value = /^set (?:.*, ?)?(?:session |@@(?:session\.)?)?timestamp ?:?= ?([^ ,]+)/i.exec(
        part,
      )?.[1];
      if (value !== undefined) this.#isFixed = !/^(?:default|0)$/i.test(value);
    }
    const words = parts.some((part) => /^prepare\b/i.test(part)) ? sqlWords(text, 'mysql') : [];
    for (const [at, { text: name }] of words.entries()) {
      if (codeAt(words, at - 1) === 'prepare') this.notePrepared(name, literalAt(words, at + 2));
    }
  }

  /**
   * Sets the clock for the next statement. False if the server refuses, as with `secure_timestamp`.
   */
  async shift(ms: number): Promise<boolean> {
    if (this.#isFixed) return true;
    this.#isShifted = (await this.#ask(`set timestamp = @@timestamp + ${ms / 1000}`)) !== undefined;
    return this.#isShifted;
  }

  async restore(): Promise<void> {
    if (this.#isShifted) await this.#ask('set timestamp = default');
    this.#isShifted = false;
  }

  /**
   * Explains why a statement may depend on the server's real clock although the session's
   * `timestamp` is set. Undefined if it doesn't.
   */
  findDependence(text: string, schema: MysqlSchema | undefined): string | undefined {
    const own = sqlWords(text, 'mysql');
    const executed = own.flatMap(({ text: name }, at) => {
      if (codeAt(own, at - 1) !== 'execute' || codeAt(own, at - 2) !== ';') return [];
      return [name === 'immediate' ? literalAt(own, at + 1) : this.#prepared.get(name)];
    });
    if (executed.includes(undefined))
      return 'Its text is unknown: prepare it during the search, and not from a variable.';
    const words = [...own, ...sqlWords(['', ...executed].join('\n;'), 'mysql')];
    if (readsRealTime(words))
      return "now() follows, but sysdate() and the server's statistics don't.";
    if (schema === undefined) return "The schema couldn't be read outside of a transaction.";
    const { definitions, names } = reachDefinitions(words, schema.definitions);
    const reader = definitions.find(
      ({ words: code }) =>
        !code || readsRealTime(code) || code.some((_, at) => codeAt(code, at) === 'execute'),
    );
    if (reader !== undefined)
      return `It uses "${reader.name}", whose definition may read that clock. now() follows, but sysdate() doesn't.`;
    const table = schema.eventTables.find((name) => names.has(name));
    return table && `An event uses "${table}". Disable the event, and run its statement in a task.`;
  }
}

/** Whether a request may evaluate an expression, or read statistics. */
export function mayReadClock({ text, parts }: SqlStatement): boolean {
  const isInert = (part: string) =>
    (controlsTransaction.test(part) && !/^begin not atomic/i.test(part)) ||
    /^(?:$|(?:use|lock|unlock|drop|deallocate|prepare)\b|set (?!statement|.*(?:\(|@\w+ ?:?=))|show (?!.*(?:status|processlist|events)))/i.test(
      part,
    );
  return text === undefined || !parts.every(isInert);
}

function literalAt(words: readonly SqlWord[], at: number): string | undefined {
  const isLiteral = words[at]?.kind === 'string' && /^(?:;|using)$/.test(codeAt(words, at + 1));
  return isLiteral ? words[at]?.text.replace(/\\[nrt]/g, ' ').replace(/\\(.)/g, '$1') : undefined;
}

function readsRealTime(words: readonly SqlWord[]): boolean {
  const code = words.map(({ kind, text }) => (kind === 'string' ? "''" : text)).join(' ');
  return [
    /\b(?:sysdate|processlist|innodb_trx|(?:global|session)_status)\b/,
    /\b(?:performance_schema|sys) \.|\bmysql \. (?:event|\w+_log|\w+_stats)\b/,
    /\binformation_schema \. (?:innodb_|events|\w+_statistics)/,
    /^(?=.*\binformation_schema\b).*\b(?:(?:create|update|check)_time|created|last_altered)\b/,
    /(?:^|; )show (?:\w+ ){0,2}status\b/,
  ].some((pattern) => pattern.test(code));
}
