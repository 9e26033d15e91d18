import {
  CLASS_SHIFT,
  CLASSES,
  INSIDE,
  MASK,
  READING_BYTES,
  READINGS,
  RESULTS,
  RESULTS_MASK,
  SECOND_BYTES,
  SHIFT,
} from './kernel/fields.ts';
import type { KernelMemory } from './kernel/memory.ts';
import { absent, PairMap } from './pair-map.ts';
import type { StateLayout, TransitionSystem } from './transition-system.ts';

/**
 * For each value of a slot, the number of one of its parts, such as the local state without the
 * inbox.
 *
 * Large slots have many values with few different parts. All reads of the same part share this
 * table.
 */
export interface ValueParts {
  /** Replaced when the slot gets more values. */
  readonly table: Int32Array;
}

/** Everything that a test reads from one slot of the state. */
export interface SlotReading {
  /**
   * Which state is read: 0 for the only state or the state before a step, 1 for the state after it.
   */
  readonly side: 0 | 1;
  readonly slot: number;
  /** Maps each slot value to the part that the test reads. Default: the whole value. */
  readonly parts: ValueParts | undefined;
  /** For a slot value, everything that the test reads from it, as text. */
  readonly answersFor: (value: number) => string;
}

/**
 * What a test has read from states so far. It has the same result for all states that agree in
 * these places.
 */
export interface Questions {
  /** The number of distinct reads so far. It only grows. */
  readonly questionCount: number;
  readonly readings: readonly SlotReading[];
}

type TestedWords = readonly [
  before: Int32Array,
  beforeOffset: number,
  after: Int32Array,
  afterOffset: number,
];

/** What a test table needs of a system. */
type TestedSystem = Pick<TransitionSystem, 'memory' | 'layout' | 'valueCount'>;

/**
 * The number of tests to run before caching results. By then, the tests have usually shown most of
 * what they read.
 */
const defaultTestsMin = 2000;
/**
 * The maximum number of cached results. With more, the tests read nearly the whole state, and a
 * cache doesn't help.
 */
const resultsMax = 2 ** 18;
/** After this many cache misses, the cache is closed unless it saves at least half of the tests. */
const trialCount = 2 ** 15;
/** The maximum number of bits in each of the two integers that form a cache key. */
const codeBitsMax = 30;

/**
 * Caches the combined result of all of a search's tests of states, or of steps. The kernel reads
 * the cache, so the tests themselves run on few states.
 *
 * Slot values that no test distinguishes form a class. The classes of a state's slots are packed
 * into two integers, called codes, which are the cache key. For a step, there is one code for each
 * of its two states.
 *
 * Cost: two reads for each slot, and about one for the result.
 */
export class TestTable {
  readonly #system: TestedSystem;
  readonly #kind: 'state' | 'step';
  readonly #tests: readonly Questions[];
  readonly #fields: Int32Array;
  readonly #results: PairMap;
  #columns: readonly Column[] = [];
  #codes: readonly [Code, Code] | undefined;
  #layout: StateLayout | undefined;
  #questionCount = 0;
  #buildCount = 0;
  #keptCount = 0;
  readonly #testsMin: number;
  /** The number of tests that must still run before results are cached. */
  #wait: number;

  /**
   * @param kind - Whether the tests are about states or steps. Their reads don't show this, because
   * a test of steps may not read the second state until late in the search.
   */
  constructor(
    system: TestedSystem,
    kind: 'state' | 'step',
    tests: readonly Questions[],
    testsMin: number = defaultTestsMin,
  ) {
    this.#testsMin = this.#wait = testsMin;
    this.#system = system;
    this.#kind = kind;
    this.#tests = tests;
    this.#results = new PairMap(system.memory);
    this.#fields = system.memory.allocate(16);
  }

  /**
   * Where the kernel finds the results, or 0 if there are none. Read this before each call of the
   * kernel.
   */
  get address(): number {
    this.#update();
    return this.#codes === undefined ? 0 : this.#system.memory.addressOf(this.#fields);
  }

