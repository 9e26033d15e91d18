/**
 * Symmetry reduction: merges states that differ only by a permutation of the processes of a
 * `symmetric` role.
 *
 * Proves: the same as the plain search for safety properties and deadlocks. It decides no liveness
 * properties.
 * Rests on: these processes being interchangeable. Their initial states, their steps and the
 * constraint are verified during the search, and a difference is the error `FL404`. A property
 * needn't be symmetric, because it is evaluated for the permutations of each state, too.
 */
import { FaultlineError } from '../../base/errors.ts';
import type { Check, StateTest } from '../../engine/explore/checks.ts';
import {
  expandSlots,
  sameSlots,
  Successors,
  type Missing,
} from '../../engine/explore/transition-system.ts';
import type { CanonicalForm, FoundPath } from '../../engine/verdict/search-result.ts';
import type { Layout } from '../../engine/system/layout.ts';
import type { System } from '../../engine/system/system.ts';
import { CanonicalOrder } from './canonical-order.ts';
import { ImageSearch } from './image-search.ts';
import { Interchangeability } from './interchangeable.ts';
import { Exchanges, type Exchange } from './process-exchange.ts';
import { differentStart } from './asymmetry-errors.ts';
import { initialStates, slotKey, slotsNow, successorsOf } from '../../engine/system/steps.ts';

/**
 * Returns a function that adds symmetry reduction to a `System`. If the search starts again, the
 * next call remembers the lists of process names whose order has turned out to matter.
 */
export function symmetryReduction(): (system: System) => CanonicalForm {
  let last: Representatives | undefined;
  return (system) => {
    last = new Representatives(system, last?.orderedLists);
    return last;
  };
}

/**
 * A system that merges states that differ only by a permutation of symmetric processes. A search
 * stores one representative of each set of such states: see {@link CanonicalOrder}.
 *
 * The user declares that processes are interchangeable, and this is verified: see
 * {@link Interchangeability}. Properties may single out a process: see {@link ImageSearch}.
 *
 * Cost: a few table reads for each generated state, process and slot of a state (such as a process
 * or a channel).
 * Source: Ip & Dill, "Better Verification through Symmetry", 1996.
 */
class Representatives implements CanonicalForm {
  /**
   * How the stored states are packed into 32-bit words. The system's own layout can change during a
   * check, to fit permuted states that are never stored. This field adopts that change when the
   * system next computes a step that it hasn't cached.
   */
  layout: Layout;
  readonly #system: System;
  readonly #exchanges: Exchanges;
  readonly #order: CanonicalOrder;
  readonly #charts: Interchangeability;
  readonly #steps = new Successors();
  readonly #slots: [Int32Array, Int32Array] = [new Int32Array(0), new Int32Array(0)];
  readonly #images = new WeakMap<Check, ImageSearch>();
  /**
   * How many steps the system had computed and cached when they were last checked to treat
   * interchangeable processes alike. If `system.computed` differs, there are new steps to check.
   */
  #verified = -1;

  /**
   * @param orderedLists - The paths of the lists of process names whose order matters, as found by
   *   earlier searches.
   * @throws FaultlineError `FL404` if no processes are interchangeable, or if only some of them can
   *   be affected by a fault.
   */
  constructor(system: System, orderedLists?: ReadonlySet<string>) {
    const { stateSlots } = system;
    this.#system = system;
    this.#exchanges = new Exchanges(stateSlots, orderedLists);
    this.#order = new CanonicalOrder(stateSlots, this.#exchanges);
    this.#charts = new Interchangeability(stateSlots, this.#exchanges);
    this.layout = system.layout;
  }

  /** The number of permutations, including the identity. */
  get permutationCount(): number {
    return this.#exchanges.permutationCount;
  }

  /**
   * Whether a list of process names was treated as a set, although its order matters. The search
   * then has to start again.
   */
  get isMistaken(): boolean {
    return this.#charts.newOrderedLists.size > 0;
  }

