import { alterChart, type ProcessId, type Received } from '#faultline';
import {
  assign,
  enqueueActions,
  type AnyEventObject,
  type AnyStateMachine,
  type EventObject,
} from 'xstate';
import type { InSession } from './messages.ts';
import { clientOf, type Tree } from './tree.ts';

/** The context of a service whose clients can restart. */
interface WithDetached extends Tree {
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

const action = enqueueActions<
  WithDetached,
  Step['event'],
  undefined,
  AnyEventObject,
  never,
  never,
  never,
  never,
  AnyEventObject
>;

/**
 * A service whose clients can restart. A client's watches end with its connection. The client hears nothing of its
 * earlier sessions, unless it sends a request in one of them.
 */
export function withRestartingClients(chart: AnyStateMachine): AnyStateMachine {
  return alterChart(chart, {
    states: {
      serving: {
        on: {
          connectionClosed: { actions: detach },
          // `always` would come too late, and take the closed session for an expired one.
          close: { actions: { 0: attachAndStopTimer } },
          expire: { actions: { 0: notifyIfAttached } },
        },
        always: { guard: usesDetached, actions: attach },
      },
    },
  });
}

function isDetached({ detached = {} }: WithDetached, client: ProcessId, session: number): boolean {
  const own = Object.hasOwn(detached, client) ? detached[client] : undefined;
  return own !== undefined && session <= own.newest && !own.resumed.includes(session);
}

function usesDetached({ context, event: { from, session } }: Step): boolean {
  return session !== undefined && isDetached(context, from, session);
}

const detach = assign(({ context, event: { from } }: Step) => ({
  watches: context.watches.filter(({ session }) => clientOf(context, session) !== from),
  detached: { ...context.detached, [from]: { newest: context.opened, resumed: [] } },
}));

/** A request connects its session again. If that session has expired, the client learns it now. */
const attach = action(({ context, event: { from: to, session = 0 }, enqueue }) => {
  const { newest = 0, resumed = [] } = context.detached?.[to] ?? {};
  const own = { newest, resumed: [...resumed, session] };
  enqueue.assign({ detached: { ...context.detached, [to]: own } });
  if (clientOf(context, session) === undefined)
    enqueue.emit({ type: 'sessionExpired', to, session });
});

const attachAndStopTimer = action((step) => {
  if (usesDetached(step)) step.enqueue(attach);
  step.enqueue.cancel(`session ${step.event.session}`);
});

const notifyIfAttached = action(({ context, event: { session = 0 }, enqueue }) => {
  const to = clientOf(context, session) ?? '';
  if (!isDetached(context, to, session)) enqueue.emit({ type: 'sessionExpired', to, session });
});
