import type { Questions, SlotReading, ValueParts } from '../explore/test-table.ts';
import { absent, PairMap } from '../explore/pair-map.ts';
import { parseFunction } from '../functions/function-source.ts';
import type { Showing } from './forms/property-values.ts';
import type { Layout } from './slot-tables.ts';

const isTrue = -1;
const isFalse = -2;

const isUnknown = absent;
/** The number n is encoded as the result `firstNumber - n`. */
const firstNumber = -3;

/**
 * Answers numbered from here on are stored in a {@link PairMap}, as are all answers of nodes from
 * `nodesMax` on.
 */
const answersMax = 1_000;
const nodesMax = 4_000;

/** A tree learns this many paths. Then it learns one in `learnEvery`, unless it finds `hitsMin` results for each new path. */
const learnFirst = 2 ** 12;
const learnEvery = 128;
const hitsMin = 8;

/** A question about the value of one slot. */
export interface SlotQuestion {
  readonly slot: number;
  /** The answer for a value of the slot. It is a number in `PropertyValues`, or a text for messages. */
  readonly answerFor: (value: number) => string | number;
  /** The parts of the values that decide the answer. Default: the whole values. */
  readonly parts?: ValueParts | undefined;
  /** The data that it asks for. Undefined for other questions, such as those about the states of a chart. */
  readonly subject?: QuestionSubject | undefined;
  /** The numbers of its data in the merged states whose forms have different constants there. */
  readonly varyingForms?: (() => readonly number[]) | undefined;
}

/** A key of a context, a tag of a monitor, a clock, or a type of message in flight. Without a name, the whole context or all messages. */
export interface QuestionSubject {
  readonly kind: 'context' | 'messages' | 'tag' | 'time';
  readonly name: string | undefined;
}

/**
 * A question that a predicate asked about one state of a step: 0 (before, or the only state) or 1
 * (after).
 */
export interface Asked {
  readonly key: string;
  readonly side: 0 | 1;
  readonly question: SlotQuestion;
}

/**
 * Runs the author's predicate on a state or a step and reports its questions in order. A function
 * that returns integers of 0 or more works too.
 */
export type Examine = (
  slots: readonly Int32Array[],
  ask: (asked: Asked) => void,
  count?: (counting: Counting) => number | undefined,
  tally?: Tally,
) => boolean | number;

/** Runs an author's test on processes, for a predicate that learns nothing from it but how many pass. */
export interface Tally {
  /**
   * @param code - The author's test. It must be pure: what another does with its answers can change the result.
   * @param passes - Tests the process at an index, from 0 to `processCount - 1`.
   * @returns The number of processes that pass.
   */
  count(code: unknown, processCount: number, passes: (index: number) => boolean): number;
  /** Says that the result has to be checked for each combination of answers, as if there were no tests. */
  giveUp(): void;
  /** Says that later runs ask other questions than this run and those before it. */
  restart?(): void;
}

/** A call of `view.count`, which a search can answer as one question. If it gives no answer, each process is tested. */
export interface Counting {
  readonly side: 0 | 1;
  /** The slots of the processes. */
  readonly slots: readonly number[];
  /** The author's test, whose code may be read. */
  readonly test: unknown;
  /** Tests a process with the value that its slot has now. */
  readonly passes: (slot: number, showing?: Showing) => boolean;
}

/**
 * Evaluates a predicate over states quickly, from a tree of questions and answers learned while it
 * runs.
 *
 * The author's predicate is slow, because it works on objects and closures. But its next question
 * depends only on the answers so far. Each run is therefore stored as a path of questions, and a
 * state with the same answers gets the same result from integer tables. A predicate that memoizes may ask other questions
 * next time. Then its path begins with the questions that the tree already has.
 *
 * A pure test of one process, as in `view.count` or `every`, has a tree of its own for each process. The path around it
 * goes on by the number of processes that pass, so their answers aren't combined.
 *
 * Learning a path takes many times as long as the predicate. So if most states have new answers, the predicate just runs,
 * and the tree learns from a sample. That still finds the paths that come back.
 *
 * Cost: two table reads per question; one run of the predicate for each new combination of answers.
 */
