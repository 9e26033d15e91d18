import { exec } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import type { Browser, Page, Response } from 'playwright-core';
import { siteSections } from '../../../src/report/pictures/header.ts';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { faultsIn } from '../../support/axe.ts';
import { hasBrowser, launched, openContext } from '../../support/browser.ts';
import { everySpec } from '../../support/every-spec.ts';
import { repositoryRoot } from '../../support/read-tree.ts';
import { fileAt, serveSite, type SiteServer } from '../../support/site-server.ts';

/**
 * The site is built as for a server that has it in a folder. Its checks end early, because only the
 * pages are tested.
 */
const base = '/faultline/';
const env = { ...process.env, FAULTLINE_DOCS_BASE: base, FAULTLINE_DOCS_STATES_MAX: '200' };
await promisify(exec)('npm run docs:build', { cwd: repositoryRoot, env, maxBuffer: Infinity });
const site = join(repositoryRoot, 'node_modules/.cache/faultline-docs/site');

/** One page of each type. */
const pages = [
  'index.html',
  'learn/index.html',
  'learn/1-states.html',
  'learn/why-it-is-hard.html',
  'learn/quiz.html',
  'protocols/index.html',
  'protocols/two-phase-commit.html',
  'guide/write-a-spec.html',
  'reference/cli.html',
  'reference/errors.html',
  'reference/api/faultline/testing/index.html',
  'how-it-works/index.html',
  'adr/001-states-as-small-integers.html',
  'benchmarks.html',
];
const budgetBytes = 150 * 1024;

/** The axe rules. */
const rules = {
  tags: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'],
};

