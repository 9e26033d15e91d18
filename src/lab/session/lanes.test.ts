import { describe, expect, it } from 'vitest';
import { lanesOf, withMoved, type Arrangement } from './lanes.ts';

const ids = ['a', 'b', 'c'];
const plain: Arrangement = { order: [], hidden: new Set() };

describe('lanesOf', () => {
  it('puts unnamed lanes after the named ones', () => {
    expect(lanesOf(ids, { ...plain, order: ['c'] }).shown).toEqual(['c', 'a', 'b']);
    expect(lanesOf(ids, { ...plain, order: ['x', 'b'] }).shown).toEqual(['b', 'a', 'c']);
  });

  it('hides lanes, but keeps at least one', () => {
    expect(lanesOf(ids, { ...plain, hidden: new Set(['b', 'x']) })).toEqual({
      shown: ['a', 'c'],
      hidden: ['b'],
    });
    expect(lanesOf(ids, { ...plain, hidden: new Set(ids) })).toEqual({ shown: ids, hidden: [] });
  });
});

describe('withMoved', () => {
  it('moves a lane among the visible ones, up to the edge', () => {
    const moved = withMoved(ids, plain, { id: 'a', by: 1 });
    expect(lanesOf(ids, moved).shown).toEqual(['b', 'a', 'c']);
    expect(lanesOf(ids, withMoved(ids, moved, { id: 'a', by: 9 })).shown).toEqual(['b', 'c', 'a']);
    const hidden = { ...plain, hidden: new Set(['b']) };
    expect(lanesOf(ids, withMoved(ids, hidden, { id: 'c', by: -1 }))).toEqual({
      shown: ['c', 'a'],
      hidden: ['b'],
    });
    expect(withMoved(ids, hidden, { id: 'b', by: 1 })).toBe(hidden);
  });
});
