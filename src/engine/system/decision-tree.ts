import type { Questions, SlotReading, ValueParts } from '../explore/test-table.ts';
import { absent, PairMap } from '../explore/pair-map.ts';
import { parseFunction } from '../functions/function-source.ts';
import type { Showing } from './forms/property-values.ts';
import type { Layout } from './layout.ts';

const isTrue = -1;
const isFalse = -2;

const isUnknown = absent;
/** A leaf of the decision tree stores the numeric result n as `firstNumber - n`. */
const firstNumber = -3;

/**
 * The decision tree stores an edge in an array if its answer is below `answersMax` and its node is
 * below `nodesMax`. All other edges are in a {@link PairMap}.
 */
const answersMax = 1_000;
const nodesMax = 4_000;

/**
 * A decision tree learns its first `learnFirst` paths. After that, it learns only one new path in
 * `learnEvery`, unless it gets `hitsMin` cache hits for each new path.
 */
const learnFirst = 2 ** 12;
const learnEvery = 128;
const hitsMin = 8;

/**
 * Something that a predicate reads from one slot of the state, such as a key of a process's
 * context.
 */
export interface SlotQuestion {
  readonly slot: number;
  /**
   * The answer for a value of the slot: the number of the data in `PropertyValues`, or a string
   * that lists messages.
   */
  readonly answerFor: (value: number) => string | number;
  /**
   * Maps each slot value to the part that decides the answer, such as the local state of a process
   * without its inbox. Default: the whole value decides.
   */
  readonly parts?: ValueParts | undefined;
  /**
   * The data that the predicate reads. Undefined for other reads, such as those of a chart's active
   * states.
   */
  readonly subject?: QuestionSubject | undefined;
  /**
   * The numbers of the values that this read returns in merged states whose representations hold
   * different constants in that place.
   */
  readonly varyingForms?: (() => readonly number[]) | undefined;
}

/**
 * What a predicate reads: a key of a context, a tag of a monitor, a clock, or the messages in
 * flight of one type. Without a name, it reads the whole context or all messages.
 */
export interface QuestionSubject {
  readonly kind: 'context' | 'messages' | 'tag' | 'time';
  readonly name: string | undefined;
}

/**
 * A read by a predicate, and the state that it was from: `side` is 0 for the only state or the
 * state before a step, and 1 for the state after it.
 */
export interface Asked {
  readonly key: string;
  readonly side: 0 | 1;
  readonly question: SlotQuestion;
}

/**
 * Runs the user's predicate on a state or a step, and reports each read to `ask`, in order. The
 * predicate may also return an integer of 0 or more.
 */
export type Examine = (
  slots: readonly Int32Array[],
  ask: (asked: Asked) => void,
  count?: (counting: Counting) => number | undefined,
  tally?: Tally,
) => boolean | number;

/**
 * Counts the processes that pass a user's test, as in `view.count` or `every`. The predicate only
 * learns the count, so the test can be cached for each process separately.
 */
export interface Tally {
  /**
   * @param code - The user's test. It must be pure, because its side effects could change the
   * predicate's result.
   * @param passes - Tests the process at an index, from 0 to `processCount - 1`.
   * @returns The number of processes that pass.
   */
  count(code: unknown, processCount: number, passes: (index: number) => boolean): number;
  /**
   * Turns off the separate caching of tests: the predicate's result must be cached for each
   * combination of all the values that it reads.
   */
  giveUp(): void;
  /**
   * Announces that later evaluations of the predicate read the state differently, so the paths
   * learned so far no longer apply.
   */
  restart?(): void;
}

/**
 * A call of `view.count`, which a search may answer directly. If the search doesn't, each process
 * is tested.
 */
export interface Counting {
  readonly side: 0 | 1;
  /** The slots of the processes. */
  readonly slots: readonly number[];
  /** The user's test function. A search may inspect its source code. */
  readonly test: unknown;
  /** Runs the test on the process in a slot, in the current state. */
  readonly passes: (slot: number, showing?: Showing) => boolean;
}