describe('the files of the site', () => {
  const files = readdirSync(site, { recursive: true, encoding: 'utf8' });
  const html = files.filter((path) => path.endsWith('.html'));

  const pagesOfSite = html.filter((path) => !path.startsWith('lab/'));

  it('have no dead links', () => {
    const ids = new Map(
      // The lab uses the hash for its own addresses.
      pagesOfSite.map((path) => {
        const text = readFileSync(join(site, path), 'utf8');
        return [
          join(site, path),
          new Set([...text.matchAll(/ id="([^"]+)"/g)].map(([, id]) => id)),
        ];
      }),
    );
    const dead = html.flatMap((path) =>
      linksOf(readFileSync(join(site, path), 'utf8'))
        .filter((link) => !leads(link, path, ids))
        .map((link) => `${path}: ${link}`),
    );
    expect(dead).toEqual([]);
    expect(html.length).toBeGreaterThan(pages.length);
  });

  it("link to the site's own lab, never to one on the reader's computer", () => {
    const read = (path: string) => readFileSync(join(site, path), 'utf8');
    expect(html.filter((path) => /href="https?:\/\/localhost/.test(read(path)))).toEqual([]);
    expect(read('protocols/raft.html')).toMatch(
      /<a href="\.\.\/lab\/index\.html#raft\/amnesic\?t=[^>]+><code>npx faultline replay/,
    );
  });

  it('are small: each page with everything that it loads immediately', () => {
    const sizes = new Map<string, number>();
    const sizeOf = (path: string) => {
      const known = sizes.get(path) ?? gzipSync(readFileSync(path)).length;
      sizes.set(path, known);
      return known;
    };
    const large = pagesOfSite.filter((path) => {
      const file = join(site, path);
      const parts = partsOf(readFileSync(file, 'utf8')).map((link) => {
        const { pathname } = new URL(link, `http://site${base}${path}`);
        return join(site, pathname.slice(base.length));
      });
      expect(parts.length).toBeGreaterThan(2);
      return [file, ...parts].reduce((sum, part) => sum + sizeOf(part), 0) > budgetBytes;
    });
    expect(large).toEqual([]);
  });

  it('have as many cells in each row of a table as in its head', () => {
    const ragged = pagesOfSite.filter((path) =>
      (readFileSync(join(site, path), 'utf8').match(/<table[^]*?<\/table>/g) ?? []).some(
        (table) => {
          const rows = table.split('<tr').slice(1);
          return new Set(rows.map((row) => row.match(/<t[hd][ >]/g)?.length)).size > 1;
        },
      ),
    );
    expect(ragged).toEqual([]);
  });

  it('show Raft and Redlock with automata, a good run, stories and counterexamples', () => {
    // Raft's counterexample goes on until the committed entry is overwritten.
    for (const [name, stories, violated] of [
      ['raft', 3, 'leaderCompleteness'],
      ['redlock', 1, 'mutualExclusion'],
    ] as const) {
      const text = readFileSync(join(site, `protocols/${name}.html`), 'utf8');
      expect(text).toContain('/automaton-');
      expect(text).toContain('/good-run.');
      expect(text.match(/<protocol-lab /g)).toHaveLength(stories);
      expect(text).toContain(`alt="A trace: ${violated}"`);
    }
  });

  it('have a page for each spec, with pictures', () => {
    const folder = fileURLToPath(new URL('../../../specs', import.meta.url));
    const specs = readdirSync(folder).filter((name) => existsSync(join(folder, name, 'spec.ts')));
    const missing = specs.filter((name) => !html.includes(`protocols/${name}.html`));
    expect(missing).toEqual([]);
    const text = readFileSync(join(site, 'protocols/two-phase-commit.html'), 'utf8');
    expect(text).toMatch(
      /<img src="[^"]+\.svg#dark"[^>]* width="\d+" height="\d+"[^>]* loading="lazy"/,
    );
  });
});

describe.skipIf(!hasBrowser)('the site in a browser', () => {
  let server: SiteServer;
  let browser: Browser;
  beforeAll(async () => {
    server = await serveSite(site, base);
    browser = await launched();
  });
  afterAll(async () => {
    await browser.close();
    server.stop();
  });

  /** Opens a page, and records the size of its resources and its errors. */
  async function opened(path: string, theme: 'light' | 'dark', width = 1280) {
    const context = await openContext(browser, {
      viewport: { width, height: 900 },
      colorScheme: theme,
      // Colors that fade into the other theme have too little contrast for a moment.
      reducedMotion: 'reduce',
    });
    const page = await context.newPage();
    const errors: string[] = [];
    const loads: Response[] = [];
    let isLoaded = false;
    page.once('load', () => (isLoaded = true));
    page.on('pageerror', (error) => errors.push(String(error)));
    page.on('requestfailed', (request) => {
      // Closing a figure cancels what its checker is still loading.
      const cause = request.failure()?.errorText;
      if (cause !== 'net::ERR_ABORTED') errors.push(`${cause}: ${request.url()}`);
    });
    page.on('response', (response) => {
      if (response.status() >= 400) errors.push(`${response.status()} ${response.url()}`);
      if (!response.url().startsWith(server.url)) errors.push(`strayed: ${response.url()}`);
      // A figure that plays by itself loads the lab after the page.
      if (isLoaded && response.url().includes('/lab/')) return;
      loads.push(response);
    });
    await page.goto(server.url + path, { waitUntil: 'networkidle' });
    const bytes = async () => {
      const bodies = await Promise.all(loads.map((response) => response.body()));
      return bodies.reduce((sum, body) => sum + gzipSync(body).length, 0);
    };
    return { page, errors, bytes, close: () => context.close() };
  }

  it.each(pages)('shows %s quickly, within the screen width, and accessibly', async (path) => {
    const { page, errors, bytes, close } = await opened(path, 'light');
    expect(await bytes()).toBeLessThan(budgetBytes);
    for (const theme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme: theme });
      await page.locator(theme === 'dark' ? 'html.dark' : 'html:not(.dark)').waitFor();
      await page.setViewportSize({ width: 1280, height: 900 });
      await expect.poll(() => overhang(page)).toBe(0);
      expect(await faultsIn(page, { ...rules, onlyColours: theme === 'dark' })).toEqual([]);
      await page.setViewportSize({ width: 390, height: 800 });
      await expect.poll(() => overhang(page)).toBe(0);
    }
    expect(errors).toEqual([]);
    await close();
  });

  it('opens with two leaders in the lab, and leads on to the four courses', async () => {
    const { page, errors, close } = await opened('index.html', 'light');
    const leaders = page.frameLocator('main .hero iframe').locator('.process.solid');
    await leaders.nth(1).waitFor();
    expect(await leaders.count()).toBe(2);
    await leaders.first().click();
    await page.frameLocator('.hero iframe').locator('.process.down').waitFor();
    expect(await page.locator('.courses a').count()).toBe(4);
    await page.getByRole('link', { name: /^Who holds the lock/ }).click();
    await page.waitForURL(/lab\/index\.html#redis-lock/);
    expect(errors).toEqual([]);
    await close();
  });

  it('tells right from wrong in the quiz, plays a run for a wrong answer, and explains the right one', async () => {
    const { page, close } = await opened('learn/quiz.html', 'light');
    expect(await page.locator('.question .right').count()).toBe(10);
    const first = page.locator('.question').first();
    const shown = async () => {
      const texts = [
        first.getByText('Not quite.').first(),
        first.getByText('Right.'),
        first.getByRole('link', { name: 'See it in' }),
        first.locator('protocol-lab').first(),
      ];
      return Promise.all(texts.map((text) => text.isVisible()));
    };
    expect(await shown()).toEqual([false, false, false, false]);
    await first.getByRole('radio').first().check();
    expect(await shown()).toEqual([true, false, false, true]);
    await page.keyboard.press('ArrowDown');
    expect(await shown()).toEqual([false, true, true, false]);
    await close();
  });

  it('shows its pictures in the selected theme', async () => {
    const { page, close } = await opened('guide/counterexamples.html', 'light');
    await page.locator('.figure').first().scrollIntoViewIfNeeded();
    expect(await cornerOf(page)).toBe('255,255,255');
    await page.getByRole('button', { name: 'Switch between light and dark' }).click();
    await page.locator('html.dark').waitFor();
    expect(await cornerOf(page)).toBe('23,26,33');
    await close();
  });

  it('has pictures that are accessible when they are embedded in a page', async () => {
    const place = join(site, 'protocols/two-phase-commit');
    const text = readFileSync(join(place, 'report.html'), 'utf8');
    const all = [...text.matchAll(/ src="([^"#]+\.svg)#dark"/g)].map(([, path = '']) => path);
    const kinds = [/chart-coordinator/, /messages/, /states/, /agreement/].map((kind) =>
      all.find((path) => kind.test(path)),
    );
    expect(kinds).not.toContain(undefined);
    for (const theme of ['light', 'dark'] as const) {
      const context = await openContext(browser, { colorScheme: theme });
      const page = await context.newPage();
      for (const path of kinds as string[]) {
        const picture = readFileSync(join(place, path), 'utf8');
        await page.setContent(
          `<!doctype html><html lang="en"><title>${path}</title><main><h1>${path}</h1>${picture}</main>`,
        );
        const faults = await faultsIn(page, { ...rules, onlyColours: theme === 'dark' });
        expect([path, faults]).toEqual([path, []]);
        const name = await page.locator('svg').first().locator('title').first().textContent();
        expect(name).toMatch(/\w/);
      }
      await context.close();
    }
  });

  it('links the list of lessons to the lab', async () => {
    const page = await (await openContext(browser)).newPage();
    await page.goto(`${server.url}learn/index.html`);
    await page.getByText('All numbered lessons').click();
    await page.getByRole('link', { name: '8 · Two candidates, no leader' }).click();
    const heading = page.getByRole('heading', { name: 'Two candidates, no leader' });
    await expect.poll(() => heading.isVisible()).toBe(true);
    await page.close();
  });

  it('has interactive figures, and loads the lab only when one is started', async () => {
    const { page, errors, close } = await opened('learn/3-invariants.html', 'dark');
    const asked: string[] = [];
    page.on('request', (request) => asked.push(new URL(request.url()).pathname));
    const figure = page.locator('protocol-lab');
    await figure.locator('img.in-dark').scrollIntoViewIfNeeded();
    expect(asked.filter((path) => path.includes('/lab/'))).toEqual([]);
    await figure.getByRole('button', { name: 'Try it' }).click();
    const lab = page.frameLocator('protocol-lab iframe');
    await lab.locator('.place').waitFor();
    expect(await lab.locator('.place').textContent()).toBe('step 7 of 7');
    expect(await lab.locator('.notices').count()).toBe(0);
    expect(await lab.locator('html').getAttribute('data-theme')).toBe('dark');
    expect(await figure.locator('img.in-dark').isVisible()).toBe(false);
    await lab.getByRole('tab', { name: 'Steps' }).click();
    await lab
      .getByRole('button', { name: /^Step 2:/ })
      .first()
      .click();
    expect(await lab.locator('.place').textContent()).toBe('step 2 of 7');
    await page.getByRole('button', { name: 'Switch between light and dark' }).click();
    await lab.locator('html[data-theme=light]').waitFor();
    await figure.getByRole('button', { name: 'Show the picture' }).click();
    expect(await page.locator('protocol-lab iframe').count()).toBe(0);
    expect(await figure.locator('img.in-light').isVisible()).toBe(true);
    expect(errors).toEqual([]);
    await close();
  });

  it('shows the pictures of its figures without JavaScript', async () => {
    const context = await openContext(browser, { javaScriptEnabled: false });
    const page = await context.newPage();
    await page.goto(`${server.url}learn/3-invariants.html`);
    expect(await page.locator('protocol-lab img.in-light').isVisible()).toBe(true);
    await context.close();
  });

  it('can be read from disk, where browsers run no modules', async () => {
    const context = await openContext(browser, { viewport: { width: 1280, height: 900 } });
    const page = await context.newPage();
    const missing: string[] = [];
    page.on('requestfailed', (request) => {
      if (request.resourceType() !== 'script') missing.push(request.url());
    });
    await page.goto(pathToFileURL(join(site, 'learn/3-invariants.html')).href);
    // The stylesheet places the list of pages on the left.
    expect((await page.locator('.VPSidebar').boundingBox())?.width).toBeLessThan(400);
    const width = await page.evaluate<number>(`(async () => {
      const image = document.querySelector('.figure img.in-light');
      image.loading = 'eager';
      await image.decode();
      return image.naturalWidth;
    })()`);
    expect(width).toBeGreaterThan(300);
    await page.getByRole('link', { name: 'Protocols' }).first().click();
    await page.getByRole('link', { name: 'Raft', exact: true }).first().click();
    await page.locator('h1', { hasText: 'Raft' }).waitFor();
    expect(missing).toEqual([]);
    await page.close();
  });

  it('has working links after each navigation, at any depth', async () => {
    const { page, errors, close } = await opened('index.html', 'light');
    const follow = async (name: string) => {
      await page.getByRole('link', { name, exact: true }).first().click();
      await page.locator('h1', { hasText: name }).waitFor();
    };
    for (const name of ['Reference', 'API', 'faultline/testing', 'Protocols', 'Learn']) {
      await follow(name);
    }
    expect(errors).toEqual([]);
    await close();
  });

  it.each(['guide/documentation.html', 'protocols/two-phase-commit/report.html'])(
    'has a column of 880 px for the pictures of %s, and an outline',
    async (path) => {
      const { page, close } = await opened(path, 'light');
      expect((await page.locator('.vp-doc').boundingBox())?.width).toBeGreaterThanOrEqual(880);
      expect(await page.getByRole('button', { name: 'On this page' }).isVisible()).toBe(true);
      await close();
    },
  );

  it.each([1366, 390])(
    'cuts off no table of a protocol at %i px, and has an outline',
    async (width) => {
      const { page, close } = await opened('protocols/index.html', 'light', width);
      const cut: string[] = [];
      for (const { id } of everySpec) {
        await page.goto(`${server.url}protocols/${id}.html`);
        const count = await page.evaluate<number>(`(() => {
        for (const folded of document.querySelectorAll('details')) folded.open = true;
        return [...document.querySelectorAll('.vp-doc table')].filter((one) => one.scrollWidth > one.clientWidth + 1).length;
      })()`);
        if (count > 0) cut.push(id);
      }
      expect(cut).toEqual([]);
      await page.getByRole('button', { name: 'On this page' }).waitFor();
      await close();
    },
  );

  it('opens a scaled-down picture on its own', async () => {
    const { page, close } = await opened('protocols/two-phase-commit.html', 'dark');
    const picture = page.getByRole('group', { name: 'The statechart of participant' }).first();
    const [alone] = await Promise.all([page.waitForEvent('popup'), picture.click()]);
    expect(alone.url()).toMatch(/chart-participant[\w.-]+\.svg#dark$/);
    await close();
  });

  it.each(['guide/testing.html', 'lab/index.html', 'lab/stories/two-leaders.html'])(
    'has the same header in %s, with a menu and a search on a phone',
    async (path) => {
      const { page, errors, close } = await opened(path, 'light', 390);
      await page.getByRole('button', { name: 'Menu of the site' }).click();
      const links = page.getByRole('navigation', { name: 'Site' }).getByRole('link');
      expect(await links.allTextContents()).toEqual(Object.keys(siteSections));
      await page.keyboard.press('Escape');
      await page.getByRole('button', { name: 'Switch between light and dark' }).click();
      await page.locator('.top .search').click();
      await page.locator('#localsearch-input:focus').waitFor();
      expect(await page.locator('html').getAttribute('class')).toContain('dark');
      expect(errors).toEqual([]);
      await close();
    },
  );

  it('has a full-text search', async () => {
    const { page, close } = await opened('index.html', 'light');
    await page.locator('#local-search button').click();
    await page.locator('#localsearch-input').fill('neverBlocks');
    await page.locator('#localsearch-list a').first().waitFor();
    const found = await page.locator('#localsearch-list a').first().getAttribute('href');
    const { pathname } = new URL(found ?? '', server.url);
    // The word occurs only in the text, not in a title.
    expect(readFileSync(fileAt(site, base, pathname) ?? '', 'utf8')).toContain('neverBlocks');
    for (const [words, place] of [
      ['vector clock', 'glossary.html#vector-clock'],
      ['CAP', 'pitfalls.html#10-'],
      ['quiz', 'quiz.html'],
    ] as const) {
      await page.locator('#localsearch-input').fill(words);
      await page.locator(`#localsearch-list li:first-child a[href*="${place}"] .excerpt`).waitFor();
    }
    for (const [words, spec] of [
      ['cooperative termination', 'two-phase-commit'],
      ['commitIndex', 'raft'],
      ['unlock all instances', 'redlock'],
    ] as const) {
      await page.locator('#localsearch-input').fill(words);
      await page.locator(`#localsearch-list a[href*="protocols/${spec}"]`).first().waitFor();
    }
    await close();
  });
});

/** The number of pixels by which the page exceeds the screen width. */
function overhang(page: Page): Promise<number> {
  return page.evaluate('Math.max(0, document.documentElement.scrollWidth - window.innerWidth)');
}

/** The background color of the first visible picture. */
function cornerOf(page: Page): Promise<string> {
  return page.evaluate(`(async () => {
    const images = [...document.querySelectorAll('.figure img')];
    const image = images.find((one) => getComputedStyle(one).display !== 'none');
    image.loading = 'eager';
    await image.decode();
    const context = document.createElement('canvas').getContext('2d');
    context.drawImage(image, 0, 0);
    return [...context.getImageData(2, 2, 1, 1).data].slice(0, 3).join(',');
  })()`);
}

/** The internal links of a page. */
function linksOf(html: string): readonly string[] {
  const links = [...html.matchAll(/<(?:a|img|link|script)\b[^>]*? (?:href|src)="([^"]+)"/g)];
  const outside = /^(?:[a-z]+:|\/\/)/;
  return [...new Set(links.map(([, link = '']) => link))].filter((link) => !outside.test(link));
}

/** The stylesheets, scripts and fonts that the browser loads with a page. */
function partsOf(html: string): readonly string[] {
  const tags = html.match(
    /<link rel="(?:preload )?(?:stylesheet|modulepreload|preload)"[^>]*>|<script [^>]*src=[^>]*>/g,
  );
  const links = (tags ?? []).map((tag) => / (?:href|src)="([^"]+)"/.exec(tag)?.[1] ?? '');
  return [...new Set(links)];
}

function leads(
  link: string,
  from: string,
  ids: ReadonlyMap<string, ReadonlySet<string | undefined>>,
): boolean {
  const { pathname, hash } = new URL(link.replaceAll('&amp;', '&'), `http://site${base}${from}`);
  const file = fileAt(site, base, decodeURIComponent(pathname));
  if (file === undefined) return false;
  const known = ids.get(file);
  return hash === '' || known === undefined || known.has(decodeURIComponent(hash.slice(1)));
}
