/** Whether a value is an object, such as a record or a list. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

/** Whether a value is an object, and not a list. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return isObject(value) && !Array.isArray(value);
}

/** Whether a value is a plain object, such as an object literal, and not an instance of a class. */
export function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (!isObject(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

/**
 * Prevents inference like `NoInfer`, in the form that XState uses. `NoInfer` itself rejects a union
 * of messages next to a function.
 */
export type Fixed<Type> = [Type][Type extends unknown ? 0 : never];
