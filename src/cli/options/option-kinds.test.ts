import { availableParallelism } from 'node:os';
import { expect, it } from 'vitest';
import { countOption, durationOption, memorySizeOption, threadsOption } from './option-kinds.ts';

const kinds = {
  count: countOption(''),
  threads: threadsOption(''),
  memory: memorySizeOption(''),
  duration: durationOption(''),
};

it.each([
  ['count', '1_000_000', 1_000_000],
  ['threads', 'auto', availableParallelism()],
  ['memory', '6GB', 6144],
  ['memory', '1.5g', 1536],
  ['memory', '500MiB', 500],
  ['memory', '500', 500],
  ['duration', '5m', 300_000],
  ['duration', '30', 30_000],
] as const)('An option for a %s reads %s', (kind, text, value) => {
  expect(kinds[kind].read(text, 'some')).toBe(value);
});

it.each([
  ['count', '_1', 'a whole number'],
  ['threads', 'all', '"auto"'],
  ['memory', '6KB', 'a whole number of MiB'],
  ['duration', '0s', '30s'],
] as const)('An option for a %s refuses %s, and names its form', (kind, text, form) => {
  expect(() => kinds[kind].read(text, 'some')).toThrow(form);
});
