// Tells clients from data, for `wrap`.
import { types } from 'node:util';
import { currentFormat } from './schedule-format.ts';

/** Data with methods, which no client is. Found by tag, because Jest gives tests globals of their own. */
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
  if (!hasProperties(value) || Array.isArray(value) || ArrayBuffer.isView(value)) return false;
  if (types.isNativeError(value) || dataTags.has(Object.prototype.toString.call(value)))
    return false;
  return hasMethods(value) || (isPlain(value) && hasNestedMethods(value));
}

/** Such as `{ users: { find() { … } } }`. */
function hasNestedMethods(value: object): boolean {
  return Object.values(value).some(
    (part) => hasProperties(part) && isPlain(part) && hasMethods(part),
  );
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function hasMethods(value: object): boolean {
  return methodsOf(value).next().done !== true;
}

/** The names of an object's methods, inherited ones included. A name repeats if its method is overridden. */
export function* methodsOf(value: object): Generator<string> {
  let part: object | null = value;
  // The last prototype belongs to every object.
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

/** A mock function of a test runner, such as `vi.fn()`. All of them have the same code, and most have the same name. */
export interface Spy {
  readonly mock: { readonly calls?: readonly unknown[] } | undefined;
  readonly getMockImplementation?: () => object | undefined;
}

/** Whether the name and the code of a function say nothing about what it does. */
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
