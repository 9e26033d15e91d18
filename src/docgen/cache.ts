import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, extname, join, relative, resolve } from 'node:path';
import { build, type Loader, type Plugin } from 'esbuild';
import { ownFolder } from '../base/package-files.ts';
import { FaultlineError } from '../base/errors.ts';
import type { CheckJson } from '../report/formats/check-json.ts';
import { decodeText } from '../report/decode-text.ts';
import { pathFrom } from '../base/portable.ts';
import { Manifest } from './manifest.ts';
import type { PlannedFile } from './output.ts';
import { isAsWritten, textHash, type WrittenFiles } from './text-files.ts';
import type { CountedSteps, TrialOutcome } from './study.ts';

/** The cached checks of one protocol, with the key of their inputs. */
export interface KnownChecks {
  /** See `contentKey`. */
  readonly key: string;
  /** The file that exports the protocol, relative to the output folder. A manifest may lack it. */
  readonly file?: string;
  /** The checks, by name. */
  readonly checks: Readonly<Record<string, CheckJson>>;
  /** The explored steps of the sizes, by the names of their checks. */
  readonly steps: Readonly<Record<string, CountedSteps>>;
  /** Whether each size catches each mutation that was tried in it. */
  readonly trials?: Readonly<Record<string, TrialOutcome>>;
  /** The record of the page that was last generated from these checks. */
  readonly pages?: WrittenPages | undefined;
}

/**
 * Reads the cached checks of an earlier run from the manifest of a folder.
 *
 * @returns Empty if the file is missing or unreadable; then every check is repeated.
 * @throws FaultlineError `FL605` if the file exists but Faultline didn't write it.
 */
export function readKnown(folder: string): Readonly<Record<string, KnownChecks>> {
  return new Manifest(folder).protocols as Readonly<Record<string, KnownChecks>>;
}

/**
 * Saves the checks of a protocol, and keeps those of others.
 *
 * @throws FaultlineError `FL604` if the file can't be written.
 */
export function keepKnown(folder: string, id: string, known: KnownChecks): void {
  const manifest = new Manifest(folder);
  manifest.protocols = { ...manifest.protocols, [id]: known };
  manifest.save();
}

/**
 * Rejects a page that would replace that of another file.
 *
 * @param file - Absolute path of the file that exports the protocol.
 * @throws FaultlineError `FL605` if the page is about another file that still exists.
 * @internal
 */
export function requireSameFile(
  folder: string,
  { id, file }: { readonly id: string; readonly file: string },
  { file: other }: Pick<KnownChecks, 'file'>,
): void {
  if (other === undefined || resolve(folder, other) === file) return;
  if (!existsSync(resolve(folder, other))) return;
  throw new FaultlineError(
    'FL605',
    `The page "${join(folder, `${id}.md`)}" already documents "${relative('.', resolve(folder, other))}", whose protocol has the same id as this protocol.`,
    'give one of them another id, or write the pages into different folders with --out.',
  );
}

/** The hashes of the generated files, which show whether they are up to date. */
export interface WrittenPages {
  /** See `pagesKey`. */
  readonly key: string;
  /** The number of checks that the files are based on. */
  readonly checks: number;
  readonly files: WrittenFiles;
}

/**
 * Hashes all inputs of a page and its pictures. Equal keys give equal files.
 *
 * @param parts - The key of the checks, and the other inputs of the page, as plain data.
 * @returns 64 hexadecimal digits.
 */
export function pagesKey(parts: readonly unknown[]): string {
  return textHash(JSON.stringify([pageToolKey(), ...parts]));
}

/** The cache entry for written files. */
export function writtenPages(
  key: string,
  files: ReadonlyMap<string, string>,
  checks: number,
): WrittenPages {
  const hashes = [...files].map(([path, text]) => [path, textHash(text)] as const);
  return { key, checks, files: Object.fromEntries(hashes) };
}

/**
 * Returns the existing files if they are up to date.
 *
 * @returns The files and the number of their checks. Undefined if anything differs or is unknown;
 *   then generate them.
 *
 * Cost: each file is read once.
 */
export function unchangedFiles(
  folder: string,
  key: string,
  written: WrittenPages | undefined,
): { readonly files: readonly PlannedFile[]; readonly known: number } | undefined {
  if (written?.key !== key) return undefined;
  const files = Object.entries(written.files);
  if (!files.every(([path, hash]) => isAsWritten(join(folder, path), hash))) return undefined;
  return { files: files.map(([path]) => ({ path, state: 'same' })), known: written.checks };
}

