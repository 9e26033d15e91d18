/**
 * The WebAssembly bytes of `kernel.ts` as an array of numbers, or 0. The tests and the bundles for
 * worker threads define this global.
 */
declare const kernelIntegers: readonly number[] | 0 | undefined;

/**
 * The code of `kernel.ts` in WebAssembly. `npm run build` replaces this module by one that contains
 * it. Without it, the TypeScript runs as it is.
 */
export const kernelCode: Uint8Array | undefined =
  typeof kernelIntegers === 'object' ? Uint8Array.from(kernelIntegers) : undefined;
