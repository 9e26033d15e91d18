import { expect, it } from 'vitest';
import { unreadStep } from './link.ts';

it.each([
  ['#two-phase-commit/tiny', undefined],
  ['#two-phase-commit/tiny?t=0.1.zz&s=1', undefined],
  [
    '#two-phase-commit/tiny?t=-1.%00',
    'The link begins in "-1", which is not an initial state: none of its one step can be taken.',
  ],
  [
    '#two-phase-commit/tiny?m=x&t=0.1.%00.2',
    'Step 2 of the 3 steps of the link is "\\u0000", which is not a step. The rest of the link cannot be read.',
  ],
  ['#spec/tiny?t=%E0%A4%A', expect.stringContaining('is not an initial state') as string],
  [`#spec/tiny?t=0${'.0'.repeat(100_000)}`, undefined],
  [
    '#spec/tiny?t=0.abcdefghijklmnopqrstuvwxyz',
    expect.stringContaining('"abcdefghijklmnopqrst…"') as string,
  ],
])('explains why %# is unreadable', (hash, said) => {
  expect(unreadStep(hash)).toEqual(said);
});
