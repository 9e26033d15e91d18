/**
 * Compiles the loops in src/engine/explore/kernel into WebAssembly, unless that has been done
 * before. Returns the bytes.
 */
export function compiledKernel(): Promise<Uint8Array>;
