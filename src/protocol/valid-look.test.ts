import { describe, expect, it } from 'vitest';
import { validLook } from './valid-look.ts';

const checked = (look: unknown) => validLook('The look of a', look, ['a', 'b']);

describe('validLook', () => {
  it('keeps the right fields beside a wrong one', () => {
    const { look, errors } = checked({ shape: 'circle', badge: 'term 1', fill: undefined });
    expect(look).toEqual({ badge: 'term 1' });
    expect(errors.map(({ message }) => message)).toEqual([
      `[FL108] The look of a is declared with "circle" as "shape".\n  Fix: write "disc" or "tile" or "drum" or "sheet".`,
    ]);
  });

  it.each([
    ['disc', 'The look of a is declared with "disc".'],
    [{ colour: 1 }, '"colour", which is not supported.\n  Fix: did you mean "color"?'],
    [{ color: 'red' }, `or the id of a process, such as "a"`],
    [{ bar: { label: 'lease', left: 1, of: 3 } }, 'with no "bar.unit"'],
    [{ cells: { kind: 'queue', items: [{ owner: 'c' }] } }, '"c" as "cells.items[0].owner"'],
    [{ value: ['x', { text: 7 }] }, '7 as "value[1].text"'],
    [{ links: { to: 'b' } }, '{"to":"b"} as "links"'],
    [{ loops: [{ around: ['a', 'z'], label: '' }] }, `write "a" or "b"`],
  ])('says what is wrong with %j', (declared, text) => {
    const { look, errors } = checked(declared);
    expect(look).toEqual({});
    expect(errors.map(({ message }) => message)).toEqual([expect.stringContaining(text)]);
  });
});
