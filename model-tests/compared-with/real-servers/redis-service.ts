import type { EventData } from '#faultline/internal';
import { Redis } from 'ioredis';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type {
  CompareAndDelete,
  CompareAndExpire,
  Set as SetKey,
  Token,
} from '../../../specs/redis-lock/spec.ts';
import type {
  RedisArgs,
  RedisCommand,
  RedisEval,
  RedisExec,
} from '../../../specs/servers/redis/role.ts';
import type { RealService, ServiceStep } from './lockstep.ts';
import { freePorts, ServerProcess, temporaryFolder } from './server-process.ts';

type Request = SetKey | CompareAndDelete | CompareAndExpire;
type AnyRequest = Request | RedisCommand | RedisExec | RedisEval;

/**
 * The scripts of the lock. `KEYS` are the lock and the counter of fencing tokens; `ARGV` is the
 * client's token.
 */
const scripts: Readonly<Record<Request['type'], string>> = {
  set: `if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
    return redis.call('INCR', KEYS[2])
  end
  return 0`,
  compareAndDelete: `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end
  return 0`,
  compareAndExpire: `if redis.call('GET', KEYS[1]) == ARGV[1] then
    return redis.call('PEXPIRE', KEYS[1], ARGV[2])
  end
  return 0`,
};

/** The time to live of a lock for which the request has none. The test decides when it expires. */
export const redisTtlMs = 3_600_000;

const run = promisify(execFile);

/**
 * The Redis that `install.sh` gets from conda-forge. It is newer than Debian's, and the role
 * follows the newest.
 */
const newerRedis = fileURLToPath(
  new URL('../../user-code/database-drivers/node_modules/.redis/bin/redis-server', import.meta.url),
);

/**
 * A Redis server that writes every change to its disk before it replies, as the server of the
 * specs.
 */
export class RedisService implements RealService {
  readonly sent: EventData[] = [];
  readonly port: number;
  readonly #folder = temporaryFolder();
  readonly #process: ServerProcess;

  readonly #connections = new Map<string, Redis>();
  readonly #scripts: Readonly<Record<string, string>>;
  /** The time to live that the lock was last given. */
  #lockMs = redisTtlMs;

