import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';
import type { Server, Socket } from 'node:net';
import { resolve } from 'node:path';
import type { HeldConnection } from './connection.ts';
import { transportSocket } from './node-internals.ts';

/** The channel on which Node's servers announce a connection. */
const acceptChannel = 'net.server.socket';

/**
 * Pairs the two ends of Unix sockets and named pipes in this process. Unlike TCP sockets, they have
 * no ports to compare.
 */
export class PipePeers {
  /**
   * The clients that no server of this process has accepted. A server accepts them in this order.
   */
  #waiting: { readonly socket: Socket; readonly path: string }[] = [];
  readonly #clients = new WeakMap<Socket, Socket>();

  constructor() {
    subscribe(acceptChannel, this.#onAccept);
  }

  close(): void {
    unsubscribe(acceptChannel, this.#onAccept);
  }

  noteConnect(socket: Socket, path: string): void {
    this.#waiting = this.#waiting.filter((other) => !other.socket.destroyed);
    this.#waiting.push({ socket, path: resolve(path) });
  }

  /**
   * Finds the client connection that sent a request. A connection that was opened before the search
   * is recognized by the request's bytes.
   */
  findSender(request: IncomingMessage, candidates: readonly HeldConnection[]) {
    const { method, url, rawHeaders, socket } = request;
    const fitting = candidates.filter(({ queue: [first] }) =>
      [`${method} ${url} `, ...rawHeaders].every((part) =>
        first?.bytes.includes(part, 0, 'latin1'),
      ),
    );
    const client = this.#clients.get(transportSocket(socket));
    const sender = fitting.find((one) => transportSocket(one.socket) === client) ?? fitting[0];
    if (fitting.length === 1)
      this.#clients.set(transportSocket(socket), transportSocket(sender!.socket));
    return sender;
  }

  readonly #onAccept = (message: unknown): void => {
    const { socket } = message as { socket: Socket & { server?: Server } };
    const address = socket.server?.address();
    if (typeof address !== 'string') return;
    const at = this.#waiting.findIndex(({ path }) => path === resolve(address));
    if (at >= 0) this.#clients.set(socket, this.#waiting.splice(at, 1)[0]!.socket);
  };
}
