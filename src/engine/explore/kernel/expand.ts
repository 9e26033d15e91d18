import {
  ACTIONS,
  CAPACITY,
  CELLS,
  CELL_HASH,
  COUNT,
  DIRECTORY,
  EFFECT_BYTES,
  EFFECT_OPERATOR,
  FEED,
  GENERATED,
  HASHES,
  HEADS,
  IS_MISSING,
  IS_PROGRESS,
  MASK,
  MISSING,
  MISSING_VALUE,
  MOVES,
  MOVE_ACTION,
  MOVE_BYTES,
  MOVE_COUNT,
  MOVE_EFFECTS,
  MOVE_HASH,
  MOVE_TOUCHES,
  NEEDS_ROOM,
  OPERATOR_BASE,
  ORIGINS,
  ORIGIN_HASH,
  OWNERS,
  OWNER_BYTES,
  OWNER_COUNT,
  PACKING,
  PARENTS,
  RECENT_MASK,
  RUNS,
  RUN_BYTES,
  RUN_TOUCHES,
  SHIFT,
  DROPPED,
  SKIPS_UNCHANGED,
  SLOTS,
  SLOT_BASE,
  SLOT_BYTES,
  SOURCE_MASK,
  STUTTER_COUNT,
  UNKNOWN,
  WORDS,
} from './fields.ts';
import { copy, hashOf, isSame, pointer, stateAt, valueAt } from './state.ts';
import { originAt } from './table.ts';
import { areQuiet } from './tests.ts';
import { i32, type bool, type usize } from './words.ts';

/* The successors of states. See `kernel.ts` for the rules of these files. */

/**
 * Writes the successors of a state into a buffer, from position `first` on. Returns the position
 * after the last successor, or `IS_MISSING` or `NEEDS_ROOM`.
 *
 * Independent moves, which have no slot in common, commute. So if the move that led to the state is
 * known, only one order is expanded, as with sleep sets. Skipped moves still count as generated.
 *
 * @param recent - A cache of recently visited states, which aren't written. 0 for none.
 * @param known - The hash of the state, or 0 if it isn't known.
 * @param origin - The move that led to the state (see `SOURCE_MASK`), or 0 to write all successors.
 */
