import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../server-process.ts';

/** What a relay holds back. */
export type Held = 'nothing' | 'requests' | 'replies';

/**
 * The network between one client and a server on this machine. It can hold data back, so that a
 * crash finds it in flight.
 */
export class Relay {
  readonly port: number;
  readonly #listener: Server;
  readonly #sockets = new Set<Socket>();
  readonly #upstream = new Set<Socket>();
  #held: Held = 'nothing';
  #lingers = false;
  #waiting: (() => void)[] = [];

  private constructor(port: number, serverPort: number) {
    this.port = port;
    this.#listener = createServer((client) => {
      const server = connect(serverPort, '127.0.0.1');
      this.#upstream.add(server);
      this.#forward(client, server, 'requests');
      this.#forward(server, client, 'replies');
    });
  }

  static async open(serverPort: number): Promise<Relay> {
    const [port = 0] = await freePorts(1);
    const relay = new Relay(port, serverPort);
    await relay.listen();
    return relay;
  }

  /** Accepts connections. */
  async listen(): Promise<void> {
    await once(this.#listener.listen(this.port, '127.0.0.1'), 'listening');
  }

  #forward(from: Socket, to: Socket, direction: Held): void {
    this.#sockets.add(from.setNoDelay());
    from.on('data', (bytes) => {
      if (this.#held === direction) this.#waiting.push(() => to.write(bytes));
      else to.write(bytes);
    });
    from.on('error', () => this.#lingers || to.destroy());
    from.on('close', () => {
      this.#sockets.delete(from);
      if (!this.#lingers) to.end();
    });
  }

  /** Holds data back from now on, and passes on what it has held so far. */
  hold(held: Held): void {
    this.#held = held;
    for (const pass of this.#waiting.splice(0)) pass();
  }

  /**
   * Runs a function, and waits a while for data to get stuck. Every timing gives a valid history.
   */
  async catching(send: () => void): Promise<void> {
    const { length } = this.#waiting;
    send();
    for (let count = 0; count < 50 && this.#waiting.length === length; count += 1) await sleep(5);
  }

  /**
   * Keeps the connections to the server open when the client goes, as a slow network does. Returns
   * a function that passes on what is held, and then ends them.
   */
  linger(): () => Promise<void> {
    const waiting = this.#waiting.splice(0);
    const upstream = [...this.#upstream];
    for (const socket of upstream) this.#sockets.delete(socket);
    this.#lingers = true;
    return async () => {
      for (const pass of waiting) pass();
      await sleep(100);
      for (const socket of upstream) socket.destroy();
    };
  }

  /** Ends all connections, loses what it holds, and refuses new connections. */
  close(): void {
    this.#waiting = [];
    this.#held = 'nothing';
    this.#listener.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
