import type { TransitionGraph } from './stored-graph.ts';

/** What {@link findTrap} looks for. Actions and states are given by number. */
export interface TrapQuestion {
  /** Whether an action is of the wanted kind. */
  readonly isWanted: (action: number) => boolean;
  /** Whether a path may take another action. If it leaves the bounds of the search, it counts as wanted. */
  readonly isUsable: (action: number) => boolean;
  /** Whether a state doesn't need a wanted step. */
  readonly isFree: (state: number) => boolean;
  /** The maximum number of states to start from. */
  readonly statesMax: number;
}

/**
 * Finds a state from which no path leads to a step of some kind, nor to a state that doesn't need one.
 *
 * @returns That state, or -1 if there is none among the first ones.
 *
 * Cost: a short search from each state, which ends at the first wanted step or at a state from which one is known.
 */
export function findTrap(
  graph: TransitionGraph,
  { isWanted, isUsable, isFree, statesMax }: TrapQuestion,
): number {
  const leads = new Uint8Array(graph.stateCount).fill(1, graph.expandedCount);
  const count = Math.min(graph.expandedCount, statesMax);
  for (let start = 0; start < count; start += 1) {
    if (leads[start] === 1) continue;
    const parents = new Map([[start, -1]]);
    let found = -1;
    for (const state of parents.keys()) {
      graph.open(state);
      if (isFree(state)) found = state;
      for (let edge = graph.firsts[state]!; edge < graph.ends[state]! && found < 0; edge += 1) {
        const target = graph.targets[edge]!;
        const action = graph.actions[edge]!;
        if (isWanted(action)) found = state;
        else if (!isUsable(action)) continue;
        else if (target < 0 || leads[target] === 1) found = state;
        else if (!parents.has(target)) parents.set(target, state);
      }
      if (found >= 0) break;
    }
    if (found < 0) return start;
    for (let state = found; state >= 0; state = parents.get(state)!) leads[state] = 1;
  }
  return -1;
}
