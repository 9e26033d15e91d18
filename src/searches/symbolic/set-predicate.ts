import { FaultlineError } from '../../base/errors.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { mayDefineWriter, mayWriteOutside } from '../../engine/functions/side-effects.ts';
import type { Asked, Counting, Examine, SlotQuestion } from '../../engine/system/decision-tree.ts';
import type { Showing } from '../../engine/system/forms/property-values.ts';
import { Reordering } from '../../engine/system/forms/reordering.ts';
import { isOutOfMemory } from '../../engine/verdict/property-kinds.ts';
import { DiagramsFull, none } from './diagrams.ts';
import { EncodingMismatch } from './encoding.ts';
import type { SymbolicMove } from './move.ts';
import { Quotient, type Reading, type Sum } from './quotient.ts';
import type { Relation } from './relation.ts';
import type { DiagramManager } from './diagram-manager.ts';
import type { Variable } from './variables.ts';

/** The states in which a predicate has the wanted result, and those in which it throws an error. */
export interface Selected {
  readonly found: number;
  readonly failed: number;
}

type Outcome = 'true' | 'false' | 'error';

/**
 * A set of states, reduced to what the predicate can see, for which its result is still unknown.
 * `earlier` lists what an earlier call of the predicate has read. All these states agree on the
 * first `agreedCount` of those reads.
 */
interface OpenPart {
  readonly part: number;
  readonly earlier: readonly Sum[];
  readonly agreedCount: number;
}

/**
 * One call of the user's predicate, on one state that stands for a set of states whose result is
 * still unknown.
 */
interface Run {
  readonly open: OpenPart;
  readonly tuple: readonly number[];
  readonly states: readonly [number[], number[]];
  readonly slots: readonly Int32Array[];
  /**
   * What the predicate has read from the state in this call, in order. Its result depends only on
   * these values.
   */
  readonly path: Sum[];
  /**
   * The states that would so far give the predicate the same values as the state on which it is
   * called: they agree on the first `agreedCount` reads in `path`. They are reduced to what the
   * predicate can see. States that differ in one of these reads have moved to `splitOff`.
   */
  part: number;
  agreedCount: number;
  readonly splitOff: OpenPart[];
  tested: Tested | undefined;
  /**
   * An error of the search itself, such as a lack of memory. It is kept here because the user's
   * predicate may catch it.
   */
  abort: Error | undefined;
}

/** The process on which the callback of `view.count` is running. */
interface Tested {
  readonly level: number;
  readonly side: 0 | 1;
  /**
   * If set, the callback of `view.count` sees the process with this value of its diagram variable,
   * instead of its value in the state on which the predicate was called.
   */
  readonly substitute: number | undefined;
  /** What the callback of `view.count` has read about the process that it is testing. */
  readonly asked: Reading[];
  /**
   * Whether the callback of `view.count` was aborted, because it was about to see a combination of
   * values that may be unreachable.
   */
  isAbandoned: boolean;
}

/** The evaluation of a predicate pauses after this many calls of it. */
const runsPerSlice = 200;

/**
 * Evaluates a user's predicate on a whole set of states or steps.
 *
 * The predicate is opaque, but its result depends only on what it reads, such as "has participant 1
 * committed?". So it is called on one member of the set, and the result stands for all states in
 * which these reads give the same values. The other states are split off, read by read, and treated
 * in the same way. This happens on a `Quotient`, the set reduced to the known reads, which is
 * rebuilt whenever the predicate reads something new.
 *
 * The predicate only ever sees values from a member of the set: in other states, it might throw an
 * error or never return.
 *
 * Cost: one call for each sequence of values that the predicate reads in some state. That is few
 * for `every` and `some`, which stop early, and exponentially many for a predicate that reads all
 * processes first. `view.count` is a single read.
 */
