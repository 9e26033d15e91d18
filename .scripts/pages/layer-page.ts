import { withSection } from '../../src/docgen/sections.ts';
import { layers } from '../../.config/layers.ts';
import type { GeneratedPage } from './generated-page.ts';

/** The map, which begins with the tree whose order `npm run lint` enforces. */
export const layerPage: GeneratedPage = {
  path: 'docs/how-it-works/index.md',
  render: (present) => withSection(present, 'layers', tree()),
};

function tree(): string {
  const lines = layers.map(({ name, job }) => `  ${name.padEnd(12)}${job}`);
  return ['```text', 'src/', ...lines, '```'].join('\n');
}
