import { expect, it } from 'vitest';
import { growthHint, largestHint } from './growth-hint.ts';

/** What is told if the sizes are these, one after another, a second apart. */
function toldAfter(...looks: readonly Readonly<Record<string, number>>[]) {
  const told: string[][] = [];
  let usedMs = 0;
  const hint = growthHint(
    (growth) => told.push(growth.map(({ what }) => what)),
    3000,
    () => usedMs,
  );
  for (const sizes of looks) {
    usedMs += 1000;
    hint.look(() => Object.entries(sizes).map(([what, most]) => ({ what, most, bound: '' })));
  }
  return told;
}

it('names once what still grows after some seconds', () => {
  expect(toldAfter({ log: 7 }, { log: 8 })).toEqual([]);
  expect(toldAfter({ log: 7 }, { log: 8 }, { log: 9 }, { log: 10 })).toEqual([['log']]);
});

it('says nothing about what has stopped growing', () => {
  expect(toldAfter({ log: 7 }, { log: 8 }, { log: 8 }, { log: 8 })).toEqual([]);
});

it('names a counter that grew a while before the messages', () => {
  const sizes = (receipt: number, messages: number) => ({ receipt, messages, peers: 7 });
  expect(toldAfter(sizes(7, 7), sizes(8, 7), sizes(8, 8))).toEqual([['receipt', 'messages']]);
});

it('names the parts with the most values once, and counts them only then', () => {
  const told: unknown[] = [];
  let isLong = false;
  let countings = 0;
  const hint = largestHint(
    (largest) => told.push(largest),
    () => isLong,
  );
  const findLargest = () => [
    { kind: 'key', name: 'log', of: 'node', values: (countings += 1) } as const,
  ];
  hint(findLargest);
  isLong = true;
  hint(findLargest);
  hint(findLargest);
  expect([told, countings]).toEqual([[[{ kind: 'key', name: 'log', of: 'node', values: 1 }]], 1]);
});
