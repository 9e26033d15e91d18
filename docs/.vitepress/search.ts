import type { DefaultTheme } from 'vitepress';

/**
 * The search of the site. It finds ideas first: titles, the glossary and the pages for learners.
 */
export const search: DefaultTheme.Config['search'] = {
  provider: 'local',
  options: {
    detailedView: true,
    _render(source, env, md) {
      const page = env.relativePath;
      // Only one section of a report explains terms. The others just use them.
      if (/^protocols\/.+\/report\.md$/.test(page)) {
        return md.render(
          [title, modeled].map((part) => part.exec(source)?.[0] ?? '').join('\n\n'),
          env,
        );
      }
      // Of the API, only names and summaries: the rest is types.
      const text = page.startsWith('reference/api/') ? source.split(/^##/m, 1).join('') : source;
      // The lists of all lessons and protocols would be found before the pages that they list, and
      // the quiz has answers.
      const isList = /^(?:learn|protocols)\/(?:index|quiz)\.md$/.test(page);
      return md.render(isList ? text.replace(generated, '') : text, env);
    },
    miniSearch: {
      searchOptions: {
        combineWith: 'AND',
        fuzzy: 0.1,
        boost: { title: 10, text: 1, titles: 1 },
        boostDocument: (page) =>
          /\/learn\/|glossary/.test(page) ? 2 : /\/(?:api|adr)\//.test(page) ? 0.5 : 1,
      },
    },
  },
};

const title = /^# .*/m;
const modeled = /^## What is modeled\n[^]*?(?=\n## )/m;
const generated = /^<!-- generated: [^]*?^<!-- end -->$/gm;
