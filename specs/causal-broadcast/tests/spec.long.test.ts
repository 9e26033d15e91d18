import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { causalBroadcast } from '../spec.ts';
import { verdictsOf } from '../../../model-tests/compared-with/published-models/counts.ts';
import { labelsOf, replayedLabels } from '../../../model-tests/support/caught.ts';

const promises = ['causalDelivery', 'deliveredOnce', 'allDeliver', 'endsClear'];

const possibilities = ['canHoldForSender', 'canHoldForOther', 'canDifferInOrder', 'canFinish'];

const allHold = Object.fromEntries([...promises, ...possibilities].map((name) => [name, 'holds']));
describe('Causal broadcast', () => {
  it('has witnesses of the expected lengths', async () => {
    const parameters = { processes: 3, broadcasts: 2 };
    const witnesses = [
      ...checkSync(causalBroadcast, { size: 'tiny' }).properties,
      ...checkSync(causalBroadcast, { parameters, depthMax: 4 }).properties,
    ].filter(({ kind, trace }) => kind === 'reachable' && trace !== undefined);
    const steps = witnesses.map(({ name, trace }) => [name, trace?.steps.length]);
    expect(Object.fromEntries(steps)).toEqual({
      // One process broadcasts twice, and the second message arrives first.
      canHoldForSender: 3,
      // One process broadcasts, another receives the message and broadcasts, and the third receives
      // that answer.
      canHoldForOther: 4,
      // Two processes broadcast.
      canDifferInOrder: 2,
      // Each process broadcasts, and each message is delivered to two others.
      canFinish: 3 + 3 * 2,
    });
    for (const property of witnesses) {
      expect(await replayedLabels(causalBroadcast, property)).toEqual(labelsOf(property));
    }
  });

  it('satisfies its properties with two processes, either of which can crash', () => {
    const parameters = { processes: 2, broadcasts: 2, duplicates: 1, crashes: 1 };
    const result = checkSync(causalBroadcast, { parameters });
    expect(verdictsOf(result)).toEqual({ ...allHold, canHoldForOther: 'violated' });
  });

  it('leaves a process behind forever if a message is lost', () => {
    const network = { order: 'unordered', loss: { max: 1 } } as const;
    const verdicts = verdictsOf(
      checkSync(causalBroadcast, { size: 'tiny', network, keepGoing: true }),
    );
    expect(verdicts).toMatchObject({ causalDelivery: 'holds', deliveredOnce: 'holds' });
    expect(verdicts).toMatchObject({ allDeliver: 'violated', endsClear: 'violated' });
  });
});
