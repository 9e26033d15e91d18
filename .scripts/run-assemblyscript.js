// Compiles the files on stdin, a JSON list of names and texts, and writes the WebAssembly to
// stdout. The compiler has a process of its own, because it changes flags of V8.
import { json } from 'node:stream/consumers';
import { setFlagsFromString } from 'node:v8';

// The compiler is WebAssembly itself. It runs so briefly that optimizing it would double its CPU
// time.
setFlagsFromString('--no-wasm-dynamic-tiering');
setFlagsFromString('--no-wasm-tier-up');
const { main } = await import('assemblyscript/asc');
const sources = new Map(await json(process.stdin));
const { error, stderr } = await main(process.argv.slice(2), {
  readFile: (name) => sources.get(name) ?? null,
  writeFile: (_, code) => process.stdout.write(code),
  listFiles: () => [],
});
if (error) throw new Error(`${stderr}`, { cause: error });
