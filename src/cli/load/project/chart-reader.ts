import type { SyntaxNode, Tree } from '@lezer/common';
import { parser } from '@lezer/javascript';
import { unnamed } from '../../../engine/statechart/chart.ts';
import type { AuthorNotes } from '../../../check/machine/description.ts';
import type { WrittenFunction } from '../../../check/machine/inline-code.ts';
import type { CommentedChart } from '../../../check/machine/state-comments.ts';
import { commentAbove, docCommentBefore } from './doc-comment.ts';

/** A call of `createMachine` in a source text. */
export interface WrittenMachine {
  /** The line of the word `createMachine`, from 1. */
  readonly line: number;
  /** The name of the variable, function or field that holds the machine. */
  readonly name: string | undefined;
  /** Its id, if that is a constant text. */
  readonly id: string | undefined;
  /** The line of its id or, without one, of its name. */
  readonly idLine: number;
  /** The variable that holds its configuration, if that isn't written into the call. */
  readonly config: string | undefined;
  /**
   * The machine's parts in this source text, by kind and name: `state form.editing`,
   * `transition form.on.send[1]`, `guard isPaid`.
   */
  readonly parts: ReadonlyMap<string, WrittenPart>;
  readonly notes: AuthorNotes;
  /** Its states with their comments. */
  readonly states: CommentedChart;
}

/** A state, a transition, or a named action, guard, actor or delay, as it is written. */
export interface WrittenPart {
  /** The first and the last line of the part's value, from 1. */
  readonly lines: readonly [from: number, to: number];
  readonly text: string;
  /** Its doc comment. For a state, any comment above it. */
  readonly comment: string | undefined;
}

/**
 * Finds the machines that a source text makes. The lab and the generated pages both read charts
 * with this function.
 *
 * It follows variables, spreads, casts, constant keys, and calls of functions in the same text.
 * Parts from other files are left out.
 */
export function writtenMachines(source: string, hasJsx: boolean): readonly WrittenMachine[] {
  const file = new SourceFile(source, hasJsx);
  return file.calls.map((call) => file.machineAt(call));
}

/**
 * The body of the function around a position of a source text, without comments.
 *
 * @param position - The index of a character.
 */
