import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import {
  freePorts,
  ServerProcess,
  temporaryFolder,
} from '../compared-with/real-servers/server-process.ts';
import { shopProcesses, type FromShop, type ShopTask, type ToShop } from './shop.ts';

/** What a shop with three processes has to survive. */
export interface Trouble {
  readonly network: 'tcp' | 'nats';
  /** How often a process is killed, and the mean time between two kills. */
  readonly kills: number;
  readonly killEveryMs: number;
  /** How often the network fails, and for how long. Processes are killed meanwhile, too. */
  readonly outages: number;
  readonly outageMs: number;
  readonly orderEveryMs: number;
  /** How Node runs TypeScript. */
  readonly execArgv: readonly string[];
}

/** What has become of the orders. */
export interface Survived {
  /** How many orders were accepted. */
  readonly accepted: number;
  /** Accepted orders that a process doesn't have, and orders that one has twice. */
  readonly lost: readonly string[];
  readonly doubled: readonly string[];
  readonly kills: number;
  /** How long it took after each outage until an order came back to the customer. */
  readonly recoveryMs: readonly number[];
}

/** A network that can fail. */
interface Network {
  /** Whether a process can start now. Over NATS, it waits for the server first. */
  readonly canStart: boolean;
  addressFor(process: string): ShopTask['network'];
  cut(): Promise<void>;
  heal(): Promise<void>;
  stop(): Promise<void>;
}

const recoverMsMax = 120_000;
/** No process is killed so shortly before the end of an outage, so that all have started. */
const calmMs = 3000;

/**
 * Lets a shop take orders while its processes are killed and its network fails, and counts the
 * orders at the end.
 */
export async function survive(trouble: Trouble): Promise<Survived> {
  const { kills, killEveryMs, outages, outageMs } = trouble;
  const folder = temporaryFolder();
  const network = trouble.network === 'tcp' ? await tcpNetwork() : await natsNetwork(folder.path);
  const shop = new Shop(trouble, folder.path, network);
  const recoveryMs: number[] = [];
  const state = { isMeasuring: false };
  try {
    await Promise.all(shopProcesses.map((process) => shop.start(process)));
    const killing = (async () => {
      for (let count = 0; count < kills; count += 1) {
        await sleep(killEveryMs * (0.5 + Math.random()));
        while (state.isMeasuring) await sleep(100);
        await shop.restart(shopProcesses[count % shopProcesses.length] ?? 'office');
      }
    })();
    for (let count = 0; count < outages; count += 1) {
      await sleep(killEveryMs);
      await network.cut();
      await sleep(outageMs - calmMs);
      state.isMeasuring = true;
      await sleep(calmMs);
      const returned = shop.returned;
      const healedMs = performance.now();
      await network.heal();
      while (shop.returned === returned) await sleep(20);
      recoveryMs.push(Math.round(performance.now() - healedMs));
      state.isMeasuring = false;
    }
    await killing;
    const orders = await shop.finish();
    const isLost = (order: string) => orders.some((all) => !all.includes(order));
    return {
      accepted: shop.accepted.length,
      lost: shop.accepted.filter(isLost),
      doubled: orders.flatMap((all) => all.filter((order, at) => all.indexOf(order) !== at)),
      kills,
      recoveryMs,
    };
  } finally {
    shop.stop();
    await network.stop();
    folder.remove();
  }
}

/** The three processes. */
class Shop {
  readonly accepted: string[] = [];
  returned = 0;
  readonly #trouble: Trouble;
  readonly #folder: string;
  readonly #network: Network;
  readonly #children = new Map<string, ChildProcess>();

  constructor(trouble: Trouble, folder: string, network: Network) {
    this.#trouble = trouble;
    this.#folder = folder;
    this.#network = network;
  }

