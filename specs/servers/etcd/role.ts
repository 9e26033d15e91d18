import { alterChart, reply, role, withEvent } from '#faultline';
import { asServer, runsLate, requireShape, shape, tiesField, withTies } from '#faultline/internal';
import type { ProcessId, Received, Sent } from '#faultline';
import type { Fixed, Role, ServerChart } from '#faultline/internal';
import { assign, emit, enqueueActions, type AnyStateMachine, type EventObject } from 'xstate';
import { etcdChangeTexts, etcdMessageText, etcdRequests, leaseTtlHint } from './commands.ts';
import { defaultExpiryLagMs, reapingSentences, withLateExpiries } from './late-expiries.ts';
import { serverSentences } from './looks.ts';
import type * as api from './messages.ts';
import { server, type Context, type Lease } from './server.ts';
import {
  readForgotten,
  resultOf,
  tiesOfRanges,
  withLease,
  type LeaseTerms,
  type Store,
} from './store.ts';
import { leaseEvents, overtakes, watchEvents } from './streams.ts';
import {
  lagStimuli,
  restoresIn,
  withManyWatches,
  withRestoring,
  withSlowWatches,
  type WatchLag,
} from './watches.ts';

export type * from './messages.ts';
export { guarded, putsOrReads, putsUnlessThere, reads, unguarded } from './requests.ts';

/** What can happen to etcd in a model. */
export interface EtcdOptions {
  /**
   * Leases that exist at the start, each named after the process that owns it. Only `expiries`
   * makes them expire.
   */
  readonly leases?: readonly ProcessId[];
  /** How many of the `leases` can expire, at any moment; 0 by default. */
  readonly expiries?: number;
  /**
   * Processes that start with a lease of their name, which their client library renews. It may
   * expire at any moment, and it must once its process has crashed, or while it is paused or cut
   * off.
   */
  readonly sessions?: readonly ProcessId[];
  /**
   * The time to live of `sessions`, and of leases that are granted without one, in milliseconds; 30
   * by default.
   */
  readonly ttl?: number;
  /**
   * The time between two renewals of a lease by a client library, in milliseconds; a third of its
   * time to live by default.
   */
  readonly heartbeatMs?: number;
  /**
   * How much longer than its time to live a lease can last, in milliseconds. By default 500, after
   * a time to live of at least 2,000. For a time to live below 1,000, a quarter of it.
   */
  readonly expiryLagMs?: number;
  /**
   * How many compactions there are; 0 by default. A compaction cancels the watches that have fallen
   * behind.
   */
  readonly compactions?: number;
  /**
   * If true, a client's requests keep their order. If false, messages travel over the protocol's
   * network. By default, concurrent calls can overtake each other, as in gRPC.
   */
  readonly ordered?: boolean;
  /**
   * Whether a client's library sends a request again if a crash has lost its reply; true by
   * default, as in `etcd3`.
   */
  readonly resends?: boolean;
}

const options = shape.refined(
  shape.record(
    {
      leases: shape.optional(shape.list(shape.text)),
      expiries: shape.optional(shape.whole(0)),
      sessions: shape.optional(shape.list(shape.text)),
      ttl: shape.optional(shape.whole(1)),
      heartbeatMs: shape.optional(shape.whole(0)),
      expiryLagMs: shape.optional(shape.whole(0)),
      compactions: shape.optional(shape.whole(0)),
      ordered: shape.optional(shape.flag),
      resends: shape.optional(shape.flag),
    },
    { TTL: leaseTtlHint },
  ),
  ({ leases = [], sessions = [], expiries = 0 }: EtcdOptions) => {
    const both = leases.find((lease) => sessions.includes(lease));
    if (both !== undefined) {
      return { problem: `"${both}" in "leases" and in "sessions"`, fix: 'list it only once.' };
    }
    if (expiries === 0 || leases.length > 0) return undefined;
    return {
      problem: '"expiries", but without "leases"',
      fix: 'leave it out: sessions and granted leases expire by their time to live.',
    };
  },
);

