import { FaultlineError } from '../../base/errors.ts';
import { longer } from '../../engine/explore/transition-system.ts';
import type { SlotQuestion } from '../../engine/system/decision-tree.ts';
import type { Query } from '../../engine/system/state-slots.ts';
import type { System } from '../../engine/system/system.ts';
import type { Exchange, Exchanges } from './process-exchange.ts';
import { packedState, slotsNow } from '../../engine/system/steps.ts';

/** A test of a state, or of a step between two states. */
export type ImageTest = (
  before: Int32Array,
  beforeOffset: number,
  after: Int32Array,
  afterOffset: number,
) => boolean;

/**
 * The most permutations that are allowed if a property reads the names of processes: 6!, for six
 * processes. Every permutation of every state is tested then.
 */
const permutationsMax = 720;

/**
 * Searches all permutations of the processes in a state or a step for one in which a test, such as
 * a property, is true.
 *
 * The test only learns about a state by asking questions, such as "has this process committed?".
 * Two processes that give the same answers are alike, so only the orders of different answers are
 * tried. The result is cached for other states with the same answers.
 *
 * Answers that contain names of interchangeable processes depend on the whole permutation. Then two
 * processes are only alike if swapping them changes nothing.
 *
 * Cost: one lookup per state. One test for each order of different answers, as in a search without
 * symmetry.
 */
export class ImageSearch {
  readonly #name: string;
  readonly #system: System;
  readonly #exchanges: Exchanges;
  readonly #queries: readonly Query[];
  readonly #test: ImageTest;
  /**
   * The indices of the interchangeable processes, group by group. For each, `#ends` has the
   * position at which its group ends.
   */
  readonly #members: readonly number[];
  readonly #ends: readonly number[];
  readonly #groupOf: ReadonlyMap<number, number>;
  readonly #isMember: readonly boolean[];
  readonly #names: readonly string[];
  #questions: readonly (readonly [key: string, question: SlotQuestion])[] = [];
  /**
   * How many parts, such as processes and channels, a state had when the cached results were
   * computed. A new part invalidates these results.
   */
  #slotCount = 0;
  #readsNames = false;
  /**
   * For each slot of a state (such as a process or a channel) and each of its values, a class
   * number plus one, or 0 if not computed yet. Values are in the same class if they agree on
   * everything that the property has read so far.
   */
  #types: Int32Array<ArrayBuffer>[] = [];
  readonly #numbers = new Map<string, number>();
  /**
   * The cached results of {@link isFound}, by the key from `#keyOf`, which ignores the order of the
   * processes.
   */
  readonly #known = new Map<string | number, boolean>();
  /**
   * `#keyOf` combines one number for each part of a state into a cache key, like digits. This is
   * the base, which is greater than each of these numbers.
   */
  #radix = 4;
  readonly #sorted: number[] = [];

