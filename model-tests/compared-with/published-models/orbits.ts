import { indices } from './lists.ts';

const known = new Map<number, readonly (readonly number[])[]>();

/** Every permutation of the integers from 0 to `count - 1`. */
export function permutationsOf(count: number): readonly (readonly number[])[] {
  const orders = known.get(count) ?? ordersOf(indices(count));
  known.set(count, orders);
  return orders;
}

function ordersOf(numbers: readonly number[]): readonly (readonly number[])[] {
  if (numbers.length === 0) return [[]];
  return numbers.flatMap((first) =>
    ordersOf(numbers.filter((other) => other !== first)).map((rest) => [first, ...rest]),
  );
}
