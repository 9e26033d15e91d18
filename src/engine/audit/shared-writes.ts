/**
 * Finds a variable outside the charts through which one function passes data to another. Such a
 * variable isn't part of the state that a search explores. A cache doesn't count, because the
 * function that reads it also fills it.
 */
import { FaultlineError } from '../../base/errors.ts';
import { isObject } from '../../protocol/records.ts';
import { scriptsOfFunctions } from '../functions/function-internals.ts';
import { dottedName, keyOf, parseFunction } from '../functions/function-source.ts';
import { helpersOf, outerValuesOf } from '../functions/called-functions.ts';
import { writeTo } from '../functions/outer-variables.ts';

/**
 * Refuses a variable outside the charts through which some functions could affect others.
 *
 * @param readers - Returns the functions that a check runs. It is called only if a writer changes a
 *   variable.
 * @throws FaultlineError `FL214` if a reader uses a variable that one of the writers changes.
 *
 * Cost: a session of the inspector for each function.
 */
export function requireNoSharedWrite(
  writers: readonly object[],
  readers: () => readonly object[],
): void {
  // Ignore writes in packages. A logger, for example, may keep state that affects no result.
  const writes = writers
    .filter((code) => writesOf(code).length > 0 && !isInPackage(code))
    .flatMap(writesOf);
  if (writes.length === 0) return;
  for (const reader of readers()) {
    const used = writes.filter((write) => usesOf(reader).some((use) => isSame(write, use)));
    if (used.length === 0) continue;
    const own = [reader, ...helpersOf([reader])].flatMap(writesOf);
    const shared = used.find((write) => !own.some((use) => isSame(write, use)));
    if (shared === undefined) continue;
    throw new FaultlineError(
      'FL214',
      `A chart or a property depends on the variable "${shared.name}" of a module, which another function changes.`,
      'keep the value in the context. If another process needs the value, send it in a message. If it is a cache, read and fill it in one function.',
    );
  }
}

/** A place where a function uses a variable from outside, or a field of one. */
interface Use {
  readonly name: string | undefined;
  readonly value: unknown;
  readonly owner: unknown;
  readonly isWrite: boolean;
}

function usesOf(code: object): readonly Use[] {
  return outerValuesOf(code).map(({ node, value, owner }) => {
    const isCollection = owner instanceof Map || owner instanceof Set;
    const isWrite =
      writeTo(parseFunction(code)!, node) !== undefined ||
      (isCollection && ['add', 'set', 'delete', 'clear'].includes(keyOf(node)!));
    // Calling a method counts as a use of its object.
    return typeof value === 'function' && node.type === 'MemberExpression'
      ? { name: dottedName(node.object), value: owner, owner: undefined, isWrite }
      : { name: dottedName(node), value, owner, isWrite };
  });
}

function writesOf(code: object): readonly Use[] {
  return usesOf(code).filter(({ isWrite }) => isWrite);
}

function isInPackage(code: object): boolean {
  return /^node:|[\\/]node_modules[\\/]/.test(scriptsOfFunctions()?.(code)?.path ?? '');
}

function isSame(write: Use, use: Use): boolean {
  if (!isObject(write.value)) return write.name === use.name && Object.is(write.value, use.value);
  return write.value === use.value || write.value === use.owner;
}
