import {
  COLORS,
  EXCHANGES,
  HASHES,
  LIST_BYTES,
  LIST_LENGTH,
  LIST_TARGET,
  MARKS,
  MASK,
  MEMBER_COUNT,
  GROUP_ENDS,
  ORIGINS,
  SHIFT,
  SLOT_BASE,
  SLOT_BYTES,
  SLOT_COUNT,
  SLOTS,
  VALUES,
  WORDS,
  ZOBRIST,
} from './fields.ts';
import { pointer, valueAt } from './state.ts';
import { i32, type bool, type usize } from './words.ts';

/*
 * The representatives of states under symmetry, see `CanonicalOrder`. See `kernel.ts` for the rules
 * of these files.
 */

/**
 * Replaces the states in a buffer, from `first` on, by their representatives under symmetry. It
 * sorts interchangeable processes by *color*, a hash that doesn't depend on their names. Returns
 * the position of the first state that it couldn't handle: a table entry is missing, the colors
 * don't determine the order, or a value doesn't fit into its bits.
 *
 * @param writes - Whether to replace the states. If false, it only finds out whether it could.
 */
export function arrangeAll(
  order: usize,
  packing: usize,
  sink: usize,
  first: i32,
  end: i32,
  writes: bool,
): i32 {
  const bytes = i32.load(packing);
  const slotCount = i32.load(packing, SLOT_COUNT);
  const hashes = pointer(sink + HASHES);
  const origins = pointer(sink + ORIGINS);
  const values = pointer(order + VALUES);
  let state = pointer(sink + WORDS) + i32.mul(first, bytes);
  let item = first;
  for (; item < end; item++) {
    // Forget which move led to this state. The permutation renames its slots, so that record would
    // skip the wrong moves.
    i32.store(origins + (item << 2), 0);
    if (!readColors(order, packing, state, values)) break;
    const sorted = sortedValues(order, values, slotCount);
    if (sorted === 0 || !areTiesAlike(order, sorted, slotCount)) break;
    if (sorted !== values) {
      if (!fits(packing, sorted)) break;
      if (writes) i32.store(hashes + (item << 2), pack(packing, sorted, state));
    }
    state += bytes;
  }
  return item;
}

/**
 * Unpacks the slots of a state, and computes the color (symmetry-invariant hash) of each process.
 * False if a slot value isn't in the `MARKS` table yet.
 */
/* inline */ function readColors(order: usize, packing: usize, state: usize, values: usize): bool {
  const colorBytes = i32.load(order, MEMBER_COUNT) << 2;
  const colors = pointer(order + COLORS);
  const valuesEnd = values + (i32.load(packing, SLOT_COUNT) << 2);
  for (let at = 0; at < colorBytes; at += 4) i32.store(colors + at, 0);
  let list = pointer(order + MARKS);
  let slot = packing + SLOTS;
  for (let place = values; place < valuesEnd; place += 4) {
    const value = valueAt(state, slot);
    i32.store(place, value);
    if (value >= i32.load(list, LIST_LENGTH)) return false;
    const marks = pointer(list) + i32.mul(value, colorBytes + 4);
    if (i32.load(marks) === 0) return false;
    for (let at = 0; at < colorBytes; at += 4) {
      i32.store(colors + at, i32.load(colors + at) + i32.load(marks + at, 4));
    }
    list += LIST_BYTES;
    slot += SLOT_BYTES;
  }
  return true;
}

/**
 * Sorts the processes by color, and applies the same swaps to the slot values. Returns the address
 * of the permuted values, or 0 if a table entry is missing.
 */
