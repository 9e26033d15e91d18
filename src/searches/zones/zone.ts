/**
 * Zones as difference bound matrices over whole numbers. Each function returns a closed matrix (one
 * in which every bound is as tight as the other bounds imply), and leaves its arguments unchanged.
 *
 * Source: Bengtsson & Yi, "Timed automata: semantics, algorithms and tools", 2004, section 4.
 */

/**
 * A set of values for the times and counters of a state, given by bounds on their differences. For
 * n variables, the entry `i * n + j` is the most that `x[i] - x[j]` can be. A *point* of a zone has
 * one value for each variable.
 */
export type Zone = readonly number[];

/**
 * The index of the variable for the current time. The variable 0 is the constant zero. Counters are
 * measured from zero, and times from now.
 */
export const nowIndex = 1;

/**
 * How a step changes the variables: the new variable `i` is the old variable `sources[i]` plus
 * `offsets[i]`.
 */
export interface Update {
  readonly sources: readonly number[];
  readonly offsets: readonly number[];
}

/** The number of variables of a zone, which is the side length of its matrix. */
export function dimensionOf(zone: Zone): number {
  return Math.sqrt(zone.length) | 0;
}

/** The part of a zone in which `x[i] - x[j] <= most`. Undefined if it is empty. Cost: O(n²). */
export function constrained(
  zone: Zone | undefined,
  i: number,
  j: number,
  most: number,
): Zone | undefined {
  if (zone === undefined) return undefined;
  const n = dimensionOf(zone);
  if (zone[i * n + j]! <= most) return zone;
  if (zone[j * n + i]! + most < 0) return undefined;
  const part = zone.slice();
  for (let row = 0; row < zone.length; row += n) {
    const toJ = zone[row + i]! + most;
    if (toJ >= zone[row + j]!) continue;
    for (let column = 0; column < n; column += 1) {
      const bound = toJ + zone[j * n + column]!;
      if (bound < part[row + column]!) part[row + column] = bound;
    }
  }
  return part;
}

/**
 * The intersection of two zones. Undefined if it is empty. The bounds of `other` needn't be as
 * tight as possible.
 */
export function intersection(one: Zone, other: Zone): Zone | undefined {
  const n = dimensionOf(one);
  let part: Zone | undefined = one;
  for (let at = 0; at < one.length && part !== undefined; at += 1)
    if (other[at]! < part[at]!) part = constrained(part, (at / n) | 0, at % n, other[at]!);
  return part;
}

/** Whether each point of the second zone is in the first. */
export function includesZone(outer: Zone, inner: Zone): boolean {
  for (let at = 0; at < outer.length; at += 1) if (outer[at]! < inner[at]!) return false;
  return true;
}

/** The smallest zone that includes both zones. It may contain points that are in neither. */
export function convexHull(one: Zone, other: Zone): number[] {
  const hull = one.slice();
  for (let at = 0; at < hull.length; at += 1) if (other[at]! > hull[at]!) hull[at] = other[at]!;
  return hull;
}

/** The union of two zones if that union is convex, and so is a zone itself. Otherwise undefined. */
export function convexUnion(one: Zone, other: Zone): Zone | undefined {
  const n = dimensionOf(one);
  for (let i = 0; i < n; i += 1)
    for (let j = 0; j < n; j += 1) if (one[i * n + j]! + other[j * n + i]! < -1) return undefined;
  const hull = convexHull(one, other);
  for (let at = 0; at < hull.length; at += 1) {
    if (one[at] === hull[at]) continue;
    const beyond = constrained(hull, at % n, (at / n) | 0, -one[at]! - 1)!;
    if (!includesZone(other, beyond)) return undefined;
  }
  return hull;
}

/** Tightens each bound of a matrix in place, as far as the other bounds imply. Cost: O(n³). */
export function closeBounds(bounds: number[]): Zone {
  const n = dimensionOf(bounds);
  for (let via = 0; via < n; via += 1) {
    for (let row = 0; row < bounds.length; row += n) {
      const toVia = bounds[row + via]!;
      if (toVia === Infinity) continue;
      for (let column = 0; column < n; column += 1) {
        const bound = toVia + bounds[via * n + column]!;
        if (bound < bounds[row + column]!) bounds[row + column] = bound;
      }
    }
  }
  return bounds;
}

/**
 * For each number of variables, a matrix without bounds. Copying one is the fastest way to get an
 * array in which V8 stores raw doubles and reserves no spare room.
 */