/**
 * Evaluates a predicate over states quickly, with a decision tree that is learned during the
 * search. Each node is a *question*: something that the predicate reads from the state.
 *
 * The user's predicate is slow, because it works on objects and closures. But what it reads next
 * depends only on the answers so far. Each evaluation is therefore stored as a path of questions,
 * and a state with the same answers gets the same result from integer tables. A predicate that
 * memoizes may ask other questions next time. Its path then begins with the questions that the tree
 * already has.
 *
 * A pure test of one process, as in `view.count` or `every`, has its own tree for each process. The
 * outer path branches only on the number of processes that pass, which avoids a path for each
 * combination of their answers.
 *
 * Learning a path takes many times as long as running the predicate. So if most states have new
 * answers, the predicate runs directly, and the tree learns from a sample. The sample still
 * contains the frequent paths.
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
  /**
   * Everything that the predicate has read so far. Each entry is twice the number of the question,
   * plus 1 if it was about the state after a step.
   */
  readonly #asked = new Set<number>();
  /**
   * For each node, the number of its question. A node that counts processes has `~index` instead,
   * with its index in `#sums`.
   */
  readonly #nodeQuestion: number[] = [];
  readonly #sums: Sum[] = [];
  /**
   * Whether a test of one process, as in `view.count`, gets its own decision tree for each process.
   */
  #separatesTests = true;
  readonly #nodeSide: (0 | 1)[] = [];
  /** For each of the first `nodesMax` nodes, the child for each answer below `answersMax`. */
  readonly #nodeNext: number[][] = [];
  /**
   * The edges that don't fit into `#nodeNext`. A predicate that reads most of every process has
   * about one edge for each state.
   */
  readonly #edges = new PairMap();

  /**
   * @param run - Like `examine`, but only has to report reads that no earlier evaluation has
   * reported.
   */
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

  /**
   * Records a read even if it gets no node in the tree. Cached results are only valid for states
   * that agree on everything that the predicate has ever read.
   */
  readonly #noteAsked = ({ key, side, question }: Asked): void => {
    this.#asked.add(2 * this.#numberOf(key, question) + side);
  };

  /**
   * Follows the tree from a node to a leaf, and returns the result there. `isUnknown` if the path
   * hasn't been learned.
   */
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

  /** The child of a node for an answer: another node, a result, or `isUnknown`. */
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

  /**
   * Clears the tree after slots were added to the state. A predicate that reads all messages, for
   * example, now reads the new channels, too.
   */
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

  /** Everything that the predicate has read so far, grouped by slot. */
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
   * Adds the path of one evaluation to a decision tree.
   *
   * @param passed - The questions that were answered before reaching this tree. The path's
   * questions are added to the set.
   * @returns The root of the tree. Undefined if the path counts processes at another point than
   * earlier paths with the same answers.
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
    // If no node counts processes, the order of the questions doesn't matter, so the existing nodes
    // are followed first.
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

/** Encodes a predicate's result as a leaf of the decision tree. */
function endFor(result: boolean | number): number {
  return typeof result === 'number' ? firstNumber - result : result ? isTrue : isFalse;
}

/** A node that counts the processes that pass a test. */
interface Sum {
  /** Identifies the test. All closures of one function have the same object. */
  readonly code: object;
  /** For each process, the root of the test's tree. */
  readonly roots: number[];
}

/** The number of a question that a predicate has asked, and the state that it was about. */
interface PathQuestion {
  readonly question: number;
  readonly side: 0 | 1;
}

/**
 * What one evaluation of a predicate has read, and the tests that it has applied to processes, in
 * order.
 */
type Path = readonly (
  PathQuestion | { readonly code: object; readonly tests: readonly Branch[] }
)[];

/** The path of one evaluation of a predicate or of a test, and its encoded result. */
interface Branch {
  readonly path: Path;
  readonly end: number;
}

function questionsOn(path: Path): readonly PathQuestion[] {
  return path.flatMap((step) =>
    'question' in step ? step : step.tests.flatMap((test) => questionsOn(test.path)),
  );
}

/** Records the path of one evaluation of a predicate. */
class RecordedRun implements Tally {
  /**
   * The path that is being recorded: that of the running test of a process, or else that of the
   * whole predicate.
   */
  path: Path[number][] = [];
  hasGivenUp = false;
  hasRestarted = false;

  count(code: unknown, processCount: number, passes: (index: number) => boolean): number {
    const tests: Branch[] = [];
    this.path.push({ code: parseFunction(code)!, tests });
    for (let index = 0; index < processCount; index += 1) {
      const { path } = this.#addTest(tests, () => passes(index));
      // Run the test twice to detect a getter that caches its value. Such a getter would hide its
      // reads from the rest of the evaluation.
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
