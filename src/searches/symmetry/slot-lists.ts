import { LIST_BYTES, LIST_LENGTH, LIST_TARGET } from '../../engine/explore/kernel/fields.ts';
import type { KernelMemory } from '../../engine/explore/kernel/memory.ts';

const noList = new Int32Array(0);

/**
 * A table in WebAssembly memory, which the kernel can read. For each slot, it has a fixed number of integers for each
 * value of that slot. All are 0 at first.
 */
export class SlotLists {
  /** For each slot, the integers of all its values. An array is replaced when it grows. */
  readonly lists: Int32Array[] = [];
  /**
   * For each slot, the address and the length of its list, as the kernel reads them. It is replaced when slots are
   * added.
   */
  directory: Int32Array;
  readonly #memory: KernelMemory;
  readonly #width: number;

  /** @param width - The number of integers for each value. */
  constructor(memory: KernelMemory, width: number) {
    this.#memory = memory;
    this.#width = width;
    this.directory = memory.allocate(0);
  }

  /** Adds an empty list for each new slot, until there are `slotCount` lists. */
  addSlots(slotCount: number): void {
    if (slotCount <= this.lists.length) return;
    this.directory = this.#longer(this.directory, (slotCount * LIST_BYTES) / 4);
    while (this.lists.length < slotCount) this.lists.push(noList);
  }

  /** Tells the kernel that an exchange moves the values of `slot` to the slot `target`. */
  setTarget(slot: number, target: number): void {
    this.directory[(slot * LIST_BYTES + LIST_TARGET) / 4] = target;
  }

  /** The list of a slot, grown if necessary so that it has the integers for `value`. */
  withRoom(slot: number, value: number): Int32Array {
    const list = this.lists[slot]!;
    if (value * this.#width < list.length) return list;
    const valueCount = Math.max(16, 2 * (value + 1));
    const longer = this.#longer(list, valueCount * this.#width);
    this.lists[slot] = longer;
    this.directory[(slot * LIST_BYTES) / 4] = this.#memory.pointerTo(longer);
    this.directory[(slot * LIST_BYTES + LIST_LENGTH) / 4] = valueCount;
    return longer;
  }

  #longer(array: Int32Array, length: number): Int32Array {
    const longer = this.#memory.allocate(length);
    longer.set(array);
    if (array !== noList) this.#memory.free(array);
    return longer;
  }
}