export class SetPredicate {
  /** How often the user's predicate has been called. */
  runs = 0;
  /** The last error that the user's predicate has thrown. */
  error: FaultlineError | undefined;
  readonly #manager: DiagramManager;
  readonly #examine: Examine;
  readonly #questions = new Map<string, readonly Reading[]>();
  #quotient: Quotient;
  /**
   * The keys of the reads that the predicate first made after `#quotient` was built. That reduced
   * set doesn't distinguish their results yet.
   */
  readonly #newQuestions = new Set<string>();
  #isTooCoarse = false;
  #countsAtOnce: boolean;
  /**
   * The states, as reduced by `#quotient`, for which the predicate is known to be true, false or an
   * error. They are forgotten when garbage is collected.
   */
  #known = nothingKnown();
  #collections = 0;

  /**
   * @param code - The user's function that `examine` calls. Its source text tells whether it may
   *   write to outer variables, in which case `view.count` has to test the processes one by one.
   */
  constructor(manager: DiagramManager, examine: Examine, code: unknown) {
    this.#countsAtOnce = !mayDefineWriter(code);
    this.#manager = manager;
    this.#examine = examine;
    this.#quotient = new Quotient(manager, []);
  }

  /**
   * How many different things the predicate has read so far, such as whether participant 1 has
   * committed.
   */
  get questionCount(): number {
    return this.#questions.size;
  }

  /**
   * Makes a function that tells whether a move (transition rule) may change the predicate's result
   * for a state that has been evaluated.
   */
  changeTest(isExplored: boolean): (move: SymbolicMove) => boolean {
    return this.#quotient.changeTest(isExplored);
  }

  /**
   * The states of `set` in which the predicate returns `result`. For a predicate on steps, pass
   * `moves`. The result is then the states in which one of these moves makes a change for which the
   * predicate returns `result`.
   */
  *select(set: number, result: boolean, moves?: readonly SymbolicMove[]): Pausable<Selected> {
    if (set === none) return { found: none, failed: none };
    const steps = moves && this.#manager.relations.of(moves);
    yield* this.#decide(set, steps, false);
    return {
      found: this.#quotient.lift(set, steps, this.#known[`${result}`]),
      failed: this.#quotient.lift(set, steps, this.#known.error),
    };
  }

