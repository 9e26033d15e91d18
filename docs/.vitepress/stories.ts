import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { MarkdownRenderer } from 'vitepress';

/** A spec in the lab, with the lessons about it. Stories come first. */
interface ListedSpec {
  readonly name: string;
  readonly lessons: readonly {
    readonly id: string;
    readonly number?: number;
    readonly title: string;
    readonly tells: boolean;
  }[];
}

/** A paragraph that names a run. The README of a spec also says how to open it without the site. */
const watch = /^Watch: (?:run `npx faultline lab`, and add )?`(#[^`]+)`(?: to its address\.)?$/;

const list = fileURLToPath(new URL('../public/lab/specs.json', import.meta.url));

/**
 * Plays runs on the page, each once it is visible. A paragraph such as ``Watch:
 * `#raft?n=two-leaders` `` becomes its run. The page of a protocol without such a paragraph shows
 * its first story below its first paragraph. Links to its other stories and lessons follow that
 * paragraph.
 */
export function playStories(md: MarkdownRenderer, base: string): void {
  const specs = existsSync(list)
    ? (JSON.parse(readFileSync(list, 'utf8')) as readonly ListedSpec[])
    : [];
  const { escapeHtml } = md.utils;
  const linkTo = (address: string, text: string) =>
    `<a href="${escapeHtml(`${base}lab/index.html${address}`)}" target="_self">${escapeHtml(text)}</a>`;
  const stage = (address: string) => {
    const start = /[?&]n=/.test(address) ? address : `${address}&s=0`;
    return `<protocol-lab link="${escapeHtml(start)}" view="stage"><p>${linkTo(start, 'Watch it in the lab')}</p></protocol-lab>\n`;
  };
  md.core.ruler.after('block', 'stories', (state) => {
    const html = (content: string) =>
      Object.assign(new state.Token('html_block', '', 0), { content });
    const played: string[] = [];
    for (const [index, { type, content }] of [...state.tokens.entries()].reverse()) {
      const [, address] = watch.exec(content) ?? [];
      if (type !== 'inline' || address === undefined) continue;
      played.push(address);
      state.tokens.splice(index - 1, 3, html(stage(address)));
    }
    const { relativePath = '' } = state.env as { readonly relativePath?: string };
    const spec = specs.find(({ name }) => relativePath === `protocols/${name}.md`);
    const purpose = state.tokens.findIndex(({ type }) => type === 'paragraph_close');
    if (spec === undefined || purpose < 0) return;
    const addressOf = (id: string) => `#${spec.name}?n=${id}`;
    const story = played.length === 0 ? spec.lessons.find(({ tells }) => tells) : undefined;
    const others = spec.lessons
      .filter((one) => one.number !== undefined || (one.tells && one !== story))
      .filter(({ id }) => !played.includes(addressOf(id)))
      .map(({ id, title }) => linkTo(addressOf(id), title));
    const parts = [
      story === undefined ? '' : stage(addressOf(story.id)),
      others.length === 0 ? '' : `<p>In the lab: ${others.join(' · ')}</p>\n`,
    ];
    state.tokens.splice(purpose + 1, 0, html(parts.join('')));
  });
}
