import { describe, expect, it } from 'vitest';
import { countsOf, verdictsOf } from './counts.ts';
import { multiPaxos } from './multi-paxos.ts';
import { naiveCounts } from './naive-search.ts';
import { raft } from './raft.ts';
import { staticRaft } from './static-raft.ts';
import { checkPlain } from '../../support/check-plain.ts';

describe('Raft with a static configuration', () => {
  // Counted by TLC with symmetry of the servers.
  it('has the state count of TLC with 3 servers, logs of 2 and terms to 3', () => {
    const result = checkPlain(staticRaft, { parameters: { servers: 3, logMax: 2, termMax: 3 } });
    expect([result.distinctStates, result.depth]).toEqual([5_509, 15]);
    expect(verdictsOf(result)).toEqual({
      onePrimaryPerTerm: 'holds in bounds',
      leaderCompleteness: 'holds in bounds',
      stateMachineSafety: 'holds in bounds',
      canRollBack: 'holds',
    });
  });
});

describe('Raft with one election', () => {
  // Counted by TLC with symmetry of the servers, without the variables that only bound or record
  // the run.
  it('has the state count of TLC with 3 servers and one value', () => {
    const result = checkPlain(raft);
    expect([result.verdict, result.distinctStates, result.depth]).toEqual(['holds', 6_247, 35]);
  });
});

describe('MultiPaxos', () => {
  it.each([
    { reads: 0, ballotMax: 1, counts: [51, 88, 12] },
    { reads: 1, ballotMax: 1, counts: [736, 1_397, 18] },
    { reads: 0, ballotMax: 2, counts: [2_628, 4_697, 19] },
  ])('has the counts of a naive search, with ballots to $ballotMax', (row) => {
    const { counts, ...parameters } = row;
    const result = checkPlain(multiPaxos, { parameters });
    expect(countsOf(result)).toEqual(counts);
    expect(naiveCounts(multiPaxos, { parameters })).toEqual(counts);
    expect(verdictsOf(result)).toEqual({
      linearizability: 'holds',
      canTerminate: 'holds',
      canDisagree: 'violated',
    });
  });

  // Its README states that it is not linearizable with one reply less than a majority.
  it('loses a write that it commits too early', () => {
    const { properties } = checkPlain(multiPaxos, { parameters: { missing: 1 } });
    const broken = properties.find(({ name }) => name === 'linearizability');
    expect([broken?.verdict, broken?.trace?.steps.length]).toEqual(['violated', 10]);
  });
});
