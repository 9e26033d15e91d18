import { types } from 'node:util';
import { isNative, keyOf, parseFunction } from '../../engine/functions/function-source.ts';
import {
  coverageTables,
  declaredCode,
  onlyCountsIn,
  outerUses,
  runFunctionsIn,
} from '../../engine/functions/outer-variables.ts';
import { isMachine } from '../../engine/xstate.ts';
import type { Model } from '../../protocol/model.ts';
import { isPlain } from '../../protocol/values/object-kinds.ts';
import {
  boundParts,
  closureVariable,
  moduleScope,
  privateFields,
  variablesAround,
} from '../../engine/functions/function-internals.ts';

/** The variables outside a model's states that its functions can reach, at one moment. */
export interface OuterState {
  /** Their values as text, by name. */
  readonly values: ReadonlyMap<string, readonly string[]>;
  /** The variables that the code of a function assigns to or changes. */
  readonly written: ReadonlySet<string>;
  /**
   * The variables with an object that hides its data, such as a generator or an instance from a
   * package.
   */
  readonly opaque: ReadonlySet<string>;
  /**
   * The functions of the model and the helpers that they can reach. Each maps to the name of the
   * variable that holds it, if any.
   */
  readonly functions: ReadonlyMap<object, string | undefined>;
}

/**
 * Whether a function or class is the user's own code. The variables of functions from packages
 * aren't inspected.
 */
export type IsUsers = (code: object) => boolean;

/**
 * Follows the functions that a check runs to their helpers and variables, in any module or closure.
 *
 * Cost: a session of the inspector for each function that uses a variable from outside.
 */
export function readOuterState(model: Model, isUsers: IsUsers): OuterState {
  return readStateAround(runFunctionsIn(declaredCode(model)), isUsers);
}

/**
 * Like {@link readOuterState}, but starts from the given functions.
 *
 * @param followedMax - If there are more functions to follow, the state counts as opaque.
 */
export function readStateAround(
  functions: readonly object[],
  isFollowed: IsUsers,
  followedMax = Infinity,
): OuterState {
  const reader = new OuterReader(isFollowed, 100_000);
  for (const code of functions) reader.functions.set(code, undefined);
  let count = 0;
  // The map grows during the loop.
  for (const [code, name = ''] of reader.functions) {
    if (!isFollowed(code)) continue;
    count += 1;
    if (count <= followedMax) reader.follow(code);
    else reader.opaque.add(name);
  }
  return reader;
}

/** The values of some variables, and the names of the variables that code is known to write to. */
export type OuterValues = Pick<OuterState, 'values' | 'written'>;

/**
 * Reads the data in all variables of a module that its functions use, and in all properties of
 * `globalThis`. It follows no function, so it also sees what only hidden code changes.
 *
 * @param scope - Any function that the module defines at its top level.
 *
 * Cost: about 0.1 ms for each variable.
 */
export function readModuleVariables(scope: (() => unknown) | undefined): OuterValues {
  const variables = [
    ...Object.entries(globalValues()).map(([key, value]) => [`globalThis.${key}`, value] as const),
    ...(scope === undefined ? [] : moduleScope(scope)),
  ];
  const textOf = (value: unknown) => new OuterReader(undefined, 10_000).textOf(value, '');
  return {
    values: new Map(variables.map(([name, value]) => [name, [textOf(value)]])),
    written: new Set(),
  };
}

/** The variables that a search has changed, or that its functions are known to write to. */
export function writtenBetween(before: OuterValues, after: OuterValues): readonly string[] {
  const changed = [...after.values].flatMap(([name, texts]) =>
    before.values.get(name)?.join() === texts.join() ? [] : name,
  );
  return [...new Set([...after.written, ...changed])];
}

/**
 * Resets the properties of `globalThis` to saved values, so that a reloaded spec starts with the
 * same globals as the first load.
 */
