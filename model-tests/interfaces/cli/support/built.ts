import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { updateBuild } from '../../../../src/cli/clone-build.ts';

/** The root folder of the repository. */
export const top = fileURLToPath(new URL('../../../..', import.meta.url));

await updateBuild('code', 'specs');

/**
 * The path of the command. It skips `main.js`, which would compare the sources with the build at
 * every start.
 */
export const builtProgram = join(top, 'dist/src/cli/start.js');
