import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unescape } from 'node:querystring';
import { backupFolder } from '../report/write-files.ts';
import { isEarlierOutput, withEarlierMarks } from './earlier-pages.ts';
import { inTheWay, Manifest } from './manifest.ts';
import { read, removeFile, textHash, write, type WrittenFiles } from './text-files.ts';

/** The planned change to a file. */
export interface PlannedFile {
  /** The path in the output folder. */
  readonly path: string;
  /** An unused file was written by an earlier run but belongs to no page now. It is removed. */
  readonly state: 'new' | 'changed' | 'same' | 'unused';
  /** Whether the file is kept although no page uses it, because it may have been edited. */
  readonly isLeft?: boolean;
  /** Where the old content is kept, if it is from a version of Faultline that recorded no hash. */
  readonly backup?: string;
}

/** A folder of generated files. */
export interface OutputFolder {
  readonly folder: string;
  readonly manifest: Manifest;
  /**
   * Whether a file that the manifest lacks is from a version of Faultline that recorded no hashes.
   */
  readonly isEarlier: (path: string, present: string) => boolean;
}

/**
 * Compares generated files with the existing ones.
 *
 * @param before - The files of the last run. Without them, no file counts as unused.
 * @throws FaultlineError `FL605` if Faultline didn't write an existing file.
 */
export function planFiles(
  folder: string,
  files: ReadonlyMap<string, string>,
  before: WrittenFiles = {},
): readonly PlannedFile[] {
  return plan(docsFolder(folder, files), files, before, false);
}

/**
 * Writes new and changed files, and removes those from the last run that no page uses. It records
 * their hashes in `.faultline-docs.json`, and replaces or removes only what has the recorded hash.
 *
 * @param before - See `planFiles`.
 * @throws FaultlineError `FL604` if a file can't be written, `FL605` if a user's file or an edited
 *   one is in the way.
 */
export function writeFiles(
  folder: string,
  files: ReadonlyMap<string, string>,
  before: WrittenFiles = {},
): readonly PlannedFile[] {
  return updateFolder(docsFolder(folder, files), files, before);
}

function docsFolder(folder: string, files: ReadonlyMap<string, string>): OutputFolder {
  const isEarlier = (path: string, present: string) => {
    const index = ['index.md', 'machines.md'].map((name) => read(join(folder, name))).join('\n');
    return isEarlierOutput(path, present, { next: files.get(path), index });
  };
  return { folder, manifest: new Manifest(folder), isEarlier };
}

/** Like {@link writeFiles}, for any folder with a manifest. */
export function updateFolder(
  output: OutputFolder,
  files: ReadonlyMap<string, string>,
  before: WrittenFiles = {},
): readonly PlannedFile[] {
  const { folder, manifest } = output;
  // Write nothing until it is certain that no user's file is in the way.
  const planned = plan(output, files, before, true);
  if (planned.length === 0) return planned;
  const { hashes } = manifest;
  const changed = planned.filter(({ state }) => state !== 'same');
  // Save both hashes first, so that after an interruption the manifest recognizes each file's old
  // or new content.
  for (const { path } of changed.filter(({ state }) => state !== 'unused')) {
    const present = read(join(folder, path));
    const texts = [...(present === undefined ? [] : [present]), files.get(path)!];
    hashes.set(path, texts.map(textHash));
  }
  for (const { path, backup } of changed) {
    if (backup !== undefined) write(backup, readFileSync(join(folder, path)));
  }
  if (changed.length > 0) manifest.save();
  for (const { path, state } of changed) {
    if (state === 'unused') removeFile(join(folder, path));
    else write(join(folder, path), files.get(path)!);
  }
  for (const { path } of planned) hashes.delete(path);
  for (const [path, text] of files) hashes.set(path, [textHash(text)]);
  manifest.save();
  return planned;
}

