import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type {
  ConsumerMessages,
  JetStreamApiError,
  JetStreamClient,
  JetStreamManager,
} from '@nats-io/jetstream';
import type { Msg, NatsConnection, RequestError } from '@nats-io/transport-node';
import { FaultlineError } from '../../base/errors.ts';
import { natsFix } from '../../runtime/nats-fixes.ts';
import type { Frame, Note, ShardLink } from '../../searches/cluster/shard-log.ts';

/** A job that several processes work on, over the streams of a NATS server. */
export interface Cluster {
  readonly url: string;
  readonly job: string;
  readonly shardCount: number;
}

/** A connection to the other processes of a job. */
export interface ClusterLink extends ShardLink {
  /**
   * Whether the search should wait, because too many outgoing messages are unconfirmed.
   *
   * @throws FaultlineError `FL408` if the server refuses what is sent.
   */
  readonly isBusy: () => boolean;
  /** The shards that no process works on. Undefined if the server doesn't answer. */
  readonly vacantShards: () => Promise<readonly number[] | undefined>;
  /**
   * Leaves the job once its result is known. The last process to leave deletes the job's NATS
   * stream.
   *
   * @param shards - The shards that this process and its threads have searched.
   */
  readonly finish: (shards: readonly number[]) => Promise<void>;
  /** Leaves without a result. Another process can take over the shard. */
  readonly leave: () => Promise<void>;
}

/** The codes of errors of JetStream. */
const streamNotFound = 10_059;
const wrongLastSequence = 10_071;
/** The number of unconfirmed messages at which the search waits. */
const unsentMax = 64;
/** The number of messages to read ahead. */
const readAheadMax = 64;
/**
 * The maximum number of bytes that a batch of states for another shard (a frame) needs besides its
 * packed integers.
 */
const headBytesMax = 1000;
/**
 * The errors of a message that is refused for good: the stream is full, for example, or the message
 * too large.
 */
const finalErrors = ['JetStreamApiError', 'InvalidArgumentError', 'PermissionViolationError'];
const retryMs = 500;
const heartbeatMs = 1000;
/** The timeout for an answer from the NATS server. */
const answerMsMax = 5000;

/**
 * Joins a job, and takes a shard that no process works on.
 *
 * One NATS stream keeps all control messages (notes) and batches of states (frames), so that a
 * process that replaces another one can read them again.
 *
 * @param firstShard - Shards before this one are left to others.
 * @returns Undefined if every shard has a process.
 * @throws FaultlineError `FL408` if the server can't be used.
 */
export async function connectCluster(
  { url, job, shardCount }: Cluster,
  firstShard = 0,
): Promise<ClusterLink | undefined> {
  const { connect, jetstream, jetstreamManager } = await loadClient();
  const { protocol, host, username, password } = urlOf(url);
  const run = randomUUID();
  const prefix = `faultline.${job}`;
  const stream = `faultline-${job}`;
  let connection: NatsConnection | undefined;
  let refusal: (() => Error | undefined) | undefined;
  const requireNoRefusal = () => {
    const error = refusal?.();
    if (error !== undefined) throw error;
  };
  try {
    connection = await connect({
      servers: host,
      // As in the tools of NATS, a name without a password is a token.
      ...(password === ''
        ? username !== '' && { token: decodeURIComponent(username) }
        : { user: decodeURIComponent(username), pass: decodeURIComponent(password) }),
      ...(protocol === 'tls:' && { tls: {} }),
      // Reconnect forever, because a server can take long to restart.
      maxReconnectAttempts: -1,
      reconnectTimeWait: retryMs,
    });
    refusal = firstRefusal(connection);
    const manager = await jetstreamManager(connection);
    await manager.streams.add({
      name: stream,
      subjects: [`${prefix}.notes`, `${prefix}.to.*`, `${prefix}.claims.*`, `${prefix}.left.*`],
      // A full stream refuses messages, instead of silently removing the oldest ones.
      discard: 'new',
    });
    const client = jetstream(connection);
    const place = { url, stream, prefix, run, shardCount };
    const shard = await claimShard(place, { connection, manager, client }, firstShard);
    requireNoRefusal();
    if (shard === undefined) {
      await connection.close();
      return undefined;
    }
    const read = async (subject: string) => {
      const consumer = await client.consumers.get(stream, { filter_subjects: subject });
      return consumer.consume({
        max_messages: readAheadMax,
        // Notice soon that the server was restarted.
        expires: 10 * heartbeatMs,
        idle_heartbeat: heartbeatMs,
      });
    };
    const notes = await read(`${prefix}.notes`);
    const frames = await read(`${prefix}.to.${shard}`);
    await connection.flush();
    requireNoRefusal();
    return new NatsLink(place, shard, { connection, manager, client }, { notes, frames });
  } catch (error) {
    await connection?.close();
    throw error instanceof FaultlineError ? error : unusable(url, refusal?.() ?? error);
  }
}

