/**
 * Refuses a property, a monitor or a function `stimuli` that reads a key which can't exist. It
 * would compare `undefined`, and so could pass whatever the protocol does. A key that some chart
 * can set only causes a warning, because a property may assert that it is never set.
 */
import { FaultlineError } from '../../base/errors.ts';
import { faultKinds } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { nearest } from '../../protocol/nearest.ts';
import {
  dottedName,
  keyOf,
  parseFunction,
  stringIn,
  type ParsedFunction,
  type SyntaxNode,
} from '../functions/function-source.ts';
import { helpersOf } from '../functions/called-functions.ts';
import { runFunctionsIn } from '../functions/outer-variables.ts';
import type { AbsentName } from '../verdict/verdict.ts';
import { isProbe, pathText } from './absent-keys.ts';
import { isMarkedCopy, markingCopies, type KeyPath } from './recorder.ts';
import { isMisspelling, type Spelling } from './spelling.ts';
import {
  canBeInContext,
  canBeInEvent,
  canBeInValue,
  canBeType,
  isCompared,
  isWritten,
} from './written-keys.ts';

/** The kind of value from which a key is read: a context, an event, or any other value. */
export interface KeyPlace {
  /** The phrase by which an error says that no such value has the key: `no context of client`. */
  readonly holder: string;
  /** If the key is read from a context: the roles and monitors that the context can belong to. */
  readonly owners?: readonly string[];
  /** If the key is read from an event: the event types and wildcards that the event can have. */
  readonly types?: readonly string[];
}

/** A key that a function has read, but that the records it was read from never have. */
interface MissingKey extends KeyPlace {
  /** The code that reads the key, as the subject of an error message: `The property mutex`. */
  readonly reader: string;
  readonly path: KeyPath;
  /** The keys that these records do have. */
  readonly known: readonly string[];
  readonly nearest: string | null;
}

/**
 * Refuses a key that never occurred in the search, unless some chart can write it.
 *
 * @throws FaultlineError `FL310` if no chart writes the key, with any parameters or mutation.
 */
export function requirePossible(model: Model, spelling: Spelling, missing: MissingKey): void {
  const { reader, path, known, holder, owners, types, nearest: meant } = missing;
  const key = path.at(-1)!;
  const isPossible =
    path.length === 1 && owners !== undefined
      ? canBeInContext(model, key, owners)
      : path.length === 1 && types !== undefined
        ? canBeInEvent(model, key, types)
        : canBeInValue(model, spelling, key, known);
  if (isPossible) return;
  const declare =
    owners === undefined
      ? "add that field where the value is made, or don't read it."
      : 'if the key is optional, give it a value in the initial context.';
  const isNear = meant !== null && nearest(key, meant.split('.').slice(-1)) !== undefined;
  const hint = isNear ? `write "${meant}"` : `read a key that exists, such as "${meant}"`;
  throw new FaultlineError(
    'FL310',
    `${reader} reads "${pathText(path)}", which ${holder} ever has.`,
    meant === null ? declare : `${hint}. Or, ${declare}`,
  );
}

/**
 * Refuses a type of message or observation that has never occurred, if it looks misspelled. Other
 * unknown types are allowed, because several protocols may share a property or a monitor.
 *
 * @throws FaultlineError `FL310`.
 */
export function requirePossibleType(
  model: Model,
  reader: string,
  { kind, name, nearest: meant }: Omit<AbsentName, 'of'>,
): void {
  if (meant === null || !isMisspelling(name, meant) || canBeType(model, name)) return;
  throw new FaultlineError(
    'FL310',
    `${reader} asks for the ${kind} "${name}", which no chart has.`,
    `write "${meant}".`,
  );
}

