// Source: PostgreSQL's manual, "Frontend/Backend Protocol", section "Message Formats".
import type { WireRequest } from './wire-protocol.ts';

/** The letter that a message starts with. */
export function messageType(message: Buffer): string {
  return String.fromCharCode(message[0] ?? 0);
}

/** The length of the first message. 0 if it is incomplete. */
export function postgresMessageLength(bytes: Buffer): number {
  const length = bytes.length < 5 ? Infinity : 1 + bytes.readUInt32BE(1);
  return length <= bytes.length ? length : 0;
}

/** Encodes a message. */
export function postgresMessage(type: string, ...body: readonly (string | Buffer)[]): Buffer {
  const parts = body.map((part) => (typeof part === 'string' ? Buffer.from(part) : part));
  const message = Buffer.concat([Buffer.from(`${type}\0\0\0\0`), ...parts]);
  message.writeUInt32BE(message.length - 1, 1);
  return message;
}

/** Encodes an error. */
export function errorMessage(code: string, text: string): Buffer {
  return postgresMessage('E', `SERROR\0VERROR\0C${code}\0M${text}\0\0`);
}

/** The messages up to the first one that the server answers. Undefined if that hasn't come. */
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

/** The messages that run a simple query, without a Sync. */
export function asExtendedQuery(query: Buffer): readonly Buffer[] {
  return [
    postgresMessage('P', '\0', query.subarray(5), '\0\0'),
    postgresMessage('B', '\0\0\0\0\0\0\0\0'),
    postgresMessage('D', 'P\0'),
    postgresMessage('E', '\0\0\0\0\0'),
  ];
}

/** The server is ready, or waits for the data of a COPY. */
export function endsQuery(message: Buffer): boolean {
  return 'ZG'.includes(messageType(message));
}

/** No ReadyForQuery follows a Flush: each message has one last answer, and an error ends them all. */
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
  return valuesAt(bind, end + 2 + 2 * bind.readUInt16BE(end));
}

/** The values of a DataRow message. */
export function rowValues(row: Buffer): readonly string[] {
  return valuesAt(row, 5);
}

/** The first row of a reply. Empty if it has none. */
export function firstRow(reply: readonly Buffer[]): readonly string[] {
  const row = reply.find((message) => messageType(message) === 'D');
  return row === undefined ? [] : rowValues(row);
}

/** The names in a RowDescription message. */
export function columnNames(description: Buffer): readonly string[] {
  let at = 7;
  return Array.from({ length: description.readUInt16BE(5) }, () => {
    const [start, end] = [at, description.indexOf(0, at)];
    at = end + 19;
    return description.toString('utf8', start, end);
  });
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
