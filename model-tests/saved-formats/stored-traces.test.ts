import { readdirSync, readFileSync } from 'node:fs';
import { replayTrace, traceFromJson } from '#faultline';
import { describe, expect, it } from 'vitest';
import { everySpec } from '../support/every-spec.ts';

const folder = new URL('.', import.meta.url);

describe('Traces stored by earlier versions', () => {
  it.each([
    ['redlock.json', 6],
    ['replicated-store.json', 14],
    // In this trace, a clock drifts in a step of its own. Now it drifts during a tick.
    ['leader-lease-drift.json', 4],
  ])('can still be replayed: %s', async (name, steps) => {
    const file = await traceFromJson(readFileSync(new URL(name, folder), 'utf8'));
    const protocol = everySpec.find(({ id }) => id === file.protocol);
    expect(protocol && replayTrace(protocol, file).steps).toHaveLength(steps);
  });

  it('are all listed here', () => {
    const stored = readdirSync(folder).filter((name) => name.endsWith('.json'));
    expect(stored.sort()).toEqual([
      'leader-lease-drift.json',
      'redlock.json',
      'replicated-store.json',
    ]);
  });
});
