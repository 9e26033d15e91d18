import { alterChart, reply, withEvent, type ProcessId, type Received, type Sent } from '#faultline';
import { assign, emit, setup } from 'xstate';
import type { server, Set, Token } from '../spec.ts';

/** The data that a server copies to its replica. */
export interface Copy {
  /** How many failovers there were before. */
  readonly epoch: number;
  readonly key: Token | null;
  readonly fence: number;
}

/**
 * Server to replica: my current data. If `client` is set, the server waits for the reply before it
 * answers this client.
 */
export type Replicate = { readonly type: 'replicate'; readonly client: ProcessId | null } & Copy;

/** The replica has stored the data. */
export type Replicated = { readonly type: 'replicated' } & Omit<Replicate, 'type' | 'epoch'>;

/** New server to replica: the old server has failed. Send me its data. */
export type TakeOver = { readonly type: 'takeOver' };

/** The data that has reached the replica. */
export type Taken = { readonly type: 'taken' } & Copy;

/**
 * A replica. It stores the data of the server, and sends it to the new server after a failover.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", section "Why Failover-based Implementations
 * Are Not Enough".
 * Left out: failure detection, and a replica that becomes the server itself.
 */
export const replica = setup({
  types: {
    input: {} as { readonly recovered: Copy | undefined },
    context: {} as Copy,
    events: {} as Received<Replicate | TakeOver>,
    emitted: {} as Sent<Replicated | Taken>,
  },
  guards: {
    isNewer: ({ context }, copy: Copy) => isNewer(copy, context),
    isNewerAndAsked: ({ context }, copy: Replicate) =>
      isNewer(copy, context) && copy.client !== null,
  },
  actions: {
    storeCopy: assign((_, { epoch, key, fence }: Copy) => ({ epoch, key, fence })),
    beginEpoch: assign({ epoch: ({ context }) => context.epoch + 1 }),
    answerReplicated: reply((_, { client, key, fence }: Replicate) => ({
      type: 'replicated',
      client,
      key,
      fence,
    })),
    answerTaken: reply(({ context: { epoch, key, fence } }) => ({
      type: 'taken',
      epoch,
      key,
      fence,
    })),
  },
  // For `expiringReplica`.
  delays: { ttl: 30 },
}).createMachine({
  id: 'replica',
  context: ({ input }) => input.recovered ?? { epoch: 0, key: null, fence: 0 },
  initial: 'following',
  states: {
    following: {
      on: {
        // Messages can be reordered, and may come from a server that has already failed.
        replicate: [
          {
            guard: withEvent('isNewerAndAsked'),
            actions: [withEvent('storeCopy'), withEvent('answerReplicated')],
          },
          { guard: withEvent('isNewer'), actions: withEvent('storeCopy') },
        ],
        takeOver: { actions: ['beginEpoch', 'answerTaken'] },
      },
    },
  },
});

/** A key is deleted after it was set, and the next one has a greater fencing token. */
function isNewer(copy: Copy, known: Copy): boolean {
  if (copy.epoch !== known.epoch) return false;
  return copy.fence > known.fence || (copy.fence === known.fence && copy.key === null);
}

/** The context of a server with a replica. */
export interface Known extends Copy {
  /** Whether it replaces a failed server, and doesn't have its data yet. */
  readonly takesOver: boolean;
}

interface Heard<Message> {
  readonly context: Known;
  readonly event: Message;
}

const replicaId: ProcessId = 'replica';

/** Sends the data to the replica without waiting for a reply. */
export const replicate = emit(({ context }: { readonly context: Known }) => ({
  ...copyOf(context),
  to: replicaId,
}));

const deletion = ['deleteKey', replicate];

/**
 * A server with a replica. It grants the lock only after the replica has stored the key (`WAIT 1`).
 * If it fails, a new server with the same name takes over the data of the replica.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", section "Why Failover-based Implementations
 * Are Not Enough".
 * Left out: a server that is considered dead, but isn't.
 */
export const primary = (chart: typeof server) =>
  alterChart(chart, {
    context: ({ input }: { readonly input: { readonly recovered: object | undefined } }) => ({
      epoch: 0,
      key: null,
      fence: 0,
      takesOver: input.recovered !== undefined,
    }),
    on: {
      replicated: {
        actions: emit(({ event: { client, key, fence } }: Heard<Replicated>) => ({
          type: 'ok',
          token: key,
          fence,
          to: client,
        })),
      },
    },
    states: {
      starting: {
        always: [
          {
            guard: ({ context }: { readonly context: Known }) => context.takesOver,
            target: 'asking',
          },
          { guard: 'hasKey', target: 'present' },
          { target: 'absent' },
        ],
      },
      asking: {
        entry: emit({ type: 'takeOver', to: replicaId }),
        on: {
          taken: {
            target: 'starting',
            actions: assign(({ event: { epoch, key, fence } }: Heard<Received<Taken>>) => ({
              epoch,
              key,
              fence,
              takesOver: false,
            })),
          },
        },
      },
      absent: {
        on: {
          set: {
            actions: [
              withEvent('setKey'),
              emit(({ context, event }: Heard<Received<Set>>) => ({
                ...copyOf(context),
                client: event.from,
                to: replicaId,
              })),
            ],
          },
        },
      },
      present: {
        on: { compareAndDelete: { actions: deletion } },
        after: { ttl: { target: 'absent', actions: deletion } },
      },
    },
  });

function copyOf({ epoch, key, fence }: Known): Replicate {
  return { type: 'replicate', client: null, epoch, key, fence };
}
