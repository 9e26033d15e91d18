import { FaultlineError } from '../../errors.ts';
import type { Check, StateTest } from '../explore/checks.ts';
import { Successors, type Missing, sameSlots, slotsAt } from '../explore/transition-system.ts';
import type { CanonicalForm, FoundPath } from '../verdict/search-result.ts';
import type { Layout } from '../system/slot-tables.ts';
import type { System } from '../system/system.ts';
import { CanonicalOrder } from './canonical-order.ts';
import { ImageSearch } from './image-search.ts';
import { Interchangeability, notInterchangeable } from './interchangeable.ts';
import { packedState } from '../verdict/liveness.ts';
import { Exchanges, type Exchange } from './process-exchange.ts';
import { initialStates, slotKey, slotsNow, successorsOf } from '../verdict/trace.ts';

/** Makes the systems of a check with symmetry. Each remembers what the one before has found out about lists. */
export function symmetryReduction(): (system: System) => CanonicalForm {
  let last: Representatives | undefined;
  return (system) => (last = new Representatives(system, last?.queues));
}

/**
 * A system that merges states that differ only by a permutation of symmetric processes. A search stores one
 * representative of each class: see {@link CanonicalOrder}.
 *
 * The author declares that processes are interchangeable, and this is verified: see {@link Interchangeability}.
 * Properties may single out a process: see {@link ImageSearch}.
 *
 * Cost: a few table reads per generated state, process and slot.
 * Source: Ip & Dill, "Better Verification through Symmetry", 1996.
 */
class Representatives implements CanonicalForm {
  /**
   * The packing of the stored states. It is independent of the system's, which also changes for images that are never
   * stored.
   */
  layout: Layout;
  readonly #system: System;
  readonly #exchanges: Exchanges;
  readonly #order: CanonicalOrder;
  readonly #charts: Interchangeability;
  readonly #steps = new Successors();
  #recent = new RecentRepresentatives(0);
  readonly #images = new WeakMap<Check, ImageSearch>();
  /** How much the system had computed when steps were last compared. */
  #verified = -1;

  /**
   * @param queues - The lists in which the order of processes matters, as found by earlier searches.
   * @throws FaultlineError `FL404` if no processes are interchangeable, or if only some of them can be affected
   * by a fault.
   */
  constructor(system: System, queues?: ReadonlySet<string>) {
    const { stateSlots } = system;
    this.#system = system;
    this.#exchanges = new Exchanges(stateSlots, queues);
    this.#order = new CanonicalOrder(stateSlots, this.#exchanges);
    this.#charts = new Interchangeability(stateSlots, this.#exchanges);
    this.layout = system.layout;
  }

  /** The number of permutations, including the identity. */
  get permutationCount(): number {
    return this.#exchanges.permutationCount;
  }

  /** Whether lists were taken for sets although the order of processes matters in them: see {@link queues}. */
  get isMistaken(): boolean {
    return this.#charts.newQueues.size > 0;
  }

