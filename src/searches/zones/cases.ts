/**
 * Runs a function on placeholders for unknown times and counters, once for each combination of
 * answers to its comparisons, and keeps the results in a decision tree.
 *
 * Source: King, "Symbolic execution and program testing", 1976.
 */
import { placeInFunction } from '../../engine/functions/function-internals.ts';
import { constrained, type Zone } from './zone.ts';

/** A time or a counter in a state. */
export interface ZoneVariable {
  readonly kind: 'time' | 'counter';
  /**
   * The name of the field that stores the variable, such as `api.resourceVersion`. Empty for the
   * constant zero, for clocks and for deadlines.
   */
  readonly field: string;
  readonly symbol: number;
  /**
   * Set if the variable stands for a time that was rounded down to a multiple of 1000 ms. This is
   * then the placeholder for the unknown time before rounding. Zones have no bounds for such a
   * variable.
   */
  readonly rounds?: number | undefined;
}

/**
 * Where the user's code has done something that zones can't represent, for the error message: an
 * expression in a function, or a whole step.
 */
export interface CodeSite {
  readonly text: string;
  readonly code?: object;
  /** The position at which the expression starts in the source text of its function. */
  readonly offset?: number;
}

/** Thrown if zones can't represent what a model does. */
export class Unsupported extends Error {
  readonly variables: readonly ZoneVariable[];
  readonly #site: CodeSite | undefined;

  /**
   * @param does - What the code does, such as "computes with a time". The report puts the
   *   expression from `site` in front of these words. Without a `site`, pass a whole clause, such
   *   as "a property may throw an error".
   */
  constructor(does: string, site?: CodeSite, variables: readonly ZoneVariable[] = []) {
    super(does);
    this.#site = site;
    this.variables = variables;
  }

  /**
   * The reason for the user, as a clause. It quotes the expression with its file and line, if they
   * are known.
   */
  get why(): string {
    if (this.#site === undefined) return this.message;
    const { text, code, offset = 0 } = this.#site;
    if (code === undefined) return `${text} ${this.message}`;
    const place = placeInFunction(code, offset);
    const short = text.replace(/\s+/g, ' ').replace(/(?<=^.{50}).{2,}/, '…');
    return `\`${short}\`${place === undefined ? '' : ` in ${place}`} ${this.message}`;
  }
}

/** A comparison of two variables with a constant: `plus - minus <= most`. */
interface Test {
  readonly plus: ZoneVariable;
  readonly minus: ZoneVariable;
  readonly most: number;
}

/**
 * A comparison `plus - minus <= most` of unknown times or counters, with the answer that the user's
 * code was given.
 */
export interface AnsweredTest extends Test {
  readonly isTrue: boolean;
}

const noGuesses: readonly AnsweredTest[] = [];

/**
 * Whether a comparison involves a time that was rounded to seconds. A zone doesn't know where a
 * second begins, so the answer is guessed, and both answers are explored.
 */
function isGuessed({ plus, minus }: Pick<Test, 'plus' | 'minus'>): boolean {
  return plus.rounds !== undefined || minus.rounds !== undefined;
}

/**
 * The answer to a comparison, if it follows from an answer that was guessed earlier for the same
 * two variables. For example, `a - b <= 0` implies `a - b <= 1000`.
 */
function impliedAnswer(
  guesses: readonly AnsweredTest[],
  { plus, minus, most }: Test,
): boolean | undefined {
  return guesses.find(
    (one) =>
      one.plus === plus &&
      one.minus === minus &&
      (one.isTrue ? one.most <= most : one.most >= most),
  )?.isTrue;
}

/**
 * The most comparisons of unknown times and counters that one call of the user's code may make, and
 * the most branches that it may have. The limit is needed because the search can't pause during a
 * call.
 */
const decisionsMax = 1000;

/**
 * Answers each comparison of unknown times or counters while the user's code runs, and keeps the
 * list of these answers.
 */
export class Decider {
  /**
   * The part of the zone that agrees with the answers that the running code has been given to its
   * comparisons.
   */
  zone: Zone = [];
  variables: readonly ZoneVariable[] = [];
  readonly path: AnsweredTest[] = [];
  /**
   * The answers that were guessed for comparisons of times in whole seconds, because a zone doesn't
   * know where a second begins. They may be wrong for some or all values in the zone.
   */
  guesses = noGuesses;
  refusal: Unsupported | undefined;
  /**
   * The absolute values of the constants with which code has compared times and counters, such as
   * 15000 for a lease.
   */
  readonly thresholds = { time: new Set<number>(), counter: new Set<number>() };
  /**
   * The distances between two times at which a comparison changes its answer: 1000 for
   * `age >= 1000`, and 1001 for `age > 1000`.
   */
  readonly changesMs = new Set<number>();
  /**
   * How often code has been run on unknown times and counters, and how many comparisons it has
   * made. Both go into the estimate of the work.
   */
  readonly counts = { calls: 0, decisions: 0 };

