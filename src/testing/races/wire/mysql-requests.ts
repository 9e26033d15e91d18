// Parses the requests of a MySQL client. Source: MySQL's source documentation, "Client/Server
// Protocol".
import { hasBit, mysqlMessageLength, PacketFields } from './mysql-packets.ts';

/** The command codes, which are the first byte of a request's payload. */
export const mysqlCommands = {
  quit: 0x01,
  useDatabase: 0x02,
  query: 0x03,
  ping: 0x0e,
  changeUser: 0x11,
  dumpBinlog: 0x12,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  closeStatement: 0x19,
  resetStatement: 0x1a,
  fetch: 0x1c,
  dumpBinlogByGtid: 0x1e,
  resetConnection: 0x1f,
  executeBulk: 0xfa,
};

/**
 * The longest valid packet for some commands. Without these limits, a Parse message of PostgreSQL,
 * which looks like a MySQL packet of 84 bytes, could be mistaken for one of them.
 */
const commandLengthsMax = {
  [mysqlCommands.ping]: 5,
  [mysqlCommands.resetConnection]: 5,
  [mysqlCommands.closeStatement]: 9,
  [mysqlCommands.resetStatement]: 9,
  [mysqlCommands.fetch]: 13,
  [mysqlCommands.dumpBinlog]: 83,
  [mysqlCommands.dumpBinlogByGtid]: 83,
};

/** Whether the bytes are a client's answer to the server's greeting. */
export function isLogin(bytes: Buffer): boolean {
  const hasFiller = bytes.length >= 36 && bytes.subarray(13, 32).every((byte) => byte === 0);
  const isWhole = mysqlMessageLength(bytes) === bytes.length;
  return hasFiller && (bytes[3] === 1 || bytes[3] === 2) && isWhole;
}

/**
 * Whether the bytes consist only of complete MySQL commands, or start a very long command that a
 * driver writes in pieces.
 */
export function isCommands(bytes: Buffer): boolean {
  if (bytes.length >= 4 && bytes.readUInt32LE() === 0xff_ffff) return true;
  for (let rest = bytes; rest.length > 0; rest = rest.subarray(mysqlMessageLength(rest))) {
    if (rest[3] !== 0 || !Object.values(mysqlCommands).includes(rest[4] ?? 0)) return false;
    const length = mysqlMessageLength(rest);
    if (length < 5 || length > (commandLengthsMax[rest[4] ?? 0] ?? Infinity)) return false;
  }
  return true;
}

/** Whether the bytes are a login that turns on zlib or zstd. */
export function asksForCompression(bytes: Buffer): boolean {
  const zlib = 1 << 5;
  const zstd = 1 << 26;
  return isLogin(bytes) && (bytes.readUInt32LE(4) & (zlib | zstd)) !== 0;
}

/** Whether the bytes are the first frame of a compressed command, or its header of 7 bytes. */
export function isCompressed(bytes: Buffer): boolean {
  if (bytes.length < 7 || bytes[3] !== 0 || isCommands(bytes)) return false;
  // The original length is 0 if compression wasn't worth it.
  const length = bytes.readUIntLE(0, 3);
  const originalLength = bytes.readUIntLE(4, 3);
  const payload = bytes.subarray(7, 7 + length);
  if (length < 5) return false;
  if (payload.length === 0) return originalLength === 0 || originalLength > length;
  if (payload.length < length) return false;
  // The magic numbers of zlib and zstd.
  return originalLength === 0
    ? isCommands(payload)
    : /^(?:78|28b52ffd)/.test(payload.toString('hex', 0, 4));
}

/**
 * The SQL text of a query packet. It comes after the query attributes, if the connection has
 * negotiated them.
 */
export function queryText(packet: Buffer, hasAttributes: boolean): string {
  const fields = new PacketFields(packet, 5);
  if (hasAttributes) {
    const count = fields.integer();
    // The number of sets of attributes is always 1.
    fields.integer();
    readParameters(packet, fields, count, true);
  }
  return packet.toString('utf8', fields.at);
}

/**
 * The parameter values in a request that executes a prepared statement, without the query
 * attributes that follow them. Empty if the request doesn't include the values' types.
 */
export function executedValues(
  packet: Buffer,
  count: number,
  hasAttributes: boolean,
): readonly string[] {
  const fields = new PacketFields(packet, 14);
  const total = hasAttributes ? fields.integer() : count;
  return readParameters(packet, fields, total, hasAttributes).slice(0, count);
}

function readParameters(
  packet: Buffer,
  fields: PacketFields,
  count: number,
  hasNames: boolean,
): readonly string[] {
  if (count === 0) return [];
  const nullsAt = fields.at;
  fields.at += (count + 7) >> 3;
  if (fields.integer() !== 1) return [];
  const types = Array.from({ length: count }, () => {
    const type = packet.readUInt16LE(fields.at);
    fields.at += 2;
    if (hasNames) fields.text();
    return type;
  });
  return types.map((type, at) => (hasBit(packet, nullsAt, at) ? 'null' : fields.binary(type)));
}
