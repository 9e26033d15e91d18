// Part of `npm run build`: writes the entry points of `faultline/testing`: an ES module, and a CommonJS module with its types,
// which Jest needs. Both load without XState, which tests of races don't use.
import { readFileSync, writeFileSync } from 'node:fs';
import { buildSync } from 'esbuild';

const source = './src/testing/index.js';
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

const commonEntry = `
let hasXState = true;
try {
  require.resolve('xstate');
} catch {
  hasXState = false;
}
const needsXState = (name) => function () {
  throw new Error(name + ' needs XState.\\n  Fix: npm install --save-dev xstate');
};
module.exports = hasXState ? require('${source}') : {
  ...Object.fromEntries(${JSON.stringify(values)}.map((name) => [name, needsXState(name)])),
  ...require('./src/testing/expect-every-interleaving.js'),
};`;
buildSync({
  stdin: { contents: commonEntry, resolveDir: 'dist' },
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

writeFileSync(
  'dist/testing.js',
  `import { createRequire } from 'node:module';

const testing = await import('${source}').catch((error) => {
  if (!/Cannot find (?:package|module) 'xstate'/.test(error.message)) throw error;
  return createRequire(import.meta.url)('./testing.cjs');
});
export const { ${values.join(', ')} } = testing;
`,
);
