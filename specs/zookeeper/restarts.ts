import { alterChart, type ProcessId, type Received } from '#faultline';
import { runsLate } from '#faultline/internal';
import {
  assign,
  enqueueActions,
  type AnyEventObject,
  type AnyStateMachine,
  type EventObject,
} from 'xstate';
import type { WithLag } from './lag.ts';
import type { InSession } from './messages.ts';
import { clientOf } from './tree.ts';

/** The context of a service whose clients can restart. */
interface WithDetached extends WithLag {
  /** For each client that has restarted, its sessions without a connection. */
  readonly detached?: Readonly<Record<ProcessId, Detached>>;
}

/** All sessions up to the `newest`, except those that the client has `resumed`. */
interface Detached {
  readonly newest: number;
  readonly resumed: readonly number[];
}

interface Step {
  readonly context: WithDetached;
  readonly event: Received<EventObject> & Partial<InSession>;
}

type Params = InSession | undefined;

const action = enqueueActions<
  WithDetached,
  Step['event'],
  Params,
  AnyEventObject,
  never,
  { type: string; params: Params },
  never,
  never,
  AnyEventObject
>;

/**
 * A service whose clients can restart. A client's watches end with its connection. The client hears
 * nothing of its earlier sessions, unless it sends a request in one of them.
 */
export function withRestartingClients(chart: AnyStateMachine): AnyStateMachine {
  // The user may have changed these actions, so they still run, under other names.
  const { notifySessionEnd: announceExpiry, stopTimer: cancelExpiry } =
    chart.implementations.actions;
  const actions = { announceExpiry, cancelExpiry, notifySessionEnd, stopTimer };
  const own: unknown = chart.config.states?.serving?.always ?? [];
  const always = [own, { guard: usesDetached, actions: attach }].flat();
  return alterChart(chart.provide({ actions }), {
    states: { serving: { on: { connectionClosed: { actions: detach } }, always } },
  });
}

function isDetached({ detached = {} }: WithDetached, client: ProcessId, session: number): boolean {
  const own = Object.hasOwn(detached, client) ? detached[client] : undefined;
  return own !== undefined && session <= own.newest && !own.resumed.includes(session);
}

function usesDetached({ context, event }: Step): boolean {
  const { from, session } = event;
  return session !== undefined && !runsLate(event) && isDetached(context, from, session);
}

const detach = assign(({ context, event: { from } }: Step) => ({
  watches: context.watches.filter(({ session }) => clientOf(context, session) !== from),
  detached: { ...context.detached, [from]: { newest: context.opened, resumed: [] } },
  ...(context.lingering && {
    lingering: context.lingering.filter(({ client }) => client !== from),
  }),
}));

/** A request connects its session again. If that session has expired, the client learns it now. */
const attach = action(({ context, event: { from: to, session = 0 }, enqueue }) => {
  const { newest = 0, resumed = [] } = context.detached?.[to] ?? {};
  const own = { newest, resumed: [...resumed, session] };
  enqueue.assign({ detached: { ...context.detached, [to]: own } });
  if (clientOf(context, session) === undefined)
    enqueue.emit({ type: 'sessionExpired', to, session });
});

/**
 * Only `close` stops a timer. `always` would come too late, and take the closed session for an
 * expired one.
 */
const stopTimer = action((step, params) => {
  if (usesDetached(step)) step.enqueue(attach);
  step.enqueue({ type: 'cancelExpiry', params });
});

const notifySessionEnd = action(({ context, event: { session = 0 }, enqueue }, params) => {
  if (!isDetached(context, clientOf(context, session) ?? '', session))
    enqueue({ type: 'announceExpiry', params });
});