export function expand(
  sink: usize,
  state: usize,
  first: i32,
  recent: usize,
  known: i32,
  origin: i32,
): i32 {
  const packing = pointer(PACKING);
  const bytes = i32.load(packing);
  const slots = packing + SLOTS;
  const bases = pointer(SLOT_BASE);
  const runs = pointer(RUNS);
  const moves = pointer(MOVES);
  const operators = pointer(OPERATOR_BASE);
  const directory = pointer(DIRECTORY);
  const cells = pointer(CELLS);
  const hashes = pointer(sink + HASHES);
  const actions = pointer(sink + ACTIONS);
  const origins = pointer(sink + ORIGINS);
  const capacity = i32.load(sink, CAPACITY);
  const hash = knownOrHash(known, packing, state);
  const ownersEnd = pointer(OWNERS) + i32.mul(i32.load(OWNER_COUNT), OWNER_BYTES);
  let next = pointer(sink + WORDS) + i32.mul(first, bytes);
  let item = first;
  let generated = 0;
  let droppedCount = 0;
  let progress = 0;
  let source = 0;
  for (let owner = pointer(OWNERS); owner < ownersEnd; owner += OWNER_BYTES) {
    source++;
    const slotNumber = i32.load(owner);
    const slot = slots + i32.mul(slotNumber, SLOT_BYTES);
    const place = i32.load(slot);
    const shift = i32.load(slot, SHIFT);
    const value = (i32.load(state + place) >>> shift) & i32.load(slot, MASK);
    const base = i32.load(bases + (slotNumber << 2)) << 2;
    const feed = i32.load(owner, FEED);
    let run = 0;
    if (feed < 0) {
      run = i32.load(runs + base + (value << 2));
      if (run === UNKNOWN) {
        forget(sink, recent, first, item);
        return reportMissing(sink, ~slotNumber, value);
      }
    } else {
      const queue = valueAt(state, slots + i32.mul(feed, SLOT_BYTES));
      if (queue === 0) continue;
      const heads = pointer(HEADS) + (i32.load(bases + (feed << 2)) << 2);
      const operator = i32.load(heads + (queue << 2));
      run = i32.load(cellOf(operators, directory, cells, operator, value));
      if (run === UNKNOWN) {
        forget(sink, recent, first, item);
        return reportMissing(sink, operator, value);
      }
    }
    if (run < 0) continue;
    let move = moves + (run << 2);
    const movesEnd = moves + (i32.load(move) << 2);
    if (item + i32.load(move, MOVE_COUNT) > capacity) {
      forget(sink, recent, first, item);
      return NEEDS_ROOM;
    }
    generated += i32.load(move, STUTTER_COUNT);
    const skipsUnchanged = i32.load(owner, SKIPS_UNCHANGED) !== 0;
    const touched = touchedBefore(origin, source, skipsUnchanged);
    const runTouches = i32.load(move, RUN_TOUCHES);
    if ((runTouches & touched) === 0) {
      progress |= runTouches;
      droppedCount += i32.load(move, MOVE_COUNT);
      continue;
    }
    move += RUN_BYTES;
    while (move < movesEnd) {
      const own = i32.load(move);
      const action = i32.load(move, MOVE_ACTION);
      const effects = i32.load(move, MOVE_EFFECTS);
      let mixed = hash ^ i32.load(move, MOVE_HASH);
      const touches = i32.load(move, MOVE_TOUCHES);
      move += MOVE_BYTES;
      const effectsEnd = move + i32.mul(effects >> 1, EFFECT_BYTES);
      if ((touches & touched) === 0) {
        if (isPossible(state, slots, operators, directory, cells, move, effectsEnd)) {
          progress |= effects;
          droppedCount++;
        }
        move = effectsEnd;
        continue;
      }
      copy(state, next, bytes);
      i32.store(next + place, i32.load(state + place) ^ ((value ^ own) << shift));
      while (move < effectsEnd) {
        const target = i32.load(move);
        const operator = i32.load(move, EFFECT_OPERATOR);
        const changed = slots + i32.mul(target, SLOT_BYTES);
        const word = next + i32.load(changed);
        const moved = i32.load(changed, SHIFT);
        const old = i32.load(word);
        const before = (old >>> moved) & i32.load(changed, MASK);
        const cell = cellOf(operators, directory, cells, operator, before);
        const after = i32.load(cell);
        if (after < 0) {
          if (after !== UNKNOWN) break;
          forget(sink, recent, first, item);
          return reportMissing(sink, operator, before);
        }
        mixed ^= i32.load(cell, CELL_HASH);
        i32.store(word, old ^ ((before ^ after) << moved));
        move += EFFECT_BYTES;
      }
      if (move !== effectsEnd) {
        move = effectsEnd;
        continue;
      }
      if (skipsUnchanged && isSame(next, state, bytes)) continue;
      progress |= effects;
      if (recent !== 0) {
        const known = recent + i32.mul(mixed & RECENT_MASK, bytes);
        if (isSame(known, next, bytes)) {
          droppedCount++;
          continue;
        }
        copy(next, known, bytes);
      }
      i32.store(hashes + (item << 2), mixed);
      i32.store(actions + (item << 2), action);
      i32.store(origins + (item << 2), originOf(touches, source));
      next += bytes;
      item++;
    }
  }
  i32.store(sink, generated + droppedCount + item - first, GENERATED);
  i32.store(sink, droppedCount, DROPPED);
  i32.store(sink, progress & 1, IS_PROGRESS);
  return item;
}

/** Records in the buffer's header which table entry is missing. */
function reportMissing(sink: usize, table: i32, value: i32): i32 {
  i32.store(sink, table, MISSING);
  i32.store(sink, value, MISSING_VALUE);
  return IS_MISSING;
}

/** Removes a state's successors from the cache of recent states, because they won't be stored. */
function forget(sink: usize, recent: usize, first: i32, end: i32): void {
  if (recent === 0) return;
  const hashes = pointer(sink + HASHES);
  const bytes = i32.load(pointer(PACKING));
  // The first word of a state is never 0, so writing 0 clears the entry.
  for (let item = first; item < end; item++) {
    const hash = i32.load(hashes + (item << 2));
    i32.store(recent + i32.mul(hash & RECENT_MASK, bytes), 0);
  }
}

/* inline */ function knownOrHash(known: i32, packing: usize, state: usize): i32 {
  return known === 0 ? hashOf(packing, state) : known;
}

/**
 * A bit mask of slots, for skipping moves. A move from `source` that touches none of these slots
 * commutes with the move that led to the state, so it is counted but its successor isn't written.
 * All bits are set if no move from `source` may be skipped.
 */
/* inline */ function touchedBefore(origin: i32, source: i32, skipsUnchanged: bool): i32 {
  const isEarlier = source < (origin & SOURCE_MASK) && !skipsUnchanged;
  return isEarlier ? origin & ~SOURCE_MASK : ~SOURCE_MASK;
}

/* inline */ function originOf(touches: i32, source: i32): i32 {
  return source > SOURCE_MASK ? 0 : touches | source;
}

