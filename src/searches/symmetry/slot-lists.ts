import { LIST_BYTES, LIST_LENGTH, LIST_TARGET } from '../../engine/explore/kernel/fields.ts';
import type { KernelMemory } from '../../engine/explore/kernel/memory.ts';

const noList = new Int32Array(0);

/**
 * A table in WebAssembly memory, so that the search's WebAssembly code can read it. A state is a
 * list of slots, such as processes and channels, each with a numbered value. The table has a fixed
 * number of integers for each slot and value. All are 0 at first.
 */
export class SlotLists {
  /**
   * For each slot of a state (such as a process or a channel), the table's integers for all values
   * of that slot. An array is replaced when it grows.
   */
  readonly lists: Int32Array[] = [];
  /**
   * For each entry of `lists`, its address and its length, in the form that the WebAssembly code
   * reads. This array is replaced when `lists` gets longer.
   */
  directory: Int32Array;
  readonly #memory: KernelMemory;
  readonly #width: number;

  /**
   * @param width - How many integers the table stores for each value that a part of a state, such
   *   as a process, can have.
   */
  constructor(memory: KernelMemory, width: number) {
    this.#memory = memory;
    this.#width = width;
    this.directory = memory.allocate(0);
  }

  /**
   * Appends empty arrays to `lists`, until there is one for each of the `slotCount` parts of a
   * state.
   */
  addSlots(slotCount: number): void {
    if (slotCount <= this.lists.length) return;
    this.directory = this.#longer(this.directory, (slotCount * LIST_BYTES) / 4);
    while (this.lists.length < slotCount) this.lists.push(noList);
  }

  /**
   * Tells the WebAssembly code that swapping two processes moves the value at the position `slot`
   * of a state to the position `target`.
   */
  setTarget(slot: number, target: number): void {
    this.directory[(slot * LIST_BYTES + LIST_TARGET) / 4] = target;
  }

  /**
   * The table's array for the position `slot` of a state, grown if necessary so that it has the
   * integers for `value`.
   */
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
