import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { absent, PairMap } from './pair-map.ts';

const pair = fc.record({
  first: fc.oneof(fc.nat(20), fc.nat(0x7fff_fffe)),
  second: fc.oneof(fc.nat(20), fc.nat(0x7fff_ffff)),
  to: fc.integer({ min: absent + 1, max: 0x7fff_ffff }),
});

describe('A map of pairs', () => {
  it('behaves like a Map', async () => {
    await fc.assert(
      fc.property(fc.array(pair, { maxLength: 60 }), fc.array(pair), (present, others) => {
        const table = new PairMap();
        const map = new Map<string, number>();
        for (const { first, second, to } of present) {
          table.set(first, second, to);
          map.set(`${first} ${second}`, to);
        }
        for (const { first, second } of [...present, ...others]) {
          expect(table.get(first, second)).toBe(map.get(`${first} ${second}`) ?? absent);
        }
      }),
    );
  });

  it('grows, and can be cleared', () => {
    const table = new PairMap();
    for (let node = 0; node < 5_000; node += 1) table.set(node, node % 7, 5 - node);
    const found = Array.from({ length: 5_000 }, (_, node) => table.get(node, node % 7));
    expect(found).toEqual(found.map((_, node) => 5 - node));
    expect(table.get(4_999, 6)).toBe(absent);
    table.clear();
    expect(table.get(1, 1)).toBe(absent);
  });
});
