/** The reader's arrangement of the lanes in the space-time diagram, by process id. */
export interface Arrangement {
  /** From left to right. Processes that are not listed come last. */
  readonly order: readonly string[];
  readonly hidden: ReadonlySet<string>;
}

/** The visible lanes from left to right, and the hidden ones. */
export interface Lanes {
  readonly shown: readonly string[];
  readonly hidden: readonly string[];
}

/** Applies an arrangement. At least one lane stays visible. */
export function lanesOf(ids: readonly string[], { order, hidden }: Arrangement): Lanes {
  const placeOf = (id: string) => (order.includes(id) ? order.indexOf(id) : order.length);
  const sorted = ids.toSorted((one, other) => placeOf(one) - placeOf(other));
  const shown = sorted.filter((id) => !hidden.has(id));
  if (shown.length === 0) return { shown: sorted, hidden: [] };
  return { shown, hidden: sorted.filter((id) => hidden.has(id)) };
}

/** Moves a lane among the visible ones, as far as possible. */
export function withMoved(
  ids: readonly string[],
  arrangement: Arrangement,
  { id, by }: { readonly id: string; readonly by: number },
): Arrangement {
  const { shown, hidden } = lanesOf(ids, arrangement);
  const from = shown.indexOf(id);
  if (from < 0) return arrangement;
  const to = Math.min(Math.max(from + by, 0), shown.length - 1);
  const others = shown.filter((one) => one !== id);
  return { ...arrangement, order: [...others.slice(0, to), id, ...others.slice(to), ...hidden] };
}
