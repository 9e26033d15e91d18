import {
  parse,
  type AnyNode,
  type CallExpression,
  type Function as FunctionNode,
  type Identifier,
  type Options,
} from 'acorn';
import { isMachine, ownCodeFields } from '../xstate.ts';

/** A node of a syntax tree, in the format of ESTree. */
export type SyntaxNode = AnyNode;

/**
 * Parses the source code of a function or a class. The engine reads the code of users' functions
 * only through this module.
 *
 * @returns Undefined for any other value, for a native or bound function, and for syntax that the
 *   parser doesn't know. Callers must then assume that the function may do anything.
 *
 * Cost: each text is parsed once.
 */
export function parseFunction(code: unknown): ParsedFunction | undefined {
  if (typeof code !== 'function') return undefined;
  if (!byFunction.has(code)) byFunction.set(code, parseSource(sourceText(code)));
  return byFunction.get(code);
}

const byFunction = new WeakMap<object, ParsedFunction | undefined>();
const byText = new Map<string, ParsedFunction | undefined>();

/** Like {@link parseFunction}, from the text of a function. */
export function parseSource(text: string): ParsedFunction | undefined {
  if (!byText.has(text)) byText.set(text, parseAnyForm(text));
  return byText.get(text);
}

/** The top-level statements of an ES module. @throws SyntaxError for invalid code. */
export function parseStatements(code: string): readonly SyntaxNode[] {
  return parse(code, { ecmaVersion: 'latest', sourceType: 'module' }).body;
}

/**
 * The source code of a function, for labels and fingerprints. To find out what it does, use
 * {@link parseFunction}.
 */
export function sourceText(code: object): string {
  return Function.prototype.toString.call(code);
}

/** Whether JavaScript hides the code of a function: it is built in, bound, or a proxy. */
export function isNative(code: object): boolean {
  return /\{\s*\[native code\]\s*\}\s*$/.test(sourceText(code));
}

/**
 * Whether a function's syntax tree has a node that passes a test. True if the function can't be
 * parsed.
 *
 * @param words - The source of every matching node must contain one of these words. Code without
 * any of them isn't parsed, which saves most parsing.
 */
export function mayContain(
  code: object,
  words: readonly string[],
  test: (node: SyntaxNode) => boolean,
): boolean {
  const text = sourceText(code);
  // Also parse code with a backslash, because an escape sequence can spell any name or string.
  if (![...words, '\\'].some((word) => text.includes(word))) return false;
  return parseFunction(code)?.nodes.some(test) ?? true;
}

/**
 * Whether a function in a configuration may have a node that passes a test: see {@link mayContain}.
 */
export function hasCode(
  config: unknown,
  words: readonly string[],
  test: (node: SyntaxNode) => boolean,
  seen = new Set<unknown>(),
): boolean {
  if (typeof config === 'function' && mayContain(config, words, test)) return true;
  const isObject = typeof config === 'function' || (typeof config === 'object' && config !== null);
  if (!isObject || seen.has(config) || isMachine(config)) return false;
  seen.add(config);
  return Object.entries(config).some(
    ([key, part]) => !ownCodeFields.includes(key) && hasCode(part, words, test, seen),
  );
}

/**
 * False only if a function assigns to nothing, and calls none of the methods that change a list, a
 * Set or a Map.
 */
export function mayWrite(code: object): boolean {
  const writes =
    /\+\+|--|(?<![=!])=(?![=>])|\b(?:push|pop|(?:un)?shift|splice|add|set|delete|clear|getOrInsert\w*)\b/;
  return writes.test(sourceText(code));
}

/**
 * The name of the first parameter. Undefined if it is destructured, has a default value, or is
 * missing.
 */
