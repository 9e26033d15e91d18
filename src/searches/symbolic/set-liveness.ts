import type { AlwaysReachable, LivenessProperty } from '../../protocol/property.ts';
import { sureStates } from '../../engine/explore/liveness/find-lasso.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import {
  counterexampleAlong,
  nothingInBounds,
  type CompiledLiveness,
  type SlotLasso,
} from '../../engine/verdict/liveness.ts';
import { compileLiveness } from '../../engine/verdict/property-kinds.ts';
import { traceAlong, type Trace } from '../../engine/verdict/trace.ts';
import type { CutOff } from '../../engine/verdict/verdict.ts';
import { none } from './diagrams.ts';
import { FairCycles, type CycleRule } from './fair-cycles.ts';
import type { Findings } from './findings.ts';
import { findSetTrap } from './set-traps.ts';
import { lassoInto } from './set-lasso.ts';
import { SetProduct, type Visit } from './set-product.ts';
import type { StateSpace } from './state-space.ts';

/**
 * The result for one liveness property. The property holds if both `trace` and `why` are absent.
 */
export interface LivenessFinding {
  readonly trace?: Trace | undefined;
  /** Why the property is undecided, if it is. */
  readonly why?: string | undefined;
  readonly cutOff?: CutOff | undefined;
}

/**
 * The product states in which a violating behavior can end. Without `rule`, it stutters there
 * forever. With `rule`, these states lead to a cycle of the kind that `rule` describes.
 */
interface Ends {
  readonly pairs: number;
  readonly rule?: CycleRule;
}

/**
 * Decides liveness properties on a fully explored state space. It works like `LivenessCheck`, but
 * on sets of states.
 */
export class SetLiveness {
  /**
   * The number of iterations that the search for fair cycles has begun for the current property,
   * for progress reports.
   */
  round = 0;
  readonly #space: StateSpace;
  readonly #findings: Findings;
  /**
   * The searches for fair cycles, by their fairness as JSON, so that properties with the same
   * fairness share their transition relations.
   */
  readonly #cycles = new Map<string, FairCycles>();
  readonly #hasBehavior = new Map<FairCycles, boolean>();

  constructor(space: StateSpace, findings: Findings) {
    this.#space = space;
    this.#findings = findings;
  }

  /**
   * Decides one liveness property, and finds a counterexample if it is violated.
   *
   * @throws SpecError if the property throws an error.
   */
  *decide(name: string, declared: LivenessProperty): Pausable<LivenessFinding> {
    const space = this.#space;
    const property = compileLiveness(space.manager.encoding.system, name, declared);
    this.round = 0;
    space.release();
    const atoms: number[] = [];
    for (const holds of property.predicates) {
      atoms.push(space.keep(yield* this.#findings.statesWith(name, holds)));
    }
    if (property.goal !== undefined) return yield* this.#decideGoal(name, property.goal, atoms[0]!);
    const product = new SetProduct(space, property.violations, atoms);
    const fair = this.#cycles.getOrInsertComputed(
      JSON.stringify(property.fairness),
      () =>
        new FairCycles(space, property.fairness, () => {
          this.round += 1;
        }),
    );
    const possible = space.keep(yield* fair.possibleEnds(product));
    if (possible === none && space.outside === none) return {};
    const reached = space.keep(yield* product.reached());
    const found = yield* this.#violation({ property, product, reached, fair }, possible);
    if (found === undefined) return yield* this.#decideInBounds(product, reached, fair);
    return { trace: counterexampleAlong(space.manager.encoding.system, name, property, found) };
  }

  *#decideGoal(name: string, property: AlwaysReachable, goal: number): Pausable<LivenessFinding> {
    const { paths } = this.#findings;
    const { trace, why, suspect } = yield* findSetTrap({
      space: this.#space,
      paths,
      name,
      property,
      goal,
    });
    return { trace, why, cutOff: suspect && { trace: suspect, stepsToBounds: undefined } };
  }