export function restoreGlobals(values: Readonly<Record<string, unknown>>): void {
  const globals = globalThis as Record<string, unknown>;
  for (const key of Object.keys(globalValues())) {
    if (!Object.hasOwn(values, key)) Reflect.deleteProperty(globals, key);
  }
  for (const [key, value] of Object.entries(values)) {
    if (globals[key] !== value) globals[key] = value;
  }
}

/** The writable data properties of `globalThis`, except functions. */
export function globalValues(): Readonly<Record<string, unknown>> {
  const all = Object.entries(Object.getOwnPropertyDescriptors(globalThis));
  return Object.fromEntries(
    all.flatMap(([key, { value, writable }]: [string, PropertyDescriptor]) =>
      writable === true && typeof value !== 'function' ? [[key, value as unknown]] : [],
    ),
  );
}

class OuterReader implements OuterState {
  readonly values = new Map<string, string[]>();
  readonly written = new Set<string>();
  readonly opaque = new Set<string>();
  readonly functions = new Map<object, string | undefined>();
  readonly #isUsers: IsUsers | undefined;
  readonly #objectsMax: number;
  /**
   * An id for each object that has been read: the variable through which it was first reached, and
   * a number, as in `#cache 2`.
   */
  readonly #seen = new Map<object, string>();
  readonly #counts = new Map<string, number>();

  /**
   * @param isUsers - Without it, functions and instances count as constants.
   * @param objectsMax - The most objects to read. Further objects count as opaque.
   */
  constructor(isUsers: IsUsers | undefined, objectsMax: number) {
    this.#isUsers = isUsers;
    this.#objectsMax = objectsMax;
  }

  follow(code: object): void {
    const { read, written } = outerUses(code);
    const used = [...new Set([...read, ...written])];
    const found = used.length === 0 ? [] : variablesAround(code, used);
    for (const name of used) {
      const variable = found.find((one) => one.name === name);
      if (isCoverageCounter(code, name, variable?.value)) continue;
      const isWritten = written.includes(name);
      const value: unknown = variable === undefined ? fieldOf(globalThis, name) : variable.value;
      // Globals such as `console` and `Math` belong to the runtime.
      const isBuiltIn = variable === undefined && value !== globalThis && !isData(value);
      if (!isBuiltIn) this.#readVariable(code, { name, value, isWritten });
    }
  }

  #readVariable(code: object, variable: { name: string; value: unknown; isWritten: boolean }) {
    const { name, value, isWritten } = variable;
    const members = membersUsed(code, name, value);
    const isModule = value === globalThis || isNamespace(value);
    if (isWritten && !isModule) this.written.add(name);
    if (members === undefined && value === globalThis) this.opaque.add(name);
    else if (members === undefined) this.#note(name, value);
    for (const key of members ?? []) {
      const ofModule = value === globalThis ? `globalThis.${key}` : key;
      this.#note(isModule ? ofModule : name, Reflect.get(value as object, key));
    }
  }

  #note(name: string, value: unknown): void {
    this.values.getOrInsertComputed(name, () => []).push(this.textOf(value, name));
  }

  textOf(value: unknown, name: string): string {
    if (Object(value) !== value) return `${typeof value} ${String(value)}`;
    const object = value as object;
    const known = this.#seen.get(object);
    if (known !== undefined) return known;
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    this.#seen.set(object, `#${name} ${this.#counts.get(name)}`);
    const parts = this.#seen.size > this.#objectsMax ? undefined : this.#partsOf(object, name);
    if (parts === undefined) this.opaque.add(name);
    return `[${(parts ?? []).map((part) => this.textOf(part, name)).join()}]`;
  }

  /** The data and the functions in an object. Undefined if they are hidden. */
  #partsOf(value: object, name: string): readonly unknown[] | undefined {
    if (types.isProxy(value)) return undefined;
    if (typeof value === 'function' || isMachine(value)) {
      if (this.#isUsers === undefined) return [];
      for (const code of runFunctionsIn(value)) {
        if (!this.functions.has(code)) this.functions.set(code, name);
      }
      if (typeof value !== 'function') return [];
      if (isNative(value)) return boundParts(value);
      return this.#isUsers(value) ? fieldsOf(value) : [];
    }
    if (types.isMap(value) || types.isSet(value)) return [...value].flat();
    if (types.isDate(value)) return [value.getTime()];
    if (types.isRegExp(value) || types.isNativeError(value)) return [];
    if (types.isTypedArray(value)) return [value.join()];
    if (isData(value) || isNamespace(value)) return fieldsOf(value);
    const classes = this.#classesOf(value);
    return classes && [...classes, ...fieldsOf(value), ...privateFields(value)];
  }

  /**
   * The classes of an instance, whose code includes its methods. Undefined unless all are the
   * user's.
   */
  #classesOf(instance: object): readonly object[] | undefined {
    const prototype = Object.getPrototypeOf(instance) as object | null;
    if (prototype === null || prototype === Object.prototype) return [];
    const constructor = fieldOf(prototype, 'constructor');
    if (typeof constructor !== 'function' || this.#isUsers?.(constructor) !== true)
      return undefined;
    const others = this.#classesOf(prototype);
    return others && [constructor, ...others];
  }
}

