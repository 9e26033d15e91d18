// Keeps `dist/` as new as the sources, in a clone of the repository. See
// docs/how-it-works/build.md.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import { buildFolder, packageFolder } from '../base/package-files.ts';

const script = join(packageFolder, '.scripts/build.ts');

/** Whether this is a clone of the repository, and not an installed package. */
export const isClone = existsSync(script);

const scripts = ['build.ts', 'build-for-tests.ts', 'compiled-kernel.js', 'run-assemblyscript.js'];
const tools = [
  '.config',
  ...scripts.map((name) => `.scripts/${name}`),
  'package.json',
  'package-lock.json',
  'tsconfig.json',
];

/**
 * The files and folders from which each part of `dist/` is built. The parts are built in this
 * order.
 */
export const buildSources = {
  code: [...tools, 'src'],
  specs: [...tools, 'specs'],
  commonjs: [...tools, 'src', 'specs'],
  types: [...tools, 'src', 'specs'],
  lab: [...tools, 'src', 'specs', 'docs/reference/glossary.json'],
} as const;

/** A part of `dist/` that is built on its own. A check needs only `code` and `specs`. */
export type BuildPart = keyof typeof buildSources;

/** The record of a part's last build. */
export interface BuildStamp {
  /**
   * A hash of the sizes and timestamps of the source files. While this hash stays the same, their
   * contents needn't be read.
   */
  readonly times: string;
  /** A hash of the contents of the sources. */
  readonly contents: string;
  /** The files that the build wrote, as paths from `dist/`. */
  readonly outputs: readonly string[];
}

/**
 * Builds those of the parts that are missing or stale, and says so on stderr. An installed package
 * has no sources, so there this function does nothing.
 *
 * @throws FaultlineError `FL603` if the build fails.
 */
export async function updateBuild(...parts: readonly BuildPart[]): Promise<void> {
  const stale = isClone ? parts.filter((part) => !isBuildCurrent(part)) : [];
  if (stale.length === 0) return;
  const { execFile } = await import('node:child_process');
  const patience = stale.includes('lab') ? ' This can take a minute.' : '';
  process.stderr.write(`Building from the current sources: ${stale.join(', ')}.${patience}\n`);
  const failure = await new Promise<string | undefined>((resolve) => {
    const argv = [script, ...stale];
    execFile(process.execPath, argv, { cwd: packageFolder }, (error, _, stderr) =>
      resolve(error === null ? undefined : stderr.trim() || error.message),
    );
  });
  if (failure === undefined) return;
  // This import is dynamic, so that the command can still rebuild `dist/` after an edit has broken
  // that module.
  const { FaultlineError } = await import('../base/errors.ts');
  throw new FaultlineError(
    'FL603',
    `The sources in "${packageFolder}" can't be built:\n\n${failure}\n`,
    'correct this error. If a package is missing, run npm ci in that folder.',
  );
}

/** Whether a part was built from the current sources, and still has all its files. */
export function isBuildCurrent(part: BuildPart): boolean {
  const stamp = readStamp(part);
  if (!stamp?.outputs.every((path) => existsSync(`${buildFolder}/${path}`))) return false;
  const files = listSources(part);
  return stamp.times === hashTimes(files) || stamp.contents === hashContents(files);
}

/** Hashes the current sources of a part. */
export function hashSources(part: BuildPart): Omit<BuildStamp, 'outputs'> {
  const files = listSources(part);
  return { times: hashTimes(files), contents: hashContents(files) };
}

/** The file that holds the {@link BuildStamp} of a part. */
export function stampPath(part: BuildPart): string {
  return join(buildFolder, '.stamps', `${part}.json`);
}

function readStamp(part: BuildPart): BuildStamp | undefined {
  try {
    return JSON.parse(readFileSync(stampPath(part), 'utf8')) as BuildStamp;
  } catch {
    return undefined;
  }
}

/** Files by their paths from the root of the clone. */
type SourceFiles = ReadonlyMap<string, Stats>;

/**
 * Matches the files that don't affect the build: tests, pages, and the temporary files of editors.
 */
const unbuilt = /^\.|~$|\.md$|\.test(?:-d)?\.tsx?$/;

function listSources(part: BuildPart): SourceFiles {
  const files = new Map<string, Stats>();
  const visit = (path: string) => {
    const stats = statSync(`${packageFolder}/${path}`, { throwIfNoEntry: false });
    if (stats?.isFile()) files.set(path, stats);
    if (!stats?.isDirectory()) return;
    for (const name of readdirSync(`${packageFolder}/${path}`)) {
      if (!unbuilt.test(name)) visit(`${path}/${name}`);
    }
  };
  for (const path of buildSources[part]) visit(path);
  return files;
}

/**
 * Hashes the sizes and times of files. It includes `ctime`, because tools such as `cp -p` preserve
 * `mtime`.
 */
function hashTimes(files: SourceFiles): string {
  let text = '';
  for (const [path, { size, mtimeMs, ctimeMs }] of files) {
    text += `${path} ${size} ${mtimeMs} ${ctimeMs}\n`;
  }
  return createHash('sha256').update(text).digest('hex');
}

function hashContents(files: SourceFiles): string {
  const hash = createHash('sha256');
  for (const path of files.keys()) {
    hash.update(`\0${path}\0`).update(readFileSync(`${packageFolder}/${path}`));
  }
  return hash.digest('hex');
}
