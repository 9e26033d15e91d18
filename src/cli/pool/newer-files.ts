/**
 * Notices if a spec reads a file that has changed since the command loaded the same spec, so that a
 * worker would get another model.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';

/**
 * Tracks the files that are read from now on. Call it before the guard is installed, which wraps
 * the same functions.
 *
 * @returns A function that tells whether a file that was changed after `sinceMs` has been read
 *   since its last call.
 */
export function watchNewerFiles(sinceMs: number): () => boolean {
  const { statSync } = fs;
  const paths = new Set<string | URL>();
  const watching = <Read>(read: Read): Read =>
    new Proxy(read as () => unknown, {
      apply: (target, self, given: unknown[]) => {
        const [path] = given;
        if (typeof path === 'string' || path instanceof URL) paths.add(path);
        return Reflect.apply(target, self, given) as unknown;
      },
    }) as Read;
  fs.readFileSync = watching(fs.readFileSync);
  fs.readFile = watching(fs.readFile);
  fs.promises.readFile = watching(fs.promises.readFile);
  syncBuiltinESMExports();
  return () => {
    // The temporary folder is the worker's own, and the files of /proc and /sys are always new.
    const others = [...paths].filter(
      (path) => !String(path).includes(tmpdir()) && !/^\/(?:proc|sys)\//.test(String(path)),
    );
    paths.clear();
    return others.some((path) => {
      const stats = statSync(path, { throwIfNoEntry: false });
      // Unlike `mtime`, `ctime` also changes if an older file is moved to this path.
      return stats !== undefined && stats.ctimeMs > sinceMs;
    });
  };
}
