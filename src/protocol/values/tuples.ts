import { sizeOfSimple } from './data-size.ts';

/** What a tuple stands for. */
export const Kind = {
  list: 0,
  /**
   * A record. Its first part is the tuple of its {@link Kind.keys}, and the others are its fields
   * in that order.
   */
  record: 1,
  /** A record without a prototype. */
  bareRecord: 2,
  keys: 3,
  set: 4,
  /** A Map. Its parts are keys and values in turn. */
  map: 5,
  /** A Date. Its only part is the time. */
  date: 6,
  /** A value that isn't plain data. Its only part is a text that describes it. */
  opaque: 7,
  /**
   * A list with its shared objects. Its first part is the list, and the others say which objects in
   * it are identical: see `ValueTable.formOf`.
   */
  sharing: 8,
  /**
   * A variant of a value. Its first part is the value, and its second part distinguishes it from
   * other values with the same data.
   */
  variant: 9,
  /**
   * An object from outside the chart's state, in the data that a property reads. Its parts are its
   * data, and the object itself as a simple value, which preserves its identity.
   */
  constant: 10,
} as const;

/** A value of {@link Kind}. */
export type Kind = (typeof Kind)[keyof typeof Kind];

/** What is true of a tuple or of any tuple inside it, as bits. */
export const Trait = {
  /** A record has several keys whose order JavaScript doesn't fix. */
  keyOrder: 16,
  /** A Set or a Map has several entries. */
  entryOrder: 32,
  opaque: 64,
  /** The data was first seen in another order, or a record has no prototype. */
  reordered: 128,
  constant: 256,
} as const;

const kindMask = 15;
const traitMask = 496;
const lengthShift = 9;
/**
 * The cells in a tuple's header. The first holds its length, traits and kind. The second holds the
 * number of the first tuple with the same data in any order. The third holds its size and depth.
 */
const headLength = 3;
/** The depth takes this many low bits of its cell. */
const depthBits = 10;
/** Larger sizes and depths are stored as these. Both exceed the limits of `data-size.ts`. */
const storedMax = { size: 2 ** 21 - 1, depth: 2 ** depthBits - 1 };
/** Integers of up to this magnitude aren't stored, but encoded directly in their value numbers. */
const inlineMax = 2 ** 27;
/** The key that stands for `-0`, because a Map treats `-0` and `0` as the same key. */
const minusZero = Symbol('-0');
/** The estimated bytes of a short text and its entry in a Map. */
const simpleBytes = 64;

/**
 * Numbers values that are given as the numbers of their parts. Equal values get the same number,
 * and are stored once.
 *
 * A simple value, such as a text, has a negative number. Any other value is a tuple, and its number
 * is its position in one array of integers. That number is exact: it depends on the order of keys
 * and entries. The *canonical* number of a tuple is that of the first one with the same data in any
 * order, so data that has one order needs no second tuple.
 *
 * Cost: 12 bytes for each tuple, 4 for each part, and 8 to 16 in the hash table.
 * Source: hash consing (Goto 1974); Holzmann, "State Compression in SPIN", 1997, "Collapse".
 */
export class Tuples {
  /** Where the parts of a tuple are collected: see {@link push}. */
  #stack = new Int32Array(256);
  /** The number of parts on the stack. */
  height = 0;
  #cells = new Int32Array(1024);
  #used = 1;
  /** The position right after the tuple that {@link close} returned last. */
  #afterLast = 1;
  /** An open-addressing table of the numbers of tuples. */
  #slots = new Int32Array(256);
  #count = 0;
  readonly #simpleValues: unknown[] = [undefined, null, false, true];
  readonly #simpleNumbers = new Map(this.#simpleValues.map((value, at) => [value, ~(2 * at + 1)]));
  #textBytes = 0;

  /** The memory in use. */
  get bytes(): number {
    const simple = simpleBytes * this.#simpleValues.length + this.#textBytes;
    return 4 * this.#used + this.#slots.byteLength + simple;
  }

  /** All numbers of tuples are less than this. */
  get end(): number {
    return this.#used;
  }

