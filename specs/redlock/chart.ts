import { broadcast, withEvent } from 'faultline';
import type { ProcessId, Received, Sent } from 'faultline';
import { assign, setup } from 'xstate';
import type { CompareAndDelete, Nil, Ok, Set, Token } from './server.ts';

/**
 * A Redlock client. It asks all instances for the lock in parallel. It holds the lock if a majority
 * granted it and the validity time, which starts before the first request, is not over.
 *
 * Source: Redis 2024, "Distributed Locks with Redis", section "The Redlock Algorithm".
 * Left out: the random delay before the next attempt, and replies that arrive after the timeout.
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
      /** The instances whose replies it waits for. */
      readonly missing: readonly ProcessId[];
      /** How many instances have granted the request. */
      readonly granted: number;
    },
    events: {} as { type: 'acquire' | 'release' } | Received<Ok | Nil>,
    emitted: {} as Sent<Set | CompareAndDelete>,
    tags: {} as 'holding',
  },
  guards: {
    hasAttemptsLeft: ({ context }) => context.token.attempt < context.attempts,
    isExpected: ({ context }, { from, token }: Received<Ok | Nil>) =>
      context.missing.includes(from) && token.attempt === context.token.attempt,
    allReplied: ({ context }) => context.missing.length === 0,
    hasMajority: ({ context }) => 2 * context.granted > context.nodes.length,
  },
  actions: {
    startAttempt: assign({
      token: ({ context: { token } }) => ({ ...token, attempt: token.attempt + 1 }),
    }),
    sendRequest: broadcast(
      ({ context }) => context.nodes,
      ({ context: { token } }) => ({ type: 'set', token }),
    ),
    expectAll: assign({ missing: ({ context }) => context.nodes }),
    expectNone: assign({ missing: [] }),
    recordReply: assign({
      missing: ({ context }, { from }: Received<Ok | Nil>) =>
        context.missing.filter((id) => id !== from),
    }),
    countGrant: assign({ granted: ({ context }) => context.granted + 1 }),
    resetRound: assign({ granted: 0 }),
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
    missing: [],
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
      // Steps 1, 3 and 4: the validity time starts before the first request, also for a lock that
      // is held.
      after: { validity: 'releasing' },
      initial: 'asking',
      states: {
        // Step 2: ask all instances in parallel, and wait only a short time for their replies.
        asking: {
          entry: 'expectAll',
          exit: 'expectNone',
          on: {
            ok: {
              guard: withEvent('isExpected'),
              actions: [withEvent('recordReply'), 'countGrant'],
            },
            nil: { guard: withEvent('isExpected'), actions: withEvent('recordReply') },
          },
          always: { guard: 'allReplied', target: 'deciding' },
          after: { nodeTimeout: 'deciding' },
        },
        deciding: {
          always: [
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
