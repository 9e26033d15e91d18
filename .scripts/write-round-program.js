// Part of `npm run build`: writes the program of a search's threads as text. See src/engine/threads/round-program.ts.
import { writeFileSync } from 'node:fs';
import { buildSync } from 'esbuild';

const folder = 'dist/src/engine/threads';
const { outputFiles } = buildSync({
  stdin: {
    contents: `import { parentPort } from 'node:worker_threads';
import { roundWorker } from './round-worker.js';
parentPort.on('message', roundWorker().run);`,
    resolveDir: folder,
  },
  bundle: true,
  platform: 'node',
  format: 'cjs',
  write: false,
});
const program = JSON.stringify(outputFiles[0].text);
writeFileSync(`${folder}/round-program.js`, `export const roundProgram = ${program};\n`);
