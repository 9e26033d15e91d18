// The package lacks the sources of the checker, so it can't offer them: `npm pack` and `npm publish` leave out the condition `source`
// of package.json, and put it back afterwards. They also leave out the scripts, of which npm would warn its users.
//
//   node .scripts/published-package.js remove | restore | write FILE
import { copyFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

const file = new URL('../package.json', import.meta.url);
const original = new URL('../.package.original.json', import.meta.url);

const [command, target] = process.argv.slice(2);
if (command === 'write') {
  writeFileSync(target, published());
} else if (command === 'restore') {
  if (existsSync(original)) renameSync(original, file);
} else if (['pack', 'publish'].includes(process.env.npm_command ?? '')) {
  const text = published();
  copyFileSync(file, original);
  writeFileSync(file, text);
}

function published() {
  const leftOut = ['source', 'scripts', 'devDependencies'];
  const text = readFileSync(file, 'utf8');
  const kept = JSON.parse(text, (key, value) => (leftOut.includes(key) ? undefined : value));
  // The package brings esbuild, except for its program: see write-esbuild.js.
  const { esbuild: _, ...dependencies } = kept.dependencies;
  const esbuild = new URL('../node_modules/esbuild/package.json', import.meta.url);
  const { optionalDependencies } = JSON.parse(readFileSync(esbuild, 'utf8'));
  // As an ordinary dependency, pnpm would bind the peer `xstate` to it, instead of to the XState of the project.
  const bundleDependencies = ['xstate-oldest'];
  const json = { ...kept, dependencies, optionalDependencies, bundleDependencies };
  return `${JSON.stringify(json, undefined, 2)}\n`;
}