/**
 * Hashes a spec: its file and all its imports, including packages, after compilation, and the
 * versions of its dependencies. Specs with equal keys give equal checks.
 *
 * @param path - Absolute path of the file that exports the protocol.
 * @param versions - The other dependencies of the result, such as `faultline 0.1.0`.
 * @returns 64 hexadecimal digits.
 */
export async function contentKey(path: string, versions: readonly string[]): Promise<string> {
  const { outputFiles } = await build({
    // The file is passed as stdin, because esbuild would read a star in an entry point's path as a
    // glob.
    stdin: {
      contents: decodeText(readFileSync(path)),
      sourcefile: path,
      resolveDir: dirname(path),
      loader: loaderOf(path),
    },
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    // Use the files of a package that Node runs, not those that it has for bundlers.
    conditions: [],
    // Leave out Faultline and XState, because their versions identify them. A user's package may
    // change without a new version.
    external: ['#faultline', '#faultline/internal', 'xstate'],
    loader: { '.node': 'binary', '.wasm': 'binary' },
    plugins: [leaveOutChecker, leaveOutMissing],
    minifyWhitespace: true,
    legalComments: 'none',
    logLevel: 'silent',
  });
  const hash = createHash('sha256');
  for (const version of versions) hash.update(`${version}\n`);
  for (const { contents } of outputFiles) hash.update(contents);
  return hash.digest('hex');
}

const loaders: ReadonlyMap<string, Loader> = new Map([
  ['.ts', 'ts'],
  ['.mts', 'ts'],
  ['.cts', 'ts'],
  ['.tsx', 'tsx'],
  ['.json', 'json'],
]);

function loaderOf(path: string): Loader {
  // JSX is a superset of JavaScript.
  return loaders.get(extname(path).toLowerCase()) ?? 'jsx';
}

/**
 * Leaves Faultline's own code out of the hash. The bundled specs stay in, because they can be
 * edited in a clone.
 */
const leaveOutChecker: Plugin = {
  name: 'leave out the checker',
  setup: (building) => {
    building.onResolve({ filter: /^faultline(?:\/[^/]+)?$/ }, ({ path }) => ({
      path,
      external: true,
    }));
  },
};

/**
 * Leaves missing packages out of the hash, because a spec can run without them, as with optional
 * dependencies.
 */
const leaveOutMissing: Plugin = {
  name: 'leave out what is missing',
  setup: (building) => {
    building.onResolve({ filter: /^[^./]/ }, async ({ path, pluginData, ...asked }) => {
      if (pluginData === leaveOutMissing) return undefined;
      const found = await building.resolve(path, { ...asked, pluginData: leaveOutMissing });
      return found.errors.length === 0 ? found : { path, external: true };
    });
  },
};

/**
 * The source folders that can't change the result of a check, and so are left out of the checker's
 * hash.
 */
const leaves = new Set(['cli', 'docgen', 'testing', 'runtime', 'lab']);

/**
 * Hashes the checker's own files, because its results can change between two releases. XState is
 * included by its version.
 *
 * @param folder - The folder to hash. Defaults to the checker's own.
 * @returns 64 hexadecimal digits.
 *
 * Cost: reads every file of the core, which takes some hundredths of a second.
 */
export function toolKey(folder = ownFolder): string {
  const folders = readdirSync(folder).filter((name) => !leaves.has(name) && !name.includes('.'));
  return keyOf(folder, folders, 'xstate');
}

/**
 * Hashes the code that turns checks into pages. ELK, which lays out the charts, is included by its
 * version.
 *
 * @returns 64 hexadecimal digits.
 */
function pageToolKey(): string {
  return keyOf(ownFolder, ['docgen'], 'elkjs');
}

function keyOf(folder: string, folders: readonly string[], library: string): string {
  const hash = createHash('sha256');
  const files = folders.flatMap((name) => codeIn(join(folder, name)));
  for (const path of files.map((file) => pathFrom(folder, file)).sort()) {
    hash.update(`${path}\n`).update(readFileSync(join(folder, path)));
  }
  const { version } = createRequire(import.meta.url)(`${library}/package.json`) as {
    version: string;
  };
  return hash.update(version).digest('hex');
}

function codeIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile() && isCode(entry.name))
    .map(({ parentPath, name }) => join(parentPath, name));
}

function isCode(name: string): boolean {
  return /\.[jt]s$/.test(name) && !/\.(?:test|test-d|d)\.ts$/.test(name);
}