  /**
   * Whether `plus - minus <= most`. True if the zone allows both answers: the code is then run
   * again later, with the answer false.
   */
  decide(plus: ZoneVariable, minus: ZoneVariable, most: number): boolean {
    if (isGuessed({ plus, minus })) return this.#guess({ plus, minus, most });
    const i = this.variables.indexOf(plus);
    const j = this.variables.indexOf(minus);
    if (i < 0 || j < 0) this.refusal ??= new Unsupported('code keeps data outside its state');
    if (this.path.length > decisionsMax)
      this.refusal ??= new Unsupported(`a call makes over ${decisionsMax} comparisons`, undefined, [
        plus,
        minus,
      ]);
    if (this.refusal !== undefined) throw this.refusal;
    const part = constrained(this.zone, i, j, most);
    this.zone = part ?? this.zone;
    this.counts.decisions += 1;
    this.thresholds[plus.kind].add(Math.abs(most));
    if (plus.kind === 'time') this.changesMs.add(most < 0 ? -most : most + 1);
    this.path.push({ plus, minus, most, isTrue: part !== undefined });
    return part !== undefined;
  }

  #guess(test: Test): boolean {
    const implied = impliedAnswer(this.guesses, test);
    const decision = { ...test, isTrue: implied ?? true };
    if (implied === undefined) this.guesses = [...this.guesses, decision];
    this.path.push(decision);
    return decision.isTrue;
  }
}

/**
 * A leaf of the decision tree of a function: the value that one branch returns, or the error that
 * it throws.
 */
export interface Leaf<Value> {
  readonly value: Value | undefined;
  readonly error: Error | undefined;
}

interface Fork<Value> extends Test {
  yes: Tree<Value> | undefined;
  no: Tree<Value> | undefined;
}

type Tree<Value> = Leaf<Value> | Fork<Value>;

/** A part of a zone in which a function takes one branch, with the result of that branch. */
export interface Case<Value> extends Leaf<Value> {
  readonly zone: Zone;
  /**
   * The comparisons of times in whole seconds, such as `Math.floor(now / 1000) > expiresAt`, whose
   * answers were guessed to get this result. A zone knows only differences of times, so it can't
   * decide them. If there are any, the result is only possible, and other results apply to the same
   * part of the zone.
   */
  readonly guesses: readonly AnsweredTest[];
}

/**
 * What is collected on the way down a function's tree of comparisons: the results found so far, and
 * the answers on the current branch that were guessed. A zone can't decide some comparisons of
 * times that were rounded to seconds.
 */
interface Split<Value> {
  readonly variables: readonly ZoneVariable[];
  readonly found: Case<Value>[];
  readonly guesses: readonly AnsweredTest[];
}

/**
 * The results of a function that computes with unknown times and counters, as a tree with a branch
 * for each answer to its comparisons. A branch is computed when a zone first reaches it.
 */
export class Cases<Value> {
  readonly #decider: Decider;
  readonly #compute: () => Value;
  #root: Tree<Value> | undefined;

  constructor(decider: Decider, compute: () => Value) {
    this.#decider = decider;
    this.#compute = compute;
  }

  /**
   * The function's result if it compares no unknown times or counters. Undefined if it does, or if
   * it hasn't run yet.
   */
  get constant(): Value | undefined {
    return this.#root !== undefined && 'value' in this.#root ? this.#root.value : undefined;
  }

