// Makes the requests of MySQL and MariaDB schedulable. Source: MariaDB's documentation,
// "Client/Server Protocol".
import { killedMessage } from '../task.ts';
import { asCommitted, errorPacket, isErrorPacket, type AskRows } from './mysql-packets.ts';
import { mysqlMessageLength, mysqlPacket, ResultReader, serverFlags } from './mysql-packets.ts';
import { isCommands, isLogin, mysqlCommands, queryText } from './mysql-requests.ts';
import { asksForCompression, executedValues, isCompressed } from './mysql-requests.ts';
import { changesStoredCode, mayReadClock, MysqlClock } from './mysql-clock.ts';
import { readMysqlSchema, type MysqlSchema } from './mysql-clock.ts';
import { findDataLockWaiters, findOtherWaiters, findReportedWaiters } from './mysql-locks.ts';
import { findLockTimeout, lockColumn } from './mysql-locks.ts';
import { describeSql, describeUnknownSql, type SqlStatement } from './sql.ts';
import { IdleTimeout } from './idle-timeout.ts';
import { noLateCommit, readsServerClock } from './wire-notes.ts';
import {
  UndoLog,
  type OutgoingRequest,
  type ServerLink,
  type ServerTimeout,
} from './wire-protocol.ts';
import type { Session, WireProtocol, WireRequest } from './wire-protocol.ts';
import { anyData } from '../access.ts';

const upkeepCommands = {
  answered: [mysqlCommands.ping, mysqlCommands.resetStatement],
  unanswered: [mysqlCommands.quit, mysqlCommands.sendLongData, mysqlCommands.closeStatement],
};
const errorCodes = { unknown: 1105, lockTimeout: 1205, interrupted: 1317 };
/** The statement id by which MariaDB refers to the most recently prepared statement. */
const lastStatementId = 0xffff_ffff;

/** The protocol of MariaDB and MySQL. A compressed connection is recognized, and refused. */
export const mysqlProtocol: WireProtocol = {
  name: 'MySQL',
  matches: (bytes) => isLogin(bytes) || isCommands(bytes) || isCompressed(bytes),
  matchesHandshake: isLogin,
  matchesAnswer: (bytes) => bytes[3] === 1 && mysqlMessageLength(bytes) > 4,
  // A request to start TLS looks like a login packet without a user name.
  isUpkeep: (bytes) => bytes.length === 36 && isLogin(bytes),
  open: (link) => new MysqlSession(link),
};

/** The state that all sessions with one MySQL server share. */
interface ServerState {
  /**
   * Whether the test reads diagnostics of its previous statement, such as ROW_COUNT(). The
   * scheduler must then not send statements of its own.
   */
  readsDiagnostics: boolean;
  /** The ids of the connections that were waiting for a row lock when the server was last asked. */
  rowWaiters: readonly number[];
  /** The last statement of each connection, by its id. */
  readonly running: Map<number, SqlStatement | undefined>;
  schema?: MysqlSchema | undefined;
}

