import { checkSync, defineProtocol, role } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';

interface Data {
  readonly tries: number;
  readonly pause: number;
  readonly log: readonly number[];
}

const changes = {
  // Zones don't suit a number that is multiplied.
  counter: ({ tries }: Data) => ({ tries: tries + 1, pause: (tries * tries) % 3 }),
  list: ({ log }: Data) => ({ log: [...log, 0] }),
};

/**
 * Two clients that ask again and again, and may get stuck. The plain search finds that only when it
 * has all states.
 */
function clients(change: keyof typeof changes, triesMax = Infinity) {
  const client = createMachine({
    types: { context: {} as Data },
    context: { tries: 0, pause: 0, log: [] },
    initial: 'idle',
    states: {
      idle: {
        on: {
          ask: {
            guard: ({ context }) => context.tries + context.log.length < triesMax,
            target: 'waiting',
            actions: assign(({ context }) => changes[change](context)),
          },
        },
      },
      waiting: { on: { quit: 'idle', stall: 'stuck' } },
      stuck: {},
    },
  });
  return defineProtocol({
    id: 'clients',
    roles: () => ({ client: role(client, { count: 2, stimuli: ['ask', 'quit', 'stall'] }) }),
    properties: ({ leadsTo }) => ({
      returns: leadsTo('a client that waits gets idle again', {
        whenever: (view) => view.process('client1').matches('waiting'),
        eventually: (view) => view.process('client1').matches('idle'),
      }),
    }),
  });
}

describe('A refuted model whose caller has asked for the plain search', () => {
  // The limit only keeps a failing test from running forever.
  const statesMax = 6_000_000;

  it.each(['counter', 'list'] as const)('ends without a limit if a %s grows forever', (change) => {
    const { verdict, distinctStates } = checkSync(clients(change), { statesMax });
    expect(verdict).toBe('violated');
    expect(distinctStates).toBeLessThan(statesMax / 2);
  });

  it('keeps its count if the counter has a ceiling', () => {
    const { verdict, distinctStates } = checkSync(clients('counter', 300));
    expect([verdict, distinctStates]).toEqual(['violated', (3 * 300 + 1) ** 2]);
  });
});
