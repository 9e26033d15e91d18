import { kernelCode } from './code.ts';
import * as plainKernel from './kernel.ts';
import { useBlocks } from './words.ts';

/** The functions of `kernel.ts`, either compiled to WebAssembly or as plain JavaScript. */
export type Kernel = typeof plainKernel;

/** The part of WebAssembly that this module uses. A runtime without a compiler may lack it. */
declare const WebAssembly:
  | {
      readonly Memory: new (limits: {
        readonly initial: number;
        readonly maximum: number;
        readonly shared: true;
      }) => GrowingMemory;
      readonly Module: new (code: Uint8Array) => object;
      readonly Instance: new (
        program: object,
        imports: { readonly env: { readonly memory: GrowingMemory } },
      ) => { readonly exports: Kernel };
    }
  | undefined;

/** A memory that grows in place: arrays in it stay valid. */
export interface GrowingMemory {
  readonly buffer: SharedArrayBuffer;
  readonly grow: (pages: number) => number;
}

const pageBytes = 2 ** 16;
const firstPages = 16;
/**
 * The maximum memory sizes to try, in pages of 64 KiB: 4 GiB, and then less for devices that refuse
 * that much.
 */
const pageLimits = [2 ** 16, 2 ** 14, 2 ** 12];

/** Arrays are aligned to the processor's cache lines. */
const lineBytes = 64;
/** The bytes reserved for the fields at fixed addresses: see `fields.ts`. */
const headBytes = lineBytes;
/**
 * The memory consists of blocks of at most this size. An address is `block * blockBytes + offset`.
 */
const blockBytes = 2 ** 32;
/** The number of blocks that pointers can reach. */
const blocksMax = (2 ** 31 * lineBytes) / blockBytes;

/** Caches the compiled WebAssembly module. `program` is undefined if compiling isn't possible. */
let compiled: { readonly program: object | undefined } | undefined;

function program(): object | undefined {
  if (compiled !== undefined) return compiled.program;
  try {
    compiled = {
      program:
        kernelCode === undefined || typeof WebAssembly === 'undefined'
          ? undefined
          : new WebAssembly.Module(kernelCode),
    };
  } catch {
    // A web page's content security policy may forbid compiling WebAssembly.
    compiled = { program: undefined };
  }
  return compiled.program;
}

function newMemory(limits: readonly number[]): GrowingMemory | undefined {
  if (typeof WebAssembly === 'undefined') return undefined;
  for (const maximum of limits) {
    try {
      return new WebAssembly.Memory({ initial: firstPages, maximum, shared: true });
    } catch {
      continue;
    }
  }
  return undefined;
}

/** How the slots of a state are packed into words. */
export interface Packing {
  readonly wordCount: number;
  readonly slotCount: number;
  /**
   * For each slot: the index of the word that contains it, the position of its lowest bit, and its
   * bit mask.
   */
  readonly wordOf: ArrayLike<number>;
  readonly shiftOf: ArrayLike<number>;
  readonly maskOf: ArrayLike<number>;
}

/** A part of a memory for the buffers of a thread. */
export interface MemoryPart {
  readonly memory: GrowingMemory;
  readonly start: number;
  readonly end: number;
}

/** Free memory from one address to another, within a block. */
interface Gap {
  start: number;
  end: number;
}

/**
 * The memory of a search: the tables of a system, the stored states and buffers. The functions of
 * `kernel` work on it.
 *
 * Arrays never move, and other threads can read them. Past 4 GiB, which is all that WebAssembly can
 * address, the search goes on with the same code in JavaScript.
 */
export class KernelMemory {
  readonly #shared: GrowingMemory | undefined;
  #kernel: Kernel = plainKernel;
  readonly #blocks: Int32Array[];
  /** The free ranges of the memory, sorted by address. */
  readonly #gaps: Gap[];
  /** For each block, the end of the part that has ever been used. The rest is still zero. */
  readonly #usedEnds: number[];

  readonly #packings = new WeakMap<Packing, Int32Array>();

  /** Whether this is only a part of another thread's memory, so that it can't grow. */
  readonly #isPart: boolean;

