/** What Node's permission model allows in a process that runs the user's code. */
import { enableCompileCache, getCompileCacheDir } from 'node:module';
import { dirname } from 'node:path';

/**
 * The options of `node` for a guarded process.
 *
 * @param privateFolder - The only folder in which the user's code may write.
 */
export function permissionFlags(privateFolder: string | undefined): readonly string[] {
  const writable = [privateFolder, compileCacheFolder()].filter((path) => path !== undefined);
  return [
    '--permission',
    '--allow-fs-read=*',
    ...writable.map((folder) => `--allow-fs-write=${folder}`),
    // The checker reads the variables of closures.
    '--allow-inspector',
    // These start esbuild and the lifeline thread, and end with `dropStartupPermissions`.
    '--allow-child-process',
    '--allow-worker',
    '--disable-warning=SecurityWarning',
  ];
}

/** The folder in which Node keeps compiled modules for all its versions. Undefined if it can't be written. */
export function compileCacheFolder(): string | undefined {
  enableCompileCache();
  const ofThisVersion = getCompileCacheDir();
  return ofThisVersion && dirname(ofThisVersion);
}

/** Gives up for good what only the start of a guarded process needs. Call this before any code of the user's runs. */
export function dropStartupPermissions(): void {
  const cache = compileCacheFolder();
  if (cache !== undefined) process.permission.drop('fs.write', cache);
  process.permission.drop('child');
  process.permission.drop('worker');
}