export function writtenBody(
  source: string,
  hasJsx: boolean,
  position: number,
): WrittenFunction | undefined {
  const tree = trees.getOrInsertComputed(source, () => syntaxOf(source, hasJsx));
  let node: SyntaxNode | null = tree.resolveInner(position, 1);
  while (node !== null && !isFunction(node)) node = node.parent;
  if (node === null) return undefined;
  const body = innermost(syntaxChildren(node).at(-1)!);
  const text = withoutComments(source, body).replaceAll(/\s*\n\s*/g, '\n');
  // Only a plain expression may be joined into one line. Statements and template literals may need
  // their line breaks.
  const isExpression = body.name !== 'Block' && !(text.includes('\n') && /`|=> \{/.test(text));
  return { text: isExpression ? joinLines(text) : text, isExpression };
}

const trees = new Map<string, Tree>();

/** The syntax tree of a text in TypeScript. */
export function syntaxOf(source: string, hasJsx: boolean): Tree {
  // `npm run build` puts the parser into this module, so that it is no dependency of the package.
  return parser.configure({ dialect: hasJsx ? 'ts jsx' : 'ts' }).parse(source);
}

type Member = readonly [key: string, value: SyntaxNode, property: SyntaxNode];

/** A variable, a parameter or a function. */
interface Definition {
  readonly name: string;
  readonly scope: SyntaxNode;
  /** The value of the definition. Undefined if the source text doesn't show it. */
  readonly value: SyntaxNode | undefined;
  readonly isRest?: boolean;
}

class SourceFile {
  readonly calls: SyntaxNode[] = [];
  readonly #source: string;
  readonly #definitions: Definition[] = [];
  /**
   * For each function whose calls were followed, by its position in the source: whether any of
   * these calls has arguments.
   */
  readonly #hasArguments = new Map<number, boolean>();

  constructor(source: string, hasJsx: boolean) {
    this.#source = source;
    syntaxOf(source, hasJsx).iterate({
      enter: ({ name, node }) => {
        const isCall = name === 'CallExpression' && /\bcreateMachine$/.test(this.#callee(node));
        if (isCall) this.calls.push(node);
        if (name === 'VariableDefinition')
          this.#definitions.push(definitionOf(node, this.#text(node)));
      },
    });
  }

  machineAt(call: SyntaxNode): WrittenMachine {
    const [config, more] = argumentsOf(call);
    const owner = ownerOf(call);
    const name = owner?.getChild('VariableDefinition') ?? owner?.getChild('PropertyDefinition');
    const statement = owner?.parent?.name === 'ExportDeclaration' ? owner.parent : owner;
    const id = this.#member(config, 'id');
    const states = this.#states(config, '');
    const setup = call.firstChild?.name === 'MemberExpression' ? call.firstChild.firstChild : null;
    const parts = new Map([
      ...states.flatMap(([path, state]) => this.#partsOfState(path, state)),
      ...[setup, more].flatMap((holder) => this.#implementations(holder)),
    ]);
    const comments = [...parts].flatMap(([part, { comment }]) =>
      comment ? [[part, comment] as const] : [],
    );
    const stateComments = [...parts].flatMap(([part, { comment = '' }]) =>
      part.startsWith('state ') ? [[part.slice('state '.length), comment] as const] : [],
    );
    const each = <Value>(key: string, read: (value: SyntaxNode) => Value) =>
      new Map(
        states.flatMap(([path, state]) => {
          const value = this.#member(state, key);
          return value === undefined ? [] : [[path, read(value)] as const];
        }),
      );
    return {
      line: this.#lineAt(call.firstChild!.to),
      name: name && !keysOfXState.includes(this.#text(name)) ? this.#text(name) : undefined,
      id: id && this.#constant(id),
      idLine: this.#lineAt((id ?? name ?? call).from),
      config: config?.name === 'VariableName' ? this.#text(config) : undefined,
      parts,
      states: {
        id: id === undefined ? unnamed : this.#constant(id),
        isOpaque: [config, this.#member(config, 'states') ?? config].some((part) =>
          this.#isOpaque(part),
        ),
        comments: Object.fromEntries(stateComments),
      },
      notes: {
        about: statement && docCommentBefore(this.#source, statement.from),
        comments: Object.fromEntries(comments),
        delays: each('after', (value) => this.#delays(value)),
        invoked: each('invoke', (value) => this.#invoked(value)),
      },
    };
  }

  /**
   * A state and all states in it, by path.
   *
   * @param around - Where the states around it begin. A function that makes states may call itself.
   */
  #states(
    node: SyntaxNode | undefined,
    path: string,
    around: readonly number[] = [],
  ): readonly (readonly [string, SyntaxNode])[] {
    const state = this.#resolved(node);
    if (state === undefined || around.includes(state.from)) return [];
    const inner = this.#members(this.#member(state, 'states')).flatMap(([name, one]) =>
      this.#states(one, path === '' ? name : `${path}.${name}`, [...around, state.from]),
    );
    return [[path, state], ...inner];
  }

  /** The child states and the transitions of a state. */
  #partsOfState(path: string, state: SyntaxNode): readonly (readonly [string, WrittenPart])[] {
    const prefix = path === '' ? '' : `${path}.`;
    return this.#members(state).flatMap((member) => {
      const [key, value] = member;
      if (key === 'always' || key === 'onDone') return this.#transitions(prefix, member);
      if (key === 'states') return this.#parts(`state ${prefix}`, value, true);
      if (key !== 'on' && key !== 'after' && key !== 'invoke') return [];
      return this.#members(value)
        .filter(([name]) => key !== 'invoke' || name.startsWith('on'))
        .flatMap((inner) => this.#transitions(`${prefix}${key}.`, inner));
    });
  }

  /**
   * Names the alternative transitions of one event by their index. A comment on the event's key
   * belongs to the first transition.
   */
  #transitions(prefix: string, [key, value, property]: Member) {
    const all = this.#items(value);
    // After a spread from another file, the indices of the remaining transitions are unknown.
    const known = all.includes(undefined) ? all.slice(0, all.indexOf(undefined)) : all;
    return (known.length === 0 ? [value] : known).map((choice, at) => {
      const name = `transition ${prefix}${key}${all.length > 1 ? `[${at}]` : ''}`;
      return [name, this.#part(choice!, at === 0 ? [choice!, property] : [choice!])] as const;
    });
  }

  #implementations(holder: SyntaxNode | null | undefined) {
    return ['action', 'guard', 'actor', 'delay'].flatMap((kind) =>
      this.#parts(`${kind} `, this.#member(holder ?? undefined, `${kind}s`)),
    );
  }

  #parts(prefix: string, object: SyntaxNode | undefined, takesAnyComment = false) {
    return this.#members(object).map(([key, value, property]) => {
      const part = this.#part(value, [property]);
      const plain = takesAnyComment ? commentAbove(this.#source, property) : undefined;
      return [prefix + key, { ...part, comment: part.comment ?? plain }] as const;
    });
  }

  /** @param commented - The nodes before which its comment may stand. */
  #part(value: SyntaxNode, commented: readonly SyntaxNode[]): WrittenPart {
    return {
      lines: [this.#lineAt(value.from), this.#lineAt(value.to)],
      text: this.#text(value),
      comment: commented.map(({ from }) => docCommentBefore(this.#source, from)).find(Boolean),
    };
  }

  /** Whether an object may have members that the source text doesn't show. */
  #isOpaque(node: SyntaxNode | undefined): boolean {
    const object = this.#resolved(node);
    if (object?.name !== 'ObjectExpression') return true;
    return object
      .getChildren('Property')
      .map(syntaxChildren)
      .some(
        ([first, value]) =>
          first?.name === 'Spread' && this.#resolved(value)?.name !== 'ObjectExpression',
      );
  }

  #delays(after: SyntaxNode): readonly string[] {
    const others = after.getChildren('Property').flatMap((property) => {
      const [first, expression] = syntaxChildren(property);
      if (first?.name === 'Spread') return ['...'];
      return first?.name === '[' ? [`[${this.#text(expression!).replaceAll(/\s+/g, ' ')}]`] : [];
    });
    const plain = this.#members(after).filter(
      ([, , property]) => property.firstChild?.name !== '[',
    );
    return [...plain.map(([key]) => key), ...others];
  }

  #invoked(invoke: SyntaxNode): readonly (string | undefined)[] {
    const actors = this.#items(invoke);
    if (actors.includes(undefined)) return [];
    return actors.map((actor) => {
      const source = this.#member(actor, 'src');
      const text = source === undefined ? '' : this.#text(source);
      return /^[\w$.]+$/.test(text) ? text.split('.').at(-1) : undefined;
    });
  }

  #member(object: SyntaxNode | undefined, key: string): SyntaxNode | undefined {
    return this.#members(object).find(([own]) => own === key)?.[1];
  }

  /**
   * The members of an object, with what is spread into it. Of two with the same key, the later one
   * counts.
   */
  #members(node: SyntaxNode | undefined, around: readonly number[] = []): readonly Member[] {
    const object = this.#resolved(node);
    if (object?.name !== 'ObjectExpression' || around.includes(object.from)) return [];
    const members = object.getChildren('Property').flatMap((property): readonly Member[] => {
      const parts = syntaxChildren(property);
      const [first, second] = parts;
      const value = parts.at(-1);
      if (first === undefined || value === undefined) return [];
      if (first.name === 'Spread') return this.#members(value, [...around, object.from]);
      const key = first.name === '[' ? this.#constant(second) : this.#literal(first);
      return key === undefined ? [] : [[key, value, property]];
    });
    return [...new Map(members.map((member) => [member[0], member])).values()];
  }

  /**
   * The items of a list, or else the value itself. Undefined stands for a spread that can't be
   * followed.
   */
  #items(node: SyntaxNode, around: readonly number[] = []): readonly (SyntaxNode | undefined)[] {
    // The rest parameter of a function that is called without arguments is empty.
    const { scope, isRest = false } = this.#definition(node) ?? {};
    if (isRest && this.#hasArguments.get(scope!.from) === false) return [];
    const list = this.#resolved(node);
    if (list?.name !== 'ArrayExpression' || around.includes(list.from)) {
      return around.length === 0 ? [node] : [undefined];
    }
    return list
      .getChildren('Expression')
      .flatMap((item) =>
        item.prevSibling?.name === 'Spread' ? this.#items(item, [...around, list.from]) : [item],
      );
  }

  /** The text or number that an expression always has. */
  #constant(node: SyntaxNode | undefined): string | undefined {
    const value = this.#resolved(node);
    return value?.name === 'String' || value?.name === 'Number' ? this.#literal(value) : undefined;
  }

  #literal(node: SyntaxNode): string {
    const text = this.#text(node);
    if (node.name === 'Number') return String(Number(text.replaceAll('_', '')));
    return text.replace(/^(['"])(.*)\1$/s, '$2');
  }

  /** Follows an expression to the place where its value is written. */
  #resolved(start: SyntaxNode | undefined): SyntaxNode | undefined {
    let node = start;
    for (let depth = 0; node !== undefined && depth < depthMax; depth += 1) {
      const inner = this.#inside(node);
      if (inner === node) return node;
      node = inner;
    }
    return undefined;
  }

  /** One step toward the value of an expression. The node itself if it is that value. */
  #inside(node: SyntaxNode): SyntaxNode | undefined {
    const [first, second] = syntaxChildren(node);
    switch (node.name) {
      case 'VariableName':
      case 'PropertyDefinition':
        return this.#definition(node)?.value;
      case 'ParenthesizedExpression':
        return second;
      case 'BinaryExpression':
        return second && ['as', 'satisfies', '??'].includes(this.#text(second)) ? first : undefined;
      case 'CallExpression': {
        if (/\b(?:setup|createStateConfig)$/.test(this.#callee(node))) return argumentsOf(node)[0];
        const called = first?.name === 'VariableName' ? this.#definition(first)?.value : undefined;
        // A function from elsewhere, such as `Object.freeze`, most likely keeps the parts of the
        // object that it gets.
        if (called === undefined || !isFunction(called))
          return argumentsOf(node).find(({ name }) => name === 'ObjectExpression');
        const had = this.#hasArguments.get(called.from) ?? false;
        this.#hasArguments.set(called.from, had || argumentsOf(node).length > 0);
        return resultOf(called);
      }
      default:
        return node;
    }
  }

  /** The innermost definition of a name. */
  #definition(use: SyntaxNode): Definition | undefined {
    const used = this.#text(use);
    return this.#definitions
      .filter(({ name, scope }) => name === used && scope.from <= use.from && use.to <= scope.to)
      .sort((one, other) => other.scope.from - one.scope.from)[0];
  }

  #callee({ firstChild }: SyntaxNode): string {
    return firstChild === null
      ? ''
      : this.#text(firstChild)
          .replace(/<[^]*>$/, '')
          .slice(-40);
  }

  #lineAt(position: number): number {
    return this.#source.slice(0, position).split('\n').length;
  }

  #text({ from, to }: SyntaxNode): string {
    return this.#source.slice(from, to);
  }
}

