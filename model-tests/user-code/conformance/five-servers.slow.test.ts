import { ConformanceError, expectRunsConform } from 'faultline/testing';
import { describe, expect, it } from 'vitest';
import { planted } from './planted.ts';

/** Some bugs of each protocol. `.scripts/bench/find-bugs.ts` tries all of them. */
const tried: Readonly<Record<string, readonly string[]>> = {
  'two-phase-commit': ['commits with a vote missing', 'does not save the commit'],
  raft: ['counts votes of old terms', 'keeps the heartbeat as a follower'],
  redlock: ['keeps the expiry of a deleted key'],
};

describe.each(planted.map((classes) => [classes.protocol.id, classes] as const))(
  'Plain classes for %s with five servers',
  (id, { protocol, optionsFor }) => {
    it('conform', async () => {
      const tested = await expectRunsConform(protocol, { ...optionsFor(), seed: 1, runs: 8 });
      expect(tested).toMatchObject({ runs: 8, timersCompared: true });
      expect(tested.restarts).toBeGreaterThan(0);
    });

    it.each(tried[id]!)('fail with a short run if one %s', async (bug) => {
      const runs = expectRunsConform(protocol, { ...optionsFor(bug), seed: 1 });
      const error = await runs.catch((thrown: unknown) => thrown);
      expect(error).toBeInstanceOf(ConformanceError);
      expect((error as ConformanceError).steps.length).toBeLessThan(30);
      // The diagram shows every message in full, however short its arrow is.
      const { steps, message } = error as ConformanceError;
      const shown = message.slice(0, message.indexOf('The diagram shows'));
      const fields = steps.flatMap(
        (step) => /^deliver \w+\((.*)\) /.exec(step)?.[1]?.split(', ') ?? [],
      );
      expect(fields.filter((field) => !shown.includes(field))).toEqual([]);
      expect(shown).not.toMatch(/… ─/);
    });
  },
);

it.each(['prefers long logs to new ones', 'keeps matchIndex of an earlier term'])(
  'Random runs get through enough leaderships to find a Raft server that %s',
  async (bug) => {
    const { protocol, optionsFor } = planted.find((classes) => classes.protocol.id === 'raft')!;
    const runs = expectRunsConform(protocol, { ...optionsFor(bug), seed: 3, runs: 10 });
    await expect(runs).rejects.toBeInstanceOf(ConformanceError);
  },
);
