import { describe, expect, it } from 'vitest';
import { isReworded } from '../../support/results.ts';
import { slowIf } from '../../support/slow.ts';
import { pagesWithCommands } from './generated-pages.ts';
import { howItWorksPage } from './how-it-works-page.ts';
import { readPage } from './page-files.ts';
import { specPages } from './spec-pages.ts';

/** Their commands take five seconds or more. */
const slowPages = /\b(?:1-states|formats|your-machine|model-your-code|large-models)\.md$/;

function isSlow(path: string): boolean {
  const [, spec] = /^specs\/([^/]+)\//.exec(path) ?? [];
  if (spec === undefined) return slowPages.test(path);
  return spec !== 'two-phase-commit' && !isReworded(spec);
}

describe('A page with results of checks or output of commands', () => {
  for (const { path, render } of [howItWorksPage, ...specPages, ...pagesWithCommands]) {
    it(`matches the output of its generator: ${path}`, slowIf(isSlow(path)), async () => {
      const present = readPage(path);
      expect(present, 'run `npm run docs:update`').toBe(await render(present));
    });
  }
});
