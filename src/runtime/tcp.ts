import { randomBytes } from 'node:crypto';
import { connect, createServer, isIP, type Server, type Socket } from 'node:net';
import * as tls from 'node:tls';
import { FaultlineError } from '../base/errors.ts';
import type { ProcessId } from '../protocol/role.ts';
import {
  aliveEveryMs,
  greeting,
  linesOf,
  Outgoing,
  refusals,
  Seal,
  type ListenerReply,
  type Hello,
  type Refusal,
} from './tcp-connection.ts';
import { frameIn, type TransportFrame, type Transport, type TransportUser } from './transport.ts';

/** The options of {@link tcpTransport}. */
export interface TcpOptions {
  /** Where each process listens, by name: `{ server1: '127.0.0.1:7001' }`. */
  readonly addresses: Readonly<Record<ProcessId, string>>;
  /** A secret that all processes share. It authenticates every frame, but does not encrypt it. */
  readonly secret?: string;
  /** Certificates for mutual TLS. Processes accept only certificates that `ca` has signed. */
  readonly tls?: Pick<tls.SecureContextOptions, 'key' | 'cert' | 'ca'>;
  /**
   * The maximum size of a frame in bytes, for all processes. None sends a larger one, and a
   * connection that does is closed. Default: 1 MiB.
   */
  readonly frameBytesMax?: number;
  /**
   * The maximum number of frames per second from one process. Further ones wait. Default: 20,000.
   */
  readonly framesPerSecondMax?: number;
}

/**
 * Connects processes over TCP. Every process listens on its own address and connects to the others
 * when it has something to send.
 *
 * @throws FaultlineError `FL703` on start: for a missing or invalid address, a port in use, or an
 *   address outside this machine without `secret` or `tls`.
 */
export function tcpTransport(options: TcpOptions): Transport {
  return new TcpTransport(options);
}

const megabyte = 1024 * 1024;
/** The bytes that are reserved for the authentication code before each frame. */
const codeBytesMax = 100;

class TcpTransport implements Transport {
  readonly frameBytesMax: number;
  readonly #options: TcpOptions;
  readonly #sockets = new Set<Socket>();
  readonly #outgoing = new Map<ProcessId, Outgoing>();
  /** The connection from each process. */
  readonly #incoming = new Map<ProcessId, Socket>();
  #id: ProcessId = '';
  #user: TransportUser | undefined;
  #server: Server | undefined;

  constructor(options: TcpOptions) {
    this.#options = options;
    this.frameBytesMax = options.frameBytesMax ?? megabyte;
  }

  async start(
    process: ProcessId,
    receive: (frame: TransportFrame) => void,
    _fail: (error: Error) => void,
    user?: TransportUser,
  ): Promise<void> {
    this.#id = process;
    this.#user = user;
    const { host, port } = this.#addressOf(process);
    if (
      !isLoopback(host) &&
      this.#options.secret === undefined &&
      this.#options.tls === undefined
    ) {
      throw new FaultlineError(
        'FL703',
        `The process "${process}" would listen on ${host}, where other machines can send it messages without authentication.`,
        'add "secret" or "tls" to tcpTransport, or listen on 127.0.0.1.',
      );
    }
    const accept = (socket: Socket) => {
      this.#accept(socket, receive);
    };
    const { tls: certificates } = this.#options;
    const server =
      certificates === undefined
        ? createServer(accept)
        : tls.createServer(
            { ...certificates, requestCert: true, rejectUnauthorized: true },
            accept,
          );
    this.#server = server;
    await new Promise<void>((resolve, reject) => {
      server.once('error', (error: NodeJS.ErrnoException) => {
        reject(
          new FaultlineError(
            'FL703',
            `The process "${process}" can't listen on ${host}:${port}: ${error.message}.`,
            error.code === 'EADDRINUSE'
              ? 'stop the program that uses the port, or choose another.'
              : 'choose an address of this machine.',
            { cause: error },
          ),
        );
      });
      server.listen(port, host, resolve);
    });
    server.on('error', () => undefined);
    server.on('tlsClientError', ({ message }: Error) => {
      this.#report('refuses a connection', message, 'use certificates of the same authority');
    });
  }

