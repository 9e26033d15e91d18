import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { repositoryRoot } from '../../support/read-tree.ts';

const tsc = join(repositoryRoot, 'node_modules/typescript-native/bin/tsc');

/**
 * Finds type errors in files that aren't on disk, with the compiler and the options of
 * `npm run typecheck`.
 *
 * @param files - The texts, by absolute path in the repository.
 * @param lenient - Compiler options that override the repository's.
 * @returns The lines that the compiler prints.
 */
export function typeProblems(
  files: ReadonlyMap<string, string>,
  lenient: Readonly<Record<string, boolean>> = {},
): readonly string[] {
  // Within the repository, so that the files find the package.
  mkdirSync(join(repositoryRoot, '.faultline'), { recursive: true });
  const folder = mkdtempSync(join(repositoryRoot, '.faultline', 'types-'));
  try {
    const paths = [...files].map(([name, text]) => {
      const path = join(folder, relative(repositoryRoot, name));
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
      return path;
    });
    const config = {
      extends: join(repositoryRoot, 'tsconfig.json'),
      compilerOptions: { types: ['node'], rootDirs: [folder, repositoryRoot], ...lenient },
      files: paths,
      include: [],
    };
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
    const options = { cwd: folder, encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, [tsc, '-p', '.'], options);
    return status === 0 ? [] : `${stdout}${stderr}`.trim().split('\n');
  } finally {
    rmSync(folder, { recursive: true });
  }
}
