import { memoize } from '../../base/maps.ts';
import {
  dottedName,
  isCallOf,
  keyOf,
  parseFunction,
  parseSource,
  refersTo,
  unwrap,
  hasCode,
  type ParsedFunction,
  type SyntaxNode,
} from './function-source.ts';

/**
 * The methods of arrays, Sets and Maps that change them, and the functions of `Object` and
 * `Reflect` that change an argument.
 */
const mutators =
  'push pop shift unshift splice sort reverse fill copyWithin add set delete clear next assign defineProperty deleteProperty'.split(
    ' ',
  );

/** Whether the code of a function may change something outside it. It doesn't follow calls. */
export function mayWriteOutside(code: unknown): boolean {
  return writesOutside(parseFunction(code));
}

/**
 * Whether a function defines another one that may change something outside itself, such as a
 * variable of the first.
 */
export function mayDefineWriter(code: unknown): boolean {
  const parsed = parseFunction(code);
  // A bound function hides its code, so assume that it defines no writer. The tests that it passes
  // to a view are still analyzed one by one.
  if (parsed === undefined) return false;
  return parsed.nodes.some(
    (node) =>
      node !== parsed.root && 'params' in node && writesOutside(parseSource(parsed.textOf(node))),
  );
}

/**
 * Whether a declaration has code that catches errors or writes with `Reflect`, which hides a write
 * to frozen data.
 */
export function hidesWrites(declared: unknown): boolean {
  return hasCode(declared, hidingWords, isHiding);
}

/**
 * Like {@link hidesWrites}, for the code of a module. Also true if the code contains one of
 * `hidingWords` and can't be parsed.
 */
export function moduleHidesWrites(code: string): boolean {
  if (!hidingWords.some((word) => code.includes(word))) return false;
  return parseSource(`async () => {${code}\n}`)?.nodes.some(isHiding) ?? true;
}

const hidingWords = ['catch', 'finally', 'Reflect'];

function isHiding(node: SyntaxNode): boolean {
  return node.type === 'TryStatement' || refersTo(node, 'Reflect');
}

/**
 * Proves that a function is pure: it only writes to its own variables, and only calls non-mutating
 * methods of its arguments. It may read an outer object but not call its methods, because these
 * could be different methods with the same names.
 *
 * @returns False unless this is certain. A function that calls a helper may well be pure.
 */
export function isProvedPure(code: unknown): boolean {
  const parsed = parseFunction(code);
  return parsed !== undefined && isPure(parsed);
}

const isPure = memoize(
  (parsed: ParsedFunction) =>
    !writesOutside(parsed) &&
    !parsed.nodes.some(mayCallHelper) &&
    parsed.variables.every((name) => !parsed.isFree(name) || isOnlyRead(parsed, name)),
);

/** The methods that change nothing, and neither call nor return what they are given. */
const readers = new Set(
  'at endsWith get has hasTag includes indexOf join lastIndexOf matches monitor process slice startsWith ticksUntil'.split(
    ' ',
  ),
);

/** The methods that change nothing, but call a function that they get as an argument. */
const iterators = new Set(
  'every filter find findIndex findLast flatMap map reduce some'.split(' '),
);

const pureGlobals =
  /^(?:Boolean|Number|String|Array\.isArray|Math\.(?!random)\w+|Object\.(?:entries|hasOwn|is|keys|values))$/;

function mayCallHelper(node: SyntaxNode): boolean {
  if (['NewExpression', 'TaggedTemplateExpression', 'ThisExpression'].includes(node.type))
    return true;
  if (node.type !== 'CallExpression' || pureGlobals.test(dottedName(node.callee) ?? ''))
    return false;
  const method = keyOf(node.callee) ?? '';
  if (!iterators.has(method)) return !readers.has(method);
  return node.arguments[0]?.type !== 'ArrowFunctionExpression';
}

/**
 * Whether an outer value is only compared or used in arithmetic, so that none of its methods gets
 * data from the function.
 */
function isOnlyRead(parsed: ParsedFunction, value: SyntaxNode): boolean {
  const use = parsed.parentOf(value)!;
  switch (use.type) {
    case 'BinaryExpression':
    case 'UnaryExpression':
    case 'TemplateLiteral':
      return true;
    case 'MemberExpression':
      return use.object !== value || isOnlyRead(parsed, use);
    case 'ChainExpression':
    case 'ConditionalExpression':
    case 'LogicalExpression':
      return isOnlyRead(parsed, use);
    case 'CallExpression': {
      if (use.callee !== value) return readers.has(keyOf(use.callee) ?? '') || isOfMath(use.callee);
      if (pureGlobals.test(dottedName(value) ?? '')) return true;
      // Allow a view's methods with a literal argument, as in `view.process('primary')`.
      const isOfView = isCallOf(use, 'hasTag', 'matches', 'monitor', 'process');
      return isOfView && use.arguments[0]?.type === 'Literal' && isOnlyRead(parsed, use);
    }
    default:
      return use === parsed.root;
  }
}

function isOfMath(callee: SyntaxNode): boolean {
  return dottedName(callee)?.startsWith('Math.') === true;
}

const known = new WeakMap<ParsedFunction, boolean>();

function writesOutside(parsed: ParsedFunction | undefined): boolean {
  if (parsed === undefined) return true;
  const isOwn = (target: SyntaxNode) => target.type === 'Identifier' && !parsed.isFree(target);
  const writes = (node: SyntaxNode): boolean => {
    switch (node.type) {
      case 'AssignmentExpression':
        return !isOwn(node.left);
      case 'UpdateExpression':
        return !isOwn(node.argument);
      case 'ForInStatement':
      case 'ForOfStatement':
        return node.left.type !== 'VariableDeclaration' && !isOwn(node.left);
      case 'UnaryExpression':
        return node.operator === 'delete';
      default:
        return isCallOf(node, ...mutators) && !isOnNewValue(node.callee);
    }
  };
  if (!known.has(parsed)) known.set(parsed, parsed.nodes.some(writes));
  return known.get(parsed)!;
}

/**
 * Whether a method is called on an array literal, as in `[...items].sort()`, so that it changes no
 * existing list.
 */
function isOnNewValue(callee: SyntaxNode): boolean {
  const method = unwrap(callee);
  return method.type === 'MemberExpression' && method.object.type === 'ArrayExpression';
}
