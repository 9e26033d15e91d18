/**
 * Asks Node's inspector for what JavaScript can't tell about a function: where it is defined, and
 * which variables it closes over.
 */
import { memoize } from '../../base/maps.ts';
import { sourceText } from './function-source.ts';

/**
 * What this file needs from Node. It imports no module of Node, so that it also loads and compiles
 * for a browser.
 */
declare const process: {
  getBuiltinModule(name: 'node:inspector'): { Session: new () => Session };
  getBuiltinModule(name: 'node:url'): { fileURLToPath(url: string): string };
  getBuiltinModule(name: 'node:util'): { types: { isProxy(value: unknown): boolean } };
  getBuiltinModule(name: 'node:vm'): { runInThisContext(code: string): unknown };
  getBuiltinModule(name: 'node:module'): { SourceMap: new (payload: unknown) => SourceMap };
};

interface Session {
  connect(): void;
  disconnect(): void;
  post(method: string, given: object, answer: (error: unknown, result: unknown) => void): void;
  on(
    event: 'Debugger.scriptParsed',
    listener: (event: { params: { scriptId: string; url: string; isModule?: boolean } }) => void,
  ): void;
  on(event: 'Debugger.paused', listener: () => void): void;
}

interface SourceMap {
  findEntry(line: number, column: number): { originalSource?: string; originalLine?: number };
}

/**
 * The variables in the innermost scope around a function. For one at the top level, they are those
 * of its module.
 */
export function moduleScope(code: object): readonly (readonly [string, unknown])[] {
  const [scope = {}] = inspect(code, ({ scopes }) => scopes());
  return variablesIn([scope], Object.keys(scope)).map(({ name, value }) => [
    name,
    typeof value === 'function' ? undefined : value,
  ]);
}

/** The value of a variable that a function uses and doesn't declare. Undefined if there is none. */
export function closureVariable(code: object, variable: string): unknown {
  return variablesAround(code, [variable])[0]?.value;
}

/** A variable that a function uses and doesn't declare. */
interface OuterVariable {
  readonly name: string;
  readonly value: unknown;
}

/** The variables with these names that a function closes over. Global variables are left out. */
export function variablesAround(code: object, names: readonly string[]): readonly OuterVariable[] {
  return variablesIn(
    inspect(code, ({ scopes }) => scopes()),
    names,
  );
}

type Scope = Readonly<Record<string, unknown>>;

function variablesIn(scopes: readonly Scope[], names: readonly string[]): readonly OuterVariable[] {
  return names.flatMap((name) => {
    const scope = scopes.find((one) => name in one);
    try {
      return scope === undefined ? [] : { name, value: scope[name] };
    } catch {
      // The variable's declaration hasn't run yet.
      return { name, value: undefined };
    }
  });
}

/**
 * The target function, `this` and the arguments of a bound function. Empty for a built-in function.
 */
export function boundParts(code: object): readonly unknown[] {
  return inspect(code, ({ internal, valueOf }) =>
    ['[[TargetFunction]]', '[[BoundThis]]', '[[BoundArgs]]']
      .flatMap((name) => internal(name) ?? [])
      .map(valueOf),
  );
}

/** Whether a value is a proxy, which runs hidden code for each key. */
export function isProxy(value: unknown): boolean {
  return process.getBuiltinModule('node:util').types.isProxy(value);
}

/** The values of the fields of an instance whose names begin with `#`. */
export function privateFields(instance: object): readonly unknown[] {
  return inspect(instance, ({ privateProperties, valueOf }) =>
    privateProperties.map(({ value }) => value && valueOf(value)),
  );
}

/** The line of its script in which a function begins, from 0. */
export function lineOfFunction(code: object): number | undefined {
  return locationOf(code)?.lineNumber;
}

/**
 * The file and the line of a place in a function, such as `lease.ts:12`. Follows a source map in
 * the script.
 *
 * @param offset - The index of a character in the text of the function.
 */
