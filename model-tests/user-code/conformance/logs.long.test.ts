import { LogFollower, modelForLogs, modelOf, type OptionalKind } from '#faultline';
import { isExplained } from '#faultline/internal';
import { describe, expect, it } from 'vitest';
import { falseAlarms, specsWithCrashes } from './merged-logs.ts';
import { randomLog } from './random-log.ts';

describe('The log of a random run', () => {
  it.each(specsWithCrashes)('is explained: %s', (_, protocol, choices) => {
    const events = randomLog(modelOf(protocol, choices), 1, 30);
    const follower = new LogFollower(modelForLogs(protocol, choices));
    expect(events.map((event) => follower.take(event)).filter((one) => !isExplained(one))).toEqual(
      [],
    );
  });

  const few = (...wanted: readonly string[]) =>
    specsWithCrashes.filter(([id]) => wanted.includes(id));

  it.each(few('raft', 'redis-lock', 'two-phase-commit', 'vector-clocks'))(
    'is explained in any order of the processes: %s',
    (_, protocol, choices) => {
      expect(falseAlarms(protocol, choices, 2)).toEqual([]);
    },
  );

  const unlogged: readonly OptionalKind[] = ['timer', 'stimulus', 'received'];
  it.each(few('raft', 'redis-lock', 'two-phase-commit'))(
    'is explained without some kinds of events: %s',
    (_, protocol, choices) => {
      const events = randomLog(modelOf(protocol, choices), 2, 30);
      const follower = new LogFollower(modelForLogs(protocol, choices), { unlogged });
      const logged = events.filter(({ kind }) => !unlogged.some((one) => one === kind));
      for (const event of logged) expect(follower.take(event)).toBeInstanceOf(Array);
    },
  );
});
