import { expect, it } from 'vitest';
import { slowPages } from '../../../.scripts/pages/generated-pages.ts';
import { readPage } from '../../support/page-files.ts';

it.each(slowPages)(
  'a generated page is what its generator writes: $path',
  async ({ path, render }) => {
    const present = readPage(path);
    expect(present, 'run `npm run docs:update`').toBe(await render(present));
  },
);
