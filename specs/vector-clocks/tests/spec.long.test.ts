import { checkSync, propertiesFor } from '#faultline';
import { describe, expect, it } from 'vitest';
import { vectorClocks, type roles } from '../spec.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

describe('Vector clocks', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(vectorClocks, 'small', {
      // Two processes act.
      canBeConcurrent: 2,
      // The first process sends to the second, and the second to the third. Both messages are
      // delivered.
      canRelay: 4,
      // A crash and a restart; each of three processes sends, and each receives.
      canGoOn: 2 + 2 * 3,
    });
    // Two messages are sent, and the later one is delivered.
    expectLengths(vectorClocks, 'tiny', { canOvertake: 3 });
  });

  it.each([{ loss: { max: 1 } }, { duplication: { max: 1 } }])(
    'satisfy their properties in a network with %o',
    (faults) => {
      const parameters = { processes: 2, rounds: 2 };
      const network = { order: 'unordered', ...faults } as const;
      expect(checkSync(vectorClocks, { parameters, network }).verdict).toBe('holds');
    },
  );

  // A [1,0,0]; B [0,1,0]; A sends with [2,0,0]; B receives and has [2,2,0].
  it('are [2,2,0] after B receives a message that A has sent with [2,0,0]', () => {
    const isExample = propertiesFor<typeof roles>().reachable(
      'the clocks match the example',
      (view) => {
        const ids = view.all('process').map(({ id }) => id);
        const clocks = view.all('process').map(({ context: { log } }) => {
          return log.map(({ clock }) => ids.map((id) => clock[id]));
        });
        const example = [
          [
            [1, 0, 0],
            [2, 0, 0],
          ],
          [
            [0, 1, 0],
            [2, 2, 0],
          ],
          [],
        ];
        return JSON.stringify(clocks) === JSON.stringify(example);
      },
    );
    const protocol = { ...vectorClocks, properties: { isExample }, expectationsFor: () => ({}) };
    const parameters = { processes: 3, rounds: 2, crashes: 0 };
    const [property] = checkSync(protocol, { parameters, depthMax: 5 }).properties;
    expect(property?.verdict).toBe('holds');
    expect(property?.trace?.steps.map(({ action }) => action.kind).sort()).toEqual([
      'deliver',
      ...Array.from({ length: 3 }, () => 'stimulus'),
    ]);
  });
});

describe('A mutation of vector clocks', () => {
  it.each([
    { mutation: 'lamport-clock', equal: 2, smaller: 3 },
    { mutation: 'wrong-component', equal: 3, smaller: 4 },
  ])('tells equal clocks from smaller ones: $mutation', ({ mutation, equal, smaller }) => {
    const { properties } = checkSync(vectorClocks, { mutation, keepGoing: true });
    const lengths = properties.map(({ name, trace }) => [name, trace?.steps.length]);
    expect(Object.fromEntries(lengths)).toMatchObject({
      distinctClocks: equal,
      strongClockCondition: smaller,
    });
  });

  it('assigns the next event an earlier time if the clock was lost: restart-reuses-id', () => {
    const options = { mutation: 'restart-reuses-id', keepGoing: true };
    const parameters = { processes: 2, rounds: 2, crashes: 1 };
    const { properties } = checkSync(vectorClocks, { ...options, parameters });
    const condition = properties.find(({ name }) => name === 'clockCondition');
    expect([condition?.verdict, condition?.trace?.steps.length]).toEqual(['violated', 4]);
  });
});
