import { randomUUID } from 'node:crypto';
import { basename, dirname, join } from 'node:path';
import { build, type BuildOptions, type Plugin } from 'esbuild';
import { exportedMachineScript } from '../../base/embedded-scripts.ts';
import { browserPlugins, entry } from '../load/bundle-file.ts';
import { loadError } from '../load/load-error.ts';
import { hiddenMachines } from '../load/spec-exports.ts';
import type { FoundSpec } from '../load/specs.ts';
import type { ListedSpec } from '../../lab/session/served-specs.ts';
import { browserOptions, chartFiles, listedLessons, textFile } from './build.ts';
import type { LabFiles } from './archive.ts';

/** The path of the user's own spec in the lab. */
export const ownModule = 'own/spec.js';
/** The path at which the lab serves the editor's unsaved text as a module. */
export const draftModule = 'own/draft.js';

/**
 * Makes the files that the user's own spec adds to the lab: its code, its entry in `specs.json`,
 * and the layouts and the source code of its charts.
 *
 * @param found - The protocol, and its name on the command line: `path` or `path#id`.
 * @param isWatched - Whether the server watches the file. Then the address of its code is different
 *   for each build.
 * @throws FaultlineError `FL603` when the file cannot be bundled.
 */
export async function ownFiles(found: FoundSpec, isWatched: boolean): Promise<LabFiles> {
  const { protocol, file, spec } = found;
  const { title, source, id } = protocol;
  try {
    const { outputFiles } = await build(ownBundle(found));
    const listed: ListedSpec = {
      name: id,
      title,
      // The query is random instead of a hash. A late request could get newer code for an old hash,
      // and the browser would reuse that code once the edit is undone.
      module: isWatched ? `${ownModule}?${randomUUID()}` : ownModule,
      protocol: id,
      path: spec,
      lessons: listedLessons(found.lessons ?? []),
      ...(source !== undefined && { source }),
      ...(isWatched && { isWatched }),
    };
    return new Map([
      ['specs.json', JSON.stringify([listed])],
      ...outputFiles.map(({ path, text }) => [`own/${basename(path)}`, text] as const),
      ...(await chartFiles([protocol], undefined)),
      textFile(id, protocol, { file, top: dirname(file), isWhole: true }),
    ]);
  } catch (error) {
    throw loadError(spec, error);
  }
}

/** The URL of the module with the user's own spec, read from the `specs.json` among these files. */
export function ownAddress(files: LabFiles): string {
  const [own] = JSON.parse(files.get('specs.json') ?? '[]') as readonly ListedSpec[];
  return own?.module ?? ownModule;
}

/**
 * The esbuild options for the user's own spec: one module that shares Faultline and XState with the
 * rest of the lab.
 *
 * @param draft - The text to use instead of the file's.
 */
export function ownBundle(found: Pick<FoundSpec, 'protocol' | 'file' | 'notes'>, draft?: string) {
  const { protocol, file } = found;
  return {
    ...browserOptions,
    minify: false,
    // Charts show the names of functions.
    keepNames: true,
    ...(protocol.machine === undefined
      ? { entryPoints: [entry] }
      : { stdin: { contents: machineModule(found), resolveDir: dirname(file) } }),
    write: false,
    // No file is written. This path only sets the folder that the source map's paths are relative
    // to.
    outfile: join(dirname(file), basename(draft === undefined ? ownModule : draftModule)),
    sourcemap: 'linked',
    plugins: [sharedModules, ...browserPlugins(file, draft)],
  } satisfies BuildOptions;
}

/** The source of a module that converts the machine to a protocol, like the command does. */
function machineModule({ protocol, notes }: Pick<FoundSpec, 'protocol' | 'notes'>): string {
  const named = JSON.stringify({ ...notes, name: protocol.title });
  return `
    import * as file from '${entry}';
    import * as library from 'faultline';
    ${exportedMachineScript()}
    export const protocol = convertExportedMachine(library, file, ${named}, '${hiddenMachines}');`;
}

/** Uses the copies of Faultline and XState that the page has already loaded. */
const sharedModules: Plugin = {
  name: 'shared',
  setup: (bundling) => {
    bundling.onResolve({ filter: /^#?faultline$|^#faultline\/internal$/ }, () => ({
      path: '../faultline.js',
      external: true,
    }));
    bundling.onResolve({ filter: /^xstate$/ }, () => ({ path: '../xstate.js', external: true }));
  },
};
