import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const folder = fileURLToPath(new URL('../src/engine/explore/kernel/', import.meta.url));
const cache = fileURLToPath(new URL('../node_modules/.cache/faultline-kernel/', import.meta.url));

const files = [
  'kernel',
  'arrange',
  'cycles',
  'expand',
  'fields',
  'rounds',
  'state',
  'table',
  'tests',
].map((name) => `${name}.ts`);

const flags = [
  ...['kernel.ts', '--outFile', 'kernel.wasm', '-O3', '--noAssert', '--runtime', 'stub'],
  // A memory that other threads can use also grows in place.
  ...['--importMemory', '--sharedMemory', '--initialMemory', '16', '--maximumMemory', '65536'],
  ...['--enable', 'threads'],
  // It warns of each mixture of integers and addresses.
  ...['--disableWarning', '201'],
];

/**
 * The TypeScript that is also AssemblyScript, which has its own `i32` and a decorator for
 * functions.
 */
const sourceOf = (name) =>
  readFileSync(folder + name, 'utf8')
    .replace(/^import .* from '.\/words.ts';$/m, '')
    .replaceAll(/ from '(.*).ts';$/gm, " from '$1';")
    .replaceAll('/* inline */', '@inline');

/**
 * Compiles the loops in src/engine/explore/kernel into WebAssembly, unless that has been done
 * before. Returns the bytes.
 */
export async function compiledKernel() {
  const sources = new Map(files.map((name) => [name, sourceOf(name)]));
  const { version } = createRequire(import.meta.url)('assemblyscript/package.json');
  const key = JSON.stringify([version, flags, ...sources]);
  const file = `${cache}${createHash('sha256').update(key).digest('hex').slice(0, 16)}.wasm`;
  if (existsSync(file)) return readFileSync(file);
  const compiler = fileURLToPath(new URL('run-assemblyscript.js', import.meta.url));
  const running = promisify(execFile)(process.execPath, [compiler, ...flags], {
    encoding: 'buffer',
  });
  running.child.stdin.end(JSON.stringify([...sources]));
  const { stdout } = await running;
  mkdirSync(cache, { recursive: true });
  writeFileSync(file, stdout);
  return stdout;
}
