// Source: MariaDB's documentation, "Client/Server Protocol".
import { killedMessage } from '../task.ts';
import { changedText, describeSql, rowsText } from './sql.ts';
import type { ServerLink, Session, WireProtocol, WireRequest } from './wire-protocol.ts';

const commands = {
  quit: 0x01,
  query: 0x03,
  ping: 0x0e,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  closeStatement: 0x19,
};
const headers = { ok: 0x00, moreLogin: 0x01, eof: 0xfe, error: 0xff };
const flags = { inTransaction: 1, autocommit: 2, moreResults: 8 };

/** The protocol of MariaDB and MySQL, without compression. */
export const mysqlProtocol: WireProtocol = {
  name: 'MySQL',
  matches: (bytes) => {
    if (packetLength(bytes) < 5) return false;
    return bytes[3] === 0 ? Object.values(commands).includes(bytes[4] ?? 0) : isLogin(bytes);
  },
  // The request for TLS is a login without a name.
  isUpkeep: (bytes) => bytes.length === 36 && isLogin(bytes),
  open: (link) => new MysqlSession(link),
};

function isLogin(bytes: Buffer): boolean {
  const hasFiller = bytes.length >= 36 && bytes.subarray(13, 32).every((byte) => byte === 0);
  return hasFiller && (bytes[3] === 1 || bytes[3] === 2) && packetLength(bytes) === bytes.length;
}

class MysqlSession implements Session {
  id: number | undefined;
  isInTransaction = false;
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

  constructor(link: ServerLink) {
    this.#link = link;
  }

  get isLendable(): boolean {
    return this.id !== undefined;
  }

