import { checkSync, defineProtocol, role, stateGraph, walkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { assign, setup } from 'xstate';

const counter = setup({
  types: {
    context: {} as { readonly n: number },
    events: {} as { type: 'add' } | { type: 'jump' },
  },
}).createMachine({
  context: { n: 0 },
  on: {
    add: { actions: assign({ n: ({ context }) => context.n + 1 }) },
    jump: { actions: assign({ n: ({ context }) => context.n + 100 }) },
  },
});

/** A counter whose constraint accepts only values from `least` to `most`. */
function counting(least: number, most: number) {
  return defineProtocol({
    id: 'counter',
    title: 'A counter',
    roles: () => ({ counter: role(counter, { stimuli: [{ type: 'add' }, { type: 'jump' }] }) }),
    constraint: (view) => {
      const { n } = view.process('counter').context;
      return least <= n && n <= most;
    },
    properties: ({ invariant }) => ({
      never30: invariant('n is never 30', (view) => view.process('counter').context.n !== 30),
    }),
  });
}

describe('A constraint', () => {
  it('is rejected if it excludes every initial state', () => {
    const says = '[FL405] The constraint rejects every initial state';
    const nothing = counting(1, 50);
    expect(() => checkSync(nothing)).toThrow(says);
    expect(() => checkSync(nothing, { search: 'depth-first' })).toThrow(says);
    expect(() => walkSync(nothing)).toThrow(says);
    expect(() => stateGraph(nothing)).toThrow(says);
  });

  it('does not end walks, which find a violation 30 steps away', () => {
    const [checked] = checkSync(counting(0, 50)).properties;
    const [walked] = walkSync(counting(0, 50), { walks: 1 }).properties;
    expect([checked?.trace?.steps.length, walked?.trace?.steps.length]).toEqual([30, 30]);
  });

  it('does not increase the depth beyond the counterexample', () => {
    expect(checkSync(counting(0, 50)).depth).toBe(31);
  });
});
