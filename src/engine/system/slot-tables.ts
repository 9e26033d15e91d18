import {
  CELLS,
  DIRECTORY,
  HEADS,
  MOVES,
  OPERATOR_BASE,
  PACKING,
  RUNS,
  SLOT_BASE,
  SOURCE_MASK,
  ZOBRIST,
} from '../explore/kernel/fields.ts';
import { KernelMemory } from '../explore/kernel/memory.ts';
import { mixBits } from '../../base/random.ts';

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
   * Two integers for each result: the result, and how the hash of the state changes. A page has 32 of them. All pages without
   * results share page 0, which is `unknown`.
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
    // The directory counts three times, because it can be the largest table and doubles in one
    // allocation.
    return 3 * (this.runs.byteLength + this.directory.byteLength) + this.cells.byteLength;
  }

  get slotCount(): number {
    return this.#counts.length;
  }

  /**
   * Adds slots and returns the index of the first. Add them together if you can: all tables are laid out anew.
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

  /** The stored results of an operator that aren't `disabled`. Each value is followed by its result. */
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

/**
 * Describes how the slots of a state are packed into 32-bit words.
 *
 * Each slot gets at least the bits that its largest value so far needs, and never spans two words.
 * When a slot outgrows its bits, a new layout is made and stored states are repacked. The highest
 * bit of the first word is always set, so that a state table can distinguish a state from an empty
 * entry.
 */
export class Layout {
  readonly wordCount: number;
  readonly bits: Int32Array;
  readonly wordOf: Int32Array;
  readonly shiftOf: Int32Array;
  readonly maskOf: Int32Array;

