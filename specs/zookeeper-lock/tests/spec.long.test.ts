import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { zookeeperLock } from '../spec.ts';
import { naiveSearch } from '../../../model-tests/compared-with/naive-checker/naive-search.ts';
import {
  countsOf,
  verdictsOf,
} from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy } from '../../../model-tests/support/caught.ts';

const kept = Object.fromEntries(
  [
    'mutualExclusion',
    'exclusionInSessions',
    'grantedInOrder',
    'fencingSafety',
    'noLostWakeup',
    'noHerd',
    'neverWaitsForItself',
    'neverStarves',
    'endsFree',
    'canQueue',
    'canHoldInTurn',
    'canInherit',
    'canMissPredecessor',
    'canComeLate',
  ].map((name) => [name, 'holds']),
);
describe('A ZooKeeper lock', () => {
  it('has the counts of a naive search to depth 7', () => {
    const found = naiveSearch(zookeeperLock, 7);
    const result = checkSync(zookeeperLock, { depthMax: 7 });
    expect([found.distinct, found.generated, found.depth]).toEqual(countsOf(result));
  });

  it('creates its node again if the request was lost', () => {
    const { coverage, properties } = checkSync(zookeeperLock, {
      parameters: { clients: 1, crashes: 0, accurate: false },
      network: { loss: { max: 1, roles: ['service'] } },
      keepGoing: true,
    });
    const again = coverage.items.find(({ name }) => name === 'recovering.on.children[1]');
    expect(again?.exercised).toBe(true);
    const isKept = ({ name }: { readonly name: string }) => name === 'neverWaitsForItself';
    expect(properties.find(isKept)?.verdict).toBe('holds');
  });
});

describe('A ZooKeeper lock in a network that loses a message', () => {
  it('may be given to another client, because a lost message can end a session', () => {
    const network = { order: 'fifo', loss: { max: 1 } } as const;
    const result = checkSync(zookeeperLock, { size: 'tiny', network, keepGoing: true });
    expect(verdictsOf(result)).toEqual({
      ...kept,
      mutualExclusion: 'violated',
      noLostWakeup: 'violated',
      neverStarves: 'violated',
      endsFree: 'violated',
    });
  });
});

describe('Mutual exclusion by a ZooKeeper lock', () => {
  /** The verdict on mutual exclusion, and the steps of a shortest counterexample. */
  function exclusionIn(parameters: Readonly<Record<string, unknown>>) {
    const { properties } = checkSync(zookeeperLock, { parameters });
    const property = properties.find(({ name }) => name === 'mutualExclusion');
    return [property?.verdict, property?.trace?.steps.length];
  }

  it('holds if only crashed clients lose their sessions', () => {
    expect(exclusionIn({ crashes: 2 })).toEqual(['holds', undefined]);
  });

  it('is violated if the session of a holder ends without its knowledge', () => {
    // One client holds the lock, and is partitioned; its session ends; the other client holds the
    // lock, too.
    expect(exclusionIn({ crashes: 0, partitions: 1 })).toEqual(['violated', 5 + 2 + 5]);
  });
});

describe('A mutation of a ZooKeeper lock', () => {
  // With two clients, no client waits behind another waiting one.
  it.each(['no-recheck', 'exists-null-means-held', 'watch-lowest'])(
    'needs three clients: %s',
    (name) => {
      expect(caughtBy(zookeeperLock, name, { clients: 2 })?.verdict).toBe('holds');
    },
  );

  it('needs sessions that end without the knowledge of their clients: no-fence', () => {
    const parameters = { accurate: true, crashes: 0 };
    expect(caughtBy(zookeeperLock, 'no-fence', parameters)?.verdict).toBe('holds');
  });
});

it('does not depend on who is notified: if all waiting clients wake up, one of them gets the lock', () => {
  const { properties } = checkSync(zookeeperLock, { mutation: 'watch-lowest', keepGoing: true });
  const broken = properties.filter(
    ({ kind, verdict }) => kind !== 'reachable' && verdict !== 'holds',
  );
  expect(broken.map(({ name }) => name)).toEqual(['noHerd']);
});

it('gives the lock to another client while its holder is frozen, and the token still protects', () => {
  const faults = { pause: { max: 1, roles: ['client'] } };
  const result = checkSync(zookeeperLock, { parameters: { crashes: 0 }, faults, keepGoing: true });
  expect(verdictsOf(result)).toMatchObject({
    mutualExclusion: 'violated',
    exclusionInSessions: 'holds',
    fencingSafety: 'holds',
  });
  // One client holds the lock; a pause, and its session ends; the other client holds the lock.
  expect(result.properties[0]?.trace?.steps).toHaveLength(5 + 2 + 5);
});
