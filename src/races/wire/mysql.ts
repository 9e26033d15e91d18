// Source: MariaDB's documentation, "Client/Server Protocol".
import { anyData, killedMessage } from '../task.ts';
import { asCommitted, errorPacket, executedValues, isErrorPacket } from './mysql-packets.ts';
import { mysqlMessageLength, mysqlPacket, ResultReader, serverFlags } from './mysql-packets.ts';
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

const commands = {
  quit: 0x01,
  useDatabase: 0x02,
  query: 0x03,
  ping: 0x0e,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  closeStatement: 0x19,
  resetStatement: 0x1a,
  fetch: 0x1c,
  resetConnection: 0x1f,
  executeBulk: 0xfa,
};
const upkeepCommands = {
  answered: [commands.ping, commands.resetStatement],
  unanswered: [commands.quit, commands.sendLongData, commands.closeStatement],
};
const errorCodes = { unknown: 1105, lockTimeout: 1205, interrupted: 1317 };
/** MariaDB's name for the statement that was prepared last. */
const lastStatementId = 0xffff_ffff;

/** The protocol of MariaDB and MySQL, without compression. */
export const mysqlProtocol: WireProtocol = {
  name: 'MySQL',
  matches: (bytes) => isLogin(bytes) || isCommands(bytes),
  matchesHandshake: isLogin,
  matchesAnswer: (bytes) => bytes[3] === 1 && mysqlMessageLength(bytes) > 4,
  // The request for TLS is a login without a name.
  isUpkeep: (bytes) => bytes.length === 36 && isLogin(bytes),
  open: (link) => new MysqlSession(link),
};

function isLogin(bytes: Buffer): boolean {
  const hasFiller = bytes.length >= 36 && bytes.subarray(13, 32).every((byte) => byte === 0);
  const isWhole = mysqlMessageLength(bytes) === bytes.length;
  return hasFiller && (bytes[3] === 1 || bytes[3] === 2) && isWhole;
}

/** Whether the bytes are whole commands, and nothing else. A driver may write a very long one in pieces. */
function isCommands(bytes: Buffer): boolean {
  if (bytes.length >= 4 && bytes.readUInt32LE() === 0xff_ffff) return true;
  for (let rest = bytes; rest.length > 0; rest = rest.subarray(mysqlMessageLength(rest))) {
    if (rest[3] !== 0 || !Object.values(commands).includes(rest[4] ?? 0)) return false;
    if (mysqlMessageLength(rest) < 5) return false;
  }
  return true;
}

/** What the sessions of one server know together. */
interface ServerState {
  /** Whether the test asks about its last statement, so that none of the scheduler's may follow one. */
  readsDiagnostics: boolean;
  /** The connections that waited for a row when the server was last asked. */
  rowWaiters: readonly number[];
}

