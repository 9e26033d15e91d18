import type { AnyStateMachine, AnyStateNode } from 'xstate';
import type { MachineEvent } from '../../protocol/machine.ts';
import {
  isCallOf,
  refersTo,
  keyOf,
  nodesIn,
  parseFunction,
  stringIn,
  unwrap,
  type SyntaxNode,
} from './function-source.ts';
import { isMachine, isOwnType, routeType } from '../xstate.ts';

/** The event types that a machine can receive from outside, in document order. */
export function eventTypesOf(machine: AnyStateMachine): {
  readonly named: readonly string[];
  /** The types for its wildcards: those that its code names, and one that is generated, unless the code allows no other. */
  readonly unnamed: readonly string[];
} {
  const { root } = machine;
  const descriptors = new Set(descriptorsOf(root as AnyStateNode));
  const named = [...descriptors].filter((type) => !type.endsWith('*'));
  const wildcards = [...descriptors].filter((type) => type.endsWith('*'));
  const code = wildcards.length === 0 ? [] : codeOf(machine);
  const unnamed = wildcards.flatMap((wildcard) => {
    const prefix = wildcard.slice(0, -1);
    const matching = (typesIn: (node: SyntaxNode) => readonly SyntaxNode[]) =>
      code
        .flatMap(typesIn)
        .flatMap((node) => stringIn(node) ?? [])
        .filter((type) => type !== '' && !type.includes('*'))
        .filter((type) => type.startsWith(prefix) && !descriptors.has(type) && !isOwnType(type));
    let other = `${prefix}other`;
    while (descriptors.has(other)) other += '.other';
    const asserted = matching(assertedTypes);
    // `assertEvent` lists all types that are allowed.
    return [...(asserted.length > 0 ? asserted : [other]), ...matching(comparedTypes)];
  });
  return { named, unnamed: [...new Set(unnamed)] };
}

/** The nodes after the event in `assertEvent(event, ['a', 'b'])`. */
function assertedTypes(node: SyntaxNode): readonly SyntaxNode[] {
  const types = isCallOf(node, 'assertEvent') ? node.arguments[1] : undefined;
  return types === undefined ? [] : nodesIn(types);
}

/** The values with which a comparison or a `switch` compares the type of the event. */
function comparedTypes(node: SyntaxNode): readonly SyntaxNode[] {
  if (node.type === 'SwitchStatement' && isEventType(node.discriminant)) {
    return node.cases.flatMap(({ test }) => test ?? []);
  }
  if (node.type !== 'BinaryExpression' || !/^[!=]==?$/.test(node.operator)) return [];
  return isEventType(node.left) ? [node.right] : isEventType(node.right) ? [node.left] : [];
}

function isEventType(node: SyntaxNode): boolean {
  const value = unwrap(node);
  if (value.type !== 'MemberExpression') return refersTo(value, 'type');
  return keyOf(value) === 'type' && refersTo(value.object, 'event');
}

/** The syntax of the guards and actions that run for a wildcard, or when its target is entered. */
function codeOf(machine: AnyStateMachine): readonly SyntaxNode[] {
  const { guards, actions } = machine.implementations as unknown as Readonly<
    Record<'guards' | 'actions', Readonly<Record<string, unknown>>>
  >;
  const usedIn = (node: AnyStateNode): readonly unknown[] => [
    ...[...node.transitions]
      .flatMap(([descriptor, all]) => (descriptor.endsWith('*') ? all : []))
      .map(({ guard, actions, target = [] }): unknown => [
        guard,
        actions,
        target.map(({ entry }) => entry),
      ]),
    ...Object.values(node.states as Record<string, AnyStateNode>).flatMap(usedIn),
  ];
  // The set grows while it is visited. XState keeps the author's functions in fields of its own.
  const parts = new Set(usedIn(machine.root as AnyStateNode));
  for (const part of parts) {
    if (typeof part === 'string') parts.add(guards[part]).add(actions[part]);
    if (Object(part) !== part || isMachine(part)) continue;
    for (const inside of Object.values(part as object)) parts.add(inside);
  }
  return [...parts].flatMap((part) => parseFunction(part)?.nodes ?? []);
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
