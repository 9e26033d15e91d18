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
 * Large slots have many values with few different parts. All questions about a part share this
 * table.
 */
export interface ValueParts {
  /** Replaced when the slot gets more values. */
  readonly table: Int32Array;
}

/** A slot that a test reads, with everything that it has asked about it. */
export interface SlotReading {
  /** The state that contains it: 0 (before, or the only state) or 1 (after). */
  readonly side: 0 | 1;
  readonly slot: number;
  /** The parts of the values that decide the answers. Default: the whole values. */
  readonly parts: ValueParts | undefined;
  /** The answers to all questions for a value, as text. */
  readonly answersFor: (value: number) => string;
}

/** What a test has asked so far. For states with the same answers, it has the same result. */
export interface Questions {
  /** It grows with each new question. */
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

/** The number of tests before results are stored. Most questions come first. */
const defaultTestsMin = 2000;
/** Beyond this many results, tests read nearly everything, and a table doesn't help. */
const resultsMax = 2 ** 18;
/** After this many tests, a table has to show that it saves some. */
const trialCount = 2 ** 15;
/** The maximum number of bits in a code. */
const codeBitsMax = 30;

/**
 * The results of all tests of a search for states, or for steps. The kernel reads them, so that few states need the tests
 * themselves.
 *
 * Slot values with the same answers to all questions form a class. The classes of a state are joined to two codes, which have
 * one result for all tests. For a step, there is one code for each state.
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
  /** The number of tests to wait for. */
  #wait: number;

  /** @param kind - What the tests are about. Their questions don't tell: a test of steps may ask about the second state late. */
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

  /** Where the kernel finds the results, or 0 if there are none. Read this before each call of the kernel. */
  get address(): number {
    this.#update();
    return this.#codes === undefined ? 0 : this.#system.memory.addressOf(this.#fields);
  }

  /**
   * Stores the result for a state or a step, after the tests have been run on it.
   *
   * @param result - `INSIDE`, `QUIET` or `OUTSIDE`, see the kernel. A greater one that is known is kept.
   * @param states - The words of the state before and after, and where they start. For a state, it is the same twice.
   */
  keep(result: number, ...states: TestedWords): void {
    this.#wait -= 1;
    if (result !== INSIDE) this.#keptCount += 1;
    if (this.#wait >= 0) return;
    const questionCount = this.#tests.reduce((sum, test) => sum + test.questionCount, 0);
    if (this.#columns.length === 0) this.#build(questionCount);
    else if (questionCount !== this.#questionCount) {
      // More questions may follow soon. Tests that never stop asking new ones must not cost more and more.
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
      // The table had the result. A state that threads leave to the search has all its successors tested.
      if (result !== INSIDE) this.#keptCount -= 1;
      return;
    }
    this.#results.set(one, other, result);
    if (this.#results.size > resultsMax) this.close();
    else this.#pointToResults();
  }

  /** Closes the table if most of this many states or steps have needed the tests all the same. */
  closeIfUseless(stateCount: number): void {
    if (this.#keptCount > trialCount && 2 * this.#keptCount > stateCount && this.#wait !== Infinity)
      this.close();
  }

  /** Frees the memory. Nothing is stored any more. */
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
    // A question about all slots covers more once there is another one.
    if (this.#layout !== undefined && this.#layout.slotCount !== layout.slotCount) {
      this.#clear();
      return;
    }
    let isWider = false;
    let isMoved = layout !== this.#layout;
    // This runs for each batch of states, and for each state that has to be computed.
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

  /** Divides the columns among two codes. All results are lost, because the classes have other places. */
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

/** The classes of a slot's values: those with the same answers to all questions are in one class. */
class Column {
  readonly side: 0 | 1;
  readonly slot: number;
  /** The class of each value. */
  classes: Int32Array;
  /** The number of bits for a class. */
  bits = 1;
  readonly #system: TestedSystem;
  readonly #readings: readonly SlotReading[];
  /** For each reading, the number of the answers about each value or part. */
  readonly #answers: readonly number[][];
  readonly #texts: readonly Map<string, number>[];
  /** For each reading but the first, the number of each combination of its answers with those before. */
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

  /** Finds the classes of new values. Returns whether the list has moved, or classes need more bits. */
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
    // With one more, there is room for new classes.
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

  /** The number of the answers of a reading about a value. */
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

/** Some columns, joined to one integer. */
class Code {
  readonly #memory: KernelMemory;
  readonly #columns: Column[] = [];
  #bits = 0;
  /** What the kernel knows about the columns. */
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
