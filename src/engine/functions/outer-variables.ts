import { memoize } from '../../base/maps.ts';
import type { Model } from '../../protocol/model.ts';
import { monitorRules } from '../../protocol/observer.ts';
import { isPlain } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import { expressionsOf } from '../../protocol/send.ts';
import {
  isCallOf,
  mayContain,
  mayWrite,
  parseFunction,
  unwrap,
  type ParsedFunction,
  type SyntaxNode,
} from './function-source.ts';
import { isMachine, ownCodeFields } from '../xstate.ts';

/** The parts of a model that contain the author's functions. */
export function declaredCode({ processes, monitors, properties, protocol }: Model): unknown[] {
  return [
    ...processes.map(({ chart, chooseStimuli, awaits }) => [chart, chooseStimuli, awaits]),
    ...monitors.map(({ chart }) => chart),
    properties,
    protocol.constraint,
  ];
}

/** The phrase by which a result lists the writes to an outer variable among its assumptions. */
export function writesText(variable: string): string {
  return `the writes to the outer variable ${variable}`;
}

/**
 * The names of the outer variables that the functions of some charts and properties both change and
 * read.
 *
 * A search computes each step once and doesn't store these variables. Computing a step twice only
 * reveals variables that change its result immediately. This function finds the others, unless a
 * helper hides them, because JavaScript gives no access to a function's scope.
 *
 * Cost: parses the functions that may write to anything.
 */
export function changingVariables(declarations: readonly unknown[]): readonly string[] {
  const functions = runFunctionsIn(declarations);
  const written = functions.filter(mayWrite).flatMap((code) => outerUses(code).written);
  return [...new Set(written)].filter((name) =>
    functions.some(
      (code) => mayContain(code, [name], () => true) && outerUses(code).read.includes(name),
    ),
  );
}

/** The functions of some declarations that a check runs. */
export function runFunctionsIn(declarations: unknown): readonly object[] {
  return [...functionsIn(declarations, false, new Set())];
}

const actionKeys = ['actions', 'entry', 'exit'];

/** The functions that a check runs. It doesn't run plain actions, promises and callbacks. */
function* functionsIn(value: unknown, isAction: boolean, seen: Set<unknown>): Generator<object> {
  if ((!isObject(value) && typeof value !== 'function') || seen.has(value)) return;
  const isFunction = typeof value === 'function';
  if (isFunction && isAction && !('resolve' in value)) return;
  seen.add(value);
  if (isMachine(value)) {
    const given = monitorRules.get(value.config);
    const object = given?.kind === 'history' ? given.object : undefined;
    yield* functionsIn([value.config, value.implementations, given?.rules, object], false, seen);
    return;
  }
  if (isFunction) {
    yield value;
    yield* functionsIn(expressionsOf(value), false, seen);
  } else if (!isPlain(value) || 'getInitialSnapshot' in value) return;
  for (const [key, part] of Object.entries(value)) {
    if (isFunction && ownCodeFields.includes(key)) continue;
    const holdsActions = isAction ? !isFunction && key !== 'params' : actionKeys.includes(key);
    yield* functionsIn(part, holdsActions, seen);
  }
}

/** The variables from outside that a function changes, and those whose value it uses. */
interface OuterUses {
  readonly written: string[];
  readonly read: string[];
}

/**
 * Finds the variables from outside in the code of a function. Those of a function that can't be
 * parsed are unknown.
 */
export const outerUses = memoize((code: object): OuterUses => {
  const parsed = parseFunction(code);
  const uses: OuterUses = { written: [], read: [] };
  if (parsed === undefined) return uses;
  for (const variable of parsed.variables.filter((one) => parsed.isFree(one))) {
    const write = writeTo(parsed, variable);
    if (write !== undefined) uses.written.push(variable.name);
    if (write === undefined || !isDiscarded(parsed, write)) uses.read.push(variable.name);
  }
  return uses;
});

/**
 * Whether a function only uses an outer variable as a coverage counter, as in `name().counts[0]++`,
 * and ignores the result.
 */
export function onlyCountsIn(code: object, name: string): boolean {
  const parsed = parseFunction(code);
  if (parsed === undefined) return false;
  const uses = parsed.variables.filter((one) => one.name === name && parsed.isFree(one));
  return uses.every((variable) => {
    const call = parsed.parentOf(variable)!;
    if (call.type !== 'CallExpression' || call.callee !== variable) return false;
    const write = writeTo(parsed, call);
    return write?.type === 'UpdateExpression' && isDiscarded(parsed, write);
  });
}

const listWriters = ['push', 'pop', 'shift', 'unshift', 'splice'];
const mapWriters = ['getOrInsert', 'getOrInsertComputed'];
/**
 * The methods that change a Set or a Map. Pure functions can have the same names, so a call only
 * counts as a write if its result is unused.
 */
const collectionWriters = ['add', 'set', 'delete', 'clear'];

/** The expression that changes a variable or a part of it at this place. */
export function writeTo(parsed: ParsedFunction, place: SyntaxNode): SyntaxNode | undefined {
  const parent = parsed.parentOf(place)!;
  switch (parent.type) {
    case 'MemberExpression':
      return parent.object === place ? writeTo(parsed, parent) : undefined;
    case 'AssignmentExpression':
      return parent.left === place ? parent : undefined;
    case 'UpdateExpression':
      return parent;
    case 'UnaryExpression':
      return parent.operator === 'delete' ? parent : undefined;
    case 'CallExpression': {
      if (place.type !== 'MemberExpression' || unwrap(parent.callee) !== place) return undefined;
      const names = [
        ...listWriters,
        ...mapWriters,
        ...(isDiscarded(parsed, parent) ? collectionWriters : []),
      ];
      return isCallOf(parent, ...names) ? parent : undefined;
    }
    default:
      return undefined;
  }
}

/** Whether nothing uses the value of an expression. */
function isDiscarded(parsed: ParsedFunction, node: SyntaxNode): boolean {
  const parent = parsed.parentOf(node)!;
  if (parent.type === 'SequenceExpression') return parent.expressions.at(-1) !== node;
  if (parent.type === 'UnaryExpression') return parent.operator === 'void';
  return parent.type === 'ExpressionStatement';
}

/** The global variables in which Istanbul keeps its counters. */
export const coverageTables = ['__coverage__', '__VITEST_COVERAGE__'] as const;
