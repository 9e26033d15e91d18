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

  /** Packs `slots` into `words` as the state at `offset`. Missing slots are 0. */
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