const readsDiagnostics =
  /\b(?:row_count|found_rows) ?\(|^show (?:count\(\*\) )?(?:warnings|errors)|^get .*diagnostics|@@(?:session\.)?(?:warning|error)_count/i;
/**
 * Matches statements that commit implicitly before and after they run, so that their commit can't
 * be delayed.
 */
const commitsImplicitly =
  /^(?:create|alter|drop|rename|truncate|grant|revoke|flush|analyze|optimize|repair|check|kill|explain)\b/i;
/** Matches session variables that change by themselves, and so aren't restored after a kill. */
const volatileVariables =
  /^(?:timestamp|identity|(?:last_)?insert_id|rand_seed.|pseudo_\w+|\w*gtid\w*|in_transaction|\w+_count)$/;

class MysqlSession implements Session {
  id: number | undefined;
  serverId: string | undefined;
  isInTransaction = false;
  isUncommitted = false;
  readonly #link: ServerLink;
  #isIntroduced = false;
  /** Whether an EOF packet follows the definitions of columns. */
  #hasEof = true;
  /**
   * The bytes to put before a query's text. MySQL 8 expects the number of query attributes there,
   * if the driver has negotiated them.
   */
  #queryPrefix = '';
  readonly #statements = new Map<number, { text: string; parameterCount: number }>();
  /** The result that was read last. */
  #result = new ResultReader(false);
  readonly #results = new WeakMap<Buffer, ResultReader>();
  /**
   * The state of a LOAD DATA LOCAL: whether the driver's next packets are the file, and whether the
   * server is still waiting for the file.
   */
  readonly #file = { isNext: false, isAwaited: false };
  readonly #askRows: AskRows = async (text) =>
    hasFailed(await this.#ask(text)) ? undefined : this.#result.rows;
  readonly #clock = new MysqlClock(this.#askRows);
  /** The server's flags after the last statement. */
  #status = 0;
  /**
   * The pending SET TRANSACTION statements. They apply only to the next transaction, so they are
   * sent again after a query of the scheduler has used them up.
   */
  #nextTransaction: readonly string[] = [];
  #isCompressed = false;
  #isMariadb = false;
  #hasPerformanceSchema = false;
  #timeoutsMs = { row: NaN, table: NaN };
  readonly #idleTimeout = new IdleTimeout();
  #mayHaveNewTimeouts = false;
  /** The session's variables, as they were before tasks changed them. */
  #variables: ReadonlyMap<string, string> | undefined;
  readonly #undo = new UndoLog();

  constructor(link: ServerLink) {
    this.#link = link;
  }

  get #server(): ServerState {
    return this.#link.shared<ServerState>(() => ({
      readsDiagnostics: false,
      rowWaiters: [],
      running: new Map(),
    }));
  }

  get isLendable(): boolean {
    return this.id !== undefined && !this.#file.isAwaited && !this.#server.readsDiagnostics;
  }

  nextRequest(bytes: Buffer): WireRequest | undefined {
    this.#isCompressed ||=
      !this.#isIntroduced && (asksForCompression(bytes) || isCompressed(bytes));
    if (this.#isCompressed) return this.#refuseCompressed(bytes);
    return this.#file.isNext ? this.#nextFile(bytes) : this.#nextCommand(bytes);
  }

  /**
   * Fails the test because the connection is compressed. The bytes still pass through unparsed, so
   * that the driver can close its connection.
   */
  #refuseCompressed({ length }: Buffer): WireRequest | undefined {
    // Wait for more: mysql2 writes the 7-byte header of a compressed frame separately.
    if (length === 7) return undefined;
    this.#link.refuse(
      "A connection to MySQL uses compression, so the search can't read its statements.",
      'turn compression off for the test: { compress: false } in mysql2 and mariadb.',
    );
    return { length, label: 'compressed', kind: 'upkeep', isLast: undefined };
  }

  #nextCommand(bytes: Buffer): WireRequest | undefined {
    const length = mysqlMessageLength(bytes);
    if (length === 0) return undefined;
    const upkeep = { length, label: 'login', kind: 'upkeep', isLast: () => true } as const;
    const step = {
      ...upkeep,
      kind: 'step',
      access: anyData,
      waitsFor: 'lock',
      beforeEditions: { kind: 'upkeep' },
    } as const;
    if (bytes[3] !== 0) return { ...upkeep, isLast: endsLogin };
    const packet = bytes.subarray(0, length);
    const command = packet[4] ?? 0;
    switch (command) {
      case mysqlCommands.query: {
        const text = queryText(packet, this.#queryPrefix !== '');
        return { ...this.#describe(text), length, isLast: this.#read(new ResultReader(false)) };
      }
      case mysqlCommands.execute:
        return this.#execution(packet, true);
      case mysqlCommands.executeBulk:
        return { ...this.#execution(packet, false), beforeEditions: step.beforeEditions };
      case mysqlCommands.fetch:
        return { ...step, label: 'fetch', isLast: this.#read(ResultReader.ofCursor()) };
      case mysqlCommands.prepare:
        return { ...upkeep, isLast: this.#readPrepared(packet.toString('utf8', 5)) };
      case mysqlCommands.useDatabase:
        return {
          ...describeSql(`use ${packet.toString('utf8', 5)}`, 'mysql'),
          length,
          isLast: () => true,
        };
      case mysqlCommands.changeUser:
      case mysqlCommands.resetConnection:
        return { ...step, label: 'reset the session', isRollback: true, isLast: endsLogin };
      case mysqlCommands.dumpBinlog:
      case mysqlCommands.dumpBinlogByGtid:
        this.#link.refuse(
          "A connection to MySQL streams the binary log, which the search can't read.",
          'turn the reader of the binary log off for the test.',
        );
        return { ...upkeep, isLast: undefined };
      default:
        if (upkeepCommands.unanswered.includes(command)) return { ...upkeep, isLast: undefined };
        if (upkeepCommands.answered.includes(command)) return upkeep;
        return { ...step, label: `command ${command}` };
    }
  }

  #execution(packet: Buffer, hasPlainValues: boolean): WireRequest {
    const id = packet.readUInt32LE(5);
    const { text, parameterCount = 0 } = this.#statements.get(id) ?? {};
    const statement =
      text === undefined
        ? describeUnknownSql(`execute statement ${id}`)
        : this.#describe(
            text,
            hasPlainValues ? executedValues(packet, parameterCount, this.#queryPrefix !== '') : [],
          );
    return { ...statement, length: packet.length, isLast: this.#read(new ResultReader(true)) };
  }

  #describe(text: string, values?: readonly string[]): ReturnType<typeof describeSql> {
    const statement = describeSql(text, 'mysql', values);
    const { parts } = statement.sql;
    this.#server.readsDiagnostics ||= parts.some((part) => readsDiagnostics.test(part));
    const isAtomic = parts.length === 1 && commitsImplicitly.test(parts[0] ?? '');
    return isAtomic ? { ...statement, mayCommitLate: false } : statement;
  }

  /**
   * Parses the file of a LOAD DATA LOCAL, which ends with an empty packet. Undefined if it is
   * incomplete.
   */
  #nextFile(bytes: Buffer): WireRequest | undefined {
    for (let length = 0; length + 4 <= bytes.length;) {
      const size = bytes.readUIntLE(length, 3);
      length += 4 + size;
      if (size > 0) continue;
      this.#file.isNext = false;
      const isLast = this.#read(new ResultReader(false));
      return { length, label: 'the file', kind: 'step', access: anyData, waitsFor: 'lock', isLast };
    }
    return undefined;
  }

  #read(result: ResultReader): (packet: Buffer) => boolean {
    return (packet) => {
      this.#result = result;
      const isLast = result.read(packet);
      if (isLast) this.#results.set(packet, result);
      if (isLast) this.#file.isAwaited = result.wantsFile;
      this.#file.isNext ||= result.wantsFile;
      const { status } = result;
      const { inTransaction, autocommit } = serverFlags;
      if (status !== undefined) {
        this.#status = status;
        this.isInTransaction = (status & (inTransaction | autocommit)) !== autocommit;
      }
      return isLast;
    };
  }

  #readPrepared(text: string): (packet: Buffer) => boolean {
    let left: number | undefined;
    this.#statements.set(lastStatementId, { text, parameterCount: 0 });
    return (packet) => {
      if (left !== undefined) return (left -= 1) === 0;
      if (isErrorPacket(packet)) return true;
      const columnCount = packet.readUInt16LE(9);
      const parameterCount = packet.readUInt16LE(11);
      this.#statements.set(packet.readUInt32LE(5), { text, parameterCount });
      this.#clock.notePrepared(String(packet.readUInt32LE(5)), text);
      const packets = (count: number) => count + (count > 0 && this.#hasEof ? 1 : 0);
      left = packets(columnCount) + packets(parameterCount);
      return left === 0;
    };
  }

  messageLength(bytes: Buffer): number {
    return this.#isCompressed ? bytes.length : mysqlMessageLength(bytes);
  }

  async exchange(exchange: OutgoingRequest): Promise<readonly Buffer[]> {
    const { wire, bytes } = exchange;
    const { sql } = wire;
    this.#undo.follow(exchange);
    if (this.id !== undefined) this.#server.running.set(this.id, sql);
    if (sql !== undefined) await this.#readSchema();
    if (sql !== undefined && wire.kind !== 'upkeep' && wire.kind !== 'begin') {
      await this.#recordUndo(sql, exchange);
      if (this.#mayHaveNewTimeouts && this.isLendable) await this.#readTimeouts();
      this.#mayHaveNewTimeouts = /timeout/i.test(wire.label);
      await this.#setClock(exchange, sql);
    }
    this.#idleTimeout.check(this.#link, this, wire.label);
    exchange.onSend();
    const sent = exchange.commitsLate
      ? await this.#sendUncommitted(wire, bytes)
      : await this.#link.ask(bytes, wire.isLast);
    this.#idleTimeout.start(this.#link);
    const reply = exchange.hasExpired() ? await this.#asTimeout(sent, wire) : sent;
    if (!this.#file.isAwaited) await this.#clock.restore();
    this.#noteEffects(sql?.parts ?? []);
    return this.isUncommitted && hasFailed(reply) ? this.commit(reply) : reply;
  }

  #noteEffects(parts: readonly string[]): void {
    for (const part of parts) {
      if (changesStoredCode.test(part)) this.#server.schema = undefined;
      if (/^set transaction\b/i.test(part))
        this.#nextTransaction = [...this.#nextTransaction, part];
      else if (!/^set\b/i.test(part)) this.#nextTransaction = [];
    }
  }

  /**
   * Reads the schema before it is needed. The clock may jump inside a transaction, where this query
   * would take the transaction's snapshot too early.
   */
  async #readSchema(): Promise<void> {
    if (this.#server.schema !== undefined || !this.isLendable || this.#hasBegun) return;
    this.#server.schema = await this.#readTables(readMysqlSchema);
  }

  get #hasBegun(): boolean {
    return (this.#status & serverFlags.inTransaction) !== 0;
  }

  /**
   * Runs queries of the scheduler that read tables. Without autocommit they may begin a
   * transaction, which is then rolled back.
   */
  async #readTables<Value>(read: (ask: AskRows) => Promise<Value>): Promise<Value> {
    const hadBegun = this.#hasBegun;
    const value = await read(this.#askRows);
    if (!hadBegun && this.#hasBegun) await this.#ask('rollback and no chain no release');
    for (const setting of this.#nextTransaction) await this.#ask(setting);
    return value;
  }

  async #setClock({ wire, bytes }: OutgoingRequest, sql: SqlStatement): Promise<void> {
    const passedMs = this.#link.passedMs();
    this.#clock.noteStatement(sql);
    if (passedMs === 0 || !mayReadClock(sql)) return;
    const isSet = this.isLendable && (await this.#clock.shift(passedMs));
    const text = sql.text ?? `execute ${bytes.readUInt32LE(5)}`;
    const advice = isSet
      ? this.#clock.findDependence(text, this.#server.schema)
      : "The session's timestamp can't be set if the server refuses, or if the test reads ROW_COUNT() or warnings.";
    if (advice !== undefined) this.#link.note(readsServerClock(wire.label, advice));
  }

  /**
   * Runs a statement with autocommit off, so that its commit can be delayed. A BEGIN wouldn't do,
   * because it releases the locks of LOCK TABLES.
   */
  async #sendUncommitted(wire: WireRequest, bytes: Buffer): Promise<readonly Buffer[]> {
    const { text, parts = [] } = wire.sql ?? {};
    const obstacle = await this.#obstacleToLateCommit(parts);
    if (obstacle !== undefined) {
      this.#link.note(noLateCommit(wire.label, obstacle));
      return this.#link.ask(bytes, wire.isLast);
    }
    // Only the server's counters tell what kind of statement has run, if its text is unknown.
    const isUnknown = text === undefined || /^execute\b/i.test(parts[0] ?? '');
    const before = isUnknown ? await this.#counters() : [];
    await this.#ask('set autocommit = 0');
    this.isUncommitted = true;
    const reply = await this.#link.ask(bytes, wire.isLast);
    const after = isUnknown ? await this.#counters() : [];
    const [begins, calls] = after.map((count, at) => count !== before[at]);
    if (calls === true) this.#link.note(noLateCommit(wire.label, 'it calls an unknown procedure'));
    if (begins !== true && calls !== true) return reply;
    const committed = await this.commit(reply);
    return calls === true ? committed : this.#link.ask(bytes, this.#read(new ResultReader(true)));
  }

  async #counters(): Promise<readonly (string | undefined)[]> {
    await this.#ask(
      "show session status where variable_name in ('Com_begin', 'Com_call_procedure')",
    );
    return this.#result.rows.map(([, count]) => count);
  }

  /**
   * Why a request's commit can't be delayed without changing what the request does. Undefined if it
   * can be delayed.
   */
  async #obstacleToLateCommit(parts: readonly string[]): Promise<string | undefined> {
    const [first = ''] = parts;
    if (!this.isLendable)
      return "the search's own statements would change ROW_COUNT() or the warnings";
    if (parts.length > 1) return 'each of its statements commits by itself';
    if (/^load\b/i.test(first)) return 'it loads a file';
    const procedure = /^call ([^ (]+)/i.exec(first)?.[1];
    if (procedure === undefined) return undefined;
    const isReadable = !hasFailed(await this.#ask(`show create procedure ${procedure}`));
    const definition = this.#result.rows[0]?.[2] ?? 'null';
    if (!isReadable || definition === 'null') return "the procedure's text can't be read";
    const body = describeSql(definition, 'mysql').sql.parts.join(';');
    const controls =
      /\b(?:call|execute|commit|rollback|transaction|autocommit|loop|while|repeat|\w+_lock)\b/i;
    const goesOn =
      /\b(?:insert|update|delete|replace)\b[^;]*;.*\b(?:select|insert|update|delete|replace|set|signal)\b/i;
    const isOneWrite = !controls.test(body) && !goesOn.test(body);
    return isOneWrite ? undefined : 'the procedure goes on after a commit, or releases a lock';
  }

  async commit(reply: readonly Buffer[]): Promise<readonly Buffer[]> {
    this.isUncommitted = false;
    const end = await this.#ask('set autocommit = 1');
    const last = reply.at(-1);
    if (hasFailed(end)) return end;
    return last === undefined ? reply : reply.with(-1, this.#replaced(last, asCommitted(last)));
  }

  #replaced(packet: Buffer, other: Buffer): Buffer {
    const result = this.#results.get(packet);
    if (result !== undefined) this.#results.set(other, result);
    return other;
  }

  async #recordUndo({ parts }: SqlStatement, { sender }: OutgoingRequest): Promise<void> {
    for (const part of parts) {
      const table = /^create (?:or replace )?temporary table (?:if not exists )?([^ (]+)/i.exec(
        part,
      )?.[1];
      if (table !== undefined) this.#undo.add(table, `drop temporary table if exists ${table}`);
      for (const [, name = ''] of part.matchAll(/(?:^set |, ?|into )(@\w+)(?= ?:?=| ?$| from)/gi)) {
        this.#undo.add(name, `set ${name} = null`);
      }
      if (/^use\b/i.test(part) && this.#undo.lacks('use')) {
        await this.#ask('select database()');
        this.#undo.add('use', `use \`${this.#result.rows[0]?.[0] ?? ''}\``);
      }
      if (!/^set (?!@\w|transaction\b)/i.test(part)) continue;
      this.#variables = sender && (this.#variables ?? (await this.#readVariables()));
    }
  }

  async #readVariables(): Promise<ReadonlyMap<string, string>> {
    await this.#ask('show session variables');
    const rows = this.#result.rows.map(([name = '', value = '']) => [name, value] as const);
    return new Map(rows.filter(([name]) => !volatileVariables.test(name)));
  }

  resultText(reply: readonly Buffer[]): string {
    const last = reply.at(-1);
    return (last && this.#results.get(last)?.text) ?? '';
  }

  needsIntroduction(bytes: Buffer): boolean {
    if (this.#isIntroduced || this.#isCompressed || isCompressed(bytes)) return false;
    return bytes[3] === 0 && bytes[4] !== mysqlCommands.quit;
  }

  async introduce(): Promise<void> {
    this.#isIntroduced = true;
    const question =
      "select concat_ws(' ', connection_id(), @@hostname, @@port, @@datadir), @@version, @@performance_schema";
    let reply = await this.#ask(question);
    if (hasFailed(reply)) {
      this.#queryPrefix = '\0\u0001';
      reply = await this.#ask(question);
    }
    // The reply has 7 packets with an EOF after the columns: the column count, three columns, the
    // EOF, the row and the end.
    this.#hasEof = reply.length === 7;
    const [identity = '', version = '', hasPerformanceSchema] = this.#result.rows[0] ?? [];
    this.#isMariadb = version.includes('MariaDB');
    this.#hasPerformanceSchema = hasPerformanceSchema === '1';
    const [, id, serverId] = /^(\d+) (.*)/.exec(identity) ?? [];
    this.id = id === undefined ? undefined : Number(id);
    this.serverId = serverId;
    await this.#readTables(() => this.#clock.introduce(`${identity} ${this.#link.localPort()}`));
    await this.#readTimeouts();
  }

  async #readTimeouts(): Promise<void> {
    await this.#ask('select @@innodb_lock_wait_timeout, @@lock_wait_timeout, @@wait_timeout');
    const [row, table, idle] = this.#result.rows[0] ?? [];
    // Ignore the default timeout of 8 hours: a test that simulates a day-long sleep isn't about
    // idle connections.
    this.#idleTimeout.sessionMs = Number(idle) < 28_800 ? 1000 * Number(idle) : 0;
    this.#timeoutsMs = { row: 1000 * Number(row), table: 1000 * Number(table) };
    // Only MariaDB has timeouts for idle transactions.
    await this.#ask("show session variables like 'idle%transaction_timeout'");
    const seconds = this.#result.rows.map(([, value]) => Number(value) || Infinity);
    this.#idleTimeout.ms = 1000 * Math.min(...seconds);
  }

  async areBlocked(ids: readonly number[]): Promise<boolean | undefined> {
    const hasTable = !this.#isMariadb && this.#hasPerformanceSchema;
    const listed = hasTable ? await this.#readTables(findDataLockWaiters) : undefined;
    const rowWaiters = listed ?? (await findReportedWaiters(this.#askRows));
    if (rowWaiters === undefined) return undefined;
    this.#server.rowWaiters = rowWaiters;
    const rest = ids.filter((id) => !rowWaiters.includes(id));
    const others =
      rest.length === 0 ? [] : await findOtherWaiters(this.#askRows, this.#server.running);
    if (rest.every((id) => others.includes(id))) return true;
    return this.#isMariadb || listed !== undefined ? false : undefined;
  }

  timeoutOf({ sql }: WireRequest, bytes: Buffer): ServerTimeout | undefined {
    const isRow = this.#server.rowWaiters.includes(this.id ?? NaN);
    const usualMs = isRow ? this.#timeoutsMs.row : this.#timeoutsMs.table;
    return findLockTimeout(sql, { isRow, usualMs, isPrepared: bytes[4] !== mysqlCommands.query });
  }

  async interrupt(id: number): Promise<boolean> {
    return !hasFailed(await this.#ask(`kill query ${id}`));
  }

  /**
   * Converts the reply to an interrupted statement into the reply that a real lock timeout would
   * have given.
   */
  async #asTimeout(reply: readonly Buffer[], { sql }: WireRequest): Promise<readonly Buffer[]> {
    const last = reply.at(-1);
    const isInterrupted = isErrorPacket(last) && last?.readUInt16LE(5) === errorCodes.interrupted;
    const column = lockColumn(sql?.text);
    if (column !== undefined && (isInterrupted || this.#result.rows[0]?.[0] === 'null')) {
      return this.#ask(`select 0 as ${column}`);
    }
    if (!isInterrupted) return reply;
    const text = 'Lock wait timeout exceeded; try restarting transaction';
    const error = errorPacket(last[3] ?? 1, errorCodes.lockTimeout, text);
    this.#read(new ResultReader(false))(error);
    return reply.with(-1, error);
  }

  refusal(request: Buffer): Buffer {
    // The packets of a file continue the sequence numbers of their statement, and so must the
    // error.
    const sequence = request[3] === 0 ? 0 : (request.at(-1) ?? 0);
    this.#file.isNext = false;
    return errorPacket((sequence + 1) & 0xff, errorCodes.unknown, killedMessage);
  }

  async reset(): Promise<void> {
    if (this.#file.isAwaited) {
      await this.#link.ask(mysqlPacket(2, ''), this.#read(new ResultReader(false)));
    }
    await this.#ask('rollback');
    this.#nextTransaction = [];
    await this.#ask('unlock tables');
    await this.#ask('do release_all_locks()');
    if (this.isUncommitted) await this.commit([]);
    for (const command of this.#undo.take()) await this.#ask(command);
    if (this.#variables === undefined) return;
    for (const [name, value] of await this.#readVariables()) {
      const old = this.#variables.get(name) ?? value;
      const literal = /^-?[\d.]+$/.test(old) ? old : `'${old.replaceAll("'", "''")}'`;
      if (old !== value) await this.#ask(`set session ${name} = ${literal}`);
    }
    this.#mayHaveNewTimeouts = true;
  }

  #ask(text: string): Promise<readonly Buffer[]> {
    const body = `\u0003${this.#queryPrefix}${Buffer.from(text).toString('latin1')}`;
    return this.#link.ask(mysqlPacket(0, body), this.#read(new ResultReader(false)));
  }
}

/**
 * Whether a packet ends the server's reply during login. "Fast authentication succeeded" doesn't,
 * because an OK follows it.
 */
function endsLogin(packet: Buffer): boolean {
  return !(packet[4] === 1 && packet[5] === 3);
}

function hasFailed(reply: readonly Buffer[]): boolean {
  return isErrorPacket(reply.at(-1));
}
