import { defineProtocol, integer, linearizable, role, send, weak, withEvent } from '#faultline';
import type { ProcessId, Received, Sent, ValuesOf, ViewOf } from '#faultline';
import type { SequentialObject } from '#faultline/internal';
import { emit, setup } from 'xstate';
import type * as api from '../servers/etcd/messages.ts';
import { serverOf, nextCall, reads, type Calling } from '../servers/etcd/requests.ts';
import {
  execute,
  isLive,
  lacksLease,
  newStore,
  resultOf,
  withLease,
  withoutLease,
} from '../servers/etcd/store.ts';
import type { Result, Store } from '../servers/etcd/store.ts';
import { alarmEffects, type Counted } from '../leader-lease/alarms.ts';
import { connectionNote } from '../helpers/sessions.ts';
import { looks, sentences } from './lab/looks.ts';
import { mutations } from './mutations.ts';
import { restartable, type Changing } from './server.ts';

/** Under this path are two keys that are always written together. */
const pair: api.Key = ['pair'];

/** Observed: a client requests a transaction. */
type Called = { readonly type: 'called'; readonly txn: api.Txn };
/** Observed: a client has received the result; `null` if its lease was gone. */
type Answered = { readonly type: 'answered'; readonly result: Result | null };

interface Writer {
  readonly server: ProcessId;
  /** The lease to which the keys are attached. */
  readonly lease: api.LeaseId;
  /** The value it writes. */
  readonly value: number;
  /** How many transactions it requests. */
  readonly requests: number;
}

/**
 * A client that creates two keys at once, or reads them if they exist, one transaction after
 * another.
 *
 * Source: etcd 2024, "KV API guarantees".
 */
const client = setup({
  types: {
    input: {} as Writer,
    context: {} as Calling & Writer,
    events: {} as { type: 'put' | 'get' } | Received<api.TxnResponse | api.LeaseNotFound>,
    emitted: {} as Sent<api.Txn> | Called | Answered,
  },
  guards: { hasRequestsLeft: ({ context }) => context.calls < context.requests },
  actions: {
    nextCall,
    sendTxn: send(serverOf, (_, txn: api.Txn) => txn),
    observeCalled: emit((_, txn: api.Txn) => ({ type: 'called', txn })),
    observeAnswered: emit((_, { succeeded, revision, found }: api.TxnResponse) => {
      return { type: 'answered', result: { succeeded, revision, found } };
    }),
    observeRefused: emit({ type: 'answered', result: null }),
  },
}).createMachine({
  id: 'client',
  context: ({ input }) => ({ ...input, calls: 0 }),
  initial: 'idle',
  states: {
    idle: {
      on: {
        put: {
          guard: 'hasRequestsLeft',
          target: 'waiting',
          actions: [
            'nextCall',
            { type: 'observeCalled', params: ({ context }) => putsBoth(context) },
            { type: 'sendTxn', params: ({ context }) => putsBoth(context) },
          ],
        },
        get: {
          guard: 'hasRequestsLeft',
          target: 'waiting',
          actions: [
            'nextCall',
            { type: 'observeCalled', params: ({ context }) => reads(context.calls, pair) },
            { type: 'sendTxn', params: ({ context }) => reads(context.calls, pair) },
          ],
        },
      },
    },
    waiting: {
      on: {
        txnResponse: { target: 'idle', actions: withEvent('observeAnswered') },
        leaseNotFound: { target: 'idle', actions: 'observeRefused' },
      },
    },
  },
});

/** A transaction that tries to create both keys if they exist. */
function putsBoth({ calls, value, lease }: Calling & Writer): api.Txn {
  const left = [...pair, 'left'];
  const put = (key: api.Key): api.Operation => ({ kind: 'put', key, value, lease });
  return {
    ...reads(calls, pair),
    compare: [{ key: left, createRevision: 0 }],
    success: [put(left), put([...pair, 'right'])],
    failure: reads(calls, pair).success,
  };
}

/**
 * A client that keeps a lease alive for a while. Its own clock tells it how long the lease is valid
 * at least, even if messages are late.
 *
 * Source: etcd 2024, "etcd API", "Lease API".
 * Left out: a new lease after a lost one.
 */
