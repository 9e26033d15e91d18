// Copy on write: guarded code changes private copies of files, and reads them back. A constructor
// that creates its data file and then parses it works as it does in the application, whereas Node
// would refuse its first write.
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { modulePath } from '../../base/package-files.ts';
import { near } from '../failure.ts';
import { withoutStubs } from './guard.ts';
import { callBack, intercept, noteAttempt, type Replacement } from './guarded-calls.ts';
import { temporaryFolder } from './temporary-folder.ts';

/**
 * What a function of `node:fs` does with a path argument. For `opens`, the flags decide. `inspects`
 * only reads, but needs a private copy of the file.
 */
type Use = 'reads' | 'inspects' | 'writes' | 'removes' | 'opens';

/**
 * The functions of `node:fs` by the uses of their first arguments. Streams call `open` and `write`.
 */
const fileFunctions: readonly (readonly [uses: readonly Use[], names: string])[] = [
  [['reads'], 'access exists lstat opendir readdir realpath stat statfs watch'],
  [['opens'], 'open readFile'],
  [['writes'], 'appendFile writeFile truncate mkdir mkdtemp mkdtempDisposable mkstemp'],
  [['writes'], 'chmod chown utimes lchmod lchown lutimes'],
  [['removes'], 'rm rmdir unlink'],
  [['reads', 'writes'], 'copyFile'],
  [['removes', 'writes'], 'rename'],
];

/**
 * The functions that make links. Guarded code skips them, because a link among the copies could
 * lead to a real file.
 */
const linkingFunctions = ['link', 'symlink'];

const flushingMethods = ['sync', 'datasync'];
const attributeMethods = ['chmod', 'chown', 'utimes'];

/**
 * The maximum size of a file that is copied for guarded code. The copy of a larger file, such as a
 * log, starts empty.
 */
const copiedBytesMax = 2 ** 26;

/** The only folder in which Node lets this process write. */
const privateFolder = tmpdir();
/** The folder that holds the private copies of changed files. Undefined until the first copy. */
let root: string | undefined;
/** The absolute paths that guarded code has removed. */
const removed = new Set<string>();

/** Makes the functions of Node that change files work on copies, for guarded code. */
export function guardFiles(): void {
  const styles = [
    [fs, 'Sync'],
    [fs, ''],
    [fs.promises, ''],
  ] as const;
  for (const [owner, suffix] of styles) {
    for (const [uses, names] of fileFunctions) {
      for (const name of names.split(' ')) intercept(owner, name + suffix, onCopies(uses));
    }
    intercept(owner, `cp${suffix}`, ([from, to, ...rest], original, self) =>
      onCopies(['reads', 'writes'])([from, to, ...withoutLinks(rest)], original, self),
    );
    const succeed = Reflect.get(owner, `access${suffix}`) as (...given: unknown[]) => unknown;
    for (const name of linkingFunctions) {
      intercept(owner, name + suffix, (given) => {
        noteAttempt('file', `write "${near(pathIn(given[1]) ?? '')}"`);
        return succeed(process.execPath, ...given.filter((one) => typeof one === 'function'));
      });
    }
  }
  guardSqlite();
}

/**
 * Turns `fsync`, `fchmod` and similar calls into no-ops. The permission model refuses them even for
 * a private file.
 */
export async function guardOpenFiles(): Promise<void> {
  // Node doesn't export the class `FileHandle`, so its prototype comes from an instance.
  const handle = await fs.promises.open(modulePath('index'));
  await handle.close();
  for (const name of [...flushingMethods, ...attributeMethods]) {
    const skip = (given: readonly unknown[]) => {
      if (attributeMethods.includes(name)) noteAttempt('file', 'change an open file');
      callBack(given, null);
    };
    intercept(fs, `f${name}`, skip);
    intercept(fs, `f${name}Sync`, skip);
    intercept(Object.getPrototypeOf(handle) as object, name, () => Promise.resolve(skip([])));
  }
}

function onCopies(uses: readonly Use[]): Replacement {
  return (given, original) =>
    original(
      ...given.map((argument, index) => {
        const use = uses[index];
        if (use === undefined) return argument;
        return redirected(argument, use === 'opens' ? useOfFlags(given[1]) : use);
      }),
    );
}

/** The options and the callback of `cp`, changed so that it skips links. */
function withoutLinks(given: readonly unknown[]): readonly unknown[] {
  const options = given.find((one) => typeof one === 'object') as fs.CopyOptions | undefined;
  const filter = (from: string, to: string) =>
    !fs.lstatSync(from).isSymbolicLink() && (options?.filter?.(from, to) ?? true);
  return [{ ...options, filter }, ...given.filter((one) => typeof one === 'function')];
}

/** @param second - The flags of `open`, or the options or the encoding of `readFile`. */
function useOfFlags(second: unknown): Use {
  const options: { flag?: unknown } | null = typeof second === 'object' ? second : { flag: second };
  const flags = options?.flag;
  const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC } = fs.constants;
  const isWriting =
    typeof flags === 'number'
      ? (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) !== 0
      : typeof flags === 'string' && /^[arswx+]+$/.test(flags) && /[aw+]/.test(flags);
  return isWriting ? 'writes' : 'reads';
}

