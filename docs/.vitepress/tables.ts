import type { MarkdownRenderer } from 'vitepress';

/** Gives each cell the title of its column, so that a phone can show a row as a list. */
export function labelCells(md: MarkdownRenderer): void {
  md.core.ruler.push('label-cells', ({ tokens, env }) => {
    if (!String((env as { relativePath?: string }).relativePath).startsWith('protocols/')) return;
    let titles: string[] = [];
    let column = 0;
    for (const [index, token] of tokens.entries()) {
      if (token.type === 'table_open') titles = [];
      if (token.type === 'th_open') titles.push(tokens[index + 1]?.content ?? '');
      if (token.type === 'tr_open') column = 0;
      if (token.type === 'td_open') token.attrSet('data-label', titles[column++] ?? '');
    }
  });
}

/** Lets a list of options wrap only between the options, and not after their dashes. */
export function keepOptions(md: MarkdownRenderer): void {
  const plain = md.renderer.rules.code_inline!;
  md.renderer.rules.code_inline = (tokens, index, ...more) => {
    const html = plain(tokens, index, ...more);
    if (tokens[index]?.content.startsWith('--') !== true) return html;
    return html.replace(/(?<=[> ])--[\w-]+(?: \d+\b)?/g, '<span class="option">$&</span>');
  };
}
