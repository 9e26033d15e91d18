import { expect, it } from 'vitest';
import { assignmentTexts, valueText } from './value-text.ts';

it('shows only the start and the end of a huge value', () => {
  const text = `a${'x'.repeat(99_998)}z`;
  expect(valueText(text)).toBe(`a${'x'.repeat(99)} ... ${'x'.repeat(99)}z (100000 characters)`);
});

it('names the place of an inserted item, unless only new items follow it', () => {
  const after = [7, 1, 8, 9];
  const inserted = [0, 2, 3].map(
    (at) => ({ sign: '+', path: `${at}`, before: undefined, after: after[at] }) as const,
  );
  expect(assignmentTexts({ path: 'log', before: [1], after }, inserted)).toEqual([
    'log+=7 at 0',
    'log+=8',
    'log+=9',
  ]);
});