const keeper = setup({
  types: {
    input: {} as { readonly id: api.LeaseId; readonly server: ProcessId },
    context: {} as Counted & { readonly lease: api.LeaseId; readonly server: ProcessId },
    events: {} as
      | { type: 'revoke' | 'leave' | 'deadline' }
      | Received<api.LeaseGranted | api.LeaseKeptAlive | api.LeaseRevoked | api.LeaseExpired>,
    emitted: {} as Sent<api.LeaseGrant | api.LeaseKeepAlive | api.LeaseRevoke>,
    tags: {} as 'keeping',
  },
  actions: {
    ...alarmEffects,
    grant: send(serverOf, ({ context: { lease } }) => ({ type: 'leaseGrant', lease })),
    keepAlive: send(serverOf, ({ context: { lease } }) => ({ type: 'leaseKeepAlive', lease })),
    revoke: send(serverOf, ({ context: { lease } }) => ({ type: 'leaseRevoke', lease })),
  },
  // A lease lives for three ticks. One of them is a margin for events at the same instant.
  delays: { validity: 20, keepAlivePeriod: 10 },
}).createMachine({
  id: 'keeper',
  meta: { faultline: { mainPath: ['keeping.asking', 'revoking', 'gone'] } },
  context: ({ input: { id, server } }) => ({ server, lease: id, asked: 0, leased: 0 }),
  initial: 'granting',
  states: {
    granting: { entry: ['setAlarm', 'grant'], on: { leaseGranted: 'keeping', deadline: 'lost' } },
    keeping: {
      tags: 'keeping',
      exit: ['clearAlarm', 'clearOther'],
      initial: 'resting',
      on: { deadline: 'lost', revoke: 'revoking', leave: 'gone' },
      states: {
        resting: { after: { keepAlivePeriod: 'asking' } },
        asking: {
          entry: ['nextRequest', 'setAlarm', 'keepAlive'],
          on: {
            leaseKeptAlive: { target: 'resting', actions: ['clearAlarm', 'countFromRequest'] },
            leaseExpired: '#keeper.lost',
          },
        },
      },
    },
    revoking: { entry: 'revoke', on: { leaseRevoked: 'gone', leaseExpired: 'gone' } },
    // The keeper no longer knows whether the lease is valid.
    lost: {},
    gone: {},
  },
});

const parameters = {
  clients: integer({ min: 1, max: 4, default: 2, says: 'how many clients' }),
  requests: integer({
    min: 0,
    max: 4,
    default: 1,
    says: 'how many transactions each client requests',
  }),
  crashes: integer({ min: 0, max: 2, says: 'how often the server crashes and restarts' }),
  drifts: integer({ min: 0, max: 2, says: 'how many times a clock drifts by a tick' }),
};

/** etcd, a client that keeps a lease alive, and clients that attach keys to it. */
export const roles = ({ clients, requests }: ValuesOf<typeof parameters>) => ({
  server: role(restartable, {
    input: { leases: [], expiries: 0, compactions: 0, progress: 0 },
    durable: ['store'],
  }),
  keeper: role(keeper, {
    input: ({ id }) => ({ id, server: 'server' }),
    stimuli: ['revoke', 'leave'],
  }),
  client: role(client, {
    count: clients,
    input: ({ index }) => ({ server: 'server', lease: 'keeper', value: index + 1, requests }),
    stimuli: ['put', 'get'],
  }),
});

/** An operation on the keys: a transaction of a client, or a change of a lease by the server. */
type Call = api.Txn | api.Granted | api.Expired;
type Answer = Result | null;

/** A store that executes one call after another. */
const oneStore: SequentialObject<Store, Call, Answer> = {
  initial: newStore([]),
  invoke: (store, call) => {
    if (call.type === 'granted') return { state: withLease(store, call.lease), answer: null };
    if (call.type === 'expired') return { state: withoutLease(store, call.lease), answer: null };
    if (lacksLease(store, call)) return { state: store, answer: null };
    return { state: execute(store, call).store, answer: resultOf(store, call) };
  },
};

/** Changes of leases take no time, so the server reports call and reply in one step. */
const heard = {
  called: ({ from, txn }: Received<Called>) => ({ client: from, call: txn }),
  answered: ({ from, result }: Received<Answered>) => ({ client: from, answer: result }),
  changing: ({ from, change }: Received<Changing>) => ({ client: from, call: change }),
  granted: ({ from }: Received<api.Granted>) => ({ client: from, answer: null }),
  expired: ({ from }: Received<api.Expired>) => ({ client: from, answer: null }),
};

/** What transactions guarantee, even with failures. */
const monitors = {
  strictSerializability: linearizable(
    'transactions are strictly serializable: each one takes effect atomically between its request and its reply',
    oneStore,
    heard,
    { harm: 'no serial order fits', source: 'etcd 2024, "KV API guarantees"' },
  ),
};

type View = ViewOf<typeof roles>;

const keysOf = (view: View) => view.process('server').context.store.keys;

const revisionOf = (view: View) => view.process('server').context.store.revision;

/** Whether the keeper no longer renews its lease. */
function isLeft(view: View): boolean {
  const keeper = view.process('keeper');
  return keeper.matches('lost') || keeper.matches('gone');
}

