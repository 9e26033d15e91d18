// Part of `npm run build`: puts the editor's parser into the module that finds charts in a source text.
import { buildSync } from 'esbuild';

const module = 'dist/src/cli/lab/chart-source.js';
buildSync({
  entryPoints: [module],
  outfile: module,
  allowOverwrite: true,
  bundle: true,
  platform: 'node',
  format: 'esm',
  logLevel: 'error',
});