const readsDiagnostics =
  /\b(?:row_count|found_rows) ?\(|^show (?:count\(\*\) )?(?:warnings|errors)|^get .*diagnostics|@@(?:session\.)?(?:warning|error)_count/i;
/** These commit before and after themselves, and hold their locks in between. */
const commitsImplicitly =
  /^(?:create|alter|drop|rename|truncate|grant|revoke|flush|analyze|optimize|repair|check|kill|explain)\b/i;
/** Variables that change by themselves. */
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
  /** MySQL 8 expects the number of attributes before a query, if the driver has agreed to that. */
  #queryPrefix = '';
  readonly #statements = new Map<number, { text: string; parameterCount: number }>();
  /** The result that was read last. */
  #result = new ResultReader(false);
  readonly #results = new WeakMap<Buffer, ResultReader>();
  /** Whether the driver's next packets are a file, and whether the server still waits for that. */
  readonly #file = { isNext: false, isAwaited: false };
  #isClockSet = false;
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
    return this.#link.shared<ServerState>(() => ({ readsDiagnostics: false, rowWaiters: [] }));
  }

  get isLendable(): boolean {
    return this.id !== undefined && !this.#file.isAwaited && !this.#server.readsDiagnostics;
  }

  nextRequest(bytes: Buffer): WireRequest | undefined {
    if (this.#file.isNext) return this.#nextFile(bytes);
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
      case commands.query: {
        const text = packet.toString('utf8', packet[5] === 0 ? 7 : 5);
        return { ...this.#describe(text), length, isLast: this.#read(new ResultReader(false)) };
      }
      case commands.execute:
        return this.#execution(packet, this.#queryPrefix === '');
      case commands.executeBulk:
        return { ...this.#execution(packet, false), beforeEditions: step.beforeEditions };
      case commands.fetch:
        return { ...step, label: 'fetch', isLast: this.#read(ResultReader.ofCursor()) };
      case commands.prepare:
        return { ...upkeep, isLast: this.#readPrepared(packet.toString('utf8', 5)) };
      case commands.useDatabase:
        return {
          ...describeSql(`use ${packet.toString('utf8', 5)}`, 'mysql'),
          length,
          isLast: () => true,
        };
      case commands.changeUser:
      case commands.resetConnection:
        return { ...step, label: 'reset the session', isRollback: true, isLast: endsLogin };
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
        : this.#describe(text, hasPlainValues ? executedValues(packet, parameterCount) : []);
    return { ...statement, length: packet.length, isLast: this.#read(new ResultReader(true)) };
  }

  #describe(text: string, values?: readonly string[]): ReturnType<typeof describeSql> {
    const statement = describeSql(text, 'mysql', values);
    const { parts } = statement.sql;
    this.#server.readsDiagnostics ||= parts.some((part) => readsDiagnostics.test(part));
    const isAtomic = parts.length === 1 && commitsImplicitly.test(parts[0] ?? '');
    return isAtomic ? { ...statement, mayCommitLate: false } : statement;
  }

  /** A file ends with an empty packet. */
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
      const [columnCount, parameterCount] = [packet.readUInt16LE(9), packet.readUInt16LE(11)];
      this.#statements.set(packet.readUInt32LE(5), { text, parameterCount });
      const packets = (count: number) => count + (count > 0 && this.#hasEof ? 1 : 0);
      left = packets(columnCount) + packets(parameterCount);
      return left === 0;
    };
  }

  messageLength = mysqlMessageLength;

  async exchange(exchange: OutgoingRequest): Promise<readonly Buffer[]> {
    const { wire, bytes } = exchange;
    const { sql } = wire;
    this.#undo.follow(exchange);
    if (sql !== undefined && wire.kind !== 'upkeep' && wire.kind !== 'begin') {
      await this.#recordUndo(sql, exchange);
      if (this.#mayHaveNewTimeouts && this.isLendable) await this.#readTimeouts();
      this.#mayHaveNewTimeouts = /timeout/i.test(wire.label);
      if (wire.kind === 'step') await this.#setClock(wire, sql);
    }
    this.#idleTimeout.check(this.#link, this, wire.label);
    const sent = exchange.commitsLate
      ? await this.#sendUncommitted(wire, bytes)
      : await this.#link.ask(bytes, wire.isLast);
    this.#idleTimeout.start(this.#link);
    const reply = exchange.hasExpired() ? await this.#asTimeout(sent, wire) : sent;
    if (this.#isClockSet && !this.#file.isAwaited) await this.#ask('set timestamp = default');
    this.#isClockSet &&= this.#file.isAwaited;
    return this.isUncommitted && hasFailed(reply) ? this.commit(reply) : reply;
  }

  /** The session's timestamp is what `now()` returns, also in defaults, triggers and views. */
  async #setClock({ label }: WireRequest, { parts }: SqlStatement): Promise<void> {
    const passedMs = this.#link.passedMs();
    if (passedMs === 0) return;
    const reads = this.isLendable
      ? /\bsysdate ?\(/i
      : /\b(?:now|sysdate|cur(?:time|date)|unix_timestamp) ?\(|\b(?:current_|utc_|local)(?:time|date)/i;
    if (parts.some((part) => reads.test(part))) this.#link.note(readsServerClock(label));
    if (!this.isLendable) return;
    this.#isClockSet = true;
    await this.#ask(`set timestamp = @@timestamp + ${passedMs / 1000}`);
  }

  /** Turns autocommit off for one statement. A BEGIN would release the locks of LOCK TABLES. */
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

  /** Why a late commit would change what a request does. Each statement of a request or a procedure commits by itself. */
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
    return !this.#isIntroduced && bytes[3] === 0 && bytes[4] !== commands.quit;
  }

  async introduce(): Promise<void> {
    this.#isIntroduced = true;
    const question = "select concat_ws(' ', connection_id(), @@hostname, @@port, @@datadir)";
    let reply = await this.#ask(question);
    if (hasFailed(reply)) {
      this.#queryPrefix = '\0\u0001';
      reply = await this.#ask(question);
    }
    // The count of columns, the column, an EOF or none, the row, and the end.
    this.#hasEof = reply.length === 5;
    const [, id, serverId] = /^(\d+) (.*)/.exec(this.#result.rows[0]?.[0] ?? '') ?? [];
    this.id = id === undefined ? undefined : Number(id);
    this.serverId = serverId;
    await this.#readTimeouts();
  }

  async #readTimeouts(): Promise<void> {
    await this.#ask('select @@innodb_lock_wait_timeout, @@lock_wait_timeout');
    const [row, table] = this.#result.rows[0] ?? [];
    this.#timeoutsMs = { row: 1000 * Number(row), table: 1000 * Number(table) };
    // Only MariaDB has these.
    await this.#ask("show session variables like 'idle%transaction_timeout'");
    const seconds = this.#result.rows.map(([, value]) => Number(value) || Infinity);
    this.#idleTimeout.ms = 1000 * Math.min(...seconds);
  }

  async areBlocked(ids: readonly number[]): Promise<boolean | undefined> {
    // The tables of information_schema are cached, so they may show a wait that has ended.
    if (hasFailed(await this.#ask('show engine innodb status'))) return undefined;
    const transactions = (this.#result.rows[0]?.[2] ?? '').split('\n---TRANSACTION').slice(1);
    const waiting = transactions
      .filter((text) => text.includes('\nLOCK WAIT'))
      .map((text) => Number(/ thread id (\d+)/.exec(text)?.[1]));
    this.#server.rowWaiters = [...waiting];
    if (ids.every((id) => waiting.includes(id))) return true;
    await this.#ask('show full processlist');
    for (const [id, , , , , , state = '', statement = ''] of this.#result.rows) {
      if (!/^(?:User lock|Waiting for .* lock)$/.test(state)) continue;
      // A thread that has been granted its lock shows this state until it wakes up.
      const name = /get_lock\(\s*('[^'\\]*')/i.exec(statement)?.[1];
      if (name !== undefined) await this.#ask(`select is_used_lock(${name})`);
      const isGranted = name !== undefined && [id, 'null'].includes(this.#result.rows[0]?.[0]);
      if (!isGranted) waiting.push(Number(id));
    }
    return ids.every((id) => waiting.includes(id));
  }

  timeoutOf({ sql }: WireRequest, bytes: Buffer): ServerTimeout | undefined {
    const { text, parts = [], values = [] } = sql ?? {};
    const code = parts.join(';');
    const isRow = this.#server.rowWaiters.includes(this.id ?? NaN);
    const namedLock = isRow
      ? null
      : /\bget_lock ?\((?:[^()]|\([^()]*\))*, ?([^(),]*)\)/i.exec(code);
    if (namedLock !== null) {
      const [call, argument = ''] = namedLock;
      const index = code.slice(0, namedLock.index + call.length).split('?').length - 2;
      const seconds = Number(argument === '?' ? values[index] : argument);
      const isInterruptible = bytes[4] === commands.query && lockColumn(text) !== undefined;
      return seconds < 0 ? undefined : { ms: 1000 * seconds, isInterruptible };
    }
    const isHidden = text === undefined || /^(?:call|execute)\b/i.test(code);
    if ((isHidden && !isRow) || /timeout|max_(?:statement|execution)_time/i.test(code)) {
      return { ms: NaN, isInterruptible: false };
    }
    const seconds = /\bwait (\d+)/i.exec(code)?.[1];
    const usualMs = isRow ? this.#timeoutsMs.row : this.#timeoutsMs.table;
    // A procedure could catch a timeout, but not an interruption.
    return {
      ms: seconds === undefined ? usualMs : 1000 * Number(seconds),
      isInterruptible: !isHidden,
    };
  }

  async interrupt(id: number): Promise<boolean> {
    return !hasFailed(await this.#ask(`kill query ${id}`));
  }

  /** What the driver would have got if the statement had timed out instead of being interrupted. */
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
    // The packets of a file continue the numbers of their statement.
    const sequence = request[3] === 0 ? 0 : (request.at(-1) ?? 0);
    this.#file.isNext = false;
    return errorPacket((sequence + 1) & 0xff, errorCodes.unknown, killedMessage);
  }

  async reset(): Promise<void> {
    if (this.#file.isAwaited) {
      await this.#link.ask(mysqlPacket(2, ''), this.#read(new ResultReader(false)));
    }
    await this.#ask('rollback');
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

/** The quoted name of the only column, if a statement does nothing but take a named lock. */
function lockColumn(text = ''): string | undefined {
  const [, call, alias] =
    /^\s*select\s+(get_lock\s*\([^()]*\))(?:\s+(?:as\s+)?(\w+|`[^`]+`))?[\s;]*$/i.exec(text) ?? [];
  return alias ?? (call && `\`${call.replaceAll('`', '``')}\``);
}

/** "Fast authentication succeeded" comes before the OK. */
function endsLogin(packet: Buffer): boolean {
  return !(packet[4] === 1 && packet[5] === 3);
}

function hasFailed(reply: readonly Buffer[]): boolean {
  return isErrorPacket(reply.at(-1));
}
