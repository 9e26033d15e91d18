import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, matchesGlob, resolve, sep } from 'node:path';
import { FaultlineError } from '../../base/errors.ts';
import { decodeText, isMisreadUtf16 } from '../../report/decode-text.ts';
import type { CommandInput } from '../options/options.ts';

const wildcard = /[*?{]/;

/**
 * Whether an argument stands for several files: it is a folder or a glob. A bare word counts as a
 * folder only if no bundled spec has that name.
 */
export function isFolderOrGlob(argument: string, specNames: readonly string[]): boolean {
  if (specNames.includes(argument)) return false;
  if (existsSync(argument)) return statSync(argument).isDirectory();
  // What follows a `#` is the name of an export.
  return wildcard.test(argument) && !argument.includes('#');
}

/**
 * Whether a command names a folder, a glob, or several source files, as when a shell has expanded a
 * glob.
 */
export function isProject(given: CommandInput, specNames: readonly string[]): boolean {
  const isFile = (name: string) => sourceFile.test(name) && existsSync(name);
  const areFiles = given.arguments.length > 1 && given.arguments.every(isFile);
  return areFiles || isFolderOrGlob(given.argument, specNames);
}

/** The files of a folder or a glob. */
export interface SourceFiles {
  /** Those that make a machine or a protocol, in alphabetical order, as they would be typed. */
  readonly paths: readonly string[];
  /**
   * Whether the folder or glob covers an absolute path, even if that file doesn't exist or makes no
   * machine.
   */
  readonly covers: (path: string) => boolean;
}

/** Matches the folders to skip: hidden ones, installed packages, build output and tests. */
const skippedFolder = /^(?:\..*|node_modules|dist|build|out|coverage|__tests__|__mocks__)$/;
const skippedFile = /\.(?:test|spec|test-d|stories|d|min)\.\w+$/;
const sourceFile = /\.(?:[cm]?[jt]s|[jt]sx|vue|svelte|astro)$/i;

/** Finds the files of a folder, or those that match a glob with `*`, `**`, `?` and `{a,b}`. */
export function sourceFiles(argument: string): SourceFiles {
  const parts = argument.split(/[\\/]/);
  const fixed = existsSync(argument) ? parts.length : parts.findIndex((one) => wildcard.test(one));
  // Without its slash, `C:` would be the current folder of that drive.
  const folder = fixed === 0 ? '.' : `${parts.slice(0, fixed).join('/')}/`;
  // Brackets are plain text, because routers name folders such as `[id]`.
  const glob = parts.slice(fixed).filter(Boolean).join('/').replaceAll('[', '[[]');
  const top = join(resolve(folder), sep);
  // A glob that matches a folder also matches the files in it.
  const matches = (path: string): boolean =>
    path !== '.' && (matchesGlob(path, glob) || matches(dirname(path)));
  const covers = (path: string) =>
    path.startsWith(top) && (glob === '' || matches(path.slice(top.length)));
  const isWanted = (path: string) =>
    covers(resolve(path)) &&
    (argument.endsWith('.json') || (sourceFile.test(path) && makesCharts(path)));
  return { paths: existsSync(folder) ? filesIn(folder).filter(isWanted) : [], covers };
}

/**
 * Whether the text of a file names a function that makes a machine or a protocol. Other files are
 * never run.
 */
export function makesCharts(path: string): boolean {
  const text = decodeText(readFileSync(path));
  // Any file in UTF-16 counts, so that it gets an error instead of being skipped.
  return isMisreadUtf16(text) || /\b(?:createMachine|defineProtocol)\b/.test(text);
}

/** The error for folders and globs without any machine. */
export function nothingIn(names: readonly string[]): FaultlineError {
  return new FaultlineError(
    'FL602',
    `There is no machine and no protocol in ${names.map((name) => `"${name}"`).join(', ')}.`,
    'name a folder with a file that calls createMachine or defineProtocol.',
  );
}

function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .sort((one, other) => (one.name < other.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return skippedFolder.test(entry.name) ? [] : filesIn(path);
      // Links to folders can form a cycle, and a link can lead nowhere or to itself.
      const isFile = existsSync(path) && statSync(path).isFile();
      return isFile && !skippedFile.test(entry.name) ? [path] : [];
    });
}