  /**
   * @param part - A part of another thread's memory.
   * @param limits - The maximum number of pages for WebAssembly. Only tests change it.
   */
  constructor(part?: MemoryPart, limits = pageLimits) {
    this.#isPart = part !== undefined;
    this.#shared = part?.memory ?? newMemory(limits);
    const code = this.#shared && program();
    if (this.#shared !== undefined && code !== undefined && typeof WebAssembly !== 'undefined') {
      const imports = { env: { memory: this.#shared } };
      this.#kernel = new WebAssembly.Instance(code, imports).exports;
    }
    const first = this.#shared?.buffer ?? new ArrayBuffer(firstPages * pageBytes);
    this.#blocks = [new Int32Array(first)];
    this.#gaps = [{ start: part?.start ?? headBytes, end: part?.end ?? first.byteLength }];
    this.#usedEnds = [part?.end ?? headBytes];
  }

  /** Whether other threads can read all arrays. */
  get isShared(): boolean {
    return this.#shared !== undefined && this.#blocks.length === 1;
  }

  /** All of the memory that other threads can read. */
  get buffer(): Int32Array {
    return this.#blocks[0]!;
  }

  /** Updates the view of the memory after the thread that owns it has grown it. */
  set buffer(buffer: Int32Array) {
    if (buffer.length > this.buffer.length) this.#blocks[0] = buffer;
  }

  /**
   * Describes the memory of an array, so that another thread can allocate within it. Requires
   * {@link isShared}.
   */
  partOf(array: Int32Array): MemoryPart {
    const start = this.addressOf(array);
    return { memory: this.#shared!, start, end: start + array.byteLength };
  }

  /**
   * The functions of the kernel. Read this getter before each call, because another system may have
   * pointed the JavaScript kernel at its own memory in the meantime.
   */
  get kernel(): Kernel {
    if (this.#kernel === plainKernel) useBlocks(this.#blocks);
    return this.#kernel;
  }

  /**
   * Allocates an array.
   *
   * @param isZero - Whether to fill it with zeros. Otherwise its contents are arbitrary.
   */
  allocate(length: number, isZero = true): Int32Array {
    const bytes = Math.max(1, Math.ceil((4 * length) / lineBytes)) * lineBytes;
    const gap = this.#gaps.find(({ start, end }) => end - start >= bytes) ?? this.#grow(bytes);
    const { start } = gap;
    gap.start += bytes;
    if (gap.start === gap.end) this.#gaps.splice(this.#gaps.indexOf(gap), 1);
    const block = Math.floor(start / blockBytes);
    const array = new Int32Array(this.#blocks[block]!.buffer, start % blockBytes, length);
    if (isZero && start < this.#usedEnds[block]!) array.fill(0);
    this.#usedEnds[block] = Math.max(this.#usedEnds[block]!, start + bytes);
    return array;
  }

  /** Frees the memory of an array for later allocations. */
  free(array: Int32Array): void {
    const start = this.addressOf(array);
    const bytes = Math.max(1, Math.ceil(array.byteLength / lineBytes)) * lineBytes;
    this.#addGap(start, start + bytes);
  }

  /** The address of an array, in bytes. */
  addressOf(array: Int32Array): number {
    if (this.#blocks.length === 1) return array.byteOffset;
    const { buffer, byteOffset } = array;
    // An array with an unknown buffer is in the first block, which gets a new buffer each time it
    // grows.
    const block = this.#blocks.findLastIndex((one) => one.buffer === buffer);
    return Math.max(0, block) * blockBytes + byteOffset;
  }

  /** Writes an integer at an address below 4 GiB. */
  write(address: number, value: number): void {
    this.#blocks[0]![address / 4] = value;
  }

  /** Writes pointers to arrays at an address. */
  point(address: number, ...arrays: readonly Int32Array[]): void {
    const block = this.#blocks[Math.floor(address / blockBytes)]!;
    for (const [at, array] of arrays.entries()) {
      block[(address % blockBytes) / 4 + at] = this.pointerTo(array);
    }
  }

  /** Encodes how slots are packed into words, in the format that the kernel reads. */
  packing(layout: Packing): Int32Array {
    const known = this.#packings.get(layout);
    if (known !== undefined) return known;
    const { wordCount, slotCount, wordOf, shiftOf, maskOf } = layout;
    const packing = this.allocate(2 + 3 * slotCount);
    packing.set([4 * wordCount, slotCount]);
    for (let slot = 0; slot < slotCount; slot += 1) {
      packing.set([4 * wordOf[slot]!, shiftOf[slot]!, maskOf[slot]!], 2 + 3 * slot);
    }
    this.#packings.set(layout, packing);
    return packing;
  }

  /** An address as the kernel stores it: divided by 64. */
  pointerTo(array: Int32Array): number {
    return this.addressOf(array) / lineBytes;
  }

  #grow(bytes: number): Gap {
    if (this.#isPart) throw new Error('The part of this thread is too small.');
    const first = this.#blocks[0]!;
    const end = first.byteLength;
    const last = this.#gaps.find((gap) => gap.end === end);
    const missing = bytes - (last === undefined ? 0 : end - last.start);
    const pages = Math.ceil(missing / pageBytes);
    if (this.#shared !== undefined && this.#blocks.length === 1) {
      // Grow by at least an eighth, because growing by many pages takes no longer than growing by a
      // few.
      const ample = Math.max(pages, Math.ceil(end / pageBytes / 8));
      for (const more of [ample, pages]) {
        try {
          this.#shared.grow(more);
        } catch {
          continue;
        }
        this.#blocks[0] = new Int32Array(this.#shared.buffer);
        return this.#addGap(end, end + more * pageBytes);
      }
    }
    return this.#addBlock(bytes);
  }

  /** @throws RangeError like a failed allocation, if the kernel couldn't address the block. */
  #addBlock(bytesMin: number): Gap {
    if (this.#blocks.length === blocksMax || bytesMin > blockBytes) {
      throw new RangeError('Array buffer allocation failed');
    }
    // A large block is cheap, because the operating system only allocates its pages when they are
    // used.
    const total = this.#blocks.reduce((sum, { byteLength }) => sum + byteLength, 0);
    const bytes = Math.max(bytesMin, Math.min(total, blockBytes));
    const start = this.#blocks.length * blockBytes;
    this.#blocks.push(new Int32Array(bytes / 4));
    this.#kernel = plainKernel;
    this.#usedEnds.push(start);
    return this.#addGap(start, start + bytes);
  }

  /** Adds free memory and returns the gap that contains it. */
  #addGap(start: number, end: number): Gap {
    const gaps = this.#gaps;
    const after = gaps.findIndex((gap) => gap.start >= end);
    const at = after < 0 ? gaps.length : after;
    const before = gaps[at - 1];
    const next = gaps[at];
    // Don't merge gaps across blocks, because an array must lie within one block.
    const gap = before?.end === start && start % blockBytes !== 0 ? before : { start, end };
    gap.end = end;
    if (gap !== before) gaps.splice(at, 0, gap);
    if (next?.start === end && end % blockBytes !== 0) {
      gap.end = next.end;
      gaps.splice(gaps.indexOf(next), 1);
    }
    return gap;
  }
}
