import type { Explored } from '../explored.ts';
import { StepReader } from './stored-graph.ts';

/** What {@link findTrap} looks for. Actions and states are given by number. */
export interface TrapQuestion {
  /** Whether an action is of the kind that must remain reachable. */
  readonly isWanted: (action: number) => boolean;
  /**
   * Whether a path may use an action that isn't wanted. A usable step that leaves the bounds of the
   * search counts as wanted.
   */
  readonly isUsable: (action: number) => boolean;
  /** Whether a state is exempt: it needn't lead to a wanted step, and reaching it is enough. */
  readonly isFree: (state: number) => boolean;
}

/**
 * Finds a state from which no path leads to a wanted step or to an exempt state: see
 * {@link TrapQuestion}.
 *
 * @returns That state, or -1 if there is none.
 *
 * Cost: one byte and one expansion for each state, in reverse order, because most steps lead to
 * later states. Then a short search from each remaining state, which ends at a state that is known
 * to lead to a wanted step.
 */
export function findTrap(found: Explored, { isWanted, isUsable, isFree }: TrapQuestion): number {
  const { expandedCount } = found;
  const leads = new Uint8Array(found.store.count).fill(1, expandedCount);
  const reader = new StepReader(found);
  /**
   * Whether the state at position `at` of the batch is known to lead to a wanted step. If not,
   * `onTarget` has been called with each of its successors.
   */
  const isLeading = (at: number, onTarget?: (target: number) => void): boolean => {
    for (let step = at === 0 ? 0 : reader.ends[at - 1]!; step < reader.ends[at]!; step += 1) {
      const action = reader.actions[step]!;
      const target = reader.targets[step]!;
      if (isWanted(action)) return true;
      if (!isUsable(action)) continue;
      if (target < 0 || leads[target] === 1) return true;
      onTarget?.(target);
    }
    return isFree(reader.members[at]!) || reader.stuttersOf(at).some(isWanted);
  };
  for (let end = expandedCount; end > 0; end -= statesPerPart) {
    reader.read(Math.max(0, end - statesPerPart), () => true, end);
    for (let at = reader.count - 1; at >= 0; at -= 1) {
      if (isLeading(at)) leads[reader.members[at]!] = 1;
    }
  }
  for (let start = leads.indexOf(0); start >= 0; start = leads.indexOf(0, start)) {
    // The map is also the queue: the loop visits the keys that are added during it.
    const parents = new Map([[start, -1]]);
    let end = -1;
    for (const state of parents.keys()) {
      reader.read(state, () => true, state + 1);
      if (!isLeading(0, (next) => parents.has(next) || parents.set(next, state))) continue;
      end = state;
      break;
    }
    if (end < 0) return start;
    for (let state = end; state >= 0; state = parents.get(state)!) leads[state] = 1;
  }
  return -1;
}

/** The number of states that a `StepReader` reads at once. */
const statesPerPart = 512;
