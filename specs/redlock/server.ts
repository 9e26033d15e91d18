import { reply, withEvent } from 'faultline';
import type { ProcessId, Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';

/**
 * A Redis server with one key that expires, and a counter. Commands are atomic.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", section "Correct Implementation with a Single
 * Instance".
 * Differs: after a restart, the key gets its full time to live again. Redis stores the time at
 * which it expires.
 * Left out: other keys.
 */
export const server = setup({
  types: {
    input: {} as { readonly recovered: Stored | undefined },
    context: {} as Stored,
    events: {} as Received<Set | CompareAndDelete | CompareAndExpire>,
    emitted: {} as Sent<Ok | Nil | Extended | NotExtended>,
  },
  guards: {
    hasKey: ({ context }) => context.key !== null,
    ownsKey: ({ context: { key } }, { token }: { readonly token: Token }) => isSame(key, token),
  },
  actions: {
    setKey: assign({
      key: (_, { token }: { readonly token: Token }) => token,
      fence: ({ context }) => context.fence + 1,
    }),
    deleteKey: assign({ key: null }),
    answerOk: reply(({ context }, { token }: { readonly token: Token }) => ({
      type: 'ok',
      token,
      fence: context.fence,
    })),
    answerNil: reply((_, { token }: { readonly token: Token }) => ({ type: 'nil', token })),
    answerExtended: reply((_, { token }: { readonly token: Token }) => ({
      type: 'extended',
      token,
    })),
    answerNotExtended: reply((_, { token }: { readonly token: Token }) => ({
      type: 'notExtended',
      token,
    })),
  },
  delays: { ttl: 30 },
}).createMachine({
  id: 'server',
  meta: { faultline: { mainPath: ['absent', 'present'] } },
  context: ({ input }) => input.recovered ?? { key: null, fence: 0 },
  initial: 'starting',
  states: {
    // After a restart, the server continues with the stored key, if there is one.
    starting: { always: [{ guard: 'hasKey', target: 'present' }, { target: 'absent' }] },
    absent: {
      description: 'free',
      on: {
        set: { target: 'present', actions: [withEvent('setKey'), withEvent('answerOk')] },
        compareAndExpire: { actions: withEvent('answerNotExtended') },
      },
    },
    present: {
      description: 'locked',
      on: {
        set: { actions: withEvent('answerNil') },
        compareAndDelete: { guard: withEvent('ownsKey'), target: 'absent', actions: 'deleteKey' },
        compareAndExpire: [
          {
            guard: withEvent('ownsKey'),
            // Restarts the time to live.
            target: 'present',
            reenter: true,
            actions: withEvent('answerExtended'),
          },
          { actions: withEvent('answerNotExtended') },
        ],
      },
      after: { ttl: { target: 'absent', actions: 'deleteKey' } },
    },
  },
});

/**
 * The value of the key: the client that has set it, and the number of its attempt. It stands for a
 * random string.
 */
export interface Token {
  readonly client: ProcessId;
  /** Starts with 1. */
  readonly attempt: number;
}

/** Client to server: SET key token NX PX, and INCR fence if the key was absent, in one script. */
export type Set = { readonly type: 'set'; readonly token: Token };

/** The key is set, and this is the fencing token, which is greater than all earlier ones (OK). */
export type Ok = { readonly type: 'ok'; readonly token: Token; readonly fence: number };

/** The key exists already (NIL). */
export type Nil = { readonly type: 'nil'; readonly token: Token };

/** Client to server: delete the key if it has this value (compare and delete, a script). */
export type CompareAndDelete = { readonly type: 'compareAndDelete'; readonly token: Token };

/** Client to server: reset the time to live of the key if it has this value (a script). */
export type CompareAndExpire = { readonly type: 'compareAndExpire'; readonly token: Token };

/** The time to live was reset (1). */
export type Extended = { readonly type: 'extended'; readonly token: Token };

/** The key doesn't exist, or has another value (0). */
export type NotExtended = { readonly type: 'notExtended'; readonly token: Token };

/**
 * Whether two tokens are equal, which means that the key belongs to the client. `null` means that
 * there is no key.
 */
export function isSame(key: Token | null, token: Token): boolean {
  return key?.client === token.client && key.attempt === token.attempt;
}

/** The data that survives a crash if every write is flushed (`appendfsync always`). */
export interface Stored {
  /** The value of the key; `null` if it is absent. */
  readonly key: Token | null;
  /** How often the lock was granted. */
  readonly fence: number;
}
