import { none, type Diagrams } from './diagrams.ts';
import { NodeDraft } from './node-draft.ts';
import type { SymbolicMove, VariableOperator } from './move.ts';

/**
 * One alternative in a transition relation: what some steps do to one diagram variable, and in
 * `rest`, what they do to the variables below it.
 */
export interface Branch {
  /**
   * The update to this diagram variable. Undefined if the variable gets the value `to`, or keeps
   * its value.
   */
  readonly operator: VariableOperator | undefined;
  /**
   * The variable's new value, if the steps start from one fixed value of this variable (it is their
   * `SymbolicMove.owner`). Otherwise -1.
   */
  readonly to: number;
  readonly rest: Relation;
}

/**
 * What some steps do to one diagram variable and all variables below it. A relation lists the
 * alternatives for its own variable, such as "add a vote to this inbox" or "leave it alone", and
 * each alternative points to the relation for the next variable. Steps with equal updates share
 * these objects, and so share cached results.
 */
export class Relation {
  /**
   * The first of the keys under which operations on this relation cache their results: see
   * {@link keyOffsets}.
   */
  readonly key: number;
  /**
   * The alternatives that don't need one fixed value of this variable, such as adding a message to
   * an inbox or leaving the variable alone. Each applies to any value that its update allows.
   */
  readonly branches: Branch[] = [];
  /**
   * For each value of this relation's diagram variable, the alternatives that apply only to that
   * value. For a process's variable, these are the steps that the process itself takes from that
   * local state.
   */
  readonly owned: (Branch[] | undefined)[] = [];
  /**
   * A cache of the relations that extend this one upward by one diagram variable, by their update
   * to that variable (undefined if they leave it alone). Through this cache, moves with the same
   * updates share their relations.
   */
  readonly longer = new Map<VariableOperator | undefined, Relation>();

  constructor(diagrams: Diagrams) {
    this.key = diagrams.newKeys(keyCount);
  }

  /**
   * Calls `visit` for each step from a value of this diagram variable, with the new value and the
   * relation for the variables below. It runs no chart, so the search must have taken these steps
   * before.
   */
  forEach(value: number, visit: (to: number, rest: Relation) => void): void {
    for (const { operator, rest } of this.branches) {
      const to = operator === undefined ? value : operator.applyKnown(value);
      if (to >= 0) visit(to, rest);
    }
    const owned = this.owned[value];
    if (owned !== undefined) for (const { to, rest } of owned) visit(to, rest);
  }
}

/**
 * For each operation on a relation, the offset of its cache key from `Relation.key`. Saturation
 * uses the offset 0. The first three operations also use the next key, for steps that must change
 * the state.
 */
export const keyOffsets = {
  successors: 1,
  predecessors: 3,
  sources: 5,
  reaching: 7,
  reachable: 8,
  isEnabled: 9,
};
const keyCount = 10;

/** Stands for the set of all states, as the `target` argument of {@link Relations.sources}. */
export const anyState = -1;

/**
 * Builds transition relations, and applies them to sets of states. With `mustChange`, a step that
 * changes nothing doesn't count.
 */
export class Relations {
  /**
   * The relation that changes nothing. It applies to all variables below the last one that a step
   * changes.
   */
  readonly identity: Relation;
  /**
   * The number of `Relation` objects that were made, including those nested in others, for the
   * estimate of memory.
   */
  count = 0;
  readonly #diagrams: Diagrams;
  readonly #levelCount: number;
  /** A pool of builders for nodes, which recursive operations borrow and return. */
  readonly #drafts: NodeDraft[] = [];

  constructor(diagrams: Diagrams, levelCount: number) {
    this.#diagrams = diagrams;
    this.#levelCount = levelCount;
    this.identity = new Relation(diagrams);
    this.identity.branches.push({ operator: undefined, to: -1, rest: this.identity });
  }

