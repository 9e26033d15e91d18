import type { AnyStateMachine, AnyStateNode } from 'xstate';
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
import { memoize } from '../../base/maps.ts';

/** The event types that a machine can receive from outside, in document order. */
interface EventTypes {
  /** All event types: first `named`, then `unnamed`. */
  readonly all: readonly string[];
  readonly named: readonly string[];
  /** The types that only a wildcard matches. */
  readonly unnamed: readonly string[];
  /**
   * The types in `unnamed` that were guessed because no declaration lists any. The real program may
   * send other types instead.
   */
  readonly guessed: readonly string[];
}

/**
 * Lists the event types of a machine. A wildcard gets the declared types that it matches, or
 * guesses if there are none.
 *
 * @param declared - The declared event types. `key.*` stands for a type that allows any text after
 *   `key.`.
 */
export function eventTypesOf(
  machine: AnyStateMachine,
  declared: readonly string[] = [],
): EventTypes {
  const descriptors = new Set(descriptorsOf(machine.root as AnyStateNode));
  const named = [...descriptors].filter((type) => !type.endsWith('*'));
  const literals = declared.filter((type) => !type.endsWith('*') && !isOwnType(type));
  const forWildcards = wildcardPrefixes([...descriptors]).flatMap((prefix) => {
    const matching = literals.filter((type) => `${type}.`.startsWith(prefix));
    const open = wildcardPrefixes(declared).flatMap((start) =>
      start.startsWith(prefix) ? [start] : prefix.startsWith(start) ? [prefix] : [],
    );
    const unknown = matching.length + open.length === 0 ? [prefix] : open;
    return [...matching, ...unknown.flatMap((start) => guessTypes(machine, start, descriptors))];
  });
  const unnamed = [...new Set(forWildcards)].filter((type) => !descriptors.has(type));
  const guessed = unnamed.filter((type) => !literals.includes(type));
  return { all: [...named, ...unnamed], named, unnamed, guessed };
}

/** The event types that a machine handles, with one example for each wildcard. */
export const typesHeardBy = memoize((machine: AnyStateMachine) => eventTypesOf(machine).all);

function wildcardPrefixes(types: readonly string[]): readonly string[] {
  return types.filter((type) => type.endsWith('*')).map((type) => type.slice(0, -1));
}

/**
 * Guesses event types for a wildcard: the types with its prefix that the machine's code mentions,
 * and one generated type unless the code allows no others.
 */
function guessTypes(
  machine: AnyStateMachine,
  prefix: string,
  descriptors: ReadonlySet<string>,
): readonly string[] {
  const code = codeOf(machine);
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

/** Whether a node reads the type of an event. */
export function isEventType(node: SyntaxNode): boolean {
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
  // The set grows during the loop. It includes the fields of functions, where XState's built-in
  // actions store the author's functions.
  const parts = new Set(usedIn(machine.root as AnyStateNode));
  for (const part of parts) {
    if (typeof part === 'string') parts.add(guards[part]).add(actions[part]);
    if (Object(part) !== part || isMachine(part)) continue;
    for (const inside of Object.values(part as object)) parts.add(inside);
  }
  return [...parts].flatMap((part) => parseFunction(part)?.nodes ?? []);
}

/** The event types and wildcards that a state and the states in it have transitions for. */
export function descriptorsOf(node: AnyStateNode): readonly string[] {
  // Leave out XState's internal events for timers, final states and actors. The event for a `route`
  // stays, because the program sends it.
  const own = [...node.transitions.keys()].filter(
    (type) => type === routeType || (type !== '' && !isOwnType(type)),
  );
  const children = Object.values(node.states as Record<string, AnyStateNode>);
  return [...own, ...children.flatMap(descriptorsOf)];
}
