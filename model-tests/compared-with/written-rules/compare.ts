import { checkSync, type CheckResult } from '#faultline';
import { canMissGoal } from './liveness.ts';
import { protocolOf } from './protocol.ts';
import { explore, fewestFaults, nearestDeadlocks } from './search.ts';
import type { Sketch } from './sketch.ts';

/**
 * The differences between what `check` finds in a protocol and what the guide says: in what
 * properties can see, in the lengths of traces, in deadlocks and in liveness. Undefined if it has
 * more than `statesMax` states.
 */
export function differencesIn(sketch: Sketch, statesMax: number): readonly string[] | undefined {
  const graph = explore(sketch, statesMax);
  if (graph === undefined) return undefined;
  const expected = new Map<string, number>();
  for (const { seen, depth } of graph.values()) if (!expected.has(seen)) expected.set(seen, depth);
  const all = [...expected];
  const targets = [0.4, 0.7, 0.99].map((part) => all[Math.floor(part * all.length)]!);
  const found = new Set<string>();
  const protocol = protocolOf(
    sketch,
    (seen) => found.add(seen),
    targets.map(([seen]) => seen),
  );
  const { properties } = checkSync(protocol, { keepGoing: true, statesMax: statesMax * 10 });
  const resultOf = (name: string) => properties.find((property) => property.name === name)!;
  const lengthOf = (name: string) => resultOf(name).trace?.steps.length;
  const differences: string[] = [];
  const compare = (what: string, is: unknown, should: unknown) => {
    if (is !== should) differences.push(`${what}: ${String(is)}, not ${String(should)}`);
  };

  compare('a state that is missing', all.find(([seen]) => !found.has(seen))?.join(), undefined);
  compare(
    'a state too many',
    [...found].find((seen) => !expected.has(seen)),
    undefined,
  );
  for (const [at, [seen, depth]] of targets.entries())
    if (found.has(seen)) compare(`steps to ${seen}`, lengthOf(`target${at}`), depth);
  const deadlocks = nearestDeadlocks(sketch, graph);
  const { trace } = resultOf('goesOn');
  compare('a deadlock', trace !== undefined, deadlocks.length > 0);
  // In a timed protocol, the trace contains the ticks until nothing changes any more.
  if (trace !== undefined && deadlocks.length > 0 && sketch.timeouts !== 'timed') {
    const faults = fewestFaults(graph);
    compare('steps to a deadlock', trace.steps.length, graph.get(deadlocks[0]!)!.depth);
    const inside = deadlocks.filter((key) => graph.get(key)!.isInside);
    const fewest = Math.min(...inside.map((key) => faults.get(key) ?? 0));
    if (inside.length > 0)
      compare('faults before a deadlock', trace.steps.filter(isFault).length, fewest);
  }
  const { verdict } = resultOf('arrives');
  if (verdict !== 'unknown')
    compare('can miss its goal', verdict === 'violated', canMissGoal(sketch, graph));
  return differences;
}

type Step = NonNullable<CheckResult['properties'][number]['trace']>['steps'][number];

function isFault({ action }: Step): boolean {
  const { kind } = action;
  if (kind === 'restart') return action.amnesia === true;
  if (kind === 'tick') return action.drift !== undefined;
  return ['drop', 'duplicate', 'reorder', 'crash', 'pause', 'partition'].includes(kind);
}
