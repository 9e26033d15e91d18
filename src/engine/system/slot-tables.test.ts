import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Arena } from './move-arena.ts';
import { disabled, SlotTables, unknown } from './slot-tables.ts';
import { Interner } from './interner.ts';
import { Layout } from './layout.ts';

/** Reads a result as the search does, without calling the operator. */
function read(tables: SlotTables, operator: number, value: number): number {
  const page = tables.directory[(tables.operatorBase[operator] as number) + (value >>> 5)];
  return tables.cells[2 * ((page as number) + (value & 31))] as number;
}

/** Makes room for values in ascending order, as a search does. */
function requireUpTo(tables: SlotTables, slot: number, last: number): void {
  for (let value = 0; value <= last; value += 1) tables.require(slot, value);
}

describe('SlotTables', () => {
  it('keeps the results of operators apart when a value is far above the last one', () => {
    const tables = new SlotTables();
    const slot = tables.addSlot(false);
    const operators = [1, 2].map((by) => tables.addOperator(slot, (value) => by * value));
    tables.require(slot, 100);
    const results = [100, 36, 4].map((value) => operators.map((each) => tables.apply(each, value)));
    expect(results).toEqual([
      [100, 200],
      [36, 72],
      [4, 8],
    ]);
  });

  it('evaluates an operator once per value, and keeps the results as tables grow', async () => {
    const tables = new SlotTables();
    const slots = [tables.addSlot(false), tables.addSlot(true)];
    const asked: string[] = [];
    const results = new Map<string, readonly [number, number, number]>();
    const made: number[] = [];
    const makeOperator = (slot: number) => {
      const operator = tables.addOperator(slot, (value) => {
        asked.push(`${operator} ${value}`);
        return resultOf(operator, value);
      });
      made.push(operator);
    };
    const resultOf = (operator: number, value: number) =>
      value % 7 === 3 ? disabled : (operator + 2) * value;
    const command = fc.record({
      value: fc.nat({ max: 400 }),
      slot: fc.nat({ max: 1 }),
      which: fc.nat(),
    });
    for (const [at, { value, slot, which }] of (
      await fc.sample(command, { seed: 1, numRuns: 4_000 })
    ).entries()) {
      if (at % 20 === 0) makeOperator(slots[slot] as number);
      // The range of values grows with each command.
      const given = value % (1 + Math.floor(at / 10));
      for (const each of slots) requireUpTo(tables, each, given);
      const operator = made[which % made.length] as number;
      const result = tables.apply(operator, given);
      expect(result).toBe(resultOf(operator, given));
      results.set(`${operator} ${given}`, [operator, given, result]);
    }
    expect([...results.values()].map(([operator, value]) => read(tables, operator, value))).toEqual(
      [...results.values()].map(([, , result]) => result),
    );
    expect(asked).toEqual([...results.keys()]);
    expect(asked.length).toBeGreaterThan(3_000);
    // Results that were never requested are unknown.
    const never = made.filter((operator) => !results.has(`${operator} 400`));
    expect(never.map((operator) => read(tables, operator, 400))).toEqual(never.map(() => unknown));
    const known = [...results.values()].map(([operator, value]) => tables.known(operator, value));
    expect(known).toEqual([...results.values()].map(([, , result]) => result));
    expect(never.map((operator) => tables.known(operator, 400))).toEqual(never.map(() => unknown));
    expect(tables.known(made[0] as number, 2 ** 20)).toBe(unknown);
  });

  it('records which operators failed on some value', () => {
    const tables = new SlotTables();
    const slot = tables.addSlot(false);
    const [always, partly] = [(value: number) => value, (value: number) => value - 3].map((apply) =>
      tables.addOperator(slot, (value) => (apply(value) < 0 ? disabled : apply(value))),
    );
    requireUpTo(tables, slot, 40);
    tables.apply(partly as number, 40);
    expect([always, partly].map((operator) => tables.isEverDisabled(operator as number))).toEqual([
      false,
      false,
    ]);
    tables.apply(partly as number, 2);
    tables.apply(always as number, 2);
    expect([always, partly].map((operator) => tables.isEverDisabled(operator as number))).toEqual([
      false,
      true,
    ]);
    expect(tables.valueCount(slot)).toBe(41);
  });

  it('keeps runs and heads as tables grow, and has none for new values', () => {
    const tables = new SlotTables();
    const first = tables.addSlot(false);
    const second = tables.addSlot(true);
    const at = (slot: number, value: number) => (tables.slotBase[slot] as number) + value;
    tables.runs[at(first, 3)] = 30;
    tables.runs[at(second, 3)] = 31;
    tables.heads[at(second, 5)] = 50;
    requireUpTo(tables, first, 70);
    const third = tables.addSlot(true);
    expect([
      tables.runs[at(first, 3)],
      tables.runs[at(second, 3)],
      tables.heads[at(second, 5)],
      tables.runs[at(first, 70)],
      tables.runs[at(third, 0)],
      tables.heads[at(first, 3)],
    ]).toEqual([30, 31, 50, unknown, unknown, unknown]);
  });

  it("keeps a state's hash when slots grow or are added", () => {
    const tables = new SlotTables();
    const first = tables.addSlot(false);
    const second = tables.addSlot(true);
    const before = [0, 5, 31].map((value) => tables.hashOf(Int32Array.of(value, value)));
    requireUpTo(tables, first, 1_000);
    requireUpTo(tables, second, 90);
    tables.addSlot(true);
    expect([0, 5, 31].map((value) => tables.hashOf(Int32Array.of(value, value, 0)))).toEqual(
      before,
    );
    // Only a slot added with `zeroIsNothing` contributes nothing while it is 0.
    expect(tables.hashOf(Int32Array.of(5, 5, 1))).not.toBe(before[1]);
    expect(tables.hashOf(Int32Array.of(5, 0, 0))).toBe(tables.hashOf(Int32Array.of(5)));
  });

  it('gives different values of all slots different hash shares', () => {
    const tables = new SlotTables();
    const slots = [0, 1, 2, 3].map(() => tables.addSlot(false));
    for (const slot of slots) requireUpTo(tables, slot, 5_000);
    const shares = slots.flatMap((slot) => {
      const base = tables.slotBase[slot] as number;
      return [...tables.zobrist.subarray(base, base + 5_001)];
    });
    // Among 20 004 random 32-bit numbers, about 0.05 pairs are equal.
    expect(new Set(shares).size).toBe(4 * 5_001);
  });

  it("changes its layout exactly when a value doesn't fit", () => {
    const tables = new SlotTables();
    const slot = tables.addSlot(false);
    tables.addSlot(false);
    const { layout } = tables;
    const room = layout.maskOf[slot] as number;
    requireUpTo(tables, slot, 40);
    expect(tables.layout).toBe(layout);
    requireUpTo(tables, slot, 70_000);
    expect(room).toBeLessThan(70_000);
    expect(tables.layout).not.toBe(layout);
    expect(tables.layout.fits(slot, 70_000)).toBe(true);
  });
});

