import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { zookeeperElection } from '../spec.ts';
import { naiveSearch } from '../../../model-tests/compared-with/naive-checker/naive-search.ts';
import { countsOf } from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy } from '../../../model-tests/support/caught.ts';
import { expectLengths } from '../../../model-tests/support/lengths.ts';

// To lead: volunteer, create, created, getChildren, children, getData, data, setData, dataSet.
const toLead = 9;

describe('A ZooKeeper leader election', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(zookeeperElection, 'tiny', {
      // To wait: volunteer, create, created, getChildren, children, exists, stat.
      canLead: toLead + 7,
      // The same, with resign, delete and deleted in between.
      canResign: toLead + 3 + toLead,
      // The first candidate need not learn that it leads; a crash, and the session ends.
      canFollowDead: toLead - 1 + 2 + toLead,
    });
    // One candidate leads, and is partitioned; its session ends; the other leads.
    expectLengths(zookeeperElection, 'small', { oneLeader: toLead + 2 + toLead });
  });

  it('lets a candidate volunteer again with another session', () => {
    const parameters = { candidates: 1, sessions: 2, crashes: 0, partitions: 1 };
    const { coverage, properties } = checkSync(zookeeperElection, { parameters });
    const again = coverage.items.find(({ name }) => name === 'reopening.on.opened');
    expect(again?.exercised).toBe(true);
    const broken = properties.filter(({ verdict }) => verdict !== 'holds');
    expect(broken.map(({ name }) => name)).toEqual(['canResign', 'canFollowDead']);
  });

  it('has the counts of a naive search to depth 7', () => {
    const found = naiveSearch(zookeeperElection, 7);
    const result = checkSync(zookeeperElection, { depthMax: 7 });
    expect([found.distinct, found.generated, found.depth]).toEqual(countsOf(result));
  });
});

describe('A mutation of a ZooKeeper leader election', () => {
  it('needs a third candidate: no-recheck', () => {
    expect(caughtBy(zookeeperElection, 'no-recheck', { candidates: 2 })?.verdict).toBe('holds');
  });
});

describe('A mutation of a ZooKeeper leader election', () => {
  it('needs a session that ends without the knowledge of its candidate: acts-before-loading-state', () => {
    const parameters = { accurate: true };
    const property = caughtBy(zookeeperElection, 'acts-before-loading-state', parameters);
    expect(property?.verdict).toBe('holds');
  });
});
