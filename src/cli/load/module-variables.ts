import { Session } from 'node:inspector';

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
  for (const [name, value] of scope === undefined ? [] : scopeOf(scope)) values.set(name, value);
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

interface RemoteObject {
  readonly type: string;
  readonly value?: unknown;
  readonly objectId?: string;
  readonly description?: string;
}

interface Properties {
  readonly result: readonly { readonly name: string; readonly value?: RemoteObject }[];
  readonly internalProperties?: Properties['result'];
}

/** The variables in the outermost scope of a function that isn't global. Only the inspector can list them. */
function scopeOf(scope: () => unknown): readonly (readonly [string, unknown])[] {
  const session = new Session();
  session.connect();
  const call = <Result>(method: string, given: object): Result => {
    let answer: unknown;
    // Without a debugger, the inspector answers before `post` returns.
    session.post(method, given, (_error, result) => (answer = result));
    return answer as Result;
  };
  const propertiesOf = (one: RemoteObject | undefined): Properties =>
    call('Runtime.getProperties', { objectId: one?.objectId, ownProperties: true });
  const exchange = globalThis as { faultline$$exchange?: unknown };
  const valueOf = ({ type, value, objectId }: RemoteObject): unknown => {
    if (objectId === undefined || type === 'function') return value;
    const functionDeclaration = 'function () { globalThis.faultline$$exchange = this; }';
    call('Runtime.callFunctionOn', { objectId, functionDeclaration });
    return exchange.faultline$$exchange;
  };
  try {
    exchange.faultline$$exchange = scope;
    const { result } = call<{ readonly result: RemoteObject }>('Runtime.evaluate', {
      expression: 'globalThis.faultline$$exchange',
    });
    const { internalProperties = [] } = propertiesOf(result);
    const scopes = propertiesOf(
      internalProperties.find(({ name }) => name === '[[Scopes]]')?.value,
    );
    const [module] = scopes.result.filter(({ value }) => value?.description !== 'Global');
    return propertiesOf(module?.value).result.flatMap(({ name, value }) =>
      value === undefined ? [] : [[name, valueOf(value)] as const],
    );
  } finally {
    delete exchange.faultline$$exchange;
    session.disconnect();
  }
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