  /**
   * Splits a zone into parts in which the function has one result each. Comparisons of times that
   * were rounded to seconds may need a guess. Results without such a guess come first, because they
   * lead to real runs.
   */
  split(zone: Zone, variables: readonly ZoneVariable[]): readonly Case<Value>[] {
    if (this.#root === undefined) this.#learnIn(zone, variables, noGuesses);
    const root = this.#root!;
    if ('value' in root)
      return [{ value: root.value, error: root.error, zone, guesses: noGuesses }];
    const found: Case<Value>[] = [];
    this.#collect(root, zone, { variables, found, guesses: noGuesses });
    if (found.some(({ guesses }) => guesses.length > 0))
      found.sort((one, other) => one.guesses.length - other.guesses.length);
    return found;
  }

  #collect(tree: Tree<Value>, zone: Zone, split: Split<Value>): void {
    const { variables, found, guesses } = split;
    if ('value' in tree)
      return void found.push({ value: tree.value, error: tree.error, zone, guesses });
    if (found.length > decisionsMax)
      throw new Unsupported(`a call has over ${decisionsMax} cases`, undefined, [
        tree.plus,
        tree.minus,
      ]);
    if (isGuessed(tree)) return this.#collectGuesses(tree, zone, split);
    const i = variables.indexOf(tree.plus);
    const j = variables.indexOf(tree.minus);
    const yes = constrained(zone, i, j, tree.most);
    const no = constrained(zone, j, i, -tree.most - 1);
    if (yes && tree.yes === undefined) this.#learnIn(yes, variables, guesses);
    if (yes) this.#collect(tree.yes!, yes, split);
    if (no && tree.no === undefined) this.#learnIn(no, variables, guesses);
    if (no) this.#collect(tree.no!, no, split);
  }

  #collectGuesses(fork: Fork<Value>, zone: Zone, split: Split<Value>): void {
    const { plus, minus, most } = fork;
    const implied = impliedAnswer(split.guesses, fork);
    for (const isTrue of implied === undefined ? [true, false] : [implied]) {
      const guesses =
        implied === undefined ? [...split.guesses, { plus, minus, most, isTrue }] : split.guesses;
      const side = isTrue ? 'yes' : 'no';
      if (fork[side] === undefined) this.#learnIn(zone, split.variables, guesses);
      this.#collect(fork[side]!, zone, { ...split, guesses });
    }
  }

  #learnIn(zone: Zone, variables: readonly ZoneVariable[], guesses: readonly AnsweredTest[]): void {
    const decider = this.#decider;
    decider.guesses = guesses;
    decider.zone = zone;
    decider.variables = variables;
    this.#learn(0);
  }

  /**
   * The function's result, for use inside another function that is running on unknown times and
   * counters. Each comparison of this function also becomes a branch of the outer function.
   */
  value(): Value {
    const start = this.#decider.path.length;
    let tree = this.#root;
    while (tree !== undefined && !('value' in tree))
      tree = this.#decider.decide(tree.plus, tree.minus, tree.most) ? tree.yes : tree.no;
    const { value, error } = tree ?? this.#learn(start);
    if (error instanceof Unsupported) this.#decider.refusal ??= error;
    if (error !== undefined) throw error;
    return value as Value;
  }

  /**
   * Runs the function, and adds the branch that it takes to the decision tree.
   *
   * @param start - How many of the first comparisons in `Decider.path` were made by the functions
   *   that call this one.
   */
  #learn(start: number): Leaf<Value> {
    const { path } = this.#decider;
    if (path.length > start) path.length = start;
    const leaf = this.#call();
    this.#root = this.#inserted(this.#root, start, leaf);
    return leaf;
  }

  #call(): Leaf<Value> {
    const decider = this.#decider;
    decider.counts.calls += 1;
    try {
      const value = this.#compute();
      if (decider.refusal !== undefined) throw decider.refusal;
      return { value, error: undefined };
    } catch (thrown) {
      const error =
        decider.refusal ?? (thrown instanceof Error ? thrown : new Error(String(thrown)));
      decider.refusal = undefined;
      return { value: undefined, error };
    }
  }

  #inserted(tree: Tree<Value> | undefined, at: number, leaf: Leaf<Value>): Tree<Value> {
    const decision = this.#decider.path[at];
    if (decision === undefined) return tree === undefined ? leaf : unsteady();
    const { plus, minus, most, isTrue } = decision;
    const fork = tree ?? { plus, minus, most, yes: undefined, no: undefined };
    if ('value' in fork || fork.plus !== plus || fork.minus !== minus || fork.most !== most)
      return unsteady();
    if (isTrue) fork.yes = this.#inserted(fork.yes, at + 1, leaf);
    else fork.no = this.#inserted(fork.no, at + 1, leaf);
    return fork;
  }
}

function unsteady(): never {
  throw new Unsupported('a call makes other comparisons when it is repeated');
}
