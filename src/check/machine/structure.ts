import type { AnyMachineSnapshot, AnyStateMachine, AnyStateNode } from 'xstate';
import { parseFunction } from '../../engine/functions/function-source.ts';
import { mayReject } from './may-reject.ts';
import { knownKind } from '../../engine/statechart/actor-logic.ts';
import {
  actorLogicOf,
  ancestorsOf,
  hearsAt,
  invokedLogic,
  nodesOf,
  startOf,
  transitionsFrom,
} from '../../engine/statechart/chart.ts';
import { nameOfInvoke } from '../../engine/statechart/environment.ts';
import { partsOf } from '../../engine/statechart/parts.ts';
import { actorEvents, isMachine, isNamed, placesIn, stateDoneType } from '../../engine/xstate.ts';

/** The name of a state as its author wrote it: its path from the root, `form.editing`. */
export function stateName({ path, machine }: AnyStateNode): string {
  return path.length === 0 ? machine.id : path.join('.');
}

/** The active states that have no states inside. */
export function activeLeaves(snapshot: AnyMachineSnapshot): readonly AnyStateNode[] {
  return placesIn(snapshot).active.filter(({ type }) => type === 'atomic' || type === 'final');
}

/** Whether a state is active. The snapshot may be that of a copy of its chart. */
export function isActive({ id }: AnyStateNode, snapshot: AnyMachineSnapshot): boolean {
  return placesIn(snapshot).active.some((node) => node.id === id);
}

/** The effect of a chart's structure on a transition, regardless of guards. */
export interface TransitionStructure {
  /**
   * Whether the transition has no target and no actions, so that it only blocks a parent's
   * transition: `{ cancel: {} }`.
   */
  readonly isForbidding: boolean;
  /**
   * Whether XState never gets to the transition, because its source is left at once, or an earlier
   * alternative for the event has no guard.
   */
  readonly isShadowed: boolean;
}

/** The structure of each transition, by its position, such as `prepared.on.commit[1]`. */
export function transitionStructures(
  chart: AnyStateMachine,
): ReadonlyMap<string, TransitionStructure> {
  const structures = new Map<string, TransitionStructure>();
  const unguarded = new Set<string>();
  for (const { name, node, transition } of partsOf(chart)) {
    if (transition === undefined) continue;
    const event = JSON.stringify([node.id, transition.eventType]);
    structures.set(name, {
      isForbidding: transition.target === undefined && transition.actions.length === 0,
      isShadowed: unguarded.has(event) || isLeftAtOnce(node),
    });
    if (transition.guard === undefined) unguarded.add(event);
  }
  return structures;
}

/** Whether a state is final, and ends the machine or makes its parent leave it in the same step. */
export function isLeftAtOnce({ type, parent }: AnyStateNode): boolean {
  if (type !== 'final' || parent?.type !== 'compound') return false;
  if (parent.parent === undefined) return true;
  const onDone = parent.transitions.get(stateDoneType(parent.id)) ?? [];
  return (
    onDone.some(({ guard }) => guard === undefined) &&
    onDone.every(({ target }) => target !== undefined)
  );
}

/** Whether any event can make the active states react, whatever the guards say. */
export function hasTransitions(snapshot: AnyMachineSnapshot): boolean {
  return placesIn(snapshot).active.some(
    ({ transitions, always }) => transitions.size > 0 || (always?.length ?? 0) > 0,
  );
}

/** Whether a chart has no transition at all. */
export function lacksTransitions(chart: AnyStateMachine): boolean {
  return nodesOf(chart).every(
    ({ transitions, always = [] }) => transitions.size === 0 && always.length === 0,
  );
}

/**
 * Whether a step can enter a cycle of `always` transitions without guards, which no payload can
 * end.
 *
 * @param type - The type of the step's event. If undefined, any transition of the active states
 *   counts.
 */
export function leadsToUnguardedCycle(snapshot: AnyMachineSnapshot, type?: string): boolean {
  const taken = placesIn(snapshot).active.flatMap(({ transitions }) =>
    [...transitions].flatMap(([own, list]) => (own === (type ?? own) ? list : [])),
  );
  const leavesOf = ({ target = [] }: { readonly target?: readonly AnyStateNode[] | undefined }) =>
    target.map(firstLeaf);
  // The loop also visits the states that it adds, and so follows chains of `always` transitions.
  const entered = new Set(taken.flatMap(leavesOf));
  for (const leaf of entered) {
    for (const next of alwaysAround(leaf).flatMap(leavesOf)) entered.add(next);
  }
  const checked = new Set<AnyStateNode>();
  return [...entered].some((start) => {
    const path = new Set<AnyStateNode>();
    let leaf: AnyStateNode | undefined = start;
    while (leaf !== undefined && !checked.has(leaf)) {
      checked.add(leaf);
      path.add(leaf);
      const [first] = alwaysAround(leaf);
      leaf = first !== undefined && first.guard === undefined ? leavesOf(first)[0] : undefined;
    }
    return leaf !== undefined && path.has(leaf);
  });
}

/**
 * The `always` transitions of a state and of those around it, in the order in which XState tries
 * them.
 */
function alwaysAround({ always = [], parent }: AnyStateNode): NonNullable<AnyStateNode['always']> {
  return parent === undefined ? always : [...always, ...alwaysAround(parent)];
}

/** The innermost initial state of a state. */
function firstLeaf(node: AnyStateNode): AnyStateNode {
  const [inside] = node.type === 'compound' ? node.initial.target : [];
  return inside === undefined ? node : firstLeaf(inside);
}

