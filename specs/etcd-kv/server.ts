import { alterChart, withEvent, type Received } from '#faultline';
import { emit, enqueueActions, type EmittedFrom } from 'xstate';
import type * as api from '../servers/etcd/messages.ts';
import { server, type Lease } from '../servers/etcd/server.ts';
import { execute, resultOf } from '../servers/etcd/store.ts';
import { extendChart } from '../helpers/extend-chart.ts';
import { actionsOf, transitionsIn } from '../helpers/transitions.ts';

/**
 * Observed: the server is about to grant or end a lease. If it crashes now, the change may or may
 * not take effect.
 */
export type Changing = { readonly type: 'changing'; readonly change: api.Granted | api.Expired };

interface Types {
  readonly emitted: EmittedFrom<typeof server> | Changing;
  readonly actions:
    | { type: 'commitAndAnswer'; params: Received<api.Txn> }
    | { type: 'observeGranting'; params: Lease }
    | { type: 'observeExpiring'; params: Lease };
}

const extended = extendChart(server, {} as Types, (context) => context).provide({
  actions: {
    commitAndAnswer: enqueueActions(({ context: { store }, enqueue }, txn) => {
      enqueue.assign({ store: execute(store, txn).store });
      enqueue.emit({ type: 'txnResponse', to: txn.from, call: txn.call, ...resultOf(store, txn) });
    }),
    observeGranting: emit((_, { lease }) => ({
      type: 'changing',
      change: { type: 'granted', lease },
    })),
    observeExpiring: emit((_, { lease }) => ({
      type: 'changing',
      change: { type: 'expired', lease },
    })),
  },
});

const transitionsOn = (type: 'txn' | 'leaseGrant' | 'leaseOver') =>
  transitionsIn(server.config.states?.serving?.on?.[type]);

const startingWith = (action: string, type: 'leaseGrant' | 'leaseOver') =>
  transitionsOn(type).map((one) => ({ ...one, actions: [withEvent(action), ...actionsOf(one)] }));

/**
 * The etcd server with crashes. It stores a transaction before it replies. After a restart, each
 * lease gets its full time to live again.
 */
export const restartable = alterChart(extended, {
  entry: 'startTimers',
  states: {
    serving: {
      on: {
        txn: transitionsOn('txn').with(-1, {
          actions: [withEvent('commitAndAnswer'), 'notifyWatchers'],
        }),
        leaseGrant: startingWith('observeGranting', 'leaseGrant'),
        leaseOver: startingWith('observeExpiring', 'leaseOver'),
      },
    },
  },
});
