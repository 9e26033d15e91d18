import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync } from 'node:fs';
import { readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The root folder of the repository. */
export const top = fileURLToPath(new URL('../../../..', import.meta.url));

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
  const hash = createHash('sha256');
  for (const path of sourceFiles()) hash.update(`${path}\0`).update(readFileSync(join(top, path)));
  const folder = join(builds, hash.digest('hex').slice(0, 16));
  if (!existsSync(folder)) build(folder);
  return join(folder, 'dist/src/cli/main.js');
}

function sourceFiles(): readonly string[] {
  const modules = ['src', 'specs'].flatMap((folder) =>
    readdirSync(join(top, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.ts') && !/\.(test|test-d|fixture)\.ts$/.test(path))
      .map((path) => `${folder}/${path}`),
  );
  return ['package.json', '.config/rolldown.config.ts', ...modules.sort()];
}

function build(folder: string): void {
  mkdirSync(builds, { recursive: true });
  const unfinished = mkdtempSync(join(builds, 'unfinished-'));
  cpSync(join(top, 'package.json'), join(unfinished, 'package.json'));
  const argv = ['--import', 'tsx', '.scripts/build.ts', '--code', join(unfinished, 'dist')];
  execFileSync(process.execPath, argv, { cwd: top });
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