  /** The paths of all lists in which the order of process names is known to matter. */
  get orderedLists(): ReadonlySet<string> {
    return new Set([...this.#exchanges.orderedLists, ...this.#charts.newOrderedLists]);
  }

  get memory(): System['memory'] {
    return this.#system.memory;
  }

  get computed(): number {
    return this.#system.computed;
  }

  get isFrozen(): boolean {
    return this.#system.isFrozen;
  }

  set isFrozen(isFrozen: boolean) {
    this.#system.isFrozen = isFrozen;
  }

  isComputed(missing: Missing): boolean {
    return this.#system.isComputed(missing);
  }

  /**
   * Permutes every known local state, channel and monitor state in advance, so that the packed form
   * of a state has enough bits for the results.
   */
  settle(): void {
    this.#exchanges.complete();
    this.#adoptLayout();
  }

  hashOf(words: Int32Array, offset: number): number {
    return this.#hash(this.#read(words, offset, 0));
  }

  /**
   * Writes each initial state to `sink`, with its interchangeable processes in canonical order.
   *
   * @throws FaultlineError `FL404` if interchangeable processes start differently.
   */
  initial(sink: Successors): void {
    const states = initialStates(this.#system);
    this.#exchanges.addChannels();
    const starts = new Set(states.map(slotKey));
    for (const slots of states) {
      const areStarts = this.#exchanges.ofNeighbors.every((exchange) =>
        starts.has(slotKey(exchange.of(slots))),
      );
      if (!areStarts) throw differentStart(this.#system.stateSlots, this.#exchanges, states);
    }
    const stored = states.map((slots) => this.arrange(slots));
    this.layout = this.#system.layout;
    for (const slots of stored) this.#write(sink, slots, this.#hash(slots), -1);
    sink.generated += states.length;
  }

  /**
   * Writes the successors of a state to `sink`. {@link represent} later puts the interchangeable
   * processes of each successor into canonical order.
   *
   * @throws FaultlineError `FL404` for a step that interchangeable processes don't take in the same
   *   way.
   */
  expand(words: Int32Array, offset: number, sink: Successors): void {
    const system = this.#system;
    const { count } = sink;
    const { computed } = system;
    let isValid = true;
    if (this.isTableNow) system.expand(words, offset, sink);
    else isValid = this.#expandRepacked(words, offset, sink);
    this.#exchanges.addChannels();
    if (system.computed !== this.#verified) {
      this.#charts.verify();
      this.#verified = system.computed;
    }
    // This expansion may have computed a new step that changes how the system packs states into
    // bits. If so, discard the successors, and switch the store to the new packing below. The store
    // may only switch during an expansion that computes a new step.
    isValid &&= system.computed === computed || this.isTableNow;
    // Put the processes of each successor into canonical order, but discard the results. This only
    // tests that the results fit into the bits of a stored state, which `represent` later relies
    // on.
    if (isValid && this.#arrangeAll(sink, count, false)) return;
    sink.count = count;
    this.#adoptLayout();
  }

  /**
   * Computes the successors of a stored state while the system packs states into words differently
   * than the store does. Returns whether all successors fit into the store's packing.
   */
  #expandRepacked(words: Int32Array, offset: number, sink: Successors): boolean {
    const steps = this.#steps;
    // Swapping processes may have produced new values, such as local states. Let the system adapt
    // to them first.
    this.#system.refresh();
    expandSlots(this.#system, slotsNow(this.#system, this.#read(words, offset, 0)), steps);
    const { layout } = this.#system;
    if (layout.slotCount !== this.layout.slotCount) return false;
    const next = new Int32Array(layout.slotCount);
    for (let item = 0; item < steps.count; item += 1) {
      layout.unpack(steps.words, item * layout.wordCount, next);
      if (!this.#fits(next)) return false;
      this.#write(sink, next, steps.hashes[item]!, steps.actions[item]!);
    }
    sink.generated += steps.generated;
    return true;
  }

  get bytes(): number {
    return this.#system.bytes;
  }

  /**
   * Whether the stored states have the same bit layout that the `System` now uses. If so, the
   * system's cached steps apply to them directly. Otherwise each state has to be converted first.
   */
  get isTableNow(): boolean {
    return this.layout === this.#system.layout;
  }

  #adoptLayout(): void {
    this.#system.refresh();
    this.layout = this.#system.layout;
  }

  /**
   * Puts the interchangeable processes of each successor into canonical order, from the index
   * `first` on.
   */
  represent(sink: Successors, first: number): void {
    if (!this.#arrangeAll(sink, first, true)) this.#adoptLayout();
  }

  /**
   * Computes the canonical order of processes for the successors from the index `first` on. Returns
   * whether all results fit into the packed form of a state.
   *
   * @param writes - Whether to replace the successors by the results.
   */
  #arrangeAll(sink: Successors, first: number, writes: boolean): boolean {
    const { layout } = this;
    const order = this.#order;
    for (let item = first; ; item += 1) {
      item = order.arrangeAll(sink, item, layout, writes);
      if (item === sink.count) return true;
      const slots = this.#read(sink.words, item * layout.wordCount, 0);
      order.arrange(slots);
      if (!this.#fits(slots)) return false;
      if (!writes) continue;
      layout.pack(slots, sink.words, item * layout.wordCount);
      sink.hashes[item] = this.#hash(slots);
    }
  }

  stutterNumbers(slots: Int32Array): readonly number[] {
    return this.#system.stutterNumbers(slotsNow(this.#system, slots));
  }

  roleOf(action: number): ReturnType<System['roleOf']> {
    return this.#system.roleOf(action);
  }

  /**
   * The representative of a state: a copy with its interchangeable processes in canonical order.
   *
   * @param taken - Receives the swaps of two processes that lead from the state to its
   *   representative.
   */
  arrange(slots: Int32Array, taken?: Exchange[]): Int32Array {
    this.#exchanges.addChannels();
    const found = slotsNow(this.#system, slots);
    this.#order.arrange(found, taken);
    this.#system.refresh();
    return found;
  }

  /**
   * Extends the check of a property to all permutations of the stored states and steps.
   *
   * @param name - The name of the property, for errors.
   * @param make - Compiles the check.
   */
  everywhere(name: string, make: () => Check): Check {
    const { queries } = this.#system.stateSlots;
    const first = queries.length;
    const check = make();
    const images = new ImageSearch({
      name,
      system: this.#system,
      exchanges: this.#exchanges,
      queries: queries.slice(first),
      test: check.finds,
    });
    const extended: Check =
      check.kind === 'step'
        ? {
            kind: check.kind,
            finds: (before, beforeOffset, after, afterOffset) =>
              images.isFound(
                this.#read(before, beforeOffset, 0),
                this.#read(after, afterOffset, 1),
              ),
          }
        : {
            kind: check.kind,
            finds: (words, offset) => images.isFound(this.#read(words, offset, 0)),
          };
    this.#images.set(extended, images);
    return extended;
  }

  /**
   * Makes the test of the spec's `constraint` for a stored state, which stands for all its
   * permutations. These must all give the same result.
   *
   * @throws FaultlineError `FL404`, from the test, if they don't.
   */
  constraint(make: () => StateTest): StateTest {
    const [isInside, isOutside] = [true, false].map((wanted) => {
      const makeCheck = (): Check => {
        const inside = make();
        return { kind: 'state', finds: (words, offset) => inside(words, offset) === wanted };
      };
      return this.everywhere('constraint', makeCheck).finds as StateTest;
    }) as [StateTest, StateTest];
    return (words, offset) => {
      if (!isInside(words, offset)) return false;
      if (!isOutside(words, offset)) return true;
      throw new FaultlineError(
        'FL404',
        'The constraint distinguishes between processes that are declared "symmetric".',
        'read all processes of the role with view.all("…"), instead of naming one; or check without symmetry.',
      );
    };
  }

  /**
   * The swaps of processes after which the last state or step of a path is one that `check` looks
   * for, such as a violation. `check` must come from {@link everywhere}.
   */
  #exchangesFor(check: Check, path: readonly Int32Array[]): readonly Exchange[] | undefined {
    const states = path.slice(check.kind === 'step' ? -2 : -1);
    return this.#images.get(check)?.find(states);
  }

  /**
   * Turns a path of stored states, each with its processes in canonical order, into a path that the
   * system can really take. The result is permuted so that it ends in the violation or witness that
   * was found.
   *
   * Cost: one expansion for each step.
   */
  realPath({ path, last, check }: FoundPath): readonly Int32Array[] {
    const system = this.#system;
    const way: Int32Array[] = [];
    const nextLike = (state: Int32Array) => {
      const wanted = this.arrange(state);
      const before = way.at(-1);
      const states =
        before === undefined
          ? initialStates(system)
          : successorsOf(system, before).map(({ slots }) => slots);
      return states.filter((slots) => sameSlots(this.arrange(slots), wanted));
    };
    for (const state of path) way.push(nextLike(state)[0]!);
    // Each stored state stands for all permutations of its processes, and any real path through
    // such permutations will do. But if a final step into `last` follows, the violation or witness
    // may depend on which step that is. So each step into a permutation of `last` is tried.
    const ways = last === undefined ? [way] : nextLike(last).map((end) => [...way, end]);
    const end = last ?? path.at(-1)!;
    for (const found of ways) {
      const exchanges =
        check === undefined
          ? this.#exchangesBetween(found.at(-1)!, end)
          : this.#exchangesFor(check, found);
      if (exchanges === undefined) continue;
      return found.map((slots) => this.#imageOf(slots, exchanges));
    }
    return [];
  }

  /**
   * The swaps of processes that turn the state `from` into `to`. The two states must be
   * permutations of each other.
   */
  #exchangesBetween(from: Int32Array, to: Int32Array): readonly Exchange[] {
    const there: Exchange[] = [];
    const back: Exchange[] = [];
    this.arrange(from, there);
    this.arrange(to, back);
    // `back` has the swaps of processes that put `to` into canonical order. Each swap undoes
    // itself, so the same swaps in reverse lead from the canonical order to `to`.
    return [...there, ...back.toReversed()];
  }

  /** The state after some swaps of two processes. */
  #imageOf(slots: Int32Array, exchanges: readonly Exchange[]): Int32Array {
    this.#exchanges.addChannels();
    return exchanges.reduce((state, exchange) => exchange.of(state), slots);
  }

  #write(sink: Successors, slots: Int32Array, hash: number, action: number): void {
    const { wordCount } = this.layout;
    sink.reserve(1, wordCount);
    this.layout.pack(slots, sink.words, sink.count * wordCount);
    sink.hashes[sink.count] = hash;
    sink.actions[sink.count] = action;
    sink.count += 1;
  }

  #hash(slots: Int32Array): number {
    const { zobrist, slotBase } = this.#system.stateSlots.tables;
    let hash = 0;
    for (let slot = 0; slot < slots.length; slot += 1) {
      hash ^= zobrist[slotBase[slot]! + slots[slot]!]!;
    }
    return hash;
  }

  #fits(slots: Int32Array): boolean {
    const { maskOf } = this.layout;
    for (let slot = 0; slot < slots.length; slot += 1)
      if (slots[slot]! > maskOf[slot]!) return false;
    return true;
  }

  /**
   * Unpacks a state into an array that later calls reuse. There is one array for the state before a
   * step (`side` 0), and one for the state after it.
   */
  #read(words: Int32Array, offset: number, side: 0 | 1): Int32Array {
    const { layout } = this;
    if (this.#slots[side].length !== layout.slotCount) {
      this.#slots[side] = new Int32Array(layout.slotCount);
    }
    layout.unpack(words, offset, this.#slots[side]);
    return this.#slots[side];
  }
}

/**
 * The work, in about microseconds for each process, to put one state into canonical order, and to
 * permute one cached step.
 */
const workPer = { state: 0.12, tableEntry: 3 };

/**
 * The work that symmetry reduction adds to a search, given how many states the search has generated
 * and how many steps the system has cached.
 */
export function workOfSymmetry({ stateSlots, computed }: System, generated: number): number {
  return stateSlots.processes.length * (generated * workPer.state + computed * workPer.tableEntry);
}
