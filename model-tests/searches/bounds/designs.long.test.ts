import { check } from '#faultline';
import { describe, expect, it } from 'vitest';
import { designs, provedDesigns } from './growing-designs.ts';

const parameters = { fixed: true };

describe('a check with eventsMax', () => {
  for (const { protocol, bugEvents: eventsMax } of designs) {
    if (eventsMax === undefined) continue;

    it(`needs a bound of ${eventsMax} for the bug of ${protocol.id}`, async () => {
      expect((await check(protocol, { eventsMax })).verdict).toBe('violated');
      const { verdict, bound } = await check(protocol, { eventsMax: eventsMax - 1 });
      expect(verdict).toBe('holds in bounds');
      expect(bound).toMatchObject({ max: eventsMax - 1, isChosen: false });
    });

    it(`passes the fixed ${protocol.id} with a bound of ${eventsMax}`, async () => {
      const { verdict, bound } = await check(protocol, { parameters, eventsMax });
      expect(verdict).toBe('holds in bounds');
      expect(bound).toMatchObject({ max: eventsMax, isChosen: false });
    });
  }
});

it.each(provedDesigns)('Zones prove the fixed $protocol.id', async ({ protocol }) => {
  const { verdict, bound, zones } = await check(protocol, { parameters, search: 'auto' });
  expect([verdict, bound, zones?.why]).toEqual(['holds', undefined, undefined]);
  expect(zones?.proved).toHaveLength(2);
});
