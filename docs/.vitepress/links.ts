import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { MarkdownRenderer } from 'vitepress';

type BlockToken = ReturnType<MarkdownRenderer['parse']>[number];

/**
 * Redirects links that leave `docs`. In the repository they lead to files; on the site, to the page
 * of a protocol, the front page or the API reference.
 */
export function stayInside(md: MarkdownRenderer): void {
  const plain = md.renderer.rules.link_open;
  md.renderer.rules.link_open = (tokens, index, ...more) => {
    const token = tokens[index];
    const path = token?.attrGet('href') ?? '';
    // The page of a protocol has other headings than its README. Its report has the charts and the
    // options.
    const [, spec, file = ''] = /^(?:\.\.\/)+specs\/([\w-]+)\/([^#]*)/.exec(path) ?? [];
    const report = file === '' || file === 'README.md' ? '' : '/report';
    if (spec !== undefined) token?.attrSet('href', `/protocols/${spec}${report}`);
    else if (/^(?:\.\.\/)+README\.md/.test(path)) token?.attrSet('href', '/');
    else if (/^(?:\.\.\/)+src\/api\.ts$/.test(path)) token?.attrSet('href', '/reference/api/');
    const [options, , renderer] = more;
    return plain?.(tokens, index, ...more) ?? renderer.renderToken(tokens, index, options);
  };
}

/**
 * Links addresses in the lab, such as `#raft?n=two-candidates`, which readers of the repository
 * have to copy, and the commands that replay one. Where an address follows a title, the site links
 * the title instead.
 */
export function openInLab(md: MarkdownRenderer, base: string): void {
  const plain = md.renderer.rules.code_inline;
  if (plain === undefined) throw new Error('There is no rule for inline code.');
  // The lab isn't a page of VitePress, so its router must not handle the link.
  const linkTo = (address: string) =>
    `<a href="${md.utils.escapeHtml(`${base}lab/index.html${address}`)}" target="_self">`;
  md.renderer.rules.code_inline = (tokens, index, ...more) => {
    const code = plain(tokens, index, ...more);
    const address = (tokens[index]?.content ?? '').replace(replayCommand, '$1&s=0');
    return isAddress(address) ? `${linkTo(address)}${code}</a>` : code;
  };
  md.core.ruler.push('lab', (state) => {
    const { tokens, Token } = state;
    const html = (content: string) => Object.assign(new Token('html_inline', '', 0), { content });
    for (const link of tokens.flatMap(({ children }) => children ?? [])) {
      const href = link.attrGet('href') ?? '';
      const run = runInReport(href, state.env as PageEnvironment);
      if (run !== undefined) Object.assign(link, html(linkTo(`${run}&s=0`)));
    }
    const linked = (title: readonly BlockToken[], address: string) => [
      html(linkTo(address)),
      ...title,
      html('</a>'),
    ];
    const dropped = addressColumns(tokens);
    for (const index of tokens.keys()) linkTitle(tokens, index, linked, dropped);
    state.tokens = tokens.filter((_, index) =>
      [index - 1, index, index + 1].every((near) => !dropped.has(tokens[near] as BlockToken)),
    );
  });
}

const replayCommand = /^npx faultline replay '(#.+)'$/;

/** What VitePress knows about the page that it renders. */
interface PageEnvironment {
  readonly path?: string;
}

/**
 * The address in the lab of the counterexample to which a link leads: `raft/report.md#figure-8`.
 */
function runInReport(link: string, { path = '' }: PageEnvironment): string | undefined {
  const [, report, mutation] = /^([\w-]+\/report\.md)#(.+)$/.exec(link) ?? [];
  if (report === undefined || !existsSync(join(dirname(path), report))) return undefined;
  const section = readFileSync(join(dirname(path), report), 'utf8')
    .split(/^#+ /m)
    .find((text) => text.toLowerCase().startsWith(`\`${mutation}\`\n`));
  return /^Open in the lab .*`(#[^`]+)`$/m.exec(section ?? '')?.[1];
}

/** The contents of all cells in columns named *in the lab*, with or without an address. */
function addressColumns(tokens: readonly BlockToken[]): ReadonlySet<BlockToken> {
  const found = new Set<BlockToken>();
  let column = 0;
  let wanted = -1;
  for (const [index, token] of tokens.entries()) {
    const before = tokens[index - 1]?.type ?? '';
    if (token.type === 'table_open') wanted = -1;
    if (token.type === 'tr_open') column = 0;
    if (!/^t[hd]_open$/.test(before)) continue;
    if (before === 'th_open' && token.content === 'in the lab') wanted = column;
    if (column === wanted) found.add(token);
    column += 1;
  }
  return found;
}

/**
 * Links the title of an address: the cell before it, the bold text at the start of its line, or
 * *Open in the lab*.
 */
function linkTitle(
  tokens: readonly BlockToken[],
  index: number,
  linked: (title: readonly BlockToken[], address: string) => BlockToken[],
  dropped: ReadonlySet<BlockToken>,
): void {
  const token = tokens[index] as BlockToken;
  const cell = tokens[index - 3];
  const children = token.children ?? [];
  const at = children.findIndex(
    ({ type, content }) => type === 'code_inline' && isAddress(content),
  );
  const address = children[at];
  const before = children[at - 1];
  if (address === undefined) return;
  if (dropped.has(token) && cell?.children) {
    cell.children = linked(cell.children, address.content);
    return;
  }
  const start = children.findIndex(({ type }) => type === 'strong_open');
  const end = children.findIndex(({ type }) => type === 'strong_close') + 1;
  if (start >= 0 && end <= at && before?.content.endsWith(', ')) {
    before.content = before.content.replace(/, $/, '');
    const rest = children.slice(end).filter((child) => child !== address);
    token.children = [...linked(children.slice(start, end), address.content), ...rest];
  } else if (before?.content === '): ' && children[0]?.content === 'Open in the lab (') {
    children[0].content = 'Open in the lab';
    token.children = linked([children[0]], address.content);
  }
}

function isAddress(code: string): boolean {
  return /^#[\w-]+[/?][^\s…]+$/.test(code);
}

/** The id of a heading, the same as in the repository, so that a link is right in both. */
export function slugOf(heading: string): string {
  return heading
    .trim()
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, '')
    .replace(/\s/g, '-');
}
