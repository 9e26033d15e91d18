import { collectionWith, setKey } from '../../protocol/values/copies.ts';
import { isCollection, isPlain } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import { isConstant } from '../../protocol/values/notes.ts';
import { Trait } from '../../protocol/values/tuples.ts';
import type { ValueTable } from '../../protocol/values/value-table.ts';
import { IntList } from '../explore/int-list.ts';
import { absent, PairMap } from '../explore/pair-map.ts';
import {
  contextInForm,
  frozenState,
  passingState,
  placesInForm,
  rebuiltState,
  type LocalState,
} from '../statechart/local-state.ts';
import type { ChartRun } from '../statechart/chart.ts';

/**
 * The first states of a chart are kept as objects, up to this number. A small chart has no more
 * states, and the search visits each of them many times.
 */
const keptMax = 2 ** 12;
/**
 * The size of the cache for states that were rebuilt as objects. In a much larger cache, the
 * objects would outlive the young generation of the heap.
 */
const recentCount = 16;
/** The approximate memory for the objects of one state. */
const objectBytes = 600;

/**
 * Tags for the lookup table of states. They say whether the number that is looked up is a form (the
 * exact representation of a state) or a key (its data alone).
 */
const isForm = 0;
const isKey = 1;

/** The active states and the status of a snapshot, without its context. */
export type ChartPlaces = Pick<LocalState['snapshot'], 'value' | 'status' | 'matches' | 'hasTag'>;

/**
 * The states that a search has found for one chart. A *form* is the exact representation of a
 * state, including details such as the order of keys. Forms with equal data can be merged. Each
 * form has an *index*, counted from 0, and the *number* of a state is the index of its first form.
 *
 * Only forms are stored. The objects of a state are rebuilt when a step needs them.
 *
 * Cost: 32 to 56 bytes for each form, besides its new values in the `ValueTable`. A state with
 * actors keeps its objects.
 */
export class ChartStates {
  readonly values: ValueTable;
  /** Whether any state has a timer with a delay of 0. */
  hasInstantTimer = false;
  readonly #isMerged: boolean;
  readonly #forms = new IntList();
  readonly #numbers = new IntList();
  /**
   * Maps each form (exact representation of a state) to its index. It also maps a key (the state's
   * data alone) to the state's number, unless that key is itself a stored form.
   */
  readonly #indices = new PairMap();
  /**
   * For each state that was found in several representations, the indices of these representations.
   */
  readonly #merged = new Map<number, number[]>();
  readonly #first: LocalState[] = [];
  /**
   * The states beyond `keptMax` that must stay objects, because they can't be rebuilt from their
   * numbers.
   */
  readonly #kept = new Map<number, LocalState>();
  readonly #recent = new Array<LocalState | undefined>(recentCount).fill(undefined);
  /**
   * One snapshot for each combination of active states, as a template for rebuilding states. The
   * key is the result of `placesInForm`.
   */
  readonly #examples = new Map<number, LocalState['snapshot']>();
  /** Caches the last lookup, because a step looks up its next state several times. */
  #lastForm = 0;
  #lastIndex = 0;

  /** @param isMerged - Whether states with equal data have the same number. */
  constructor(values: ValueTable, isMerged: boolean) {
    this.values = values;
    this.#isMerged = isMerged;
  }

  /** The number of stored states. Each representation of a merged state counts separately. */
  get count(): number {
    return this.#forms.length;
  }