const blanks: Zone[] = [];

/**
 * A new matrix for `size` variables, with Infinity in each entry. All zones stem from such a
 * matrix, so V8 stores them alike.
 */
export function blankMatrix(size: number): number[] {
  if (blanks[size] === undefined) {
    const blank = [Infinity];
    while (blank.length < size * size) blank.push(Infinity);
    blanks[size] = blank;
  }
  return blanks[size].slice();
}

/** The zone that results from applying an update to each point of a zone. */
export function afterUpdate(zone: Zone, { sources, offsets }: Update): Zone {
  const n = dimensionOf(zone);
  const size = sources.length;
  const next = blankMatrix(size);
  for (let i = 0; i < size; i += 1) {
    const row = sources[i]! * n;
    const offset = offsets[i]!;
    for (let j = 0; j < size; j += 1)
      next[i * size + j] = zone[row + sources[j]!]! + (offset - offsets[j]!);
  }
  return next;
}

/**
 * The preimage of `target`: the points of `zone` that an update takes into `target`. Undefined if
 * there are none.
 */
export function beforeUpdate(
  zone: Zone,
  { sources, offsets }: Update,
  target: Zone,
): Zone | undefined {
  const size = sources.length;
  let part: Zone | undefined = zone;
  for (let i = 0; i < size; i += 1)
    for (let j = 0; j < size; j += 1)
      part = constrained(
        part,
        sources[i]!,
        sources[j]!,
        target[i * size + j]! - offsets[i]! + offsets[j]!,
      );
  return part;
}

/** The values of the variables after an update, given their values before it. */
export function pointAfter(
  point: readonly number[],
  { sources, offsets }: Update,
): readonly number[] {
  return sources.map((source, at) => point[source]! + offsets[at]!);
}

/** Removes the upper or the lower bounds of the variables at `indices` from a zone. */
export function unbounded(zone: Zone, indices: readonly number[], side: 'above' | 'below'): Zone {
  const n = dimensionOf(zone);
  const next = zone.slice();
  for (const index of indices)
    for (let at = 0; at < n; at += 1)
      if (at !== index) next[side === 'above' ? index * n + at : at * n + index] = Infinity;
  return next;
}

/**
 * Subtracts `other` from `zone`, and returns the rest as disjoint zones. Cost: O(n⁴) for each
 * resulting zone.
 */
export function zoneWithout(zone: Zone, other: Zone): readonly Zone[] {
  if (includesZone(other, zone)) return [];
  if (intersection(zone, other) === undefined) return [zone];
  const n = dimensionOf(zone);
  // Split `zone` along one bound of `other` at a time. Start with the bound that leaves the fewest
  // other bounds to split along, because that gives the fewest parts.
  const [first] = other
    .flatMap((most, at) => {
      if (most >= zone[at]!) return [];
      const inside = constrained(zone, (at / n) | 0, at % n, most)!;
      return { at, inside, left: tighterCount(other, inside) };
    })
    .sort((one, next) => one.left - next.left);
  const { at, inside } = first!;
  return [constrained(zone, at % n, (at / n) | 0, -other[at]! - 1)!, ...zoneWithout(inside, other)];
}

/** The number of bounds in which one zone is tighter than another. */
function tighterCount(one: Zone, other: Zone): number {
  let count = 0;
  for (let at = 0; at < one.length; at += 1) if (one[at]! < other[at]!) count += 1;
  return count;
}

/**
 * The lowest and the highest value that a zone allows for the variable at `index`, given the other
 * variables that have an entry in `values`.
 */
export function rangeIn(
  zone: Zone,
  index: number,
  values: readonly (number | undefined)[],
): readonly [low: number, high: number] {
  const n = dimensionOf(zone);
  let low = -Infinity;
  let high = Infinity;
  for (const [at, value] of values.entries()) {
    if (at === index || value === undefined) continue;
    low = Math.max(low, value - zone[at * n + index]!);
    high = Math.min(high, value + zone[index * n + at]!);
  }
  return [low, high];
}

/**
 * Picks a value for each variable, so that together they lie in a zone. Each variable in turn gets
 * the allowed value that is nearest to its entry in `wishes`.
 */
export function pointNear(zone: Zone, wishes: readonly number[]): readonly number[] {
  const point: number[] = [];
  for (const wish of wishes) {
    const [low, high] = rangeIn(zone, point.length, point);
    point.push(Math.min(Math.max(wish, low), high));
  }
  return point;
}
