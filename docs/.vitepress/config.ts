/// <reference types="node" />
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig, type DefaultTheme } from 'vitepress';
import { courses } from '../../src/traces/lessons/courses.ts';
import { headerCss } from '../../src/report/pictures/header.ts';
import { buttonsCss, faviconUrl, tokensCss } from '../../src/report/pictures/theme.ts';
import { showFigures } from './figures.ts';
import { readableFromDisk } from './from-disk.ts';
import { openInLab, slugOf, stayInside } from './links.ts';
import { keepNumbers } from './numbers.ts';
import { showParts } from './parts.ts';
import { questions } from './questions.ts';
import { search } from './search.ts';
import { keepOptions, labelCells } from './tables.ts';
import { playStories } from './stories.ts';

const docs = fileURLToPath(new URL('..', import.meta.url));

/** The pages of a folder by their titles, in the order of their file names. */
function pagesOf(folder: string): DefaultTheme.SidebarItem[] {
  const path = `${docs}${folder}`;
  if (!existsSync(path)) return [];
  return readdirSync(path)
    .filter((name) => name.endsWith('.md') && name !== 'index.md')
    .sort()
    .map((name) => ({
      // The sidebar shows plain text, not Markdown.
      text: titleIn(readFileSync(`${path}/${name}`, 'utf8'))?.replaceAll('`', '') ?? name,
      link: `/${folder}/${name.replace(/\.md$/, '')}`,
    }));
}

/** The protocols to start with, by question, and then the others. */
function protocolPages(): DefaultTheme.SidebarItem[] {
  const pages = pagesOf('protocols');
  const pageOf = (name: string) => pages.filter(({ link }) => link === `/protocols/${name}`);
  const first = questions.map(({ question, protocols }) => ({
    text: question,
    items: protocols.flatMap(pageOf),
  }));
  const shown = new Set(first.flatMap(({ items }) => items));
  return [...first, { text: 'More', items: pages.filter((page) => !shown.has(page)) }];
}

function titleIn(page: string): string | undefined {
  return /^# (.+)$/m.exec(page)?.[1];
}

/**
 * A sidebar for each module of the API, with its functions and classes by task. Types are a click
 * away from them.
 */