export class DecisionTree implements Questions {
  readonly #examine: Examine;
  readonly #run: Examine;
  #hitCount = 0;
  #missCount = 0;
  readonly #layout: () => Layout;
  readonly #questions = new Map<string, number>();
  readonly #slotOf: number[] = [];
  readonly #answerFor: SlotQuestion['answerFor'][] = [];
  readonly #parts: (ValueParts | undefined)[] = [];
  /**
   * For each question, the number of the answer for each slot value, or for each part; -1 when not
   * computed yet.
   */
  readonly #answers: Int32Array[] = [];
  readonly #numbers: Map<string | number, number>[] = [];
  /** The number of slots of a state when the paths were learned. */
  #slotCount = 0;
  #root = isUnknown;
  /** The questions of all runs: twice the number, and 1 more for the state after a step. */
  readonly #asked = new Set<number>();
  /** For each node, its question. For one that counts processes, the complement of its index in `#sums`. */
  readonly #nodeQuestion: number[] = [];
  readonly #sums: Sum[] = [];
  /** Whether tests of processes get trees of their own. */
  #separatesTests = true;
  readonly #nodeSide: (0 | 1)[] = [];
  /** For each of the first `nodesMax` nodes, the target of each answer below `answersMax`. */
  readonly #nodeNext: number[][] = [];
  /**
   * The targets of all other answers. A predicate that reads most of every process has as many as
   * there are states.
   */
  readonly #edges = new PairMap();

  /** @param run - Like `examine`, but needs to report each question only the first time that any run asks it. */
  constructor(layout: () => Layout, examine: Examine, run = examine) {
    this.#run = run;
    this.#layout = layout;
    this.#examine = examine;
  }

  /** The predicate's result for a step. For a single state, pass it twice. */
  test(before: Int32Array, beforeOffset: number, after: Int32Array, afterOffset: number): boolean {
    return this.#walk(before, beforeOffset, after, afterOffset) === isTrue;
  }

  /** The result for a state when the examined function returns numbers. */
  number(words: Int32Array, offset: number): number {
    return firstNumber - this.#walk(words, offset, words, offset);
  }

  /** The result at the end of the path through the tree. Learns the path if it is new. */
  #walk(before: Int32Array, beforeOffset: number, after: Int32Array, afterOffset: number): number {
    const layout = this.#layout();
    if (layout.slotCount !== this.#slotCount) this.#forget(layout.slotCount);
    const result = this.#descend(this.#root, layout, before, beforeOffset, after, afterOffset);
    if (result !== isUnknown) {
      this.#hitCount += 1;
      return result;
    }
    const first = unpacked(layout, before, beforeOffset);
    const isStep = before !== after || beforeOffset !== afterOffset;
    const states = [first, isStep ? unpacked(layout, after, afterOffset) : first];
    const misses = (this.#missCount += 1);
    const learns =
      misses <= learnFirst || misses % learnEvery === 0 || this.#hitCount > hitsMin * misses;
    return learns ? this.#learn(states) : endFor(this.#run(states, this.#noteAsked));
  }

  /** Stored results stand for states with the same answers to all questions so far, with or without a node. */
  readonly #noteAsked = ({ key, side, question }: Asked): void => {
    this.#asked.add(2 * this.#numberOf(key, question) + side);
  };

