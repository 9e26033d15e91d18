import { describe, expect, it } from 'vitest';
import { PACKING, QUIET } from '../explore/kernel/fields.ts';
import { KernelMemory } from '../explore/kernel/memory.ts';
import { TestTable } from '../explore/test-table.ts';
import { Successors } from '../explore/transition-system.ts';
import { Random } from '../../base/random.ts';
import { DecisionTree, type Examine } from './decision-tree.ts';
import { Layout } from './layout.ts';

/**
 * Stores the results of a predicate for random steps, and compares what the kernel finds with the
 * predicate.
 *
 * @param valueMax - The largest slot value. All four slots start with smaller ones, so classes are
 *   added later.
 * @returns The number of steps of which the kernel knew that they satisfy the predicate.
 */
function knownSteps(predicate: Examine, valueMax: number): number {
  const random = new Random(7);
  const memory = new KernelMemory();
  const system = { memory, layout: new Layout([12, 12, 12, 12]), valueCount: () => values };
  const tree = new DecisionTree(() => system.layout, predicate);
  const table = new TestTable(system, 'step', [tree], 100);
  const sink = new Successors(memory);
  const before = memory.allocate(8);
  let values = Math.min(valueMax, 9) + 1;
  let known = 0;
  for (let time = 0; time < 12_000; time += 1) {
    if (time === 6000) values = valueMax + 1;
    if (time === 9000) system.layout = new Layout([20, 13, 14, 15]);
    memory.point(PACKING, memory.packing(system.layout));
    const [from, to] = [0, 1].map(() =>
      Int32Array.from({ length: 4 }, () => random.next() % values),
    ) as [Int32Array, Int32Array];
    system.layout.pack(from, before, 0);
    system.layout.pack(to, sink.words, 0);
    const holds = predicate([from, to], () => undefined) === true;
    const { address } = table;
    if (address !== 0) {
      const isKnown = memory.kernel.areQuiet(sink.address, address, memory.addressOf(before), 0, 1);
      if (isKnown && !holds) expect.fail(`${from.join()} to ${to.join()}`);
      known += Number(isKnown);
    }
    if (tree.test(before, 0, sink.words, 0)) table.keep(QUIET, before, 0, sink.words, 0);
  }
  return known;
}

/**
 * Compares remainders of the slots before and after. Asks about the last slot only after large
 * values, which come late.
 */
const remaindersAgree =
  (divisor: number): Examine =>
  ([before, after], ask) => {
    const isLarge = (value: number) => value > 20;
    const answerFor = (value: number) => `${value % divisor} ${isLarge(value)}`;
    let sum = 0;
    for (const slot of [0, 1, 2]) {
      for (const [side, slots] of [before!, after!].entries()) {
        ask({ key: `${slot} rest`, side: side as 0 | 1, question: { slot, answerFor } });
        sum += (side + 1) * (slots[slot]! % divisor);
      }
    }
    if (!isLarge(before![0]!)) return sum % 2 === 0;
    const isOdd = (value: number) => value % 2 === 1;
    ask({ key: 'odd', side: 1, question: { slot: 3, answerFor: (value) => String(isOdd(value)) } });
    return isOdd(after![3]!);
  };

describe('The stored results of a test', () => {
  it('are right while new values, questions and layouts are added', () => {
    expect(knownSteps(remaindersAgree(2), 40)).toBe(3792);
  });

  it('are right when there are too many classes', () => {
    expect(knownSteps(remaindersAgree(4001), 4000)).toBe(8);
  });
});
