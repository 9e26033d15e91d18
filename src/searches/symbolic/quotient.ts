import { none, unit } from './diagrams.ts';
import { NodeDraft } from './node-draft.ts';
import type { SymbolicMove, VariableOperator } from './move.ts';
import type { Relation } from './relation.ts';
import type { DiagramManager } from './diagram-manager.ts';
import type { Variable } from './variables.ts';

/**
 * Something that a property reads from one diagram variable, such as "has participant 1
 * committed?".
 */
export interface Reading {
  readonly level: number;
  /**
   * What the property reads if the variable has this value, encoded as a number. Equal numbers mean
   * equal results.
   */
  readonly answerFor: (value: number) => number;
}

/**
 * A number that a property gets from a state, such as the result of `view.count`, as a sum with one
 * term for each diagram variable that the property reads. A single read is a sum with one term.
 */
export interface Sum {
  /**
   * The key under which the diagrams' cache stores the results of filtering a set by this sum
   * (`Quotient.alike`).
   */
  readonly key: number;
  readonly terms: readonly (((pair: number) => number) | undefined)[];
}

/**
 * Groups the values of one diagram variable into classes that a property can't tell apart, such as
 * all local states in which a participant has committed. Each class is represented by the first of
 * its values that was seen.
 */
class Classes {
  readonly level: number;
  readonly draft: NodeDraft;
  /**
   * The changes of this diagram variable seen so far, each as the class of its value before a step
   * and after it. A class is a group of values that the property can't tell apart. The diagrams
   * that a `Quotient` builds hold indices into this list.
   */
  readonly pairs: (readonly [number, number])[] = [];
  readonly #readings: readonly Reading[];
  readonly #firsts: number[] = [];
  readonly #byAnswers = new Map<string, number>();
  readonly #pairIndices: number[][] = [];

  constructor(level: number, readings: readonly Reading[], draft: NodeDraft) {
    this.level = level;
    this.#readings = readings;
    this.draft = draft;
  }

  classOf(value: number): number {
    this.#firsts[value] ??= this.#byAnswers.getOrInsertComputed(
      this.#readings.map(({ answerFor }) => answerFor(value)).join(),
      () => value,
    );
    return this.#firsts[value];
  }

  pairOf(before: number, after: number): number {
    const one = this.classOf(before);
    const other = this.classOf(after);
    this.#pairIndices[one] ??= [];
    const indices = this.#pairIndices[one];
    indices[other] ??= this.pairs.push([one, other]) - 1;
    return indices[other];
  }
}

/**
 * Reduces a set of states or steps to the differences that a property can see. Diagram variables
 * that it doesn't read are dropped, and values that look the same to it are merged. If it only
 * reads who has committed, the result has one tuple for each combination of committed participants.
 * A state counts as a step to itself.
 */
export class Quotient {
  readonly #manager: DiagramManager;
  /**
   * For each diagram variable that the property reads, from the top, the groups of values that look
   * the same to the property. A state that is reduced to what the property reads has one entry for
   * each of these variables.
   */
  readonly #read: readonly Classes[];
  /**
   * For each position in the diagram, the index of its variable in `#read`. Undefined if the
   * property doesn't read that variable.
   */
  readonly #indices: (number | undefined)[] = [];
  readonly #readsMessages: boolean;
  readonly #key: number;
  readonly #liftKeys = new Map<Relation, number>();
  readonly #sums = [new Map<Reading, Sum>(), new Map<Reading, Sum>()] as const;

