import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts, ServerProcess, temporaryFolder } from './server-process.ts';

/**
 * A reply of etcd's HTTP API. Numbers of 64 bits are strings, and zeros and `false` are left out.
 */
export type Reply = Readonly<Record<string, unknown>>;

/** etcd with one member, on a free port and with its data in a temporary folder. */
export class EtcdServer {
  readonly url: string;
  readonly #process: ServerProcess;
  readonly #folder = temporaryFolder();

  private constructor(port: number, peerPort: number) {
    this.url = `http://127.0.0.1:${port}`;
    const peerUrl = `http://127.0.0.1:${peerPort}`;
    this.#process = new ServerProcess({
      command: 'etcd',
      args: [
        ...['--name', 'member', '--data-dir', this.#folder.path, '--log-level', 'error'],
        ...['--listen-client-urls', this.url, '--advertise-client-urls', this.url],
        ...['--listen-peer-urls', peerUrl, '--initial-advertise-peer-urls', peerUrl],
        ...['--initial-cluster', `member=${peerUrl}`],
        // It has no other members to wait for, so it starts immediately.
        ...['--heartbeat-interval', '10', '--election-timeout', '100'],
      ],
      ping: () => this.call('kv/range', { key: keyText('ping') }),
    });
  }

  static async start(): Promise<EtcdServer> {
    const [port = 0, peerPort = 0] = await freePorts(2);
    const server = new EtcdServer(port, peerPort);
    await server.#process.start();
    return server;
  }

  /** Calls a method of the API, such as `kv/txn`. */
  async call(method: string, request: object): Promise<Reply> {
    const response = await this.#post(method, request);
    const reply = (await response.json()) as Reply;
    if (!response.ok) throw new Error(String(reply.message ?? reply.error));
    return reply;
  }

  /** Calls a method that keeps sending results, until the signal or the end of the server. */
  async *stream(method: string, request: object, signal: AbortSignal): AsyncGenerator<unknown> {
    try {
      const { body } = await this.#post(method, request, signal);
      for await (const line of createInterface({ input: Readable.fromWeb(body as never) })) {
        yield (JSON.parse(line) as Reply).result;
      }
    } catch {
      // The connection has ended.
    }
  }

  /** Waits until all watches have caught up. A compaction would cancel one that hasn't. */
  async awaitWatchers(): Promise<void> {
    const metrics = async () => (await fetch(`${this.url}/metrics`)).text();
    while (!(await metrics()).includes('mvcc_slow_watcher_total 0')) await sleep(20);
  }

  #post(method: string, request: object, signal?: AbortSignal): Promise<Response> {
    return fetch(`${this.url}/v3/${method}`, {
      method: 'POST',
      body: JSON.stringify(request),
      ...(signal && { signal }),
    });
  }

  /** Kills the server with `kill -9`. */
  async kill(): Promise<void> {
    await this.#process.kill();
  }

  /** Starts it again, with the same data. */
  async start(): Promise<void> {
    await this.#process.start();
  }

  async stop(): Promise<void> {
    await this.#process.kill();
    this.#folder.remove();
  }
}

/** Keys and values travel in Base64. */
export function keyText(text: string): string {
  return Buffer.from(text).toString('base64');
}
