import { alterChart, reply, send, withEvent, type Received, type Sent } from '#faultline';
import { assign, setup } from 'xstate';
import { replicate, type Copy, type Known, type replica } from './options.ts';
import type { Extended, server, Token } from '../spec.ts';

/** Server to replica: the key has a new time to live. */
type Prolong = { readonly type: 'prolong'; readonly token: Token } & Omit<Copy, 'key'>;

/** The replica has stored the new time to live. */
type Prolonged = { readonly type: 'prolonged'; readonly token: Token };

/**
 * Replica to new server: the time to live of the key that you took over has ended. In Redis, the
 * two are one process.
 */
type Expired = { readonly type: 'expired'; readonly epoch: number };

interface Step {
  /** `isInherited` is true from a failover until the key is deleted or extended. */
  readonly context: Known & { readonly isInherited?: boolean };
  readonly event: Received<Prolong>;
}

const { createAction } = setup({
  types: {
    context: {} as Step['context'],
    events: {} as Step['event'],
    emitted: {} as Sent<Prolong | Prolonged | Expired | Extended>,
  },
});

/**
 * A server that copies extensions to its replica. After a failover, the key expires when the
 * replica's copy does, so an extension that hasn't reached the replica is lost.
 *
 * @param waits - Whether an extension is confirmed only after the replica has it (`WAIT 1`).
 */
export const extendingPrimary = (chart: typeof server, waits: boolean) =>
  alterChart(chart, {
    ...(waits && { on: { prolonged: { actions: confirmExtension } } }),
    states: {
      asking: { exit: setInherited(true) },
      absent: { entry: setInherited(false) },
      present: {
        on: {
          compareAndExpire: { 0: { actions: waits ? copyExtension : extendWithoutWait } },
          expired: {
            guard: ({ context, event }: Step) =>
              context.isInherited === true && event.epoch === context.epoch,
            target: 'absent',
            actions: ['deleteKey', replicate],
          },
        },
      },
    },
  });

/**
 * A replica that knows when its key expires. As in Redis, it doesn't delete an expired key before a
 * failover, because an extension may be in flight.
 *
 * Differs: the time to live starts when a copy arrives. Redis 7 sends the time at which the key
 * expires.
 */
export const expiringReplica = (chart: typeof replica, waits: boolean) =>
  alterChart(chart, {
    states: {
      following: {
        initial: 'absent',
        on: {
          replicate: { 0: { target: '.present' }, 1: { target: '.present' } },
          prolong: {
            guard: ({ context, event }: Step) =>
              context.key !== null &&
              event.epoch === context.epoch &&
              event.fence === context.fence,
            target: '.present',
            actions: waits ? answerProlonged : [],
          },
        },
        states: {
          absent: { on: { takeOver: { actions: [deleteKey, 'beginEpoch', 'answerTaken'] } } },
          present: {
            always: { guard: ({ context }: Step) => context.key === null, target: 'absent' },
            after: {
              ttl: [
                { guard: ({ context }: Step) => context.epoch === 0, target: 'absent' },
                { target: 'absent', actions: reportExpiry },
              ],
            },
          },
        },
      },
    },
  });

const setInherited = (isInherited: boolean) => createAction(assign({ isInherited }));

const copyExtension = [
  setInherited(false),
  createAction(
    send('replica', ({ context: { epoch, fence }, event: { token } }) => ({
      type: 'prolong',
      epoch,
      fence,
      token,
    })),
  ),
];

/**
 * The actions of a server that confirms an extension while its copy is still in flight, as Redis
 * does.
 */
export const extendWithoutWait = [...copyExtension, withEvent('answerExtended')];

const confirmExtension = createAction(
  send(
    ({ event }) => event.token.client,
    ({ event: { token } }) => ({ type: 'extended', token }),
  ),
);

const answerProlonged = createAction(
  reply(({ event: { token } }) => ({ type: 'prolonged', token })),
);

const deleteKey = createAction(assign({ key: null }));

const reportExpiry = createAction(
  send('server', ({ context: { epoch } }) => ({ type: 'expired', epoch })),
);
