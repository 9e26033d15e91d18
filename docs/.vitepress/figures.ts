import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { MarkdownRenderer } from 'vitepress';

/** A picture that is wider than this is shown smaller than it is beside the outline of a page. */
const widthMax = 656;

/** No picture is scaled down so far that its text is smaller than this, in pixels. */
const textSizeMin = 11;

/**
 * Shows each picture of ours in the theme that the reader has chosen. The picture that is not shown
 * is not loaded.
 */
export function showFigures(md: MarkdownRenderer): void {
  const plain = md.renderer.rules.image;
  if (plain === undefined) throw new Error('There is no rule for images.');
  md.renderer.rules.image = (tokens, index, ...more) => {
    const token = tokens[index];
    const path = token?.attrGet('src') ?? '';
    if (token === undefined || !/^(?!https?:).*\.svg$/.test(path)) {
      return plain(tokens, index, ...more);
    }
    const { path: page } = more[1] as { readonly path: string };
    const svg = readFileSync(join(dirname(page), path), 'utf8');
    for (const [name, value] of sizeOf(svg)) token.attrSet(name, value);
    const width = Number(token.attrGet('width'));
    const isLarge = width > widthMax;
    if (isLarge) token.attrSet('style', `min-width: ${Math.ceil(width * smallestScale(svg))}px`);
    const shown = (['light', 'dark'] as const).map((theme) => {
      token.attrSet('src', `${path}#${theme}`);
      token.attrSet('class', `in-${theme}`);
      return plain(tokens, index, ...more);
    });
    token.attrSet('src', path);
    const kind = ['figure', isLarge && 'large', isReadAsWhole(svg) && 'whole']
      .filter(Boolean)
      .join(' ');
    return `<span class="${kind}" role="group" aria-label="${md.utils.escapeHtml(token.content)}" tabindex="0">${shown.join('')}</span>`;
  };
}

/** A slide or an automaton, of which a part alone tells nothing. */
function isReadAsWhole(svg: string): boolean {
  return /storyboard|>Automaton of /.test(svg);
}

/** Room is left for a picture that is not loaded yet, so that nothing moves when it is. */
function sizeOf(svg: string): readonly (readonly [string, string])[] {
  const [start = ''] = svg.split('>', 1);
  return ['width', 'height'].flatMap((name) => {
    const value = new RegExp(` ${name}="([\\d.]+)"`).exec(start)?.[1];
    return value === undefined ? [] : [[name, String(Math.ceil(Number(value)))] as const];
  });
}

/** The scale at which the smallest text of a picture can still be read. */
function smallestScale(svg: string): number {
  const sizes = new Set([...svg.matchAll(/font-size(?:="|: *)([\d.]+)/g)].map(([, size]) => size));
  return Math.min(1, textSizeMin / Math.min(...[...sizes].map(Number)));
}
