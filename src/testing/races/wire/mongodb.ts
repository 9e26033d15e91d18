// Sources: MongoDB's manual, "MongoDB Wire Protocol", and bsonspec.org.
import { inflateSync } from 'node:zlib';
import { killedMessage } from '../task.ts';
import { isTimelessCommand, mongodbLimitsMs, usesTimedCollection } from './mongodb-clock.ts';
import { readsServerClock } from './wire-notes.ts';
import { brief, type OutgoingRequest, type ServerLink, type Session } from './wire-protocol.ts';
import type { ServerTimeout, WireProtocol, WireRequest } from './wire-protocol.ts';
import { anyData } from '../access.ts';

const opcodes = { query: 2004, compressed: 2012, message: 2013 };
const moreToCome = 2;
const zlibCompressor = 2;

/** MongoDB's protocol. */
export const mongodbProtocol: WireProtocol = {
  name: 'MongoDB',
  matches: (bytes) =>
    bytes.length >= 21 &&
    bytes.readInt32LE(8) === 0 &&
    Object.values(opcodes).includes(bytes.readInt32LE(12)),
  // The driver's monitoring connection sends one `hello`, which the server answers repeatedly.
  isUpkeep: (bytes) =>
    mongodbProtocol.matches(bytes) &&
    bytes.length < 1000 &&
    bytes.includes('topologyVersion\0') &&
    bytes.includes('maxAwaitTimeMS\0'),
  withoutStamps: (message) =>
    message
      .slice(16)
      .replace(/(?:(?:operation|cluster)Time|txnNumber|ts)\0.{8}|(?:hash|id)\0.{21}/gs, ''),
  open: (link) => new MongodbSession(link),
};

type Document = Readonly<Record<string, unknown>>;

const upkeep = /^(?:hello|ismaster|ping|sasl\w+|authenticate|buildinfo|endsessions|killcursors)$/i;
/**
 * Commands that use only the collection that they name. Any other command may conflict with
 * everything.
 */
const usesOneCollection = /^(?:find|findAndModify|insert|update|delete|count|distinct)$/;
/** The fields of a command that its label in a diagram shows. */
const shownFields = ['filter', 'query', 'update', 'updates', 'deletes', 'documents', 'pipeline'];

class MongodbSession implements Session {
  isLendable = false;
  readonly #link: ServerLink;
  /** What each request does to the set of open transactions once it is answered. */
  readonly #effects = new WeakMap<WireRequest, () => void>();

  constructor(link: ServerLink) {
    this.#link = link;
  }

