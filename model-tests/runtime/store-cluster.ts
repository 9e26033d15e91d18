import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { memoryStorage, runProcess, tcpTransport, type RunningProcess } from 'faultline/runtime';
import { replicatedStore } from 'faultline/specs/replicated-store';
import type { Answer, Call } from '../../specs/replicated-store/data.ts';
import { freePorts, temporaryFolder } from '../compared-with/real-servers/server-process.ts';

/** What a server is told when it starts. */
export interface ServerTask {
  readonly id: string;
  readonly folder: string;
  readonly addresses: Readonly<Record<string, string>>;
  readonly parameters: {
    readonly clients: number;
    readonly kept?: number;
    readonly partSize?: number;
  };
  /** The shortest election timeout. */
  readonly electionMs: number;
}

/** Asks a server for a report, and perhaps changes from which processes it is cut off. */
export interface ToServer {
  readonly cutOff?: readonly string[];
}

/** What a server has used since it started. */
export interface FromServer {
  readonly messages: number;
  readonly cpuMs: number;
  readonly isLeader: boolean;
  readonly isVoter: boolean;
}

/** The options of {@link StoreCluster.start}. */
interface ClusterOptions extends Pick<ServerTask, 'parameters' | 'electionMs'> {
  readonly patienceMs: number;
}

/** Makes a call, and resolves with its answer, or with the reason why it is refused. */
export type StoreClient = (call: Call) => Promise<Answer | string>;

export const storeServers = ['server1', 'server2', 'server3'];

/**
 * The replicated store as it is deployed: three processes with TCP and files. Its clients run in
 * this process.
 */
export class StoreCluster {
  readonly clients: StoreClient[] = [];
  /** The servers that have ended without being killed. */
  readonly ended: string[] = [];
  readonly #options: ClusterOptions;
  readonly #addresses: ServerTask['addresses'];
  readonly #folder = temporaryFolder();
  readonly #children = new Map<string, ChildProcess>();
  readonly #running: RunningProcess[] = [];

  private constructor(options: ClusterOptions, addresses: ServerTask['addresses']) {
    this.#options = options;
    this.#addresses = addresses;
  }

  static async start(options: ClusterOptions): Promise<StoreCluster> {
    const clients = Array.from(
      { length: options.parameters.clients },
      (_, at) => `client${at + 1}`,
    );
    const ids = [...storeServers, ...clients];
    const ports = await freePorts(ids.length);
    const addresses = Object.fromEntries(ids.map((id, at) => [id, `127.0.0.1:${ports[at]}`]));
    const cluster = new StoreCluster(options, addresses);
    for (const id of clients) await cluster.#startClient(id);
    await Promise.all(storeServers.map((id) => cluster.startServer(id)));
    for (const id of storeServers) await cluster.#untilVoter(id);
    return cluster;
  }

  async #untilVoter(id: string): Promise<void> {
    while (!(await this.ask(id)).isVoter) await sleep(50);
  }

  /** Starts a server that is down without its log, and waits until it has caught up. */
  async replaceLog(id: string): Promise<void> {
    rmSync(`${this.#folder.path}/${id}.log`);
    await this.startServer(id);
    await this.#untilVoter(id);
  }

  async #startClient(id: string): Promise<void> {
    let answered: (answer: Answer | string) => void = () => undefined;
    const running = await runProcess({
      protocol: replicatedStore,
      parameters: this.#options.parameters,
      process: id,
      transport: tcpTransport({ addresses: this.#addresses }),
      storage: memoryStorage(),
      delays: { patience: this.#options.patienceMs },
      onEvent: (logged) => {
        if (logged.kind !== 'observed') return;
        const { type, answer, reason } = logged.event;
        if (type === 'answered' || type === 'refused')
          answered((answer ?? reason) as Answer | string);
      },
    });
    this.#running.push(running);
    this.clients.push(
      (call) =>
        new Promise((resolve, reject) => {
          answered = resolve;
          running.send({ type: 'call', call }).catch(reject);
        }),
    );
  }

  async startServer(id: string): Promise<void> {
    const { parameters, electionMs } = this.#options;
    const task: ServerTask = {
      id,
      folder: this.#folder.path,
      addresses: this.#addresses,
      parameters,
      electionMs,
    };
    const program = fileURLToPath(new URL('store-server.ts', import.meta.url));
    const execArgv = ['--no-warnings'];
    const child = fork(program, [JSON.stringify(task)], { execArgv });
    this.#children.set(id, child);
    await new Promise((resolve, reject) => {
      child.once('message', resolve).once('exit', (_code, signal) => {
        if (signal !== 'SIGKILL') this.ended.push(id);
        reject(new Error(`${id} has ended.`));
      });
    });
  }

  /** `kill -9`. */
  async kill(id: string): Promise<void> {
    const child = this.#children.get(id);
    this.#children.delete(id);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  }

  async ask(id: string, message: ToServer = {}): Promise<FromServer> {
    const child = this.#children.get(id) as ChildProcess;
    child.send(message);
    return ((await once(child, 'message')) as [FromServer])[0];
  }

  async stop(): Promise<void> {
    await Promise.all([
      ...storeServers.map((id) => this.kill(id)),
      ...this.#running.map((one) => one.stop()),
    ]);
    this.#folder.remove();
  }
}
