import { it } from 'vitest';
import { expectSameStates } from './random-comparison.ts';

it.each([
  { kind: 'time', count: 32 },
  { kind: 'counter', count: 12 },
] as const)(
  'Zones agree with the plain search on states and verdicts, in $count protocols with a $kind',
  expectSameStates,
);
