import type { AnyStateMachine, AnyStateNode } from 'xstate';
import type { MachineEvent } from '../../protocol/machine.ts';
import { isOwnType, routeType } from './xstate.ts';

/** The event types that a machine can receive from outside, in document order. */
export function eventTypesOf(machine: AnyStateMachine): {
  readonly named: readonly string[];
  /** For each wildcard, a type that the machine doesn't name. */
  readonly unnamed: readonly string[];
} {
  const { root } = machine;
  const descriptors = new Set(descriptorsOf(root as AnyStateNode));
  const named = [...descriptors].filter((type) => !type.endsWith('*'));
  const wildcards = [...descriptors].filter((type) => type.endsWith('*'));
  const unnamed = wildcards.flatMap((wildcard) => {
    const prefix = wildcard.slice(0, -1);
    let type = `${prefix}other`;
    while (descriptors.has(type)) type += '.other';
    const compared = comparedTypes(root as AnyStateNode, wildcard, machine);
    return [type, ...compared.filter((one) => one.startsWith(prefix) && !descriptors.has(one))];
  });
  return { named, unnamed };
}

/** The event types that the guards of a wildcard compare with: `event.type === 'save'`. */
function comparedTypes(
  node: AnyStateNode,
  wildcard: string,
  machine: AnyStateMachine,
): readonly string[] {
  const guards = (node.transitions.get(wildcard) ?? []).map(({ guard }: { guard?: unknown }) => {
    const name = typeof guard === 'string' ? guard : (guard as { type?: string } | undefined)?.type;
    return typeof guard === 'function' ? guard : machine.implementations.guards[name ?? ''];
  });
  const own = guards.flatMap((guard: unknown) =>
    [...String(guard).matchAll(/\btype\s*===?\s*['"`]([^'"`]+)/g)].map(([, type]) => type!),
  );
  const children = Object.values(node.states as Record<string, AnyStateNode>);
  const inside = children.flatMap((child) => comparedTypes(child, wildcard, machine));
  return [...new Set([...own, ...inside])];
}

/** The event for each state that has a `route`. */
export function routesOf(node: AnyStateNode): readonly MachineEvent[] {
  const { route, id } = node.config as { readonly route?: unknown; readonly id?: string };
  const children = Object.values(node.states as Record<string, AnyStateNode>);
  const own = route === undefined || id === undefined ? [] : [{ type: routeType, to: `#${id}` }];
  return [...own, ...children.flatMap(routesOf)];
}

/** The event types and wildcards that a state and the states in it have transitions for. */
export function descriptorsOf(node: AnyStateNode): readonly string[] {
  // XState sends the events of timers, final states and actors itself, but not those that name a route.
  const own = [...node.transitions.keys()].filter(
    (type) => type === routeType || (type !== '' && !isOwnType(type)),
  );
  const children = Object.values(node.states as Record<string, AnyStateNode>);
  return [...own, ...children.flatMap(descriptorsOf)];
}
