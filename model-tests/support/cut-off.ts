import type { StateGraph } from '#faultline';

type State = StateGraph['states'][number];

/**
 * The states from which no wanted state is reachable.
 *
 * If there are none, a wanted state is reachable from everywhere. That is stronger than plain
 * reachability, but weaker than liveness, which also needs fairness.
 *
 * Cost: visits each edge twice.
 * Source: Baier & Katoen, "Principles of Model Checking", 2008, §6.4.2: backward computation of EF.
 */
export function cutOff(
  { states, edges }: StateGraph,
  isWanted: (state: State['record']) => boolean,
): readonly State[] {
  const before = states.map((): number[] => []);
  for (const { from, to } of edges) before[to]?.push(from);
  const reach = new Set(states.filter(({ record }) => isWanted(record)).map(({ id }) => id));
  // The set grows during the iteration, which includes the added items.
  for (const id of reach) before[id]?.forEach((from) => reach.add(from));
  return states.filter(({ id }) => !reach.has(id));
}
