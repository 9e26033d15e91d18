import type { Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { countsOf, verdictsOf } from './counts.ts';
import { dieHard } from './die-hard.ts';
import { racingCounters } from './racing-counters.ts';
import { riverCrossing } from './river-crossing.ts';
import { checkPlain } from '../../support/check-plain.ts';

/** The verdict on the only property and the length of its witness. */
function witnessOf(protocol: Protocol, parameters: Readonly<Record<string, number>>) {
  const [property] = checkPlain(protocol, { parameters, keepGoing: true }).properties;
  return [property?.verdict, property?.trace?.steps.length];
}

describe('Reachability', () => {
  it('finds four gallons in six steps, with the state count of TLC', () => {
    const result = checkPlain(dieHard);
    expect(result.properties[0]?.trace?.steps).toHaveLength(6);
    // Each of six actions is always enabled.
    expect(countsOf(result).slice(0, 2)).toEqual([16, 1 + 16 * 6]);
  });

  it('finds that four gallons are unreachable if both jugs hold five', () => {
    expect(witnessOf(dieHard, { small: 5 })).toEqual(['violated', undefined]);
  });

  it.each([
    { pairs: 3, seats: 2, crossings: 11 },
    { pairs: 4, seats: 2, crossings: undefined },
    { pairs: 4, seats: 3, crossings: 9 },
    { pairs: 5, seats: 3, crossings: 11 },
    { pairs: 6, seats: 3, crossings: undefined },
  ])(
    'solves the river crossing, or shows that it has no solution: $pairs missionaries and cannibals, a boat for $seats',
    ({ crossings, ...parameters }) => {
      const verdict = crossings === undefined ? 'violated' : 'holds';
      expect(witnessOf(riverCrossing, parameters)).toEqual([verdict, crossings]);
    },
  );

  it('finds a final count of 2, but never 1, for two processes that increment a counter repeatedly', () => {
    const result = checkPlain(racingCounters, { parameters: { times: 3 }, keepGoing: true });
    expect(verdictsOf(result)).toEqual({
      endsWithAll: 'holds',
      endsWithTwo: 'holds',
      endsWithOne: 'violated',
    });
  });
});