function definitionOf(variable: SyntaxNode, name: string): Definition {
  const parent = variable.parent!;
  let scope = parent.name === 'FunctionDeclaration' ? parent.parent! : parent;
  while (scope.parent !== null && scope.name !== 'Block' && !isFunction(scope))
    scope = scope.parent;
  if (parent.name === 'FunctionDeclaration') return { name, scope, value: parent };
  const [next, value] = syntaxChildren(parent).filter(
    ({ from, name }) => from >= variable.to && name !== 'TypeAnnotation',
  );
  const isRest = parent.name === 'ParamList' && variable.prevSibling?.name === 'Spread';
  const hasValue = parent.name === 'VariableDeclaration' && next?.name === 'Equals';
  return { name, scope, value: hasValue ? value : undefined, isRest };
}

function isFunction(node: SyntaxNode): boolean {
  return node.getChild('ParamList') !== null;
}

/** The expression that a function returns at its end. */
function resultOf(code: SyntaxNode): SyntaxNode | undefined {
  const body = syntaxChildren(code).at(-1)!;
  if (body.name !== 'Block') return body;
  return body.getChild('ReturnStatement')?.getChild('Expression') ?? undefined;
}

/** The only expression in a body, or else the body. */
function innermost(body: SyntaxNode): SyntaxNode {
  const wrappers = ['Block', 'ReturnStatement', 'ExpressionStatement', 'ParenthesizedExpression'];
  let node = body;
  while (wrappers.includes(node.name)) {
    const [only, other] = syntaxChildren(node).filter(
      ({ name }) => !/^(?:[{}();]|return)$/.test(name),
    );
    if (only === undefined || other !== undefined) return body;
    node = only;
  }
  return node.type.is('Expression') ? node : body;
}

