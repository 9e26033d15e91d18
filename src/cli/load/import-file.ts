import { Console } from 'node:console';
import { rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Writable } from 'node:stream';
import { pathToFileURL, URL } from 'node:url';
import { moduleUrl, ownFolder } from '../../base/package-files.ts';
import { addWrittenCode } from '../../engine/functions/code-text.ts';
import { sourceText } from '../../engine/functions/function-source.ts';
import { bundleFile, bundlePartly, viteVariables, type Bundle } from './bundle-file.ts';
import { lineOfFunction } from '../../engine/functions/function-internals.ts';
import { guard, writing } from './guard.ts';
import { installGuard } from './guarded-system.ts';
import { copyFolder, unlessBlocked } from './interference.ts';
import { unloadedExport } from './spec-exports.ts';
import { temporaryFolder } from './temporary-folder.ts';
import {
  writtenCodeIn,
  writtenPlacesIn,
  type FindPlace,
  type WrittenPlace,
} from './written-code.ts';

/**
 * For each imported file, a function that is defined at its top level, and so closes over the
 * file's variables.
 */
export const scopes = new Map<string, () => unknown>();

/** The exports of a module, by name. */
export type Exports = Readonly<Record<string, unknown>>;

/** The bundles of the files that were imported, by path. */
const bundles = new Map<string, Bundle>();

/**
 * For each bundle, the function that finds its code in the user's files. The newest bundle comes
 * first.
 */
const placeFinders: FindPlace[] = [];

/**
 * Imports a user's JavaScript or TypeScript file with all its imports. Types are not checked.
 *
 * @param path - An absolute path.
 * @param how - `partly` replaces what fails by stubs, and lists it in the export
 *   {@link unloadedExport}.
 * @throws Any error that the file throws; an error of esbuild if it doesn't compile.
 */
export async function importFile(
  path: string,
  how: 'whole' | 'partly' = 'whole',
): Promise<Exports> {
  // Stdout is reserved for results, which programs may read, so the file's output goes to stderr.
  const output = guard.isSecondRun ? discardingStream() : process.stderr;
  globalThis.console = new Console(output);
  // XState builds charts recursively, so the line of the user's file is deep in the stack.
  Error.stackTraceLimit = 50;
  process.setSourceMapsEnabled(true);
  await installGuard();
  const bundle = how === 'whole' ? await bundleFile(path) : await partialBundle(path);
  bundles.set(path, bundle);
  addWrittenCode(writtenCodeIn(bundle));
  placeFinders.unshift(writtenPlacesIn(bundle, dirname(path)));
  // A program may write to stdout without the console.
  const { stdout } = process;
  const write = stdout.write.bind(stdout);
  stdout.write = output.write.bind(output);
  try {
    const loading = importText(
      { ...bundle, text: `${bundle.text}\nexport const faultline$$scope = () => undefined;` },
      'faultline-spec-',
    );
    // A partial load needs no overall timeout, because each of its statements has its own.
    const { faultline$$scope, ...exports } = await (how === 'whole'
      ? unlessBlocked(loading)
      : loading);
    scopes.set(path, faultline$$scope as () => unknown);
    return exports;
  } finally {
    stdout.write = write;
    // Restore `URL`, which some packages for browsers replace with an imitation.
    globalThis.URL = URL;
  }
}

async function partialBundle(path: string): Promise<Bundle> {
  const { withEachStatementTried } = await import('./partial-load.ts');
  const { emptyBrowser } = await import('../../check/machine/empty-browser.ts');
  const globals = Object.keys(emptyBrowser()).map(
    (name) => [name, `$load.browser.${name}`] as const,
  );
  const { text, ...bundle } = await bundlePartly(path, {
    ...Object.fromEntries(globals),
    'process.env': '$env',
    'import.meta.env': '$viteEnv',
  });
  const vite = JSON.stringify(viteVariables(dirname(path)));
  const variables = `const $env=$load.withExamples(process.env),$viteEnv=$load.withExamples(${vite});`;
  const own = moduleUrl('cli/load/partial-load');
  const start = `import{PartialLoad as $Load}from${JSON.stringify(own)};const $load=new $Load();`;
  const tried = withEachStatementTried(text.slice(bundle.prelude.length));
  const end = `export const ${unloadedExport}=$load.finish();`;
  return { ...bundle, text: start + variables + bundle.prelude + tried + end };
}