function apiSidebars(): DefaultTheme.SidebarMulti {
  const path = `${docs}reference/api/typedoc-sidebar.json`;
  if (!existsSync(path)) return {};
  const within = (item: DefaultTheme.SidebarItem): DefaultTheme.SidebarItem[] => [
    ...(item.link?.endsWith('/') ? [item] : []),
    ...(item.items ?? []).flatMap(within),
  ];
  const modules = within({ items: JSON.parse(readFileSync(path, 'utf8')) });
  const names = modules.map(({ link = '' }) => ({
    text: link.split('/api/')[1]?.slice(0, -1),
    link,
  }));
  const top = [
    { text: 'Reference', link: '/reference/' },
    { text: 'API', link: '/reference/api/', items: names },
  ];
  const tasksOf = ({ items = [] }: DefaultTheme.SidebarItem) =>
    items
      .map(({ text, items: pages = [] }) => ({
        text,
        items: pages.filter(({ link = '' }) => /\/(?:functions|classes|variables)\//.test(link)),
      }))
      .filter((task) => task.items.length > 0);
  return Object.fromEntries([
    ['/reference/api/', top],
    ...modules.map((module) => [module.link, [...top, ...tasksOf(module)]]),
  ]);
}

const learnPages = pagesOf('learn');
const learnPagesNamed = (...names: readonly string[]) =>
  names.flatMap((name) => learnPages.filter(({ link }) => link === `/learn/${name}`));

const learn: DefaultTheme.SidebarItem[] = [
  { text: 'Learn', link: '/learn/', items: learnPagesNamed('why-it-is-hard', 'pitfalls', 'quiz') },
  { text: 'For teachers', items: learnPagesNamed(...courses.map(({ id }) => id)) },
  { text: 'Model checking', items: learnPages.filter(({ link = '' }) => /\/\d/.test(link)) },
];

/** The pages of the guide by their file names, in groups. */
const guidePages = {
  'Start here': {
    install: 'Install',
    'first-protocol': 'Your first protocol',
    counterexamples: 'Read a result',
    'which-verdict': 'Which verdict will I get?',
  },
  'Model and check a protocol': {
    'write-a-spec': 'Write a spec',
    properties: 'Properties',
    failures: 'Failures and time',
    clocks: 'Clocks',
    'large-models': 'Large models',
    mutants: 'Test your properties',
    'model-your-code': 'Model your system',
  },
  'Test your own code': {
    'your-machine': 'Check a machine',
    races: 'Find races in your code',
    programs: 'Test your own implementation',
    logs: 'Compare logs',
    testing: 'Tests and CI',
    run: 'Run charts',
  },
  'Teach and document': {
    lab: 'The lab',
    'write-a-lesson': 'Write a lesson',
    documentation: 'Pictures and pages',
  },
};

const guide: DefaultTheme.SidebarItem[] = Object.entries(guidePages).map(([group, pages]) => ({
  text: group,
  items: Object.entries(pages).map(([name, text]) => ({ text, link: `/guide/${name}` })),
}));

const howItWorks: DefaultTheme.SidebarItem[] = [
  { text: 'How it works', link: '/how-it-works/', items: pagesOf('how-it-works') },
  { text: 'Decisions', link: '/adr/', items: pagesOf('adr') },
  { text: 'Benchmarks', link: '/benchmarks' },
  { text: 'References', link: '/references' },
];

// For a site in a folder of a server: FAULTLINE_DOCS_BASE=/faultline/ npm run docs:build
const base = process.env.FAULTLINE_DOCS_BASE ?? '/';

export default defineConfig({
  title: 'Faultline',
  description: 'Model checking of distributed protocols written as XState statecharts',
  base,
  head: [
    ['link', { rel: 'icon', href: faviconUrl }],
    ['style', {}, tokensCss + buttonsCss + headerCss],
    // Defines <protocol-lab>, the interactive figures.
    ['script', { type: 'module', src: `${base}lab/protocol-lab.js` }],
  ],
  vue: { template: { compilerOptions: { isCustomElement: (tag) => tag === 'protocol-lab' } } },
  cleanUrls: false,
  lastUpdated: false,
  // Prefetching every visible link would load 200 kB for the list of protocols alone.
  router: { prefetchLinks: false },
  outDir: '../node_modules/.cache/faultline-docs/site',
  cacheDir: '../node_modules/.cache/faultline-docs/cache',
  markdown: {
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-high-contrast' },
    image: { lazyLoading: true },
    anchor: { slugify: slugOf },
    config: (md) => {
      showFigures(md);
      stayInside(md);
      openInLab(md, base);
      keepNumbers(md);
      labelCells(md);
      keepOptions(md);
      playStories(md, base);
      showParts(md, base);
    },
  },
  vite: {
    // The fragment of a picture's address selects its theme. An inlined picture has no address.
    build: { assetsInlineLimit: 0 },
    resolve: {
      alias: [
        { find: /^.*\/VPNavBar\.vue$/, replacement: `${docs}.vitepress/theme/nav-bar.ts` },
        {
          find: /^.*\/VPNavBarSearchButton\.vue$/,
          replacement: `${docs}.vitepress/theme/search-button.ts`,
        },
      ],
    },
  },
  transformPageData: ({ relativePath, frontmatter }) => {
    const text = readFileSync(docs + relativePath, 'utf8');
    return {
      frontmatter: {
        ...frontmatter,
        hasCommands: relativePath !== 'guide/install.md' && text.includes('npx faultline'),
        ...(relativePath.startsWith('protocols/') && { pageClass: 'protocol' }),
        ...(courses.some(({ id }) => relativePath === `learn/${id}.md`) && { pageClass: 'plan' }),
        // These begin with wide pictures.
        ...(/^(?:learn|protocols)\/(?:index|why-it-is-hard|quiz)\.md$/.test(relativePath) && {
          aside: false,
        }),
        ...(/^reference\/(?:glossary|json|options)\.md$/.test(relativePath) && { outline: 2 }),
        // These are looked up, not read in order.
        ...(/^reference\/api\/./.test(relativePath) && { prev: false, next: false }),
      },
    };
  },
  transformHtml: (html, _file, { page }) => readableFromDisk(html, page, base),
  themeConfig: {
    search,
    outline: [2, 3],
    sidebar: {
      '/learn/': learn,
      '/protocols/': [{ text: 'Protocols', link: '/protocols/' }, ...protocolPages()],
      '/guide/': [...guide, { text: 'All pages', link: '/reference/' }],
      '/reference/': [
        {
          text: 'Reference',
          link: '/reference/',
          items: [
            { text: 'Command line', link: '/reference/cli' },
            { text: 'Fields of a protocol', link: '/reference/protocol' },
            { text: 'Properties and the view', link: '/reference/properties' },
            { text: 'Faults and time', link: '/reference/faults' },
            { text: 'Search modes', link: '/reference/search-modes' },
            { text: 'Verdicts', link: '/reference/verdicts' },
            { text: 'What a check can miss', link: '/reference/assumptions' },
            { text: 'Library', link: '/reference/library' },
            { text: 'Options', link: '/reference/options' },
            { text: 'Single machines', link: '/reference/machines' },
            { text: 'Race tests', link: '/reference/races' },
            { text: 'Programs', link: '/reference/programs' },
            { text: 'Conformance tests', link: '/reference/conformance' },
            { text: 'Logs', link: '/reference/logs' },
            { text: 'Runtime', link: '/reference/runtime' },
            { text: 'Pictures and pages', link: '/reference/documentation' },
            { text: 'Ready-made servers', link: '/reference/servers' },
            { text: 'Looks and sentences', link: '/reference/looks' },
            { text: 'Fields of a lesson', link: '/reference/lesson' },
            { text: 'Formats', link: '/reference/formats' },
            { text: 'JSON fields', link: '/reference/json' },
            { text: 'Errors', link: '/reference/errors' },
            { text: 'Other tools', link: '/reference/other-tools' },
            { text: 'Glossary', link: '/reference/glossary' },
            { text: 'API', link: '/reference/api/' },
            { text: 'How it works', link: '/how-it-works/' },
          ],
        },
      ],
      ...apiSidebars(),
      '/how-it-works/': howItWorks,
      '/adr/': howItWorks,
      '/benchmarks': howItWorks,
      '/references': howItWorks,
    },
  },
});
