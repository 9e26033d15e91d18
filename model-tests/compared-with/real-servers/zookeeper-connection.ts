import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

/** A session of the server. Its password allows another connection to take it over. */
export interface ZooKeeperSession {
  readonly id: bigint;
  readonly password: Buffer;
  readonly timeoutMs: number;
}

/** The codes of requests in ZooKeeper's protocol. */
export const zooKeeperOpcodes = {
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getChildren: 8,
  sync: 9,
  check: 13,
  multi: 14,
  setWatches: 101,
  close: -11,
};
const events = [undefined, 'nodeCreated', 'nodeDeleted', 'nodeDataChanged', 'nodeChildrenChanged'];
const errors: Readonly<Record<number, string>> = {
  [-101]: 'noNode',
  [-103]: 'badVersion',
  [-108]: 'noChildrenForEphemerals',
  [-110]: 'nodeExists',
  [-111]: 'notEmpty',
};

/** The name of an error code. */
export function zooKeeperError(code: number): string {
  return errors[code] ?? `error ${code}`;
}

/** The notification of a watch. */
export interface Notification {
  readonly type: string;
  readonly path: string;
}

/** The reply to a request. */
export interface Reply {
  /** The last transaction of the server. */
  readonly zxid: bigint;
  /** Undefined if the request has succeeded. */
  readonly error: string | undefined;
  readonly body: Reader;
}

/** Asks for a new session. By default, it lasts until the test ends it. */
export function newZooKeeperSession(timeoutMs = 3_600_000): ZooKeeperSession {
  return { id: 0n, password: Buffer.alloc(16), timeoutMs };
}

/** A connection to a ZooKeeper server, in its own protocol. */
export class ZooKeeperConnection {
  readonly session: ZooKeeperSession;
  readonly #socket: Socket;
  readonly #waiting: ((reply: Reply) => void)[] = [];
  readonly #notify: (event: Notification) => void;

  private constructor(
    socket: Socket,
    session: ZooKeeperSession,
    notify: (event: Notification) => void,
  ) {
    this.#socket = socket;
    this.session = session;
    this.#notify = notify;
  }

  /** Opens a session, or continues one. Undefined if that session has ended. */
  static async open(
    port: number,
    notify: (event: Notification) => void = () => undefined,
    session = newZooKeeperSession(),
  ): Promise<ZooKeeperConnection | undefined> {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    socket.setNoDelay();
    socket.on('error', () => undefined);
    const frames = framesOf(socket);
    socket.write(
      framed(
        int(0),
        long(0n),
        int(session.timeoutMs),
        long(session.id),
        bytes(session.password),
        bool(false),
      ),
    );
    const { value } = await frames.next();
    if (value === undefined) throw new Error('ZooKeeper has closed the connection.');
    value.int();
    const opened = { timeoutMs: value.int(), id: value.long(), password: value.bytes() };
    if (opened.id === 0n) {
      socket.destroy();
      return undefined;
    }
    const connection = new ZooKeeperConnection(socket, opened, notify);
    void connection.#receive(frames);
    return connection;
  }

  /** Sends a request, and waits for the reply. */
  async ask(request: keyof typeof zooKeeperOpcodes, ...fields: readonly Buffer[]): Promise<Reply> {
    const reply = new Promise<Reply>((resolve) => this.#waiting.push(resolve));
    this.#socket.write(framed(int(1), int(zooKeeperOpcodes[request]), ...fields));
    return reply;
  }

  /** Closes the connection, but not the session. */
  disconnect(): void {
    this.#socket.destroy();
  }

  async #receive(frames: AsyncIterable<Reader>): Promise<void> {
    for await (const frame of frames) {
      const call = frame.int();
      const zxid = frame.long();
      const error = frame.int();
      if (call === -1) {
        const type = events[frame.int()];
        frame.int();
        if (type !== undefined) this.#notify({ type, path: frame.text() });
        continue;
      }
      this.#waiting.shift()?.({
        zxid,
        error: error === 0 ? undefined : zooKeeperError(error),
        body: frame,
      });
    }
  }
}

/** Reads the fields of a message in order. */
export class Reader {
  readonly #data: Buffer;
  #at = 0;

  constructor(data: Buffer) {
    this.#data = data;
  }

  int(): number {
    this.#at += 4;
    return this.#data.readInt32BE(this.#at - 4);
  }

  bool(): boolean {
    this.#at += 1;
    return this.#data[this.#at - 1] === 1;
  }

  long(): bigint {
    this.#at += 8;
    return this.#data.readBigInt64BE(this.#at - 8);
  }

  bytes(): Buffer {
    const length = Math.max(this.int(), 0);
    this.#at += length;
    return this.#data.subarray(this.#at - length, this.#at);
  }

  text(): string {
    return this.bytes().toString();
  }

  texts(): readonly string[] {
    return Array.from({ length: this.int() }, () => this.text());
  }
}

/** Every message starts with its length. */
async function* framesOf(socket: Socket): AsyncGenerator<Reader, undefined> {
  let data = Buffer.alloc(0);
  try {
    for await (const chunk of socket) {
      data = Buffer.concat([data, chunk as Buffer]);
      while (data.length >= 4 && data.length >= 4 + data.readInt32BE()) {
        const end = 4 + data.readInt32BE();
        yield new Reader(data.subarray(4, end));
        data = data.subarray(end);
      }
    }
  } catch {
    // The connection was lost.
  }
  return undefined;
}

function framed(...fields: readonly Buffer[]): Buffer {
  return bytes(Buffer.concat(fields));
}

/** A field of 4 bytes. */
export function int(value: number): Buffer {
  const field = Buffer.alloc(4);
  field.writeInt32BE(value);
  return field;
}

/** A field of 8 bytes. */
export function long(value: bigint): Buffer {
  const field = Buffer.alloc(8);
  field.writeBigInt64BE(value);
  return field;
}

/** A field of 1 byte. */
export function bool(value: boolean): Buffer {
  return Buffer.from([value ? 1 : 0]);
}

function bytes(value: Buffer): Buffer {
  return Buffer.concat([int(value.length), value]);
}

/** A text with its length. */
export function text(value: string): Buffer {
  return bytes(Buffer.from(value));
}
