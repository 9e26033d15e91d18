/**
 * Leases that outlast their time to live. etcd only looks for expired leases from time to time, and
 * their keys stay until then.
 *
 * Source: `lessor.go` in etcd 3.4.
 */
import { alterChart, role, withEvent, type Received } from '#faultline';
import type { Role } from '#faultline/internal';
import {
  emit,
  enqueueActions,
  raise,
  type AnyEventObject,
  type AnyStateMachine,
  type EventObject,
} from 'xstate';
import type * as api from './messages.ts';
import type { Context, Lease } from './server.ts';
import { hasLease } from './store.ts';

/**
 * etcd grants at least 2 s, and looks for expired leases every 500 ms. It can't be asked for less
 * than a second, so such a model is scaled down, and gets the same proportion.
 */
export function defaultExpiryLagMs(ttl: number): number {
  return ttl < 1000 ? ttl / 4 : Math.max(0, 2000 - ttl) + 500;
}

interface WithOverdue extends Context {
  /** The leases whose time is over, but which etcd hasn't deleted yet. */
  readonly overdue?: readonly api.LeaseId[];
}

interface Step<Event extends EventObject = EventObject> {
  readonly context: WithOverdue;
  readonly event: Event & Lease & { readonly keptBy?: string };
}

/**
 * The changes to the role of a timed model, for leases that no client library renews. The stimulus
 * `reap` can delete an overdue lease at any moment, and a timer deletes it at the latest.
 *
 * @param lagOf - The longest time for which a lease stays overdue, in milliseconds.
 */
export function withLateExpiries(
  own: Role,
  lagOf: (context: Context, lease: api.LeaseId) => number,
): Partial<Role> {
  const markOverdue = action(({ context, event: { lease }, enqueue }) => {
    enqueue.assign({ overdue: [...(context.overdue ?? []), lease].toSorted() });
    enqueue.raise({ type: 'reap', lease }, { id: timerOf(lease), delay: lagOf(context, lease) });
  });
  const { leaseOver, leaseKeepAlive } = own.chart.config.states?.serving?.on ?? {};
  const on = {
    leaseOver: [{ guard: isUnkept, actions: markOverdue }, leaseOver].flat(),
    reap: leaseOver,
    leaseKeepAlive: [
      { guard: isOverdue, actions: [withEvent('endLease'), refuseRenewal] },
      leaseKeepAlive,
    ].flat(),
  };
  const always = { guard: ({ context }: Step) => endedIn(context).length > 0, actions: forget };
  const provided = own.chart.provide({ actions: { endLease } });
  const late = alterChart(provided, { states: { serving: { on, always } } });
  const { chart, stimuliOf, chooseStimuli } = role<AnyStateMachine>(late, {
    // A check warns if `stimuli` reads a field that the context never has, so it reads a copy.
    stimuli: (process) => [...own.stimuliOf(process), ...reapingsIn({ ...process.context })],
  });
  return { chart, stimuliOf, chooseStimuli, failures: [...(own.failures ?? []), 'reap'] };
}

/** How the deletion of an overdue lease reads in a trace. */
export const reapingSentences = {
  reap: ({ event }: Step) => `etcd deletes the expired lease ${event.lease}`,
  'overdue *': ({ event }: Step) =>
    `etcd deletes the expired lease ${event.type.slice(timerOf('').length)}`,
};

function reapingsIn({ overdue = [] }: Partial<WithOverdue>) {
  return overdue.map((lease) => ({ type: 'reap', lease }));
}

const timerOf = (lease: api.LeaseId) => `overdue ${lease}`;

const action = enqueueActions<WithOverdue, Step['event'], undefined, AnyEventObject>;

/** Only the end of its time makes a lease overdue. A revoked lease is deleted at once. */
const endLease = raise((_, { lease }: Lease) => ({ type: 'reap', lease }));

const isUnkept = ({ event }: Step) => event.keptBy === undefined;

const isOverdue = ({ context, event }: Step) => context.overdue?.includes(event.lease) === true;

/** etcd answers the renewal of an overdue lease only once it has deleted the lease. */
const refuseRenewal = emit(({ event: { from: to, call } }: Step<Received<api.LeaseGrant>>) => ({
  type: 'leaseExpired',
  to,
  ...(call !== undefined && { call }),
}));

function endedIn({ overdue = [], store }: WithOverdue): readonly api.LeaseId[] {
  return overdue.filter((lease) => !hasLease(store, lease));
}

const forget = action(({ context, enqueue }) => {
  const ended = endedIn(context);
  for (const lease of ended) enqueue.cancel(timerOf(lease));
  enqueue.assign({ overdue: (context.overdue ?? []).filter((lease) => !ended.includes(lease)) });
});
