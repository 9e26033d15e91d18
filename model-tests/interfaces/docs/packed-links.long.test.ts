import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { run } from '../cli/support/faultline.ts';
import { repositoryRoot } from '../../support/read-tree.ts';
import { listAnchors, withoutBlocks } from '../../support/page-files.ts';

describe('The pages of the package', () => {
  it('link only to its files and their headings', async () => {
    const files = await listPackedFiles();
    const pages = files.filter((path) => path.endsWith('.md'));
    expect(pages).toContain('docs/guide/install.md');
    const read = (path: string) => readFileSync(join(repositoryRoot, path), 'utf8');
    expect(pages.flatMap((page) => findDeadLinks(page, files, read))).toEqual([]);
    expect(pages.filter((page) => read(page).includes('//localhost'))).toEqual([]);
  });
});

describe('The check of links', () => {
  const texts: Record<string, string> = {
    'docs/b.md': '# A `b`, c?\n## Twice\n## Twice\n```sh\n# comment\n```',
  };
  const deadIn = (text: string) =>
    findDeadLinks('docs/a.md', ['docs/a.md', 'docs/b.md'], (path) => texts[path] ?? text);

  it.each([
    '[a](c.md)',
    '[a](b.md#comment)',
    '![a](a.svg "title")',
    '[a](#none)',
    '<img src="a.png" />',
    '[a]: ../b.md',
    '[a](/guide/b)',
  ])('finds %s', (text) => expect(deadIn(text)).toHaveLength(1));

  it.each(['[a](b.md#a-b-c)', '[a](b.md#twice-1)', '[a](https://example.org)', '`[a](c.md)`'])(
    'accepts %s',
    (text) => expect(deadIn(text)).toEqual([]),
  );
});

async function listPackedFiles(): Promise<readonly string[]> {
  const { stdout } = await run(['npm', 'pack', '--dry-run', '--ignore-scripts', '--json']);
  const [{ files }] = JSON.parse(stdout) as [{ files: readonly { path: string }[] }];
  return files.map(({ path }) => path);
}

/**
 * The links of a page that lead to no file of the list, or to no heading of it. Links to other
 * hosts aren't followed.
 */
function findDeadLinks(
  page: string,
  files: readonly string[],
  read: (path: string) => string,
): readonly string[] {
  const text = withoutBlocks(read(page)).replaceAll(/(`+)[^`\n].*?\1/g, 'code');
  const links = [
    ...text.matchAll(/\]\(<?([^\s)>]+)|\b(?:href|src|srcset)="([^"]+)"|^\[[^\]]+\]: (\S+)$/gm),
  ]
    .map(([, inline, attribute, reference]) => inline ?? attribute ?? reference ?? '')
    .filter((link) => !/^[a-z]+:/.test(link));
  const isDead = (link: string) => {
    const [path = '', anchor] = decodeURIComponent(link).split('#');
    const target = path === '' ? page : posix.join(posix.dirname(page), path);
    if (path.startsWith('/') || !files.includes(target)) return true;
    return anchor !== undefined && target.endsWith('.md') && !listAnchors(read(target)).has(anchor);
  };
  return links.filter(isDead).map((link) => `${page}: ${link}`);
}
