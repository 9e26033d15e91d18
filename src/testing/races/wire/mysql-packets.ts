// Reads and writes the packets of MySQL's protocol. Source: MariaDB's documentation, "Client/Server
// Protocol".
import { changedText, rowsText } from './sql.ts';

/** The bits of a server's status. */
export const serverFlags = { inTransaction: 1, autocommit: 2, moreResults: 8, cursor: 64 };
const headers = { ok: 0x00, file: 0xfb, eof: 0xfe, error: 0xff };
/** The bit that marks the type of a parameter as unsigned. */
const unsignedType = 0x8000;
const payloadMax = 0xff_ffff;
/** MariaDB reports the progress of a statement as an error with this code. */
const progressCode = 0xffff;

/** Runs a statement of the scheduler, and resolves to its rows. Undefined if it fails. */
export type AskRows = (text: string) => Promise<readonly (readonly string[])[] | undefined>;

/** Parses the reply to a statement, one packet at a time. */
export class ResultReader {
  readonly rows: (readonly string[])[] = [];
  text = '';
  /** The server's flags after the statement. */
  status: number | undefined;
  /** Whether the server asks for the file of a LOAD DATA LOCAL. */
  wantsFile = false;
  readonly #isBinary: boolean;
  #names: string[] = [];
  #types: number[] = [];
  #columnsLeft = 0;
  #part: 'start' | 'columns' | 'after columns' | 'rows' = 'start';

  constructor(isBinary: boolean) {
    this.#isBinary = isBinary;
  }

  /** Reads the rows of a cursor, whose columns came earlier. */
  static ofCursor(): ResultReader {
    const reader = new ResultReader(true);
    reader.#part = 'rows';
    return reader;
  }

  /** Reads one packet of the reply, and returns whether it is the last. */
  read(packet: Buffer): boolean {
    if (packet[4] === headers.error) {
      if (packet.readUInt16LE(5) === progressCode) return false;
      this.text = `error: ${packet.toString('utf8', 13)}`;
      return true;
    }
    if (this.#part === 'start') return this.#readStart(packet);
    if (this.#part === 'columns') {
      const fields = new PacketFields(packet, 4);
      // The catalog, the schema and two names of the table come first.
      this.#names.push(Array.from({ length: 5 }, () => fields.text()).at(-1) ?? '');
      const isUnsigned = ((packet.at(-5) ?? 0) & 0x20) !== 0;
      this.#types.push((packet.at(-6) ?? 0) | (isUnsigned ? unsignedType : 0));
      if ((this.#columnsLeft -= 1) === 0) this.#part = 'after columns';
      return false;
    }
    const isEnd = packet[4] === headers.eof && packet.length < payloadMax;
    const isEof = isEnd && packet.length === 9;
    const followsColumns = this.#part === 'after columns';
    this.#part = 'rows';
    if (isEof && followsColumns) return (packet.readUInt16LE(7) & serverFlags.cursor) !== 0;
    if (!isEnd) {
      this.rows.push(this.#row(packet));
      return false;
    }
    this.text = rowsText(this.#names, this.rows.slice(0, 3), this.rows.length);
    return this.#end(isEof ? packet.readUInt16LE(7) : okOf(packet).status);
  }

  #readStart(packet: Buffer): boolean {
    if (packet[4] === headers.ok) {
      const { changed, status } = okOf(packet);
      this.text = changedText(changed);
      return this.#end(status);
    }
    this.wantsFile = packet[4] === headers.file;
    if (this.wantsFile) return true;
    const fields = new PacketFields(packet, 4);
    this.#columnsLeft = fields.integer();
    this.#names = [];
    this.#types = [];
    // MariaDB leaves out the columns that the driver has cached.
    this.#part = packet[fields.at] === 0 ? 'after columns' : 'columns';
    return false;
  }

  #end(status: number): boolean {
    this.status = status;
    this.#part = 'start';
    return (status & serverFlags.moreResults) === 0;
  }

  #row(packet: Buffer): readonly string[] {
    const types = this.#types;
    if (!this.#isBinary) {
      const fields = new PacketFields(packet, 4);
      return types.map(() => fields.text());
    }
    const fields = new PacketFields(packet, 5 + ((types.length + 9) >> 3));
    return types.map((type, at) => (hasBit(packet, 5, at + 2) ? 'null' : fields.binary(type)));
  }
}

/** The sizes of the integer types, by their codes. */
const integerSizes: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };

/** Reads the fields of a packet in turn. */
export class PacketFields {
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

  binary(flaggedType: number): string {
    const type = flaggedType & 0xff;
    const size = integerSizes[type];
    if (size !== undefined) {
      const value = this.#take(size).reduceRight((sum, byte) => 256n * sum + BigInt(byte), 0n);
      return String(flaggedType & unsignedType ? value : BigInt.asIntN(8 * size, value));
    }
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

function okOf(packet: Buffer): { changed: number; status: number; statusAt: number } {
  const fields = new PacketFields(packet, 5);
  const changed = fields.integer();
  // Skip the last inserted id.
  fields.integer();
  return { changed, status: packet.readUInt16LE(fields.at), statusAt: fields.at };
}

/** The last packet of a reply, as the server would have sent it after committing the statement. */
export function asCommitted(packet: Buffer): Buffer {
  if (isErrorPacket(packet)) return packet;
  const at = packet[4] === headers.eof && packet.length === 9 ? 7 : okOf(packet).statusAt;
  const status = (packet.readUInt16LE(at) & ~serverFlags.inTransaction) | serverFlags.autocommit;
  const copy = Buffer.from(packet);
  copy.writeUInt16LE(status, at);
  return copy;
}

/** Whether a packet is an ERR packet, by which the server reports that a command has failed. */
export function isErrorPacket(packet: Buffer | undefined): boolean {
  return packet?.[4] === headers.error;
}

/** Reads a bit of the bitmap that begins at `start`. */
export function hasBit(packet: Buffer, start: number, bit: number): boolean {
  return (((packet[start + (bit >> 3)] ?? 0) >> (bit & 7)) & 1) === 1;
}

/**
 * The length of the first message in the bytes, or 0 if it is incomplete. A message of 16 MB or
 * more spans several packets.
 */
export function mysqlMessageLength(bytes: Buffer): number {
  for (let at = 0; at + 4 <= bytes.length;) {
    const size = bytes.readUIntLE(at, 3);
    at += 4 + size;
    if (size < payloadMax) return at <= bytes.length ? at : 0;
  }
  return 0;
}

/** Encodes a packet. Each character of the body is a byte. */
export function mysqlPacket(sequence: number, body: string): Buffer {
  const packet = Buffer.from(`\0\0\0\0${body}`, 'latin1');
  packet.writeUIntLE(body.length, 0, 3);
  packet[3] = sequence;
  return packet;
}

/** Encodes an ERR packet with an error code and the generic SQLSTATE `HY000`. */
export function errorPacket(sequence: number, code: number, text: string): Buffer {
  return mysqlPacket(sequence, `\u00ff${String.fromCharCode(code & 0xff, code >> 8)}#HY000${text}`);
}
