import { describe, expect, it } from 'vitest';
import { falseAlarms, specsWithCrashes } from './merged-logs.ts';

describe('Logs of several machines, merged in a random order', () => {
  it.each(specsWithCrashes)('raise no false alarm: %s', (_, protocol, choices) => {
    expect(falseAlarms(protocol, choices, 4)).toEqual([]);
  });
});
