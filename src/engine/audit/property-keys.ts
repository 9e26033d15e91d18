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
  /** From the context to the key. */
  readonly path: KeyPath;
  /** Whether it is reported even if it doesn't look misspelled. */
  readonly isRequired: boolean;
  /** The roles and monitors that were asked. It is enough if one of them has the key. */
  readonly of: Set<string>;
  /** The keys that exist in its place. */
  readonly known: Set<string>;
  /** The fewest keys that a record in its place has had. Zero for a Map. */
  fewest: number;
}

/** Each key takes a look at all contexts, and a property can compute any number of keys. */
const wantedMax = 20;

/**
 * Finds the keys that one property reads and that no context ever has. Tell it first what the property reads, and then all
 * contexts. It needs no tables, so it also serves runs of programs.
 *
 * A key that is read from the context itself is always reported. A key inside a value, and one that is only tested with
 * `in`, is reported only if it looks misspelled (see {@link Spelling}), or if the property spells it out, and no
 * chart can put it into a record that is never empty.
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
   * Calls the property on recorded views, and notes the keys that it misses.
   *
   * @param call - Must pass each view through `watch`.
   * @param ownerOf - The role or monitor for an id, or the name of a list of messages. Undefined if its contexts won't be shown.
   * @returns The number of values that the property has read.
   */
  record(
    call: (watch: (view: View) => View) => unknown,
    ownerOf: (id: string) => string | undefined,
  ): number {
    const missed = new Map<KeyPath, RecordedRead['how']>();
    let count = 0;
    // A property may compare equal values with `===`.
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
    // A context can be a record with an entry for some of the processes.
    if (this.#model.processes.some(({ id }) => id === name)) return;
    const isNamed = isRequired || isCount(name) || this.#isField(name);
    if (!isNamed && !this.#spelling.isSuspect(name)) return;
    // One key stands for all that differ in their numbers.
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

  /** Forgets the keys that one of these contexts has. It asks for the contexts only while a key is missing. */
  see(owner: string, contexts: () => Iterable<unknown>): void {
    for (const [text, wanted] of this.#wanted) {
      if (!wanted.of.has(owner)) continue;
      const keys = keysBeside(contexts(), wanted.path);
      if (keys === undefined) this.#wanted.delete(text);
      for (const key of keys?.known ?? []) wanted.known.add(key);
      wanted.fewest = Math.min(wanted.fewest, keys?.areOfMap === false ? keys.fewest : 0);
    }
  }

  /** Whether the words of more data could still excuse a missing key. */
  get needsWords(): boolean {
    return [...this.#wanted.values()].some(({ isRequired }) => !isRequired);
  }

  /** The keys that are still missing. A key that is missing in several entries of a table is listed once. */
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

  /** Whether the property spells out a field that no chart can give to a record. A record that can be empty is a table. */
  #isUnknownField({ path, known, fewest }: Wanted): boolean {
    const name = path.at(-1)!;
    if (fewest === 0 || known.size === 0 || isCount(name) || !this.#isField(name)) return false;
    return !canBeInValue(this.#model, this.#spelling, name, [...known]);
  }

  #meant(name: string, known: readonly string[]): string | undefined {
    if (!isCount(name)) return this.#spelling.meant(name, known);
    // Helpers for any kind of collection try both.
    const other = known.length === 1 ? known.find(isCount) : undefined;
    return other !== undefined && this.#isField(name) && !this.#isField(other) ? other : undefined;
  }
}

/** Calls the functions of a property that a live run judges, with the view of a state, or those before and after a step. */
export function callWithViews(property: Property, [first, second]: readonly View[]): void {
  if ('holds' in property) property.holds(first!, second!);
  if ('where' in property) for (const holds of Object.values(property.where)) holds(first!);
}

/** Lists have a length, and Sets and Maps have a size. */
function isCount(name: string): boolean {
  return name === 'length' || name === 'size';
}
