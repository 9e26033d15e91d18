import { describe, expect, it } from 'vitest';
import { dataDepthMax, dataSizeMax, sizeOfData } from './data-size.ts';
import { ValueTable } from './value-table.ts';

const source = { where: () => 'the data' };

function nested(depth: number, wrap: (inner: unknown) => unknown): unknown {
  let value: unknown = null;
  for (let level = 0; level < depth; level += 1) value = wrap(value);
  return value;
}

describe('The size of data', () => {
  it.each<[string, unknown, number]>([
    ['a number', 7, 1],
    ['a text of 40 characters', 'x'.repeat(40), 3],
    ['a bigint of 33 hex digits', 16n ** 32n, 3],
    ['a record with a list', { log: [1, 2], term: 3 }, 5],
    ['a record with a key of 32 characters', { ['k'.repeat(32)]: 0 }, 4],
    ['a Map', new Map([[1, [2]]]), 4],
    ['a list that holds one object twice, on three levels', nested(3, (one) => [one, one]), 15],
  ])('is the same in a table and by traversal for %s', (_, value, size) => {
    const table = new ValueTable();
    expect(sizeOfData(value)).toBe(size);
    expect(table.tuples.sizeOf(table.numberOf(value, source))).toBe(size);
  });
});

describe('A table of values', () => {
  const formOf = (value: unknown) => () => new ValueTable().formOf([value], source);
  const chainOf = (depth: number) => nested(depth, (parent) => ({ parent }));

  it('accepts data at the limits', () => {
    expect(formOf('x'.repeat(16 * (dataSizeMax - 1)))).not.toThrow();
    expect(formOf(chainOf(dataDepthMax))).not.toThrow();
  });

  it('refuses data that is too large', () => {
    const problem = '[FL224] There are more than 250,000 values in the data';
    expect(formOf('x'.repeat(16 * dataSizeMax))).toThrow(problem);
    expect(formOf(nested(100, (one) => [one, one]))).toThrow(problem);
  });

  it.each([dataDepthMax + 1, 20_000])('refuses a chain of %i objects', (depth) => {
    expect(formOf(chainOf(depth))).toThrow('[FL224] There are more than 500 levels');
  });

  it('still names an object that contains itself', () => {
    const ring: unknown[] = [];
    ring.push(ring, ring);
    expect(() => new ValueTable().numberOf(ring, source)).toThrow('contains itself');
    expect(() => new ValueTable().numberOfCopy(ring, source)).toThrow('contains itself');
  });
});
