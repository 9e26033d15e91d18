// Reads and writes the messages of PostgreSQL's protocol. Source: PostgreSQL's manual,
// "Frontend/Backend Protocol", section "Message Formats".
import type { WireRequest } from './wire-protocol.ts';

/** A message's type, which is its first letter, such as `Q` for a query. */
export function messageType(message: Buffer): string {
  return String.fromCharCode(message[0] ?? 0);
}

/** The length of the first message. 0 if it is incomplete. */
export function postgresMessageLength(bytes: Buffer): number {
  const length = bytes.length < 5 ? Infinity : 1 + bytes.readUInt32BE(1);
  return length <= bytes.length ? length : 0;
}

/**
 * Whether the bytes are one message without a type letter. Only the first message of a connection
 * has that form.
 */
export function isUntyped(bytes: Buffer): boolean {
  return bytes.length >= 8 && bytes.readUInt32BE() === bytes.length;
}

/** Whether the bytes open a session. */
export function isStartup(bytes: Buffer): boolean {
  return isUntyped(bytes) && bytes.readUInt16BE(4) === 3;
}

/** Whether the bytes consist only of complete messages whose type letters are in `types`. */
export function isMessages(bytes: Buffer, types: string): boolean {
  for (let rest = bytes; rest.length > 0;) {
    const length = postgresMessageLength(rest);
    if (length < 5 || !types.includes(messageType(rest))) return false;
    rest = rest.subarray(length);
  }
  return true;
}

/** Encodes a message. */
export function postgresMessage(type: string, ...body: readonly (string | Buffer)[]): Buffer {
  const parts = body.map((part) => (typeof part === 'string' ? Buffer.from(part) : part));
  const message = Buffer.concat([Buffer.from(`${type}\0\0\0\0`), ...parts]);
  message.writeUInt32BE(message.length - 1, 1);
  return message;
}

/** Encodes an ErrorResponse message with an SQLSTATE code. */
export function errorMessage(code: string, text: string): Buffer {
  return postgresMessage('E', `SERROR\0VERROR\0C${code}\0M${text}\0\0`);
}

/**
 * The client's messages up to the first that makes the server reply, such as a Query or a Sync.
 * Undefined if no such message has arrived yet.
 */
export function firstBatch(bytes: Buffer): readonly Buffer[] | undefined {
  const batch: Buffer[] = [];
  for (let rest = bytes; ;) {
    const length = postgresMessageLength(rest);
    if (length === 0) return undefined;
    const type = messageType(rest);
    batch.push(rest.subarray(0, length));
    rest = rest.subarray(length);
    if (type === 'H' ? messageType(rest) !== 'S' : !'PBDECd'.includes(type)) return batch;
  }
}

/** Converts a simple query to the messages of the extended protocol, without the final Sync. */
export function asExtendedQuery(query: Buffer): readonly Buffer[] {
  return [
    postgresMessage('P', '\0', query.subarray(5), '\0\0'),
    postgresMessage('B', '\0\0\0\0\0\0\0\0'),
    postgresMessage('D', 'P\0'),
    postgresMessage('E', '\0\0\0\0\0'),
  ];
}

/**
 * Whether a message ends the reply to a query: the server is ready again, or waits for the data of
 * a COPY.
 */
export function endsQuery(message: Buffer): boolean {
  return 'ZG'.includes(messageType(message));
}

/**
 * Returns a test for the last message of the reply to a batch that ends with Flush. No
 * ReadyForQuery follows a Flush, so it counts one final response for each message, or stops at an
 * error.
 */
export function endsFlush(batch: readonly Buffer[]): WireRequest['isLast'] {
  let left = batch.filter((message) => 'PBDEC'.includes(messageType(message))).length;
  if (left === 0) return undefined;
  return (message) => {
    if ('123TnCsI'.includes(messageType(message))) left -= 1;
    return left === 0 || 'EG'.includes(messageType(message));
  };
}

/** The first two strings of a message, and where they end. */
export function leadingStrings(message: Buffer): { first: string; second: string; end: number } {
  const firstEnd = message.indexOf(0, 5);
  const secondEnd = Math.max(firstEnd, message.indexOf(0, firstEnd + 1));
  return {
    first: message.toString('utf8', 5, firstEnd),
    second: message.toString('utf8', firstEnd + 1, secondEnd),
    end: secondEnd + 1,
  };
}

/** The values of a Bind message. */
export function boundValues(bind: Buffer): readonly string[] {
  const { end } = leadingStrings(bind);
  return valuesAt(bind, end + 2 + 2 * bind.readUInt16BE(end)).map(asText);
}

/**
 * The formats that a Bind or a Query asks for: 1 is binary. A single format applies to all columns.
 */
