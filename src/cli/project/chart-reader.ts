import type { SyntaxNode } from '@lezer/common';
import type { AuthorNotes } from '../../machine/description.ts';
import { syntaxOf } from '../lab/chart-source.ts';
import { docCommentBefore } from './doc-comment.ts';

/** A call of `createMachine` in a source text. */
export interface WrittenMachine {
  /** The line of the word `createMachine`, from 1. */
  readonly line: number;
  /** The name of the variable, function or field that it belongs to. */
  readonly name: string | undefined;
  /** Its id, if that is written as a text. */
  readonly id: string | undefined;
  /** The variable that holds its configuration, if that isn't written into the call. */
  readonly config: string | undefined;
  readonly notes: AuthorNotes;
}

type Member = readonly [key: string, value: SyntaxNode, property: SyntaxNode];

/** Finds the machines that a source text makes, with their doc comments. */
export function writtenMachines(source: string, hasJsx: boolean): readonly WrittenMachine[] {
  const file = new SourceFile(source, hasJsx);
  return file.calls.map((call) => file.machineAt(call));
}

class SourceFile {
  readonly calls: SyntaxNode[] = [];
  readonly #source: string;
  /** The values of variables, by name. Null for a name that is defined twice. */
  readonly #definitions = new Map<string, SyntaxNode | null>();

