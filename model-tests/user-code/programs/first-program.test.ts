import { describe, expect, it } from 'vitest';
import { findViolation, reportOn, twoNodes, type StartNode } from './outcomes.ts';

/** Each node pays the other once. It is bad if it has counted two payments. */
const paying =
  (deduplicates: boolean): StartNode =>
  ({ id, send }) => {
    let count = 0;
    send(id === 'node1' ? 'node2' : 'node1', { type: 'pay' });
    return {
      receive: () => void (count = deduplicates ? 1 : count + 1),
      state: () => ({ isBad: count > 1 }),
    };
  };

const options = { network: { duplication: { max: 1 } } };

describe('Random runs of programs', () => {
  it('find a payment that counts twice if its message is duplicated', async () => {
    const { property, trace } = await findViolation(twoNodes(paying(false)), options);
    expect(property).toBe('safe');
    expect(trace.steps.map(({ action }) => action.kind)).toEqual([
      'duplicate',
      'deliver',
      'deliver',
    ]);
  });

  it('pass once the receiver ignores duplicates', async () => {
    expect(await reportOn(twoNodes(paying(true)), options)).toMatch(
      /^"nodes": no violation found in 50 runs/,
    );
  });
});
