import type { SyntaxNode, Tree } from '@lezer/common';
import { getOrMake } from '../../maps.ts';
import type { CodeReader } from '../../machine/description.ts';
import type { WrittenFunction } from '../../machine/inline-code.ts';
import { syntaxOf } from '../lab/chart-source.ts';
import { closureVariable } from '../../closures/function-internals.ts';
import { findWrittenPlace } from '../../load/import-file.ts';
import { madeOf } from '../../load/spec-exports.ts';
import { syntaxChildren } from './chart-reader.ts';

const trees = new Map<string, Tree>();
/** A function that makes a machine is called once, because that machine may spawn another of its kind. */
const machinesMade = new Map<unknown, unknown>();

/** Reads the functions of the files that this process has imported. */
export const importedCodeReader: CodeReader = {
  findWritten,
  findLogic: (code, variable, isCalled) => {
    const [name = '', ...fields] = variable.split('.');
    const value = fields.reduce(
      (holder, field) => (holder as Readonly<Record<string, unknown>> | undefined)?.[field],
      closureVariable(code, name),
    );
    return isCalled ? getOrMake(machinesMade, value, () => madeOf(value, {})) : value;
  },
};

function findWritten(code: object): WrittenFunction | undefined {
  const place = findWrittenPlace(code);
  if (place === undefined) return undefined;
  const { file, source, line, column } = place;
  const tree = getOrMake(trees, source, () => syntaxOf(source, !/\.[cm]?ts$/i.test(file)));
  const lineStart = source.split('\n', line - 1).reduce((sum, text) => sum + text.length + 1, 0);
  let node: SyntaxNode | null = tree.resolveInner(lineStart + column, 1);
  while (node !== null && node.getChild('ParamList') === null) node = node.parent;
  if (node === null) return undefined;
  const body = innermost(syntaxChildren(node).at(-1)!);
  const text = withoutComments(source, body).replaceAll(/\s*\n\s*/g, '\n');
  // Statements may need their line breaks, and so does a template.
  const isExpression = body.name !== 'Block' && !(text.includes('\n') && /`|=> \{/.test(text));
  return { text: isExpression ? joinLines(text) : text, isExpression, place: { file, line } };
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
  let [text, from] = ['', node.from];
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