function plan(
  { folder, manifest: { hashes }, isEarlier }: OutputFolder,
  files: ReadonlyMap<string, string>,
  before: WrittenFiles,
  writes: boolean,
): readonly PlannedFile[] {
  requireFolders([...files.keys()].map((path) => join(folder, dirname(path))));
  const planned: PlannedFile[] = [];
  const obstacles: string[] = [];
  // Ignore paths that leave the folder. A manifest comes with a clone of the project, and must not
  // cause other files to be removed.
  const inside = Object.keys(before).filter((path) => !path.split(/[\\/]/).includes('..'));
  for (const path of new Set([...files.keys(), ...inside])) {
    const text = files.get(path)?.replaceAll('\r\n', '\n');
    const present = read(join(folder, path));
    const state = text === undefined ? 'unused' : 'changed';
    if (present === undefined) {
      if (text !== undefined) planned.push({ path, state: 'new' });
    } else if (present === text) {
      planned.push({ path, state: 'same' });
    } else if (text !== undefined && present === withEarlierMarks(text)) {
      planned.push({ path, state: writes ? state : 'same' });
    } else if ([before[path], ...(hashes.get(path) ?? [])].includes(textHash(present))) {
      planned.push({ path, state });
    } else if (!hashes.has(path) && isEarlier(path, present)) {
      planned.push({ path, state, ...(writes && { backup: backupPath(folder, path) }) });
    } else if (text === undefined) {
      planned.push({ path, state: 'same', isLeft: true });
    } else if (!writes && hashes.has(path)) {
      planned.push({ path, state });
    } else {
      obstacles.push(join(folder, path));
    }
  }
  if (obstacles.length > 0) throw inTheWay(obstacles);
  // A page that stays needs its pictures.
  const left = new Set(planned.filter(({ isLeft }) => isLeft).map(({ path }) => path));
  return planned.map((file) =>
    file.state === 'unused' && left.has(`${dirname(file.path)}.md`)
      ? { path: file.path, state: 'same', isLeft: true }
      : file,
  );
}

function requireFolders(paths: readonly string[]): void {
  for (const path of new Set(paths)) {
    if (existsSync(path) && !statSync(path).isDirectory()) throw inTheWay([path]);
  }
}

function backupPath(folder: string, path: string): string {
  let backup = join(folder, backupFolder, path);
  while (existsSync(backup)) backup += '~';
  return backup;
}

/** What the user must know about files that stay or have a backup, as sentences. */
export function notesOn(planned: readonly PlannedFile[]): readonly string[] {
  const left = planned.filter(({ isLeft }) => isLeft === true).map(({ path }) => path);
  const backup = planned.find((file) => file.backup !== undefined)?.backup;
  const backups = backup?.slice(0, backup.lastIndexOf(backupFolder) + backupFolder.length);
  return [
    ...(left.length === 0
      ? []
      : [
          `No longer generated, but kept because you may have edited them: ${left.join(', ')}. Delete what you don't need.`,
        ]),
    ...(backups === undefined
      ? []
      : [
          `An earlier version of Faultline recorded no hashes, so the old files are kept in "${backups}". Delete that folder unless you had edited them.`,
        ]),
  ];
}

/**
 * The first line of a generated page. It informs readers, but doesn't prove that the page is
 * unedited. It is written as an unused link definition, which Markdown hides, because MDX has no
 * HTML comments.
 */
export const pageMark =
  '[//]: # (Written by `faultline docs`, which does not update this page once you edit it.)';

/**
 * The second line of a page about a machine, by which a later run notices that the machine is gone.
 */
export function sourceMark(path: string): string {
  return `[//]: # (Source: ${encodeURI(path).replaceAll('(', '%28').replaceAll(')', '%29')})`;
}

/** The path in the {@link sourceMark} of a page. Undefined if it has none. */
export function sourceIn(page: string): string | undefined {
  const path = /^.*\n(?:\[\/\/\]: # \(|<!-- )Source: (\S+)(?:\)| -->)\n/.exec(page)?.[1];
  return path && unescape(path);
}

/** Tells the readers of a picture where it is from. */
export const pictureMark = '<!-- Generated by `faultline docs`. -->';
