import { describe, expect, it } from 'vitest';
import { transition } from 'xstate';
import { lengthsIn } from '../../../model-tests/support/results.ts';
import { server } from '../spec.ts';
import { fullStartOf } from '../extensions/state.ts';

describe('Raft', () => {
  it('has witnesses of the expected lengths', () => {
    expect(lengthsIn('raft', 'small')).toMatchObject({
      // An election: timeout, request, vote. A command; an entry and its answer; the commit to both followers.
      canCommit: 3 + 1 + 2 + 2,
      // A crash and a restart; an election, a command, an entry and its answer.
      canRecover: 2 + 3 + 1 + 2,
      // Two elections. A voter in the second one need not know about the first.
      canDepose: 3 + 3,
      // Two elections, and a command from each leader.
      canConflict: 3 + 1 + 3 + 1,
    });
  });

  it('is unsafe if a server loses its stable storage', () => {
    expect(lengthsIn('raft', 'amnesic')).toMatchObject({
      logMatching: 10,
      committedIsStored: 8,
      refinesConsensus: 13,
      electionSafety: 8,
      stateMachineSafety: 13,
    });
  });

  it.each([
    [2, 1],
    [1, 1],
  ])('moves nextIndex from %i to %i when a request of an old term is refused', (before, after) => {
    const ids = ['server1', 'server2'];
    const given = {
      id: 'server1',
      servers: ids,
      members: ids,
      answersStale: true,
      asksFirst: false,
    };
    const log = [{ term: 1, command: 'x' }];
    const context = { ...fullStartOf(given), currentTerm: 3, log, nextIndex: { server2: before } };
    const [next] = transition(server, server.resolveState({ value: 'leader', context }), {
      type: 'appended',
      from: 'server2',
      term: 3,
      success: false,
      index: before - 1,
    });
    expect(next.context.nextIndex).toEqual({ server2: after });
  });
});
