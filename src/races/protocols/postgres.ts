// Source: PostgreSQL's manual, "Frontend/Backend Protocol".
import { killedMessage } from '../task.ts';
import { changedText, describeSql, rowsText } from './sql.ts';
import type { ServerLink, Session, WireProtocol, WireRequest } from './wire-protocol.ts';

/** PostgreSQL's protocol, version 3. */
export const postgresProtocol: WireProtocol = {
  name: 'PostgreSQL',
  matches: (bytes) => {
    if (bytes.length < 5) return false;
    if (bytes[0] === 0) return bytes.length >= 8 && bytes.readUInt16BE(4) === 3;
    return 'QPBDCXS'.includes(typeOf(bytes)) && bytes[1] === 0 && bytes.readUInt32BE(1) >= 4;
  },
  // The request for TLS, or to cancel a statement.
  isUpkeep: (bytes) => bytes.length >= 8 && bytes[0] === 0 && bytes.readUInt16BE(4) === 1234,
  matchesNotification: (bytes) =>
    typeOf(bytes) === 'A' && bytes[1] === 0 && lengthOf(bytes) === bytes.length,
  open: (link) => new PostgresSession(link),
};

class PostgresSession implements Session {
  id: number | undefined;
  isLendable = false;
  isListening = false;
  isInTransaction = false;
  readonly #link: ServerLink;
  #isIntroduced = false;
  /** The text of each prepared statement, by name. */
  readonly #statements = new Map<string, string>();
  #bound: { readonly text: string; readonly values: readonly string[] } = { text: '', values: [] };
  /** Whether a statement has run that only the next Sync commits. */
  #hasCursor = false;

  constructor(link: ServerLink) {
    this.#link = link;
  }

