/**
 * Runs a function on symbols once for each way through its comparisons, and keeps the results in a decision tree.
 *
 * Source: King, "Symbolic execution and program testing", 1976.
 */
import { placeInFunction } from '../../engine/functions/function-internals.ts';
import { constrained, type Zone } from './zone.ts';

/** A time or a counter in a state. */
export interface ZoneVariable {
  readonly kind: 'time' | 'counter';
  /** Where it is stored: see `Fields`. Empty for zero, now and deadlines. */
  readonly field: string;
  readonly symbol: number;
  /** If present, no zone has this variable. It stands for this symbol, rounded down to a multiple of 1000 ms. */
  readonly rounds?: number | undefined;
}

/** An expression in a function of the user's, or the name of a whole step. */
export interface CodeSite {
  readonly text: string;
  readonly code?: object;
  /** The index of the expression in the text of the function. */
  readonly offset?: number;
}

/** Thrown if zones can't represent what a model does. */
export class Unsupported extends Error {
  readonly variables: readonly ZoneVariable[];
  readonly #site: CodeSite | undefined;

  /** @param does - A clause. With a site, it lacks its subject. */
  constructor(does: string, site?: CodeSite, variables: readonly ZoneVariable[] = []) {
    super(does);
    this.#site = site;
    this.variables = variables;
  }

  /** The reason as a clause, with the file and the line. */
  get why(): string {
    if (this.#site === undefined) return this.message;
    const { text, code, offset = 0 } = this.#site;
    if (code === undefined) return `${text} ${this.message}`;
    const place = placeInFunction(code, offset);
    const short = text.replace(/\s+/g, ' ').replace(/(?<=^.{50}).{2,}/, '…');
    return `\`${short}\`${place === undefined ? '' : ` in ${place}`} ${this.message}`;
  }
}

/** The test `plus - minus <= most`. */
interface Test {
  readonly plus: ZoneVariable;
  readonly minus: ZoneVariable;
  readonly most: number;
}

/** A test with its answer. */
export interface AnsweredTest extends Test {
  readonly isTrue: boolean;
}

const noGuesses: readonly AnsweredTest[] = [];

/** Whether a test has a rounded time. No zone can answer such a test, so both answers count as possible. */
function isGuessed({ plus, minus }: Pick<Test, 'plus' | 'minus'>): boolean {
  return plus.rounds !== undefined || minus.rounds !== undefined;
}

/** The answer to a test, if it follows from an earlier guess. */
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

/** A call may have this many comparisons and cases. More would keep the search from pausing. */
const decisionsMax = 1000;

/** Answers the comparisons of the running call, and records them. */
export class Decider {
  /** The points that agree with all answers so far. */
  zone: Zone = [];
  variables: readonly ZoneVariable[] = [];
  readonly path: AnsweredTest[] = [];
  /** The answers to tests of rounded times. They may be wrong for some or all points of the zone. */
  guesses = noGuesses;
  refusal: Unsupported | undefined;
  /** The sizes of the constants with which code has compared differences. */
  readonly thresholds = { time: new Set<number>(), counter: new Set<number>() };
  /** The numbers of calls and of their comparisons so far. */
  readonly counts = { calls: 0, decisions: 0 };

  /** Whether `plus - minus <= most`. True if both answers are possible: a later call takes the other branch. */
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

/** What a call returns or throws. */
export interface Leaf<Value> {
  readonly value: Value | undefined;
  readonly error: Error | undefined;
}

interface Fork<Value> extends Test {
  yes: Tree<Value> | undefined;
  no: Tree<Value> | undefined;
}

type Tree<Value> = Leaf<Value> | Fork<Value>;

/** A part of a zone in which a call has one result. */
export interface Case<Value> extends Leaf<Value> {
  readonly zone: Zone;
  /** With any of these, the result is only possible, and other cases overlap this one: see `Decider.guesses`. */
  readonly guesses: readonly AnsweredTest[];
}

/** The cases of a zone so far, and the guesses on the way to the present branch. */
interface Split<Value> {
  readonly variables: readonly ZoneVariable[];
  readonly found: Case<Value>[];
  readonly guesses: readonly AnsweredTest[];
}

/** The results of a function on symbols. A branch is computed when a zone first reaches it. */
export class Cases<Value> {
  readonly #decider: Decider;
  readonly #compute: () => Value;
  #root: Tree<Value> | undefined;

  constructor(decider: Decider, compute: () => Value) {
    this.#decider = decider;
    this.#compute = compute;
  }

  /** The result, if it is known to be the same at all points. */
  get constant(): Value | undefined {
    return this.#root !== undefined && 'value' in this.#root ? this.#root.value : undefined;
  }

  /** Divides a zone by the results. The certain ones come first, because they lead to real runs. */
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

  /** The result as a part of another call, which then branches wherever this one does. */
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

  /** @param start - The number of decisions that belong to the calls around this one. */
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
