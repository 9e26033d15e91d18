import { describe, expect, it } from 'vitest';
import { pathTo, searchGraph, type GraphSearch } from './graph-search.ts';
import { finish } from './pausable.ts';

interface Numbered {
  readonly value: number;
  readonly before?: Numbered;
}

/** From 1, a step adds one or doubles, modulo 8. */
function search(options: Partial<GraphSearch<Numbered>>) {
  const { nodes, goal, isCutOff } = finish(
    searchGraph<Numbered>({
      starts: [{ value: 1 }],
      successors: (before) =>
        [before.value + 1, before.value * 2].map((value) => ({ value: value % 8, before })),
      key: ({ value }) => value,
      ...options,
    }),
  );
  const path = goal && pathTo(goal).map(({ value }) => value);
  return { values: nodes.map(({ value }) => value), path, isCutOff };
}

describe('searchGraph', () => {
  it('keeps each node once, in breadth-first order', () => {
    expect(search({})).toEqual({ values: [1, 2, 3, 4, 6, 5, 0, 7], isCutOff: false });
  });

  it('finds a shortest path to a goal, which can be a start or a step to a known node', () => {
    expect(search({ isGoal: ({ value }) => value === 7 }).path).toEqual([1, 2, 3, 6, 7]);
    expect(search({ isGoal: () => true }).path).toEqual([1]);
    expect(search({ isGoal: (_, isNew) => !isNew }).path).toEqual([1, 2]);
  });

  it('finds a rejected node again on another path', () => {
    const { values } = search({
      isKept: ({ value, before }) => value !== 4 || before?.value !== 2,
    });
    expect(values).toEqual([1, 2, 3, 4, 6, 5, 0, 7]);
  });

  it('gives up after the expansion that exceeds the limit', () => {
    const result = search({ isOverLimit: (count) => count > 2 });
    expect(result).toEqual({ values: [1, 2, 3, 4], isCutOff: true });
  });
});