  /**
   * Whether the predicate is true in some state of a set. Call this only on a new `SetPredicate`.
   *
   * @throws FaultlineError if it is true in none, and throws an error in some.
   */
  *isEver(set: number): Pausable<boolean> {
    yield* this.#decide(set, undefined, true);
    if (this.#known.true === none && this.error !== undefined) throw this.error;
    return this.#known.true !== none;
  }

  /**
   * Announces what the user's predicate is likely to read, because it has read that in another
   * search. Otherwise, `#quotient`, which reduces states to what the predicate reads, has to be
   * rebuilt as these reads turn up.
   */
  expect(questions: ReadonlyMap<string, SlotQuestion>): void {
    for (const [key, question] of questions) this.#readingsOf(key, question);
    if (this.#isTooCoarse) this.#refine();
  }

  *#decide(set: number, steps: Relation | undefined, endsAtTrue: boolean): Pausable<void> {
    const { diagrams } = this.#manager;
    if (this.#collections !== diagrams.collections) this.#known = nothingKnown();
    this.#collections = diagrams.collections;
    while (!(yield* this.#evaluate(set, steps, endsAtTrue))) this.#refine();
  }

  #refine(): void {
    this.#quotient = new Quotient(this.#manager, [...this.#questions.values()].flat());
    this.#known = nothingKnown();
    this.#newQuestions.clear();
    this.#isTooCoarse = false;
  }

  /**
   * Evaluates the predicate on a set that is reduced to what the predicate is known to read.
   * Returns false if the predicate has read something new, so that the reduction must be redone.
   */
  *#evaluate(set: number, steps: Relation | undefined, endsAtTrue: boolean): Pausable<boolean> {
    const { diagrams, encoding } = this.#manager;
    const tuples = this.#quotient.of(set, steps);
    const unknown = Object.values(this.#known).reduce((a, b) => diagrams.minus(a, b), tuples);
    const open: OpenPart[] =
      unknown === none ? [] : [{ part: unknown, earlier: [], agreedCount: 0 }];
    yield;
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      const { part } = next;
      const tuple = diagrams.first(part);
      const states = this.#quotient.memberOf(set, steps, tuple);
      const slots = states.map((state) => encoding.slotsOf(state));
      const run: Run = {
        open: next,
        tuple,
        states,
        slots,
        path: [],
        part,
        agreedCount: 0,
        splitOff: open,
        tested: undefined,
        abort: undefined,
      };
      const outcome = this.#outcomeOf(run);
      if (run.abort !== undefined) throw run.abort;
      if (this.#isTooCoarse) return false;
      this.#known[outcome] = diagrams.union(this.#known[outcome], this.#narrow(run));
      if (endsAtTrue && outcome === 'true') break;
      this.runs += 1;
      if (this.runs % runsPerSlice === 0) yield;
    }
    return true;
  }

  /**
   * Splits off the states in which this call of the predicate would have read a different value,
   * and returns the remaining ones. The call's result is valid for all of those.
   */
  #narrow(run: Run): number {
    const { open, path, tuple } = run;
    for (; run.agreedCount < path.length; run.agreedCount += 1) {
      const { part, agreedCount } = run;
      const sum = path[agreedCount]!;
      if (agreedCount < open.agreedCount && sum === open.earlier[agreedCount]) continue;
      run.part = this.#quotient.alike(part, sum, tuple);
      if (run.part === part) continue;
      const others = this.#manager.diagrams.minus(part, run.part);
      run.splitOff.push({ part: others, earlier: path, agreedCount });
    }
    return run.part;
  }

  #outcomeOf(run: Run): Outcome {
    const note = (asked: Asked) => notingAbort(run, () => this.#note(run, asked));
    const count = (counting: Counting) => notingAbort(run, () => this.#count(run, counting));
    try {
      return this.#examine(run.slots, note, count) ? 'true' : 'false';
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      if (run.abort === undefined) this.error = error;
      return 'error';
    }
  }

  #readingsOf(key: string, question: SlotQuestion): readonly Reading[] {
    return this.#questions.getOrInsertComputed(key, () => {
      this.#newQuestions.add(key);
      this.#isTooCoarse = true;
      return this.#manager.encoding
        .partsOf(question)
        .map(([{ level }, answerFor]) => ({ level, answerFor: numbered(answerFor) }));
    });
  }

  #note(run: Run, { key, side, question }: Asked): void {
    const { path, tested } = run;
    const readings = this.#readingsOf(key, question);
    const isNew = this.#newQuestions.has(key);
    const { length } = path;
    for (const reading of isNew ? [] : readings) {
      if (reading.level === tested?.level && side === tested.side) tested.asked.push(reading);
      else {
        const sum = this.#quotient.answerTo(reading, side);
        if (!path.includes(sum)) path.push(sum);
      }
    }
    if (tested?.substitute === undefined) return;
    tested.isAbandoned ||=
      isNew || (path.length > length && !this.#classesOf(run, tested).has(tested.substitute));
    if (tested.isAbandoned) throw new Error('This state may not occur.');
  }

