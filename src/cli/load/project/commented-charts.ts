/** Reads the charts of a protocol from its source files, without running them. */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { build, type Plugin } from 'esbuild';
import type { CommentedChart } from '../../../check/machine/state-comments.ts';
import { decodeText } from '../../../report/decode-text.ts';
import { writtenMachines } from './chart-reader.ts';

/**
 * The charts in a file and in the files that it imports, except packages.
 *
 * @param file - An absolute path.
 */
export async function commentedCharts(file: string): Promise<readonly CommentedChart[]> {
  return (await sourceFiles(file)).flatMap((path) => {
    const source = decodeText(readFileSync(path));
    if (!source.includes('createMachine')) return [];
    return writtenMachines(source, !/\.[cm]?ts$/i.test(path)).map(({ states }) => states);
  });
}

async function sourceFiles(file: string): Promise<readonly string[]> {
  try {
    const { metafile } = await build({
      entryPoints: [file],
      bundle: true,
      write: false,
      metafile: true,
      format: 'esm',
      packages: 'external',
      external: ['#faultline*'],
      plugins: [leaveOutMissingSources],
      logLevel: 'silent',
    });
    const paths = Object.keys(metafile.inputs).filter((path) => /\.[cm]?[jt]sx?$/i.test(path));
    return paths.map((path) => resolve(path));
  } catch {
    // esbuild alone can't bundle everything that the loader accepts, such as JSON with comments.
    // Read only the file itself then.
    return [file];
  }
}

/**
 * Skips imports whose sources are missing. The npm package has the sources of the bundled specs'
 * charts, but not of their drawing code.
 */
const leaveOutMissingSources: Plugin = {
  name: 'leave out missing sources',
  setup: (building) => {
    building.onResolve({ filter: /^\..*\.ts$/ }, ({ path, resolveDir }) =>
      existsSync(resolve(resolveDir, path)) ? undefined : { path, external: true },
    );
  },
};
