import { getOrMake } from '../../base/maps.ts';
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

/** What is known about a liveness property. It holds if it has neither a trace nor a reason. */
export interface LivenessFinding {
  readonly trace?: Trace | undefined;
  /** Why it is undecided. */
  readonly why?: string | undefined;
  readonly cutOff?: CutOff | undefined;
}

/** Pairs in which a behavior can stay, or, with a rule, that lead to a cycle. */
interface Ends {
  readonly pairs: number;
  readonly rule?: CycleRule;
}

/** Decides liveness properties in a state space that has been explored. It asks the questions of `LivenessCheck`, about sets. */
export class SetLiveness {
  /** The number of rounds that the search for cycles has begun for the present property. */
  round = 0;
  readonly #space: StateSpace;
  readonly #findings: Findings;
  /** Properties with the same fairness share their relations. */
  readonly #cycles = new Map<string, FairCycles>();
  readonly #hasBehavior = new Map<FairCycles, boolean>();

  constructor(space: StateSpace, findings: Findings) {
    this.#space = space;
    this.#findings = findings;
  }

  /** @throws SpecError if the property throws an error. */
  *decide(name: string, declared: LivenessProperty): Pausable<LivenessFinding> {
    const space = this.#space;
    const property = compileLiveness(space.universe.encoding.system, name, declared);
    this.round = 0;
    space.release();
    const atoms: number[] = [];
    for (const holds of property.predicates) {
      atoms.push(space.keep(yield* this.#findings.statesWith(name, holds)));
    }
    if (property.goal !== undefined) return yield* this.#decideGoal(name, property.goal, atoms[0]!);
    const product = new SetProduct(space, property.violations, atoms);
    const fair = getOrMake(
      this.#cycles,
      JSON.stringify(property.fairness),
      () => new FairCycles(space, property.fairness, () => (this.round += 1)),
    );
    const possible = space.keep(yield* fair.possibleEnds(product));
    if (possible === none && space.outside === none) return {};
    const reached = space.keep(yield* product.reached());
    const found = yield* this.#violation({ property, product, reached, fair }, possible);
    if (found === undefined) return yield* this.#decideInBounds(product, reached, fair);
    return { trace: counterexampleAlong(space.universe.encoding.system, name, property, found) };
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

  /** Finds a fair behavior that violates the property. With a constraint, also a path that violates it however it continues. */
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
    const doomed = product.where(reached, (states, place) => (isSure[place] ? states : none));
    return doomed === none
      ? undefined
      : this.#along(yield* paths.inProduct(product, reached, doomed));
  }

  /** Where a fair accepting behavior can end inside a set of pairs, if anywhere. */
  *#ends(product: SetProduct, fair: FairCycles, within: number): Pausable<Ends | undefined> {
    const stops = yield* fair.stops(product, this.#space.keep(within));
    if (stops !== none) return { pairs: stops };
    for (const rule of fair.rules) {
      const pairs = yield* fair.cycles(product, within, rule);
      if (pairs !== none) return { pairs, rule };
    }
    return undefined;
  }

  /** Decides a property that no behavior within the constraint violates, and finds out what the constraint hides. */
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

  /** The nearest waiting behavior that can't reach its goal within the constraint, as `findCutOffWaits` defines it. */
  *#cutOff(product: SetProduct, reached: number): Pausable<CutOff> {
    const space = this.#space;
    const { diagrams, closures, encoding } = space.universe;
    const leading: number[] = [];
    for (const [place, isAccepting] of product.automaton.accepting.entries()) {
      if (!isAccepting || product.at(reached, place) === none) continue;
      const goal = diagrams.minus(space.reached, product.read(space.reached, place, place));
      leading[place] = yield* closures.reaching(space.reached, goal, space.steps.byLevel);
    }
    const traps = product.where(product.accepting(reached), (states, place) =>
      diagrams.minus(states, leading[place]!),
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

  /** The fewest steps from a state until one leaves the constraint, including that one. Undefined if none does. */
  *#stepsToBounds(start: number): Pausable<number | undefined> {
    const space = this.#space;
    const { diagrams } = space.universe;
    let seen = start;
    let layer = start;
    for (let count = 1; layer !== none; count += 1) {
      if (diagrams.intersection(layer, space.border) !== none) return count;
      layer = diagrams.minus(space.steps.successors(layer), seen);
      seen = diagrams.union(seen, layer);
      space.tidy(layer, seen);
      yield;
    }
    return undefined;
  }

  /** The pairs of a set whose states are among some. */
  #among(product: SetProduct, pairs: number, states: number): number {
    return product.where(pairs, (own) => this.#space.universe.diagrams.intersection(states, own));
  }

  #along(visits: readonly Visit[]): Omit<SlotLasso, 'cycleStart'> {
    const { system } = this.#space.universe.encoding;
    return {
      path: visits.map(({ slots }) => slots),
      actions: visits.slice(1).map(({ action }) => system.action(action)),
    };
  }
}
