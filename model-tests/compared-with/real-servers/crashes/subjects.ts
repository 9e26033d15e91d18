/** The four servers, each behind a common client library with its default options. */
import { Etcd3 } from 'etcd3';
import { etcd, reads, unguarded } from 'faultline/specs/etcd';
import { redis } from 'faultline/specs/redis';
import { table } from 'faultline/specs/table';
import { ensemble } from 'faultline/specs/zookeeper';
import type { EventData } from '#faultline/internal';
import { Redis } from 'ioredis';
import { once } from 'node:events';
import zooKeeper from 'node-zookeeper-client';
import { Pool } from 'pg';
import { postgres, startPostgres } from '../../../user-code/races/postgres-server.ts';
import { EtcdServer } from '../etcd-server.ts';
import { RedisService } from '../redis-service.ts';
import { startZooKeeper } from '../zookeeper-service.ts';
import type { LibraryClient, Reports, Subject } from './history.ts';

/**
 * A subject whose server runs. `write` changes a counter, so a client can tell if that has happened
 * twice.
 */
export interface RunningSubject extends Subject {
  readonly operations: readonly ['write', 'read', ...string[]];
  readonly stop: () => Promise<void>;
}

const host = '127.0.0.1';
const ignore = () => undefined;

/**
 * For each operation, the request of the model, and the call of the library that returns what the
 * client sees.
 */
type Operations = Readonly<Record<string, readonly [object, () => Promise<unknown>]>>;

function performing({ sends, gets }: Reports, operations: Operations): LibraryClient['perform'] {
  let last: Promise<unknown> = Promise.resolve();
  return async (name) => {
    const [request, call] = operations[name]!;
    sends(request as EventData);
    // Two replies can arrive together, and then their promises may resolve in any order.
    const reported = Promise.allSettled([call(), last]).then(([reply]) => {
      if (reply.status === 'fulfilled' && reply.value !== undefined) gets(reply.value);
    });
    last = reported;
    await reported;
  };
}

/** Redis with ioredis, either with `appendfsync always` or with its default settings. */
export async function startRedisSubject(persistent: boolean): Promise<RunningSubject> {
  const service = await RedisService.start({}, { persistent });
  const command = (...args: string[]) => ({ type: 'command', args });
  return {
    port: service.port,
    role: redis(persistent ? { persistent } : {}),
    operations: ['write', 'read', 'watch', 'exec', 'save'],
    pipelines: true,
    shown: ({ value }) => value,
    kill: () => service.kill(),
    start: () => service.start(),
    stop: () => service.stop(),
    async reset() {
      const client = new Redis(service.port, host);
      await client.flushall();
      await client.save();
      client.disconnect();
    },
    async connect(port, reports) {
      const client = new Redis(port, host).on('error', ignore);
      await client.ping();
      const exec = async () =>
        (await client.multi().incr('n').exec())?.map(([, one]) => one) ?? null;
      const perform = performing(reports, {
        write: [command('INCR', 'n'), () => client.incr('n')],
        read: [command('GET', 'n'), () => client.get('n')],
        watch: [command('WATCH', 'n'), () => client.watch('n')],
        exec: [{ type: 'exec', commands: [['INCR', 'n']] }, exec],
      });
      return {
        // Redis would take a snapshot by itself after an hour, so the history doesn't show this
        // one.
        perform: async (name) => void (await (name === 'save' ? client.save() : perform(name))),
        ping: () => client.ping(),
        close: () => client.disconnect(),
      };
    },
  };
}

/** etcd with etcd3. A client sees the version of the key, which counts its writes. */
export async function startEtcdSubject(): Promise<RunningSubject> {
  const server = await EtcdServer.start();
  let scriptCount = 0;
  type Entry = { readonly version: number };
  return {
    port: Number(new URL(server.url).port),
    role: etcd(),
    operations: ['write', 'read', 'watch'],
    pipelines: false,
    shown: ({ type, call, found, changes }) =>
      type === 'watchResponse'
        ? `event ${(changes as [{ keyValue: Entry }])[0].keyValue.version}`
        : `${call === 1 ? 'replaced' : 'read'} ${(found as [Entry[]])[0][0]?.version ?? 0}`,
    kill: () => server.kill(),
    start: () => server.start(),
    stop: () => server.stop(),
    reset: () => Promise.resolve(void (scriptCount += 1)),
    async connect(port, reports) {
      const client = new Etcd3({ hosts: `${host}:${port}` });
      const key = `key${scriptCount}`;
      const read = async () => `read ${(await client.get(key).exec()).kvs[0]?.version ?? 0}`;
      const write = async () =>
        `replaced ${(await client.put(key).value('').getPrevious())?.version ?? 0}`;
      const watch = async () => {
        const watcher = client.watch().key(key).watcher().on('error', ignore);
        watcher.on('put', ({ version }) => reports.gets(`event ${version}`));
        await once(watcher, 'connected');
      };
      const perform = performing(reports, {
        write: [unguarded(1, [{ kind: 'put', key: ['a'], value: 0, prevKv: true }]), write],
        read: [reads(2, ['a']), read],
        watch: [{ type: 'watch', key: ['a'] }, watch],
      });
      let isWatching = false;
      await read();
      return {
        async perform(operation) {
          // In the model, a second watch with the same number would replace the first.
          if (operation === 'watch' && isWatching) return;
          isWatching ||= operation === 'watch';
          await perform(operation);
        },
        ping: read,
        close: () => client.close(),
      };
    },
  };
}

