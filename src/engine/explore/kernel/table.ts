import {
  FREE,
  HASHES,
  INDICES,
  INSIDE,
  ORIGINS,
  ORIGIN_HASH,
  OUTSIDE,
  OUTSIDE_COUNT,
  PARENTS,
  RECENT_MASK,
  SEGMENTS,
  SEGMENT_ORIGINS,
  SEGMENT_PARENTS,
  STATE_BITS,
  STORED,
  STORE_PACKING,
  TABLE,
  TABLE_LENGTH,
  WORDS,
} from './fields.ts';
import { copy, hashOf, isSame, pointer, stateAt, stateIn } from './state.ts';
import { resultAt } from './tests.ts';
import { i32, type bool, type usize } from './words.ts';

/*
 * The hash table and the stored states, see `StateStore`. See `kernel.ts` for the rules of these
 * files.
 */

/**
 * The mask for a position within a group of 16 hash table entries. A group fills one line of the
 * processor's cache.
 */
export const GROUP_MASK = 15;
/**
 * The shift that leaves the top four bits of a hash. They select where a probe starts within its
 * group of entries.
 */
export const START_SHIFT = 28;

/**
 * The address of a hash table entry. It multiplies instead of shifting, because a shift would
 * overflow in the largest table.
 */
/* inline */ export function entryAt(table: usize, index: i32): usize {
  const place: usize = index;
  return table + place * 4;
}

/** The entry of the hash table that a lookup reads first. */
/* inline */ export function firstEntry(table: usize, hash: i32, mask: i32): i32 {
  const group = hash & mask & ~GROUP_MASK;
  return i32.load(entryAt(table, group + ((hash >>> START_SHIFT) & GROUP_MASK)));
}

/**
 * The index of a stored state. If it isn't stored, returns -1 and records the empty entry where it
 * belongs in `FREE`.
 *
 * An entry has the state's index plus one in its low bits, and the high bits of the hash.
 */
export function find(store: usize, state: usize, hash: i32): i32 {
  const mask = i32.load(store, TABLE_LENGTH) - 1;
  const bytes = i32.load(pointer(store + STORE_PACKING));
  const bits = i32.load(store, STATE_BITS);
  return probe(
    store,
    pointer(store + TABLE),
    mask,
    pointer(store + SEGMENTS),
    bits,
    state,
    bytes,
    hash,
  );
}

/* inline */ function probe(
  store: usize,
  table: usize,
  mask: i32,
  segments: usize,
  bits: i32,
  state: usize,
  bytes: i32,
  hash: i32,
): i32 {
  const start = (hash >>> START_SHIFT) & GROUP_MASK;
  let group = hash & mask & ~GROUP_MASK;
  let at = start;
  let found = -1;
  let entry = i32.load(entryAt(table, group + at));
  while (entry !== 0) {
    if (((entry ^ hash) & ~mask) === 0) {
      const index = (entry & mask) - 1;
      if (isSame(stateIn(segments, bits, bytes, index), state, bytes)) {
        found = index;
        break;
      }
    }
    at = (at + 1) & GROUP_MASK;
    if (at === start) group = (group + GROUP_MASK + 1) & mask;
    entry = i32.load(entryAt(table, group + at));
  }
  if (found < 0) i32.store(store, group + at, FREE);
  return found;
}

/** Adds a state that the last call of `find` has looked for. There must be room in the segments. */
export function add(store: usize, state: usize, hash: i32, parent: i32, origin: i32): void {
  const mask = i32.load(store, TABLE_LENGTH) - 1;
  const index = i32.load(store, STORED);
  const bytes = i32.load(pointer(store + STORE_PACKING));
  const bits = i32.load(store, STATE_BITS);
  const segments = pointer(store + SEGMENTS);
  copy(state, stateIn(segments, bits, bytes, index), bytes);
  setOrigin(segments, bits, index, parent, origin, hash);
  i32.store(store, index + 1, STORED);
  i32.store(entryAt(pointer(store + TABLE), i32.load(store, FREE)), (hash & ~mask) | (index + 1));
}

