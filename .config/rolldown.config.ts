// What the package's JavaScript is made of. See docs/how-it-works/build.md.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, isAbsolute, join, relative, sep } from 'node:path';
import { transform } from 'esbuild';
import type { BuildOptions, ChunkingContext, OutputOptions, Plugin } from 'rolldown';
import { compiledKernel } from '../.scripts/compiled-kernel.js';
import { embedScripts } from '../src/cli/lab/embed-scripts.ts';
import { addressedModules, packageFolder, watchingModules } from '../src/base/package-files.ts';

/** The modules of `src` that `package.json` names, and the one that builds the lab. */
const entries = [
  'cli/main',
  'cli/project/typedoc',
  'docgen/index',
  'runtime/index',
  'cli/lab/main',
];

/** The modules that the tests of the command line call, so as not to start a process each time. */
const testedModules = ['cli/command-line', 'cli/failure', 'cli/progress', 'cli/v8-flags'];

/**
 * What every check loads. Node needs most of a millisecond to find and link a module, so these
 * become two files.
 */
const checkModules = ['cli/commands/check', 'api/for-specs'];

/** What loads before a command has chosen its XState, or must not be in the files of a check. */
const earlyModules = ['cli/main', 'cli/start', 'cli/help', 'cli/terminal', 'base/package-files'];

/**
 * The packages that are tiny, or of which Faultline needs only a small part. The others are
 * installed with it.
 */
const bundledPackages = /^(?:zod|@lezer|get-east-asian-width|strip-json-comments)(?:\/|$)/;

const sourceFile = (name: string) => join(packageFolder, 'src', `${name}.ts`);
const outputName = (file: string) =>
  relative(packageFolder, file).replaceAll(sep, '/').replace(/\.ts$/, '');
const withOutputNames = (files: readonly string[]) =>
  Object.fromEntries(files.map((file) => [outputName(file), file]));
const isPackage = (id: string) =>
  !id.startsWith('.') && !id.startsWith('\0') && !isAbsolute(id) && !bundledPackages.test(id);

const shared = {
  cwd: packageFolder,
  platform: 'node',
  preserveEntrySignatures: 'allow-extension',
  external: isPackage,
  transform: { target: 'node26' },
  experimental: { attachDebugInfo: 'none' },
  // Node's CommonJS has no `import.meta.resolve`, and the code does without. Import cycles inside
  // zod keep the bundler from merging some chunks.
  checks: {
    emptyImportMeta: false,
    pluginTimings: false,
    ineffectiveDynamicImport: false,
    ineffectiveChunkOptimization: false,
  },
  onLog: (_level, { message }) => {
    throw new Error(message);
  },
} satisfies BuildOptions;

const output = {
  minifyInternalExports: false,
  // The declarations have the docstrings.
  comments: { jsdoc: false },
} satisfies OutputOptions;

const specOutput = {
  ...output,
  // Charts show the names of functions, which a joined file would number.
  preserveModules: true,
  preserveModulesRoot: packageFolder,
  // The files that users copy import the package by its name. In the package, they load only its
  // small part.
  paths: { faultline: '#faultline' },
};

/** The ES modules of the library and the commands, with their copy of XState. */
export function codeBundles(): BuildOptions[] {
  return [
    {
      ...shared,
      input: {
        ...withOutputNames([...entries, ...addressedModules, ...testedModules].map(sourceFile)),
        testing: sourceFile('testing/module-entry'),
      },
      plugins: [embedCode(), forbidCycles(), writeLicenses()],
      output: { ...output, ...splitInto('js', chooseChunk()) },
    },
    oldestXStateBundle(),
  ];
}

/** The ES modules of the specs. */
export function specsBundle(): BuildOptions {
  return {
    ...shared,
    input: withOutputNames(specFiles()),
    plugins: [forbidUnwatchedImports()],
    output: specOutput,
  };
}

