import { requireJson } from '../protocol/plain-data.ts';

/**
 * Throws if a value can't be stored as JSON. Unlike `requireJson`, it doesn't serialize and cache
 * the value, which can be large in a running process.
 */
export function requireStorable(value: unknown, where: string): void {
  if (isPlainJson(value, 0)) freeze(value);
  else requireJson(value, where);
}

/** The maximum depth for the fast check of plain JSON. Deeper values may contain themselves. */
const depthMax = 32;

/** Whether a value is certainly one that JSON returns unchanged. */
function isPlainJson(value: unknown, depth: number): boolean {
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true;
  if (typeof value !== 'object' || depth > depthMax) return false;
  const isArray = Array.isArray(value);
  if (Object.getPrototypeOf(value) !== (isArray ? Array.prototype : Object.prototype)) return false;
  const keys = Object.keys(value);
  const isDense =
    !isArray ||
    (keys.length === value.length && (keys.at(-1) ?? '-1') === String(value.length - 1));
  if (!isDense || Reflect.ownKeys(value).length !== keys.length + Number(isArray)) return false;
  // Read the descriptors, so that a getter isn't called and fails the test.
  return keys.every((key) =>
    isPlainJson(Object.getOwnPropertyDescriptor(value, key)?.value, depth + 1),
  );
}

function freeze(value: unknown): void {
  if (typeof value === 'object' && value !== null)
    Object.values(Object.freeze(value)).forEach(freeze);
}
