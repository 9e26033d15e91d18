/**
 * The WebAssembly bytes of `kernel.ts` as an array of numbers, or 0. The tests and the bundles for
 * worker threads define this global.
 */
declare const kernelIntegers: readonly number[] | 0 | undefined;

/**
 * The compiled WebAssembly of `kernel.ts`. `npm run build` replaces this module by one that
 * contains the bytes. If they are undefined, the kernel runs as plain TypeScript.
 */
export const kernelCode: Uint8Array | undefined =
  typeof kernelIntegers === 'object' ? Uint8Array.from(kernelIntegers) : undefined;