/**
 * Records the first error that the NATS server reports, such as a refused request. The server
 * doesn't answer such a request, so the refusal would otherwise look like a timeout, or like a
 * shard that is taken.
 */
function firstRefusal(connection: NatsConnection): () => Error | undefined {
  let first: Error | undefined;
  void (async () => {
    for await (const status of connection.status()) {
      if (status.type === 'error') first ??= status.error;
    }
  })();
  return () => first;
}

async function loadClient() {
  try {
    const [{ connect }, { jetstream, jetstreamManager }] = await Promise.all([
      import('@nats-io/transport-node'),
      import('@nats-io/jetstream'),
    ]);
    return { connect, jetstream, jetstreamManager };
  } catch (error) {
    throw new FaultlineError(
      'FL408',
      'The NATS client is not installed.',
      'run: npm install @nats-io/transport-node @nats-io/jetstream',
      { cause: error },
    );
  }
}

/**
 * Reads the address of a server.
 *
 * @throws FaultlineError `FL601` if it is invalid.
 */
export function urlOf(url: string): URL {
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  const isAddress =
    parsed !== undefined &&
    ['nats:', 'tls:'].includes(parsed.protocol) &&
    // With "/", "?" or "#" in a password, its start would be taken for the port.
    ['', '/'].includes(parsed.pathname + parsed.search + parsed.hash) &&
    [parsed.username, parsed.password].every((text) => decode(text) !== undefined);
  if (isAddress) return parsed;
  const hasSecret = url.includes('@');
  throw new FaultlineError(
    'FL601',
    `"${hasSecret ? `…${url.slice(url.lastIndexOf('@'))}` : url}" is not the address of a NATS server.`,
    `write ${url.includes(',') ? 'one server: ' : ''}nats://<host>:4222, or tls://<user>:<password>@<host>:4222.${hasSecret ? ' In a password, write "/" as %2F, "?" as %3F, "#" as %23 and "%" as %25.' : ''}`,
  );
}

/**
 * Decodes the percent escapes of a text. Undefined if it is malformed. The result has to be
 * returned, because the bundler removes a call whose result is unused.
 */
function decode(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}

/** What to do about an error of the server or the network. The first pattern that fits decides. */
const fixes: readonly (readonly [cause: RegExp, fix: string])[] = [
  [/jetstream not enabled for account/i, 'add "jetstream: enabled" to the account of the job.'],
  [/jetstream is not enabled/i, 'start it with JetStream: nats-server --jetstream.'],
  [
    /authorization/i,
    'write the user and the password, nats://<user>:<password>@<host>, or the token: nats://<token>@<host>.',
  ],
  [/support 'tls'/, 'write nats:// instead of tls://, or add certificates to the server.'],
  [/certificate/, 'name the certificate of your authority in the variable NODE_EXTRA_CA_CERTS.'],
  [
    /resources|(?:bytes|messages|limit) exceeded|no space/i,
    'make room on the server, and run the same command again.',
  ],
  [/max_payload/, 'set "max_payload: 1MB" in its configuration, or more.'],
  [/stream not found/, 'run the same command again. The search begins anew.'],
];

function unusable(url: string, cause: unknown): FaultlineError {
  const { host } = urlOf(url);
  const why = cause instanceof Error ? cause.message : String(cause);
  const problem = `The NATS server at ${host} can't be used: ${why}.`;
  const fix =
    fixes.find(([pattern]) => pattern.test(why))?.[1] ??
    natsFix(new Error(why), 'faultline.>', '$JS.API.>', '$JS.FC.>', '_INBOX.>') ??
    'start a server there (nats-server --jetstream), or correct the address.';
  return new FaultlineError('FL408', problem, fix, { cause });
}

interface Place extends Record<'url' | 'stream' | 'prefix' | 'run', string> {
  readonly shardCount: number;
}

interface Server {
  readonly connection: NatsConnection;
  readonly manager: JetStreamManager;
  readonly client: JetStreamClient;
}

/**
 * Claims the first shard that no process works on.
 *
 * A claim is a compare-and-set: the server accepts it only if no other process has claimed the
 * shard since this process last looked.
 */
