import type { Action } from '../../engine/system/action.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import { initialStates, successorsOf } from '../../engine/system/steps.ts';
import type { System } from '../../engine/system/system.ts';
import { Successors } from '../../engine/explore/transition-system.ts';
import type { MachineFinding } from './finding.ts';
import { pathEvent } from './finding-context.ts';
import { unreadTypes, withAssumptions } from './findings.ts';
import { runsReceivers } from './structure.ts';
import { thrownErrors } from './thrown-errors.ts';

type WalkVerdict = 'violated' | 'no violation found' | 'unknown';

/**
 * Judges the steps that random walks have computed for a single machine, as a check would.
 * Undefined for a protocol.
 *
 * @param ofProperties - The verdict on the properties, if the machine has any.
 */
export function judgeWalkedMachine(
  system: System,
  ofProperties: WalkVerdict,
): { readonly verdict: WalkVerdict; readonly findings: readonly MachineFinding[] } | undefined {
  const { model, processes } = system.stateSlots;
  const { machine } = model.protocol;
  if (machine === undefined) return undefined;
  const process = processes[0] as ProcessTable;
  const stepped = withAssumptions(machine, system);
  let paths: ReadonlyMap<number, Path> | undefined;
  const errors = thrownErrors(stepped, (key) => {
    paths ??= shortestPaths(system, process);
    const path = paths.get(key);
    return path && actionsOn(path).map((action) => pathEvent(stepped, action));
  }).filter(({ severity }) => severity === 'error');
  const findings = [...errors, ...unreadTypes(machine)];
  if (errors.length > 0 || ofProperties === 'violated') return { verdict: 'violated', findings };
  // Find out whether any walk has taken a transition. A timer that fires counts as a step of a walk
  // even if a guard rejects its event, so require that the step has used a part of the chart. A
  // step of a child machine uses no part of this chart, but counts anyway.
  const steps = Object.values(process.passed).flatMap((passed) => [...passed]);
  const takesStep = steps.some((parts) => parts.length > 0 || runsReceivers(machine.chart));
  return { verdict: takesStep ? ofProperties : 'unknown', findings };
}

/** A path to a state, as a list that is linked backward. */
interface Path {
  readonly slots: Int32Array;
  readonly last?: { readonly before: Path; readonly action: Action };
}

/**
 * The shortest paths through the states that the walks have visited, by the key of the local state
 * at their end.
 *
 * Cost: the successors of each state are looked up once, from cached steps.
 */
function shortestPaths(system: System, process: ProcessTable): ReadonlyMap<number, Path> {
  const localIn = ({ slots }: Path) => system.stateSlots.pair(0, slots[0]!).local;
  const paths = new Map<number, Path>();
  const sink = new Successors();
  // The loop also visits the paths that it adds.
  const open = new Map<number, Path>(
    initialStates(system).map((slots) => [localIn({ slots }), { slots }]),
  );
  for (const [local, before] of open) {
    const { key } = process.local(local).state;
    paths.getOrInsert(key, before);
    if (process.steps.knownTriggers(process.locals.chartStateOf(local)).length === 0) continue;
    for (const { action, slots } of successorsOf(system, before.slots, sink))
      open.getOrInsert(localIn({ slots }), { slots, last: { before, action } });
  }
  return paths;
}

function actionsOn(path: Path): readonly Action[] {
  const actions: Action[] = [];
  for (let { last } = path; last !== undefined; last = last.before.last) actions.push(last.action);
  return actions.reverse();
}
