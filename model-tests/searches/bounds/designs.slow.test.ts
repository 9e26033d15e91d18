import { check } from '#faultline';
import { withoutBounds } from '../../support/without-bounds.ts';
import { describe, expect, it } from 'vitest';
import { shortPollLongLease } from '../../../specs/examples/durations/short-poll-long-lease.ts';
import { boundedDesigns, designs } from './growing-designs.ts';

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
    const { verdict, bound, model } = await check(design.protocol, options);
    const { boundMin, budgetMin } = design;
    expect([verdict, model.budgets === undefined]).toEqual([
      design.verdict,
      boundMin !== undefined,
    ]);
    expect(bound?.max).toBeGreaterThanOrEqual((boundMin ?? budgetMin)!);
  });
});
