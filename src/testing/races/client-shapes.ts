// Heuristics by which `wrap` distinguishes clients, whose methods become steps, from plain data.
import { types } from 'node:util';
import { currentFormat } from './schedule-format.ts';

/**
 * The built-in types that have methods but aren't clients. They are recognized by their string tag,
 * because `instanceof` fails across Jest's contexts.
 */
const dataTags = new Set(
  [
    ...[
      'Date',
      'RegExp',
      'Map',
      'Set',
      'WeakMap',
      'WeakSet',
      'ArrayBuffer',
      'SharedArrayBuffer',
      'DataView',
      'Error',
    ],
    ...[
      'URL',
      'URLSearchParams',
      'Headers',
      'Request',
      'Response',
      'Blob',
      'File',
      'FormData',
      'ReadableStream',
    ],
    ...['AbortSignal', 'Generator', 'Array Iterator', 'Map Iterator', 'Set Iterator'],
  ].map((name) => `[object ${name}]`),
);

/** Whether a value has methods that could be steps. */
export function isClient(value: unknown): value is object {
  if (typeof value === 'function') return !isClass(value);
  if (!hasUserFields(value)) return false;
  return hasMethods(value) || (isPlain(value) && hasNestedMethods(value));
}

/**
 * Whether a value is an object with user-defined fields, as opposed to a function, an array or a
 * built-in type such as `Date`.
 */
export function hasUserFields(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value) || ArrayBuffer.isView(value) || types.isNativeError(value)) return false;
  return !dataTags.has(Object.prototype.toString.call(value));
}

/**
 * The most objects that {@link hasPart} visits. It runs on every result, so it must stay cheap for
 * large results.
 */
const searchedMax = 200;

/**
 * Whether a value or one of its parts passes a test. It searches breadth-first, and calls no
 * getter.
 */
export function hasPart(value: unknown, isWanted: (part: object) => boolean): boolean {
  const parts = new Set(hasProperties(value) ? [value] : []);
  for (const part of parts) {
    if (isWanted(part)) return true;
    for (const inner of partsOf(part)) {
      if (parts.size === searchedMax) break;
      if (hasProperties(inner)) parts.add(inner);
    }
  }
  return false;
}

function partsOf(value: object): Iterable<unknown> {
  if (Array.isArray(value) || types.isMap(value) || types.isSet(value)) return value.values();
  if (!hasUserFields(value)) return [];
  return Object.keys(value).map(
    (key): unknown => Object.getOwnPropertyDescriptor(value, key)?.value,
  );
}

/**
 * Whether a value is a client beyond doubt. Data may have methods too, as a decimal number has, but
 * none that is `async`.
 */
export function hasAsyncMethods(value: object): boolean {
  return (
    hasUserFields(value) &&
    methodsOf(value).some((name) => types.isAsyncFunction(Reflect.get(value, name)))
  );
}

/** Whether a field holds a plain object with methods, as in `{ users: { find() { … } } }`. */
function hasNestedMethods(value: object): boolean {
  return Object.values(value).some(
    (part) => hasProperties(part) && isPlain(part) && hasMethods(part),
  );
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Whether an object has methods besides those of all objects. */
export function hasMethods(value: object): boolean {
  return methodsOf(value).next().done !== true;
}

/**
 * The names of an object's methods, inherited ones included. A name repeats if its method is
 * overridden.
 */
export function* methodsOf(value: object): Generator<string> {
  let part: object | null = value;
  // Stop before `Object.prototype`, whose methods every object has.
  while (part !== null && (part === value || Object.getPrototypeOf(part) !== null)) {
    for (const name of Object.getOwnPropertyNames(part)) {
      const property = Object.getOwnPropertyDescriptor(part, name);
      if (name !== 'constructor' && typeof property?.value === 'function') yield name;
    }
    part = Object.getPrototypeOf(part) as object | null;
  }
}

/** Whether a function is meant to be called with `new`. */
export function isClass(value: object): boolean {
  if (!Object.hasOwn(value, 'prototype')) return false;
  const { prototype, name } = value as { prototype?: object; name: string };
  if (/^class\b/.test(codeOf(value))) return true;
  const isEmpty = prototype === undefined || Object.getOwnPropertyNames(prototype).length < 2;
  return !isEmpty || (/^[A-Z]/.test(name) && !isSpy(value));
}

/**
 * A mock function of a test runner, such as `vi.fn()`. All of them have the same code, and most
 * have the same name.
 */
export interface Spy {
  readonly mock: { readonly calls?: readonly unknown[] } | undefined;
  readonly getMockImplementation?: () => object | undefined;
}

/**
 * Whether a function is a mock, such as `vi.fn()`, whose name and source code say nothing about
 * what it does.
 */
export function isSpy(value: object): value is Spy {
  return Reflect.get(value, 'mock') !== undefined && currentFormat().schedulesSpies;
}

/** The source text of a function, whatever its own `toString` says. */
export function codeOf(value: object): string {
  return Function.prototype.toString.call(value);
}

/** Whether a value can have properties. */
export function hasProperties(value: unknown): value is object {
  return (typeof value === 'object' && value !== null) || typeof value === 'function';
}
