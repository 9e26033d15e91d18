import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { zookeeperDiscovery } from '../../zookeeper-discovery/spec.ts';
import { zookeeper } from '../spec.ts';
import { naiveSearch } from '../../../model-tests/compared-with/naive-checker/naive-search.ts';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';

const kept = Object.fromEntries(
  [
    'numbersDiffer',
    'ephemeralLifetime',
    'watchBeforeData',
    'zxidOrder',
    'watchAtMostOnce',
    'canSkipNumber',
    'canEndAtOnce',
    'canBeTold',
  ].map((name) => [name, 'holds']),
);
describe('ZooKeeper', () => {
  it('satisfies them if clients close their sessions and the leader changes', () => {
    const parameters = { clients: 1, requests: 3, closes: true, elections: 1 };
    const result = checkSync(zookeeper, { parameters });
    expect(verdictsOf(result)).toEqual({
      ...kept,
      canBeTold: 'violated',
      canClose: 'holds',
      canOutlive: 'holds',
    });
    const steps = new Map(result.properties.map(({ name, trace }) => [name, trace?.steps.length]));
    // Make, create, created; leave, close.
    expect(steps.get('canClose')).toBe(3 + 2);
    // Make, create; the leader changes.
    expect(steps.get('canOutlive')).toBe(2 + 1);
  });

  // The clients of this spec open no sessions.
  it('assigns a transaction number to the opening of a session, too', () => {
    const { zxidOrder } = zookeeper.properties;
    const protocol = {
      ...zookeeperDiscovery,
      properties: { ...(zxidOrder && { zxidOrder }) },
      expectationsFor: () => ({}),
    };
    const result = checkSync(protocol, { size: 'tiny' });
    expect(verdictsOf(result)).toEqual({ zxidOrder: 'holds' });
    expect(result.coverage.items.find(({ name }) => name === 'opened')?.exercised).toBe(true);
  });

  it('has the counts of a naive search to depth 5', () => {
    const found = naiveSearch(zookeeper, 5);
    const result = checkSync(zookeeper, { depthMax: 5 });
    expect([found.distinct, found.generated, found.depth]).toEqual(countsOf(result));
  });
});