/** Records the parent of a stored state, the move that first reached it, and its hash. */
/* inline */ export function setOrigin(
  segments: usize,
  bits: i32,
  index: i32,
  parent: i32,
  origin: i32,
  hash: i32,
): void {
  const segment = segments + ((index >>> bits) << 4);
  const at = index & ((1 << bits) - 1);
  const parents = pointer(segment + SEGMENT_PARENTS);
  if (parents !== 0) i32.store(parents + (at << 2), parent);
  const origins = pointer(segment + SEGMENT_ORIGINS);
  if (origins === 0) return;
  i32.store(origins + (at << 3), origin);
  i32.store(origins + (at << 3), hash, ORIGIN_HASH);
}

/**
 * The address at which the move that first reached a stored state is recorded, followed by the
 * state's hash. 0 if these aren't kept.
 */
/* inline */ export function originAt(store: usize, index: i32): usize {
  const bits = i32.load(store, STATE_BITS);
  const origins = pointer(pointer(store + SEGMENTS) + ((index >>> bits) << 4) + 8);
  return origins === 0 ? 0 : origins + ((index & ((1 << bits) - 1)) << 3);
}

/**
 * Prefetches what the hash table probes of a batch will read first. Independent reads overlap,
 * while the reads of one probe depend on each other. Returns a number that depends on all reads, so
 * that no compiler removes them.
 */
export function readAhead(sink: usize, store: usize, count: i32): i32 {
  const table = pointer(store + TABLE);
  const mask = i32.load(store, TABLE_LENGTH) - 1;
  const segments = pointer(store + SEGMENTS);
  const bits = i32.load(store, STATE_BITS);
  const bytes = i32.load(pointer(store + STORE_PACKING));
  const hashes = pointer(sink + HASHES);
  const ahead = pointer(sink + INDICES);
  for (let item = 0; item < count; item++) {
    const hash = i32.load(hashes + (item << 2));
    i32.store(ahead + (item << 2), firstEntry(table, hash, mask));
  }
  let read = 0;
  for (let item = 0; item < count; item++) {
    const entry = i32.load(ahead + (item << 2));
    if (entry === 0 || ((entry ^ i32.load(hashes + (item << 2))) & ~mask) !== 0) continue;
    read ^= i32.load(stateIn(segments, bits, bytes, (entry & mask) - 1));
  }
  return read;
}

/**
 * Looks up the states of a batch from position `first` on, and adds the new ones. If `adds` is
 * false, it stops at the first new state instead. Returns the position at which it stopped. The
 * store must have room for the whole batch.
 *
 * @param tests - The cached test results, or 0. If given, new states outside the constraint are
 * only counted, and insertion stops at a state without a cached result.
 * @param recent - The cache of recently visited states, or 0. It gets all stored states.
 */
export function insert(
  sink: usize,
  store: usize,
  first: i32,
  count: i32,
  adds: bool,
  tests: usize,
  recent: usize,
): i32 {
  const table = pointer(store + TABLE);
  const mask = i32.load(store, TABLE_LENGTH) - 1;
  const segments = pointer(store + SEGMENTS);
  const bits = i32.load(store, STATE_BITS);
  const bytes = i32.load(pointer(store + STORE_PACKING));
  const hashes = pointer(sink + HASHES);
  const parents = pointer(sink + PARENTS);
  const origins = pointer(sink + ORIGINS);
  let state = pointer(sink + WORDS) + i32.mul(first, bytes);
  let outsideCount = 0;
  let item = first;
  for (; item < count; item++) {
    const hash = i32.load(hashes + (item << 2));
    let result = INSIDE;
    if (probe(store, table, mask, segments, bits, state, bytes, hash) < 0) {
      if (!adds) break;
      if (tests !== 0) result = resultAt(tests, state);
      if (result === 0) break;
      if (result === OUTSIDE) outsideCount++;
      else
        add(store, state, hash, i32.load(parents + (item << 2)), i32.load(origins + (item << 2)));
    }
    if (recent !== 0 && result !== OUTSIDE) {
      copy(state, recent + i32.mul(hash & RECENT_MASK, bytes), bytes);
    }
    state += bytes;
  }
  i32.store(sink, outsideCount, OUTSIDE_COUNT);
  return item;
}