export function placeInFunction(code: object, offset: number): string | undefined {
  const script = scriptsOfFunctions()?.(code);
  if (script === undefined) return undefined;
  const source = script.source();
  const lineEnd = source.split('\n', lineOfFunction(code)! + 1).join('\n').length;
  const start = source.lastIndexOf(sourceText(code), lineEnd);
  if (start < 0) return undefined;
  const before = source.slice(0, start + offset).split('\n');
  const { originalSource = script.path, originalLine = before.length - 1 } =
    sourceMapIn(source)?.findEntry(before.length - 1, before.at(-1)!.length) ?? {};
  return `${originalSource.split(/[\\/]/).at(-1)!}:${originalLine + 1}`;
}

function sourceMapIn(source: string): SourceMap | undefined {
  const encoded = /^\/\/# sourceMappingURL=data:.*?;base64,(.+)$/m.exec(source)?.[1];
  if (encoded === undefined) return undefined;
  const bytes = Uint8Array.fromBase64(encoded);
  const { SourceMap } = process.getBuiltinModule('node:module');
  return new SourceMap(JSON.parse(new TextDecoder().decode(bytes)));
}

const locationOf = memoize((code: object) =>
  inspect(code, ({ internal }) => {
    const location = internal('[[FunctionLocation]]')?.value;
    return location as { readonly scriptId: string; readonly lineNumber: number } | undefined;
  }),
);

/** A module as the runtime has loaded it. */
export interface LoadedScript {
  /** Its file, or another name such as `node:crypto`. */
  readonly path: string;
  readonly isStrict: () => boolean;
  /** Its code, after any transformation by a test runner. */
  readonly source: () => string;
}

/**
 * Makes a function that finds the script of a function. Built-in and bound functions have none.
 *
 * @returns Undefined if the runtime has no inspector.
 */
export function scriptsOfFunctions(): ((code: object) => LoadedScript | undefined) | undefined {
  try {
    locationOf(scriptsOfFunctions);
  } catch {
    return undefined;
  }
  return (code) => {
    const id = locationOf(code)?.scriptId;
    if (id !== undefined && !scripts.has(id)) listScripts();
    return id === undefined ? undefined : scripts.getOrInsertComputed(id, () => undefined);
  };
}

/**
 * Reports each call of some functions, including built-in ones. This deoptimizes all code once, so
 * it is a last resort.
 *
 * @param conditionOf - Returns a breakpoint condition that selects the calls to report. An empty
 * one selects all.
 * @param onCall - Returns true to stop further reports.
 * @returns A function that ends the reports.
 */
export function onCalls(
  functions: readonly object[],
  conditionOf: (code: object) => string,
  onCall: () => boolean,
): () => void {
  const { session, call } = openSession();
  session.on('Debugger.paused', () => {
    if (onCall()) call('Debugger.setBreakpointsActive', { active: false });
    call('Debugger.resume', {});
  });
  call('Debugger.enable', {});
  for (const code of functions) {
    const { objectId } = exchanging(code, () => exchangedObject(call));
    call('Debugger.setBreakpointOnFunctionCall', { objectId, condition: conditionOf(code) });
  }
  return () => session.disconnect();
}

const scripts = new Map<string, LoadedScript | undefined>();

/** The scripts that had been loaded when {@link scriptsOfFunctions} last met a new one. */
export function knownScripts(): readonly LoadedScript[] {
  return [...scripts.values()].filter((script) => script !== undefined);
}

function listScripts(): void {
  withSession((call, session) => {
    session.on('Debugger.scriptParsed', ({ params: { scriptId, url, isModule } }) => {
      let text: string | undefined;
      const source = () => (text ??= sourceOfScript(scriptId));
      scripts.getOrInsertComputed(scriptId, () => ({
        path: url.startsWith('file:')
          ? process.getBuiltinModule('node:url').fileURLToPath(url)
          : url,
        isStrict: () => isModule === true || strictStart.test(source()),
        source,
      }));
    });
    call('Debugger.enable', {});
  });
}

