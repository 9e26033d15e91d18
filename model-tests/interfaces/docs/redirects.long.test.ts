import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { redirects, writeRedirects } from '../../../docs/.vitepress/redirects.ts';
import { listAnchors, readPage } from '../../support/page-files.ts';

const site = mkdtempSync(join(tmpdir(), 'faultline-redirects-'));
beforeAll(() => writeRedirects(site));
afterAll(() => rmSync(site, { recursive: true }));

const readSource = (address: string) => readPage(`docs/${address.replace(/\.html.*/, '.md')}`);

/** The addresses at which a visitor arrives with scripts, and without scripts. */
function follow(base: string, from: string, hash = ''): readonly string[] {
  const html = readFileSync(join(site, from), 'utf8');
  const links: string[] = [];
  const location = { hash, replace: (link: string) => links.push(link) };
  runInNewContext(/<script>(.+)<\/script>/.exec(html)![1]!, { location });
  links.push(/url=([^"]+)/.exec(html)![1]!);
  return links.map((link) => new URL(link, base + from).href);
}

describe.each(Object.entries(redirects))('The old address %s', (from, to) => {
  it('redirects under any base path', () => {
    for (const base of ['http://site/', 'http://site/faultline/', 'file:///site/']) {
      expect(follow(base, from)).toEqual([base + to, base + to]);
    }
  });

  it('hides no page, and leads to a page and a heading that exist', () => {
    expect(readSource(from)).toBe('');
    expect(readSource(to)).not.toBe('');
    expect([undefined, ...listAnchors(readSource(to))]).toContain(to.split('#')[1]);
  });
});

it("A page that moved as a whole keeps the visitor's anchor", () => {
  const [address] = follow('http://site/', 'guide/coming-from.html', '#from-quint');
  expect(address).toBe('http://site/reference/other-tools.html#from-quint');
});