const bits = fc.array(fc.integer({ min: 1, max: 31 }), { minLength: 1, maxLength: 12 });

describe('Layout', () => {
  it('unpacks the slots that were packed, at any offset', async () => {
    const slots = bits.chain((needed) =>
      fc.tuple(
        fc.constant(needed),
        fc.tuple(...needed.map((need) => fc.nat({ max: 2 ** need - 1 }))),
      ),
    );
    await fc.assert(
      fc.property(slots, fc.nat({ max: 3 }), ([needed, values], offset) => {
        const layout = new Layout(needed);
        const words = new Int32Array(offset + layout.wordCount).fill(-1);
        layout.pack(Int32Array.from(values), words, offset);
        const found = new Int32Array(needed.length);
        layout.unpack(words, offset, found);
        expect([...found]).toEqual(values);
        expect([...words.subarray(0, offset)]).toEqual(Array.from({ length: offset }, () => -1));
        // The first word is never 0: its highest bit is set.
        expect(words[offset]).toBeLessThan(0);
      }),
      { seed: 1 },
    );
  });

  it('keeps slots from overlapping each other or the occupied bit', async () => {
    await fc.assert(
      fc.property(bits, (needed) => {
        const layout = new Layout(needed);
        const used = Array.from({ length: layout.wordCount }, (_, word) =>
          word === 0 ? 2n ** 31n : 0n,
        );
        for (const slot of needed.keys()) {
          const mask =
            BigInt(layout.maskOf[slot] as number) << BigInt(layout.shiftOf[slot] as number);
          const word = layout.wordOf[slot] as number;
          expect(layout.maskOf[slot]).toBeGreaterThanOrEqual(2 ** (needed[slot] as number) - 1);
          expect((used[word] as bigint) & mask).toBe(0n);
          used[word] = (used[word] as bigint) | mask;
          expect(used[word]).toBeLessThan(2n ** 32n);
        }
      }),
      { seed: 2 },
    );
  });

  it.each([
    { needed: [], words: 1 },
    { needed: [31], words: 1 },
    { needed: [16, 15], words: 1 },
    { needed: [16, 16], words: 2 },
    { needed: [31, 31, 1], words: 2 },
    { needed: [31, 31, 2], words: 3 },
    { needed: Array.from({ length: 63 }, () => 1), words: 2 },
    { needed: Array.from({ length: 64 }, () => 1), words: 3 },
  ])('needs $words words for $needed', ({ needed, words }) => {
    expect(new Layout(needed).wordCount).toBe(words);
  });

  it('distributes spare bits, so that slots can grow', () => {
    const layout = new Layout([2, 4]);
    expect(layout.fits(0, 3)).toBe(true);
    // There are 31 bits for a need of 6, so each slot gets about five times its need.
    expect([...layout.bits]).toEqual([10, 21]);
    expect([layout.fits(0, 1_023), layout.fits(0, 1_024)]).toEqual([true, false]);
    expect([layout.fits(1, 2 ** 21 - 1), layout.fits(1, 2 ** 21)]).toEqual([true, false]);
  });

  it('packs the given slots, and treats the rest as 0', () => {
    const layout = new Layout([3, 3, 3]);
    const words = Int32Array.of(-1);
    layout.pack(Int32Array.of(5), words, 0);
    const slots = Int32Array.of(9, 9, 9);
    layout.unpack(words, 0, slots);
    expect([...slots]).toEqual([5, 0, 0]);
  });
});

