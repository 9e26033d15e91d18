import { withSection } from 'faultline/docgen';
import { engineLayers, type Layer, layers } from '../../.config/layers.ts';
import type { GeneratedPage } from './generated-page.ts';

/** The map, which begins with the tree whose order `npm run lint` enforces. */
export const layerPage: GeneratedPage = {
  path: 'docs/how-it-works/index.md',
  render: (present) => withSection(present, 'layers', tree()),
};

function tree(): string {
  const line = (indent: string) => (layer: Layer) => (indent + layer.name).padEnd(22) + layer.job;
  const lines = layers.flatMap((layer) => [
    line('  ')(layer),
    ...(layer.name === 'engine/' ? engineLayers.map(line('    ')) : []),
  ]);
  return ['```text', 'src/', ...lines, '```'].join('\n');
}
