import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync } from 'node:fs';
import { readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The root folder of the repository. */
export const top = fileURLToPath(new URL('../../..', import.meta.url));

// Inside the repository, so that Node finds its packages; laid out like the package, so that it can import itself.
const builds = join(top, 'node_modules/.cache/faultline-cli');

/**
 * Builds the command line from the current source, without checking types.
 *
 * `dist` may be outdated or missing. Running the source through tsx would cost each of many processes more time
 * than this build costs in total. Builds are cached by the hash of their sources.
 *
 * @returns The path of the program.
 */
export async function builtProgram(): Promise<string> {
  const sources = ['src', 'specs'].flatMap(sourcesIn).map((path) => ({
    path,
    text: readFileSync(join(top, path), 'utf8'),
  }));
  const packageJson = readFileSync(join(top, 'package.json'), 'utf8');
  const hash = createHash('sha256').update(JSON.stringify([packageJson, sources]));
  const folder = join(builds, hash.digest('hex').slice(0, 16));
  if (!existsSync(folder)) await build(sources, folder);
  return join(folder, 'dist/src/cli/main.js');
}

interface Source {
  readonly path: string;
  readonly text: string;
}

function sourcesIn(folder: string): readonly string[] {
  return readdirSync(join(top, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !/\.(test|test-d|fixture)\.ts$/.test(path))
    .filter((path) => !/^lab[\\/]/.test(path))
    .map((path) => `${folder}/${path}`)
    .sort();
}

async function build(sources: readonly Source[], folder: string): Promise<void> {
  const { default: ts } = await import('typescript');
  const compilerOptions = {
    module: ts.ModuleKind.ESNext,
    target: ts.ScriptTarget.ES2022,
    rewriteRelativeImportExtensions: true,
    verbatimModuleSyntax: true,
  };
  mkdirSync(builds, { recursive: true });
  const unfinished = mkdtempSync(join(builds, 'unfinished-'));
  for (const { path, text } of sources) {
    const file = join(unfinished, 'dist', path.replace(/\.ts$/, '.js'));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, ts.transpileModule(text, { compilerOptions }).outputText);
  }
  cpSync(join(top, 'package.json'), join(unfinished, 'package.json'));
  for (const step of ['write-esbuild.js', 'join-modules.js']) {
    execFileSync(process.execPath, [join(top, '.scripts', step), join(unfinished, 'dist')]);
  }
  removeOld();
  try {
    renameSync(unfinished, folder);
  } catch {
    // Another test file has finished the same build first.
    rmSync(unfinished, { recursive: true });
  }
}

const hourMs = 3_600_000;

function removeOld(): void {
  for (const name of readdirSync(builds)) {
    const folder = join(builds, name);
    const { mtimeMs } = statSync(folder, { throwIfNoEntry: false }) ?? { mtimeMs: Date.now() };
    if (Date.now() - mtimeMs > hourMs) rmSync(folder, { recursive: true, force: true });
  }
}
