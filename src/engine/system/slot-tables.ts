import {
  CELLS,
  DIRECTORY,
  HEADS,
  OPERATOR_BASE,
  PACKING,
  RUNS,
  SLOT_BASE,
  ZOBRIST,
} from '../explore/kernel/fields.ts';
import { KernelMemory } from '../explore/kernel/memory.ts';
import { mixBits } from '../../base/random.ts';
import { Layout } from './layout.ts';

/** A table cell that has not been computed yet. */
export const unknown = -1;
/**
 * The result of an operator that does not apply to a value: the move that needs it is not enabled.
 */
export const disabled = -2;

const pageSize = 32;
const pageBits = 5;

/** Maps a value of a slot to its new value, or to `disabled`. */
export type Operator = (value: number) => number;

/**
 * The tables that the search reads: for each value of each slot of the state vector, its part of
 * the hash and its list ("run") of moves; for each operator, its result for each value of its slot.
 *
 * An operator changes one slot. Examples: add a message to an inbox, remove one from a channel,
 * spend a fault budget. Each result is computed once and stored in a page of 32, so memory grows
 * only with the results requested.
 */
export class SlotTables {
  layout = new Layout([]);
  /**
   * The memory that holds all of these arrays, so that the search kernel can read them. An array is
   * replaced when it grows.
   */
  readonly memory: KernelMemory;
  /** The start of each slot in `zobrist`, `runs` and `heads`. */
  slotBase: Int32Array;
  /**
   * The part that each slot value contributes to the hash of a state.
   *
   * Source: Zobrist, "A New Hashing Method with Application for Game Playing", 1970.
   */
  zobrist: Int32Array;
  /** For each slot value, the position of its moves in the `Arena`, or `unknown`. */
  runs: Int32Array;
  /** For each value of a fifo channel, the operator that delivers its head, or `unknown`. */
  heads: Int32Array;
  /** The start of each operator's pages in `directory`. */
  operatorBase: Int32Array;
  /** The start of each page in `cells`. */
  directory: Int32Array;
  /**
   * Two integers for each result: the result, and how the hash of the state changes. A page has 32
   * of them. All pages without results share page 0, which is `unknown`.
   */
  cells: Int32Array;

  /** For each operator, true if it is known to apply to every value. */
  readonly isTotal: boolean[] = [];

  readonly #counts: number[] = [];
  readonly #capacities: number[] = [];
  readonly #zeroIsNothing: boolean[] = [];
  readonly #operators: { slot: number; apply: Operator }[] = [];
  #cellsUsed = pageSize;
  #directoryUsed = 0;
  /** The number of pages of each operator in the directory. */
  readonly #pageCounts: number[] = [];
  /** For each operator, whether any of its stored results is `disabled`. */
  readonly #disabling: boolean[] = [];

  constructor(memory = new KernelMemory()) {
    this.memory = memory;
    this.slotBase = memory.allocate(0);
    this.zobrist = memory.allocate(0);
    this.runs = memory.allocate(0);
    this.heads = memory.allocate(0);
    this.operatorBase = memory.allocate(0);
    this.directory = memory.allocate(0);
    this.cells = memory.allocate(2 * pageSize * 64).fill(unknown);
    memory.point(CELLS, this.cells);
    this.#allocate();
    this.#newLayout();
  }

  get bytes(): number {
    // Count these tables three times: the directory can be the largest table, and while it doubles,
    // its old and new arrays both exist.
    return 3 * (this.runs.byteLength + this.directory.byteLength) + this.cells.byteLength;
  }

  get slotCount(): number {
    return this.#counts.length;
  }

  /**
   * Adds slots and returns the index of the first. Add them together if you can: all tables are
   * laid out anew.
   *
   * @param zeroIsNothing - Whether the value 0 contributes nothing to the hash. Such a slot can be
   * added after states have been stored, without changing their hashes.
   */
  addSlot(zeroIsNothing: boolean, count = 1): number {
    const first = this.#counts.length;
    for (let added = 0; added < count; added += 1) {
      this.#counts.push(1);
      this.#capacities.push(pageSize);
      this.#zeroIsNothing.push(zeroIsNothing);
    }
    this.#allocate();
    this.#newLayout();
    return first;
  }

