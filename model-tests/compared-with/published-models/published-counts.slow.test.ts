import { stateGraph } from '#faultline';
import { describe, expect, it } from 'vitest';
import { atomicCommitment } from './acp-nb.ts';
import { backupTransactionManager } from './backup-transaction-manager.ts';
import { countsOf, verdictsOf } from './counts.ts';
import { failureDetectorCommit } from './failure-detector-commit.ts';
import { naiveCounts } from './naive-search.ts';
import { paxosCommit } from './paxos-commit.ts';
import { paxos } from './paxos.ts';
import { registerPaxos } from './register-paxos.ts';
import { unreliableDetectorCommit } from './unreliable-detector-commit.ts';
import { voteProof, waysToStep } from './vote-proof.ts';
import { voting, type VotingState } from './voting.ts';
import { checkPlain } from '../../support/check-plain.ts';

describe('Two-phase commit with a backup transaction manager', () => {
  it('has the counts of TLC with 3 resource managers, when both kinds of manager may fail', () => {
    const parameters = { resourceManagers: 3, rmMayFail: true, tmMayFail: true };
    const result = checkPlain(backupTransactionManager, { parameters });
    expect([result.verdict, ...countsOf(result)]).toEqual(['holds', 1_245, 5_841, 15]);
  });
});

describe('Paxos Commit', () => {
  it('has the counts of TLC with 2 resource managers and 3 acceptors', () => {
    const result = checkPlain(paxosCommit);
    expect([result.verdict, ...countsOf(result)]).toEqual(['holds', 1_321_761, 16_959_159, 28]);
  });
});

describe('Paxos', () => {
  it('has the counts of TLC with 3 acceptors and 2 values', () => {
    const parameters = { acceptors: 3, values: 2, ballotMax: 1 };
    const result = checkPlain(paxos, { parameters });
    expect([result.verdict, ...countsOf(result)]).toEqual(['holds', 3_921, 23_563, 17]);
  });
});

describe('A register by Paxos', () => {
  it('has the state count of Stateright with 3 servers and 2 clients', () => {
    const result = checkPlain(registerPaxos);
    expect([result.verdict, result.distinctStates]).toEqual(['holds', 16_668]);
    const chosen = result.properties.find(({ name }) => name === 'valueChosen');
    expect(chosen?.trace?.steps).toHaveLength(8);
  });
});

describe('Voting', () => {
  it('has the counts of TLC with 3 acceptors, 2 values and 3 ballots', () => {
    const parameters = { acceptors: 3, values: 2, ballotMax: 2 };
    expect(countsOf(checkPlain(voting, { parameters }))).toEqual([6_752, 41_017, 16]);
  });
});

describe('Voting as in VoteProof.tla', () => {
  // TLC, run with several workers, reports a depth of 15. The breadth-first depth of the same
  // states and steps is 14: workers that run ahead of each other can only find a longer path.
  it('has the state count of TLC with 3 acceptors, 2 values and 3 ballots', () => {
    const { verdict, distinctStates, depth } = checkPlain(voteProof);
    expect([verdict, distinctStates, depth]).toEqual(['holds', 6_962, 14]);
  });

  // One stimulus for each way in which TLC finds a vote safe would make 894, too many to try in
  // every state. Instead, the ways are counted in each state, plus one for the initial state.
  it('has as many steps as TLC generates', () => {
    const { states } = stateGraph(voteProof);
    const ways = states.map(({ record }) => {
      return waysToStep(record.processes[0]?.context as unknown as VotingState, 2);
    });
    expect(1 + ways.reduce((sum, count) => sum + count, 0)).toBe(318_877);
  });
});

describe('Atomic commitment with a simple broadcast', () => {
  // With 3 participants, it also has those of TLC: 54,944 states in 218,352 steps, up to depth 21.
  it('has the counts of a naive search with 2 participants and any votes', () => {
    const parameters = { participants: 2, broadcast: 'simple' };
    const result = checkPlain(atomicCommitment, { parameters });
    expect(result.verdict).toBe('holds');
    expect(countsOf(result)).toEqual(naiveCounts(atomicCommitment, { parameters }));
  });
});

describe('Atomic commitment with failure detectors', () => {
  it('has the counts of TLC with 3 participants, if every suspicion is right', () => {
    const result = checkPlain(failureDetectorCommit);
    expect([result.verdict, ...countsOf(result)]).toEqual(['holds', 24_922, 159_538, 16]);
  });

  it('has the counts of TLC with 2 participants, if any suspicion may be wrong', () => {
    const result = checkPlain(unreliableDetectorCommit);
    expect([result.verdict, ...countsOf(result)]).toEqual(['holds', 3_016, 49_592, 7]);
  });
});

describe('Non-blocking atomic commitment', () => {
  it('violates agreement if a decision is adopted before it is forwarded, as ACP_NB_WRONG_TLA.tla shows', () => {
    const { properties } = checkPlain(atomicCommitment, { mutation: 'deliver-before-forward' });
    const agreement = properties.find(({ name }) => name === 'agreement');
    expect(agreement?.verdict).toBe('violated');
    expect(agreement?.trace?.steps).toHaveLength(13);
  });

  it('has the counts of TLC with 2 participants and any votes', () => {
    const result = checkPlain(atomicCommitment, { parameters: { participants: 2 } });
    expect(countsOf(result)).toEqual([4_284, 23_988, 19]);
    expect(verdictsOf(result)).toEqual({
      agreement: 'holds',
      commitValidity: 'holds',
      abortValidity: 'holds',
      stability: 'holds',
      canCommit: 'holds',
      canAbort: 'holds',
    });
  });
});
