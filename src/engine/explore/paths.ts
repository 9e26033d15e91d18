import { expandedAgain, statesFrom, type Explored } from './explored.ts';

/** The levels of a breadth-first search. */
export interface SearchedLevels extends Explored {
  /** The first state of each level, and the index after the last state. */
  readonly levels: readonly number[];
  /**
   * The parents that {@link withFewestFaults} has chosen. Only used if the store doesn't keep
   * parents.
   */
  readonly chosenParents: Map<number, number>;
}

/**
 * The states on a shortest path to a stored state, from an initial state on.
 *
 * Cost: nothing if the store has parents. Otherwise up to one more expansion of each state in the
 * previous levels.
 */
export function storedPathTo(search: SearchedLevels, end: number): readonly number[] {
  const { store } = search;
  const path: number[] = [];
  for (let state = end; state >= 0;) {
    path.push(state);
    state = store.hasParents
      ? store.parentOf(state)
      : (search.chosenParents.get(state) ?? firstParent(search, state));
  }
  return path.reverse();
}

/** The first state in the previous level that has a step to `child`, or -1 for an initial state. */
function firstParent(search: SearchedLevels, child: number): number {
  const { store, levels } = search;
  const level = levels.findLastIndex((first) => first <= child);
  if (level === 0) return -1;
  for (const { state, steps } of expandedAgain(
    search,
    statesFrom(levels[level - 1]!, levels[level]!),
  )) {
    store.indicesOf(steps);
    if (steps.indices.subarray(0, steps.count).includes(child)) return state;
  }
  return -1;
}

/**
 * Chooses the wanted state in the level of `found` whose shortest path needs the fewest faults, and
 * stores that path as its parents. The first state wins a tie.
 *
 * Cost: nothing if the path to `found` has no fault. Otherwise one more expansion of each state in
 * the previous levels, and 8 bytes per state.
 *
 * @param found - The first wanted state of the level.
 * @returns The chosen state.
 */
export function withFewestFaults(
  whole: SearchedLevels,
  found: number,
  isWanted: (state: number) => boolean,
): number {
  const { store } = whole;
  if (!hasFault(whole, found)) return found;
  const level = whole.levels.findLastIndex((first) => first <= found);
  const levels = whole.levels.slice(0, level + 2);
  const { faults, parents } = fewestFaults({ ...whole, levels });
  let best = found;
  for (let state = levels.at(-2)!; state < levels.at(-1)!; state += 1) {
    if (faults[state]! < faults[best]! && isWanted(state)) best = state;
  }
  for (let state = best; state >= 0; state = parents[state]!) {
    if (store.hasParents) store.setParent(state, parents[state]!);
    else whole.chosenParents.set(state, parents[state]!);
  }
  return best;
}

/** Whether the path to a state has a step that only a fault can take. */
function hasFault(search: SearchedLevels, found: number): boolean {
  const { system, store } = search;
  const path = storedPathTo(search, found);
  let at = 0;
  for (const { steps } of expandedAgain(search, path.slice(0, -1))) {
    at += 1;
    store.indicesOf(steps);
    const isOther = (index: number, item: number) =>
      index !== path[at] || system.roleOf?.(steps.actions[item]!) === 'fault';
    if (steps.indices.subarray(0, steps.count).every(isOther)) return true;
  }
  return false;
}

/**
 * For each state, the minimum number of faults on a shortest path to it, and its parent on that
 * path.
 */
function fewestFaults(search: SearchedLevels) {
  const { system, store, levels } = search;
  const faults = new Int32Array(levels.at(-1)!).fill(2 ** 31 - 1).fill(0, 0, levels[1]);
  const parents = new Int32Array(faults.length).fill(-1);
  let level = 1;
  for (const { state, steps } of expandedAgain(search, statesFrom(0, levels.at(-2)!))) {
    if (state === levels[level]) level += 1;
    store.indicesOf(steps);
    for (let item = 0; item < steps.count; item += 1) {
      const next = steps.indices[item]!;
      if (next < levels[level]! || next >= levels[level + 1]!) continue;
      const count = faults[state]! + Number(system.roleOf?.(steps.actions[item]!) === 'fault');
      if (count >= faults[next]!) continue;
      faults[next] = count;
      parents[next] = state;
    }
  }
  return { faults, parents };
}