  /**
   * Caches the result for a state or a step, after the tests have run on it.
   *
   * @param result - `INSIDE`, `QUIET` or `OUTSIDE`: see `kernel/fields.ts`. It doesn't replace a
   * greater cached value.
   * @param states - The words and offsets of the states before and after the step. For a single
   * state, pass it twice.
   */
  keep(result: number, ...states: TestedWords): void {
    this.#wait -= 1;
    if (result !== INSIDE) this.#keptCount += 1;
    if (this.#wait >= 0) return;
    const questionCount = this.#tests.reduce((sum, test) => sum + test.questionCount, 0);
    if (this.#columns.length === 0) this.#build(questionCount);
    else if (questionCount !== this.#questionCount) {
      // The tests have read something new, and may soon read more. Wait longer after each rebuild,
      // so that tests that keep reading new things don't cause ever more work.
      this.#wait = (this.#testsMin * this.#buildCount) / 2;
      this.#clear();
      return;
    }
    this.#update();
    if (this.#codes === undefined) return;
    const [before, beforeOffset, after, afterOffset] = states;
    const one = this.#codes[0].of(before, beforeOffset);
    const other = this.#codes[1].of(after, afterOffset);
    if (this.#results.get(one, other) >= result) {
      // Don't count this as a cache miss. When workers leave a state to the main thread, all its
      // successors are tested, cached or not.
      if (result !== INSIDE) this.#keptCount -= 1;
      return;
    }
    this.#results.set(one, other, result);
    if (this.#results.size > resultsMax) this.close();
    else this.#pointToResults();
  }

  /** Stops caching if the tests had to run for most of the `stateCount` states or steps anyway. */
  closeIfUseless(stateCount: number): void {
    if (this.#keptCount > trialCount && 2 * this.#keptCount > stateCount && this.#wait !== Infinity)
      this.close();
  }

  /** Frees the cache's memory, and stops caching for good. */
  close(): void {
    this.#clear();
    this.#wait = Infinity;
  }

  #clear(): void {
    for (const column of this.#columns) column.free();
    for (const code of this.#codes ?? []) code.free();
    this.#columns = [];
    this.#codes = undefined;
    this.#results.clear();
  }

  #build(questionCount: number): void {
    this.#questionCount = questionCount;
    this.#buildCount += 1;
    const readings = new Map<string, SlotReading[]>();
    for (const reading of this.#tests.flatMap((test) => test.readings)) {
      const name = `${reading.side} ${reading.slot}`;
      readings.set(name, [...(readings.get(name) ?? []), reading]);
    }
    this.#columns = [...readings.values()].map((list) => new Column(this.#system, list));
    this.#layout = undefined;
  }

  /** Adapts to new slot values and layouts. */
  #update(): void {
    if (this.#columns.length === 0) return;
    const { layout } = this.#system;
    // Clear the cache if a slot was added, because a test that reads all slots now reads more.
    if (this.#layout !== undefined && this.#layout.slotCount !== layout.slotCount) {
      this.#clear();
      return;
    }
    let isWider = false;
    let isMoved = layout !== this.#layout;
    // Keep this loop cheap: it runs for each batch of states, and for each state whose steps have
    // to be computed.
    for (const column of this.#columns) {
      const change = column.update();
      isWider ||= change === 'wider';
      isMoved ||= change === 'moved';
    }
    if (this.#codes === undefined || isWider) this.#assignCodes();
    else if (isMoved) {
      for (const code of this.#codes) code.place(layout);
    }
    this.#layout = layout;
  }

  /**
   * Distributes the slots among the two integers of the cache key. This discards all cached
   * results, because their keys change.
   */
  #assignCodes(): void {
    for (const code of this.#codes ?? []) code.free();
    this.#results.clear();
    const { memory, layout } = this.#system;
    const codes = [new Code(memory), new Code(memory)] as const;
    const isStep = this.#kind === 'step';
    for (const column of this.#columns) {
      const [first, second] = codes;
      const code = isStep ? codes[column.side] : first.hasRoomFor(column) ? first : second;
      if (!code.hasRoomFor(column)) {
        this.#codes = codes;
        this.close();
        return;
      }
      code.add(column);
    }
    this.#codes = codes;
    for (const code of codes) code.place(layout);
    const [first, second] = codes;
    const address = memory.addressOf(this.#fields);
    this.#fields[0] = first.bytes;
    this.#fields[SECOND_BYTES / 4] = second.bytes;
    memory.point(address + READINGS, first.readings, second.readings);
    this.#pointToResults();
  }

  #pointToResults(): void {
    const { memory } = this.#system;
    const { entries } = this.#results;
    memory.point(memory.addressOf(this.#fields) + RESULTS, entries);
    this.#fields[RESULTS_MASK / 4] = entries.length / 3 - 1;
  }
}

/**
 * Divides the values of one slot into classes. Values that no test distinguishes are in the same
 * class.
 */
class Column {
  readonly side: 0 | 1;
  readonly slot: number;
  /** The class of each value. */
  classes: Int32Array;
  /** The number of bits for a class. */
  bits = 1;
  readonly #system: TestedSystem;
  readonly #readings: readonly SlotReading[];
  /**
   * For each `SlotReading` and each slot value or part, a number that identifies what the test
   * reads there.
   */
  readonly #answers: readonly number[][];
  readonly #texts: readonly Map<string, number>[];
  /**
   * Combines the readings one at a time: maps the number for the earlier readings and the number
   * for the next reading to a new number.
   */
  readonly #combined: readonly PairMap[];
  /** The number of classes. */
  #count = 0;
  #valueCount = 0;

  constructor(system: TestedSystem, readings: readonly SlotReading[]) {
    const [{ side, slot }] = readings as readonly [SlotReading];
    this.side = side;
    this.slot = slot;
    this.#system = system;
    this.#readings = readings;
    this.#answers = readings.map(() => []);
    this.#texts = readings.map(() => new Map());
    this.#combined = readings.slice(1).map(() => new PairMap());
    this.classes = system.memory.allocate(0);
  }

  /**
   * Finds the classes of the slot's new values. Returns `moved` if the array was reallocated, and
   * `wider` if the classes need more bits.
   */
  update(): 'same' | 'moved' | 'wider' {
    const count = this.#system.valueCount!(this.slot);
    if (count === this.#valueCount) return 'same';
    const isMoved = count > this.classes.length;
    if (isMoved) {
      const longer = this.#system.memory.allocate(2 * count, false);
      longer.set(this.classes);
      this.free();
      this.classes = longer;
    }
    for (let value = this.#valueCount; value < count; value += 1) {
      this.classes[value] = this.#classOf(value);
    }
    this.#valueCount = count;
    if (this.#count <= 2 ** this.bits) return isMoved ? 'moved' : 'same';
    // Use one more bit than needed, to leave room for new classes.
    this.bits = 33 - Math.clz32(this.#count - 1);
    return 'wider';
  }

  free(): void {
    this.#system.memory.free(this.classes);
  }

  #classOf(value: number): number {
    let known = this.#answer(0, value);
    for (let at = 0; at < this.#combined.length; at += 1) {
      const combined = this.#combined[at]!;
      const answer = this.#answer(at + 1, value);
      const number = combined.get(known, answer);
      if (number === absent) combined.set(known, answer, combined.size);
      known = number === absent ? combined.size - 1 : number;
    }
    this.#count = Math.max(this.#count, known + 1);
    return known;
  }

  /** A number that identifies what the reading at index `at` reads from a slot value. */
  #answer(at: number, value: number): number {
    const { parts, answersFor } = this.#readings[at]!;
    const answers = this.#answers[at]!;
    const part = parts === undefined ? value : parts.table[value]!;
    const known = answers[part];
    if (known !== undefined) return known;
    const texts = this.#texts[at]!;
    const text = answersFor(value);
    const answer = texts.get(text) ?? texts.size;
    texts.set(text, answer);
    return (answers[part] = answer);
  }
}

/** One integer of a cache key, which packs the classes of several slots. */
class Code {
  readonly #memory: KernelMemory;
  readonly #columns: Column[] = [];
  #bits = 0;
  /** The description of these slots in the kernel's memory. */
  readings: Int32Array;

  constructor(memory: KernelMemory) {
    this.#memory = memory;
    this.readings = memory.allocate(0);
  }

  get bytes(): number {
    return READING_BYTES * this.#columns.length;
  }

  hasRoomFor({ bits }: Column): boolean {
    return this.#bits + bits <= codeBitsMax;
  }

  add(column: Column): void {
    this.#columns.push(column);
    this.#bits += column.bits;
    this.free();
    this.readings = this.#memory.allocate(this.bytes / 4);
  }

  /** Tells the kernel where the slots and their classes are. */
  place({ wordOf, shiftOf, maskOf }: StateLayout): void {
    let shift = 0;
    for (const [at, { slot, classes, bits }] of this.#columns.entries()) {
      const start = (at * READING_BYTES) / 4;
      this.readings[start] = 4 * wordOf[slot]!;
      this.readings[start + SHIFT / 4] = shiftOf[slot]!;
      this.readings[start + MASK / 4] = maskOf[slot]!;
      this.readings[start + CLASSES / 4] = this.#memory.pointerTo(classes);
      this.readings[start + CLASS_SHIFT / 4] = shift;
      shift += bits;
    }
  }

  of(words: Int32Array, offset: number): number {
    let code = 0;
    const { readings } = this;
    for (const [at, { classes }] of this.#columns.entries()) {
      const start = (at * READING_BYTES) / 4;
      const word = words[offset + readings[start]! / 4]!;
      const value = (word >>> readings[start + SHIFT / 4]!) & readings[start + MASK / 4]!;
      code |= classes[value]! << readings[start + CLASS_SHIFT / 4]!;
    }
    return code;
  }

  free(): void {
    this.#memory.free(this.readings);
  }
}
