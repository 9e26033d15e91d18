import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';
import { coreFolder, isCoreModule } from '../.config/compiled-core.ts';
import { separateModules } from '../.config/rolldown.config.ts';
import { hashSources, updateBuild } from '../src/clone-build.ts';
import { ownFolder } from '../src/package-files.ts';

// Builds what the slower tests run, unless it is current.
await updateBuild('code', 'specs', 'commonjs');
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
