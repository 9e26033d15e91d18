// Two members compete to create a key in etcd under a lease. The loser waits for the key's
// deletion.
// Bug: the key is deleted after the loser's read and before its watch starts, so the loser waits
// forever.
// Fix: the watch starts at the revision that the read returned.
// Report: tikv/pd#1317 on GitHub.
import { boolean, defineProtocol, role, send, type Received, type Sent } from 'faultline';
import { etcd, type EtcdRequest, type EtcdResponse } from 'faultline/specs/etcd';
import { and, assign, setup } from 'xstate';

type Input = { id: string; fixed: boolean };
/** `call` numbers the requests. `owner` and `revision` are from the last read of the key. */
type Context = Input & { call: number; lease: string; owner: string | null; revision: number };

const key = ['leader'];

const member = setup({
  types: {
    input: {} as Input,
    context: {} as Context,
    events: {} as Received<EtcdResponse<string>>,
    emitted: {} as Sent<EtcdRequest<string>>,
  },
  delays: { backoff: 200, renewal: 1000, deadline: 10_000 },
  guards: {
    isCurrentCall: ({ context, event }) => 'call' in event && event.call === context.call,
    isCurrentWatch: ({ context, event }) => 'watch' in event && event.watch === context.call,
    hasSucceeded: ({ event }) => event.type === 'txnResponse' && event.succeeded,
    isDeletion: ({ event }) =>
      event.type === 'watchResponse' && event.changes.some((change) => change.kind === 'delete'),
  },
  actions: {
    countCall: assign(({ context }) => ({ call: context.call + 1 })),
    nameLease: assign(({ context: { id, call } }) => ({ lease: `${id}-${call}` })),
    readKey: send('etcd', ({ context: { call } }) => ({
      type: 'txn',
      call,
      compare: [],
      success: [{ kind: 'range', key }],
      failure: [],
    })),
    createKey: send('etcd', ({ context: { id, call, lease } }) => ({
      type: 'txn',
      call,
      compare: [{ key, createRevision: 0 }],
      success: [{ kind: 'put', key, value: id, lease }],
      failure: [],
    })),
    deleteOwnKey: send('etcd', ({ context: { id, call } }) => ({
      type: 'txn',
      call,
      compare: [{ key, value: id }],
      success: [{ kind: 'delete', key }],
      failure: [],
    })),
    startWatch: send('etcd', ({ context: { fixed, call, revision } }) => ({
      type: 'watch',
      watch: call,
      key,
      startRevision: fixed ? revision : 0,
    })),
    cancelWatch: send('etcd', ({ context: { call } }) => ({ type: 'watchCancel', watch: call })),
    requestLease: send('etcd', ({ context: { call, lease } }) => ({
      type: 'leaseGrant',
      call,
      lease,
      ttl: 3000,
    })),
    renewLease: send('etcd', ({ context: { call, lease } }) => ({
      type: 'leaseKeepAlive',
      call,
      lease,
    })),
  },
}).createMachine({
  context: ({ input }) => ({ ...input, call: 0, lease: '', owner: null, revision: 0 }),
  initial: 'reading',
  states: {
    reading: {
      entry: ['countCall', 'readKey'],
      after: { deadline: 'backingOff' },
      on: {
        txnResponse: {
          guard: 'isCurrentCall',
          target: 'checkingOwner',
          actions: assign(({ event }) => {
            const entry = event.found[0]?.[0];
            return { owner: entry?.value ?? null, revision: entry?.modRevision ?? 0 };
          }),
        },
      },
    },
    backingOff: { after: { backoff: 'reading' } },
    checkingOwner: {
      always: [
        { guard: ({ context }) => context.owner === context.id, target: 'resigning' },
        { guard: ({ context }) => context.owner !== null, target: 'following' },
        { target: 'leasing' },
      ],
    },
    // The key is left over from an earlier campaign of this member.
    resigning: {
      entry: ['countCall', 'deleteOwnKey'],
      after: { deadline: 'backingOff' },
      on: {
        txnResponse: [
          { guard: and(['isCurrentCall', 'hasSucceeded']), target: 'leasing' },
          { guard: 'isCurrentCall', target: 'backingOff' },
        ],
      },
    },
    following: {
      entry: 'startWatch',
      exit: 'cancelWatch',
      on: {
        watchResponse: { guard: and(['isCurrentWatch', 'isDeletion']), target: 'leasing' },
        watchCanceled: { guard: 'isCurrentWatch', target: 'leasing' },
      },
    },
    leasing: {
      entry: ['countCall', 'nameLease', 'requestLease'],
      after: { deadline: 'reading' },
      on: { leaseGranted: { guard: 'isCurrentCall', target: 'creating' } },
    },
    creating: {
      entry: ['countCall', 'createKey'],
      after: { deadline: 'reading' },
      on: {
        leaseNotFound: { guard: 'isCurrentCall', target: 'reading' },
        txnResponse: [
          { guard: and(['isCurrentCall', 'hasSucceeded']), target: 'leading' },
          { guard: 'isCurrentCall', target: 'reading' },
        ],
      },
    },
    leading: {
      initial: 'renewing',
      states: {
        renewing: { entry: 'renewLease', on: { leaseKeptAlive: 'renewed' } },
        renewed: { after: { renewal: 'renewing' } },
      },
      on: { leaseExpired: { guard: 'isCurrentCall', target: 'reading' } },
    },
  },
});

/** An election whose leases and revisions keep growing. It has the bug unless you set `fixed`. */
export const watchedElection = defineProtocol({
  id: 'election',
  parameters: { fixed: boolean() },
  roles: ({ fixed }) => ({
    // The benchmarks count these states. Concurrent calls would multiply them by 15.
    etcd: etcd<string>({ ordered: true }),
    member: role(member, { count: 2, input: ({ id }) => ({ id, fixed }) }),
  }),
  faults: { crash: { max: 1, processes: ['member1'] } },
  properties: ({ invariant, leadsTo }) => ({
    leasedByOwner: invariant('the key and its lease belong to the same member', (view) => {
      const { keys } = view.process('etcd').context.store;
      return keys.every((entry) => String(entry.lease).startsWith(entry.value));
    }),
    seesDeletion: leadsTo('a member stops following once the key is deleted', {
      whenever: (view) =>
        view.process('member2').matches('following') &&
        view.process('etcd').context.store.keys.length === 0,
      eventually: (view) => !view.process('member2').matches('following'),
    }),
  }),
});
