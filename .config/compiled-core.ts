/*
 * Lets the tests load the checker as native modules. Vitest's module runner turns each use of an
 * import into the call of a getter, which slows a search down, and it takes longer to transform 400
 * modules than the build does.
 */
import { execFileSync } from 'node:child_process';
import { join, relative, sep } from 'node:path';
import type { Plugin } from 'vitest/config';
import type { TestProject } from 'vitest/node';
import { portableFiles } from './layers.ts';
import { packageFolder } from '../src/base/package-files.ts';

/** Where the compiled modules are. Vitest leaves all files in `node_modules` to Node. */
export const coreFolder = join(packageFolder, 'node_modules/.cache/faultline-core');

/** The layers that run anywhere. They import only each other, so no module is loaded twice. */
const coreLayers = new RegExp(portableFiles);

/** Whether a file is a module of these layers. */
export function isCoreModule(file: string): boolean {
  const path = relative(packageFolder, file).replaceAll(sep, '/');
  const isModule = /^[^.]+\.ts$/.test(path);
  return isModule && coreLayers.test(path);
}

/** Resolves each import of such a module to its compiled file. */
export function useCompiledCore(): Plugin {
  return {
    name: 'compiled core',
    enforce: 'pre',
    async resolveId(id, importer, options) {
      const found = await this.resolve(id, importer, options);
      if (found === null || !isCoreModule(found.id)) return found;
      return join(coreFolder, relative(packageFolder, found.id).replace(/\.ts$/, '.js'));
    },
  };
}

/**
 * Vitest calls this before the first test of a project. The build has its own process, where no
 * import leads to the old core.
 */
export function setup({ name }: TestProject): void {
  // The quick tests run nothing from dist/.
  const parts = name === 'quick' ? [] : ['code', 'specs', 'commonjs'];
  const argv = ['.scripts/build-for-tests.ts', ...parts];
  execFileSync(process.execPath, argv, { cwd: packageFolder, stdio: 'inherit' });
}