/**
 * The path argument to pass instead of `file`, so that a function of `node:fs` uses the private
 * copy.
 */
function redirected(file: unknown, use: Use): unknown {
  if (use === 'reads' && root === undefined) return file;
  const path = pathIn(file);
  if (path === undefined || isPrivate(path)) return file;
  return withoutStubs(() => {
    const copy = copyPath(path);
    if (use === 'reads') {
      const isChanged = isRemoved(path) || (fs.existsSync(copy) && !statOf(path)?.isDirectory());
      return isChanged ? copy : file;
    }
    if (use !== 'inspects' && !/^\/dev\/(?:null|stdout|stderr|tty)$/.test(path))
      noteAttempt('file', `${use === 'removes' ? 'remove' : 'write'} "${near(path)}"`);
    makeCopy(path, copy, use);
    if (use === 'removes') removed.add(path);
    return copy;
  });
}

/** The absolute path that an argument names. Undefined for a descriptor or a handle. */
function pathIn(file: unknown): string | undefined {
  if (file instanceof Uint8Array) return pathIn(Buffer.from(file).toString());
  // On Windows, `rm` calls the other functions with paths such as `\\?\C:\data`.
  if (typeof file === 'string') return resolve(file.replace(/^\\\\\?\\(?=\w:)/, ''));
  const { href } = (file ?? {}) as Partial<URL>;
  return href === undefined ? undefined : resolve(fileURLToPath(href));
}

function isPrivate(path: string): boolean {
  return (path + sep).startsWith(privateFolder + sep);
}

function isRemoved(path: string): boolean {
  return removed.has(path) || (path !== dirname(path) && isRemoved(dirname(path)));
}

function copyPath(path: string): string {
  root ??= temporaryFolder('copies-');
  // The letter of a drive on Windows becomes a folder.
  return join(root, path.replace(/^(\w):/, '$1'));
}

function makeCopy(path: string, copy: string, use: Use): void {
  fs.mkdirSync(dirname(copy), { recursive: true });
  const stats = fs.existsSync(copy) || isRemoved(path) ? undefined : statOf(path);
  if (stats === undefined) return;
  // A link to a folder is removed like a file.
  const isFolder = use === 'removes' ? fs.lstatSync(path).isDirectory() : stats.isDirectory();
  if (isFolder) fs.mkdirSync(copy);
  else if (stats.isFile() && stats.size <= copiedBytesMax) fs.copyFileSync(path, copy);
  else fs.writeFileSync(copy, '');
}

function statOf(path: string): fs.Stats | undefined {
  return fs.existsSync(path) ? fs.statSync(path) : undefined;
}

/** Redirects `node:sqlite` to private copies too, because it opens its files without `node:fs`. */
function guardSqlite(): void {
  // The first `import` of this module fixes its named exports, and `syncBuiltinESMExports` skips
  // it. So don't import it.
  const sqlite = process.getBuiltinModule('node:sqlite');
  for (const name of ['exec', 'prepare']) {
    intercept(sqlite.DatabaseSync.prototype, name, ([sql, ...rest], original) => {
      // Only these statements open another file.
      if (!/(?:^|;)\s*(?:ATTACH|VACUUM\b[^;]*\bINTO)\b/im.test(String(sql)))
        return original(sql, ...rest);
      noteAttempt('file', 'open another file with SQLite');
      return original('SELECT 1');
    });
  }
  for (const name of ['Database', 'DatabaseSync']) {
    intercept(sqlite, name, ([location, ...rest], make) => {
      const { readOnly } = (rest[0] ?? {}) as { readonly readOnly?: boolean };
      // Even a reader may create files next to the database.
      return make(redirectedDatabase(location, readOnly === true ? 'inspects' : 'writes'), ...rest);
    });
  }
  intercept(sqlite, 'backup', ([from, to, ...rest], backup) =>
    backup(from, redirectedDatabase(to, 'writes'), ...rest),
  );
}

/**
 * Like {@link redirected}, but converts a URL or a URI to a path, because the permission model
 * accepts only paths.
 */
function redirectedDatabase(location: unknown, use: Use): unknown {
  const name =
    location instanceof Uint8Array
      ? Buffer.from(location).toString()
      : ((location as Partial<URL> | null)?.href ?? location);
  if (typeof name !== 'string') return location;
  const path = name.startsWith('file:') ? pathOfUri(name) : name;
  return path === ':memory:' || path === '' ? path : redirected(path, use);
}

/**
 * The database that a URI such as `file:data.db?cache=shared` names: https://sqlite.org/uri.html.
 */
function pathOfUri(uri: string): string {
  const url = new URL(uri);
  if (url.searchParams.get('mode') === 'memory') return ':memory:';
  // Unlike a URL, a URI of SQLite can be relative.
  const path = uri.slice('file:'.length).replace(/[?#].*/, '');
  return path.startsWith('/') ? fileURLToPath(url) : decodeURIComponent(path);
}