describe('Arena', () => {
  it('writes a run as the search reads it', () => {
    const arena = new Arena(undefined, (action) => action === 8);
    const moves = [
      { own: 4, action: 7, effects: [] },
      {
        own: 5,
        action: 8,
        effects: [
          { slot: 1, operator: 20 },
          { slot: 2, operator: 21 },
        ],
      },
    ];
    expect(arena.add(0, [], [], () => 0)).toBe(0);
    const run = arena.add(3, moves, [9, 9], (own) => 100 * own);
    const end = arena.cells[run] as number;
    expect([...arena.cells.subarray(run, end)]).toEqual([
      end,
      2,
      2,
      // Every slot, because a move has effects, and progress.
      ~255 + 1,
      4,
      7,
      0,
      400,
      1 << 11,
      5,
      8,
      // Two effects, and progress.
      5,
      500,
      (1 << 11) + (1 << 9) + (1 << 10),
      1,
      20,
      2,
      21,
    ]);
    expect([arena.stutters(run), arena.stutters(0)]).toEqual([[9, 9], []]);
    expect([arena.moves(run), arena.moves(0)]).toEqual([moves, []]);
  });

  it('keeps its contents when it grows', () => {
    const arena = new Arena();
    const runs = Array.from({ length: 2_000 }, (_, own) =>
      arena.add(0, [{ own, action: 1, effects: [] }], [], () => 0),
    );
    expect(runs.map((run) => arena.cells[run + 4])).toEqual(runs.map((_, own) => own));
    // The runs need 18 000 cells, so the array grows from 1 024 to 32 768.
    expect(arena.cells.length).toBe(32_768);
  });

  it('stores a run longer than twice its capacity', () => {
    const arena = new Arena();
    const moves = Array.from({ length: 3_000 }, (_, own) => ({ own, action: 1, effects: [] }));
    const run = arena.add(0, moves, [], () => 0);
    expect(arena.cells[run]).toBe(4 + 5 * 3_000);
    expect(arena.cells[run + 5 * 3_000 - 1]).toBe(2_999);
  });
});

describe('Interner', () => {
  it('numbers keys in order of arrival, and creates each value once', () => {
    const made: string[] = [];
    const interner = new Interner<string, string>();
    const number = (key: string) =>
      interner.intern(key, () => {
        made.push(key);
        return key.toUpperCase();
      });
    expect(['a', 'b', 'a', 'c', 'b'].map(number)).toEqual([0, 1, 0, 2, 1]);
    expect(made).toEqual(['a', 'b', 'c']);
    expect([0, 1, 2].map((id) => interner.valueOf(id))).toEqual(['A', 'B', 'C']);
    expect([interner.find('c'), interner.find('d'), interner.count]).toEqual([2, -1, 3]);
  });

  it('behaves the same with two keys per Map as with one Map', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat({ max: 30 })), (keys) => {
        const few = new Interner<number, number>(2);
        const many = new Interner<number, number>();
        const numbers = (interner: Interner<number, number>) =>
          keys.map((key) => interner.intern(key, () => -key));
        expect(numbers(few)).toEqual(numbers(many));
        expect(few.values).toEqual(many.values);
        expect(keys.map((key) => few.find(key))).toEqual(keys.map((key) => many.find(key)));
      }),
      { seed: 1 },
    );
  });
});
