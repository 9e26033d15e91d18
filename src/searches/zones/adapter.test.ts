import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { checkSync } from '../../check/check.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';

/** Checks a door that opens only if a knock comes strictly between two times. A tick has 100 ms. */
function checkDoor(afterMs: number, beforeMs: number) {
  const door = createMachine({
    context: () => ({ closedAt: Date.now() }),
    initial: 'closed',
    states: {
      closed: {
        on: {
          knock: {
            guard: ({ context }) =>
              Date.now() - context.closedAt > afterMs && Date.now() - context.closedAt < beforeMs,
            target: 'open',
          },
        },
      },
      open: {},
    },
  });
  const protocol = defineProtocol({
    id: 'door',
    roles: () => ({ door: role(door, { stimuli: ['knock'] }) }),
    time: { timeouts: 'timed', tick: 100 },
    properties: ({ invariant }) => ({
      staysClosed: invariant('the door stays closed', (view) =>
        view.process('door').matches('closed'),
      ),
    }),
  });
  return checkSync(protocol);
}

describe('The search over zones', () => {
  it('finds the only millisecond of a violation, between two ticks', () => {
    const { verdict, properties } = checkDoor(10, 12);
    expect(verdict).toBe('violated');
    expect(properties[0]?.trace?.steps.map(({ action }) => action)).toMatchObject([
      { kind: 'tick', ms: 11 },
      { kind: 'stimulus' },
    ]);
  });

  it('proves with a single zone that no millisecond lies in an empty interval', () => {
    const { verdict, zones } = checkDoor(12, 10);
    expect(verdict).toBe('holds');
    expect(zones).toMatchObject({ count: 1, proved: ['staysClosed'] });
  });
});
