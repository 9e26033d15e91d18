import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { StoreCluster, storeServers } from '../../model-tests/runtime/store-cluster.ts';
import { keyText } from '../../model-tests/compared-with/real-servers/etcd-server.ts';
import {
  freePorts,
  isInstalled,
  ServerProcess,
  temporaryFolder,
} from '../../model-tests/compared-with/real-servers/server-process.ts';

// Measures the replicated store beside etcd: `npm run bench:store`. Each has three servers as
// processes of their own, with TCP and files. Each client writes as soon as its last write is
// confirmed.
const { values } = parseArgs({ options: { seconds: { type: 'string', default: '10' } } });
const measuredMs = 1000 * Number(values.seconds);
/**
 * The number of writes before the measurement, in which Node compiles the code. Every key is
 * written, too.
 */
const warmUpWrites = 10_000;

const loads = [
  { clients: 4, keys: 1000 },
  { clients: 4, keys: 10_000 },
  { clients: 64, keys: 1000 },
];

/** A store that runs. */
interface Measured {
  readonly write: (client: number, key: string, value: string) => Promise<unknown>;
  /** What all servers have used since they started. */
  readonly used: () => Promise<{ readonly cpuMs: number; readonly messages: number }>;
  readonly stop: () => Promise<void>;
}

async function startStore(clients: number): Promise<Measured> {
  const options = { parameters: { clients }, electionMs: 1000, patienceMs: 2000 };
  const cluster = await StoreCluster.start(options);
  return {
    write: async (client, key, value) => cluster.clients[client]?.({ key, value }),
    used: async () => {
      const reports = await Promise.all(storeServers.map((id) => cluster.ask(id)));
      return {
        cpuMs: sum(reports.map((one) => one.cpuMs)),
        messages: sum(reports.map((one) => one.messages)),
      };
    },
    stop: () => cluster.stop(),
  };
}

async function startEtcd(): Promise<Measured> {
  const folder = temporaryFolder();
  const urls = (await freePorts(6)).map((port) => `http://127.0.0.1:${port}`);
  const members = storeServers.map((name, at) => ({
    name,
    url: urls[at] ?? '',
    peer: urls[at + 3] ?? '',
  }));
  const agent = new Agent({ keepAlive: true });
  const call = (url: string, method: string, body: object) =>
    new Promise<unknown>((resolve, reject) => {
      request(`${url}/v3/${method}`, { method: 'POST', agent }, (response) => {
        json(response).then(response.statusCode === 200 ? resolve : reject, reject);
      })
        .on('error', reject)
        .end(JSON.stringify(body));
    });
  const servers = members.map(({ name, url, peer }) => {
    const args = [
      ...['--name', name, '--data-dir', `${folder.path}/${name}`, '--log-level', 'error'],
      ...['--listen-client-urls', url, '--advertise-client-urls', url],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
      ...['--initial-cluster', members.map((one) => `${one.name}=${one.peer}`).join()],
    ];
    return new ServerProcess({
      command: 'etcd',
      args,
      ping: () => call(url, 'kv/range', { key: keyText('ping') }),
    });
  });
  await Promise.all(servers.map((server) => server.start()));
  // The clients of the store talk to its leader, too.
  let leader = '';
  for (const { url } of members) {
    const status = (await call(url, 'maintenance/status', {})) as {
      leader: string;
      header: { member_id: string };
    };
    if (status.leader === status.header.member_id) leader = url;
  }
  return {
    write: (_, key, value) => call(leader, 'kv/put', { key: keyText(key), value: keyText(value) }),
    used: async () => ({ cpuMs: sum(servers.map(({ pid }) => cpuMsOf(pid))), messages: NaN }),
    stop: async () => {
      agent.destroy();
      await Promise.all(servers.map((server) => server.kill()));
      folder.remove();
    },
  };
}

/** The user and system time of another process, which Linux counts in hundredths of a second. */
function cpuMsOf(pid: number | undefined): number {
  return 10 * sum(readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ').slice(13, 15).map(Number));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}

async function measure(store: Measured, { clients, keys }: (typeof loads)[number]) {
  let count = 0;
  const writeWhile = async (continues: () => boolean) => {
    const latenciesMs: number[] = [];
    const write = async (_: unknown, client: number) => {
      while (continues()) {
        const sentMs = performance.now();
        count += 1;
        await store.write(client, `key${count % keys}`, `value ${count}`);
        latenciesMs.push(performance.now() - sentMs);
      }
    };
    await Promise.all(Array.from({ length: clients }, write));
    return latenciesMs.sort((one, other) => one - other);
  };
  await writeWhile(() => count < warmUpWrites);
  const before = await store.used();
  const startMs = performance.now();
  const latenciesMs = await writeWhile(() => performance.now() - startMs < measuredMs);
  const seconds = (performance.now() - startMs) / 1000;
  const after = await store.used();
  await store.stop();
  const writes = latenciesMs.length;
  const latency = (share: number) => (latenciesMs[Math.floor(share * writes)] ?? NaN).toFixed(1);
  const messages = (after.messages - before.messages) / writes;
  const cpuMs = (after.cpuMs - before.cpuMs) / writes;
  const cells = [
    (writes / seconds).toFixed(0),
    latency(0.5),
    latency(0.99),
    Number.isNaN(messages) ? '-' : messages.toFixed(1),
    cpuMs.toFixed(2),
  ];
  return { cpuMs, row: `${clients} | ${keys} | ${cells.join(' | ')}` };
}

const hasEtcd = isInstalled('etcd');
if (!hasEtcd)
  console.error(
    'etcd is not installed, so only the store is measured. On Debian: apt install etcd-server',
  );
console.log(
  '| store | clients | keys | writes / s | median ms | 99th percentile ms | messages / write | CPU ms / write | against etcd |',
);
console.log(`| --- |${' ---: |'.repeat(8)}`);
for (const load of loads) {
  const own = await measure(await startStore(load.clients), load);
  const etcd = hasEtcd ? await measure(await startEtcd(), load) : undefined;
  console.log(
    `| replicated-store | ${own.row} | ${etcd ? (own.cpuMs / etcd.cpuMs).toFixed(2) : '-'} |`,
  );
  if (etcd !== undefined) console.log(`| etcd | ${etcd.row} | 1 |`);
}
