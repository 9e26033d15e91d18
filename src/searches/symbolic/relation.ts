import { getOrMake } from '../../base/maps.ts';
import { none, type Diagrams } from './diagrams.ts';
import { NodeDraft } from './node-draft.ts';
import type { SymbolicMove, VariableOperator } from './move.ts';

/**
 * One alternative in a relation: what some moves do to one level, and the relation that they apply to the levels below.
 */
export interface Branch {
  /** The operator that changes this level. Undefined if the level gets the value `to`, or keeps its value. */
  readonly operator: VariableOperator | undefined;
  /** If this level's variable owns the moves, its new value. Otherwise -1. */
  readonly to: number;
  readonly rest: Relation;
}

/**
 * The transition relation of some moves, from one level downward. Above the level of their owner, moves share a tree
 * that grows as they are learned. Below it, they share immutable chains of operators.
 */
export class Relation {
  /** The first of the keys under which operations on this relation cache their results: see {@link keyOffsets}. */
  readonly key: number;
  /** The branches of the moves that another level owns. They apply to any value that their operator allows. */
  readonly branches: Branch[] = [];
  /** For each value of this level's variable, the branches of the moves that it owns and that start from that value. */
  readonly owned: (Branch[] | undefined)[] = [];
  /**
   * The chains that consist of one more operator followed by this relation, by that operator. Equal chains are shared
   * through it.
   */
  readonly longer = new Map<VariableOperator | undefined, Relation>();

  constructor(diagrams: Diagrams) {
    this.key = diagrams.newKeys(keyCount);
  }

  /**
   * Calls `visit` for each step from a value, with the new value and the relation for the levels below. It runs no
   * chart, so the search must have taken these steps before.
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
 * For each operation on a relation, the offset of its cache key from `Relation.key`. Saturation uses the offset 0. The
 * first three operations also use the next key, for steps that must change the state.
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

/** Stands for the set of all states, as the target of {@link Relations.sources}. */
export const anyState = -1;

/**
 * Builds transition relations, and applies them to sets of states. With `mustChange`, a step that changes nothing
 * doesn't count.
 */
export class Relations {
  /** The relation that changes nothing. Every chain of operators ends with it. */
  readonly identity: Relation;
  /** The number of relations that were made, including those for the lower levels of others. */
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

  /** Builds the relation of some moves, starting at the top level. */
  of(moves: readonly SymbolicMove[] = []): Relation {
    const root = new Relation(this.#diagrams);
    this.count += 1;
    for (const move of moves) this.add(root, 0, move);
    return root;
  }

  /**
   * Builds the relation in which the owner of each move goes from its new value to its old one, as {@link predecessors}
   * needs it.
   */
  reversed(moves: readonly SymbolicMove[]): Relation {
    const root = this.of();
    for (const move of moves) this.add(root, 0, { ...move, from: move.to, to: move.from });
    return root;
  }

  /** Builds one relation for each level, with the moves whose topmost variable is at that level. */
  byLevel(moves: readonly SymbolicMove[] = []): readonly Relation[] {
    const roots = Array.from({ length: this.#levelCount }, () => this.of());
    for (const move of moves) this.addByLevel(roots, move);
    return roots;
  }

  /** Adds a move to the result of {@link byLevel}. */
  addByLevel(roots: readonly Relation[], move: SymbolicMove): void {
    let top = move.owner.level;
    for (const { variable } of move.operators) top = Math.min(top, variable.level);
    this.add(roots[top]!, top, move);
  }

  /** Adds a move to a relation that starts at the level `top`. */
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
   * Makes later relations share no chains with earlier ones, so that they don't use results that were cached for those.
   */
  forgetChains(): void {
    this.identity.longer.clear();
  }

  #chain(operator: VariableOperator | undefined, rest: Relation): Relation {
    return getOrMake(rest.longer, operator, () => {
      const chain = this.of();
      chain.branches.push({ operator, to: -1, rest });
      return chain;
    });
  }

  /** The image of a set: all states to which a move of the relation leads from it. */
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
   * The preimage of `set`, restricted to `within`. Undoing a tick or a crash gives many unreachable states, so the
   * restriction is applied at each level.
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

  /** Whether one of the moves is enabled in one of the states. */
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
