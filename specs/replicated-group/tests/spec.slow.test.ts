import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { caughtBy } from '../../../model-tests/support/caught.ts';
import { raftGroup } from '../../../model-tests/support/raft-group.ts';
import { replicatedGroup } from '../spec.ts';
import { groupState, logsOf, startsWith } from '../logs.ts';

describe('A replicated group', () => {
  it('has one state per log without a leader, and one per log and extension known to a leader', () => {
    const logs = logsOf(2, ['v1', 'v2']);
    const led = logs.flatMap((log) => logs.filter((known) => startsWith(known, log)));
    const { distinctStates } = checkSync(replicatedGroup, { size: 'small' });
    expect(distinctStates).toBe(logs.length + led.length);
  });

  it('represents the log and the leader of a protocol as a state', () => {
    const context = { log: ['v1'], known: ['v1', 'v2'] };
    expect(groupState(['v1'], ['v1', 'v2'])).toEqual({
      processes: { group: { state: 'led', context } },
    });
    expect(groupState(['v1'], undefined)).toEqual({
      processes: { group: { state: 'leaderless', context: { log: ['v1'], known: [] } } },
    });
  });
});

describe('Raft', () => {
  it('implements a replicated group, in size deposing', () => {
    expect(checkSync(raftGroup, { size: 'deposing' }).verdict).toBe('holds in bounds');
  });

  it.each([
    // Two votes for each of two leaders. The log of the second lacks an entry that the first
    // commits.
    { mutation: 'vote-twice', steps: 9 },
    { mutation: 'no-up-to-date-check', steps: 9 },
    // An entry counts as committed while only the leader has it.
    { mutation: 'minority-commit', steps: 4 },
    { mutation: 'sent-is-stored', steps: 4 },
    { mutation: 'applied-at-once', steps: 8 },
  ])('no longer does with a mutation: $mutation', ({ mutation, steps }) => {
    const property = caughtBy(raftGroup, mutation);
    expect([property?.verdict, property?.trace?.steps.length]).toEqual(['violated', steps]);
  });
});

describe('Raft', () => {
  it('implements a replicated group if servers crash and recover, in size small', () => {
    expect(checkSync(raftGroup, { size: 'small' }).verdict).toBe('holds in bounds');
  });

  it.each([
    { mutation: 'vote-not-persisted', steps: 11 },
    { mutation: 'term-not-persisted', steps: 11 },
    { mutation: 'log-not-persisted', steps: 11 },
    { mutation: 'truncate-on-any-append', steps: 10 },
    { mutation: 'leader-tidies', steps: 10 },
  ])('no longer does with a mutation: $mutation', ({ mutation, steps }) => {
    const property = caughtBy(raftGroup, mutation);
    expect([property?.verdict, property?.trace?.steps.length]).toEqual(['violated', steps]);
  });
});
