import { iconHtml, logoHtml } from './theme.ts';

/** The sections of the site, with their paths from its root. */
export const siteSections = {
  Learn: 'learn/index.html',
  Lab: 'lab/index.html',
  Protocols: 'protocols/index.html',
  Guide: 'guide/your-machine.html',
  Reference: 'reference/index.html',
} as const;

/** The address of the lab's list of all lessons and protocols. No protocol can have this name. */
export const catalogLink = '#?catalog';

/** The query with which a page of the site opens its search. */
export const searchQuery = '?search';

/**
 * The key under which the browser stores the color scheme. It is VitePress's key, so all pages
 * share the setting.
 */
export const themeKey = 'vitepress-theme-appearance';

/** The location of a page within the site, for the links of its header. */
export interface HeaderPlace {
  /** The address of the lab, without `#`. Empty in the lab itself. */
  readonly lab: string;
  /**
   * The path to the root of the site. Without a site, the header leads only to the lab's own pages.
   */
  readonly site?: string | undefined;
  readonly current: keyof typeof siteSections;
}

/**
 * The content of the header that the lab and the stories share with the site. Nothing is escaped.
 * The page has to handle clicks on `#theme`.
 *
 * @param place - Undefined for a page that stands alone, which has no links.
 */
export function headerHtml(place?: HeaderPlace): string {
  const theme = `<button type="button" id="theme" class="btn quiet" aria-label="Switch between light and dark">${iconHtml('moon')}</button>`;
  if (place === undefined) return `<span class="brand">${logoHtml}Faultline</span>${theme}`;
  const { lab, site, current } = place;
  const brand = `<a class="brand" href="${site ?? `${lab}#`}">${logoHtml}Faultline</a>`;
  if (site === undefined) {
    const links = { Learn: `${lab}#`, Protocols: lab + catalogLink };
    const items = linksHtml(Object.entries(links), current in links ? current : 'Protocols');
    return `${brand}<nav aria-label="Site">${items}</nav>${theme}`;
  }
  const links = Object.entries(siteSections).map(([title, path]) => [title, site + path] as const);
  return [
    brand,
    `<nav aria-label="Site" id="sections" popover>${linksHtml(links, current)}</nav>`,
    `<a class="btn search" href="${site}index.html${searchQuery}" aria-label="Search">${iconHtml('find')}<span>Search</span></a>`,
    theme,
    `<button type="button" class="btn quiet sections" popovertarget="sections" aria-label="Menu of the site">${iconHtml('menu')}</button>`,
  ].join('');
}

function linksHtml(links: readonly (readonly [string, string])[], current: string): string {
  const items = links.map(([title, link]) => {
    return `<a href="${link}"${title === current ? ' aria-current="page"' : ''}>${title}</a>`;
  });
  return items.join('');
}

/**
 * The CSS of a header with the class `top`. Where the site's links don't fit, a button opens them.
 */
export const headerCss = `.top { box-sizing: border-box; height: 56px; padding: 0 32px; display: flex; align-items: center; gap: 8px; flex: none; border-bottom: 1px solid var(--line); font: var(--body) var(--sans) }
.top a { text-decoration: none }
.top :is(.brand, nav a) { display: flex; align-items: center; justify-content: center; min-width: 44px; min-height: 44px }
.brand { gap: 9px; margin-right: auto; color: var(--ink); font-size: 17px; font-weight: 700; letter-spacing: -.02em }
.brand svg { display: block }
.top nav { display: flex; flex: 1; position: static; height: 100%; gap: 20px; margin: 0 0 0 20px; padding: 0; border: 0; background: none; overflow: visible }
.top nav a { color: var(--ink-2); font-weight: 500 }
.top nav a:hover { color: var(--ink) }
.top nav a[aria-current] { color: var(--ink); box-shadow: 0 1px var(--ink), inset 0 -1px var(--ink) }
.top .search { justify-content: start; width: 184px; min-height: 32px; padding: 0 10px; color: var(--ink-2); font-weight: 450 }
@media (min-width: 860px) { .top .sections { display: none } }
@media (max-width: 859px) {
  .top .search { justify-content: center; width: 44px; min-height: 44px; border-color: transparent; background: none }
  .top .search > :not(svg), .top nav[popover]:not(:popover-open) { display: none }
  .top nav:popover-open { position: fixed; inset: 52px 0 auto; display: grid; gap: 0; width: auto; height: auto; margin: 0; padding: 8px 16px; border-block: 1px solid var(--line); background: var(--plate) }
  .top nav:popover-open a { justify-content: start; box-shadow: none }
}
@media (max-width: 640px) { .top { height: 52px; gap: 0; padding: 0 8px 0 16px } .top nav { gap: 12px } }
`;