  /** The result below a node, or `isUnknown`. */
  // oxlint-disable-next-line max-params -- This runs for each state, and must not allocate.
  #descend(
    from: number,
    layout: Layout,
    before: Int32Array,
    beforeOffset: number,
    after: Int32Array,
    afterOffset: number,
  ): number {
    const { wordOf, shiftOf, maskOf } = layout;
    let node = from;
    while (node >= 0) {
      const question = this.#nodeQuestion[node]!;
      let answer = 0;
      if (question < 0) {
        for (const root of this.#sums[~question]!.roots) {
          const result = this.#descend(root, layout, before, beforeOffset, after, afterOffset);
          if (result === isUnknown) return isUnknown;
          answer += Number(result === isTrue);
        }
      } else {
        const slot = this.#slotOf[question]!;
        const word =
          this.#nodeSide[node] === 0
            ? before[beforeOffset + wordOf[slot]!]!
            : after[afterOffset + wordOf[slot]!]!;
        answer = this.#knownAnswer(question, (word >>> shiftOf[slot]!) & maskOf[slot]!);
        if (answer < 0) return isUnknown;
      }
      node = this.#target(node, answer);
    }
    return node;
  }

  /** Like {@link #answer}, but -1 for a new answer. It is small enough to be inlined. */
  #knownAnswer(question: number, value: number): number {
    const answers = this.#answers[question]!;
    const parts = this.#parts[question];
    const part = parts === undefined ? value : parts.table[value]!;
    const known = part < answers.length ? answers[part]! : -1;
    return known >= 0 ? known : this.#answer(question, value, false);
  }

  /** What comes after a node for an answer. */
  #target(node: number, answer: number): number {
    if (node >= nodesMax || answer >= answersMax) return this.#edges.get(node, answer);
    const next = this.#nodeNext[node]!;
    return answer < next.length ? next[answer]! : isUnknown;
  }

  #setTarget(node: number, answer: number, target: number): void {
    if (node >= nodesMax || answer >= answersMax) {
      this.#edges.set(node, answer, target);
      return;
    }
    const next = this.#nodeNext[node]!;
    while (next.length <= answer) next.push(isUnknown);
    next[answer] = target;
  }

  /** Clears the paths after slots were added, because questions about all slots now cover more. */
  #forget(slotCount: number): void {
    this.#slotCount = slotCount;
    this.#root = isUnknown;
    this.#nodeQuestion.length = 0;
    this.#sums.length = 0;
    this.#nodeSide.length = 0;
    this.#nodeNext.length = 0;
    this.#edges.clear();
  }

  get questionCount(): number {
    return this.#asked.size;
  }

  /** The questions of all runs, by slot. */
  get readings(): readonly SlotReading[] {
    const groups = new Map<string, { side: 0 | 1; questions: number[] }>();
    const numberOfParts = new Map<ValueParts | undefined, number>([[undefined, 0]]);
    for (const asked of this.#asked) {
      const side = (asked & 1) as 0 | 1;
      const question = asked >> 1;
      const parts = this.#parts[question];
      if (!numberOfParts.has(parts)) numberOfParts.set(parts, numberOfParts.size);
      const name = `${side} ${this.#slotOf[question]} ${numberOfParts.get(parts)}`;
      const group = groups.get(name) ?? { side, questions: [] };
      group.questions.push(question);
      groups.set(name, group);
    }
    return [...groups.values()].map(({ side, questions }) => ({
      side,
      slot: this.#slotOf[questions[0]!]!,
      parts: this.#parts[questions[0]!],
      answersFor: (value) => questions.map((question) => this.#answer(question, value)).join(),
    }));
  }

  #learn(states: readonly Int32Array[]): number {
    const run = new RecordedRun();
    const ask = ({ key, side, question }: Asked) => {
      run.path.push({ side, question: this.#numberOf(key, question) });
    };
    const result = this.#examine(states, ask, undefined, this.#separatesTests ? run : undefined);
    const end = endFor(result);
    if (run.hasRestarted) {
      this.#forget(this.#slotCount);
      return this.#learn(states);
    }
    const keep = (path: Path) => this.#keep(this.#root, { path, end }, states, new Set());
    let root = run.hasGivenUp ? undefined : keep(run.path);
    if (root === undefined) {
      this.#separatesTests = false;
      this.#forget(this.#slotCount);
      root = keep(questionsOn(run.path))!;
    }
    this.#root = root;
    return end;
  }

  /** The number of a question, which is added if it is new. */
  #numberOf(key: string, { slot, answerFor, parts }: SlotQuestion): number {
    const known = this.#questions.get(key);
    if (known !== undefined) return known;
    const question = this.#slotOf.push(slot) - 1;
    this.#questions.set(key, question);
    this.#answerFor.push(answerFor);
    this.#parts.push(parts);
    this.#answers.push(new Int32Array(32).fill(-1));
    this.#numbers.push(new Map());
    return question;
  }

  /**
   * The number of the answer to a question for a value of its slot.
   *
   * @param mayAdd - If false, a new answer gives -1.
   */
  #answer(question: number, value: number, mayAdd = true): number {
    let answers = this.#answers[question] as Int32Array<ArrayBuffer>;
    const part = this.#parts[question]?.table[value] ?? value;
    if (part >= answers.length) {
      const longer = new Int32Array(Math.max(part + 1, 2 * answers.length)).fill(-1);
      longer.set(answers);
      this.#answers[question] = answers = longer;
    }
    const known = answers[part] as number;
    if (known >= 0) return known;
    const numbers = this.#numbers[question]!;
    const answer = this.#answerFor[question]!(value);
    const number = numbers.get(answer) ?? (mayAdd ? numbers.size : -1);
    if (number === numbers.size) numbers.set(answer, number);
    answers[part] = number;
    return number;
  }

  /**
   * Adds a run to a tree.
   *
   * @param passed - The questions that are answered on the way to the tree. It gets those of the run.
   * @returns The root of the tree. Undefined if the run tests processes elsewhere than earlier runs with the same answers.
   */
  #keep(
    root: number,
    { path, end }: Branch,
    states: readonly Int32Array[],
    passed: Set<number>,
  ): number | undefined {
    let first = root;
    let node = root;
    let last = -1;
    let answer = 0;
    const link = (target: number): number => {
      if (last < 0) first = target;
      else this.#setTarget(last, answer, target);
      return target;
    };
    const follow = (given: number): void => {
      [last, answer] = [node, given];
      node = this.#target(node, given);
    };
    const followQuestion = (): void => {
      const question = this.#nodeQuestion[node]!;
      const side = this.#nodeSide[node]!;
      passed.add(2 * question + side);
      follow(this.#answer(question, states[side]![this.#slotOf[question]!]!));
    };
    // Without tests, the questions may come in any order.
    const isAtOldQuestion = () => node >= 0 && this.#sums.length === 0;
    while (isAtOldQuestion()) followQuestion();
    for (const step of path) {
      if ('question' in step && passed.has(2 * step.question + step.side)) continue;
      if (node === isUnknown) node = link(this.#addNode(step));
      if (!this.#isNodeOf(node, step)) return undefined;
      if ('question' in step) followQuestion();
      else {
        const { roots } = this.#sums[~this.#nodeQuestion[node]!]!;
        for (const [index, test] of step.tests.entries()) {
          const kept = this.#keep(roots[index]!, test, states, new Set(passed));
          if (kept === undefined) return undefined;
          roots[index] = kept;
        }
        follow(step.tests.filter((test) => test.end === isTrue).length);
      }
    }
    if (node !== isUnknown && node !== end) return undefined;
    link(end);
    return first;
  }

  #addNode(step: Path[number]): number {
    if ('question' in step) {
      this.#nodeQuestion.push(step.question);
      this.#asked.add(2 * step.question + step.side);
    } else {
      const sum = { code: step.code, roots: step.tests.map(() => isUnknown) };
      this.#nodeQuestion.push(~(this.#sums.push(sum) - 1));
    }
    const node = this.#nodeSide.push('side' in step ? step.side : 0) - 1;
    if (node < nodesMax) this.#nodeNext.push([]);
    return node;
  }

  #isNodeOf(node: number, step: Path[number]): boolean {
    if (node < 0) return false;
    const question = this.#nodeQuestion[node]!;
    if ('question' in step) return question === step.question && this.#nodeSide[node] === step.side;
    const sum = question < 0 ? this.#sums[~question] : undefined;
    return sum?.code === step.code && sum.roots.length === step.tests.length;
  }
}

