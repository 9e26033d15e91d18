import { describe, expect, it } from 'vitest';
import { remainingStates } from './remaining-states.ts';

/** The states at each distance from a corner of a cube with sides of 16. */
const cube = Array.from({ length: 46 }, (_, distance) => {
  let count = 0;
  for (let x = 0; x < 16; x += 1) {
    for (let y = 0; y < 16; y += 1) {
      const z = distance - x - y;
      if (z >= 0 && z < 16) count += 1;
    }
  }
  return count;
});

describe('The estimate of the remaining states', () => {
  it('needs a few levels', () => {
    expect(remainingStates(cube.slice(0, 7))).toBeUndefined();
  });

  it('contains the true number, and narrows', () => {
    const ranges = [12, 16, 20, 24, 28, 32, 36, 40].map((levels) => {
      const left = cube.slice(levels).reduce((sum, size) => sum + size, 0);
      const { min, max } = remainingStates(cube.slice(0, levels))!;
      expect(min).toBeLessThanOrEqual(left);
      expect(max).toBeGreaterThanOrEqual(left);
      return max - min;
    });
    expect(ranges.at(-1)).toBeLessThan(ranges[0]!);
  });

  it('has no upper bound while growth accelerates', () => {
    const sizes = [1, 1, 2, 4, 9, 24, 80, 300, 1_500, 9_000];
    expect(remainingStates(sizes)?.max).toBe(Infinity);
  });
});
