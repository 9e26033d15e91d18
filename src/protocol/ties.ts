/**
 * The items that tie in a sorted reply of a ready-made server. They arrive in any order, and a
 * limit can cut off any of them.
 */
import type { EventObject } from 'xstate';

/** The field in which a reply holds its ties. Labels and texts leave it out. */
export const tiesField = '$ties';

/** Items of a list that are equal in its order. */
export interface Tie {
  /** The fields and indexes that lead from the message to the list. */
  readonly path: readonly (string | number)[];
  /** The index of the first item in the list. */
  readonly start: number;
  /** How many of the items the list has. A limit has cut off the others. */
  readonly count: number;
  readonly items: readonly unknown[];
}

/** The ties in a list that has the first `length` items of `sorted`. */
export function tiesIn<Item>(
  path: Tie['path'],
  sorted: readonly Item[],
  length: number,
  isTied: (one: Item, other: Item) => boolean,
): readonly Tie[] {
  const ties: Tie[] = [];
  let start = 0;
  while (start < length) {
    let end = start + 1;
    while (end < sorted.length && isTied(sorted[start]!, sorted[end]!)) end += 1;
    const count = Math.min(end, length) - start;
    if (end - start > 1) ties.push({ path, start, count, items: sorted.slice(start, end) });
    start = end;
  }
  return ties;
}

/** A reply with its ties, if it has any. */
export function withTies<Reply extends EventObject>(reply: Reply, ties: readonly Tie[]): Reply {
  return ties.length === 0 ? reply : { ...reply, [tiesField]: ties };
}

/** The ties of a message; undefined if it has none. */
export function tiesOf(message: object): readonly Tie[] | undefined {
  return (message as { readonly [tiesField]?: readonly Tie[] })[tiesField];
}
