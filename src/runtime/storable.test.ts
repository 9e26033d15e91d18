import { expect, it } from 'vitest';
import { requireStorable } from './storable.ts';

const cyclic: unknown[] = [];
cyclic.push(cyclic);

it.each([
  ['NaN', NaN],
  ['undefined', [undefined]],
  ['a Map', new Map()],
  ['a hole', Object.assign(new Array<number>(1), { extra: 1 })],
  ['an array with a key', Object.assign([1], { extra: 1 })],
  ['a cycle', cyclic],
])('refuses %s', (_, value) => {
  expect(() => requireStorable({ value }, 'the data')).toThrow('FL202');
});

it('freezes what it accepts', () => {
  const item = { text: 'a', list: [] };
  requireStorable(Object.freeze([item]), 'the data');
  expect([item, item.list].map((one) => Object.isFrozen(one))).toEqual([true, true]);
});
