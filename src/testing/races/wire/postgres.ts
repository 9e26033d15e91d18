// Makes the requests of PostgreSQL schedulable. Source: PostgreSQL's manual, "Frontend/Backend
// Protocol".
import { killedMessage } from '../task.ts';
import { IdleTimeout } from './idle-timeout.ts';
import { PostgresClock } from './postgres-clock.ts';
import { isRelativeTime } from './postgres-now.ts';
import { boundValues, describedColumns, endsFlush, endsQuery } from './postgres-messages.ts';
import { errorMessage, firstBatch, firstRow, leadingStrings } from './postgres-messages.ts';
import { messageType, postgresMessage, postgresMessageLength } from './postgres-messages.ts';
import {
  endsPostgresLogin,
  hasError,
  statusOf,
  withoutConfirmations,
} from './postgres-messages.ts';
import {
  asExtendedQuery,
  resultFormats,
  shownValues,
  type ResultColumn,
} from './postgres-messages.ts';
import { isMessages, isStartup, isUntyped } from './postgres-messages.ts';
import { changedSettings, cleanUpCommands, writingViewsQuery } from './postgres-effects.ts';
import { mentions, timedRoutinesQuery } from './postgres-effects.ts';
import { calledFunctions, changedText, controlsTransaction, describeSql } from './sql.ts';
import { describeUnknownSql, hasDeadlock, rowsText, type SqlStatement } from './sql.ts';
import { noLateCommit, readsServerClock } from './wire-notes.ts';
import {
  UndoLog,
  type OutgoingRequest,
  type ServerLink,
  type ServerTimeout,
} from './wire-protocol.ts';
import type { Session, WireProtocol, WireRequest } from './wire-protocol.ts';
import { anyData } from '../access.ts';

/** PostgreSQL's protocol, version 3. */
export const postgresProtocol: WireProtocol = {
  name: 'PostgreSQL',
  matches: (bytes) => isStartup(bytes) || isMessages(bytes, 'QPBDECHSXFdcf'),
  matchesHandshake: isStartup,
  matchesAnswer: (bytes) => '123CEGINTnt'.includes(messageType(bytes)) && bytes[1] === 0,
  // The request for TLS, or to cancel a statement.
  isUpkeep: (bytes) => isUntyped(bytes) && bytes.readUInt16BE(4) === 1234,
  matchesNotification: (bytes) => isMessages(bytes, 'A'),
  open: (link) => new PostgresSession(link),
};

/** What the sessions of one server know about its schema. */
interface Catalog {
  /** Views that call a volatile function, so that a query of them may write. */
  writingViews?: readonly string[];
  /** Functions and tables whose use may set a `lock_timeout`. */
  timedRoutines?: ReadonlySet<string>;
  readonly clock: PostgresClock;
}

const sync = postgresMessage('S');
const flush = postgresMessage('H');

/** A prepared statement. */
interface Prepared {
  readonly text: string;
  /** The types of the statement's parameters, encoded as in a Parse message. */
  readonly types: Buffer;
}

class PostgresSession implements Session {
  id: number | undefined;
  serverId: string | undefined;
  isLendable = false;
  isListening = false;
  isInTransaction = false;
  readonly #link: ServerLink;
  #isIntroduced = false;
  readonly #statements = new Map<string, Prepared>();
  /**
   * The result columns of each statement, by its text. They are cached because some drivers ask for
   * them only once.
   */
  readonly #columns = new Map<string | undefined, readonly ResultColumn[]>();
  #resultFormats: readonly number[] = [];
  #bound = describeSql('', 'postgres');
  /** Whether a statement has run that only the next Sync commits. */
  #hasCursor = false;
  /**
   * The message that will commit a statement whose commit is being delayed. Undefined if there is
   * no such statement.
   */
  #commitsBy: 'sync' | 'commit' | undefined;
  #state: 'ready' | 'copying' | 'failed' = 'ready';
  #timeoutsMs = { lock: 0, statement: 0 };
  readonly #idleTimeout = new IdleTimeout();
  #mayChangeTimeouts = false;
  #passedAtBeginMs = 0;
  #hasSessionTimeout = false;
  /**
   * Whether the current transaction may change the schema. Other sessions see the change only when
   * the transaction ends.
   */
  #changesSchema = false;
  readonly #undo = new UndoLog();

  constructor(link: ServerLink) {
    this.#link = link;
  }

