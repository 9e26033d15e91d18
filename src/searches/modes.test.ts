import { expect, it } from 'vitest';
import {
  ignoredModes,
  requireCompatible,
  searchModes,
  takesTurns,
  type SearchMode,
} from './modes.ts';

const all = Object.keys(searchModes) as SearchMode[];
const protocol = {};

function isRefused(...modes: SearchMode[]): boolean {
  try {
    requireCompatible(modes, protocol);
    return false;
  } catch {
    return true;
  }
}

it('refuses 21 pairs of modes, in either order', () => {
  const pairs = all.flatMap((one, at) => all.slice(at + 1).map((other) => [one, other] as const));
  const refused = pairs.filter(([one, other]) => isRefused(one, other));
  expect(refused).toHaveLength(21);
  expect(pairs.filter(([one, other]) => isRefused(other, one))).toEqual(refused);
});

it('names both modes as the user has written them', () => {
  expect(() => requireCompatible(['checkpoint', 'lowMemory'], protocol)).toThrow(
    `[FL403] A search for low memory can't save a checkpoint, so search: 'depth-first' and checkpoint exclude each other.`,
  );
  expect(() =>
    requireCompatible(['checkpoint', 'faultsUpTo'], protocol, (mode) => `<${mode}>`),
  ).toThrow('so <faultsUpTo> and <checkpoint> exclude each other.');
});

it('says which mode has no effect, and why', () => {
  expect(ignoredModes(['workers', 'lowMemory'])).toEqual([
    { mode: 'workers', because: 'lowMemory' },
  ]);
  expect(ignoredModes(['workers', 'symmetry'])).toEqual([]);
});

it('lets searches take turns only if no option names a search or limits the depth', () => {
  expect(takesTurns(['auto'], protocol)).toBe(true);
  expect(takesTurns([], protocol)).toBe(true);
  const others = all.filter((mode) => mode !== 'auto');
  expect(others.filter((mode) => takesTurns(['auto', mode], protocol))).toEqual([
    'workers',
    'statesMax',
  ]);
});