export function resultFormats(request: Buffer): readonly number[] {
  if (messageType(request) !== 'B') return [];
  const { end } = leadingStrings(request);
  const start = end + 2 + 2 * request.readUInt16BE(end);
  const at = valuesAt(request, start).reduce((sum, one) => sum + 4 + (one?.length ?? 0), start + 2);
  return Array.from({ length: request.readUInt16BE(at) }, (_, index) =>
    request.readUInt16BE(at + 2 + 2 * index),
  );
}

/**
 * The values of a DataRow message, for a diagram. A binary value of an unknown type is shown in
 * hexadecimal.
 */
export function shownValues(
  row: Buffer,
  columns: readonly ResultColumn[],
  formats: readonly number[],
): readonly string[] {
  return valuesAt(row, 5).map((value, at) => {
    if (value === undefined || (formats[at] ?? formats[0]) !== 1) return asText(value);
    return String(
      binaryReaders[columns[at]?.type ?? 0]?.(value) ?? `\\x${value.toString('hex', 0, 32)}`,
    );
  });
}

/** Decoders for binary column values, by the OID of their type in `pg_type`. */
const binaryReaders: Readonly<Record<number, (value: Buffer) => string | number | bigint>> = {
  16: (bool) => (bool[0] === 1 ? 't' : 'f'),
  19: asText,
  20: (int8) => int8.readBigInt64BE(),
  21: (int2) => int2.readInt16BE(),
  23: (int4) => int4.readInt32BE(),
  25: asText,
  114: asText,
  700: (float4) => Number(float4.readFloatBE().toPrecision(7)),
  701: (float8) => float8.readDoubleBE(),
  1042: asText,
  1043: asText,
  1082: (date) => timeText(date.readInt32BE() * 864e5).replace(/T.*/, ''),
  1114: (timestamp) => timeText(Number(timestamp.readBigInt64BE() / 1000n)).replace('Z', ''),
  1184: (timestamptz) => timeText(Number(timestamptz.readBigInt64BE() / 1000n)),
  2950: (uuid) => uuid.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  3802: (jsonb) => jsonb.toString('utf8', 1),
};

function timeText(since2000Ms: number): string {
  const date = new Date(Date.UTC(2000) + since2000Ms);
  return Number.isNaN(date.getTime()) ? String(since2000Ms * Infinity) : date.toISOString();
}

function asText(value: Buffer | undefined): string {
  return value?.toString() ?? 'null';
}

/** The first row of a reply. Empty if it has none. */
export function firstRow(reply: readonly Buffer[]): readonly string[] {
  const row = reply.find((message) => messageType(message) === 'D');
  return row === undefined ? [] : valuesAt(row, 5).map(asText);
}

/** A column of a result, with the OID of its type. */
export interface ResultColumn {
  readonly name: string;
  readonly type: number;
}

/** The columns in a RowDescription message. */
export function describedColumns(description: Buffer): readonly ResultColumn[] {
  let at = 7;
  return Array.from({ length: description.readUInt16BE(5) }, () => {
    const start = at;
    const end = description.indexOf(0, at);
    at = end + 19;
    return {
      name: description.toString('utf8', start, end),
      type: description.readUInt32BE(end + 7),
    };
  });
}

/** Reads a count, and as many values with their lengths. */
function valuesAt(message: Buffer, start: number): readonly (Buffer | undefined)[] {
  let at = start + 2;
  return Array.from({ length: message.readUInt16BE(start) }, () => {
    const length = message.readInt32BE(at);
    at += 4 + Math.max(0, length);
    return length < 0 ? undefined : message.subarray(at - length, at);
  });
}

/** Drops the answers to the Close and the Parse that the scheduler has put before a request. */
export function withoutConfirmations(reply: readonly Buffer[], count: number): readonly Buffer[] {
  let left = count;
  return reply.filter((message) => !('13'.includes(messageType(message)) && (left -= 1) >= 0));
}

/** Whether a request has failed. */
export function hasError(reply: readonly Buffer[]): boolean {
  return reply.some((message) => messageType(message) === 'E');
}

/**
 * Whether a message ends the server's reply during login: it is ready, refuses, or asks for more.
 * Authentication codes 0 and 12 ask for nothing.
 */
export function endsPostgresLogin(message: Buffer): boolean {
  const type = messageType(message);
  return 'ZE'.includes(type) || (type === 'R' && ![0, 12].includes(message.readUInt32BE(5)));
}

/** The state after a reply: `I` if idle, `T` in a transaction, `E` in a failed one. */
export function statusOf(reply: readonly Buffer[]): string | undefined {
  const last = reply.at(-1);
  return last !== undefined && messageType(last) === 'Z' ? last.toString('latin1', 5) : undefined;
}