  constructor({
    name,
    system,
    exchanges,
    queries,
    test,
  }: {
    /** The name of the property, for errors. */
    readonly name: string;
    readonly system: System;
    readonly exchanges: Exchanges;
    /**
     * The property's functions. Each keeps a list of what `test` has read from states, such as
     * whether a process has committed.
     */
    readonly queries: readonly Query[];
    readonly test: ImageTest;
  }) {
    const { groups } = exchanges;
    this.#name = name;
    this.#system = system;
    this.#exchanges = exchanges;
    this.#queries = queries;
    this.#test = test;
    this.#members = groups.flat();
    this.#groupOf = new Map(groups.flatMap((group, at) => group.map((member) => [member, at])));
    this.#ends = groups.flatMap((group, at) =>
      group.map(() => groups.slice(0, at + 1).flat().length),
    );
    this.#isMember = system.stateSlots.processes.map((_, index) => this.#groupOf.has(index));
    this.#names = this.#members.map((index) => system.stateSlots.processes[index]!.declaration.id);
  }

  /**
   * Whether the test is true for some permutation of a state, or of a step if `after` is given.
   *
   * @throws FaultlineError `FL404` if the test reads the names of processes, and these have too
   *   many permutations.
   */
  isFound(before: Int32Array, after?: Int32Array): boolean {
    this.#learnQuestions();
    const key = this.#keyOf(before, after);
    const known = key === undefined ? undefined : this.#known.get(key);
    if (known !== undefined) return known;
    const isFound = this.find(after === undefined ? [before] : [before, after]) !== undefined;
    const answers = this.#keyOf(before, after);
    if (answers !== undefined) this.#known.set(answers, isFound);
    return isFound;
  }

  /**
   * The swaps of processes after which the test is true for a state, or for the two states of a
   * step. Undefined if no permutation makes the test true.
   */
  find(states: readonly Int32Array[]): readonly Exchange[] | undefined {
    for (;;) {
      this.#learnQuestions();
      this.#exchanges.addChannels();
      const all = states.map((slots) => slotsNow(this.#system, slots));
      // `#keyOf` is called for its side effect: it notices if any data that the property reads
      // contains the name of a process.
      this.#keyOf(all[0]!, all[1]);
      const found = this.#findFrom(all, 0, []);
      // If the property has read something new, processes that seemed alike may now differ, so the
      // search is repeated.
      if (found !== undefined || !this.#learnQuestions()) return found;
    }
  }

  #findFrom(
    states: readonly Int32Array[],
    place: number,
    exchanges: readonly Exchange[],
  ): readonly Exchange[] | undefined {
    if (place === this.#members.length) return this.#isTrue(states) ? exchanges : undefined;
    const here = this.#members[place]!;
    const tried: number[] = [];
    for (const other of this.#members.slice(place, this.#ends[place])) {
      if (tried.some((one) => this.#areAlike(states, one, other))) continue;
      tried.push(other);
      const exchange = other === here ? undefined : this.#exchanges.between(here, other);
      const found =
        exchange === undefined
          ? this.#findFrom(states, place + 1, exchanges)
          : this.#findFrom(
              states.map((slots) => exchange.of(slots)),
              place + 1,
              [...exchanges, exchange],
            );
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #isTrue(states: readonly Int32Array[]): boolean {
    this.#system.refresh();
    const [before, after = before] = states.map((slots) => packedState(this.#system, slots));
    return this.#test(before!, 0, after!, 0);
  }

  #areAlike(states: readonly Int32Array[], one: number, other: number): boolean {
    if (this.#readsNames) {
      const exchange = this.#exchanges.between(one, other);
      return states.every((slots) => exchange.keeps(slots));
    }
    return states.every(
      (slots) => this.#typeOf(one, slots[one]!) === this.#typeOf(other, slots[other]!),
    );
  }

  /**
   * Clears the caches if the property has read something new from a state, or if states have gained
   * a part, such as a channel. (A property that reads all messages will read the new channel, too.)
   * Returns whether the caches were cleared.
   */
  #learnQuestions(): boolean {
    let count = 0;
    for (const { asked } of this.#queries) count += asked.size;
    const { slotCount } = this.#system.layout;
    if (count === this.#questions.length && slotCount === this.#slotCount) return false;
    this.#slotCount = slotCount;
    this.#questions = this.#queries.flatMap(({ asked }) => [...asked]);
    this.#types = Array.from({ length: slotCount }, () => new Int32Array(0));
    this.#numbers.clear();
    this.#known.clear();
    return true;
  }

  /**
   * A cache key for all that the property reads from a state or a step, ignoring the order of
   * interchangeable processes. The key is a number if that fits, and undefined if the property
   * reads the names of such processes.
   */
  #keyOf(before: Int32Array, after: Int32Array | undefined): string | number | undefined {
    if (this.#readsNames) return undefined;
    const types = this.#sorted;
    let count = 0;
    for (const group of this.#exchanges.groups) {
      const start = count;
      for (const member of group) {
        const type = this.#typeAt(member, before, after);
        let at = count;
        for (; at > start && types[at - 1]! > type; at -= 1) types[at] = types[at - 1]!;
        types[at] = type;
        count += 1;
      }
    }
    for (let slot = 0; slot < this.#slotCount; slot += 1) {
      if (this.#isMember[slot] === true) continue;
      types[count] = this.#typeAt(slot, before, after);
      count += 1;
    }
    if (this.#readsNames) return undefined;
    const radix = after === undefined ? this.#radix : this.#radix * this.#radix;
    if (radix ** count > Number.MAX_SAFE_INTEGER) return types.slice(0, count).join();
    let key = 0;
    for (let at = 0; at < count; at += 1) key = key * radix + types[at]!;
    return key;
  }

  #typeAt(slot: number, before: Int32Array, after: Int32Array | undefined): number {
    // A state that was stored before a channel was added has no entry for that channel. The value 0
    // means that the channel is empty.
    const type = this.#typeOf(slot, before[slot] ?? 0);
    return after === undefined ? type : type * this.#radix + this.#typeOf(slot, after[slot] ?? 0);
  }

  /**
   * Classifies the value of a slot of a state (such as a process or a channel): the result is equal
   * for values that agree on everything that the property has read so far. For an interchangeable
   * process, this includes what the property would read if the process took the place of any other
   * in its group.
   */
  #typeOf(slot: number, value: number): number {
    const types = this.#types[slot]!;
    const known = value < types.length ? types[value]! : 0;
    if (known !== 0) return known - 1;
    const type = this.#computeType(slot, value);
    const withRoom = value < types.length ? types : longer(types, value + 1);
    withRoom[value] = type + 1;
    this.#types[slot] = withRoom;
    return type;
  }

  #computeType(slot: number, value: number): number {
    const group = this.#groupOf.get(slot);
    let text = '';
    for (const [key, { slot: asked, answerFor }] of this.#questions) {
      const isAsked = group === undefined ? asked === slot : this.#groupOf.get(asked) === group;
      if (!isAsked) continue;
      const there =
        asked === slot ? value : this.#exchanges.between(slot, asked).value(slot, value);
      const answer = answerFor(there);
      if (this.#hasNames(key, answer)) this.#noteNames();
      text += `${answer}\n`;
    }
    const number = this.#numbers.get(text) ?? this.#numbers.size;
    this.#numbers.set(text, number);
    if (number >= this.#radix) {
      this.#radix *= 2;
      this.#known.clear();
    }
    return number;
  }

  /**
   * Whether something that a property reads from a state (`key`), or the result (`answer`), may
   * contain the name of an interchangeable process. A result that is a string lists messages, which
   * have a sender and a receiver.
   */
  #hasNames(key: string, answer: string | number): boolean {
    if (typeof answer === 'string') return answer !== '';
    const hasName = (text: string) => this.#names.some((id) => text.includes(id));
    return hasName(key) || this.#system.stateSlots.propertyValues.hasText(answer, hasName);
  }

  #noteNames(): void {
    this.#readsNames = true;
    const count = this.#exchanges.permutationCount;
    if (count <= permutationsMax) return;
    throw new FaultlineError(
      'FL404',
      `The property "${this.#name}" reads names or messages of interchangeable processes. These processes have ${count} permutations, more than the maximum of ${permutationsMax}.`,
      'check with fewer processes, or without symmetry.',
    );
  }
}