/**
 * etcd, as a role of your protocol. Its processes send it a `txn`, a `watch`, or a request for a
 * lease. Its data survives a crash. `Value` is the type of the stored values, as properties see
 * them: `etcd<string>()`.
 *
 * @throws FaultlineError `FL108` for an unknown or invalid option.
 *
 * @example
 * defineProtocol({
 *   id: 'workers',
 *   title: 'Workers with leases in etcd',
 *   roles: () => ({
 *     etcd: etcd({ leases: ['worker1', 'worker2'], expiries: 1 }),
 *     worker: role(worker, { count: 2 }),
 *   }),
 * });
 */
export function etcd<Value = number>(given?: EtcdOptions): Role<EtcdChart<Fixed<Value>>, undefined>;
/** etcd with numbers as values. `ReturnType<typeof etcd>` takes this last signature. */
export function etcd(given?: EtcdOptions): Role<EtcdChart<number>, undefined>;
export function etcd(given: EtcdOptions = {}): Role {
  requireShape('etcd() is called', given, options);
  const { leases = [], expiries = 0, sessions = [], ttl = 30, compactions = 0 } = given;
  const { ordered = true } = given;
  const terms = { leases, sessions, ttl, ordered };
  const chart = withLeaseTerms(withManyWatches(sortingBy('key', server, true)), terms);
  const expiring = leases.map((lease) => ({ type: 'expire', lease }) as const);
  const expiryLagMs = (ttlMs: number) => given.expiryLagMs ?? defaultExpiryLagMs(ttlMs);
  const declared = role(compactions > 0 ? withSlowWatches(chart) : chart, {
    input: { leases: [...leases, ...sessions], expiries, compactions, progress: 0 },
    stimuli:
      compactions > 0
        ? ({ context }) => [...expiring, 'compact', ...lagStimuli(context)]
        : expiring,
    // In `faultline run` and in older traces, watches survive a restart.
    durable: ['store', 'watchers', 'expiriesLeft', 'compactionsLeft'],
    failures: ['expire', 'session *', ...(compactions > 0 ? ['fallBehind'] : [])],
    ghostFields: [tiesField],
    awaits: {
      'session *': ({ context: { store }, timer }) => {
        const lease = timer.slice('session '.length);
        const terms = store.leases[lease];
        return [(terms === true ? undefined : terms?.keptBy) ?? lease];
      },
    },
    suspectsPaused: true,
    heartbeatMs: given.heartbeatMs,
  });
  return asServer(declared, {
    isOrdered: ordered,
    ...(given.ordered === undefined && {
      overtakes,
      earlier: { beforeConnections: { chart: server, durable: [] } },
    }),
    recoveryTimers: compactions > 0 ? ['catchUp'] : [],
    chartBeforeLag: (own: typeof server) =>
      alterChart(sortingBy('key', own), {
        states: { serving: { on: { fallBehind: { guard: () => false } } } },
      }),
    earlierChart: (own: typeof server) => sortingBy('createRevision', own),
    expiryLagMs,
    withoutIdealizations: (own, { timeouts, tick = 1 }) => {
      if (timeouts !== 'timed' || given.expiryLagMs === 0) return {};
      const lagOf = ({ store }: Context, lease: api.LeaseId) =>
        tick * Math.ceil(expiryLagMs(termsOf(store, lease, terms)?.ttl ?? ttl) / tick);
      return withLateExpiries(own, lagOf);
    },
    withRestarts: (own) => ({ chart: withClosedStreams(own.chart, terms) }),
    lateRequests: {
      types: ['txn', 'leaseGrant', 'leaseKeepAlive', 'leaseRevoke'],
      events: watchEvents,
    },
    connection: {
      repeatsRequests: given.resends ?? true,
      keys: ['watchers'],
      resends: restoresIn,
      withRestoring,
      watchEvents,
      expiryEvents: ['leaseExpired'],
    },
    streams: [watchEvents, leaseEvents],
    history: { path: ['store', 'history'], readForgotten },
    requests: etcdRequests,
    messageText: etcdMessageText,
    changeTexts: etcdChangeTexts,
    sentences: {
      expire: serverSentences.expire,
      compact: serverSentences.compact,
      fallBehind: ({ event }: Step<WatchLag>) =>
        `${event.watcher}'s watch ${event.watch} falls behind`,
      catchUp: () => 'the slow watches catch up',
      'lease *': ({ event }: Step) => `${event.type} expires`,
      'session *': ({ event }: Step) => `${event.type} expires`,
      ...reapingSentences,
    },
    options: given,
    asymmetricOptions: {
      sessions: {
        because: "and symmetry can't rename the timer of a lease",
        fix: `move these names from "sessions" to "leases", and ${setExpiries}`,
      },
    },
    asymmetricRequests: {
      leaseGrant: {
        because: `The lease is named after a process and has a time to live ("ttl"), and symmetry can't rename its timer`,
        fix: `don't send "leaseGrant": list the processes in the option "leases" of etcd(), and ${setExpiries}`,
      },
    },
  });
}

