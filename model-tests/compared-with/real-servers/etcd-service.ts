import type * as etcd from '../../../specs/servers/etcd/messages.ts';
import type { EventData } from '#faultline/internal';
import { EtcdServer, keyText } from './etcd-server.ts';
import type { RealService, ServiceStep } from './lockstep.ts';

/** A key and its value in the JSON of etcd. */
interface JsonKeyValue {
  readonly key: string;
  readonly value?: string;
  readonly create_revision: string;
  readonly mod_revision: string;
  readonly version: string;
  readonly lease?: string;
}

interface JsonEvent {
  readonly type?: 'DELETE';
  readonly kv: JsonKeyValue;
  readonly prev_kv?: JsonKeyValue;
}

interface TxnReply {
  readonly header: { readonly revision: string };
  readonly succeeded?: boolean;
  readonly responses?: readonly {
    readonly response_range?: { readonly kvs?: readonly JsonKeyValue[] };
    readonly response_put?: { readonly prev_kv?: JsonKeyValue };
    readonly response_delete_range?: { readonly prev_kvs?: readonly JsonKeyValue[] };
  }[];
}

interface WatchReply {
  readonly created?: boolean;
  readonly canceled?: boolean;
  readonly compact_revision?: string;
  readonly events?: readonly JsonEvent[];
}

/** The time to live of a lease for which the request has none. The test decides when it expires. */
export const etcdTtlMs = 3_600_000;

type WatchRequest = Extract<etcd.EtcdRequest, { type: 'watch' }>;

/** An open watch, and how to close it. */
interface OpenWatch {
  readonly to: string;
  readonly request: WatchRequest;
  readonly connection: AbortController;
}

/** etcd as the server of the specs: it takes their requests, and answers in their messages. */
export class EtcdService implements RealService {
  readonly sent: EventData[] = [];
  readonly #server: EtcdServer;
  /** The leases by number, counted from 1. */
  readonly #leases: etcd.LeaseId[] = [];
  /** The client that has asked for each lease. */
  readonly #keepers = new Map<etcd.LeaseId, string>();
  readonly #watches = new Map<string, OpenWatch>();

  readonly #hasOneWatchEach: boolean;

  private constructor(server: EtcdServer, hasOneWatchEach: boolean) {
    this.#hasOneWatchEach = hasOneWatchEach;
    this.#server = server;
  }

  /**
   * Starts a server on which these leases exist.
   *
   * @param hasOneWatchEach - Whether a client closes its watch when it opens another one, as those
   *   of the recipes do.
   */
  static async start(
    leases: readonly etcd.LeaseId[],
    hasOneWatchEach = true,
  ): Promise<EtcdService> {
    const service = new EtcdService(await EtcdServer.start(), hasOneWatchEach);
    for (const lease of leases) await service.#grant(lease);
    return service;
  }

  async take(step: ServiceStep): Promise<void> {
    switch (step.kind) {
      case 'deliver':
        return this.#answer(step.from, step.message as etcd.EtcdRequest);
      // A lease expires: `lease client1`.
      case 'timeout': {
        const [kind, lease = ''] = step.timer.split(' ');
        await this.#revoke(lease);
        if (kind === 'lease') return;
        return this.#answer(this.#keepers.get(lease) ?? lease, { type: 'leaseKeepAlive', lease });
      }
      case 'stimulus': {
        const { type, lease } = step.event;
        if (type === 'compact') return this.#compact();
        await this.#revoke(String(lease));
        // The holder notices at its next keep-alive.
        return this.#answer(String(lease), { type: 'leaseKeepAlive', lease: String(lease) });
      }
    }
  }

  /** A real etcd doesn't know whether a key was written as `['a', 'b']` or as `['a/b']`. */
  comparable(message: EventData): EventData {
    return JSON.parse(JSON.stringify(message), (name, given: unknown) =>
      name === 'key' ? (given as etcd.Key).join('/') : given,
    ) as EventData;
  }

  async kill(): Promise<void> {
    await this.#server.kill();
  }

  /** Like the client library, it opens the watches again after the last revision. */
  async start(): Promise<void> {
    await this.#server.start();
    const next = (await this.#revision()) + 1;
    for (const { to, request } of [...this.#watches.values()]) {
      await this.#watch(to, {
        ...request,
        startRevision: Math.max(next, request.startRevision ?? 0),
      });
    }
  }

  /** The time to live that a lease was granted, in milliseconds. */
  async grantedMs(lease: etcd.LeaseId): Promise<number> {
    const reply = await this.#server.call('lease/timetolive', { ID: this.#numberOf(lease) });
    return 1000 * Number(reply.grantedTTL);
  }

