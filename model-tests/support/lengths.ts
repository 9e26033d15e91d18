import { checkSync, type Protocol } from '#faultline';
import { expect } from 'vitest';
import { counterexampleOf, withOnly } from './caught.ts';

/**
 * Checks the named properties in one size, and expects a shortest witness or counterexample of each
 * length.
 */
export function expectLengths(
  protocol: Protocol,
  size: string,
  lengths: Readonly<Record<string, number>>,
): void {
  const { properties } = checkSync(withOnly(Object.keys(lengths), protocol), {
    size,
    search: 'breadth-first',
    keepGoing: true,
    // The depth counts the initial state, too.
    depthMax: Math.max(...Object.values(lengths)) + 1,
  });
  const found = properties.map(({ name, trace }) => [name, trace?.steps.length]);
  expect(Object.fromEntries(found)).toEqual(lengths);
}

/**
 * The length of the shortest counterexample of each mutation. The slow tests of all mutations share
 * these searches.
 */
export function lengthsOfMutations(protocol: Protocol): Readonly<Record<string, number>> {
  const names = Object.keys(protocol.mutations);
  return Object.fromEntries(
    names.map((name) => [name, counterexampleOf(protocol, name).labels.length]),
  );
}
