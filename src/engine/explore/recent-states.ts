import type { KernelMemory } from './kernel/memory.ts';
import type { StateLayout, Successors } from './transition-system.ts';

/**
 * The size of the cache of recent states, which fits into the processor's cache. It must equal the
 * kernel's `RECENT_MASK + 1`.
 */
const recentCount = 2 ** 16;

/**
 * A cache of recently visited states, with one entry for each value of the hash's low bits.
 *
 * Most successors were also successors of a nearby state in the queue. Finding them here avoids
 * waiting for memory and leaves few probes for the store.
 *
 * Cost: 1 MiB for states of four words, and a few instructions for each state.
 */
export class RecentStates {
  readonly #memory: KernelMemory;
  #wordCount = 0;
  #words: Int32Array | undefined;

  constructor(memory: KernelMemory) {
    this.#memory = memory;
  }

  /** Empties the cache. Needed when the layout changes. */
  clear({ wordCount }: Pick<StateLayout, 'wordCount'>): void {
    if (this.#words !== undefined) this.#memory.free(this.#words);
    this.#words = this.#memory.allocate(wordCount * recentCount);
    this.#wordCount = wordCount;
  }

  /** The address of the cache in the kernel's memory. */
  get address(): number {
    return this.#memory.addressOf(this.#words!);
  }

  /**
   * Removes recently visited states from a batch, starting at `first`, and keeps the order of the
   * others. The caller must store those that remain.
   *
   * @param enters - Whether to add the remaining states to the cache. Only do so if all of them
   * will be stored. True by default.
   */
  dropRecent(batch: Successors, first = 0, enters = true): void {
    const { kernel } = this.#memory;
    const bytes = 4 * this.#wordCount;
    const { count } = batch;
    batch.count = kernel.dropRecent(batch.address, first, count, this.address, bytes, enters);
    batch.droppedCount += count - batch.count;
  }
}