  async stop(): Promise<void> {
    for (const { connection } of this.#watches.values()) connection.abort();
    await this.#server.stop();
  }

  async #answer(to: string, request: etcd.EtcdRequest): Promise<void> {
    const answer = (type: string) => {
      const call = 'call' in request && { call: request.call };
      this.sent.push({ type, to, ...call });
    };
    switch (request.type) {
      case 'txn':
        return void this.sent.push({ ...(await this.#execute(request)), to });
      case 'watch':
        return this.#watch(to, request);
      case 'watchCancel':
        return this.#close(to, request.watch);
      case 'leaseGrant':
        if (!(await this.#grant(request.lease, request.ttl))) return answer('leaseExists');
        this.#keepers.set(request.lease, to);
        return answer('leaseGranted');
      case 'leaseKeepAlive': {
        const { result } = await this.#server.call('lease/keepalive', {
          ID: this.#numberOf(request.lease),
        });
        return answer('TTL' in (result as object) ? 'leaseKeptAlive' : 'leaseExpired');
      }
      case 'leaseRevoke':
        return answer((await this.#revoke(request.lease)) ? 'leaseRevoked' : 'leaseExpired');
    }
  }

  async #execute({ call, compare, success, failure }: etcd.Txn): Promise<EventData> {
    try {
      const reply = (await this.#server.call('kv/txn', {
        compare: compare.map((one) => this.#comparison(one)),
        success: success.map((one) => this.#operation(one)),
        failure: failure.map((one) => this.#operation(one)),
      })) as unknown as TxnReply;
      return {
        type: 'txnResponse',
        call,
        succeeded: reply.succeeded ?? false,
        revision: Number(reply.header.revision),
        found: (reply.responses ?? []).map((response) => {
          const {
            response_range: range,
            response_put: put,
            response_delete_range: deletion,
          } = response;
          const found = range?.kvs ?? deletion?.prev_kvs ?? (put?.prev_kv ? [put.prev_kv] : []);
          return found.map((one) => this.#keyValue(one));
        }),
      };
    } catch (error) {
      if (!isLeaseMissing(error)) throw error;
      return { type: 'leaseNotFound', call };
    }
  }

  #comparison(compare: etcd.Compare<unknown>): object {
    const results = { '=': 'EQUAL', '!=': 'NOT_EQUAL', '<': 'LESS', '>': 'GREATER' };
    const about = { ...rangeFor(compare), result: results[compare.result ?? '='] };
    if ('value' in compare) return { ...about, target: 'VALUE', value: valueText(compare.value) };
    if ('lease' in compare)
      return { ...about, target: 'LEASE', lease: this.#numberOf(compare.lease) };
    if ('version' in compare) return { ...about, target: 'VERSION', version: compare.version };
    if ('modRevision' in compare)
      return { ...about, target: 'MOD', mod_revision: compare.modRevision };
    return { ...about, target: 'CREATE', create_revision: compare.createRevision };
  }

  #operation(operation: etcd.Operation): object {
    switch (operation.kind) {
      case 'put': {
        const { key, value, lease = null, prevKv } = operation;
        return {
          request_put: {
            key: pathText(key),
            value: valueText(value),
            lease: this.#numberOf(lease),
            prev_kv: prevKv,
          },
        };
      }
      case 'delete':
        return { request_delete_range: { ...rangeFor(operation), prev_kv: operation.prevKv } };
      case 'range': {
        const { only, descending = only === 'last' } = operation;
        const { sortBy = only ? 'createRevision' : 'key' } = operation;
        return {
          request_range: {
            ...rangeFor(operation),
            limit: only === undefined ? operation.limit : 1,
            sort_target: sortBy.replace('Revision', '').toUpperCase(),
            sort_order: descending ? 'DESCEND' : 'ASCEND',
            min_create_revision: operation.minCreateRevision,
            max_create_revision: operation.maxCreateRevision,
            min_mod_revision: operation.minModRevision,
            max_mod_revision: operation.maxModRevision,
          },
        };
      }
    }
  }

  /** Opens a watch. Its replies arrive as long as it is open. */
  async #watch(to: string, request: WatchRequest): Promise<void> {
    const { watch = 0, startRevision, only } = request;
    this.#close(to, watch);
    const connection = new AbortController();
    this.#watches.set(this.#nameOf(to, watch), { to, request, connection });
    const filters = only === undefined ? [] : [only === 'put' ? 'NODELETE' : 'NOPUT'];
    const replies = this.#server.stream(
      'watch',
      {
        create_request: {
          ...rangeFor(request),
          start_revision: startRevision,
          prev_kv: true,
          filters,
        },
      },
      connection.signal,
    );
    await replies.next();
    void this.#forward(to, request, replies as AsyncIterable<WatchReply>);
  }

  #close(to: string, watch: number): void {
    this.#watches.get(this.#nameOf(to, watch))?.connection.abort();
    this.#watches.delete(this.#nameOf(to, watch));
  }

  #nameOf(to: string, watch: number): string {
    return this.#hasOneWatchEach ? to : `${to} ${watch}`;
  }

  async #forward(
    to: string,
    { watch = 0 }: WatchRequest,
    replies: AsyncIterable<WatchReply>,
  ): Promise<void> {
    for await (const { canceled = false, compact_revision, events = [] } of replies) {
      if (canceled) {
        const compactRevision = Number(compact_revision);
        this.#watches.delete(this.#nameOf(to, watch));
        this.sent.push({ type: 'watchCanceled', to, watch, compactRevision });
      }
      // One reply can contain several revisions.
      for (const revision of new Set(events.map(({ kv }) => Number(kv.mod_revision)))) {
        const same = events.filter(({ kv }) => Number(kv.mod_revision) === revision);
        const changes = same.map((event) => this.#change(event));
        this.sent.push({ type: 'watchResponse', to, watch, revision, changes });
      }
    }
  }

  #change({ type, kv, prev_kv }: JsonEvent): etcd.Change {
    const previous = prev_kv === undefined ? null : this.#keyValue(prev_kv);
    return type === 'DELETE'
      ? { kind: 'delete', key: pathOf(kv.key), previous }
      : { kind: 'put', keyValue: this.#keyValue(kv), previous };
  }

  #keyValue(one: JsonKeyValue): etcd.KeyValue {
    const text = Buffer.from(one.value ?? '', 'base64').toString();
    return {
      key: pathOf(one.key),
      // The tests write no string that is also JSON.
      value: (/^[-\d[{]/.test(text) ? JSON.parse(text) : text) as number,
      createRevision: Number(one.create_revision),
      modRevision: Number(one.mod_revision),
      version: Number(one.version),
      lease: one.lease === undefined ? null : (this.#leases[Number(one.lease) - 1] ?? null),
    };
  }

  /** False if the lease exists already. */
  async #grant(lease: etcd.LeaseId, ttlMs = etcdTtlMs): Promise<boolean> {
    try {
      await this.#server.call('lease/grant', { ID: this.#numberOf(lease), TTL: ttlMs / 1000 });
      return true;
    } catch (error) {
      if (!String(error).includes('lease already exists')) throw error;
      return false;
    }
  }

  /** Ends a lease, which is also what etcd does when it expires. False if there is none. */
  async #revoke(lease: etcd.LeaseId): Promise<boolean> {
    try {
      await this.#server.call('lease/revoke', { ID: this.#numberOf(lease) });
      return true;
    } catch (error) {
      if (!isLeaseMissing(error)) throw error;
      return false;
    }
  }

  async #compact(): Promise<void> {
    await this.#server.awaitWatchers();
    await this.#server.call('kv/compaction', { revision: await this.#revision() });
  }

