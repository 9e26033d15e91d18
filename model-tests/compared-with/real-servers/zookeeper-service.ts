import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as api from '../../../specs/zookeeper/messages.ts';
import { parsePath, znodeText } from '../../../specs/zookeeper/tree.ts';
import type { EventData } from '#faultline/internal';
import { freePorts, ServerProcess, temporaryFolder } from './server-process.ts';
import {
  bool,
  int,
  long,
  newZooKeeperSession,
  text,
  ZooKeeperConnection,
  zooKeeperError,
  zooKeeperOpcodes,
  type Notification,
  type Reader,
  type Reply,
  type ZooKeeperSession,
} from './zookeeper-connection.ts';

/** Where Debian puts ZooKeeper. */
export const zooKeeperJar = '/usr/share/java/zookeeper.jar';

/** A ZooKeeper server on a free port of this machine, with its data in a temporary folder. */
export async function startZooKeeper() {
  const [port = 0] = await freePorts(1);
  const folder = temporaryFolder();
  const settings = join(folder.path, 'zoo.cfg');
  const lines = [
    `dataDir=${folder.path}`,
    `clientPort=${port}`,
    'clientPortAddress=127.0.0.1',
    'tickTime=100',
    'maxSessionTimeout=3600000',
    'admin.enableServer=false',
    // The system keeps what a killed process has written.
    'forceSync=no',
  ];
  writeFileSync(settings, lines.join('\n'));
  const server = new ServerProcess({
    command: 'java',
    args: [
      ...['-Xmx128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', zooKeeperJar],
      ...['org.apache.zookeeper.server.ZooKeeperServerMain', settings],
    ],
    ping: async () => (await ZooKeeperConnection.open(port))?.disconnect(),
  });
  await server.start();
  const stop = async () => {
    await server.kill();
    folder.remove();
  };
  return { port, server, stop };
}

/** All clients have all permissions for a node. */
export const openToAll = [int(1), int(31), text('world'), text('anyone')];

/** A session of a client. */
interface ClientSession {
  readonly client: string;
  /** Undefined after the session has ended. */
  connection: ZooKeeperConnection | undefined;
  readonly id: bigint;
  /**
   * The missing nodes that the client watches. Like the Java client, it keeps them when it connects
   * again.
   */
  readonly existWatches: Set<string>;
  /**
   * The directories whose children the client watches. It restores these watches after `connect`.
   */
  readonly childWatches: Set<string>;
}

/**
 * Sessions with a real server that take the requests of the role `ensemble`, and answer in its
 * messages. They work below a node of their own, as clients with a chroot do.
 *
 * Sessions and transactions get the numbers of the model, which count from 1 and skip the writes
 * that were refused.
 */
export class ZooKeeperSessions {
  readonly #port: number;
  readonly #root: string;
  readonly #hasVersions: boolean;
  readonly #sessions: ClientSession[] = [];
  /** The real zxid of each transaction, by that of the model. */
  readonly #zxids: bigint[] = [];
  /** What the clients have received since the last step, each message with its receiver in `to`. */
  readonly #received: EventData[] = [];

  constructor(port: number, root: string, hasVersions: boolean) {
    this.#port = port;
    this.#root = root;
    this.#hasVersions = hasVersions;
  }

