import { checkSync, defineProtocol, reply, role, send } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';

const time = { timeouts: 'timed', tick: 100, delayMax: 1 } as const;

/** Clients that ask the server for a lease, ask again after a refusal, and hold the lease while they work. */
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

/** Has 50 positions, which multiply the states and the zones, and change nothing else. */
const dial = createMachine({
  initial: 'at0',
  states: Object.fromEntries(
    Array.from({ length: 50 }, (_, at) => [`at${at}`, { on: { turn: `at${(at + 1) % 50}` } }]),
  ),
});

describe('A search in ticks with a long delay', () => {
  it('goes on beyond its limit on work if it is half done', () => {
    const protocol = defineProtocol({
      id: 'lease',
      roles: () => ({
        dial: role(dial, { count: 2, stimuli: ['turn'] }),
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
    expect(result.verdict).toBe('holds in bounds');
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