  /**
   * The values that a process's diagram variable can have in the states that agree with everything
   * that this call of the predicate has read so far. Values that the predicate can't tell apart are
   * listed once.
   */
  #classesOf(run: Run, { level, side }: Pick<Tested, 'level' | 'side'>): ReadonlySet<number> {
    return this.#quotient.classesIn(this.#narrow(run), level, side);
  }

  /**
   * Treats `view.count` as a single read, by calling its callback for each process in each of its
   * possible local states that the predicate can tell apart. Undefined if the processes have to be
   * counted one by one.
   */
  #count(run: Run, { side, slots, passes, test: code }: Counting): number | undefined {
    if (!this.#countsAtOnce || run.tested !== undefined || this.#isTooCoarse) return undefined;
    // If the callback of `view.count` writes to outer variables, the predicate may depend on more
    // than the count. The count then can't be treated as a single read.
    if (mayWriteOutside(code)) return undefined;
    const processes = slots.map((slot) => this.#manager.encoding.variableOf(slot));
    const test = (process: Variable, substitute?: number) =>
      this.#test(run, { process, side, substitute }, passes);
    try {
      const total = processes.reduce((sum, process) => sum + test(process), 0);
      if (this.#newQuestions.size > 0) return total;
      const terms = processes.flatMap((process): Reading[] => {
        const { level } = process;
        const results = new Map<number, number>();
        const classes = this.#classesOf(run, { level, side });
        const { part } = run;
        for (const value of classes) {
          // The callback of `view.count` may have read more of the state while it ran on another
          // value of this process. That narrows the set of states under test, so this value may no
          // longer occur in them.
          const occurs = run.part === part || this.#classesOf(run, { level, side }).has(value);
          if (occurs) results.set(value, test(process, value));
        }
        return classes.size === 0 ? [] : [{ level, answerFor: (value) => results.get(value)! }];
      });
      run.path.push(this.#quotient.sumOf(terms, side));
      return total;
    } catch (error) {
      if (endsRun(error)) throw error;
      // The callback of `view.count` throws only in some states, which a count can't express. So
      // the processes are counted one by one.
      this.#countOneByOne();
      return undefined;
    }
  }

  /**
   * Calls the callback of `view.count` for one process, with `substitute` as the value of the
   * process's diagram variable if that is given. Returns 1 if the process passes, and otherwise 0.
   */
  #test(
    run: Run,
    { process, side, substitute }: { process: Variable } & Pick<Tested, 'side' | 'substitute'>,
    passes: Counting['passes'],
  ): number {
    const { encoding } = this.#manager;
    const { slot, level } = process;
    const slots = run.slots[side]!;
    const own = slots[slot]!;
    const tested: Tested = { level, side, substitute, asked: [], isAbandoned: false };
    const attempt = (showing?: Showing) => {
      tested.asked.length = 0;
      return { result: passes(slot, showing) ? 1 : 0, askedCount: tested.asked.length };
    };
    slots[slot] = encoding.slotIn(run.states[side], process, substitute);
    run.tested = tested;
    try {
      const { propertyValues } = encoding.slots;
      const { result, askedCount } = attempt();
      // Run the callback of `view.count` again, to detect whether it memoizes its results, lists
      // the keys of an object, or compares objects with constants by identity. The count then can't
      // be treated as a single read, and the processes are counted one by one.
      const order = propertyValues.hasOrder ? new Reordering({}) : undefined;
      const again = attempt({ order, constants: propertyValues.constants.asCopies });
      const isUnreliable =
        again.result !== result || again.askedCount !== askedCount || (order?.listed.size ?? 0) > 0;
      if (isUnreliable && !tested.isAbandoned) this.#countOneByOne();
      return result;
    } catch (error) {
      // If the callback of `view.count` was aborted, its result isn't needed: either the value
      // `substitute` doesn't occur in the states under test, or the callback has read something new
      // and the evaluation starts again.
      if (tested.isAbandoned) return 0;
      throw error;
    } finally {
      slots[slot] = own;
      run.tested = undefined;
    }
  }

  #countOneByOne(): void {
    this.#countsAtOnce = false;
    this.#isTooCoarse = true;
  }
}

function notingAbort<Result>(run: Run, act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    if (endsRun(error)) run.abort ??= error;
    throw error;
  }
}

function endsRun(error: unknown): error is Error {
  return error instanceof EncodingMismatch || error instanceof DiagramsFull || isOutOfMemory(error);
}

function nothingKnown(): Record<Outcome, number> {
  return { true: none, false: none, error: none };
}

/**
 * Wraps a function so that it returns a small number for each different result. The function is
 * called once for each value.
 */
function numbered(answerFor: SlotQuestion['answerFor']): (value: number) => number {
  const numbers = new Map<string | number, number>();
  const answers: number[] = [];
  return (value) => {
    answers[value] ??= numbers.getOrInsertComputed(answerFor(value), () => numbers.size);
    return answers[value];
  };
}
