/**
 * The functions of `node:fs` that write files. They are passed in, as this layer does not use Node.
 */
interface Disk {
  readonly accessSync: (path: string, mode: number) => void;
  readonly chmodSync: (path: string, mode: number) => void;
  readonly chownSync: (path: string, user: number, group: number) => void;
  readonly closeSync: (file: number) => void;
  readonly constants: { readonly W_OK: number };
  readonly copyFileSync: (from: string, to: string) => void;
  readonly lstatSync: (path: string, options: { throwIfNoEntry: false }) => object | undefined;
  readonly mkdtempSync: (prefix: string) => string;
  readonly openSync: (path: string, flags: 'w') => number;
  readonly realpathSync: (path: string) => string;
  readonly renameSync: (from: string, to: string) => void;
  readonly rmSync: (path: string, options: { recursive: true; force: true }) => void;
  readonly statSync: (path: string) => {
    readonly isFile: () => boolean;
    readonly mode: number;
    readonly uid: number;
    readonly gid: number;
  };
  readonly existsSync: (path: string) => boolean;
  readonly writeFileSync: (file: number, part: string | Uint8Array) => void;
}

/**
 * Writes a file completely or, if that fails, leaves the old one unchanged.
 *
 * The content is written next to the file and then moved there. A replaced file keeps its owner,
 * its permissions and the symbolic links to it. Pipes and devices, such as `/dev/stdout`, are
 * written to directly, and so are files in folders without write access.
 *
 * @param content - The text, or its parts if it is too long for one string.
 * @param disk - `node:fs`.
 * @throws What `node:fs` throws when the file cannot be written.
 * @internal
 */
export function replaceFile(
  path: string,
  content: string | Iterable<string | Uint8Array>,
  disk: Disk,
): void {
  const parts = typeof content === 'string' ? [content] : content;
  const target = replaceable(path, disk);
  const folder = target === undefined ? undefined : folderNextTo(target, disk);
  if (target === undefined || folder === undefined) {
    write(path, parts, disk);
    return;
  }
  try {
    const complete = `${folder}/complete`;
    write(complete, parts, disk);
    move(complete, target, disk);
  } finally {
    disk.rmSync(folder, { recursive: true, force: true });
  }
}

/** The file that a path leads to. Undefined if it must be written to directly. */
function replaceable(path: string, disk: Disk): string | undefined {
  // Write directly to paths such as `/dev/stdout`, because another program may have the underlying
  // file open.
  if (/^\/(?:dev\/(?:fd\/|std)|proc\/)/.test(path)) return undefined;
  if (!disk.existsSync(path)) {
    const isLink = disk.lstatSync(path, { throwIfNoEntry: false }) !== undefined;
    return isLink ? undefined : path;
  }
  if (!disk.statSync(path).isFile()) return undefined;
  // Check for write access first, because renaming would replace even a read-only file.
  disk.accessSync(path, disk.constants.W_OK);
  return disk.realpathSync(path);
}

/** Makes a temporary folder next to a file. Returns undefined without write access. */
function folderNextTo(path: string, disk: Disk): string | undefined {
  try {
    return disk.mkdtempSync(path.replace(/[^\\/]*$/, '.faultline-'));
  } catch (error) {
    const { code = '' } = error as { readonly code?: string };
    if (['EACCES', 'ENOENT', 'EPERM', 'EROFS'].includes(code)) return undefined;
    throw error;
  }
}

function write(path: string, parts: Iterable<string | Uint8Array>, disk: Disk): void {
  const file = disk.openSync(path, 'w');
  try {
    for (const part of parts) disk.writeFileSync(file, part);
  } finally {
    disk.closeSync(file);
  }
}

function move(from: string, to: string, disk: Disk): void {
  try {
    if (disk.existsSync(to)) {
      const { mode, uid, gid } = disk.statSync(to);
      disk.chownSync(from, uid, gid);
      disk.chmodSync(from, mode);
    }
    disk.renameSync(from, to);
  } catch {
    // The file belongs to another user or is a mount point, so only its content can be replaced.
    disk.copyFileSync(from, to);
  }
}

/** The functions of `node:fs` and `node:path` that make folders. */
interface FolderDisk {
  readonly dirname: (path: string) => string;
  readonly existsSync: (path: string) => boolean;
  readonly mkdirSync: (path: string) => unknown;
  readonly statSync: (path: string) => { readonly isDirectory: () => boolean };
}

/**
 * Makes a folder and its parents.
 *
 * The `recursive` option of Node never returns in file systems without write access, such as
 * `/proc`.
 *
 * @throws What `mkdirSync` throws when the folder cannot be made.
 * @internal
 */
export function makeFolders(folder: string, disk: FolderDisk): void {
  const { dirname, existsSync, mkdirSync, statSync } = disk;
  const parent = dirname(folder);
  // On Windows, even the root may be missing, as in `Q:\`.
  if (parent !== folder && !existsSync(parent)) makeFolders(parent, disk);
  try {
    mkdirSync(folder);
  } catch (error) {
    if (!existsSync(folder) || !statSync(folder).isDirectory()) throw error;
  }
}

/**
 * The first of `name`, `name.2`, `name.3` … that is free.
 *
 * @internal
 */
export function firstFreeName(name: string, isFree: (name: string) => boolean): string {
  for (let count = 1; ; count += 1) {
    const numbered = count === 1 ? name : `${name}.${count}`;
    if (isFree(numbered)) return numbered;
  }
}

/** The folder for replaced files that the user may have edited. It is beside them. */
export const backupFolder = '.faultline-backup';

/** The functions of `node:fs` that copy a file into a new folder. */
interface BackupDisk extends Pick<Disk, 'copyFileSync' | 'existsSync' | 'statSync'> {
  readonly mkdirSync: (path: string) => unknown;
  readonly readFileSync: (path: string, encoding: 'utf8') => string;
}

/**
 * Copies a JSON file to {@link backupFolder} if a new text would change it. The copy is needed
 * because there is no way to tell whether the user has edited a saved trace.
 *
 * @param next - Returns the new text.
 * @returns The path of the copy. Undefined if none is needed.
 * @throws What `node:fs` throws when the copy cannot be written.
 * @internal
 */
export function backUpJson(path: string, next: () => string, disk: BackupDisk): string | undefined {
  if (!disk.existsSync(path) || !disk.statSync(path).isFile()) return undefined;
  const present = disk.readFileSync(path, 'utf8');
  if (present.replaceAll('\r\n', '\n') === next()) return undefined;
  const [, around, name] = /^(.*?)([^\\/]*)\.json$/s.exec(path)!;
  const folder = `${around}${backupFolder}`;
  if (!disk.existsSync(folder)) disk.mkdirSync(folder);
  const isFree = (copy: string) =>
    !disk.existsSync(`${copy}.json`) || disk.readFileSync(`${copy}.json`, 'utf8') === present;
  const copy = `${firstFreeName(`${folder}/${name}`, isFree)}.json`;
  disk.copyFileSync(path, copy);
  return copy;
}