/**
 * Refuses a nonexistent field that a property reads from a view, a process, or the view's
 * `parameters` or `faults`. For a process, any unknown field is refused, because all processes have
 * the same fields. Otherwise only a misspelling is refused, because several protocols with
 * different parameters may share a property.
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
  const isOfProcess = path.length > 1 && model.processes.some(({ id }) => id === path[0]);
  const lacksContext = isOfProcess && !known.includes(name) && !isProbe(name);
  if (meant === undefined && !lacksContext) return;
  throw new FaultlineError(
    'FL310',
    `The property ${property} reads "${name}" of ${path.length > 1 ? path[0] : 'the view'}, which has no such field.`,
    `write "${meant ?? `context.${name}`}".`,
  );
}

/** User code whose reads are audited: a property, a monitor or a `stimuli` function. */
interface Reader {
  /** A name for the code, as the subject of an error message: `The monitor history`. */
  readonly reader: string;
  /** The declaration that contains the functions to audit. */
  readonly declaration: unknown;
  /**
   * Calls the functions on data that records reads. Only used if they read a name that the data
   * doesn't have.
   */
  readonly call: () => void;
}

/**
 * Finds the mistakes that a `Recorder` can't see, because they aren't reads from the data itself: a
 * comparison with a misspelled text, and an unknown member of a value that the code has made, as in
 * `queue.filter(isOld).lenght` or `{ ...event }.trem`.
 *
 * @throws FaultlineError `FL310`.
 */
export function requireKnownNames(
  model: Model,
  spelling: Spelling,
  { reader, declaration, call }: Reader,
): void {
  const functions = runFunctionsIn(declaration);
  const own = functions.flatMap((code) => parseFunction(code) ?? []);
  const all = [...own, ...helpersOf(functions).flatMap((code) => parseFunction(code) ?? [])];
  const written = new Set(all.flatMap(keysWrittenBy));
  const suspects = [...new Set(all.flatMap(membersReadBy))].filter(
    (name) => !isBuiltIn(name) && !written.has(name) && !spelling.isInData(name),
  );
  for (const { name, holder, known } of missedMembers(suspects, call)) {
    // A helper may also be used for other data, and test for a field that this protocol doesn't
    // have.
    const isMistake =
      own.flatMap(membersReadBy).includes(name) || known.some((one) => isMisspelling(name, one));
    if (!isMistake || isWritten(model, name)) continue;
    const meant = nearest(name, known);
    throw new FaultlineError(
      'FL310',
      `${reader} reads "${name}" of ${holder}, which has no such member.`,
      meant === undefined ? 'read a member that exists.' : `write "${meant}".`,
    );
  }
  for (const text of own.flatMap(textsComparedBy)) {
    const meant = spelling.meantInData(text);
    if (meant === undefined || isMadeBy(all, text) || isWritten(model, text)) continue;
    throw new FaultlineError(
      'FL310',
      `${reader} compares a value with "${text}", which occurs nowhere in the protocol.`,
      `write "${meant.replaceAll('#', /\d+/.exec(text)?.[0] ?? '1')}".`,
    );
  }
}

/**
 * The prototypes of built-in values that have no user-defined fields, each with the name that error
 * messages use.
 */
const builtIns = new Map<object, string>([
  [Array.prototype, 'a list'],
  [String.prototype, 'a text'],
  [Number.prototype, 'a number'],
  [Set.prototype, 'a Set'],
  [Map.prototype, 'a Map'],
]);

/** A member that code has read from a value that doesn't have it. */
interface MissedMember {
  readonly name: string;
  /** What an error calls the value. */
  readonly holder: string;
  readonly known: readonly string[];
}

/**
 * Finds which of `names` a call reads from a built-in value, or from a copy of a record, that lacks
 * them. Only a getter on the prototype can detect such a read.
 */