  /**
   * The sessions that have an open transaction, each with the time that the tasks had skipped when
   * the transaction began.
   */
  get #transactions(): Map<string, number> {
    return this.#link.shared(() => new Map<string, number>());
  }

  get id(): number | undefined {
    return this.#link.localPort();
  }

  nextRequest(bytes: Buffer): WireRequest | undefined {
    const length = this.messageLength(bytes);
    if (length === 0) return undefined;
    const message = inflated(bytes.subarray(0, length));
    const opcode = message.readInt32LE(12);
    if (opcode === opcodes.compressed) {
      const problem =
        "A MongoDB connection uses snappy or zstd compression, so its requests can't be read.";
      this.#link.refuse(
        problem,
        "leave out the option `compressors` in this test, or set it to 'zlib'.",
      );
    }
    if (opcode === opcodes.query) {
      const isLogin = /(?:ismaster|hello|sasl\w+)\0/i.test(bytes.toString('latin1', 0, 200));
      const login = { length, label: 'login', kind: 'upkeep', isLast: () => true } as const;
      if (isLogin) return login;
      return {
        ...login,
        label: 'query',
        kind: 'step',
        access: anyData,
        beforeEditions: { kind: 'upkeep' },
      };
    }
    const command = bodyOf(message);
    const [[name, collection] = ['compressed command', '']] = Object.entries(command);
    const target = typeof collection === 'string' ? collection : '';
    const details = shownFields.flatMap((field) =>
      field !== name && field in command ? JSON.stringify(command[field]) : [],
    );
    const isUnanswered =
      opcode === opcodes.message && (message.readUInt32LE(16) & moreToCome) !== 0;
    const request: WireRequest = {
      length,
      label: brief([name, target, ...details].join(' ').trim(), 200),
      kind: upkeep.test(name) ? 'upkeep' : 'step',
      isLast: isUnanswered ? undefined : () => true,
      access: usesOneCollection.test(name)
        ? { target, isRead: /^(?:find|count|distinct)$/.test(name) }
        : anyData,
      isRollback: name === 'abortTransaction',
      waitsFor: name === 'getMore' ? 'data' : 'lock',
    };
    const session = JSON.stringify(command.lsid);
    if (command.startTransaction === true) {
      this.#effects.set(request, () => this.#transactions.set(session, this.#link.passedMs()));
    } else if (name.endsWith('Transaction')) {
      this.#effects.set(request, () => this.#transactions.delete(session));
    }
    return request;
  }

  messageLength(bytes: Buffer): number {
    const length = bytes.length < 4 ? Infinity : bytes.readInt32LE();
    return length <= bytes.length ? length : 0;
  }

  async exchange({ wire, bytes }: OutgoingRequest): Promise<readonly Buffer[]> {
    // The reply to `hello` contains the server's time. Only the application's `hello` has a session
    // id, not the driver's own.
    const isOwnHello = /^(?:hello|ismaster)$/i.test(wire.label) && bytes.includes('lsid\0');
    const advice =
      (wire.kind === 'step' || isOwnHello) &&
      this.#link.passedMs() > 0 &&
      (await this.#findClock(inflated(bytes)));
    if (typeof advice === 'string') this.#link.note(readsServerClock(wire.label, advice));
    return this.#link.ask(bytes, wire.isLast);
  }

  /** Says how a command may depend on the server's clock. Undefined if it is known not to. */
  async #findClock(message: Buffer): Promise<string | undefined> {
    const command = bodyOf(message);
    const [name = ''] = Object.keys(command);
    const passedMs = this.#link.passedMs();
    if (!isTimelessCommand(name, message)) return 'Pass the time as a value: new Date().';
    const isContinued = command.autocommit === false && command.startTransaction !== true;
    const openMs = passedMs - (this.#transactions.get(JSON.stringify(command.lsid)) ?? passedMs);
    if (isContinued && openMs >= mongodbLimitsMs.transaction)
      return 'The server would have aborted its transaction.';
    if (name === 'getMore' && passedMs >= mongodbLimitsMs.cursor)
      return 'The server may have closed its cursor.';
    if (name.endsWith('Transaction')) return undefined;
    const isTimed = await usesTimedCollection(message, async (question) => {
      const [reply] = await this.#link.ask(
        encoded({ ...question, $db: String(command.$db) }, 0),
        () => true,
      );
      const { id, firstBatch } = ((reply && bodyOf(reply).cursor) ?? {}) as Document;
      return id === 0 ? (firstBatch as readonly Document[]) : undefined;
    });
    return isTimed
      ? 'It may use a collection whose documents expire, as by a TTL index, or a view that reads the time.'
      : undefined;
  }

  timeoutOf({ waitsFor }: WireRequest, bytes: Buffer): ServerTimeout | undefined {
    const { maxTimeMS: ms } = bodyOf(bytes);
    // A cursor's wait for data needs no timeout here, because the driver polls again when it
    // expires.
    const isLimited = waitsFor === 'lock' && typeof ms === 'number' && ms > 0;
    return isLimited ? { ms, isInterruptible: false } : undefined;
  }

  resultText([message]: readonly Buffer[]): string {
    if (message === undefined) return '';
    const { errmsg, writeErrors, cursor, value, n } = bodyOf(message);
    const error = errmsg ?? (writeErrors as readonly Document[] | undefined)?.[0]?.errmsg;
    if (typeof error === 'string') return `error: ${error}`;
    const { firstBatch, nextBatch } = (cursor ?? {}) as Document;
    const found = firstBatch ?? nextBatch ?? value;
    if (found !== undefined) return brief(JSON.stringify(found), 60);
    return typeof n === 'number' ? `${n} ${n === 1 ? 'document' : 'documents'}` : '';
  }

  noteReply(request: WireRequest): void {
    this.isLendable ||= request.kind === 'step';
    this.#effects.get(request)?.();
  }

  async areBlocked(ports: readonly number[]): Promise<boolean | undefined> {
    // Without an open transaction, no write is blocked. Don't ask the server: a retried write keeps
    // its `writeConflicts` count after the transaction has ended.
    if (this.#transactions.size === 0) return false;
    const question = encoded({ currentOp: 1, $ownOps: 1, $db: 'admin' }, 0);
    const [reply] = await this.#link.ask(question, () => true);
    const operations = reply && (bodyOf(reply).inprog as readonly Document[] | undefined);
    if (operations === undefined) return undefined;
    return ports.every((port) =>
      operations.some(
        ({ client, writeConflicts }) =>
          String(client).endsWith(`:${port}`) && Number(writeConflicts) > 0,
      ),
    );
  }

  refusal(request: Buffer): Buffer {
    // Code 8 is "unknown error", which no driver retries.
    return encoded({ ok: 0, errmsg: killedMessage, code: 8 }, request.readInt32LE(4));
  }
}

