/**
 * Rewrites the source text of a user's function, so that each operation that can look at a value,
 * such as `a < b`, calls a method of `Operators`, which can handle unknown times and counters. All
 * other code only moves values around, and runs as it was written.
 */
import {
  childNodes,
  keyOf,
  type ParsedFunction,
  type SyntaxNode,
} from '../../../engine/functions/function-source.ts';
import { memoize } from '../../../base/maps.ts';
import type { CodeSite } from '../cases.ts';
import type { Operators } from './operators.ts';

/**
 * A comment that marks each function and class in rewritten code, so that none is rewritten twice.
 */
export const rewrittenMark = `/*${'reports'.toUpperCase()}*/`;

/**
 * The names by which rewritten code refers to the `Operators`, the `Instrumenter` and the list of
 * source positions for error messages. They are unusual letters, so that they don't clash with the
 * user's names.
 */
export const addedNames = ['ℴ', 'ℛ', 'ℒ'] as const;
const [operators, instrumenter, sites] = addedNames;

/**
 * The name of a temporary variable in rewritten code, for a value that is needed twice. One
 * variable is enough, because no other code runs between the two uses.
 */
export const heldName = 'ℋ';

/**
 * The source text of a function after it was rewritten to handle unknown times and counters, with
 * all that is needed to compile that text.
 */
export interface Rewritten {
  /** The rewritten function, as an expression. */
  readonly text: string;
  readonly sites: readonly CodeSite[];
  /** The names of the outer variables that the function may use. */
  readonly names: readonly string[];
  /**
   * The name by which the function refers to itself, if it does. The rewritten function gets that
   * name as one more outer variable.
   */
  readonly ownName: string | undefined;
  /**
   * Whether the function would silently behave differently outside strict mode. Rewritten functions
   * always run in strict mode.
   */
  readonly needsStrictMode: boolean;
}

/**
 * Rewrites the source text of a function or a class, so that its operators and calls can handle
 * placeholders for unknown times and counters.
 */
export const rewrite = memoize((parsed: ParsedFunction): Rewritten => {
  const writer = new Rewriter(parsed);
  const { root } = parsed;
  // The syntax node of a method begins at its parameters, so the keyword `function` has to be
  // added.
  const isMethod = root.type === 'FunctionExpression' && parsed.textOf(root).startsWith('(');
  const start = isMethod ? `${root.async ? 'async ' : ''}function${root.generator ? '*' : ''}` : '';
  const free = parsed.variables.filter((one) => parsed.isFree(one) && one.name !== 'arguments');
  return {
    text: start + writer.write(root),
    sites: writer.sites,
    names: [...new Set(free.map(({ name }) => name))],
    ownName: ownNameOf(parsed),
    needsStrictMode: parsed.nodes.some((node) => dependsOnMode(parsed, node)),
  };
});

/**
 * The name by which a function refers to itself, if it does. `isFree` misses that name, because the
 * text of a function declaration parses as an expression, in which the name is a variable of its
 * own.
 */
function ownNameOf(parsed: ParsedFunction): string | undefined {
  const id = parsed.root.type === 'FunctionExpression' ? parsed.root.id : undefined;
  const isUsed =
    id && parsed.variables.some((one) => one !== id && parsed.bindingOf(one)?.id === id);
  return isUsed ? id.name : undefined;
}

/**
 * Whether a node means something else outside strict mode. There, a function in a block is visible
 * after that block, and `arguments` follows the parameters. The value of `this` is tested when the
 * code runs. All other differences are errors in strict mode.
 * Source: ECMAScript, annex C.
 */
function dependsOnMode(parsed: ParsedFunction, node: SyntaxNode): boolean {
  const isArguments = node.type === 'Identifier' && node.name === 'arguments';
  if (!isArguments && node.type !== 'FunctionDeclaration') return false;
  const around = parsed.ancestorsOf(node);
  if (around.some(({ type }) => type === 'ClassBody')) return false;
  return isArguments || around[0]!.type !== 'BlockStatement' || !('params' in around[1]!);
}

type NodeOf<Type> = Extract<SyntaxNode, { readonly type: Type }>;
type Rules = { readonly [Type in SyntaxNode['type']]?: (node: NodeOf<Type>) => string };

