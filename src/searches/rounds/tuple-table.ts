/** A hash table of tuples of integers, in one typed array, because a round can have millions. */
import { longer } from '../../engine/explore/transition-system.ts';

/** Numbers tuples from 0. Each tuple has some further cells, which are 0 at first. */
export class TupleTable {
  count = 0;
  /** Row after row, each with its tuple and then its further cells. Replaced when the table grows. */
  cells: Int32Array<ArrayBuffer>;
  readonly rowLength: number;
  readonly #width: number;
  /** The number of a tuple plus one, or 0 for a free bucket. */
  #buckets = new Int32Array(64);

  constructor(width: number, furtherCells = 0) {
    this.#width = width;
    this.rowLength = width + furtherCells;
    this.cells = new Int32Array(32 * this.rowLength);
  }

  get bytes(): number {
    return this.cells.byteLength + this.#buckets.byteLength;
  }

  /** The number of a tuple, or -1 if it is new. */
  find(tuple: Int32Array): number {
    return this.#buckets[this.#bucketOf(tuple, 0)]! - 1;
  }

  /** The number of a tuple, which is added if it is new. */
  add(tuple: Int32Array): number {
    const bucket = this.#bucketOf(tuple, 0);
    if (this.#buckets[bucket] !== 0) return this.#buckets[bucket]! - 1;
    const start = this.count * this.rowLength;
    if (start + this.rowLength > this.cells.length)
      this.cells = longer(this.cells, start + this.rowLength);
    for (let at = 0; at < this.#width; at += 1) this.cells[start + at] = tuple[at]!;
    this.#buckets[bucket] = this.count += 1;
    if (2 * this.count > this.#buckets.length) this.#grow();
    return this.count - 1;
  }

  /** Copies cells of a row into `target`, from the index `from` on. */
  read(row: number, target: Int32Array, from = 0): Int32Array {
    const start = row * this.rowLength + from;
    for (let at = 0; at < target.length; at += 1) target[at] = this.cells[start + at]!;
    return target;
  }

  /** The bucket that holds the tuple at `offset`, or else the free one in which it belongs. */
  #bucketOf(source: Int32Array, offset: number): number {
    const { cells, rowLength } = this;
    const width = this.#width;
    const buckets = this.#buckets;
    const mask = buckets.length - 1;
    let hash = 0;
    for (let at = 0; at < width; at += 1)
      hash = Math.imul(hash ^ (hash >>> 15) ^ source[offset + at]!, 0x9e37_79b1);
    for (let bucket = (hash ^ (hash >>> 16)) & mask; ; bucket = (bucket + 1) & mask) {
      const start = (buckets[bucket]! - 1) * rowLength;
      if (start < 0) return bucket;
      let at = 0;
      while (at < width && cells[start + at] === source[offset + at]) at += 1;
      if (at === width) return bucket;
    }
  }

  #grow(): void {
    this.#buckets = new Int32Array(2 * this.#buckets.length);
    for (let row = 0; row < this.count; row += 1)
      this.#buckets[this.#bucketOf(this.cells, row * this.rowLength)] = row + 1;
  }
}