function withoutComments(source: string, node: SyntaxNode): string {
  let text = '';
  let from = node.from;
  node.cursor().iterate((part) => {
    if (!part.name.endsWith('Comment')) return;
    text += source.slice(from, part.from);
    from = part.to;
  });
  return text + source.slice(from, node.to);
}

function joinLines(expression: string): string {
  return expression
    .replaceAll(/(?<=[([])\n|,?\n(?=[)\]])|\n(?=\??\.[^.])/g, '')
    .replaceAll(/,\n(?=\})|\n/g, ' ');
}

/**
 * The maximum number of references to follow, because variables may refer to each other in a cycle.
 */
const depthMax = 50;

/** A machine that is written under one of these keys is not named after it. */
const keysOfXState = ['src', 'entry', 'exit', 'actions'];

/** The children of a node, without comments. */
function syntaxChildren(node: SyntaxNode): readonly SyntaxNode[] {
  const parts: SyntaxNode[] = [];
  for (let part = node.firstChild; part !== null; part = part.nextSibling) {
    if (!part.name.endsWith('Comment')) parts.push(part);
  }
  return parts;
}

function argumentsOf(call: SyntaxNode): readonly SyntaxNode[] {
  return call.getChild('ArgList')?.getChildren('Expression') ?? [];
}

/** The nearest declaration or property around a node. */
function ownerOf(node: SyntaxNode): SyntaxNode | undefined {
  for (let around = node.parent; around !== null; around = around.parent) {
    if (around.name === 'Property' || around.name.endsWith('Declaration')) return around;
  }
  return undefined;
}
