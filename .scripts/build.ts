// Builds the package into dist. See docs/how-it-works/build.md.
//
//   node --import tsx .scripts/build.ts                 everything
//   node --import tsx .scripts/build.ts --if-changed    the same, unless dist was built from these sources
//   node --import tsx .scripts/build.ts --code FOLDER   only the JavaScript, for tests
//   node --import tsx .scripts/build.ts --core          only the core, for tests: see .config/compiled-core.ts
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { build } from 'rolldown';
import { coreFolder } from '../.config/compiled-core.ts';
import { bundles, coreModules } from '../.config/rolldown.config.ts';
import { packageFolder } from '../src/package-files.ts';

const { values } = parseArgs({
  options: {
    'if-changed': { type: 'boolean' },
    code: { type: 'string' },
    core: { type: 'boolean' },
  },
});
process.chdir(packageFolder);
if (values.code !== undefined) await buildCode(values.code);
else if (values.core === true) await buildUnlessCurrent(coreFolder, buildCore);
else {
  // npm prepares a package from a git URL twice: when it installs its dependencies, and when it packs it.
  if (values['if-changed'] !== true) rmSync('dist', { recursive: true, force: true });
  await buildUnlessCurrent('dist', buildPackage);
}

async function buildUnlessCurrent(folder: string, write: () => Promise<void>): Promise<void> {
  const stamp = join(folder, '.sources');
  const hash = hashSources();
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === hash) return;
  rmSync(folder, { recursive: true, force: true });
  await write();
  writeFileSync(stamp, hash);
}

async function buildPackage(): Promise<void> {
  await buildCode('dist');
  writeDeclarations();
  runNode('dist/src/cli/lab/main.js');
}

async function buildCore(): Promise<void> {
  await build(coreModules());
  writeFileSync(join(coreFolder, 'package.json'), '{ "type": "module" }\n');
}

async function buildCode(folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  await build(bundles(folder));
  runNode('.scripts/write-esbuild.js', folder);
}

/** The compiler declares every module that the entries import. Only those that their declarations import stay. */
function writeDeclarations(): void {
  const tsc = 'node_modules/typescript-native/bin/tsc';
  runNode(tsc, '-p', 'src/tsconfig.build.json');
  const written = readdirSync('dist', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.d.ts'))
    .map((path) => resolve('dist', path));
  const entries = written.filter((path) => /\b(?:index|typedoc|spec|role)\.d\.ts$/.test(path));
  const list = ['--ignoreConfig', '--listFilesOnly', '--module', 'nodenext', ...entries];
  const listed = execFileSync(process.execPath, [tsc, ...list], { encoding: 'utf8' });
  const used = new Set(listed.split(/\r?\n/).map((path) => resolve(path)));
  for (const path of written) {
    if (used.has(path)) writeFileSync(path, withPlainTypedArrays(readFileSync(path, 'utf8')));
    else rmSync(path);
  }
}

/** Typed arrays have a type parameter only from TypeScript 5.7 on. */
function withPlainTypedArrays(declarations: string): string {
  return declarations.replace(/(?<=\dArray)<ArrayBuffer(?:Like)?>/g, '');
}

function runNode(...argv: readonly string[]): void {
  execFileSync(process.execPath, argv, { stdio: 'inherit' });
}

function hashSources(): string {
  const files = ['src', 'specs', '.config', '.scripts']
    .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  const others = [
    'package.json',
    'package-lock.json',
    'tsconfig.json',
    'docs/reference/glossary.json',
  ];
  const hash = createHash('sha256');
  for (const path of [...files, ...others.filter(existsSync)].sort()) {
    hash.update(`${path}\0`).update(readFileSync(path));
  }
  return hash.digest('hex');
}
