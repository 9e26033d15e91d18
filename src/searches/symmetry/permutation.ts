import { collectionWith } from '../../protocol/values/copies.ts';
import { isCollection, membersOf } from '../../protocol/values/object-kinds.ts';

/** A permutation of interchangeable processes. */
export interface ProcessPermutation {
  /**
   * For the index of each process, the index to which it moves. `[1, 0, 2]` swaps the first two
   * processes.
   */
  readonly places: readonly number[];
  readonly names: ProcessNames;
}

/**
 * A renaming of processes: maps each old name to the new one. The keys are in the order of the
 * model's processes.
 */
export interface ProcessNames extends ReadonlyMap<string, string> {
  /**
   * The paths of the lists of process names whose order matters. Renaming sorts all other such
   * lists, as if they were sets. Default: none.
   */
  readonly orderedLists?: ReadonlySet<string>;
}

/**
 * Applies a permutation of processes to plain data: replaces their names in values and in the keys
 * of objects. Values without names stay the same objects. A list of distinct process names counts
 * as a set, and is sorted in the order of the processes again, unless it is one of the
 * `orderedLists`.
 */
export function renamed(value: unknown, names: ProcessNames, path = ''): unknown {
  if (typeof value === 'string') return names.get(value) ?? value;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const inside = value.map((one) => renamed(one, names, `${path}[]`));
    const isSet = isListOfProcesses(value, names) && names.orderedLists?.has(path) !== true;
    const list = isSet ? inOrder(inside, names) : inside;
    return list.some((one, at) => one !== value[at]) ? list : value;
  }
  if (isCollection(value)) {
    const hasNames = membersOf(value).some((one) => renamed(one, names, path) !== one);
    return hasNames ? collectionWith(value, (one) => renamed(one, names, path)) : value;
  }
  const parts = Object.entries(value).map(([key, one]) => {
    const name = names.get(key);
    const there = renamed(one, names, name === undefined ? `${path}.${key}` : `${path}.*`);
    return { key: name ?? key, there, isSame: there === one && (name ?? key) === key };
  });
  // An unchanged object is returned as it is, because a chart may compare it with one of its
  // constants by identity.
  if (parts.every(({ isSame }) => isSame)) return value;
  return Object.fromEntries(parts.map(({ key, there }) => [key, there]));
}

/**
 * Yields the path of each list of distinct process names that isn't sorted in the order of the
 * processes. Such a list is no set: its order matters.
 */
export function* orderedListsIn(value: unknown, names: ProcessNames, path = ''): Generator<string> {
  if (typeof value !== 'object' || value === null) return;
  if (Array.isArray(value)) {
    if (isListOfProcesses(value, names)) {
      if (inOrder(value, names).some((one, at) => one !== value[at])) yield path;
    } else for (const one of value) yield* orderedListsIn(one, names, `${path}[]`);
    return;
  }
  for (const [key, one] of Object.entries(value)) {
    yield* orderedListsIn(one, names, names.has(key) ? `${path}.*` : `${path}.${key}`);
  }
}

function isListOfProcesses(list: readonly unknown[], names: ProcessNames): boolean {
  return (
    list.every((one) => typeof one === 'string' && names.has(one)) &&
    new Set(list).size === list.length
  );
}

function inOrder(list: readonly unknown[], names: ProcessNames): readonly unknown[] {
  const listed = new Set(list);
  return [...names.keys()].filter((name) => listed.has(name));
}
