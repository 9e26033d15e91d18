/**
 * Describes the items with equal sort keys in a sorted reply of a ready-made server. These items
 * can arrive in any order, and the request's limit can cut off any of them.
 */
import type { EventObject } from 'xstate';

/**
 * The field in which a sorted reply lists its items with equal sort keys. Labels and texts leave it
 * out.
 */
export const tiesField = '$ties';

/** A run of items with equal sort keys in a sorted list. */
export interface Tie {
  /** The fields and indexes that lead from the message to the list. */
  readonly path: readonly (string | number)[];
  /** The index of the first item in the list. */
  readonly start: number;
  /** How many of the tied items are in the list. The request's limit has cut off the others. */
  readonly count: number;
  readonly items: readonly unknown[];
}

/** The runs of items with equal sort keys that reach into the first `length` items of `sorted`. */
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

/** Attaches the runs of items with equal sort keys to a reply, if there are any. */
export function withTies<Reply extends EventObject>(reply: Reply, ties: readonly Tie[]): Reply {
  return ties.length === 0 ? reply : { ...reply, [tiesField]: ties };
}

/**
 * The runs of items with equal sort keys that are attached to a message. Undefined if it has none.
 */
export function tiesOf(message: object): readonly Tie[] | undefined {
  return (message as { readonly [tiesField]?: readonly Tie[] })[tiesField];
}
