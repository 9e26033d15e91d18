import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';
import { coreFolder, isCoreModule } from '../.config/compiled-core.ts';
import { separateModules } from '../.config/rolldown.config.ts';
import { hashSources, updateBuild, type BuildPart } from '../src/cli/clone-build.ts';
import { ownFolder } from '../src/base/package-files.ts';

// Builds the compiled core, and the parts of dist/ that the arguments name, unless they are
// current.
await updateBuild(...(process.argv.slice(2) as BuildPart[]));
await buildCore();

async function buildCore(): Promise<void> {
  const stamp = join(coreFolder, '.sources');
  const { contents } = hashSources('code');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === contents) return;
  rmSync(coreFolder, { recursive: true, force: true });
  const files = readdirSync(ownFolder, { recursive: true, encoding: 'utf8' })
    .map((path) => join(ownFolder, path))
    .filter(isCoreModule);
  await build(separateModules(files, coreFolder));
  writeFileSync(join(coreFolder, 'package.json'), '{ "type": "module" }\n');
  writeFileSync(stamp, contents);
}
