import { acceptingCycles } from '../../engine/explore/liveness/fair-components.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import {
  ActionClasses,
  requireFoundFields,
  type ProcessFairness,
} from '../../engine/verdict/fairness.ts';
import { needsTime, tickClasses } from '../../engine/verdict/time.ts';
import { none } from './diagrams.ts';
import { MoveSet } from './move-set.ts';
import type { SymbolicMove } from './move.ts';
import { anyState } from './relation.ts';
import { SetProduct } from './set-product.ts';
import type { StateSpace } from './state-space.ts';
import { movesOnCycles } from './value-graph.ts';

/**
 * What a cycle must look like to count as a counterexample: which moves (transition rules) it may
 * use, and which groups of actions it must take besides those that fairness demands.
 */
export interface CycleRule {
  readonly moves: MoveSet;
  /**
   * For each group of actions that fairness treats as one, by id: the moves in `moves` whose steps
   * satisfy its fairness.
   */
  readonly serving: ReadonlyMap<number, MoveSet>;
  /**
   * The ids of the groups of actions that the cycle must take, whether or not they are enabled,
   * such as ticks.
   */
  readonly required: readonly number[];
}

/**
 * Finds where fair behaviors can end: in a state that enables no fair action, or in a cycle. Fair
 * actions are grouped into *classes* as in the plain search: see `ActionClasses` and
 * `FairnessJudge`.
 *
 * Cost: in each iteration, one backward reachability search for each class. Few iterations are
 * needed in practice.
 * Source: Emerson & Lei, "Modalities for Model Checking", Sci. Comput. Program. 8(3), 1987.
 */
export class FairCycles {
  readonly classes: ActionClasses;
  /**
   * The ids of the groups of fair actions that contain ticks. A state in which time passes without
   * any change satisfies their fairness.
   */
  readonly ticks: readonly number[];
  /**
   * The alternative conditions under which a cycle can really repeat in a timed model: it lets time
   * pass, or none of its steps needs time. See `lassoInTime`.
   */
  readonly rules: readonly CycleRule[];
  readonly #space: StateSpace;
  readonly #onRound: () => void;
  readonly #anyCycle: CycleRule;
  /**
   * For each group of actions that fairness treats as one, the moves (transition rules) that belong
   * to it. A state enables the group if it enables one of these moves.
   */
  readonly #enabling: ReadonlyMap<number, MoveSet>;

