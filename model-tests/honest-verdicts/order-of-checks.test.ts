import { describe, expect, it, vi } from 'vitest';
import { assign, createMachine, type AnyStateMachine } from 'xstate';
import { checkSync, defineProtocol, protocolOfMachine, role } from '../../src/index.ts';
import { expectNever } from '../../src/testing/index.ts';

function protocolWith(chart: AnyStateMachine) {
  return defineProtocol({
    id: 'one',
    roles: () => ({ a: role(chart, { stimuli: ['go'] }) }),
    properties: ({ invariant }) => ({
      small: invariant(
        'n is below 0.9',
        (view) => (view.process('a').context as { n: number }).n < 0.9,
      ),
    }),
  });
}

describe('a protocol whose chart was checked alone before', () => {
  it('may not draw random numbers', () => {
    const chart = createMachine({
      context: { n: 0 },
      on: { go: { actions: assign({ n: () => Math.random() }) } },
    });
    vi.spyOn(console, 'warn').mockImplementationOnce(() => undefined);
    expectNever(chart, ({ context }) => context.n < 0);
    expect(() => checkSync(protocolWith(chart))).toThrow(/FL206.*reads Math\.random\(\)/);
  });

  it('may not read the clock, in a copy from provide() either', () => {
    const chart = createMachine(
      { context: { n: 0 }, on: { go: { guard: 'isLate', actions: assign({ n: 1 }) } } },
      { guards: { isLate: ({ context }) => Date.now() > 2e12 + context.n } },
    );
    protocolOfMachine(chart);
    expect(() => checkSync(protocolWith(chart.provide({})))).toThrow(/FL206.*reads Date\.now\(\)/);
  });
});