/** Keys in etcd that clients write and read together, and the lease to which they are attached. */
export const etcdKv = defineProtocol({
  id: 'etcd-kv',
  title: 'etcd keys and leases',
  about:
    'etcd stores what the programs of a system have to agree on, such as addresses and settings, as keys with values. Its transactions are strictly serializable: they behave as if they were executed one after another, each between its request and its reply, even if they touch several keys. Every transaction that changes keys gets the next revision, however many keys it changes.',
  source: 'etcd 2024',
  parameters,
  sizes: {
    tiny: { clients: 1, requests: 1, crashes: 1 },
    drifting: { clients: 1, requests: 0, drifts: 1 },
    small: { clients: 2, requests: 1 },
    medium: { clients: 2, requests: 1, crashes: 1 },
    large: { clients: 2, requests: 1, crashes: 1, drifts: 1 },
  },
  sizeDescriptions: { drifting: 'a clock drifts by a tick' },
  roles,
  network: { order: 'set' },
  faults: ({ crashes, drifts }) => ({
    crash: { roles: ['server'], max: crashes, restart: true },
    ...(drifts > 0 && { drift: { ticks: 1, max: drifts } }),
  }),
  faultNote: connectionNote,
  time: { timeouts: 'timed', tick: 10 },
  // What etcd guarantees about revisions and leases, and situations that can occur.
  properties: ({ invariant, stepInvariant, reachable, leadsTo }) => ({
    oneRevisionEach: stepInvariant(
      'every transaction that changes keys increases the revision by one, and nothing else changes it',
      (before, after) => {
        const hasChanged = JSON.stringify(keysOf(before)) !== JSON.stringify(keysOf(after));
        return revisionOf(after) === revisionOf(before) + Number(hasChanged);
      },
      { harm: 'the revision is wrong', source: 'etcd 2024, "KV API guarantees"' },
    ),

    leaseSemantics: invariant(
      'a key attached to a lease exists only as long as the lease',
      (view) => keysOf(view).every(({ lease }) => lease === null || isLive(view, 'keeper')),
      { harm: 'a key outlives its lease', source: 'etcd 2024, "etcd API", "Lease API"' },
    ),

    keysStay: stepInvariant(
      'a key with a lease exists as long as the lease',
      (before, after) => !isLive(after, 'keeper') || keysOf(before).length <= keysOf(after).length,
      { harm: 'a key vanishes too early', source: 'etcd 2024, "etcd API", "Lease API"' },
    ),

    // Holds only if both clocks run at the same rate.
    knownAlive: invariant(
      'a lease is valid as long as its keeper relies on it',
      (view) => !view.process('keeper').hasTag('keeping') || isLive(view, 'keeper'),
      { harm: 'a client trusts an expired lease', source: 'etcd 2024, "etcd API", "Lease API"' },
    ),

    renewedByRestart: stepInvariant(
      'after the server restarts, every lease gets its full time to live again',
      (before, after) =>
        before.process('server').alive ||
        !after.process('server').alive ||
        !isLive(after, 'keeper') ||
        after.process('server').ticksUntil('lease keeper') === 3,
      { source: 'etcd 2024, "etcd API", "Lease API"' },
    ),

    expires: leadsTo(
      "a lease that isn't kept alive expires, provided that a crashed server restarts",
      {
        whenever: (view) => isLive(view, 'keeper') && isLeft(view),
        eventually: (view) => !isLive(view, 'keeper'),
      },
      {
        harm: 'a lease never expires',
        source: 'etcd 2024, "etcd API", "Lease API"',
        fairness: [weak('deliver'), weak('timeout'), weak('tick'), weak('resume')],
        assumes: ['restart'],
      },
    ),

    canGoTogether: reachable(
      'two keys are deleted at one revision when their lease ends',
      (view) => revisionOf(view) === 3 && keysOf(view).length === 0,
    ),

    canBeRefused: reachable(
      'a put arrives after its lease has expired',
      (view) =>
        view.inFlight('txn').some(({ success }) => success.some(({ kind }) => kind === 'put')) &&
        view.process('keeper').matches('gone') &&
        !isLive(view, 'keeper'),
    ),

    canOutliveKeeper: reachable(
      'a lease is still valid when its keeper no longer relies on it',
      (view) => isLive(view, 'keeper') && view.process('keeper').matches('lost'),
    ),
  }),
  monitors,
  expectations: ({ requests, drifts }, { faults }) => ({
    ...(requests === 0 && { canGoTogether: 'violated', canBeRefused: 'violated' }),
    ...(drifts > 0 && faults.total !== 0 && { knownAlive: 'violated' }),
  }),
  promises: [
    { properties: ['strictSerializability', 'oneRevisionEach', 'leaseSemantics'] },
    {
      asLongAs: 'clocks run at the same rate and the keeper is not paused',
      properties: ['knownAlive'],
    },
  ],
  mutations,
  looks,
  sentences,
});
