import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { build, type BuildFailure, type BuildOptions } from 'esbuild';

/** The files from which a bundle is made. */
export interface ImportedFiles {
  /**
   * The absolute paths of the files, without packages. If bundling failed, the files that the error
   * names, even if they are missing.
   */
  readonly files: readonly string[];
  /** A text that changes whenever the files do: the source map, or the errors. */
  readonly version: string | undefined;
  /** Whether the bundle could be made. If not, `files` may be incomplete. */
  readonly isWhole: boolean;
}

/**
 * Finds a user's file and everything that it imports, except packages.
 *
 * @param file - An absolute path.
 * @param options - How to bundle the file.
 */
export async function importedFiles(file: string, options: BuildOptions): Promise<ImportedFiles> {
  try {
    const { metafile, outputFiles } = await build({ ...options, metafile: true, write: false });
    const files = Object.keys(metafile.inputs).map((path) => resolve(path));
    return {
      isWhole: true,
      files: files.filter((path) => !/[\\/]node_modules[\\/]/.test(path) && existsSync(path)),
      version: outputFiles.find(({ path }) => path.endsWith('.map'))?.text,
    };
  } catch (error) {
    const { errors = [] } = error as Partial<BuildFailure>;
    const files = errors.flatMap(({ text, location }) => {
      const from = resolve(location?.file ?? file);
      const missing = /^Could not resolve "(\.[^"]+)"/.exec(text)?.[1];
      return missing === undefined ? [from] : [from, resolve(dirname(from), missing)];
    });
    return { isWhole: false, files, version: String(error) };
  }
}

/** A text that changes whenever one of the files does. */
export function stampOf(paths: readonly string[]): string {
  return paths
    .map((path) => {
      try {
        const { mtimeMs, size } = statSync(path);
        return `${mtimeMs} ${size}`;
      } catch {
        // Any error counts as a missing file, including a path through a file, which a wrong import
        // can name.
        return 'missing';
      }
    })
    .join();
}
