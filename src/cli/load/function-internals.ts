// What only the inspector can tell about a function: where it is, and the variables around it.
import { Session } from 'node:inspector';

/** The variables in the innermost scope around a function. For one at the top level, they are those of its module. */
export function moduleScope(code: object): readonly (readonly [string, unknown])[] {
  return inspect(code, ({ scopes, valueOf }) =>
    (scopes()[0]?.variables ?? []).flatMap(({ name, value }) =>
      value === undefined
        ? []
        : [[name, value.type === 'function' ? undefined : valueOf(value)] as const],
    ),
  );
}

/** The value of a variable that a function uses and doesn't declare. Undefined if there is none. */
export function closureVariable(code: object, variable: string): unknown {
  return variablesAround(code, [variable])[0]?.value;
}

/** A variable that a function uses and doesn't declare. */
interface OuterVariable {
  readonly name: string;
  readonly value: unknown;
  readonly isOfModule: boolean;
}

/** The variables with these names around a function, except global ones. */
export function variablesAround(code: object, names: readonly string[]): readonly OuterVariable[] {
  return inspect(code, ({ scopes, valueOf }) => {
    const all = scopes();
    return names.flatMap((name) => {
      for (const { isModule, variables } of all) {
        const found = variables.find((variable) => variable.name === name);
        if (found === undefined) continue;
        return { name, value: found.value && valueOf(found.value), isOfModule: isModule };
      }
      return [];
    });
  });
}

/** The line of its script in which a function begins, from 0. */
export function lineOfFunction(code: object): number | undefined {
  return inspect(code, ({ internal }) => {
    const location = internal('[[FunctionLocation]]')?.value as { lineNumber: number } | undefined;
    return location?.lineNumber;
  });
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

interface InspectedFunction {
  readonly internal: (name: string) => RemoteObject | undefined;
  /** The variables of each scope but the global one, the innermost first. */
  readonly scopes: () => readonly {
    readonly isModule: boolean;
    readonly variables: Properties['result'];
  }[];
  readonly valueOf: (remote: RemoteObject) => unknown;
}

function inspect<Result>(code: object, read: (inspected: InspectedFunction) => Result): Result {
  const session = new Session();
  session.connect();
  const call = <Answer>(method: string, given: object): Answer => {
    let answer: unknown;
    // Without a debugger, the inspector answers before `post` returns.
    session.post(method, given, (_error, result) => (answer = result));
    return answer as Answer;
  };
  const propertiesOf = (remote: RemoteObject | undefined): Properties =>
    remote === undefined
      ? { result: [] }
      : call('Runtime.getProperties', { objectId: remote.objectId, ownProperties: true });
  const exchange = globalThis as { faultline$$exchange?: unknown };
  const valueOf = ({ value, objectId }: RemoteObject): unknown => {
    if (objectId === undefined) return value;
    const functionDeclaration = 'function () { globalThis.faultline$$exchange = this; }';
    call('Runtime.callFunctionOn', { objectId, functionDeclaration });
    return exchange.faultline$$exchange;
  };
  try {
    exchange.faultline$$exchange = code;
    const { result } = call<{ readonly result: RemoteObject }>('Runtime.evaluate', {
      expression: 'globalThis.faultline$$exchange',
    });
    const { internalProperties = [] } = propertiesOf(result);
    const internal = (wanted: string) =>
      internalProperties.find(({ name }) => name === wanted)?.value;
    const scopes = () =>
      propertiesOf(internal('[[Scopes]]'))
        .result.filter(
          ({ value }) => value?.objectId !== undefined && value.description !== 'Global',
        )
        .map(({ value }) => ({
          isModule: value?.description === 'Module',
          variables: propertiesOf(value).result,
        }));
    return read({ internal, scopes, valueOf });
  } finally {
    delete exchange.faultline$$exchange;
    session.disconnect();
  }
}
