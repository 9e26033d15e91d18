import { describe, expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { defineProtocol } from '../protocol/protocol.ts';
import { role } from '../protocol/role.ts';
import { gapTexts, study } from './study.ts';

const counter = createMachine({
  types: { context: {} as { count: number } },
  context: { count: 0 },
  on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
});

/**
 * Studies endless counters. The plain search stops at once, and the turns when the memory is full.
 */
async function checksBelow(limit: number) {
  const protocol = defineProtocol({
    id: 'counters',
    roles: () => ({ counter: role(counter, { count: 4, stimuli: ['add'] }) }),
    properties: ({ invariant }) => ({
      up: invariant('the first is up', (view) => view.process('counter1').alive),
      low: invariant('it stays low', (view) => view.process('counter1').context.count < limit),
    }),
  });
  const limits = { statesMax: 10, mutationStatesMax: 10, bytesMax: 2 ** 21 };
  const { checks } = await study(protocol, { spec: 'counters.ts', search: 'auto', ...limits });
  return [...checks.values()];
}

describe('A study in which searches take turns and cannot finish', () => {
  it('reports the bug that they have found', async () => {
    const checks = await checksBelow(8);
    expect(checks).toMatchObject([{ verdict: 'violated', ending: 'bytesMax' }]);
    expect(gapTexts(checks)).toEqual(['Violated: defaults.']);
  });

  it('keeps the result of the plain search if they have found none', async () => {
    const checks = await checksBelow(Infinity);
    expect(checks).toMatchObject([{ verdict: 'unknown', ending: 'statesMax' }]);
  });
});
