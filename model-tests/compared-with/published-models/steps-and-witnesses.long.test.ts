import { describe, expect, it } from 'vitest';
import { coffeeCan } from './coffee-can.ts';
import { countsOf, verdictsOf } from './counts.ts';
import { racingCounters } from './racing-counters.ts';
import { checkPlain } from '../../support/check-plain.ts';

describe('At its published size', () => {
  it('the coffee can with 100 beans satisfies its step invariants, with the state count of TLC', () => {
    const result = checkPlain(coffeeCan, { parameters: { beans: 100 } });
    expect(countsOf(result)).toEqual([5_150, 20_002, 1]);
    expect(verdictsOf(result)).toMatchObject({ decreases: 'holds', keepsParity: 'holds' });
  });

  it('a counter that two processes increment five times each can end at 2, but not at 1', () => {
    const result = checkPlain(racingCounters, { parameters: { times: 5 }, keepGoing: true });
    expect(verdictsOf(result)).toEqual({
      endsWithAll: 'holds',
      endsWithTwo: 'holds',
      endsWithOne: 'violated',
    });
  });
});
