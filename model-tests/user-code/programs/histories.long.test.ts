import { describe, expect, it } from 'vitest';
import type { History } from '../../../src/protocol/history.ts';
import { searchOrder } from '../../../src/protocol/order-search.ts';
import { ResultTable } from '../../../src/protocol/result-table.ts';
import {
  services,
  simulate,
  type Call,
  type Service,
  type TimedCall,
} from './histories.fixture.ts';

/**
 * Tries every order of every subset, by the times of the calls. It shares no code with the search.
 */
function isLinearizable(
  { object }: Service,
  calls: readonly TimedCall[],
  state = object.initial,
): boolean {
  if (calls.every(({ end }) => end === Infinity)) return true;
  return calls.some((next) => {
    if (calls.some(({ end }) => end < next.start)) return false;
    const result = object.invoke(state, next.call);
    const fits =
      next.end === Infinity || JSON.stringify(result.answer) === JSON.stringify(next.answer);
    const rest = calls.filter((other) => other !== next);
    return fits && isLinearizable({ object } as Service, rest, result.state);
  });
}

function searchFor({ object }: Service) {
  const table = new ResultTable(object, 'object');
  return (history: History<Call>, workMax: number) => {
    const order = searchOrder(history, table, (work) => work <= workMax);
    return typeof order === 'string' ? order : 'found';
  };
}

/** Unanswered calls of `put` with different values, and then an answer that is never right. */
function wrongAfter(count: number, last: Call): History<Call> {
  const puts = Array.from({ length: count }, (_, at) => ({
    call: { type: 'put', n: at + 1 },
    after: {},
  }));
  return { client: [...puts, { call: last, answer: 'wrong', after: {} }] };
}

describe.each(Object.entries(services))('The search for an order of a %s', (_, service) => {
  it('agrees with brute force on 300 random histories', () => {
    const search = searchFor(service);
    const verdicts = Array.from({ length: 300 }, (__, seed) => {
      const { history, timed } = simulate(service, {
        seed,
        callCount: 6 + (seed % 5),
        clientCount: 1 + (seed % 4),
        lost: [0, 0.3, 0.5][seed % 3]!,
        forgotten: 0.3,
        valuesMax: seed % 7 < 2 ? 2 : Infinity,
      });
      const verdict = search(history, Infinity);
      expect([seed, verdict]).toEqual([seed, isLinearizable(service, timed) ? 'found' : 'none']);
      return verdict;
    });
    expect(new Set(verdicts)).toEqual(new Set(['found', 'none']));
  });

  it('explains 50 calls of which half get no answer, with a fiftieth of the limit', () => {
    for (const seed of [1, 2, 3, 4]) {
      const { history } = simulate(service, { seed, callCount: 50, clientCount: 3, lost: 0.5 });
      expect(searchFor(service)(history, 100_000)).toBe('found');
    }
  });
});

describe('A wrong answer', () => {
  it('is found after 100 unanswered writes of a register', () => {
    expect(searchFor(services.register)(wrongAfter(100, { type: 'get' }), 500_000)).toBe('none');
  });

  it('is found after 100 unanswered calls of a counter', () => {
    expect(
      searchFor(services.counter)(
        {
          client: wrongAfter(100, { type: 'next' }).client!.map((one) => ({
            ...one,
            call: { type: 'next' },
          })),
        },
        100_000,
      ),
    ).toBe('none');
  });

  it('is found after 6 unanswered appends, whatever an earlier search has given up', () => {
    const search = searchFor(services.log);
    const history = wrongAfter(6, { type: 'get' });
    expect([50_000, 50_000, 500_000].map((workMax) => search(history, workMax))).toEqual([
      'unknown',
      'unknown',
      'none',
    ]);
  });
});