/**
 * Whether none of a move's effects disables it. The move was already tried in the parent state, so
 * the tables have all results.
 */
function isPossible(
  state: usize,
  slots: usize,
  operators: usize,
  directory: usize,
  cells: usize,
  first: usize,
  end: usize,
): bool {
  let effect = first;
  while (effect < end) {
    const before = valueAt(state, slots + i32.mul(i32.load(effect), SLOT_BYTES));
    const operator = i32.load(effect, EFFECT_OPERATOR);
    if (i32.load(cellOf(operators, directory, cells, operator, before)) < 0) return false;
    effect += EFFECT_BYTES;
  }
  return true;
}

/**
 * The address of an operator's result for a slot value. Results are stored in pages of 32, and each
 * is followed by its change of the hash.
 */
/* inline */ function cellOf(
  operators: usize,
  directory: usize,
  cells: usize,
  operator: i32,
  value: i32,
): usize {
  const page = i32.load(operators + (operator << 2)) + (value >>> 5);
  const cell = i32.load(directory + (page << 2)) + (value & 31);
  return cells + (cell << 3);
}

/**
 * Expands stored states until they have `enough` successors. Returns the first state that it hasn't
 * expanded. It also stops before a state that needs a missing table entry, or that may be
 * deadlocked.
 *
 * @param steps - The cached results for tests of steps, or 0. Expansion stops before a state whose
 * steps the tests may match.
 * @param storesAll - Whether all successors will be stored. If not, successors aren't added to the
 * cache of recent states.
 */
export function expandAll(
  sink: usize,
  store: usize,
  first: i32,
  end: i32,
  enough: i32,
  recent: usize,
  steps: usize,
  storesAll: bool,
): i32 {
  const parents = pointer(sink + PARENTS);
  const bytes = i32.load(pointer(PACKING));
  // Successors can't be skipped if tests must see every step, or if each occurrence of a state
  // outside the constraint must be counted.
  const isPlain = steps === 0 && storesAll;
  const cache: usize = isPlain ? recent : 0;
  let count = i32.load(sink, COUNT);
  let droppedCount = 0;
  let generated = 0;
  let expanded = first;
  while (expanded < end && count + droppedCount < enough) {
    // Skipping a commuting move relies on another state being expanded. With a constraint, that
    // state may be outside it, so no move is skipped.
    const origin = originAt(store, expanded);
    const hash = origin === 0 ? 0 : i32.load(origin, ORIGIN_HASH);
    const move = origin === 0 || cache === 0 ? 0 : i32.load(origin);
    const state = stateAt(store, expanded);
    let last = expand(sink, state, count, cache, hash, move);
    if (last < 0) break;
    if (i32.load(sink, IS_PROGRESS) === 0) {
      forget(sink, cache, count, last);
      break;
    }
    if (steps !== 0 && !areQuiet(sink, steps, state, count, last)) break;
    generated += i32.load(sink, GENERATED);
    droppedCount += i32.load(sink, DROPPED);
    if (!isPlain && recent !== 0) {
      const found = last;
      last = dropRecent(sink, count, found, recent, bytes, storesAll);
      droppedCount += found - last;
    }
    for (; count < last; count++) i32.store(parents + (count << 2), expanded);
    expanded++;
  }
  i32.store(sink, count, COUNT);
  i32.store(sink, droppedCount, DROPPED);
  i32.store(sink, generated, GENERATED);
  return expanded;
}

/**
 * Removes recently visited states from a buffer, starting at `first`, and keeps the order of the
 * others. Returns the new end of the buffer.
 *
 * @param enters - Whether to add the remaining states to the cache.
 */
export function dropRecent(
  sink: usize,
  first: i32,
  count: i32,
  recent: usize,
  bytes: i32,
  enters: bool,
): i32 {
  const hashes = pointer(sink + HASHES);
  const parents = pointer(sink + PARENTS);
  const origins = pointer(sink + ORIGINS);
  let from = pointer(sink + WORDS) + i32.mul(first, bytes);
  let to = from;
  let kept = first;
  for (let item = first; item < count; item++) {
    const hash = i32.load(hashes + (item << 2));
    const known = recent + i32.mul(hash & RECENT_MASK, bytes);
    if (!isSame(known, from, bytes)) {
      if (enters) copy(from, known, bytes);
      copy(from, to, bytes);
      i32.store(hashes + (kept << 2), hash);
      i32.store(parents + (kept << 2), i32.load(parents + (item << 2)));
      i32.store(origins + (kept << 2), i32.load(origins + (item << 2)));
      to += bytes;
      kept++;
    }
    from += bytes;
  }
  return kept;
}
