import { createHmac, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import { createInterface, type Interface } from 'node:readline';
import type { ProcessId } from '../protocol/role.ts';
import type { TransportFrame } from './transport.ts';

/**
 * The start of the first line that a listening process sends. Another version of the format has
 * another number.
 *
 * After it, the process that has connected says who it is and sends frames, and the other one
 * answers with {@link ListenerReply}s.
 */
export const greeting = 'faultline 2 ';

/**
 * The first line on a connection, which identifies the connecting process and the process that it
 * wants to reach.
 */
export interface Hello {
  readonly from: ProcessId;
  readonly to: ProcessId;
  readonly protocol: string;
}

/** What a listening process answers, as a line of JSON. */
export type ListenerReply =
  /** The listener accepts frames up to this size. */
  | { readonly frameBytesMax: number }
  /** The listener accepts no frames, for this reason. */
  | { readonly refused: Refusal }
  /**
   * The number of bytes that the listener has received. It reports this regularly, even without new
   * bytes.
   */
  | { readonly bytes: number };

/** A reason why two processes can't talk to each other. */
export type Refusal = 'secret' | 'protocol' | 'process' | 'version';

/** Each reason in words, and what to do about it. */
export const refusals: Readonly<Record<Refusal, readonly [why: string, fix: string]>> = {
  secret: ['they have different secrets', 'give both the same "secret", and start them again'],
  protocol: ['they run different protocols', 'give the processes of each protocol their own ports'],
  process: ['another process listens there', 'use the same "addresses" for all processes'],
  version: [
    'one of them is another program, or another version of Faultline',
    'install the same version for all processes, and correct "addresses"',
  ],
};

/** The interval at which a listening process sends a keep-alive. */
export const aliveEveryMs = 500;
/**
 * After this long without an answer or without progress, a connection is replaced, because the
 * network may have dropped it silently.
 */
const silentMsMax = 2500;
const reconnectAfterMs = 200;
const reconnectAfterRefusalMs = 2000;
/** A process that is unreachable for this long is reported. */
const unreachableMs = 10_000;
/**
 * The maximum number of frames that wait for a connection. Further frames are dropped, as the
 * network may do.
 */
const waitingMax = 1000;
/** The maximum number of bytes to buffer for a slow receiver. Further frames are dropped. */
const unsentBytesMax = 4 * 1024 * 1024;

/** What an {@link Outgoing} connection needs from its transport. */
export interface OutgoingOptions {
  readonly connect: () => Socket;
  readonly secret: string | undefined;
  readonly hello: Hello;
  /** Reports why nothing gets through, and what to do about it. */
  readonly report: (why: string, fix: string) => void;
  /** Takes a frame that the receiver refuses because of its size. */
  readonly refuse: (frame: TransportFrame, frameBytesMax: number) => void;
}

/** A connection to another process. It reconnects when it breaks, or when nothing gets through. */
export class Outgoing {
  readonly #options: OutgoingOptions;
  #socket: Socket | undefined;
  #seal: Seal | undefined;
  #frameBytesMax = Infinity;
  /** The bytes that were sent over this connection, and how many of them have arrived. */
  #sentBytes = 0;
  #arrivedBytes = 0;
  readonly #waiting: TransportFrame[] = [];
  #reconnect: NodeJS.Timeout | undefined;
  #silence: NodeJS.Timeout | undefined;
  /** Since when no connection has succeeded. */
  #failingSinceMs: number | undefined;
  #isClosed = false;

  constructor(options: OutgoingOptions) {
    this.#options = options;
  }

  send(frame: TransportFrame): void {
    const socket = this.#socket;
    if (this.#seal !== undefined && socket?.writable === true) {
      if (socket.writableLength < unsentBytesMax) this.#write(socket, this.#seal, frame);
      return;
    }
    if (this.#waiting.length < waitingMax) this.#waiting.push(frame);
    if (socket === undefined && this.#reconnect === undefined) this.#open();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#reconnect);
    clearTimeout(this.#silence);
    this.#socket?.destroy();
  }

  #write(socket: Socket, seal: Seal, frame: TransportFrame): void {
    const text = JSON.stringify(frame);
    if (Buffer.byteLength(text) > this.#frameBytesMax) {
      this.#options.refuse(frame, this.#frameBytesMax);
      return;
    }
    const line = Buffer.from(seal.close(text));
    // Start the timeout only when there is data to confirm, because an idle connection is no sign
    // of a problem.
    if (this.#sentBytes === this.#arrivedBytes) this.#expectNews(socket);
    this.#sentBytes += line.length;
    socket.write(line);
  }

  #open(): void {
    const socket = this.#options.connect();
    this.#socket = socket;
    this.#reconnect = undefined;
    this.#sentBytes = 0;
    this.#arrivedBytes = 0;
    let why = 'it does not answer';
    socket.setNoDelay(true);
    socket.on('error', ({ message }) => {
      why = message;
    });
    for (const event of ['connect', 'secureConnect', 'data']) {
      socket.on(event, () => {
        if (this.#sentBytes === this.#arrivedBytes) this.#expectNews(socket);
      });
    }
    this.#expectNews(socket);
    let reconnectMs = reconnectAfterMs;
    this.#read(socket, (refusal) => {
      this.#options.report(...refusals[refusal]);
      reconnectMs = reconnectAfterRefusalMs;
      socket.destroy();
    });
    socket.on('close', () => {
      clearTimeout(this.#silence);
      this.#seal = undefined;
      this.#socket = undefined;
      // Without waiting frames, don't reconnect now. The next frame opens a new connection.
      if (this.#isClosed || this.#waiting.length === 0) return;
      this.#failingSinceMs ??= performance.now();
      if (performance.now() - this.#failingSinceMs > unreachableMs) {
        this.#options.report(why, 'start it, or correct its address');
      }
      this.#reconnect = setTimeout(() => this.#open(), reconnectMs);
    });
  }

  /** Sends the hello on a new connection, and reads the answers of the listening process. */
  #read(socket: Socket, refused: (refusal: Refusal) => void): void {
    let seal: Seal | undefined;
    linesOf(socket).on('line', (line) => {
      if (seal === undefined) {
        if (!line.startsWith(greeting)) return refused('version');
        seal = new Seal(this.#options.secret, line);
        const hello = Buffer.from(seal.close(JSON.stringify(this.#options.hello)));
        this.#sentBytes += hello.length;
        socket.write(hello);
        return;
      }
      const answer = answerIn(line);
      if ('refused' in answer) refused(answer.refused in refusals ? answer.refused : 'version');
      else if ('frameBytesMax' in answer) {
        this.#failingSinceMs = undefined;
        this.#frameBytesMax = answer.frameBytesMax;
        this.#seal = seal;
        for (const frame of this.#waiting.splice(0)) this.send(frame);
      } else if (answer.bytes > this.#arrivedBytes) {
        this.#arrivedBytes = answer.bytes;
        this.#expectNews(socket);
      }
    });
  }

  /** Restarts the timeout after which a connection without progress is destroyed. */
  #expectNews(socket: Socket): void {
    clearTimeout(this.#silence);
    const silence = setTimeout(() => {
      // `setImmediate` lets a busy program read what has arrived before it declares a timeout.
      setImmediate(() => {
        if (this.#silence === silence) socket.destroy();
      });
    }, silentMsMax);
    this.#silence = silence;
  }
}

function answerIn(line: string): ListenerReply {
  try {
    return JSON.parse(line) as ListenerReply;
  } catch {
    return { refused: 'version' };
  }
}

/**
 * Writes and reads the lines of one connection. With a secret, each line starts with a code that
 * covers its text, its number and the connection, so that lines can't be forged or repeated.
 */
export class Seal {
  readonly #key: Buffer | undefined;
  #count = 0;

  constructor(secret: string | undefined, nonce: string) {
    this.#key =
      secret === undefined ? undefined : createHmac('sha256', secret).update(nonce).digest();
  }

  close(json: string): string {
    // JSON doesn't escape these two, and readline ends a line at them.
    const text = json.replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');
    return `${this.#codeOf(text)} ${text}\n`;
  }

  /** The text of a line. Undefined if its code is wrong. */
  open(line: string): string | undefined {
    const space = line.indexOf(' ');
    const text = line.slice(space + 1);
    const given = Buffer.from(line.slice(0, Math.max(0, space)));
    const code = Buffer.from(this.#codeOf(text));
    const isRight = given.length === code.length && timingSafeEqual(given, code);
    return isRight ? text : undefined;
  }

  #codeOf(text: string): string {
    if (this.#key === undefined) return '-';
    this.#count += 1;
    return createHmac('sha256', this.#key).update(`${this.#count} ${text}`).digest('hex');
  }
}

/**
 * The lines that a socket receives. The interface re-emits the socket's errors, which would end the
 * program without a listener.
 */
export function linesOf(socket: Socket): Interface {
  return createInterface({ input: socket, crlfDelay: Infinity }).on('error', () => undefined);
}