class Rewriter {
  readonly sites: CodeSite[] = [];
  readonly #parsed: ParsedFunction;

  constructor(parsed: ParsedFunction) {
    this.#parsed = parsed;
  }

  write(node: SyntaxNode): string {
    const rule = this.#rules[node.type] as ((node: SyntaxNode) => string) | undefined;
    return rule === undefined ? this.#copy(node) : rule(node);
  }

  readonly #rules: Rules = {
    BinaryExpression: (node) =>
      node.left.type === 'PrivateIdentifier'
        ? this.#refusal(node)
        : this.#call(
            'binary',
            node,
            this.#value(node.left),
            `"${node.operator}"`,
            this.#value(node.right),
          ),
    LogicalExpression: (node) =>
      this.#logical(node, node.operator, this.#value(node.left), this.#value(node.right)),
    UnaryExpression: (node) => this.#unary(node),
    UpdateExpression: (node) => {
      const [first, again] = this.#place(node.argument);
      const update = `${first} = ${this.#call('increment', node, again, node.operator === '++' ? '1' : '-1')}`;
      return enclosed(node.prefix ? update : `${update}, ${operators}.beforeIncrement`);
    },
    AssignmentExpression: (node) => {
      const [first, again] = this.#place(node.left);
      const right = this.#value(node.right);
      const operator = node.operator.slice(0, -1);
      if (operator === '') return enclosed(`${first} = ${right}`);
      if (!['&&', '||', '??'].includes(operator))
        return enclosed(`${first} = ${this.#call('binary', node, again, `"${operator}"`, right)}`);
      return this.#logical(node, operator, first, `(${again} = ${right})`);
    },
    ChainExpression: (node) => {
      const absences: string[] = [];
      const rest = this.#link(node.expression, absences);
      return enclosed(`${absences.join(' || ')} ? void 0 : ${rest}`);
    },
    MemberExpression: (node) => enclosed(this.#link(node, [])),
    CallExpression: (node) =>
      node.callee.type === 'Super' ? this.#copy(node) : this.#link(node, []),
    NewExpression: (node) =>
      ` ${instrumenter}.construct(${this.#value(node.callee)}, [${this.#list(node.arguments)}], ${this.#site(node)})`,
    SwitchStatement: (node) =>
      `{ const ℳ = ${this.#value(node.discriminant)}; switch (true) { ${node.cases.map((one) => this.write(one)).join('\n')} } }`,
    Property: (node) => this.#property(node),
    ThisExpression: (node) =>
      ` ${instrumenter}.receiver(${this.#ofOwnCall(node)}, ${this.#site(node)})`,
    Identifier: (node) => (node.name === 'arguments' ? this.#ofOwnCall(node) : node.name),
    TaggedTemplateExpression: (node) => this.#refusal(node),
    ImportExpression: (node) => this.#refusal(node),
    MetaProperty: (node) => this.#refusal(node),
  };

  /**
   * The source text of a syntax node that needs no change itself, with each of its children
   * rewritten.
   */
  #copy(node: SyntaxNode): string {
    let text = '';
    let start = node.start;
    for (const child of childNodes(node)) {
      text += this.#parsed.textOf({ start, end: child.start }) + this.#part(node, child);
      start = child.end;
    }
    return text + this.#parsed.textOf({ start, end: node.end });
  }

  /**
   * Rewrites a child of a syntax node according to how the node uses the child: as a condition, as
   * the target of an assignment, or as a value to convert.
   */
  #part(node: SyntaxNode, child: SyntaxNode): string {
    const is = (field: string) => Reflect.get(node, field) === child;
    if (is('test')) {
      if (node.type === 'SwitchCase')
        return this.#call('binary', child, 'ℳ', '"==="', this.#value(child));
      return this.#call('isTruthy', child, this.#value(child));
    }
    if (is('id') && node === this.#parsed.root && node.type === 'FunctionExpression') return '';
    if (is('block') || (is('body') && node.type === 'CatchClause'))
      return `{ try ${this.write(child)} catch (ℰ) { throw ${this.#call('catchable', node, 'ℰ')}; } }`;
    if (is('key')) return this.#ownKey(node as NodeOf<'Property'>);
    if (is('left') || node.type === 'ArrayPattern' || node.type === 'RestElement')
      return this.#place(child)[0];
    if (is('superClass')) return this.#baseClass(node, child);
    if (is('body') && ('params' in node || 'superClass' in node))
      return rewrittenMark + this.write(child);
    if (isTakenApart(node, child)) return this.#call('whole', child, this.#value(child));
    if (node.type === 'TemplateLiteral' && child.type !== 'TemplateElement')
      return this.#call('text', child, this.#value(child));
    return this.write(child);
  }

  /**
   * Rewrites the expression after `extends`. For the outermost class, the new code takes the base
   * class from the original class instead of evaluating the expression. Variables that only that
   * expression uses are gone once the class is defined.
   */
  #baseClass(node: SyntaxNode, base: SyntaxNode): string {
    const site = this.#site(base);
    const value =
      node === this.#parsed.root ? `${instrumenter}.parentOf(${site}.code)` : this.#value(base);
    return ` ${instrumenter}.baseClass(${value}, ${site})`;
  }

  /**
   * Rewrites the key of a field or a method in an object literal or a class. For a computed key,
   * the new code verifies that the key contains no unknown time or counter.
   */
  #ownKey(node: NodeOf<'Property'>): string {
    const { key, value, computed } = node;
    const parsed = this.#parsed;
    if (!computed) return parsed.textOf(key);
    const isOfRoot =
      parsed.root.type === 'ClassExpression' && parsed.parentOf(node) === parsed.root.body;
    if (isOfRoot && !/^Symbol\.\w+$/.test(parsed.textOf(key))) return this.#refusal(key);
    return this.#call(
      (value as SyntaxNode | null)?.type === 'FunctionExpression' ? 'methodKey' : 'key',
      key,
      this.#value(key),
    );
  }

  #property(node: NodeOf<'Property'>): string {
    const { key, value, computed, shorthand } = node;
    const name = keyOf(node);
    if (this.#parsed.parentOf(node)!.type !== 'ObjectPattern') {
      if (name === '__proto__') return `...${this.#refusal(node)}`;
      return shorthand ? this.#parsed.textOf(node) : this.#copy(node);
    }
    const written = computed ? this.#value(key) : JSON.stringify(name);
    const mayReadText = computed || /^(?:length|\d+)$/.test(name!);
    return `${mayReadText ? `[${this.#call('patternKey', node, written)}]` : written}: ${this.#place(value)[0]}`;
  }

  #unary(node: NodeOf<'UnaryExpression'>): string {
    const { operator, argument } = node;
    if (operator === 'typeof' || operator === 'void') return this.#copy(node);
    if (operator !== 'delete')
      return this.#call('unary', node, `"${operator}"`, this.#value(argument));
    if (argument.type !== 'MemberExpression') return this.#refusal(node);
    return this.#call('remove', node, this.#value(argument.object), this.#key(argument));
  }

  #logical(node: SyntaxNode, operator: string, left: string, right: string): string {
    if (operator === '??') return enclosed(`${left} ?? ${right}`);
    const tested = `${operators}.tested`;
    const [ifTrue, ifFalse] = operator === '&&' ? [right, tested] : [tested, right];
    return enclosed(`${this.#call('isTruthy', node, left)} ? ${ifTrue} : ${ifFalse}`);
  }

  /**
   * Rewrites the target of an assignment. `first` evaluates the target's object and key, and
   * `again` refers to the same target without evaluating them twice, as `+=` needs.
   */
  #place(node: SyntaxNode): readonly [first: string, again: string] {
    if (node.type === 'Identifier' && this.#parsed.isFree(node))
      return [`${this.#call('changeOutside', node)}.value`, node.name];
    if (node.type !== 'MemberExpression') {
      const text = this.write(node);
      return [text, text];
    }
    const [holder, key] =
      node.property.type === 'PrivateIdentifier'
        ? [this.#value(node.object), `#${node.property.name}`]
        : [this.#call('place', node, this.#value(node.object), this.#key(node)), 'value'];
    return [`(${heldName} = ${holder}).${key}`, `${heldName}.${key}`];
  }

  /**
   * Rewrites a chain of member accesses and calls, such as `a.b?.c()`, up to and including `node`.
   *
   * @param absences - Collects the tests at which `?.` ends the chain.
   */
  #link(node: SyntaxNode, absences: string[]): string {
    const present = (text: string, isOptional: boolean) => {
      if (isOptional) absences.push(`(${heldName} = ${text}) == null`);
      return isOptional ? heldName : text;
    };
    const objectOf = ({ object, optional }: NodeOf<'MemberExpression'>) =>
      present(this.#link(object, absences), optional);
    if (node.type === 'Super') return 'super';
    if (node.type === 'MemberExpression') return this.#member(node, objectOf(node));
    if (node.type !== 'CallExpression') return this.#value(node);
    const { callee } = node;
    // In `(a?.b)()`, the parentheses end the optional chain, and yet `a` is `this`. That form isn't
    // supported.
    if (callee.type === 'ChainExpression') return this.#refusal(node);
    const isMember = callee.type === 'MemberExpression';
    const selfAndCode =
      isMember && callee.object.type !== 'Super'
        ? `${heldName} = ${objectOf(callee)}, ${this.#member(callee, heldName)}`
        : `${isMember ? 'this' : 'void 0'}, ${this.#link(callee, absences)}`;
    const bound = ` ${instrumenter}.callee(${selfAndCode}, ${this.#site(node)})`;
    return `${present(bound, node.optional)}(${this.#list(node.arguments)})`;
  }

  #member(node: NodeOf<'MemberExpression'>, object: string): string {
    if (node.computed || keyOf(node) === 'length')
      return this.#call('member', node, object, this.#key(node));
    return `${object}.${this.#parsed.textOf(node.property)}`;
  }

  #key(node: NodeOf<'MemberExpression'>): string {
    return node.computed ? this.#value(node.property) : JSON.stringify(keyOf(node));
  }

  /**
   * Rewrites `this` or `arguments`. They are unsupported in an arrow function that takes them from
   * the code around it, because the rewritten function is compiled without that code.
   */
  #ofOwnCall(node: SyntaxNode): string {
    const owners = ['FunctionExpression', 'FunctionDeclaration', 'ClassBody'];
    const isOwn = this.#parsed.ancestorsOf(node).some(({ type }) => owners.includes(type));
    return isOwn ? this.#parsed.textOf(node) : this.#refusal(node);
  }

  #value(node: SyntaxNode): string {
    return `(${this.write(node)})`;
  }

  #list(nodes: readonly SyntaxNode[]): string {
    return nodes
      .map((one) => (one.type === 'SpreadElement' ? this.write(one) : this.#value(one)))
      .join();
  }

  #refusal(node: SyntaxNode): string {
    return this.#call('unknownSyntax', node);
  }

  /**
   * The source text for a call of a method of `Operators`. An extra last argument notes which
   * expression of the user is running, for error messages. It comes last so that the operands can't
   * overwrite that note.
   */
  #call(method: keyof Operators, node: SyntaxNode, ...operands: readonly string[]): string {
    return ` ${operators}.${method}(${[...operands, `${operators}.terms.site = ${this.#site(node)}`].join()})`;
  }

  #site(node: SyntaxNode): string {
    const site = { text: this.#parsed.textOf(node), offset: node.start - this.#parsed.root.start };
    return `${sites}[${this.sites.push(site) - 1}]`;
  }
}

/**
 * Whether a syntax node reads all keys or items of its child, as a spread, a destructuring or
 * `for…in` does.
 */
function isTakenApart(node: SyntaxNode, child: SyntaxNode): boolean {
  if (node.type === 'VariableDeclarator')
    return node.id.type === 'ObjectPattern' && node.init === child;
  return node.type === 'SpreadElement' || (node.type === 'ForInStatement' && node.right === child);
}

/**
 * Wraps an expression in a call instead of parentheses. In code without semicolons, a statement
 * that began with a parenthesis would continue the line before it.
 */
function enclosed(expression: string): string {
  return ` ${operators}.same((${expression}))`;
}