/** A message without its compression, if that is zlib. */
function inflated(message: Buffer): Buffer {
  if (message.readInt32LE(12) !== opcodes.compressed || message[24] !== zlibCompressor)
    return message;
  return Buffer.concat([
    message.subarray(0, 12),
    message.subarray(16, 20),
    inflateSync(message.subarray(25)),
  ]);
}

/**
 * The command or reply in a message, with its sequences of documents as fields. Empty if it can't
 * be read.
 */
function bodyOf(sent: Buffer): Document {
  const message = inflated(sent);
  const body: Record<string, unknown> = {};
  if (message.readInt32LE(12) !== opcodes.message) return body;
  // A checksum of four bytes may follow the last section.
  for (let at = 20; at + 5 < message.length; at += 1 + message.readInt32LE(at + 1)) {
    if (message[at] === 0) {
      Object.assign(body, documentAt(message, at + 1));
      continue;
    }
    const nameEnd = message.indexOf(0, at + 5);
    body[message.toString('utf8', at + 5, nameEnd)] = [documentAt(message, nameEnd + 1)];
  }
  return body;
}

/**
 * Parses enough of a BSON document for a label. It stops at the first field of an unsupported type.
 */
function documentAt(bytes: Buffer, start: number): Document {
  const document: Record<string, unknown> = {};
  for (let at = start + 4; bytes[at] !== 0;) {
    const nameEnd = bytes.indexOf(0, at + 1);
    const field = fieldAt(bytes, bytes[at] ?? 0, nameEnd + 1);
    if (field === undefined) break;
    document[bytes.toString('utf8', at + 1, nameEnd)] = field[0];
    at = nameEnd + 1 + field[1];
  }
  return document;
}

/**
 * Parses one BSON value, and returns it with its size in bytes. Undefined for an unsupported type.
 */
function fieldAt(bytes: Buffer, type: number, at: number): readonly [unknown, number] | undefined {
  const size = () => bytes.readInt32LE(at);
  switch (type) {
    case 0x01:
      return [bytes.readDoubleLE(at), 8];
    case 0x02:
      return [bytes.toString('utf8', at + 4, at + 3 + size()), 4 + size()];
    case 0x03:
      return [documentAt(bytes, at), size()];
    case 0x04:
      return [Object.values(documentAt(bytes, at)), size()];
    case 0x05:
      return [bytes.toString('hex', at + 5, at + 5 + Math.min(16, size())), 5 + size()];
    case 0x07:
      return [`…${bytes.toString('hex', at + 9, at + 12)}`, 12];
    case 0x08:
      return [bytes[at] === 1, 1];
    case 0x09:
      return [new Date(Number(bytes.readBigInt64LE(at))), 8];
    case 0x0a:
      return [null, 0];
    case 0x10:
      return [size(), 4];
    case 0x11:
    case 0x12:
      return [Number(bytes.readBigInt64LE(at)), 8];
    case 0x13:
      return ['(decimal)', 16];
    default:
      return undefined;
  }
}

/** A message with one document of integers and strings. */
function encoded(document: Readonly<Record<string, number | string>>, replyTo: number): Buffer {
  const fields = Object.entries(document).flatMap(([name, value]) =>
    typeof value === 'number'
      ? [Buffer.from(`\u0010${name}\0`), int32(value)]
      : [
          Buffer.from(`\u0002${name}\0`),
          int32(Buffer.byteLength(value) + 1),
          Buffer.from(`${value}\0`),
        ],
  );
  const body = Buffer.concat([...fields, Buffer.alloc(1)]);
  const header = [body.length + 25, 0, replyTo, opcodes.message, 0].map(int32);
  return Buffer.concat([...header, Buffer.alloc(1), int32(body.length + 4), body]);
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}
