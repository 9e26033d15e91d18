import fc from 'fast-check';
import { expect, it } from 'vitest';
import { createMachine, initialTransition, not, type AnyStateMachine } from 'xstate';
import { fastSelection } from './select-transitions.ts';

const isOdd = ({ event }: { event: { n: number } }) => event.n % 2 === 1;

function selections(config: object) {
  const guards = { isLarge: ({ event }: { event: { n: number } }) => event.n > 1 };
  const machine = createMachine(config as never, { guards } as never) as AnyStateMachine;
  const byXState = machine.getTransitionData.bind(machine);
  const [snapshot] = initialTransition(machine);
  return { snapshot, byXState, select: fastSelection(machine, byXState) };
}

it('selects the same transitions as XState in random charts', () => {
  const guard = fc.constantFrom<unknown>(undefined, isOdd, isOdd, 'isLarge', not('isLarge'));
  const transitions = fc.array(fc.record({ guard }), { maxLength: 2 });
  const on = fc.dictionary(fc.constantFrom('a', 'a.b', 'c', '*', 'a.*'), transitions, {
    maxKeys: 2,
  });
  const state = (depth: number): fc.Arbitrary<object> =>
    depth === 0
      ? fc.record({ on })
      : fc.oneof(
          fc.record({ on }),
          fc.record({ on, initial: fc.constant('x'), states: fc.record({ x: state(depth - 1) }) }),
          fc.record({
            on,
            type: fc.constant('parallel'),
            states: fc.dictionary(fc.constantFrom('x', 'y'), state(depth - 1), { minKeys: 1 }),
          }),
        );
  let selected = 0;
  for (const config of fc.sample(state(2), { seed: 61, numRuns: 100 })) {
    const { snapshot, byXState, select } = selections(config);
    for (const type of ['a', 'a.b', 'c', 'd']) {
      for (const event of [0, 1, 2].map((n) => ({ type, n }))) {
        const [found, expected] = [select(snapshot, event), byXState(snapshot, event)];
        expect(found.map((transition) => expected.indexOf(transition))).toEqual([
          ...expected.keys(),
        ]);
        selected += found.length;
      }
    }
  }
  expect(selected).toBeGreaterThan(100);
});

it('lets XState say where a guard has thrown an error', () => {
  const guard = () => JSON.parse('') as boolean;
  const { snapshot, select } = selections({ id: 'door', on: { open: { guard } } });
  expect(() => select(snapshot, { type: 'open' })).toThrow(/event 'open' in state node 'door'/);
});