  /**
   * Builds the transition relation of some moves (transition rules), over all diagram variables.
   */
  of(moves: readonly SymbolicMove[] = []): Relation {
    const root = new Relation(this.#diagrams);
    this.count += 1;
    for (const move of moves) this.add(root, 0, move);
    return root;
  }

  /**
   * Builds the transition relation for going backward, as {@link predecessors} needs it: `from` and
   * `to` of each move are swapped. The moves' updates to other variables aren't inverted here.
   */
  reversed(moves: readonly SymbolicMove[]): Relation {
    const root = this.of();
    for (const move of moves) this.add(root, 0, { ...move, from: move.to, to: move.from });
    return root;
  }

  /**
   * Builds one transition relation for each diagram variable, from the moves that involve this
   * variable and none above it.
   */
  byLevel(moves: readonly SymbolicMove[] = []): readonly Relation[] {
    const roots = Array.from({ length: this.#levelCount }, () => this.of());
    for (const move of moves) this.addByLevel(roots, move);
    return roots;
  }

  /** Adds a move (transition rule) to the list of relations that {@link byLevel} has built. */
  addByLevel(roots: readonly Relation[], move: SymbolicMove): void {
    let top = move.owner.level;
    for (const { variable } of move.operators) top = Math.min(top, variable.level);
    this.add(roots[top]!, top, move);
  }

  /**
   * Adds a move (transition rule) to a relation that covers the diagram variables from position
   * `top` down.
   */
  add(root: Relation, top: number, { owner, from, to, operators }: SymbolicMove): void {
    const byLevel: (VariableOperator | undefined)[] = [];
    for (const operator of operators) byLevel[operator.variable.level] = operator;
    let relation = root;
    for (let level = top; level < owner.level; level += 1) {
      const operator = byLevel[level];
      let branch = relation.branches.find((one) => one.operator === operator);
      if (branch === undefined) {
        branch = { operator, to: -1, rest: this.of() };
        relation.branches.push(branch);
      }
      relation = branch.rest;
    }
    let rest = this.identity;
    for (let level = byLevel.length - 1; level > owner.level; level -= 1) {
      rest = this.#chain(byLevel[level], rest);
    }
    const branch = { operator: undefined, to, rest };
    const owned = relation.owned[from];
    if (owned === undefined) relation.owned[from] = [branch];
    else if (!owned.some((one) => one.to === to && one.rest === rest)) owned.push(branch);
  }

  /**
   * Keeps relations that are built later from sharing parts with earlier ones, so that they don't
   * use the results that were cached for the earlier ones.
   */
  forgetChains(): void {
    this.identity.longer.clear();
  }

  #chain(operator: VariableOperator | undefined, rest: Relation): Relation {
    return rest.longer.getOrInsertComputed(operator, () => {
      const chain = this.of();
      chain.branches.push({ operator, to: -1, rest });
      return chain;
    });
  }

  /** The image of a set: all successors of its states under the transition relation. */
  successors(set: number, relation: Relation, mustChange = false): number {
    if (set === none || relation === this.identity) return mustChange ? none : set;
    const diagrams = this.#diagrams;
    const key = relation.key + keyOffsets.successors + Number(mustChange);
    const known = diagrams.cached(key, set, 0);
    if (known >= 0) return known;
    const draft = this.#drafts.pop() ?? new NodeDraft(diagrams);
    diagrams.forEach(set, (value, child) => {
      for (const { operator, rest } of relation.branches) {
        const to = operator?.applyKnown(value) ?? value;
        if (to < 0) continue;
        const below = this.successors(child, rest, mustChange && to === value);
        if (below !== none) draft.add(operator?.apply(value) ?? value, below);
      }
      for (const { to, rest } of relation.owned[value] ?? []) {
        draft.add(to, this.successors(child, rest, mustChange && to === value));
      }
    });
    this.#drafts.push(draft);
    return diagrams.store(key, set, 0, draft.finish());
  }

  /**
   * The preimage of `set`, restricted to `within`. Undoing a tick or a crash gives many unreachable
   * states, so the restriction is applied at each variable of the diagram, and not only at the end.
   *
   * @param relation - From {@link reversed}, once the search has ended.
   */
  predecessors(set: number, relation: Relation, within: number, mustChange = false): number {
    if (set === none || within === none) return none;
    const diagrams = this.#diagrams;
    if (relation === this.identity) return mustChange ? none : diagrams.intersection(set, within);
    const key = relation.key + keyOffsets.predecessors + Number(mustChange);
    const known = diagrams.cached(key, set, within);
    if (known >= 0) return known;
    const draft = this.#drafts.pop() ?? new NodeDraft(diagrams);
    diagrams.forEach(set, (value, child) => {
      const add = (source: number, rest: Relation) => {
        const most = diagrams.child(within, source);
        draft.add(source, this.predecessors(child, rest, most, mustChange && source === value));
      };
      for (const { operator, rest } of relation.branches) {
        if (operator === undefined) add(value, rest);
        else for (const source of operator.sources[value] ?? []) add(source, rest);
      }
      for (const { to, rest } of relation.owned[value] ?? []) add(to, rest);
    });
    this.#drafts.push(draft);
    return diagrams.store(key, set, within, draft.finish());
  }

  /**
   * The states of a set that have a successor in `target`.
   *
   * @param target - A set, or {@link anyState}.
   */
  sources(set: number, relation: Relation, target: number, mustChange = false): number {
    if (set === none || target === none) return none;
    const diagrams = this.#diagrams;
    if (relation === this.identity) {
      if (mustChange) return none;
      return target === anyState ? set : diagrams.intersection(set, target);
    }
    const key = relation.key + keyOffsets.sources + Number(mustChange);
    const known = diagrams.cached(key, set, target);
    if (known >= 0) return known;
    const result = diagrams.mapped(set, (value, child) => {
      let found = none;
      relation.forEach(value, (to, rest) => {
        if (found === child) return;
        const below = target === anyState ? anyState : diagrams.child(target, to);
        found = diagrams.union(found, this.sources(child, rest, below, mustChange && to === value));
      });
      return found;
    });
    return diagrams.store(key, set, target, result);
  }

  /** Whether some state of the set has a step in the transition relation. */
  isEnabled(set: number, relation: Relation): boolean {
    if (set === none || relation === this.identity) return set !== none;
    const diagrams = this.#diagrams;
    const key = relation.key + keyOffsets.isEnabled;
    if (diagrams.cached(key, set, 0) === none) return false;
    let isFound = false;
    diagrams.forEach(set, (value, child) => {
      relation.forEach(value, (_, rest) => {
        isFound ||= this.isEnabled(child, rest);
      });
    });
    if (!isFound) diagrams.store(key, set, 0, none);
    return isFound;
  }
}
