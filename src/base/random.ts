/**
 * A pseudorandom number generator that produces the same sequence for a seed on every machine.
 *
 * Source: Marsaglia, "Xorshift RNGs", Journal of Statistical Software 8(14), 2003, §4: `xor128`.
 */
export class Random {
  #x: number;
  #y: number;
  #z = 521_288_629;
  #w = 88_675_123;

  /** @param seed - A whole number, 0 or more. 0 produces the published sequence. */
  constructor(seed: number) {
    // The golden ratio separates the sequences of neighboring seeds.
    this.#x = 123_456_789 ^ Math.imul(seed, 0x9e37_79b1);
    this.#y = 362_436_069 ^ Math.floor(seed / 2 ** 32);
  }

  /** A whole number from 0 to 2^32 - 1. */
  next(): number {
    const mixed = this.#x ^ (this.#x << 11);
    this.#x = this.#y;
    this.#y = this.#z;
    this.#z = this.#w;
    this.#w = this.#w ^ (this.#w >>> 19) ^ (mixed ^ (mixed >>> 8));
    return this.#w >>> 0;
  }

  /** A number from 0 (inclusive) to 1 (exclusive). */
  fraction(): number {
    return this.next() / 2 ** 32;
  }
}

/** A number between 0 and 1, both excluded, that depends only on the arguments. */
export function drawFraction(order: number, hash: number): number {
  return (mixBits(hash ^ Math.imul(order, 0x9e37_79b1)) + 0.5) / 2 ** 32;
}

/**
 * Draws an exponentially distributed waiting time for an action. Among several actions, the chance
 * of having the shortest wait is proportional to `weight`.
 */
export function drawWait(order: number, hash: number, weight: number): number {
  return -Math.log(drawFraction(order, hash)) / weight;
}

/** Hashes a text. Source: Fowler, Noll & Vo, FNV-1a with 32 bits. */
export function hashText(text: string): number {
  let hash = 0x811c_9dc5;
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x0100_0193);
  }
  return mixBits(hash);
}

/**
 * Mixes a number so that every output bit depends on every input bit. Source: Appleby, MurmurHash3,
 * 2011: `fmix32`.
 */
export function mixBits(number: number): number {
  let hash = number;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/**
 * Mixes the bits of a number. Source: Chris Wellons, "Prospecting for hash functions": lowbias32.
 */
export function randomInteger(value: number): number {
  let hash = value | 0;
  hash = Math.imul(hash ^ (hash >>> 16), 0x7feb352d);
  hash = Math.imul(hash ^ (hash >>> 15), 0x846ca68b);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/** A hash of two integers. */
export function combinedHash(one: number, other: number): number {
  let hash = Math.imul(one ^ 0x9e37_79b9, 0x85eb_ca6b) + other;
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b_3c6d);
  return hash ^ (hash >>> 13);
}