  /** The number that identifies a value without parts, such as a string. */
  simple(value: unknown): number {
    let key = value;
    if (typeof value === 'number') {
      if (Object.is(value, -0)) key = minusZero;
      else if ((value << 4) >> 4 === value) return ~(2 * (value + inlineMax));
    }
    const known = this.#simpleNumbers.get(key);
    if (known !== undefined) return known;
    const number = ~(2 * this.#simpleValues.length + 1);
    this.#simpleValues.push(value);
    this.#simpleNumbers.set(key, number);
    if (typeof value === 'string') this.#textBytes += value.length;
    return number;
  }

  /** All texts that have a number, as keys or as values. */
  get texts(): readonly string[] {
    return this.#simpleValues.filter((value) => typeof value === 'string');
  }

  /** The value without parts, such as a string, that a negative number identifies. */
  simpleValue(number: number): unknown {
    const code = ~number;
    return (code & 1) === 0 ? (code >> 1) - inlineMax : this.#simpleValues[code >> 1];
  }

  /**
   * Adds a part to the tuple that is being collected. Tuples can be nested: note `height` before
   * the first part.
   */
  push(part: number): void {
    if (this.height === this.#stack.length) this.#stack = doubled(this.#stack, 0);
    this.#stack[this.height++] = part;
  }

  /**
   * Pops the parts from index `from` upward off the stack, and returns the number of the tuple that
   * they form.
   */
  close(kind: Kind, from: number): number {
    const head = ((this.height - from) << lengthShift) | kind;
    // First try the position right after the last result. A tuple is usually stored right after its
    // newest part, and that memory is in the processor's cache.
    let number = this.#afterLast;
    if (number === this.#used || !this.#matches(number, head, from)) {
      const slots = this.#slots;
      const mask = slots.length - 1;
      let slot = hashOf(head, this.#stack, from, this.height) & mask;
      while ((number = slots[slot]!) !== 0 && !this.#matches(number, head, from))
        slot = (slot + 1) & mask;
      if (number === 0) number = this.#add(head, from, slot);
    }
    this.#afterLast = number + headLength + this.height - from;
    this.height = from;
    return number;
  }

  /**
   * Whether a stored tuple has this header, and the same parts as the stack has from index `from`
   * upward.
   */
  #matches(tuple: number, head: number, from: number): boolean {
    const cells = this.#cells;
    if ((cells[tuple]! & ~traitMask) !== head) return false;
    const stack = this.#stack;
    const offset = tuple + headLength - from;
    for (let at = this.height - 1; at >= from; at -= 1)
      if (cells[offset + at] !== stack[at]) return false;
    return true;
  }

  /** The number of the tuple with these parts. */
  of(kind: Kind, parts: readonly number[]): number {
    const from = this.height;
    for (const part of parts) this.push(part);
    return this.close(kind, from);
  }

  kindOf(tuple: number): Kind {
    return (this.#cells[tuple]! & kindMask) as Kind;
  }

  lengthOf(tuple: number): number {
    return this.#cells[tuple]! >>> lengthShift;
  }

  /** The size of a value, as `data-size.ts` defines it. */
  sizeOf(number: number): number {
    if (number > 0) return this.#cells[number + 2]! >> depthBits;
    return (~number & 1) === 0 ? 1 : sizeOfSimple(this.simpleValue(number));
  }

  /** How many objects are nested in a value, including the value itself. */
  depthOf(number: number): number {
    return number > 0 ? this.#cells[number + 2]! & storedMax.depth : 0;
  }

  partOf(tuple: number, index: number): number {
    return this.#cells[tuple + headLength + index]!;
  }

  partsOf(tuple: number): number[] {
    const parts: number[] = [];
    for (let at = 0; at < this.lengthOf(tuple); at += 1) parts.push(this.partOf(tuple, at));
    return parts;
  }

  /** Whether a value has any of these {@link Trait}s. */
  has(number: number, traits: number): boolean {
    return number > 0 && (this.#cells[number]! & traits) !== 0;
  }

  /** Whether a value is a record. */
  isRecord(number: number): boolean {
    return number > 0 && isRecordKind(this.kindOf(number));
  }

  /** The number of a field of a record. Undefined if it has no such key. */
  fieldOf(record: number, key: number): number | undefined {
    const keys = this.partOf(record, 0);
    for (let at = this.lengthOf(keys) - 1; at >= 0; at -= 1) {
      if (this.partOf(keys, at) === key) return this.partOf(record, at + 1);
    }
    return undefined;
  }

  /**
   * The number that is the same for equal data, whatever its order and whichever objects are
   * shared.
   */
  canonicalOf(number: number): number {
    return number < 0 ? number : this.#cells[number + 1]!;
  }

  #add(head: number, from: number, slot: number): number {
    const number = this.#used;
    const end = number + headLength + this.height - from;
    if (end > this.#cells.length) this.#cells = doubled(this.#cells, end);
    const cells = this.#cells;
    const stack = this.#stack;
    let traits = this.#ownTraits((head & kindMask) as Kind, from);
    let size = 1;
    let depth = 1;
    for (let at = from, cell = number + headLength; cell < end; at += 1, cell += 1) {
      const part = (cells[cell] = stack[at]!);
      size += this.sizeOf(part);
      if (part < 0) continue;
      traits |= cells[part]! & traitMask;
      depth = Math.max(depth, this.depthOf(part) + 1);
    }
    // The keys of a record are no values of their own. Only the characters of long keys count.
    if ((head & kindMask) === Kind.keys) {
      size -= 1 + this.height - from;
      depth = 0;
    }
    cells[number] = head | traits;
    cells[number + 1] = number;
    cells[number + 2] =
      (Math.min(size, storedMax.size) << depthBits) | Math.min(depth, storedMax.depth);
    this.#used = end;
    this.#slots[slot] = number;
    if (2 * (this.#count += 1) > this.#slots.length) this.#rehash();
    this.#findCanonical(number);
    return number;
  }

  #ownTraits(kind: Kind, from: number): number {
    const length = this.height - from;
    switch (kind) {
      case Kind.keys: {
        // JavaScript lists array indices first, in a fixed order. So the order of keys can vary
        // only if the last two aren't indices.
        const key = length > 1 && this.simpleValue(this.#stack[this.height - 2]!);
        return typeof key === 'string' && !isArrayIndex(key) ? Trait.keyOrder : 0;
      }
      case Kind.set:
        return length > 1 ? Trait.entryOrder : 0;
      case Kind.map:
        return length > 2 ? Trait.entryOrder : 0;
      case Kind.opaque:
        return Trait.opaque;
      case Kind.constant:
        return Trait.constant;
      case Kind.bareRecord:
        return Trait.reordered;
      default:
        return 0;
    }
  }

  /**
   * Finds the canonical number of a new tuple. All tuples with the same data share a normal form,
   * which records the first of them.
   */
  #findCanonical(tuple: number): void {
    const kind = this.kindOf(tuple);
    if (kind >= Kind.sharing) {
      this.#setCanonical(tuple, this.canonicalOf(this.partOf(tuple, 0)));
      return;
    }
    const isSorted = kind === Kind.keys || kind === Kind.set || kind === Kind.map;
    if (!isSorted && !this.has(tuple, Trait.reordered)) return;
    const normal = this.of(isRecordKind(kind) ? Kind.record : kind, this.#normalParts(tuple));
    if (normal > tuple) this.#setCanonical(normal, tuple);
    else this.#setCanonical(tuple, this.canonicalOf(normal));
  }

  #setCanonical(tuple: number, canonical: number): void {
    this.#cells[tuple + 1] = canonical;
    if (canonical !== tuple) this.#cells[tuple]! |= Trait.reordered;
  }

  /** The canonical parts, with keys and entries in an order that depends on the data only. */
  #normalParts(tuple: number): readonly number[] {
    const parts = this.partsOf(tuple).map((part) => this.canonicalOf(part));
    switch (this.kindOf(tuple)) {
      case Kind.keys:
      case Kind.set:
        return parts.sort((one, other) => one - other);
      case Kind.map:
        return entriesIn(parts)
          .sort((one, other) => one[0] - other[0] || one[1] - other[1])
          .flat();
      case Kind.record:
      case Kind.bareRecord:
        return this.withKeys(parts, this.partOf(tuple, 0), parts[0]!);
      default:
        return parts;
    }
  }

  /**
   * The parts of a record, for another order of its keys.
   *
   * @param keys - The order that the fields in `parts` have.
   */
  withKeys(parts: readonly number[], keys: number, otherKeys: number): readonly number[] {
    if (keys === otherKeys) return parts.with(0, keys);
    const places = new Map<number, number>();
    for (let at = 0; at < this.lengthOf(keys); at += 1) places.set(this.partOf(keys, at), at + 1);
    return [otherKeys, ...this.partsOf(otherKeys).map((key) => parts[places.get(key)!]!)];
  }

  #rehash(): void {
    const cells = this.#cells;
    const slots = (this.#slots = new Int32Array(2 * this.#slots.length));
    const mask = slots.length - 1;
    for (let tuple = 1, end: number; tuple < this.#used; tuple = end) {
      end = tuple + headLength + this.lengthOf(tuple);
      let slot = hashOf(cells[tuple]! & ~traitMask, cells, tuple + headLength, end) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = tuple;
    }
  }
}

/** The parts of a Map in pairs. */
export function entriesIn(parts: readonly number[]): (readonly [key: number, value: number])[] {
  const entries: (readonly [number, number])[] = [];
  for (let at = 0; at < parts.length; at += 2) entries.push([parts[at]!, parts[at + 1]!]);
  return entries;
}

/**
 * Whether JavaScript lists a key before all others, in ascending order. Larger numbers keep the
 * order of writing.
 */
export function isArrayIndex(key: string): boolean {
  return /^(?:0|[1-9]\d*)$/.test(key) && Number(key) < 2 ** 32 - 1;
}

function isRecordKind(kind: Kind): boolean {
  return kind === Kind.record || kind === Kind.bareRecord;
}

function hashOf(head: number, parts: Int32Array, from: number, to: number): number {
  let hash = Math.imul(head + 1, 0x85ebca6b);
  for (let at = from; at < to; at += 1) {
    hash = Math.imul(hash ^ parts[at]!, 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash;
}

/** @throws RangeError if a position would no longer be a 32-bit integer. */
function doubled(array: Int32Array, lengthMin: number): Int32Array<ArrayBuffer> {
  const length = Math.max(2 * array.length, lengthMin);
  if (length > 2 ** 31) throw new RangeError('Array buffer allocation failed');
  const larger = new Int32Array(length);
  larger.set(array);
  return larger;
}