  /** Opens a session for each client, and creates the root. */
  async begin(clients: readonly string[]): Promise<void> {
    for (const client of clients) await this.#open(client);
    const { connection } = this.#sessions[0]!;
    const { zxid } = await connection!.ask(
      'create',
      text(this.#root),
      text(''),
      ...openToAll,
      int(0),
    );
    this.#zxids.push(zxid);
  }

  /**
   * Sends a request, and returns all messages that it causes, in the order in which each client
   * gets them.
   */
  async ask(to: string, request: api.Request): Promise<readonly EventData[]> {
    const answer = await this.#answer(to, request);
    if (answer !== undefined) this.#received.push({ ...answer, to });
    return this.#collect();
  }

  /**
   * Cuts a client off, and ends its session from another connection. The client notices when it
   * connects again.
   */
  async expire(number: number): Promise<readonly EventData[]> {
    const session = this.#sessions[number - 1]!;
    const { client, connection } = session;
    connection!.disconnect();
    const other = await ZooKeeperConnection.open(this.#port, undefined, connection!.session);
    this.#zxids.push((await other!.ask('close')).zxid);
    session.connection = await this.#connect(client, connection!.session);
    if (session.connection === undefined) {
      this.#received.push({ type: 'sessionExpired', to: client, session: number });
    }
    return this.#collect();
  }

  /** Continues all sessions after a restart of the server. */
  async reconnect(): Promise<void> {
    for (const session of this.#sessions) {
      session.childWatches.clear();
      session.connection &&= await this.#connect(session.client, session.connection.session);
    }
  }

  /** Closes the sessions that are still open. */
  async end(): Promise<void> {
    for (const { connection } of this.#sessions) await connection?.ask('close');
  }

  /**
   * The server sends a notification before any later reply, so one more request on each connection
   * flushes them all.
   */
  async #collect(): Promise<readonly EventData[]> {
    const open = this.#sessions.flatMap(({ connection }) => connection ?? []);
    await Promise.all(open.map((one) => one.ask('exists', text(this.#root), bool(false))));
    return this.#received.splice(0);
  }

  async #answer(client: string, request: api.Request): Promise<EventData | undefined> {
    if (request.type === 'open') {
      await this.#open(client, request.timeoutMs);
      this.#zxids.push(this.#zxids.at(-1)!);
      return { type: 'opened', session: this.#sessions.length };
    }
    const session = this.#sessions[request.session - 1]!;
    const { connection } = session;
    // Without a session, a client has no connection on which it could ask.
    if (connection === undefined) return undefined;
    switch (request.type) {
      case 'create':
      case 'delete':
      case 'setData': {
        const reply = await connection.ask(request.type, ...this.#fields(request));
        if (reply.error !== undefined) return refusalMessage(reply.error, request);
        this.#zxids.push(reply.zxid);
        return this.#result(request, reply.body);
      }
      case 'multi':
        return this.#multi(connection, request);
      case 'exists':
      case 'getData':
      case 'getChildren': {
        const answer = await this.#read(connection, request);
        const existed = answer.type !== 'noNode';
        if ('path' in request && request.watch && (existed || request.type === 'exists')) {
          this.#noteWatch(session, request.path, existed);
        }
        if (request.type === 'getChildren' && request.watch && existed)
          session.childWatches.add(request.directory);
        return answer;
      }
      case 'sync':
        return { type: (await connection.ask('sync', text(this.#root))).error ?? 'synced' };
      case 'connect':
        connection.disconnect();
        session.connection = await this.#connect(client, connection.session);
        await this.#restoreChildWatches(session);
        return { type: session.connection === undefined ? 'sessionExpired' : 'connected' };
      case 'setWatch': {
        const since = long(this.#zxids[request.zxid] ?? 2n ** 62n);
        const one = Buffer.concat([int(1), this.#path(request.path)]);
        const none = int(0);
        const { existed = !session.existWatches.has(znodeText(request.path)) } = request;
        this.#noteWatch(session, request.path, existed);
        // The lists of watches for data, for missing nodes and for children.
        await connection.ask('setWatches', since, ...(existed ? [one, none] : [none, one]), none);
        return undefined;
      }
      case 'close':
        this.#zxids.push((await connection.ask('close')).zxid);
        session.connection = undefined;
        return { type: 'closed' };
    }
  }

  async #restoreChildWatches({ connection, childWatches }: ClientSession): Promise<void> {
    const paths = [...childWatches].map((directory) => this.#path(parsePath(directory)));
    const since = long(this.#zxids.at(-1)!);
    await connection?.ask('setWatches', since, int(0), int(0), int(paths.length), ...paths);
  }

  #noteWatch({ existWatches }: ClientSession, path: api.Path, existed: boolean): void {
    if (existed) existWatches.delete(znodeText(path));
    else existWatches.add(znodeText(path));
  }

  async #read(
    connection: ZooKeeperConnection,
    request: api.Exists | api.GetData | api.GetChildren,
  ): Promise<EventData> {
    const path = 'path' in request ? request.path : parsePath(request.directory);
    const { error, body } = await connection.ask(
      request.type,
      this.#path(path),
      bool(request.watch),
    );
    if (error !== undefined) return { type: error, path };
    if (request.type === 'getChildren') {
      const paths = body.texts().map((name) => parsePath(`${request.directory}/${name}`));
      return { type: 'children', paths };
    }
    if (request.type === 'exists') return { type: 'stat', path, ...this.#stat(body).shown };
    const data = body.text();
    const { zxid, shown } = this.#stat(body);
    return { type: 'data', path, data, zxid, ...shown };
  }

  async #multi(connection: ZooKeeperConnection, { operations }: api.Multi): Promise<EventData> {
    const fields = operations.flatMap((operation) => [
      ...[int(zooKeeperOpcodes[operation.type]), bool(false), int(-1)],
      ...this.#fields(operation),
    ]);
    const reply = await connection.ask('multi', ...fields, int(-1), bool(true), int(-1));
    return this.#multiAnswer(operations, reply);
  }

  /** If one operation is refused, all results are errors, and those before it have the code 0. */
  #multiAnswer(operations: api.Multi['operations'], { zxid, error, body }: Reply): EventData {
    if (error !== undefined) return { type: error };
    this.#zxids.push(zxid);
    const results: EventData[] = [];
    for (const [index, operation] of operations.entries()) {
      const [opcode] = [body.int(), body.bool(), body.int()];
      if (opcode !== -1) {
        results.push(this.#result(operation, body));
        continue;
      }
      const code = body.int();
      if (code === 0) continue;
      this.#zxids.pop();
      return { type: 'multiFailed', index, error: zooKeeperError(code) };
    }
    return { type: 'multiDone', results };
  }

  #fields(operation: api.ZnodeOperation): readonly Buffer[] {
    if (operation.type === 'create') {
      const { data = '', ephemeral, sequential } = operation as Partial<api.Create>;
      const flags = int((ephemeral === true ? 1 : 0) + (sequential === true ? 2 : 0));
      return [this.#path({ ...operation, sequence: null }), text(data), ...openToAll, flags];
    }
    const { path, version = -1 } = operation;
    const { data = '' } = operation as Partial<api.SetData>;
    return [this.#path(path), ...(operation.type === 'setData' ? [text(data)] : []), int(version)];
  }

  #result(operation: api.ZnodeOperation, body: Reader): EventData {
    if (operation.type === 'create') return { type: 'created', path: this.#parse(body.text()) };
    const { type, path } = operation;
    if (type !== 'setData') return { type: type === 'delete' ? 'deleted' : 'checked', path };
    const { zxid, shown } = this.#stat(body);
    return { type: 'dataSet', path, zxid, ...shown };
  }

  /**
   * Reads a stat: the transaction that set the data, and the fields that the option `versions`
   * shows.
   */
  #stat(body: Reader): { readonly zxid: number; readonly shown: api.NodeStat } {
    const czxid = this.#zxids.indexOf(body.long());
    const mzxid = this.#zxids.indexOf(body.long());
    const [, , version, , , owner] = [
      body.long(),
      body.long(),
      body.int(),
      body.int(),
      body.int(),
      body.long(),
      body.int(),
      body.int(),
      body.long(),
    ] as const;
    const ephemeralOwner =
      owner === 0n ? null : 1 + this.#sessions.findIndex(({ id }) => id === owner);
    return {
      zxid: mzxid,
      shown: this.#hasVersions ? { version, czxid, mzxid, ephemeralOwner } : {},
    };
  }

  #path(path: api.Path): Buffer {
    const isRoot = path.directory === '' && path.name === '';
    return text(isRoot ? this.#root : `${this.#root}${znodeText(path)}`);
  }

  #parse(node: string): api.Path {
    return parsePath(node.slice(this.#root.length));
  }

  async #open(client: string, timeoutMs?: number): Promise<void> {
    const connection = await this.#connect(client, newZooKeeperSession(timeoutMs));
    if (connection === undefined) throw new Error('ZooKeeper refuses a new session.');
    this.#sessions.push({
      client,
      connection,
      id: connection.session.id,
      existWatches: new Set(),
      childWatches: new Set(),
    });
  }

  #connect(to: string, session: ZooKeeperSession) {
    const notify = ({ type, path }: Notification) => {
      const directory = path.slice(this.#root.length + 1);
      const subject = type === 'nodeChildrenChanged' ? { directory } : { path: this.#parse(path) };
      this.#received.push({ type, to, ...subject });
      const own = this.#sessions.find(({ client }) => client === to);
      if (type === 'nodeCreated') own?.existWatches.delete(`/${directory}`);
      else if (type !== 'nodeDataChanged') own?.childWatches.delete(directory);
    };
    return ZooKeeperConnection.open(this.#port, notify, session);
  }
}

function refusalMessage(type: string, request: api.Create | api.Delete | api.SetData): EventData {
  if (type === 'nodeExists') return { type };
  if (request.type !== 'create') return { type, path: request.path };
  return { type, path: { directory: request.directory, name: request.name, sequence: null } };
}
