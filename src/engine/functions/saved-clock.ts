/**
 * Finds a `Date.now` that the user's code has saved before a check, as in `const clock = { now:
 * Date.now }`. The command-line tool replaces `Date.now` before it loads a spec. The library is
 * only called after the spec has loaded, so such code would read the computer's clock, which hardly
 * moves during a check.
 */
import { FaultlineError } from '../../base/errors.ts';
import { memoize } from '../../base/maps.ts';
import type { Model } from '../../protocol/model.ts';
import { areClocksTaken, isInStep } from '../../protocol/without-clock.ts';
import {
  boundParts,
  isProxy,
  onCalls,
  privateFields,
  scriptsOfFunctions,
} from './function-internals.ts';
import { isNative, mayContain, type SyntaxNode } from './function-source.ts';
import { memberOf, outerValuesOf } from './called-functions.ts';
import { declaredCode, runFunctionsIn } from './outer-variables.ts';

/**
 * The most functions that are inspected. Each takes a session of the inspector, and a package can
 * have thousands.
 */
const functionsMax = 2000;
/**
 * The limits for searching an object for functions: how many levels deep, and how many fields per
 * object.
 */
const looked = { levels: 3, fields: 50 };
/** Matches the scripts of Node and XState, which never read a clock as part of a step. */
export const trustedScripts = /^node:|[\\/]node_modules[\\/]xstate[\\/]/;

/**
 * The built-in `Date` and `Date.now` functions that a model's functions can reach through their
 * helpers, whether or not they ever call them.
 */
export function savedClocksOf(model: Model): readonly object[] {
  const scriptOf = areClocksTaken() ? undefined : scriptsOfFunctions();
  if (scriptOf === undefined) return [];
  const functions = new Set(runFunctionsIn(declaredCode(model)));
  // The set grows during the loop.
  for (const code of functions) {
    if (functions.size > functionsMax) break;
    if (isProxy(code) || trustedScripts.test(scriptOf(code)?.path ?? '')) continue;
    for (const used of functionsUsedBy(code)) functions.add(used);
  }
  return [...functions].filter(isRealClock);
}

/**
 * Watches whether a step or a property calls one of some saved clocks.
 *
 * @returns A function that ends the watch, and throws FaultlineError `FL206` if there was a call.
 */
export function watchSavedClocks(clocks: readonly object[]): () => void {
  let isCalled = false;
  const functions = clocks.flatMap((clock) => [clock, memberOf(clock, 'now') ?? []]).flat();
  // With arguments, `Date` only converts a given time and doesn't read the clock.
  const conditionOf = (code: object) => (nameOf(code) === 'Date' ? 'arguments.length === 0' : '');
  const end = onCalls(functions, conditionOf, () => (isCalled ||= isInStep()));
  return () => {
    end();
    if (!isCalled) return;
    throw new FaultlineError(
      'FL206',
      "A chart or a property reads the computer's clock through a Date.now or a Date that was saved before the check. A check can't set that clock.",
      'save () => Date.now() instead of Date.now, and () => new Date() instead of Date.',
    );
  };
}

/**
 * Whether a function is the native `Date` or `Date.now`. A proxy doesn't count, because it is the
 * replacement that a check has installed.
 */
function isRealClock(code: object): boolean {
  return !isProxy(code) && ['now', 'Date'].includes(nameOf(code)) && isNative(code);
}

/**
 * The name of a function, or an empty string. It avoids getters and checks the type, because a
 * class can define its own `name`.
 */
function nameOf(code: object): string {
  const name = memberOf(code, 'name');
  return typeof name === 'string' ? name : '';
}

/** The functions that a function can get from the variables around it, or that it is bound to. */
const functionsUsedBy = memoize((code: object): readonly object[] => {
  const isBound = nameOf(code).startsWith('bound ') && isNative(code);
  if (isBound) return boundParts(code).flatMap((one) => functionsIn(one, looked.levels));
  return outerValuesOf(code)
    .flatMap(({ value, owner }) => [value, mayUseOwner(value) && owner])
    .flatMap((one) => functionsIn(one, looked.levels));
});

function mayUseOwner(member: unknown): boolean {
  if (typeof member !== 'function' || isProxy(member)) return false;
  const usesOwner = ({ type }: SyntaxNode) => type === 'ThisExpression' || type === 'Super';
  return isNative(member) || mayContain(member, ['this', 'super'], usesOwner);
}

/** A value if it is a function, and the functions in its fields, its items and its prototypes. */
function functionsIn(value: unknown, levels: number): readonly object[] {
  if (Object(value) !== value || levels === 0 || isProxy(value)) return [];
  const object = value as object;
  const isFunction = typeof value === 'function';
  const parts = isFunction && isNative(object) ? [] : partsOf(object).slice(0, looked.fields);
  const prototype = Object.getPrototypeOf(object) as object | null;
  return [
    ...(isFunction ? [object] : []),
    ...parts.flatMap((one) => functionsIn(one, levels - 1)),
    ...(prototype === null || isBuiltIn(prototype) ? [] : functionsIn(prototype, levels)),
  ];
}

function partsOf(object: object): readonly unknown[] {
  if (Array.isArray(object)) return object.slice(0, looked.fields);
  // Only iterate a plain Map or Set, because a subclass may have overridden `values`.
  const prototype: unknown = Object.getPrototypeOf(object);
  if (
    (prototype === Map.prototype || prototype === Set.prototype) &&
    !Object.hasOwn(object, 'constructor')
  )
    return [...(object as Set<unknown>).values()];
  if (ArrayBuffer.isView(object)) return [];
  const type = typeof object === 'function' ? object : memberOf(object, 'constructor');
  const hasPrivate =
    typeof type === 'function' && !isProxy(type) && mayContain(type, ['#'], isPrivate);
  const keys = Reflect.ownKeys(object).slice(0, looked.fields);
  return [
    ...(hasPrivate ? privateFields(object) : []),
    ...keys.map((key) => memberOf(object, key)),
  ];
}

function isBuiltIn(prototype: object): boolean {
  if (isProxy(prototype)) return true;
  const type: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  return typeof type === 'function' && (isProxy(type) || isNative(type));
}

function isPrivate({ type }: SyntaxNode): boolean {
  return type === 'PrivateIdentifier';
}
