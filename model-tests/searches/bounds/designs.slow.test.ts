import { check } from '#faultline';
import { withoutBounds } from '../../support/without-bounds.ts';
import { describe, expect, it } from 'vitest';
import { shortPollLongLease } from '../../../specs/examples/durations/short-poll-long-lease.ts';
import { listBudgets } from '../../../src/protocol/budgets.ts';
import { boundedDesigns, designs } from './growing-designs.ts';
import { verdictOrOffer } from '../../support/established.ts';

describe('a check without eventsMax', () => {
  it.each([...designs, { protocol: shortPollLongLease }])(
    'finds the bug of $protocol.id',
    async ({ protocol }) => {
      expect((await check(protocol, { search: 'auto' })).verdict).toBe('violated');
    },
  );

  const undeclared = boundedDesigns.map((one) => ({
    ...one,
    protocol: withoutBounds(one.protocol),
  }));

  it.each(undeclared)('ends with $verdict for the fixed $protocol.id', async (design) => {
    const options = { parameters: { fixed: true }, search: 'auto' } as const;
    const result = await check(design.protocol, options);
    const { bound, model, offer } = result;
    const { boundMin, budgetMin } = design;
    expect([verdictOrOffer(result), model.budgets === undefined]).toEqual([
      design.verdict,
      boundMin !== undefined,
    ]);
    const budgets = listBudgets(offer?.scope.budgets).map(({ max }) => max);
    const reached = budgets.length > 0 ? Math.min(...budgets) : bound?.max;
    expect(reached).toBeGreaterThanOrEqual((boundMin ?? budgetMin)!);
  });
});
