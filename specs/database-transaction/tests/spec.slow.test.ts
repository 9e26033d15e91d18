import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { naiveSearch } from '../../../model-tests/compared-with/naive-checker/naive-search.ts';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import {
  caughtBy,
  counterexampleOf,
  labelsOf,
  replayedLabels,
} from '../../../model-tests/support/caught.ts';
import { isSerializable, properties as declared, type Access } from '../properties.ts';
import { databaseTransaction } from '../spec.ts';

describe('A distributed transaction', () => {
  it('has the counts of a naive search to depth 6', () => {
    const found = naiveSearch(databaseTransaction, 6);
    const result = checkSync(databaseTransaction, { depthMax: 6 });
    expect([found.distinct, found.generated, found.depth]).toEqual(countsOf(result));
  });
});

describe('Waiting for a leader', () => {
  /** The verdicts on waiting shards with these crashes of leaders. */
  function waitingWith(crash: object) {
    const faults = { crash: { roles: ['coordinator', 'shard'], max: 1, ...crash } };
    const { neverBlocks, neverBlocksWithoutMajority, canWaitForLeader } = verdictsOf(
      checkSync(databaseTransaction, { size: 'tiny', faults }),
    );
    return [neverBlocks, neverBlocksWithoutMajority, canWaitForLeader];
  }

  it('ends when groups elect leaders', () => {
    expect(waitingWith({ restart: true })).toEqual(['holds', 'violated', 'holds']);
  });

  it('lasts forever, as in two-phase commit, if a group is a single machine', () => {
    expect(waitingWith({ restart: false })).toEqual([undefined, 'violated', 'holds']);
  });
});

describe('A mutation of a distributed transaction', () => {
  it.each([
    {
      name: 'decision-before-replication',
      parameters: { leaderChanges: 0 },
      why: 'the leader is not lost',
    },
    {
      name: 'non-idempotent-prepare',
      parameters: { leaderChanges: 0 },
      why: 'no request is repeated',
    },
    { name: 'stale-leader-read', parameters: { leaderChanges: 0 }, why: 'no leader is replaced' },
    { name: 'lock-released-at-prepare', parameters: { transactions: 1 }, why: 'there is no other' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(databaseTransaction, name, parameters)?.verdict).toBe('holds');
  });

  it('also violates agreement if another transaction gets the lost lock: yes-before-replication', () => {
    const { agreement } = declared;
    const asked = { properties: { agreement }, expectationsFor: () => ({}) };
    const protocol = { ...databaseTransaction, ...asked };
    const { properties } = checkSync(protocol, {
      mutation: 'yes-before-replication',
      parameters: { transactions: 2, shards: 1, leaderChanges: 1 },
      network: { order: 'set', duplication: { max: 1 } },
    });
    // Two transactions begin. The shard receives a prepare, its yes arrives, and the commit is
    // replicated. The shard's leader is lost, and the next one gives the lock to the other
    // transaction. Then the prepare is delivered again.
    const steps = 2 + 3 + 2 + 2;
    expect([properties[0]?.verdict, properties[0]?.trace?.steps.length]).toEqual([
      'violated',
      steps,
    ]);
  });
});

describe('An execution', () => {
  const at = (shard: string, read: string | null, position = -1): Access => {
    return { at: shard, read, position, writes: position >= 0 };
  };

  it.each([
    ['without transactions', true, []],
    ['of sequential transactions', true, [[at('x', null, 0)], [at('x', 't1', 1)]]],
    [
      'of a reader between two writers',
      true,
      [[at('x', null, 0)], [at('x', 't1')], [at('x', 't1', 1)]],
    ],
    ['with a lost update', false, [[at('x', null, 0)], [at('x', null, 1)]]],
    [
      'with write skew',
      false,
      [
        [at('x', null), at('y', null, 0)],
        [at('x', null, 0), at('y', null)],
      ],
    ],
    ['with a read from the future', false, [[at('x', 't2', 0)], [at('x', 't1', 1)]]],
    [
      'that reads one key before a transaction writes it, and another key afterwards',
      false,
      [
        [at('x', null, 0), at('y', null, 0)],
        [at('x', null), at('y', 't1')],
      ],
    ],
    ['with writes in the opposite order of reads', false, [[at('x', null, 1)], [at('x', 't1', 0)]]],
  ] as const)('is serializable, or is not: %s', (_, serializable, accesses) => {
    const executed = accesses.map((of, index) => ({
      id: `t${index + 1}`,
      accesses: of,
      after: [],
    }));
    expect(isSerializable(executed)).toBe(serializable);
  });

  it('reads every transaction known to be committed when it began', () => {
    const writer = { id: 't1', accesses: [at('x', null, 0)], after: [] };
    const reader = { id: 't2', accesses: [at('x', null)] };
    expect(isSerializable([writer, { ...reader, after: [] }])).toBe(true);
    expect(isSerializable([writer, { ...reader, after: ['t1'] }])).toBe(false);
  });
});

describe('Distributed transactions', () => {
  it.each([
    { network: { order: 'set', loss: { max: 1 } } },
    { network: { order: 'set', duplication: { max: 1 } } },
    { network: { order: 'set', loss: { max: 'unbounded' } } },
  ] as const)('satisfy their properties in every network: $network', ({ network }) => {
    const verdicts = verdictsOf(checkSync(databaseTransaction, { size: 'tiny', network }));
    expect(verdicts).toMatchObject({
      agreement: 'holds',
      commitValidity: 'holds',
      strictSerializability: 'holds',
      refinesAtomicCommit: 'holds',
      neverBlocks: 'holds',
    });
  });

  it('are serializable if each reads from both shards and writes to one', () => {
    const parameters = { transactions: 2, leaderChanges: 0, skew: true };
    expect(checkSync(databaseTransaction, { parameters }).verdict).toBe('holds');
  });
});

describe('A mutation of a distributed transaction', () => {
  it('is caught: reads-not-locked', async () => {
    const property = counterexampleOf(databaseTransaction, 'reads-not-locked');
    expect(property?.trace?.steps).toHaveLength(16);
    expect(await replayedLabels(databaseTransaction, property)).toEqual(labelsOf(property));
  });

  it('is not caught if each transaction writes to every shard: reads-not-locked', () => {
    const property = caughtBy(databaseTransaction, 'reads-not-locked', { skew: false });
    expect(property?.verdict).toBe('holds');
  });

  it('takes more steps if another shard has to vote: recover-by-absence, 11', () => {
    const property = caughtBy(databaseTransaction, 'recover-by-absence', { shards: 2 });
    expect(property?.trace?.steps).toHaveLength(11);
  });
});