/**
 * Matches `'use strict'` at the start of a file, or of the function that a test runner wraps the
 * file in.
 */
const strictStart =
  /^(?:#!.*[\r\n]|\(\{"[^"]*":function\([^)]*\)\{|\s|\/\/.*[\r\n]|\/\*(?:(?!\*\/)[^])*\*\/)*['"]use strict['"]/;

function sourceOfScript(scriptId: string): string {
  return withSession((call) => {
    call('Debugger.enable', {});
    const found = call<{ scriptSource: string } | undefined>('Debugger.getScriptSource', {
      scriptId,
    });
    return found?.scriptSource ?? '';
  });
}

interface RemoteObject {
  readonly value?: unknown;
  /** A BigInt, NaN or an infinity, as text. */
  readonly unserializableValue?: string;
  readonly objectId?: string;
}

interface Properties {
  readonly result: readonly { readonly name: string; readonly value?: RemoteObject }[];
  readonly internalProperties?: Properties['result'];
  readonly privateProperties?: Properties['result'];
}

interface InspectedFunction {
  readonly internal: (name: string) => RemoteObject | undefined;
  /** The variables of each scope but the global one, the innermost first. */
  readonly scopes: () => readonly Scope[];
  readonly privateProperties: Properties['result'];
  readonly valueOf: (remote: RemoteObject) => unknown;
}

type Call = <Answer>(method: string, given: object) => Answer;

function openSession(): { readonly session: Session; readonly call: Call } {
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  session.connect();
  const call: Call = <Answer>(method: string, given: object) => {
    let answer: unknown;
    // Without a debugger, the inspector answers before `post` returns.
    session.post(method, given, (_error, result) => (answer = result));
    return answer as Answer;
  };
  return { session, call };
}

function withSession<Result>(use: (call: Call, session: Session) => Result): Result {
  const { session, call } = openSession();
  try {
    return use(call, session);
  } finally {
    session.disconnect();
  }
}

/**
 * The global object of Node's main context, through which objects are passed to and from the
 * inspector. Jest runs tests in another context.
 */
let exchange: { faultline$$exchange?: unknown } | undefined;

function inspect<Result>(object: object, read: (inspected: InspectedFunction) => Result): Result {
  return exchanging(object, () => withSession((call) => read(inspectExchanged(call))));
}

function exchanging<Result>(object: object, use: () => Result): Result {
  exchange ??= process.getBuiltinModule('node:vm').runInThisContext('globalThis') as object;
  exchange.faultline$$exchange = object;
  try {
    return use();
  } finally {
    delete exchange.faultline$$exchange;
  }
}

function exchangedObject(call: Call): RemoteObject {
  const expression = 'globalThis.faultline$$exchange';
  return call<{ readonly result: RemoteObject }>('Runtime.evaluate', { expression }).result;
}

function inspectExchanged(call: Call): InspectedFunction {
  const propertiesOf = (remote: RemoteObject | undefined): Properties =>
    remote === undefined
      ? { result: [] }
      : call('Runtime.getProperties', { objectId: remote.objectId, ownProperties: true });
  const valueOf = ({ value, objectId, unserializableValue }: RemoteObject): unknown => {
    if (objectId === undefined) return unserializableValue ?? value;
    const functionDeclaration = 'function (value) { globalThis.faultline$$exchange = value; }';
    call('Runtime.callFunctionOn', { objectId, functionDeclaration, arguments: [{ objectId }] });
    return exchange!.faultline$$exchange;
  };
  const { internalProperties = [], privateProperties = [] } = propertiesOf(exchangedObject(call));
  const internal = (wanted: string) =>
    internalProperties.find(({ name }) => name === wanted)?.value;
  const scopes = () => {
    const list = valueOf(internal('[[Scopes]]') ?? { value: [] });
    return Array.from(list as ArrayLike<{ readonly description: string; readonly object: Scope }>)
      .filter(({ description }) => description !== 'Global')
      .map(({ object }) => object);
  };
  return { internal, scopes, privateProperties, valueOf };
}