  constructor(source: string, hasJsx: boolean) {
    this.#source = source;
    syntaxOf(source, hasJsx).iterate({
      enter: ({ name, node }) => {
        const isCall = name === 'CallExpression' && /\bcreateMachine$/.test(this.#callee(node));
        if (isCall) this.calls.push(node);
        if (name !== 'VariableDefinition') return;
        const key = this.#text(node);
        const value = syntaxChildren(node.parent!).findLast((part) => part.name !== ';');
        const isDeclared = node.parent!.name.endsWith('Declaration') && value !== undefined;
        if (isDeclared) this.#definitions.set(key, this.#definitions.has(key) ? null : value);
      },
    });
  }

  machineAt(call: SyntaxNode): WrittenMachine {
    const [first] = argumentsOf(call);
    const owner = ownerOf(call);
    const name = owner?.getChild('VariableDefinition') ?? owner?.getChild('PropertyDefinition');
    const [, id] = this.#members(first).find(([key]) => key === 'id') ?? [];
    const statement = owner?.parent?.name === 'ExportDeclaration' ? owner.parent : owner;
    return {
      line: this.#source.slice(0, call.firstChild!.to).split('\n').length,
      name: name && !keysOfXState.includes(this.#text(name)) ? this.#text(name) : undefined,
      id: id?.name === 'String' ? unquoted(this.#text(id)) : undefined,
      config: first?.name === 'VariableName' ? this.#text(first) : undefined,
      notes: { about: statement && this.#comment(statement), ...this.#notesIn(call) },
    };
  }

  #notesIn(call: SyntaxNode): AuthorNotes {
    const [config, more] = argumentsOf(call).map((one) => this.#members(one));
    const holder = call.firstChild?.name === 'MemberExpression' ? call.firstChild.firstChild : null;
    const setup = holder === null ? [] : this.#members(holder);
    const comments = new Map<string, string>();
    const note = (part: string, node: SyntaxNode) => {
      const comment = this.#comment(node);
      if (comment !== undefined) comments.set(part, comment);
    };
    this.#noteState(config ?? [], '', note);
    for (const [section, value] of [...setup, ...(more ?? [])]) {
      if (!['actions', 'guards', 'actors', 'delays'].includes(section)) continue;
      for (const [name, , property] of this.#members(value))
        note(`${section.slice(0, -1)} ${name}`, property);
    }
    const states = this.#states(config ?? [], '');
    const each = <Value>(key: string, read: (value: SyntaxNode) => Value) =>
      new Map(
        states.flatMap(([path, members]) =>
          members.flatMap(([own, value]) => (own === key ? [[path, read(value)] as const] : [])),
        ),
      );
    return {
      comments: Object.fromEntries(comments),
      delays: each('after', (value) => this.#delays(value)),
      invoked: each('invoke', (value) => this.#invoked(value)),
    };
  }

  /** A state and all states in it, by path. */
  #states(
    members: readonly Member[],
    path: string,
  ): readonly (readonly [string, readonly Member[]])[] {
    const inner = members.flatMap(([key, value]) => (key === 'states' ? this.#members(value) : []));
    return [
      [path, members],
      ...inner.flatMap(([name, state]) =>
        this.#states(this.#members(state), path === '' ? name : `${path}.${name}`),
      ),
    ];
  }

  #delays(after: SyntaxNode): readonly string[] {
    const others = after.getChildren('Property').flatMap((property) => {
      const [first, expression] = syntaxChildren(property);
      if (first?.name === 'Spread') return ['...'];
      return first?.name === '[' ? [`[${this.#text(expression!).replaceAll(/\s+/g, ' ')}]`] : [];
    });
    return [...this.#members(after).map(([key]) => key), ...others];
  }

  #invoked(invoke: SyntaxNode): readonly (string | undefined)[] {
    if (invoke.getChild('Spread') !== null) return [];
    const all = invoke.name === 'ArrayExpression' ? invoke.getChildren('Expression') : [invoke];
    return all.map((actor) => {
      const [, source] = this.#members(actor).find(([key]) => key === 'src') ?? [];
      const text = source === undefined ? '' : this.#text(source);
      return /^[\w$.]+$/.test(text) ? text.split('.').at(-1) : undefined;
    });
  }

  /** @param prefix - The path of the state, with a dot at the end. */
  #noteState(
    members: readonly Member[],
    prefix: string,
    note: (part: string, node: SyntaxNode) => void,
  ): void {
    const noteTransitions = (place: string, [key, value, property]: Member) => {
      const choices = value.name === 'ArrayExpression' ? value.getChildren('Expression') : [];
      const name = `transition ${prefix}${place}${key}`;
      note(choices.length > 1 ? `${name}[0]` : name, property);
      if (value.getChild('Spread') !== null) return;
      for (const [at, choice] of choices.entries())
        note(choices.length > 1 ? `${name}[${at}]` : name, choice);
    };
    for (const member of members) {
      const [key, value] = member;
      if (key === 'always' || key === 'onDone') noteTransitions('', member);
      if (key === 'on' || key === 'after' || key === 'invoke') {
        for (const inner of this.#members(value)) noteTransitions(`${key}.`, inner);
      }
      for (const [name, state, property] of key === 'states' ? this.#members(value) : []) {
        note(`state ${prefix}${name}`, property);
        this.#noteState(this.#members(state), `${prefix}${name}.`, note);
      }
    }
  }

  /** The members of an object, which may be in a variable, in a cast, or the first argument of a call. */
  #members(node: SyntaxNode | undefined, depth = 0): readonly Member[] {
    if (node === undefined || depth > depthMax) return [];
    if (node.name !== 'ObjectExpression') return this.#members(this.#inside(node), depth + 1);
    return node.getChildren('Property').flatMap((property): readonly Member[] => {
      const [key, ...rest] = syntaxChildren(property);
      if (key === undefined || key.name === '[') return [];
      if (key.name === 'Spread') return this.#members(rest.at(-1), depth + 1);
      const value = rest.at(-1) ?? this.#definitions.get(this.#text(key)) ?? key;
      const name = this.#text(key);
      return [[key.name === 'Number' ? name.replaceAll('_', '') : unquoted(name), value, property]];
    });
  }

  #inside(node: SyntaxNode): SyntaxNode | undefined {
    if (node.name === 'VariableName') return this.#definitions.get(this.#text(node)) ?? undefined;
    if (node.name === 'BinaryExpression') return node.firstChild ?? undefined;
    const isOfXState = /\b(?:setup|createStateConfig)$/.test(this.#callee(node));
    return node.name === 'CallExpression' && isOfXState ? argumentsOf(node)[0] : undefined;
  }

  #comment({ from }: SyntaxNode): string | undefined {
    return docCommentBefore(this.#source, from);
  }

  #callee({ firstChild }: SyntaxNode): string {
    return firstChild === null
      ? ''
      : this.#text(firstChild)
          .replace(/<[^]*>$/, '')
          .slice(-40);
  }

  #text({ from, to }: SyntaxNode): string {
    return this.#source.slice(from, to);
  }
}

/** Variables may refer to each other in a cycle. */
const depthMax = 50;

/** A machine that is written under one of these keys is not named after it. */
const keysOfXState = ['src', 'entry', 'exit', 'actions'];

function unquoted(text: string): string {
  return text.replace(/^(['"])(.*)\1$/s, '$2');
}

/** The children of a node, without comments. */
export function syntaxChildren(node: SyntaxNode): readonly SyntaxNode[] {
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
