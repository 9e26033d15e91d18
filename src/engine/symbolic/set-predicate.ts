import { FaultlineError } from '../../errors.ts';
import type { Asked, Counting, Examine, SlotQuestion } from '../system/decision-tree.ts';
import { getOrMake } from '../system/merging.ts';
import type { KeyOrder } from '../system/property-values.ts';
import { none } from './diagrams.ts';
import { OtherVariables } from './encoding.ts';
import type { SymbolicMove } from './move.ts';
import { Quotient, type Reading, type Sum } from './quotient.ts';
import type { Relation } from './relation.ts';
import type { Pausable, Universe } from './universe.ts';
import type { Variable } from './variables.ts';

/** The states in which a predicate has the wanted result, and those in which it throws an error. */
export interface Selected {
  readonly found: number;
  readonly failed: number;
}

type Outcome = 'true' | 'false' | 'error';

/** A part of a quotient whose result is unknown. All its tuples agree on the first sums of an earlier run. */
interface OpenPart {
  readonly part: number;
  readonly earlier: readonly Sum[];
  readonly agreedCount: number;
}

/** One run of the predicate. */
interface Run {
  readonly part: number;
  readonly states: readonly [number[], number[]];
  readonly slots: readonly Int32Array[];
  /** What the result depends on. */
  readonly path: Set<Sum>;
  /** The process that `view.count` is testing, and what the test has asked about it. */
  tested: { readonly level: number; readonly side: 0 | 1; readonly asked: Reading[] } | undefined;
}

const runsPerSlice = 200;

const otherOrders: readonly KeyOrder[] = [
  'keys ascending',
  'keys descending',
  'entries ascending',
  'entries descending',
];

/**
 * Evaluates an author's predicate on a whole set of states or steps.
 *
 * The predicate is opaque, but its result depends only on the answers to its questions. So it runs on one tuple of the
 * set's quotient, and the result stands for all tuples with the same answers. The others are split off, question by
 * question, and treated in the same way. If it asks a new question, the quotient is too coarse, and is made again.
 *
 * Cost: one run for each sequence of answers that a state gives. That is few for `every` and `some`, which stop early, and
 * exponentially many for a predicate that reads all processes first. `view.count` is a single question.
 */
export class SetPredicate {
  /** How often the predicate has run. */
  runs = 0;
  /** The last error that it has thrown. */
  error: FaultlineError | undefined;
  readonly #universe: Universe;
  readonly #examine: Examine;
  readonly #questions = new Map<string, readonly Reading[]>();
  #quotient: Quotient;
  #isTooCoarse = false;
  #countsAtOnce = true;
  /** The tuples with a known outcome. They are forgotten when garbage is collected. */
  #known = nothingKnown();
  #collections = 0;

  constructor(universe: Universe, examine: Examine) {
    this.#universe = universe;
    this.#examine = examine;
    this.#quotient = new Quotient(universe, []);
  }

  /** The number of different questions so far. */
  get questionCount(): number {
    return this.#questions.size;
  }

  /** Tests whether a move may change the result for a state that has been evaluated: see {@link Quotient.noticeTest}. */
  noticeTest(isExplored: boolean): (move: SymbolicMove) => boolean {
    return this.#quotient.noticeTest(isExplored);
  }

  /** The states of a set that have a result or, given moves, that are changed by a step with this result. */
  *select(set: number, result: boolean, moves?: readonly SymbolicMove[]): Pausable<Selected> {
    if (set === none) return { found: none, failed: none };
    const steps = moves && this.#universe.relations.of(moves);
    yield* this.#decide(set, steps, false);
    return {
      found: this.#quotient.lift(set, steps, this.#known[`${result}`]),
      failed: this.#quotient.lift(set, steps, this.#known.error),
    };
  }