/** The specs and the library for Jest. */
export function commonJsBundles(): BuildOptions[] {
  return [
    {
      ...shared,
      input: withOutputNames(specFiles().filter((file) => /[\\/](?:spec|role)\.ts$/.test(file))),
      output: { ...specOutput, format: 'cjs', entryFileNames: '[name].cjs' },
    },
    {
      ...shared,
      input: {
        testing: sourceFile('testing/commonjs-entry'),
        ...withOutputNames(
          ['index', 'api/for-specs', 'testing/index', 'testing/races-only'].map(sourceFile),
        ),
      },
      plugins: [embedCode(), forbidCycles(), requireLazily(), declareCommonJs(), compact()],
      output: {
        ...output,
        ...splitInto('cjs', (file) => (isPlaced(file) ? outputName(file) : undefined)),
        format: 'cjs',
        // Jest can't import modules while a test runs.
        dynamicImportInCjs: false,
      },
    },
  ];
}

/** Compiles modules of `src` into a folder, with a file for each and with all their exports. */
export function separateModules(files: readonly string[], dir: string): BuildOptions {
  return {
    ...shared,
    input: withOutputNames(files),
    treeshake: false,
    plugins: [embedCode()],
    output: { dir, preserveModules: true, preserveModulesRoot: packageFolder },
  };
}

/**
 * The XState that `src/cli/load/own-xstate.ts` loads. Its package has five builds, and this is one
 * of them.
 */
function oldestXStateBundle(): BuildOptions {
  const folder = join(packageFolder, 'node_modules/xstate-oldest/dist');
  const names = readdirSync(folder).flatMap(
    (file) => /^(xstate(?:-\w+)?)\.esm\.js$/.exec(file)?.[1] ?? [],
  );
  const manifest = readFileSync(join(folder, '../package.json'), 'utf8');
  const { version } = JSON.parse(manifest) as { readonly version: string };
  return {
    ...shared,
    plugins: [
      addFiles({ 'xstate-oldest/package.json': JSON.stringify({ version, type: 'module' }) }),
    ],
    input: Object.fromEntries(names.map((name) => [name, join(folder, `${name}.esm.js`)])),
    output: { ...output, preserveModules: true, entryFileNames: 'xstate-oldest/[name].js' },
  };
}

/** The modules of the bundled specs, of their lessons, and of the ready-made servers. */
function specFiles(): readonly string[] {
  const folder = join(packageFolder, 'specs');
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => /(?:^|[\\/])(?:spec|role|lab[\\/]lessons[\\/][^.]+)\.ts$/.test(path))
    .map((path) => join(folder, path));
}

/** Names the chunk of a module, or leaves the choice to the bundler. */
type ChunkChoice = (file: string, context: ChunkingContext) => string | undefined;

function splitInto(extension: string, choose: ChunkChoice): OutputOptions {
  return {
    entryFileNames: `[name].${extension}`,
    chunkFileNames: ({ name }) =>
      name.startsWith('src/') ? `${name}.${extension}` : `src/chunks/[name]-[hash].${extension}`,
    codeSplitting: { includeDependenciesRecursively: false, groups: [{ name: choose }] },
  };
}

/** Whether a module finds the others by its own place. */
function isPlaced(file: string): boolean {
  return file === sourceFile('base/package-files');
}

/**
 * Keeps the file of a module that finds the others, or that the command's stack traces must name.
 */
function chooseOwnFile(file: string): string | undefined {
  return isPlaced(file) || watchingModules.test(file) ? outputName(file) : undefined;
}

function chooseChunk(): ChunkChoice {
  let joined: ReadonlySet<string> | undefined;
  return (file, context) => {
    joined ??= findJoined(context);
    if (!joined.has(file)) return chooseOwnFile(file);
    // The library also runs in browsers.
    return outputName(file).startsWith('src/cli/') ? 'command' : 'library';
  };
}

function findJoined(context: ChunkingContext): ReadonlySet<string> {
  const withImports = (roots: readonly string[]) => {
    const files = new Set(roots);
    for (const file of files) {
      for (const imported of context.getModuleInfo(file)?.importedIds ?? []) files.add(imported);
    }
    return files;
  };
  const loaded = [...withImports(checkModules.map(sourceFile))];
  const apart = withImports([...earlyModules.map(sourceFile), ...loaded.filter(chooseOwnFile)]);
  return new Set(loaded.filter((file) => !apart.has(file)));
}

