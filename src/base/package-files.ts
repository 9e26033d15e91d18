import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

// Paths here are relative to this module, so the bundler keeps it in place while it moves others.

/** Whether Faultline runs from its TypeScript sources instead of from a build. */
export const isSource = import.meta.url.endsWith('.ts');

/** The extension of Faultline's own modules. */
export const ownExtension = isSource ? '.ts' : '.js';

const ownFolderUrl = new URL('../', import.meta.url);

/**
 * The folder of the running code, with a final separator: `src` in the repository, `dist/src` in a
 * package.
 */
export const ownFolder = fileURLToPath(ownFolderUrl);

/** The folder of the bundled specs' modules, with a final separator. */
export const specsFolder = fileURLToPath(new URL('../specs/', ownFolderUrl));

/** The folder that contains `package.json`, without a final separator. */
export const packageFolder = fileURLToPath(
  new URL(isSource ? '..' : '../..', ownFolderUrl),
).replace(/[\\/]$/, '');

/** The folder of the build, even if Faultline runs from its sources. */
export const buildFolder = join(packageFolder, 'dist');

/**
 * The modules that are loaded by path or URL at runtime, such as workers. The bundler keeps each in
 * its own file.
 */
export const addressedModules = [
  'index',
  'api/for-specs',
  'cli/cluster/shard-thread',
  'cli/guarded-command',
  'cli/lab/rebuild',
  'cli/load/own-xstate',
  'cli/load/partial-load',
  'cli/load/watched-xstate',
  'cli/pool/worker',
  'cli/project/check-worker',
  'cli/load/project/read-worker',
  'cli/project/typedoc-worker',
  'cli/load/project/types-worker',
  'cli/run-child',
  'cli/start',
  'cli/watched-check',
] as const;

/** The path of a module from `src`, without its extension. */
export type AddressedModule = (typeof addressedModules)[number];

/** The file URL of one of Faultline's modules. */
export function moduleUrl(name: AddressedModule): string {
  return new URL(name + ownExtension, ownFolderUrl).href;
}

/** The absolute path of one of Faultline's modules. */
export function modulePath(name: AddressedModule): string {
  return fileURLToPath(moduleUrl(name));
}

/**
 * Matches the modules that intercept calls from the user's code. The bundler keeps each in its own
 * file, so that its frames can be recognized in stack traces.
 */
export const watchingModules =
  /[\\/](?:protocol[\\/]without-clock|statechart[\\/]sandbox|load[\\/](?:interference|guard(?:ed-\w+)?))\.[jt]s$/;