const setExpiries = 'set "expiries" to the number of leases that may expire';

type EtcdChart<Value> = ServerChart<
  typeof server,
  Omit<Context, 'store'> & { readonly store: Store<Value> },
  Sent<api.EtcdResponse<Value> | api.WatchProgress> | api.Observation
>;

/**
 * A server with an order for the ranges that name none. Keys of one transaction have the same
 * create revision, so they tie.
 */
const sortingBy = (order: 'key' | 'createRevision', chart: typeof server, hasTies = false) =>
  chart.provide({
    actions: {
      answer: reply(({ context: { store } }, txn: api.Txn) => {
        const sorted = (operations: readonly api.Operation[]) =>
          operations.map((one) =>
            one.kind === 'range'
              ? { ...one, sortBy: one.sortBy ?? (one.only ? 'createRevision' : order) }
              : one,
          );
        const ordered = { ...txn, success: sorted(txn.success), failure: sorted(txn.failure) };
        const result = resultOf(store, ordered);
        const ties = hasTies ? tiesOfRanges(store, ordered, result) : [];
        return withTies({ type: 'txnResponse', call: txn.call, ...result } as const, ties);
      }),
    },
  });

interface Step<Event = EventObject> {
  readonly context: Context;
  readonly event: Event;
}

type LeaseOptions = Required<Pick<EtcdOptions, 'leases' | 'sessions' | 'ttl' | 'ordered'>>;

/** Undefined for one of the initial `leases`, which has no timer. */
function termsOf(
  store: Store,
  lease: api.LeaseId,
  { leases, sessions, ttl }: LeaseOptions,
): LeaseTerms | undefined {
  const terms = store.leases[lease];
  if (terms !== true) return terms;
  if (sessions.includes(lease)) return { ttl, keptBy: lease };
  return leases.includes(lease) ? undefined : { ttl };
}

/**
 * A server whose clients can restart. Their watches and their streams of keep-alives end with their
 * connection.
 */
function withClosedStreams(chart: AnyStateMachine, options: LeaseOptions): AnyStateMachine {
  const forgetClient = assign(({ context, event: { from } }: Step<Received<EventObject>>) => {
    const { [from]: _closed, ...watchers } = context.watchers;
    const leases = Object.entries(context.store.leases).map(([lease, stored]) => {
      const terms = termsOf(context.store, lease, options);
      return [lease, terms?.keptBy === from ? { ...terms, isAbandoned: true } : stored] as const;
    });
    return { watchers, store: { ...context.store, leases: Object.fromEntries(leases) } };
  });
  return alterChart(chart, {
    states: { serving: { on: { connectionClosed: { actions: forgetClient } } } },
  });
}

