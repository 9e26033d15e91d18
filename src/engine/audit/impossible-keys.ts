/**
 * Refuses a property that reads a key which can't exist. It would compare `undefined`, and so could pass whatever the
 * protocol does. A key that some chart can set only gets a doubt, because a property may say that it is never set.
 */
import { FaultlineError } from '../../base/errors.ts';
import { faultKinds } from '../../protocol/faults.ts';
import { chartsEver, type Model } from '../../protocol/model.ts';
import { nearest } from '../../protocol/nearest.ts';
import { isPlainObject } from '../../protocol/records.ts';
import { keyOf, parseFunction } from '../functions/function-source.ts';
import { runFunctionsIn } from '../functions/outer-variables.ts';
import type { AbsentName } from '../verdict/verdict.ts';
import { callAgain } from './known-calls.ts';
import type { KeyPath } from './recorder.ts';
import { declaredParts, type Spelling } from './spelling.ts';

/** @throws FaultlineError `FL310` if no chart writes the key, with any parameters or mutation. */
export function requirePossible(
  model: Model,
  property: string,
  { kind, name, of, nearest: meant, isMessage }: AbsentName,
  spelling: Spelling,
): void {
  if (kind !== 'key') return;
  const key = name.split('.').at(-1)!;
  const isPossible =
    key === name ? isWritten(model, key, isMessage ? undefined : of) : spelling.knowsName(key);
  if (isPossible) return;
  const owner = isMessage ? 'no such message' : `no context of ${of.join(' or ')}`;
  const declare = isMessage
    ? 'give the message that field, or leave it out of the property.'
    : 'if only a helper sets that key, give it a value in the initial context.';
  throw new FaultlineError(
    'FL310',
    `The property ${property} reads "${name}", which ${owner} ever has.`,
    meant === null ? declare : `write "${meant}". Or, ${declare}`,
  );
}

/**
 * Whether the declarations have an object with this key. An object with a `type` counts as a message, and no other does.
 *
 * @param owners - The roles and monitors whose contexts are meant. Undefined for messages.
 */
function isWritten(model: Model, key: string, owners: readonly string[] | undefined): boolean {
  const isMatch = (keys: readonly unknown[]) =>
    keys.includes(key) && keys.includes('type') === (owners === undefined);
  const seen = new Set<unknown>();
  const hasMatch = (data: unknown): boolean => {
    if (seen.has(data)) return false;
    seen.add(data);
    if (isPlainObject(data) && isMatch(Object.keys(data))) return true;
    const nodes = typeof data === 'function' ? (parseFunction(data)?.nodes ?? []) : [];
    return (
      nodes.some(
        (node) => node.type === 'ObjectExpression' && isMatch(node.properties.map(keyOf)),
      ) || [...declaredParts(data)].some(hasMatch)
    );
  };
  const charts: unknown[] = [];
  callAgain(() => {
    for (const role of owners ?? [undefined]) charts.push(...chartsEver(model.protocol, role));
  });
  const given = model.processes.map(({ inputs, stimuli }) => [inputs, stimuli]);
  return hasMatch([charts, given, model.monitors.filter(({ id }) => owners?.includes(id))]);
}

/**
 * Judges a field that a property has missed in a view, a process, or the view's `parameters` or `faults`. A property that
 * several protocols share may ask for a parameter that only some of them have, so only a misspelling is refused.
 *
 * @throws FaultlineError `FL310`.
 */
export function requireViewField(model: Model, property: string, path: KeyPath): void {
  const name = path.at(-1) ?? '';
  const holders: Readonly<Record<string, readonly string[]>> = {
    parameters: Object.keys(model.parameters),
    faults: Object.values(faultKinds).map(({ counter }) => counter),
  };
  const known = (path.length > 1 ? holders[path[0]!] : undefined) ?? [...viewFields];
  const meant = known.includes(name) ? undefined : nearest(name, known);
  if (meant === undefined) return;
  throw new FaultlineError(
    'FL310',
    `The property ${property} reads "${name}" of ${path.length > 1 ? path[0] : 'the view'}, which has no such field.`,
    `write "${meant}".`,
  );
}

/** The values that have no fields of the user's, and what a message calls them. */
const builtIns = new Map<object, string>([
  [Array.prototype, 'a list'],
  [String.prototype, 'a text'],
  [Number.prototype, 'a number'],
  [Set.prototype, 'a Set'],
  [Map.prototype, 'a Map'],
]);

/**
 * Calls a property, and watches whether it asks a built-in value for a member that occurs nowhere in the protocol, as in
 * `queue.filter(isOld).lenght`. Such a value may be made by the property, so only its prototype can notice the read.
 *
 * @throws FaultlineError `FL310`.
 */
export function requireBuiltInMembers(
  model: Model,
  property: string,
  spelling: Spelling,
  call: () => void,
): void {
  const prototypes = [...builtIns.keys()];
  const suspects = membersReadBy(model.properties[property]).filter(
    (name) => !prototypes.some((one) => name in one) && !spelling.mentions(name),
  );
  const misses = new Map<string, object>();
  for (const name of suspects) {
    for (const prototype of prototypes) {
      const get = () => void misses.set(name, prototype);
      Reflect.defineProperty(prototype, name, { get, configurable: true });
    }
  }
  try {
    call();
  } finally {
    for (const name of suspects) for (const one of prototypes) Reflect.deleteProperty(one, name);
  }
  const [name, prototype] = [...misses].find(([one]) => !spelling.knowsName(one)) ?? [];
  if (name === undefined) return;
  const meant = nearest(name, Object.getOwnPropertyNames(prototype));
  throw new FaultlineError(
    'FL310',
    `The property ${property} reads "${name}" of ${builtIns.get(prototype!)}, which has no such member.`,
    meant === undefined ? 'read a member that exists.' : `write "${meant}".`,
  );
}

/** The fields of views, which most properties read. Leaving them out spares the prototypes a change. */
const viewFields = new Set(
  'alive context done faults from id messages now parameters paused processes role to type'.split(
    ' ',
  ),
);

/** The names that some functions read from any value. A call of a missing method throws by itself. */
function membersReadBy(declaration: unknown): readonly string[] {
  const names = runFunctionsIn(declaration).flatMap((code) => {
    const parsed = parseFunction(code);
    return (parsed?.nodes ?? []).flatMap((node) => {
      const parent = parsed!.parentOf(node);
      const isCalled = parent?.type === 'CallExpression' && parent.callee === node;
      return isCalled || parent?.type === 'ObjectExpression' ? [] : (keyOf(node) ?? []);
    });
  });
  return [...new Set(names)].filter((name) => /^\D/.test(name) && !viewFields.has(name));
}
