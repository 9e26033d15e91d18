import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { multiPaxos } from '../spec.ts';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import { naiveSearch } from '../../../model-tests/compared-with/published-models/naive-search.ts';
import {
  caughtBy,
  counterexampleOf,
  labelsOf,
  replayedLabels,
} from '../../../model-tests/support/caught.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

// A replica starts an election, and a prepare and a promise are delivered.
const phase1 = 3;

// A command, an accept and its answer; then both other replicas learn that it is chosen.
const command = 1 + 2 + 2;

describe('Multi-Paxos', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(multiPaxos, 'tiny', {
      canFill: phase1 + command,
      // A leader accepts a command itself, and reports it in the next election.
      canTakeOver: phase1 + 1 + phase1,
      canRecover: 2 + phase1 + command,
    });
    expectLengths(multiPaxos, 'small', {
      canFill: phase1 + 2 * command,
      canTakeOver: phase1 + 1 + phase1,
      // A command is accepted; the next leader takes it over, and another command is accepted.
      canShare: phase1 + 2 + phase1 + 2,
      // Only the second of two commands is accepted. A leader that learns only of that one fills
      // the first slot with a no-op.
      canFillGap: phase1 + 3 + phase1 + 1,
      canPipeline: phase1 + 3,
    });
    // Two elections; the second leader takes over the write. The write and the read are each
    // accepted in their own slot.
    expectLengths(multiPaxos, 'clients', { canRead: phase1 + 1 + phase1 + 1 + 2 + 2 });
  });

  it('has the counts of a search that takes one step at a time', () => {
    const parameters = { slots: 1, ballots: 1, crashes: 0 };
    const { counts } = naiveSearch(multiPaxos, parameters);
    expect(countsOf(checkSync(multiPaxos, { parameters }))).toEqual(counts);
  });

  // No process restarts.
  it.each([
    { crashes: 1, verdict: 'holds' },
    { crashes: 2, verdict: 'violated' },
  ])('terminates as long as a majority is up: $crashes of 3 down', ({ crashes, verdict }) => {
    const parameters = { slots: 1, ballots: 1, crashes };
    const faults = { crash: { restart: false } };
    const result = checkSync(multiPaxos, { parameters, faults, keepGoing: true });
    expect(verdictsOf(result)).toMatchObject({ agreement: 'holds', termination: verdict });
  });
});

describe('The clients of Multi-Paxos', () => {
  // In a single slot, either the write or a read is executed.
  it('see a linearizable history in a single slot', () => {
    const result = checkSync(multiPaxos, { parameters: { slots: 1, clients: true } });
    expect(result.verdict).toBe('holds');
    expect(verdictsOf(result)).toMatchObject({ canRead: 'violated', linearizable: 'holds' });
    expect(countsOf(result)).toEqual([2_920, 7_013, 19]);
  });

  it('notice if a new leader forgets a chosen command: own-log-end', () => {
    const parameters = { slots: 1, clients: true };
    const { properties } = checkSync(multiPaxos, {
      mutation: 'own-log-end',
      parameters,
      keepGoing: true,
    });
    const seen = properties.find(({ name }) => name === 'linearizable');
    // Two elections, a write that is answered, and a read in the same slot.
    expect([seen?.verdict, seen?.trace?.steps.length]).toEqual(['violated', 3 + 3 + 3 + 3]);
  });

  it('notice an expired lease only if the previous leader is elected again: lease-read', () => {
    const property = caughtBy(multiPaxos, 'lease-read', { ballots: 2 });
    expect(property?.verdict).toBe('holds');
  });
});

describe('A mutation of Multi-Paxos', () => {
  it('is not caught without a crash: volatile-accepted', () => {
    const property = caughtBy(multiPaxos, 'volatile-accepted', { crashes: 0 });
    expect(property?.verdict).toBe('holds');
  });

  it('is not caught with two ballots, in which no leader has a choice: first-value-wins', () => {
    expect(caughtBy(multiPaxos, 'first-value-wins', { ballots: 2 })?.verdict).toBe('holds');
  });

  it('is not caught in a single slot: gaps-left, order-of-arrival', () => {
    for (const mutation of ['gaps-left', 'order-of-arrival']) {
      expect(caughtBy(multiPaxos, mutation, { slots: 1 })?.verdict).toBe('holds');
    }
  });
});

describe('Multi-Paxos', () => {
  it('satisfies its properties if a leader starts two elections', () => {
    const result = checkSync(multiPaxos, { parameters: { slots: 1, ballots: 3 } });
    expect(result.verdict).toBe('holds');
    // Two elections with a command each. The first leader is deposed and tries again, and its
    // prepare arrives.
    const choice = result.properties.find(({ name }) => name === 'canChoose');
    expect(choice?.trace?.steps.length).toBe(4 + 4 + 3);
    const { items } = result.coverage;
    expect(items.find(({ name }) => name === 'preparing.on.lead')?.exercised).toBe(true);
  });

  it('has the counts of a search that takes one step at a time', () => {
    const parameters = { slots: 1, ballots: 1, crashes: 1 };
    const { counts } = naiveSearch(multiPaxos, parameters);
    expect(countsOf(checkSync(multiPaxos, { parameters }))).toEqual(counts);
  });
});

describe('A mutation of Multi-Paxos', () => {
  it('is caught: gaps-left', async () => {
    const property = counterexampleOf(multiPaxos, 'gaps-left');
    const { steps } = multiPaxos.mutations['gaps-left'] ?? {};
    expect([property?.verdict, property?.trace?.steps.length]).toEqual(['violated', steps]);
    expect(await replayedLabels(multiPaxos, property)).toEqual(labelsOf(property));
  });
});