/** The states that the chart's transitions can reach if all guards are ignored. */
export function enterableStates(chart: AnyStateMachine): ReadonlySet<AnyStateNode> {
  // `entered` is a worklist that grows during the loop. Recursion would be as deep as the longest
  // path.
  const entered = new Set([chart.root as AnyStateNode]);
  const active = new Set<AnyStateNode>();
  const enter = (node: AnyStateNode) => entered.add(node);
  for (const start of entered) {
    enteredWith(start).forEach(enter);
    for (let node: AnyStateNode | undefined = start; node !== undefined; node = node.parent) {
      if (active.has(node)) break;
      active.add(node);
      if (node.type === 'parallel') enteredWith(node).forEach(enter);
      for (const { target } of transitionsFrom(node)) target?.forEach(enter);
    }
  }
  return active;
}

/** The states that are entered together with a state. */
function enteredWith(node: AnyStateNode): readonly AnyStateNode[] {
  const children = Object.values(node.states as Record<string, AnyStateNode>);
  switch (node.type) {
    case 'compound':
      return startOf(node).target;
    case 'parallel':
      return children.filter(({ type }) => type !== 'history');
    case 'history':
      return defaultsOf(node);
    default:
      return [];
  }
}

/** The states to which a history state leads if its parent was never active. */
export function defaultsOf(history: AnyStateNode): readonly AnyStateNode[] {
  const { parent, machine, config } = history;
  if (parent === undefined) return [];
  const targets = [(config as { readonly target?: string | string[] }).target ?? []].flat();
  if (targets.length === 0) return enteredWith(parent);
  return targets.flatMap((target) => {
    if (target.startsWith('#')) return machine.getStateNodeById(target) as AnyStateNode;
    const path = [...parent.path, target].join('.');
    return nodesOf(machine as AnyStateMachine).find((node) => node.path.join('.') === path) ?? [];
  });
}

/** Whether any state of a chart invokes an actor. */
export function invokesActors(chart: AnyStateMachine): boolean {
  return nodesOf(chart).some(({ invoke }) => invoke.length > 0);
}

/** Whether a chart invokes or names a machine that handles events. */
export function runsReceivers(chart: AnyStateMachine): boolean {
  return actorLogicOf(chart).some((logic) => isMachine(logic) && logic.events.length > 0);
}

/** The name under which an `--events` file declares the results of an invoked actor. */
export function keyOfInvoke(
  { id, src }: { readonly id: string; readonly src: unknown },
  node: AnyStateNode,
): string {
  if (isNamed(src)) return src;
  return id.endsWith(`.${node.id}`) ? `invoke in ${node.path.join('.') || node.key}` : id;
}

/** An invoked actor whose failure no state handles. */
export interface UnhandledFailure {
  readonly state: AnyStateNode;
  /** The name under which an `--events` file declares the actor's results. */
  readonly actor: string;
  /** Whether the actor's code shows a way to fail, such as a `throw`. */
  readonly isLikely: boolean;
}

/**
 * The invoked promises and observables without `onError`. If one fails, XState stops the machine.
 * Other actors are left out: they only fail if they throw an error themselves.
 */
export function unhandledFailures(chart: AnyStateMachine): readonly UnhandledFailure[] {
  return nodesOf(chart).flatMap((state) =>
    state.invoke.flatMap(({ id, src }, index) => {
      const logic = invokedLogic(chart, state, index);
      const kind = knownKind(logic);
      const mayFail = kind === 'promise' || kind === 'observable' || kind === 'events';
      if (!mayFail || hearsAt(state, actorEvents(id).onError)) return [];
      const isLikely =
        kind === 'promise' && mayReject(parseFunction((logic as { config: unknown }).config));
      return [{ state, actor: nameOfInvoke({ id, src }, state), isLikely }];
    }),
  );
}

/**
 * Whether a chart has a wildcard transition with a guard. Such a guard may test the type of the
 * event.
 */
export function hasGuardedWildcard(chart: AnyStateMachine): boolean {
  return nodesOf(chart).some(({ transitions }) =>
    [...transitions].some(
      ([type, all]) => type.endsWith('*') && all.some(({ guard }) => guard !== undefined),
    ),
  );
}

/**
 * A transition into one region of a parallel state that also moves another region back to its
 * initial state.
 */
interface SiblingReset {
  readonly type: string;
  /**
   * The region of the parallel state that goes back to its initial state, because the transition
   * has no target in it.
   */
  readonly region: AnyStateNode;
}

/**
 * The transitions that leave a parallel state and enter it again, although they name only some of
 * its regions. XState then moves the others back to their first states.
 */
export function siblingResets(chart: AnyStateMachine): readonly SiblingReset[] {
  const isInside = (node: AnyStateNode, region: AnyStateNode) =>
    region.path.every((key, depth) => node.path[depth] === key);
  return nodesOf(chart).flatMap((source) =>
    [...source.transitions].flatMap(([type, all]) =>
      all.flatMap((one) => resetBy(source, type, one as Entering)),
    ),
  );

  function resetBy(source: AnyStateNode, type: string, { target = [], reenter }: Entering) {
    if (reenter) return [];
    const parents = target.flatMap(ancestorsOf);
    const parallel = new Set(parents.filter(({ type }) => type === 'parallel'));
    return [...parallel].flatMap((parent) => {
      const regions = Object.values(parent.states as Record<string, AnyStateNode>);
      const named = regions.filter((region) => target.some((node) => isInside(node, region)));
      // A transition that starts and ends in the same region of a parallel state resets no other
      // region. Nor is a region reset if it has its own transition for the event.
      if (named.some((region) => isInside(source, region))) return [];
      return regions
        .filter((region) => region.type === 'compound' && !named.includes(region))
        .filter((region) => !(region.events as readonly string[]).includes(type))
        .map((region) => ({ type, region }));
    });
  }
}

interface Entering {
  readonly target?: readonly AnyStateNode[];
  readonly reenter: boolean;
}