  /**
   * Finds a fair behavior that violates the property. With a constraint, also a path that violates
   * it however it continues.
   */
  *#violation(
    question: {
      property: CompiledLiveness;
      product: SetProduct;
      reached: number;
      fair: FairCycles;
    },
    possible: number,
  ): Pausable<SlotLasso | Omit<SlotLasso, 'cycleStart'> | undefined> {
    const { product, reached, fair } = question;
    const { paths } = this.#findings;
    const ends = yield* this.#ends(product, fair, this.#among(product, reached, possible));
    if (ends?.rule !== undefined)
      return yield* lassoInto({ ...question, paths, rule: ends.rule }, ends.pairs);
    if (ends !== undefined) {
      const path = yield* paths.inProduct(product, reached, ends.pairs);
      return { ...this.#along(path), cycleStart: path.length - 1 };
    }
    if (this.#space.outside === none) return undefined;
    const isSure = sureStates(product.automaton);
    const doomed = product.where(reached, (states, location) => (isSure[location] ? states : none));
    return doomed === none
      ? undefined
      : this.#along(yield* paths.inProduct(product, reached, doomed));
  }

  /**
   * Finds the product states in `within` in which a fair, accepted behavior can end, by stuttering
   * or in a cycle. Undefined if there are none.
   */
  *#ends(product: SetProduct, fair: FairCycles, within: number): Pausable<Ends | undefined> {
    const stops = yield* fair.stops(product, this.#space.keep(within));
    if (stops !== none) return { pairs: stops };
    for (const rule of fair.rules) {
      const pairs = yield* fair.cycles(product, within, rule);
      if (pairs !== none) return { pairs, rule };
    }
    return undefined;
  }

  /**
   * Decides a property that no behavior within the constraint violates, and finds out whether the
   * constraint has cut off runs that were still waiting for the goal.
   */
  *#decideInBounds(
    product: SetProduct,
    reached: number,
    fair: FairCycles,
  ): Pausable<LivenessFinding> {
    const space = this.#space;
    const leaving = space.keep(this.#among(product, reached, space.border));
    if (leaving === none) return {};
    if (!this.#hasBehavior.has(fair)) {
      const plain = new SetProduct(space);
      const ends = yield* this.#ends(
        plain,
        fair,
        plain.pairs(() => space.reached),
      );
      this.#hasBehavior.set(fair, ends !== undefined);
    }
    return {
      why: this.#hasBehavior.get(fair) === true ? undefined : nothingInBounds,
      cutOff:
        product.accepting(leaving) === none ? undefined : yield* this.#cutOff(product, reached),
    };
  }

  /**
   * Finds the shortest behavior that waits for its goal and can't reach it within the constraint,
   * as `findCutOffWaits` does for the plain search.
   */
  *#cutOff(product: SetProduct, reached: number): Pausable<CutOff> {
    const space = this.#space;
    const { diagrams, closures, encoding } = space.manager;
    const leading: number[] = [];
    for (const [location, isAccepting] of product.automaton.accepting.entries()) {
      if (!isAccepting || product.at(reached, location) === none) continue;
      const goal = diagrams.minus(space.reached, product.read(space.reached, location, location));
      leading[location] = yield* closures.reaching(space.reached, goal, space.steps.byLevel);
    }
    const traps = product.where(product.accepting(reached), (states, location) =>
      diagrams.minus(states, leading[location]!),
    );
    if (traps === none) return { trace: undefined, stepsToBounds: undefined };
    const { path, actions } = this.#along(
      yield* this.#findings.paths.inProduct(product, reached, traps),
    );
    return {
      trace: traceAlong(encoding.slots.model, encoding.system, path, actions),
      stepsToBounds: yield* this.#stepsToBounds(diagrams.single(encoding.stateOf(path.at(-1)!))),
    };
  }

  /**
   * The length of the shortest path from a state out of the constraint, including the step that
   * leaves it. Undefined if no path leaves it.
   */
  *#stepsToBounds(start: number): Pausable<number | undefined> {
    const space = this.#space;
    const { diagrams } = space.manager;
    let seen = start;
    let layer = start;
    for (let count = 1; layer !== none; count += 1) {
      if (diagrams.intersection(layer, space.border) !== none) return count;
      layer = diagrams.minus(space.steps.successors(layer), seen);
      seen = diagrams.union(seen, layer);
      space.collectGarbage(layer, seen);
      yield;
    }
    return undefined;
  }

  /** The product states among `pairs` whose state of the system is in `states`. */
  #among(product: SetProduct, pairs: number, states: number): number {
    return product.where(pairs, (own) => this.#space.manager.diagrams.intersection(states, own));
  }

  #along(visits: readonly Visit[]): Omit<SlotLasso, 'cycleStart'> {
    const { system } = this.#space.manager.encoding;
    return {
      path: visits.map(({ slots }) => slots),
      actions: visits.slice(1).map(({ action }) => system.action(action)),
    };
  }
}
