import type { LayoutEngine, LayoutNode } from '../report/pictures/chart/graph.ts';

/**
 * Lays out a graph with the Eclipse Layout Kernel (ELK), in this thread. ELK is loaded on demand,
 * because that is slow and small charts don't need it.
 */
export const layoutEngine: LayoutEngine = async (graph) => {
  const { default: Elk } = await import('elkjs/lib/elk.bundled.js');
  return (await new Elk.default().layout(graph)) as LayoutNode;
};
