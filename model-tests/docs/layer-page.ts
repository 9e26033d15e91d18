import { checkerFolders, layers, type Packages } from '../support/layer-table.ts';
import { withSection } from 'faultline/docgen';
import type { GeneratedPage } from './generated-page.ts';

/** The page for contributors, with the table of allowed imports that a test enforces. */
export const layerPage: GeneratedPage = {
  path: '.github/CONTRIBUTING.md',
  render: (present) => withSection(present, 'layers', layerTable()),
};

const leaves = ['cli', 'docgen', 'testing', 'runtime', 'ui'] as const;

function layerTable(): string {
  const rows = [...checkerFolders, ...leaves, 'specs' as const, 'model-tests' as const].map(
    (layer) => {
      const { files, packages } = layers[layer];
      return `| ${nameOf(layer)} | ${foldersText(files)} | ${packagesText[packages]} |`;
    },
  );
  return ['| folder | other folders | packages |', '| --- | --- | --- |', ...rows].join('\n');
}

function foldersText(files: readonly string[]): string {
  if (checkerFolders.every((layer) => files.includes(layer)))
    return 'everything up to `report`, `src/index.ts`';
  const folders = files.filter((file) => file !== 'errors');
  return folders.length === 0 ? 'none' : folders.map((folder) => nameOf(folder)).join(', ');
}

function nameOf(layer: string): string {
  return layer === 'index' || layer === 'checker' ? `\`src/${layer}.ts\`` : `\`${layer}\``;
}

const packagesText: Readonly<Record<Packages, string>> = {
  none: 'none',
  xstate: '`xstate`',
  'types of xstate': 'the types of `xstate`',
  zod: '`zod`',
  'any but tests': 'any but `xstate` and those for tests',
  browser: 'any but `xstate`, `node:` and those for tests',
  'any but xstate': 'any but `xstate`',
  any: 'any',
};