/**
 * Puts the compiled kernel, and the scripts for threads and pages, into the modules that stand for
 * them.
 */
function embedCode(): Plugin {
  return {
    name: 'embed code',
    load: {
      filter: { id: /[\\/](?:embedded-scripts|code)\.ts$/ },
      handler: async (file) => {
        if (file === sourceFile('base/embedded-scripts')) return embedScripts();
        if (file !== sourceFile('engine/explore/kernel/code')) return undefined;
        return `export const kernelCode = Uint8Array.of(${(await compiledKernel()).join()});`;
      },
    },
  };
}

/** Chunks that import each other would run their modules in another order than the sources do. */
function forbidCycles(): Plugin {
  return {
    name: 'forbid cycles',
    generateBundle(_options, files) {
      const finished = new Set<string>();
      const visit = (name: string, path: readonly string[]): void => {
        const file = files[name];
        if (file?.type !== 'chunk' || finished.has(name)) return;
        if (path.includes(name)) this.error(`Chunks form a cycle: ${[...path, name].join(' → ')}`);
        for (const imported of file.imports) visit(imported, [...path, name]);
        finished.add(name);
      };
      for (const name of Object.keys(files)) visit(name, []);
    },
  };
}

/** An edit of a file outside `specs/` wouldn't start a new build of the specs. */
function forbidUnwatchedImports(): Plugin {
  return {
    name: 'forbid unwatched imports',
    moduleParsed({ id, importedIds, dynamicallyImportedIds }) {
      const outside = [...importedIds, ...dynamicallyImportedIds].find(
        (file) => isAbsolute(file) && !/^specs\/|node_modules\//.test(outputName(file)),
      );
      if (outside === undefined) return;
      this.error(
        `"${id}" imports "${outside}". Move that file into specs/, or import '#faultline'.`,
      );
    },
  };
}

function addFiles(files: Readonly<Record<string, string>>): Plugin {
  return {
    name: 'add files',
    generateBundle() {
      for (const [fileName, source] of Object.entries(files)) {
        this.emitFile({ type: 'asset', fileName, source });
      }
    },
  };
}

function writeLicenses(): Plugin {
  return {
    name: 'write licenses',
    generateBundle() {
      const names = [...this.getModuleIds()].flatMap(
        (file) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file.replaceAll(sep, '/'))?.[1] ?? [],
      );
      const sections = [...new Set([...names, 'xstate-oldest'])].sort().map((name) => {
        const folder = join(packageFolder, 'node_modules', name);
        const file = readdirSync(folder).find((one) => /^license/i.test(one)) ?? 'LICENSE';
        const license = readFileSync(join(folder, file), 'utf8');
        return `## ${name}\n\n${license}`;
      });
      const source = ['# Packages that are built into this one\n', ...sections].join('\n');
      this.emitFile({ type: 'asset', fileName: 'LICENSES.md', source });
    },
  };
}

/**
 * Leaves the `require` calls of the CommonJS entry as they are, so that XState loads only with the
 * one that needs it.
 */
function requireLazily(): Plugin {
  return {
    name: 'require lazily',
    resolveId: (id, importer) =>
      importer === sourceFile('testing/commonjs-entry')
        ? { id: `./src/testing/${basename(id, '.ts')}.cjs`, external: 'absolute' }
        : undefined,
  };
}

/**
 * Shortens the second copy of the library. Names stay for stack traces, and lines stay short,
 * because Node prints the line that throws.
 */
function compact(): Plugin {
  const options = {
    minifyWhitespace: true,
    minifySyntax: true,
    target: 'node26',
    lineLimit: 200,
    charset: 'utf8',
  } as const;
  return {
    name: 'compact',
    async generateBundle(_options, files) {
      for (const file of Object.values(files)) {
        if (file.type === 'chunk') file.code = (await transform(file.code, options)).code;
      }
    },
  };
}

/** Declares the CommonJS entries by the types of the ES modules. */
function declareCommonJs(): Plugin {
  return addFiles({
    'src/index.d.cts': "export * from './index.js';\n",
    'testing.d.cts': "export * from './src/testing/index.js';\n",
  });
}