async function claimShard(
  { prefix, stream, shardCount }: Place,
  { connection, manager, client }: Server,
  firstShard: number,
): Promise<number | undefined> {
  const areVacant = (shards: readonly number[]) => vacantAmong(connection, prefix, shards);
  const lastClaims = await Promise.all(
    shardsFrom(firstShard, shardCount).map(async (shard) => {
      const query = { last_by_subj: `${prefix}.claims.${shard}` };
      return [shard, (await manager.streams.getMessage(stream, query))?.seq ?? 0] as const;
    }),
  );
  const claims = new Map(lastClaims);
  let vacant = await areVacant([...claims.keys()]);
  if (vacant.some((shard) => claims.get(shard) !== 0)) {
    // A claimed shard may only look vacant: its process may have just claimed it, or may be
    // reconnecting. So wait and look again.
    await delay(3 * retryMs);
    vacant = await areVacant(vacant);
  }
  for (const shard of vacant) {
    const expect = { lastSubjectSequence: claims.get(shard)! };
    try {
      await client.publish(`${prefix}.claims.${shard}`, '', { expect });
    } catch (error) {
      if ((error as JetStreamApiError).code === wrongLastSequence) continue;
      throw error;
    }
    const callback = (error: Error | null, message: Msg) => {
      if (error === null) message.respond();
    };
    connection.subscribe(`${prefix}.works.${shard}`, { callback });
    await connection.flush();
    return shard;
  }
  return undefined;
}

function shardsFrom(first: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, shard) => shard).slice(first);
}

/**
 * The shards that no process works on. A process listens for its shard as long as it is connected.
 */
async function vacantAmong(
  connection: NatsConnection,
  prefix: string,
  shards: readonly number[],
): Promise<readonly number[]> {
  const isVacant = async (shard: number) => {
    try {
      await connection.request(`${prefix}.works.${shard}`, '', { timeout: answerMsMax });
      return false;
    } catch (error) {
      const { name } = error as Error;
      return name === 'NoRespondersError' || (error as RequestError).isNoResponders?.() === true;
    }
  };
  const areVacant = await Promise.all(shards.map(isVacant));
  return shards.filter((_, index) => areVacant[index]);
}

interface Readers {
  readonly notes: ConsumerMessages;
  readonly frames: ConsumerMessages;
}

class NatsLink implements ClusterLink {
  readonly shard: number;
  readonly shardCount: number;
  readonly run: string;
  readonly frameLengthMax: number;
  readonly #place: Place;
  readonly #server: Server;
  readonly #notes: Inbox<Note>;
  readonly #frames: Inbox<Frame>;
  /** Resolves when everything that is queued for sending has been handled. */
  #sending = Promise.resolve();
  #unconfirmed: Promise<void>[] = [];
  #unsentCount = 0;
  #sentCount = 0;
  #failure: FaultlineError | undefined;
  #isClosed = false;

  constructor(place: Place, shard: number, server: Server, { notes, frames }: Readers) {
    this.#place = place;
    this.#server = server;
    this.shard = shard;
    ({ shardCount: this.shardCount, run: this.run } = place);
    const { max_payload: bytesMax = Infinity } = server.connection.info ?? {};
    this.frameLengthMax = Math.floor((bytesMax - headBytesMax) / 4);
    const fail = (error: unknown) => this.#fail(error);
    this.#notes = new Inbox(notes, (data) => JSON.parse(textOf(data)) as Note, fail);
    this.#frames = new Inbox(frames, frameIn, fail);
    void server.connection.closed().then((error) => fail(error ?? 'the connection was closed'));
  }

