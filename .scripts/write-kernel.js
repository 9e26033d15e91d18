// Part of `npm run build`: writes the inner loops of a search in WebAssembly. See src/engine/explore/kernel/code.ts.
import { writeFileSync } from 'node:fs';
import { compiledKernel } from './compiled-kernel.js';

const code = await compiledKernel();
writeFileSync(
  'dist/src/engine/explore/kernel/code.js',
  `export const kernelCode = Uint8Array.of(${code.join()});\n`,
);
