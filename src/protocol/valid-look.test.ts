import { describe, expect, it } from 'vitest';
import { validLook } from './valid-look.ts';

const checked = (look: unknown) => validLook('The look of a', look, ['a', 'b']);

describe('validLook', () => {
  it('keeps the right fields beside a wrong one', () => {
    const { look, errors } = checked({ shape: 'circle', badge: 'term 1', fill: undefined });
    expect(look).toEqual({ badge: 'term 1' });
    expect(errors.map(({ message }) => message)).toEqual([
      `[FL108] The look of a has a "shape" that is "circle".\n  Fix: write one of 'disc', 'tile', 'drum', 'sheet'.`,
    ]);
  });

  it.each([
    ['disc', 'The look of a is "disc".'],
    [{ colour: 1 }, 'has the key "colour"'],
    [{ color: 'red' }, `or the id of a process, such as 'a'`],
    [{ bar: { label: 'lease', left: 1, of: 3 } }, 'has a "bar.unit" that is missing'],
    [{ cells: { kind: 'queue', items: [{ owner: 'c' }] } }, '"cells.items[0].owner" that is "c"'],
    [{ value: ['x', { text: 7 }] }, '"value[1].text" that is 7'],
    [{ links: { to: 'b' } }, 'has a "links" that is a record'],
    [{ loops: [{ around: ['a', 'z'], label: '' }] }, `write one of 'a', 'b'`],
  ])('says what is wrong with %j', (declared, text) => {
    const { look, errors } = checked(declared);
    expect(look).toEqual({});
    expect(errors.map(({ message }) => message)).toEqual([expect.stringContaining(text)]);
  });
});
