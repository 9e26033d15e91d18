import {
  ACTIONS,
  COUNT,
  GENERATED,
  HASHES,
  INDICES,
  ORIGINS,
  PARENTS,
  SEGMENTS,
  SLOTS,
  SLOT_BASE,
  SLOT_BYTES,
  SLOT_COUNT,
  STATE_BITS,
  STORE_PACKING,
  TABLE,
  TABLE_LENGTH,
  WORDS,
} from './fields.ts';
import { expand } from './expand.ts';
import { isSame, pointer, stateAt, stateIn, valueAt } from './state.ts';
import { find, firstEntry } from './table.ts';
import { i32, type bool, type usize } from './words.ts';

/**
 * Finds the steps that may be on a cycle: see `Recurrence`. See `kernel.ts` for the rules of these
 * files.
 */

/**
 * Writes all successors of the stored states at the positions `first` to `end` of a list. Returns
 * the position of the first state for which a table entry is missing or the buffer has no room.
 *
 * @param ends - Receives, for each state, the end of its successors in the buffer.
 * @param stutters - Receives, for each state, the number of its stuttering steps.
 */
export function expandListed(
  sink: usize,
  store: usize,
  states: usize,
  ends: usize,
  stutters: usize,
  first: i32,
  end: i32,
): i32 {
  const parents = pointer(sink + PARENTS);
  let count = i32.load(sink, COUNT);
  let at = first;
  for (; at < end; at++) {
    const state = i32.load(states + (at << 2));
    const last = expand(sink, stateAt(store, state), count, 0, 0, 0);
    if (last < 0) break;
    i32.store(ends + (at << 2), last);
    i32.store(stutters + (at << 2), i32.load(sink, GENERATED) - (last - count));
    for (; count < last; count++) i32.store(parents + (count << 2), state);
  }
  i32.store(sink, count, COUNT);
  return at;
}

/**
 * For each successor in a buffer, writes its index in the store if its step may be on a cycle, and
 * otherwise -1. The parents must be stored.
 *
 * @param actions - For each action, whether a step with it may be on a cycle. 0 if all steps may
 * be.
 * @param components - For each slot value, its strongly connected component. A cycle never leaves a
 * component.
 * @returns A number that depends on all prefetched data, so that no compiler removes the
 * prefetching.
 */
export function findRecurring(
  sink: usize,
  store: usize,
  count: i32,
  actions: usize,
  components: usize,
): i32 {
  const packing = pointer(store + STORE_PACKING);
  const bytes = i32.load(packing);
  const bits = i32.load(store, STATE_BITS);
  const segments = pointer(store + SEGMENTS);
  const table = pointer(store + TABLE);
  const mask = i32.load(store, TABLE_LENGTH) - 1;
  const hashes = pointer(sink + HASHES);
  const taken = pointer(sink + ACTIONS);
  const parents = pointer(sink + PARENTS);
  const indices = pointer(sink + INDICES);
  const words = pointer(sink + WORDS);
  // The buffer's `ORIGINS` array is free now, so it holds the list of the steps whose targets must
  // be looked up.
  const wanted = pointer(sink + ORIGINS);
  let wantedEnd = wanted;
  for (let item = 0; item < count; item++) {
    const at = item << 2;
    const parent = i32.load(parents + at);
    const from = stateIn(segments, bits, bytes, parent);
    const to = words + i32.mul(item, bytes);
    let index = -1;
    if (isSame(from, to, bytes)) index = parent;
    else if (
      actions === 0 ||
      (i32.load(actions + (i32.load(taken + at) << 2)) !== 0 &&
        !leaves(components, packing, from, to))
    ) {
      i32.store(wantedEnd, at);
      wantedEnd += 4;
    }
    i32.store(indices + at, index);
  }
  let read = 0;
  for (let one = wanted; one < wantedEnd; one += 4) {
    read ^= firstEntry(table, i32.load(hashes + i32.load(one)), mask);
  }
  for (let one = wanted; one < wantedEnd; one += 4) {
    const entry = firstEntry(table, i32.load(hashes + i32.load(one)), mask);
    if (entry !== 0) read ^= i32.load(stateIn(segments, bits, bytes, (entry & mask) - 1));
  }
  for (let one = wanted; one < wantedEnd; one += 4) {
    const at = i32.load(one);
    const state = words + i32.mul(at >>> 2, bytes);
    i32.store(indices + at, find(store, state, i32.load(hashes + at)));
  }
  return read;
}

/** Whether a step changes some slot to a value in another strongly connected component. */
function leaves(components: usize, packing: usize, from: usize, to: usize): bool {
  let base = pointer(SLOT_BASE);
  let slot = packing + SLOTS;
  for (let left = i32.load(packing, SLOT_COUNT); left > 0; left--) {
    const before = valueAt(from, slot);
    const after = valueAt(to, slot);
    if (before !== after) {
      const start = components + (i32.load(base) << 2);
      if (i32.load(start + (before << 2)) !== i32.load(start + (after << 2))) return true;
    }
    slot += SLOT_BYTES;
    base += 4;
  }
  return false;
}