/**
 * A server whose clients choose the time to live of a lease, and whether their library renews it.
 */
function withLeaseTerms(chart: typeof server, options: LeaseOptions): typeof server {
  const { leases, sessions, ttl } = options;
  const timersOf = (store: Store, lease: api.LeaseId) => {
    const terms = termsOf(store, lease, options);
    if (terms === undefined) return [];
    const { keptBy, ttl: delay } = terms;
    const id = `${keptBy === undefined ? 'lease' : 'session'} ${lease}`;
    return [
      {
        event: { type: 'leaseOver', lease, ...(keptBy !== undefined && { keptBy }) } as const,
        id,
        delay,
      },
    ];
  };
  const answer = (type: string) =>
    emit(({ event: { from: to, call } }: Step<Received<api.LeaseGrant>>) => ({
      type,
      to,
      ...(call !== undefined && { call }),
    }));
  const start = withEvent('startTimer');
  const stop = withEvent('stopTimer');
  const end = withEvent('endLease');
  type Ending = Step<EventObject & Lease & { readonly keptBy?: ProcessId }>;
  // The library learns of the expiry from the reply to its next keep-alive.
  const notifyKeeper = emit(({ event }: Ending) => ({ type: 'leaseExpired', to: event.keptBy }));
  const hasKeeper = ({ context: { store }, event: { lease, keptBy } }: Ending) =>
    keptBy !== undefined && termsOf(store, lease, options)?.isAbandoned !== true;
  const provided = chart.provide({
    actions: {
      grantLease: enqueueActions(({ context, enqueue }, request) => {
        const { lease, from, ttl: chosen, keepAlive = false } = request;
        const isPlain =
          chosen === undefined && !keepAlive && ![...leases, ...sessions].includes(lease);
        const terms = {
          ttl: chosen ?? ttl,
          ...(keepAlive && { keptBy: from }),
          ...(keepAlive && options.ordered && runsLate(request) && { isAbandoned: true }),
        };
        enqueue.assign({ store: withLease(context.store, lease, isPlain ? undefined : terms) });
        enqueue.emit({ type: 'granted', lease });
      }),
      startTimer: enqueueActions(({ context: { store }, enqueue }, { lease }) => {
        for (const { event, ...timer } of timersOf(store, lease)) enqueue.raise(event, timer);
      }),
      stopTimer: enqueueActions(({ context: { store }, enqueue }, { lease }) => {
        for (const { id } of timersOf(store, lease)) enqueue.cancel(id);
      }),
      startTimers: enqueueActions(({ context: { store }, enqueue }) => {
        const timers = Object.keys(store.leases).flatMap((lease) => timersOf(store, lease));
        for (const { event, ...timer } of timers) enqueue.raise(event, timer);
      }),
    },
  });
  return alterChart(provided, {
    entry: 'startTimers',
    states: {
      serving: {
        on: {
          leaseGrant: [
            {
              guard: withEvent('isNewLease'),
              actions: [withEvent('grantLease'), start, answer('leaseGranted')],
            },
            { actions: answer('leaseExists') },
          ],
          leaseKeepAlive: [
            { guard: withEvent('hasLease'), actions: [stop, start, answer('leaseKeptAlive')] },
            { actions: answer('leaseExpired') },
          ],
          leaseRevoke: [
            { guard: withEvent('hasLease'), actions: [stop, end, answer('leaseRevoked')] },
            { actions: answer('leaseExpired') },
          ],
          expire: {
            guard: withEvent('mayExpire'),
            actions: ['countExpiry', stop, end, withEvent('notifyHolder')],
          },
          leaseOver: [
            { guard: hasKeeper, actions: [end, notifyKeeper] },
            { guard: withEvent('hasKeys'), actions: [withEvent('dropLease'), 'notifyWatchers'] },
            { actions: withEvent('dropLease') },
          ],
        },
      },
    },
  });
}
