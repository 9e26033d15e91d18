import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { memoize } from '../../base/maps.ts';
import { FaultlineError } from '../../base/errors.ts';
import { isObject } from '../../protocol/records.ts';
import { isPlain } from '../../protocol/values/object-kinds.ts';
import { isActor } from './actor-tree.ts';
import { actionsOf, nodesOf, type ChartRun } from './chart.ts';
import {
  isCallOf,
  refersTo,
  isNative,
  keyOf,
  parseFunction,
  stringIn,
  unwrap,
  type ArgumentPath,
  type ParsedFunction,
  type SyntaxNode,
} from '../functions/function-source.ts';
import { outerValuesOf } from '../functions/called-functions.ts';
import { writeTo } from '../functions/outer-variables.ts';
import { outsideMark } from './outside-actor.ts';
import type { Executable } from './repeated-step.ts';
import { placeText, type Place } from './sandbox.ts';

/**
 * An action that is a plain function, such as `console.log`. XState calls it and ignores its
 * result.
 */
export type PlainAction = (...given: never[]) => unknown;

type Called = Pick<Executable, 'type' | 'info' | 'params'> & { readonly exec: PlainAction };

/**
 * The names of the plain functions that the chart's steps would have called so far. A check skips
 * them.
 */
export const assumedIn = memoize((_: AnyStateMachine): ReadonlySet<string> => new Set());

/** The plain functions that a chart's steps would have called so far, as function objects. */
export const skippedActionsOf = memoize((_: AnyStateMachine['config']) => new Set<PlainAction>());

/** Records code that a check doesn't run. The result lists it as an assumption of the verdict. */
export function assumeIn(chart: AnyStateMachine, name: string): void {
  (assumedIn(chart) as Set<string>).add(name);
}

/**
 * Records that a step would have called a plain function. The function is not called: a check
 * assumes that it does nothing to the protocol.
 *
 * @param action - `type` is the name that XState gives the action.
 * @param owner - The chart whose action it is, if that isn't the chart of the process.
 * @throws FaultlineError `FL205` when the function can reach an actor, to which it can send events,
 *   or when its code can't be parsed. `FL207` when it changes the context.
 */
export function assumeInert(place: Place & ChartRun, action: Called, owner = place.chart): void {
  const { type, exec, info } = action;
  const parsed = parseFunction(exec);
  const taken = parsed && actorTakenBy(parsed, action);
  const { chart, policy } = place;
  const isRefused = policy.unseenSends === 'refused';
  if (parsed === undefined && isRefused && !isNative(exec)) {
    throw new FaultlineError(
      'FL205',
      `${placeText(place)} runs ${actionText(type)} whose code can't be parsed: the checker cannot see what it sends.`,
      'move its code into another function, and call that with the data that it needs.',
    );
  }
  const written = isRefused
    ? usesOf(exec).written.find((path) => isInPlainData(info, path))
    : undefined;
  if (written !== undefined) {
    throw new FaultlineError(
      'FL207',
      `${placeText(place)} runs ${actionText(type)} that changes "${pathText(written)}" in place.`,
      'return the new value from an assign action instead.',
    );
  }
  const isOwn = taken !== undefined && !actorKeys.includes(taken);
  if (taken === undefined || !isRefused) {
    const isLost = isOwn && hasOwnActor(valueAt(info, taken));
    const name = nameIn(owner, type, exec);
    skippedActionsOf(chart.config).add(exec);
    assumeIn(chart, isLost ? `${name} (what it sends to ${taken} is lost)` : name);
    return;
  }
  throw new FaultlineError(
    'FL205',
    `${placeText(place)} runs ${actionText(type)} that takes "${taken}": the checker cannot see what it sends.`,
    `replace the function with an XState action: ${replacements[taken] ?? `sendTo(${receiverText(taken)}, { type: '…' })`}.`,
  );
}

const replacements: Readonly<Record<string, string>> = {
  self: "raise({ type: '…' })",
  system: "sendTo(({ system }) => system.get('…'), { type: '…' })",
};

/**
 * The source text of a function that returns an actor, for a suggested fix: `({ context }) =>
 * context.job`.
 */
function receiverText(taken: string): string {
  const [root] = taken.split(/\W/);
  return `(${root === 'params' ? '_, params' : `{ ${root} }`}) => ${taken}`;
}

