/**
 * What `kernel.ts` uses of AssemblyScript, in plain TypeScript. `npm run build` compiles the kernel
 * without this module.
 *
 * An address is a number of bytes. Memory consists of blocks of up to 4 GiB: the first one holds
 * the addresses below 2^32, and so on. WebAssembly can use the first block only.
 */

/** A signed 32-bit integer. */
export type i32 = number;
/** An unsigned address. */
export type usize = number;
/** True or false. In WebAssembly, 1 or 0. */
export type bool = boolean;

const blockBytes = 2 ** 32;

let first = new Int32Array(0);
let blocks: readonly Int32Array[] = [];

/** Selects the memory that the functions of the kernel use from now on. */
export function useBlocks(given: readonly Int32Array[]): void {
  blocks = given;
  first = given[0] as typeof first;
}

function blockOf(address: usize): Int32Array {
  return address < blockBytes ? first : blocks[Math.floor(address / blockBytes)]!;
}

/** Reads and writes integers. */
export const i32 = {
  load: (address: usize, offset: usize = 0): i32 => {
    const at = address + offset;
    // A shift only uses the lowest 32 bits of the address, which are the offset within its block.
    return blockOf(at)[at >>> 2]!;
  },
  store: (address: usize, value: i32, offset: usize = 0): void => {
    const at = address + offset;
    blockOf(at)[at >>> 2] = value;
  },
  mul: Math.imul,
  atomic: {
    load: (address: usize): i32 => Atomics.load(blockOf(address), address >>> 2),
    rmw: {
      cmpxchg: (address: usize, expected: i32, value: i32): i32 =>
        Atomics.compareExchange(blockOf(address), address >>> 2, expected, value),
    },
  },
};