  /** Adds an operator on a slot and returns its index. */
  addOperator(slot: number, apply: Operator): number {
    const operator = this.#operators.push({ slot, apply }) - 1;
    this.#disabling.push(false);
    this.isTotal.push(false);
    this.#pageCounts.push(0);
    if (operator >= this.operatorBase.length) this.#allocateDirectory();
    return operator;
  }

  /**
   * Frees the results of all operators. They are computed again when a step needs them. Afterwards,
   * the tables no longer show which steps the search has taken.
   */
  forgetResults(): void {
    this.#pageCounts.fill(0);
    this.cells.fill(unknown);
    this.#cellsUsed = pageSize;
    this.#allocateDirectory();
  }

  /** Grows the tables of a slot, so that they cover all values up to this one. */
  require(slot: number, value: number): void {
    if (value < (this.#counts[slot] as number)) return;
    this.#counts[slot] = value + 1;
    let capacity = this.#capacities[slot] as number;
    if (value >= capacity) {
      while (value >= capacity) capacity *= 2;
      this.#capacities[slot] = capacity;
      this.#allocate();
    }
    if (!this.layout.fits(slot, value)) this.#newLayout();
  }

  /** The result of an operator for a value, computed on first use. */
  apply(operator: number, value: number): number {
    const at = (this.operatorBase[operator] as number) + (value >>> pageBits);
    const known = this.cells[2 * ((this.directory[at] as number) + (value & (pageSize - 1)))];
    if (known !== undefined && known !== unknown) return known;
    const { apply } = this.#operators[operator] as { apply: Operator };
    const result = apply(value);
    this.#store(operator, value, result);
    return result;
  }

  /** The stored result of an operator for a value, or `unknown`. Computes nothing. */
  known(operator: number, value: number): number {
    const page = value >>> pageBits;
    if (page >= (this.#pageCounts[operator] as number)) return unknown;
    const at = (this.operatorBase[operator] as number) + page;
    return this.cells[2 * ((this.directory[at] as number) + (value & (pageSize - 1)))] as number;
  }

  /**
   * The stored results of an operator that aren't `disabled`. Each value is followed by its result.
   */
  results(operator: number): Int32Array {
    const found: number[] = [];
    const base = this.operatorBase[operator] as number;
    for (let page = 0; page < (this.#pageCounts[operator] as number); page += 1) {
      const start = this.directory[base + page] as number;
      // Page 0 has no results.
      const size = start === 0 ? 0 : pageSize;
      for (let at = 0; at < size; at += 1) {
        const result = this.cells[2 * (start + at)] as number;
        if (result >= 0) found.push(page * pageSize + at, result);
      }
    }
    return Int32Array.from(found);
  }

  /** Whether any stored result of the operator is `disabled`. */
  isEverDisabled(operator: number): boolean {
    return this.#disabling[operator] === true;
  }

  /** The number of values of a slot. Values count from 0. */
  valueCount(slot: number): number {
    return this.#counts[slot] as number;
  }

  /** How the hash of a state changes if a slot gets another value. */
  hashChange(slot: number, before: number, after: number): number {
    const base = this.slotBase[slot]!;
    return this.zobrist[base + before]! ^ this.zobrist[base + after]!;
  }

  /** The hash of a state: the XOR of the parts of its slot values. */
  hashOf(slots: Int32Array): number {
    let hash = 0;
    for (let slot = 0; slot < slots.length; slot += 1)
      hash ^= this.zobrist[this.slotBase[slot]! + slots[slot]!]!;
    return hash;
  }

  #store(operator: number, value: number, result: number): void {
    if (this.#pageCounts[operator] === 0) this.#addToDirectory(operator);
    const at = (this.operatorBase[operator] as number) + (value >>> pageBits);
    let page = this.directory[at] as number;
    if (page === 0) {
      page = this.#cellsUsed;
      this.#cellsUsed += pageSize;
      if (2 * this.#cellsUsed > this.cells.length) {
        const larger = this.memory.allocate(this.cells.length * 2, false).fill(unknown);
        larger.set(this.cells);
        this.memory.free(this.cells);
        this.cells = larger;
        this.memory.point(CELLS, larger);
      }
      this.directory[at] = page;
    }
    if (result === disabled) this.#disabling[operator] = true;
    const cell = 2 * (page + (value & (pageSize - 1)));
    this.cells[cell] = result;
    const { slot } = this.#operators[operator] as { slot: number };
    this.cells[cell + 1] = result < 0 ? 0 : this.hashChange(slot, value, result);
  }

  #addToDirectory(operator: number): void {
    const pages = this.#capacities[this.#operators[operator]!.slot]! / pageSize;
    if (this.#directoryUsed + pages > this.directory.length) this.#allocateDirectory();
    this.operatorBase[operator] = this.#directoryUsed;
    this.#pageCounts[operator] = pages;
    this.#directoryUsed += pages;
  }

  #newLayout(): void {
    this.layout = new Layout(this.#counts.map((count) => bitsFor(count)));
    this.memory.point(PACKING, this.memory.packing(this.layout));
  }

  /** Reallocates the tables for the current capacities and copies the stored entries. */
  #allocate(): void {
    const { memory } = this;
    const { slotBase, zobrist, runs, heads } = this;
    const old = { slotBase, zobrist, runs, heads };
    const total = this.#capacities.reduce((sum, capacity) => sum + capacity, 0);
    this.slotBase = memory.allocate(this.#capacities.length);
    this.zobrist = memory.allocate(total, false);
    this.runs = memory.allocate(total, false).fill(unknown);
    this.heads = memory.allocate(total, false).fill(unknown);
    let base = 0;
    for (const [slot, capacity] of this.#capacities.entries()) {
      this.slotBase[slot] = base;
      const from = old.slotBase[slot] ?? old.runs.length;
      const end = old.slotBase[slot + 1] ?? old.runs.length;
      this.zobrist.set(old.zobrist.subarray(from, end), base);
      this.runs.set(old.runs.subarray(from, end), base);
      this.heads.set(old.heads.subarray(from, end), base);
      for (let value = end - from; value < capacity; value += 1) {
        const nothing = value === 0 && this.#zeroIsNothing[slot] === true;
        this.zobrist[base + value] = nothing ? 0 : mix(slot, value);
      }
      base += capacity;
    }
    for (const array of Object.values(old)) memory.free(array);
    memory.point(ZOBRIST, this.zobrist);
    memory.point(RUNS, this.runs);
    memory.point(HEADS, this.heads);
    memory.point(SLOT_BASE, this.slotBase);
    this.#allocateDirectory();
  }

  /** Reallocates the directory, with room for twice the current number of operators. */
  #allocateDirectory(): void {
    const old = { base: this.operatorBase, directory: this.directory };
    const pagesOf = (slot: number) => (this.#capacities[slot] as number) / pageSize;
    // The operators without results share the first, empty entries.
    let base = this.#capacities.reduce((most, one) => Math.max(most, one), 0) / pageSize;
    const total = this.#operators.reduce(
      (sum, { slot }, at) => sum + (this.#pageCounts[at] === 0 ? 0 : pagesOf(slot)),
      base,
    );
    this.operatorBase = this.memory.allocate(2 * this.#operators.length + 16);
    this.directory = this.memory.allocate(2 * total + pageSize);
    for (const [operator, { slot }] of this.#operators.entries()) {
      const from = old.base[operator]!;
      const known = this.#pageCounts[operator]!;
      if (known === 0) continue;
      this.operatorBase[operator] = base;
      this.directory.set(old.directory.subarray(from, from + known), base);
      this.#pageCounts[operator] = pagesOf(slot);
      base += pagesOf(slot);
    }
    this.#directoryUsed = base;
    for (const array of Object.values(old)) this.memory.free(array);
    this.memory.point(OPERATOR_BASE, this.operatorBase);
    this.memory.point(DIRECTORY, this.directory);
  }
}

/**
 * A well-mixed 32-bit hash of two small integers.
 *
 * Source: the finalizer of MurmurHash3 (Appleby 2011), applied twice.
 */
function mix(slot: number, value: number): number {
  return mixBits(mixBits(Math.imul(slot + 1, 0x9e3779b1)) ^ Math.imul(value + 1, 0x85ebca77)) | 0;
}

function bitsFor(count: number): number {
  return Math.max(1, 32 - Math.clz32(count - 1));
}