/* inline */ function sortedValues(order: usize, values: usize, slotCount: i32): usize {
  const count = i32.load(order, MEMBER_COUNT);
  const groupEnds = pointer(order + GROUP_ENDS);
  const colors = pointer(order + COLORS);
  // The permuted values alternate between the two scratch arrays that follow `values`.
  const one = values + (slotCount << 2);
  const other = one + (slotCount << 2);
  let sorted = values;
  for (let here = 0; here < count - 1; here++) {
    const end = i32.load(groupEnds + (here << 2));
    const color = i32.load(colors + (here << 2));
    let least = here;
    let leastColor = color;
    for (let at = here + 1; at < end; at++) {
      const next = i32.load(colors + (at << 2));
      if (next > leastColor || next === color) continue;
      least = at;
      leastColor = next;
    }
    if (least === here) continue;
    const image = sorted === one ? other : one;
    if (!exchange(listsOf(order, here, least), sorted, image, slotCount)) return 0;
    sorted = image;
    i32.store(colors + (here << 2), leastColor);
    i32.store(colors + (least << 2), color);
  }
  return sorted;
}

/**
 * The address of the tables that map each slot value to its value after swapping two processes. 0
 * if they don't exist yet.
 */
/* inline */ function listsOf(order: usize, low: i32, high: i32): usize {
  const at = i32.mul(low, i32.load(order, MEMBER_COUNT)) + high;
  return pointer(pointer(order + EXCHANGES) + (at << 2));
}

/** The value that a slot value becomes when two processes are swapped, or -1 if it isn't known. */
/* inline */ function imageOf(list: usize, value: i32): i32 {
  return value < i32.load(list, LIST_LENGTH) ? i32.load(pointer(list) + (value << 2)) - 1 : -1;
}

/* inline */ function exchange(lists: usize, values: usize, image: usize, slotCount: i32): bool {
  if (lists === 0) return false;
  let list = lists;
  for (let slot = 0; slot < slotCount; slot++) {
    const value = imageOf(list, i32.load(values + (slot << 2)));
    if (value < 0) return false;
    i32.store(image + (i32.load(list, LIST_TARGET) << 2), value);
    list += LIST_BYTES;
  }
  return true;
}

/**
 * Whether it is known that swapping neighboring processes of equal color leaves the state
 * unchanged.
 */
/* inline */ function areTiesAlike(order: usize, values: usize, slotCount: i32): bool {
  const count = i32.load(order, MEMBER_COUNT);
  const groupEnds = pointer(order + GROUP_ENDS);
  const colors = pointer(order + COLORS);
  for (let here = 0; here < count - 1; here++) {
    const color = colors + (here << 2);
    if (i32.load(color) !== i32.load(color, 4)) continue;
    if (i32.load(groupEnds + (here << 2)) === here + 1) continue;
    if (!keeps(listsOf(order, here, here + 1), values, slotCount)) return false;
  }
  return true;
}

function keeps(lists: usize, values: usize, slotCount: i32): bool {
  if (lists === 0) return false;
  let list = lists;
  for (let slot = 0; slot < slotCount; slot++) {
    const value = imageOf(list, i32.load(values + (slot << 2)));
    if (value !== i32.load(values + (i32.load(list, LIST_TARGET) << 2))) return false;
    list += LIST_BYTES;
  }
  return true;
}

/* inline */ function fits(packing: usize, values: usize): bool {
  const slotCount = i32.load(packing, SLOT_COUNT);
  let slot = packing + SLOTS;
  for (let at = 0; at < slotCount; at++) {
    if (i32.load(values + (at << 2)) > i32.load(slot, MASK)) return false;
    slot += SLOT_BYTES;
  }
  return true;
}

/** Packs slot values into a state, and returns its hash. */
/* inline */ function pack(packing: usize, values: usize, state: usize): i32 {
  const slotCount = i32.load(packing, SLOT_COUNT);
  const zobrist = pointer(ZOBRIST);
  const bases = pointer(SLOT_BASE);
  let slot = packing + SLOTS;
  let hash = 0;
  for (let at = 0; at < slotCount; at++) {
    const value = i32.load(values + (at << 2));
    const word = state + i32.load(slot);
    const shift = i32.load(slot, SHIFT);
    i32.store(word, (i32.load(word) & ~(i32.load(slot, MASK) << shift)) | (value << shift));
    hash ^= i32.load(zobrist + ((i32.load(bases + (at << 2)) + value) << 2));
    slot += SLOT_BYTES;
  }
  return hash;
}