  constructor(space: StateSpace, fairness: readonly ProcessFairness[], onRound: () => void) {
    const { system } = space.manager.encoding;
    const { moves } = space.steps;
    this.#space = space;
    this.#onRound = onRound;
    requireFoundFields(system, fairness);
    this.classes = new ActionClasses(system, fairness);
    this.ticks = tickClasses(system, this.classes);
    this.#enabling = this.#byClass(moves, (action) => this.classes.of(action));
    this.#anyCycle = this.#ruleFor(moves);
    this.rules =
      this.ticks.length === 0
        ? [this.#anyCycle]
        : [
            { ...this.#anyCycle, required: this.ticks },
            this.#ruleFor(moves.filter(({ action }) => !needsTime(system.action(action)))),
          ];
  }

  /**
   * Describes the cycles that use only the `allowed` moves (transition rules). Most moves can never
   * be undone, so they lie on no cycle. Leaving them out makes the search for cycles fast.
   */
  #ruleFor(allowed: readonly SymbolicMove[]): CycleRule {
    const moves = movesOnCycles(allowed);
    return {
      moves: new MoveSet(this.#space.manager, moves),
      serving: this.#byClass(moves, (action) => this.classes.served(action)),
      required: [],
    };
  }

  #byClass(
    moves: readonly SymbolicMove[],
    classesOf: (action: number) => readonly number[],
  ): ReadonlyMap<number, MoveSet> {
    const groups = new Map<number, SymbolicMove[]>();
    for (const move of moves) {
      for (const id of classesOf(move.action)) groups.getOrInsertComputed(id, () => []).push(move);
    }
    return new Map([...groups].map(([id, own]) => [id, new MoveSet(this.#space.manager, own)]));
  }

  /**
   * A superset of the states in which a fair behavior that violates the property can stay or cycle
   * forever. It is cheap, because it disregards the order in which the property's automaton reads
   * states, and how they are reached. For most properties that hold, the set is empty.
   */
  *possibleEnds(product: SetProduct): Pausable<number> {
    const space = this.#space;
    const { diagrams } = space.manager;
    const { places: locations } = acceptingCycles(product.automaton);
    const readBefore = (targets: readonly number[]) =>
      locations
        .flatMap((from) => targets.map((to) => product.read(space.reached, from, to)))
        .reduce((all, states) => diagrams.union(all, states), none);
    const plain = new SetProduct(space);
    const accepting = locations.filter((location) => product.automaton.accepting[location]);
    const recurring = space.keep(plain.pairs(() => readBefore(accepting)));
    const within = plain.pairs(() => readBefore(locations));
    const recurs = (left: number) => diagrams.intersection(left, recurring);
    return plain.at(yield* this.#fairPart(plain, within, this.#anyCycle, recurs), 0);
  }

  /**
   * The product states in `within` in which a behavior can stutter forever: no fair action is
   * enabled, and the property's automaton accepts.
   */
  *stops(product: SetProduct, within: number): Pausable<number> {
    const { diagrams, closures } = this.#space.manager;
    const plain = new SetProduct(this.#space);
    let quiet = plain.pairs(() => product.statesIn(within));
    for (const id of this.#enabling.keys()) {
      quiet = diagrams.minus(quiet, this.enabled(plain, quiet, id));
      if (closures.isPauseDue()) yield;
    }
    let left = product.pairs(() => plain.at(quiet, 0));
    // A behavior that stays in one system state forever makes the property's automaton read that
    // state again and again. It only violates the property if the automaton then passes an
    // accepting state infinitely often.
    const before = (target: number) =>
      product.where(left, (states, location) =>
        diagrams.intersection(product.entering(location, target), states),
      );
    for (let earlier = none; left !== earlier;) {
      let found = before(product.accepting(left));
      for (let known = none; found !== known; found = diagrams.union(found, before(found)))
        known = found;
      earlier = left;
      left = found;
      yield;
    }
    return diagrams.intersection(left, within);
  }

  /**
   * The product states in `within` that can reach a fair, accepting cycle without leaving `within`.
   */
  cycles(product: SetProduct, within: number, rule: CycleRule): Pausable<number> {
    const recurs = (left: number) => product.sources(product.accepting(left), rule.moves, left);
    return this.#fairPart(product, within, rule, recurs);
  }

  /**
   * The greatest subset of `within` in which each product state can reach all that a fair cycle
   * needs: a state that `recurs` selects, and for each group of fair actions a step of that group.
   * For weak fairness, a state that disables the group will do. A group with strong fairness only
   * matters to the states that enable it.
   */
  *#fairPart(
    product: SetProduct,
    within: number,
    rule: CycleRule,
    recurs: (left: number) => number,
  ): Pausable<number> {
    const { diagrams } = this.#space.manager;
    const { moves, serving, required } = rule;
    // Groups of fair actions that no cycle can take come first, because they remove the most
    // states.
    const ids = [...new Set([...required, ...this.#enabling.keys()])].sort(
      (id, other) => Number(serving.has(id)) - Number(serving.has(other)),
    );
    let left = within;
    for (let before = none; left !== before && left !== none;) {
      this.#onRound();
      before = left;
      left = yield* product.reaching(left, moves, recurs(left));
      for (const id of ids) {
        const enabled = required.includes(id) ? left : this.enabled(product, left, id);
        if (enabled === none) continue;
        const disabled = diagrams.minus(left, enabled);
        const served = this.served(product, left, rule, id);
        left = this.classes.isStrong[id]
          ? diagrams.union(disabled, yield* product.reaching(left, moves, served))
          : yield* product.reaching(left, moves, diagrams.union(disabled, served));
        this.#space.collectGarbage(before, left);
        yield;
      }
    }
    return left;
  }

  /**
   * The product states among `pairs` that enable an action of the group of fair actions with this
   * `id`.
   */
  enabled(product: SetProduct, pairs: number, id: number): number {
    return product.where(
      pairs,
      (states) => this.#enabling.get(id)?.sources(states, anyState) ?? none,
    );
  }

  /**
   * The product states among `pairs` that satisfy the fairness of the group of actions `id`: by a
   * step of that group that stays in `pairs`, or, for ticks, by letting time pass without a change.
   */
  served(product: SetProduct, pairs: number, { serving }: CycleRule, id: number): number {
    const space = this.#space;
    const moves = serving.get(id);
    const byStep = moves === undefined ? none : product.sources(pairs, moves, pairs);
    if (!this.ticks.includes(id)) return byStep;
    return space.manager.diagrams.union(
      byStep,
      product.where(pairs, (states) => space.idleIn(states)),
    );
  }
}
