import { withSection } from '../../src/docgen/sections.ts';
import type { GeneratedPage } from './generated-page.ts';
import { readPage } from '../../model-tests/support/page-files.ts';

/** The glossary, with a table for each topic of `glossary.json`, which the lab reads, too. */
export const glossaryPage: GeneratedPage = {
  path: 'docs/reference/glossary.md',
  render: (present) => {
    const glossary = JSON.parse(readPage('docs/reference/glossary.json')) as Topics;
    return Object.entries(glossary).reduce((page, [topic, words]) => {
      const rows = Object.entries(words).map(([word, meaning]) => `| ${word} | ${meaning} |`);
      const table = ['| word | meaning |', '| --- | --- |', ...rows].join('\n');
      return withSection(page, topic, table);
    }, present);
  },
};

type Topics = Readonly<Record<string, Readonly<Record<string, string>>>>;
