/**
 * Finds a `Date.now` that the user's code has saved before a check, as in `const clock = { now: Date.now }`. The command
 * replaces that function before it loads a spec. The library comes too late for that, so such code would read the computer's
 * clock, which hardly moves during a check.
 */
import { FaultlineError } from '../../errors.ts';
import { memoize } from '../../maps.ts';
import type { Model } from '../../protocol/model.ts';
import { areClocksTaken } from '../../protocol/without-clock.ts';
import {
  boundParts,
  isProxy,
  privateFields,
  scriptsOfFunctions,
  variablesAround,
} from './function-internals.ts';
import {
  isNative,
  keyOf,
  mayContain,
  parseFunction,
  refersTo,
  type SyntaxNode,
} from './function-source.ts';
import { declaredCode, runFunctionsIn } from './outer-variables.ts';

/** Each function takes a session of the inspector, and a package can have thousands. */
const functionsMax = 2000;
/** Of an object that code uses as a whole, so many levels and fields are looked at. */
const looked = { levels: 3, fields: 50 };

/**
 * Follows the functions of a model to their helpers. It ignores the code of packages, which may never call what it has saved.
 *
 * @throws FaultlineError `FL206` if one of them uses a saved clock.
 */
export function requireNoSavedClock(model: Model): void {
  if (areClocksTaken()) return;
  const scriptOf = scriptsOfFunctions();
  if (scriptOf === undefined) return;
  const functions = new Set(runFunctionsIn(declaredCode(model)));
  const clocks: (UsedFunction & { readonly name: string })[] = [];
  // The set grows during the loop.
  for (const code of functions) {
    for (const one of functions.size > functionsMax ? [] : functionsUsedBy(code)) {
      if (!isRealClock(one.used)) functions.add(one.used);
      else if (!/^node:|[\\/]node_modules[\\/]/.test(scriptOf(code)?.path ?? '')) clocks.push(one);
    }
  }
  const read = clocks.find(
    ({ key }) => key === undefined || [...functions].some((code) => readsKey(code, key)),
  );
  if (read === undefined) return;
  throw new FaultlineError(
    'FL206',
    `A chart or a property reads the computer's clock through "${read.name}", which has saved Date.now. A check can't set that clock.`,
    'save () => Date.now() instead of Date.now.',
  );
}

/** A function that some code can get at. */
interface UsedFunction {
  readonly used: object;
  /** Present if it is only a field of an object that the code passes on. It may never be read. */
  readonly key?: string | undefined;
}

/** Whether some code may take a function from a field with this name. `Date.now` itself doesn't count. */
function readsKey(code: object, key: string): boolean {
  const parsed = parseFunction(code);
  return (parsed?.nodes ?? []).some((node) => {
    const parent = parsed!.parentOf(node);
    if (keyOf(node) !== key) return false;
    if (node.type !== 'MemberExpression') return parent?.type === 'ObjectPattern';
    // A time such as `view.now` is computed with.
    return parent?.type !== 'BinaryExpression' && !refersTo(node.object, 'Date');
  });
}

/** A proxy is the stand-in that a check has put in place. */
function isRealClock(code: object): boolean {
  return !isProxy(code) && isNative(code) && (code as () => void).name === 'now';
}

/** The functions that a function can get from the variables around it, each with the expression that leads there. */
const functionsUsedBy = memoize((code: object) => {
  const parsed = parseFunction(code);
  const free = parsed?.variables.filter((one) => parsed.isFree(one)) ?? [];
  const around =
    free.length === 0 ? [] : variablesAround(code, [...new Set(free.map(({ name }) => name))]);
  return free.flatMap((variable) => {
    let [name, owner, value]: [string, unknown, unknown] = [
      variable.name,
      undefined,
      around.find((one) => one.name === variable.name)?.value,
    ];
    let use = parsed!.parentOf(variable);
    for (let inner: object = variable; use?.type === 'MemberExpression' && use.object === inner;) {
      const key = keyOf(use);
      const member = key === undefined ? undefined : memberOf(value, key);
      if (member === undefined) break;
      [name, owner, value, inner, use] = [
        `${name}.${key}`,
        value,
        member,
        use,
        parsed!.parentOf(use),
      ];
    }
    const isMethod = parseFunction(value)?.nodes.some(({ type }) => type === 'ThisExpression');
    const isNewDate =
      use?.type === 'NewExpression' && use.arguments.length === 0 && isNativeDate(value);
    const reached = [value, isMethod && owner, isNewDate && memberOf(value, 'now')];
    return reached
      .flatMap((one) => functionsIn(one, looked.levels))
      .map((one) => ({ ...one, name }));
  });
});

function isNativeDate(value: unknown): boolean {
  return typeof value === 'function' && !isProxy(value) && value.name === 'Date' && isNative(value);
}

/** A field or a method of a value. Only the getters of a module are called, because others could change something. */
function memberOf(value: unknown, key: string): unknown {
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

function functionsIn(value: unknown, levels: number, key?: string): readonly UsedFunction[] {
  if (Object(value) !== value || levels === 0 || isProxy(value)) return [];
  const inside = (parts: readonly unknown[], under?: string) =>
    parts.slice(0, looked.fields).flatMap((one) => functionsIn(one, levels - 1, under));
  if (typeof value === 'function') {
    const isBound = value.name.startsWith('bound ') && isNative(value);
    return isBound ? inside(boundParts(value), key) : [{ used: value, key }];
  }
  if (Array.isArray(value) || value instanceof Map) return inside([...value.values()], key);
  const fields = Object.keys(value as object).slice(0, looked.fields);
  const { constructor } = (Object.getPrototypeOf(value) ?? {}) as { constructor?: unknown };
  const type =
    typeof constructor === 'function' && !isNative(constructor) ? constructor : undefined;
  const hasPrivate = type !== undefined && mayContain(type, ['#'], isPrivate);
  return [
    // The code of a class includes its methods.
    ...(type === undefined ? [] : [{ used: type }]),
    ...fields.flatMap((field) => functionsIn(memberOf(value, field), levels - 1, field)),
    ...(hasPrivate ? inside(privateFields(value as object)) : []),
  ];
}

function isPrivate({ type }: SyntaxNode): boolean {
  return type === 'PrivateIdentifier';
}
