/**
 * Finds the helpers and constants that a function uses. That needs Node's inspector, so in a
 * browser there are none.
 */
import { memoize } from '../../base/maps.ts';
import { isPlain } from '../../protocol/values/object-kinds.ts';
import { mayDefineWriter, mayWriteOutside } from './side-effects.ts';
import { isProxy, variablesAround } from './function-internals.ts';
import { keyOf, parseFunction, type SyntaxNode } from './function-source.ts';

/**
 * A value that a function takes from an outer variable. For an expression such as
 * `tools.clock.read`, it is the value of the last member.
 */
export interface OuterValue {
  readonly node: SyntaxNode;
  readonly value: unknown;
  /** The object that has the value as a member, if any. */
  readonly owner: unknown;
}

/**
 * The values that a function takes from the variables around it, except from global ones.
 *
 * Cost: a session of the inspector, if the function uses such a variable.
 */
export const outerValuesOf = memoize((code: object): readonly OuterValue[] => {
  const parsed = parseFunction(code);
  const free = parsed?.variables.filter((one) => parsed.isFree(one)) ?? [];
  const around = variablesIfAny(code, [...new Set(free.map(({ name }) => name))]);
  return free.flatMap((variable) => {
    const found = around.find(({ name }) => name === variable.name);
    if (found === undefined) return [];
    let outer: OuterValue = { node: variable, value: found.value, owner: undefined };
    for (;;) {
      const use = parsed!.parentOf(outer.node);
      const isMember = use?.type === 'MemberExpression' && use.object === outer.node;
      const key = isMember ? keyOf(use) : undefined;
      const member = key === undefined ? undefined : memberOf(outer.value, key);
      if (member === undefined) return outer;
      outer = { node: use!, value: member, owner: outer.value };
    }
  });
});

function variablesIfAny(code: object, names: readonly string[]) {
  try {
    return names.length === 0 ? [] : variablesAround(code, names);
  } catch {
    return [];
  }
}

/**
 * The helpers that some functions refer to, and the helpers of those helpers. The search stops at
 * that depth, because each further level would slow down every check.
 */
export function helpersOf(functions: readonly object[]): readonly object[] {
  const first = functions.flatMap(helpersNamedBy);
  const all = new Set([...first, ...first.flatMap(helpersNamedBy)]);
  return [...all.difference(new Set(functions))];
}

/**
 * Proves that a function and all helpers that it can reach only write to their own variables. The
 * tests that it passes to `every` can then only affect each other by their results.
 *
 * @returns False unless this is certain.
 */
export function neverWrites(value: unknown, seen = new Set<unknown>()): boolean {
  if (Object(value) !== value || seen.has(value)) return true;
  seen.add(value);
  if (isProxy(value)) return false;
  if (typeof value !== 'function') {
    const fields: { get?: unknown; value?: unknown }[] = Object.values(
      Object.getOwnPropertyDescriptors(value),
    );
    return (
      isPlain(value as object) && fields.every((one) => neverWrites(one.get ?? one.value, seen))
    );
  }
  if (mayWriteOutside(value) || mayDefineWriter(value)) return false;
  const parsed = parseFunction(value)!;
  const outer = outerValuesOf(value);
  const unknownCount = parsed.variables.filter(
    (one) => parsed.isFree(one) && !harmlessGlobals.includes(one.name),
  ).length;
  // A method of an array, such as `includes`, is native code. Its owner stands for it.
  const reached = outer.map((one) => (Array.isArray(one.owner) ? one.owner : one.value));
  return outer.length === unknownCount && reached.every((one) => neverWrites(one, seen));
}

const harmlessGlobals = 'Array Boolean Infinity Math NaN Number Object String undefined'.split(' ');

function helpersNamedBy(code: object): readonly object[] {
  return outerValuesOf(code).flatMap(({ value }) => (typeof value === 'function' ? value : []));
}

/**
 * Reads a field or a method of a value without side effects. It only calls the getters of modules,
 * because other getters could change something.
 */
export function memberOf(value: unknown, key: PropertyKey): unknown {
  for (let holder = value; Object(holder) === holder && !isProxy(holder);) {
    const field = Object.getOwnPropertyDescriptor(holder, key);
    if (field?.get && holder === value && isModule(value as object))
      return Reflect.get(value as object, key);
    if (field !== undefined) return (field.value as unknown) ?? Reflect.get(field, 'get');
    holder = Object.getPrototypeOf(holder);
  }
  return undefined;
}

function isModule(object: object): boolean {
  const tag: unknown = Object.getOwnPropertyDescriptor(object, Symbol.toStringTag)?.value;
  return tag === 'Module' || Object.hasOwn(object, '__esModule');
}