  tell(note: Note): void {
    this.#enqueue(async () => {
      // Wait until the earlier batches of states are stored, so that a process that reads this
      // control message can also read them.
      await Promise.all(this.#unconfirmed);
      this.#unconfirmed = [];
      await this.#publish('notes', Buffer.from(JSON.stringify(note)));
    });
  }

  send(shard: number, frame: Frame): void {
    this.#enqueue(async () => {
      if (this.#unconfirmed.length >= readAheadMax) await Promise.all(this.#unconfirmed.splice(0));
      this.#unconfirmed.push(this.#publish(`to.${shard}`, bytesOf(frame)));
    });
  }

  nextNote(): Note | undefined {
    return this.#notes.take();
  }

  nextFrame(): Frame | undefined {
    return this.#frames.take();
  }

  async arrival(): Promise<void> {
    await Promise.race([this.#notes.arrival(), this.#frames.arrival(), delay(retryMs)]);
  }

  isBusy(): boolean {
    if (this.#failure !== undefined) throw this.#failure;
    return this.#unsentCount > unsentMax;
  }

  async vacantShards(): Promise<readonly number[] | undefined> {
    const { connection, manager } = this.#server;
    const answer = connection.flush().then(
      () => true,
      () => false,
    );
    if (!(await Promise.race([answer, delay(answerMsMax, false)]))) return undefined;
    const { stream, prefix } = this.#place;
    try {
      await manager.streams.info(stream);
    } catch (error) {
      // If the stream is gone, fail now, because the readers would wait forever.
      if ((error as JetStreamApiError).code === streamNotFound) this.#fail(error);
    }
    return vacantAmong(connection, prefix, shardsFrom(0, this.shardCount));
  }

  async finish(shards: readonly number[]): Promise<void> {
    // The result is already known, so don't wait long for a server that may be gone.
    await Promise.race([this.#markFinished(shards).catch(() => undefined), delay(answerMsMax)]);
    await this.leave();
  }

  async leave(): Promise<void> {
    this.#isClosed = true;
    await this.#server.connection.close();
  }

  /** Announces that these shards are finished, and deletes the NATS stream once all shards are. */
  async #markFinished(shards: readonly number[]): Promise<void> {
    await this.#sending;
    for (const shard of shards) await this.#publish(`left.${shard}`, Buffer.of());
    const { manager } = this.#server;
    const { stream, prefix } = this.#place;
    const options = { subjects_filter: `${prefix}.left.*` };
    const { state } = await manager.streams.info(stream, options);
    if (Object.keys(state.subjects ?? {}).length < this.shardCount) return;
    // This fails if another process has just removed the stream, which doesn't matter.
    await manager.streams.delete(stream);
  }

  #fail(error: unknown): void {
    if (!this.#isClosed) this.#failure ??= unusable(this.#place.url, error);
  }

  #enqueue(send: () => Promise<void>): void {
    this.#unsentCount += 1;
    this.#sending = this.#sending.then(send).then(
      () => {
        this.#unsentCount -= 1;
      },
      (error: unknown) => this.#fail(error),
    );
  }

  /**
   * Sends a message until the server confirms it. The server recognizes a second copy by its id,
   * but only for two minutes; after that, the readers recognize it.
   */
  async #publish(subject: string, data: Uint8Array): Promise<void> {
    this.#sentCount += 1;
    const msgID = `${this.run} ${this.#sentCount}`;
    while (!this.#isClosed) {
      try {
        await this.#server.client.publish(`${this.#place.prefix}.${subject}`, data, { msgID });
        return;
      } catch (error) {
        // Any other error means a lost connection, so try again.
        if (error instanceof Error && finalErrors.includes(error.name)) throw error;
        await delay(retryMs);
      }
    }
  }
}

/** The messages of one subject, read ahead. */
class Inbox<Message> {
  readonly #messages: Message[] = [];
  #arrived: () => void = () => undefined;
  #taken: () => void = () => undefined;

  /** @param fail - Called if no more messages can come. */
  constructor(
    source: ConsumerMessages,
    parse: (data: Uint8Array) => Message,
    fail: (error: unknown) => void,
  ) {
    this.#read(source, parse).catch(fail);
  }

  async #read(source: ConsumerMessages, parse: (data: Uint8Array) => Message): Promise<void> {
    for await (const { data } of source) {
      this.#messages.push(parse(data));
      this.#arrived();
      while (this.#messages.length >= readAheadMax) {
        await new Promise<void>((resolve) => {
          this.#taken = resolve;
        });
      }
    }
  }

  take(): Message | undefined {
    const message = this.#messages.shift();
    if (message !== undefined) this.#taken();
    return message;
  }

  async arrival(): Promise<void> {
    if (this.#messages.length > 0) return;
    await new Promise<void>((resolve) => {
      this.#arrived = resolve;
    });
  }
}

/**
 * Serializes a batch of states: the length of a JSON header, that header with all fields but
 * `words`, and then `words`.
 */
function bytesOf({ words, ...rest }: Frame): Uint8Array {
  const head = Buffer.from(JSON.stringify(rest));
  const length = Buffer.alloc(4);
  length.writeUInt32LE(head.length);
  return Buffer.concat([
    length,
    head,
    new Uint8Array(words.buffer, words.byteOffset, words.byteLength),
  ]);
}

function frameIn(data: Uint8Array): Frame {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const end = 4 + bytes.readUInt32LE();
  const rest = JSON.parse(bytes.toString('utf8', 4, end)) as Omit<Frame, 'words'>;
  // The bytes are copied because an Int32Array must start at a multiple of four.
  return { ...rest, words: new Int32Array(Uint8Array.from(bytes.subarray(end)).buffer) };
}

function textOf(data: Uint8Array): string {
  return Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString();
}
