import { longer } from './transition-system.ts';

/**
 * A list of 32-bit integers that grows. Unlike an array, it costs the garbage collector nothing.
 */
export class IntList {
  length = 0;
  #cells = new Int32Array(16);

  /** The memory in use. */
  get bytes(): number {
    return 4 * this.length;
  }

  /** A view of all integers. It may not reflect later changes to the list. */
  get all(): Int32Array {
    return this.#cells.subarray(0, this.length);
  }

  /** The integer at an index. 0 if none was set. */
  at(index: number): number {
    return index < this.length ? this.#cells[index]! : 0;
  }

  set(index: number, value: number): void {
    if (index >= this.#cells.length) this.#cells = longer(this.#cells, index + 1);
    if (index >= this.length) this.length = index + 1;
    this.#cells[index] = value;
  }

  /** Appends an integer, and returns its index. */
  push(value: number): number {
    this.set(this.length, value);
    return this.length - 1;
  }
}
