import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { zookeeperFollowers } from '../spec.ts';
import { verdictsOf } from '../../../model-tests/compared-with/published-models/counts.ts';
import { caughtBy, labelsOf, replayedLabels } from '../../../model-tests/support/caught.ts';

describe('The servers of ZooKeeper', () => {
  it('never return stale data to a single client that stays with one server', () => {
    const result = checkSync(zookeeperFollowers, { parameters: { clients: 1, requests: 4 } });
    expect(result.verdict).toBe('holds');
    expect(verdictsOf(result)).toMatchObject({ canReadStale: 'violated', canFlush: 'violated' });
  });

  it('have witnesses of the expected lengths', async () => {
    const { properties } = checkSync(zookeeperFollowers, {
      size: 'tiny',
      parameters: { clients: 2, requests: 2 },
    });
    const witnesses = properties.filter(({ kind }) => kind === 'reachable');
    const steps = witnesses.map(({ name, trace }) => [name, trace?.steps.length]);
    expect(Object.fromEntries(steps)).toEqual({
      // To read: look, read, data. To write: count, write, propose. The other client: look, read.
      canReadStale: 3 + 3 + 2,
      // Both clients read and write; one write is committed at each server, the other rejected;
      // badVersion is in flight.
      canComeTooLate: 14,
      // Read and write; commit, written; move, connect.
      canBeRefused: 3 + 3 + 2 + 2,
      // Read and write; the other client: catchUp, sync, flush.
      canFlush: 3 + 3 + 3,
    });
    for (const property of witnesses) {
      expect(await replayedLabels(zookeeperFollowers, property)).toEqual(labelsOf(property));
    }
  });
});

describe('A mutation of the servers of ZooKeeper', () => {
  it.each([
    { name: 'read-not-monotone', parameters: { moves: 0 }, why: 'no client changes its server' },
    { name: 'sync-not-flushed', parameters: { clients: 1 }, why: 'no other client writes' },
    { name: 'version-ignored', parameters: { clients: 1 }, why: 'no other client writes' },
  ])('is not caught if $why: $name', ({ name, parameters }) => {
    expect(caughtBy(zookeeperFollowers, name, parameters)?.verdict).toBe('holds');
  });
});
