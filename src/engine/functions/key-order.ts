import { isPlain } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import { expressionsOf } from '../../protocol/send.ts';
import {
  dottedName,
  isCallOf,
  keyOf,
  parseFunction,
  stringIn,
  type ParsedFunction,
  type SyntaxNode,
} from './function-source.ts';
import { isOwnType, ownCodeFields } from '../xstate.ts';

/**
 * Proves that no function in a declaration can read the order of keys in a record.
 *
 * JavaScript shows that order only to `for … in` and to global functions such as `Object.keys` and
 * `JSON.stringify`. A spread keeps it without showing it. So a function can't read it if it has no
 * `for`, and can't get hold of a function from outside: it uses only its own parameters and
 * variables, and the few globals below.
 *
 * @param declared - The configuration of a chart, its implementations, its input, and so on.
 * @returns False unless this is certain. A function that calls a helper may well ignore the order.
 */
export function ignoresKeyOrder(declared: unknown, seen = new Set<unknown>()): boolean {
  if ((!isObject(declared) && typeof declared !== 'function') || seen.has(declared)) return true;
  seen.add(declared);
  return partsOf(declared)?.every((part) => ignoresKeyOrder(part, seen)) ?? false;
}

/**
 * The values inside a declaration that must be examined next. Undefined if the value itself may
 * read the order of keys.
 */
function partsOf(value: object): readonly unknown[] | undefined {
  if (typeof value !== 'function') return isPlain(value) ? Object.values(value) : undefined;
  const { type, check } = value as { readonly type?: unknown; readonly check?: unknown };
  const isAction = typeof type === 'string' && isOwnType(type) && 'resolve' in value;
  const isGuard = check !== undefined && ('guards' in value || 'stateValue' in value);
  const given = expressionsOf(value);
  if (given !== undefined) return given;
  if (!isAction && !isGuard && !isClosed(parseFunction(value))) return undefined;
  return Object.entries(value).flatMap(([key, part]: [string, unknown]) =>
    (isAction && ownCodeFields.includes(key)) || (isGuard && key === 'check') ? [] : [part],
  );
}

/** Whether a function has no `for`, and takes nothing from outside that it could call. */
function isClosed(parsed: ParsedFunction | undefined): boolean {
  if (parsed === undefined || parsed.root.type === 'ClassExpression') return false;
  return (
    parsed.nodes.every((node) => node === parsed.root || isHarmlessSyntax(node)) &&
    parsed.nodes.every((node) => keyOf(node) !== 'self' || isSelfParameter(parsed, node)) &&
    parsed.variables.every((variable) => {
      const parent = parsed.parentOf(variable)!;
      if (variable.name === 'self') return parsed.isDeclaration(variable) || keyOf(parent) === 'id';
      if (!parsed.isFree(variable) || constants.has(variable.name)) return true;
      // An outer variable is harmless if it only yields a primitive, as in `count < limit`, or is a
      // safe global.
      return becomesPrimitive(parent) || isSafeGlobal(parsed, parent);
    })
  );
}

/**
 * The syntax that can't reveal the order of keys. Methods are excluded, because setters would see
 * the order in which `Object.assign` writes.
 */
const harmlessSyntax: ReadonlySet<string> = new Set<SyntaxNode['type']>([
  'ArrayExpression',
  'ArrayPattern',
  'ArrowFunctionExpression',
  'AssignmentExpression',
  'AssignmentPattern',
  'BinaryExpression',
  'BlockStatement',
  'BreakStatement',
  'CallExpression',
  'ChainExpression',
  'ConditionalExpression',
  'EmptyStatement',
  'ExpressionStatement',
  'Identifier',
  'IfStatement',
  'Literal',
  'LogicalExpression',
  'MemberExpression',
  'ObjectExpression',
  'ObjectPattern',
  'Property',
  'RestElement',
  'ReturnStatement',
  'SequenceExpression',
  'SpreadElement',
  'SwitchCase',
  'SwitchStatement',
  'TemplateElement',
  'TemplateLiteral',
  'UnaryExpression',
  'UpdateExpression',
  'VariableDeclaration',
  'VariableDeclarator',
]);

/**
 * The names through which code can reach other functions from plain data or from an action's
 * arguments.
 */
const escapes = /^(?:constructor|prototype|__\w+__|system|spawn\w*)$/;

/**
 * The functions of `Object` that reveal the order of keys. They are checked by name, because a
 * computed key can lead from any record to `Object`.
 */
const orderReaders = ['keys', 'values', 'entries', 'getOwnPropertyNames'];

function isHarmlessSyntax(node: SyntaxNode): boolean {
  const word = node.type === 'Identifier' ? node.name : stringIn(node);
  if (!harmlessSyntax.has(node.type) || escapes.test(word ?? '')) return false;
  const readsOrder = isCallOf(node, ...orderReaders) && node.arguments.length > 0;
  return !readsOrder || dottedName(node.callee)?.startsWith('Object.') === true;
}

/** Whether a node is the `self` of `({ self }) => …`, whose uses can be followed by its name. */
function isSelfParameter(parsed: ParsedFunction, node: SyntaxNode): boolean {
  return (
    node.type === 'Property' &&
    parsed.parentOf(node)!.type === 'ObjectPattern' &&
    dottedName(node.value) === 'self'
  );
}

const constants: ReadonlySet<string> = new Set(['undefined', 'Infinity', 'NaN']);

/**
 * Whether an expression always gives a number, a string or a boolean, without passing one operand
 * to a method of the other.
 */
function becomesPrimitive(node: SyntaxNode): boolean {
  if (node.type === 'UnaryExpression') return node.operator === '-' || node.operator === '+';
  if (node.type === 'BinaryExpression') return !['in', 'instanceof'].includes(node.operator);
  return node.type === 'TemplateLiteral';
}

/**
 * Whether a member of a global object, such as `Math.max`, doesn't reveal the order of keys, or is
 * used in a way that discards the order.
 */
function isSafeGlobal(parsed: ParsedFunction, member: SyntaxNode): boolean {
  const name = dottedName(member) ?? '';
  if (name.startsWith('Math.')) return true;
  const [call, use, outer] = parsed.ancestorsOf(member);
  if (call?.type !== 'CallExpression' || call.callee !== member) return false;
  if (/^Object\.(?:hasOwn|assign|fromEntries)$/.test(name)) return true;
  if (use?.type !== 'MemberExpression' || use.object !== call) return false;
  if (keyOf(use) === 'length') return /^Object\.(?:keys|values|entries)$/.test(name);
  const isSorted = isCallOf(outer!, 'sort', 'toSorted') && outer.arguments.length === 0;
  return name === 'Object.keys' && isSorted;
}