/**
 * The code of all files imported so far, with the modules that they import, except packages. It
 * doesn't depend on where the files are.
 */
export function importedCode(): string {
  // esbuild names each module in a comment, and removes all others.
  return [...bundles]
    .map(([path, { code }]) => withoutFolders(code, path).replaceAll(/^\/\/ .*\n/gm, ''))
    .join('');
}

/** Where the user has written a function of an imported file. Undefined for any other function. */
export function findWrittenPlace(code: object): WrittenPlace | undefined {
  const line = lineOfFunction(code);
  return placeFinders
    .map((find) => find(sourceText(code), line))
    .find((place) => place !== undefined);
}

/** The bundled code of an imported file, including the modules that it imports, except packages. */
export function bundledCode(path: string): string | undefined {
  return bundles.get(path)?.code;
}

/**
 * Removes the folders of packages, of Faultline and of the project from a bundle's text, because
 * these paths differ between installations.
 */
function withoutFolders(code: string, path: string): string {
  const folders: string[] = [];
  for (let at = dirname(path); at !== dirname(at); at = dirname(at)) folders.push(at);
  const places = [
    pathToFileURL(ownFolder).href,
    ...folders.flatMap((at) => [pathToFileURL(at).href, at]),
  ];
  return places
    .map((place) => JSON.stringify(place).slice(0, -1))
    .reduce((text, place) => text.replaceAll(place, '"'), code)
    .replaceAll(/"[^"\n]*\/node_modules\//g, '"');
}

/**
 * Imports a file again, with fresh copies of all its modules except packages. Output of the copies
 * during loading is discarded, because the user has already seen it.
 */
export async function importCopy(path: string): Promise<Exports> {
  const { text } = bundles.get(path) ?? (await bundleFile(path));
  const { console } = globalThis;
  globalThis.console = new Console(discardingStream());
  try {
    // Leave out the source map, so that stack traces show the copy's folder and its errors can be
    // recognized.
    return await importText({ text, map: '' }, copyFolder);
  } finally {
    globalThis.console = console;
  }
}

function discardingStream(): Writable {
  return new Writable({ write: (_chunk, _encoding, done) => done() });
}

/** Imports a bundle. Each call creates new modules, because the file name is unique. */
async function importText(
  { text, map }: Pick<Bundle, 'text' | 'map'>,
  prefix: string,
): Promise<Exports> {
  const folder = temporaryFolder(prefix);
  const remove = () => rmSync(folder, { recursive: true, force: true });
  // Remove the temporary file on exit too, in case it never finishes loading.
  process.on('exit', remove);
  // A logger may copy all output to a file, and would then run whenever Faultline prints.
  const writers = [process.stdout, process.stderr].map(
    (stream) => [stream, Reflect.get(stream, 'write')] as const,
  );
  try {
    const file = join(folder, 'spec.mjs');
    writing(file, () => {
      // Append an `await`. If a module without one throws a value that isn't an `Error`, Node
      // prints a line of its own source.
      writeFileSync(file, `${text}\nawait 0;${map}`);
    });
    const { default: whole, ...named } = (await import(pathToFileURL(file).href)) as Exports;
    return whole === undefined ? named : { default: whole, ...named };
  } finally {
    for (const [stream, write] of writers) stream.write = write;
    process.off('exit', remove);
    remove();
  }
}

const { cache } = createRequire(import.meta.url);

/** The loaded CommonJS files, except for those of XState, esbuild and the TypeScript compiler. */
export function commonJsFiles(): readonly string[] {
  const own = /[\\/](?:node_modules[\\/](?:xstate|esbuild)|dist[\\/]xstate-oldest)[\\/]/;
  return Object.keys(cache).filter((file) => !own.test(file));
}
