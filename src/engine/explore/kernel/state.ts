import {
  MASK,
  SEGMENTS,
  SHIFT,
  SLOTS,
  SLOT_BASE,
  SLOT_BYTES,
  SLOT_COUNT,
  STATE_BITS,
  STORE_PACKING,
  ZOBRIST,
} from './fields.ts';
import { i32, type bool, type usize } from './words.ts';

/* States in memory. See `kernel.ts` for the rules of these files. */

/** Reads a pointer field and returns the address, which is the stored value times 64. */
/* inline */ export function pointer(field: usize): usize {
  const place: usize = i32.load(field);
  return place * 64;
}

/** Whether two states are equal. */
/* inline */ export function isSame(one: usize, other: usize, bytes: i32): bool {
  for (let at = 0; at < bytes; at += 4) {
    if (i32.load(one + at) !== i32.load(other + at)) return false;
  }
  return true;
}

/** Copies a state. */
/* inline */ export function copy(from: usize, to: usize, bytes: i32): void {
  for (let at = 0; at < bytes; at += 4) i32.store(to + at, i32.load(from + at));
}

/** The value of a slot of a state. */
/* inline */ export function valueAt(state: usize, slot: usize): i32 {
  return (i32.load(state + i32.load(slot)) >>> i32.load(slot, SHIFT)) & i32.load(slot, MASK);
}

/** The hash of a state: the XOR of a precomputed number for each slot's value (Zobrist hashing). */
export function hashOf(packing: usize, state: usize): i32 {
  const zobrist = pointer(ZOBRIST);
  let base = pointer(SLOT_BASE);
  let slot = packing + SLOTS;
  let hash = 0;
  for (let left = i32.load(packing, SLOT_COUNT); left > 0; left--) {
    hash ^= i32.load(zobrist + ((i32.load(base) + valueAt(state, slot)) << 2));
    slot += SLOT_BYTES;
    base += 4;
  }
  return hash;
}

/** The address of a stored state. */
/* inline */ export function stateAt(store: usize, index: i32): usize {
  const bits = i32.load(store, STATE_BITS);
  const segments = pointer(store + SEGMENTS);
  return stateIn(segments, bits, i32.load(pointer(store + STORE_PACKING)), index);
}

/** The address of a state in the segments of a store. */
/* inline */ export function stateIn(segments: usize, bits: i32, bytes: i32, index: i32): usize {
  return pointer(segments + ((index >>> bits) << 4)) + i32.mul(index & ((1 << bits) - 1), bytes);
}
