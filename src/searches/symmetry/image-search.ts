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
 * The most permutations that are allowed if a property reads the names of processes: 6!, for six processes. Every
 * permutation of every state is tested then.
 */
const permutationsMax = 720;

/**
 * Searches all images of a state or a step, which are its copies with permuted processes, for one in which a test is
 * true.
 *
 * A test only knows the answers to its questions. So it is enough to try every order of different answers: when a
 * property asks whether processes have committed, two processes that have are alike. Once tried, the same answers in
 * another state are not tried again.
 *
 * Answers that contain names of interchangeable processes depend on the whole permutation. Then only processes whose
 * exchange changes nothing are alike.
 *
 * Cost: one lookup per state. One test for each order of different answers, as in a search without symmetry.
 */
export class ImageSearch {
  readonly #name: string;
  readonly #system: System;
  readonly #exchanges: Exchanges;
  readonly #queries: readonly Query[];
  readonly #test: ImageTest;
  /**
   * The indices of the interchangeable processes, group by group. For each, `#ends` has the position at which its group
   * ends.
   */
  readonly #members: readonly number[];
  readonly #ends: readonly number[];
  readonly #groupOf: ReadonlyMap<number, number>;
  readonly #isMember: readonly boolean[];
  readonly #names: readonly string[];
  #questions: readonly (readonly [key: string, question: SlotQuestion])[] = [];
  /** The number of slots that states had when the cached results were computed. More slots invalidate them. */
  #slotCount = 0;
  #readsNames = false;
  /**
   * For each slot and value, its type plus one, or 0 if not computed yet. Values have the same type if they give the
   * same answers to all questions.
   */
  #types: Int32Array<ArrayBuffer>[] = [];
  readonly #numbers = new Map<string, number>();
  /** The cached results of {@link isFound}, by the key from `#keyOf`, which ignores the order of the processes. */
  readonly #known = new Map<string | number, boolean>();
  /** The base in which `#keyOf` combines types into one number. It is greater than every type. */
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
    /** The queries of the property's functions. They record the questions that `test` asks about a state. */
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
   * @throws FaultlineError `FL404` if the test reads the names of processes, and these have too many permutations.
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

  /** The exchanges that lead to an image for which the test is true. Undefined if there is none. */
  find(states: readonly Int32Array[]): readonly Exchange[] | undefined {
    for (;;) {
      this.#learnQuestions();
      this.#exchanges.addChannels();
      const all = states.map((slots) => slotsNow(this.#system, slots));
      // `#keyOf` is called for its side effect: it notices if any answer contains the name of a process.
      this.#keyOf(all[0]!, all[1]);
      const found = this.#findFrom(all, 0, []);
      // New questions can distinguish values that were equivalent until now.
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
   * Clears the caches if the property has asked new questions or the state has new slots, and returns whether it did. A
   * property that reads all messages will ask about the new slots.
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
   * A cache key for the answers that a state or a step gives, ignoring the order of interchangeable processes. It is a
   * number if that fits, and undefined if the answers contain names.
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
    // A state that was stored before a channel was added lacks its slot. The value 0 means that the channel is empty.
    const type = this.#typeOf(slot, before[slot] ?? 0);
    return after === undefined ? type : type * this.#radix + this.#typeOf(slot, after[slot] ?? 0);
  }

  /**
   * The type of a slot's value: a number that is equal for values with equal answers to all questions. For an
   * interchangeable process, this covers the answers that it would give in the place of each member of its group.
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
   * Whether a question or its answer may contain the name of an interchangeable process. An answer that is a string
   * lists messages, which have a sender and a receiver.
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
