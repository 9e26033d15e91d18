// Part of `npm run build`: writes `faultline/testing` as a CommonJS module, which Jest needs, with its types.
import { readFileSync, writeFileSync } from 'node:fs';
import { buildSync } from 'esbuild';

const source = './src/testing/index.js';
buildSync({
  entryPoints: [`dist/${source}`],
  outfile: 'dist/testing.cjs',
  bundle: true,
  platform: 'node',
  format: 'cjs',
  packages: 'external',
  // Modules find the files of the package by their own place.
  define: { 'import.meta.url': 'ownUrl' },
  banner: {
    js: `const ownUrl = require('node:url').pathToFileURL(\`\${__dirname}/${source}\`).href;`,
  },
  logLevel: 'error',
  // Jest can't import modules while a test runs.
  supported: { 'dynamic-import': false },
});

const declared = readFileSync('dist/src/testing/index.d.ts', 'utf8');
const lists = [...declared.matchAll(/export (type )?\{([^}]*)\}/g)];
const names = lists.flatMap(([, isType = '', list]) =>
  list
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '')
    .map((name) => (name.startsWith('type ') ? name : isType + name)),
);
const exportedName = (name) => name.replace(/^type /, '').replace(/^.* as /, '');
const values = names.filter((name) => !name.startsWith('type ')).map(exportedName);
const types = names.filter((name) => name.startsWith('type ')).map(exportedName);
// Names of classes are types, too.
const classes = values.filter((name) => /^[A-Z]/.test(name));
const from = `from '${source}' with { 'resolution-mode': 'import' }`;
writeFileSync(
  'dist/testing.d.cts',
  [
    `import type * as testing ${from};`,
    `export type { ${types.join(', ')} } ${from};`,
    ...values.map((name) => `export declare const ${name}: typeof testing.${name};`),
    ...classes.map((name) => `export type ${name} = testing.${name};`),
    '',
  ].join('\n'),
);