/**
 * The field of the context or the event with which a path such as `context.jobs[0]` begins. For a
 * path without a field, the whole context or event.
 */
function valueAt(info: Executable['info'], path: string): unknown {
  const [, root = '', key] = /^(\w+)(?:\??\.([\w$]+))?/.exec(path) ?? [];
  const data = (info as Readonly<Record<string, Executable['info']['context'] | undefined>>)[root];
  return key === undefined ? data : data?.[key];
}

/**
 * Whether a path leads into plain data that is part of the state, and not into a class instance
 * such as a logger.
 */
function isInPlainData(info: Executable['info'], [root, key]: Keys): boolean {
  const value = key === undefined ? undefined : valueAt(info, `${root}.${key}`);
  return value instanceof Map || value instanceof Set || !isObject(value) || isPlain(value);
}

/** Whether a value contains an actor that the process runs itself. */
function hasOwnActor(value: unknown, seen = new Set<unknown>()): boolean {
  if (typeof value !== 'object' || value === null || seen.has(value)) return false;
  if (isActor(value)) return outsideMark(value) === undefined;
  seen.add(value);
  const parts: Iterable<unknown> =
    value instanceof Map || value instanceof Set ? value.values() : Object.values(value);
  return [...parts].some((part) => hasOwnActor(part, seen));
}

/**
 * What XState calls a function without a name. JavaScript names one after the key that it is
 * written under.
 */
const unnamed: ReadonlySet<string> = new Set(['', '(anonymous)', 'actions', 'entry', 'exit']);

function actionText(type: string): string {
  return unnamed.has(type) ? 'a function' : `the action "${type}", a function`;
}

/** For each inline function, the state whose action it is. */
const placesOf = memoize((chart: AnyStateMachine): ReadonlyMap<unknown, string> => {
  const placeOf = ({ path }: AnyStateNode) => (path.length === 0 ? chart.id : path.join('.'));
  return new Map(
    nodesOf(chart).flatMap((node) => actionsOf(node).map((action) => [action, placeOf(node)])),
  );
});

function nameIn(chart: AnyStateMachine, type: string, exec: PlainAction): string {
  if (!unnamed.has(type)) return type;
  return `a function in ${placesOf(chart).get(exec) ?? chart.id}`;
}

/** The fields of an action's argument that are actors, or lead to them. */
const actorKeys = ['self', 'system'];

/**
 * The expression through which a plain function can reach actors: `self`, `system`, or a reference
 * in the context, the event or the parameters. It is found in the source code, because calling the
 * function may have effects.
 */
function actorTakenBy(parsed: ParsedFunction, { exec, info, params }: Called): string | undefined {
  const known = usesOf(exec);
  const taken = known.taken ?? actorNamedAfterEscape(parsed);
  if (taken !== undefined) return taken;
  const inData = known.read.find((path) => hasOwnActor(valueAt(info, path)));
  return inData ?? (parsed.parameters.length > 1 && hasOwnActor(params) ? 'params' : undefined);
}

/** The keys that lead from the first argument of an action to a value. */
type Keys = ArgumentPath['keys'];

/** How an action and its helpers use its first argument. */
interface Uses {
  /** An expression through which the action reaches an actor in every state, such as `self`. */
  readonly taken: string | undefined;
  /**
   * If the action calls `send`: the fields of the context and the event that it reads, which may
   * hold the receiver.
   */
  readonly read: readonly string[];
  /** The parts of the context that the action changes. */
  readonly written: readonly Keys[];
}

const usesOf = memoize((action: PlainAction) => usesIn(action, [[]], 0));

/** The maximum depth of helper calls through which an action's argument is followed. */
const helperDepthMax = 3;

/**
 * @param given - For each parameter of the function, the part of the action's argument that it
 *   gets, if any.
 */