function missedMembers(names: readonly string[], call: () => void): readonly MissedMember[] {
  const misses = new Map<string, MissedMember>();
  const watcher = (name: string, prototype: object): PropertyDescriptor => ({
    configurable: true,
    get(this: unknown) {
      const holder = builtIns.get(prototype);
      const owner = holder === undefined ? isMarkedCopy(this) && this : prototype;
      if (owner === false || misses.has(name)) return;
      const known = Object.getOwnPropertyNames(owner).filter((one) => !names.includes(one));
      misses.set(name, { name, holder: holder ?? 'a copy of a record', known });
    },
    set(this: object, value: unknown) {
      Reflect.set({ __proto__: null }, name, value, this);
    },
  });
  // Don't add a name such as `value` to `Object.prototype`. Every property descriptor would inherit
  // it, and `Object.defineProperty` would fail.
  const prototypesFor = (name: string) =>
    name in Object.getOwnPropertyDescriptor([], 'length')!
      ? [...builtIns.keys()]
      : [...builtIns.keys(), Object.prototype];
  const watched = names.flatMap((name) => prototypesFor(name).map((one) => [one, name] as const));
  for (const [one, name] of watched) Reflect.defineProperty(one, name, watcher(name, one));
  try {
    if (names.length > 0) markingCopies(call);
  } finally {
    for (const [one, name] of watched) Reflect.deleteProperty(one, name);
  }
  return [...misses.values()];
}

/** The field names of the views that properties get. */
const viewFields = new Set(
  'alive context done faults from id messages now parameters paused processes role to type'.split(
    ' ',
  ),
);

/**
 * Whether JavaScript or a view defines this name. Such names needn't be watched, which avoids
 * patching prototypes.
 */
function isBuiltIn(name: string): boolean {
  const isMember = [...builtIns.keys()].some((one) => name in one);
  return isMember || /^\d/.test(name) || viewFields.has(name) || isProbe(name);
}

/**
 * The member names that a function reads from its data. Method calls are left out, because calling
 * a missing method throws anyway.
 */
function membersReadBy(parsed: ParsedFunction): readonly string[] {
  const outer = new Set(
    parsed.variables.filter((one) => parsed.isFree(one)).map(({ name }) => name),
  );
  return parsed.nodes.flatMap((node) => {
    const parent = parsed.parentOf(node);
    const isCalled = parent?.type === 'CallExpression' && parent.callee === node;
    const isOfConstant = outer.has(dottedName(node)?.split('.')[0] ?? '');
    // Destructuring `event` from the argument `{ context, event }` isn't a read of data.
    const isArgument = parent === parsed.parameters[0] && keyOf(node) === 'event';
    const isRead = !isCalled && !isOfConstant && !isArgument && parent?.type !== 'ObjectExpression';
    return isRead ? (keyOf(node) ?? []) : [];
  });
}

function keysWrittenBy({ nodes }: ParsedFunction): readonly (string | undefined)[] {
  return nodes.flatMap((node) => {
    if (node.type === 'AssignmentExpression') return keyOf(node.left);
    return node.type === 'ObjectExpression' ? node.properties.map(keyOf) : [];
  });
}

/**
 * The string literals that a function compares with data. Comparisons with a computed string, such
 * as the result of `toUpperCase()`, are left out, because that string needn't occur in the data.
 */
function textsComparedBy(parsed: ParsedFunction): readonly string[] {
  const isComputed = (node: SyntaxNode): boolean =>
    node.type === 'ChainExpression'
      ? isComputed(node.expression)
      : ['CallExpression', 'TemplateLiteral', 'BinaryExpression'].includes(node.type);
  return parsed.nodes.flatMap((node) => {
    const parent = parsed.parentOf(node);
    if (parent?.type !== 'BinaryExpression' || !isCompared(parsed, node)) return [];
    return isComputed(parent.left === node ? parent.right : parent.left)
      ? []
      : (stringIn(node) ?? []);
  });
}

/**
 * Whether some functions use a string as a key, or outside a comparison. They may then produce the
 * string themselves.
 */
function isMadeBy(functions: readonly ParsedFunction[], text: string): boolean {
  return functions.some(
    (parsed) =>
      keysWrittenBy(parsed).includes(text) ||
      parsed.nodes.some((node) => stringIn(node) === text && !isCompared(parsed, node)),
  );
}