  send(frame: TransportFrame): void {
    const known = this.#outgoing.get(frame.to);
    if (known !== undefined) {
      known.send(frame);
      return;
    }
    const { to } = frame;
    const outgoing = new Outgoing({
      connect: () => this.#connectTo(to),
      secret: this.#options.secret,
      hello: { from: this.#id, to, protocol: this.#user?.protocol ?? '' },
      report: (why, fix) => {
        const where = `can't reach "${to}" at ${this.#options.addresses[to]}`;
        this.#report(where, why, fix);
      },
      refuse: (refused, frameBytesMax) => {
        const what = `can't send "${refused.message?.type}" to "${to}"`;
        const why = `it takes messages up to ${frameBytesMax} bytes`;
        this.#report(what, why, 'set the same "frameBytesMax" for all processes');
        this.#user?.refuse(refused);
      },
    });
    this.#outgoing.set(to, outgoing);
    outgoing.send(frame);
  }

  async stop(): Promise<void> {
    for (const outgoing of this.#outgoing.values()) outgoing.close();
    this.#outgoing.clear();
    for (const socket of this.#sockets) socket.destroy();
    const server = this.#server;
    if (server?.listening === true) await new Promise((resolve) => server.close(resolve));
  }

  #connectTo(process: ProcessId): Socket {
    const address = this.#addressOf(process);
    const { tls: certificates } = this.#options;
    return certificates === undefined
      ? connect(address)
      : tls.connect({ ...address, ...certificates, checkServerIdentity: () => undefined });
  }

  #accept(socket: Socket, receive: (frame: TransportFrame) => void): void {
    const { framesPerSecondMax = 20_000, secret } = this.#options;
    const lineBytesMax = this.frameBytesMax + codeBytesMax;
    this.#sockets.add(socket);
    socket.on('error', () => undefined);
    const first = `${greeting}${randomBytes(16).toString('hex')}`;
    socket.write(`${first}\n`);
    const seal = new Seal(secret, first);
    const answer = (one: ListenerReply) => socket.write(`${JSON.stringify(one)}\n`);
    let bytes = 0;
    let lineBytes = 0;
    let count = 0;
    socket.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      const end = chunk.lastIndexOf(10);
      lineBytes = end < 0 ? lineBytes + chunk.length : chunk.length - end;
      if (lineBytes > lineBytesMax) socket.destroy();
    });
    const second = setInterval(() => {
      count = 0;
      socket.resume();
    }, 1000);
    let alive: NodeJS.Timeout | undefined;
    socket.on('close', () => {
      this.#sockets.delete(socket);
      clearInterval(second);
      clearInterval(alive);
    });
    linesOf(socket).on('line', (line) => {
      if (!socket.writable) return;
      const text = seal.open(line);
      if (alive === undefined) {
        const refusal = this.#greet(socket, line, text);
        if (refusal === undefined) {
          answer({ frameBytesMax: this.frameBytesMax });
          alive = setInterval(() => answer({ bytes }), aliveEveryMs);
        } else {
          answer({ refused: refusal });
          socket.destroySoon();
        }
        return;
      }
      const frame = text === undefined ? undefined : frameIn(text);
      if (frame?.to !== this.#id || line.length > lineBytesMax) {
        socket.destroy();
        return;
      }
      count += 1;
      if (count >= framesPerSecondMax) socket.pause();
      receive(frame);
    });
  }

  /**
   * Takes the first line of a connection.
   *
   * @param text - Undefined if the code of the line is wrong.
   * @returns Why the connection is refused, if it is.
   */
  #greet(socket: Socket, line: string, text: string | undefined): Refusal | undefined {
    const hello = helloIn(text ?? line.slice(line.indexOf(' ') + 1));
    const refusal = this.#refusalOf(hello, text !== undefined);
    if (refusal !== undefined) {
      const from = hello === undefined ? `${socket.remoteAddress}` : `"${hello.from.slice(0, 50)}"`;
      this.#report(`refuses messages from ${from}`, ...refusals[refusal]);
    } else if (hello !== undefined) {
      // Close the old connection, because its remaining frames would arrive after those of the new
      // one.
      this.#incoming.get(hello.from)?.destroy();
      this.#incoming.set(hello.from, socket);
    }
    return refusal;
  }

  #refusalOf(hello: Hello | undefined, isAuthentic: boolean): Refusal | undefined {
    if (hello === undefined) return 'version';
    if (!isAuthentic) return 'secret';
    if (hello.protocol !== (this.#user?.protocol ?? '')) return 'protocol';
    return hello.to === this.#id ? undefined : 'process';
  }

  #report(what: string, why: string, fix: string): void {
    const problem = `The process "${this.#id}" ${what}: ${why}.`;
    this.#user?.report(new FaultlineError('FL707', problem, `${fix}.`));
  }

  #addressOf(process: ProcessId): { readonly host: string; readonly port: number } {
    const address = this.#options.addresses[process];
    const [, host = '', port = ''] = /^(.+):(\d+)$/.exec(address ?? '') ?? [];
    if (host !== '' && Number(port) <= 65_535) {
      return { host: host.replace(/^\[|\]$/g, ''), port: Number(port) };
    }
    throw new FaultlineError(
      'FL703',
      address === undefined
        ? `tcpTransport has no address for the process "${process}".`
        : `The address "${address}" of the process "${process}" is not a host and a port.`,
      `add it: addresses: { ${process}: '127.0.0.1:7001' }.`,
    );
  }
}

/**
 * Parses the hello with which a connection begins. Undefined if the text isn't one, as when another
 * program has connected.
 */
function helloIn(text: string): Hello | undefined {
  try {
    const hello = JSON.parse(text) as Partial<Hello> | null;
    const isComplete = [hello?.from, hello?.to, hello?.protocol].every(
      (one) => typeof one === 'string',
    );
    return isComplete ? (hello as Hello) : undefined;
  } catch {
    return undefined;
  }
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));
}
