// What the package's JavaScript is made of. See docs/how-it-works/build.md.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, isAbsolute, join, relative, sep } from 'node:path';
import type { BuildOptions, ChunkingContext, OutputOptions, Plugin } from 'rolldown';
import { compiledKernel } from '../.scripts/compiled-kernel.js';
import { embedScripts } from '../src/cli/lab/embed-scripts.ts';
import {
  addressedModules,
  ownFolder,
  packageFolder,
  watchingModules,
} from '../src/package-files.ts';
import { coreFolder, isCoreModule } from './compiled-core.ts';

/** The modules of `src` that `package.json` names, and the one that builds the lab. */
const entries = [
  'cli/main',
  'cli/project/typedoc',
  'docgen/index',
  'runtime/index',
  'cli/lab/main',
];

/** The modules that the tests of the command line call, so as not to start a process each time. */
const testedModules = ['cli/command-line', 'failure', 'cli/progress'];

/** What every check loads. Node needs most of a millisecond to find and link a module, so these become two files. */
const checkModules = ['cli/commands/check', 'exports/for-specs'];

/** What loads before a command has chosen its XState, or must not be in the files of a check. */
const earlyModules = ['cli/main', 'cli/help', 'cli/terminal', 'package-files'];

/** The packages of which Faultline needs only a small part. The others are installed with it. */
const bundledPackages = /^(?:zod|@lezer)(?:\/|$)/;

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
  transform: { target: 'es2022' },
  experimental: { attachDebugInfo: 'none' },
  // Node's CommonJS has no `import.meta.resolve`, and the code does without.
  checks: { emptyImportMeta: false, pluginTimings: false, ineffectiveDynamicImport: false },
  onLog: (_level, { message }) => {
    throw new Error(message);
  },
} satisfies BuildOptions;

/** The bundles of the package, for an output folder: its ES modules, its specs, and what tests need as CommonJS. */
export function bundles(dir: string): BuildOptions[] {
  const output = {
    dir,
    minifyInternalExports: false,
    // The declarations have the docstrings.
    comments: { jsdoc: false },
  } satisfies OutputOptions;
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
    {
      ...shared,
      input: withOutputNames(specFiles()),
      // Charts show the names of functions, which a joined file would number.
      output: { ...output, preserveModules: true, preserveModulesRoot: packageFolder },
    },
    {
      ...shared,
      input: withOutputNames(specFiles().filter((file) => /[\\/](?:spec|role)\.ts$/.test(file))),
      output: {
        ...output,
        preserveModules: true,
        preserveModulesRoot: packageFolder,
        format: 'cjs',
        entryFileNames: '[name].cjs',
      },
    },
    {
      ...shared,
      input: {
        testing: sourceFile('testing/commonjs-entry'),
        ...withOutputNames(
          ['index', 'exports/for-specs', 'testing/index', 'testing/races-only'].map(sourceFile),
        ),
      },
      plugins: [embedCode(), forbidCycles(), requireLazily(), declareCommonJs()],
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

/** The core with a file for each module, for the slow tests. */
export function coreModules(): BuildOptions {
  const files = readdirSync(ownFolder, { recursive: true, encoding: 'utf8' }).map((path) =>
    join(ownFolder, path),
  );
  return {
    ...shared,
    input: withOutputNames(files.filter(isCoreModule)),
    treeshake: false,
    plugins: [embedCode()],
    output: { dir: coreFolder, preserveModules: true, preserveModulesRoot: packageFolder },
  };
}

/** The modules of the bundled specs and of their lessons. */
function specFiles(): readonly string[] {
  const folder = join(packageFolder, 'specs');
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => /^[^\\/]+[\\/](?:spec|role|lab[\\/]lessons[\\/][^.]+)\.ts$/.test(path))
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
  return file === sourceFile('package-files');
}

/** Keeps the file of a module that finds the others, or that the command's stack traces must name. */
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

/** Puts the compiled kernel, and the scripts for threads and pages, into the modules that stand for them. */
function embedCode(): Plugin {
  return {
    name: 'embed code',
    load: {
      filter: { id: /[\\/](?:embedded-scripts|code)\.ts$/ },
      handler: async (file) => {
        if (file === sourceFile('embedded-scripts')) return embedScripts();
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

function writeLicenses(): Plugin {
  return {
    name: 'write licenses',
    generateBundle() {
      const names = [...this.getModuleIds()].flatMap(
        (file) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file.replaceAll(sep, '/'))?.[1] ?? [],
      );
      const sections = [...new Set(names)].sort().map((name) => {
        const license = readFileSync(join(packageFolder, 'node_modules', name, 'LICENSE'), 'utf8');
        return `## ${name}\n\n${license}`;
      });
      const source = ['# Packages that are built into this one\n', ...sections].join('\n');
      this.emitFile({ type: 'asset', fileName: 'LICENSES.md', source });
    },
  };
}

/** Leaves the `require` calls of the CommonJS entry as they are, so that XState loads only with the one that needs it. */
function requireLazily(): Plugin {
  return {
    name: 'require lazily',
    resolveId: (id, importer) =>
      importer === sourceFile('testing/commonjs-entry')
        ? { id: `./src/testing/${basename(id, '.ts')}.cjs`, external: 'absolute' }
        : undefined,
  };
}

/** Declares the CommonJS entry by the types of the ES module, of which it may only import types. */
function declareCommonJs(): Plugin {
  return {
    name: 'declare CommonJS',
    generateBundle() {
      const values = this.getModuleInfo(sourceFile('testing/index'))?.exports ?? [];
      const from = "from './src/testing/index.js' with { 'resolution-mode': 'import' }";
      const classes = values.filter((name) => /^[A-Z]/.test(name));
      const lines = [
        `import type * as testing ${from};`,
        `export type * ${from};`,
        ...values.map((name) => `export declare const ${name}: typeof testing.${name};`),
        ...classes.map((name) => `export type ${name} = testing.${name};`),
      ];
      this.emitFile({ type: 'asset', fileName: 'testing.d.cts', source: `${lines.join('\n')}\n` });
    },
  };
}
