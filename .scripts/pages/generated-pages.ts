import { traceJsonSchema } from '#faultline/internal';
import { withSection } from '../../src/docgen/sections.ts';
import { commandPage } from './command-page.ts';
import { errorPage } from './error-page.ts';
import type { GeneratedPage } from './generated-page.ts';
import { glossaryPage } from './glossary-page.ts';
import { howItWorksPage } from './how-it-works-page.ts';
import { layerPage } from './layer-page.ts';
import { lessonPage } from './lesson-page.ts';
import { ordersPage } from './orders-page.ts';
import { picturePages } from './picture-pages.ts';
import { protocolPage, specsIndex } from './protocol-page.ts';
import { shortResultsTable } from './results-table.ts';
import { schedulePage } from './schedule-page.ts';
import { searchModesPage } from './search-modes-page.ts';
import { withShownOutput } from './shown-output.ts';
import { specPages } from './spec-pages.ts';
import { typePages } from './type-pages.ts';

/** Pages that show the output of commands. */
const pagesWithCommands: readonly GeneratedPage[] = [
  {
    path: 'README.md',
    render: (present) => withShownOutput(withSection(present, 'results', shortResultsTable())),
  },
  { path: 'docs/guide/first-protocol.md', render: withShownOutput },
  { path: 'docs/guide/write-a-spec.md', render: withShownOutput },
  { path: 'docs/guide/programs.md', render: withShownOutput },
  { path: 'docs/guide/logs.md', render: withShownOutput },
  { path: 'docs/reference/logs.md', render: withShownOutput },
  { path: 'docs/reference/formats.md', render: withShownOutput },
  { path: 'docs/guide/your-machine.md', render: withShownOutput },
  { path: 'docs/guide/model-your-code.md', render: withShownOutput },
  { path: 'docs/guide/counterexamples.md', render: withShownOutput },
  { path: 'docs/guide/large-models.md', render: withShownOutput },
  { path: 'docs/reference/other-tools.md', render: withShownOutput },
  ordersPage,
  { path: 'docs/learn/3-invariants.md', render: withShownOutput },
  { path: 'docs/learn/4-failures.md', render: withShownOutput },
  { path: 'docs/learn/5-liveness.md', render: withShownOutput },
];

/** Every page that `npm run docs:update` writes. A test compares them with the committed ones. */
export const generatedPages: readonly GeneratedPage[] = [
  {
    path: 'docs/reference/trace.schema.json',
    render: async () => `${JSON.stringify(await traceJsonSchema(), undefined, 2)}\n`,
  },
  errorPage,
  glossaryPage,
  commandPage,
  ...typePages,
  searchModesPage,
  schedulePage,
  layerPage,
  lessonPage,
  protocolPage,
  specsIndex,
  ...picturePages,
  ...pagesWithCommands,
  howItWorksPage,
  ...specPages,
];

const slowGuides = /\b(?:1-states|formats|your-machine|model-your-code|large-models)\.md$/;

/**
 * The pages that take long to generate. Only the slow tests compare them. One spec stands for all
 * in the long tests.
 */
export const slowPages = generatedPages.filter(({ path }) =>
  /^specs\/.+\//.test(path) ? !path.startsWith('specs/two-phase-commit/') : slowGuides.test(path),
);