export function firstParameterName(code: object): string | undefined {
  // A fast path that avoids parsing. Every check asks this about every function, and most begin
  // with `({ context })`.
  if (/^\(\s*[{)]/.test(sourceText(code))) return undefined;
  const first = parseFunction(code)?.parameters[0];
  return first?.type === 'Identifier' ? first.name : undefined;
}

/**
 * The parser must accept syntax that is only valid in a function's original surroundings:
 * `import.meta`, `super` and private fields.
 */
const options: Options = {
  ecmaVersion: 'latest',
  allowImportExportEverywhere: true,
  allowSuperOutsideMethod: true,
  checkPrivateFields: false,
};

/**
 * The wrappers that make a function's text parseable as an expression, a method or a private
 * method.
 */
const wrappers = [
  ['(', '\n)'],
  ['({', '\n})'],
  ['(class{', '\n})'],
] as const;

function parseAnyForm(text: string): ParsedFunction | undefined {
  for (const [before, after] of wrappers) {
    const wrapped = before + text + after;
    let program: SyntaxNode;
    try {
      program = parse(wrapped, options);
    } catch {
      continue;
    }
    const root = nodesIn(program).find((node) =>
      before === '(' ? isFunction(node) || node.type === 'ClassExpression' : 'value' in node,
    );
    const code = root?.type === 'Property' || root?.type === 'MethodDefinition' ? root.value : root;
    return code && new ParsedFunction(code, wrapped);
  }
  return undefined;
}

/**
 * How an expression gets its value from an argument: `event.to` in `({ event }) => …` is argument
 * 0, `event`, `to`.
 */
export interface ArgumentPath {
  readonly index: number;
  /** The keys that lead from the argument to the value. A computed key is undefined. */
  readonly keys: readonly (string | undefined)[];
}

/** A declared variable. */
interface Binding {
  readonly id: Identifier;
  /** What the variable's declaration destructures: the index of an argument, or an expression. */
  readonly source: number | SyntaxNode | undefined;
  readonly keys: ArgumentPath['keys'];
}

/** The syntax tree of a function, with its scopes. */
export class ParsedFunction {
  readonly root: SyntaxNode;
  /** All nodes in the order of the text, with those of nested functions. */
  readonly nodes: readonly SyntaxNode[];
  readonly #text: string;
  readonly #parents = new Map<SyntaxNode, SyntaxNode>();
  /** The variables that each function or block declares. */
  readonly #scopes = new Map<SyntaxNode, Binding[]>();

  constructor(root: SyntaxNode, text: string) {
    this.root = root;
    this.#text = text;
    this.nodes = nodesIn(root, this.#parents);
    for (const node of this.nodes) this.#declare(node);
  }

  /** The parameters. For a class: those of its constructor. */
  get parameters(): readonly SyntaxNode[] {
    const { root } = this;
    if (root.type !== 'ClassExpression') return (root as FunctionNode).params;
    const methods = root.body.body.filter((member) => member.type === 'MethodDefinition');
    return methods.find(({ kind }) => kind === 'constructor')?.value.params ?? [];
  }

  /** The expressions that the function returns. Those of nested functions don't count. */
  get results(): readonly SyntaxNode[] {
    const { root } = this;
    if (isFunction(root) && root.body.type !== 'BlockStatement') return [root.body];
    return this.nodes.flatMap((node) =>
      node.type === 'ReturnStatement' && this.ancestorsOf(node).find(isFunction) === root
        ? (node.argument ?? [])
        : [],
    );
  }

  /** Each place that declares or uses a variable. Keys and labels don't count. */
  get variables(): readonly Identifier[] {
    return this.nodes.filter((node): node is Identifier => {
      if (node.type !== 'Identifier') return false;
      const parent = this.parentOf(node)!;
      if ('label' in parent || parent.type === 'MetaProperty') return false;
      const key = 'key' in parent ? parent.key : 'property' in parent && parent.property;
      return key !== node || ('computed' in parent && parent.computed);
    });
  }

  /** The string literals in the function. */
  get strings(): readonly string[] {
    return this.nodes.flatMap((node) => stringIn(node) ?? []);
  }

  /** The node that contains a node. Undefined for the root. */
  parentOf(node: SyntaxNode): SyntaxNode | undefined {
    return this.#parents.get(node);
  }

  /** The nodes that contain a node, the innermost first. */
  ancestorsOf(node: SyntaxNode): readonly SyntaxNode[] {
    const parent = this.parentOf(node);
    return parent === undefined ? [] : [parent, ...this.ancestorsOf(parent)];
  }

  /** The source code of a node. */
  textOf({ start, end }: Pick<SyntaxNode, 'start' | 'end'>): string {
    return this.#text.slice(start, end);
  }

  /** Whether a variable is declared outside the function. */
  isFree(variable: Identifier): boolean {
    return this.bindingOf(variable) === undefined;
  }

  /** Whether this is the place that declares a variable. */
  isDeclaration(variable: Identifier): boolean {
    return this.bindingOf(variable)?.id === variable;
  }

  /**
   * Follows an expression back to an argument, through members, destructuring and the initial
   * values of variables. Undefined if it doesn't lead to one.
   */
  pathOf(node: SyntaxNode, followed: readonly Binding[] = []): ArgumentPath | undefined {
    const value = unwrap(node);
    if (value.type === 'MemberExpression') {
      const outer = this.pathOf(value.object, followed);
      return outer && { index: outer.index, keys: [...outer.keys, keyOf(value)] };
    }
    const binding = value.type === 'Identifier' ? this.bindingOf(value) : undefined;
    if (binding?.source === undefined || followed.includes(binding)) return undefined;
    const { source, keys } = binding;
    if (typeof source === 'number') return { index: source, keys };
    const outer = this.pathOf(source, [...followed, binding]);
    return outer && { index: outer.index, keys: [...outer.keys, ...keys] };
  }

  /** The declaration of a variable. Undefined if it is outside the function. */
  bindingOf(variable: Identifier): Binding | undefined {
    let inner: SyntaxNode = variable;
    for (const scope of this.ancestorsOf(variable)) {
      // The discriminant of a `switch` is outside the scope of the variables that its cases
      // declare.
      const isOutside = scope.type === 'SwitchStatement' && scope.discriminant === inner;
      const found = this.#scopes.get(scope)?.find(({ id }) => id.name === variable.name);
      if (found !== undefined && !isOutside) return found;
      inner = scope;
    }
    return undefined;
  }

  #declare(node: SyntaxNode): void {
    const add = (scope: SyntaxNode, pattern: SyntaxNode, source?: Binding['source']) => {
      const bindings = namesIn(pattern).map(({ id, keys }) => ({ id, keys, source }));
      this.#scopes.set(scope, [...(this.#scopes.get(scope) ?? []), ...bindings]);
    };
    const blockAround = () => this.ancestorsOf(node).find(({ type }) => blocks.has(type))!;
    if (isFunction(node)) {
      for (const [index, parameter] of node.params.entries()) {
        const isArgument = node === this.root && parameter.type !== 'RestElement';
        add(node, parameter, isArgument ? index : undefined);
      }
    }
    if (node.type === 'VariableDeclaration') {
      const outer = node.kind === 'var' ? this.ancestorsOf(node).find(isFunction) : undefined;
      for (const { id, init } of node.declarations) {
        add(outer?.body ?? blockAround(), id, init ?? undefined);
      }
    } else if (node.type === 'CatchClause' && node.param) {
      add(node, node.param);
    } else if (node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration') {
      if (node.id) add(blockAround(), node.id);
    } else if (node.type === 'FunctionExpression' || node.type === 'ClassExpression') {
      if (node.id) add(node, node.id);
    }
  }
}

const blocks: ReadonlySet<SyntaxNode['type']> = new Set([
  'BlockStatement',
  'StaticBlock',
  'SwitchStatement',
  'ForStatement',
  'ForInStatement',
  'ForOfStatement',
] as const);

/**
 * The variables that a pattern declares, each with the keys that lead to it. A rest element counts
 * as the whole destructured value.
 */
export function namesIn(
  pattern: SyntaxNode,
  keys: ArgumentPath['keys'] = [],
): readonly Pick<Binding, 'id' | 'keys'>[] {
  switch (pattern.type) {
    case 'Identifier':
      return [{ id: pattern, keys }];
    case 'AssignmentPattern':
      return namesIn(pattern.left, keys);
    case 'RestElement':
      return namesIn(pattern.argument, keys);
    case 'Property':
      return namesIn(pattern.value, [...keys, keyOf(pattern)]);
    case 'ObjectPattern':
      return pattern.properties.flatMap((property) => namesIn(property, keys));
    case 'ArrayPattern':
      return pattern.elements.flatMap((item, at) =>
        item ? namesIn(item, [...keys, `${at}`]) : [],
      );
    default:
      return [];
  }
}

/** A node and all nodes in it, in the order of the text. */
export function nodesIn(
  root: SyntaxNode,
  parents?: Map<SyntaxNode, SyntaxNode>,
): readonly SyntaxNode[] {
  const nodes: SyntaxNode[] = [];
  const visit = (node: SyntaxNode): void => {
    nodes.push(node);
    for (const child of childNodes(node)) {
      parents?.set(child, node);
      visit(child);
    }
  };
  visit(root);
  return nodes;
}

/** The nodes directly inside a node, in the order of the text. */
export function childNodes(node: SyntaxNode): readonly SyntaxNode[] {
  return Object.values(node)
    .flat()
    .filter(isNode)
    .sort((left, right) => left.start - right.start);
}

function isNode(value: unknown): value is SyntaxNode {
  return typeof value === 'object' && value !== null && 'type' in value;
}

function isFunction(node: SyntaxNode): node is SyntaxNode & FunctionNode {
  return 'params' in node;
}

/**
 * An expression without its wrapper nodes: the chain node around `a?.b`, and the `(0, …)` that
 * compilers add.
 */
export function unwrap(node: SyntaxNode): SyntaxNode {
  if (node.type === 'ChainExpression') return node.expression;
  return node.type === 'SequenceExpression' ? unwrap(node.expressions.at(-1)!) : node;
}

/** The value of a string literal, or of a template without substitutions. */
export function stringIn(node: SyntaxNode): string | undefined {
  if (node.type === 'Literal') return typeof node.value === 'string' ? node.value : undefined;
  if (node.type !== 'TemplateLiteral' || node.expressions.length > 0) return undefined;
  return node.quasis[0]!.value.cooked ?? undefined;
}

/**
 * The key in `a.key`, `a['key']` or `{ key: value }`. Undefined if it is computed, and for other
 * nodes.
 */
export function keyOf(node: SyntaxNode): string | undefined {
  if (node.type !== 'MemberExpression' && node.type !== 'Property') return undefined;
  const key = node.type === 'Property' ? node.key : node.property;
  if (key.type === 'Literal') return String(key.value);
  return key.type === 'Identifier' && !node.computed ? key.name : stringIn(key);
}

/**
 * Whether an expression is a variable or a member with one of these names. Bundlers number
 * variables: `assign2`.
 */
export function refersTo(node: SyntaxNode, ...names: readonly string[]): boolean {
  const value = unwrap(node);
  if (value.type === 'Identifier') return names.includes(value.name.replace(/\d+$/, ''));
  return value.type === 'MemberExpression' && names.includes(keyOf(value) ?? '');
}

/** Whether a node calls a function or a method with one of these names. */
export function isCallOf(node: SyntaxNode, ...names: readonly string[]): node is CallExpression {
  return node.type === 'CallExpression' && refersTo(node.callee, ...names);
}

/** An expression such as `Math.max` as text. Undefined if it has more than names and dots. */
export function dottedName(node: SyntaxNode): string | undefined {
  const value = unwrap(node);
  if (value.type === 'ThisExpression') return 'this';
  if (value.type === 'Identifier') return value.name;
  if (value.type !== 'MemberExpression') return undefined;
  const object = dottedName(value.object);
  const key = keyOf(value);
  return object === undefined || key === undefined ? undefined : `${object}.${key}`;
}