  private constructor(
    port: number,
    ownScripts: Readonly<Record<string, string>>,
    isPersistent: boolean,
  ) {
    this.#scripts = ownScripts;
    this.port = port;
    this.#process = new ServerProcess({
      command: existsSync(newerRedis) ? newerRedis : 'redis-server',
      args: [
        ...['--port', String(port), '--bind', '127.0.0.1', '--dir', this.#folder.path],
        ...(isPersistent ? ['--appendonly', 'yes', '--appendfsync', 'always', '--save', ''] : []),
        ...['--repl-diskless-sync-delay', '0'],
      ],
      ping: () => run('redis-cli', ['-e', '-p', String(port), 'PING']),
    });
  }

  /**
   * Starts a server without data, with the Lua of the scripts that `eval` names. Unless it is
   * `persistent`, it has Redis's default settings.
   */
  static async start(
    ownScripts: Readonly<Record<string, string>> = {},
    { persistent = true } = {},
  ): Promise<RedisService> {
    const [port = 0] = await freePorts(1);
    const service = new RedisService(port, ownScripts, persistent);
    await service.start();
    return service;
  }

  async take(step: ServiceStep): Promise<void> {
    if (step.kind === 'timeout') return this.#expire(redisKeyOf(step.timer));
    if (step.kind !== 'deliver') throw new Error(`Redis has no ${step.kind}.`);
    const answer = await this.#answer(this.#connection(step.from), step.message as AnyRequest);
    if (answer !== undefined) this.sent.push({ ...answer, to: step.from });
  }

  /** The milliseconds that a key has left; negative if it doesn't expire, or doesn't exist. */
  async leftMs(key: string): Promise<number> {
    return this.#connection('test').pttl(key);
  }

  /** Closes the connection of a client, as its crash does. Its next request opens another one. */
  async disconnect(client: string): Promise<void> {
    this.#connections.get(client)?.disconnect();
    this.#connections.delete(client);
    const isOpen = async () =>
      String(await this.#connection('test').client('LIST')).includes(`name=${client} `);
    while (await isOpen());
  }

  /** Whether this is Redis 7.2 or later. */
  async isAtLeast72(): Promise<boolean> {
    const info = await this.#connection('test').info('server');
    return /redis_version:(\S+)/.exec(info)![1]!.localeCompare('7.2', 'en', { numeric: true }) >= 0;
  }

  /** Becomes a replica of another server. */
  async follow(primary: RedisService): Promise<void> {
    await this.#connection('test').call('REPLICAOF', '127.0.0.1', primary.port);
  }

  /**
   * Waits until this replica has all writes of its primary. Then it stops replicating, and accepts
   * writes itself.
   */
  async leave(primary: RedisService): Promise<void> {
    const own = this.#connection('test');
    const other = primary.#connection('test');
    const marker = String(await other.incr('replicated'));
    while ((await own.get('replicated').catch(() => null)) !== marker);
    await own.call('REPLICAOF', 'NO', 'ONE');
    await own.del('replicated');
    this.#lockMs = primary.#lockMs;
  }

  /** The number of clients that wait in a blocking command. */
  async blockedCount(): Promise<number> {
    return Number(
      /blocked_clients:(\d+)/.exec(await this.#connection('test').info('clients'))?.[1],
    );
  }

  /** Ends the blocking command of a client as its timeout would. */
  async timeOut(client: string): Promise<void> {
    const clients = String(await this.#connection('test').call('CLIENT', 'LIST'));
    const id = new RegExp(`^id=(\\d+) .* name=${client} `, 'm').exec(clients)![1]!;
    await this.#connection('test').call('CLIENT', 'UNBLOCK', id, 'TIMEOUT');
  }

  /** Deletes all keys, and forgets all watches. */
  async clear(): Promise<void> {
    for (const connection of this.#connections.values()) await connection.unwatch();
    await this.#connection('test').flushall();
  }

  async #answer(connection: Redis, request: AnyRequest): Promise<EventData | undefined> {
    const execute = ([name, ...args]: RedisArgs) => connection.call(String(name), ...args);
    const reply = (value: unknown) => ({
      type: 'reply',
      ...('call' in request && { call: request.call }),
      value,
    });
    switch (request.type) {
      case 'command':
        return reply(await execute(request.args));
      case 'exec': {
        await execute(['MULTI']);
        for (const args of request.commands) await execute(args);
        const results = (await execute(['EXEC'])) as readonly unknown[] | null;
        const error = results?.find((result) => result instanceof Error);
        if (error !== undefined) throw error;
        return reply(results);
      }
      case 'eval':
        return reply(
          await execute([
            'EVAL',
            this.#scripts[request.script]!,
            request.keys?.length ?? 0,
            ...(request.keys ?? []),
            ...(request.args ?? []),
          ]),
        );
      default: {
        const { type, token } = request;
        const isKept = type === 'compareAndExpire';
        const px =
          ('px' in request ? request.px : undefined) ?? (isKept ? this.#lockMs : redisTtlMs);
        const result = Number(
          await execute(['EVAL', scripts[type], 2, 'lock', 'fence', textOf(token), px]),
        );
        if (result !== 0) this.#lockMs = px;
        return answerTo(type, token, result);
      }
    }
  }

  /** Each client has a connection of its own, because a watch belongs to one. */
  #connection(client: string): Redis {
    const known = this.#connections.get(client);
    if (known !== undefined) return known;
    const connection = new Redis({
      host: '127.0.0.1',
      port: this.port,
      connectionName: client,
      retryStrategy: () => null,
    });
    connection.on('error', () => undefined);
    this.#connections.set(client, connection);
    return connection;
  }

  comparable(message: EventData): EventData {
    return message;
  }

  async kill(): Promise<void> {
    for (const connection of this.#connections.values()) connection.disconnect();
    this.#connections.clear();
    await this.#process.kill();
  }

  async start(): Promise<void> {
    await this.#process.start();
  }

  async stop(): Promise<void> {
    await this.kill();
    this.#folder.remove();
  }

  /** Lets a key expire. */
  async #expire(key: string): Promise<void> {
    await this.#connection('test').pexpire(key, 1);
    while ((await this.#connection('test').exists(key)) !== 0);
  }
}

/** The key whose expiry a timer of the model stands for. */
export function redisKeyOf(timer: string): string {
  return /^ttl\d* (.*)/.exec(timer)?.[1] ?? 'lock';
}

function textOf({ client, attempt }: Token): string {
  return `${client} ${attempt}`;
}

/** The name in the specs for this result of a script. The result of a deletion is ignored. */
function answerTo(type: Request['type'], token: Token, result: number): EventData | undefined {
  switch (type) {
    case 'set':
      return result === 0 ? { type: 'nil', token } : { type: 'ok', token, fence: result };
    case 'compareAndDelete':
      return undefined;
    case 'compareAndExpire':
      return { type: result === 0 ? 'notExtended' : 'extended', token };
  }
}
