import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { SyntaxNode, Tree } from '@lezer/common';
import { highlightCode, tagHighlighter, tags } from '@lezer/highlight';
import { parser } from '@lezer/javascript';
import { pathFrom } from '../../portable.ts';

// `npm run build` puts the parser into this module, so that it is no dependency of the package.
const typescript = parser.configure({ dialect: 'ts' });

/** The syntax tree of a text in TypeScript. */
export function syntaxOf(source: string, hasJsx: boolean): Tree {
  return (hasJsx ? parser.configure({ dialect: 'ts jsx' }) : typescript).parse(source);
}

/** The source code of a chart, which the page shows next to its picture. */
export interface ChartText extends ChartLines {
  /** The path of the file. */
  readonly file: string;
  /** The lines of the file as HTML, with syntax highlighting. */
  readonly lines: readonly string[];
}

/**
 * Finds the source code of the charts that a spec file creates or imports. If two charts have the same id, the one with
 * fewer imports in between is used.
 *
 * @param file - The path of the spec file.
 * @param top - The folder to which the file paths are relative.
 * @param ids - The ids of the requested charts.
 */
export function chartTexts(
  file: string,
  top: string,
  ids: ReadonlySet<string>,
): readonly ChartText[] {
  const found = new Map<string, ChartText>();
  // Search the imported files in turn.
  const files = new Set([file]);
  for (const path of files) {
    const source = readFileSync(path, 'utf8');
    for (const chart of chartsIn(source)) {
      if (!ids.has(chart.id) || found.has(chart.id)) continue;
      found.set(chart.id, { ...chart, file: pathFrom(top, path), lines: linesOf(source) });
    }
    for (const [, imported] of source.matchAll(/ from ['"](\.[^'"]+)['"]/g)) {
      const next = sourceOf(join(dirname(path), imported as string));
      if (next !== undefined) files.add(next);
    }
  }
  return [...found.values()];
}

/** A whole spec file, with its name as the id. */
export function fileText(path: string): ChartText {
  const file = basename(path);
  return { id: file, line: 1, file, lines: linesOf(readFileSync(path, 'utf8')), arrows: {} };
}

/** The file that an import refers to. TypeScript can be imported as `.js`, or without an extension. */
function sourceOf(path: string): string | undefined {
  const names = [path, path.replace(/\.js$/, '.ts'), `${path}.ts`];
  return names.find((name) => /\.[jt]s$/.test(name) && existsSync(name));
}

const colors = tagHighlighter([
  { tag: tags.comment, class: 'comment' },
  { tag: [tags.string, tags.regexp], class: 'text' },
  { tag: [tags.keyword, tags.bool, tags.null, tags.self], class: 'keyword' },
]);

function linesOf(source: string): readonly string[] {
  const lines = [''];
  const add = (text: string, kind: string) => {
    const html = text.replace(/&/g, '&amp;').replace(/</g, '&lt;');
    lines.push(`${lines.pop()}${kind === '' ? html : `<span class="${kind}">${html}</span>`}`);
  };
  highlightCode(source, typescript.parse(source), colors, add, () => lines.push(''));
  return lines;
}

/** The position of a chart in the source. */
export interface ChartLines {
  /** The chart's id or, if it has none, the name of its variable. */
  readonly id: string;
  /** The line of the id, from 1. */
  readonly line: number;
  /** The first and last line of each transition, from 1, by its name in the chart: `prepared.on.commit[1]`. */
  readonly arrows: Readonly<Record<string, readonly [from: number, to: number]>>;
}

/**
 * Finds the charts that a source file creates. Transitions that are spread into a chart from another file are omitted.
 *
 * @param source - TypeScript.
 */
export function chartsIn(source: string): readonly ChartLines[] {
  const lineAt = (at: number) => source.slice(0, at).split('\n').length;
  const textOf = ({ from, to }: SyntaxNode) => source.slice(from, to);
  const charts: SyntaxNode[] = [];
  // A state can be the value of a variable: `const waiting = createStateConfig({ … })`.
  const variables = new Map<string, SyntaxNode>();
  typescript.parse(source).iterate({
    enter: (entered) => {
      const isCall = entered.name === 'CallExpression';
      if (!isCall && entered.name !== 'VariableDeclaration') return;
      const { node } = entered;
      const name = isCall ? node.firstChild : node.getChild('VariableDefinition');
      const value = objectIn(node);
      if (name === null || value === undefined) return;
      if (!isCall) variables.set(textOf(name), value);
      else if (textOf(name).endsWith('createMachine')) charts.push(value);
    },
  });

  /** The members of an object by key, with what is spread into it. */
  function membersOf(written: SyntaxNode): readonly Member[] {
    const object = variables.get(textOf(written)) ?? written;
    return object.getChildren('Property').flatMap(({ firstChild: key, lastChild: value }) => {
      if (key === null || value === null) return [];
      if (key.name === 'Spread') {
        const made = variables.get(textOf(value.firstChild ?? value));
        return made === undefined ? [] : membersOf(made);
      }
      return [[textOf(key).replace(/^(['"])(.*)\1$/, '$2'), value]];
    });
  }

  /** The transitions of a state and its child states. */
  function arrowsOf(state: SyntaxNode, path: string): readonly Member[] {
    return membersOf(state).flatMap(([key, value]): readonly Member[] => {
      switch (key) {
        case 'on':
        case 'after':
          return membersOf(value).flatMap(([name, one]) => choicesOf(one, `${path}${key}.${name}`));
        case 'always':
        case 'onDone':
          return choicesOf(value, `${path}${key}`);
        case 'states':
          return membersOf(value).flatMap(([name, inner]) => arrowsOf(inner, `${path}${name}.`));
        default:
          return [];
      }
    });
  }

  return charts.flatMap((chart) => {
    const variable = chart.parent?.parent?.parent?.getChild('VariableDefinition');
    const [, id = variable] = membersOf(chart).find(([key]) => key === 'id') ?? [];
    if (!id) return [];
    const arrows = arrowsOf(chart, '').map(([name, { from, to }]) => {
      return [name, [lineAt(from), lineAt(to)]] as const;
    });
    const name = textOf(id).replace(/^(['"])(.*)\1$/, '$2');
    return [{ id: name, line: lineAt(id.from), arrows: Object.fromEntries(arrows) }];
  });
}

/** A part of a chart, with its name. */
type Member = readonly [name: string, written: SyntaxNode];

/** The object that a call or a variable begins with, or that a function returns. */
function objectIn(node: SyntaxNode): SyntaxNode | undefined {
  const body = node.getChild('ArrowFunction')?.lastChild?.cursor();
  if (body) {
    do {
      if (body.name === 'ObjectExpression') return body.node;
    } while (body.next() && body.from < node.to);
    return undefined;
  }
  const call = node.name === 'CallExpression' ? node : node.getChild('CallExpression');
  const within = call?.getChild('ArgList') ?? node;
  return within.getChild('ObjectExpression') ?? undefined;
}

/** Numbers the transitions that are tried in order. */
function choicesOf(written: SyntaxNode, name: string): readonly Member[] {
  if (written.name !== 'ArrayExpression') return [[name, written]];
  const choices = written
    .getChildren('Expression')
    .filter(({ prevSibling }) => prevSibling?.name !== 'Spread');
  return choices.map((choice, index) => [choices.length > 1 ? `${name}[${index}]` : name, choice]);
}