  /**
   * Whether the result is true for a state of a set. Use a new predicate for this.
   *
   * @throws FaultlineError if it isn't, and the predicate throws an error.
   */
  *isEver(set: number): Pausable<boolean> {
    yield* this.#decide(set, undefined, true);
    if (this.#known.true === none && this.error !== undefined) throw this.error;
    return this.#known.true !== none;
  }

  /** Adds the questions that the same function has asked elsewhere. This saves quotients that would be too coarse. */
  expect(questions: ReadonlyMap<string, SlotQuestion>): void {
    for (const [key, question] of questions) this.#readingsOf(key, question);
    if (this.#isTooCoarse) this.#refine();
  }

  *#decide(set: number, steps: Relation | undefined, endsAtTrue: boolean): Pausable<void> {
    const { diagrams } = this.#universe;
    if (this.#collections !== diagrams.collections) this.#known = nothingKnown();
    this.#collections = diagrams.collections;
    const base = diagrams.first(set);
    while (!(yield* this.#evaluate(this.#quotient.of(set, steps), base, endsAtTrue)))
      this.#refine();
  }

  #refine(): void {
    this.#quotient = new Quotient(this.#universe, [...this.#questions.values()].flat());
    this.#known = nothingKnown();
    this.#isTooCoarse = false;
  }

  /** Finds the outcome of each tuple. Returns false if the quotient is too coarse. */
  *#evaluate(tuples: number, base: readonly number[], endsAtTrue: boolean): Pausable<boolean> {
    const { diagrams, encoding } = this.#universe;
    const unknown = Object.values(this.#known).reduce((a, b) => diagrams.minus(a, b), tuples);
    const open: OpenPart[] =
      unknown === none ? [] : [{ part: unknown, earlier: [], agreedCount: 0 }];
    yield;
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      let { part } = next;
      const tuple = diagrams.first(part);
      const states = this.#quotient.statesOf(tuple, base);
      const slots = states.map((state) => encoding.slotsOf(state));
      const run: Run = { part, states, slots, path: new Set(), tested: undefined };
      const outcome = this.#outcomeOf(run);
      if (this.#isTooCoarse) return false;
      const path = [...run.path];
      for (const [at, sum] of path.entries()) {
        if (at < next.agreedCount && sum === next.earlier[at]) continue;
        const alike = this.#quotient.alike(part, sum, tuple);
        if (alike === part) continue;
        open.push({ part: diagrams.minus(part, alike), earlier: path, agreedCount: at });
        part = alike;
      }
      this.#known[outcome] = diagrams.union(this.#known[outcome], part);
      if (endsAtTrue && outcome === 'true') break;
      if (++this.runs % runsPerSlice === 0) yield;
    }
    return true;
  }

  /** The states of a run are real only in what the known questions ask. If there is a new one, the outcome is void. */
  #outcomeOf(run: Run): Outcome {
    const count = (counting: Counting) => this.#count(run, counting);
    try {
      return this.#examine(run.slots, (asked) => this.#note(run, asked), count) ? 'true' : 'false';
    } catch (error) {
      // The views wrap all errors, including the search's own.
      const cause = error instanceof FaultlineError ? error.cause : error;
      if (cause instanceof OtherVariables || !(error instanceof FaultlineError)) throw cause;
      if (!this.#isTooCoarse) this.error = error;
      return 'error';
    }
  }

  #readingsOf(key: string, question: SlotQuestion): readonly Reading[] {
    return getOrMake(this.#questions, key, () => {
      this.#isTooCoarse = true;
      return this.#universe.encoding
        .partsOf(question)
        .map(([{ level }, textFor]) => ({ level, answerFor: numbered(textFor) }));
    });
  }

  #note({ path, tested }: Run, { key, side, question }: Asked): void {
    const readings = this.#readingsOf(key, question);
    if (this.#isTooCoarse) return;
    for (const reading of readings) {
      if (reading.level === tested?.level && side === tested.side) tested.asked.push(reading);
      else path.add(this.#quotient.answerTo(reading, side));
    }
  }

  /** Answers `view.count` as one question: each process is tested with each class that it has in the part. */
  #count(run: Run, { side, slots, passes }: Counting): number | undefined {
    if (!this.#countsAtOnce || run.tested !== undefined || this.#isTooCoarse) return undefined;
    const terms: Reading[] = [];
    let total = 0;
    try {
      for (const slot of slots) {
        const process = this.#universe.encoding.variableOf(slot);
        const { level } = process;
        const test = (value: number) => this.#test(run, { process, side, value }, passes);
        total += test(run.states[side][level]!);
        const classes = [...this.#quotient.classesIn(run.part, level, side)];
        const results = new Map(classes.map((value) => [value, test(value)]));
        if (classes.length > 0) terms.push({ level, answerFor: (value) => results.get(value)! });
      }
    } catch {
      // The test may have been given a process that can't occur with the rest of this state.
      this.#countOneByOne();
      return undefined;
    }
    run.path.add(this.#quotient.sumOf(terms, side));
    return total;
  }

  /** Tests a process with another value: 1 if it passes, otherwise 0. */
  #test(
    run: Run,
    { process, side, value }: { process: Variable; side: 0 | 1; value: number },
    passes: Counting['passes'],
  ): number {
    const { slot, level } = process;
    const slots = run.slots[side]!;
    const own = slots[slot]!;
    const attempt = (order?: KeyOrder) => {
      const asked: Reading[] = [];
      run.tested = { level, side, asked };
      return { result: passes(slot, order) ? 1 : 0, askedCount: asked.length };
    };
    slots[slot] = this.#universe.encoding.slotIn(run.states[side], process, value);
    try {
      const { result, askedCount } = attempt();
      // A test that memoizes would take one value for another. One that depends on an order needs the usual checks.
      const orders = this.#universe.encoding.slots.propertyValues.hasOrder ? otherOrders : [];
      const differs = orders.some((order) => attempt(order).result !== result);
      if (differs || attempt().askedCount !== askedCount) this.#countOneByOne();
      return result;
    } finally {
      slots[slot] = own;
      run.tested = undefined;
    }
  }

  #countOneByOne(): void {
    // After a new question, the states aren't real, so they prove nothing about the test.
    if (!this.#isTooCoarse) this.#countsAtOnce = false;
    this.#isTooCoarse = true;
  }
}

function nothingKnown(): Record<Outcome, number> {
  return { true: none, false: none, error: none };
}

/** Numbers the texts that a function gives, and calls it once for each value. */
function numbered(textFor: (value: number) => string): (value: number) => number {
  const numbers = new Map<string, number>();
  const answers: number[] = [];
  return (value) => (answers[value] ??= getOrMake(numbers, textFor(value), () => numbers.size));
}
