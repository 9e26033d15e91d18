import { expect, it } from 'vitest';
import { lineOfProperty } from './spec-text.ts';

const text = `const chart = createMachine({ states: {
  agreement: {},
} });
defineProtocol({
  properties: ({ invariant }) => ({
    agreement: invariant('all agree', () => true),
    'at most one leader': invariant('…', () => true),
    short,
  }),
});`;

it.each([
  ['agreement', 6],
  ['at most one leader', 7],
  ['short', 8],
  ['elsewhere', undefined],
  ['a.*', undefined],
])('finds the declaration of the property %s', (name, line) => {
  expect(lineOfProperty(text, name)).toBe(line);
});