/**
 * ZooKeeper with node-zookeeper-client. A client sees the version of a node, and the number of its
 * children.
 */
export async function startZooKeeperSubject(): Promise<RunningSubject> {
  const { port: serverPort, server, stop } = await startZooKeeper();
  const path = { directory: '', name: 'a', sequence: null };
  const counts = { scripts: 0, sessions: 0 };
  const node = () => `/a${counts.scripts}`;
  const open = async (port: number) => {
    const client = zooKeeper.createClient(`${host}:${port}`);
    client.connect();
    await once(client, 'connected');
    return client;
  };
  const eventTypes: Readonly<Record<string, string>> = {
    NODE_DATA_CHANGED: 'nodeDataChanged',
    NODE_CHILDREN_CHANGED: 'nodeChildrenChanged',
  };
  return {
    port: serverPort,
    role: ensemble({
      clients: [],
      nodes: [{ path }],
      directories: [],
      versions: true,
      shuffled: false,
      // The real server is a single one.
      staleReads: false,
    }),
    operations: ['write', 'read', 'watch', 'create', 'watch children'],
    pipelines: true,
    shown: ({ type, version, paths }) =>
      [type, (version as number | undefined) ?? (paths as [] | undefined)?.length].join(' ').trim(),
    kill: () => server.kill(),
    start: () => server.start(),
    stop,
    async reset() {
      Object.assign(counts, { scripts: counts.scripts + 1, sessions: 0 });
      const client = await open(serverPort);
      await new Promise((resolve) => client.create(node(), resolve));
      client.close();
    },
    async connect(port, { sends, gets }) {
      const session = (counts.sessions += 1);
      sends({ type: 'open' });
      const client = await open(port);
      gets('opened');
      // The library calls a function once for each kind of watch, as the server sends one event.
      const notify = ({ name }: zooKeeper.Event) => gets(eventTypes[name]);
      type Done = (error: unknown, message: () => string) => void;
      const calls: Readonly<Record<string, readonly [object, (done: Done) => void]>> = {
        write: [
          { type: 'setData', path },
          (done) =>
            client.setData(node(), Buffer.of(), (error, stat) =>
              done(error, () => `dataSet ${stat.version}`),
            ),
        ],
        read: [
          { type: 'exists', path },
          (done) =>
            client.exists(node(), (error, stat) => done(error, () => `stat ${stat.version}`)),
        ],
        watch: [
          { type: 'getData', path, watch: true },
          (done) =>
            client.getData(node(), notify, (error, _data, stat) =>
              done(error, () => `data ${stat.version}`),
            ),
        ],
        create: [
          { type: 'create', directory: 'a', name: 'n', sequential: true },
          (done) =>
            client.create(`${node()}/n`, zooKeeper.CreateMode.PERSISTENT_SEQUENTIAL, (error) =>
              done(error, () => 'created'),
            ),
        ],
        'watch children': [
          { type: 'getChildren', directory: 'a', watch: true },
          (done) =>
            client.getChildren(node(), notify, (error, names) =>
              done(error, () => `children ${names.length}`),
            ),
        ],
      };
      // Replies are reported in their callbacks, because a promise would let a later event overtake
      // them.
      const call = (name: string, report: Reports['gets']) =>
        new Promise<void>((resolve, reject) =>
          calls[name]![1]((error, message) =>
            error
              ? reject(new Error('The call has failed.', { cause: error }))
              : resolve(report(message())),
          ),
        );
      return {
        perform(name) {
          sends({ ...calls[name]![0], session } as unknown as EventData);
          return call(name, gets);
        },
        ping: () => call('read', ignore),
        close: () => client.close(),
      };
    },
  };
}

/** The table as PostgreSQL, with a pool of pg. */
export async function startTableSubject(): Promise<RunningSubject> {
  const { address, server, stop } = await startPostgres(postgres!);
  const poolAt = (port: number) => new Pool({ ...address, port }).on('error', ignore);
  return {
    port: address.port,
    role: table({ a: { n: 0 } }),
    operations: ['write', 'read'],
    pipelines: false,
    shown: ({ type, fields }) => [type, fields],
    // PostgreSQL's immediate shutdown. `kill -9` would spare the processes that serve the
    // connections.
    kill: () => server.kill('SIGQUIT'),
    start: () => server.start(),
    stop,
    async reset() {
      const pool = poolAt(address.port);
      await pool.query('drop table if exists counts; create table counts as select 0 as n');
      await pool.end();
    },
    async connect(port, reports) {
      const pool = poolAt(port);
      const query = async (type: string, text: string) => [
        type,
        (await pool.query<object>(text)).rows[0],
      ];
      const read = () => query('row', 'select n from counts');
      await read();
      const add = { type: 'update', row: 'a', add: { n: 1 }, returning: true };
      return {
        perform: performing(reports, {
          write: [add, () => query('changed', 'update counts set n = n + 1 returning n')],
          read: [{ type: 'read', row: 'a' }, read],
        }),
        ping: read,
        close: () => pool.end(),
      };
    },
  };
}
