/**
 * The names that pictures give to the states of a chart. They match the names in a role's
 * automaton, but need no search.
 */
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { memoize } from '../../base/maps.ts';
import { nodesBelow, nodesOf, stateText } from './chart.ts';

/**
 * The name of the state that a process is in: its description, or else its key. If a compound state
 * contains only one state in which a step can end, that state takes the compound state's name.
 * Parallel regions, and states that would share a name, keep their paths.
 *
 * @param value - XState's state value.
 */
export function nameOfState(chart: AnyStateMachine, value: unknown): string {
  const path = stateText(value);
  return uniqueNames(chart).get(path) ?? path;
}

/**
 * The name of each state in which a step can end, keyed by its path. Names that several states
 * would share are left out.
 */
const uniqueNames = memoize((chart: AnyStateMachine): ReadonlyMap<string, string> => {
  const nodes = nodesOf(chart).slice(1);
  const resting = nodes.filter(isResting);
  const names = resting.map((leaf) => {
    const outermost = nodes.find((node) => {
      const inside = nodesBelow(node).filter(isResting);
      return inside.length === 1 && inside[0] === leaf;
    });
    return [leaf.description, outermost?.description].find(Boolean) ?? (outermost ?? leaf).key;
  });
  const isUnique = (name: string) => names.indexOf(name) === names.lastIndexOf(name);
  return new Map(
    names.flatMap((name, at) => (isUnique(name) ? [[resting[at]!.path.join('.'), name]] : [])),
  );
});

/**
 * Whether a step can end in a state: it is a leaf, and has no eventless transition that always
 * leaves it.
 */
function isResting({ type, always = [] }: AnyStateNode): boolean {
  const isTransient = always.some(({ guard, target }) => guard === undefined && target?.[0]);
  return (type === 'atomic' || type === 'final') && !isTransient;
}
