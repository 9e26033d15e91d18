import {
  CLASSES,
  CLASS_SHIFT,
  HASHES,
  ORIGINS,
  OUTSIDE,
  PACKING,
  QUIET,
  READINGS,
  READING_BYTES,
  RESULTS,
  RESULTS_MASK,
  RESULT_BYTES,
  RESULT_SECOND,
  RESULT_VALUE,
  SECOND_BYTES,
  SECOND_READINGS,
  SEGMENTS,
  STATE_BITS,
  STORE_PACKING,
  WORDS,
} from './fields.ts';
import { copy, isSame, pointer, stateIn, valueAt } from './state.ts';
import { i32, type bool, type usize } from './words.ts';

/* Tests of states and steps, see `TestTable`. See `kernel.ts` for the rules of these files. */

/**
 * Computes one integer of the cache key for a state, by packing the classes of the slots that the
 * tests read.
 */
/* inline */ function codeOf(state: usize, first: usize, end: usize): i32 {
  let code = 0;
  for (let reading = first; reading < end; reading += READING_BYTES) {
    const value = valueAt(state, reading);
    const known = i32.load(pointer(reading + CLASSES) + (value << 2));
    code |= known << i32.load(reading, CLASS_SHIFT);
  }
  return code;
}

/**
 * The cached test result for a key, or 0. It probes the same entries as `findPair` in JavaScript.
 */
/* inline */ function resultFor(results: usize, mask: i32, one: i32, other: i32): i32 {
  const hash = i32.mul(i32.mul(one + 1, -1640531535) ^ other, -2048144789);
  let place = (hash ^ (hash >>> 15)) & mask;
  let entry = results + i32.mul(place, RESULT_BYTES);
  let present = i32.load(entry);
  while (present !== 0 && (present !== one + 1 || i32.load(entry, RESULT_SECOND) !== other)) {
    place = (place + 1) & mask;
    entry = results + i32.mul(place, RESULT_BYTES);
    present = i32.load(entry);
  }
  return i32.load(entry, RESULT_VALUE);
}

/** The stored result of tests for a state, or 0. */
export function resultAt(tests: usize, state: usize): i32 {
  const first = pointer(tests + READINGS);
  const second = pointer(tests + SECOND_READINGS);
  const one = codeOf(state, first, first + i32.load(tests));
  const other = codeOf(state, second, second + i32.load(tests, SECOND_BYTES));
  return resultFor(pointer(tests + RESULTS), i32.load(tests, RESULTS_MASK), one, other);
}

/**
 * Whether cached results show that no test matches any step from a state to its successors in a
 * buffer. Stuttering steps are ignored.
 */
export function areQuiet(sink: usize, tests: usize, state: usize, from: i32, end: i32): bool {
  const first = pointer(tests + READINGS);
  const second = pointer(tests + SECOND_READINGS);
  const secondEnd = second + i32.load(tests, SECOND_BYTES);
  const results = pointer(tests + RESULTS);
  const mask = i32.load(tests, RESULTS_MASK);
  const bytes = i32.load(pointer(PACKING));
  const before = codeOf(state, first, first + i32.load(tests));
  let next = pointer(sink + WORDS) + i32.mul(from, bytes);
  let last = -1;
  for (let item = from; item < end; item++) {
    const after = codeOf(next, second, secondEnd);
    // Skip the lookup if the cache key is unchanged. Most steps change nothing that a test reads.
    if (after !== last) {
      if (resultFor(results, mask, before, after) === QUIET) last = after;
      else if (!isSame(next, state, bytes)) return false;
    }
    next += bytes;
  }
  return true;
}

/**
 * The first stored state between `from` and `end` that the tests may match, according to their
 * cached results.
 */
export function nextOpen(store: usize, tests: usize, from: i32, end: i32): i32 {
  const segments = pointer(store + SEGMENTS);
  const bits = i32.load(store, STATE_BITS);
  const bytes = i32.load(pointer(store + STORE_PACKING));
  let state = from;
  while (state < end && resultAt(tests, stateIn(segments, bits, bytes, state)) === QUIET) state++;
  return state;
}

/** Like `nextOpen`, for an array of states that take `size` bytes each. */
export function nextOpenIn(list: usize, size: i32, tests: usize, from: i32, end: i32): i32 {
  let state = from;
  while (state < end && resultAt(tests, list + i32.mul(state, size)) === QUIET) state++;
  return state;
}

/**
 * Removes the successors outside the constraint from a buffer, starting at `first`, and keeps the
 * order of the others. Returns the new end of the buffer, or -1 if a state has no cached result.
 */
export function removeOutside(sink: usize, tests: usize, first: i32, count: i32): i32 {
  const bytes = i32.load(pointer(PACKING));
  const hashes = pointer(sink + HASHES);
  const origins = pointer(sink + ORIGINS);
  let from = pointer(sink + WORDS) + i32.mul(first, bytes);
  let to = from;
  let kept = first;
  for (let item = first; item < count; item++) {
    const result = resultAt(tests, from);
    if (result === 0) return -1;
    if (result !== OUTSIDE) {
      copy(from, to, bytes);
      i32.store(hashes + (kept << 2), i32.load(hashes + (item << 2)));
      i32.store(origins + (kept << 2), i32.load(origins + (item << 2)));
      to += bytes;
      kept++;
    }
    from += bytes;
  }
  return kept;
}
