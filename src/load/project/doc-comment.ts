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