/**
 * Whether a variable is the getter of Istanbul's coverage counters, and a function only uses it to
 * increment them. A name proves nothing, because the user can choose the same one. So the counters
 * must be in the global table from which coverage is reported.
 */
function isCoverageCounter(code: object, name: string, value: unknown): boolean {
  if (typeof value !== 'function' || !onlyCountsIn(code, name)) return false;
  const getter = parseFunction(value);
  const result = getter?.results[0];
  // Istanbul's getter is `function () { return actualCoverage; }`, which has four syntax nodes and
  // no side effects.
  if (getter?.nodes.length !== 4 || result?.type !== 'Identifier') return false;
  const counters = closureVariable(value, result.name);
  return coverageTables.some((table) =>
    Object.values(fieldOf(globalThis, table) ?? {}).includes(counters),
  );
}

function isData(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return typeof value !== 'function';
  return types.isMap(value) || types.isSet(value) || (isPlain(value) && !isTagged(value));
}

function isTagged(value: object): boolean {
  return Symbol.toStringTag in value;
}

/**
 * Whether a value is a module namespace. Test runners and compilers turn an imported name into a
 * member of a namespace.
 */
function isNamespace(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return false;
  return Reflect.get(value, Symbol.toStringTag) === 'Module' || '__esModule' in value;
}

/** The keys and values of an object. */
function fieldsOf(value: object): readonly unknown[] {
  return Object.keys(value).flatMap((key) => [key, fieldOf(value, key)]);
}

/**
 * The value of a field. For a getter, returns the getter function itself, because calling it could
 * have side effects.
 */
function fieldOf(object: object, key: string): unknown {
  const field: { readonly get?: object; readonly value?: unknown } =
    Object.getOwnPropertyDescriptor(object, key) ?? {};
  return field.get ?? field.value;
}

/**
 * The members that a function reads from a module or record, such as `b` for `a.b`. Undefined if
 * the function may use other members, too.
 */
function membersUsed(code: object, name: string, value: unknown): readonly string[] | undefined {
  const isModule = value === globalThis || isNamespace(value);
  if (!isModule && (Object(value) !== value || types.isProxy(value) || !isData(value)))
    return undefined;
  const parsed = parseFunction(code)!;
  const keys = parsed.variables
    .filter((variable) => variable.name === name && parsed.isFree(variable))
    .map((variable) => {
      const use = parsed.parentOf(variable)!;
      return use.type === 'MemberExpression' && use.object === variable ? keyOf(use) : undefined;
    });
  const isAlone = (key: string | undefined): key is string => {
    if (key === undefined || isModule) return key !== undefined;
    const field = Object.getOwnPropertyDescriptor(value, key);
    if (field === undefined || !('value' in field)) return false;
    // A method that uses `this` can reach the whole record.
    return parseFunction(field.value)?.nodes.every(({ type }) => type !== 'ThisExpression') ?? true;
  };
  return keys.every(isAlone) ? [...new Set(keys)] : undefined;
}
