import { broadcast, send, withEvent } from '#faultline';
import type { ProcessId, Received, Sent } from '#faultline';
import { assign, setup } from 'xstate';
import { isMajority } from '../helpers/majority.ts';
import type { CompareAndDelete, Nil, Ok, Set, Token } from './server.ts';

/**
 * A Redlock client. It asks all instances for the lock, one after another. It holds the lock if a majority granted it
 * and the validity time, which starts before the first request, is not over.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", section "The Redlock Algorithm".
 * Differs: the source asks in parallel.
 * Left out: replies that arrive after the client has moved on to the next instance.
 */
export const client = setup({
  types: {
    input: {} as {
      readonly id: ProcessId;
      readonly nodes: readonly ProcessId[];
      /** How often the client tries to acquire the lock. */
      readonly attempts: number;
    },
    context: {} as {
      readonly nodes: readonly ProcessId[];
      readonly attempts: number;
      /** The random value of the current attempt, or of the last one. */
      readonly token: Token;
      /** The index of the instance that is asked. */
      readonly asked: number;
      /** How many instances have granted the request. */
      readonly granted: number;
    },
    events: {} as { type: 'acquire' | 'release' } | Received<Ok | Nil>,
    emitted: {} as Sent<Set | CompareAndDelete>,
    tags: {} as 'holding',
  },
  guards: {
    hasAttemptsLeft: ({ context }) => context.token.attempt < context.attempts,
    hasNextInstance: ({ context }) => context.asked + 1 < context.nodes.length,
    hasMajority: ({ context }) => isMajority(context.granted, context.nodes.length),
    isExpected: ({ context }, { from, token }: Received<Ok | Nil>) =>
      from === context.nodes[context.asked] && token.attempt === context.token.attempt,
  },
  actions: {
    startAttempt: assign({
      token: ({ context: { token } }) => ({ ...token, attempt: token.attempt + 1 }),
    }),
    sendRequest: send(
      ({ context: { nodes, asked } }) => nodes[asked] ?? '',
      ({ context: { token } }) => ({ type: 'set', token }),
    ),
    countGrant: assign({ granted: ({ context }) => context.granted + 1 }),
    selectNextInstance: assign({ asked: ({ context }) => context.asked + 1 }),
    resetRound: assign({ asked: 0, granted: 0 }),
    unlockAll: broadcast(
      ({ context }) => context.nodes,
      ({ context: { token } }) => ({ type: 'compareAndDelete', token }),
    ),
  },
  delays: { nodeTimeout: 10, validity: 20 },
}).createMachine({
  id: 'client',
  meta: { faultline: { mainPath: ['trying.holding', 'releasing'] } },
  context: ({ input: { id, nodes, attempts } }) => ({
    nodes,
    attempts,
    token: { client: id, attempt: 0 },
    asked: 0,
    granted: 0,
  }),
  initial: 'idle',
  states: {
    idle: {
      on: {
        acquire: {
          guard: 'hasAttemptsLeft',
          target: 'trying',
          actions: ['startAttempt', 'sendRequest'],
        },
      },
    },
    trying: {
      // Steps 1, 3 and 4: the validity time starts before the first request, also for a lock that is held.
      after: { validity: 'releasing' },
      initial: 'asking',
      states: {
        // Step 2: ask all instances, one after another, each with a short timeout.
        asking: {
          on: {
            ok: { guard: withEvent('isExpected'), target: 'granted' },
            nil: { guard: withEvent('isExpected'), target: 'next' },
          },
          after: { nodeTimeout: 'next' },
        },
        granted: { always: { target: 'next', actions: 'countGrant' } },
        next: {
          always: [
            {
              guard: 'hasNextInstance',
              target: 'asking',
              actions: ['selectNextInstance', 'sendRequest'],
            },
            // Step 3: the lock is acquired if a majority granted it in time.
            { guard: 'hasMajority', target: 'holding' },
            // Step 5: otherwise unlock all instances.
            { target: '#client.releasing' },
          ],
        },
        holding: { tags: 'holding', on: { release: '#client.releasing' } },
      },
    },
    releasing: { entry: ['unlockAll', 'resetRound'], always: 'idle' },
  },
});
