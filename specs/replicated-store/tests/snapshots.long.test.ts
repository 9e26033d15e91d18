import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { fullStartOf, type FullEntry } from '../../raft/extensions/state.ts';
import { termAt } from '../../raft/state.ts';
import { dataAfter, entryOf, invoke, noData, snapshotOf, type Call } from '../data.ts';
import {
  compacted,
  discardedBy,
  executedCount,
  installed,
  lacksParts,
} from '../options/snapshots.ts';
import { positionOf, shouldCompact, withReceived, type Store } from '../options/snapshots.ts';

const ids = ['server1', 'server2'];
const situation = {
  id: 'server1',
  servers: ids,
  members: ids,
  answersStale: false,
  asksFirst: false,
};
const empty: Store = { ...fullStartOf(situation), currentTerm: 1, partSize: 400, archive: [] };

/** A server after it has executed all entries up to a count. */
function executing(
  server: Store,
  entries: readonly FullEntry[],
  count: number,
  kept: number,
): Store {
  return entries.slice(executedCount(server), count).reduce((before, entry) => {
    const after = { ...before, log: [...before.log, entry], commitIndex: before.log.length + 1 };
    return shouldCompact(after, kept) ? { ...after, ...compacted(after) } : after;
  }, server);
}

/**
 * A follower after one more exchange with its leader: it has got a part, or installed the snapshot.
 */
function helped(follower: Store, leader: Store): Store {
  if (leader.snapshotIndex === 0) return follower;
  const archived = leader.archive?.at(-1)?.position;
  const snapshot = {
    type: 'installSnapshot',
    term: 1,
    lastIncludedIndex: 1 + discardedBy(leader) - discardedBy(follower),
    lastIncludedTerm: termAt(leader.log, 1),
    data: leader.log.slice(0, 1),
    ...(archived !== undefined && { archived }),
  } as const;
  if (!lacksParts(follower, snapshot)) return { ...follower, ...installed(follower, snapshot) };
  const after = positionOf(follower);
  const part = leader.archive!.find(({ position }) => position > after)!;
  return { ...follower, ...withReceived(follower, { type: 'part', term: 1, after, part }) };
}

const keysOf = ({ log, archive }: Store) => Object.entries(dataAfter(log, archive).keys).sort();

const call = fc.record(
  {
    key: fc.constantFrom('__proto__', 'constructor', '', '1', 'a', 'b', 'c', 'd', 'e'),
    value: fc.nat(300).map((length) => 'v'.repeat(length)),
  },
  { requiredKeys: ['key'] },
);
const moves = fc.array(fc.tuple(fc.nat(2), fc.nat(2), fc.nat(8)), { minLength: 40, maxLength: 80 });

it('gives every server the data of a single store, however servers execute, compact and help each other', async () => {
  let partsReceived = 0;
  await fc.assert(
    fc.property(fc.array(call, { minLength: 60, maxLength: 60 }), moves, (calls, steps) => {
      const entries = calls.map((one, at) =>
        entryOf(1, { client: `client${at % 3}`, number: at + 1, ...one }),
      );
      const plain = (count: number) =>
        calls.slice(0, count).reduce((keys, one: Call) => invoke(keys, one).state, noData.keys);
      const servers = [empty, empty, empty];
      // A transfer belongs to one leader, as it does to one term.
      const leaders = [0, 0, 0];
      for (const [own, leader, count] of steps) {
        let server = servers[own]!;
        if (own === leader)
          server = executing(server, entries, executedCount(server) + count, own + 1);
        else {
          if (leaders[own] !== leader) server = { ...server, received: null };
          leaders[own] = leader;
          for (let round = 0; round < count; round += 1) {
            server = helped(server, servers[leader]!);
            if (server.received) partsReceived += 1;
          }
        }
        servers[own] = server;
        expect(keysOf(server)).toEqual(Object.entries(plain(executedCount(server))).sort());
      }
    }),
    { numRuns: 100 },
  );
  expect(partsReceived).toBeGreaterThan(500);
});

it('keeps the archive within a few times the size of the data, however often keys are overwritten', () => {
  const entries = Array.from({ length: 2000 }, (_, at) =>
    entryOf(1, { client: 'client1', number: at + 1, key: `key${at % 20}`, value: 'value' }),
  );
  const server = executing(empty, entries, 2000, 5);
  const size = JSON.stringify(dataAfter(server.log, server.archive)).length;
  expect(server.archive!.reduce((sum, part) => sum + part.size, 0)).toBeLessThan(3 * size);
});

it('moves a large snapshot of an earlier version into parts', () => {
  const keys = Object.fromEntries(
    Array.from({ length: 100 }, (_, at) => [`key${at}`, { value: 'v', version: 1 }]),
  );
  const log = [snapshotOf(1, 100, { keys, last: {} })];
  const opened = { ...empty, log, snapshotIndex: 1, commitIndex: 1 };
  expect(shouldCompact(opened, 100)).toBe(true);
  const server = { ...opened, ...compacted(opened) };
  expect([shouldCompact(server, 100), executedCount(server)]).toEqual([false, 100]);
  expect(dataAfter(server.log, server.archive).keys).toEqual(keys);
  expect(Math.max(...server.archive!.map(({ size }) => size))).toBeLessThanOrEqual(400);
});
