import { expect, it } from 'vitest';
import { splitLogLine } from './log-lines.ts';

it('gives up on a line with many braces that never close', () => {
  expect(splitLogLine('{"a":'.repeat(100_000)).hasText).toBe(true);
  expect(splitLogLine('{"a":'.repeat(100))).toEqual({ values: [], cut: 'end', hasText: false });
});
