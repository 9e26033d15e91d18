/** What Node's permission model allows in a process that runs the user's code. */
import { enableCompileCache, getCompileCacheDir } from 'node:module';
import { resolve } from 'node:path';

const systemFlags = [
  ...['net', 'addons', 'ffi', 'wasi'].map((scope) => `--allow-${scope}`),
  '--disable-warning=ExperimentalWarning',
];

/**
 * The options of `node` for a guarded process.
 *
 * @param privateFolder - The only folder in which the user's code may write.
 * @param guardsOnlyFiles - Whether it may use the network and native code until
 *   {@link dropSystemPermissions}.
 */
export function permissionFlags(
  privateFolder: string | undefined,
  guardsOnlyFiles = false,
): readonly string[] {
  const writable = [privateFolder, compileCacheFolder()].filter((path) => path !== undefined);
  return [
    '--permission',
    '--allow-fs-read=*',
    ...writable.map((folder) => `--allow-fs-write=${folder}`),
    // Faultline uses the inspector to read the variables of closures.
    '--allow-inspector',
    // These permissions are needed to start esbuild and the thread that watches the parent.
    // `dropSystemPermissions` gives them up later.
    '--allow-child-process',
    '--allow-worker',
    ...(guardsOnlyFiles ? systemFlags : []),
    '--disable-warning=SecurityWarning',
  ];
}

/**
 * The folder in which Node keeps compiled modules for all its versions. Undefined if it can't be
 * written.
 */
export function compileCacheFolder(): string | undefined {
  enableCompileCache();
  const ofThisVersion = getCompileCacheDir();
  return ofThisVersion && resolve(ofThisVersion, '..');
}

/**
 * Gives up the right to write to Node's cache. Node has opened that cache at the start, and goes on
 * using it.
 */
export function dropCachePermission(): void {
  const cache = compileCacheFolder();
  if (cache !== undefined) process.permission.drop('fs.write', cache);
}

/**
 * Gives up for good the rights to start processes and threads, to use the network, and to run
 * native code.
 */
export function dropSystemPermissions(): void {
  for (const scope of ['child', 'worker', 'net', 'addon', 'ffi', 'wasi'])
    process.permission.drop(scope);
}
