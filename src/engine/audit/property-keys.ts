import type { AbsentName } from '../verdict/verdict.ts';
import type { Model } from '../../protocol/model.ts';
import { closestName } from '../../protocol/nearest.ts';
import type { Property } from '../../protocol/property.ts';
import type { View } from '../../protocol/view.ts';
import { isProbe, keyKindsIn, keysBeside, pathText } from './absent-keys.ts';
import { requirePossible, requireViewField } from './impossible-keys.ts';
import { callAgain } from './known-calls.ts';
import { Recorder, type KeyPath, type RecordedRead } from './recorder.ts';
import { Spelling, unnumbered } from './spelling.ts';
import { canBeInValue } from './written-keys.ts';

/** A key that a property has asked for, and that no context has had so far. */
interface Wanted {
  /** The path from the context to the key. */
  readonly path: KeyPath;
  /** Whether the key is reported even if it doesn't look misspelled. */
  readonly isRequired: boolean;
  /**
   * The roles and monitors from which the property reads the key. It is enough if one of them has
   * it.
   */
  readonly of: Set<string>;
  /** The keys that do exist in the records from which the key is read. */
  readonly known: Set<string>;
  /** The fewest keys that any of the records from which the key is read has had. Zero for a Map. */
  fewest: number;
}

/**
 * The maximum number of missing keys to track. Each needs a pass over all contexts, and a property
 * can compute any number of keys.
 */
const wantedMax = 20;

/**
 * Finds the keys that one property reads and that no context ever has. First pass it what the
 * property reads, and then all contexts. It needs no tables of a search, so it also works for runs
 * of programs.
 *
 * A key that is read from the context itself is always reported. A key inside a value, or one that
 * is only tested with `in`, is reported in two cases. It looks misspelled (see {@link Spelling}),
 * or it is a literal key that no chart can add to a record that is never empty.
 */
export class PropertyKeys {
  readonly #model: Model;
  readonly #property: string;
  readonly #spelling: Spelling;
  readonly #isField: (name: string) => boolean;
  readonly #wanted = new Map<string, Wanted>();

  constructor(model: Model, property: string, spelling = new Spelling(model)) {
    this.#model = model;
    this.#property = property;
    this.#spelling = spelling;
    this.#isField = keyKindsIn(model.properties[property], () => []).isField;
  }