  /**
   * @param bits - The bits that each slot needs, 1 to 31. Spare bits of a word are distributed
   * among its slots.
   */
  constructor(bits: readonly number[]) {
    this.bits = Int32Array.from(bits);
    this.wordOf = new Int32Array(bits.length);
    this.shiftOf = new Int32Array(bits.length);
    this.maskOf = new Int32Array(bits.length);
    this.wordCount = this.#placeInWords();
    const words = Array.from({ length: this.wordCount }, (): number[] => []);
    this.wordOf.forEach((word, slot) => words[word]!.push(slot));
    words.forEach((slots, word) => this.#spreadSpareBits(word, slots));
    this.maskOf.set(this.bits.map((count) => maskOfBits(count)));
  }

  get slotCount(): number {
    return this.bits.length;
  }

  /** Whether a value fits into the bits of a slot. */
  fits(slot: number, value: number): boolean {
    return value <= (this.maskOf[slot] as number);
  }

  /** Reads the state at `offset` in `words` into `slots`. */
  unpack(words: Int32Array, offset: number, slots: Int32Array): void {
    for (let slot = 0; slot < this.bits.length; slot += 1) {
      const word = words[offset + (this.wordOf[slot] as number)] as number;
      slots[slot] = (word >>> (this.shiftOf[slot] as number)) & (this.maskOf[slot] as number);
    }
  }

  /** Writes `slots` as the state at `offset` in `words`. Missing slots are 0. */
  pack(slots: ArrayLike<number>, words: Int32Array, offset: number): void {
    words[offset] = occupied;
    for (let word = 1; word < this.wordCount; word += 1) words[offset + word] = 0;
    for (let slot = 0; slot < this.bits.length; slot += 1) {
      const at = offset + (this.wordOf[slot] as number);
      words[at] =
        (words[at] as number) | ((slots[slot] as number) << (this.shiftOf[slot] as number));
    }
  }

  /**
   * Finds the smallest number of words, and spreads the slots so that large ones have room to grow.
   */
  #placeInWords(): number {
    const slots = [...this.bits.keys()].sort((left, right) => this.#need(right) - this.#need(left));
    const total = this.bits.reduce((sum, bits) => sum + bits, 0);
    for (let words = Math.max(1, Math.ceil((total + 1) / 32)); ; words += 1) {
      if (this.#placeInto(words, slots)) return words;
    }
  }

  /**
   * Places each slot, the largest first, in the word with the most free bits. Returns false when
   * one does not fit.
   */
  #placeInto(words: number, slots: readonly number[]): boolean {
    const room = Array.from({ length: words }, (_, word) => bitsOfWord(word));
    let most = Math.max(...room);
    let word = -1;
    for (const slot of slots) {
      // The search can start after the previous word, because the words up to it have fewer than
      // `most` free bits.
      word = room.indexOf(most, word + 1);
      if (word < 0) {
        most = Math.max(...room);
        word = room.indexOf(most);
      }
      if (most < this.#need(slot)) return false;
      this.wordOf[slot] = word;
      room[word] = most - this.#need(slot);
    }
    return true;
  }

  /**
   * Distributes the spare bits of a word in proportion to need. The largest slot gets the
   * remainder.
   */
  #spreadSpareBits(word: number, slots: readonly number[]): void {
    const needed = slots.reduce((sum, slot) => sum + this.#need(slot), 0);
    const all = bitsOfWord(word);
    let spare = all - needed;
    for (const slot of slots) {
      const share = Math.floor(((all - needed) * this.#need(slot)) / needed);
      this.bits[slot] = Math.min(31, this.#need(slot) + share);
      spare -= share;
    }
    const most = Math.max(...slots.map((slot) => this.#need(slot)));
    const largest = slots.find((slot) => this.#need(slot) === most);
    if (largest !== undefined) this.bits[largest] = Math.min(31, this.#need(largest) + spare);
    let shift = 0;
    for (const slot of slots) {
      this.shiftOf[slot] = shift;
      shift += this.#need(slot);
    }
  }

  #need(slot: number): number {
    return this.bits[slot] as number;
  }
}

const occupied = 1 << 31;

/** The bits of a word available to slots. The first word reserves one. */
function bitsOfWord(word: number): number {
  return word === 0 ? 31 : 32;
}

function maskOfBits(bits: number): number {
  return 2 ** bits - 1;
}

const noActions: readonly number[] = [];

/** The effect of a move on another slot: an operator, applied to that slot's value. */
export interface Effect {
  readonly slot: number;
  readonly operator: number;
  /**
   * How an effect on a process splits into independent parts. Undefined for other slots, and if the
   * changes of the local state and of the inbox depend on each other.
   */
  readonly parts?: EffectParts | undefined;
}

/**
 * How an effect on a process divides into independent effects on its local state and on the messages from each sender. The
 * symbolic search is much faster if it can keep these apart.
 */
export type EffectParts =
  /** The effect reads and changes only the local state. */
  | { readonly kind: 'local' }
  /**
   * The effect reads and changes only the messages from one sender. `apply` takes an inbox that
   * holds just these messages.
   */
  | { readonly kind: 'messages'; readonly sender: number; readonly apply: Operator }
  /**
   * The effect changes the local state as it would with an empty inbox, and changes the messages
   * from each sender with `apply`.
   */
  | { readonly kind: 'both'; readonly apply: Operator }
  /**
   * The effect is equivalent to whichever of these mutually exclusive lists of effects is enabled.
   */
  | { readonly kind: 'either'; readonly alternatives: () => readonly (readonly Effect[])[] };

/** Marks an effect that reads and changes only the local state of a process, not its inbox. */
export const onlyLocal: EffectParts = { kind: 'local' };

/** A move of one slot: its new value, the number of its action, and its effects on other slots. */
export interface Move {
  readonly own: number;
  readonly action: number;
  readonly effects: readonly Effect[];
}

/**
 * Stores all moves in one array of integers.
 *
 * A run holds the moves of one slot value. `kernel/fields.ts` has the layout of a run, a move and an effect. The actions
 * of its stuttering steps follow its end.
 */
export class Arena {
  /** The encoded moves. The array is replaced when it grows. */
  cells: Int32Array;
  #used = 0;
  readonly #memory: KernelMemory;
  readonly #isProgress: (action: number) => boolean;

  /** @param isProgress - Whether an action makes progress. By default, all do. */
  constructor(memory = new KernelMemory(), isProgress: (action: number) => boolean = () => true) {
    this.#memory = memory;
    this.#isProgress = isProgress;
    this.cells = memory.allocate(1024);
    memory.point(MOVES, this.cells);
  }

  /**
   * Stores the moves of one slot value, and returns their position.
   *
   * @param slot - The slot that the moves belong to.
   * @param stutters - The actions of steps that change nothing. They are counted but not explored.
   * @param hashChange - How a new value of the slot changes the hash.
   */
  add(
    slot: number,
    moves: readonly Move[],
    stutters: readonly number[],
    hashChange: (own: number) => number,
  ): number {
    const start = this.#used;
    let end = start + runLength;
    for (const { effects } of moves) end += moveLength + 2 * effects.length;
    this.#reserve(end + stutters.length);
    const { cells } = this;
    cells[start] = end;
    cells[start + 1] = moves.length;
    cells[start + 2] = stutters.length;
    let touches = 0;
    let at = start + runLength;
    for (const { own, action, effects } of moves) {
      const progress = Number(this.#isProgress(action));
      const bits = bitsOf(slot, effects);
      cells[at] = own;
      cells[at + 1] = action;
      cells[at + 2] = 2 * effects.length + progress;
      cells[at + 3] = hashChange(own);
      cells[at + 4] = bits;
      // Set all bits, so that the search examines a move with effects on its own. An effect can
      // disable its move.
      touches |= progress | (effects.length > 0 ? allBits : bits);
      at += moveLength;
      for (const { slot, operator } of effects) {
        cells[at] = slot;
        cells[at + 1] = operator;
        at += 2;
      }
    }
    cells[start + 3] = touches;
    for (const action of stutters) cells[at++] = action;
    this.#used = at;
    return start;
  }

  /** Decodes the moves at a position of the arena, without the stuttering steps. */
  moves(run: number): readonly Move[] {
    const { cells } = this;
    const end = cells[run] as number;
    const found: Move[] = [];
    for (let at = run + runLength; at < end; at += moveLength + 2 * effectCount(cells, at)) {
      const effects = Array.from({ length: effectCount(cells, at) }, (_, index) => {
        const effect = at + moveLength + 2 * index;
        return { slot: cells[effect] as number, operator: cells[effect + 1] as number };
      });
      found.push({ own: cells[at] as number, action: cells[at + 1] as number, effects });
    }
    return found;
  }

  /**
   * Whether one of the moves at a position makes progress and is known to be enabled in a state.
   * Uses only results that are already stored.
   */
  hasProgress(run: number, slots: Int32Array, tables: SlotTables): boolean {
    const { cells } = this;
    for (let at = run + runLength; at < cells[run]!;) {
      const end = at + moveLength + 2 * effectCount(cells, at);
      // If a move changes one slot twice, its second effect doesn't get the value in `slots`.
      const isPlain = cells[at + 4] !== allBits;
      let isEnabled = (cells[at + 2]! & 1) === 1;
      for (at += moveLength; at < end; at += 2)
        isEnabled &&=
          tables.isTotal[cells[at + 1]!]! ||
          (isPlain && tables.known(cells[at + 1]!, slots[cells[at]!] ?? 0) >= 0);
      if (isEnabled) return true;
    }
    return false;
  }

  /** The actions of the stuttering steps that are stored with the moves at a position. */
  stutters(run: number): readonly number[] {
    const { cells } = this;
    const count = cells[run + 2]!;
    if (count === 0) return noActions;
    const actions: number[] = [];
    for (let at = 0; at < count; at += 1) actions.push(cells[cells[run]! + at]!);
    return actions;
  }

  #reserve(end: number): void {
    if (end <= this.cells.length) return;
    const larger = this.#memory.allocate(Math.max(2 * this.cells.length, end));
    larger.set(this.cells);
    this.#memory.free(this.cells);
    this.cells = larger;
    this.#memory.point(MOVES, larger);
  }
}

/** The number of integers in the header of a list of moves. */
export const runLength = 4;
/** The number of integers in the header of a move, before its effects. */
export const moveLength = 5;

const allBits = ~SOURCE_MASK;

/**
 * A bit mask of the slots that a move reads or changes, so that the search can tell whether two
 * moves are independent. Two slots can share a bit. A move that changes one slot twice has all
 * bits, because its second effect depends on the first.
 */
function bitsOf(own: number, effects: readonly Effect[]): number {
  let bits = bitOf(own);
  for (let at = 0; at < effects.length; at += 1) {
    const { slot } = effects[at]!;
    for (let other = 0; other < at; other += 1) if (effects[other]!.slot === slot) return allBits;
    if (slot === own) return allBits;
    bits |= bitOf(slot);
  }
  return bits;
}

function bitOf(slot: number): number {
  return 1 << (8 + (slot % 24));
}

/** The number of effects of the move at a position of an {@link Arena}. */
export function effectCount(cells: Int32Array, move: number): number {
  return cells[move + 2]! >> 1;
}

/** A JavaScript Map holds at most 2^24 entries. */
const entriesMax = 2 ** 24 - 1;

/**
 * Numbers distinct keys, counting from 0.
 *
 * Keys are strings or numbers. Several Maps are chained, so the number of keys is not limited by
 * the capacity of one Map.
 */
export class Interner<Key extends string | number, Value> {
  readonly values: Value[] = [];
  readonly #maps: Map<Key, number>[] = [new Map<Key, number>()];
  readonly #entriesMax: number;

  /** @param limit - The maximum number of entries per Map. Only tests change the default. */
  constructor(limit: number = entriesMax) {
    this.#entriesMax = limit;
  }

  /** The number of distinct keys. */
  get count(): number {
    return this.values.length;
  }

  /** The number of a key, or -1 when it is new. */
  find(key: Key): number {
    for (const map of this.#maps) {
      const id = map.get(key);
      if (id !== undefined) return id;
    }
    return -1;
  }

  /** The number of a key. A new key gets the next number, and `make` creates its value. */
  intern(key: Key, make: () => Value): number {
    const known = this.find(key);
    if (known >= 0) return known;
    const id = this.values.length;
    this.values.push(make());
    let last = this.#maps.at(-1);
    if (last === undefined || last.size >= this.#entriesMax) {
      last = new Map();
      this.#maps.push(last);
    }
    last.set(key, id);
    return id;
  }

  /** The value with this number, which must come from `intern` or `find`. */
  valueOf(id: number): Value {
    return this.values[id] as Value;
  }
}
