import type { SyntaxNode } from '@lezer/common';

/** The doc comment that ends just before a position in a source text, without its tags. */
export function docCommentBefore(source: string, position: number): string | undefined {
  const before = source.slice(0, position).trimEnd().replace(/\|$/, '').trimEnd();
  if (!before.endsWith('*/')) return undefined;
  const comment = before.slice(before.lastIndexOf('/*'));
  if (!comment.startsWith('/**')) return undefined;
  const text = comment
    .slice(3, -2)
    .replaceAll(/^[ \t]*\* ?/gm, '')
    .replace(/(?:^|\n)\s*@[^]*/, '')
    .replaceAll(/\{@link ([^}]*)\}/g, '`$1`')
    .trim();
  return text === '' ? undefined : text;
}

/**
 * The ordinary comments in the lines directly above a node, as one text. Notes for tools and for
 * programmers are left out.
 */
export function commentAbove(source: string, node: SyntaxNode): string | undefined {
  const lines: string[] = [];
  let below = node;
  for (let above = node.prevSibling; above?.name.endsWith('Comment'); above = above.prevSibling) {
    const codeBefore = source.slice(source.lastIndexOf('\n', above.from) + 1, above.from).trim();
    if (codeBefore !== '' || /\n\s*\n/.test(source.slice(above.to, below.from))) break;
    const text = source.slice(above.from, above.to).replace(/^\/\/+|^\/\*+|\*\/$/g, '');
    lines.unshift(...text.split('\n').map((line) => line.replace(/^\s*\*? */, '').trimEnd()));
    below = above;
  }
  const end = lines.findIndex((line) => notProse.test(line));
  const prose = lines.slice(0, end < 0 ? undefined : end).filter((line) => !directive.test(line));
  return prose.join('\n').trim() || undefined;
}

/** A line for a tool, or a rule such as `-----`. */
const directive = /^(?:@|#(?:end)?region|(?:es|ox|ts)lint-|\w+[- ]ignore\b|[-=*_]{3})/;

/** The first line of a reminder, or of code that is commented out. */
const notProse = /^(?:TODO|FIXME|XXX|HACK)\b|^\S+: *[{[]|[{}][,;]?$/;
