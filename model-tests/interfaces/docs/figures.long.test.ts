import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { warmFaultline } from '../cli/support/warm.ts';

const docs = fileURLToPath(new URL('../../../docs', import.meta.url));

/**
 * The interactive figures of the pages: the link that each opens, and the picture that it shows
 * before.
 */
const figures = ['.', 'how-it-works', 'guide', 'learn'].flatMap((folder) =>
  readdirSync(join(docs, folder))
    .filter((name) => name.endsWith('.md'))
    .flatMap((name) =>
      [
        ...readFileSync(join(docs, folder, name), 'utf8').matchAll(
          /<protocol-lab link="([^"]*)"[^>]*>\s*!\[[^\]]*\]\(([^)]+)\)/g,
        ),
      ].map(([, link = '', picture = '']) => ({
        page: `${folder}/${name}`,
        link: link.replaceAll('&amp;', '&'),
        picture: join(docs, folder, picture),
      })),
    ),
);
/** The distinct links, each with a page that contains it. */
const links = new Map(figures.map(({ link, page }) => [link, page]));
/** The distinct links that contain a run, each with its picture. */
const runs = new Map(
  figures.flatMap(({ link, picture }) => (isRun(link) ? [[link, picture] as const] : [])),
);

function isRun(link: string): boolean {
  return /[?&]t=/.test(link);
}

describe('the interactive figures', () => {
  it('are in the pages for learners', () => {
    expect([...links.values()].some((page) => page.startsWith('learn/'))).toBe(true);
  });

  it('are all pictures of protocols in prose', () => {
    const pages = ['.', 'how-it-works', 'guide', 'learn'].flatMap((folder) =>
      readdirSync(join(docs, folder))
        .filter((name) => name.endsWith('.md'))
        .map((name) => readFileSync(join(docs, folder, name), 'utf8')),
    );
    const still = pages.flatMap((page) =>
      [...page.matchAll(/(.*)\n\n!\[.*\]\(.*\.svg\)/g)].filter(
        ([picture, before = '']) =>
          !before.startsWith('<protocol-lab ') &&
          !/\/(?:diagram|order|search-memory)\.svg/.test(picture),
      ),
    );
    expect(still.map(([text]) => text)).toEqual([]);
  });

  it.each([...links])('open on the pictured state: %s (%s)', async (link) => {
    const { code, stderr } = await warmFaultline(['replay', link]);
    expect(stderr).toBe('');
    // A trace shows its violation, at its end or in its cycle. A link without steps checks nothing.
    expect(code).toBe(isRun(link) ? 1 : 3);
  });

  it.each([...runs])('open the run of their picture: %s', async (link, picture) => {
    const { stdout } = await warmFaultline(['replay', link, '--format', 'svg']);
    // Only the check knows why fairness does not rule out a cycle.
    const drawn = (svg: string) => svg.replace(/<title[^]*?<\/title>/, '');
    expect(drawn(stdout)).toBe(drawn(readFileSync(picture, 'utf8')));
  });
});
