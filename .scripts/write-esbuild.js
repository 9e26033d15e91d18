// Part of `npm run build`: copies the part of esbuild that starts its program. With this copy, the package depends only on
// the programs for each platform, not on `esbuild` itself: npm 11 warns about its install script, which we don't need.
//
//   node .scripts/write-esbuild.js [FOLDER]    by default, dist
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';

const from = new URL('../node_modules/esbuild/', import.meta.url);
const folder = `${process.argv[2] ?? 'dist'}/esbuild`;
mkdirSync(`${folder}/lib`, { recursive: true });
copyFileSync(new URL('LICENSE.md', from), `${folder}/LICENSE.md`);
writeFileSync(`${folder}/package.json`, '{ "type": "commonjs" }\n');
const text = readFileSync(new URL('lib/main.js', from), 'utf8');
// To say which platform is missing, it looks beside the package.
writeFileSync(`${folder}/lib/main.js`, text.replaceAll('require.resolve("esbuild")', '__filename'));