  /**
   * Calls the property on views that record reads, and collects the keys that it reads but that
   * don't exist.
   *
   * @param call - Must pass each view through `watch`.
   * @param ownerOf - Returns the role or monitor for an id, or the name of a list of messages. It
   * returns undefined for an id whose contexts won't be passed to `see`.
   * @returns The number of values that the property has read.
   */
  record(
    call: (watch: (view: View) => View) => unknown,
    ownerOf: (id: string) => string | undefined,
  ): number {
    const missed = new Map<KeyPath, RecordedRead['how']>();
    let count = 0;
    // Keep the identity of objects, because a property may compare them with `===`.
    const recorder = new Recorder(
      ({ path, found, how }) => {
        count += 1;
        if (!found) missed.set(path, how);
      },
      { keepsIdentity: true },
    );
    callAgain(() => call((view) => recorder.watchView(view)));
    for (const [[id, field, ...path], how] of missed) {
      if (path.length === 0 && how === 'get')
        requireViewField(this.#model, this.#property, field === undefined ? [id!] : [id!, field]);
      if (path.length === 0) continue;
      // The path of a message in a list has null in the place of `context`.
      const owner = field === 'context' || field === null ? ownerOf(id!) : undefined;
      const name = path.at(-1)!;
      if (owner === undefined || isProbe(name)) continue;
      this.add(owner, path, path.length === 1 && how === 'get' && name !== 'length');
    }
    return count;
  }

  /** Notes that the property asks the contexts of a role or a monitor for a key. */
  add(owner: string, path: KeyPath, isRequired: boolean): void {
    const name = path.at(-1)!;
    // A missing process ID isn't a mistake: a context can be a record with entries for only some of
    // the processes.
    if (this.#model.processes.some(({ id }) => id === name)) return;
    const isNamed = isRequired || isCount(name) || this.#isField(name);
    if (!isNamed && !this.#spelling.isSuspect(name)) return;
    // Keys that differ only in their numbers, such as `seat:1` and `seat:2`, are tracked as one.
    const text = isRequired ? pathText(path) : unnumbered(pathText(path));
    if (!isRequired && !this.#wanted.has(text) && this.#wanted.size >= wantedMax) return;
    const make = (): Wanted => ({
      path,
      isRequired,
      of: new Set(),
      known: new Set(),
      fewest: Infinity,
    });
    this.#wanted.getOrInsertComputed(text, make).of.add(owner);
  }

  /**
   * Removes the missing keys that one of these contexts has. It only calls `contexts` while some
   * key is still missing.
   */
  see(owner: string, contexts: () => Iterable<unknown>): void {
    for (const [text, wanted] of this.#wanted) {
      if (!wanted.of.has(owner)) continue;
      const keys = keysBeside(contexts(), wanted.path);
      if (keys === undefined) this.#wanted.delete(text);
      for (const key of keys?.known ?? []) wanted.known.add(key);
      wanted.fewest = Math.min(wanted.fewest, keys?.areOfMap === false ? keys.fewest : 0);
    }
  }

  /**
   * Whether some missing key is only suspected of being misspelled, so that more data could still
   * show that its words are correct.
   */
  get needsWords(): boolean {
    return [...this.#wanted.values()].some(({ isRequired }) => !isRequired);
  }

  /**
   * The keys that are still missing. A key that is missing in several entries of a table is listed
   * once.
   */
  list(): readonly AbsentName[] {
    const found = new Map<string | null, AbsentName>();
    for (const wanted of this.#wanted.values()) {
      const { path, of, known } = wanted;
      const place = path.slice(0, -1);
      const name = path.at(-1)!;
      if (found.has(name)) continue;
      const isRequired = wanted.isRequired || this.#isUnknownField(wanted);
      const meant = isRequired ? closestName(name, [...known]) : this.#meant(name, [...known]);
      if (!isRequired && meant === undefined) continue;
      const nearest = meant === undefined ? null : pathText([...place, meant]);
      found.set(name, { kind: 'key', name: pathText(path), of: [...of], nearest });
    }
    return [...found.values()];
  }

  /**
   * Refuses the missing keys that no chart can set.
   *
   * @param isMessage - Tells the name of a list of messages from that of a role or a monitor.
   * @throws FaultlineError `FL310`.
   */
  requirePossible(isMessage: (owner: string) => boolean): void {
    for (const { name, of, nearest } of this.list()) {
      const { path, known } = this.#wanted.get(name) ?? this.#wanted.get(unnumbered(name))!;
      requirePossible(this.#model, this.#spelling, {
        reader: `The property ${this.#property}`,
        path,
        known: [...known],
        nearest,
        ...(isMessage(of[0]!)
          ? { holder: 'no such message', types: ['*'] }
          : { holder: `no context of ${of.join(' or ')}`, owners: of }),
      });
    }
  }

  /**
   * Whether the property reads a literal key that no chart can add to a record. Records that can be
   * empty count as tables, and are exempt.
   */
  #isUnknownField({ path, known, fewest }: Wanted): boolean {
    const name = path.at(-1)!;
    if (fewest === 0 || known.size === 0 || isCount(name) || !this.#isField(name)) return false;
    return !canBeInValue(this.#model, this.#spelling, name, [...known]);
  }

  #meant(name: string, known: readonly string[]): string | undefined {
    if (!isCount(name)) return this.#spelling.meant(name, known);
    // Don't report code that reads both `length` and `size`, as a helper for any kind of collection
    // does.
    const other = known.length === 1 ? known.find(isCount) : undefined;
    return other !== undefined && this.#isField(name) && !this.#isField(other) ? other : undefined;
  }
}

/**
 * Calls a property's functions for a run of live processes. `views` has the view of one state, or
 * the views before and after a step.
 */
export function callWithViews(property: Property, [first, second]: readonly View[]): void {
  if ('holds' in property) property.holds(first!, second!);
  if ('where' in property) for (const holds of Object.values(property.where)) holds(first!);
}

/**
 * Whether a key is the item count of a collection: `length` for a list, or `size` for a Set or a
 * Map.
 */
function isCount(name: string): boolean {
  return name === 'length' || name === 'size';
}
