/** The integers from 0 to `count - 1`. */
export function indices(count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => index);
}

/** Every list of this length, with the last item varying fastest. */
export function listsOf<Item>(
  length: number,
  items: readonly Item[],
): readonly (readonly Item[])[] {
  return indices(length).reduce<readonly (readonly Item[])[]>(
    (lists) => lists.flatMap((list) => items.map((item) => [...list, item])),
    [[]],
  );
}
