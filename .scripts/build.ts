// Builds the parts of dist/ that are missing or stale. See docs/how-it-works/build.md.
//
//   npm run build                  the whole package
//   npm run build -- code specs    only these parts
import { execFile } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs, promisify, stripVTControlCharacters } from 'node:util';
import { lock } from 'proper-lockfile';
import { build, type BuildOptions } from 'rolldown';
import { codeBundles, commonJsBundles, specsBundle } from '../.config/rolldown.config.ts';
import { labArchive } from '../src/cli/lab/archive.ts';
import {
  buildSources,
  hashSources,
  isBuildCurrent,
  stampPath,
  type BuildPart,
  type BuildStamp,
} from '../src/cli/clone-build.ts';
import { buildFolder, packageFolder } from '../src/base/package-files.ts';
import { pathFrom, renameWhenFree } from '../src/base/portable.ts';

/** Each builder writes one part, and returns the paths of its files from `dist/`. */
const builders = {
  code: () => writeBundles(codeBundles()),
  specs: () => writeBundles([specsBundle()]),
  commonjs: () => writeBundles(commonJsBundles()),
  types: writeDeclarations,
  lab: async () => {
    await runNode('dist/src/cli/lab/main.js');
    return [labArchive];
  },
} satisfies Record<BuildPart, () => Promise<readonly string[]>>;

try {
  await buildParts(chooseParts());
} catch (error) {
  console.error(stripVTControlCharacters((error as Error).message));
  process.exitCode = 1;
}

function chooseParts(): readonly BuildPart[] {
  const all = Object.keys(buildSources) as readonly BuildPart[];
  const { values, positionals } = parseArgs({
    options: { 'after-install': { type: 'boolean' } },
    allowPositionals: true,
  });
  // For a git URL, npm installs in a temporary clone with this variable, and then packs the clone
  // without `prepack`.
  const isGitInstall = process.env._PACOTE_NO_PREPARE_ !== undefined;
  if (values['after-install'] === true && !isGitInstall) return ['code', 'specs'];
  const unknown = positionals.find((name) => !Object.hasOwn(buildSources, name));
  if (unknown !== undefined) {
    throw new Error(`The build has no part "${unknown}". Use some of: ${all.join(' ')}`);
  }
  // The built code lays out the charts of the built specs.
  if (positionals.includes('lab')) positionals.push('code', 'specs');
  return all.filter((part) => positionals.length === 0 || positionals.includes(part));
}

async function buildParts(parts: readonly BuildPart[]): Promise<void> {
  process.chdir(packageFolder);
  const stamps = dirname(stampPath('code'));
  fs.mkdirSync(stamps, { recursive: true });
  // Several commands may notice the same edit. The lock of a killed build expires after 30 seconds.
  const unlock = await lock(stamps, {
    lockfilePath: join(stamps, 'lock'),
    stale: 30_000,
    update: 2000,
    retries: { retries: 3000, factor: 1, minTimeout: 200 },
  });
  try {
    // A source may change during the build, so each round looks at all parts again.
    for (let part; (part = parts.find((one) => !isBuildCurrent(one)));) await buildPart(part);
  } finally {
    await unlock();
  }
}

async function buildPart(part: BuildPart): Promise<void> {
  const sources = hashSources(part);
  fs.rmSync(stampPath(part), { force: true });
  const outputs = await builders[part]();
  removeFiles(listBuilt(part).filter((path) => !outputs.includes(path)));
  if (hashSources(part).times !== sources.times) return;
  fs.writeFileSync(stampPath(part), JSON.stringify({ ...sources, outputs } satisfies BuildStamp));
}

/**
 * Writes nothing unless all bundles succeed: the old command must still be able to start the next
 * build.
 */
async function writeBundles(bundles: readonly BuildOptions[]): Promise<readonly string[]> {
  const results = await build(bundles.map((bundle) => ({ ...bundle, write: false })));
  // The entries come first in the output, but must not be written before the chunks that they
  // import.
  const files = results.flatMap(({ output }) => output).reverse();
  for (const file of files) {
    writeIfChanged(file.fileName, Buffer.from(file.type === 'chunk' ? file.code : file.source));
  }
  return files.map(({ fileName }) => fileName);
}

/** Replaces a file in one step, because a running command may load it at any time. */
function writeIfChanged(path: string, content: Buffer): void {
  const file = join(buildFolder, path);
  if (fs.existsSync(file) && fs.readFileSync(file).equals(content)) return;
  const unfinished = join(dirname(stampPath('code')), 'unfinished');
  fs.mkdirSync(dirname(file), { recursive: true });
  fs.writeFileSync(unfinished, content);
  fs.chmodSync(unfinished, content.toString('utf8', 0, 2) === '#!' ? 0o755 : 0o644);
  renameWhenFree(unfinished, file);
}

/**
 * The compiler declares every module that the entries import. Only those that their declarations
 * import stay.
 */
async function writeDeclarations(): Promise<readonly string[]> {
  const tsc = 'node_modules/typescript-native/bin/tsc';
  removeFiles(listBuilt('types'));
  await runNode(tsc, '-p', 'src/tsconfig.build.json');
  const written = listBuilt('types').map((path) => join(buildFolder, path));
  const entries = written.filter((path) => /\b(?:index|typedoc|spec|role)\.d\.ts$/.test(path));
  const list = ['--ignoreConfig', '--listFilesOnly', '--module', 'nodenext', ...entries];
  const listed = (await runNode(tsc, ...list)).split(/\r?\n/).map((path) => resolve(path));
  const used = written.filter((path) => listed.includes(path));
  for (const path of used) {
    // The inferred types of charts are nested so deeply that much of their text is indentation.
    const text = fs.readFileSync(path, 'utf8').replace(/(?<=^ *) {4}/gm, '\t');
    fs.writeFileSync(path, text);
  }
  return used.map((path) => pathFrom(buildFolder, path));
}

/** The files in `dist/` that belong to a part, including those that an earlier build left there. */
function listBuilt(part: BuildPart): readonly string[] {
  return fs
    .readdirSync(buildFolder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => pathFrom(buildFolder, join(parentPath, name)))
    .filter((path) => !path.startsWith('.stamps/') && partOf(path) === part);
}

function partOf(path: string): BuildPart {
  if (path.includes(labArchive)) return 'lab';
  if (path.endsWith('.d.ts')) return 'types';
  if (/\.c[jt]s$/.test(path)) return 'commonjs';
  return path.startsWith('specs/') ? 'specs' : 'code';
}

function removeFiles(paths: readonly string[]): void {
  for (const path of paths) fs.rmSync(join(buildFolder, path));
}

/** Returns what the program printed. If it fails, that text is the message of the error. */
async function runNode(...argv: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, argv).catch(
    (error: Error & { readonly stdout: string; readonly stderr: string }) => {
      throw new Error(error.stdout + error.stderr || error.message);
    },
  );
  return stdout;
}
