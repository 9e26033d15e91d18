import {
  ARRIVAL,
  ARRIVALS,
  ARRIVAL_BYTES,
  ARRIVAL_HASH,
  HASHES,
  LAST,
  LOG,
  LOGGED,
  NOTE_BYTES,
  NOTE_ORIGIN,
  NOTE_PARENT,
  NOTE_PLACE,
  ORIGINS,
  PARENTS,
  SEGMENTS,
  STATE_BITS,
  STORED,
  STORE_PACKING,
  TABLE,
  TABLE_LENGTH,
  WORDS,
} from './fields.ts';
import { copy, isSame, pointer, stateIn } from './state.ts';
import { GROUP_MASK, setOrigin, START_SHIFT } from './table.ts';
import { i32, type bool, type usize } from './words.ts';

/**
 * Stores new states from several threads at once: see `ParallelRounds`. See `kernel.ts` for the
 * rules of these files.
 */

/**
 * Inserts the states of a batch while other threads do the same. A new state keeps the first of its
 * parents.
 *
 * A state is written before its hash table entry is claimed, so no thread has to wait for
 * another.
 */
export function arrive(sink: usize, store: usize, part: usize, first: i32, end: i32): void {
  const table = pointer(store + TABLE);
  const mask = i32.load(store, TABLE_LENGTH) - 1;
  const segments = pointer(store + SEGMENTS);
  const bits = i32.load(store, STATE_BITS);
  const bytes = i32.load(pointer(store + STORE_PACKING));
  const stored = i32.load(store, STORED);
  const hashes = pointer(sink + HASHES);
  const parents = pointer(sink + PARENTS);
  const origins = pointer(sink + ORIGINS);
  const arrivals = pointer(part + ARRIVALS);
  const size = bytes + ARRIVAL_BYTES;
  let arrival = i32.load(part, ARRIVAL);
  let logged = i32.load(part, LOGGED);
  let note = pointer(part + LOG) + i32.mul(logged, NOTE_BYTES);
  let state = pointer(sink + WORDS) + i32.mul(first, bytes);
  for (let item = first; item < end; item++) {
    const hash = i32.load(hashes + (item << 2));
    const parent = i32.load(parents + (item << 2));
    const own = arrivals + i32.mul(arrival, size);
    copy(state, own, bytes);
    i32.store(own + bytes, parent);
    i32.store(own + bytes, hash, ARRIVAL_HASH);
    const start = (hash >>> START_SHIFT) & GROUP_MASK;
    let group = hash & mask & ~GROUP_MASK;
    let at = start;
    let found = -1;
    while (found < 0) {
      const place = table + ((group + at) << 2);
      // Each entry is written only once. So a stale read can only give 0, and the
      // compare-and-exchange then returns the current value.
      let entry = i32.load(place);
      if (entry === 0) {
        const claim = (hash & ~mask) | (stored + arrival + 1);
        entry = i32.atomic.rmw.cmpxchg(place, 0, claim);
        if (entry === 0) {
          found = arrival;
          arrival++;
          break;
        }
      }
      const index = (entry & mask) - 1;
      if (((entry ^ hash) & ~mask) === 0) {
        if (index < stored) {
          if (isSame(stateIn(segments, bits, bytes, index), state, bytes)) break;
        } else {
          // The other thread wrote the state before its table entry. This atomic load makes the
          // state visible here.
          i32.atomic.load(place);
          const known = arrivals + i32.mul(index - stored, size);
          if (isSame(known, state, bytes)) {
            if (lower(known + bytes, parent)) found = index - stored;
            break;
          }
        }
      }
      at = (at + 1) & GROUP_MASK;
      if (at === start) group = (group + GROUP_MASK + 1) & mask;
    }
    if (found >= 0) {
      i32.store(note, found);
      i32.store(note, group + at, NOTE_PLACE);
      i32.store(note, parent, NOTE_PARENT);
      i32.store(note, i32.load(origins + (item << 2)), NOTE_ORIGIN);
      note += NOTE_BYTES;
      logged++;
    }
    state += bytes;
  }
  i32.store(part, arrival, ARRIVAL);
  i32.store(part, logged, LOGGED);
}

/** Atomically lowers a new state's parent index to `parent`. Returns whether it has changed. */
function lower(place: usize, parent: i32): bool {
  let known = i32.load(place);
  while (parent < known) {
    const before = i32.atomic.rmw.cmpxchg(place, known, parent);
    if (before === known) return true;
    known = before;
  }
  return false;
}

/**
 * The number of new states in a part of a thread's log. Each state is counted only at the entry
 * with its lowest parent.
 */
export function countNew(store: usize, arrivals: usize, log: usize, count: i32): i32 {
  const bytes = i32.load(pointer(store + STORE_PACKING));
  let found = 0;
  let note = log;
  for (let left = count; left > 0; left--) {
    const state = arrivals + i32.mul(i32.load(note), bytes + ARRIVAL_BYTES);
    if (i32.load(state + bytes) === i32.load(note, NOTE_PARENT)) found++;
    note += NOTE_BYTES;
  }
  return found;
}

/**
 * Stores the new states from two logs in the order of their parents, with final indices from
 * `first` on. Each log ends with an entry whose parent is `LAST`.
 */
export function numberNew(
  store: usize,
  arrivals: usize,
  log: usize,
  other: usize,
  first: i32,
): void {
  const table = pointer(store + TABLE);
  const mask = i32.load(store, TABLE_LENGTH) - 1;
  const segments = pointer(store + SEGMENTS);
  const bits = i32.load(store, STATE_BITS);
  const bytes = i32.load(pointer(store + STORE_PACKING));
  let index = first;
  let one = log;
  let two = other;
  for (;;) {
    const isOther = i32.load(two, NOTE_PARENT) < i32.load(one, NOTE_PARENT);
    const note = isOther ? two : one;
    const parent = i32.load(note, NOTE_PARENT);
    if (parent === LAST) break;
    if (isOther) two += NOTE_BYTES;
    else one += NOTE_BYTES;
    const state = arrivals + i32.mul(i32.load(note), bytes + ARRIVAL_BYTES);
    if (i32.load(state + bytes) !== parent) continue;
    copy(state, stateIn(segments, bits, bytes, index), bytes);
    setOrigin(
      segments,
      bits,
      index,
      parent,
      i32.load(note, NOTE_ORIGIN),
      i32.load(state + bytes, ARRIVAL_HASH),
    );
    index++;
    const place = table + (i32.load(note, NOTE_PLACE) << 2);
    i32.store(place, (i32.load(place) & ~mask) | index);
  }
}