function usesIn(code: object, given: readonly (Keys | undefined)[], depth: number): Uses {
  const parsed = parseFunction(code);
  if (parsed === undefined) return { taken: undefined, read: [], written: [] };
  const keysOf = (node: SyntaxNode): Keys | undefined => {
    const path = parsed.pathOf(node);
    const start = path && given[path.index];
    return start && [...start, ...path.keys];
  };
  const members = parsed.nodes.filter((node) => node.type === 'MemberExpression');
  const paths = [...parsed.variables, ...members].map(keysOf).filter((keys) => keys !== undefined);
  const receivers = parsed.nodes.flatMap((node) => {
    const callee = isCallOf(node, 'send') ? unwrap(node.callee) : undefined;
    return callee?.type === 'MemberExpression' ? [callee.object] : [];
  });
  // Plain data has no `send` method, so a context field on which it is called must be an actor.
  const receiver = receivers.map(keysOf).find((keys) => keys?.[0] === 'context' && keys.length > 1);
  const named = paths.map(([key]) => key).find((key) => actorKeys.includes(key!));
  const sends = parsed.nodes.some((node) => keyOf(node) === 'send');
  const read = paths.filter(
    ([root, key]) => (root === 'context' || root === 'event') && key !== undefined,
  );
  const written = members
    .filter((node) => writeTo(parsed, node) !== undefined && !isCopied(parsed, node.object))
    .flatMap((node) => {
      const keys = keysOf(node);
      const isMethod = parsed.parentOf(node)!.type === 'CallExpression';
      return keys?.[0] === 'context' ? [isMethod ? keys.slice(0, -1) : keys] : [];
    });
  const inHelpers = parsed.nodes.flatMap((node) => {
    if (node.type !== 'CallExpression' || depth === helperDepthMax) return [];
    const passed = node.arguments.map(keysOf);
    if (passed.every((keys) => keys === undefined)) return [];
    const helper = outerValuesOf(code).find((one) => one.node === unwrap(node.callee))?.value;
    return typeof helper === 'function' ? usesIn(helper, passed, depth + 1) : [];
  });
  // In a helper, `self` only counts if the helper sends something. It may get `self` just to log
  // its id.
  const own = (receiver && pathText(receiver)) ?? (depth === 0 || sends ? named : undefined);
  return {
    taken: own ?? inHelpers.find(({ taken }) => taken !== undefined)?.taken,
    read: [
      ...(sends ? read.map((keys) => keys.slice(0, 2).join('.')) : []),
      ...inHelpers.flatMap((uses) => uses.read),
    ],
    written: [
      ...written.toSorted((a, b) => a.length - b.length),
      ...inHelpers.flatMap((uses) => uses.written),
    ],
  };
}

/**
 * Whether an expression may refer to a copy instead of the argument itself: its variable is a rest
 * element, or is reassigned.
 */
function isCopied(parsed: ParsedFunction, node: SyntaxNode): boolean {
  const value = unwrap(node);
  if (value.type === 'MemberExpression') return isCopied(parsed, value.object);
  if (value.type !== 'Identifier') return false;
  return parsed.variables.some((one) => {
    const parent = parsed.parentOf(one)!;
    const isAssigned = parent.type === 'AssignmentExpression' && parent.left === one;
    return one.name === value.name && (isAssigned || parent.type === 'RestElement');
  });
}

function pathText([root, ...keys]: Keys): string {
  const parts = keys.map((key = '…') =>
    /^[\p{L}$_][\p{L}\d$_]*$/u.test(key)
      ? `.${key}`
      : /^[\d…]+$/.test(key)
        ? `[${key}]`
        : `['${key}']`,
  );
  return root + parts.join('');
}

/**
 * Returns `self` or `system` if a function reads such a key anywhere, and also uses its argument in
 * a way that can't be followed: it passes the argument on, assigns it, or takes it from
 * `arguments`.
 */
const actorNamedAfterEscape = memoize((parsed: ParsedFunction): string | undefined => {
  const escapes = parsed.variables.some((variable) => {
    const path = parsed.pathOf(variable);
    if (path?.index !== 0 || path.keys[0] !== undefined) return refersTo(variable, 'arguments');
    const parent = parsed.parentOf(variable)!;
    const isFollowed =
      parent.type === 'VariableDeclarator' ||
      (parent.type === 'MemberExpression' && keyOf(parent) !== undefined);
    return !isFollowed && !parsed.isDeclaration(variable);
  });
  if (!escapes && parsed.parameters[0]?.type !== 'RestElement') return undefined;
  const isWritten = (node: SyntaxNode) => parsed.parentOf(node)?.type === 'ObjectExpression';
  const words = parsed.nodes.map((node) =>
    isWritten(node) ? undefined : (keyOf(node) ?? stringIn(node)),
  );
  return actorKeys.find((key) => words.includes(key));
});
