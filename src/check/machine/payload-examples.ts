/** Works on finished examples of payloads: stores their functions as JSON, and makes variants. */
import { outsideMark } from '../../engine/statechart/outside-actor.ts';
import { withParts } from '../../protocol/values/copies.ts';

/**
 * A copy of an example from an `--events` file, with a function in place of each object of the form
 * `{ "()": result }`.
 */
export function withFunctions<Value>(example: Value): Value {
  if (!isPlainData(example)) return example;
  if (!Object.hasOwn(example, resultKey)) return withParts(example, withFunctions) as Value;
  // Equal examples must give the same function with the same text, because states are compared by
  // the texts of their functions.
  const text = JSON.stringify(example);
  const result = withFunctions(example[resultKey]);
  const made =
    functions.get(text) ??
    Object.assign(() => result, { toJSON: () => example, toString: () => text });
  functions.set(text, made);
  return made as Value;
}

/**
 * JSON has no functions, so an example has an object with only this key in place of a function. Its
 * value is the function's result: `{ "accepts": { "()": true } }`.
 */
const resultKey = '()';

const functions = new Map<string, () => unknown>();

/**
 * The suffix of the field that holds the result of a payload's method, as in `accepts ()`. The
 * space distinguishes this from a field such as `isOnline()`, which says what a call into the
 * application returns.
 */
export const calledSuffix = ' ()';

/** An object with one field of an example, in which a method is written as `{ "()": result }`. */
export function exampleMember(field: string, example: unknown): object {
  if (!field.endsWith(calledSuffix)) return { [field]: example };
  return { [field.slice(0, -calledSuffix.length)]: { [resultKey]: example } };
}

/**
 * A variant of an example that differs from it: for the index 1, `{ name: 'name' }` becomes
 * `{ name: 'name2' }`, and numbers grow by 1.
 */
export function numbered(example: unknown, index: number, depth = 1): unknown {
  if (typeof example === 'string') return `${example}${index + 1}`;
  if (typeof example === 'number') return example + index;
  if (depth === 0 || !isPlainData(example) || Array.isArray(example)) return example;
  return Object.fromEntries(
    Object.entries(example).map(([key, part]) => [key, numbered(part, index, depth - 1)]),
  );
}

/** Whether a value is an array or an object literal, and doesn't stand for an outside actor. */
export function isPlainData(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || outsideMark(value) !== undefined) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || Array.isArray(value);
}
