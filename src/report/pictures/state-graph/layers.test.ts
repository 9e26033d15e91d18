import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  countCrossings,
  nodeDepths,
  orderLayers,
  layerNeighbors,
  nodePositions,
  spreadNodes,
} from './layers.ts';
import type { UnplacedGraph } from './merge-states.ts';

/** A graph whose first nodes are initial. */
function graphOf(
  initial: number,
  count: number,
  edges: readonly (readonly [number, number])[],
): UnplacedGraph {
  return {
    nodes: Array.from({ length: count }, (_, index) => ({
      states: [index],
      lines: [],
      says: '',
      isInitial: index < initial,
      isEnd: false,
      violates: [],
      isFrontier: false,
    })),
    edges: edges.map(([from, to]) => ({ from, to, actions: [] })),
    nodeOf: [],
  };
}

describe('orderLayers', () => {
  it('puts each node into the layer of its depth', () => {
    const graph = graphOf(1, 5, [
      [0, 1],
      [0, 2],
      [1, 3],
      [2, 3],
      [3, 4],
      [0, 3],
      [4, 0],
    ]);
    expect(nodeDepths(graph)).toEqual([0, 1, 1, 1, 2]);
    expect(orderLayers(graph)).toEqual([[0], [1, 2, 3], [4]]);
  });

  it('removes unnecessary crossings', () => {
    const graph = graphOf(3, 6, [
      [0, 5],
      [1, 4],
      [2, 3],
    ]);
    const neighbors = layerNeighbors(graph, nodeDepths(graph));
    expect(
      countCrossings(
        [
          [0, 1, 2],
          [3, 4, 5],
        ],
        neighbors,
      ),
    ).toBe(3);
    expect(countCrossings(orderLayers(graph), neighbors)).toBe(0);
  });

  it('never has more crossings than the order in which the states were found', async () => {
    const edge = fc.tuple(fc.nat(3), fc.integer({ min: 4, max: 8 }));
    await fc.assert(
      fc.property(fc.array(edge, { maxLength: 20 }), (edges) => {
        const all = [...edges, ...[4, 5, 6, 7, 8].map((to) => [0, to] as const)];
        const graph = graphOf(4, 9, all);
        const neighbors = layerNeighbors(graph, nodeDepths(graph));
        const before = countCrossings(
          [
            [0, 1, 2, 3],
            [4, 5, 6, 7, 8],
          ],
          neighbors,
        );
        expect(countCrossings(orderLayers(graph), neighbors)).toBeLessThanOrEqual(before);
      }),
    );
  });
});

const sizes = { widths: [10, 10, 10], between: 10 };

describe('spreadNodes', () => {
  it('keeps preferred positions that do not overlap', () => {
    expect(spreadNodes([0, 1, 2], [0, 50, 100], sizes)).toEqual([0, 50, 100]);
  });

  it('separates overlapping nodes by equal distances', () => {
    expect(spreadNodes([0, 1], [40, 40], sizes)).toEqual([30, 50]);
    expect(spreadNodes([0, 1, 2], [0, 0, 0], sizes)).toEqual([-20, 0, 20]);
    expect(spreadNodes([0, 1, 2], [0, 30, 30], sizes)).toEqual([0, 20, 40]);
  });
});

describe('nodePositions', () => {
  it('centers a node above its successors, and starts at the left', () => {
    const neighbors = [
      { above: [], below: [1, 2] },
      { above: [0], below: [] },
      { above: [0], below: [] },
    ];
    expect(nodePositions({ layers: [[0], [1, 2]], neighbors, ...sizes })).toEqual([15, 5, 25]);
  });
});
