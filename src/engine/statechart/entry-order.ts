import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { memoize } from '../../base/maps.ts';
import { hasCode, keyOf, type SyntaxNode } from '../functions/function-source.ts';
import type { ChartRun } from './chart.ts';

/**
 * Whether a chart reacts in the same way, whatever the order in which states of parallel regions
 * were entered.
 *
 * XState lists the active states in that order, and tries their `always` transitions in it. Nothing
 * else depends on it in a chart without history states:
 *
 * - Transitions on an event are tried region by region. All regions of a parallel state are entered
 *   together, in document order, and exited together, because a transition that exits one of them
 *   exits the parallel state.
 * - States are exited and entered in document order.
 *
 * So the order makes no difference if no state has `always` and none is a history state. Only a
 * chart that reads its own snapshot can still see it. This is noticed when it does: see
 * {@link noteSnapshotRead}.
 *
 * Source: XState 5.33, `macrostep`, `transitionParallelNode`, `computeExitSet` and `enterStates`.
 */
export function ignoresEntryOrder({ chart, policy }: ChartRun): boolean {
  return (
    isOrderless(chart.root) && !policy.snapshotReaders.has(chart.config) && !mayReadSnapshot(chart)
  );
}

/**
 * Whether the code of a chart calls `self.getSnapshot()`, or passes `self` to a function. Such a
 * chart can see the order in which its states were entered. A simulation can't restart, so it must
 * keep that order from the first step on. Any other read of the snapshot is detected when it
 * happens.
 */
const mayReadSnapshot = memoize(({ config, implementations }: AnyStateMachine): boolean => {
  const isSelf = (node: SyntaxNode) =>
    node.type === 'Identifier' ? node.name === 'self' : keyOf(node) === 'self';
  return hasCode([config, implementations], ['self'], (node) =>
    node.type === 'CallExpression'
      ? node.arguments.some(isSelf)
      : node.type === 'MemberExpression' && keyOf(node) === 'getSnapshot' && isSelf(node.object),
  );
});

/**
 * Whether a stored state may leave out the order in which its active states were entered. If so,
 * this is recorded, because the search must restart if the chart later reads its snapshot.
 */
export function omitsEntryOrder(run: ChartRun): boolean {
  const isIgnored = ignoresEntryOrder(run);
  if (isIgnored) run.policy.orderOmitters.add(run.chart.config);
  return isIgnored;
}

/**
 * Records that a chart has read its own snapshot, which shows the order in which its states were
 * entered. This applies to all copies of the chart.
 */
export function noteSnapshotRead({ chart, policy }: ChartRun): void {
  policy.snapshotReaders.add(chart.config);
}

const isOrderless = memoize(
  ({ type, always = [], states }: AnyStateNode): boolean =>
    type !== 'history' && always.length === 0 && Object.values(states).every(isOrderless),
);