  /** An estimate of the memory, without the table of values. */
  get bytes(): number {
    const lists = this.#forms.bytes + this.#numbers.bytes + this.#indices.entries.byteLength;
    return lists + objectBytes * (this.#first.length + this.#kept.size);
  }

  /** Whether each state was found in only one representation, so that nothing was merged. */
  get areSingle(): boolean {
    return this.#merged.size === 0;
  }

  /** The index of a state in exactly this representation, or -1 if it is new. */
  find({ form }: LocalState): number {
    if (form === this.#lastForm) return this.#lastIndex;
    const index = this.#indices.get(form, isForm);
    if (index === absent) return -1;
    this.#lastForm = form;
    return (this.#lastIndex = index);
  }

  /** The index of a state in exactly this representation. Adds the state if it is new. */
  indexOf(state: LocalState): number {
    const index = this.find(state);
    return index >= 0 ? index : this.#add(state);
  }

  /**
   * The number of the state at an index. Merged representations have different indices but the same
   * number.
   */
  numberAt(index: number): number {
    return this.#numbers.at(index);
  }

  /**
   * The indices of all representations of a merged state. The list grows when more are found.
   * Undefined while the state has only one.
   */
  formsOf(number: number): readonly number[] | undefined {
    return this.#merged.get(number);
  }

  /** The state at an index. Its objects may be new ones each time. */
  stateAt(index: number): LocalState {
    const form = this.#forms.at(index);
    const recent = this.#recent[index % recentCount];
    if (recent?.form === form) return recent;
    const { values } = this;
    return (this.#recent[index % recentCount] =
      this.#keptAt(index) ??
      rebuiltState(values, form, this.#examples.get(placesInForm(values, form))!));
  }

  /** See `LocalState.key`. */
  keyAt(index: number): number {
    return this.values.tuples.canonicalOf(this.#forms.at(index));
  }

  /**
   * The active states of the state at an index, without rebuilding its context. States with the
   * same active states often share the returned object.
   */
  placesAt(index: number): ChartPlaces {
    const kept = this.#keptAt(index);
    if (kept !== undefined && !kept.isRebuildable) return kept.snapshot;
    return this.#examples.get(placesInForm(this.values, this.#forms.at(index)))!;
  }

  /**
   * The number of the context at an index. Undefined unless it is a record of plain data, in a
   * state without actors.
   */
  contextAt(index: number): number | undefined {
    if (this.#keptAt(index)?.actors !== undefined) return undefined;
    const { tuples } = this.values;
    const context = contextInForm(this.values, this.#forms.at(index));
    return tuples.isRecord(context) && !tuples.has(context, Trait.opaque) ? context : undefined;
  }

  /**
   * Whether the state at an index is known to contain no constant, that is, no object that also
   * exists outside the states.
   */
  isFreeOfConstants(index: number): boolean {
    return (
      this.#keptAt(index)?.actors === undefined && !this.values.hasConstants(this.#forms.at(index))
    );
  }

  /** For each state that was found in several representations, their indices. */
  get merged(): Iterable<readonly number[]> {
    return this.#merged.values();
  }

  /**
   * Whether the representations of each merged state differ only in the order of keys in records.
   */
  differInKeyOrder(run: ChartRun): boolean {
    const sortedFormAt = (index: number): number | undefined => {
      const { snapshot, timers, actors } = this.stateAt(index);
      if (actors !== undefined) return undefined;
      const copies = new Map<object, unknown>();
      const context = withSortedKeys(snapshot.context, copies);
      const running = timers.map((timer) => {
        return { ...timer, event: withSortedKeys(timer.event, copies) as typeof timer.event };
      });
      return passingState(this.values, run, { ...snapshot, context }, running).form;
    };
    for (const [number, indices] of this.#merged) {
      const form = sortedFormAt(number);
      const isAlike = (index: number) => index === number || sortedFormAt(index) === form;
      if (form === undefined || !indices.every(isAlike)) return false;
    }
    return true;
  }

  /** The state at an index if it is kept as an object. Undefined if it has to be rebuilt. */
  #keptAt(index: number): LocalState | undefined {
    if (index < keptMax) return this.#first[index];
    return this.#kept.size === 0 ? undefined : this.#kept.get(index);
  }

  #add(state: LocalState): number {
    const { form, snapshot } = state;
    const index = this.#forms.push(form);
    const number = this.#isMerged ? this.#numberFor(state, index) : index;
    this.#numbers.push(number);
    if (number !== index) this.#merged.getOrInsertComputed(number, () => [number]).push(index);
    this.#indices.set(form, isForm, index);
    if (index < keptMax) this.#first[index] = frozenState(state);
    else if (!state.isRebuildable) this.#kept.set(index, frozenState(state));
    if (state.isRebuildable) {
      const places = placesInForm(this.values, form);
      if (!this.#examples.has(places)) this.#examples.set(places, snapshot);
    }
    for (const { delay } of state.timers) this.hasInstantTimer ||= delay <= 0;
    this.#lastForm = form;
    return (this.#lastIndex = index);
  }

  /**
   * The state number for a new representation: the number of an earlier state with equal data, or
   * else `index`.
   */
  #numberFor({ key, form }: LocalState, index: number): number {
    const plain = key === form ? absent : this.#indices.get(key, isForm);
    if (plain !== absent) return this.numberAt(plain);
    const hasKeys = this.#indices.size > index;
    const known = hasKeys ? this.#indices.get(key, isKey) : absent;
    if (known !== absent) return known;
    if (key !== form) this.#indices.set(key, isKey, index);
    return index;
  }
}

/**
 * A deep copy in which all records have sorted keys. Constants aren't copied, and an object that
 * occurs twice is copied once.
 */
function withSortedKeys(value: unknown, copies: Map<object, unknown>): unknown {
  if (!isObject(value) || isConstant(value)) return value;
  return copies.getOrInsertComputed(value, (): unknown => {
    const sorted = (part: unknown) => withSortedKeys(part, copies);
    if (isCollection(value)) return collectionWith(value, sorted);
    if (!isPlain(value)) return value;
    if (Array.isArray(value)) return value.map(sorted);
    const copy = (Object.getPrototypeOf(value) === null ? Object.create(null) : {}) as typeof value;
    for (const key of Object.keys(value).sort()) setKey(copy, key, sorted(value[key]));
    return copy;
  });
}
