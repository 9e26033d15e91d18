import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { lamportClocks } from '../spec.ts';
import { verdictsOf } from '../../../model-tests/compared-with/published-models/counts.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

const promises = [
  'mutex',
  'inOrder',
  'boundedNetwork',
  'neverStuck',
  'noStarvation',
  'allObserved',
  'clockCondition',
];

const possibilities = ['canFinish', 'canQueue', 'canTie', 'canDifferUnrelated'];

const allHold = Object.fromEntries([...promises, ...possibilities].map((name) => [name, 'holds']));
describe('Lamport clocks', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(lamportClocks, 'tiny', {
      // In each of two rounds of two processes: want, request, acknowledgement, exit. Every release
      // except the last is followed by a message on the same channel, so it has to be received.
      canFinish: 2 * 2 * 4 + 3,
      // Both want to enter; the request and the acknowledgement of the first.
      canQueue: 2 + 2,
      canTie: 2,
      // One process wants to enter, is acknowledged, enters, leaves and wants to enter again. The
      // other wants to enter at 2.
      canDifferUnrelated: 1 + 2 + 1 + 1 + 1,
    });
  });

  it('are equal for concurrent requests if both processes start with a request', () => {
    const result = checkSync(lamportClocks, { parameters: { processes: 2, rounds: 1 } });
    expect(result.verdict).toBe('holds');
    expect(verdictsOf(result)).toEqual({ ...allHold, canDifferUnrelated: 'violated' });
  });
});

describe('A mutation of Lamport clocks', () => {
  // Here, a process enters in the step that allows it. The other lengths come from a model written
  // without charts, where entering is a separate step: one more for each of the two processes that
  // are inside.
  it.each([
    { mutation: 'no-ack-wait', steps: 2, finer: 4 },
    { mutation: 'no-tie-break', steps: 6, finer: 8 },
    { mutation: 'non-fifo', steps: 6, finer: 8 },
    { mutation: 'clock-not-advanced-on-receive', steps: 6, finer: 8 },
    { mutation: 'merge-without-increment', steps: 6, finer: 8 },
  ])('lets two processes inside in $steps steps, or in $finer finer ones: $mutation', (row) => {
    const { properties } = checkSync(lamportClocks, { mutation: row.mutation, keepGoing: true });
    const mutex = properties.find(({ name }) => name === 'mutex');
    expect([mutex?.verdict, mutex?.trace?.steps.length]).toEqual(['violated', row.steps]);
    expect(row.steps + 2).toBe(row.finer);
  });
});
