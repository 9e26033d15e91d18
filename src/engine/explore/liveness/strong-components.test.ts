import { describe, expect, it } from 'vitest';
import { finish } from '../pausable.ts';
import { strongComponents } from './strong-components.ts';

/** The components of a graph, given by the targets of each node. */
function componentsOf(...targets: readonly (readonly number[])[]): readonly number[] {
  const offsets = targets.map((_, node) => targets.slice(0, node).flat().length);
  return [
    ...finish(
      strongComponents({
        offsets: Int32Array.from([...offsets, targets.flat().length]),
        targets: Int32Array.from(targets.flat()),
      }),
    ),
  ];
}

describe('strongComponents', () => {
  it('gives nodes on a common cycle the same number', () => {
    // 1, 2 and 3 form two cycles that share 2.
    expect(componentsOf([1], [2], [1, 3, 4], [2], [])).toEqual([2, 1, 1, 1, 0]);
  });

  it('separates components with edges in one direction', () => {
    expect(componentsOf([1], [0, 2], [3], [2])).toEqual([1, 1, 0, 0]);
    expect(componentsOf([], [0], [0, 1])).toEqual([0, 1, 2]);
  });

  it('ignores missing targets and loops', () => {
    expect(componentsOf([0, -1], [-1, 0], [])).toEqual([0, 1, 2]);
  });

  it('follows long paths', () => {
    const count = 100_000;
    const ring = Array.from({ length: count }, (_, node) => node);
    const offsets = Int32Array.from([...ring, count]);
    const targets = Int32Array.from(ring, (node) => (node + 1) % count);
    expect(new Set(finish(strongComponents({ offsets, targets }))).size).toBe(1);
  });
});
