import { expect, it } from 'vitest';
import { naiveCounts } from '../published-models/naive-search.ts';
import { everySpec } from '../../support/every-spec.ts';
import { resultIn } from '../../support/results.ts';

/** The naive search explores about a thousand states per second. */
const statesMax = 3000;
const counted = everySpec
  .map((protocol) => ({ id: protocol.id, protocol, ...resultIn(protocol.id, 'tiny') }))
  .filter(({ distinct }) => distinct <= statesMax);

it.each(counted)(
  'has the counts of a search with one local step at a time in size tiny: $id',
  ({ protocol, distinct, generated, depth }) => {
    expect(naiveCounts(protocol, { size: 'tiny' })).toEqual([distinct, generated, depth]);
  },
);