  async #revision(): Promise<number> {
    const { header } = await this.#server.call('kv/range', { key: keyText('none') });
    return Number((header as TxnReply['header']).revision);
  }

  #numberOf(lease: etcd.LeaseId | null): number {
    if (lease === null) return 0;
    if (!this.#leases.includes(lease)) this.#leases.push(lease);
    return this.#leases.indexOf(lease) + 1;
  }
}

function valueText(value: unknown): string {
  return keyText(typeof value === 'string' ? value : JSON.stringify(value));
}

/** A path as a key: `lock/client1`. */
function pathText(path: etcd.Key): string {
  return keyText(path.join('/'));
}

function pathOf(text: string): etcd.Key {
  return Buffer.from(text, 'base64').toString().split('/');
}

/**
 * A key, or a path and all keys below it. `0` is the character after `/`. The range of `a` would
 * also contain `a-2`, so the tests have no such key beside a path that they use in `under`.
 */
function rangeFor(range: etcd.KeyRange): object {
  if ('key' in range) return { key: pathText(range.key) };
  // With the usual end "\0", etcd overlooks that a list puts a key and deletes it.
  if (range.under.length === 0) return { key: keyText('\0'), range_end: keyText('\u{10FFFF}') };
  return { key: pathText(range.under), range_end: keyText(`${range.under.join('/')}0`) };
}

function isLeaseMissing(error: unknown): boolean {
  return error instanceof Error && error.message.includes('requested lease not found');
}
