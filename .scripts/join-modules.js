// Part of `npm run build`: joins the modules that every check loads into two files. Node needs most of a millisecond to
// find and link a module, and a check needs 200 of them. Each module keeps its path and its exports.
//
//   node .scripts/join-modules.js [FOLDER]    by default, dist
import { readdirSync } from 'node:fs';
import { isAbsolute, join, posix, relative, resolve, sep } from 'node:path';
import { rollup } from 'rollup';

const folder = resolve(process.argv[2] ?? 'dist', 'src');
const nameOf = (file) => relative(folder, file).replaceAll(sep, '/');

/** What every check loads. */
const joined = ['cli/commands/check.js', 'exports/for-specs.js'];
/** What `--help` loads, and what src/cli/load/interference.ts recognizes in stack traces. */
const apart = ['cli/main.js', 'cli/help.js', 'cli/terminal.js', 'engine/statechart/sandbox.js'];

const modules = readdirSync(folder, { recursive: true })
  .filter((path) => path.endsWith('.js'))
  .map((path) => join(folder, path));

const bundle = await rollup({
  input: Object.fromEntries(modules.map((file) => [nameOf(file).replace(/\.js$/, ''), file])),
  external: (id) => !id.startsWith('.') && !isAbsolute(id),
  treeshake: false,
  onwarn: ({ code, message }) => {
    // TypeScript writes empty modules for types, and helpers that read `this`.
    if (code !== 'EMPTY_BUNDLE' && code !== 'THIS_IS_UNDEFINED') throw new Error(message);
  },
  plugins: [
    {
      name: 'own address',
      // Modules find the files of the package by their own place.
      resolveImportMeta: (property, { chunkId, moduleId }) =>
        property === 'url' && chunkId !== nameOf(moduleId)
          ? `new URL('./${posix.relative(posix.dirname(chunkId), nameOf(moduleId))}', import.meta.url).href`
          : null,
    },
  ],
});

let members;
await bundle.write({
  dir: folder,
  chunkFileNames: 'joined/[name].js',
  hoistTransitiveImports: false,
  minifyInternalExports: false,
  onlyExplicitManualChunks: true,
  manualChunks: (file, { getModuleInfo }) => {
    members ??= membersOf(getModuleInfo);
    if (!members.has(file)) return undefined;
    // The library also runs in browsers.
    return nameOf(file).startsWith('cli/') ? 'command' : 'library';
  },
});

function membersOf(getModuleInfo) {
  const withImports = (names) => {
    const files = new Set(names.map((name) => join(folder, name)));
    for (const file of files) {
      for (const imported of getModuleInfo(file).importedIds) files.add(imported);
    }
    return files;
  };
  const left = withImports(apart);
  return new Set([...withImports(joined)].filter((file) => !left.has(file)));
}