  get isUncommitted(): boolean {
    return this.#commitsBy !== undefined;
  }

  get #catalog(): Catalog {
    return this.#link.shared<Catalog>(() => ({ clock: new PostgresClock() }));
  }

  nextRequest(bytes: Buffer): WireRequest | undefined {
    const login = { label: 'login', kind: 'upkeep', isLast: endsPostgresLogin } as const;
    if (bytes[0] === 0) return { ...login, length: bytes.readUInt32BE() };
    const batch = firstBatch(bytes);
    if (batch === undefined) return undefined;
    const length = batch.reduce((sum, message) => sum + message.length, 0);
    const types = batch.map(messageType).join('');
    if (types === 'p') return { ...login, length };
    if (types === 'X') return { ...login, length, isLast: undefined };
    if (/[^QPBDECHSdcf]/.test(types)) {
      const label = `message ${types.slice(-1)}`;
      return { length, label, kind: 'step', access: anyData, isLast: endsQuery, waitsFor: 'lock' };
    }
    return this.#statementIn(batch, types, length);
  }

  #statementIn(batch: readonly Buffer[], types: string, length: number): WireRequest {
    const executed = batch.flatMap((message) => this.#executedBy(message));
    const runs = executed.length > 0;
    const isFlush = types.endsWith('H');
    const endsCursor = this.#hasCursor && !runs && !isFlush;
    const texts = executed.map(({ sql, label }) => sql.text ?? label);
    const statement =
      executed.length > 1
        ? describeSql(
            texts.join('\n; '),
            'postgres',
            executed.flatMap(({ sql }) => sql.values),
          )
        : this.#bound;
    const commits = /Q|B.*E.*S/.test(types);
    this.#hasCursor = isFlush && (runs || this.#hasCursor);
    this.isListening ||= runs && statement.sql.parts.some((part) => /^listen\b/i.test(part));
    const { kind, mayCommitLate } = { ...statement, ...statement.beforeEditions };
    return {
      ...statement,
      length,
      kind: runs || endsCursor ? statement.kind : 'upkeep',
      mayCommitLate: commits && (statement.mayCommitLate === true || this.#mayWrite(statement.sql)),
      isLast: isFlush ? endsFlush(batch) : endsQuery,
      beforeEditions: {
        kind: runs || endsCursor ? kind : 'upkeep',
        mayCommitLate: commits && mayCommitLate === true,
      },
    };
  }

  /**
   * Tracks the statements that a message prepares or binds, and returns the statement that it
   * executes, if any.
   */
  #executedBy(message: Buffer): readonly ReturnType<typeof describeSql>[] {
    const type = messageType(message);
    if (type === 'E' || type === 'c') return [this.#bound];
    if (!'PBQ'.includes(type)) return [];
    const { first, second, end } = leadingStrings(message);
    if (type === 'P') {
      this.#statements.set(first, { text: second, types: Buffer.from(message.subarray(end)) });
    } else if (type === 'B') {
      const { text } = this.#statements.get(second) ?? {};
      this.#bound =
        text === undefined
          ? describeUnknownSql(`execute ${second}`, boundValues(message))
          : describeSql(text, 'postgres', boundValues(message));
    } else {
      this.#bound = describeSql(first, 'postgres');
    }
    return type === 'Q' ? [this.#bound] : [];
  }

  #mayWrite({ parts }: SqlStatement): boolean {
    const { writingViews = [] } = this.#catalog;
    return writingViews.some((view) => parts.join().toLowerCase().includes(view));
  }

  messageLength = postgresMessageLength;

  async exchange(exchange: OutgoingRequest): Promise<readonly Buffer[]> {
    const { wire, bytes } = exchange;
    this.#undo.follow(exchange);
    if (!this.isInTransaction) this.#passedAtBeginMs = this.#link.passedMs();
    let batch = bytes[0] === 0 ? [bytes] : (firstBatch(bytes) ?? [bytes]);
    const start = batch.findLast((message) => 'QB'.includes(messageType(message)));
    const startsStatement = start !== undefined;
    this.#checkUnreadData(batch, wire);
    if (wire.sql !== undefined && startsStatement && this.#state === 'ready') {
      await this.#recordUndo(wire.sql);
      if (wire.kind === 'step' && this.#mayChangeTimeouts) await this.#readTimeouts();
      this.#mayChangeTimeouts ||= /timeout|^(?:reset|discard)/i.test(wire.label);
      if (wire.kind === 'step') batch = await this.#withTasksClock(batch, wire, wire.sql);
    }
    this.#idleTimeout.check(this.#link, this, wire.label);
    const addedCount = batch.length - (firstBatch(bytes)?.length ?? 1);
    const isFlush = messageType(batch.at(-1) ?? sync) === 'H';
    exchange.onSend();
    const reply = exchange.commitsLate
      ? await this.#sendUncommitted(batch, wire)
      : await this.#link.ask(Buffer.concat(batch), isFlush ? endsFlush(batch) : wire.isLast);
    if (startsStatement) {
      this.#resultFormats = resultFormats(start);
      this.#noteColumns(reply, wire);
    }
    const own = withoutConfirmations(reply, addedCount);
    const ended = this.isUncommitted && hasError(own) ? await this.commit(own) : own;
    await this.#describeColumns(batch, reply, wire);
    return exchange.hasExpired() ? ended.map((message) => this.#asTimeout(message)) : ended;
  }

  /**
   * Handles data that isn't part of a statement: refuses replication, and notes COPY rows with
   * values such as 'now'.
   */
  #checkUnreadData(batch: readonly Buffer[], { label }: WireRequest): void {
    const [first = sync] = batch;
    const replicates =
      isStartup(first) && /\0replication\0(?:database|true|on|yes|1)\0/.test(String(first));
    if (replicates || /^start_replication\b/i.test(label)) {
      this.#link.refuse(
        "A connection to PostgreSQL uses the replication protocol, which the search can't read.",
        'remove the setting `replication` from the connection, and read changes with pg_logical_slot_get_changes().',
      );
    }
    const rows = this.#link.passedMs() > 0 ? batch.filter((one) => messageType(one) === 'd') : [];
    if (rows.some((one) => isRelativeTime(one.toString('utf8', 5))))
      this.#link.note(readsServerClock(label));
  }

  /**
   * Runs a statement, but keeps back the Sync that commits it. Unlike a BEGIN, this leaves it
   * outside of a transaction block, so a procedure can still commit, and VACUUM works.
   */
  async #sendUncommitted(batch: readonly Buffer[], wire: WireRequest): Promise<readonly Buffer[]> {
    const { parts = [] } = wire.sql ?? {};
    const [first = sync] = batch;
    const isQuery = messageType(first) === 'Q';
    const copies = parts.some((part) => /^copy\b/i.test(part));
    if (copies || parts.some((part) => controlsTransaction.test(part))) {
      const reason = copies ? 'it is a COPY' : 'it has a COMMIT of its own';
      this.#link.note(noLateCommit(wire.label, reason));
      return this.#link.ask(Buffer.concat(batch), endsQuery);
    }
    if (isQuery && parts.length > 1) {
      // Use an explicit BEGIN: several statements in one query already form a transaction block.
      await this.#ask('begin');
      this.#commitsBy = 'commit';
      return this.#link.ask(first, endsQuery);
    }
    const messages = isQuery ? asExtendedQuery(first) : batch.slice(0, -1);
    this.#commitsBy = 'sync';
    const reply = await this.#link.ask(Buffer.concat([...messages, flush]), endsFlush(messages));
    return isQuery ? reply.filter((message) => !'12n'.includes(messageType(message))) : reply;
  }

  async commit(reply: readonly Buffer[]): Promise<readonly Buffer[]> {
    const isSync = this.#commitsBy === 'sync';
    this.#commitsBy = undefined;
    const end = await (isSync ? this.#link.ask(sync, endsQuery) : this.#ask('commit'));
    // A deferred constraint or a serialization failure becomes the statement's error.
    const replaced = hasError(end) ? 'CZ' : 'Z';
    return [
      ...reply.filter((message) => !replaced.includes(messageType(message))),
      ...end.filter((message) => 'NSEZ'.includes(messageType(message))),
    ];
  }

  /**
   * Rewrites a batch of messages to use the tasks' clock. The driver's prepared statement stays as
   * it is, and a rewritten copy is bound in its place.
   */
  async #withTasksClock(
    batch: readonly Buffer[],
    { label }: WireRequest,
    sql: SqlStatement,
  ): Promise<readonly Buffer[]> {
    const { text, advice } = await this.#catalog.clock.follow(
      sql,
      {
        now: this.#link.passedMs(),
        atBegin: this.#passedAtBeginMs,
        isInTransaction: this.isInTransaction,
      },
      async (query) => firstRow(await this.#ask(query))[0],
    );
    if (advice !== undefined) this.#link.note(readsServerClock(label, advice));
    if (text === sql.text) return batch;
    const [request, ...more] = batch.filter((message) => 'QB'.includes(messageType(message)));
    if (text === undefined || request === undefined || more.length > 0) {
      this.#link.note(readsServerClock(label));
      return batch;
    }
    if (messageType(request) === 'Q') return [postgresMessage('Q', `${text}\0`)];
    const { first: portal, second: original, end } = leadingStrings(request);
    const name = 'faultline clock\0';
    const bind = postgresMessage('B', `${portal}\0${name}`, request.subarray(end));
    return [
      postgresMessage('C', `S${name}`),
      postgresMessage('P', `${name}${text}\0`, this.#statements.get(original)?.types ?? '\0\0'),
      ...batch.map((message) => (message === request ? bind : message)),
    ];
  }

  async #recordUndo(sql: SqlStatement): Promise<void> {
    for (const command of cleanUpCommands(sql)) this.#undo.add(command, command);
    for (const name of changedSettings(sql)) {
      if (!this.#undo.lacks(name)) continue;
      // SHOW takes no snapshot, but fails for a custom setting that was never set.
      const isCustom = name.includes('.');
      const question = isCustom ? `select current_setting('${name}', true)` : `show ${name}`;
      const mayAsk = !isCustom || !this.isInTransaction || this.isLendable;
      const [value = 'null'] = mayAsk ? firstRow(await this.#ask(question)) : [];
      const old = value === 'null' ? 'null' : `$faultline$${value}$faultline$`;
      this.#undo.add(name, `select set_config('${name}', ${old}, false)`);
    }
  }

  #noteColumns(reply: readonly Buffer[], { sql }: WireRequest): void {
    const description = reply.findLast((message) => messageType(message) === 'T');
    if (description !== undefined) this.#columns.set(sql?.text, describedColumns(description));
  }

  /**
   * Asks for a statement's result columns if the driver had already described it before the search,
   * so that the scheduler never saw them.
   */
  async #describeColumns(
    batch: readonly Buffer[],
    reply: readonly Buffer[],
    wire: WireRequest,
  ): Promise<void> {
    const bind = batch.findLast((message) => messageType(message) === 'B');
    const isIdle = /[IT]/.test(statusOf(reply) ?? '');
    if (
      bind === undefined ||
      !isIdle ||
      this.#columns.has(wire.sql?.text) ||
      firstRow(reply).length === 0
    )
      return;
    const describe = postgresMessage('D', `S${leadingStrings(bind).second}\0`);
    this.#noteColumns(await this.#link.ask(Buffer.concat([describe, sync]), endsQuery), wire);
  }

  resultText(reply: readonly Buffer[], { sql }: WireRequest): string {
    const error = reply.find((message) => messageType(message) === 'E');
    if (error !== undefined) return `error: ${/\0M([^\0]*)/.exec(error.toString())?.[1] ?? ''}`;
    const rows = reply.filter((message) => messageType(message) === 'D');
    const tag = reply.findLast((one) => messageType(one) === 'C')?.toString('latin1', 5) ?? '';
    if (rows.length > 0 || tag.startsWith('SELECT')) {
      const columns = this.#columns.get(sql?.text) ?? [];
      const shown = rows.slice(0, 3).map((row) => shownValues(row, columns, this.#resultFormats));
      const names = columns.map(({ name }) => name);
      return rowsText(names, shown, rows.length);
    }
    const count = / (\d+)\0$/.exec(tag)?.[1];
    return count === undefined ? '' : changedText(Number(count));
  }

  noteReply({ kind, label, sql }: WireRequest, reply: readonly Buffer[]): void {
    this.#idleTimeout.start(this.#link);
    const status = this.isUncommitted ? 'T' : statusOf(reply);
    // Decide whether the scheduler may send its own queries. They must not close a cursor, or take
    // the snapshot of a transaction that hasn't read yet.
    const hasSnapshot = kind === 'step' ? !/^lock\b/i.test(label) : this.isLendable;
    const isUnderway = status === 'T' && hasSnapshot && (this.isInTransaction || kind === 'step');
    this.isLendable = this.#isIntroduced && (status === 'I' || isUnderway || this.isUncommitted);
    if (status !== undefined) this.isInTransaction = status !== 'I';
    const last = messageType(reply.at(-1) ?? sync);
    this.#state = last === 'G' ? 'copying' : last === 'E' || status === 'E' ? 'failed' : 'ready';
    this.#noteEffects(sql?.parts ?? []);
  }

  #noteEffects(parts: readonly string[]): void {
    const has = (pattern: RegExp) => parts.some((part) => pattern.test(part));
    // The same request may have begun the next transaction, as COMMIT AND CHAIN does.
    if (has(/^(?:commit|end|abort|rollback)\b(?!.* to )/i))
      this.#passedAtBeginMs = this.#link.passedMs();
    this.#changesSchema ||= has(/^(?:create|alter|drop|import|do)\b/i);
    if (this.#changesSchema) this.#catalog.clock.forgetSchema();
    this.#changesSchema &&= this.isInTransaction;
  }

  needsIntroduction(bytes: Buffer): boolean {
    return !this.#isIntroduced && 'QPBD'.includes(messageType(bytes));
  }

  async introduce(): Promise<void> {
    this.#isIntroduced = true;
    const reply = await this.#ask(
      `select pg_backend_pid(), extract(epoch from pg_postmaster_start_time()) || current_database(),
      current_setting('lock_timeout'), current_setting('statement_timeout'),
      current_setting('idle_in_transaction_session_timeout'), current_setting('idle_session_timeout', true),
      (select json_agg(json_build_array(name, statement, parameter_types::oid[])) from pg_prepared_statements)`,
    );
    const [id, serverId, lock, statement, idle, session = 'null', statements = 'null'] =
      firstRow(reply);
    // `idle_session_timeout` exists since PostgreSQL 14.
    this.#hasSessionTimeout = session !== 'null';
    if (this.#hasSessionTimeout) this.#idleTimeout.sessionMs = durationMs(session);
    this.#idleTimeout.ms = durationMs(idle);
    this.id = id === undefined ? undefined : Number(id);
    this.serverId = serverId;
    this.#timeoutsMs = { lock: durationMs(lock), statement: durationMs(statement) };
    const prepared = (JSON.parse(statements) ?? []) as readonly [string, string, string[]][];
    for (const [name, text, oids] of prepared) {
      const types = Buffer.alloc(2 + 4 * oids.length);
      types.writeUInt16BE(oids.length);
      oids.forEach((oid, at) => types.writeUInt32BE(Number(oid), 2 + 4 * at));
      this.#statements.set(name, { text, types });
    }
    this.isInTransaction = statusOf(reply) !== 'I';
    this.isLendable = !this.isInTransaction;
    if (this.isInTransaction || this.#catalog.writingViews !== undefined) return;
    const [views = '[]'] = firstRow(await this.#ask(writingViewsQuery));
    this.#catalog.writingViews = JSON.parse(views) as string[];
    const [routines = '[]'] = firstRow(await this.#ask(timedRoutinesQuery));
    this.#catalog.timedRoutines = new Set(JSON.parse(routines) as string[]);
  }

  async areBlocked(ids: readonly number[]): Promise<boolean | undefined> {
    const columns = ids.map(
      (id) => `to_json(pg_blocking_pids(${id}) || pg_safe_snapshot_blocking_pids(${id}))`,
    );
    const row = firstRow(await this.#ask(`select ${columns.join(', ')}`));
    if (row.length === 0) return undefined;
    const blockers = new Map(ids.map((id, at) => [id, JSON.parse(row[at] ?? '[]') as number[]]));
    return [...blockers.values()].every((own) => own.length > 0) && !hasDeadlock(blockers);
  }

  async #readTimeouts(): Promise<void> {
    const [lock] = firstRow(await this.#ask('show lock_timeout'));
    const [statement] = firstRow(await this.#ask('show statement_timeout'));
    const [idle] = firstRow(await this.#ask('show idle_in_transaction_session_timeout'));
    this.#idleTimeout.ms = durationMs(idle);
    this.#timeoutsMs = { lock: durationMs(lock), statement: durationMs(statement) };
    if (!this.#hasSessionTimeout) return;
    const [session] = firstRow(await this.#ask('show idle_session_timeout'));
    this.#idleTimeout.sessionMs = durationMs(session);
  }

  timeoutOf({ sql }: WireRequest): ServerTimeout | undefined {
    const { text = '', parts = [] } = sql ?? {};
    const { timedRoutines = new Set<string>() } = this.#catalog;
    if (/(?:lock|statement)_timeout/i.test(text) || mentions(text, timedRoutines)) {
      return { ms: NaN, isInterruptible: false };
    }
    const ms = Math.min(...Object.values(this.#timeoutsMs).filter((one) => one > 0));
    // Don't simulate the timeout by canceling a function: the function could catch a real timeout,
    // but not a cancellation.
    const mayCatch = (part: string) =>
      /^(?:call|do)\b/i.test(part) ||
      (/^select\b/i.test(part) && calledFunctions(part).some((name) => !name.startsWith('pg_')));
    return ms === Infinity ? undefined : { ms, isInterruptible: !parts.some(mayCatch) };
  }

  async interrupt(id: number): Promise<boolean> {
    // Check the permission first, because a refused cancellation would abort this connection's
    // transaction.
    const mayCancel = `pg_has_role(usesysid, 'usage') and not (select rolsuper from pg_roles where oid = usesysid)`;
    const reply = await this.#ask(
      `select pg_cancel_backend(pid) from pg_stat_get_activity(${id})
      where ${mayCancel} or current_setting('is_superuser') = 'on'`,
    );
    return firstRow(reply)[0] === 't';
  }

  #asTimeout(message: Buffer): Buffer {
    if (messageType(message) !== 'E' || !message.includes('\0C57014\0')) return message;
    const { lock, statement } = this.#timeoutsMs;
    return lock > 0 && (statement === 0 || lock < statement)
      ? errorMessage('55P03', 'canceling statement due to lock timeout')
      : errorMessage('57014', 'canceling statement due to statement timeout');
  }

  notificationText(message: Buffer): string | undefined {
    if (messageType(message) !== 'A') return undefined;
    return `notification ${message.toString('utf8', 9).replaceAll('\0', ' ').trim()}`;
  }

  ping(): Promise<unknown> {
    return this.#ask('select');
  }

  refusal(request: Buffer): Buffer {
    const types = (firstBatch(request) ?? []).map(messageType).join('');
    const ready = postgresMessage('Z', 'I');
    // Confirm a request that only closes a cursor: the driver already got its error or all its
    // rows.
    if (/^C*S$/.test(types)) {
      return Buffer.concat([...[...types.slice(1)].map(() => postgresMessage('3')), ready]);
    }
    const error = errorMessage('XX000', killedMessage);
    return types.endsWith('H') ? error : Buffer.concat([error, ready]);
  }

  withoutWarnings(reply: readonly Buffer[]): readonly Buffer[] {
    return reply.filter((message) => messageType(message) !== 'N');
  }

  async reset(): Promise<void> {
    if (this.#state === 'copying') {
      await this.#link.ask(postgresMessage('f', `${killedMessage}\0`), endsQuery);
    }
    this.#commitsBy = undefined;
    // A Sync alone would commit what an open cursor has written.
    if (this.isInTransaction || !this.isLendable) await this.#ask('rollback');
    // After an error, the server ignores everything up to a Sync.
    if (this.#state === 'failed') await this.#ask('rollback');
    for (const command of this.#undo.take()) await this.#ask(command);
    await this.#ask('select pg_advisory_unlock_all()');
    this.#state = 'ready';
    this.isInTransaction = false;
    this.isLendable = true;
  }

  /**
   * Runs a statement of the scheduler. It uses a named statement, so that it doesn't replace the
   * driver's unnamed statement.
   */
  #ask(text: string): Promise<readonly Buffer[]> {
    const name = 'faultline\0';
    const messages = [
      postgresMessage('C', `P${name}`),
      postgresMessage('C', `S${name}`),
      postgresMessage('P', `${name}${text}\0\0\0`),
      postgresMessage('B', `${name}${name}\0\0\0\0\0\0`),
      postgresMessage('E', `${name}\0\0\0\0`),
    ];
    return this.#commitsBy === 'sync'
      ? this.#link.ask(Buffer.concat([...messages, flush]), endsFlush(messages))
      : this.#link.ask(Buffer.concat([...messages, sync]), endsQuery);
  }
}

/** Reads a setting such as `500ms` or `2min`. */
function durationMs(text = '0'): number {
  const unitsMs: Readonly<Record<string, number>> = { s: 1e3, min: 6e4, h: 36e5, d: 864e5 };
  return parseFloat(text) * (unitsMs[text.replace(/^[\d.]+/, '')] ?? 1);
}