  nextRequest(bytes: Buffer): WireRequest | undefined {
    const login = { label: 'login', kind: 'upkeep', isLast: endsLogin } as const;
    if (bytes[0] === 0) return { ...login, length: bytes.readUInt32BE() };
    const batch = firstBatch(bytes);
    if (batch === undefined) return undefined;
    const length = batch.reduce((sum, message) => sum + message.length, 0);
    const types = batch.map(typeOf).join('');
    if (types === 'p') return { ...login, length };
    if (types === 'X') return { ...login, length, isLast: undefined };
    const texts = batch.flatMap((message) => this.#executedBy(message));
    const runs = /[QEc]/.test(types);
    const isFlush = types.endsWith('H');
    const endsCursor = this.#hasCursor && !runs && !isFlush;
    const statement = describeSql(runs ? texts.join('; ') : this.#bound.text, this.#bound.values);
    const mayCommitLate = statement.mayCommitLate === true && /Q|B.*E.*S/.test(types);
    this.#hasCursor = isFlush && (runs || this.#hasCursor);
    this.isListening ||= runs && /^listen\b/i.test(statement.label);
    return {
      ...statement,
      length,
      kind: runs || endsCursor ? statement.kind : 'upkeep',
      mayCommitLate,
      isLast: isFlush ? endsFlush(batch.length - 1) : (message) => 'ZG'.includes(typeOf(message)),
    };
  }

  /** Follows what a message prepares and binds, and returns the statement that it runs. */
  #executedBy(message: Buffer): readonly string[] {
    const type = typeOf(message);
    if (type === 'E' || type === 'c') return [this.#bound.text];
    if (!'PBQ'.includes(type)) return [];
    const [first = '', second = ''] = message.toString('utf8', 5).split('\0', 2);
    if (type === 'P') this.#statements.set(first, second);
    if (type === 'B') {
      const text = this.#statements.get(second) ?? `execute ${second}`;
      this.#bound = { text, values: boundValues(message) };
    }
    if (type !== 'Q') return [];
    this.#bound = { text: first, values: [] };
    return [first];
  }

  messageLength = lengthOf;

  resultText(reply: readonly Buffer[]): string {
    const error = reply.find((message) => typeOf(message) === 'E');
    if (error !== undefined) return `error: ${/\0M([^\0]*)/.exec(error.toString())?.[1] ?? ''}`;
    const rows = reply.filter((message) => typeOf(message) === 'D');
    const tag = reply.findLast((message) => typeOf(message) === 'C')?.toString('latin1', 5) ?? '';
    if (rows.length > 0 || tag.startsWith('SELECT')) {
      const first = rows.slice(0, 3).map((row) => valuesAt(row, 5));
      return rowsText(first, rows.length);
    }
    const count = / (\d+)\0$/.exec(tag)?.[1];
    return count === undefined ? '' : changedText(Number(count));
  }

  noteReply({ kind, label }: WireRequest, reply: readonly Buffer[]): void {
    const status = statusOf(reply);
    // A question must not end a cursor, or take the snapshot of a transaction that hasn't read yet.
    const hasSnapshot = kind === 'step' ? !/^lock\b/i.test(label) : this.isLendable;
    const isUnderway = status === 'T' && hasSnapshot && (this.isInTransaction || kind === 'step');
    this.isLendable = this.#isIntroduced && (status === 'I' || isUnderway);
    if (status !== undefined) this.isInTransaction = status !== 'I';
  }

  needsIntroduction(bytes: Buffer): boolean {
    return !this.#isIntroduced && 'QPBD'.includes(typeOf(bytes));
  }

  async introduce(): Promise<void> {
    this.#isIntroduced = true;
    const reply = await this.#ask(
      'select pg_backend_pid(), (select json_object_agg(name, statement) from pg_prepared_statements)',
    );
    const [id, statements = 'null'] = firstRow(reply);
    this.id = id === undefined ? undefined : Number(id);
    const prepared = (JSON.parse(statements) ?? {}) as Record<string, string>;
    for (const [name, text] of Object.entries(prepared)) this.#statements.set(name, text);
    this.isInTransaction = statusOf(reply) !== 'I';
    this.isLendable = !this.isInTransaction;
  }

  async areBlocked(ids: readonly number[]): Promise<boolean | undefined> {
    const columns = ids.map((id) => `to_json(pg_blocking_pids(${id}))`);
    const row = firstRow(await this.#ask(`select ${columns.join(', ')}`));
    if (row.length === 0) return undefined;
    const blockers = new Map(ids.map((id, at) => [id, JSON.parse(row[at] ?? '[]') as number[]]));
    if ([...blockers.values()].some((own) => own.length === 0)) return false;
    // Those that remain wait for each other: the server will end this deadlock with an error.
    for (let round = 0; round < ids.length; round += 1) {
      for (const [id, own] of blockers) {
        if (!own.some((blocker) => blockers.has(blocker))) blockers.delete(id);
      }
    }
    return blockers.size === 0;
  }

  notificationText(message: Buffer): string | undefined {
    if (typeOf(message) !== 'A') return undefined;
    return `notification ${message.toString('utf8', 9).replaceAll('\0', ' ').trim()}`;
  }

  ping(): Promise<unknown> {
    return this.#ask('select');
  }

  begin(): Promise<unknown> {
    return this.#ask('begin');
  }

  hasFailed(reply: readonly Buffer[]): boolean {
    return reply.some((message) => typeOf(message) === 'E');
  }

  async commit(reply: readonly Buffer[]): Promise<readonly Buffer[]> {
    const end = await this.#ask('commit');
    // A deferred constraint or a serialization failure becomes the statement's error.
    const replaced = this.hasFailed(end) ? 'CZ' : 'Z';
    return [
      ...reply.filter((message) => !replaced.includes(typeOf(message))),
      ...end.filter((message) => 'EZ'.includes(typeOf(message))),
    ];
  }

  refusal(request: Buffer): Buffer {
    const error = encoded('E', `SERROR\0CXX000\0M${killedMessage}\0\0`);
    const isFlush = typeOf(request.subarray(-5)) === 'H' && request.at(-1) === 4;
    return isFlush ? error : Buffer.concat([error, encoded('Z', 'I')]);
  }

  withoutWarnings(reply: readonly Buffer[]): readonly Buffer[] {
    return reply.filter((message) => typeOf(message) !== 'N');
  }

  async reset(): Promise<void> {
    if (this.isInTransaction) await this.#ask('rollback');
    await this.#ask('select pg_advisory_unlock_all()');
    this.isInTransaction = false;
    this.isLendable = true;
  }

  /** Runs a statement of the scheduler. It has a name, so that the driver's unnamed statement survives. */
  #ask(text: string): Promise<readonly Buffer[]> {
    const name = 'faultline\0';
    const messages = [
      encoded('C', `P${name}`),
      encoded('C', `S${name}`),
      encoded('P', `${name}${text}\0\0\0`),
      encoded('B', `${name}${name}\0\0\0\0\0\0`),
      encoded('E', `${name}\0\0\0\0`),
      encoded('S', ''),
    ];
    return this.#link.ask(Buffer.concat(messages), (message) => typeOf(message) === 'Z');
  }
}

function typeOf(message: Buffer): string {
  return String.fromCharCode(message[0] ?? 0);
}

function lengthOf(bytes: Buffer): number {
  const length = bytes.length < 5 ? Infinity : 1 + bytes.readUInt32BE(1);
  return length <= bytes.length ? length : 0;
}

function encoded(type: string, body: string): Buffer {
  const message = Buffer.from(`${type}\0\0\0\0${body}`);
  message.writeUInt32BE(message.length - 1, 1);
  return message;
}

/** The messages up to the first one that the server answers. */
function firstBatch(bytes: Buffer): readonly Buffer[] | undefined {
  const batch: Buffer[] = [];
  for (let rest = bytes, length = lengthOf(rest); length > 0; length = lengthOf(rest)) {
    const type = typeOf(rest);
    batch.push(rest.subarray(0, length));
    rest = rest.subarray(length);
    if ('QSXpcf'.includes(type) || (type === 'H' && typeOf(rest) !== 'S')) return batch;
  }
  return undefined;
}

/** The server is ready, refuses, or asks for more. Authentication codes 0 and 12 ask for nothing. */
function endsLogin(message: Buffer): boolean {
  const type = typeOf(message);
  return 'ZE'.includes(type) || (type === 'R' && ![0, 12].includes(message.readUInt32BE(5)));
}

/** No ReadyForQuery follows a Flush: each message has one last answer, and an error ends them all. */
function endsFlush(count: number): WireRequest['isLast'] {
  let left = count;
  if (left === 0) return undefined;
  return (message) => {
    if ('123TnCsI'.includes(typeOf(message))) left -= 1;
    return left === 0 || typeOf(message) === 'E';
  };
}

function statusOf(reply: readonly Buffer[]): string | undefined {
  const last = reply.at(-1);
  return last !== undefined && typeOf(last) === 'Z' ? last.toString('latin1', 5) : undefined;
}

function firstRow(reply: readonly Buffer[]): readonly string[] {
  const row = reply.find((message) => typeOf(message) === 'D');
  return row === undefined ? [] : valuesAt(row, 5);
}

function boundValues(bind: Buffer): readonly string[] {
  const formatsAt = bind.indexOf(0, bind.indexOf(0, 5) + 1) + 1;
  return valuesAt(bind, formatsAt + 2 + 2 * bind.readUInt16BE(formatsAt));
}

/** Reads a count, and as many values with their lengths. */
function valuesAt(message: Buffer, start: number): readonly string[] {
  let at = start + 2;
  return Array.from({ length: message.readUInt16BE(start) }, () => {
    const length = message.readInt32BE(at);
    at += 4 + Math.max(0, length);
    return length < 0 ? 'null' : message.toString('utf8', at - length, at);
  });
}