  async start(process: string): Promise<void> {
    const { orderEveryMs, execArgv } = this.#trouble;
    const network = this.#network.addressFor(process);
    const task: ShopTask = { process, folder: this.#folder, network, orderEveryMs };
    const module = fileURLToPath(new URL('shop.ts', import.meta.url));
    const child = fork(module, [JSON.stringify(task)], { execArgv: [...execArgv] });
    this.#children.set(process, child);
    child.on('message', (message: FromShop) => {
      if (message.kind === 'accepted') this.accepted.push(message.order);
      else if (message.kind === 'returned') this.returned += 1;
    });
    if (this.#network.canStart) await once(child, 'message');
  }

  /** Kills a process, as `kill -9` does, and starts it again. */
  async restart(process: string): Promise<void> {
    const child = this.#children.get(process);
    child?.kill('SIGKILL');
    if (child?.signalCode === null) await once(child, 'exit');
    await this.start(process);
  }

  /** Waits until all accepted orders have arrived. Returns the orders of each process. */
  async finish(): Promise<readonly (readonly string[])[]> {
    this.#tell('customer', 'stop');
    const deadline = performance.now() + recoverMsMax;
    for (;;) {
      await sleep(500);
      const orders = await Promise.all(shopProcesses.map((process) => this.#ordersOf(process)));
      const areComplete = orders.every((all) => {
        const known = new Set(all);
        return this.accepted.every((order) => known.has(order));
      });
      if (areComplete || performance.now() > deadline) return orders;
    }
  }

  stop(): void {
    for (const child of this.#children.values()) child.kill('SIGKILL');
  }

  #tell(process: string, message: ToShop): void {
    this.#children.get(process)?.send(message);
  }

  #ordersOf(process: string): Promise<readonly string[]> {
    const child = this.#children.get(process);
    return new Promise((resolve) => {
      const listen = (message: FromShop) => {
        if (message.kind !== 'orders') return;
        child?.off('message', listen);
        resolve(message.orders);
      };
      child?.on('message', listen);
      this.#tell(process, 'orders');
    });
  }
}

/**
 * Processes connect through proxies. After an outage, old connections stay silent, as if a firewall
 * had forgotten them.
 */
async function tcpNetwork(): Promise<Network> {
  const ports = await freePorts(2 * shopProcesses.length);
  const own = new Map(shopProcesses.map((process, at) => [process as string, ports[at]]));
  const proxied = ports.slice(shopProcesses.length);
  const sockets = new Set<Socket>();
  let isCut = false;
  const proxies = shopProcesses.map((process, at): Server => {
    const server = createServer((client) => {
      const keep = (socket: Socket) => {
        sockets.add(socket);
        socket.on('error', () => undefined);
        socket.on('close', () => sockets.delete(socket));
      };
      keep(client);
      if (isCut) return void client.pause();
      const target = connect(own.get(process) ?? 0, '127.0.0.1');
      keep(target);
      client.pipe(target).pipe(client);
      client.on('close', () => target.destroy());
      target.on('close', () => client.destroy());
    });
    return server.listen(proxied[at], '127.0.0.1');
  });
  return {
    canStart: true,
    addressFor: (user) =>
      Object.fromEntries(
        shopProcesses.map((process, at) => {
          const port = process === user ? own.get(process) : proxied[at];
          return [process, `127.0.0.1:${port}`];
        }),
      ),
    cut: () => {
      isCut = true;
      for (const socket of sockets) socket.unpipe().pause();
      return Promise.resolve();
    },
    heal: () => {
      isCut = false;
      return Promise.resolve();
    },
    stop: () => {
      for (const socket of sockets) socket.destroy();
      for (const proxy of proxies) proxy.close();
      return Promise.resolve();
    },
  };
}

/** Processes use a NATS server, which is killed and started again. */
async function natsNetwork(folder: string): Promise<Network> {
  const [port = 0] = await freePorts(1);
  const ping = () =>
    new Promise((resolve, reject) => {
      const socket = connect(port, '127.0.0.1', () => resolve(socket.destroy()));
      socket.once('error', reject);
    });
  const args = ['-a', '127.0.0.1', '-p', String(port)];
  const server = new ServerProcess({ command: 'nats-server', args, cwd: folder, ping });
  await server.start();
  let isUp = true;
  return {
    get canStart() {
      return isUp;
    },
    addressFor: () => `127.0.0.1:${port}`,
    cut: () => {
      isUp = false;
      return server.kill();
    },
    heal: async () => {
      await server.start();
      isUp = true;
    },
    stop: () => server.kill(),
  };
}

const [, program, name] = process.argv;
if (program === fileURLToPath(import.meta.url) && (name === 'tcp' || name === 'nats')) {
  const long = { kills: 64, killEveryMs: 5000, outages: 2, outageMs: 130_000, orderEveryMs: 200 };
  console.log(await survive({ network: name, ...long, execArgv: process.execArgv }));
  process.exit();
}