function unpacked(layout: Layout, words: Int32Array, offset: number): Int32Array {
  const slots = new Int32Array(layout.slotCount);
  layout.unpack(words, offset, slots);
  return slots;
}

/** The end of a path for a result. */
function endFor(result: boolean | number): number {
  return typeof result === 'number' ? firstNumber - result : result ? isTrue : isFalse;
}

/** A node that counts the processes that pass a test. */
interface Sum {
  /** The same object for all closures of one function. */
  readonly code: object;
  /** For each process, the root of the test's tree. */
  readonly roots: number[];
}

/** The number of a question that a predicate has asked, and the state that it was about. */
interface PathQuestion {
  readonly question: number;
  readonly side: 0 | 1;
}

/** The questions of a run and its tests of processes, in order. */
type Path = readonly (
  PathQuestion | { readonly code: object; readonly tests: readonly Branch[] }
)[];

/** A run of a predicate or of a test, and its result. */
interface Branch {
  readonly path: Path;
  readonly end: number;
}

function questionsOn(path: Path): readonly PathQuestion[] {
  return path.flatMap((step) =>
    'question' in step ? step : step.tests.flatMap((test) => questionsOn(test.path)),
  );
}

/** Collects the path of one run. */
class RecordedRun implements Tally {
  /** That of the test that is running, if there is one. */
  path: Path[number][] = [];
  hasGivenUp = false;
  hasRestarted = false;

  count(code: unknown, processCount: number, passes: (index: number) => boolean): number {
    const tests: Branch[] = [];
    this.path.push({ code: parseFunction(code)!, tests });
    for (let index = 0; index < processCount; index += 1) {
      const { path } = this.#addTest(tests, () => passes(index));
      // A getter that remembers its value would hide its questions from the rest of the run.
      const again = this.#addTest([], () => passes(index));
      if (again.path.length !== path.length) this.giveUp();
    }
    return tests.filter(({ end }) => end === isTrue).length;
  }

  #addTest(tests: Branch[], passes: () => boolean): Branch {
    const outer = this.path;
    const test = { path: [], end: isUnknown };
    tests.push(test);
    this.path = test.path;
    try {
      test.end = passes() ? isTrue : isFalse;
    } finally {
      this.path = outer;
      // The predicate may catch the error.
      if (test.end === isUnknown) this.giveUp();
    }
    return test;
  }

  giveUp(): void {
    this.hasGivenUp = true;
  }

  restart(): void {
    this.hasRestarted = true;
  }
}
