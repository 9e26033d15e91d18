import { describe, expect, it } from 'vitest';
import { countsOf, verdictsOf } from './counts.ts';
import { paxos } from './paxos.ts';
import { checkPlain } from '../../support/check-plain.ts';

describe('Paxos', () => {
  it.each([
    { acceptors: 1, values: 1, ballotMax: 1, counts: [25, 82, 9] },
    { acceptors: 2, values: 1, ballotMax: 1, counts: [81, 326, 13] },
    { acceptors: 2, values: 2, ballotMax: 1, counts: [145, 611, 13] },
    { acceptors: 2, values: 2, ballotMax: 2, counts: [1_501, 8_222, 19] },
  ])(
    'has the counts of TLC with $acceptors acceptors, $values values, ballots to $ballotMax',
    (row) => {
      const { counts, ...parameters } = row;
      const result = checkPlain(paxos, { parameters });
      expect(countsOf(result)).toEqual(counts);
      expect(verdictsOf(result)).toEqual({
        agreement: 'holds',
        votesSafe: 'holds',
        lastVotes: 'holds',
        messages: 'holds',
        canChoose: 'holds',
      });
    },
  );
});
