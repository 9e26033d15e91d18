import { checkSync, defineProtocol, reply, role, send } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { verdictOrOffer } from '../../support/established.ts';

const time = { timeouts: 'timed', tick: 100, delayMax: 1 } as const;

/**
 * Clients that ask the server for a lease, ask again after a refusal, and hold the lease while they
 * work.
 */
function clients(count: number, pauseMs: number, workMs: number, stimuli: ('want' | 'finish')[]) {
  const client = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { want: 'asking' } },
      asking: {
        entry: send('server', { type: 'acquire' }),
        on: { granted: 'holding', refused: 'waiting' },
      },
      waiting: { after: { [pauseMs]: 'asking' } },
      holding: { after: { [workMs]: 'idle' }, on: { finish: 'idle' } },
    },
  });
  return role(client, { count, stimuli });
}

/** Grants a lease of 2.5 seconds, by its clock. */
const serverWithClock = createMachine({
  context: { isTaken: false, grantedAt: 0 },
  on: {
    acquire: [
      {
        guard: ({ context }) => !context.isTaken || Date.now() - context.grantedAt >= 2500,
        actions: [
          assign(() => ({ isTaken: true, grantedAt: Date.now() })),
          reply({ type: 'granted' }),
        ],
      },
      { actions: reply({ type: 'refused' }) },
    ],
  },
});

/** Grants a lease of 45 seconds, by a timer. */
const serverWithTimer = createMachine({
  initial: 'free',
  states: {
    free: { on: { acquire: { target: 'taken', actions: reply({ type: 'granted' }) } } },
    taken: {
      after: { 45_000: 'free' },
      on: { acquire: { actions: reply({ type: 'refused' }) } },
    },
  },
});

/** Has positions that multiply the states and the zones, and change nothing else. */
function dial(length: number) {
  return createMachine({
    initial: 'at0',
    states: Object.fromEntries(
      Array.from({ length }, (_, at) => [`at${at}`, { on: { turn: `at${(at + 1) % length}` } }]),
    ),
  });
}

/** Has four entries. Each can be evicted 200 ms after it was filled, by the cache's clock. */
const cache = createMachine({
  types: {} as { events: { type: 'fill' | 'evict'; key: number } },
  context: { filledAt: [null, null, null, null] as (number | null)[] },
  on: {
    fill: {
      guard: ({ context, event }) => context.filledAt[event.key] === null,
      actions: assign(({ context, event }) => ({
        filledAt: context.filledAt.with(event.key, Date.now()),
      })),
    },
    evict: {
      guard: ({ context, event }) => {
        const at = context.filledAt[event.key];
        return typeof at === 'number' && Date.now() - at >= 200;
      },
      actions: assign(({ context, event }) => ({
        filledAt: context.filledAt.with(event.key, null),
      })),
    },
  },
});
const requests = [0, 1, 2, 3].flatMap((key) => [
  { type: 'fill' as const, key },
  { type: 'evict' as const, key },
]);

const warmUp = createMachine({
  initial: 'cold',
  states: { cold: { after: { 2000: 'warm' } }, warm: {} },
});

describe('A search in ticks with a long delay', () => {
  it('goes on beyond its limit on work if it is half done', () => {
    const protocol = defineProtocol({
      id: 'lease',
      roles: () => ({
        dial: role(dial(50), { count: 2, stimuli: ['turn'] }),
        server: role(serverWithClock),
        client: clients(1, 100, 2200, ['want', 'finish']),
      }),
      time,
      // Zones can't decide this kind of property.
      properties: ({ alwaysReachable }) => ({
        canHold: alwaysReachable(
          'a client can always get the lease',
          (view) => view.count('client', (one) => one.matches('holding')) > 0,
        ),
      }),
    });
    const result = checkSync(protocol, { search: 'auto' });
    expect(verdictOrOffer(result)).toBe('offered');
  });

  it('ends without repeating a violation that zones have found', () => {
    const protocol = defineProtocol({
      id: 'lease',
      roles: () => ({
        server: role(serverWithTimer),
        client: clients(6, 12_000, 46_000, ['want']),
      }),
      time,
      properties: ({ invariant }) => ({
        alone: invariant(
          'at most one client holds the lease',
          (view) => view.count('client', (one) => one.matches('holding')) <= 1,
        ),
      }),
    });
    expect(checkSync(protocol)).toMatchObject({
      verdict: 'violated',
      searches: [
        { name: 'plain', decided: [] },
        { name: 'zones', decided: ['alone'] },
      ],
    });
  });
});

describe('The search up to the default horizon', () => {
  it('ends once aging has decided the model, if the caller reports the states of aging', () => {
    const protocol = defineProtocol({
      id: 'cache',
      roles: () => ({
        cache: role(cache, { stimuli: requests }),
        dial: role(dial(3), { stimuli: ['turn'] }),
        warmUp: role(warmUp),
      }),
      time,
      properties: ({ alwaysReachable }) => ({
        canFill: alwaysReachable(
          'an entry can always be filled',
          (view) => view.process('cache').context.filledAt[0] !== null,
        ),
      }),
    });
    const options = { statesMax: 100_000_000 } as const;
    expect(verdictOrOffer(checkSync(protocol, options))).toBe('offered');
  });
});