  nextRequest(bytes: Buffer): WireRequest | undefined {
    const length = packetLength(bytes);
    if (length === 0) return undefined;
    const upkeep = { length, label: 'login', kind: 'upkeep' } as const;
    // "Fast authentication succeeded" comes before the OK.
    const endsLogin = (packet: Buffer) => !(packet[4] === headers.moreLogin && packet[5] === 3);
    if (bytes[3] !== 0) return { ...upkeep, isLast: endsLogin };
    const packet = bytes.subarray(0, length);
    switch (packet[4] ?? 0) {
      case commands.query: {
        const text = packet.toString('utf8', packet[5] === 0 ? 7 : 5);
        return { ...describeSql(text), length, isLast: this.#readResult(false) };
      }
      case commands.execute: {
        const id = packet.readUInt32LE(5);
        const { text = `execute statement ${id}`, parameterCount = 0 } =
          this.#statements.get(id) ?? {};
        const values = this.#queryPrefix === '' ? parameters(packet, parameterCount) : [];
        return { ...describeSql(text, values), length, isLast: this.#readResult(true) };
      }
      case commands.prepare:
        return { ...upkeep, isLast: this.#readPrepared(packet.toString('utf8', 5)) };
      case commands.quit:
      case commands.sendLongData:
      case commands.closeStatement:
        return { ...upkeep, isLast: undefined };
      default:
        return { ...upkeep, isLast: () => true };
    }
  }

  #readResult(isBinary: boolean): (packet: Buffer) => boolean {
    const result = new ResultReader(isBinary);
    return (packet) => {
      this.#result = result;
      const isLast = result.read(packet);
      if (isLast) this.#results.set(packet, result);
      const { status } = result;
      if (status !== undefined) {
        this.isInTransaction =
          (status & (flags.inTransaction | flags.autocommit)) !== flags.autocommit;
      }
      return isLast;
    };
  }

  #readPrepared(text: string): (packet: Buffer) => boolean {
    let left: number | undefined;
    return (packet) => {
      if (left !== undefined) return (left -= 1) === 0;
      if (packet[4] === headers.error) return true;
      const [columnCount, parameterCount] = [packet.readUInt16LE(9), packet.readUInt16LE(11)];
      this.#statements.set(packet.readUInt32LE(5), { text, parameterCount });
      const packets = (count: number) => count + (count > 0 && this.#hasEof ? 1 : 0);
      left = packets(columnCount) + packets(parameterCount);
      return left === 0;
    };
  }

  messageLength = packetLength;

  resultText(reply: readonly Buffer[]): string {
    const last = reply.at(-1);
    return (last && this.#results.get(last)?.text) ?? '';
  }

  needsIntroduction(bytes: Buffer): boolean {
    return !this.#isIntroduced && bytes[3] === 0 && bytes[4] !== commands.quit;
  }

  async introduce(): Promise<void> {
    this.#isIntroduced = true;
    let reply = await this.#ask('select connection_id()');
    if (this.hasFailed(reply)) {
      this.#queryPrefix = '\0\u0001';
      reply = await this.#ask('select connection_id()');
    }
    // The count of columns, the column, an EOF or none, the row, and the end.
    this.#hasEof = reply.length === 5;
    const id = this.#result.rows[0]?.[0];
    this.id = id === undefined ? undefined : Number(id);
  }

  async areBlocked(ids: readonly number[]): Promise<boolean | undefined> {
    // The tables of information_schema are cached, so they may show a wait that has ended.
    if (this.hasFailed(await this.#ask('show engine innodb status'))) return undefined;
    const transactions = (this.#result.rows[0]?.[2] ?? '').split('\n---TRANSACTION').slice(1);
    const waiting = transactions
      .filter((text) => text.includes('\nLOCK WAIT'))
      .map((text) => Number(/ thread id (\d+)/.exec(text)?.[1]));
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

  begin(): Promise<unknown> {
    return this.#ask('begin');
  }

  hasFailed(reply: readonly Buffer[]): boolean {
    return reply.at(-1)?.[4] === headers.error;
  }

  async commit(reply: readonly Buffer[]): Promise<readonly Buffer[]> {
    const end = await this.#ask('commit');
    return this.hasFailed(end) ? end : reply;
  }

  refusal(): Buffer {
    // Error 1105 is "unknown error".
    return encoded(1, `\u00ff\u0051\u0004#HY000${killedMessage}`);
  }

  async reset(): Promise<void> {
    await this.#ask('rollback');
    await this.#ask('unlock tables');
    await this.#ask('do release_all_locks()');
  }

  #ask(text: string): Promise<readonly Buffer[]> {
    const request = encoded(0, `\u0003${this.#queryPrefix}${text}`);
    return this.#link.ask(request, this.#readResult(false));
  }
}

/** Follows the packets of the reply to a statement. */
class ResultReader {
  readonly rows: (readonly string[])[] = [];
  text = '';
  /** The server's flags after the statement. */
  status: number | undefined;
  readonly #isBinary: boolean;
  #types: number[] = [];
  #columnsLeft = 0;
  #part: 'start' | 'columns' | 'after columns' | 'rows' = 'start';

  constructor(isBinary: boolean) {
    this.#isBinary = isBinary;
  }

  /** Returns whether this is the last packet. */
  read(packet: Buffer): boolean {
    if (packet[4] === headers.error) {
      this.text = `error: ${packet.toString('utf8', 13)}`;
      return true;
    }
    if (this.#part === 'start') return this.#readStart(packet);
    if (this.#part === 'columns') {
      this.#types.push(packet.at(-6) ?? 0);
      if ((this.#columnsLeft -= 1) === 0) this.#part = 'after columns';
      return false;
    }
    const isEnd = packet[4] === headers.eof && packet.length < 0xff_ffff;
    const isEof = isEnd && packet.length === 9;
    const followsColumns = this.#part === 'after columns';
    this.#part = 'rows';
    if (isEof && followsColumns) return false;
    if (!isEnd) {
      this.rows.push(this.#row(packet));
      return false;
    }
    this.text = rowsText(this.rows.slice(0, 3), this.rows.length);
    return this.#end(isEof ? packet.readUInt16LE(7) : okOf(packet).status);
  }

  #readStart(packet: Buffer): boolean {
    if (packet[4] === headers.ok) {
      const { changed, status } = okOf(packet);
      this.text = changedText(changed);
      return this.#end(status);
    }
    this.#columnsLeft = new Fields(packet, 4).integer();
    this.#types = [];
    this.#part = 'columns';
    return false;
  }

  #end(status: number): boolean {
    this.status = status;
    this.#part = 'start';
    return (status & flags.moreResults) === 0;
  }

  #row(packet: Buffer): readonly string[] {
    const types = this.#types;
    if (!this.#isBinary) {
      const fields = new Fields(packet, 4);
      return types.map(() => fields.text());
    }
    const fields = new Fields(packet, 5 + ((types.length + 9) >> 3));
    return types.map((type, at) => (hasBit(packet, 5, at + 2) ? 'null' : fields.binary(type)));
  }
}

/** The sizes of the integer types, by their codes. */
const integerSizes: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };

/** Reads the fields of a packet in turn. */
class Fields {
  readonly #packet: Buffer;
  at: number;

  constructor(packet: Buffer, at: number) {
    this.#packet = packet;
    this.at = at;
  }

  integer(): number {
    const first = this.#take(1)[0] ?? 0;
    const size = { 0xfc: 2, 0xfd: 3, 0xfe: 8 }[first];
    return size === undefined ? first : this.#take(size).readUIntLE(0, Math.min(6, size));
  }

  text(): string {
    if (this.#packet[this.at] !== 0xfb) return this.#take(this.integer()).toString();
    this.at += 1;
    return 'null';
  }

  binary(type: number): string {
    const size = integerSizes[type];
    if (size !== undefined) return String(this.#take(size).readIntLE(0, Math.min(6, size)));
    if (type === 4) return String(this.#take(4).readFloatLE());
    if (type === 5) return String(this.#take(8).readDoubleLE());
    const text = this.text();
    return [7, 10, 11, 12].includes(type) ? '(time)' : text;
  }

  #take(length: number): Buffer {
    this.at += length;
    return this.#packet.subarray(this.at - length, this.at);
  }
}

function okOf(packet: Buffer): { readonly changed: number; readonly status: number } {
  const fields = new Fields(packet, 5);
  const changed = fields.integer();
  // The last inserted id.
  fields.integer();
  return { changed, status: packet.readUInt16LE(fields.at) };
}

/** The values with which a prepared statement is executed, if their types come with them. */
function parameters(packet: Buffer, count: number): readonly string[] {
  const typesAt = 15 + ((count + 7) >> 3);
  if (count === 0 || packet[typesAt - 1] !== 1) return [];
  const fields = new Fields(packet, typesAt + 2 * count);
  return Array.from({ length: count }, (_, at) =>
    hasBit(packet, 14, at) ? 'null' : fields.binary(packet[typesAt + 2 * at] ?? 0),
  );
}

function hasBit(packet: Buffer, start: number, bit: number): boolean {
  return (((packet[start + (bit >> 3)] ?? 0) >> (bit & 7)) & 1) === 1;
}

function packetLength(bytes: Buffer): number {
  const length = bytes.length < 4 ? Infinity : 4 + bytes.readUIntLE(0, 3);
  return length <= bytes.length ? length : 0;
}

function encoded(sequence: number, body: string): Buffer {
  const packet = Buffer.from(`\0\0\0\0${body}`, 'latin1');
  packet.writeUIntLE(body.length, 0, 3);
  packet[3] = sequence;
  return packet;
}