  constructor(manager: DiagramManager, readings: readonly Reading[]) {
    const { diagrams, encoding } = manager;
    const levels = [...new Set(readings.map(({ level }) => level))].sort((a, b) => a - b);
    this.#manager = manager;
    this.#read = levels.map((level) => {
      const own = readings.filter((reading) => reading.level === level);
      return new Classes(level, own, new NodeDraft(diagrams));
    });
    for (const [index, level] of levels.entries()) this.#indices[level] = index;
    this.#readsMessages = levels.some((level) => encoding.variables[level]!.to >= 0);
    this.#key = diagrams.newKeys();
  }

  /**
   * Makes a function that tells whether a move (transition rule) may change something that the
   * property reads.
   *
   * @param isExplored - Whether the moves' updates have been applied to all reachable values. If
   *   not, any update to a variable that the property reads counts as a change.
   */
  changeTest(isExplored: boolean): (move: SymbolicMove) => boolean {
    const differ = ({ level }: Variable, from: number, to: number) =>
      this.#classesAt(level)?.classOf(from) !== this.#classesAt(level)?.classOf(to);
    const known = new Map<VariableOperator, boolean>();
    const isNoticed = (operator: VariableOperator) => {
      const { variable, sources } = operator;
      if (this.#classesAt(variable.level) === undefined) return false;
      const changes = () =>
        sources.some((all, to) => all?.some((from) => differ(variable, from, to)));
      return !isExplored || known.getOrInsertComputed(operator, changes);
    };
    return ({ owner, from, to, operators }) => differ(owner, from, to) || operators.some(isNoticed);
  }

  /**
   * Reduces a set of states to what the property can see of them. Given the relation `steps`, it
   * instead reduces the steps that change these states.
   */
  of(set: number, steps: Relation | undefined): number {
    return steps === undefined ? this.#ofStates(set, 0) : this.#of(set, 0, steps, 0);
  }

  #ofStates(node: number, level: number): number {
    const manager = this.#manager;
    if (level >= this.#indices.length) return unit;
    const states = this.#readsMessages ? node : manager.withoutMessages(node, level);
    return this.#of(states, level, manager.relations.identity, 1);
  }

  /**
   * Takes the steps that start in the states of `node`, and returns a diagram of what the property
   * reads before and after each step. Steps that change nothing are left out.
   *
   * @param hasChanged - 1 if the step has already changed a diagram variable above `node`, and
   *   otherwise 0.
   */
  #of(node: number, level: number, steps: Relation, hasChanged: number): number {
    const { diagrams, relations } = this.#manager;
    if (steps === relations.identity && hasChanged === 0) return none;
    if (steps === relations.identity && level >= this.#indices.length) return unit;
    const known = diagrams.cached(this.#key, node, 2 * steps.key + hasChanged);
    if (known >= 0) return known;
    const classes = this.#classesAt(level);
    let merged = none;
    diagrams.forEach(node, (value, child) => {
      steps.forEach(value, (to, rest) => {
        const below = this.#of(child, level + 1, rest, to === value ? hasChanged : 1);
        if (classes === undefined) merged = diagrams.union(merged, below);
        else if (below !== none) classes.draft.add(classes.pairOf(value, to), below);
      });
    });
    const result = classes?.draft.finish() ?? merged;
    return diagrams.store(this.#key, node, 2 * steps.key + hasChanged, result);
  }

  /**
   * The inverse of {@link of}, which reduces states to what the property reads. Returns the states
   * of `set` whose reduced form is in the set `part`. Given the relation `steps`, it returns the
   * states that have a step whose reduced form is in `part`.
   */
  lift(set: number, steps: Relation | undefined, part: number): number {
    const { diagrams, relations } = this.#manager;
    const lifted = (node: number, level: number, relation: Relation, wanted: number): number => {
      // The cache has room for only two operands, so `wanted` holds two values. Its lowest bit
      // tells whether the step has changed a diagram variable above `node`. The other bits are the
      // node of `part` that the remaining variables must match.
      const below = wanted >> 1;
      const hasChanged = wanted & 1;
      if (below === none || (relation === relations.identity && hasChanged === 0)) return none;
      if (relation === relations.identity && below === unit) return node;
      const key = this.#liftKeys.getOrInsertComputed(relation, () => diagrams.newKeys());
      const known = diagrams.cached(key, node, wanted);
      if (known >= 0) return known;
      const classes = this.#classesAt(level);
      const result = diagrams.mapped(node, (value, child) => {
        let found = none;
        relation.forEach(value, (to, rest) => {
          const next = classes ? diagrams.child(below, classes.pairOf(value, to)) : below;
          const changed = to === value ? hasChanged : 1;
          found = diagrams.union(found, lifted(child, level + 1, rest, 2 * next + changed));
        });
        return found;
      });
      return diagrams.store(key, node, wanted, result);
    };
    return lifted(set, 0, steps ?? relations.identity, 2 * part + Number(steps === undefined));
  }

  /**
   * Finds a real state in `set` for `tuple`, which lists only what the property reads of a state or
   * step (see {@link of}). Returns that state and the state after its step. The two are equal if
   * `steps` is undefined.
   */
  memberOf(
    set: number,
    steps: Relation | undefined,
    tuple: readonly number[],
  ): readonly [before: number[], after: number[]] {
    const { diagrams, relations } = this.#manager;
    const before: number[] = [];
    const after: number[] = [];
    let node = set;
    let relation = steps ?? relations.identity;
    let hasChanged = 0;
    let wanted = tuple;
    for (let level = 0; node !== unit; level += 1) {
      const classes = this.#classesAt(level);
      const pair = classes ? wanted[0] : undefined;
      const below = classes ? wanted.slice(1) : wanted;
      for (let at = diagrams.start(node); before.length === level; at += 2) {
        const value = diagrams.edges[at]!;
        const child = diagrams.edges[at + 1]!;
        if (classes && classes.pairs[pair!]![0] !== classes.classOf(value)) continue;
        relation.forEach(value, (to, rest) => {
          if (before.length > level || classes?.pairOf(value, to) !== pair) return;
          const changed = to === value ? hasChanged : 1;
          const tuples = steps
            ? this.#of(child, level + 1, rest, changed)
            : this.#ofStates(child, level + 1);
          if (!diagrams.has(tuples, below)) return;
          before.push(value);
          after.push(to);
          node = child;
          relation = rest;
          hasChanged = changed;
          wanted = below;
        });
      }
    }
    return [before, after];
  }

  /**
   * The values that the diagram variable at `level` has before (`side` 0) or after (1) the steps in
   * `part`, a set that is reduced to what the property reads. Values that look the same to the
   * property are listed once. Empty if the property doesn't read the variable.
   */
  classesIn(part: number, level: number, side: 0 | 1): ReadonlySet<number> {
    const { diagrams } = this.#manager;
    const index = this.#indices[level];
    const found = new Set<number>();
    if (index === undefined) return found;
    const { pairs } = this.#read[index]!;
    diagrams.forEach(diagrams.valuesAt(part, index), (pair) => found.add(pairs[pair]![side]));
    return found;
  }

  /**
   * The result of one read of the property, before (`side` 0) or after (1) the step, as a `Sum`
   * with a single term. The same arguments give the same object.
   */
  answerTo(reading: Reading, side: 0 | 1): Sum {
    return this.#sums[side].getOrInsertComputed(reading, () => this.sumOf([reading], side));
  }

  /**
   * Makes a `Sum`: a number that adds up what a property reads from several diagram variables, as
   * `view.count` adds 1 for each committed participant. It is read before (`side` 0) or after (1)
   * the step. Each of the `readings` must give the same result for all values that this `Quotient`
   * treats as equal.
   */
  sumOf(readings: readonly Reading[], side: 0 | 1): Sum {
    const terms: Sum['terms'][number][] = [];
    for (const { level, answerFor } of readings) {
      const index = this.#indices[level]!;
      const { pairs } = this.#read[index]!;
      terms[index] = (pair) => answerFor(pairs[pair]![side]);
    }
    return { key: this.#manager.diagrams.newKeys(), terms };
  }

  /**
   * Filters `part`, a set of states or steps that are reduced to what the property reads. Keeps
   * those in which `sum`, such as the number of committed participants, has the same value as in
   * the member `tuple`.
   */
  alike(part: number, sum: Sum, tuple: readonly number[]): number {
    const total = sum.terms.reduce((all, term, index) => all + term!(tuple[index]!), 0);
    return this.#withSum(part, 0, sum, total);
  }

  #withSum(node: number, index: number, sum: Sum, left: number): number {
    if (left < 0 || index === sum.terms.length) return left === 0 ? node : none;
    const { diagrams } = this.#manager;
    const known = diagrams.cached(sum.key, node, left);
    if (known >= 0) return known;
    const term = sum.terms[index];
    const result = diagrams.mapped(node, (pair, child) =>
      this.#withSum(child, index + 1, sum, left - (term?.(pair) ?? 0)),
    );
    return diagrams.store(sum.key, node, left, result);
  }

  #classesAt(level: number): Classes | undefined {
    const index = this.#indices[level];
    return index === undefined ? undefined : this.#read[index];
  }
}
