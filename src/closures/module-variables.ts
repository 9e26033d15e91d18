import { moduleScope } from './function-internals.ts';

/** The values that functions of a module share, as text, by the name of their variable. */
export type ModuleVariables = ReadonlyMap<string, string>;

/**
 * Reads the variables of a module that its functions use, and all properties of `globalThis`.
 *
 * @param scope - Any function that the module defines at its top level.
 *
 * Cost: about 0.1 ms for each variable.
 */
export function moduleVariables(scope: (() => unknown) | undefined): ModuleVariables {
  const globals = Object.entries(globalValues());
  const values = new Map(globals.map(([name, value]) => [`globalThis.${name}`, value]));
  for (const [name, value] of scope === undefined ? [] : moduleScope(scope))
    values.set(name, value);
  return new Map([...values].map(([name, value]) => [name, textOf(value)]));
}

/** The names of the variables that differ. */
export function changedSince(before: ModuleVariables, now: ModuleVariables): readonly string[] {
  return [...now].filter(([name, text]) => before.get(name) !== text).map(([name]) => name);
}

/** Gives `globalThis` back the properties that it had. A fresh copy of a program begins with them. */
export function restoreGlobals(values: Readonly<Record<string, unknown>>): void {
  const globals = globalThis as Record<string, unknown>;
  for (const key of Object.keys(globalValues())) {
    if (!Object.hasOwn(values, key)) Reflect.deleteProperty(globals, key);
  }
  for (const [key, value] of Object.entries(values)) {
    if (globals[key] !== value) globals[key] = value;
  }
}

/** The properties of `globalThis` that are no getters. */
export function globalValues(): Readonly<Record<string, unknown>> {
  const all = Object.entries(Object.getOwnPropertyDescriptors(globalThis));
  return Object.fromEntries(
    all.flatMap(([key, { value, writable }]: [string, PropertyDescriptor]) =>
      writable === true && typeof value !== 'function' ? [[key, value as unknown]] : [],
    ),
  );
}

/** Objects beyond this number are not compared. */
const objectsMax = 10_000;

/** Plain data, maps and sets as text. All other objects count as constants. */
function textOf(value: unknown, seen = new Map<object, number>()): string {
  if (typeof value === 'function') return '';
  if (typeof value !== 'object' || value === null) return `${typeof value} ${String(value)}`;
  const known = seen.get(value);
  if (known !== undefined) return `#${known}`;
  if (seen.size >= objectsMax) return '';
  seen.set(value, seen.size);
  const textsOf = (parts: Iterable<unknown>) => [...parts].map((part) => textOf(part, seen)).join();
  if (Array.isArray(value)) return `[${textsOf(value)}]`;
  if (value instanceof Map) return `map ${textsOf([...value].flat())}`;
  if (value instanceof Set) return `set ${textsOf(value)}`;
  const prototype: unknown = Object.getPrototypeOf(value);
  const isPlain = prototype === Object.prototype || prototype === null;
  return isPlain ? `{${textsOf(Object.entries(value).flat())}}` : '';
}