/** Writes the index of each state of a batch, or -1 if it isn't stored. */
export function findAll(sink: usize, store: usize, count: i32): void {
  const indices = pointer(sink + INDICES);
  const bytes = i32.load(pointer(store + STORE_PACKING));
  const hashes = pointer(sink + HASHES);
  let state = pointer(sink + WORDS);
  for (let item = 0; item < count; item++) {
    const index = find(store, state, i32.load(hashes + (item << 2)));
    i32.store(indices + (item << 2), index);
    state += bytes;
  }
}

/** Adds a hash table entry for a stored state that has none. */
function place(store: usize, hash: i32, index: i32): void {
  const table = pointer(store + TABLE);
  const mask = i32.load(store, TABLE_LENGTH) - 1;
  const start = (hash >>> START_SHIFT) & GROUP_MASK;
  let group = hash & mask & ~GROUP_MASK;
  let at = start;
  while (i32.load(entryAt(table, group + at)) !== 0) {
    at = (at + 1) & GROUP_MASK;
    if (at === start) group = (group + GROUP_MASK + 1) & mask;
  }
  i32.store(entryAt(table, group + at), (hash & ~mask) | (index + 1));
}

function hashAt(store: usize, index: i32): i32 {
  return hashOf(pointer(store + STORE_PACKING), stateAt(store, index));
}

/** Adds hash table entries for the stored states from `first` on. */
export function index(store: usize, first: i32): void {
  const count = i32.load(store, STORED);
  for (let state = first; state < count; state++) place(store, hashAt(store, state), state);
}

/** The sum of the hashes of the states from an index to another. */
export function sumOfHashes(store: usize, first: i32, end: i32): i32 {
  let sum = 0;
  for (let state = first; state < end; state++) sum = (sum + hashAt(store, state)) | 0;
  return sum;
}

/**
 * Moves the entries of the hash table into a table of twice the length. It rarely has to read a
 * state, because each entry contains the next bit of its hash.
 *
 * The hash is only recomputed in two cases: the previous group is full, so that the entry may have
 * overflowed from there, or the table is so large that entries no longer contain the bits that
 * select the start of a probe.
 */
export function moveTable(store: usize, old: usize, length: i32): void {
  const hasStart = length < 1 << START_SHIFT;
  let isAfterFull = isFull(old + ((length - GROUP_MASK - 1) << 2));
  for (let group = 0; group < length; group += GROUP_MASK + 1) {
    const from = old + (group << 2);
    const isKnown = hasStart && !isAfterFull;
    if (!isKnown) i32.store(store, readGroup(store, from, length - 1), FREE);
    for (let at = 0; at <= GROUP_MASK; at++) {
      const entry = i32.load(from + (at << 2));
      if (entry === 0) continue;
      const state = (entry & (length - 1)) - 1;
      place(store, isKnown ? (entry & -length) | group : hashAt(store, state), state);
    }
    isAfterFull = isFull(from);
  }
}

/** Prefetches the states that a group of hash table entries refers to. */
function readGroup(store: usize, group: usize, mask: i32): i32 {
  let read = 0;
  for (let at = 0; at <= GROUP_MASK; at++) {
    const entry = i32.load(group + (at << 2));
    if (entry !== 0) read ^= i32.load(stateAt(store, (entry & mask) - 1));
  }
  return read;
}

function isFull(group: usize): bool {
  for (let at = 0; at <= GROUP_MASK; at++) {
    if (i32.load(group + (at << 2)) === 0) return false;
  }
  return true;
}