  /** The lists in which the order of processes matters, as far as they are known. */
  get queues(): ReadonlySet<string> {
    return new Set([...this.#exchanges.queues, ...this.#charts.newQueues]);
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

  /** Computes the images of all values. */
  settle(): void {
    this.#exchanges.complete();
    this.#system.refresh();
    this.layout = this.#system.layout;
  }

  hashOf(words: Int32Array, offset: number): number {
    return this.#hash(this.#unpack(words, offset));
  }

  /** @throws FaultlineError `FL404` if interchangeable processes start differently. */
  initial(sink: Successors): void {
    const states = initialStates(this.#system);
    const starts = new Set(states.map(slotKey));
    for (const slots of states) {
      const areStarts = this.#exchanges.ofNeighbors.every((exchange) =>
        starts.has(slotKey(exchange.of(slots))),
      );
      if (!areStarts) throw notInterchangeable('the protocol does not begin with them alike');
    }
    const stored = states.map((slots) => this.arrange(slots));
    this.layout = this.#system.layout;
    for (const slots of stored) this.#write(sink, slots, this.#hash(slots), -1);
    sink.generated += states.length;
  }

  /**
   * @throws FaultlineError `FL404` for a step that interchangeable processes don't take in the same way.
   */
  expand(words: Int32Array, offset: number, sink: Successors): void {
    const { count } = sink;
    const slots = this.#unpack(words, offset);
    const steps = this.#steps;
    let layout: Layout;
    do {
      // Images have added values to the tables that the system reads.
      this.#system.refresh();
      ({ layout } = this.#system);
      steps.clear();
      steps.generated = 0;
      this.#system.expand(packedState(this.#system, slots), 0, steps);
      this.#exchanges.addChannels();
    } while (layout !== this.#system.layout);
    if (this.#system.computed !== this.#verified) {
      this.#charts.verify();
      this.#verified = this.#system.computed;
    }
    const next = new Int32Array(layout.slotCount);
    for (let item = 0; item < steps.count; item += 1) {
      layout.unpack(steps.words, item * layout.wordCount, next);
      const hash = steps.hashes[item]!;
      if (!this.#fits(next) || !this.#fits(this.#representativeOf(next, hash))) {
        this.layout = this.#system.layout;
        sink.count = count;
        return;
      }
      this.#write(sink, next, hash, steps.actions[item]!);
    }
    sink.generated += steps.generated;
  }

  /** Replaces the successors from `first` on by their representatives. */
  represent(sink: Successors, first: number): void {
    const { layout } = this;
    const slots = new Int32Array(this.#system.layout.slotCount);
    for (let item = first; item < sink.count; item += 1) {
      const offset = item * layout.wordCount;
      layout.unpack(sink.words, offset, slots);
      const found = this.#representativeOf(slots, sink.hashes[item]!);
      layout.pack(found, sink.words, offset);
      sink.hashes[item] = this.#hash(found);
    }
  }

  stutterNumbers(slots: Int32Array): readonly number[] {
    return this.#system.stutterNumbers(slotsNow(this.#system, slots));
  }

  roleOf(action: number): ReturnType<System['roleOf']> {
    return this.#system.roleOf(action);
  }

  /**
   * The representative of a state.
   *
   * @param taken - Receives the exchanges that lead to it.
   */
  arrange(slots: Int32Array, taken?: Exchange[]): Int32Array {
    this.#exchanges.addChannels();
    const found = slotsNow(this.#system, slots);
    this.#order.arrange(found, taken);
    this.#system.refresh();
    return found;
  }

  /**
   * Extends a check to all states and steps that the stored ones represent.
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
              images.isFound(this.#unpack(before, beforeOffset), this.#unpack(after, afterOffset)),
          }
        : {
            kind: check.kind,
            finds: (words, offset) => images.isFound(this.#unpack(words, offset)),
          };
    this.#images.set(extended, images);
    return extended;
  }

  /**
   * Extends a constraint to classes of states.
   *
   * @throws FaultlineError `FL404` for a class that is only partly inside.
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
        'The constraint treats processes differently that are declared "symmetric".',
        'let it ask about all of them, view.all("…"), instead of one by its name; or check without symmetry.',
      );
    };
  }

  /** The exchanges that lead from a path to one that a check from {@link everywhere} finds. */
  #exchangesFor(check: Check, path: readonly Int32Array[]): readonly Exchange[] | undefined {
    const states = path.slice(check.kind === 'step' ? -2 : -1);
    return this.#images.get(check)?.find(states);
  }

  /** Cost: one expansion for each step. */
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
    // Any path to a stored state will do. The finding after it may need a specific step.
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

  /** The exchanges that lead from a state to another one of the same class. */
  #exchangesBetween(from: Int32Array, to: Int32Array): readonly Exchange[] {
    const [there, back]: [Exchange[], Exchange[]] = [[], []];
    this.arrange(from, there);
    this.arrange(to, back);
    // An exchange undoes itself.
    return [...there, ...back.toReversed()];
  }

  /** The state after some exchanges. */
  #imageOf(slots: Int32Array, exchanges: readonly Exchange[]): Int32Array {
    this.#exchanges.addChannels();
    return exchanges.reduce((state, exchange) => exchange.of(state), slots);
  }

  /** The representative of a state, in an array that the next call reuses. */
  #representativeOf(slots: Int32Array, hash: number): Int32Array {
    const { slotCount } = this.#system.layout;
    if (this.#recent.slotCount !== slotCount) this.#recent = new RecentRepresentatives(slotCount);
    const recent = this.#recent;
    if (!recent.has(slots, hash)) {
      recent.found.set(slots);
      this.#order.arrange(recent.found);
      recent.add(slots, hash);
    }
    return recent.found;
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
    const { layout } = this;
    for (let slot = 0; slot < slots.length; slot += 1) {
      const value = slots[slot]!;
      if (slot < layout.slotCount ? !layout.fits(slot, value) : value !== 0) return false;
    }
    return true;
  }

  #unpack(words: Int32Array, offset: number): Int32Array {
    return slotsAt(this.layout, words, offset);
  }
}

/** The number of representatives to cache, minus one. */
const recentMask = 2 ** 14 - 1;

/**
 * A cache of representatives, with one entry for each value of the hash's low bits. Most successors were also
 * successors of a nearby state in the queue.
 */
class RecentRepresentatives {
  readonly slotCount: number;
  /** The representative that `has` found. */
  readonly found: Int32Array;
  readonly #states: Int32Array;
  readonly #representatives: Int32Array;

  constructor(slotCount: number) {
    this.slotCount = slotCount;
    this.found = new Int32Array(slotCount);
    this.#states = new Int32Array(slotCount * (recentMask + 1)).fill(-1);
    this.#representatives = new Int32Array(this.#states.length);
  }

  has(slots: Int32Array, hash: number): boolean {
    const start = (hash & recentMask) * this.slotCount;
    for (let slot = 0; slot < this.slotCount; slot += 1) {
      if (this.#states[start + slot] !== slots[slot]) return false;
    }
    for (let slot = 0; slot < this.slotCount; slot += 1) {
      this.found[slot] = this.#representatives[start + slot]!;
    }
    return true;
  }

  /** Adds a state with the representative in `found`. */
  add(slots: Int32Array, hash: number): void {
    const start = (hash & recentMask) * this.slotCount;
    this.#states.set(slots, start);
    this.#representatives.set(this.found, start);
  }
}
