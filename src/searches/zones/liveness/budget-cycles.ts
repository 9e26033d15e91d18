/**
 * The counters of budgets are a part of each discrete state, so the graph of zones has no cycle
 * through a step that spends a budget. But the protocol may have one. This file tells whether that
 * is possible.
 */
import type { Buchi } from '../../../engine/explore/liveness/buchi.ts';
import { acceptingCycles } from '../../../engine/explore/liveness/fair-components.ts';
import { strongComponents } from '../../../engine/explore/liveness/strong-components.ts';
import { finish, type Pausable } from '../../../engine/explore/pausable.ts';
import { workSpentIn } from '../../../engine/reference/reference-budgets.ts';
import type { Action } from '../../../engine/system/action.ts';
import { Unsupported } from '../cases.ts';
import type { DiscreteState } from '../discrete-states.ts';
import type { ZoneEffect, ZoneGraph } from '../zone-graph.ts';
import type { CellGraph } from './cells.ts';
import type { Vertex } from './components.ts';

/**
 * Says that a liveness property stays undecided only because budgets have cut off runs. Zones could
 * represent all the code that ran within the budgets.
 */
export class CutByBudget extends Unsupported {}

/**
 * Makes sure that the budgets hide no livelock, when no cycle of cells violates a property.
 *
 * @param beyond - The steps that exceed a budget.
 * @throws CutByBudget if the budgets may hide one.
 */
export function* requireNoHiddenLivelock(
  cells: CellGraph,
  vertices: readonly Vertex[],
  violations: Buchi,
  beyond: readonly ZoneEffect[],
): Pausable<void> {
  const isDemanded = (one: ZoneEffect) =>
    (one.action as Action).kind === 'timeout' || cells.classesOf(one).length > 0;
  // If a budget has cut off a step that fairness demands, the property may only seem to hold because
  // no fair run stays within the budgets. Leave it to a search in ticks.
  if (beyond.some(isDemanded))
    throw new CutByBudget('a budget ends runs that fairness would continue');
  if (beyond.length > 0 && (yield* maySpendInCycle(cells.zones.graph, vertices, violations)))
    throw new CutByBudget('a step that spends a budget may be part of a livelock');
}

/**
 * Whether a step that spends a budget may lie on a cycle that violates a property. It only compares
 * processes and messages, without their times and counters, so it never misses such a cycle.
 */
function* maySpendInCycle(
  graph: ZoneGraph,
  vertices: readonly Vertex[],
  violations: Buchi,
): Pausable<boolean> {
  const { after } = acceptingCycles(violations);
  const waiting = new Set(
    vertices
      .filter(({ parent, cell }) => parent && after(cell.label).some((moves) => moves.length > 0))
      .map(({ cell }) => cell.node.discrete),
  );
  const numbers = new Map<string, number>();
  for (const state of waiting) numbers.getOrInsertComputed(keyOf(state), () => numbers.size);
  const targets = Array.from(numbers, (): number[] => []);
  const spending: (readonly [from: number, to: number])[] = [];
  for (const state of waiting) {
    const from = numbers.get(keyOf(state))!;
    for (const next of graph.successorsOf(state)) {
      const to = numbers.get(keyOf(next));
      if (to === undefined) continue;
      targets[from]!.push(to);
      if (workOf(next) > workOf(state)) spending.push([from, to]);
    }
    yield;
  }
  const offsets = new Int32Array(targets.length + 1);
  for (const [from, { length }] of targets.entries()) offsets[from + 1] = offsets[from]! + length;
  const components = finish(
    strongComponents({ offsets, targets: Int32Array.from(targets.flat()) }),
  );
  return spending.some(([from, to]) => components[from] === components[to]);
}

function keyOf({ parts: { processes, messages } }: DiscreteState): string {
  const messageIds = messages.map(({ id }) => id).toSorted((one, other) => one - other);
  return `${processes.map(({ id }) => id).join()} ${messageIds.join()}`;
}

function workOf({ parts }: DiscreteState): number {
  return workSpentIn(parts.globalPart.data);
}
