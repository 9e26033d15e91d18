import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Diagrams, DiagramsFull, none, unit } from './diagrams.ts';

const tuples = fc.array(fc.array(fc.nat({ max: 2 }), { minLength: 3, maxLength: 3 }));

function setOf(diagrams: Diagrams, all: readonly (readonly number[])[]): number {
  return all.reduce((set, tuple) => diagrams.union(set, diagrams.single(tuple)), none);
}

/** All tuples of a length whose values are below `count`. */
function everything(diagrams: Diagrams, length: number, count: number): number {
  if (length === 0) return unit;
  const child = everything(diagrams, length - 1, count);
  const base = diagrams.begin();
  for (let value = 0; value < count; value += 1) diagrams.push(value, child);
  return diagrams.make(base);
}

describe('Diagrams', () => {
  it('computes like sets, with a tiny cache and after collecting garbage', async () => {
    const diagrams = new Diagrams({ bytesMax: Infinity, cachedMax: 2 });
    await fc.assert(
      fc.property(tuples, tuples, (left, right) => {
        const one = setOf(diagrams, left);
        const other = setOf(diagrams, right);
        diagrams.collect([one, other]);
        const isRight = (tuple: readonly number[]) => right.map(String).includes(String(tuple));
        const onlyLeft = left.filter((tuple) => !isRight(tuple));
        expect(diagrams.union(one, other)).toBe(setOf(diagrams, [...right, ...left]));
        expect(diagrams.intersection(one, other)).toBe(setOf(diagrams, left.filter(isRight)));
        expect(diagrams.minus(one, other)).toBe(setOf(diagrams, onlyLeft));
        expect(diagrams.count(one)).toBe(BigInt(new Set(left.map(String)).size));
      }),
      { seed: 1, numRuns: 40 },
    );
  });

  it('counts exactly beyond 2^53', () => {
    const diagrams = new Diagrams({ bytesMax: Infinity });
    const first = diagrams.single(Array.from({ length: 50 }, () => 0));
    expect(diagrams.count(diagrams.minus(everything(diagrams, 50, 3), first))).toBe(3n ** 50n - 1n);
  });

  it('frees the nodes that no set uses', () => {
    const diagrams = new Diagrams({ bytesMax: Infinity });
    const kept = diagrams.single([1, 2]);
    diagrams.single([3, 4, 2]);
    diagrams.collect([kept]);
    expect([diagrams.nodeCount, diagrams.first(kept)]).toEqual([2, [1, 2]]);
  });

  it('stays within its memory', () => {
    const diagrams = new Diagrams({ bytesMax: 100_000 });
    expect(() => everything(diagrams, 1000, 20)).toThrow(DiagramsFull);
    expect(diagrams.bytes).toBeLessThanOrEqual(100_000);
  });
});
